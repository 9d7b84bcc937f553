//! SIGKILL under load: outputs and changelogs stay exact, and a restart applies no more than the last transaction.
//!
//! `STREAMS_CRASH_ROUNDS` (default 5) kills, `STREAMS_CRASH_KEYS` (default 20000) keys, `STREAMS_TEST_SEED` for the moments.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use streams_testkit::{Exit, Isolation, RunningApp, Seeded};
use streams_tests::broker;

use crate::application::{Application, Kind, LIMIT, number, wait_running};
use crate::exact::{Transactions, assert_exact};

fn setting(name: &str, default: u32) -> u32 {
    std::env::var(name).map_or(default, |text| {
        text.parse().unwrap_or_else(|_| panic!("{name}={text} is no number"))
    })
}

/// One incarnation of the process, from start to SIGKILL.
pub(crate) struct Life {
    restored: u64,
    running_ms: u128,
    first_record_ms: u128,
    /// The ends of the changelog when it was dead.
    ends: BTreeMap<i32, i64>,
}

#[allow(clippy::disallowed_methods, reason = "a test that measures restarts")]
fn now() -> Instant {
    Instant::now()
}

#[allow(
    clippy::disallowed_methods,
    reason = "the pace of a load and the moment of a kill; nothing is waited for"
)]
pub(crate) fn pause(time: Duration) {
    std::thread::sleep(time);
}

/// Kills a process while `feed` runs, `delay` after a record arrives in `output`. `feed` can check whether it is dead.
/// A kill after the feed would find it idle, because a producer takes longer to close than an application to commit.
pub(crate) fn kill_at_work(
    running: &mut RunningApp,
    output: &str,
    delay: Duration,
    feed: impl FnOnce(&dyn Fn() -> bool),
) {
    let mut written = broker()
        .collector()
        .isolation(Isolation::ReadUncommitted)
        .follow(output)
        .unwrap();
    std::thread::scope(|scope| {
        let killer = scope.spawn(|| {
            assert!(written.next(LIMIT).unwrap().is_some(), "{:#?}", running.lines());
            pause(delay);
            assert_eq!(running.kill().unwrap(), Exit::Signal(9), "{:#?}", running.lines());
        });
        feed(&|| killer.is_finished());
    });
}

fn live_and_die(app: &Application, keys: u32, seeded: &mut Seeded) -> Life {
    let started = now();
    // Something to do from the first moment on.
    app.produce(some_keys(keys, 500, seeded));
    let mut running = app.start();
    let restored = wait_running(&mut running);
    let running_ms = started.elapsed().as_millis();
    running
        .wait_for_line(LIMIT, |line| line.contains("FIRST RECORD"))
        .unwrap();
    let first_record_ms = started.elapsed().as_millis();
    let delay = seeded.duration(&(Duration::ZERO..=Duration::from_millis(150)));
    kill_at_work(&mut running, &app.output, delay, |is_dead| {
        let trickle = std::iter::from_fn(|| {
            pause(Duration::from_millis(1));
            (!is_dead()).then(|| some_keys(keys, 10, seeded))
        });
        app.produce(trickle.flatten());
    });
    let ends = if app.kind == Kind::Copy {
        BTreeMap::new()
    } else {
        broker().topics().end_offsets(&app.changelog()).unwrap()
    };
    Life {
        restored,
        running_ms,
        first_record_ms,
        ends,
    }
}

fn some_keys(keys: u32, records: u64, seeded: &mut Seeded) -> Vec<u32> {
    (0..records)
        .map(|_| u32::try_from(seeded.below(u64::from(keys))).unwrap())
        .collect()
}

/// Kills it `STREAMS_CRASH_ROUNDS` times, then lets it finish and stops it gracefully. Returns its incarnations,
/// including the last one's restore, without end times.
pub(crate) fn under_kills(app: &Application, keys: u32) -> Vec<Life> {
    let mut seeded = Seeded::from_env().unwrap();
    let mut lives: Vec<Life> = (0..setting("STREAMS_CRASH_ROUNDS", 5))
        .map(|_| live_and_die(app, keys, &mut seeded))
        .collect();
    let mut running = app.start();
    let restored = wait_running(&mut running);
    app.wait_committed(&mut running);
    lives.push(Life {
        restored,
        running_ms: 0,
        first_record_ms: 0,
        ends: BTreeMap::new(),
    });
    stop(&mut running);
    lives
}

/// Kills that leave no trace prove nothing. A few may all fall between two commits; those of a night do not.
pub(crate) fn assert_kills_hit(lives: &[Life], records: usize, fate: &str) {
    let kills = lives.len() - 1;
    println!("{kills} kills, {records} records {fate}");
    assert!(
        records > 0 || kills < 50,
        "no record was {fate}: the kills miss the work"
    );
}

fn stop(running: &mut RunningApp) {
    let exit = running.terminate(LIMIT).unwrap();
    assert_eq!(exit, Exit::Code(0), "{}", running.lines().join("\n"));
}

fn report(name: &str, lives: &[Life]) {
    let killed = &lives[..lives.len() - 1];
    let sorted = |of: fn(&Life) -> u128| {
        let mut times: Vec<u128> = killed.iter().map(of).collect();
        times.sort_unstable();
        times
    };
    let restored: Vec<u64> = lives.iter().map(|life| life.restored).collect();
    println!("{name}: ms from start to RUNNING {:?}", sorted(|life| life.running_ms));
    println!(
        "{name}: ms from start to the first record {:?}",
        sorted(|life| life.first_record_ms)
    );
    println!("{name}: records restored at each start {restored:?}");
}

#[test]
fn a_copy_is_exact_after_kills() {
    let app = Application::new(Kind::Copy);
    let lives = under_kills(&app, 100);
    report("copy", &lives);
    let written = broker()
        .collector()
        .isolation(Isolation::ReadUncommitted)
        .collect(&app.output)
        .unwrap();
    assert_kills_hit(
        &lives,
        written.len().saturating_sub(app.produced.borrow().len()),
        "aborted",
    );
    assert_exact(&app);
}

#[test]
fn kills_keep_counts_exact_and_replay_at_most_one_transaction() {
    counts_under_kills(Kind::CountEach, 500);
}

#[test]
fn cached_counts_of_many_keys_are_exact_after_kills() {
    counts_under_kills(Kind::CountCached, setting("STREAMS_CRASH_KEYS", 20_000));
}

fn counts_under_kills(kind: Kind, keys: u32) {
    let app = Application::new(kind);
    let mut running = app.start();
    assert_eq!(wait_running(&mut running), 0);
    app.produce(0..keys);
    app.wait_committed(&mut running);
    stop(&mut running);
    let lives = under_kills(&app, keys);
    report(kind.name(), &lives);
    let transactions = Transactions::of(&app.changelog());
    println!(
        "{}: the largest transaction has {} records of a partition",
        kind.name(),
        transactions.largest()
    );
    for pair in lives.windows(2) {
        let most = transactions.last_before(&pair[0].ends);
        assert!(
            pair[1].restored <= most,
            "{} records restored after a last transaction of {most}",
            pair[1].restored
        );
    }
    // The first of the lives began after an orderly stop.
    assert_eq!(lives[0].restored, 0);
    assert_exact(&app);
    clean_restart_restores_nothing(&app);
}

/// A clean restart lists the changelog offsets once. It fetches no records and starts no restore consumer.
fn clean_restart_restores_nothing(app: &Application) {
    let mut running = app
        .child("", "info,streams_core::kafka::shell::thread::effects=trace")
        .start()
        .unwrap();
    assert_eq!(wait_running(&mut running), 0);
    stop(&mut running);
    let lines = running.lines();
    assert!(lines.iter().any(|line| line.contains("state changed")), "{lines:?}");
    assert!(!lines.iter().any(|line| line.contains("store restored")), "{lines:?}");
    let effects = |name: &str| {
        lines
            .iter()
            .filter(|line| line.contains(&format!("effect=\"{name}\"")))
            .count()
    };
    assert_eq!(effects("list-changelogs"), 1, "{lines:?}");
    assert_eq!(effects("fetch-committed"), 1, "{lines:?}");
    assert_eq!(effects("resolve-reset"), 0, "{lines:?}");
    assert_eq!(effects("restore"), 0, "{lines:?}");
}

/// Consecutive commits of 100 records. The times are printed; on an idle host, `STREAMS_TIMED=1` checks the median
/// against 15 ms.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn commits_of_a_hundred_records_are_logged_and_exact() {
    const COMMITS: usize = 40;
    let app = Application::new(Kind::Copy);
    let mut running = app.child("", "info,streams_core=debug").start().unwrap();
    wait_running(&mut running);
    for _ in 0..COMMITS {
        app.produce(0..100);
        app.wait_committed(&mut running);
    }
    stop(&mut running);
    let lines = running.lines();
    let commits: Vec<&String> = lines
        .iter()
        .filter(|line| line.contains("committed") && line.contains("took_ms="))
        .collect();
    let records: u64 = commits.iter().map(|line| number(line, "records")).sum();
    let topic = streams_core::codec::offset_copy::topic_name(&app.id);
    let mut copies = broker().collect(&topic).unwrap();
    // A manifest lists the records of its commit, and is not counted among them.
    copies.retain(|record| !record.key.as_ref().unwrap().starts_with(b"manifest "));
    assert_eq!(records, (100 * COMMITS + copies.len()) as u64);
    let mut times: Vec<u64> = commits
        .iter()
        .filter(|line| number(line, "records") > 0)
        .map(|line| number(line, "took_ms"))
        .collect();
    times.sort_unstable();
    let (median, high) = (times[times.len() / 2], times[times.len() * 9 / 10]);
    println!(
        "{} commits of {records} records: p50 {median} ms, p90 {high} ms",
        times.len()
    );
    if std::env::var("STREAMS_TIMED").is_ok_and(|timed| timed == "1") {
        assert!(Duration::from_millis(median) <= Duration::from_millis(15), "{times:?}");
    }
    assert_exact(&app);
}
