// @generated from the rustdoc JSON of commit bd0ac24a (docs/compatibility.md). Do not edit.
use crate::is;
use axum::{Router};
use axum::response::{IntoResponse};
use metrics::{Recorder};
use rdkafka::error::{KafkaError};
use serde::de::{DeserializeOwned};
use serde::ser::{Serialize};
use serde_json::{Value};
use std::clone::{Clone};
use std::cmp::{Eq, Ord, PartialEq, PartialOrd};
use std::collections::{BTreeMap, BTreeSet};
use std::convert::{AsRef, From, Into};
use std::default::{Default};
use std::error::{Error};
use std::ffi::{OsString};
use std::fmt::{Debug, Display};
use std::future::{Future};
use std::hash::{Hash};
use std::io::{Error as Error_};
use std::iter::{IntoIterator, Iterator};
use std::marker::{Copy, Send, Sync};
use std::net::{SocketAddr};
use std::ops::{Deref, Fn, FnMut, FnOnce, Range, RangeBounds, RangeInclusive};
use std::option::{Option};
use std::path::{Path, PathBuf};
use std::pin::{Pin};
use std::process::{ExitCode};
use std::result::{Result};
use std::string::{String};
use std::sync::{Arc};
use std::sync::mpsc::{Receiver};
use std::time::{Duration, SystemTime};
use std::vec::{Vec};
use streams_app::{App, Companion};
use streams_app::http::{AskError, HealthSource, PrometheusOptions, PrometheusRecorder, RemoteRows, RemoteStore,
    RunningServer, Scope, Security, ServerError, StateServer, StoresClient, ViewError, dropped_records, expired_outputs,
    topology_lock};
use streams_billing::{export_statements};
use streams_cli::{Printed, ask, commands, commands_with, main, main_with};
use streams_core::{BoxError, DefaultSerde, Error as Error__, Headers, ProcessResult, SerdeError, SharedSerde, TaskId,
    TopicPartition, Windowed};
use streams_core::calls::{AsyncCalls, Attempt};
use streams_core::codec::{CodecError};
use streams_core::codec::offset_copy::{SavedOffsets};
use streams_core::config::{GroupProtocol, OAuthBearerTokenCallback, ProcessingGuarantee, StreamsConfig};
use streams_core::dead_letters::{FailedRecord, LetterFilter, RedriveDecision};
use streams_core::fetch::{Fetched, FetchedRecord, PartitionBatch, PartitionId};
use streams_core::inspect::{Audit, BlockingProducer, Effect, Explainer, GroupReport, IdField, InputRecord, LagReport,
    LogEnds, MovedOffset, RecordState, RedriveRisk, ResetPlan, TransactionReport};
use streams_core::inspect::doctor::{Facts, Finding};
use streams_core::kafka::{Applications, AsyncMapper, Condition, ConditionKind, ControlHandle, Health, InputPart,
    KafkaStreams, LagInfo, LogLevelSetter, Overview, Reprocess, ReprocessPreview, ReprocessWarning, RunReport, RunUntil,
    StandbyUpdateListener, State, StateListener, StateRestoreListener, StorePosition, StreamThreadExceptionResponse,
    SuspendReason, ThreadFailure, ThreadMetadata, ThreadOverview, UncaughtExceptionHandler};
use streams_core::kafka::admin::{AdminClient, Isolation, ListedOffset, OffsetSpec, PartitionReplicas, TopicConfig,
    TopicDescription, TopicOperation, TopicSpec, actual_setting, own_settings};
use streams_core::kafka::consumer::{AssignedPartition, BatchConsumer, CommittedOffset, MAX_BATCH_RECORDS, WakeHandle};
use streams_core::kafka::defaults::{CONSUMER, CONSUMER_MANDATORY, PRODUCER, PRODUCER_MANDATORY, merge};
use streams_core::kafka::errors::{CREATE_TOPICS, ClientError, ClientErrorKind, RecoveryAction, TxnError, TxnErrorClass,
    delivery_reaction};
use streams_core::kafka::group::{BOUNDED_RUN_SUFFIX, ClassicMembership, CommandSender, CommittedOffsets,
    EmptyGroupOutcome, GroupTarget, InternalTopicManager, LogEnds as LogEnds_, LogEndsError, MembershipConfig,
    OffsetCommitFailure, OffsetCommitter, StreamsMembership, TransactionWatch, batch_heads, cluster_metadata,
    committed_offsets, delete_group, describe_classic_group, describe_consumer_group, describe_group,
    describe_transactions, known_by_each_broker, leave_classic, leave_consumer, leave_surplus, list_transactions,
    may_read_group, may_write_transactions, offers_of, offsets_so_far, producers_of, set_offsets, write_abort_marker};
use streams_core::kafka::inspect::{AbortTarget, Aborted, AuditedTopics, DoctorOptions, InputWatermark, InspectError,
    Inspector, LogRecord, PartitionPart, ReadFrom, ReadPart, ReadRecord};
use streams_core::kafka::migrate::{LeftStore, Migrate, MigrateError, MigrateReport, MigratedStore};
use streams_core::kafka::producer::{DEFAULT_SEND_WAIT_MS, DeliveryFailure, GroupIdentity, MAX_FAILURES_KEPT, MAX_SLOT,
    OffsetCommit, Reports, SendError, TransactionalProducer};
use streams_core::kafka::properties::{ClientProperties};
use streams_core::kafka::redrive::{Redrive, RedriveError, RedriveOutcome, RedriveReport};
use streams_core::kafka::reset::{Reset, ResetError, ResetTo};
use streams_core::kafka::reshard::{Reshard, ReshardError, ReshardReport, ReshardedStore};
use streams_core::kafka::restore_offsets::{RestoreError, RestoreOffsets};
use streams_core::kafka::savepoint::{Restore, Save};
use streams_core::kafka::security::{Security as Security_, SecuritySettingError};
use streams_core::kafka::upgrade::{Admission, Clients, DrainWatch, Event, Preview, RollingDeploy, Upgrade,
    UpgradeError};
use streams_core::membership::{GroupTopology, MembershipCommand, MembershipError, MembershipEvent};
use streams_core::membership::classic::{TopicsReport};
use streams_core::membership::codec::api_versions::{ApiVersionsResponse};
use streams_core::membership::codec::describe::{DescribedGroup};
use streams_core::membership::codec::describe_classic::{ClassicGroup};
use streams_core::membership::codec::describe_consumer::{ConsumerGroupState};
use streams_core::membership::codec::fetch::{BatchHead};
use streams_core::membership::codec::metadata::{Broker, Metadata};
use streams_core::membership::codec::offset_commit::{CommittedTopic, OffsetCommitRequest};
use streams_core::membership::codec::transactions::{ActiveProducer, DescribedTransaction, ListedTransaction};
use streams_core::metrics::{DroppedRecords, ProblemCount, RecordFailure, TaskActivity};
use streams_core::metrics::statistics::{ClientReport};
use streams_core::operations::{Change, Changed, HandOver, Operations, OperationsStatus, WarmUp};
use streams_core::outbox::{OutRecord, OutputBuffer};
use streams_core::processor::{DropReason, ErrorHandlers};
use streams_core::query::{Answer, GroupContact, HostInfo, KeyQueryMetadata, LocalStores, QueryDecision, QueryError,
    ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyVersionedStore, ReadOnlyWindowStore, RowSerdes,
    StreamsMetadata};
use streams_core::reshard::{Counts, ReshardBlocker};
use streams_core::restore::{ChangelogReader, RestoreEvent, RestoreListeners, StandbyEvent, tell_restore_event,
    tell_standby_event, tell_suspended};
use streams_core::runtime::{CoreStatus, FailureLog, RestoreFailure, RestoreProgress, Restored, StreamThreadCore,
    SuspendedStandby, ThreadFailureAction};
use streams_core::savepoint::{Progress, RestoreReport, SavepointError, SavepointInfo, Savepoints};
use streams_core::snapshots::{SnapshotStore};
use streams_core::stores::{ValueAndTimestamp, VersionedValue};
use streams_core::test_driver::{Backlog, Log, MemoryBroker, ProducerSession, TopologyTestDriver, TransactionError,
    batch_of, log_record};
use streams_core::topics::requirements::{Actual};
use streams_core::topology::{Topology, TopologyError, TopologyLock};
use streams_core::upgrade::{ChangelogCopy, Disagreement, GroupNow, GroupOffset, GroupType, Outcome, Plan, SavedError,
    Step};
use streams_dsl::{KStream, TransactionalLoop};
use streams_outbox::{Calls, Database, OutboxError, OutboxSource, Provider, ProviderMapper, Relay, RelayConfig,
    RelayWorker};
use streams_outbox::relay::{EVENT_ID_HEADER, SourceSettings};
use streams_outbox::relay::choose::{Retry};
use streams_outbox::relay::steps::{Effect as Effect_};
use streams_state::{StateError, StoreMetadata, StoredRow, StoredStore, StoredTask, TaskState};
use streams_testkit::{Aging, BOOTSTRAP_VARIABLE, Backlog as Backlog_, ChildApp, Collector, Error as Error___, Exit,
    Following, Isolation as Isolation_, Kafka, KafkaCluster, KafkaOptions, KillLoop, KillReport, Link, Listener, Mirror,
    NewRecord, OldMarkers, Profile, Proxy, Record, Result as Result_, RunningApp, Seeded, Topics, Transaction, freeze,
    is_child_of_test, latest_by_key, thaw, wait_until};
use tokio::sync::watch::{Receiver as Receiver_};

fn f0() -> usize { MAX_BATCH_RECORDS }
fn f1() -> &'static [(&'static str, &'static str)] { CONSUMER }
fn f2() -> &'static [(&'static str, &'static str)] { CONSUMER_MANDATORY }
fn f3() -> &'static [(&'static str, &'static str)] { PRODUCER }
fn f4() -> &'static [(&'static str, &'static str)] { PRODUCER_MANDATORY }
fn f5() -> usize { MAX_FAILURES_KEPT }
fn f6() -> u32 { MAX_SLOT }
fn f7() -> &'static str { CREATE_TOPICS }
fn f8() -> &'static str { BOUNDED_RUN_SUFFIX }
fn f9() -> u64 { DEFAULT_SEND_WAIT_MS }
fn f10() -> &'static str { EVENT_ID_HEADER }
fn f11() -> &'static str { BOOTSTRAP_VARIABLE }
fn f12(a: &ReprocessWarning) { match a { ReprocessWarning::InputGone { partition: a0, oldest: a1 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); } ReprocessWarning::InputCompacted { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputShared { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputMissing { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputDeleted { topic: a0, retention_ms: a1 } => { is::<&String>(a0); is::<&i64>(a1); } ReprocessWarning::OneProcess => { } ReprocessWarning::OtherOrder => { } ReprocessWarning::InputReplaced { partition: a0 } => { is::<&TopicPartition>(a0); } ReprocessWarning::InputRedriven { records: a0, .. } => { is::<&String>(a0); } _ => {} } }
fn f13(a: &ConditionKind) { match a { ConditionKind::BrokersUnreachable => { } ConditionKind::ProgressPollFailing => { } ConditionKind::ExpiredOutput => { } ConditionKind::WarmUpStalled => { } ConditionKind::WrongClock => { } ConditionKind::TopicUnchecked => { } ConditionKind::CommitChecksStalled => { } _ => {} } }
fn f14(a: &State) { match a { State::Created => { } State::Rebalancing => { } State::Running => { } State::PendingShutdown => { } State::NotRunning => { } State::PendingError => { } State::Error => { } } }
fn f15(a: &Isolation) { match a { Isolation::ReadUncommitted => { } Isolation::ReadCommitted => { } } }
fn f16(a: &OffsetSpec) { match a { OffsetSpec::Earliest => { } OffsetSpec::Latest => { } OffsetSpec::Timestamp(a0) => { is::<&i64>(a0); } } }
const _: () = assert!(TopicOperation::Read as i128 == 3);
const _: () = assert!(TopicOperation::Write as i128 == 4);
const _: () = assert!(TopicOperation::Describe as i128 == 8);
fn f20(a: &TopicOperation) { match a { TopicOperation::Read => { } TopicOperation::Write => { } TopicOperation::Describe => { } } }
fn f21(a: &ClientErrorKind) { match a { ClientErrorKind::Invalid => { } ClientErrorKind::TimedOut => { } ClientErrorKind::Denied(a0) => { is::<&&'static str>(a0); } ClientErrorKind::UnknownTopic => { } ClientErrorKind::TopicExists => { } ClientErrorKind::OutOfRange => { } ClientErrorKind::Authentication => { } ClientErrorKind::Fatal => { } ClientErrorKind::Other => { } _ => {} } }
fn f22(a: &RecoveryAction) { match a { RecoveryAction::Again => { } RecoveryAction::AbortAndRewind => { } RecoveryAction::AbortAndRejoin => { } RecoveryAction::AbortAndStop => { } RecoveryAction::ReplaceProducer => { } RecoveryAction::Stop => { } RecoveryAction::Ignore => { } } }
fn f23(a: &TxnErrorClass) { match a { TxnErrorClass::Fatal => { } TxnErrorClass::Abortable => { } TxnErrorClass::Retriable => { } TxnErrorClass::Other => { } } }
fn f24(a: &OffsetCommitFailure) { match a { OffsetCommitFailure::NotSent(a0) => { is::<&String>(a0); } OffsetCommitFailure::Unknown(a0) => { is::<&String>(a0); } } }
fn f25(a: &EmptyGroupOutcome) { match a { EmptyGroupOutcome::Done => { } EmptyGroupOutcome::HasMembers => { } } }
fn f26(a: &RestoreEvent) { match a { RestoreEvent::Start { at: a0 } => { is::<&StorePosition>(a0); } RestoreEvent::Batch { at: a0, records: a1 } => { is::<&StorePosition>(a0); is::<&u64>(a1); } RestoreEvent::End { at: a0 } => { is::<&StorePosition>(a0); } RestoreEvent::Suspended { at: a0 } => { is::<&StorePosition>(a0); } } }
fn f27(a: &StandbyEvent) { match a { StandbyEvent::Start { task: a0, at: a1 } => { is::<&TaskId>(a0); is::<&StorePosition>(a1); } StandbyEvent::Batch { task: a0, at: a1, records: a2, last_offset: a3 } => { is::<&TaskId>(a0); is::<&StorePosition>(a1); is::<&u64>(a2); is::<&i64>(a3); } } }
fn f28(a: &SuspendReason) { match a { SuspendReason::Promoted => { } SuspendReason::Migrated => { } } }
fn f29(a: &StreamThreadExceptionResponse) { match a { StreamThreadExceptionResponse::ReplaceThread => { } StreamThreadExceptionResponse::ShutdownClient => { } StreamThreadExceptionResponse::ShutdownApplication => { } } }
fn f30(a: &InspectError) { match a { InspectError::NoGroup(a0) => { is::<&String>(a0); } InspectError::NoTopic(a0) => { is::<&String>(a0); } InspectError::NoTransaction(a0) => { is::<&String>(a0); } InspectError::NothingOpen(a0) => { is::<&String>(a0); } InspectError::Fencing { transactional_id: a0, source: a1 } => { is::<&String>(a0); is::<&TxnError>(a1); } InspectError::Topology(a0) => { is::<&String>(a0); } InspectError::Group(a0) => { is::<&MembershipError>(a0); } InspectError::Topics(a0) => { is::<&ClientError>(a0); } InspectError::Reading(a0) => { is::<&UpgradeError>(a0); } _ => {} } }
fn f31(a: &ReadFrom) { match a { ReadFrom::Beginning => { } ReadFrom::Offset(a0) => { is::<&i64>(a0); } ReadFrom::Last(a0) => { is::<&i64>(a0); } ReadFrom::Since(a0) => { is::<&i64>(a0); } } }
fn f32(a: &AbortTarget) { match a { AbortTarget::Id(a0) => { is::<&String>(a0); } AbortTarget::Holder(a0) => { is::<&TopicPartition>(a0); } } }
fn f33(a: &Aborted) { match a { Aborted::Transaction(a0) => { is::<&TransactionReport>(a0); } Aborted::Hanging(a0) => { is::<&BlockingProducer>(a0); } } }
fn f34(a: &MigrateError) { match a { MigrateError::Row { changelog: a0, offset: a1, source: a2 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); is::<&SerdeError>(a2); } MigrateError::Disturbed(a0) => { is::<&TopicPartition>(a0); } MigrateError::MissingTopic(a0) => { is::<&String>(a0); } MigrateError::Sending(a0) => { is::<&String>(a0); } MigrateError::Brokers(a0) => { is::<&UpgradeError>(a0); } MigrateError::Topology(a0) => { is::<&TopologyError>(a0); } _ => {} } }
fn f35(a: &RedriveError) { match a { RedriveError::NoTopic => { } RedriveError::MissingTopic(a0) => { is::<&String>(a0); } RedriveError::Reading(a0) => { is::<&UpgradeError>(a0); } RedriveError::HeldBack(a0) => { is::<&Box<RedriveOutcome>>(a0); } RedriveError::Sending(a0) => { is::<&String>(a0); } _ => {} } }
fn f36(a: &ResetError) { match a { ResetError::Brokers(a0) => { is::<&UpgradeError>(a0); } ResetError::State(a0) => { is::<&StateError>(a0); } ResetError::MissingHistory(a0) => { is::<&String>(a0); } ResetError::Unfinished(a0) => { is::<&Box<ResetError>>(a0); } _ => {} } }
fn f37(a: &ResetTo) { match a { ResetTo::Earliest => { } ResetTo::Latest => { } ResetTo::Time(a0) => { is::<&i64>(a0); } } }
fn f38(a: &ReshardError) { match a { ReshardError::Obstacles(a0) => { is::<&Vec<ReshardBlocker>>(a0); } ReshardError::Disturbed(a0) => { is::<&String>(a0); } ReshardError::Topology(a0) => { is::<&TopologyError>(a0); } ReshardError::Clocks(a0) => { is::<&CodecError>(a0); } ReshardError::Cluster(a0) => { is::<&UpgradeError>(a0); } ReshardError::DeadLetters(a0) => { is::<&RedriveError>(a0); } ReshardError::Topics(a0) => { is::<&ClientError>(a0); } _ => {} } }
fn f39(a: &RestoreError) { match a { RestoreError::Brokers(a0) => { is::<&UpgradeError>(a0); } RestoreError::NoCopy(a0) => { is::<&String>(a0); } RestoreError::Unreadable(a0) => { is::<&CodecError>(a0); } RestoreError::Outdated(a0) => { is::<&String>(a0); } _ => {} } }
fn f40(a: &UpgradeError) { match a { UpgradeError::Live { group: a0, members: a1 } => { is::<&String>(a0); is::<&Vec<String>>(a1); } UpgradeError::Undecided { partitions: a0, waited_ms: a1 } => { is::<&Vec<String>>(a0); is::<&u64>(a1); } UpgradeError::UnfinishedRestore { group: a0, .. } => { is::<&String>(a0); } UpgradeError::Moved { group: a0, .. } => { is::<&String>(a0); } UpgradeError::DamagedMetadata { topic: a0, partition: a1, .. } => { is::<&String>(a0); is::<&i32>(a1); } UpgradeError::TornCommit { transaction: a0, advice: a1, .. } => { is::<&String>(a0); is::<&&'static str>(a1); } UpgradeError::Obstacles { plan: a0 } => { is::<&Box<Plan>>(a0); } UpgradeError::Disagreement { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&Disagreement>(a1); } UpgradeError::File { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&Error_>(a1); } UpgradeError::SavedFile { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&SavedError>(a1); } UpgradeError::Group(a0) => { is::<&MembershipError>(a0); } UpgradeError::Topics(a0) => { is::<&ClientError>(a0); } UpgradeError::Copy { from: a0, to: a1, reason: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&String>(a2); } UpgradeError::Unsettled { topic: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } UpgradeError::Read { topic: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } UpgradeError::Config(a0) => { is::<&String>(a0); } UpgradeError::Restless { group: a0 } => { is::<&String>(a0); } _ => {} } }
fn f41(a: &Event) { match a { Event::Saved { file: a0, partitions: a1 } => { is::<&PathBuf>(a0); is::<&usize>(a1); } Event::Copied { carry: a0, records: a1 } => { is::<&ChangelogCopy>(a0); is::<&u64>(a1); } Event::HandedOn { carry: a0, records: a1 } => { is::<&ChangelogCopy>(a0); is::<&u64>(a1); } Event::Deleted => { } Event::Committed { partitions: a0 } => { is::<&usize>(a0); } Event::Finished { file: a0 } => { is::<&PathBuf>(a0); } _ => {} } }
fn f42(a: &Admission) { match a { Admission::Active => { } Admission::First => { } Admission::Replaces(a0) => { is::<&String>(a0); } Admission::Superseded => { } Admission::Refused(a0) => { is::<&String>(a0); } } }
fn f43(a: &ServerError) { match a { ServerError::Listen { address: a0, source: a1 } => { is::<&SocketAddr>(a0); is::<&Error_>(a1); } ServerError::Tls { what: a0, source: a1 } => { is::<&String>(a0); is::<&BoxError>(a1); } ServerError::Recorder => { } ServerError::Thread(a0) => { is::<&Error_>(a0); } _ => {} } }
fn f44(a: &Scope) { match a { Scope::Read => { } Scope::SendEvents => { } Scope::ManageAccounts => { } Scope::Operate => { } _ => {} } }
fn f45(a: &ViewError) { match a { ViewError::Query(a0) => { is::<&QueryError>(a0); } ViewError::Status(a0, a1) => { is::<&u16>(a0); is::<&String>(a1); } } }
fn f46(a: &OldMarkers) { match a { OldMarkers::Expiring => { } OldMarkers::Deleted => { } _ => {} } }
fn f47(a: &Isolation_) { match a { Isolation_::ReadCommitted => { } Isolation_::ReadUncommitted => { } } }
fn f48(a: &Error___) { match a { Error___::JavaMissing { searched: a0, needed: a1 } => { is::<&String>(a0); is::<&u32>(a1); } Error___::JavaTooOld { path: a0, found: a1, needed: a2 } => { is::<&PathBuf>(a0); is::<&u32>(a1); is::<&u32>(a2); } Error___::MavenMissing { version: a0, cache: a1 } => { is::<&String>(a0); is::<&PathBuf>(a1); } Error___::Fetch { version: a0, output: a1 } => { is::<&String>(a0); is::<&String>(a1); } Error___::Home { path: a0, reason: a1 } => { is::<&PathBuf>(a0); is::<&String>(a1); } Error___::Io { what: a0, path: a1, source: a2 } => { is::<&&'static str>(a0); is::<&PathBuf>(a1); is::<&Error_>(a2); } Error___::BrokerStart { reason: a0, log: a1, tail: a2 } => { is::<&String>(a0); is::<&PathBuf>(a1); is::<&String>(a2); } Error___::ExternalBroker { action: a0, bootstrap: a1 } => { is::<&&'static str>(a0); is::<&String>(a1); } Error___::Client { what: a0, source: a1 } => { is::<&String>(a0); is::<&KafkaError>(a1); } Error___::Timeout { waiting_for: a0, waited: a1, seen: a2 } => { is::<&String>(a0); is::<&Duration>(a1); is::<&String>(a2); } Error___::Child { program: a0, reason: a1, tail: a2 } => { is::<&PathBuf>(a0); is::<&String>(a1); is::<&String>(a2); } Error___::Usage(a0) => { is::<&String>(a0); } _ => {} } }
fn f49(a: &Profile) { match a { Profile::Small => { } Profile::Bench => { } _ => {} } }
fn f50(a: &Link) { match a { Link::Open => { } Link::Cut => { } Link::Silent => { } Link::Unanswered => { } Link::HalfClosed => { } Link::Delayed(a0) => { is::<&Duration>(a0); } Link::Remote { round_trip: a0, write_wait: a1, .. } => { is::<&Duration>(a0); is::<&Duration>(a1); } _ => {} } }
fn f51(a: &Exit) { match a { Exit::Code(a0) => { is::<&i32>(a0); } Exit::Signal(a0) => { is::<&i32>(a0); } } }
fn f52(a: &str, b: &str) -> Result<Topology, BoxError> { export_statements(a, b) }
fn f53<'a>(a: impl IntoIterator<Item = &'a str>, b: Option<(&StreamsConfig, &Topology)>) -> Printed { ask(a, b) }
fn f54(a: &StreamsConfig, b: &Topology) -> Option<ExitCode> { commands(a, b) }
fn f55(a: impl IntoIterator<Item = OsString>, b: &StreamsConfig, c: &Topology) -> Option<ExitCode> { commands_with(a, b, c) }
fn f56() -> ExitCode { main() }
fn f57(a: impl IntoIterator<Item = OsString>) -> ExitCode { main_with(a) }
fn f58<'c>(a: &'c BTreeMap<String, TopicConfig>, b: &str) -> Option<Actual<'c>> { actual_setting(a, b) }
fn f59(a: impl IntoIterator<Item = (String, TopicConfig)>) -> impl Iterator<Item = (String, String)> { own_settings(a) }
fn f60(a: &[(&str, &str)], b: &[(String, String)], c: &[(&str, &str)]) -> Vec<(String, String)> { merge(a, b, c) }
fn f61(a: i32) -> RecoveryAction { delivery_reaction(a) }
fn f62(a: &GroupTarget, b: &TopicPartition, c: i64, d: u64, e: impl FnMut(&BatchHead) -> bool) -> Result<bool, MembershipError> { batch_heads(a, b, c, d, e) }
fn f63(a: &GroupTarget, b: &[&str], c: bool) -> Result<Metadata, MembershipError> { cluster_metadata(a, b, c) }
fn f64(a: &GroupTarget, b: &Broker, c: Vec<String>) -> Result<Vec<DescribedTransaction>, MembershipError> { describe_transactions(a, b, c) }
fn f65(a: &GroupTarget, b: &str) -> Result<Vec<(i32, bool)>, MembershipError> { known_by_each_broker(a, b) }
fn f66(a: &GroupTarget, b: &[&str]) -> Result<Vec<(Broker, ListedTransaction)>, MembershipError> { list_transactions(a, b) }
fn f67(a: &GroupTarget) -> Result<bool, MembershipError> { may_read_group(a) }
fn f68(a: &GroupTarget, b: &str) -> Result<bool, MembershipError> { may_write_transactions(a, b) }
fn f69(a: &GroupTarget, b: &Broker) -> Result<ApiVersionsResponse, MembershipError> { offers_of(a, b) }
fn f70(a: &GroupTarget, b: &TopicPartition) -> Result<Vec<ActiveProducer>, MembershipError> { producers_of(a, b) }
fn f71(a: &GroupTarget, b: &TopicPartition, c: i64, d: i16, e: i32) -> Result<(), MembershipError> { write_abort_marker(a, b, c, d, e) }
fn f72(a: &GroupTarget, b: Option<&[TopicPartition]>) -> Result<CommittedOffsets, MembershipError> { committed_offsets(a, b) }
fn f73(a: &GroupTarget) -> Result<EmptyGroupOutcome, MembershipError> { delete_group(a) }
fn f74(a: &GroupTarget) -> Result<ClassicGroup, MembershipError> { describe_classic_group(a) }
fn f75(a: &GroupTarget) -> Result<Option<ConsumerGroupState>, MembershipError> { describe_consumer_group(a) }
fn f76(a: &GroupTarget) -> Result<Vec<GroupOffset>, MembershipError> { offsets_so_far(a) }
fn f77(a: &GroupTarget, b: &[GroupOffset]) -> Result<EmptyGroupOutcome, MembershipError> { set_offsets(a, b) }
fn f78(a: &GroupTarget) -> Result<DescribedGroup, MembershipError> { describe_group(a) }
fn f79(a: &GroupTarget, b: &str) -> Result<(), MembershipError> { leave_classic(a, b) }
fn f80(a: &GroupTarget, b: &str) -> Result<(), MembershipError> { leave_consumer(a, b) }
fn f81(a: &GroupTarget, b: &str) -> Result<(), MembershipError> { leave_surplus(a, b) }
fn f82(a: &dyn StateRestoreListener, b: &RestoreEvent) { tell_restore_event(a, b) }
fn f83(a: &dyn StandbyUpdateListener, b: &StandbyEvent) { tell_standby_event(a, b) }
fn f84(a: &dyn StandbyUpdateListener, b: &SuspendedStandby) { tell_suspended(a, b) }
fn f85(a: PartitionId, b: u64, c: &[LogRecord]) -> PartitionBatch { batch_of(a, b, c) }
fn f86(a: &OutRecord<'_>) -> LogRecord { log_record(a) }
async fn f87(a: &str, b: &Security, c: Duration) -> Result<Vec<DroppedRecords>, AskError> { dropped_records(a, b, c).await }
async fn f88(a: &str, b: &Security, c: Duration) -> Result<Vec<(String, String)>, AskError> { expired_outputs(a, b, c).await }
async fn f89(a: &str, b: &Security, c: Duration) -> Result<TopologyLock, AskError> { topology_lock(a, b, c).await }
fn f90(a: &str) -> bool { is_child_of_test(a) }
fn f91(a: &[Record]) -> BTreeMap<String, String> { latest_by_key(a) }
fn f92(a: i32) -> Result_<()> { freeze(a) }
fn f93(a: i32) -> Result_<()> { thaw(a) }
fn f94(a: &str, b: Duration, c: impl FnMut() -> Result_<bool>) -> Result_<()> { wait_until(a, b, c) }
fn f95(exit_code: u8, out: String, err: String) -> Printed { Printed { exit_code, out, err } }
fn f96(oldest: i64, begin: i64, end: i64) -> InputPart { InputPart { oldest, begin, end } }
fn f97(application_id: String, inputs: BTreeMap<TopicPartition, InputPart>, outputs: Vec<String>, warnings: Vec<ReprocessWarning>) -> ReprocessPreview { ReprocessPreview { application_id, inputs, outputs, warnings } }
fn f98(a: &Condition) { is::<&ConditionKind>(&a.kind) }
fn f99(a: &Condition) { is::<&String>(&a.subject) }
fn f100(a: &Condition) { is::<&String>(&a.message) }
fn f101(a: &Condition) { is::<&i64>(&a.last_ms) }
fn f102(a: &ThreadFailure) { is::<&i64>(&a.at_ms) }
fn f103(a: &ThreadFailure) { is::<&usize>(&a.thread) }
fn f104(a: &ThreadFailure) { is::<&String>(&a.message) }
fn f105(a: &RunReport) { is::<&BTreeMap<TopicPartition, i64>>(&a.ends) }
fn f106(a: &RunReport) { is::<&Option<i64>>(&a.end_time_ms) }
fn f107(a: &RunReport) { is::<&u64>(&a.records) }
fn f108(a: &RunReport) { is::<&Vec<(DropReason, u64)>>(&a.dropped) }
fn f109(current_offset_position: i64, end_offset_position: i64, offset_lag: i64) -> LagInfo { LagInfo { current_offset_position, end_offset_position, offset_lag } }
fn f110(a: &Overview) { is::<&i64>(&a.at_ms) }
fn f111(a: &Overview) { is::<&String>(&a.application_id) }
fn f112(a: &Overview) { is::<&ProcessingGuarantee>(&a.guarantee) }
fn f113(a: &Overview) { is::<&Arc<Topology>>(&a.topology) }
fn f114(a: &Overview) { is::<&State>(&a.state) }
fn f115(a: &Overview) { is::<&Option<Arc<Error__>>>(&a.error) }
fn f116(a: &Overview) { is::<&Vec<Condition>>(&a.conditions) }
fn f117(a: &Overview) { is::<&OperationsStatus>(&a.operations) }
fn f118(a: &Overview) { is::<&Vec<WarmUp>>(&a.warm_ups) }
fn f119(a: &Overview) { is::<&Vec<TaskId>>(&a.incoming_tasks) }
fn f120(a: &Overview) { is::<&Option<HandOver>>(&a.hand_over) }
fn f121(a: &Overview) { is::<&Vec<ThreadOverview>>(&a.threads) }
fn f122(a: &Overview) { is::<&Vec<DroppedRecords>>(&a.dropped) }
fn f123(a: &Overview) { is::<&Vec<RecordFailure>>(&a.record_failures) }
fn f124(a: &Overview) { is::<&Vec<ThreadFailure>>(&a.thread_failures) }
fn f125(a: &Overview) { is::<&Option<u64>>(&a.memory_bytes) }
fn f126(a: &Overview) { is::<&Option<u64>>(&a.memory_limit_bytes) }
fn f127(a: &ThreadOverview) { is::<&usize>(&a.number) }
fn f128(a: &ThreadOverview) { is::<&State>(&a.state) }
fn f129(a: &ThreadOverview) { is::<&f64>(&a.last_poll_seconds_ago) }
fn f130(a: &ThreadOverview) { is::<&ThreadMetadata>(&a.metadata) }
fn f131(a: &ThreadOverview) { is::<&BTreeMap<TaskId, TaskActivity>>(&a.activity) }
fn f132(name: String, status: Option<CoreStatus>, restores: BTreeMap<TaskId, RestoreProgress>, stores: BTreeMap<TaskId, Vec<StorePosition>>, is_stuck: bool) -> ThreadMetadata { ThreadMetadata { name, status, restores, stores, is_stuck } }
fn f133(offset: i64, leader_epoch: i32) -> ListedOffset { ListedOffset { offset, leader_epoch } }
fn f134(assigned: usize, in_sync: usize) -> PartitionReplicas { PartitionReplicas { assigned, in_sync } }
fn f135(value: Option<String>, is_default: bool) -> TopicConfig { TopicConfig { value, is_default } }
fn f136(topic_id: [u8; 16], partitions: i32, internal: bool, replicas: Vec<PartitionReplicas>) -> TopicDescription { TopicDescription { topic_id, partitions, internal, replicas } }
fn f137(name: String, partitions: i32, replication_factor: i32, configs: Vec<(String, String)>) -> TopicSpec { TopicSpec { name, partitions, replication_factor, configs } }
fn f138(topic: String, partition: i32, start_offset: i64, id: PartitionId, incarnation: u64) -> AssignedPartition { AssignedPartition { topic, partition, start_offset, id, incarnation } }
fn f139(offset: i64, leader_epoch: i32, metadata: String) -> CommittedOffset { CommittedOffset { offset, leader_epoch, metadata } }
fn f140(topic: String, partition: i32, code: i32, name: String, message: String, slot: u32) -> DeliveryFailure { DeliveryFailure { topic, partition, code, name, message, slot } }
fn f141(operation: &'static str, subject: String, kind: ClientErrorKind, code: i32, name: String, message: String) -> ClientError { ClientError { operation, subject, kind, code, name, message } }
fn f142(call: &'static str, code: i32, name: String, message: String, class: TxnErrorClass) -> TxnError { TxnError { call, code, name, message, class } }
fn f143(identity: String, session_timeout_ms: i32, heartbeat_interval_ms: i64, standby_replicas: usize, topics: Arc<dyn InternalTopicManager>) -> ClassicMembership { ClassicMembership { identity, session_timeout_ms, heartbeat_interval_ms, standby_replicas, topics } }
fn f144(bootstrap: String, group_id: String, client_id: String, security: Security_, request_timeout_ms: u64) -> GroupTarget { GroupTarget { bootstrap, group_id, client_id, security, request_timeout_ms } }
fn f145(target: GroupTarget, member_id: String, process_id: String, instance_id: Option<String>, rack_id: Option<String>, client_tags: Vec<(String, String)>, endpoint: Option<(String, u16)>, rebalance_timeout_ms: i32, max_poll_interval_ms: i64, heartbeat_max_ms: Option<i64>, topology: GroupTopology, protocol: GroupProtocol, classic: Option<ClassicMembership>) -> MembershipConfig { MembershipConfig { target, member_id, process_id, instance_id, rack_id, client_tags, endpoint, rebalance_timeout_ms, max_poll_interval_ms, heartbeat_max_ms, topology, protocol, classic } }
fn f146() -> StreamsMembership { StreamsMembership }
fn f147(offsets: Vec<GroupOffset>, undecided: Vec<TopicPartition>) -> CommittedOffsets { CommittedOffsets { offsets, undecided } }
fn f148(a: &LogEndsError) { is::<&bool>(&a.is_refused) }
fn f149(group_id: String, member_id: String, member_epoch: i32, instance_id: Option<String>) -> GroupIdentity { GroupIdentity { group_id, member_id, member_epoch, instance_id } }
fn f150(topic: String, partition: i32, offset: i64, leader_epoch: i32, metadata: String) -> OffsetCommit { OffsetCommit { topic, partition, offset, leader_epoch, metadata } }
fn f151(index: usize, topic: String, partition: i32, code: i32, name: String, message: String, class: TxnErrorClass) -> SendError { SendError { index, topic, partition, code, name, message, class } }
fn f152(key: &'static str, reason: String) -> SecuritySettingError { SecuritySettingError { key, reason } }
fn f153(store: String, scope: &'static str, topic_partition: TopicPartition, position: i64, end: i64, records: u64) -> StorePosition { StorePosition { store, scope, topic_partition, position, end, records } }
fn f154(task: TaskId, incarnation: u64, state: TaskState, records: BTreeMap<String, u64>, stores: Vec<StorePosition>, failure: Option<RestoreFailure>) -> Restored { Restored { task, incarnation, state, records, stores, failure } }
fn f155(task: TaskId, stores: Vec<StorePosition>, reason: SuspendReason) -> SuspendedStandby { SuspendedStandby { task, stores, reason } }
fn f156(restores: Option<Arc<dyn StateRestoreListener>>, standbys: Option<Arc<dyn StandbyUpdateListener>>) -> RestoreListeners { RestoreListeners { restores, standbys } }
fn f157(offset: i64, timestamp_ms: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Headers) -> LogRecord { LogRecord { offset, timestamp_ms, key, value, headers } }
fn f158(cause: InputRecord, rows: Vec<LogRecord>, outputs: Vec<(String, LogRecord)>) -> Effect { Effect { cause, rows, outputs } }
fn f159(topology: Option<Topology>, outputs: Vec<String>, readers: Vec<String>, sample: i64, id: Option<IdField>) -> DoctorOptions { DoctorOptions { topology, outputs, readers, sample, id } }
fn f160(inputs: Vec<String>, outputs: Vec<String>, input_id: IdField, output_id: IdField, from_ms: Option<i64>, to_ms: Option<i64>, once: bool) -> AuditedTopics { AuditedTopics { inputs, outputs, input_id, output_id, from_ms, to_ms, once } }
fn f161(partition: i32, ends: LogEnds, held_by: Vec<BlockingProducer>, records: Vec<ReadRecord>) -> PartitionPart { PartitionPart { partition, ends, held_by, records } }
fn f162(topic: String, partitions: Vec<i32>, from: ReadFrom, limit: usize, uncommitted: bool) -> ReadPart { ReadPart { topic, partitions, from, limit, uncommitted } }
fn f163(offset: i64, timestamp_ms: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Vec<(String, Option<Vec<u8>>)>, state: RecordState, producer_id: Option<i64>) -> ReadRecord { ReadRecord { offset, timestamp_ms, key, value, headers, state, producer_id } }
fn f164(a: &InputWatermark) { is::<&String>(&a.topic) }
fn f165(a: &InputWatermark) { is::<&i32>(&a.partition) }
fn f166(a: &InputWatermark) { is::<&Option<i64>>(&a.watermark_ms) }
fn f167(a: &InputWatermark) { is::<&i64>(&a.lag) }
fn f168(a: &InputWatermark) { is::<&Option<i64>>(&a.buffered_bytes) }
fn f169(a: &InputWatermark) { is::<&i64>(&a.out_of_order_records) }
fn f170(store: String, reason: &'static str) -> LeftStore { LeftStore { store, reason } }
fn f171(a: &MigrateReport) { is::<&bool>(&a.applied) }
fn f172(a: &MigrateReport) { is::<&Vec<MigratedStore>>(&a.stores) }
fn f173(a: &MigrateReport) { is::<&Vec<LeftStore>>(&a.left) }
fn f174(store: String, old_rows: u64) -> MigratedStore { MigratedStore { store, old_rows } }
fn f175(a: &RedriveOutcome) { is::<&RedriveReport>(&a.report) }
fn f176(a: &RedriveOutcome) { is::<&BTreeMap<RedriveRisk, u64>>(&a.held_back) }
fn f177(a: &RedriveOutcome) { is::<&BTreeMap<RedriveRisk, u64>>(&a.sent_at_risk) }
fn f178(topic: String, is_done: bool, sent: BTreeMap<String, u64>, sent_before: u64, left_out: u64, without_record: u64, without_topic: BTreeMap<String, u64>) -> RedriveReport { RedriveReport { topic, is_done, sent, sent_before, left_out, without_record, without_topic } }
fn f179(a: &ReshardReport) { is::<&String>(&a.application_id) }
fn f180(a: &ReshardReport) { is::<&bool>(&a.applied) }
fn f181(a: &ReshardReport) { is::<&Vec<ReshardedStore>>(&a.stores) }
fn f182(a: &ReshardReport) { is::<&Vec<String>>(&a.warnings) }
fn f183(a: &ReshardReport) { is::<&Vec<ReshardBlocker>>(&a.obstacles) }
fn f184(store: String, partitions: Counts, records: u64) -> ReshardedStore { ReshardedStore { store, partitions, records } }
fn f185(group: GroupType, offsets: Vec<GroupOffset>, plan: Plan, next: Step, file: PathBuf) -> Preview { Preview { group, offsets, plan, next, file } }
fn f186(a: &AskError) { is::<&String>(&a.message) }
fn f187(a: &AskError) { is::<&QueryDecision>(&a.decision) }
fn f188<'a>(key: &'a [u8], from_ms: Option<i64>, to_ms: Option<i64>, value: Option<&'a [u8]>) -> StoredRow<'a> { StoredRow { key, from_ms, to_ms, value } }
fn f189(name: String, kind: &'static str, estimated_rows: u64, metadata: Option<StoreMetadata>, is_restoring: bool) -> StoredStore { StoredStore { name, kind, estimated_rows, metadata, is_restoring } }
fn f190(seed: u64, kills: u32, starts: u32, outputs: Vec<Vec<String>>, exit: Exit) -> KillReport { KillReport { seed, kills, starts, outputs, exit } }
fn f191(partition: i32, offset: i64, timestamp: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Vec<(String, Option<Vec<u8>>)>) -> Record { Record { partition, offset, timestamp, key, value, headers } }
fn f192<'s_, S_: Companion>(a: &'s_ S_) -> bool { <S_ as Companion>::is_running(a) }
fn f193<S_: Companion>(a: Box<S_>, b: Duration) -> Result<(), BoxError> { <S_ as Companion>::stop(a, b) }
fn f194(_: &dyn Companion) {  }
const _: () = { struct Own<S_>(S_); impl<S_> Companion for Own<S_> { fn is_running(self: &Self) -> bool { loop {} } fn stop(self: Box<Self>, _: Duration) -> Result<(), BoxError> { loop {} } } };
fn f196<'life0, 'async_trait, K, V, S_: AsyncMapper<K, V>>(a: &'life0 S_, b: K, c: V, d: Attempt) -> Pin<Box<dyn Future<Output = Result<<S_ as AsyncMapper<K, V>>::Output, BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as AsyncMapper<K, V>>::map(a, b, c, d) }
const _: () = { struct Own<S_, Output_>(S_, Output_); impl<K, V, S_, Output_> AsyncMapper<K, V> for Own<S_, Output_> where Self: Send + Sync { type Output = Output_; fn map<'life0, 'async_trait>(self: &'life0 Self, _: K, _: V, _: Attempt) -> Pin<Box<dyn Future<Output = Result<Self::Output, BoxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } } };
fn f198<'s_, S_: InternalTopicManager>(a: &'s_ S_, b: u64) -> TopicsReport { <S_ as InternalTopicManager>::look(a, b) }
fn f199<'s_, S_: InternalTopicManager>(a: &'s_ S_, b: u64) -> Option<u32> { <S_ as InternalTopicManager>::group_standbys(a, b) }
fn f200<'s_, S_: InternalTopicManager>(a: &'s_ S_) -> Option<i32> { <S_ as InternalTopicManager>::short_session_ms(a) }
fn f201<'s_, S_: InternalTopicManager>(a: &'s_ S_, b: BTreeSet<String>) { <S_ as InternalTopicManager>::on_processes(a, b) }
fn f202(_: &dyn InternalTopicManager) {  }
const _: () = { struct Own<S_>(S_); impl<S_> InternalTopicManager for Own<S_> where Self: Debug + Send + Sync { fn look(self: &Self, _: u64) -> TopicsReport { loop {} } fn group_standbys(self: &Self, _: u64) -> Option<u32> { loop {} } } };
fn f204<'s_, S_: StandbyUpdateListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: i64) { <S_ as StandbyUpdateListener>::on_update_start(a, b, c, d) }
fn f205<'s_, S_: StandbyUpdateListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: TaskId, e: i64, f: u64, g: i64) { <S_ as StandbyUpdateListener>::on_batch_loaded(a, b, c, d, e, f, g) }
fn f206<'s_, S_: StandbyUpdateListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: i64, e: i64, f: SuspendReason) { <S_ as StandbyUpdateListener>::on_update_suspended(a, b, c, d, e, f) }
fn f207(_: &dyn StandbyUpdateListener) {  }
const _: () = { struct Own<S_>(S_); impl<S_> StandbyUpdateListener for Own<S_> where Self: Send + Sync { fn on_update_start(self: &Self, _: &TopicPartition, _: &str, _: i64) { loop {} } fn on_batch_loaded(self: &Self, _: &TopicPartition, _: &str, _: TaskId, _: i64, _: u64, _: i64) { loop {} } fn on_update_suspended(self: &Self, _: &TopicPartition, _: &str, _: i64, _: i64, _: SuspendReason) { loop {} } } };
fn f209<'s_, S_: StateRestoreListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: i64, e: i64) { <S_ as StateRestoreListener>::on_restore_start(a, b, c, d, e) }
fn f210<'s_, S_: StateRestoreListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: i64, e: u64) { <S_ as StateRestoreListener>::on_batch_restored(a, b, c, d, e) }
fn f211<'s_, S_: StateRestoreListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: u64) { <S_ as StateRestoreListener>::on_restore_end(a, b, c, d) }
fn f212<'s_, S_: StateRestoreListener>(a: &'s_ S_, b: &TopicPartition, c: &str, d: u64) { <S_ as StateRestoreListener>::on_restore_suspended(a, b, c, d) }
fn f213(_: &dyn StateRestoreListener) {  }
const _: () = { struct Own<S_>(S_); impl<S_> StateRestoreListener for Own<S_> where Self: Send + Sync { fn on_restore_start(self: &Self, _: &TopicPartition, _: &str, _: i64, _: i64) { loop {} } fn on_batch_restored(self: &Self, _: &TopicPartition, _: &str, _: i64, _: u64) { loop {} } fn on_restore_end(self: &Self, _: &TopicPartition, _: &str, _: u64) { loop {} } } };
fn f215<'s_, S_: Backlog>(a: &'s_ mut S_, b: &TopicPartition, c: i64) -> Result<Vec<LogRecord>, BoxError> { <S_ as Backlog>::read(a, b, c) }
const _: () = { struct Own<S_>(S_); impl<S_> Backlog for Own<S_> { fn partitions(self: &Self) -> Vec<(TopicPartition, i64)> { loop {} } fn read(self: &mut Self, _: &TopicPartition, _: i64) -> Result<Vec<LogRecord>, BoxError> { loop {} } fn on_commit(self: &mut Self, _: &mut MemoryBroker) -> Result<bool, BoxError> { loop {} } } };
fn f217<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::started(a) }
fn f218<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::live(a) }
fn f219<'life0, 'async_trait, S_: HealthSource>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<(), BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as HealthSource>::ready(a) }
fn f220(_: &dyn HealthSource) {  }
const _: () = { struct Own<S_>(S_); impl<S_> HealthSource for Own<S_> where Self: Send + Sync {  } };
fn f222(a: Box<LogLevelSetter>) -> Box<Box<dyn Fn(&str) -> Result<String, BoxError> + Send + Sync>> { a }
fn f223(a: Box<StateListener>) -> Box<Box<dyn Fn(State, State) + Send + Sync>> { a }
fn f224(a: Box<UncaughtExceptionHandler>) -> Box<Box<dyn Fn(&Error__) -> StreamThreadExceptionResponse + Send + Sync>> { a }
fn f225(a: App, b: impl Into<SocketAddr>) -> App { <App>::listen(a, b) }
fn f226(a: App, b: impl Fn(StateServer) -> StateServer + 'static) -> App { <App>::http(a, b) }
fn f227(a: App, b: impl Fn(&KafkaStreams) -> Result<(), BoxError> + 'static) -> App { <App>::before_start(a, b) }
fn f228<C: Companion + 'static>(a: App, b: impl FnOnce(&Arc<KafkaStreams>) -> Result<C, BoxError> + 'static) -> App { <App>::companion::<C>(a, b) }
fn f229(a: App) -> App { <App>::without_rolling_deploys(a) }
fn f230(a: App, b: RunUntil) -> App { <App>::until(a, b) }
fn f231(a: KafkaStreams) -> impl Companion { a }
fn f232(a: Printed) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f233(a: Option<u64>, b: impl IntoIterator<Item = (Topology, StreamsConfig)>) -> ProcessResult<Applications> { <Applications>::new(a, b) }
fn f234<'s_>(a: &'s_ Applications) -> impl Iterator<Item = (&'s_ str, &'s_ KafkaStreams)> { <Applications>::iter(a) }
fn f235<'s_>(a: &'s_ Applications, b: &str) -> Option<&'s_ KafkaStreams> { <Applications>::get(a, b) }
fn f236<'s_>(a: &'s_ Applications) -> ProcessResult { <Applications>::start(a) }
fn f237<'s_>(a: &'s_ Applications, b: Duration) -> bool { <Applications>::close(a, b) }
fn f238(a: &Topology, b: &StreamsConfig, c: &str, d: RunUntil) -> Reprocess { <Reprocess>::new(a, b, c, d) }
fn f239(a: Reprocess, b: &Savepoints, c: &str) -> Reprocess { <Reprocess>::from_savepoint(a, b, c) }
fn f240<'s_>(a: &'s_ Reprocess, b: impl FnMut(&Progress)) -> ProcessResult { <Reprocess>::restore(a, b) }
fn f241(a: Reprocess, b: impl Into<String>) -> Reprocess { <Reprocess>::output_suffix(a, b) }
fn f242(a: Reprocess, b: impl Into<String>, c: impl Into<String>) -> Reprocess { <Reprocess>::output(a, b, c) }
fn f243(a: Reprocess) -> Reprocess { <Reprocess>::allow_dynamic_sinks(a) }
fn f244<'s_>(a: &'s_ Reprocess) -> ProcessResult<ReprocessPreview> { <Reprocess>::preview(a) }
fn f245<'s_>(a: &'s_ Reprocess) -> ProcessResult<KafkaStreams> { <Reprocess>::streams(a) }
fn f246<'s_>(a: &'s_ Reprocess) -> &'s_ RunUntil { <Reprocess>::until(a) }
fn f247<'s_>(a: &'s_ Reprocess) -> Result<RunReport, Arc<Error__>> { <Reprocess>::run(a) }
fn f248<'s_>(a: &'s_ Reprocess) -> ProcessResult<KafkaStreams> { <Reprocess>::start(a) }
fn f249(a: ConditionKind) -> &'static str { <ConditionKind>::name(a) }
fn f250() -> RunUntil { <RunUntil>::now() }
fn f251(a: i64) -> RunUntil { <RunUntil>::time_ms(a) }
fn f252(a: impl IntoIterator<Item = (TopicPartition, i64)>) -> RunUntil { <RunUntil>::offsets(a) }
fn f253(a: RunUntil, b: i64) -> RunUntil { <RunUntil>::from_time_ms(a, b) }
fn f254(a: RunUntil, b: impl IntoIterator<Item = (TopicPartition, i64)>) -> RunUntil { <RunUntil>::from_offsets(a, b) }
fn f255(a: RunUntil, b: impl Into<String>) -> RunUntil { <RunUntil>::named(a, b) }
fn f256(a: RunUntil, b: Duration) -> RunUntil { <RunUntil>::stall_limit(a, b) }
fn f257<'s_>(a: &'s_ ThreadMetadata) -> bool { <ThreadMetadata>::is_ready(a) }
fn f258<'s_>(a: &'s_ Health) -> Option<Overview> { <Health>::overview(a) }
fn f259<'s_>(a: &'s_ Health) -> bool { <Health>::is_live(a) }
fn f260<'s_>(a: &'s_ Health) -> bool { <Health>::has_started(a) }
fn f261<'s_>(a: &'s_ Health) -> bool { <Health>::is_ready(a) }
fn f262<'s_>(a: &'s_ KafkaStreams, b: RunUntil) -> Result<RunReport, Arc<Error__>> { <KafkaStreams>::run_until(a, b) }
fn f263<'s_>(a: &'s_ KafkaStreams, b: RunUntil) -> ProcessResult { <KafkaStreams>::start_until(a, b) }
fn f264<'s_>(a: &'s_ KafkaStreams) -> Result<RunReport, Arc<Error__>> { <KafkaStreams>::run_report(a) }
fn f265<'s_>(a: &'s_ KafkaStreams, b: impl StandbyUpdateListener + 'static) -> ProcessResult { <KafkaStreams>::set_standby_update_listener(a, b) }
fn f266<'s_>(a: &'s_ KafkaStreams, b: impl StateRestoreListener + 'static) -> ProcessResult { <KafkaStreams>::set_global_state_restore_listener(a, b) }
fn f267<'s_>(a: &'s_ KafkaStreams) -> ProcessResult<BTreeMap<String, BTreeMap<i32, LagInfo>>> { <KafkaStreams>::all_local_store_partition_lags(a) }
fn f268<'s_>(a: &'s_ KafkaStreams) { <KafkaStreams>::pause(a) }
fn f269<'s_>(a: &'s_ KafkaStreams) { <KafkaStreams>::resume(a) }
fn f270<'s_>(a: &'s_ KafkaStreams) -> bool { <KafkaStreams>::is_paused(a) }
fn f271<'s_>(a: &'s_ KafkaStreams, b: &Change) -> ProcessResult<Changed> { <KafkaStreams>::change(a, b) }
fn f272<'s_>(a: &'s_ KafkaStreams, b: impl Fn(&str) -> Result<String, BoxError> + Send + Sync + 'static) { <KafkaStreams>::set_log_level_setter(a, b) }
fn f273<'s_>(a: &'s_ KafkaStreams) -> ControlHandle { <KafkaStreams>::operator(a) }
fn f274<'s_, K: 'static, V: 'static>(a: &'s_ KafkaStreams, b: &str) -> Result<ReadOnlyKeyValueStore<K, V>, QueryError> { <KafkaStreams>::store::<K, V>(a, b) }
fn f275<'s_, K: 'static, V: 'static>(a: &'s_ KafkaStreams, b: &str) -> Result<ReadOnlyWindowStore<K, V>, QueryError> { <KafkaStreams>::window_store::<K, V>(a, b) }
fn f276<'s_, K: 'static, V: 'static>(a: &'s_ KafkaStreams, b: &str) -> Result<ReadOnlySessionStore<K, V>, QueryError> { <KafkaStreams>::session_store::<K, V>(a, b) }
fn f277<'s_, K: 'static, V: 'static>(a: &'s_ KafkaStreams, b: &str) -> Result<ReadOnlyVersionedStore<K, V>, QueryError> { <KafkaStreams>::versioned_store::<K, V>(a, b) }
fn f278<'s_>(a: &'s_ KafkaStreams) -> Arc<LocalStores> { <KafkaStreams>::queries(a) }
fn f279<'s_>(a: &'s_ KafkaStreams) -> Vec<StreamsMetadata> { <KafkaStreams>::metadata_for_all_streams_clients(a) }
fn f280<'s_>(a: &'s_ KafkaStreams, b: &str) -> Vec<StreamsMetadata> { <KafkaStreams>::streams_metadata_for_store(a, b) }
fn f281<'s_, K: 'static>(a: &'s_ KafkaStreams, b: &str, c: &K, d: SharedSerde<K>) -> Result<KeyQueryMetadata, QueryError> { <KafkaStreams>::query_metadata_for_key::<K>(a, b, c, d) }
fn f282<'s_>(a: &'s_ KafkaStreams, b: Duration) { <KafkaStreams>::drain_for_rollback(a, b) }
fn f283<'s_>(a: &'s_ KafkaStreams) -> ProcessResult { <KafkaStreams>::enable_rolling_deploys(a) }
fn f284<'s_>(a: &'s_ KafkaStreams, b: bool) -> ProcessResult { <KafkaStreams>::set_hand_over(a, b) }
fn f285<'s_>(a: &'s_ KafkaStreams) -> Option<HandOver> { <KafkaStreams>::hand_over(a) }
fn f286<'s_>(a: &'s_ KafkaStreams, b: i32) { <KafkaStreams>::prefer_session_timeout(a, b) }
fn f287(a: Topology, b: StreamsConfig) -> ProcessResult<KafkaStreams> { <KafkaStreams>::new(a, b) }
fn f288<'s_>(a: &'s_ KafkaStreams) -> &'s_ StreamsConfig { <KafkaStreams>::config(a) }
fn f289<'s_>(a: &'s_ KafkaStreams, b: impl Fn(State, State) + Send + Sync + 'static) { <KafkaStreams>::set_state_listener(a, b) }
fn f290<'s_>(a: &'s_ KafkaStreams, b: ErrorHandlers) { <KafkaStreams>::set_error_handlers(a, b) }
fn f291<'s_>(a: &'s_ KafkaStreams, b: impl Fn(&Error__) -> StreamThreadExceptionResponse + Send + Sync + 'static) -> ProcessResult { <KafkaStreams>::set_uncaught_exception_handler(a, b) }
fn f292<'s_>(a: &'s_ KafkaStreams) -> ProcessResult { <KafkaStreams>::start(a) }
fn f293<'s_>(a: &'s_ KafkaStreams) -> State { <KafkaStreams>::state(a) }
fn f294<'s_>(a: &'s_ KafkaStreams) -> bool { <KafkaStreams>::is_ready(a) }
fn f295<'s_>(a: &'s_ KafkaStreams) -> Health { <KafkaStreams>::health(a) }
fn f296<'s_>(a: &'s_ KafkaStreams) -> Receiver_<State> { <KafkaStreams>::state_changes(a) }
fn f297<'s_>(a: &'s_ KafkaStreams, b: Duration, c: impl Fn(State) -> bool) -> bool { <KafkaStreams>::wait_for(a, b, c) }
fn f298<'s_>(a: &'s_ KafkaStreams) -> Option<Arc<Error__>> { <KafkaStreams>::error(a) }
fn f299<'s_>(a: &'s_ KafkaStreams) -> Vec<ThreadMetadata> { <KafkaStreams>::threads(a) }
fn f300<'s_>(a: &'s_ KafkaStreams) -> ProcessResult<Option<String>> { <KafkaStreams>::add_stream_thread(a) }
fn f301<'s_>(a: &'s_ KafkaStreams, b: Duration) -> ProcessResult<Option<String>> { <KafkaStreams>::remove_stream_thread(a, b) }
fn f302<'s_>(a: &'s_ KafkaStreams) -> Option<String> { <KafkaStreams>::process_id(a) }
fn f303<'s_>(a: &'s_ KafkaStreams, b: Duration) -> bool { <KafkaStreams>::close(a, b) }
async fn f304<'s_>(a: &'s_ KafkaStreams, b: Duration) -> bool { <KafkaStreams>::close_async(a, b).await }
fn f305<'s_>(a: &'s_ KafkaStreams, b: impl SnapshotStore + 'static) -> ProcessResult { <KafkaStreams>::set_snapshot_store(a, b) }
fn f306<'s_>(a: &'s_ KafkaStreams) -> Option<i64> { <KafkaStreams>::snapshots_until_ms(a) }
fn f307(a: State, b: State) -> bool { <State>::can_become(a, b) }
fn f308(a: State) -> bool { <State>::is_final(a) }
fn f309(a: State) -> u8 { <State>::number(a) }
fn f310(a: State) -> &'static str { <State>::name(a) }
fn f311(a: Applications) -> impl Send + Sync { a }
fn f312(a: InputPart) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f313(a: ReprocessPreview) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f314(a: ReprocessWarning) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f315(a: Reprocess) -> impl Clone + Send + Sync { a }
fn f316(a: Condition) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f317(a: ConditionKind) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Copy + Send + Sync { a }
fn f318(a: ThreadFailure) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f319(a: RunUntil) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f320(a: RunReport) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f321(a: LagInfo) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f322(a: ControlHandle) -> impl Clone + Send + Sync + Operations { a }
fn f323(a: Overview) -> impl Clone + Send + Sync { a }
fn f324(a: ThreadOverview) -> impl Clone + Debug + Send + Sync { a }
fn f325(a: ThreadMetadata) -> impl Clone + Debug + Send + Sync { a }
fn f326(a: Health) -> impl Clone + Send + Sync { a }
fn f327(a: KafkaStreams) -> impl Send + Sync { a }
fn f328(a: State) -> impl Clone + Eq + Ord + PartialEq + PartialOrd + Debug + Display + Copy + Send + Sync { a }
fn f329(a: impl Into<ClientProperties>) -> Result<AdminClient, ClientError> { <AdminClient>::new(a) }
fn f330<'s_>(a: &'s_ AdminClient) -> Option<Duration> { <AdminClient>::silence(a) }
fn f331<'s_>(a: &'s_ AdminClient, b: &[TopicSpec], c: u64) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> { <AdminClient>::create_topics(a, b, c) }
fn f332<'s_>(a: &'s_ AdminClient, b: &[TopicSpec], c: u64) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> { <AdminClient>::validate_topics(a, b, c) }
fn f333<'s_>(a: &'s_ AdminClient, b: &[&str], c: u64) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> { <AdminClient>::delete_topics(a, b, c) }
fn f334<'s_>(a: &'s_ AdminClient, b: &[&str], c: u64) -> Result<Vec<(String, Result<TopicDescription, ClientError>)>, ClientError> { <AdminClient>::describe_topics(a, b, c) }
fn f335<'s_>(a: &'s_ AdminClient, b: TopicOperation, c: &[&str], d: u64) -> Result<Vec<String>, ClientError> { <AdminClient>::forbidden(a, b, c, d) }
fn f336<'s_>(a: &'s_ AdminClient, b: &str, c: u64) -> Result<BTreeMap<String, TopicConfig>, ClientError> { <AdminClient>::describe_configs(a, b, c) }
fn f337<'s_>(a: &'s_ AdminClient, b: &[&str], c: u64) -> Result<Vec<(String, Result<BTreeMap<String, TopicConfig>, ClientError>)>, ClientError> { <AdminClient>::describe_configs_of(a, b, c) }
fn f338<'s_>(a: &'s_ AdminClient, b: &str, c: &[(String, String)], d: u64) -> Result<(), ClientError> { <AdminClient>::set_configs(a, b, c, d) }
fn f339<'s_>(a: &'s_ AdminClient, b: &str, c: u64) -> Result<BTreeMap<String, TopicConfig>, ClientError> { <AdminClient>::describe_group_configs(a, b, c) }
fn f340<'s_>(a: &'s_ AdminClient, b: i32, c: u64) -> Result<BTreeMap<String, TopicConfig>, ClientError> { <AdminClient>::describe_broker_configs(a, b, c) }
fn f341<'s_>(a: &'s_ AdminClient, b: &[(TopicPartition, i64)], c: u64) -> Result<Vec<(TopicPartition, Result<i64, ClientError>)>, ClientError> { <AdminClient>::delete_records(a, b, c) }
fn f342<'s_>(a: &'s_ AdminClient, b: &[TopicPartition], c: OffsetSpec, d: Isolation, e: u64) -> Result<Vec<(TopicPartition, ListedOffset)>, ClientError> { <AdminClient>::list_offsets(a, b, c, d, e) }
fn f343<'s_>(a: &'s_ AdminClient, b: u64) -> Result<Vec<(String, i32)>, ClientError> { <AdminClient>::list_topics(a, b) }
fn f344<'s_>(a: &'s_ BatchConsumer, b: &[TopicPartition], c: u64) -> Result<Vec<(TopicPartition, Option<CommittedOffset>)>, ClientError> { <BatchConsumer>::committed(a, b, c) }
fn f345<'s_>(a: &'s_ BatchConsumer, b: &[TopicPartition], c: OffsetSpec, d: Isolation, e: u64) -> Result<Vec<(TopicPartition, ListedOffset)>, ClientError> { <BatchConsumer>::list_offsets(a, b, c, d, e) }
fn f346<'s_>(a: &'s_ BatchConsumer, b: &[&str], c: u64) -> Result<Vec<(String, Result<TopicDescription, ClientError>)>, ClientError> { <BatchConsumer>::metadata(a, b, c) }
fn f347(a: impl Into<ClientProperties>) -> Result<BatchConsumer, ClientError> { <BatchConsumer>::new(a) }
fn f348<'t, 's_>(a: &'s_ mut BatchConsumer, b: impl IntoIterator<Item = &'t str>) { <BatchConsumer>::know(a, b) }
fn f349<'s_>(a: &'s_ mut BatchConsumer, b: &[AssignedPartition]) -> Result<(), ClientError> { <BatchConsumer>::assign(a, b) }
fn f350<'s_>(a: &'s_ mut BatchConsumer, b: &[AssignedPartition]) -> Result<(), ClientError> { <BatchConsumer>::incremental_assign(a, b) }
fn f351<'s_>(a: &'s_ mut BatchConsumer, b: &[PartitionId]) -> Result<(), ClientError> { <BatchConsumer>::incremental_unassign(a, b) }
fn f352<'s_>(a: &'s_ mut BatchConsumer, b: &[PartitionId]) { <BatchConsumer>::pause(a, b) }
fn f353<'s_>(a: &'s_ mut BatchConsumer, b: &[PartitionId]) { <BatchConsumer>::resume(a, b) }
fn f354<'s_>(a: &'s_ mut BatchConsumer, b: &[PartitionId]) { <BatchConsumer>::leave_out_headers(a, b) }
fn f355<'s_>(a: &'s_ mut BatchConsumer, b: usize, c: u64, d: &mut Vec<Fetched>) -> Result<usize, ClientError> { <BatchConsumer>::fetch(a, b, c, d) }
fn f356<'s_>(a: &'s_ BatchConsumer) -> WakeHandle { <BatchConsumer>::wake_handle(a) }
fn f357<'s_>(a: &'s_ BatchConsumer) -> Option<String> { <BatchConsumer>::take_statistics(a) }
fn f358<'s_>(a: &'s_ BatchConsumer) -> Option<ClientReport> { <BatchConsumer>::take_report(a) }
fn f359<'s_>(a: &'s_ WakeHandle) { <WakeHandle>::wake(a) }
fn f360<'s_>(a: &'s_ Reports) -> Option<&'s_ DeliveryFailure> { <Reports>::cause(a) }
fn f361<'s_>(a: &'s_ Reports, b: u32) -> Option<i64> { <Reports>::highest(a, b) }
fn f362<'s_>(a: &'s_ Reports) -> impl Iterator<Item = (u32, i64)> { <Reports>::slots(a) }
fn f363<'s_>(a: &'s_ DeliveryFailure) -> RecoveryAction { <DeliveryFailure>::reaction(a) }
fn f364<'s_>(a: &'s_ DeliveryFailure) -> bool { <DeliveryFailure>::is_bystander(a) }
fn f365(a: ClientError) -> ClientError { <ClientError>::of_output(a) }
fn f366(a: ClientErrorKind) -> bool { <ClientErrorKind>::is_transient(a) }
fn f367<'s_>(a: &'s_ TxnError) -> bool { <TxnError>::is_fenced(a) }
fn f368<'s_>(a: &'s_ TxnError) -> RecoveryAction { <TxnError>::reaction(a) }
fn f369(a: GroupTarget) -> LogEnds_ { <LogEnds_>::new(a) }
fn f370<'s_>(a: &'s_ mut LogEnds_, b: &mut BTreeMap<TopicPartition, i64>) -> Result<(), LogEndsError> { <LogEnds_>::raise(a, b) }
fn f371(a: GroupTarget, b: String) -> TransactionWatch { <TransactionWatch>::new(a, b) }
fn f372<'s_>(a: &'s_ mut TransactionWatch) -> Result<bool, String> { <TransactionWatch>::is_committing(a) }
fn f373<'s_>(a: &'s_ mut TransactionWatch) -> Option<i64> { <TransactionWatch>::start_time_ms(a) }
fn f374(a: impl Into<String>, b: impl Into<String>) -> GroupTarget { <GroupTarget>::new(a, b) }
fn f375(a: GroupTarget, b: impl Into<String>, c: impl Into<String>, d: GroupTopology) -> MembershipConfig { <MembershipConfig>::new(a, b, c, d) }
fn f376(a: MembershipConfig) -> Result<(Receiver<MembershipEvent>, CommandSender), MembershipError> { <StreamsMembership>::start(a) }
fn f377<'s_>(a: &'s_ CommandSender, b: MembershipCommand) { <CommandSender>::send(a, b) }
fn f378<'s_>(a: &'s_ CommandSender, b: u64, c: Vec<TaskId>, d: Vec<TaskId>) { <CommandSender>::owned(a, b, c, d) }
fn f379<'s_>(a: &'s_ CommandSender) -> OffsetCommitter { <CommandSender>::offsets(a) }
fn f380<'s_>(a: &'s_ CommandSender) { <CommandSender>::alive(a) }
fn f381<'s_>(a: &'s_ CommandSender, b: i32) -> Box<dyn GroupContact> { <CommandSender>::contact(a, b) }
fn f382<'s_>(a: &'s_ CommandSender, b: bool, c: Duration) -> bool { <CommandSender>::leave(a, b, c) }
fn f383<'s_>(a: &'s_ OffsetCommitter, b: OffsetCommitRequest, c: Duration) -> Result<Vec<CommittedTopic>, OffsetCommitFailure> { <OffsetCommitter>::commit(a, b, c) }
fn f384<'s_>(a: &'s_ TransactionalProducer, b: u64) -> Result<(), TxnError> { <TransactionalProducer>::init_transactions(a, b) }
fn f385<'s_>(a: &'s_ TransactionalProducer) -> Result<u32, TxnError> { <TransactionalProducer>::begin(a) }
fn f386<'s_>(a: &'s_ TransactionalProducer, b: &[OffsetCommit], c: &GroupIdentity, d: u64) -> Result<(), TxnError> { <TransactionalProducer>::send_offsets(a, b, c, d) }
fn f387<'s_>(a: &'s_ TransactionalProducer, b: u64) -> Result<(), TxnError> { <TransactionalProducer>::commit(a, b) }
fn f388<'s_>(a: &'s_ TransactionalProducer, b: u64) -> Result<(), TxnError> { <TransactionalProducer>::abort(a, b) }
fn f389<'s_>(a: &'s_ TransactionalProducer) -> TxnError { <TransactionalProducer>::why_not(a) }
fn f390(a: impl Into<ClientProperties>) -> Result<TransactionalProducer, TxnError> { <TransactionalProducer>::new(a) }
fn f391(a: TransactionalProducer, b: u64) -> TransactionalProducer { <TransactionalProducer>::with_send_wait_ms(a, b) }
fn f392<'s_>(a: &'s_ TransactionalProducer) -> u32 { <TransactionalProducer>::epoch(a) }
fn f393<'s_>(a: &'s_ mut TransactionalProducer, b: &OutputBuffer) -> Result<usize, SendError> { <TransactionalProducer>::send_all(a, b) }
fn f394<'s_>(a: &'s_ mut TransactionalProducer, b: &OutputBuffer, c: usize) -> Result<usize, SendError> { <TransactionalProducer>::send_from(a, b, c) }
fn f395<'s_>(a: &'s_ TransactionalProducer, b: u64) -> Result<(), TxnError> { <TransactionalProducer>::flush(a, b) }
fn f396<'s_>(a: &'s_ TransactionalProducer, b: u32) -> Reports { <TransactionalProducer>::reports(a, b) }
fn f397<'s_>(a: &'s_ TransactionalProducer, b: &Reports) -> u64 { <TransactionalProducer>::unreported(a, b) }
fn f398<'s_>(a: &'s_ TransactionalProducer) -> Option<TxnError> { <TransactionalProducer>::fatal_error(a) }
fn f399<'s_>(a: &'s_ TransactionalProducer) -> usize { <TransactionalProducer>::outstanding(a) }
fn f400<'s_>(a: &'s_ TransactionalProducer) -> Option<String> { <TransactionalProducer>::take_statistics(a) }
fn f401<'s_>(a: &'s_ TransactionalProducer) -> Option<ClientReport> { <TransactionalProducer>::take_report(a) }
fn f402(a: Vec<(String, String)>, b: Option<&OAuthBearerTokenCallback>) -> ClientProperties { <ClientProperties>::new(a, b) }
fn f403<'s_>(a: &'s_ ClientProperties, b: Vec<(String, String)>) -> ClientProperties { <ClientProperties>::with(a, b) }
fn f404<'s_>(a: &'s_ ClientProperties, b: &str) -> Option<&'s_ str> { <ClientProperties>::get(a, b) }
fn f405<'s_>(a: &'s_ ClientProperties) -> Option<&'s_ OAuthBearerTokenCallback> { <ClientProperties>::tokens(a) }
fn f406() -> Security_ { <Security_>::plaintext() }
fn f407(a: &[(String, String)], b: Option<&OAuthBearerTokenCallback>) -> Result<Security_, SecuritySettingError> { <Security_>::from_properties(a, b) }
fn f408(a: TopicSpec) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f409(a: TopicDescription) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f410(a: PartitionReplicas) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f411(a: TopicConfig) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f412(a: TopicOperation) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f413(a: OffsetSpec) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f414(a: Isolation) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f415(a: ListedOffset) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f416(a: AdminClient) -> impl Clone + Debug + Send + Sync { a }
fn f417(a: CommittedOffset) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f418(a: AssignedPartition) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f419(a: BatchConsumer) -> impl Debug + Send { a }
fn f420(a: WakeHandle) -> impl Clone + Debug + Send + Sync { a }
fn f421(a: Reports) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f422(a: DeliveryFailure) -> impl Clone + Eq + PartialEq + Error + Debug + Display + Send + Sync { a }
fn f423(a: ClientError) -> impl Clone + Eq + PartialEq + Error + Debug + Display + Send + Sync { a }
fn f424(a: ClientErrorKind) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f425(a: TxnError) -> impl Clone + Eq + PartialEq + Error + Debug + Display + Send + Sync { a }
fn f426(a: TxnErrorClass) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f427(a: RecoveryAction) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f428(a: CommittedOffsets) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f429(a: EmptyGroupOutcome) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f430(a: LogEndsError) -> impl Clone + Error + Debug + Display { a }
fn f431(a: GroupTarget) -> impl Clone + Debug + Send + Sync { a }
fn f432(a: MembershipConfig) -> impl Clone + Debug + Send + Sync { a }
fn f433(a: ClassicMembership) -> impl Clone + Debug + Send + Sync { a }
fn f434(a: StreamsMembership) -> impl Debug + Send + Sync { a }
fn f435(a: CommandSender) -> impl Debug + Send + Sync { a }
fn f436(a: OffsetCommitFailure) -> impl Clone + Eq + PartialEq + Error + Debug + Display + Send + Sync { a }
fn f437(a: OffsetCommitter) -> impl Clone + Debug + Send + Sync { a }
fn f438(a: GroupIdentity) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f439(a: OffsetCommit) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f440(a: SendError) -> impl Clone + Eq + PartialEq + Error + Debug + Display + Send + Sync { a }
fn f441(a: TransactionalProducer) -> impl Debug + Send { a }
fn f442(a: ClientProperties) -> impl Clone + PartialEq + From<Vec<(String, String)>> + Default + Debug + Send + Sync + Deref<Target = [(String, String)]> { a }
fn f443<'e0>(a: ClientProperties) -> impl From<&'e0 [(String, String)]> + From<&'e0 Vec<(String, String)>> + From<&'e0 ClientProperties> { a }
fn f444<'e0, const N: usize>(a: ClientProperties) -> impl From<&'e0 [(String, String); N]> { a }
fn f445(a: SecuritySettingError) -> impl Clone + Eq + PartialEq + Error + Debug + Display + Send + Sync { a }
fn f446(a: Security_) -> impl Clone + Debug + Send + Sync { a }
fn f447<'s_>(a: &'s_ StorePosition) -> i64 { <StorePosition>::lag(a) }
fn f448<'s_>(a: &'s_ ChangelogReader) -> impl Iterator<Item = (TaskId, Vec<StorePosition>)> { <ChangelogReader>::standbys(a) }
fn f449<'s_>(a: &'s_ ChangelogReader) -> impl Iterator<Item = (TaskId, Vec<StorePosition>)> { <ChangelogReader>::stores(a) }
fn f450<'s_>(a: &'s_ mut ChangelogReader) -> impl Iterator<Item = (TaskId, &'s_ mut TaskState, Vec<StorePosition>)> { <ChangelogReader>::standby_states(a) }
fn f451<'s_>(a: &'s_ mut FailureLog, b: usize, c: Box<Error__>, d: StreamThreadExceptionResponse, e: i64) -> ThreadFailureAction { <FailureLog>::react(a, b, c, d, e) }
fn f452<'s_>(a: &'s_ mut FailureLog, b: usize, c: Option<&StreamThreadCore>, d: Box<Error__>, e: StreamThreadExceptionResponse, f: i64) -> ThreadFailureAction { <FailureLog>::react_to(a, b, c, d, e, f) }
fn f453<'s_>(a: &'s_ MemoryBroker, b: &str) -> Vec<(i32, LogRecord)> { <MemoryBroker>::read_committed(a, b) }
fn f454<'s_>(a: &'s_ mut MemoryBroker, b: &ProducerSession, c: &TopicPartition, d: LogRecord, e: i64) -> Result<Option<i64>, TransactionError> { <MemoryBroker>::send(a, b, c, d, e) }
fn f455<'s_>(a: &'s_ mut MemoryBroker, b: &ProducerSession, c: &TopicPartition, d: LogRecord) -> Result<(), TransactionError> { <MemoryBroker>::send_late(a, b, c, d) }
fn f456<'s_>(a: &'s_ mut TopologyTestDriver, b: &str) -> Option<LogRecord> { <TopologyTestDriver>::read_record(a, b) }
fn f457<'s_>(a: &'s_ TopologyTestDriver, b: &str) -> Vec<LogRecord> { <TopologyTestDriver>::read_all(a, b) }
fn f458<'s_>(a: &'s_ mut Log, b: LogRecord, c: Option<u64>) -> i64 { <Log>::append(a, b, c) }
fn f459<'s_>(a: &'s_ Log, b: i64, c: usize) -> (Vec<LogRecord>, i64) { <Log>::read_committed(a, b, c) }
fn f460(a: StorePosition) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f461(a: SuspendReason) -> impl Clone + Eq + PartialEq + Debug + Hash + Copy + Send + Sync { a }
fn f462(a: StreamThreadExceptionResponse) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f463(a: LogRecord) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f464<'s_>(a: &'s_ mut Explainer, b: InputRecord, c: impl Fn(&LogRecord) -> bool) -> ProcessResult<Option<Effect>> { <Explainer>::feed(a, b, c) }
fn f465<'s_>(a: &'s_ Inspector, b: &DoctorOptions) -> Result<Facts, InspectError> { <Inspector>::examine(a, b) }
fn f466<'s_>(a: &'s_ Inspector, b: &DoctorOptions) -> Result<(Facts, Vec<String>), InspectError> { <Inspector>::examine_with_skipped(a, b) }
fn f467<'s_>(a: &'s_ Inspector) -> Result<Option<Vec<DroppedRecords>>, InspectError> { <Inspector>::dropped_records(a) }
fn f468<'s_>(a: &'s_ Inspector, b: i64) -> Result<Vec<ProblemCount>, InspectError> { <Inspector>::problems(a, b) }
fn f469<'s_>(a: &'s_ Inspector) -> Result<Option<SystemTime>, InspectError> { <Inspector>::stored_cutover(a) }
fn f470<'s_>(a: &'s_ Inspector, b: &DoctorOptions, c: &Facts, d: &mut Vec<String>) -> Vec<Finding> { <Inspector>::examine_inputs(a, b, c, d) }
fn f471<'s_>(a: &'s_ Inspector, b: &DoctorOptions) -> Result<Option<Finding>, InspectError> { <Inspector>::examine_partitioning(a, b) }
fn f472<'s_>(a: &'s_ Inspector, b: &ReadPart) -> Result<Vec<PartitionPart>, InspectError> { <Inspector>::read(a, b) }
fn f473<'s_>(a: &'s_ Inspector, b: &ReadPart, c: impl Fn(&ReadRecord) -> bool) -> Result<Vec<PartitionPart>, InspectError> { <Inspector>::read_where(a, b, c) }
fn f474<'s_>(a: &'s_ Inspector, b: &str) -> Result<i32, InspectError> { <Inspector>::partitions(a, b) }
fn f475<'s_>(a: &'s_ Inspector, b: &str, c: impl FnMut(i32, Range<i64>) -> Range<i64>, d: impl FnMut(i32, ReadRecord)) -> Result<(), InspectError> { <Inspector>::scan(a, b, c, d) }
fn f476<'s_>(a: &'s_ Inspector, b: &AuditedTopics) -> Result<Audit, InspectError> { <Inspector>::audit(a, b) }
fn f477<'s_>(a: &'s_ Inspector, b: bool) -> Result<Vec<TransactionReport>, InspectError> { <Inspector>::transactions(a, b) }
fn f478<'s_>(a: &'s_ Inspector, b: &str) -> Result<Vec<BlockingProducer>, InspectError> { <Inspector>::holders_of(a, b) }
fn f479<'s_>(a: &'s_ Inspector, b: &AbortTarget, c: bool) -> Result<Aborted, InspectError> { <Inspector>::abort(a, b, c) }
fn f480<'s_>(a: &'s_ Inspector) -> Result<Vec<InputWatermark>, InspectError> { <Inspector>::watermarks(a) }
fn f481(a: &StreamsConfig) -> Result<Inspector, InspectError> { <Inspector>::new(a) }
fn f482(a: Inspector, b: u64) -> Inspector { <Inspector>::within_ms(a, b) }
fn f483<'s_>(a: &'s_ Inspector) -> Result<LagReport, InspectError> { <Inspector>::lag(a) }
fn f484<'s_>(a: &'s_ Inspector) -> Result<GroupReport, InspectError> { <Inspector>::tasks(a) }
fn f485<'s_>(a: &'s_ Inspector, b: &str) -> Result<u64, InspectError> { <Inspector>::count_records(a, b) }
fn f486<'s_>(a: &'s_ MigrateReport) -> bool { <MigrateReport>::is_complete(a) }
fn f487(a: Topology, b: StreamsConfig) -> Migrate { <Migrate>::new(a, b) }
fn f488(a: Migrate, b: usize) -> Migrate { <Migrate>::transaction_bytes(a, b) }
fn f489<'s_>(a: &'s_ Migrate) -> Result<MigrateReport, MigrateError> { <Migrate>::preview(a) }
fn f490<'s_>(a: &'s_ Migrate) -> Result<MigrateReport, MigrateError> { <Migrate>::run(a) }
fn f491(a: StreamsConfig) -> Redrive { <Redrive>::new(a) }
fn f492(a: Redrive, b: LetterFilter) -> Redrive { <Redrive>::only(a, b) }
fn f493(a: Redrive, b: &Topology) -> Redrive { <Redrive>::topology(a, b) }
fn f494(a: Redrive) -> Redrive { <Redrive>::bypass_deduplication(a) }
fn f495(a: Redrive) -> Redrive { <Redrive>::force(a) }
fn f496<'s_>(a: &'s_ Redrive, b: impl FnMut(&FailedRecord, RedriveDecision)) -> Result<RedriveReport, RedriveError> { <Redrive>::list(a, b) }
fn f497<'s_>(a: &'s_ Redrive) -> Result<RedriveReport, RedriveError> { <Redrive>::preview(a) }
fn f498<'s_>(a: &'s_ Redrive) -> Result<RedriveReport, RedriveError> { <Redrive>::run(a) }
fn f499<'s_>(a: &'s_ Redrive, b: impl FnMut(&FailedRecord, RedriveDecision, Option<&RedriveRisk>)) -> Result<RedriveOutcome, RedriveError> { <Redrive>::plan(a, b) }
fn f500<'s_>(a: &'s_ Redrive) -> Result<RedriveOutcome, RedriveError> { <Redrive>::apply(a) }
fn f501(a: StreamsConfig) -> Reset { <Reset>::new(a) }
fn f502(a: Reset, b: ResetTo) -> Reset { <Reset>::to(a, b) }
fn f503(a: Reset, b: TopologyLock) -> Reset { <Reset>::lock(a, b) }
fn f504(a: Reset, b: &Topology) -> Reset { <Reset>::topology(a, b) }
fn f505(a: Reset) -> Reset { <Reset>::accept_missing_history(a) }
fn f506(a: Reset, b: impl Into<String>) -> Reset { <Reset>::own(a, b) }
fn f507<'s_>(a: &'s_ Reset) -> Result<ResetPlan, ResetError> { <Reset>::plan(a) }
fn f508<'s_>(a: &'s_ Reset) -> Result<ResetPlan, ResetError> { <Reset>::apply(a) }
fn f509<'s_>(a: &'s_ Reset) -> Result<(), ResetError> { <Reset>::delete(a) }
fn f510(a: Topology, b: StreamsConfig, c: impl Into<String>) -> Reshard { <Reshard>::new(a, b, c) }
fn f511(a: Reshard, b: impl Into<String>, c: impl Into<String>) -> Reshard { <Reshard>::input(a, b, c) }
fn f512(a: Reshard, b: i64) -> Reshard { <Reshard>::overlap_ms(a, b) }
fn f513(a: Reshard) -> Reshard { <Reshard>::leave_dead_letters(a) }
fn f514(a: Reshard) -> Reshard { <Reshard>::replace(a) }
fn f515<'s_>(a: &'s_ Reshard, b: Option<i32>) -> Result<ReshardReport, ReshardError> { <Reshard>::preview(a, b) }
fn f516<'s_>(a: &'s_ Reshard, b: impl FnMut(&ReshardedStore)) -> Result<ReshardReport, ReshardError> { <Reshard>::run(a, b) }
fn f517(a: StreamsConfig) -> RestoreOffsets { <RestoreOffsets>::new(a) }
fn f518<'s_>(a: &'s_ RestoreOffsets) -> Result<Vec<MovedOffset>, RestoreError> { <RestoreOffsets>::plan(a) }
fn f519<'s_>(a: &'s_ RestoreOffsets) -> Result<Vec<MovedOffset>, RestoreError> { <RestoreOffsets>::apply(a) }
fn f520(a: &Savepoints, b: &Topology, c: &StreamsConfig) -> Save { <Save>::new(a, b, c) }
fn f521(a: Save) -> Save { <Save>::retire(a) }
fn f522(a: Save) -> Save { <Save>::temporary(a) }
fn f523<'s_>(a: &'s_ Save, b: impl FnMut(&Progress)) -> Result<SavepointInfo, SavepointError> { <Save>::run(a, b) }
fn f524(a: &Savepoints, b: &str, c: &Topology, d: &StreamsConfig) -> Restore { <Restore>::new(a, b, c, d) }
fn f525(a: Restore) -> Restore { <Restore>::replace(a) }
fn f526(a: Restore, b: TopicPartition, c: i64) -> Restore { <Restore>::offset(a, b, c) }
fn f527(a: Restore, b: impl Into<String>) -> Restore { <Restore>::new_input(a, b) }
fn f528(a: Restore, b: impl Into<String>) -> Restore { <Restore>::own(a, b) }
fn f529(a: Restore) -> Restore { <Restore>::copy_complete(a) }
fn f530(a: Restore) -> Restore { <Restore>::accept_damage(a) }
fn f531(a: Restore) -> Restore { <Restore>::accept_redriven(a) }
fn f532(a: Restore) -> Restore { <Restore>::subset(a) }
fn f533<'s_>(a: &'s_ Restore, b: impl FnMut(&Progress)) -> Result<RestoreReport, SavepointError> { <Restore>::plan(a, b) }
fn f534<'s_>(a: &'s_ Restore, b: impl FnMut(&Progress)) -> Result<RestoreReport, SavepointError> { <Restore>::apply(a, b) }
fn f535<'a, 's_>(a: &'s_ mut DrainWatch<'a>) -> Result<bool, UpgradeError> { <DrainWatch<'a>>::is_drained(a) }
fn f536(a: &StreamsConfig, b: TopologyLock) -> Result<RollingDeploy, UpgradeError> { <RollingDeploy>::new(a, b) }
fn f537<'s_>(a: &'s_ RollingDeploy) -> &'s_ str { <RollingDeploy>::version(a) }
fn f538<'s_>(a: &'s_ RollingDeploy, b: u64) -> Option<i64> { <RollingDeploy>::history_end(a, b) }
fn f539<'s_>(a: &'s_ RollingDeploy, b: u64) -> bool { <RollingDeploy>::is_still_active(a, b) }
fn f540<'s_>(a: &'s_ RollingDeploy, b: Option<&str>) -> Result<Admission, UpgradeError> { <RollingDeploy>::admission(a, b) }
fn f541<'s_>(a: &'s_ RollingDeploy, b: Option<&str>) -> Result<Admission, UpgradeError> { <RollingDeploy>::activate(a, b) }
fn f542<'s_>(a: &'s_ RollingDeploy) -> Option<Vec<String>> { <RollingDeploy>::requested_drain(a) }
fn f543<'s_>(a: &'s_ RollingDeploy, b: usize) -> Option<Vec<String>> { <RollingDeploy>::closing_drain(a, b) }
fn f544<'a>(a: &'a RollingDeploy, b: &'a [String]) -> DrainWatch<'a> { <RollingDeploy>::watch_drain(a, b) }
fn f545<'s_>(a: &'s_ RollingDeploy) -> Result<i64, UpgradeError> { <RollingDeploy>::hold_ms(a) }
fn f546(a: StreamsConfig) -> Upgrade { <Upgrade>::new(a) }
fn f547(a: Upgrade, b: TopologyLock) -> Upgrade { <Upgrade>::from(a, b) }
fn f548(a: Upgrade, b: TopologyLock) -> Upgrade { <Upgrade>::to(a, b) }
fn f549(a: Upgrade, b: impl Into<PathBuf>) -> Upgrade { <Upgrade>::saved_in(a, b) }
fn f550(a: Upgrade, b: impl Into<String>) -> Upgrade { <Upgrade>::reads(a, b) }
fn f551(a: Upgrade, b: impl Into<String>) -> Upgrade { <Upgrade>::give_up(a, b) }
fn f552(a: Upgrade) -> Upgrade { <Upgrade>::anyway(a) }
fn f553<'s_>(a: &'s_ Upgrade) -> Result<Preview, UpgradeError> { <Upgrade>::preview(a) }
fn f554<'s_>(a: &'s_ Upgrade, b: impl FnMut(&Event)) -> Result<Outcome, UpgradeError> { <Upgrade>::apply(a, b) }
fn f555<'s_>(a: &'s_ Clients, b: Range<i64>) -> Result<SavedOffsets, RestoreError> { <Clients>::read_saved_offsets(a, b) }
fn f556<'s_>(a: &'s_ Clients) -> Result<GroupNow, UpgradeError> { <Clients>::group_now(a) }
fn f557<'s_>(a: &'s_ Clients, b: &[(TopicPartition, i64)], c: &[i64], d: Isolation, e: impl FnMut(&TopicPartition, FetchedRecord<'_>) -> Result<bool, UpgradeError>) -> Result<(), UpgradeError> { <Clients>::read_between(a, b, c, d, e) }
fn f558(a: &StreamsConfig, b: &str) -> Result<Clients, UpgradeError> { <Clients>::new(a, b) }
fn f559<'s_>(a: &'s_ Clients, b: &str) -> ClientProperties { <Clients>::transactional_properties(a, b) }
fn f560(a: DoctorOptions) -> impl Clone + Default + Debug + Send + Sync { a }
fn f561(a: InspectError) -> impl From<ClientError> + From<UpgradeError> + From<MembershipError> + Error + Debug + Display + Send + Sync { a }
fn f562(a: ReadFrom) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f563(a: ReadPart) -> impl Clone + Debug + Send + Sync { a }
fn f564(a: PartitionPart) -> impl Clone + Debug + Send + Sync { a }
fn f565(a: ReadRecord) -> impl Clone + Debug + Send + Sync { a }
fn f566(a: AuditedTopics) -> impl Clone + Debug + Send + Sync { a }
fn f567(a: AbortTarget) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f568(a: Aborted) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f569(a: InputWatermark) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f570(a: Inspector) -> impl Debug + Send + Sync { a }
fn f571(a: MigrateReport) -> impl Clone + Eq + PartialEq + Default + Debug + Display + Send + Sync { a }
fn f572(a: MigratedStore) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f573(a: LeftStore) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f574(a: MigrateError) -> impl From<UpgradeError> + From<TopologyError> + Error + Debug + Display + Send + Sync { a }
fn f575(a: Migrate) -> impl Clone + Send + Sync { a }
fn f576(a: RedriveOutcome) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f577(a: RedriveReport) -> impl Clone + Eq + PartialEq + Default + Debug + Display + Send + Sync { a }
fn f578(a: RedriveError) -> impl From<UpgradeError> + Error + Debug + Display + Send + Sync { a }
fn f579(a: ReshardError) -> impl From<CodecError> + From<ClientError> + From<RedriveError> + From<UpgradeError> + From<TopologyError> + Error + Debug + Display + Send + Sync { a }
fn f580(a: Redrive) -> impl Clone + Debug + Send + Sync { a }
fn f581(a: ResetTo) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f582(a: Reset) -> impl Clone + Debug + Send + Sync { a }
fn f583(a: ResetError) -> impl From<UpgradeError> + From<StateError> + Error + Debug + Display + Send + Sync { a }
fn f584(a: ReshardReport) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f585(a: ReshardedStore) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f586(a: Reshard) -> impl Clone + Send + Sync { a }
fn f587(a: RestoreOffsets) -> impl Clone + Debug + Send + Sync { a }
fn f588(a: RestoreError) -> impl From<CodecError> + From<UpgradeError> + Error + Debug + Display + Send + Sync { a }
fn f589(a: Save) -> impl Clone + Send + Sync { a }
fn f590(a: Restore) -> impl Clone + Send + Sync { a }
fn f591(a: UpgradeError) -> impl From<ClientError> + From<TxnError> + From<MembershipError> + Error + Debug + Display + Send + Sync { a }
fn f592(a: SavepointError) -> impl From<ClientError> + From<UpgradeError> + Error + Debug + Display + Send + Sync { a }
fn f593(a: Preview) -> impl Clone + Debug + Display + Send + Sync { a }
fn f594(a: Event) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f595(a: Admission) -> impl Clone + Eq + PartialEq + Debug { a }
fn f596(a: Upgrade) -> impl Clone + Debug + Send + Sync { a }
fn f597<'s_, K: 'static, V: 'static, V2: Send + 'static>(a: &'s_ KStream<K, V>, b: impl Into<AsyncCalls>, c: Arc<dyn AsyncMapper<K, V, Output = V2>>) -> KStream<K, V2> where K: DefaultSerde + Send, V: DefaultSerde + Send { <KStream<K, V>>::map_async_with::<V2>(a, b, c) }
fn f598<'s_>(a: &'s_ TransactionalLoop, b: StreamsConfig) -> ProcessResult<KafkaStreams> { <TransactionalLoop>::start(a, b) }
fn f599<'s_>(a: &'s_ TransactionalLoop, b: StreamsConfig) -> ProcessResult<KafkaStreams> { <TransactionalLoop>::instance(a, b) }
fn f600(a: impl IntoIterator<Item = HostInfo>, b: &Security) -> Result<StoresClient, ServerError> { <StoresClient>::new(a, b) }
fn f601(a: StoresClient, b: &str) -> StoresClient { <StoresClient>::application(a, b) }
fn f602(a: StoresClient, b: Duration) -> StoresClient { <StoresClient>::timeout(a, b) }
fn f603<'s_, K: DefaultSerde, V: DefaultSerde>(a: &'s_ StoresClient, b: &str) -> RemoteStore<'s_, K, V> { <StoresClient>::store::<K, V>(a, b) }
fn f604<'s_, K: 'static, V: 'static>(a: &'s_ StoresClient, b: RowSerdes<K, V>) -> RemoteStore<'s_, K, V> { <StoresClient>::store_with::<K, V>(a, b) }
fn f605<'s_>(a: &'s_ StoresClient) { <StoresClient>::forget_positions(a) }
fn f606(a: PrometheusOptions, b: usize) -> PrometheusOptions { <PrometheusOptions>::max_series(a, b) }
fn f607(a: PrometheusOptions, b: Duration) -> PrometheusOptions { <PrometheusOptions>::linger(a, b) }
fn f608(a: PrometheusOptions, b: &str, c: &[f64]) -> PrometheusOptions { <PrometheusOptions>::buckets(a, b, c) }
fn f609(a: PrometheusOptions) -> PrometheusRecorder { <PrometheusRecorder>::new(a) }
fn f610(a: PrometheusRecorder) -> Result<PrometheusRecorder, ServerError> { <PrometheusRecorder>::install(a) }
fn f611<'s_>(a: &'s_ PrometheusRecorder) -> String { <PrometheusRecorder>::render(a) }
fn f612<'c, K: 'static, V: 'static>(a: RemoteStore<'c, K, V>, b: Duration) -> RemoteStore<'c, K, V> { <RemoteStore<'c, K, V>>::stale_by(a, b) }
fn f613<'c, K: 'static, V: 'static>(a: RemoteStore<'c, K, V>, b: i32) -> RemoteStore<'c, K, V> { <RemoteStore<'c, K, V>>::in_partition(a, b) }
async fn f614<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: &K) -> Result<Answer<Option<ValueAndTimestamp<V>>>, AskError> { <RemoteStore<'c, K, V>>::get(a, b).await }
async fn f615<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: &K, c: i64) -> Result<Answer<Option<ValueAndTimestamp<V>>>, AskError> { <RemoteStore<'c, K, V>>::fetch(a, b, c).await }
async fn f616<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: &K, c: i64) -> Result<Answer<Option<VersionedValue<V>>>, AskError> { <RemoteStore<'c, K, V>>::get_as_of(a, b, c).await }
fn f617<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>) -> RemoteRows<'c, K, V, (K, ValueAndTimestamp<V>)> { <RemoteStore<'c, K, V>>::all(a) }
fn f618<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: impl RangeBounds<i64>) -> RemoteRows<'c, K, V, (Windowed<K>, ValueAndTimestamp<V>)> { <RemoteStore<'c, K, V>>::fetch_all(a, b) }
fn f619<'c, 's_, K: 'static, V: 'static>(a: &'s_ RemoteStore<'c, K, V>, b: &K, c: impl RangeBounds<i64>) -> Result<RemoteRows<'c, K, V, (Windowed<K>, V)>, AskError> { <RemoteStore<'c, K, V>>::find_sessions(a, b, c) }
async fn f620<'e0, 's_, K: 'static, V: 'static, T>(a: &'s_ mut RemoteRows<'e0, K, V, T>) -> Result<Option<T>, AskError> { <RemoteRows<'e0, K, V, T>>::next(a).await }
fn f621() -> &'static [Scope] { <Scope>::ALL }
fn f622(a: Security, b: &str) -> Security { <Security>::bearer_token(a, b) }
fn f623(a: Security, b: &str, c: &[Scope]) -> Security { <Security>::scoped_token(a, b, c) }
fn f624(a: Security) -> Security { <Security>::only_these_tokens(a) }
fn f625(a: Security, b: impl Into<PathBuf>, c: impl Into<PathBuf>) -> Security { <Security>::tls(a, b, c) }
fn f626(a: Security, b: impl Into<PathBuf>) -> Security { <Security>::authorities(a, b) }
fn f627() -> StateServer { <StateServer>::new() }
fn f628(a: &KafkaStreams) -> StateServer { <StateServer>::of(a) }
fn f629(a: StateServer, b: Health) -> StateServer { <StateServer>::status_page(a, b) }
fn f630(a: StateServer, b: PrometheusRecorder) -> StateServer { <StateServer>::metrics(a, b) }
fn f631(a: StateServer, b: Arc<LocalStores>) -> StateServer { <StateServer>::stores(a, b) }
fn f632(a: StateServer, b: impl Operations + 'static) -> StateServer { <StateServer>::operations(a, b) }
fn f633(a: StateServer, b: &str, c: StateServer) -> StateServer { <StateServer>::application(a, b, c) }
fn f634(a: StateServer, b: &str, c: impl HealthSource + 'static) -> StateServer { <StateServer>::health_source(a, b, c) }
fn f635(a: StateServer, b: impl Fn() -> bool + Send + Sync + 'static, c: impl Fn() -> bool + Send + Sync + 'static) -> StateServer { <StateServer>::health(a, b, c) }
fn f636(a: StateServer, b: Duration) -> StateServer { <StateServer>::check_timeout(a, b) }
fn f637(a: StateServer, b: Router) -> StateServer { <StateServer>::merge(a, b) }
fn f638(a: StateServer, b: &str, c: impl Fn(&Arc<LocalStores>, &str, BTreeMap<String, String>) -> Result<Value, ViewError> + Send + Sync + 'static) -> StateServer { <StateServer>::view(a, b, c) }
fn f639(a: StateServer, b: &'static str, c: &'static [(&'static str, &'static str, &'static str)]) -> StateServer { <StateServer>::page(a, b, c) }
fn f640(a: StateServer, b: Security) -> StateServer { <StateServer>::security(a, b) }
fn f641<'s_>(a: &'s_ StateServer) -> Result<Router, ServerError> { <StateServer>::router(a) }
fn f642(a: StateServer, b: u16) -> Result<RunningServer, ServerError> { <StateServer>::listen_on_loopback(a, b) }
fn f643(a: StateServer, b: SocketAddr) -> Result<RunningServer, ServerError> { <StateServer>::listen(a, b) }
fn f644<'s_>(a: &'s_ RunningServer) -> SocketAddr { <RunningServer>::address(a) }
fn f645(a: StoresClient) -> impl Debug + Send + Sync { a }
fn f646(a: ServerError) -> impl Error + Debug + Display + Send + Sync { a }
fn f647(a: AskError) -> impl Clone + From<QueryError> + Error + Debug + Display + Send + Sync { a }
fn f648(a: Health) -> impl HealthSource { a }
fn f649(a: PrometheusOptions) -> impl Clone + Default + Debug + Send + Sync { a }
fn f650(a: PrometheusRecorder) -> impl Recorder + Clone + Default + Debug + Send + Sync { a }
fn f651(a: Scope) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f652(a: Security) -> impl Clone + Default + Debug + Send + Sync { a }
fn f653(a: StateServer) -> impl Clone + Default + Debug + Send + Sync { a }
fn f654(a: RunningServer) -> impl Debug + Send + Sync { a }
fn f655(a: ViewError) -> impl IntoResponse + Debug { a }
fn f656<K, P: Provider>(a: impl Into<Arc<Calls<P>>>, b: Database, c: impl Fn(&K, &P::Request, &Attempt) -> String + Send + Sync + 'static) -> ProviderMapper<K, P> { <ProviderMapper<K, P>>::new(a, b, c) }
fn f657<'s_, K, P: Provider>(a: &'s_ ProviderMapper<K, P>) -> AsyncCalls { <ProviderMapper<K, P>>::async_calls(a) }
fn f658(a: impl Into<String>, b: Database, c: impl Into<String>) -> RelayConfig { <RelayConfig>::new(a, b, c) }
fn f659<S: OutboxSource + 'static>(a: impl Into<String>, b: impl Fn(SourceSettings) -> S + Send + Sync + 'static, c: impl Into<String>) -> RelayConfig { <RelayConfig>::with_source::<S>(a, b, c) }
fn f660(a: RelayConfig, b: impl Into<String>, c: impl Into<String>) -> RelayConfig { <RelayConfig>::property(a, b, c) }
fn f661(a: RelayConfig, b: OAuthBearerTokenCallback) -> RelayConfig { <RelayConfig>::tokens(a, b) }
fn f662(a: RelayConfig, b: usize, c: u64) -> RelayConfig { <RelayConfig>::batch(a, b, c) }
fn f663(a: RelayConfig, b: Duration) -> RelayConfig { <RelayConfig>::retention(a, b) }
fn f664(a: RelayConfig, b: Retry) -> RelayConfig { <RelayConfig>::retry(a, b) }
fn f665(a: RelayConfig, b: Duration) -> RelayConfig { <RelayConfig>::lease(a, b) }
fn f666(a: RelayConfig, b: Duration) -> RelayConfig { <RelayConfig>::call_timeout(a, b) }
fn f667(a: RelayConfig) -> RelayConfig { <RelayConfig>::send_again_after_restore(a) }
fn f668(a: &RelayConfig) -> Result<RelayWorker, OutboxError> { <RelayWorker>::new(a) }
fn f669<'s_>(a: &'s_ mut RelayWorker) -> Result<Effect_, OutboxError> { <RelayWorker>::step(a) }
fn f670<'s_>(a: &'s_ mut RelayWorker) { <RelayWorker>::stop(a) }
fn f671(a: &RelayConfig) -> Result<Relay, OutboxError> { <Relay>::start(a) }
fn f672<'s_>(a: &'s_ Relay) -> bool { <Relay>::is_running(a) }
fn f673(a: Relay, b: Duration) -> Result<(), OutboxError> { <Relay>::stop(a, b) }
fn f674<K: Send + 'static, P: Provider + 'static>(a: ProviderMapper<K, P>) -> impl AsyncMapper<K, <P as Provider>::Request, Output = Result<<P as Provider>::Answer, String>> { a }
fn f675(a: RelayConfig) -> impl Clone + Debug + Send + Sync { a }
fn f676(a: RelayWorker) -> impl Debug + Send { a }
fn f677(a: Relay) -> impl Debug + Send { a }
fn f678(a: &Path, b: &str) -> Result<Vec<PathBuf>, StateError> { <StoredTask>::folders(a, b) }
fn f679(a: &Path) -> Result<StoredTask, StateError> { <StoredTask>::open(a) }
fn f680<'s_>(a: &'s_ StoredTask) -> &'s_ str { <StoredTask>::name(a) }
fn f681<'s_>(a: &'s_ StoredTask) -> &'s_ [StoredStore] { <StoredTask>::stores(a) }
fn f682<'s_>(a: &'s_ StoredTask) -> &'s_ BTreeMap<(String, i32), i64> { <StoredTask>::input_offsets(a) }
fn f683<'s_>(a: &'s_ StoredTask, b: &str, c: &mut dyn FnMut(StoredRow<'_>) -> bool) -> Result<(), StateError> { <StoredTask>::rows(a, b, c) }
fn f684<'a>(a: &str, b: &'a [u8], c: Option<&'a [u8]>) -> StoredRow<'a> { <StoredRow<'a>>::of_changelog(a, b, c) }
fn f685(a: StoredTask) -> impl Debug + Send + Sync { a }
fn f686(a: StoredStore) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f687<'a>(a: StoredRow<'a>) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f688() -> KafkaOptions { <Aging>::broker() }
fn f689(a: Aging, b: impl IntoIterator<Item = impl Into<String>>) -> Aging { <Aging>::compact(a, b) }
fn f690(a: Aging, b: impl IntoIterator<Item = impl Into<String>>) -> Aging { <Aging>::cut(a, b) }
fn f691(a: Aging, b: OldMarkers) -> Aging { <Aging>::markers(a, b) }
fn f692<'s_>(a: &'s_ Aging, b: &Kafka) -> Result_<()> { <Aging>::apply(a, b) }
fn f693<T: AsRef<str>>(a: &str, b: &str, c: impl IntoIterator<Item = T>) -> Result_<Backlog_> { <Backlog_>::open::<T>(a, b, c) }
fn f694<'s_>(a: &'s_ mut Backlog_) -> Result_<i64> { <Backlog_>::remaining(a) }
fn f695(a: u32, b: Seeded) -> KillLoop { <KillLoop>::new(a, b) }
fn f696(a: u32) -> Result_<KillLoop> { <KillLoop>::from_env(a) }
fn f697(a: KillLoop, b: RangeInclusive<Duration>) -> KillLoop { <KillLoop>::delay(a, b) }
fn f698(a: KillLoop, b: impl Fn(&str) -> bool + 'static) -> KillLoop { <KillLoop>::ready_line(a, b) }
fn f699(a: KillLoop, b: &ChildApp, c: Duration, d: impl FnMut() -> Result_<bool>) -> Result_<KillReport> { <KillLoop>::run(a, b, c, d) }
fn f700(a: impl Into<PathBuf>) -> ChildApp { <ChildApp>::new(a) }
fn f701(a: &str) -> Result_<ChildApp> { <ChildApp>::built(a) }
fn f702(a: &str) -> Result_<ChildApp> { <ChildApp>::this_test(a) }
fn f703(a: ChildApp, b: impl Into<OsString>) -> ChildApp { <ChildApp>::arg(a, b) }
fn f704<A: Into<OsString>>(a: ChildApp, b: impl IntoIterator<Item = A>) -> ChildApp { <ChildApp>::args::<A>(a, b) }
fn f705(a: ChildApp, b: impl Into<OsString>, c: impl Into<OsString>) -> ChildApp { <ChildApp>::env(a, b, c) }
fn f706(a: ChildApp, b: impl Into<PathBuf>) -> ChildApp { <ChildApp>::current_dir(a, b) }
fn f707<A: Into<OsString>>(a: ChildApp, b: &str, c: impl IntoIterator<Item = A>) -> ChildApp { <ChildApp>::through::<A>(a, b, c) }
fn f708(a: ChildApp, b: impl Into<PathBuf>) -> ChildApp { <ChildApp>::log_file(a, b) }
fn f709<'s_>(a: &'s_ ChildApp) -> Result_<RunningApp> { <ChildApp>::start(a) }
fn f710<'s_>(a: &'s_ RunningApp) -> i32 { <RunningApp>::pid(a) }
fn f711<'s_>(a: &'s_ RunningApp) -> Vec<String> { <RunningApp>::lines(a) }
fn f712<'s_>(a: &'s_ mut RunningApp, b: Duration, c: impl Fn(&str) -> bool) -> Result_<String> { <RunningApp>::wait_for_line(a, b, c) }
fn f713<'s_>(a: &'s_ mut RunningApp) -> Result_<Option<Exit>> { <RunningApp>::exit(a) }
fn f714<'s_>(a: &'s_ mut RunningApp, b: Duration) -> Result_<Exit> { <RunningApp>::wait(a, b) }
fn f715<'s_>(a: &'s_ mut RunningApp) -> Result_<Exit> { <RunningApp>::kill(a) }
fn f716<'s_>(a: &'s_ mut RunningApp, b: Duration) -> Result_<Exit> { <RunningApp>::terminate(a, b) }
fn f717<'s_>(a: &'s_ mut RunningApp) -> Result_<()> { <RunningApp>::pause(a) }
fn f718<'s_>(a: &'s_ mut RunningApp) -> Result_<()> { <RunningApp>::resume(a) }
fn f719<'s_>(a: &'s_ Record) -> String { <Record>::key_text(a) }
fn f720<'s_>(a: &'s_ Record) -> String { <Record>::value_text(a) }
fn f721<'s_, T: DeserializeOwned>(a: &'s_ Record) -> Result_<T> { <Record>::value_json::<T>(a) }
fn f722<'s_>(a: &'s_ Record, b: &str) -> Option<&'s_ [u8]> { <Record>::header(a, b) }
fn f723(a: impl Into<String>) -> Collector { <Collector>::new(a) }
fn f724(a: Collector, b: Isolation_) -> Collector { <Collector>::isolation(a, b) }
fn f725<'s_>(a: &'s_ Collector, b: &str) -> Result_<Vec<Record>> { <Collector>::collect(a, b) }
fn f726<'s_>(a: &'s_ Collector, b: &str, c: Duration, d: impl FnMut(&[Record]) -> bool) -> Result_<Vec<Record>> { <Collector>::wait_until(a, b, c, d) }
fn f727<'s_>(a: &'s_ Collector, b: &str, c: usize, d: Duration) -> Result_<Vec<Record>> { <Collector>::wait_for_count(a, b, c, d) }
fn f728<'s_>(a: &'s_ Collector, b: &str) -> Result_<Following> { <Collector>::follow(a, b) }
fn f729<'s_>(a: &'s_ mut Following, b: Duration) -> Result_<Option<Record>> { <Following>::next(a, b) }
fn f730(a: usize, b: KafkaOptions) -> Result_<KafkaCluster> { <KafkaCluster>::start(a, b) }
fn f731(a: Option<&Path>, b: usize, c: KafkaOptions) -> Result_<KafkaCluster> { <KafkaCluster>::start_in(a, b, c) }
fn f732<'s_>(a: &'s_ KafkaCluster) -> &'s_ str { <KafkaCluster>::bootstrap(a) }
fn f733<'s_>(a: &'s_ mut KafkaCluster, b: i32) -> Result_<String> { <KafkaCluster>::bootstrap_of(a, b) }
fn f734<'s_>(a: &'s_ KafkaCluster, b: &str) -> Option<String> { <KafkaCluster>::listener(a, b) }
fn f735<'s_>(a: &'s_ KafkaCluster, b: &str) -> Vec<Proxy> { <KafkaCluster>::proxies(a, b) }
fn f736<'s_>(a: &'s_ KafkaCluster) -> Kafka { <KafkaCluster>::as_external(a) }
fn f737<'s_>(a: &'s_ KafkaCluster) -> &'s_ Topics { <KafkaCluster>::topics(a) }
fn f738<'s_>(a: &'s_ KafkaCluster) -> Collector { <KafkaCluster>::collector(a) }
fn f739<'s_>(a: &'s_ KafkaCluster, b: &str) -> Result_<i32> { <KafkaCluster>::coordinator_of(a, b) }
fn f740<'s_>(a: &'s_ KafkaCluster) -> Result_<bool> { <KafkaCluster>::in_sync(a) }
fn f741<'s_>(a: &'s_ mut KafkaCluster, b: i32) -> Result_<()> { <KafkaCluster>::stop(a, b) }
fn f742<'s_>(a: &'s_ mut KafkaCluster, b: i32) -> Result_<()> { <KafkaCluster>::kill(a, b) }
fn f743<'s_>(a: &'s_ mut KafkaCluster, b: i32) -> Result_<()> { <KafkaCluster>::restart(a, b) }
fn f744<'s_>(a: &'s_ KafkaCluster) -> usize { <KafkaCluster>::forgotten_markers(a) }
fn f745<'s_>(a: &'s_ mut KafkaCluster, b: i32) -> Result_<()> { <KafkaCluster>::pause(a, b) }
fn f746<'s_>(a: &'s_ mut KafkaCluster, b: i32) -> Result_<()> { <KafkaCluster>::resume(a, b) }
fn f747(a: impl Into<String>, b: impl Into<String>) -> Listener { <Listener>::new(a, b) }
fn f748(a: Listener) -> Listener { <Listener>::proxied(a) }
fn f749(a: Listener, b: &str, c: impl Into<String>) -> Listener { <Listener>::setting(a, b, c) }
fn f750(a: &Kafka, b: &Kafka, c: &[&str]) -> Result_<Mirror> { <Mirror>::start(a, b, c) }
fn f751<'s_>(a: &'s_ mut Mirror, b: &Kafka, c: &Kafka, d: Duration) -> Result_<()> { <Mirror>::catch_up(a, b, c, d) }
fn f752() -> KafkaOptions { <KafkaOptions>::own_broker() }
fn f753(a: KafkaOptions) -> KafkaOptions { <KafkaOptions>::for_busy_host(a) }
fn f754(a: KafkaOptions, b: impl Into<PathBuf>) -> KafkaOptions { <KafkaOptions>::data_dir(a, b) }
fn f755(a: KafkaOptions, b: impl Into<String>) -> KafkaOptions { <KafkaOptions>::version(a, b) }
fn f756(a: KafkaOptions, b: Profile) -> KafkaOptions { <KafkaOptions>::profile(a, b) }
fn f757(a: KafkaOptions, b: impl Into<String>, c: impl Into<String>) -> KafkaOptions { <KafkaOptions>::setting(a, b, c) }
fn f758(a: KafkaOptions, b: Listener) -> KafkaOptions { <KafkaOptions>::listener(a, b) }
fn f759(a: KafkaOptions, b: u16) -> KafkaOptions { <KafkaOptions>::port(a, b) }
fn f760(a: KafkaOptions, b: Duration) -> KafkaOptions { <KafkaOptions>::start_timeout(a, b) }
fn f761(a: KafkaOptions) -> Result_<Kafka> { <Kafka>::start(a) }
fn f762() -> Result_<()> { <Kafka>::prepare() }
fn f763<'s_>(a: &'s_ Kafka) -> &'s_ str { <Kafka>::bootstrap(a) }
fn f764<'s_>(a: &'s_ Kafka, b: &str) -> Option<String> { <Kafka>::listener(a, b) }
fn f765<'s_>(a: &'s_ Kafka, b: &str) -> Option<&'s_ Proxy> { <Kafka>::proxy(a, b) }
fn f766<'s_>(a: &'s_ Kafka) -> bool { <Kafka>::is_external(a) }
fn f767<'s_>(a: &'s_ Kafka) -> Option<&'s_ Path> { <Kafka>::data_dir(a) }
fn f768<'s_>(a: &'s_ Kafka) -> Option<PathBuf> { <Kafka>::log_file(a) }
fn f769<'s_>(a: &'s_ Kafka) -> usize { <Kafka>::forgotten_markers(a) }
fn f770<'s_>(a: &'s_ Kafka) -> Option<i32> { <Kafka>::pid(a) }
fn f771<'s_>(a: &'s_ Kafka) -> Option<Duration> { <Kafka>::start_time(a) }
fn f772<'s_>(a: &'s_ mut Kafka) -> Result_<()> { <Kafka>::stop(a) }
fn f773<'s_>(a: &'s_ mut Kafka) -> Result_<()> { <Kafka>::kill(a) }
fn f774<'s_>(a: &'s_ mut Kafka) -> Result_<()> { <Kafka>::restart(a) }
fn f775<'s_>(a: &'s_ mut Kafka) -> Result_<()> { <Kafka>::pause(a) }
fn f776<'s_>(a: &'s_ mut Kafka) -> Result_<()> { <Kafka>::resume(a) }
fn f777<'s_>(a: &'s_ mut Kafka, b: Duration) -> Result_<()> { <Kafka>::wait_ready(a, b) }
fn f778<'s_>(a: &'s_ Kafka) -> &'s_ Topics { <Kafka>::topics(a) }
fn f779<'s_>(a: &'s_ Kafka, b: &str, c: i32, d: &[(&str, &str)]) -> Result_<()> { <Kafka>::create_topic(a, b, c, d) }
fn f780<'s_>(a: &'s_ Kafka, b: &str, c: impl IntoIterator<Item = NewRecord>) -> Result_<Vec<(i32, i64)>> { <Kafka>::produce(a, b, c) }
fn f781<'s_>(a: &'s_ Kafka) -> Collector { <Kafka>::collector(a) }
fn f782<'s_>(a: &'s_ Kafka, b: &str) -> Result_<Vec<Record>> { <Kafka>::collect(a, b) }
fn f783<'s_>(a: &'s_ Kafka, b: &str, c: Duration, d: impl FnMut(&[Record]) -> bool) -> Result_<Vec<Record>> { <Kafka>::wait_until(a, b, c, d) }
fn f784(a: impl Into<Vec<u8>>, b: impl Into<Vec<u8>>) -> NewRecord { <NewRecord>::new(a, b) }
fn f785(a: impl Into<Vec<u8>>) -> NewRecord { <NewRecord>::keyless(a) }
fn f786(a: impl Into<Vec<u8>>) -> NewRecord { <NewRecord>::tombstone(a) }
fn f787(a: NewRecord, b: i64) -> NewRecord { <NewRecord>::at(a, b) }
fn f788(a: NewRecord, b: i32) -> NewRecord { <NewRecord>::partition(a, b) }
fn f789(a: NewRecord, b: impl Into<String>, c: impl Into<Vec<u8>>) -> NewRecord { <NewRecord>::header(a, b, c) }
fn f790(a: NewRecord, b: impl Into<String>) -> NewRecord { <NewRecord>::null_header(a, b) }
fn f791(a: &str, b: &str) -> Result_<Transaction> { <Transaction>::begin(a, b) }
fn f792<'s_>(a: &'s_ Transaction, b: &str, c: impl IntoIterator<Item = NewRecord>) -> Result_<Vec<(i32, i64)>> { <Transaction>::send(a, b, c) }
fn f793(a: Transaction) -> Result_<()> { <Transaction>::commit(a) }
fn f794(a: Transaction) -> Result_<()> { <Transaction>::abort(a) }
const fn f795(a: Duration, b: Duration) -> Link { <Link>::remote(a, b) }
fn f796() -> Result_<Proxy> { <Proxy>::start() }
fn f797<'s_>(a: &'s_ Proxy) -> SocketAddr { <Proxy>::address(a) }
fn f798<'s_>(a: &'s_ Proxy, b: SocketAddr) { <Proxy>::lead_to(a, b) }
fn f799<'s_>(a: &'s_ Proxy, b: Link) { <Proxy>::set(a, b) }
fn f800<'s_>(a: &'s_ Proxy) -> usize { <Proxy>::connections(a) }
fn f801<'s_>(a: &'s_ Proxy) -> BTreeMap<i16, u64> { <Proxy>::take_request_counts(a) }
fn f802<'s_>(a: &'s_ Proxy) -> usize { <Proxy>::take_response_bytes(a) }
fn f803(a: Exit) -> bool { <Exit>::is_success(a) }
fn f804(a: impl Into<String>) -> Topics { <Topics>::new(a) }
fn f805<'s_>(a: &'s_ Topics, b: &str, c: i32, d: &[(&str, &str)]) -> Result_<()> { <Topics>::create(a, b, c, d) }
fn f806<'s_>(a: &'s_ Topics, b: &str) -> Result_<()> { <Topics>::delete(a, b) }
fn f807<'s_>(a: &'s_ Topics) -> Result_<Vec<String>> { <Topics>::list(a) }
fn f808<'s_>(a: &'s_ Topics, b: &str) -> Result_<i32> { <Topics>::partitions(a, b) }
fn f809<'s_>(a: &'s_ Topics, b: &str) -> Result_<BTreeMap<String, String>> { <Topics>::configs(a, b) }
fn f810<'s_>(a: &'s_ Topics, b: &str, c: &[(&str, &str)]) -> Result_<()> { <Topics>::replace_configs(a, b, c) }
fn f811<'s_>(a: &'s_ Topics, b: &str) -> Result_<BTreeMap<i32, i64>> { <Topics>::end_offsets(a, b) }
fn f812<'s_>(a: &'s_ Topics, b: &str) -> Result_<BTreeMap<i32, i64>> { <Topics>::last_stable_offsets(a, b) }
fn f813<'s_>(a: &'s_ Topics, b: &str, c: &str) -> Result_<BTreeMap<i32, i64>> { <Topics>::committed_offsets(a, b, c) }
fn f814<'s_>(a: &'s_ Topics, b: &str, c: impl IntoIterator<Item = NewRecord>) -> Result_<Vec<(i32, i64)>> { <Topics>::produce(a, b, c) }
fn f815(a: OldMarkers) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f816(a: Aging) -> impl Clone + Default + Debug + Send + Sync { a }
fn f817(a: Backlog_) -> impl Debug + Send + Sync { a }
fn f818(a: KillLoop) -> impl Debug { a }
fn f819(a: KillReport) -> impl Clone + Debug + Send + Sync { a }
fn f820(a: ChildApp) -> impl Clone + Debug + Send + Sync { a }
fn f821(a: RunningApp) -> impl Debug + Send + Sync { a }
fn f822(a: Isolation_) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f823(a: Record) -> impl Clone + Eq + PartialEq + Debug + Display + Send + Sync { a }
fn f824(a: Collector) -> impl Clone + Debug + Send + Sync { a }
fn f825(a: Following) -> impl Send + Sync { a }
fn f826(a: KafkaCluster) -> impl Debug + Send + Sync { a }
fn f827(a: Profile) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f828(a: Listener) -> impl Clone + Debug + Send + Sync { a }
fn f829(a: Mirror) -> impl Debug + Send + Sync { a }
fn f830(a: KafkaOptions) -> impl Clone + Default + Debug + Send + Sync { a }
fn f831(a: Kafka) -> impl Debug + Send + Sync { a }
fn f832(a: NewRecord) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f833(a: Transaction) -> impl Debug + Send + Sync { a }
fn f834(a: Link) -> impl Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f835(a: Proxy) -> impl Clone + Debug + Send + Sync { a }
fn f836(a: Exit) -> impl Clone + Eq + PartialEq + Debug + Display + Copy + Send + Sync { a }
fn f837(a: Topics) -> impl Clone + Debug + Send + Sync { a }
