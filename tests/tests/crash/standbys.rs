//! Standby tasks on a real broker: which state an instance takes over when the other is killed, and how fast.

use std::sync::OnceLock;

use streams_dsl::{BoxError, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, StreamsBuilder};
use streams_testkit::{Kafka, KafkaOptions, RunningApp, wait_until};

use crate::application::{LIMIT, number};
use crate::instances::{Group, Work, stop, wait_running};

/// Keys of the store; `STREAMS_STANDBY_KEYS` for more.
const KEYS: usize = 60_000;
/// Keys under load.
const HOT: usize = 40;

/// A broker that gives every task a standby, with a session timeout of 6 s.
pub(crate) fn standby_broker() -> &'static Kafka {
    static BROKER: OnceLock<Result<Kafka, String>> = OnceLock::new();
    let started = BROKER.get_or_init(|| {
        let options = KafkaOptions::own_broker()
            .setting("group.streams.num.standby.replicas", "1")
            .setting("group.streams.session.timeout.ms", "6000")
            .setting("group.streams.heartbeat.interval.ms", "1000");
        Kafka::start(options).map_err(|error| error.to_string())
    });
    match started {
        Ok(kafka) => kafka,
        Err(error) => panic!("{error}"),
    }
}

/// Counts, and prints a line when a task has processed its first record.
pub(crate) fn topology(builder: &StreamsBuilder, input: &str, output: &str) {
    let stream = builder
        .stream::<String, String>(input)
        .process_values(FirstRecord::default);
    stream.group_by_key().count("counts").to_stream().to(output);
}

/// Forwards every record, and reports its task's first one.
#[derive(Default)]
struct FirstRecord {
    seen: bool,
}

impl FixedKeyProcessor<String, String, String> for FirstRecord {
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, String>,
        record: FixedKeyRecord<'_, String, String>,
    ) -> Result<(), BoxError> {
        if !std::mem::replace(&mut self.seen, true) {
            tracing::info!("first record of a task");
        }
        Ok(cx.forward(record)?)
    }
}

/// Returns a log line's timestamp, in milliseconds since midnight.
fn time_ms(line: &str) -> i64 {
    let stamp = line.split_whitespace().next().unwrap();
    let (_, time) = stamp.split_once('T').unwrap();
    let mut parts = time.trim_end_matches('Z').split(':');
    let mut next = || parts.next().unwrap();
    let (hours, minutes): (i64, i64) = (next().parse().unwrap(), next().parse().unwrap());
    let seconds: f64 = next().parse().unwrap();
    (hours * 60 + minutes) * 60_000 + (seconds * 1_000.0) as i64
}

fn count(lines: &[String], text: &str) -> usize {
    lines.iter().filter(|line| line.contains(text)).count()
}

fn wait_warm(running: &RunningApp, stores: usize) {
    wait_until("the standby to be warm", LIMIT, || {
        Ok(count(&running.lines(), "standby store caught up") >= stores)
    })
    .unwrap_or_else(|error| panic!("{error}: {}", running.lines().join("\n")));
}

struct Takeover {
    /// From the assignment until the tasks ran, and until one processed a record, ms.
    runs_ms: i64,
    processes_ms: i64,
    /// The standby's lag, and the number of records restored.
    lag: u64,
    restored: u64,
}

/// Kills one instance under load. Returns what the other one logged after the given number of lines.
fn take_over(group: &Group, dies: &mut RunningApp, survivor: &RunningApp) -> Takeover {
    let before = survivor.lines().len();
    for _ in 0..20 {
        group.feed(HOT);
    }
    dies.kill().unwrap();
    group.wait_shared(&[2], || group.feed(HOT));
    group.wait_committed(LIMIT, &[survivor]);
    let lines: Vec<String> = survivor.lines().into_iter().skip(before).collect();
    let after = |text: &str| {
        let line = lines.iter().find(|line| line.contains(text));
        line.unwrap_or_else(|| panic!("no `{text}` in:\n{}", lines.join("\n")))
    };
    let assigned = lines
        .iter()
        .find(|line| line.contains("received a task assignment") && line.contains("tasks=2"));
    let assigned = time_ms(assigned.unwrap());
    let restored = lines.iter().filter(|line| line.contains("store restored"));
    Takeover {
        runs_ms: time_ms(after("task running")) - assigned,
        processes_ms: time_ms(after("first record of a task")) - assigned,
        lag: number(after("promoting the standby task to active"), "lag"),
        restored: restored.map(|line| number(line, "restored")).sum(),
    }
}

/// Which of the two settings counts, and where it is.
#[test]
fn standby_setting_ignored_by_the_group_logs_a_hint() {
    const HINT: &str = "streams.num.standby.replicas=1";
    let asks = |group: Group| group.with("num.standby.replicas", "1");
    let mut told = asks(Group::new(Work::Count, 1)).start("A");
    told.wait_for_line(LIMIT, |line| line.contains(HINT)).unwrap();
    stop(&mut told);
    let mut has_them = asks(Group::on(standby_broker(), Work::Count, 1)).start("A");
    wait_running(&mut has_them, LIMIT);
    stop(&mut has_them);
    assert_eq!(count(&has_them.lines(), HINT), 0);
}

/// A large store under load is killed with SIGKILL. The killed instance then restarts, and the task moves to it and
/// back.
#[test]
fn a_standby_takes_over_with_tail_replay_and_no_reopening() {
    let keys = std::env::var("STREAMS_STANDBY_KEYS").map_or(KEYS, |keys| keys.parse().unwrap());
    let group = Group::on(standby_broker(), Work::Warm, 2).with("producer.transaction.timeout.ms", "3000");
    let mut first = group.start("A");
    group.feed(keys);
    group.wait_committed(LIMIT, &[&first]);
    let mut second = group.start("B");
    group.wait_shared(&[1, 1], || group.feed(HOT));
    wait_warm(&second, 1);
    let mut seen = Vec::new();
    for round in 0..2 {
        group.wait_committed(LIMIT, &[&first, &second]);
        let takeover = take_over(&group, &mut first, &second);
        println!(
            "takeover {round}: {keys} keys, tasks run {} ms after the assignment, the first record is processed after {} ms; \
             the copy was {} offsets behind, {} records restored",
            takeover.runs_ms, takeover.processes_ms, takeover.lag, takeover.restored
        );
        assert!(takeover.restored <= takeover.lag, "more than the tail was restored");
        assert!(takeover.restored < (keys / 10) as u64, "the store was restored");
        seen.push(takeover.processes_ms);
        // The killed instance restarts and gets its share.
        first = group.start("A");
        wait_running(&mut first, LIMIT);
        group.wait_shared(&[1, 1], || group.feed(HOT));
        wait_warm(&second, 1);
    }
    group.wait_committed(LIMIT, &[&first, &second]);
    stop(&mut first);
    stop(&mut second);
    let lines = second.lines();
    let closed = lines.iter().find(|line| line.contains("CLOSED fenced=")).unwrap();
    assert_eq!(
        number(closed, "opened"),
        2,
        "a state was opened again:\n{}",
        lines.join("\n")
    );
    assert!(number(closed, "promoted") >= 2, "{closed}");
    group.assert_exact();
}
