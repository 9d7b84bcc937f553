//! Another topology for a group that keeps its own: `upgrade` on a real broker, stopped at every step.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use streams_core::murmur2::partition_for_key;
use streams_dsl::lock::TopologyLock;
use streams_dsl::upgrade::{Event, Outcome, Upgrade, UpgradeBlocker, UpgradeError};
use streams_dsl::{Grouped, StreamsBuilder, StreamsConfig};
use streams_testkit::NewRecord;
use streams_tests::local::{LIMIT, Local, stop, wait_error};
use streams_tests::{broker, topic, unique};

/// The application's versions differ in the names of a store and a repartition topic. Each counts records by key.
const VERSIONS: [(&str, &str); 4] = [
    ("counts", "by-key"),
    ("totals", "by-key"),
    ("totals", "by-name"),
    ("sums", "by-name"),
];

fn define(builder: &StreamsBuilder, version: usize, input: &str, output: &str) {
    let (store, repartition) = VERSIONS[version];
    let stream = builder.stream::<String, String>(input);
    let grouped = stream.group_by_with(|key, _value| key.clone(), Grouped::named(repartition));
    grouped.count(store).to_stream().to(output);
}

/// An application whose version can be changed.
struct Versioned {
    app: Local,
    version: Arc<AtomicUsize>,
    file: tempfile::TempDir,
    produced: i64,
}

impl Versioned {
    fn new(case: &str) -> Self {
        let version = Arc::new(AtomicUsize::new(0));
        let of_app = Arc::clone(&version);
        let app = Local::new(case, &[("in", 2), ("out", 2)], move |builder, names| {
            define(builder, of_app.load(Ordering::Relaxed), names.of("in"), names.of("out"));
        });
        Versioned {
            app,
            version,
            file: tempfile::tempdir().unwrap(),
            produced: 0,
        }
    }

    fn speaking(mut self, protocol: &str) -> Self {
        self.app = self.app.with_protocol(protocol);
        self
    }

    fn lock(&self, version: usize) -> TopologyLock {
        let builder = StreamsBuilder::new();
        define(&builder, version, self.app.name("in"), self.app.name("out"));
        TopologyLock::of(&builder.build().unwrap()).unwrap()
    }

    /// From the version that runs to another, without starting it.
    fn upgrade(&self, version: usize) -> Upgrade {
        let now = self.version.swap(version, Ordering::Relaxed);
        let config = StreamsConfig::new(&self.app.id, broker().bootstrap());
        let upgrade = Upgrade::new(config).from(self.lock(now)).to(self.lock(version));
        upgrade.saved_in(self.file())
    }

    fn file(&self) -> std::path::PathBuf {
        self.file.path().join("offsets.json")
    }

    /// Runs until some more records are counted, and checks that every record ever was, once.
    fn run(&mut self) {
        let streams = self.app.start_running();
        self.produced += 3;
        for partition in 0..2 {
            let keys = if partition == 0 { ["a", "b"] } else { ["c", "d"] };
            for _ in 0..3 {
                self.app
                    .produce_to("in", partition, &keys.map(|key| (key, Some("x"), 1_000)));
            }
        }
        let expected: BTreeMap<String, String> = ["a", "b", "c", "d"]
            .map(|key| (key.to_owned(), self.produced.to_string()))
            .into();
        let mut seen = BTreeMap::new();
        let counted = streams_testkit::wait_until("the counts", LIMIT, || {
            assert!(!streams.state().is_final(), "{:?}", streams.error());
            seen = self
                .app
                .counts("out")
                .into_iter()
                .map(|(key, count, _)| (key, count))
                .collect();
            Ok(seen == expected)
        });
        counted.unwrap_or_else(|error| panic!("{error}: {seen:?}, not {expected:?}"));
        stop(&streams);
        // There is no cache, so each record produced a separate result.
        assert_eq!(self.app.counts("out").len() as i64, 4 * self.produced);
    }
}

#[test]
fn new_version_resumes_from_the_old_offsets_and_rows() {
    let mut versioned = Versioned::new("upgraded");
    versioned.run();

    let upgrade = versioned.upgrade(1);
    let refused = wait_error(&versioned.app.start());
    assert!(refused.contains("streams upgrade"), "it says how to go on: {refused}");
    let preview = upgrade.preview().unwrap();
    let (old, new) = (versioned.app.changelog("counts"), versioned.app.changelog("totals"));
    assert!(
        preview
            .to_string()
            .contains(&format!("copied    changelog {old} to {new}")),
        "{preview}"
    );
    assert!(!versioned.file().exists(), "a preview changes nothing");

    let mut events = Vec::new();
    assert_eq!(
        upgrade.apply(|event| events.push(event.clone())).unwrap(),
        Outcome::Restored
    );
    assert!(
        matches!(
            &events[..],
            [
                Event::Saved { .. },
                // The broker may have compacted the changelog to one row for each key.
                Event::Copied { records: 4.., .. },
                Event::Deleted,
                Event::Committed { .. },
                Event::Finished { .. }
            ]
        ),
        "{events:?}"
    );
    versioned.run();
    // Once more, with nothing to do: the group has the topology of the new version.
    assert!(!versioned.file().exists());
}

#[test]
fn upgrade_killed_after_any_step_is_finished_by_a_rerun() {
    dying_after_any_step(Versioned::new("stopped"));
}

/// Such a group accepts any topology, and the new version would count from zero.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn renamed_stores_of_a_classic_group_are_carried_over_too() {
    dying_after_any_step(Versioned::new("stopped-classic").speaking("classic"));
}

fn dying_after_any_step(mut versioned: Versioned) {
    versioned.run();
    for (version, dies_after) in [(1, 0), (3, 1), (0, 2), (1, 3)] {
        let upgrade = versioned.upgrade(version);
        let mut steps = 0;
        let died = catch_unwind(AssertUnwindSafe(|| {
            upgrade.apply(|event| {
                assert!(steps < dies_after, "dies after: {event}");
                steps += 1;
            })
        }));
        assert!(died.is_err(), "{died:?}");
        assert_eq!(upgrade.apply(|_| {}).unwrap(), Outcome::Restored);
        versioned.run();
        // The next version may have a store of an older name again.
        for (store, _) in VERSIONS.iter().filter(|(store, _)| *store != VERSIONS[version].0) {
            let _ = broker().topics().delete(&versioned.app.changelog(store));
        }
    }
}

#[test]
fn upgrade_rejects_a_group_with_live_members() {
    for protocol in ["streams", "classic", "consumer"] {
        let versioned = Versioned::new("in-use").speaking(protocol);
        let streams = versioned.app.start_running();
        let error = versioned.upgrade(1).apply(|event| panic!("{event}")).unwrap_err();
        assert!(
            matches!(&error, UpgradeError::Live { members, .. } if members.len() == 1),
            "{error}"
        );
        assert!(error.to_string().contains(&versioned.app.id) && !versioned.file().exists());
        stop(&streams);
    }
}

/// As if the old version had been stopped between its two sub-topologies.
fn leave_between_tasks(versioned: &Versioned) -> String {
    let repartition = format!("{}-by-key-repartition", versioned.app.id);
    let late = ["a", "b"].map(|key| {
        NewRecord::new(key, "x")
            .at(1_000)
            .partition(partition_for_key(key.as_bytes(), 2))
    });
    broker().produce(&repartition, late).unwrap();
    repartition
}

#[test]
fn pending_repartition_records_survive_an_interrupted_upgrade() {
    let mut versioned = Versioned::new("between");
    versioned.run();
    let repartition = leave_between_tasks(&versioned);
    let upgrade = versioned.upgrade(2);
    let preview = upgrade.preview().unwrap().to_string();
    assert!(
        preview.contains(&format!("forwarded 2 unprocessed records from {repartition}")),
        "{preview}"
    );
    // It dies when they are copied, and then before and after the group is deleted.
    for dies_after in ["forwarded", "forwarded", "deleted"] {
        let died = catch_unwind(AssertUnwindSafe(|| {
            upgrade.apply(|event| assert!(!event.to_string().starts_with(dies_after), "dies after: {event}"))
        }));
        assert!(died.is_err(), "{died:?}");
    }
    assert_eq!(upgrade.apply(|_| {}).unwrap(), Outcome::Restored);
    let streams = versioned.app.start_running();
    let found = streams_testkit::wait_until("the two records", LIMIT, || {
        Ok(versioned.app.counts("out").len() as i64 == 4 * versioned.produced + 2)
    });
    found.unwrap();
    stop(&streams);
    let last = |key: &str| {
        let counts = versioned.app.counts("out").into_iter();
        counts
            .filter(|(found, ..)| found == key)
            .map(|(_, count, _)| count)
            .next_back()
    };
    let (more, same) = (versioned.produced + 1, versioned.produced);
    assert_eq!(
        ["a", "b", "c", "d"].map(|key| last(key).unwrap()),
        [more, more, same, same].map(|count| count.to_string())
    );

    // The old version finds them in its own topic still.
    assert_eq!(versioned.upgrade(1).apply(|_| {}).unwrap(), Outcome::Restored);
    let streams = versioned.app.start_running();
    let topics = broker().topics();
    let is_read =
        || Ok(topics.committed_offsets(&versioned.app.id, &repartition)? == topics.end_offsets(&repartition)?);
    streams_testkit::wait_until("the end of the old topic", LIMIT, is_read).unwrap();
    stop(&streams);
    assert_eq!(
        versioned.app.counts("out").len() as i64,
        4 * versioned.produced + 2,
        "after a rollback"
    );
}

#[test]
fn records_only_old_version_can_process_block_upgrade_unless_abandoned() {
    let mut versioned = Versioned::new("unread");
    versioned.run();
    let repartition = leave_between_tasks(&versioned);
    let (input, output) = (versioned.app.name("in"), versioned.app.name("out"));
    let builder = StreamsBuilder::new();
    builder.stream::<String, String>(input).to(output);
    let upgrade = versioned
        .upgrade(0)
        .to(TopologyLock::of(&builder.build().unwrap()).unwrap());
    let error = upgrade.apply(|event| panic!("{event}")).unwrap_err();
    let UpgradeError::Obstacles { plan } = &error else {
        panic!("{error}")
    };
    let unread = UpgradeBlocker::Unread {
        topic: repartition.clone(),
        records: 2,
        known: true,
    };
    assert_eq!(plan.obstacles, [unread]);
    assert_eq!(upgrade.give_up(repartition).apply(|_| {}).unwrap(), Outcome::Restored);
}

#[test]
fn without_a_group_there_is_nothing_to_upgrade() {
    let input = topic("never", 1);
    let config = StreamsConfig::new(unique("never-ran"), broker().bootstrap());
    let upgrade = Upgrade::new(config).saved_in(Path::new("never-written"));
    assert_eq!(
        upgrade.apply(|event| panic!("{event}")).unwrap(),
        Outcome::NoGroup,
        "{input}"
    );
}
