//! Listeners for restores and standby tasks (KIP-988).

use std::panic::{AssertUnwindSafe, catch_unwind};

use std::sync::Arc;

use super::{RestoreEvent, StandbyEvent};
use crate::restore::job::{SuspendReason, SuspendedStandby};
use crate::{TaskId, TopicPartition};

/// A listener for the progress of standby tasks: `KafkaStreams::set_standby_update_listener`.
///
/// It must return quickly, because it blocks the standby task and concurrent restores. Start and batch events arrive on
/// a restore thread, and suspension on the stream thread. The calls for one store are sequential. A panic is logged and
/// otherwise ignored.
///
/// A standby task that is revalidated after a failure starts again without a suspension event.
///
/// Java counterpart: `org.apache.kafka.streams.processor.StandbyUpdateListener` (KIP-988).
///
/// ```
/// use streams_core::restore::StandbyUpdateListener;
/// use streams_core::runtime::SuspendReason;
/// use streams_core::{TaskId, TopicPartition};
///
/// struct Log;
///
/// impl StandbyUpdateListener for Log {
///     fn on_update_start(&self, changelog: &TopicPartition, store: &str, starting_offset: i64) {
///         println!("{store} follows {changelog} from {starting_offset}");
///     }
///     fn on_batch_loaded(
///         &self, _changelog: &TopicPartition, store: &str, task: TaskId, batch_end_offset: i64, batch_size: u64,
///         current_end_offset: i64,
///     ) {
///         println!("{store} of {task}: {batch_size} records up to {batch_end_offset}, the log ends at {current_end_offset}");
///     }
///     fn on_update_suspended(
///         &self, changelog: &TopicPartition, store: &str, store_offset: i64, _end: i64, reason: SuspendReason,
///     ) {
///         println!("{store} is at {store_offset} of {changelog}: {reason:?}");
///     }
/// }
/// ```
pub trait StandbyUpdateListener: Send + Sync {
    /// Runs when updates of a standby store start. `starting_offset` is the next offset to apply.
    fn on_update_start(&self, changelog: &TopicPartition, store: &str, starting_offset: i64);

    /// Runs after `batch_size` records were applied. `batch_end_offset` is the offset of the last one, and
    /// `current_end_offset` is the known end of the changelog.
    fn on_batch_loaded(
        &self,
        changelog: &TopicPartition,
        store: &str,
        task: TaskId,
        batch_end_offset: i64,
        batch_size: u64,
        current_end_offset: i64,
    );

    /// Runs when the standby task ends. `store_offset` is the next offset to apply (Java: the last one applied), and
    /// `current_end_offset` is the known end of the changelog.
    fn on_update_suspended(
        &self,
        changelog: &TopicPartition,
        store: &str,
        store_offset: i64,
        current_end_offset: i64,
        reason: SuspendReason,
    );
}

/// A listener for the progress of store restores: `KafkaStreams::set_global_state_restore_listener`.
///
/// It runs on the restore threads and must return quickly, because it blocks all restores of a stream thread. A panic
/// is logged and otherwise ignored. It is not called for global tables.
///
/// Java counterpart: `org.apache.kafka.streams.processor.StateRestoreListener`.
///
/// ```
/// use streams_core::TopicPartition;
/// use streams_core::restore::StateRestoreListener;
///
/// struct Log;
///
/// impl StateRestoreListener for Log {
///     fn on_restore_start(&self, changelog: &TopicPartition, store: &str, starting_offset: i64, ending_offset: i64) {
///         println!("{store}: {} offsets of {changelog} are read", ending_offset - starting_offset);
///     }
///     fn on_batch_restored(&self, _changelog: &TopicPartition, store: &str, batch_end_offset: i64, _records: u64) {
///         println!("{store} is at {batch_end_offset}");
///     }
///     fn on_restore_end(&self, _changelog: &TopicPartition, store: &str, total_restored: u64) {
///         println!("{store} is restored by {total_restored} records");
///     }
/// }
/// ```
pub trait StateRestoreListener: Send + Sync {
    /// Runs when a store starts to restore, from `starting_offset` up to `ending_offset` (exclusive).
    fn on_restore_start(&self, changelog: &TopicPartition, store: &str, starting_offset: i64, ending_offset: i64);

    /// Runs after records were applied. `batch_end_offset` is the next offset (Java: the last one applied).
    fn on_batch_restored(&self, changelog: &TopicPartition, store: &str, batch_end_offset: i64, records: u64);

    /// Runs when the store is restored. `total_restored` is the number of records.
    fn on_restore_end(&self, changelog: &TopicPartition, store: &str, total_restored: u64);

    /// Runs when a restore stops early, because the task was revoked or a failure will be retried. The records already
    /// restored are kept. Does nothing by default.
    fn on_restore_suspended(&self, changelog: &TopicPartition, store: &str, total_restored: u64) {
        let _ = (changelog, store, total_restored);
    }
}

/// The listeners for restores and standby tasks.
#[derive(Clone, Default)]
pub struct RestoreListeners {
    /// The restore listener.
    pub restores: Option<Arc<dyn StateRestoreListener>>,
    /// The standby listener.
    pub standbys: Option<Arc<dyn StandbyUpdateListener>>,
}

impl std::fmt::Debug for RestoreListeners {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RestoreListeners").finish_non_exhaustive()
    }
}

/// Notifies a listener of a restore event.
pub fn tell_restore_event(listener: &dyn StateRestoreListener, event: &RestoreEvent) {
    guarded(|| match event {
        RestoreEvent::Start { at } => {
            listener.on_restore_start(&at.topic_partition, &at.store, at.position, at.end);
        }
        RestoreEvent::Batch { at, records } => {
            listener.on_batch_restored(&at.topic_partition, &at.store, at.position, *records);
        }
        RestoreEvent::End { at } => listener.on_restore_end(&at.topic_partition, &at.store, at.records),
        RestoreEvent::Suspended { at } => listener.on_restore_suspended(&at.topic_partition, &at.store, at.records),
    });
}

/// Notifies a listener of a standby event.
pub fn tell_standby_event(listener: &dyn StandbyUpdateListener, event: &StandbyEvent) {
    guarded(|| match event {
        StandbyEvent::Start { at, .. } => listener.on_update_start(&at.topic_partition, &at.store, at.position),
        StandbyEvent::Batch {
            task,
            at,
            records,
            last_offset,
        } => listener.on_batch_loaded(&at.topic_partition, &at.store, *task, *last_offset, *records, at.end),
    });
}

/// Notifies a listener that a standby task has ended.
pub fn tell_suspended(listener: &dyn StandbyUpdateListener, ended: &SuspendedStandby) {
    for at in &ended.stores {
        guarded(|| {
            listener.on_update_suspended(&at.topic_partition, &at.store, at.position, at.end, ended.reason);
        });
    }
}

fn guarded(call: impl FnOnce()) {
    if let Err(panic) = catch_unwind(AssertUnwindSafe(call)) {
        let message = crate::error::panic_message(&*panic);
        tracing::error!(message, "a restore or standby listener panicked; continuing");
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::panic)]
    use std::sync::Mutex;

    use super::*;
    use crate::restore::StorePosition;

    #[derive(Default)]
    struct Recorder(Mutex<Vec<String>>);

    impl StandbyUpdateListener for Recorder {
        fn on_update_start(&self, changelog: &TopicPartition, store: &str, offset: i64) {
            self.0
                .lock()
                .unwrap()
                .push(format!("{store} {changelog} starts at {offset}"));
        }

        fn on_batch_loaded(&self, _: &TopicPartition, store: &str, task: TaskId, last: i64, size: u64, end: i64) {
            self.0
                .lock()
                .unwrap()
                .push(format!("{store} {task} {size} to {last} of {end}"));
            panic!("told to");
        }

        fn on_update_suspended(&self, _: &TopicPartition, store: &str, at: i64, end: i64, reason: SuspendReason) {
            self.0
                .lock()
                .unwrap()
                .push(format!("{store} at {at} of {end} {reason:?}"));
        }
    }

    impl StateRestoreListener for Recorder {
        fn on_restore_start(&self, changelog: &TopicPartition, store: &str, from: i64, to: i64) {
            self.0
                .lock()
                .unwrap()
                .push(format!("{store} {changelog} from {from} to {to}"));
        }

        fn on_batch_restored(&self, _: &TopicPartition, store: &str, end: i64, records: u64) {
            self.0.lock().unwrap().push(format!("{store} {records} to {end}"));
            panic!("told to");
        }

        fn on_restore_end(&self, _: &TopicPartition, store: &str, records: u64) {
            self.0.lock().unwrap().push(format!("{store} ends after {records}"));
        }
    }

    #[test]
    fn restore_listener_gets_every_event_and_its_panic_is_contained() {
        let told = Recorder::default();
        let at = StorePosition {
            store: "counts".to_owned(),
            scope: "rocksdb",
            topic_partition: TopicPartition::new("c", 1),
            position: 7,
            end: 9,
            records: 3,
        };
        let batch = RestoreEvent::Batch {
            at: at.clone(),
            records: 2,
        };
        for event in [
            RestoreEvent::Start { at: at.clone() },
            batch,
            RestoreEvent::Suspended { at: at.clone() },
            RestoreEvent::End { at },
        ] {
            tell_restore_event(&told, &event);
        }
        let told = told.0.into_inner().unwrap();
        assert_eq!(told, ["counts c-1 from 7 to 9", "counts 2 to 7", "counts ends after 3"]);
    }

    #[test]
    fn standby_listener_gets_kip_988_events_despite_a_panic() {
        let told = Recorder::default();
        let (task, at) = (
            TaskId::new(0, 1),
            StorePosition {
                store: "counts".to_owned(),
                scope: "rocksdb",
                topic_partition: TopicPartition::new("c", 1),
                position: 7,
                end: 9,
                records: 3,
            },
        );
        tell_standby_event(&told, &StandbyEvent::Start { task, at: at.clone() });
        let batch = StandbyEvent::Batch {
            task,
            at: at.clone(),
            records: 3,
            last_offset: 5,
        };
        tell_standby_event(&told, &batch);
        let ended = SuspendedStandby {
            task,
            stores: vec![at],
            reason: SuspendReason::Promoted,
        };
        tell_suspended(&told, &ended);
        let told = told.0.into_inner().unwrap();
        assert_eq!(
            told,
            [
                "counts c-1 starts at 7",
                "counts 0_1 3 to 5 of 9",
                "counts at 7 of 9 Promoted"
            ]
        );
    }
}
