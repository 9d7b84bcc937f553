//! Writes the fixture of an import that no service has processed yet. The command `import` exists since 0.1.3.

use std::path::Path;

use serde_json::json;
use streams_testkit::{ChildApp, Kafka};

use crate::fixtures::{CUSTOMERS, archive, write_outputs};
use crate::log_time;
use crate::service::{FIXTURE_ID, LIMIT, Service, broker_options};

/// Writes the imported file, the broker's data and the cut-over, and the output of the release when it starts from them.
pub(crate) fn write(program: ChildApp, directory: &Path) {
    let work = tempfile::tempdir().unwrap();
    let (state_dir, file) = (work.path().join("state"), work.path().join("history.jsonl"));
    let mut kafka = Kafka::start(broker_options().data_dir(work.path().join("broker"))).unwrap();
    let service = Service {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    service.create_topics();
    std::fs::write(&file, history(&service)).unwrap();
    let mut import = service.start(program.clone().arg("import").arg(file), &state_dir);
    assert!(import.wait(LIMIT).unwrap().is_success(), "{:#?}", import.lines());
    let advice = import.wait_for_line(LIMIT, |line| line.contains("log.time.cutover="));
    let cutover = advice.unwrap().split_once('=').unwrap().1.to_owned();
    std::fs::write(work.path().join("cutover"), &cutover).unwrap();

    let contents = ["history.jsonl", "cutover", "broker/data"];
    archive(&mut kafka, work.path(), &contents, &directory.join("import.tar.gz"));

    let service = Service {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    let mut app = service.start(program.env("STREAMS_LOG_TIME_CUTOVER", cutover), &state_dir);
    write_outputs(
        &log_time::finish(&service, &mut app),
        &directory.join("import-outputs.txt"),
    );
}

/// Returns the commands and the gateway's events as JSON Lines. They are grouped by customer, so the import must sort them.
fn history(service: &Service<'_>) -> String {
    let mut input = log_time::input(CUSTOMERS);
    input.retain(|input| input.topic == "accounts" || input.value.get("source") == Some(&json!("gateway")));
    input.sort_by(|a, b| a.key.cmp(&b.key));
    let mut lines = Vec::new();
    for input in input {
        let line = json!({"topic": service.topic(input.topic), "value": input.value, "timestamp": input.time_ms});
        lines.push(line.to_string());
    }
    lines.join("\n")
}
