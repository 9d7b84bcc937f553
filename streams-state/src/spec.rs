//! The definitions of a task's stores.

use crate::error::StateError;

/// One store of a task: its name, its layout, and whether it survives the process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreSpec {
    /// The store's name; also its column family's name.
    pub name: String,
    /// Layout of its keys.
    pub kind: StoreKind,
    /// `true`: RocksDB; `false`: memory, restored from the beginning of its changelog at each start.
    pub persistent: bool,
    /// Whether it has a changelog of its own, which has every row that the store has accepted and no other.
    pub has_own_changelog: bool,
}

/// Layout of a store's keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum StoreKind {
    /// Keys without a window.
    KeyValue,
    /// Rows of (key, window start, sequence number), kept in time buckets that are dropped as a whole.
    Window {
        /// How long a row is kept after its window's start, in milliseconds of event time. This is advisory: the store
        /// drops nothing by itself.
        retention_ms: i64,
        /// Width of a bucket in milliseconds. Used when the store is created; a store on disk keeps the width it was
        /// created with.
        segment_interval_ms: i64,
        /// Whether a sequence number distinguishes rows with equal key and start (join windows).
        retain_duplicates: bool,
    },
    /// Rows of (key, session end, session start), kept in time buckets by their end that are dropped as a whole.
    Session {
        /// How long a row is kept after its session's end, in milliseconds of event time. This is advisory.
        retention_ms: i64,
        /// Width of a bucket in milliseconds. Used when the store is created; a store on disk keeps the width it was
        /// created with.
        segment_interval_ms: i64,
    },
    /// The versions of each key's value (KIP-889).
    Versioned {
        /// How long a version can be queried after it has ended, and how late an update may arrive, in milliseconds of
        /// event time.
        history_retention_ms: i64,
        /// Width of a bucket in milliseconds. Used when the store is created; a store on disk keeps the width it was
        /// created with.
        segment_interval_ms: i64,
    },
    /// Rows with individual expiry times.
    Expiring {
        /// The default time to live, in milliseconds after the row's event time.
        default_ttl_ms: i64,
    },
}

impl StoreKind {
    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::KeyValue => "key-value",
            Self::Window { .. } => "window",
            Self::Versioned { .. } => "versioned",
            Self::Expiring { .. } => "expiring",
            Self::Session { .. } => "session",
        }
    }
}

impl StoreSpec {
    /// Defines a persistent key-value store.
    #[must_use]
    pub fn key_value(name: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            kind: StoreKind::KeyValue,
            persistent: true,
            has_own_changelog: false,
        }
    }

    /// Defines a persistent window store with Kafka Streams' default bucket width, `max(retention / 2, 60 s)`
    /// (`Stores.defaultSegmentInterval`). Times are milliseconds.
    #[must_use]
    pub fn window(name: impl Into<String>, retention_ms: i64, retain_duplicates: bool) -> Self {
        let segment_interval_ms = (retention_ms / 2).max(60_000);
        let kind = StoreKind::Window {
            retention_ms,
            segment_interval_ms,
            retain_duplicates,
        };
        Self {
            name: name.into(),
            kind,
            persistent: true,
            has_own_changelog: false,
        }
    }

    /// Defines a persistent session store with Kafka Streams' default bucket width, `max(retention / 2, 60 s)`. Times
    /// are milliseconds.
    #[must_use]
    pub fn session(name: impl Into<String>, retention_ms: i64) -> Self {
        let kind = StoreKind::Session {
            retention_ms,
            segment_interval_ms: (retention_ms / 2).max(60_000),
        };
        Self {
            name: name.into(),
            kind,
            persistent: true,
            has_own_changelog: false,
        }
    }

    /// Defines a persistent versioned store with Kafka Streams' bucket width
    /// (`RocksDbVersionedKeyValueBytesStoreSupplier.defaultSegmentInterval`). Times are milliseconds of event time.
    #[must_use]
    pub fn versioned(name: impl Into<String>, history_retention_ms: i64) -> Self {
        let segment_interval_ms = match history_retention_ms {
            ..=60_000 => (history_retention_ms / 3).max(2_000),
            60_001..=300_000 => (history_retention_ms / 5).max(20_000),
            300_001..=3_600_000 => (history_retention_ms / 12).max(60_000),
            _ => (history_retention_ms / 24).max(300_000),
        };
        let kind = StoreKind::Versioned {
            history_retention_ms,
            segment_interval_ms,
        };
        Self {
            name: name.into(),
            kind,
            persistent: true,
            has_own_changelog: false,
        }
    }

    /// Defines a persistent store whose rows expire after `default_ttl_ms` of event time by default.
    #[must_use]
    pub fn expiring(name: impl Into<String>, default_ttl_ms: i64) -> Self {
        Self {
            name: name.into(),
            kind: StoreKind::Expiring { default_ttl_ms },
            persistent: true,
            has_own_changelog: false,
        }
    }

    /// Sets the bucket width of a window or session store, in ms. It applies only when the store is created.
    #[must_use]
    pub fn with_buckets_of(mut self, width_ms: i64) -> Self {
        match &mut self.kind {
            StoreKind::Window {
                segment_interval_ms, ..
            }
            | StoreKind::Session {
                segment_interval_ms, ..
            } => *segment_interval_ms = width_ms,
            StoreKind::KeyValue | StoreKind::Versioned { .. } | StoreKind::Expiring { .. } => {}
        }
        self
    }

    /// Makes the store in-memory.
    #[must_use]
    pub fn in_memory(mut self) -> Self {
        self.persistent = false;
        self
    }

    pub(crate) fn check(&self) -> Result<(), StateError> {
        let invalid = |reason: &str| StateError::InvalidSpec {
            store: self.name.clone(),
            reason: reason.to_owned(),
        };
        if self.name.is_empty() {
            return Err(invalid("the store name must not be empty"));
        }
        match self.kind {
            StoreKind::Window {
                segment_interval_ms, ..
            }
            | StoreKind::Session {
                segment_interval_ms, ..
            } if segment_interval_ms < 1 => Err(invalid("the segment interval of a store must be at least 1 ms")),
            StoreKind::Versioned {
                segment_interval_ms, ..
            } if segment_interval_ms < 1 => Err(invalid(
                "the segment interval of a versioned store must be at least 1 ms",
            )),
            StoreKind::Versioned {
                history_retention_ms, ..
            } if history_retention_ms < 0 => Err(invalid(
                "the history retention of a versioned store must not be negative",
            )),
            StoreKind::Expiring { default_ttl_ms } if default_ttl_ms < 1 => {
                Err(invalid("the time to live must be at least 1 ms"))
            }
            _ => Ok(()),
        }
    }
}

/// The id of a store within its task, in the order of the specs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct StoreId(pub(crate) u32);

impl StoreId {
    /// Returns the index of the store's spec in the list that the task was opened with.
    #[must_use]
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// Names that [`crate::TaskState::property`] knows: the property-based RocksDB metrics of Kafka Streams
/// (`RocksDBMetrics`).
pub const PROPERTY_NAMES: [&str; 22] = [
    "num-immutable-mem-table",
    "cur-size-active-mem-table",
    "cur-size-all-mem-tables",
    "size-all-mem-tables",
    "num-entries-active-mem-table",
    "num-entries-imm-mem-tables",
    "num-deletes-active-mem-table",
    "num-deletes-imm-mem-tables",
    "mem-table-flush-pending",
    "num-running-flushes",
    "compaction-pending",
    "num-running-compactions",
    "estimate-pending-compaction-bytes",
    "total-sst-files-size",
    "live-sst-files-size",
    "num-live-versions",
    "block-cache-capacity",
    "block-cache-usage",
    "block-cache-pinned-usage",
    "estimate-num-keys",
    "estimate-table-readers-mem",
    "background-errors",
];

/// One of [the statistics of a task's database](crate::TaskState::statistics), since it was opened.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Statistic {
    /// A count that only grows.
    Total(u64),
    /// Lookups in a cache.
    Hits {
        /// The number of hits.
        hits: u64,
        /// The number of misses.
        misses: u64,
    },
    /// A duration.
    Milliseconds(f64),
}

/// The reads of a store since its database was opened.
#[derive(Clone, Copy, Debug, Default)]
pub struct ReadCounts {
    /// The lookups and seeks that reached RocksDB.
    pub reads: u64,
    /// Those that read at least one block from a file.
    pub misses: u64,
    /// The size of those blocks in the files.
    pub miss_bytes: u64,
    /// How long the stream thread has waited for reads that took longer than the page cache needs.
    pub wait_ns: u64,
}
