//! The guards that the simulator rarely reaches.

use std::ops::Range;
use std::sync::Arc;

use streams_core_engine::test_driver::{LogRecord, MemoryBroker};
use streams_core_record::Headers;

use super::*;
use crate::GroupOffset;
use crate::codec::{CommitMarks, CommitMetadata, InputRange, Manifest};
use crate::membership::codec::fetch::BatchHead;
use crate::runtime::Ranges;
use crate::runtime::commit_check::{LogCopy, Missing, Reach, Survey, TransactionLogs as _};
use crate::savepoint::cluster::RecordVisitor;
use crate::savepoint::index::Role;
use crate::savepoint::storage::MemoryStorage;
use crate::test_driver::MemoryTransactions;

#[derive(Default)]
struct Cluster {
    broker: MemoryBroker,
    now_ms: i64,
    /// What happens at a later time.
    scheduled: Option<Event>,
}

struct Event {
    time_ms: i64,
    change: Box<dyn FnOnce(&mut MemoryBroker)>,
}

fn copy() -> LogCopy {
    LogCopy::new("app", MemoryTransactions::TOPIC_ID)
}

impl Cluster {
    fn append(&mut self, at: &TopicPartition, key: &str, value: Option<Vec<u8>>) {
        let record = LogRecord {
            offset: 0,
            timestamp_ms: 0,
            key: Some(key.into()),
            value,
            headers: Headers::default(),
        };
        self.broker.create_topic(&at.topic, 1);
        self.broker.log_mut(at).unwrap().append(record, None);
    }

    #[track_caller]
    fn assert_no_cut(&mut self, recent: Range<i64>, reason: &str) {
        let error = cut::check_outcomes(self, recent).unwrap_err().to_string();
        assert!(error.contains(reason), "{error}");
    }
}

impl SaveCluster for Cluster {
    fn describe(&mut self, _: &[&str]) -> Result<BTreeMap<String, ClusterTopic>> {
        Ok(BTreeMap::new())
    }

    fn group(&mut self) -> Result<ClusterGroup> {
        Ok(ClusterGroup::default())
    }

    fn list(&mut self, partitions: &[TopicPartition], edge: Edge) -> Result<Offsets> {
        let mut offsets = Offsets::new();
        for at in partitions {
            let end = self.broker.log(at).unwrap().high_watermark();
            offsets.insert(at.clone(), if edge == Edge::Start { 0 } else { end });
        }
        Ok(offsets)
    }

    fn read(&mut self, ranges: &Ranges, reach: Reach, visit: RecordVisitor<'_>) -> Result<()> {
        let mut logs = MemoryTransactions(&mut self.broker);
        for (at, range) in ranges {
            logs.read(at, range.clone(), reach, &mut |record| visit(at, record).unwrap())
                .unwrap();
        }
        Ok(())
    }

    fn batches(&mut self, _: &TopicPartition, _: Range<i64>) -> std::result::Result<Vec<BatchHead>, Missing> {
        Ok(Vec::new())
    }

    fn survey(&mut self) -> std::result::Result<Option<Survey>, Missing> {
        Survey::of_group(&copy(), &mut MemoryTransactions(&mut self.broker)).map(Some)
    }

    fn now_ms(&self) -> i64 {
        self.now_ms
    }

    fn pause(&mut self, ms: u32) {
        self.now_ms += i64::from(ms);
        if let Some(event) = self.scheduled.take_if(|event| event.time_ms <= self.now_ms) {
            (event.change)(&mut self.broker);
        }
    }
}

#[test]
fn an_unknown_outcome_is_no_cut() {
    let (mut cluster, at) = (Cluster::default(), copy().at);
    let repair = Manifest {
        transactional_id: "repair".to_owned(),
        position: 1,
        repairs: vec![0],
        ..Manifest::default()
    };
    let (key, value) = repair.encode();
    cluster.append(&at, &key, Some(value));
    cluster.assert_no_cut(1..2, "a commit was repaired");
    cut::check_outcomes(&mut cluster, 2..2).unwrap();

    MemoryTransactions(&mut cluster.broker).deny_read([&*at.topic]);
    cluster.assert_no_cut(2..2, "Grant Read");
    MemoryTransactions(&mut cluster.broker).deny_read([""; 0]);

    let offsets = vec![(TopicPartition::new("in", 0), 1, String::new())];
    let session = cluster.broker.init_producer("other");
    cluster.broker.commit_offsets(offsets.clone());
    cluster.broker.send_offsets(&session, offsets, 0).unwrap();
    cluster.assert_no_cut(2..2, "the outcome of the pending offset");
    cluster.broker.end_transaction(&session, false).unwrap();
    cut::check_outcomes(&mut cluster, 2..2).unwrap();
}

#[test]
fn saving_waits_for_an_idle_task_to_commit_its_check() {
    let (mut cluster, input) = (Cluster::default(), TopicPartition::new("in", 0));
    let manifest = Manifest {
        transactional_id: "thread".to_owned(),
        position: 1,
        inputs: vec![InputRange {
            at: input.clone(),
            from: 1,
            to: 2,
            // Compaction has removed this one.
            previous: Some(0),
        }],
        ..Manifest::default()
    };
    let (key, value) = manifest.encode();
    cluster.append(&copy().at, "other", None);
    cluster.append(&copy().at, &key, Some(value));
    let checked_to = move |checked| {
        let mut metadata = CommitMetadata::default();
        metadata.mark_copied(copy().id);
        let commit = Some(1);
        CommitMarks { commit, checked }.add_to(&mut metadata);
        vec![(input.clone(), 2, metadata.encode().unwrap())]
    };
    cluster.broker.commit_offsets(checked_to(0));
    cluster.assert_no_cut(2..2, "the outcome of transaction 0");

    cluster.scheduled = Some(Event {
        time_ms: cluster.now_ms + 31_000,
        change: Box::new(move |broker| broker.commit_offsets(checked_to(2))),
    });
    cut::check_outcomes(&mut cluster, 2..2).unwrap();
}

#[test]
fn a_missing_manifest_is_no_cut() {
    let (mut cluster, input) = (Cluster::default(), TopicPartition::new("in", 0));
    cluster.broker.create_topic(&copy().at.topic, 1);
    let manifest = |position, previous| Manifest {
        position,
        inputs: vec![InputRange {
            at: input.clone(),
            from: 0,
            to: 1,
            previous,
        }],
        ..Manifest::default()
    };
    let mut metadata = CommitMetadata::default();
    metadata.mark_copied(copy().id);
    CommitMarks {
        commit: Some(17),
        checked: 0,
    }
    .add_to(&mut metadata);
    let committed = GroupOffset {
        topic: "in".to_owned(),
        partition: 0,
        offset: 1,
        leader_epoch: -1,
        metadata: metadata.encode().unwrap(),
    };
    let mut group = ClusterGroup::default();
    group.offsets.insert(input.clone(), committed);
    let mut check = |manifests: &[Manifest]| cut::check_links(&mut cluster, &copy(), 10..20, manifests, &group);

    let [first, second] = [manifest(12, Some(5)), manifest(17, Some(12))];
    check(&[first.clone(), second.clone()]).unwrap();
    assert!(matches!(check(&[first]), Err(SavepointError::NoCut(_))));
    assert!(matches!(check(&[second]), Err(SavepointError::NoCut(_))));
}

#[test]
fn a_slow_reader_notices_a_missed_tombstone() {
    let (at, mut topic) = (TopicPartition::new("app-a-changelog", 0), ClusterTopic::default());
    topic.settings.partitions = 1;
    for (name, value) in [("cleanup.policy", "compact"), ("delete.retention.ms", "1000")] {
        topic.configs.insert(name.to_owned(), value.to_owned());
    }
    let saved = [SavedTopic {
        name: at.topic.to_string(),
        role: Role::Changelog { store: "a".to_owned() },
        id: topic.id,
        settings: topic.settings.clone(),
        has_append_time: false,
        is_compacted: true,
        retention_ms: None,
        positions: Vec::new(),
    }];
    let described = BTreeMap::from([(at.topic.to_string(), topic)]);
    let finish = |elapsed_ms: u32, deleted_key: &str| {
        let (mut cluster, name) = (Cluster::default(), new_name(0));
        let savepoints = Savepoints::new(Arc::new(MemoryStorage::default()), "app");
        let mut follower = Follower::new(&saved, ChunkWriter::new(&savepoints, &name), 0);
        cluster.append(&at, "read", Some(vec![1]));
        follower
            .catch_up(&mut cluster, &ClusterGroup::default(), &mut |_| {})
            .unwrap();
        cluster.append(&at, deleted_key, None);
        cluster.broker.log_mut(&at).unwrap().compact(2, false);
        cluster.pause(elapsed_ms);
        follower.finish(&mut cluster, &described)
    };
    finish(499, "read").unwrap();
    finish(500, "other").unwrap();
    assert!(matches!(finish(500, "read"), Err(SavepointError::NoCut(_))));
}
