//! Opens the states of several tasks in parallel.

use std::collections::BTreeMap;
use std::sync::Mutex;

use streams_state::{StateError, StoreSpec, TaskState};

use crate::TaskId;
use crate::kafka::shell::sync::lock;
use crate::runtime::StateOpener;

/// Opening a database often waits for the disk, so more threads than CPUs help.
const THREADS: usize = 8;

pub(super) fn open_all(
    opener: &(impl StateOpener + Sync),
    tasks: Vec<(TaskId, Vec<StoreSpec>)>,
) -> BTreeMap<TaskId, Result<TaskState, StateError>> {
    let on_disk = tasks
        .iter()
        .filter(|(_, specs)| specs.iter().any(|spec| spec.persistent));
    let threads = on_disk.count().min(THREADS);
    let (queue, opened) = (Mutex::new(tasks.into_iter()), Mutex::new(BTreeMap::new()));
    let (next, span) = (|| lock(&queue).next(), tracing::Span::current());
    let work = || {
        let _entered = span.enter();
        while let Some((task, specs)) = next() {
            let state = opener.open(task, specs);
            lock(&opened).insert(task, state);
        }
    };
    std::thread::scope(|scope| {
        for _ in 1..threads {
            // If a thread cannot be started, the others do its share.
            let thread = std::thread::Builder::new().name("state-opener".to_owned());
            let _ = thread.spawn_scoped(scope, work);
        }
        work();
    });
    std::mem::take(&mut *lock(&opened))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use std::sync::mpsc::channel;
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_slow_or_failing_task_does_not_hold_up_the_others() {
        let (done, last_is_open) = channel();
        let last_is_open = Mutex::new(last_is_open);
        let opener = |task: TaskId, specs| {
            match task.partition {
                0 => lock(&last_is_open).recv_timeout(Duration::from_secs(60)).unwrap(),
                1 => return Err(StateError::TaskBusy { task: task.to_string() }),
                19 => done.send(()).unwrap(),
                _ => {}
            }
            TaskState::in_memory(&task.to_string(), specs)
        };
        let task = |partition| (TaskId::new(0, partition), vec![StoreSpec::key_value("s")]);
        let opened = open_all(&opener, (0..20).map(task).collect());
        assert_eq!(opened.len(), 20);
        for (task, state) in opened {
            let expected = (task.partition != 1).then(|| task.to_string());
            assert_eq!(state.ok().map(|state| state.task().to_owned()), expected);
        }
    }
}
