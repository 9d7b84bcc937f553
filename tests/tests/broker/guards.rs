//! Start-up guards: an application stops before it commits a wrong result, and each remedy that the error prints works.

#[path = "guards/backups.rs"]
mod backups;
#[path = "guards/changelogs.rs"]
mod changelogs;
#[path = "guards/compaction.rs"]
mod compaction;
#[path = "guards/copy.rs"]
mod copy;
#[path = "guards/dropped.rs"]
mod dropped;
#[path = "guards/gaps.rs"]
mod gaps;
#[path = "guards/history.rs"]
mod history;
#[path = "guards/inherited.rs"]
mod inherited;
#[path = "guards/inputs.rs"]
mod inputs;
#[path = "guards/mirrors.rs"]
mod mirrors;
#[path = "guards/offsets.rs"]
mod offsets;
#[path = "guards/redriven.rs"]
mod redriven;
#[path = "guards/restored.rs"]
mod restored;
#[path = "guards/risks.rs"]
mod risks;
#[path = "guards/service.rs"]
mod service;
#[path = "guards/versions.rs"]
mod versions;

use std::collections::BTreeMap;

use streams_core::TopicPartition;
use streams_core::kafka::admin::AdminClient;
use streams_core::kafka::group::{EmptyGroupOutcome, GroupTarget, committed_offsets, delete_group, set_offsets};
use streams_core::upgrade::GroupOffset;
use streams_dsl::KafkaStreams;
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, stop};

fn group(app: &Local) -> GroupTarget {
    GroupTarget::new(app.kafka().bootstrap(), &app.id)
}

/// Returns the group's offsets, once no transaction is open.
pub(crate) fn offsets_of(app: &Local) -> Vec<GroupOffset> {
    let mut offsets = Vec::new();
    let stable = wait_until("stable offsets", LIMIT, || {
        let found = committed_offsets(&group(app), None).unwrap();
        offsets = found.offsets;
        Ok(found.undecided.is_empty())
    });
    stable.unwrap();
    offsets.sort_by(|a, b| (&a.topic, a.partition).cmp(&(&b.topic, b.partition)));
    offsets
}

/// Deletes the group and returns the offsets that it had.
fn lose_offsets(app: &Local) -> Vec<GroupOffset> {
    let offsets = offsets_of(app);
    let is_deleted = || Ok(delete_group(&group(app)).unwrap() == EmptyGroupOutcome::Done);
    wait_until("the group to be deleted", LIMIT, is_deleted).unwrap();
    offsets
}

/// Deletes the copy of the offsets, which earlier releases do not write.
fn lose_copy(app: &Local) {
    let topic = streams_core::codec::offset_copy::topic_name(&app.id);
    app.kafka().topics().delete(&topic).unwrap();
}

/// Deletes the records below `offset` from a partition of `in`, as retention does.
fn cut_partition(app: &Local, partition: i32, offset: i64) {
    let servers = ("bootstrap.servers".to_owned(), app.kafka().bootstrap().to_owned());
    let before = [(TopicPartition::new(app.name("in"), partition), offset)];
    let admin = AdminClient::new(vec![servers]).unwrap();
    for (_, deleted) in admin.delete_records(&before, 60_000).unwrap() {
        deleted.unwrap();
    }
}

/// Sets offsets as Kafka's tools do: without metadata.
pub(crate) fn set_by_hand<'a>(app: &Local, offsets: impl IntoIterator<Item = &'a GroupOffset>) {
    set_with_metadata(app, offsets, |_| String::new());
}

/// Sets offsets with changed metadata.
fn set_with_metadata<'a>(app: &Local, offsets: impl IntoIterator<Item = &'a GroupOffset>, change: fn(&str) -> String) {
    let changed = |offset: &GroupOffset| GroupOffset {
        metadata: change(&offset.metadata),
        ..offset.clone()
    };
    let offsets: Vec<GroupOffset> = offsets.into_iter().map(changed).collect();
    let is_set = || Ok(set_offsets(&group(app), &offsets).unwrap() == EmptyGroupOutcome::Done);
    wait_until("the offsets to be set", LIMIT, is_set).unwrap();
}

/// Returns the text between backticks in `error` that starts with `start`.
fn printed<'e>(error: &'e str, start: &str) -> &'e str {
    let mut quoted = error.split('`').skip(1).step_by(2);
    quoted
        .find(|text| text.starts_with(start))
        .unwrap_or_else(|| panic!("no `{start}` in: {error}"))
}

/// Runs a `streams` command line, and returns its exit code and output.
fn run(command: &str) -> (u8, String) {
    let printed = streams_cli::ask(command.split(' ').skip(1), None);
    (printed.exit_code, printed.out + &printed.err)
}

/// Runs the `streams reset` command that `error` prints.
fn reset_as_printed(error: &str) {
    let (exit_code, output) = run(printed(error, "streams reset"));
    assert_eq!(exit_code, 0, "{output}");
}

/// Starts an instance with the setting that `error` prints.
fn start_with_printed(app: &Local, error: &str, key: &str) -> KafkaStreams {
    let (key, value) = printed(error, key).split_once('=').unwrap();
    app.start_running_with(key, value)
}

/// Waits until `out` has `records` records, stops the instance, and checks that there are no more.
fn finish(app: &Local, streams: &KafkaStreams, records: usize) {
    let arrived = wait_until("the output", LIMIT, || {
        assert!(!streams.state().is_final(), "{:?}", streams.error());
        Ok(app.records("out").len() >= records)
    });
    arrived.unwrap();
    stop(streams);
    assert_eq!(app.records("out").len(), records);
}

/// Returns the last count of each key in `out`, as `a=3 b=1`.
fn totals(app: &Local) -> String {
    let last: BTreeMap<_, _> = app.counts("out").into_iter().map(|row| (row.0, row.1)).collect();
    let each: Vec<String> = last.iter().map(|(key, count)| format!("{key}={count}")).collect();
    each.join(" ")
}

/// Writes one record for each key to a partition of `in`. Its value is its key.
fn send(app: &Local, partition: i32, keys: &[&str]) {
    let rows: Vec<_> = keys.iter().map(|key| (*key, Some(*key), 1_000)).collect();
    app.produce_to("in", partition, &rows);
}
