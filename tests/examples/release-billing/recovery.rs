//! Writes the fixtures with compact rows, a savepoint and a reconciled restore. These exist since 0.1.4.

use std::path::Path;

use serde_json::{Value, json};
use streams_core::murmur2::partition_for_key;
use streams_metering::Time;
use streams_testkit::Kafka;

use crate::fixtures::{
    Fixture, archive, is_before_kill, kill_in_march, recreate_topic, run_command, wait_for_empty_group, write_outputs,
};
use crate::log_time;
use crate::service::{FEBRUARY, FIXTURE_ID, Input, MARCH, PARTITIONS, Service, broker_options, time_ms};

/// The event of 21 March that is lost with the usage topic, after its statement was issued.
const LOST_EVENT: &str = "c0-79";

pub(crate) fn write(mut fixture: Fixture, directory: &Path) {
    let work = tempfile::tempdir().unwrap();
    let state_dir = work.path().join("state");
    let mut kafka = Kafka::start(broker_options().data_dir(work.path().join("broker"))).unwrap();
    let program = fixture.program.clone().env("STREAMS_STATE_COMPACT_ROWS", "true");
    let program = program.env("SAVEPOINT_LOCATION", work.path().join("savepoints"));
    fixture.program = program.clone();
    // With this input, 0.1.4 leaves packs partly processed, but none that no task has started.
    fixture.is_ready = log_time::has_waiting_correction;
    fixture.input.extend(changes_of_mind());
    fixture.input.sort_by_key(|input| input.time_ms);
    let command = |kafka: &Kafka, words: &str| run_command(&service(kafka), &program, &state_dir, words);
    // Writes the stored data, and the output of the release when it continues from them.
    let write_fixture = |kafka: &mut Kafka, name: &str, contents: &[&str]| {
        archive(kafka, work.path(), contents, &directory.join(format!("{name}.tar.gz")));
        let service = service(kafka);
        let outputs = log_time::finish(&service, &mut service.start(program.clone(), &state_dir));
        write_outputs(&outputs, &directory.join(format!("{name}-outputs.txt")));
        wait_for_empty_group(&service);
    };

    kill_in_march(&kafka, &fixture, &state_dir);
    command(&kafka, "streams savepoint create");
    write_fixture(&mut kafka, "billing", &["state", "savepoints", "broker/data"]);

    recreate_topic(&service(&kafka), "usage");
    let is_sent_again = |input: &&Input| {
        input.topic == "usage" && !is_before_kill(input) && input.value.get("id") != Some(&json!(LOST_EVENT))
    };
    let usage = fixture.input.iter().filter(is_sent_again).map(Input::record);
    kafka.produce("meter-usage", usage).unwrap();
    command(
        &kafka,
        "streams savepoint restore --replace --new-input meter-usage --copy-complete --apply",
    );
    let dry_run = command(&kafka, "reconcile");
    let code = dry_run.split_once("--apply ").unwrap().1.split(' ').next().unwrap();
    command(&kafka, &format!("reconcile --apply {code}"));
    write_fixture(&mut kafka, "reconciled", &["state", "broker/data"]);
}

fn service(kafka: &Kafka) -> Service<'_> {
    Service { kafka, id: FIXTURE_ID }
}

/// Returns commands that take back the scheduled plan of `c1`, and postpone the cancellation of `c3`.
fn changes_of_mind() -> [Input; 2] {
    let command = |customer: &str, value: Value| Input {
        topic: "accounts",
        partition: partition_for_key(customer.as_bytes(), PARTITIONS),
        time_ms: time_ms(FEBRUARY + 12, 0),
        key: customer.to_owned(),
        value,
    };
    let at = Time(time_ms(MARCH + 25, 0));
    [
        command("c1", json!({"id": "stay", "customer": "c1", "action": "withdraw"})),
        command(
            "c3",
            json!({"id": "later", "customer": "c3", "action": "cancel", "at": at, "replace_scheduled": true}),
        ),
    ]
}
