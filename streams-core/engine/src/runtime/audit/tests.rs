#![allow(clippy::unwrap_used)]

use super::*;
use crate::codec::offset_copy::SavedOffset;
use crate::config::{AcceptedLosses, StreamsConfig};
use crate::topology::test_support::{TopologyText, topology};
use crate::topology::{InternalTopicDefaults, plan_of};

const REKEYED: TopologyText<'_> = &[
    "repartition r-repartition",
    "source s: in",
    "sink k: =r-repartition < s",
    "source t: =r-repartition",
    "proc p < t [c]",
];
const REKEYED_STATELESS: TopologyText<'_> = &[
    "repartition r-repartition",
    "source s: in",
    "sink k: =r-repartition < s",
    "source t: =r-repartition",
    "sink o: out < t",
];
const R: &str = "app-r-repartition";
const C: &str = "app-c-changelog";
const ID: [u8; 16] = 1_u128.to_be_bytes();

/// Topics of two partitions, and a group.
#[derive(Default)]
struct Cluster {
    topics: BTreeMap<String, TopicFacts>,
    /// The range of each partition that is not empty, and whether its records are committed.
    logs: BTreeMap<TopicPartition, (Range<i64>, bool)>,
    offsets: Vec<GroupOffset>,
    history: InputHistory,
    settings: GuardSettings,
    guarantee: Option<ProcessingGuarantee>,
    saved: SavedOffsets,
}

impl Logs for Cluster {
    fn saved_offsets(&mut self) -> Result<SavedOffsets, CallFailure> {
        Ok(self.saved.clone())
    }

    fn ranges(&mut self, partitions: &[TopicPartition]) -> Result<Ranges, CallFailure> {
        let range = |at: &TopicPartition| (at.clone(), self.logs.get(at).map_or(0..0, |log| log.0.clone()));
        Ok(partitions.iter().map(range).collect())
    }

    fn with_record(&mut self, ranges: &Ranges) -> Result<Option<TopicPartition>, CallFailure> {
        let mut filled = ranges.iter().filter(|(_, range)| !range.is_empty());
        let found = filled.find(|(at, _)| self.logs.get(at).is_some_and(|log| log.1));
        Ok(found.map(|(at, _)| at.clone()))
    }

    fn topics(&mut self) -> Result<Vec<(String, i32)>, CallFailure> {
        Ok(self.topics.keys().map(|name| (name.clone(), 2)).collect())
    }
}

impl Cluster {
    fn new() -> Self {
        ["in", R, C].into_iter().fold(Cluster::default(), Cluster::topic)
    }

    fn topic(mut self, name: &str) -> Self {
        self.topics
            .insert(name.to_owned(), TopicFacts { id: ID, partitions: 2 });
        self
    }

    fn records(self, topic: &str, partition: i32, range: Range<i64>) -> Self {
        self.log(topic, partition, range, true)
    }

    fn log(mut self, topic: &str, partition: i32, range: Range<i64>, is_committed: bool) -> Self {
        self.logs
            .insert(TopicPartition::new(topic, partition), (range, is_committed));
        self.topic(topic)
    }

    fn offset(mut self, topic: &str, partition: i32, offset: i64, metadata: String) -> Self {
        self.offsets.push(GroupOffset {
            topic: topic.to_owned(),
            partition,
            offset,
            leader_epoch: -1,
            metadata,
        });
        self.topic(topic)
    }

    fn by_hand(self, topic: &str, partition: i32, offset: i64) -> Self {
        self.offset(topic, partition, offset, String::new())
    }

    /// An offset of a task that has processed records and has these stores.
    fn live(self, topic: &str, partition: i32, offset: i64, stores: &[&str]) -> Self {
        let mut metadata = CommitMetadata {
            partition_time_ms: Some(1),
            ..CommitMetadata::default()
        };
        stores.iter().for_each(|store| metadata.mark_changelog(store, ID, 1));
        self.offset(topic, partition, offset, metadata.encode().unwrap())
    }

    /// Adds the copy of an offset of partition 0, whose task logs to the changelog with this id.
    fn copy(mut self, topic: &str, offset: i64, changelog_id: Option<[u8; 16]>) -> Self {
        let mut metadata = CommitMetadata::default();
        changelog_id
            .into_iter()
            .for_each(|id| metadata.mark_changelog("c", id, 1));
        self.saved
            .insert(TopicPartition::new(topic, 0), SavedOffset::new(offset, metadata, []));
        self
    }

    /// Partition 0 has been processed from the input to the changelog.
    fn processed(self) -> Self {
        self.records("in", 0, 0..3).records(R, 0, 0..4).records(C, 0, 0..4)
    }

    fn verdict(&mut self, lines: TopologyText<'_>) -> Option<String> {
        let plan = plan_of(&topology(lines), "app", &InternalTopicDefaults::default()).unwrap();
        let audit = Audit {
            plan: &plan,
            settings: &self.settings.clone(),
            guarantee: self.guarantee.unwrap_or(ProcessingGuarantee::ExactlyOnceV2),
            topics: &self.topics.clone(),
            offsets: &GroupOffsets::new(&self.offsets),
            history: Some(&self.history.clone()),
        };
        let finding = audit.run(TaskId::new(0, 0), self).unwrap();
        finding.map(|finding| finding.error.to_string())
    }

    /// Applies the override that the error prints, which must be `expected`.
    #[track_caller]
    fn accept(&mut self, lines: TopologyText<'_>, expected: &str) {
        self.stops(lines, &format!("`{expected}`"));
        let (key, value) = expected.split_once('=').unwrap();
        let config = StreamsConfig::new("app", "host:1").property(key, value).unwrap();
        self.settings.accepted = AcceptedLosses::of(&config).unwrap();
        self.starts(lines);
    }

    #[track_caller]
    fn starts(&mut self, lines: TopologyText<'_>) {
        assert_eq!(self.verdict(lines), None);
    }

    #[track_caller]
    fn stops(&mut self, lines: TopologyText<'_>, reason: &str) {
        let error = self.verdict(lines).unwrap();
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn a_first_start_and_a_crash_before_the_first_commit_pass() {
    let cluster = || Cluster::new().records("in", 0, 0..3);
    cluster().starts(REKEYED);
    cluster().log(R, 0, 0..4, false).log(C, 0, 0..4, false).starts(REKEYED);
    // The reader has passed and purged aborted records only.
    let no_time = CommitMetadata::default().encode().unwrap();
    cluster()
        .log(R, 0, 4..4, false)
        .offset(R, 0, 4, no_time)
        .starts(REKEYED);
}

#[test]
fn late_starting_task_and_new_input_pass_the_audit() {
    let running = || Cluster::new().processed().live("in", 0, 3, &[]).live(R, 0, 4, &["c"]);
    running().records("in", 1, 0..9).records(R, 1, 0..2).starts(REKEYED);
    for source in ["source s: in other", "source s: other"] {
        let mut lines = REKEYED.to_vec();
        lines.splice(1..2, [source]);
        running().records("other", 0, 0..9).starts(&lines);
    }
}

#[test]
fn rule_2_5_history_without_offsets_stops_the_application() {
    Cluster::new()
        .processed()
        .stops(REKEYED, "no committed offset of in-0, in-1");
    let stateless = || Cluster::new().records("in", 0, 0..3);
    stateless()
        .records(R, 0, 0..4)
        .stops(REKEYED_STATELESS, "app-r-repartition-0 has been written to");
    stateless()
        .records(R, 0, 4..4)
        .stops(REKEYED_STATELESS, "app-r-repartition-0 has been written to");
    let windows_have_expired = &["source s: in", "proc p < s [c]"];
    stateless()
        .records(C, 0, 4..4)
        .stops(windows_have_expired, "app-c-changelog-0 has been written to");
}

#[test]
fn rule_2_5_both_sides_of_a_repartition_need_offsets() {
    let cluster = || Cluster::new().processed();
    cluster()
        .live(R, 0, 4, &["c"])
        .stops(REKEYED, "no committed offset of in-0");
    cluster()
        .by_hand("in", 0, 3)
        .stops(REKEYED_STATELESS, "app-r-repartition-0 has been written to");
    let restored = || cluster().by_hand("in", 0, 3).by_hand(R, 0, 4);
    restored().starts(REKEYED);
    restored()
        .records("in", 1, 0..1)
        .stops(REKEYED, "no committed offset of in-1");
}

#[test]
fn at_least_once_may_write_before_replacing_manual_offsets() {
    let mut cluster = Cluster::new()
        .records("in", 0, 0..3)
        .records(R, 0, 0..3)
        .by_hand("in", 0, 0);
    cluster.guarantee = Some(ProcessingGuarantee::AtLeastOnce);
    cluster.starts(REKEYED);
}

#[test]
fn at_most_once_may_punctuate_without_an_offset() {
    let mut cluster = Cluster::new().processed().records(C, 1, 0..1);
    cluster.guarantee = Some(ProcessingGuarantee::AtMostOnce);
    cluster.stops(REKEYED, "no committed offset");
    cluster.live("in", 0, 3, &[]).live(R, 0, 4, &["c"]).starts(REKEYED);
}

#[test]
fn rule_2_5_rewound_upstream_offsets_stop_unless_replay_is_allowed() {
    let at = |offset| {
        Cluster::new()
            .processed()
            .by_hand("in", 0, offset)
            .live(R, 0, 4, &["c"])
    };
    let mut remembered = at(2);
    remembered.history.record("in", ID, 0, 3);
    for mut cluster in [at(0), remembered] {
        cluster.starts(REKEYED_STATELESS);
        cluster.accept(REKEYED, "allow.input.replay=in");
    }
}

#[test]
fn rewound_offsets_pass_if_internal_topics_were_deleted() {
    let mut cluster = Cluster::new().records("in", 0, 0..3).by_hand("in", 0, 0);
    cluster.history.record("in", ID, 0, 3);
    cluster.starts(REKEYED);
}

#[test]
fn rule_2_5_replay_setting_excludes_lost_offsets_of_stateful_applications() {
    let mut cluster = Cluster::new().processed();
    cluster.accept(REKEYED_STATELESS, "allow.input.replay=in");
    cluster.stops(REKEYED, "no committed offset");
}

#[test]
fn rule_2_5_the_history_is_evidence_for_the_same_topic_only() {
    let mut cluster = Cluster::new().live("in", 1, 3, &[]);
    cluster.history.record("in", [9; 16], 0, 3);
    cluster.starts(REKEYED_STATELESS);
    cluster.history.record("in", ID, 0, 3);
    cluster.stops(REKEYED_STATELESS, "in-0 was committed up to offset 3");
}

#[test]
fn a_store_may_be_added_or_dropped_but_not_replaced() {
    let with = |stores: &str| ["source s: in".to_owned(), format!("proc p < s [{stores}]")];
    let verdict = |cluster: &mut Cluster, stores| cluster.verdict(&with(stores).each_ref().map(String::as_str));
    let before = || Cluster::new().records(C, 0, 0..4).topic("app-d-changelog");
    for mut cluster in [before().live("in", 0, 3, &["c"]), before().live("in", 0, 3, &[])] {
        assert_eq!(
            ["c", "c d", ""].map(|stores| verdict(&mut cluster, stores)),
            [None, None, None]
        );
        assert!(verdict(&mut cluster, "d").unwrap().contains("`allow.lost.stores=c`"));
        cluster.settings.accepted.stores.0.insert("c".to_owned(), 1);
        assert_eq!(verdict(&mut cluster, "d"), None);
    }
    let mut beside_another_application = Cluster::new()
        .records("app-eu-c-changelog", 0, 0..4)
        .live("in", 0, 3, &[]);
    assert_eq!(verdict(&mut beside_another_application, "c"), None);
}

#[test]
fn a_dropped_repartition_topic_stops_only_while_it_has_unprocessed_records() {
    let direct = &["source s: in", "sink o: out < s"];
    let at = |offset| Cluster::new().processed().live("in", 0, 3, &[]).live(R, 0, offset, &[]);
    at(4).starts(direct);
    at(2).stops(direct, "`--give-up app-r-repartition`");
}

#[test]
fn zeroed_or_partial_offsets_stop_startup_without_local_state() {
    let (one, two) = (
        &["source s: in", "proc p < s [c]"],
        &["source s: in other", "proc p < s [c]"],
    );
    let cluster = || {
        Cluster::new()
            .records("in", 0, 0..3)
            .records("other", 0, 0..2)
            .records(C, 0, 0..4)
    };
    cluster().by_hand("in", 0, 3).starts(one);
    cluster().by_hand("in", 0, 3).by_hand("other", 0, 2).starts(two);
    cluster().live("in", 0, 3, &["c"]).starts(two);
    cluster().by_hand("in", 0, 3).stops(two, "other-0");
    cluster().by_hand("in", 0, 0).accept(one, "allow.input.replay=in");
}

#[test]
fn a_deleted_repartition_topic_stops_the_instance_that_has_read_it() {
    let mut cluster = Cluster::new().records("in", 0, 0..3).live("in", 0, 3, &[]);
    cluster.starts(REKEYED_STATELESS);
    cluster.history.record(R, [9; 16], 0, 1);
    cluster.stops(REKEYED_STATELESS, "app-r-repartition was deleted");
    cluster.accept(REKEYED_STATELESS, "allow.input.replay=app-r-repartition");
}

#[test]
fn each_subtopology_is_audited_against_its_own_marks() {
    let with = |first, second| ["source s: in", first, "source t: other", second];
    let cluster = || {
        Cluster::new()
            .records(C, 0, 0..4)
            .topic("app-e-changelog")
            .topic("other")
    };
    // Only the first release has committed `other`, whose store `d` is called `e` here.
    let partly_marked = cluster().live("in", 0, 3, &["c"]).live("other", 0, 3, &[]);
    let renamed = with("proc p < s [c]", "proc q < t [e]");
    partly_marked
        .records("app-d-changelog", 0, 0..4)
        .stops(&renamed, "`allow.lost.stores=d`");
    // `c` is dropped, and `other` has never had a record.
    cluster()
        .live("in", 0, 3, &["c"])
        .starts(&with("proc p < s []", "proc q < t [e]"));
}

#[test]
fn manual_offsets_are_checked_against_the_offset_copy() {
    let set = |input, id| {
        let cluster = Cluster::new().processed().by_hand("in", 0, input).by_hand(R, 0, 0);
        cluster.copy("in", 3, None).copy(R, 0, Some(id))
    };
    // In event-time order, records can be processed although the committed offset is still 0.
    set(3, ID).starts(REKEYED);
    set(2, ID).stops(REKEYED, "streams restore-offsets");
    set(3, 2_u128.to_be_bytes()).stops(REKEYED, "was set to 0");
}

#[test]
fn a_copy_from_before_a_reset_is_ignored() {
    let reset = |id| {
        Cluster::new()
            .records("in", 0, 0..3)
            .copy("in", 3, None)
            .copy(R, 4, Some(id))
    };
    reset(ID).stops(REKEYED, "the copy of the offsets shows");
    reset(2_u128.to_be_bytes()).starts(REKEYED);
}

#[test]
fn an_override_accepts_no_later_replay() {
    let rewound = || Cluster::new().processed().by_hand("in", 0, 0).live(R, 0, 4, &["c"]);
    let (mut by_copy, mut by_history) = (rewound(), rewound());
    by_copy.accept(REKEYED, "allow.input.replay=in");
    by_history.accept(REKEYED, "allow.input.replay=in");

    // The application has committed with the setting, and is rewound again.
    let (mut marks, mut metadata) = (AcceptedMarks::default(), CommitMetadata::default());
    marks.replay = 1;
    marks.add_to(&mut metadata);
    let copy = SavedOffset::new(3, metadata, []);
    by_copy.saved.insert(TopicPartition::new("in", 0), copy);
    by_copy.accept(REKEYED, "allow.input.replay=in:2");

    by_history.history.accept_replay("in", 1);
    by_history.starts(REKEYED);
    by_history.history.record("in", ID, 0, 3);
    by_history.accept(REKEYED, "allow.input.replay=in:2");
}

#[test]
fn an_override_accepts_no_replay_of_another_topic() {
    let two = &["source s: in other", "proc p < s [c]"];
    let mut cluster = Cluster::new().processed().records("other", 0, 0..2);
    cluster = cluster.by_hand("in", 0, 0).by_hand("other", 0, 0);
    cluster.settings.accepted.replays.0.insert("in".to_owned(), 1);
    cluster.accept(two, "allow.input.replay=in,other");
}
