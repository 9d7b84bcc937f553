//! The result of a session store's last scan. A record first finds its key's sessions, and then replaces them. With this result,
//! the replacement need not read the storage again.

use super::layout::session_of;
use crate::Window;

/// All stored sessions of a key that end at or after `from_end_ms` and start at or before `to_start_ms`.
pub(super) struct SessionScan {
    pub(super) key: Vec<u8>,
    pub(super) from_end_ms: i64,
    pub(super) to_start_ms: i64,
    pub(super) rows: Vec<ScannedRow>,
    /// The store's write count at the scan. Any later write invalidates the result.
    pub(super) write_count: u64,
}

pub(super) struct ScannedRow {
    pub(super) window: Window,
    pub(super) value: Vec<u8>,
}

impl SessionScan {
    /// Returns whether the scan would have found the row with this identity, given the store's current write count.
    pub(super) fn covers(&self, identity: &[u8], write_count: u64) -> bool {
        let session = session_of(identity);
        write_count == self.write_count
            && session.key == self.key
            && session.end_ms >= self.from_end_ms
            && session.start_ms <= self.to_start_ms
    }

    /// Returns the value of a row that the scan [covers](Self::covers).
    pub(super) fn value(&self, identity: &[u8]) -> Option<&[u8]> {
        let session = session_of(identity);
        let window = Window::new(session.start_ms, session.end_ms);
        let row = self.rows.iter().find(|row| row.window == window)?;
        Some(&row.value)
    }
}

#[cfg(all(test, feature = "rocksdb"))]
mod tests {
    #![allow(clippy::unwrap_used)]
    use streams_state::__private::read_counts;
    use streams_state::{EpochMetadata, StateDirectory, StateDirectoryConfig, StoreSpec, TaskState};

    use crate::stores::ManagedStore;
    use crate::stores::shortcut_tests::{STEP_MS, sessions};
    use crate::stores::tests::context_with;
    use crate::{Record, Window, Windowed};

    #[test]
    fn extending_a_stored_session_reads_only_once() {
        for is_immediate in [false, true] {
            let root = tempfile::tempdir().unwrap();
            let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
            let spec = StoreSpec::session("s", STEP_MS);
            let mut cx = context_with(TaskState::open(&directory, "0_0", vec![spec]).unwrap());
            let [old, new] = [10, 20].map(|end_ms| Windowed::new(1, Window::new(0, end_ms)));
            let record = Record::new(&(), &(), 20);
            let store = sessions(&mut cx, 1 << 20, is_immediate);
            store.put(&mut cx, &old, Some(5), record).unwrap();
            store.flush(&mut cx).unwrap();
            cx.state.freeze().unwrap();
            cx.state.apply(&EpochMetadata::default()).unwrap();

            let store = sessions(&mut cx, 1 << 20, is_immediate);
            assert_eq!(store.find(&mut cx, &1, 0, 30).unwrap(), [(old.window, 5)]);
            let reads = read_counts(&cx.state, store.base.id).unwrap().reads;
            store.put(&mut cx, &old, None, record).unwrap();
            store.put(&mut cx, &new, Some(6), record).unwrap();
            assert_eq!(read_counts(&cx.state, store.base.id).unwrap().reads, reads);
            store.flush(&mut cx).unwrap();
            assert_eq!(store.find(&mut cx, &1, 0, 30).unwrap(), [(new.window, 6)]);
        }
    }
}
