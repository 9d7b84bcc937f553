//! Runs `hourly-bill` as a user would, without a broker.
#![allow(clippy::unwrap_used, reason = "test code")]

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::net::TcpListener;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

use clap::Parser as _;
use streams_app::prelude::*;
use streams_app::{AppArgs, Event};

const USAGE: &str = include_str!("../usage.jsonl");
const BILLS: &str = r#"{"topic":"invoices","key":{"key":"web","start":"2026-01-05T10:00:00Z"},"value":{"requests":1,"bytes":7},"timestamp":"2026-01-05T10:00:00Z"}
{"topic":"invoices","key":{"key":"web","start":"2026-01-05T10:00:00Z"},"value":{"requests":2,"bytes":12},"timestamp":"2026-01-05T10:59:59Z"}
{"topic":"invoices","key":{"key":"web","start":"2026-01-05T11:00:00Z"},"value":{"requests":1,"bytes":9},"timestamp":"2026-01-05T11:00:00Z"}
"#;

#[derive(Debug)]
struct Run {
    code: i32,
    out: String,
    err: String,
}

/// Runs the program in a new directory that contains `contents` as `file`.
fn run_with(contents: &[u8], arguments: &str, variables: &[(&str, &[u8])]) -> Run {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("file"), contents).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_hourly-bill"))
        .args(arguments.split(' '))
        .env_clear()
        .envs(variables.iter().map(|(name, value)| (name, OsStr::from_bytes(value))))
        .current_dir(&folder)
        .output()
        .unwrap();
    let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    let code = output.status.code().unwrap();
    Run { code, out, err }
}

fn run(contents: &str, arguments: &str) -> Run {
    run_with(contents.as_bytes(), arguments, &[])
}

#[track_caller]
fn assert_one_line(run: &Run, code: i32, fragment: &str) {
    assert_eq!((run.code, run.err.lines().count(), &*run.out), (code, 1, ""), "{run:?}");
    assert!(run.err.contains(fragment), "{run:?}");
}

#[test]
fn a_file_gives_the_same_bills_however_it_was_saved() {
    let utf16 = format!("\u{feff}{USAGE}");
    for contents in [
        USAGE.into(),
        USAGE.trim_end().into(),
        format!("\u{feff}\r\n{}", USAGE.replace('\n', "\r\n \r\n")).into(),
        USAGE.replace('\n', "\r").into(),
        utf16.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>(),
    ] {
        let run = run_with(&contents, "--events file", &[]);
        assert_eq!((run.code, &*run.out, &*run.err), (0, BILLS, ""));
    }
}

#[test]
fn a_file_of_values_takes_key_and_time_from_its_fields() {
    let line = r#"{"project":"web","bytes":7,"by":{"tenant":"acme"},"at":"2026-01-05T11:00:00+01:00"}"#;
    let billed = run(line, "--events usage=file --key-field by.tenant --time-field at");
    assert_eq!(billed.out.lines().next(), BILLS.lines().next(), "{billed:?}");
    assert_one_line(&run(line, "--events usage=file"), 2, "--key-field");
    assert_one_line(&run(line, "--events file"), 2, "--events TOPIC=FILE");
    assert_one_line(&run(line, "--events other=file"), 2, "the topology reads: usage");
}

#[test]
fn a_crash_neither_loses_nor_repeats_a_record() {
    let line = |n: i64| {
        let (project, time) = (n % 7, n * 60_000);
        format!("{{\"key\":\"t\",\"value\":{{\"project\":\"p{project}\",\"bytes\":{n}}},\"timestamp\":{time}}}\n")
    };
    for count in [1, 2, 700] {
        let events: String = (1..=count).map(line).collect();
        let (plain, crashed) = (run(&events, "--events file"), run(&events, "--events file --crash"));
        assert_eq!(plain.out.lines().count(), events.lines().count());
        assert_eq!((crashed.code, crashed.out), (0, plain.out));
        assert!(crashed.err.starts_with("simulated a crash"), "{}", crashed.err);
    }
}

/// Beyond 32 MiB, input and output pass through temporary files, and the topics in memory are discarded on the way.
#[test]
fn a_large_file_gives_every_bill() {
    let (count, padding) = (45_000, "x".repeat(800));
    let line = |n: i64| {
        let value = serde_json::json!({"project": format!("p{}", n % 7), "bytes": n, "note": padding});
        let event = serde_json::json!({"key": format!("t{}", n % 5), "value": value, "timestamp": n * 1000});
        format!("{event}\n")
    };
    let events: String = (1..=count).map(line).collect();
    let mut expected = BTreeMap::new();
    for n in 1..=count {
        *expected.entry((format!("p{}", n % 7), n / 3600)).or_insert(0) += n;
    }
    for crash in ["", " --crash"] {
        let run = run(&events, &format!("--events file --topic usage:3{crash}"));
        assert_eq!((run.code, run.out.lines().count()), (0, count as usize), "{}", run.err);
        assert_eq!(run.err.contains("simulated a crash"), !crash.is_empty(), "{}", run.err);
        let total = |line: &str| {
            let bill: serde_json::Value = serde_json::from_str(line).unwrap();
            let start: jiff::Timestamp = bill["key"]["start"].as_str().unwrap().parse().unwrap();
            let key = (
                bill["key"]["key"].as_str().unwrap().to_owned(),
                start.as_second() / 3600,
            );
            (key, bill["value"]["bytes"].as_i64().unwrap())
        };
        let mut last = BTreeMap::new();
        last.extend(run.out.lines().map(total));
        assert_eq!(last, expected);
    }
    let run = run(&format!("{events}{}", r#"{"key": "a", "value": 1}"#), "--events file");
    assert_eq!((run.code, &*run.out), (2, ""));
    assert!(run.err.contains("file, line 45001: "), "{}", run.err);
}

#[test]
fn a_bad_line_is_an_error_with_its_file_and_line() {
    let other_partitions = format!("{USAGE}{}", r#"{"key": "a", "value": 1}"#);
    assert_one_line(
        &run(&other_partitions, "--events file --topic usage:8"),
        2,
        "file, line 5: ",
    );
    for (line, problem) in [
        (&br#"{"key": "a", "value": {"project": "web""#[..], "EOF"),
        (br#"{"key": "a", "value": {"project": "web"}}"#, "missing field `bytes`"),
        (br#"{"key": "a", "value": 1, "time": 1}"#, "unknown field `time`"),
        (
            br#"{"key": "a", "value": 1, "timestamp": "05.01.2026"}"#,
            "invalid timestamp",
        ),
        (
            br#"{"key": "a", "value": 1, "timestamp": "2999-01-01T00:00Z"}"#,
            "in the future",
        ),
        (b"\xe9", "UTF-8"),
    ] {
        let run = run_with(&[USAGE.as_bytes(), b"\r\n", line].concat(), "--events file", &[]);
        assert_one_line(&run, 2, "file, line 6: ");
        assert!(run.err.contains(problem), "{run:?}");
    }
}

#[test]
fn records_that_are_not_billed_are_counted_once_and_fail_the_run() {
    let late = r#"{"key": "a", "value": {"project": "web", "bytes": 1}, "timestamp": 0}"#;
    let dropped = run(&format!("{USAGE}{late}"), "--events file");
    assert_eq!((dropped.code, &*dropped.out), (1, BILLS), "{dropped:?}");

    let bad = "{\"key\": \"a\", \"value\": 1, \"timestamp\": 0}\n";
    let flags = "--events file --crash --set errors.dead.letter.queue.topic.name=dead \
        --set deserialization.exception.handler=LogAndContinueExceptionHandler";
    let run = run(&format!("{bad}{USAGE}{bad}"), flags);
    assert_eq!((run.code, &*run.out), (1, BILLS), "{run:?}");
    for fragment in [
        "dead letter: file, line 1: ",
        "dead letter: file, line 6: ",
        "error: 2 record(s)",
    ] {
        assert_eq!(run.err.matches(fragment).count(), 1, "{run:?}");
    }
}

#[test]
fn invalid_usage_gives_one_line_and_code_2() {
    for (arguments, fragment) in [
        ("--events missing", "cannot read missing: No such file"),
        ("--config missing", "settings file missing: No such file"),
        ("--brokers x", "unexpected argument '--brokers'"),
        ("--bootstrap kafka", "`kafka` is not `host:port` (from --bootstrap)"),
        ("--config file", "did you mean `poll.ms`? (from file, line 2)"),
        ("--log a=b=c", "invalid log filter"),
        ("--crash", "--events"),
    ] {
        assert_one_line(&run("# settings\npol.ms: 1", arguments), 2, fragment);
    }
    let json = run("", "--events file --log-format json");
    assert_one_line(&json, 2, r#""level":"ERROR","message":"file has no events""#);
}

#[test]
fn an_unavailable_resource_gives_one_line_and_code_3() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let flags = format!("--bootstrap {address} --connect-timeout 1");
    assert_one_line(&run("", &format!("{flags} --http {address}")), 3, "cannot listen on");
    assert_one_line(&run("", &format!("{flags} --state-dir file")), 3, "state directory");
    assert_one_line(&run("", &flags), 3, "a Kafka request failed");

    let read_only = tempfile::tempdir().unwrap();
    std::fs::set_permissions(&read_only, std::fs::Permissions::from_mode(0o555)).unwrap();
    // Permissions do not restrict root.
    if std::fs::write(read_only.path().join("probe"), "").is_err() {
        let flags = format!("{flags} --state-dir {}", read_only.path().display());
        assert_one_line(&run("", &flags), 3, "Permission denied");
    }
    drop(listener);
    assert_one_line(&run("", &flags), 3, &format!("cannot reach Kafka at {address}"));
}

#[test]
fn flags_override_the_environment_which_overrides_the_file() {
    let file = b"bootstrap.servers=from-file\\:1";
    let variables: [(&str, &[u8]); 3] = [
        ("NOT_UTF8", b"\xff"),
        ("STREAMS_BILLING_PORT", b"tcp://127.0.0.1:9404"),
        ("STREAMS_BOOTSTRAP_SERVERS", b"from-variable:1"),
    ];
    for (flags, variables, expected) in [
        ("", variables.split_at(2).0, "from-file:1"),
        ("", &variables, "from-variable:1"),
        ("--bootstrap from-flag:1 ", &variables, "from-flag:1"),
    ] {
        // This command prints the settings without connecting.
        let run = run_with(
            file,
            &format!("--config file {flags}streams describe --acls"),
            variables,
        );
        assert!(run.code == 0 && run.out.contains(expected), "{run:?}");
    }
}

#[test]
fn flags_before_or_after_a_command_override_the_environment() {
    let variables: [(&str, &[u8]); 2] = [
        ("STREAMS_BOOTSTRAP_SERVERS", b"from-variable:1"),
        ("STREAMS_APPLICATION_ID", b"id-from-variable"),
    ];
    for arguments in [
        "--bootstrap from-flag:1 --application-id id-from-flag streams describe --acls",
        "--set bootstrap.servers=from-flag:1 --set application.id=id-from-flag streams describe --acls",
        "streams describe --acls --bootstrap from-flag:1 --application-id=id-from-flag",
        "--bootstrap from-flag:1 --application-id id-from-flag streams --config file describe --acls",
    ] {
        let run = run_with(b"", arguments, &variables);
        let has_flags = run.out.contains("from-flag:1") && run.out.contains("id-from-flag");
        assert!(has_flags && !run.out.contains("from-variable"), "{arguments}: {run:?}");
    }
}

#[test]
fn characters_that_disguise_text_are_escaped_in_output_and_errors() {
    let (raw, escaped) = ("a\u{202e}\u{2028}\u{2066}\u{9b}b", r"a\u202e\u2028\u2066\u009bb");
    let billed = run(&USAGE.replace("web", raw), "--events file");
    assert_eq!(billed.out, BILLS.replace("web", escaped));
    assert_one_line(&run("", &format!("--events {raw}")), 2, escaped);
}

#[test]
fn kafka_bootstrap_replaces_the_sample_unless_a_flag_needs_memory() {
    let not_kafka = TcpListener::bind("127.0.0.1:0").unwrap();
    let (address, directory) = (not_kafka.local_addr().unwrap(), tempfile::tempdir().unwrap());
    for (bootstrap, flag, expected) in [
        (String::new(), "--log=warn", r#""value":"sampled""#),
        (address.to_string(), "--crash", r#""value":"sampled""#),
        (address.to_string(), "--topic=in:2", r#""value":"sampled""#),
        (address.to_string(), "--connect-timeout=1", "Unavailable"),
    ] {
        let mut child = Command::new(std::env::current_exe().unwrap());
        child.args(["app_with_a_sample", "--exact", "--ignored", "--nocapture"]);
        child.env_clear().env("KAFKA_BOOTSTRAP", bootstrap).env("FLAG", flag);
        let printed = String::from_utf8(child.current_dir(&directory).output().unwrap().stdout).unwrap();
        assert!(printed.contains(expected), "{flag}: {printed}");
    }
}

#[test]
#[ignore = "run by kafka_bootstrap_replaces_the_sample_unless_a_flag_needs_memory"]
fn app_with_a_sample() {
    let Ok(flag) = std::env::var("FLAG") else { return };
    let builder = StreamsBuilder::new();
    builder.stream::<String, String>("in").to("out");
    let app = App::new("sample", builder.build()).sample(|| Ok(vec![Event::new("in", "key", "sampled")]));
    println!("{:?}", app.args(AppArgs::parse_from(["sample", &flag])).try_run());
}
