//! Dropped records on the status page and in `streams doctor`.

use serde_json::{Value, json};
use streams_core::TopicPartition;
use streams_core::kafka::admin::AdminClient;
use streams_dsl::prelude::*;
use streams_http::StateServer;
use streams_testkit::NewRecord;
use streams_tests::local::{Local, stop};

use super::{finds, wait_status};

fn hourly(case: &str) -> Local {
    Local::new(case, &[("in", 2), ("more", 2), ("prices", 1)], |builder, names| {
        let _ = builder.global_table::<Option<String>, String>(names.of("prices"));
        let stream = |topic| builder.stream::<Option<String>, String>(names.of(topic));
        let usage = stream("in").merge(&stream("more"));
        usage
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
            .count("hours");
    })
}

/// Runs the doctor as a separate tool, without the topology. Returns its findings about drops.
fn doctor(app: &Local, more: &[&str]) -> Vec<Value> {
    let target = ["--bootstrap", app.kafka().bootstrap(), "--application-id", &app.id];
    let arguments = ["doctor", "--output", "json", "--sample", "0"]
        .into_iter()
        .chain(target);
    let printed = streams_cli::ask(arguments.chain(more.iter().copied()), None);
    let findings: Vec<Value> = serde_json::from_str(&printed.out).unwrap_or_else(|_| panic!("{}", printed.err));
    let drops = |finding: &Value| finding["rule"].as_str().unwrap().starts_with("dropped");
    findings.into_iter().filter(drops).collect()
}

fn has(findings: &[Value], severity: &str, text: &str) -> bool {
    let matches = |finding: &Value| finding["severity"] == severity && finding.to_string().contains(text);
    findings.iter().any(matches)
}

fn dropped(status: &Value) -> Value {
    let rows = status["dropped"].as_array().into_iter().flatten();
    rows.map(|row| json!([row["reason"], row["records"]])).collect()
}

#[test]
fn drops_show_by_reason_on_the_page_and_in_the_doctor() {
    let app = hourly("page-drops");
    let unknown = doctor(&app, &[]);
    assert!(has(&unknown, "note", "no committed offsets"), "{unknown:?}");

    let late = [("a", Some("x"), 5); 3];
    for partition in 0..2 {
        app.produce_to("in", partition, &[("a", Some("x"), 7_200_000)]);
        app.produce_to("in", partition, &late);
    }
    let keyless = NewRecord::keyless("x");
    app.kafka().produce(app.name("prices"), [keyless]).unwrap();
    let streams = app.start_running();
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    for partition in 0..2 {
        app.wait_committed_of(&streams, "in", partition, 4);
    }
    let found = doctor(&app, &[]);
    assert!(has(&found, "error", "6 dropped"), "{found:?}");
    assert!(has(&found, "error", "runbooks.md#dropped-records"), "{found:?}");
    let expected = json!([["late", 6], ["null-key", 1]]);
    let status = wait_status(&server, "the drops", |status| dropped(status) == expected);
    assert!(
        finds(&status, "late") && finds(&status, "Dropped records"),
        "{status:#}"
    );

    // Global tables commit nothing, so only the instance knows what they drop.
    assert!(!has(&found, "warning", "null-key"), "{found:?}");
    let url = format!("http://{}", server.address());
    let found = doctor(&app, &["--instance", &url]);
    assert!(has(&found, "warning", "null-key"), "{found:?}");
    stop(&streams);
    let found = doctor(&app, &["--instance", &format!("{url}/no-such-application")]);
    assert!(has(&found, "warning", "unknown"), "{found:?}");

    // The counts are part of the commit: they survive a restart without local state.
    app.wipe();
    let streams = app.start_running();
    app.produce_to("in", 1, &[("a", Some("x"), 7_200_001)]);
    app.wait_committed_of(&streams, "in", 1, 5);
    app.produce_to("in", 0, &late);
    app.wait_committed_of(&streams, "in", 0, 7);
    stop(&streams);
    let found = doctor(&app, &[]);
    assert!(has(&found, "error", "9 dropped"), "{found:?}");
    let found = doctor(&app, &["--drops-within", "0"]);
    assert!(has(&found, "note", "9 dropped") && found.len() == 1, "{found:?}");
}

#[test]
fn deleted_unread_input_appears_on_the_page_and_in_doctor() {
    let app = hourly("page-skipped");
    let row = ("a", Some("x"), 5);
    app.produce_to("in", 0, &[row]);
    let streams = app.start_running();
    app.wait_committed_of(&streams, "in", 0, 1);
    stop(&streams);
    app.produce_to("in", 0, &[row; 5]);
    let admin = AdminClient::new(vec![(
        "bootstrap.servers".to_owned(),
        app.kafka().bootstrap().to_owned(),
    )])
    .unwrap();
    let before = [(TopicPartition::new(app.name("in"), 0), 5)];
    for (_, deleted) in admin.delete_records(&before, 30_000).unwrap() {
        deleted.unwrap();
    }
    let streams = app.start_running_with("allow.lost.input", &format!("{}:0:5", app.name("in")));
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    app.wait_committed_of(&streams, "in", 0, 6);
    let expected = json!([["skipped-input", 4]]);
    wait_status(&server, "the skipped offsets", |status| dropped(status) == expected);
    stop(&streams);
    let found = doctor(&app, &[]);
    assert!(
        has(&found, "error", "4 dropped records with reason `skipped-input`"),
        "{found:?}"
    );
}
