// @generated from the rustdoc JSON of commit 3f79804 (docs/compatibility.md). Do not edit.
use crate::{Implementor, is};
use rdkafka::error::{KafkaError};
use serde::de::{DeserializeOwned};
use std::collections::{BTreeMap};
use std::error::{Error};
use std::ffi::{OsString};
use std::fmt::{Debug, Display};
use std::io::{Error as IoError};
use std::net::{SocketAddr};
use std::ops::{Deref, RangeInclusive};
use std::path::{Path, PathBuf};
use std::pin::{Pin};
use std::process::{ExitCode};
use std::sync::{Arc};
use std::sync::mpsc::{Receiver as MpscReceiver};
use std::time::{Duration};
use streams_cli::{Printed, ask, commands, commands_with, main, main_with};
use streams_core::{BoxError, DefaultSerde, Error as CoreError, ProcessResult, SerdeError, SharedSerde, TaskId,
    TopicPartition};
use streams_core::calls::{AsyncCalls, Attempt};
use streams_core::codec::{CodecError};
use streams_core::config::{GroupProtocol, OAuthBearerTokenCallback, ProcessingGuarantee, StreamsConfig};
use streams_core::dead_letters::{FailedRecord, LetterFate, LetterFilter};
use streams_core::fetch::{Fetched, PartitionId};
use streams_core::inspect::{Audit, GroupReport, Holder, IdField, LagReport, LogEnds, RecordState, ResetPlan,
    TransactionReport};
use streams_core::inspect::doctor::{Facts};
use streams_core::kafka::{Applications, AsyncMapper, Health, InputPart, KafkaStreams, LagInfo, Operator, Overview,
    Reprocess, ReprocessPreview, ReprocessWarning, RunReport, RunUntil, State, ThreadFailure, ThreadMetadata,
    ThreadOverview};
use streams_core::kafka::admin::{AdminClient, Isolation, ListedOffset, OffsetSpec, PartitionReplicas, TopicConfig,
    TopicDescription, TopicOperation, TopicSpec};
use streams_core::kafka::consumer::{AssignedPartition, BatchConsumer, CommittedOffset, MAX_BATCH_RECORDS, WakeHandle};
use streams_core::kafka::defaults::{CONSUMER, CONSUMER_MANDATORY, PRODUCER, PRODUCER_MANDATORY};
use streams_core::kafka::errors::{ClientError, ClientErrorKind, Reaction, TxnError, TxnErrorClass, delivery_reaction};
use streams_core::kafka::group::{ClassicMembership, CommandSender, CommittedOffsets, GroupTarget, MembershipConfig,
    OffsetCommitFailure, OffsetCommitter, StreamsMembership, TopicKeeper, WhenEmpty, batch_heads, cluster_metadata,
    committed_offsets, delete_group, describe_classic_group, describe_consumer_group, describe_group,
    describe_transactions, leave_classic, leave_consumer, leave_surplus, list_transactions, producers_of, set_offsets,
    write_abort_marker};
use streams_core::kafka::inspect::{AbortTarget, Aborted, AuditedTopics, Examination, InspectError, Inspector,
    PartitionPart, ReadPart, ReadRecord, Stretch};
use streams_core::kafka::migrate::{LeftStore, Migrate, MigrateError, MigrateReport, MigratedStore};
use streams_core::kafka::producer::{DEFAULT_SEND_WAIT_MS, DeliveryFailure, GroupIdentity, MAX_FAILURES_KEPT, MAX_SLOT,
    OffsetCommit, Reports, SendError, TransactionalProducer};
use streams_core::kafka::properties::{ClientProperties};
use streams_core::kafka::redrive::{Redrive, RedriveError, RedriveReport};
use streams_core::kafka::reset::{Reset, ResetError, ResetTo};
use streams_core::kafka::reshard::{Reshard, ReshardError, ReshardReport, ReshardedStore};
use streams_core::kafka::security::{Security, SecuritySettingError};
use streams_core::kafka::upgrade::{Event, Preview, Upgrade, UpgradeError};
use streams_core::membership::{GroupTopology, MembershipCommand, MembershipError, MembershipEvent};
use streams_core::membership::classic::{TopicsReport};
use streams_core::membership::codec::describe::{DescribedGroup};
use streams_core::membership::codec::describe_classic::{ClassicGroup};
use streams_core::membership::codec::describe_consumer::{ConsumerGroupState};
use streams_core::membership::codec::fetch::{BatchHead};
use streams_core::membership::codec::metadata::{Broker, Metadata};
use streams_core::membership::codec::offset_commit::{CommittedTopic, OffsetCommitRequest};
use streams_core::membership::codec::transactions::{ActiveProducer, DescribedTransaction, ListedTransaction};
use streams_core::metrics::{InputActivity, NodeActivity, RecordFailure, StoreSize, TaskActivity};
use streams_core::operations::{Change as OperationsChange, Changed, Operations, OperationsStatus};
use streams_core::outbox::{Outbox};
use streams_core::processor::{DropReason, ErrorHandlers};
use streams_core::query::{KeyQueryMetadata, LocalStores, QueryError, ReadOnlyKeyValueStore, ReadOnlySessionStore,
    ReadOnlyVersionedStore, ReadOnlyWindowStore, StreamsMetadata};
use streams_core::reshard::{Counts, Obstacle};
use streams_core::restore::{StandbyUpdateListener, StateRestoreListener, StorePosition};
use streams_core::runtime::{CoreStatus, RestoreProgress, StreamThreadExceptionResponse};
use streams_core::snapshots::{SnapshotStore};
use streams_core::topology::{Topology, TopologyError, TopologyLock};
use streams_core::upgrade::{Carry, Disagreement, GroupOffset, GroupType, Outcome as UpgradeOutcome, Plan as UpgradePlan,
    SavedError, Step as UpgradeStep};
use streams_dsl::{KStream, TransactionalLoop};
use streams_http::{HealthSource, StateServer};
use streams_outbox::{Calls, Database, OutboxError, OutboxSource, Provider, ProviderMapper, Relay, RelayConfig,
    RelayWorker};
use streams_outbox::relay::{EVENT_ID_HEADER as RELAY_EVENT_ID_HEADER, SourceSettings};
use streams_outbox::relay::choose::{Retry};
use streams_outbox::relay::steps::{Effect as StepsEffect};
use streams_state::{StateError, StoreMetadata, StoredRow, StoredStore, StoredTask};
use streams_testkit::{BOOTSTRAP_VARIABLE, Backlog, ChildApp, Collector, Error as TestkitError, Exit, Following,
    Isolation as TestkitIsolation, Kafka, KafkaCluster, KafkaOptions, KillLoop, KillReport, Link, Listener, NewRecord as
    TestkitNewRecord, Profile, Proxy, Record as TestkitRecord, Result as TestkitResult, RunningApp, Seeded, Topics as
    TestkitTopics, Transaction as TestkitTransaction, freeze, is_child_of_test, latest_by_key, thaw, wait_until};
use tokio::sync::watch::{Receiver};

fn f0(a: ReshardError) -> impl From<CodecError> { a }
fn f1(a: impl Into<ClientProperties>) -> Result<AdminClient, ClientError> { AdminClient::new(a) }
fn f2(a: &AdminClient, b: &[TopicSpec], c: u64) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> { a.create_topics(b, c) }
fn f3(a: &AdminClient, b: &[&str], c: u64) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> { a.delete_topics(b, c) }
fn f4(a: &AdminClient, b: &[&str], c: u64) -> Result<Vec<(String, Result<TopicDescription, ClientError>)>, ClientError> { a.describe_topics(b, c) }
fn f5(a: &AdminClient, b: TopicOperation, c: &[&str], d: u64) -> Result<Vec<String>, ClientError> { a.forbidden(b, c, d) }
fn f6(a: &AdminClient, b: &str, c: u64) -> Result<BTreeMap<String, TopicConfig>, ClientError> { a.describe_configs(b, c) }
fn f7(a: &AdminClient, b: &[&str], c: u64) -> Result<Vec<(String, Result<BTreeMap<String, TopicConfig>, ClientError>)>, ClientError> { a.describe_configs_of(b, c) }
fn f8(a: &AdminClient, b: &str, c: u64) -> Result<BTreeMap<String, TopicConfig>, ClientError> { a.describe_group_configs(b, c) }
fn f9(a: &AdminClient, b: i32, c: u64) -> Result<BTreeMap<String, TopicConfig>, ClientError> { a.describe_broker_configs(b, c) }
fn f10(a: &AdminClient, b: &[(TopicPartition, i64)], c: u64) -> Result<Vec<(TopicPartition, Result<i64, ClientError>)>, ClientError> { a.delete_records(b, c) }
fn f11(a: &AdminClient, b: &[TopicPartition], c: OffsetSpec, d: Isolation, e: u64) -> Result<Vec<(TopicPartition, ListedOffset)>, ClientError> { a.list_offsets(b, c, d, e) }
fn f12(a: &AdminClient, b: u64) -> Result<Vec<(String, i32)>, ClientError> { a.list_topics(b) }
fn f13(a: AdminClient) -> impl Clone + Send + Sync + Debug { a }
fn f14(a: &Isolation) { match a { Isolation::ReadUncommitted => (), Isolation::ReadCommitted => () } }
fn f15(a: Isolation) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f16(offset: i64, leader_epoch: i32) -> ListedOffset { ListedOffset { offset, leader_epoch } }
fn f17(a: ListedOffset) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f18(a: &OffsetSpec) { match a { OffsetSpec::Earliest => (), OffsetSpec::Latest => (), OffsetSpec::Timestamp(a) => is::<&i64>(a) } }
fn f19(a: OffsetSpec) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f20(assigned: usize, in_sync: usize) -> PartitionReplicas { PartitionReplicas { assigned, in_sync } }
fn f21(a: PartitionReplicas) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f22(value: Option<String>, is_default: bool) -> TopicConfig { TopicConfig { value, is_default } }
fn f23(a: TopicConfig) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f24(topic_id: [u8; 16], partitions: i32, internal: bool, replicas: Vec<PartitionReplicas>) -> TopicDescription { TopicDescription { topic_id, partitions, internal, replicas } }
fn f25(a: TopicDescription) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f26(a: &TopicOperation) { match a { TopicOperation::Read => (), TopicOperation::Write => (), TopicOperation::Describe => () } }
fn f27(a: TopicOperation) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f28(name: String, partitions: i32, replication_factor: i32, configs: Vec<(String, String)>) -> TopicSpec { TopicSpec { name, partitions, replication_factor, configs } }
fn f29(a: TopicSpec) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f30(a: Option<u64>, b: impl IntoIterator<Item = (Topology, StreamsConfig)>) -> ProcessResult<Applications> { Applications::new(a, b) }
fn f31<'s>(a: &'s Applications) -> impl Iterator<Item = (&'s str, &'s KafkaStreams)> { a.iter() }
fn f32<'s>(a: &'s Applications, b: &str) -> Option<&'s KafkaStreams> { a.get(b) }
fn f33(a: &Applications) -> ProcessResult { a.start() }
fn f34(a: &Applications, b: Duration) -> bool { a.close(b) }
fn f35(a: Applications) -> impl Send + Sync { a }
fn f36(topic: String, partition: i32, start_offset: i64, id: PartitionId, incarnation: u64) -> AssignedPartition { AssignedPartition { topic, partition, start_offset, id, incarnation } }
fn f37(a: AssignedPartition) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f38(a: &BatchConsumer, b: &[TopicPartition], c: u64) -> Result<Vec<(TopicPartition, Option<CommittedOffset>)>, ClientError> { a.committed(b, c) }
fn f39(a: &BatchConsumer, b: &[TopicPartition], c: OffsetSpec, d: Isolation, e: u64) -> Result<Vec<(TopicPartition, ListedOffset)>, ClientError> { a.list_offsets(b, c, d, e) }
fn f40(a: &BatchConsumer, b: &[&str], c: u64) -> Result<Vec<(String, Result<TopicDescription, ClientError>)>, ClientError> { a.metadata(b, c) }
fn f41(a: impl Into<ClientProperties>) -> Result<BatchConsumer, ClientError> { BatchConsumer::new(a) }
fn f42<'t>(a: &mut BatchConsumer, b: impl IntoIterator<Item = &'t str>) { a.know(b) }
fn f43(a: &mut BatchConsumer, b: &[AssignedPartition]) -> Result<(), ClientError> { a.assign(b) }
fn f44(a: &mut BatchConsumer, b: &[AssignedPartition]) -> Result<(), ClientError> { a.incremental_assign(b) }
fn f45(a: &mut BatchConsumer, b: &[PartitionId]) -> Result<(), ClientError> { a.incremental_unassign(b) }
fn f46(a: &mut BatchConsumer, b: &[PartitionId]) { a.pause(b) }
fn f47(a: &mut BatchConsumer, b: &[PartitionId]) { a.resume(b) }
fn f48(a: &mut BatchConsumer, b: usize, c: u64, d: &mut Vec<Fetched>) -> Result<usize, ClientError> { a.fetch(b, c, d) }
fn f49(a: &BatchConsumer) -> WakeHandle { a.wake_handle() }
fn f50(a: &BatchConsumer) -> Option<String> { a.take_statistics() }
fn f51(a: BatchConsumer) -> impl Send + Debug { a }
fn f52(a: &WakeHandle) { a.wake() }
fn f53(a: WakeHandle) -> impl Clone + Send + Sync + Debug { a }
fn f54(offset: i64, leader_epoch: i32, metadata: String) -> CommittedOffset { CommittedOffset { offset, leader_epoch, metadata } }
fn f55(a: CommittedOffset) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f56(operation: &'static str, subject: String, kind: ClientErrorKind, code: i32, name: String, message: String) -> ClientError { ClientError { operation, subject, kind, code, name, message } }
fn f57(a: ClientError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f58(a: InspectError) -> impl From<ClientError> { a }
fn f59(a: ReshardError) -> impl From<ClientError> { a }
fn f60(a: UpgradeError) -> impl From<ClientError> { a }
fn f61(a: &ClientErrorKind) { match a { ClientErrorKind::Invalid => (), ClientErrorKind::TimedOut => (), ClientErrorKind::Denied(a) => is::<&&'static str>(a), ClientErrorKind::UnknownTopic => (), ClientErrorKind::TopicExists => (), ClientErrorKind::OutOfRange => (), ClientErrorKind::Authentication => (), ClientErrorKind::Fatal => (), ClientErrorKind::Other => (), _ => () } }
fn f62(a: ClientErrorKind) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f63(a: &Reaction) { match a { Reaction::Again => (), Reaction::AbortAndRewind => (), Reaction::AbortAndRejoin => (), Reaction::AbortAndStop => (), Reaction::ReplaceProducer => (), Reaction::Stop => (), Reaction::Ignore => () } }
fn f64(a: Reaction) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f65(call: &'static str, code: i32, name: String, message: String, class: TxnErrorClass) -> TxnError { TxnError { call, code, name, message, class } }
fn f66(a: &TxnError) -> bool { a.is_fenced() }
fn f67(a: &TxnError) -> Reaction { a.reaction() }
fn f68(a: TxnError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f69(a: UpgradeError) -> impl From<TxnError> { a }
fn f70(a: &TxnErrorClass) { match a { TxnErrorClass::Fatal => (), TxnErrorClass::Abortable => (), TxnErrorClass::Retriable => (), TxnErrorClass::Other => () } }
fn f71(a: TxnErrorClass) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f72(a: i32) -> Reaction { delivery_reaction(a) }
fn f73(identity: String, session_timeout_ms: i32, heartbeat_interval_ms: i64, standby_replicas: usize, topics: Arc<dyn TopicKeeper>) -> ClassicMembership { ClassicMembership { identity, session_timeout_ms, heartbeat_interval_ms, standby_replicas, topics } }
fn f74(a: ClassicMembership) -> impl Clone + Send + Sync + Debug { a }
fn f75(a: &CommandSender, b: MembershipCommand) { a.send(b) }
fn f76(a: &CommandSender, b: u64, c: Vec<TaskId>, d: Vec<TaskId>) { a.owned(b, c, d) }
fn f77(a: &CommandSender) -> OffsetCommitter { a.offsets() }
fn f78(a: &CommandSender) { a.alive() }
fn f79(a: &CommandSender, b: bool, c: Duration) -> bool { a.leave(b, c) }
fn f80(a: CommandSender) -> impl Send + Sync + Debug { a }
fn f81(bootstrap: String, group_id: String, client_id: String, security: Security, request_timeout_ms: u64) -> GroupTarget { GroupTarget { bootstrap, group_id, client_id, security, request_timeout_ms } }
fn f82(a: impl Into<String>, b: impl Into<String>) -> GroupTarget { GroupTarget::new(a, b) }
fn f83(a: GroupTarget) -> impl Clone + Send + Sync + Debug { a }
fn f84(target: GroupTarget, member_id: String, process_id: String, instance_id: Option<String>, rack_id: Option<String>, client_tags: Vec<(String, String)>, endpoint: Option<(String, u16)>, rebalance_timeout_ms: i32, max_poll_interval_ms: i64, heartbeat_max_ms: Option<i64>, topology: GroupTopology, protocol: GroupProtocol, classic: Option<ClassicMembership>) -> MembershipConfig { MembershipConfig { target, member_id, process_id, instance_id, rack_id, client_tags, endpoint, rebalance_timeout_ms, max_poll_interval_ms, heartbeat_max_ms, topology, protocol, classic } }
fn f85(a: GroupTarget, b: impl Into<String>, c: impl Into<String>, d: GroupTopology) -> MembershipConfig { MembershipConfig::new(a, b, c, d) }
fn f86(a: MembershipConfig) -> impl Clone + Send + Sync + Debug { a }
fn f87(a: &OffsetCommitFailure) { match a { OffsetCommitFailure::NotSent(a) => is::<&String>(a), OffsetCommitFailure::Unknown(a) => is::<&String>(a) } }
fn f88(a: OffsetCommitFailure) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f89(a: &OffsetCommitter, b: OffsetCommitRequest, c: Duration) -> Result<Vec<CommittedTopic>, OffsetCommitFailure> { a.commit(b, c) }
fn f90(a: OffsetCommitter) -> impl Clone + Send + Sync + Debug { a }
fn f91() -> StreamsMembership { StreamsMembership }
fn f92(a: MembershipConfig) -> Result<(MpscReceiver<MembershipEvent>, CommandSender), MembershipError> { StreamsMembership::start(a) }
fn f93(a: StreamsMembership) -> impl Send + Sync + Debug { a }
fn f94(a: &GroupTarget, b: &TopicPartition, c: i64, d: u64, e: impl FnMut(&BatchHead) -> bool) -> Result<bool, MembershipError> { batch_heads(a, b, c, d, e) }
fn f95(a: &GroupTarget, b: &[&str], c: bool) -> Result<Metadata, MembershipError> { cluster_metadata(a, b, c) }
fn f96(a: &GroupTarget, b: &Broker, c: Vec<String>) -> Result<Vec<DescribedTransaction>, MembershipError> { describe_transactions(a, b, c) }
fn f97(a: &GroupTarget, b: &[&str]) -> Result<Vec<(Broker, ListedTransaction)>, MembershipError> { list_transactions(a, b) }
fn f98(a: &GroupTarget, b: &TopicPartition) -> Result<Vec<ActiveProducer>, MembershipError> { producers_of(a, b) }
fn f99(a: &GroupTarget, b: &TopicPartition, c: i64, d: i16, e: i32) -> Result<(), MembershipError> { write_abort_marker(a, b, c, d, e) }
fn f100<S_: TopicKeeper>(a: &S_, b: u64) -> TopicsReport { <S_ as TopicKeeper>::look(a, b) }
fn f101<S_: TopicKeeper>(a: &S_, b: u64) -> Option<u32> { <S_ as TopicKeeper>::group_standbys(a, b) }
impl<S_> TopicKeeper for Implementor<S_> where Self: Debug + Send + Sync { fn look(self: &Self, _: u64) -> TopicsReport { loop {} } fn group_standbys(self: &Self, _: u64) -> Option<u32> { loop {} } }
fn f103(a: &GroupTarget) -> Result<DescribedGroup, MembershipError> { describe_group(a) }
fn f104(a: &GroupTarget, b: &str) -> Result<(), MembershipError> { leave_classic(a, b) }
fn f105(a: &GroupTarget, b: &str) -> Result<(), MembershipError> { leave_consumer(a, b) }
fn f106(a: &GroupTarget, b: &str) -> Result<(), MembershipError> { leave_surplus(a, b) }
fn f107(offsets: Vec<GroupOffset>, undecided: Vec<TopicPartition>) -> CommittedOffsets { CommittedOffsets { offsets, undecided } }
fn f108(a: CommittedOffsets) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f109(a: &WhenEmpty) { match a { WhenEmpty::Done => (), WhenEmpty::HasMembers => () } }
fn f110(a: WhenEmpty) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f111(a: &GroupTarget, b: Option<&[TopicPartition]>) -> Result<CommittedOffsets, MembershipError> { committed_offsets(a, b) }
fn f112(a: &GroupTarget) -> Result<WhenEmpty, MembershipError> { delete_group(a) }
fn f113(a: &GroupTarget) -> Result<ClassicGroup, MembershipError> { describe_classic_group(a) }
fn f114(a: &GroupTarget) -> Result<Option<ConsumerGroupState>, MembershipError> { describe_consumer_group(a) }
fn f115(a: &GroupTarget, b: &[GroupOffset]) -> Result<WhenEmpty, MembershipError> { set_offsets(a, b) }
fn f116(a: &Inspector, b: &Examination) -> Result<Facts, InspectError> { a.examine(b) }
fn f117(a: &Inspector, b: &ReadPart) -> Result<Vec<PartitionPart>, InspectError> { a.read(b) }
fn f118(a: &Inspector, b: &ReadPart, c: impl Fn(&ReadRecord) -> bool) -> Result<Vec<PartitionPart>, InspectError> { a.read_where(b, c) }
fn f119(a: &Inspector, b: &AuditedTopics) -> Result<Audit, InspectError> { a.audit(b) }
fn f120(a: &Inspector, b: bool) -> Result<Vec<TransactionReport>, InspectError> { a.transactions(b) }
fn f121(a: &Inspector, b: &str) -> Result<Vec<Holder>, InspectError> { a.holders_of(b) }
fn f122(a: &Inspector, b: &AbortTarget, c: bool) -> Result<Aborted, InspectError> { a.abort(b, c) }
fn f123(a: &StreamsConfig) -> Result<Inspector, InspectError> { Inspector::new(a) }
fn f124(a: Inspector, b: u64) -> Inspector { a.within_ms(b) }
fn f125(a: &Inspector) -> Result<LagReport, InspectError> { a.lag() }
fn f126(a: &Inspector) -> Result<GroupReport, InspectError> { a.tasks() }
fn f127(a: Inspector) -> impl Send + Sync + Debug { a }
fn f128(topology: Option<Topology>, outputs: Vec<String>, readers: Vec<String>, sample: i64, id: Option<IdField>) -> Examination { Examination { topology, outputs, readers, sample, id } }
fn f129(a: Examination) -> impl Clone + Default + Send + Sync + Debug { a }
fn f130(a: &InspectError) { match a { InspectError::NoGroup(a) => is::<&String>(a), InspectError::NoTopic(a) => is::<&String>(a), InspectError::NoTransaction(a) => is::<&String>(a), InspectError::NothingOpen(a) => is::<&String>(a), InspectError::Fencing { transactional_id, source } => is::<(&String, &TxnError)>((transactional_id, source)), InspectError::Topology(a) => is::<&String>(a), InspectError::Group(a) => is::<&MembershipError>(a), InspectError::Topics(a) => is::<&ClientError>(a), InspectError::Reading(a) => is::<&UpgradeError>(a), _ => () } }
fn f131(a: InspectError) -> impl From<ClientError> + From<UpgradeError> + From<MembershipError> + Send + Sync + Error + Debug + Display { a }
fn f132(inputs: Vec<String>, outputs: Vec<String>, input_id: IdField, output_id: IdField, from_ms: Option<i64>, to_ms: Option<i64>, once: bool) -> AuditedTopics { AuditedTopics { inputs, outputs, input_id, output_id, from_ms, to_ms, once } }
fn f133(a: AuditedTopics) -> impl Clone + Send + Sync + Debug { a }
fn f134(partition: i32, ends: LogEnds, held_by: Vec<Holder>, records: Vec<ReadRecord>) -> PartitionPart { PartitionPart { partition, ends, held_by, records } }
fn f135(a: PartitionPart) -> impl Clone + Send + Sync + Debug { a }
fn f136(topic: String, partitions: Vec<i32>, from: Stretch, limit: usize, uncommitted: bool) -> ReadPart { ReadPart { topic, partitions, from, limit, uncommitted } }
fn f137(a: ReadPart) -> impl Clone + Send + Sync + Debug { a }
fn f138(offset: i64, timestamp_ms: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Vec<(String, Option<Vec<u8>>)>, state: RecordState, producer_id: Option<i64>) -> ReadRecord { ReadRecord { offset, timestamp_ms, key, value, headers, state, producer_id } }
fn f139(a: ReadRecord) -> impl Clone + Send + Sync + Debug { a }
fn f140(a: &Stretch) { match a { Stretch::Beginning => (), Stretch::Offset(a) => is::<&i64>(a), Stretch::Last(a) => is::<&i64>(a), Stretch::Since(a) => is::<&i64>(a) } }
fn f141(a: Stretch) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f142(a: &AbortTarget) { match a { AbortTarget::Id(a) => is::<&String>(a), AbortTarget::Holder(a) => is::<&TopicPartition>(a) } }
fn f143(a: AbortTarget) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f144(a: &Aborted) { match a { Aborted::Transaction(a) => is::<&TransactionReport>(a), Aborted::Hanging(a) => is::<&Holder>(a) } }
fn f145(a: Aborted) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f146<'life0, 'async_trait, K, V, S_: AsyncMapper<K, V>>(a: &'life0 S_, b: K, c: V, d: Attempt) -> Pin<Box<dyn Future<Output = Result<S_::Output, BoxError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as AsyncMapper<K, V>>::map(a, b, c, d) }
impl<K, V, S_, Output_> AsyncMapper<K, V> for Implementor<(S_, Output_)> where Self: Send + Sync { type Output = Output_; fn map<'life0, 'async_trait>(self: &'life0 Self, _: K, _: V, _: Attempt) -> Pin<Box<dyn Future<Output = Result<Self::Output, BoxError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } }
fn f148(a: Topology, b: StreamsConfig) -> Migrate { Migrate::new(a, b) }
fn f149(a: Migrate, b: usize) -> Migrate { a.transaction_bytes(b) }
fn f150(a: &Migrate) -> Result<MigrateReport, MigrateError> { a.preview() }
fn f151(a: &Migrate) -> Result<MigrateReport, MigrateError> { a.run() }
fn f152(a: Migrate) -> impl Clone + Send + Sync { a }
fn f153(store: String, reason: &'static str) -> LeftStore { LeftStore { store, reason } }
fn f154(a: LeftStore) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f155(a: &MigrateError) { match a { MigrateError::Row { changelog, offset, source } => is::<(&TopicPartition, &i64, &SerdeError)>((changelog, offset, source)), MigrateError::Disturbed(a) => is::<&TopicPartition>(a), MigrateError::MissingTopic(a) => is::<&String>(a), MigrateError::Sending(a) => is::<&String>(a), MigrateError::Brokers(a) => is::<&UpgradeError>(a), MigrateError::Topology(a) => is::<&TopologyError>(a), _ => () } }
fn f156(a: MigrateError) -> impl From<UpgradeError> + From<TopologyError> + Send + Sync + Error + Debug + Display { a }
fn f157(a: &MigrateReport) { is::<&bool>(&a.applied); is::<&Vec<MigratedStore>>(&a.stores); is::<&Vec<LeftStore>>(&a.left); }
fn f158(a: &MigrateReport) -> bool { a.is_complete() }
fn f159(a: MigrateReport) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f160(store: String, old_rows: u64) -> MigratedStore { MigratedStore { store, old_rows } }
fn f161(a: MigratedStore) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f162(a: &TransactionalProducer, b: u64) -> Result<(), TxnError> { a.init_transactions(b) }
fn f163(a: &TransactionalProducer) -> Result<u32, TxnError> { a.begin() }
fn f164(a: &TransactionalProducer, b: &[OffsetCommit], c: &GroupIdentity, d: u64) -> Result<(), TxnError> { a.send_offsets(b, c, d) }
fn f165(a: &TransactionalProducer, b: u64) -> Result<(), TxnError> { a.commit(b) }
fn f166(a: &TransactionalProducer, b: u64) -> Result<(), TxnError> { a.abort(b) }
fn f167(a: impl Into<ClientProperties>) -> Result<TransactionalProducer, TxnError> { TransactionalProducer::new(a) }
fn f168(a: TransactionalProducer, b: u64) -> TransactionalProducer { a.with_send_wait_ms(b) }
fn f169(a: &TransactionalProducer) -> u32 { a.epoch() }
fn f170(a: &mut TransactionalProducer, b: &Outbox) -> Result<usize, SendError> { a.send_all(b) }
fn f171(a: &mut TransactionalProducer, b: &Outbox, c: usize) -> Result<usize, SendError> { a.send_from(b, c) }
fn f172(a: &TransactionalProducer, b: u64) -> Result<(), TxnError> { a.flush(b) }
fn f173(a: &TransactionalProducer, b: u32) -> Reports { a.reports(b) }
fn f174(a: &TransactionalProducer, b: &Reports) -> u64 { a.unreported(b) }
fn f175(a: &TransactionalProducer) -> Option<TxnError> { a.fatal_error() }
fn f176(a: &TransactionalProducer) -> usize { a.outstanding() }
fn f177(a: &TransactionalProducer) -> Option<String> { a.take_statistics() }
fn f178(a: TransactionalProducer) -> impl Send + Debug { a }
fn f179(group_id: String, member_id: String, member_epoch: i32, instance_id: Option<String>) -> GroupIdentity { GroupIdentity { group_id, member_id, member_epoch, instance_id } }
fn f180(a: GroupIdentity) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f181(topic: String, partition: i32, offset: i64, leader_epoch: i32, metadata: String) -> OffsetCommit { OffsetCommit { topic, partition, offset, leader_epoch, metadata } }
fn f182(a: OffsetCommit) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f183(index: usize, topic: String, partition: i32, code: i32, name: String, message: String, class: TxnErrorClass) -> SendError { SendError { index, topic, partition, code, name, message, class } }
fn f184(a: SendError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f185(a: Vec<(String, String)>, b: Option<&OAuthBearerTokenCallback>) -> ClientProperties { ClientProperties::new(a, b) }
fn f186(a: &ClientProperties, b: Vec<(String, String)>) -> ClientProperties { a.with(b) }
fn f187<'s>(a: &'s ClientProperties, b: &str) -> Option<&'s str> { a.get(b) }
fn f188<'s>(a: &'s ClientProperties) -> Option<&'s OAuthBearerTokenCallback> { a.tokens() }
fn f189(a: ClientProperties) -> impl Clone + Default + From<&'static Vec<(String, String)>> + From<&'static [(String, String)]> + From<&'static ClientProperties> + From<Vec<(String, String)>> + PartialEq + Send + Sync + Debug + Deref { a }
fn f190<const N: usize>(a: ClientProperties) -> impl From<&'static [(String, String); N]> { a }
fn f191(a: StreamsConfig) -> Redrive { Redrive::new(a) }
fn f192(a: Redrive, b: LetterFilter) -> Redrive { a.only(b) }
fn f193(a: &Redrive, b: impl FnMut(&FailedRecord, LetterFate)) -> Result<RedriveReport, RedriveError> { a.list(b) }
fn f194(a: &Redrive) -> Result<RedriveReport, RedriveError> { a.preview() }
fn f195(a: &Redrive) -> Result<RedriveReport, RedriveError> { a.run() }
fn f196(a: Redrive) -> impl Clone + Send + Sync + Debug { a }
fn f197(a: &RedriveError) { match a { RedriveError::NoTopic => (), RedriveError::MissingTopic(a) => is::<&String>(a), RedriveError::Reading(a) => is::<&UpgradeError>(a), RedriveError::Sending(a) => is::<&String>(a), _ => () } }
fn f198(a: RedriveError) -> impl From<UpgradeError> + Send + Sync + Error + Debug + Display { a }
fn f199(a: ReshardError) -> impl From<RedriveError> { a }
fn f200(topic: String, is_done: bool, sent: BTreeMap<String, u64>, sent_before: u64, left_out: u64, without_record: u64, without_topic: BTreeMap<String, u64>) -> RedriveReport { RedriveReport { topic, is_done, sent, sent_before, left_out, without_record, without_topic } }
fn f201(a: RedriveReport) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f202(a: &Topology, b: &StreamsConfig, c: &str, d: RunUntil) -> Reprocess { Reprocess::new(a, b, c, d) }
fn f203(a: Reprocess, b: impl Into<String>) -> Reprocess { a.output_suffix(b) }
fn f204(a: Reprocess, b: impl Into<String>, c: impl Into<String>) -> Reprocess { a.output(b, c) }
fn f205(a: Reprocess) -> Reprocess { a.allow_dynamic_sinks() }
fn f206(a: &Reprocess) -> ProcessResult<ReprocessPreview> { a.preview() }
fn f207(a: &Reprocess) -> ProcessResult<KafkaStreams> { a.streams() }
fn f208<'s>(a: &'s Reprocess) -> &'s RunUntil { a.until() }
fn f209(a: &Reprocess) -> Result<RunReport, Arc<CoreError>> { a.run() }
fn f210(a: Reprocess) -> impl Clone + Send + Sync { a }
fn f211(oldest: i64, begin: i64, end: i64) -> InputPart { InputPart { oldest, begin, end } }
fn f212(a: InputPart) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f213(application_id: String, inputs: BTreeMap<TopicPartition, InputPart>, outputs: Vec<String>, warnings: Vec<ReprocessWarning>) -> ReprocessPreview { ReprocessPreview { application_id, inputs, outputs, warnings } }
fn f214(a: ReprocessPreview) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f215(a: &ReprocessWarning) { match a { ReprocessWarning::InputGone { partition, oldest } => is::<(&TopicPartition, &i64)>((partition, oldest)), ReprocessWarning::InputCompacted { topic } => is::<&String>(topic), ReprocessWarning::OutputShared { topic } => is::<&String>(topic), ReprocessWarning::OutputMissing { topic } => is::<&String>(topic), ReprocessWarning::OutputDeleted { topic, retention_ms } => is::<(&String, &i64)>((topic, retention_ms)), ReprocessWarning::OneProcess => (), _ => () } }
fn f216(a: ReprocessWarning) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f217(a: StreamsConfig) -> Reset { Reset::new(a) }
fn f218(a: Reset, b: ResetTo) -> Reset { a.to(b) }
fn f219(a: Reset, b: TopologyLock) -> Reset { a.lock(b) }
fn f220(a: Reset, b: impl Into<String>) -> Reset { a.own(b) }
fn f221(a: &Reset) -> Result<ResetPlan, ResetError> { a.plan() }
fn f222(a: &Reset) -> Result<ResetPlan, ResetError> { a.apply() }
fn f223(a: Reset) -> impl Clone + Send + Sync + Debug { a }
fn f224(a: &ResetError) { match a { ResetError::Brokers(a) => is::<&UpgradeError>(a), ResetError::State(a) => is::<&StateError>(a), ResetError::Unfinished(a) => is::<&Box<ResetError>>(a), _ => () } }
fn f225(a: ResetError) -> impl From<UpgradeError> + From<StateError> + Send + Sync + Error + Debug + Display { a }
fn f226(a: &ResetTo) { match a { ResetTo::Earliest => (), ResetTo::Latest => (), ResetTo::Time(a) => is::<&i64>(a) } }
fn f227(a: ResetTo) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f228(a: Topology, b: StreamsConfig, c: impl Into<String>) -> Reshard { Reshard::new(a, b, c) }
fn f229(a: Reshard, b: impl Into<String>, c: impl Into<String>) -> Reshard { a.input(b, c) }
fn f230(a: Reshard, b: i64) -> Reshard { a.overlap_ms(b) }
fn f231(a: Reshard) -> Reshard { a.leave_dead_letters() }
fn f232(a: Reshard) -> Reshard { a.replace() }
fn f233(a: &Reshard, b: Option<i32>) -> Result<ReshardReport, ReshardError> { a.preview(b) }
fn f234(a: &Reshard, b: impl FnMut(&ReshardedStore)) -> Result<ReshardReport, ReshardError> { a.run(b) }
fn f235(a: Reshard) -> impl Clone + Send + Sync { a }
fn f236(a: &ReshardError) { match a { ReshardError::Obstacles(a) => is::<&Vec<Obstacle>>(a), ReshardError::Disturbed(a) => is::<&String>(a), ReshardError::Topology(a) => is::<&TopologyError>(a), ReshardError::Clocks(a) => is::<&CodecError>(a), ReshardError::Cluster(a) => is::<&UpgradeError>(a), ReshardError::DeadLetters(a) => is::<&RedriveError>(a), ReshardError::Topics(a) => is::<&ClientError>(a), _ => () } }
fn f237(a: ReshardError) -> impl From<CodecError> + From<ClientError> + From<RedriveError> + From<UpgradeError> + From<TopologyError> + Send + Sync + Error + Debug + Display { a }
fn f238(a: &ReshardReport) { is::<&String>(&a.application_id); is::<&bool>(&a.applied); is::<&Vec<ReshardedStore>>(&a.stores); is::<&Vec<String>>(&a.warnings); is::<&Vec<Obstacle>>(&a.obstacles); }
fn f239(a: ReshardReport) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f240(store: String, partitions: Counts, records: u64) -> ReshardedStore { ReshardedStore { store, partitions, records } }
fn f241(a: ReshardedStore) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f242() -> Security { Security::plaintext() }
fn f243(a: &[(String, String)], b: Option<&OAuthBearerTokenCallback>) -> Result<Security, SecuritySettingError> { Security::from_properties(a, b) }
fn f244(a: Security) -> impl Clone + Send + Sync + Debug { a }
fn f245(key: &'static str, reason: String) -> SecuritySettingError { SecuritySettingError { key, reason } }
fn f246(a: SecuritySettingError) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f247(current_offset_position: i64, end_offset_position: i64, offset_lag: i64) -> LagInfo { LagInfo { current_offset_position, end_offset_position, offset_lag } }
fn f248(a: LagInfo) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f249(a: Operator) -> impl Clone + Send + Sync + Operations { a }
fn f250(a: &Overview) { is::<&i64>(&a.at_ms); is::<&String>(&a.application_id); is::<&ProcessingGuarantee>(&a.guarantee); is::<&Arc<Topology>>(&a.topology); is::<&State>(&a.state); is::<&Option<Arc<CoreError>>>(&a.error); is::<&OperationsStatus>(&a.operations); is::<&Vec<ThreadOverview>>(&a.threads); is::<&Vec<RecordFailure>>(&a.record_failures); is::<&Vec<ThreadFailure>>(&a.thread_failures); is::<&Option<u64>>(&a.memory_bytes); is::<&Option<u64>>(&a.memory_limit_bytes); }
fn f251(a: Overview) -> impl Clone + Send + Sync { a }
fn f252(a: &ThreadFailure) { is::<&i64>(&a.at_ms); is::<&usize>(&a.thread); is::<&String>(&a.message); }
fn f253(a: ThreadFailure) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f254(a: &ThreadOverview) { is::<&usize>(&a.number); is::<&State>(&a.state); is::<&f64>(&a.last_poll_seconds_ago); is::<&ThreadMetadata>(&a.metadata); is::<&BTreeMap<TaskId, TaskActivity>>(&a.activity); }
fn f255(a: ThreadOverview) -> impl Clone + Send + Sync + Debug { a }
fn f256(a: &State) { match a { State::Created => (), State::Rebalancing => (), State::Running => (), State::PendingShutdown => (), State::NotRunning => (), State::PendingError => (), State::Error => () } }
fn f257(a: State, b: State) -> bool { a.can_become(b) }
fn f258(a: State) -> bool { a.is_final() }
fn f259(a: State) -> u8 { a.number() }
fn f260(a: State) -> &'static str { a.name() }
fn f261(a: State) -> impl Clone + Copy + Eq + Ord + PartialEq + PartialOrd + Send + Sync + Debug + Display { a }
fn f262(a: &Health) -> Option<Overview> { a.overview() }
fn f263(a: &Health) -> bool { a.is_live() }
fn f264(a: &Health) -> bool { a.has_started() }
fn f265(a: &Health) -> bool { a.is_ready() }
fn f266(a: Health) -> impl Clone + Send + Sync { a }
fn f267(a: &KafkaStreams, b: impl StandbyUpdateListener + 'static) -> ProcessResult { a.set_standby_update_listener(b) }
fn f268(a: &KafkaStreams, b: impl StateRestoreListener + 'static) -> ProcessResult { a.set_global_state_restore_listener(b) }
fn f269(a: &KafkaStreams) -> ProcessResult<BTreeMap<String, BTreeMap<i32, LagInfo>>> { a.all_local_store_partition_lags() }
fn f270(a: &KafkaStreams) { a.pause() }
fn f271(a: &KafkaStreams) { a.resume() }
fn f272(a: &KafkaStreams) -> bool { a.is_paused() }
fn f273(a: &KafkaStreams, b: &OperationsChange) -> ProcessResult<Changed> { a.change(b) }
fn f274(a: &KafkaStreams, b: impl Fn(&str) -> Result<String, BoxError> + Send + Sync + 'static) { a.set_log_level_setter(b) }
fn f275(a: &KafkaStreams) -> Operator { a.operator() }
fn f276<K: 'static, V: 'static>(a: &KafkaStreams, b: &str) -> Result<ReadOnlyKeyValueStore<K, V>, QueryError> { a.store::<K, V>(b) }
fn f277<K: 'static, V: 'static>(a: &KafkaStreams, b: &str) -> Result<ReadOnlyWindowStore<K, V>, QueryError> { a.window_store::<K, V>(b) }
fn f278<K: 'static, V: 'static>(a: &KafkaStreams, b: &str) -> Result<ReadOnlySessionStore<K, V>, QueryError> { a.session_store::<K, V>(b) }
fn f279<K: 'static, V: 'static>(a: &KafkaStreams, b: &str) -> Result<ReadOnlyVersionedStore<K, V>, QueryError> { a.versioned_store::<K, V>(b) }
fn f280(a: &KafkaStreams) -> Arc<LocalStores> { a.queries() }
fn f281(a: &KafkaStreams) -> Vec<StreamsMetadata> { a.metadata_for_all_streams_clients() }
fn f282(a: &KafkaStreams, b: &str) -> Vec<StreamsMetadata> { a.streams_metadata_for_store(b) }
fn f283<K: 'static>(a: &KafkaStreams, b: &str, c: &K, d: SharedSerde<K>) -> Result<KeyQueryMetadata, QueryError> { a.query_metadata_for_key::<K>(b, c, d) }
fn f284(a: &KafkaStreams, b: impl SnapshotStore + 'static) -> ProcessResult { a.set_snapshot_store(b) }
fn f285(a: &KafkaStreams) -> Option<i64> { a.snapshots_until_ms() }
fn f286(a: Topology, b: StreamsConfig) -> ProcessResult<KafkaStreams> { KafkaStreams::new(a, b) }
fn f287<'s>(a: &'s KafkaStreams) -> &'s StreamsConfig { a.config() }
fn f288(a: &KafkaStreams, b: impl Fn(State, State) + Send + Sync + 'static) { a.set_state_listener(b) }
fn f289(a: &KafkaStreams, b: ErrorHandlers) { a.set_error_handlers(b) }
fn f290(a: &KafkaStreams, b: impl Fn(&CoreError) -> StreamThreadExceptionResponse + Send + Sync + 'static) -> ProcessResult { a.set_uncaught_exception_handler(b) }
fn f291(a: &KafkaStreams) -> ProcessResult { a.start() }
fn f292(a: &KafkaStreams) -> State { a.state() }
fn f293(a: &KafkaStreams) -> bool { a.is_ready() }
fn f294(a: &KafkaStreams) -> Health { a.health() }
fn f295(a: &KafkaStreams) -> Receiver<State> { a.state_changes() }
fn f296(a: &KafkaStreams, b: Duration, c: impl Fn(State) -> bool) -> bool { a.wait_for(b, c) }
fn f297(a: &KafkaStreams) -> Option<Arc<CoreError>> { a.error() }
fn f298(a: &KafkaStreams) -> Vec<ThreadMetadata> { a.threads() }
fn f299(a: &KafkaStreams) -> ProcessResult<Option<String>> { a.add_stream_thread() }
fn f300(a: &KafkaStreams, b: Duration) -> ProcessResult<Option<String>> { a.remove_stream_thread(b) }
fn f301(a: &KafkaStreams) -> Option<String> { a.process_id() }
fn f302(a: &KafkaStreams, b: Duration) -> bool { a.close(b) }
async fn f303(a: &KafkaStreams, b: Duration) -> bool { a.close_async(b).await }
fn f304(a: &KafkaStreams, b: RunUntil) -> Result<RunReport, Arc<CoreError>> { a.run_until(b) }
fn f305(a: &KafkaStreams, b: RunUntil) -> ProcessResult { a.start_until(b) }
fn f306(a: &KafkaStreams) -> Result<RunReport, Arc<CoreError>> { a.run_report() }
fn f307(a: KafkaStreams) -> impl Send + Sync { a }
fn f308(name: String, status: Option<CoreStatus>, restores: BTreeMap<TaskId, RestoreProgress>, stores: BTreeMap<TaskId, Vec<StorePosition>>, is_stuck: bool) -> ThreadMetadata { ThreadMetadata { name, status, restores, stores, is_stuck } }
fn f309(a: &ThreadMetadata) -> bool { a.is_ready() }
fn f310(a: ThreadMetadata) -> impl Clone + Send + Sync + Debug { a }
fn f311(a: &RunReport) { is::<&BTreeMap<TopicPartition, i64>>(&a.ends); is::<&u64>(&a.records); is::<&Vec<(DropReason, u64)>>(&a.dropped); }
fn f312(a: RunReport) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f313() -> RunUntil { RunUntil::now() }
fn f314(a: i64) -> RunUntil { RunUntil::time_ms(a) }
fn f315(a: impl IntoIterator<Item = (TopicPartition, i64)>) -> RunUntil { RunUntil::offsets(a) }
fn f316(a: RunUntil, b: i64) -> RunUntil { a.from_time_ms(b) }
fn f317(a: RunUntil, b: impl IntoIterator<Item = (TopicPartition, i64)>) -> RunUntil { a.from_offsets(b) }
fn f318(a: RunUntil, b: impl Into<String>) -> RunUntil { a.named(b) }
fn f319(a: RunUntil, b: Duration) -> RunUntil { a.stall_limit(b) }
fn f320(a: RunUntil) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f321(topic: String, partition: i32, code: i32, name: String, message: String, slot: u32) -> DeliveryFailure { DeliveryFailure { topic, partition, code, name, message, slot } }
fn f322(a: &DeliveryFailure) -> Reaction { a.reaction() }
fn f323(a: DeliveryFailure) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f324(a: &Reports) { is::<&u64>(&a.acked); is::<&u64>(&a.failed_total); is::<&Vec<DeliveryFailure>>(&a.failed); }
fn f325(a: &Reports, b: u32) -> Option<i64> { a.highest(b) }
fn f326(a: &Reports) -> impl Iterator<Item = (u32, i64)> { a.slots() }
fn f327(a: Reports) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f328(a: StreamsConfig) -> Upgrade { Upgrade::new(a) }
fn f329(a: Upgrade, b: TopologyLock) -> Upgrade { a.from(b) }
fn f330(a: Upgrade, b: TopologyLock) -> Upgrade { a.to(b) }
fn f331(a: Upgrade, b: impl Into<PathBuf>) -> Upgrade { a.saved_in(b) }
fn f332(a: Upgrade, b: impl Into<String>) -> Upgrade { a.reads(b) }
fn f333(a: Upgrade, b: impl Into<String>) -> Upgrade { a.give_up(b) }
fn f334(a: Upgrade) -> Upgrade { a.anyway() }
fn f335(a: &Upgrade) -> Result<Preview, UpgradeError> { a.preview() }
fn f336(a: &Upgrade, b: impl FnMut(&Event)) -> Result<UpgradeOutcome, UpgradeError> { a.apply(b) }
fn f337(a: Upgrade) -> impl Clone + Send + Sync + Debug { a }
fn f338(a: &UpgradeError) { match a { UpgradeError::Live { group, members } => is::<(&String, &Vec<String>)>((group, members)), UpgradeError::Undecided { partitions, waited_ms } => is::<(&Vec<String>, &u64)>((partitions, waited_ms)), UpgradeError::Obstacles { plan } => is::<&Box<UpgradePlan>>(plan), UpgradeError::Disagreement { path, source } => is::<(&PathBuf, &Disagreement)>((path, source)), UpgradeError::File { path, source } => is::<(&PathBuf, &IoError)>((path, source)), UpgradeError::SavedFile { path, source } => is::<(&PathBuf, &SavedError)>((path, source)), UpgradeError::Group(a) => is::<&MembershipError>(a), UpgradeError::Topics(a) => is::<&ClientError>(a), UpgradeError::Copy { from, to, reason } => is::<(&String, &String, &String)>((from, to, reason)), UpgradeError::Unsettled { topic, reason } => is::<(&String, &String)>((topic, reason)), UpgradeError::Read { topic, reason } => is::<(&String, &String)>((topic, reason)), UpgradeError::Config(a) => is::<&String>(a), UpgradeError::Restless { group } => is::<&String>(group), _ => () } }
fn f339(a: UpgradeError) -> impl From<ClientError> + From<TxnError> + From<MembershipError> + Send + Sync + Error + Debug + Display { a }
fn f340(a: InspectError) -> impl From<UpgradeError> { a }
fn f341(a: MigrateError) -> impl From<UpgradeError> { a }
fn f342(a: RedriveError) -> impl From<UpgradeError> { a }
fn f343(a: ResetError) -> impl From<UpgradeError> { a }
fn f344(a: ReshardError) -> impl From<UpgradeError> { a }
fn f345(a: &Event) { match a { Event::Saved { file, partitions } => is::<(&PathBuf, &usize)>((file, partitions)), Event::Copied { carry, records } => is::<(&Carry, &u64)>((carry, records)), Event::HandedOn { carry, records } => is::<(&Carry, &u64)>((carry, records)), Event::Deleted => (), Event::Committed { partitions } => is::<&usize>(partitions), Event::Finished { file } => is::<&PathBuf>(file), _ => () } }
fn f346(a: Event) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f347(group: GroupType, offsets: Vec<GroupOffset>, plan: UpgradePlan, next: UpgradeStep, file: PathBuf) -> Preview { Preview { group, offsets, plan, next, file } }
fn f348(a: Preview) -> impl Clone + Send + Sync + Debug + Display { a }
fn f349(a: InspectError) -> impl From<MembershipError> { a }
fn f350(a: UpgradeError) -> impl From<MembershipError> { a }
fn f351(a: &InputActivity) { is::<&Arc<str>>(&a.topic); is::<&Arc<str>>(&a.node); is::<&Option<u64>>(&a.lag); is::<&Option<u64>>(&a.last_stable_offset_lag); }
fn f352(a: InputActivity) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f353(a: &NodeActivity) { is::<&u64>(&a.records); is::<&f64>(&a.records_per_second); }
fn f354(a: NodeActivity) -> impl Clone + Copy + Default + PartialEq + Send + Sync + Debug { a }
fn f355(a: &StoreSize) { is::<&Arc<str>>(&a.store); is::<&&'static str>(&a.scope); is::<&Option<u64>>(&a.rows); is::<&Option<u64>>(&a.disk_bytes); is::<&Option<u64>>(&a.memtable_bytes); }
fn f356(a: StoreSize) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f357(a: &TaskActivity) { is::<&f64>(&a.records_per_second); is::<&BTreeMap<Arc<str>, NodeActivity>>(&a.nodes); is::<&Vec<InputActivity>>(&a.inputs); is::<&Vec<StoreSize>>(&a.stores); }
fn f358(a: TaskActivity) -> impl Clone + Default + PartialEq + Send + Sync + Debug { a }
fn f359(a: MigrateError) -> impl From<TopologyError> { a }
fn f360(a: ReshardError) -> impl From<TopologyError> { a }
fn f361<K: 'static, V: 'static, V2: Send + 'static>(a: &KStream<K, V>, b: impl Into<AsyncCalls>, c: Arc<dyn AsyncMapper<K, V, Output = V2>>) -> KStream<K, V2> where K: DefaultSerde + Send, V: DefaultSerde + Send { a.map_async_with::<V2>(b, c) }
fn f362(a: &TransactionalLoop, b: StreamsConfig) -> ProcessResult<KafkaStreams> { a.start(b) }
fn f363(a: &TransactionalLoop, b: StreamsConfig) -> ProcessResult<KafkaStreams> { a.instance(b) }
fn f364(a: Health) -> impl HealthSource { a }
fn f365(a: &KafkaStreams) -> StateServer { StateServer::of(a) }
fn f366(a: StateServer, b: Health) -> StateServer { a.status_page(b) }
fn f367<K, P: Provider>(a: impl Into<Arc<Calls<P>>>, b: Database, c: impl Fn(&K, &P::Request, &Attempt) -> String + Send + Sync + 'static) -> ProviderMapper<K, P> { <ProviderMapper<K, P>>::new(a, b, c) }
fn f368<K, P: Provider>(a: &ProviderMapper<K, P>) -> AsyncCalls { a.async_calls() }
fn f369<K: Send + 'static, P: Provider + 'static>(a: ProviderMapper<K, P>) -> impl AsyncMapper<K, <P as Provider>::Request> { a }
fn f370(a: impl Into<String>, b: Database, c: impl Into<String>) -> RelayConfig { RelayConfig::new(a, b, c) }
fn f371<S: OutboxSource + 'static>(a: impl Into<String>, b: impl Fn(SourceSettings) -> S + Send + Sync + 'static, c: impl Into<String>) -> RelayConfig { RelayConfig::with_source::<S>(a, b, c) }
fn f372(a: RelayConfig, b: impl Into<String>, c: impl Into<String>) -> RelayConfig { a.property(b, c) }
fn f373(a: RelayConfig, b: OAuthBearerTokenCallback) -> RelayConfig { a.tokens(b) }
fn f374(a: RelayConfig, b: usize, c: u64) -> RelayConfig { a.batch(b, c) }
fn f375(a: RelayConfig, b: Duration) -> RelayConfig { a.retention(b) }
fn f376(a: RelayConfig, b: Retry) -> RelayConfig { a.retry(b) }
fn f377(a: RelayConfig, b: Duration) -> RelayConfig { a.lease(b) }
fn f378(a: RelayConfig, b: Duration) -> RelayConfig { a.call_timeout(b) }
fn f379(a: RelayConfig) -> RelayConfig { a.send_again_after_restore() }
fn f380(a: RelayConfig) -> impl Clone + Send + Sync + Debug { a }
fn f381(a: &RelayConfig) -> Result<Relay, OutboxError> { Relay::start(a) }
fn f382(a: &Relay) -> bool { a.is_running() }
fn f383(a: Relay, b: Duration) -> Result<(), OutboxError> { a.stop(b) }
fn f384(a: Relay) -> impl Send + Debug { a }
fn f385(a: &RelayConfig) -> Result<RelayWorker, OutboxError> { RelayWorker::new(a) }
fn f386(a: &mut RelayWorker) -> Result<StepsEffect, OutboxError> { a.step() }
fn f387(a: &mut RelayWorker) { a.stop() }
fn f388(a: RelayWorker) -> impl Send + Debug { a }
fn f389<T: AsRef<str>>(a: &str, b: &str, c: impl IntoIterator<Item = T>) -> TestkitResult<Backlog> { Backlog::open::<T>(a, b, c) }
fn f390(a: &mut Backlog) -> TestkitResult<i64> { a.remaining() }
fn f391(a: Backlog) -> impl Send + Sync + Debug { a }
fn f392(a: impl Into<PathBuf>) -> ChildApp { ChildApp::new(a) }
fn f393(a: &str) -> TestkitResult<ChildApp> { ChildApp::built(a) }
fn f394(a: &str) -> TestkitResult<ChildApp> { ChildApp::this_test(a) }
fn f395(a: ChildApp, b: impl Into<OsString>) -> ChildApp { a.arg(b) }
fn f396<A: Into<OsString>>(a: ChildApp, b: impl IntoIterator<Item = A>) -> ChildApp { a.args::<A>(b) }
fn f397(a: ChildApp, b: impl Into<OsString>, c: impl Into<OsString>) -> ChildApp { a.env(b, c) }
fn f398(a: ChildApp, b: impl Into<PathBuf>) -> ChildApp { a.current_dir(b) }
fn f399<A: Into<OsString>>(a: ChildApp, b: &str, c: impl IntoIterator<Item = A>) -> ChildApp { a.through::<A>(b, c) }
fn f400(a: ChildApp, b: impl Into<PathBuf>) -> ChildApp { a.log_file(b) }
fn f401(a: &ChildApp) -> TestkitResult<RunningApp> { a.start() }
fn f402(a: ChildApp) -> impl Clone + Send + Sync + Debug { a }
fn f403(a: &RunningApp) -> i32 { a.pid() }
fn f404(a: &RunningApp) -> Vec<String> { a.lines() }
fn f405(a: &mut RunningApp, b: Duration, c: impl Fn(&str) -> bool) -> TestkitResult<String> { a.wait_for_line(b, c) }
fn f406(a: &mut RunningApp) -> TestkitResult<Option<Exit>> { a.exit() }
fn f407(a: &mut RunningApp, b: Duration) -> TestkitResult<Exit> { a.wait(b) }
fn f408(a: &mut RunningApp) -> TestkitResult<Exit> { a.kill() }
fn f409(a: &mut RunningApp, b: Duration) -> TestkitResult<Exit> { a.terminate(b) }
fn f410(a: &mut RunningApp) -> TestkitResult<()> { a.pause() }
fn f411(a: &mut RunningApp) -> TestkitResult<()> { a.resume() }
fn f412(a: RunningApp) -> impl Send + Sync + Debug { a }
fn f413(a: &str) -> bool { is_child_of_test(a) }
fn f414(a: u32, b: Seeded) -> KillLoop { KillLoop::new(a, b) }
fn f415(a: u32) -> TestkitResult<KillLoop> { KillLoop::from_env(a) }
fn f416(a: KillLoop, b: RangeInclusive<Duration>) -> KillLoop { a.delay(b) }
fn f417(a: KillLoop, b: impl Fn(&str) -> bool + 'static) -> KillLoop { a.ready_line(b) }
fn f418(a: KillLoop, b: &ChildApp, c: Duration, d: impl FnMut() -> TestkitResult<bool>) -> TestkitResult<KillReport> { a.run(b, c, d) }
fn f419(a: KillLoop) -> impl Debug { a }
fn f420(seed: u64, kills: u32, starts: u32, outputs: Vec<Vec<String>>, exit: Exit) -> KillReport { KillReport { seed, kills, starts, outputs, exit } }
fn f421(a: KillReport) -> impl Clone + Send + Sync + Debug { a }
fn f422(a: impl Into<String>) -> Collector { Collector::new(a) }
fn f423(a: Collector, b: TestkitIsolation) -> Collector { a.isolation(b) }
fn f424(a: &Collector, b: &str) -> TestkitResult<Vec<TestkitRecord>> { a.collect(b) }
fn f425(a: &Collector, b: &str, c: Duration, d: impl FnMut(&[TestkitRecord]) -> bool) -> TestkitResult<Vec<TestkitRecord>> { a.wait_until(b, c, d) }
fn f426(a: &Collector, b: &str, c: usize, d: Duration) -> TestkitResult<Vec<TestkitRecord>> { a.wait_for_count(b, c, d) }
fn f427(a: &Collector, b: &str) -> TestkitResult<Following> { a.follow(b) }
fn f428(a: Collector) -> impl Clone + Send + Sync + Debug { a }
fn f429(a: &mut Following, b: Duration) -> TestkitResult<Option<TestkitRecord>> { a.next(b) }
fn f430(a: Following) -> impl Send + Sync { a }
fn f431(a: &TestkitIsolation) { match a { TestkitIsolation::ReadCommitted => (), TestkitIsolation::ReadUncommitted => () } }
fn f432(a: TestkitIsolation) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f433(partition: i32, offset: i64, timestamp: i64, key: Option<Vec<u8>>, value: Option<Vec<u8>>, headers: Vec<(String, Option<Vec<u8>>)>) -> TestkitRecord { TestkitRecord { partition, offset, timestamp, key, value, headers } }
fn f434(a: &TestkitRecord) -> String { a.key_text() }
fn f435(a: &TestkitRecord) -> String { a.value_text() }
fn f436<T: DeserializeOwned>(a: &TestkitRecord) -> TestkitResult<T> { a.value_json::<T>() }
fn f437<'s>(a: &'s TestkitRecord, b: &str) -> Option<&'s [u8]> { a.header(b) }
fn f438(a: TestkitRecord) -> impl Clone + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f439(a: &[TestkitRecord]) -> BTreeMap<String, String> { latest_by_key(a) }
fn f440(a: &TestkitError) { match a { TestkitError::JavaMissing { searched, needed } => is::<(&String, &u32)>((searched, needed)), TestkitError::JavaTooOld { path, found, needed } => is::<(&PathBuf, &u32, &u32)>((path, found, needed)), TestkitError::MavenMissing { version, cache } => is::<(&String, &PathBuf)>((version, cache)), TestkitError::Fetch { version, output } => is::<(&String, &String)>((version, output)), TestkitError::Home { path, reason } => is::<(&PathBuf, &String)>((path, reason)), TestkitError::Io { what, path, source } => is::<(&&'static str, &PathBuf, &IoError)>((what, path, source)), TestkitError::BrokerStart { reason, log, tail } => is::<(&String, &PathBuf, &String)>((reason, log, tail)), TestkitError::ExternalBroker { action, bootstrap } => is::<(&&'static str, &String)>((action, bootstrap)), TestkitError::Client { what, source } => is::<(&String, &KafkaError)>((what, source)), TestkitError::Timeout { waiting_for, waited, seen } => is::<(&String, &Duration, &String)>((waiting_for, waited, seen)), TestkitError::Child { program, reason, tail } => is::<(&PathBuf, &String, &String)>((program, reason, tail)), TestkitError::Usage(a) => is::<&String>(a), _ => () } }
fn f441(a: i32) -> TestkitResult<()> { freeze(a) }
fn f442(a: i32) -> TestkitResult<()> { thaw(a) }
fn f443(a: KafkaOptions) -> TestkitResult<Kafka> { Kafka::start(a) }
fn f444() -> TestkitResult<()> { Kafka::prepare() }
fn f445<'s>(a: &'s Kafka) -> &'s str { a.bootstrap() }
fn f446(a: &Kafka, b: &str) -> Option<String> { a.listener(b) }
fn f447<'s>(a: &'s Kafka, b: &str) -> Option<&'s Proxy> { a.proxy(b) }
fn f448(a: &Kafka) -> bool { a.is_external() }
fn f449<'s>(a: &'s Kafka) -> Option<&'s Path> { a.data_dir() }
fn f450(a: &Kafka) -> Option<PathBuf> { a.log_file() }
fn f451(a: &Kafka) -> usize { a.forgotten_markers() }
fn f452(a: &Kafka) -> Option<i32> { a.pid() }
fn f453(a: &Kafka) -> Option<Duration> { a.start_time() }
fn f454(a: &mut Kafka) -> TestkitResult<()> { a.stop() }
fn f455(a: &mut Kafka) -> TestkitResult<()> { a.kill() }
fn f456(a: &mut Kafka) -> TestkitResult<()> { a.restart() }
fn f457(a: &mut Kafka) -> TestkitResult<()> { a.pause() }
fn f458(a: &mut Kafka) -> TestkitResult<()> { a.resume() }
fn f459(a: &mut Kafka, b: Duration) -> TestkitResult<()> { a.wait_ready(b) }
fn f460<'s>(a: &'s Kafka) -> &'s TestkitTopics { a.topics() }
fn f461(a: &Kafka, b: &str, c: i32, d: &[(&str, &str)]) -> TestkitResult<()> { a.create_topic(b, c, d) }
fn f462(a: &Kafka, b: &str, c: impl IntoIterator<Item = TestkitNewRecord>) -> TestkitResult<Vec<(i32, i64)>> { a.produce(b, c) }
fn f463(a: &Kafka) -> Collector { a.collector() }
fn f464(a: &Kafka, b: &str) -> TestkitResult<Vec<TestkitRecord>> { a.collect(b) }
fn f465(a: &Kafka, b: &str, c: Duration, d: impl FnMut(&[TestkitRecord]) -> bool) -> TestkitResult<Vec<TestkitRecord>> { a.wait_until(b, c, d) }
fn f466(a: Kafka) -> impl Send + Sync + Debug { a }
fn f467() -> KafkaOptions { KafkaOptions::own_broker() }
fn f468(a: KafkaOptions, b: impl Into<PathBuf>) -> KafkaOptions { a.data_dir(b) }
fn f469(a: KafkaOptions, b: impl Into<String>) -> KafkaOptions { a.version(b) }
fn f470(a: KafkaOptions, b: Profile) -> KafkaOptions { a.profile(b) }
fn f471(a: KafkaOptions, b: impl Into<String>, c: impl Into<String>) -> KafkaOptions { a.setting(b, c) }
fn f472(a: KafkaOptions, b: Listener) -> KafkaOptions { a.listener(b) }
fn f473(a: KafkaOptions, b: u16) -> KafkaOptions { a.port(b) }
fn f474(a: KafkaOptions, b: Duration) -> KafkaOptions { a.start_timeout(b) }
fn f475(a: KafkaOptions) -> impl Clone + Default + Send + Sync + Debug { a }
fn f476(a: usize, b: KafkaOptions) -> TestkitResult<KafkaCluster> { KafkaCluster::start(a, b) }
fn f477<'s>(a: &'s KafkaCluster) -> &'s str { a.bootstrap() }
fn f478(a: &mut KafkaCluster, b: i32) -> TestkitResult<String> { a.bootstrap_of(b) }
fn f479(a: &KafkaCluster, b: &str) -> Option<String> { a.listener(b) }
fn f480(a: &KafkaCluster, b: &str) -> Vec<Proxy> { a.proxies(b) }
fn f481(a: &KafkaCluster) -> Kafka { a.as_external() }
fn f482<'s>(a: &'s KafkaCluster) -> &'s TestkitTopics { a.topics() }
fn f483(a: &KafkaCluster) -> Collector { a.collector() }
fn f484(a: &KafkaCluster, b: &str) -> TestkitResult<i32> { a.coordinator_of(b) }
fn f485(a: &KafkaCluster) -> TestkitResult<bool> { a.in_sync() }
fn f486(a: &mut KafkaCluster, b: i32) -> TestkitResult<()> { a.kill(b) }
fn f487(a: &mut KafkaCluster, b: i32) -> TestkitResult<()> { a.restart(b) }
fn f488(a: &KafkaCluster) -> usize { a.forgotten_markers() }
fn f489(a: &mut KafkaCluster, b: i32) -> TestkitResult<()> { a.pause(b) }
fn f490(a: &mut KafkaCluster, b: i32) -> TestkitResult<()> { a.resume(b) }
fn f491(a: KafkaCluster) -> impl Send + Sync + Debug { a }
fn f492(a: &Profile) { match a { Profile::Small => (), Profile::Bench => (), _ => () } }
fn f493(a: Profile) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f494(a: impl Into<String>, b: impl Into<String>) -> Listener { Listener::new(a, b) }
fn f495(a: Listener) -> Listener { a.proxied() }
fn f496(a: Listener, b: &str, c: impl Into<String>) -> Listener { a.setting(b, c) }
fn f497(a: Listener) -> impl Clone + Send + Sync + Debug { a }
fn f498(a: impl Into<Vec<u8>>, b: impl Into<Vec<u8>>) -> TestkitNewRecord { TestkitNewRecord::new(a, b) }
fn f499(a: impl Into<Vec<u8>>) -> TestkitNewRecord { TestkitNewRecord::keyless(a) }
fn f500(a: impl Into<Vec<u8>>) -> TestkitNewRecord { TestkitNewRecord::tombstone(a) }
fn f501(a: TestkitNewRecord, b: i64) -> TestkitNewRecord { a.at(b) }
fn f502(a: TestkitNewRecord, b: i32) -> TestkitNewRecord { a.partition(b) }
fn f503(a: TestkitNewRecord, b: impl Into<String>, c: impl Into<Vec<u8>>) -> TestkitNewRecord { a.header(b, c) }
fn f504(a: TestkitNewRecord, b: impl Into<String>) -> TestkitNewRecord { a.null_header(b) }
fn f505(a: TestkitNewRecord) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f506(a: &str, b: &str) -> TestkitResult<TestkitTransaction> { TestkitTransaction::begin(a, b) }
fn f507(a: &TestkitTransaction, b: &str, c: impl IntoIterator<Item = TestkitNewRecord>) -> TestkitResult<Vec<(i32, i64)>> { a.send(b, c) }
fn f508(a: TestkitTransaction) -> TestkitResult<()> { a.commit() }
fn f509(a: TestkitTransaction) -> TestkitResult<()> { a.abort() }
fn f510(a: TestkitTransaction) -> impl Send + Sync + Debug { a }
fn f511(a: &Link) { match a { Link::Open => (), Link::Cut => (), Link::Silent => (), Link::Unanswered => (), Link::HalfClosed => (), Link::Delayed(a) => is::<&Duration>(a), _ => () } }
fn f512(a: Link) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f513() -> TestkitResult<Proxy> { Proxy::start() }
fn f514(a: &Proxy) -> SocketAddr { a.address() }
fn f515(a: &Proxy, b: SocketAddr) { a.lead_to(b) }
fn f516(a: &Proxy, b: Link) { a.set(b) }
fn f517(a: &Proxy) -> usize { a.connections() }
fn f518(a: Proxy) -> impl Clone + Send + Sync + Debug { a }
fn f519(a: &Exit) { match a { Exit::Code(a) => is::<&i32>(a), Exit::Signal(a) => is::<&i32>(a) } }
fn f520(a: Exit) -> bool { a.is_success() }
fn f521(a: Exit) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug + Display { a }
fn f522(a: impl Into<String>) -> TestkitTopics { TestkitTopics::new(a) }
fn f523(a: &TestkitTopics, b: &str, c: i32, d: &[(&str, &str)]) -> TestkitResult<()> { a.create(b, c, d) }
fn f524(a: &TestkitTopics, b: &str) -> TestkitResult<()> { a.delete(b) }
fn f525(a: &TestkitTopics) -> TestkitResult<Vec<String>> { a.list() }
fn f526(a: &TestkitTopics, b: &str) -> TestkitResult<i32> { a.partitions(b) }
fn f527(a: &TestkitTopics, b: &str) -> TestkitResult<BTreeMap<String, String>> { a.configs(b) }
fn f528(a: &TestkitTopics, b: &str) -> TestkitResult<BTreeMap<i32, i64>> { a.end_offsets(b) }
fn f529(a: &TestkitTopics, b: &str) -> TestkitResult<BTreeMap<i32, i64>> { a.last_stable_offsets(b) }
fn f530(a: &TestkitTopics, b: &str, c: &str) -> TestkitResult<BTreeMap<i32, i64>> { a.committed_offsets(b, c) }
fn f531(a: &TestkitTopics, b: &str, c: impl IntoIterator<Item = TestkitNewRecord>) -> TestkitResult<Vec<(i32, i64)>> { a.produce(b, c) }
fn f532(a: TestkitTopics) -> impl Clone + Send + Sync + Debug { a }
fn f533(a: &str, b: Duration, c: impl FnMut() -> TestkitResult<bool>) -> TestkitResult<()> { wait_until(a, b, c) }
fn f534<'a>(a: impl IntoIterator<Item = &'a str>, b: Option<(&StreamsConfig, &Topology)>) -> Printed { ask(a, b) }
fn f535(a: &StreamsConfig, b: &Topology) -> Option<ExitCode> { commands(a, b) }
fn f536(a: impl IntoIterator<Item = OsString>, b: &StreamsConfig, c: &Topology) -> Option<ExitCode> { commands_with(a, b, c) }
fn f537() -> ExitCode { main() }
fn f538(a: impl IntoIterator<Item = OsString>) -> ExitCode { main_with(a) }
fn f539(exit_code: u8, out: String, err: String) -> Printed { Printed { exit_code, out, err } }
fn f540(a: Printed) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f541<'a>(key: &'a [u8], from_ms: Option<i64>, to_ms: Option<i64>, value: Option<&'a [u8]>) -> StoredRow<'a> { StoredRow { key, from_ms, to_ms, value } }
fn f542<'a>(a: &str, b: &'a [u8], c: Option<&'a [u8]>) -> StoredRow<'a> { <StoredRow<'a>>::of_changelog(a, b, c) }
fn f543<'a>(a: StoredRow<'a>) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f544(name: String, kind: &'static str, estimated_rows: u64, metadata: Option<StoreMetadata>, is_restoring: bool) -> StoredStore { StoredStore { name, kind, estimated_rows, metadata, is_restoring } }
fn f545(a: StoredStore) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f546(a: &Path, b: &str) -> Result<Vec<PathBuf>, StateError> { StoredTask::folders(a, b) }
fn f547(a: &Path) -> Result<StoredTask, StateError> { StoredTask::open(a) }
fn f548<'s>(a: &'s StoredTask) -> &'s str { a.name() }
fn f549<'s>(a: &'s StoredTask) -> &'s [StoredStore] { a.stores() }
fn f550<'s>(a: &'s StoredTask) -> &'s BTreeMap<(String, i32), i64> { a.input_offsets() }
fn f551(a: &StoredTask, b: &str, c: &mut dyn FnMut(StoredRow<'_>) -> bool) -> Result<(), StateError> { a.rows(b, c) }
fn f552(a: StoredTask) -> impl Send + Sync + Debug { a }
fn f553() { is::<&[&usize]>(&[&MAX_BATCH_RECORDS, &MAX_FAILURES_KEPT]) }
fn f554() { is::<&[&&[(&str, &str)]]>(&[&CONSUMER, &CONSUMER_MANDATORY, &PRODUCER, &PRODUCER_MANDATORY]) }
fn f555() { is::<&[&u64]>(&[&DEFAULT_SEND_WAIT_MS]) }
fn f556() { is::<&[&u32]>(&[&MAX_SLOT]) }
fn f557() { is::<&[&&str]>(&[&RELAY_EVENT_ID_HEADER, &BOOTSTRAP_VARIABLE]) }
