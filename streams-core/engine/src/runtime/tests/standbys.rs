//! Tests that standbys are never ahead of committed data, are promoted without being reopened, and never harm the
//! thread.

use std::collections::BTreeMap;
use std::ops::Bound;

use streams_state::{Direction, MemoryDisk, TaskState};

use super::World;
use super::nodes::counting;
use super::tables::table_of;
use crate::restore::StorePosition;
use crate::runtime::{CallFailure, Effect, FailureClass, GroupIdentity, Outcome, SuspendReason};
use crate::test_driver::LogRecord;
use crate::topology::Topology;
use crate::{Headers, TaskId, TopicPartition};

const CHANGELOG: &str = "app-counts-changelog";
pub(super) const TASKS: [TaskId; 2] = [
    TaskId {
        subtopology: 0,
        partition: 0,
    },
    TaskId {
        subtopology: 0,
        partition: 1,
    },
];

/// Two instances on one broker: `warm` is a standby of `active`.
pub(super) struct Pair {
    pub(super) active: World,
    pub(super) warm: World,
}

type Rows = BTreeMap<Vec<u8>, Vec<u8>>;

impl Pair {
    fn new(topology: fn() -> Topology) -> Self {
        let world = |id: &'static str| {
            let mut world = World::new(topology(), 1 << 20);
            world.disk = Some(MemoryDisk::default());
            world.transactional_id = id;
            world
        };
        let (mut active, mut warm) = (world("app-p-1"), world("app-q-1"));
        (warm.tasks, warm.standbys) = (Vec::new(), TASKS.to_vec());
        active.start();
        warm.start();
        Pair { active, warm }
    }

    /// Processes until all is committed.
    pub(super) fn process(&mut self) {
        self.active.run_to_end();
    }

    /// Replicates the committed records, including after a retry backoff.
    fn copy(&mut self) {
        self.with_warm(copy);
    }

    /// The other instance's turn on the broker.
    pub(super) fn with_warm<T>(&mut self, turn: impl FnOnce(&mut World) -> T) -> T {
        let Pair { active, warm } = self;
        std::mem::swap(&mut active.broker, &mut warm.broker);
        warm.now_ms = warm.now_ms.max(active.now_ms);
        let result = turn(warm);
        active.now_ms = warm.now_ms;
        std::mem::swap(&mut active.broker, &mut warm.broker);
        result
    }

    fn counted() -> Self {
        Pair::counted_by(counting)
    }

    pub(super) fn counted_by(topology: fn() -> Topology) -> Self {
        let mut pair = Pair::new(topology);
        pair.active
            .feed((0..30).map(|at| (["a", "b", "c"][at as usize % 3], i64::from(at))));
        pair.process();
        pair.copy();
        pair
    }
}

fn copy(world: &mut World) {
    for _ in 0..3 {
        world.run_to_end();
        world.now_ms += 200;
    }
}

pub(super) fn assign(world: &mut World, epoch: i32, tasks: &[TaskId], standbys: &[TaskId]) {
    let group = GroupIdentity {
        member_id: "m".to_owned(),
        member_epoch: epoch,
    };
    let (tasks, standbys) = (tasks.iter().copied(), standbys.iter().copied());
    world.core().on_assigned_with(group, tasks, standbys);
}

fn rows(state: &mut TaskState, store: &str) -> Rows {
    let id = state.store_id(store).unwrap();
    let range = state.range(id, Bound::Unbounded, Bound::Unbounded, Direction::Forward);
    range
        .unwrap()
        .map(|row| row.unwrap())
        .map(|(k, v)| (k.to_vec(), v.to_vec()))
        .collect()
}

/// Returns the standbys' rows and positions, by partition.
fn copies(world: &mut World, store: &str) -> BTreeMap<i32, (Rows, StorePosition)> {
    let standbys = world.process.as_mut().unwrap().shell.standbys().standby_states();
    let copy = |(task, state, positions): (TaskId, &mut TaskState, Vec<StorePosition>)| {
        (task.partition, (rows(state, store), positions[0].clone()))
    };
    standbys.map(copy).collect()
}

pub(super) fn count(world: &World, key: &str) -> String {
    String::from_utf8(world.latest("out")[key.as_bytes()].clone().unwrap()).unwrap()
}

/// Returns the last value of each key among the changelog's committed records below an offset.
fn prefix(world: &World, partition: i32, below: i64) -> Rows {
    let log = world.broker.log(&TopicPartition::new(CHANGELOG, partition)).unwrap();
    let (records, _) = log.read_committed(0, usize::MAX);
    let mut rows = Rows::new();
    for record in records.into_iter().filter(|record| record.offset < below) {
        match record.value {
            Some(value) => rows.insert(record.key.unwrap(), value),
            None => rows.remove(&record.key.unwrap()),
        };
    }
    rows
}

/// Returns the rows without their timestamp prefix.
fn values(rows: &Rows) -> Rows {
    rows.iter()
        .map(|(key, value)| (key.clone(), value[value.len() - 8..].to_vec()))
        .collect()
}

#[test]
fn standby_holds_committed_rows_and_reports_its_position() {
    let mut pair = Pair::counted();
    let copies = pair.with_warm(|warm| copies(warm, "counts"));
    for partition in [0, 1] {
        let (rows, at) = &copies[&partition];
        assert_eq!(values(rows), prefix(&pair.active, partition, at.position));
        let end = pair.active.broker.log(&at.topic_partition).unwrap().high_watermark();
        assert_eq!((at.position, at.end, at.lag()), (end, end, 0));
        assert!(at.records > 0);
    }
    assert!(pair.warm.core().status().tasks.is_empty());
    assert_eq!(pair.warm.core().status().standbys, TASKS);
}

/// This holds whatever is on the broker, and however little of it was fetched.
#[test]
fn a_standby_equals_a_prefix_of_its_changelog_at_every_moment() {
    let mut pair = Pair::new(counting);
    for at in 0..40_i64 {
        pair.active.feed([(["a", "b", "c"][at as usize % 3], at)]);
        // In the middle of a transaction every other time.
        if at % 2 == 0 {
            pair.active
                .run(|_, effect| matches!(effect, Effect::Flush { .. }))
                .unwrap();
            let now_ms = pair.active.now_ms;
            let reports = pair.active.process.as_mut().unwrap();
            let flush = Effect::Flush { epoch: 0 };
            drop(
                reports
                    .shell
                    .perform(flush, &mut reports.core, &mut pair.active.broker, now_ms),
            );
        } else {
            pair.process();
        }
        let copies = pair.with_warm(|warm| {
            for _ in 0..3 {
                step(warm);
            }
            copies(warm, "counts")
        });
        for (partition, (rows, at)) in copies {
            assert_eq!(values(&rows), prefix(&pair.active, partition, at.position), "{at:?}");
        }
    }
}

/// Runs a round of the shell with one record per partition.
fn step(world: &mut World) {
    let process = world.process.as_mut().unwrap();
    while let Some(effect) = process.core.next_effect(world.now_ms).unwrap() {
        process
            .shell
            .perform(effect, &mut process.core, &mut world.broker, world.now_ms)
            .unwrap();
    }
    process
        .shell
        .follow(&mut process.core, &world.broker, 1, world.now_ms)
        .unwrap();
    world.now_ms += 7;
}

#[test]
fn promoted_standby_keeps_open_state_and_replays_only_the_tail() {
    let mut pair = Pair::counted();
    // Three more commits that the standby does not see.
    for at in 0..3 {
        pair.active.feed([("a", 100 + at)]);
        pair.process();
    }
    pair.active.kill();
    let (before, after) = pair.with_warm(|warm| {
        let before = warm.core().status().totals;
        assign(warm, 2, &TASKS, &[]);
        warm.run_to_end();
        warm.feed([("a", 200), ("b", 201)]);
        warm.run_to_end();
        (before, warm.core().status().totals)
    });
    assert_eq!(
        (count(&pair.active, "a"), count(&pair.active, "b")),
        ("14".to_owned(), "11".to_owned())
    );
    assert_eq!(
        (before.states_opened, after.states_opened),
        (2, 2),
        "a state was opened again"
    );
    assert_eq!(after.standbys_promoted, 2);
    assert_eq!(after.restored_records, 3, "more than the tail was replayed");
}

/// A takeover takes less than a second because little happens between the assignment and the first record: a few broker
/// requests of some milliseconds each, and nothing that grows with the state.
#[test]
fn warm_takeover_needs_two_broker_requests_and_no_restore() {
    let mut pair = Pair::counted();
    pair.active.feed([("a", 100), ("b", 101)]);
    pair.active.kill();
    let asked = pair.with_warm(|warm| {
        assign(warm, 2, &TASKS, &[]);
        let mut asked = Vec::new();
        let processes = warm.run(|_, effect| {
            asked.push(effect.name());
            matches!(effect, Effect::BeginTransaction)
        });
        assert!(processes.unwrap());
        asked
    });
    let questions: Vec<&str> = asked
        .into_iter()
        .filter(|name| !matches!(*name, "acknowledge" | "restore" | "assign" | "begin"))
        .collect();
    assert_eq!(questions, ["fetch-committed", "list-changelogs"]);
    let restored = pair.with_warm(|warm| warm.core().status().totals.restored_records);
    assert_eq!(restored, 0);
}

#[test]
fn rule_1_4_state_has_one_owner_during_a_handover() {
    let mut pair = Pair::counted();
    pair.with_warm(|warm| {
        assign(warm, 2, &TASKS, &[]);
        // The restorer has not returned the state, so start-up does not begin and no other thread can open it.
        for _ in 0..20 {
            let process = warm.process.as_mut().unwrap();
            while let Some(effect) = process.core.next_effect(warm.now_ms).unwrap() {
                assert!(
                    !matches!(effect, Effect::Restore(_) | Effect::ListChangelogs { .. }),
                    "{effect:?}"
                );
                process
                    .shell
                    .perform(effect, &mut process.core, &mut warm.broker, warm.now_ms)
                    .unwrap();
            }
            warm.now_ms += 200;
        }
        let disk = warm.disk.clone().unwrap();
        let specs = vec![streams_state::StoreSpec::key_value("counts")];
        assert!(TaskState::on_memory_disk(&disk, "0_1", specs).is_err());
        warm.run_to_end();
        assert_eq!(warm.core().status().totals.states_opened, 2);
    });
}

#[test]
fn active_standby_transitions_keep_the_state_open() {
    let mut pair = Pair::counted();
    assign(&mut pair.active, 2, &[], &TASKS);
    pair.active.feed([("a", 100)]);
    pair.process();
    pair.with_warm(|warm| {
        assign(warm, 2, &TASKS, &[]);
        warm.run_to_end();
        warm.feed([("a", 101), ("b", 102)]);
        warm.run_to_end();
        assign(warm, 3, &[], &TASKS);
        warm.run_to_end();
    });
    pair.process();
    let of_active = copies(&mut pair.active, "counts");
    assert_eq!(
        of_active,
        pair.with_warm(|warm| copies(warm, "counts"))
            .into_iter()
            .map(|(partition, (rows, at))| {
                let records = of_active[&partition].1.records;
                (partition, (rows, StorePosition { records, ..at }))
            })
            .collect()
    );
    assign(&mut pair.active, 4, &TASKS, &[]);
    pair.active.feed([("a", 103)]);
    pair.process();
    assert_eq!(
        (count(&pair.active, "a"), count(&pair.active, "b")),
        ("13".to_owned(), "11".to_owned())
    );
    let totals = pair.active.core().status().totals;
    assert_eq!((totals.states_opened, totals.standbys_promoted), (2, 2));
    assert_eq!(pair.warm.core().status().totals.states_opened, 2);
}

/// Assignments that follow each other at any moment, each task in any state of its life.
#[test]
fn random_reassignments_open_state_once_and_keep_counts_exact() {
    for seed in 0..60_u64 {
        let mut pair = Pair::counted();
        let mut drawn = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        let mut draw = |below: u64| {
            drawn = drawn
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            (drawn >> 33) % below
        };
        pair.active.feed([("a", 100), ("b", 101)]);
        pair.process();
        pair.active.kill();
        pair.with_warm(|warm| {
            for epoch in 2..12 {
                let active: Vec<TaskId> = TASKS.into_iter().filter(|_| draw(2) == 0).collect();
                let standby: Vec<TaskId> = TASKS.into_iter().filter(|task| !active.contains(task)).collect();
                assign(warm, epoch, &active, &standby);
                let stop = draw(12) as usize;
                let before = warm.effects;
                // A restore is handed over immediately, and is never the in-flight effect.
                warm.run(|effects, effect| effects - before >= stop && !matches!(effect, Effect::Restore(_)))
                    .unwrap();
                // In a real shell the in-flight effect would die with the process; here it gets an outcome.
                let now_ms = warm.now_ms;
                if !warm.core().is_idle() && warm.core().next_effect(now_ms).unwrap().is_none() {
                    let failed = super::failure(FailureClass::Retriable);
                    drop(warm.core().on_outcome(failed, now_ms));
                }
            }
            assign(warm, 12, &TASKS, &[]);
            warm.run_to_end();
            warm.feed([("a", 200), ("b", 201)]);
            warm.run_to_end();
            let totals = warm.core().status().totals;
            assert_eq!(totals.states_opened, 2, "seed {seed}: a state was opened again");
        });
        let counts = (count(&pair.active, "a"), count(&pair.active, "b"));
        assert_eq!(counts, ("12".to_owned(), "12".to_owned()), "seed {seed}");
    }
}

#[test]
fn acknowledgement_lists_active_and_standby_tasks_separately() {
    let mut pair = Pair::counted();
    let said = pair.with_warm(|warm| {
        assign(warm, 2, &TASKS[..1], &TASKS[1..]);
        let mut said = Vec::new();
        warm.run(|_, effect| {
            if let Effect::Acknowledge { tasks, standbys } = effect {
                said.push((tasks.clone(), standbys.clone()));
            }
            false
        })
        .unwrap();
        said
    });
    assert_eq!(said, [(TASKS[..1].to_vec(), TASKS[1..].to_vec())]);
}

#[test]
fn losing_membership_closes_the_standbys() {
    let mut pair = Pair::counted();
    pair.with_warm(|warm| {
        warm.core().on_lost().unwrap();
        warm.run_to_end();
        let disk = warm.disk.clone().unwrap();
        let specs = vec![streams_state::StoreSpec::key_value("counts")];
        for task in ["0_0", "0_1"] {
            TaskState::on_memory_disk(&disk, task, specs.clone())
                .unwrap()
                .close()
                .unwrap();
        }
        assert!(warm.core().status().standbys.is_empty());
        let suspended = warm.core().take_suspended_standbys();
        assert_eq!(suspended.len(), 2);
        assert!(suspended.iter().all(|ended| ended.reason == SuspendReason::Migrated));
        assign(warm, 3, &[], &TASKS);
        warm.run_to_end();
        assert_eq!(warm.core().status().standbys, TASKS);
    });
}

#[test]
fn active_task_resumes_from_the_state_of_a_killed_standby() {
    let mut pair = Pair::counted();
    pair.active.feed([("a", 100)]);
    pair.process();
    pair.active.kill();
    pair.with_warm(|warm| {
        warm.kill();
        (warm.tasks, warm.standbys) = (TASKS.to_vec(), Vec::new());
        warm.start();
        let mut zero = Vec::new();
        warm.run(|_, effect| {
            if let Effect::Restore(job) = effect {
                zero.extend(job.changelogs.iter().map(|changelog| changelog.from_zero));
            }
            false
        })
        .unwrap();
        assert_eq!(zero, [false], "only what the standby had not seen is replayed");
        assert_eq!(warm.core().status().totals.restored_records, 1);
        warm.feed([("a", 200)]);
        warm.run_to_end();
    });
    assert_eq!(count(&pair.active, "a"), "12");
}

#[test]
fn standby_catches_up_despite_repeated_kills() {
    let mut pair = Pair::new(counting);
    pair.active
        .feed((0..60).map(|at| (["a", "b", "c"][at as usize % 3], i64::from(at))));
    pair.process();
    for _ in 0..5 {
        pair.with_warm(|warm| {
            for _ in 0..4 {
                step(warm);
            }
            warm.kill();
            warm.start();
        });
    }
    pair.copy();
    for (partition, (rows, at)) in pair.with_warm(|warm| copies(warm, "counts")) {
        assert_eq!(values(&rows), prefix(&pair.active, partition, i64::MAX), "{at:?}");
    }
}

/// The changelog was truncated, as after an unclean election; an active task would stop here.
#[test]
fn rule_2_4_standby_ahead_of_its_changelog_is_restored() {
    let mut pair = Pair::counted();
    pair.with_warm(|warm| {
        let at = TopicPartition::new(CHANGELOG, 1);
        let log = warm.broker.log_mut(&at).unwrap();
        log.truncate(2);
        copy(warm);
        let copies = copies(warm, "counts");
        let (rows, at) = &copies[&1];
        assert_eq!(values(rows), prefix(warm, 1, i64::MAX));
        assert!(at.position <= 2, "{at:?}");
        assert_eq!(warm.core().status().standbys, TASKS);
    });
}

/// Runs the shell for 30 s against changelogs with this topic id.
fn beside_topic(world: &mut World, topic_id: u8) -> crate::error::ProcessResult {
    let (process, broker) = (world.process.as_mut().unwrap(), &mut world.broker);
    for _ in 0..30 {
        while let Some(effect) = process.core.next_effect(world.now_ms)? {
            let Effect::ListChangelogs { partitions } = effect else {
                process.shell.perform(effect, &mut process.core, broker, world.now_ms)?;
                continue;
            };
            let with_id = |at: TopicPartition| {
                let facts = streams_state::ChangelogFacts {
                    topic_id: Some([topic_id; 16]),
                    log_start: 0,
                    high_watermark: broker.log(&at).unwrap().high_watermark(),
                    cleanup: streams_state::Cleanup::Compact,
                    delete_retention_ms: i64::MAX,
                    source_topic_committed: None,
                    store: streams_state::StoreKind::KeyValue,
                };
                (at, facts)
            };
            let facts = partitions.into_iter().map(with_id).collect();
            process.core.on_outcome(Outcome::Changelogs(facts), world.now_ms)?;
        }
        process.shell.follow(&mut process.core, broker, 100, world.now_ms)?;
        world.now_ms += 1_000;
    }
    Ok(())
}

#[test]
fn rule_2_4c_standby_of_recreated_changelog_is_not_promoted_empty() {
    for disk in [Some(MemoryDisk::default()), None] {
        let mut pair = Pair::counted();
        pair.with_warm(|warm| {
            warm.kill();
            warm.disk = disk;
            warm.start();
            beside_topic(warm, 1).unwrap();
            warm.broker
                .log_mut(&TopicPartition::new(CHANGELOG, 1))
                .unwrap()
                .truncate(0);
            beside_topic(warm, 2).unwrap();
            assign(warm, 2, &TASKS[1..], &[]);
            let text = beside_topic(warm, 2).unwrap_err().to_string();
            assert!(text.contains("deleted and recreated"), "{text}");
        });
    }
}

#[test]
fn rule_2_4_standby_below_the_changelog_start_is_restored() {
    let mut pair = Pair::counted();
    for at in 0..5 {
        pair.active.feed([("a", 100 + at), ("c", 110 + at)]);
        pair.process();
    }
    let at = TopicPartition::new(CHANGELOG, 1);
    let log = pair.active.broker.log_mut(&at).unwrap();
    log.delete_before(log.high_watermark() - 3);
    pair.copy();
    let copies = pair.with_warm(|warm| copies(warm, "counts"));
    assert_eq!(values(&copies[&1].0), prefix(&pair.active, 1, i64::MAX));
}

/// One partition's standby cannot start for a long time, while the other partition's active task keeps working.
#[test]
fn standby_that_cannot_start_blocks_no_active_task() {
    let mut pair = Pair::counted();
    pair.active.kill();
    pair.with_warm(|warm| {
        warm.kill();
        (warm.tasks, warm.standbys) = (TASKS[..1].to_vec(), TASKS[1..].to_vec());
        warm.start();
        let mut failed = 0;
        while failed < 5 {
            let of_standby = |effect: &Effect| {
                matches!(effect, Effect::ListChangelogs { partitions } if partitions.iter().all(|at| at.partition == 1))
            };
            let refused = Outcome::Failed(CallFailure {
                class: FailureClass::Stop,
                code: "TOPIC_AUTHORIZATION_FAILED".to_owned(),
                message: "told to fail".to_owned(),
            });
            if warm.run(|_, effect| of_standby(effect)).unwrap() {
                warm.respond(refused).unwrap();
                failed += 1;
            }
            warm.feed([("b", 100 + failed)]);
            warm.now_ms += 1_100;
        }
        warm.run_to_end();
        assert_eq!(warm.core().status().standbys, TASKS[1..]);
    });
    assert_eq!(count(&pair.active, "b"), "15");
}

#[test]
fn standby_survives_a_full_disk_and_catches_up() {
    let mut pair = Pair::counted();
    let disk = pair.warm.disk.clone().unwrap();
    disk.set_full(true);
    pair.active.feed([("a", 100), ("b", 101)]);
    pair.process();
    pair.copy();
    disk.set_full(false);
    pair.with_warm(|warm| {
        warm.now_ms += 10_001;
        warm.run_to_end();
    });
    for (partition, (rows, _)) in pair.with_warm(|warm| copies(warm, "counts")) {
        assert_eq!(values(&rows), prefix(&pair.active, partition, i64::MAX));
    }
}

/// The source topic is the changelog, so a record becomes a row only once it is processed and committed.
#[test]
fn rule_2_3_standby_stops_at_committed_source_offset() {
    let mut pair = Pair::new(table_of);
    let feed = |world: &mut World, values: std::ops::Range<i64>| {
        for value in values {
            let record = LogRecord {
                offset: 0,
                timestamp_ms: value,
                key: Some(b"a".to_vec()),
                value: Some(value.to_be_bytes().to_vec()),
                headers: Headers::default(),
            };
            let at = TopicPartition::new("in", 1);
            world.broker.log_mut(&at).unwrap().append(record, None);
        }
    };
    let copied = |pair: &mut Pair| {
        pair.with_warm(|warm| {
            warm.now_ms += 1_000;
            warm.run_to_end();
            let copies = copies(warm, "table");
            let (rows, at) = copies[&1].clone();
            (
                rows.get(&b"a"[..]).map(|row| row[row.len() - 8..].to_vec()),
                at.position,
            )
        })
    };
    feed(&mut pair.active, 0..4);
    assert_eq!(copied(&mut pair), (None, 0), "nothing is committed yet");
    pair.process();
    feed(&mut pair.active, 4..20);
    assert_eq!(copied(&mut pair), (Some(3_i64.to_be_bytes().to_vec()), 4));
    pair.process();
    assert_eq!(copied(&mut pair), (Some(19_i64.to_be_bytes().to_vec()), 20));
}
