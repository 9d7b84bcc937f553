//! The most commonly used items, for `use streams_dsl::prelude::*`.
//!
//! It contains only types and time units, and no modules, so it cannot shadow a crate such as `serde` or `metrics`.
//! Your own type takes precedence over one here with the same name.
//!
//! ```
//! use serde::{Deserialize, Serialize};
//! use streams_dsl::prelude::*;
//!
//! #[derive(Clone, Serialize, Deserialize)]
//! struct Usage { bytes: u64 }
//! impl DefaultSerde for Usage { type Serde = Json<Self>; }
//!
//! let builder = StreamsBuilder::new();
//! builder.stream::<String, Usage>("usage").filter(|_tenant, usage| usage.bytes > 0).to("billable");
//! # builder.build()?;
//! # Ok::<(), TopologyError>(())
//! ```

pub use std::time::Duration;

pub use crate::serdes::{DefaultSerde, Json, Serde, SerdeError, SessionWindowed, TimeWindowed};
pub use crate::{
    AutoOffsetReset, CogroupedKStream, Direction, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, KeyValueStore,
    NewRecord, Optimization, Partitions, Processor, ProcessorContext, PunctuationType, PunctuatorId, Record,
    RecordContext, RecordMeta, RecordTimes, SessionStore, SessionWindowedKStream, Stores, TableJoined, TaskId,
    TimeWindowedCogroupedKStream, Timestamps, TopologyBuilder, TopologyConfig, TtlStore, ValueAndTimestamp,
    ValueTransformer, ValueTransformerContext, VersionedStore, WindowStore,
};
pub use crate::{
    BoxError, Branched, Connect, Consumed, DAY, EmitStrategy, GlobalKTable, Grouped, HOUR, Headers, JoinWindows,
    Joined, KGroupedStream, KGroupedTable, KStream, KTable, MILLISECOND, MINUTE, Materialized, Produced, Repartitioned,
    SECOND, SessionWindows, SlidingWindows, StateStore, StreamJoined, StreamsBuilder, StreamsConfig, Suppressed,
    TimeWindowedKStream, TimeWindows, Topology, TopologyError, UnlimitedWindows, Window, Windowed,
};
pub use crate::{QueryRangeByFormat as _, RangeByFormat as _};
// Beyond Java.
pub use crate::queries::{
    QueryDecision, QueryError, ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyVersionedStore, ReadOnlyWindowStore,
};
pub use crate::{AsOf, Attempt, Calendar, CalendarWindows, DuplicatesWithin, EventId, FailedRecord, Retries, Revision};
pub use crate::{AsyncCalls, Lookups, PauseInput, ProcessingOrder, SideOutput, Timer, Zone, Zoned, ZonedWindows};
#[cfg(feature = "kafka")]
pub use crate::{AsyncMapper, KafkaStreams, State};
pub use crate::{DriverOptions, TestInput, TestOutput, TestRecord, TopologyTestDriver};
pub use crate::{LoopOutput, LoopTransaction, TransactionalLoop};
