//! The billing example under SIGKILLs at random moments: not one cent is lost or doubled.
//!
//! `STREAMS_CRASH_ROUNDS` sets the number of kills (default 5), and `STREAMS_TEST_SEED` reproduces their timing.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use streams_testkit::{ChildApp, Error, Exit, RunningApp, Seeded, is_child_of_test};
use streams_tests::{broker, unique};
use usage_billing::data::DataDir;
use usage_billing::feed::{self, Feed};
use usage_billing::plain;
use usage_billing::report::Results;
use usage_billing::run::{RunOptions, run};
use usage_billing::sample_dir;
use usage_billing::topics::Names;

pub(crate) const APP: &str = "billing::app";
const READY_LIMIT: Duration = Duration::from_secs(60);
/// The timeout of the final process, which runs until everything is billed.
const END_LIMIT: Duration = Duration::from_secs(240);
/// From the moment that its tasks run to its kill.
const LIFE: std::ops::RangeInclusive<Duration> = Duration::ZERO..=Duration::from_millis(500);
/// From its start to its kill, where kills may hit the start-up.
const START: std::ops::RangeInclusive<Duration> = Duration::ZERO..=Duration::from_millis(1_500);
/// One in this many kills may occur during startup.
const EARLY: u64 = 4;

#[test]
#[ignore = "run by cargo xtask nightly billing-kills"]
fn every_total_is_right_after_kills_at_random_moments() {
    let rounds = rounds();
    let kafka = broker();
    let names = Names::with_prefix(&format!("{}.", unique("crash")));
    let data = DataDir::new(sample_dir());
    let (feed, expected) = (
        Feed::read(&data, |_| true).unwrap(),
        plain::compute(&data, |_| true).unwrap(),
    );
    names.create(kafka).unwrap();
    feed.write_tables(kafka, &names).unwrap();
    let state = tempfile::tempdir().unwrap();
    let orders = [&names_prefix(&names), state.path().join("state").to_str().unwrap()].join("\n");
    let app = ChildApp::this_test(APP)
        .unwrap()
        .env("KAFKA_BOOTSTRAP", kafka.bootstrap());
    let mut seeded = Seeded::from_env().unwrap();
    // Each process finds new departures, so that every kill hits work.
    let slice = feed.departures.len().div_ceil(rounds + 1);
    let mut slices = feed.departures.chunks(slice);
    for round in 0..rounds {
        if let Some(departures) = slices.next() {
            feed::write(kafka, &names.raw(), departures).unwrap();
        }
        let mut running = app.clone().env("BILLING", format!("{orders}\nserve")).start().unwrap();
        let delay = match seeded.below(EARLY) {
            0 => seeded.duration(&START),
            _ => {
                running
                    .wait_for_line(READY_LIMIT, |line| line.contains("STATE RUNNING"))
                    .unwrap();
                seeded.duration(&LIFE)
            }
        };
        assert_still_runs(&mut running, delay, round, seeded.seed());
        running.kill().unwrap();
    }
    for departures in slices {
        feed::write(kafka, &names.raw(), departures).unwrap();
    }
    let mut last = app.env("BILLING", format!("{orders}\nend")).start().unwrap();
    let exit = last.wait(END_LIMIT).unwrap();
    assert!(
        exit.is_success(),
        "{exit}, seed {}:\n{}",
        seeded.seed(),
        last.lines().join("\n")
    );
    let results = Results::read(kafka, &names).unwrap();
    let differences = results.differences(&expected, &feed);
    assert!(
        differences.is_empty(),
        "after {rounds} kills with seed {}:\n{}",
        seeded.seed(),
        differences.join("\n")
    );
}

fn assert_still_runs(running: &mut RunningApp, delay: Duration, round: usize, seed: u64) {
    match running.wait(delay) {
        Err(Error::Timeout { .. }) => {}
        Ok(exit) => panic!(
            "it ended by itself ({exit}) in round {round}, seed {seed}:\n{}",
            running.lines().join("\n")
        ),
        Err(error) => panic!("{error}"),
    }
}

fn rounds() -> usize {
    match std::env::var("STREAMS_CRASH_ROUNDS") {
        Ok(text) => text
            .parse()
            .unwrap_or_else(|_| panic!("STREAMS_CRASH_ROUNDS={text} is no number")),
        Err(_) => 5,
    }
}

fn names_prefix(names: &Names) -> String {
    names.application_id().trim_end_matches("usage-billing").to_owned()
}

/// Without a kill nothing may be restored, and every topic has unlimited retention.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn billing_topics_never_expire_and_clean_restart_restores_nothing() {
    let kafka = broker();
    let prefix = format!("{}.", unique("clean"));
    let names = Names::with_prefix(&prefix);
    let data = DataDir::new(sample_dir());
    // Every 20th departure is enough for configs.
    let feed = Feed::read(&data, |row| row % 20 == 0).unwrap();
    names.create(kafka).unwrap();
    feed.write_tables(kafka, &names).unwrap();
    feed.write_departures(kafka, &names).unwrap();
    let state = tempfile::tempdir().unwrap();
    let orders = [&prefix, state.path().join("state").to_str().unwrap(), "end"].join("\n");
    let app = ChildApp::this_test(APP)
        .unwrap()
        .env("KAFKA_BOOTSTRAP", kafka.bootstrap())
        .env("BILLING", orders);
    for start in 1..=2 {
        let mut running = app.start().unwrap();
        let exit = running.wait(END_LIMIT).unwrap();
        assert_eq!(exit, Exit::Code(0), "{}", running.lines().join("\n"));
        let done = running.lines().into_iter().find(|line| line.contains("DONE ")).unwrap();
        assert!(done.contains("restored=0"), "start {start}: {done}");
    }
    let ours: Vec<_> = kafka
        .topics()
        .list()
        .unwrap()
        .into_iter()
        .filter(|topic| topic.starts_with(&prefix))
        .collect();
    assert_eq!(ours.len(), 17, "{ours:?}");
    for topic in ours {
        assert_eq!(kafka.topics().configs(&topic).unwrap()["retention.ms"], "-1", "{topic}");
    }
    let expected = plain::compute(&data, |row| row % 20 == 0).unwrap();
    assert_eq!(
        Results::read(kafka, &names).unwrap().differences(&expected, &feed),
        Vec::<String>::new()
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn most_verbose_log_omits_record_data_unless_enabled() {
    let kafka = broker();
    let prefix = format!("{}.", unique("discreet"));
    let names = Names::with_prefix(&prefix);
    let mut feed = Feed::read(&DataDir::new(sample_dir()), |row| row % 100 == 0).unwrap();
    // The example's own error quotes this distance.
    let mut poison = feed.departures[0].clone();
    let text = String::from_utf8(poison.value.take().unwrap()).unwrap();
    poison.value = Some(text.replace("\"distance\":\"", "\"distance\":\"Far").into_bytes());
    feed.departures.push(poison.clone());
    names.create(kafka).unwrap();
    feed.write_tables(kafka, &names).unwrap();
    feed.write_departures(kafka, &names).unwrap();
    let data = words_of(&feed);
    let revealing = |log: &[String]| -> Vec<String> {
        log.iter()
            .filter(|line| words(line).any(|word| data.contains(word)))
            .cloned()
            .collect()
    };

    let log = whole_log(&prefix, false);
    for part in [
        "value failed",
        ":record{topic=",
        "transactional_id=",
        "result=\"committed\"",
    ] {
        assert!(log.iter().any(|line| line.contains(part)), "{part}");
    }
    assert_eq!(revealing(&log), [""; 0]);
    // This run restores too. Only failures are logged.
    feed::write(kafka, &names.raw(), &[poison]).unwrap();
    let shown = revealing(&whole_log(&prefix, true));
    assert!(
        !shown.is_empty() && shown.iter().all(|line| line.contains("value failed")),
        "{shown:?}"
    );
}

/// Measured on a process that starts without state and bills the existing input.
fn whole_log(prefix: &str, with_content: bool) -> Vec<String> {
    let state = tempfile::tempdir().unwrap();
    let app = ChildApp::this_test(APP)
        .unwrap()
        .env("KAFKA_BOOTSTRAP", broker().bootstrap())
        .env("BILLING", format!("{prefix}\n{}\nend", state.path().display()))
        .env("BILLING_SPANS", "trace")
        .env("STREAMS_LOG_RECORD_CONTENT", with_content.to_string());
    let mut running = app.start().unwrap();
    assert_eq!(
        running.wait(END_LIMIT).unwrap(),
        Exit::Code(0),
        "{}",
        running.lines().join("\n")
    );
    running.lines()
}

/// Flights, tail numbers, airlines and makers. Numbers and short words would be found in any log.
fn words_of(feed: &Feed) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for record in [&feed.departures, &feed.planes, &feed.airlines].into_iter().flatten() {
        let text = format!(
            "{} {}",
            record.key,
            String::from_utf8_lossy(record.value.as_deref().unwrap_or_default())
        );
        found.extend(
            words(&text)
                .filter(|word| word.len() >= 5 && word.starts_with(char::is_uppercase))
                .map(str::to_owned),
        );
    }
    assert!(found.contains("N14228") && found.contains("UA1545") && found.contains("Endeavor"));
    found
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_ascii_alphanumeric())
}

/// Bills with settings from the environment: the prefix, the state directory, and whether to keep running afterwards.
#[test]
#[ignore = "run by every_total_is_right_after_kills_at_random_moments"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    if let Ok(filter) = std::env::var("BILLING_SPANS") {
        tracing_subscriber::fmt()
            .with_env_filter(filter)
            .with_span_events(tracing_subscriber::fmt::format::FmtSpan::NEW)
            .with_ansi(false)
            .init();
    }
    let orders = std::env::var("BILLING").unwrap();
    let [prefix, state_dir, mode] = orders.split('\n').collect::<Vec<_>>()[..] else {
        panic!("BILLING={orders}")
    };
    let options = RunOptions {
        bootstrap: std::env::var("KAFKA_BOOTSTRAP").unwrap(),
        names: Names::with_prefix(prefix),
        state_dir: PathBuf::from(state_dir),
        threads: 1,
        kill_after: None,
        serve: (mode == "serve").then_some(SocketAddr::new(usage_billing::endpoint::ADDRESS.ip(), 0)),
    };
    run(&options).unwrap();
}
