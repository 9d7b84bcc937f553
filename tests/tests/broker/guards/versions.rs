//! A new version of the topology, and a new `application.id`.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use streams_core::kafka::reshard::Reshard;
use streams_dsl::lock::TopologyLock;
use streams_dsl::{
    Grouped, KStream, KafkaStreams, Materialized, Repartitioned, StreamsBuilder, StreamsConfig, Topology,
};
use streams_testkit::NewRecord;
use streams_tests::local::{Local, wait_error};
use streams_tests::{broker, unique};
use tempfile::TempDir;

use super::{finish, offsets_of, printed, run, send, set_by_hand, start_with_printed, totals};

/// The steps between `in` and `out`, in the old or the new version.
type Steps = fn(KStream<String, String>, bool) -> KStream<String, Option<i64>>;

/// An application that has counted a=2 in its old version, and starts in its new one from now on.
struct Edited {
    app: Local,
    steps: Steps,
    is_new: Arc<AtomicBool>,
    folder: TempDir,
}

impl Edited {
    fn new(protocol: &str, steps: Steps) -> Self {
        let is_new = Arc::new(AtomicBool::new(false));
        let version = Arc::clone(&is_new);
        let app = Local::new("edited", &[("in", 1), ("out", 1)], move |builder, names| {
            steps(builder.stream(names.of("in")), version.load(Ordering::Relaxed)).to(names.of("out"));
        });
        let app = app.with("group.protocol", protocol);
        send(&app, 0, &["a", "a"]);
        finish(&app, &app.start(), 2);
        is_new.store(true, Ordering::Relaxed);
        send(&app, 0, &["a"]);
        let folder = TempDir::new().unwrap();
        Edited {
            app,
            steps,
            is_new,
            folder,
        }
    }

    fn topology(&self, is_new: bool) -> Topology {
        let builder = StreamsBuilder::new();
        (self.steps)(builder.stream(self.app.name("in")), is_new).to(self.app.name("out"));
        builder.build().unwrap()
    }

    /// Runs `command` with real paths in place of its lockfiles.
    fn run(&self, command: &str) -> (u8, String) {
        let folder = self.folder.path().display();
        for (file, is_new) in [("topology.lock.before", false), ("topology.lock", true)] {
            let lock = TopologyLock::of(&self.topology(is_new)).unwrap();
            std::fs::write(self.folder.path().join(file), lock.to_text()).unwrap();
        }
        let command = command.replace(" topology.lock", &format!(" {folder}/topology.lock"));
        let command = command.replace('…', broker().bootstrap());
        run(&format!("{command} --offsets {folder}/offsets.json"))
    }

    fn upgrade_with(&self, options: &str) -> (u8, String) {
        self.run(&format!(
            "streams upgrade --bootstrap … --application-id {} {options}",
            self.app.id
        ))
    }

    /// Starts the new version, which must stop without a commit, and returns its error.
    fn refused(&self) -> String {
        let before = offsets_of(&self.app);
        let error = wait_error(&self.app.start());
        assert_eq!(offsets_of(&self.app), before);
        error
    }

    fn upgrade_as_printed(&self, error: &str) {
        let (exit_code, output) = self.run(printed(error, "streams upgrade"));
        assert_eq!(exit_code, 0, "{output}");
    }

    fn assert_counts(&self, records: usize, expected: &str) {
        finish(&self.app, &self.app.start(), records);
        assert_eq!(totals(&self.app), expected);
    }
}

fn filtered(stream: KStream<String, String>, is_new: bool) -> KStream<String, String> {
    if is_new { stream.filter(|_, _| true) } else { stream }
}

fn unnamed(stream: KStream<String, String>, is_new: bool) -> KStream<String, Option<i64>> {
    let grouped = filtered(stream, is_new).group_by_key();
    grouped.count(Materialized::unnamed()).to_stream()
}

fn unnamed_after_repartition(stream: KStream<String, String>, is_new: bool) -> KStream<String, Option<i64>> {
    let grouped = filtered(stream, is_new).group_by(|_, value| value.clone());
    grouped.count(Materialized::unnamed()).to_stream()
}

fn renamed_store(stream: KStream<String, String>, is_new: bool) -> KStream<String, Option<i64>> {
    stream
        .group_by_key()
        .count(if is_new { "new" } else { "old" })
        .to_stream()
}

fn renamed_repartition(stream: KStream<String, String>, is_new: bool) -> KStream<String, Option<i64>> {
    let name = Grouped::named(if is_new { "new" } else { "old" });
    stream.group_by_with(|key, _| key.clone(), name).count("c").to_stream()
}

fn dropped_repartition(stream: KStream<String, String>, is_new: bool) -> KStream<String, Option<i64>> {
    let stream = if is_new {
        stream
    } else {
        stream.repartition_with(Repartitioned::named("old"))
    };
    stream.group_by_key().count("c").to_stream()
}

#[test]
fn upgrade_of_unnamed_store_requires_lockfiles_and_keeps_rows() {
    let edited = Edited::new("streams", unnamed);
    let error = edited.refused();
    for options in ["--apply", "--to topology.lock --apply"] {
        let (exit_code, output) = edited.upgrade_with(options);
        assert!(exit_code == 2 && output.contains("--from"), "{output}");
    }
    edited.upgrade_as_printed(&error);
    edited.assert_counts(3, "a=3");
}

#[test]
fn changed_topology_starts_with_empty_state_under_a_new_id() {
    let mut edited = Edited::new("streams", unnamed);
    let error = edited.refused();
    assert!(error.contains("use a new application.id"), "{error}");
    edited.app.id = unique("new-id");
    edited.assert_counts(5, "a=3");
}

#[test]
fn guard_protects_rows_after_a_forced_upgrade_without_lockfiles() {
    let edited = Edited::new("streams", unnamed);
    let (_, refusal) = edited.upgrade_with("--apply");
    let (exit_code, output) = edited.upgrade_with(&format!("--apply {}", printed(&refusal, "--anyway")));
    assert_eq!(exit_code, 0, "{output}");
    edited.upgrade_as_printed(&edited.refused());
    edited.assert_counts(3, "a=3");
}

#[test]
fn records_in_renamed_repartition_topic_block_startup_until_carried_over() {
    let edited = Edited::new("classic", renamed_repartition);
    let topic = format!("{}-old-repartition", edited.app.id);
    broker().produce(&topic, [NewRecord::new("a", "a").at(1_000)]).unwrap();
    edited.upgrade_as_printed(&edited.refused());
    edited.assert_counts(4, "a=4");
}

#[test]
fn renames_stop_a_classic_group_until_it_is_upgraded() {
    for steps in [unnamed, unnamed_after_repartition, renamed_repartition] {
        let edited = Edited::new("classic", steps);
        edited.upgrade_as_printed(&edited.refused());
        edited.assert_counts(3, "a=3");
    }
}

#[test]
fn store_rename_is_detected_despite_missing_lockfiles_or_manual_offsets() {
    for by_hand in [false, true] {
        let edited = Edited::new("streams", renamed_store);
        assert_eq!(edited.upgrade_with("--apply").0, 0);
        if by_hand {
            set_by_hand(&edited.app, &offsets_of(&edited.app));
        }
        edited.upgrade_as_printed(&edited.refused());
        edited.assert_counts(3, "a=3");
    }
}

#[test]
fn rows_of_a_renamed_store_can_be_abandoned() {
    let edited = Edited::new("classic", renamed_store);
    let streams = start_with_printed(&edited.app, &edited.refused(), "allow.lost.stores");
    finish(&edited.app, &streams, 3);
    assert_eq!(totals(&edited.app), "a=1");

    let edited = Edited::new("classic", renamed_store);
    let (_, refusal) = edited.upgrade_with("--to topology.lock --apply");
    let give_up = printed(&refusal, "--give-up");
    assert_eq!(
        edited.upgrade_with(&format!("--to topology.lock --apply {give_up}")).0,
        0
    );
    edited.assert_counts(3, "a=1");
}

#[test]
fn records_in_dropped_repartition_topic_block_startup_until_abandoned() {
    let edited = Edited::new("classic", dropped_repartition);
    let topic = format!("{}-old-repartition", edited.app.id);
    broker().produce(&topic, [NewRecord::new("a", "a").at(1_000)]).unwrap();
    let error = edited.refused();
    let command = [printed(&error, "streams upgrade"), printed(&error, "--give-up")].join(" ");
    let (exit_code, output) = edited.run(&command);
    assert_eq!(exit_code, 0, "{output}");
    edited.assert_counts(3, "a=3");
}

#[test]
fn previous_version_can_drain_a_dropped_repartition_topic() {
    let edited = Edited::new("classic", dropped_repartition);
    let topic = format!("{}-old-repartition", edited.app.id);
    broker().produce(&topic, [NewRecord::new("a", "a").at(1_000)]).unwrap();
    let error = edited.refused();
    assert!(error.contains("run the previous version until its lag is 0"), "{error}");
    edited.is_new.store(false, Ordering::Relaxed);
    edited.assert_counts(4, "a=4");
    edited.is_new.store(true, Ordering::Relaxed);
    send(&edited.app, 0, &["a"]);
    edited.assert_counts(5, "a=5");
}

fn counting_in(partitions: i32, input: &str, output: &str) -> impl Fn(&StreamsBuilder) {
    move |builder| {
        let stream = builder.stream::<String, String>(input);
        let spread = stream.repartition_with(Repartitioned::named("r").partitions(partitions));
        spread.group_by_key().count("c").to_stream().to(output);
    }
}

#[test]
fn the_old_id_does_not_start_after_a_reshard() {
    for protocol in ["streams", "classic"] {
        let old = Local::new("retired", &[("in", 1), ("out", 1)], |builder, names| {
            counting_in(1, names.of("in"), names.of("out"))(builder);
        });
        let old = old.with("group.protocol", protocol);
        send(&old, 0, &["a", "a"]);
        finish(&old, &old.start(), 2);
        let builder = StreamsBuilder::new();
        counting_in(2, old.name("in"), old.name("out"))(&builder);
        let (topology, config) = (builder.build().unwrap(), |id: &str| {
            StreamsConfig::new(id, broker().bootstrap()).state_dir(old.state.path())
        });
        let reshard = Reshard::new(topology.clone(), config(&old.id), unique("successor"));
        reshard.run(|_| {}).unwrap();

        send(&old, 0, &["a"]);
        let error = wait_error(&old.start());
        let (_, new_id) = printed(&error, "application.id=").split_once('=').unwrap();
        let new = KafkaStreams::new(topology, config(new_id)).unwrap();
        new.start().unwrap();
        finish(&old, &new, 3);
        assert_eq!(totals(&old), "a=3");
    }
}
