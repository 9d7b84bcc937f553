// @generated from the rustdoc JSON of commit 3f79804 (docs/compatibility.md). Do not edit.
use crate::{Implementor, is};
use axum::{Router};
use metrics::{Recorder};
use openssl::ssl::{SslConnector};
use opentelemetry::trace::{Tracer as TraceTracer, TracerProvider};
use serde::{Deserialize, Serialize};
use serde::de::{DeserializeOwned};
use serde_json::{Error as SerdeJsonError, Value};
use std::any::{Any};
use std::borrow::{Cow};
use std::cell::{Cell};
use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::error::{Error};
use std::fmt::{Debug, Display};
use std::hash::{Hash};
use std::io::{Error as IoError};
use std::iter::{FusedIterator};
use std::net::{SocketAddr};
use std::ops::{Bound, Deref, DerefMut, RangeBounds, RangeInclusive};
use std::path::{Path, PathBuf};
use std::pin::{Pin};
use std::rc::{Rc};
use std::slice::{Iter};
use std::str::{FromStr};
use std::sync::{Arc};
use std::task::{Waker};
use std::time::{Duration};
use streams_core::{BoxError, Change as CoreChange, DefaultSerde, Error as CoreError, EventId, EventIdText, FailurePlace,
    Header, Headers, ProcessResult, Record, Serde, SerdeError, SharedSerde, TaskId, TopicPartition, Window, Windowed};
use streams_core::calls::{Answers, AsyncCalls, Attempt, Call, CallRunner, CallTimedOut, Lookups, PauseInput};
use streams_core::codec::{BufferedValue, ChangeBytes, CodecError, CommitMetadata, Instruction, JoinSide, ListEncoding,
    Position, RecordContext as CodecRecordContext, SUPPRESS_VERSION_HEADER, SUPPRESS_VERSION_VALUE, Subscription,
    SubscriptionResponse, TimestampedSideKey, combined_key, combined_key_prefix, decode_change, decode_headers,
    decode_headers_session, decode_headers_value, decode_list, decode_side_value, decode_timestamped, encode_change,
    encode_headers, encode_headers_session, encode_headers_value, encode_list, encode_side_value, encode_timestamped,
    split_combined_key};
use streams_core::config::{ClientIds, ConfigError, ConfigProblem, ConfigWarning, GroupProtocol, OAuthBearerToken,
    OAuthBearerTokenCallback, OffsetReset, OnError, ProcessingGuarantee, StreamsConfig, env_properties,
    render_documentation};
use streams_core::config::table::{Class, Key, TABLE, Type, find};
use streams_core::dead_letters::{FailedRecord, LetterFate, LetterFilter, LetterSorter, REDRIVEN_HEADER, Redriven};
use streams_core::fetch::{FetchError, FetchErrorKind, Fetched, FetchedRecord, HeaderIter, MAX_BATCH_BYTES,
    PartitionBatch, PartitionId};
use streams_core::inspect::{Audit, AuditReport, Card, CardOutput, CardStore, Effect, Explainer, GroupReport, Holder,
    IdCount, IdField, InputRecord, LagReport, Ledger, LogEnds, MemberReport, MovedOffset, OwnTopics, PartitionLag,
    Permission, RecordState, ResetPlan, Resource, TransactionReport, in_task_order};
use streams_core::inspect::doctor::{BrokerFacts, Facts, Finding, ReaderFacts, Role, Sample, Severity, TopicFacts};
use streams_core::java_hash::{JavaHash, JavaHashSet};
use streams_core::membership::{CopartitionGroup, GivenTasks, GroupTopology, LostReason, MemberEpoch, MembershipCommand,
    MembershipError, MembershipEvent, Status, StatusCode, Subtopology, TaskGate, TopicInfo, overtaken_by_loss};
use streams_core::membership::classic::{Candidate, ClassicConfig, ClassicMember, ClassicStep, Coordination, PROTOCOL,
    Share, SubtopologyLayout, TaskLayout, TopicsReport, assign, claims_count, fingerprint};
use streams_core::membership::codec::{Request, decode_response, encode_request};
use streams_core::membership::codec::api_versions::{ApiVersion, ApiVersionsRequest, ApiVersionsResponse, Feature,
    STREAMS_FEATURE};
use streams_core::membership::codec::classic::{ClassicHeartbeatRequest, CodeResponse, HEARTBEAT_VERSION, JOIN_VERSIONS,
    JoinGroupRequest, JoinGroupResponse, JoinedMember, LEAVE_VERSIONS, LeaveGroupRequest, MemberAssignment,
    PROTOCOL_TYPE, SYNC_VERSION, SyncGroupRequest, SyncGroupResponse};
use streams_core::membership::codec::consumer_heartbeat::{ConsumerHeartbeatRequest, ConsumerHeartbeatResponse,
    HIGHEST_VERSION, IdPartitions, TopicId};
use streams_core::membership::codec::consumer_protocol::{AssignedData, Assignment, MemberData, Subscription as
    ConsumerProtocolSubscription};
use streams_core::membership::codec::coordinator::{Coordinator, FindCoordinatorRequest,
    FindTransactionCoordinatorRequest, VERSIONS};
use streams_core::membership::codec::delete_groups::{DeleteGroupsRequest, DeletedGroup, VERSION};
use streams_core::membership::codec::describe::{DescribeRequest, DescribedGroup, DescribedMember, DescribedSubtopology,
    DescribedTopology, HIGHEST_VERSION as DESCRIBE_HIGHEST_VERSION};
use streams_core::membership::codec::describe_classic::{ClassicGroup, ClassicMember as DescribeClassicClassicMember,
    DescribeClassicRequest, VERSION as DESCRIBE_CLASSIC_VERSION};
use streams_core::membership::codec::describe_consumer::{ConsumerGroupState, ConsumerMember, DescribeConsumerRequest,
    VERSION as DESCRIBE_CONSUMER_VERSION};
use streams_core::membership::codec::fetch::{BatchHead, BatchKind, FetchRequest, FetchedLog, VERSION as FETCH_VERSION,
    batch_heads as fetch_batch_heads};
use streams_core::membership::codec::heartbeat::{HIGHEST_VERSION as HEARTBEAT_HIGHEST_VERSION, HeartbeatRequest,
    HeartbeatResponse, JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH};
use streams_core::membership::codec::metadata::{Broker, Metadata, MetadataRequest, NOT_ASKED, Named, PartitionMetadata,
    TopicMetadata, VERSION as METADATA_VERSION};
use streams_core::membership::codec::offset_commit::{CLASSIC_VERSION, CommitPartition, CommitTopic, CommittedPartition,
    CommittedTopic, OffsetCommitRequest, VERSION as OFFSET_COMMIT_VERSION};
use streams_core::membership::codec::offset_fetch::{FetchTopic, FetchedGroup, FetchedPartition, FetchedTopic,
    OffsetFetchRequest, VERSION as OFFSET_FETCH_VERSION};
use streams_core::membership::codec::sasl::{AUTHENTICATE_VERSION, HANDSHAKE_VERSION, SaslAuthenticateRequest,
    SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse};
use streams_core::membership::codec::structs::{Endpoint, EndpointPartitions, KeyValue, TaskIds, TaskLists, TaskOffset,
    TopicOf, TopicPartitions, WireCopartitionGroup, WireStatus, WireSubtopology, WireTopicInfo, WireTopology};
use streams_core::membership::codec::transactions::{ActiveProducer, DescribeProducersRequest,
    DescribeTransactionsRequest, DescribedTransaction, ListTransactionsRequest, ListTransactionsResponse,
    ListedTransaction, MARKERS_VERSION, MarkerResult, PROBE_VERSION, PartitionProducers, VERSION as
    TRANSACTIONS_VERSION, WriteProbeRequest, WriteTxnMarkersRequest};
use streams_core::membership::codec::wire::{Reader, Wire, WireError, Writer};
use streams_core::membership::consumer::{ConsumerGroup};
use streams_core::membership::member::{Answer, Member, MemberConfig, Step};
use streams_core::membership::topology_diff::{differences};
use streams_core::membership::topology_wire::{TopologyError as TopologyWireTopologyError};
use streams_core::metrics::{ACTIVE_BUFFER_COUNT, ACTIVE_PROCESS_RATIO, ACTIVE_RESTORING_TASKS, ALIVE_STREAM_THREADS,
    ALL_LATENCY, ALL_TOTAL, BACKGROUND_ERRORS, BLOCKED_TIME_TOTAL, BLOCK_CACHE_CAPACITY, BLOCK_CACHE_DATA_HIT_RATIO,
    BLOCK_CACHE_FILTER_HIT_RATIO, BLOCK_CACHE_INDEX_HIT_RATIO, BLOCK_CACHE_PINNED_USAGE, BLOCK_CACHE_USAGE,
    BUFFERPOOL_WAIT_TIME_TOTAL, BUFFER_USED_BYTES, BYTES_CONSUMED_TOTAL, BYTES_PRODUCED_TOTAL,
    BYTES_READ_COMPACTION_TOTAL, BYTES_READ_TOTAL, BYTES_WRITTEN_COMPACTION_TOTAL, BYTES_WRITTEN_TOTAL,
    CACHE_SIZE_BYTES_TOTAL, CALLS_TOTAL, CHANGELOG_RECORDS_TOTAL, CLIENT_STATE, COMMIT_LATENCY, COMMIT_RATIO,
    COMMIT_TOTAL, COMPACTION_PENDING, COMPACTION_TIME_AVG, COMPACTION_TIME_MAX, CONNECTION_ATTEMPTS_TOTAL,
    CUR_SIZE_ACTIVE_MEM_TABLE, CUR_SIZE_ALL_MEM_TABLES, DEAD_LETTERS_TOTAL, DROPPED_RECORDS_TOTAL,
    ENFORCED_PROCESSING_TOTAL, ESTIMATE_NUM_KEYS, ESTIMATE_PENDING_COMPACTION_BYTES, ESTIMATE_TABLE_READERS_MEM,
    FAILED_CALLS_TOTAL, FAILED_REBALANCE_TOTAL, FAILED_STREAM_THREADS, FETCH_LATENCY, FETCH_TOTAL, FINAL_EMIT_LATENCY,
    FINAL_EMIT_TOTAL, FLUSH_LATENCY, FLUSH_TOTAL, GET_LATENCY, GET_TOTAL, Group, HANGING_TRANSACTIONS, HIT_RATIO,
    INCOMING_BYTE_TOTAL, ITERATOR_DURATION, Kind, LAST_POLL_SECONDS_AGO, LAST_REBALANCE_SECONDS_AGO,
    LAST_STABLE_OFFSET_LAG, LIVE_SST_FILES_SIZE, LOOKUP_HITS_TOTAL, MEMORY_BYTES, MEMORY_LIMIT_BYTES,
    MEMTABLE_BYTES_FLUSHED_TOTAL, MEMTABLE_FLUSH_TIME_AVG, MEMTABLE_FLUSH_TIME_MAX, MEMTABLE_HIT_RATIO,
    MEM_TABLE_FLUSH_PENDING, METRICS, Metric, NETWORK_ERRORS_TOTAL, NODE_PROCESS_TOTAL, NUMBER_FILE_ERRORS_TOTAL,
    NUM_DELETES_ACTIVE_MEM_TABLE, NUM_DELETES_IMM_MEM_TABLES, NUM_ENTRIES_ACTIVE_MEM_TABLE, NUM_ENTRIES_IMM_MEM_TABLES,
    NUM_IMMUTABLE_MEM_TABLE, NUM_KEYS, NUM_LIVE_VERSIONS, NUM_OPEN_ITERATORS, NUM_RUNNING_COMPACTIONS,
    NUM_RUNNING_FLUSHES, OUTDATED_RECORDS_TOTAL, OUTGOING_BYTE_TOTAL, Origin, PAUSED_CALLS_TOTAL, POLL_LATENCY,
    POLL_RATIO, POLL_RECORDS, POLL_TOTAL, PREFIX_SCAN_LATENCY, PREFIX_SCAN_TOTAL, PROCESS_LATENCY, PROCESS_RATIO,
    PROCESS_RECORDS, PROCESS_TOTAL, PRODUCER_REPLACED_TOTAL, PUNCTUATE_LATENCY, PUNCTUATE_RATIO, PUNCTUATE_TOTAL,
    PUT_LATENCY, PUT_TOTAL, RANGE_LATENCY, RANGE_TOTAL, REBALANCE_TOTAL, RECORDS_CONSUMED_TOTAL, RECORDS_LAG,
    RECORDS_LAG_MAX, RECORDS_PRODUCED_TOTAL, RECORD_E2E_LATENCY, RECORD_ERRORS_TOTAL, RECORD_LATENESS,
    REFUSED_RECORDS_TOTAL, REQUEST_LATENCY, REQUEST_RETRIES_TOTAL, REQUEST_TIMEOUTS_TOTAL, REQUEST_TOTAL,
    RESTORE_RECORDS_TOTAL, RESTORE_REMAINING_RECORDS_TOTAL, RESTORE_REMAINING_SECONDS, RESTORE_TOTAL,
    RETRIED_RECORDS_TOTAL, RecordFailure, RecordingLevel, SIZE_ALL_MEM_TABLES, SNAPSHOT_AGE_SECONDS,
    SNAPSHOT_BYTES_TOTAL, SNAPSHOT_FAILURES_TOTAL, STANDBYS_PROMOTED_TOTAL, STANDBY_LAG, STANDBY_UPDATING_TASKS,
    STARTUP_LATENCY, STATES_OPENED_TOTAL, STATE_SET_ASIDE_TOTAL, STORE_RESTORE_LATENCY, STREAM_TIME_LAG_TOTAL,
    SUPPRESSION_BUFFER_COUNT, SUPPRESSION_BUFFER_SIZE, SUPPRESSION_EMIT_TOTAL, Samples, TASK_CLOSED_TOTAL,
    TASK_CREATED_TOTAL, TASK_PROCESS_LATENCY, TASK_PROCESS_TOTAL, TASK_PUNCTUATE_LATENCY, TASK_PUNCTUATE_TOTAL,
    THREAD_START_TIME, THREAD_STATE, THROTTLE_TIME_MAX, TOPIC_RECORDS_PRODUCED_TOTAL, TOTAL_SST_FILES_SIZE,
    TRANSACTION_ABORT_TOTAL, TRANSACTION_BYTES, TRANSACTION_LATENCY, TRANSACTION_OPEN_AGE, TRANSACTION_PARTITIONS,
    TRANSACTION_RECORDS, TRANSACTION_STEP_LATENCY, TRANSACTION_TIMEOUT_TOTAL, UNCOMMITTED_BYTES,
    UNDER_MIN_ISR_PARTITIONS, UNDER_REPLICATED_PARTITIONS, UNPARTITIONED_RECORDS_TOTAL, UPDATE_TOTAL, Unit,
    WAITING_THREADS, WRITE_STALL_DURATION_TOTAL, describe, render_documentation as metrics_render_documentation};
use streams_core::metrics::meters::{Direction as MetersDirection, NodeMeter, OpenIterator, Recording, StoreMeter,
    StoreOp, TaskMeters, TopicMeter};
use streams_core::murmur2::{murmur2, partition_for_key};
use streams_core::murmur3::{hash128};
use streams_core::operations::{Change as OperationsChange, Changed, Operations, OperationsStatus};
use streams_core::outbox::{ANY_PARTITION, OutRecord, Outbox, OutboxMark, RecordTooLarge};
use streams_core::processor::{AnyNode, Children, DEAD_LETTER_HEADERS, DUE_HEADER, DeadLetter, Decision, DelayedSource,
    DeserializationHandler, Downstream, DropReason, EVENT_ID_HEADER, ErrorContext, ErrorHandlers, ErrorStage, EventIdOf,
    FixedKey, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, ForwardFailed, HandlerResponse, LogAndContinue,
    LogAndFail, NodeBuilder, NodeFactory, OperatorTime, OutputTopic, Partitions, ProcessingHandler, Processor,
    ProcessorContext, ProcessorNode, ProcessorSupplier, ProductionDecision, ProductionHandler, PunctuationType,
    PunctuatorId, RawBytes, RawRecord, RecordContext, RecordTimes, RowReader, SinkPartitioner, SinkTarget,
    SourceFactory, SourceNode, SourceRow, TaskContext, TaskCounters, Timestamps, TypedSink, TypedSource, catch_user};
use streams_core::query::{Answer as QueryAnswer, AnswerSource, AssignedTasks, CopyAge, Freshness, GroupContact,
    HostInfo, HostMap, Isolation as QueryIsolation, KeyQueryMetadata, KeyValueKind, LocalStores, QueryBoard,
    QueryDecision, QueryError, QueryRow, QueryRows, ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyStore,
    ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes, ServedTask, SessionKind, StoreAnswer, StoreInfo,
    StoreRequest, StoreRole, StoreSerdes, StoreView as QueryStoreView, StreamsMetadata, Surroundings, VersionedKind,
    WindowKind, first_and_last_ms};
use streams_core::reshard::{Counts, Facts as ReshardFacts, Input, Move, Moved, Obstacle, Plan, Rows};
use streams_core::restore::{BufferedRows, EndedRestore, LogNow, LogQuestion, LogsNow, Replayed, RestoreEvent,
    RestoreListeners, SideBySide, SourceRows, StandbyEvent, StandbyUpdateListener, Standstill, StandstillNews,
    StateRestoreListener, StorePosition, apply, begin, finish, keep, replay_all, tell_restore_event, tell_standby_event,
    tell_suspended};
use streams_core::runtime::{AbortReason, Assignment as RuntimeAssignment, CallFailure, ChangelogRestore, CommitSample,
    CommittedOffset as RuntimeCommittedOffset, Controls, CoreParts, CoreStatus, CoreTotals, Effect as RuntimeEffect,
    EndingInputs, FailureClass, FailureLog, GlobalCore, GlobalState, GroupIdentity as RuntimeGroupIdentity,
    HangingTransaction, KeptStores, Outcome, Reaction as RuntimeReaction, Reports as RuntimeReports, ResetTo as
    RuntimeResetTo, RestoreFailure, RestoreJob, RestoreProgress, Restored, RuntimeSettings, StartAt, StateOpener,
    StreamThreadCore, StreamThreadExceptionResponse, SuspendReason, SuspendedStandby, TaskPhase, TaskStatus,
    Undelivered, class_of_offset_commit, offsets_left};
use streams_core::serde::{Boolean, Bytes, ChangeSerde, Double, Float, Format, Integer, Json, List, Long, OptionSerde,
    Part, PartOfKey, PartOfValue, Parts, PartsList, SessionWindowed, Short, TimeWindowed, Utf8, UuidText, Void,
    short_type_name};
use streams_core::snapshots::{LoadedSnapshot, SavedSnapshot, SnapshotOwner, SnapshotStore, SnapshotWanted, TaskSnapshot,
    Transfer};
use streams_core::stores::{CacheBudget, Changelog, CloseTimes, DIES_AT_HEADER, FlushListener, GlobalStore, GlobalStores,
    InWindows, JoinRows, JoinWindowOptions, JoinWindowStore, KeyValueLayout, KeyValueStore, Layout, LivingRows,
    LruStore, ManagedStore, PendingWindows, Released, Rows as StoresRows, SessionLayout as StoresSessionLayout,
    SessionStore, StoreBuilder, StoreFactory, StoreFormats, StoreOptions, StoredWindow, SuppressBuffer, TableStore,
    TaskStores, TtlStore, TypedStore, Unmatched, UnmatchedStore, Update, ValueAndTimestamp, VersionedStore,
    VersionedValue, WindowEnds, WindowLayout as StoresWindowLayout, WindowRows, WindowRule, WindowStore};
use streams_core::test_driver::{ClassicCoordinator, DriverOptions, HeldAnswer, Log, LogRecord, MemoryBroker,
    MemoryConsumer, MemoryShell, ProducerSession, TestInput, TestOutput, TestRecord, TopologyTestDriver,
    TransactionError, any_partition, batch_of, facts, log_record, start_of};
use streams_core::topics::{Topics};
use streams_core::topology::{AutoOffsetReset, ChangelogDefinition, ChangelogKind, ChangelogPlan, DslStore,
    DslStoreFormat, Fate, GlobalPlan, GlobalStoreDefinition, InternalTopic, InternalTopicDefaults, KeyPart, LockError,
    LockFinding, LockReport, LockVerdict, LockedChangelog, LockedRepartition, LockedStore, LockedTopic, NodeDefinition,
    NodeKind, Optimization, Placement, ResolvedTopics, SinkTopic, SourceTopic, StoreDefinition, SubtopologyPlan,
    TopicPattern, Topology, TopologyConfig, TopologyError, TopologyLock, TopologyPlan};
use streams_core::trace::{Operation, Span, SpanStart, TRACEPARENT, TRACESTATE, TraceContext, Tracer, Tracing};
use streams_core::upgrade::{Begin, Carry, ClusterFacts, Disagreement, GroupNow, GroupOffset, GroupType, Obstacle as
    UpgradeObstacle, Outcome as UpgradeOutcome, Pending, Plan as UpgradePlan, SavedError, SavedGroup, Step as
    UpgradeStep, TopicFate, Versions, next_step, outline, topics};
use streams_dsl::{AsOf, Branched, BranchedKStream, Calendar, CalendarWindows, CogroupWindows, CogroupedKStream, Connect,
    Consumed, CountWindowedKStream, DAY, DuplicatesWithin, EmitStrategy, GlobalKTable, Grouped, HOUR, JoinWindows,
    Joined, KGroupedStream, KGroupedTable, KStream, KTable, LoopBuilder, LoopOutput, LoopTransaction, MILLISECOND,
    MINUTE, Materialized, NewRecord, Produced, RecordMeta, Repartitioned, Retries, SECOND,
    SessionWindowedCogroupedKStream, SessionWindowedKStream, SessionWindows, SlidingWindows, SpreadKGroupedStream,
    StateStore, Step as DslStep, Stores, StreamJoined, StreamsBuilder, Suppressed, TableJoined, TableKey,
    TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, TopologyBuilder, TransactionalLoop,
    UnlimitedWindows, ValueTransformer, ValueTransformerContext, WindowsOf};
use streams_dsl::doctest::{At, InSession, Run, Sample as DoctestSample, SessionKeySerde, at, run, session, window};
use streams_dsl::lock::{CheckError, UPDATE, check, compare, write};
use streams_http::{AskError, HealthSource, PrometheusOptions, PrometheusRecorder, RemoteRows, RemoteStore,
    RunningServer, Security as HttpSecurity, ServerError, StateServer, StoresClient, topology_lock};
use streams_opentelemetry::{OpenTelemetry};
use streams_outbox::{BlockingDatabase, BlockingInbox, Breaker, BreakerSettings, BreakerState, CallError, CallSettings,
    Calls, Database, Inbox, InboxError, InboxStore, MIGRATIONS, OffsetSink, Once, Outbox as OutboxOutbox, OutboxError,
    OutboxEvent, OutboxSource, OutboxStatus, Provider, ProviderError, Seen, StuckEvent};
use streams_outbox::relay::{ClaimedEvent, MAX_RELAYS, Measures, PostgresSource, SourceSettings};
use streams_outbox::relay::choose::{Candidate as ChooseCandidate, Refusal, Retry, blamed, choose};
use streams_outbox::relay::steps::{Effect as StepsEffect, Outcome as StepsOutcome, Receipt, RelayCore, Slot};
use streams_serdes::{HasVersions, Versioned as SerdesVersioned};
use streams_serdes::debezium::{ConnectJson, Envelope, Operation as DebeziumOperation, Source, Transaction, Unread};
use streams_snapshots::{ObjectSnapshots, SnapshotError};
use streams_snapshots::object_store::{ObjectStore};
use streams_state::{BoxError as StateBoxError, ChangelogFacts, Cleanup, Cursor, DeadKeys, Direction, EpochMetadata,
    Expiring, ExpiringRows, HeldSnapshot, IdentityOrigin, IncomingState, InputDisagreement, KeyRange, KeyValueStore as
    StateKeyValueStore, KeyValueStoreExt, LayerRow, MemoryBudget, MemoryDisk, MemorySource, MemoryStore, MemoryStores,
    NEVER_MS, OVERLAY_COPIES, Overlay, PROPERTY_NAMES, PageOf, ProcessIdentity, RangeIter, RestoreReason, RestoredRow,
    STATE_FORMAT, SessionIter, SessionLayout, SessionRow, SessionStore as StateSessionStore, Sessions, StateDirectory,
    StateDirectoryConfig, StateError, StateMark, StateReader, StateSnapshot, Statistic, StopReason, StoreId, StoreKind,
    StoreMetadata, StorePage, StoreQuery, StoreRow, StoreSpec, StoreView, TaskDirectory, TaskState, Verdict, Version,
    VersionLayout, VersionPut, VersionRow, Versioned, WindowIter, WindowLayout, WindowRow, WindowStore as
    StateWindowStore, WindowStoreExt, Windowed as StateWindowed, assess, disagreeing_inputs, memory_limit,
    process_memory};
use streams_state::codec::session_key::{SUFFIX, SessionKey};
use streams_state::codec::window_key::{BUCKET, MAX_SEQUENCE, SUFFIX as WINDOW_KEY_SUFFIX, WindowKey, bucket_of};
use streams_state::overlay::{Change, CommittedStore};
use streams_testkit::{Error as TestkitError, Result as TestkitResult, SEED_VARIABLE, Seeded};
use tokio::sync::watch::{Receiver};
use tokio_postgres::{Client, Config, Error as TokioPostgresError, GenericClient, Transaction as
    TokioPostgresTransaction};
use tracing::{Span as TracingSpan};
use uuid::{Uuid};

fn f0(topic_id: Option<[u8; 16]>, log_start: i64, high_watermark: i64, cleanup: Cleanup, delete_retention_ms: i64, source_topic_committed: Option<i64>, store: StoreKind) -> ChangelogFacts { ChangelogFacts { topic_id, log_start, high_watermark, cleanup, delete_retention_ms, source_topic_committed, store } }
fn f1(a: &ChangelogFacts) -> Option<i64> { a.oldest_state_ms() }
fn f2(a: ChangelogFacts) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f3(a: &Cleanup) { match a { Cleanup::Compact => (), Cleanup::Delete => (), Cleanup::CompactDelete => () } }
fn f4(a: Cleanup) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f5(topic: String, partition: i32, in_state: i64, committed: Option<i64>) -> InputDisagreement { InputDisagreement { topic, partition, in_state, committed } }
fn f6(a: InputDisagreement) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f7(a: &RestoreReason) { match a { RestoreReason::NoPosition => (), RestoreReason::CompactedAway => (), RestoreReason::DeletionsMayBeGone => (), RestoreReason::AheadOfGroup => () } }
fn f8(a: RestoreReason) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f9(a: &StopReason) { match a { StopReason::TopicRecreated => (), StopReason::PositionBeyondEnd { position, end } => is::<(&i64, &i64)>((position, end)) } }
fn f10(a: StopReason) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f11(a: &Verdict) { match a { Verdict::Current => (), Verdict::Tail { from, to } => is::<(&i64, &i64)>((from, to)), Verdict::FullRestore { reason, from, to } => is::<(&RestoreReason, &i64, &i64)>((reason, from, to)), Verdict::KeepRowsFrom { from, to } => is::<(&i64, &i64)>((from, to)), Verdict::Stop { reason } => is::<&StopReason>(reason) } }
fn f12(a: Verdict) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f13(a: Option<&StoreMetadata>, b: &ChangelogFacts, c: i64) -> Verdict { assess(a, b, c) }
fn f14(a: &BTreeMap<(String, i32), i64>, b: &BTreeMap<(String, i32), Option<i64>>) -> Vec<InputDisagreement> { disagreeing_inputs(a, b) }
fn f15() -> MemoryBudget { MemoryBudget::detect() }
fn f16(a: &Path) -> MemoryBudget { MemoryBudget::detect_in(a) }
fn f17(a: u64) -> MemoryBudget { MemoryBudget::of(a) }
fn f18(a: MemoryBudget, b: u64) -> MemoryBudget { a.with_caches(b) }
fn f19(a: &MemoryBudget) -> u64 { a.total() }
fn f20(a: &MemoryBudget) -> u64 { a.storage() }
fn f21(a: &MemoryBudget) -> u64 { a.caches() }
fn f22(a: &MemoryBudget) -> u64 { a.overlays() }
fn f23(a: &MemoryBudget) -> u64 { a.overlay_limit() }
fn f24(a: &MemoryBudget) -> u64 { a.outbox() }
fn f25(a: &MemoryBudget) -> u64 { a.client_queues() }
fn f26(a: &MemoryBudget) -> MemorySource { a.source() }
fn f27(a: &MemoryBudget) -> [(&'static str, u64); 5] { a.parts() }
fn f28(a: MemoryBudget) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f29(a: &MemorySource) { match a { MemorySource::Given => (), MemorySource::ControlGroup => (), MemorySource::Machine => (), MemorySource::Fallback => () } }
fn f30(a: MemorySource) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f31() -> Option<u64> { memory_limit() }
fn f32() -> Option<u64> { process_memory() }
fn f33<'a>(key: &'a [u8], start_ms: i64, end_ms: i64) -> SessionKey<'a> { SessionKey { key, start_ms, end_ms } }
fn f34<'a>(a: &'a [u8]) -> Option<SessionKey<'a>> { <SessionKey<'a>>::from_changelog_key(a) }
fn f35<'a>(a: &'a [u8]) -> Option<(u64, SessionKey<'a>)> { <SessionKey<'a>>::from_local_key(a) }
fn f36<'a>(a: &SessionKey<'a>) -> Vec<u8> { a.to_changelog_key() }
fn f37<'a>(a: &SessionKey<'a>, b: u64) -> Vec<u8> { a.to_local_key(b) }
fn f38<'a>(a: SessionKey<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f39<'a>(key: &'a [u8], start_ms: i64, sequence: u32) -> WindowKey<'a> { WindowKey { key, start_ms, sequence } }
fn f40<'a>(a: &'a [u8]) -> Option<WindowKey<'a>> { <WindowKey<'a>>::from_changelog_key(a) }
fn f41<'a>(a: &'a [u8]) -> Option<(u64, WindowKey<'a>)> { <WindowKey<'a>>::from_local_key(a) }
fn f42<'a>(a: &WindowKey<'a>) -> Vec<u8> { a.to_changelog_key() }
fn f43<'a>(a: &WindowKey<'a>, b: u64) -> Vec<u8> { a.to_local_key(b) }
fn f44<'a>(a: WindowKey<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f45(a: i64, b: i64) -> u64 { bucket_of(a, b) }
fn f46(a: &StateDirectory) -> Result<Vec<TaskDirectory>, StateError> { a.task_directories() }
fn f47(a: &Arc<StateDirectory>, b: i64, c: i64) -> Result<Vec<PathBuf>, StateError> { a.clean_up(b, c) }
fn f48(a: &Arc<StateDirectory>, b: &str) -> Result<(), StateError> { a.remove_task(b) }
fn f49(a: &StateDirectory, b: &str) -> Result<PathBuf, StateError> { a.place_for_copy(b) }
fn f50(a: &Arc<StateDirectory>, b: &str) -> Result<Option<IncomingState>, StateError> { a.incoming(b) }
fn f51(a: StateDirectoryConfig) -> Result<Arc<StateDirectory>, StateError> { StateDirectory::open(a) }
fn f52(a: &StateDirectoryConfig) -> bool { StateDirectory::exists(a) }
fn f53<'s>(a: &'s StateDirectory) -> &'s Path { a.folder() }
fn f54<'s>(a: &'s StateDirectory) -> &'s MemoryBudget { a.memory() }
fn f55(a: &StateDirectory) -> Vec<(&'static str, u64)> { a.memory_in_use() }
fn f56<'s>(a: &'s StateDirectory) -> &'s [String] { a.warnings() }
fn f57<'s>(a: &'s StateDirectory) -> &'s ProcessIdentity { a.identity() }
fn f58(a: &StateDirectory, b: usize) -> Result<String, StateError> { a.member_id(b) }
fn f59(a: &StateDirectory, b: usize) -> Result<(String, Option<String>), StateError> { a.renew_member_id(b) }
fn f60() -> String { StateDirectory::fresh_member_id() }
fn f61(a: &StateDirectory, b: usize) -> Vec<(usize, String)> { a.surplus_members(b) }
fn f62(a: &StateDirectory, b: usize) -> Result<(), StateError> { a.forget_member(b) }
fn f63(a: &StateDirectory) -> u64 { a.set_aside_total() }
fn f64(a: StateDirectory) -> impl Send + Sync + Debug { a }
fn f65(state_dir: PathBuf, application_id: String, process_id: Option<String>, memory: MemoryBudget, statistics: bool) -> StateDirectoryConfig { StateDirectoryConfig { state_dir, application_id, process_id, memory, statistics } }
fn f66(a: impl Into<PathBuf>, b: impl Into<String>) -> StateDirectoryConfig { StateDirectoryConfig::new(a, b) }
fn f67(a: StateDirectoryConfig) -> impl Clone + Send + Sync + Debug { a }
fn f68(task: String, path: PathBuf, changed_at_ms: i64, open: bool, set_aside: bool) -> TaskDirectory { TaskDirectory { task, path, changed_at_ms, open, set_aside } }
fn f69(a: TaskDirectory) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f70(a: &IdentityOrigin) { match a { IdentityOrigin::Created => (), IdentityOrigin::Kept => (), IdentityOrigin::Given => (), IdentityOrigin::Replaced { reason } => is::<&String>(reason) } }
fn f71(a: IdentityOrigin) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f72(process_id: String, origin: IdentityOrigin) -> ProcessIdentity { ProcessIdentity { process_id, origin } }
fn f73(a: ProcessIdentity) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f74<'s>(a: &'s IncomingState) -> &'s Path { a.folder() }
fn f75(a: IncomingState) -> Result<(), StateError> { a.accept() }
fn f76(a: IncomingState) -> Result<(), StateError> { a.discard() }
fn f77(a: IncomingState) -> impl Send + Sync + Debug { a }
fn f78(a: &StateError) { match a { StateError::Locked { path, holder } => is::<(&PathBuf, &String)>((path, holder)), StateError::TaskBusy { task } => is::<&String>(task), StateError::Foreign { path, found } => is::<(&PathBuf, &String)>((path, found)), StateError::NewerFormat { path, found, known } => is::<(&PathBuf, &u32, &u32)>((path, found, known)), StateError::JavaDirectory { path, found } => is::<(&PathBuf, &String)>((path, found)), StateError::DiskFull { path, source } => is::<(&PathBuf, &StateBoxError)>((path, source)), StateError::Permission { path, source } => is::<(&PathBuf, &StateBoxError)>((path, source)), StateError::Io { action, path, source } => is::<(&&'static str, &PathBuf, &StateBoxError)>((action, path, source)), StateError::Storage { task, action, source } => is::<(&String, &&'static str, &StateBoxError)>((task, action, source)), StateError::Corrupt { task, path, source } => is::<(&String, &PathBuf, &StateBoxError)>((task, path, source)), StateError::Unreadable { task, what, path } => is::<(&String, &String, &PathBuf)>((task, what, path)), StateError::UnknownStore { task, store } => is::<(&String, &String)>((task, store)), StateError::WrongKind { task, store, found, wanted } => is::<(&String, &String, &&'static str, &&'static str)>((task, store, found, wanted)), StateError::InvalidSpec { store, reason } => is::<(&String, &String)>((store, reason)), StateError::InvalidWindowKey { store, reason } => is::<(&String, &String)>((store, reason)), StateError::Closed { task } => is::<&String>(task), StateError::EpochOrder { task, reason } => is::<(&String, &&'static str)>((task, reason)), _ => () } }
fn f79(a: &StateError) -> bool { a.is_disk_full() }
fn f80(a: StateError) -> impl Send + Sync + Error + Debug + Display { a }
fn f81(a: DeadKeys) -> impl Iterator + Send + Debug { a }
fn f82<S: StateKeyValueStore>(a: S) -> Expiring<S> { <Expiring<S>>::new(a) }
fn f83<S: StateKeyValueStore>(a: &mut Expiring<S>, b: &[u8], c: Option<&[u8]>, d: i64) -> Result<(), StateError> { a.put(b, c, d) }
fn f84<S: StateKeyValueStore>(a: &Expiring<S>, b: &[u8], c: &mut dyn FnMut(Option<(&[u8], i64)>)) -> Result<(), StateError> { a.get(b, c) }
fn f85<S: StateKeyValueStore>(a: &mut Expiring<S>, b: Option<&[u8]>, c: Option<&[u8]>, d: Direction) -> Result<ExpiringRows, StateError> { a.range(b, c, d) }
fn f86<S: StateKeyValueStore>(a: &mut Expiring<S>, b: i64) -> Result<DeadKeys, StateError> { a.dead(b) }
fn f87<S: Debug>(a: Expiring<S>) -> impl Debug { a }
fn f88(a: ExpiringRows) -> impl Iterator + Send + Debug { a }
fn f89<'s>(a: &'s HeldSnapshot) -> &'s BTreeMap<(String, i32), i64> { a.input_offsets() }
fn f90(a: &HeldSnapshot, b: &str, c: &StoreQuery, d: &PageOf) -> Result<StorePage, StateError> { a.query(b, c, d) }
fn f91(a: HeldSnapshot) -> impl Clone + Send + Sync + Debug { a }
fn f92() -> MemoryStore { MemoryStore::new() }
fn f93(a: &MemoryStore) -> usize { a.len() }
fn f94(a: &MemoryStore) -> bool { a.is_empty() }
fn f95(a: &mut MemoryStore) { a.clear() }
fn f96<'s>(a: &'s MemoryStore, b: &[u8]) -> Option<&'s [u8]> { a.value(b) }
fn f97(a: &mut MemoryStore, b: Change<'_>) { a.change(b) }
fn f98(a: MemoryStore) -> impl Clone + Default + Send + Sync + Debug + StateKeyValueStore + CommittedStore { a }
fn f99(a: &MemoryDisk, b: bool) { a.set_full(b) }
fn f100(a: &MemoryDisk, b: usize) { a.fail_writes(b) }
fn f101(a: &MemoryDisk, b: usize) { a.set_file_bytes(b) }
fn f102(a: &MemoryDisk, b: usize) { a.lose_power(b) }
fn f103(a: &MemoryDisk, b: &str, c: Option<&MemoryDisk>) { a.bring(b, c) }
fn f104(a: &MemoryDisk) -> u64 { a.writes() }
fn f105(a: MemoryDisk) -> impl Clone + Default + Send + Sync + Debug { a }
fn f106(stores: Vec<(StoreId, StoreMetadata)>, input_offsets: Vec<((String, i32), i64)>, operator_times: Vec<(String, i64)>, now_ms: i64) -> EpochMetadata { EpochMetadata { stores, input_offsets, operator_times, now_ms } }
fn f107(a: EpochMetadata) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f108(store: String, metadata: StoreMetadata) -> StateMark { StateMark { store, metadata } }
fn f109(a: StateMark) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f110(changelog_topic_id: Option<[u8; 16]>, position: i64, own_commit: bool, applied_at_ms: i64) -> StoreMetadata { StoreMetadata { changelog_topic_id, position, own_commit, applied_at_ms } }
fn f111(a: StoreMetadata) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f112<S_: CommittedStore>(a: &S_, b: &[u8], c: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as CommittedStore>::get(a, b, c) }
fn f113<S_: CommittedStore>(a: &S_, b: &KeyRange, c: Direction) -> Result<Box<dyn Cursor>, StateError> { <S_ as CommittedStore>::cursor(a, b, c) }
fn f114<S_: CommittedStore>(a: &mut S_, b: &mut dyn FnMut(&mut dyn FnMut(Change<'_>))) -> Result<(), StateError> { <S_ as CommittedStore>::write(a, b) }
impl<S_> CommittedStore for Implementor<S_> where Self: Send { fn get(self: &Self, _: &[u8], _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn cursor(self: &Self, _: &KeyRange, _: Direction) -> Result<Box<dyn Cursor>, StateError> { loop {} } fn write(self: &mut Self, _: &mut dyn FnMut(&mut dyn FnMut(Change<'_>))) -> Result<(), StateError> { loop {} } }
fn f116<B: CommittedStore>(a: B) -> Overlay<B> { <Overlay<B>>::new(a) }
fn f117<'s, B: CommittedStore>(a: &'s Overlay<B>) -> &'s B { a.base() }
fn f118<B: CommittedStore>(a: &mut Overlay<B>) -> Result<(), StateError> { a.freeze() }
fn f119<B: CommittedStore>(a: &mut Overlay<B>) -> Result<(), StateError> { a.apply() }
fn f120<B: CommittedStore>(a: &mut Overlay<B>) { a.drop_open() }
fn f121<B: CommittedStore>(a: &mut Overlay<B>) { a.drop_all() }
fn f122<B: CommittedStore>(a: &Overlay<B>) -> bool { a.is_dirty() }
fn f123<B: CommittedStore>(a: &Overlay<B>) -> bool { a.has_frozen() }
fn f124<B: CommittedStore>(a: &Overlay<B>) -> usize { a.bytes() }
fn f125<B: CommittedStore>(a: &Overlay<B>) -> usize { a.rows() }
fn f126<B: CommittedStore>(a: &mut Overlay<B>, b: &KeyRange, c: Direction) -> Result<RangeIter, StateError> { a.range_of(b, c) }
fn f127<B: Debug>(a: Overlay<B>) -> impl Debug { a }
fn f128<B: CommittedStore>(a: Overlay<B>) -> impl StateKeyValueStore { a }
fn f129<'a>(a: &Change<'a>) { match a { Change::DeleteBelow(a) => is::<&&'a [u8]>(a), Change::Put(a, b) => is::<(&&'a [u8], &&'a [u8])>((a, b)), Change::Delete(a) => is::<&&'a [u8]>(a) } }
fn f130<'a>(a: Change<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f131(after: Option<Vec<u8>>, rows: usize, bytes: usize) -> PageOf { PageOf { after, rows, bytes } }
fn f132(a: PageOf) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f133(rows: Vec<StoreRow>, next: Option<Vec<u8>>) -> StorePage { StorePage { rows, next } }
fn f134(a: StorePage) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f135(a: &StoreQuery) { match a { StoreQuery::Get { key } => is::<&Vec<u8>>(key), StoreQuery::Range { from, to, direction } => is::<(&Option<Vec<u8>>, &Option<Vec<u8>>, &Direction)>((from, to, direction)), StoreQuery::Prefix { prefix } => is::<&Vec<u8>>(prefix), StoreQuery::Window { key, start_ms } => is::<(&Vec<u8>, &i64)>((key, start_ms)), StoreQuery::Windows { from, to, from_ms, to_ms, direction } => is::<(&Option<Vec<u8>>, &Option<Vec<u8>>, &i64, &i64, &Direction)>((from, to, from_ms, to_ms, direction)), StoreQuery::Sessions { key, from_end_ms, to_start_ms } => is::<(&Option<Vec<u8>>, &i64, &i64)>((key, from_end_ms, to_start_ms)), StoreQuery::Version { key, as_of_ms } => is::<(&Vec<u8>, &i64)>((key, as_of_ms)), StoreQuery::Versions { key, from_ms, to_ms, direction } => is::<(&Vec<u8>, &i64, &i64, &Direction)>((key, from_ms, to_ms, direction)) } }
fn f136<'s>(a: &'s StoreQuery) -> Option<&'s [u8]> { a.key() }
fn f137(a: StoreQuery) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f138(key: Vec<u8>, value: Vec<u8>, start_ms: Option<i64>, end_ms: Option<i64>) -> StoreRow { StoreRow { key, value, start_ms, end_ms } }
fn f139(a: StoreRow) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f140<'s, S_: Cursor>(a: &'s S_) -> Option<LayerRow<'s>> { <S_ as Cursor>::current(a) }
fn f141<S_: Cursor>(a: &mut S_) -> Result<(), StateError> { <S_ as Cursor>::advance(a) }
fn f142<S_: Cursor>(a: &mut S_, b: &[u8]) -> Result<(), StateError> { <S_ as Cursor>::seek(a, b) }
impl<S_> Cursor for Implementor<S_> where Self: Send { fn current(self: &Self) -> Option<LayerRow<'_>> { loop {} } fn advance(self: &mut Self) -> Result<(), StateError> { loop {} } fn seek(self: &mut Self, _: &[u8]) -> Result<(), StateError> { loop {} } }
fn f144(a: &Direction) { match a { Direction::Forward => (), Direction::Reverse => () } }
fn f145(a: Direction) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f146(from: Vec<u8>, until: Option<Vec<u8>>) -> KeyRange { KeyRange { from, until } }
fn f147() -> KeyRange { KeyRange::all() }
fn f148(a: Bound<&[u8]>, b: Bound<&[u8]>) -> KeyRange { KeyRange::new(a, b) }
fn f149(a: &[u8]) -> KeyRange { KeyRange::prefix(a) }
fn f150(a: &KeyRange) -> bool { a.is_empty() }
fn f151(a: KeyRange) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f152<'a>(key: &'a [u8], value: Option<&'a [u8]>) -> LayerRow<'a> { LayerRow { key, value } }
fn f153<'a>(a: LayerRow<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f154(a: Vec<Box<dyn Cursor>>, b: Direction) -> RangeIter { RangeIter::merge(a, b) }
fn f155<'s>(a: &'s mut RangeIter) -> Result<Option<(&'s [u8], &'s [u8])>, StateError> { a.next_row() }
fn f156<'s>(a: &'s mut RangeIter) -> Result<Option<(&'s [u8], &'s [u8])>, StateError> { a.peek() }
fn f157(a: &mut RangeIter, b: &[u8]) -> Result<(), StateError> { a.seek(b) }
fn f158(a: &RangeIter) -> Direction { a.direction() }
fn f159(a: RangeIter) -> impl Iterator + Send + Debug { a }
fn f160<'s>(a: &'s mut SessionIter) -> Result<Option<(SessionKey<'s>, &'s [u8])>, StateError> { a.next_row() }
fn f161(a: SessionIter) -> impl Iterator + Send + Debug { a }
fn f162(segment_interval_ms: i64) -> SessionLayout { SessionLayout { segment_interval_ms } }
fn f163(a: &SessionLayout, b: &SessionKey<'_>) -> Vec<u8> { a.local_key(b) }
fn f164(a: SessionLayout) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f165(key: Box<[u8]>, start_ms: i64, end_ms: i64, value: Box<[u8]>) -> SessionRow { SessionRow { key, start_ms, end_ms, value } }
fn f166(a: SessionRow) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f167<S: StateKeyValueStore>(a: S, b: SessionLayout) -> Sessions<S> { <Sessions<S>>::new(a, b) }
fn f168<S: Debug>(a: Sessions<S>) -> impl Debug { a }
fn f169<S: StateKeyValueStore>(a: Sessions<S>) -> impl StateSessionStore { a }
fn f170(a: &StateReader) -> Result<StateSnapshot, StateError> { a.snapshot() }
fn f171(a: &StateReader) -> bool { a.is_on_disk() }
fn f172(a: &StateReader, b: &Path) -> Result<Option<Vec<StateMark>>, StateError> { a.copy_files(b) }
fn f173(a: &StateReader) -> Result<HeldSnapshot, StateError> { a.hold() }
fn f174(a: StateReader) -> impl Clone + Send + Sync + Debug { a }
fn f175(a: &StateSnapshot, b: &str) -> Option<StoreId> { a.store_id(b) }
fn f176<'s>(a: &'s StateSnapshot) -> &'s BTreeMap<(String, i32), i64> { a.input_offsets() }
fn f177(a: &StateSnapshot, b: &str, c: &StoreQuery, d: &PageOf) -> Result<StorePage, StateError> { a.query(b, c, d) }
fn f178(a: &StateSnapshot, b: StoreId, c: &[u8], d: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { a.get(b, c, d) }
fn f179(a: &StateSnapshot, b: StoreId, c: &[u8]) -> Result<Option<Vec<u8>>, StateError> { a.get_vec(b, c) }
fn f180(a: &StateSnapshot, b: StoreId, c: Bound<&[u8]>, d: Bound<&[u8]>, e: Direction) -> Result<RangeIter, StateError> { a.range(b, c, d, e) }
fn f181(a: &StateSnapshot, b: StoreId, c: &[u8], d: Direction) -> Result<RangeIter, StateError> { a.prefix(b, c, d) }
fn f182(a: &StateSnapshot, b: StoreId, c: &[u8], d: i64) -> Result<Option<Vec<u8>>, StateError> { a.window_fetch(b, c, d) }
fn f183(a: &StateSnapshot, b: StoreId, c: Bound<&[u8]>, d: Bound<&[u8]>, e: i64, f: i64, g: Direction) -> Result<WindowIter, StateError> { a.window_fetch_range(b, c, d, e, f, g) }
fn f184(a: &StateSnapshot, b: StoreId, c: &[u8], d: i64) -> Result<Option<VersionRow>, StateError> { a.version_as_of(b, c, d) }
fn f185(a: &StateSnapshot, b: StoreId, c: &[u8], d: i64, e: i64, f: Direction) -> Result<Vec<VersionRow>, StateError> { a.versions(b, c, d, e, f) }
fn f186(a: &StateSnapshot, b: StoreId, c: &[u8], d: i64, e: i64) -> Result<SessionIter, StateError> { a.session_find(b, c, d, e) }
fn f187(a: StateSnapshot) -> impl Clone + Send + Sync + Debug { a }
fn f188(a: &Statistic) { match a { Statistic::Total(a) => is::<&u64>(a), Statistic::Hits { hits, misses } => is::<(&u64, &u64)>((hits, misses)), Statistic::Milliseconds(a) => is::<&f64>(a) } }
fn f189(a: Statistic) -> impl Clone + Copy + PartialEq + Send + Sync + Debug { a }
fn f190(a: StoreId) -> usize { a.index() }
fn f191(a: StoreId) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Hash { a }
fn f192(a: &StoreKind) { match a { StoreKind::KeyValue => (), StoreKind::Window { retention_ms, segment_interval_ms, retain_duplicates } => is::<(&i64, &i64, &bool)>((retention_ms, segment_interval_ms, retain_duplicates)), StoreKind::Session { retention_ms, segment_interval_ms } => is::<(&i64, &i64)>((retention_ms, segment_interval_ms)), StoreKind::Versioned { history_retention_ms, segment_interval_ms } => is::<(&i64, &i64)>((history_retention_ms, segment_interval_ms)), StoreKind::Expiring { default_ttl_ms } => is::<&i64>(default_ttl_ms), _ => () } }
fn f193(a: StoreKind) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f194(name: String, kind: StoreKind, persistent: bool) -> StoreSpec { StoreSpec { name, kind, persistent } }
fn f195(a: impl Into<String>) -> StoreSpec { StoreSpec::key_value(a) }
fn f196(a: impl Into<String>, b: i64, c: bool) -> StoreSpec { StoreSpec::window(a, b, c) }
fn f197(a: impl Into<String>, b: i64) -> StoreSpec { StoreSpec::session(a, b) }
fn f198(a: impl Into<String>, b: i64) -> StoreSpec { StoreSpec::versioned(a, b) }
fn f199(a: impl Into<String>, b: i64) -> StoreSpec { StoreSpec::expiring(a, b) }
fn f200(a: StoreSpec, b: i64) -> StoreSpec { a.with_buckets_of(b) }
fn f201(a: StoreSpec) -> StoreSpec { a.in_memory() }
fn f202(a: StoreSpec) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f203<S: StateKeyValueStore + ?Sized>(a: &mut S) -> impl StateKeyValueStore { a }
fn f204<S_: StateKeyValueStore>(a: &S_, b: &[u8], c: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as StateKeyValueStore>::get(a, b, c) }
fn f205<S_: StateKeyValueStore>(a: &mut S_, b: &[u8], c: Option<&[u8]>) -> Result<(), StateError> { <S_ as StateKeyValueStore>::put(a, b, c) }
fn f206<S_: StateKeyValueStore>(a: &mut S_, b: Bound<&[u8]>, c: Bound<&[u8]>, d: Direction) -> Result<RangeIter, StateError> { <S_ as StateKeyValueStore>::range(a, b, c, d) }
fn f207<S_: StateKeyValueStore>(a: &mut S_, b: &[u8]) -> Result<(), StateError> { <S_ as StateKeyValueStore>::delete_below(a, b) }
impl<S_> StateKeyValueStore for Implementor<S_> { fn get(self: &Self, _: &[u8], _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn put(self: &mut Self, _: &[u8], _: Option<&[u8]>) -> Result<(), StateError> { loop {} } fn range(self: &mut Self, _: Bound<&[u8]>, _: Bound<&[u8]>, _: Direction) -> Result<RangeIter, StateError> { loop {} } fn delete_below(self: &mut Self, _: &[u8]) -> Result<(), StateError> { loop {} } }
fn f209<S_: KeyValueStoreExt>(a: &S_, b: &[u8]) -> Result<Option<Vec<u8>>, StateError> { <S_ as KeyValueStoreExt>::get_vec(a, b) }
fn f210<S_: KeyValueStoreExt>(a: &mut S_, b: Direction) -> Result<RangeIter, StateError> { <S_ as KeyValueStoreExt>::all(a, b) }
fn f211<S_: KeyValueStoreExt>(a: &mut S_, b: &[u8], c: Direction) -> Result<RangeIter, StateError> { <S_ as KeyValueStoreExt>::prefix(a, b, c) }
fn f212<S_: KeyValueStoreExt>(a: &mut S_, b: &[u8], c: &[u8]) -> Result<Option<Vec<u8>>, StateError> { <S_ as KeyValueStoreExt>::put_if_absent(a, b, c) }
fn f213<S_: KeyValueStoreExt>(a: &mut S_, b: &[u8]) -> Result<Option<Vec<u8>>, StateError> { <S_ as KeyValueStoreExt>::delete(a, b) }
fn f214<S_: StateSessionStore>(a: &mut S_, b: &[u8], c: i64, d: i64, e: Option<&[u8]>) -> Result<(), StateError> { <S_ as StateSessionStore>::put(a, b, c, d, e) }
fn f215<S_: StateSessionStore>(a: &S_, b: &[u8], c: i64, d: i64, e: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as StateSessionStore>::fetch(a, b, c, d, e) }
fn f216<S_: StateSessionStore>(a: &mut S_, b: &[u8], c: i64, d: i64) -> Result<SessionIter, StateError> { <S_ as StateSessionStore>::find(a, b, c, d) }
fn f217<S_: StateSessionStore>(a: &mut S_, b: i64, c: i64) -> Result<SessionIter, StateError> { <S_ as StateSessionStore>::ended(a, b, c) }
impl<S_> StateSessionStore for Implementor<S_> { fn put(self: &mut Self, _: &[u8], _: i64, _: i64, _: Option<&[u8]>) -> Result<(), StateError> { loop {} } fn fetch(self: &Self, _: &[u8], _: i64, _: i64, _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn find(self: &mut Self, _: &[u8], _: i64, _: i64) -> Result<SessionIter, StateError> { loop {} } fn ended(self: &mut Self, _: i64, _: i64) -> Result<SessionIter, StateError> { loop {} } }
fn f219<S_: StateWindowStore>(a: &mut S_, b: &[u8], c: i64, d: Option<&[u8]>) -> Result<Option<u32>, StateError> { <S_ as StateWindowStore>::put(a, b, c, d) }
fn f220<S_: StateWindowStore>(a: &S_, b: &[u8], c: i64, d: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as StateWindowStore>::fetch(a, b, c, d) }
fn f221<S_: StateWindowStore>(a: &mut S_, b: Bound<&[u8]>, c: Bound<&[u8]>, d: i64, e: i64, f: Direction) -> Result<WindowIter, StateError> { <S_ as StateWindowStore>::fetch_range(a, b, c, d, e, f) }
fn f222<S_: StateWindowStore>(a: &mut S_, b: i64) -> Result<u64, StateError> { <S_ as StateWindowStore>::expire(a, b) }
impl<S_> StateWindowStore for Implementor<S_> { fn put(self: &mut Self, _: &[u8], _: i64, _: Option<&[u8]>) -> Result<Option<u32>, StateError> { loop {} } fn fetch(self: &Self, _: &[u8], _: i64, _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn fetch_range(self: &mut Self, _: Bound<&[u8]>, _: Bound<&[u8]>, _: i64, _: i64, _: Direction) -> Result<WindowIter, StateError> { loop {} } fn expire(self: &mut Self, _: i64) -> Result<u64, StateError> { loop {} } }
fn f224<S_: WindowStoreExt>(a: &S_, b: &[u8], c: i64) -> Result<Option<Vec<u8>>, StateError> { <S_ as WindowStoreExt>::fetch_vec(a, b, c) }
fn f225<S_: WindowStoreExt>(a: &mut S_, b: &[u8], c: i64, d: i64, e: Direction) -> Result<WindowIter, StateError> { <S_ as WindowStoreExt>::fetch_key(a, b, c, d, e) }
fn f226<S_: WindowStoreExt>(a: &mut S_, b: i64, c: i64, d: Direction) -> Result<WindowIter, StateError> { <S_ as WindowStoreExt>::fetch_all(a, b, c, d) }
fn f227(a: &mut TaskState) -> Result<(), StateError> { a.freeze() }
fn f228(a: &mut TaskState, b: &EpochMetadata) -> Result<(), StateError> { a.apply(b) }
fn f229(a: &mut TaskState) { a.drop_open() }
fn f230(a: &mut TaskState) { a.drop_all() }
fn f231(a: &TaskState) -> bool { a.has_frozen() }
fn f232(a: &TaskState) -> bool { a.is_dirty() }
fn f233(a: &TaskState) -> usize { a.overlay_bytes() }
fn f234(a: &TaskState, b: StoreId) -> usize { a.store_overlay_bytes(b) }
fn f235<'s>(a: &'s mut TaskState, b: StoreId) -> Result<Expiring<StoreView<'s>>, StateError> { a.expiring(b) }
fn f236(a: &TaskState, b: StoreId) -> Option<i64> { a.default_ttl_ms(b) }
fn f237<'r>(a: &mut TaskState, b: StoreId, c: impl IntoIterator<Item = (&'r [u8], Option<&'r [u8]>, i64)>, d: StoreMetadata) -> Result<(), StateError> { a.restore_expiring(b, c, d) }
fn f238(a: &TaskState) -> Option<MemoryStores> { a.memory_stores() }
fn f239(a: &mut TaskState, b: MemoryStores) { a.go_on_with(b) }
fn f240(a: &MemoryDisk, b: &str, c: Vec<StoreSpec>) -> Result<TaskState, StateError> { TaskState::on_memory_disk(a, b, c) }
fn f241(a: &Arc<StateDirectory>, b: &str, c: Vec<StoreSpec>) -> Result<TaskState, StateError> { TaskState::open(a, b, c) }
fn f242<'r>(a: &mut TaskState, b: StoreId, c: impl IntoIterator<Item = (&'r [u8], Option<&'r [u8]>)>, d: StoreMetadata) -> Result<(), StateError> { a.restore(b, c, d) }
fn f243<'r>(a: &mut TaskState, b: StoreId, c: impl IntoIterator<Item = RestoredRow<'r>>, d: StoreMetadata) -> Result<(), StateError> { a.restore_rows(b, c, d) }
fn f244(a: &mut TaskState, b: StoreId, c: i64) -> Result<(), StateError> { a.restore_from(b, c) }
fn f245(a: &mut TaskState, b: StoreId) -> Result<bool, StateError> { a.settle_full_restore(b) }
fn f246(a: &mut TaskState, b: StoreId) -> Result<(), StateError> { a.keep_full_restore(b) }
fn f247(a: &mut TaskState, b: StoreId) -> Result<(), StateError> { a.begin_full_restore(b) }
fn f248(a: &mut TaskState, b: StoreId, c: StoreMetadata) -> Result<(), StateError> { a.finish_full_restore(b, c) }
fn f249(a: &TaskState, b: StoreId) -> Result<bool, StateError> { a.is_restoring_from_zero(b) }
fn f250<'s>(a: &'s mut TaskState, b: StoreId) -> Result<Sessions<StoreView<'s>>, StateError> { a.sessions(b) }
fn f251(a: &mut TaskState, b: StoreId, c: &[u8], d: i64, e: i64, f: Option<&[u8]>) -> Result<(), StateError> { a.session_put(b, c, d, e, f) }
fn f252(a: &TaskState, b: StoreId, c: &[u8], d: i64, e: i64, f: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { a.session_fetch(b, c, d, e, f) }
fn f253(a: &mut TaskState, b: StoreId, c: &[u8], d: i64, e: i64) -> Result<SessionIter, StateError> { a.session_find(b, c, d, e) }
fn f254(a: &mut TaskState, b: StoreId, c: i64, d: i64) -> Result<SessionIter, StateError> { a.session_ended(b, c, d) }
fn f255<'s>(a: &'s mut TaskState, b: StoreId) -> Result<Versioned<StoreView<'s>>, StateError> { a.versioned(b) }
fn f256(a: &mut TaskState, b: i64) { a.count_histories_from(b) }
fn f257(a: &TaskState, b: StoreId) -> bool { a.is_versioned(b) }
fn f258(a: &mut TaskState, b: StoreId, c: &[u8], d: i64, e: Option<&[u8]>) -> Result<VersionPut, StateError> { a.version_put(b, c, d, e) }
fn f259(a: &mut TaskState, b: StoreId, c: &[u8], d: &mut dyn FnMut(Option<Version<'_>>)) -> Result<(), StateError> { a.version_get(b, c, d) }
fn f260(a: &mut TaskState, b: StoreId, c: &[u8], d: i64) -> Result<Option<VersionRow>, StateError> { a.version_as_of(b, c, d) }
fn f261(a: &mut TaskState, b: StoreId, c: &[u8], d: i64, e: i64, f: Direction) -> Result<Vec<VersionRow>, StateError> { a.versions(b, c, d, e, f) }
fn f262(a: &mut TaskState, b: StoreId) -> Result<(), StateError> { a.expire_versions(b) }
fn f263<'r>(a: &mut TaskState, b: StoreId, c: impl IntoIterator<Item = (&'r [u8], i64, Option<&'r [u8]>)>, d: StoreMetadata) -> Result<(), StateError> { a.restore_versions(b, c, d) }
fn f264<'s>(a: &'s mut TaskState, b: StoreId) -> Result<StateWindowed<StoreView<'s>>, StateError> { a.window(b) }
fn f265(a: &mut TaskState, b: StoreId, c: &[u8], d: i64, e: Option<&[u8]>) -> Result<Option<u32>, StateError> { a.window_put(b, c, d, e) }
fn f266(a: &TaskState, b: StoreId, c: &[u8], d: i64, e: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { a.window_fetch(b, c, d, e) }
fn f267(a: &mut TaskState, b: StoreId, c: &[u8], d: i64, e: i64, f: Direction) -> Result<WindowIter, StateError> { a.window_fetch_key(b, c, d, e, f) }
fn f268(a: &mut TaskState, b: StoreId, c: Bound<&[u8]>, d: Bound<&[u8]>, e: i64, f: i64, g: Direction) -> Result<WindowIter, StateError> { a.window_fetch_range(b, c, d, e, f, g) }
fn f269(a: &mut TaskState, b: StoreId, c: i64, d: i64, e: Direction) -> Result<WindowIter, StateError> { a.window_fetch_all(b, c, d, e) }
fn f270(a: &mut TaskState, b: StoreId, c: i64) -> Result<u64, StateError> { a.expire_windows(b, c) }
fn f271(a: &mut TaskState, b: StoreId, c: i64, d: StoreMetadata) -> Result<u64, StateError> { a.expire_copied(b, c, d) }
fn f272(a: &str, b: Vec<StoreSpec>) -> Result<TaskState, StateError> { TaskState::in_memory(a, b) }
fn f273<'s>(a: &'s TaskState) -> &'s str { a.task() }
fn f274(a: &TaskState, b: &str) -> Option<StoreId> { a.store_id(b) }
fn f275<'s>(a: &'s TaskState) -> impl Iterator<Item = (StoreId, &'s StoreSpec)> { a.specs() }
fn f276(a: &TaskState, b: StoreId) -> bool { a.is_persistent(b) }
fn f277<'s>(a: &'s TaskState) -> Option<&'s Path> { a.was_set_aside() }
fn f278(a: &TaskState) -> bool { a.was_brought() }
fn f279(a: &mut TaskState) -> Result<(), StateError> { a.trust() }
fn f280(a: &TaskState, b: StoreId, c: &[u8], d: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { a.get(b, c, d) }
fn f281(a: &TaskState, b: StoreId, c: &[u8]) -> Result<Option<Vec<u8>>, StateError> { a.get_vec(b, c) }
fn f282(a: &mut TaskState, b: StoreId, c: &[u8], d: Option<&[u8]>) -> Result<(), StateError> { a.put(b, c, d) }
fn f283(a: &mut TaskState, b: StoreId, c: Bound<&[u8]>, d: Bound<&[u8]>, e: Direction) -> Result<RangeIter, StateError> { a.range(b, c, d, e) }
fn f284(a: &mut TaskState, b: StoreId, c: &[u8], d: Direction) -> Result<RangeIter, StateError> { a.prefix(b, c, d) }
fn f285<'s>(a: &'s mut TaskState, b: StoreId) -> Result<StoreView<'s>, StateError> { a.view(b) }
fn f286<'s>(a: &'s TaskState, b: StoreId) -> Option<&'s StoreMetadata> { a.store_metadata(b) }
fn f287<'s>(a: &'s TaskState) -> &'s BTreeMap<(String, i32), i64> { a.input_offsets() }
fn f288<'s>(a: &'s TaskState) -> &'s BTreeMap<String, i64> { a.operator_times() }
fn f289(a: &TaskState) -> Result<StateSnapshot, StateError> { a.snapshot() }
fn f290(a: &TaskState) -> StateReader { a.reader() }
fn f291(a: &mut TaskState, b: &str, c: &StoreQuery, d: &PageOf) -> Result<StorePage, StateError> { a.query(b, c, d) }
fn f292(a: &TaskState, b: StoreId) -> Result<u64, StateError> { a.approximate_num_entries(b) }
fn f293(a: &TaskState, b: StoreId, c: &str) -> Option<u64> { a.property(b, c) }
fn f294(a: &TaskState) -> Vec<(&'static str, Statistic)> { a.statistics() }
fn f295(a: TaskState) -> Result<(), StateError> { a.close() }
fn f296(a: TaskState) -> impl Send + Sync + Debug { a }
fn f297(a: MemoryStores) -> impl Send + Sync + Debug { a }
fn f298<'r>(key: &'r [u8], time_ms: Option<i64>, value: Option<&'r [u8]>) -> RestoredRow<'r> { RestoredRow { key, time_ms, value } }
fn f299<'r>(a: RestoredRow<'r>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f300<'a>(a: StoreView<'a>) -> impl Send + Sync + Debug { a }
fn f301(a: StoreView<'_>) -> impl StateKeyValueStore { a }
fn f302<'a>(value: Option<&'a [u8]>, from_ms: i64, to_ms: Option<i64>) -> Version<'a> { Version { value, from_ms, to_ms } }
fn f303<'a>(a: Version<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f304(a: &VersionPut) { match a { VersionPut::Expired => (), VersionPut::Latest => (), VersionPut::Before(a) => is::<&i64>(a) } }
fn f305(a: VersionPut) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f306(value: Box<[u8]>, from_ms: i64, to_ms: Option<i64>) -> VersionRow { VersionRow { value, from_ms, to_ms } }
fn f307(a: VersionRow) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f308<S: StateKeyValueStore>(a: S, b: VersionLayout) -> Versioned<S> { <Versioned<S>>::new(a, b) }
fn f309<S: StateKeyValueStore>(a: Versioned<S>, b: i64) -> Versioned<S> { a.counted_from(b) }
fn f310<S: StateKeyValueStore>(a: &Versioned<S>) -> Result<i64, StateError> { a.observed_ms() }
fn f311<S: StateKeyValueStore>(a: &mut Versioned<S>, b: &[u8], c: i64, d: Option<&[u8]>) -> Result<VersionPut, StateError> { a.put(b, c, d) }
fn f312<S: StateKeyValueStore>(a: &Versioned<S>, b: &[u8], c: &mut dyn FnMut(Option<Version<'_>>)) -> Result<(), StateError> { a.get(b, c) }
fn f313<S: StateKeyValueStore>(a: &mut Versioned<S>, b: &[u8], c: i64) -> Result<Option<VersionRow>, StateError> { a.get_as_of(b, c) }
fn f314<S: StateKeyValueStore>(a: &mut Versioned<S>, b: &[u8], c: i64, d: i64, e: Direction) -> Result<Vec<VersionRow>, StateError> { a.versions(b, c, d, e) }
fn f315<S: StateKeyValueStore>(a: &mut Versioned<S>, b: i64) -> Result<(), StateError> { a.expire(b) }
fn f316<S: Debug>(a: Versioned<S>) -> impl Debug { a }
fn f317(history_retention_ms: i64, segment_interval_ms: i64) -> VersionLayout { VersionLayout { history_retention_ms, segment_interval_ms } }
fn f318(a: VersionLayout) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f319(segment_interval_ms: i64, retain_duplicates: bool) -> WindowLayout { WindowLayout { segment_interval_ms, retain_duplicates } }
fn f320(a: &WindowLayout, b: &WindowKey<'_>) -> Vec<u8> { a.local_key(b) }
fn f321(a: WindowLayout) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f322<S: StateKeyValueStore>(a: S, b: WindowLayout) -> StateWindowed<S> { <StateWindowed<S>>::new(a, b) }
fn f323<S: Debug>(a: StateWindowed<S>) -> impl Debug { a }
fn f324<S: StateKeyValueStore>(a: StateWindowed<S>) -> impl StateWindowStore { a }
fn f325<'s>(a: &'s mut WindowIter) -> Result<Option<(WindowKey<'s>, &'s [u8])>, StateError> { a.next_row() }
fn f326(a: WindowIter) -> impl Iterator + Send + Debug { a }
fn f327(key: Box<[u8]>, start_ms: i64, sequence: u32, value: Box<[u8]>) -> WindowRow { WindowRow { key, start_ms, sequence, value } }
fn f328(a: WindowRow) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f329(event_id: EventId, number: u32) -> Attempt { Attempt { event_id, number } }
fn f330(a: Attempt) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f331<S_: CallRunner>(a: &S_, b: Box<dyn FnOnce() -> Call + '_>, c: Duration) -> Call { <S_ as CallRunner>::start(a, b, c) }
fn f332<'s, S_: CallRunner>(a: &'s S_) -> &'s Waker { <S_ as CallRunner>::waker(a) }
impl<S_> CallRunner for Implementor<S_> where Self: Debug + Send + Sync { fn start(self: &Self, _: Box<dyn FnOnce() -> Call + '_>, _: Duration) -> Call { loop {} } fn waker(self: &Self) -> &Waker { loop {} } }
fn f334(timeout: Duration) -> CallTimedOut { CallTimedOut { timeout } }
fn f335(a: CallTimedOut) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f336(a: Duration, b: impl Into<String>) -> PauseInput { PauseInput::new(a, b) }
fn f337(a: PauseInput) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f338(a: &str) -> AsyncCalls { AsyncCalls::named(a) }
fn f339(a: AsyncCalls, b: usize) -> AsyncCalls { a.concurrency(b) }
fn f340(a: AsyncCalls, b: usize) -> AsyncCalls { a.look_ahead(b) }
fn f341(a: AsyncCalls, b: Duration) -> AsyncCalls { a.timeout(b) }
fn f342(a: AsyncCalls, b: impl IntoIterator<Item = Duration>) -> AsyncCalls { a.retries(b) }
fn f343(a: AsyncCalls, b: impl Fn(&BoxError) -> bool + Send + Sync + 'static) -> AsyncCalls { a.retry_only_if(b) }
fn f344<'s>(a: &'s AsyncCalls) -> &'s str { a.name() }
fn f345(a: &AsyncCalls) -> Option<String> { a.mistake() }
fn f346(a: AsyncCalls) -> impl Clone + From<&'static str> + Send + Sync { a }
fn f347(a: Lookups) -> impl From<AsyncCalls> { a }
fn f348(a: Lookups, b: usize, c: Duration) -> Lookups { a.cache(b, c) }
fn f349<'s>(a: &'s Lookups) -> &'s AsyncCalls { a.calls() }
fn f350(a: Lookups) -> impl Clone + From<&'static str> + From<AsyncCalls> + Send + Sync { a }
fn f351<A: Send + 'static, K: 'static, V: 'static, E, F>(a: &mut NodeBuilder<'_>, b: AsyncCalls, c: impl Fn(K, V, Attempt) -> F + 'static) -> Answers<A> where E: Into<BoxError>, F: Future<Output = Result<A, E>> + Send + 'static { <Answers<A>>::of_calls::<K, V, E, F>(a, b, c) }
fn f352<A: Send + 'static, K: 'static, V: 'static, E, F>(a: &mut NodeBuilder<'_>, b: Lookups, c: impl Fn(&K, &V) -> Result<Option<Vec<u8>>, BoxError> + 'static, d: impl Fn(K, V, Attempt) -> F + 'static) -> Answers<A> where E: Into<BoxError>, F: Future<Output = Result<A, E>> + Send + 'static { <Answers<A>>::of_lookups::<K, V, E, F>(a, b, c, d) }
fn f353<A: Send + 'static>(a: &Answers<A>, b: &mut TaskContext, c: impl FnOnce(&mut TaskContext, Option<&A>) -> ProcessResult) -> ProcessResult { a.with(b, c) }
fn f354(context: CodecRecordContext, prior: Option<Vec<u8>>, old: Option<Vec<u8>>, new: Option<Vec<u8>>, time_ms: i64) -> BufferedValue { BufferedValue { context, prior, old, new, time_ms } }
fn f355(a: &BufferedValue, b: &mut Vec<u8>) -> Result<(), CodecError> { a.encode(b) }
fn f356(a: Option<&[u8]>, b: &[u8], c: &CodecRecordContext, d: Option<&[u8]>) -> Result<BufferedValue, CodecError> { BufferedValue::decode(a, b, c, d) }
fn f357(a: &[u8]) -> Result<BufferedValue, CodecError> { BufferedValue::decode_grace(a) }
fn f358(a: BufferedValue) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f359(timestamp_ms: i64, offset: i64, topic: String, partition: i32, headers: Headers) -> CodecRecordContext { CodecRecordContext { timestamp_ms, offset, topic, partition, headers } }
fn f360(a: &CodecRecordContext, b: &mut Vec<u8>) -> Result<(), CodecError> { a.encode(b) }
fn f361(a: &[u8]) -> Result<CodecRecordContext, CodecError> { CodecRecordContext::decode(a) }
fn f362(a: CodecRecordContext) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f363<'a>(new: Option<&'a [u8]>, old: Option<&'a [u8]>, is_latest: bool) -> ChangeBytes<'a> { ChangeBytes { new, old, is_latest } }
fn f364<'a>(a: ChangeBytes<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f365(a: &[u8]) -> Result<ChangeBytes<'_>, CodecError> { decode_change(a) }
fn f366(a: Option<&[u8]>, b: Option<&[u8]>, c: &mut Vec<u8>) -> Result<(), CodecError> { encode_change(a, b, c) }
fn f367(partition_time_ms: Option<i64>, entries: BTreeMap<Arc<str>, i64>) -> CommitMetadata { CommitMetadata { partition_time_ms, entries } }
fn f368(a: &mut CommitMetadata, b: &str, c: i64) { a.raise(b, c) }
fn f369(a: &mut CommitMetadata, b: &CommitMetadata) { a.merge_entries(b) }
fn f370<'n>(a: impl IntoIterator<Item = &'n str>) -> usize { CommitMetadata::encoded_length(a) }
fn f371(a: &CommitMetadata) -> Result<String, CodecError> { a.encode() }
fn f372(a: &str) -> Result<CommitMetadata, CodecError> { CommitMetadata::decode(a) }
fn f373(a: CommitMetadata) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f374(a: &Instruction) { match a { Instruction::DeleteKeyNoPropagate => (), Instruction::DeleteKeyAndPropagate => (), Instruction::PropagateNullIfNoForeignValue => (), Instruction::PropagateOnlyIfForeignValue => () } }
fn f375(a: Instruction) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f376<'a>(hash: Option<[u8; 16]>, instruction: Instruction, primary_key: &'a [u8], primary_partition: Option<i32>) -> Subscription<'a> { Subscription { hash, instruction, primary_key, primary_partition } }
fn f377<'a>(a: &Subscription<'a>, b: &mut Vec<u8>) { a.encode(b) }
fn f378<'a>(a: &'a [u8]) -> Result<Subscription<'a>, CodecError> { <Subscription<'a>>::decode(a) }
fn f379<'a>(a: Subscription<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f380<'a>(hash: Option<[u8; 16]>, foreign_value: Option<&'a [u8]>) -> SubscriptionResponse<'a> { SubscriptionResponse { hash, foreign_value } }
fn f381<'a>(a: &SubscriptionResponse<'a>, b: &mut Vec<u8>) { a.encode(b) }
fn f382<'a>(a: &'a [u8]) -> Result<SubscriptionResponse<'a>, CodecError> { <SubscriptionResponse<'a>>::decode(a) }
fn f383<'a>(a: SubscriptionResponse<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f384(a: &[u8], b: &[u8]) -> Result<Vec<u8>, CodecError> { combined_key(a, b) }
fn f385(a: &[u8]) -> Result<Vec<u8>, CodecError> { combined_key_prefix(a) }
fn f386(a: &[u8]) -> Result<(&[u8], &[u8]), CodecError> { split_combined_key(a) }
fn f387(a: &[u8]) -> Result<Headers, CodecError> { decode_headers(a) }
fn f388(a: &Headers, b: &mut Vec<u8>) -> Result<(), CodecError> { encode_headers(a, b) }
fn f389(a: &CodecError) { match a { CodecError::Truncated { what, needed, left } => is::<(&&'static str, &usize, &usize)>((what, needed, left)), CodecError::Invalid { what, message } => is::<(&&'static str, &String)>((what, message)), _ => () } }
fn f390(a: CodecError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f391(a: &JoinSide) { match a { JoinSide::Left => (), JoinSide::Right => () } }
fn f392(a: JoinSide) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Hash { a }
fn f393<'a>(timestamp_ms: i64, side: JoinSide, key: &'a [u8]) -> TimestampedSideKey<'a> { TimestampedSideKey { timestamp_ms, side, key } }
fn f394<'a>(a: &TimestampedSideKey<'a>, b: &mut Vec<u8>) { a.encode(b) }
fn f395<'a>(a: &'a [u8]) -> Result<TimestampedSideKey<'a>, CodecError> { <TimestampedSideKey<'a>>::decode(a) }
fn f396<'a>(a: TimestampedSideKey<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f397(a: &[u8]) -> Result<(JoinSide, &[u8]), CodecError> { decode_side_value(a) }
fn f398(a: JoinSide, b: &[u8], c: &mut Vec<u8>) { encode_side_value(a, b, c) }
fn f399(a: &ListEncoding) { match a { ListEncoding::Fixed(a) => is::<&usize>(a), ListEncoding::Variable => () } }
fn f400(a: ListEncoding) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f401(a: ListEncoding, b: &[u8]) -> Result<Vec<Option<&[u8]>>, CodecError> { decode_list(a, b) }
fn f402<'a>(a: ListEncoding, b: impl IntoIterator<Item = Option<&'a [u8]>>, c: &mut Vec<u8>) -> Result<(), CodecError> { encode_list(a, b, c) }
fn f403(a: BTreeMap<String, BTreeMap<i32, i64>>) -> Position { Position(a) }
fn f404(a: &Position, b: &mut Vec<u8>) -> Result<(), CodecError> { a.encode(b) }
fn f405(a: &[u8]) -> Result<Position, CodecError> { Position::decode(a) }
fn f406(a: Position, b: &str, c: i32, d: i64) -> Position { a.with(b, c, d) }
fn f407(a: &mut Position, b: &str, c: i32, d: i64) { a.include(b, c, d) }
fn f408(a: &mut Position, b: &Position) { a.merge(b) }
fn f409(a: &Position, b: &Position) -> bool { a.covers(b) }
fn f410(a: Position) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f411(a: &[u8]) -> Result<(Headers, &[u8]), CodecError> { decode_headers_session(a) }
fn f412(a: &[u8]) -> Result<(Headers, i64, &[u8]), CodecError> { decode_headers_value(a) }
fn f413(a: &[u8]) -> Result<(i64, &[u8]), CodecError> { decode_timestamped(a) }
fn f414(a: &Headers, b: &[u8], c: &mut Vec<u8>) -> Result<(), CodecError> { encode_headers_session(a, b, c) }
fn f415(a: &Headers, b: i64, c: &[u8], d: &mut Vec<u8>) -> Result<(), CodecError> { encode_headers_value(a, b, c, d) }
fn f416(a: i64, b: &[u8], c: &mut Vec<u8>) { encode_timestamped(a, b, c) }
fn f417(a: &StreamsConfig) { is::<&String>(&a.application_id); is::<&String>(&a.bootstrap_servers); is::<&i32>(&a.num_stream_threads); is::<&ProcessingGuarantee>(&a.processing_guarantee); is::<&GroupProtocol>(&a.group_protocol); is::<&Option<i64>>(&a.commit_interval_ms); is::<&bool>(&a.commit_adaptive); is::<&bool>(&a.commit_pipelined); is::<&PathBuf>(&a.state_dir); is::<&Option<i64>>(&a.memory_max_bytes); is::<&Option<i64>>(&a.statestore_cache_max_bytes); is::<&i64>(&a.max_task_idle_ms); is::<&i32>(&a.buffered_records_per_partition); is::<&i64>(&a.task_timeout_ms); is::<&i64>(&a.poll_ms); is::<&i32>(&a.replication_factor); is::<&i64>(&a.repartition_purge_interval_ms); is::<&i64>(&a.state_cleanup_delay_ms); is::<&i64>(&a.windowstore_changelog_additional_retention_ms); is::<&Option<String>>(&a.client_id); is::<&Option<String>>(&a.process_id); is::<&Option<i64>>(&a.streams_heartbeat_max_ms); is::<&i32>(&a.num_standby_replicas); is::<&i64>(&a.standby_update_max_bytes_per_second); is::<&i64>(&a.snapshot_interval_ms); is::<&Option<String>>(&a.application_server); is::<&Option<String>>(&a.errors_dead_letter_queue_topic_name); is::<&OnError>(&a.deserialization_exception_handler); is::<&OnError>(&a.processing_exception_handler); is::<&OnError>(&a.production_exception_handler); is::<&RecordingLevel>(&a.metrics_recording_level); is::<&Optimization>(&a.topology_optimization); is::<&bool>(&a.ensure_explicit_internal_resource_naming); is::<&DslStore>(&a.dsl_store); is::<&DslStoreFormat>(&a.dsl_store_format); is::<&bool>(&a.log_record_content); }
fn f418(a: &StreamsConfig, b: &ClientIds, c: usize) -> Vec<(String, String)> { a.main_consumer_properties(b, c) }
fn f419(a: &StreamsConfig, b: &ClientIds, c: usize) -> Vec<(String, String)> { a.restore_consumer_properties(b, c) }
fn f420(a: &StreamsConfig, b: &ClientIds) -> Vec<(String, String)> { a.global_consumer_properties(b) }
fn f421(a: &StreamsConfig, b: &ClientIds, c: usize) -> Vec<(String, String)> { a.producer_properties(b, c) }
fn f422(a: &StreamsConfig, b: &ClientIds) -> Vec<(String, String)> { a.admin_properties(b) }
fn f423(a: &StreamsConfig) -> i32 { a.max_poll_records() }
fn f424(a: &StreamsConfig) -> i64 { a.max_poll_interval_ms() }
fn f425(a: &StreamsConfig) -> OffsetReset { a.offset_reset() }
fn f426(a: &StreamsConfig) -> i64 { a.transaction_timeout_ms() }
fn f427<'s>(a: &'s StreamsConfig) -> Option<&'s str> { a.client_rack() }
fn f428<'s>(a: &'s StreamsConfig) -> Option<&'s str> { a.group_instance_id() }
fn f429(a: &StreamsConfig) -> i32 { a.session_timeout_ms() }
fn f430(a: &StreamsConfig) -> i64 { a.heartbeat_interval_ms() }
fn f431(a: &StreamsConfig) -> Option<(String, u16)> { a.application_endpoint() }
fn f432(a: StreamsConfig, b: impl Fn() -> Result<OAuthBearerToken, BoxError> + Send + Sync + 'static) -> StreamsConfig { a.oauthbearer_token(b) }
fn f433<'s>(a: &'s StreamsConfig) -> Option<&'s OAuthBearerTokenCallback> { a.oauthbearer_token_callback() }
fn f434<K: AsRef<str>, V: AsRef<str>>(a: impl IntoIterator<Item = (K, V)>) -> Result<StreamsConfig, ConfigError> { StreamsConfig::from_properties::<K, V>(a) }
fn f435(a: impl IntoIterator<Item = (String, String)>) -> Result<StreamsConfig, ConfigError> { StreamsConfig::from_env(a) }
fn f436(a: StreamsConfig, b: impl IntoIterator<Item = (String, String)>) -> Result<StreamsConfig, ConfigError> { a.with_env(b) }
fn f437(a: StreamsConfig, b: &str, c: &str) -> Result<StreamsConfig, ConfigError> { a.property(b, c) }
fn f438(a: &StreamsConfig) -> Result<Vec<ConfigWarning>, ConfigError> { a.validate() }
fn f439(a: impl Into<String>, b: impl Into<String>) -> StreamsConfig { StreamsConfig::new(a, b) }
fn f440(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { a.application_id(b) }
fn f441(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { a.bootstrap_servers(b) }
fn f442(a: StreamsConfig, b: i32) -> StreamsConfig { a.num_stream_threads(b) }
fn f443(a: StreamsConfig, b: ProcessingGuarantee) -> StreamsConfig { a.processing_guarantee(b) }
fn f444(a: StreamsConfig, b: GroupProtocol) -> StreamsConfig { a.group_protocol(b) }
fn f445(a: StreamsConfig, b: i64) -> StreamsConfig { a.commit_interval_ms(b) }
fn f446(a: StreamsConfig, b: bool) -> StreamsConfig { a.commit_adaptive(b) }
fn f447(a: StreamsConfig, b: bool) -> StreamsConfig { a.commit_pipelined(b) }
fn f448(a: StreamsConfig, b: impl Into<PathBuf>) -> StreamsConfig { a.state_dir(b) }
fn f449(a: StreamsConfig, b: i64) -> StreamsConfig { a.memory_max_bytes(b) }
fn f450(a: StreamsConfig, b: i64) -> StreamsConfig { a.statestore_cache_max_bytes(b) }
fn f451(a: StreamsConfig, b: i64) -> StreamsConfig { a.max_task_idle_ms(b) }
fn f452(a: StreamsConfig, b: i32) -> StreamsConfig { a.buffered_records_per_partition(b) }
fn f453(a: StreamsConfig, b: i64) -> StreamsConfig { a.task_timeout_ms(b) }
fn f454(a: StreamsConfig, b: i64) -> StreamsConfig { a.poll_ms(b) }
fn f455(a: StreamsConfig, b: i32) -> StreamsConfig { a.replication_factor(b) }
fn f456(a: StreamsConfig, b: i64) -> StreamsConfig { a.repartition_purge_interval_ms(b) }
fn f457(a: StreamsConfig, b: i64) -> StreamsConfig { a.state_cleanup_delay_ms(b) }
fn f458(a: StreamsConfig, b: i64) -> StreamsConfig { a.windowstore_changelog_additional_retention_ms(b) }
fn f459(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { a.client_id(b) }
fn f460(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { a.process_id(b) }
fn f461(a: StreamsConfig, b: i64) -> StreamsConfig { a.streams_heartbeat_max_ms(b) }
fn f462(a: StreamsConfig, b: i32) -> StreamsConfig { a.num_standby_replicas(b) }
fn f463(a: StreamsConfig, b: i64) -> StreamsConfig { a.standby_update_max_bytes_per_second(b) }
fn f464(a: StreamsConfig, b: i64) -> StreamsConfig { a.snapshot_interval_ms(b) }
fn f465(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { a.application_server(b) }
fn f466(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { a.errors_dead_letter_queue_topic_name(b) }
fn f467(a: StreamsConfig, b: OnError) -> StreamsConfig { a.deserialization_exception_handler(b) }
fn f468(a: StreamsConfig, b: OnError) -> StreamsConfig { a.processing_exception_handler(b) }
fn f469(a: StreamsConfig, b: OnError) -> StreamsConfig { a.production_exception_handler(b) }
fn f470(a: StreamsConfig, b: RecordingLevel) -> StreamsConfig { a.metrics_recording_level(b) }
fn f471(a: StreamsConfig, b: Optimization) -> StreamsConfig { a.topology_optimization(b) }
fn f472(a: StreamsConfig, b: bool) -> StreamsConfig { a.ensure_explicit_internal_resource_naming(b) }
fn f473(a: StreamsConfig, b: DslStore) -> StreamsConfig { a.dsl_store(b) }
fn f474(a: StreamsConfig, b: DslStoreFormat) -> StreamsConfig { a.dsl_store_format(b) }
fn f475(a: StreamsConfig, b: bool) -> StreamsConfig { a.log_record_content(b) }
fn f476(a: &StreamsConfig) -> i64 { a.effective_commit_interval_ms() }
fn f477(a: StreamsConfig, b: impl Tracer + 'static) -> StreamsConfig { a.tracer(b) }
fn f478<'s>(a: &'s StreamsConfig) -> &'s BTreeMap<String, String> { a.topic_configs() }
fn f479<'s>(a: &'s StreamsConfig) -> &'s BTreeMap<String, String> { a.client_tags() }
fn f480(a: StreamsConfig) -> impl Clone + PartialEq + Send + Sync + Debug { a }
fn f481() -> String { render_documentation() }
fn f482(a: &StreamsConfig, b: &str) -> ClientIds { ClientIds::new(a, b) }
fn f483<'s>(a: &'s ClientIds) -> &'s str { a.client_id() }
fn f484(a: &ClientIds, b: usize) -> String { a.stream_thread(b) }
fn f485(a: &ClientIds, b: usize) -> String { a.state_updater(b) }
fn f486(a: &ClientIds) -> String { a.global_thread() }
fn f487(a: &ClientIds) -> String { a.cleanup_thread() }
fn f488(a: &ClientIds, b: usize) -> String { a.main_consumer(b) }
fn f489(a: &ClientIds, b: usize) -> String { a.restore_consumer(b) }
fn f490(a: &ClientIds) -> String { a.global_consumer() }
fn f491(a: &ClientIds, b: usize) -> String { a.producer(b) }
fn f492(a: &ClientIds) -> String { a.admin() }
fn f493(a: &ClientIds, b: usize) -> String { a.static_member(b) }
fn f494(a: &ClientIds, b: usize) -> String { a.transactional_id(b) }
fn f495(a: ClientIds) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f496(value: String, lifetime_ms: i64, principal_name: String, extensions: BTreeMap<String, String>) -> OAuthBearerToken { OAuthBearerToken { value, lifetime_ms, principal_name, extensions } }
fn f497(a: impl Into<String>, b: i64, c: impl Into<String>) -> OAuthBearerToken { OAuthBearerToken::new(a, b, c) }
fn f498(a: OAuthBearerToken) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f499(a: impl Fn() -> Result<OAuthBearerToken, BoxError> + Send + Sync + 'static) -> OAuthBearerTokenCallback { OAuthBearerTokenCallback::new(a) }
fn f500(a: &OAuthBearerTokenCallback) -> Result<OAuthBearerToken, BoxError> { a.token() }
fn f501(a: OAuthBearerTokenCallback) -> impl Clone + PartialEq + Send + Sync + Debug { a }
fn f502(a: impl IntoIterator<Item = (String, String)>) -> Vec<(String, String)> { env_properties(a) }
fn f503(a: &GroupProtocol) { match a { GroupProtocol::Auto => (), GroupProtocol::Streams => (), GroupProtocol::Classic => (), GroupProtocol::Consumer => () } }
fn f504(a: GroupProtocol) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f505(a: &OffsetReset) { match a { OffsetReset::Earliest => (), OffsetReset::Latest => (), OffsetReset::ByDuration(a) => is::<&Duration>(a), OffsetReset::None => () } }
fn f506(a: OffsetReset) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f507(a: &OnError) { match a { OnError::Fail => (), OnError::Continue => () } }
fn f508(a: OnError) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f509(a: &ProcessingGuarantee) { match a { ProcessingGuarantee::ExactlyOnceV2 => (), ProcessingGuarantee::AtLeastOnce => (), ProcessingGuarantee::AtMostOnce => () } }
fn f510(a: ProcessingGuarantee) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f511(a: &Class) { match a { Class::Honoured => (), Class::Translated => (), Class::NotApplicable(a) => is::<&&'static str>(a), Class::Limited(a, b) => is::<(&&'static [&'static str], &&'static str)>((a, b)) } }
fn f512(a: Class) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f513(name: &'static str, value_type: Type, java_default: Option<&'static str>, default: Option<&'static str>, class: Class, note: &'static str) -> Key { Key { name, value_type, java_default, default, class, note } }
fn f514(a: Key) -> impl Clone + Copy + Send + Sync + Debug { a }
fn f515(a: &Type) { match a { Type::Text => (), Type::List => (), Type::Int => (), Type::Long => (), Type::Boolean => (), Type::Class => () } }
fn f516(a: Type) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f517(a: &str) -> Option<&'static Key> { find(a) }
fn f518(a: Vec<ConfigProblem>) -> ConfigError { ConfigError(a) }
fn f519(a: ConfigError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f520(key: String, message: String) -> ConfigProblem { ConfigProblem { key, message } }
fn f521(a: ConfigProblem) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f522(key: String, message: String) -> ConfigWarning { ConfigWarning { key, message } }
fn f523(a: ConfigWarning) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f524(place: TopicPartition, offset: i64, exception: String, message: String, stacktrace: String, stage: Option<ErrorStage>, event_id: Option<String>, key: Option<Vec<u8>>, value: Option<Vec<u8>>, timestamp_ms: i64, headers: Headers) -> FailedRecord { FailedRecord { place, offset, exception, message, stacktrace, stage, event_id, key, value, timestamp_ms, headers } }
fn f525(a: Option<Vec<u8>>, b: Option<Vec<u8>>, c: i64, d: &Headers) -> Option<FailedRecord> { FailedRecord::of(a, b, c, d) }
fn f526(a: &FailedRecord) -> EventId { a.origin() }
fn f527(a: FailedRecord) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f528(a: LetterFilter, b: impl Into<String>) -> LetterFilter { a.topic(b) }
fn f529(a: LetterFilter, b: impl Into<String>) -> LetterFilter { a.error(b) }
fn f530(a: LetterFilter, b: i64) -> LetterFilter { a.from_ms(b) }
fn f531(a: LetterFilter, b: i64) -> LetterFilter { a.to_ms(b) }
fn f532(a: &LetterFilter, b: &FailedRecord) -> bool { a.takes(b) }
fn f533(a: LetterFilter) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f534(a: &mut Redriven, b: &TopicPartition, c: i64) -> bool { a.insert(b, c) }
fn f535(a: &Redriven, b: &TopicPartition, c: i64) -> bool { a.holds(b, c) }
fn f536(a: &Redriven, b: &FailedRecord) -> bool { a.holds_letter(b) }
fn f537(a: &Redriven) -> bool { a.is_empty() }
fn f538(a: &Redriven) -> impl Iterator<Item = String> { a.notes() }
fn f539(a: &mut Redriven, b: &Headers) -> bool { a.read(b) }
fn f540(a: Redriven) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f541(a: &LetterFate) { match a { LetterFate::Send { partition } => is::<&i32>(partition), LetterFate::Sent => (), LetterFate::LeftOut => (), LetterFate::NoRecord => (), LetterFate::NoTopic => () } }
fn f542(a: LetterFate) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug { a }
fn f543<'f>(a: &'f LetterFilter, b: Redriven, c: BTreeMap<String, i32>) -> LetterSorter<'f> { <LetterSorter<'f>>::new(a, b, c) }
fn f544<'f>(a: &mut LetterSorter<'f>, b: &FailedRecord) -> LetterFate { a.sort(b) }
fn f545<'f>(a: LetterSorter<'f>) -> impl Clone + Send + Sync + Debug { a }
fn f546(a: &CoreError) { match a { CoreError::TaskMigrated { reason } => is::<&String>(reason), CoreError::TaskCorrupted { task, store, reason } => is::<(&TaskId, &String, &String)>((task, store, reason)), CoreError::Deserialize { what, topic_partition, offset, source } => is::<(&&'static str, &TopicPartition, &i64, &SerdeError)>((what, topic_partition, offset, source)), CoreError::Serialize { what, node, task, topic, place, source } => is::<(&&'static str, &String, &TaskId, &String, &Option<FailurePlace>, &SerdeError)>((what, node, task, topic, place, source)), CoreError::SerdeUnavailable { task, place, message } => is::<(&TaskId, &String, &String)>((task, place, message)), CoreError::Processing { node, task, place, message } => is::<(&String, &TaskId, &FailurePlace, &String)>((node, task, place, message)), CoreError::Timestamp { topic_partition, offset, message } => is::<(&TopicPartition, &i64, &String)>((topic_partition, offset, message)), CoreError::Produce { topic_partition, code, message } => is::<(&TopicPartition, &String, &String)>((topic_partition, code, message)), CoreError::Kafka { what, code, message } => is::<(&String, &String, &String)>((what, code, message)), CoreError::Timeout { what, waited_ms, setting } => is::<(&String, &i64, &&'static str)>((what, waited_ms, setting)), CoreError::Topics { message } => is::<&String>(message), CoreError::Membership { message } => is::<&String>(message), CoreError::State { task, source } => is::<(&String, &StateError)>((task, source)), CoreError::Topology(a) => is::<&TopologyError>(a), CoreError::Config { message } => is::<&String>(message), CoreError::Unfinished => (), CoreError::Repeated { times, source } => is::<(&u32, &Box<CoreError>)>((times, source)), CoreError::Bug { what } => is::<&String>(what), _ => () } }
fn f547<'s>(a: &'s CoreError) -> Option<(&'s TopicPartition, i64)> { a.record() }
fn f548(a: CoreError) -> impl From<TopologyError> + Send + Sync + Error + Debug + Display { a }
fn f549(a: &FailurePlace) { match a { FailurePlace::Record { topic_partition, offset } => is::<(&TopicPartition, &i64)>((topic_partition, offset)), FailurePlace::Punctuation { time_ms } => is::<&i64>(time_ms), FailurePlace::Init => (), _ => () } }
fn f550(a: FailurePlace) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f551(a: impl Into<Arc<str>>, b: i32, c: i64) -> EventId { EventId::of(a, b, c) }
fn f552(a: &RecordContext) -> Option<EventId> { EventId::of_record(a) }
fn f553(a: &EventId, b: u32) -> EventId { a.part(b) }
fn f554(a: &EventId) -> TopicPartition { a.topic_partition() }
fn f555(a: &EventId) -> i64 { a.offset() }
fn f556(a: EventId) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Display + Hash + FromStr + DefaultSerde { a }
fn f557(a: EventIdText) -> impl Serde<EventId> { a }
fn f558() -> EventIdText { EventIdText }
fn f559(a: EventIdText) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<EventId> { a }
fn f560(partition: Option<(PartitionId, u64)>, kind: FetchErrorKind, message: String) -> FetchError { FetchError { partition, kind, message } }
fn f561(a: FetchError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f562(a: &FetchErrorKind) { match a { FetchErrorKind::Unreadable { offset } => is::<&i64>(offset), FetchErrorKind::OutOfRange { offset } => is::<&i64>(offset), FetchErrorKind::TopicAuthorization => (), FetchErrorKind::GroupAuthorization => (), FetchErrorKind::UnknownTopic => (), FetchErrorKind::Authentication => (), FetchErrorKind::Transport => (), FetchErrorKind::Fatal => (), FetchErrorKind::Other(a) => is::<&i32>(a), _ => () } }
fn f563(a: FetchErrorKind) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f564(a: &Fetched) { match a { Fetched::Records(a) => is::<&PartitionBatch>(a), Fetched::Eof { partition, incarnation, offset } => is::<(&PartitionId, &u64, &i64)>((partition, incarnation, offset)), Fetched::Error(a) => is::<&FetchError>(a) } }
fn f565(a: &Fetched) -> usize { a.records() }
fn f566(a: Fetched) -> impl Send + Sync + Debug { a }
fn f567<'a>(offset: i64, timestamp_ms: i64, leader_epoch: i32, key: Option<&'a [u8]>, value: Option<&'a [u8]>, headers: HeaderIter<'a>) -> FetchedRecord<'a> { FetchedRecord { offset, timestamp_ms, leader_epoch, key, value, headers } }
fn f568<'a>(a: FetchedRecord<'a>) -> impl Clone + Send + Sync + Debug { a }
fn f569(a: &PartitionBatch) { is::<&PartitionId>(&a.partition); is::<&u64>(&a.incarnation); }
fn f570(a: PartitionId, b: u64) -> PartitionBatch { PartitionBatch::new(a, b) }
fn f571(a: PartitionId, b: u64, c: usize, d: usize) -> PartitionBatch { PartitionBatch::with_capacity(a, b, c, d) }
fn f572<'h>(a: &mut PartitionBatch, b: i64, c: i64, d: i32, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>) -> bool { a.push(b, c, d, e, f, g) }
fn f573(a: &PartitionBatch) -> usize { a.len() }
fn f574(a: &PartitionBatch) -> bool { a.is_empty() }
fn f575<'s>(a: &'s PartitionBatch, b: usize) -> Option<FetchedRecord<'s>> { a.get(b) }
fn f576<'s>(a: &'s PartitionBatch) -> impl ExactSizeIterator<Item = FetchedRecord<'s>> { a.iter() }
fn f577(a: &PartitionBatch, b: usize) -> i64 { a.offset(b) }
fn f578(a: &PartitionBatch, b: usize) -> i64 { a.timestamp_ms(b) }
fn f579(a: &PartitionBatch, b: usize) -> i32 { a.leader_epoch(b) }
fn f580<'s>(a: &'s PartitionBatch, b: usize) -> Option<&'s [u8]> { a.key(b) }
fn f581<'s>(a: &'s PartitionBatch, b: usize) -> Option<&'s [u8]> { a.value(b) }
fn f582<'s>(a: &'s PartitionBatch, b: usize) -> HeaderIter<'s> { a.headers(b) }
fn f583(a: &PartitionBatch) -> usize { a.heap_bytes() }
fn f584(a: PartitionBatch) -> impl Clone + Send + Sync + Debug { a }
fn f585(a: u32) -> PartitionId { PartitionId(a) }
fn f586(a: PartitionId) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Hash { a }
fn f587(key: Arc<str>, value: Option<Arc<[u8]>>) -> Header { Header { key, value } }
fn f588(a: Header) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f589() -> &'static Headers { Headers::empty() }
fn f590(a: &mut Headers, b: &str, c: Option<&[u8]>) { a.add(b, c) }
fn f591(a: &mut Headers, b: &str) { a.remove(b) }
fn f592<'s>(a: &'s Headers, b: &str) -> Option<&'s Header> { a.last(b) }
fn f593<'s>(a: &'s Headers) -> Iter<'s, Header> { a.iter() }
fn f594<'s>(a: &'s Headers) -> &'s [Header] { a.as_slice() }
fn f595(a: &Headers) -> usize { a.len() }
fn f596(a: &Headers) -> bool { a.is_empty() }
fn f597(a: Headers) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f598<'a>(a: &'a Headers) -> impl IntoIterator { a }
fn f599<'a>(a: Headers) -> impl FromIterator<(&'a str, Option<&'a [u8]>)> { a }
fn f600(a: Audit) -> Audit { a.once() }
fn f601(a: &mut Audit, b: &str, c: bool) { a.input(b, c) }
fn f602(a: &mut Audit, b: &str) { a.output(b) }
fn f603(a: &mut Audit) { a.input_without_id() }
fn f604(a: &mut Audit) { a.output_without_id() }
fn f605(a: &Audit, b: usize) -> AuditReport { a.report(b) }
fn f606(a: Audit) -> impl Clone + Default + Send + Sync + Debug { a }
fn f607(inputs: u64, outputs: u64, input_ids: u64, output_ids: u64, repeated_inputs: u64, waiting: u64, inputs_without_id: u64, outputs_without_id: u64, missing_ids: u64, too_many_ids: u64, unknown_ids: u64, missing: Vec<IdCount>, too_many: Vec<IdCount>, unknown: Vec<IdCount>) -> AuditReport { AuditReport { inputs, outputs, input_ids, output_ids, repeated_inputs, waiting, inputs_without_id, outputs_without_id, missing_ids, too_many_ids, unknown_ids, missing, too_many, unknown } }
fn f608(a: &AuditReport) -> bool { a.is_fine() }
fn f609(a: AuditReport) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f610(id: String, inputs: u32, outputs: u32) -> IdCount { IdCount { id, inputs, outputs } }
fn f611(a: IdCount) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f612(application_id: String, guarantee: String, inputs: BTreeSet<String>, outputs: Vec<CardOutput>, stores: Vec<CardStore>, retries: Vec<String>, dead_letters: Option<String>, owner: Option<String>) -> Card { Card { application_id, guarantee, inputs, outputs, stores, retries, dead_letters, owner } }
fn f613(a: &Topology, b: &StreamsConfig) -> Result<Card, TopologyError> { Card::of(a, b) }
fn f614(a: Card) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f615(topic: String, key: String, value: String) -> CardOutput { CardOutput { topic, key, value } }
fn f616(a: CardOutput) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Serialize + Debug { a }
fn f617(store: String, kind: String, key: String) -> CardStore { CardStore { store, kind, key } }
fn f618(a: CardStore) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f619(name: String, is_supported: bool, has_consumer_groups: bool, has_streams_groups: bool, requests: BTreeMap<i16, i16>) -> BrokerFacts { BrokerFacts { name, is_supported, has_consumer_groups, has_streams_groups, requests } }
fn f620(a: BrokerFacts) -> impl Clone + Default + Send + Sync + Debug { a }
fn f621(application_id: String, is_exactly_once: bool, commit_interval_ms: i64, transaction_timeout_ms: i64, settings: Vec<(String, String)>, brokers: usize, offers: Vec<BrokerFacts>, silent_brokers: Vec<(String, String)>, group_protocol: Option<GroupProtocol>, lacking: Vec<Permission>, partition_mismatch: Option<String>, transaction_max_timeout_ms: Option<i64>, group: Option<GroupReport>, transactions: Vec<TransactionReport>, topics: Vec<TopicFacts>, readers: Vec<ReaderFacts>, now_ms: i64) -> Facts { Facts { application_id, is_exactly_once, commit_interval_ms, transaction_timeout_ms, settings, brokers, offers, silent_brokers, group_protocol, lacking, partition_mismatch, transaction_max_timeout_ms, group, transactions, topics, readers, now_ms } }
fn f622(a: &Facts) -> Vec<Finding> { a.findings() }
fn f623(a: Facts) -> impl Clone + Default + Send + Sync + Debug { a }
fn f624(rule: &'static str, severity: Severity, subject: String, reason: String, remedy: String, link: &'static str) -> Finding { Finding { rule, severity, subject, reason, remedy, link } }
fn f625(a: Finding) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f626(group: String, partition: String, committed: i64, last_stable_offset: i64) -> ReaderFacts { ReaderFacts { group, partition, committed, last_stable_offset } }
fn f627(a: ReaderFacts) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f628(a: &Role) { match a { Role::Input => (), Role::Output => (), Role::Own => () } }
fn f629(a: Role) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f630(records: u64, transactions: u64, span_ms: i64, oldest_ms: Option<i64>, newest_ms: Option<i64>, split_keys: Vec<String>, ids: u64, random_ids: u64) -> Sample { Sample { records, transactions, span_ms, oldest_ms, newest_ms, split_keys, ids, random_ids } }
fn f631(a: Sample) -> impl Clone + Default + Send + Sync + Debug { a }
fn f632(a: &Severity) { match a { Severity::Note => (), Severity::Warning => (), Severity::Error => () } }
fn f633(a: Severity) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Serialize + Debug + Display { a }
fn f634(name: String, role: Role, partitions: usize, replicas: usize, in_sync: usize, configs: BTreeMap<String, String>, lacking: Vec<&'static str>, holders: Vec<Holder>, sample: Sample) -> TopicFacts { TopicFacts { name, role, partitions, replicas, in_sync, configs, lacking, holders, sample } }
fn f635(a: TopicFacts) -> impl Clone + Default + Send + Sync + Debug { a }
fn f636(cause: InputRecord, rows: Vec<LogRecord>, outputs: Vec<(String, LogRecord)>) -> Effect { Effect { cause, rows, outputs } }
fn f637(a: Effect) -> impl Clone + Send + Sync + Debug { a }
fn f638(a: &Topology, b: &StreamsConfig, c: &str, d: BTreeMap<String, i32>) -> ProcessResult<Explainer> { Explainer::new(a, b, c, d) }
fn f639(a: &mut Explainer, b: InputRecord, c: impl Fn(&LogRecord) -> bool) -> ProcessResult<Option<Effect>> { a.feed(b, c) }
fn f640(a: Explainer) -> impl Debug { a }
fn f641(topic: String, partition: i32, offset: i64, timestamp_ms: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Vec<(String, Option<Vec<u8>>)>) -> InputRecord { InputRecord { topic, partition, offset, timestamp_ms, key, value, headers } }
fn f642(a: InputRecord) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f643(a: Vec<Vec<InputRecord>>) -> Vec<InputRecord> { in_task_order(a) }
fn f644(a: &IdField) { match a { IdField::Key => (), IdField::Value => (), IdField::Header(a) => is::<&String>(a), IdField::Json(a) => is::<&Vec<String>>(a) } }
fn f645(a: &IdField, b: &FetchedRecord<'_>) -> Vec<String> { a.ids_of(b) }
fn f646<'r>(a: &IdField, b: Option<&[u8]>, c: Option<&[u8]>, d: impl IntoIterator<Item = (&'r str, Option<&'r [u8]>)>) -> Vec<String> { a.ids_in(b, c, d) }
fn f647(a: IdField) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + FromStr { a }
fn f648(application_id: String, partitions: Vec<PartitionLag>, lag: i64) -> LagReport { LagReport { application_id, partitions, lag } }
fn f649(a: &str, b: &[(TopicPartition, LogEnds)], c: &[GroupOffset]) -> LagReport { LagReport::of(a, b, c) }
fn f650(a: LagReport) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f651(start: i64, last_stable_offset: i64, high_watermark: i64) -> LogEnds { LogEnds { start, last_stable_offset, high_watermark } }
fn f652(a: LogEnds) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f653(topic: String, partition: i32, committed: Option<i64>, ends: LogEnds, lag: i64, held_back: i64, oldest_waiting_ms: Option<i64>) -> PartitionLag { PartitionLag { topic, partition, committed, ends, lag, held_back, oldest_waiting_ms } }
fn f654(a: PartitionLag) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f655(a: impl IntoIterator<Item = (i64, i64)>) -> Ledger { Ledger::new(a) }
fn f656(a: &mut Ledger, b: &BatchHead) { a.take(b) }
fn f657(a: &mut Ledger) { a.end_of_log() }
fn f658(a: &Ledger) -> bool { a.is_settled() }
fn f659(a: &Ledger, b: i64) -> Option<(RecordState, i64)> { a.look(b) }
fn f660(a: Ledger) -> impl Clone + Default + Send + Sync + Debug { a }
fn f661(a: &RecordState) { match a { RecordState::Committed => (), RecordState::Aborted => (), RecordState::Open => (), RecordState::Unknown => () } }
fn f662(a: RecordState) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Serialize + Debug { a }
fn f663(resource: Resource, name: String, is_prefix: bool, operations: BTreeSet<&'static str>) -> Permission { Permission { resource, name, is_prefix, operations } }
fn f664(a: &Topology, b: &StreamsConfig) -> Result<Vec<Permission>, TopologyError> { Permission::all_of(a, b) }
fn f665(a: &Permission, b: &str, c: &str) -> String { a.command(b, c) }
fn f666(a: Permission) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f667(a: &Resource) { match a { Resource::Topic => (), Resource::Group => (), Resource::TransactionalId => () } }
fn f668(a: Resource) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Serialize + Debug { a }
fn f669(topic: String, partition: i32, from: Option<i64>, to: i64) -> MovedOffset { MovedOffset { topic, partition, from, to } }
fn f670(a: MovedOffset) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f671(inputs: BTreeSet<String>, own: BTreeSet<String>, doubtful: BTreeSet<String>) -> OwnTopics { OwnTopics { inputs, own, doubtful } }
fn f672(a: &str, b: &[String], c: &[GroupOffset], d: &BTreeSet<String>, e: &BTreeSet<String>) -> OwnTopics { OwnTopics::of(a, b, c, d, e) }
fn f673(a: OwnTopics) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f674(application_id: String, offsets: Vec<MovedOffset>, deleted_topics: BTreeSet<String>, doubtful_topics: BTreeSet<String>, local_tasks: Vec<String>) -> ResetPlan { ResetPlan { application_id, offsets, deleted_topics, doubtful_topics, local_tasks } }
fn f675(a: &ResetPlan) -> bool { a.is_done() }
fn f676(a: &[GroupOffset], b: &[(String, i32, i64)]) -> Vec<MovedOffset> { ResetPlan::moves(a, b) }
fn f677(a: ResetPlan) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f678(application_id: String, protocol: &'static str, state: String, epoch: Option<i32>, members: Vec<MemberReport>, without_member: Vec<String>) -> GroupReport { GroupReport { application_id, protocol, state, epoch, members, without_member } }
fn f679(a: &DescribedGroup, b: &BTreeMap<String, i32>) -> GroupReport { GroupReport::of_streams(a, b) }
fn f680(a: &ConsumerGroupState) -> GroupReport { GroupReport::of_consumer(a) }
fn f681(a: &ClassicGroup) -> GroupReport { GroupReport::of_classic(a) }
fn f682(a: &GroupReport) -> bool { a.is_fine() }
fn f683(a: GroupReport) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f684(member_id: String, instance_id: Option<String>, client_id: String, host: String, process_id: Option<String>, epoch: Option<i32>, active: Vec<String>, standby: Vec<String>, warmup: Vec<String>, leaving: Vec<String>, coming: Vec<String>, partitions: Vec<String>) -> MemberReport { MemberReport { member_id, instance_id, client_id, host, process_id, epoch, active, standby, warmup, leaving, coming, partitions } }
fn f685(a: MemberReport) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f686(topic: String, partition: i32, start_offset: i64, producer_id: i64, producer_epoch: i32, coordinator_epoch: i32, last_write_ms: i64, transactional_id: Option<String>) -> Holder { Holder { topic, partition, start_offset, producer_id, producer_epoch, coordinator_epoch, last_write_ms, transactional_id } }
fn f687(a: &TopicPartition, b: &[ActiveProducer], c: &[ListedTransaction]) -> Vec<Holder> { Holder::all_of(a, b, c) }
fn f688(a: Holder) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f689(transactional_id: String, producer_id: i64, producer_epoch: i16, state: String, age_ms: Option<i64>, timeout_ms: i32, coordinator: i32, partitions: Vec<String>) -> TransactionReport { TransactionReport { transactional_id, producer_id, producer_epoch, state, age_ms, timeout_ms, coordinator, partitions } }
fn f690(a: &DescribedTransaction, b: i32, c: i64) -> TransactionReport { TransactionReport::of(a, b, c) }
fn f691(a: TransactionReport) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f692(a: String) -> impl JavaHash { a }
fn f693<T: JavaHash + ?Sized>(a: &T) -> impl JavaHash { a }
fn f694<S_: JavaHash>(a: &S_) -> i32 { <S_ as JavaHash>::java_hash(a) }
impl<S_> JavaHash for Implementor<S_> { fn java_hash(self: &Self) -> i32 { loop {} } }
fn f696<T: JavaHash + PartialEq>() -> JavaHashSet<T> { <JavaHashSet<T>>::new() }
fn f697<T: JavaHash + PartialEq>(a: usize) -> JavaHashSet<T> { <JavaHashSet<T>>::sized_for(a) }
fn f698<T: JavaHash + PartialEq>(a: &mut JavaHashSet<T>, b: T) -> bool { a.insert(b) }
fn f699<'s, T>(a: &'s JavaHashSet<T>) -> impl Iterator<Item = &'s T> { a.iter() }
fn f700<T>(a: &JavaHashSet<T>) -> usize { a.len() }
fn f701<T>(a: &JavaHashSet<T>) -> bool { a.is_empty() }
fn f702<T: JavaHash + PartialEq>(a: &JavaHashSet<T>, b: &T) -> bool { a.contains(b) }
fn f703<T: Clone>(a: JavaHashSet<T>) -> impl Clone { a }
fn f704<T: Debug>(a: JavaHashSet<T>) -> impl Debug { a }
fn f705<T: JavaHash + PartialEq>(a: JavaHashSet<T>) -> impl Default + FromIterator<T> + PartialEq { a }
fn f706<T>(a: JavaHashSet<T>) -> impl IntoIterator { a }
fn f707<T: JavaHash>(a: JavaHashSet<T>) -> impl JavaHash { a }
fn f708(group_id: String, bootstrap: String, process_id: String, instance_id: String, endpoint: Option<(String, u16)>, comes_back: bool, session_timeout_ms: i32, heartbeat_interval_ms: i64, rebalance_timeout_ms: i32, max_poll_interval_ms: i64, standby_replicas: usize, yields: bool, topology: GroupTopology) -> ClassicConfig { ClassicConfig { group_id, bootstrap, process_id, instance_id, endpoint, comes_back, session_timeout_ms, heartbeat_interval_ms, rebalance_timeout_ms, max_poll_interval_ms, standby_replicas, yields, topology } }
fn f709(a: ClassicConfig) -> impl Clone + Send + Sync + Debug { a }
fn f710(a: &mut ClassicMember, b: JoinGroupResponse, c: i64) -> Coordination { a.on_joined(b, c) }
fn f711(a: &mut ClassicMember, b: &SyncGroupResponse, c: i64) -> Coordination { a.on_synced(b, c) }
fn f712(a: &mut ClassicMember, b: CodeResponse, c: i64) -> Coordination { a.on_heartbeat(b, c) }
fn f713(a: &mut ClassicMember, b: CodeResponse) -> Coordination { a.on_left(b) }
fn f714(a: &mut ClassicMember, b: TopicsReport, c: i64) { a.on_topics(b, c) }
fn f715(a: &mut ClassicMember, b: &str, c: i64) { a.on_failure(b, c) }
fn f716(a: &mut ClassicMember, b: MembershipError) { a.on_fatal(b) }
fn f717(a: ClassicConfig, b: i64) -> ClassicMember { ClassicMember::new(a, b) }
fn f718(a: &mut ClassicMember, b: u64) { a.take_over(b) }
fn f719(a: &ClassicMember) -> u64 { a.assignment() }
fn f720(a: &mut ClassicMember) -> Option<MembershipEvent> { a.pop_event() }
fn f721(a: &mut ClassicMember, b: i64) -> ClassicStep { a.next(b) }
fn f722(a: &mut ClassicMember, b: i64) -> bool { a.gives_up(b) }
fn f723(a: &mut ClassicMember, b: MembershipCommand, c: i64) { a.on_command(b, c) }
fn f724(a: ClassicMember) -> impl Send + Sync + Debug { a }
fn f725(a: &ClassicStep) { match a { ClassicStep::Join(a) => is::<&JoinGroupRequest>(a), ClassicStep::Sync(a) => is::<&SyncGroupRequest>(a), ClassicStep::Heartbeat(a) => is::<&ClassicHeartbeatRequest>(a), ClassicStep::Leave(a) => is::<&LeaveGroupRequest>(a), ClassicStep::Topics { timeout_ms } => is::<&u64>(timeout_ms), ClassicStep::Wait { until_ms } => is::<&i64>(until_ms), ClassicStep::Elsewhere => (), ClassicStep::End => () } }
fn f726(a: ClassicStep) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f727(a: &TopicsReport) { match a { TopicsReport::Ready(a) => is::<&TaskLayout>(a), TopicsReport::NotReady(a) => is::<&Vec<Status>>(a), TopicsReport::Unknown(a) => is::<&String>(a) } }
fn f728(a: TopicsReport) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f729(member_id: String, process_id: String, active: BTreeSet<TaskId>, standby: BTreeSet<TaskId>) -> Candidate { Candidate { member_id, process_id, active, standby } }
fn f730(a: Candidate) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f731(active: BTreeSet<TaskId>, standby: BTreeSet<TaskId>, join_again: bool) -> Share { Share { active, standby, join_again } }
fn f732(a: Share) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f733(a: &TaskLayout, b: &[Candidate], c: usize) -> Vec<Share> { assign(a, b, c) }
fn f734(a: i32, b: i32) -> bool { claims_count(a, b) }
fn f735(tasks: i32, is_stateful: bool, sources: BTreeMap<String, i32>) -> SubtopologyLayout { SubtopologyLayout { tasks, is_stateful, sources } }
fn f736(a: SubtopologyLayout) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f737(subtopologies: BTreeMap<u32, SubtopologyLayout>, topic_ids: BTreeMap<String, TopicId>) -> TaskLayout { TaskLayout { subtopologies, topic_ids } }
fn f738(a: &TopologyPlan, b: &ResolvedTopics, c: impl Fn(&str) -> Option<(i32, TopicId)>) -> TaskLayout { TaskLayout::new(a, b, c) }
fn f739(a: &TaskLayout) -> impl Iterator<Item = TaskId> { a.task_ids() }
fn f740(a: &TaskLayout) -> impl Iterator<Item = TaskId> { a.stateful_ids() }
fn f741<'a>(a: &TaskLayout, b: impl IntoIterator<Item = &'a TaskId>) -> Vec<TopicPartitions> { a.partitions_of(b) }
fn f742(a: TaskLayout) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f743(a: &GroupTopology) -> i64 { fingerprint(a) }
fn f744<S_: Request>(a: i16) -> bool { <S_ as Request>::flexible(a) }
fn f745<S_: Request>(a: &S_, b: i16, c: &mut Writer) { <S_ as Request>::write(a, b, c) }
fn f746<S_: Request>(a: i16, b: &mut Reader<'_>) -> Result<S_::Response, WireError> { <S_ as Request>::read_response(a, b) }
impl<S_, Response_> Request for Implementor<(S_, Response_)> { type Response = Response_; const API_KEY: i16 = loop {}; fn write(self: &Self, _: i16, _: &mut Writer) { loop {} } fn read_response(_: i16, _: &mut Reader<'_>) -> Result<Self::Response, WireError> { loop {} } }
fn f748(api_key: i16, min: i16, max: i16) -> ApiVersion { ApiVersion { api_key, min, max } }
fn f749(a: ApiVersion) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f750() -> ApiVersionsRequest { ApiVersionsRequest }
fn f751(a: ApiVersionsRequest) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f752(error_code: i16, api_keys: Vec<ApiVersion>, finalized_features: Option<Vec<Feature>>) -> ApiVersionsResponse { ApiVersionsResponse { error_code, api_keys, finalized_features } }
fn f753(a: &ApiVersionsResponse, b: i16, c: i16) -> Option<i16> { a.highest(b, c) }
fn f754(a: &ApiVersionsResponse) -> Option<i16> { a.streams_version() }
fn f755(a: ApiVersionsResponse) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f756(name: String, level: i16) -> Feature { Feature { name, level } }
fn f757(a: Feature) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f758(group_id: String, generation: i32, member_id: String, instance_id: Option<String>) -> ClassicHeartbeatRequest { ClassicHeartbeatRequest { group_id, generation, member_id, instance_id } }
fn f759(a: ClassicHeartbeatRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f760(throttle_time_ms: i32, error_code: i16) -> CodeResponse { CodeResponse { throttle_time_ms, error_code } }
fn f761(a: CodeResponse) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f762(group_id: String, session_timeout_ms: i32, rebalance_timeout_ms: i32, member_id: String, instance_id: Option<String>, protocol: String, metadata: Vec<u8>, reason: String) -> JoinGroupRequest { JoinGroupRequest { group_id, session_timeout_ms, rebalance_timeout_ms, member_id, instance_id, protocol, metadata, reason } }
fn f763(a: JoinGroupRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f764(throttle_time_ms: i32, error_code: i16, generation: i32, protocol: Option<String>, leader: String, skip_assignment: bool, member_id: String, members: Vec<JoinedMember>) -> JoinGroupResponse { JoinGroupResponse { throttle_time_ms, error_code, generation, protocol, leader, skip_assignment, member_id, members } }
fn f765(a: &JoinGroupResponse, b: i16, c: &mut Writer) { a.write(b, c) }
fn f766(a: JoinGroupResponse) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f767(member_id: String, instance_id: Option<String>, metadata: Vec<u8>) -> JoinedMember { JoinedMember { member_id, instance_id, metadata } }
fn f768(a: JoinedMember) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f769(group_id: String, member_id: String, instance_id: Option<String>, reason: String) -> LeaveGroupRequest { LeaveGroupRequest { group_id, member_id, instance_id, reason } }
fn f770(a: LeaveGroupRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f771(member_id: String, assignment: Vec<u8>) -> MemberAssignment { MemberAssignment { member_id, assignment } }
fn f772(a: MemberAssignment) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f773(group_id: String, generation: i32, member_id: String, instance_id: Option<String>, protocol: String, assignments: Vec<MemberAssignment>) -> SyncGroupRequest { SyncGroupRequest { group_id, generation, member_id, instance_id, protocol, assignments } }
fn f774(a: SyncGroupRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f775(throttle_time_ms: i32, error_code: i16, assignment: Vec<u8>) -> SyncGroupResponse { SyncGroupResponse { throttle_time_ms, error_code, assignment } }
fn f776(a: &SyncGroupResponse, b: &mut Writer) { a.write(b) }
fn f777(a: SyncGroupResponse) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f778(group_id: String, member_id: String, member_epoch: i32, instance_id: Option<String>, rack_id: Option<String>, rebalance_timeout_ms: i32, topics: Option<Vec<String>>, assignor: Option<String>, owned: Option<Vec<IdPartitions>>) -> ConsumerHeartbeatRequest { ConsumerHeartbeatRequest { group_id, member_id, member_epoch, instance_id, rack_id, rebalance_timeout_ms, topics, assignor, owned } }
fn f779(a: ConsumerHeartbeatRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f780(throttle_time_ms: i32, error_code: i16, error_message: Option<String>, member_id: Option<String>, member_epoch: i32, heartbeat_interval_ms: i32, assignment: Option<Vec<IdPartitions>>) -> ConsumerHeartbeatResponse { ConsumerHeartbeatResponse { throttle_time_ms, error_code, error_message, member_id, member_epoch, heartbeat_interval_ms, assignment } }
fn f781(a: &ConsumerHeartbeatResponse, b: &mut Writer) { a.write(b) }
fn f782(a: ConsumerHeartbeatResponse) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f783(topic_id: TopicId, partitions: Vec<i32>) -> IdPartitions { IdPartitions { topic_id, partitions } }
fn f784(a: IdPartitions) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f785(topology: i64, active: Vec<TaskIds>, standby: Vec<TaskIds>, join_again: bool, status: Vec<WireStatus>, endpoints: Vec<EndpointPartitions>) -> AssignedData { AssignedData { topology, active, standby, join_again, status, endpoints } }
fn f786(a: AssignedData) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f787(partitions: Vec<TopicPartitions>, data: Option<AssignedData>) -> Assignment { Assignment { partitions, data } }
fn f788(a: &Assignment) -> Vec<u8> { a.to_bytes() }
fn f789(a: &[u8]) -> Result<Assignment, WireError> { Assignment::read(a) }
fn f790(a: Assignment) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f791(process_id: String, topology: i64, active: Vec<TaskIds>, standby: Vec<TaskIds>, endpoint: Option<Endpoint>, shutdown_application: bool) -> MemberData { MemberData { process_id, topology, active, standby, endpoint, shutdown_application } }
fn f792(a: MemberData) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f793(topics: Vec<String>, data: Option<MemberData>, generation: i32) -> ConsumerProtocolSubscription { ConsumerProtocolSubscription { topics, data, generation } }
fn f794(a: &ConsumerProtocolSubscription) -> Vec<u8> { a.to_bytes() }
fn f795(a: &[u8]) -> Result<ConsumerProtocolSubscription, WireError> { ConsumerProtocolSubscription::read(a) }
fn f796(a: ConsumerProtocolSubscription) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f797(key: String, node_id: i32, host: String, port: i32, error_code: i16, error_message: Option<String>) -> Coordinator { Coordinator { key, node_id, host, port, error_code, error_message } }
fn f798(a: Coordinator) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f799(group_id: String) -> FindCoordinatorRequest { FindCoordinatorRequest { group_id } }
fn f800(a: FindCoordinatorRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f801(transactional_id: String) -> FindTransactionCoordinatorRequest { FindTransactionCoordinatorRequest { transactional_id } }
fn f802(a: FindTransactionCoordinatorRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f803<R: Request>(a: i16, b: i32, c: &[u8]) -> Result<R::Response, WireError> { decode_response::<R>(a, b, c) }
fn f804(group_id: String) -> DeleteGroupsRequest { DeleteGroupsRequest { group_id } }
fn f805(a: DeleteGroupsRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f806(group_id: String, error_code: i16) -> DeletedGroup { DeletedGroup { group_id, error_code } }
fn f807(a: DeletedGroup) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f808(group_id: String) -> DescribeRequest { DescribeRequest { group_id } }
fn f809(a: DescribeRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f810(error_code: i16, error_message: Option<String>, group_id: String, state: String, group_epoch: i32, assignment_epoch: i32, topology: Option<DescribedTopology>, members: Vec<DescribedMember>, assignor_name: Option<String>) -> DescribedGroup { DescribedGroup { error_code, error_message, group_id, state, group_epoch, assignment_epoch, topology, members, assignor_name } }
fn f811(a: &DescribedGroup, b: i16, c: &mut Writer) { a.write(b, c) }
fn f812(a: DescribedGroup) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f813(member_id: String, member_epoch: i32, instance_id: Option<String>, rack_id: Option<String>, client_id: String, client_host: String, topology_epoch: i32, process_id: String, endpoint: Option<Endpoint>, client_tags: Vec<KeyValue>, assignment: TaskLists, target_assignment: TaskLists) -> DescribedMember { DescribedMember { member_id, member_epoch, instance_id, rack_id, client_id, client_host, topology_epoch, process_id, endpoint, client_tags, assignment, target_assignment } }
fn f814(a: DescribedMember) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f815(id: String, source_topics: Vec<String>, repartition_sink_topics: Vec<String>, state_changelog_topics: Vec<WireTopicInfo>, repartition_source_topics: Vec<WireTopicInfo>) -> DescribedSubtopology { DescribedSubtopology { id, source_topics, repartition_sink_topics, state_changelog_topics, repartition_source_topics } }
fn f816(a: DescribedSubtopology) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f817(epoch: i32, subtopologies: Option<Vec<DescribedSubtopology>>) -> DescribedTopology { DescribedTopology { epoch, subtopologies } }
fn f818(a: DescribedTopology) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f819(error_code: i16, group_id: String, state: String, members: Vec<DescribeClassicClassicMember>) -> ClassicGroup { ClassicGroup { error_code, group_id, state, members } }
fn f820(a: ClassicGroup) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f821(member_id: String, instance_id: Option<String>, client_id: String, client_host: String, assignment: Vec<u8>) -> DescribeClassicClassicMember { DescribeClassicClassicMember { member_id, instance_id, client_id, client_host, assignment } }
fn f822(a: DescribeClassicClassicMember) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f823(group_id: String) -> DescribeClassicRequest { DescribeClassicRequest { group_id } }
fn f824(a: DescribeClassicRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f825(error_code: i16, error_message: Option<String>, group_id: String, state: String, epoch: i32, members: Vec<ConsumerMember>) -> ConsumerGroupState { ConsumerGroupState { error_code, error_message, group_id, state, epoch, members } }
fn f826(a: ConsumerGroupState) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f827(member_id: String, instance_id: Option<String>, epoch: i32, client_id: String, client_host: String, assignment: Vec<TopicPartitions>) -> ConsumerMember { ConsumerMember { member_id, instance_id, epoch, client_id, client_host, assignment } }
fn f828(a: ConsumerMember) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f829(group_id: String) -> DescribeConsumerRequest { DescribeConsumerRequest { group_id } }
fn f830(a: DescribeConsumerRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f831<R: Request>(a: &R, b: i16, c: i32, d: &str) -> Vec<u8> { encode_request::<R>(a, b, c, d) }
fn f832(first_offset: i64, last_offset: i64, timestamp_ms: i64, producer_id: i64, producer_epoch: i16, kind: BatchKind) -> BatchHead { BatchHead { first_offset, last_offset, timestamp_ms, producer_id, producer_epoch, kind } }
fn f833(a: BatchHead) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f834(a: &BatchKind) { match a { BatchKind::Plain => (), BatchKind::Transactional => (), BatchKind::Marker { commits } => is::<&bool>(commits) } }
fn f835(a: BatchKind) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f836(topic: String, partition: i32, offset: i64, max_bytes: i32) -> FetchRequest { FetchRequest { topic, partition, offset, max_bytes } }
fn f837(a: FetchRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f838(error_code: i16, high_watermark: i64, last_stable_offset: i64, start: i64, batches: Vec<BatchHead>) -> FetchedLog { FetchedLog { error_code, high_watermark, last_stable_offset, start, batches } }
fn f839(a: FetchedLog) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f840(a: &[u8]) -> Result<Vec<BatchHead>, WireError> { fetch_batch_heads(a) }
fn f841(group_id: String, member_id: String, member_epoch: i32, endpoint_epoch: i32, instance_id: Option<String>, rack_id: Option<String>, rebalance_timeout_ms: i32, topology: Option<WireTopology>, tasks: Option<TaskLists>, process_id: Option<String>, endpoint: Option<Endpoint>, client_tags: Option<Vec<KeyValue>>, task_offsets: Option<Vec<TaskOffset>>, task_end_offsets: Option<Vec<TaskOffset>>, shutdown_application: bool) -> HeartbeatRequest { HeartbeatRequest { group_id, member_id, member_epoch, endpoint_epoch, instance_id, rack_id, rebalance_timeout_ms, topology, tasks, process_id, endpoint, client_tags, task_offsets, task_end_offsets, shutdown_application } }
fn f842(a: &mut Reader<'_>) -> Result<HeartbeatRequest, WireError> { HeartbeatRequest::read(a) }
fn f843(a: HeartbeatRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f844(throttle_time_ms: i32, error_code: i16, error_message: Option<String>, member_id: String, member_epoch: i32, heartbeat_interval_ms: i32, acceptable_recovery_lag: i64, task_offset_interval_ms: i32, status: Option<Vec<WireStatus>>, tasks: Option<TaskLists>, topology_description_required: bool, endpoint_epoch: i32, endpoints: Option<Vec<EndpointPartitions>>) -> HeartbeatResponse { HeartbeatResponse { throttle_time_ms, error_code, error_message, member_id, member_epoch, heartbeat_interval_ms, acceptable_recovery_lag, task_offset_interval_ms, status, tasks, topology_description_required, endpoint_epoch, endpoints } }
fn f845(a: &HeartbeatResponse, b: i16, c: &mut Writer) { a.write(b, c) }
fn f846(a: HeartbeatResponse) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f847(id: i32, host: String, port: i32, rack: Option<String>) -> Broker { Broker { id, host, port, rack } }
fn f848(a: Broker) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f849(brokers: Vec<Broker>, cluster_id: Option<String>, topics: Vec<TopicMetadata>, operations: i32) -> Metadata { Metadata { brokers, cluster_id, topics, operations } }
fn f850(a: Metadata) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f851(topics: Vec<String>, operations: bool) -> MetadataRequest { MetadataRequest { topics, operations } }
fn f852(a: MetadataRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f853(name: String) -> Named { Named { name } }
fn f854(a: Named) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f855(error_code: i16, partition: i32, leader: i32, leader_epoch: i32, replicas: Vec<i32>, in_sync: Vec<i32>, offline: Vec<i32>) -> PartitionMetadata { PartitionMetadata { error_code, partition, leader, leader_epoch, replicas, in_sync, offline } }
fn f856(a: PartitionMetadata) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f857(error_code: i16, name: String, is_internal: bool, partitions: Vec<PartitionMetadata>, operations: i32) -> TopicMetadata { TopicMetadata { error_code, name, is_internal, partitions, operations } }
fn f858(a: TopicMetadata) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f859(partition: i32, offset: i64, leader_epoch: i32, metadata: Option<String>) -> CommitPartition { CommitPartition { partition, offset, leader_epoch, metadata } }
fn f860(a: CommitPartition) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f861(partition: i32, error_code: i16) -> CommittedPartition { CommittedPartition { partition, error_code } }
fn f862(a: CommittedPartition) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f863(group_id: String, member_epoch: i32, member_id: String, instance_id: Option<String>, topics: Vec<CommitTopic>) -> OffsetCommitRequest { OffsetCommitRequest { group_id, member_epoch, member_id, instance_id, topics } }
fn f864(a: OffsetCommitRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f865(group_id: String, topics: Vec<FetchedTopic>, error_code: i16) -> FetchedGroup { FetchedGroup { group_id, topics, error_code } }
fn f866(a: FetchedGroup) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f867(partition: i32, offset: i64, leader_epoch: i32, metadata: Option<String>, error_code: i16) -> FetchedPartition { FetchedPartition { partition, offset, leader_epoch, metadata, error_code } }
fn f868(a: FetchedPartition) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f869(group_id: String, topics: Option<Vec<FetchTopic>>, require_stable: bool) -> OffsetFetchRequest { OffsetFetchRequest { group_id, topics, require_stable } }
fn f870(a: OffsetFetchRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request + Wire { a }
fn f871<'a>(a: &'a [u8]) -> Reader<'a> { <Reader<'a>>::new(a) }
fn f872<'a>(a: &mut Reader<'a>, b: usize) -> Result<&'a [u8], WireError> { a.take(b) }
fn f873<'a>(a: &mut Reader<'a>) -> Result<i8, WireError> { a.i8() }
fn f874<'a>(a: &mut Reader<'a>) -> Result<i16, WireError> { a.i16() }
fn f875<'a>(a: &mut Reader<'a>) -> Result<u16, WireError> { a.u16() }
fn f876<'a>(a: &mut Reader<'a>) -> Result<i32, WireError> { a.i32() }
fn f877<'a>(a: &mut Reader<'a>) -> Result<i64, WireError> { a.i64() }
fn f878<'a>(a: &mut Reader<'a>) -> Result<bool, WireError> { a.bool() }
fn f879<'a>(a: &mut Reader<'a>) -> Result<u32, WireError> { a.uvarint() }
fn f880<'a>(a: &mut Reader<'a>) -> Result<Option<String>, WireError> { a.opt_string() }
fn f881<'a>(a: &mut Reader<'a>) -> Result<String, WireError> { a.string() }
fn f882<'a>(a: &mut Reader<'a>) -> Result<Option<String>, WireError> { a.short_string() }
fn f883<'a>(a: &mut Reader<'a>) -> Result<Vec<u8>, WireError> { a.bytes() }
fn f884<'a, T: Wire>(a: &mut Reader<'a>) -> Result<Option<Vec<T>>, WireError> { a.opt_list::<T>() }
fn f885<'a, T: Wire>(a: &mut Reader<'a>) -> Result<Vec<T>, WireError> { a.list::<T>() }
fn f886<'a, T: Wire>(a: &mut Reader<'a>) -> Result<Option<T>, WireError> { a.opt_struct::<T>() }
fn f887<'a>(a: &mut Reader<'a>) -> Result<Vec<(u32, &'a [u8])>, WireError> { a.tags() }
fn f888<'a>(a: &mut Reader<'a>) -> Result<(), WireError> { a.skip_tags() }
fn f889<'a>(a: &Reader<'a>) -> Result<(), WireError> { a.end() }
fn f890<'a, T: Wire>(a: &mut Reader<'a>) -> Result<T, WireError> { a.nested::<T>() }
fn f891<'a>(a: Reader<'a>) -> impl Send + Sync + Debug { a }
fn f892(auth_bytes: Vec<u8>) -> SaslAuthenticateRequest { SaslAuthenticateRequest { auth_bytes } }
fn f893(a: SaslAuthenticateRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f894(error_code: i16, error_message: Option<String>, auth_bytes: Vec<u8>, session_lifetime_ms: i64) -> SaslAuthenticateResponse { SaslAuthenticateResponse { error_code, error_message, auth_bytes, session_lifetime_ms } }
fn f895(a: SaslAuthenticateResponse) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f896(mechanism: String) -> SaslHandshakeRequest { SaslHandshakeRequest { mechanism } }
fn f897(a: SaslHandshakeRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f898(error_code: i16, mechanisms: Vec<String>) -> SaslHandshakeResponse { SaslHandshakeResponse { error_code, mechanisms } }
fn f899(a: SaslHandshakeResponse) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f900(host: String, port: u16) -> Endpoint { Endpoint { host, port } }
fn f901(a: Endpoint) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f902(endpoint: Endpoint, active: Vec<TopicPartitions>, standby: Vec<TopicPartitions>) -> EndpointPartitions { EndpointPartitions { endpoint, active, standby } }
fn f903(a: EndpointPartitions) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f904(key: String, value: String) -> KeyValue { KeyValue { key, value } }
fn f905(a: KeyValue) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f906(subtopology_id: String, partitions: Vec<i32>) -> TaskIds { TaskIds { subtopology_id, partitions } }
fn f907(a: TaskIds) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f908(active: Vec<TaskIds>, standby: Vec<TaskIds>, warmup: Vec<TaskIds>) -> TaskLists { TaskLists { active, standby, warmup } }
fn f909(a: TaskLists) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f910(subtopology_id: String, partition: i32, offset: i64) -> TaskOffset { TaskOffset { subtopology_id, partition, offset } }
fn f911(a: TaskOffset) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f912<P>(name: String, partitions: Vec<P>) -> TopicOf<P> { TopicOf { name, partitions } }
fn f913<P: Clone>(a: TopicOf<P>) -> impl Clone { a }
fn f914<P: Debug>(a: TopicOf<P>) -> impl Debug { a }
fn f915<P: Default>(a: TopicOf<P>) -> impl Default { a }
fn f916<P: PartialEq>(a: TopicOf<P>) -> impl PartialEq { a }
fn f917<P: Eq>(a: TopicOf<P>) -> impl Eq { a }
fn f918<P: Wire>(a: TopicOf<P>) -> impl Wire { a }
fn f919(topic: String, partitions: Vec<i32>) -> TopicPartitions { TopicPartitions { topic, partitions } }
fn f920(a: TopicPartitions) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f921(source_topics: Vec<i16>, source_topic_regex: Vec<i16>, repartition_source_topics: Vec<i16>) -> WireCopartitionGroup { WireCopartitionGroup { source_topics, source_topic_regex, repartition_source_topics } }
fn f922(a: WireCopartitionGroup) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f923(code: i8, detail: String) -> WireStatus { WireStatus { code, detail } }
fn f924(a: WireStatus) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f925(a: Status) -> impl From<&'static WireStatus> { a }
fn f926(id: String, source_topics: Vec<String>, source_topic_regex: Vec<String>, state_changelog_topics: Vec<WireTopicInfo>, repartition_sink_topics: Vec<String>, repartition_source_topics: Vec<WireTopicInfo>, copartition_groups: Vec<WireCopartitionGroup>) -> WireSubtopology { WireSubtopology { id, source_topics, source_topic_regex, state_changelog_topics, repartition_sink_topics, repartition_source_topics, copartition_groups } }
fn f927(a: WireSubtopology) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f928(name: String, partitions: i32, replication_factor: i16, configs: Vec<KeyValue>) -> WireTopicInfo { WireTopicInfo { name, partitions, replication_factor, configs } }
fn f929(a: WireTopicInfo) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f930(a: TopicInfo) -> impl From<&'static WireTopicInfo> { a }
fn f931(epoch: i32, subtopologies: Vec<WireSubtopology>) -> WireTopology { WireTopology { epoch, subtopologies } }
fn f932(a: WireTopology) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f933(producer_id: i64, producer_epoch: i32, last_sequence: i32, last_timestamp_ms: i64, coordinator_epoch: i32, txn_start_offset: i64) -> ActiveProducer { ActiveProducer { producer_id, producer_epoch, last_sequence, last_timestamp_ms, coordinator_epoch, txn_start_offset } }
fn f934(a: ActiveProducer) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f935(topics: Vec<TopicOf<i32>>) -> DescribeProducersRequest { DescribeProducersRequest { topics } }
fn f936(a: DescribeProducersRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f937(transactional_ids: Vec<String>) -> DescribeTransactionsRequest { DescribeTransactionsRequest { transactional_ids } }
fn f938(a: DescribeTransactionsRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f939(error_code: i16, transactional_id: String, state: String, timeout_ms: i32, start_time_ms: i64, producer_id: i64, producer_epoch: i16, topics: Vec<TopicPartitions>) -> DescribedTransaction { DescribedTransaction { error_code, transactional_id, state, timeout_ms, start_time_ms, producer_id, producer_epoch, topics } }
fn f940(a: DescribedTransaction) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f941(states: Vec<String>, producer_ids: Vec<i64>) -> ListTransactionsRequest { ListTransactionsRequest { states, producer_ids } }
fn f942(a: ListTransactionsRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f943(error_code: i16, transactions: Vec<ListedTransaction>) -> ListTransactionsResponse { ListTransactionsResponse { error_code, transactions } }
fn f944(a: ListTransactionsResponse) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f945(transactional_id: String, producer_id: i64, state: String) -> ListedTransaction { ListedTransaction { transactional_id, producer_id, state } }
fn f946(a: ListedTransaction) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f947(producer_id: i64, topics: Vec<CommittedTopic>) -> MarkerResult { MarkerResult { producer_id, topics } }
fn f948(a: MarkerResult) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f949(partition: i32, error_code: i16, error_message: Option<String>, producers: Vec<ActiveProducer>) -> PartitionProducers { PartitionProducers { partition, error_code, error_message, producers } }
fn f950(a: PartitionProducers) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Wire { a }
fn f951(transactional_id: String, group_id: String) -> WriteProbeRequest { WriteProbeRequest { transactional_id, group_id } }
fn f952(a: WriteProbeRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f953(producer_id: i64, producer_epoch: i16, coordinator_epoch: i32, topic: TopicOf<i32>) -> WriteTxnMarkersRequest { WriteTxnMarkersRequest { producer_id, producer_epoch, coordinator_epoch, topic } }
fn f954(a: WriteTxnMarkersRequest) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Request { a }
fn f955(a: String) -> impl Wire { a }
fn f956(a: i32) -> impl Wire { a }
fn f957(a: i16) -> impl Wire { a }
fn f958(a: i64) -> impl Wire { a }
fn f959<S_: Wire>(a: &S_, b: &mut Writer) { <S_ as Wire>::write(a, b) }
fn f960<S_: Wire>(a: &mut Reader<'_>) -> Result<S_, WireError> { <S_ as Wire>::read(a) }
impl<S_> Wire for Implementor<S_> where Self: Sized { fn write(self: &Self, _: &mut Writer) { loop {} } fn read(_: &mut Reader<'_>) -> Result<Self, WireError> { loop {} } }
fn f962(a: &WireError) { match a { WireError::Truncated { at, needed, left } => is::<(&usize, &usize, &usize)>((at, needed, left)), WireError::Impossible { what, value, at } => is::<(&&'static str, &i64, &usize)>((what, value, at)), WireError::NotUtf8 { at } => is::<&usize>(at), WireError::LeftOver { left } => is::<&usize>(left), WireError::Correlation { expected, got } => is::<(&i32, &i32)>((expected, got)), _ => () } }
fn f963(a: WireError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f964() -> Writer { Writer::new() }
fn f965(a: Writer) -> Vec<u8> { a.into_bytes() }
fn f966(a: &mut Writer, b: i8) { a.i8(b) }
fn f967(a: &mut Writer, b: i16) { a.i16(b) }
fn f968(a: &mut Writer, b: u16) { a.u16(b) }
fn f969(a: &mut Writer, b: i32) { a.i32(b) }
fn f970(a: &mut Writer, b: i64) { a.i64(b) }
fn f971(a: &mut Writer, b: bool) { a.bool(b) }
fn f972(a: &mut Writer, b: u32) { a.uvarint(b) }
fn f973(a: &mut Writer, b: &str) { a.string(b) }
fn f974(a: &mut Writer, b: Option<&str>) { a.opt_string(b) }
fn f975(a: &mut Writer, b: &[u8]) { a.bytes(b) }
fn f976(a: &mut Writer, b: &str) { a.short_string(b) }
fn f977<T: Wire>(a: &mut Writer, b: &[T]) { a.list::<T>(b) }
fn f978<T: Wire>(a: &mut Writer, b: Option<&[T]>) { a.opt_list::<T>(b) }
fn f979<T: Wire>(a: &mut Writer, b: Option<&T>) { a.opt_struct::<T>(b) }
fn f980(a: &mut Writer) { a.no_tags() }
fn f981(a: &mut Writer, b: &[u8]) { a.raw(b) }
fn f982<T: Wire>(a: &mut Writer, b: &T) { a.nested::<T>(b) }
fn f983(a: Writer) -> impl Default + Send + Sync + Debug { a }
fn f984(a: Vec<String>) -> ConsumerGroup { ConsumerGroup::new(a) }
fn f985(a: &ConsumerGroup, b: i64) -> bool { a.wants_topics(b) }
fn f986(a: &mut ConsumerGroup, b: TopicsReport, c: i64) { a.on_topics(b, c) }
fn f987(a: &ConsumerGroup, b: &HeartbeatRequest) -> ConsumerHeartbeatRequest { a.request(b) }
fn f988(a: &mut ConsumerGroup, b: ConsumerHeartbeatResponse) -> HeartbeatResponse { a.response(b) }
fn f989(a: ConsumerGroup) -> impl Send + Sync + Debug { a }
fn f990(a: &MembershipError) { match a { MembershipError::StreamsGroupsUnsupported { group, reason } => is::<(&String, &String)>((group, reason)), MembershipError::TopologyChanged { group, differences, broker_message } => is::<(&String, &Vec<String>, &String)>((group, differences, broker_message)), MembershipError::NotAStreamsGroup { group, broker_message } => is::<(&String, &String)>((group, broker_message)), MembershipError::OtherProtocol { group } => is::<&String>(group), MembershipError::BrokersTooOld { group, reason } => is::<(&String, &String)>((group, reason)), MembershipError::GroupAuthorization { group, broker_message } => is::<(&String, &String)>((group, broker_message)), MembershipError::GroupDeletion { group } => is::<&String>(group), MembershipError::TopicAuthorization { group, broker_message } => is::<(&String, &String)>((group, broker_message)), MembershipError::GroupFull { group, broker_message } => is::<(&String, &String)>((group, broker_message)), MembershipError::InvalidTopology { group, code, broker_message } => is::<(&String, &i16, &String)>((group, code, broker_message)), MembershipError::TopologyNotDescribable { reason } => is::<&String>(reason), MembershipError::Protocol { group, reason } => is::<(&String, &String)>((group, reason)), MembershipError::Unexpected { group, code, broker_message } => is::<(&String, &i16, &String)>((group, code, broker_message)), MembershipError::Unreachable { group, bootstrap, failing_ms, cause } => is::<(&String, &String, &i64, &String)>((group, bootstrap, failing_ms, cause)), MembershipError::Security { group, server, reason } => is::<(&String, &String, &String)>((group, server, reason)), MembershipError::ClusterAuthorization => (), MembershipError::RequestUnknown { server, request, version } => is::<(&String, &i16, &i16)>((server, request, version)), MembershipError::Setting { key, value, reason } => is::<(&&'static str, &String, &String)>((key, value, reason)), _ => () } }
fn f991(a: MembershipError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f992(a: &LostReason) { match a { LostReason::Fenced => (), LostReason::GroupDeleted => (), LostReason::PollIntervalExceeded => (), LostReason::OutOfStep => (), LostReason::ClaimInDoubt => (), _ => () } }
fn f993(a: LostReason) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f994(member_id: String, epoch: i32) -> MemberEpoch { MemberEpoch { member_id, epoch } }
fn f995(a: MemberEpoch) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f996(a: &MembershipCommand) { match a { MembershipCommand::Owned { assignment, active, standby } => is::<(&u64, &Vec<TaskId>, &Vec<TaskId>)>((assignment, active, standby)), MembershipCommand::TaskOffsets { offsets } => is::<&Vec<(TaskId, i64, i64)>>(offsets), MembershipCommand::HeartbeatNow => (), MembershipCommand::Alive { at_ms } => is::<&i64>(at_ms), MembershipCommand::Rejoin { member_id } => is::<&String>(member_id), MembershipCommand::Leave { shutdown_application } => is::<&bool>(shutdown_application), _ => () } }
fn f997(a: MembershipCommand) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f998(a: &MembershipEvent) { match a { MembershipEvent::Assigned { assignment, member, active, standby, ready, status } => is::<(&u64, &MemberEpoch, &Vec<TaskId>, &Vec<TaskId>, &bool, &Vec<Status>)>((assignment, member, active, standby, ready, status)), MembershipEvent::Rebalancing { assignment } => is::<&u64>(assignment), MembershipEvent::Epoch { member } => is::<&MemberEpoch>(member), MembershipEvent::Status { ready, status } => is::<(&bool, &Vec<Status>)>((ready, status)), MembershipEvent::Endpoints { endpoints } => is::<&Vec<EndpointPartitions>>(endpoints), MembershipEvent::Lost { assignment, reason } => is::<(&u64, &LostReason)>((assignment, reason)), MembershipEvent::Refused { error } => is::<&MembershipError>(error), MembershipEvent::Fatal { error } => is::<&MembershipError>(error), MembershipEvent::Left => (), _ => () } }
fn f999(a: MembershipEvent) -> impl Clone + Send + Sync + Debug { a }
fn f1000(code: StatusCode, detail: String) -> Status { Status { code, detail } }
fn f1001(a: &Status) -> bool { a.lets_tasks_run() }
fn f1002(a: Status) -> impl Clone + Eq + From<&'static WireStatus> + PartialEq + Send + Sync + Debug { a }
fn f1003(a: &StatusCode) { match a { StatusCode::StaleTopology => (), StatusCode::MissingSourceTopics => (), StatusCode::IncorrectlyPartitionedTopics => (), StatusCode::MissingInternalTopics => (), StatusCode::ShutdownApplication => (), StatusCode::AssignmentDelayed => (), StatusCode::Unknown(a) => is::<&i8>(a), _ => () } }
fn f1004(a: StatusCode) -> i8 { a.number() }
fn f1005(a: StatusCode) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1006(a: &mut VecDeque<MembershipEvent>) -> bool { overtaken_by_loss(a) }
fn f1007(active: Vec<TaskId>, standby: Vec<TaskId>) -> GivenTasks { GivenTasks { active, standby } }
fn f1008(a: GivenTasks) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1009(a: &mut TaskGate, b: GivenTasks, c: bool, d: &[Status], e: i64) -> GivenTasks { a.assigned(b, c, d, e) }
fn f1010(a: &mut TaskGate, b: bool, c: &[Status], d: i64) -> Option<GivenTasks> { a.changed(b, c, d) }
fn f1011<'s>(a: &'s TaskGate, b: i64) -> Option<&'s str> { a.missing_source_topics(b) }
fn f1012(a: &mut TaskGate) { a.lost() }
fn f1013(a: &TaskGate, b: i64) -> bool { a.is_open(b) }
fn f1014(a: TaskGate) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1015(a: &mut Member, b: HeartbeatResponse, c: i64) -> Coordination { a.on_answer(b, c) }
fn f1016(a: &mut Member, b: &str, c: i64) { a.on_failure(b, c) }
fn f1017(a: &mut Member, b: MembershipError) { a.on_fatal(b) }
fn f1018(a: &mut Member, b: &DescribedGroup, c: i64) -> Coordination { a.on_described(b, c) }
fn f1019(a: MemberConfig, b: i64) -> Result<Member, MembershipError> { Member::new(a, b) }
fn f1020(a: &mut Member, b: u64, c: i64) { a.take_over(b, c) }
fn f1021(a: &Member) -> u64 { a.assignment() }
fn f1022(a: &mut Member) -> Option<MembershipEvent> { a.pop_event() }
fn f1023(a: &mut Member, b: i64) -> Step { a.next(b) }
fn f1024(a: &mut Member, b: MembershipCommand, c: i64) { a.on_command(b, c) }
fn f1025(a: Member) -> impl Send + Sync + Debug { a }
fn f1026(group_id: String, member_id: String, process_id: String, instance_id: Option<String>, rack_id: Option<String>, client_tags: Vec<(String, String)>, endpoint: Option<(String, u16)>, rebalance_timeout_ms: i32, max_poll_interval_ms: i64, heartbeat_max_ms: Option<i64>, topology: GroupTopology, bootstrap: String) -> MemberConfig { MemberConfig { group_id, member_id, process_id, instance_id, rack_id, client_tags, endpoint, rebalance_timeout_ms, max_poll_interval_ms, heartbeat_max_ms, topology, bootstrap } }
fn f1027(a: MemberConfig) -> impl Clone + Send + Sync + Debug { a }
fn f1028(a: &Step) { match a { Step::Heartbeat(a) => is::<&Box<HeartbeatRequest>>(a), Step::Describe(a) => is::<&DescribeRequest>(a), Step::Wait { until_ms } => is::<&i64>(until_ms), Step::End => () } }
fn f1029(a: Step) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1030(a: &Answer) { match a { Answer::Accepted => (), Answer::OtherCoordinator => (), Answer::Retry => (), Answer::Fenced => (), Answer::NotFound => (), Answer::TopicAuthorization => (), Answer::Refused(a) => is::<&i16>(a) } }
fn f1031(a: Answer) -> impl Clone + Copy + Eq + From<i16> + PartialEq + Send + Sync + Debug { a }
fn f1032(a: &Coordination) { match a { Coordination::Keep => (), Coordination::FindAgain => () } }
fn f1033(a: Coordination) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1034(a: &GroupTopology, b: &GroupTopology) -> Vec<String> { differences(a, b) }
fn f1035(source_topics: Vec<String>, repartition_topics: Vec<String>) -> CopartitionGroup { CopartitionGroup { source_topics, repartition_topics } }
fn f1036(a: CopartitionGroup) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1037(subtopologies: Vec<Subtopology>) -> GroupTopology { GroupTopology { subtopologies } }
fn f1038(a: &GroupTopology) -> Vec<String> { a.source_topics() }
fn f1039(a: &GroupTopology) -> Result<WireTopology, TopologyWireTopologyError> { a.to_wire() }
fn f1040(a: &DescribedTopology) -> Option<GroupTopology> { GroupTopology::from_described(a) }
fn f1041(a: GroupTopology) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1042(id: u32, source_topics: Vec<String>, repartition_sink_topics: Vec<String>, repartition_source_topics: Vec<TopicInfo>, state_changelog_topics: Vec<TopicInfo>, copartition_groups: Vec<CopartitionGroup>) -> Subtopology { Subtopology { id, source_topics, repartition_sink_topics, repartition_source_topics, state_changelog_topics, copartition_groups } }
fn f1043(a: Subtopology) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1044(name: String, partitions: i32, replication_factor: i16, configs: Vec<(String, String)>) -> TopicInfo { TopicInfo { name, partitions, replication_factor, configs } }
fn f1045(a: TopicInfo) -> impl Clone + Default + Eq + From<&'static WireTopicInfo> + PartialEq + Send + Sync + Debug { a }
fn f1046(a: &TopologyWireTopologyError) { match a { TopologyWireTopologyError::CopartitionTopicUnknown { subtopology, topic } => is::<(&u32, &String)>((subtopology, topic)), TopologyWireTopologyError::TooManyTopics { subtopology } => is::<&u32>(subtopology), _ => () } }
fn f1047(a: TopologyWireTopologyError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f1048(a: &Group) { match a { Group::Client => (), Group::Thread => (), Group::StateUpdater => (), Group::Task => (), Group::Node => (), Group::Topic => (), Group::State => (), Group::RecordCache => () } }
fn f1049(a: Group) -> &'static str { a.java() }
fn f1050(a: Group) -> &'static [&'static str] { a.labels() }
fn f1051(a: Group) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1052(a: &Kind) { match a { Kind::Counter => (), Kind::Gauge => (), Kind::Histogram => () } }
fn f1053(a: Kind) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1054(group: Group, name: &'static str, kind: Kind, unit: Unit, origin: Origin, level: RecordingLevel, label: &'static str, help: &'static str) -> Metric { Metric { group, name, kind, unit, origin, level, label, help } }
fn f1055(a: &Metric) -> &'static [f64] { a.buckets() }
fn f1056(a: &Metric) -> String { a.published_name() }
fn f1057(a: Metric) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1058(a: &Origin) { match a { Origin::Java => (), Origin::Ours => () } }
fn f1059(a: Origin) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1060(a: &RecordingLevel) { match a { RecordingLevel::Info => (), RecordingLevel::Debug => (), RecordingLevel::Trace => () } }
fn f1061(a: RecordingLevel) -> &'static str { a.name() }
fn f1062(a: RecordingLevel) -> impl Clone + Copy + Default + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug { a }
fn f1063(a: &Unit) { match a { Unit::Count => (), Unit::Records => (), Unit::Seconds => (), Unit::Milliseconds => (), Unit::Nanoseconds => (), Unit::Bytes => (), Unit::Ratio => (), Unit::State => () } }
fn f1064(a: Unit) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1065() { describe() }
fn f1066() -> String { metrics_render_documentation() }
fn f1067(a: &RecordFailure) { is::<&i64>(&a.at_ms); is::<&TaskId>(&a.task); is::<&ErrorStage>(&a.stage); is::<&Option<String>>(&a.node); is::<&Option<(TopicPartition, i64)>>(&a.record); is::<&String>(&a.message); is::<&Option<Arc<str>>>(&a.dead_letter_topic); }
fn f1068(a: RecordFailure) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1069(a: &MetersDirection) { match a { MetersDirection::Consumed => (), MetersDirection::Produced => () } }
fn f1070(a: MetersDirection) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1071(a: &NodeMeter) { is::<&Arc<str>>(&a.node); is::<&Cell<u64>>(&a.records); is::<&Samples>(&a.e2e_ms); is::<&Cell<u64>>(&a.suppressed); is::<&Cell<u64>>(&a.finals); is::<&Samples>(&a.finals_ns); }
fn f1072(a: &NodeMeter) { a.let_go() }
fn f1073<E>(a: &NodeMeter, b: impl FnOnce() -> Result<u64, E>) -> Result<(), E> { a.emit_finals::<E>(b) }
fn f1074(a: NodeMeter) -> impl Send + Debug { a }
fn f1075(a: &Rc<StoreMeter>) -> OpenIterator { OpenIterator::new(a) }
fn f1076(a: OpenIterator) -> impl Debug { a }
fn f1077(level: RecordingLevel, clock_ns: Option<fn() -> u64>) -> Recording { Recording { level, clock_ns } }
fn f1078(a: &Recording) -> Option<u64> { a.now_ns() }
fn f1079(a: &Recording) -> Option<u64> { a.detailed_ns() }
fn f1080(a: &Recording, b: Option<u64>) -> Option<u64> { a.since_ns(b) }
fn f1081(a: Recording) -> impl Clone + Copy + Default + Send + Sync + Debug { a }
fn f1082(a: &StoreMeter) { is::<&Arc<str>>(&a.store); is::<&&'static str>(&a.scope); is::<&Cell<u64>>(&a.lookups); is::<&Cell<u64>>(&a.hits); is::<&Cell<u64>>(&a.open_iterators); is::<&Samples>(&a.iterators_ns); is::<&Samples>(&a.buffer_bytes); is::<&Samples>(&a.buffer_count); }
fn f1083(a: &StoreMeter, b: usize, c: usize) { a.buffered(b, c) }
fn f1084(a: &StoreMeter) -> StoreOp { a.read_op() }
fn f1085(a: &StoreMeter) -> Option<u64> { a.start() }
fn f1086(a: &StoreMeter, b: StoreOp, c: Option<u64>) -> Option<u64> { a.done(b, c) }
fn f1087<'s>(a: &'s StoreMeter, b: StoreOp) -> Option<&'s Samples> { a.op_ns(b) }
fn f1088(a: StoreMeter) -> impl Send + Debug { a }
fn f1089(a: &StoreOp) { match a { StoreOp::Put => (), StoreOp::Get => (), StoreOp::Fetch => (), StoreOp::Range => (), StoreOp::All => (), StoreOp::PrefixScan => (), StoreOp::Flush => () } }
fn f1090(a: StoreOp) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1091(a: &TaskMeters) { is::<&Recording>(&a.recording); is::<&Cell<u64>>(&a.busy_ns); is::<&Cell<u64>>(&a.punctuating_ns); is::<&Samples>(&a.punctuations_ns); is::<&Samples>(&a.records_ns); is::<&Samples>(&a.lateness_ms); }
fn f1092(a: Recording) -> Rc<TaskMeters> { TaskMeters::new(a) }
fn f1093(a: &TaskMeters, b: &str) -> Rc<NodeMeter> { a.node(b) }
fn f1094(a: &TaskMeters, b: &str, c: &str, d: MetersDirection) -> Rc<TopicMeter> { a.topic(b, c, d) }
fn f1095(a: &TaskMeters, b: &str, c: &'static str) -> Rc<StoreMeter> { a.store(b, c) }
fn f1096(a: &TaskMeters) -> Vec<Rc<NodeMeter>> { a.nodes() }
fn f1097(a: &TaskMeters) -> Vec<Rc<TopicMeter>> { a.topics() }
fn f1098(a: &TaskMeters) -> Vec<Rc<StoreMeter>> { a.stores() }
fn f1099(a: TaskMeters) -> impl Default + Debug { a }
fn f1100(a: &TopicMeter) { is::<&Arc<str>>(&a.node); is::<&Arc<str>>(&a.topic); is::<&MetersDirection>(&a.direction); is::<&Cell<u64>>(&a.records); is::<&Cell<u64>>(&a.bytes); }
fn f1101(a: &TopicMeter, b: u64, c: usize) { a.count(b, c) }
fn f1102(a: TopicMeter) -> impl Send + Debug { a }
fn f1103(a: &Samples, b: u64) { a.note(b) }
fn f1104(a: &Samples) -> u64 { a.count() }
fn f1105(a: &Samples, b: impl FnMut(u64)) { a.take(b) }
fn f1106(a: Samples) -> impl Default + Send + Debug { a }
fn f1107(a: &[u8]) -> i32 { murmur2(a) }
fn f1108(a: &[u8], b: i32) -> i32 { partition_for_key(a, b) }
fn f1109(a: &[u8]) -> [u8; 16] { hash128(a) }
fn f1110(a: &OperationsChange) { match a { OperationsChange::Paused(a) => is::<&bool>(a), OperationsChange::SubtopologyPaused { subtopology, paused } => is::<(&u32, &bool)>((subtopology, paused)), OperationsChange::StreamThreads(a) => is::<&usize>(a), OperationsChange::RecordsPerSecond(a) => is::<&Option<u32>>(a), OperationsChange::Handler { key, value } => is::<(&String, &String)>((key, value)), OperationsChange::LogLevel(a) => is::<&String>(a), _ => () } }
fn f1111(a: OperationsChange) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f1112(what: String, old: String, new: String) -> Changed { Changed { what, old, new } }
fn f1113(a: Changed) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1114<S_: Operations>(a: &S_) -> OperationsStatus { <S_ as Operations>::status(a) }
fn f1115<S_: Operations>(a: &S_, b: &str, c: &OperationsChange) -> ProcessResult<Changed> { <S_ as Operations>::change(a, b, c) }
impl<S_> Operations for Implementor<S_> where Self: Send + Sync { fn status(self: &Self) -> OperationsStatus { loop {} } fn change(self: &Self, _: &str, _: &OperationsChange) -> ProcessResult<Changed> { loop {} } }
fn f1117(paused: bool, paused_subtopologies: BTreeSet<u32>, stream_threads: usize, records_per_second: Option<u32>, handlers: BTreeMap<String, String>, log_level: Option<String>) -> OperationsStatus { OperationsStatus { paused, paused_subtopologies, stream_threads, records_per_second, handlers, log_level } }
fn f1118(a: OperationsStatus) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1119<'a>(topic: u32, partition: i32, timestamp_ms: i64, key: Option<&'a [u8]>, value: Option<&'a [u8]>, headers: HeaderIter<'a>, slot: u32) -> OutRecord<'a> { OutRecord { topic, partition, timestamp_ms, key, value, headers, slot } }
fn f1120<'a>(a: OutRecord<'a>) -> impl Clone + Send + Sync + Debug { a }
fn f1121(a: &mut Outbox, b: &str) -> u32 { a.topic(b) }
fn f1122<'s>(a: &'s Outbox) -> &'s [Arc<str>] { a.topic_names() }
fn f1123<'h>(a: &mut Outbox, b: u32, c: i32, d: i64, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>, h: u32) -> Result<(), RecordTooLarge> { a.push(b, c, d, e, f, g, h) }
fn f1124(a: &Outbox) -> usize { a.len() }
fn f1125(a: &Outbox) -> bool { a.is_empty() }
fn f1126(a: &Outbox) -> usize { a.bytes() }
fn f1127(a: &Outbox) -> usize { a.heap_bytes() }
fn f1128(a: &Outbox) -> OutboxMark { a.mark() }
fn f1129(a: &mut Outbox, b: OutboxMark) { a.truncate(b) }
fn f1130(a: &mut Outbox) { a.clear() }
fn f1131(a: &mut Outbox, b: usize) { a.shrink(b) }
fn f1132<'s>(a: &'s Outbox, b: usize) -> impl ExactSizeIterator<Item = OutRecord<'s>> { a.iter_from(b) }
fn f1133<'s>(a: &'s Outbox) -> impl ExactSizeIterator<Item = OutRecord<'s>> { a.iter() }
fn f1134(a: Outbox) -> impl Default + Send + Sync + Debug { a }
fn f1135(a: OutboxMark) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1136(topic: String) -> RecordTooLarge { RecordTooLarge { topic } }
fn f1137(a: RecordTooLarge) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f1138<'a>(a: &HeaderIter<'a>) -> bool { a.is_empty() }
fn f1139<'a>(a: HeaderIter<'a>) -> impl Clone + Default + Iterator + Send + Sync + Debug { a }
fn f1140(a: HeaderIter<'_>) -> impl FusedIterator { a }
fn f1141() -> ForwardFailed { ForwardFailed }
fn f1142(a: ForwardFailed) -> impl Send + Sync + Error + Debug + Display { a }
fn f1143<KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &mut S_, b: &mut ProcessorContext<'_, KOut, VOut>) -> Result<(), BoxError> { <S_ as Processor<KIn, VIn, KOut, VOut>>::init(a, b) }
fn f1144<KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &mut S_, b: &mut ProcessorContext<'_, KOut, VOut>, c: Record<'_, KIn, VIn>) -> Result<(), BoxError> { <S_ as Processor<KIn, VIn, KOut, VOut>>::process(a, b, c) }
fn f1145<KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &mut S_, b: &mut ProcessorContext<'_, KOut, VOut>, c: PunctuatorId, d: i64) -> Result<(), BoxError> { <S_ as Processor<KIn, VIn, KOut, VOut>>::punctuate(a, b, c, d) }
fn f1146<KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &mut S_) { <S_ as Processor<KIn, VIn, KOut, VOut>>::close(a) }
impl<KIn, VIn, KOut, VOut, S_> Processor<KIn, VIn, KOut, VOut> for Implementor<S_> where Self: 'static { fn process(self: &mut Self, _: &mut ProcessorContext<'_, KOut, VOut>, _: Record<'_, KIn, VIn>) -> Result<(), BoxError> { loop {} } }
fn f1148<KOut, VOut>(a: &mut ProcessorContext<'_, KOut, VOut>, b: Record<'_, KOut, VOut>) -> Result<(), ForwardFailed> { a.forward(b) }
fn f1149<KOut, VOut>(a: &mut ProcessorContext<'_, KOut, VOut>, b: &str, c: Record<'_, KOut, VOut>) -> Result<(), BoxError> { a.forward_to(b, c) }
fn f1150<KOut, VOut, S: 'static>(a: &ProcessorContext<'_, KOut, VOut>, b: &str) -> Result<Rc<S>, TopologyError> { a.store::<S>(b) }
fn f1151<KOut, VOut, K: 'static, V: 'static>(a: &ProcessorContext<'_, KOut, VOut>, b: &str) -> Result<Rc<KeyValueStore<K, V>>, TopologyError> { a.key_value_store::<K, V>(b) }
fn f1152<KOut, VOut, K: 'static, V: 'static>(a: &ProcessorContext<'_, KOut, VOut>, b: &str) -> Result<Rc<TtlStore<K, V>>, TopologyError> { a.ttl_store::<K, V>(b) }
fn f1153<KOut, VOut, K: 'static, V: 'static>(a: &ProcessorContext<'_, KOut, VOut>, b: &str) -> Result<Rc<VersionedStore<K, V>>, TopologyError> { a.versioned_store::<K, V>(b) }
fn f1154<KOut, VOut, K: 'static, V: 'static>(a: &ProcessorContext<'_, KOut, VOut>, b: &str) -> Result<Rc<WindowStore<K, V>>, TopologyError> { a.window_store::<K, V>(b) }
fn f1155<KOut, VOut, K: DefaultSerde, V: DefaultSerde>(a: &ProcessorContext<'_, KOut, VOut>, b: &str) -> Result<GlobalStore<K, V>, TopologyError> { a.global_store::<K, V>(b) }
fn f1156<KOut, VOut, K: 'static, V: 'static>(a: &ProcessorContext<'_, KOut, VOut>, b: &str) -> Result<Rc<SessionStore<K, V>>, TopologyError> { a.session_store::<K, V>(b) }
fn f1157<KOut, VOut>(a: &mut ProcessorContext<'_, KOut, VOut>, b: Duration, c: PunctuationType) -> PunctuatorId { a.schedule_every(b, c) }
fn f1158<KOut, VOut>(a: &mut ProcessorContext<'_, KOut, VOut>, b: i64, c: Duration, d: PunctuationType) -> PunctuatorId { a.schedule_from(b, c, d) }
fn f1159<KOut, VOut>(a: &ProcessorContext<'_, KOut, VOut>) -> TaskId { a.task_id() }
fn f1160<KOut, VOut>(a: ProcessorContext<'_, KOut, VOut>) -> impl DerefMut + Deref { a }
fn f1161<P, KOut: 'static, VOut: 'static, KIn: 'static, VIn: 'static>(a: &mut NodeBuilder<'_>, b: P) -> Result<AnyNode, TopologyError> where P: Processor<KIn, VIn, KOut, VOut> { <ProcessorNode<P, KOut, VOut>>::build::<KIn, VIn>(a, b) }
fn f1162<P, F: Fn() -> P + Send + Sync + 'static>(a: F) -> impl ProcessorSupplier<P> { a }
fn f1163<P, S_: ProcessorSupplier<P>>(a: &S_) -> P { <S_ as ProcessorSupplier<P>>::get(a) }
impl<P, S_> ProcessorSupplier<P> for Implementor<S_> where Self: Send + Sync + 'static { fn get(self: &Self) -> P { loop {} } }
fn f1165(a: OutputTopic) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1166(a: &TaskContext) { is::<&TaskCounters>(&a.counters); }
fn f1167(a: &mut TaskContext, b: impl IntoIterator<Item = Arc<str>>, c: Children<RawBytes, RawBytes>) { a.take_bad_records(b, c) }
fn f1168(a: &mut TaskContext, b: &str) -> OperatorTime { a.operator_time(b) }
fn f1169(a: &mut TaskContext, b: OperatorTime, c: i64) -> i64 { a.observe(b, c) }
fn f1170(a: &TaskContext, b: OperatorTime) -> i64 { a.observed(b) }
fn f1171<'h>(a: &mut TaskContext, b: &str, c: i64, d: Option<&[u8]>, e: Option<&[u8]>, f: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>) -> ProcessResult { a.emit(b, c, d, e, f) }
fn f1172<'h>(a: &mut TaskContext, b: &str, c: i32, d: i64, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>) -> ProcessResult { a.emit_to(b, c, d, e, f, g) }
fn f1173(a: &mut TaskContext, b: &str) -> OutputTopic { a.output_topic(b) }
fn f1174<'h>(a: &mut TaskContext, b: OutputTopic, c: i32, d: i64, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>) -> ProcessResult { a.emit_on(b, c, d, e, f, g) }
fn f1175(a: &TaskContext) -> TaskId { a.task() }
fn f1176<'s>(a: &'s TaskContext) -> &'s Arc<ErrorHandlers> { a.handlers() }
fn f1177<'s>(a: &'s TaskContext) -> &'s RecordContext { a.record_context() }
fn f1178(a: &mut TaskContext, b: RecordContext) -> RecordContext { a.exchange_record_context(b) }
fn f1179<R>(a: &mut TaskContext, b: RecordContext, c: impl FnOnce(&mut TaskContext) -> R) -> R { a.at_place::<R>(b, c) }
fn f1180<R>(a: &mut TaskContext, b: impl FnOnce(&mut TaskContext) -> R) -> R { a.for_released::<R>(b) }
fn f1181(a: &TaskContext) -> i64 { a.stream_time_ms() }
fn f1182(a: &TaskContext) -> i64 { a.now_ms() }
fn f1183(a: &TaskContext) -> bool { a.has_waiting_input() }
fn f1184(a: &mut TaskContext) { a.request_commit() }
fn f1185<'s>(a: &'s mut TaskContext) -> &'s mut TaskState { a.state() }
fn f1186<'s>(a: &'s TaskContext) -> &'s TaskState { a.state_ref() }
fn f1187(a: &mut TaskContext, b: PunctuationType, c: i64, d: impl Fn(&mut TaskContext, PunctuatorId, i64) -> ProcessResult + 'static) -> PunctuatorId { a.schedule(b, c, d) }
fn f1188(a: &mut TaskContext, b: PunctuationType, c: i64, d: i64, e: impl Fn(&mut TaskContext, PunctuatorId, i64) -> ProcessResult + 'static) -> PunctuatorId { a.schedule_from(b, c, d, e) }
fn f1189(a: &mut TaskContext, b: PunctuatorId) { a.cancel(b) }
fn f1190(a: &TaskContext, b: &str) -> Option<i32> { a.partitions(b) }
fn f1191<'s>(a: &'s TaskContext) -> &'s Arc<Topics> { a.topics() }
fn f1192<'s>(a: &'s TaskContext) -> &'s GlobalStores { a.globals() }
fn f1193(a: &TaskContext) -> OutboxMark { a.outbox_mark() }
fn f1194(a: &TaskContext, b: Option<&str>) -> ErrorContext { a.error_context(b) }
fn f1195(a: &TaskContext) -> FailurePlace { a.place() }
fn f1196(a: &mut TaskContext, b: DropReason) { a.drop_record(b) }
fn f1197(a: &mut TaskContext) { a.leave_unpartitioned() }
fn f1198<R>(a: &mut TaskContext, b: &str, c: impl FnOnce() -> R) -> ProcessResult<Option<R>> { a.call_user::<R>(b, c) }
fn f1199<R>(a: &mut TaskContext, b: &str, c: impl FnOnce() -> Result<R, BoxError>) -> ProcessResult<Option<R>> { a.try_user::<R>(b, c) }
fn f1200(a: &mut TaskContext) { a.count_retried() }
fn f1201(a: &mut TaskContext, b: &str, c: BoxError) -> ProcessResult { a.user_code_failed(b, c) }
fn f1202(a: &mut TaskContext, b: &str, c: &dyn Display) -> Box<CoreError> { a.failed_for_good(b, c) }
fn f1203(a: &mut TaskContext, b: &str, c: impl FnOnce(&mut TaskContext) -> Result<(), BoxError>) -> ProcessResult { a.init_user(b, c) }
fn f1204(a: OperatorTime) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1205(a: &ErrorStage) { match a { ErrorStage::Deserialization => (), ErrorStage::Processing => (), ErrorStage::Production => () } }
fn f1206(a: ErrorStage) -> &'static str { a.name() }
fn f1207(a: ErrorStage) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1208(processed_records: u64, dropped_records: u64, dropped_by: [u64; 11], unpartitioned_records: u64, punctuations: u64, enforced_processing: u64, produced_records: u64, changelog_records: u64, record_errors: [u64; 3], dead_letters: u64, retried_records: u64, calls: u64, failed_calls: u64, paused_calls: u64, lookup_hits: u64, restored_records: u64) -> TaskCounters { TaskCounters { processed_records, dropped_records, dropped_by, unpartitioned_records, punctuations, enforced_processing, produced_records, changelog_records, record_errors, dead_letters, retried_records, calls, failed_calls, paused_calls, lookup_hits, restored_records } }
fn f1209(a: &mut TaskCounters, b: TaskCounters) { a.add(b) }
fn f1210(a: TaskCounters) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1211<K, V>(a: TypedSource<K, V>) -> DelayedSource<K, V> { DelayedSource(a) }
fn f1212<K: 'static, V: 'static>(a: DelayedSource<K, V>) -> impl SourceFactory { a }
fn f1213(a: &DropReason) { match a { DropReason::NullKey => (), DropReason::NullValue => (), DropReason::Late => (), DropReason::Expired => (), DropReason::InvalidTimestamp => (), DropReason::Unreadable => (), DropReason::Failed => (), DropReason::Unwritable => (), DropReason::TooLarge => (), DropReason::NoPartition => (), DropReason::Outdated => () } }
fn f1214(a: bool) -> DropReason { DropReason::null(a) }
fn f1215(a: bool) -> DropReason { DropReason::null_or_outdated(a) }
fn f1216(a: DropReason) -> &'static str { a.name() }
fn f1217(a: DropReason) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f1218<P>(a: P) -> FixedKey<P> { FixedKey(a) }
fn f1219<P, K: 'static, V: 'static, VOut: 'static>(a: FixedKey<P>) -> impl Processor<K, V, K, VOut> where P: FixedKeyProcessor<K, V, VOut> { a }
fn f1220<K, VOut>(a: &mut FixedKeyContext<'_, K, VOut>, b: FixedKeyRecord<'_, K, VOut>) -> Result<(), ForwardFailed> { a.forward(b) }
fn f1221<K, VOut>(a: &mut FixedKeyContext<'_, K, VOut>, b: &str, c: FixedKeyRecord<'_, K, VOut>) -> Result<(), BoxError> { a.forward_to(b, c) }
fn f1222<K, VOut, S: 'static>(a: &FixedKeyContext<'_, K, VOut>, b: &str) -> Result<Rc<S>, TopologyError> { a.store::<S>(b) }
fn f1223<K, VOut, KS: 'static, VS: 'static>(a: &FixedKeyContext<'_, K, VOut>, b: &str) -> Result<Rc<KeyValueStore<KS, VS>>, TopologyError> { a.key_value_store::<KS, VS>(b) }
fn f1224<K, VOut, KS: 'static, VS: 'static>(a: &FixedKeyContext<'_, K, VOut>, b: &str) -> Result<Rc<TtlStore<KS, VS>>, TopologyError> { a.ttl_store::<KS, VS>(b) }
fn f1225<K, VOut, KS: 'static, VS: 'static>(a: &FixedKeyContext<'_, K, VOut>, b: &str) -> Result<Rc<VersionedStore<KS, VS>>, TopologyError> { a.versioned_store::<KS, VS>(b) }
fn f1226<K, VOut, KS: 'static, VS: 'static>(a: &FixedKeyContext<'_, K, VOut>, b: &str) -> Result<Rc<WindowStore<KS, VS>>, TopologyError> { a.window_store::<KS, VS>(b) }
fn f1227<K, VOut, KS: 'static, VS: 'static>(a: &FixedKeyContext<'_, K, VOut>, b: &str) -> Result<Rc<SessionStore<KS, VS>>, TopologyError> { a.session_store::<KS, VS>(b) }
fn f1228<K, VOut, KS: DefaultSerde, VS: DefaultSerde>(a: &FixedKeyContext<'_, K, VOut>, b: &str) -> Result<GlobalStore<KS, VS>, TopologyError> { a.global_store::<KS, VS>(b) }
fn f1229<K, VOut>(a: &mut FixedKeyContext<'_, K, VOut>, b: i64, c: Duration, d: PunctuationType) -> PunctuatorId { a.schedule_from(b, c, d) }
fn f1230<K, VOut>(a: &mut FixedKeyContext<'_, K, VOut>, b: Duration, c: PunctuationType) -> PunctuatorId { a.schedule_every(b, c) }
fn f1231<K, VOut>(a: &FixedKeyContext<'_, K, VOut>) -> TaskId { a.task_id() }
fn f1232<K, VOut>(a: FixedKeyContext<'_, K, VOut>) -> impl DerefMut + Deref { a }
fn f1233<K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &mut S_, b: &mut FixedKeyContext<'_, K, VOut>) -> Result<(), BoxError> { <S_ as FixedKeyProcessor<K, V, VOut>>::init(a, b) }
fn f1234<K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &mut S_, b: &mut FixedKeyContext<'_, K, VOut>, c: FixedKeyRecord<'_, K, V>) -> Result<(), BoxError> { <S_ as FixedKeyProcessor<K, V, VOut>>::process(a, b, c) }
fn f1235<K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &mut S_, b: &mut FixedKeyContext<'_, K, VOut>, c: PunctuatorId, d: i64) -> Result<(), BoxError> { <S_ as FixedKeyProcessor<K, V, VOut>>::punctuate(a, b, c, d) }
fn f1236<K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &mut S_) { <S_ as FixedKeyProcessor<K, V, VOut>>::close(a) }
impl<K, V, VOut, S_> FixedKeyProcessor<K, V, VOut> for Implementor<S_> where Self: 'static { fn process(self: &mut Self, _: &mut FixedKeyContext<'_, K, VOut>, _: FixedKeyRecord<'_, K, V>) -> Result<(), BoxError> { loop {} } }
fn f1238<'a, K: ?Sized, V: ?Sized>(a: &FixedKeyRecord<'a, K, V>) -> &'a K { a.key() }
fn f1239<'a, K: ?Sized, V: ?Sized>(a: &FixedKeyRecord<'a, K, V>) -> &'a V { a.value() }
fn f1240<'a, K: ?Sized, V: ?Sized>(a: &FixedKeyRecord<'a, K, V>) -> i64 { a.timestamp_ms() }
fn f1241<'a, K: ?Sized, V: ?Sized>(a: &FixedKeyRecord<'a, K, V>) -> &'a Headers { a.headers() }
fn f1242<'a, K: ?Sized, V: ?Sized>(a: &FixedKeyRecord<'a, K, V>) -> Record<'a, K, V> { a.as_record() }
fn f1243<'a, 'b, K: ?Sized, V: ?Sized, V2: ?Sized>(a: FixedKeyRecord<'a, K, V>, b: &'b V2) -> FixedKeyRecord<'b, K, V2> where 'a: 'b { a.with_value::<V2>(b) }
fn f1244<'a, K: ?Sized, V: ?Sized>(a: FixedKeyRecord<'a, K, V>, b: i64) -> FixedKeyRecord<'a, K, V> { a.with_timestamp(b) }
fn f1245<'a, 'b, K: ?Sized, V: ?Sized>(a: FixedKeyRecord<'a, K, V>, b: &'b Headers) -> FixedKeyRecord<'b, K, V> where 'a: 'b { a.with_headers(b) }
fn f1246<'a, K: Debug + ?Sized, V: Debug + ?Sized>(a: FixedKeyRecord<'a, K, V>) -> impl Debug { a }
fn f1247<K: ?Sized, V: ?Sized>(a: FixedKeyRecord<'_, K, V>) -> impl Clone + Copy { a }
fn f1248(topic: Arc<str>, key: Option<Vec<u8>>, value: Option<Vec<u8>>, timestamp_ms: i64, headers: Headers) -> DeadLetter { DeadLetter { topic, key, value, timestamp_ms, headers } }
fn f1249(a: DeadLetter) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1250(a: &Decision) { match a { Decision::Resume => (), Decision::Fail => () } }
fn f1251(a: Decision) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1252<S_: DeserializationHandler>(a: &S_, b: &ErrorContext, c: &'static str, d: &SerdeError) -> HandlerResponse { <S_ as DeserializationHandler>::handle(a, b, c, d) }
impl<S_> DeserializationHandler for Implementor<S_> where Self: Send + Sync { fn handle(self: &Self, _: &ErrorContext, _: &'static str, _: &SerdeError) -> HandlerResponse { loop {} } }
fn f1254(topic: Arc<str>, partition: i32, offset: i64, headers: Headers, node: Option<String>, task: TaskId, timestamp_ms: i64, source_key: Option<Vec<u8>>, source_value: Option<Vec<u8>>, event_id: Option<String>, business_key: Option<String>, may_log_content: bool) -> ErrorContext { ErrorContext { topic, partition, offset, headers, node, task, timestamp_ms, source_key, source_value, event_id, business_key, may_log_content } }
fn f1255(a: ErrorContext) -> impl Clone + Send + Sync + Debug { a }
fn f1256(deserialization: Arc<dyn DeserializationHandler>, processing: Arc<dyn ProcessingHandler>, production: Arc<dyn ProductionHandler>, dead_letter_topic: Option<Arc<str>>, event_id: Option<EventIdOf>, business_key: Option<EventIdOf>, log_record_content: bool) -> ErrorHandlers { ErrorHandlers { deserialization, processing, production, dead_letter_topic, event_id, business_key, log_record_content } }
fn f1257(a: &StreamsConfig) -> ErrorHandlers { ErrorHandlers::of(a) }
fn f1258(a: ErrorHandlers) -> impl Clone + Default + Send + Sync { a }
fn f1259<D>(decision: D, dead_letters: Option<Vec<DeadLetter>>) -> HandlerResponse<D> { HandlerResponse { decision, dead_letters } }
fn f1260<D: Clone>(a: HandlerResponse<D>) -> impl Clone { a }
fn f1261<D: Debug>(a: HandlerResponse<D>) -> impl Debug { a }
fn f1262<D>(a: HandlerResponse<D>) -> impl From<D> { a }
fn f1263() -> LogAndContinue { LogAndContinue }
fn f1264(a: LogAndContinue) -> impl Clone + Copy + Default + Send + Sync + Debug + DeserializationHandler + ProcessingHandler + ProductionHandler { a }
fn f1265() -> LogAndFail { LogAndFail }
fn f1266(a: LogAndFail) -> impl Clone + Copy + Default + Send + Sync + Debug + DeserializationHandler + ProcessingHandler + ProductionHandler { a }
fn f1267<S_: ProcessingHandler>(a: &S_, b: &ErrorContext, c: &(dyn Error + Send + Sync + 'static)) -> HandlerResponse { <S_ as ProcessingHandler>::handle(a, b, c) }
fn f1268<S_: ProcessingHandler>(a: &S_) -> bool { <S_ as ProcessingHandler>::may_resume(a) }
impl<S_> ProcessingHandler for Implementor<S_> where Self: Send + Sync { fn handle(self: &Self, _: &ErrorContext, _: &(dyn Error + Send + Sync + 'static)) -> HandlerResponse { loop {} } }
fn f1270(a: &ProductionDecision) { match a { ProductionDecision::Resume => (), ProductionDecision::Fail => (), ProductionDecision::Retry => () } }
fn f1271(a: ProductionDecision) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1272<S_: ProductionHandler>(a: &S_, b: &ErrorContext, c: &str, d: &SerdeError) -> HandlerResponse { <S_ as ProductionHandler>::handle_serialization(a, b, c, d) }
fn f1273<S_: ProductionHandler>(a: &S_, b: &str, c: &str, d: &str, e: bool) -> ProductionDecision { <S_ as ProductionHandler>::handle_send(a, b, c, d, e) }
impl<S_> ProductionHandler for Implementor<S_> where Self: Send + Sync { fn handle_serialization(self: &Self, _: &ErrorContext, _: &str, _: &SerdeError) -> HandlerResponse { loop {} } fn handle_send(self: &Self, _: &str, _: &str, _: &str, _: bool) -> ProductionDecision { loop {} } }
fn f1275<K: 'static, V: 'static>(a: Rc<dyn Downstream<K, V>>) -> AnyNode { AnyNode::new::<K, V>(a) }
fn f1276(a: AnyNode) -> impl Clone { a }
fn f1277<K, V>(a: &Children<K, V>, b: &mut TaskContext, c: Record<'_, K, V>) -> ProcessResult { a.forward(b, c) }
fn f1278<K, V>(a: &Children<K, V>, b: usize, c: &mut TaskContext, d: Record<'_, K, V>) -> ProcessResult { a.forward_to(b, c, d) }
fn f1279<K, V>(a: &Children<K, V>) -> usize { a.len() }
fn f1280<K, V>(a: &Children<K, V>) -> bool { a.is_empty() }
fn f1281<K, V, S_: Downstream<K, V>>(a: &S_, b: &mut TaskContext, c: Record<'_, K, V>) -> ProcessResult { <S_ as Downstream<K, V>>::process(a, b, c) }
impl<K, V, S_> Downstream<K, V> for Implementor<S_> { fn process(self: &Self, _: &mut TaskContext, _: Record<'_, K, V>) -> ProcessResult { loop {} } }
fn f1283<'a>(a: &NodeBuilder<'a>) -> Arc<str> { a.name() }
fn f1284<'a, K: 'static, V: 'static>(a: &NodeBuilder<'a>) -> Result<Children<K, V>, TopologyError> { a.children::<K, V>() }
fn f1285<'a, K: 'static, V: 'static>(a: &NodeBuilder<'a>, b: &str) -> Result<Children<K, V>, TopologyError> { a.child::<K, V>(b) }
fn f1286<'a>(a: &NodeBuilder<'a>) -> Vec<Arc<str>> { a.child_names() }
fn f1287<'a, K1: 'static, V1: 'static, K2: 'static, V2: 'static>(a: &NodeBuilder<'a>) -> Result<(Children<K1, V1>, Children<K2, V2>), TopologyError> { a.children_of_two::<K1, V1, K2, V2>() }
fn f1288<'a>(a: &NodeBuilder<'a>, b: &str) -> Option<usize> { a.child_index(b) }
fn f1289<'a, S: 'static>(a: &NodeBuilder<'a>, b: &str) -> Result<Rc<S>, TopologyError> { a.store::<S>(b) }
fn f1290<'a, K: 'static, V: 'static>(a: &NodeBuilder<'a>, b: &str) -> Result<TableStore<K, V>, TopologyError> { a.table_store::<K, V>(b) }
fn f1291<'a, K: 'static, V: 'static>(a: &NodeBuilder<'a>, b: &str, c: SharedSerde<K>, d: SharedSerde<V>) -> Result<GlobalStore<K, V>, TopologyError> { a.global_store::<K, V>(b, c, d) }
fn f1292<'s, 'a>(a: &'s NodeBuilder<'a>) -> &'s [Arc<str>] { a.store_names() }
fn f1293<'a>(a: &NodeBuilder<'a>) -> TaskStores { a.stores() }
fn f1294<'a>(a: &mut NodeBuilder<'a>) -> Rc<NodeMeter> { a.meter() }
fn f1295<'s, 'a>(a: &'s mut NodeBuilder<'a>) -> &'s mut TaskContext { a.context() }
fn f1296<'a>(a: &mut NodeBuilder<'a>, b: impl FnOnce(&mut TaskContext) -> ProcessResult + 'static) { a.on_init(b) }
fn f1297<'a>(a: &mut NodeBuilder<'a>, b: impl FnOnce(&mut TaskContext) + 'static) { a.on_close(b) }
fn f1298<F>(a: F) -> impl NodeFactory where F: Fn(&mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> + Send + Sync { a }
fn f1299<S_: NodeFactory>(a: &S_, b: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> { <S_ as NodeFactory>::build(a, b) }
fn f1300<S_: NodeFactory>(a: &S_) -> Option<(Format, Format)> { <S_ as NodeFactory>::written(a) }
fn f1301<S_: NodeFactory>(a: &S_) -> bool { <S_ as NodeFactory>::makes_table(a) }
fn f1302<S_: NodeFactory>(a: &S_, b: &SourceTopic) -> Option<Arc<dyn NodeFactory>> { <S_ as NodeFactory>::writing_to(a, b) }
impl<S_> NodeFactory for Implementor<S_> where Self: Send + Sync { fn build(self: &Self, _: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> { loop {} } }
fn f1304<'a>(record: &'a FetchedRecord<'a>, topic_partition: &'a TopicPartition) -> RawRecord<'a> { RawRecord { record, topic_partition } }
fn f1305<'a>(a: RawRecord<'a>) -> impl Clone + Copy + Send + Sync { a }
fn f1306<F>(a: F) -> impl SourceFactory where F: Fn(&mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> + Send + Sync { a }
fn f1307<S_: SourceFactory>(a: &S_, b: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> { <S_ as SourceFactory>::build(a, b) }
fn f1308<S_: SourceFactory>(a: &S_, b: &Arc<str>) -> Option<Arc<dyn RowReader>> { <S_ as SourceFactory>::rows(a, b) }
fn f1309<'k, S_: SourceFactory>(a: &S_, b: &'k [u8]) -> &'k [u8] { <S_ as SourceFactory>::partition_bytes(a, b) }
impl<S_> SourceFactory for Implementor<S_> where Self: Send + Sync { fn build(self: &Self, _: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> { loop {} } }
fn f1311<S_: SourceNode>(a: &S_) -> bool { <S_ as SourceNode>::waits_until_due(a) }
fn f1312<S_: SourceNode>(a: &S_, b: i64) -> Option<i64> { <S_ as SourceNode>::own_timestamp(a, b) }
fn f1313<S_: SourceNode>(a: &S_, b: &mut TaskContext, c: RawRecord<'_>, d: i64) -> ProcessResult<Option<i64>> { <S_ as SourceNode>::timestamp(a, b, c, d) }
fn f1314<S_: SourceNode>(a: &S_, b: RawRecord<'_>, c: RecordTimes) -> Result<Option<(Box<dyn Any>, i64)>, SerdeError> { <S_ as SourceNode>::preview(a, b, c) }
fn f1315<S_: SourceNode>(a: &S_, b: &mut TaskContext, c: RawRecord<'_>) -> ProcessResult { <S_ as SourceNode>::process(a, b, c) }
impl<S_> SourceNode for Implementor<S_> { fn timestamp(self: &Self, _: &mut TaskContext, _: RawRecord<'_>, _: i64) -> ProcessResult<Option<i64>> { loop {} } fn process(self: &Self, _: &mut TaskContext, _: RawRecord<'_>) -> ProcessResult { loop {} } }
fn f1317(a: &PunctuationType) { match a { PunctuationType::StreamTime => (), PunctuationType::WallClockTime => () } }
fn f1318(a: PunctuationType) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1319(a: PunctuatorId) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Hash { a }
fn f1320(a: &RecordContext) { is::<&Arc<str>>(&a.topic); is::<&i32>(&a.partition); is::<&i64>(&a.offset); is::<&i64>(&a.timestamp_ms); is::<&Headers>(&a.headers); }
fn f1321(a: Arc<str>, b: i32, c: i64, d: i64, e: Headers) -> RecordContext { RecordContext::of_kept(a, b, c, d, e) }
fn f1322(a: RecordContext) -> impl Clone + Debug { a }
fn f1323<S_: RowReader>(a: &S_, b: &SourceRow<'_>, c: &ErrorHandlers) -> ProcessResult<Option<i64>> { <S_ as RowReader>::event_time(a, b, c) }
impl<S_> RowReader for Implementor<S_> where Self: Send + Sync { fn event_time(self: &Self, _: &SourceRow<'_>, _: &ErrorHandlers) -> ProcessResult<Option<i64>> { loop {} } }
fn f1325<'a>(task: TaskId, topic_partition: &'a TopicPartition, record: &'a FetchedRecord<'a>, partition_time_ms: Option<i64>) -> SourceRow<'a> { SourceRow { task, topic_partition, record, partition_time_ms } }
fn f1326<'a>(a: SourceRow<'a>) -> impl Clone + Copy + Send + Sync { a }
fn f1327(a: &Partitions) { match a { Partitions::Default => (), Partitions::One(a) => is::<&i32>(a), Partitions::Each(a) => is::<&Vec<i32>>(a) } }
fn f1328(a: Partitions) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1329<K, V>(a: &SinkTarget<K, V>) { match a { SinkTarget::Fixed(a) => is::<&SourceTopic>(a), SinkTarget::Chosen(a) => is::<&Arc<dyn Fn(&K, &V, &RecordContext) -> String + Send + Sync>>(a) } }
fn f1330<K, V>(a: SinkTarget<K, V>) -> impl Clone { a }
fn f1331<K, V>(target: SinkTarget<K, V>, key: SharedSerde<K>, value: SharedSerde<V>, partitioner: Option<SinkPartitioner<K, V>>) -> TypedSink<K, V> { TypedSink { target, key, value, partitioner } }
fn f1332<K: 'static, V: 'static>(a: TypedSink<K, V>) -> impl NodeFactory { a }
fn f1333(record_ms: i64, partition_ms: i64, now_ms: i64) -> RecordTimes { RecordTimes { record_ms, partition_ms, now_ms } }
fn f1334(a: RecordTimes) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1335<K, V>(a: &Timestamps<K, V>) { match a { Timestamps::FailOnInvalid => (), Timestamps::SkipInvalid => (), Timestamps::PartitionTimeOnInvalid => (), Timestamps::WallClock => (), Timestamps::Extracted(a) => is::<&Arc<dyn Fn(&K, &V, RecordTimes) -> i64 + Send + Sync>>(a) } }
fn f1336<K, V>(a: Timestamps<K, V>) -> impl Clone { a }
fn f1337<K, V>(key: SharedSerde<K>, value: SharedSerde<V>, timestamps: Timestamps<K, V>) -> TypedSource<K, V> { TypedSource { key, value, timestamps } }
fn f1338<K: 'static, V: 'static>(a: TypedSource<K, V>) -> impl SourceFactory { a }
fn f1339<R>(a: impl FnOnce() -> R) -> Result<R, BoxError> { catch_user::<R>(a) }
fn f1340<T>(result: T, source: AnswerSource) -> QueryAnswer<T> { QueryAnswer { result, source } }
fn f1341<T: Clone>(a: QueryAnswer<T>) -> impl Clone { a }
fn f1342<T: Debug>(a: QueryAnswer<T>) -> impl Debug { a }
fn f1343<T: PartialEq>(a: QueryAnswer<T>) -> impl PartialEq { a }
fn f1344<T: Eq>(a: QueryAnswer<T>) -> impl Eq { a }
fn f1345(partition: i32, role: StoreRole, position: Position) -> AnswerSource { AnswerSource { partition, role, position } }
fn f1346(a: AnswerSource) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1347(max_staleness_ms: Option<i64>, max_lag: Option<i64>, position: Position, isolation: QueryIsolation) -> Freshness { Freshness { max_staleness_ms, max_lag, position, isolation } }
fn f1348(a: &Freshness) -> bool { a.allows_copies() }
fn f1349(a: Freshness) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1350(a: &QueryIsolation) { match a { QueryIsolation::Committed => (), QueryIsolation::Uncommitted => () } }
fn f1351(a: QueryIsolation) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1352(key: Vec<u8>, value: Vec<u8>, timestamp_ms: Option<i64>, start_ms: Option<i64>, end_ms: Option<i64>) -> QueryRow { QueryRow { key, value, timestamp_ms, start_ms, end_ms } }
fn f1353(a: QueryRow) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1354(rows: Vec<QueryRow>, next: Option<Vec<u8>>, source: AnswerSource) -> StoreAnswer { StoreAnswer { rows, next, source } }
fn f1355(a: StoreAnswer) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1356(store: String, partition: Option<i32>, query: StoreQuery, page: PageOf, freshness: Freshness) -> StoreRequest { StoreRequest { store, partition, query, page, freshness } }
fn f1357(a: impl Into<String>, b: StoreQuery) -> StoreRequest { StoreRequest::new(a, b) }
fn f1358(a: StoreRequest) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1359(a: &StoreRole) { match a { StoreRole::Active => (), StoreRole::Standby { lag, age_ms } => is::<(&i64, &i64)>((lag, age_ms)), StoreRole::Global => () } }
fn f1360(a: StoreRole) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1361(name: String, kind: &'static str, formats: Option<(String, String)>, partitions: Option<i32>, global: bool) -> StoreInfo { StoreInfo { name, kind, formats, partitions, global } }
fn f1362(a: StoreInfo) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1363(a: i64, b: i64) -> CopyAge { CopyAge::new(a, b) }
fn f1364(a: &CopyAge, b: i64, c: i64) { a.set(b, c) }
fn f1365(a: &CopyAge) -> (i64, i64) { a.get() }
fn f1366(a: CopyAge) -> impl Clone + Send + Sync + Debug { a }
fn f1367(a: &AssignedTasks, b: BTreeSet<TaskId>) { a.set(b) }
fn f1368(a: &AssignedTasks, b: Box<dyn GroupContact>) { a.confirm_by(b) }
fn f1369(a: AssignedTasks) -> impl Send + Sync + Debug { a }
fn f1370<S_: GroupContact>(a: &S_) -> Option<i64> { <S_ as GroupContact>::lost_for_ms(a) }
impl<S_> GroupContact for Implementor<S_> where Self: Debug + Send + Sync { fn lost_for_ms(self: &Self) -> Option<i64> { loop {} } }
fn f1372(a: &Arc<QueryBoard>, b: TaskId, c: StateReader, d: Position) -> ServedTask { a.serve(b, c, d) }
fn f1373(a: &Arc<QueryBoard>, b: TaskId, c: StateReader, d: CopyAge) -> ServedTask { a.serve_copy(b, c, d) }
fn f1374(a: &Arc<QueryBoard>) -> AssignedTasks { a.join() }
fn f1375(a: &QueryBoard, b: &TopologyPlan, c: &Topics) { a.know_topics(b, c) }
fn f1376(a: &QueryBoard, b: HostMap) { a.know_hosts(b) }
fn f1377(a: &QueryBoard) -> Vec<(TaskId, StateReader)> { a.running() }
fn f1378(a: &QueryBoard, b: Option<HostInfo>) { a.set_own_host(b) }
fn f1379(a: &QueryBoard) -> Option<HostInfo> { a.own_host() }
fn f1380(a: &QueryBoard) -> Arc<HostMap> { a.hosts() }
fn f1381(a: &QueryBoard, b: u32) -> Option<i32> { a.tasks_of(b) }
fn f1382(a: QueryBoard) -> impl Default + Send + Sync + Debug { a }
fn f1383(a: ServedTask) -> impl Send + Sync + Debug { a }
fn f1384(a: &QueryDecision) { match a { QueryDecision::Retry => (), QueryDecision::Ask(a) => is::<&HostInfo>(a), QueryDecision::GiveUp => () } }
fn f1385(a: QueryDecision) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1386(a: &QueryError) { match a { QueryError::NoSuchStore { store, known } => is::<(&String, &Vec<String>)>((store, known)), QueryError::OtherTypes { store, has, asked } => is::<(&String, &String, &String)>((store, has, asked)), QueryError::Invalid { store, reason } => is::<(&String, &String)>((store, reason)), QueryError::Moving { store, partition, reason } => is::<(&String, &Option<i32>, &String)>((store, partition, reason)), QueryError::NotHere { store, partition, owner } => is::<(&String, &Option<i32>, &Option<HostInfo>)>((store, partition, owner)), QueryError::Behind { store, partition, owner, reason } => is::<(&String, &i32, &Option<HostInfo>, &String)>((store, partition, owner, reason)), QueryError::TakenBack { store } => is::<&String>(store), QueryError::NotRunning { state, advice } => is::<(&String, &&'static str)>((state, advice)), QueryError::Timeout { waited_ms } => is::<&i64>(waited_ms), QueryError::Unconvertible { store, source } => is::<(&String, &SerdeError)>((store, source)), QueryError::State { store, source } => is::<(&String, &StateError)>((store, source)), QueryError::Remote { host, reason } => is::<(&String, &String)>((host, reason)), _ => () } }
fn f1387(a: &QueryError) -> QueryDecision { a.decision() }
fn f1388(a: QueryError) -> impl Send + Sync + Error + Debug + Display { a }
fn f1389(host: String, port: u16) -> HostInfo { HostInfo { host, port } }
fn f1390(a: impl Into<String>, b: u16) -> HostInfo { HostInfo::new(a, b) }
fn f1391(a: HostInfo) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Display + Hash { a }
fn f1392(a: &TopologyPlan, b: &[EndpointPartitions]) -> HostMap { HostMap::of(a, b) }
fn f1393(a: &HostMap) -> bool { a.is_empty() }
fn f1394(a: &HostMap) -> impl Iterator<Item = StreamsMetadata> { a.all() }
fn f1395<'s>(a: &'s HostMap, b: TaskId) -> Option<&'s HostInfo> { a.active(b) }
fn f1396<'s>(a: &'s HostMap, b: TaskId) -> impl Iterator<Item = &'s HostInfo> { a.standbys(b) }
fn f1397(a: HostMap) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1398(partition: i32, active_host: Option<HostInfo>, standby_hosts: Vec<HostInfo>) -> KeyQueryMetadata { KeyQueryMetadata { partition, active_host, standby_hosts } }
fn f1399(a: KeyQueryMetadata) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1400(host_info: HostInfo, active_tasks: BTreeSet<TaskId>, standby_tasks: BTreeSet<TaskId>) -> StreamsMetadata { StreamsMetadata { host_info, active_tasks, standby_tasks } }
fn f1401(a: &StreamsMetadata, b: &TopologyPlan, c: bool) -> BTreeSet<Arc<str>> { a.state_store_names(b, c) }
fn f1402(a: &StreamsMetadata, b: &TopologyPlan, c: bool) -> BTreeSet<TopicPartition> { a.topic_partitions(b, c) }
fn f1403(a: StreamsMetadata) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1404<'s>(a: &'s LocalStores) -> &'s Topology { a.topology() }
fn f1405(a: &LocalStores) -> Vec<StoreInfo> { a.infos() }
fn f1406(a: &LocalStores, b: &str) -> Result<StoreInfo, QueryError> { a.info(b) }
fn f1407(a: &LocalStores) -> Option<HostInfo> { a.own_host() }
fn f1408(a: &LocalStores, b: &str, c: &[u8]) -> Result<KeyQueryMetadata, QueryError> { a.metadata_of_key(b, c) }
fn f1409(a: &LocalStores, b: &str, c: i32) -> Result<KeyQueryMetadata, QueryError> { a.metadata_of_partition(b, c) }
fn f1410(a: &LocalStores, b: &str, c: bool) -> Result<Option<Vec<i32>>, QueryError> { a.local_partitions(b, c) }
fn f1411(a: Arc<Topology>, b: Arc<TopologyPlan>, c: Arc<QueryBoard>, d: Box<dyn Surroundings>) -> LocalStores { LocalStores::new(a, b, c, d) }
fn f1412<T: QueryStoreView, K: 'static, V: 'static>(a: &Arc<LocalStores>, b: &str) -> Result<ReadOnlyStore<T, K, V>, QueryError> { a.store::<T, K, V>(b) }
fn f1413(a: &LocalStores, b: &StoreRequest) -> Result<StoreAnswer, QueryError> { a.ask(b) }
fn f1414(a: &LocalStores, b: &str, c: &[u8]) -> Result<i32, QueryError> { a.partition_of(b, c) }
fn f1415(a: LocalStores) -> impl Send + Sync { a }
fn f1416<S_: Surroundings>(a: &S_) -> i64 { <S_ as Surroundings>::now_ms(a) }
fn f1417<S_: Surroundings>(a: &S_) -> Result<(), QueryError> { <S_ as Surroundings>::check(a) }
fn f1418<S_: Surroundings>(a: &S_) { <S_ as Surroundings>::learn_topics(a) }
fn f1419<S_: Surroundings>(a: &S_, b: TaskId, c: &StoreRequest) -> Result<StorePage, QueryError> { <S_ as Surroundings>::ask(a, b, c) }
impl<S_> Surroundings for Implementor<S_> where Self: Send + Sync { fn now_ms(self: &Self) -> i64 { loop {} } fn ask(self: &Self, _: TaskId, _: &StoreRequest) -> Result<StorePage, QueryError> { loop {} } }
fn f1421<'s, T>(a: &'s QueryRows<T>) -> &'s [AnswerSource] { a.sources() }
fn f1422<T>(a: &QueryRows<T>) -> bool { a.is_whole() }
fn f1423<T>(a: QueryRows<T>) -> impl Iterator { a }
fn f1424<K: 'static, V: 'static>(a: &str, b: &str, c: SharedSerde<K>, d: SharedSerde<V>) -> RowSerdes<K, V> { <RowSerdes<K, V>>::new(a, b, c, d) }
fn f1425<K: 'static, V: 'static>(a: &str) -> RowSerdes<K, V> where K: DefaultSerde, V: DefaultSerde { <RowSerdes<K, V>>::of(a) }
fn f1426<'s, K: 'static, V: 'static>(a: &'s RowSerdes<K, V>) -> &'s str { a.store() }
fn f1427<K: 'static, V: 'static>(a: &RowSerdes<K, V>) -> (String, String) { a.formats() }
fn f1428<K: 'static, V: 'static>(a: &RowSerdes<K, V>, b: &K) -> Result<Vec<u8>, QueryError> { a.key_bytes(b) }
fn f1429<K: 'static, V: 'static>(a: &RowSerdes<K, V>, b: &QueryRow) -> Result<ValueAndTimestamp<V>, QueryError> { a.value_and_timestamp(b) }
fn f1430<K: 'static, V: 'static>(a: &RowSerdes<K, V>, b: &QueryRow) -> Result<(K, ValueAndTimestamp<V>), QueryError> { a.key_value(b) }
fn f1431<K: 'static, V: 'static>(a: &RowSerdes<K, V>, b: &QueryRow) -> Result<(Windowed<K>, ValueAndTimestamp<V>), QueryError> { a.windowed(b) }
fn f1432<K: 'static, V: 'static>(a: &RowSerdes<K, V>, b: &QueryRow) -> Result<(Windowed<K>, V), QueryError> { a.session(b) }
fn f1433<K: 'static, V: 'static>(a: &RowSerdes<K, V>, b: &QueryRow) -> Result<VersionedValue<V>, QueryError> { a.version(b) }
fn f1434<K, V>(a: RowSerdes<K, V>) -> impl Clone { a }
fn f1435<K: 'static, V: 'static>(a: &SharedSerde<K>, b: &SharedSerde<V>) -> StoreSerdes { StoreSerdes::of::<K, V>(a, b) }
fn f1436(a: StoreSerdes, b: WindowEnds) -> StoreSerdes { a.in_windows(b) }
fn f1437(a: &StoreSerdes, b: &[u8]) -> bool { a.is_current(b) }
fn f1438(a: &StoreSerdes, b: &str, c: &[u8]) -> Result<Option<Vec<u8>>, SerdeError> { a.rewritten(b, c) }
fn f1439(a: StoreSerdes) -> impl Clone + Send + Sync + Debug { a }
fn f1440(a: KeyValueKind) -> impl Send + Sync + Debug + QueryStoreView { a }
fn f1441<T: QueryStoreView, K: 'static, V: 'static>(a: ReadOnlyStore<T, K, V>, b: Duration) -> ReadOnlyStore<T, K, V> { a.stale_by(b) }
fn f1442<T: QueryStoreView, K: 'static, V: 'static>(a: ReadOnlyStore<T, K, V>, b: Position) -> ReadOnlyStore<T, K, V> { a.at_least(b) }
fn f1443<T: QueryStoreView, K: 'static, V: 'static>(a: ReadOnlyStore<T, K, V>) -> ReadOnlyStore<T, K, V> { a.uncommitted() }
fn f1444<T: QueryStoreView, K: 'static, V: 'static>(a: ReadOnlyStore<T, K, V>, b: i32) -> ReadOnlyStore<T, K, V> { a.in_partition(b) }
fn f1445<T: QueryStoreView, K: 'static, V: 'static>(a: &ReadOnlyStore<T, K, V>) -> Result<ReadOnlyStore<T, K, V>, QueryError> { a.snapshot() }
fn f1446<'s, T: QueryStoreView, K: 'static, V: 'static>(a: &'s ReadOnlyStore<T, K, V>) -> impl Iterator<Item = &'s AnswerSource> { a.sources() }
fn f1447<K: 'static, V: 'static>(a: &ReadOnlyStore<KeyValueKind, K, V>, b: &K) -> Result<QueryAnswer<Option<ValueAndTimestamp<V>>>, QueryError> { a.get(b) }
fn f1448<K: 'static, V: 'static>(a: &ReadOnlyStore<KeyValueKind, K, V>, b: Option<&K>, c: Option<&K>, d: Direction) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> { a.range(b, c, d) }
fn f1449<K: 'static, V: 'static>(a: &ReadOnlyStore<KeyValueKind, K, V>, b: &[u8]) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> { a.prefix_scan(b) }
fn f1450<K: 'static, V: 'static>(a: &ReadOnlyStore<KeyValueKind, K, V>) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> { a.all() }
fn f1451<K: 'static, V: 'static>(a: &ReadOnlyStore<WindowKind, K, V>, b: &K, c: i64) -> Result<QueryAnswer<Option<ValueAndTimestamp<V>>>, QueryError> { a.fetch(b, c) }
fn f1452<K: 'static, V: 'static>(a: &ReadOnlyStore<WindowKind, K, V>, b: &K, c: impl RangeBounds<i64>, d: Direction) -> Result<QueryRows<(Windowed<K>, ValueAndTimestamp<V>)>, QueryError> { a.fetch_key(b, c, d) }
fn f1453<K: 'static, V: 'static>(a: &ReadOnlyStore<WindowKind, K, V>, b: impl RangeBounds<i64>) -> Result<QueryRows<(Windowed<K>, ValueAndTimestamp<V>)>, QueryError> { a.fetch_all(b) }
fn f1454<K: 'static, V: 'static>(a: &ReadOnlyStore<SessionKind, K, V>, b: &K, c: impl RangeBounds<i64>) -> Result<QueryRows<(Windowed<K>, V)>, QueryError> { a.find_sessions(b, c) }
fn f1455<K: 'static, V: 'static>(a: &ReadOnlyStore<SessionKind, K, V>, b: impl RangeBounds<i64>) -> Result<QueryRows<(Windowed<K>, V)>, QueryError> { a.find_all(b) }
fn f1456<K: 'static, V: 'static>(a: &ReadOnlyStore<VersionedKind, K, V>, b: &K) -> Result<QueryAnswer<Option<VersionedValue<V>>>, QueryError> { a.get(b) }
fn f1457<K: 'static, V: 'static>(a: &ReadOnlyStore<VersionedKind, K, V>, b: &K, c: i64) -> Result<QueryAnswer<Option<VersionedValue<V>>>, QueryError> { a.get_as_of(b, c) }
fn f1458<K: 'static, V: 'static>(a: &ReadOnlyStore<VersionedKind, K, V>, b: &K, c: impl RangeBounds<i64>, d: Direction) -> Result<QueryRows<VersionedValue<V>>, QueryError> { a.versions(b, c, d) }
fn f1459<T, K, V>(a: ReadOnlyStore<T, K, V>) -> impl Clone { a }
fn f1460<S_: QueryStoreView>(a: StoreKind) -> bool { <S_ as QueryStoreView>::fits(a) }
impl<S_> QueryStoreView for Implementor<S_> where Self: 'static { const NAME: &'static str = loop {}; fn fits(_: StoreKind) -> bool { loop {} } }
fn f1462(a: SessionKind) -> impl Send + Sync + Debug + QueryStoreView { a }
fn f1463(a: VersionedKind) -> impl Send + Sync + Debug + QueryStoreView { a }
fn f1464(a: WindowKind) -> impl Send + Sync + Debug + QueryStoreView { a }
fn f1465(a: impl RangeBounds<i64>) -> (i64, i64) { first_and_last_ms(a) }
fn f1466<V>(new: Option<V>, old: Option<V>, is_latest: bool) -> CoreChange<V> { CoreChange { new, old, is_latest } }
fn f1467<V>(a: Option<V>, b: Option<V>) -> CoreChange<V> { <CoreChange<V>>::new(a, b) }
fn f1468<V: Clone>(a: CoreChange<V>) -> impl Clone { a }
fn f1469<V: Debug>(a: CoreChange<V>) -> impl Debug { a }
fn f1470<V: PartialEq>(a: CoreChange<V>) -> impl PartialEq { a }
fn f1471<V: Eq>(a: CoreChange<V>) -> impl Eq { a }
fn f1472<V, S: Serde<V>>(a: ChangeSerde<S>) -> impl Serde<CoreChange<V>> { a }
fn f1473<'a, K: ?Sized, V: ?Sized>(key: &'a K, value: &'a V, timestamp_ms: i64, headers: &'a Headers) -> Record<'a, K, V> { Record { key, value, timestamp_ms, headers } }
fn f1474<'a, K: ?Sized, V: ?Sized>(a: &'a K, b: &'a V, c: i64) -> Record<'a, K, V> { <Record<'a, K, V>>::new(a, b, c) }
fn f1475<'a, 'b, K: ?Sized, V: ?Sized, K2: ?Sized>(a: Record<'a, K, V>, b: &'b K2) -> Record<'b, K2, V> where 'a: 'b { a.with_key::<K2>(b) }
fn f1476<'a, 'b, K: ?Sized, V: ?Sized, V2: ?Sized>(a: Record<'a, K, V>, b: &'b V2) -> Record<'b, K, V2> where 'a: 'b { a.with_value::<V2>(b) }
fn f1477<'a, K: ?Sized, V: ?Sized>(a: Record<'a, K, V>, b: i64) -> Record<'a, K, V> { a.with_timestamp(b) }
fn f1478<'a, 'b, K: ?Sized, V: ?Sized>(a: Record<'a, K, V>, b: &'b Headers) -> Record<'b, K, V> where 'a: 'b { a.with_headers(b) }
fn f1479<'a, K: Debug + ?Sized, V: Debug + ?Sized>(a: Record<'a, K, V>) -> impl Debug { a }
fn f1480<K: ?Sized, V: ?Sized>(a: Record<'_, K, V>) -> impl Clone + Copy { a }
fn f1481(subtopology: u32, partition: i32) -> TaskId { TaskId { subtopology, partition } }
fn f1482(a: u32, b: i32) -> TaskId { TaskId::new(a, b) }
fn f1483(a: &str) -> Option<TaskId> { TaskId::parse(a) }
fn f1484(a: TaskId) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Display + Hash { a }
fn f1485(topic: Arc<str>, partition: i32) -> TopicPartition { TopicPartition { topic, partition } }
fn f1486(a: impl Into<Arc<str>>, b: i32) -> TopicPartition { TopicPartition::new(a, b) }
fn f1487(a: TopicPartition) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Display + Hash { a }
fn f1488(old: i32, new: i32) -> Counts { Counts { old, new } }
fn f1489(a: Counts, b: i32) -> impl Iterator<Item = i32> { a.parents_of(b) }
fn f1490(a: Counts, b: i32) -> impl Iterator<Item = i32> { a.children_of(b) }
fn f1491(a: Counts) -> bool { a.differ() }
fn f1492(a: Counts) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1493(a: &Obstacle) { match a { Obstacle::NeverRan(a) => is::<&String>(a), Obstacle::SameId => (), Obstacle::InUse(a) => is::<&String>(a), Obstacle::Incomplete(a) => is::<&String>(a), Obstacle::NoClocks(a) => is::<&TopicPartition>(a), Obstacle::DeadLetters(a) => is::<&u64>(a), Obstacle::Overlap { topic, behind_ms } => is::<(&String, &i64)>((topic, behind_ms)), Obstacle::TopicsExist(a) => is::<&Vec<String>>(a), Obstacle::NothingChanged => (), Obstacle::MissingTopic(a) => is::<&String>(a), Obstacle::UnnamedInput { old, new } => is::<(&String, &String)>((old, new)), Obstacle::WrongInput { old, new } => is::<(&String, &String)>((old, new)), Obstacle::UnequalInputs(a) => is::<&Vec<String>>(a), Obstacle::UnknownKeys(a) => is::<&String>(a), Obstacle::SourceTopic(a) => is::<&String>(a), Obstacle::Unread { topic, records } => is::<(&String, &u64)>((topic, records)), Obstacle::MisplacedInput { at, offset, belongs } => is::<(&TopicPartition, &i64, &i32)>((at, offset, belongs)), Obstacle::MisplacedRow { at, offset } => is::<(&TopicPartition, &i64)>((at, offset)), Obstacle::OpenWindow { at, offset, end_ms } => is::<(&TopicPartition, &i64, &i64)>((at, offset, end_ms)), _ => () } }
fn f1494(a: Obstacle) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f1495(application_id: String, partitions: BTreeMap<String, i32>, offsets: Vec<GroupOffset>, instead_of: BTreeMap<String, String>) -> ReshardFacts { ReshardFacts { application_id, partitions, offsets, instead_of } }
fn f1496<'s>(a: &'s ReshardFacts, b: &str, c: i32) -> Option<&'s GroupOffset> { a.committed(b, c) }
fn f1497(a: &ReshardFacts, b: &str) -> Option<i64> { a.latest_ms(b) }
fn f1498(a: ReshardFacts) -> impl Clone + Default + Send + Sync + Debug { a }
fn f1499(topic: String, source: usize, instead_of: Option<String>, meets_moved_rows: bool, clocks: Vec<CommitMetadata>) -> Input { Input { topic, source, instead_of, meets_moved_rows, clocks } }
fn f1500(a: Input) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1501(topics: BTreeMap<String, (String, Counts)>, moves: Vec<Move>, inputs: Vec<Input>, unlogged: Vec<String>, clocks_apart_ms: i64, obstacles: Vec<Obstacle>) -> Plan { Plan { topics, moves, inputs, unlogged, clocks_apart_ms, obstacles } }
fn f1502(a: &Topology, b: &TopologyPlan, c: &ReshardFacts) -> Result<Plan, TopologyError> { Plan::of(a, b, c) }
fn f1503(a: Plan) -> impl Clone + Default + Send + Sync { a }
fn f1504(a: &Move) { is::<&StoreDefinition>(&a.store); is::<&String>(&a.from); is::<&String>(&a.to); is::<&Counts>(&a.counts); }
fn f1505<'s>(a: &'s Move) -> Rows<'s> { a.rows() }
fn f1506(a: Move) -> impl Clone + Send + Sync { a }
fn f1507<'r>(partitions: Vec<i32>, value: Option<Cow<'r, [u8]>>, order_ms: Option<i64>) -> Moved<'r> { Moved { partitions, value, order_ms } }
fn f1508<'r>(a: Moved<'r>) -> impl Eq + PartialEq + Send + Sync + Debug { a }
fn f1509<'r>(a: &mut Rows<'_>, b: &TopicPartition, c: &FetchedRecord<'r>) -> Result<Moved<'r>, Obstacle> { a.next(b, c) }
fn f1510<'a>(a: Rows<'a>) -> impl Send + Sync { a }
fn f1511(rows: u64, ended: bool) -> Replayed { Replayed { rows, ended } }
fn f1512(a: Replayed) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1513(a: &mut TaskState, b: &ChangelogRestore, c: &[PartitionBatch], d: i64) -> ProcessResult<u64> { apply(a, b, c, d) }
fn f1514(a: &mut TaskState, b: &ChangelogRestore) -> ProcessResult { begin(a, b) }
fn f1515(a: TaskId) -> BufferedRows { BufferedRows::new(a) }
fn f1516(a: BufferedRows) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1517(a: &mut TaskState, b: &ChangelogRestore, c: i64) -> ProcessResult { finish(a, b, c) }
fn f1518(a: &mut TaskState, b: &ChangelogRestore) -> ProcessResult { keep(a, b) }
fn f1519(restores: Option<Arc<dyn StateRestoreListener>>, standbys: Option<Arc<dyn StandbyUpdateListener>>) -> RestoreListeners { RestoreListeners { restores, standbys } }
fn f1520(a: RestoreListeners) -> impl Clone + Default + Send + Sync + Debug { a }
fn f1521<S_: StandbyUpdateListener>(a: &S_, b: &TopicPartition, c: &str, d: i64) { <S_ as StandbyUpdateListener>::on_update_start(a, b, c, d) }
fn f1522<S_: StandbyUpdateListener>(a: &S_, b: &TopicPartition, c: &str, d: TaskId, e: i64, f: u64, g: i64) { <S_ as StandbyUpdateListener>::on_batch_loaded(a, b, c, d, e, f, g) }
fn f1523<S_: StandbyUpdateListener>(a: &S_, b: &TopicPartition, c: &str, d: i64, e: i64, f: SuspendReason) { <S_ as StandbyUpdateListener>::on_update_suspended(a, b, c, d, e, f) }
impl<S_> StandbyUpdateListener for Implementor<S_> where Self: Send + Sync { fn on_update_start(self: &Self, _: &TopicPartition, _: &str, _: i64) { loop {} } fn on_batch_loaded(self: &Self, _: &TopicPartition, _: &str, _: TaskId, _: i64, _: u64, _: i64) { loop {} } fn on_update_suspended(self: &Self, _: &TopicPartition, _: &str, _: i64, _: i64, _: SuspendReason) { loop {} } }
fn f1525<S_: StateRestoreListener>(a: &S_, b: &TopicPartition, c: &str, d: i64, e: i64) { <S_ as StateRestoreListener>::on_restore_start(a, b, c, d, e) }
fn f1526<S_: StateRestoreListener>(a: &S_, b: &TopicPartition, c: &str, d: i64, e: u64) { <S_ as StateRestoreListener>::on_batch_restored(a, b, c, d, e) }
fn f1527<S_: StateRestoreListener>(a: &S_, b: &TopicPartition, c: &str, d: u64) { <S_ as StateRestoreListener>::on_restore_end(a, b, c, d) }
fn f1528<S_: StateRestoreListener>(a: &S_, b: &TopicPartition, c: &str, d: u64) { <S_ as StateRestoreListener>::on_restore_suspended(a, b, c, d) }
impl<S_> StateRestoreListener for Implementor<S_> where Self: Send + Sync { fn on_restore_start(self: &Self, _: &TopicPartition, _: &str, _: i64, _: i64) { loop {} } fn on_batch_restored(self: &Self, _: &TopicPartition, _: &str, _: i64, _: u64) { loop {} } fn on_restore_end(self: &Self, _: &TopicPartition, _: &str, _: u64) { loop {} } }
fn f1530(a: &dyn StateRestoreListener, b: &RestoreEvent) { tell_restore_event(a, b) }
fn f1531(a: &dyn StandbyUpdateListener, b: &StandbyEvent) { tell_standby_event(a, b) }
fn f1532(a: &dyn StandbyUpdateListener, b: &SuspendedStandby) { tell_suspended(a, b) }
fn f1533(a: &LogNow) { match a { LogNow::There { topic_id, end } => is::<(&[u8; 16], &Option<i64>)>((topic_id, end)), LogNow::Refused { message } => is::<&String>(message) } }
fn f1534(a: LogNow) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1535(topic_partition: TopicPartition, with_end: bool) -> LogQuestion { LogQuestion { topic_partition, with_end } }
fn f1536(a: LogQuestion) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1537(a: &mut TaskState, b: &ChangelogRestore, c: impl FnMut(i64) -> (PartitionBatch, i64)) -> ProcessResult<Replayed> { replay_all(a, b, c) }
fn f1538(a: TaskId, b: Arc<dyn RowReader>, c: Arc<ErrorHandlers>, d: bool) -> SourceRows { SourceRows::new(a, b, c, d) }
fn f1539(a: SourceRows) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1540(a: &EndedRestore) { is::<&Restored>(&a.restored); is::<&Vec<(ChangelogRestore, i64)>>(&a.changelogs); is::<&Vec<PartitionId>>(&a.partitions); is::<&TracingSpan>(&a.span); }
fn f1541(a: EndedRestore) -> impl Send + Sync { a }
fn f1542(a: &mut SideBySide, b: i64) -> Vec<LogQuestion> { a.logs_wanted(b) }
fn f1543(a: &mut SideBySide, b: &LogsNow, c: i64) -> bool { a.logs_known(b, c) }
fn f1544(a: &mut SideBySide, b: Arc<QueryBoard>) { a.show_standbys(b) }
fn f1545(a: &mut SideBySide, b: u64) { a.set_standby_rate(b) }
fn f1546(a: &mut SideBySide, b: i64) -> (Vec<PartitionId>, Vec<PartitionId>) { a.pauses(b) }
fn f1547(a: &SideBySide) -> impl Iterator<Item = PartitionId> { a.paused() }
fn f1548(a: &mut SideBySide, b: i64) -> Vec<TopicPartition> { a.limits_wanted(b) }
fn f1549(a: &mut SideBySide, b: &[(TopicPartition, i64)]) { a.limits_known(b) }
fn f1550(a: &SideBySide) -> impl Iterator<Item = (TaskId, Vec<StorePosition>)> { a.standbys() }
fn f1551(a: &SideBySide) -> impl Iterator<Item = (TaskId, Vec<StorePosition>)> { a.stores() }
fn f1552<'s>(a: &'s mut SideBySide) -> impl Iterator<Item = (TaskId, &'s mut TaskState, Vec<StorePosition>)> { a.standby_states() }
fn f1553(a: &SideBySide) -> bool { a.only_follows() }
fn f1554(a: &mut SideBySide) -> Vec<StandbyEvent> { a.take_events() }
fn f1555(a: &mut SideBySide) { a.tell_restores() }
fn f1556(a: &mut SideBySide) -> Vec<(TaskId, RestoreEvent)> { a.take_restore_events() }
fn f1557(a: &SideBySide) -> bool { a.is_empty() }
fn f1558(a: &SideBySide) -> impl Iterator<Item = PartitionId> { a.partitions() }
fn f1559(a: &mut SideBySide, b: RestoreJob, c: i64) -> Result<Vec<RuntimeAssignment>, Box<EndedRestore>> { a.start(b, c) }
fn f1560(a: &mut SideBySide, b: Fetched) { a.take(b) }
fn f1561(a: &mut SideBySide, b: i64, c: impl Fn(TaskId, u64) -> bool, d: impl FnMut()) -> Vec<EndedRestore> { a.round(b, c, d) }
fn f1562(a: &mut SideBySide, b: TaskId, c: u64, d: &CallFailure) -> Option<EndedRestore> { a.fail(b, c, d) }
fn f1563(a: &mut SideBySide, b: &CallFailure) -> Vec<EndedRestore> { a.fail_all(b) }
fn f1564(a: &SideBySide) -> impl Iterator<Item = (TaskId, RestoreProgress)> { a.progress() }
fn f1565(a: SideBySide) -> impl Default + Send + Sync { a }
fn f1566(a: &StandbyEvent) { match a { StandbyEvent::Start { task, at } => is::<(&TaskId, &StorePosition)>((task, at)), StandbyEvent::Batch { task, at, records, last_offset } => is::<(&TaskId, &StorePosition, &u64, &i64)>((task, at, records, last_offset)) } }
fn f1567(a: StandbyEvent) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1568(store: String, scope: &'static str, topic_partition: TopicPartition, position: i64, end: i64, records: u64) -> StorePosition { StorePosition { store, scope, topic_partition, position, end, records } }
fn f1569(a: &StorePosition) -> i64 { a.lag() }
fn f1570(a: StorePosition) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1571(a: &RestoreEvent) { match a { RestoreEvent::Start { at } => is::<&StorePosition>(at), RestoreEvent::Batch { at, records } => is::<(&StorePosition, &u64)>((at, records)), RestoreEvent::End { at } => is::<&StorePosition>(at), RestoreEvent::Suspended { at } => is::<&StorePosition>(at) } }
fn f1572(a: RestoreEvent) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1573(a: i64) -> Standstill { Standstill::since(a) }
fn f1574(a: &mut Standstill, b: i64) { a.moved(b) }
fn f1575(a: &Standstill, b: i64) -> i64 { a.waited_ms(b) }
fn f1576(a: &Standstill) -> bool { a.is_waiting() }
fn f1577(a: &Standstill) -> bool { a.is_hanging() }
fn f1578(a: &mut Standstill, b: i64) -> Option<StandstillNews> { a.look(b) }
fn f1579(a: Standstill) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1580(a: &StandstillNews) { match a { StandstillNews::Waits => (), StandstillNews::Hangs => () } }
fn f1581(a: StandstillNews) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1582(paused: bool, paused_subtopologies: BTreeSet<u32>, records_per_second: Option<u32>) -> Controls { Controls { paused, paused_subtopologies, records_per_second } }
fn f1583(a: Controls) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1584(a: &mut StreamThreadCore, b: &mut Vec<Fetched>) -> ProcessResult { a.accept(b) }
fn f1585(a: &mut StreamThreadCore, b: impl FnOnce() -> bool) { a.watch_markers(b) }
fn f1586(a: &mut StreamThreadCore, b: bool, c: i64) { a.on_markers(b, c) }
fn f1587(a: &mut StreamThreadCore, b: i64) -> ProcessResult { a.apply(b) }
fn f1588(a: &mut StreamThreadCore) -> (Vec<PartitionId>, Vec<PartitionId>) { a.backpressure() }
fn f1589(a: &mut StreamThreadCore, b: Controls) { a.control(b) }
fn f1590(a: &mut StreamThreadCore, b: &Arc<ErrorHandlers>) { a.set_handlers(b) }
fn f1591(a: CoreParts, b: i64) -> StreamThreadCore { StreamThreadCore::new(a, b) }
fn f1592(a: &mut StreamThreadCore, b: usize, c: usize) { a.set_memory(b, c) }
fn f1593<'s>(a: &'s StreamThreadCore) -> impl Iterator<Item = &'s Outbox> { a.outboxes() }
fn f1594(a: &mut StreamThreadCore) { a.outboxes_sent() }
fn f1595(a: &StreamThreadCore) -> Option<i64> { a.next_wall_clock_ms() }
fn f1596(a: &StreamThreadCore) -> usize { a.buffered() }
fn f1597(a: &mut StreamThreadCore) { a.request_commit() }
fn f1598(a: &mut StreamThreadCore) { a.renew_producer() }
fn f1599(a: &StreamThreadCore) -> bool { a.has_uncommitted() }
fn f1600<'s>(a: &'s mut StreamThreadCore, b: TaskId) -> Option<(&'s TaskStores, &'s mut TaskContext)> { a.task_parts(b) }
fn f1601(a: &StreamThreadCore) -> bool { a.status_settled() }
fn f1602(a: &StreamThreadCore) -> bool { a.is_idle() }
fn f1603<'s>(a: &'s StreamThreadCore) -> &'s RuntimeGroupIdentity { a.group() }
fn f1604(a: &mut StreamThreadCore, b: i64) { a.on_rebalancing(b) }
fn f1605(a: &mut StreamThreadCore, b: RuntimeGroupIdentity, c: impl IntoIterator<Item = TaskId>) { a.on_assigned(b, c) }
fn f1606(a: &mut StreamThreadCore, b: RuntimeGroupIdentity, c: impl IntoIterator<Item = TaskId>, d: impl IntoIterator<Item = TaskId>) { a.on_assigned_with(b, c, d) }
fn f1607(a: &mut StreamThreadCore, b: RuntimeGroupIdentity) { a.on_epoch(b) }
fn f1608(a: &mut StreamThreadCore) -> ProcessResult { a.on_lost() }
fn f1609<'s>(a: &'s mut StreamThreadCore) -> impl Iterator<Item = CommitSample> + 's { a.take_commits() }
fn f1610<'s>(a: &'s StreamThreadCore) -> impl Iterator<Item = (TaskId, &'s TaskMeters)> { a.task_meters() }
fn f1611(a: &mut StreamThreadCore, b: Arc<Topics>) { a.set_topics(b) }
fn f1612(a: &StreamThreadCore) -> bool { a.has_claimed() }
fn f1613(a: &StreamThreadCore, b: i64) -> Option<i64> { a.waits_until_ms(b) }
fn f1614(a: &mut StreamThreadCore, b: i64) -> ProcessResult<Option<RuntimeEffect>> { a.next_effect(b) }
fn f1615(a: &mut StreamThreadCore, b: Outcome, c: i64) -> ProcessResult { a.on_outcome(b, c) }
fn f1616(a: &mut StreamThreadCore, b: i64, c: usize) -> ProcessResult<usize> { a.process(b, c) }
fn f1617(a: &mut StreamThreadCore, b: i64, c: usize, d: &mut dyn FnMut() -> bool) -> ProcessResult<usize> { a.process_while(b, c, d) }
fn f1618(a: &StreamThreadCore) -> bool { a.waits_for_commit() }
fn f1619<'s>(a: &'s StreamThreadCore) -> &'s Arc<QueryBoard> { a.queries() }
fn f1620(a: &StreamThreadCore, b: Box<dyn GroupContact>) { a.confirm_tasks_by(b) }
fn f1621(a: &mut StreamThreadCore, b: TaskId, c: &StoreRequest) -> Option<Result<StorePage, QueryError>> { a.query(b, c) }
fn f1622(a: &mut StreamThreadCore, b: &TopicPartition, c: &str, d: &str, e: bool) -> ProcessResult { a.on_undelivered(b, c, d, e) }
fn f1623(a: &StreamThreadCore, b: &TopicPartition, c: &str, d: &str) -> ProcessResult { a.may_drop(b, c, d) }
fn f1624(a: &mut StreamThreadCore, b: u64) { a.count_dropped(b) }
fn f1625(a: &mut StreamThreadCore) -> Vec<SuspendedStandby> { a.take_suspended_standbys() }
fn f1626(a: &StreamThreadCore, b: TaskId, c: u64) -> bool { a.waits_for_restore(b, c) }
fn f1627(a: &mut StreamThreadCore, b: Restored, c: i64) -> ProcessResult { a.on_restored(b, c) }
fn f1628<'s>(a: &'s StreamThreadCore) -> &'s Arc<Topics> { a.topics() }
fn f1629(a: &StreamThreadCore) -> CoreStatus { a.status() }
fn f1630(a: &StreamThreadCore, b: i64, c: i64) -> i64 { a.wait_ms(b, c) }
fn f1631(topic_partition: TopicPartition, start_offset: i64, id: PartitionId, incarnation: u64) -> RuntimeAssignment { RuntimeAssignment { topic_partition, start_offset, id, incarnation } }
fn f1632(a: RuntimeAssignment) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1633(class: FailureClass, code: String, message: String) -> CallFailure { CallFailure { class, code, message } }
fn f1634(a: CallFailure) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1635(a: RestoreFailure) -> impl From<CallFailure> { a }
fn f1636(store: StoreId, name: String, topic_partition: TopicPartition, from: i64, to: i64, exact_end: bool, from_zero: bool, resumed: bool, timestamped: bool, rows: Option<SourceRows>, buffered: Option<BufferedRows>, metadata: StoreMetadata, meanwhile_ms: i64, oldest_state_ms: Option<i64>) -> ChangelogRestore { ChangelogRestore { store, name, topic_partition, from, to, exact_end, from_zero, resumed, timestamped, rows, buffered, metadata, meanwhile_ms, oldest_state_ms } }
fn f1637(a: ChangelogRestore) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1638(a: &RuntimeEffect) { match a { RuntimeEffect::InitTransactions => (), RuntimeEffect::OpenProducer => (), RuntimeEffect::FetchCommitted { partitions } => is::<&Vec<TopicPartition>>(partitions), RuntimeEffect::ResolveReset { partitions } => is::<&Vec<(TopicPartition, StartAt)>>(partitions), RuntimeEffect::ListChangelogs { partitions } => is::<&Vec<TopicPartition>>(partitions), RuntimeEffect::ListEnds { partitions } => is::<&Vec<TopicPartition>>(partitions), RuntimeEffect::Restore(a) => is::<&RestoreJob>(a), RuntimeEffect::Assign { partitions } => is::<&Vec<RuntimeAssignment>>(partitions), RuntimeEffect::Unassign { partitions } => is::<&Vec<PartitionId>>(partitions), RuntimeEffect::Pause { partitions } => is::<&Vec<PartitionId>>(partitions), RuntimeEffect::Resume { partitions } => is::<&Vec<PartitionId>>(partitions), RuntimeEffect::BeginTransaction => (), RuntimeEffect::Send { epoch } => is::<&u32>(epoch), RuntimeEffect::Flush { epoch } => is::<&u32>(epoch), RuntimeEffect::SendOffsets { epoch, offsets, group } => is::<(&u32, &Vec<RuntimeCommittedOffset>, &RuntimeGroupIdentity)>((epoch, offsets, group)), RuntimeEffect::CommitTransaction { epoch } => is::<&u32>(epoch), RuntimeEffect::AbortTransaction => (), RuntimeEffect::CommitOffsets { offsets, group } => is::<(&Vec<RuntimeCommittedOffset>, &RuntimeGroupIdentity)>((offsets, group)), RuntimeEffect::Rejoin => (), RuntimeEffect::RecreateProducer => (), RuntimeEffect::Apply { epoch } => is::<&u32>(epoch), RuntimeEffect::Acknowledge { tasks, standbys } => is::<(&Vec<TaskId>, &Vec<TaskId>)>((tasks, standbys)), RuntimeEffect::HeartbeatNow => (), RuntimeEffect::Purge { before } => is::<&Vec<(TopicPartition, i64)>>(before) } }
fn f1639(a: &RuntimeEffect) -> &'static str { a.name() }
fn f1640(a: RuntimeEffect) -> impl Send + Sync + Debug { a }
fn f1641(a: &FailureClass) { match a { FailureClass::Retriable => (), FailureClass::Abortable => (), FailureClass::StaleMember => (), FailureClass::Fatal => (), FailureClass::Fenced => (), FailureClass::Unknown => (), FailureClass::Stop => () } }
fn f1642(a: FailureClass) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1643(member_id: String, member_epoch: i32) -> RuntimeGroupIdentity { RuntimeGroupIdentity { member_id, member_epoch } }
fn f1644(a: RuntimeGroupIdentity) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1645(a: &Outcome) { match a { Outcome::Done => (), Outcome::Committed(a) => is::<&Vec<(TopicPartition, Option<(i64, String)>)>>(a), Outcome::Started(a) => is::<&Vec<(TopicPartition, i64)>>(a), Outcome::Changelogs(a) => is::<&Vec<(TopicPartition, ChangelogFacts)>>(a), Outcome::Ends(a) => is::<&Vec<(TopicPartition, i64)>>(a), Outcome::Flushed(a) => is::<&RuntimeReports>(a), Outcome::PartlyFlushed { reports, undelivered, total } => is::<(&RuntimeReports, &Vec<Undelivered>, &u64)>((reports, undelivered, total)), Outcome::Failed(a) => is::<&CallFailure>(a) } }
fn f1646(a: Outcome) -> impl Send + Sync + Debug { a }
fn f1647(highest: BTreeMap<u32, i64>, acknowledged: u64, bytes: u64, partitions: usize) -> RuntimeReports { RuntimeReports { highest, acknowledged, bytes, partitions } }
fn f1648(a: RuntimeReports) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1649(a: &RuntimeResetTo) { match a { RuntimeResetTo::Earliest => (), RuntimeResetTo::Latest => (), RuntimeResetTo::ByDuration(a) => is::<&Duration>(a) } }
fn f1650(a: RuntimeResetTo) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1651(a: &RestoreFailure) { match a { RestoreFailure::Call(a) => is::<&CallFailure>(a), RestoreFailure::Fatal(a) => is::<&Box<CoreError>>(a) } }
fn f1652(a: RestoreFailure) -> impl From<Box<CoreError>> + From<CallFailure> + Send + Sync + Debug { a }
fn f1653(task: TaskId, incarnation: u64, state: TaskState, changelogs: Vec<ChangelogRestore>, standby: bool) -> RestoreJob { RestoreJob { task, incarnation, state, changelogs, standby } }
fn f1654(a: RestoreJob) -> impl Send + Sync + Debug { a }
fn f1655(task: TaskId, incarnation: u64, state: TaskState, records: BTreeMap<String, u64>, stores: Vec<StorePosition>, failure: Option<RestoreFailure>) -> Restored { Restored { task, incarnation, state, records, stores, failure } }
fn f1656(a: Restored) -> impl Send + Sync { a }
fn f1657(a: &StartAt) { match a { StartAt::Beginning => (), StartAt::End => (), StartAt::Time(a) => is::<&i64>(a) } }
fn f1658(a: StartAt) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug { a }
fn f1659(topic_partition: TopicPartition, code: String, message: String, retriable: bool, changelog: bool, bystander: bool) -> Undelivered { Undelivered { topic_partition, code, message, retriable, changelog, bystander } }
fn f1660(a: Undelivered) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1661(given: BTreeSet<Arc<str>>, drained: BTreeSet<Arc<str>>) -> EndingInputs { EndingInputs { given, drained } }
fn f1662(a: &TopologyPlan) -> EndingInputs { EndingInputs::of(a) }
fn f1663(a: EndingInputs) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1664(a: impl IntoIterator<Item = (TopicPartition, i64)>, b: &BTreeMap<TopicPartition, i64>) -> u64 { offsets_left(a, b) }
fn f1665(a: &CoreParts, b: GlobalState, c: &[(TopicPartition, i64, i64)], d: i64) -> ProcessResult<GlobalCore> { GlobalCore::new(a, b, c, d) }
fn f1666<'s>(a: &'s GlobalCore) -> &'s [RuntimeAssignment] { a.assignments() }
fn f1667(a: &mut GlobalCore, b: &mut Vec<Fetched>, c: i64) -> ProcessResult<usize> { a.apply(b, c) }
fn f1668(a: &mut GlobalCore, b: i64) -> Vec<LogQuestion> { a.logs_wanted(b) }
fn f1669(a: &GlobalCore) -> Vec<LogQuestion> { a.logs() }
fn f1670(a: &mut GlobalCore, b: &LogsNow) -> ProcessResult { a.logs_known(b) }
fn f1671(a: &GlobalCore) -> bool { a.is_restored() }
fn f1672(a: &GlobalCore) -> u64 { a.dropped_records() }
fn f1673(a: &GlobalCore) -> i64 { a.remaining() }
fn f1674(a: &CoreParts) -> ProcessResult<Option<GlobalState>> { GlobalState::open(a) }
fn f1675(a: &GlobalState, b: &TopologyPlan) -> GlobalStores { a.readers(b) }
fn f1676(a: &mut GlobalState, b: &TopologyPlan, c: &[(TopicPartition, ChangelogFacts)], d: i64) -> ProcessResult { a.compare(b, c, d) }
fn f1677(a: GlobalState) -> impl Send + Sync { a }
fn f1678(topic_partition: TopicPartition, offset: i64, end: i64, since_ms: i64) -> HangingTransaction { HangingTransaction { topic_partition, offset, end, since_ms } }
fn f1679(a: HangingTransaction) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1680(a: KeptStores) -> impl Default + Send + Sync + Debug { a }
fn f1681(a: &AbortReason) { match a { AbortReason::Refused => (), AbortReason::StaleMember => (), AbortReason::TasksLost => (), AbortReason::Undelivered => (), AbortReason::OutOfRange => () } }
fn f1682(a: AbortReason) -> &'static str { a.name() }
fn f1683(a: AbortReason) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1684(took_ms: i64, open_ms: i64, records: u64, bytes: u64, partitions: usize) -> CommitSample { CommitSample { took_ms, open_ms, records, bytes, partitions } }
fn f1685(a: CommitSample) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1686(restored: u64, remaining: u64, per_second: u64, left_ms: Option<u64>, waiting: bool, hanging: bool) -> RestoreProgress { RestoreProgress { restored, remaining, per_second, left_ms, waiting, hanging } }
fn f1687(a: RestoreProgress) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1688(a: i16) -> Option<FailureClass> { class_of_offset_commit(a) }
fn f1689(settings: RuntimeSettings, topology: Arc<Topology>, plan: Arc<TopologyPlan>, topics: Arc<Topics>, handlers: Arc<ErrorHandlers>, globals: Arc<GlobalStores>, opener: Box<dyn StateOpener>, kept: Arc<KeptStores>, queries: Arc<QueryBoard>) -> CoreParts { CoreParts { settings, topology, plan, topics, handlers, globals, opener, kept, queries } }
fn f1690(a: CoreParts) -> impl Send { a }
fn f1691(guarantee: ProcessingGuarantee, commit_interval_ms: i64, commit_adaptive: bool, commit_pipelined: bool, max_task_idle_ms: i64, buffered_records_per_partition: usize, transaction_timeout_ms: i64, task_timeout_ms: i64, purge_interval_ms: i64, cache_bytes: usize, max_uncommitted_bytes: usize, send_bytes: usize, reset: Option<RuntimeResetTo>, recording: Recording, tracing: Option<Tracing>, order_seed: u64, ends: Option<Arc<BTreeMap<TopicPartition, i64>>>, call_runner: Option<Arc<dyn CallRunner>>) -> RuntimeSettings { RuntimeSettings { guarantee, commit_interval_ms, commit_adaptive, commit_pipelined, max_task_idle_ms, buffered_records_per_partition, transaction_timeout_ms, task_timeout_ms, purge_interval_ms, cache_bytes, max_uncommitted_bytes, send_bytes, reset, recording, tracing, order_seed, ends, call_runner } }
fn f1692(a: RuntimeSettings) -> impl Clone + Default + Send + Sync + Debug { a }
fn f1693<F: Fn(TaskId, Vec<StoreSpec>) -> Result<TaskState, StateError> + Send>(a: F) -> impl StateOpener { a }
fn f1694<S_: StateOpener>(a: &S_, b: TaskId, c: Vec<StoreSpec>) -> Result<TaskState, StateError> { <S_ as StateOpener>::open(a, b, c) }
fn f1695<S_: StateOpener>(a: &S_, b: TaskId, c: &[StoreSpec], d: &[(String, ChangelogFacts)], e: i64) -> bool { <S_ as StateOpener>::bring(a, b, c, d, e) }
fn f1696<S_: StateOpener>(a: &S_, b: TaskId) -> Result<(), StateError> { <S_ as StateOpener>::refuse_brought(a, b) }
impl<S_> StateOpener for Implementor<S_> where Self: Send { fn open(self: &Self, _: TaskId, _: Vec<StoreSpec>) -> Result<TaskState, StateError> { loop {} } }
fn f1698(a: &SuspendReason) { match a { SuspendReason::Promoted => (), SuspendReason::Migrated => () } }
fn f1699(a: SuspendReason) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Hash { a }
fn f1700(task: TaskId, stores: Vec<StorePosition>, reason: SuspendReason) -> SuspendedStandby { SuspendedStandby { task, stores, reason } }
fn f1701(a: SuspendedStandby) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1702(tasks: Vec<TaskStatus>, standbys: Vec<TaskId>, totals: CoreTotals, counters: TaskCounters, transaction_began_ms: Option<i64>, last_commit_took_ms: i64, cache_bytes: usize, overlay_bytes: usize, outbox_bytes: usize, queue_bytes: usize, settled: bool, hanging: Vec<HangingTransaction>, most_records: Option<usize>) -> CoreStatus { CoreStatus { tasks, standbys, totals, counters, transaction_began_ms, last_commit_took_ms, cache_bytes, overlay_bytes, outbox_bytes, queue_bytes, settled, hanging, most_records } }
fn f1703(a: CoreStatus) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1704(a: &CoreTotals) { is::<&u64>(&a.commits); is::<&u64>(&a.aborts); is::<&u64>(&a.producers); is::<&u64>(&a.producers_fenced); is::<&u64>(&a.tasks_created); is::<&u64>(&a.rebalances); is::<&u64>(&a.memberships_lost); is::<&u64>(&a.tasks_closed); is::<&u64>(&a.states_opened); is::<&u64>(&a.standbys_promoted); is::<&u64>(&a.standby_records); is::<&u64>(&a.dropped_at_send); is::<&u64>(&a.restored_records); is::<&u64>(&a.outdated_records); is::<&u64>(&a.transaction_timeouts); is::<&u64>(&a.lagging_tasks); }
fn f1705(a: &CoreTotals, b: AbortReason) -> u64 { a.aborts_by(b) }
fn f1706(a: CoreTotals) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1707(a: &TaskPhase) { match a { TaskPhase::Starting => (), TaskPhase::Restoring => (), TaskPhase::Running => () } }
fn f1708(a: TaskPhase) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1709(id: TaskId, phase: TaskPhase, counters: TaskCounters, buffered: usize, stream_time_ms: i64) -> TaskStatus { TaskStatus { id, phase, counters, buffered, stream_time_ms } }
fn f1710(a: TaskStatus) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1711(a: &mut FailureLog, b: usize, c: Box<CoreError>, d: StreamThreadExceptionResponse, e: i64) -> RuntimeReaction { a.react(b, c, d, e) }
fn f1712(a: FailureLog) -> impl Default + Send + Sync + Debug { a }
fn f1713(a: &RuntimeReaction) { match a { RuntimeReaction::Replace { after_ms, error } => is::<(&i64, &Box<CoreError>)>((after_ms, error)), RuntimeReaction::ShutdownClient(a) => is::<&Box<CoreError>>(a), RuntimeReaction::ShutdownApplication(a) => is::<&Box<CoreError>>(a) } }
fn f1714(a: RuntimeReaction) -> impl Send + Sync + Debug { a }
fn f1715(a: &StreamThreadExceptionResponse) { match a { StreamThreadExceptionResponse::ReplaceThread => (), StreamThreadExceptionResponse::ShutdownClient => (), StreamThreadExceptionResponse::ShutdownApplication => () } }
fn f1716(a: StreamThreadExceptionResponse) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1717<T: DefaultSerde>(a: Option<T>) -> impl DefaultSerde { a }
fn f1718(a: i16) -> impl DefaultSerde { a }
fn f1719(a: i32) -> impl DefaultSerde { a }
fn f1720(a: i64) -> impl DefaultSerde { a }
fn f1721(a: f32) -> impl DefaultSerde { a }
fn f1722(a: f64) -> impl DefaultSerde { a }
fn f1723(a: bool) -> impl DefaultSerde { a }
fn f1724(a: String) -> impl DefaultSerde { a }
fn f1725(a: Arc<str>) -> impl DefaultSerde { a }
fn f1726(a: Vec<u8>) -> impl DefaultSerde { a }
fn f1727(a: Arc<[u8]>) -> impl DefaultSerde { a }
fn f1728(a: Uuid) -> impl DefaultSerde { a }
fn f1729(a: ()) -> impl DefaultSerde { a }
fn f1730<S_: DefaultSerde>() -> SharedSerde<S_> { <S_ as DefaultSerde>::shared() }
impl<S_, Serde_> DefaultSerde for Implementor<(S_, Serde_)> where Self: Sized + 'static, Serde_: Serde<Self> + Default { type Serde = Serde_; }
fn f1732<T: 'static, S: Serde<T> + ?Sized>(a: Arc<S>) -> impl Serde<T> { a }
fn f1733<T, S_: Serde<T>>(a: &S_, b: &str, c: &T, d: &mut Vec<u8>) -> Result<bool, SerdeError> { <S_ as Serde<T>>::serialize(a, b, c, d) }
fn f1734<T, S_: Serde<T>>(a: &S_, b: &str, c: Option<&[u8]>) -> Result<T, SerdeError> { <S_ as Serde<T>>::deserialize(a, b, c) }
fn f1735<T, S_: Serde<T>>(a: &S_, b: &str, c: Option<&[u8]>, d: &mut T) -> Result<(), SerdeError> { <S_ as Serde<T>>::deserialize_into(a, b, c, d) }
fn f1736<T, S_: Serde<T>>(a: &S_, b: &T) -> bool { <S_ as Serde<T>>::is_null(a, b) }
fn f1737<'b, T, S_: Serde<T>>(a: &S_, b: &'b [u8]) -> &'b [u8] { <S_ as Serde<T>>::partition_bytes(a, b) }
fn f1738<T, S_: Serde<T>>(a: &S_) -> Option<usize> { <S_ as Serde<T>>::list_element_size(a) }
fn f1739<T, S_: Serde<T>>(a: &S_) -> String { <S_ as Serde<T>>::format(a) }
fn f1740<T, S_: Serde<T>>(a: &S_) -> Vec<String> { <S_ as Serde<T>>::older_formats(a) }
fn f1741<T, S_: Serde<T>>(a: &S_, b: &[u8]) -> bool { <S_ as Serde<T>>::is_current(a, b) }
impl<T, S_> Serde<T> for Implementor<S_> where Self: Send + Sync + 'static { fn serialize(self: &Self, _: &str, _: &T, _: &mut Vec<u8>) -> Result<bool, SerdeError> { loop {} } fn deserialize(self: &Self, _: &str, _: Option<&[u8]>) -> Result<T, SerdeError> { loop {} } }
fn f1743(a: &SerdeError) { match a { SerdeError::Null { what, type_name } => is::<(&&'static str, &&'static str)>((what, type_name)), SerdeError::Length { type_name, expected, actual } => is::<(&&'static str, &usize, &usize)>((type_name, expected, actual)), SerdeError::Convert { type_name, message } => is::<(&&'static str, &String)>((type_name, message)), SerdeError::Unavailable { message } => is::<&String>(message), _ => () } }
fn f1744(a: SerdeError) -> impl Send + Sync + Error + Debug + Display { a }
fn f1745<S>(a: S) -> ChangeSerde<S> { ChangeSerde(a) }
fn f1746<S: Clone>(a: ChangeSerde<S>) -> impl Clone { a }
fn f1747<S: Copy>(a: ChangeSerde<S>) -> impl Copy { a }
fn f1748<S: Debug>(a: ChangeSerde<S>) -> impl Debug { a }
fn f1749<S: Default>(a: ChangeSerde<S>) -> impl Default { a }
fn f1750(format: String, type_name: String, older: Vec<String>) -> Format { Format { format, type_name, older } }
fn f1751<T>(a: &(impl Serde<T> + ?Sized)) -> Format { Format::of::<T>(a) }
fn f1752(a: Format) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1753<T: ?Sized>() -> String { short_type_name::<T>() }
fn f1754<T>() -> Json<T> { <Json<T>>::new() }
fn f1755<T>(a: Json<T>) -> impl Clone + Copy + Default + Debug { a }
fn f1756<T: Serialize + DeserializeOwned + 'static>(a: Json<T>) -> impl Serde<T> { a }
fn f1757<S>(a: S) -> List<S> { List(a) }
fn f1758<S: Clone>(a: List<S>) -> impl Clone { a }
fn f1759<S: Copy>(a: List<S>) -> impl Copy { a }
fn f1760<S: Debug>(a: List<S>) -> impl Debug { a }
fn f1761<S: Default>(a: List<S>) -> impl Default { a }
fn f1762<T, S: Serde<T>>(a: List<S>) -> impl Serde<Vec<T>> { a }
fn f1763<S>(a: S) -> OptionSerde<S> { OptionSerde(a) }
fn f1764<S: Clone>(a: OptionSerde<S>) -> impl Clone { a }
fn f1765<S: Copy>(a: OptionSerde<S>) -> impl Copy { a }
fn f1766<S: Debug>(a: OptionSerde<S>) -> impl Debug { a }
fn f1767<S: Default>(a: OptionSerde<S>) -> impl Default { a }
fn f1768<T, S: Serde<T>>(a: OptionSerde<S>) -> impl Serde<Option<T>> { a }
fn f1769<T>(of: T, number: u32) -> Part<T> { Part { of, number } }
fn f1770<T: Clone>(a: Part<T>) -> impl Clone { a }
fn f1771<T: Debug>(a: Part<T>) -> impl Debug { a }
fn f1772<T: PartialEq>(a: Part<T>) -> impl PartialEq { a }
fn f1773<T: Eq>(a: Part<T>) -> impl Eq { a }
fn f1774<T: PartialOrd>(a: Part<T>) -> impl PartialOrd { a }
fn f1775<T: Ord>(a: Part<T>) -> impl Ord { a }
fn f1776<K, S: Serde<K>>(a: PartOfKey<S>) -> impl Serde<Part<K>> { a }
fn f1777<V, S: Serde<V>>(a: PartOfValue<S>) -> impl Serde<Part<Option<V>>> { a }
fn f1778<S>(a: S) -> PartOfKey<S> { PartOfKey(a) }
fn f1779<S: Clone>(a: PartOfKey<S>) -> impl Clone { a }
fn f1780<S: Copy>(a: PartOfKey<S>) -> impl Copy { a }
fn f1781<S: Debug>(a: PartOfKey<S>) -> impl Debug { a }
fn f1782<S: Default>(a: PartOfKey<S>) -> impl Default { a }
fn f1783<S>(a: S) -> PartOfValue<S> { PartOfValue(a) }
fn f1784<S: Clone>(a: PartOfValue<S>) -> impl Clone { a }
fn f1785<S: Copy>(a: PartOfValue<S>) -> impl Copy { a }
fn f1786<S: Debug>(a: PartOfValue<S>) -> impl Debug { a }
fn f1787<S: Default>(a: PartOfValue<S>) -> impl Default { a }
fn f1788<V>(a: BTreeMap<u32, V>) -> Parts<V> { Parts(a) }
fn f1789<V: Clone>(a: Parts<V>) -> impl Clone { a }
fn f1790<V: Debug>(a: Parts<V>) -> impl Debug { a }
fn f1791<V: Default>(a: Parts<V>) -> impl Default { a }
fn f1792<V: PartialEq>(a: Parts<V>) -> impl PartialEq { a }
fn f1793<V: Eq>(a: Parts<V>) -> impl Eq { a }
fn f1794<V, S: Serde<V>>(a: PartsList<S>) -> impl Serde<Parts<V>> { a }
fn f1795<S>(a: S) -> PartsList<S> { PartsList(a) }
fn f1796<S: Clone>(a: PartsList<S>) -> impl Clone { a }
fn f1797<S: Copy>(a: PartsList<S>) -> impl Copy { a }
fn f1798<S: Debug>(a: PartsList<S>) -> impl Debug { a }
fn f1799<S: Default>(a: PartsList<S>) -> impl Default { a }
fn f1800() -> Boolean { Boolean }
fn f1801(a: Boolean) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<bool> { a }
fn f1802() -> Bytes { Bytes }
fn f1803(a: Bytes) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<Vec<u8>> + Serde<Arc<[u8]>> { a }
fn f1804() -> Double { Double }
fn f1805(a: Double) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<f64> { a }
fn f1806() -> Float { Float }
fn f1807(a: Float) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<f32> { a }
fn f1808() -> Integer { Integer }
fn f1809(a: Integer) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<i32> { a }
fn f1810() -> Long { Long }
fn f1811(a: Long) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<i64> { a }
fn f1812() -> Short { Short }
fn f1813(a: Short) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<i16> { a }
fn f1814() -> Utf8 { Utf8 }
fn f1815(a: Utf8) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<String> + Serde<Arc<str>> { a }
fn f1816() -> UuidText { UuidText }
fn f1817(a: UuidText) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<Uuid> { a }
fn f1818() -> Void { Void }
fn f1819(a: Void) -> impl Clone + Copy + Default + Send + Sync + Debug + Serde<()> { a }
fn f1820<S>(a: S) -> SessionWindowed<S> { SessionWindowed(a) }
fn f1821<S: Clone>(a: SessionWindowed<S>) -> impl Clone { a }
fn f1822<S: Copy>(a: SessionWindowed<S>) -> impl Copy { a }
fn f1823<S: Debug>(a: SessionWindowed<S>) -> impl Debug { a }
fn f1824<S: Default>(a: SessionWindowed<S>) -> impl Default { a }
fn f1825<K, S: Serde<K>>(a: SessionWindowed<S>) -> impl Serde<Windowed<K>> { a }
fn f1826<S>(a: S, b: i64) -> TimeWindowed<S> { <TimeWindowed<S>>::of_size(a, b) }
fn f1827<S>(a: S, b: WindowEnds) -> TimeWindowed<S> { <TimeWindowed<S>>::with_ends(a, b) }
fn f1828<S: Clone>(a: TimeWindowed<S>) -> impl Clone { a }
fn f1829<S: Copy>(a: TimeWindowed<S>) -> impl Copy { a }
fn f1830<S: Debug>(a: TimeWindowed<S>) -> impl Debug { a }
fn f1831<S: Default>(a: TimeWindowed<S>) -> impl Default { a }
fn f1832<K, S: Serde<K>>(a: TimeWindowed<S>) -> impl Serde<Windowed<K>> { a }
fn f1833(fetched_bytes: u64, bytes: u64, stores: Vec<StateMark>) -> LoadedSnapshot { LoadedSnapshot { fetched_bytes, bytes, stores } }
fn f1834(a: LoadedSnapshot) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1835(new_files: u64, new_bytes: u64, bytes: u64) -> SavedSnapshot { SavedSnapshot { new_files, new_bytes, bytes } }
fn f1836(a: SavedSnapshot) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f1837(application_id: String, task: TaskId) -> SnapshotOwner { SnapshotOwner { application_id, task } }
fn f1838(a: SnapshotOwner) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1839<S_: SnapshotStore>(a: &S_, b: TaskSnapshot<'_>, c: Transfer<'_>) -> Result<SavedSnapshot, StateBoxError> { <S_ as SnapshotStore>::save(a, b, c) }
fn f1840<S_: SnapshotStore>(a: &S_, b: &SnapshotWanted, c: &Path, d: Transfer<'_>) -> Result<Option<LoadedSnapshot>, StateBoxError> { <S_ as SnapshotStore>::load(a, b, c, d) }
impl<S_> SnapshotStore for Implementor<S_> where Self: Send + Sync { fn save(self: &Self, _: TaskSnapshot<'_>, _: Transfer<'_>) -> Result<SavedSnapshot, StateBoxError> { loop {} } fn load(self: &Self, _: &SnapshotWanted, _: &Path, _: Transfer<'_>) -> Result<Option<LoadedSnapshot>, StateBoxError> { loop {} } }
fn f1842(owner: SnapshotOwner, changelogs: Vec<(String, ChangelogFacts)>, now_ms: i64) -> SnapshotWanted { SnapshotWanted { owner, changelogs, now_ms } }
fn f1843(a: &SnapshotWanted, b: &[StateMark]) -> Option<String> { a.refusal(b) }
fn f1844(a: SnapshotWanted) -> impl Clone + Send + Sync + Debug { a }
fn f1845<'a>(owner: &'a SnapshotOwner, folder: &'a Path, stores: &'a [StateMark]) -> TaskSnapshot<'a> { TaskSnapshot { owner, folder, stores } }
fn f1846<'a>(a: TaskSnapshot<'a>) -> impl Clone + Copy + Send + Sync + Debug { a }
fn f1847<'a>(a: &'a (dyn Fn() -> bool + Sync), b: &'a (dyn Fn(u64) + Sync)) -> Transfer<'a> { <Transfer<'a>>::new(a, b) }
fn f1848<'a>(a: &Transfer<'a>) -> bool { a.goes_on() }
fn f1849<'a>(a: &Transfer<'a>, b: u64) { a.moved(b) }
fn f1850<'a>(a: Transfer<'a>) -> impl Clone + Copy + Send + Sync { a }
fn f1851(a: Transfer<'_>) -> impl Debug { a }
fn f1852<K: 'static, V: 'static>(a: &GlobalStore<K, V>, b: &TaskContext, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> { a.get(b, c) }
fn f1853(a: BTreeMap<Arc<str>, StateReader>) -> GlobalStores { GlobalStores::new(a) }
fn f1854(a: GlobalStores) -> impl Clone + Default + Send + Sync + Debug { a }
fn f1855(left_ms: i64, right_ms: i64) -> CloseTimes { CloseTimes { left_ms, right_ms } }
fn f1856(a: CloseTimes) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f1857<K>(a: &Unmatched<K>) { is::<&JoinSide>(&a.side); is::<&i64>(&a.timestamp_ms); is::<&K>(&a.key); is::<&Vec<Vec<u8>>>(&a.values); }
fn f1858<K: 'static>(a: StoreBuilder, b: SharedSerde<K>) -> UnmatchedStore<K> { <UnmatchedStore<K>>::new(a, b) }
fn f1859<'s, K: 'static>(a: &'s UnmatchedStore<K>) -> &'s str { a.topic() }
fn f1860<K: 'static>(a: &UnmatchedStore<K>, b: &mut TaskContext, c: JoinSide, d: &K, e: &[u8], f: i64) -> ProcessResult { a.add(b, c, d, e, f) }
fn f1861<K: 'static>(a: &UnmatchedStore<K>, b: &mut TaskContext, c: JoinSide, d: &K, e: i64) -> ProcessResult { a.remove(b, c, d, e) }
fn f1862<K: 'static>(a: &UnmatchedStore<K>, b: &mut TaskContext, c: CloseTimes) -> ProcessResult<Vec<Unmatched<K>>> { a.closed(b, c) }
fn f1863<K: 'static>(a: &UnmatchedStore<K>, b: &mut TaskContext, c: &Unmatched<K>) -> ProcessResult { a.settle(b, c) }
fn f1864<K: 'static>(a: UnmatchedStore<K>) -> impl ManagedStore { a }
fn f1865<V: 'static>(a: &mut JoinRows<'_, V>, b: &TaskContext) -> ProcessResult<Option<(i64, V)>> { a.next(b) }
fn f1866(retention_ms: i64, exact: bool) -> JoinWindowOptions { JoinWindowOptions { retention_ms, exact } }
fn f1867(a: JoinWindowOptions) -> impl Clone + Copy + Send + Sync + Debug { a }
fn f1868<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>, d: JoinWindowOptions) -> JoinWindowStore<K, V> { <JoinWindowStore<K, V>>::new(a, b, c, d) }
fn f1869<K: 'static, V: 'static>(a: &JoinWindowStore<K, V>, b: &mut TaskContext, c: &str) { a.start(b, c) }
fn f1870<K: 'static, V: 'static>(a: &JoinWindowStore<K, V>, b: &TaskContext) -> i64 { a.observed_ms(b) }
fn f1871<K: 'static, V: 'static>(a: &JoinWindowStore<K, V>, b: &TaskContext, c: i64) -> bool { a.sees(b, c) }
fn f1872<K: 'static, V: 'static>(a: &JoinWindowStore<K, V>, b: &mut TaskContext, c: Record<'_, K, V>) -> ProcessResult { a.put(b, c) }
fn f1873<'s, K: 'static, V: 'static>(a: &'s JoinWindowStore<K, V>, b: &mut TaskContext, c: &K, d: i64, e: i64) -> ProcessResult<JoinRows<'s, V>> { a.fetch(b, c, d, e) }
fn f1874<K: 'static, V: 'static>(a: JoinWindowStore<K, V>) -> impl ManagedStore { a }
fn f1875<K>(a: SharedSerde<K>) -> KeyValueLayout<K> { <KeyValueLayout<K>>::new(a) }
fn f1876<'s, K>(a: &'s KeyValueLayout<K>) -> &'s SharedSerde<K> { a.key_serde() }
fn f1877<K: 'static>(a: KeyValueLayout<K>) -> impl Layout { a }
fn f1878<S_: Layout>(a: &S_, b: &str, c: &S_::Key, d: &mut Vec<u8>) -> Result<bool, SerdeError> { <S_ as Layout>::encode(a, b, c, d) }
fn f1879<S_: Layout>(a: &S_, b: &str, c: &[u8]) -> Result<S_::Key, SerdeError> { <S_ as Layout>::decode(a, b, c) }
fn f1880<S_: Layout>(a: &S_, b: &TaskState, c: StoreId, d: &[u8], e: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as Layout>::read(a, b, c, d, e) }
fn f1881<S_: Layout>(a: &S_, b: &mut TaskState, c: StoreId, d: &[u8], e: Option<&[u8]>) -> Result<(), StateError> { <S_ as Layout>::write(a, b, c, d, e) }
fn f1882<S_: Layout>(a: &S_, b: &[u8]) -> Option<i64> { <S_ as Layout>::bucket_time_ms(a, b) }
fn f1883<S_: Layout>(a: &S_) -> &'static [u8] { <S_ as Layout>::changelog_suffix(a) }
impl<S_, Key_> Layout for Implementor<(S_, Key_)> where Self: 'static, Key_: 'static { type Key = Key_; fn encode(self: &Self, _: &str, _: &Self::Key, _: &mut Vec<u8>) -> Result<bool, SerdeError> { loop {} } fn decode(self: &Self, _: &str, _: &[u8]) -> Result<Self::Key, SerdeError> { loop {} } fn read(self: &Self, _: &TaskState, _: StoreId, _: &[u8], _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn write(self: &Self, _: &mut TaskState, _: StoreId, _: &[u8], _: Option<&[u8]>) -> Result<(), StateError> { loop {} } }
fn f1885<K: 'static>(a: SharedSerde<K>) -> StoresSessionLayout<K> { <StoresSessionLayout<K>>::new(a) }
fn f1886<K: 'static>(a: StoresSessionLayout<K>) -> impl InWindows<K> + Layout { a }
fn f1887<K: 'static>(a: SharedSerde<K>, b: i64) -> StoresWindowLayout<K> { <StoresWindowLayout<K>>::new(a, b) }
fn f1888<K: 'static>(a: SharedSerde<K>, b: WindowEnds) -> StoresWindowLayout<K> { <StoresWindowLayout<K>>::with_ends(a, b) }
fn f1889<K: 'static>(a: StoresWindowLayout<K>) -> impl InWindows<K> + Layout { a }
fn f1890<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>, d: usize) -> LruStore<K, V> { <LruStore<K, V>>::new(a, b, c, d) }
fn f1891<'s, K: 'static, V: 'static>(a: &'s LruStore<K, V>) -> &'s str { a.name() }
fn f1892<K: 'static, V: 'static>(a: &LruStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> where V: Clone { a.get(b, c) }
fn f1893<K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &LruStore<K, V>, b: &mut TaskContext, c: &K, d: Option<V>, e: Record<'_, KR, VR>) -> ProcessResult<Update<V>> { a.put::<KR, VR>(b, c, d, e) }
fn f1894<K: 'static, V: 'static>(a: &LruStore<K, V>, b: &mut TaskContext) -> ProcessResult<usize> { a.len(b) }
fn f1895<K: 'static, V: 'static>(a: &LruStore<K, V>, b: &mut TaskContext) -> ProcessResult<bool> { a.is_empty(b) }
fn f1896<K: 'static, V: 'static>(a: &LruStore<K, V>, b: &mut TaskContext) -> ProcessResult<StoresRows<K, V>> { a.all(b) }
fn f1897<K: 'static, V: 'static>(a: LruStore<K, V>) -> impl ManagedStore { a }
fn f1898(a: usize) -> Rc<CacheBudget> { CacheBudget::new(a) }
fn f1899(a: &CacheBudget) -> usize { a.max_bytes() }
fn f1900(a: &CacheBudget, b: usize) { a.set_max_bytes(b) }
fn f1901(a: &CacheBudget) -> usize { a.used_bytes() }
fn f1902(a: &CacheBudget) -> bool { a.is_over() }
fn f1903(a: CacheBudget) -> impl Default + Send + Debug { a }
fn f1904(a: Changelog) -> impl Clone + Send + Sync + Debug { a }
fn f1905<K, V, S_: FlushListener<K, V>>(a: &S_, b: &mut TaskContext, c: Record<'_, K, CoreChange<V>>) -> ProcessResult { <S_ as FlushListener<K, V>>::flushed(a, b, c) }
impl<K, V, S_> FlushListener<K, V> for Implementor<S_> { fn flushed(self: &Self, _: &mut TaskContext, _: Record<'_, K, CoreChange<V>>) -> ProcessResult { loop {} } }
fn f1907<S_: ManagedStore>(a: &S_, b: &mut TaskContext) { <S_ as ManagedStore>::open(a, b) }
fn f1908<S_: ManagedStore>(a: &S_, b: &mut TaskContext) -> ProcessResult { <S_ as ManagedStore>::flush(a, b) }
fn f1909<S_: ManagedStore>(a: &S_) -> bool { <S_ as ManagedStore>::is_dirty(a) }
fn f1910<S_: ManagedStore>(a: &S_, b: &mut TaskContext) -> ProcessResult { <S_ as ManagedStore>::show_dirty(a, b) }
fn f1911<S_: ManagedStore>(a: &S_, b: &mut TaskContext) -> ProcessResult { <S_ as ManagedStore>::evict(a, b) }
fn f1912<S_: ManagedStore>(a: &S_) -> usize { <S_ as ManagedStore>::cached_bytes(a) }
fn f1913<S_: ManagedStore>(a: &S_, b: &TaskContext) -> Option<i64> { <S_ as ManagedStore>::needed_from(a, b) }
fn f1914<S_: ManagedStore>(a: Rc<S_>) -> Rc<dyn Any> { <S_ as ManagedStore>::as_any(a) }
impl<S_> ManagedStore for Implementor<S_> { fn as_any(self: Rc<Self>) -> Rc<dyn Any> { loop {} } }
fn f1916(name: Arc<str>, id: StoreId, persistent: bool, headers_of_deletes: bool, changelog: Option<Changelog>, topic: Arc<str>, budget: Rc<CacheBudget>, meter: Rc<StoreMeter>) -> StoreBuilder { StoreBuilder { name, id, persistent, headers_of_deletes, changelog, topic, budget, meter } }
fn f1917(a: &StoreBuilder, b: &mut TaskContext, c: &[u8], d: Option<&[u8]>, e: i64, f: &Headers) -> ProcessResult { a.log(b, c, d, e, f) }
fn f1918(a: StoreBuilder) -> impl Clone { a }
fn f1919<S_: StoreFactory>(a: &S_, b: StoreBuilder) -> Rc<dyn ManagedStore> { <S_ as StoreFactory>::build(a, b) }
fn f1920<S_: StoreFactory>(a: &S_) -> bool { <S_ as StoreFactory>::is_timestamped(a) }
fn f1921<'s, S_: StoreFactory>(a: &'s S_) -> Option<&'s str> { <S_ as StoreFactory>::clock_key(a) }
fn f1922<S_: StoreFactory>(a: &S_) -> bool { <S_ as StoreFactory>::is_suppress_buffer(a) }
fn f1923<S_: StoreFactory>(a: &S_) -> Option<StoreSerdes> { <S_ as StoreFactory>::serdes(a) }
fn f1924<S_: StoreFactory>(a: &S_) -> Option<StoreFormats> { <S_ as StoreFactory>::formats(a) }
impl<S_> StoreFactory for Implementor<S_> where Self: Send + Sync { fn build(self: &Self, _: StoreBuilder) -> Rc<dyn ManagedStore> { loop {} } }
fn f1926(key: Format, value: Format, window_size_ms: Option<i64>) -> StoreFormats { StoreFormats { key, value, window_size_ms } }
fn f1927<K, V>(a: &(impl Serde<K> + ?Sized), b: &(impl Serde<V> + ?Sized)) -> StoreFormats { StoreFormats::of::<K, V>(a, b) }
fn f1928(a: StoreFormats) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f1929<S: 'static>(a: &TaskStores, b: &str) -> Option<Rc<S>> { a.get::<S>(b) }
fn f1930(a: TaskStores) -> impl Clone + Default { a }
fn f1931<V>(value: V, timestamp_ms: i64) -> ValueAndTimestamp<V> { ValueAndTimestamp { value, timestamp_ms } }
fn f1932<V: Clone>(a: ValueAndTimestamp<V>) -> impl Clone { a }
fn f1933<V: Debug>(a: ValueAndTimestamp<V>) -> impl Debug { a }
fn f1934<V: PartialEq>(a: ValueAndTimestamp<V>) -> impl PartialEq { a }
fn f1935<V: Eq>(a: ValueAndTimestamp<V>) -> impl Eq { a }
fn f1936<'b, K, S_: InWindows<K>>(a: &S_, b: &'b [u8]) -> (&'b [u8], Window) { <S_ as InWindows<K>>::parts(a, b) }
fn f1937<K, S_: InWindows<K>>(a: &S_, b: &[u8], c: Window) -> Vec<u8> { <S_ as InWindows<K>>::identity(a, b, c) }
fn f1938<K, S_: InWindows<K>>(a: &S_, b: &mut TaskContext, c: StoreId, d: i64, e: &mut dyn FnMut(&[u8], Window)) -> Result<(), StateError> { <S_ as InWindows<K>>::visit(a, b, c, d, e) }
impl<K, S_> InWindows<K> for Implementor<S_> where Self: Layout<Key = Windowed<K>> { fn parts<'b>(self: &Self, _: &'b [u8]) -> (&'b [u8], Window) { loop {} } fn identity(self: &Self, _: &[u8], _: Window) -> Vec<u8> { loop {} } fn visit(self: &Self, _: &mut TaskContext, _: StoreId, _: i64, _: &mut dyn FnMut(&[u8], Window)) -> Result<(), StateError> { loop {} } }
fn f1940<K: 'static, L, V: 'static>(a: Rc<TypedStore<L, V>>) -> PendingWindows<L, V> where L: Layout<Key = Windowed<K>> + InWindows<K> { <PendingWindows<L, V>>::new(a) }
fn f1941<K: 'static, L, V: 'static>(a: &PendingWindows<L, V>, b: &mut TaskContext, c: i64) -> ProcessResult where L: Layout<Key = Windowed<K>> + InWindows<K> { a.load(b, c) }
fn f1942<K: 'static, L, V: 'static>(a: &PendingWindows<L, V>, b: &TaskContext, c: &Windowed<K>, d: bool) -> ProcessResult where L: Layout<Key = Windowed<K>> + InWindows<K> { a.note(b, c, d) }
fn f1943<K: 'static, L, V: 'static>(a: &PendingWindows<L, V>, b: &mut TaskContext, c: i64) -> ProcessResult<Option<(Windowed<K>, ValueAndTimestamp<V>)>> where L: Layout<Key = Windowed<K>> + InWindows<K> { a.take_first(b, c) }
fn f1944<K: 'static, V: 'static>(a: StoresRows<K, V>) -> impl Iterator { a }
fn f1945<K, V>(key: K, change: CoreChange<V>, context: RecordContext) -> Released<K, V> { Released { key, change, context } }
fn f1946<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>) -> SuppressBuffer<K, V> { <SuppressBuffer<K, V>>::new(a, b, c) }
fn f1947<K: 'static, V: 'static>(a: &SuppressBuffer<K, V>, b: &mut TaskContext) -> ProcessResult { a.load(b) }
fn f1948<K: 'static, V: 'static>(a: &SuppressBuffer<K, V>) -> usize { a.len() }
fn f1949<K: 'static, V: 'static>(a: &SuppressBuffer<K, V>) -> bool { a.is_empty() }
fn f1950<K: 'static, V: 'static>(a: &SuppressBuffer<K, V>) -> usize { a.bytes() }
fn f1951<K: 'static, V: 'static>(a: &SuppressBuffer<K, V>) -> Option<i64> { a.first_time_ms() }
fn f1952<K: 'static, V: 'static>(a: &SuppressBuffer<K, V>, b: &mut TaskContext, c: i64, d: Record<'_, K, CoreChange<V>>) -> ProcessResult { a.put(b, c, d) }
fn f1953<K: 'static, V: 'static>(a: &SuppressBuffer<K, V>, b: &mut TaskContext) -> ProcessResult<Option<Released<K, V>>> { a.release_first(b) }
fn f1954<K: 'static, V: 'static>(a: &SuppressBuffer<K, V>, b: &TaskContext, c: &K) -> ProcessResult<Option<Option<V>>> { a.prior(b, c) }
fn f1955<K: 'static, V: 'static>(a: SuppressBuffer<K, V>) -> impl ManagedStore { a }
fn f1956<K: 'static, V>(a: &TableStore<K, V>) { match a { TableStore::Plain(a) => is::<&Rc<KeyValueStore<K, V>>>(a), TableStore::Versioned(a) => is::<&Rc<VersionedStore<K, V>>>(a) } }
fn f1957<K: 'static, V: 'static>(a: &TableStore<K, V>, b: Rc<dyn FlushListener<K, V>>, c: bool) { a.set_listener(b, c) }
fn f1958<K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &TableStore<K, V>, b: &mut TaskContext, c: &K, d: Option<V>, e: Record<'_, KR, VR>) -> ProcessResult<Update<V>> { a.put::<KR, VR>(b, c, d, e) }
fn f1959<K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &TableStore<K, V>, b: &mut TaskContext, c: &K, d: Record<'_, KR, VR>, e: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<V>>) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>) -> ProcessResult<Update<V>> { a.update::<KR, VR>(b, c, d, e) }
fn f1960<K: 'static, V: 'static, R>(a: &TableStore<K, V>, b: &mut TaskContext, c: &K, d: impl FnOnce(Option<(&V, i64)>) -> R) -> ProcessResult<R> { a.read::<R>(b, c, d) }
fn f1961<K: 'static, V: 'static, R>(a: &TableStore<K, V>, b: &mut TaskContext, c: &K, d: i64, e: impl FnOnce(Option<(&V, i64)>) -> R) -> ProcessResult<R> { a.read_as_of::<R>(b, c, d, e) }
fn f1962<K: 'static, V>(a: TableStore<K, V>) -> impl Clone { a }
fn f1963<K: 'static, V: 'static>(a: LivingRows<K, V>) -> impl Iterator { a }
fn f1964<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>, d: i64) -> TtlStore<K, V> { <TtlStore<K, V>>::new(a, b, c, d) }
fn f1965<'s, K: 'static, V: 'static>(a: &'s TtlStore<K, V>) -> &'s str { a.name() }
fn f1966<K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &TtlStore<K, V>, b: &mut TaskContext, c: &K, d: Option<&V>, e: Record<'_, KR, VR>) -> ProcessResult<bool> { a.put::<KR, VR>(b, c, d, e) }
fn f1967<K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &TtlStore<K, V>, b: &mut TaskContext, c: &K, d: Option<&V>, e: i64, f: Record<'_, KR, VR>) -> ProcessResult<bool> { a.put_until::<KR, VR>(b, c, d, e, f) }
fn f1968<K: 'static, V: 'static>(a: &TtlStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> { a.get(b, c) }
fn f1969<K: 'static, V: 'static>(a: &TtlStore<K, V>, b: &mut TaskContext, c: Option<&K>, d: Option<&K>, e: Direction) -> ProcessResult<LivingRows<K, V>> { a.range(b, c, d, e) }
fn f1970<K: 'static, V: 'static>(a: TtlStore<K, V>) -> impl ManagedStore { a }
fn f1971(caching: bool, timestamped: bool) -> StoreOptions { StoreOptions { caching, timestamped } }
fn f1972(a: StoreOptions) -> impl Clone + Copy + Send + Sync + Debug { a }
fn f1973<L: Layout, V: 'static, R>(a: &TypedStore<L, V>, b: &mut TaskContext, c: &L::Key, d: impl FnOnce(Option<(&V, i64)>) -> R) -> ProcessResult<R> { a.read::<R>(b, c, d) }
fn f1974<L: Layout, V: 'static>(a: &TypedStore<L, V>, b: &mut TaskContext, c: &L::Key) -> ProcessResult<Option<ValueAndTimestamp<V>>> where V: Clone { a.get(b, c) }
fn f1975<K: 'static, V: 'static>(a: &TypedStore<KeyValueLayout<K>, V>, b: &mut TaskContext, c: Option<&K>, d: Option<&K>, e: Direction) -> ProcessResult<StoresRows<K, V>> { a.range(b, c, d, e) }
fn f1976<K: 'static, V: 'static>(a: &TypedStore<KeyValueLayout<K>, V>, b: &mut TaskContext, c: &[u8]) -> ProcessResult<StoresRows<K, V>> { a.prefix_scan(b, c) }
fn f1977<K: 'static, V: 'static>(a: &TypedStore<StoresSessionLayout<K>, V>, b: &mut TaskContext, c: &K, d: i64, e: i64) -> ProcessResult<Vec<(Window, V)>> { a.find(b, c, d, e) }
fn f1978<L: Layout, V: 'static>(a: StoreBuilder, b: L, c: SharedSerde<V>, d: StoreOptions) -> TypedStore<L, V> { <TypedStore<L, V>>::new(a, b, c, d) }
fn f1979<L: Layout, V: 'static>(a: TypedStore<L, V>) -> TypedStore<L, V> { a.logging_headers() }
fn f1980<'s, L: Layout, V: 'static>(a: &'s TypedStore<L, V>) -> &'s str { a.name() }
fn f1981<L: Layout, V: 'static>(a: &TypedStore<L, V>) -> bool { a.is_cached() }
fn f1982<L: Layout, V: 'static>(a: &TypedStore<L, V>, b: Rc<dyn FlushListener<L::Key, V>>, c: bool) { a.set_listener(b, c) }
fn f1983<L: Layout, V: 'static>(a: &TypedStore<L, V>) { a.enable_send_old() }
fn f1984<L: Layout, V: 'static, KR: ?Sized, VR: ?Sized>(a: &TypedStore<L, V>, b: &mut TaskContext, c: &L::Key, d: Record<'_, KR, VR>, e: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<V>>) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>) -> ProcessResult<Update<V>> { a.update::<KR, VR>(b, c, d, e) }
fn f1985<L: Layout, V: 'static, KR: ?Sized, VR: ?Sized>(a: &TypedStore<L, V>, b: &mut TaskContext, c: &L::Key, d: Option<V>, e: Record<'_, KR, VR>) -> ProcessResult<Update<V>> { a.put::<KR, VR>(b, c, d, e) }
fn f1986<K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &TypedStore<StoresWindowLayout<K>, V>, b: &mut TaskContext, c: &K, d: Window, e: Record<'_, KR, VR>, f: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<V>>) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>) -> ProcessResult<Update<V>> { a.update_window::<KR, VR>(b, c, d, e, f) }
fn f1987<L: Layout, V: 'static>(a: TypedStore<L, V>, b: i64, c: Arc<str>) -> TypedStore<L, V> { a.expiring(b, c) }
fn f1988<L: Layout, V: 'static>(a: &TypedStore<L, V>, b: &mut TaskContext, c: i64) -> ProcessResult<u64> { a.expire(b, c) }
fn f1989<L: Layout, V: 'static>(a: &TypedStore<L, V>, b: impl Fn(&TaskContext) -> Option<i64> + 'static) { a.keep_from(b) }
fn f1990<K: 'static, V: 'static>(a: &TypedStore<StoresWindowLayout<K>, V>, b: &mut TaskContext, c: &K, d: i64, e: i64, f: Direction) -> ProcessResult<Vec<StoredWindow>> { a.fetch_key(b, c, d, e, f) }
fn f1991<K: 'static, V: 'static>(a: &TypedStore<StoresWindowLayout<K>, V>, b: &TaskContext, c: &StoredWindow) -> ProcessResult<ValueAndTimestamp<V>> { a.decode(b, c) }
fn f1992<K: 'static, V: 'static>(a: &TypedStore<StoresWindowLayout<K>, V>, b: &mut TaskContext, c: i64, d: i64) -> ProcessResult<WindowRows> { a.fetch_all(b, c, d) }
fn f1993<K: 'static, V: 'static>(a: &TypedStore<StoresWindowLayout<K>, V>, b: &TaskContext, c: &mut WindowRows) -> ProcessResult<Option<(Windowed<K>, ValueAndTimestamp<V>)>> { a.next_row(b, c) }
fn f1994<L: Layout, V: 'static>(a: TypedStore<L, V>) -> impl ManagedStore { a }
fn f1995<V>(a: &Update<V>) { match a { Update::NullKey => (), Update::Skipped => (), Update::Deferred => (), Update::Changed(a, b) => is::<(&CoreChange<V>, &i64)>((a, b)) } }
fn f1996<V: Debug>(a: Update<V>) -> impl Debug { a }
fn f1997<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>) -> VersionedStore<K, V> { <VersionedStore<K, V>>::new(a, b, c) }
fn f1998<'s, K: 'static, V: 'static>(a: &'s VersionedStore<K, V>) -> &'s str { a.name() }
fn f1999<K: 'static, V: 'static>(a: &VersionedStore<K, V>, b: bool) { a.set_send_old(b) }
fn f2000<K: 'static, V: 'static>(a: &VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: Option<&V>, e: i64) -> ProcessResult<VersionPut> { a.put_at(b, c, d, e) }
fn f2001<K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: Option<V>, e: Record<'_, KR, VR>) -> ProcessResult<Update<V>> { a.put::<KR, VR>(b, c, d, e) }
fn f2002<K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: Record<'_, KR, VR>, e: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<V>>) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>) -> ProcessResult<Update<V>> { a.update::<KR, VR>(b, c, d, e) }
fn f2003<K: 'static, V: 'static, R>(a: &VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: impl FnOnce(Option<(&V, i64)>) -> R) -> ProcessResult<R> { a.read::<R>(b, c, d) }
fn f2004<K: 'static, V: 'static>(a: &VersionedStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult<Option<VersionedValue<V>>> { a.get(b, c) }
fn f2005<K: 'static, V: 'static>(a: &VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: i64) -> ProcessResult<Option<VersionedValue<V>>> { a.get_as_of(b, c, d) }
fn f2006<K: 'static, V: 'static>(a: &VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: i64, e: i64, f: Direction) -> ProcessResult<Vec<VersionedValue<V>>> { a.versions(b, c, d, e, f) }
fn f2007<K: 'static, V: 'static>(a: VersionedStore<K, V>) -> impl ManagedStore { a }
fn f2008<V>(value: V, from_ms: i64, to_ms: Option<i64>) -> VersionedValue<V> { VersionedValue { value, from_ms, to_ms } }
fn f2009<V: Clone>(a: VersionedValue<V>) -> impl Clone { a }
fn f2010<V: Debug>(a: VersionedValue<V>) -> impl Debug { a }
fn f2011<V: PartialEq>(a: VersionedValue<V>) -> impl PartialEq { a }
fn f2012<V: Eq>(a: VersionedValue<V>) -> impl Eq { a }
fn f2013(a: &WindowEnds) { match a { WindowEnds::Size(a) => is::<&i64>(a), WindowEnds::Rule(a) => is::<&&'static dyn WindowRule>(a) } }
fn f2014(a: WindowEnds, b: i64) -> Window { a.window(b) }
fn f2015(a: WindowEnds) -> i64 { a.longest_ms() }
fn f2016(a: WindowEnds) -> impl Clone + Copy + Send + Sync + Debug { a }
fn f2017<S_: WindowRule>(a: &S_, b: i64) -> i64 { <S_ as WindowRule>::end_ms(a, b) }
fn f2018<S_: WindowRule>(a: &S_) -> i64 { <S_ as WindowRule>::longest_ms(a) }
impl<S_> WindowRule for Implementor<S_> where Self: Debug + Send + Sync { fn end_ms(self: &Self, _: i64) -> i64 { loop {} } fn longest_ms(self: &Self) -> i64 { loop {} } }
fn f2020(a: &StoredWindow) { is::<&i64>(&a.start_ms); is::<&i64>(&a.timestamp_ms); }
fn f2021(a: StoredWindow) -> impl Clone + Send + Sync + Debug { a }
fn f2022(topic_partition: TopicPartition, offset: i64, leader_epoch: i32, metadata: String) -> RuntimeCommittedOffset { RuntimeCommittedOffset { topic_partition, offset, leader_epoch, metadata } }
fn f2023(a: RuntimeCommittedOffset) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2024(a: &mut MemoryBroker, b: &str, c: i32) { a.create_topic(b, c) }
fn f2025(a: &MemoryBroker, b: &str) -> Option<i32> { a.partitions(b) }
fn f2026<'s>(a: &'s MemoryBroker) -> impl Iterator<Item = &'s str> { a.topic_names() }
fn f2027<'s>(a: &'s MemoryBroker, b: &TopicPartition) -> Option<&'s Log> { a.log(b) }
fn f2028<'s>(a: &'s mut MemoryBroker, b: &TopicPartition) -> Option<&'s mut Log> { a.log_mut(b) }
fn f2029(a: &MemoryBroker, b: &str) -> Vec<(i32, LogRecord)> { a.read_committed(b) }
fn f2030(a: &mut MemoryBroker, b: bool) { a.delay_markers(b) }
fn f2031(a: &mut MemoryBroker, b: &str) -> ProducerSession { a.init_producer(b) }
fn f2032(a: &mut MemoryBroker, b: &ProducerSession, c: &TopicPartition, d: LogRecord, e: i64) -> Result<Option<i64>, TransactionError> { a.send(b, c, d, e) }
fn f2033(a: &mut MemoryBroker, b: &ProducerSession, c: &TopicPartition, d: LogRecord) -> Result<(), TransactionError> { a.send_late(b, c, d) }
fn f2034(a: &mut MemoryBroker, b: &ProducerSession, c: Vec<(TopicPartition, i64, String)>, d: i64) -> Result<(), TransactionError> { a.send_offsets(b, c, d) }
fn f2035(a: &mut MemoryBroker, b: Vec<(TopicPartition, i64, String)>) { a.commit_offsets(b) }
fn f2036(a: &mut MemoryBroker, b: &ProducerSession, c: bool) -> Result<(), TransactionError> { a.end_transaction(b, c) }
fn f2037(a: &mut MemoryBroker, b: i64, c: i64) -> Vec<String> { a.end_overdue(b, c) }
fn f2038(a: &MemoryBroker) -> usize { a.waiting_markers() }
fn f2039(a: &mut MemoryBroker, b: usize) -> bool { a.write_marker(b) }
fn f2040<'s>(a: &'s MemoryBroker, b: &TopicPartition) -> Option<&'s (i64, String)> { a.committed(b) }
fn f2041(a: &mut MemoryBroker, b: &TopicPartition, c: Option<(i64, String)>) { a.set_committed(b, c) }
fn f2042(a: &MemoryBroker, b: &TopicPartition) -> bool { a.is_stable(b) }
fn f2043(a: &MemoryBroker) -> bool { a.has_open_transaction() }
fn f2044(a: MemoryBroker) -> impl Default + Send + Sync + Debug { a }
fn f2045(a: ProducerSession) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2046(a: &TransactionError) { match a { TransactionError::Fenced => (), TransactionError::NotOpen => (), TransactionError::Busy => () } }
fn f2047(a: TransactionError) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f2048(a: &mut ClassicCoordinator) -> Vec<(u64, HeldAnswer)> { a.take_answers() }
fn f2049(a: &ClassicCoordinator) -> bool { a.is_stable() }
fn f2050(a: &ClassicCoordinator) -> i32 { a.generation() }
fn f2051<'s>(a: &'s ClassicCoordinator) -> impl Iterator<Item = (&'s str, &'s str)> { a.members() }
fn f2052(a: &ClassicCoordinator, b: &str, c: i32, d: bool) -> Result<(), &'static str> { a.check_commit(b, c, d) }
fn f2053(a: &mut ClassicCoordinator, b: u64, c: &JoinGroupRequest, d: i64) { a.join(b, c, d) }
fn f2054(a: &mut ClassicCoordinator, b: u64, c: &SyncGroupRequest, d: i64) { a.sync(b, c, d) }
fn f2055(a: &mut ClassicCoordinator, b: &ClassicHeartbeatRequest, c: i64) -> i16 { a.heartbeat(b, c) }
fn f2056(a: &mut ClassicCoordinator, b: &LeaveGroupRequest, c: i64) -> i16 { a.leave(b, c) }
fn f2057(a: &mut ClassicCoordinator, b: i64) -> Vec<String> { a.tick(b) }
fn f2058(a: &mut ClassicCoordinator) { a.forget_members() }
fn f2059(a: &mut ClassicCoordinator, b: i64) { a.disturb(b) }
fn f2060(a: &mut ClassicCoordinator, b: i64) { a.move_to_another_broker(b) }
fn f2061(a: ClassicCoordinator) -> impl Clone + Default + Send + Sync + Debug { a }
fn f2062(a: &HeldAnswer) { match a { HeldAnswer::Joined(a) => is::<&JoinGroupResponse>(a), HeldAnswer::Synced(a) => is::<&SyncGroupResponse>(a) } }
fn f2063(a: HeldAnswer) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2064(a: &mut MemoryConsumer, b: Vec<RuntimeAssignment>) -> Outcome { a.assign(b) }
fn f2065(a: &mut MemoryConsumer, b: &[PartitionId]) { a.unassign(b) }
fn f2066(a: &mut MemoryConsumer, b: &[PartitionId], c: bool) { a.set_paused(b, c) }
fn f2067<'s>(a: &'s MemoryConsumer) -> impl Iterator<Item = (&'s TopicPartition, i64)> { a.positions() }
fn f2068(a: &mut MemoryConsumer, b: &MemoryBroker, c: usize) -> Vec<Fetched> { a.fetch(b, c) }
fn f2069(a: MemoryConsumer) -> impl Default + Send + Sync + Debug { a }
fn f2070(a: PartitionId, b: u64, c: &[LogRecord]) -> PartitionBatch { batch_of(a, b, c) }
fn f2071(application_id: String, settings: RuntimeSettings, handlers: Arc<ErrorHandlers>, partitions: BTreeMap<String, i32>, now_ms: i64, commit_each: bool) -> DriverOptions { DriverOptions { application_id, settings, handlers, partitions, now_ms, commit_each } }
fn f2072(a: &StreamsConfig) -> DriverOptions { DriverOptions::of(a) }
fn f2073(a: DriverOptions) -> impl Clone + Default + Send + Sync { a }
fn f2074(a: &Topology, b: DriverOptions) -> ProcessResult<TopologyTestDriver> { TopologyTestDriver::new(a, b) }
fn f2075(a: &mut TopologyTestDriver, b: &str, c: Option<&[u8]>, d: Option<&[u8]>, e: i64, f: &Headers) -> ProcessResult { a.pipe(b, c, d, e, f) }
fn f2076<'r>(a: &mut TopologyTestDriver, b: &str, c: impl IntoIterator<Item = (Option<&'r [u8]>, Option<&'r [u8]>, i64)>) -> ProcessResult { a.pipe_all(b, c) }
fn f2077(a: TopologyTestDriver) -> ProcessResult { a.close() }
fn f2078(a: &mut TopologyTestDriver, b: Duration) -> ProcessResult { a.advance_wall_clock_time(b) }
fn f2079(a: &mut TopologyTestDriver, b: i64) -> ProcessResult { a.advance_wall_clock_ms(b) }
fn f2080(a: &TopologyTestDriver) -> i64 { a.now_ms() }
fn f2081(a: &mut TopologyTestDriver, b: &str) -> Option<LogRecord> { a.read_record(b) }
fn f2082(a: &TopologyTestDriver, b: &str) -> Vec<LogRecord> { a.read_all(b) }
fn f2083(a: &TopologyTestDriver) -> u64 { a.dropped_records() }
fn f2084<'s>(a: &'s TopologyTestDriver) -> &'s StreamThreadCore { a.core() }
fn f2085<'s>(a: &'s TopologyTestDriver) -> &'s MemoryBroker { a.broker() }
fn f2086<'s>(a: &'s TopologyTestDriver) -> &'s TopologyPlan { a.plan() }
fn f2087(a: &mut TopologyTestDriver) -> ProcessResult { a.restart() }
fn f2088<K: 'static, V: 'static>(a: &TopologyTestDriver, b: &str) -> Result<ReadOnlyKeyValueStore<K, V>, QueryError> { a.store::<K, V>(b) }
fn f2089<K: 'static, V: 'static>(a: &TopologyTestDriver, b: &str) -> Result<ReadOnlyWindowStore<K, V>, QueryError> { a.window_store::<K, V>(b) }
fn f2090<K: 'static, V: 'static>(a: &TopologyTestDriver, b: &str) -> Result<ReadOnlySessionStore<K, V>, QueryError> { a.session_store::<K, V>(b) }
fn f2091<K: 'static, V: 'static>(a: &TopologyTestDriver, b: &str) -> Result<ReadOnlyVersionedStore<K, V>, QueryError> { a.versioned_store::<K, V>(b) }
fn f2092(a: &TopologyTestDriver) -> Arc<LocalStores> { a.queries() }
fn f2093<K: 'static, V: Clone + 'static>(a: &mut TopologyTestDriver, b: &str, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> { a.key_value::<K, V>(b, c) }
fn f2094<K: 'static, V: 'static>(a: &mut TopologyTestDriver, b: &str) -> ProcessResult<Vec<(K, ValueAndTimestamp<V>)>> { a.key_values::<K, V>(b) }
fn f2095<K: Clone + 'static, V: Clone + 'static>(a: &mut TopologyTestDriver, b: &str, c: &K, d: i64) -> ProcessResult<Option<ValueAndTimestamp<V>>> { a.window_value::<K, V>(b, c, d) }
fn f2096<K: 'static, V: 'static>(a: &mut TopologyTestDriver, b: &str, c: i64, d: i64) -> ProcessResult<Vec<(Windowed<K>, ValueAndTimestamp<V>)>> { a.window_values::<K, V>(b, c, d) }
fn f2097<K: 'static, V: 'static>(a: &mut TopologyTestDriver, b: &str, c: &K) -> ProcessResult<Vec<(Window, V)>> { a.session_values::<K, V>(b, c) }
fn f2098<K: 'static, V: 'static>(a: &mut TopologyTestDriver, b: &str, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> { a.ttl_value::<K, V>(b, c) }
fn f2099<S: 'static, R>(a: &mut TopologyTestDriver, b: &str, c: impl FnMut(&S, &mut TaskContext) -> ProcessResult<Option<R>>) -> ProcessResult<Option<R>> { a.ask_store::<S, R>(b, c) }
fn f2100<K: 'static, V: 'static>(a: &mut TopologyTestDriver, b: &str, c: &K, d: i64) -> ProcessResult<Option<VersionedValue<V>>> { a.version_as_of::<K, V>(b, c, d) }
fn f2101(a: &Log) -> i64 { a.high_watermark() }
fn f2102(a: &Log) -> i64 { a.log_start() }
fn f2103(a: &mut Log, b: i64) { a.delete_before(b) }
fn f2104(a: &Log) -> bool { a.is_whole() }
fn f2105(a: &Log) -> Log { a.with_history() }
fn f2106(a: &mut Log, b: i64) { a.truncate(b) }
fn f2107(a: &Log) -> i64 { a.last_stable_offset() }
fn f2108(a: &mut Log, b: LogRecord, c: Option<u64>) -> i64 { a.append(b, c) }
fn f2109(a: &mut Log, b: u64, c: bool) { a.end(b, c) }
fn f2110(a: &mut Log, b: i64, c: bool) -> usize { a.compact(b, c) }
fn f2111(a: &Log, b: i64) -> i64 { a.offset_of_time(b) }
fn f2112(a: &Log, b: i64, c: usize) -> (Vec<LogRecord>, i64) { a.read_committed(b, c) }
fn f2113(a: Log) -> impl Clone + Default + Send + Sync + Debug { a }
fn f2114(offset: i64, timestamp_ms: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Headers) -> LogRecord { LogRecord { offset, timestamp_ms, key, value, headers } }
fn f2115(a: LogRecord) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2116(a: &str) -> MemoryShell { MemoryShell::new(a) }
fn f2117(a: &mut MemoryShell, b: &mut StreamThreadCore, c: &MemoryBroker, d: usize, e: i64) -> ProcessResult<bool> { a.follow(b, c, d, e) }
fn f2118<'s>(a: &'s mut MemoryShell) -> &'s mut SideBySide { a.standbys() }
fn f2119(a: &mut MemoryShell) -> bool { a.take_rejoin() }
fn f2120(a: &mut MemoryShell, b: &mut MemoryBroker, c: bool) { a.end_transaction(b, c) }
fn f2121(a: &mut MemoryShell) -> Vec<String> { a.take_written_topics() }
fn f2122(a: &mut MemoryShell, b: RuntimeEffect, c: &mut StreamThreadCore, d: &mut MemoryBroker, e: i64) -> ProcessResult { a.perform(b, c, d, e) }
fn f2123(a: &mut MemoryShell, b: &mut StreamThreadCore) { a.hold_back(b) }
fn f2124(a: &mut MemoryShell, b: &MemoryBroker, c: usize) -> Vec<Fetched> { a.fetch(b, c) }
fn f2125(a: MemoryShell) -> impl Send + Sync { a }
fn f2126(a: Option<&[u8]>, b: Option<i32>) -> i32 { any_partition(a, b) }
fn f2127(a: &MemoryBroker, b: &TopicPartition) -> ChangelogFacts { facts(a, b) }
fn f2128(a: &OutRecord<'_>) -> LogRecord { log_record(a) }
fn f2129(a: &MemoryBroker, b: TopicPartition, c: StartAt) -> (TopicPartition, i64) { start_of(a, b, c) }
fn f2130<K: 'static, V: 'static>(a: &str) -> TestInput<K, V> where K: DefaultSerde, V: DefaultSerde { <TestInput<K, V>>::of(a) }
fn f2131<K: 'static, V: 'static>(a: &str, b: impl Serde<K>, c: impl Serde<V>) -> TestInput<K, V> { <TestInput<K, V>>::with(a, b, c) }
fn f2132<K: 'static, V: 'static>(a: &TestInput<K, V>, b: &mut TopologyTestDriver, c: impl Into<K>, d: V, e: i64) -> ProcessResult { a.pipe(b, c, d, e) }
fn f2133<K: 'static, V: 'static>(a: &TestInput<K, V>, b: &mut TopologyTestDriver, c: &TestRecord<K, V>) -> ProcessResult { a.pipe_record(b, c) }
fn f2134<K: 'static, V: 'static, IK: Into<K>>(a: &TestInput<K, V>, b: &mut TopologyTestDriver, c: impl IntoIterator<Item = (IK, V, i64)>) -> ProcessResult { a.pipe_all::<IK>(b, c) }
fn f2135<K: 'static, V: 'static>(a: &str) -> TestOutput<K, V> where K: DefaultSerde, V: DefaultSerde { <TestOutput<K, V>>::of(a) }
fn f2136<K: 'static, V: 'static>(a: &str, b: impl Serde<K>, c: impl Serde<V>) -> TestOutput<K, V> { <TestOutput<K, V>>::with(a, b, c) }
fn f2137<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Option<TestRecord<K, V>>> { a.read_record(b) }
fn f2138<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Option<(K, V)>> { a.read_key_value(b) }
fn f2139<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Option<V>> { a.read_value(b) }
fn f2140<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Vec<TestRecord<K, V>>> { a.read_records_to_list(b) }
fn f2141<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Vec<(K, V)>> { a.read_key_values_to_list(b) }
fn f2142<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<BTreeMap<K, V>> where K: Ord { a.read_key_values_to_map(b) }
fn f2143<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Vec<V>> { a.read_values_to_list(b) }
fn f2144<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &TopologyTestDriver) -> usize { a.queue_size(b) }
fn f2145<K: 'static, V: 'static>(a: &TestOutput<K, V>, b: &TopologyTestDriver) -> bool { a.is_empty(b) }
fn f2146<K, V>(key: K, value: V, timestamp_ms: i64, headers: Headers) -> TestRecord<K, V> { TestRecord { key, value, timestamp_ms, headers } }
fn f2147<K, V>(a: impl Into<K>, b: V, c: i64) -> TestRecord<K, V> { <TestRecord<K, V>>::new(a, b, c) }
fn f2148<K: Clone, V: Clone>(a: TestRecord<K, V>) -> impl Clone { a }
fn f2149<K: Debug, V: Debug>(a: TestRecord<K, V>) -> impl Debug { a }
fn f2150<K: PartialEq, V: PartialEq>(a: TestRecord<K, V>) -> impl PartialEq { a }
fn f2151<K: Eq, V: Eq>(a: TestRecord<K, V>) -> impl Eq { a }
fn f2152(a: &str) -> Topics { Topics::new(a) }
fn f2153(a: &mut Topics, b: &str, c: i32) { a.set_partitions(b, c) }
fn f2154(a: &Topics, b: &str) -> Option<i32> { a.partitions(b) }
fn f2155(a: &mut Topics, b: &str, c: usize) { a.set_max_message_bytes(b, c) }
fn f2156(a: &Topics, b: &str) -> Option<usize> { a.max_message_bytes(b) }
fn f2157(a: &mut Topics, b: usize) { a.set_max_request_bytes(b) }
fn f2158<'s>(a: &'s Topics) -> impl Iterator<Item = (&'s str, i32)> { a.iter() }
fn f2159(a: &Topics, b: &str) -> String { a.internal(b) }
fn f2160(a: Topics) -> impl Clone + Default + Send + Sync + Debug { a }
fn f2161(a: &TopologyError) { match a { TopologyError::InvalidName { name } => is::<&String>(name), TopologyError::Duplicate { what, name } => is::<(&&'static str, &String)>((what, name)), TopologyError::Unknown { node, what, name } => is::<(&String, &&'static str, &String)>((node, what, name)), TopologyError::TopicReadTwice { topic, first, second } => is::<(&String, &String, &String)>((topic, first, second)), TopologyError::Types { parent, child, gives, takes } => is::<(&String, &String, &&'static str, &&'static str)>((parent, child, gives, takes)), TopologyError::StoreNotConnected { node, store } => is::<(&String, &String)>((node, store)), TopologyError::StoreType { node, store, wanted } => is::<(&String, &String, &&'static str)>((node, store, wanted)), TopologyError::CoPartitioning { counts } => is::<&String>(counts), TopologyError::MissingTopics { topics } => is::<&Vec<String>>(topics), TopologyError::PartitionCount { topic, actual, needed } => is::<(&String, &i32, &i32)>((topic, actual, needed)), TopologyError::OperatorClocks { node, characters, limit } => is::<(&String, &usize, &usize)>((node, characters, limit)), TopologyError::Invalid(a) => is::<&String>(a), TopologyError::Several(a) => is::<&Vec<TopologyError>>(a), _ => () } }
fn f2162(a: TopologyError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f2163(a: CoreError) -> impl From<TopologyError> { a }
fn f2164(a: &TopologyLock) -> Vec<LockedChangelog> { a.changelogs() }
fn f2165(a: &TopologyLock) -> Vec<LockedRepartition> { a.repartitions() }
fn f2166(a: &TopologyLock, b: &TopologyLock) -> Vec<(String, Fate)> { a.fates_of_stores(b) }
fn f2167(a: &TopologyLock, b: &TopologyLock) -> Vec<(String, Fate)> { a.fates_of_repartitions(b) }
fn f2168(a: &TopologyLock, b: &str, c: &TopologyLock, d: &str) -> bool { a.takes_over(b, c, d) }
fn f2169(a: &TopologyLock, b: &str) -> Vec<String> { a.outline(b) }
fn f2170(a: &TopologyLock, b: &str) -> Vec<LockedStore> { a.stores_of(b) }
fn f2171(a: &Topology) -> Result<TopologyLock, TopologyError> { TopologyLock::of(a) }
fn f2172(a: &TopologyLock) -> String { a.to_text() }
fn f2173(a: &str) -> Result<TopologyLock, LockError> { TopologyLock::parse(a) }
fn f2174(a: &TopologyLock, b: &TopologyLock) -> LockReport { a.compare(b) }
fn f2175(a: TopologyLock) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2176(a: &Fate) { match a { Fate::Kept => (), Fate::Renamed(a) => is::<&String>(a), Fate::Dropped => (), Fate::Unsure(a) => is::<&String>(a) } }
fn f2177(a: &Fate) -> &'static str { a.word() }
fn f2178(a: Fate) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2179(store: String, topic: String, reads: Vec<LockedTopic>) -> LockedChangelog { LockedChangelog { store, topic, reads } }
fn f2180(a: LockedChangelog) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2181(topic: String, partitions: Option<i32>, fed_by: Vec<LockedTopic>, configs: Vec<(String, String)>) -> LockedRepartition { LockedRepartition { topic, partitions, fed_by, configs } }
fn f2182(a: LockedRepartition) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2183(a: &LockedTopic) { match a { LockedTopic::Own(a) => is::<&String>(a), LockedTopic::Source(a) => is::<&String>(a) } }
fn f2184(a: &LockedTopic, b: &str) -> String { a.name(b) }
fn f2185(a: LockedTopic) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2186(a: &LockError) { match a { LockError::Line { line, text } => is::<(&usize, &String)>((line, text)), LockError::Version { found } => is::<&String>(found), _ => () } }
fn f2187(a: LockError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f2188(verdict: LockVerdict, what: String, advice: String) -> LockFinding { LockFinding { verdict, what, advice } }
fn f2189(a: LockFinding) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f2190(findings: Vec<LockFinding>, group_refuses: bool) -> LockReport { LockReport { findings, group_refuses } }
fn f2191(a: &LockReport) -> Option<LockVerdict> { a.verdict() }
fn f2192(a: LockReport) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f2193(a: &LockVerdict) { match a { LockVerdict::Compatible => (), LockVerdict::Rename => (), LockVerdict::NeedsReset => () } }
fn f2194(a: LockVerdict) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Display { a }
fn f2195(name: String, kind: String, key: String, value: String, has_time: bool, changelog: Option<String>, from: Vec<String>) -> LockedStore { LockedStore { name, kind, key, value, has_time, changelog, from } }
fn f2196(a: LockedStore) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2197(a: &AutoOffsetReset) { match a { AutoOffsetReset::Configured => (), AutoOffsetReset::Earliest => (), AutoOffsetReset::Latest => (), AutoOffsetReset::ByDuration(a) => is::<&Duration>(a), AutoOffsetReset::None => () } }
fn f2198(a: AutoOffsetReset) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2199(kind: ChangelogKind, source_topic: Option<Arc<str>>, configs: BTreeMap<String, String>) -> ChangelogDefinition { ChangelogDefinition { kind, source_topic, configs } }
fn f2200(a: ChangelogKind) -> ChangelogDefinition { ChangelogDefinition::new(a) }
fn f2201(a: &StoreSpec) -> ChangelogDefinition { ChangelogDefinition::of(a) }
fn f2202(a: ChangelogDefinition, b: BTreeMap<String, String>) -> ChangelogDefinition { a.with_configs(b) }
fn f2203(a: ChangelogDefinition, b: &str) -> ChangelogDefinition { a.in_source_topic(b) }
fn f2204(a: ChangelogDefinition) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2205(a: &ChangelogKind) { match a { ChangelogKind::KeyValue => (), ChangelogKind::Windowed { retention_ms } => is::<&i64>(retention_ms), ChangelogKind::JoinWindow { retention_ms } => is::<&i64>(retention_ms), ChangelogKind::Versioned { history_retention_ms } => is::<&i64>(history_retention_ms) } }
fn f2206(a: ChangelogKind) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2207(store: Arc<str>, source: Arc<str>, processor: Arc<str>, topic: Arc<str>) -> GlobalStoreDefinition { GlobalStoreDefinition { store, source, processor, topic } }
fn f2208(a: GlobalStoreDefinition) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2209(name: Arc<str>, parents: Vec<Arc<str>>, stores: Vec<Arc<str>>, kind: NodeKind) -> NodeDefinition { NodeDefinition { name, parents, stores, kind } }
fn f2210(a: NodeDefinition) -> impl Clone + Send + Sync { a }
fn f2211(a: &NodeKind) { match a { NodeKind::Source { topics, factory, reset, pattern } => is::<(&Vec<SourceTopic>, &Arc<dyn SourceFactory>, &AutoOffsetReset, &Option<TopicPattern>)>((topics, factory, reset, pattern)), NodeKind::Processor { factory } => is::<&Arc<dyn NodeFactory>>(factory), NodeKind::Sink { topic, factory } => is::<(&SinkTopic, &Arc<dyn NodeFactory>)>((topic, factory)) } }
fn f2212(a: NodeKind) -> impl Clone + Send + Sync { a }
fn f2213(a: &SinkTopic) { match a { SinkTopic::Static(a) => is::<&SourceTopic>(a), SinkTopic::Dynamic(a) => is::<&String>(a) } }
fn f2214(a: SinkTopic) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2215(name: Arc<str>, internal: bool) -> SourceTopic { SourceTopic { name, internal } }
fn f2216(a: &str) -> SourceTopic { SourceTopic::external(a) }
fn f2217(a: &str) -> SourceTopic { SourceTopic::internal(a) }
fn f2218(a: SourceTopic) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug { a }
fn f2219(spec: StoreSpec, changelog: Option<ChangelogDefinition>, factory: Arc<dyn StoreFactory>, global: bool, headers_of_deletes: bool, place_is_open: bool, placement: Placement) -> StoreDefinition { StoreDefinition { spec, changelog, factory, global, headers_of_deletes, place_is_open, placement } }
fn f2220(a: StoreSpec, b: Option<ChangelogDefinition>, c: Arc<dyn StoreFactory>) -> StoreDefinition { StoreDefinition::new(a, b, c) }
fn f2221(a: StoreDefinition, b: &TopologyConfig) -> StoreDefinition { a.by(b) }
fn f2222(a: StoreDefinition) -> impl Clone + Send + Sync { a }
fn f2223() -> Topology { Topology::new() }
fn f2224<'s>(a: &'s mut Topology, b: &str, c: Vec<SourceTopic>, d: AutoOffsetReset, e: Arc<dyn SourceFactory>) -> &'s mut Topology { a.add_source(b, c, d, e) }
fn f2225<'s>(a: &'s mut Topology, b: &str, c: TopicPattern, d: AutoOffsetReset, e: Arc<dyn SourceFactory>) -> &'s mut Topology { a.add_pattern_source(b, c, d, e) }
fn f2226<'s>(a: &'s mut Topology, b: &str, c: &[&str], d: Arc<dyn NodeFactory>) -> &'s mut Topology { a.add_processor(b, c, d) }
fn f2227<'s>(a: &'s mut Topology, b: &str, c: &[&str], d: SinkTopic, e: Arc<dyn NodeFactory>) -> &'s mut Topology { a.add_sink(b, c, d, e) }
fn f2228<'s>(a: &'s mut Topology, b: StoreDefinition) -> &'s mut Topology { a.add_store(b) }
fn f2229<'s>(a: &'s mut Topology, b: &str, c: &str) -> &'s mut Topology { a.connect_store(b, c) }
fn f2230<'s>(a: &'s mut Topology, b: StoreDefinition, c: &str, d: (&str, Arc<dyn SourceFactory>), e: (&str, Arc<dyn NodeFactory>)) -> &'s mut Topology { a.add_global_store(b, c, d, e) }
fn f2231<'s>(a: &'s mut Topology, b: Vec<SourceTopic>) -> &'s mut Topology { a.copartition(b) }
fn f2232<'s>(a: &'s Topology) -> impl Iterator<Item = &'s Arc<str>> { a.store_names() }
fn f2233<'s>(a: &'s Topology, b: &str) -> Option<&'s StoreSpec> { a.store_spec(b) }
fn f2234<'s>(a: &'s Topology) -> impl Iterator<Item = &'s Arc<str>> { a.repartition_topic_names() }
fn f2235<'s>(a: &'s mut Topology, b: &str, c: Option<i32>) -> &'s mut Topology { a.repartition_topic(b, c) }
fn f2236<'s>(a: &'s mut Topology, b: &str, c: &str) -> &'s mut Topology { a.declare_operator_clock(b, c) }
fn f2237<'s>(a: &'s Topology) -> &'s [NodeDefinition] { a.nodes() }
fn f2238<'s>(a: &'s Topology, b: &str) -> Option<&'s StoreDefinition> { a.store(b) }
fn f2239<'s>(a: &'s Topology) -> impl Iterator<Item = &'s StoreDefinition> { a.stores() }
fn f2240<'s>(a: &'s Topology) -> &'s [GlobalStoreDefinition] { a.global_stores() }
fn f2241(a: &Topology) -> String { a.describe() }
fn f2242<'s>(a: &'s mut Topology, b: TopologyConfig) -> &'s mut Topology { a.built_with(b) }
fn f2243(a: &Topology, b: &StreamsConfig) -> Result<(), TopologyError> { a.check_config(b) }
fn f2244(a: &Topology) -> BTreeSet<Arc<str>> { a.outputs() }
fn f2245<'s>(a: &'s Topology) -> impl Iterator<Item = &'s str> { a.dynamic_sinks() }
fn f2246(a: &Topology) -> BTreeSet<Arc<str>> { a.table_inputs() }
fn f2247(a: &Topology, b: &BTreeMap<String, String>) -> Result<Topology, TopologyError> { a.with_outputs(b) }
fn f2248<'s>(a: &'s Topology) -> impl Iterator<Item = (&'s str, &'s TopicPattern)> { a.source_patterns() }
fn f2249<'a>(a: &Topology, b: impl IntoIterator<Item = &'a str>) -> Topology { a.with_topics(b) }
fn f2250(a: &Topology) -> Result<(), TopologyError> { a.check_for_streams_group() }
fn f2251(a: &Topology) -> String { a.to_mermaid() }
fn f2252(a: &Topology) -> String { a.to_dot() }
fn f2253(a: &Topology) -> Value { a.to_json_graph() }
fn f2254(a: &Topology, b: &str, c: &InternalTopicDefaults) -> Result<TopologyPlan, TopologyError> { a.plan(b, c) }
fn f2255(a: &Topology) -> Result<(), TopologyError> { a.validate() }
fn f2256(a: Topology) -> impl Clone + Default + Send + Sync { a }
fn f2257(a: &DslStore) { match a { DslStore::RocksDb => (), DslStore::InMemory => () } }
fn f2258(a: DslStore) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2259(a: &DslStoreFormat) { match a { DslStoreFormat::Default => (), DslStoreFormat::Headers => () } }
fn f2260(a: DslStoreFormat) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2261(reuse_source_topics: bool, merge_repartition_topics: bool, single_store_self_join: bool) -> Optimization { Optimization { reuse_source_topics, merge_repartition_topics, single_store_self_join } }
fn f2262(a: &str) -> Result<Optimization, TopologyError> { Optimization::parse(a) }
fn f2263(a: Optimization) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f2264(optimization: Optimization, explicit_names: bool, store: DslStore, store_format: DslStoreFormat) -> TopologyConfig { TopologyConfig { optimization, explicit_names, store, store_format } }
fn f2265(a: &StreamsConfig) -> TopologyConfig { TopologyConfig::of(a) }
fn f2266(a: TopologyConfig) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2267(a: &str) -> Result<TopicPattern, TopologyError> { TopicPattern::new(a) }
fn f2268<'s>(a: &'s TopicPattern) -> &'s str { a.as_str() }
fn f2269(a: &TopicPattern, b: &str) -> bool { a.matches(b) }
fn f2270(a: TopicPattern) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2271(a: &Placement) { match a { Placement::Unknown => (), Placement::Key(a) => is::<&KeyPart>(a), Placement::Everywhere => (), Placement::Subscription { foreign, primary, answers } => is::<(&KeyPart, &KeyPart, &Arc<str>)>((foreign, primary, answers)) } }
fn f2272<K: 'static>(a: &SharedSerde<K>, b: fn(&[u8]) -> Option<&[u8]>) -> KeyPart { Placement::key_part::<K>(a, b) }
fn f2273<K: 'static>(a: &SharedSerde<K>) -> Placement { Placement::by_key::<K>(a) }
fn f2274(a: Placement) -> impl Clone + Default + Send + Sync { a }
fn f2275(store: Arc<str>, topic: InternalTopic, source_topic: bool) -> ChangelogPlan { ChangelogPlan { store, topic, source_topic } }
fn f2276(a: ChangelogPlan) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2277(id: u32, store: Arc<str>, topic: Arc<str>, nodes: Vec<usize>) -> GlobalPlan { GlobalPlan { id, store, topic, nodes } }
fn f2278(a: GlobalPlan) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2279(name: Arc<str>, partitions: Option<i32>, replication_factor: i16, configs: BTreeMap<String, String>) -> InternalTopic { InternalTopic { name, partitions, replication_factor, configs } }
fn f2280(a: InternalTopic) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2281(id: u32, nodes: Vec<usize>, source_topics: BTreeMap<Arc<str>, usize>, sink_topics: BTreeSet<Arc<str>>, repartition_sources: Vec<InternalTopic>, repartition_sinks: BTreeSet<Arc<str>>, changelogs: Vec<ChangelogPlan>, stores: Vec<Arc<str>>, copartition_groups: Vec<Vec<Arc<str>>>, operator_clocks: Vec<Arc<str>>) -> SubtopologyPlan { SubtopologyPlan { id, nodes, source_topics, sink_topics, repartition_sources, repartition_sinks, changelogs, stores, copartition_groups, operator_clocks } }
fn f2282<'s>(a: &'s SubtopologyPlan) -> impl Iterator<Item = &'s Arc<str>> { a.external_sources() }
fn f2283(a: &SubtopologyPlan, b: &str) -> bool { a.reads_repartition(b) }
fn f2284(a: SubtopologyPlan) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2285(application_id: Arc<str>, subtopologies: Vec<SubtopologyPlan>, global: Vec<GlobalPlan>, copartition_groups: Vec<Vec<Arc<str>>>) -> TopologyPlan { TopologyPlan { application_id, subtopologies, global, copartition_groups } }
fn f2286<'s>(a: &'s TopologyPlan, b: u32) -> Option<&'s SubtopologyPlan> { a.subtopology(b) }
fn f2287(a: &TopologyPlan, b: &str) -> bool { a.reads_repartition(b) }
fn f2288<'s>(a: &'s TopologyPlan) -> Vec<&'s InternalTopic> { a.internal_topics() }
fn f2289(a: &TopologyPlan, b: impl Fn(&str) -> Option<i32>) -> Result<ResolvedTopics, TopologyError> { a.resolve(b) }
fn f2290(a: &TopologyPlan) -> GroupTopology { a.group_topology() }
fn f2291(a: TopologyPlan) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2292(repartition: BTreeMap<Arc<str>, i32>, changelogs: BTreeMap<Arc<str>, i32>, tasks: BTreeMap<u32, i32>) -> ResolvedTopics { ResolvedTopics { repartition, changelogs, tasks } }
fn f2293<'s>(a: &'s ResolvedTopics) -> impl Iterator<Item = (&'s Arc<str>, i32)> { a.internal() }
fn f2294(a: &ResolvedTopics) -> impl Iterator<Item = TaskId> { a.task_ids() }
fn f2295(a: &ResolvedTopics, b: impl Fn(&str) -> Option<i32>) -> Result<(), TopologyError> { a.check_existing(b) }
fn f2296(a: ResolvedTopics) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2297(replication_factor: i16, topic_configs: BTreeMap<String, String>, window_store_additional_retention_ms: i64) -> InternalTopicDefaults { InternalTopicDefaults { replication_factor, topic_configs, window_store_additional_retention_ms } }
fn f2298(a: InternalTopicDefaults) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2299<'a>(a: &Operation<'a>) { match a { Operation::Poll { topic, partition, records } => is::<(&&'a str, &i32, &usize)>((topic, partition, records)), Operation::Process { topic, partition, offset, task } => is::<(&&'a str, &i32, &i64, &TaskId)>((topic, partition, offset, task)), Operation::Send { topic } => is::<&&'a str>(topic), Operation::Commit => () } }
fn f2300<'a>(a: Operation<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2301<S_: Span>(a: &S_) -> TraceContext { <S_ as Span>::context(a) }
fn f2302<S_: Span>(a: &mut S_, b: Option<String>, c: Option<String>) { <S_ as Span>::name_record(a, b, c) }
fn f2303<S_: Span>(a: &mut S_, b: &'static str) { <S_ as Span>::fail(a, b) }
impl<S_> Span for Implementor<S_> { fn context(self: &Self) -> TraceContext { loop {} } fn name_record(self: &mut Self, _: Option<String>, _: Option<String>) { loop {} } fn fail(self: &mut Self, _: &'static str) { loop {} } }
fn f2305<'a>(a: &SpanStart<'a>) { is::<&Operation<'a>>(&a.operation); is::<&&'a str>(&a.group); is::<&Option<TraceContext>>(&a.parent); is::<&Option<&'a str>>(&a.trace_state); is::<&&'a [TraceContext]>(&a.links); }
fn f2306<'a>(a: SpanStart<'a>) -> impl Clone + Copy + Send + Sync + Debug { a }
fn f2307<S_: Tracer>(a: &S_, b: &SpanStart<'_>) -> Option<Box<dyn Span>> { <S_ as Tracer>::start(a, b) }
impl<S_> Tracer for Implementor<S_> where Self: Send + Sync { fn start(self: &Self, _: &SpanStart<'_>) -> Option<Box<dyn Span>> { loop {} } }
fn f2309(a: Tracing) -> impl Clone + PartialEq + Send + Sync + Debug { a }
fn f2310(trace_id: u128, span_id: u64, is_sampled: bool) -> TraceContext { TraceContext { trace_id, span_id, is_sampled } }
fn f2311(a: &Headers) -> Option<TraceContext> { TraceContext::of(a) }
fn f2312(a: &[u8]) -> Option<TraceContext> { TraceContext::parse(a) }
fn f2313(a: TraceContext, b: &mut Headers) { a.write_to(b) }
fn f2314(a: &Headers) -> Option<String> { TraceContext::trace_id_of(a) }
fn f2315(a: TraceContext) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f2316(a: &GroupTopology) -> Vec<String> { outline(a) }
fn f2317(a: &[String]) -> BTreeSet<String> { topics(a) }
fn f2318(topic: String, partitions: i32, configs: Vec<(String, String)>, instead_of: Option<String>) -> Begin { Begin { topic, partitions, configs, instead_of } }
fn f2319(a: Begin) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2320(from: String, to: String) -> Carry { Carry { from, to } }
fn f2321(a: Carry) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2322(partitions: BTreeMap<String, i32>, of_group: Option<BTreeSet<String>>, committed: BTreeSet<String>, unread: BTreeMap<String, u64>, filled: BTreeSet<String>, given_up: BTreeSet<String>) -> ClusterFacts { ClusterFacts { partitions, of_group, committed, unread, filled, given_up } }
fn f2323(a: ClusterFacts) -> impl Clone + Default + Send + Sync + Debug { a }
fn f2324(topic: String, records: u64, to: Option<String>) -> Pending { Pending { topic, records, to } }
fn f2325(a: Pending) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2326(changelogs: Vec<TopicFate>, repartitions: Vec<TopicFate>, carried: Vec<Carry>, begun: Vec<Begin>, pending: Vec<Pending>, findings: Vec<LockFinding>, obstacles: Vec<UpgradeObstacle>) -> UpgradePlan { UpgradePlan { changelogs, repartitions, carried, begun, pending, findings, obstacles } }
fn f2327(a: Versions<'_>, b: &ClusterFacts) -> UpgradePlan { UpgradePlan::of(a, b) }
fn f2328(a: &UpgradePlan, b: UpgradeOutcome) -> bool { a.allows(b) }
fn f2329(a: UpgradePlan) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f2330(topic: String, fate: Fate) -> TopicFate { TopicFate { topic, fate } }
fn f2331(a: TopicFate) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2332<'a>(application_id: &'a str, old: Option<&'a TopologyLock>, new: Option<&'a TopologyLock>) -> Versions<'a> { Versions { application_id, old, new } }
fn f2333<'a>(a: Versions<'a>) -> impl Clone + Copy + Send + Sync + Debug { a }
fn f2334(a: &UpgradeObstacle) { match a { UpgradeObstacle::Unusable(a) => is::<&LockFinding>(a), UpgradeObstacle::Unsure { name, like } => is::<(&String, &String)>((name, like)), UpgradeObstacle::Unread { topic, records, known } => is::<(&String, &u64, &bool)>((topic, records, known)), UpgradeObstacle::Taken { from, to } => is::<(&String, &String)>((from, to)), UpgradeObstacle::Partitions { topic, there, wanted } => is::<(&String, &i32, &i32)>((topic, there, wanted)), _ => () } }
fn f2335(a: UpgradeObstacle) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f2336(topic: String, partition: i32, offset: i64, leader_epoch: i32, metadata: String) -> GroupOffset { GroupOffset { topic, partition, offset, leader_epoch, metadata } }
fn f2337(a: GroupOffset) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f2338<'de>(a: GroupOffset) -> impl Deserialize<'de> { a }
fn f2339(a: &SavedError) { match a { SavedError::Unreadable(a) => is::<&SerdeJsonError>(a), SavedError::Version { found } => is::<&u32>(found), SavedError::OtherApplication { found } => is::<&String>(found), _ => () } }
fn f2340(a: SavedError) -> impl From<SerdeJsonError> + Send + Sync + Error + Debug + Display { a }
fn f2341(a: &SavedGroup) { is::<&String>(&a.application_id); is::<&Vec<String>>(&a.topology); is::<&Vec<GroupOffset>>(&a.offsets); is::<&Vec<GroupOffset>>(&a.begins); is::<&Vec<String>>(&a.copies); is::<&bool>(&a.classic_is_old); }
fn f2342(a: &str, b: Vec<String>, c: Vec<GroupOffset>) -> SavedGroup { SavedGroup::new(a, b, c) }
fn f2343(a: &SavedGroup) -> String { a.to_text() }
fn f2344(a: &str, b: &str) -> Result<SavedGroup, SavedError> { SavedGroup::parse(a, b) }
fn f2345(a: SavedGroup) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f2346<'de>(a: SavedGroup) -> impl Deserialize<'de> { a }
fn f2347(partitions: Vec<(String, i32, i64, Option<i64>)>) -> Disagreement { Disagreement { partitions } }
fn f2348(a: Disagreement) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f2349(kind: GroupType, offsets: Vec<GroupOffset>) -> GroupNow { GroupNow { kind, offsets } }
fn f2350(a: GroupNow) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2351(a: &GroupType) { match a { GroupType::Absent => (), GroupType::Streams { topology } => is::<&Vec<String>>(topology), GroupType::Classic => (), GroupType::Consumer => () } }
fn f2352(a: GroupType) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2353(a: &UpgradeOutcome) { match a { UpgradeOutcome::NoGroup => (), UpgradeOutcome::TakesAnyTopology => (), UpgradeOutcome::SameTopology => (), UpgradeOutcome::Restored => (), UpgradeOutcome::TakenOver => () } }
fn f2354(a: UpgradeOutcome) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f2355(a: &UpgradeStep) { match a { UpgradeStep::Save => (), UpgradeStep::Delete => (), UpgradeStep::Commit(a) => is::<&Vec<GroupOffset>>(a), UpgradeStep::Done(a) => is::<&UpgradeOutcome>(a) } }
fn f2356(a: &UpgradeStep) -> &'static str { a.word() }
fn f2357(a: UpgradeStep) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2358(a: Option<&SavedGroup>, b: &GroupNow, c: Option<&[String]>) -> Result<UpgradeStep, Disagreement> { next_step(a, b, c) }
fn f2359(start_ms: i64, end_ms: i64) -> Window { Window { start_ms, end_ms } }
fn f2360(a: i64, b: i64) -> Window { Window::new(a, b) }
fn f2361(a: i64, b: i64) -> Window { Window::of_size(a, b) }
fn f2362(a: Window) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Hash { a }
fn f2363<K>(key: K, window: Window) -> Windowed<K> { Windowed { key, window } }
fn f2364<K>(a: K, b: Window) -> Windowed<K> { <Windowed<K>>::new(a, b) }
fn f2365<K: DefaultSerde>(a: Windowed<K>) -> impl DefaultSerde { a }
fn f2366<K: Clone>(a: Windowed<K>) -> impl Clone { a }
fn f2367<K: Copy>(a: Windowed<K>) -> impl Copy { a }
fn f2368<K: Debug>(a: Windowed<K>) -> impl Debug { a }
fn f2369<K: PartialEq>(a: Windowed<K>) -> impl PartialEq { a }
fn f2370<K: Eq>(a: Windowed<K>) -> impl Eq { a }
fn f2371<K: Hash>(a: Windowed<K>) -> impl Hash { a }
fn f2372<K: PartialOrd>(a: Windowed<K>) -> impl PartialOrd { a }
fn f2373<K: Ord>(a: Windowed<K>) -> impl Ord { a }
fn f2374<K: Display>(a: Windowed<K>) -> impl Display { a }
fn f2375(a: &StreamsBuilder, b: &str) -> KStream<RawBytes, FailedRecord> { a.dead_letters(b) }
fn f2376<'s, P, K, V, KIn, VIn>(a: &'s StreamsBuilder, b: StateStore<K, V>, c: &str, d: Consumed<KIn, VIn>, e: impl ProcessorSupplier<P>) -> &'s StreamsBuilder where P: Processor<KIn, VIn, (), ()>, K: 'static, V: 'static, KIn: 'static, VIn: 'static { a.add_global_store::<P, K, V, KIn, VIn>(b, c, d, e) }
fn f2377<K: 'static, V: Clone + 'static>(a: &StreamsBuilder, b: &str, c: Consumed<K, V>, d: impl Into<Materialized<K, V>>) -> KTable<K, V> { a.table_with::<K, V>(b, c, d) }
fn f2378<K: DefaultSerde, V: DefaultSerde + Clone>(a: &StreamsBuilder, b: &str) -> GlobalKTable<K, V> { a.global_table::<K, V>(b) }
fn f2379<K: 'static, V: Clone + 'static>(a: &StreamsBuilder, b: &str, c: Consumed<K, V>, d: impl Into<Materialized<K, V>>) -> GlobalKTable<K, V> { a.global_table_with::<K, V>(b, c, d) }
fn f2380() -> StreamsBuilder { StreamsBuilder::new() }
fn f2381<K: DefaultSerde, V: DefaultSerde>(a: &StreamsBuilder, b: &str) -> KStream<K, V> { a.stream::<K, V>(b) }
fn f2382<K: 'static, V: 'static>(a: &StreamsBuilder, b: &str, c: Consumed<K, V>) -> KStream<K, V> { a.stream_with::<K, V>(b, c) }
fn f2383<'a, K: 'static, V: 'static>(a: &StreamsBuilder, b: impl IntoIterator<Item = &'a str>, c: Consumed<K, V>) -> KStream<K, V> { a.stream_of::<K, V>(b, c) }
fn f2384<K: 'static, V: 'static>(a: &StreamsBuilder, b: &str, c: Consumed<K, V>) -> KStream<K, V> { a.stream_pattern::<K, V>(b, c) }
fn f2385<K: DefaultSerde, V: DefaultSerde + Clone>(a: &StreamsBuilder, b: &str) -> KTable<K, V> { a.table::<K, V>(b) }
fn f2386<'s, K: 'static, V: 'static>(a: &'s StreamsBuilder, b: StateStore<K, V>) -> &'s StreamsBuilder { a.add_state_store::<K, V>(b) }
fn f2387(a: &StreamsBuilder) -> Result<Topology, TopologyError> { a.build() }
fn f2388(a: &StreamsBuilder, b: &TopologyConfig) -> Result<Topology, TopologyError> { a.build_with(b) }
fn f2389(a: StreamsBuilder) -> impl Clone + Default + Send + Sync { a }
fn f2390() -> TopologyBuilder { TopologyBuilder::new() }
fn f2391<'s, 'a, K: 'static, V: 'static>(a: &'s mut TopologyBuilder, b: &str, c: impl IntoIterator<Item = &'a str>, d: Consumed<K, V>) -> &'s mut TopologyBuilder { a.add_source::<K, V>(b, c, d) }
fn f2392<'s, K: 'static, V: 'static>(a: &'s mut TopologyBuilder, b: &str, c: &str, d: Consumed<K, V>) -> &'s mut TopologyBuilder { a.add_pattern_source::<K, V>(b, c, d) }
fn f2393<'s, 'a, P, KIn, VIn, KOut, VOut>(a: &'s mut TopologyBuilder, b: &str, c: impl IntoIterator<Item = &'a str>, d: impl ProcessorSupplier<P>) -> &'s mut TopologyBuilder where P: Processor<KIn, VIn, KOut, VOut>, KIn: 'static, VIn: 'static, KOut: 'static, VOut: 'static { a.add_processor::<P, KIn, VIn, KOut, VOut>(b, c, d) }
fn f2394<'s, 'a, K: 'static, V: 'static>(a: &'s mut TopologyBuilder, b: &str, c: &str, d: impl IntoIterator<Item = &'a str>, e: Produced<K, V>) -> &'s mut TopologyBuilder { a.add_sink::<K, V>(b, c, d, e) }
fn f2395<'s, 'a, K: 'static, V: 'static>(a: &'s mut TopologyBuilder, b: &str, c: impl Fn(&K, &V, &RecordContext) -> String + Send + Sync + 'static, d: impl IntoIterator<Item = &'a str>, e: Produced<K, V>) -> &'s mut TopologyBuilder { a.add_dynamic_sink::<K, V>(b, c, d, e) }
fn f2396<'s, 'a, K: 'static, V: 'static>(a: &'s mut TopologyBuilder, b: StateStore<K, V>, c: impl IntoIterator<Item = &'a str>) -> &'s mut TopologyBuilder { a.add_state_store::<K, V>(b, c) }
fn f2397<'s, 'a>(a: &'s mut TopologyBuilder, b: &str, c: impl IntoIterator<Item = &'a str>) -> &'s mut TopologyBuilder { a.connect_processor_and_state_stores(b, c) }
fn f2398<'s, P, K, V, KIn, VIn>(a: &'s mut TopologyBuilder, b: StateStore<K, V>, c: (&str, Consumed<KIn, VIn>), d: &str, e: (&str, impl ProcessorSupplier<P>)) -> &'s mut TopologyBuilder where P: Processor<KIn, VIn, (), ()>, K: 'static, V: 'static, KIn: 'static, VIn: 'static { a.add_global_store::<P, K, V, KIn, VIn>(b, c, d, e) }
fn f2399<'s, P, K, V, KOut, VOut>(a: &'s mut TopologyBuilder, b: StateStore<K, V>, c: (&str, Consumed<K, V>), d: &str, e: (&str, impl ProcessorSupplier<P>)) -> &'s mut TopologyBuilder where P: Processor<K, V, KOut, VOut>, K: 'static, V: 'static, KOut: 'static, VOut: 'static { a.add_read_only_state_store::<P, K, V, KOut, VOut>(b, c, d, e) }
fn f2400(a: &TopologyBuilder) -> Result<Topology, TopologyError> { a.build() }
fn f2401(a: TopologyBuilder) -> impl Clone + Default + From<Topology> + Send + Sync { a }
fn f2402(a: &str) -> Connect { Connect::named(a) }
fn f2403<'a>(a: impl IntoIterator<Item = &'a str>) -> Connect { Connect::stores(a) }
fn f2404(a: Connect, b: &str) -> Connect { a.with_name(b) }
fn f2405(a: Connect, b: &str) -> Connect { a.store(b) }
fn f2406(a: Connect) -> impl Clone + Default + Send + Sync + Debug { a }
fn f2407<K: 'static, V: 'static>(a: impl Serde<K>, b: impl Serde<V>) -> Consumed<K, V> { <Consumed<K, V>>::with(a, b) }
fn f2408<K: 'static, V: 'static>(a: &str) -> Consumed<K, V> where K: DefaultSerde, V: DefaultSerde { <Consumed<K, V>>::named(a) }
fn f2409<K: 'static, V: 'static>(a: Consumed<K, V>, b: &str) -> Consumed<K, V> { a.with_name(b) }
fn f2410<K: 'static, V: 'static>(a: Consumed<K, V>, b: Timestamps<K, V>) -> Consumed<K, V> { a.timestamps(b) }
fn f2411<K: 'static, V: 'static>(a: Consumed<K, V>, b: impl Fn(&K, &V, RecordTimes) -> i64 + Send + Sync + 'static) -> Consumed<K, V> { a.timestamps_by(b) }
fn f2412<K: 'static, V: 'static>(a: Consumed<K, V>, b: AutoOffsetReset) -> Consumed<K, V> { a.reset(b) }
fn f2413<K: DefaultSerde, V: DefaultSerde>(a: Consumed<K, V>) -> impl Default { a }
fn f2414<K: 'static, V: 'static>(a: impl Serde<K>, b: impl Serde<V>) -> Grouped<K, V> { <Grouped<K, V>>::with(a, b) }
fn f2415<K: 'static, V: 'static>(a: &str) -> Grouped<K, V> where K: DefaultSerde, V: DefaultSerde { <Grouped<K, V>>::named(a) }
fn f2416<K: 'static, V: 'static>(a: Grouped<K, V>, b: &str) -> Grouped<K, V> { a.with_name(b) }
fn f2417<K: DefaultSerde, V: DefaultSerde>(a: Grouped<K, V>) -> impl Default { a }
fn f2418<K: 'static, V: 'static>(a: impl Serde<K>, b: impl Serde<V>) -> Joined<K, V> { <Joined<K, V>>::with(a, b) }
fn f2419<K: 'static, V: 'static>(a: &str) -> Joined<K, V> where K: DefaultSerde, V: DefaultSerde { <Joined<K, V>>::named(a) }
fn f2420<K: 'static, V: 'static>(a: Joined<K, V>, b: &str) -> Joined<K, V> { a.with_name(b) }
fn f2421<K, V>(a: Joined<K, V>, b: Duration) -> Joined<K, V> { a.grace(b) }
fn f2422<K: DefaultSerde, V: DefaultSerde>(a: Joined<K, V>) -> impl Default { a }
fn f2423<K: 'static, V: 'static>(a: impl Into<String>) -> Materialized<K, V> where V: DefaultSerde { <Materialized<K, V>>::named(a) }
fn f2424<K: 'static, V: 'static>() -> Materialized<K, V> where V: DefaultSerde { <Materialized<K, V>>::unnamed() }
fn f2425<K: 'static, V: 'static>(a: impl Serde<K>, b: impl Serde<V>) -> Materialized<K, V> { <Materialized<K, V>>::with(a, b) }
fn f2426<K: 'static, V: 'static>(a: Materialized<K, V>, b: &str) -> Materialized<K, V> { a.with_name(b) }
fn f2427<K: 'static, V: 'static>(a: Materialized<K, V>, b: Duration) -> Materialized<K, V> { a.versioned(b) }
fn f2428<K: 'static, V: 'static>(a: Materialized<K, V>, b: Duration) -> Materialized<K, V> { a.retention(b) }
fn f2429<K: 'static, V: 'static>(a: Materialized<K, V>, b: bool) -> Materialized<K, V> { a.caching(b) }
fn f2430<K: 'static, V: 'static>(a: Materialized<K, V>) -> Materialized<K, V> { a.without_logging() }
fn f2431<'a, K: 'static, V: 'static>(a: Materialized<K, V>, b: impl IntoIterator<Item = (&'a str, &'a str)>) -> Materialized<K, V> { a.logging(b) }
fn f2432<K: 'static, V: 'static>(a: Materialized<K, V>) -> Materialized<K, V> { a.in_memory() }
fn f2433<K: 'static, V: 'static>(a: Materialized<K, V>) -> Materialized<K, V> { a.on_disk() }
fn f2434<K: 'static, V: DefaultSerde>(a: Materialized<K, V>) -> impl From<&'static str> + From<String> { a }
fn f2435<K: 'static, V: 'static>(a: impl Serde<K>, b: impl Serde<V>) -> Produced<K, V> { <Produced<K, V>>::with(a, b) }
fn f2436<K: 'static, V: 'static>(a: &str) -> Produced<K, V> where K: DefaultSerde, V: DefaultSerde { <Produced<K, V>>::named(a) }
fn f2437<K: 'static, V: 'static>(a: Produced<K, V>, b: &str) -> Produced<K, V> { a.with_name(b) }
fn f2438<K: 'static, V: 'static>(a: Produced<K, V>, b: impl Fn(&str, &K, &V, i32) -> Partitions + Send + Sync + 'static) -> Produced<K, V> { a.partitioned_by(b) }
fn f2439<K: DefaultSerde, V: DefaultSerde>(a: Produced<K, V>) -> impl Default { a }
fn f2440<K: 'static, V: 'static>(a: impl Serde<K>, b: impl Serde<V>) -> Repartitioned<K, V> { <Repartitioned<K, V>>::with(a, b) }
fn f2441<K: 'static, V: 'static>(a: &str) -> Repartitioned<K, V> where K: DefaultSerde, V: DefaultSerde { <Repartitioned<K, V>>::named(a) }
fn f2442<K: 'static, V: 'static>(a: Repartitioned<K, V>, b: &str) -> Repartitioned<K, V> { a.with_name(b) }
fn f2443<K: 'static, V: 'static>(a: Repartitioned<K, V>, b: impl Fn(&str, &K, &V, i32) -> Partitions + Send + Sync + 'static) -> Repartitioned<K, V> { a.partitioned_by(b) }
fn f2444<K: 'static, V: 'static>(a: Repartitioned<K, V>, b: i32) -> Repartitioned<K, V> { a.partitions(b) }
fn f2445<K: DefaultSerde, V: DefaultSerde>(a: Repartitioned<K, V>) -> impl Default { a }
fn f2446(a: &str, b: impl IntoIterator<Item = Duration>) -> Retries { Retries::named(a, b) }
fn f2447(a: Retries, b: impl Fn(&BoxError) -> bool + Send + Sync + 'static) -> Retries { a.only_if(b) }
fn f2448(a: Retries) -> impl Clone + Send + Sync { a }
fn f2449<K: 'static, V: 'static, VO: 'static>(a: impl Serde<K>, b: impl Serde<V>, c: impl Serde<VO>) -> StreamJoined<K, V, VO> { <StreamJoined<K, V, VO>>::with(a, b, c) }
fn f2450<K: 'static, V: 'static, VO: 'static>(a: &str) -> StreamJoined<K, V, VO> where K: DefaultSerde, V: DefaultSerde, VO: DefaultSerde { <StreamJoined<K, V, VO>>::named(a) }
fn f2451<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>, b: &str) -> StreamJoined<K, V, VO> { a.with_name(b) }
fn f2452<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>, b: &str) -> StreamJoined<K, V, VO> { a.store_named(b) }
fn f2453<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>) -> StreamJoined<K, V, VO> { a.without_logging() }
fn f2454<'a, K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>, b: impl IntoIterator<Item = (&'a str, &'a str)>) -> StreamJoined<K, V, VO> { a.logging(b) }
fn f2455<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>) -> StreamJoined<K, V, VO> { a.in_memory() }
fn f2456<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>) -> StreamJoined<K, V, VO> { a.on_disk() }
fn f2457<K: DefaultSerde, V: DefaultSerde, VO: DefaultSerde>(a: StreamJoined<K, V, VO>) -> impl Default { a }
fn f2458<K>() -> Suppressed<Windowed<K>> { <Suppressed<Windowed<K>>>::until_window_closes() }
fn f2459<K>(a: Duration) -> Suppressed<K> { <Suppressed<K>>::until_time_limit(a) }
fn f2460<K>(a: Suppressed<K>, b: usize) -> Suppressed<K> { a.max_records(b) }
fn f2461<K>(a: Suppressed<K>, b: usize) -> Suppressed<K> { a.max_bytes(b) }
fn f2462<K>(a: Suppressed<K>) -> Suppressed<K> { a.emit_early_when_full() }
fn f2463<K>(a: Suppressed<K>) -> Suppressed<K> { a.shut_down_when_full() }
fn f2464<K>(a: Suppressed<K>, b: &str) -> Suppressed<K> { a.with_name(b) }
fn f2465<K>(a: Suppressed<K>) -> Suppressed<K> { a.without_logging() }
fn f2466<'a, K>(a: Suppressed<K>, b: impl IntoIterator<Item = (&'a str, &'a str)>) -> Suppressed<K> { a.logging(b) }
fn f2467<K: 'static, KO: 'static>(a: &str) -> TableJoined<K, KO> { <TableJoined<K, KO>>::named(a) }
fn f2468<K: 'static, KO: 'static>(a: TableJoined<K, KO>, b: &str) -> TableJoined<K, KO> { a.with_name(b) }
fn f2469<K: 'static, KO: 'static>(a: TableJoined<K, KO>, b: impl Fn(&str, &K, i32) -> Option<i32> + Send + Sync + 'static) -> TableJoined<K, KO> { a.partitioned_by(b) }
fn f2470<K: 'static, KO: 'static>(a: TableJoined<K, KO>, b: impl Fn(&str, Option<&KO>, i32) -> Option<i32> + Send + Sync + 'static) -> TableJoined<K, KO> { a.other_partitioned_by(b) }
fn f2471<K, KO>(a: TableJoined<K, KO>) -> impl Default { a }
fn f2472(a: At) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2473<K: Debug>(a: InSession<K>) -> impl Debug { a }
fn f2474<K: DefaultSerde>(a: InSession<K>) -> impl DefaultSerde { a }
fn f2475<K: DefaultSerde>(a: SessionKeySerde<K::Serde>) -> impl Serde<InSession<K>> { a }
fn f2476<S: DoctestSample>(a: InSession<S>) -> impl DoctestSample { a }
fn f2477<K: DoctestSample, V: DoctestSample>(a: Run, b: &str, c: impl IntoIterator<Item = (K, V, At)>) -> Run { a.pipe::<K, V>(b, c) }
fn f2478<K: DoctestSample, V: DoctestSample>(a: Run, b: &str, c: impl IntoIterator<Item = (K, V, At)>) -> Run { a.gives::<K, V>(b, c) }
fn f2479(a: Run) -> Run { a.restart() }
fn f2480(a: Run, b: i64) -> Run { a.advance(b) }
fn f2481(a: Run, b: u64) -> Run { a.dropped(b) }
fn f2482(a: &str) -> impl DoctestSample { a }
fn f2483(a: i64) -> impl DoctestSample { a }
fn f2484<S: DoctestSample>(a: Option<S>) -> impl DoctestSample { a }
fn f2485<S: DoctestSample>(a: Windowed<S>) -> impl DoctestSample { a }
fn f2486<S_: DoctestSample>(a: S_) -> S_::Typed { <S_ as DoctestSample>::typed(a) }
impl<S_, Typed_> DoctestSample for Implementor<(S_, Typed_)> where Typed_: DefaultSerde + Debug { type Typed = Typed_; fn typed(self: Self) -> Self::Typed { loop {} } }
fn f2488<S: Default>(a: SessionKeySerde<S>) -> impl Default { a }
fn f2489(a: i64) -> At { at(a) }
fn f2490<R>(a: impl FnOnce(&StreamsBuilder) -> R) -> Run { run::<R>(a) }
fn f2491<K>(a: K, b: i64, c: i64) -> InSession<K> { session::<K>(a, b, c) }
fn f2492<K>(a: K, b: i64) -> Windowed<K> { window::<K>(a, b) }
fn f2493<K: 'static, V: 'static, A: 'static>(a: &KGroupedStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<K, A> { a.aggregate::<A>(b, c, d) }
fn f2494<K: 'static, V: 'static, A: 'static>(a: &KGroupedStream<K, V>, b: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static, c: impl Into<Materialized<K, A>>) -> KTable<K, A> { a.aggregate_opt::<A>(b, c) }
fn f2495<K: Clone + 'static, V: 'static, A: 'static>(a: &KGroupedStream<K, V>, b: impl Fn(&K, &V, A) -> A + Send + Sync + 'static) -> CogroupedKStream<K, A> { a.cogroup::<A>(b) }
fn f2496<K: 'static, V: 'static>(a: &KGroupedStream<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<K, i64> { a.count(b) }
fn f2497<K: 'static, V: 'static>(a: &KGroupedStream<K, V>, b: u32) -> CountWindowedKStream<K, V> { a.count_windowed(b) }
fn f2498<K: 'static, V: Clone + 'static>(a: &KGroupedStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<K, V> { a.reduce(b, c) }
fn f2499<K: Clone + 'static, V: 'static>(a: &KGroupedStream<K, V>, b: u32) -> SpreadKGroupedStream<K, V> { a.spread_over(b) }
fn f2500<K: 'static, V: 'static, W: WindowsOf<K, V>>(a: &KGroupedStream<K, V>, b: W) -> W::Windowed { a.windowed_by::<W>(b) }
fn f2501<K, V>(a: KGroupedStream<K, V>) -> impl Clone { a }
fn f2502<K, A, S_: CogroupWindows<K, A>>(a: S_, b: &CogroupedKStream<K, A>) -> S_::Windowed { <S_ as CogroupWindows<K, A>>::window(a, b) }
fn f2503<K: Clone + 'static, A: 'static, V: 'static>(a: CogroupedKStream<K, A>, b: &KGroupedStream<K, V>, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static) -> CogroupedKStream<K, A> { a.cogroup::<V>(b, c) }
fn f2504<K: Clone + 'static, A: 'static>(a: &CogroupedKStream<K, A>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Into<Materialized<K, A>>) -> KTable<K, A> { a.aggregate(b, c) }
fn f2505<K: Clone + 'static, A: 'static, W: CogroupWindows<K, A>>(a: &CogroupedKStream<K, A>, b: W) -> W::Windowed { a.windowed_by::<W>(b) }
fn f2506<K, A>(a: CogroupedKStream<K, A>) -> impl Clone { a }
fn f2507<K: Clone + 'static, A: 'static>(a: &SessionWindowedCogroupedKStream<K, A>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, A, A) -> A + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<Windowed<K>, A> { a.aggregate(b, c, d) }
fn f2508<K: Clone + 'static, A: 'static>(a: &TimeWindowedCogroupedKStream<K, A>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Into<Materialized<K, A>>) -> KTable<Windowed<K>, A> { a.aggregate(b, c) }
fn f2509<K: 'static, V: 'static>(a: &CountWindowedKStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KStream<K, V> where V: Clone { a.reduce(b, c) }
fn f2510<K: 'static, V: 'static, A: 'static>(a: &CountWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KStream<K, A> { a.aggregate::<A>(b, c, d) }
fn f2511<K, V>(a: CountWindowedKStream<K, V>) -> impl Clone { a }
fn f2512<K: Clone + 'static, V: 'static, A: 'static>(a: &SessionWindowedKStream<K, V>, b: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static, c: impl Fn(&K, A, A) -> Option<A> + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<Windowed<K>, A> { a.aggregate_opt::<A>(b, c, d) }
fn f2513<K: 'static, V: 'static, A: 'static>(a: &SessionWindowedKStream<K, V>, b: &KTable<Windowed<K>, A>) -> KStream<Windowed<K>, V> { a.late::<A>(b) }
fn f2514<K: 'static, V: 'static>(a: SessionWindowedKStream<K, V>, b: EmitStrategy) -> SessionWindowedKStream<K, V> { a.emit_strategy(b) }
fn f2515<K: Clone + 'static, V: 'static>(a: &SessionWindowedKStream<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<Windowed<K>, i64> { a.count(b) }
fn f2516<K: Clone + 'static, V: 'static>(a: &SessionWindowedKStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<Windowed<K>, V> where V: Clone { a.reduce(b, c) }
fn f2517<K: Clone + 'static, V: 'static, A: 'static>(a: &SessionWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Fn(&K, A, A) -> A + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<Windowed<K>, A> { a.aggregate::<A>(b, c, d, e) }
fn f2518<K: 'static, V: 'static>(a: SessionWindowedKStream<K, V>, b: Duration) -> SessionWindowedKStream<K, V> { a.close_when_idle(b) }
fn f2519<K: 'static, V: 'static>(a: SessionWindowedKStream<K, V>, b: Duration) -> SessionWindowedKStream<K, V> { a.close_by_wall_clock(b) }
fn f2520<K, V>(a: SessionWindowedKStream<K, V>) -> impl Clone { a }
fn f2521<K: Clone + 'static, V: 'static>(a: &SpreadKGroupedStream<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<K, i64> { a.count(b) }
fn f2522<K: Clone + 'static, V: 'static>(a: &SpreadKGroupedStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<K, V> where V: Clone { a.reduce(b, c) }
fn f2523<K: Clone + 'static, V: 'static, A: Clone + 'static>(a: &SpreadKGroupedStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Fn(&K, A, A) -> A + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<K, A> { a.aggregate::<A>(b, c, d, e) }
fn f2524<K, V>(a: SpreadKGroupedStream<K, V>) -> impl Clone { a }
fn f2525<K: 'static, V: 'static, A: 'static>(a: &KGroupedTable<K, V>, b: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> Option<A> + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<K, A> { a.aggregate_opt::<A>(b, c, d) }
fn f2526<K: 'static, V: 'static>(a: &KGroupedTable<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<K, i64> { a.count(b) }
fn f2527<K: 'static, V: 'static>(a: &KGroupedTable<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, d: impl Into<Materialized<K, V>>) -> KTable<K, V> where V: Clone { a.reduce(b, c, d) }
fn f2528<K: 'static, V: 'static, A: 'static>(a: &KGroupedTable<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<K, A> { a.aggregate::<A>(b, c, d, e) }
fn f2529(a: &EmitStrategy) { match a { EmitStrategy::OnWindowUpdate => (), EmitStrategy::OnWindowClose => () } }
fn f2530(a: EmitStrategy) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2531<K: Clone + 'static, V: 'static, A: 'static>(a: &TimeWindowedKStream<K, V>, b: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static, c: impl Into<Materialized<K, A>>) -> KTable<Windowed<K>, A> { a.aggregate_opt::<A>(b, c) }
fn f2532<K: Clone + 'static, V: 'static>(a: &TimeWindowedKStream<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<Windowed<K>, i64> { a.count(b) }
fn f2533<K: 'static, V: 'static, A: 'static>(a: &TimeWindowedKStream<K, V>, b: &KTable<Windowed<K>, A>) -> KStream<Windowed<K>, V> { a.late::<A>(b) }
fn f2534<K: Clone + 'static, V: Clone + 'static>(a: &TimeWindowedKStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<Windowed<K>, V> { a.reduce(b, c) }
fn f2535<K: 'static, V: 'static>(a: TimeWindowedKStream<K, V>, b: Duration) -> TimeWindowedKStream<K, V> { a.close_when_idle(b) }
fn f2536<K: 'static, V: 'static>(a: TimeWindowedKStream<K, V>, b: Duration) -> TimeWindowedKStream<K, V> { a.close_by_wall_clock(b) }
fn f2537<K: 'static, V: 'static>(a: TimeWindowedKStream<K, V>, b: EmitStrategy) -> TimeWindowedKStream<K, V> { a.emit_strategy(b) }
fn f2538<K: Clone + 'static, V: 'static, A: 'static>(a: &TimeWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<Windowed<K>, A> { a.aggregate::<A>(b, c, d) }
fn f2539<K, V>(a: TimeWindowedKStream<K, V>) -> impl Clone { a }
fn f2540<K, V, S_: WindowsOf<K, V>>(a: S_, b: &KGroupedStream<K, V>) -> S_::Windowed { <S_ as WindowsOf<K, V>>::window(a, b) }
fn f2541<K: 'static, V: 'static>(a: &KStream<K, V>) -> KStream<Option<Vec<u8>>, Option<Vec<u8>>> { a.bad_records() }
fn f2542<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Into<DuplicatesWithin>, c: impl Into<Materialized<K, bool>>) -> KStream<K, V> where K: DefaultSerde + Clone, V: DefaultSerde { a.drop_duplicates(b, c) }
fn f2543<K: 'static, V: 'static, I: DefaultSerde>(a: &KStream<K, V>, b: impl Into<DuplicatesWithin>, c: impl Fn(&K, &V) -> I + Send + Sync + 'static, d: impl Into<Materialized<I, bool>>) -> KStream<K, V> where K: DefaultSerde, V: DefaultSerde { a.drop_duplicates_by::<I>(b, c, d) }
fn f2544<K: 'static, V: 'static, V2: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V, &EventId) -> V2 + Send + Sync + 'static) -> KStream<K, V2> { a.map_values_with_id::<V2>(b) }
fn f2545<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KStream<K, V> { a.filter(b) }
fn f2546<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KStream<K, V> { a.filter_not(b) }
fn f2547<K: 'static, V: 'static, K2: 'static, V2: 'static, I>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> I + Send + Sync + 'static) -> KStream<K2, V2> where I: IntoIterator<Item = (K2, V2)> + 'static { a.flat_map::<K2, V2, I>(b) }
fn f2548<K: 'static, V: 'static, V2: 'static, I>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> I + Send + Sync + 'static) -> KStream<K, V2> where I: IntoIterator<Item = V2> + 'static { a.flat_map_values::<V2, I>(b) }
fn f2549<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V) + Send + Sync + 'static) -> DslStep { a.for_each(b) }
fn f2550<K: 'static, V: 'static>(a: &KStream<K, V>) -> KGroupedStream<K, V> where K: DefaultSerde, V: DefaultSerde { a.group_by_key() }
fn f2551<K: 'static, V: 'static>(a: &KStream<K, V>, b: Grouped<K, V>) -> KGroupedStream<K, V> { a.group_by_key_with(b) }
fn f2552<K: 'static, V: 'static, K2: DefaultSerde>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> K2 + Send + Sync + 'static) -> KGroupedStream<K2, V> where V: DefaultSerde { a.group_by::<K2>(b) }
fn f2553<K: 'static, V: 'static, K2: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> K2 + Send + Sync + 'static, c: Grouped<K2, V>) -> KGroupedStream<K2, V> { a.group_by_with::<K2>(b, c) }
fn f2554<K: 'static, V: 'static, VO: DefaultSerde, V2: 'static>(a: &KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static, d: JoinWindows) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { a.join::<VO, V2>(b, c, d) }
fn f2555<K: 'static, V: 'static, VO: 'static, V2: 'static>(a: &KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static, d: JoinWindows, e: StreamJoined<K, V, VO>) -> KStream<K, V2> { a.join_with::<VO, V2>(b, c, d, e) }
fn f2556<K: 'static, V: 'static, VO: DefaultSerde, V2: 'static>(a: &KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static, d: JoinWindows) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { a.left_join::<VO, V2>(b, c, d) }
fn f2557<K: 'static, V: 'static, VO: 'static, V2: 'static>(a: &KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static, d: JoinWindows, e: StreamJoined<K, V, VO>) -> KStream<K, V2> { a.left_join_with::<VO, V2>(b, c, d, e) }
fn f2558<K: 'static, V: 'static, VO: DefaultSerde, V2: 'static>(a: &KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static, d: JoinWindows) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { a.outer_join::<VO, V2>(b, c, d) }
fn f2559<K: 'static, V: 'static, VO: 'static, V2: 'static>(a: &KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static, d: JoinWindows, e: StreamJoined<K, V, VO>) -> KStream<K, V2> { a.outer_join_with::<VO, V2>(b, c, d, e) }
fn f2560<K: DefaultSerde, V: DefaultSerde, VR: DefaultSerde + Clone, V2: 'static>(a: &KStream<K, V>, b: &KStream<K, VR>, c: impl Fn(&K, &V, &VR) -> V2 + Send + Sync + 'static, d: AsOf) -> KStream<K, V2> { a.join_as_of::<VR, V2>(b, c, d) }
fn f2561<K: DefaultSerde, V: DefaultSerde, VR: DefaultSerde + Clone, V2: 'static>(a: &KStream<K, V>, b: &KStream<K, VR>, c: impl Fn(&K, &V, Option<&VR>) -> V2 + Send + Sync + 'static, d: AsOf) -> KStream<K, V2> { a.left_join_as_of::<VR, V2>(b, c, d) }
fn f2562<K: 'static, V: 'static, KG: 'static, VG: 'static, V2: 'static>(a: &KStream<K, V>, b: &GlobalKTable<KG, VG>, c: impl Fn(&K, &V) -> KG + Send + Sync + 'static, d: impl Fn(&K, &V, &VG) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { a.join_global::<KG, VG, V2>(b, c, d) }
fn f2563<K: 'static, V: 'static, KG: 'static, VG: 'static, V2: 'static>(a: &KStream<K, V>, b: &GlobalKTable<KG, VG>, c: impl Fn(&K, &V) -> KG + Send + Sync + 'static, d: impl Fn(&K, &V, &VG) -> V2 + Send + Sync + 'static, e: Joined<K, V>) -> KStream<K, V2> { a.join_global_with::<KG, VG, V2>(b, c, d, e) }
fn f2564<K: 'static, V: 'static, KG: 'static, VG: 'static, V2: 'static>(a: &KStream<K, V>, b: &GlobalKTable<KG, VG>, c: impl Fn(&K, &V) -> KG + Send + Sync + 'static, d: impl Fn(&K, &V, Option<&VG>) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { a.left_join_global::<KG, VG, V2>(b, c, d) }
fn f2565<K: 'static, V: 'static, KG: 'static, VG: 'static, V2: 'static>(a: &KStream<K, V>, b: &GlobalKTable<KG, VG>, c: impl Fn(&K, &V) -> KG + Send + Sync + 'static, d: impl Fn(&K, &V, Option<&VG>) -> V2 + Send + Sync + 'static, e: Joined<K, V>) -> KStream<K, V2> { a.left_join_global_with::<KG, VG, V2>(b, c, d, e) }
fn f2566<K: 'static, V: 'static, KT: 'static, VT: 'static, V2: 'static>(a: &KStream<K, V>, b: &KTable<KT, VT>, c: impl Fn(&K, &V, &VT) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde + TableKey<KT>, V: DefaultSerde { a.join_table::<KT, VT, V2>(b, c) }
fn f2567<K: 'static, V: 'static, KT: 'static, VT: 'static, V2: 'static>(a: &KStream<K, V>, b: &KTable<KT, VT>, c: impl Fn(&K, &V, &VT) -> V2 + Send + Sync + 'static, d: Joined<K, V>) -> KStream<K, V2> where K: TableKey<KT> { a.join_table_with::<KT, VT, V2>(b, c, d) }
fn f2568<K: 'static, V: 'static, KT: 'static, VT: 'static, V2: 'static>(a: &KStream<K, V>, b: &KTable<KT, VT>, c: impl Fn(&K, &V, Option<&VT>) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde + TableKey<KT>, V: DefaultSerde { a.left_join_table::<KT, VT, V2>(b, c) }
fn f2569<K: 'static, V: 'static, KT: 'static, VT: 'static, V2: 'static>(a: &KStream<K, V>, b: &KTable<KT, VT>, c: impl Fn(&K, &V, Option<&VT>) -> V2 + Send + Sync + 'static, d: Joined<K, V>) -> KStream<K, V2> where K: TableKey<KT> { a.left_join_table_with::<KT, VT, V2>(b, c, d) }
fn f2570<K: 'static, V: 'static, Q, R, V2: 'static, E, F>(a: &KStream<K, V>, b: impl Into<Lookups>, c: impl Fn(&K, &V) -> Q + Send + Sync + 'static, d: impl Fn(Q) -> F + Send + Sync + 'static, e: impl Fn(&K, &V, &R) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde, Q: DefaultSerde, R: Send + 'static, E: Into<BoxError>, F: Future<Output = Result<Option<R>, E>> + Send + 'static { a.lookup_join::<Q, R, V2, E, F>(b, c, d, e) }
fn f2571<K: 'static, V: 'static, Q, R, V2: 'static, E, F>(a: &KStream<K, V>, b: impl Into<Lookups>, c: impl Fn(&K, &V) -> Q + Send + Sync + 'static, d: impl Fn(Q) -> F + Send + Sync + 'static, e: impl Fn(&K, &V, Option<&R>) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde, Q: DefaultSerde, R: Send + 'static, E: Into<BoxError>, F: Future<Output = Result<Option<R>, E>> + Send + 'static { a.left_lookup_join::<Q, R, V2, E, F>(b, c, d, e) }
fn f2572<K: 'static, V: 'static, K2: 'static, V2: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static) -> KStream<K2, V2> { a.map::<K2, V2>(b) }
fn f2573<K: 'static, V: 'static, V2, E, F>(a: &KStream<K, V>, b: impl Into<AsyncCalls>, c: impl Fn(K, V, Attempt) -> F + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde, V2: Send + 'static, E: Into<BoxError>, F: Future<Output = Result<V2, E>> + Send + 'static { a.map_async::<V2, E, F>(b, c) }
fn f2574<K: 'static, V: 'static, V2: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> V2 + Send + Sync + 'static) -> KStream<K, V2> { a.map_values::<V2>(b) }
fn f2575<K: 'static, V: 'static>(a: &KStream<K, V>, b: &KStream<K, V>) -> KStream<K, V> { a.merge(b) }
fn f2576<K: 'static, V: 'static>(a: &KStream<Option<K>, V>) -> KStream<K, V> { a.drop_null_keys() }
fn f2577<K: 'static, V: 'static>(a: &KStream<Option<K>, V>, b: impl Fn(&V) -> K + Send + Sync + 'static) -> KStream<K, V> { a.replace_null_keys(b) }
fn f2578<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V) + Send + Sync + 'static) -> KStream<K, V> { a.peek(b) }
fn f2579<K: 'static, V: 'static, P, K2: 'static, V2: 'static>(a: &KStream<K, V>, b: impl ProcessorSupplier<P>) -> KStream<K2, V2> where P: Processor<K, V, K2, V2> { a.process::<P, K2, V2>(b) }
fn f2580<K: 'static, V: 'static, P, K2: 'static, V2: 'static>(a: &KStream<K, V>, b: impl ProcessorSupplier<P>, c: Connect) -> KStream<K2, V2> where P: Processor<K, V, K2, V2> { a.process_with::<P, K2, V2>(b, c) }
fn f2581<K: 'static, V: 'static, P, V2: 'static>(a: &KStream<K, V>, b: impl ProcessorSupplier<P>) -> KStream<K, V2> where P: FixedKeyProcessor<K, V, V2> { a.process_values::<P, V2>(b) }
fn f2582<K: 'static, V: 'static, P, V2: 'static>(a: &KStream<K, V>, b: impl ProcessorSupplier<P>, c: Connect) -> KStream<K, V2> where P: FixedKeyProcessor<K, V, V2> { a.process_values_with::<P, V2>(b, c) }
fn f2583<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> bool + Send + Sync + 'static) -> KStream<K, V> { a.filter_record(b) }
fn f2584<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> bool + Send + Sync + 'static) -> KStream<K, V> { a.filter_not_record(b) }
fn f2585<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) + Send + Sync + 'static) -> KStream<K, V> { a.peek_record(b) }
fn f2586<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) + Send + Sync + 'static) -> DslStep { a.for_each_record(b) }
fn f2587<K: 'static, V: 'static, V2: 'static>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> V2 + Send + Sync + 'static) -> KStream<K, V2> { a.map_values_record::<V2>(b) }
fn f2588<K: 'static, V: 'static, V2: 'static, I>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> I + Send + Sync + 'static) -> KStream<K, V2> where I: IntoIterator<Item = V2> + 'static { a.flat_map_values_record::<V2, I>(b) }
fn f2589<K: 'static, V: 'static, K2: 'static>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> K2 + Send + Sync + 'static) -> KStream<K2, V> { a.select_key_record::<K2>(b) }
fn f2590<K: 'static, V: 'static, K2: 'static, V2: 'static>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> NewRecord<K2, V2> + Send + Sync + 'static) -> KStream<K2, V2> { a.map_record::<K2, V2>(b) }
fn f2591<K: 'static, V: 'static, K2: 'static, V2: 'static, I>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> I + Send + Sync + 'static) -> KStream<K2, V2> where I: IntoIterator<Item = NewRecord<K2, V2>> + 'static { a.flat_map_record::<K2, V2, I>(b) }
fn f2592<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&Record<'_, K, V>, &mut RecordMeta) + Send + Sync + 'static) -> KStream<K, V> { a.update_meta(b) }
fn f2593<K: 'static, V: 'static>(a: &KStream<K, V>) -> KStream<K, V> where K: DefaultSerde, V: DefaultSerde { a.repartition() }
fn f2594<K: 'static, V: 'static>(a: &KStream<K, V>, b: Repartitioned<K, V>) -> KStream<K, V> { a.repartition_with(b) }
fn f2595<K: 'static, V: 'static, V2: 'static, E: Into<BoxError>>(a: &KStream<K, V>, b: Retries, c: impl Fn(&K, &V, &Attempt) -> Result<V2, E> + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { a.map_values_with_retries::<V2, E>(b, c) }
fn f2596<K: 'static, V: 'static, K2: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V) -> K2 + Send + Sync + 'static) -> KStream<K2, V> { a.select_key::<K2>(b) }
fn f2597<K: 'static, V: 'static>(a: &KStream<K, V>) -> BranchedKStream<K, V> { a.split() }
fn f2598<K: 'static, V: 'static>(a: &KStream<K, V>, b: &str) -> DslStep where K: DefaultSerde, V: DefaultSerde { a.to(b) }
fn f2599<K: 'static, V: 'static>(a: &KStream<K, V>, b: &str, c: Produced<K, V>) -> DslStep { a.to_with(b, c) }
fn f2600<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V, &RecordContext) -> String + Send + Sync + 'static) -> DslStep where K: DefaultSerde, V: DefaultSerde { a.to_dynamic(b) }
fn f2601<K: 'static, V: 'static>(a: &KStream<K, V>, b: impl Fn(&K, &V, &RecordContext) -> String + Send + Sync + 'static, c: Produced<K, V>) -> DslStep { a.to_dynamic_with(b, c) }
fn f2602<K: 'static, V: 'static>(a: KStream<K, V>, b: &str) -> KStream<K, V> { a.named(b) }
fn f2603<K, V>(a: KStream<K, V>) -> impl Clone { a }
fn f2604(a: Duration) -> DuplicatesWithin { DuplicatesWithin::of(a) }
fn f2605(a: DuplicatesWithin, b: Duration) -> DuplicatesWithin { a.grace(b) }
fn f2606(a: DuplicatesWithin) -> impl Clone + Copy + Eq + From<Duration> + PartialEq + Send + Sync + Debug { a }
fn f2607(a: &str, b: Duration) -> AsOf { AsOf::stored_in(a, b) }
fn f2608(a: AsOf, b: Duration) -> AsOf { a.at_most(b) }
fn f2609(a: AsOf, b: Duration) -> AsOf { a.grace(b) }
fn f2610(a: AsOf) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2611<K, V>(key: K, value: V, timestamp_ms: i64, headers: Headers) -> NewRecord<K, V> { NewRecord { key, value, timestamp_ms, headers } }
fn f2612<K, V, K0, V0>(a: &Record<'_, K0, V0>, b: K, c: V) -> NewRecord<K, V> { <NewRecord<K, V>>::after::<K0, V0>(a, b, c) }
fn f2613<K: Clone, V: Clone>(a: NewRecord<K, V>) -> impl Clone { a }
fn f2614<K: Debug, V: Debug>(a: NewRecord<K, V>) -> impl Debug { a }
fn f2615<K: PartialEq, V: PartialEq>(a: NewRecord<K, V>) -> impl PartialEq { a }
fn f2616<K: Eq, V: Eq>(a: NewRecord<K, V>) -> impl Eq { a }
fn f2617(timestamp_ms: i64, headers: Headers) -> RecordMeta { RecordMeta { timestamp_ms, headers } }
fn f2618(a: RecordMeta) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2619() -> Branched { Branched::unnamed() }
fn f2620(a: Branched) -> impl Clone + Default + From<&'static str> + Send + Sync + Debug { a }
fn f2621<K: 'static, V: 'static>(a: BranchedKStream<K, V>, b: &str) -> BranchedKStream<K, V> { a.named(b) }
fn f2622<K: 'static, V: 'static>(a: &BranchedKStream<K, V>, b: impl Into<Branched>, c: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KStream<K, V> { a.branch(b, c) }
fn f2623<K: 'static, V: 'static>(a: &BranchedKStream<K, V>, b: impl Into<Branched>) -> KStream<K, V> { a.default_branch(b) }
fn f2624<K>(a: K) -> impl TableKey<K> { a }
fn f2625<K>(a: Windowed<K>) -> impl TableKey<K> { a }
fn f2626<'s, KT, S_: TableKey<KT>>(a: &'s S_) -> &'s KT { <S_ as TableKey<KT>>::table_key(a) }
fn f2627<K: 'static, V: Clone + 'static>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KTable<K, V> { a.filter(b) }
fn f2628<K: 'static, V: Clone + 'static>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<K, V> { a.filter_with(b, c) }
fn f2629<K: 'static, V: Clone + 'static>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KTable<K, V> { a.filter_not(b) }
fn f2630<K: 'static, V: Clone + 'static>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<K, V> { a.filter_not_with(b, c) }
fn f2631<K: 'static, V: Clone + 'static, KO: 'static, VO: Clone + 'static, V2: DefaultSerde + Clone>(a: &KTable<K, V>, b: &KTable<KO, VO>, c: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static, d: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { a.join_foreign_key::<KO, VO, V2>(b, c, d) }
fn f2632<K: 'static, V: Clone + 'static, KO: 'static, VO: Clone + 'static, V2: Clone + 'static>(a: &KTable<K, V>, b: &KTable<KO, VO>, c: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static, d: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static, e: TableJoined<K, KO>, f: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { a.join_foreign_key_with::<KO, VO, V2>(b, c, d, e, f) }
fn f2633<K: 'static, V: Clone + 'static, KO: 'static, VO: Clone + 'static, V2: DefaultSerde + Clone>(a: &KTable<K, V>, b: &KTable<KO, VO>, c: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static, d: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { a.left_join_foreign_key::<KO, VO, V2>(b, c, d) }
fn f2634<K: 'static, V: Clone + 'static, KO: 'static, VO: Clone + 'static, V2: Clone + 'static>(a: &KTable<K, V>, b: &KTable<KO, VO>, c: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static, d: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static, e: TableJoined<K, KO>, f: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { a.left_join_foreign_key_with::<KO, VO, V2>(b, c, d, e, f) }
fn f2635<K: 'static, V: 'static, K2: DefaultSerde, V2: DefaultSerde>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static) -> KGroupedTable<K2, V2> { a.group_by::<K2, V2>(b) }
fn f2636<K: 'static, V: 'static, K2: 'static, V2: 'static>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static, c: Grouped<K2, V2>) -> KGroupedTable<K2, V2> { a.group_by_with::<K2, V2>(b, c) }
fn f2637<K: 'static, V: Clone + 'static, VO: 'static, V2: DefaultSerde + Clone>(a: &KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { a.join::<VO, V2>(b, c) }
fn f2638<K: 'static, V: Clone + 'static, VO: 'static, V2: Clone + 'static>(a: &KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static, d: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { a.join_with::<VO, V2>(b, c, d) }
fn f2639<K: 'static, V: Clone + 'static, VO: 'static, V2: DefaultSerde + Clone>(a: &KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { a.left_join::<VO, V2>(b, c) }
fn f2640<K: 'static, V: Clone + 'static, VO: 'static, V2: Clone + 'static>(a: &KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static, d: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { a.left_join_with::<VO, V2>(b, c, d) }
fn f2641<K: 'static, V: Clone + 'static, VO: 'static, V2: DefaultSerde + Clone>(a: &KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { a.outer_join::<VO, V2>(b, c) }
fn f2642<K: 'static, V: Clone + 'static, VO: 'static, V2: Clone + 'static>(a: &KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static, d: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { a.outer_join_with::<VO, V2>(b, c, d) }
fn f2643<K: 'static, V: 'static, V2: DefaultSerde + Clone>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { a.map_values::<V2>(b) }
fn f2644<K: 'static, V: 'static, V2: Clone + 'static>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> V2 + Send + Sync + 'static, c: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { a.map_values_with::<V2>(b, c) }
fn f2645<K: 'static, V: 'static, V2: DefaultSerde + Clone>(a: &KTable<K, V>, b: impl Fn(&K, &V) -> Option<V2> + Send + Sync + 'static) -> KTable<K, V2> { a.filter_map_values::<V2>(b) }
fn f2646<K: 'static, V: 'static>(a: &KTable<K, V>, b: Suppressed<K>) -> KTable<K, V> { a.suppress(b) }
fn f2647<K: 'static, V: 'static>(a: &KTable<K, V>) -> KStream<K, Option<V>> { a.to_stream() }
fn f2648<K: 'static, V: Clone + 'static, T, V2>(a: &KTable<K, V>, b: impl Fn() -> T + Send + Sync + 'static) -> KTable<K, V2> where T: ValueTransformer<K, V, V2>, V2: DefaultSerde + Clone { a.transform_values::<T, V2>(b) }
fn f2649<K: 'static, V: Clone + 'static, T, V2>(a: &KTable<K, V>, b: impl Fn() -> T + Send + Sync + 'static, c: Connect, d: impl Into<Materialized<K, V2>>) -> KTable<K, V2> where T: ValueTransformer<K, V, V2>, V2: Clone + 'static { a.transform_values_with::<T, V2>(b, c, d) }
fn f2650<K: 'static, V: 'static>(a: KTable<K, V>, b: &str) -> KTable<K, V> { a.named(b) }
fn f2651<K, V>(a: KTable<K, V>) -> impl Clone { a }
fn f2652<'s, K, V>(a: &'s GlobalKTable<K, V>) -> &'s str { a.store_name() }
fn f2653<K, V>(a: GlobalKTable<K, V>) -> impl Clone { a }
fn f2654<K, V, V2, S_: ValueTransformer<K, V, V2>>(a: &mut S_, b: &mut ValueTransformerContext<'_>) -> Result<(), BoxError> { <S_ as ValueTransformer<K, V, V2>>::init(a, b) }
fn f2655<K, V, V2, S_: ValueTransformer<K, V, V2>>(a: &mut S_, b: &mut ValueTransformerContext<'_>, c: &K, d: Option<&V>) -> Result<Option<V2>, BoxError> { <S_ as ValueTransformer<K, V, V2>>::transform(a, b, c, d) }
fn f2656<K, V, V2, S_: ValueTransformer<K, V, V2>>(a: &mut S_) { <S_ as ValueTransformer<K, V, V2>>::close(a) }
impl<K, V, V2, S_> ValueTransformer<K, V, V2> for Implementor<S_> where Self: 'static { fn transform(self: &mut Self, _: &mut ValueTransformerContext<'_>, _: &K, _: Option<&V>) -> Result<Option<V2>, BoxError> { loop {} } }
fn f2658<S: 'static>(a: &ValueTransformerContext<'_>, b: &str) -> Result<Rc<S>, TopologyError> { a.store::<S>(b) }
fn f2659<K: 'static, V: 'static>(a: &ValueTransformerContext<'_>, b: &str) -> Result<Rc<KeyValueStore<K, V>>, TopologyError> { a.key_value_store::<K, V>(b) }
fn f2660(a: ValueTransformerContext<'_>) -> impl DerefMut + Deref { a }
fn f2661(a: &CheckError) { match a { CheckError::Missing { path } => is::<&PathBuf>(path), CheckError::Changed { path, verdict, report } => is::<(&PathBuf, &LockVerdict, &LockReport)>((path, verdict, report)), CheckError::Unreadable { path, source } => is::<(&PathBuf, &LockError)>((path, source)), CheckError::Io { path, source } => is::<(&PathBuf, &IoError)>((path, source)), CheckError::Topology(a) => is::<&TopologyError>(a), _ => () } }
fn f2662(a: CheckError) -> impl From<TopologyError> + Send + Sync + Error + Debug + Display { a }
fn f2663(a: &Topology, b: impl AsRef<Path>) -> Result<(), CheckError> { check(a, b) }
fn f2664(a: &Topology, b: impl AsRef<Path>) -> Result<(), CheckError> { compare(a, b) }
fn f2665(a: &Topology, b: impl AsRef<Path>) -> Result<(), CheckError> { write(a, b) }
fn f2666(a: DslStep, b: &str) -> DslStep { a.named(b) }
fn f2667(a: DslStep) -> impl Send + Sync { a }
fn f2668<K: 'static, V: 'static>(a: StateStore<K, V>) -> StateStore<K, V> { a.partitioned_by_key() }
fn f2669<K: 'static, V: 'static>(a: StateStore<K, V>, b: impl Fn(&[u8]) -> Option<&[u8]> + Send + Sync + 'static) -> StateStore<K, V> { a.partitioned_by(b) }
fn f2670<K: 'static, V: 'static>(a: StateStore<K, V>, b: bool) -> StateStore<K, V> { a.caching(b) }
fn f2671<K: 'static, V: 'static>(a: StateStore<K, V>) -> StateStore<K, V> { a.without_logging() }
fn f2672<'a, K: 'static, V: 'static>(a: StateStore<K, V>, b: impl IntoIterator<Item = (&'a str, &'a str)>) -> StateStore<K, V> { a.logging(b) }
fn f2673<K: 'static, V: 'static>(a: StateStore<K, V>) -> StateStore<K, V> { a.in_memory() }
fn f2674<K: 'static, V: 'static>(a: StateStore<K, V>) -> StateStore<K, V> { a.on_disk() }
fn f2675() -> Stores { Stores }
fn f2676<K: DefaultSerde, V: DefaultSerde>(a: &str, b: usize) -> StateStore<K, V> { Stores::lru::<K, V>(a, b) }
fn f2677(a: &str, b: impl Fn(StoreBuilder) -> Rc<dyn ManagedStore> + Send + Sync + 'static) -> StateStore<(), ()> { Stores::custom(a, b) }
fn f2678<K: DefaultSerde, V: DefaultSerde>(a: &str, b: Duration) -> StateStore<K, V> { Stores::versioned::<K, V>(a, b) }
fn f2679<K: DefaultSerde, V: DefaultSerde>(a: &str, b: Duration) -> StateStore<K, V> { Stores::ttl::<K, V>(a, b) }
fn f2680<K: DefaultSerde, V: DefaultSerde>(a: &str) -> StateStore<K, V> { Stores::key_value::<K, V>(a) }
fn f2681<K: 'static, V: 'static>(a: &str, b: impl Serde<K>, c: impl Serde<V>) -> StateStore<K, V> { Stores::key_value_with::<K, V>(a, b, c) }
fn f2682<K: DefaultSerde, V: DefaultSerde>(a: &str, b: Duration, c: Duration) -> StateStore<K, V> { Stores::window::<K, V>(a, b, c) }
fn f2683<K: DefaultSerde, V: DefaultSerde>(a: &str, b: Duration) -> StateStore<K, V> { Stores::session::<K, V>(a, b) }
fn f2684(a: Stores) -> impl Send + Sync { a }
fn f2685<K: 'static, V: 'static, KOut: DefaultSerde, VOut: DefaultSerde>(a: &mut LoopBuilder<K, V>, b: &str) -> LoopOutput<KOut, VOut> { a.output::<KOut, VOut>(b) }
fn f2686<K: 'static, V: 'static, KOut: 'static, VOut: 'static>(a: &mut LoopBuilder<K, V>, b: &str, c: Produced<KOut, VOut>) -> LoopOutput<KOut, VOut> { a.output_with::<KOut, VOut>(b, c) }
fn f2687<K: 'static, V: 'static>(a: LoopBuilder<K, V>, b: impl Fn(Record<'_, K, V>, &mut LoopTransaction<'_>) -> Result<(), BoxError> + Send + Sync + 'static) -> Result<TransactionalLoop, TopologyError> { a.process(b) }
fn f2688<K: DefaultSerde, V: DefaultSerde>(a: &[&str]) -> LoopBuilder<K, V> { TransactionalLoop::consume::<K, V>(a) }
fn f2689<K: 'static, V: 'static>(a: &[&str], b: Consumed<K, V>) -> LoopBuilder<K, V> { TransactionalLoop::consume_with::<K, V>(a, b) }
fn f2690<'s>(a: &'s TransactionalLoop) -> &'s Topology { a.topology() }
fn f2691(a: TransactionalLoop) -> impl Clone + Send + Sync { a }
fn f2692<K: Debug, V: Debug>(a: LoopOutput<K, V>) -> impl Debug { a }
fn f2693<K: 'static, V: 'static>(a: &mut LoopTransaction<'_>, b: &LoopOutput<K, V>, c: K, d: V) { a.send::<K, V>(b, c, d) }
fn f2694<K: 'static, V: 'static>(a: &mut LoopTransaction<'_>, b: &LoopOutput<K, V>, c: NewRecord<K, V>) { a.send_record::<K, V>(b, c) }
fn f2695<'s>(a: &'s LoopTransaction<'_>) -> &'s EventId { a.event_id() }
fn f2696(a: &mut LoopTransaction<'_>) { a.request_commit() }
fn f2697(a: &str) -> Calendar { Calendar::days(a) }
fn f2698(a: &str) -> Calendar { Calendar::weeks(a) }
fn f2699(a: &str) -> Calendar { Calendar::months(a) }
fn f2700(a: &str) -> Calendar { Calendar::years(a) }
fn f2701(a: Calendar, b: i64) -> Window { a.window_of(b) }
fn f2702(a: Calendar) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2703(a: Calendar) -> CalendarWindows { CalendarWindows::of(a) }
fn f2704(a: CalendarWindows, b: Duration) -> CalendarWindows { a.grace(b) }
fn f2705(a: CalendarWindows, b: Calendar) -> CalendarWindows { a.close_with(b) }
fn f2706(a: &CalendarWindows) -> i64 { a.grace_ms() }
fn f2707(a: &CalendarWindows, b: i64) -> Window { a.window_of(b) }
fn f2708<S>(a: &CalendarWindows, b: S) -> TimeWindowed<S> { a.key_serde::<S>(b) }
fn f2709(a: CalendarWindows) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2710<K, A>(a: CalendarWindows) -> impl CogroupWindows<K, A> { a }
fn f2711<K: 'static, V: 'static>(a: CalendarWindows) -> impl WindowsOf<K, V> { a }
fn f2712(a: Duration) -> JoinWindows { JoinWindows::of(a) }
fn f2713(a: JoinWindows, b: Duration) -> JoinWindows { a.before(b) }
fn f2714(a: JoinWindows, b: Duration) -> JoinWindows { a.after(b) }
fn f2715(a: JoinWindows, b: Duration) -> JoinWindows { a.later_by_at_least(b) }
fn f2716(a: JoinWindows, b: Duration) -> JoinWindows { a.earlier_by_at_least(b) }
fn f2717(a: JoinWindows, b: Duration) -> JoinWindows { a.grace(b) }
fn f2718(a: &JoinWindows) -> i64 { a.size_ms() }
fn f2719(a: &JoinWindows) -> i64 { a.grace_ms() }
fn f2720(a: JoinWindows) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2721(a: Duration) -> SessionWindows { SessionWindows::of(a) }
fn f2722(a: SessionWindows, b: Duration) -> SessionWindows { a.grace(b) }
fn f2723(a: &SessionWindows) -> i64 { a.gap_ms() }
fn f2724(a: &SessionWindows) -> i64 { a.grace_ms() }
fn f2725(a: SessionWindows) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2726<K, A>(a: SessionWindows) -> impl CogroupWindows<K, A> { a }
fn f2727<K: 'static, V: 'static>(a: SessionWindows) -> impl WindowsOf<K, V> { a }
fn f2728(a: Duration) -> SlidingWindows { SlidingWindows::of(a) }
fn f2729(a: SlidingWindows, b: Duration) -> SlidingWindows { a.grace(b) }
fn f2730(a: &SlidingWindows) -> i64 { a.difference_ms() }
fn f2731(a: &SlidingWindows) -> i64 { a.grace_ms() }
fn f2732(a: SlidingWindows) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2733<K, A>(a: SlidingWindows) -> impl CogroupWindows<K, A> { a }
fn f2734<K: 'static, V: 'static>(a: SlidingWindows) -> impl WindowsOf<K, V> { a }
fn f2735(a: Duration) -> TimeWindows { TimeWindows::of(a) }
fn f2736(a: TimeWindows, b: Duration) -> TimeWindows { a.advance_by(b) }
fn f2737(a: TimeWindows, b: Duration) -> TimeWindows { a.grace(b) }
fn f2738(a: TimeWindows, b: Calendar) -> TimeWindows { a.close_with(b) }
fn f2739(a: &TimeWindows) -> i64 { a.size_ms() }
fn f2740(a: &TimeWindows) -> i64 { a.grace_ms() }
fn f2741(a: &TimeWindows, b: i64) -> impl Iterator<Item = Window> + use<> { a.windows_of(b) }
fn f2742(a: TimeWindows) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2743<K, A>(a: TimeWindows) -> impl CogroupWindows<K, A> { a }
fn f2744<K: 'static, V: 'static>(a: TimeWindows) -> impl WindowsOf<K, V> { a }
fn f2745() -> UnlimitedWindows { UnlimitedWindows::new() }
fn f2746(a: i64) -> UnlimitedWindows { UnlimitedWindows::from_ms(a) }
fn f2747(a: UnlimitedWindows) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2748<K: 'static, V: 'static>(a: UnlimitedWindows) -> impl WindowsOf<K, V> { a }
fn f2749(a: impl IntoIterator<Item = HostInfo>, b: &HttpSecurity) -> Result<StoresClient, ServerError> { StoresClient::new(a, b) }
fn f2750(a: StoresClient, b: &str) -> StoresClient { a.application(b) }
fn f2751(a: StoresClient, b: Duration) -> StoresClient { a.timeout(b) }
fn f2752<'s, K: DefaultSerde, V: DefaultSerde>(a: &'s StoresClient, b: &str) -> RemoteStore<'s, K, V> { a.store::<K, V>(b) }
fn f2753<'s, K: 'static, V: 'static>(a: &'s StoresClient, b: RowSerdes<K, V>) -> RemoteStore<'s, K, V> { a.store_with::<K, V>(b) }
fn f2754(a: &StoresClient) { a.forget_positions() }
fn f2755(a: StoresClient) -> impl Send + Sync + Debug { a }
fn f2756(a: &AskError) { is::<&String>(&a.message); is::<&QueryDecision>(&a.decision); }
fn f2757(a: AskError) -> impl Clone + From<QueryError> + Send + Sync + Error + Debug + Display { a }
fn f2758(a: &ServerError) { match a { ServerError::Listen { address, source } => is::<(&SocketAddr, &IoError)>((address, source)), ServerError::Tls { what, source } => is::<(&String, &BoxError)>((what, source)), ServerError::Recorder => (), ServerError::Thread(a) => is::<&IoError>(a), _ => () } }
fn f2759(a: ServerError) -> impl Send + Sync + Error + Debug + Display { a }
fn f2760<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::started(a) }
fn f2761<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::live(a) }
fn f2762<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::ready(a) }
impl<S_> HealthSource for Implementor<S_> where Self: Send + Sync {  }
async fn f2764(a: &str, b: &HttpSecurity, c: Duration) -> Result<TopologyLock, AskError> { topology_lock(a, b, c).await }
fn f2765(a: PrometheusOptions, b: usize) -> PrometheusOptions { a.max_series(b) }
fn f2766(a: PrometheusOptions, b: Duration) -> PrometheusOptions { a.linger(b) }
fn f2767(a: PrometheusOptions, b: &str, c: &[f64]) -> PrometheusOptions { a.buckets(b, c) }
fn f2768(a: PrometheusOptions) -> impl Clone + Default + Send + Sync + Debug { a }
fn f2769(a: PrometheusOptions) -> PrometheusRecorder { PrometheusRecorder::new(a) }
fn f2770(a: PrometheusRecorder) -> Result<PrometheusRecorder, ServerError> { a.install() }
fn f2771(a: &PrometheusRecorder) -> String { a.render() }
fn f2772(a: PrometheusRecorder) -> impl Clone + Default + Send + Sync + Recorder + Debug { a }
async fn f2773<K: 'static, V: 'static, T>(a: &mut RemoteRows<'_, K, V, T>) -> Result<Option<T>, AskError> { a.next().await }
fn f2774<'c, K: 'static, V: 'static>(a: RemoteStore<'c, K, V>, b: Duration) -> RemoteStore<'c, K, V> { a.stale_by(b) }
async fn f2775<'c, K: 'static, V: 'static>(a: &RemoteStore<'c, K, V>, b: &K) -> Result<QueryAnswer<Option<ValueAndTimestamp<V>>>, AskError> { a.get(b).await }
async fn f2776<'c, K: 'static, V: 'static>(a: &RemoteStore<'c, K, V>, b: &K, c: i64) -> Result<QueryAnswer<Option<ValueAndTimestamp<V>>>, AskError> { a.fetch(b, c).await }
async fn f2777<'c, K: 'static, V: 'static>(a: &RemoteStore<'c, K, V>, b: &K, c: i64) -> Result<QueryAnswer<Option<VersionedValue<V>>>, AskError> { a.get_as_of(b, c).await }
fn f2778<'c, K: 'static, V: 'static>(a: &RemoteStore<'c, K, V>) -> RemoteRows<'c, K, V, (K, ValueAndTimestamp<V>)> { a.all() }
fn f2779<'c, K: 'static, V: 'static>(a: &RemoteStore<'c, K, V>, b: impl RangeBounds<i64>) -> RemoteRows<'c, K, V, (Windowed<K>, ValueAndTimestamp<V>)> { a.fetch_all(b) }
fn f2780<'c, K: 'static, V: 'static>(a: &RemoteStore<'c, K, V>, b: &K, c: impl RangeBounds<i64>) -> Result<RemoteRows<'c, K, V, (Windowed<K>, V)>, AskError> { a.find_sessions(b, c) }
fn f2781(a: HttpSecurity, b: &str) -> HttpSecurity { a.bearer_token(b) }
fn f2782(a: HttpSecurity, b: impl Into<PathBuf>, c: impl Into<PathBuf>) -> HttpSecurity { a.tls(b, c) }
fn f2783(a: HttpSecurity, b: impl Into<PathBuf>) -> HttpSecurity { a.authorities(b) }
fn f2784(a: HttpSecurity) -> impl Clone + Default + Send + Sync + Debug { a }
fn f2785(a: &RunningServer) -> SocketAddr { a.address() }
fn f2786(a: RunningServer) -> impl Send + Sync + Debug { a }
fn f2787() -> StateServer { StateServer::new() }
fn f2788(a: StateServer, b: PrometheusRecorder) -> StateServer { a.metrics(b) }
fn f2789(a: StateServer, b: Arc<LocalStores>) -> StateServer { a.stores(b) }
fn f2790(a: StateServer, b: impl Operations + 'static) -> StateServer { a.operations(b) }
fn f2791(a: StateServer, b: &str, c: StateServer) -> StateServer { a.application(b, c) }
fn f2792(a: StateServer, b: &str, c: impl HealthSource + 'static) -> StateServer { a.health_source(b, c) }
fn f2793(a: StateServer, b: impl Fn() -> bool + Send + Sync + 'static, c: impl Fn() -> bool + Send + Sync + 'static) -> StateServer { a.health(b, c) }
fn f2794(a: StateServer, b: Duration) -> StateServer { a.check_timeout(b) }
fn f2795(a: StateServer, b: Router) -> StateServer { a.merge(b) }
fn f2796(a: StateServer, b: HttpSecurity) -> StateServer { a.security(b) }
fn f2797(a: &StateServer) -> Result<Router, ServerError> { a.router() }
fn f2798(a: StateServer, b: u16) -> Result<RunningServer, ServerError> { a.listen_on_loopback(b) }
fn f2799(a: StateServer, b: SocketAddr) -> Result<RunningServer, ServerError> { a.listen(b) }
fn f2800(a: StateServer) -> impl Clone + Default + Send + Sync + Debug { a }
fn f2801(a: Database) -> BlockingDatabase { BlockingDatabase::new(a) }
fn f2802(a: BlockingDatabase, b: Duration) -> BlockingDatabase { a.timeout(b) }
fn f2803<T, E: From<OutboxError>>(a: &BlockingDatabase, b: impl AsyncFnOnce(&mut Client) -> Result<T, E>) -> Result<T, E> { a.run::<T, E>(b) }
fn f2804(a: BlockingDatabase) -> impl From<Database> + Send + Sync + Debug { a }
fn f2805(a: &str) -> Result<Database, OutboxError> { Database::new(a) }
fn f2806(a: Config) -> Database { Database::of(a) }
fn f2807(a: Database, b: SslConnector) -> Database { a.tls(b) }
async fn f2808(a: &Database) -> Result<Client, OutboxError> { a.connect().await }
async fn f2809(a: &Database) -> Result<(), OutboxError> { a.migrate().await }
fn f2810(a: Database) -> impl Clone + Send + Sync + Debug { a }
fn f2811(a: BlockingDatabase) -> impl From<Database> { a }
fn f2812(a: &OutboxError) { match a { OutboxError::Database { doing, source } => is::<(&&'static str, &TokioPostgresError)>((doing, source)), OutboxError::DatabaseSlow { doing, limit } => is::<(&&'static str, &Duration)>((doing, limit)), OutboxError::Store { doing, source } => is::<(&&'static str, &BoxError)>((doing, source)), OutboxError::Config(a) => is::<&String>(a), OutboxError::Kafka { doing, reason } => is::<(&&'static str, &String)>((doing, reason)), OutboxError::Renamed { known, given } => is::<(&String, &String)>((known, given)), OutboxError::ReceiptsLost { slot, topic, batch, offset } => is::<(&i32, &String, &i64, &i64)>((slot, topic, batch, offset)), OutboxError::DatabaseIsOlder { slot, committed, claimed } => is::<(&i32, &i64, &i64)>((slot, committed, claimed)), _ => () } }
fn f2813(a: &OutboxError) -> bool { a.needs_a_decision() }
fn f2814(a: OutboxError) -> impl Send + Sync + Error + Debug + Display { a }
fn f2815<E>(a: InboxError<E>) -> impl From<OutboxError> { a }
fn f2816(a: CallError) -> impl From<OutboxError> { a }
fn f2817(a: impl Into<String>, b: impl Into<String>) -> OutboxEvent { OutboxEvent::new(a, b) }
fn f2818(a: OutboxEvent, b: impl Into<String>) -> OutboxEvent { a.aggregate(b) }
fn f2819(a: OutboxEvent, b: impl Into<Vec<u8>>) -> OutboxEvent { a.key(b) }
fn f2820(a: OutboxEvent, b: impl Into<Vec<u8>>) -> OutboxEvent { a.value(b) }
fn f2821(a: OutboxEvent, b: impl Into<String>, c: impl Into<Vec<u8>>) -> OutboxEvent { a.header(b, c) }
fn f2822(a: OutboxEvent, b: i32) -> OutboxEvent { a.partition(b) }
fn f2823(a: OutboxEvent, b: i64) -> OutboxEvent { a.timestamp_ms(b) }
async fn f2824(a: &OutboxEvent, b: &impl GenericClient) -> Result<bool, OutboxError> { a.append(b).await }
fn f2825(a: OutboxEvent) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2826(a: Inbox, b: impl Into<BlockingDatabase>) -> BlockingInbox { BlockingInbox::new(a, b) }
fn f2827<T, E>(a: &BlockingInbox, b: &impl Display, c: impl AsyncFnOnce(&TokioPostgresTransaction<'_>) -> Result<T, E>) -> Result<Once<T>, InboxError<E>> { a.process_once::<T, E>(b, c) }
fn f2828<E>(a: &BlockingInbox, b: &impl Display, c: impl AsyncFnOnce(&TokioPostgresTransaction<'_>) -> Result<Vec<u8>, E>) -> Result<Vec<u8>, InboxError<E>> { a.answer_once::<E>(b, c) }
fn f2829(a: BlockingInbox) -> impl Send + Sync + Debug { a }
fn f2830(a: impl Into<String>) -> Inbox { Inbox::new(a) }
async fn f2831<T, E>(a: &Inbox, b: &mut Client, c: &str, d: impl AsyncFnOnce(&TokioPostgresTransaction<'_>) -> Result<T, E>) -> Result<Once<T>, InboxError<E>> { a.process_once::<T, E>(b, c, d).await }
async fn f2832<S: InboxStore + ?Sized, T, E>(a: &Inbox, b: Box<S>, c: &str, d: impl AsyncFnOnce(&mut S) -> Result<T, E>) -> Result<Once<T>, InboxError<E>> { a.process_once_in::<S, T, E>(b, c, d).await }
async fn f2833<E>(a: &Inbox, b: &mut Client, c: &str, d: impl AsyncFnOnce(&TokioPostgresTransaction<'_>) -> Result<Vec<u8>, E>) -> Result<Vec<u8>, InboxError<E>> { a.answer_once::<E>(b, c, d).await }
async fn f2834<S: InboxStore + ?Sized, E>(a: &Inbox, b: Box<S>, c: &str, d: impl AsyncFnOnce(&mut S) -> Result<Vec<u8>, E>) -> Result<Vec<u8>, InboxError<E>> { a.answer_once_in::<S, E>(b, c, d).await }
async fn f2835(a: &Inbox, b: &Client, c: Duration) -> Result<u64, OutboxError> { a.purge(b, c).await }
fn f2836(a: Inbox) -> impl Clone + Send + Sync + Debug { a }
fn f2837<E>(a: &InboxError<E>) { match a { InboxError::Work(a) => is::<&E>(a), InboxError::Database(a) => is::<&OutboxError>(a) } }
fn f2838<E: Debug>(a: InboxError<E>) -> impl Debug { a }
fn f2839<E>(a: InboxError<E>) -> impl Error where InboxError<E>: Debug + Display { a }
fn f2840<E>(a: InboxError<E>) -> impl Display where E: Display { a }
fn f2841<T>(a: &Once<T>) { match a { Once::Now(a) => is::<&T>(a), Once::Before => () } }
fn f2842<T: Clone>(a: Once<T>) -> impl Clone { a }
fn f2843<T: Debug>(a: Once<T>) -> impl Debug { a }
fn f2844<T: PartialEq>(a: Once<T>) -> impl PartialEq { a }
fn f2845<T: Eq>(a: Once<T>) -> impl Eq { a }
fn f2846(a: TokioPostgresTransaction<'_>) -> impl InboxStore { a }
fn f2847<'life0, 'life1, 'life2, 'async_trait, S_: InboxStore>(a: &'life0 mut S_, b: &'life1 str, c: &'life2 str) -> Pin<Box<dyn Future<Output = Result<Seen, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as InboxStore>::note(a, b, c) }
fn f2848<'life0, 'life1, 'life2, 'async_trait, S_: InboxStore>(a: Box<S_>, b: &'life0 str, c: &'life1 str, d: Option<&'life2 [u8]>) -> Pin<Box<dyn Future<Output = Result<(), OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as InboxStore>::finish(a, b, c, d) }
impl<S_> InboxStore for Implementor<S_> where Self: Send { fn note<'life0, 'life1, 'life2, 'async_trait>(self: &'life0 mut Self, _: &'life1 str, _: &'life2 str) -> Pin<Box<dyn Future<Output = Result<Seen, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } fn finish<'life0, 'life1, 'life2, 'async_trait>(self: Box<Self>, _: &'life0 str, _: &'life1 str, _: Option<&'life2 [u8]>) -> Pin<Box<dyn Future<Output = Result<(), OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } }
fn f2850(a: &Seen) { match a { Seen::Never => (), Seen::Before(a) => is::<&Option<Vec<u8>>>(a) } }
fn f2851(a: Seen) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
async fn f2852(a: &Database) -> Result<OutboxOutbox, OutboxError> { OutboxOutbox::open(a).await }
async fn f2853(a: &OutboxOutbox) -> Result<OutboxStatus, OutboxError> { a.status().await }
async fn f2854(a: &OutboxOutbox, b: Option<&str>) -> Result<u64, OutboxError> { a.count_stuck(b).await }
async fn f2855(a: &OutboxOutbox, b: Duration) -> Result<u64, OutboxError> { a.count_sent(b).await }
async fn f2856(a: &OutboxOutbox, b: Option<&str>) -> Result<u64, OutboxError> { a.redrive(b).await }
async fn f2857(a: &OutboxOutbox, b: &str) -> Result<bool, OutboxError> { a.discard(b).await }
async fn f2858(a: &OutboxOutbox, b: Duration) -> Result<u64, OutboxError> { a.purge(b).await }
fn f2859(a: OutboxOutbox) -> impl Send + Sync + Debug { a }
fn f2860(events: BTreeMap<String, i64>, oldest_unsent_s: Option<f64>, stuck: Vec<StuckEvent>, relays: i64) -> OutboxStatus { OutboxStatus { events, oldest_unsent_s, stuck, relays } }
fn f2861(a: OutboxStatus) -> impl Clone + PartialEq + Send + Sync + Debug + Display { a }
fn f2862(event_id: String, topic: String, aggregate: Option<String>, error: String) -> StuckEvent { StuckEvent { event_id, topic, aggregate, error } }
fn f2863(a: StuckEvent) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2864<'life0, 'life1, 'life2, 'async_trait, S_: Provider>(a: &'life0 S_, b: &'life1 str, c: &'life2 S_::Request) -> Pin<Box<dyn Future<Output = Result<S_::Answer, ProviderError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as Provider>::call(a, b, c) }
fn f2865<'life0, 'life1, 'async_trait, S_: Provider>(a: &'life0 S_, b: &'life1 str) -> Pin<Box<dyn Future<Output = Result<Option<S_::Answer>, ProviderError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { <S_ as Provider>::look_up(a, b) }
fn f2866<S_: Provider>(a: &S_) -> bool { <S_ as Provider>::knows_keys(a) }
impl<S_, Request_, Answer_> Provider for Implementor<(S_, Request_, Answer_)> where Self: Send + Sync, Request_: Serialize + Send + Sync, Answer_: Serialize + DeserializeOwned + Send { type Request = Request_; type Answer = Answer_; fn call<'life0, 'life1, 'life2, 'async_trait>(self: &'life0 Self, _: &'life1 str, _: &'life2 Self::Request) -> Pin<Box<dyn Future<Output = Result<Self::Answer, ProviderError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } }
fn f2868(a: &ProviderError) { match a { ProviderError::Refused(a) => is::<&String>(a), ProviderError::NotDone(a) => is::<&String>(a), ProviderError::Unknown(a) => is::<&String>(a) } }
fn f2869(a: ProviderError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f2870(a: BreakerSettings) -> Breaker { Breaker::new(a) }
fn f2871(a: &mut Breaker, b: i64) -> Result<(), i64> { a.ask(b) }
fn f2872(a: &Breaker, b: i64) -> i64 { a.wait_ms(b) }
fn f2873(a: &mut Breaker) { a.succeeded() }
fn f2874(a: &mut Breaker, b: i64) { a.failed(b) }
fn f2875(a: &Breaker) -> BreakerState { a.state() }
fn f2876(a: Breaker) -> impl Clone + Send + Sync + Debug { a }
fn f2877(window: usize, failures: usize, open_ms: i64, longest_open_ms: i64) -> BreakerSettings { BreakerSettings { window, failures, open_ms, longest_open_ms } }
fn f2878(a: BreakerSettings) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2879(a: &BreakerState) { match a { BreakerState::Closed => (), BreakerState::Open => (), BreakerState::HalfOpen => () } }
fn f2880(a: BreakerState) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2881(a: &CallError) { match a { CallError::Refused(a) => is::<&String>(a), CallError::Paused { retry_ms } => is::<&i64>(retry_ms), CallError::Unknown { tries, last } => is::<(&u32, &ProviderError)>((tries, last)), CallError::KeyReused(a) => is::<&String>(a), CallError::BadKey => (), CallError::Json(a) => is::<&SerdeJsonError>(a), CallError::Database(a) => is::<&OutboxError>(a), _ => () } }
fn f2882(a: CallError) -> impl From<SerdeJsonError> + From<OutboxError> + Send + Sync + Error + Debug + Display { a }
fn f2883(concurrency: usize, deadline: Duration, tries: u32, pause: Duration, breaker: BreakerSettings) -> CallSettings { CallSettings { concurrency, deadline, tries, pause, breaker } }
fn f2884(a: CallSettings) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2885<P: Provider>(a: impl Into<String>, b: P, c: CallSettings) -> Calls<P> { <Calls<P>>::new(a, b, c) }
fn f2886<P: Provider>(a: &Calls<P>) -> Receiver<BreakerState> { a.breaker() }
async fn f2887<P: Provider>(a: &Calls<P>) { a.ready().await }
async fn f2888<P: Provider>(a: &Calls<P>, b: &Client, c: &str, d: &P::Request) -> Result<P::Answer, CallError> { a.call(b, c, d).await }
async fn f2889<P: Provider>(a: &Calls<P>, b: &Client, c: Duration) -> Result<usize, CallError> { a.reconcile(b, c).await }
fn f2890<P>(a: Calls<P>) -> impl Debug { a }
fn f2891(seq: i64, aggregate: Option<String>, bytes: u64) -> ChooseCandidate { ChooseCandidate { seq, aggregate, bytes } }
fn f2892(a: ChooseCandidate) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2893(seq: i64, reason: String, is_exact: bool) -> Refusal { Refusal { seq, reason, is_exact } }
fn f2894(a: Refusal) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2895(attempts: i32, first_ms: i64, longest_ms: i64) -> Retry { Retry { attempts, first_ms, longest_ms } }
fn f2896(a: &Retry, b: i32) -> Option<i64> { a.pause_ms(b) }
fn f2897(a: Retry) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f2898(a: Vec<Refusal>, b: usize) -> Vec<Refusal> { blamed(a, b) }
fn f2899(a: &[ChooseCandidate], b: &HashMap<String, i64>, c: u64) -> Vec<i64> { choose(a, b, c) }
fn f2900(a: Database, b: SourceSettings) -> PostgresSource { PostgresSource::new(a, b) }
fn f2901(a: PostgresSource) -> impl Send + Sync + Debug + OutboxSource { a }
fn f2902(seq: i64, event_id: String, topic: String, partition: Option<i32>, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Vec<(String, Option<Vec<u8>>)>, timestamp_ms: i64) -> ClaimedEvent { ClaimedEvent { seq, event_id, topic, partition, key, value, headers, timestamp_ms } }
fn f2903(a: ClaimedEvent) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2904(oldest_unsent_s: f64, stuck: i64) -> Measures { Measures { oldest_unsent_s, stuck } }
fn f2905(a: Measures) -> impl Clone + Copy + Default + PartialEq + Send + Sync + Debug { a }
fn f2906<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::take_slot(a) }
fn f2907<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot, c: Option<Receipt>) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::settle(a, b, c) }
fn f2908<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot, c: usize) -> Pin<Box<dyn Future<Output = Result<(StepsOutcome, Vec<ClaimedEvent>), OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::claim(a, b, c) }
fn f2909<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot, c: Receipt) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::mark_sent(a, b, c) }
fn f2910<'life0, 'life1, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot, c: i64, d: &'life1 [Refusal]) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { <S_ as OutboxSource>::release(a, b, c, d) }
fn f2911<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::keep_house(a, b) }
fn f2912<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::leave(a, b) }
fn f2913<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_) -> Pin<Box<dyn Future<Output = Result<Measures, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::measure(a) }
fn f2914<S_: OutboxSource>(a: &mut S_) { <S_ as OutboxSource>::disconnect(a) }
impl<S_> OutboxSource for Implementor<S_> where Self: Debug + Send { fn take_slot<'life0, 'async_trait>(self: &'life0 mut Self) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn settle<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot, _: Option<Receipt>) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn claim<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot, _: usize) -> Pin<Box<dyn Future<Output = Result<(StepsOutcome, Vec<ClaimedEvent>), OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn mark_sent<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot, _: Receipt) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn release<'life0, 'life1, 'async_trait>(self: &'life0 mut Self, _: Slot, _: i64, _: &'life1 [Refusal]) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { loop {} } fn keep_house<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn leave<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot) -> Pin<Box<dyn Future<Output = Result<StepsOutcome, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn measure<'life0, 'async_trait>(self: &'life0 mut Self) -> Pin<Box<dyn Future<Output = Result<Measures, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn disconnect(self: &mut Self) { loop {} } }
fn f2916(outbox: String, lease_ms: i64, retention_ms: i64, retry: Retry, most_bytes: u64, after_restore: bool) -> SourceSettings { SourceSettings { outbox, lease_ms, retention_ms, retry, most_bytes, after_restore } }
fn f2917(a: SourceSettings) -> impl Clone + Send + Sync + Debug { a }
fn f2918(a: &StepsEffect) { match a { StepsEffect::TakeSlot => (), StepsEffect::OpenProducer(a) => is::<&Slot>(a), StepsEffect::ReadReceipt(a) => is::<&Slot>(a), StepsEffect::Settle(a, b) => is::<(&Slot, &Option<Receipt>)>((a, b)), StepsEffect::Claim(a, b) => is::<(&Slot, &usize)>((a, b)), StepsEffect::Send(a, b) => is::<(&Slot, &i64)>((a, b)), StepsEffect::Commit(a, b) => is::<(&Slot, &i64)>((a, b)), StepsEffect::MarkSent(a, b) => is::<(&Slot, &Receipt)>((a, b)), StepsEffect::Release(a, b, c) => is::<(&Slot, &i64, &Vec<Refusal>)>((a, b, c)), StepsEffect::KeepHouse(a) => is::<&Slot>(a), StepsEffect::Leave(a) => is::<&Slot>(a), StepsEffect::Wait(a) => is::<&u64>(a), StepsEffect::Stopped => () } }
fn f2919(a: StepsEffect) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2920(a: &StepsOutcome) { match a { StepsOutcome::Done => (), StepsOutcome::Slot(a) => is::<&Option<Slot>>(a), StepsOutcome::Receipt(a) => is::<&Option<Receipt>>(a), StepsOutcome::Claimed(a) => is::<&Option<(i64, usize)>>(a), StepsOutcome::Refused(a) => is::<&Vec<Refusal>>(a), StepsOutcome::Committed(a) => is::<&Option<i64>>(a), StepsOutcome::Kept { orphans, more } => is::<(&bool, &bool)>((orphans, more)), StepsOutcome::Lost => (), StepsOutcome::Failed => () } }
fn f2921(a: StepsOutcome) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f2922(batch: i64, offset: i64) -> Receipt { Receipt { batch, offset } }
fn f2923(a: Receipt) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2924(a: usize, b: i64) -> RelayCore { RelayCore::new(a, b) }
fn f2925(a: &mut RelayCore) { a.stop() }
fn f2926(a: &mut RelayCore, b: i64) -> StepsEffect { a.next(b) }
fn f2927(a: &mut RelayCore, b: i64, c: StepsOutcome) { a.on(b, c) }
fn f2928(a: RelayCore) -> impl Send + Sync + Debug { a }
fn f2929(number: i32, epoch: i64, receipt: Option<Receipt>) -> Slot { Slot { number, epoch, receipt } }
fn f2930(a: Slot) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f2931(a: impl Into<String>) -> OffsetSink { OffsetSink::new(a) }
async fn f2932(a: &OffsetSink, b: &Client, c: &str) -> Result<BTreeMap<i32, i64>, OutboxError> { a.positions(b, c).await }
async fn f2933<R, E>(a: &OffsetSink, b: &mut Client, c: (&str, i32), d: &[R], e: impl Fn(&R) -> i64, f: impl AsyncFnOnce(&TokioPostgresTransaction<'_>, &[R]) -> Result<(), E>) -> Result<usize, InboxError<E>> { a.write::<R, E>(b, c, d, e, f).await }
fn f2934(a: OffsetSink) -> impl Clone + Send + Sync + Debug { a }
fn f2935<P>(a: &P) -> OpenTelemetry where P: TracerProvider<Tracer: TraceTracer<Span: Send + Sync + 'static> + Send + Sync + 'static> { OpenTelemetry::new::<P>(a) }
fn f2936(a: OpenTelemetry) -> impl Send + Sync + Debug + Tracer { a }
fn f2937() -> ConnectJson { ConnectJson }
fn f2938(a: ConnectJson) -> impl Clone + Copy + Default + Send + Sync + Debug { a }
fn f2939<T: Serialize + DeserializeOwned + 'static>(a: ConnectJson) -> impl Serde<T> { a }
fn f2940<T, Before, Origin>(op: DebeziumOperation, before: Option<Before>, after: Option<T>, source: Origin, ts_ms: Option<i64>, transaction: Option<Transaction>) -> Envelope<T, Before, Origin> { Envelope { op, before, after, source, ts_ms, transaction } }
fn f2941<'s, T, Before, Origin>(a: &'s Envelope<T, Before, Origin>) -> Option<Option<&'s T>> { a.row() }
fn f2942<T: Clone, Before: Clone, Origin: Clone>(a: Envelope<T, Before, Origin>) -> impl Clone { a }
fn f2943<T: Debug, Before: Debug, Origin: Debug>(a: Envelope<T, Before, Origin>) -> impl Debug { a }
fn f2944<T: PartialEq, Before: PartialEq, Origin: PartialEq>(a: Envelope<T, Before, Origin>) -> impl PartialEq { a }
fn f2945<T: Eq, Before: Eq, Origin: Eq>(a: Envelope<T, Before, Origin>) -> impl Eq { a }
fn f2946<T, Before, Origin>(a: Envelope<T, Before, Origin>) -> impl Serialize where T: Serialize, Before: Serialize, Origin: Serialize { a }
fn f2947<'de, T, Before, Origin>(a: Envelope<T, Before, Origin>) -> impl Deserialize<'de> where T: Deserialize<'de>, Before: Deserialize<'de>, Origin: Deserialize<'de> { a }
fn f2948<T, Before, Origin>(a: Envelope<T, Before, Origin>) -> impl DefaultSerde where Envelope<T, Before, Origin>: Serialize + DeserializeOwned + 'static { a }
fn f2949(a: &DebeziumOperation) { match a { DebeziumOperation::Create => (), DebeziumOperation::Read => (), DebeziumOperation::Update => (), DebeziumOperation::Delete => (), DebeziumOperation::Truncate => (), DebeziumOperation::Message => () } }
fn f2950(a: DebeziumOperation) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f2951<'de>(a: DebeziumOperation) -> impl Deserialize<'de> { a }
fn f2952(connector: String, name: String, ts_ms: i64, db: Option<String>, schema: Option<String>, table: Option<String>) -> Source { Source { connector, name, ts_ms, db, schema, table } }
fn f2953(a: Source) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f2954<'de>(a: Source) -> impl Deserialize<'de> { a }
fn f2955(id: String, total_order: i64, data_collection_order: i64) -> Transaction { Transaction { id, total_order, data_collection_order } }
fn f2956(a: Transaction) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f2957<'de>(a: Transaction) -> impl Deserialize<'de> { a }
fn f2958() -> Unread { Unread {  } }
fn f2959(a: Unread) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f2960<'de>(a: Unread) -> impl Deserialize<'de> { a }
fn f2961<S_: HasVersions>() -> SerdesVersioned<S_> { <S_ as HasVersions>::versions() }
impl<S_> HasVersions for Implementor<S_> where Self: Sized { fn versions() -> SerdesVersioned<Self> { loop {} } }
fn f2963<T: 'static>(a: u8, b: impl Serde<T>) -> SerdesVersioned<T> { <SerdesVersioned<T>>::since(a, b) }
fn f2964<T: 'static>(a: impl Serde<T>) -> SerdesVersioned<T> { <SerdesVersioned<T>>::unmarked(a) }
fn f2965<T: 'static, N: 'static>(a: SerdesVersioned<T>, b: impl Serde<N>, c: impl Fn(T) -> N + Send + Sync + 'static) -> SerdesVersioned<N> { a.then::<N>(b, c) }
fn f2966<T: 'static, N: 'static>(a: SerdesVersioned<T>, b: impl Serde<N>, c: impl Fn(T) -> Result<N, BoxError> + Send + Sync + 'static) -> SerdesVersioned<N> { a.try_then::<N>(b, c) }
fn f2967<T: 'static>(a: SerdesVersioned<T>) -> impl Serde<T> { a }
fn f2968<T: HasVersions>(a: SerdesVersioned<T>) -> impl Default { a }
fn f2969<T>(a: SerdesVersioned<T>) -> impl Clone + Debug { a }
fn f2970(a: Arc<dyn ObjectStore>, b: &str) -> Result<ObjectSnapshots, SnapshotError> { ObjectSnapshots::new(a, b) }
fn f2971(a: impl AsRef<Path>) -> Result<ObjectSnapshots, SnapshotError> { ObjectSnapshots::in_folder(a) }
fn f2972(a: &str, b: impl IntoIterator<Item = (String, String)>) -> Result<ObjectSnapshots, SnapshotError> { ObjectSnapshots::from_url(a, b) }
fn f2973(a: ObjectSnapshots, b: usize) -> ObjectSnapshots { a.retain(b) }
fn f2974(a: ObjectSnapshots, b: Duration) -> ObjectSnapshots { a.attempt(b) }
fn f2975(a: ObjectSnapshots) -> impl Send + Sync + Debug + SnapshotStore { a }
fn f2976(a: &SnapshotError) { match a { SnapshotError::Address(a) => is::<&String>(a), SnapshotError::Store(a) => is::<&String>(a), SnapshotError::File { action, path, source } => is::<(&&'static str, &PathBuf, &IoError)>((action, path, source)), SnapshotError::Damaged { object, what } => is::<(&String, &String)>((object, what)), SnapshotError::TooLong { limit_s } => is::<&u64>(limit_s), SnapshotError::Threads(a) => is::<&IoError>(a), SnapshotError::Stopped => (), _ => () } }
fn f2977(a: SnapshotError) -> impl Send + Sync + Error + Debug + Display { a }
fn f2978(a: &TestkitError) { match a { TestkitError::JavaMissing { searched, needed } => is::<(&String, &u32)>((searched, needed)), TestkitError::JavaTooOld { path, found, needed } => is::<(&PathBuf, &u32, &u32)>((path, found, needed)), TestkitError::MavenMissing { version, cache } => is::<(&String, &PathBuf)>((version, cache)), TestkitError::Fetch { version, output } => is::<(&String, &String)>((version, output)), TestkitError::Home { path, reason } => is::<(&PathBuf, &String)>((path, reason)), TestkitError::Io { what, path, source } => is::<(&&'static str, &PathBuf, &IoError)>((what, path, source)), TestkitError::BrokerStart { reason, log, tail } => is::<(&String, &PathBuf, &String)>((reason, log, tail)), TestkitError::ExternalBroker { action, bootstrap } => is::<(&&'static str, &String)>((action, bootstrap)), TestkitError::Timeout { waiting_for, waited, seen } => is::<(&String, &Duration, &String)>((waiting_for, waited, seen)), TestkitError::Child { program, reason, tail } => is::<(&PathBuf, &String, &String)>((program, reason, tail)), TestkitError::Usage(a) => is::<&String>(a), _ => () } }
fn f2979(a: &TestkitError) -> bool { a.is_missing_tool() }
fn f2980(a: TestkitError) -> impl Send + Sync + Error + Debug + Display { a }
fn f2981(a: u64) -> Seeded { Seeded::new(a) }
fn f2982() -> TestkitResult<Seeded> { Seeded::from_env() }
fn f2983(a: &Seeded) -> u64 { a.seed() }
fn f2984(a: &mut Seeded) -> u64 { a.next_u64() }
fn f2985(a: &mut Seeded, b: u64) -> u64 { a.below(b) }
fn f2986(a: &mut Seeded, b: &RangeInclusive<Duration>) -> Duration { a.duration(b) }
fn f2987(a: Seeded) -> impl Clone + Send + Sync + Debug { a }
fn f2988() { is::<&[&u64]>(&[&OVERLAY_COPIES]) }
fn f2989() { is::<&[&usize]>(&[&SUFFIX, &BUCKET, &WINDOW_KEY_SUFFIX, &CommitMetadata::MAX_CHARACTERS, &MAX_BATCH_BYTES]) }
fn f2990() { is::<&[&u32]>(&[&MAX_SEQUENCE, &STATE_FORMAT]) }
fn f2991() { is::<&[&i64]>(&[&NEVER_MS]) }
fn f2992() { is::<&[&[&str; 22]]>(&[&PROPERTY_NAMES]) }
fn f2993() { is::<&[&&str]>(&[&SUPPRESS_VERSION_HEADER, &REDRIVEN_HEADER, &PROTOCOL, &STREAMS_FEATURE, &PROTOCOL_TYPE, &DUE_HEADER, &EVENT_ID_HEADER, &DIES_AT_HEADER, &TRACEPARENT, &TRACESTATE, &UPDATE, &SEED_VARIABLE]) }
fn f2994() { is::<&[&[u8; 1]]>(&[&SUPPRESS_VERSION_VALUE]) }
fn f2995() { is::<&[&&[Key]]>(&[&TABLE]) }
fn f2996() { is::<&[&i16]>(&[&HEARTBEAT_VERSION, &SYNC_VERSION, &HIGHEST_VERSION, &VERSION, &DESCRIBE_HIGHEST_VERSION, &DESCRIBE_CLASSIC_VERSION, &DESCRIBE_CONSUMER_VERSION, &FETCH_VERSION, &HEARTBEAT_HIGHEST_VERSION, &METADATA_VERSION, &CLASSIC_VERSION, &OFFSET_COMMIT_VERSION, &OFFSET_FETCH_VERSION, &AUTHENTICATE_VERSION, &HANDSHAKE_VERSION, &MARKERS_VERSION, &PROBE_VERSION, &TRANSACTIONS_VERSION]) }
fn f2997() { is::<&[&(i16, i16)]>(&[&JOIN_VERSIONS, &LEAVE_VERSIONS, &VERSIONS]) }
fn f2998() { is::<&[&i32]>(&[&JOIN_EPOCH, &LEAVE_EPOCH, &STATIC_LEAVE_EPOCH, &NOT_ASKED, &ANY_PARTITION, &MAX_RELAYS]) }
fn f2999() { is::<&[&[Group; 8]]>(&[&Group::ALL]) }
fn f3000() { is::<&[&[StoreOp; 7]]>(&[&StoreOp::ALL]) }
fn f3001() { is::<&[&Metric]>(&[&ACTIVE_BUFFER_COUNT, &ACTIVE_PROCESS_RATIO, &ACTIVE_RESTORING_TASKS, &ALIVE_STREAM_THREADS, &ALL_LATENCY, &ALL_TOTAL, &BACKGROUND_ERRORS, &BLOCKED_TIME_TOTAL, &BLOCK_CACHE_CAPACITY, &BLOCK_CACHE_DATA_HIT_RATIO, &BLOCK_CACHE_FILTER_HIT_RATIO, &BLOCK_CACHE_INDEX_HIT_RATIO, &BLOCK_CACHE_PINNED_USAGE, &BLOCK_CACHE_USAGE, &BUFFERPOOL_WAIT_TIME_TOTAL, &BUFFER_USED_BYTES, &BYTES_CONSUMED_TOTAL, &BYTES_PRODUCED_TOTAL, &BYTES_READ_COMPACTION_TOTAL, &BYTES_READ_TOTAL, &BYTES_WRITTEN_COMPACTION_TOTAL, &BYTES_WRITTEN_TOTAL, &CACHE_SIZE_BYTES_TOTAL, &CALLS_TOTAL, &CHANGELOG_RECORDS_TOTAL, &CLIENT_STATE, &COMMIT_LATENCY, &COMMIT_RATIO, &COMMIT_TOTAL, &COMPACTION_PENDING, &COMPACTION_TIME_AVG, &COMPACTION_TIME_MAX, &CONNECTION_ATTEMPTS_TOTAL, &CUR_SIZE_ACTIVE_MEM_TABLE, &CUR_SIZE_ALL_MEM_TABLES, &DEAD_LETTERS_TOTAL, &DROPPED_RECORDS_TOTAL, &ENFORCED_PROCESSING_TOTAL, &ESTIMATE_NUM_KEYS, &ESTIMATE_PENDING_COMPACTION_BYTES, &ESTIMATE_TABLE_READERS_MEM, &FAILED_CALLS_TOTAL, &FAILED_REBALANCE_TOTAL, &FAILED_STREAM_THREADS, &FETCH_LATENCY, &FETCH_TOTAL, &FINAL_EMIT_LATENCY, &FINAL_EMIT_TOTAL, &FLUSH_LATENCY, &FLUSH_TOTAL, &GET_LATENCY, &GET_TOTAL, &HANGING_TRANSACTIONS, &HIT_RATIO, &INCOMING_BYTE_TOTAL, &ITERATOR_DURATION, &LAST_POLL_SECONDS_AGO, &LAST_REBALANCE_SECONDS_AGO, &LAST_STABLE_OFFSET_LAG, &LIVE_SST_FILES_SIZE, &LOOKUP_HITS_TOTAL, &MEMORY_BYTES, &MEMORY_LIMIT_BYTES, &MEMTABLE_BYTES_FLUSHED_TOTAL, &MEMTABLE_FLUSH_TIME_AVG, &MEMTABLE_FLUSH_TIME_MAX, &MEMTABLE_HIT_RATIO, &MEM_TABLE_FLUSH_PENDING, &NETWORK_ERRORS_TOTAL, &NODE_PROCESS_TOTAL, &NUMBER_FILE_ERRORS_TOTAL, &NUM_DELETES_ACTIVE_MEM_TABLE, &NUM_DELETES_IMM_MEM_TABLES, &NUM_ENTRIES_ACTIVE_MEM_TABLE, &NUM_ENTRIES_IMM_MEM_TABLES, &NUM_IMMUTABLE_MEM_TABLE, &NUM_KEYS, &NUM_LIVE_VERSIONS, &NUM_OPEN_ITERATORS, &NUM_RUNNING_COMPACTIONS, &NUM_RUNNING_FLUSHES, &OUTDATED_RECORDS_TOTAL, &OUTGOING_BYTE_TOTAL, &PAUSED_CALLS_TOTAL, &POLL_LATENCY, &POLL_RATIO, &POLL_RECORDS, &POLL_TOTAL, &PREFIX_SCAN_LATENCY, &PREFIX_SCAN_TOTAL, &PROCESS_LATENCY, &PROCESS_RATIO, &PROCESS_RECORDS, &PROCESS_TOTAL, &PRODUCER_REPLACED_TOTAL, &PUNCTUATE_LATENCY, &PUNCTUATE_RATIO, &PUNCTUATE_TOTAL, &PUT_LATENCY, &PUT_TOTAL, &RANGE_LATENCY, &RANGE_TOTAL, &REBALANCE_TOTAL, &RECORDS_CONSUMED_TOTAL, &RECORDS_LAG, &RECORDS_LAG_MAX, &RECORDS_PRODUCED_TOTAL, &RECORD_E2E_LATENCY, &RECORD_ERRORS_TOTAL, &RECORD_LATENESS, &REFUSED_RECORDS_TOTAL, &REQUEST_LATENCY, &REQUEST_RETRIES_TOTAL, &REQUEST_TIMEOUTS_TOTAL, &REQUEST_TOTAL, &RESTORE_RECORDS_TOTAL, &RESTORE_REMAINING_RECORDS_TOTAL, &RESTORE_REMAINING_SECONDS, &RESTORE_TOTAL, &RETRIED_RECORDS_TOTAL, &SIZE_ALL_MEM_TABLES, &SNAPSHOT_AGE_SECONDS, &SNAPSHOT_BYTES_TOTAL, &SNAPSHOT_FAILURES_TOTAL, &STANDBYS_PROMOTED_TOTAL, &STANDBY_LAG, &STANDBY_UPDATING_TASKS, &STARTUP_LATENCY, &STATES_OPENED_TOTAL, &STATE_SET_ASIDE_TOTAL, &STORE_RESTORE_LATENCY, &STREAM_TIME_LAG_TOTAL, &SUPPRESSION_BUFFER_COUNT, &SUPPRESSION_BUFFER_SIZE, &SUPPRESSION_EMIT_TOTAL, &TASK_CLOSED_TOTAL, &TASK_CREATED_TOTAL, &TASK_PROCESS_LATENCY, &TASK_PROCESS_TOTAL, &TASK_PUNCTUATE_LATENCY, &TASK_PUNCTUATE_TOTAL, &THREAD_START_TIME, &THREAD_STATE, &THROTTLE_TIME_MAX, &TOPIC_RECORDS_PRODUCED_TOTAL, &TOTAL_SST_FILES_SIZE, &TRANSACTION_ABORT_TOTAL, &TRANSACTION_BYTES, &TRANSACTION_LATENCY, &TRANSACTION_OPEN_AGE, &TRANSACTION_PARTITIONS, &TRANSACTION_RECORDS, &TRANSACTION_STEP_LATENCY, &TRANSACTION_TIMEOUT_TOTAL, &UNCOMMITTED_BYTES, &UNDER_MIN_ISR_PARTITIONS, &UNDER_REPLICATED_PARTITIONS, &UNPARTITIONED_RECORDS_TOTAL, &UPDATE_TOTAL, &WAITING_THREADS, &WRITE_STALL_DURATION_TOTAL]) }
fn f3002() { is::<&[&&[Metric]]>(&[&METRICS]) }
fn f3003() { is::<&[&[ErrorStage; 3]]>(&[&ErrorStage::ALL]) }
fn f3004() { is::<&[&[DropReason; 11]]>(&[&DropReason::ALL]) }
fn f3005() { is::<&[&[&str; 6]]>(&[&DEAD_LETTER_HEADERS]) }
fn f3006() { is::<&[&TaskId]>(&[&TaskId::GLOBAL]) }
fn f3007() { is::<&[&[AbortReason; 5]]>(&[&AbortReason::ALL]) }
fn f3008() { is::<&[&Optimization]>(&[&Optimization::ALL]) }
fn f3009() { is::<&[&Duration]>(&[&DAY, &HOUR, &MILLISECOND, &MINUTE, &SECOND]) }
fn f3010() { is::<&[&&[(&str, &str)]]>(&[&MIGRATIONS]) }
