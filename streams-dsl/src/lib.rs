//! The DSL of Kafka Streams for Rust. A service usually depends on `streams-app`, which re-exports this crate.
//!
//! An application builds a [`Topology`] with a [`StreamsBuilder`], tests it on a [`TopologyTestDriver`], and runs it
//! with `KafkaStreams` (feature `kafka`):
//!
//! ```
//! use serde::{Deserialize, Serialize};
//! use streams_dsl::prelude::*;
//!
//! #[derive(Clone, Serialize, Deserialize)]
//! struct Usage { project: String, bytes: u64 }
//! impl DefaultSerde for Usage { type Serde = Json<Self>; }
//!
//! #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
//! struct Bill { bytes: u64 }
//! impl DefaultSerde for Bill { type Serde = Json<Self>; }
//! impl Bill {
//!     fn add(self, usage: &Usage) -> Bill { Bill { bytes: self.bytes + usage.bytes } }
//! }
//!
//! let builder = StreamsBuilder::new();
//! builder
//!     .stream::<String, Usage>("usage")
//!     .filter(|_tenant, usage| usage.bytes > 0)
//!     .select_key(|_tenant, usage| usage.project.clone())
//!     .group_by_key()
//!     .windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE))
//!     .aggregate(Bill::default, |_project, usage, bill| bill.add(usage), "hourly-bill")
//!     .to_stream()
//!     .to("invoices");
//! let topology = builder.build()?;
//!
//! let config = StreamsConfig::new("billing", "localhost:9092");
//!
//! // Without a broker. Times are event time, milliseconds since the Unix epoch.
//! let mut driver = TopologyTestDriver::new(&topology, DriverOptions::of(&config))?;
//! let usage = TestInput::<String, Usage>::of("usage");
//! usage.pipe(&mut driver, "tenant-1", Usage { project: "web".into(), bytes: 7 }, 1_000)?;
//! usage.pipe(&mut driver, "tenant-1", Usage { project: "web".into(), bytes: 5 }, 2_000)?;
//! let invoices = TestOutput::<Windowed<String>, Option<Bill>>::of("invoices");
//! assert_eq!(invoices.read_values_to_list(&mut driver)?, [Some(Bill { bytes: 7 }), Some(Bill { bytes: 12 })]);
//! # Ok::<(), BoxError>(())
//! ```
//!
//! To run it on a broker, replace the test driver with `KafkaStreams::new(topology, config)?.start()?`.
//!
//! # Where to look
//!
//! - **Write**: [`StreamsBuilder`] reads topics as [`KStream`], [`KTable`] and [`GlobalKTable`].
//!   [`KStream::group_by_key`] returns a [`KGroupedStream`], which [`TimeWindows`] turns into a
//!   [`TimeWindowedKStream`]. [`Consumed`], [`Produced`], [`Grouped`], [`Joined`] and [`Materialized`] hold options;
//!   the methods that take them end in `_with`. For custom operators, implement [`Processor`] or [`FixedKeyProcessor`]
//!   and create state with [`Stores`]. [`TransactionalLoop`] runs a single closure between topics.
//! - **Serialize**: derive or implement [`DefaultSerde`](trait@DefaultSerde) for a type, or pass one of the [`serdes`]. Nulls are `Option`.
//! - **Test**: [`TopologyTestDriver`], [`TestInput`], [`TestOutput`], or the shorter [`testing`] helpers. To test on a
//!   real broker, use the `streams-testkit` crate.
//! - **Change**: [`lock`] compares a topology with the one that ran before; [`Topology::to_mermaid`] draws it.
//! - **Run**: `KafkaStreams` (feature `kafka`) with a [`StreamsConfig`]; state in RocksDB with the feature `rocksdb`.
//! - **Errors**: each [`Error`] variant is named for the action it requires; [`ErrorHandlers`] handle failed records.
//! - **Monitor**: [`streams_metrics`] lists the metrics. The application installs a recorder for the `metrics` crate.
//!
//! # Features
//!
//! `kafka` (librdkafka: `KafkaStreams`) and `rocksdb` (state on disk) are on by default and compile C++. With
//! `default-features = false`, the DSL and the test driver need no C++.
//!
//! # Dropped records
//!
//! An operator drops a record that it cannot use, such as a late one or one with a null key. The record is counted, and
//! written to the dead-letter topic, or else to `<application.id>-dropped-records`. A late record that a `late` stream
//! receives is only counted.
//!
//! # Conventions
//!
//! Closures receive the key and then the value, both by reference. Times are `Duration`s, or milliseconds since the
//! Unix epoch in names that end in `_ms`. Types, topics and settings use Kafka Streams' names, and each page lists its
//! Java counterpart.
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod builder;
mod config;
mod debug;
mod graph;
mod grouped;
#[cfg(doctest)]
mod guide;
pub mod internal;
mod kstream;
mod ktable;
pub mod lock;
mod names;
mod node;
pub mod prelude;
pub mod serdes;
mod step;
mod stores;
pub mod testing;
mod topology_builder;
mod transactional_loop;
mod windows;

pub use builder::StreamsBuilder;
pub use config::{
    Connect, Consumed, Grouped, Joined, Materialized, Produced, Repartitioned, Retries, StreamJoined, Suppressed,
    TableJoined,
};
pub use grouped::{
    CogroupWindows, CogroupedKStream, CountWindowedKStream, EmitStrategy, KGroupedStream, KGroupedTable, Revised,
    Revision, SessionWindowedCogroupedKStream, SessionWindowedKStream, SpreadKGroupedStream,
    TimeWindowedCogroupedKStream, TimeWindowedKStream, Top, TopSerde, WindowValues, WindowsOf,
};
pub use kstream::{AsOf, Branched, BranchedKStream, DuplicatesWithin, KStream, NewRecord, RecordMeta, TableKey};
pub use ktable::{GlobalKTable, KTable, ValueTransformer, ValueTransformerContext};
pub use step::Step;
pub use stores::{StateStore, Stores};
pub use topology_builder::TopologyBuilder;
pub use transactional_loop::{LoopBuilder, LoopOutput, LoopTransaction, TransactionalLoop};
pub use windows::{
    Calendar, CalendarWindows, DAY, HOUR, JoinWindows, MILLISECOND, MINUTE, SECOND, SessionWindows, SlidingWindows,
    TimeWindows, UnknownZone, UnlimitedWindows, Zone, Zoned, ZonedSerde, ZonedWindows,
};

pub use streams_core::TopicPartition;
pub use streams_core::calls::{AsyncCalls, Attempt, CallTimedOut, Lookups, PauseInput};
pub use streams_core::config::{GroupProtocol, OAuthBearerToken, OnError, ProcessingGuarantee, StreamsConfig};
pub use streams_core::config::{ProcessingOrder, Properties};
pub use streams_core::dead_letters::{DropDetails, FailedRecord};
/// Writes the rows of stores in the newest version of their values.
#[cfg(feature = "kafka")]
pub use streams_core::kafka::migrate;
#[cfg(feature = "kafka")]
pub use streams_core::kafka::{
    AsyncMapper, KafkaStreams, LagInfo, MemoryPressure, Reprocess, ReprocessPreview, ReprocessWarning, RunReport,
    RunUntil, StandbyUpdateListener, State, StateListener, StateRestoreListener, StorePosition,
    StreamThreadExceptionResponse, SuspendReason, ThreadMetadata, UncaughtExceptionHandler, on_memory_pressure,
};
pub use streams_core::metrics::Problem;
pub use streams_core::murmur2::partition_for_key;
pub use streams_core::processor::{
    DeadLetter, Decision, DeserializationHandler, DropReason, ErrorContext, ErrorHandlers, ErrorStage, HandlerResponse,
    LogAndContinue, LogAndFail, ProcessingHandler, ProductionDecision, ProductionHandler,
};
pub use streams_core::processor::{
    FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, Partitions, Processor, ProcessorContext, ProcessorSupplier,
    PunctuationType, PunctuatorId, ReadAhead, RecordContext, RecordTimes, SideOutput, TaskContext, Timestamps,
    Upcoming,
};
pub use streams_core::serde::{DefaultSerde, Json, Serde, SerdeError, SharedSerde};
pub use streams_core::stores::{
    Direction, KeyValueStore, LruStore, ManagedStore, QueryRangeByFormat, RangeByFormat, SessionStore, StoreBuilder,
    Timer, TimerStore, TtlStore, ValueAndTimestamp, VersionPut, VersionedStore, VersionedValue, WindowStore,
};
/// Tests a topology without a broker, as a test of an application does:
///
/// ```
/// use streams_dsl::prelude::*;
///
/// let builder = StreamsBuilder::new();
/// let clicks = builder.stream::<String, i64>("clicks").group_by_key();
/// clicks.reduce(|_user, new, sum| sum + new, "sums").to_stream().to("sums");
///
/// let mut driver = TopologyTestDriver::new(&builder.build()?, DriverOptions::default())?;
/// let (clicks, sums) = (TestInput::<String, i64>::of("clicks"), TestOutput::<String, i64>::of("sums"));
/// clicks.pipe(&mut driver, "ann", 2, 1_000)?; // event time, milliseconds since the Unix epoch
/// clicks.pipe(&mut driver, "bob", 1, 2_000)?;
/// clicks.pipe(&mut driver, "ann", 3, 3_000)?;
///
/// assert_eq!(sums.read_key_value(&mut driver)?, Some(("ann".to_owned(), 2)));
/// assert_eq!(sums.read_key_values_to_map(&mut driver)?, [("ann".to_owned(), 5), ("bob".to_owned(), 1)].into());
/// assert!(sums.is_empty(&driver));
/// assert_eq!(driver.key_value::<String, i64>("sums", &"ann".to_owned())?.map(|row| row.value), Some(5));
///
/// driver.advance_wall_clock_time(10 * SECOND)?; // runs punctuations by wall-clock time that are due
/// # Ok::<(), BoxError>(())
/// ```
pub use streams_core::test_driver::TopologyTestDriver;
pub use streams_core::test_driver::{DriverOptions, TestInput, TestOutput, TestRecord};
pub use streams_core::topology::{AutoOffsetReset, Topology, TopologyError};
pub use streams_core::topology::{DslStore, DslStoreFormat, Optimization, TopologyConfig};
pub use streams_core::{BoxError, Error, EventId, Header, Headers, ProcessResult, Record, TaskId, Window, Windowed};
/// Implements [`DefaultSerde`](trait@DefaultSerde) with [`Json`], or with the serde in `#[default_serde(TYPE)]`.
///
/// ```
/// use serde::{Deserialize, Serialize};
/// use streams_dsl::{DefaultSerde, Json};
///
/// #[derive(Serialize, Deserialize, DefaultSerde)]
/// struct Usage { bytes: u64 }
///
/// #[derive(Serialize, Deserialize, DefaultSerde)]
/// #[default_serde(Json<Self>)]
/// enum Change<T> { Set(T), Clear }
///
/// let change = Change::<Usage>::shared().deserialize("usage", Some(br#"{"Set": {"bytes": 7}}"#))?;
/// assert!(matches!(change, Change::Set(Usage { bytes: 7 })));
/// # Ok::<(), streams_dsl::SerdeError>(())
/// ```
pub use streams_derive::DefaultSerde;

/// Parsed dead-letter records. [`StreamsBuilder::dead_letters`](crate::StreamsBuilder::dead_letters) returns them as a stream.
pub mod dead_letters {
    pub use streams_core::dead_letters::{DropDetails, FailedRecord, LetterFilter, RedriveDecision, RedriveObstacle};
}

/// Interactive queries: the read-only stores that `KafkaStreams::store` and `TopologyTestDriver::store` return.
pub mod queries {
    pub use streams_core::query::{
        Answer, AnswerSource, HostInfo, KeyQueryMetadata, KeyValueKind, Position, QueryDecision, QueryError, QueryRows,
        ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyStore, ReadOnlyVersionedStore, ReadOnlyWindowStore,
        SessionKind, StoreRole, StoreView, StreamsMetadata, VersionedKind, WindowKind,
    };
}

/// The metrics that an application publishes through the `metrics` crate, and the counts that the test driver returns.
// Not called `metrics`, because `use streams_dsl::*` would then hide that crate.
pub mod streams_metrics {
    pub use streams_core::metrics::{ProblemCount, RecordingLevel, describe};
}

/// Sends dead-letter records back to their source topics.
#[cfg(feature = "kafka")]
pub mod redrive {
    pub use streams_core::kafka::redrive::{Redrive, RedriveError, RedriveOutcome, RedriveReport, RedriveRisk};
}

/// Backs up an application, and restores it.
#[cfg(feature = "kafka")]
pub mod savepoint {
    pub use streams_core::kafka::savepoint::{
        Keep, OutputOffset, Progress, Restore, RestoreReport, Risk, RiskKind, Save, SavepointError, SavepointInfo,
        SavepointKind, SavepointStorage, Savepoints,
    };
}

/// Switches an application's group to a new topology and keeps its offsets.
#[cfg(feature = "kafka")]
pub mod upgrade {
    pub use streams_core::kafka::upgrade::{
        Disagreement, Event, Fate, Outcome, Preview, TopicAction, Upgrade, UpgradeBlocker, UpgradeError,
    };
}
