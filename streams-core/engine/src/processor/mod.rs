//! The Processor API: typed nodes, their children, and the context in which they process records.

mod answers;
mod api;
mod bad_records;
pub(crate) mod context;
mod delayed;
pub(crate) mod dropped;
mod failure_log;
mod fixed_key;
mod handlers;
mod node;
pub mod operator;
mod punctuation;
mod read_ahead;
pub(crate) mod record_context;
mod rejected;
mod rows;
mod sink;
mod source;
mod too_large;
mod user;

pub use crate::dead_letters::{DEAD_LETTER_HEADERS, DeadLetter, DropReason, EVENT_ID_HEADER, ErrorStage};
pub use crate::event_id::in_generation;
pub use crate::metrics::TaskCounters;
pub use answers::Answers;
pub use api::{ForwardFailed, Processor, ProcessorContext, ProcessorNode, ProcessorSupplier, SideOutput};
pub use bad_records::{RawBytes, report_own_bad_records};
pub use context::clocks::{expiry_time_ms, keep_closed, keep_revisable};
pub use context::loans::lend;
pub use context::progress::clock_lead_ms;
pub use context::source_time::restamp_rejected_outputs;
pub use context::{EventTimer, OperatorTime, OutputTopic, TaskContext};
pub use delayed::{DUE_HEADER, DelayedSource};
pub use dropped::loss::{Counter, Loss, lose};
pub use dropped::parts::RecordParts;
pub use dropped::released::{RowBytes, forward_released, repeat_user_code};
pub use fixed_key::{FixedKey, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord};
pub use handlers::{
    Decision, DeserializationHandler, ErrorContext, ErrorHandlers, EventIdOf, HandlerResponse, LogAndContinue,
    LogAndFail, ProcessingHandler, ProductionDecision, ProductionHandler,
};
pub(crate) use node::BuiltGraph;
pub use node::{AnyNode, Children, Downstream, NodeBuilder, NodeFactory, RawRecord, SourceFactory, SourceNode};
pub(crate) use punctuation::{Callback, Punctuation, PunctuationQueue, Schedules};
pub use punctuation::{PunctuationType, PunctuatorId};
pub(crate) use read_ahead::{Lookahead, SOON_MS};
pub use read_ahead::{ReadAhead, Upcoming, is_timer, upcoming_key, without_value};
pub use record_context::{RecordContext, kept_context, stored_context};
pub use rejected::cause_of;
pub use rows::{RowReader, SourceRow};
pub use sink::{Partitions, SinkPartitioner, SinkTarget, TypedSink};
pub use source::{ExtractingSource, TryExtractor};
pub use source::{RecordTimes, Timestamps, TypedSource};
pub use too_large::TOO_LARGE;
pub use too_large::{Bound, TooLarge};
pub(crate) use user::GuardedSerde;
pub use user::ask_handler;
