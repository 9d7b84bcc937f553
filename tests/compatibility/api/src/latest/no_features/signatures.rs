// @generated from the rustdoc JSON of commit bd0ac24a (docs/compatibility.md). Do not edit.
use crate::is;
use axum::{Router};
use axum::response::{IntoResponse};
use bigdecimal::{BigDecimal};
use clap::{Args, CommandFactory, FromArgMatches, Parser};
use jiff::tz::{TimeZone};
use metrics::{Recorder};
use object_store::{ObjectStore};
use openssl::ssl::{SslConnector};
use opentelemetry::trace::{Tracer as Tracer_, TracerProvider};
use serde::de::{Deserialize, DeserializeOwned, Deserializer};
use serde::ser::{Serialize};
use serde_json::{Error as Error_, Value};
use std::any::{Any};
use std::borrow::{Cow};
use std::cell::{Cell, RefCell};
use std::clone::{Clone};
use std::cmp::{Eq, Ord, PartialEq, PartialOrd};
use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::convert::{AsRef, From, Into, TryFrom};
use std::default::{Default};
use std::error::{Error as Error__};
use std::ffi::{OsString};
use std::fmt::{Debug, Display};
use std::future::{Future};
use std::hash::{Hash};
use std::io::{Error as Error___};
use std::iter::{ExactSizeIterator, Flatten, FromIterator, FusedIterator, IntoIterator, Iterator, Sum};
use std::marker::{Copy, Send, Sync};
use std::net::{SocketAddr};
use std::ops::{Add, AddAssign, AsyncFnOnce, Bound, Deref, DerefMut, Fn, FnMut, FnOnce, Mul, Neg, Range, RangeBounds,
    RangeInclusive, Sub, SubAssign};
use std::option::{Option};
use std::path::{Path, PathBuf};
use std::pin::{Pin};
use std::process::{ExitCode};
use std::rc::{Rc};
use std::result::{Result};
use std::slice::{Iter};
use std::str::{FromStr};
use std::string::{String};
use std::sync::{Arc};
use std::task::{Waker};
use std::time::{Duration, SystemTime};
use std::vec::{IntoIter as IntoIter_, Vec};
use streams_app::{App, AppArgs, AppError, Event, EventsRun, Exit, Extension, IntoTopology, ProgressBar, exit_code,
    init_logging, parse};
use streams_billing::{Billing};
use streams_core::{BoxError, Change, DefaultSerde, Error as Error____, EventId, EventIdText, FailurePlace, Header,
    Headers, ProcessResult, Record, Serde as Serde__, SerdeError, SharedSerde, TaskId, TopicPartition, Window, Windowed
    as Windowed_};
use streams_core::calls::{Answers, AsyncCalls, Attempt, Call, CallRunner, CallTimedOut, Lookups, PauseInput};
use streams_core::codec::{BufferedValue, ChangeBytes, CodecError, CommitMetadata, Cursor, Instruction, JoinSide,
    ListEncoding, Pending, Processed, RecordContext, SOURCE_TIME_HEADER, SUPPRESS_VERSION_HEADER,
    SUPPRESS_VERSION_VALUE, SourceTime, Subscription, SubscriptionResponse, TaskProgress, TimestampedSideKey, Written,
    combined_key, combined_key_prefix, decode_change, decode_headers, decode_headers_session, decode_headers_value,
    decode_list, decode_side_value, decode_timestamped, encode_change, encode_headers, encode_headers_session,
    encode_headers_value, encode_list, encode_side_value, encode_timestamped, split_combined_key};
use streams_core::codec::drain_request::{Request as Request__};
use streams_core::codec::end_offset::{decode as decode_, encode as encode_};
use streams_core::codec::offset_copy::{CopyReader, CopyWriter, SavedOffset, SavedOffsets, short_id, topic_name};
use streams_core::codec::pack::{Address, HEADER, MAX_RECORDS, PackWriter, is_pack, unpack_into};
use streams_core::codec::record_size::{at_most, batch_bytes, batch_bytes_of};
use streams_core::codec::reports::{DEDUPLICATES_FROM, LATE_BEFORE, drop_keys, is_drop_key, problem_keys};
use streams_core::codec::row_pack::{EXPIRY_HEADER, HEADER as HEADER_, PackedRow, RowPack, as_records, is_pack as
    is_pack_, rows as rows_};
use streams_core::config::{ClientIds, ConfigError, ConfigProblem, ConfigWarning, GroupProtocol, OAuthBearerToken,
    OAuthBearerTokenCallback, OffsetReset, OnError, ProcessingGuarantee, ProcessingOrder, Properties, StreamsConfig,
    env_properties, render_documentation};
use streams_core::config::table::{Class, Key as Key__, TABLE, Type, find as find_};
use streams_core::dead_letters::{FailedRecord, LetterFilter, ORIGINAL_TIMESTAMP_HEADER, REDRIVEN_HEADER,
    RedriveDecision, RedrivePlanner, Redriven, TRUNCATED_HEADER};
use streams_core::dead_letters::deduplication::{BYPASS_HEADER, DEDUPLICATED_HEADER, listed};
use streams_core::error::{destination};
use streams_core::external::{Outage, Probe, SinkCluster, SinkMark, add_sink_marks, attach, cluster, committed_sink_mark,
    detach, forget_outage, load_sink_marks, report_fatal, report_outage, set_sink_mark, sink_mark, take_fatal,
    take_outage, task_starts};
use streams_core::fetch::{FetchError, FetchErrorKind, Fetched, FetchedRecord, HeaderIter, MAX_BATCH_BYTES,
    PartitionBatch, PartitionId};
use streams_core::inspect::{ApplicationSummary, Audit, AuditReport, BlockingProducer, CardOutput, CardStore, Effect,
    Explainer, GroupReport, IdCount, IdField, InputRecord, LagReport, Ledger, LogEnds, MemberReport, MovedOffset,
    OwnTopics, PartitionLag, Permission, RecordState, RedriveCheck, RedriveRisk, ResetPlan, Resource, TransactionReport,
    committed_drops, in_task_order};
use streams_core::inspect::doctor::{BrokerFacts, Facts, Finding, InputNeeds, ReaderFacts, Role, Sample, Severity,
    TopicFacts};
use streams_core::java_hash::{JavaHash, JavaHashSet};
use streams_core::membership::{CopartitionGroup, GivenTasks, GroupTopology, LostReason, MemberEpoch, MembershipCommand,
    MembershipError, MembershipEvent, ORDER_MARK, Status, StatusCode, Subtopology, TaskGate, TopicInfo, grant_text,
    overtaken_by_loss};
use streams_core::membership::classic::{Candidate, ClassicConfig, ClassicMember, ClassicStep, Coordination, PROTOCOL,
    Share, SubtopologyLayout, TaskLayout, TaskPlan, TopicsReport, assign, claims_count, fingerprint};
use streams_core::membership::codec::{Request as Request___, decode_response, encode_request};
use streams_core::membership::codec::api_versions::{ApiVersion, ApiVersionsRequest, ApiVersionsResponse, Feature,
    STREAMS_FEATURE};
use streams_core::membership::codec::classic::{ClassicHeartbeatRequest, CodeResponse, HEARTBEAT_VERSION, JOIN_VERSIONS,
    JoinGroupRequest, JoinGroupResponse, JoinedMember, LEAVE_VERSIONS, LeaveGroupRequest, MemberAssignment,
    PROTOCOL_TYPE, SYNC_VERSION, SYNC_VERSIONS, SyncGroupRequest, SyncGroupResponse};
use streams_core::membership::codec::consumer_heartbeat::{ConsumerHeartbeatRequest, ConsumerHeartbeatResponse,
    HIGHEST_VERSION, IdPartitions, TopicId};
use streams_core::membership::codec::consumer_protocol::{AssignedData, Assignment, MemberData, Subscription as
    Subscription_};
use streams_core::membership::codec::coordinator::{Coordinator, FindCoordinatorRequest,
    FindTransactionCoordinatorRequest, VERSIONS};
use streams_core::membership::codec::delete_groups::{DeleteGroupsRequest, DeletedGroup, VERSION};
use streams_core::membership::codec::describe::{DescribeRequest, DescribedGroup, DescribedMember, DescribedSubtopology,
    DescribedTopology, HIGHEST_VERSION as HIGHEST_VERSION_};
use streams_core::membership::codec::describe_classic::{ClassicGroup, ClassicMember as ClassicMember_,
    DescribeClassicRequest, VERSION as VERSION_};
use streams_core::membership::codec::describe_consumer::{ConsumerGroupState, ConsumerMember, DescribeConsumerRequest,
    VERSION as VERSION__};
use streams_core::membership::codec::fetch::{BatchHead, BatchKind, FetchRequest, FetchedLog, VERSION as VERSION___,
    VERSIONS as VERSIONS_, batch_heads};
use streams_core::membership::codec::heartbeat::{HIGHEST_VERSION as HIGHEST_VERSION__, HeartbeatRequest,
    HeartbeatResponse, JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH};
use streams_core::membership::codec::list_offsets::{LogEnd, LogEndsRequest, VERSIONS as VERSIONS__};
use streams_core::membership::codec::metadata::{Broker, Metadata, MetadataRequest, NOT_ASKED, Named, PartitionMetadata,
    TopicMetadata, VERSION as VERSION____, VERSIONS as VERSIONS___};
use streams_core::membership::codec::offset_commit::{CLASSIC_VERSION, CommitPartition, CommitTopic, CommittedPartition,
    CommittedTopic, OffsetCommitRequest, VERSION as VERSION_____};
use streams_core::membership::codec::offset_fetch::{FetchTopic, FetchedGroup, FetchedPartition, FetchedTopic,
    OffsetFetchRequest, VERSION as VERSION______, VERSIONS as VERSIONS____};
use streams_core::membership::codec::sasl::{AUTHENTICATE_VERSION, AUTHENTICATE_VERSIONS, HANDSHAKE_VERSION,
    SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse};
use streams_core::membership::codec::scram::{ServerFirst, server_signature};
use streams_core::membership::codec::structs::{Endpoint, EndpointPartitions, KeyValue, TaskIds, TaskLists, TaskOffset,
    TopicOf, TopicPartitions, WireCopartitionGroup, WireStatus, WireSubtopology, WireTopicInfo, WireTopology};
use streams_core::membership::codec::transactions::{ActiveProducer, DescribeProducersRequest,
    DescribeTransactionsRequest, DescribedTransaction, ListTransactionsRequest, ListTransactionsResponse,
    ListedTransaction, MARKERS_VERSION, MarkerResult, PROBE_VERSION, PROBE_VERSIONS, PartitionProducers, VERSION as
    VERSION_______, WriteProbeRequest, WriteTxnMarkersRequest};
use streams_core::membership::codec::wire::{Reader, Wire, WireError, Writer};
use streams_core::membership::consumer::{ConsumerGroup};
use streams_core::membership::member::{Answer as Answer__, Member, MemberConfig, Step};
use streams_core::membership::topology_diff::{differences as differences_};
use streams_core::membership::topology_wire::{TopologyError};
use streams_core::metrics::{ACTIVE_BUFFER_COUNT, ACTIVE_PROCESS_RATIO, ACTIVE_RESTORING_TASKS, ALIVE_STREAM_THREADS,
    ALL_LATENCY, ALL_TOTAL, BACKGROUND_ERRORS, BLOCKED_TIME_TOTAL, BLOCK_CACHE_CAPACITY, BLOCK_CACHE_DATA_HIT_RATIO,
    BLOCK_CACHE_FILTER_HIT_RATIO, BLOCK_CACHE_INDEX_HIT_RATIO, BLOCK_CACHE_MISSES_TOTAL, BLOCK_CACHE_MISS_BYTES_TOTAL,
    BLOCK_CACHE_PINNED_USAGE, BLOCK_CACHE_USAGE, BUFFERPOOL_WAIT_TIME_TOTAL, BUFFER_USED_BYTES, BYTES_CONSUMED_TOTAL,
    BYTES_PRODUCED_TOTAL, BYTES_READ_COMPACTION_TOTAL, BYTES_READ_TOTAL, BYTES_WRITTEN_COMPACTION_TOTAL,
    BYTES_WRITTEN_TOTAL, CACHE_SIZE_BYTES_TOTAL, CALLS_TOTAL, CHANGELOG_RECORDS_TOTAL, CLIENT_STATE, COMMIT_LATENCY,
    COMMIT_RATIO, COMMIT_TOTAL, COMPACTION_PENDING, COMPACTION_TIME_AVG, COMPACTION_TIME_MAX, CONNECTION_ATTEMPTS_TOTAL,
    CUR_SIZE_ACTIVE_MEM_TABLE, CUR_SIZE_ALL_MEM_TABLES, DEAD_LETTERS_TOTAL, DROPPED_RECORDS_TOTAL, DroppedRecords,
    ENFORCED_PROCESSING_TOTAL, ESTIMATE_NUM_KEYS, ESTIMATE_PENDING_COMPACTION_BYTES, ESTIMATE_TABLE_READERS_MEM,
    FAILED_CALLS_TOTAL, FAILED_REBALANCE_TOTAL, FAILED_STREAM_THREADS, FETCH_LATENCY, FETCH_TOTAL, FINAL_EMIT_LATENCY,
    FINAL_EMIT_TOTAL, FLUSH_LATENCY, FLUSH_TOTAL, GET_LATENCY, GET_TOTAL, Group, HANGING_TRANSACTIONS, HIT_RATIO,
    INCOMING_BYTE_TOTAL, ITERATOR_DURATION, InputActivity, JOIN_MISSES_TOTAL, Kind, LAST_BROKER_RESPONSE_SECONDS_AGO,
    LAST_POLL_SECONDS_AGO, LAST_REBALANCE_SECONDS_AGO, LAST_STABLE_OFFSET_LAG, LIVE_SST_FILES_SIZE, LOOKUP_HITS_TOTAL,
    MEMORY_BYTES, MEMORY_LIMIT_BYTES, MEMTABLE_BYTES_FLUSHED_TOTAL, MEMTABLE_FLUSH_TIME_AVG, MEMTABLE_FLUSH_TIME_MAX,
    MEMTABLE_HIT_RATIO, MEM_TABLE_FLUSH_PENDING, METRICS, Metric, NETWORK_ERRORS_TOTAL, NODE_PROCESS_TOTAL,
    NUMBER_FILE_ERRORS_TOTAL, NUM_DELETES_ACTIVE_MEM_TABLE, NUM_DELETES_IMM_MEM_TABLES, NUM_ENTRIES_ACTIVE_MEM_TABLE,
    NUM_ENTRIES_IMM_MEM_TABLES, NUM_IMMUTABLE_MEM_TABLE, NUM_KEYS, NUM_LIVE_VERSIONS, NUM_OPEN_ITERATORS,
    NUM_RUNNING_COMPACTIONS, NUM_RUNNING_FLUSHES, NodeActivity, OUTDATED_RECORDS_TOTAL, OUTGOING_BYTE_TOTAL,
    OUT_OF_ORDER_RECORDS_TOTAL, Origin as Origin_, PAUSED_CALLS_TOTAL, POLL_LATENCY, POLL_RATIO, POLL_RECORDS,
    POLL_TOTAL, PREFIX_SCAN_LATENCY, PREFIX_SCAN_TOTAL, PROBLEMS, PROCESS_LATENCY, PROCESS_RATIO, PROCESS_RECORDS,
    PROCESS_TOTAL, PRODUCER_REPLACED_TOTAL, PUNCTUATE_LATENCY, PUNCTUATE_RATIO, PUNCTUATE_TOTAL, PUT_LATENCY, PUT_TOTAL,
    Problem, ProblemCount, RANGE_LATENCY, RANGE_TOTAL, REBALANCE_TOTAL, RECORDS_CONSUMED_TOTAL, RECORDS_LAG,
    RECORDS_LAG_MAX, RECORDS_PRODUCED_TOTAL, RECORD_E2E_LATENCY, RECORD_ERRORS_TOTAL, RECORD_LATENESS,
    REFUSED_RECORDS_TOTAL, REORDER_BUFFER_BYTES, REORDER_REWINDS_TOTAL, REQUEST_LATENCY, REQUEST_RETRIES_TOTAL,
    REQUEST_TIMEOUTS_TOTAL, REQUEST_TOTAL, RESTORE_RECORDS_TOTAL, RESTORE_REMAINING_RECORDS_TOTAL,
    RESTORE_REMAINING_SECONDS, RESTORE_TOTAL, RETRIED_RECORDS_TOTAL, RecordFailure, RecordingLevel,
    SAVEPOINT_AGE_SECONDS, SIZE_ALL_MEM_TABLES, SKIPPED_OFFSETS_TOTAL, SNAPSHOT_AGE_SECONDS, SNAPSHOT_BYTES_TOTAL,
    SNAPSHOT_FAILURES_TOTAL, STALLED_WARM_UP_TASKS, STANDBYS_PROMOTED_TOTAL, STANDBY_LAG, STANDBY_UPDATING_TASKS,
    STARTUP_LATENCY, STATES_OPENED_TOTAL, STATE_SET_ASIDE_TOTAL, STORAGE_READS_TOTAL, STORE_RESTORE_LATENCY,
    STREAM_TIME_LAG_TOTAL, SUPPRESSION_BUFFER_COUNT, SUPPRESSION_BUFFER_SIZE, SUPPRESSION_EMIT_TOTAL, Samples,
    StoreSize, TASK_CLOSED_TOTAL, TASK_CREATED_TOTAL, TASK_PROCESS_LATENCY, TASK_PROCESS_TOTAL, TASK_PUNCTUATE_LATENCY,
    TASK_PUNCTUATE_TOTAL, THREAD_START_TIME, THREAD_STATE, THROTTLE_TIME_MAX, TOPIC_RECORDS_PRODUCED_TOTAL, TORN_COMMIT,
    TOTAL_SST_FILES_SIZE, TRANSACTION_ABORT_TOTAL, TRANSACTION_BYTES, TRANSACTION_LATENCY, TRANSACTION_OPEN_AGE,
    TRANSACTION_PARTITIONS, TRANSACTION_RECORDS, TRANSACTION_STEP_LATENCY, TRANSACTION_TIMEOUT_TOTAL, TaskActivity,
    UNCHECKED_COMMIT_AGE, UNCHECKED_TOPICS, UNCOMMITTED_BYTES, UNDER_MIN_ISR_PARTITIONS, UNDER_REPLICATED_PARTITIONS,
    UNPARTITIONED_RECORDS_TOTAL, UPDATE_TOTAL, Unit, WAITING_THREADS, WARM_UP_LEFT, WARM_UP_REMAINING, WARM_UP_RESTORED,
    WARM_UP_TASKS, WATERMARK_AWAITED_PARTITION, WATERMARK_LAG_SECONDS, WATERMARK_SECONDS, WRITE_STALL_DURATION_TOTAL,
    WatermarkActivity, describe as describe_, render_documentation as render_documentation_};
use streams_core::metrics::activity::{ActivitySampler, WINDOW_MS};
use streams_core::metrics::drops::{ReportedDrops, SKIPPED_INPUT};
use streams_core::metrics::failures::{Latest};
use streams_core::metrics::meters::{Direction, NodeMeter, OpenIterator, Recording, StoreMeter, StoreOp, TaskMeters,
    TaskSight, TopicMeter};
use streams_core::metrics::statistics::{ClientReport, LogEnds as LogEnds_, read as read_};
use streams_core::murmur2::{murmur2, partition_for_key};
use streams_core::murmur3::{hash128};
use streams_core::operations::{Change as Change_, Changed, HandOver, Operations, OperationsStatus, WarmUp};
use streams_core::outbox::{ANY_PARTITION, OutRecord, OutboxMark, OutputBuffer, RecordTooLarge};
use streams_core::processor::{AnyNode, Bound as Bound_, Children, DEAD_LETTER_HEADERS, DUE_HEADER, DeadLetter, Decision,
    DelayedSource, DeserializationHandler, Downstream, DropReason, EVENT_ID_HEADER, ErrorContext, ErrorHandlers,
    ErrorStage, EventIdOf, EventTimer, ExtractingSource, FixedKey, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord,
    ForwardFailed, HandlerResponse, LogAndContinue, LogAndFail, NodeBuilder, NodeFactory, OperatorTime, OutputTopic,
    Partitions, ProcessingHandler, Processor, ProcessorContext, ProcessorNode, ProcessorSupplier, ProductionDecision,
    ProductionHandler, PunctuationType, PunctuatorId, RawBytes, RawRecord, RecordContext as RecordContext_, RecordTimes,
    RowReader, SideOutput, SinkPartitioner, SinkTarget, SourceFactory, SourceNode, SourceRow, TOO_LARGE, TaskContext,
    TaskCounters, Timestamps, TooLarge, TryExtractor, TypedSink, TypedSource, ask_handler, catch_user, cause_of,
    panic_message};
use streams_core::query::{Answer as Answer___, AnswerSource, AssignedTasks, ComputedValues, Freshness, GroupContact,
    HostInfo, HostMap, Isolation, KeyQueryMetadata, KeyRoute, KeyValueKind, LocalStores, Position, QueryDecision,
    QueryEnvironment, QueryError, QueryRegistry, QueryRow, QueryRows, ReadOnlyKeyValueStore, ReadOnlySessionStore,
    ReadOnlyStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes, ServedTask, SessionKind, StandbyFreshness,
    StoreAnswer, StoreInfo, StoreRequest, StoreRole, StoreSerdes, StoreView, StreamsMetadata, TaskRows, VersionedKind,
    WindowKind, first_and_last_ms};
use streams_core::reshard::{Counts, Facts as Facts_, Input, Move, Moved, Plan, ReshardBlocker, Rows};
use streams_core::restore::{BufferedRows, ChangelogReader, EndedRestore, LogCheck, LogStatus, LogsNow, Replayed,
    RestoreEvent, RestoreListeners, SourceRows, StallDetector, StallEvent, StandbyEvent, StandbyUpdateListener,
    StateRestoreListener, StorePosition, apply as apply_, begin, finish as finish_, is_plain, keep, replay_all,
    scope_of, tell_restore_event, tell_standby_event, tell_suspended};
use streams_core::runtime::{AbortReason, Assignment as Assignment_, Audit as Audit_, CallFailure, ChangelogRestore,
    CommitSample, CommittedOffset, Controls, CoreParts, CoreStatus, CoreTotals, Effect as Effect_, EndingInputs,
    Evidence, FailureClass, FailureLog, Finding as Finding_, GlobalCore, GlobalState, GroupIdentity, GroupOffsets,
    GuardSettings, HangingTransaction, LoginWatch, Logs, Outcome, ProgressRequest, ProgressResponse, Ranges, Reports,
    ResetTo, RestoreFailure, RestoreJob, RestoreProgress, Restored, RetainedStores, RuntimeSettings, StartAt,
    StateOpener, StreamThreadCore, StreamThreadExceptionResponse, SuspendReason, SuspendedStandby, TaskPhase,
    TaskStatus, ThreadFailureAction, ThreadIo, ThreadLoop, TopicFacts as TopicFacts_, Undelivered, WATCHED_MARKERS_MS,
    class_of_offset_commit, feeding_windows, offsets_left};
use streams_core::savepoint::{Progress, RestoreReport, SavepointError, SavepointInfo, SavepointKind, SavepointStorage,
    Savepoints};
use streams_core::serde::{Boolean, Bytes, ChangeSerde, Double, Float, Format, Integer, Json, List, Long, OptionSerde,
    Part, PartOfKey, PartOfValue, Parts, PartsList, SessionWindowed, Short, TimeWindowed, Utf8, UuidText, Void,
    heap_size, short_type_name};
use streams_core::serde::round_trip::{Encoding, Observed, Unreserved, float_value, from_json, json_value, read_limited,
    to_json, with_frame_hint, write_checked};
use streams_core::serde::store_read::{is_active, scope as scope_};
use streams_core::snapshots::{LoadedSnapshot, SavedSnapshot, SnapshotOwner, SnapshotStore, SnapshotWanted, TaskSnapshot,
    Transfer};
use streams_core::stores::{CacheBudget, Changelog, CloseTimes, DIES_AT_HEADER, FlushListener, GlobalStore, GlobalStores,
    InWindows, JoinRows, JoinWindowOptions, JoinWindowStore, KeyValueLayout, KeyValueStore, Layout, LruStore,
    ManagedStore, PendingWindows, Released, Rows as Rows_, SessionLayout, SessionStore, StoreBuilder, StoreFactory,
    StoreFormats, StoreOptions, StoredBytes, StoredWindow, SuppressBuffer, TableStore, TaskStores, Timer, TimerStore,
    TtlIter, TtlStore, TypedStore, Unmatched, UnmatchedStore, Update, ValueAndTimestamp, VersionedStore, VersionedValue,
    WindowEnds, WindowLayout, WindowRows, WindowRule, WindowStore, read_stored_value};
use streams_core::test_driver::{Backlog, ClassicCoordinator, DriverOptions, HeldAnswer, Log, LogRecord, MemoryBroker,
    MemoryConsumer, MemoryShell, ProducerSession, TestInput, TestOutput, TestRecord, TopologyTestDriver,
    TransactionError, any_partition, batch_of, facts, log_record, start_of};
use streams_core::text::{Printable};
use streams_core::topics::{PartitionSource, Topics, alter_command};
use streams_core::topics::limits::{INVALID_RECORD, INVALID_TIMESTAMP, LimitSource, ProducerLimits, RejectedRecords,
    TimeLimit, TopicLimits, TopicSettings, fingerprint as fingerprint_};
use streams_core::topics::requirements::{Actual, UnsafeSetting, describe as describe__, lift_command,
    lifted_time_limits, needs_create_time, unsafe_settings};
use streams_core::topics::retention::{DEFAULT_RETENTION_MS, RECHECK_MS, Retention, retention_ms as retention_ms_};
use streams_core::topology::{Attachment, AutoOffsetReset, ChangelogDefinition, ChangelogKind, ChangelogPlan, DslStore,
    DslStoreFormat, Fate, GlobalPlan, GlobalStoreDefinition, InternalTopic, InternalTopicDefaults, KeyPart, KeyedJoin,
    LockError, LockFinding, LockReport, LockVerdict, LockedChangelog, LockedRepartition, LockedStore, LockedTopic,
    NodeDefinition, NodeKind, Optimization, Placement, ResolvedTopics, SinkTopic, SourceTopic, StoreDefinition,
    SubtopologyPlan, TimeSettings, TopicPattern, Topology, TopologyConfig, TopologyError as TopologyError_,
    TopologyLock, TopologyPlan, check_name, is_generated, is_repartition_name};
use streams_core::trace::{Operation, Span as Span_, SpanStart, TRACEPARENT, TRACESTATE, TraceContext, Tracer as
    Tracer__, Tracing};
use streams_core::upgrade::{ChangelogCopy, ClusterFacts, Disagreement, GroupNow, GroupOffset, GroupType,
    NewRepartitionTopic, Outcome as Outcome_, Pending as Pending_, Plan as Plan_, SavedError, SavedGroup, Step as Step_,
    TopicAction, UpgradeBlocker, Versions, next_step, outline, topics as topics_};
use streams_dsl::{AsOf, Branched, BranchedKStream, Calendar, CalendarWindows, CogroupWindows, CogroupedKStream, Connect,
    Consumed, CountWindowedKStream, DAY, DuplicatesWithin, EmitStrategy, GlobalKTable, Grouped, HOUR, JoinWindows,
    Joined, KGroupedStream, KGroupedTable, KStream, KTable, LoopBuilder, LoopOutput, LoopTransaction, MILLISECOND,
    MINUTE, Materialized, NewRecord, Produced, RecordMeta, Repartitioned, Retries, SECOND,
    SessionWindowedCogroupedKStream, SessionWindowedKStream, SessionWindows, SlidingWindows, SpreadKGroupedStream,
    StateStore, Step as Step__, Stores, StreamJoined, StreamsBuilder, Suppressed, TableJoined, TableKey,
    TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Top, TopSerde, TopologyBuilder, TransactionalLoop,
    UnknownZone, UnlimitedWindows, ValueTransformer, ValueTransformerContext, WindowValues, WindowsOf, Zone, Zoned,
    ZonedSerde, ZonedWindows};
use streams_dsl::doctest::{SessionKeySerde};
use streams_dsl::lock::{CheckError, UPDATE, check, compare, write as write_};
use streams_dsl::testing::{At, InSession, Run, Sample as Sample_, at as at_, run, session, window as window_};
use streams_http::{AskError, HealthSource, PrometheusOptions, PrometheusRecorder, RemoteRows, RemoteStore,
    RunningServer, Scope, Security, ServerError, StateServer, StoresClient, ViewError, dropped_records as
    dropped_records_, expired_outputs, topology_lock};
use streams_metering::{ACCOUNTS_STORE, Account, AccountAction, AccountCommand, Action, Adjustments, Alert, Blocks,
    Charge, CloudEvent, Command, Conflict, CountedUsage, Counts as Counts_, Credits, Decimal, Drawn, Error as
    Error_____, Event as Event_, Grant, GrantScope, GrantTerms, Group as Group_, Item as Item_, LINES_STORE, Level,
    Levels, Line, LineKind, LinePage, Message, Meter, Metered, Metering, OffsetRange, Origin as Origin__, PERIODS_STORE,
    Percentage, Period, PeriodState, Plan as Plan__, Price, PricePlan, Quantity, Reject, RejectReason, Rounding,
    RoundingMode, Schedule, Statement, StatementKind, Subscription as Subscription__, Threshold, Tier, Time, Unit as
    Unit_, UsageEvent, local_days};
use streams_metering::inspect::{AccountReader, Allowance, CopiedRows, ExplainedEvent, ExplainedUsage, LEDGER_INPUT,
    LEDGER_NODE, LEDGER_STORE, Limit, Memo, Outcomes, Pipeline, RecentReject, RejectObserver, Series, SeriesPosition,
    SeriesQuery, SeriesRow, UNPRICED, migration, split_id};
use streams_opentelemetry::{OpenTelemetry};
use streams_outbox::{BlockingDatabase, BlockingInbox, Breaker, BreakerSettings, BreakerState, CallError, CallSettings,
    Calls, Database, Inbox, InboxError, InboxStore, MIGRATIONS, OffsetSink, Once, Outbox, OutboxError, OutboxEvent,
    OutboxSource, OutboxStatus, Provider, ProviderError, Seen, StuckEvent};
use streams_outbox::relay::{ClaimedEvent, MAX_RELAYS, Measures, PostgresSource, SourceSettings};
use streams_outbox::relay::choose::{Candidate as Candidate_, Refusal, Retry, blamed, choose};
use streams_outbox::relay::steps::{Effect as Effect__, Outcome as Outcome__, Receipt, RelayCore, Slot};
use streams_serdes::{HasVersions, Versioned};
use streams_serdes::debezium::{Base64Decimal, Column, ConnectJson, ConnectJsonWithSchema, Envelope, Operation as
    Operation_, Source, Transaction, Unread};
use streams_snapshots::{ObjectSnapshots, SnapshotError, savepoint_storage};
use streams_state::{BoxError as BoxError_, ChangelogFacts, Cleanup, Cursor as Cursor_, DeadKeys, Direction as
    Direction_, EpochMetadata, Expiring, ExpiringChange, ExpiringRows, HeldSnapshot, IdentityOrigin, IncomingState,
    InputDisagreement, InputHistory, KeyRange, KeyValueStore as KeyValueStore_, KeyValueStoreExt, LayerRow,
    MemoryBudget, MemoryDisk, MemorySource, MemoryStore, MemoryStores, NEVER_MS, OVERLAY_COPIES, Overlay,
    PROPERTY_NAMES, PageOf, ProcessIdentity, RangeIter, RestoreReason, RestoredRow, STATE_FORMAT, SessionIter,
    SessionLayout as SessionLayout_, SessionRow, SessionStore as SessionStore_, Sessions, StateDirectory,
    StateDirectoryConfig, StateError, StateMark, StateReader, StateSnapshot, Statistic, StopReason, StoreId, StoreKind,
    StoreMetadata, StorePage, StoreQuery, StoreRow, StoreSpec, StoreView as StoreView_, TaskDirectory, TaskState,
    Verdict, Version, VersionLayout, VersionPut, VersionRow, Versioned as Versioned_, WindowIter, WindowLayout as
    WindowLayout_, WindowRow, WindowStore as WindowStore_, WindowStoreExt, Windowed as Windowed__, assess,
    disagreeing_inputs, memory_limit, pack_time_ms, process_memory};
use streams_state::codec::session_key::{SUFFIX, SessionKey};
use streams_state::codec::window_key::{BUCKET, MAX_SEQUENCE, SUFFIX as SUFFIX_, WindowKey, bucket_of};
use streams_state::overlay::{Change as Change__, CommittedStore};
use streams_testkit::{Error as Error______, Result as Result_, SEED_VARIABLE, Seeded};
use tokio::sync::watch::{Receiver};
use tokio_postgres::{Client, Config, Error as Error_______, GenericClient, Transaction as Transaction_};
use tracing::{Span as Span__};
use uuid::{Uuid};

fn f0() -> &'static str { ORIGINAL_TIMESTAMP_HEADER }
fn f1() -> &'static str { TRUNCATED_HEADER }
fn f2() -> &'static str { BYPASS_HEADER }
fn f3() -> &'static str { DEDUPLICATED_HEADER }
fn f4() -> &'static str { REDRIVEN_HEADER }
fn f5() -> i64 { WINDOW_MS }
fn f6() -> &'static str { SKIPPED_INPUT }
fn f7() -> Metric { ACTIVE_BUFFER_COUNT }
fn f8() -> Metric { ACTIVE_PROCESS_RATIO }
fn f9() -> Metric { ACTIVE_RESTORING_TASKS }
fn f10() -> Metric { ALIVE_STREAM_THREADS }
fn f11() -> Metric { ALL_LATENCY }
fn f12() -> Metric { ALL_TOTAL }
fn f13() -> Metric { BACKGROUND_ERRORS }
fn f14() -> Metric { BLOCKED_TIME_TOTAL }
fn f15() -> Metric { BLOCK_CACHE_CAPACITY }
fn f16() -> Metric { BLOCK_CACHE_DATA_HIT_RATIO }
fn f17() -> Metric { BLOCK_CACHE_FILTER_HIT_RATIO }
fn f18() -> Metric { BLOCK_CACHE_INDEX_HIT_RATIO }
fn f19() -> Metric { BLOCK_CACHE_MISSES_TOTAL }
fn f20() -> Metric { BLOCK_CACHE_MISS_BYTES_TOTAL }
fn f21() -> Metric { BLOCK_CACHE_PINNED_USAGE }
fn f22() -> Metric { BLOCK_CACHE_USAGE }
fn f23() -> Metric { BUFFERPOOL_WAIT_TIME_TOTAL }
fn f24() -> Metric { BUFFER_USED_BYTES }
fn f25() -> Metric { BYTES_CONSUMED_TOTAL }
fn f26() -> Metric { BYTES_PRODUCED_TOTAL }
fn f27() -> Metric { BYTES_READ_COMPACTION_TOTAL }
fn f28() -> Metric { BYTES_READ_TOTAL }
fn f29() -> Metric { BYTES_WRITTEN_COMPACTION_TOTAL }
fn f30() -> Metric { BYTES_WRITTEN_TOTAL }
fn f31() -> Metric { CACHE_SIZE_BYTES_TOTAL }
fn f32() -> Metric { CALLS_TOTAL }
fn f33() -> Metric { CHANGELOG_RECORDS_TOTAL }
fn f34() -> Metric { CLIENT_STATE }
fn f35() -> Metric { COMMIT_LATENCY }
fn f36() -> Metric { COMMIT_RATIO }
fn f37() -> Metric { COMMIT_TOTAL }
fn f38() -> Metric { COMPACTION_PENDING }
fn f39() -> Metric { COMPACTION_TIME_AVG }
fn f40() -> Metric { COMPACTION_TIME_MAX }
fn f41() -> Metric { CONNECTION_ATTEMPTS_TOTAL }
fn f42() -> Metric { CUR_SIZE_ACTIVE_MEM_TABLE }
fn f43() -> Metric { CUR_SIZE_ALL_MEM_TABLES }
fn f44() -> Metric { DEAD_LETTERS_TOTAL }
fn f45() -> Metric { DROPPED_RECORDS_TOTAL }
fn f46() -> Metric { ENFORCED_PROCESSING_TOTAL }
fn f47() -> Metric { ESTIMATE_NUM_KEYS }
fn f48() -> Metric { ESTIMATE_PENDING_COMPACTION_BYTES }
fn f49() -> Metric { ESTIMATE_TABLE_READERS_MEM }
fn f50() -> Metric { FAILED_CALLS_TOTAL }
fn f51() -> Metric { FAILED_REBALANCE_TOTAL }
fn f52() -> Metric { FAILED_STREAM_THREADS }
fn f53() -> Metric { FETCH_LATENCY }
fn f54() -> Metric { FETCH_TOTAL }
fn f55() -> Metric { FINAL_EMIT_LATENCY }
fn f56() -> Metric { FINAL_EMIT_TOTAL }
fn f57() -> Metric { FLUSH_LATENCY }
fn f58() -> Metric { FLUSH_TOTAL }
fn f59() -> Metric { GET_LATENCY }
fn f60() -> Metric { GET_TOTAL }
fn f61() -> Metric { HANGING_TRANSACTIONS }
fn f62() -> Metric { HIT_RATIO }
fn f63() -> Metric { INCOMING_BYTE_TOTAL }
fn f64() -> Metric { ITERATOR_DURATION }
fn f65() -> Metric { JOIN_MISSES_TOTAL }
fn f66() -> Metric { LAST_BROKER_RESPONSE_SECONDS_AGO }
fn f67() -> Metric { LAST_POLL_SECONDS_AGO }
fn f68() -> Metric { LAST_REBALANCE_SECONDS_AGO }
fn f69() -> Metric { LAST_STABLE_OFFSET_LAG }
fn f70() -> Metric { LIVE_SST_FILES_SIZE }
fn f71() -> Metric { LOOKUP_HITS_TOTAL }
fn f72() -> Metric { MEMORY_BYTES }
fn f73() -> Metric { MEMORY_LIMIT_BYTES }
fn f74() -> Metric { MEMTABLE_BYTES_FLUSHED_TOTAL }
fn f75() -> Metric { MEMTABLE_FLUSH_TIME_AVG }
fn f76() -> Metric { MEMTABLE_FLUSH_TIME_MAX }
fn f77() -> Metric { MEMTABLE_HIT_RATIO }
fn f78() -> Metric { MEM_TABLE_FLUSH_PENDING }
fn f79() -> &'static [Metric] { METRICS }
fn f80() -> Metric { NETWORK_ERRORS_TOTAL }
fn f81() -> Metric { NODE_PROCESS_TOTAL }
fn f82() -> Metric { NUMBER_FILE_ERRORS_TOTAL }
fn f83() -> Metric { NUM_DELETES_ACTIVE_MEM_TABLE }
fn f84() -> Metric { NUM_DELETES_IMM_MEM_TABLES }
fn f85() -> Metric { NUM_ENTRIES_ACTIVE_MEM_TABLE }
fn f86() -> Metric { NUM_ENTRIES_IMM_MEM_TABLES }
fn f87() -> Metric { NUM_IMMUTABLE_MEM_TABLE }
fn f88() -> Metric { NUM_KEYS }
fn f89() -> Metric { NUM_LIVE_VERSIONS }
fn f90() -> Metric { NUM_OPEN_ITERATORS }
fn f91() -> Metric { NUM_RUNNING_COMPACTIONS }
fn f92() -> Metric { NUM_RUNNING_FLUSHES }
fn f93() -> Metric { OUTDATED_RECORDS_TOTAL }
fn f94() -> Metric { OUTGOING_BYTE_TOTAL }
fn f95() -> Metric { OUT_OF_ORDER_RECORDS_TOTAL }
fn f96() -> Metric { PAUSED_CALLS_TOTAL }
fn f97() -> Metric { POLL_LATENCY }
fn f98() -> Metric { POLL_RATIO }
fn f99() -> Metric { POLL_RECORDS }
fn f100() -> Metric { POLL_TOTAL }
fn f101() -> Metric { PREFIX_SCAN_LATENCY }
fn f102() -> Metric { PREFIX_SCAN_TOTAL }
fn f103() -> Metric { PROBLEMS }
fn f104() -> Metric { PROCESS_LATENCY }
fn f105() -> Metric { PROCESS_RATIO }
fn f106() -> Metric { PROCESS_RECORDS }
fn f107() -> Metric { PROCESS_TOTAL }
fn f108() -> Metric { PRODUCER_REPLACED_TOTAL }
fn f109() -> Metric { PUNCTUATE_LATENCY }
fn f110() -> Metric { PUNCTUATE_RATIO }
fn f111() -> Metric { PUNCTUATE_TOTAL }
fn f112() -> Metric { PUT_LATENCY }
fn f113() -> Metric { PUT_TOTAL }
fn f114() -> Metric { RANGE_LATENCY }
fn f115() -> Metric { RANGE_TOTAL }
fn f116() -> Metric { REBALANCE_TOTAL }
fn f117() -> Metric { RECORDS_CONSUMED_TOTAL }
fn f118() -> Metric { RECORDS_LAG }
fn f119() -> Metric { RECORDS_LAG_MAX }
fn f120() -> Metric { RECORDS_PRODUCED_TOTAL }
fn f121() -> Metric { RECORD_E2E_LATENCY }
fn f122() -> Metric { RECORD_ERRORS_TOTAL }
fn f123() -> Metric { RECORD_LATENESS }
fn f124() -> Metric { REFUSED_RECORDS_TOTAL }
fn f125() -> Metric { REORDER_BUFFER_BYTES }
fn f126() -> Metric { REORDER_REWINDS_TOTAL }
fn f127() -> Metric { REQUEST_LATENCY }
fn f128() -> Metric { REQUEST_RETRIES_TOTAL }
fn f129() -> Metric { REQUEST_TIMEOUTS_TOTAL }
fn f130() -> Metric { REQUEST_TOTAL }
fn f131() -> Metric { RESTORE_RECORDS_TOTAL }
fn f132() -> Metric { RESTORE_REMAINING_RECORDS_TOTAL }
fn f133() -> Metric { RESTORE_REMAINING_SECONDS }
fn f134() -> Metric { RESTORE_TOTAL }
fn f135() -> Metric { RETRIED_RECORDS_TOTAL }
fn f136() -> Metric { SAVEPOINT_AGE_SECONDS }
fn f137() -> Metric { SIZE_ALL_MEM_TABLES }
fn f138() -> Metric { SKIPPED_OFFSETS_TOTAL }
fn f139() -> Metric { SNAPSHOT_AGE_SECONDS }
fn f140() -> Metric { SNAPSHOT_BYTES_TOTAL }
fn f141() -> Metric { SNAPSHOT_FAILURES_TOTAL }
fn f142() -> Metric { STALLED_WARM_UP_TASKS }
fn f143() -> Metric { STANDBYS_PROMOTED_TOTAL }
fn f144() -> Metric { STANDBY_LAG }
fn f145() -> Metric { STANDBY_UPDATING_TASKS }
fn f146() -> Metric { STARTUP_LATENCY }
fn f147() -> Metric { STATES_OPENED_TOTAL }
fn f148() -> Metric { STATE_SET_ASIDE_TOTAL }
fn f149() -> Metric { STORAGE_READS_TOTAL }
fn f150() -> Metric { STORE_RESTORE_LATENCY }
fn f151() -> Metric { STREAM_TIME_LAG_TOTAL }
fn f152() -> Metric { SUPPRESSION_BUFFER_COUNT }
fn f153() -> Metric { SUPPRESSION_BUFFER_SIZE }
fn f154() -> Metric { SUPPRESSION_EMIT_TOTAL }
fn f155() -> Metric { TASK_CLOSED_TOTAL }
fn f156() -> Metric { TASK_CREATED_TOTAL }
fn f157() -> Metric { TASK_PROCESS_LATENCY }
fn f158() -> Metric { TASK_PROCESS_TOTAL }
fn f159() -> Metric { TASK_PUNCTUATE_LATENCY }
fn f160() -> Metric { TASK_PUNCTUATE_TOTAL }
fn f161() -> Metric { THREAD_START_TIME }
fn f162() -> Metric { THREAD_STATE }
fn f163() -> Metric { THROTTLE_TIME_MAX }
fn f164() -> Metric { TOPIC_RECORDS_PRODUCED_TOTAL }
fn f165() -> Metric { TORN_COMMIT }
fn f166() -> Metric { TOTAL_SST_FILES_SIZE }
fn f167() -> Metric { TRANSACTION_ABORT_TOTAL }
fn f168() -> Metric { TRANSACTION_BYTES }
fn f169() -> Metric { TRANSACTION_LATENCY }
fn f170() -> Metric { TRANSACTION_OPEN_AGE }
fn f171() -> Metric { TRANSACTION_PARTITIONS }
fn f172() -> Metric { TRANSACTION_RECORDS }
fn f173() -> Metric { TRANSACTION_STEP_LATENCY }
fn f174() -> Metric { TRANSACTION_TIMEOUT_TOTAL }
fn f175() -> Metric { UNCHECKED_COMMIT_AGE }
fn f176() -> Metric { UNCHECKED_TOPICS }
fn f177() -> Metric { UNCOMMITTED_BYTES }
fn f178() -> Metric { UNDER_MIN_ISR_PARTITIONS }
fn f179() -> Metric { UNDER_REPLICATED_PARTITIONS }
fn f180() -> Metric { UNPARTITIONED_RECORDS_TOTAL }
fn f181() -> Metric { UPDATE_TOTAL }
fn f182() -> Metric { WAITING_THREADS }
fn f183() -> Metric { WARM_UP_LEFT }
fn f184() -> Metric { WARM_UP_REMAINING }
fn f185() -> Metric { WARM_UP_RESTORED }
fn f186() -> Metric { WARM_UP_TASKS }
fn f187() -> Metric { WATERMARK_AWAITED_PARTITION }
fn f188() -> Metric { WATERMARK_LAG_SECONDS }
fn f189() -> Metric { WATERMARK_SECONDS }
fn f190() -> Metric { WRITE_STALL_DURATION_TOTAL }
fn f191() -> &'static str { DUE_HEADER }
fn f192() -> [&'static str; 6] { DEAD_LETTER_HEADERS }
fn f193() -> &'static str { EVENT_ID_HEADER }
fn f194() -> &'static str { TOO_LARGE }
fn f195() -> i64 { WATCHED_MARKERS_MS }
fn f196() -> &'static str { DIES_AT_HEADER }
fn f197() -> &'static str { INVALID_RECORD }
fn f198() -> &'static str { INVALID_TIMESTAMP }
fn f199() -> i64 { DEFAULT_RETENTION_MS }
fn f200() -> i64 { RECHECK_MS }
fn f201() -> &'static str { TRACEPARENT }
fn f202() -> &'static str { TRACESTATE }
fn f203() -> (&'static str, &'static str) { ORDER_MARK }
fn f204() -> &'static str { PROTOCOL }
fn f205() -> &'static str { STREAMS_FEATURE }
fn f206() -> i16 { HEARTBEAT_VERSION }
fn f207() -> (i16, i16) { JOIN_VERSIONS }
fn f208() -> (i16, i16) { LEAVE_VERSIONS }
fn f209() -> &'static str { PROTOCOL_TYPE }
fn f210() -> i16 { SYNC_VERSION }
fn f211() -> (i16, i16) { SYNC_VERSIONS }
fn f212() -> i16 { HIGHEST_VERSION }
fn f213() -> (i16, i16) { VERSIONS }
fn f214() -> i16 { VERSION }
fn f215() -> i16 { HIGHEST_VERSION_ }
fn f216() -> i16 { VERSION_ }
fn f217() -> i16 { VERSION__ }
fn f218() -> i16 { VERSION___ }
fn f219() -> (i16, i16) { VERSIONS_ }
fn f220() -> i16 { HIGHEST_VERSION__ }
fn f221() -> i32 { JOIN_EPOCH }
fn f222() -> i32 { LEAVE_EPOCH }
fn f223() -> i32 { STATIC_LEAVE_EPOCH }
fn f224() -> (i16, i16) { VERSIONS__ }
fn f225() -> i32 { NOT_ASKED }
fn f226() -> i16 { VERSION____ }
fn f227() -> (i16, i16) { VERSIONS___ }
fn f228() -> i16 { CLASSIC_VERSION }
fn f229() -> i16 { VERSION_____ }
fn f230() -> i16 { VERSION______ }
fn f231() -> (i16, i16) { VERSIONS____ }
fn f232() -> i16 { AUTHENTICATE_VERSION }
fn f233() -> (i16, i16) { AUTHENTICATE_VERSIONS }
fn f234() -> i16 { HANDSHAKE_VERSION }
fn f235() -> i16 { MARKERS_VERSION }
fn f236() -> i16 { PROBE_VERSION }
fn f237() -> (i16, i16) { PROBE_VERSIONS }
fn f238() -> i16 { VERSION_______ }
fn f239() -> &'static str { SUPPRESS_VERSION_HEADER }
fn f240() -> [u8; 1] { SUPPRESS_VERSION_VALUE }
fn f241() -> &'static str { DEDUPLICATES_FROM }
fn f242() -> &'static str { LATE_BEFORE }
fn f243() -> (&'static str, Option<&'static [u8]>) { HEADER }
fn f244() -> usize { MAX_RECORDS }
fn f245() -> &'static str { EXPIRY_HEADER }
fn f246() -> (&'static str, Option<&'static [u8]>) { HEADER_ }
fn f247() -> &'static str { SOURCE_TIME_HEADER }
fn f248() -> usize { MAX_BATCH_BYTES }
fn f249() -> i32 { ANY_PARTITION }
fn f250() -> &'static str { UPDATE }
fn f251() -> Duration { DAY }
fn f252() -> Duration { HOUR }
fn f253() -> Duration { MILLISECOND }
fn f254() -> Duration { MINUTE }
fn f255() -> Duration { SECOND }
fn f256() -> &'static str { LEDGER_INPUT }
fn f257() -> &'static str { LEDGER_NODE }
fn f258() -> &'static str { UNPRICED }
fn f259() -> &'static str { LEDGER_STORE }
fn f260() -> &'static str { ACCOUNTS_STORE }
fn f261() -> &'static str { LINES_STORE }
fn f262() -> &'static str { PERIODS_STORE }
fn f263() -> &'static [(&'static str, &'static str)] { MIGRATIONS }
fn f264() -> i32 { MAX_RELAYS }
fn f265() -> u64 { OVERLAY_COPIES }
fn f266() -> usize { SUFFIX }
fn f267() -> usize { BUCKET }
fn f268() -> u32 { MAX_SEQUENCE }
fn f269() -> usize { SUFFIX_ }
fn f270() -> u32 { STATE_FORMAT }
fn f271() -> i64 { NEVER_MS }
fn f272() -> [&'static str; 22] { PROPERTY_NAMES }
fn f273() -> &'static str { SEED_VARIABLE }
const _: () = assert!(Exit::Failed as i128 == 1);
const _: () = assert!(Exit::Invalid as i128 == 2);
const _: () = assert!(Exit::Unavailable as i128 == 3);
const _: () = assert!(Exit::Interrupted as i128 == 4);
fn f278(a: &Exit) { match a { Exit::Failed => { } Exit::Invalid => { } Exit::Unavailable => { } Exit::Interrupted => { } _ => {} } }
fn f279(a: &GroupProtocol) { match a { GroupProtocol::Auto => { } GroupProtocol::Streams => { } GroupProtocol::Classic => { } GroupProtocol::Consumer => { } } }
fn f280(a: &OffsetReset) { match a { OffsetReset::Earliest => { } OffsetReset::Latest => { } OffsetReset::ByDuration(a0) => { is::<&Duration>(a0); } OffsetReset::None => { } } }
fn f281(a: &OnError) { match a { OnError::Fail => { } OnError::Continue => { } } }
fn f282(a: &ProcessingGuarantee) { match a { ProcessingGuarantee::ExactlyOnceV2 => { } ProcessingGuarantee::AtLeastOnce => { } ProcessingGuarantee::AtMostOnce => { } } }
fn f283(a: &ProcessingOrder) { match a { ProcessingOrder::Arrival => { } ProcessingOrder::EventTime => { } ProcessingOrder::LogTime => { } _ => {} } }
fn f284(a: &Class) { match a { Class::Honoured => { } Class::Translated => { } Class::NotApplicable(a0) => { is::<&&'static str>(a0); } Class::Limited(a0, a1) => { is::<&&'static [&'static str]>(a0); is::<&&'static str>(a1); } } }
fn f285(a: &Type) { match a { Type::Text => { } Type::List => { } Type::Int => { } Type::Long => { } Type::Boolean => { } Type::Class => { } } }
fn f286(a: &RedriveDecision) { match a { RedriveDecision::Send { partition: a0 } => { is::<&i32>(a0); } RedriveDecision::Sent => { } RedriveDecision::LeftOut => { } RedriveDecision::NoRecord => { } RedriveDecision::NoTopic => { } } }
fn f287(a: &Error____) { match a { Error____::TaskMigrated { reason: a0 } => { is::<&String>(a0); } Error____::TaskCorrupted { task: a0, store: a1, reason: a2 } => { is::<&TaskId>(a0); is::<&String>(a1); is::<&String>(a2); } Error____::TornCommit { transaction: a0, remedy: a1, .. } => { is::<&String>(a0); is::<&String>(a1); } Error____::Deserialize { what: a0, topic_partition: a1, offset: a2, source: a3 } => { is::<&&'static str>(a0); is::<&TopicPartition>(a1); is::<&i64>(a2); is::<&SerdeError>(a3); } Error____::Serialize { what: a0, node: a1, task: a2, topic: a3, place: a4, source: a5 } => { is::<&&'static str>(a0); is::<&String>(a1); is::<&TaskId>(a2); is::<&String>(a3); is::<&Option<FailurePlace>>(a4); is::<&SerdeError>(a5); } Error____::SerdeUnavailable { task: a0, place: a1, message: a2 } => { is::<&TaskId>(a0); is::<&String>(a1); is::<&String>(a2); } Error____::Processing { node: a0, task: a1, place: a2, message: a3 } => { is::<&String>(a0); is::<&TaskId>(a1); is::<&FailurePlace>(a2); is::<&String>(a3); } Error____::Timestamp { topic_partition: a0, offset: a1, message: a2 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); is::<&String>(a2); } Error____::Produce { topic_partition: a0, code: a1, message: a2 } => { is::<&TopicPartition>(a0); is::<&String>(a1); is::<&String>(a2); } Error____::Kafka { what: a0, code: a1, message: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&String>(a2); } Error____::Timeout { what: a0, waited_ms: a1, setting: a2 } => { is::<&String>(a0); is::<&i64>(a1); is::<&&'static str>(a2); } Error____::Topics { message: a0 } => { is::<&String>(a0); } Error____::Membership { message: a0 } => { is::<&String>(a0); } Error____::State { task: a0, source: a1 } => { is::<&String>(a0); is::<&StateError>(a1); } Error____::Topology(a0) => { is::<&TopologyError_>(a0); } Error____::Config { message: a0 } => { is::<&String>(a0); } Error____::Unfinished => { } Error____::Repeated { times: a0, source: a1 } => { is::<&u32>(a0); is::<&Box<Error____>>(a1); } Error____::Bug { what: a0 } => { is::<&String>(a0); } _ => {} } }
fn f288(a: &FailurePlace) { match a { FailurePlace::Record { topic_partition: a0, offset: a1 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); } FailurePlace::Punctuation { time_ms: a0 } => { is::<&i64>(a0); } FailurePlace::Init => { } _ => {} } }
fn f289(a: &Group) { match a { Group::Client => { } Group::Thread => { } Group::StateUpdater => { } Group::Task => { } Group::Node => { } Group::Topic => { } Group::State => { } Group::RecordCache => { } } }
fn f290(a: &Kind) { match a { Kind::Counter => { } Kind::Gauge => { } Kind::Histogram => { } } }
fn f291(a: &Origin_) { match a { Origin_::Java => { } Origin_::Ours => { } } }
fn f292(a: &RecordingLevel) { match a { RecordingLevel::Info => { } RecordingLevel::Debug => { } RecordingLevel::Trace => { } } }
fn f293(a: &Unit) { match a { Unit::Count => { } Unit::Records => { } Unit::Seconds => { } Unit::Milliseconds => { } Unit::Nanoseconds => { } Unit::Bytes => { } Unit::Ratio => { } Unit::State => { } } }
fn f294(a: &Direction) { match a { Direction::Consumed => { } Direction::Produced => { } } }
fn f295(a: &StoreOp) { match a { StoreOp::Put => { } StoreOp::Get => { } StoreOp::Fetch => { } StoreOp::Range => { } StoreOp::All => { } StoreOp::PrefixScan => { } StoreOp::Flush => { } } }
fn f296(a: &Severity) { match a { Severity::Note => { } Severity::Warning => { } Severity::Error => { } } }
fn f297(a: &Change_) { match a { Change_::Paused(a0) => { is::<&bool>(a0); } Change_::SubtopologyPaused { subtopology: a0, paused: a1 } => { is::<&u32>(a0); is::<&bool>(a1); } Change_::StreamThreads(a0) => { is::<&usize>(a0); } Change_::RecordsPerSecond(a0) => { is::<&Option<u32>>(a0); } Change_::Handler { key: a0, value: a1 } => { is::<&String>(a0); is::<&String>(a1); } Change_::LogLevel(a0) => { is::<&String>(a0); } } }
fn f298(a: &ErrorStage) { match a { ErrorStage::Deserialization => { } ErrorStage::Processing => { } ErrorStage::Production => { } } }
fn f299(a: &DropReason) { match a { DropReason::NullKey => { } DropReason::NullValue => { } DropReason::Late => { } DropReason::Expired => { } DropReason::InvalidTimestamp => { } DropReason::Unreadable => { } DropReason::Failed => { } DropReason::Unwritable => { } DropReason::TooLarge => { } DropReason::NoPartition => { } DropReason::Outdated => { } } }
fn f300(a: &Decision) { match a { Decision::Resume => { } Decision::Fail => { } } }
fn f301(a: &ProductionDecision) { match a { ProductionDecision::Resume => { } ProductionDecision::Fail => { } ProductionDecision::Retry => { } } }
fn f302(a: &PunctuationType) { match a { PunctuationType::StreamTime => { } PunctuationType::WallClockTime => { } } }
fn f303(a: &Partitions) { match a { Partitions::Default => { } Partitions::One(a0) => { is::<&i32>(a0); } Partitions::Each(a0) => { is::<&Vec<i32>>(a0); } } }
fn f304<K, V>(a: &SinkTarget<K, V>) { match a { SinkTarget::Fixed(a0) => { is::<&SourceTopic>(a0); } SinkTarget::Chosen(a0) => { is::<&Arc<dyn Fn(&K, &V, &RecordContext_) -> String + Send + Sync>>(a0); } } }
fn f305<K, V>(a: &Timestamps<K, V>) { match a { Timestamps::FailOnInvalid => { } Timestamps::SkipInvalid => { } Timestamps::PartitionTimeOnInvalid => { } Timestamps::WallClock => { } Timestamps::Extracted(a0) => { is::<&Arc<dyn Fn(&K, &V, RecordTimes) -> i64 + Send + Sync>>(a0); } } }
fn f306(a: &Bound_) { match a { Bound_::Topic => { } Bound_::Client => { } } }
fn f307(a: &Isolation) { match a { Isolation::Committed => { } Isolation::Uncommitted => { } } }
fn f308(a: &StoreRole) { match a { StoreRole::Active => { } StoreRole::Standby { lag: a0, age_ms: a1 } => { is::<&i64>(a0); is::<&i64>(a1); } StoreRole::Global => { } } }
fn f309(a: &QueryDecision) { match a { QueryDecision::Retry => { } QueryDecision::Ask(a0) => { is::<&HostInfo>(a0); } QueryDecision::GiveUp => { } } }
fn f310(a: &QueryError) { match a { QueryError::NoSuchStore { store: a0, known: a1 } => { is::<&String>(a0); is::<&Vec<String>>(a1); } QueryError::OtherTypes { store: a0, has: a1, asked: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&String>(a2); } QueryError::Invalid { store: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } QueryError::Moving { store: a0, partition: a1, reason: a2 } => { is::<&String>(a0); is::<&Option<i32>>(a1); is::<&String>(a2); } QueryError::NotHere { store: a0, partition: a1, owner: a2 } => { is::<&String>(a0); is::<&Option<i32>>(a1); is::<&Option<HostInfo>>(a2); } QueryError::Behind { store: a0, partition: a1, owner: a2, reason: a3 } => { is::<&String>(a0); is::<&i32>(a1); is::<&Option<HostInfo>>(a2); is::<&String>(a3); } QueryError::TakenBack { store: a0 } => { is::<&String>(a0); } QueryError::NotRunning { state: a0, advice: a1 } => { is::<&String>(a0); is::<&&'static str>(a1); } QueryError::Timeout { waited_ms: a0 } => { is::<&i64>(a0); } QueryError::Unconvertible { store: a0, source: a1 } => { is::<&String>(a0); is::<&SerdeError>(a1); } QueryError::State { store: a0, source: a1 } => { is::<&String>(a0); is::<&StateError>(a1); } QueryError::Unplaced { store: a0, remote: a1 } => { is::<&String>(a0); is::<&Vec<i32>>(a1); } QueryError::Ambiguous { store: a0, partitions: a1 } => { is::<&String>(a0); is::<&Vec<i32>>(a1); } QueryError::Remote { host: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } _ => {} } }
fn f311(a: &KeyValueKind) { match *a {  } }
fn f312(a: &SessionKind) { match *a {  } }
fn f313(a: &VersionedKind) { match *a {  } }
fn f314(a: &WindowKind) { match *a {  } }
fn f315(a: &RestoreEvent) { match a { RestoreEvent::Start { at: a0 } => { is::<&StorePosition>(a0); } RestoreEvent::Batch { at: a0, records: a1 } => { is::<&StorePosition>(a0); is::<&u64>(a1); } RestoreEvent::End { at: a0 } => { is::<&StorePosition>(a0); } RestoreEvent::Suspended { at: a0 } => { is::<&StorePosition>(a0); } } }
fn f316(a: &StandbyEvent) { match a { StandbyEvent::Start { task: a0, at: a1 } => { is::<&TaskId>(a0); is::<&StorePosition>(a1); } StandbyEvent::Batch { task: a0, at: a1, records: a2, last_offset: a3 } => { is::<&TaskId>(a0); is::<&StorePosition>(a1); is::<&u64>(a2); is::<&i64>(a3); } } }
fn f317(a: &FailureClass) { match a { FailureClass::Retriable => { } FailureClass::Abortable => { } FailureClass::StaleMember => { } FailureClass::Fatal => { } FailureClass::Fenced => { } FailureClass::Unknown => { } FailureClass::Stop => { } } }
fn f318(a: &RestoreFailure) { match a { RestoreFailure::Call(a0) => { is::<&CallFailure>(a0); } RestoreFailure::Fatal(a0) => { is::<&Box<Error____>>(a0); } } }
fn f319(a: &SuspendReason) { match a { SuspendReason::Promoted => { } SuspendReason::Migrated => { } } }
fn f320(a: &LogStatus) { match a { LogStatus::There { topic_id: a0, end: a1 } => { is::<&[u8; 16]>(a0); is::<&Option<i64>>(a1); } LogStatus::Refused { message: a0 } => { is::<&String>(a0); } } }
fn f321(a: &StallEvent) { match a { StallEvent::Waits => { } StallEvent::Hangs => { } } }
fn f322(a: &Evidence) { match a { Evidence::Group => { } Evidence::Records => { } Evidence::Local => { } } }
fn f323(a: &Effect_) { match a { Effect_::InitTransactions => { } Effect_::OpenProducer => { } Effect_::FetchCommitted { partitions: a0 } => { is::<&Vec<TopicPartition>>(a0); } Effect_::ResolveReset { partitions: a0 } => { is::<&Vec<(TopicPartition, StartAt)>>(a0); } Effect_::ListChangelogs { partitions: a0 } => { is::<&Vec<TopicPartition>>(a0); } Effect_::ListEnds { partitions: a0 } => { is::<&Vec<TopicPartition>>(a0); } Effect_::Restore(a0) => { is::<&RestoreJob>(a0); } Effect_::Assign { partitions: a0 } => { is::<&Vec<Assignment_>>(a0); } Effect_::Unassign { partitions: a0 } => { is::<&Vec<PartitionId>>(a0); } Effect_::Pause { partitions: a0 } => { is::<&Vec<PartitionId>>(a0); } Effect_::Resume { partitions: a0 } => { is::<&Vec<PartitionId>>(a0); } Effect_::BeginTransaction => { } Effect_::Send { epoch: a0 } => { is::<&u32>(a0); } Effect_::Flush { epoch: a0 } => { is::<&u32>(a0); } Effect_::SendOffsets { epoch: a0, offsets: a1, group: a2 } => { is::<&u32>(a0); is::<&Vec<CommittedOffset>>(a1); is::<&GroupIdentity>(a2); } Effect_::CommitTransaction { epoch: a0 } => { is::<&u32>(a0); } Effect_::AbortTransaction => { } Effect_::CommitOffsets { offsets: a0, group: a1 } => { is::<&Vec<CommittedOffset>>(a0); is::<&GroupIdentity>(a1); } Effect_::Rejoin => { } Effect_::RecreateProducer => { } Effect_::Apply { epoch: a0 } => { is::<&u32>(a0); } Effect_::Acknowledge { tasks: a0, standbys: a1 } => { is::<&Vec<TaskId>>(a0); is::<&Vec<TaskId>>(a1); } Effect_::HeartbeatNow => { } Effect_::Purge { before: a0 } => { is::<&Vec<(TopicPartition, i64)>>(a0); } } }
fn f324(a: &Outcome) { match a { Outcome::Done => { } Outcome::Committed(a0) => { is::<&Vec<(TopicPartition, Option<(i64, String)>)>>(a0); } Outcome::Started(a0) => { is::<&Vec<(TopicPartition, i64)>>(a0); } Outcome::Changelogs(a0) => { is::<&Vec<(TopicPartition, ChangelogFacts)>>(a0); } Outcome::Ends(a0) => { is::<&Vec<(TopicPartition, i64)>>(a0); } Outcome::Flushed(a0) => { is::<&Reports>(a0); } Outcome::PartlyFlushed { reports: a0, undelivered: a1, total: a2 } => { is::<&Reports>(a0); is::<&Vec<Undelivered>>(a1); is::<&u64>(a2); } Outcome::Failed(a0) => { is::<&CallFailure>(a0); } } }
fn f325(a: &ResetTo) { match a { ResetTo::Earliest => { } ResetTo::Latest => { } ResetTo::ByDuration(a0) => { is::<&Duration>(a0); } } }
fn f326(a: &StartAt) { match a { StartAt::Beginning => { } StartAt::End => { } StartAt::Time(a0) => { is::<&i64>(a0); } } }
fn f327(a: &TaskPhase) { match a { TaskPhase::Starting => { } TaskPhase::Restoring => { } TaskPhase::Running => { } } }
fn f328(a: &AbortReason) { match a { AbortReason::Refused => { } AbortReason::StaleMember => { } AbortReason::TasksLost => { } AbortReason::Undelivered => { } AbortReason::OutOfRange => { } } }
fn f329(a: &StreamThreadExceptionResponse) { match a { StreamThreadExceptionResponse::ReplaceThread => { } StreamThreadExceptionResponse::ShutdownClient => { } StreamThreadExceptionResponse::ShutdownApplication => { } } }
fn f330(a: &ThreadFailureAction) { match a { ThreadFailureAction::Replace { after_ms: a0, error: a1 } => { is::<&i64>(a0); is::<&Box<Error____>>(a1); } ThreadFailureAction::ShutdownClient(a0) => { is::<&Box<Error____>>(a0); } ThreadFailureAction::ShutdownApplication(a0) => { is::<&Box<Error____>>(a0); } } }
fn f331(a: &StoredBytes) { match a { StoredBytes::Pending => { } StoredBytes::Hash(a0) => { is::<&[u8; 16]>(a0); } StoredBytes::Absent => { } } }
fn f332<K: 'static, V>(a: &TableStore<K, V>) { match a { TableStore::Plain(a0) => { is::<&Rc<KeyValueStore<K, V>>>(a0); } TableStore::Versioned(a0) => { is::<&Rc<VersionedStore<K, V>>>(a0); } } }
fn f333<V>(a: &Update<V>) { match a { Update::NullKey => { } Update::Skipped => { } Update::Deferred => { } Update::Changed(a0, a1) => { is::<&Change<V>>(a0); is::<&i64>(a1); } } }
fn f334(a: &TransactionError) { match a { TransactionError::Fenced => { } TransactionError::NotOpen => { } TransactionError::Busy => { } } }
fn f335(a: &Retention) { match a { Retention::Known(a0) => { is::<&Option<i64>>(a0); } Retention::Denied => { } Retention::Unknown => { } } }
fn f336(a: &TopologyError_) { match a { TopologyError_::InvalidName { name: a0 } => { is::<&String>(a0); } TopologyError_::Duplicate { what: a0, name: a1 } => { is::<&&'static str>(a0); is::<&String>(a1); } TopologyError_::Unknown { node: a0, what: a1, name: a2 } => { is::<&String>(a0); is::<&&'static str>(a1); is::<&String>(a2); } TopologyError_::TopicReadTwice { topic: a0, first: a1, second: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&String>(a2); } TopologyError_::Types { parent: a0, child: a1, gives: a2, takes: a3 } => { is::<&String>(a0); is::<&String>(a1); is::<&&'static str>(a2); is::<&&'static str>(a3); } TopologyError_::StoreNotConnected { node: a0, store: a1 } => { is::<&String>(a0); is::<&String>(a1); } TopologyError_::StoreType { node: a0, store: a1, wanted: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&&'static str>(a2); } TopologyError_::CoPartitioning { counts: a0 } => { is::<&String>(a0); } TopologyError_::MissingTopics { topics: a0 } => { is::<&Vec<String>>(a0); } TopologyError_::PartitionCount { topic: a0, actual: a1, needed: a2 } => { is::<&String>(a0); is::<&i32>(a1); is::<&i32>(a2); } TopologyError_::OperatorClocks { node: a0, characters: a1, limit: a2 } => { is::<&String>(a0); is::<&usize>(a1); is::<&usize>(a2); } TopologyError_::Invalid(a0) => { is::<&String>(a0); } TopologyError_::Several(a0) => { is::<&Vec<TopologyError_>>(a0); } _ => {} } }
fn f337(a: &Fate) { match a { Fate::Kept => { } Fate::Renamed(a0) => { is::<&String>(a0); } Fate::Dropped => { } Fate::Unsure(a0) => { is::<&String>(a0); } } }
fn f338(a: &LockedTopic) { match a { LockedTopic::Own(a0) => { is::<&String>(a0); } LockedTopic::Source(a0) => { is::<&String>(a0); } } }
fn f339(a: &LockError) { match a { LockError::Line { line: a0, text: a1 } => { is::<&usize>(a0); is::<&String>(a1); } LockError::Version { found: a0 } => { is::<&String>(a0); } _ => {} } }
fn f340(a: &LockVerdict) { match a { LockVerdict::Compatible => { } LockVerdict::Rename => { } LockVerdict::NeedsReset => { } } }
fn f341(a: &AutoOffsetReset) { match a { AutoOffsetReset::Configured => { } AutoOffsetReset::Earliest => { } AutoOffsetReset::Latest => { } AutoOffsetReset::ByDuration(a0) => { is::<&Duration>(a0); } AutoOffsetReset::None => { } } }
fn f342(a: &ChangelogKind) { match a { ChangelogKind::KeyValue => { } ChangelogKind::Windowed { retention_ms: a0 } => { is::<&i64>(a0); } ChangelogKind::JoinWindow { retention_ms: a0 } => { is::<&i64>(a0); } ChangelogKind::Versioned { history_retention_ms: a0 } => { is::<&i64>(a0); } } }
fn f343(a: &NodeKind) { match a { NodeKind::Source { topics: a0, factory: a1, reset: a2, pattern: a3 } => { is::<&Vec<SourceTopic>>(a0); is::<&Arc<dyn SourceFactory>>(a1); is::<&AutoOffsetReset>(a2); is::<&Option<TopicPattern>>(a3); } NodeKind::Processor { factory: a0 } => { is::<&Arc<dyn NodeFactory>>(a0); } NodeKind::Sink { topic: a0, factory: a1 } => { is::<&SinkTopic>(a0); is::<&Arc<dyn NodeFactory>>(a1); } } }
fn f344(a: &SinkTopic) { match a { SinkTopic::Static(a0) => { is::<&SourceTopic>(a0); } SinkTopic::Dynamic(a0) => { is::<&String>(a0); } } }
fn f345(a: &DslStore) { match a { DslStore::RocksDb => { } DslStore::InMemory => { } } }
fn f346(a: &DslStoreFormat) { match a { DslStoreFormat::Default => { } DslStoreFormat::Headers => { } } }
fn f347(a: &Placement) { match a { Placement::Unknown => { } Placement::Key(a0) => { is::<&KeyPart>(a0); } Placement::Everywhere => { } Placement::Subscription { foreign: a0, primary: a1, answers: a2 } => { is::<&KeyPart>(a0); is::<&KeyPart>(a1); is::<&Arc<str>>(a2); } } }
fn f348<'a>(a: &Operation<'a>) { match a { Operation::Poll { topic: a0, partition: a1, records: a2 } => { is::<&&'a str>(a0); is::<&i32>(a1); is::<&usize>(a2); } Operation::Process { topic: a0, partition: a1, offset: a2, task: a3 } => { is::<&&'a str>(a0); is::<&i32>(a1); is::<&i64>(a2); is::<&TaskId>(a3); } Operation::Send { topic: a0 } => { is::<&&'a str>(a0); } Operation::Commit => { } } }
fn f349(a: &ClassicStep) { match a { ClassicStep::Join(a0) => { is::<&JoinGroupRequest>(a0); } ClassicStep::Sync(a0) => { is::<&SyncGroupRequest>(a0); } ClassicStep::Heartbeat(a0) => { is::<&ClassicHeartbeatRequest>(a0); } ClassicStep::Leave(a0) => { is::<&LeaveGroupRequest>(a0); } ClassicStep::Topics { timeout_ms: a0 } => { is::<&u64>(a0); } ClassicStep::Wait { until_ms: a0 } => { is::<&i64>(a0); } ClassicStep::Elsewhere => { } ClassicStep::End => { } } }
fn f350(a: &TopicsReport) { match a { TopicsReport::Ready(a0) => { is::<&TaskLayout>(a0); } TopicsReport::NotReady(a0) => { is::<&Vec<Status>>(a0); } TopicsReport::Unknown(a0) => { is::<&String>(a0); } } }
fn f351(a: &BatchKind) { match a { BatchKind::Plain => { } BatchKind::Transactional => { } BatchKind::Marker { commits: a0 } => { is::<&bool>(a0); } } }
fn f352(a: &WireError) { match a { WireError::Truncated { at: a0, needed: a1, left: a2 } => { is::<&usize>(a0); is::<&usize>(a1); is::<&usize>(a2); } WireError::Impossible { what: a0, value: a1, at: a2 } => { is::<&&'static str>(a0); is::<&i64>(a1); is::<&usize>(a2); } WireError::NotUtf8 { at: a0 } => { is::<&usize>(a0); } WireError::LeftOver { left: a0 } => { is::<&usize>(a0); } WireError::Correlation { expected: a0, got: a1 } => { is::<&i32>(a0); is::<&i32>(a1); } _ => {} } }
fn f353(a: &MembershipError) { match a { MembershipError::StreamsGroupsUnsupported { group: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } MembershipError::TopologyChanged { group: a0, differences: a1, broker_message: a2 } => { is::<&String>(a0); is::<&Vec<String>>(a1); is::<&String>(a2); } MembershipError::NotAStreamsGroup { group: a0, broker_message: a1 } => { is::<&String>(a0); is::<&String>(a1); } MembershipError::OtherProtocol { group: a0 } => { is::<&String>(a0); } MembershipError::BrokersTooOld { group: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } MembershipError::GroupAuthorization { group: a0, broker_message: a1 } => { is::<&String>(a0); is::<&String>(a1); } MembershipError::GroupDeletion { group: a0 } => { is::<&String>(a0); } MembershipError::TopicAuthorization { group: a0, broker_message: a1 } => { is::<&String>(a0); is::<&String>(a1); } MembershipError::GroupFull { group: a0, broker_message: a1 } => { is::<&String>(a0); is::<&String>(a1); } MembershipError::InvalidTopology { group: a0, code: a1, broker_message: a2 } => { is::<&String>(a0); is::<&i16>(a1); is::<&String>(a2); } MembershipError::TopologyNotDescribable { reason: a0 } => { is::<&String>(a0); } MembershipError::Protocol { group: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } MembershipError::Unexpected { group: a0, code: a1, broker_message: a2 } => { is::<&String>(a0); is::<&i16>(a1); is::<&String>(a2); } MembershipError::Unreachable { group: a0, bootstrap: a1, failing_ms: a2, cause: a3 } => { is::<&String>(a0); is::<&String>(a1); is::<&i64>(a2); is::<&String>(a3); } MembershipError::Security { group: a0, server: a1, reason: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&String>(a2); } MembershipError::ClusterAuthorization => { } MembershipError::RequestUnknown { server: a0, request: a1, version: a2 } => { is::<&String>(a0); is::<&i16>(a1); is::<&i16>(a2); } MembershipError::Setting { key: a0, value: a1, reason: a2 } => { is::<&&'static str>(a0); is::<&String>(a1); is::<&String>(a2); } _ => {} } }
fn f354(a: &LostReason) { match a { LostReason::Fenced => { } LostReason::GroupDeleted => { } LostReason::PollIntervalExceeded => { } LostReason::OutOfStep => { } LostReason::ClaimInDoubt => { } _ => {} } }
fn f355(a: &MembershipCommand) { match a { MembershipCommand::Owned { assignment: a0, active: a1, standby: a2 } => { is::<&u64>(a0); is::<&Vec<TaskId>>(a1); is::<&Vec<TaskId>>(a2); } MembershipCommand::TaskOffsets { offsets: a0 } => { is::<&Vec<(TaskId, i64, i64)>>(a0); } MembershipCommand::HeartbeatNow => { } MembershipCommand::Alive { at_ms: a0 } => { is::<&i64>(a0); } MembershipCommand::Rejoin { member_id: a0 } => { is::<&String>(a0); } MembershipCommand::Leave { shutdown_application: a0 } => { is::<&bool>(a0); } } }
fn f356(a: &MembershipEvent) { match a { MembershipEvent::Assigned { assignment: a0, member: a1, active: a2, standby: a3, ready: a4, status: a5 } => { is::<&u64>(a0); is::<&MemberEpoch>(a1); is::<&Vec<TaskId>>(a2); is::<&Vec<TaskId>>(a3); is::<&bool>(a4); is::<&Vec<Status>>(a5); } MembershipEvent::Rebalancing { assignment: a0 } => { is::<&u64>(a0); } MembershipEvent::Epoch { member: a0 } => { is::<&MemberEpoch>(a0); } MembershipEvent::Status { ready: a0, status: a1 } => { is::<&bool>(a0); is::<&Vec<Status>>(a1); } MembershipEvent::Endpoints { endpoints: a0 } => { is::<&Vec<EndpointPartitions>>(a0); } MembershipEvent::Lost { assignment: a0, reason: a1 } => { is::<&u64>(a0); is::<&LostReason>(a1); } MembershipEvent::Refused { error: a0 } => { is::<&MembershipError>(a0); } MembershipEvent::Fatal { error: a0 } => { is::<&MembershipError>(a0); } MembershipEvent::Left => { } } }
fn f357(a: &StatusCode) { match a { StatusCode::StaleTopology => { } StatusCode::MissingSourceTopics => { } StatusCode::IncorrectlyPartitionedTopics => { } StatusCode::MissingInternalTopics => { } StatusCode::ShutdownApplication => { } StatusCode::AssignmentDelayed => { } StatusCode::Unknown(a0) => { is::<&i8>(a0); } _ => {} } }
fn f358(a: &Step) { match a { Step::Heartbeat(a0) => { is::<&Box<HeartbeatRequest>>(a0); } Step::Describe(a0) => { is::<&DescribeRequest>(a0); } Step::Wait { until_ms: a0 } => { is::<&i64>(a0); } Step::End => { } } }
fn f359(a: &Answer__) { match a { Answer__::Accepted => { } Answer__::OtherCoordinator => { } Answer__::Retry => { } Answer__::Fenced => { } Answer__::NotFound => { } Answer__::TopicAuthorization => { } Answer__::Refused(a0) => { is::<&i16>(a0); } } }
fn f360(a: &Coordination) { match a { Coordination::Keep => { } Coordination::FindAgain => { } } }
fn f361(a: &TopologyError) { match a { TopologyError::CopartitionTopicUnknown { subtopology: a0, topic: a1 } => { is::<&u32>(a0); is::<&String>(a1); } TopologyError::TooManyTopics { subtopology: a0 } => { is::<&u32>(a0); } _ => {} } }
fn f362(a: &HeldAnswer) { match a { HeldAnswer::Joined(a0) => { is::<&JoinGroupResponse>(a0); } HeldAnswer::Synced(a0) => { is::<&SyncGroupResponse>(a0); } } }
fn f363(a: &Instruction) { match a { Instruction::DeleteKeyNoPropagate => { } Instruction::DeleteKeyAndPropagate => { } Instruction::PropagateNullIfNoForeignValue => { } Instruction::PropagateOnlyIfForeignValue => { } } }
fn f364(a: &CodecError) { match a { CodecError::Truncated { what: a0, needed: a1, left: a2 } => { is::<&&'static str>(a0); is::<&usize>(a1); is::<&usize>(a2); } CodecError::Invalid { what: a0, message: a1 } => { is::<&&'static str>(a0); is::<&String>(a1); } _ => {} } }
fn f365(a: &JoinSide) { match a { JoinSide::Left => { } JoinSide::Right => { } } }
fn f366(a: &ListEncoding) { match a { ListEncoding::Fixed(a0) => { is::<&usize>(a0); } ListEncoding::Variable => { } } }
fn f367(a: &FetchErrorKind) { match a { FetchErrorKind::Unreadable { offset: a0 } => { is::<&i64>(a0); } FetchErrorKind::OutOfRange { offset: a0 } => { is::<&i64>(a0); } FetchErrorKind::TopicAuthorization => { } FetchErrorKind::GroupAuthorization => { } FetchErrorKind::UnknownTopic => { } FetchErrorKind::Authentication => { } FetchErrorKind::Transport => { } FetchErrorKind::Fatal => { } FetchErrorKind::Other(a0) => { is::<&i32>(a0); } _ => {} } }
fn f368(a: &Fetched) { match a { Fetched::Records(a0) => { is::<&PartitionBatch>(a0); } Fetched::Eof { partition: a0, incarnation: a1, offset: a2 } => { is::<&PartitionId>(a0); is::<&u64>(a1); is::<&i64>(a2); } Fetched::Error(a0) => { is::<&FetchError>(a0); } } }
fn f369(a: &SerdeError) { match a { SerdeError::Null { what: a0, type_name: a1 } => { is::<&&'static str>(a0); is::<&&'static str>(a1); } SerdeError::Length { type_name: a0, expected: a1, actual: a2 } => { is::<&&'static str>(a0); is::<&usize>(a1); is::<&usize>(a2); } SerdeError::Convert { type_name: a0, message: a1 } => { is::<&&'static str>(a0); is::<&String>(a1); } SerdeError::Unavailable { message: a0 } => { is::<&String>(a0); } _ => {} } }
fn f370(a: &Encoding) { match a { Encoding::Json => { } Encoding::Binary => { } } }
fn f371(a: &WindowEnds) { match a { WindowEnds::Size(a0) => { is::<&i64>(a0); } WindowEnds::Rule(a0) => { is::<&&'static dyn WindowRule>(a0); } } }
fn f372(a: &Role) { match a { Role::Input => { } Role::Output => { } Role::Own => { } } }
fn f373(a: &IdField) { match a { IdField::Key => { } IdField::Value => { } IdField::Header(a0) => { is::<&String>(a0); } IdField::Json(a0) => { is::<&Vec<String>>(a0); } } }
fn f374(a: &RecordState) { match a { RecordState::Committed => { } RecordState::Aborted => { } RecordState::Open => { } RecordState::Unknown => { } } }
fn f375(a: &Resource) { match a { Resource::Topic => { } Resource::Group => { } Resource::TransactionalId => { } } }
fn f376(a: &RedriveRisk) { match a { RedriveRisk::Duplicate(a0) => { is::<&String>(a0); } RedriveRisk::PossibleDuplicate(a0) => { is::<&String>(a0); } RedriveRisk::Late(a0) => { is::<&String>(a0); } RedriveRisk::Unknown => { } RedriveRisk::BeforeRestore => { } _ => {} } }
fn f377(a: &ReshardBlocker) { match a { ReshardBlocker::NeverRan(a0) => { is::<&String>(a0); } ReshardBlocker::SameId => { } ReshardBlocker::InUse(a0) => { is::<&String>(a0); } ReshardBlocker::Incomplete(a0) => { is::<&String>(a0); } ReshardBlocker::NoClocks(a0) => { is::<&TopicPartition>(a0); } ReshardBlocker::DeadLetters(a0) => { is::<&u64>(a0); } ReshardBlocker::Overlap { topic: a0, behind_ms: a1 } => { is::<&String>(a0); is::<&i64>(a1); } ReshardBlocker::TopicsExist(a0) => { is::<&Vec<String>>(a0); } ReshardBlocker::NothingChanged => { } ReshardBlocker::MissingTopic(a0) => { is::<&String>(a0); } ReshardBlocker::UnnamedInput { old: a0, new: a1 } => { is::<&String>(a0); is::<&String>(a1); } ReshardBlocker::WrongInput { old: a0, new: a1 } => { is::<&String>(a0); is::<&String>(a1); } ReshardBlocker::UnequalInputs(a0) => { is::<&Vec<String>>(a0); } ReshardBlocker::WouldFail(a0) => { is::<&String>(a0); } ReshardBlocker::UnknownKeys(a0) => { is::<&String>(a0); } ReshardBlocker::SourceTopic(a0) => { is::<&String>(a0); } ReshardBlocker::Unread { topic: a0, records: a1 } => { is::<&String>(a0); is::<&u64>(a1); } ReshardBlocker::MisplacedInput { at: a0, offset: a1, belongs: a2 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); is::<&i32>(a2); } ReshardBlocker::MisplacedRow { at: a0, offset: a1 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); } ReshardBlocker::OpenWindow { at: a0, offset: a1, end_ms: a2 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); is::<&i64>(a2); } _ => {} } }
fn f378(a: &SavepointKind) { match a { SavepointKind::Regular => { } SavepointKind::Replaced => { } SavepointKind::Superseded => { } _ => {} } }
fn f379(a: &SavepointError) { match a { SavepointError::Storage(a0) => { is::<&BoxError>(a0); } SavepointError::Cluster(a0) => { is::<&BoxError>(a0); } SavepointError::NotFound(a0) => { is::<&String>(a0); } SavepointError::Damaged { name: a0, reason: a1, .. } => { is::<&String>(a0); is::<&String>(a1); } SavepointError::Refused(a0) => { is::<&String>(a0); } SavepointError::NoCut(a0) => { is::<&String>(a0); } SavepointError::Unfinished(a0) => { is::<&Box<SavepointError>>(a0); } _ => {} } }
fn f380(a: &UpgradeBlocker) { match a { UpgradeBlocker::Unusable(a0) => { is::<&LockFinding>(a0); } UpgradeBlocker::Unsure { name: a0, like: a1 } => { is::<&String>(a0); is::<&String>(a1); } UpgradeBlocker::Unread { topic: a0, records: a1, known: a2 } => { is::<&String>(a0); is::<&u64>(a1); is::<&bool>(a2); } UpgradeBlocker::Taken { from: a0, to: a1 } => { is::<&String>(a0); is::<&String>(a1); } UpgradeBlocker::Partitions { topic: a0, there: a1, wanted: a2 } => { is::<&String>(a0); is::<&i32>(a1); is::<&i32>(a2); } UpgradeBlocker::GeneratedNames { changelogs: a0 } => { is::<&Vec<String>>(a0); } UpgradeBlocker::Unpaired { dropped: a0, added: a1 } => { is::<&Vec<String>>(a0); is::<&Vec<String>>(a1); } UpgradeBlocker::ProcessedAhead { topic: a0 } => { is::<&String>(a0); } _ => {} } }
fn f381(a: &SavedError) { match a { SavedError::Unreadable(a0) => { is::<&Error_>(a0); } SavedError::Version { found: a0 } => { is::<&u32>(a0); } SavedError::OtherApplication { found: a0 } => { is::<&String>(a0); } _ => {} } }
fn f382(a: &GroupType) { match a { GroupType::Absent => { } GroupType::Streams { topology: a0 } => { is::<&Vec<String>>(a0); } GroupType::Classic => { } GroupType::Consumer => { } } }
fn f383(a: &Outcome_) { match a { Outcome_::NoGroup => { } Outcome_::TakesAnyTopology => { } Outcome_::SameTopology => { } Outcome_::Restored => { } Outcome_::TakenOver => { } } }
fn f384(a: &Step_) { match a { Step_::Save => { } Step_::Delete => { } Step_::Commit(a0) => { is::<&Vec<GroupOffset>>(a0); } Step_::Done(a0) => { is::<&Outcome_>(a0); } } }
fn f385(a: &EmitStrategy) { match a { EmitStrategy::OnWindowUpdate => { } EmitStrategy::OnWindowClose => { } } }
fn f386(a: &CheckError) { match a { CheckError::Missing { path: a0 } => { is::<&PathBuf>(a0); } CheckError::Changed { path: a0, verdict: a1, report: a2 } => { is::<&PathBuf>(a0); is::<&LockVerdict>(a1); is::<&LockReport>(a2); } CheckError::Unreadable { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&LockError>(a1); } CheckError::Io { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&Error___>(a1); } CheckError::Topology(a0) => { is::<&TopologyError_>(a0); } _ => {} } }
fn f387(a: &ServerError) { match a { ServerError::Listen { address: a0, source: a1 } => { is::<&SocketAddr>(a0); is::<&Error___>(a1); } ServerError::Tls { what: a0, source: a1 } => { is::<&String>(a0); is::<&BoxError>(a1); } ServerError::Recorder => { } ServerError::Thread(a0) => { is::<&Error___>(a0); } _ => {} } }
fn f388(a: &Scope) { match a { Scope::Read => { } Scope::SendEvents => { } Scope::ManageAccounts => { } Scope::Operate => { } _ => {} } }
fn f389(a: &ViewError) { match a { ViewError::Query(a0) => { is::<&QueryError>(a0); } ViewError::Status(a0, a1) => { is::<&u16>(a0); is::<&String>(a1); } } }
fn f390(a: &PeriodState) { match a { PeriodState::Open => { } PeriodState::Draft => { } PeriodState::Final => { } } }
fn f391(a: &AccountAction) { match a { AccountAction::Subscribe { at: a0, schedule: a1, plan: a2, keep_period: a3, replace_scheduled: a4, .. } => { is::<&Option<Time>>(a0); is::<&Schedule>(a1); is::<&PricePlan>(a2); is::<&bool>(a3); is::<&bool>(a4); } AccountAction::Cancel { at: a0, replace_scheduled: a1, .. } => { is::<&Option<Time>>(a0); is::<&bool>(a1); } AccountAction::Grant(a0) => { is::<&GrantTerms>(a0); } AccountAction::Revoke { at: a0, .. } => { is::<&Option<Time>>(a0); } AccountAction::Rerate { period: a0, plan: a1, apply: a2, .. } => { is::<&Time>(a0); is::<&PricePlan>(a1); is::<&bool>(a2); } AccountAction::Withdraw { at: a0, .. } => { is::<&Option<Time>>(a0); } _ => {} } }
fn f392(a: &GrantScope) { match a { GrantScope::All => { } GrantScope::Usage => { } _ => {} } }
fn f393(a: &Action) { match a { Action::Subscribe { at: a0, schedule: a1, plan: a2 } => { is::<&Time>(a0); is::<&Schedule>(a1); is::<&Plan__>(a2); } Action::Cancel { at: a0 } => { is::<&Time>(a0); } Action::Grant(a0) => { is::<&Grant>(a0); } Action::Rerate { period: a0, plan: a1, apply: a2 } => { is::<&Time>(a0); is::<&Plan__>(a1); is::<&bool>(a2); } } }
fn f394(a: &RoundingMode) { match a { RoundingMode::HalfAway => { } RoundingMode::HalfEven => { } RoundingMode::Ceil => { } RoundingMode::Floor => { } } }
fn f395(a: &Message) { match a { Message::Usage(a0) => { is::<&Event_>(a0); } Message::Correction { id: a0, time: a1, original: a2, replacement: a3 } => { is::<&String>(a0); is::<&Time>(a1); is::<&Event_>(a2); is::<&Option<Event_>>(a3); } } }
fn f396(a: &LineKind) { match a { LineKind::Fee => { } LineKind::Usage => { } LineKind::Unpriced => { } LineKind::Minimum => { } } }
fn f397(a: &RejectReason) { match a { RejectReason::Invalid => { } RejectReason::NoMeter => { } RejectReason::TooOld => { } RejectReason::UnknownOriginal => { } RejectReason::NoSubscription => { } RejectReason::Limit => { } RejectReason::Refused => { } RejectReason::Adjusted => { } _ => {} } }
fn f398(a: &StatementKind) { match a { StatementKind::Draft => { } StatementKind::Final => { } StatementKind::Correction => { } StatementKind::Preview => { } } }
fn f399(a: &Price) { match a { Price::PerUnit(a0) => { is::<&Decimal>(a0); } Price::Graduated(a0) => { is::<&Vec<Tier>>(a0); } Price::Volume(a0) => { is::<&Vec<Tier>>(a0); } Price::Package { size: a0, price: a1, free: a2 } => { is::<&Decimal>(a0); is::<&Decimal>(a1); is::<&Decimal>(a2); } Price::GraduatedBlocks(a0) => { is::<&Vec<Blocks>>(a0); } Price::VolumeBlocks(a0) => { is::<&Vec<Blocks>>(a0); } Price::Percentage(a0) => { is::<&Percentage>(a0); } } }
fn f400(a: &Unit_) { match a { Unit_::Hour => { } Unit_::Day => { } Unit_::Week => { } Unit_::Month => { } Unit_::Quarter => { } Unit_::Year => { } } }
fn f401(a: &OutboxError) { match a { OutboxError::Database { doing: a0, source: a1 } => { is::<&&'static str>(a0); is::<&Error_______>(a1); } OutboxError::DatabaseSlow { doing: a0, limit: a1 } => { is::<&&'static str>(a0); is::<&Duration>(a1); } OutboxError::Store { doing: a0, source: a1 } => { is::<&&'static str>(a0); is::<&BoxError>(a1); } OutboxError::Config(a0) => { is::<&String>(a0); } OutboxError::Kafka { doing: a0, reason: a1 } => { is::<&&'static str>(a0); is::<&String>(a1); } OutboxError::Renamed { known: a0, given: a1 } => { is::<&String>(a0); is::<&String>(a1); } OutboxError::ReceiptsLost { slot: a0, topic: a1, batch: a2, offset: a3 } => { is::<&i32>(a0); is::<&String>(a1); is::<&i64>(a2); is::<&i64>(a3); } OutboxError::DatabaseIsOlder { slot: a0, committed: a1, claimed: a2 } => { is::<&i32>(a0); is::<&i64>(a1); is::<&i64>(a2); } OutboxError::SinkMismatch { sink: a0, topic: a1, reason: a2, .. } => { is::<&String>(a0); is::<&String>(a1); is::<&String>(a2); } _ => {} } }
fn f402<E>(a: &InboxError<E>) { match a { InboxError::Work(a0) => { is::<&E>(a0); } InboxError::Database(a0) => { is::<&OutboxError>(a0); } } }
fn f403<T>(a: &Once<T>) { match a { Once::Now(a0) => { is::<&T>(a0); } Once::Before => { } } }
fn f404(a: &Seen) { match a { Seen::Never => { } Seen::Before(a0) => { is::<&Option<Vec<u8>>>(a0); } } }
fn f405(a: &ProviderError) { match a { ProviderError::Refused(a0) => { is::<&String>(a0); } ProviderError::NotDone(a0) => { is::<&String>(a0); } ProviderError::Unknown(a0) => { is::<&String>(a0); } } }
fn f406(a: &BreakerState) { match a { BreakerState::Closed => { } BreakerState::Open => { } BreakerState::HalfOpen => { } } }
fn f407(a: &CallError) { match a { CallError::Refused(a0) => { is::<&String>(a0); } CallError::Paused { retry_ms: a0 } => { is::<&i64>(a0); } CallError::Unknown { tries: a0, last: a1 } => { is::<&u32>(a0); is::<&ProviderError>(a1); } CallError::KeyReused(a0) => { is::<&String>(a0); } CallError::BadKey => { } CallError::Json(a0) => { is::<&Error_>(a0); } CallError::Database(a0) => { is::<&OutboxError>(a0); } _ => {} } }
fn f408(a: &Effect__) { match a { Effect__::TakeSlot => { } Effect__::OpenProducer(a0) => { is::<&Slot>(a0); } Effect__::ReadReceipt(a0) => { is::<&Slot>(a0); } Effect__::Settle(a0, a1) => { is::<&Slot>(a0); is::<&Option<Receipt>>(a1); } Effect__::Claim(a0, a1) => { is::<&Slot>(a0); is::<&usize>(a1); } Effect__::Send(a0, a1) => { is::<&Slot>(a0); is::<&i64>(a1); } Effect__::Commit(a0, a1) => { is::<&Slot>(a0); is::<&i64>(a1); } Effect__::MarkSent(a0, a1) => { is::<&Slot>(a0); is::<&Receipt>(a1); } Effect__::Release(a0, a1, a2) => { is::<&Slot>(a0); is::<&i64>(a1); is::<&Vec<Refusal>>(a2); } Effect__::KeepHouse(a0) => { is::<&Slot>(a0); } Effect__::Leave(a0) => { is::<&Slot>(a0); } Effect__::Wait(a0) => { is::<&u64>(a0); } Effect__::Stopped => { } } }
fn f409(a: &Outcome__) { match a { Outcome__::Done => { } Outcome__::Slot(a0) => { is::<&Option<Slot>>(a0); } Outcome__::Receipt(a0) => { is::<&Option<Receipt>>(a0); } Outcome__::Claimed(a0) => { is::<&Option<(i64, usize)>>(a0); } Outcome__::Refused(a0) => { is::<&Vec<Refusal>>(a0); } Outcome__::Committed(a0) => { is::<&Option<i64>>(a0); } Outcome__::Kept { orphans: a0, more: a1 } => { is::<&bool>(a0); is::<&bool>(a1); } Outcome__::Lost => { } Outcome__::Failed => { } } }
fn f410(a: &Operation_) { match a { Operation_::Create => { } Operation_::Read => { } Operation_::Update => { } Operation_::Delete => { } Operation_::Truncate => { } Operation_::Message => { } } }
fn f411<T>(a: &Column<T>) { match a { Column::Value(a0) => { is::<&T>(a0); } Column::Unchanged => { } } }
fn f412(a: &SnapshotError) { match a { SnapshotError::Address(a0) => { is::<&String>(a0); } SnapshotError::Store(a0) => { is::<&String>(a0); } SnapshotError::File { action: a0, path: a1, source: a2 } => { is::<&&'static str>(a0); is::<&PathBuf>(a1); is::<&Error___>(a2); } SnapshotError::Damaged { object: a0, what: a1 } => { is::<&String>(a0); is::<&String>(a1); } SnapshotError::TooLong { limit_s: a0 } => { is::<&u64>(a0); } SnapshotError::Threads(a0) => { is::<&Error___>(a0); } SnapshotError::Stopped => { } _ => {} } }
fn f413(a: &Cleanup) { match a { Cleanup::Compact => { } Cleanup::Delete => { } Cleanup::CompactDelete => { } } }
fn f414(a: &RestoreReason) { match a { RestoreReason::NoPosition => { } RestoreReason::CompactedAway => { } RestoreReason::DeletionsMayBeGone => { } RestoreReason::AheadOfGroup => { } } }
fn f415(a: &StopReason) { match a { StopReason::TopicRecreated => { } StopReason::PositionBeyondEnd { position: a0, end: a1 } => { is::<&i64>(a0); is::<&i64>(a1); } } }
fn f416(a: &Verdict) { match a { Verdict::Current => { } Verdict::Tail { from: a0, to: a1 } => { is::<&i64>(a0); is::<&i64>(a1); } Verdict::FullRestore { reason: a0, from: a1, to: a2 } => { is::<&RestoreReason>(a0); is::<&i64>(a1); is::<&i64>(a2); } Verdict::KeepRowsFrom { from: a0, to: a1 } => { is::<&i64>(a0); is::<&i64>(a1); } Verdict::Stop { reason: a0 } => { is::<&StopReason>(a0); } } }
fn f417(a: &MemorySource) { match a { MemorySource::Given => { } MemorySource::ControlGroup => { } MemorySource::Machine => { } MemorySource::Fallback => { } } }
fn f418(a: &IdentityOrigin) { match a { IdentityOrigin::Created => { } IdentityOrigin::Kept => { } IdentityOrigin::Given => { } IdentityOrigin::Replaced { reason: a0 } => { is::<&String>(a0); } } }
fn f419(a: &StateError) { match a { StateError::Locked { path: a0, holder: a1 } => { is::<&PathBuf>(a0); is::<&String>(a1); } StateError::TaskBusy { task: a0 } => { is::<&String>(a0); } StateError::Foreign { path: a0, found: a1 } => { is::<&PathBuf>(a0); is::<&String>(a1); } StateError::NewerFormat { path: a0, found: a1, known: a2 } => { is::<&PathBuf>(a0); is::<&u32>(a1); is::<&u32>(a2); } StateError::JavaDirectory { path: a0, found: a1 } => { is::<&PathBuf>(a0); is::<&String>(a1); } StateError::DiskFull { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&BoxError_>(a1); } StateError::Permission { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&BoxError_>(a1); } StateError::Io { action: a0, path: a1, source: a2 } => { is::<&&'static str>(a0); is::<&PathBuf>(a1); is::<&BoxError_>(a2); } StateError::Storage { task: a0, action: a1, source: a2 } => { is::<&String>(a0); is::<&&'static str>(a1); is::<&BoxError_>(a2); } StateError::Corrupt { task: a0, path: a1, source: a2 } => { is::<&String>(a0); is::<&PathBuf>(a1); is::<&BoxError_>(a2); } StateError::Unreadable { task: a0, what: a1, path: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&PathBuf>(a2); } StateError::UnknownStore { task: a0, store: a1 } => { is::<&String>(a0); is::<&String>(a1); } StateError::WrongKind { task: a0, store: a1, found: a2, wanted: a3 } => { is::<&String>(a0); is::<&String>(a1); is::<&&'static str>(a2); is::<&&'static str>(a3); } StateError::InvalidSpec { store: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } StateError::InvalidWindowKey { store: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } StateError::Closed { task: a0 } => { is::<&String>(a0); } StateError::EpochOrder { task: a0, reason: a1 } => { is::<&String>(a0); is::<&&'static str>(a1); } _ => {} } }
fn f420<'a>(a: &Change__<'a>) { match a { Change__::DeleteBelow(a0) => { is::<&&'a [u8]>(a0); } Change__::Put(a0, a1) => { is::<&&'a [u8]>(a0); is::<&&'a [u8]>(a1); } Change__::Delete(a0) => { is::<&&'a [u8]>(a0); } } }
fn f421(a: &StoreQuery) { match a { StoreQuery::Get { key: a0 } => { is::<&Vec<u8>>(a0); } StoreQuery::Range { from: a0, to: a1, direction: a2 } => { is::<&Option<Vec<u8>>>(a0); is::<&Option<Vec<u8>>>(a1); is::<&Direction_>(a2); } StoreQuery::Prefix { prefix: a0 } => { is::<&Vec<u8>>(a0); } StoreQuery::Window { key: a0, start_ms: a1 } => { is::<&Vec<u8>>(a0); is::<&i64>(a1); } StoreQuery::Windows { from: a0, to: a1, from_ms: a2, to_ms: a3, direction: a4 } => { is::<&Option<Vec<u8>>>(a0); is::<&Option<Vec<u8>>>(a1); is::<&i64>(a2); is::<&i64>(a3); is::<&Direction_>(a4); } StoreQuery::Sessions { key: a0, from_end_ms: a1, to_start_ms: a2 } => { is::<&Option<Vec<u8>>>(a0); is::<&i64>(a1); is::<&i64>(a2); } StoreQuery::Version { key: a0, as_of_ms: a1 } => { is::<&Vec<u8>>(a0); is::<&i64>(a1); } StoreQuery::Versions { key: a0, from_ms: a1, to_ms: a2, direction: a3 } => { is::<&Vec<u8>>(a0); is::<&i64>(a1); is::<&i64>(a2); is::<&Direction_>(a3); } } }
fn f422(a: &Direction_) { match a { Direction_::Forward => { } Direction_::Reverse => { } } }
fn f423(a: &Statistic) { match a { Statistic::Total(a0) => { is::<&u64>(a0); } Statistic::Hits { hits: a0, misses: a1 } => { is::<&u64>(a0); is::<&u64>(a1); } Statistic::Milliseconds(a0) => { is::<&f64>(a0); } } }
fn f424(a: &StoreKind) { match a { StoreKind::KeyValue => { } StoreKind::Window { retention_ms: a0, segment_interval_ms: a1, retain_duplicates: a2 } => { is::<&i64>(a0); is::<&i64>(a1); is::<&bool>(a2); } StoreKind::Session { retention_ms: a0, segment_interval_ms: a1 } => { is::<&i64>(a0); is::<&i64>(a1); } StoreKind::Versioned { history_retention_ms: a0, segment_interval_ms: a1 } => { is::<&i64>(a0); is::<&i64>(a1); } StoreKind::Expiring { default_ttl_ms: a0 } => { is::<&i64>(a0); } _ => {} } }
fn f425<'r>(a: &ExpiringChange<'r>) { match a { ExpiringChange::Row(a0, a1, a2) => { is::<&&'r [u8]>(a0); is::<&Option<&'r [u8]>>(a1); is::<&i64>(a2); } ExpiringChange::Pack(a0, a1) => { is::<&&'r [u8]>(a0); is::<&Vec<(&'r [u8], Vec<u8>, i64)>>(a1); } ExpiringChange::PackExpired(a0) => { is::<&&'r [u8]>(a0); } } }
fn f426(a: &VersionPut) { match a { VersionPut::Expired => { } VersionPut::Latest => { } VersionPut::Before(a0) => { is::<&i64>(a0); } } }
fn f427(a: &Error______) { match a { Error______::JavaMissing { searched: a0, needed: a1 } => { is::<&String>(a0); is::<&u32>(a1); } Error______::JavaTooOld { path: a0, found: a1, needed: a2 } => { is::<&PathBuf>(a0); is::<&u32>(a1); is::<&u32>(a2); } Error______::MavenMissing { version: a0, cache: a1 } => { is::<&String>(a0); is::<&PathBuf>(a1); } Error______::Fetch { version: a0, output: a1 } => { is::<&String>(a0); is::<&String>(a1); } Error______::Home { path: a0, reason: a1 } => { is::<&PathBuf>(a0); is::<&String>(a1); } Error______::Io { what: a0, path: a1, source: a2 } => { is::<&&'static str>(a0); is::<&PathBuf>(a1); is::<&Error___>(a2); } Error______::BrokerStart { reason: a0, log: a1, tail: a2 } => { is::<&String>(a0); is::<&PathBuf>(a1); is::<&String>(a2); } Error______::ExternalBroker { action: a0, bootstrap: a1 } => { is::<&&'static str>(a0); is::<&String>(a1); } Error______::Timeout { waiting_for: a0, waited: a1, seen: a2 } => { is::<&String>(a0); is::<&Duration>(a1); is::<&String>(a2); } Error______::Child { program: a0, reason: a1, tail: a2 } => { is::<&PathBuf>(a0); is::<&String>(a1); is::<&String>(a2); } Error______::Usage(a0) => { is::<&String>(a0); } _ => {} } }
fn f428<T: Parser>() -> T { parse::<T>() }
fn f429(a: Result<(), impl Into<BoxError>>) -> ExitCode { exit_code(a) }
fn f430(a: &str) -> Result<(), AppError> { init_logging(a) }
fn f431() -> String { render_documentation() }
fn f432(a: impl IntoIterator<Item = (String, String)>) -> Vec<(String, String)> { env_properties(a) }
fn f433(a: &str) -> Option<&'static Key__> { find_(a) }
fn f434<'h>(a: &'h Headers, b: &str) -> Option<impl Iterator<Item = &'h str> + use<'h>> { listed(a, b) }
fn f435(a: &str, b: i32) -> String { destination(a, b) }
fn f436(a: Rc<dyn SinkCluster>) { attach(a) }
fn f437() -> Option<Rc<dyn SinkCluster>> { cluster() }
fn f438() { detach() }
fn f439() { forget_outage() }
fn f440(a: String) { report_fatal(a) }
fn f441(a: String, b: Probe) { report_outage(a, b) }
fn f442(a: &mut [CommittedOffset]) { add_sink_marks(a) }
fn f443(a: &str, b: &GroupOffset) -> i64 { committed_sink_mark(a, b) }
fn f444(a: &[(TopicPartition, Option<(i64, String)>)]) { load_sink_marks(a) }
fn f445(a: &str, b: &TopicPartition, c: i64) { set_sink_mark(a, b, c) }
fn f446(a: &str, b: &TopicPartition) -> Option<SinkMark> { sink_mark(a, b) }
fn f447() -> u64 { task_starts() }
fn f448() -> Option<String> { take_fatal() }
fn f449() -> Option<Outage> { take_outage() }
fn f450() { describe_() }
fn f451() -> String { render_documentation_() }
fn f452(a: &str) -> Option<ClientReport> { read_(a) }
fn f453(a: &str) -> &'static str { cause_of(a) }
fn f454<R>(a: impl FnOnce() -> R, b: R) -> R { ask_handler::<R>(a, b) }
fn f455<R>(a: impl FnOnce() -> R) -> Result<R, BoxError> { catch_user::<R>(a) }
fn f456(a: &(dyn Any + Send)) -> String { panic_message(a) }
fn f457(a: impl RangeBounds<i64>) -> (i64, i64) { first_and_last_ms(a) }
fn f458(a: &mut TaskState, b: &ChangelogRestore, c: &[PartitionBatch], d: i64) -> ProcessResult<u64> { apply_(a, b, c, d) }
fn f459(a: &mut TaskState, b: &ChangelogRestore) -> ProcessResult { begin(a, b) }
fn f460(a: &mut TaskState, b: &ChangelogRestore, c: i64) -> ProcessResult { finish_(a, b, c) }
fn f461(a: &TaskState, b: &ChangelogRestore) -> bool { is_plain(a, b) }
fn f462(a: &mut TaskState, b: &ChangelogRestore) -> ProcessResult { keep(a, b) }
fn f463(a: &dyn StateRestoreListener, b: &RestoreEvent) { tell_restore_event(a, b) }
fn f464(a: &dyn StandbyUpdateListener, b: &StandbyEvent) { tell_standby_event(a, b) }
fn f465(a: &dyn StandbyUpdateListener, b: &SuspendedStandby) { tell_suspended(a, b) }
fn f466(a: &mut TaskState, b: &ChangelogRestore, c: impl FnMut(i64) -> (PartitionBatch, i64)) -> ProcessResult<Replayed> { replay_all(a, b, c) }
fn f467(a: i16) -> Option<FailureClass> { class_of_offset_commit(a) }
fn f468(a: impl IntoIterator<Item = (TopicPartition, i64)>, b: &BTreeMap<TopicPartition, i64>) -> u64 { offsets_left(a, b) }
fn f469(a: &TopologyPlan) -> BTreeSet<u32> { feeding_windows(a) }
fn f470<V: 'static>(a: &dyn Serde__<V>, b: &str, c: bool, d: i64, e: &[u8]) -> Result<ValueAndTimestamp<V>, SerdeError> { read_stored_value::<V>(a, b, c, d, e) }
fn f471(a: &TaskState, b: StoreId) -> &'static str { scope_of(a, b) }
fn f472(a: PartitionId, b: u64, c: &[LogRecord]) -> PartitionBatch { batch_of(a, b, c) }
fn f473(a: Option<&[u8]>, b: Option<i32>) -> i32 { any_partition(a, b) }
fn f474(a: &MemoryBroker, b: &TopicPartition) -> ChangelogFacts { facts(a, b) }
fn f475(a: &OutRecord<'_>) -> LogRecord { log_record(a) }
fn f476(a: &MemoryBroker, b: TopicPartition, c: StartAt) -> (TopicPartition, i64) { start_of(a, b, c) }
fn f477(a: &str, b: &[(&str, &str)]) -> String { alter_command(a, b) }
fn f478<'h>(a: Option<&[u8]>, b: Option<&[u8]>, c: impl Iterator<Item = Option<&'h [u8]>>) -> u64 { fingerprint_(a, b, c) }
fn f479(a: &str, b: &[UnsafeSetting]) -> String { describe__(a, b) }
fn f480(a: &str, b: &[(String, String)]) -> String { lift_command(a, b) }
fn f481<'c>(a: i64, b: impl Fn(&str) -> Option<Actual<'c>>) -> Vec<(String, String)> { lifted_time_limits(a, b) }
fn f482(a: &InternalTopic) -> bool { needs_create_time(a) }
fn f483<'c>(a: &InternalTopic, b: bool, c: impl Fn(&str) -> Option<Actual<'c>>) -> Vec<UnsafeSetting> { unsafe_settings(a, b, c) }
fn f484<'c>(a: impl Fn(&str) -> Option<&'c str>) -> Option<i64> { retention_ms_(a) }
fn f485(a: &str) -> Result<(), TopologyError_> { check_name(a) }
fn f486(a: &str) -> bool { is_generated(a) }
fn f487(a: &str, b: &str) -> bool { is_repartition_name(a, b) }
fn f488(a: &TaskLayout, b: &[Candidate], c: usize) -> Vec<Share> { assign(a, b, c) }
fn f489(a: i32, b: i32) -> bool { claims_count(a, b) }
fn f490(a: &GroupTopology) -> i64 { fingerprint(a) }
fn f491<R: Request___>(a: i16, b: i32, c: &[u8]) -> Result<R::Response, WireError> { decode_response::<R>(a, b, c) }
fn f492<R: Request___>(a: &R, b: i16, c: i32, d: &str) -> Vec<u8> { encode_request::<R>(a, b, c, d) }
fn f493(a: &[u8]) -> Result<Vec<BatchHead>, WireError> { batch_heads(a) }
fn f494(a: &[u8]) -> Result<Option<Vec<u8>>, String> { server_signature(a) }
fn f495(a: &str, b: &[&str], c: &str) -> String { grant_text(a, b, c) }
fn f496(a: &mut VecDeque<MembershipEvent>) -> bool { overtaken_by_loss(a) }
fn f497(a: &GroupTopology) -> Vec<String> { outline(a) }
fn f498(a: &[String]) -> BTreeSet<String> { topics_(a) }
fn f499(a: &GroupTopology, b: &GroupTopology) -> Vec<String> { differences_(a, b) }
fn f500(a: &[u8]) -> Result<ChangeBytes<'_>, CodecError> { decode_change(a) }
fn f501(a: Option<&[u8]>, b: Option<&[u8]>, c: &mut Vec<u8>) -> Result<(), CodecError> { encode_change(a, b, c) }
fn f502(a: TaskId, b: &str) -> [String; 2] { drop_keys(a, b) }
fn f503(a: TaskId, b: &str) -> bool { is_drop_key(a, b) }
fn f504(a: TaskId, b: &str) -> [String; 2] { problem_keys(a, b) }
fn f505(a: &str) -> (&str, Option<i64>) { decode_(a) }
fn f506(a: String, b: Option<i64>) -> String { encode_(a, b) }
fn f507(a: &[u8], b: &[u8]) -> Result<Vec<u8>, CodecError> { combined_key(a, b) }
fn f508(a: &[u8]) -> Result<Vec<u8>, CodecError> { combined_key_prefix(a) }
fn f509(a: &[u8]) -> Result<(&[u8], &[u8]), CodecError> { split_combined_key(a) }
fn f510(a: &[u8]) -> Result<Headers, CodecError> { decode_headers(a) }
fn f511(a: &Headers, b: &mut Vec<u8>) -> Result<(), CodecError> { encode_headers(a, b) }
fn f512(a: &[u8]) -> Result<(JoinSide, &[u8]), CodecError> { decode_side_value(a) }
fn f513(a: JoinSide, b: &[u8], c: &mut Vec<u8>) { encode_side_value(a, b, c) }
fn f514(a: ListEncoding, b: &[u8]) -> Result<Vec<Option<&[u8]>>, CodecError> { decode_list(a, b) }
fn f515<'a>(a: ListEncoding, b: impl IntoIterator<Item = Option<&'a [u8]>>, c: &mut Vec<u8>) -> Result<(), CodecError> { encode_list(a, b, c) }
fn f516(a: [u8; 16]) -> i64 { short_id(a) }
fn f517(a: &str) -> String { topic_name(a) }
fn f518(a: &FetchedRecord<'_>) -> bool { is_pack(a) }
fn f519(a: &FetchedRecord<'_>, b: &mut PartitionBatch) -> Result<(), CodecError> { unpack_into(a, b) }
fn f520(a: usize) -> usize { at_most(a) }
fn f521(a: &OutRecord<'_>) -> usize { batch_bytes(a) }
fn f522<'h>(a: Option<&[u8]>, b: Option<&[u8]>, c: impl Iterator<Item = (&'h str, Option<&'h [u8]>)>) -> usize { batch_bytes_of(a, b, c) }
fn f523(a: &FetchedRecord<'_>) -> Option<PartitionBatch> { as_records(a) }
fn f524<'h>(a: impl Iterator<Item = (&'h str, Option<&'h [u8]>)>) -> bool { is_pack_(a) }
fn f525(a: &[u8]) -> Result<Vec<PackedRow<'_>>, CodecError> { rows_(a) }
fn f526(a: &[u8]) -> Result<(Headers, &[u8]), CodecError> { decode_headers_session(a) }
fn f527(a: &[u8]) -> Result<(Headers, i64, &[u8]), CodecError> { decode_headers_value(a) }
fn f528(a: &[u8]) -> Result<(i64, &[u8]), CodecError> { decode_timestamped(a) }
fn f529(a: &Headers, b: &[u8], c: &mut Vec<u8>) -> Result<(), CodecError> { encode_headers_session(a, b, c) }
fn f530(a: &Headers, b: i64, c: &[u8], d: &mut Vec<u8>) -> Result<(), CodecError> { encode_headers_value(a, b, c, d) }
fn f531(a: i64, b: &[u8], c: &mut Vec<u8>) { encode_timestamped(a, b, c) }
fn f532(a: &[u8]) -> i32 { murmur2(a) }
fn f533(a: &[u8], b: i32) -> i32 { partition_for_key(a, b) }
fn f534(a: &[u8]) -> [u8; 16] { hash128(a) }
fn f535<T: ?Sized>() -> String { short_type_name::<T>() }
fn f536<T: Serialize + ?Sized>(a: &T) -> Option<usize> { heap_size::<T>(a) }
fn f537<T: DeserializeOwned>(a: &[u8]) -> Result<T, SerdeError> { from_json::<T>(a) }
fn f538<T: Serialize + DeserializeOwned>(a: &T, b: &mut Vec<u8>) -> Result<(), SerdeError> { to_json::<T>(a, b) }
fn f539(a: f64) -> Value { float_value(a) }
fn f540(a: &[u8]) -> Option<Value> { json_value(a) }
fn f541<'de, T: Deserialize<'de>, D: Deserializer<'de>>(a: D, b: usize, c: impl FnOnce(D::Error) -> SerdeError) -> Result<T, SerdeError> { read_limited::<T, D>(a, b, c) }
fn f542(a: SerdeError, b: &[u8]) -> SerdeError { with_frame_hint(a, b) }
fn f543<T: Serialize>(a: &T, b: &mut Vec<u8>, c: Encoding, d: impl Fn(&Observed<'_, T>, &mut Vec<u8>) -> Result<(), SerdeError>, e: impl FnOnce(&[u8]) -> Result<T, SerdeError>) -> Result<(), SerdeError> { write_checked::<T>(a, b, c, d, e) }
fn f544() -> bool { is_active() }
fn f545<R>(a: impl FnOnce() -> R) -> R { scope_::<R>(a) }
fn f546(a: impl IntoIterator<Item = CommitMetadata>) -> Vec<DroppedRecords> { committed_drops(a) }
fn f547(a: Vec<Vec<InputRecord>>) -> Vec<InputRecord> { in_task_order(a) }
fn f548(a: Option<&SavedGroup>, b: &GroupNow, c: Option<&[String]>) -> Result<Step_, Disagreement> { next_step(a, b, c) }
fn f549(a: &Topology, b: impl AsRef<Path>) -> Result<(), CheckError> { check(a, b) }
fn f550(a: &Topology, b: impl AsRef<Path>) -> Result<(), CheckError> { compare(a, b) }
fn f551(a: &Topology, b: impl AsRef<Path>) -> Result<(), CheckError> { write_(a, b) }
fn f552(a: i64) -> At { at_(a) }
fn f553<R>(a: impl FnOnce(&StreamsBuilder) -> R) -> Run { run::<R>(a) }
fn f554<K>(a: K, b: i64, c: i64) -> InSession<K> { session::<K>(a, b, c) }
fn f555<K>(a: K, b: i64) -> Windowed_<K> { window_::<K>(a, b) }
async fn f556(a: &str, b: &Security, c: Duration) -> Result<Vec<DroppedRecords>, AskError> { dropped_records_(a, b, c).await }
async fn f557(a: &str, b: &Security, c: Duration) -> Result<Vec<(String, String)>, AskError> { expired_outputs(a, b, c).await }
async fn f558(a: &str, b: &Security, c: Duration) -> Result<TopologyLock, AskError> { topology_lock(a, b, c).await }
fn f559(a: &[u8], b: &[u8]) -> Option<(String, Time)> { migration(a, b) }
fn f560(a: &str) -> (&str, &str) { split_id(a) }
fn f561(a: &Range<Time>, b: &Zone) -> i64 { local_days(a, b) }
fn f562(a: Vec<Refusal>, b: usize) -> Vec<Refusal> { blamed(a, b) }
fn f563(a: &[Candidate_], b: &HashMap<String, i64>, c: u64) -> Vec<i64> { choose(a, b, c) }
fn f564(a: &str) -> Result<Arc<dyn SavepointStorage>, SnapshotError> { savepoint_storage(a) }
fn f565(a: Option<&StoreMetadata>, b: &ChangelogFacts, c: i64) -> Verdict { assess(a, b, c) }
fn f566(a: &BTreeMap<(String, i32), i64>, b: &BTreeMap<(String, i32), Option<i64>>) -> Vec<InputDisagreement> { disagreeing_inputs(a, b) }
fn f567() -> Option<u64> { memory_limit() }
fn f568() -> Option<u64> { process_memory() }
fn f569(a: i64, b: i64) -> u64 { bucket_of(a, b) }
fn f570(a: &[u8]) -> i64 { pack_time_ms(a) }
fn f571() -> &'static &'static [Key__] { &TABLE }
fn f572(a: &Event) { is::<&String>(&a.topic) }
fn f573(a: &Event) { is::<&Option<Vec<u8>>>(&a.key) }
fn f574(a: &Event) { is::<&Option<Vec<u8>>>(&a.value) }
fn f575(a: &Event) { is::<&Option<i64>>(&a.timestamp_ms) }
fn f576(a: &Event) { is::<&Headers>(&a.headers) }
fn f577(a: &Event) { is::<&Option<String>>(&a.origin) }
fn f578(event_id: EventId, number: u32) -> Attempt { Attempt { event_id, number } }
fn f579(timeout: Duration) -> CallTimedOut { CallTimedOut { timeout } }
fn f580(a: &StreamsConfig) { is::<&String>(&a.application_id) }
fn f581(a: &StreamsConfig) { is::<&String>(&a.bootstrap_servers) }
fn f582(a: &StreamsConfig) { is::<&i32>(&a.num_stream_threads) }
fn f583(a: &StreamsConfig) { is::<&ProcessingGuarantee>(&a.processing_guarantee) }
fn f584(a: &StreamsConfig) { is::<&ProcessingOrder>(&a.processing_order) }
fn f585(a: &StreamsConfig) { is::<&Option<SystemTime>>(&a.log_time_cutover) }
fn f586(a: &StreamsConfig) { is::<&i64>(&a.max_input_delay_ms) }
fn f587(a: &StreamsConfig) { is::<&i64>(&a.pattern_refresh_interval_ms) }
fn f588(a: &StreamsConfig) { is::<&Option<i64>>(&a.max_time_ahead_ms) }
fn f589(a: &StreamsConfig) { is::<&Option<bool>>(&a.repartition_packing) }
fn f590(a: &StreamsConfig) { is::<&bool>(&a.windows_follow_own_inputs) }
fn f591(a: &StreamsConfig) { is::<&GroupProtocol>(&a.group_protocol) }
fn f592(a: &StreamsConfig) { is::<&Option<i64>>(&a.commit_interval_ms) }
fn f593(a: &StreamsConfig) { is::<&bool>(&a.commit_adaptive) }
fn f594(a: &StreamsConfig) { is::<&bool>(&a.commit_pipelined) }
fn f595(a: &StreamsConfig) { is::<&bool>(&a.allow_input_replay) }
fn f596(a: &StreamsConfig) { is::<&Option<String>>(&a.allow_lost_stores) }
fn f597(a: &StreamsConfig) { is::<&PathBuf>(&a.state_dir) }
fn f598(a: &StreamsConfig) { is::<&bool>(&a.compact_rows) }
fn f599(a: &StreamsConfig) { is::<&Option<i64>>(&a.memory_max_bytes) }
fn f600(a: &StreamsConfig) { is::<&Option<i64>>(&a.statestore_cache_max_bytes) }
fn f601(a: &StreamsConfig) { is::<&i64>(&a.max_task_idle_ms) }
fn f602(a: &StreamsConfig) { is::<&i32>(&a.buffered_records_per_partition) }
fn f603(a: &StreamsConfig) { is::<&i64>(&a.task_timeout_ms) }
fn f604(a: &StreamsConfig) { is::<&i64>(&a.poll_ms) }
fn f605(a: &StreamsConfig) { is::<&i32>(&a.replication_factor) }
fn f606(a: &StreamsConfig) { is::<&i64>(&a.repartition_purge_interval_ms) }
fn f607(a: &StreamsConfig) { is::<&i64>(&a.state_cleanup_delay_ms) }
fn f608(a: &StreamsConfig) { is::<&i64>(&a.windowstore_changelog_additional_retention_ms) }
fn f609(a: &StreamsConfig) { is::<&Option<String>>(&a.client_id) }
fn f610(a: &StreamsConfig) { is::<&Option<String>>(&a.process_id) }
fn f611(a: &StreamsConfig) { is::<&Option<i64>>(&a.streams_heartbeat_max_ms) }
fn f612(a: &StreamsConfig) { is::<&i32>(&a.num_standby_replicas) }
fn f613(a: &StreamsConfig) { is::<&i64>(&a.acceptable_recovery_lag) }
fn f614(a: &StreamsConfig) { is::<&i32>(&a.max_warmup_replicas) }
fn f615(a: &StreamsConfig) { is::<&i64>(&a.standby_update_max_bytes_per_second) }
fn f616(a: &StreamsConfig) { is::<&i64>(&a.snapshot_interval_ms) }
fn f617(a: &StreamsConfig) { is::<&Option<String>>(&a.application_server) }
fn f618(a: &StreamsConfig) { is::<&Option<String>>(&a.errors_dead_letter_queue_topic_name) }
fn f619(a: &StreamsConfig) { is::<&OnError>(&a.deserialization_exception_handler) }
fn f620(a: &StreamsConfig) { is::<&OnError>(&a.processing_exception_handler) }
fn f621(a: &StreamsConfig) { is::<&OnError>(&a.production_exception_handler) }
fn f622(a: &StreamsConfig) { is::<&RecordingLevel>(&a.metrics_recording_level) }
fn f623(a: &StreamsConfig) { is::<&Optimization>(&a.topology_optimization) }
fn f624(a: &StreamsConfig) { is::<&bool>(&a.ensure_explicit_internal_resource_naming) }
fn f625(a: &StreamsConfig) { is::<&DslStore>(&a.dsl_store) }
fn f626(a: &StreamsConfig) { is::<&DslStoreFormat>(&a.dsl_store_format) }
fn f627(a: &StreamsConfig) { is::<&bool>(&a.stop_on_expired_output) }
fn f628(a: &StreamsConfig) { is::<&bool>(&a.deploy_switch_at_half) }
fn f629(a: &StreamsConfig) { is::<&bool>(&a.log_record_content) }
fn f630(value: String, lifetime_ms: i64, principal_name: String, extensions: BTreeMap<String, String>) -> OAuthBearerToken { OAuthBearerToken { value, lifetime_ms, principal_name, extensions } }
fn f631(name: &'static str, value_type: Type, java_default: Option<&'static str>, default: Option<&'static str>, class: Class, note: &'static str) -> Key__ { Key__ { name, value_type, java_default, default, class, note } }
fn f632(a0: Vec<ConfigProblem>) -> ConfigError { ConfigError(a0) }
fn f633(key: String, message: String) -> ConfigProblem { ConfigProblem { key, message } }
fn f634(key: String, message: String) -> ConfigWarning { ConfigWarning { key, message } }
fn f635(place: TopicPartition, offset: i64, exception: String, message: String, stacktrace: String, stage: Option<ErrorStage>, event_id: Option<String>, key: Option<Vec<u8>>, value: Option<Vec<u8>>, timestamp_ms: i64, headers: Headers) -> FailedRecord { FailedRecord { place, offset, exception, message, stacktrace, stage, event_id, key, value, timestamp_ms, headers } }
fn f636() -> EventIdText { EventIdText }
fn f637(reason: String, probe: Probe) -> Outage { Outage { reason, probe } }
fn f638(next_offset: i64, is_own: bool) -> SinkMark { SinkMark { next_offset, is_own } }
fn f639(group: Group, name: &'static str, kind: Kind, unit: Unit, origin: Origin_, level: RecordingLevel, label: &'static str, help: &'static str) -> Metric { Metric { group, name, kind, unit, origin, level, label, help } }
fn f640(a: &InputActivity) { is::<&Arc<str>>(&a.topic) }
fn f641(a: &InputActivity) { is::<&Arc<str>>(&a.node) }
fn f642(a: &InputActivity) { is::<&Option<u64>>(&a.lag) }
fn f643(a: &InputActivity) { is::<&Option<u64>>(&a.last_stable_offset_lag) }
fn f644(a: &NodeActivity) { is::<&u64>(&a.records) }
fn f645(a: &NodeActivity) { is::<&f64>(&a.records_per_second) }
fn f646(a: &StoreSize) { is::<&Arc<str>>(&a.store) }
fn f647(a: &StoreSize) { is::<&&'static str>(&a.scope) }
fn f648(a: &StoreSize) { is::<&Option<u64>>(&a.rows) }
fn f649(a: &StoreSize) { is::<&Option<u64>>(&a.disk_bytes) }
fn f650(a: &StoreSize) { is::<&Option<u64>>(&a.memtable_bytes) }
fn f651(a: &StoreSize) { is::<&Option<u64>>(&a.recent_reads) }
fn f652(a: &StoreSize) { is::<&Option<u64>>(&a.recent_cache_misses) }
fn f653(a: &StoreSize) { is::<&Option<u64>>(&a.recent_miss_bytes) }
fn f654(a: &TaskActivity) { is::<&f64>(&a.records_per_second) }
fn f655(a: &TaskActivity) { is::<&BTreeMap<Arc<str>, NodeActivity>>(&a.nodes) }
fn f656(a: &TaskActivity) { is::<&Vec<InputActivity>>(&a.inputs) }
fn f657(a: &TaskActivity) { is::<&Vec<StoreSize>>(&a.stores) }
fn f658(a: &TaskActivity) { is::<&Option<WatermarkActivity>>(&a.watermark) }
fn f659(a: &TaskActivity) { is::<&Vec<ProblemCount>>(&a.problems) }
fn f660(a: &WatermarkActivity) { is::<&i64>(&a.time_ms) }
fn f661(a: &WatermarkActivity) { is::<&Option<TopicPartition>>(&a.awaited) }
fn f662(a: &WatermarkActivity) { is::<&usize>(&a.buffered_bytes) }
fn f663(a: &WatermarkActivity) { is::<&u64>(&a.out_of_order_records) }
fn f664(a: &DroppedRecords) { is::<&String>(&a.reason) }
fn f665(a: &DroppedRecords) { is::<&u64>(&a.records) }
fn f666(a: &DroppedRecords) { is::<&i64>(&a.last_ms) }
fn f667<T>(a0: VecDeque<T>) -> Latest<T> { Latest(a0) }
fn f668(a: &RecordFailure) { is::<&i64>(&a.at_ms) }
fn f669(a: &RecordFailure) { is::<&TaskId>(&a.task) }
fn f670(a: &RecordFailure) { is::<&ErrorStage>(&a.stage) }
fn f671(a: &RecordFailure) { is::<&Option<String>>(&a.node) }
fn f672(a: &RecordFailure) { is::<&Option<(TopicPartition, i64)>>(&a.record) }
fn f673(a: &RecordFailure) { is::<&String>(&a.message) }
fn f674(a: &RecordFailure) { is::<&Option<Arc<str>>>(&a.dead_letter_topic) }
fn f675(a: &NodeMeter) { is::<&Arc<str>>(&a.node) }
fn f676(a: &NodeMeter) { is::<&Cell<u64>>(&a.records) }
fn f677(a: &NodeMeter) { is::<&Samples>(&a.e2e_ms) }
fn f678(a: &NodeMeter) { is::<&Cell<u64>>(&a.suppressed) }
fn f679(a: &NodeMeter) { is::<&Cell<u64>>(&a.join_misses) }
fn f680(a: &NodeMeter) { is::<&Cell<u64>>(&a.finals) }
fn f681(a: &NodeMeter) { is::<&Samples>(&a.finals_ns) }
fn f682(level: RecordingLevel, clock_ns: Option<fn() -> u64>) -> Recording { Recording { level, clock_ns } }
fn f683(a: &StoreMeter) { is::<&Arc<str>>(&a.store) }
fn f684(a: &StoreMeter) { is::<&&'static str>(&a.scope) }
fn f685(a: &StoreMeter) { is::<&Cell<u64>>(&a.lookups) }
fn f686(a: &StoreMeter) { is::<&Cell<u64>>(&a.hits) }
fn f687(a: &StoreMeter) { is::<&Cell<u64>>(&a.open_iterators) }
fn f688(a: &StoreMeter) { is::<&Samples>(&a.iterators_ns) }
fn f689(a: &StoreMeter) { is::<&Samples>(&a.buffer_bytes) }
fn f690(a: &StoreMeter) { is::<&Samples>(&a.buffer_count) }
fn f691(a: &TaskMeters) { is::<&Recording>(&a.recording) }
fn f692(a: &TaskMeters) { is::<&Cell<u64>>(&a.busy_ns) }
fn f693(a: &TaskMeters) { is::<&Cell<u64>>(&a.punctuating_ns) }
fn f694(a: &TaskMeters) { is::<&Samples>(&a.punctuations_ns) }
fn f695(a: &TaskMeters) { is::<&Samples>(&a.records_ns) }
fn f696(a: &TaskMeters) { is::<&Samples>(&a.lateness_ms) }
fn f697(a: &TaskMeters) { is::<&Cell<u64>>(&a.unreported_skipped_input) }
fn f698(a: &TaskMeters) { is::<&RefCell<Latest<RecordFailure>>>(&a.failures) }
fn f699(a: &TopicMeter) { is::<&Arc<str>>(&a.node) }
fn f700(a: &TopicMeter) { is::<&Arc<str>>(&a.topic) }
fn f701(a: &TopicMeter) { is::<&Direction>(&a.direction) }
fn f702(a: &TopicMeter) { is::<&Cell<u64>>(&a.records) }
fn f703(a: &TopicMeter) { is::<&Cell<u64>>(&a.bytes) }
fn f704(a: &Problem) { is::<&&'static str>(&a.name) }
fn f705(a: &Problem) { is::<&&'static str>(&a.description) }
fn f706(a: &Problem) { is::<&&'static str>(&a.remedy) }
fn f707(a: &Problem) { is::<&Option<(&'static str, &'static str)>>(&a.runbook) }
fn f708(a: &ProblemCount) { is::<&String>(&a.name) }
fn f709(a: &ProblemCount) { is::<&u64>(&a.count) }
fn f710(a: &ProblemCount) { is::<&Option<i64>>(&a.last_ms) }
fn f711(a: &ClientReport) { is::<&BTreeMap<TopicPartition, LogEnds_>>(&a.ends) }
fn f712(readable: i64, end: i64) -> LogEnds_ { LogEnds_ { readable, end } }
fn f713(what: String, old: String, new: String) -> Changed { Changed { what, old, new } }
fn f714(paused: bool, paused_subtopologies: BTreeSet<u32>, stream_threads: usize, records_per_second: Option<u32>, handlers: BTreeMap<String, String>, log_level: Option<String>) -> OperationsStatus { OperationsStatus { paused, paused_subtopologies, stream_threads, records_per_second, handlers, log_level } }
fn f715(a: &HandOver) { is::<&usize>(&a.tasks_left) }
fn f716(a: &HandOver) { is::<&bool>(&a.can_stop) }
fn f717(a: &HandOver) { is::<&Option<&'static str>>(&a.obstacle) }
fn f718(a: &WarmUp) { is::<&TaskId>(&a.task) }
fn f719(a: &WarmUp) { is::<&u64>(&a.restored) }
fn f720(a: &WarmUp) { is::<&Option<u64>>(&a.remaining) }
fn f721(a: &WarmUp) { is::<&Option<u64>>(&a.left_ms) }
fn f722(a: &WarmUp) { is::<&bool>(&a.is_stalled) }
fn f723() -> ForwardFailed { ForwardFailed }
fn f724(a: &TaskContext) { is::<&TaskCounters>(&a.counters) }
fn f725(processed_records: u64, dropped_records: u64, dropped_by: [u64; 11], unpartitioned_records: u64, punctuations: u64, enforced_processing: u64, produced_records: u64, changelog_records: u64, record_errors: [u64; 3], dead_letters: u64, retried_records: u64, calls: u64, failed_calls: u64, paused_calls: u64, lookup_hits: u64, restored_records: u64) -> TaskCounters { TaskCounters { processed_records, dropped_records, dropped_by, unpartitioned_records, punctuations, enforced_processing, produced_records, changelog_records, record_errors, dead_letters, retried_records, calls, failed_calls, paused_calls, lookup_hits, restored_records } }
fn f726<K, V>(a0: TypedSource<K, V>) -> DelayedSource<K, V> { DelayedSource(a0) }
fn f727<P>(a0: P) -> FixedKey<P> { FixedKey(a0) }
fn f728(topic: Arc<str>, key: Option<Vec<u8>>, value: Option<Vec<u8>>, timestamp_ms: i64, headers: Headers) -> DeadLetter { DeadLetter { topic, key, value, timestamp_ms, headers } }
fn f729(topic: Arc<str>, partition: i32, offset: i64, headers: Headers, node: Option<String>, task: TaskId, timestamp_ms: i64, source_key: Option<Vec<u8>>, source_value: Option<Vec<u8>>, event_id: Option<String>, business_key: Option<String>, may_log_content: bool) -> ErrorContext { ErrorContext { topic, partition, offset, headers, node, task, timestamp_ms, source_key, source_value, event_id, business_key, may_log_content } }
fn f730(deserialization: Arc<dyn DeserializationHandler>, processing: Arc<dyn ProcessingHandler>, production: Arc<dyn ProductionHandler>, dead_letter_topic: Option<Arc<str>>, event_id: Option<EventIdOf>, business_key: Option<EventIdOf>, log_record_content: bool) -> ErrorHandlers { ErrorHandlers { deserialization, processing, production, dead_letter_topic, event_id, business_key, log_record_content } }
fn f731<D>(decision: D, dead_letters: Option<Vec<DeadLetter>>) -> HandlerResponse<D> { HandlerResponse { decision, dead_letters } }
fn f732() -> LogAndContinue { LogAndContinue }
fn f733() -> LogAndFail { LogAndFail }
fn f734<'a>(record: &'a FetchedRecord<'a>, topic_partition: &'a TopicPartition) -> RawRecord<'a> { RawRecord { record, topic_partition } }
fn f735(a: &RecordContext_) { is::<&Arc<str>>(&a.topic) }
fn f736(a: &RecordContext_) { is::<&i32>(&a.partition) }
fn f737(a: &RecordContext_) { is::<&i64>(&a.offset) }
fn f738(a: &RecordContext_) { is::<&i64>(&a.timestamp_ms) }
fn f739(a: &RecordContext_) { is::<&Headers>(&a.headers) }
fn f740<'a>(task: TaskId, topic_partition: &'a TopicPartition, record: &'a FetchedRecord<'a>, partition_time_ms: Option<i64>) -> SourceRow<'a> { SourceRow { task, topic_partition, record, partition_time_ms } }
fn f741<K, V>(target: SinkTarget<K, V>, key: SharedSerde<K>, value: SharedSerde<V>, partitioner: Option<SinkPartitioner<K, V>>) -> TypedSink<K, V> { TypedSink { target, key, value, partitioner } }
fn f742<K, V>(source: TypedSource<K, V>, try_extractor: Option<TryExtractor<K, V>>, is_effective: bool) -> ExtractingSource<K, V> { ExtractingSource { source, try_extractor, is_effective } }
fn f743(record_ms: i64, partition_ms: i64, now_ms: i64) -> RecordTimes { RecordTimes { record_ms, partition_ms, now_ms } }
fn f744<K, V>(key: SharedSerde<K>, value: SharedSerde<V>, timestamps: Timestamps<K, V>) -> TypedSource<K, V> { TypedSource { key, value, timestamps } }
fn f745(topic_partition: TopicPartition, bytes: Option<usize>, max_bytes: usize, bound: Bound_, key: Option<(usize, i32)>) -> TooLarge { TooLarge { topic_partition, bytes, max_bytes, bound, key } }
fn f746<T>(result: T, source: AnswerSource) -> Answer___<T> { Answer___ { result, source } }
fn f747(partition: i32, role: StoreRole, position: Position) -> AnswerSource { AnswerSource { partition, role, position } }
fn f748(max_staleness_ms: Option<i64>, max_lag: Option<i64>, position: Position, isolation: Isolation) -> Freshness { Freshness { max_staleness_ms, max_lag, position, isolation } }
fn f749(key: Vec<u8>, value: Vec<u8>, timestamp_ms: Option<i64>, start_ms: Option<i64>, end_ms: Option<i64>) -> QueryRow { QueryRow { key, value, timestamp_ms, start_ms, end_ms } }
fn f750(rows: Vec<QueryRow>, next: Option<Vec<u8>>, source: AnswerSource) -> StoreAnswer { StoreAnswer { rows, next, source } }
fn f751(store: String, partition: Option<i32>, query: StoreQuery, page: PageOf, freshness: Freshness) -> StoreRequest { StoreRequest { store, partition, query, page, freshness } }
fn f752(name: String, kind: &'static str, formats: Option<(String, String)>, partitions: Option<i32>, global: bool) -> StoreInfo { StoreInfo { name, kind, formats, partitions, global } }
fn f753(host: String, port: u16) -> HostInfo { HostInfo { host, port } }
fn f754(partition: i32, active_host: Option<HostInfo>, standby_hosts: Vec<HostInfo>) -> KeyQueryMetadata { KeyQueryMetadata { partition, active_host, standby_hosts } }
fn f755(host_info: HostInfo, active_tasks: BTreeSet<TaskId>, standby_tasks: BTreeSet<TaskId>) -> StreamsMetadata { StreamsMetadata { host_info, active_tasks, standby_tasks } }
fn f756(a: &KeyRoute) { is::<&i32>(&a.expected) }
fn f757(a: &KeyRoute) { is::<&bool>(&a.is_placed) }
fn f758(a: &KeyRoute) { is::<&i32>(&a.partitions) }
fn f759(a: &StoreSerdes) { is::<&Option<WindowEnds>>(&a.windows) }
fn f760(rows: u64, ended: bool) -> Replayed { Replayed { rows, ended } }
fn f761(a: &EndedRestore) { is::<&Restored>(&a.restored) }
fn f762(a: &EndedRestore) { is::<&Vec<(ChangelogRestore, i64)>>(&a.changelogs) }
fn f763(a: &EndedRestore) { is::<&Vec<PartitionId>>(&a.partitions) }
fn f764(a: &EndedRestore) { is::<&Span__>(&a.span) }
fn f765(store: String, scope: &'static str, topic_partition: TopicPartition, position: i64, end: i64, records: u64) -> StorePosition { StorePosition { store, scope, topic_partition, position, end, records } }
fn f766(topic_partition: TopicPartition, start_offset: i64, id: PartitionId, incarnation: u64) -> Assignment_ { Assignment_ { topic_partition, start_offset, id, incarnation } }
fn f767(class: FailureClass, code: String, message: String) -> CallFailure { CallFailure { class, code, message } }
fn f768(store: StoreId, name: String, topic_partition: TopicPartition, from: i64, to: i64, exact_end: bool, from_zero: bool, resumed: bool, timestamped: bool, rows: Option<SourceRows>, buffered: Option<BufferedRows>, metadata: StoreMetadata, meanwhile_ms: i64, oldest_state_ms: Option<i64>) -> ChangelogRestore { ChangelogRestore { store, name, topic_partition, from, to, exact_end, from_zero, resumed, timestamped, rows, buffered, metadata, meanwhile_ms, oldest_state_ms } }
fn f769(task: TaskId, incarnation: u64, state: TaskState, changelogs: Vec<ChangelogRestore>, standby: bool) -> RestoreJob { RestoreJob { task, incarnation, state, changelogs, standby } }
fn f770(restored: u64, remaining: u64, per_second: u64, left_ms: Option<u64>, waiting: bool, hanging: bool) -> RestoreProgress { RestoreProgress { restored, remaining, per_second, left_ms, waiting, hanging } }
fn f771(task: TaskId, incarnation: u64, state: TaskState, records: BTreeMap<String, u64>, stores: Vec<StorePosition>, failure: Option<RestoreFailure>) -> Restored { Restored { task, incarnation, state, records, stores, failure } }
fn f772(task: TaskId, stores: Vec<StorePosition>, reason: SuspendReason) -> SuspendedStandby { SuspendedStandby { task, stores, reason } }
fn f773(restores: Option<Arc<dyn StateRestoreListener>>, standbys: Option<Arc<dyn StandbyUpdateListener>>) -> RestoreListeners { RestoreListeners { restores, standbys } }
fn f774(topic_partition: TopicPartition, with_end: bool) -> LogCheck { LogCheck { topic_partition, with_end } }
fn f775<'a>(plan: &'a TopologyPlan, settings: &'a GuardSettings, allows_replay: bool, guarantee: ProcessingGuarantee, topics: &'a BTreeMap<String, TopicFacts_>, offsets: &'a GroupOffsets, history: Option<&'a InputHistory>) -> Audit_<'a> { Audit_ { plan, settings, allows_replay, guarantee, topics, offsets, history } }
fn f776(evidence: Evidence, error: Box<Error____>) -> Finding_ { Finding_ { evidence, error } }
fn f777(id: [u8; 16], partitions: i32) -> TopicFacts_ { TopicFacts_ { id, partitions } }
fn f778(member_id: String, member_epoch: i32) -> GroupIdentity { GroupIdentity { member_id, member_epoch } }
fn f779(highest: BTreeMap<u32, i64>, acknowledged: u64, bytes: u64, partitions: usize) -> Reports { Reports { highest, acknowledged, bytes, partitions } }
fn f780(topic_partition: TopicPartition, code: String, message: String, retriable: bool, changelog: bool, bystander: bool) -> Undelivered { Undelivered { topic_partition, code, message, retriable, changelog, bystander } }
fn f781(given: BTreeSet<Arc<str>>, drained: BTreeSet<Arc<str>>) -> EndingInputs { EndingInputs { given, drained } }
fn f782(bootstrap: String, state_dir: String, lost_stores: Vec<String>) -> GuardSettings { GuardSettings { bootstrap, state_dir, lost_stores } }
fn f783(paused: bool, paused_subtopologies: BTreeSet<u32>, records_per_second: Option<u32>) -> Controls { Controls { paused, paused_subtopologies, records_per_second } }
fn f784(a: &ProgressRequest) { is::<&Vec<TopicPartition>>(&a.committed) }
fn f785(a: &ProgressRequest) { is::<&Vec<TopicPartition>>(&a.ends) }
fn f786(committed: BTreeMap<TopicPartition, i64>, ends: BTreeMap<TopicPartition, i64>, metadata: BTreeMap<TopicPartition, String>) -> ProgressResponse { ProgressResponse { committed, ends, metadata } }
fn f787(settings: RuntimeSettings, topology: Arc<Topology>, plan: Arc<TopologyPlan>, topics: Arc<Topics>, handlers: Arc<ErrorHandlers>, globals: Arc<GlobalStores>, opener: Box<dyn StateOpener>, kept: Arc<RetainedStores>, queries: Arc<QueryRegistry>) -> CoreParts { CoreParts { settings, topology, plan, topics, handlers, globals, opener, kept, queries } }
fn f788(guarantee: ProcessingGuarantee, commit_interval_ms: i64, commit_adaptive: bool, commit_pipelined: bool, max_task_idle_ms: i64, buffered_records_per_partition: usize, transaction_timeout_ms: i64, task_timeout_ms: i64, purge_interval_ms: i64, cache_bytes: usize, max_uncommitted_bytes: usize, send_bytes: usize, reset: Option<ResetTo>, recording: Recording, tracing: Option<Tracing>, order_seed: u64, ends: Option<Arc<BTreeMap<TopicPartition, i64>>>, call_runner: Option<Arc<dyn CallRunner>>) -> RuntimeSettings { RuntimeSettings { guarantee, commit_interval_ms, commit_adaptive, commit_pipelined, max_task_idle_ms, buffered_records_per_partition, transaction_timeout_ms, task_timeout_ms, purge_interval_ms, cache_bytes, max_uncommitted_bytes, send_bytes, reset, recording, tracing, order_seed, ends, call_runner } }
fn f789(tasks: Vec<TaskStatus>, standbys: Vec<TaskId>, totals: CoreTotals, counters: TaskCounters, transaction_began_ms: Option<i64>, last_commit_took_ms: i64, cache_bytes: usize, overlay_bytes: usize, outbox_bytes: usize, queue_bytes: usize, settled: bool, hanging: Vec<HangingTransaction>, most_records: Option<usize>) -> CoreStatus { CoreStatus { tasks, standbys, totals, counters, transaction_began_ms, last_commit_took_ms, cache_bytes, overlay_bytes, outbox_bytes, queue_bytes, settled, hanging, most_records } }
fn f790(a: &CoreTotals) { is::<&u64>(&a.commits) }
fn f791(a: &CoreTotals) { is::<&u64>(&a.aborts) }
fn f792(a: &CoreTotals) { is::<&u64>(&a.producers) }
fn f793(a: &CoreTotals) { is::<&u64>(&a.producers_fenced) }
fn f794(a: &CoreTotals) { is::<&u64>(&a.tasks_created) }
fn f795(a: &CoreTotals) { is::<&u64>(&a.rebalances) }
fn f796(a: &CoreTotals) { is::<&u64>(&a.memberships_lost) }
fn f797(a: &CoreTotals) { is::<&u64>(&a.tasks_closed) }
fn f798(a: &CoreTotals) { is::<&u64>(&a.states_opened) }
fn f799(a: &CoreTotals) { is::<&u64>(&a.standbys_promoted) }
fn f800(a: &CoreTotals) { is::<&u64>(&a.standby_records) }
fn f801(a: &CoreTotals) { is::<&u64>(&a.dropped_at_send) }
fn f802(a: &CoreTotals) { is::<&u64>(&a.restored_records) }
fn f803(a: &CoreTotals) { is::<&u64>(&a.outdated_records) }
fn f804(a: &CoreTotals) { is::<&u64>(&a.transaction_timeouts) }
fn f805(a: &CoreTotals) { is::<&u64>(&a.lagging_tasks) }
fn f806(id: TaskId, phase: TaskPhase, counters: TaskCounters, buffered: usize, stream_time_ms: i64) -> TaskStatus { TaskStatus { id, phase, counters, buffered, stream_time_ms } }
fn f807(topic_partition: TopicPartition, offset: i64, end: i64, since_ms: i64) -> HangingTransaction { HangingTransaction { topic_partition, offset, end, since_ms } }
fn f808(took_ms: i64, open_ms: i64, records: u64, bytes: u64, partitions: usize) -> CommitSample { CommitSample { took_ms, open_ms, records, bytes, partitions } }
fn f809(fetched_bytes: u64, bytes: u64, stores: Vec<StateMark>) -> LoadedSnapshot { LoadedSnapshot { fetched_bytes, bytes, stores } }
fn f810(new_files: u64, new_bytes: u64, bytes: u64) -> SavedSnapshot { SavedSnapshot { new_files, new_bytes, bytes } }
fn f811(application_id: String, task: TaskId) -> SnapshotOwner { SnapshotOwner { application_id, task } }
fn f812(owner: SnapshotOwner, changelogs: Vec<(String, ChangelogFacts)>, now_ms: i64) -> SnapshotWanted { SnapshotWanted { owner, changelogs, now_ms } }
fn f813<'a>(owner: &'a SnapshotOwner, folder: &'a Path, stores: &'a [StateMark]) -> TaskSnapshot<'a> { TaskSnapshot { owner, folder, stores } }
fn f814(left_ms: i64, right_ms: i64) -> CloseTimes { CloseTimes { left_ms, right_ms } }
fn f815<K>(a: &Unmatched<K>) { is::<&JoinSide>(&a.side) }
fn f816<K>(a: &Unmatched<K>) { is::<&i64>(&a.timestamp_ms) }
fn f817<K>(a: &Unmatched<K>) { is::<&K>(&a.key) }
fn f818<K>(a: &Unmatched<K>) { is::<&Vec<Vec<u8>>>(&a.values) }
fn f819(retention_ms: i64, exact: bool) -> JoinWindowOptions { JoinWindowOptions { retention_ms, exact } }
fn f820(name: Arc<str>, id: StoreId, persistent: bool, headers_of_deletes: bool, changelog: Option<Changelog>, topic: Arc<str>, budget: Rc<CacheBudget>, meter: Rc<StoreMeter>) -> StoreBuilder { StoreBuilder { name, id, persistent, headers_of_deletes, changelog, topic, budget, meter } }
fn f821(key: Format, value: Format, window_size_ms: Option<i64>) -> StoreFormats { StoreFormats { key, value, window_size_ms } }
fn f822<V>(value: V, timestamp_ms: i64) -> ValueAndTimestamp<V> { ValueAndTimestamp { value, timestamp_ms } }
fn f823<K, V>(key: K, change: Change<V>, context: RecordContext_) -> Released<K, V> { Released { key, change, context } }
fn f824(a: &Timer) { is::<&PunctuationType>(&a.clock) }
fn f825(a: &Timer) { is::<&i64>(&a.at_ms) }
fn f826(a: &Timer) { is::<&i64>(&a.id) }
fn f827(caching: bool, timestamped: bool) -> StoreOptions { StoreOptions { caching, timestamped } }
fn f828<V>(value: V, from_ms: i64, to_ms: Option<i64>) -> VersionedValue<V> { VersionedValue { value, from_ms, to_ms } }
fn f829(a: &StoredWindow) { is::<&i64>(&a.start_ms) }
fn f830(a: &StoredWindow) { is::<&i64>(&a.timestamp_ms) }
fn f831(topic_partition: TopicPartition, offset: i64, leader_epoch: i32, metadata: String) -> CommittedOffset { CommittedOffset { topic_partition, offset, leader_epoch, metadata } }
fn f832(application_id: String, settings: RuntimeSettings, handlers: Arc<ErrorHandlers>, partitions: BTreeMap<String, i32>, now_ms: i64, commit_each: bool) -> DriverOptions { DriverOptions { application_id, settings, handlers, partitions, now_ms, commit_each } }
fn f833(offset: i64, timestamp_ms: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Headers) -> LogRecord { LogRecord { offset, timestamp_ms, key, value, headers } }
fn f834<K, V>(key: K, value: V, timestamp_ms: i64, headers: Headers) -> TestRecord<K, V> { TestRecord { key, value, timestamp_ms, headers } }
fn f835(max_bytes: usize, compressed: bool) -> ProducerLimits { ProducerLimits { max_bytes, compressed } }
fn f836(records: BTreeMap<(u64, Option<i64>), &'static str>, row_times: BTreeSet<i64>, all_row_times: bool, until_ms: i64) -> RejectedRecords { RejectedRecords { records, row_times, all_row_times, until_ms } }
fn f837(settings: TopicSettings, rejected: RejectedRecords) -> TopicLimits { TopicLimits { settings, rejected } }
fn f838(a: &TopicSettings) { is::<&Option<usize>>(&a.max_bytes) }
fn f839(a: &TopicSettings) { is::<&Option<i64>>(&a.retention_ms) }
fn f840<'c>(value: &'c str, inherited: bool) -> Actual<'c> { Actual { value, inherited } }
fn f841(a: &UnsafeSetting) { is::<&bool>(&a.stops) }
fn f842(store: String, topic: String, reads: Vec<LockedTopic>) -> LockedChangelog { LockedChangelog { store, topic, reads } }
fn f843(topic: String, partitions: Option<i32>, fed_by: Vec<LockedTopic>, configs: Vec<(String, String)>) -> LockedRepartition { LockedRepartition { topic, partitions, fed_by, configs } }
fn f844(verdict: LockVerdict, what: String, advice: String) -> LockFinding { LockFinding { verdict, what, advice } }
fn f845(findings: Vec<LockFinding>, group_refuses: bool) -> LockReport { LockReport { findings, group_refuses } }
fn f846(name: String, kind: String, key: String, value: String, has_time: bool, changelog: Option<String>, from: Vec<String>) -> LockedStore { LockedStore { name, kind, key, value, has_time, changelog, from } }
fn f847(kind: ChangelogKind, source_topic: Option<Arc<str>>, configs: BTreeMap<String, String>) -> ChangelogDefinition { ChangelogDefinition { kind, source_topic, configs } }
fn f848(store: Arc<str>, source: Arc<str>, processor: Arc<str>, topic: Arc<str>) -> GlobalStoreDefinition { GlobalStoreDefinition { store, source, processor, topic } }
fn f849(name: Arc<str>, parents: Vec<Arc<str>>, stores: Vec<Arc<str>>, kind: NodeKind) -> NodeDefinition { NodeDefinition { name, parents, stores, kind } }
fn f850(name: Arc<str>, internal: bool) -> SourceTopic { SourceTopic { name, internal } }
fn f851(spec: StoreSpec, changelog: Option<ChangelogDefinition>, factory: Arc<dyn StoreFactory>, global: bool, headers_of_deletes: bool, place_is_open: bool, placement: Placement) -> StoreDefinition { StoreDefinition { spec, changelog, factory, global, headers_of_deletes, place_is_open, placement } }
fn f852(a: &Topology) { is::<&BTreeMap<Arc<str>, StoreDefinition>>(&a.stores) }
fn f853(a: &Topology) { is::<&TimeSettings>(&a.time) }
fn f854(reuse_source_topics: bool, merge_repartition_topics: bool, single_store_self_join: bool) -> Optimization { Optimization { reuse_source_topics, merge_repartition_topics, single_store_self_join } }
fn f855(optimization: Optimization, explicit_names: bool, store: DslStore, store_format: DslStoreFormat) -> TopologyConfig { TopologyConfig { optimization, explicit_names, store, store_format } }
fn f856(order: ProcessingOrder, max_input_delay_ms: i64, max_time_ahead_ms: i64, max_buffer_bytes: usize, changelog_margin_ms: i64) -> TimeSettings { TimeSettings { order, max_input_delay_ms, max_time_ahead_ms, max_buffer_bytes, changelog_margin_ms } }
fn f857(store: Arc<str>, topic: InternalTopic, source_topic: bool) -> ChangelogPlan { ChangelogPlan { store, topic, source_topic } }
fn f858(id: u32, store: Arc<str>, topic: Arc<str>, nodes: Vec<usize>) -> GlobalPlan { GlobalPlan { id, store, topic, nodes } }
fn f859(name: Arc<str>, partitions: Option<i32>, replication_factor: i16, configs: BTreeMap<String, String>) -> InternalTopic { InternalTopic { name, partitions, replication_factor, configs } }
fn f860(id: u32, nodes: Vec<usize>, source_topics: BTreeMap<Arc<str>, usize>, sink_topics: BTreeSet<Arc<str>>, repartition_sources: Vec<InternalTopic>, repartition_sinks: BTreeSet<Arc<str>>, changelogs: Vec<ChangelogPlan>, stores: Vec<Arc<str>>, copartition_groups: Vec<Vec<Arc<str>>>, operator_clocks: Vec<Arc<str>>) -> SubtopologyPlan { SubtopologyPlan { id, nodes, source_topics, sink_topics, repartition_sources, repartition_sinks, changelogs, stores, copartition_groups, operator_clocks } }
fn f861(application_id: Arc<str>, subtopologies: Vec<SubtopologyPlan>, global: Vec<GlobalPlan>, copartition_groups: Vec<Vec<Arc<str>>>) -> TopologyPlan { TopologyPlan { application_id, subtopologies, global, copartition_groups } }
fn f862(repartition: BTreeMap<Arc<str>, i32>, changelogs: BTreeMap<Arc<str>, i32>, tasks: BTreeMap<u32, i32>) -> ResolvedTopics { ResolvedTopics { repartition, changelogs, tasks } }
fn f863(replication_factor: i16, topic_configs: BTreeMap<String, String>, window_store_additional_retention_ms: i64) -> InternalTopicDefaults { InternalTopicDefaults { replication_factor, topic_configs, window_store_additional_retention_ms } }
fn f864<'a>(a: &SpanStart<'a>) { is::<&Operation<'a>>(&a.operation) }
fn f865<'a>(a: &SpanStart<'a>) { is::<&&'a str>(&a.group) }
fn f866<'a>(a: &SpanStart<'a>) { is::<&Option<TraceContext>>(&a.parent) }
fn f867<'a>(a: &SpanStart<'a>) { is::<&Option<&'a str>>(&a.trace_state) }
fn f868<'a>(a: &SpanStart<'a>) { is::<&&'a [TraceContext]>(&a.links) }
fn f869(trace_id: u128, span_id: u64, is_sampled: bool) -> TraceContext { TraceContext { trace_id, span_id, is_sampled } }
fn f870(group_id: String, bootstrap: String, process_id: String, instance_id: String, endpoint: Option<(String, u16)>, comes_back: bool, session_timeout_ms: i32, heartbeat_interval_ms: i64, rebalance_timeout_ms: i32, max_poll_interval_ms: i64, standby_replicas: usize, yields: bool, topology: GroupTopology) -> ClassicConfig { ClassicConfig { group_id, bootstrap, process_id, instance_id, endpoint, comes_back, session_timeout_ms, heartbeat_interval_ms, rebalance_timeout_ms, max_poll_interval_ms, standby_replicas, yields, topology } }
fn f871(member_id: String, process_id: String, active: BTreeSet<TaskId>, standby: BTreeSet<TaskId>) -> Candidate { Candidate { member_id, process_id, active, standby } }
fn f872(active: BTreeSet<TaskId>, standby: BTreeSet<TaskId>, join_again: bool) -> Share { Share { active, standby, join_again } }
fn f873(tasks: i32, is_stateful: bool, sources: BTreeMap<String, i32>) -> SubtopologyLayout { SubtopologyLayout { tasks, is_stateful, sources } }
fn f874(subtopologies: BTreeMap<u32, SubtopologyLayout>, topic_ids: BTreeMap<String, TopicId>) -> TaskLayout { TaskLayout { subtopologies, topic_ids } }
fn f875(api_key: i16, min: i16, max: i16) -> ApiVersion { ApiVersion { api_key, min, max } }
fn f876() -> ApiVersionsRequest { ApiVersionsRequest }
fn f877(error_code: i16, api_keys: Vec<ApiVersion>, finalized_features: Option<Vec<Feature>>) -> ApiVersionsResponse { ApiVersionsResponse { error_code, api_keys, finalized_features } }
fn f878(name: String, level: i16) -> Feature { Feature { name, level } }
fn f879(group_id: String, generation: i32, member_id: String, instance_id: Option<String>) -> ClassicHeartbeatRequest { ClassicHeartbeatRequest { group_id, generation, member_id, instance_id } }
fn f880(throttle_time_ms: i32, error_code: i16) -> CodeResponse { CodeResponse { throttle_time_ms, error_code } }
fn f881(group_id: String, session_timeout_ms: i32, rebalance_timeout_ms: i32, member_id: String, instance_id: Option<String>, protocol: String, metadata: Vec<u8>, reason: String) -> JoinGroupRequest { JoinGroupRequest { group_id, session_timeout_ms, rebalance_timeout_ms, member_id, instance_id, protocol, metadata, reason } }
fn f882(throttle_time_ms: i32, error_code: i16, generation: i32, protocol: Option<String>, leader: String, skip_assignment: bool, member_id: String, members: Vec<JoinedMember>) -> JoinGroupResponse { JoinGroupResponse { throttle_time_ms, error_code, generation, protocol, leader, skip_assignment, member_id, members } }
fn f883(member_id: String, instance_id: Option<String>, metadata: Vec<u8>) -> JoinedMember { JoinedMember { member_id, instance_id, metadata } }
fn f884(group_id: String, member_id: String, instance_id: Option<String>, reason: String) -> LeaveGroupRequest { LeaveGroupRequest { group_id, member_id, instance_id, reason } }
fn f885(member_id: String, assignment: Vec<u8>) -> MemberAssignment { MemberAssignment { member_id, assignment } }
fn f886(group_id: String, generation: i32, member_id: String, instance_id: Option<String>, protocol: String, assignments: Vec<MemberAssignment>) -> SyncGroupRequest { SyncGroupRequest { group_id, generation, member_id, instance_id, protocol, assignments } }
fn f887(throttle_time_ms: i32, error_code: i16, assignment: Vec<u8>) -> SyncGroupResponse { SyncGroupResponse { throttle_time_ms, error_code, assignment } }
fn f888(group_id: String, member_id: String, member_epoch: i32, instance_id: Option<String>, rack_id: Option<String>, rebalance_timeout_ms: i32, topics: Option<Vec<String>>, assignor: Option<String>, owned: Option<Vec<IdPartitions>>) -> ConsumerHeartbeatRequest { ConsumerHeartbeatRequest { group_id, member_id, member_epoch, instance_id, rack_id, rebalance_timeout_ms, topics, assignor, owned } }
fn f889(throttle_time_ms: i32, error_code: i16, error_message: Option<String>, member_id: Option<String>, member_epoch: i32, heartbeat_interval_ms: i32, assignment: Option<Vec<IdPartitions>>) -> ConsumerHeartbeatResponse { ConsumerHeartbeatResponse { throttle_time_ms, error_code, error_message, member_id, member_epoch, heartbeat_interval_ms, assignment } }
fn f890(topic_id: TopicId, partitions: Vec<i32>) -> IdPartitions { IdPartitions { topic_id, partitions } }
fn f891(topology: i64, active: Vec<TaskIds>, standby: Vec<TaskIds>, join_again: bool, status: Vec<WireStatus>, endpoints: Vec<EndpointPartitions>) -> AssignedData { AssignedData { topology, active, standby, join_again, status, endpoints } }
fn f892(partitions: Vec<TopicPartitions>, data: Option<AssignedData>) -> Assignment { Assignment { partitions, data } }
fn f893(process_id: String, topology: i64, active: Vec<TaskIds>, standby: Vec<TaskIds>, endpoint: Option<Endpoint>, shutdown_application: bool) -> MemberData { MemberData { process_id, topology, active, standby, endpoint, shutdown_application } }
fn f894(topics: Vec<String>, data: Option<MemberData>, generation: i32) -> Subscription_ { Subscription_ { topics, data, generation } }
fn f895(key: String, node_id: i32, host: String, port: i32, error_code: i16, error_message: Option<String>) -> Coordinator { Coordinator { key, node_id, host, port, error_code, error_message } }
fn f896(group_id: String) -> FindCoordinatorRequest { FindCoordinatorRequest { group_id } }
fn f897(transactional_id: String) -> FindTransactionCoordinatorRequest { FindTransactionCoordinatorRequest { transactional_id } }
fn f898(group_id: String) -> DeleteGroupsRequest { DeleteGroupsRequest { group_id } }
fn f899(group_id: String, error_code: i16) -> DeletedGroup { DeletedGroup { group_id, error_code } }
fn f900(group_id: String) -> DescribeRequest { DescribeRequest { group_id } }
fn f901(error_code: i16, error_message: Option<String>, group_id: String, state: String, group_epoch: i32, assignment_epoch: i32, topology: Option<DescribedTopology>, members: Vec<DescribedMember>, assignor_name: Option<String>) -> DescribedGroup { DescribedGroup { error_code, error_message, group_id, state, group_epoch, assignment_epoch, topology, members, assignor_name } }
fn f902(member_id: String, member_epoch: i32, instance_id: Option<String>, rack_id: Option<String>, client_id: String, client_host: String, topology_epoch: i32, process_id: String, endpoint: Option<Endpoint>, client_tags: Vec<KeyValue>, assignment: TaskLists, target_assignment: TaskLists) -> DescribedMember { DescribedMember { member_id, member_epoch, instance_id, rack_id, client_id, client_host, topology_epoch, process_id, endpoint, client_tags, assignment, target_assignment } }
fn f903(id: String, source_topics: Vec<String>, repartition_sink_topics: Vec<String>, state_changelog_topics: Vec<WireTopicInfo>, repartition_source_topics: Vec<WireTopicInfo>) -> DescribedSubtopology { DescribedSubtopology { id, source_topics, repartition_sink_topics, state_changelog_topics, repartition_source_topics } }
fn f904(epoch: i32, subtopologies: Option<Vec<DescribedSubtopology>>) -> DescribedTopology { DescribedTopology { epoch, subtopologies } }
fn f905(error_code: i16, group_id: String, state: String, members: Vec<ClassicMember_>) -> ClassicGroup { ClassicGroup { error_code, group_id, state, members } }
fn f906(member_id: String, instance_id: Option<String>, client_id: String, client_host: String, assignment: Vec<u8>) -> ClassicMember_ { ClassicMember_ { member_id, instance_id, client_id, client_host, assignment } }
fn f907(group_id: String) -> DescribeClassicRequest { DescribeClassicRequest { group_id } }
fn f908(error_code: i16, error_message: Option<String>, group_id: String, state: String, epoch: i32, members: Vec<ConsumerMember>) -> ConsumerGroupState { ConsumerGroupState { error_code, error_message, group_id, state, epoch, members } }
fn f909(member_id: String, instance_id: Option<String>, epoch: i32, client_id: String, client_host: String, assignment: Vec<TopicPartitions>) -> ConsumerMember { ConsumerMember { member_id, instance_id, epoch, client_id, client_host, assignment } }
fn f910(group_id: String) -> DescribeConsumerRequest { DescribeConsumerRequest { group_id } }
fn f911(first_offset: i64, last_offset: i64, timestamp_ms: i64, producer_id: i64, producer_epoch: i16, kind: BatchKind) -> BatchHead { BatchHead { first_offset, last_offset, timestamp_ms, producer_id, producer_epoch, kind } }
fn f912(topic: String, partition: i32, offset: i64, max_bytes: i32) -> FetchRequest { FetchRequest { topic, partition, offset, max_bytes } }
fn f913(error_code: i16, high_watermark: i64, last_stable_offset: i64, start: i64, batches: Vec<BatchHead>) -> FetchedLog { FetchedLog { error_code, high_watermark, last_stable_offset, start, batches } }
fn f914(group_id: String, member_id: String, member_epoch: i32, endpoint_epoch: i32, instance_id: Option<String>, rack_id: Option<String>, rebalance_timeout_ms: i32, topology: Option<WireTopology>, tasks: Option<TaskLists>, process_id: Option<String>, endpoint: Option<Endpoint>, client_tags: Option<Vec<KeyValue>>, task_offsets: Option<Vec<TaskOffset>>, task_end_offsets: Option<Vec<TaskOffset>>, shutdown_application: bool) -> HeartbeatRequest { HeartbeatRequest { group_id, member_id, member_epoch, endpoint_epoch, instance_id, rack_id, rebalance_timeout_ms, topology, tasks, process_id, endpoint, client_tags, task_offsets, task_end_offsets, shutdown_application } }
fn f915(throttle_time_ms: i32, error_code: i16, error_message: Option<String>, member_id: String, member_epoch: i32, heartbeat_interval_ms: i32, acceptable_recovery_lag: i64, task_offset_interval_ms: i32, status: Option<Vec<WireStatus>>, tasks: Option<TaskLists>, topology_description_required: bool, endpoint_epoch: i32, endpoints: Option<Vec<EndpointPartitions>>) -> HeartbeatResponse { HeartbeatResponse { throttle_time_ms, error_code, error_message, member_id, member_epoch, heartbeat_interval_ms, acceptable_recovery_lag, task_offset_interval_ms, status, tasks, topology_description_required, endpoint_epoch, endpoints } }
fn f916(partition: i32, error_code: i16, timestamp_ms: i64, offset: i64, leader_epoch: i32) -> LogEnd { LogEnd { partition, error_code, timestamp_ms, offset, leader_epoch } }
fn f917(topics: Vec<TopicOf<i32>>) -> LogEndsRequest { LogEndsRequest { topics } }
fn f918(id: i32, host: String, port: i32, rack: Option<String>) -> Broker { Broker { id, host, port, rack } }
fn f919(brokers: Vec<Broker>, cluster_id: Option<String>, topics: Vec<TopicMetadata>, operations: i32) -> Metadata { Metadata { brokers, cluster_id, topics, operations } }
fn f920(topics: Vec<String>, operations: bool) -> MetadataRequest { MetadataRequest { topics, operations } }
fn f921(name: String) -> Named { Named { name } }
fn f922(error_code: i16, partition: i32, leader: i32, leader_epoch: i32, replicas: Vec<i32>, in_sync: Vec<i32>, offline: Vec<i32>) -> PartitionMetadata { PartitionMetadata { error_code, partition, leader, leader_epoch, replicas, in_sync, offline } }
fn f923(error_code: i16, name: String, is_internal: bool, partitions: Vec<PartitionMetadata>, operations: i32) -> TopicMetadata { TopicMetadata { error_code, name, is_internal, partitions, operations } }
fn f924(partition: i32, offset: i64, leader_epoch: i32, metadata: Option<String>) -> CommitPartition { CommitPartition { partition, offset, leader_epoch, metadata } }
fn f925(partition: i32, error_code: i16) -> CommittedPartition { CommittedPartition { partition, error_code } }
fn f926(group_id: String, member_epoch: i32, member_id: String, instance_id: Option<String>, topics: Vec<CommitTopic>) -> OffsetCommitRequest { OffsetCommitRequest { group_id, member_epoch, member_id, instance_id, topics } }
fn f927(group_id: String, topics: Vec<FetchedTopic>, error_code: i16) -> FetchedGroup { FetchedGroup { group_id, topics, error_code } }
fn f928(partition: i32, offset: i64, leader_epoch: i32, metadata: Option<String>, error_code: i16) -> FetchedPartition { FetchedPartition { partition, offset, leader_epoch, metadata, error_code } }
fn f929(group_id: String, topics: Option<Vec<FetchTopic>>, require_stable: bool) -> OffsetFetchRequest { OffsetFetchRequest { group_id, topics, require_stable } }
fn f930(auth_bytes: Vec<u8>) -> SaslAuthenticateRequest { SaslAuthenticateRequest { auth_bytes } }
fn f931(error_code: i16, error_message: Option<String>, auth_bytes: Vec<u8>, session_lifetime_ms: i64) -> SaslAuthenticateResponse { SaslAuthenticateResponse { error_code, error_message, auth_bytes, session_lifetime_ms } }
fn f932(mechanism: String) -> SaslHandshakeRequest { SaslHandshakeRequest { mechanism } }
fn f933(error_code: i16, mechanisms: Vec<String>) -> SaslHandshakeResponse { SaslHandshakeResponse { error_code, mechanisms } }
fn f934<'m>(text: &'m str, nonce: &'m str, salt: Vec<u8>, iterations: u32) -> ServerFirst<'m> { ServerFirst { text, nonce, salt, iterations } }
fn f935(host: String, port: u16) -> Endpoint { Endpoint { host, port } }
fn f936(endpoint: Endpoint, active: Vec<TopicPartitions>, standby: Vec<TopicPartitions>) -> EndpointPartitions { EndpointPartitions { endpoint, active, standby } }
fn f937(key: String, value: String) -> KeyValue { KeyValue { key, value } }
fn f938(subtopology_id: String, partitions: Vec<i32>) -> TaskIds { TaskIds { subtopology_id, partitions } }
fn f939(active: Vec<TaskIds>, standby: Vec<TaskIds>, warmup: Vec<TaskIds>) -> TaskLists { TaskLists { active, standby, warmup } }
fn f940(subtopology_id: String, partition: i32, offset: i64) -> TaskOffset { TaskOffset { subtopology_id, partition, offset } }
fn f941<P>(name: String, partitions: Vec<P>) -> TopicOf<P> { TopicOf { name, partitions } }
fn f942(topic: String, partitions: Vec<i32>) -> TopicPartitions { TopicPartitions { topic, partitions } }
fn f943(source_topics: Vec<i16>, source_topic_regex: Vec<i16>, repartition_source_topics: Vec<i16>) -> WireCopartitionGroup { WireCopartitionGroup { source_topics, source_topic_regex, repartition_source_topics } }
fn f944(code: i8, detail: String) -> WireStatus { WireStatus { code, detail } }
fn f945(id: String, source_topics: Vec<String>, source_topic_regex: Vec<String>, state_changelog_topics: Vec<WireTopicInfo>, repartition_sink_topics: Vec<String>, repartition_source_topics: Vec<WireTopicInfo>, copartition_groups: Vec<WireCopartitionGroup>) -> WireSubtopology { WireSubtopology { id, source_topics, source_topic_regex, state_changelog_topics, repartition_sink_topics, repartition_source_topics, copartition_groups } }
fn f946(name: String, partitions: i32, replication_factor: i16, configs: Vec<KeyValue>) -> WireTopicInfo { WireTopicInfo { name, partitions, replication_factor, configs } }
fn f947(epoch: i32, subtopologies: Vec<WireSubtopology>) -> WireTopology { WireTopology { epoch, subtopologies } }
fn f948(producer_id: i64, producer_epoch: i32, last_sequence: i32, last_timestamp_ms: i64, coordinator_epoch: i32, txn_start_offset: i64) -> ActiveProducer { ActiveProducer { producer_id, producer_epoch, last_sequence, last_timestamp_ms, coordinator_epoch, txn_start_offset } }
fn f949(topics: Vec<TopicOf<i32>>) -> DescribeProducersRequest { DescribeProducersRequest { topics } }
fn f950(transactional_ids: Vec<String>) -> DescribeTransactionsRequest { DescribeTransactionsRequest { transactional_ids } }
fn f951(error_code: i16, transactional_id: String, state: String, timeout_ms: i32, start_time_ms: i64, producer_id: i64, producer_epoch: i16, topics: Vec<TopicPartitions>) -> DescribedTransaction { DescribedTransaction { error_code, transactional_id, state, timeout_ms, start_time_ms, producer_id, producer_epoch, topics } }
fn f952(states: Vec<String>, producer_ids: Vec<i64>) -> ListTransactionsRequest { ListTransactionsRequest { states, producer_ids } }
fn f953(error_code: i16, transactions: Vec<ListedTransaction>) -> ListTransactionsResponse { ListTransactionsResponse { error_code, transactions } }
fn f954(transactional_id: String, producer_id: i64, state: String) -> ListedTransaction { ListedTransaction { transactional_id, producer_id, state } }
fn f955(producer_id: i64, topics: Vec<CommittedTopic>) -> MarkerResult { MarkerResult { producer_id, topics } }
fn f956(partition: i32, error_code: i16, error_message: Option<String>, producers: Vec<ActiveProducer>) -> PartitionProducers { PartitionProducers { partition, error_code, error_message, producers } }
fn f957(transactional_id: String, group_id: String) -> WriteProbeRequest { WriteProbeRequest { transactional_id, group_id } }
fn f958(producer_id: i64, producer_epoch: i16, coordinator_epoch: i32, topic: TopicOf<i32>) -> WriteTxnMarkersRequest { WriteTxnMarkersRequest { producer_id, producer_epoch, coordinator_epoch, topic } }
fn f959(member_id: String, epoch: i32) -> MemberEpoch { MemberEpoch { member_id, epoch } }
fn f960(code: StatusCode, detail: String) -> Status { Status { code, detail } }
fn f961(active: Vec<TaskId>, standby: Vec<TaskId>) -> GivenTasks { GivenTasks { active, standby } }
fn f962(group_id: String, member_id: String, process_id: String, instance_id: Option<String>, rack_id: Option<String>, client_tags: Vec<(String, String)>, endpoint: Option<(String, u16)>, rebalance_timeout_ms: i32, max_poll_interval_ms: i64, heartbeat_max_ms: Option<i64>, topology: GroupTopology, bootstrap: String) -> MemberConfig { MemberConfig { group_id, member_id, process_id, instance_id, rack_id, client_tags, endpoint, rebalance_timeout_ms, max_poll_interval_ms, heartbeat_max_ms, topology, bootstrap } }
fn f963(source_topics: Vec<String>, repartition_topics: Vec<String>) -> CopartitionGroup { CopartitionGroup { source_topics, repartition_topics } }
fn f964(subtopologies: Vec<Subtopology>) -> GroupTopology { GroupTopology { subtopologies } }
fn f965(id: u32, source_topics: Vec<String>, repartition_sink_topics: Vec<String>, repartition_source_topics: Vec<TopicInfo>, state_changelog_topics: Vec<TopicInfo>, copartition_groups: Vec<CopartitionGroup>) -> Subtopology { Subtopology { id, source_topics, repartition_sink_topics, repartition_source_topics, state_changelog_topics, copartition_groups } }
fn f966(name: String, partitions: i32, replication_factor: i16, configs: Vec<(String, String)>) -> TopicInfo { TopicInfo { name, partitions, replication_factor, configs } }
fn f967(context: RecordContext, prior: Option<Vec<u8>>, old: Option<Vec<u8>>, new: Option<Vec<u8>>, time_ms: i64) -> BufferedValue { BufferedValue { context, prior, old, new, time_ms } }
fn f968(timestamp_ms: i64, offset: i64, topic: String, partition: i32, headers: Headers) -> RecordContext { RecordContext { timestamp_ms, offset, topic, partition, headers } }
fn f969<'a>(new: Option<&'a [u8]>, old: Option<&'a [u8]>, is_latest: bool) -> ChangeBytes<'a> { ChangeBytes { new, old, is_latest } }
fn f970(partition_time_ms: Option<i64>, entries: BTreeMap<Arc<str>, i64>) -> CommitMetadata { CommitMetadata { partition_time_ms, entries } }
fn f971(stops: bool, until_ms: i64, topics: Vec<String>) -> Request__ { Request__ { stops, until_ms, topics } }
fn f972<'a>(hash: Option<[u8; 16]>, instruction: Instruction, primary_key: &'a [u8], primary_partition: Option<i32>) -> Subscription<'a> { Subscription { hash, instruction, primary_key, primary_partition } }
fn f973<'a>(hash: Option<[u8; 16]>, foreign_value: Option<&'a [u8]>) -> SubscriptionResponse<'a> { SubscriptionResponse { hash, foreign_value } }
fn f974<'a>(timestamp_ms: i64, side: JoinSide, key: &'a [u8]) -> TimestampedSideKey<'a> { TimestampedSideKey { timestamp_ms, side, key } }
fn f975(a: &SavedOffset) { is::<&i64>(&a.offset) }
fn f976(a: &Address) { is::<&i64>(&a.offset) }
fn f977(a0: BTreeMap<String, BTreeMap<i32, i64>>) -> Position { Position(a0) }
fn f978<'a>(key: &'a [u8], value: &'a [u8], timestamp_ms: i64, expires_ms: i64) -> PackedRow<'a> { PackedRow { key, value, timestamp_ms, expires_ms } }
fn f979(read_to: i64, key: (SourceTime, i64)) -> Cursor { Cursor { read_to, key } }
fn f980(read_to: i64, time_ms: i64) -> Pending { Pending { read_to, time_ms } }
fn f981(last: Address, key: (SourceTime, Address)) -> Processed { Processed { last, key } }
fn f982(time_ms: i64, writer: TaskId) -> SourceTime { SourceTime { time_ms, writer } }
fn f983(time_ms: i64, rank: i64, watermark_ms: i64, timer_ms: i64, highest_ms: i64, out_of_order: i64) -> TaskProgress { TaskProgress { time_ms, rank, watermark_ms, timer_ms, highest_ms, out_of_order } }
fn f984(by_ms: i64, is_history: bool) -> Written { Written { by_ms, is_history } }
fn f985(partition: Option<(PartitionId, u64)>, kind: FetchErrorKind, message: String) -> FetchError { FetchError { partition, kind, message } }
fn f986<'a>(offset: i64, timestamp_ms: i64, leader_epoch: i32, key: Option<&'a [u8]>, value: Option<&'a [u8]>, headers: HeaderIter<'a>) -> FetchedRecord<'a> { FetchedRecord { offset, timestamp_ms, leader_epoch, key, value, headers } }
fn f987(a: &PartitionBatch) { is::<&PartitionId>(&a.partition) }
fn f988(a: &PartitionBatch) { is::<&u64>(&a.incarnation) }
fn f989(a: &PartitionBatch) { is::<&bool>(&a.has_broker_times) }
fn f990(a0: u32) -> PartitionId { PartitionId(a0) }
fn f991(key: Arc<str>, value: Option<Arc<[u8]>>) -> Header { Header { key, value } }
fn f992<'a>(topic: u32, partition: i32, timestamp_ms: i64, key: Option<&'a [u8]>, value: Option<&'a [u8]>, headers: HeaderIter<'a>, slot: u32) -> OutRecord<'a> { OutRecord { topic, partition, timestamp_ms, key, value, headers, slot } }
fn f993(topic: String) -> RecordTooLarge { RecordTooLarge { topic } }
fn f994<V>(new: Option<V>, old: Option<V>, is_latest: bool) -> Change<V> { Change { new, old, is_latest } }
fn f995(topic: String, partition: i32, offset: i64, leader_epoch: i32, metadata: String) -> GroupOffset { GroupOffset { topic, partition, offset, leader_epoch, metadata } }
fn f996<'a, K: ?Sized, V: ?Sized>(key: &'a K, value: &'a V, timestamp_ms: i64, headers: &'a Headers) -> Record<'a, K, V> { Record { key, value, timestamp_ms, headers } }
fn f997(subtopology: u32, partition: i32) -> TaskId { TaskId { subtopology, partition } }
fn f998(topic: Arc<str>, partition: i32) -> TopicPartition { TopicPartition { topic, partition } }
fn f999<S>(a0: S) -> ChangeSerde<S> { ChangeSerde(a0) }
fn f1000(format: String, type_name: String, older: Vec<String>) -> Format { Format { format, type_name, older } }
fn f1001<S>(a0: S) -> List<S> { List(a0) }
fn f1002<S>(a0: S) -> OptionSerde<S> { OptionSerde(a0) }
fn f1003<T>(of: T, number: u32) -> Part<T> { Part { of, number } }
fn f1004<S>(a0: S) -> PartOfKey<S> { PartOfKey(a0) }
fn f1005<S>(a0: S) -> PartOfValue<S> { PartOfValue(a0) }
fn f1006<V>(a0: BTreeMap<u32, V>) -> Parts<V> { Parts(a0) }
fn f1007<S>(a0: S) -> PartsList<S> { PartsList(a0) }
fn f1008() -> Boolean { Boolean }
fn f1009() -> Bytes { Bytes }
fn f1010() -> Double { Double }
fn f1011() -> Float { Float }
fn f1012() -> Integer { Integer }
fn f1013() -> Long { Long }
fn f1014() -> Short { Short }
fn f1015() -> Utf8 { Utf8 }
fn f1016() -> UuidText { UuidText }
fn f1017() -> Void { Void }
fn f1018<T>(a0: T) -> Unreserved<T> { Unreserved(a0) }
fn f1019<S>(a0: S) -> SessionWindowed<S> { SessionWindowed(a0) }
fn f1020<T>(a0: T) -> Printable<T> { Printable(a0) }
fn f1021(start_ms: i64, end_ms: i64) -> Window { Window { start_ms, end_ms } }
fn f1022<K>(key: K, window: Window) -> Windowed_<K> { Windowed_ { key, window } }
fn f1023(inputs: u64, outputs: u64, input_ids: u64, output_ids: u64, repeated_inputs: u64, waiting: u64, inputs_without_id: u64, outputs_without_id: u64, missing_ids: u64, too_many_ids: u64, unknown_ids: u64, missing: Vec<IdCount>, too_many: Vec<IdCount>, unknown: Vec<IdCount>) -> AuditReport { AuditReport { inputs, outputs, input_ids, output_ids, repeated_inputs, waiting, inputs_without_id, outputs_without_id, missing_ids, too_many_ids, unknown_ids, missing, too_many, unknown } }
fn f1024(id: String, inputs: u32, outputs: u32) -> IdCount { IdCount { id, inputs, outputs } }
fn f1025(application_id: String, guarantee: String, inputs: BTreeSet<String>, outputs: Vec<CardOutput>, stores: Vec<CardStore>, retries: Vec<String>, dead_letters: Option<String>, owner: Option<String>) -> ApplicationSummary { ApplicationSummary { application_id, guarantee, inputs, outputs, stores, retries, dead_letters, owner } }
fn f1026(topic: String, key: String, value: String) -> CardOutput { CardOutput { topic, key, value } }
fn f1027(store: String, kind: String, key: String) -> CardStore { CardStore { store, kind, key } }
fn f1028(name: String, is_supported: bool, has_consumer_groups: bool, has_streams_groups: bool, requests: BTreeMap<i16, i16>) -> BrokerFacts { BrokerFacts { name, is_supported, has_consumer_groups, has_streams_groups, requests } }
fn f1029(application_id: String, is_exactly_once: bool, commit_interval_ms: i64, transaction_timeout_ms: i64, settings: Vec<(String, String)>, brokers: usize, offers: Vec<BrokerFacts>, silent_brokers: Vec<(String, String)>, group_protocol: Option<GroupProtocol>, lacking: Vec<Permission>, partition_mismatch: Option<String>, transaction_max_timeout_ms: Option<i64>, group: Option<GroupReport>, transactions: Vec<TransactionReport>, topics: Vec<TopicFacts>, readers: Vec<ReaderFacts>, now_ms: i64) -> Facts { Facts { application_id, is_exactly_once, commit_interval_ms, transaction_timeout_ms, settings, brokers, offers, silent_brokers, group_protocol, lacking, partition_mismatch, transaction_max_timeout_ms, group, transactions, topics, readers, now_ms } }
fn f1030(rule: &'static str, severity: Severity, subject: String, reason: String, remedy: String, link: &'static str) -> Finding { Finding { rule, severity, subject, reason, remedy, link } }
fn f1031(group: String, partition: String, committed: i64, last_stable_offset: i64) -> ReaderFacts { ReaderFacts { group, partition, committed, last_stable_offset } }
fn f1032(records: u64, transactions: u64, span_ms: i64, oldest_ms: Option<i64>, newest_ms: Option<i64>, split_keys: Vec<String>, ids: u64, random_ids: u64) -> Sample { Sample { records, transactions, span_ms, oldest_ms, newest_ms, split_keys, ids, random_ids } }
fn f1033(name: String, role: Role, partitions: usize, replicas: usize, in_sync: usize, configs: BTreeMap<String, String>, lacking: Vec<&'static str>, holders: Vec<BlockingProducer>, sample: Sample) -> TopicFacts { TopicFacts { name, role, partitions, replicas, in_sync, configs, lacking, holders, sample } }
fn f1034(a: &InputNeeds) { is::<&String>(&a.topic) }
fn f1035(cause: InputRecord, rows: Vec<LogRecord>, outputs: Vec<(String, LogRecord)>) -> Effect { Effect { cause, rows, outputs } }
fn f1036(topic: String, partition: i32, offset: i64, timestamp_ms: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Vec<(String, Option<Vec<u8>>)>) -> InputRecord { InputRecord { topic, partition, offset, timestamp_ms, key, value, headers } }
fn f1037(application_id: String, partitions: Vec<PartitionLag>, lag: i64) -> LagReport { LagReport { application_id, partitions, lag } }
fn f1038(start: i64, last_stable_offset: i64, high_watermark: i64) -> LogEnds { LogEnds { start, last_stable_offset, high_watermark } }
fn f1039(topic: String, partition: i32, committed: Option<i64>, ends: LogEnds, lag: i64, held_back: i64, oldest_waiting_ms: Option<i64>) -> PartitionLag { PartitionLag { topic, partition, committed, ends, lag, held_back, oldest_waiting_ms } }
fn f1040(resource: Resource, name: String, is_prefix: bool, operations: BTreeSet<&'static str>) -> Permission { Permission { resource, name, is_prefix, operations } }
fn f1041(topic: String, partition: i32, from: Option<i64>, to: i64) -> MovedOffset { MovedOffset { topic, partition, from, to } }
fn f1042(inputs: BTreeSet<String>, own: BTreeSet<String>, doubtful: BTreeSet<String>) -> OwnTopics { OwnTopics { inputs, own, doubtful } }
fn f1043(application_id: String, offsets: Vec<MovedOffset>, deleted_topics: BTreeSet<String>, doubtful_topics: BTreeSet<String>, local_tasks: Vec<String>) -> ResetPlan { ResetPlan { application_id, offsets, deleted_topics, doubtful_topics, local_tasks } }
fn f1044(application_id: String, protocol: &'static str, state: String, epoch: Option<i32>, members: Vec<MemberReport>, without_member: Vec<String>) -> GroupReport { GroupReport { application_id, protocol, state, epoch, members, without_member } }
fn f1045(member_id: String, instance_id: Option<String>, client_id: String, host: String, process_id: Option<String>, epoch: Option<i32>, active: Vec<String>, standby: Vec<String>, warmup: Vec<String>, leaving: Vec<String>, coming: Vec<String>, partitions: Vec<String>) -> MemberReport { MemberReport { member_id, instance_id, client_id, host, process_id, epoch, active, standby, warmup, leaving, coming, partitions } }
fn f1046(topic: String, partition: i32, start_offset: i64, producer_id: i64, producer_epoch: i32, coordinator_epoch: i32, last_write_ms: i64, transactional_id: Option<String>) -> BlockingProducer { BlockingProducer { topic, partition, start_offset, producer_id, producer_epoch, coordinator_epoch, last_write_ms, transactional_id } }
fn f1047(transactional_id: String, producer_id: i64, producer_epoch: i16, state: String, age_ms: Option<i64>, timeout_ms: i32, coordinator: i32, partitions: Vec<String>) -> TransactionReport { TransactionReport { transactional_id, producer_id, producer_epoch, state, age_ms, timeout_ms, coordinator, partitions } }
fn f1048(old: i32, new: i32) -> Counts { Counts { old, new } }
fn f1049(application_id: String, partitions: BTreeMap<String, i32>, offsets: Vec<GroupOffset>, instead_of: BTreeMap<String, String>) -> Facts_ { Facts_ { application_id, partitions, offsets, instead_of } }
fn f1050(topic: String, source: usize, instead_of: Option<String>, meets_moved_rows: bool, clocks: Vec<CommitMetadata>) -> Input { Input { topic, source, instead_of, meets_moved_rows, clocks } }
fn f1051(topics: BTreeMap<String, (String, Counts)>, moves: Vec<Move>, inputs: Vec<Input>, unlogged: Vec<String>, clocks_apart_ms: i64, obstacles: Vec<ReshardBlocker>) -> Plan { Plan { topics, moves, inputs, unlogged, clocks_apart_ms, obstacles } }
fn f1052(a: &Move) { is::<&StoreDefinition>(&a.store) }
fn f1053(a: &Move) { is::<&String>(&a.from) }
fn f1054(a: &Move) { is::<&String>(&a.to) }
fn f1055(a: &Move) { is::<&Counts>(&a.counts) }
fn f1056<'r>(partitions: Vec<i32>, value: Option<Cow<'r, [u8]>>, order_ms: Option<i64>) -> Moved<'r> { Moved { partitions, value, order_ms } }
fn f1057(a: &Progress) { is::<&&'static str>(&a.step) }
fn f1058(a: &Progress) { is::<&u64>(&a.done) }
fn f1059(a: &Progress) { is::<&u64>(&a.total) }
fn f1060(a: &SavepointInfo) { is::<&String>(&a.name) }
fn f1061(a: &SavepointInfo) { is::<&i64>(&a.time_ms) }
fn f1062(a: &SavepointInfo) { is::<&SavepointKind>(&a.kind) }
fn f1063(a: &SavepointInfo) { is::<&u64>(&a.records) }
fn f1064(a: &SavepointInfo) { is::<&u64>(&a.bytes) }
fn f1065(a: &SavepointInfo) { is::<&Vec<String>>(&a.left_out) }
fn f1066(a: &RestoreReport) { is::<&SavepointInfo>(&a.savepoint) }
fn f1067(a: &RestoreReport) { is::<&String>(&a.application_id) }
fn f1068(a: &RestoreReport) { is::<&bool>(&a.applied) }
fn f1069(a: &RestoreReport) { is::<&Vec<MovedOffset>>(&a.offsets) }
fn f1070(a: &RestoreReport) { is::<&Vec<String>>(&a.restored_topics) }
fn f1071(a: &RestoreReport) { is::<&Vec<String>>(&a.deleted_topics) }
fn f1072(a: &RestoreReport) { is::<&Vec<String>>(&a.repeated_outputs) }
fn f1073(a: &RestoreReport) { is::<&Option<String>>(&a.replaced) }
fn f1074(a: &RestoreReport) { is::<&Option<String>>(&a.precondition) }
fn f1075(a: &RestoreReport) { is::<&Vec<String>>(&a.notes) }
fn f1076(from: String, to: String) -> ChangelogCopy { ChangelogCopy { from, to } }
fn f1077(partitions: BTreeMap<String, i32>, of_group: Option<BTreeSet<String>>, committed: BTreeSet<String>, unread: BTreeMap<String, u64>, filled: BTreeSet<String>, given_up: BTreeSet<String>) -> ClusterFacts { ClusterFacts { partitions, of_group, committed, unread, filled, given_up } }
fn f1078(topic: String, partitions: i32, configs: Vec<(String, String)>, instead_of: Option<String>) -> NewRepartitionTopic { NewRepartitionTopic { topic, partitions, configs, instead_of } }
fn f1079(topic: String, records: u64, to: Option<String>) -> Pending_ { Pending_ { topic, records, to } }
fn f1080(changelogs: Vec<TopicAction>, repartitions: Vec<TopicAction>, carried: Vec<ChangelogCopy>, begun: Vec<NewRepartitionTopic>, pending: Vec<Pending_>, findings: Vec<LockFinding>, obstacles: Vec<UpgradeBlocker>) -> Plan_ { Plan_ { changelogs, repartitions, carried, begun, pending, findings, obstacles } }
fn f1081(topic: String, fate: Fate) -> TopicAction { TopicAction { topic, fate } }
fn f1082<'a>(application_id: &'a str, old: Option<&'a TopologyLock>, new: Option<&'a TopologyLock>) -> Versions<'a> { Versions { application_id, old, new } }
fn f1083(a: &SavedGroup) { is::<&String>(&a.application_id) }
fn f1084(a: &SavedGroup) { is::<&Vec<String>>(&a.topology) }
fn f1085(a: &SavedGroup) { is::<&Vec<GroupOffset>>(&a.offsets) }
fn f1086(a: &SavedGroup) { is::<&Vec<GroupOffset>>(&a.begins) }
fn f1087(a: &SavedGroup) { is::<&Vec<String>>(&a.copies) }
fn f1088(a: &SavedGroup) { is::<&bool>(&a.classic_is_old) }
fn f1089(partitions: Vec<(String, i32, i64, Option<i64>)>) -> Disagreement { Disagreement { partitions } }
fn f1090(kind: GroupType, offsets: Vec<GroupOffset>) -> GroupNow { GroupNow { kind, offsets } }
fn f1091<V>(a0: Vec<V>) -> Top<V> { Top(a0) }
fn f1092<S>(a0: List<S>) -> TopSerde<S> { TopSerde(a0) }
fn f1093<K, V>(key: K, value: V, timestamp_ms: i64, headers: Headers) -> NewRecord<K, V> { NewRecord { key, value, timestamp_ms, headers } }
fn f1094(timestamp_ms: i64, headers: Headers) -> RecordMeta { RecordMeta { timestamp_ms, headers } }
fn f1095() -> Stores { Stores }
fn f1096<K>(key: K, zone: Zone) -> Zoned<K> { Zoned { key, zone } }
fn f1097<S>(a0: S) -> ZonedSerde<S> { ZonedSerde(a0) }
fn f1098(a: &AskError) { is::<&String>(&a.message) }
fn f1099(a: &AskError) { is::<&QueryDecision>(&a.decision) }
fn f1100(a: &Account) { is::<&Time>(&a.as_of) }
fn f1101(a: &Account) { is::<&Vec<Period>>(&a.periods) }
fn f1102(a: &Account) { is::<&Decimal>(&a.balance) }
fn f1103(a: &Account) { is::<&Credits>(&a.credits) }
fn f1104(a: &Account) { is::<&Counts_>(&a.outside_periods) }
fn f1105(a: &Counts_) { is::<&u64>(&a.received) }
fn f1106(a: &Counts_) { is::<&u64>(&a.billed) }
fn f1107(a: &Counts_) { is::<&u64>(&a.voided) }
fn f1108(a: &Counts_) { is::<&u64>(&a.duplicate) }
fn f1109(a: &Counts_) { is::<&u64>(&a.rejected) }
fn f1110(a: &Counts_) { is::<&u64>(&a.pending) }
fn f1111(a: &Period) { is::<&String>(&a.id) }
fn f1112(a: &Period) { is::<&Option<String>>(&a.subscription) }
fn f1113(a: &Period) { is::<&Time>(&a.start) }
fn f1114(a: &Period) { is::<&Time>(&a.end) }
fn f1115(a: &Period) { is::<&PeriodState>(&a.state) }
fn f1116(a: &Period) { is::<&Decimal>(&a.total) }
fn f1117(a: &Period) { is::<&Drawn>(&a.drawn) }
fn f1118(a: &Period) { is::<&Counts_>(&a.counts) }
fn f1119(a: &Period) { is::<&Plan__>(&a.plan) }
fn f1120(a: &AccountCommand) { is::<&String>(&a.customer) }
fn f1121(a: &AccountCommand) { is::<&Option<String>>(&a.id) }
fn f1122(a: &AccountCommand) { is::<&Option<String>>(&a.subscription) }
fn f1123(a: &AccountCommand) { is::<&AccountAction>(&a.action) }
fn f1124(a: &GrantTerms) { is::<&Decimal>(&a.amount) }
fn f1125(a: &GrantTerms) { is::<&i32>(&a.priority) }
fn f1126(a: &GrantTerms) { is::<&Option<Time>>(&a.starts) }
fn f1127(a: &GrantTerms) { is::<&Option<Time>>(&a.expires) }
fn f1128(a: &GrantTerms) { is::<&Option<String>>(&a.currency) }
fn f1129(a: &GrantTerms) { is::<&GrantScope>(&a.scope) }
fn f1130(a: &GrantTerms) { is::<&bool>(&a.recurring) }
fn f1131(a: &GrantTerms) { is::<&Option<Decimal>>(&a.low_balance) }
fn f1132(a: &PricePlan) { is::<&Plan__>(&a.plan) }
fn f1133(a: &PricePlan) { is::<&BTreeSet<usize>>(&a.pooled) }
fn f1134(a0: Vec<u8>) -> CloudEvent { CloudEvent(a0) }
fn f1135(customer: String, action: Action) -> Command { Command { customer, action } }
fn f1136(schedule: Schedule, plan: Plan__) -> Subscription__ { Subscription__ { schedule, plan } }
fn f1137(grants: Vec<(String, Decimal)>, overage: Decimal) -> Drawn { Drawn { grants, overage } }
fn f1138(id: String, amount: Decimal, priority: i32, starts: Time, expires: Option<Time>) -> Grant { Grant { id, amount, priority, starts, expires } }
fn f1139(mode: RoundingMode, places: i8) -> Rounding { Rounding { mode, places } }
fn f1140(source: String, id: String, kind: String, customer: String, time: Time, data: BTreeMap<String, String>) -> Event_ { Event_ { source, id, kind, customer, time, data } }
fn f1141(as_of: Time, at: Time, subscribed: bool, limits: Vec<Limit>, balance: Decimal, currency: Option<String>) -> Allowance { Allowance { as_of, at, subscribed, limits, balance, currency } }
fn f1142(name: String, meter: Option<String>, period: String, resets_at: Time, used: Decimal, limit: Decimal, remaining: Decimal) -> Limit { Limit { name, meter, period, resets_at, used, limit, remaining } }
fn f1143(id: Option<(String, String)>, time: Time, value: String, is_reversal: bool, partition: i32, offset: i64, key: [u8; 12]) -> ExplainedEvent { ExplainedEvent { id, time, value, is_reversal, partition, offset, key } }
fn f1144(lines: Vec<Line>, aggregation: &'static str, levels: Vec<(Time, Decimal)>, events: Vec<ExplainedEvent>, is_consistent: bool) -> ExplainedUsage { ExplainedUsage { lines, aggregation, levels, events, is_consistent } }
fn f1145(time: Time, reason: Option<RejectReason>, message: String, origin: Option<Origin__>) -> RecentReject { RecentReject { time, reason, message, origin } }
fn f1146(a0: BTreeMap<Vec<u8>, Vec<u8>>) -> CopiedRows { CopiedRows(a0) }
fn f1147(counts: Counts_, open_periods: usize, closed_at: Option<Time>, pending: Vec<Origin__>, deferred: Vec<Origin__>) -> Outcomes { Outcomes { counts, open_periods, closed_at, pending, deferred } }
fn f1148(rows: Vec<SeriesRow>, complete_from: Time, next: Option<SeriesPosition>) -> Series { Series { rows, complete_from, next } }
fn f1149(range: Range<Time>, intervals: Schedule, meter: Option<String>, limit: usize, after: Option<SeriesPosition>) -> SeriesQuery { SeriesQuery { range, intervals, meter, limit, after } }
fn f1150(start: Time, end: Time, meter: String, group: Group_, quantity: Decimal, events: i64) -> SeriesRow { SeriesRow { start, end, meter, group, quantity, events } }
fn f1151(a: &Alert) { is::<&String>(&a.id) }
fn f1152(a: &Alert) { is::<&String>(&a.customer) }
fn f1153(a: &Alert) { is::<&Time>(&a.start) }
fn f1154(a: &Alert) { is::<&String>(&a.threshold) }
fn f1155(a: &Alert) { is::<&Decimal>(&a.level) }
fn f1156(a: &Alert) { is::<&Decimal>(&a.value) }
fn f1157(a: &Conflict) { is::<&Message>(&a.message) }
fn f1158(a: &Conflict) { is::<&Origin__>(&a.origin) }
fn f1159(a: &CountedUsage) { is::<&String>(&a.source) }
fn f1160(a: &CountedUsage) { is::<&String>(&a.id) }
fn f1161(a: &CountedUsage) { is::<&String>(&a.customer) }
fn f1162(a: &CountedUsage) { is::<&Time>(&a.time) }
fn f1163(a: &CountedUsage) { is::<&String>(&a.period) }
fn f1164(a: &CountedUsage) { is::<&String>(&a.meter) }
fn f1165(a: &CountedUsage) { is::<&Group_>(&a.group) }
fn f1166(a: &CountedUsage) { is::<&Decimal>(&a.quantity) }
fn f1167(a: &CountedUsage) { is::<&Option<String>>(&a.value) }
fn f1168(a: &CountedUsage) { is::<&bool>(&a.is_reversal) }
fn f1169(a: &CountedUsage) { is::<&i32>(&a.partition) }
fn f1170(a: &CountedUsage) { is::<&i64>(&a.offset) }
fn f1171(a: &Line) { is::<&LineKind>(&a.kind) }
fn f1172(a: &Line) { is::<&String>(&a.meter) }
fn f1173(a: &Line) { is::<&Group_>(&a.group) }
fn f1174(a: &Line) { is::<&Decimal>(&a.quantity) }
fn f1175(a: &Line) { is::<&Decimal>(&a.amount) }
fn f1176(a: &Line) { is::<&String>(&a.plan) }
fn f1177(a: &Line) { is::<&u32>(&a.plan_version) }
fn f1178(a: &Line) { is::<&Vec<OffsetRange>>(&a.offsets) }
fn f1179(a: &Line) { is::<&Option<usize>>(&a.charge) }
fn f1180(a: &Line) { is::<&Vec<Item_>>(&a.items) }
fn f1181(a: &LinePage) { is::<&Vec<Line>>(&a.lines) }
fn f1182(partition: i32, first: i64, last: i64) -> OffsetRange { OffsetRange { partition, first, last } }
fn f1183(topic: String, partition: i32, offset: i64) -> Origin__ { Origin__ { topic, partition, offset } }
fn f1184(a: &Reject) { is::<&RejectReason>(&a.reason) }
fn f1185(a: &Reject) { is::<&String>(&a.message) }
fn f1186(a: &Reject) { is::<&String>(&a.customer) }
fn f1187(a: &Reject) { is::<&Origin__>(&a.origin) }
fn f1188(a: &Reject) { is::<&Option<String>>(&a.excerpt) }
fn f1189(a: &Statement) { is::<&String>(&a.id) }
fn f1190(a: &Statement) { is::<&StatementKind>(&a.kind) }
fn f1191(a: &Statement) { is::<&String>(&a.customer) }
fn f1192(a: &Statement) { is::<&Option<String>>(&a.subscription) }
fn f1193(a: &Statement) { is::<&Time>(&a.start) }
fn f1194(a: &Statement) { is::<&Time>(&a.end) }
fn f1195(a: &Statement) { is::<&String>(&a.currency) }
fn f1196(a: &Statement) { is::<&Vec<Line>>(&a.lines) }
fn f1197(a: &Statement) { is::<&usize>(&a.detail_pages) }
fn f1198(a: &Statement) { is::<&Decimal>(&a.total) }
fn f1199(a: &Statement) { is::<&Decimal>(&a.credits) }
fn f1200(a: &Statement) { is::<&Decimal>(&a.due) }
fn f1201(a: &Metered) { is::<&KStream<String, Statement>>(&a.statements) }
fn f1202(a: &Metered) { is::<&KStream<String, Alert>>(&a.alerts) }
fn f1203(a: &Metered) { is::<&KStream<String, Reject>>(&a.rejects) }
fn f1204(a: &Metered) { is::<&KStream<String, Conflict>>(&a.conflicts) }
fn f1205(meter: String, when: Group_, price: Price, adjust: Adjustments) -> Charge { Charge { meter, when, price, adjust } }
fn f1206(name: String, version: u32, currency: String, rounding: Rounding, fee: Decimal, minimum: Option<Decimal>, charges: Vec<Charge>, thresholds: Vec<Threshold>) -> Plan__ { Plan__ { name, version, currency, rounding, fee, minimum, charges, thresholds } }
fn f1207(discount_percent: Decimal, minimum: Option<Decimal>, cap: Option<Decimal>) -> Adjustments { Adjustments { discount_percent, minimum, cap } }
fn f1208(size: Decimal, max_blocks: Option<Decimal>, price: Decimal) -> Blocks { Blocks { size, max_blocks, price } }
fn f1209(quantity: Decimal, unit_price: Decimal) -> Item_ { Item_ { quantity, unit_price } }
fn f1210(percent: Decimal, per_event: Decimal, min: Option<Decimal>, max: Option<Decimal>) -> Percentage { Percentage { percent, per_event, min, max } }
fn f1211(units: Decimal, events: i64, event_fees: Decimal) -> Quantity { Quantity { units, events, event_fees } }
fn f1212(up_to: Option<Decimal>, unit: Decimal, flat: Decimal) -> Tier { Tier { up_to, unit, flat } }
fn f1213(levels: Vec<Decimal>, then_every: Option<Decimal>) -> Levels { Levels { levels, then_every } }
fn f1214(name: String, meter: Option<String>, at: Levels) -> Threshold { Threshold { name, meter, at } }
fn f1215(a0: i64) -> Time { Time(a0) }
fn f1216(events: BTreeMap<String, i64>, oldest_unsent_s: Option<f64>, stuck: Vec<StuckEvent>, relays: i64) -> OutboxStatus { OutboxStatus { events, oldest_unsent_s, stuck, relays } }
fn f1217(event_id: String, topic: String, aggregate: Option<String>, error: String) -> StuckEvent { StuckEvent { event_id, topic, aggregate, error } }
fn f1218(window: usize, failures: usize, open_ms: i64, longest_open_ms: i64) -> BreakerSettings { BreakerSettings { window, failures, open_ms, longest_open_ms } }
fn f1219(concurrency: usize, deadline: Duration, tries: u32, pause: Duration, breaker: BreakerSettings) -> CallSettings { CallSettings { concurrency, deadline, tries, pause, breaker } }
fn f1220(seq: i64, aggregate: Option<String>, bytes: u64) -> Candidate_ { Candidate_ { seq, aggregate, bytes } }
fn f1221(seq: i64, reason: String, is_exact: bool) -> Refusal { Refusal { seq, reason, is_exact } }
fn f1222(attempts: i32, first_ms: i64, longest_ms: i64) -> Retry { Retry { attempts, first_ms, longest_ms } }
fn f1223(seq: i64, event_id: String, topic: String, partition: Option<i32>, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Vec<(String, Option<Vec<u8>>)>, timestamp_ms: i64) -> ClaimedEvent { ClaimedEvent { seq, event_id, topic, partition, key, value, headers, timestamp_ms } }
fn f1224(oldest_unsent_s: f64, stuck: i64) -> Measures { Measures { oldest_unsent_s, stuck } }
fn f1225(outbox: String, lease_ms: i64, retention_ms: i64, retry: Retry, most_bytes: u64, after_restore: bool) -> SourceSettings { SourceSettings { outbox, lease_ms, retention_ms, retry, most_bytes, after_restore } }
fn f1226(batch: i64, offset: i64) -> Receipt { Receipt { batch, offset } }
fn f1227(number: i32, epoch: i64, receipt: Option<Receipt>) -> Slot { Slot { number, epoch, receipt } }
fn f1228() -> ConnectJson { ConnectJson }
fn f1229() -> ConnectJsonWithSchema { ConnectJsonWithSchema }
fn f1230<T, Before, Origin>(op: Operation_, before: Option<Before>, after: Option<T>, source: Origin, ts_ms: Option<i64>, transaction: Option<Transaction>) -> Envelope<T, Before, Origin> { Envelope { op, before, after, source, ts_ms, transaction } }
fn f1231(connector: String, name: String, ts_ms: i64, db: Option<String>, schema: Option<String>, table: Option<String>) -> Source { Source { connector, name, ts_ms, db, schema, table } }
fn f1232(id: String, total_order: i64, data_collection_order: i64) -> Transaction { Transaction { id, total_order, data_collection_order } }
fn f1233() -> Unread { Unread {  } }
fn f1234<const SCALE: u16>(a0: BigDecimal) -> Base64Decimal<SCALE> { Base64Decimal(a0) }
fn f1235(topic_id: Option<[u8; 16]>, log_start: i64, high_watermark: i64, cleanup: Cleanup, delete_retention_ms: i64, source_topic_committed: Option<i64>, store: StoreKind) -> ChangelogFacts { ChangelogFacts { topic_id, log_start, high_watermark, cleanup, delete_retention_ms, source_topic_committed, store } }
fn f1236(topic: String, partition: i32, in_state: i64, committed: Option<i64>) -> InputDisagreement { InputDisagreement { topic, partition, in_state, committed } }
fn f1237<'a>(key: &'a [u8], start_ms: i64, end_ms: i64) -> SessionKey<'a> { SessionKey { key, start_ms, end_ms } }
fn f1238<'a>(key: &'a [u8], start_ms: i64, sequence: u32) -> WindowKey<'a> { WindowKey { key, start_ms, sequence } }
fn f1239(state_dir: PathBuf, application_id: String, process_id: Option<String>, memory: MemoryBudget, statistics: bool) -> StateDirectoryConfig { StateDirectoryConfig { state_dir, application_id, process_id, memory, statistics } }
fn f1240(task: String, path: PathBuf, changed_at_ms: i64, open: bool, set_aside: bool) -> TaskDirectory { TaskDirectory { task, path, changed_at_ms, open, set_aside } }
fn f1241(process_id: String, origin: IdentityOrigin) -> ProcessIdentity { ProcessIdentity { process_id, origin } }
fn f1242(stores: Vec<(StoreId, StoreMetadata)>, input_offsets: Vec<((String, i32), i64)>, operator_times: Vec<(String, i64)>, now_ms: i64) -> EpochMetadata { EpochMetadata { stores, input_offsets, operator_times, now_ms } }
fn f1243(store: String, metadata: StoreMetadata) -> StateMark { StateMark { store, metadata } }
fn f1244(changelog_topic_id: Option<[u8; 16]>, position: i64, own_commit: bool, applied_at_ms: i64) -> StoreMetadata { StoreMetadata { changelog_topic_id, position, own_commit, applied_at_ms } }
fn f1245(after: Option<Vec<u8>>, rows: usize, bytes: usize) -> PageOf { PageOf { after, rows, bytes } }
fn f1246(rows: Vec<StoreRow>, next: Option<Vec<u8>>) -> StorePage { StorePage { rows, next } }
fn f1247(key: Vec<u8>, value: Vec<u8>, start_ms: Option<i64>, end_ms: Option<i64>) -> StoreRow { StoreRow { key, value, start_ms, end_ms } }
fn f1248(from: Vec<u8>, until: Option<Vec<u8>>) -> KeyRange { KeyRange { from, until } }
fn f1249<'a>(key: &'a [u8], value: Option<&'a [u8]>) -> LayerRow<'a> { LayerRow { key, value } }
fn f1250(segment_interval_ms: i64) -> SessionLayout_ { SessionLayout_ { segment_interval_ms } }
fn f1251(key: Box<[u8]>, start_ms: i64, end_ms: i64, value: Box<[u8]>) -> SessionRow { SessionRow { key, start_ms, end_ms, value } }
fn f1252(name: String, kind: StoreKind, persistent: bool) -> StoreSpec { StoreSpec { name, kind, persistent } }
fn f1253<'r>(key: &'r [u8], time_ms: Option<i64>, value: Option<&'r [u8]>) -> RestoredRow<'r> { RestoredRow { key, time_ms, value } }
fn f1254<'a>(value: Option<&'a [u8]>, from_ms: i64, to_ms: Option<i64>) -> Version<'a> { Version { value, from_ms, to_ms } }
fn f1255(value: Box<[u8]>, from_ms: i64, to_ms: Option<i64>) -> VersionRow { VersionRow { value, from_ms, to_ms } }
fn f1256(history_retention_ms: i64, segment_interval_ms: i64) -> VersionLayout { VersionLayout { history_retention_ms, segment_interval_ms } }
fn f1257(segment_interval_ms: i64, retain_duplicates: bool) -> WindowLayout_ { WindowLayout_ { segment_interval_ms, retain_duplicates } }
fn f1258(key: Box<[u8]>, start_ms: i64, sequence: u32, value: Box<[u8]>) -> WindowRow { WindowRow { key, start_ms, sequence, value } }
fn f1259<S_: Extension>(a: S_, b: App) -> App { <S_ as Extension>::apply(a, b) }
const _: () = { struct Own<S_>(S_); impl<S_> Extension for Own<S_> where Self: Args { fn apply(self: Self, _: App) -> App { loop {} } } };
fn f1261(_: &dyn IntoTopology) {  }
fn f1262<'s_, S_: CallRunner>(a: &'s_ S_, b: Box<dyn FnOnce() -> Call + '_>, c: Duration) -> Call { <S_ as CallRunner>::start(a, b, c) }
fn f1263<'s_, S_: CallRunner>(a: &'s_ S_) -> &'s_ Waker { <S_ as CallRunner>::waker(a) }
fn f1264(_: &dyn CallRunner) {  }
const _: () = { struct Own<S_>(S_); impl<S_> CallRunner for Own<S_> where Self: Debug + Send + Sync { fn start(self: &Self, _: Box<dyn FnOnce() -> Call + '_>, _: Duration) -> Call { loop {} } fn waker(self: &Self) -> &Waker { loop {} } } };
fn f1266<'s_, S_: SinkCluster>(a: &'s_ S_) -> String { <S_ as SinkCluster>::group_arguments(a) }
fn f1267<'s_, S_: SinkCluster>(a: &'s_ S_, b: &str) -> Result<(Option<[u8; 16]>, i32), String> { <S_ as SinkCluster>::describe(a, b) }
fn f1268<'s_, S_: SinkCluster>(a: &'s_ S_, b: &[TopicPartition]) -> Result<BTreeMap<TopicPartition, i64>, String> { <S_ as SinkCluster>::end_offsets(a, b) }
fn f1269<'s_, S_: SinkCluster>(a: &'s_ S_) -> Result<Vec<GroupOffset>, String> { <S_ as SinkCluster>::committed_offsets(a) }
fn f1270(_: &dyn SinkCluster) {  }
const _: () = { struct Own<S_>(S_); impl<S_> SinkCluster for Own<S_> { fn group_arguments(self: &Self) -> String { loop {} } fn describe(self: &Self, _: &str) -> Result<(Option<[u8; 16]>, i32), String> { loop {} } fn end_offsets(self: &Self, _: &[TopicPartition]) -> Result<BTreeMap<TopicPartition, i64>, String> { loop {} } fn committed_offsets(self: &Self) -> Result<Vec<GroupOffset>, String> { loop {} } } };
fn f1272<'s_, S_: Operations>(a: &'s_ S_) -> OperationsStatus { <S_ as Operations>::status(a) }
fn f1273<'s_, S_: Operations>(a: &'s_ S_, b: &str, c: &Change_) -> ProcessResult<Changed> { <S_ as Operations>::change(a, b, c) }
fn f1274<'s_, S_: Operations>(a: &'s_ S_, b: &str, c: bool) -> ProcessResult<Changed> { <S_ as Operations>::set_hand_over(a, b, c) }
fn f1275<'s_, S_: Operations>(a: &'s_ S_) -> Option<HandOver> { <S_ as Operations>::hand_over(a) }
fn f1276(_: &dyn Operations) {  }
const _: () = { struct Own<S_>(S_); impl<S_> Operations for Own<S_> where Self: Send + Sync { fn status(self: &Self) -> OperationsStatus { loop {} } fn change(self: &Self, _: &str, _: &Change_) -> ProcessResult<Changed> { loop {} } } };
fn f1278<'s_, KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &'s_ mut S_, b: &mut ProcessorContext<'_, KOut, VOut>) -> Result<(), BoxError> { <S_ as Processor<KIn, VIn, KOut, VOut>>::init(a, b) }
fn f1279<'s_, KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &'s_ mut S_, b: &mut ProcessorContext<'_, KOut, VOut>, c: Record<'_, KIn, VIn>) -> Result<(), BoxError> { <S_ as Processor<KIn, VIn, KOut, VOut>>::process(a, b, c) }
fn f1280<'s_, KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &'s_ mut S_, b: &mut ProcessorContext<'_, KOut, VOut>, c: PunctuatorId, d: i64) -> Result<(), BoxError> { <S_ as Processor<KIn, VIn, KOut, VOut>>::punctuate(a, b, c, d) }
fn f1281<'s_, KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &'s_ mut S_, b: &mut ProcessorContext<'_, KOut, VOut>, c: Record<'_, KIn, Timer>) -> Result<(), BoxError> { <S_ as Processor<KIn, VIn, KOut, VOut>>::on_timer(a, b, c) }
fn f1282<'s_, KIn, VIn, KOut, VOut, S_: Processor<KIn, VIn, KOut, VOut>>(a: &'s_ mut S_) { <S_ as Processor<KIn, VIn, KOut, VOut>>::close(a) }
fn f1283<KIn, VIn, KOut, VOut>(_: &dyn Processor<KIn, VIn, KOut, VOut>) {  }
const _: () = { struct Own<S_>(S_); impl<KIn, VIn, KOut, VOut, S_> Processor<KIn, VIn, KOut, VOut> for Own<S_> where Self: 'static { fn process(self: &mut Self, _: &mut ProcessorContext<'_, KOut, VOut>, _: Record<'_, KIn, VIn>) -> Result<(), BoxError> { loop {} } } };
fn f1285<'s_, P, S_: ProcessorSupplier<P>>(a: &'s_ S_) -> P { <S_ as ProcessorSupplier<P>>::get(a) }
fn f1286<P>(_: &dyn ProcessorSupplier<P>) {  }
const _: () = { struct Own<S_>(S_); impl<P, S_> ProcessorSupplier<P> for Own<S_> where Self: Send + Sync + 'static { fn get(self: &Self) -> P { loop {} } } };
fn f1288<'s_, S_: EventTimer>(a: &'s_ S_, b: &mut TaskContext) -> ProcessResult<Option<i64>> { <S_ as EventTimer>::due_ms(a, b) }
fn f1289<'s_, S_: EventTimer>(a: &'s_ S_, b: &mut TaskContext) -> ProcessResult { <S_ as EventTimer>::fire(a, b) }
fn f1290<'s_, S_: EventTimer>(a: &'s_ S_, b: &mut TaskContext) -> ProcessResult<bool> { <S_ as EventTimer>::fire_some(a, b) }
fn f1291(_: &dyn EventTimer) {  }
const _: () = { struct Own<S_>(S_); impl<S_> EventTimer for Own<S_> { fn due_ms(self: &Self, _: &mut TaskContext) -> ProcessResult<Option<i64>> { loop {} } fn fire(self: &Self, _: &mut TaskContext) -> ProcessResult { loop {} } } };
fn f1293<'s_, K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &'s_ mut S_, b: &mut FixedKeyContext<'_, K, VOut>) -> Result<(), BoxError> { <S_ as FixedKeyProcessor<K, V, VOut>>::init(a, b) }
fn f1294<'s_, K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &'s_ mut S_, b: &mut FixedKeyContext<'_, K, VOut>, c: FixedKeyRecord<'_, K, V>) -> Result<(), BoxError> { <S_ as FixedKeyProcessor<K, V, VOut>>::process(a, b, c) }
fn f1295<'s_, K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &'s_ mut S_, b: &mut FixedKeyContext<'_, K, VOut>, c: PunctuatorId, d: i64) -> Result<(), BoxError> { <S_ as FixedKeyProcessor<K, V, VOut>>::punctuate(a, b, c, d) }
fn f1296<'s_, K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &'s_ mut S_, b: &mut FixedKeyContext<'_, K, VOut>, c: FixedKeyRecord<'_, K, Timer>) -> Result<(), BoxError> { <S_ as FixedKeyProcessor<K, V, VOut>>::on_timer(a, b, c) }
fn f1297<'s_, K, V, VOut, S_: FixedKeyProcessor<K, V, VOut>>(a: &'s_ mut S_) { <S_ as FixedKeyProcessor<K, V, VOut>>::close(a) }
fn f1298<K, V, VOut>(_: &dyn FixedKeyProcessor<K, V, VOut>) {  }
const _: () = { struct Own<S_>(S_); impl<K, V, VOut, S_> FixedKeyProcessor<K, V, VOut> for Own<S_> where Self: 'static { fn process(self: &mut Self, _: &mut FixedKeyContext<'_, K, VOut>, _: FixedKeyRecord<'_, K, V>) -> Result<(), BoxError> { loop {} } } };
fn f1300<'s_, S_: DeserializationHandler>(a: &'s_ S_, b: &ErrorContext, c: &'static str, d: &SerdeError) -> HandlerResponse { <S_ as DeserializationHandler>::handle(a, b, c, d) }
fn f1301(_: &dyn DeserializationHandler) {  }
const _: () = { struct Own<S_>(S_); impl<S_> DeserializationHandler for Own<S_> where Self: Send + Sync { fn handle(self: &Self, _: &ErrorContext, _: &'static str, _: &SerdeError) -> HandlerResponse { loop {} } } };
fn f1303<'s_, S_: ProcessingHandler>(a: &'s_ S_, b: &ErrorContext, c: &(dyn Error__ + Send + Sync + 'static)) -> HandlerResponse { <S_ as ProcessingHandler>::handle(a, b, c) }
fn f1304<'s_, S_: ProcessingHandler>(a: &'s_ S_) -> bool { <S_ as ProcessingHandler>::may_resume(a) }
fn f1305(_: &dyn ProcessingHandler) {  }
const _: () = { struct Own<S_>(S_); impl<S_> ProcessingHandler for Own<S_> where Self: Send + Sync { fn handle(self: &Self, _: &ErrorContext, _: &(dyn Error__ + Send + Sync + 'static)) -> HandlerResponse { loop {} } } };
fn f1307<'s_, S_: ProductionHandler>(a: &'s_ S_, b: &ErrorContext, c: &str, d: &SerdeError) -> HandlerResponse { <S_ as ProductionHandler>::handle_serialization(a, b, c, d) }
fn f1308<'s_, S_: ProductionHandler>(a: &'s_ S_, b: &str, c: &str, d: &str, e: bool) -> ProductionDecision { <S_ as ProductionHandler>::handle_send(a, b, c, d, e) }
fn f1309(_: &dyn ProductionHandler) {  }
const _: () = { struct Own<S_>(S_); impl<S_> ProductionHandler for Own<S_> where Self: Send + Sync { fn handle_serialization(self: &Self, _: &ErrorContext, _: &str, _: &SerdeError) -> HandlerResponse { loop {} } fn handle_send(self: &Self, _: &str, _: &str, _: &str, _: bool) -> ProductionDecision { loop {} } } };
fn f1311<'s_, K, V, S_: Downstream<K, V>>(a: &'s_ S_, b: &mut TaskContext, c: Record<'_, K, V>) -> ProcessResult { <S_ as Downstream<K, V>>::process(a, b, c) }
fn f1312<K, V>(_: &dyn Downstream<K, V>) {  }
const _: () = { struct Own<S_>(S_); impl<K, V, S_> Downstream<K, V> for Own<S_> { fn process(self: &Self, _: &mut TaskContext, _: Record<'_, K, V>) -> ProcessResult { loop {} } } };
fn f1314<'s_, S_: NodeFactory>(a: &'s_ S_, b: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError_> { <S_ as NodeFactory>::build(a, b) }
fn f1315<'s_, S_: NodeFactory>(a: &'s_ S_) -> Option<(Format, Format)> { <S_ as NodeFactory>::written(a) }
fn f1316<'s_, S_: NodeFactory>(a: &'s_ S_) -> bool { <S_ as NodeFactory>::makes_table(a) }
fn f1317<'s_, S_: NodeFactory>(a: &'s_ S_) -> bool { <S_ as NodeFactory>::has_partitioner(a) }
fn f1318<'s_, S_: NodeFactory>(a: &'s_ S_, b: &str, c: &[u8], d: Option<&[u8]>, e: i32) -> bool { <S_ as NodeFactory>::sends_copies(a, b, c, d, e) }
fn f1319<'s_, S_: NodeFactory>(a: &'s_ S_, b: &SourceTopic) -> Option<Arc<dyn NodeFactory>> { <S_ as NodeFactory>::writing_to(a, b) }
fn f1320(_: &dyn NodeFactory) {  }
const _: () = { struct Own<S_>(S_); impl<S_> NodeFactory for Own<S_> where Self: Send + Sync { fn build(self: &Self, _: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError_> { loop {} } } };
fn f1322<'s_, S_: SourceFactory>(a: &'s_ S_, b: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError_> { <S_ as SourceFactory>::build(a, b) }
fn f1323<'s_, S_: SourceFactory>(a: &'s_ S_, b: &Arc<str>) -> Option<Arc<dyn RowReader>> { <S_ as SourceFactory>::rows(a, b) }
fn f1324<'s_, S_: SourceFactory>(a: &'s_ S_, b: &str, c: &[u8]) -> Option<Box<dyn Any>> { <S_ as SourceFactory>::read_key(a, b, c) }
fn f1325<'k, 's_, S_: SourceFactory>(a: &'s_ S_, b: &'k [u8]) -> &'k [u8] { <S_ as SourceFactory>::partition_bytes(a, b) }
fn f1326<'s_, S_: SourceFactory>(a: &'s_ S_) -> Option<(Format, Format)> { <S_ as SourceFactory>::formats(a) }
fn f1327<'s_, S_: SourceFactory>(a: &'s_ S_) -> bool { <S_ as SourceFactory>::is_delayed(a) }
fn f1328(_: &dyn SourceFactory) {  }
const _: () = { struct Own<S_>(S_); impl<S_> SourceFactory for Own<S_> where Self: Send + Sync { fn build(self: &Self, _: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError_> { loop {} } } };
fn f1330<'s_, S_: SourceNode>(a: &'s_ S_) -> bool { <S_ as SourceNode>::waits_until_due(a) }
fn f1331<'s_, S_: SourceNode>(a: &'s_ S_, b: i64) -> Option<i64> { <S_ as SourceNode>::own_timestamp(a, b) }
fn f1332<'s_, S_: SourceNode>(a: &'s_ S_, b: &mut TaskContext, c: RawRecord<'_>, d: i64) -> ProcessResult<Option<i64>> { <S_ as SourceNode>::timestamp(a, b, c, d) }
fn f1333<'s_, S_: SourceNode>(a: &'s_ S_, b: RawRecord<'_>, c: RecordTimes) -> Result<Option<(Box<dyn Any>, i64)>, SerdeError> { <S_ as SourceNode>::preview(a, b, c) }
fn f1334<'s_, S_: SourceNode>(a: &'s_ S_, b: &mut TaskContext, c: RawRecord<'_>) -> ProcessResult { <S_ as SourceNode>::process(a, b, c) }
fn f1335(_: &dyn SourceNode) {  }
const _: () = { struct Own<S_>(S_); impl<S_> SourceNode for Own<S_> { fn timestamp(self: &Self, _: &mut TaskContext, _: RawRecord<'_>, _: i64) -> ProcessResult<Option<i64>> { loop {} } fn process(self: &Self, _: &mut TaskContext, _: RawRecord<'_>) -> ProcessResult { loop {} } } };
fn f1337<'s_, S_: RowReader>(a: &'s_ S_, b: &SourceRow<'_>, c: &ErrorHandlers) -> ProcessResult<Option<i64>> { <S_ as RowReader>::event_time(a, b, c) }
fn f1338(_: &dyn RowReader) {  }
const _: () = { struct Own<S_>(S_); impl<S_> RowReader for Own<S_> where Self: Send + Sync { fn event_time(self: &Self, _: &SourceRow<'_>, _: &ErrorHandlers) -> ProcessResult<Option<i64>> { loop {} } } };
fn f1340<'s_, S_: QueryEnvironment>(a: &'s_ S_) -> i64 { <S_ as QueryEnvironment>::now_ms(a) }
fn f1341<'s_, S_: QueryEnvironment>(a: &'s_ S_) -> Result<(), QueryError> { <S_ as QueryEnvironment>::check(a) }
fn f1342<'s_, S_: QueryEnvironment>(a: &'s_ S_) -> Option<usize> { <S_ as QueryEnvironment>::reserve_query_cache(a) }
fn f1343<'s_, S_: QueryEnvironment>(a: &'s_ S_) { <S_ as QueryEnvironment>::learn_topics(a) }
fn f1344<'s_, S_: QueryEnvironment>(a: &'s_ S_, b: TaskId, c: &StoreRequest) -> Result<StorePage, QueryError> { <S_ as QueryEnvironment>::ask(a, b, c) }
fn f1345(_: &dyn QueryEnvironment) {  }
const _: () = { struct Own<S_>(S_); impl<S_> QueryEnvironment for Own<S_> where Self: Send + Sync { fn now_ms(self: &Self) -> i64 { loop {} } fn ask(self: &Self, _: TaskId, _: &StoreRequest) -> Result<StorePage, QueryError> { loop {} } } };
fn f1347<'s_, S_: GroupContact>(a: &'s_ S_) -> Option<i64> { <S_ as GroupContact>::lost_for_ms(a) }
fn f1348(_: &dyn GroupContact) {  }
const _: () = { struct Own<S_>(S_); impl<S_> GroupContact for Own<S_> where Self: Debug + Send + Sync { fn lost_for_ms(self: &Self) -> Option<i64> { loop {} } } };
fn f1350<S_: StoreView>() -> &'static str { <S_ as StoreView>::NAME }
fn f1351<S_: StoreView>(a: StoreKind) -> bool { <S_ as StoreView>::fits(a) }
const _: () = { struct Own<S_>(S_); impl<S_> StoreView for Own<S_> where Self: 'static { const NAME: &'static str = panic!(); fn fits(_: StoreKind) -> bool { loop {} } } };
fn f1353<'s_, S_: StandbyUpdateListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: i64) { <S_ as StandbyUpdateListener>::on_update_start(a, b, c, d) }
fn f1354<'s_, S_: StandbyUpdateListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: TaskId, e: i64, f: u64, g: i64) { <S_ as StandbyUpdateListener>::on_batch_loaded(a, b, c, d, e, f, g) }
fn f1355<'s_, S_: StandbyUpdateListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: i64, e: i64, f: SuspendReason) { <S_ as StandbyUpdateListener>::on_update_suspended(a, b, c, d, e, f) }
fn f1356(_: &dyn StandbyUpdateListener) {  }
const _: () = { struct Own<S_>(S_); impl<S_> StandbyUpdateListener for Own<S_> where Self: Send + Sync { fn on_update_start(self: &Self, _: &TopicPartition, _: &str, _: i64) { loop {} } fn on_batch_loaded(self: &Self, _: &TopicPartition, _: &str, _: TaskId, _: i64, _: u64, _: i64) { loop {} } fn on_update_suspended(self: &Self, _: &TopicPartition, _: &str, _: i64, _: i64, _: SuspendReason) { loop {} } } };
fn f1358<'s_, S_: StateRestoreListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: i64, e: i64) { <S_ as StateRestoreListener>::on_restore_start(a, b, c, d, e) }
fn f1359<'s_, S_: StateRestoreListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: i64, e: u64) { <S_ as StateRestoreListener>::on_batch_restored(a, b, c, d, e) }
fn f1360<'s_, S_: StateRestoreListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: u64) { <S_ as StateRestoreListener>::on_restore_end(a, b, c, d) }
fn f1361<'s_, S_: StateRestoreListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: u64) { <S_ as StateRestoreListener>::on_restore_suspended(a, b, c, d) }
fn f1362(_: &dyn StateRestoreListener) {  }
const _: () = { struct Own<S_>(S_); impl<S_> StateRestoreListener for Own<S_> where Self: Send + Sync { fn on_restore_start(self: &Self, _: &TopicPartition, _: &str, _: i64, _: i64) { loop {} } fn on_batch_restored(self: &Self, _: &TopicPartition, _: &str, _: i64, _: u64) { loop {} } fn on_restore_end(self: &Self, _: &TopicPartition, _: &str, _: u64) { loop {} } } };
fn f1364<'s_, S_: Logs>(a: &'s_ mut S_, b: &[TopicPartition]) -> Result<Ranges, CallFailure> { <S_ as Logs>::ranges(a, b) }
fn f1365<'s_, S_: Logs>(a: &'s_ mut S_, b: &Ranges) -> Result<Option<TopicPartition>, CallFailure> { <S_ as Logs>::with_record(a, b) }
fn f1366<'s_, S_: Logs>(a: &'s_ mut S_) -> Result<Vec<(String, i32)>, CallFailure> { <S_ as Logs>::topics(a) }
fn f1367<'s_, S_: Logs>(a: &'s_ mut S_, b: &Ranges) -> Result<Option<TopicPartition>, CallFailure> { <S_ as Logs>::with_ordered_record(a, b) }
fn f1368<'s_, S_: Logs>(a: &'s_ mut S_) -> Result<SavedOffsets, CallFailure> { <S_ as Logs>::saved_offsets(a) }
fn f1369(_: &dyn Logs) {  }
const _: () = { struct Own<S_>(S_); impl<S_> Logs for Own<S_> { fn ranges(self: &mut Self, _: &[TopicPartition]) -> Result<Ranges, CallFailure> { loop {} } fn with_record(self: &mut Self, _: &Ranges) -> Result<Option<TopicPartition>, CallFailure> { loop {} } fn topics(self: &mut Self) -> Result<Vec<(String, i32)>, CallFailure> { loop {} } } };
fn f1371<'s_, S_: StateOpener>(a: &'s_ S_, b: TaskId, c: Vec<StoreSpec>) -> Result<TaskState, StateError> { <S_ as StateOpener>::open(a, b, c) }
fn f1372<'s_, S_: StateOpener>(a: &'s_ S_, b: Vec<(TaskId, Vec<StoreSpec>)>) -> BTreeMap<TaskId, Result<TaskState, StateError>> { <S_ as StateOpener>::open_all(a, b) }
fn f1373<'s_, S_: StateOpener>(a: &'s_ S_, b: TaskId, c: &[StoreSpec], d: &[(String, ChangelogFacts)], e: i64) -> bool { <S_ as StateOpener>::bring(a, b, c, d, e) }
fn f1374<'s_, S_: StateOpener>(a: &'s_ S_, b: TaskId) -> Result<(), StateError> { <S_ as StateOpener>::refuse_brought(a, b) }
fn f1375(_: &dyn StateOpener) {  }
const _: () = { struct Own<S_>(S_); impl<S_> StateOpener for Own<S_> where Self: Send { fn open(self: &Self, _: TaskId, _: Vec<StoreSpec>) -> Result<TaskState, StateError> { loop {} } } };
fn f1377<'s_, S_: ThreadIo>(a: &'s_ mut S_) -> &'s_ mut StreamThreadCore { <S_ as ThreadIo>::core(a) }
fn f1378<'s_, S_: ThreadIo>(a: &'s_ S_) -> i64 { <S_ as ThreadIo>::now_ms(a) }
fn f1379<'s_, S_: ThreadIo>(a: &'s_ S_) -> Option<i64> { <S_ as ThreadIo>::stop_request(a) }
fn f1380<'s_, S_: ThreadIo>(a: &'s_ mut S_) { <S_ as ThreadIo>::alive(a) }
fn f1381<'s_, S_: ThreadIo>(a: &'s_ mut S_) -> Option<MembershipEvent> { <S_ as ThreadIo>::next_event(a) }
fn f1382<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: &MembershipEvent) -> ProcessResult { <S_ as ThreadIo>::inspect_event(a, b) }
fn f1383<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: &[TaskId]) -> ProcessResult<bool> { <S_ as ThreadIo>::refresh_topics(a, b) }
fn f1384<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: &TaskGate) -> ProcessResult { <S_ as ThreadIo>::check_group(a, b) }
fn f1385<'s_, S_: ThreadIo>(a: &'s_ mut S_) -> Option<Restored> { <S_ as ThreadIo>::next_restored(a) }
fn f1386<'s_, S_: ThreadIo>(a: &'s_ mut S_) { <S_ as ThreadIo>::cancel_unwanted_restores(a) }
fn f1387<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: &SuspendedStandby) { <S_ as ThreadIo>::standby_suspended(a, b) }
fn f1388<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: Effect_, c: u64) -> ProcessResult { <S_ as ThreadIo>::execute(a, b, c) }
fn f1389<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: u64) -> ProcessResult<bool> { <S_ as ThreadIo>::poll_commit(a, b) }
fn f1390<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: &[PartitionId], c: &[PartitionId]) { <S_ as ThreadIo>::set_paused(a, b, c) }
fn f1391<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: usize, c: u64, d: &mut Vec<Fetched>) -> ProcessResult { <S_ as ThreadIo>::fetch(a, b, c, d) }
fn f1392<'s_, S_: ThreadIo>(a: &'s_ mut S_) -> ProcessResult { <S_ as ThreadIo>::poll_progress(a) }
fn f1393<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: i64, c: usize, d: impl FnMut(&dyn Fn() -> i64, bool) -> bool) -> ProcessResult<usize> { <S_ as ThreadIo>::process(a, b, c, d) }
fn f1394<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: i64) { <S_ as ThreadIo>::start_round(a, b) }
fn f1395<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: usize) { <S_ as ThreadIo>::assigned(a, b) }
fn f1396<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: usize) { <S_ as ThreadIo>::processed(a, b) }
fn f1397<'s_, S_: ThreadIo>(a: &'s_ mut S_, b: bool) { <S_ as ThreadIo>::end_round(a, b) }
const _: () = { struct Own<S_>(S_); impl<S_> ThreadIo for Own<S_> { fn core(self: &mut Self) -> &mut StreamThreadCore { loop {} } fn now_ms(self: &Self) -> i64 { loop {} } fn stop_request(self: &Self) -> Option<i64> { loop {} } fn alive(self: &mut Self) { loop {} } fn next_event(self: &mut Self) -> Option<MembershipEvent> { loop {} } fn inspect_event(self: &mut Self, _: &MembershipEvent) -> ProcessResult { loop {} } fn refresh_topics(self: &mut Self, _: &[TaskId]) -> ProcessResult<bool> { loop {} } fn next_restored(self: &mut Self) -> Option<Restored> { loop {} } fn cancel_unwanted_restores(self: &mut Self) { loop {} } fn standby_suspended(self: &mut Self, _: &SuspendedStandby) { loop {} } fn execute(self: &mut Self, _: Effect_, _: u64) -> ProcessResult { loop {} } fn poll_commit(self: &mut Self, _: u64) -> ProcessResult<bool> { loop {} } fn set_paused(self: &mut Self, _: &[PartitionId], _: &[PartitionId]) { loop {} } fn fetch(self: &mut Self, _: usize, _: u64, _: &mut Vec<Fetched>) -> ProcessResult { loop {} } fn poll_progress(self: &mut Self) -> ProcessResult { loop {} } fn process(self: &mut Self, _: i64, _: usize, _: impl FnMut(&dyn Fn() -> i64, bool) -> bool) -> ProcessResult<usize> { loop {} } } };
fn f1399<'s_, S_: SnapshotStore>(a: &'s_ S_, b: TaskSnapshot<'_>, c: Transfer<'_>) -> Result<SavedSnapshot, BoxError_> { <S_ as SnapshotStore>::save(a, b, c) }
fn f1400<'s_, S_: SnapshotStore>(a: &'s_ S_, b: &SnapshotWanted, c: &Path, d: Transfer<'_>) -> Result<Option<LoadedSnapshot>, BoxError_> { <S_ as SnapshotStore>::load(a, b, c, d) }
fn f1401(_: &dyn SnapshotStore) {  }
const _: () = { struct Own<S_>(S_); impl<S_> SnapshotStore for Own<S_> where Self: Send + Sync { fn save(self: &Self, _: TaskSnapshot<'_>, _: Transfer<'_>) -> Result<SavedSnapshot, BoxError_> { loop {} } fn load(self: &Self, _: &SnapshotWanted, _: &Path, _: Transfer<'_>) -> Result<Option<LoadedSnapshot>, BoxError_> { loop {} } } };
fn f1403<'s_, S_: Layout>(a: &'s_ S_, b: &str, c: &<S_ as Layout>::Key, d: &mut Vec<u8>) -> Result<bool, SerdeError> { <S_ as Layout>::encode(a, b, c, d) }
fn f1404<'s_, S_: Layout>(a: &'s_ S_, b: &str, c: &[u8]) -> Result<<S_ as Layout>::Key, SerdeError> { <S_ as Layout>::decode(a, b, c) }
fn f1405<'s_, S_: Layout>(a: &'s_ S_, b: &TaskState, c: StoreId, d: &[u8], e: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as Layout>::read(a, b, c, d, e) }
fn f1406<'s_, S_: Layout>(a: &'s_ S_, b: &mut TaskState, c: StoreId, d: &[u8], e: Option<&[u8]>) -> Result<(), StateError> { <S_ as Layout>::write(a, b, c, d, e) }
fn f1407<'s_, S_: Layout>(a: &'s_ S_, b: &mut TaskState, c: StoreId, d: usize) -> Result<Vec<Vec<u8>>, StateError> { <S_ as Layout>::first_keys(a, b, c, d) }
fn f1408<'s_, S_: Layout>(a: &'s_ S_, b: &[u8]) -> Option<i64> { <S_ as Layout>::bucket_time_ms(a, b) }
fn f1409<'s_, S_: Layout>(a: &'s_ S_) -> bool { <S_ as Layout>::has_sessions(a) }
fn f1410<'s_, S_: Layout>(a: &'s_ S_) -> &'static [u8] { <S_ as Layout>::changelog_suffix(a) }
const _: () = { struct Own<S_, Key_>(S_, Key_); impl<S_, Key_> Layout for Own<S_, Key_> where Self: 'static, Key_: 'static { type Key = Key_; fn encode(self: &Self, _: &str, _: &Self::Key, _: &mut Vec<u8>) -> Result<bool, SerdeError> { loop {} } fn decode(self: &Self, _: &str, _: &[u8]) -> Result<Self::Key, SerdeError> { loop {} } fn read(self: &Self, _: &TaskState, _: StoreId, _: &[u8], _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn write(self: &Self, _: &mut TaskState, _: StoreId, _: &[u8], _: Option<&[u8]>) -> Result<(), StateError> { loop {} } } };
fn f1412<'s_, K, V, S_: FlushListener<K, V>>(a: &'s_ S_, b: &mut TaskContext, c: Record<'_, K, Change<V>>) -> ProcessResult { <S_ as FlushListener<K, V>>::flushed(a, b, c) }
fn f1413<K, V>(_: &dyn FlushListener<K, V>) {  }
const _: () = { struct Own<S_>(S_); impl<K, V, S_> FlushListener<K, V> for Own<S_> { fn flushed(self: &Self, _: &mut TaskContext, _: Record<'_, K, Change<V>>) -> ProcessResult { loop {} } } };
fn f1415<'s_, S_: ManagedStore>(a: &'s_ S_, b: &mut TaskContext) { <S_ as ManagedStore>::open(a, b) }
fn f1416<'s_, S_: ManagedStore>(a: &'s_ S_, b: &mut TaskContext) -> ProcessResult { <S_ as ManagedStore>::check_stored_keys(a, b) }
fn f1417<'s_, S_: ManagedStore>(a: &'s_ S_, b: &mut TaskContext) -> ProcessResult { <S_ as ManagedStore>::flush(a, b) }
fn f1418<'s_, S_: ManagedStore>(a: &'s_ S_) -> bool { <S_ as ManagedStore>::is_dirty(a) }
fn f1419<'s_, S_: ManagedStore>(a: &'s_ S_) -> bool { <S_ as ManagedStore>::forwards_at_flush(a) }
fn f1420<'s_, S_: ManagedStore>(a: &'s_ S_, b: &mut TaskContext) -> ProcessResult { <S_ as ManagedStore>::show_dirty(a, b) }
fn f1421<'s_, S_: ManagedStore>(a: &'s_ S_, b: &mut TaskContext) -> ProcessResult { <S_ as ManagedStore>::evict(a, b) }
fn f1422<'s_, S_: ManagedStore>(a: &'s_ S_, b: usize) { <S_ as ManagedStore>::trim(a, b) }
fn f1423<'s_, S_: ManagedStore>(a: &'s_ S_) -> Option<usize> { <S_ as ManagedStore>::age_lookups(a) }
fn f1424<'s_, S_: ManagedStore>(a: &'s_ S_) -> usize { <S_ as ManagedStore>::cached_bytes(a) }
fn f1425<'s_, S_: ManagedStore>(a: &'s_ S_, b: &TaskContext) -> Option<i64> { <S_ as ManagedStore>::needed_from(a, b) }
fn f1426<S_: ManagedStore>(a: Rc<S_>) -> Rc<dyn Any> { <S_ as ManagedStore>::as_any(a) }
fn f1427(_: &dyn ManagedStore) {  }
const _: () = { struct Own<S_>(S_); impl<S_> ManagedStore for Own<S_> { fn as_any(self: Rc<Self>) -> Rc<dyn Any> { loop {} } } };
fn f1429<'s_, S_: StoreFactory>(a: &'s_ S_, b: StoreBuilder) -> Rc<dyn ManagedStore> { <S_ as StoreFactory>::build(a, b) }
fn f1430<'s_, S_: StoreFactory>(a: &'s_ S_, b: StoreBuilder) -> Rc<dyn ManagedStore> { <S_ as StoreFactory>::build_forwarding_immediately(a, b) }
fn f1431<'s_, S_: StoreFactory>(a: &'s_ S_) -> bool { <S_ as StoreFactory>::is_timestamped(a) }
fn f1432<'s_, S_: StoreFactory>(a: &'s_ S_) -> Option<&'s_ str> { <S_ as StoreFactory>::clock_key(a) }
fn f1433<'s_, S_: StoreFactory>(a: &'s_ S_) -> bool { <S_ as StoreFactory>::is_suppress_buffer(a) }
fn f1434<'s_, S_: StoreFactory>(a: &'s_ S_) -> Option<StoreSerdes> { <S_ as StoreFactory>::serdes(a) }
fn f1435<'s_, S_: StoreFactory>(a: &'s_ S_) -> Option<&'s_ ComputedValues> { <S_ as StoreFactory>::computed_values(a) }
fn f1436<'s_, S_: StoreFactory>(a: &'s_ S_) -> &'s_ [(String, String)] { <S_ as StoreFactory>::definitions(a) }
fn f1437<'s_, S_: StoreFactory>(a: &'s_ S_) -> Option<StoreFormats> { <S_ as StoreFactory>::formats(a) }
fn f1438(_: &dyn StoreFactory) {  }
const _: () = { struct Own<S_>(S_); impl<S_> StoreFactory for Own<S_> where Self: Send + Sync { fn build(self: &Self, _: StoreBuilder) -> Rc<dyn ManagedStore> { loop {} } } };
fn f1440<'b, 's_, K, S_: InWindows<K>>(a: &'s_ S_, b: &'b [u8]) -> (&'b [u8], Window) { <S_ as InWindows<K>>::parts(a, b) }
fn f1441<'s_, K, S_: InWindows<K>>(a: &'s_ S_, b: &[u8], c: Window) -> Vec<u8> { <S_ as InWindows<K>>::identity(a, b, c) }
fn f1442<'s_, K, S_: InWindows<K>>(a: &'s_ S_, b: &mut TaskContext, c: StoreId, d: i64, e: &mut dyn FnMut(&[u8], Window)) -> Result<(), StateError> { <S_ as InWindows<K>>::visit(a, b, c, d, e) }
fn f1443<K>(_: &dyn InWindows<K>) {  }
const _: () = { struct Own<S_>(S_); impl<K, S_> InWindows<K> for Own<S_> where Self: Layout<Key = Windowed_<K>> { fn parts<'b>(self: &Self, _: &'b [u8]) -> (&'b [u8], Window) { loop {} } fn identity(self: &Self, _: &[u8], _: Window) -> Vec<u8> { loop {} } fn visit(self: &Self, _: &mut TaskContext, _: StoreId, _: i64, _: &mut dyn FnMut(&[u8], Window)) -> Result<(), StateError> { loop {} } } };
fn f1445<'s_, S_: Backlog>(a: &'s_ S_) -> Vec<(TopicPartition, i64)> { <S_ as Backlog>::partitions(a) }
fn f1446<'s_, S_: Backlog>(a: &'s_ mut S_, b: &TopicPartition, c: i64) -> Result<Vec<LogRecord>, BoxError> { <S_ as Backlog>::read(a, b, c) }
fn f1447<'s_, S_: Backlog>(a: &'s_ mut S_, b: &mut MemoryBroker) -> Result<bool, BoxError> { <S_ as Backlog>::on_commit(a, b) }
fn f1448(_: &dyn Backlog) {  }
const _: () = { struct Own<S_>(S_); impl<S_> Backlog for Own<S_> { fn partitions(self: &Self) -> Vec<(TopicPartition, i64)> { loop {} } fn read(self: &mut Self, _: &TopicPartition, _: i64) -> Result<Vec<LogRecord>, BoxError> { loop {} } fn on_commit(self: &mut Self, _: &mut MemoryBroker) -> Result<bool, BoxError> { loop {} } } };
fn f1450<'s_, S_: PartitionSource>(a: &'s_ S_, b: &str) -> ProcessResult<Option<i32>> { <S_ as PartitionSource>::partitions(a, b) }
fn f1451(_: &dyn PartitionSource) {  }
const _: () = { struct Own<S_>(S_); impl<S_> PartitionSource for Own<S_> where Self: Debug + Send + Sync { fn partitions(self: &Self, _: &str) -> ProcessResult<Option<i32>> { loop {} } } };
fn f1453<'s_, S_: LimitSource>(a: &'s_ S_, b: &str) -> Arc<TopicLimits> { <S_ as LimitSource>::cached(a, b) }
fn f1454<'s_, S_: LimitSource>(a: &'s_ S_, b: &str) -> Arc<TopicLimits> { <S_ as LimitSource>::current(a, b) }
fn f1455<'s_, S_: LimitSource>(a: &'s_ S_, b: &str, c: i64) { <S_ as LimitSource>::note_invalid_row(a, b, c) }
fn f1456<'s_, S_: LimitSource>(a: &'s_ S_) -> ProducerLimits { <S_ as LimitSource>::producer(a) }
fn f1457<'s_, S_: LimitSource>(a: &'s_ S_, b: &str, c: i64) -> Retention { <S_ as LimitSource>::retention(a, b, c) }
fn f1458<'s_, S_: LimitSource>(a: &'s_ S_, b: &str, c: &str) -> bool { <S_ as LimitSource>::allows_expired(a, b, c) }
fn f1459(_: &dyn LimitSource) {  }
const _: () = { struct Own<S_>(S_); impl<S_> LimitSource for Own<S_> where Self: Debug + Send + Sync { fn cached(self: &Self, _: &str) -> Arc<TopicLimits> { loop {} } fn current(self: &Self, _: &str) -> Arc<TopicLimits> { loop {} } fn note_invalid_row(self: &Self, _: &str, _: i64) { loop {} } fn producer(self: &Self) -> ProducerLimits { loop {} } } };
fn f1461<'s_, S_: Span_>(a: &'s_ S_) -> TraceContext { <S_ as Span_>::context(a) }
fn f1462<'s_, S_: Span_>(a: &'s_ mut S_, b: Option<String>, c: Option<String>) { <S_ as Span_>::name_record(a, b, c) }
fn f1463<'s_, S_: Span_>(a: &'s_ mut S_, b: &'static str) { <S_ as Span_>::fail(a, b) }
fn f1464(_: &dyn Span_) {  }
const _: () = { struct Own<S_>(S_); impl<S_> Span_ for Own<S_> { fn context(self: &Self) -> TraceContext { loop {} } fn name_record(self: &mut Self, _: Option<String>, _: Option<String>) { loop {} } fn fail(self: &mut Self, _: &'static str) { loop {} } } };
fn f1466<'s_, S_: Tracer__>(a: &'s_ S_, b: &SpanStart<'_>) -> Option<Box<dyn Span_>> { <S_ as Tracer__>::start(a, b) }
fn f1467(_: &dyn Tracer__) {  }
const _: () = { struct Own<S_>(S_); impl<S_> Tracer__ for Own<S_> where Self: Send + Sync { fn start(self: &Self, _: &SpanStart<'_>) -> Option<Box<dyn Span_>> { loop {} } } };
fn f1469<'s_, S_: TaskPlan>(a: &'s_ S_, b: &<S_ as TaskPlan>::Resolved, c: &dyn Fn(&str) -> i32) -> BTreeMap<u32, SubtopologyLayout> { <S_ as TaskPlan>::subtopology_layouts(a, b, c) }
const _: () = { struct Own<S_, Resolved_>(S_, Resolved_); impl<S_, Resolved_> TaskPlan for Own<S_, Resolved_> { type Resolved = Resolved_; fn subtopology_layouts(self: &Self, _: &Self::Resolved, _: &dyn Fn(&str) -> i32) -> BTreeMap<u32, SubtopologyLayout> { loop {} } } };
fn f1471<S_: Request___>() -> i16 { <S_ as Request___>::API_KEY }
fn f1472<S_: Request___>() -> bool { <S_ as Request___>::TAGS_IN_RESPONSE_HEADER }
fn f1473<S_: Request___>(a: i16) -> bool { <S_ as Request___>::flexible(a) }
fn f1474<'s_, S_: Request___>(a: &'s_ S_, b: i16, c: &mut Writer) { <S_ as Request___>::write(a, b, c) }
fn f1475<S_: Request___>(a: i16, b: &mut Reader<'_>) -> Result<<S_ as Request___>::Response, WireError> { <S_ as Request___>::read_response(a, b) }
const _: () = { struct Own<S_, Response_>(S_, Response_); impl<S_, Response_> Request___ for Own<S_, Response_> { type Response = Response_; const API_KEY: i16 = panic!(); fn write(self: &Self, _: i16, _: &mut Writer) { loop {} } fn read_response(_: i16, _: &mut Reader<'_>) -> Result<Self::Response, WireError> { loop {} } } };
fn f1477<'s_, S_: Wire>(a: &'s_ S_, b: &mut Writer) { <S_ as Wire>::write(a, b) }
fn f1478<S_: Wire>(a: &mut Reader<'_>) -> Result<S_, WireError> { <S_ as Wire>::read(a) }
const _: () = { struct Own<S_>(S_); impl<S_> Wire for Own<S_> where Self: Sized { fn write(self: &Self, _: &mut Writer) { loop {} } fn read(_: &mut Reader<'_>) -> Result<Self, WireError> { loop {} } } };
fn f1480<'s_, S_: JavaHash>(a: &'s_ S_) -> i32 { <S_ as JavaHash>::java_hash(a) }
fn f1481(_: &dyn JavaHash) {  }
const _: () = { struct Own<S_>(S_); impl<S_> JavaHash for Own<S_> { fn java_hash(self: &Self) -> i32 { loop {} } } };
fn f1483<S_: DefaultSerde>() -> SharedSerde<S_> { <S_ as DefaultSerde>::shared() }
const _: () = { struct Own<S_, Serde_>(S_, Serde_); impl<S_, Serde_> DefaultSerde for Own<S_, Serde_> where Self: Sized + 'static, Serde_: Serde__<Self> + Default { type Serde = Serde_; } };
fn f1485<'s_, T, S_: Serde__<T>>(a: &'s_ S_, b: &str, c: &T, d: &mut Vec<u8>) -> Result<bool, SerdeError> { <S_ as Serde__<T>>::serialize(a, b, c, d) }
fn f1486<'s_, T, S_: Serde__<T>>(a: &'s_ S_, b: &str, c: &T, d: &mut Vec<u8>) -> Result<bool, SerdeError> { <S_ as Serde__<T>>::serialize_output(a, b, c, d) }
fn f1487<'s_, T, S_: Serde__<T>>(a: &'s_ S_, b: &str, c: Option<&[u8]>) -> Result<T, SerdeError> { <S_ as Serde__<T>>::deserialize(a, b, c) }
fn f1488<'s_, T, S_: Serde__<T>>(a: &'s_ S_, b: &str, c: Option<&[u8]>, d: &mut T) -> Result<(), SerdeError> { <S_ as Serde__<T>>::deserialize_into(a, b, c, d) }
fn f1489<'s_, T, S_: Serde__<T>>(a: &'s_ S_, b: &T) -> bool { <S_ as Serde__<T>>::is_null(a, b) }
fn f1490<'b, 's_, T, S_: Serde__<T>>(a: &'s_ S_, b: &'b [u8]) -> &'b [u8] { <S_ as Serde__<T>>::partition_bytes(a, b) }
fn f1491<'s_, T, S_: Serde__<T>>(a: &'s_ S_) -> Option<usize> { <S_ as Serde__<T>>::list_element_size(a) }
fn f1492<'s_, T, S_: Serde__<T>>(a: &'s_ S_, b: &T) -> Option<usize> { <S_ as Serde__<T>>::heap_bytes(a, b) }
fn f1493<'s_, T, S_: Serde__<T>>(a: &'s_ S_) -> String { <S_ as Serde__<T>>::format(a) }
fn f1494<'s_, T, S_: Serde__<T>>(a: &'s_ S_) -> Vec<String> { <S_ as Serde__<T>>::older_formats(a) }
fn f1495<'s_, T, S_: Serde__<T>>(a: &'s_ S_, b: &[u8]) -> bool { <S_ as Serde__<T>>::is_current(a, b) }
fn f1496<T>(_: &dyn Serde__<T>) {  }
const _: () = { struct Own<S_>(S_); impl<T, S_> Serde__<T> for Own<S_> where Self: Send + Sync + 'static { fn serialize(self: &Self, _: &str, _: &T, _: &mut Vec<u8>) -> Result<bool, SerdeError> { loop {} } fn deserialize(self: &Self, _: &str, _: Option<&[u8]>) -> Result<T, SerdeError> { loop {} } } };
fn f1498<'s_, S_: WindowRule>(a: &'s_ S_, b: i64) -> i64 { <S_ as WindowRule>::end_ms(a, b) }
fn f1499<'s_, S_: WindowRule>(a: &'s_ S_, b: &[u8], c: i64) -> i64 { <S_ as WindowRule>::end_of_key_ms(a, b, c) }
fn f1500<'s_, S_: WindowRule>(a: &'s_ S_) -> i64 { <S_ as WindowRule>::longest_ms(a) }
fn f1501(_: &dyn WindowRule) {  }
const _: () = { struct Own<S_>(S_); impl<S_> WindowRule for Own<S_> where Self: Debug + Send + Sync { fn end_ms(self: &Self, _: i64) -> i64 { loop {} } fn longest_ms(self: &Self) -> i64 { loop {} } } };
fn f1503<'s_, S_: SavepointStorage>(a: &'s_ S_, b: &str, c: Vec<u8>) -> Result<(), BoxError> { <S_ as SavepointStorage>::put(a, b, c) }
fn f1504<'s_, S_: SavepointStorage>(a: &'s_ S_, b: &str) -> Result<Option<Vec<u8>>, BoxError> { <S_ as SavepointStorage>::get(a, b) }
fn f1505<'s_, S_: SavepointStorage>(a: &'s_ S_, b: &str) -> Result<Vec<String>, BoxError> { <S_ as SavepointStorage>::list(a, b) }
fn f1506<'s_, S_: SavepointStorage>(a: &'s_ S_, b: &str) -> Result<(), BoxError> { <S_ as SavepointStorage>::delete(a, b) }
fn f1507(_: &dyn SavepointStorage) {  }
const _: () = { struct Own<S_>(S_); impl<S_> SavepointStorage for Own<S_> where Self: Send + Sync { fn put(self: &Self, _: &str, _: Vec<u8>) -> Result<(), BoxError> { loop {} } fn get(self: &Self, _: &str) -> Result<Option<Vec<u8>>, BoxError> { loop {} } fn list(self: &Self, _: &str) -> Result<Vec<String>, BoxError> { loop {} } fn delete(self: &Self, _: &str) -> Result<(), BoxError> { loop {} } } };
fn f1509<K, A, S_: CogroupWindows<K, A>>(a: S_, b: &CogroupedKStream<K, A>) -> <S_ as CogroupWindows<K, A>>::Windowed { <S_ as CogroupWindows<K, A>>::window(a, b) }
fn f1510<K, V, S_: WindowsOf<K, V>>(a: S_, b: &KGroupedStream<K, V>) -> <S_ as WindowsOf<K, V>>::Windowed { <S_ as WindowsOf<K, V>>::window(a, b) }
fn f1511<'s_, KT, S_: TableKey<KT>>(a: &'s_ S_) -> &'s_ KT { <S_ as TableKey<KT>>::table_key(a) }
fn f1512<KT>(_: &dyn TableKey<KT>) {  }
fn f1513<'s_, K, V, V2, S_: ValueTransformer<K, V, V2>>(a: &'s_ mut S_, b: &mut ValueTransformerContext<'_>) -> Result<(), BoxError> { <S_ as ValueTransformer<K, V, V2>>::init(a, b) }
fn f1514<'s_, K, V, V2, S_: ValueTransformer<K, V, V2>>(a: &'s_ mut S_, b: &mut ValueTransformerContext<'_>, c: &K, d: Option<&V>) -> Result<Option<V2>, BoxError> { <S_ as ValueTransformer<K, V, V2>>::transform(a, b, c, d) }
fn f1515<'s_, K, V, V2, S_: ValueTransformer<K, V, V2>>(a: &'s_ mut S_) { <S_ as ValueTransformer<K, V, V2>>::close(a) }
fn f1516<K, V, V2>(_: &dyn ValueTransformer<K, V, V2>) {  }
const _: () = { struct Own<S_>(S_); impl<K, V, V2, S_> ValueTransformer<K, V, V2> for Own<S_> where Self: 'static { fn transform(self: &mut Self, _: &mut ValueTransformerContext<'_>, _: &K, _: Option<&V>) -> Result<Option<V2>, BoxError> { loop {} } } };
fn f1518<S_: Sample_>(a: S_) -> <S_ as Sample_>::Typed { <S_ as Sample_>::typed(a) }
const _: () = { struct Own<S_, Typed_>(S_, Typed_); impl<S_, Typed_> Sample_ for Own<S_, Typed_> where Typed_: DefaultSerde + Debug { type Typed = Typed_; fn typed(self: Self) -> Self::Typed { loop {} } } };
fn f1520<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::started(a) }
fn f1521<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::live(a) }
fn f1522<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::ready(a) }
fn f1523(_: &dyn HealthSource) {  }
const _: () = { struct Own<S_>(S_); impl<S_> HealthSource for Own<S_> where Self: Send + Sync {  } };
fn f1525<'s_, S_: UsageEvent>(a: &'s_ S_, b: &Headers, c: Time) -> Result<Message, BoxError> { <S_ as UsageEvent>::to_message(a, b, c) }
const _: () = { struct Own<S_>(S_); impl<S_> UsageEvent for Own<S_> where Self: DefaultSerde { fn to_message(self: &Self, _: &Headers, _: Time) -> Result<Message, BoxError> { loop {} } } };
fn f1527<'life0, 'life1, 'life2, 'async_trait, S_: InboxStore>(a: &'life0 mut S_, b: &'life1 str, c: &'life2 str) -> Pin<Box<dyn Future<Output = Result<Seen, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as InboxStore>::note(a, b, c) }
fn f1528<'life0, 'life1, 'life2, 'async_trait, S_: InboxStore>(a: Box<S_>, b: &'life0 str, c: &'life1 str, d: Option<&'life2 [u8]>) -> Pin<Box<dyn Future<Output = Result<(), OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as InboxStore>::finish(a, b, c, d) }
fn f1529(_: &dyn InboxStore) {  }
const _: () = { struct Own<S_>(S_); impl<S_> InboxStore for Own<S_> where Self: Send { fn note<'life0, 'life1, 'life2, 'async_trait>(self: &'life0 mut Self, _: &'life1 str, _: &'life2 str) -> Pin<Box<dyn Future<Output = Result<Seen, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } fn finish<'life0, 'life1, 'life2, 'async_trait>(self: Box<Self>, _: &'life0 str, _: &'life1 str, _: Option<&'life2 [u8]>) -> Pin<Box<dyn Future<Output = Result<(), OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } } };
fn f1531<'life0, 'life1, 'life2, 'async_trait, S_: Provider>(a: &'life0 S_, b: &'life1 str, c: &'life2 <S_ as Provider>::Request) -> Pin<Box<dyn Future<Output = Result<<S_ as Provider>::Answer, ProviderError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as Provider>::call(a, b, c) }
fn f1532<'life0, 'life1, 'async_trait, S_: Provider>(a: &'life0 S_, b: &'life1 str) -> Pin<Box<dyn Future<Output = Result<Option<<S_ as Provider>::Answer>, ProviderError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { <S_ as Provider>::look_up(a, b) }
fn f1533<'s_, S_: Provider>(a: &'s_ S_) -> bool { <S_ as Provider>::knows_keys(a) }
const _: () = { struct Own<S_, Request_, Answer_>(S_, Request_, Answer_); impl<S_, Request_, Answer_> Provider for Own<S_, Request_, Answer_> where Self: Send + Sync, Request_: Serialize + Send + Sync, Answer_: Serialize + DeserializeOwned + Send { type Request = Request_; type Answer = Answer_; fn call<'life0, 'life1, 'life2, 'async_trait>(self: &'life0 Self, _: &'life1 str, _: &'life2 Self::Request) -> Pin<Box<dyn Future<Output = Result<Self::Answer, ProviderError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } } };
fn f1535<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::take_slot(a) }
fn f1536<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot, c: Option<Receipt>) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::settle(a, b, c) }
fn f1537<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot, c: usize) -> Pin<Box<dyn Future<Output = Result<(Outcome__, Vec<ClaimedEvent>), OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::claim(a, b, c) }
fn f1538<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot, c: Receipt) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::mark_sent(a, b, c) }
fn f1539<'life0, 'life1, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot, c: i64, d: &'life1 [Refusal]) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { <S_ as OutboxSource>::release(a, b, c, d) }
fn f1540<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::keep_house(a, b) }
fn f1541<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_, b: Slot) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::leave(a, b) }
fn f1542<'life0, 'async_trait, S_: OutboxSource>(a: &'life0 mut S_) -> Pin<Box<dyn Future<Output = Result<Measures, OutboxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as OutboxSource>::measure(a) }
fn f1543<'s_, S_: OutboxSource>(a: &'s_ mut S_) { <S_ as OutboxSource>::disconnect(a) }
fn f1544(_: &dyn OutboxSource) {  }
const _: () = { struct Own<S_>(S_); impl<S_> OutboxSource for Own<S_> where Self: Debug + Send { fn take_slot<'life0, 'async_trait>(self: &'life0 mut Self) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn settle<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot, _: Option<Receipt>) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn claim<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot, _: usize) -> Pin<Box<dyn Future<Output = Result<(Outcome__, Vec<ClaimedEvent>), OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn mark_sent<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot, _: Receipt) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn release<'life0, 'life1, 'async_trait>(self: &'life0 mut Self, _: Slot, _: i64, _: &'life1 [Refusal]) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { loop {} } fn keep_house<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn leave<'life0, 'async_trait>(self: &'life0 mut Self, _: Slot) -> Pin<Box<dyn Future<Output = Result<Outcome__, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn measure<'life0, 'async_trait>(self: &'life0 mut Self) -> Pin<Box<dyn Future<Output = Result<Measures, OutboxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn disconnect(self: &mut Self) { loop {} } } };
fn f1546<S_: HasVersions>() -> Versioned<S_> { <S_ as HasVersions>::versions() }
const _: () = { struct Own<S_>(S_); impl<S_> HasVersions for Own<S_> where Self: Sized { fn versions() -> Versioned<Self> { loop {} } } };
fn f1548<'s_, S_: CommittedStore>(a: &'s_ S_, b: &[u8], c: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as CommittedStore>::get(a, b, c) }
fn f1549<'s_, S_: CommittedStore>(a: &'s_ S_, b: &KeyRange, c: Direction_) -> Result<Box<dyn Cursor_>, StateError> { <S_ as CommittedStore>::cursor(a, b, c) }
fn f1550<'s_, S_: CommittedStore>(a: &'s_ mut S_, b: &mut dyn FnMut(&mut dyn FnMut(Change__<'_>))) -> Result<(), StateError> { <S_ as CommittedStore>::write(a, b) }
fn f1551(_: &dyn CommittedStore) {  }
const _: () = { struct Own<S_>(S_); impl<S_> CommittedStore for Own<S_> where Self: Send { fn get(self: &Self, _: &[u8], _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn cursor(self: &Self, _: &KeyRange, _: Direction_) -> Result<Box<dyn Cursor_>, StateError> { loop {} } fn write(self: &mut Self, _: &mut dyn FnMut(&mut dyn FnMut(Change__<'_>))) -> Result<(), StateError> { loop {} } } };
fn f1553<'s_, S_: Cursor_>(a: &'s_ S_) -> Option<LayerRow<'s_>> { <S_ as Cursor_>::current(a) }
fn f1554<'s_, S_: Cursor_>(a: &'s_ mut S_) -> Result<(), StateError> { <S_ as Cursor_>::advance(a) }
fn f1555<'s_, S_: Cursor_>(a: &'s_ mut S_, b: &[u8]) -> Result<(), StateError> { <S_ as Cursor_>::seek(a, b) }
fn f1556(_: &dyn Cursor_) {  }
const _: () = { struct Own<S_>(S_); impl<S_> Cursor_ for Own<S_> where Self: Send { fn current(self: &Self) -> Option<LayerRow<'_>> { loop {} } fn advance(self: &mut Self) -> Result<(), StateError> { loop {} } fn seek(self: &mut Self, _: &[u8]) -> Result<(), StateError> { loop {} } } };
fn f1558<'s_, S_: KeyValueStore_>(a: &'s_ S_, b: &[u8], c: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as KeyValueStore_>::get(a, b, c) }
fn f1559<'s_, S_: KeyValueStore_>(a: &'s_ mut S_, b: &[u8], c: Option<&[u8]>) -> Result<(), StateError> { <S_ as KeyValueStore_>::put(a, b, c) }
fn f1560<'s_, S_: KeyValueStore_>(a: &'s_ mut S_, b: Bound<&[u8]>, c: Bound<&[u8]>, d: Direction_) -> Result<RangeIter, StateError> { <S_ as KeyValueStore_>::range(a, b, c, d) }
fn f1561<'s_, S_: KeyValueStore_>(a: &'s_ mut S_, b: &[u8]) -> Result<(), StateError> { <S_ as KeyValueStore_>::delete_below(a, b) }
fn f1562(_: &dyn KeyValueStore_) {  }
const _: () = { struct Own<S_>(S_); impl<S_> KeyValueStore_ for Own<S_> { fn get(self: &Self, _: &[u8], _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn put(self: &mut Self, _: &[u8], _: Option<&[u8]>) -> Result<(), StateError> { loop {} } fn range(self: &mut Self, _: Bound<&[u8]>, _: Bound<&[u8]>, _: Direction_) -> Result<RangeIter, StateError> { loop {} } fn delete_below(self: &mut Self, _: &[u8]) -> Result<(), StateError> { loop {} } } };
fn f1564<'s_, S_: KeyValueStoreExt>(a: &'s_ S_, b: &[u8]) -> Result<Option<Vec<u8>>, StateError> { <S_ as KeyValueStoreExt>::get_vec(a, b) }
fn f1565<'s_, S_: KeyValueStoreExt>(a: &'s_ mut S_, b: Direction_) -> Result<RangeIter, StateError> { <S_ as KeyValueStoreExt>::all(a, b) }
fn f1566<'s_, S_: KeyValueStoreExt>(a: &'s_ mut S_, b: &[u8], c: Direction_) -> Result<RangeIter, StateError> { <S_ as KeyValueStoreExt>::prefix(a, b, c) }
fn f1567<'s_, S_: KeyValueStoreExt>(a: &'s_ mut S_, b: &[u8], c: &[u8]) -> Result<Option<Vec<u8>>, StateError> { <S_ as KeyValueStoreExt>::put_if_absent(a, b, c) }
fn f1568<'s_, S_: KeyValueStoreExt>(a: &'s_ mut S_, b: &[u8]) -> Result<Option<Vec<u8>>, StateError> { <S_ as KeyValueStoreExt>::delete(a, b) }
fn f1569(_: &dyn KeyValueStoreExt) {  }
fn f1570<'s_, S_: SessionStore_>(a: &'s_ mut S_, b: &[u8], c: i64, d: i64, e: Option<&[u8]>) -> Result<(), StateError> { <S_ as SessionStore_>::put(a, b, c, d, e) }
fn f1571<'s_, S_: SessionStore_>(a: &'s_ S_, b: &[u8], c: i64, d: i64, e: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as SessionStore_>::fetch(a, b, c, d, e) }
fn f1572<'s_, S_: SessionStore_>(a: &'s_ mut S_, b: &[u8], c: i64, d: i64) -> Result<SessionIter, StateError> { <S_ as SessionStore_>::find(a, b, c, d) }
fn f1573<'s_, S_: SessionStore_>(a: &'s_ mut S_, b: i64, c: i64) -> Result<SessionIter, StateError> { <S_ as SessionStore_>::ended(a, b, c) }
fn f1574(_: &dyn SessionStore_) {  }
const _: () = { struct Own<S_>(S_); impl<S_> SessionStore_ for Own<S_> { fn put(self: &mut Self, _: &[u8], _: i64, _: i64, _: Option<&[u8]>) -> Result<(), StateError> { loop {} } fn fetch(self: &Self, _: &[u8], _: i64, _: i64, _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn find(self: &mut Self, _: &[u8], _: i64, _: i64) -> Result<SessionIter, StateError> { loop {} } fn ended(self: &mut Self, _: i64, _: i64) -> Result<SessionIter, StateError> { loop {} } } };
fn f1576<'s_, S_: WindowStore_>(a: &'s_ mut S_, b: &[u8], c: i64, d: Option<&[u8]>) -> Result<Option<u32>, StateError> { <S_ as WindowStore_>::put(a, b, c, d) }
fn f1577<'s_, S_: WindowStore_>(a: &'s_ S_, b: &[u8], c: i64, d: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <S_ as WindowStore_>::fetch(a, b, c, d) }
fn f1578<'s_, S_: WindowStore_>(a: &'s_ mut S_, b: Bound<&[u8]>, c: Bound<&[u8]>, d: i64, e: i64, f: Direction_) -> Result<WindowIter, StateError> { <S_ as WindowStore_>::fetch_range(a, b, c, d, e, f) }
fn f1579<'s_, S_: WindowStore_>(a: &'s_ mut S_, b: i64) -> Result<u64, StateError> { <S_ as WindowStore_>::expire(a, b) }
fn f1580(_: &dyn WindowStore_) {  }
const _: () = { struct Own<S_>(S_); impl<S_> WindowStore_ for Own<S_> { fn put(self: &mut Self, _: &[u8], _: i64, _: Option<&[u8]>) -> Result<Option<u32>, StateError> { loop {} } fn fetch(self: &Self, _: &[u8], _: i64, _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { loop {} } fn fetch_range(self: &mut Self, _: Bound<&[u8]>, _: Bound<&[u8]>, _: i64, _: i64, _: Direction_) -> Result<WindowIter, StateError> { loop {} } fn expire(self: &mut Self, _: i64) -> Result<u64, StateError> { loop {} } } };
fn f1582<'s_, S_: WindowStoreExt>(a: &'s_ S_, b: &[u8], c: i64) -> Result<Option<Vec<u8>>, StateError> { <S_ as WindowStoreExt>::fetch_vec(a, b, c) }
fn f1583<'s_, S_: WindowStoreExt>(a: &'s_ mut S_, b: &[u8], c: i64, d: i64, e: Direction_) -> Result<WindowIter, StateError> { <S_ as WindowStoreExt>::fetch_key(a, b, c, d, e) }
fn f1584<'s_, S_: WindowStoreExt>(a: &'s_ mut S_, b: i64, c: i64, d: Direction_) -> Result<WindowIter, StateError> { <S_ as WindowStoreExt>::fetch_all(a, b, c, d) }
fn f1585(_: &dyn WindowStoreExt) {  }
fn f1586<A>(a: Box<Call<A>>) -> Box<Pin<Box<dyn Future<Output = Result<A, BoxError>> + Send>>> where A: 'static { a }
fn f1587(a: Box<BoxError>) -> Box<Box<dyn Error__ + Send + Sync + 'static>> { a }
fn f1588<T>(a: Box<ProcessResult<T>>) -> Box<Result<T, Box<Error____>>> where T: 'static { a }
fn f1589(a: Box<Probe>) -> Box<Box<dyn FnMut() -> Result<(), String> + Send>> { a }
fn f1590(a: Box<RawBytes>) -> Box<Option<Vec<u8>>> { a }
fn f1591(a: Box<EventIdOf>) -> Box<Arc<dyn Fn(&ErrorContext) -> Option<String> + Send + Sync>> { a }
fn f1592<K, V>(a: Box<SinkPartitioner<K, V>>) -> Box<Arc<dyn Fn(&str, &K, &V, i32) -> Partitions + Send + Sync>> where K: 'static, V: 'static { a }
fn f1593<K, V>(a: Box<TryExtractor<K, V>>) -> Box<Arc<dyn Fn(&K, &V, &Headers, RecordTimes) -> Result<i64, BoxError> + Send + Sync>> where K: 'static, V: 'static { a }
fn f1594<K, V>(a: Box<ReadOnlyKeyValueStore<K, V>>) -> Box<ReadOnlyStore<KeyValueKind, K, V>> where K: 'static, V: 'static { a }
fn f1595<K, V>(a: Box<ReadOnlySessionStore<K, V>>) -> Box<ReadOnlyStore<SessionKind, K, V>> where K: 'static, V: 'static { a }
fn f1596<K, V>(a: Box<ReadOnlyVersionedStore<K, V>>) -> Box<ReadOnlyStore<VersionedKind, K, V>> where K: 'static, V: 'static { a }
fn f1597<K, V>(a: Box<ReadOnlyWindowStore<K, V>>) -> Box<ReadOnlyStore<WindowKind, K, V>> where K: 'static, V: 'static { a }
fn f1598(a: Box<LogsNow>) -> Box<BTreeMap<TopicPartition, LogStatus>> { a }
fn f1599(a: Box<Ranges>) -> Box<BTreeMap<TopicPartition, Range<i64>>> { a }
fn f1600<K, V>(a: Box<KeyValueStore<K, V>>) -> Box<TypedStore<KeyValueLayout<K>, V>> where K: 'static, V: 'static { a }
fn f1601<K, V>(a: Box<SessionStore<K, V>>) -> Box<TypedStore<SessionLayout<K>, V>> where K: 'static, V: 'static { a }
fn f1602<K, V>(a: Box<WindowStore<K, V>>) -> Box<TypedStore<WindowLayout<K>, V>> where K: 'static, V: 'static { a }
fn f1603(a: Box<Attachment>) -> Box<Arc<dyn Any + Send + Sync>> { a }
fn f1604(a: Box<KeyPart>) -> Box<Arc<dyn Fn(&[u8]) -> Option<&[u8]> + Send + Sync>> { a }
fn f1605(a: Box<TopicId>) -> Box<[u8; 16]> { a }
fn f1606(a: Box<CommitTopic>) -> Box<TopicOf<CommitPartition>> { a }
fn f1607(a: Box<CommittedTopic>) -> Box<TopicOf<CommittedPartition>> { a }
fn f1608(a: Box<FetchTopic>) -> Box<TopicOf<i32>> { a }
fn f1609(a: Box<FetchedTopic>) -> Box<TopicOf<FetchedPartition>> { a }
fn f1610(a: Box<SavedOffsets>) -> Box<BTreeMap<TopicPartition, SavedOffset>> { a }
fn f1611<T>(a: Box<SharedSerde<T>>) -> Box<Arc<dyn Serde__<T>>> where T: 'static { a }
fn f1612(a: Box<RejectObserver>) -> Box<Box<dyn Fn(&Origin__, &str) + Send + Sync>> { a }
fn f1613(a: Box<Group_>) -> Box<BTreeMap<String, String>> { a }
fn f1614(a: Box<BoxError_>) -> Box<Box<dyn Error__ + Send + Sync + 'static>> { a }
fn f1615<T, E>(a: Box<Result_<T, E>>) -> Box<Result<T, E>> where T: 'static, E: 'static { a }
fn f1616(a: &str, b: impl IntoTopology) -> App { <App>::new(a, b) }
fn f1617(a: App, b: &'static str) -> App { <App>::version(a, b) }
fn f1618(a: App, b: impl FnOnce(StreamsConfig) -> StreamsConfig) -> App { <App>::defaults(a, b) }
fn f1619(a: App, b: &str) -> App { <App>::dead_letters(a, b) }
fn f1620(a: App, b: AppArgs) -> App { <App>::args(a, b) }
fn f1621<'s_>(a: &'s_ App) -> Option<&'s_ Topology> { <App>::topology(a) }
fn f1622<'s_>(a: &'s_ App) -> Result<StreamsConfig, AppError> { <App>::config(a) }
fn f1623(a: App) -> Result<TopologyTestDriver, AppError> { <App>::test_driver(a) }
fn f1624(a: App, b: impl FnOnce(&mut DriverOptions)) -> Result<TopologyTestDriver, AppError> { <App>::test_driver_with(a, b) }
fn f1625(a: App) -> ExitCode { <App>::run(a) }
fn f1626(a: App) -> Result<ExitCode, AppError> { <App>::try_run(a) }
fn f1627<E: Extension>(a: App) -> App { <App>::extend::<E>(a) }
fn f1628(a: App, b: impl FnOnce(&StreamsConfig, &Topology) -> Result<ExitCode, AppError> + 'static) -> App { <App>::run_instead(a, b) }
fn f1629(a: App, b: impl FnOnce() -> Result<Vec<Event>, BoxError> + 'static) -> App { <App>::sample(a, b) }
fn f1630(a: App, b: impl Fn(&Path) -> Result<Vec<Event>, BoxError> + 'static) -> App { <App>::read_events(a, b) }
fn f1631(a: App, b: impl FnOnce(&mut TopologyTestDriver) -> Result<(), BoxError> + 'static) -> App { <App>::report(a, b) }
fn f1632(a: App, b: impl FnOnce() + 'static) -> App { <App>::before_events(a, b) }
fn f1633(a: App, b: impl FnOnce(&mut EventsRun) -> Result<(), BoxError> + 'static) -> App { <App>::after_events(a, b) }
fn f1634<'s_>(a: &'s_ AppArgs) -> bool { <AppArgs>::selects_input(a) }
fn f1635<'s_>(a: &'s_ AppArgs) -> Result<Properties, AppError> { <AppArgs>::properties(a) }
fn f1636(a: Exit, b: impl Into<BoxError>) -> AppError { <AppError>::new(a, b) }
fn f1637<'s_>(a: &'s_ AppError) -> Exit { <AppError>::exit(a) }
fn f1638<'s_>(a: &'s_ mut EventsRun) -> &'s_ mut TopologyTestDriver { <EventsRun>::driver(a) }
fn f1639<'s_>(a: &'s_ EventsRun, b: &TopicPartition, c: i64) -> Option<String> { <EventsRun>::origin(a, b, c) }
fn f1640<'s_>(a: &'s_ mut EventsRun, b: impl Into<String>) { <EventsRun>::note(a, b) }
fn f1641<'s_>(a: &'s_ mut EventsRun, b: impl Into<String>) { <EventsRun>::fail(a, b) }
fn f1642(a: impl Into<String>, b: impl Into<Vec<u8>>, c: impl Into<Vec<u8>>) -> Event { <Event>::new(a, b, c) }
fn f1643(a: Event, b: i64) -> Event { <Event>::at(a, b) }
fn f1644(a: AppArgs) -> impl Args + CommandFactory + FromArgMatches + Parser + Clone + Default + Send + Sync { a }
fn f1645(a: Exit) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f1646(a: AppError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f1647(a: Event) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f1648(a: Topology) -> impl IntoTopology { a }
fn f1649(a: TransactionalLoop) -> impl IntoTopology { a }
fn f1650<T: IntoTopology, E: Into<BoxError>>(a: Result<T, E>) -> impl IntoTopology { a }
fn f1651(a: Billing) -> Billing { <Billing>::closing(a) }
fn f1652(a: Billing) -> impl Args + FromArgMatches + Clone + Default + Send + Sync + Extension { a }
fn f1653(a: &str) -> AsyncCalls { <AsyncCalls>::named(a) }
fn f1654(a: AsyncCalls, b: usize) -> AsyncCalls { <AsyncCalls>::concurrency(a, b) }
fn f1655(a: AsyncCalls, b: usize) -> AsyncCalls { <AsyncCalls>::look_ahead(a, b) }
fn f1656(a: AsyncCalls, b: Duration) -> AsyncCalls { <AsyncCalls>::timeout(a, b) }
fn f1657(a: AsyncCalls, b: impl IntoIterator<Item = Duration>) -> AsyncCalls { <AsyncCalls>::retries(a, b) }
fn f1658(a: AsyncCalls, b: impl Fn(&BoxError) -> bool + Send + Sync + 'static) -> AsyncCalls { <AsyncCalls>::retry_only_if(a, b) }
fn f1659<'s_>(a: &'s_ AsyncCalls) -> &'s_ str { <AsyncCalls>::name(a) }
fn f1660<'s_>(a: &'s_ AsyncCalls) -> Option<String> { <AsyncCalls>::mistake(a) }
fn f1661(a: Lookups, b: usize, c: Duration) -> Lookups { <Lookups>::cache(a, b, c) }
fn f1662<'s_>(a: &'s_ Lookups) -> &'s_ AsyncCalls { <Lookups>::calls(a) }
fn f1663<A: Send + 'static, K: 'static, V: 'static, E, F>(a: &mut NodeBuilder<'_>, b: AsyncCalls, c: impl Fn(K, V, Attempt) -> F + 'static) -> Answers<A> where E: Into<BoxError>, F: Future<Output = Result<A, E>> + Send + 'static { <Answers<A>>::of_calls::<K, V, E, F>(a, b, c) }
fn f1664<A: Send + 'static, K: 'static, V: 'static, E, F>(a: &mut NodeBuilder<'_>, b: Lookups, c: impl Fn(&K, &V) -> Result<Option<Vec<u8>>, BoxError> + 'static, d: impl Fn(K, V, Attempt) -> F + 'static) -> Answers<A> where E: Into<BoxError>, F: Future<Output = Result<A, E>> + Send + 'static { <Answers<A>>::of_lookups::<K, V, E, F>(a, b, c, d) }
fn f1665<'s_, A: Send + 'static>(a: &'s_ Answers<A>, b: &mut TaskContext, c: impl FnOnce(&mut TaskContext, Option<&A>) -> ProcessResult) -> ProcessResult { <Answers<A>>::with(a, b, c) }
fn f1666(a: Duration, b: impl Into<String>) -> PauseInput { <PauseInput>::new(a, b) }
fn f1667(a: &StreamsConfig, b: &str) -> ClientIds { <ClientIds>::new(a, b) }
fn f1668<'s_>(a: &'s_ ClientIds) -> &'s_ str { <ClientIds>::client_id(a) }
fn f1669<'s_>(a: &'s_ ClientIds, b: usize) -> String { <ClientIds>::stream_thread(a, b) }
fn f1670<'s_>(a: &'s_ ClientIds, b: usize) -> String { <ClientIds>::state_updater(a, b) }
fn f1671<'s_>(a: &'s_ ClientIds) -> String { <ClientIds>::global_thread(a) }
fn f1672<'s_>(a: &'s_ ClientIds) -> String { <ClientIds>::cleanup_thread(a) }
fn f1673<'s_>(a: &'s_ ClientIds, b: usize) -> String { <ClientIds>::main_consumer(a, b) }
fn f1674<'s_>(a: &'s_ ClientIds, b: usize) -> String { <ClientIds>::restore_consumer(a, b) }
fn f1675<'s_>(a: &'s_ ClientIds) -> String { <ClientIds>::global_consumer(a) }
fn f1676<'s_>(a: &'s_ ClientIds, b: usize) -> String { <ClientIds>::producer(a, b) }
fn f1677<'s_>(a: &'s_ ClientIds) -> String { <ClientIds>::admin(a) }
fn f1678<'s_>(a: &'s_ ClientIds, b: usize) -> String { <ClientIds>::static_member(a, b) }
fn f1679<'s_>(a: &'s_ ClientIds, b: usize) -> String { <ClientIds>::transactional_id(a, b) }
fn f1680(a: impl Into<String>, b: i64, c: impl Into<String>) -> OAuthBearerToken { <OAuthBearerToken>::new(a, b, c) }
fn f1681(a: impl Fn() -> Result<OAuthBearerToken, BoxError> + Send + Sync + 'static) -> OAuthBearerTokenCallback { <OAuthBearerTokenCallback>::new(a) }
fn f1682<'s_>(a: &'s_ OAuthBearerTokenCallback) -> Result<OAuthBearerToken, BoxError> { <OAuthBearerTokenCallback>::token(a) }
fn f1683() -> Properties { <Properties>::new() }
fn f1684(a: Properties, b: &str, c: &str, d: &str) -> Properties { <Properties>::set(a, b, c, d) }
fn f1685(a: Properties, b: &str, c: &[u8]) -> Result<Properties, ConfigError> { <Properties>::file(a, b, c) }
fn f1686<N: Into<OsString>, V: Into<OsString>>(a: Properties, b: impl IntoIterator<Item = (N, V)>) -> Result<Properties, ConfigError> { <Properties>::env::<N, V>(a, b) }
fn f1687<'s_>(a: &'s_ Properties, b: &str) -> Option<&'s_ str> { <Properties>::get(a, b) }
fn f1688(a: ProcessingOrder) -> bool { <ProcessingOrder>::is_ordered(a) }
fn f1689(a: ProcessingOrder) -> String { <ProcessingOrder>::name(a) }
fn f1690<'s_>(a: &'s_ StreamsConfig, b: &ClientIds, c: usize) -> Vec<(String, String)> { <StreamsConfig>::main_consumer_properties(a, b, c) }
fn f1691<'s_>(a: &'s_ StreamsConfig, b: &ClientIds, c: usize) -> Vec<(String, String)> { <StreamsConfig>::restore_consumer_properties(a, b, c) }
fn f1692<'s_>(a: &'s_ StreamsConfig, b: &ClientIds) -> Vec<(String, String)> { <StreamsConfig>::global_consumer_properties(a, b) }
fn f1693<'s_>(a: &'s_ StreamsConfig, b: &ClientIds, c: usize) -> Vec<(String, String)> { <StreamsConfig>::producer_properties(a, b, c) }
fn f1694<'s_>(a: &'s_ StreamsConfig, b: &ClientIds) -> Vec<(String, String)> { <StreamsConfig>::admin_properties(a, b) }
fn f1695<'s_>(a: &'s_ StreamsConfig) -> i32 { <StreamsConfig>::max_poll_records(a) }
fn f1696<'s_>(a: &'s_ StreamsConfig) -> i64 { <StreamsConfig>::max_poll_interval_ms(a) }
fn f1697<'s_>(a: &'s_ StreamsConfig) -> OffsetReset { <StreamsConfig>::offset_reset(a) }
fn f1698<'s_>(a: &'s_ StreamsConfig) -> i64 { <StreamsConfig>::transaction_timeout_ms(a) }
fn f1699<'s_>(a: &'s_ StreamsConfig) -> Option<&'s_ str> { <StreamsConfig>::client_rack(a) }
fn f1700<'s_>(a: &'s_ StreamsConfig) -> Option<&'s_ str> { <StreamsConfig>::group_instance_id(a) }
fn f1701<'s_>(a: &'s_ StreamsConfig) -> i32 { <StreamsConfig>::session_timeout_ms(a) }
fn f1702<'s_>(a: &'s_ StreamsConfig, b: i32) -> bool { <StreamsConfig>::allows_short_session(a, b) }
fn f1703<'s_>(a: &'s_ StreamsConfig) -> i64 { <StreamsConfig>::heartbeat_interval_ms(a) }
fn f1704<'s_>(a: &'s_ StreamsConfig) -> Option<(String, u16)> { <StreamsConfig>::application_endpoint(a) }
fn f1705(a: StreamsConfig, b: impl Fn() -> Result<OAuthBearerToken, BoxError> + Send + Sync + 'static) -> StreamsConfig { <StreamsConfig>::oauthbearer_token(a, b) }
fn f1706<'s_>(a: &'s_ StreamsConfig) -> Option<&'s_ OAuthBearerTokenCallback> { <StreamsConfig>::oauthbearer_token_callback(a) }
fn f1707<K: AsRef<str>, V: AsRef<str>>(a: impl IntoIterator<Item = (K, V)>) -> Result<StreamsConfig, ConfigError> { <StreamsConfig>::from_properties::<K, V>(a) }
fn f1708(a: impl IntoIterator<Item = (String, String)>) -> Result<StreamsConfig, ConfigError> { <StreamsConfig>::from_env(a) }
fn f1709(a: StreamsConfig, b: impl IntoIterator<Item = (String, String)>) -> Result<StreamsConfig, ConfigError> { <StreamsConfig>::with_env(a, b) }
fn f1710(a: StreamsConfig, b: &Properties) -> Result<StreamsConfig, ConfigError> { <StreamsConfig>::with(a, b) }
fn f1711(a: StreamsConfig, b: &str, c: &str) -> Result<StreamsConfig, ConfigError> { <StreamsConfig>::property(a, b, c) }
fn f1712<'s_>(a: &'s_ StreamsConfig) -> Result<Vec<ConfigWarning>, ConfigError> { <StreamsConfig>::validate(a) }
fn f1713(a: impl Into<String>, b: impl Into<String>) -> StreamsConfig { <StreamsConfig>::new(a, b) }
fn f1714(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { <StreamsConfig>::application_id(a, b) }
fn f1715(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { <StreamsConfig>::bootstrap_servers(a, b) }
fn f1716(a: StreamsConfig, b: i32) -> StreamsConfig { <StreamsConfig>::num_stream_threads(a, b) }
fn f1717(a: StreamsConfig, b: ProcessingGuarantee) -> StreamsConfig { <StreamsConfig>::processing_guarantee(a, b) }
fn f1718(a: StreamsConfig, b: ProcessingOrder) -> StreamsConfig { <StreamsConfig>::processing_order(a, b) }
fn f1719(a: StreamsConfig, b: SystemTime) -> StreamsConfig { <StreamsConfig>::log_time_cutover(a, b) }
fn f1720(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::max_input_delay_ms(a, b) }
fn f1721(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::pattern_refresh_interval_ms(a, b) }
fn f1722(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::max_time_ahead_ms(a, b) }
fn f1723(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::repartition_packing(a, b) }
fn f1724(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::windows_follow_own_inputs(a, b) }
fn f1725(a: StreamsConfig, b: GroupProtocol) -> StreamsConfig { <StreamsConfig>::group_protocol(a, b) }
fn f1726(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::commit_interval_ms(a, b) }
fn f1727(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::commit_adaptive(a, b) }
fn f1728(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::commit_pipelined(a, b) }
fn f1729(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::allow_input_replay(a, b) }
fn f1730(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { <StreamsConfig>::allow_lost_stores(a, b) }
fn f1731(a: StreamsConfig, b: impl Into<PathBuf>) -> StreamsConfig { <StreamsConfig>::state_dir(a, b) }
fn f1732(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::compact_rows(a, b) }
fn f1733(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::memory_max_bytes(a, b) }
fn f1734(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::statestore_cache_max_bytes(a, b) }
fn f1735(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::max_task_idle_ms(a, b) }
fn f1736(a: StreamsConfig, b: i32) -> StreamsConfig { <StreamsConfig>::buffered_records_per_partition(a, b) }
fn f1737(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::task_timeout_ms(a, b) }
fn f1738(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::poll_ms(a, b) }
fn f1739(a: StreamsConfig, b: i32) -> StreamsConfig { <StreamsConfig>::replication_factor(a, b) }
fn f1740(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::repartition_purge_interval_ms(a, b) }
fn f1741(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::state_cleanup_delay_ms(a, b) }
fn f1742(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::windowstore_changelog_additional_retention_ms(a, b) }
fn f1743(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { <StreamsConfig>::client_id(a, b) }
fn f1744(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { <StreamsConfig>::process_id(a, b) }
fn f1745(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::streams_heartbeat_max_ms(a, b) }
fn f1746(a: StreamsConfig, b: i32) -> StreamsConfig { <StreamsConfig>::num_standby_replicas(a, b) }
fn f1747(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::acceptable_recovery_lag(a, b) }
fn f1748(a: StreamsConfig, b: i32) -> StreamsConfig { <StreamsConfig>::max_warmup_replicas(a, b) }
fn f1749(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::standby_update_max_bytes_per_second(a, b) }
fn f1750(a: StreamsConfig, b: i64) -> StreamsConfig { <StreamsConfig>::snapshot_interval_ms(a, b) }
fn f1751(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { <StreamsConfig>::application_server(a, b) }
fn f1752(a: StreamsConfig, b: impl Into<String>) -> StreamsConfig { <StreamsConfig>::errors_dead_letter_queue_topic_name(a, b) }
fn f1753(a: StreamsConfig, b: OnError) -> StreamsConfig { <StreamsConfig>::deserialization_exception_handler(a, b) }
fn f1754(a: StreamsConfig, b: OnError) -> StreamsConfig { <StreamsConfig>::processing_exception_handler(a, b) }
fn f1755(a: StreamsConfig, b: OnError) -> StreamsConfig { <StreamsConfig>::production_exception_handler(a, b) }
fn f1756(a: StreamsConfig, b: RecordingLevel) -> StreamsConfig { <StreamsConfig>::metrics_recording_level(a, b) }
fn f1757(a: StreamsConfig, b: Optimization) -> StreamsConfig { <StreamsConfig>::topology_optimization(a, b) }
fn f1758(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::ensure_explicit_internal_resource_naming(a, b) }
fn f1759(a: StreamsConfig, b: DslStore) -> StreamsConfig { <StreamsConfig>::dsl_store(a, b) }
fn f1760(a: StreamsConfig, b: DslStoreFormat) -> StreamsConfig { <StreamsConfig>::dsl_store_format(a, b) }
fn f1761(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::stop_on_expired_output(a, b) }
fn f1762(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::deploy_switch_at_half(a, b) }
fn f1763(a: StreamsConfig, b: bool) -> StreamsConfig { <StreamsConfig>::log_record_content(a, b) }
fn f1764<'s_>(a: &'s_ StreamsConfig) -> i64 { <StreamsConfig>::effective_commit_interval_ms(a) }
fn f1765<'s_>(a: &'s_ StreamsConfig) -> i64 { <StreamsConfig>::effective_max_time_ahead_ms(a) }
fn f1766<'s_>(a: &'s_ StreamsConfig) -> Option<i64> { <StreamsConfig>::log_time_cutover_ms(a) }
fn f1767(a: StreamsConfig, b: impl Tracer__ + 'static) -> StreamsConfig { <StreamsConfig>::tracer(a, b) }
fn f1768<'s_>(a: &'s_ StreamsConfig) -> Option<Tracing> { <StreamsConfig>::tracing(a) }
fn f1769<'s_>(a: &'s_ mut StreamsConfig, b: Arc<dyn Any + Send + Sync>) { <StreamsConfig>::set_client_set(a, b) }
fn f1770<'s_>(a: &'s_ StreamsConfig) -> Option<Arc<dyn Any + Send + Sync>> { <StreamsConfig>::client_set(a) }
fn f1771<'s_>(a: &'s_ StreamsConfig) -> &'s_ BTreeMap<String, String> { <StreamsConfig>::topic_configs(a) }
fn f1772<'s_>(a: &'s_ StreamsConfig) -> &'s_ BTreeMap<String, String> { <StreamsConfig>::client_tags(a) }
fn f1773(a: LetterFilter, b: impl Into<String>) -> LetterFilter { <LetterFilter>::topic(a, b) }
fn f1774(a: LetterFilter, b: impl Into<String>) -> LetterFilter { <LetterFilter>::error(a, b) }
fn f1775(a: LetterFilter, b: i64) -> LetterFilter { <LetterFilter>::from_ms(a, b) }
fn f1776(a: LetterFilter, b: i64) -> LetterFilter { <LetterFilter>::to_ms(a, b) }
fn f1777<'s_>(a: &'s_ LetterFilter, b: &FailedRecord) -> bool { <LetterFilter>::takes(a, b) }
fn f1778<'s_>(a: &'s_ mut Redriven, b: &TopicPartition, c: i64) -> bool { <Redriven>::insert(a, b, c) }
fn f1779<'s_>(a: &'s_ Redriven, b: &TopicPartition, c: i64) -> bool { <Redriven>::holds(a, b, c) }
fn f1780<'s_>(a: &'s_ Redriven, b: &FailedRecord) -> bool { <Redriven>::holds_letter(a, b) }
fn f1781<'s_>(a: &'s_ Redriven) -> bool { <Redriven>::is_empty(a) }
fn f1782<'s_>(a: &'s_ Redriven) -> impl Iterator<Item = String> { <Redriven>::notes(a) }
fn f1783<'s_>(a: &'s_ mut Redriven, b: &Headers) -> bool { <Redriven>::read(a, b) }
fn f1784<'f>(a: &'f LetterFilter, b: Redriven, c: BTreeMap<String, i32>) -> RedrivePlanner<'f> { <RedrivePlanner<'f>>::new(a, b, c) }
fn f1785<'f, 's_>(a: &'s_ mut RedrivePlanner<'f>, b: &FailedRecord) -> RedriveDecision { <RedrivePlanner<'f>>::sort(a, b) }
fn f1786(a: Option<Vec<u8>>, b: Option<Vec<u8>>, c: i64, d: &Headers) -> Option<FailedRecord> { <FailedRecord>::of(a, b, c, d) }
fn f1787<'s_>(a: &'s_ FailedRecord) -> EventId { <FailedRecord>::origin(a) }
fn f1788<'s_>(a: &'s_ Error____) -> Option<(&'s_ TopicPartition, i64)> { <Error____>::record(a) }
fn f1789(a: impl Into<String>) -> Box<Error____> { <Error____>::bug(a) }
fn f1790(a: impl Into<Arc<str>>, b: i32, c: i64) -> EventId { <EventId>::of(a, b, c) }
fn f1791(a: &RecordContext_) -> Option<EventId> { <EventId>::of_record(a) }
fn f1792<'s_>(a: &'s_ EventId, b: u32) -> EventId { <EventId>::part(a, b) }
fn f1793<'s_>(a: &'s_ EventId) -> i64 { <EventId>::generation(a) }
fn f1794<'s_>(a: &'s_ EventId, b: i64) -> EventId { <EventId>::in_generation(a, b) }
fn f1795<'s_>(a: &'s_ EventId) -> TopicPartition { <EventId>::topic_partition(a) }
fn f1796<'s_>(a: &'s_ EventId) -> i64 { <EventId>::offset(a) }
fn f1797<'a, 's_>(a: &'s_ mut ActivitySampler, b: &BTreeMap<TopicPartition, LogEnds_>, c: impl Iterator<Item = (TaskId, &'a TopicPartition, i64)>) { <ActivitySampler>::note_ends(a, b, c) }
fn f1798<'a, 's_>(a: &'s_ mut ActivitySampler, b: impl Iterator<Item = (TaskId, &'a TaskMeters, Option<TaskSight<'a>>)>, c: i64) -> Option<BTreeMap<TaskId, TaskActivity>> { <ActivitySampler>::sample(a, b, c) }
fn f1799() -> i64 { <DroppedRecords>::RECENT_MS }
fn f1800(a: &TaskCounters) -> impl Iterator<Item = (&'static str, u64)> { <DroppedRecords>::by_reason(a) }
fn f1801<'s_>(a: &'s_ DroppedRecords, b: i64) -> Severity { <DroppedRecords>::severity(a, b) }
fn f1802<'s_>(a: &'s_ DroppedRecords) -> &'static str { <DroppedRecords>::cause(a) }
fn f1803<'s_>(a: &'s_ DroppedRecords) -> &'static str { <DroppedRecords>::remedy(a) }
fn f1804(a: &mut Vec<DroppedRecords>, b: &str, c: u64, d: i64) { <DroppedRecords>::add(a, b, c, d) }
fn f1805<'s_>(a: &'s_ mut ReportedDrops, b: &TaskCounters, c: u64, d: &mut Vec<DroppedRecords>, e: i64) { <ReportedDrops>::report(a, b, c, d, e) }
fn f1806<'s_, T>(a: &'s_ mut Latest<T>, b: T) { <Latest<T>>::push(a, b) }
fn f1807<'s_>(a: &'s_ Recording) -> Option<u64> { <Recording>::now_ns(a) }
fn f1808<'s_>(a: &'s_ Recording) -> Option<u64> { <Recording>::detailed_ns(a) }
fn f1809<'s_>(a: &'s_ Recording, b: Option<u64>) -> Option<u64> { <Recording>::since_ns(a, b) }
fn f1810<'s_>(a: &'s_ TaskMeters) -> u64 { <TaskMeters>::out_of_order_records(a) }
fn f1811(a: Recording) -> Rc<TaskMeters> { <TaskMeters>::new(a) }
fn f1812<'s_>(a: &'s_ TaskMeters, b: &str) -> Rc<NodeMeter> { <TaskMeters>::node(a, b) }
fn f1813<'s_>(a: &'s_ TaskMeters, b: &str, c: &str, d: Direction) -> Rc<TopicMeter> { <TaskMeters>::topic(a, b, c, d) }
fn f1814<'s_>(a: &'s_ TaskMeters, b: &str, c: &'static str) -> Rc<StoreMeter> { <TaskMeters>::store(a, b, c) }
fn f1815<'s_>(a: &'s_ TaskMeters) -> Vec<Rc<NodeMeter>> { <TaskMeters>::nodes(a) }
fn f1816<'s_>(a: &'s_ TaskMeters) -> Vec<Rc<TopicMeter>> { <TaskMeters>::topics(a) }
fn f1817<'s_>(a: &'s_ TaskMeters) -> Vec<Rc<StoreMeter>> { <TaskMeters>::stores(a) }
fn f1818<'s_>(a: &'s_ NodeMeter, b: bool) { <NodeMeter>::joined(a, b) }
fn f1819<'s_>(a: &'s_ NodeMeter) { <NodeMeter>::let_go(a) }
fn f1820<'s_, E>(a: &'s_ NodeMeter, b: impl FnOnce() -> Result<u64, E>) -> Result<(), E> { <NodeMeter>::emit_finals::<E>(a, b) }
fn f1821<'s_>(a: &'s_ TopicMeter, b: u64, c: usize) { <TopicMeter>::count(a, b, c) }
fn f1822() -> [StoreOp; 7] { <StoreOp>::ALL }
fn f1823<'s_>(a: &'s_ StoreMeter, b: usize, c: usize) { <StoreMeter>::buffered(a, b, c) }
fn f1824<'s_>(a: &'s_ StoreMeter) -> StoreOp { <StoreMeter>::read_op(a) }
fn f1825<'s_>(a: &'s_ StoreMeter) -> Option<u64> { <StoreMeter>::start(a) }
fn f1826<'s_>(a: &'s_ StoreMeter, b: StoreOp, c: Option<u64>) -> Option<u64> { <StoreMeter>::done(a, b, c) }
fn f1827<'s_>(a: &'s_ StoreMeter, b: StoreOp) -> Option<&'s_ Samples> { <StoreMeter>::op_ns(a, b) }
fn f1828(a: &Rc<StoreMeter>) -> OpenIterator { <OpenIterator>::new(a) }
const fn f1829(a: &'static str, b: &'static str, c: &'static str) -> Problem { <Problem>::new(a, b, c) }
const fn f1830(a: Problem, b: &'static str, c: &'static str) -> Problem { <Problem>::runbook(a, b, c) }
fn f1831(a: &str, b: i64, c: Option<i64>, d: i64) -> ProblemCount { <ProblemCount>::new(a, b, c, d) }
fn f1832(a: impl IntoIterator<Item = ProblemCount>) -> Vec<ProblemCount> { <ProblemCount>::sum(a) }
fn f1833<'s_>(a: &'s_ ProblemCount, b: Option<&Topology>, c: i64) -> (String, Problem) { <ProblemCount>::describe(a, b, c) }
fn f1834<'s_>(a: &'s_ Samples, b: u64) { <Samples>::note(a, b) }
fn f1835<'s_>(a: &'s_ Samples) -> u64 { <Samples>::count(a) }
fn f1836<'s_>(a: &'s_ Samples, b: impl FnMut(u64)) { <Samples>::take(a, b) }
fn f1837(a: RecordingLevel) -> &'static str { <RecordingLevel>::name(a) }
fn f1838() -> [Group; 8] { <Group>::ALL }
fn f1839(a: Group) -> &'static str { <Group>::java(a) }
fn f1840(a: Group) -> &'static [&'static str] { <Group>::labels(a) }
fn f1841<'s_>(a: &'s_ Metric) -> &'static [f64] { <Metric>::buckets(a) }
fn f1842<'s_>(a: &'s_ Metric) -> String { <Metric>::published_name(a) }
const fn f1843<K, V>(a: &'static str) -> SideOutput<K, V> { <SideOutput<K, V>>::new(a) }
fn f1844<'s_, K, V>(a: &'s_ SideOutput<K, V>) -> &'static str { <SideOutput<K, V>>::name(a) }
fn f1845<'e0, 's_, KOut, VOut, K: 'static, V: 'static>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<GlobalStore<K, V>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::global_table::<K, V>(a, b) }
fn f1846<'e0, 's_, KOut, VOut, K: DefaultSerde, V: DefaultSerde>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<GlobalStore<K, V>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::global_store::<K, V>(a, b) }
fn f1847<'e0, 's_, KOut, VOut, K: 'static, V: 'static>(a: &'s_ mut ProcessorContext<'e0, KOut, VOut>, b: &SideOutput<K, V>, c: Record<'_, K, V>) -> Result<(), BoxError> { <ProcessorContext<'e0, KOut, VOut>>::forward_side::<K, V>(a, b, c) }
fn f1848<'e0, 's_, KOut, VOut, K: 'static>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<Rc<TimerStore<K>>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::timers::<K>(a, b) }
fn f1849<'e0, 's_, KOut, VOut>(a: &'s_ mut ProcessorContext<'e0, KOut, VOut>, b: Record<'_, KOut, VOut>) -> Result<(), ForwardFailed> { <ProcessorContext<'e0, KOut, VOut>>::forward(a, b) }
fn f1850<'e0, 's_, KOut, VOut>(a: &'s_ mut ProcessorContext<'e0, KOut, VOut>, b: &str, c: Record<'_, KOut, VOut>) -> Result<(), BoxError> { <ProcessorContext<'e0, KOut, VOut>>::forward_to(a, b, c) }
fn f1851<'e0, 's_, KOut, VOut, S: 'static>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<Rc<S>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::store::<S>(a, b) }
fn f1852<'e0, 's_, KOut, VOut, K: 'static, V: 'static>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<Rc<KeyValueStore<K, V>>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::key_value_store::<K, V>(a, b) }
fn f1853<'e0, 's_, KOut, VOut, K: 'static, V: 'static>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<Rc<TtlStore<K, V>>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::ttl_store::<K, V>(a, b) }
fn f1854<'e0, 's_, KOut, VOut, K: 'static, V: 'static>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<Rc<VersionedStore<K, V>>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::versioned_store::<K, V>(a, b) }
fn f1855<'e0, 's_, KOut, VOut, K: 'static, V: 'static>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<Rc<WindowStore<K, V>>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::window_store::<K, V>(a, b) }
fn f1856<'e0, 's_, KOut, VOut, K: 'static, V: 'static>(a: &'s_ ProcessorContext<'e0, KOut, VOut>, b: &str) -> Result<Rc<SessionStore<K, V>>, TopologyError_> { <ProcessorContext<'e0, KOut, VOut>>::session_store::<K, V>(a, b) }
fn f1857<'e0, 's_, KOut, VOut>(a: &'s_ mut ProcessorContext<'e0, KOut, VOut>, b: Duration, c: PunctuationType) -> PunctuatorId { <ProcessorContext<'e0, KOut, VOut>>::schedule_every(a, b, c) }
fn f1858<'e0, 's_, KOut, VOut>(a: &'s_ mut ProcessorContext<'e0, KOut, VOut>, b: i64, c: Duration, d: PunctuationType) -> PunctuatorId { <ProcessorContext<'e0, KOut, VOut>>::schedule_from(a, b, c, d) }
fn f1859<'e0, 's_, KOut, VOut>(a: &'s_ ProcessorContext<'e0, KOut, VOut>) -> TaskId { <ProcessorContext<'e0, KOut, VOut>>::task_id(a) }
fn f1860<'e0, 's_, KOut, VOut>(a: &'s_ ProcessorContext<'e0, KOut, VOut>) -> Option<i64> { <ProcessorContext<'e0, KOut, VOut>>::watermark_ms(a) }
fn f1861<P, KOut: 'static, VOut: 'static, KIn: 'static, VIn: 'static>(a: &mut NodeBuilder<'_>, b: P) -> Result<AnyNode, TopologyError_> where P: Processor<KIn, VIn, KOut, VOut> { <ProcessorNode<P, KOut, VOut>>::build::<KIn, VIn>(a, b) }
fn f1862<'s_>(a: &'s_ mut TaskContext, b: impl IntoIterator<Item = Arc<str>>, c: Children<RawBytes, RawBytes>) { <TaskContext>::take_bad_records(a, b, c) }
fn f1863<'s_>(a: &'s_ mut TaskContext) { <TaskContext>::report_own_bad_records(a) }
fn f1864<'s_>(a: &'s_ mut TaskContext, b: &str) -> OperatorTime { <TaskContext>::operator_time(a, b) }
fn f1865<'s_>(a: &'s_ mut TaskContext, b: OperatorTime, c: i64) -> i64 { <TaskContext>::observe(a, b, c) }
fn f1866<'s_>(a: &'s_ mut TaskContext, b: OperatorTime, c: i64) -> i64 { <TaskContext>::advance_clock(a, b, c) }
fn f1867<'s_>(a: &'s_ TaskContext, b: OperatorTime) -> i64 { <TaskContext>::observed(a, b) }
fn f1868<'s_>(a: &'s_ mut TaskContext, b: OperatorTime, c: impl Fn(i64) -> i64 + 'static) { <TaskContext>::add_late_cutoff(a, b, c) }
fn f1869<'h, 's_>(a: &'s_ mut TaskContext, b: &str, c: i64, d: Option<&[u8]>, e: Option<&[u8]>, f: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>) -> ProcessResult { <TaskContext>::emit(a, b, c, d, e, f) }
fn f1870<'h, 's_>(a: &'s_ mut TaskContext, b: &str, c: i32, d: i64, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>) -> ProcessResult { <TaskContext>::emit_to(a, b, c, d, e, f, g) }
fn f1871<'s_>(a: &'s_ mut TaskContext, b: &str) -> OutputTopic { <TaskContext>::output_topic(a, b) }
fn f1872<'h, 's_>(a: &'s_ mut TaskContext, b: OutputTopic, c: i32, d: i64, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>) -> ProcessResult { <TaskContext>::emit_on(a, b, c, d, e, f, g) }
fn f1873<'s_>(a: &'s_ mut TaskContext, b: &Problem, c: u64) { <TaskContext>::count_problem(a, b, c) }
fn f1874<'s_>(a: &'s_ mut TaskContext, b: &Problem, c: impl Fn(&mut TaskContext) -> Result<u64, BoxError> + 'static) { <TaskContext>::watch_problem(a, b, c) }
fn f1875<'s_>(a: &'s_ mut TaskContext, b: i64) { <TaskContext>::track_input_progress(a, b) }
fn f1876<'s_>(a: &'s_ TaskContext) -> Option<i64> { <TaskContext>::input_drained_at_ms(a) }
fn f1877<'s_>(a: &'s_ TaskContext, b: &str) -> Option<i64> { <TaskContext>::watermark_of(a, b) }
fn f1878<'s_>(a: &'s_ TaskContext) -> Option<i64> { <TaskContext>::log_time_ms(a) }
fn f1879<'s_>(a: &'s_ TaskContext) -> ProcessingOrder { <TaskContext>::processing_order(a) }
fn f1880<'s_>(a: &'s_ mut TaskContext, b: &str, c: OperatorTime, d: Option<Rc<dyn EventTimer>>) { <TaskContext>::follow_watermark(a, b, c, d) }
fn f1881<'s_>(a: &'s_ mut TaskContext, b: i64) { <TaskContext>::limit_stream_time(a, b) }
fn f1882<'s_>(a: &'s_ mut TaskContext) { <TaskContext>::restamp_rejected_outputs(a) }
fn f1883<'s_>(a: &'s_ TaskContext) -> TaskId { <TaskContext>::task(a) }
fn f1884<'s_>(a: &'s_ TaskContext) -> &'s_ Arc<ErrorHandlers> { <TaskContext>::handlers(a) }
fn f1885<'s_>(a: &'s_ TaskContext) -> &'s_ RecordContext_ { <TaskContext>::record_context(a) }
fn f1886<'s_>(a: &'s_ mut TaskContext, b: RecordContext_) -> RecordContext_ { <TaskContext>::exchange_record_context(a, b) }
fn f1887<'s_, R>(a: &'s_ mut TaskContext, b: RecordContext_, c: impl FnOnce(&mut TaskContext) -> R) -> R { <TaskContext>::at_place::<R>(a, b, c) }
fn f1888<'s_, R>(a: &'s_ mut TaskContext, b: impl FnOnce(&mut TaskContext) -> R) -> R { <TaskContext>::for_released::<R>(a, b) }
fn f1889<'s_>(a: &'s_ TaskContext) -> i64 { <TaskContext>::stream_time_ms(a) }
fn f1890<'s_>(a: &'s_ TaskContext) -> i64 { <TaskContext>::now_ms(a) }
fn f1891<'s_>(a: &'s_ TaskContext) -> bool { <TaskContext>::has_waiting_input(a) }
fn f1892<'s_>(a: &'s_ mut TaskContext) { <TaskContext>::request_commit(a) }
fn f1893<'s_>(a: &'s_ mut TaskContext) -> &'s_ mut TaskState { <TaskContext>::state(a) }
fn f1894<'s_>(a: &'s_ TaskContext) -> &'s_ TaskState { <TaskContext>::state_ref(a) }
fn f1895<'s_>(a: &'s_ mut TaskContext, b: PunctuationType, c: i64, d: impl Fn(&mut TaskContext, PunctuatorId, i64) -> ProcessResult + 'static) -> PunctuatorId { <TaskContext>::schedule(a, b, c, d) }
fn f1896<'s_>(a: &'s_ mut TaskContext, b: PunctuationType, c: i64, d: i64, e: impl Fn(&mut TaskContext, PunctuatorId, i64) -> ProcessResult + 'static) -> PunctuatorId { <TaskContext>::schedule_from(a, b, c, d, e) }
fn f1897<'s_>(a: &'s_ mut TaskContext, b: PunctuatorId) { <TaskContext>::cancel(a, b) }
fn f1898<'s_>(a: &'s_ TaskContext, b: &str) -> Option<i32> { <TaskContext>::partitions(a, b) }
fn f1899<'s_>(a: &'s_ TaskContext) -> &'s_ Arc<Topics> { <TaskContext>::topics(a) }
fn f1900<'s_>(a: &'s_ TaskContext) -> &'s_ GlobalStores { <TaskContext>::globals(a) }
fn f1901<'s_>(a: &'s_ TaskContext) -> OutboxMark { <TaskContext>::outbox_mark(a) }
fn f1902<'s_>(a: &'s_ TaskContext, b: Option<&str>) -> ErrorContext { <TaskContext>::error_context(a, b) }
fn f1903<'s_>(a: &'s_ TaskContext) -> FailurePlace { <TaskContext>::place(a) }
fn f1904<'s_>(a: &'s_ mut TaskContext, b: OperatorTime, c: i64) { <TaskContext>::add_deduplication(a, b, c) }
fn f1905<'s_>(a: &'s_ mut TaskContext, b: &str, c: &[u8]) -> bool { <TaskContext>::bypasses_deduplication(a, b, c) }
fn f1906<'s_, K, V>(a: &'s_ mut TaskContext, b: (&Arc<str>, &[u8]), c: Record<'_, K, V>, d: impl FnOnce(&mut TaskContext, Record<'_, K, V>) -> ProcessResult) -> ProcessResult { <TaskContext>::forward_deduplicated::<K, V>(a, b, c, d) }
fn f1907<'s_>(a: &'s_ TaskContext) -> Headers { <TaskContext>::headers_of_failed_record(a) }
fn f1908<'s_>(a: &'s_ mut TaskContext, b: &str, c: i64) -> ProcessResult<bool> { <TaskContext>::is_before_history(a, b, c) }
fn f1909<'s_>(a: &'s_ mut TaskContext, b: &str, c: i64) { <TaskContext>::note_version(a, b, c) }
fn f1910<'s_>(a: &'s_ mut TaskContext, b: DropReason) { <TaskContext>::drop_record(a, b) }
fn f1911<'s_>(a: &'s_ mut TaskContext, b: DropReason) { <TaskContext>::count_loss(a, b) }
fn f1912<'s_>(a: &'s_ mut TaskContext) { <TaskContext>::leave_unpartitioned(a) }
fn f1913<'s_, R>(a: &'s_ mut TaskContext, b: &str, c: impl FnOnce() -> R) -> ProcessResult<Option<R>> { <TaskContext>::call_user::<R>(a, b, c) }
fn f1914<'s_, R>(a: &'s_ mut TaskContext, b: &str, c: impl FnOnce() -> Result<R, BoxError>) -> ProcessResult<Option<R>> { <TaskContext>::try_user::<R>(a, b, c) }
fn f1915<'s_>(a: &'s_ mut TaskContext) { <TaskContext>::count_retried(a) }
fn f1916<'s_>(a: &'s_ mut TaskContext, b: &str, c: BoxError) -> ProcessResult { <TaskContext>::user_code_failed(a, b, c) }
fn f1917<'s_>(a: &'s_ mut TaskContext, b: &str, c: &dyn Display) -> Box<Error____> { <TaskContext>::failed_for_good(a, b, c) }
fn f1918<'s_>(a: &'s_ mut TaskContext, b: &str, c: impl FnOnce(&mut TaskContext) -> Result<(), BoxError>) -> ProcessResult { <TaskContext>::init_user(a, b, c) }
fn f1919() -> [ErrorStage; 3] { <ErrorStage>::ALL }
fn f1920(a: ErrorStage) -> &'static str { <ErrorStage>::name(a) }
fn f1921<'s_>(a: &'s_ TaskCounters, b: DropReason) -> u64 { <TaskCounters>::dropped_for(a, b) }
fn f1922<'s_>(a: &'s_ mut TaskCounters, b: TaskCounters) { <TaskCounters>::add(a, b) }
fn f1923() -> [DropReason; 11] { <DropReason>::ALL }
fn f1924(a: bool) -> DropReason { <DropReason>::null(a) }
fn f1925(a: bool) -> DropReason { <DropReason>::null_or_outdated(a) }
fn f1926(a: DropReason) -> &'static str { <DropReason>::name(a) }
fn f1927<'a, 's_, K: ?Sized, V: ?Sized>(a: &'s_ FixedKeyRecord<'a, K, V>) -> &'a K { <FixedKeyRecord<'a, K, V>>::key(a) }
fn f1928<'a, 's_, K: ?Sized, V: ?Sized>(a: &'s_ FixedKeyRecord<'a, K, V>) -> &'a V { <FixedKeyRecord<'a, K, V>>::value(a) }
fn f1929<'a, 's_, K: ?Sized, V: ?Sized>(a: &'s_ FixedKeyRecord<'a, K, V>) -> i64 { <FixedKeyRecord<'a, K, V>>::timestamp_ms(a) }
fn f1930<'a, 's_, K: ?Sized, V: ?Sized>(a: &'s_ FixedKeyRecord<'a, K, V>) -> &'a Headers { <FixedKeyRecord<'a, K, V>>::headers(a) }
fn f1931<'a, 's_, K: ?Sized, V: ?Sized>(a: &'s_ FixedKeyRecord<'a, K, V>) -> Record<'a, K, V> { <FixedKeyRecord<'a, K, V>>::as_record(a) }
fn f1932<'a, 'b, K: ?Sized, V: ?Sized, V2: ?Sized>(a: FixedKeyRecord<'a, K, V>, b: &'b V2) -> FixedKeyRecord<'b, K, V2> where 'a: 'b { <FixedKeyRecord<'a, K, V>>::with_value::<V2>(a, b) }
fn f1933<'a, K: ?Sized, V: ?Sized>(a: FixedKeyRecord<'a, K, V>, b: i64) -> FixedKeyRecord<'a, K, V> { <FixedKeyRecord<'a, K, V>>::with_timestamp(a, b) }
fn f1934<'a, 'b, K: ?Sized, V: ?Sized>(a: FixedKeyRecord<'a, K, V>, b: &'b Headers) -> FixedKeyRecord<'b, K, V> where 'a: 'b { <FixedKeyRecord<'a, K, V>>::with_headers(a, b) }
fn f1935<'e0, 's_, K, VOut>(a: &'s_ mut FixedKeyContext<'e0, K, VOut>, b: FixedKeyRecord<'_, K, VOut>) -> Result<(), ForwardFailed> { <FixedKeyContext<'e0, K, VOut>>::forward(a, b) }
fn f1936<'e0, 's_, K, VOut>(a: &'s_ mut FixedKeyContext<'e0, K, VOut>, b: &str, c: FixedKeyRecord<'_, K, VOut>) -> Result<(), BoxError> { <FixedKeyContext<'e0, K, VOut>>::forward_to(a, b, c) }
fn f1937<'e0, 's_, K, VOut, S: 'static>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<Rc<S>, TopologyError_> { <FixedKeyContext<'e0, K, VOut>>::store::<S>(a, b) }
fn f1938<'e0, 's_, K, VOut, KS: 'static, VS: 'static>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<Rc<KeyValueStore<KS, VS>>, TopologyError_> { <FixedKeyContext<'e0, K, VOut>>::key_value_store::<KS, VS>(a, b) }
fn f1939<'e0, 's_, K, VOut, KS: 'static, VS: 'static>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<Rc<TtlStore<KS, VS>>, TopologyError_> { <FixedKeyContext<'e0, K, VOut>>::ttl_store::<KS, VS>(a, b) }
fn f1940<'e0, 's_, K, VOut, KS: 'static, VS: 'static>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<Rc<VersionedStore<KS, VS>>, TopologyError_> { <FixedKeyContext<'e0, K, VOut>>::versioned_store::<KS, VS>(a, b) }
fn f1941<'e0, 's_, K, VOut, KS: 'static, VS: 'static>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<Rc<WindowStore<KS, VS>>, TopologyError_> { <FixedKeyContext<'e0, K, VOut>>::window_store::<KS, VS>(a, b) }
fn f1942<'e0, 's_, K, VOut, KS: 'static, VS: 'static>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<Rc<SessionStore<KS, VS>>, TopologyError_> { <FixedKeyContext<'e0, K, VOut>>::session_store::<KS, VS>(a, b) }
fn f1943<'e0, 's_, K, VOut, KS: 'static, VS: 'static>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<GlobalStore<KS, VS>, TopologyError_> { <FixedKeyContext<'e0, K, VOut>>::global_table::<KS, VS>(a, b) }
fn f1944<'e0, 's_, K, VOut, KS: DefaultSerde, VS: DefaultSerde>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<GlobalStore<KS, VS>, TopologyError_> { <FixedKeyContext<'e0, K, VOut>>::global_store::<KS, VS>(a, b) }
fn f1945<'e0, 's_, K, VOut>(a: &'s_ mut FixedKeyContext<'e0, K, VOut>, b: i64, c: Duration, d: PunctuationType) -> PunctuatorId { <FixedKeyContext<'e0, K, VOut>>::schedule_from(a, b, c, d) }
fn f1946<'e0, 's_, K, VOut>(a: &'s_ mut FixedKeyContext<'e0, K, VOut>, b: Duration, c: PunctuationType) -> PunctuatorId { <FixedKeyContext<'e0, K, VOut>>::schedule_every(a, b, c) }
fn f1947<'e0, 's_, K, VOut>(a: &'s_ FixedKeyContext<'e0, K, VOut>, b: &str) -> Result<Rc<TimerStore<K>>, TopologyError_> where K: 'static { <FixedKeyContext<'e0, K, VOut>>::timers(a, b) }
fn f1948<'e0, 's_, K, VOut, KS: 'static, VS: 'static>(a: &'s_ mut FixedKeyContext<'e0, K, VOut>, b: &SideOutput<KS, VS>, c: Record<'_, KS, VS>) -> Result<(), BoxError> { <FixedKeyContext<'e0, K, VOut>>::forward_side::<KS, VS>(a, b, c) }
fn f1949<'e0, 's_, K, VOut>(a: &'s_ FixedKeyContext<'e0, K, VOut>) -> Option<i64> { <FixedKeyContext<'e0, K, VOut>>::watermark_ms(a) }
fn f1950<'e0, 's_, K, VOut>(a: &'s_ FixedKeyContext<'e0, K, VOut>) -> TaskId { <FixedKeyContext<'e0, K, VOut>>::task_id(a) }
fn f1951(a: &StreamsConfig) -> ErrorHandlers { <ErrorHandlers>::of(a) }
fn f1952<'s_, K, V>(a: &'s_ Children<K, V>, b: &mut TaskContext, c: Record<'_, K, V>) -> ProcessResult { <Children<K, V>>::forward(a, b, c) }
fn f1953<'s_, K, V>(a: &'s_ Children<K, V>, b: usize, c: &mut TaskContext, d: Record<'_, K, V>) -> ProcessResult { <Children<K, V>>::forward_to(a, b, c, d) }
fn f1954<'s_, K, V>(a: &'s_ Children<K, V>) -> usize { <Children<K, V>>::len(a) }
fn f1955<'s_, K, V>(a: &'s_ Children<K, V>) -> bool { <Children<K, V>>::is_empty(a) }
fn f1956<K: 'static, V: 'static>(a: Rc<dyn Downstream<K, V>>) -> AnyNode { <AnyNode>::new::<K, V>(a) }
fn f1957(a: AnyNode) -> AnyNode { <AnyNode>::taking_late_records(a) }
fn f1958(a: AnyNode, b: &'static str) -> AnyNode { <AnyNode>::taking_side_output(a, b) }
fn f1959<'a, 's_>(a: &'s_ NodeBuilder<'a>) -> Arc<str> { <NodeBuilder<'a>>::name(a) }
fn f1960<'a, 's_, K: 'static, V: 'static>(a: &'s_ NodeBuilder<'a>) -> Result<Children<K, V>, TopologyError_> { <NodeBuilder<'a>>::children::<K, V>(a) }
fn f1961<'a, 's_, K: 'static, V: 'static>(a: &'s_ NodeBuilder<'a>) -> Result<Children<K, V>, TopologyError_> { <NodeBuilder<'a>>::late_children::<K, V>(a) }
fn f1962<'a, 's_, K: 'static, V: 'static>(a: &'s_ NodeBuilder<'a>, b: &str) -> Result<Children<K, V>, TopologyError_> { <NodeBuilder<'a>>::child::<K, V>(a, b) }
fn f1963<'a, 's_>(a: &'s_ NodeBuilder<'a>) -> Vec<Arc<str>> { <NodeBuilder<'a>>::child_names(a) }
fn f1964<'a, 's_, K1: 'static, V1: 'static, K2: 'static, V2: 'static>(a: &'s_ NodeBuilder<'a>) -> Result<(Children<K1, V1>, Children<K2, V2>), TopologyError_> { <NodeBuilder<'a>>::children_of_two::<K1, V1, K2, V2>(a) }
fn f1965<'a, 's_>(a: &'s_ NodeBuilder<'a>, b: &str) -> Option<usize> { <NodeBuilder<'a>>::child_index(a, b) }
fn f1966<'a, 's_, S: 'static>(a: &'s_ NodeBuilder<'a>, b: &str) -> Result<Rc<S>, TopologyError_> { <NodeBuilder<'a>>::store::<S>(a, b) }
fn f1967<'a, 's_, K: 'static, V: 'static>(a: &'s_ NodeBuilder<'a>, b: &str) -> Result<TableStore<K, V>, TopologyError_> { <NodeBuilder<'a>>::table_store::<K, V>(a, b) }
fn f1968<'a, 's_, S: Default + 'static>(a: &'s_ mut NodeBuilder<'a>, b: &str) -> Rc<S> { <NodeBuilder<'a>>::shared::<S>(a, b) }
fn f1969<'a, 's_, K: 'static, V: 'static>(a: &'s_ NodeBuilder<'a>, b: &str, c: SharedSerde<K>, d: SharedSerde<V>) -> Result<GlobalStore<K, V>, TopologyError_> { <NodeBuilder<'a>>::global_store::<K, V>(a, b, c, d) }
fn f1970<'a, 's_>(a: &'s_ NodeBuilder<'a>) -> &'s_ [Arc<str>] { <NodeBuilder<'a>>::store_names(a) }
fn f1971<'a, 's_>(a: &'s_ NodeBuilder<'a>) -> TaskStores { <NodeBuilder<'a>>::stores(a) }
fn f1972<'a, 's_>(a: &'s_ mut NodeBuilder<'a>) -> Rc<NodeMeter> { <NodeBuilder<'a>>::meter(a) }
fn f1973<'a, 's_>(a: &'s_ mut NodeBuilder<'a>) -> &'s_ mut TaskContext { <NodeBuilder<'a>>::context(a) }
fn f1974<'a, 's_>(a: &'s_ mut NodeBuilder<'a>, b: impl FnOnce(&mut TaskContext) -> ProcessResult + 'static) { <NodeBuilder<'a>>::on_init(a, b) }
fn f1975<'a, 's_>(a: &'s_ mut NodeBuilder<'a>, b: impl FnOnce(&mut TaskContext) + 'static) { <NodeBuilder<'a>>::on_close(a, b) }
fn f1976<'s_>(a: &'s_ RecordContext_) -> i64 { <RecordContext_>::generation(a) }
fn f1977(a: Arc<str>, b: i32, c: i64, d: i64, e: Headers) -> RecordContext_ { <RecordContext_>::of_kept(a, b, c, d, e) }
fn f1978(a: Option<&[u8]>) -> Option<(usize, i32)> { <TooLarge>::digest(a) }
fn f1979(a: i64, b: i64) -> StandbyFreshness { <StandbyFreshness>::new(a, b) }
fn f1980<'s_>(a: &'s_ StandbyFreshness, b: i64, c: i64) { <StandbyFreshness>::set(a, b, c) }
fn f1981<'s_>(a: &'s_ StandbyFreshness) -> (i64, i64) { <StandbyFreshness>::get(a) }
fn f1982<'e0, 's_>(a: &'s_ mut TaskRows<'e0>, b: &str, c: (RangeInclusive<Vec<u8>>, Direction_), d: &mut dyn FnMut(&[u8], &[u8]) -> Result<bool, BoxError>) -> Result<(), BoxError> { <TaskRows<'e0>>::scan(a, b, c, d) }
fn f1983<K: 'static, V: 'static>(a: (SharedSerde<K>, SharedSerde<V>), b: impl Fn(&[u8], &[u8], &mut TaskRows<'_>) -> Result<Vec<u8>, BoxError> + Send + Sync + 'static) -> ComputedValues { <ComputedValues>::new::<K, V>(a, b) }
fn f1984<'s_>(a: &'s_ QueryError) -> QueryDecision { <QueryError>::decision(a) }
fn f1985(a: impl Into<String>, b: u16) -> HostInfo { <HostInfo>::new(a, b) }
fn f1986<'s_>(a: &'s_ StreamsMetadata, b: &TopologyPlan, c: bool) -> BTreeSet<Arc<str>> { <StreamsMetadata>::state_store_names(a, b, c) }
fn f1987<'s_>(a: &'s_ StreamsMetadata, b: &TopologyPlan, c: bool) -> BTreeSet<TopicPartition> { <StreamsMetadata>::topic_partitions(a, b, c) }
fn f1988(a: &TopologyPlan, b: &[EndpointPartitions]) -> HostMap { <HostMap>::of(a, b) }
fn f1989<'s_>(a: &'s_ HostMap) -> bool { <HostMap>::is_empty(a) }
fn f1990<'s_>(a: &'s_ HostMap) -> impl Iterator<Item = StreamsMetadata> { <HostMap>::all(a) }
fn f1991<'s_>(a: &'s_ HostMap, b: TaskId) -> Option<&'s_ HostInfo> { <HostMap>::active(a, b) }
fn f1992<'s_>(a: &'s_ HostMap, b: TaskId) -> impl Iterator<Item = &'s_ HostInfo> { <HostMap>::standbys(a, b) }
fn f1993<'s_>(a: &'s_ LocalStores) -> &'s_ Topology { <LocalStores>::topology(a) }
fn f1994<'s_>(a: &'s_ LocalStores) -> Vec<StoreInfo> { <LocalStores>::infos(a) }
fn f1995<'s_>(a: &'s_ LocalStores, b: &str) -> Result<StoreInfo, QueryError> { <LocalStores>::info(a, b) }
fn f1996<'s_>(a: &'s_ LocalStores) -> Option<HostInfo> { <LocalStores>::own_host(a) }
fn f1997<'s_>(a: &'s_ LocalStores, b: &str, c: &[u8]) -> Result<KeyQueryMetadata, QueryError> { <LocalStores>::metadata_of_key(a, b, c) }
fn f1998<'s_>(a: &'s_ LocalStores, b: &str, c: i32) -> Result<KeyQueryMetadata, QueryError> { <LocalStores>::metadata_of_partition(a, b, c) }
fn f1999<'s_>(a: &'s_ LocalStores, b: &str, c: bool) -> Result<Option<Vec<i32>>, QueryError> { <LocalStores>::local_partitions(a, b, c) }
fn f2000(a: Arc<Topology>, b: Arc<TopologyPlan>, c: Arc<QueryRegistry>, d: Box<dyn QueryEnvironment>) -> LocalStores { <LocalStores>::new(a, b, c, d) }
fn f2001<'s_, T: StoreView, K: 'static, V: 'static>(a: &'s_ Arc<LocalStores>, b: &str) -> Result<ReadOnlyStore<T, K, V>, QueryError> { <LocalStores>::store::<T, K, V>(a, b) }
fn f2002<'s_>(a: &'s_ LocalStores, b: &StoreRequest) -> Result<StoreAnswer, QueryError> { <LocalStores>::ask(a, b) }
fn f2003<'s_, R>(a: &'s_ LocalStores, b: &str, c: &[u8], d: impl FnOnce(&mut TaskRows<'_>) -> R) -> Result<R, QueryError> { <LocalStores>::read_task::<R>(a, b, c, d) }
fn f2004<'s_>(a: &'s_ LocalStores, b: &str, c: &[u8]) -> Result<i32, QueryError> { <LocalStores>::partition_of(a, b, c) }
fn f2005<'s_>(a: &'s_ LocalStores, b: &str, c: &[u8]) -> Result<KeyRoute, QueryError> { <LocalStores>::route(a, b, c) }
fn f2006(a: KeyRoute) -> impl Iterator<Item = i32> { <KeyRoute>::others(a) }
fn f2007<'s_>(a: &'s_ Arc<QueryRegistry>, b: TaskId, c: StateReader, d: Position) -> ServedTask { <QueryRegistry>::serve(a, b, c, d) }
fn f2008<'s_>(a: &'s_ Arc<QueryRegistry>, b: TaskId, c: StateReader, d: StandbyFreshness) -> ServedTask { <QueryRegistry>::serve_copy(a, b, c, d) }
fn f2009<'s_>(a: &'s_ Arc<QueryRegistry>) -> AssignedTasks { <QueryRegistry>::join(a) }
fn f2010<'s_>(a: &'s_ QueryRegistry, b: &TopologyPlan, c: &Topics) { <QueryRegistry>::know_topics(a, b, c) }
fn f2011<'s_>(a: &'s_ QueryRegistry, b: &TopicPartition) -> bool { <QueryRegistry>::has_changelog(a, b) }
fn f2012<'s_>(a: &'s_ QueryRegistry, b: HostMap) { <QueryRegistry>::know_hosts(a, b) }
fn f2013<'s_>(a: &'s_ QueryRegistry) -> Vec<(TaskId, StateReader)> { <QueryRegistry>::running(a) }
fn f2014<'s_>(a: &'s_ QueryRegistry, b: Option<HostInfo>) { <QueryRegistry>::set_own_host(a, b) }
fn f2015<'s_>(a: &'s_ QueryRegistry) -> Option<HostInfo> { <QueryRegistry>::own_host(a) }
fn f2016<'s_>(a: &'s_ QueryRegistry) -> Arc<HostMap> { <QueryRegistry>::hosts(a) }
fn f2017<'s_>(a: &'s_ QueryRegistry, b: u32) -> Option<i32> { <QueryRegistry>::tasks_of(a, b) }
fn f2018<'s_>(a: &'s_ AssignedTasks, b: BTreeSet<TaskId>) { <AssignedTasks>::set(a, b) }
fn f2019<'s_>(a: &'s_ AssignedTasks, b: Box<dyn GroupContact>) { <AssignedTasks>::confirm_by(a, b) }
fn f2020<'s_, T>(a: &'s_ QueryRows<T>) -> &'s_ [AnswerSource] { <QueryRows<T>>::sources(a) }
fn f2021<'s_, T>(a: &'s_ QueryRows<T>) -> bool { <QueryRows<T>>::is_whole(a) }
fn f2022<K: 'static, V: 'static>(a: &SharedSerde<K>, b: &SharedSerde<V>) -> StoreSerdes { <StoreSerdes>::of::<K, V>(a, b) }
fn f2023(a: StoreSerdes, b: WindowEnds) -> StoreSerdes { <StoreSerdes>::in_windows(a, b) }
fn f2024<'s_>(a: &'s_ StoreSerdes, b: &[u8]) -> bool { <StoreSerdes>::is_current(a, b) }
fn f2025<'s_>(a: &'s_ StoreSerdes, b: &str, c: &[u8]) -> Result<Option<Vec<u8>>, SerdeError> { <StoreSerdes>::rewritten(a, b, c) }
fn f2026<K: 'static, V: 'static>(a: &str, b: &str, c: SharedSerde<K>, d: SharedSerde<V>) -> RowSerdes<K, V> { <RowSerdes<K, V>>::new(a, b, c, d) }
fn f2027<K: 'static, V: 'static>(a: &str) -> RowSerdes<K, V> where K: DefaultSerde, V: DefaultSerde { <RowSerdes<K, V>>::of(a) }
fn f2028<'s_, K: 'static, V: 'static>(a: &'s_ RowSerdes<K, V>) -> &'s_ str { <RowSerdes<K, V>>::store(a) }
fn f2029<'s_, K: 'static, V: 'static>(a: &'s_ RowSerdes<K, V>) -> (String, String) { <RowSerdes<K, V>>::formats(a) }
fn f2030<'s_, K: 'static, V: 'static>(a: &'s_ RowSerdes<K, V>, b: &K) -> Result<Vec<u8>, QueryError> { <RowSerdes<K, V>>::key_bytes(a, b) }
fn f2031<'s_, K: 'static, V: 'static>(a: &'s_ RowSerdes<K, V>, b: &QueryRow) -> Result<ValueAndTimestamp<V>, QueryError> { <RowSerdes<K, V>>::value_and_timestamp(a, b) }
fn f2032<'s_, K: 'static, V: 'static>(a: &'s_ RowSerdes<K, V>, b: &QueryRow) -> Result<(K, ValueAndTimestamp<V>), QueryError> { <RowSerdes<K, V>>::key_value(a, b) }
fn f2033<'s_, K: 'static, V: 'static>(a: &'s_ RowSerdes<K, V>, b: &QueryRow) -> Result<(Windowed_<K>, ValueAndTimestamp<V>), QueryError> { <RowSerdes<K, V>>::windowed(a, b) }
fn f2034<'s_, K: 'static, V: 'static>(a: &'s_ RowSerdes<K, V>, b: &QueryRow) -> Result<(Windowed_<K>, V), QueryError> { <RowSerdes<K, V>>::session(a, b) }
fn f2035<'s_, K: 'static, V: 'static>(a: &'s_ RowSerdes<K, V>, b: &QueryRow) -> Result<VersionedValue<V>, QueryError> { <RowSerdes<K, V>>::version(a, b) }
fn f2036<T: StoreView, K: 'static, V: 'static>(a: ReadOnlyStore<T, K, V>, b: Duration) -> ReadOnlyStore<T, K, V> { <ReadOnlyStore<T, K, V>>::stale_by(a, b) }
fn f2037<T: StoreView, K: 'static, V: 'static>(a: ReadOnlyStore<T, K, V>, b: Position) -> ReadOnlyStore<T, K, V> { <ReadOnlyStore<T, K, V>>::at_least(a, b) }
fn f2038<T: StoreView, K: 'static, V: 'static>(a: ReadOnlyStore<T, K, V>) -> ReadOnlyStore<T, K, V> { <ReadOnlyStore<T, K, V>>::uncommitted(a) }
fn f2039<T: StoreView, K: 'static, V: 'static>(a: ReadOnlyStore<T, K, V>, b: i32) -> ReadOnlyStore<T, K, V> { <ReadOnlyStore<T, K, V>>::in_partition(a, b) }
fn f2040<'s_, T: StoreView, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<T, K, V>) -> Result<ReadOnlyStore<T, K, V>, QueryError> { <ReadOnlyStore<T, K, V>>::snapshot(a) }
fn f2041<'s_, T: StoreView, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<T, K, V>) -> impl Iterator<Item = &'s_ AnswerSource> { <ReadOnlyStore<T, K, V>>::sources(a) }
fn f2042<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<KeyValueKind, K, V>, b: &K) -> Result<Answer___<Option<ValueAndTimestamp<V>>>, QueryError> { <ReadOnlyStore<KeyValueKind, K, V>>::get(a, b) }
fn f2043<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<KeyValueKind, K, V>, b: Option<&K>, c: Option<&K>, d: Direction_) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> { <ReadOnlyStore<KeyValueKind, K, V>>::range(a, b, c, d) }
fn f2044<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<KeyValueKind, K, V>, b: &[u8]) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> { <ReadOnlyStore<KeyValueKind, K, V>>::prefix_scan(a, b) }
fn f2045<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<KeyValueKind, K, V>) -> Result<QueryRows<(K, ValueAndTimestamp<V>)>, QueryError> { <ReadOnlyStore<KeyValueKind, K, V>>::all(a) }
fn f2046<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<WindowKind, K, V>, b: &K, c: i64) -> Result<Answer___<Option<ValueAndTimestamp<V>>>, QueryError> { <ReadOnlyStore<WindowKind, K, V>>::fetch(a, b, c) }
fn f2047<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<WindowKind, K, V>, b: &K, c: impl RangeBounds<i64>, d: Direction_) -> Result<QueryRows<(Windowed_<K>, ValueAndTimestamp<V>)>, QueryError> { <ReadOnlyStore<WindowKind, K, V>>::fetch_key(a, b, c, d) }
fn f2048<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<WindowKind, K, V>, b: impl RangeBounds<i64>) -> Result<QueryRows<(Windowed_<K>, ValueAndTimestamp<V>)>, QueryError> { <ReadOnlyStore<WindowKind, K, V>>::fetch_all(a, b) }
fn f2049<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<SessionKind, K, V>, b: &K, c: impl RangeBounds<i64>) -> Result<QueryRows<(Windowed_<K>, V)>, QueryError> { <ReadOnlyStore<SessionKind, K, V>>::find_sessions(a, b, c) }
fn f2050<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<SessionKind, K, V>, b: impl RangeBounds<i64>) -> Result<QueryRows<(Windowed_<K>, V)>, QueryError> { <ReadOnlyStore<SessionKind, K, V>>::find_all(a, b) }
fn f2051<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<VersionedKind, K, V>, b: &K) -> Result<Answer___<Option<VersionedValue<V>>>, QueryError> { <ReadOnlyStore<VersionedKind, K, V>>::get(a, b) }
fn f2052<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<VersionedKind, K, V>, b: &K, c: i64) -> Result<Answer___<Option<VersionedValue<V>>>, QueryError> { <ReadOnlyStore<VersionedKind, K, V>>::get_as_of(a, b, c) }
fn f2053<'s_, K: 'static, V: 'static>(a: &'s_ ReadOnlyStore<VersionedKind, K, V>, b: &K, c: impl RangeBounds<i64>, d: Direction_) -> Result<QueryRows<VersionedValue<V>>, QueryError> { <ReadOnlyStore<VersionedKind, K, V>>::versions(a, b, c, d) }
fn f2054<'s_>(a: &'s_ Freshness) -> bool { <Freshness>::allows_copies(a) }
fn f2055(a: impl Into<String>, b: StoreQuery) -> StoreRequest { <StoreRequest>::new(a, b) }
fn f2056<'s_>(a: &'s_ QueryRow, b: &StoreQuery) -> i64 { <QueryRow>::rank(a, b) }
fn f2057(a: TaskId) -> BufferedRows { <BufferedRows>::new(a) }
fn f2058<'s_>(a: &'s_ StorePosition) -> i64 { <StorePosition>::lag(a) }
fn f2059<'s_>(a: &'s_ mut ChangelogReader, b: i64) -> Vec<LogCheck> { <ChangelogReader>::logs_wanted(a, b) }
fn f2060<'s_>(a: &'s_ mut ChangelogReader, b: &LogsNow, c: i64) -> bool { <ChangelogReader>::logs_known(a, b, c) }
fn f2061<'s_>(a: &'s_ mut ChangelogReader) { <ChangelogReader>::tell_restores(a) }
fn f2062<'s_>(a: &'s_ mut ChangelogReader) -> Vec<(TaskId, RestoreEvent)> { <ChangelogReader>::take_restore_events(a) }
fn f2063<'s_>(a: &'s_ mut ChangelogReader, b: Arc<QueryRegistry>) { <ChangelogReader>::show_standbys(a, b) }
fn f2064<'s_>(a: &'s_ mut ChangelogReader, b: u64) { <ChangelogReader>::set_standby_rate(a, b) }
fn f2065<'s_>(a: &'s_ mut ChangelogReader, b: i64) -> (Vec<PartitionId>, Vec<PartitionId>) { <ChangelogReader>::pauses(a, b) }
fn f2066<'s_>(a: &'s_ ChangelogReader) -> impl Iterator<Item = PartitionId> { <ChangelogReader>::paused(a) }
fn f2067<'s_>(a: &'s_ mut ChangelogReader, b: i64) -> Vec<TopicPartition> { <ChangelogReader>::limits_wanted(a, b) }
fn f2068<'s_>(a: &'s_ mut ChangelogReader, b: &[(TopicPartition, i64)]) { <ChangelogReader>::limits_known(a, b) }
fn f2069<'s_>(a: &'s_ ChangelogReader) -> impl Iterator<Item = (TaskId, Vec<StorePosition>)> { <ChangelogReader>::standbys(a) }
fn f2070<'s_>(a: &'s_ ChangelogReader) -> impl Iterator<Item = (TaskId, Vec<StorePosition>)> { <ChangelogReader>::stores(a) }
fn f2071<'s_>(a: &'s_ mut ChangelogReader) -> impl Iterator<Item = (TaskId, &'s_ mut TaskState, Vec<StorePosition>)> { <ChangelogReader>::standby_states(a) }
fn f2072<'s_>(a: &'s_ ChangelogReader) -> bool { <ChangelogReader>::only_follows(a) }
fn f2073<'s_>(a: &'s_ mut ChangelogReader) -> Vec<StandbyEvent> { <ChangelogReader>::take_events(a) }
fn f2074<'s_>(a: &'s_ ChangelogReader) -> bool { <ChangelogReader>::is_empty(a) }
fn f2075<'s_>(a: &'s_ ChangelogReader) -> impl Iterator<Item = PartitionId> { <ChangelogReader>::partitions(a) }
fn f2076<'s_>(a: &'s_ mut ChangelogReader, b: RestoreJob, c: i64) -> Result<Vec<Assignment_>, Box<EndedRestore>> { <ChangelogReader>::start(a, b, c) }
fn f2077<'s_>(a: &'s_ mut ChangelogReader, b: Fetched) { <ChangelogReader>::take(a, b) }
fn f2078<'s_>(a: &'s_ mut ChangelogReader, b: i64, c: impl Fn(TaskId, u64) -> bool, d: impl FnMut()) -> Vec<EndedRestore> { <ChangelogReader>::round(a, b, c, d) }
fn f2079<'s_>(a: &'s_ mut ChangelogReader, b: TaskId, c: u64, d: &CallFailure) -> Option<EndedRestore> { <ChangelogReader>::fail(a, b, c, d) }
fn f2080<'s_>(a: &'s_ mut ChangelogReader, b: &CallFailure) -> Vec<EndedRestore> { <ChangelogReader>::fail_all(a, b) }
fn f2081<'s_>(a: &'s_ ChangelogReader) -> impl Iterator<Item = (TaskId, RestoreProgress)> { <ChangelogReader>::progress(a) }
fn f2082(a: TaskId, b: Arc<dyn RowReader>, c: Arc<ErrorHandlers>, d: bool) -> SourceRows { <SourceRows>::new(a, b, c, d) }
fn f2083(a: i64) -> StallDetector { <StallDetector>::since(a) }
fn f2084<'s_>(a: &'s_ mut StallDetector, b: i64) { <StallDetector>::moved(a, b) }
fn f2085<'s_>(a: &'s_ StallDetector, b: i64) -> i64 { <StallDetector>::waited_ms(a, b) }
fn f2086<'s_>(a: &'s_ StallDetector) -> bool { <StallDetector>::is_waiting(a) }
fn f2087<'s_>(a: &'s_ StallDetector) -> bool { <StallDetector>::is_hanging(a) }
fn f2088<'s_>(a: &'s_ mut StallDetector, b: i64) -> Option<StallEvent> { <StallDetector>::look(a, b) }
fn f2089<'s_>(a: &'s_ GroupOffsets) -> Option<i64> { <GroupOffsets>::cutover_ms(a) }
fn f2090<'s_>(a: &'s_ GroupOffsets, b: &StreamsConfig) -> Result<(), String> { <GroupOffsets>::check_cutover(a, b) }
fn f2091(a: &[GroupOffset]) -> GroupOffsets { <GroupOffsets>::new(a) }
fn f2092<'s_>(a: &'s_ GroupOffsets, b: &TopologyPlan) -> Vec<String> { <GroupOffsets>::topics(a, b) }
fn f2093<'s_>(a: &'s_ GroupOffsets, b: &TopicPartition) -> bool { <GroupOffsets>::is_live(a, b) }
fn f2094<'s_>(a: &'s_ GroupOffsets, b: &GroupOffsets) -> bool { <GroupOffsets>::has_shape_of(a, b) }
fn f2095<'e0, 's_>(a: &'s_ Audit_<'e0>, b: &mut dyn Logs) -> Result<SavedOffsets, CallFailure> { <Audit_<'e0>>::recovered_offsets(a, b) }
fn f2096<'e0, 's_>(a: &'s_ Audit_<'e0>, b: TaskId, c: &mut dyn Logs) -> Result<Option<Finding_>, CallFailure> { <Audit_<'e0>>::run(a, b, c) }
fn f2097<'e0, 's_>(a: &'s_ Audit_<'e0>) -> Vec<TopicPartition> { <Audit_<'e0>>::inputs(a) }
fn f2098<'s_>(a: &'s_ StreamThreadCore) -> bool { <StreamThreadCore>::has_claimed(a) }
fn f2099<'s_>(a: &'s_ StreamThreadCore) -> bool { <StreamThreadCore>::claims(a) }
fn f2100<'s_>(a: &'s_ StreamThreadCore, b: i64) -> Option<i64> { <StreamThreadCore>::waits_until_ms(a, b) }
fn f2101<'s_>(a: &'s_ mut StreamThreadCore, b: impl FnOnce() -> bool) { <StreamThreadCore>::watch_markers(a, b) }
fn f2102<'s_>(a: &'s_ mut StreamThreadCore, b: bool, c: i64) { <StreamThreadCore>::on_markers(a, b, c) }
fn f2103<'s_>(a: &'s_ mut StreamThreadCore, b: &TopicPartition, c: &str, d: &str, e: bool) -> ProcessResult { <StreamThreadCore>::on_undelivered(a, b, c, d, e) }
fn f2104<'s_>(a: &'s_ StreamThreadCore, b: &TopicPartition, c: &str, d: &str) -> ProcessResult { <StreamThreadCore>::may_drop(a, b, c, d) }
fn f2105<'s_>(a: &'s_ mut StreamThreadCore, b: u64) { <StreamThreadCore>::count_dropped(a, b) }
fn f2106<'s_>(a: &'s_ mut StreamThreadCore, b: i64) -> ProcessResult { <StreamThreadCore>::apply(a, b) }
fn f2107(a: CoreParts, b: i64) -> StreamThreadCore { <StreamThreadCore>::new(a, b) }
fn f2108<'s_>(a: &'s_ mut StreamThreadCore, b: usize, c: usize) { <StreamThreadCore>::set_memory(a, b, c) }
fn f2109<'s_>(a: &'s_ mut StreamThreadCore) { <StreamThreadCore>::outboxes_sent(a) }
fn f2110<'s_>(a: &'s_ StreamThreadCore) -> Option<i64> { <StreamThreadCore>::next_wall_clock_ms(a) }
fn f2111<'s_>(a: &'s_ StreamThreadCore) -> usize { <StreamThreadCore>::buffered(a) }
fn f2112<'s_>(a: &'s_ mut StreamThreadCore) { <StreamThreadCore>::request_commit(a) }
fn f2113<'s_>(a: &'s_ mut StreamThreadCore) { <StreamThreadCore>::renew_producer(a) }
fn f2114<'s_>(a: &'s_ StreamThreadCore) -> bool { <StreamThreadCore>::has_uncommitted(a) }
fn f2115<'s_>(a: &'s_ mut StreamThreadCore, b: TaskId) -> Option<(&'s_ TaskStores, &'s_ mut TaskContext)> { <StreamThreadCore>::task_parts(a, b) }
fn f2116<'s_>(a: &'s_ StreamThreadCore) -> bool { <StreamThreadCore>::status_settled(a) }
fn f2117<'s_>(a: &'s_ StreamThreadCore) -> bool { <StreamThreadCore>::is_idle(a) }
fn f2118<'s_>(a: &'s_ mut StreamThreadCore, b: Option<&str>, c: i64) -> ProcessResult { <StreamThreadCore>::on_logins(a, b, c) }
fn f2119<'s_>(a: &'s_ mut StreamThreadCore, b: Arc<Topics>) { <StreamThreadCore>::set_topics(a, b) }
fn f2120<'s_>(a: &'s_ StreamThreadCore) -> i64 { <StreamThreadCore>::max_time_ahead_ms(a) }
fn f2121<'s_>(a: &'s_ StreamThreadCore) -> &'s_ GroupIdentity { <StreamThreadCore>::group(a) }
fn f2122<'s_>(a: &'s_ StreamThreadCore, b: Box<dyn GroupContact>) { <StreamThreadCore>::confirm_tasks_by(a, b) }
fn f2123<'s_>(a: &'s_ mut StreamThreadCore, b: i64) { <StreamThreadCore>::on_rebalancing(a, b) }
fn f2124<'s_>(a: &'s_ mut StreamThreadCore, b: GroupIdentity, c: impl IntoIterator<Item = TaskId>) { <StreamThreadCore>::on_assigned(a, b, c) }
fn f2125<'s_>(a: &'s_ mut StreamThreadCore, b: GroupIdentity, c: impl IntoIterator<Item = TaskId>, d: impl IntoIterator<Item = TaskId>) { <StreamThreadCore>::on_assigned_with(a, b, c, d) }
fn f2126<'s_>(a: &'s_ mut StreamThreadCore, b: GroupIdentity) { <StreamThreadCore>::on_epoch(a, b) }
fn f2127<'s_>(a: &'s_ mut StreamThreadCore) -> ProcessResult { <StreamThreadCore>::on_lost(a) }
fn f2128<'s_>(a: &'s_ mut StreamThreadCore, b: usize) { <StreamThreadCore>::pack_all(a, b) }
fn f2129<'s_>(a: &'s_ StreamThreadCore) -> impl Iterator<Item = &'s_ OutputBuffer> { <StreamThreadCore>::outboxes(a) }
fn f2130<'s_>(a: &'s_ mut StreamThreadCore, b: i64) -> ProcessResult<Option<Effect_>> { <StreamThreadCore>::next_effect(a, b) }
fn f2131<'s_>(a: &'s_ mut StreamThreadCore, b: Outcome, c: i64) -> ProcessResult { <StreamThreadCore>::on_outcome(a, b, c) }
fn f2132<'s_>(a: &'s_ mut StreamThreadCore, b: &mut Vec<Fetched>) -> ProcessResult { <StreamThreadCore>::accept(a, b) }
fn f2133<'s_>(a: &'s_ mut StreamThreadCore) -> (Vec<PartitionId>, Vec<PartitionId>) { <StreamThreadCore>::backpressure(a) }
fn f2134<'s_>(a: &'s_ mut StreamThreadCore, b: Controls) { <StreamThreadCore>::control(a, b) }
fn f2135<'s_>(a: &'s_ mut StreamThreadCore, b: Option<i64>) { <StreamThreadCore>::hold_from(a, b) }
fn f2136<'s_>(a: &'s_ mut StreamThreadCore, b: u32) { <StreamThreadCore>::roll_back_and_suspend(a, b) }
fn f2137<'s_>(a: &'s_ mut StreamThreadCore, b: u32) { <StreamThreadCore>::resume(a, b) }
fn f2138<'s_>(a: &'s_ mut StreamThreadCore, b: &Arc<ErrorHandlers>) { <StreamThreadCore>::set_handlers(a, b) }
fn f2139<'s_>(a: &'s_ mut StreamThreadCore, b: usize, c: i64) { <StreamThreadCore>::on_unacknowledged(a, b, c) }
fn f2140<'s_>(a: &'s_ mut StreamThreadCore, b: Option<i64>) { <StreamThreadCore>::set_stored_cutover(a, b) }
fn f2141<'s_>(a: &'s_ mut StreamThreadCore, b: Option<i64>) { <StreamThreadCore>::set_end_time(a, b) }
fn f2142<'s_>(a: &'s_ mut StreamThreadCore, b: i64, c: i64) { <StreamThreadCore>::on_broker_time(a, b, c) }
fn f2143<'s_>(a: &'s_ mut StreamThreadCore, b: i64) -> Option<ProgressRequest> { <StreamThreadCore>::progress_request(a, b) }
fn f2144<'s_>(a: &'s_ mut StreamThreadCore, b: Option<ProgressResponse>, c: i64) -> ProcessResult { <StreamThreadCore>::on_progress(a, b, c) }
fn f2145<'s_>(a: &'s_ StreamThreadCore, b: i64, c: i64) -> i64 { <StreamThreadCore>::wait_ms(a, b, c) }
fn f2146<'s_>(a: &'s_ mut StreamThreadCore, b: i64, c: usize) -> ProcessResult<usize> { <StreamThreadCore>::process(a, b, c) }
fn f2147<'s_>(a: &'s_ mut StreamThreadCore, b: i64, c: usize, d: &mut dyn FnMut() -> bool) -> ProcessResult<usize> { <StreamThreadCore>::process_while(a, b, c, d) }
fn f2148<'s_>(a: &'s_ StreamThreadCore) -> bool { <StreamThreadCore>::waits_for_commit(a) }
fn f2149<'s_>(a: &'s_ StreamThreadCore) -> &'s_ Arc<QueryRegistry> { <StreamThreadCore>::queries(a) }
fn f2150<'s_>(a: &'s_ mut StreamThreadCore, b: TaskId, c: &StoreRequest) -> Option<Result<StorePage, QueryError>> { <StreamThreadCore>::query(a, b, c) }
fn f2151<'s_>(a: &'s_ mut StreamThreadCore) -> Vec<SuspendedStandby> { <StreamThreadCore>::take_suspended_standbys(a) }
fn f2152<'s_>(a: &'s_ StreamThreadCore, b: TaskId, c: u64) -> bool { <StreamThreadCore>::waits_for_restore(a, b, c) }
fn f2153<'s_>(a: &'s_ mut StreamThreadCore, b: Restored, c: i64) -> ProcessResult { <StreamThreadCore>::on_restored(a, b, c) }
fn f2154<'s_>(a: &'s_ mut StreamThreadCore, b: Option<[u8; 16]>, c: &BTreeMap<String, TopicFacts_>) { <StreamThreadCore>::set_offset_copy(a, b, c) }
fn f2155<'s_>(a: &'s_ StreamThreadCore) -> bool { <StreamThreadCore>::stops_application(a) }
fn f2156<'s_>(a: &'s_ StreamThreadCore) -> &'s_ Arc<Topics> { <StreamThreadCore>::topics(a) }
fn f2157<'s_>(a: &'s_ StreamThreadCore) -> Option<TaskId> { <StreamThreadCore>::starting_task(a) }
fn f2158<'s_>(a: &'s_ mut StreamThreadCore) -> impl Iterator<Item = CommitSample> + 's_ { <StreamThreadCore>::take_commits(a) }
fn f2159<'s_>(a: &'s_ StreamThreadCore) -> impl Iterator<Item = (TaskId, &'s_ TopicPartition, i64)> { <StreamThreadCore>::positions(a) }
fn f2160<'s_>(a: &'s_ StreamThreadCore) -> impl Iterator<Item = (TaskId, &'s_ TaskMeters)> { <StreamThreadCore>::task_meters(a) }
fn f2161<'s_>(a: &'s_ StreamThreadCore) -> impl Iterator<Item = (TaskId, &'s_ TaskMeters, Option<TaskSight<'s_>>)> { <StreamThreadCore>::meters(a) }
fn f2162<'s_>(a: &'s_ StreamThreadCore, b: TaskId) -> TaskCounters { <StreamThreadCore>::counters_of_gone(a, b) }
fn f2163<'s_>(a: &'s_ StreamThreadCore) -> CoreStatus { <StreamThreadCore>::status(a) }
fn f2164<'s_>(a: &'s_ Effect_) -> &'static str { <Effect_>::name(a) }
fn f2165(a: &TopologyPlan) -> EndingInputs { <EndingInputs>::of(a) }
fn f2166<'s_>(a: &'s_ mut GlobalState, b: &TopologyPlan, c: &[(TopicPartition, ChangelogFacts)], d: i64) -> ProcessResult { <GlobalState>::compare(a, b, c, d) }
fn f2167(a: &CoreParts) -> ProcessResult<Option<GlobalState>> { <GlobalState>::open(a) }
fn f2168<'s_>(a: &'s_ GlobalState, b: &TopologyPlan) -> GlobalStores { <GlobalState>::readers(a, b) }
fn f2169(a: &CoreParts, b: GlobalState, c: &[(TopicPartition, i64, i64)], d: i64) -> ProcessResult<GlobalCore> { <GlobalCore>::new(a, b, c, d) }
fn f2170<'s_>(a: &'s_ mut GlobalCore, b: &Arc<ErrorHandlers>) { <GlobalCore>::set_handlers(a, b) }
fn f2171<'s_>(a: &'s_ GlobalCore) -> &'s_ [Assignment_] { <GlobalCore>::assignments(a) }
fn f2172<'s_>(a: &'s_ mut GlobalCore, b: &mut Vec<Fetched>, c: i64) -> ProcessResult<usize> { <GlobalCore>::apply(a, b, c) }
fn f2173<'s_>(a: &'s_ mut GlobalCore, b: i64) -> Vec<LogCheck> { <GlobalCore>::logs_wanted(a, b) }
fn f2174<'s_>(a: &'s_ GlobalCore) -> Vec<LogCheck> { <GlobalCore>::logs(a) }
fn f2175<'s_>(a: &'s_ mut GlobalCore, b: &LogsNow) -> ProcessResult { <GlobalCore>::logs_known(a, b) }
fn f2176<'s_>(a: &'s_ GlobalCore) -> bool { <GlobalCore>::is_restored(a) }
fn f2177<'s_>(a: &'s_ GlobalCore) -> u64 { <GlobalCore>::dropped_records(a) }
fn f2178<'s_>(a: &'s_ GlobalCore) -> TaskCounters { <GlobalCore>::counters(a) }
fn f2179<'s_>(a: &'s_ GlobalCore) -> i64 { <GlobalCore>::remaining(a) }
fn f2180<'s_>(a: &'s_ mut LoginWatch, b: Option<&str>, c: i64, d: i64) -> ProcessResult { <LoginWatch>::observe(a, b, c, d) }
fn f2181() -> [AbortReason; 5] { <AbortReason>::ALL }
fn f2182(a: AbortReason) -> &'static str { <AbortReason>::name(a) }
fn f2183<'s_>(a: &'s_ CoreTotals, b: AbortReason) -> u64 { <CoreTotals>::aborts_by(a, b) }
fn f2184(a: i64) -> ThreadLoop { <ThreadLoop>::new(a) }
fn f2185<'s_>(a: &'s_ ThreadLoop) -> bool { <ThreadLoop>::is_at_effects(a) }
fn f2186<'s_>(a: &'s_ mut ThreadLoop, b: &mut impl ThreadIo) -> ProcessResult<bool> { <ThreadLoop>::step(a, b) }
fn f2187<'s_>(a: &'s_ mut FailureLog, b: usize, c: Box<Error____>, d: StreamThreadExceptionResponse, e: i64) -> ThreadFailureAction { <FailureLog>::react(a, b, c, d, e) }
fn f2188<'s_>(a: &'s_ mut FailureLog, b: usize, c: Option<&StreamThreadCore>, d: Box<Error____>, e: StreamThreadExceptionResponse, f: i64) -> ThreadFailureAction { <FailureLog>::react_to(a, b, c, d, e, f) }
fn f2189<'s_>(a: &'s_ mut FailureLog, b: &StreamThreadCore) { <FailureLog>::note_punctuations(a, b) }
fn f2190<'s_>(a: &'s_ SnapshotWanted, b: &[StateMark]) -> Option<String> { <SnapshotWanted>::refusal(a, b) }
fn f2191<'a>(a: &'a (dyn Fn() -> bool + Sync), b: &'a (dyn Fn(u64) + Sync)) -> Transfer<'a> { <Transfer<'a>>::new(a, b) }
fn f2192<'a, 's_>(a: &'s_ Transfer<'a>) -> bool { <Transfer<'a>>::goes_on(a) }
fn f2193<'a, 's_>(a: &'s_ Transfer<'a>, b: u64) { <Transfer<'a>>::moved(a, b) }
fn f2194(a: usize) -> Rc<CacheBudget> { <CacheBudget>::new(a) }
fn f2195<'s_>(a: &'s_ CacheBudget) -> usize { <CacheBudget>::max_bytes(a) }
fn f2196<'s_>(a: &'s_ CacheBudget, b: usize) { <CacheBudget>::set_max_bytes(a, b) }
fn f2197<'s_>(a: &'s_ CacheBudget) -> usize { <CacheBudget>::used_bytes(a) }
fn f2198<'s_>(a: &'s_ CacheBudget) -> bool { <CacheBudget>::is_over(a) }
fn f2199(a: BTreeMap<Arc<str>, StateReader>) -> GlobalStores { <GlobalStores>::new(a) }
fn f2200<'s_, K: 'static, V: 'static>(a: &'s_ GlobalStore<K, V>, b: &TaskContext, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> { <GlobalStore<K, V>>::get(a, b, c) }
fn f2201<'s_, K: 'static, V: 'static>(a: &'s_ GlobalStore<K, V>, b: &TaskContext) -> ProcessResult<Rows_<K, V>> { <GlobalStore<K, V>>::all(a, b) }
fn f2202<'s_, K: 'static, V: 'static>(a: &'s_ GlobalStore<K, V>, b: &TaskContext, c: Option<&K>, d: Option<&K>, e: Direction_) -> ProcessResult<Rows_<K, V>> { <GlobalStore<K, V>>::range(a, b, c, d, e) }
fn f2203<'s_, K: 'static, V: 'static>(a: &'s_ GlobalStore<K, V>, b: &TaskContext, c: &[u8]) -> ProcessResult<Rows_<K, V>> { <GlobalStore<K, V>>::prefix_scan(a, b, c) }
fn f2204<K: 'static>(a: StoreBuilder, b: SharedSerde<K>) -> UnmatchedStore<K> { <UnmatchedStore<K>>::new(a, b) }
fn f2205<'s_, K: 'static>(a: &'s_ UnmatchedStore<K>) -> &'s_ str { <UnmatchedStore<K>>::topic(a) }
fn f2206<'s_, K: 'static>(a: &'s_ UnmatchedStore<K>) -> CloseTimes { <UnmatchedStore<K>>::oldest(a) }
fn f2207<'s_, K: 'static>(a: &'s_ UnmatchedStore<K>, b: &mut TaskContext, c: JoinSide, d: &K, e: &[u8], f: i64) -> ProcessResult { <UnmatchedStore<K>>::add(a, b, c, d, e, f) }
fn f2208<'s_, K: 'static>(a: &'s_ UnmatchedStore<K>, b: &mut TaskContext, c: JoinSide, d: &K, e: i64) -> ProcessResult { <UnmatchedStore<K>>::remove(a, b, c, d, e) }
fn f2209<'s_, K: 'static>(a: &'s_ UnmatchedStore<K>, b: &mut TaskContext, c: CloseTimes) -> ProcessResult<Vec<Unmatched<K>>> { <UnmatchedStore<K>>::closed(a, b, c) }
fn f2210<'s_, K: 'static>(a: &'s_ UnmatchedStore<K>, b: &mut TaskContext, c: &Unmatched<K>) -> ProcessResult { <UnmatchedStore<K>>::settle(a, b, c) }
fn f2211<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>, d: JoinWindowOptions) -> JoinWindowStore<K, V> { <JoinWindowStore<K, V>>::new(a, b, c, d) }
fn f2212<'s_, K: 'static, V: 'static>(a: &'s_ JoinWindowStore<K, V>, b: &mut TaskContext, c: &str) { <JoinWindowStore<K, V>>::start(a, b, c) }
fn f2213<'s_, K: 'static, V: 'static>(a: &'s_ JoinWindowStore<K, V>, b: &TaskContext) -> i64 { <JoinWindowStore<K, V>>::observed_ms(a, b) }
fn f2214<'s_, K: 'static, V: 'static>(a: &'s_ JoinWindowStore<K, V>, b: &TaskContext, c: i64) -> bool { <JoinWindowStore<K, V>>::sees(a, b, c) }
fn f2215<'s_, K: 'static, V: 'static>(a: &'s_ JoinWindowStore<K, V>, b: &mut TaskContext, c: Record<'_, K, V>) -> ProcessResult { <JoinWindowStore<K, V>>::put(a, b, c) }
fn f2216<'s_, K: 'static, V: 'static>(a: &'s_ JoinWindowStore<K, V>, b: &mut TaskContext, c: &K, d: i64, e: i64) -> ProcessResult<JoinRows<'s_, V>> { <JoinWindowStore<K, V>>::fetch(a, b, c, d, e) }
fn f2217<'e0, 's_, V: 'static>(a: &'s_ mut JoinRows<'e0, V>, b: &TaskContext) -> ProcessResult<Option<(i64, V)>> { <JoinRows<'e0, V>>::next(a, b) }
fn f2218<K>(a: SharedSerde<K>) -> KeyValueLayout<K> { <KeyValueLayout<K>>::new(a) }
fn f2219<'s_, K>(a: &'s_ KeyValueLayout<K>) -> &'s_ SharedSerde<K> { <KeyValueLayout<K>>::key_serde(a) }
fn f2220<K: 'static>(a: SharedSerde<K>, b: i64) -> WindowLayout<K> { <WindowLayout<K>>::new(a, b) }
fn f2221<K: 'static>(a: SharedSerde<K>, b: WindowEnds) -> WindowLayout<K> { <WindowLayout<K>>::with_ends(a, b) }
fn f2222<K: 'static>(a: SharedSerde<K>) -> SessionLayout<K> { <SessionLayout<K>>::new(a) }
fn f2223<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>, d: usize) -> LruStore<K, V> { <LruStore<K, V>>::new(a, b, c, d) }
fn f2224<'s_, K: 'static, V: 'static>(a: &'s_ LruStore<K, V>) -> &'s_ str { <LruStore<K, V>>::name(a) }
fn f2225<'s_, K: 'static, V: 'static>(a: &'s_ LruStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> where V: Clone { <LruStore<K, V>>::get(a, b, c) }
fn f2226<'s_, K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ LruStore<K, V>, b: &mut TaskContext, c: &K, d: Option<V>, e: Record<'_, KR, VR>) -> ProcessResult<Update<V>> { <LruStore<K, V>>::put::<KR, VR>(a, b, c, d, e) }
fn f2227<'s_, K: 'static, V: 'static>(a: &'s_ LruStore<K, V>, b: &mut TaskContext) -> ProcessResult<usize> { <LruStore<K, V>>::len(a, b) }
fn f2228<'s_, K: 'static, V: 'static>(a: &'s_ LruStore<K, V>, b: &mut TaskContext) -> ProcessResult<bool> { <LruStore<K, V>>::is_empty(a, b) }
fn f2229<'s_, K: 'static, V: 'static>(a: &'s_ LruStore<K, V>, b: &mut TaskContext) -> ProcessResult<Rows_<K, V>> { <LruStore<K, V>>::all(a, b) }
fn f2230<'s_, K: 'static, V: 'static>(a: &'s_ LruStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult { <LruStore<K, V>>::delete(a, b, c) }
fn f2231<'s_>(a: &'s_ StoreBuilder, b: &mut TaskContext, c: &[u8], d: Option<&[u8]>, e: i64, f: &Headers) -> ProcessResult { <StoreBuilder>::log(a, b, c, d, e, f) }
fn f2232<K, V>(a: &(impl Serde__<K> + ?Sized), b: &(impl Serde__<V> + ?Sized)) -> StoreFormats { <StoreFormats>::of::<K, V>(a, b) }
fn f2233<'s_, S: 'static>(a: &'s_ TaskStores, b: &str) -> Option<Rc<S>> { <TaskStores>::get::<S>(a, b) }
fn f2234<K: 'static, L, V: 'static>(a: Rc<TypedStore<L, V>>) -> PendingWindows<L, V> where L: Layout<Key = Windowed_<K>> + InWindows<K> { <PendingWindows<L, V>>::new(a) }
fn f2235<'s_, K: 'static, L, V: 'static>(a: &'s_ PendingWindows<L, V>, b: &mut TaskContext, c: i64) -> ProcessResult where L: Layout<Key = Windowed_<K>> + InWindows<K> { <PendingWindows<L, V>>::load(a, b, c) }
fn f2236<'s_, K: 'static, L, V: 'static>(a: &'s_ PendingWindows<L, V>, b: &TaskContext, c: &Windowed_<K>, d: bool) -> ProcessResult where L: Layout<Key = Windowed_<K>> + InWindows<K> { <PendingWindows<L, V>>::note(a, b, c, d) }
fn f2237<'s_, K: 'static, L, V: 'static>(a: &'s_ PendingWindows<L, V>, b: &mut TaskContext, c: i64) -> ProcessResult<Option<(Windowed_<K>, ValueAndTimestamp<V>)>> where L: Layout<Key = Windowed_<K>> + InWindows<K> { <PendingWindows<L, V>>::take_first(a, b, c) }
fn f2238<'s_, K: 'static, L, V: 'static>(a: &'s_ PendingWindows<L, V>) -> Option<i64> where L: Layout<Key = Windowed_<K>> + InWindows<K> { <PendingWindows<L, V>>::first_end_ms(a) }
fn f2239<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>) -> SuppressBuffer<K, V> { <SuppressBuffer<K, V>>::new(a, b, c) }
fn f2240<'s_, K: 'static, V: 'static>(a: &'s_ SuppressBuffer<K, V>, b: &mut TaskContext) -> ProcessResult { <SuppressBuffer<K, V>>::load(a, b) }
fn f2241<'s_, K: 'static, V: 'static>(a: &'s_ SuppressBuffer<K, V>) -> usize { <SuppressBuffer<K, V>>::len(a) }
fn f2242<'s_, K: 'static, V: 'static>(a: &'s_ SuppressBuffer<K, V>) -> bool { <SuppressBuffer<K, V>>::is_empty(a) }
fn f2243<'s_, K: 'static, V: 'static>(a: &'s_ SuppressBuffer<K, V>) -> usize { <SuppressBuffer<K, V>>::bytes(a) }
fn f2244<'s_, K: 'static, V: 'static>(a: &'s_ SuppressBuffer<K, V>) -> Option<i64> { <SuppressBuffer<K, V>>::first_time_ms(a) }
fn f2245<'s_, K: 'static, V: 'static>(a: &'s_ SuppressBuffer<K, V>, b: &mut TaskContext, c: i64, d: Record<'_, K, Change<V>>) -> ProcessResult { <SuppressBuffer<K, V>>::put(a, b, c, d) }
fn f2246<'s_, K: 'static, V: 'static>(a: &'s_ SuppressBuffer<K, V>, b: &mut TaskContext) -> ProcessResult<Option<Released<K, V>>> { <SuppressBuffer<K, V>>::release_first(a, b) }
fn f2247<'s_, K: 'static, V: 'static>(a: &'s_ SuppressBuffer<K, V>, b: &TaskContext, c: &K) -> ProcessResult<Option<Option<V>>> { <SuppressBuffer<K, V>>::prior(a, b, c) }
fn f2248<'s_, K: 'static, V: 'static>(a: &'s_ TableStore<K, V>, b: Rc<dyn FlushListener<K, V>>, c: bool) { <TableStore<K, V>>::set_listener(a, b, c) }
fn f2249<'s_, K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ TableStore<K, V>, b: &mut TaskContext, c: &K, d: Option<V>, e: Record<'_, KR, VR>) -> ProcessResult<Update<V>> { <TableStore<K, V>>::put::<KR, VR>(a, b, c, d, e) }
fn f2250<'s_, K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ TableStore<K, V>, b: &mut TaskContext, c: &K, d: Record<'_, KR, VR>, e: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<V>>) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>) -> ProcessResult<Update<V>> { <TableStore<K, V>>::update::<KR, VR>(a, b, c, d, e) }
fn f2251<'s_, K: 'static, V: 'static, R>(a: &'s_ TableStore<K, V>, b: &mut TaskContext, c: &K, d: impl FnOnce(Option<(&V, i64)>) -> R) -> ProcessResult<R> { <TableStore<K, V>>::read::<R>(a, b, c, d) }
fn f2252<'s_, K: 'static, V: 'static>(a: &'s_ TableStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult<StoredBytes> { <TableStore<K, V>>::stored_bytes(a, b, c) }
fn f2253<'s_, K: 'static, V: 'static, R>(a: &'s_ TableStore<K, V>, b: &mut TaskContext, c: &K, d: i64, e: impl FnOnce(Option<(&V, i64)>) -> R) -> ProcessResult<R> { <TableStore<K, V>>::read_as_of::<R>(a, b, c, d, e) }
fn f2254(a: i64) -> Timer { <Timer>::event_time(a) }
fn f2255(a: i64) -> Timer { <Timer>::wall_clock(a) }
fn f2256(a: Timer, b: i64) -> Timer { <Timer>::with_id(a, b) }
fn f2257<K: 'static>(a: StoreBuilder, b: SharedSerde<K>) -> TimerStore<K> { <TimerStore<K>>::new(a, b) }
fn f2258<K: 'static>(a: &[u8]) -> Option<&[u8]> { <TimerStore<K>>::record_key(a) }
fn f2259<'s_, K: 'static>(a: &'s_ TimerStore<K>, b: &mut TaskContext, c: &K, d: Timer) -> Result<(), BoxError> { <TimerStore<K>>::set(a, b, c, d) }
fn f2260<'s_, K: 'static>(a: &'s_ TimerStore<K>, b: &mut TaskContext, c: &K, d: i64) -> Result<Option<Timer>, BoxError> { <TimerStore<K>>::get(a, b, c, d) }
fn f2261<'s_, K: 'static>(a: &'s_ TimerStore<K>) -> i64 { <TimerStore<K>>::reached_ms(a) }
fn f2262<'s_, K: 'static>(a: &'s_ TimerStore<K>, b: &mut TaskContext, c: i64, d: usize) -> Result<Vec<(K, Timer)>, BoxError> { <TimerStore<K>>::set_before(a, b, c, d) }
fn f2263<'s_, K: 'static>(a: &'s_ TimerStore<K>, b: &mut TaskContext, c: &K, d: i64) -> Result<(), BoxError> { <TimerStore<K>>::cancel(a, b, c, d) }
fn f2264<'s_, K: 'static, V: 'static>(a: &'s_ TtlStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult { <TtlStore<K, V>>::delete(a, b, c) }
fn f2265<'s_, K: 'static, V: 'static>(a: &'s_ TtlStore<K, V>, b: &mut TaskContext) -> ProcessResult<TtlIter<K, V>> { <TtlStore<K, V>>::all(a, b) }
fn f2266<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>, d: i64) -> TtlStore<K, V> { <TtlStore<K, V>>::new(a, b, c, d) }
fn f2267<'s_, K: 'static, V: 'static>(a: &'s_ TtlStore<K, V>) -> &'s_ str { <TtlStore<K, V>>::name(a) }
fn f2268<'s_, K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ TtlStore<K, V>, b: &mut TaskContext, c: &K, d: Option<&V>, e: Record<'_, KR, VR>) -> ProcessResult<bool> { <TtlStore<K, V>>::put::<KR, VR>(a, b, c, d, e) }
fn f2269<'s_, K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ TtlStore<K, V>, b: &mut TaskContext, c: &K, d: Option<&V>, e: i64, f: Record<'_, KR, VR>) -> ProcessResult<bool> { <TtlStore<K, V>>::put_until::<KR, VR>(a, b, c, d, e, f) }
fn f2270<'s_, K: 'static, V: 'static>(a: &'s_ TtlStore<K, V>, b: &mut TaskContext, c: &K, d: &V, e: (i64, i64)) -> ProcessResult<bool> { <TtlStore<K, V>>::put_packed(a, b, c, d, e) }
fn f2271<'s_, K: 'static, V: 'static>(a: &'s_ TtlStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> { <TtlStore<K, V>>::get(a, b, c) }
fn f2272<'s_, K: 'static, V: 'static>(a: &'s_ TtlStore<K, V>, b: &mut TaskContext, c: Option<&K>, d: Option<&K>, e: Direction_) -> ProcessResult<TtlIter<K, V>> { <TtlStore<K, V>>::range(a, b, c, d, e) }
fn f2273<'s_, K: 'static, V: 'static>(a: &'s_ TtlStore<K, V>, b: &mut TaskContext) -> ProcessResult<Option<i64>> { <TtlStore<K, V>>::first_lifetime_ms(a, b) }
fn f2274<L: Layout, V: 'static>(a: TypedStore<L, V>) -> TypedStore<L, V> { <TypedStore<L, V>>::forwarding_immediately(a) }
fn f2275<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>, b: &mut TaskContext, c: &L::Key) -> ProcessResult<StoredBytes> { <TypedStore<L, V>>::stored_bytes(a, b, c) }
fn f2276<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>, b: &TaskContext, c: &L::Key) -> ProcessResult<bool> { <TypedStore<L, V>>::is_pending(a, b, c) }
fn f2277<'s_, L: Layout, V: 'static, R>(a: &'s_ TypedStore<L, V>, b: &mut TaskContext, c: &L::Key, d: impl FnOnce(Option<(&V, i64)>) -> R) -> ProcessResult<R> { <TypedStore<L, V>>::read::<R>(a, b, c, d) }
fn f2278<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>, b: &mut TaskContext, c: &L::Key) -> ProcessResult<Option<ValueAndTimestamp<V>>> where V: Clone { <TypedStore<L, V>>::get(a, b, c) }
fn f2279<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<KeyValueLayout<K>, V>, b: &mut TaskContext, c: Option<&K>, d: Option<&K>, e: Direction_) -> ProcessResult<Rows_<K, V>> { <TypedStore<KeyValueLayout<K>, V>>::range(a, b, c, d, e) }
fn f2280<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<KeyValueLayout<K>, V>, b: &mut TaskContext, c: &[u8]) -> ProcessResult<Rows_<K, V>> { <TypedStore<KeyValueLayout<K>, V>>::prefix_scan(a, b, c) }
fn f2281<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<SessionLayout<K>, V>, b: &mut TaskContext, c: &K, d: i64, e: i64) -> ProcessResult<Vec<(Window, V)>> { <TypedStore<SessionLayout<K>, V>>::find(a, b, c, d, e) }
fn f2282<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>, b: &mut TaskContext, c: &L::Key) -> ProcessResult { <TypedStore<L, V>>::delete(a, b, c) }
fn f2283<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<KeyValueLayout<K>, V>, b: &mut TaskContext) -> ProcessResult<Rows_<K, V>> { <TypedStore<KeyValueLayout<K>, V>>::all(a, b) }
fn f2284<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<WindowLayout<K>, V>, b: &mut TaskContext) -> ProcessResult<impl Iterator<Item = ProcessResult<(Windowed_<K>, ValueAndTimestamp<V>)>> + use<K, V>> { <TypedStore<WindowLayout<K>, V>>::all(a, b) }
fn f2285<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<SessionLayout<K>, V>, b: &mut TaskContext) -> ProcessResult<impl Iterator<Item = ProcessResult<(Windowed_<K>, V)>> + use<K, V>> { <TypedStore<SessionLayout<K>, V>>::all(a, b) }
fn f2286<L: Layout, V: 'static>(a: StoreBuilder, b: L, c: SharedSerde<V>, d: StoreOptions) -> TypedStore<L, V> { <TypedStore<L, V>>::new(a, b, c, d) }
fn f2287<L: Layout, V: 'static>(a: TypedStore<L, V>) -> TypedStore<L, V> { <TypedStore<L, V>>::logging_headers(a) }
fn f2288<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>) -> &'s_ str { <TypedStore<L, V>>::name(a) }
fn f2289<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>) -> bool { <TypedStore<L, V>>::is_cached(a) }
fn f2290<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>, b: Rc<dyn FlushListener<L::Key, V>>, c: bool) { <TypedStore<L, V>>::set_listener(a, b, c) }
fn f2291<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>) { <TypedStore<L, V>>::enable_send_old(a) }
fn f2292<'s_, L: Layout, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ TypedStore<L, V>, b: &mut TaskContext, c: &L::Key, d: Record<'_, KR, VR>, e: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<V>>) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>) -> ProcessResult<Update<V>> { <TypedStore<L, V>>::update::<KR, VR>(a, b, c, d, e) }
fn f2293<'s_, L: Layout, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ TypedStore<L, V>, b: &mut TaskContext, c: &L::Key, d: Option<V>, e: Record<'_, KR, VR>) -> ProcessResult<Update<V>> { <TypedStore<L, V>>::put::<KR, VR>(a, b, c, d, e) }
fn f2294<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<KeyValueLayout<K>, V>, b: &mut TaskContext, c: &K, d: V, e: i64) -> ProcessResult { <TypedStore<KeyValueLayout<K>, V>>::put_uncached(a, b, c, d, e) }
fn f2295<'s_, K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ TypedStore<WindowLayout<K>, V>, b: &mut TaskContext, c: &K, d: Window, e: Record<'_, KR, VR>, f: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<V>>) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>) -> ProcessResult<Update<V>> { <TypedStore<WindowLayout<K>, V>>::update_window::<KR, VR>(a, b, c, d, e, f) }
fn f2296<L: Layout, V: 'static>(a: TypedStore<L, V>, b: i64, c: Arc<str>) -> TypedStore<L, V> { <TypedStore<L, V>>::expiring(a, b, c) }
fn f2297<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>, b: &mut TaskContext, c: i64) -> ProcessResult<u64> { <TypedStore<L, V>>::expire(a, b, c) }
fn f2298<'s_, L: Layout, V: 'static>(a: &'s_ TypedStore<L, V>, b: impl Fn(&TaskContext) -> Option<i64> + 'static) { <TypedStore<L, V>>::keep_from(a, b) }
fn f2299<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<WindowLayout<K>, V>, b: &mut TaskContext, c: &K, d: i64, e: i64, f: Direction_) -> ProcessResult<Vec<StoredWindow>> { <TypedStore<WindowLayout<K>, V>>::fetch_key(a, b, c, d, e, f) }
fn f2300<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<WindowLayout<K>, V>, b: &TaskContext, c: &StoredWindow) -> ProcessResult<ValueAndTimestamp<V>> { <TypedStore<WindowLayout<K>, V>>::decode(a, b, c) }
fn f2301<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<WindowLayout<K>, V>, b: &mut TaskContext, c: i64, d: i64) -> ProcessResult<WindowRows> { <TypedStore<WindowLayout<K>, V>>::fetch_all(a, b, c, d) }
fn f2302<'s_, K: 'static, V: 'static>(a: &'s_ TypedStore<WindowLayout<K>, V>, b: &TaskContext, c: &mut WindowRows) -> ProcessResult<Option<(Windowed_<K>, ValueAndTimestamp<V>)>> { <TypedStore<WindowLayout<K>, V>>::next_row(a, b, c) }
fn f2303<'s_, K: 'static, V: 'static>(a: &'s_ VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: i64) -> ProcessResult<VersionPut> { <VersionedStore<K, V>>::delete(a, b, c, d) }
fn f2304<K: 'static, V: 'static>(a: StoreBuilder, b: SharedSerde<K>, c: SharedSerde<V>) -> VersionedStore<K, V> { <VersionedStore<K, V>>::new(a, b, c) }
fn f2305<'s_, K: 'static, V: 'static>(a: &'s_ VersionedStore<K, V>) -> &'s_ str { <VersionedStore<K, V>>::name(a) }
fn f2306<'s_, K: 'static, V: 'static>(a: &'s_ VersionedStore<K, V>, b: bool) { <VersionedStore<K, V>>::set_send_old(a, b) }
fn f2307<'s_, K: 'static, V: 'static>(a: &'s_ VersionedStore<K, V>, b: &Rc<dyn Downstream<K, Option<V>>>) { <VersionedStore<K, V>>::on_expired(a, b) }
fn f2308<'s_, K: 'static, V: 'static>(a: &'s_ VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: Option<&V>, e: i64) -> ProcessResult<VersionPut> { <VersionedStore<K, V>>::put_at(a, b, c, d, e) }
fn f2309<'s_, K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: Option<V>, e: Record<'_, KR, VR>) -> ProcessResult<Update<V>> { <VersionedStore<K, V>>::put::<KR, VR>(a, b, c, d, e) }
fn f2310<'s_, K: 'static, V: 'static, KR: ?Sized, VR: ?Sized>(a: &'s_ VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: Record<'_, KR, VR>, e: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<V>>) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>) -> ProcessResult<Update<V>> { <VersionedStore<K, V>>::update::<KR, VR>(a, b, c, d, e) }
fn f2311<'s_, K: 'static, V: 'static, R>(a: &'s_ VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: impl FnOnce(Option<(&V, i64)>) -> R) -> ProcessResult<R> { <VersionedStore<K, V>>::read::<R>(a, b, c, d) }
fn f2312<'s_, K: 'static, V: 'static>(a: &'s_ VersionedStore<K, V>, b: &mut TaskContext, c: &K) -> ProcessResult<Option<VersionedValue<V>>> { <VersionedStore<K, V>>::get(a, b, c) }
fn f2313<'s_, K: 'static, V: 'static>(a: &'s_ VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: i64) -> ProcessResult<Option<VersionedValue<V>>> { <VersionedStore<K, V>>::get_as_of(a, b, c, d) }
fn f2314<'s_, K: 'static, V: 'static>(a: &'s_ VersionedStore<K, V>, b: &mut TaskContext, c: &K, d: i64, e: i64, f: Direction_) -> ProcessResult<Vec<VersionedValue<V>>> { <VersionedStore<K, V>>::versions(a, b, c, d, e, f) }
fn f2315<'s_>(a: &'s_ mut MemoryBroker, b: &str, c: i32) { <MemoryBroker>::create_topic(a, b, c) }
fn f2316<'s_>(a: &'s_ MemoryBroker, b: &str) -> Option<i32> { <MemoryBroker>::partitions(a, b) }
fn f2317<'s_>(a: &'s_ MemoryBroker) -> impl Iterator<Item = &'s_ str> { <MemoryBroker>::topic_names(a) }
fn f2318<'s_>(a: &'s_ MemoryBroker, b: &TopicPartition) -> Option<&'s_ Log> { <MemoryBroker>::log(a, b) }
fn f2319<'s_>(a: &'s_ mut MemoryBroker, b: &TopicPartition) -> Option<&'s_ mut Log> { <MemoryBroker>::log_mut(a, b) }
fn f2320<'s_>(a: &'s_ MemoryBroker, b: &str) -> Vec<(i32, LogRecord)> { <MemoryBroker>::read_committed(a, b) }
fn f2321<'s_>(a: &'s_ mut MemoryBroker, b: bool) { <MemoryBroker>::delay_markers(a, b) }
fn f2322<'s_>(a: &'s_ mut MemoryBroker, b: &str) -> ProducerSession { <MemoryBroker>::init_producer(a, b) }
fn f2323<'s_>(a: &'s_ mut MemoryBroker, b: &ProducerSession, c: &TopicPartition, d: LogRecord, e: i64) -> Result<Option<i64>, TransactionError> { <MemoryBroker>::send(a, b, c, d, e) }
fn f2324<'s_>(a: &'s_ mut MemoryBroker, b: &ProducerSession, c: &TopicPartition, d: LogRecord) -> Result<(), TransactionError> { <MemoryBroker>::send_late(a, b, c, d) }
fn f2325<'s_>(a: &'s_ mut MemoryBroker, b: &ProducerSession, c: Vec<(TopicPartition, i64, String)>, d: i64) -> Result<(), TransactionError> { <MemoryBroker>::send_offsets(a, b, c, d) }
fn f2326<'s_>(a: &'s_ mut MemoryBroker, b: Vec<(TopicPartition, i64, String)>) { <MemoryBroker>::commit_offsets(a, b) }
fn f2327<'s_>(a: &'s_ mut MemoryBroker, b: &ProducerSession, c: bool) -> Result<(), TransactionError> { <MemoryBroker>::end_transaction(a, b, c) }
fn f2328<'s_>(a: &'s_ mut MemoryBroker, b: i64, c: i64) -> Vec<String> { <MemoryBroker>::end_overdue(a, b, c) }
fn f2329<'s_>(a: &'s_ MemoryBroker) -> usize { <MemoryBroker>::waiting_markers(a) }
fn f2330<'s_>(a: &'s_ mut MemoryBroker, b: usize) -> bool { <MemoryBroker>::write_marker(a, b) }
fn f2331<'s_>(a: &'s_ MemoryBroker, b: &TopicPartition) -> Option<&'s_ (i64, String)> { <MemoryBroker>::committed(a, b) }
fn f2332<'s_>(a: &'s_ MemoryBroker, b: &ProgressRequest) -> ProgressResponse { <MemoryBroker>::progress(a, b) }
fn f2333<'s_>(a: &'s_ mut MemoryBroker, b: &TopicPartition, c: Option<(i64, String)>) { <MemoryBroker>::set_committed(a, b, c) }
fn f2334<'s_>(a: &'s_ MemoryBroker, b: &TopicPartition) -> bool { <MemoryBroker>::is_stable(a, b) }
fn f2335<'s_>(a: &'s_ MemoryBroker) -> bool { <MemoryBroker>::has_open_transaction(a) }
fn f2336<'s_>(a: &'s_ mut MemoryConsumer, b: Vec<Assignment_>) -> Outcome { <MemoryConsumer>::assign(a, b) }
fn f2337<'s_>(a: &'s_ mut MemoryConsumer, b: &[PartitionId]) { <MemoryConsumer>::unassign(a, b) }
fn f2338<'s_>(a: &'s_ mut MemoryConsumer, b: &[PartitionId], c: bool) { <MemoryConsumer>::set_paused(a, b, c) }
fn f2339<'s_>(a: &'s_ MemoryConsumer) -> impl Iterator<Item = (&'s_ TopicPartition, i64)> { <MemoryConsumer>::positions(a) }
fn f2340<'s_>(a: &'s_ mut MemoryConsumer, b: &MemoryBroker, c: usize) -> Vec<Fetched> { <MemoryConsumer>::fetch(a, b, c) }
fn f2341(a: &StreamsConfig) -> DriverOptions { <DriverOptions>::of(a) }
fn f2342<'s_>(a: &'s_ mut TopologyTestDriver, b: &mut dyn Backlog) -> ProcessResult { <TopologyTestDriver>::process_backlog(a, b) }
fn f2343<'s_>(a: &'s_ mut TopologyTestDriver, b: &str, c: impl FnMut(&mut TaskRows<'_>) -> Result<(), BoxError>) -> Result<(), BoxError> { <TopologyTestDriver>::read_tasks(a, b, c) }
fn f2344(a: &Topology, b: DriverOptions) -> ProcessResult<TopologyTestDriver> { <TopologyTestDriver>::new(a, b) }
fn f2345<'s_>(a: &'s_ mut TopologyTestDriver, b: &str, c: Option<&[u8]>, d: Option<&[u8]>, e: i64, f: &Headers) -> ProcessResult { <TopologyTestDriver>::pipe(a, b, c, d, e, f) }
fn f2346<'r, 's_>(a: &'s_ mut TopologyTestDriver, b: &str, c: impl IntoIterator<Item = (Option<&'r [u8]>, Option<&'r [u8]>, i64)>) -> ProcessResult { <TopologyTestDriver>::pipe_all(a, b, c) }
fn f2347<'s_>(a: &'s_ mut TopologyTestDriver, b: impl FnOnce(&mut TopologyTestDriver) -> ProcessResult) -> ProcessResult { <TopologyTestDriver>::with_backlog(a, b) }
fn f2348<'s_>(a: &'s_ TopologyTestDriver) -> u64 { <TopologyTestDriver>::out_of_order_records(a) }
fn f2349(a: TopologyTestDriver) -> ProcessResult { <TopologyTestDriver>::close(a) }
fn f2350<'s_>(a: &'s_ mut TopologyTestDriver, b: Duration) -> ProcessResult { <TopologyTestDriver>::advance_wall_clock_time(a, b) }
fn f2351<'s_>(a: &'s_ mut TopologyTestDriver, b: i64) -> ProcessResult { <TopologyTestDriver>::advance_wall_clock_ms(a, b) }
fn f2352<'s_>(a: &'s_ mut TopologyTestDriver, b: i64) -> ProcessResult { <TopologyTestDriver>::pass_time_to(a, b) }
fn f2353<'s_>(a: &'s_ TopologyTestDriver) -> i64 { <TopologyTestDriver>::now_ms(a) }
fn f2354<'s_>(a: &'s_ mut TopologyTestDriver, b: &str) -> Option<LogRecord> { <TopologyTestDriver>::read_record(a, b) }
fn f2355<'s_>(a: &'s_ TopologyTestDriver, b: &str) -> Vec<LogRecord> { <TopologyTestDriver>::read_all(a, b) }
fn f2356<'s_>(a: &'s_ TopologyTestDriver) -> u64 { <TopologyTestDriver>::dropped_records(a) }
fn f2357<'s_>(a: &'s_ TopologyTestDriver) -> Vec<ProblemCount> { <TopologyTestDriver>::problems(a) }
fn f2358<'s_>(a: &'s_ TopologyTestDriver) -> u64 { <TopologyTestDriver>::join_misses(a) }
fn f2359<'s_>(a: &'s_ TopologyTestDriver) -> &'s_ StreamThreadCore { <TopologyTestDriver>::core(a) }
fn f2360<'s_>(a: &'s_ TopologyTestDriver) -> &'s_ MemoryBroker { <TopologyTestDriver>::broker(a) }
fn f2361<'s_>(a: &'s_ TopologyTestDriver) -> &'s_ TopologyPlan { <TopologyTestDriver>::plan(a) }
fn f2362<'s_>(a: &'s_ mut TopologyTestDriver, b: usize) { <TopologyTestDriver>::crash_after(a, b) }
fn f2363<'s_>(a: &'s_ TopologyTestDriver) -> usize { <TopologyTestDriver>::crashes(a) }
fn f2364<'s_>(a: &'s_ mut TopologyTestDriver) -> ProcessResult { <TopologyTestDriver>::restart(a) }
fn f2365<'s_>(a: &'s_ mut TopologyTestDriver, b: Topology) -> ProcessResult { <TopologyTestDriver>::restart_with(a, b) }
fn f2366<'s_, K: 'static, V: 'static>(a: &'s_ TopologyTestDriver, b: &str) -> Result<ReadOnlyKeyValueStore<K, V>, QueryError> { <TopologyTestDriver>::store::<K, V>(a, b) }
fn f2367<'s_, K: 'static, V: 'static>(a: &'s_ TopologyTestDriver, b: &str) -> Result<ReadOnlyWindowStore<K, V>, QueryError> { <TopologyTestDriver>::window_store::<K, V>(a, b) }
fn f2368<'s_, K: 'static, V: 'static>(a: &'s_ TopologyTestDriver, b: &str) -> Result<ReadOnlySessionStore<K, V>, QueryError> { <TopologyTestDriver>::session_store::<K, V>(a, b) }
fn f2369<'s_, K: 'static, V: 'static>(a: &'s_ TopologyTestDriver, b: &str) -> Result<ReadOnlyVersionedStore<K, V>, QueryError> { <TopologyTestDriver>::versioned_store::<K, V>(a, b) }
fn f2370<'s_>(a: &'s_ TopologyTestDriver) -> Arc<LocalStores> { <TopologyTestDriver>::queries(a) }
fn f2371<'s_, K: 'static, V: Clone + 'static>(a: &'s_ mut TopologyTestDriver, b: &str, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> { <TopologyTestDriver>::key_value::<K, V>(a, b, c) }
fn f2372<'s_, K: 'static, V: 'static>(a: &'s_ mut TopologyTestDriver, b: &str) -> ProcessResult<Vec<(K, ValueAndTimestamp<V>)>> { <TopologyTestDriver>::key_values::<K, V>(a, b) }
fn f2373<'s_, K: Clone + 'static, V: Clone + 'static>(a: &'s_ mut TopologyTestDriver, b: &str, c: &K, d: i64) -> ProcessResult<Option<ValueAndTimestamp<V>>> { <TopologyTestDriver>::window_value::<K, V>(a, b, c, d) }
fn f2374<'s_, K: 'static, V: 'static>(a: &'s_ mut TopologyTestDriver, b: &str, c: i64, d: i64) -> ProcessResult<Vec<(Windowed_<K>, ValueAndTimestamp<V>)>> { <TopologyTestDriver>::window_values::<K, V>(a, b, c, d) }
fn f2375<'s_, K: 'static, V: 'static>(a: &'s_ mut TopologyTestDriver, b: &str, c: &K) -> ProcessResult<Vec<(Window, V)>> { <TopologyTestDriver>::session_values::<K, V>(a, b, c) }
fn f2376<'s_, K: 'static, V: 'static>(a: &'s_ mut TopologyTestDriver, b: &str, c: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> { <TopologyTestDriver>::ttl_value::<K, V>(a, b, c) }
fn f2377<'s_, S: 'static, R>(a: &'s_ mut TopologyTestDriver, b: &str, c: impl FnMut(&S, &mut TaskContext) -> ProcessResult<Option<R>>) -> ProcessResult<Option<R>> { <TopologyTestDriver>::ask_store::<S, R>(a, b, c) }
fn f2378<'s_, K: 'static, V: 'static>(a: &'s_ mut TopologyTestDriver, b: &str, c: &K, d: i64) -> ProcessResult<Option<VersionedValue<V>>> { <TopologyTestDriver>::version_as_of::<K, V>(a, b, c, d) }
fn f2379<'s_>(a: &'s_ Log) -> i64 { <Log>::high_watermark(a) }
fn f2380<'s_>(a: &'s_ mut Log, b: i64) { <Log>::discard_before(a, b) }
fn f2381<'s_>(a: &'s_ Log) -> i64 { <Log>::log_start(a) }
fn f2382<'s_>(a: &'s_ mut Log, b: i64) { <Log>::delete_before(a, b) }
fn f2383<'s_>(a: &'s_ Log) -> bool { <Log>::is_whole(a) }
fn f2384<'s_>(a: &'s_ Log) -> Log { <Log>::with_history(a) }
fn f2385<'s_>(a: &'s_ mut Log, b: i64) { <Log>::truncate(a, b) }
fn f2386<'s_>(a: &'s_ mut Log, b: i64) -> Vec<(u64, bool)> { <Log>::truncate_and_reopen(a, b) }
fn f2387<'s_>(a: &'s_ Log) -> i64 { <Log>::last_stable_offset(a) }
fn f2388<'s_>(a: &'s_ mut Log, b: LogRecord, c: Option<u64>) -> i64 { <Log>::append(a, b, c) }
fn f2389<'s_>(a: &'s_ mut Log, b: u64, c: bool) { <Log>::end(a, b, c) }
fn f2390<'s_>(a: &'s_ mut Log, b: i64, c: bool) -> usize { <Log>::compact(a, b, c) }
fn f2391<'s_>(a: &'s_ Log, b: i64) -> i64 { <Log>::offset_of_time(a, b) }
fn f2392<'s_>(a: &'s_ Log, b: i64, c: usize) -> (Vec<LogRecord>, i64) { <Log>::read_committed(a, b, c) }
fn f2393(a: &str) -> MemoryShell { <MemoryShell>::new(a) }
fn f2394<'s_>(a: &'s_ mut MemoryShell, b: &mut StreamThreadCore, c: &MemoryBroker, d: usize, e: i64) -> ProcessResult<bool> { <MemoryShell>::follow(a, b, c, d, e) }
fn f2395<'s_>(a: &'s_ mut MemoryShell) -> &'s_ mut ChangelogReader { <MemoryShell>::standbys(a) }
fn f2396<'s_>(a: &'s_ mut MemoryShell) -> bool { <MemoryShell>::take_rejoin(a) }
fn f2397<'s_>(a: &'s_ mut MemoryShell, b: &mut MemoryBroker, c: bool) { <MemoryShell>::end_transaction(a, b, c) }
fn f2398<'s_>(a: &'s_ mut MemoryShell) -> Vec<String> { <MemoryShell>::take_written_topics(a) }
fn f2399<'s_>(a: &'s_ mut MemoryShell, b: Effect_, c: &mut StreamThreadCore, d: &mut MemoryBroker, e: i64) -> ProcessResult { <MemoryShell>::perform(a, b, c, d, e) }
fn f2400<'s_>(a: &'s_ mut MemoryShell, b: &mut StreamThreadCore) { <MemoryShell>::hold_back(a, b) }
fn f2401<'s_>(a: &'s_ mut MemoryShell, b: &MemoryBroker, c: usize) -> Vec<Fetched> { <MemoryShell>::fetch(a, b, c) }
fn f2402<K, V>(a: impl Into<K>, b: V, c: i64) -> TestRecord<K, V> { <TestRecord<K, V>>::new(a, b, c) }
fn f2403<K: 'static, V: 'static>(a: &str) -> TestInput<K, V> where K: DefaultSerde, V: DefaultSerde { <TestInput<K, V>>::of(a) }
fn f2404<K: 'static, V: 'static>(a: &str, b: impl Serde__<K>, c: impl Serde__<V>) -> TestInput<K, V> { <TestInput<K, V>>::with(a, b, c) }
fn f2405<'s_, K: 'static, V: 'static>(a: &'s_ TestInput<K, V>, b: &mut TopologyTestDriver, c: impl Into<K>, d: V, e: i64) -> ProcessResult { <TestInput<K, V>>::pipe(a, b, c, d, e) }
fn f2406<'s_, K: 'static, V: 'static>(a: &'s_ TestInput<K, V>, b: &mut TopologyTestDriver, c: &TestRecord<K, V>) -> ProcessResult { <TestInput<K, V>>::pipe_record(a, b, c) }
fn f2407<'s_, K: 'static, V: 'static, IK: Into<K>>(a: &'s_ TestInput<K, V>, b: &mut TopologyTestDriver, c: impl IntoIterator<Item = (IK, V, i64)>) -> ProcessResult { <TestInput<K, V>>::pipe_all::<IK>(a, b, c) }
fn f2408<K: 'static, V: 'static>(a: &str) -> TestOutput<K, V> where K: DefaultSerde, V: DefaultSerde { <TestOutput<K, V>>::of(a) }
fn f2409<K: 'static, V: 'static>(a: &str, b: impl Serde__<K>, c: impl Serde__<V>) -> TestOutput<K, V> { <TestOutput<K, V>>::with(a, b, c) }
fn f2410<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Option<TestRecord<K, V>>> { <TestOutput<K, V>>::read_record(a, b) }
fn f2411<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Option<(K, V)>> { <TestOutput<K, V>>::read_key_value(a, b) }
fn f2412<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Option<V>> { <TestOutput<K, V>>::read_value(a, b) }
fn f2413<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Vec<TestRecord<K, V>>> { <TestOutput<K, V>>::read_records_to_list(a, b) }
fn f2414<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Vec<(K, V)>> { <TestOutput<K, V>>::read_key_values_to_list(a, b) }
fn f2415<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<BTreeMap<K, V>> where K: Ord { <TestOutput<K, V>>::read_key_values_to_map(a, b) }
fn f2416<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &mut TopologyTestDriver) -> ProcessResult<Vec<V>> { <TestOutput<K, V>>::read_values_to_list(a, b) }
fn f2417<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &TopologyTestDriver) -> usize { <TestOutput<K, V>>::queue_size(a, b) }
fn f2418<'s_, K: 'static, V: 'static>(a: &'s_ TestOutput<K, V>, b: &TopologyTestDriver) -> bool { <TestOutput<K, V>>::is_empty(a, b) }
fn f2419<'s_>(a: &'s_ TopicLimits, b: i64) -> bool { <TopicLimits>::has_rejected(a, b) }
fn f2420<'c>(a: impl Fn(&str) -> Option<&'c str>) -> TopicSettings { <TopicSettings>::of(a) }
fn f2421<'s_>(a: &'s_ TopicSettings, b: i64, c: i64) -> Option<TimeLimit> { <TopicSettings>::exceeded(a, b, c) }
fn f2422() -> UnsafeSetting { <UnsafeSetting>::log_append_time() }
fn f2423(a: Retention) -> i64 { <Retention>::max_age_ms(a) }
fn f2424(a: Retention, b: &str, c: i64) -> String { <Retention>::describe(a, b, c) }
fn f2425(a: &str) -> Topics { <Topics>::new(a) }
fn f2426<'s_>(a: &'s_ mut Topics, b: &str, c: i32) { <Topics>::set_partitions(a, b, c) }
fn f2427<'s_>(a: &'s_ Topics, b: &str) -> Option<i32> { <Topics>::partitions(a, b) }
fn f2428<'s_>(a: &'s_ mut Topics, b: Arc<dyn PartitionSource>) { <Topics>::set_source(a, b) }
fn f2429<'s_>(a: &'s_ mut Topics, b: &str, c: usize) { <Topics>::set_max_message_bytes(a, b, c) }
fn f2430<'s_>(a: &'s_ Topics, b: &str) -> Option<usize> { <Topics>::max_message_bytes(a, b) }
fn f2431<'s_>(a: &'s_ mut Topics, b: usize) { <Topics>::set_max_request_bytes(a, b) }
fn f2432<'s_>(a: &'s_ mut Topics, b: Arc<dyn LimitSource>) { <Topics>::set_limit_source(a, b) }
fn f2433<'s_>(a: &'s_ Topics, b: &TopologyPlan, c: TaskId) -> bool { <Topics>::explain(a, b, c) }
fn f2434<'s_>(a: &'s_ Topics) -> impl Iterator<Item = (&'s_ str, i32)> { <Topics>::iter(a) }
fn f2435<'s_>(a: &'s_ Topics, b: &str) -> String { <Topics>::internal(a, b) }
fn f2436<K: 'static>(a: &SharedSerde<K>, b: &str) -> KeyedJoin { <KeyedJoin>::new::<K>(a, b) }
fn f2437(a: KeyedJoin) -> KeyedJoin { <KeyedJoin>::merged(a) }
fn f2438<'s_>(a: &'s_ Fate) -> &'static str { <Fate>::word(a) }
fn f2439<'s_>(a: &'s_ LockedTopic, b: &str) -> String { <LockedTopic>::name(a, b) }
fn f2440<'s_>(a: &'s_ LockReport) -> Option<LockVerdict> { <LockReport>::verdict(a) }
fn f2441<'s_>(a: &'s_ TopologyLock) -> Vec<LockedChangelog> { <TopologyLock>::changelogs(a) }
fn f2442<'s_>(a: &'s_ TopologyLock) -> Vec<LockedRepartition> { <TopologyLock>::repartitions(a) }
fn f2443<'s_>(a: &'s_ TopologyLock, b: &TopologyLock) -> Vec<(String, Fate)> { <TopologyLock>::fates_of_stores(a, b) }
fn f2444<'s_>(a: &'s_ TopologyLock, b: &TopologyLock) -> Vec<(String, Fate)> { <TopologyLock>::fates_of_repartitions(a, b) }
fn f2445<'s_>(a: &'s_ TopologyLock, b: &str, c: &TopologyLock, d: &str) -> bool { <TopologyLock>::takes_over(a, b, c, d) }
fn f2446<'s_>(a: &'s_ TopologyLock, b: &str) -> Vec<String> { <TopologyLock>::outline(a, b) }
fn f2447<'s_>(a: &'s_ TopologyLock, b: &TopologyLock) -> Vec<String> { <TopologyLock>::rolling_hazards(a, b) }
fn f2448<'s_>(a: &'s_ TopologyLock, b: &str) -> Vec<LockedStore> { <TopologyLock>::stores_of(a, b) }
fn f2449(a: &Topology) -> Result<TopologyLock, TopologyError_> { <TopologyLock>::of(a) }
fn f2450<'s_>(a: &'s_ TopologyLock) -> String { <TopologyLock>::to_text(a) }
fn f2451(a: &str) -> Result<TopologyLock, LockError> { <TopologyLock>::parse(a) }
fn f2452<'s_>(a: &'s_ TopologyLock, b: &TopologyLock) -> LockReport { <TopologyLock>::compare(a, b) }
fn f2453(a: &str) -> SourceTopic { <SourceTopic>::external(a) }
fn f2454(a: &str) -> SourceTopic { <SourceTopic>::internal(a) }
fn f2455(a: ChangelogKind) -> ChangelogDefinition { <ChangelogDefinition>::new(a) }
fn f2456(a: &StoreSpec) -> ChangelogDefinition { <ChangelogDefinition>::of(a) }
fn f2457(a: ChangelogDefinition, b: BTreeMap<String, String>) -> ChangelogDefinition { <ChangelogDefinition>::with_configs(a, b) }
fn f2458(a: ChangelogDefinition, b: &str) -> ChangelogDefinition { <ChangelogDefinition>::in_source_topic(a, b) }
fn f2459(a: StoreSpec, b: Option<ChangelogDefinition>, c: Arc<dyn StoreFactory>) -> StoreDefinition { <StoreDefinition>::new(a, b, c) }
fn f2460(a: StoreDefinition, b: &TopologyConfig) -> StoreDefinition { <StoreDefinition>::by(a, b) }
fn f2461<'m, 's_>(a: &'s_ Topology, b: &TopologyPlan, c: impl Iterator<Item = (&'m str, &'m str)>) -> usize { <Topology>::due_timers(a, b, c) }
fn f2462<'m, 's_>(a: &'s_ Topology, b: &TopologyPlan, c: impl Iterator<Item = (&'m str, &'m str)>, d: Option<i64>) -> usize { <Topology>::timers_due_by(a, b, c, d) }
fn f2463<'s_>(a: &'s_ mut Topology, b: Attachment) -> &'s_ mut Topology { <Topology>::attach(a, b) }
fn f2464<'s_, T: Any>(a: &'s_ Topology) -> impl Iterator<Item = &'s_ T> { <Topology>::attachments::<T>(a) }
fn f2465() -> Topology { <Topology>::new() }
fn f2466<'s_>(a: &'s_ mut Topology, b: &str, c: Vec<SourceTopic>, d: AutoOffsetReset, e: Arc<dyn SourceFactory>) -> &'s_ mut Topology { <Topology>::add_source(a, b, c, d, e) }
fn f2467<'s_>(a: &'s_ mut Topology, b: &str, c: TopicPattern, d: AutoOffsetReset, e: Arc<dyn SourceFactory>) -> &'s_ mut Topology { <Topology>::add_pattern_source(a, b, c, d, e) }
fn f2468<'s_>(a: &'s_ mut Topology, b: &str, c: &[&str], d: Arc<dyn NodeFactory>) -> &'s_ mut Topology { <Topology>::add_processor(a, b, c, d) }
fn f2469<'s_>(a: &'s_ mut Topology, b: &str, c: &[&str], d: SinkTopic, e: Arc<dyn NodeFactory>) -> &'s_ mut Topology { <Topology>::add_sink(a, b, c, d, e) }
fn f2470<'s_>(a: &'s_ mut Topology, b: StoreDefinition) -> &'s_ mut Topology { <Topology>::add_store(a, b) }
fn f2471<'s_>(a: &'s_ mut Topology, b: &str, c: &str) -> &'s_ mut Topology { <Topology>::connect_store(a, b, c) }
fn f2472<'s_>(a: &'s_ mut Topology, b: StoreDefinition, c: &str, d: (&str, Arc<dyn SourceFactory>), e: (&str, Arc<dyn NodeFactory>)) -> &'s_ mut Topology { <Topology>::add_global_store(a, b, c, d, e) }
fn f2473<'s_>(a: &'s_ mut Topology, b: Vec<SourceTopic>) -> &'s_ mut Topology { <Topology>::copartition(a, b) }
fn f2474<'s_>(a: &'s_ Topology) -> impl Iterator<Item = &'s_ Arc<str>> { <Topology>::store_names(a) }
fn f2475<'s_>(a: &'s_ Topology, b: &str) -> Option<&'s_ StoreSpec> { <Topology>::store_spec(a, b) }
fn f2476<'s_>(a: &'s_ Topology) -> impl Iterator<Item = &'s_ Arc<str>> { <Topology>::repartition_topic_names(a) }
fn f2477<'s_>(a: &'s_ mut Topology, b: &str, c: Option<i32>) -> &'s_ mut Topology { <Topology>::repartition_topic(a, b, c) }
fn f2478<'s_>(a: &'s_ mut Topology, b: &str, c: &str) -> &'s_ mut Topology { <Topology>::declare_operator_clock(a, b, c) }
fn f2479<'s_>(a: &'s_ Topology) -> &'s_ [NodeDefinition] { <Topology>::nodes(a) }
fn f2480<'s_>(a: &'s_ Topology, b: &str) -> Option<&'s_ StoreDefinition> { <Topology>::store(a, b) }
fn f2481<'s_>(a: &'s_ Topology) -> impl Iterator<Item = &'s_ StoreDefinition> { <Topology>::stores(a) }
fn f2482<'s_>(a: &'s_ Topology) -> &'s_ [GlobalStoreDefinition] { <Topology>::global_stores(a) }
fn f2483<'s_>(a: &'s_ Topology) -> String { <Topology>::describe(a) }
fn f2484<'s_>(a: &'s_ Topology, b: &TopologyPlan, c: impl Fn(&str) -> Option<i32>) -> Result<ResolvedTopics, TopologyError_> { <Topology>::resolve_existing(a, b, c) }
fn f2485<'s, 's_>(a: &'s_ Topology, b: &'s SubtopologyPlan) -> BTreeSet<&'s Arc<str>> { <Topology>::store_inputs(a, b) }
fn f2486<'s_>(a: &'s_ mut Topology, b: &str) -> &'s_ mut Topology { <Topology>::require_history(a, b) }
fn f2487<'s_>(a: &'s_ Topology) -> impl Iterator<Item = &'s_ str> { <Topology>::required_history(a) }
fn f2488<'s_>(a: &'s_ mut Topology, b: &str) -> &'s_ mut Topology { <Topology>::load_history_first(a, b) }
fn f2489<'s_>(a: &'s_ mut Topology, b: &str, c: KeyedJoin, d: Vec<Vec<SourceTopic>>) -> &'s_ mut Topology { <Topology>::join_by_key(a, b, c, d) }
fn f2490<'s_>(a: &'s_ mut Topology, b: &str) -> &'s_ mut Topology { <Topology>::assume_copartitioned(a, b) }
fn f2491<'s_>(a: &'s_ mut Topology, b: &str) -> &'s_ mut Topology { <Topology>::load_first(a, b) }
fn f2492<'s_>(a: &'s_ mut Topology, b: TopologyConfig) -> &'s_ mut Topology { <Topology>::built_with(a, b) }
fn f2493<'s_>(a: &'s_ Topology, b: &StreamsConfig) -> Result<(), TopologyError_> { <Topology>::check_config(a, b) }
fn f2494<'s_>(a: &'s_ mut Topology, b: &str) -> &'s_ mut Topology { <Topology>::declare_partial_results(a, b) }
fn f2495(a: Topology, b: &StreamsConfig) -> Topology { <Topology>::with_time_settings(a, b) }
fn f2496<'s_>(a: &'s_ mut Topology, b: &str) -> &'s_ mut Topology { <Topology>::pack_by_default(a, b) }
fn f2497<'s_>(a: &'s_ mut Topology, b: &str, c: i64) -> &'s_ mut Topology { <Topology>::declare_delay(a, b, c) }
fn f2498<'s_>(a: &'s_ Topology, b: &TopologyPlan) -> Option<String> { <Topology>::order_warning(a, b) }
fn f2499<'s_>(a: &'s_ Topology) -> BTreeSet<Arc<str>> { <Topology>::outputs(a) }
fn f2500<'s_>(a: &'s_ Topology) -> impl Iterator<Item = &'s_ str> { <Topology>::dynamic_sinks(a) }
fn f2501<'s_>(a: &'s_ Topology) -> BTreeSet<Arc<str>> { <Topology>::table_inputs(a) }
fn f2502<'s_>(a: &'s_ Topology, b: &BTreeMap<String, String>) -> Result<Topology, TopologyError_> { <Topology>::with_outputs(a, b) }
fn f2503<'s_>(a: &'s_ Topology) -> impl Iterator<Item = (&'s_ str, &'s_ TopicPattern)> { <Topology>::source_patterns(a) }
fn f2504<'a, 's_>(a: &'s_ Topology, b: impl IntoIterator<Item = &'a str>) -> Topology { <Topology>::with_topics(a, b) }
fn f2505<'s_>(a: &'s_ Topology) -> Result<(), TopologyError_> { <Topology>::check_for_streams_group(a) }
fn f2506<'s_>(a: &'s_ Topology, b: &str, c: &InternalTopicDefaults) -> Result<TopologyPlan, TopologyError_> { <Topology>::plan(a, b, c) }
fn f2507<'s_>(a: &'s_ Topology) -> String { <Topology>::to_mermaid(a) }
fn f2508<'s_>(a: &'s_ Topology) -> String { <Topology>::to_dot(a) }
fn f2509<'s_>(a: &'s_ Topology) -> Value { <Topology>::to_json_graph(a) }
fn f2510<'s_>(a: &'s_ Topology) -> Result<(), TopologyError_> { <Topology>::validate(a) }
fn f2511() -> Optimization { <Optimization>::ALL }
fn f2512(a: &str) -> Result<Optimization, TopologyError_> { <Optimization>::parse(a) }
fn f2513(a: &StreamsConfig) -> TopologyConfig { <TopologyConfig>::of(a) }
fn f2514(a: &str) -> Result<TopicPattern, TopologyError_> { <TopicPattern>::new(a) }
fn f2515<'s_>(a: &'s_ TopicPattern) -> &'s_ str { <TopicPattern>::as_str(a) }
fn f2516<'s_>(a: &'s_ TopicPattern, b: &str) -> bool { <TopicPattern>::matches(a, b) }
fn f2517<K: 'static>(a: &SharedSerde<K>, b: fn(&[u8]) -> Option<&[u8]>) -> KeyPart { <Placement>::key_part::<K>(a, b) }
fn f2518<K: 'static>(a: &SharedSerde<K>) -> Placement { <Placement>::by_key::<K>(a) }
fn f2519<'s_>(a: &'s_ SubtopologyPlan) -> impl Iterator<Item = &'s_ Arc<str>> { <SubtopologyPlan>::external_sources(a) }
fn f2520<'s_>(a: &'s_ SubtopologyPlan, b: &str) -> bool { <SubtopologyPlan>::reads_repartition(a, b) }
fn f2521<'s_>(a: &'s_ TopologyPlan, b: u32) -> Option<&'s_ SubtopologyPlan> { <TopologyPlan>::subtopology(a, b) }
fn f2522<'s_>(a: &'s_ TopologyPlan, b: &str) -> bool { <TopologyPlan>::reads_repartition(a, b) }
fn f2523<'s_>(a: &'s_ TopologyPlan) -> Vec<&'s_ InternalTopic> { <TopologyPlan>::internal_topics(a) }
fn f2524<'s_>(a: &'s_ TopologyPlan, b: impl Fn(&str) -> Option<i32>) -> Result<ResolvedTopics, TopologyError_> { <TopologyPlan>::resolve(a, b) }
fn f2525<'s_>(a: &'s_ TopologyPlan) -> GroupTopology { <TopologyPlan>::group_topology(a) }
fn f2526<'s_>(a: &'s_ ResolvedTopics) -> impl Iterator<Item = (&'s_ Arc<str>, i32)> { <ResolvedTopics>::internal(a) }
fn f2527<'s_>(a: &'s_ ResolvedTopics) -> impl Iterator<Item = TaskId> { <ResolvedTopics>::task_ids(a) }
fn f2528<'s_>(a: &'s_ ResolvedTopics, b: impl Fn(&str) -> Option<i32>) -> Result<(), TopologyError_> { <ResolvedTopics>::check_existing(a, b) }
fn f2529(a: &Headers) -> Option<TraceContext> { <TraceContext>::of(a) }
fn f2530(a: &[u8]) -> Option<TraceContext> { <TraceContext>::parse(a) }
fn f2531(a: TraceContext, b: &mut Headers) { <TraceContext>::write_to(a, b) }
fn f2532(a: &Headers) -> Option<String> { <TraceContext>::trace_id_of(a) }
fn f2533(a: AsyncCalls) -> impl Clone + Send + Sync { a }
fn f2534<'e0>(a: AsyncCalls) -> impl From<&'e0 str> { a }
fn f2535(a: Lookups) -> impl Clone + From<AsyncCalls> + Send + Sync { a }
fn f2536<'e0>(a: Lookups) -> impl From<&'e0 str> { a }
fn f2537(a: Attempt) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2538(a: PauseInput) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f2539(a: CallTimedOut) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Copy + Send + Sync { a }
fn f2540(a: ClientIds) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2541(a: OAuthBearerToken) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2542(a: OAuthBearerTokenCallback) -> impl Clone + PartialEq + Debug + Send + Sync { a }
fn f2543(a: Properties) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2544(a: ProcessingGuarantee) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2545(a: ProcessingOrder) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2546(a: GroupProtocol) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2547(a: OnError) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2548(a: OffsetReset) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2549(a: Type) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2550(a: Class) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2551(a: Key__) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f2552(a: ConfigProblem) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f2553(a: ConfigWarning) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f2554(a: ConfigError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f2555(a: StreamsConfig) -> impl Clone + PartialEq + Debug + Send + Sync { a }
fn f2556(a: LetterFilter) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2557(a: Redriven) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2558(a: RedriveDecision) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Copy + Send + Sync { a }
fn f2559<'f>(a: RedrivePlanner<'f>) -> impl Clone + Debug + Send + Sync { a }
fn f2560(a: FailedRecord) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2561(a: Error____) -> impl From<TopologyError_> + Error__ + Debug + Display + Send + Sync { a }
fn f2562(a: FailurePlace) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f2563(a: EventId) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Display + Hash + Send + Sync + FromStr<Err = Box<dyn Error__ + Sync + Send>> + DefaultSerde<Serde = EventIdText> { a }
fn f2564(a: EventIdText) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<EventId> { a }
fn f2565(a: SinkMark) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2566(a: Outage) -> impl Send { a }
fn f2567(a: TaskActivity) -> impl Clone + PartialEq + Default + Debug + Send + Sync { a }
fn f2568(a: WatermarkActivity) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2569(a: NodeActivity) -> impl Clone + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2570(a: InputActivity) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2571(a: StoreSize) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2572(a: ActivitySampler) -> impl Default + Send + Sync { a }
fn f2573(a: DroppedRecords) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2574<'de>(a: DroppedRecords) -> impl Deserialize<'de> { a }
fn f2575(a: ReportedDrops) -> impl Default + Debug + Send + Sync { a }
fn f2576(a: RecordFailure) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2577<T: Debug>(a: Latest<T>) -> impl Debug { a }
fn f2578<T>(a: Latest<T>) -> impl Default { a }
fn f2579(a: Recording) -> impl Clone + Default + Debug + Copy + Send + Sync { a }
fn f2580(a: TaskMeters) -> impl Default + Debug { a }
fn f2581(a: NodeMeter) -> impl Debug + Send { a }
fn f2582(a: Direction) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2583(a: TopicMeter) -> impl Debug + Send { a }
fn f2584(a: StoreOp) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2585(a: StoreMeter) -> impl Debug + Send { a }
fn f2586(a: OpenIterator) -> impl Debug { a }
fn f2587<'a>(a: TaskSight<'a>) -> impl Send + Sync { a }
fn f2588(a: Problem) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2589(a: ProblemCount) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2590(a: Samples) -> impl Default + Debug + Send { a }
fn f2591(a: Severity) -> impl Serialize + Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Display + Copy + Send + Sync { a }
fn f2592(a: LogEnds_) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2593(a: ClientReport) -> impl Clone + PartialEq + Default + Debug + Send + Sync { a }
fn f2594(a: RecordingLevel) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Default + Debug + Copy + Send + Sync { a }
fn f2595(a: Group) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2596(a: Kind) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2597(a: Unit) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2598(a: Origin_) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2599(a: Metric) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2600(a: WarmUp) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2601(a: HandOver) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2602(a: Change_) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f2603(a: Changed) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2604(a: OperationsStatus) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2605<P, K: 'static, V: 'static, VOut: 'static>(a: FixedKey<P>) -> impl Processor<K, V, K, VOut> where P: FixedKeyProcessor<K, V, VOut> { a }
fn f2606<P, F: Fn() -> P + Send + Sync + 'static>(a: F) -> impl ProcessorSupplier<P> { a }
fn f2607<'e0, KOut, VOut>(a: ProcessorContext<'e0, KOut, VOut>) -> impl DerefMut + Deref<Target = TaskContext> { a }
fn f2608(a: ForwardFailed) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f2609(a: OperatorTime) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2610(a: OutputTopic) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2611(a: ErrorStage) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2612(a: TaskCounters) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2613<K: 'static, V: 'static>(a: DelayedSource<K, V>) -> impl SourceFactory { a }
fn f2614(a: DropReason) -> impl Clone + Eq + PartialEq + Debug + Display + Copy + Send + Sync { a }
fn f2615<'a, K: Debug + ?Sized, V: Debug + ?Sized>(a: Box<FixedKeyRecord<'a, K, V>>) -> Box<impl Debug + ?Sized> { a }
fn f2616<'e0, K: ?Sized, V: ?Sized>(a: Box<FixedKeyRecord<'e0, K, V>>) -> Box<impl Clone + Copy + ?Sized> { a }
fn f2617<'e0, K, VOut>(a: FixedKeyContext<'e0, K, VOut>) -> impl DerefMut + Deref<Target = TaskContext> { a }
fn f2618(a: Decision) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2619(a: ProductionDecision) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2620(a: DeadLetter) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2621<D: Clone>(a: HandlerResponse<D>) -> impl Clone { a }
fn f2622<D: Debug>(a: HandlerResponse<D>) -> impl Debug { a }
fn f2623<D>(a: HandlerResponse<D>) -> impl From<D> { a }
fn f2624(a: ErrorContext) -> impl Clone + Debug + Send + Sync { a }
fn f2625(a: LogAndFail) -> impl Clone + Default + Debug + Copy + Send + Sync + DeserializationHandler + ProcessingHandler + ProductionHandler { a }
fn f2626(a: LogAndContinue) -> impl Clone + Default + Debug + Copy + Send + Sync + DeserializationHandler + ProcessingHandler + ProductionHandler { a }
fn f2627(a: ErrorHandlers) -> impl Clone + Default + Send + Sync { a }
fn f2628(a: AnyNode) -> impl Clone { a }
fn f2629<F>(a: F) -> impl NodeFactory where F: Fn(&mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError_> + Send + Sync { a }
fn f2630<K: 'static, V: 'static>(a: TypedSink<K, V>) -> impl NodeFactory { a }
fn f2631<'a>(a: RawRecord<'a>) -> impl Clone + Copy + Send + Sync { a }
fn f2632<F>(a: F) -> impl SourceFactory where F: Fn(&mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError_> + Send + Sync { a }
fn f2633<K: 'static, V: 'static>(a: TypedSource<K, V>) -> impl SourceFactory { a }
fn f2634<K: 'static, V: 'static>(a: ExtractingSource<K, V>) -> impl SourceFactory { a }
fn f2635(a: PunctuationType) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2636(a: PunctuatorId) -> impl Clone + Eq + PartialEq + Debug + Hash + Copy + Send + Sync { a }
fn f2637(a: RecordContext_) -> impl Clone + Debug { a }
fn f2638<'a>(a: SourceRow<'a>) -> impl Clone + Copy + Send + Sync { a }
fn f2639(a: Partitions) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2640<K, V>(a: SinkTarget<K, V>) -> impl Clone { a }
fn f2641(a: RecordTimes) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2642<K, V>(a: Timestamps<K, V>) -> impl Clone { a }
fn f2643(a: Bound_) -> impl Clone + Eq + PartialEq + Debug + Copy { a }
fn f2644(a: TooLarge) -> impl Debug + Display { a }
fn f2645(a: StoreInfo) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2646(a: StandbyFreshness) -> impl Clone + Debug + Send + Sync { a }
fn f2647(a: ComputedValues) -> impl Clone { a }
fn f2648(a: QueryError) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f2649(a: QueryDecision) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2650(a: HostInfo) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Display + Hash + Send + Sync { a }
fn f2651(a: StreamsMetadata) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2652(a: KeyQueryMetadata) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2653(a: HostMap) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2654(a: LocalStores) -> impl Send + Sync { a }
fn f2655(a: KeyRoute) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2656(a: QueryRegistry) -> impl Default + Debug + Send + Sync { a }
fn f2657(a: ServedTask) -> impl Debug + Send + Sync { a }
fn f2658(a: AssignedTasks) -> impl Debug + Send + Sync { a }
fn f2659<T>(a: QueryRows<T>) -> impl Iterator<Item = Result<T, QueryError>> { a }
fn f2660(a: StoreSerdes) -> impl Clone + Debug + Send + Sync { a }
fn f2661<K, V>(a: RowSerdes<K, V>) -> impl Clone { a }
fn f2662(a: KeyValueKind) -> impl Debug + Send + Sync + StoreView { a }
fn f2663(a: WindowKind) -> impl Debug + Send + Sync + StoreView { a }
fn f2664(a: SessionKind) -> impl Debug + Send + Sync + StoreView { a }
fn f2665(a: VersionedKind) -> impl Debug + Send + Sync + StoreView { a }
fn f2666<T, K, V>(a: ReadOnlyStore<T, K, V>) -> impl Clone { a }
fn f2667(a: Freshness) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2668(a: Isolation) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2669(a: StoreRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2670(a: StoreRole) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2671(a: AnswerSource) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2672(a: QueryRow) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2673(a: StoreAnswer) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2674<T: Clone>(a: Answer___<T>) -> impl Clone { a }
fn f2675<T: Debug>(a: Answer___<T>) -> impl Debug { a }
fn f2676<T: PartialEq>(a: Answer___<T>) -> impl PartialEq { a }
fn f2677<T: Eq>(a: Answer___<T>) -> impl Eq { a }
fn f2678(a: BufferedRows) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2679(a: RestoreEvent) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2680(a: StorePosition) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2681(a: StandbyEvent) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2682(a: EndedRestore) -> impl Send + Sync { a }
fn f2683(a: ChangelogReader) -> impl Default + Send + Sync { a }
fn f2684(a: Assignment_) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2685(a: ChangelogRestore) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2686(a: RestoreJob) -> impl Debug + Send + Sync { a }
fn f2687(a: Restored) -> impl Send + Sync { a }
fn f2688(a: RestoreFailure) -> impl From<Box<Error____>> + From<CallFailure> + Debug + Send + Sync { a }
fn f2689(a: FailureClass) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2690(a: CallFailure) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2691(a: RestoreProgress) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2692(a: SuspendReason) -> impl Clone + Eq + PartialEq + Debug + Hash + Copy + Send + Sync { a }
fn f2693(a: SuspendedStandby) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2694(a: RestoreListeners) -> impl Clone + Default + Debug + Send + Sync { a }
fn f2695(a: LogCheck) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2696(a: LogStatus) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2697(a: SourceRows) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2698(a: StallDetector) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2699(a: StallEvent) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2700(a: Replayed) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2701(a: TopicFacts_) -> impl Clone + Debug + Copy { a }
fn f2702(a: Evidence) -> impl Clone + Eq + PartialEq + Debug + Copy { a }
fn f2703(a: Finding_) -> impl Debug { a }
fn f2704(a: GroupIdentity) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2705(a: ResetTo) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2706(a: StartAt) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Copy + Send + Sync { a }
fn f2707(a: Effect_) -> impl Debug + Send + Sync { a }
fn f2708(a: Reports) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2709(a: Undelivered) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2710(a: Outcome) -> impl Debug + Send + Sync { a }
fn f2711(a: EndingInputs) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2712(a: GlobalState) -> impl Send + Sync { a }
fn f2713(a: GuardSettings) -> impl Clone + Default + Debug { a }
fn f2714(a: LoginWatch) -> impl Default + Debug + Send + Sync { a }
fn f2715(a: Controls) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2716(a: ProgressRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2717(a: ProgressResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2718(a: RuntimeSettings) -> impl Clone + Default + Debug + Send + Sync { a }
fn f2719<F: Fn(TaskId, Vec<StoreSpec>) -> Result<TaskState, StateError> + Send>(a: F) -> impl StateOpener { a }
fn f2720(a: CoreParts) -> impl Send { a }
fn f2721(a: RetainedStores) -> impl Default + Debug + Send + Sync { a }
fn f2722(a: HangingTransaction) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2723(a: CommitSample) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2724(a: AbortReason) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2725(a: CoreTotals) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2726(a: TaskPhase) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2727(a: TaskStatus) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2728(a: CoreStatus) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2729(a: ThreadLoop) -> impl Debug + Send + Sync { a }
fn f2730(a: StreamThreadExceptionResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2731(a: ThreadFailureAction) -> impl Debug + Send + Sync { a }
fn f2732(a: FailureLog) -> impl Default + Debug + Send + Sync { a }
fn f2733(a: SnapshotOwner) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2734<'a>(a: TaskSnapshot<'a>) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f2735(a: SnapshotWanted) -> impl Clone + Debug + Send + Sync { a }
fn f2736(a: SavedSnapshot) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2737(a: LoadedSnapshot) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2738<'a>(a: Transfer<'a>) -> impl Clone + Copy + Send + Sync { a }
fn f2739<'e0>(a: Transfer<'e0>) -> impl Debug { a }
fn f2740(a: CacheBudget) -> impl Default + Debug + Send { a }
fn f2741(a: Changelog) -> impl Clone + Debug + Send + Sync { a }
fn f2742(a: GlobalStores) -> impl Clone + Default + Debug + Send + Sync { a }
fn f2743(a: CloseTimes) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2744<K: 'static>(a: UnmatchedStore<K>) -> impl ManagedStore { a }
fn f2745(a: JoinWindowOptions) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f2746<K: 'static, V: 'static>(a: JoinWindowStore<K, V>) -> impl ManagedStore { a }
fn f2747<K: 'static>(a: KeyValueLayout<K>) -> impl Layout<Key = K> { a }
fn f2748<K: 'static>(a: WindowLayout<K>) -> impl InWindows<K> + Layout<Key = Windowed_<K>> { a }
fn f2749<K: 'static>(a: SessionLayout<K>) -> impl InWindows<K> + Layout<Key = Windowed_<K>> { a }
fn f2750<K: 'static, V: 'static>(a: LruStore<K, V>) -> impl ManagedStore { a }
fn f2751<V: Clone>(a: ValueAndTimestamp<V>) -> impl Clone { a }
fn f2752<V: Debug>(a: ValueAndTimestamp<V>) -> impl Debug { a }
fn f2753<V: PartialEq>(a: ValueAndTimestamp<V>) -> impl PartialEq { a }
fn f2754<V: Eq>(a: ValueAndTimestamp<V>) -> impl Eq { a }
fn f2755<K: 'static, V: 'static>(a: SuppressBuffer<K, V>) -> impl ManagedStore { a }
fn f2756<K: 'static>(a: TimerStore<K>) -> impl ManagedStore { a }
fn f2757<K: 'static, V: 'static>(a: TtlStore<K, V>) -> impl ManagedStore { a }
fn f2758<L: Layout, V: 'static>(a: TypedStore<L, V>) -> impl ManagedStore { a }
fn f2759<K: 'static, V: 'static>(a: VersionedStore<K, V>) -> impl ManagedStore { a }
fn f2760(a: StoreBuilder) -> impl Clone { a }
fn f2761(a: StoreFormats) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2762(a: TaskStores) -> impl Clone + Default { a }
fn f2763(a: StoredBytes) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2764<K: 'static, V: 'static>(a: Rows_<K, V>) -> impl Iterator<Item = Result<(K, ValueAndTimestamp<V>), Box<Error____>>> { a }
fn f2765<K: 'static, V>(a: TableStore<K, V>) -> impl Clone { a }
fn f2766(a: Timer) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2767<K: 'static, V: 'static>(a: TtlIter<K, V>) -> impl Iterator<Item = Result<(K, ValueAndTimestamp<V>), Box<Error____>>> { a }
fn f2768<V: Debug>(a: Update<V>) -> impl Debug { a }
fn f2769(a: StoreOptions) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f2770<V: Clone>(a: VersionedValue<V>) -> impl Clone { a }
fn f2771<V: Debug>(a: VersionedValue<V>) -> impl Debug { a }
fn f2772<V: PartialEq>(a: VersionedValue<V>) -> impl PartialEq { a }
fn f2773<V: Eq>(a: VersionedValue<V>) -> impl Eq { a }
fn f2774(a: StoredWindow) -> impl Clone + Debug + Send + Sync { a }
fn f2775(a: CommittedOffset) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2776(a: ProducerSession) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2777(a: TransactionError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Copy + Send + Sync { a }
fn f2778(a: MemoryBroker) -> impl Default + Debug + Send + Sync { a }
fn f2779(a: MemoryConsumer) -> impl Default + Debug + Send + Sync { a }
fn f2780(a: DriverOptions) -> impl Clone + Default + Send + Sync { a }
fn f2781(a: LogRecord) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2782(a: Log) -> impl Clone + Default + Debug + Send + Sync { a }
fn f2783(a: MemoryShell) -> impl Send + Sync { a }
fn f2784<K: Clone, V: Clone>(a: TestRecord<K, V>) -> impl Clone { a }
fn f2785<K: Debug, V: Debug>(a: TestRecord<K, V>) -> impl Debug { a }
fn f2786<K: PartialEq, V: PartialEq>(a: TestRecord<K, V>) -> impl PartialEq { a }
fn f2787<K: Eq, V: Eq>(a: TestRecord<K, V>) -> impl Eq { a }
fn f2788(a: ProducerLimits) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2789(a: TopicLimits) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2790(a: TopicSettings) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2791(a: TimeLimit) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2792(a: RejectedRecords) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2793<'c>(a: Actual<'c>) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f2794(a: UnsafeSetting) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2795(a: Retention) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2796(a: Topics) -> impl Clone + Default + Debug + Send + Sync { a }
fn f2797(a: TopologyError_) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f2798(a: KeyedJoin) -> impl Clone + Send + Sync { a }
fn f2799(a: Fate) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2800(a: LockedChangelog) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2801(a: LockedRepartition) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2802(a: LockedTopic) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2803(a: LockError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f2804(a: LockVerdict) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Display + Copy + Send + Sync { a }
fn f2805(a: LockFinding) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f2806(a: LockReport) -> impl Clone + Eq + PartialEq + Default + Debug + Display + Send + Sync { a }
fn f2807(a: LockedStore) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2808(a: TopologyLock) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2809(a: AutoOffsetReset) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2810(a: SourceTopic) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Send + Sync { a }
fn f2811(a: SinkTopic) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2812(a: NodeKind) -> impl Clone + Send + Sync { a }
fn f2813(a: NodeDefinition) -> impl Clone + Send + Sync { a }
fn f2814(a: ChangelogKind) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2815(a: ChangelogDefinition) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2816(a: StoreDefinition) -> impl Clone + Send + Sync { a }
fn f2817(a: GlobalStoreDefinition) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2818(a: Topology) -> impl Clone + Default + Send + Sync { a }
fn f2819(a: Optimization) -> impl Clone + Eq + PartialEq + Default + Debug + Display + Copy + Send + Sync { a }
fn f2820(a: DslStore) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2821(a: DslStoreFormat) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2822(a: TopologyConfig) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2823(a: TimeSettings) -> impl Clone + Eq + PartialEq + Default + Debug + Copy { a }
fn f2824(a: TopicPattern) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2825(a: Placement) -> impl Clone + Default + Send + Sync { a }
fn f2826(a: InternalTopic) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2827(a: ChangelogPlan) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2828(a: SubtopologyPlan) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2829(a: GlobalPlan) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2830(a: TopologyPlan) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + TaskPlan<Resolved = ResolvedTopics> { a }
fn f2831(a: ResolvedTopics) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2832(a: InternalTopicDefaults) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2833(a: TraceContext) -> impl Clone + Eq + PartialEq + Debug + Display + Copy + Send + Sync { a }
fn f2834<'a>(a: SpanStart<'a>) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f2835<'a>(a: Operation<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2836(a: Tracing) -> impl Clone + PartialEq + Debug + Send + Sync { a }
fn f2837<P: TaskPlan>(a: &P, b: &P::Resolved, c: impl Fn(&str) -> Option<(i32, TopicId)>) -> TaskLayout { <TaskLayout>::new::<P>(a, b, c) }
fn f2838<'s_>(a: &'s_ TaskLayout) -> impl Iterator<Item = TaskId> { <TaskLayout>::task_ids(a) }
fn f2839<'s_>(a: &'s_ TaskLayout) -> impl Iterator<Item = TaskId> { <TaskLayout>::stateful_ids(a) }
fn f2840<'a, 's_>(a: &'s_ TaskLayout, b: impl IntoIterator<Item = &'a TaskId>) -> Vec<TopicPartitions> { <TaskLayout>::partitions_of(a, b) }
fn f2841<'s_>(a: &'s_ ClassicMember) -> Option<BTreeSet<String>> { <ClassicMember>::processes(a) }
fn f2842<'s_>(a: &'s_ ClassicMember) -> bool { <ClassicMember>::inherits_assignment(a) }
fn f2843<'a, 's_>(a: &'s_ mut ClassicMember, b: &TaskLayout, c: impl Iterator<Item = &'a [u8]>, d: i64) { <ClassicMember>::on_inherited(a, b, c, d) }
fn f2844<'s_>(a: &'s_ mut ClassicMember, b: JoinGroupResponse, c: i64) -> Coordination { <ClassicMember>::on_joined(a, b, c) }
fn f2845<'s_>(a: &'s_ mut ClassicMember, b: &SyncGroupResponse, c: i64) -> Coordination { <ClassicMember>::on_synced(a, b, c) }
fn f2846<'s_>(a: &'s_ mut ClassicMember, b: CodeResponse, c: i64) -> Coordination { <ClassicMember>::on_heartbeat(a, b, c) }
fn f2847<'s_>(a: &'s_ mut ClassicMember, b: CodeResponse) -> Coordination { <ClassicMember>::on_left(a, b) }
fn f2848<'s_>(a: &'s_ mut ClassicMember, b: TopicsReport, c: i64) { <ClassicMember>::on_topics(a, b, c) }
fn f2849<'s_>(a: &'s_ mut ClassicMember, b: &str, c: i64) { <ClassicMember>::on_failure(a, b, c) }
fn f2850<'s_>(a: &'s_ mut ClassicMember, b: MembershipError) { <ClassicMember>::on_fatal(a, b) }
fn f2851(a: ClassicConfig, b: i64) -> ClassicMember { <ClassicMember>::new(a, b) }
fn f2852<'s_>(a: &'s_ mut ClassicMember, b: i32) { <ClassicMember>::prefer_session_timeout(a, b) }
fn f2853<'s_>(a: &'s_ mut ClassicMember, b: u64) { <ClassicMember>::take_over(a, b) }
fn f2854<'s_>(a: &'s_ ClassicMember) -> u64 { <ClassicMember>::assignment(a) }
fn f2855<'s_>(a: &'s_ mut ClassicMember) -> Option<MembershipEvent> { <ClassicMember>::pop_event(a) }
fn f2856<'s_>(a: &'s_ mut ClassicMember, b: i64) -> ClassicStep { <ClassicMember>::next(a, b) }
fn f2857<'s_>(a: &'s_ mut ClassicMember, b: i64) -> bool { <ClassicMember>::gives_up(a, b) }
fn f2858<'s_>(a: &'s_ mut ClassicMember, b: MembershipCommand, c: i64) { <ClassicMember>::on_command(a, b, c) }
fn f2859<'s_>(a: &'s_ ApiVersionsResponse, b: i16, c: i16) -> Option<i16> { <ApiVersionsResponse>::highest(a, b, c) }
fn f2860<'s_>(a: &'s_ ApiVersionsResponse) -> Option<i16> { <ApiVersionsResponse>::streams_version(a) }
fn f2861<'s_>(a: &'s_ JoinGroupResponse, b: i16, c: &mut Writer) { <JoinGroupResponse>::write(a, b, c) }
fn f2862<'s_>(a: &'s_ SyncGroupResponse, b: &mut Writer) { <SyncGroupResponse>::write(a, b) }
fn f2863<'s_>(a: &'s_ ConsumerHeartbeatResponse, b: &mut Writer) { <ConsumerHeartbeatResponse>::write(a, b) }
fn f2864<'s_>(a: &'s_ Subscription_) -> Vec<u8> { <Subscription_>::to_bytes(a) }
fn f2865(a: &[u8]) -> Result<Subscription_, WireError> { <Subscription_>::read(a) }
fn f2866<'s_>(a: &'s_ Assignment) -> Vec<u8> { <Assignment>::to_bytes(a) }
fn f2867(a: &[u8]) -> Result<Assignment, WireError> { <Assignment>::read(a) }
fn f2868<'s_>(a: &'s_ DescribedGroup, b: i16, c: &mut Writer) { <DescribedGroup>::write(a, b, c) }
fn f2869(a: &mut Reader<'_>) -> Result<HeartbeatRequest, WireError> { <HeartbeatRequest>::read(a) }
fn f2870<'s_>(a: &'s_ HeartbeatResponse, b: i16, c: &mut Writer) { <HeartbeatResponse>::write(a, b, c) }
fn f2871<'a>(a: &'a [u8]) -> Reader<'a> { <Reader<'a>>::new(a) }
fn f2872<'a, 's_>(a: &'s_ mut Reader<'a>, b: usize) -> Result<&'a [u8], WireError> { <Reader<'a>>::take(a, b) }
fn f2873<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<i8, WireError> { <Reader<'a>>::i8(a) }
fn f2874<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<i16, WireError> { <Reader<'a>>::i16(a) }
fn f2875<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<u16, WireError> { <Reader<'a>>::u16(a) }
fn f2876<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<i32, WireError> { <Reader<'a>>::i32(a) }
fn f2877<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<i64, WireError> { <Reader<'a>>::i64(a) }
fn f2878<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<bool, WireError> { <Reader<'a>>::bool(a) }
fn f2879<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<u32, WireError> { <Reader<'a>>::uvarint(a) }
fn f2880<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<Option<String>, WireError> { <Reader<'a>>::opt_string(a) }
fn f2881<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<String, WireError> { <Reader<'a>>::string(a) }
fn f2882<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<Option<String>, WireError> { <Reader<'a>>::short_string(a) }
fn f2883<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<Vec<u8>, WireError> { <Reader<'a>>::bytes(a) }
fn f2884<'a, 's_, T: Wire>(a: &'s_ mut Reader<'a>) -> Result<Option<Vec<T>>, WireError> { <Reader<'a>>::opt_list::<T>(a) }
fn f2885<'a, 's_, T: Wire>(a: &'s_ mut Reader<'a>) -> Result<Vec<T>, WireError> { <Reader<'a>>::list::<T>(a) }
fn f2886<'a, 's_, T: Wire>(a: &'s_ mut Reader<'a>) -> Result<Option<T>, WireError> { <Reader<'a>>::opt_struct::<T>(a) }
fn f2887<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<Vec<(u32, &'a [u8])>, WireError> { <Reader<'a>>::tags(a) }
fn f2888<'a, 's_>(a: &'s_ mut Reader<'a>) -> Result<(), WireError> { <Reader<'a>>::skip_tags(a) }
fn f2889<'a, 's_>(a: &'s_ Reader<'a>) -> Result<(), WireError> { <Reader<'a>>::end(a) }
fn f2890<'a, 's_, T: Wire>(a: &'s_ mut Reader<'a>) -> Result<T, WireError> { <Reader<'a>>::nested::<T>(a) }
fn f2891<'m>(a: &'m [u8], b: &str) -> Result<ServerFirst<'m>, String> { <ServerFirst<'m>>::read(a, b) }
fn f2892() -> Writer { <Writer>::new() }
fn f2893(a: Writer) -> Vec<u8> { <Writer>::into_bytes(a) }
fn f2894<'s_>(a: &'s_ mut Writer, b: i8) { <Writer>::i8(a, b) }
fn f2895<'s_>(a: &'s_ mut Writer, b: i16) { <Writer>::i16(a, b) }
fn f2896<'s_>(a: &'s_ mut Writer, b: u16) { <Writer>::u16(a, b) }
fn f2897<'s_>(a: &'s_ mut Writer, b: i32) { <Writer>::i32(a, b) }
fn f2898<'s_>(a: &'s_ mut Writer, b: i64) { <Writer>::i64(a, b) }
fn f2899<'s_>(a: &'s_ mut Writer, b: bool) { <Writer>::bool(a, b) }
fn f2900<'s_>(a: &'s_ mut Writer, b: u32) { <Writer>::uvarint(a, b) }
fn f2901<'s_>(a: &'s_ mut Writer, b: &str) { <Writer>::string(a, b) }
fn f2902<'s_>(a: &'s_ mut Writer, b: Option<&str>) { <Writer>::opt_string(a, b) }
fn f2903<'s_>(a: &'s_ mut Writer, b: &[u8]) { <Writer>::bytes(a, b) }
fn f2904<'s_>(a: &'s_ mut Writer, b: &str) { <Writer>::short_string(a, b) }
fn f2905<'s_, T: Wire>(a: &'s_ mut Writer, b: &[T]) { <Writer>::list::<T>(a, b) }
fn f2906<'s_, T: Wire>(a: &'s_ mut Writer, b: Option<&[T]>) { <Writer>::opt_list::<T>(a, b) }
fn f2907<'s_, T: Wire>(a: &'s_ mut Writer, b: Option<&T>) { <Writer>::opt_struct::<T>(a, b) }
fn f2908<'s_>(a: &'s_ mut Writer) { <Writer>::no_tags(a) }
fn f2909<'s_>(a: &'s_ mut Writer, b: &[u8]) { <Writer>::raw(a, b) }
fn f2910<'s_, T: Wire>(a: &'s_ mut Writer, b: &T) { <Writer>::nested::<T>(a, b) }
fn f2911(a: Vec<String>) -> ConsumerGroup { <ConsumerGroup>::new(a) }
fn f2912<'s_>(a: &'s_ ConsumerGroup, b: i64) -> bool { <ConsumerGroup>::wants_topics(a, b) }
fn f2913<'s_>(a: &'s_ mut ConsumerGroup, b: TopicsReport, c: i64) { <ConsumerGroup>::on_topics(a, b, c) }
fn f2914<'s_>(a: &'s_ ConsumerGroup, b: &HeartbeatRequest) -> ConsumerHeartbeatRequest { <ConsumerGroup>::request(a, b) }
fn f2915<'s_>(a: &'s_ mut ConsumerGroup, b: ConsumerHeartbeatResponse) -> HeartbeatResponse { <ConsumerGroup>::response(a, b) }
fn f2916<'s_>(a: &'s_ Status) -> bool { <Status>::lets_tasks_run(a) }
fn f2917(a: StatusCode) -> i8 { <StatusCode>::number(a) }
fn f2918<'s_>(a: &'s_ mut TaskGate, b: GivenTasks, c: bool, d: &[Status], e: i64) -> GivenTasks { <TaskGate>::assigned(a, b, c, d, e) }
fn f2919<'s_>(a: &'s_ mut TaskGate, b: bool, c: &[Status], d: i64) -> Option<GivenTasks> { <TaskGate>::changed(a, b, c, d) }
fn f2920<'s_>(a: &'s_ TaskGate, b: i64) -> Option<&'s_ str> { <TaskGate>::missing_source_topics(a, b) }
fn f2921<'s_>(a: &'s_ mut TaskGate) { <TaskGate>::lost(a) }
fn f2922<'s_>(a: &'s_ TaskGate, b: i64) -> bool { <TaskGate>::is_open(a, b) }
fn f2923<'s_>(a: &'s_ mut Member, b: HeartbeatResponse, c: i64) -> Coordination { <Member>::on_answer(a, b, c) }
fn f2924<'s_>(a: &'s_ mut Member, b: &str, c: i64) { <Member>::on_failure(a, b, c) }
fn f2925<'s_>(a: &'s_ mut Member, b: MembershipError) { <Member>::on_fatal(a, b) }
fn f2926<'s_>(a: &'s_ mut Member, b: &DescribedGroup, c: i64) -> Coordination { <Member>::on_described(a, b, c) }
fn f2927(a: MemberConfig, b: i64) -> Result<Member, MembershipError> { <Member>::new(a, b) }
fn f2928<'s_>(a: &'s_ mut Member, b: u64, c: i64) { <Member>::take_over(a, b, c) }
fn f2929<'s_>(a: &'s_ Member) -> u64 { <Member>::assignment(a) }
fn f2930<'s_>(a: &'s_ mut Member) -> Option<MembershipEvent> { <Member>::pop_event(a) }
fn f2931<'s_>(a: &'s_ mut Member, b: i64) -> Step { <Member>::next(a, b) }
fn f2932<'s_>(a: &'s_ mut Member, b: MembershipCommand, c: i64) { <Member>::on_command(a, b, c) }
fn f2933<'s_>(a: &'s_ GroupTopology) -> Vec<String> { <GroupTopology>::source_topics(a) }
fn f2934<'s_>(a: &'s_ GroupTopology) -> Result<WireTopology, TopologyError> { <GroupTopology>::to_wire(a) }
fn f2935(a: &DescribedTopology) -> Option<GroupTopology> { <GroupTopology>::from_described(a) }
fn f2936<'s_>(a: &'s_ mut ClassicCoordinator) -> Vec<(u64, HeldAnswer)> { <ClassicCoordinator>::take_answers(a) }
fn f2937<'s_>(a: &'s_ ClassicCoordinator) -> bool { <ClassicCoordinator>::is_stable(a) }
fn f2938<'s_>(a: &'s_ ClassicCoordinator) -> i32 { <ClassicCoordinator>::generation(a) }
fn f2939<'s_>(a: &'s_ ClassicCoordinator) -> impl Iterator<Item = (&'s_ str, &'s_ str)> { <ClassicCoordinator>::members(a) }
fn f2940<'s_>(a: &'s_ ClassicCoordinator, b: &str, c: i32, d: bool) -> Result<(), &'static str> { <ClassicCoordinator>::check_commit(a, b, c, d) }
fn f2941<'s_>(a: &'s_ mut ClassicCoordinator, b: u64, c: &JoinGroupRequest, d: i64) { <ClassicCoordinator>::join(a, b, c, d) }
fn f2942<'s_>(a: &'s_ mut ClassicCoordinator, b: u64, c: &SyncGroupRequest, d: i64) { <ClassicCoordinator>::sync(a, b, c, d) }
fn f2943<'s_>(a: &'s_ mut ClassicCoordinator, b: &ClassicHeartbeatRequest, c: i64) -> i16 { <ClassicCoordinator>::heartbeat(a, b, c) }
fn f2944<'s_>(a: &'s_ mut ClassicCoordinator, b: &LeaveGroupRequest, c: i64) -> i16 { <ClassicCoordinator>::leave(a, b, c) }
fn f2945<'s_>(a: &'s_ mut ClassicCoordinator, b: i64) -> Vec<String> { <ClassicCoordinator>::tick(a, b) }
fn f2946<'s_>(a: &'s_ mut ClassicCoordinator) { <ClassicCoordinator>::forget_members(a) }
fn f2947<'s_>(a: &'s_ mut ClassicCoordinator, b: i64) { <ClassicCoordinator>::disturb(a, b) }
fn f2948<'s_>(a: &'s_ mut ClassicCoordinator, b: i64) { <ClassicCoordinator>::move_to_another_broker(a, b) }
fn f2949(a: Candidate) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2950(a: Share) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2951(a: TaskLayout) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2952(a: SubtopologyLayout) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2953<D: Deref<Target: TaskPlan>>(a: D) -> impl TaskPlan<Resolved = <<D as Deref>::Target as TaskPlan>::Resolved> { a }
fn f2954(a: ClassicConfig) -> impl Clone + Debug + Send + Sync { a }
fn f2955(a: ClassicStep) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2956(a: TopicsReport) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f2957(a: ClassicMember) -> impl Debug + Send + Sync { a }
fn f2958(a: ApiVersionsRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync + Request___<Response = ApiVersionsResponse> { a }
fn f2959(a: ApiVersionsResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2960(a: ApiVersion) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2961(a: Feature) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2962(a: JoinGroupRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = JoinGroupResponse> { a }
fn f2963(a: JoinGroupResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2964(a: JoinedMember) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2965(a: SyncGroupRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = SyncGroupResponse> { a }
fn f2966(a: MemberAssignment) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2967(a: SyncGroupResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2968(a: ClassicHeartbeatRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = CodeResponse> { a }
fn f2969(a: CodeResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f2970(a: LeaveGroupRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = CodeResponse> { a }
fn f2971(a: ConsumerHeartbeatRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = ConsumerHeartbeatResponse> { a }
fn f2972(a: ConsumerHeartbeatResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2973(a: IdPartitions) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2974(a: Subscription_) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2975(a: MemberData) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2976(a: Assignment) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2977(a: AssignedData) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2978(a: FindCoordinatorRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = Vec<Coordinator>> { a }
fn f2979(a: FindTransactionCoordinatorRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = Vec<Coordinator>> { a }
fn f2980(a: Coordinator) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2981(a: DeleteGroupsRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = Vec<DeletedGroup>> { a }
fn f2982(a: DeletedGroup) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2983(a: DescribeRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = Vec<DescribedGroup>> { a }
fn f2984(a: DescribedGroup) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2985(a: DescribedTopology) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2986(a: DescribedSubtopology) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2987(a: DescribedMember) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2988(a: DescribeClassicRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = Vec<ClassicGroup>> { a }
fn f2989(a: ClassicGroup) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2990(a: ClassicMember_) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2991(a: DescribeConsumerRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = Vec<ConsumerGroupState>> { a }
fn f2992(a: ConsumerGroupState) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2993(a: ConsumerMember) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f2994(a: FetchRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = FetchedLog> { a }
fn f2995(a: FetchedLog) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f2996(a: BatchHead) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2997(a: BatchKind) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f2998(a: HeartbeatRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = HeartbeatResponse> { a }
fn f2999(a: HeartbeatResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3000(a: LogEndsRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = Vec<TopicOf<LogEnd>>> { a }
fn f3001(a: LogEnd) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3002(a: MetadataRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = Metadata> { a }
fn f3003(a: Metadata) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3004(a: Broker) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3005(a: TopicMetadata) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3006(a: PartitionMetadata) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3007(a: Named) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3008(a: OffsetCommitRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = Vec<TopicOf<CommittedPartition>>> { a }
fn f3009(a: CommitPartition) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3010(a: CommittedPartition) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync + Wire { a }
fn f3011(a: OffsetFetchRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = Vec<FetchedGroup>> + Wire { a }
fn f3012(a: FetchedGroup) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3013(a: FetchedPartition) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3014<'a>(a: Reader<'a>) -> impl Debug + Send + Sync { a }
fn f3015(a: SaslHandshakeRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = SaslHandshakeResponse> { a }
fn f3016(a: SaslHandshakeResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3017(a: SaslAuthenticateRequest) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + Request___<Response = SaslAuthenticateResponse> { a }
fn f3018(a: SaslAuthenticateResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3019<'m>(a: ServerFirst<'m>) -> impl Send + Sync { a }
fn f3020(a: KeyValue) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3021(a: Endpoint) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3022(a: TaskIds) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3023(a: TaskOffset) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3024(a: WireTopicInfo) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3025<'e0>(a: TopicInfo) -> impl From<&'e0 WireTopicInfo> { a }
fn f3026(a: WireCopartitionGroup) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3027(a: WireSubtopology) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3028(a: WireTopology) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3029(a: TopicPartitions) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3030(a: EndpointPartitions) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3031(a: WireStatus) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3032<'e0>(a: Status) -> impl From<&'e0 WireStatus> { a }
fn f3033(a: TaskLists) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3034<P: Clone>(a: TopicOf<P>) -> impl Clone { a }
fn f3035<P: Debug>(a: TopicOf<P>) -> impl Debug { a }
fn f3036<P: Default>(a: TopicOf<P>) -> impl Default { a }
fn f3037<P: PartialEq>(a: TopicOf<P>) -> impl PartialEq { a }
fn f3038<P: Eq>(a: TopicOf<P>) -> impl Eq { a }
fn f3039<P: Wire>(a: TopicOf<P>) -> impl Wire { a }
fn f3040(a: WriteProbeRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = CodeResponse> { a }
fn f3041(a: ListTransactionsRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = ListTransactionsResponse> { a }
fn f3042(a: ListTransactionsResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3043(a: ListedTransaction) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3044(a: DescribeTransactionsRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = Vec<DescribedTransaction>> { a }
fn f3045(a: DescribedTransaction) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3046(a: DescribeProducersRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = Vec<TopicOf<PartitionProducers>>> { a }
fn f3047(a: PartitionProducers) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3048(a: ActiveProducer) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3049(a: WriteTxnMarkersRequest) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Request___<Response = Vec<TopicOf<CommittedPartition>>> { a }
fn f3050(a: MarkerResult) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + Wire { a }
fn f3051(a: WireError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3052(a: String) -> impl Wire { a }
fn f3053(a: i32) -> impl Wire { a }
fn f3054(a: i16) -> impl Wire { a }
fn f3055(a: i64) -> impl Wire { a }
fn f3056(a: Writer) -> impl Default + Debug + Send + Sync { a }
fn f3057(a: ConsumerGroup) -> impl Debug + Send + Sync { a }
fn f3058(a: MembershipError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3059(a: MemberEpoch) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3060(a: MembershipEvent) -> impl Clone + Debug + Send + Sync { a }
fn f3061(a: LostReason) -> impl Clone + Eq + PartialEq + Debug + Display + Copy + Send + Sync { a }
fn f3062(a: Status) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3063(a: StatusCode) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3064(a: MembershipCommand) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3065(a: GivenTasks) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3066(a: TaskGate) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3067(a: Coordination) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3068(a: Answer__) -> impl Clone + Eq + PartialEq + From<i16> + Debug + Copy + Send + Sync { a }
fn f3069(a: MemberConfig) -> impl Clone + Debug + Send + Sync { a }
fn f3070(a: Step) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3071(a: Member) -> impl Debug + Send + Sync { a }
fn f3072(a: GroupTopology) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3073(a: Subtopology) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3074(a: TopicInfo) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3075(a: CopartitionGroup) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3076(a: TopologyError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3077(a: HeldAnswer) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3078(a: ClassicCoordinator) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3079<'s_>(a: &'s_ RecordContext, b: &mut Vec<u8>) -> Result<(), CodecError> { <RecordContext>::encode(a, b) }
fn f3080(a: &[u8]) -> Result<RecordContext, CodecError> { <RecordContext>::decode(a) }
fn f3081<'s_>(a: &'s_ BufferedValue, b: &mut Vec<u8>) -> Result<(), CodecError> { <BufferedValue>::encode(a, b) }
fn f3082(a: Option<&[u8]>, b: &[u8], c: &RecordContext, d: Option<&[u8]>) -> Result<BufferedValue, CodecError> { <BufferedValue>::decode(a, b, c, d) }
fn f3083(a: &[u8]) -> Result<BufferedValue, CodecError> { <BufferedValue>::decode_grace(a) }
fn f3084<'s_>(a: &'s_ mut CommitMetadata, b: &str, c: [u8; 16], d: i64) { <CommitMetadata>::mark_changelog(a, b, c, d) }
fn f3085<'s_>(a: &'s_ mut CommitMetadata, b: &str, c: (i64, i64)) { <CommitMetadata>::mark_purge(a, b, c) }
fn f3086<'s_>(a: &'s_ CommitMetadata, b: &str, c: [u8; 16]) -> Option<(i64, i64)> { <CommitMetadata>::purge_mark(a, b, c) }
fn f3087<'s_>(a: &'s_ mut CommitMetadata, b: u32, c: i64) { <CommitMetadata>::mark_sink(a, b, c) }
fn f3088<'s_>(a: &'s_ CommitMetadata) -> impl Iterator<Item = (u32, i64)> { <CommitMetadata>::sink_marks(a) }
fn f3089<'s_>(a: &'s_ CommitMetadata) -> bool { <CommitMetadata>::accounts_for_stores(a) }
fn f3090(a: CommitMetadata) -> CommitMetadata { <CommitMetadata>::without_marks(a) }
fn f3091<'s_>(a: &'s_ mut CommitMetadata) { <CommitMetadata>::account_for_stores(a) }
fn f3092<'s_>(a: &'s_ mut CommitMetadata, b: impl Fn(&str) -> bool) { <CommitMetadata>::forget_changelogs(a, b) }
fn f3093<'s_>(a: &'s_ mut CommitMetadata, b: &str) { <CommitMetadata>::retire(a, b) }
fn f3094<'s_>(a: &'s_ CommitMetadata) -> Option<&'s_ str> { <CommitMetadata>::successor(a) }
fn f3095(a: CommitMetadata) -> CommitMetadata { <CommitMetadata>::without_drop_counts(a) }
fn f3096<'s_>(a: &'s_ CommitMetadata) -> impl Iterator<Item = (&'s_ str, i64, Option<i64>)> { <CommitMetadata>::problem_counts(a) }
fn f3097<'s_>(a: &'s_ CommitMetadata) -> impl Iterator<Item = (&'s_ str, u64, i64)> { <CommitMetadata>::drop_counts(a) }
fn f3098<'s_>(a: &'s_ mut CommitMetadata, b: impl FnOnce(&mut CommitMetadata)) { <CommitMetadata>::before_reports(a, b) }
fn f3099() -> usize { <CommitMetadata>::MAX_CHARACTERS }
fn f3100<'s_>(a: &'s_ mut CommitMetadata, b: &str, c: i64) { <CommitMetadata>::raise(a, b, c) }
fn f3101<'s_>(a: &'s_ mut CommitMetadata, b: &[(&str, i64)]) { <CommitMetadata>::set_if_they_fit(a, b) }
fn f3102<'s_>(a: &'s_ mut CommitMetadata, b: &CommitMetadata) { <CommitMetadata>::merge_entries(a, b) }
fn f3103<'n>(a: impl IntoIterator<Item = &'n str>) -> usize { <CommitMetadata>::encoded_length(a) }
fn f3104<'s_>(a: &'s_ CommitMetadata) -> Result<String, CodecError> { <CommitMetadata>::encode(a) }
fn f3105(a: &str) -> Result<CommitMetadata, CodecError> { <CommitMetadata>::decode(a) }
fn f3106<'s_>(a: &'s_ mut CommitMetadata, b: i64) { <CommitMetadata>::mark_copied(a, b) }
fn f3107<'s_>(a: &'s_ mut CommitMetadata) { <CommitMetadata>::forget_copy(a) }
fn f3108<'s_>(a: &'s_ CommitMetadata, b: i64) -> bool { <CommitMetadata>::is_copied_to(a, b) }
fn f3109<'s_>(a: &'s_ mut CommitMetadata, b: TaskProgress) { <CommitMetadata>::set_progress(a, b) }
fn f3110<'s_>(a: &'s_ CommitMetadata) -> Option<TaskProgress> { <CommitMetadata>::progress(a) }
fn f3111<'s_>(a: &'s_ mut CommitMetadata, b: Cursor, c: i64) { <CommitMetadata>::set_cursor(a, b, c) }
fn f3112<'s_>(a: &'s_ CommitMetadata, b: i64) -> Option<Cursor> { <CommitMetadata>::cursor(a, b) }
fn f3113<'s_>(a: &'s_ mut CommitMetadata, b: Processed, c: i64) { <CommitMetadata>::set_processed(a, b, c) }
fn f3114<'s_>(a: &'s_ CommitMetadata, b: i64) -> Option<Processed> { <CommitMetadata>::processed(a, b) }
fn f3115<'s_>(a: &'s_ mut CommitMetadata, b: Pending, c: i64) { <CommitMetadata>::set_pending(a, b, c) }
fn f3116<'s_>(a: &'s_ CommitMetadata, b: i64) -> Option<Pending> { <CommitMetadata>::pending(a, b) }
fn f3117<'s_>(a: &'s_ mut CommitMetadata, b: Written) { <CommitMetadata>::set_written(a, b) }
fn f3118<'s_>(a: &'s_ CommitMetadata) -> Option<Written> { <CommitMetadata>::written(a) }
fn f3119<'s_>(a: &'s_ mut CommitMetadata, b: i64) { <CommitMetadata>::set_cutover_ms(a, b) }
fn f3120<'s_>(a: &'s_ CommitMetadata) -> Option<i64> { <CommitMetadata>::cutover_ms(a) }
fn f3121<'s_>(a: &'s_ mut CommitMetadata, b: usize) { <CommitMetadata>::set_buffered_bytes(a, b) }
fn f3122<'s_>(a: &'s_ CommitMetadata) -> Option<i64> { <CommitMetadata>::buffered_bytes(a) }
fn f3123<'s_>(a: &'s_ CommitMetadata) -> bool { <CommitMetadata>::is_processed_ahead(a) }
fn f3124(a: CommitMetadata) -> CommitMetadata { <CommitMetadata>::without_order(a) }
fn f3125<'s_>(a: &'s_ Request__) -> String { <Request__>::encode(a) }
fn f3126(a: &str) -> Option<Request__> { <Request__>::decode(a) }
fn f3127<'a, 's_>(a: &'s_ Subscription<'a>, b: &mut Vec<u8>) { <Subscription<'a>>::encode(a, b) }
fn f3128<'a>(a: &'a [u8]) -> Result<Subscription<'a>, CodecError> { <Subscription<'a>>::decode(a) }
fn f3129<'a, 's_>(a: &'s_ SubscriptionResponse<'a>, b: &mut Vec<u8>) { <SubscriptionResponse<'a>>::encode(a, b) }
fn f3130<'a>(a: &'a [u8]) -> Result<SubscriptionResponse<'a>, CodecError> { <SubscriptionResponse<'a>>::decode(a) }
fn f3131<'a, 's_>(a: &'s_ TimestampedSideKey<'a>, b: &mut Vec<u8>) { <TimestampedSideKey<'a>>::encode(a, b) }
fn f3132<'a>(a: &'a [u8]) -> Result<TimestampedSideKey<'a>, CodecError> { <TimestampedSideKey<'a>>::decode(a) }
fn f3133<'s>(a: i64, b: CommitMetadata, c: impl IntoIterator<Item = (&'s str, i64)>) -> SavedOffset { <SavedOffset>::new(a, b, c) }
fn f3134(a: SavedOffset, b: Option<i64>) -> SavedOffset { <SavedOffset>::of_topic(a, b) }
fn f3135<'s_>(a: &'s_ SavedOffset, b: [u8; 16]) -> bool { <SavedOffset>::is_of_another_topic(a, b) }
fn f3136<'s_>(a: &'s_ SavedOffset) -> CommitMetadata { <SavedOffset>::metadata(a) }
fn f3137<'s_>(a: &'s_ SavedOffset, b: &str) -> i64 { <SavedOffset>::rows(a, b) }
fn f3138<'s_>(a: &'s_ SavedOffset) -> i64 { <SavedOffset>::processed_to(a) }
fn f3139<'s_>(a: &'s_ mut CopyWriter, b: &TopicPartition, c: SavedOffset) -> (String, Vec<u8>) { <CopyWriter>::encode(a, b, c) }
fn f3140<'s_>(a: &'s_ mut CopyReader, b: &[u8], c: &[u8]) -> Result<(), CodecError> { <CopyReader>::read(a, b, c) }
fn f3141(a: CopyReader) -> Result<SavedOffsets, CodecError> { <CopyReader>::finish(a) }
fn f3142(a: i64) -> Address { <Address>::whole(a) }
fn f3143(a: i64) -> Address { <Address>::of(a) }
fn f3144(a: Address) -> bool { <Address>::is_packed(a) }
fn f3145<'s_>(a: &'s_ mut PackWriter, b: &OutRecord<'_>, c: usize) -> bool { <PackWriter>::push(a, b, c) }
fn f3146<'s_>(a: &'s_ PackWriter) -> usize { <PackWriter>::records(a) }
fn f3147<'s_>(a: &'s_ PackWriter) -> &'s_ [u8] { <PackWriter>::value(a) }
fn f3148<'s_>(a: &'s_ mut PackWriter) { <PackWriter>::clear(a) }
fn f3149<'s_>(a: &'s_ Position, b: &mut Vec<u8>) -> Result<(), CodecError> { <Position>::encode(a, b) }
fn f3150(a: &[u8]) -> Result<Position, CodecError> { <Position>::decode(a) }
fn f3151(a: Position, b: &str, c: i32, d: i64) -> Position { <Position>::with(a, b, c, d) }
fn f3152<'s_>(a: &'s_ mut Position, b: &str, c: i32, d: i64) { <Position>::include(a, b, c, d) }
fn f3153<'s_>(a: &'s_ mut Position, b: &Position) { <Position>::merge(a, b) }
fn f3154<'s_>(a: &'s_ Position, b: &Position) -> bool { <Position>::covers(a, b) }
fn f3155<'b, 's_>(a: &'s_ Position, b: &'b Position, c: impl Fn(&str, i32) -> bool) -> Option<(&'b str, i32, i64)> { <Position>::missing(a, b, c) }
fn f3156<'s_>(a: &'s_ mut RowPack, b: PackedRow<'_>) { <RowPack>::push(a, b) }
fn f3157<'s_>(a: &'s_ RowPack) -> Vec<u8> { <RowPack>::key(a) }
fn f3158<'s_>(a: &'s_ RowPack) -> &'s_ [u8] { <RowPack>::value(a) }
fn f3159<'s_>(a: &'s_ RowPack) -> i64 { <RowPack>::timestamp_ms(a) }
fn f3160(a: SourceTime) -> [u8; 17] { <SourceTime>::encode(a) }
fn f3161(a: &[u8]) -> Option<SourceTime> { <SourceTime>::decode(a) }
fn f3162(a: PartitionId, b: u64) -> PartitionBatch { <PartitionBatch>::new(a, b) }
fn f3163(a: PartitionId, b: u64, c: usize, d: usize) -> PartitionBatch { <PartitionBatch>::with_capacity(a, b, c, d) }
fn f3164<'h, 's_>(a: &'s_ mut PartitionBatch, b: i64, c: i64, d: i32, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>) -> bool { <PartitionBatch>::push(a, b, c, d, e, f, g) }
fn f3165<'h, 's_, N: AsRef<str>>(a: &'s_ mut PartitionBatch, b: i64, c: i64, d: i32, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (N, Option<&'h [u8]>)>) -> bool { <PartitionBatch>::push_named::<N>(a, b, c, d, e, f, g) }
fn f3166<'s_>(a: &'s_ mut PartitionBatch, b: i64) -> bool { <PartitionBatch>::cut_at(a, b) }
fn f3167<'s_>(a: &'s_ PartitionBatch) -> usize { <PartitionBatch>::len(a) }
fn f3168<'s_>(a: &'s_ PartitionBatch) -> bool { <PartitionBatch>::is_empty(a) }
fn f3169<'s_>(a: &'s_ PartitionBatch, b: usize) -> Option<FetchedRecord<'s_>> { <PartitionBatch>::get(a, b) }
fn f3170<'s_>(a: &'s_ PartitionBatch) -> impl ExactSizeIterator<Item = FetchedRecord<'s_>> { <PartitionBatch>::iter(a) }
fn f3171<'s_>(a: &'s_ PartitionBatch, b: usize) -> i64 { <PartitionBatch>::offset(a, b) }
fn f3172<'s_>(a: &'s_ PartitionBatch, b: usize) -> i64 { <PartitionBatch>::timestamp_ms(a, b) }
fn f3173<'s_>(a: &'s_ PartitionBatch, b: usize) -> i32 { <PartitionBatch>::leader_epoch(a, b) }
fn f3174<'s_>(a: &'s_ PartitionBatch, b: usize) -> Option<&'s_ [u8]> { <PartitionBatch>::key(a, b) }
fn f3175<'s_>(a: &'s_ PartitionBatch, b: usize) -> Option<&'s_ [u8]> { <PartitionBatch>::value(a, b) }
fn f3176<'s_>(a: &'s_ PartitionBatch, b: usize) -> HeaderIter<'s_> { <PartitionBatch>::headers(a, b) }
fn f3177<'s_>(a: &'s_ PartitionBatch) -> usize { <PartitionBatch>::heap_bytes(a) }
fn f3178<'s_>(a: &'s_ Fetched) -> usize { <Fetched>::records(a) }
fn f3179() -> &'static Headers { <Headers>::empty() }
fn f3180<'s_>(a: &'s_ mut Headers, b: &str, c: Option<&[u8]>) { <Headers>::add(a, b, c) }
fn f3181<'s_>(a: &'s_ mut Headers, b: &str) { <Headers>::remove(a, b) }
fn f3182<'s_>(a: &'s_ Headers, b: &str) -> Option<&'s_ Header> { <Headers>::last(a, b) }
fn f3183<'s_>(a: &'s_ Headers) -> Iter<'s_, Header> { <Headers>::iter(a) }
fn f3184<'s_>(a: &'s_ Headers) -> &'s_ [Header] { <Headers>::as_slice(a) }
fn f3185<'s_>(a: &'s_ Headers) -> usize { <Headers>::len(a) }
fn f3186<'s_>(a: &'s_ Headers) -> bool { <Headers>::is_empty(a) }
fn f3187<T: JavaHash + PartialEq>() -> JavaHashSet<T> { <JavaHashSet<T>>::new() }
fn f3188<T: JavaHash + PartialEq>(a: usize) -> JavaHashSet<T> { <JavaHashSet<T>>::sized_for(a) }
fn f3189<'s_, T: JavaHash + PartialEq>(a: &'s_ mut JavaHashSet<T>, b: T) -> bool { <JavaHashSet<T>>::insert(a, b) }
fn f3190<'s_, T>(a: &'s_ JavaHashSet<T>) -> impl Iterator<Item = &'s_ T> { <JavaHashSet<T>>::iter(a) }
fn f3191<'s_, T>(a: &'s_ JavaHashSet<T>) -> usize { <JavaHashSet<T>>::len(a) }
fn f3192<'s_, T>(a: &'s_ JavaHashSet<T>) -> bool { <JavaHashSet<T>>::is_empty(a) }
fn f3193<'s_, T: JavaHash + PartialEq>(a: &'s_ JavaHashSet<T>, b: &T) -> bool { <JavaHashSet<T>>::contains(a, b) }
fn f3194<'s_>(a: &'s_ mut OutputBuffer, b: &str) -> u32 { <OutputBuffer>::topic(a, b) }
fn f3195<'s_>(a: &'s_ OutputBuffer) -> &'s_ [Arc<str>] { <OutputBuffer>::topic_names(a) }
fn f3196<'h, 's_>(a: &'s_ mut OutputBuffer, b: u32, c: i32, d: i64, e: Option<&[u8]>, f: Option<&[u8]>, g: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>, h: u32) -> Result<(), RecordTooLarge> { <OutputBuffer>::push(a, b, c, d, e, f, g, h) }
fn f3197<'s_>(a: &'s_ OutputBuffer) -> usize { <OutputBuffer>::len(a) }
fn f3198<'s_>(a: &'s_ OutputBuffer) -> bool { <OutputBuffer>::is_empty(a) }
fn f3199<'s_>(a: &'s_ OutputBuffer) -> usize { <OutputBuffer>::bytes(a) }
fn f3200<'s_>(a: &'s_ OutputBuffer) -> usize { <OutputBuffer>::heap_bytes(a) }
fn f3201<'s_>(a: &'s_ OutputBuffer) -> OutboxMark { <OutputBuffer>::mark(a) }
fn f3202<'s_>(a: &'s_ OutputBuffer) -> Option<OutRecord<'s_>> { <OutputBuffer>::last(a) }
fn f3203<'s_>(a: &'s_ OutputBuffer, b: OutboxMark) -> usize { <OutputBuffer>::bytes_since(a, b) }
fn f3204<'s_>(a: &'s_ mut OutputBuffer, b: OutboxMark) { <OutputBuffer>::truncate(a, b) }
fn f3205<'s_>(a: &'s_ mut OutputBuffer) { <OutputBuffer>::clear(a) }
fn f3206<'s_>(a: &'s_ mut OutputBuffer, b: usize) { <OutputBuffer>::shrink(a, b) }
fn f3207<'s_>(a: &'s_ OutputBuffer, b: usize) -> impl ExactSizeIterator<Item = OutRecord<'s_>> { <OutputBuffer>::iter_from(a, b) }
fn f3208<'s_>(a: &'s_ OutputBuffer) -> impl ExactSizeIterator<Item = OutRecord<'s_>> { <OutputBuffer>::iter(a) }
fn f3209<'a>(a: &'a [u8]) -> HeaderIter<'a> { <HeaderIter<'a>>::new(a) }
fn f3210<'a, 's_>(a: &'s_ HeaderIter<'a>) -> bool { <HeaderIter<'a>>::is_empty(a) }
fn f3211<'a, K: ?Sized, V: ?Sized>(a: &'a K, b: &'a V, c: i64) -> Record<'a, K, V> { <Record<'a, K, V>>::new(a, b, c) }
fn f3212<'a, 'b, K: ?Sized, V: ?Sized, K2: ?Sized>(a: Record<'a, K, V>, b: &'b K2) -> Record<'b, K2, V> where 'a: 'b { <Record<'a, K, V>>::with_key::<K2>(a, b) }
fn f3213<'a, 'b, K: ?Sized, V: ?Sized, V2: ?Sized>(a: Record<'a, K, V>, b: &'b V2) -> Record<'b, K, V2> where 'a: 'b { <Record<'a, K, V>>::with_value::<V2>(a, b) }
fn f3214<'a, K: ?Sized, V: ?Sized>(a: Record<'a, K, V>, b: i64) -> Record<'a, K, V> { <Record<'a, K, V>>::with_timestamp(a, b) }
fn f3215<'a, 'b, K: ?Sized, V: ?Sized>(a: Record<'a, K, V>, b: &'b Headers) -> Record<'b, K, V> where 'a: 'b { <Record<'a, K, V>>::with_headers(a, b) }
fn f3216<V>(a: Option<V>, b: Option<V>) -> Change<V> { <Change<V>>::new(a, b) }
fn f3217(a: impl Into<Arc<str>>, b: i32) -> TopicPartition { <TopicPartition>::new(a, b) }
fn f3218() -> TaskId { <TaskId>::GLOBAL }
fn f3219(a: u32, b: i32) -> TaskId { <TaskId>::new(a, b) }
fn f3220(a: &str) -> Option<TaskId> { <TaskId>::parse(a) }
fn f3221<T>(a: &(impl Serde__<T> + ?Sized)) -> Format { <Format>::of::<T>(a) }
fn f3222<T>() -> Json<T> { <Json<T>>::new() }
fn f3223<S>(a: S, b: i64) -> TimeWindowed<S> { <TimeWindowed<S>>::of_size(a, b) }
fn f3224<S>(a: S, b: WindowEnds) -> TimeWindowed<S> { <TimeWindowed<S>>::with_ends(a, b) }
fn f3225(a: WindowEnds, b: i64) -> Window { <WindowEnds>::window(a, b) }
fn f3226(a: WindowEnds, b: &[u8], c: i64) -> Window { <WindowEnds>::window_of_key(a, b, c) }
fn f3227(a: WindowEnds) -> i64 { <WindowEnds>::longest_ms(a) }
fn f3228(a: i64, b: i64) -> Window { <Window>::new(a, b) }
fn f3229(a: i64, b: i64) -> Window { <Window>::of_size(a, b) }
fn f3230<K>(a: K, b: Window) -> Windowed_<K> { <Windowed_<K>>::new(a, b) }
fn f3231(a: RecordContext) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3232(a: BufferedValue) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3233<'a>(a: ChangeBytes<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3234(a: CommitMetadata) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3235(a: Request__) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3236(a: Instruction) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3237<'a>(a: Subscription<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3238<'a>(a: SubscriptionResponse<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3239(a: CodecError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3240(a: JoinSide) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Hash + Copy + Send + Sync { a }
fn f3241<'a>(a: TimestampedSideKey<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3242(a: ListEncoding) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3243(a: SavedOffset) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3244(a: CopyWriter) -> impl Default + Debug + Send + Sync { a }
fn f3245(a: CopyReader) -> impl Default + Debug + Send + Sync { a }
fn f3246(a: Address) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Copy + Send + Sync { a }
fn f3247(a: PackWriter) -> impl Default + Debug + Send + Sync { a }
fn f3248(a: Position) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3249<'a>(a: PackedRow<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3250(a: RowPack) -> impl Default + Debug + Send + Sync { a }
fn f3251(a: SourceTime) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Copy + Send + Sync { a }
fn f3252(a: TaskProgress) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3253(a: Cursor) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3254(a: Processed) -> impl Clone + Eq + PartialEq + Debug + Copy { a }
fn f3255(a: Pending) -> impl Clone + Eq + PartialEq + Debug + Copy { a }
fn f3256(a: Written) -> impl Clone + Eq + PartialEq + Debug + Copy { a }
fn f3257(a: PartitionId) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Hash + Copy + Send + Sync { a }
fn f3258(a: PartitionBatch) -> impl Clone + Debug + Send + Sync { a }
fn f3259<'a>(a: FetchedRecord<'a>) -> impl Clone + Debug + Send + Sync { a }
fn f3260(a: Fetched) -> impl Debug + Send + Sync { a }
fn f3261(a: FetchError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3262(a: FetchErrorKind) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3263(a: Header) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3264(a: Headers) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3265<'a>(a: &'a Headers) -> impl IntoIterator<Item = &'a Header, IntoIter = Iter<'a, Header>> { a }
fn f3266<'a>(a: Headers) -> impl FromIterator<(&'a str, Option<&'a [u8]>)> { a }
fn f3267(a: Box<str>) -> Box<impl JavaHash + ?Sized> { a }
fn f3268(a: String) -> impl DefaultSerde<Serde = Utf8> + JavaHash { a }
fn f3269<'e0, T: JavaHash + ?Sized>(a: Box<&'e0 T>) -> Box<impl JavaHash + ?Sized> { a }
fn f3270<T: JavaHash>(a: JavaHashSet<T>) -> impl JavaHash { a }
fn f3271<T: Clone>(a: JavaHashSet<T>) -> impl Clone { a }
fn f3272<T: Debug>(a: JavaHashSet<T>) -> impl Debug { a }
fn f3273<T: JavaHash + PartialEq>(a: JavaHashSet<T>) -> impl PartialEq + Default + FromIterator<T> { a }
fn f3274<T>(a: JavaHashSet<T>) -> impl IntoIterator<Item = T, IntoIter = Flatten<IntoIter_<Vec<T>>>> { a }
fn f3275(a: OutputBuffer) -> impl Default + Debug + Send + Sync { a }
fn f3276(a: OutboxMark) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3277(a: RecordTooLarge) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3278<'a>(a: OutRecord<'a>) -> impl Clone + Debug + Send + Sync { a }
fn f3279<'a>(a: HeaderIter<'a>) -> impl Clone + Default + Debug + Iterator<Item = (&'a str, Option<&'a [u8]>)> + Send + Sync { a }
fn f3280<'e0>(a: HeaderIter<'e0>) -> impl FusedIterator { a }
fn f3281<'a, K: Debug + ?Sized, V: Debug + ?Sized>(a: Box<Record<'a, K, V>>) -> Box<impl Debug + ?Sized> { a }
fn f3282<'e0, K: ?Sized, V: ?Sized>(a: Box<Record<'e0, K, V>>) -> Box<impl Clone + Copy + ?Sized> { a }
fn f3283<V: Clone>(a: Change<V>) -> impl Clone { a }
fn f3284<V: Debug>(a: Change<V>) -> impl Debug { a }
fn f3285<V: PartialEq>(a: Change<V>) -> impl PartialEq { a }
fn f3286<V: Eq>(a: Change<V>) -> impl Eq { a }
fn f3287<V, S: Serde__<V>>(a: ChangeSerde<S>) -> impl Serde__<Change<V>> { a }
fn f3288(a: TopicPartition) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Display + Hash + Send + Sync { a }
fn f3289(a: TaskId) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Display + Hash + Copy + Send + Sync { a }
fn f3290(a: GroupOffset) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3291<'de>(a: GroupOffset) -> impl Deserialize<'de> { a }
fn f3292<S: Clone>(a: ChangeSerde<S>) -> impl Clone { a }
fn f3293<S: Copy>(a: ChangeSerde<S>) -> impl Copy { a }
fn f3294<S: Debug>(a: ChangeSerde<S>) -> impl Debug { a }
fn f3295<S: Default>(a: ChangeSerde<S>) -> impl Default { a }
fn f3296(a: Format) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3297<T>(a: Json<T>) -> impl Clone + Default + Debug + Copy { a }
fn f3298<T: Serialize + DeserializeOwned + 'static>(a: Json<T>) -> impl Serde__<T> { a }
fn f3299<S: Clone>(a: List<S>) -> impl Clone { a }
fn f3300<S: Copy>(a: List<S>) -> impl Copy { a }
fn f3301<S: Debug>(a: List<S>) -> impl Debug { a }
fn f3302<S: Default>(a: List<S>) -> impl Default { a }
fn f3303<T, S: Serde__<T>>(a: List<S>) -> impl Serde__<Vec<T>> { a }
fn f3304<S: Clone>(a: OptionSerde<S>) -> impl Clone { a }
fn f3305<S: Copy>(a: OptionSerde<S>) -> impl Copy { a }
fn f3306<S: Debug>(a: OptionSerde<S>) -> impl Debug { a }
fn f3307<S: Default>(a: OptionSerde<S>) -> impl Default { a }
fn f3308<T, S: Serde__<T>>(a: OptionSerde<S>) -> impl Serde__<Option<T>> { a }
fn f3309<T: Clone>(a: Part<T>) -> impl Clone { a }
fn f3310<T: Debug>(a: Part<T>) -> impl Debug { a }
fn f3311<T: PartialEq>(a: Part<T>) -> impl PartialEq { a }
fn f3312<T: Eq>(a: Part<T>) -> impl Eq { a }
fn f3313<T: PartialOrd>(a: Part<T>) -> impl PartialOrd { a }
fn f3314<T: Ord>(a: Part<T>) -> impl Ord { a }
fn f3315<K, S: Serde__<K>>(a: PartOfKey<S>) -> impl Serde__<Part<K>> { a }
fn f3316<V, S: Serde__<V>>(a: PartOfValue<S>) -> impl Serde__<Part<Option<V>>> { a }
fn f3317<S: Clone>(a: PartOfKey<S>) -> impl Clone { a }
fn f3318<S: Copy>(a: PartOfKey<S>) -> impl Copy { a }
fn f3319<S: Debug>(a: PartOfKey<S>) -> impl Debug { a }
fn f3320<S: Default>(a: PartOfKey<S>) -> impl Default { a }
fn f3321<S: Clone>(a: PartOfValue<S>) -> impl Clone { a }
fn f3322<S: Copy>(a: PartOfValue<S>) -> impl Copy { a }
fn f3323<S: Debug>(a: PartOfValue<S>) -> impl Debug { a }
fn f3324<S: Default>(a: PartOfValue<S>) -> impl Default { a }
fn f3325<V: Clone>(a: Parts<V>) -> impl Clone { a }
fn f3326<V: Debug>(a: Parts<V>) -> impl Debug { a }
fn f3327<V: Default>(a: Parts<V>) -> impl Default { a }
fn f3328<V: PartialEq>(a: Parts<V>) -> impl PartialEq { a }
fn f3329<V: Eq>(a: Parts<V>) -> impl Eq { a }
fn f3330<V, S: Serde__<V>>(a: PartsList<S>) -> impl Serde__<Parts<V>> { a }
fn f3331<S: Clone>(a: PartsList<S>) -> impl Clone { a }
fn f3332<S: Copy>(a: PartsList<S>) -> impl Copy { a }
fn f3333<S: Debug>(a: PartsList<S>) -> impl Debug { a }
fn f3334<S: Default>(a: PartsList<S>) -> impl Default { a }
fn f3335(a: Short) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<i16> { a }
fn f3336(a: Integer) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<i32> { a }
fn f3337(a: Long) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<i64> { a }
fn f3338(a: Float) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<f32> { a }
fn f3339(a: Double) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<f64> { a }
fn f3340(a: Boolean) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<bool> { a }
fn f3341(a: Utf8) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<String> + Serde__<Arc<str>> { a }
fn f3342(a: Bytes) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<Arc<[u8]>> + Serde__<Vec<u8>> { a }
fn f3343(a: UuidText) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<Uuid> { a }
fn f3344(a: Void) -> impl Clone + Default + Debug + Copy + Send + Sync + Serde__<()> { a }
fn f3345<'de, T: Deserialize<'de>>(a: Unreserved<T>) -> impl Deserialize<'de> { a }
fn f3346<'e0, T: Serialize + ?Sized>(a: Box<Observed<'e0, T>>) -> Box<impl Serialize + ?Sized> { a }
fn f3347(a: Encoding) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3348<S: Clone>(a: TimeWindowed<S>) -> impl Clone { a }
fn f3349<S: Copy>(a: TimeWindowed<S>) -> impl Copy { a }
fn f3350<S: Debug>(a: TimeWindowed<S>) -> impl Debug { a }
fn f3351<S: Default>(a: TimeWindowed<S>) -> impl Default { a }
fn f3352<K, S: Serde__<K>>(a: TimeWindowed<S>) -> impl Serde__<Windowed_<K>> { a }
fn f3353<S: Clone>(a: SessionWindowed<S>) -> impl Clone { a }
fn f3354<S: Copy>(a: SessionWindowed<S>) -> impl Copy { a }
fn f3355<S: Debug>(a: SessionWindowed<S>) -> impl Debug { a }
fn f3356<S: Default>(a: SessionWindowed<S>) -> impl Default { a }
fn f3357<K, S: Serde__<K>>(a: SessionWindowed<S>) -> impl Serde__<Windowed_<K>> { a }
fn f3358(a: SerdeError) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f3359<T: 'static, S: Serde__<T> + ?Sized>(a: Box<Arc<S>>) -> Box<impl Serde__<T> + ?Sized> { a }
fn f3360<T: DefaultSerde>(a: Option<T>) -> impl DefaultSerde<Serde = OptionSerde<<T as DefaultSerde>::Serde>> { a }
fn f3361(a: i16) -> impl DefaultSerde<Serde = Short> { a }
fn f3362(a: i32) -> impl DefaultSerde<Serde = Integer> { a }
fn f3363(a: i64) -> impl DefaultSerde<Serde = Long> { a }
fn f3364(a: f32) -> impl DefaultSerde<Serde = Float> { a }
fn f3365(a: f64) -> impl DefaultSerde<Serde = Double> { a }
fn f3366(a: bool) -> impl DefaultSerde<Serde = Boolean> { a }
fn f3367(a: Arc<str>) -> impl DefaultSerde<Serde = Utf8> { a }
fn f3368(a: Arc<[u8]>) -> impl DefaultSerde<Serde = Bytes> { a }
fn f3369(a: Uuid) -> impl DefaultSerde<Serde = UuidText> { a }
fn f3370(a: ()) -> impl DefaultSerde<Serde = Void> { a }
fn f3371<K: DefaultSerde>(a: Windowed_<K>) -> impl DefaultSerde<Serde = TimeWindowed<<K as DefaultSerde>::Serde>> { a }
fn f3372<T: Display>(a: Printable<T>) -> impl Display { a }
fn f3373(a: WindowEnds) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f3374(a: Window) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Hash + Copy + Send + Sync { a }
fn f3375<K: Clone>(a: Windowed_<K>) -> impl Clone { a }
fn f3376<K: Copy>(a: Windowed_<K>) -> impl Copy { a }
fn f3377<K: Debug>(a: Windowed_<K>) -> impl Debug { a }
fn f3378<K: PartialEq>(a: Windowed_<K>) -> impl PartialEq { a }
fn f3379<K: Eq>(a: Windowed_<K>) -> impl Eq { a }
fn f3380<K: Hash>(a: Windowed_<K>) -> impl Hash { a }
fn f3381<K: PartialOrd>(a: Windowed_<K>) -> impl PartialOrd { a }
fn f3382<K: Ord>(a: Windowed_<K>) -> impl Ord { a }
fn f3383<K: Display>(a: Windowed_<K>) -> impl Display { a }
fn f3384(a: Audit) -> Audit { <Audit>::once(a) }
fn f3385<'s_>(a: &'s_ mut Audit, b: &str, c: bool) { <Audit>::input(a, b, c) }
fn f3386<'s_>(a: &'s_ mut Audit, b: &str) { <Audit>::output(a, b) }
fn f3387<'s_>(a: &'s_ mut Audit) { <Audit>::input_without_id(a) }
fn f3388<'s_>(a: &'s_ mut Audit) { <Audit>::output_without_id(a) }
fn f3389<'s_>(a: &'s_ Audit, b: usize) -> AuditReport { <Audit>::report(a, b) }
fn f3390<'s_>(a: &'s_ AuditReport) -> bool { <AuditReport>::is_fine(a) }
fn f3391(a: &Topology, b: &StreamsConfig) -> Result<ApplicationSummary, TopologyError_> { <ApplicationSummary>::of(a, b) }
fn f3392(a: &Topology, b: &TopologyPlan, c: bool) -> Vec<InputNeeds> { <InputNeeds>::of(a, b, c) }
fn f3393<'c, 's_>(a: &'s_ InputNeeds, b: impl Fn(&str) -> Option<&'c str>) -> Vec<Finding> { <InputNeeds>::findings(a, b) }
fn f3394(a: &str, b: &str) -> Finding { <Finding>::of_skipped_check(a, b) }
fn f3395(a: &str, b: &DroppedRecords, c: i64, d: i64) -> Finding { <Finding>::of_drops(a, b, c, d) }
fn f3396(a: &ProblemCount, b: Option<&Topology>, c: i64) -> Finding { <Finding>::of_problem(a, b, c) }
fn f3397(a: &str, b: Severity, c: &str) -> Finding { <Finding>::of_unknown_drops(a, b, c) }
fn f3398(a: &str, b: &str) -> Finding { <Finding>::of_expired_output(a, b) }
fn f3399<'s_>(a: &'s_ Facts) -> Vec<Finding> { <Facts>::findings(a) }
fn f3400(a: &Topology, b: &StreamsConfig, c: &str, d: BTreeMap<String, i32>) -> ProcessResult<Explainer> { <Explainer>::new(a, b, c, d) }
fn f3401<'s_>(a: &'s_ mut Explainer, b: InputRecord, c: impl Fn(&LogRecord) -> bool) -> ProcessResult<Option<Effect>> { <Explainer>::feed(a, b, c) }
fn f3402<'s_>(a: &'s_ IdField, b: &FetchedRecord<'_>) -> Vec<String> { <IdField>::ids_of(a, b) }
fn f3403<'r, 's_>(a: &'s_ IdField, b: Option<&[u8]>, c: Option<&[u8]>, d: impl IntoIterator<Item = (&'r str, Option<&'r [u8]>)>) -> Vec<String> { <IdField>::ids_in(a, b, c, d) }
fn f3404(a: &str, b: &[(TopicPartition, LogEnds)], c: &[GroupOffset]) -> LagReport { <LagReport>::of(a, b, c) }
fn f3405(a: impl IntoIterator<Item = (i64, i64)>) -> Ledger { <Ledger>::new(a) }
fn f3406<'s_>(a: &'s_ mut Ledger, b: &BatchHead) { <Ledger>::take(a, b) }
fn f3407<'s_>(a: &'s_ mut Ledger) { <Ledger>::end_of_log(a) }
fn f3408<'s_>(a: &'s_ Ledger) -> bool { <Ledger>::is_settled(a) }
fn f3409<'s_>(a: &'s_ Ledger, b: i64) -> Option<(RecordState, i64)> { <Ledger>::look(a, b) }
fn f3410(a: &Topology, b: &StreamsConfig) -> Result<Vec<Permission>, TopologyError_> { <Permission>::all_of(a, b) }
fn f3411(a: &Topology, b: &StreamsConfig) -> Result<Vec<Permission>, TopologyError_> { <Permission>::for_savepoints(a, b) }
fn f3412(a: &str) -> Permission { <Permission>::on_internal_topics(a) }
fn f3413<'s_>(a: &'s_ Permission, b: &str, c: &str) -> String { <Permission>::command(a, b, c) }
fn f3414(a: &str, b: Option<BTreeMap<TopicPartition, CommitMetadata>>, c: Option<&Topology>) -> RedriveCheck { <RedriveCheck>::new(a, b, c) }
fn f3415<'s_>(a: &'s_ mut RedriveCheck, b: &FailedRecord) { <RedriveCheck>::add(a, b) }
fn f3416<'s_>(a: &'s_ RedriveCheck, b: &FailedRecord, c: bool) -> (Option<RedriveRisk>, Headers) { <RedriveCheck>::check(a, b, c) }
fn f3417<'s_>(a: &'s_ ResetPlan) -> bool { <ResetPlan>::is_done(a) }
fn f3418(a: &[GroupOffset], b: &[(String, i32, i64)]) -> Vec<MovedOffset> { <ResetPlan>::moves(a, b) }
fn f3419(a: &str, b: &[String], c: &[GroupOffset], d: &BTreeSet<String>, e: &BTreeSet<String>) -> OwnTopics { <OwnTopics>::of(a, b, c, d, e) }
fn f3420(a: &DescribedGroup, b: &BTreeMap<String, i32>) -> GroupReport { <GroupReport>::of_streams(a, b) }
fn f3421(a: &ConsumerGroupState) -> GroupReport { <GroupReport>::of_consumer(a) }
fn f3422(a: &ClassicGroup) -> GroupReport { <GroupReport>::of_classic(a) }
fn f3423<'s_>(a: &'s_ GroupReport) -> bool { <GroupReport>::is_fine(a) }
fn f3424(a: &DescribedTransaction, b: i32, c: i64) -> TransactionReport { <TransactionReport>::of(a, b, c) }
fn f3425(a: &TopicPartition, b: &[ActiveProducer], c: &[ListedTransaction]) -> Vec<BlockingProducer> { <BlockingProducer>::all_of(a, b, c) }
fn f3426(a: &str) -> ProgressBar { <ProgressBar>::new(a) }
fn f3427<'s_>(a: &'s_ mut ProgressBar, b: u64, c: u64) { <ProgressBar>::set(a, b, c) }
fn f3428<'s_>(a: &'s_ Facts_, b: &str, c: i32) -> Option<&'s_ GroupOffset> { <Facts_>::committed(a, b, c) }
fn f3429<'s_>(a: &'s_ Facts_, b: &str) -> Option<i64> { <Facts_>::latest_ms(a, b) }
fn f3430(a: &Topology, b: &TopologyPlan, c: &Facts_) -> Result<Plan, TopologyError_> { <Plan>::of(a, b, c) }
fn f3431<'s_>(a: &'s_ Move) -> Rows<'s_> { <Move>::rows(a) }
fn f3432<'e0, 'r, 's_>(a: &'s_ mut Rows<'e0>, b: &TopicPartition, c: &FetchedRecord<'r>) -> Result<Moved<'r>, ReshardBlocker> { <Rows<'e0>>::next(a, b, c) }
fn f3433(a: Counts, b: i32) -> impl Iterator<Item = i32> { <Counts>::parents_of(a, b) }
fn f3434(a: Counts, b: i32) -> impl Iterator<Item = i32> { <Counts>::children_of(a, b) }
fn f3435(a: Counts) -> bool { <Counts>::differ(a) }
fn f3436(a: Arc<dyn SavepointStorage>, b: impl Into<String>) -> Savepoints { <Savepoints>::new(a, b) }
fn f3437<'s_>(a: &'s_ Savepoints) -> Result<Vec<SavepointInfo>, SavepointError> { <Savepoints>::list(a) }
fn f3438<'s_>(a: &'s_ Savepoints) -> Result<Vec<String>, SavepointError> { <Savepoints>::names(a) }
fn f3439<'s_>(a: &'s_ Savepoints) -> Result<SavepointInfo, SavepointError> { <Savepoints>::newest(a) }
fn f3440<'s_>(a: &'s_ Savepoints, b: &str, c: impl FnMut(&Progress)) -> Result<SavepointInfo, SavepointError> { <Savepoints>::check(a, b, c) }
fn f3441<'s_>(a: &'s_ Savepoints, b: usize) -> Result<Vec<String>, SavepointError> { <Savepoints>::prunable(a, b) }
fn f3442<'s_>(a: &'s_ Savepoints, b: usize, c: impl FnMut(&Progress)) -> Result<Vec<String>, SavepointError> { <Savepoints>::prune(a, b, c) }
fn f3443<'s_>(a: &'s_ Savepoints, b: &str) -> Result<(), SavepointError> { <Savepoints>::remove(a, b) }
fn f3444(a: Versions<'_>, b: &ClusterFacts) -> Plan_ { <Plan_>::of(a, b) }
fn f3445<'s_>(a: &'s_ Plan_, b: Outcome_) -> bool { <Plan_>::allows(a, b) }
fn f3446(a: &str, b: Vec<String>, c: Vec<GroupOffset>) -> SavedGroup { <SavedGroup>::new(a, b, c) }
fn f3447<'s_>(a: &'s_ SavedGroup) -> String { <SavedGroup>::to_text(a) }
fn f3448(a: &str, b: &str) -> Result<SavedGroup, SavedError> { <SavedGroup>::parse(a, b) }
fn f3449<'s_>(a: &'s_ Step_) -> &'static str { <Step_>::word(a) }
fn f3450(a: Audit) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3451(a: IdCount) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3452(a: AuditReport) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3453(a: ApplicationSummary) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3454(a: CardOutput) -> impl Serialize + Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Send + Sync { a }
fn f3455(a: CardStore) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3456(a: InputNeeds) -> impl Clone + Eq + PartialEq + Default + Debug { a }
fn f3457(a: Finding) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3458(a: Facts) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3459(a: BrokerFacts) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3460(a: Role) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f3461(a: TopicFacts) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3462(a: Sample) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3463(a: ReaderFacts) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3464(a: InputRecord) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3465(a: Effect) -> impl Clone + Debug + Send + Sync { a }
fn f3466(a: Explainer) -> impl Debug { a }
fn f3467(a: IdField) -> impl Clone + Eq + PartialEq + Debug + Send + Sync + FromStr<Err = String> { a }
fn f3468(a: LogEnds) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f3469(a: PartitionLag) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3470(a: LagReport) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3471(a: RecordState) -> impl Serialize + Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Copy + Send + Sync { a }
fn f3472(a: Ledger) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3473(a: Resource) -> impl Serialize + Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Copy + Send + Sync { a }
fn f3474(a: Permission) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3475(a: RedriveRisk) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Display + Send + Sync { a }
fn f3476(a: RedriveCheck) -> impl Debug + Send + Sync { a }
fn f3477(a: MovedOffset) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3478(a: ResetPlan) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3479(a: OwnTopics) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3480(a: GroupReport) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3481(a: MemberReport) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f3482(a: TransactionReport) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3483(a: BlockingProducer) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3484(a: ProgressBar) -> impl Send + Sync { a }
fn f3485(a: ReshardBlocker) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3486(a: Facts_) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3487(a: Input) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3488(a: Plan) -> impl Clone + Default + Send + Sync { a }
fn f3489(a: Move) -> impl Clone + Send + Sync { a }
fn f3490<'r>(a: Moved<'r>) -> impl Eq + PartialEq + Debug + Send + Sync { a }
fn f3491<'a>(a: Rows<'a>) -> impl Send + Sync { a }
fn f3492(a: Counts) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3493(a: SavepointKind) -> impl Serialize + Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3494<'de>(a: SavepointKind) -> impl Deserialize<'de> { a }
fn f3495(a: SavepointInfo) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3496(a: Savepoints) -> impl Clone + Debug + Send + Sync { a }
fn f3497(a: SavepointError) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f3498(a: RestoreReport) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3499(a: Progress) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3500(a: UpgradeBlocker) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f3501<'a>(a: Versions<'a>) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f3502(a: ClusterFacts) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3503(a: TopicAction) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3504(a: ChangelogCopy) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3505(a: NewRepartitionTopic) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3506(a: Pending_) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3507(a: Plan_) -> impl Clone + Eq + PartialEq + Default + Debug + Display + Send + Sync { a }
fn f3508(a: SavedGroup) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3509<'de>(a: SavedGroup) -> impl Deserialize<'de> { a }
fn f3510(a: SavedError) -> impl From<Error_> + Error__ + Debug + Display + Send + Sync { a }
fn f3511(a: GroupType) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3512(a: GroupNow) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3513(a: Step_) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3514(a: Outcome_) -> impl Clone + Eq + PartialEq + Debug + Display + Copy + Send + Sync { a }
fn f3515(a: Disagreement) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3516<'s_>(a: &'s_ StreamsBuilder, b: &str) -> KStream<RawBytes, FailedRecord> { <StreamsBuilder>::dead_letters(a, b) }
fn f3517<'s_, P, K, V, KIn, VIn>(a: &'s_ StreamsBuilder, b: StateStore<K, V>, c: &str, d: Consumed<KIn, VIn>, e: impl ProcessorSupplier<P>) -> &'s_ StreamsBuilder where P: Processor<KIn, VIn, (), ()>, K: 'static, V: 'static, KIn: 'static, VIn: 'static { <StreamsBuilder>::add_global_store::<P, K, V, KIn, VIn>(a, b, c, d, e) }
fn f3518<'s_, K: 'static, V: Clone + 'static>(a: &'s_ StreamsBuilder, b: &str, c: Consumed<K, V>, d: impl Into<Materialized<K, V>>) -> KTable<K, V> { <StreamsBuilder>::table_with::<K, V>(a, b, c, d) }
fn f3519<'s_, K: 'static, V: Clone + 'static>(a: &'s_ StreamsBuilder, b: &str, c: Consumed<K, V>, d: Materialized<K, V>) -> KTable<K, V> { <StreamsBuilder>::scheduled_table::<K, V>(a, b, c, d) }
fn f3520<'s_, K: DefaultSerde, V: DefaultSerde + Clone>(a: &'s_ StreamsBuilder, b: &str) -> GlobalKTable<K, V> { <StreamsBuilder>::global_table::<K, V>(a, b) }
fn f3521<'s_, K: 'static, V: Clone + 'static>(a: &'s_ StreamsBuilder, b: &str, c: Consumed<K, V>, d: impl Into<Materialized<K, V>>) -> GlobalKTable<K, V> { <StreamsBuilder>::global_table_with::<K, V>(a, b, c, d) }
fn f3522() -> StreamsBuilder { <StreamsBuilder>::new() }
fn f3523<'s_, K: DefaultSerde, V: DefaultSerde>(a: &'s_ StreamsBuilder, b: &str) -> KStream<K, V> { <StreamsBuilder>::stream::<K, V>(a, b) }
fn f3524<'s_, K: 'static, V: 'static>(a: &'s_ StreamsBuilder, b: &str, c: Consumed<K, V>) -> KStream<K, V> { <StreamsBuilder>::stream_with::<K, V>(a, b, c) }
fn f3525<'a, 's_, K: 'static, V: 'static>(a: &'s_ StreamsBuilder, b: impl IntoIterator<Item = &'a str>, c: Consumed<K, V>) -> KStream<K, V> { <StreamsBuilder>::stream_of::<K, V>(a, b, c) }
fn f3526<'s_, K: 'static, V: 'static>(a: &'s_ StreamsBuilder, b: &str, c: Consumed<K, V>) -> KStream<K, V> { <StreamsBuilder>::stream_pattern::<K, V>(a, b, c) }
fn f3527<'s_, K: DefaultSerde, V: DefaultSerde + Clone>(a: &'s_ StreamsBuilder, b: &str) -> KTable<K, V> { <StreamsBuilder>::table::<K, V>(a, b) }
fn f3528<'s_, K: 'static, V: 'static>(a: &'s_ StreamsBuilder, b: StateStore<K, V>) -> &'s_ StreamsBuilder { <StreamsBuilder>::add_state_store::<K, V>(a, b) }
fn f3529<'s_>(a: &'s_ StreamsBuilder, b: &str) -> &'s_ StreamsBuilder { <StreamsBuilder>::require_history(a, b) }
fn f3530<'s_>(a: &'s_ StreamsBuilder, b: Problem) -> &'s_ StreamsBuilder { <StreamsBuilder>::add_problem(a, b) }
fn f3531<'s_>(a: &'s_ StreamsBuilder, b: Attachment) -> &'s_ StreamsBuilder { <StreamsBuilder>::attach(a, b) }
fn f3532<'s_>(a: &'s_ StreamsBuilder, b: &str) -> &'s_ StreamsBuilder { <StreamsBuilder>::load_history_first(a, b) }
fn f3533<'s_>(a: &'s_ StreamsBuilder, b: &str) -> &'s_ StreamsBuilder { <StreamsBuilder>::pack_by_default(a, b) }
fn f3534<'s_>(a: &'s_ StreamsBuilder) -> Result<Topology, TopologyError_> { <StreamsBuilder>::build(a) }
fn f3535<'s_>(a: &'s_ StreamsBuilder, b: &TopologyConfig) -> Result<Topology, TopologyError_> { <StreamsBuilder>::build_with(a, b) }
fn f3536(a: &str) -> Connect { <Connect>::named(a) }
fn f3537<'a>(a: impl IntoIterator<Item = &'a str>) -> Connect { <Connect>::stores(a) }
fn f3538(a: Connect, b: &str) -> Connect { <Connect>::with_name(a, b) }
fn f3539(a: Connect, b: Duration) -> Connect { <Connect>::with_max_delay(a, b) }
fn f3540(a: Connect, b: &str) -> Connect { <Connect>::store(a, b) }
fn f3541<K: 'static, V: 'static>(a: impl Serde__<K>, b: impl Serde__<V>) -> Consumed<K, V> { <Consumed<K, V>>::with(a, b) }
fn f3542<K: 'static, V: 'static>(a: &str) -> Consumed<K, V> where K: DefaultSerde, V: DefaultSerde { <Consumed<K, V>>::named(a) }
fn f3543<K: 'static, V: 'static>(a: Consumed<K, V>, b: &str) -> Consumed<K, V> { <Consumed<K, V>>::with_name(a, b) }
fn f3544<K: 'static, V: 'static>(a: Consumed<K, V>, b: Timestamps<K, V>) -> Consumed<K, V> { <Consumed<K, V>>::timestamps(a, b) }
fn f3545<K: 'static, V: 'static>(a: Consumed<K, V>, b: impl Fn(&K, &V, RecordTimes) -> i64 + Send + Sync + 'static) -> Consumed<K, V> { <Consumed<K, V>>::timestamps_by(a, b) }
fn f3546<K: 'static, V: 'static, E: Into<BoxError>>(a: Consumed<K, V>, b: impl Fn(&K, &V, RecordTimes) -> Result<i64, E> + Send + Sync + 'static) -> Consumed<K, V> { <Consumed<K, V>>::try_timestamps_by::<E>(a, b) }
fn f3547<K: 'static, V: 'static, E: Into<BoxError>>(a: Consumed<K, V>, b: impl Fn(&Record<'_, K, V>) -> Result<i64, E> + Send + Sync + 'static) -> Consumed<K, V> { <Consumed<K, V>>::try_timestamps_by_record::<E>(a, b) }
fn f3548<K: 'static, V: 'static>(a: Consumed<K, V>, b: AutoOffsetReset) -> Consumed<K, V> { <Consumed<K, V>>::reset(a, b) }
fn f3549<K: 'static, V: 'static>(a: impl Serde__<K>, b: impl Serde__<V>) -> Grouped<K, V> { <Grouped<K, V>>::with(a, b) }
fn f3550<K: 'static, V: 'static>(a: &str) -> Grouped<K, V> where K: DefaultSerde, V: DefaultSerde { <Grouped<K, V>>::named(a) }
fn f3551<K: 'static, V: 'static>(a: Grouped<K, V>, b: &str) -> Grouped<K, V> { <Grouped<K, V>>::with_name(a, b) }
fn f3552<K: 'static, V: 'static>(a: impl Serde__<K>, b: impl Serde__<V>) -> Joined<K, V> { <Joined<K, V>>::with(a, b) }
fn f3553<K: 'static, V: 'static>(a: &str) -> Joined<K, V> where K: DefaultSerde, V: DefaultSerde { <Joined<K, V>>::named(a) }
fn f3554<K: 'static, V: 'static>(a: Joined<K, V>, b: &str) -> Joined<K, V> { <Joined<K, V>>::with_name(a, b) }
fn f3555<K, V>(a: Joined<K, V>, b: Duration) -> Joined<K, V> { <Joined<K, V>>::grace(a, b) }
fn f3556<K: 'static, V: 'static>(a: impl Into<String>) -> Materialized<K, V> where V: DefaultSerde { <Materialized<K, V>>::named(a) }
fn f3557<K: 'static, V: 'static>() -> Materialized<K, V> where V: DefaultSerde { <Materialized<K, V>>::unnamed() }
fn f3558<K: 'static, V: 'static>(a: impl Serde__<K>, b: impl Serde__<V>) -> Materialized<K, V> { <Materialized<K, V>>::with(a, b) }
fn f3559<K: 'static, V: 'static>(a: Materialized<K, V>, b: &str) -> Materialized<K, V> { <Materialized<K, V>>::with_name(a, b) }
fn f3560<K: 'static, V: 'static>(a: Materialized<K, V>, b: Duration) -> Materialized<K, V> { <Materialized<K, V>>::versioned(a, b) }
fn f3561<K: 'static, V: 'static>(a: Materialized<K, V>, b: Duration) -> Materialized<K, V> { <Materialized<K, V>>::retention(a, b) }
fn f3562<K: 'static, V: 'static>(a: Materialized<K, V>, b: bool) -> Materialized<K, V> { <Materialized<K, V>>::caching(a, b) }
fn f3563<K: 'static, V: 'static>(a: Materialized<K, V>) -> Materialized<K, V> { <Materialized<K, V>>::without_logging(a) }
fn f3564<'a, K: 'static, V: 'static>(a: Materialized<K, V>, b: impl IntoIterator<Item = (&'a str, &'a str)>) -> Materialized<K, V> { <Materialized<K, V>>::logging(a, b) }
fn f3565<K: 'static, V: 'static>(a: Materialized<K, V>) -> Materialized<K, V> { <Materialized<K, V>>::in_memory(a) }
fn f3566<K: 'static, V: 'static>(a: Materialized<K, V>) -> Materialized<K, V> { <Materialized<K, V>>::on_disk(a) }
fn f3567<K: 'static, V: 'static>(a: impl Serde__<K>, b: impl Serde__<V>) -> Produced<K, V> { <Produced<K, V>>::with(a, b) }
fn f3568<K: 'static, V: 'static>(a: &str) -> Produced<K, V> where K: DefaultSerde, V: DefaultSerde { <Produced<K, V>>::named(a) }
fn f3569<K: 'static, V: 'static>(a: Produced<K, V>, b: &str) -> Produced<K, V> { <Produced<K, V>>::with_name(a, b) }
fn f3570<K: 'static, V: 'static>(a: Produced<K, V>, b: impl Fn(&str, &K, &V, i32) -> Partitions + Send + Sync + 'static) -> Produced<K, V> { <Produced<K, V>>::partitioned_by(a, b) }
fn f3571<K: 'static, V: 'static>(a: impl Serde__<K>, b: impl Serde__<V>) -> Repartitioned<K, V> { <Repartitioned<K, V>>::with(a, b) }
fn f3572<K: 'static, V: 'static>(a: &str) -> Repartitioned<K, V> where K: DefaultSerde, V: DefaultSerde { <Repartitioned<K, V>>::named(a) }
fn f3573<K: 'static, V: 'static>(a: Repartitioned<K, V>, b: &str) -> Repartitioned<K, V> { <Repartitioned<K, V>>::with_name(a, b) }
fn f3574<K: 'static, V: 'static>(a: Repartitioned<K, V>, b: impl Fn(&str, &K, &V, i32) -> Partitions + Send + Sync + 'static) -> Repartitioned<K, V> { <Repartitioned<K, V>>::partitioned_by(a, b) }
fn f3575<K: 'static, V: 'static>(a: Repartitioned<K, V>, b: i32) -> Repartitioned<K, V> { <Repartitioned<K, V>>::partitions(a, b) }
fn f3576(a: &str, b: impl IntoIterator<Item = Duration>) -> Retries { <Retries>::named(a, b) }
fn f3577(a: Retries, b: impl Fn(&BoxError) -> bool + Send + Sync + 'static) -> Retries { <Retries>::only_if(a, b) }
fn f3578<K: 'static, V: 'static, VO: 'static>(a: impl Serde__<K>, b: impl Serde__<V>, c: impl Serde__<VO>) -> StreamJoined<K, V, VO> { <StreamJoined<K, V, VO>>::with(a, b, c) }
fn f3579<K: 'static, V: 'static, VO: 'static>(a: &str) -> StreamJoined<K, V, VO> where K: DefaultSerde, V: DefaultSerde, VO: DefaultSerde { <StreamJoined<K, V, VO>>::named(a) }
fn f3580<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>, b: &str) -> StreamJoined<K, V, VO> { <StreamJoined<K, V, VO>>::with_name(a, b) }
fn f3581<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>, b: &str) -> StreamJoined<K, V, VO> { <StreamJoined<K, V, VO>>::store_named(a, b) }
fn f3582<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>) -> StreamJoined<K, V, VO> { <StreamJoined<K, V, VO>>::without_logging(a) }
fn f3583<'a, K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>, b: impl IntoIterator<Item = (&'a str, &'a str)>) -> StreamJoined<K, V, VO> { <StreamJoined<K, V, VO>>::logging(a, b) }
fn f3584<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>) -> StreamJoined<K, V, VO> { <StreamJoined<K, V, VO>>::in_memory(a) }
fn f3585<K: 'static, V: 'static, VO: 'static>(a: StreamJoined<K, V, VO>) -> StreamJoined<K, V, VO> { <StreamJoined<K, V, VO>>::on_disk(a) }
fn f3586<K>() -> Suppressed<Windowed_<K>> { <Suppressed<Windowed_<K>>>::until_window_closes() }
fn f3587<K>(a: Duration) -> Suppressed<K> { <Suppressed<K>>::until_time_limit(a) }
fn f3588<K>(a: Suppressed<K>, b: usize) -> Suppressed<K> { <Suppressed<K>>::max_records(a, b) }
fn f3589<K>(a: Suppressed<K>, b: usize) -> Suppressed<K> { <Suppressed<K>>::max_bytes(a, b) }
fn f3590<K>(a: Suppressed<K>) -> Suppressed<K> { <Suppressed<K>>::emit_early_when_full(a) }
fn f3591<K>(a: Suppressed<K>) -> Suppressed<K> { <Suppressed<K>>::shut_down_when_full(a) }
fn f3592<K>(a: Suppressed<K>, b: &str) -> Suppressed<K> { <Suppressed<K>>::with_name(a, b) }
fn f3593<K>(a: Suppressed<K>) -> Suppressed<K> { <Suppressed<K>>::without_logging(a) }
fn f3594<'a, K>(a: Suppressed<K>, b: impl IntoIterator<Item = (&'a str, &'a str)>) -> Suppressed<K> { <Suppressed<K>>::logging(a, b) }
fn f3595<K: 'static, KO: 'static>(a: &str) -> TableJoined<K, KO> { <TableJoined<K, KO>>::named(a) }
fn f3596<K: 'static, KO: 'static>(a: TableJoined<K, KO>, b: &str) -> TableJoined<K, KO> { <TableJoined<K, KO>>::with_name(a, b) }
fn f3597<K: 'static, KO: 'static>(a: TableJoined<K, KO>, b: impl Fn(&str, &K, i32) -> Option<i32> + Send + Sync + 'static) -> TableJoined<K, KO> { <TableJoined<K, KO>>::partitioned_by(a, b) }
fn f3598<K: 'static, KO: 'static>(a: TableJoined<K, KO>, b: impl Fn(&str, Option<&KO>, i32) -> Option<i32> + Send + Sync + 'static) -> TableJoined<K, KO> { <TableJoined<K, KO>>::other_partitioned_by(a, b) }
fn f3599<K: Clone + 'static, A: 'static, V: 'static>(a: CogroupedKStream<K, A>, b: &KGroupedStream<K, V>, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static) -> CogroupedKStream<K, A> { <CogroupedKStream<K, A>>::cogroup::<V>(a, b, c) }
fn f3600<K: Clone + 'static, A: 'static, V: 'static>(a: CogroupedKStream<K, A>, b: &KGroupedStream<K, V>, c: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static) -> CogroupedKStream<K, A> { <CogroupedKStream<K, A>>::try_cogroup::<V>(a, b, c) }
fn f3601<'s_, K: Clone + 'static, A: 'static>(a: &'s_ CogroupedKStream<K, A>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Into<Materialized<K, A>>) -> KTable<K, A> { <CogroupedKStream<K, A>>::aggregate(a, b, c) }
fn f3602<'s_, K: Clone + 'static, A: 'static, W: CogroupWindows<K, A>>(a: &'s_ CogroupedKStream<K, A>, b: W) -> W::Windowed { <CogroupedKStream<K, A>>::windowed_by::<W>(a, b) }
fn f3603<'s_, K: Clone + 'static, A: 'static>(a: &'s_ TimeWindowedCogroupedKStream<K, A>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <TimeWindowedCogroupedKStream<K, A>>::aggregate(a, b, c) }
fn f3604<'s_, K: 'static, A: 'static, V: 'static>(a: &'s_ TimeWindowedCogroupedKStream<K, A>, b: &KTable<Windowed_<K>, A>, c: &KGroupedStream<K, V>) -> KStream<Windowed_<K>, V> { <TimeWindowedCogroupedKStream<K, A>>::late::<V>(a, b, c) }
fn f3605<'s_, K: Clone + 'static, A: 'static>(a: &'s_ SessionWindowedCogroupedKStream<K, A>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, A, A) -> A + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <SessionWindowedCogroupedKStream<K, A>>::aggregate(a, b, c, d) }
fn f3606<'s_, K: Clone + 'static, A: 'static>(a: &'s_ SessionWindowedCogroupedKStream<K, A>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &A, &A) -> Result<A, BoxError> + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <SessionWindowedCogroupedKStream<K, A>>::try_aggregate(a, b, c, d) }
fn f3607<'s_, K: 'static, A: 'static, V: 'static>(a: &'s_ SessionWindowedCogroupedKStream<K, A>, b: &KTable<Windowed_<K>, A>, c: &KGroupedStream<K, V>) -> KStream<Windowed_<K>, V> { <SessionWindowedCogroupedKStream<K, A>>::late::<V>(a, b, c) }
fn f3608<'s_, K: 'static, V: 'static>(a: &'s_ CountWindowedKStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KStream<K, V> where V: Clone { <CountWindowedKStream<K, V>>::reduce(a, b, c) }
fn f3609<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ CountWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KStream<K, A> { <CountWindowedKStream<K, V>>::aggregate::<A>(a, b, c, d) }
fn f3610<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ CountWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KStream<K, A> { <CountWindowedKStream<K, V>>::try_aggregate::<A>(a, b, c, d) }
fn f3611<'s_, K: Clone + 'static, V: 'static, A: 'static>(a: &'s_ SessionWindowedKStream<K, V>, b: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static, c: impl Fn(&K, A, A) -> Option<A> + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <SessionWindowedKStream<K, V>>::aggregate_opt::<A>(a, b, c, d) }
fn f3612<'s_, K: Clone + 'static, V: Clone + 'static, R: 'static>(a: &'s_ SessionWindowedKStream<K, V>, b: impl Fn(&Windowed_<K>, WindowValues<'_, V>) -> R + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KStream<Windowed_<K>, R> { <SessionWindowedKStream<K, V>>::collect::<R>(a, b, c) }
fn f3613<'s_, K: Clone + 'static, V: Clone + 'static, R>(a: &'s_ SessionWindowedKStream<K, V>, b: &KStream<Windowed_<K>, R>) -> KStream<Windowed_<K>, V> { <SessionWindowedKStream<K, V>>::late_of::<R>(a, b) }
fn f3614<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ SessionWindowedKStream<K, V>, b: &KTable<Windowed_<K>, A>) -> KStream<Windowed_<K>, V> { <SessionWindowedKStream<K, V>>::late::<A>(a, b) }
fn f3615<K: 'static, V: 'static>(a: SessionWindowedKStream<K, V>, b: EmitStrategy) -> SessionWindowedKStream<K, V> { <SessionWindowedKStream<K, V>>::emit_strategy(a, b) }
fn f3616<'s_, K: Clone + 'static, V: 'static>(a: &'s_ SessionWindowedKStream<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<Windowed_<K>, i64> { <SessionWindowedKStream<K, V>>::count(a, b) }
fn f3617<'s_, K: Clone + 'static, V: 'static>(a: &'s_ SessionWindowedKStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<Windowed_<K>, V> where V: Clone { <SessionWindowedKStream<K, V>>::reduce(a, b, c) }
fn f3618<'s_, K: Clone + 'static, V: 'static, A: 'static>(a: &'s_ SessionWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Fn(&K, A, A) -> A + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <SessionWindowedKStream<K, V>>::aggregate::<A>(a, b, c, d, e) }
fn f3619<'s_, K: Clone + 'static, V: 'static, A: 'static>(a: &'s_ SessionWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static, d: impl Fn(&K, &A, &A) -> Result<A, BoxError> + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <SessionWindowedKStream<K, V>>::try_aggregate::<A>(a, b, c, d, e) }
fn f3620<K: 'static, V: 'static>(a: SessionWindowedKStream<K, V>, b: Duration) -> SessionWindowedKStream<K, V> { <SessionWindowedKStream<K, V>>::close_when_idle(a, b) }
fn f3621<K: 'static, V: 'static>(a: SessionWindowedKStream<K, V>, b: Duration) -> SessionWindowedKStream<K, V> { <SessionWindowedKStream<K, V>>::close_by_wall_clock(a, b) }
fn f3622<'s_, K: Clone + 'static, V: 'static>(a: &'s_ SpreadKGroupedStream<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<K, i64> { <SpreadKGroupedStream<K, V>>::count(a, b) }
fn f3623<'s_, K: Clone + 'static, V: 'static>(a: &'s_ SpreadKGroupedStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<K, V> where V: Clone { <SpreadKGroupedStream<K, V>>::reduce(a, b, c) }
fn f3624<'s_, K: Clone + 'static, V: 'static, A: Clone + 'static>(a: &'s_ SpreadKGroupedStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Fn(&K, A, A) -> A + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<K, A> { <SpreadKGroupedStream<K, V>>::aggregate::<A>(a, b, c, d, e) }
fn f3625<'s_, K: Clone + 'static, V: 'static, A: Clone + 'static>(a: &'s_ SpreadKGroupedStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static, d: impl Fn(&K, A, A) -> A + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<K, A> { <SpreadKGroupedStream<K, V>>::try_aggregate::<A>(a, b, c, d, e) }
fn f3626<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ KGroupedTable<K, V>, b: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> Option<A> + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<K, A> { <KGroupedTable<K, V>>::aggregate_opt::<A>(a, b, c, d) }
fn f3627<K: 'static, V: 'static>(a: KGroupedTable<K, V>) -> KGroupedTable<K, V> { <KGroupedTable<K, V>>::drop_unchanged(a) }
fn f3628<'s_, K: 'static, V: 'static>(a: &'s_ KGroupedTable<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<K, i64> { <KGroupedTable<K, V>>::count(a, b) }
fn f3629<'s_, K: 'static, V: 'static>(a: &'s_ KGroupedTable<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, d: impl Into<Materialized<K, V>>) -> KTable<K, V> where V: Clone { <KGroupedTable<K, V>>::reduce(a, b, c, d) }
fn f3630<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ KGroupedTable<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<K, A> { <KGroupedTable<K, V>>::aggregate::<A>(a, b, c, d, e) }
fn f3631<'s_, K: DefaultSerde + Clone, V: Clone + 'static, I: DefaultSerde>(a: &'s_ KGroupedTable<K, V>, b: usize, c: impl Fn(&V) -> (i64, I) + Send + Sync + 'static, d: impl Into<Materialized<K, Top<V>>>) -> KTable<K, Top<V>> { <KGroupedTable<K, V>>::top_n::<I>(a, b, c, d) }
fn f3632<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ KGroupedTable<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static, d: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static, e: impl Into<Materialized<K, A>>) -> KTable<K, A> { <KGroupedTable<K, V>>::try_aggregate::<A>(a, b, c, d, e) }
fn f3633<'s_, K: Clone + 'static, V: 'static, A: 'static>(a: &'s_ TimeWindowedKStream<K, V>, b: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static, c: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <TimeWindowedKStream<K, V>>::aggregate_opt::<A>(a, b, c) }
fn f3634<'s_, K: Clone + 'static, V: Clone + 'static, R: 'static>(a: &'s_ TimeWindowedKStream<K, V>, b: impl Fn(&Windowed_<K>, WindowValues<'_, V>) -> R + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KStream<Windowed_<K>, R> { <TimeWindowedKStream<K, V>>::collect::<R>(a, b, c) }
fn f3635<'s_, K: Clone + 'static, V: Clone + 'static, R>(a: &'s_ TimeWindowedKStream<K, V>, b: &KStream<Windowed_<K>, R>) -> KStream<Windowed_<K>, V> { <TimeWindowedKStream<K, V>>::late_of::<R>(a, b) }
fn f3636<'s_, K: Clone + 'static, V: 'static>(a: &'s_ TimeWindowedKStream<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<Windowed_<K>, i64> { <TimeWindowedKStream<K, V>>::count(a, b) }
fn f3637<'s_, K: Clone + 'static, V: 'static, I: DefaultSerde>(a: &'s_ TimeWindowedKStream<K, V>, b: impl Fn(&K, &V) -> I + Send + Sync + 'static, c: impl Into<Materialized<K, i64>>) -> KTable<Windowed_<K>, i64> { <TimeWindowedKStream<K, V>>::count_distinct::<I>(a, b, c) }
fn f3638<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ TimeWindowedKStream<K, V>, b: &KTable<Windowed_<K>, A>) -> KStream<Windowed_<K>, V> { <TimeWindowedKStream<K, V>>::late::<A>(a, b) }
fn f3639<'s_, K: Clone + 'static, V: Clone + 'static>(a: &'s_ TimeWindowedKStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<Windowed_<K>, V> { <TimeWindowedKStream<K, V>>::reduce(a, b, c) }
fn f3640<'s_, K: Clone + 'static, V: Clone + 'static, S: Ord + 'static>(a: &'s_ TimeWindowedKStream<K, V>, b: usize, c: impl Fn(&V) -> S + Send + Sync + 'static, d: impl Into<Materialized<K, Top<V>>>) -> KTable<Windowed_<K>, Top<V>> { <TimeWindowedKStream<K, V>>::top_n::<S>(a, b, c, d) }
fn f3641<'s_, K: Clone + 'static, V: 'static, A: 'static>(a: &'s_ TimeWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <TimeWindowedKStream<K, V>>::try_aggregate::<A>(a, b, c, d) }
fn f3642<K: 'static, V: 'static>(a: TimeWindowedKStream<K, V>, b: Duration) -> TimeWindowedKStream<K, V> { <TimeWindowedKStream<K, V>>::close_when_idle(a, b) }
fn f3643<K: 'static, V: 'static>(a: TimeWindowedKStream<K, V>, b: Duration) -> TimeWindowedKStream<K, V> { <TimeWindowedKStream<K, V>>::close_by_wall_clock(a, b) }
fn f3644<K: 'static, V: 'static>(a: TimeWindowedKStream<K, V>, b: EmitStrategy) -> TimeWindowedKStream<K, V> { <TimeWindowedKStream<K, V>>::emit_strategy(a, b) }
fn f3645<'s_, K: Clone + 'static, V: 'static, A: 'static>(a: &'s_ TimeWindowedKStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<Windowed_<K>, A> { <TimeWindowedKStream<K, V>>::aggregate::<A>(a, b, c, d) }
fn f3646<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ KGroupedStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, A) -> A + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<K, A> { <KGroupedStream<K, V>>::aggregate::<A>(a, b, c, d) }
fn f3647<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ KGroupedStream<K, V>, b: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static, c: impl Into<Materialized<K, A>>) -> KTable<K, A> { <KGroupedStream<K, V>>::aggregate_opt::<A>(a, b, c) }
fn f3648<'s_, K: Clone + 'static, V: 'static, A: 'static>(a: &'s_ KGroupedStream<K, V>, b: impl Fn(&K, &V, A) -> A + Send + Sync + 'static) -> CogroupedKStream<K, A> { <KGroupedStream<K, V>>::cogroup::<A>(a, b) }
fn f3649<'s_, K: Clone + 'static, V: 'static, A: 'static>(a: &'s_ KGroupedStream<K, V>, b: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static) -> CogroupedKStream<K, A> { <KGroupedStream<K, V>>::try_cogroup::<A>(a, b) }
fn f3650<'s_, K: 'static, V: 'static>(a: &'s_ KGroupedStream<K, V>, b: impl Into<Materialized<K, i64>>) -> KTable<K, i64> { <KGroupedStream<K, V>>::count(a, b) }
fn f3651<'s_, K: 'static, V: 'static>(a: &'s_ KGroupedStream<K, V>, b: u32) -> CountWindowedKStream<K, V> { <KGroupedStream<K, V>>::count_windowed(a, b) }
fn f3652<'s_, K: Clone + 'static, V: 'static, I: DefaultSerde>(a: &'s_ KGroupedStream<K, V>, b: impl Fn(&K, &V) -> I + Send + Sync + 'static, c: impl Into<Materialized<K, i64>>) -> KTable<K, i64> { <KGroupedStream<K, V>>::count_distinct::<I>(a, b, c) }
fn f3653<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ KGroupedStream<K, V>, b: &KTable<K, A>) -> KStream<K, V> { <KGroupedStream<K, V>>::late::<A>(a, b) }
fn f3654<'s_, K: 'static, V: Clone + 'static>(a: &'s_ KGroupedStream<K, V>, b: impl Fn(&K, &V, V) -> V + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<K, V> { <KGroupedStream<K, V>>::reduce(a, b, c) }
fn f3655<'s_, K: Clone + 'static, V: 'static>(a: &'s_ KGroupedStream<K, V>, b: u32) -> SpreadKGroupedStream<K, V> { <KGroupedStream<K, V>>::spread_over(a, b) }
fn f3656<'s_, K: 'static, V: Clone + 'static, S: Ord + 'static>(a: &'s_ KGroupedStream<K, V>, b: usize, c: impl Fn(&V) -> S + Send + Sync + 'static, d: impl Into<Materialized<K, Top<V>>>) -> KTable<K, Top<V>> { <KGroupedStream<K, V>>::top_n::<S>(a, b, c, d) }
fn f3657<'s_, K: 'static, V: 'static, A: 'static>(a: &'s_ KGroupedStream<K, V>, b: impl Fn() -> A + Send + Sync + 'static, c: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static, d: impl Into<Materialized<K, A>>) -> KTable<K, A> { <KGroupedStream<K, V>>::try_aggregate::<A>(a, b, c, d) }
fn f3658<'s_, K: 'static, V: 'static, W: WindowsOf<K, V>>(a: &'s_ KGroupedStream<K, V>, b: W) -> W::Windowed { <KGroupedStream<K, V>>::windowed_by::<W>(a, b) }
fn f3659(a: Duration) -> DuplicatesWithin { <DuplicatesWithin>::of(a) }
fn f3660(a: DuplicatesWithin, b: Duration) -> DuplicatesWithin { <DuplicatesWithin>::grace(a, b) }
fn f3661(a: &str, b: Duration) -> AsOf { <AsOf>::stored_in(a, b) }
fn f3662(a: AsOf, b: Duration) -> AsOf { <AsOf>::at_most(a, b) }
fn f3663(a: AsOf, b: Duration) -> AsOf { <AsOf>::grace(a, b) }
fn f3664<K, V, K0, V0>(a: &Record<'_, K0, V0>, b: K, c: V) -> NewRecord<K, V> { <NewRecord<K, V>>::after::<K0, V0>(a, b, c) }
fn f3665() -> Branched { <Branched>::unnamed() }
fn f3666<K: 'static, V: 'static>(a: BranchedKStream<K, V>, b: &str) -> BranchedKStream<K, V> { <BranchedKStream<K, V>>::named(a, b) }
fn f3667<'s_, K: 'static, V: 'static>(a: &'s_ BranchedKStream<K, V>, b: impl Into<Branched>, c: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KStream<K, V> { <BranchedKStream<K, V>>::branch(a, b, c) }
fn f3668<'s_, K: 'static, V: 'static>(a: &'s_ BranchedKStream<K, V>, b: impl Into<Branched>) -> KStream<K, V> { <BranchedKStream<K, V>>::default_branch(a, b) }
fn f3669<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>) -> KStream<Option<Vec<u8>>, Option<Vec<u8>>> { <KStream<K, V>>::bad_records(a) }
fn f3670<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Into<DuplicatesWithin>, c: impl Into<Materialized<K, bool>>) -> KStream<K, V> where K: DefaultSerde + Clone, V: DefaultSerde { <KStream<K, V>>::drop_duplicates(a, b, c) }
fn f3671<'s_, K: 'static, V: 'static, I: DefaultSerde>(a: &'s_ KStream<K, V>, b: impl Into<DuplicatesWithin>, c: impl Fn(&K, &V) -> I + Send + Sync + 'static, d: impl Into<Materialized<I, bool>>) -> KStream<K, V> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::drop_duplicates_by::<I>(a, b, c, d) }
fn f3672<'s_, K: 'static, V: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V, &EventId) -> V2 + Send + Sync + 'static) -> KStream<K, V2> { <KStream<K, V>>::map_values_with_id::<V2>(a, b) }
fn f3673<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KStream<K, V> { <KStream<K, V>>::filter(a, b) }
fn f3674<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KStream<K, V> { <KStream<K, V>>::filter_not(a, b) }
fn f3675<'s_, K: 'static, V: 'static, K2: 'static, V2: 'static, I>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> I + Send + Sync + 'static) -> KStream<K2, V2> where I: IntoIterator<Item = (K2, V2)> + 'static { <KStream<K, V>>::flat_map::<K2, V2, I>(a, b) }
fn f3676<'s_, K: 'static, V: 'static, K2: 'static, V2: 'static, I>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> Result<I, BoxError> + Send + Sync + 'static) -> KStream<K2, V2> where I: IntoIterator<Item = (K2, V2)> + 'static { <KStream<K, V>>::try_flat_map::<K2, V2, I>(a, b) }
fn f3677<'s_, K: 'static, V: 'static, V2: 'static, I>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> I + Send + Sync + 'static) -> KStream<K, V2> where I: IntoIterator<Item = V2> + 'static { <KStream<K, V>>::flat_map_values::<V2, I>(a, b) }
fn f3678<'s_, K: 'static, V: 'static, V2: 'static, I>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> Result<I, BoxError> + Send + Sync + 'static) -> KStream<K, V2> where I: IntoIterator<Item = V2> + 'static { <KStream<K, V>>::try_flat_map_values::<V2, I>(a, b) }
fn f3679<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) + Send + Sync + 'static) -> Step__ { <KStream<K, V>>::for_each(a, b) }
fn f3680<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>) -> KGroupedStream<K, V> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::group_by_key(a) }
fn f3681<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: Grouped<K, V>) -> KGroupedStream<K, V> { <KStream<K, V>>::group_by_key_with(a, b) }
fn f3682<'s_, K: 'static, V: 'static, K2: DefaultSerde>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> K2 + Send + Sync + 'static) -> KGroupedStream<K2, V> where V: DefaultSerde { <KStream<K, V>>::group_by::<K2>(a, b) }
fn f3683<'s_, K: 'static, V: 'static, K2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> K2 + Send + Sync + 'static, c: Grouped<K2, V>) -> KGroupedStream<K2, V> { <KStream<K, V>>::group_by_with::<K2>(a, b, c) }
fn f3684<'s_, K: 'static, V: 'static, VO: DefaultSerde, V2: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static, d: JoinWindows) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::join::<VO, V2>(a, b, c, d) }
fn f3685<'s_, K: 'static, V: 'static, VO: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static, d: JoinWindows, e: StreamJoined<K, V, VO>) -> KStream<K, V2> { <KStream<K, V>>::join_with::<VO, V2>(a, b, c, d, e) }
fn f3686<'s_, K: 'static, V: 'static, VO: DefaultSerde, V2: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static, d: JoinWindows) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::left_join::<VO, V2>(a, b, c, d) }
fn f3687<'s_, K: 'static, V: 'static, VO: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static, d: JoinWindows, e: StreamJoined<K, V, VO>) -> KStream<K, V2> { <KStream<K, V>>::left_join_with::<VO, V2>(a, b, c, d, e) }
fn f3688<'s_, K: 'static, V: 'static, VO: DefaultSerde, V2: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static, d: JoinWindows) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::outer_join::<VO, V2>(a, b, c, d) }
fn f3689<'s_, K: 'static, V: 'static, VO: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, VO>, c: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static, d: JoinWindows, e: StreamJoined<K, V, VO>) -> KStream<K, V2> { <KStream<K, V>>::outer_join_with::<VO, V2>(a, b, c, d, e) }
fn f3690<'s_, K: DefaultSerde, V: DefaultSerde, VR: DefaultSerde + Clone, V2: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, VR>, c: impl Fn(&K, &V, &VR) -> V2 + Send + Sync + 'static, d: AsOf) -> KStream<K, V2> { <KStream<K, V>>::join_as_of::<VR, V2>(a, b, c, d) }
fn f3691<'s_, K: DefaultSerde, V: DefaultSerde, VR: DefaultSerde + Clone, V2: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, VR>, c: impl Fn(&K, &V, Option<&VR>) -> V2 + Send + Sync + 'static, d: AsOf) -> KStream<K, V2> { <KStream<K, V>>::left_join_as_of::<VR, V2>(a, b, c, d) }
fn f3692<'s_, K: 'static, V: 'static, KG: 'static, VG: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &GlobalKTable<KG, VG>, c: impl Fn(&K, &V) -> KG + Send + Sync + 'static, d: impl Fn(&K, &V, &VG) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::join_global::<KG, VG, V2>(a, b, c, d) }
fn f3693<'s_, K: 'static, V: 'static, KG: 'static, VG: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &GlobalKTable<KG, VG>, c: impl Fn(&K, &V) -> KG + Send + Sync + 'static, d: impl Fn(&K, &V, &VG) -> V2 + Send + Sync + 'static, e: Joined<K, V>) -> KStream<K, V2> { <KStream<K, V>>::join_global_with::<KG, VG, V2>(a, b, c, d, e) }
fn f3694<'s_, K: 'static, V: 'static, KG: 'static, VG: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &GlobalKTable<KG, VG>, c: impl Fn(&K, &V) -> KG + Send + Sync + 'static, d: impl Fn(&K, &V, Option<&VG>) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::left_join_global::<KG, VG, V2>(a, b, c, d) }
fn f3695<'s_, K: 'static, V: 'static, KG: 'static, VG: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &GlobalKTable<KG, VG>, c: impl Fn(&K, &V) -> KG + Send + Sync + 'static, d: impl Fn(&K, &V, Option<&VG>) -> V2 + Send + Sync + 'static, e: Joined<K, V>) -> KStream<K, V2> { <KStream<K, V>>::left_join_global_with::<KG, VG, V2>(a, b, c, d, e) }
fn f3696<'s_, K: 'static, V: 'static, KT: 'static, VT: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &KTable<KT, VT>, c: impl Fn(&K, &V, &VT) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde + TableKey<KT>, V: DefaultSerde { <KStream<K, V>>::join_table::<KT, VT, V2>(a, b, c) }
fn f3697<'s_, K: 'static, V: 'static, KT: 'static, VT: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &KTable<KT, VT>, c: impl Fn(&K, &V, &VT) -> V2 + Send + Sync + 'static, d: Joined<K, V>) -> KStream<K, V2> where K: TableKey<KT> { <KStream<K, V>>::join_table_with::<KT, VT, V2>(a, b, c, d) }
fn f3698<'s_, K: 'static, V: 'static, KT: 'static, VT: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &KTable<KT, VT>, c: impl Fn(&K, &V, Option<&VT>) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde + TableKey<KT>, V: DefaultSerde { <KStream<K, V>>::left_join_table::<KT, VT, V2>(a, b, c) }
fn f3699<'s_, K: 'static, V: 'static, KT: 'static, VT: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: &KTable<KT, VT>, c: impl Fn(&K, &V, Option<&VT>) -> V2 + Send + Sync + 'static, d: Joined<K, V>) -> KStream<K, V2> where K: TableKey<KT> { <KStream<K, V>>::left_join_table_with::<KT, VT, V2>(a, b, c, d) }
fn f3700<'s_, K: 'static, V: 'static, K2, V2>(a: &'s_ KStream<K, V>, b: &KStream<K2, V2>) -> KStream<K, V> { <KStream<K, V>>::late::<K2, V2>(a, b) }
fn f3701<'s_, K: 'static, V: 'static, Q, R, V2: 'static, E, F>(a: &'s_ KStream<K, V>, b: impl Into<Lookups>, c: impl Fn(&K, &V) -> Q + Send + Sync + 'static, d: impl Fn(Q) -> F + Send + Sync + 'static, e: impl Fn(&K, &V, &R) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde, Q: DefaultSerde, R: Send + 'static, E: Into<BoxError>, F: Future<Output = Result<Option<R>, E>> + Send + 'static { <KStream<K, V>>::lookup_join::<Q, R, V2, E, F>(a, b, c, d, e) }
fn f3702<'s_, K: 'static, V: 'static, Q, R, V2: 'static, E, F>(a: &'s_ KStream<K, V>, b: impl Into<Lookups>, c: impl Fn(&K, &V) -> Q + Send + Sync + 'static, d: impl Fn(Q) -> F + Send + Sync + 'static, e: impl Fn(&K, &V, Option<&R>) -> V2 + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde, Q: DefaultSerde, R: Send + 'static, E: Into<BoxError>, F: Future<Output = Result<Option<R>, E>> + Send + 'static { <KStream<K, V>>::left_lookup_join::<Q, R, V2, E, F>(a, b, c, d, e) }
fn f3703<'s_, K: 'static, V: 'static, K2: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static) -> KStream<K2, V2> { <KStream<K, V>>::map::<K2, V2>(a, b) }
fn f3704<'s_, K: 'static, V: 'static, K2: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> Result<(K2, V2), BoxError> + Send + Sync + 'static) -> KStream<K2, V2> { <KStream<K, V>>::try_map::<K2, V2>(a, b) }
fn f3705<'s_, K: 'static, V: 'static, V2, E, F>(a: &'s_ KStream<K, V>, b: impl Into<AsyncCalls>, c: impl Fn(K, V, Attempt) -> F + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde, V2: Send + 'static, E: Into<BoxError>, F: Future<Output = Result<V2, E>> + Send + 'static { <KStream<K, V>>::map_async::<V2, E, F>(a, b, c) }
fn f3706<'s_, K: 'static, V: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> V2 + Send + Sync + 'static) -> KStream<K, V2> { <KStream<K, V>>::map_values::<V2>(a, b) }
fn f3707<'s_, K: 'static, V: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> Result<V2, BoxError> + Send + Sync + 'static) -> KStream<K, V2> { <KStream<K, V>>::try_map_values::<V2>(a, b) }
fn f3708<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: &KStream<K, V>) -> KStream<K, V> { <KStream<K, V>>::merge(a, b) }
fn f3709<'s_, K: 'static, V: 'static>(a: &'s_ KStream<Option<K>, V>) -> KStream<K, V> { <KStream<Option<K>, V>>::drop_null_keys(a) }
fn f3710<'s_, K: 'static, V: 'static>(a: &'s_ KStream<Option<K>, V>, b: impl Fn(&V) -> K + Send + Sync + 'static) -> KStream<K, V> { <KStream<Option<K>, V>>::replace_null_keys(a, b) }
fn f3711<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) + Send + Sync + 'static) -> KStream<K, V> { <KStream<K, V>>::peek(a, b) }
fn f3712<'s_, K: 'static, V: 'static, P, K2: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl ProcessorSupplier<P>) -> KStream<K2, V2> where P: Processor<K, V, K2, V2> { <KStream<K, V>>::process::<P, K2, V2>(a, b) }
fn f3713<'s_, K: 'static, V: 'static, P, K2: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl ProcessorSupplier<P>, c: Connect) -> KStream<K2, V2> where P: Processor<K, V, K2, V2> { <KStream<K, V>>::process_with::<P, K2, V2>(a, b, c) }
fn f3714<'s_, K: 'static, V: 'static, P, V2: 'static>(a: &'s_ KStream<K, V>, b: impl ProcessorSupplier<P>) -> KStream<K, V2> where P: FixedKeyProcessor<K, V, V2> { <KStream<K, V>>::process_values::<P, V2>(a, b) }
fn f3715<'s_, K: 'static, V: 'static, P, V2: 'static>(a: &'s_ KStream<K, V>, b: impl ProcessorSupplier<P>, c: Connect) -> KStream<K, V2> where P: FixedKeyProcessor<K, V, V2> { <KStream<K, V>>::process_values_with::<P, V2>(a, b, c) }
fn f3716<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> bool + Send + Sync + 'static) -> KStream<K, V> { <KStream<K, V>>::filter_record(a, b) }
fn f3717<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> bool + Send + Sync + 'static) -> KStream<K, V> { <KStream<K, V>>::filter_not_record(a, b) }
fn f3718<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) + Send + Sync + 'static) -> KStream<K, V> { <KStream<K, V>>::peek_record(a, b) }
fn f3719<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) + Send + Sync + 'static) -> Step__ { <KStream<K, V>>::for_each_record(a, b) }
fn f3720<'s_, K: 'static, V: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> V2 + Send + Sync + 'static) -> KStream<K, V2> { <KStream<K, V>>::map_values_record::<V2>(a, b) }
fn f3721<'s_, K: 'static, V: 'static, V2: 'static, I>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> I + Send + Sync + 'static) -> KStream<K, V2> where I: IntoIterator<Item = V2> + 'static { <KStream<K, V>>::flat_map_values_record::<V2, I>(a, b) }
fn f3722<'s_, K: 'static, V: 'static, K2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> K2 + Send + Sync + 'static) -> KStream<K2, V> { <KStream<K, V>>::select_key_record::<K2>(a, b) }
fn f3723<'s_, K: 'static, V: 'static, K2: 'static, V2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> NewRecord<K2, V2> + Send + Sync + 'static) -> KStream<K2, V2> { <KStream<K, V>>::map_record::<K2, V2>(a, b) }
fn f3724<'s_, K: 'static, V: 'static, K2: 'static, V2: 'static, I>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>) -> I + Send + Sync + 'static) -> KStream<K2, V2> where I: IntoIterator<Item = NewRecord<K2, V2>> + 'static { <KStream<K, V>>::flat_map_record::<K2, V2, I>(a, b) }
fn f3725<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&Record<'_, K, V>, &mut RecordMeta) + Send + Sync + 'static) -> KStream<K, V> { <KStream<K, V>>::update_meta(a, b) }
fn f3726<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>) -> KStream<K, V> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::repartition(a) }
fn f3727<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: Repartitioned<K, V>) -> KStream<K, V> { <KStream<K, V>>::repartition_with(a, b) }
fn f3728<'s_, K: 'static, V: 'static, V2: 'static, E: Into<BoxError>>(a: &'s_ KStream<K, V>, b: Retries, c: impl Fn(&K, &V, &Attempt) -> Result<V2, E> + Send + Sync + 'static) -> KStream<K, V2> where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::map_values_with_retries::<V2, E>(a, b, c) }
fn f3729<'s_, K: 'static, V: 'static, K2: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V) -> K2 + Send + Sync + 'static) -> KStream<K2, V> { <KStream<K, V>>::select_key::<K2>(a, b) }
fn f3730<'s_, K: 'static, V: 'static, KS: 'static, VS: 'static>(a: &'s_ KStream<K, V>, b: &SideOutput<KS, VS>) -> KStream<KS, VS> { <KStream<K, V>>::side_output::<KS, VS>(a, b) }
fn f3731<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>) -> BranchedKStream<K, V> { <KStream<K, V>>::split(a) }
fn f3732<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: &str) -> Step__ where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::to(a, b) }
fn f3733<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: &str, c: Produced<K, V>) -> Step__ { <KStream<K, V>>::to_with(a, b, c) }
fn f3734<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V, &RecordContext_) -> String + Send + Sync + 'static) -> Step__ where K: DefaultSerde, V: DefaultSerde { <KStream<K, V>>::to_dynamic(a, b) }
fn f3735<'s_, K: 'static, V: 'static>(a: &'s_ KStream<K, V>, b: impl Fn(&K, &V, &RecordContext_) -> String + Send + Sync + 'static, c: Produced<K, V>) -> Step__ { <KStream<K, V>>::to_dynamic_with(a, b, c) }
fn f3736<K: 'static, V: 'static>(a: KStream<K, V>, b: &str) -> KStream<K, V> { <KStream<K, V>>::named(a, b) }
fn f3737<'s_, K, V>(a: &'s_ GlobalKTable<K, V>) -> &'s_ str { <GlobalKTable<K, V>>::store_name(a) }
fn f3738<'e0, 's_, S: 'static>(a: &'s_ ValueTransformerContext<'e0>, b: &str) -> Result<Rc<S>, TopologyError_> { <ValueTransformerContext<'e0>>::store::<S>(a, b) }
fn f3739<'e0, 's_, K: 'static, V: 'static>(a: &'s_ ValueTransformerContext<'e0>, b: &str) -> Result<Rc<KeyValueStore<K, V>>, TopologyError_> { <ValueTransformerContext<'e0>>::key_value_store::<K, V>(a, b) }
fn f3740<'s_, K: 'static, V: 'static>(a: &'s_ KTable<K, V>) -> KStream<K, Option<V>> { <KTable<K, V>>::late(a) }
fn f3741<'s_, K: 'static, V: Clone + 'static>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KTable<K, V> { <KTable<K, V>>::filter(a, b) }
fn f3742<'s_, K: 'static, V: Clone + 'static>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<K, V> { <KTable<K, V>>::filter_with(a, b, c) }
fn f3743<'s_, K: 'static, V: Clone + 'static>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KTable<K, V> { <KTable<K, V>>::filter_not(a, b) }
fn f3744<'s_, K: 'static, V: Clone + 'static>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> bool + Send + Sync + 'static, c: impl Into<Materialized<K, V>>) -> KTable<K, V> { <KTable<K, V>>::filter_not_with(a, b, c) }
fn f3745<'s_, K: 'static, V: Clone + 'static, KO: 'static, VO: Clone + 'static, V2: DefaultSerde + Clone>(a: &'s_ KTable<K, V>, b: &KTable<KO, VO>, c: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static, d: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { <KTable<K, V>>::join_foreign_key::<KO, VO, V2>(a, b, c, d) }
fn f3746<'s_, K: 'static, V: Clone + 'static, KO: 'static, VO: Clone + 'static, V2: Clone + 'static>(a: &'s_ KTable<K, V>, b: &KTable<KO, VO>, c: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static, d: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static, e: TableJoined<K, KO>, f: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { <KTable<K, V>>::join_foreign_key_with::<KO, VO, V2>(a, b, c, d, e, f) }
fn f3747<'s_, K: 'static, V: Clone + 'static, KO: 'static, VO: Clone + 'static, V2: DefaultSerde + Clone>(a: &'s_ KTable<K, V>, b: &KTable<KO, VO>, c: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static, d: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { <KTable<K, V>>::left_join_foreign_key::<KO, VO, V2>(a, b, c, d) }
fn f3748<'s_, K: 'static, V: Clone + 'static, KO: 'static, VO: Clone + 'static, V2: Clone + 'static>(a: &'s_ KTable<K, V>, b: &KTable<KO, VO>, c: impl Fn(&K, &V) -> Option<KO> + Send + Sync + 'static, d: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static, e: TableJoined<K, KO>, f: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { <KTable<K, V>>::left_join_foreign_key_with::<KO, VO, V2>(a, b, c, d, e, f) }
fn f3749<'s_, K: 'static, V: 'static, K2: DefaultSerde, V2: DefaultSerde>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static) -> KGroupedTable<K2, V2> { <KTable<K, V>>::group_by::<K2, V2>(a, b) }
fn f3750<'s_, K: 'static, V: 'static, K2: 'static, V2: 'static>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static, c: Grouped<K2, V2>) -> KGroupedTable<K2, V2> { <KTable<K, V>>::group_by_with::<K2, V2>(a, b, c) }
fn f3751<'s_, K: 'static, V: Clone + 'static, VO: 'static, V2: DefaultSerde + Clone>(a: &'s_ KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { <KTable<K, V>>::join::<VO, V2>(a, b, c) }
fn f3752<'s_, K: 'static, V: Clone + 'static, VO: 'static, V2: Clone + 'static>(a: &'s_ KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static, d: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { <KTable<K, V>>::join_with::<VO, V2>(a, b, c, d) }
fn f3753<'s_, K: 'static, V: Clone + 'static, VO: 'static, V2: DefaultSerde + Clone>(a: &'s_ KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { <KTable<K, V>>::left_join::<VO, V2>(a, b, c) }
fn f3754<'s_, K: 'static, V: Clone + 'static, VO: 'static, V2: Clone + 'static>(a: &'s_ KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static, d: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { <KTable<K, V>>::left_join_with::<VO, V2>(a, b, c, d) }
fn f3755<'s_, K: 'static, V: Clone + 'static, VO: 'static, V2: DefaultSerde + Clone>(a: &'s_ KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { <KTable<K, V>>::outer_join::<VO, V2>(a, b, c) }
fn f3756<'s_, K: 'static, V: Clone + 'static, VO: 'static, V2: Clone + 'static>(a: &'s_ KTable<K, V>, b: &KTable<K, VO>, c: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static, d: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { <KTable<K, V>>::outer_join_with::<VO, V2>(a, b, c, d) }
fn f3757<'s_, K: 'static, V: 'static, V2: DefaultSerde + Clone>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> V2 + Send + Sync + 'static) -> KTable<K, V2> { <KTable<K, V>>::map_values::<V2>(a, b) }
fn f3758<'s_, K: 'static, V: 'static, V2: Clone + 'static>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> V2 + Send + Sync + 'static, c: impl Into<Materialized<K, V2>>) -> KTable<K, V2> { <KTable<K, V>>::map_values_with::<V2>(a, b, c) }
fn f3759<'s_, K: 'static, V: 'static, V2: DefaultSerde + Clone>(a: &'s_ KTable<K, V>, b: impl Fn(&K, &V) -> Option<V2> + Send + Sync + 'static) -> KTable<K, V2> { <KTable<K, V>>::filter_map_values::<V2>(a, b) }
fn f3760<'s_, K: DefaultSerde, V: Clone + 'static>(a: &'s_ KTable<K, V>, b: impl Into<Materialized<K, V>>) -> KTable<K, V> { <KTable<K, V>>::repartition(a, b) }
fn f3761<'s_, K: 'static, V: 'static>(a: &'s_ KTable<K, V>, b: Suppressed<K>) -> KTable<K, V> { <KTable<K, V>>::suppress(a, b) }
fn f3762<'s_, K: 'static, V: 'static>(a: &'s_ KTable<K, V>) -> KStream<K, Option<V>> { <KTable<K, V>>::to_stream(a) }
fn f3763<'s_, K: 'static, V: 'static>(a: &'s_ KTable<K, V>) -> KStream<K, V> { <KTable<K, V>>::values(a) }
fn f3764<'s_, K: 'static, V: Clone + 'static, T, V2>(a: &'s_ KTable<K, V>, b: impl Fn() -> T + Send + Sync + 'static) -> KTable<K, V2> where T: ValueTransformer<K, V, V2>, V2: DefaultSerde + Clone { <KTable<K, V>>::transform_values::<T, V2>(a, b) }
fn f3765<'s_, K: 'static, V: Clone + 'static, T, V2>(a: &'s_ KTable<K, V>, b: impl Fn() -> T + Send + Sync + 'static, c: Connect, d: impl Into<Materialized<K, V2>>) -> KTable<K, V2> where T: ValueTransformer<K, V, V2>, V2: Clone + 'static { <KTable<K, V>>::transform_values_with::<T, V2>(a, b, c, d) }
fn f3766<K: 'static, V: 'static>(a: KTable<K, V>, b: &str) -> KTable<K, V> { <KTable<K, V>>::named(a, b) }
fn f3767(a: Step__, b: &str) -> Step__ { <Step__>::named(a, b) }
fn f3768<K: DefaultSerde, V: DefaultSerde>(a: &str, b: usize) -> StateStore<K, V> { <Stores>::lru::<K, V>(a, b) }
fn f3769(a: &str, b: impl Fn(StoreBuilder) -> Rc<dyn ManagedStore> + Send + Sync + 'static) -> StateStore<(), ()> { <Stores>::custom(a, b) }
fn f3770<K: DefaultSerde>(a: &str) -> StateStore<K, ()> { <Stores>::timers::<K>(a) }
fn f3771<K: DefaultSerde, V: DefaultSerde>(a: &str, b: Duration) -> StateStore<K, V> { <Stores>::versioned::<K, V>(a, b) }
fn f3772<K: DefaultSerde, V: DefaultSerde>(a: &str, b: Duration) -> StateStore<K, V> { <Stores>::ttl::<K, V>(a, b) }
fn f3773<K: DefaultSerde, V: DefaultSerde>(a: &str) -> StateStore<K, V> { <Stores>::key_value::<K, V>(a) }
fn f3774<K: 'static, V: 'static>(a: &str, b: impl Serde__<K>, c: impl Serde__<V>) -> StateStore<K, V> { <Stores>::key_value_with::<K, V>(a, b, c) }
fn f3775<K: DefaultSerde, V: DefaultSerde>(a: &str, b: Duration, c: Duration) -> StateStore<K, V> { <Stores>::window::<K, V>(a, b, c) }
fn f3776<K: DefaultSerde, V: DefaultSerde>(a: &str, b: Duration) -> StateStore<K, V> { <Stores>::session::<K, V>(a, b) }
fn f3777<K: 'static, V: 'static>(a: StateStore<K, V>) -> StateStore<K, V> { <StateStore<K, V>>::partitioned_by_key(a) }
fn f3778<K: 'static, V: 'static>(a: StateStore<K, V>, b: impl Fn(&[u8]) -> Option<&[u8]> + Send + Sync + 'static) -> StateStore<K, V> { <StateStore<K, V>>::partitioned_by(a, b) }
fn f3779<K: 'static, V: 'static>(a: StateStore<K, V>, b: ComputedValues) -> StateStore<K, V> { <StateStore<K, V>>::computing(a, b) }
fn f3780<K: 'static, V: 'static>(a: StateStore<K, V>, b: Vec<(String, String)>) -> StateStore<K, V> { <StateStore<K, V>>::with_definitions(a, b) }
fn f3781<K: 'static, V: 'static>(a: StateStore<K, V>, b: bool) -> StateStore<K, V> { <StateStore<K, V>>::caching(a, b) }
fn f3782<K: 'static, V: 'static>(a: StateStore<K, V>) -> StateStore<K, V> { <StateStore<K, V>>::without_logging(a) }
fn f3783<'a, K: 'static, V: 'static>(a: StateStore<K, V>, b: impl IntoIterator<Item = (&'a str, &'a str)>) -> StateStore<K, V> { <StateStore<K, V>>::logging(a, b) }
fn f3784<K: 'static, V: 'static>(a: StateStore<K, V>) -> StateStore<K, V> { <StateStore<K, V>>::in_memory(a) }
fn f3785<K: 'static, V: 'static>(a: StateStore<K, V>) -> StateStore<K, V> { <StateStore<K, V>>::on_disk(a) }
fn f3786<K: Sample_, V: Sample_>(a: Run, b: &str, c: impl IntoIterator<Item = (K, V, At)>) -> Run { <Run>::pipe::<K, V>(a, b, c) }
fn f3787<K: Sample_, V: Sample_>(a: Run, b: &str, c: impl IntoIterator<Item = (K, V, At)>) -> Run { <Run>::gives::<K, V>(a, b, c) }
fn f3788(a: Run) -> Run { <Run>::restart(a) }
fn f3789(a: Run, b: i64) -> Run { <Run>::advance(a, b) }
fn f3790(a: Run, b: u64) -> Run { <Run>::dropped(a, b) }
fn f3791() -> TopologyBuilder { <TopologyBuilder>::new() }
fn f3792<'a, 's_, K: 'static, V: 'static>(a: &'s_ mut TopologyBuilder, b: &str, c: impl IntoIterator<Item = &'a str>, d: Consumed<K, V>) -> &'s_ mut TopologyBuilder { <TopologyBuilder>::add_source::<K, V>(a, b, c, d) }
fn f3793<'s_, K: 'static, V: 'static>(a: &'s_ mut TopologyBuilder, b: &str, c: &str, d: Consumed<K, V>) -> &'s_ mut TopologyBuilder { <TopologyBuilder>::add_pattern_source::<K, V>(a, b, c, d) }
fn f3794<'a, 's_, P, KIn, VIn, KOut, VOut>(a: &'s_ mut TopologyBuilder, b: &str, c: impl IntoIterator<Item = &'a str>, d: impl ProcessorSupplier<P>) -> &'s_ mut TopologyBuilder where P: Processor<KIn, VIn, KOut, VOut>, KIn: 'static, VIn: 'static, KOut: 'static, VOut: 'static { <TopologyBuilder>::add_processor::<P, KIn, VIn, KOut, VOut>(a, b, c, d) }
fn f3795<'a, 's_, K: 'static, V: 'static>(a: &'s_ mut TopologyBuilder, b: &str, c: &str, d: impl IntoIterator<Item = &'a str>, e: Produced<K, V>) -> &'s_ mut TopologyBuilder { <TopologyBuilder>::add_sink::<K, V>(a, b, c, d, e) }
fn f3796<'a, 's_, K: 'static, V: 'static>(a: &'s_ mut TopologyBuilder, b: &str, c: impl Fn(&K, &V, &RecordContext_) -> String + Send + Sync + 'static, d: impl IntoIterator<Item = &'a str>, e: Produced<K, V>) -> &'s_ mut TopologyBuilder { <TopologyBuilder>::add_dynamic_sink::<K, V>(a, b, c, d, e) }
fn f3797<'a, 's_, K: 'static, V: 'static>(a: &'s_ mut TopologyBuilder, b: StateStore<K, V>, c: impl IntoIterator<Item = &'a str>) -> &'s_ mut TopologyBuilder { <TopologyBuilder>::add_state_store::<K, V>(a, b, c) }
fn f3798<'a, 's_>(a: &'s_ mut TopologyBuilder, b: &str, c: impl IntoIterator<Item = &'a str>) -> &'s_ mut TopologyBuilder { <TopologyBuilder>::connect_processor_and_state_stores(a, b, c) }
fn f3799<'s_, P, K, V, KIn, VIn>(a: &'s_ mut TopologyBuilder, b: StateStore<K, V>, c: (&str, Consumed<KIn, VIn>), d: &str, e: (&str, impl ProcessorSupplier<P>)) -> &'s_ mut TopologyBuilder where P: Processor<KIn, VIn, (), ()>, K: 'static, V: 'static, KIn: 'static, VIn: 'static { <TopologyBuilder>::add_global_store::<P, K, V, KIn, VIn>(a, b, c, d, e) }
fn f3800<'s_, P, K, V, KOut, VOut>(a: &'s_ mut TopologyBuilder, b: StateStore<K, V>, c: (&str, Consumed<K, V>), d: &str, e: (&str, impl ProcessorSupplier<P>)) -> &'s_ mut TopologyBuilder where P: Processor<K, V, KOut, VOut>, K: 'static, V: 'static, KOut: 'static, VOut: 'static { <TopologyBuilder>::add_read_only_state_store::<P, K, V, KOut, VOut>(a, b, c, d, e) }
fn f3801<'s_>(a: &'s_ TopologyBuilder) -> Result<Topology, TopologyError_> { <TopologyBuilder>::build(a) }
fn f3802<'e0, 's_, K: 'static, V: 'static>(a: &'s_ mut LoopTransaction<'e0>, b: &LoopOutput<K, V>, c: K, d: V) { <LoopTransaction<'e0>>::send::<K, V>(a, b, c, d) }
fn f3803<'e0, 's_, K: 'static, V: 'static>(a: &'s_ mut LoopTransaction<'e0>, b: &LoopOutput<K, V>, c: NewRecord<K, V>) { <LoopTransaction<'e0>>::send_record::<K, V>(a, b, c) }
fn f3804<'e0, 's_>(a: &'s_ LoopTransaction<'e0>) -> &'s_ EventId { <LoopTransaction<'e0>>::event_id(a) }
fn f3805<'e0, 's_>(a: &'s_ mut LoopTransaction<'e0>) { <LoopTransaction<'e0>>::request_commit(a) }
fn f3806<K: DefaultSerde, V: DefaultSerde>(a: &[&str]) -> LoopBuilder<K, V> { <TransactionalLoop>::consume::<K, V>(a) }
fn f3807<K: 'static, V: 'static>(a: &[&str], b: Consumed<K, V>) -> LoopBuilder<K, V> { <TransactionalLoop>::consume_with::<K, V>(a, b) }
fn f3808<'s_>(a: &'s_ TransactionalLoop) -> &'s_ Topology { <TransactionalLoop>::topology(a) }
fn f3809<'s_, K: 'static, V: 'static, KOut: DefaultSerde, VOut: DefaultSerde>(a: &'s_ mut LoopBuilder<K, V>, b: &str) -> LoopOutput<KOut, VOut> { <LoopBuilder<K, V>>::output::<KOut, VOut>(a, b) }
fn f3810<'s_, K: 'static, V: 'static, KOut: 'static, VOut: 'static>(a: &'s_ mut LoopBuilder<K, V>, b: &str, c: Produced<KOut, VOut>) -> LoopOutput<KOut, VOut> { <LoopBuilder<K, V>>::output_with::<KOut, VOut>(a, b, c) }
fn f3811<K: 'static, V: 'static>(a: LoopBuilder<K, V>, b: impl Fn(Record<'_, K, V>, &mut LoopTransaction<'_>) -> Result<(), BoxError> + Send + Sync + 'static) -> Result<TransactionalLoop, TopologyError_> { <LoopBuilder<K, V>>::process(a, b) }
fn f3812(a: &str) -> Calendar { <Calendar>::days(a) }
fn f3813(a: &str) -> Calendar { <Calendar>::weeks(a) }
fn f3814(a: &str) -> Calendar { <Calendar>::months(a) }
fn f3815(a: &str) -> Calendar { <Calendar>::years(a) }
fn f3816(a: Calendar, b: i64) -> Window { <Calendar>::window_of(a, b) }
fn f3817(a: Calendar, b: i64) -> Result<Window, UnknownZone> { <Calendar>::try_window_of(a, b) }
fn f3818(a: Calendar) -> CalendarWindows { <CalendarWindows>::of(a) }
fn f3819(a: CalendarWindows, b: Duration) -> CalendarWindows { <CalendarWindows>::grace(a, b) }
fn f3820(a: CalendarWindows, b: Calendar) -> CalendarWindows { <CalendarWindows>::close_with(a, b) }
fn f3821<'s_>(a: &'s_ CalendarWindows) -> i64 { <CalendarWindows>::grace_ms(a) }
fn f3822<'s_>(a: &'s_ CalendarWindows, b: i64) -> Window { <CalendarWindows>::window_of(a, b) }
fn f3823<'s_, S>(a: &'s_ CalendarWindows, b: S) -> TimeWindowed<S> { <CalendarWindows>::key_serde::<S>(a, b) }
fn f3824(a: Duration) -> JoinWindows { <JoinWindows>::of(a) }
fn f3825(a: JoinWindows, b: Duration) -> JoinWindows { <JoinWindows>::before(a, b) }
fn f3826(a: JoinWindows, b: Duration) -> JoinWindows { <JoinWindows>::after(a, b) }
fn f3827(a: JoinWindows, b: Duration) -> JoinWindows { <JoinWindows>::later_by_at_least(a, b) }
fn f3828(a: JoinWindows, b: Duration) -> JoinWindows { <JoinWindows>::earlier_by_at_least(a, b) }
fn f3829(a: JoinWindows, b: Duration) -> JoinWindows { <JoinWindows>::grace(a, b) }
fn f3830<'s_>(a: &'s_ JoinWindows) -> i64 { <JoinWindows>::size_ms(a) }
fn f3831<'s_>(a: &'s_ JoinWindows) -> i64 { <JoinWindows>::grace_ms(a) }
fn f3832(a: Duration) -> SessionWindows { <SessionWindows>::of(a) }
fn f3833(a: SessionWindows, b: Duration) -> SessionWindows { <SessionWindows>::grace(a, b) }
fn f3834<'s_>(a: &'s_ SessionWindows) -> i64 { <SessionWindows>::gap_ms(a) }
fn f3835<'s_>(a: &'s_ SessionWindows) -> i64 { <SessionWindows>::grace_ms(a) }
fn f3836(a: Duration) -> SlidingWindows { <SlidingWindows>::of(a) }
fn f3837(a: SlidingWindows, b: Duration) -> SlidingWindows { <SlidingWindows>::grace(a, b) }
fn f3838<'s_>(a: &'s_ SlidingWindows) -> i64 { <SlidingWindows>::difference_ms(a) }
fn f3839<'s_>(a: &'s_ SlidingWindows) -> i64 { <SlidingWindows>::grace_ms(a) }
fn f3840(a: Duration) -> TimeWindows { <TimeWindows>::of(a) }
fn f3841(a: TimeWindows, b: Duration) -> TimeWindows { <TimeWindows>::advance_by(a, b) }
fn f3842(a: TimeWindows, b: Duration) -> TimeWindows { <TimeWindows>::grace(a, b) }
fn f3843(a: TimeWindows, b: Calendar) -> TimeWindows { <TimeWindows>::close_with(a, b) }
fn f3844<'s_>(a: &'s_ TimeWindows) -> i64 { <TimeWindows>::size_ms(a) }
fn f3845<'s_>(a: &'s_ TimeWindows) -> i64 { <TimeWindows>::grace_ms(a) }
fn f3846<'s_>(a: &'s_ TimeWindows, b: i64) -> impl Iterator<Item = Window> + use<> { <TimeWindows>::windows_of(a, b) }
fn f3847() -> UnlimitedWindows { <UnlimitedWindows>::new() }
fn f3848(a: i64) -> UnlimitedWindows { <UnlimitedWindows>::from_ms(a) }
fn f3849<'s_>(a: &'s_ Zone) -> &'s_ str { <Zone>::name(a) }
fn f3850<'s_>(a: &'s_ Zone) -> &'s_ TimeZone { <Zone>::rules(a) }
fn f3851<K>(a: K, b: Zone) -> Zoned<K> { <Zoned<K>>::new(a, b) }
fn f3852() -> ZonedWindows { <ZonedWindows>::days() }
fn f3853() -> ZonedWindows { <ZonedWindows>::weeks() }
fn f3854() -> ZonedWindows { <ZonedWindows>::months() }
fn f3855() -> ZonedWindows { <ZonedWindows>::years() }
fn f3856(a: ZonedWindows, b: Duration) -> ZonedWindows { <ZonedWindows>::grace(a, b) }
fn f3857<'s_>(a: &'s_ ZonedWindows, b: &Zone, c: i64) -> Window { <ZonedWindows>::window_of(a, b, c) }
fn f3858<'s_, S>(a: &'s_ ZonedWindows, b: S) -> TimeWindowed<ZonedSerde<S>> { <ZonedWindows>::key_serde::<S>(a, b) }
fn f3859(a: StreamsBuilder) -> impl Clone + Default + Send + Sync { a }
fn f3860(a: Connect) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3861<K: DefaultSerde, V: DefaultSerde>(a: Consumed<K, V>) -> impl Default { a }
fn f3862<K: DefaultSerde, V: DefaultSerde>(a: Grouped<K, V>) -> impl Default { a }
fn f3863<K: DefaultSerde, V: DefaultSerde>(a: Joined<K, V>) -> impl Default { a }
fn f3864<'e0, K: 'static, V: DefaultSerde>(a: Materialized<K, V>) -> impl From<&'e0 str> { a }
fn f3865<K: 'static, V: DefaultSerde>(a: Materialized<K, V>) -> impl From<String> { a }
fn f3866<K: DefaultSerde, V: DefaultSerde>(a: Produced<K, V>) -> impl Default { a }
fn f3867<K: DefaultSerde, V: DefaultSerde>(a: Repartitioned<K, V>) -> impl Default { a }
fn f3868(a: Retries) -> impl Clone + Send + Sync { a }
fn f3869<K: DefaultSerde, V: DefaultSerde, VO: DefaultSerde>(a: StreamJoined<K, V, VO>) -> impl Default { a }
fn f3870<K, KO>(a: TableJoined<K, KO>) -> impl Default { a }
fn f3871<K, A>(a: CogroupedKStream<K, A>) -> impl Clone { a }
fn f3872<K, A>(a: TimeWindows) -> impl CogroupWindows<K, A, Windowed = TimeWindowedCogroupedKStream<K, A>> { a }
fn f3873<K, A>(a: CalendarWindows) -> impl CogroupWindows<K, A, Windowed = TimeWindowedCogroupedKStream<K, A>> { a }
fn f3874<K, A>(a: SlidingWindows) -> impl CogroupWindows<K, A, Windowed = TimeWindowedCogroupedKStream<K, A>> { a }
fn f3875<K, A>(a: SessionWindows) -> impl CogroupWindows<K, A, Windowed = SessionWindowedCogroupedKStream<K, A>> { a }
fn f3876<'e0, V>(a: WindowValues<'e0, V>) -> impl Iterator<Item = V> { a }
fn f3877<K, V>(a: CountWindowedKStream<K, V>) -> impl Clone { a }
fn f3878(a: EmitStrategy) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f3879<K, V>(a: SessionWindowedKStream<K, V>) -> impl Clone { a }
fn f3880<K, V>(a: SpreadKGroupedStream<K, V>) -> impl Clone { a }
fn f3881<V: Clone>(a: Top<V>) -> impl Clone { a }
fn f3882<V: Debug>(a: Top<V>) -> impl Debug { a }
fn f3883<V: PartialEq>(a: Top<V>) -> impl PartialEq { a }
fn f3884<V: Eq>(a: Top<V>) -> impl Eq { a }
fn f3885<V>(a: Top<V>) -> impl Deref<Target = [V]> { a }
fn f3886<V: DefaultSerde + Clone>(a: Top<V>) -> impl DefaultSerde<Serde = TopSerde<<V as DefaultSerde>::Serde>> { a }
fn f3887<V, S: Serde__<V>>(a: TopSerde<S>) -> impl Serde__<Top<V>> { a }
fn f3888<S: Clone>(a: TopSerde<S>) -> impl Clone { a }
fn f3889<S: Copy>(a: TopSerde<S>) -> impl Copy { a }
fn f3890<S: Debug>(a: TopSerde<S>) -> impl Debug { a }
fn f3891<S: Default>(a: TopSerde<S>) -> impl Default { a }
fn f3892<K, V>(a: TimeWindowedKStream<K, V>) -> impl Clone { a }
fn f3893<K: 'static, V: 'static>(a: SessionWindows) -> impl WindowsOf<K, V, Windowed = SessionWindowedKStream<K, V>> { a }
fn f3894<K: 'static, V: 'static>(a: TimeWindows) -> impl WindowsOf<K, V, Windowed = TimeWindowedKStream<K, V>> { a }
fn f3895<K: 'static, V: 'static>(a: CalendarWindows) -> impl WindowsOf<K, V, Windowed = TimeWindowedKStream<K, V>> { a }
fn f3896<K: 'static, V: 'static>(a: ZonedWindows) -> impl WindowsOf<Zoned<K>, V, Windowed = TimeWindowedKStream<Zoned<K>, V>> { a }
fn f3897<K: 'static, V: 'static>(a: UnlimitedWindows) -> impl WindowsOf<K, V, Windowed = TimeWindowedKStream<K, V>> { a }
fn f3898<K: 'static, V: 'static>(a: SlidingWindows) -> impl WindowsOf<K, V, Windowed = TimeWindowedKStream<K, V>> { a }
fn f3899<K, V>(a: KGroupedStream<K, V>) -> impl Clone { a }
fn f3900(a: DuplicatesWithin) -> impl Clone + Eq + PartialEq + From<Duration> + Debug + Copy + Send + Sync { a }
fn f3901(a: AsOf) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3902<K: Clone, V: Clone>(a: NewRecord<K, V>) -> impl Clone { a }
fn f3903<K: Debug, V: Debug>(a: NewRecord<K, V>) -> impl Debug { a }
fn f3904<K: PartialEq, V: PartialEq>(a: NewRecord<K, V>) -> impl PartialEq { a }
fn f3905<K: Eq, V: Eq>(a: NewRecord<K, V>) -> impl Eq { a }
fn f3906(a: RecordMeta) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f3907(a: Branched) -> impl Clone + Default + Debug + Send + Sync { a }
fn f3908<'e0>(a: Branched) -> impl From<&'e0 str> { a }
fn f3909<K>(a: K) -> impl TableKey<K> { a }
fn f3910<K>(a: Windowed_<K>) -> impl TableKey<K> { a }
fn f3911<K, V>(a: KStream<K, V>) -> impl Clone { a }
fn f3912<K, V>(a: GlobalKTable<K, V>) -> impl Clone { a }
fn f3913<'e0>(a: ValueTransformerContext<'e0>) -> impl DerefMut + Deref<Target = TaskContext> { a }
fn f3914<K, V>(a: KTable<K, V>) -> impl Clone { a }
fn f3915(a: CheckError) -> impl From<TopologyError_> + Error__ + Debug + Display + Send + Sync { a }
fn f3916(a: Step__) -> impl Send + Sync { a }
fn f3917(a: Stores) -> impl Send + Sync { a }
fn f3918(a: At) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3919<'e0>(a: &'e0 str) -> impl Sample_<Typed = String> { a }
fn f3920(a: i64) -> impl Sample_<Typed = i64> { a }
fn f3921<S: Sample_>(a: Option<S>) -> impl Sample_<Typed = Option<<S as Sample_>::Typed>> { a }
fn f3922<A: Sample_, B: Sample_>(a: (A, B)) -> impl Sample_<Typed = (<A as Sample_>::Typed, <B as Sample_>::Typed)> { a }
fn f3923<S: Sample_>(a: Vec<S>) -> impl Sample_<Typed = Vec<<S as Sample_>::Typed>> { a }
fn f3924<S: Sample_>(a: Windowed_<S>) -> impl Sample_<Typed = Windowed_<<S as Sample_>::Typed>> { a }
fn f3925<S: Sample_>(a: InSession<S>) -> impl Sample_<Typed = InSession<<S as Sample_>::Typed>> { a }
fn f3926<K: Debug>(a: InSession<K>) -> impl Debug { a }
fn f3927<K: DefaultSerde>(a: InSession<K>) -> impl DefaultSerde<Serde = SessionKeySerde<<K as DefaultSerde>::Serde>> { a }
fn f3928<K: DefaultSerde>(a: SessionKeySerde<K::Serde>) -> impl Serde__<InSession<K>> { a }
fn f3929<S: Default>(a: SessionKeySerde<S>) -> impl Default { a }
fn f3930(a: TopologyBuilder) -> impl Clone + From<Topology> + Default + Send + Sync { a }
fn f3931<K: Debug, V: Debug>(a: LoopOutput<K, V>) -> impl Debug { a }
fn f3932(a: TransactionalLoop) -> impl Clone + Send + Sync { a }
fn f3933(a: Calendar) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3934(a: CalendarWindows) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3935(a: JoinWindows) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3936(a: SessionWindows) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3937(a: SlidingWindows) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3938(a: TimeWindows) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3939(a: UnlimitedWindows) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f3940(a: Zone) -> impl Serialize + Clone + Eq + PartialEq + TryFrom<String, Error = UnknownZone> + Debug + Display + Send + Sync + FromStr<Err = UnknownZone> + DefaultSerde<Serde = Json<Zone>> { a }
fn f3941<'de>(a: Zone) -> impl Deserialize<'de> { a }
fn f3942(a: String) -> impl From<Zone> { a }
fn f3943(a: UnknownZone) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f3944<K: Clone>(a: Zoned<K>) -> impl Clone { a }
fn f3945<K: Debug>(a: Zoned<K>) -> impl Debug { a }
fn f3946<K: PartialEq>(a: Zoned<K>) -> impl PartialEq { a }
fn f3947<K: Eq>(a: Zoned<K>) -> impl Eq { a }
fn f3948<K: DefaultSerde>(a: Zoned<K>) -> impl DefaultSerde<Serde = ZonedSerde<<K as DefaultSerde>::Serde>> { a }
fn f3949<K, S: Serde__<K>>(a: ZonedSerde<S>) -> impl Serde__<Zoned<K>> { a }
fn f3950<S: Clone>(a: ZonedSerde<S>) -> impl Clone { a }
fn f3951<S: Copy>(a: ZonedSerde<S>) -> impl Copy { a }
fn f3952<S: Debug>(a: ZonedSerde<S>) -> impl Debug { a }
fn f3953<S: Default>(a: ZonedSerde<S>) -> impl Default { a }
fn f3954(a: ZonedWindows) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f3955(a: impl IntoIterator<Item = HostInfo>, b: &Security) -> Result<StoresClient, ServerError> { <StoresClient>::new(a, b) }
fn f3956(a: StoresClient, b: &str) -> StoresClient { <StoresClient>::application(a, b) }
fn f3957(a: StoresClient, b: Duration) -> StoresClient { <StoresClient>::timeout(a, b) }
fn f3958<'s_, K: DefaultSerde, V: DefaultSerde>(a: &'s_ StoresClient, b: &str) -> RemoteStore<'s_, K, V> { <StoresClient>::store::<K, V>(a, b) }
fn f3959<'s_, K: 'static, V: 'static>(a: &'s_ StoresClient, b: RowSerdes<K, V>) -> RemoteStore<'s_, K, V> { <StoresClient>::store_with::<K, V>(a, b) }
fn f3960<'s_>(a: &'s_ StoresClient) { <StoresClient>::forget_positions(a) }
fn f3961(a: PrometheusOptions, b: usize) -> PrometheusOptions { <PrometheusOptions>::max_series(a, b) }
fn f3962(a: PrometheusOptions, b: Duration) -> PrometheusOptions { <PrometheusOptions>::linger(a, b) }
fn f3963(a: PrometheusOptions, b: &str, c: &[f64]) -> PrometheusOptions { <PrometheusOptions>::buckets(a, b, c) }
fn f3964(a: PrometheusOptions) -> PrometheusRecorder { <PrometheusRecorder>::new(a) }
fn f3965(a: PrometheusRecorder) -> Result<PrometheusRecorder, ServerError> { <PrometheusRecorder>::install(a) }
fn f3966<'s_>(a: &'s_ PrometheusRecorder) -> String { <PrometheusRecorder>::render(a) }
fn f3967<'c, K: 'static, V: 'static>(a: RemoteStore<'c, K, V>, b: Duration) -> RemoteStore<'c, K, V> { <RemoteStore<'c, K, V>>::stale_by(a, b) }
fn f3968<'c, K: 'static, V: 'static>(a: RemoteStore<'c, K, V>, b: i32) -> RemoteStore<'c, K, V> { <RemoteStore<'c, K, V>>::in_partition(a, b) }
async fn f3969<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: &K) -> Result<Answer___<Option<ValueAndTimestamp<V>>>, AskError> { <RemoteStore<'c, K, V>>::get(a, b).await }
async fn f3970<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: &K, c: i64) -> Result<Answer___<Option<ValueAndTimestamp<V>>>, AskError> { <RemoteStore<'c, K, V>>::fetch(a, b, c).await }
async fn f3971<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: &K, c: i64) -> Result<Answer___<Option<VersionedValue<V>>>, AskError> { <RemoteStore<'c, K, V>>::get_as_of(a, b, c).await }
fn f3972<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>) -> RemoteRows<'c, K, V, (K, ValueAndTimestamp<V>)> { <RemoteStore<'c, K, V>>::all(a) }
fn f3973<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: impl RangeBounds<i64>) -> RemoteRows<'c, K, V, (Windowed_<K>, ValueAndTimestamp<V>)> { <RemoteStore<'c, K, V>>::fetch_all(a, b) }
fn f3974<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: &K, c: impl RangeBounds<i64>) -> Result<RemoteRows<'c, K, V, (Windowed_<K>, V)>, AskError> { <RemoteStore<'c, K, V>>::find_sessions(a, b, c) }
async fn f3975<'e0, 's_, K: 'static, V: 'static, T>(a: &'s_ mut RemoteRows<'e0, K, V, T>) -> Result<Option<T>, AskError> { <RemoteRows<'e0, K, V, T>>::next(a).await }
fn f3976() -> &'static [Scope] { <Scope>::ALL }
fn f3977(a: Security, b: &str) -> Security { <Security>::bearer_token(a, b) }
fn f3978(a: Security, b: &str, c: &[Scope]) -> Security { <Security>::scoped_token(a, b, c) }
fn f3979(a: Security) -> Security { <Security>::only_these_tokens(a) }
fn f3980(a: Security, b: impl Into<PathBuf>, c: impl Into<PathBuf>) -> Security { <Security>::tls(a, b, c) }
fn f3981(a: Security, b: impl Into<PathBuf>) -> Security { <Security>::authorities(a, b) }
fn f3982() -> StateServer { <StateServer>::new() }
fn f3983(a: StateServer, b: PrometheusRecorder) -> StateServer { <StateServer>::metrics(a, b) }
fn f3984(a: StateServer, b: Arc<LocalStores>) -> StateServer { <StateServer>::stores(a, b) }
fn f3985(a: StateServer, b: impl Operations + 'static) -> StateServer { <StateServer>::operations(a, b) }
fn f3986(a: StateServer, b: &str, c: StateServer) -> StateServer { <StateServer>::application(a, b, c) }
fn f3987(a: StateServer, b: &str, c: impl HealthSource + 'static) -> StateServer { <StateServer>::health_source(a, b, c) }
fn f3988(a: StateServer, b: impl Fn() -> bool + Send + Sync + 'static, c: impl Fn() -> bool + Send + Sync + 'static) -> StateServer { <StateServer>::health(a, b, c) }
fn f3989(a: StateServer, b: Duration) -> StateServer { <StateServer>::check_timeout(a, b) }
fn f3990(a: StateServer, b: Router) -> StateServer { <StateServer>::merge(a, b) }
fn f3991(a: StateServer, b: &str, c: impl Fn(&Arc<LocalStores>, &str, BTreeMap<String, String>) -> Result<Value, ViewError> + Send + Sync + 'static) -> StateServer { <StateServer>::view(a, b, c) }
fn f3992(a: StateServer, b: Security) -> StateServer { <StateServer>::security(a, b) }
fn f3993<'s_>(a: &'s_ StateServer) -> Result<Router, ServerError> { <StateServer>::router(a) }
fn f3994(a: StateServer, b: u16) -> Result<RunningServer, ServerError> { <StateServer>::listen_on_loopback(a, b) }
fn f3995(a: StateServer, b: SocketAddr) -> Result<RunningServer, ServerError> { <StateServer>::listen(a, b) }
fn f3996<'s_>(a: &'s_ RunningServer) -> SocketAddr { <RunningServer>::address(a) }
fn f3997(a: StoresClient) -> impl Debug + Send + Sync { a }
fn f3998(a: ServerError) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f3999(a: AskError) -> impl Clone + From<QueryError> + Error__ + Debug + Display + Send + Sync { a }
fn f4000(a: PrometheusOptions) -> impl Clone + Default + Debug + Send + Sync { a }
fn f4001(a: PrometheusRecorder) -> impl Recorder + Clone + Default + Debug + Send + Sync { a }
fn f4002(a: Scope) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4003(a: Security) -> impl Clone + Default + Debug + Send + Sync { a }
fn f4004(a: StateServer) -> impl Clone + Default + Debug + Send + Sync { a }
fn f4005(a: RunningServer) -> impl Debug + Send + Sync { a }
fn f4006(a: ViewError) -> impl IntoResponse + Debug { a }
fn f4007<'s_>(a: &'s_ Counts_) -> bool { <Counts_>::is_conserved(a) }
fn f4008<'s_>(a: &'s_ Period) -> Vec<Line> { <Period>::lines(a) }
fn f4009<'s_>(a: &'s_ Period, b: &str) -> Decimal { <Period>::quantity(a, b) }
fn f4010(a: &str, b: &str, c: Option<Time>) -> AccountCommand { <AccountCommand>::revoke(a, b, c) }
fn f4011(a: &str, b: &str, c: Option<Time>) -> AccountCommand { <AccountCommand>::withdraw(a, b, c) }
fn f4012<'s_>(a: &'s_ mut Credits, b: Grant) -> Result<(), Error_____> { <Credits>::add(a, b) }
fn f4013<'s_>(a: &'s_ Credits) -> impl Iterator<Item = (&'s_ Grant, &'s_ Decimal)> { <Credits>::iter(a) }
fn f4014<'s_>(a: &'s_ Credits, b: Time) -> Decimal { <Credits>::balance(a, b) }
fn f4015<'s_>(a: &'s_ mut Credits, b: &mut Drawn, c: &Decimal, d: Time) { <Credits>::charge(a, b, c, d) }
fn f4016<'s_>(a: &'s_ Drawn) -> Decimal { <Drawn>::credits(a) }
fn f4017<'s_>(a: &'s_ Decimal) -> bool { <Decimal>::is_zero(a) }
fn f4018<'s_>(a: &'s_ Decimal) -> bool { <Decimal>::is_negative(a) }
fn f4019<'s_>(a: &'s_ Decimal) -> bool { <Decimal>::is_positive(a) }
fn f4020<'s_>(a: &'s_ Decimal) -> Decimal { <Decimal>::normalized(a) }
fn f4021<'s_>(a: &'s_ Decimal, b: &Decimal) -> Decimal { <Decimal>::percent(a, b) }
fn f4022<'s_>(a: &'s_ Decimal, b: Rounding) -> Decimal { <Decimal>::round(a, b) }
fn f4023<'s_>(a: &'s_ Decimal, b: &Decimal, c: Rounding) -> Result<Decimal, Error_____> { <Decimal>::divide(a, b, c) }
fn f4024<'s_>(a: &'s_ Decimal, b: &[Decimal], c: i8) -> Result<Vec<Decimal>, Error_____> { <Decimal>::allocate(a, b, c) }
fn f4025() -> Rounding { <Rounding>::CENTS }
const fn f4026(a: RoundingMode, b: i8) -> Rounding { <Rounding>::new(a, b) }
fn f4027(a: &Topology) -> Option<Pipeline> { <Pipeline>::of(a) }
fn f4028<'s_>(a: &'s_ Pipeline) -> [&'s_ str; 2] { <Pipeline>::topics(a) }
fn f4029<'s_>(a: &'s_ Pipeline) -> impl Iterator<Item = &'s_ str> { <Pipeline>::meters(a) }
fn f4030<'s_>(a: &'s_ Pipeline, b: &str) -> bool { <Pipeline>::is_level(a, b) }
fn f4031<'s_>(a: &'s_ Pipeline, b: &str) -> Result<Topology, BoxError> { <Pipeline>::alone(a, b) }
fn f4032<'s_>(a: &'s_ Pipeline, b: RejectObserver) { <Pipeline>::observe_rejects(a, b) }
fn f4033<'a>(a: &'a Pipeline, b: &'a str, c: &[u8], d: &'a mut TaskRows<'_>) -> Result<AccountReader<'a>, BoxError> { <Pipeline>::read(a, b, c, d) }
fn f4034<'a>(a: &'a Pipeline, b: &'a str, c: &[u8], d: &'a mut CopiedRows) -> Result<AccountReader<'a>, BoxError> { <Pipeline>::read_copy(a, b, c, d) }
fn f4035(a: &mut TaskRows<'_>, b: &str) -> Result<Option<Vec<u8>>, BoxError> { <Pipeline>::row(a, b) }
fn f4036<'s_>(a: &'s_ Pipeline, b: &mut ExplainedEvent, c: Option<&[u8]>, d: &Headers, e: Time) { <Pipeline>::identify(a, b, c, d, e) }
fn f4037<'a, 's_>(a: &'s_ mut AccountReader<'a>) -> Result<Account, BoxError> { <AccountReader<'a>>::account(a) }
fn f4038<'a, 's_>(a: &'s_ mut AccountReader<'a>, b: Time, c: &mut Memo) -> Result<Allowance, BoxError> { <AccountReader<'a>>::allowance(a, b, c) }
fn f4039<'a, 's_>(a: &'s_ mut AccountReader<'a>, b: &SeriesQuery) -> Result<Series, BoxError> { <AccountReader<'a>>::series(a, b) }
fn f4040<'a, 's_>(a: &'s_ mut AccountReader<'a>, b: &[u8], c: usize) -> Result<(Vec<Statement>, Option<Vec<u8>>), BoxError> { <AccountReader<'a>>::statements(a, b, c) }
fn f4041<'a, 's_>(a: &'s_ mut AccountReader<'a>) -> Result<Vec<RecentReject>, BoxError> { <AccountReader<'a>>::rejects(a) }
fn f4042<'a, 's_>(a: &'s_ mut AccountReader<'a>, b: &Statement, c: &[Statement], d: &dyn Fn(&Line) -> bool) -> Result<Vec<ExplainedUsage>, BoxError> { <AccountReader<'a>>::explain(a, b, c, d) }
fn f4043<'a, 's_>(a: &'s_ mut AccountReader<'a>, b: usize) -> Result<Outcomes, BoxError> { <AccountReader<'a>>::outcomes(a, b) }
fn f4044<'s_>(a: &'s_ mut Outcomes, b: Outcomes) { <Outcomes>::add(a, b) }
fn f4045(a: &[u8]) -> &[u8] { <CopiedRows>::section(a) }
fn f4046<'s_>(a: &'s_ Memo) -> usize { <Memo>::heap_bytes(a) }
fn f4047<'s_>(a: &'s_ mut Level, b: &Range<Time>, c: Time, d: &Decimal) { <Level>::change(a, b, c, d) }
fn f4048<'s_>(a: &'s_ Level, b: &Range<Time>, c: Rounding) -> Result<Decimal, Error_____> { <Level>::mean(a, b, c) }
fn f4049(a: &str) -> Meter { <Meter>::count(a) }
fn f4050(a: &str, b: &str) -> Meter { <Meter>::sum(a, b) }
fn f4051(a: &str, b: &str) -> Meter { <Meter>::min(a, b) }
fn f4052(a: &str, b: &str) -> Meter { <Meter>::max(a, b) }
fn f4053(a: &str, b: &str) -> Meter { <Meter>::mean(a, b) }
fn f4054(a: &str, b: &str) -> Meter { <Meter>::latest(a, b) }
fn f4055(a: &str, b: &str) -> Meter { <Meter>::distinct(a, b) }
fn f4056(a: &str, b: &str) -> Meter { <Meter>::level(a, b) }
fn f4057(a: Meter, b: &str) -> Meter { <Meter>::of_type(a, b) }
fn f4058(a: Meter, b: impl Fn(&Event_) -> bool + Send + Sync + 'static) -> Meter { <Meter>::filter(a, b) }
fn f4059<'a>(a: Meter, b: impl IntoIterator<Item = &'a str>) -> Meter { <Meter>::group_by(a, b) }
fn f4060(a: Meter, b: Time) -> Meter { <Meter>::starting_at(a, b) }
fn f4061(a: Meter, b: Time) -> Meter { <Meter>::retired_at(a, b) }
fn f4062(a: Meter) -> Meter { <Meter>::optional(a) }
fn f4063(a: Meter, b: Time) -> Meter { <Meter>::rejecting_negative_from(a, b) }
fn f4064<'s_>(a: &'s_ Meter) -> &'s_ str { <Meter>::name(a) }
fn f4065() -> Metering { <Metering>::new() }
fn f4066(a: Metering, b: Meter) -> Metering { <Metering>::meter(a, b) }
fn f4067(a: Metering, b: Duration) -> Metering { <Metering>::horizon(a, b) }
fn f4068(a: Metering, b: Duration) -> Metering { <Metering>::grace(a, b) }
fn f4069(a: Metering, b: Duration, c: Time) -> Metering { <Metering>::spread_closing(a, b, c) }
fn f4070(a: Metering, b: Duration, c: Time) -> Metering { <Metering>::max_backdating(a, b, c) }
fn f4071(a: Metering, b: u16) -> Metering { <Metering>::slice_facts(a, b) }
fn f4072<E: UsageEvent>(a: Metering, b: &StreamsBuilder, c: &str, d: &str) -> Result<Metered, Error_____> { <Metering>::attach::<E>(a, b, c, d) }
fn f4073<'s_>(a: &'s_ Metered) -> KStream<String, CountedUsage> { <Metered>::usage(a) }
fn f4074<'s_>(a: &'s_ Price, b: &Quantity) -> Result<Decimal, Error_____> { <Price>::amount(a, b) }
fn f4075<'s_>(a: &'s_ Price, b: &Quantity, c: &Quantity) -> Result<Vec<Item_>, Error_____> { <Price>::difference(a, b, c) }
fn f4076(a: impl Into<Decimal>, b: Decimal) -> Tier { <Tier>::up_to(a, b) }
fn f4077(a: Decimal) -> Tier { <Tier>::above(a) }
fn f4078<'t>(a: &'t [Tier], b: &Decimal) -> Option<&'t Tier> { <Tier>::containing(a, b) }
fn f4079<'s_>(a: &'s_ Tier, b: &Decimal) -> Decimal { <Tier>::amount(a, b) }
fn f4080<'s_>(a: &'s_ Percentage, b: &Decimal) -> Decimal { <Percentage>::fee(a, b) }
fn f4081<'s_>(a: &'s_ Adjustments, b: &Decimal) -> Decimal { <Adjustments>::apply(a, b) }
fn f4082(a: impl Into<Decimal>) -> Quantity { <Quantity>::of(a) }
fn f4083<'s_>(a: &'s_ Item_) -> Decimal { <Item_>::amount(a) }
fn f4084(a: &str, b: &str, c: u16, d: Unit_) -> Result<Schedule, Error_____> { <Schedule>::new(a, b, c, d) }
fn f4085<'s_>(a: &'s_ Schedule) -> &'s_ Zone { <Schedule>::zone(a) }
fn f4086<'s_>(a: &'s_ Schedule, b: i64) -> Time { <Schedule>::boundary(a, b) }
fn f4087<'s_>(a: &'s_ Schedule, b: Time) -> i64 { <Schedule>::index_of(a, b) }
fn f4088<'s_>(a: &'s_ Schedule, b: Time) -> Range<Time> { <Schedule>::period_of(a, b) }
fn f4089<'s_>(a: &'s_ Schedule, b: &Range<Time>) -> (i64, i64) { <Schedule>::share_in_days(a, b) }
fn f4090<'s_>(a: &'s_ Levels, b: &Decimal, c: &Decimal) -> Vec<Decimal> { <Levels>::crossed(a, b, c) }
fn f4091(a: Time, b: &Zone) -> String { <Time>::date_in(a, b) }
fn f4092(a: Account) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync + DefaultSerde<Serde = Json<Account>> { a }
fn f4093<'de>(a: Account) -> impl Deserialize<'de> { a }
fn f4094(a: Counts_) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4095<'de>(a: Counts_) -> impl Deserialize<'de> { a }
fn f4096(a: Period) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync + DefaultSerde<Serde = Json<Period>> { a }
fn f4097<'de>(a: Period) -> impl Deserialize<'de> { a }
fn f4098(a: PeriodState) -> impl Serialize + Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4099<'de>(a: PeriodState) -> impl Deserialize<'de> { a }
fn f4100(a: AccountCommand) -> impl Serialize + Clone + Eq + PartialEq + From<Command> + Debug + Send + Sync + DefaultSerde<Serde = Json<AccountCommand>> { a }
fn f4101<'de>(a: AccountCommand) -> impl Deserialize<'de> { a }
fn f4102(a: AccountAction) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4103<'de>(a: AccountAction) -> impl Deserialize<'de> { a }
fn f4104(a: GrantTerms) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4105<'de>(a: GrantTerms) -> impl Deserialize<'de> { a }
fn f4106(a: GrantScope) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4107<'de>(a: GrantScope) -> impl Deserialize<'de> { a }
fn f4108(a: PricePlan) -> impl Serialize + Clone + Eq + PartialEq + From<Plan__> + Debug + Send + Sync { a }
fn f4109<'de>(a: PricePlan) -> impl Deserialize<'de> { a }
fn f4110(a: CloudEvent) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync + UsageEvent { a }
fn f4111(a: Command) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync + DefaultSerde<Serde = Json<Command>> { a }
fn f4112<'de>(a: Command) -> impl Deserialize<'de> { a }
fn f4113(a: Action) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4114<'de>(a: Action) -> impl Deserialize<'de> { a }
fn f4115(a: Subscription__) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4116<'de>(a: Subscription__) -> impl Deserialize<'de> { a }
fn f4117(a: Grant) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4118<'de>(a: Grant) -> impl Deserialize<'de> { a }
fn f4119(a: Credits) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4120<'de>(a: Credits) -> impl Deserialize<'de> { a }
fn f4121(a: Drawn) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4122<'de>(a: Drawn) -> impl Deserialize<'de> { a }
fn f4123(a: Decimal) -> impl Serialize + Clone + Eq + Ord + PartialEq + PartialOrd + From<i32> + From<i64> + From<u32> + From<u64> + Default + Debug + Display + Send + Sync + FromStr<Err = Error_____> { a }
fn f4124<'e0>(a: &'e0 Decimal) -> impl Add<Output = Decimal> + Mul<Output = Decimal> + Neg<Output = Decimal> + Sub<Output = Decimal> { a }
fn f4125<'e0>(a: Decimal) -> impl AddAssign<&'e0 Decimal> + SubAssign<&'e0 Decimal> { a }
fn f4126<'a>(a: Decimal) -> impl Sum<&'a Decimal> { a }
fn f4127<'de>(a: Decimal) -> impl Deserialize<'de> { a }
fn f4128(a: RoundingMode) -> impl Serialize + Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4129<'de>(a: RoundingMode) -> impl Deserialize<'de> { a }
fn f4130(a: Rounding) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4131<'de>(a: Rounding) -> impl Deserialize<'de> { a }
fn f4132(a: Error_____) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f4133(a: Event_) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4134<'de>(a: Event_) -> impl Deserialize<'de> { a }
fn f4135(a: Message) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4136<'de>(a: Message) -> impl Deserialize<'de> { a }
fn f4137(a: Pipeline) -> impl Clone + Send + Sync { a }
fn f4138(a: Allowance) -> impl Serialize + Clone + Debug + Send + Sync { a }
fn f4139(a: Limit) -> impl Serialize + Clone + Debug + Send + Sync { a }
fn f4140(a: ExplainedUsage) -> impl Default + Debug + Send + Sync { a }
fn f4141(a: ExplainedEvent) -> impl Debug + Send + Sync { a }
fn f4142(a: RecentReject) -> impl Serialize + Clone + Debug + Send + Sync { a }
fn f4143<'de>(a: RecentReject) -> impl Deserialize<'de> { a }
fn f4144(a: Outcomes) -> impl Default + Send + Sync { a }
fn f4145(a: CopiedRows) -> impl Default + Send + Sync { a }
fn f4146(a: SeriesQuery) -> impl Send + Sync { a }
fn f4147(a: SeriesPosition) -> impl Serialize + Send + Sync { a }
fn f4148<'de>(a: SeriesPosition) -> impl Deserialize<'de> { a }
fn f4149(a: SeriesRow) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4150(a: Series) -> impl Send + Sync { a }
fn f4151(a: Memo) -> impl Default + Send + Sync { a }
fn f4152(a: Level) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4153<'de>(a: Level) -> impl Deserialize<'de> { a }
fn f4154(a: Meter) -> impl Clone + Send + Sync { a }
fn f4155(a: Statement) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync + DefaultSerde<Serde = Json<Statement>> { a }
fn f4156<'de>(a: Statement) -> impl Deserialize<'de> { a }
fn f4157(a: LinePage) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync + DefaultSerde<Serde = Json<LinePage>> { a }
fn f4158<'de>(a: LinePage) -> impl Deserialize<'de> { a }
fn f4159(a: StatementKind) -> impl Serialize + Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4160<'de>(a: StatementKind) -> impl Deserialize<'de> { a }
fn f4161(a: Line) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4162<'de>(a: Line) -> impl Deserialize<'de> { a }
fn f4163(a: LineKind) -> impl Serialize + Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Copy + Send + Sync { a }
fn f4164<'de>(a: LineKind) -> impl Deserialize<'de> { a }
fn f4165(a: OffsetRange) -> impl Serialize + Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4166<'de>(a: OffsetRange) -> impl Deserialize<'de> { a }
fn f4167(a: Alert) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync + DefaultSerde<Serde = Json<Alert>> { a }
fn f4168<'de>(a: Alert) -> impl Deserialize<'de> { a }
fn f4169(a: CountedUsage) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync + DefaultSerde<Serde = Json<CountedUsage>> { a }
fn f4170<'de>(a: CountedUsage) -> impl Deserialize<'de> { a }
fn f4171(a: Origin__) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4172<'de>(a: Origin__) -> impl Deserialize<'de> { a }
fn f4173(a: Reject) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync + DefaultSerde<Serde = Json<Reject>> { a }
fn f4174<'de>(a: Reject) -> impl Deserialize<'de> { a }
fn f4175(a: RejectReason) -> impl Serialize + Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4176<'de>(a: RejectReason) -> impl Deserialize<'de> { a }
fn f4177(a: Conflict) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync + DefaultSerde<Serde = Json<Conflict>> { a }
fn f4178<'de>(a: Conflict) -> impl Deserialize<'de> { a }
fn f4179(a: Metering) -> impl Clone + Default + Send + Sync { a }
fn f4180(a: Metered) -> impl Send + Sync { a }
fn f4181(a: Plan__) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4182<'de>(a: Plan__) -> impl Deserialize<'de> { a }
fn f4183(a: Charge) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4184<'de>(a: Charge) -> impl Deserialize<'de> { a }
fn f4185(a: Price) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4186<'de>(a: Price) -> impl Deserialize<'de> { a }
fn f4187(a: Tier) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4188<'de>(a: Tier) -> impl Deserialize<'de> { a }
fn f4189(a: Blocks) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4190<'de>(a: Blocks) -> impl Deserialize<'de> { a }
fn f4191(a: Percentage) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4192<'de>(a: Percentage) -> impl Deserialize<'de> { a }
fn f4193(a: Adjustments) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4194<'de>(a: Adjustments) -> impl Deserialize<'de> where Adjustments: Default { a }
fn f4195(a: Quantity) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4196<'de>(a: Quantity) -> impl Deserialize<'de> { a }
fn f4197<'a>(a: Quantity) -> impl FromIterator<&'a Quantity> { a }
fn f4198(a: Item_) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4199<'de>(a: Item_) -> impl Deserialize<'de> { a }
fn f4200(a: Unit_) -> impl Serialize + Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4201<'de>(a: Unit_) -> impl Deserialize<'de> { a }
fn f4202(a: Schedule) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4203<'de>(a: Schedule) -> impl Deserialize<'de> { a }
fn f4204(a: Threshold) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4205<'de>(a: Threshold) -> impl Deserialize<'de> { a }
fn f4206(a: Levels) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4207<'de>(a: Levels) -> impl Deserialize<'de> where Levels: Default { a }
fn f4208(a: Time) -> impl Serialize + Clone + Eq + Ord + PartialEq + PartialOrd + Default + Debug + Display + Copy + Send + Sync + FromStr<Err = Error_____> { a }
fn f4209<'de>(a: Time) -> impl Deserialize<'de> { a }
fn f4210<P>(a: &P) -> OpenTelemetry where P: TracerProvider<Tracer: Tracer_<Span: Send + Sync + 'static> + Send + Sync + 'static> { <OpenTelemetry>::new::<P>(a) }
fn f4211(a: OpenTelemetry) -> impl Debug + Send + Sync + Tracer__ { a }
fn f4212(a: Database) -> BlockingDatabase { <BlockingDatabase>::new(a) }
fn f4213(a: BlockingDatabase, b: Duration) -> BlockingDatabase { <BlockingDatabase>::timeout(a, b) }
fn f4214<'s_, T, E: From<OutboxError>>(a: &'s_ BlockingDatabase, b: impl AsyncFnOnce(&mut Client) -> Result<T, E>) -> Result<T, E> { <BlockingDatabase>::run::<T, E>(a, b) }
fn f4215(a: &str) -> Result<Database, OutboxError> { <Database>::new(a) }
fn f4216(a: Config) -> Database { <Database>::of(a) }
fn f4217(a: Database, b: SslConnector) -> Database { <Database>::tls(a, b) }
async fn f4218<'s_>(a: &'s_ Database) -> Result<Client, OutboxError> { <Database>::connect(a).await }
async fn f4219<'s_>(a: &'s_ Database) -> Result<(), OutboxError> { <Database>::migrate(a).await }
fn f4220<'s_>(a: &'s_ OutboxError) -> bool { <OutboxError>::needs_a_decision(a) }
fn f4221(a: impl Into<String>, b: impl Into<String>) -> OutboxEvent { <OutboxEvent>::new(a, b) }
fn f4222(a: OutboxEvent, b: impl Into<String>) -> OutboxEvent { <OutboxEvent>::aggregate(a, b) }
fn f4223(a: OutboxEvent, b: impl Into<Vec<u8>>) -> OutboxEvent { <OutboxEvent>::key(a, b) }
fn f4224(a: OutboxEvent, b: impl Into<Vec<u8>>) -> OutboxEvent { <OutboxEvent>::value(a, b) }
fn f4225(a: OutboxEvent, b: impl Into<String>, c: impl Into<Vec<u8>>) -> OutboxEvent { <OutboxEvent>::header(a, b, c) }
fn f4226(a: OutboxEvent, b: i32) -> OutboxEvent { <OutboxEvent>::partition(a, b) }
fn f4227(a: OutboxEvent, b: i64) -> OutboxEvent { <OutboxEvent>::timestamp_ms(a, b) }
async fn f4228<'s_>(a: &'s_ OutboxEvent, b: &impl GenericClient) -> Result<bool, OutboxError> { <OutboxEvent>::append(a, b).await }
fn f4229(a: impl Into<String>) -> Inbox { <Inbox>::new(a) }
async fn f4230<'s_, T, E>(a: &'s_ Inbox, b: &mut Client, c: &str, d: impl AsyncFnOnce(&Transaction_<'_>) -> Result<T, E>) -> Result<Once<T>, InboxError<E>> { <Inbox>::process_once::<T, E>(a, b, c, d).await }
async fn f4231<'s_, S: InboxStore + ?Sized, T, E>(a: &'s_ Inbox, b: Box<S>, c: &str, d: impl AsyncFnOnce(&mut S) -> Result<T, E>) -> Result<Once<T>, InboxError<E>> { <Inbox>::process_once_in::<S, T, E>(a, b, c, d).await }
async fn f4232<'s_, E>(a: &'s_ Inbox, b: &mut Client, c: &str, d: impl AsyncFnOnce(&Transaction_<'_>) -> Result<Vec<u8>, E>) -> Result<Vec<u8>, InboxError<E>> { <Inbox>::answer_once::<E>(a, b, c, d).await }
async fn f4233<'s_, S: InboxStore + ?Sized, E>(a: &'s_ Inbox, b: Box<S>, c: &str, d: impl AsyncFnOnce(&mut S) -> Result<Vec<u8>, E>) -> Result<Vec<u8>, InboxError<E>> { <Inbox>::answer_once_in::<S, E>(a, b, c, d).await }
async fn f4234<'s_>(a: &'s_ Inbox, b: &Client, c: Duration) -> Result<u64, OutboxError> { <Inbox>::purge(a, b, c).await }
fn f4235(a: Inbox, b: impl Into<BlockingDatabase>) -> BlockingInbox { <BlockingInbox>::new(a, b) }
fn f4236<'s_, T, E>(a: &'s_ BlockingInbox, b: &impl Display, c: impl AsyncFnOnce(&Transaction_<'_>) -> Result<T, E>) -> Result<Once<T>, InboxError<E>> { <BlockingInbox>::process_once::<T, E>(a, b, c) }
fn f4237<'s_, E>(a: &'s_ BlockingInbox, b: &impl Display, c: impl AsyncFnOnce(&Transaction_<'_>) -> Result<Vec<u8>, E>) -> Result<Vec<u8>, InboxError<E>> { <BlockingInbox>::answer_once::<E>(a, b, c) }
async fn f4238(a: &Database) -> Result<Outbox, OutboxError> { <Outbox>::open(a).await }
async fn f4239<'s_>(a: &'s_ Outbox) -> Result<OutboxStatus, OutboxError> { <Outbox>::status(a).await }
async fn f4240<'s_>(a: &'s_ Outbox, b: Option<&str>) -> Result<u64, OutboxError> { <Outbox>::count_stuck(a, b).await }
async fn f4241<'s_>(a: &'s_ Outbox, b: Duration) -> Result<u64, OutboxError> { <Outbox>::count_sent(a, b).await }
async fn f4242<'s_>(a: &'s_ Outbox, b: Option<&str>) -> Result<u64, OutboxError> { <Outbox>::redrive(a, b).await }
async fn f4243<'s_>(a: &'s_ Outbox, b: &str) -> Result<bool, OutboxError> { <Outbox>::discard(a, b).await }
async fn f4244<'s_>(a: &'s_ Outbox, b: Duration) -> Result<u64, OutboxError> { <Outbox>::purge(a, b).await }
fn f4245(a: BreakerSettings) -> Breaker { <Breaker>::new(a) }
fn f4246<'s_>(a: &'s_ mut Breaker, b: i64) -> Result<(), i64> { <Breaker>::ask(a, b) }
fn f4247<'s_>(a: &'s_ Breaker, b: i64) -> i64 { <Breaker>::wait_ms(a, b) }
fn f4248<'s_>(a: &'s_ mut Breaker) { <Breaker>::succeeded(a) }
fn f4249<'s_>(a: &'s_ mut Breaker, b: i64) { <Breaker>::failed(a, b) }
fn f4250<'s_>(a: &'s_ Breaker) -> BreakerState { <Breaker>::state(a) }
fn f4251<P: Provider>(a: impl Into<String>, b: P, c: CallSettings) -> Calls<P> { <Calls<P>>::new(a, b, c) }
fn f4252<'s_, P: Provider>(a: &'s_ Calls<P>) -> Receiver<BreakerState> { <Calls<P>>::breaker(a) }
async fn f4253<'s_, P: Provider>(a: &'s_ Calls<P>) { <Calls<P>>::ready(a).await }
async fn f4254<'s_, P: Provider>(a: &'s_ Calls<P>, b: &Client, c: &str, d: &P::Request) -> Result<P::Answer, CallError> { <Calls<P>>::call(a, b, c, d).await }
async fn f4255<'s_, P: Provider>(a: &'s_ Calls<P>, b: &Client, c: Duration) -> Result<usize, CallError> { <Calls<P>>::reconcile(a, b, c).await }
fn f4256<'s_>(a: &'s_ Retry, b: i32) -> Option<i64> { <Retry>::pause_ms(a, b) }
fn f4257(a: Database, b: SourceSettings) -> PostgresSource { <PostgresSource>::new(a, b) }
fn f4258(a: usize, b: i64) -> RelayCore { <RelayCore>::new(a, b) }
fn f4259<'s_>(a: &'s_ mut RelayCore) { <RelayCore>::stop(a) }
fn f4260<'s_>(a: &'s_ mut RelayCore, b: i64) -> Effect__ { <RelayCore>::next(a, b) }
fn f4261<'s_>(a: &'s_ mut RelayCore, b: i64, c: Outcome__) { <RelayCore>::on(a, b, c) }
fn f4262(a: impl Into<String>) -> OffsetSink { <OffsetSink>::new(a) }
async fn f4263<'s_>(a: &'s_ OffsetSink, b: &Client, c: &str) -> Result<BTreeMap<i32, i64>, OutboxError> { <OffsetSink>::positions(a, b, c).await }
async fn f4264<'s_, R, E>(a: &'s_ OffsetSink, b: &mut Client, c: (&str, i32), d: &[R], e: impl Fn(&R) -> i64, f: impl AsyncFnOnce(&Transaction_<'_>, &[R]) -> Result<(), E>) -> Result<usize, InboxError<E>> { <OffsetSink>::write::<R, E>(a, b, c, d, e, f).await }
async fn f4265<'s_>(a: &'s_ OffsetSink, b: &Client, c: &str) -> Result<(), OutboxError> { <OffsetSink>::verify(a, b, c).await }
fn f4266(a: BlockingDatabase) -> impl From<Database> + Debug + Send + Sync { a }
fn f4267(a: Database) -> impl Clone + Debug + Send + Sync { a }
fn f4268(a: OutboxError) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f4269<E>(a: InboxError<E>) -> impl From<OutboxError> { a }
fn f4270(a: CallError) -> impl From<Error_> + From<OutboxError> + Error__ + Debug + Display + Send + Sync { a }
fn f4271(a: OutboxEvent) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4272(a: Seen) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4273<'e0>(a: Transaction_<'e0>) -> impl InboxStore { a }
fn f4274<T: Clone>(a: Once<T>) -> impl Clone { a }
fn f4275<T: Debug>(a: Once<T>) -> impl Debug { a }
fn f4276<T: PartialEq>(a: Once<T>) -> impl PartialEq { a }
fn f4277<T: Eq>(a: Once<T>) -> impl Eq { a }
fn f4278(a: Inbox) -> impl Clone + Debug + Send + Sync { a }
fn f4279<E: Debug>(a: InboxError<E>) -> impl Debug { a }
fn f4280<E>(a: InboxError<E>) -> impl Error__ where InboxError<E>: Debug + Display { a }
fn f4281<E>(a: InboxError<E>) -> impl Display where E: Display { a }
fn f4282(a: BlockingInbox) -> impl Debug + Send + Sync { a }
fn f4283(a: Outbox) -> impl Debug + Send + Sync { a }
fn f4284(a: StuckEvent) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4285(a: OutboxStatus) -> impl Clone + PartialEq + Debug + Display + Send + Sync { a }
fn f4286(a: BreakerSettings) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4287(a: BreakerState) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4288(a: Breaker) -> impl Clone + Debug + Send + Sync { a }
fn f4289(a: CallSettings) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4290<P>(a: Calls<P>) -> impl Debug { a }
fn f4291(a: ProviderError) -> impl Clone + Eq + PartialEq + Error__ + Debug + Display + Send + Sync { a }
fn f4292(a: Candidate_) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4293(a: Refusal) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4294(a: Retry) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4295(a: PostgresSource) -> impl Debug + Send + Sync + OutboxSource { a }
fn f4296(a: ClaimedEvent) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4297(a: Measures) -> impl Clone + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4298(a: SourceSettings) -> impl Clone + Debug + Send + Sync { a }
fn f4299(a: Receipt) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4300(a: Slot) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4301(a: Effect__) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4302(a: Outcome__) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4303(a: RelayCore) -> impl Debug + Send + Sync { a }
fn f4304(a: OffsetSink) -> impl Clone + Debug + Send + Sync { a }
fn f4305<T>(a: Column<T>) -> Option<T> { <Column<T>>::value(a) }
fn f4306<'s_, T, Before, Origin>(a: &'s_ Envelope<T, Before, Origin>) -> Option<Option<&'s_ T>> { <Envelope<T, Before, Origin>>::row(a) }
fn f4307<T: 'static>(a: u8, b: impl Serde__<T>) -> Versioned<T> { <Versioned<T>>::since(a, b) }
fn f4308<T: 'static>(a: impl Serde__<T>) -> Versioned<T> { <Versioned<T>>::unmarked(a) }
fn f4309<T: 'static, N: 'static>(a: Versioned<T>, b: impl Serde__<N>, c: impl Fn(T) -> N + Send + Sync + 'static) -> Versioned<N> { <Versioned<T>>::then::<N>(a, b, c) }
fn f4310<T: 'static, N: 'static>(a: Versioned<T>, b: impl Serde__<N>, c: impl Fn(T) -> Result<N, BoxError> + Send + Sync + 'static) -> Versioned<N> { <Versioned<T>>::try_then::<N>(a, b, c) }
fn f4311<T: Clone>(a: Column<T>) -> impl Clone { a }
fn f4312<T: Debug>(a: Column<T>) -> impl Debug { a }
fn f4313<T: PartialEq>(a: Column<T>) -> impl PartialEq { a }
fn f4314<T: Eq>(a: Column<T>) -> impl Eq { a }
fn f4315<T: Serialize>(a: Column<T>) -> impl Serialize { a }
fn f4316<'de, T: Deserialize<'de>>(a: Column<T>) -> impl Deserialize<'de> { a }
fn f4317<const SCALE: u16>(a: Base64Decimal<SCALE>) -> impl Serialize + Clone + Eq + PartialEq + Debug { a }
fn f4318<'de, const SCALE: u16>(a: Base64Decimal<SCALE>) -> impl Deserialize<'de> { a }
fn f4319<T: Clone, Before: Clone, Origin: Clone>(a: Envelope<T, Before, Origin>) -> impl Clone { a }
fn f4320<T: Debug, Before: Debug, Origin: Debug>(a: Envelope<T, Before, Origin>) -> impl Debug { a }
fn f4321<T: PartialEq, Before: PartialEq, Origin: PartialEq>(a: Envelope<T, Before, Origin>) -> impl PartialEq { a }
fn f4322<T: Eq, Before: Eq, Origin: Eq>(a: Envelope<T, Before, Origin>) -> impl Eq { a }
fn f4323<T, Before, Origin>(a: Envelope<T, Before, Origin>) -> impl Serialize where T: Serialize, Before: Serialize, Origin: Serialize { a }
fn f4324<'de, T, Before, Origin>(a: Envelope<T, Before, Origin>) -> impl Deserialize<'de> where T: Deserialize<'de>, Before: Deserialize<'de>, Origin: Deserialize<'de> { a }
fn f4325<T, Before, Origin>(a: Envelope<T, Before, Origin>) -> impl DefaultSerde<Serde = ConnectJson> where Envelope<T, Before, Origin>: Serialize + DeserializeOwned + 'static { a }
fn f4326(a: Operation_) -> impl Serialize + Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4327<'de>(a: Operation_) -> impl Deserialize<'de> { a }
fn f4328(a: Source) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4329<'de>(a: Source) -> impl Deserialize<'de> { a }
fn f4330(a: Transaction) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4331<'de>(a: Transaction) -> impl Deserialize<'de> { a }
fn f4332(a: Unread) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4333<'de>(a: Unread) -> impl Deserialize<'de> { a }
fn f4334(a: ConnectJson) -> impl Clone + Default + Debug + Copy + Send + Sync { a }
fn f4335<T: Serialize + DeserializeOwned + 'static>(a: ConnectJson) -> impl Serde__<T> { a }
fn f4336(a: ConnectJsonWithSchema) -> impl Clone + Default + Debug + Copy + Send + Sync { a }
fn f4337<T: Serialize + DeserializeOwned + 'static>(a: ConnectJsonWithSchema) -> impl Serde__<T> { a }
fn f4338<T: 'static>(a: Versioned<T>) -> impl Serde__<T> { a }
fn f4339<T: HasVersions>(a: Versioned<T>) -> impl Default { a }
fn f4340<T>(a: Versioned<T>) -> impl Clone + Debug { a }
fn f4341(a: Arc<dyn ObjectStore>, b: &str) -> Result<ObjectSnapshots, SnapshotError> { <ObjectSnapshots>::new(a, b) }
fn f4342(a: impl AsRef<Path>) -> Result<ObjectSnapshots, SnapshotError> { <ObjectSnapshots>::in_folder(a) }
fn f4343(a: &str, b: impl IntoIterator<Item = (String, String)>) -> Result<ObjectSnapshots, SnapshotError> { <ObjectSnapshots>::from_url(a, b) }
fn f4344(a: ObjectSnapshots, b: usize) -> ObjectSnapshots { <ObjectSnapshots>::retain(a, b) }
fn f4345(a: ObjectSnapshots, b: Duration) -> ObjectSnapshots { <ObjectSnapshots>::attempt(a, b) }
fn f4346(a: SnapshotError) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f4347(a: ObjectSnapshots) -> impl Debug + Send + Sync + SnapshotStore { a }
fn f4348<'s_>(a: &'s_ ChangelogFacts) -> Option<i64> { <ChangelogFacts>::oldest_state_ms(a) }
fn f4349() -> MemoryBudget { <MemoryBudget>::detect() }
fn f4350(a: &Path) -> MemoryBudget { <MemoryBudget>::detect_in(a) }
fn f4351(a: u64) -> MemoryBudget { <MemoryBudget>::of(a) }
fn f4352(a: MemoryBudget, b: u64) -> MemoryBudget { <MemoryBudget>::with_caches(a, b) }
fn f4353<'s_>(a: &'s_ MemoryBudget) -> u64 { <MemoryBudget>::total(a) }
fn f4354<'s_>(a: &'s_ MemoryBudget) -> u64 { <MemoryBudget>::storage(a) }
fn f4355<'s_>(a: &'s_ MemoryBudget) -> u64 { <MemoryBudget>::caches(a) }
fn f4356<'s_>(a: &'s_ MemoryBudget) -> u64 { <MemoryBudget>::overlays(a) }
fn f4357<'s_>(a: &'s_ MemoryBudget) -> u64 { <MemoryBudget>::overlay_limit(a) }
fn f4358<'s_>(a: &'s_ MemoryBudget) -> u64 { <MemoryBudget>::outbox(a) }
fn f4359<'s_>(a: &'s_ MemoryBudget) -> u64 { <MemoryBudget>::client_queues(a) }
fn f4360<'s_>(a: &'s_ MemoryBudget) -> MemorySource { <MemoryBudget>::source(a) }
fn f4361<'s_>(a: &'s_ MemoryBudget) -> [(&'static str, u64); 5] { <MemoryBudget>::parts(a) }
fn f4362<'a>(a: &'a [u8]) -> Option<SessionKey<'a>> { <SessionKey<'a>>::from_changelog_key(a) }
fn f4363<'a>(a: &'a [u8]) -> Option<(u64, SessionKey<'a>)> { <SessionKey<'a>>::from_local_key(a) }
fn f4364<'a, 's_>(a: &'s_ SessionKey<'a>) -> Vec<u8> { <SessionKey<'a>>::to_changelog_key(a) }
fn f4365<'a, 's_>(a: &'s_ SessionKey<'a>, b: u64) -> Vec<u8> { <SessionKey<'a>>::to_local_key(a, b) }
fn f4366<'a>(a: &'a [u8]) -> Option<WindowKey<'a>> { <WindowKey<'a>>::from_changelog_key(a) }
fn f4367<'a>(a: &'a [u8]) -> Option<(u64, WindowKey<'a>)> { <WindowKey<'a>>::from_local_key(a) }
fn f4368<'a, 's_>(a: &'s_ WindowKey<'a>) -> Vec<u8> { <WindowKey<'a>>::to_changelog_key(a) }
fn f4369<'a, 's_>(a: &'s_ WindowKey<'a>, b: u64) -> Vec<u8> { <WindowKey<'a>>::to_local_key(a, b) }
fn f4370<'s_>(a: &'s_ mut InputHistory, b: &str, c: [u8; 16], d: i32, e: i64) -> bool { <InputHistory>::record(a, b, c, d, e) }
fn f4371<'s_>(a: &'s_ InputHistory, b: &str, c: [u8; 16], d: i32) -> Option<i64> { <InputHistory>::offset(a, b, c, d) }
fn f4372<'s_>(a: &'s_ InputHistory, b: &str, c: [u8; 16]) -> bool { <InputHistory>::knows_another(a, b, c) }
fn f4373<'s_>(a: &'s_ InputHistory) -> impl Iterator<Item = &'s_ str> { <InputHistory>::topics(a) }
fn f4374<'s_>(a: &'s_ IncomingState) -> &'s_ Path { <IncomingState>::folder(a) }
fn f4375(a: IncomingState) -> Result<(), StateError> { <IncomingState>::accept(a) }
fn f4376(a: IncomingState) -> Result<(), StateError> { <IncomingState>::discard(a) }
fn f4377(a: impl Into<PathBuf>, b: impl Into<String>) -> StateDirectoryConfig { <StateDirectoryConfig>::new(a, b) }
fn f4378<'s_>(a: &'s_ StateDirectory) -> Result<Vec<TaskDirectory>, StateError> { <StateDirectory>::task_directories(a) }
fn f4379<'s_>(a: &'s_ Arc<StateDirectory>, b: i64, c: i64) -> Result<Vec<PathBuf>, StateError> { <StateDirectory>::clean_up(a, b, c) }
fn f4380<'s_>(a: &'s_ Arc<StateDirectory>, b: &str) -> Result<(), StateError> { <StateDirectory>::remove_task(a, b) }
fn f4381<'s_>(a: &'s_ StateDirectory) -> Option<InputHistory> { <StateDirectory>::input_history(a) }
fn f4382<'s_>(a: &'s_ StateDirectory, b: &InputHistory) -> Result<(), StateError> { <StateDirectory>::store_input_history(a, b) }
fn f4383<'s_>(a: &'s_ StateDirectory, b: &str) -> Result<PathBuf, StateError> { <StateDirectory>::place_for_copy(a, b) }
fn f4384<'s_>(a: &'s_ Arc<StateDirectory>, b: &str) -> Result<Option<IncomingState>, StateError> { <StateDirectory>::incoming(a, b) }
fn f4385(a: StateDirectoryConfig) -> Result<Arc<StateDirectory>, StateError> { <StateDirectory>::open(a) }
fn f4386(a: &StateDirectoryConfig) -> bool { <StateDirectory>::exists(a) }
fn f4387<'s_>(a: &'s_ StateDirectory) -> &'s_ Path { <StateDirectory>::folder(a) }
fn f4388<'s_>(a: &'s_ StateDirectory) -> &'s_ MemoryBudget { <StateDirectory>::memory(a) }
fn f4389<'s_>(a: &'s_ StateDirectory) -> Vec<(&'static str, u64)> { <StateDirectory>::memory_in_use(a) }
fn f4390<'s_>(a: &'s_ StateDirectory) -> &'s_ [String] { <StateDirectory>::warnings(a) }
fn f4391<'s_>(a: &'s_ StateDirectory) -> &'s_ ProcessIdentity { <StateDirectory>::identity(a) }
fn f4392<'s_>(a: &'s_ StateDirectory, b: usize) -> Result<String, StateError> { <StateDirectory>::member_id(a, b) }
fn f4393<'s_>(a: &'s_ StateDirectory, b: usize) -> Result<(String, Option<String>), StateError> { <StateDirectory>::renew_member_id(a, b) }
fn f4394() -> String { <StateDirectory>::fresh_member_id() }
fn f4395<'s_>(a: &'s_ StateDirectory, b: usize) -> Vec<(usize, String)> { <StateDirectory>::surplus_members(a, b) }
fn f4396<'s_>(a: &'s_ StateDirectory, b: usize) -> Result<(), StateError> { <StateDirectory>::forget_member(a, b) }
fn f4397<'s_>(a: &'s_ StateDirectory) -> u64 { <StateDirectory>::set_aside_total(a) }
fn f4398<'s_>(a: &'s_ StateError) -> bool { <StateError>::is_disk_full(a) }
fn f4399<S: KeyValueStore_>(a: S) -> Expiring<S> { <Expiring<S>>::new(a) }
fn f4400<'s_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: &[u8], c: Option<&[u8]>, d: i64) -> Result<(), StateError> { <Expiring<S>>::put(a, b, c, d) }
fn f4401<'s_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: &[u8], c: Option<&[u8]>, d: i64) -> Result<(), StateError> { <Expiring<S>>::insert(a, b, c, d) }
fn f4402<'s_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: &[u8], c: &[u8], d: i64) -> Result<(), StateError> { <Expiring<S>>::insert_packed(a, b, c, d) }
fn f4403<'k, 's_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: &[u8], c: impl Iterator<Item = &'k [u8]>) -> Result<(), StateError> { <Expiring<S>>::put_pack(a, b, c) }
fn f4404<'s_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: &[u8]) -> Result<(), StateError> { <Expiring<S>>::remove_pack(a, b) }
fn f4405<'s_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: i64) -> Result<Box<dyn Iterator<Item = Result<Box<[u8]>, StateError>>>, StateError> { <Expiring<S>>::packs_from(a, b) }
fn f4406<'s_, S: KeyValueStore_>(a: &'s_ Expiring<S>, b: &[u8], c: &mut dyn FnMut(Option<(&[u8], i64)>)) -> Result<(), StateError> { <Expiring<S>>::get(a, b, c) }
fn f4407<'s_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: Option<&[u8]>, c: Option<&[u8]>, d: Direction_) -> Result<ExpiringRows, StateError> { <Expiring<S>>::range(a, b, c, d) }
fn f4408<'s_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: i64) -> Result<DeadKeys, StateError> { <Expiring<S>>::dead(a, b) }
fn f4409<'s_, S: KeyValueStore_>(a: &'s_ mut Expiring<S>, b: i64, c: i64) -> Result<DeadKeys, StateError> { <Expiring<S>>::expired_between(a, b, c) }
fn f4410<'s_>(a: &'s_ DeadKeys) -> i64 { <DeadKeys>::reached_ms(a) }
fn f4411<'s_>(a: &'s_ HeldSnapshot) -> &'s_ BTreeMap<(String, i32), i64> { <HeldSnapshot>::input_offsets(a) }
fn f4412<'s_>(a: &'s_ HeldSnapshot, b: &str, c: &StoreQuery, d: &PageOf) -> Result<StorePage, StateError> { <HeldSnapshot>::query(a, b, c, d) }
fn f4413() -> MemoryStore { <MemoryStore>::new() }
fn f4414<'s_>(a: &'s_ MemoryStore) -> usize { <MemoryStore>::len(a) }
fn f4415<'s_>(a: &'s_ MemoryStore) -> bool { <MemoryStore>::is_empty(a) }
fn f4416<'s_>(a: &'s_ mut MemoryStore) { <MemoryStore>::clear(a) }
fn f4417<'s_>(a: &'s_ MemoryStore, b: &[u8]) -> Option<&'s_ [u8]> { <MemoryStore>::value(a, b) }
fn f4418<'s_>(a: &'s_ mut MemoryStore, b: Change__<'_>) { <MemoryStore>::change(a, b) }
fn f4419<'s_>(a: &'s_ MemoryDisk, b: bool) { <MemoryDisk>::set_full(a, b) }
fn f4420<'s_>(a: &'s_ MemoryDisk, b: usize) { <MemoryDisk>::fail_writes(a, b) }
fn f4421<'s_>(a: &'s_ MemoryDisk, b: usize) { <MemoryDisk>::set_file_bytes(a, b) }
fn f4422<'s_>(a: &'s_ MemoryDisk, b: usize) { <MemoryDisk>::lose_power(a, b) }
fn f4423<'s_>(a: &'s_ MemoryDisk, b: &str, c: Option<&MemoryDisk>) { <MemoryDisk>::bring(a, b, c) }
fn f4424<'s_>(a: &'s_ MemoryDisk) -> u64 { <MemoryDisk>::writes(a) }
fn f4425<B: CommittedStore>(a: B) -> Overlay<B> { <Overlay<B>>::new(a) }
fn f4426<'s_, B: CommittedStore>(a: &'s_ Overlay<B>) -> &'s_ B { <Overlay<B>>::base(a) }
fn f4427<'s_, B: CommittedStore>(a: &'s_ mut Overlay<B>) -> Result<(), StateError> { <Overlay<B>>::freeze(a) }
fn f4428<'s_, B: CommittedStore>(a: &'s_ mut Overlay<B>) -> Result<(), StateError> { <Overlay<B>>::apply(a) }
fn f4429<'s_, B: CommittedStore>(a: &'s_ mut Overlay<B>) { <Overlay<B>>::drop_open(a) }
fn f4430<'s_, B: CommittedStore>(a: &'s_ mut Overlay<B>) { <Overlay<B>>::drop_all(a) }
fn f4431<'s_, B: CommittedStore>(a: &'s_ Overlay<B>) -> bool { <Overlay<B>>::is_dirty(a) }
fn f4432<'s_, B: CommittedStore>(a: &'s_ Overlay<B>) -> bool { <Overlay<B>>::has_frozen(a) }
fn f4433<'s_, B: CommittedStore>(a: &'s_ Overlay<B>) -> usize { <Overlay<B>>::bytes(a) }
fn f4434<'s_, B: CommittedStore>(a: &'s_ Overlay<B>) -> usize { <Overlay<B>>::rows(a) }
fn f4435<'s_, B: CommittedStore>(a: &'s_ mut Overlay<B>, b: &KeyRange, c: Direction_) -> Result<RangeIter, StateError> { <Overlay<B>>::range_of(a, b, c) }
fn f4436<'s_>(a: &'s_ StoreQuery) -> Option<&'s_ [u8]> { <StoreQuery>::key(a) }
fn f4437() -> KeyRange { <KeyRange>::all() }
fn f4438(a: Bound<&[u8]>, b: Bound<&[u8]>) -> KeyRange { <KeyRange>::new(a, b) }
fn f4439(a: &[u8]) -> KeyRange { <KeyRange>::prefix(a) }
fn f4440<'s_>(a: &'s_ KeyRange) -> bool { <KeyRange>::is_empty(a) }
fn f4441(a: Vec<Box<dyn Cursor_>>, b: Direction_) -> RangeIter { <RangeIter>::merge(a, b) }
fn f4442<'s_>(a: &'s_ mut RangeIter) -> Result<Option<(&'s_ [u8], &'s_ [u8])>, StateError> { <RangeIter>::next_row(a) }
fn f4443<'s_>(a: &'s_ mut RangeIter) -> Result<Option<(&'s_ [u8], &'s_ [u8])>, StateError> { <RangeIter>::peek(a) }
fn f4444<'s_>(a: &'s_ mut RangeIter, b: &[u8]) -> Result<(), StateError> { <RangeIter>::seek(a, b) }
fn f4445<'s_>(a: &'s_ RangeIter) -> Direction_ { <RangeIter>::direction(a) }
fn f4446<'s_>(a: &'s_ SessionLayout_, b: &SessionKey<'_>) -> Vec<u8> { <SessionLayout_>::local_key(a, b) }
fn f4447<S: KeyValueStore_>(a: S, b: SessionLayout_) -> Sessions<S> { <Sessions<S>>::new(a, b) }
fn f4448<'s_>(a: &'s_ mut SessionIter) -> Result<Option<(SessionKey<'s_>, &'s_ [u8])>, StateError> { <SessionIter>::next_row(a) }
fn f4449<'s_>(a: &'s_ StateReader) -> Result<StateSnapshot, StateError> { <StateReader>::snapshot(a) }
fn f4450<'s_>(a: &'s_ StateReader) -> bool { <StateReader>::is_on_disk(a) }
fn f4451<'s_>(a: &'s_ StateReader, b: &Path) -> Result<Option<Vec<StateMark>>, StateError> { <StateReader>::copy_files(a, b) }
fn f4452<'s_>(a: &'s_ StateReader) -> Result<HeldSnapshot, StateError> { <StateReader>::hold(a) }
fn f4453<'s_>(a: &'s_ StateSnapshot, b: &str) -> Option<StoreId> { <StateSnapshot>::store_id(a, b) }
fn f4454<'s_>(a: &'s_ StateSnapshot) -> &'s_ BTreeMap<(String, i32), i64> { <StateSnapshot>::input_offsets(a) }
fn f4455<'s_>(a: &'s_ StateSnapshot, b: &str, c: &StoreQuery, d: &PageOf) -> Result<StorePage, StateError> { <StateSnapshot>::query(a, b, c, d) }
fn f4456<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: &[u8], d: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <StateSnapshot>::get(a, b, c, d) }
fn f4457<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: &[u8]) -> Result<Option<Vec<u8>>, StateError> { <StateSnapshot>::get_vec(a, b, c) }
fn f4458<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: Bound<&[u8]>, d: Bound<&[u8]>, e: Direction_) -> Result<RangeIter, StateError> { <StateSnapshot>::range(a, b, c, d, e) }
fn f4459<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: &[u8], d: Direction_) -> Result<RangeIter, StateError> { <StateSnapshot>::prefix(a, b, c, d) }
fn f4460<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: &[u8], d: i64) -> Result<Option<Vec<u8>>, StateError> { <StateSnapshot>::window_fetch(a, b, c, d) }
fn f4461<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: Bound<&[u8]>, d: Bound<&[u8]>, e: i64, f: i64, g: Direction_) -> Result<WindowIter, StateError> { <StateSnapshot>::window_fetch_range(a, b, c, d, e, f, g) }
fn f4462<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: &[u8], d: i64) -> Result<Option<VersionRow>, StateError> { <StateSnapshot>::version_as_of(a, b, c, d) }
fn f4463<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: &[u8], d: i64, e: i64, f: Direction_) -> Result<Vec<VersionRow>, StateError> { <StateSnapshot>::versions(a, b, c, d, e, f) }
fn f4464<'s_>(a: &'s_ StateSnapshot, b: StoreId, c: &[u8], d: i64, e: i64) -> Result<SessionIter, StateError> { <StateSnapshot>::session_find(a, b, c, d, e) }
fn f4465(a: impl Into<String>) -> StoreSpec { <StoreSpec>::key_value(a) }
fn f4466(a: impl Into<String>, b: i64, c: bool) -> StoreSpec { <StoreSpec>::window(a, b, c) }
fn f4467(a: impl Into<String>, b: i64) -> StoreSpec { <StoreSpec>::session(a, b) }
fn f4468(a: impl Into<String>, b: i64) -> StoreSpec { <StoreSpec>::versioned(a, b) }
fn f4469(a: impl Into<String>, b: i64) -> StoreSpec { <StoreSpec>::expiring(a, b) }
fn f4470(a: StoreSpec, b: i64) -> StoreSpec { <StoreSpec>::with_buckets_of(a, b) }
fn f4471(a: StoreSpec) -> StoreSpec { <StoreSpec>::in_memory(a) }
fn f4472(a: StoreId) -> usize { <StoreId>::index(a) }
fn f4473<'s_>(a: &'s_ mut TaskState) -> Result<(), StateError> { <TaskState>::freeze(a) }
fn f4474<'s_>(a: &'s_ mut TaskState, b: &EpochMetadata) -> Result<(), StateError> { <TaskState>::apply(a, b) }
fn f4475<'s_>(a: &'s_ mut TaskState) { <TaskState>::drop_open(a) }
fn f4476<'s_>(a: &'s_ mut TaskState) { <TaskState>::drop_all(a) }
fn f4477<'s_>(a: &'s_ TaskState) -> bool { <TaskState>::has_frozen(a) }
fn f4478<'s_>(a: &'s_ TaskState) -> bool { <TaskState>::is_dirty(a) }
fn f4479<'s_>(a: &'s_ TaskState) -> usize { <TaskState>::overlay_bytes(a) }
fn f4480<'s_>(a: &'s_ TaskState, b: StoreId) -> usize { <TaskState>::store_overlay_bytes(a, b) }
fn f4481<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<Expiring<StoreView_<'s_>>, StateError> { <TaskState>::expiring(a, b) }
fn f4482<'s_>(a: &'s_ TaskState, b: StoreId) -> Option<i64> { <TaskState>::default_ttl_ms(a, b) }
fn f4483<'r, 's_>(a: &'s_ mut TaskState, b: StoreId, c: impl IntoIterator<Item = (&'r [u8], Option<&'r [u8]>, i64)>, d: StoreMetadata) -> Result<(), StateError> { <TaskState>::restore_expiring(a, b, c, d) }
fn f4484<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[ExpiringChange<'_>], d: StoreMetadata) -> Result<(), StateError> { <TaskState>::restore_expiring_changes(a, b, c, d) }
fn f4485<'s_>(a: &'s_ TaskState, b: StoreId, c: i64) { <TaskState>::expire_packed_rows(a, b, c) }
fn f4486<'s_>(a: &'s_ TaskState) -> Option<MemoryStores> { <TaskState>::memory_stores(a) }
fn f4487<'s_>(a: &'s_ mut TaskState, b: MemoryStores) { <TaskState>::go_on_with(a, b) }
fn f4488(a: &MemoryDisk, b: &str, c: Vec<StoreSpec>) -> Result<TaskState, StateError> { <TaskState>::on_memory_disk(a, b, c) }
fn f4489(a: &Arc<StateDirectory>, b: &str, c: Vec<StoreSpec>) -> Result<TaskState, StateError> { <TaskState>::open(a, b, c) }
fn f4490<'r, 's_>(a: &'s_ mut TaskState, b: StoreId, c: impl IntoIterator<Item = (&'r [u8], Option<&'r [u8]>)>, d: StoreMetadata) -> Result<(), StateError> { <TaskState>::restore(a, b, c, d) }
fn f4491<'r, 's_>(a: &'s_ mut TaskState, b: StoreId, c: impl IntoIterator<Item = RestoredRow<'r>>, d: StoreMetadata) -> Result<(), StateError> { <TaskState>::restore_rows(a, b, c, d) }
fn f4492<'s_>(a: &'s_ mut TaskState, b: StoreId, c: i64) -> Result<(), StateError> { <TaskState>::restore_from(a, b, c) }
fn f4493<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<bool, StateError> { <TaskState>::settle_full_restore(a, b) }
fn f4494<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<(), StateError> { <TaskState>::keep_full_restore(a, b) }
fn f4495<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<(), StateError> { <TaskState>::begin_full_restore(a, b) }
fn f4496<'s_>(a: &'s_ mut TaskState, b: StoreId, c: StoreMetadata) -> Result<(), StateError> { <TaskState>::finish_full_restore(a, b, c) }
fn f4497<'s_>(a: &'s_ TaskState, b: StoreId) -> Result<bool, StateError> { <TaskState>::is_restoring_from_zero(a, b) }
fn f4498<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<Sessions<StoreView_<'s_>>, StateError> { <TaskState>::sessions(a, b) }
fn f4499<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: i64, e: i64, f: Option<&[u8]>) -> Result<(), StateError> { <TaskState>::session_put(a, b, c, d, e, f) }
fn f4500<'s_>(a: &'s_ TaskState, b: StoreId, c: &[u8], d: i64, e: i64, f: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <TaskState>::session_fetch(a, b, c, d, e, f) }
fn f4501<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: i64, e: i64) -> Result<SessionIter, StateError> { <TaskState>::session_find(a, b, c, d, e) }
fn f4502<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: RangeInclusive<i64>, e: i64) -> Result<SessionIter, StateError> { <TaskState>::session_find_ending(a, b, c, d, e) }
fn f4503<'s_>(a: &'s_ mut TaskState, b: StoreId, c: i64, d: i64) -> Result<SessionIter, StateError> { <TaskState>::session_ended(a, b, c, d) }
fn f4504<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<Versioned_<StoreView_<'s_>>, StateError> { <TaskState>::versioned(a, b) }
fn f4505<'s_>(a: &'s_ mut TaskState, b: i64) { <TaskState>::count_histories_from(a, b) }
fn f4506<'s_>(a: &'s_ TaskState, b: StoreId) -> bool { <TaskState>::is_versioned(a, b) }
fn f4507<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: i64, e: Option<&[u8]>) -> Result<VersionPut, StateError> { <TaskState>::version_put(a, b, c, d, e) }
fn f4508<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: &mut dyn FnMut(Option<Version<'_>>)) -> Result<(), StateError> { <TaskState>::version_get(a, b, c, d) }
fn f4509<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: i64) -> Result<Option<VersionRow>, StateError> { <TaskState>::version_as_of(a, b, c, d) }
fn f4510<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: i64, e: i64, f: Direction_) -> Result<Vec<VersionRow>, StateError> { <TaskState>::versions(a, b, c, d, e, f) }
fn f4511<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<(), StateError> { <TaskState>::expire_versions(a, b) }
fn f4512<'r, 's_>(a: &'s_ mut TaskState, b: StoreId, c: impl IntoIterator<Item = (&'r [u8], i64, Option<&'r [u8]>)>, d: StoreMetadata) -> Result<(), StateError> { <TaskState>::restore_versions(a, b, c, d) }
fn f4513<'r, 's_>(a: &'s_ mut TaskState, b: StoreId, c: impl IntoIterator<Item = (&'r [u8], (i64, i64), Option<&'r [u8]>)>, d: StoreMetadata) -> Result<(), StateError> { <TaskState>::restore_scheduled_versions(a, b, c, d) }
fn f4514<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<Windowed__<StoreView_<'s_>>, StateError> { <TaskState>::window(a, b) }
fn f4515<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: i64, e: Option<&[u8]>) -> Result<Option<u32>, StateError> { <TaskState>::window_put(a, b, c, d, e) }
fn f4516<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &WindowKey<'_>, d: &[u8]) -> Result<(), StateError> { <TaskState>::window_put_numbered(a, b, c, d) }
fn f4517<'s_>(a: &'s_ TaskState, b: StoreId, c: &[u8], d: i64) -> Result<u32, StateError> { <TaskState>::next_window_sequence(a, b, c, d) }
fn f4518<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<i64, StateError> { <TaskState>::latest_window_ms(a, b) }
fn f4519<'s_>(a: &'s_ TaskState, b: StoreId, c: &[u8], d: i64, e: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <TaskState>::window_fetch(a, b, c, d, e) }
fn f4520<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: i64, e: i64, f: Direction_) -> Result<WindowIter, StateError> { <TaskState>::window_fetch_key(a, b, c, d, e, f) }
fn f4521<'s_>(a: &'s_ mut TaskState, b: StoreId, c: Bound<&[u8]>, d: Bound<&[u8]>, e: i64, f: i64, g: Direction_) -> Result<WindowIter, StateError> { <TaskState>::window_fetch_range(a, b, c, d, e, f, g) }
fn f4522<'s_>(a: &'s_ mut TaskState, b: StoreId, c: i64, d: i64, e: Direction_) -> Result<WindowIter, StateError> { <TaskState>::window_fetch_all(a, b, c, d, e) }
fn f4523<'s_>(a: &'s_ mut TaskState, b: StoreId, c: i64) -> Result<u64, StateError> { <TaskState>::expire_windows(a, b, c) }
fn f4524<'s_>(a: &'s_ mut TaskState, b: StoreId, c: i64, d: StoreMetadata) -> Result<u64, StateError> { <TaskState>::expire_copied(a, b, c, d) }
fn f4525(a: &str, b: Vec<StoreSpec>) -> Result<TaskState, StateError> { <TaskState>::in_memory(a, b) }
fn f4526<'s_>(a: &'s_ TaskState) -> &'s_ str { <TaskState>::task(a) }
fn f4527<'s_>(a: &'s_ TaskState, b: &str) -> Option<StoreId> { <TaskState>::store_id(a, b) }
fn f4528<'s_>(a: &'s_ TaskState) -> impl Iterator<Item = (StoreId, &'s_ StoreSpec)> { <TaskState>::specs(a) }
fn f4529<'s_>(a: &'s_ TaskState, b: StoreId) -> bool { <TaskState>::is_persistent(a, b) }
fn f4530<'s_>(a: &'s_ TaskState) -> Option<&'s_ Path> { <TaskState>::was_set_aside(a) }
fn f4531<'s_>(a: &'s_ TaskState) -> bool { <TaskState>::was_brought(a) }
fn f4532<'s_>(a: &'s_ mut TaskState) -> Result<(), StateError> { <TaskState>::trust(a) }
fn f4533<'s_>(a: &'s_ TaskState, b: StoreId, c: &[u8], d: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> { <TaskState>::get(a, b, c, d) }
fn f4534<'s_>(a: &'s_ TaskState, b: StoreId, c: &[u8]) -> Result<Option<Vec<u8>>, StateError> { <TaskState>::get_vec(a, b, c) }
fn f4535<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: Option<&[u8]>) -> Result<(), StateError> { <TaskState>::put(a, b, c, d) }
fn f4536<'s_>(a: &'s_ mut TaskState, b: StoreId, c: Bound<&[u8]>, d: Bound<&[u8]>, e: Direction_) -> Result<RangeIter, StateError> { <TaskState>::range(a, b, c, d, e) }
fn f4537<'s_>(a: &'s_ mut TaskState, b: StoreId, c: &[u8], d: Direction_) -> Result<RangeIter, StateError> { <TaskState>::prefix(a, b, c, d) }
fn f4538<'s_>(a: &'s_ TaskState, b: StoreId) -> u64 { <TaskState>::write_count(a, b) }
fn f4539<'s_>(a: &'s_ mut TaskState, b: StoreId) -> Result<StoreView_<'s_>, StateError> { <TaskState>::view(a, b) }
fn f4540<'s_>(a: &'s_ TaskState, b: StoreId) -> Option<&'s_ StoreMetadata> { <TaskState>::store_metadata(a, b) }
fn f4541<'s_>(a: &'s_ TaskState) -> &'s_ BTreeMap<(String, i32), i64> { <TaskState>::input_offsets(a) }
fn f4542<'s_>(a: &'s_ TaskState) -> &'s_ BTreeMap<String, i64> { <TaskState>::operator_times(a) }
fn f4543<'s_>(a: &'s_ TaskState) -> Result<StateSnapshot, StateError> { <TaskState>::snapshot(a) }
fn f4544<'s_>(a: &'s_ TaskState) -> StateReader { <TaskState>::reader(a) }
fn f4545<'s_>(a: &'s_ mut TaskState, b: &str, c: &StoreQuery, d: &PageOf) -> Result<StorePage, StateError> { <TaskState>::query(a, b, c, d) }
fn f4546<'s_>(a: &'s_ TaskState, b: StoreId) -> Result<u64, StateError> { <TaskState>::approximate_num_entries(a, b) }
fn f4547<'s_>(a: &'s_ TaskState, b: StoreId, c: &str) -> Option<u64> { <TaskState>::property(a, b, c) }
fn f4548<'s_>(a: &'s_ TaskState) -> Vec<(&'static str, Statistic)> { <TaskState>::statistics(a) }
fn f4549(a: TaskState) -> Result<(), StateError> { <TaskState>::close(a) }
fn f4550<S: KeyValueStore_>(a: S, b: VersionLayout) -> Versioned_<S> { <Versioned_<S>>::new(a, b) }
fn f4551<S: KeyValueStore_>(a: Versioned_<S>, b: i64) -> Versioned_<S> { <Versioned_<S>>::counted_from(a, b) }
fn f4552<'s_, S: KeyValueStore_>(a: &'s_ Versioned_<S>) -> Result<i64, StateError> { <Versioned_<S>>::observed_ms(a) }
fn f4553<'s_, S: KeyValueStore_>(a: &'s_ mut Versioned_<S>, b: &[u8], c: i64, d: Option<&[u8]>) -> Result<VersionPut, StateError> { <Versioned_<S>>::put(a, b, c, d) }
fn f4554<'s_, S: KeyValueStore_>(a: &'s_ mut Versioned_<S>, b: &[u8], c: (i64, i64), d: Option<&[u8]>) -> Result<VersionPut, StateError> { <Versioned_<S>>::put_scheduled(a, b, c, d) }
fn f4555<'s_, S: KeyValueStore_>(a: &'s_ Versioned_<S>, b: &[u8], c: &mut dyn FnMut(Option<Version<'_>>)) -> Result<(), StateError> { <Versioned_<S>>::get(a, b, c) }
fn f4556<'s_, S: KeyValueStore_>(a: &'s_ mut Versioned_<S>, b: &[u8], c: i64) -> Result<Option<VersionRow>, StateError> { <Versioned_<S>>::get_as_of(a, b, c) }
fn f4557<'s_, S: KeyValueStore_>(a: &'s_ mut Versioned_<S>, b: &[u8], c: i64, d: i64, e: Direction_) -> Result<Vec<VersionRow>, StateError> { <Versioned_<S>>::versions(a, b, c, d, e) }
fn f4558<'s_, S: KeyValueStore_>(a: &'s_ mut Versioned_<S>, b: i64) -> Result<(), StateError> { <Versioned_<S>>::expire(a, b) }
fn f4559<'s_>(a: &'s_ mut WindowIter) -> Result<Option<(WindowKey<'s_>, &'s_ [u8])>, StateError> { <WindowIter>::next_row(a) }
fn f4560<'s_>(a: &'s_ WindowLayout_, b: &WindowKey<'_>) -> Vec<u8> { <WindowLayout_>::local_key(a, b) }
fn f4561<S: KeyValueStore_>(a: S, b: WindowLayout_) -> Windowed__<S> { <Windowed__<S>>::new(a, b) }
fn f4562(a: Cleanup) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4563(a: ChangelogFacts) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4564(a: Verdict) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4565(a: RestoreReason) -> impl Clone + Eq + PartialEq + Debug + Display + Copy + Send + Sync { a }
fn f4566(a: StopReason) -> impl Clone + Eq + PartialEq + Debug + Display + Copy + Send + Sync { a }
fn f4567(a: InputDisagreement) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f4568(a: MemorySource) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4569(a: MemoryBudget) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f4570<'a>(a: SessionKey<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4571<'a>(a: WindowKey<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4572(a: TaskDirectory) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4573(a: InputHistory) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4574<'de>(a: InputHistory) -> impl Deserialize<'de> { a }
fn f4575(a: ProcessIdentity) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4576(a: IdentityOrigin) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4577(a: IncomingState) -> impl Debug + Send + Sync { a }
fn f4578(a: StateDirectoryConfig) -> impl Clone + Debug + Send + Sync { a }
fn f4579(a: StateDirectory) -> impl Debug + Send + Sync { a }
fn f4580(a: StateError) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f4581<S: Debug>(a: Expiring<S>) -> impl Debug { a }
fn f4582(a: ExpiringRows) -> impl Debug + Iterator<Item = Result<(Box<[u8]>, Box<[u8]>, i64), StateError>> + Send { a }
fn f4583(a: DeadKeys) -> impl Debug + Iterator<Item = Result<Box<[u8]>, StateError>> + Send { a }
fn f4584(a: HeldSnapshot) -> impl Clone + Debug + Send + Sync { a }
fn f4585(a: MemoryStore) -> impl Clone + Default + Debug + Send + Sync + KeyValueStore_ + CommittedStore { a }
fn f4586(a: MemoryDisk) -> impl Clone + Default + Debug + Send + Sync { a }
fn f4587(a: StoreMetadata) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4588(a: StateMark) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4589(a: EpochMetadata) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4590<'a>(a: Change__<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4591<B: Debug>(a: Overlay<B>) -> impl Debug { a }
fn f4592<B: CommittedStore>(a: Overlay<B>) -> impl KeyValueStore_ { a }
fn f4593(a: StoreQuery) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4594(a: PageOf) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4595(a: StoreRow) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4596(a: StorePage) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f4597(a: Direction_) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4598(a: KeyRange) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4599<'a>(a: LayerRow<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4600(a: RangeIter) -> impl Debug + Iterator<Item = Result<(Box<[u8]>, Box<[u8]>), StateError>> + Send { a }
fn f4601(a: SessionLayout_) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4602<S: Debug>(a: Sessions<S>) -> impl Debug { a }
fn f4603<S: KeyValueStore_>(a: Sessions<S>) -> impl SessionStore_ { a }
fn f4604(a: SessionRow) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4605(a: SessionIter) -> impl Debug + Iterator<Item = Result<SessionRow, StateError>> + Send { a }
fn f4606(a: StateReader) -> impl Clone + Debug + Send + Sync { a }
fn f4607(a: StateSnapshot) -> impl Clone + Debug + Send + Sync { a }
fn f4608(a: StoreSpec) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4609(a: StoreKind) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4610(a: StoreId) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Hash + Copy + Send + Sync { a }
fn f4611(a: Statistic) -> impl Clone + PartialEq + Debug + Copy + Send + Sync { a }
fn f4612<'e0, S: KeyValueStore_ + ?Sized>(a: Box<&'e0 mut S>) -> Box<impl KeyValueStore_ + ?Sized> { a }
fn f4613<'e0>(a: StoreView_<'e0>) -> impl KeyValueStore_ { a }
fn f4614<S: KeyValueStore_ + ?Sized>(a: Box<S>) -> Box<impl KeyValueStoreExt + ?Sized> { a }
fn f4615<S: KeyValueStore_>(a: Windowed__<S>) -> impl WindowStore_ { a }
fn f4616<S: WindowStore_ + ?Sized>(a: Box<S>) -> Box<impl WindowStoreExt + ?Sized> { a }
fn f4617<'r>(a: ExpiringChange<'r>) -> impl Debug + Send + Sync { a }
fn f4618(a: MemoryStores) -> impl Debug + Send + Sync { a }
fn f4619<'r>(a: RestoredRow<'r>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4620<'a>(a: StoreView_<'a>) -> impl Debug + Send + Sync { a }
fn f4621(a: TaskState) -> impl Debug + Send + Sync { a }
fn f4622(a: VersionLayout) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4623<'a>(a: Version<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4624(a: VersionRow) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4625(a: VersionPut) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4626<S: Debug>(a: Versioned_<S>) -> impl Debug { a }
fn f4627(a: WindowRow) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f4628(a: WindowIter) -> impl Debug + Iterator<Item = Result<WindowRow, StateError>> + Send { a }
fn f4629(a: WindowLayout_) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f4630<S: Debug>(a: Windowed__<S>) -> impl Debug { a }
fn f4631<'s_>(a: &'s_ Error______) -> bool { <Error______>::is_missing_tool(a) }
fn f4632(a: u64) -> Seeded { <Seeded>::new(a) }
fn f4633() -> Result_<Seeded> { <Seeded>::from_env() }
fn f4634<'s_>(a: &'s_ Seeded) -> u64 { <Seeded>::seed(a) }
fn f4635<'s_>(a: &'s_ mut Seeded) -> u64 { <Seeded>::next_u64(a) }
fn f4636<'s_>(a: &'s_ mut Seeded, b: u64) -> u64 { <Seeded>::below(a, b) }
fn f4637<'s_>(a: &'s_ mut Seeded, b: &RangeInclusive<Duration>) -> Duration { <Seeded>::duration(a, b) }
fn f4638(a: Error______) -> impl Error__ + Debug + Display + Send + Sync { a }
fn f4639(a: Seeded) -> impl Clone + Debug + Send + Sync { a }
