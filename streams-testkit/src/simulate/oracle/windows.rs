//! A window that expires within a commit is not logged, so two correct runs can log different windows.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::topology::store_spec;
use streams_state::StoreKind;
use streams_state::codec::window_key::WindowKey;

use super::super::world::World;
use super::stores::newest_time_ms;
use super::{Bytes, changelogs, history};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct TaskWindow {
    partition: i32,
    start_ms: i64,
}

/// The windows in the changelog of an aggregation.
#[derive(Debug, Default)]
pub(super) struct LoggedWindows {
    by_key: BTreeMap<Bytes, TaskWindow>,
    all: BTreeSet<TaskWindow>,
    /// The start of the first window that has not expired at the end of the run, by partition.
    live_from_ms: BTreeMap<i32, i64>,
}

impl LoggedWindows {
    fn add(&mut self, key: Bytes, window: TaskWindow) {
        self.by_key.insert(key, window);
        self.all.insert(window);
    }

    /// Returns whether the key's window has expired in another run, which has logged none of its rows.
    pub(super) fn is_skipped_by(&self, other: &Self, key: &Bytes) -> bool {
        let Some(window) = self.by_key.get(key) else {
            return false;
        };
        let live_from_ms = other.live_from_ms.get(&window.partition);
        !other.all.contains(window) && live_from_ms.is_some_and(|from_ms| window.start_ms < *from_ms)
    }
}

/// Returns the windows of each aggregation, by changelog topic.
pub(super) fn of(world: &World<'_>) -> BTreeMap<String, LoggedWindows> {
    let mut topics = BTreeMap::new();
    for (_, store, topic) in changelogs(world.scenario) {
        let Some(StoreKind::Window {
            retention_ms,
            retain_duplicates: false,
            ..
        }) = store_spec(&world.scenario.topology, &store).map(|spec| spec.kind)
        else {
            continue;
        };
        let mut windows = LoggedWindows::default();
        for partition in 0..world.broker.partitions(&topic).unwrap_or(0) {
            let live_from_ms = newest_time_ms(&store, partition, world).saturating_sub(retention_ms);
            windows.live_from_ms.insert(partition, live_from_ms);
        }
        for (partition, record) in history(world, &topic) {
            if let Some(WindowKey { start_ms, .. }) = record.key.as_deref().and_then(WindowKey::from_changelog_key) {
                windows.add(record.key, TaskWindow { partition, start_ms });
            }
        }
        topics.insert(topic, windows);
    }
    topics
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_expired_windows_may_be_missing() {
        let key = |name: &str, start_ms: i64| Some(format!("{name}@{start_ms}").into_bytes());
        let logged = |rows: &[(&str, i64)]| {
            let mut windows = LoggedWindows::default();
            windows.live_from_ms.insert(0, 20);
            for &(name, start_ms) in rows {
                windows.add(key(name, start_ms), TaskWindow { partition: 0, start_ms });
            }
            windows
        };
        let own = logged(&[("a", 0), ("a", 10), ("b", 10), ("a", 20)]);
        let other = logged(&[("b", 10)]);
        assert!(own.is_skipped_by(&other, &key("a", 0)));
        assert!(!own.is_skipped_by(&other, &key("a", 10)), "part of a window is missing");
        assert!(!own.is_skipped_by(&other, &key("a", 20)), "a live window is missing");
    }
}
