//! Runs the steps of the DSL's tutorial. Its library and its test are those of `examples/invoices`.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};
use streams_testkit::{Exit, Kafka, KafkaOptions, NewRecord};
use streams_tests::programs::run;

use super::{blocks_of, create_project, flags, is_shown, shell_without_cpp, start};
use crate::application::LIMIT;
use crate::shipping;

const PROGRAM: &str = env!("CARGO_BIN_EXE_dsl-tutorial");

fn blocks<const N: usize>(step: u32) -> [String; N] {
    blocks_of("docs/guide/src/dsl-tutorial.md", step)
}

/// Splits a line for the terminal of `cargo xtask broker` into its topic, key and value.
fn typed(line: &str) -> [&str; 3] {
    Vec::from_iter(line.splitn(3, ' ')).try_into().unwrap()
}

#[track_caller]
fn assert_shown(printed: &str, shown: &str) {
    assert_eq!(printed.lines().count(), shown.lines().count(), "{printed}");
    for (line, shown) in printed.lines().zip(shown.lines()) {
        assert!(is_shown(line, shown), "{line} is not {shown}");
    }
}

/// Runs step 3 with `process`, which turns the tutorial's command into a process.
fn bill_the_file(directory: &Path, process: impl FnOnce(&str) -> Command) {
    let [events, command, shown] = blocks(3);
    fs::write(directory.join("events.jsonl"), events).unwrap();
    assert_shown(&run(process(&command).current_dir(directory)), &shown);
}

#[test]
fn the_files_are_those_of_the_example() {
    let ([library, main], [events, _, _], [test, crashes, _]) = (blocks(2), blocks(3), blocks(4));
    assert_eq!(library, include_str!("../../../../examples/invoices/src/lib.rs"));
    assert_eq!(main, include_str!("../../../src/bin/dsl-tutorial.rs"));
    assert_eq!(events, include_str!("../../../../examples/invoices/events.jsonl"));
    assert!(include_str!("../../../../examples/invoices/tests/hours.rs").starts_with(&test));
    assert_eq!(crashes, include_str!("../../../../examples/invoices/tests/crashes.rs"));
}

#[test]
fn the_typed_records_are_those_of_the_file() {
    let ([events, _, _], [_, _, lines, _, _]) = (blocks(3), blocks(5));
    let parse = |text: &str| serde_json::from_str::<Value>(text).unwrap();
    let mut records = Vec::new();
    for [topic, key, value] in lines.lines().map(typed) {
        records.push(json!({"topic": topic, "key": key, "value": parse(value)}));
    }
    assert_eq!(records, Vec::from_iter(events.lines().map(parse)));
}

#[test]
fn the_program_bills_the_file() {
    bill_the_file(tempfile::tempdir().unwrap().path(), |command| {
        let mut program = Command::new(PROGRAM);
        program.args(flags(command));
        program
    });
}

#[test]
fn a_late_call_corrects_its_invoice() {
    let ([events, _, _], [late, command, shown]) = (blocks(3), blocks(7));
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("events.jsonl"), events + &late).unwrap();
    let mut program = Command::new(PROGRAM);
    let printed = run(program
        .args(flags(&command))
        .arg("--leave-open")
        .current_dir(&directory));
    let corrections = Vec::from_iter(printed.lines().filter(|line| line.contains("corrections")));
    assert_shown(&corrections.join("\n"), &shown);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_project_builds_and_passes_its_test_without_cpp() {
    let (parent, _target) = shipping::scratch();
    let ([create], [library, main], [test, crashes, command]) = (blocks(1), blocks(2), blocks(4));
    create_project(parent.path(), &create);
    let project = parent.path().join("invoices");
    fs::write(project.join("src/lib.rs"), library).unwrap();
    fs::write(project.join("src/main.rs"), main).unwrap();
    bill_the_file(&project, shell_without_cpp);
    fs::write(project.join("tests/hours.rs"), test).unwrap();
    fs::write(project.join("tests/crashes.rs"), crashes).unwrap();
    let printed = run(shell_without_cpp(&command).current_dir(&project));
    assert_eq!(printed.matches("ok. 1 passed").count(), 2, "{printed}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_totals_survive_a_kill_and_a_lost_disk() {
    let kafka = Kafka::start(KafkaOptions::own_broker()).unwrap();
    let directory = tempfile::tempdir().unwrap();
    // `xtask/aarch64.sh` passes a build for another processor, behind its emulator.
    let program = std::env::var("TUTORIAL_PROGRAM").unwrap_or(PROGRAM.to_owned());
    let program = format!("{program} --bootstrap {}", kafka.bootstrap());
    let local = |text: String| text.replace("target/debug/invoices", &program);
    let shell = |line: &str| run(Command::new("sh").args(["-ec", line]).current_dir(&directory));
    let send = |lines: &str, invoices: usize| {
        for [topic, key, value] in lines.lines().map(typed) {
            kafka.produce(topic, [NewRecord::new(key, value)]).unwrap();
        }
        kafka
            .wait_until("invoices", LIMIT, |all| all.len() >= invoices)
            .unwrap();
    };
    let [_broker, service, lines, read, shown] = blocks(5).map(local);
    let [_build, topics, service] = Vec::from_iter(service.lines()).try_into().unwrap();
    // The kill is here too, because step 6 cannot run the program for another processor.
    let (before, after) = lines.split_at(lines.find(r#"calls acme {"at": "2025-01-06T11:30Z""#).unwrap());

    shell(topics);
    let mut running = start(service, directory.path());
    send(before, 2);
    assert_shown(&shell(&read), shown.trim_end().rsplit_once('\n').unwrap().0);
    assert_eq!(running.kill().unwrap(), Exit::Signal(9));
    shell("rm -r invoices-state");
    let mut running = start(service, directory.path());
    send(after, 3);
    assert!(running.terminate(LIMIT).unwrap().is_success(), "{:#?}", running.lines());
    assert_shown(&shell(&read), &shown);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_crash_test_passes_on_kafka() {
    let events = streams_tests::project_file("examples/invoices/events.jsonl");
    let test = streams_testkit::CrashTest::new(invoices::app(), events);
    test.on_kafka().unwrap();
}
