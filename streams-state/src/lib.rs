//! The byte-level state of a stream task: its stores, their transaction overlay and their changelog positions.
//!
//! **This crate is internal, and its API may change in any release.**
//!
//! A [`TaskState`] is one database (RocksDB or memory) with a column family per store and one for metadata. The writes
//! between two commits form an *epoch*, which stays in an in-memory *overlay* until its transaction commits. Its rows
//! and metadata then reach the base store in one batch ([`TaskState::freeze`], [`TaskState::apply`]). So a crash always
//! leaves the base at a committed point and never requires a wipe. [`StateDirectory`] owns a process's lock, format
//! marker, identity and memory budget.
//!
//! This crate knows topics only by name and has no client. Its only threads write the files of restores and convert the
//! files of earlier releases, and only that conversion reads a clock.
//!
//! ```
//! use streams_state::{EpochMetadata, StoreSpec, TaskState};
//! # fn main() -> Result<(), streams_state::StateError> {
//! let mut state = TaskState::in_memory("0_0", vec![StoreSpec::key_value("counts")])?;
//! let counts = state.store_id("counts").unwrap();
//! state.put(counts, b"k", Some(b"1"))?;
//! state.freeze()?;
//! state.put(counts, b"k", Some(b"2"))?; // the next epoch, while the first is being committed
//! state.apply(&EpochMetadata::default())?;
//! state.drop_open(); // abort
//! assert_eq!(state.get_vec(counts, b"k")?, Some(b"1".to_vec()));
//! # Ok(())
//! # }
//! ```
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod assess;
mod buckets;
mod budget;
mod bulk_rows;
pub mod codec;
#[cfg(any(test, feature = "conformance"))]
pub mod conformance;
mod directory;
mod durable;
mod error;
mod expiring;
mod failures;
mod family;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod gaps;
mod held;
mod memory;
mod memory_disk;
mod metadata;
pub mod overlay;
mod query;
mod range;
mod read_ahead;
mod recent_reads;
#[cfg(feature = "rocksdb")]
mod rocks;
mod session;
mod snapshot;
mod sort;
mod spec;
mod sst_writers;
mod store;
mod task;
mod versioned;
mod window;

pub use assess::{
    ChangelogFacts, Cleanup, InputDisagreement, RestoreReason, StopReason, Verdict, assess, disagreeing_inputs,
};
pub use budget::{MemoryBudget, MemorySource, OVERLAY_COPIES, memory_limit, process_memory};
pub use directory::files::DEPLOYED_TOPOLOGY;
pub use directory::restored::LastRestore;
pub use directory::{
    IdentityOrigin, IncomingState, InputHistory, ProcessIdentity, STATE_FORMAT, StateDirectory, StateDirectoryConfig,
    TaskDirectory,
};
pub use error::{BoxError, StateError};
pub use expiring::pack_time_ms;
pub use expiring::{DeadKeys, Expiring, ExpiringRows, NEVER_MS};
pub use failures::{note_failure, watch_failures};
pub use held::HeldSnapshot;
pub use memory::MemoryStore;
pub use memory_disk::{MemoryDisk, PendingRead};
pub use metadata::{EpochMetadata, StateMark, StoreMetadata};
pub use overlay::Overlay;
pub use query::{PageOf, StorePage, StoreQuery, StoreRow};
pub use range::{Cursor, Direction, KeyRange, LayerRow, RangeIter};
pub use read_ahead::BatchId;
pub use read_ahead::pool::reader_jobs;
#[cfg(feature = "rocksdb")]
pub use rocks::positions::stored_positions;
#[cfg(feature = "rocksdb")]
pub use rocks::{StoredRow, StoredStore, StoredTask};
pub use session::{SessionIter, SessionLayout, SessionRow, Sessions};
pub use snapshot::{StateReader, StateSnapshot};
pub use sort::sorted_by_key;
pub use spec::{PROPERTY_NAMES, ReadCounts, Statistic, StoreId, StoreKind, StoreSpec};
pub use store::{KeyValueStore, KeyValueStoreExt, SessionStore, WindowStore, WindowStoreExt};
pub use task::ExpiringChange;
pub use task::read_ahead::ReadRequests;
pub use task::{MemoryStores, RestoredRow, StoreView, TaskState};
pub use versioned::{RestoredVersion, Version, VersionLayout, VersionPut, VersionRow, Versioned};
pub use window::{WindowIter, WindowLayout, WindowRow, Windowed};
