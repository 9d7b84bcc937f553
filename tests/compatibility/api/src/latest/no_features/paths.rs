// @generated from the rustdoc JSON of commit bd0ac24a (docs/compatibility.md). Do not edit.
const _: () = { use streams_app::{App, AppArgs, AppError, DefaultSerde, Event, EventsRun, Exit, Extension, IntoTopology,
    ProgressBar, dsl, exit_code, init_logging, parse, prelude}; };
const _: () = { use streams_app::dsl::{AsOf, AsyncCalls, Attempt, AutoOffsetReset, BoxError, Branched, BranchedKStream,
    Calendar, CalendarWindows, CallTimedOut, Change, CogroupWindows, CogroupedKStream, Connect, Consumed,
    CountWindowedKStream, DAY, DeadLetter, Decision, DefaultSerde, DeserializationHandler, Direction, DriverOptions,
    DropReason, DslStore, DslStoreFormat, DuplicatesWithin, EmitStrategy, Error, ErrorContext, ErrorHandlers,
    ErrorStage, EventId, FailedRecord, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, GlobalKTable, GroupProtocol,
    Grouped, HOUR, HandlerResponse, Header, Headers, JoinWindows, Joined, Json, KGroupedStream, KGroupedTable, KStream,
    KTable, KeyValueStore, LogAndContinue, LogAndFail, Lookups, LoopBuilder, LoopOutput, LoopTransaction, LruStore,
    MILLISECOND, MINUTE, ManagedStore, Materialized, NewRecord, OAuthBearerToken, OffsetReset, OnError, Optimization,
    Partitions, PauseInput, Problem, ProcessResult, ProcessingGuarantee, ProcessingHandler, ProcessingOrder, Processor,
    ProcessorContext, ProcessorSupplier, Produced, ProductionDecision, ProductionHandler, Properties, PunctuationType,
    PunctuatorId, Record, RecordContext, RecordMeta, RecordTimes, Repartitioned, Retries, SECOND, Serde, SerdeError,
    SessionStore, SessionWindowedCogroupedKStream, SessionWindowedKStream, SessionWindows, SharedSerde, SideOutput,
    SlidingWindows, SpreadKGroupedStream, StateStore, Step, StoreBuilder, Stores, StreamJoined, StreamsBuilder,
    StreamsConfig, Suppressed, TableJoined, TableKey, TaskContext, TaskId, TestInput, TestOutput, TestRecord,
    TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Timer, TimerStore, Timestamps, Top, TopSerde,
    TopicPartition, Topology, TopologyBuilder, TopologyConfig, TopologyError, TopologyTestDriver, TransactionalLoop,
    TtlStore, UnknownZone, UnlimitedWindows, ValueAndTimestamp, ValueTransformer, ValueTransformerContext, VersionPut,
    VersionedStore, VersionedValue, Window, WindowStore, WindowValues, Windowed, WindowsOf, Zone, Zoned, ZonedSerde,
    ZonedWindows, dead_letters, doctest, env_properties, lock, operations, partition_for_key, prelude, queries, serdes,
    streams_metrics, testing, traces}; };
const _: () = { use streams_app::dsl::dead_letters::{FailedRecord, LetterFate, LetterFilter, LetterSorter,
    ORIGINAL_TIMESTAMP_HEADER, REDRIVEN_HEADER, RedriveDecision, RedrivePlanner, Redriven, TRUNCATED_HEADER,
    deduplication}; };
const _: () = { use streams_app::dsl::dead_letters::deduplication::{BYPASS_HEADER, DEDUPLICATED_HEADER, listed}; };
const _: () = { use streams_app::dsl::doctest::{At, InSession, Run, Sample, SessionKeySerde, at, run, session, window};
    };
const _: () = { use streams_app::dsl::lock::{CheckError, LockError, LockFinding, LockReport, LockVerdict, LockedStore,
    TopologyLock, UPDATE, check, compare, write}; };
const _: () = { use streams_app::dsl::operations::{Change, Changed, HandOver, Operations, OperationsStatus, WarmUp}; };
const _: () = { use streams_app::dsl::prelude::{AsOf, AsyncCalls, Attempt, AutoOffsetReset, BoxError, Branched,
    Calendar, CalendarWindows, CogroupedKStream, Connect, Consumed, DAY, DefaultSerde, Direction, DriverOptions,
    DuplicatesWithin, EmitStrategy, EventId, FailedRecord, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord,
    GlobalKTable, Grouped, HOUR, Headers, JoinWindows, Joined, Json, KGroupedStream, KGroupedTable, KStream, KTable,
    KeyValueStore, Lookups, LoopOutput, LoopTransaction, MILLISECOND, MINUTE, Materialized, NewRecord, Optimization,
    Partitions, PauseInput, ProcessingOrder, Processor, ProcessorContext, Produced, PunctuationType, PunctuatorId,
    QueryDecision, QueryError, ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyVersionedStore, ReadOnlyWindowStore,
    Record, RecordContext, RecordMeta, RecordTimes, Repartitioned, Retries, SECOND, Serde, SerdeError, SessionStore,
    SessionWindowed, SessionWindowedKStream, SessionWindows, SideOutput, SlidingWindows, StateStore, Stores,
    StreamJoined, StreamsBuilder, StreamsConfig, Suppressed, TableJoined, TaskId, TestInput, TestOutput, TestRecord,
    TimeWindowed, TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Timer, Timestamps, Topology,
    TopologyBuilder, TopologyConfig, TopologyError, TopologyTestDriver, TransactionalLoop, TtlStore, UnlimitedWindows,
    ValueAndTimestamp, ValueTransformer, ValueTransformerContext, VersionedStore, Window, WindowStore, Windowed}; };
const _: () = { use streams_app::dsl::queries::{Answer, AnswerSource, AssignedTasks, ComputedValues, CopyAge, Direction,
    Freshness, GroupContact, HostInfo, HostMap, Isolation, KeyQueryMetadata, KeyRoute, KeyValueKind, LocalStores,
    PageOf, Position, QueryBoard, QueryDecision, QueryEnvironment, QueryError, QueryRegistry, QueryRow, QueryRows,
    ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes,
    ServedTask, SessionKind, StandbyFreshness, StoreAnswer, StoreInfo, StorePage, StoreQuery, StoreRequest, StoreRole,
    StoreRow, StoreSerdes, StoreView, StreamsMetadata, Surroundings, TaskRows, VersionedKind, WindowKind,
    first_and_last_ms}; };
const _: () = { use streams_app::dsl::serdes::{Boolean, Bytes, ChangeSerde, DefaultSerde, Double, Float, Integer, Json,
    List, Long, OptionSerde, Serde, SerdeError, SessionWindowed, SharedSerde, Short, TimeWindowed, Utf8, UuidText, Void,
    float_value, json_value}; };
const _: () = { use streams_app::dsl::streams_metrics::{ACTIVE_BUFFER_COUNT, ACTIVE_PROCESS_RATIO,
    ACTIVE_RESTORING_TASKS, ALIVE_STREAM_THREADS, ALL_LATENCY, ALL_TOTAL, BACKGROUND_ERRORS, BLOCKED_TIME_TOTAL,
    BLOCK_CACHE_CAPACITY, BLOCK_CACHE_DATA_HIT_RATIO, BLOCK_CACHE_FILTER_HIT_RATIO, BLOCK_CACHE_INDEX_HIT_RATIO,
    BLOCK_CACHE_MISSES_TOTAL, BLOCK_CACHE_MISS_BYTES_TOTAL, BLOCK_CACHE_PINNED_USAGE, BLOCK_CACHE_USAGE,
    BUFFERPOOL_WAIT_TIME_TOTAL, BUFFER_USED_BYTES, BYTES_CONSUMED_TOTAL, BYTES_PRODUCED_TOTAL,
    BYTES_READ_COMPACTION_TOTAL, BYTES_READ_TOTAL, BYTES_WRITTEN_COMPACTION_TOTAL, BYTES_WRITTEN_TOTAL,
    CACHE_SIZE_BYTES_TOTAL, CALLS_TOTAL, CHANGELOG_RECORDS_TOTAL, CLIENT_STATE, COMMIT_LATENCY, COMMIT_RATIO,
    COMMIT_TOTAL, COMPACTION_PENDING, COMPACTION_TIME_AVG, COMPACTION_TIME_MAX, CONNECTION_ATTEMPTS_TOTAL,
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
    OUT_OF_ORDER_RECORDS_TOTAL, Origin, PAUSED_CALLS_TOTAL, POLL_LATENCY, POLL_RATIO, POLL_RECORDS, POLL_TOTAL,
    PREFIX_SCAN_LATENCY, PREFIX_SCAN_TOTAL, PROBLEMS, PROCESS_LATENCY, PROCESS_RATIO, PROCESS_RECORDS, PROCESS_TOTAL,
    PRODUCER_REPLACED_TOTAL, PUNCTUATE_LATENCY, PUNCTUATE_RATIO, PUNCTUATE_TOTAL, PUT_LATENCY, PUT_TOTAL, Problem,
    ProblemCount, RANGE_LATENCY, RANGE_TOTAL, REBALANCE_TOTAL, RECORDS_CONSUMED_TOTAL, RECORDS_LAG, RECORDS_LAG_MAX,
    RECORDS_PRODUCED_TOTAL, RECORD_E2E_LATENCY, RECORD_ERRORS_TOTAL, RECORD_LATENESS, REFUSED_RECORDS_TOTAL,
    REORDER_BUFFER_BYTES, REORDER_REWINDS_TOTAL, REQUEST_LATENCY, REQUEST_RETRIES_TOTAL, REQUEST_TIMEOUTS_TOTAL,
    REQUEST_TOTAL, RESTORE_RECORDS_TOTAL, RESTORE_REMAINING_RECORDS_TOTAL, RESTORE_REMAINING_SECONDS, RESTORE_TOTAL,
    RETRIED_RECORDS_TOTAL, RecordFailure, RecordingLevel, SAVEPOINT_AGE_SECONDS, SIZE_ALL_MEM_TABLES,
    SKIPPED_OFFSETS_TOTAL, SNAPSHOT_AGE_SECONDS, SNAPSHOT_BYTES_TOTAL, SNAPSHOT_FAILURES_TOTAL, STALLED_WARM_UP_TASKS,
    STANDBYS_PROMOTED_TOTAL, STANDBY_LAG, STANDBY_UPDATING_TASKS, STARTUP_LATENCY, STATES_OPENED_TOTAL,
    STATE_SET_ASIDE_TOTAL, STORAGE_READS_TOTAL, STORE_RESTORE_LATENCY, STREAM_TIME_LAG_TOTAL, SUPPRESSION_BUFFER_COUNT,
    SUPPRESSION_BUFFER_SIZE, SUPPRESSION_EMIT_TOTAL, Samples, Severity, StoreSize, TASK_CLOSED_TOTAL,
    TASK_CREATED_TOTAL, TASK_PROCESS_LATENCY, TASK_PROCESS_TOTAL, TASK_PUNCTUATE_LATENCY, TASK_PUNCTUATE_TOTAL,
    THREAD_START_TIME, THREAD_STATE, THROTTLE_TIME_MAX, TOPIC_RECORDS_PRODUCED_TOTAL, TORN_COMMIT, TOTAL_SST_FILES_SIZE,
    TRANSACTION_ABORT_TOTAL, TRANSACTION_BYTES, TRANSACTION_LATENCY, TRANSACTION_OPEN_AGE, TRANSACTION_PARTITIONS,
    TRANSACTION_RECORDS, TRANSACTION_STEP_LATENCY, TRANSACTION_TIMEOUT_TOTAL, TaskActivity, UNCHECKED_COMMIT_AGE,
    UNCHECKED_TOPICS, UNCOMMITTED_BYTES, UNDER_MIN_ISR_PARTITIONS, UNDER_REPLICATED_PARTITIONS,
    UNPARTITIONED_RECORDS_TOTAL, UPDATE_TOTAL, Unit, WAITING_THREADS, WARM_UP_LEFT, WARM_UP_REMAINING, WARM_UP_RESTORED,
    WARM_UP_TASKS, WATERMARK_AWAITED_PARTITION, WATERMARK_LAG_SECONDS, WATERMARK_SECONDS, WRITE_STALL_DURATION_TOTAL,
    WatermarkActivity, activity, describe, drops, failures, meters, render_documentation, statistics}; };
const _: () = { use streams_app::dsl::streams_metrics::activity::{ActivitySampler, InputActivity, NodeActivity,
    StoreSize, TaskActivity, WINDOW_MS, WatermarkActivity}; };
const _: () = { use streams_app::dsl::streams_metrics::drops::{DroppedRecords, ReportedDrops, SKIPPED_INPUT}; };
const _: () = { use streams_app::dsl::streams_metrics::failures::{Latest, RecordFailure}; };
const _: () = { use streams_app::dsl::streams_metrics::meters::{Direction, NodeMeter, OpenIterator, Recording,
    StoreMeter, StoreOp, TaskMeters, TaskSight, TopicMeter}; };
const _: () = { use streams_app::dsl::streams_metrics::statistics::{ClientReport, LogEnds, read}; };
const _: () = { use streams_app::dsl::testing::{At, InSession, Run, Sample, SessionKeySerde, at, run, session, window};
    };
const _: () = { use streams_app::dsl::traces::{Operation, Span, SpanStart, TRACEPARENT, TRACESTATE, TraceContext,
    Tracer, Tracing}; };
const _: () = { use streams_app::prelude::{App, AsOf, AsyncCalls, Attempt, AutoOffsetReset, BoxError, Branched,
    Calendar, CalendarWindows, CogroupedKStream, Connect, Consumed, DAY, DefaultSerde, Direction, DriverOptions,
    DuplicatesWithin, EmitStrategy, EventId, ExitCode, FailedRecord, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord,
    GlobalKTable, Grouped, HOUR, Headers, JoinWindows, Joined, Json, KGroupedStream, KGroupedTable, KStream, KTable,
    KeyValueStore, Lookups, LoopOutput, LoopTransaction, MILLISECOND, MINUTE, Materialized, NewRecord, Optimization,
    Partitions, PauseInput, ProcessingOrder, Processor, ProcessorContext, Produced, PunctuationType, PunctuatorId,
    QueryDecision, QueryError, ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyVersionedStore, ReadOnlyWindowStore,
    Record, RecordContext, RecordMeta, RecordTimes, Repartitioned, Retries, SECOND, Serde, SerdeError, SessionStore,
    SessionWindowed, SessionWindowedKStream, SessionWindows, SideOutput, SlidingWindows, StateStore, Stores,
    StreamJoined, StreamsBuilder, StreamsConfig, Suppressed, TableJoined, TaskId, TestInput, TestOutput, TestRecord,
    TimeWindowed, TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Timer, Timestamps, Topology,
    TopologyBuilder, TopologyConfig, TopologyError, TopologyTestDriver, TransactionalLoop, TtlStore, UnlimitedWindows,
    ValueAndTimestamp, ValueTransformer, ValueTransformerContext, VersionedStore, Window, WindowStore, Windowed}; };
const _: () = { use streams_billing::{Billing}; };
const _: () = { use streams_core::{BoxError, Change, DefaultSerde, Error, EventId, EventIdText, FailurePlace, Header,
    Headers, ProcessResult, Record, Serde, SerdeError, SharedSerde, TaskId, TopicPartition, Window, Windowed, calls,
    codec, config, dead_letters, error, external, fetch, headers, inspect, java_hash, membership, metrics, murmur2,
    murmur3, operations, outbox, output, processor, query, record, reshard, restore, runtime, savepoint, serde,
    snapshots, stores, test_driver, text, topics, topology, trace, upgrade, windowed}; };
const _: () = { use streams_core::calls::{Answers, AsyncCalls, Attempt, Call, CallRunner, CallTimedOut, Lookups,
    PauseInput}; };
const _: () = { use streams_core::codec::{BufferedValue, ChangeBytes, CodecError, CommitMetadata, Cursor, Instruction,
    JoinSide, ListEncoding, Pending, Position, Processed, RecordContext, SOURCE_TIME_HEADER, SUPPRESS_VERSION_HEADER,
    SUPPRESS_VERSION_VALUE, SessionKey, SourceTime, Subscription, SubscriptionResponse, TaskProgress,
    TimestampedSideKey, WindowKey, Written, combined_key, combined_key_prefix, decode_change, decode_headers,
    decode_headers_session, decode_headers_value, decode_list, decode_side_value, decode_timestamped, drain_request,
    encode_change, encode_headers, encode_headers_session, encode_headers_value, encode_list, encode_side_value,
    encode_timestamped, end_offset, offset_copy, pack, record_size, reports, row_pack, split_combined_key}; };
const _: () = { use streams_core::codec::drain_request::{Request}; };
const _: () = { use streams_core::codec::end_offset::{decode, encode}; };
const _: () = { use streams_core::codec::offset_copy::{CopyReader, CopyWriter, SavedOffset, SavedOffsets, short_id,
    topic_name}; };
const _: () = { use streams_core::codec::pack::{Address, HEADER, MAX_RECORDS, PackWriter, is_pack, unpack_into}; };
const _: () = { use streams_core::codec::record_size::{at_most, batch_bytes, batch_bytes_of}; };
const _: () = { use streams_core::codec::reports::{DEDUPLICATES_FROM, LATE_BEFORE, drop_keys, is_drop_key,
    problem_keys}; };
const _: () = { use streams_core::codec::row_pack::{EXPIRY_HEADER, HEADER, PackedRow, RowPack, as_records, is_pack,
    rows}; };
const _: () = { use streams_core::config::{ClientIds, ConfigError, ConfigProblem, ConfigWarning, GroupProtocol,
    OAuthBearerToken, OAuthBearerTokenCallback, OffsetReset, OnError, ProcessingGuarantee, ProcessingOrder, Properties,
    StreamsConfig, env_properties, render_documentation, table}; };
const _: () = { use streams_core::config::table::{Class, Key, TABLE, Type, find}; };
const _: () = { use streams_core::dead_letters::{FailedRecord, LetterFate, LetterFilter, LetterSorter,
    ORIGINAL_TIMESTAMP_HEADER, REDRIVEN_HEADER, RedriveDecision, RedrivePlanner, Redriven, TRUNCATED_HEADER,
    deduplication}; };
const _: () = { use streams_core::dead_letters::deduplication::{BYPASS_HEADER, DEDUPLICATED_HEADER, listed}; };
const _: () = { use streams_core::error::{BoxError, Error, FailurePlace, ProcessResult, destination}; };
const _: () = { use streams_core::external::{Outage, Probe, SinkCluster, SinkMark, add_sink_marks, attach, cluster,
    committed_sink_mark, detach, forget_outage, load_sink_marks, report_fatal, report_outage, set_sink_mark, sink_mark,
    take_fatal, take_outage, task_starts}; };
const _: () = { use streams_core::fetch::{FetchError, FetchErrorKind, Fetched, FetchedRecord, HeaderIter,
    MAX_BATCH_BYTES, PartitionBatch, PartitionId}; };
const _: () = { use streams_core::headers::{Header, Headers}; };
const _: () = { use streams_core::inspect::{ApplicationSummary, Audit, AuditReport, BlockingProducer, Card, CardOutput,
    CardStore, Effect, Explainer, GroupReport, Holder, IdCount, IdField, InputRecord, LagReport, Ledger, LogEnds,
    MemberReport, MovedOffset, OwnTopics, PartitionLag, Permission, RecordState, RedriveCheck, RedriveRisk, ResetPlan,
    Resource, TransactionReport, committed_drops, doctor, in_task_order}; };
const _: () = { use streams_core::inspect::doctor::{BrokerFacts, Facts, Finding, InputNeeds, ReaderFacts, Role, Sample,
    Severity, TopicFacts}; };
const _: () = { use streams_core::java_hash::{JavaHash, JavaHashSet}; };
const _: () = { use streams_core::membership::{CopartitionGroup, GivenTasks, GroupTopology, LostReason, MemberEpoch,
    MembershipCommand, MembershipError, MembershipEvent, ORDER_MARK, Status, StatusCode, Subtopology, TaskGate,
    TopicInfo, classic, codec, consumer, error, events, grant_text, member, outline, overtaken_by_loss, topology_diff,
    topology_wire}; };
const _: () = { use streams_core::membership::classic::{Candidate, ClassicConfig, ClassicMember, ClassicStep,
    Coordination, PROTOCOL, Share, SubtopologyLayout, TaskLayout, TaskPlan, TopicsReport, assign, claims_count,
    fingerprint}; };
const _: () = { use streams_core::membership::codec::{Request, api_versions, classic, consumer_heartbeat,
    consumer_protocol, coordinator, decode_response, delete_groups, describe, describe_classic, describe_consumer,
    encode_request, fetch, heartbeat, list_offsets, metadata, offset_commit, offset_fetch, sasl, scram, structs,
    transactions, wire}; };
const _: () = { use streams_core::membership::codec::api_versions::{ApiVersion, ApiVersionsRequest, ApiVersionsResponse,
    Feature, STREAMS_FEATURE}; };
const _: () = { use streams_core::membership::codec::classic::{ClassicHeartbeatRequest, CodeResponse, HEARTBEAT_VERSION,
    JOIN_VERSIONS, JoinGroupRequest, JoinGroupResponse, JoinedMember, LEAVE_VERSIONS, LeaveGroupRequest,
    MemberAssignment, PROTOCOL_TYPE, SYNC_VERSION, SYNC_VERSIONS, SyncGroupRequest, SyncGroupResponse}; };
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
    VERSIONS, batch_heads}; };
const _: () = { use streams_core::membership::codec::heartbeat::{HIGHEST_VERSION, HeartbeatRequest, HeartbeatResponse,
    JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH}; };
const _: () = { use streams_core::membership::codec::list_offsets::{LogEnd, LogEndsRequest, VERSIONS}; };
const _: () = { use streams_core::membership::codec::metadata::{Broker, Metadata, MetadataRequest, NOT_ASKED, Named,
    PartitionMetadata, TopicMetadata, VERSION, VERSIONS}; };
const _: () = { use streams_core::membership::codec::offset_commit::{CLASSIC_VERSION, CommitPartition, CommitTopic,
    CommittedPartition, CommittedTopic, OffsetCommitRequest, VERSION}; };
const _: () = { use streams_core::membership::codec::offset_fetch::{FetchTopic, FetchedGroup, FetchedPartition,
    FetchedTopic, OffsetFetchRequest, VERSION, VERSIONS}; };
const _: () = { use streams_core::membership::codec::sasl::{AUTHENTICATE_VERSION, AUTHENTICATE_VERSIONS,
    HANDSHAKE_VERSION, SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse};
    };
const _: () = { use streams_core::membership::codec::scram::{ServerFirst, server_signature}; };
const _: () = { use streams_core::membership::codec::structs::{Endpoint, EndpointPartitions, KeyValue, TaskIds,
    TaskLists, TaskOffset, TopicOf, TopicPartitions, WireCopartitionGroup, WireStatus, WireSubtopology, WireTopicInfo,
    WireTopology}; };
const _: () = { use streams_core::membership::codec::transactions::{ActiveProducer, DescribeProducersRequest,
    DescribeTransactionsRequest, DescribedTransaction, ListTransactionsRequest, ListTransactionsResponse,
    ListedTransaction, MARKERS_VERSION, MarkerResult, PROBE_VERSION, PROBE_VERSIONS, PartitionProducers, VERSION,
    WriteProbeRequest, WriteTxnMarkersRequest}; };
const _: () = { use streams_core::membership::codec::wire::{Reader, Wire, WireError, Writer}; };
const _: () = { use streams_core::membership::consumer::{ConsumerGroup}; };
const _: () = { use streams_core::membership::error::{MembershipError, grant_text}; };
const _: () = { use streams_core::membership::events::{LostReason, MemberEpoch, MembershipCommand, MembershipEvent,
    Status, StatusCode, overtaken_by_loss}; };
const _: () = { use streams_core::membership::member::{Answer, Coordination, Member, MemberConfig, Step}; };
const _: () = { use streams_core::membership::outline::{outline, topics}; };
const _: () = { use streams_core::membership::topology_diff::{differences}; };
const _: () = { use streams_core::membership::topology_wire::{CopartitionGroup, GroupTopology, Subtopology, TopicInfo,
    TopologyError}; };
const _: () = { use streams_core::metrics::{ACTIVE_BUFFER_COUNT, ACTIVE_PROCESS_RATIO, ACTIVE_RESTORING_TASKS,
    ALIVE_STREAM_THREADS, ALL_LATENCY, ALL_TOTAL, BACKGROUND_ERRORS, BLOCKED_TIME_TOTAL, BLOCK_CACHE_CAPACITY,
    BLOCK_CACHE_DATA_HIT_RATIO, BLOCK_CACHE_FILTER_HIT_RATIO, BLOCK_CACHE_INDEX_HIT_RATIO, BLOCK_CACHE_MISSES_TOTAL,
    BLOCK_CACHE_MISS_BYTES_TOTAL, BLOCK_CACHE_PINNED_USAGE, BLOCK_CACHE_USAGE, BUFFERPOOL_WAIT_TIME_TOTAL,
    BUFFER_USED_BYTES, BYTES_CONSUMED_TOTAL, BYTES_PRODUCED_TOTAL, BYTES_READ_COMPACTION_TOTAL, BYTES_READ_TOTAL,
    BYTES_WRITTEN_COMPACTION_TOTAL, BYTES_WRITTEN_TOTAL, CACHE_SIZE_BYTES_TOTAL, CALLS_TOTAL, CHANGELOG_RECORDS_TOTAL,
    CLIENT_STATE, COMMIT_LATENCY, COMMIT_RATIO, COMMIT_TOTAL, COMPACTION_PENDING, COMPACTION_TIME_AVG,
    COMPACTION_TIME_MAX, CONNECTION_ATTEMPTS_TOTAL, CUR_SIZE_ACTIVE_MEM_TABLE, CUR_SIZE_ALL_MEM_TABLES,
    DEAD_LETTERS_TOTAL, DROPPED_RECORDS_TOTAL, DroppedRecords, ENFORCED_PROCESSING_TOTAL, ESTIMATE_NUM_KEYS,
    ESTIMATE_PENDING_COMPACTION_BYTES, ESTIMATE_TABLE_READERS_MEM, FAILED_CALLS_TOTAL, FAILED_REBALANCE_TOTAL,
    FAILED_STREAM_THREADS, FETCH_LATENCY, FETCH_TOTAL, FINAL_EMIT_LATENCY, FINAL_EMIT_TOTAL, FLUSH_LATENCY, FLUSH_TOTAL,
    GET_LATENCY, GET_TOTAL, Group, HANGING_TRANSACTIONS, HIT_RATIO, INCOMING_BYTE_TOTAL, ITERATOR_DURATION,
    InputActivity, JOIN_MISSES_TOTAL, Kind, LAST_BROKER_RESPONSE_SECONDS_AGO, LAST_POLL_SECONDS_AGO,
    LAST_REBALANCE_SECONDS_AGO, LAST_STABLE_OFFSET_LAG, LIVE_SST_FILES_SIZE, LOOKUP_HITS_TOTAL, MEMORY_BYTES,
    MEMORY_LIMIT_BYTES, MEMTABLE_BYTES_FLUSHED_TOTAL, MEMTABLE_FLUSH_TIME_AVG, MEMTABLE_FLUSH_TIME_MAX,
    MEMTABLE_HIT_RATIO, MEM_TABLE_FLUSH_PENDING, METRICS, Metric, NETWORK_ERRORS_TOTAL, NODE_PROCESS_TOTAL,
    NUMBER_FILE_ERRORS_TOTAL, NUM_DELETES_ACTIVE_MEM_TABLE, NUM_DELETES_IMM_MEM_TABLES, NUM_ENTRIES_ACTIVE_MEM_TABLE,
    NUM_ENTRIES_IMM_MEM_TABLES, NUM_IMMUTABLE_MEM_TABLE, NUM_KEYS, NUM_LIVE_VERSIONS, NUM_OPEN_ITERATORS,
    NUM_RUNNING_COMPACTIONS, NUM_RUNNING_FLUSHES, NodeActivity, OUTDATED_RECORDS_TOTAL, OUTGOING_BYTE_TOTAL,
    OUT_OF_ORDER_RECORDS_TOTAL, Origin, PAUSED_CALLS_TOTAL, POLL_LATENCY, POLL_RATIO, POLL_RECORDS, POLL_TOTAL,
    PREFIX_SCAN_LATENCY, PREFIX_SCAN_TOTAL, PROBLEMS, PROCESS_LATENCY, PROCESS_RATIO, PROCESS_RECORDS, PROCESS_TOTAL,
    PRODUCER_REPLACED_TOTAL, PUNCTUATE_LATENCY, PUNCTUATE_RATIO, PUNCTUATE_TOTAL, PUT_LATENCY, PUT_TOTAL, Problem,
    ProblemCount, RANGE_LATENCY, RANGE_TOTAL, REBALANCE_TOTAL, RECORDS_CONSUMED_TOTAL, RECORDS_LAG, RECORDS_LAG_MAX,
    RECORDS_PRODUCED_TOTAL, RECORD_E2E_LATENCY, RECORD_ERRORS_TOTAL, RECORD_LATENESS, REFUSED_RECORDS_TOTAL,
    REORDER_BUFFER_BYTES, REORDER_REWINDS_TOTAL, REQUEST_LATENCY, REQUEST_RETRIES_TOTAL, REQUEST_TIMEOUTS_TOTAL,
    REQUEST_TOTAL, RESTORE_RECORDS_TOTAL, RESTORE_REMAINING_RECORDS_TOTAL, RESTORE_REMAINING_SECONDS, RESTORE_TOTAL,
    RETRIED_RECORDS_TOTAL, RecordFailure, RecordingLevel, SAVEPOINT_AGE_SECONDS, SIZE_ALL_MEM_TABLES,
    SKIPPED_OFFSETS_TOTAL, SNAPSHOT_AGE_SECONDS, SNAPSHOT_BYTES_TOTAL, SNAPSHOT_FAILURES_TOTAL, STALLED_WARM_UP_TASKS,
    STANDBYS_PROMOTED_TOTAL, STANDBY_LAG, STANDBY_UPDATING_TASKS, STARTUP_LATENCY, STATES_OPENED_TOTAL,
    STATE_SET_ASIDE_TOTAL, STORAGE_READS_TOTAL, STORE_RESTORE_LATENCY, STREAM_TIME_LAG_TOTAL, SUPPRESSION_BUFFER_COUNT,
    SUPPRESSION_BUFFER_SIZE, SUPPRESSION_EMIT_TOTAL, Samples, Severity, StoreSize, TASK_CLOSED_TOTAL,
    TASK_CREATED_TOTAL, TASK_PROCESS_LATENCY, TASK_PROCESS_TOTAL, TASK_PUNCTUATE_LATENCY, TASK_PUNCTUATE_TOTAL,
    THREAD_START_TIME, THREAD_STATE, THROTTLE_TIME_MAX, TOPIC_RECORDS_PRODUCED_TOTAL, TORN_COMMIT, TOTAL_SST_FILES_SIZE,
    TRANSACTION_ABORT_TOTAL, TRANSACTION_BYTES, TRANSACTION_LATENCY, TRANSACTION_OPEN_AGE, TRANSACTION_PARTITIONS,
    TRANSACTION_RECORDS, TRANSACTION_STEP_LATENCY, TRANSACTION_TIMEOUT_TOTAL, TaskActivity, UNCHECKED_COMMIT_AGE,
    UNCHECKED_TOPICS, UNCOMMITTED_BYTES, UNDER_MIN_ISR_PARTITIONS, UNDER_REPLICATED_PARTITIONS,
    UNPARTITIONED_RECORDS_TOTAL, UPDATE_TOTAL, Unit, WAITING_THREADS, WARM_UP_LEFT, WARM_UP_REMAINING, WARM_UP_RESTORED,
    WARM_UP_TASKS, WATERMARK_AWAITED_PARTITION, WATERMARK_LAG_SECONDS, WATERMARK_SECONDS, WRITE_STALL_DURATION_TOTAL,
    WatermarkActivity, activity, describe, drops, failures, meters, render_documentation, statistics}; };
const _: () = { use streams_core::metrics::activity::{ActivitySampler, InputActivity, NodeActivity, StoreSize,
    TaskActivity, WINDOW_MS, WatermarkActivity}; };
const _: () = { use streams_core::metrics::drops::{DroppedRecords, ReportedDrops, SKIPPED_INPUT}; };
const _: () = { use streams_core::metrics::failures::{Latest, RecordFailure}; };
const _: () = { use streams_core::metrics::meters::{Direction, NodeMeter, OpenIterator, Recording, StoreMeter, StoreOp,
    TaskMeters, TaskSight, TopicMeter}; };
const _: () = { use streams_core::metrics::statistics::{ClientReport, LogEnds, read}; };
const _: () = { use streams_core::murmur2::{murmur2, partition_for_key}; };
const _: () = { use streams_core::murmur3::{hash128}; };
const _: () = { use streams_core::operations::{Change, Changed, HandOver, Operations, OperationsStatus, WarmUp}; };
const _: () = { use streams_core::outbox::{ANY_PARTITION, HeaderIter, OutRecord, Outbox, OutboxMark, OutputBuffer,
    RecordTooLarge}; };
const _: () = { use streams_core::output::{ANY_PARTITION, HeaderIter, OutRecord, Outbox, OutboxMark, OutputBuffer,
    RecordTooLarge}; };
const _: () = { use streams_core::processor::{AnyNode, Bound, Children, DEAD_LETTER_HEADERS, DUE_HEADER, DeadLetter,
    Decision, DelayedSource, DeserializationHandler, Downstream, DropReason, EVENT_ID_HEADER, ErrorContext,
    ErrorHandlers, ErrorStage, EventIdOf, EventTimer, ExtractingSource, FixedKey, FixedKeyContext, FixedKeyProcessor,
    FixedKeyRecord, ForwardFailed, HandlerResponse, LogAndContinue, LogAndFail, NodeBuilder, NodeFactory, OperatorTime,
    OutputTopic, Partitions, ProcessingHandler, Processor, ProcessorContext, ProcessorNode, ProcessorSupplier,
    ProductionDecision, ProductionHandler, PunctuationType, PunctuatorId, RawBytes, RawRecord, RecordContext,
    RecordTimes, RowReader, SideOutput, SinkPartitioner, SinkTarget, SourceFactory, SourceNode, SourceRow, TOO_LARGE,
    TaskContext, TaskCounters, Timestamps, TooLarge, TryExtractor, TypedSink, TypedSource, ask_handler, catch_user,
    cause_of, panic_message}; };
const _: () = { use streams_core::query::{Answer, AnswerSource, AssignedTasks, ComputedValues, CopyAge, Direction,
    Freshness, GroupContact, HostInfo, HostMap, Isolation, KeyQueryMetadata, KeyRoute, KeyValueKind, LocalStores,
    PageOf, Position, QueryBoard, QueryDecision, QueryEnvironment, QueryError, QueryRegistry, QueryRow, QueryRows,
    ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes,
    ServedTask, SessionKind, StandbyFreshness, StoreAnswer, StoreInfo, StorePage, StoreQuery, StoreRequest, StoreRole,
    StoreRow, StoreSerdes, StoreView, StreamsMetadata, Surroundings, TaskRows, VersionedKind, WindowKind,
    first_and_last_ms}; };
const _: () = { use streams_core::record::{Change, GroupOffset, Record, TaskId, TopicPartition}; };
const _: () = { use streams_core::reshard::{Counts, Facts, Input, Move, Moved, Obstacle, Plan, ReshardBlocker, Rows}; };
const _: () = { use streams_core::restore::{BufferedRows, ChangelogReader, EndedRestore, LogCheck, LogNow, LogQuestion,
    LogStatus, LogsNow, Replayed, RestoreEvent, RestoreListeners, SideBySide, SourceRows, StallDetector, StallEvent,
    StandbyEvent, StandbyUpdateListener, Standstill, StandstillNews, StateRestoreListener, StorePosition, apply, begin,
    finish, is_plain, keep, replay_all, scope_of, tell_restore_event, tell_standby_event, tell_suspended}; };
const _: () = { use streams_core::runtime::{AbortReason, Assignment, Audit, CallFailure, ChangelogRestore, CommitSample,
    CommittedOffset, Controls, CoreParts, CoreStatus, CoreTotals, Effect, EndingInputs, Evidence, FailureClass,
    FailureLog, Finding, GlobalCore, GlobalState, GroupIdentity, GroupOffsets, GuardSettings, HangingTransaction,
    KeptStores, LoginWatch, Logs, Outcome, ProgressRequest, ProgressResponse, Ranges, Reaction, Reports, ResetTo,
    RestoreFailure, RestoreJob, RestoreProgress, Restored, RetainedStores, RuntimeSettings, StartAt, StateOpener,
    StreamThreadCore, StreamThreadExceptionResponse, SuspendReason, SuspendedStandby, TaskPhase, TaskStatus,
    ThreadFailureAction, ThreadIo, ThreadLoop, TopicFacts, Undelivered, WATCHED_MARKERS_MS, class_of_offset_commit,
    feeding_windows, offsets_left}; };
const _: () = { use streams_core::savepoint::{Progress, RestoreReport, SavepointError, SavepointInfo, SavepointKind,
    SavepointStorage, Savepoints}; };
const _: () = { use streams_core::serde::{Boolean, Bytes, ChangeSerde, DefaultSerde, Double, Float, Format, Integer,
    Json, List, Long, OptionSerde, Part, PartOfKey, PartOfValue, Parts, PartsList, Serde, SerdeError, SessionWindowed,
    SharedSerde, Short, TimeWindowed, Utf8, UuidText, Void, heap_size, round_trip, short_type_name, store_read}; };
const _: () = { use streams_core::serde::round_trip::{Encoding, Observed, Unreserved, float_value, from_json,
    json_value, read_limited, to_json, with_frame_hint, write_checked}; };
const _: () = { use streams_core::serde::store_read::{is_active, scope}; };
const _: () = { use streams_core::snapshots::{LoadedSnapshot, SavedSnapshot, SnapshotOwner, SnapshotStore,
    SnapshotWanted, TaskSnapshot, Transfer}; };
const _: () = { use streams_core::stores::{CacheBudget, Changelog, CloseTimes, DIES_AT_HEADER, Direction, FlushListener,
    GlobalStore, GlobalStores, InWindows, JoinRows, JoinWindowOptions, JoinWindowStore, KeyValueLayout, KeyValueStore,
    Layout, LivingRows, LruStore, ManagedStore, PendingWindows, Released, Rows, SessionLayout, SessionStore,
    StoreBuilder, StoreFactory, StoreFormats, StoreOptions, StoredBytes, StoredWindow, SuppressBuffer, TableStore,
    TaskStores, Timer, TimerStore, TtlIter, TtlStore, TypedStore, Unmatched, UnmatchedStore, Update, ValueAndTimestamp,
    VersionPut, VersionedStore, VersionedValue, WindowEnds, WindowLayout, WindowRows, WindowRule, WindowStore,
    read_stored_value}; };
const _: () = { use streams_core::test_driver::{Backlog, ClassicCoordinator, DriverOptions, HeldAnswer, Log, LogRecord,
    MemoryBroker, MemoryConsumer, MemoryShell, ProducerSession, TestInput, TestOutput, TestRecord, TopologyTestDriver,
    TransactionError, any_partition, batch_of, facts, log_record, start_of}; };
const _: () = { use streams_core::text::{Printable}; };
const _: () = { use streams_core::topics::{PartitionSource, Topics, alter_command, limits, requirements, retention}; };
const _: () = { use streams_core::topics::limits::{INVALID_RECORD, INVALID_TIMESTAMP, LimitSource, ProducerLimits,
    RejectedRecords, TimeLimit, TopicLimits, TopicSettings, fingerprint}; };
const _: () = { use streams_core::topics::requirements::{Actual, UnsafeSetting, describe, lift_command,
    lifted_time_limits, needs_create_time, unsafe_settings}; };
const _: () = { use streams_core::topics::retention::{DEFAULT_RETENTION_MS, RECHECK_MS, Retention, retention_ms}; };
const _: () = { use streams_core::topology::{Attachment, AutoOffsetReset, ChangelogDefinition, ChangelogKind,
    ChangelogPlan, DslStore, DslStoreFormat, Fate, GlobalPlan, GlobalStoreDefinition, InternalTopic,
    InternalTopicDefaults, KeyPart, KeyedJoin, LockError, LockFinding, LockReport, LockVerdict, LockedChangelog,
    LockedRepartition, LockedStore, LockedTopic, NodeDefinition, NodeKind, Optimization, Placement, ResolvedTopics,
    SinkTopic, SourceTopic, StoreDefinition, SubtopologyPlan, TimeSettings, TopicPattern, Topology, TopologyConfig,
    TopologyError, TopologyLock, TopologyPlan, check_name, is_generated, is_repartition_name}; };
const _: () = { use streams_core::trace::{Operation, Span, SpanStart, TRACEPARENT, TRACESTATE, TraceContext, Tracer,
    Tracing}; };
const _: () = { use streams_core::upgrade::{Begin, Carry, ChangelogCopy, ClusterFacts, Disagreement, GroupNow,
    GroupOffset, GroupType, NewRepartitionTopic, Obstacle, Outcome, Pending, Plan, SavedError, SavedGroup, Step,
    TopicAction, TopicFate, UpgradeBlocker, Versions, next_step, outline, topics}; };
const _: () = { use streams_core::windowed::{Window, Windowed}; };
const _: () = { use streams_dsl::{AsOf, AsyncCalls, Attempt, AutoOffsetReset, BoxError, Branched, BranchedKStream,
    Calendar, CalendarWindows, CallTimedOut, Change, CogroupWindows, CogroupedKStream, Connect, Consumed,
    CountWindowedKStream, DAY, DeadLetter, Decision, DefaultSerde, DeserializationHandler, Direction, DriverOptions,
    DropReason, DslStore, DslStoreFormat, DuplicatesWithin, EmitStrategy, Error, ErrorContext, ErrorHandlers,
    ErrorStage, EventId, FailedRecord, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, GlobalKTable, GroupProtocol,
    Grouped, HOUR, HandlerResponse, Header, Headers, JoinWindows, Joined, Json, KGroupedStream, KGroupedTable, KStream,
    KTable, KeyValueStore, LogAndContinue, LogAndFail, Lookups, LoopBuilder, LoopOutput, LoopTransaction, LruStore,
    MILLISECOND, MINUTE, ManagedStore, Materialized, NewRecord, OAuthBearerToken, OffsetReset, OnError, Optimization,
    Partitions, PauseInput, Problem, ProcessResult, ProcessingGuarantee, ProcessingHandler, ProcessingOrder, Processor,
    ProcessorContext, ProcessorSupplier, Produced, ProductionDecision, ProductionHandler, Properties, PunctuationType,
    PunctuatorId, Record, RecordContext, RecordMeta, RecordTimes, Repartitioned, Retries, SECOND, Serde, SerdeError,
    SessionStore, SessionWindowedCogroupedKStream, SessionWindowedKStream, SessionWindows, SharedSerde, SideOutput,
    SlidingWindows, SpreadKGroupedStream, StateStore, Step, StoreBuilder, Stores, StreamJoined, StreamsBuilder,
    StreamsConfig, Suppressed, TableJoined, TableKey, TaskContext, TaskId, TestInput, TestOutput, TestRecord,
    TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Timer, TimerStore, Timestamps, Top, TopSerde,
    TopicPartition, Topology, TopologyBuilder, TopologyConfig, TopologyError, TopologyTestDriver, TransactionalLoop,
    TtlStore, UnknownZone, UnlimitedWindows, ValueAndTimestamp, ValueTransformer, ValueTransformerContext, VersionPut,
    VersionedStore, VersionedValue, Window, WindowStore, WindowValues, Windowed, WindowsOf, Zone, Zoned, ZonedSerde,
    ZonedWindows, dead_letters, doctest, env_properties, lock, operations, partition_for_key, prelude, queries, serdes,
    streams_metrics, testing, traces}; };
const _: () = { use streams_dsl::dead_letters::{FailedRecord, LetterFate, LetterFilter, LetterSorter,
    ORIGINAL_TIMESTAMP_HEADER, REDRIVEN_HEADER, RedriveDecision, RedrivePlanner, Redriven, TRUNCATED_HEADER,
    deduplication}; };
const _: () = { use streams_dsl::dead_letters::deduplication::{BYPASS_HEADER, DEDUPLICATED_HEADER, listed}; };
const _: () = { use streams_dsl::doctest::{At, InSession, Run, Sample, SessionKeySerde, at, run, session, window}; };
const _: () = { use streams_dsl::lock::{CheckError, LockError, LockFinding, LockReport, LockVerdict, LockedStore,
    TopologyLock, UPDATE, check, compare, write}; };
const _: () = { use streams_dsl::operations::{Change, Changed, HandOver, Operations, OperationsStatus, WarmUp}; };
const _: () = { use streams_dsl::prelude::{AsOf, AsyncCalls, Attempt, AutoOffsetReset, BoxError, Branched, Calendar,
    CalendarWindows, CogroupedKStream, Connect, Consumed, DAY, DefaultSerde, Direction, DriverOptions, DuplicatesWithin,
    EmitStrategy, EventId, FailedRecord, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, GlobalKTable, Grouped,
    HOUR, Headers, JoinWindows, Joined, Json, KGroupedStream, KGroupedTable, KStream, KTable, KeyValueStore, Lookups,
    LoopOutput, LoopTransaction, MILLISECOND, MINUTE, Materialized, NewRecord, Optimization, Partitions, PauseInput,
    ProcessingOrder, Processor, ProcessorContext, Produced, PunctuationType, PunctuatorId, QueryDecision, QueryError,
    ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, Record, RecordContext,
    RecordMeta, RecordTimes, Repartitioned, Retries, SECOND, Serde, SerdeError, SessionStore, SessionWindowed,
    SessionWindowedKStream, SessionWindows, SideOutput, SlidingWindows, StateStore, Stores, StreamJoined,
    StreamsBuilder, StreamsConfig, Suppressed, TableJoined, TaskId, TestInput, TestOutput, TestRecord, TimeWindowed,
    TimeWindowedCogroupedKStream, TimeWindowedKStream, TimeWindows, Timer, Timestamps, Topology, TopologyBuilder,
    TopologyConfig, TopologyError, TopologyTestDriver, TransactionalLoop, TtlStore, UnlimitedWindows, ValueAndTimestamp,
    ValueTransformer, ValueTransformerContext, VersionedStore, Window, WindowStore, Windowed}; };
const _: () = { use streams_dsl::queries::{Answer, AnswerSource, AssignedTasks, ComputedValues, CopyAge, Direction,
    Freshness, GroupContact, HostInfo, HostMap, Isolation, KeyQueryMetadata, KeyRoute, KeyValueKind, LocalStores,
    PageOf, Position, QueryBoard, QueryDecision, QueryEnvironment, QueryError, QueryRegistry, QueryRow, QueryRows,
    ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes,
    ServedTask, SessionKind, StandbyFreshness, StoreAnswer, StoreInfo, StorePage, StoreQuery, StoreRequest, StoreRole,
    StoreRow, StoreSerdes, StoreView, StreamsMetadata, Surroundings, TaskRows, VersionedKind, WindowKind,
    first_and_last_ms}; };
const _: () = { use streams_dsl::serdes::{Boolean, Bytes, ChangeSerde, DefaultSerde, Double, Float, Integer, Json, List,
    Long, OptionSerde, Serde, SerdeError, SessionWindowed, SharedSerde, Short, TimeWindowed, Utf8, UuidText, Void,
    float_value, json_value}; };
const _: () = { use streams_dsl::streams_metrics::{ACTIVE_BUFFER_COUNT, ACTIVE_PROCESS_RATIO, ACTIVE_RESTORING_TASKS,
    ALIVE_STREAM_THREADS, ALL_LATENCY, ALL_TOTAL, BACKGROUND_ERRORS, BLOCKED_TIME_TOTAL, BLOCK_CACHE_CAPACITY,
    BLOCK_CACHE_DATA_HIT_RATIO, BLOCK_CACHE_FILTER_HIT_RATIO, BLOCK_CACHE_INDEX_HIT_RATIO, BLOCK_CACHE_MISSES_TOTAL,
    BLOCK_CACHE_MISS_BYTES_TOTAL, BLOCK_CACHE_PINNED_USAGE, BLOCK_CACHE_USAGE, BUFFERPOOL_WAIT_TIME_TOTAL,
    BUFFER_USED_BYTES, BYTES_CONSUMED_TOTAL, BYTES_PRODUCED_TOTAL, BYTES_READ_COMPACTION_TOTAL, BYTES_READ_TOTAL,
    BYTES_WRITTEN_COMPACTION_TOTAL, BYTES_WRITTEN_TOTAL, CACHE_SIZE_BYTES_TOTAL, CALLS_TOTAL, CHANGELOG_RECORDS_TOTAL,
    CLIENT_STATE, COMMIT_LATENCY, COMMIT_RATIO, COMMIT_TOTAL, COMPACTION_PENDING, COMPACTION_TIME_AVG,
    COMPACTION_TIME_MAX, CONNECTION_ATTEMPTS_TOTAL, CUR_SIZE_ACTIVE_MEM_TABLE, CUR_SIZE_ALL_MEM_TABLES,
    DEAD_LETTERS_TOTAL, DROPPED_RECORDS_TOTAL, DroppedRecords, ENFORCED_PROCESSING_TOTAL, ESTIMATE_NUM_KEYS,
    ESTIMATE_PENDING_COMPACTION_BYTES, ESTIMATE_TABLE_READERS_MEM, FAILED_CALLS_TOTAL, FAILED_REBALANCE_TOTAL,
    FAILED_STREAM_THREADS, FETCH_LATENCY, FETCH_TOTAL, FINAL_EMIT_LATENCY, FINAL_EMIT_TOTAL, FLUSH_LATENCY, FLUSH_TOTAL,
    GET_LATENCY, GET_TOTAL, Group, HANGING_TRANSACTIONS, HIT_RATIO, INCOMING_BYTE_TOTAL, ITERATOR_DURATION,
    InputActivity, JOIN_MISSES_TOTAL, Kind, LAST_BROKER_RESPONSE_SECONDS_AGO, LAST_POLL_SECONDS_AGO,
    LAST_REBALANCE_SECONDS_AGO, LAST_STABLE_OFFSET_LAG, LIVE_SST_FILES_SIZE, LOOKUP_HITS_TOTAL, MEMORY_BYTES,
    MEMORY_LIMIT_BYTES, MEMTABLE_BYTES_FLUSHED_TOTAL, MEMTABLE_FLUSH_TIME_AVG, MEMTABLE_FLUSH_TIME_MAX,
    MEMTABLE_HIT_RATIO, MEM_TABLE_FLUSH_PENDING, METRICS, Metric, NETWORK_ERRORS_TOTAL, NODE_PROCESS_TOTAL,
    NUMBER_FILE_ERRORS_TOTAL, NUM_DELETES_ACTIVE_MEM_TABLE, NUM_DELETES_IMM_MEM_TABLES, NUM_ENTRIES_ACTIVE_MEM_TABLE,
    NUM_ENTRIES_IMM_MEM_TABLES, NUM_IMMUTABLE_MEM_TABLE, NUM_KEYS, NUM_LIVE_VERSIONS, NUM_OPEN_ITERATORS,
    NUM_RUNNING_COMPACTIONS, NUM_RUNNING_FLUSHES, NodeActivity, OUTDATED_RECORDS_TOTAL, OUTGOING_BYTE_TOTAL,
    OUT_OF_ORDER_RECORDS_TOTAL, Origin, PAUSED_CALLS_TOTAL, POLL_LATENCY, POLL_RATIO, POLL_RECORDS, POLL_TOTAL,
    PREFIX_SCAN_LATENCY, PREFIX_SCAN_TOTAL, PROBLEMS, PROCESS_LATENCY, PROCESS_RATIO, PROCESS_RECORDS, PROCESS_TOTAL,
    PRODUCER_REPLACED_TOTAL, PUNCTUATE_LATENCY, PUNCTUATE_RATIO, PUNCTUATE_TOTAL, PUT_LATENCY, PUT_TOTAL, Problem,
    ProblemCount, RANGE_LATENCY, RANGE_TOTAL, REBALANCE_TOTAL, RECORDS_CONSUMED_TOTAL, RECORDS_LAG, RECORDS_LAG_MAX,
    RECORDS_PRODUCED_TOTAL, RECORD_E2E_LATENCY, RECORD_ERRORS_TOTAL, RECORD_LATENESS, REFUSED_RECORDS_TOTAL,
    REORDER_BUFFER_BYTES, REORDER_REWINDS_TOTAL, REQUEST_LATENCY, REQUEST_RETRIES_TOTAL, REQUEST_TIMEOUTS_TOTAL,
    REQUEST_TOTAL, RESTORE_RECORDS_TOTAL, RESTORE_REMAINING_RECORDS_TOTAL, RESTORE_REMAINING_SECONDS, RESTORE_TOTAL,
    RETRIED_RECORDS_TOTAL, RecordFailure, RecordingLevel, SAVEPOINT_AGE_SECONDS, SIZE_ALL_MEM_TABLES,
    SKIPPED_OFFSETS_TOTAL, SNAPSHOT_AGE_SECONDS, SNAPSHOT_BYTES_TOTAL, SNAPSHOT_FAILURES_TOTAL, STALLED_WARM_UP_TASKS,
    STANDBYS_PROMOTED_TOTAL, STANDBY_LAG, STANDBY_UPDATING_TASKS, STARTUP_LATENCY, STATES_OPENED_TOTAL,
    STATE_SET_ASIDE_TOTAL, STORAGE_READS_TOTAL, STORE_RESTORE_LATENCY, STREAM_TIME_LAG_TOTAL, SUPPRESSION_BUFFER_COUNT,
    SUPPRESSION_BUFFER_SIZE, SUPPRESSION_EMIT_TOTAL, Samples, Severity, StoreSize, TASK_CLOSED_TOTAL,
    TASK_CREATED_TOTAL, TASK_PROCESS_LATENCY, TASK_PROCESS_TOTAL, TASK_PUNCTUATE_LATENCY, TASK_PUNCTUATE_TOTAL,
    THREAD_START_TIME, THREAD_STATE, THROTTLE_TIME_MAX, TOPIC_RECORDS_PRODUCED_TOTAL, TORN_COMMIT, TOTAL_SST_FILES_SIZE,
    TRANSACTION_ABORT_TOTAL, TRANSACTION_BYTES, TRANSACTION_LATENCY, TRANSACTION_OPEN_AGE, TRANSACTION_PARTITIONS,
    TRANSACTION_RECORDS, TRANSACTION_STEP_LATENCY, TRANSACTION_TIMEOUT_TOTAL, TaskActivity, UNCHECKED_COMMIT_AGE,
    UNCHECKED_TOPICS, UNCOMMITTED_BYTES, UNDER_MIN_ISR_PARTITIONS, UNDER_REPLICATED_PARTITIONS,
    UNPARTITIONED_RECORDS_TOTAL, UPDATE_TOTAL, Unit, WAITING_THREADS, WARM_UP_LEFT, WARM_UP_REMAINING, WARM_UP_RESTORED,
    WARM_UP_TASKS, WATERMARK_AWAITED_PARTITION, WATERMARK_LAG_SECONDS, WATERMARK_SECONDS, WRITE_STALL_DURATION_TOTAL,
    WatermarkActivity, activity, describe, drops, failures, meters, render_documentation, statistics}; };
const _: () = { use streams_dsl::streams_metrics::activity::{ActivitySampler, InputActivity, NodeActivity, StoreSize,
    TaskActivity, WINDOW_MS, WatermarkActivity}; };
const _: () = { use streams_dsl::streams_metrics::drops::{DroppedRecords, ReportedDrops, SKIPPED_INPUT}; };
const _: () = { use streams_dsl::streams_metrics::failures::{Latest, RecordFailure}; };
const _: () = { use streams_dsl::streams_metrics::meters::{Direction, NodeMeter, OpenIterator, Recording, StoreMeter,
    StoreOp, TaskMeters, TaskSight, TopicMeter}; };
const _: () = { use streams_dsl::streams_metrics::statistics::{ClientReport, LogEnds, read}; };
const _: () = { use streams_dsl::testing::{At, InSession, Run, Sample, SessionKeySerde, at, run, session, window}; };
const _: () = { use streams_dsl::traces::{Operation, Span, SpanStart, TRACEPARENT, TRACESTATE, TraceContext, Tracer,
    Tracing}; };
const _: () = { use streams_http::{AskError, HealthSource, HostInfo, PrometheusOptions, PrometheusRecorder, RemoteRows,
    RemoteStore, RunningServer, Scope, Security, ServerError, StateServer, StoresClient, ViewError, async_trait,
    dropped_records, expired_outputs, topology_lock}; };
const _: () = { use streams_metering::{ACCOUNTS_STORE, Account, AccountAction, AccountCommand, Action, Adjustments,
    Alert, Blocks, Charge, CloudEvent, Command, Conflict, CountedUsage, Counts, Credits, Decimal, Drawn, Error, Event,
    Grant, GrantScope, GrantTerms, Group, Item, LINES_STORE, Level, Levels, Line, LineKind, LinePage, Message, Meter,
    Metered, Metering, OffsetRange, Origin, PERIODS_STORE, Percentage, Period, PeriodState, Plan, Price, PricePlan,
    Quantity, Reject, RejectReason, Rounding, RoundingMode, Schedule, Statement, StatementKind, Subscription, Threshold,
    Tier, Time, Unit, UsageEvent, Zone, inspect, local_days}; };
const _: () = { use streams_metering::inspect::{AccountReader, Allowance, CopiedRows, ExplainedEvent, ExplainedUsage,
    LEDGER_INPUT, LEDGER_NODE, LEDGER_STORE, Limit, Memo, Outcomes, Pipeline, RecentReject, RejectObserver, Series,
    SeriesPosition, SeriesQuery, SeriesRow, UNPRICED, migration, split_id}; };
const _: () = { use streams_opentelemetry::{OpenTelemetry}; };
const _: () = { use streams_outbox::{BlockingDatabase, BlockingInbox, Breaker, BreakerSettings, BreakerState, CallError,
    CallSettings, Calls, Database, Inbox, InboxError, InboxStore, MIGRATIONS, OffsetSink, Once, Outbox, OutboxError,
    OutboxEvent, OutboxSource, OutboxStatus, Provider, ProviderError, Seen, StuckEvent, relay}; };
const _: () = { use streams_outbox::relay::{ClaimedEvent, MAX_RELAYS, Measures, OutboxSource, PostgresSource,
    SourceSettings, choose, steps}; };
const _: () = { use streams_outbox::relay::choose::{Candidate, Refusal, Retry, blamed, choose}; };
const _: () = { use streams_outbox::relay::steps::{Effect, Outcome, Receipt, RelayCore, Slot}; };
const _: () = { use streams_serdes::{BigDecimal, HasVersions, Versioned, debezium}; };
const _: () = { use streams_serdes::debezium::{Base64Decimal, Column, ConnectJson, ConnectJsonWithSchema, Envelope,
    Operation, Source, Transaction, Unread}; };
const _: () = { use streams_snapshots::{ObjectSnapshots, SnapshotError, object_store, savepoint_storage}; };
const _: () = { use streams_state::{BoxError, ChangelogFacts, Cleanup, Cursor, DeadKeys, Direction, EpochMetadata,
    Expiring, ExpiringChange, ExpiringRows, HeldSnapshot, IdentityOrigin, IncomingState, InputDisagreement,
    InputHistory, KeyRange, KeyValueStore, KeyValueStoreExt, LayerRow, MemoryBudget, MemoryDisk, MemorySource,
    MemoryStore, MemoryStores, NEVER_MS, OVERLAY_COPIES, Overlay, PROPERTY_NAMES, PageOf, ProcessIdentity, RangeIter,
    RestoreReason, RestoredRow, STATE_FORMAT, SessionIter, SessionLayout, SessionRow, SessionStore, Sessions,
    StateDirectory, StateDirectoryConfig, StateError, StateMark, StateReader, StateSnapshot, Statistic, StopReason,
    StoreId, StoreKind, StoreMetadata, StorePage, StoreQuery, StoreRow, StoreSpec, StoreView, TaskDirectory, TaskState,
    Verdict, Version, VersionLayout, VersionPut, VersionRow, Versioned, WindowIter, WindowLayout, WindowRow,
    WindowStore, WindowStoreExt, Windowed, assess, codec, disagreeing_inputs, memory_limit, overlay, pack_time_ms,
    process_memory}; };
const _: () = { use streams_state::codec::{session_key, window_key}; };
const _: () = { use streams_state::codec::session_key::{SUFFIX, SessionKey}; };
const _: () = { use streams_state::codec::window_key::{BUCKET, MAX_SEQUENCE, SUFFIX, WindowKey, bucket_of}; };
const _: () = { use streams_state::overlay::{Change, CommittedStore, Overlay}; };
const _: () = { use streams_testkit::{Error, Result, SEED_VARIABLE, Seeded}; };
