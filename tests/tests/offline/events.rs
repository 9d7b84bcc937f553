//! What `App` writes to standard error while it runs a file of events.

use std::time::Duration;

use clap::Parser as _;
use streams_app::AppArgs;
use streams_app::prelude::*;
use streams_testkit::{ChildApp, is_child_of_test};

const CHILD: &str = "events::child";

#[derive(Clone, serde::Serialize, serde::Deserialize, DefaultSerde)]
struct Usage {
    bytes: i64,
    #[serde(default)]
    panic: Option<String>,
}

#[test]
#[ignore = "run by output"]
fn child() {
    if !is_child_of_test(CHILD) {
        return;
    }
    if std::env::var_os("OWN_HOOK").is_some() {
        std::panic::set_hook(Box::new(|_| eprintln!("the program's hook")));
    }
    let builder = StreamsBuilder::new();
    let bytes = builder
        .stream::<String, Usage>("usage")
        .map_values(|_, usage| match &usage.panic {
            Some(text) => panic!("{text}"),
            None => usage.bytes,
        });
    let hours = bytes
        .group_by_key()
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
    hours.reduce(|_, new, sum| sum + new, "hours").to_stream().to("hours");
    let args = AppArgs::parse_from(std::env::var("ARGUMENTS").unwrap().split(' '));
    let _ = App::new("events", builder.build())
        .dead_letters("failed")
        .args(args)
        .run();
}

/// Returns the lines that a run on this file prints.
fn output(file: &str, flags: &str, variables: &[&str]) -> Vec<String> {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("usage.json"), file).unwrap();
    let mut child = ChildApp::this_test(CHILD).unwrap().current_dir(directory.path());
    // A backtrace would add to the length of a JSON line, which a test limits.
    child = child.env("RUST_BACKTRACE", "0");
    for name in variables {
        child = child.env(name, "1");
    }
    let arguments = format!("events --events usage=usage.json{flags}");
    let mut running = child.env("ARGUMENTS", arguments).start().unwrap();
    running.wait(Duration::from_secs(120)).unwrap();
    running.lines()
}

const FIELDS: &str = " --key-field customer --time-field time";

fn usage(times: &[i64]) -> String {
    let line = |time| format!("{{\"customer\":\"acme\",\"time\":{time},\"bytes\":1}}\n");
    times.iter().map(line).collect()
}

#[test]
fn seconds_give_their_own_hours() {
    let text = output(&usage(&[1_767_607_200, 1_767_610_800, 1_767_693_600]), FIELDS, &[]).join("\n");
    for expected in [
        "2026-01-05T10:00:00",
        "2026-01-05T11:00:00",
        "2026-01-06T10:00:00",
        "as seconds",
    ] {
        assert!(text.contains(expected), "{expected}: {text}");
    }
    let text = output(&usage(&[0, 1_000, 3_600_000]), FIELDS, &[]).join("\n");
    assert!(
        text.contains("1970-01-01T01:00:00") && !text.contains("as seconds"),
        "{text}"
    );
}

#[test]
fn only_late_records_get_the_advice_to_sort() {
    let text = output(&usage(&[7_200_000, 0]), FIELDS, &[]).join("\n");
    assert!(text.contains("add --sort"), "{text}");
    for flags in ["", FIELDS] {
        for file in ["[\n  {\n    \"bytes\": 1\n  }\n]\n", "[{\"bytes\": 1}]\n"] {
            let text = output(file, flags, &[]).join("\n");
            assert!(
                text.contains("write one event per line") && !text.contains("--sort"),
                "{text}"
            );
        }
    }
}

#[test]
fn a_panic_can_neither_forge_nor_flood_the_log() {
    let text = format!("\u{1b}[2J\nforged{}", "x".repeat(100_000));
    let file = serde_json::json!({"customer": "acme", "time": 0, "bytes": 1, "panic": text}).to_string();
    for format in ["text", "json"] {
        let lines = output(&file, &format!("{FIELDS} --log warn --log-format {format}"), &[]);
        for source in ["panicked at", "processing failed"] {
            let is_abridged = |line: &String| line.contains(source) && line.contains("bytes omitted");
            assert!(lines.iter().any(is_abridged), "{source}: {lines:?}");
        }
        for line in lines {
            assert!(
                !line.contains('\u{1b}') && !line.starts_with("forged") && line.len() < 10_000,
                "{line:.300}"
            );
        }
    }
    let lines = output(&file, FIELDS, &["OWN_HOOK"]);
    assert!(
        lines.iter().any(|line| line.contains("the program's hook")),
        "{lines:?}"
    );
}
