#![allow(clippy::unwrap_used, clippy::indexing_slicing)]
use super::*;

const OLD: &str = "version = 1
[sub-topology 0]
reads = orders
repartitions = by-name-repartition
[sub-topology 1]
reads = by-name-repartition
stores = counts
[store counts]
changelog = counts-changelog
kind = key-value
[repartition by-name-repartition]
partitions = as many as the largest of orders
";

fn facts(topics: &[(&str, i32)], unread: &[(&str, u64)]) -> ClusterFacts {
    ClusterFacts {
        partitions: topics
            .iter()
            .map(|(topic, count)| ((*topic).to_owned(), *count))
            .collect(),
        unread: unread
            .iter()
            .map(|(topic, count)| ((*topic).to_owned(), *count))
            .collect(),
        ..ClusterFacts::default()
    }
}

const TOPICS: &[(&str, i32)] = &[
    ("orders", 4),
    ("app-by-name-repartition", 4),
    ("app-counts-changelog", 4),
    ("application-x-changelog", 4),
];
const UNREAD: &[(&str, u64)] = &[("app-by-name-repartition", 3)];

fn plan(old: Option<&str>, new: Option<&str>, facts: &ClusterFacts) -> Plan {
    let lock = |text: &str| TopologyLock::parse(text).unwrap();
    let (old, new) = (old.map(lock), new.map(lock));
    let versions = Versions {
        application_id: "app",
        old: old.as_ref(),
        new: new.as_ref(),
    };
    Plan::of(versions, facts)
}

#[test]
fn unchanged_names_do_not_block_an_upgrade() {
    let longer = format!("{OLD}[store more]\nchangelog = more-changelog\nkind = session\n");
    for old in [Some(OLD), None] {
        let plan = plan(old, Some(&longer), &facts(TOPICS, UNREAD));
        assert_eq!(plan.obstacles, []);
        let changelog = TopicAction {
            topic: "app-counts-changelog".into(),
            fate: Fate::Kept,
        };
        assert_eq!(
            plan.changelogs,
            [changelog],
            "not that of the application `application`"
        );
    }
}

#[test]
fn renamed_store_is_copied_unless_the_target_has_records() {
    let renamed = OLD.replace("counts", "totals");
    let mut facts = facts(TOPICS, UNREAD);
    let carry = ChangelogCopy {
        from: "app-counts-changelog".into(),
        to: "app-totals-changelog".into(),
    };
    let free = plan(Some(OLD), Some(&renamed), &facts);
    assert_eq!((free.carried, free.obstacles), (vec![carry.clone()], vec![]));
    facts.filled.insert(carry.to.clone());
    let taken = plan(Some(OLD), Some(&renamed), &facts);
    assert_eq!(taken.carried, []);
    assert_eq!(
        taken.obstacles,
        [UpgradeBlocker::Taken {
            from: carry.from,
            to: carry.to
        }]
    );
}

#[test]
fn renamed_store_never_overwrites_another_changelog() {
    let store = |number: u32, kind: &str| {
        let name = format!("KSTREAM-AGGREGATE-STATE-STORE-{number:010}");
        format!("[store {name}]\nchangelog = {name}-changelog\nkind = {kind}\n")
    };
    let version = |first, second| format!("version = 1\n{}{}", store(first, "key-value"), store(second, "window"));
    let topic = |number: u32| format!("app-KSTREAM-AGGREGATE-STATE-STORE-{number:010}-changelog");
    let (one, two) = (topic(1), topic(2));
    let moved = plan(
        Some(&version(1, 2)),
        Some(&version(2, 3)),
        &facts(&[(&one, 4), (&two, 4)], &[]),
    );
    assert!(
        moved.obstacles.contains(&UpgradeBlocker::Taken { from: one, to: two }),
        "{moved}"
    );
}

#[test]
fn orphaned_repartition_records_block_the_upgrade() {
    // Another step writes there.
    let other = OLD
        .replace("by-name", "by-mail")
        .replace("reads = orders", "reads = mails");
    let unread = |known| UpgradeBlocker::Unread {
        topic: "app-by-name-repartition".into(),
        records: 3,
        known,
    };
    for old in [Some(OLD), None] {
        assert_eq!(
            plan(old, Some(&other), &facts(TOPICS, UNREAD)).obstacles,
            [unread(true)]
        );
        assert_eq!(plan(old, Some(&other), &facts(TOPICS, &[])).obstacles, []);
    }
    let mut given_up = facts(TOPICS, UNREAD);
    given_up.given_up.insert("app-by-name-repartition".into());
    let given_up = plan(Some(OLD), Some(&other), &given_up);
    assert_eq!(given_up.obstacles, []);
    assert!(
        given_up.to_string().contains("DISCARDED 3 unprocessed records"),
        "{given_up}"
    );
    // A Java application: its next version is not known here.
    let java = plan(None, None, &facts(TOPICS, UNREAD));
    assert_eq!(java.obstacles, [unread(false)]);
    assert!(java.to_string().contains("If the new version does read the topic"));
}

#[test]
fn pending_records_move_to_the_renamed_repartition_topic() {
    let renamed = OLD.replace("by-name", "by-mail").replace("counts", "totals");
    let mut facts = facts(TOPICS, UNREAD);
    let pending = Pending {
        topic: "app-by-name-repartition".into(),
        records: 3,
        to: Some("app-by-mail-repartition".into()),
    };
    let moved = plan(Some(OLD), Some(&renamed), &facts);
    assert_eq!((moved.pending, moved.obstacles), (vec![pending], vec![]));
    // The new topic keeps the partition count after the inputs have grown, except in a streams group.
    facts.partitions.insert("orders".into(), 6);
    let kept = plan(Some(OLD), Some(&renamed), &facts);
    assert_eq!((kept.pending.len(), kept.begun[0].partitions), (1, 4));
    facts.of_group = Some(facts.partitions.keys().cloned().collect());
    let grown = plan(Some(OLD), Some(&renamed), &facts);
    assert_eq!(grown.pending, []);
    assert!(
        matches!(&grown.obstacles[..], [.., UpgradeBlocker::Unread { .. }]),
        "{grown}"
    );
}

#[test]
fn only_new_repartition_topics_are_initialized() {
    let other = OLD.replace("by-name", "by-mail");
    let mut facts = facts(TOPICS, &[]);
    facts.committed.insert("app-by-name-repartition".into());
    let begin = NewRepartitionTopic {
        topic: "app-by-mail-repartition".into(),
        partitions: 4,
        configs: Vec::new(),
        instead_of: Some("app-by-name-repartition".into()),
    };
    assert_eq!(plan(Some(OLD), Some(&other), &facts).begun, [begin]);
    assert_eq!(plan(Some(OLD), Some(OLD), &facts).begun, []);
}

#[test]
fn a_grown_input_of_a_repartition_blocks_only_a_streams_group() {
    let mut grown = facts(TOPICS, &[]);
    grown.partitions.insert("orders".into(), 6);
    grown.of_group = None;
    assert_eq!(plan(Some(OLD), Some(OLD), &grown).obstacles, []);
    grown.of_group = Some(grown.partitions.keys().cloned().collect());
    let plan = plan(Some(OLD), Some(OLD), &grown);
    let of = |topic: &str, wanted| UpgradeBlocker::Partitions {
        topic: topic.into(),
        there: 4,
        wanted,
    };
    assert_eq!(plan.obstacles, [of("app-by-name-repartition", 6)]);
}

#[test]
fn changed_store_kind_blocks_the_upgrade() {
    let other = OLD.replace("key-value", "window");
    let plan = plan(Some(OLD), Some(&other), &facts(TOPICS, &[]));
    assert!(matches!(&plan.obstacles[..], [UpgradeBlocker::Unusable(_)]), "{plan}");
}

#[test]
fn uncommitted_records_of_a_kept_repartition_topic_are_not_skipped() {
    for old in [Some(OLD), None] {
        assert_eq!(plan(old, Some(OLD), &facts(TOPICS, UNREAD)).begun, []);
    }
}

#[test]
fn group_acceptance_does_not_imply_compatible_state() {
    let allows = |new: &str| {
        let plan = plan(Some(OLD), Some(new), &facts(TOPICS, &[]));
        [Outcome::TakesAnyTopology, Outcome::SameTopology].map(|outcome| plan.allows(outcome))
    };
    assert_eq!(allows(OLD), [true, true]);
    assert_eq!(allows(&OLD.replace("by-name", "by-mail")), [false, true]);
    assert_eq!(allows(&OLD.replace("key-value", "window")), [false, false]);
}

#[test]
fn every_clock_of_a_renamed_store_gets_its_new_name() {
    let clocks = "S ~S ~S-0 closed~S-12 held~S delay~S ~late/S ~dedupe/S ~counts-x ~problem/0_0/counts @time log:";
    let offsets = |keys: &str, store: &str| {
        let mut metadata = crate::codec::CommitMetadata::default();
        for (value, key) in (0..).zip(keys.replace('S', store).split(' ')) {
            metadata.raise(key, value);
        }
        vec![crate::upgrade::GroupOffset {
            topic: "orders".into(),
            partition: 0,
            offset: 1,
            leader_epoch: -1,
            metadata: metadata.encode().unwrap(),
        }]
    };
    let renamed = plan(Some(OLD), Some(&OLD.replace("counts", "totals")), &facts(TOPICS, &[]));
    let versions = Versions {
        application_id: "app",
        old: None,
        new: None,
    };
    // The new table must look for rows without a timer.
    let before = offsets(&format!("{clocks} ttl:counts"), "counts");
    assert_eq!(
        renamed.offsets_for_new_version(versions, |_| false, &before),
        offsets(&format!("{clocks} ttl:counts"), "totals")
    );
}
