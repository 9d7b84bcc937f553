//! Kafka's own `kafka-streams-groups` describes our group as it describes Java's of the same shape.

use std::process::Command;

use streams_dsl::Grouped;
use streams_testkit::{ChildApp, NewRecord, wait_until};
use streams_tests::local::{LIMIT, Local, stop};
use streams_tests::{broker, peers, topic, unique};

/// Returns the tool's output for a group.
fn describe(libs: &std::path::Path, group: &str, options: &[&str]) -> Vec<Vec<String>> {
    let tool = "org.apache.kafka.tools.streams.StreamsGroupCommand";
    describe_with(tool, libs, group, options)
}

/// Returns the output of one of Kafka's group tools.
pub(crate) fn describe_with(tool: &str, libs: &std::path::Path, group: &str, options: &[&str]) -> Vec<Vec<String>> {
    let output = Command::new("java")
        .args(["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"])
        .args(["-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp"])
        .arg(format!("{}/*", libs.display()))
        .arg(tool)
        .args([
            "--bootstrap-server",
            broker().bootstrap(),
            "--describe",
            "--group",
            group,
        ])
        .args(options)
        .output()
        .unwrap();
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    println!("{options:?}\n{text}{}", String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{text}");
    let words = |line: &str| line.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    text.lines().map(words).filter(|line| !line.is_empty()).collect()
}

/// Normalizes the values that differ between any two groups: names, ids and epochs.
fn comparable(rows: Vec<Vec<String>>, names: &[(&str, &str)]) -> Vec<Vec<String>> {
    let header = rows.first().cloned().unwrap_or_default();
    let free = [
        "MEMBER",
        "PROCESS",
        "CLIENT-ID",
        "GROUP-EPOCH",
        "TARGET-ASSIGNMENT-EPOCH",
        "MEMBER-EPOCH",
    ];
    let mut rows: Vec<Vec<String>> = rows
        .into_iter()
        .map(|row| {
            let is_header = row == header;
            let cell = |(column, cell): (usize, String)| {
                let named = names.iter().fold(cell, |cell, (name, short)| cell.replace(name, short));
                match header.get(column) {
                    Some(title) if !is_header && free.contains(&title.as_str()) => "…".to_owned(),
                    _ => named,
                }
            };
            row.into_iter().enumerate().map(cell).collect()
        })
        .collect();
    for row in rows.get_mut(1..).unwrap_or_default() {
        // How many commits it took to get there is each one's own affair.
        if row.iter().any(|cell| cell.ends_with("-repartition")) {
            let numbers = row
                .iter_mut()
                .filter(|cell| cell.parse::<u64>().is_ok_and(|number| number > 1));
            numbers.for_each(|cell| "n".clone_into(cell));
        }
        // Unlike Java, an application with state commits the start of an empty input, so that it can notice a later gap.
        if let [.., offset, _, end, _] = &mut row[..]
            && header.last().is_some_and(|title| title == "OFFSET-LAG")
            && [&**offset, &**end] == ["-", "0"]
        {
            "0".clone_into(offset);
        }
    }
    rows.get_mut(1..).unwrap_or_default().sort();
    rows
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn kafka_tool_describes_rust_and_java_groups_alike() {
    let libs = peers::jars(peers::CURRENT);
    let (java_app, input, output) = (unique("tool-java"), topic("tool-in", 2), topic("tool-out", 2));
    let state = tempfile::tempdir().unwrap();
    let mut java = ChildApp::new("java")
        .args(["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"])
        .args(["-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp"])
        .arg(format!("{}:{}/*", peers::streams_peer(&libs).display(), libs.display()))
        .arg("StreamsPeer")
        .args(["run", "rsum", &java_app, &input, &output, "1"])
        .env("KAFKA_BOOTSTRAP", broker().bootstrap())
        .env("PROTO", "streams")
        .env("STATE_DIR", state.path())
        .start()
        .unwrap();
    let mut ours = Local::without_topics("tool-rust", |builder, names| {
        builder
            .stream::<String, String>(names.of("in"))
            .select_key(|_key, _value| "c".to_owned())
            .group_by_key_with(Grouped::named("by-customer"))
            .count("sums")
            .to_stream()
            .to(names.of("out"));
    });
    ours.topic("in", 2, &[]);
    ours.topic("out", 2, &[]);
    let ours = ours.with("processing.order", "arrival");
    let streams = ours.start_running();
    java.wait_for_line(LIMIT, |line| line.starts_with("STATE RUNNING"))
        .unwrap();
    let value = r#"{"customer":"c","meter":"api","amount":1,"pad":""}"#;
    for (topic, app) in [(input.as_str(), java_app.as_str()), (ours.name("in"), ours.id.as_str())] {
        let records = (0..6).map(|n| NewRecord::new(format!("k{n}"), value).partition(n % 2));
        broker().produce(topic, records).unwrap();
        wait_until(&format!("the offsets of {app}"), LIMIT, || {
            let committed = broker().topics().committed_offsets(app, topic)?;
            Ok(committed.values().filter(|offset| **offset == 3).count() == 2)
        })
        .unwrap();
    }
    for options in [
        &["--state", "--verbose"][..],
        &["--members", "--verbose"],
        &["--offsets", "--verbose"],
    ] {
        let theirs = describe(&libs, &java_app, options);
        let rust = describe(&libs, &ours.id, options);
        let theirs = comparable(theirs, &[(&java_app, "APP"), (&input, "IN")]);
        let rust = comparable(rust, &[(ours.name("in"), "IN"), (&ours.id, "APP")]);
        assert_eq!(rust, theirs, "{options:?}");
        assert!(rust.len() > 1, "{options:?}: {rust:?}");
    }
    stop(&streams);
    java.terminate(LIMIT).unwrap();
}
