//! Tests state fetched from elsewhere for a task with no local state: it is awaited, validated, and safely discarded.

use std::sync::{Arc, Mutex};

use streams_state::{ChangelogFacts, MemoryDisk, StateError, StoreSpec, TaskState};

use super::World;
use super::nodes::counting;
use crate::runtime::{Effect, StateOpener};
use crate::{TaskId, TopicPartition};

/// Fetches task state from another disk after a set number of requests.
#[derive(Clone, Debug)]
pub(in crate::runtime) struct Elsewhere {
    here: MemoryDisk,
    there: MemoryDisk,
    /// The number of requests until the state arrives. `None` once that is over.
    left: Arc<Mutex<Option<usize>>>,
    refused: Arc<Mutex<Vec<TaskId>>>,
}

const TASK: TaskId = TaskId {
    subtopology: 0,
    partition: 1,
};

impl StateOpener for Elsewhere {
    fn open(&self, task: TaskId, specs: Vec<StoreSpec>) -> Result<TaskState, StateError> {
        TaskState::on_memory_disk(&self.here, &task.to_string(), specs)
    }

    fn bring(&self, task: TaskId, specs: &[StoreSpec], changelogs: &[(String, ChangelogFacts)], _: i64) -> bool {
        assert_eq!((specs.len(), changelogs.len()), (1, 1));
        let mut left = self.left.lock().unwrap();
        let Some(questions) = left.filter(|_| task == TASK) else {
            return false;
        };
        *left = questions.checked_sub(1);
        if left.is_none() {
            self.here.bring(&task.to_string(), Some(&self.there));
        }
        left.is_some()
    }

    fn refuse_brought(&self, task: TaskId) -> Result<(), StateError> {
        self.refused.lock().unwrap().push(task);
        self.here.bring(&task.to_string(), None);
        Ok(())
    }
}

fn keys(count: i64) -> impl Iterator<Item = (&'static str, i64)> {
    (0..count).map(|at| (["a", "b", "c"][usize::try_from(at).unwrap() % 3], at))
}

/// Has counted 10 of each key, of which `saved` is a snapshot, and then 5 more; then the machine is lost.
fn lost(saved: impl FnOnce(&mut World, &MemoryDisk)) -> (World, Elsewhere) {
    let mut world = World::new(counting(), 1 << 20);
    let (disk, there) = (MemoryDisk::default(), MemoryDisk::default());
    world.disk = Some(disk.clone());
    world.feed(keys(30));
    world.start();
    world.run_to_end();
    there.bring(&TASK.to_string(), Some(&disk));
    world.feed(keys(15));
    world.run_to_end();
    world.kill();
    saved(&mut world, &there);
    let elsewhere = Elsewhere {
        here: MemoryDisk::default(),
        there,
        left: Arc::new(Mutex::new(Some(3))),
        refused: Arc::default(),
    };
    world.elsewhere = Some(elsewhere.clone());
    world.start();
    (world, elsewhere)
}

fn count(world: &World, key: &str) -> String {
    String::from_utf8(world.latest("out")[key.as_bytes()].clone().unwrap()).unwrap()
}

/// Runs to the end and returns the restores as `(task, first offset, is full restore)`.
fn restores(world: &mut World) -> Vec<(TaskId, i64, bool)> {
    let mut found = Vec::new();
    world
        .run(|_, effect| {
            if let Effect::Restore(job) = effect {
                let changelog = &job.changelogs[0];
                found.push((job.task, changelog.from, changelog.from_zero));
            }
            false
        })
        .unwrap();
    found
}

#[test]
fn task_resumes_from_a_snapshot_without_blocking_others() {
    let (mut world, elsewhere) = lost(|_, _| {});
    world.feed(keys(3));
    let mut order = Vec::new();
    let ended = world.run(|_, effect| {
        match effect {
            Effect::Restore(job) => order.push(job.task.partition),
            Effect::CommitTransaction { .. } => order.push(-1),
            _ => {}
        }
        false
    });
    assert!(!ended.unwrap());
    // The other task committed before this one started.
    assert_eq!(order.get(..3), Some(&[0, -1, TASK.partition][..]), "{order:?}");
    assert_eq!(["a", "b", "c"].map(|key| count(&world, key)), ["16", "16", "16"]);
    assert_eq!(elsewhere.refused.lock().unwrap().len(), 0);
    // The state now belongs to the task, so a mismatch would stop the thread, as with any state.
    world.kill();
    let state = TaskState::on_memory_disk(&elsewhere.here, "0_1", vec![StoreSpec::key_value("counts")]).unwrap();
    assert!(!state.was_brought());
}

#[test]
fn restore_from_a_snapshot_replays_only_the_changelog_tail() {
    let (mut world, _) = lost(|_, _| {});
    let restored = restores(&mut world);
    assert!(
        restored
            .iter()
            .any(|(task, from, from_zero)| *task == TASK && *from > 0 && !from_zero),
        "{restored:?}"
    );
    assert!(restored.contains(&(TaskId::new(0, 0), 0, true)), "{restored:?}");
}

#[test]
fn snapshot_ahead_of_its_changelog_is_discarded() {
    let (mut world, elsewhere) = lost(|world, _| {
        let changelog = TopicPartition::new("app-counts-changelog", 1);
        world.broker.log_mut(&changelog).unwrap().truncate(3);
    });
    let restored = restores(&mut world);
    assert_eq!(*elsewhere.refused.lock().unwrap(), [TASK]);
    assert!(restored.contains(&(TASK, 0, true)), "{restored:?}");
}

#[test]
fn snapshot_ahead_of_committed_input_offsets_is_discarded() {
    let (mut world, elsewhere) = lost(|world, _| {
        let input = TopicPartition::new("in", 1);
        world.broker.set_committed(&input, Some((4, String::new())));
    });
    let _ = restores(&mut world);
    assert_eq!(*elsewhere.refused.lock().unwrap(), [TASK]);
}
