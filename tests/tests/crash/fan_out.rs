//! One update of a foreign row with many referrers stays within the memory limit.

use std::time::Duration;

use clap::Parser as _;
use streams_app::{App, AppArgs};
use streams_dsl::prelude::*;
use streams_testkit::{ChildApp, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::{broker, unique};

const APP: &str = "fan_out::app";
const LIMIT: Duration = Duration::from_secs(900);
const MEMORY_MIB: u64 = 64;

/// Writes the length of each customer's plan.
fn app_of(id: &str, words: &str) -> App {
    let builder = StreamsBuilder::new();
    let customers = builder.table::<String, String>(&format!("{id}.customers"));
    let plans = builder.table::<String, String>(&format!("{id}.plans"));
    let lengths = customers.join_foreign_key(&plans, |_, plan| Some(plan.clone()), |_, _, plan| plan.len() as i64);
    lengths.to_stream().to(&format!("{id}.out"));
    App::new(id, builder.build()).args(AppArgs::parse_from(["app"].into_iter().chain(words.split_whitespace())))
}

#[test]
#[ignore = "run by a_large_row_with_many_referrers_stays_within_the_memory_limit"]
fn app() {
    if is_child_of_test(APP) {
        let [id, words] = ["ID", "WORDS"].map(|name| std::env::var(name).unwrap());
        let _ = app_of(&id, &words).try_run().unwrap();
    }
}

fn peak_mib(app: &RunningApp) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", app.pid())).unwrap();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    peak.trim().trim_end_matches(" kB").parse::<u64>().unwrap() / 1024
}

fn update_plan(referrers: usize, plan_bytes: usize) {
    let (id, state) = (unique("fan-out"), tempfile::tempdir().unwrap());
    let topic = |name: &str| format!("{id}.{name}");
    for name in ["customers", "plans", "out"] {
        broker().create_topic(&topic(name), 1, &[]).unwrap();
    }
    let words = format!(
        "--bootstrap {} --state-dir {} --set memory.max.bytes={} --set transaction.timeout.ms=300000",
        broker().bootstrap(),
        state.path().display(),
        MEMORY_MIB << 20
    );
    broker()
        .produce(&topic("plans"), [NewRecord::new("basic", "x")])
        .unwrap();
    let customers = (0..referrers).map(|number| NewRecord::new(format!("c{number}"), "basic"));
    broker().produce(&topic("customers"), customers).unwrap();
    let mut app = ChildApp::this_test(APP)
        .unwrap()
        .env("ID", &id)
        .env("WORDS", words)
        .start()
        .unwrap();
    let mut output = streams_testkit::Collector::new(broker().bootstrap())
        .follow(&topic("out"))
        .unwrap();
    let mut wait_for = |app: &mut RunningApp, length: usize| {
        let mut results = 0;
        let waited = wait_until("a result for each customer", LIMIT, || {
            assert_eq!(app.exit()?, None, "{:#?}", app.lines());
            while let Some(record) = output.next(Duration::from_millis(100))? {
                assert_eq!(record.value.as_deref(), Some(&(length as i64).to_be_bytes()[..]));
                results += 1;
            }
            Ok(results >= referrers)
        });
        waited.unwrap();
        assert_eq!(results, referrers);
    };
    wait_for(&mut app, 1);
    let before = peak_mib(&app);
    broker()
        .produce(&topic("plans"), [NewRecord::new("basic", "x".repeat(plan_bytes))])
        .unwrap();
    wait_for(&mut app, plan_bytes);
    let after = peak_mib(&app);
    println!("{referrers} referrers of {plan_bytes} bytes: the peak rose from {before} to {after} MiB");
    assert!(
        after <= before + MEMORY_MIB,
        "the peak rose from {before} to {after} MiB"
    );
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "reads /proc")]
fn a_large_row_with_many_referrers_stays_within_the_memory_limit() {
    update_plan(10_000, 20_000);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_million_referrers_stay_within_the_memory_limit() {
    update_plan(1_000_000, 200);
}
