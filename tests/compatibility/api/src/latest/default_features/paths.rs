// @generated from the rustdoc JSON of commit bd0ac24a (docs/compatibility.md). Do not edit.
const _: () = { use streams_app::{Companion, http}; };
const _: () = { use streams_app::dsl::{Applications, AsyncMapper, ControlHandle, KafkaStreams, LagInfo, LogLevelSetter,
    Operator, Reprocess, ReprocessPreview, ReprocessWarning, RunReport, RunUntil, StandbyUpdateListener, State,
    StateListener, StateRestoreListener, StorePosition, StoredRow, StoredStore, StoredTask,
    StreamThreadExceptionResponse, SuspendReason, ThreadMetadata, UncaughtExceptionHandler, inspect, migrate, redrive,
    reset, reshard, restore_offsets, savepoint, upgrade}; };
const _: () = { use streams_app::dsl::inspect::{AbortTarget, Aborted, ApplicationSummary, Audit, AuditReport,
    AuditedTopics, BlockingProducer, Card, DoctorOptions, DroppedRecords, Effect, Examination, Explainer, Facts,
    Finding, GroupReport, Holder, IdCount, IdField, InputRecord, InputWatermark, InspectError, Inspector, LagReport,
    LogEnds, LogRecord, MemberReport, PartitionLag, PartitionPart, Permission, ReadFrom, ReadPart, ReadRecord,
    RecordState, Severity, Stretch, TransactionReport, in_task_order}; };
const _: () = { use streams_app::dsl::migrate::{LeftStore, Migrate, MigrateError, MigrateReport, MigratedStore}; };
const _: () = { use streams_app::dsl::prelude::{AsyncMapper, KafkaStreams, State}; };
const _: () = { use streams_app::dsl::redrive::{Redrive, RedriveError, RedriveOutcome, RedriveReport, RedriveRisk}; };
const _: () = { use streams_app::dsl::reset::{MovedOffset, OwnTopics, Reset, ResetError, ResetPlan, ResetTo}; };
const _: () = { use streams_app::dsl::reshard::{Counts, Obstacle, Reshard, ReshardBlocker, ReshardError, ReshardReport,
    ReshardedStore}; };
const _: () = { use streams_app::dsl::restore_offsets::{RestoreError, RestoreOffsets}; };
const _: () = { use streams_app::dsl::savepoint::{Progress, Restore, RestoreReport, Save, SavepointError, SavepointInfo,
    SavepointKind, SavepointStorage, Savepoints}; };
const _: () = { use streams_app::dsl::upgrade::{Admission, Clients, Disagreement, DrainWatch, Event, Fate, Obstacle,
    Outcome, Preview, RollingDeploy, TopicAction, TopicFate, Upgrade, UpgradeBlocker, UpgradeError}; };
const _: () = { use streams_app::http::{AskError, HealthSource, HostInfo, PrometheusOptions, PrometheusRecorder,
    RemoteRows, RemoteStore, RunningServer, Scope, Security, ServerError, StateServer, StoresClient, ViewError,
    async_trait, dropped_records, expired_outputs, topology_lock}; };
const _: () = { use streams_app::prelude::{AsyncMapper, KafkaStreams, State}; };
const _: () = { use streams_billing::{export_statements}; };
const _: () = { use streams_cli::{Printed, ask, commands, commands_with, main, main_with}; };
const _: () = { use streams_core::{StoredRow, StoredStore, StoredTask, kafka}; };
const _: () = { use streams_core::kafka::{Applications, AsyncMapper, Condition, ConditionKind, ControlHandle, Health,
    InputPart, KafkaStreams, LagInfo, LogLevelSetter, Operator, Overview, Reprocess, ReprocessPreview, ReprocessWarning,
    RunReport, RunUntil, StandbyUpdateListener, State, StateListener, StateRestoreListener, StorePosition,
    StreamThreadExceptionResponse, SuspendReason, ThreadFailure, ThreadMetadata, ThreadOverview,
    UncaughtExceptionHandler, admin, consumer, defaults, errors, group, inspect, migrate, producer, properties, redrive,
    reset, reshard, restore_offsets, savepoint, security, upgrade}; };
const _: () = { use streams_core::kafka::admin::{AdminClient, Isolation, ListedOffset, OffsetSpec, PartitionReplicas,
    TopicConfig, TopicDescription, TopicOperation, TopicSpec, actual_setting, own_settings}; };
const _: () = { use streams_core::kafka::consumer::{AssignedPartition, BatchConsumer, CommittedOffset,
    MAX_BATCH_RECORDS, WakeHandle}; };
const _: () = { use streams_core::kafka::defaults::{CONSUMER, CONSUMER_MANDATORY, PRODUCER, PRODUCER_MANDATORY, merge};
    };
const _: () = { use streams_core::kafka::errors::{CREATE_TOPICS, ClientError, ClientErrorKind, Reaction, RecoveryAction,
    TxnError, TxnErrorClass, delivery_reaction}; };
const _: () = { use streams_core::kafka::group::{BOUNDED_RUN_SUFFIX, ClassicMembership, CommandSender, CommittedOffsets,
    EmptyGroupOutcome, GroupTarget, InternalTopicManager, LogEnds, LogEndsError, MembershipConfig, OffsetCommitFailure,
    OffsetCommitter, StreamsMembership, TopicKeeper, TransactionWatch, WhenEmpty, batch_heads, cluster_metadata,
    committed_offsets, delete_group, describe_classic_group, describe_consumer_group, describe_group,
    describe_transactions, known_by_each_broker, leave_classic, leave_consumer, leave_surplus, list_transactions,
    may_read_group, may_write_transactions, offers_of, offsets_so_far, producers_of, set_offsets, write_abort_marker};
    };
const _: () = { use streams_core::kafka::inspect::{AbortTarget, Aborted, ApplicationSummary, Audit, AuditReport,
    AuditedTopics, BlockingProducer, Card, DoctorOptions, DroppedRecords, Effect, Examination, Explainer, Facts,
    Finding, GroupReport, Holder, IdCount, IdField, InputRecord, InputWatermark, InspectError, Inspector, LagReport,
    LogEnds, LogRecord, MemberReport, PartitionLag, PartitionPart, Permission, ReadFrom, ReadPart, ReadRecord,
    RecordState, Severity, Stretch, TransactionReport, in_task_order}; };
const _: () = { use streams_core::kafka::migrate::{LeftStore, Migrate, MigrateError, MigrateReport, MigratedStore}; };
const _: () = { use streams_core::kafka::producer::{DEFAULT_SEND_WAIT_MS, DeliveryFailure, GroupIdentity,
    MAX_FAILURES_KEPT, MAX_SLOT, OffsetCommit, Reports, SendError, TransactionalProducer}; };
const _: () = { use streams_core::kafka::properties::{ClientProperties}; };
const _: () = { use streams_core::kafka::redrive::{Redrive, RedriveError, RedriveOutcome, RedriveReport, RedriveRisk};
    };
const _: () = { use streams_core::kafka::reset::{MovedOffset, OwnTopics, Reset, ResetError, ResetPlan, ResetTo}; };
const _: () = { use streams_core::kafka::reshard::{Counts, Obstacle, Reshard, ReshardBlocker, ReshardError,
    ReshardReport, ReshardedStore}; };
const _: () = { use streams_core::kafka::restore_offsets::{RestoreError, RestoreOffsets}; };
const _: () = { use streams_core::kafka::savepoint::{Progress, Restore, RestoreReport, Save, SavepointError,
    SavepointInfo, SavepointKind, SavepointStorage, Savepoints}; };
const _: () = { use streams_core::kafka::security::{Security, SecuritySettingError}; };
const _: () = { use streams_core::kafka::upgrade::{Admission, Clients, Disagreement, DrainWatch, Event, Fate, Obstacle,
    Outcome, Preview, RollingDeploy, TopicAction, TopicFate, Upgrade, UpgradeBlocker, UpgradeError}; };
const _: () = { use streams_dsl::{Applications, AsyncMapper, ControlHandle, KafkaStreams, LagInfo, LogLevelSetter,
    Operator, Reprocess, ReprocessPreview, ReprocessWarning, RunReport, RunUntil, StandbyUpdateListener, State,
    StateListener, StateRestoreListener, StorePosition, StoredRow, StoredStore, StoredTask,
    StreamThreadExceptionResponse, SuspendReason, ThreadMetadata, UncaughtExceptionHandler, inspect, migrate, redrive,
    reset, reshard, restore_offsets, savepoint, upgrade}; };
const _: () = { use streams_dsl::inspect::{AbortTarget, Aborted, ApplicationSummary, Audit, AuditReport, AuditedTopics,
    BlockingProducer, Card, DoctorOptions, DroppedRecords, Effect, Examination, Explainer, Facts, Finding, GroupReport,
    Holder, IdCount, IdField, InputRecord, InputWatermark, InspectError, Inspector, LagReport, LogEnds, LogRecord,
    MemberReport, PartitionLag, PartitionPart, Permission, ReadFrom, ReadPart, ReadRecord, RecordState, Severity,
    Stretch, TransactionReport, in_task_order}; };
const _: () = { use streams_dsl::migrate::{LeftStore, Migrate, MigrateError, MigrateReport, MigratedStore}; };
const _: () = { use streams_dsl::prelude::{AsyncMapper, KafkaStreams, State}; };
const _: () = { use streams_dsl::redrive::{Redrive, RedriveError, RedriveOutcome, RedriveReport, RedriveRisk}; };
const _: () = { use streams_dsl::reset::{MovedOffset, OwnTopics, Reset, ResetError, ResetPlan, ResetTo}; };
const _: () = { use streams_dsl::reshard::{Counts, Obstacle, Reshard, ReshardBlocker, ReshardError, ReshardReport,
    ReshardedStore}; };
const _: () = { use streams_dsl::restore_offsets::{RestoreError, RestoreOffsets}; };
const _: () = { use streams_dsl::savepoint::{Progress, Restore, RestoreReport, Save, SavepointError, SavepointInfo,
    SavepointKind, SavepointStorage, Savepoints}; };
const _: () = { use streams_dsl::upgrade::{Admission, Clients, Disagreement, DrainWatch, Event, Fate, Obstacle, Outcome,
    Preview, RollingDeploy, TopicAction, TopicFate, Upgrade, UpgradeBlocker, UpgradeError}; };
const _: () = { use streams_outbox::{ProviderMapper, Relay, RelayConfig, RelayWorker}; };
const _: () = { use streams_outbox::relay::{EVENT_ID_HEADER, Relay, RelayConfig, RelayWorker}; };
const _: () = { use streams_state::{StoredRow, StoredStore, StoredTask}; };
const _: () = { use streams_testkit::{Aging, BOOTSTRAP_VARIABLE, Backlog, ChildApp, Collector, Exit, Following,
    Isolation, Kafka, KafkaCluster, KafkaOptions, KillLoop, KillReport, Link, Listener, Mirror, NewRecord, OldMarkers,
    Profile, Proxy, Record, RunningApp, Topics, Transaction, freeze, is_child_of_test, latest_by_key, thaw, wait_until};
    };
