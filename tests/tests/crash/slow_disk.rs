//! An application whose disk takes 10 ms for each read.

use std::collections::BTreeMap;
use std::process::Command;
use std::time::UNIX_EPOCH;

use streams_app::prelude::*;
use streams_testkit::{ChildApp, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::{broker, programs, project_file, topic_with};
use tempfile::TempDir;

use crate::application::LIMIT;

const APP: &str = "slow_disk::app";
const CUSTOMERS: i64 = 100_000;
/// The backlog has a record of one customer in this many.
const BACKLOG_STEP: usize = 10;
const READ_NS: i64 = 10_000_000;
const HOUR_MS: i64 = 3_600_000;

/// Counts each customer's records by the hour, with far more state than cache.
#[test]
#[ignore = "run by slow_a_slow_disk_only_slows_the_application"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    let [input, output] = ["INPUT", "OUTPUT"].map(|name| std::env::var(name).unwrap());
    let builder = StreamsBuilder::new();
    let hours = builder.stream::<String, String>(&input).group_by_key();
    let hours = hours
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
        .emit_strategy(EmitStrategy::OnWindowClose);
    let counts = hours.count("hours").values().select_key(|hour, _| hour.key.clone());
    counts.map_values(|_, count| count.to_string()).to(&output);
    let app = App::new(&format!("app-{input}"), builder.build());
    let app = app.defaults(|config| {
        // The window closes only when the test sends a later record.
        let config = config.property("max.input.delay.ms", &i64::MAX.to_string()).unwrap();
        config.property("memory.max.bytes", "33554432").unwrap()
    });
    let _ = app
        .args(streams_app::AppArgs::default())
        .listen(([127, 0, 0, 1], 0))
        .try_run()
        .unwrap();
}

fn name_of(customer: i64) -> String {
    // The names do not compress, and are long enough for 25 MB of state.
    let mixed = |round: i64| {
        format!(
            "{:016x}",
            (customer + round).wrapping_mul(0x5851_f42d_4c95_7f2d + 2 * round)
        )
    };
    (1..=16).map(mixed).collect()
}

fn doctor_notes_the_disk(id: &str, running: &mut RunningApp) -> bool {
    let listening = running.wait_for_line(LIMIT, |line| line.contains("listening for HTTP"));
    let address = listening.unwrap().rsplit("address=").next().unwrap().to_owned();
    let bootstrap = broker().bootstrap();
    let command =
        format!("doctor --sample 0 --application-id {id} --bootstrap {bootstrap} --instance http://{address}");
    streams_cli::ask(command.split(' '), None).out.contains("(disk-wait)")
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_slow_disk_only_slows_the_application() {
    let scratch = TempDir::new().unwrap();
    let [library, control] = ["slow_disk.so", "control"].map(|name| scratch.path().join(name));
    let mut compiler = Command::new("cc");
    compiler.args(["-shared", "-fPIC", "-o"]).arg(&library);
    programs::run(compiler.arg(project_file("benches/slow_disk.c")));
    std::fs::write(&control, [READ_NS, 0, 0].map(i64::to_ne_bytes).concat()).unwrap();

    let [input, output] = ["in", "out"].map(|name| topic_with(name, 1, &[("retention.ms", "-1")]));
    let (id, topics) = (format!("app-{input}"), broker().topics());
    let hour_ms = i64::try_from(UNIX_EPOCH.elapsed().unwrap().as_secs() / 3_600 - 3).unwrap() * HOUR_MS;
    let send = |step: usize, time_ms: i64| {
        let record = |customer| NewRecord::new(name_of(customer), "").at(time_ms);
        broker()
            .produce(&input, (0..CUSTOMERS).step_by(step).map(record))
            .unwrap();
    };
    let is_committed = || Ok(topics.committed_offsets(&id, &input)? == topics.end_offsets(&input)?);
    let app = ChildApp::this_test(APP)
        .unwrap()
        .env("INPUT", &input)
        .env("OUTPUT", &output);
    let app = app.env("KAFKA_BOOTSTRAP", broker().bootstrap());
    let on_disk = |name: &str| app.clone().env("STREAMS_STATE_DIR", scratch.path().join(name));

    send(1, hour_ms);
    let mut fast = on_disk("fast").start().unwrap();
    wait_until("the first counts", LIMIT, is_committed).unwrap();
    assert!(!doctor_notes_the_disk(&id, &mut fast));
    fast.terminate(LIMIT).unwrap();

    // The restore puts the rows into files. The second start has a backlog too, and nothing in its caches.
    let slow = on_disk("slow")
        .env("LD_PRELOAD", library)
        .env("SLOW_DISK_CONTROL", control);
    let mut lines = Vec::new();
    for closes_the_hour in [false, true] {
        send(BACKLOG_STEP, hour_ms + 1);
        if closes_the_hour {
            send(usize::MAX, hour_ms + HOUR_MS);
        }
        let mut running = slow.start().unwrap();
        wait_until("doctor's note", LIMIT, || Ok(doctor_notes_the_disk(&id, &mut running))).unwrap();
        wait_until("the backlog", LIMIT, is_committed).unwrap();
        if closes_the_hour {
            let results = usize::try_from(CUSTOMERS).unwrap();
            broker().collector().wait_for_count(&output, results, LIMIT).unwrap();
        }
        running.kill().unwrap();
        lines.extend(running.lines());
    }
    assert_eq!(lines.iter().find(|line| line.contains("transaction.timeout.ms")), None);

    let (mut counts, mut owed) = (Vec::new(), BTreeMap::new());
    for record in broker().collect(&output).unwrap() {
        counts.push((record.key_text(), record.value_text()));
    }
    counts.sort();
    for customer in 0..CUSTOMERS {
        let has_backlog = usize::try_from(customer).unwrap().is_multiple_of(BACKLOG_STEP);
        owed.insert(name_of(customer), if has_backlog { "3" } else { "1" }.to_owned());
    }
    assert!(counts == Vec::from_iter(owed), "{:?}", &counts[..3]);
}
