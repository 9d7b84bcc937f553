// @generated from the rustdoc JSON of commit 3f79804 (docs/compatibility.md). Do not edit.
const _: () = { use streams_core::{BoxError, Change, DefaultSerde, Error, EventId, EventIdText, FailurePlace, Header,
    Headers, ProcessResult, Record, Serde, SerdeError, SharedSerde, TaskId, TopicPartition, Window, Windowed, calls,
    codec, config, dead_letters, error, fetch, headers, inspect, java_hash, membership, metrics, murmur2, murmur3,
    operations, outbox, processor, query, record, reshard, restore, runtime, serde, snapshots, stores, test_driver,
    topics, topology, trace, upgrade, windowed}; };
const _: () = { use streams_core::calls::{Answers, AsyncCalls, Attempt, Call, CallRunner, CallTimedOut, Lookups,
    PauseInput}; };
const _: () = { use streams_core::codec::{BufferedValue, ChangeBytes, CodecError, CommitMetadata, Instruction, JoinSide,
    ListEncoding, Position, RecordContext, SUPPRESS_VERSION_HEADER, SUPPRESS_VERSION_VALUE, SessionKey, Subscription,
    SubscriptionResponse, TimestampedSideKey, WindowKey, combined_key, combined_key_prefix, decode_change,
    decode_headers, decode_headers_session, decode_headers_value, decode_list, decode_side_value, decode_timestamped,
    encode_change, encode_headers, encode_headers_session, encode_headers_value, encode_list, encode_side_value,
    encode_timestamped, split_combined_key}; };
const _: () = { use streams_core::config::{ClientIds, ConfigError, ConfigProblem, ConfigWarning, GroupProtocol,
    OAuthBearerToken, OAuthBearerTokenCallback, OffsetReset, OnError, ProcessingGuarantee, StreamsConfig,
    env_properties, render_documentation, table}; };
const _: () = { use streams_core::config::table::{Class, Key, TABLE, Type, find}; };
const _: () = { use streams_core::dead_letters::{FailedRecord, LetterFate, LetterFilter, LetterSorter, REDRIVEN_HEADER,
    Redriven}; };
const _: () = { use streams_core::error::{BoxError, Error, FailurePlace, ProcessResult}; };
const _: () = { use streams_core::fetch::{FetchError, FetchErrorKind, Fetched, FetchedRecord, HeaderIter,
    MAX_BATCH_BYTES, PartitionBatch, PartitionId}; };
const _: () = { use streams_core::headers::{Header, Headers}; };
const _: () = { use streams_core::inspect::{Audit, AuditReport, Card, CardOutput, CardStore, Effect, Explainer,
    GroupReport, Holder, IdCount, IdField, InputRecord, LagReport, Ledger, LogEnds, MemberReport, MovedOffset,
    OwnTopics, PartitionLag, Permission, RecordState, ResetPlan, Resource, TransactionReport, doctor, in_task_order}; };
const _: () = { use streams_core::inspect::doctor::{BrokerFacts, Facts, Finding, ReaderFacts, Role, Sample, Severity,
    TopicFacts}; };
const _: () = { use streams_core::java_hash::{JavaHash, JavaHashSet}; };
const _: () = { use streams_core::membership::{CopartitionGroup, GivenTasks, GroupTopology, LostReason, MemberEpoch,
    MembershipCommand, MembershipError, MembershipEvent, Status, StatusCode, Subtopology, TaskGate, TopicInfo, classic,
    codec, consumer, error, events, member, overtaken_by_loss, topology_diff, topology_wire}; };
const _: () = { use streams_core::membership::classic::{Candidate, ClassicConfig, ClassicMember, ClassicStep,
    Coordination, PROTOCOL, Share, SubtopologyLayout, TaskLayout, TopicsReport, assign, claims_count, fingerprint}; };
const _: () = { use streams_core::membership::codec::{Request, api_versions, classic, consumer_heartbeat,
    consumer_protocol, coordinator, decode_response, delete_groups, describe, describe_classic, describe_consumer,
    encode_request, fetch, heartbeat, metadata, offset_commit, offset_fetch, sasl, structs, transactions, wire}; };
const _: () = { use streams_core::membership::codec::api_versions::{ApiVersion, ApiVersionsRequest, ApiVersionsResponse,
    Feature, STREAMS_FEATURE}; };
const _: () = { use streams_core::membership::codec::classic::{ClassicHeartbeatRequest, CodeResponse, HEARTBEAT_VERSION,
    JOIN_VERSIONS, JoinGroupRequest, JoinGroupResponse, JoinedMember, LEAVE_VERSIONS, LeaveGroupRequest,
    MemberAssignment, PROTOCOL_TYPE, SYNC_VERSION, SyncGroupRequest, SyncGroupResponse}; };
const _: () = { use streams_core::membership::codec::consumer_heartbeat::{ConsumerHeartbeatRequest,
    ConsumerHeartbeatResponse, HIGHEST_VERSION, IdPartitions, TopicId}; };
const _: () = { use streams_core::membership::codec::consumer_protocol::{AssignedData, Assignment, MemberData,
    Subscription}; };
const _: () = { use streams_core::membership::codec::coordinator::{Coordinator, FindCoordinatorRequest,
    FindTransactionCoordinatorRequest, VERSIONS}; };
const _: () = { use streams_core::membership::codec::delete_groups::{DeleteGroupsRequest, DeletedGroup, VERSION}; };
const _: () = { use streams_core::membership::codec::describe::{DescribeRequest, DescribedGroup, DescribedMember,
    DescribedSubtopology, DescribedTopology, HIGHEST_VERSION}; };
const _: () = { use streams_core::membership::codec::describe_classic::{ClassicGroup, ClassicMember,
    DescribeClassicRequest, VERSION}; };
const _: () = { use streams_core::membership::codec::describe_consumer::{ConsumerGroupState, ConsumerMember,
    DescribeConsumerRequest, VERSION}; };
const _: () = { use streams_core::membership::codec::fetch::{BatchHead, BatchKind, FetchRequest, FetchedLog, VERSION,
    batch_heads}; };
const _: () = { use streams_core::membership::codec::heartbeat::{HIGHEST_VERSION, HeartbeatRequest, HeartbeatResponse,
    JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH}; };
const _: () = { use streams_core::membership::codec::metadata::{Broker, Metadata, MetadataRequest, NOT_ASKED, Named,
    PartitionMetadata, TopicMetadata, VERSION}; };
const _: () = { use streams_core::membership::codec::offset_commit::{CLASSIC_VERSION, CommitPartition, CommitTopic,
    CommittedPartition, CommittedTopic, OffsetCommitRequest, VERSION}; };
const _: () = { use streams_core::membership::codec::offset_fetch::{FetchTopic, FetchedGroup, FetchedPartition,
    FetchedTopic, OffsetFetchRequest, VERSION}; };
const _: () = { use streams_core::membership::codec::sasl::{AUTHENTICATE_VERSION, HANDSHAKE_VERSION,
    SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse}; };
const _: () = { use streams_core::membership::codec::structs::{Endpoint, EndpointPartitions, KeyValue, TaskIds,
    TaskLists, TaskOffset, TopicOf, TopicPartitions, WireCopartitionGroup, WireStatus, WireSubtopology, WireTopicInfo,
    WireTopology}; };
const _: () = { use streams_core::membership::codec::transactions::{ActiveProducer, DescribeProducersRequest,
    DescribeTransactionsRequest, DescribedTransaction, ListTransactionsRequest, ListTransactionsResponse,
    ListedTransaction, MARKERS_VERSION, MarkerResult, PROBE_VERSION, PartitionProducers, VERSION, WriteProbeRequest,
    WriteTxnMarkersRequest}; };
const _: () = { use streams_core::membership::codec::wire::{Reader, Wire, WireError, Writer}; };
const _: () = { use streams_core::membership::consumer::{ConsumerGroup}; };
const _: () = { use streams_core::membership::error::{MembershipError}; };
const _: () = { use streams_core::membership::events::{LostReason, MemberEpoch, MembershipCommand, MembershipEvent,
    Status, StatusCode, overtaken_by_loss}; };
const _: () = { use streams_core::membership::member::{Answer, Coordination, Member, MemberConfig, Step}; };
const _: () = { use streams_core::membership::topology_diff::{differences}; };
const _: () = { use streams_core::membership::topology_wire::{CopartitionGroup, GroupTopology, Subtopology, TopicInfo,
    TopologyError}; };
const _: () = { use streams_core::metrics::{ACTIVE_BUFFER_COUNT, ACTIVE_PROCESS_RATIO, ACTIVE_RESTORING_TASKS,
    ALIVE_STREAM_THREADS, ALL_LATENCY, ALL_TOTAL, BACKGROUND_ERRORS, BLOCKED_TIME_TOTAL, BLOCK_CACHE_CAPACITY,
    BLOCK_CACHE_DATA_HIT_RATIO, BLOCK_CACHE_FILTER_HIT_RATIO, BLOCK_CACHE_INDEX_HIT_RATIO, BLOCK_CACHE_PINNED_USAGE,
    BLOCK_CACHE_USAGE, BUFFERPOOL_WAIT_TIME_TOTAL, BUFFER_USED_BYTES, BYTES_CONSUMED_TOTAL, BYTES_PRODUCED_TOTAL,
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
    WAITING_THREADS, WRITE_STALL_DURATION_TOTAL, describe, meters, render_documentation}; };
const _: () = { use streams_core::metrics::meters::{Direction, NodeMeter, OpenIterator, Recording, StoreMeter, StoreOp,
    TaskMeters, TopicMeter}; };
const _: () = { use streams_core::murmur2::{murmur2, partition_for_key}; };
const _: () = { use streams_core::murmur3::{hash128}; };
const _: () = { use streams_core::operations::{Change, Changed, Operations, OperationsStatus}; };
const _: () = { use streams_core::outbox::{ANY_PARTITION, HeaderIter, OutRecord, Outbox, OutboxMark, RecordTooLarge}; };
const _: () = { use streams_core::processor::{AnyNode, Children, DEAD_LETTER_HEADERS, DUE_HEADER, DeadLetter, Decision,
    DelayedSource, DeserializationHandler, Downstream, DropReason, EVENT_ID_HEADER, ErrorContext, ErrorHandlers,
    ErrorStage, EventIdOf, FixedKey, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, ForwardFailed, HandlerResponse,
    LogAndContinue, LogAndFail, NodeBuilder, NodeFactory, OperatorTime, OutputTopic, Partitions, ProcessingHandler,
    Processor, ProcessorContext, ProcessorNode, ProcessorSupplier, ProductionDecision, ProductionHandler,
    PunctuationType, PunctuatorId, RawBytes, RawRecord, RecordContext, RecordTimes, RowReader, SinkPartitioner,
    SinkTarget, SourceFactory, SourceNode, SourceRow, TaskContext, TaskCounters, Timestamps, TypedSink, TypedSource,
    catch_user}; };
const _: () = { use streams_core::query::{Answer, AnswerSource, AssignedTasks, CopyAge, Direction, Freshness,
    GroupContact, HostInfo, HostMap, Isolation, KeyQueryMetadata, KeyValueKind, LocalStores, PageOf, Position,
    QueryBoard, QueryDecision, QueryError, QueryRow, QueryRows, ReadOnlyKeyValueStore, ReadOnlySessionStore,
    ReadOnlyStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes, ServedTask, SessionKind, StoreAnswer,
    StoreInfo, StorePage, StoreQuery, StoreRequest, StoreRole, StoreRow, StoreSerdes, StoreView, StreamsMetadata,
    Surroundings, VersionedKind, WindowKind, first_and_last_ms}; };
const _: () = { use streams_core::record::{Change, Record, TaskId, TopicPartition}; };
const _: () = { use streams_core::reshard::{Counts, Facts, Input, Move, Moved, Obstacle, Plan, Rows}; };
const _: () = { use streams_core::restore::{BufferedRows, EndedRestore, LogNow, LogQuestion, LogsNow, Replayed,
    RestoreEvent, RestoreListeners, SideBySide, SourceRows, StandbyEvent, StandbyUpdateListener, Standstill,
    StandstillNews, StateRestoreListener, StorePosition, apply, begin, finish, keep, replay_all, tell_restore_event,
    tell_standby_event, tell_suspended}; };
const _: () = { use streams_core::runtime::{AbortReason, Assignment, CallFailure, ChangelogRestore, CommitSample,
    CommittedOffset, Controls, CoreParts, CoreStatus, CoreTotals, Effect, EndingInputs, FailureClass, FailureLog,
    GlobalCore, GlobalState, GroupIdentity, HangingTransaction, KeptStores, Outcome, Reaction, Reports, ResetTo,
    RestoreFailure, RestoreJob, RestoreProgress, Restored, RuntimeSettings, StartAt, StateOpener, StreamThreadCore,
    StreamThreadExceptionResponse, SuspendReason, SuspendedStandby, TaskPhase, TaskStatus, Undelivered,
    class_of_offset_commit, offsets_left}; };
const _: () = { use streams_core::serde::{Boolean, Bytes, ChangeSerde, DefaultSerde, Double, Float, Format, Integer,
    Json, List, Long, OptionSerde, Part, PartOfKey, PartOfValue, Parts, PartsList, Serde, SerdeError, SessionWindowed,
    SharedSerde, Short, TimeWindowed, Utf8, UuidText, Void, short_type_name}; };
const _: () = { use streams_core::snapshots::{LoadedSnapshot, SavedSnapshot, SnapshotOwner, SnapshotStore,
    SnapshotWanted, TaskSnapshot, Transfer}; };
const _: () = { use streams_core::stores::{CacheBudget, Changelog, CloseTimes, DIES_AT_HEADER, Direction, FlushListener,
    GlobalStore, GlobalStores, InWindows, JoinRows, JoinWindowOptions, JoinWindowStore, KeyValueLayout, KeyValueStore,
    Layout, LivingRows, LruStore, ManagedStore, PendingWindows, Released, Rows, SessionLayout, SessionStore,
    StoreBuilder, StoreFactory, StoreFormats, StoreOptions, StoredWindow, SuppressBuffer, TableStore, TaskStores,
    TtlStore, TypedStore, Unmatched, UnmatchedStore, Update, ValueAndTimestamp, VersionPut, VersionedStore,
    VersionedValue, WindowEnds, WindowLayout, WindowRows, WindowRule, WindowStore}; };
const _: () = { use streams_core::test_driver::{ClassicCoordinator, DriverOptions, HeldAnswer, Log, LogRecord,
    MemoryBroker, MemoryConsumer, MemoryShell, ProducerSession, TestInput, TestOutput, TestRecord, TopologyTestDriver,
    TransactionError, any_partition, batch_of, facts, log_record, start_of}; };
const _: () = { use streams_core::topics::{Topics}; };
const _: () = { use streams_core::topology::{AutoOffsetReset, ChangelogDefinition, ChangelogKind, ChangelogPlan,
    DslStore, DslStoreFormat, Fate, GlobalPlan, GlobalStoreDefinition, InternalTopic, InternalTopicDefaults, KeyPart,
    LockError, LockFinding, LockReport, LockVerdict, LockedChangelog, LockedRepartition, LockedStore, LockedTopic,
    NodeDefinition, NodeKind, Optimization, Placement, ResolvedTopics, SinkTopic, SourceTopic, StoreDefinition,
    SubtopologyPlan, TopicPattern, Topology, TopologyConfig, TopologyError, TopologyLock, TopologyPlan}; };
const _: () = { use streams_core::trace::{Operation, Span, SpanStart, TRACEPARENT, TRACESTATE, TraceContext, Tracer,
    Tracing}; };
const _: () = { use streams_core::upgrade::{Begin, Carry, ClusterFacts, Disagreement, GroupNow, GroupOffset, GroupType,
    Obstacle, Outcome, Pending, Plan, SavedError, SavedGroup, Step, TopicFate, Versions, next_step, outline, topics}; };
const _: () = { use streams_core::windowed::{Window, Windowed}; };
const _: () = { use streams_dsl::{AsOf, AsyncCalls, Attempt, AutoOffsetReset, BoxError, Branched, BranchedKStream,
    Calendar, CalendarWindows, CallTimedOut, Change, CogroupWindows, CogroupedKStream, Connect, Consumed,
    CountWindowedKStream, DAY, DeadLetter, Decision, DefaultSerde, DeserializationHandler, Direction, DriverOptions,
    DropReason, DslStore, DslStoreFormat, DuplicatesWithin, EmitStrategy, Error, ErrorContext, ErrorHandlers,
    ErrorStage, EventId, FailedRecord, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, GlobalKTable, GroupProtocol,
    Grouped, HOUR, HandlerResponse, Header, Headers, JoinWindows, Joined, Json, KGroupedStream, KGroupedTable, KStream,
    KTable, KeyValueStore, LogAndContinue, LogAndFail, Lookups, LoopBuilder, LoopOutput, LoopTransaction, LruStore,
    MILLISECOND, MINUTE, ManagedStore, Materialized, NewRecord, OAuthBearerToken, OffsetReset, OnError, Optimization,
    Partitions, PauseInput, ProcessResult, ProcessingGuarantee, ProcessingHandler, Processor, ProcessorContext,
    ProcessorSupplier, Produced, ProductionDecision, ProductionHandler, PunctuationType, PunctuatorId, Record,
    RecordContext, RecordMeta, RecordTimes, Repartitioned, Retries, SECOND, Serde, SerdeError, SessionStore,
    SessionWindowedCogroupedKStream, SessionWindowedKStream, SessionWindows, SharedSerde, SlidingWindows,
    SpreadKGroupedStream, StateStore, Step, StoreBuilder, Stores, StreamJoined, StreamsBuilder, StreamsConfig,
    Suppressed, TableJoined, TableKey, TaskContext, TaskId, TestInput, TestOutput, TestRecord,
    TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Timestamps, TopicPartition, Topology,
    TopologyBuilder, TopologyConfig, TopologyError, TopologyTestDriver, TransactionalLoop, TtlStore, UnlimitedWindows,
    ValueAndTimestamp, ValueTransformer, ValueTransformerContext, VersionPut, VersionedStore, VersionedValue, Window,
    WindowStore, Windowed, WindowsOf, dead_letters, doctest, env_properties, lock, operations, prelude, queries, serdes,
    streams_metrics, traces}; };
const _: () = { use streams_dsl::dead_letters::{FailedRecord, LetterFate, LetterFilter, LetterSorter, REDRIVEN_HEADER,
    Redriven}; };
const _: () = { use streams_dsl::doctest::{AsOf, AsyncCalls, At, Attempt, AutoOffsetReset, BoxError, Branched,
    BranchedKStream, Calendar, CalendarWindows, CallTimedOut, Change, CogroupWindows, CogroupedKStream, Connect,
    Consumed, CountWindowedKStream, DAY, DeadLetter, Decision, DefaultSerde, DeserializationHandler, Direction,
    DriverOptions, DropReason, DslStore, DslStoreFormat, DuplicatesWithin, EmitStrategy, Error, ErrorContext,
    ErrorHandlers, ErrorStage, EventId, FailedRecord, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, GlobalKTable,
    GroupProtocol, Grouped, HOUR, HandlerResponse, Header, Headers, InSession, JoinWindows, Joined, Json,
    KGroupedStream, KGroupedTable, KStream, KTable, KeyValueStore, LogAndContinue, LogAndFail, Lookups, LoopBuilder,
    LoopOutput, LoopTransaction, LruStore, MILLISECOND, MINUTE, ManagedStore, Materialized, NewRecord, OAuthBearerToken,
    OffsetReset, OnError, Optimization, Partitions, PauseInput, ProcessResult, ProcessingGuarantee, ProcessingHandler,
    Processor, ProcessorContext, ProcessorSupplier, Produced, ProductionDecision, ProductionHandler, PunctuationType,
    PunctuatorId, Record, RecordContext, RecordMeta, RecordTimes, Repartitioned, Retries, Run, SECOND, Sample, Serde,
    SerdeError, SessionKeySerde, SessionStore, SessionWindowedCogroupedKStream, SessionWindowedKStream, SessionWindows,
    SharedSerde, SlidingWindows, SpreadKGroupedStream, StateStore, Step, StoreBuilder, Stores, StreamJoined,
    StreamsBuilder, StreamsConfig, Suppressed, TableJoined, TableKey, TaskContext, TaskId, TestInput, TestOutput,
    TestRecord, TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Timestamps, TopicPartition, Topology,
    TopologyBuilder, TopologyConfig, TopologyError, TopologyTestDriver, TransactionalLoop, TtlStore, UnlimitedWindows,
    ValueAndTimestamp, ValueTransformer, ValueTransformerContext, VersionPut, VersionedStore, VersionedValue, Window,
    WindowStore, Windowed, WindowsOf, at, dead_letters, doctest, env_properties, lock, operations, prelude, queries,
    run, serdes, session, streams_metrics, traces, window}; };
const _: () = { use streams_dsl::lock::{CheckError, LockError, LockFinding, LockReport, LockVerdict, LockedStore,
    TopologyLock, UPDATE, check, compare, write}; };
const _: () = { use streams_dsl::operations::{Change, Changed, Operations, OperationsStatus}; };
const _: () = { use streams_dsl::prelude::{AsOf, AsyncCalls, Attempt, AutoOffsetReset, BoxError, Branched, Calendar,
    CalendarWindows, CogroupedKStream, Connect, Consumed, DAY, DefaultSerde, Direction, DriverOptions, DuplicatesWithin,
    EmitStrategy, EventId, FailedRecord, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, GlobalKTable, Grouped,
    HOUR, Headers, JoinWindows, Joined, Json, KGroupedStream, KGroupedTable, KStream, KTable, KeyValueStore, Lookups,
    LoopOutput, LoopTransaction, MILLISECOND, MINUTE, Materialized, NewRecord, Optimization, Partitions, PauseInput,
    Processor, ProcessorContext, Produced, PunctuationType, PunctuatorId, QueryDecision, QueryError,
    ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, Record, RecordContext,
    RecordMeta, RecordTimes, Repartitioned, Retries, SECOND, Serde, SerdeError, SessionStore, SessionWindowed,
    SessionWindowedKStream, SessionWindows, SlidingWindows, StateStore, Stores, StreamJoined, StreamsBuilder,
    StreamsConfig, Suppressed, TableJoined, TaskId, TestInput, TestOutput, TestRecord, TimeWindowed,
    TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Timestamps, Topology, TopologyBuilder,
    TopologyConfig, TopologyError, TopologyTestDriver, TransactionalLoop, TtlStore, UnlimitedWindows, ValueAndTimestamp,
    ValueTransformer, ValueTransformerContext, VersionedStore, Window, WindowStore, Windowed}; };
const _: () = { use streams_dsl::queries::{Answer, AnswerSource, AssignedTasks, CopyAge, Direction, Freshness,
    GroupContact, HostInfo, HostMap, Isolation, KeyQueryMetadata, KeyValueKind, LocalStores, PageOf, Position,
    QueryBoard, QueryDecision, QueryError, QueryRow, QueryRows, ReadOnlyKeyValueStore, ReadOnlySessionStore,
    ReadOnlyStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes, ServedTask, SessionKind, StoreAnswer,
    StoreInfo, StorePage, StoreQuery, StoreRequest, StoreRole, StoreRow, StoreSerdes, StoreView, StreamsMetadata,
    Surroundings, VersionedKind, WindowKind, first_and_last_ms}; };
const _: () = { use streams_dsl::serdes::{Boolean, Bytes, ChangeSerde, DefaultSerde, Double, Float, Integer, Json, List,
    Long, OptionSerde, Serde, SerdeError, SessionWindowed, SharedSerde, Short, TimeWindowed, Utf8, UuidText, Void}; };
const _: () = { use streams_dsl::streams_metrics::{ACTIVE_BUFFER_COUNT, ACTIVE_PROCESS_RATIO, ACTIVE_RESTORING_TASKS,
    ALIVE_STREAM_THREADS, ALL_LATENCY, ALL_TOTAL, BACKGROUND_ERRORS, BLOCKED_TIME_TOTAL, BLOCK_CACHE_CAPACITY,
    BLOCK_CACHE_DATA_HIT_RATIO, BLOCK_CACHE_FILTER_HIT_RATIO, BLOCK_CACHE_INDEX_HIT_RATIO, BLOCK_CACHE_PINNED_USAGE,
    BLOCK_CACHE_USAGE, BUFFERPOOL_WAIT_TIME_TOTAL, BUFFER_USED_BYTES, BYTES_CONSUMED_TOTAL, BYTES_PRODUCED_TOTAL,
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
    WAITING_THREADS, WRITE_STALL_DURATION_TOTAL, describe, meters, render_documentation}; };
const _: () = { use streams_dsl::streams_metrics::meters::{Direction, NodeMeter, OpenIterator, Recording, StoreMeter,
    StoreOp, TaskMeters, TopicMeter}; };
const _: () = { use streams_dsl::traces::{Operation, Span, SpanStart, TRACEPARENT, TRACESTATE, TraceContext, Tracer,
    Tracing}; };
const _: () = { use streams_http::{AskError, HealthSource, HostInfo, PrometheusOptions, PrometheusRecorder, RemoteRows,
    RemoteStore, RunningServer, Security, ServerError, StateServer, StoresClient, async_trait, topology_lock}; };
const _: () = { use streams_opentelemetry::{OpenTelemetry}; };
const _: () = { use streams_outbox::{BlockingDatabase, BlockingInbox, Breaker, BreakerSettings, BreakerState, CallError,
    CallSettings, Calls, Database, Inbox, InboxError, InboxStore, MIGRATIONS, OffsetSink, Once, Outbox, OutboxError,
    OutboxEvent, OutboxSource, OutboxStatus, Provider, ProviderError, Seen, StuckEvent, relay}; };
const _: () = { use streams_outbox::relay::{ClaimedEvent, MAX_RELAYS, Measures, OutboxSource, PostgresSource,
    SourceSettings, choose, steps}; };
const _: () = { use streams_outbox::relay::choose::{Candidate, Refusal, Retry, blamed, choose}; };
const _: () = { use streams_outbox::relay::steps::{Effect, Outcome, Receipt, RelayCore, Slot}; };
const _: () = { use streams_serdes::{HasVersions, Versioned, debezium}; };
const _: () = { use streams_serdes::debezium::{ConnectJson, Envelope, Operation, Source, Transaction, Unread}; };
const _: () = { use streams_snapshots::{ObjectSnapshots, SnapshotError, object_store}; };
const _: () = { use streams_state::{BoxError, ChangelogFacts, Cleanup, Cursor, DeadKeys, Direction, EpochMetadata,
    Expiring, ExpiringRows, HeldSnapshot, IdentityOrigin, IncomingState, InputDisagreement, KeyRange, KeyValueStore,
    KeyValueStoreExt, LayerRow, MemoryBudget, MemoryDisk, MemorySource, MemoryStore, MemoryStores, NEVER_MS,
    OVERLAY_COPIES, Overlay, PROPERTY_NAMES, PageOf, ProcessIdentity, RangeIter, RestoreReason, RestoredRow,
    STATE_FORMAT, SessionIter, SessionLayout, SessionRow, SessionStore, Sessions, StateDirectory, StateDirectoryConfig,
    StateError, StateMark, StateReader, StateSnapshot, Statistic, StopReason, StoreId, StoreKind, StoreMetadata,
    StorePage, StoreQuery, StoreRow, StoreSpec, StoreView, TaskDirectory, TaskState, Verdict, Version, VersionLayout,
    VersionPut, VersionRow, Versioned, WindowIter, WindowLayout, WindowRow, WindowStore, WindowStoreExt, Windowed,
    assess, codec, disagreeing_inputs, memory_limit, overlay, process_memory}; };
const _: () = { use streams_state::codec::{session_key, window_key}; };
const _: () = { use streams_state::codec::session_key::{SUFFIX, SessionKey}; };
const _: () = { use streams_state::codec::window_key::{BUCKET, MAX_SEQUENCE, SUFFIX, WindowKey, bucket_of}; };
const _: () = { use streams_state::overlay::{Change, CommittedStore, Overlay}; };
const _: () = { use streams_testkit::{Error, Result, SEED_VARIABLE, Seeded}; };
