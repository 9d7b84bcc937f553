// @generated from the checks of earlier releases that `latest` lacks (docs/compatibility.md). Do not edit.
use crate::is;
use std::clone::{Clone};
use std::cmp::{Eq, PartialEq};
use std::fmt::{Debug};
use std::marker::{Send, Sync};
use std::option::{Option};
use std::string::{String};
use std::time::{Duration};
use std::vec::{Vec};
use streams_core::{BoxError, DefaultSerde, Error, FailurePlace, SerdeError, TaskId, TopicPartition};
use streams_core::config::{ProcessingOrder};
use streams_core::inspect::{RedriveRisk};
use streams_core::reshard::{ReshardBlocker};
use streams_core::serde::{Bytes};
use streams_core::topology::{TopologyError};
use streams_http::{ViewError};
use streams_metering::{AccountAction, GrantTerms, Item, PricePlan, RejectReason, Schedule, Time};
use streams_metering::inspect::{ExplainedEvent, ExplainedUsage};
use streams_outbox::{OutboxError};
use streams_state::{StateError};
use tokio_postgres::{Error as Error_};

fn f0(a: &ProcessingOrder) { match a { ProcessingOrder::Arrival => { } ProcessingOrder::EventTime => { } _ => {} } }
fn f1(a: &Error) { match a { Error::TaskMigrated { reason: a0 } => { is::<&String>(a0); } Error::TaskCorrupted { task: a0, store: a1, reason: a2 } => { is::<&TaskId>(a0); is::<&String>(a1); is::<&String>(a2); } Error::Deserialize { what: a0, topic_partition: a1, offset: a2, source: a3 } => { is::<&&'static str>(a0); is::<&TopicPartition>(a1); is::<&i64>(a2); is::<&SerdeError>(a3); } Error::Serialize { what: a0, node: a1, task: a2, topic: a3, place: a4, source: a5 } => { is::<&&'static str>(a0); is::<&String>(a1); is::<&TaskId>(a2); is::<&String>(a3); is::<&Option<FailurePlace>>(a4); is::<&SerdeError>(a5); } Error::SerdeUnavailable { task: a0, place: a1, message: a2 } => { is::<&TaskId>(a0); is::<&String>(a1); is::<&String>(a2); } Error::Processing { node: a0, task: a1, place: a2, message: a3 } => { is::<&String>(a0); is::<&TaskId>(a1); is::<&FailurePlace>(a2); is::<&String>(a3); } Error::Timestamp { topic_partition: a0, offset: a1, message: a2 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); is::<&String>(a2); } Error::Produce { topic_partition: a0, code: a1, message: a2 } => { is::<&TopicPartition>(a0); is::<&String>(a1); is::<&String>(a2); } Error::Kafka { what: a0, code: a1, message: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&String>(a2); } Error::Timeout { what: a0, waited_ms: a1, setting: a2 } => { is::<&String>(a0); is::<&i64>(a1); is::<&&'static str>(a2); } Error::Topics { message: a0 } => { is::<&String>(a0); } Error::Membership { message: a0 } => { is::<&String>(a0); } Error::State { task: a0, source: a1 } => { is::<&String>(a0); is::<&StateError>(a1); } Error::Topology(a0) => { is::<&TopologyError>(a0); } Error::Config { message: a0 } => { is::<&String>(a0); } Error::Unfinished => { } Error::Repeated { times: a0, source: a1 } => { is::<&u32>(a0); is::<&Box<Error>>(a1); } Error::Bug { what: a0 } => { is::<&String>(a0); } _ => {} } }
fn f2(a: &ReshardBlocker) { match a { ReshardBlocker::NeverRan(a0) => { is::<&String>(a0); } ReshardBlocker::SameId => { } ReshardBlocker::InUse(a0) => { is::<&String>(a0); } ReshardBlocker::Incomplete(a0) => { is::<&String>(a0); } ReshardBlocker::NoClocks(a0) => { is::<&TopicPartition>(a0); } ReshardBlocker::DeadLetters(a0) => { is::<&u64>(a0); } ReshardBlocker::Overlap { topic: a0, behind_ms: a1 } => { is::<&String>(a0); is::<&i64>(a1); } ReshardBlocker::TopicsExist(a0) => { is::<&Vec<String>>(a0); } ReshardBlocker::NothingChanged => { } ReshardBlocker::MissingTopic(a0) => { is::<&String>(a0); } ReshardBlocker::UnnamedInput { old: a0, new: a1 } => { is::<&String>(a0); is::<&String>(a1); } ReshardBlocker::WrongInput { old: a0, new: a1 } => { is::<&String>(a0); is::<&String>(a1); } ReshardBlocker::UnequalInputs(a0) => { is::<&Vec<String>>(a0); } ReshardBlocker::UnknownKeys(a0) => { is::<&String>(a0); } ReshardBlocker::SourceTopic(a0) => { is::<&String>(a0); } ReshardBlocker::Unread { topic: a0, records: a1 } => { is::<&String>(a0); is::<&u64>(a1); } ReshardBlocker::MisplacedInput { at: a0, offset: a1, belongs: a2 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); is::<&i32>(a2); } ReshardBlocker::MisplacedRow { at: a0, offset: a1 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); } ReshardBlocker::OpenWindow { at: a0, offset: a1, end_ms: a2 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); is::<&i64>(a2); } _ => {} } }
fn f3(a: &RejectReason) { match a { RejectReason::Invalid => { } RejectReason::NoMeter => { } RejectReason::TooOld => { } RejectReason::UnknownOriginal => { } RejectReason::NoSubscription => { } RejectReason::Limit => { } RejectReason::Refused => { } _ => {} } }
fn f4(a: &OutboxError) { match a { OutboxError::Database { doing: a0, source: a1 } => { is::<&&'static str>(a0); is::<&Error_>(a1); } OutboxError::DatabaseSlow { doing: a0, limit: a1 } => { is::<&&'static str>(a0); is::<&Duration>(a1); } OutboxError::Store { doing: a0, source: a1 } => { is::<&&'static str>(a0); is::<&BoxError>(a1); } OutboxError::Config(a0) => { is::<&String>(a0); } OutboxError::Kafka { doing: a0, reason: a1 } => { is::<&&'static str>(a0); is::<&String>(a1); } OutboxError::Renamed { known: a0, given: a1 } => { is::<&String>(a0); is::<&String>(a1); } OutboxError::ReceiptsLost { slot: a0, topic: a1, batch: a2, offset: a3 } => { is::<&i32>(a0); is::<&String>(a1); is::<&i64>(a2); is::<&i64>(a3); } OutboxError::DatabaseIsOlder { slot: a0, committed: a1, claimed: a2 } => { is::<&i32>(a0); is::<&i64>(a1); is::<&i64>(a2); } _ => {} } }
fn f5(a: Item) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f6(a: ViewError) -> impl Debug { a }
fn f7(a: ExplainedUsage) -> impl Debug + Send + Sync { a }
fn f8(a: &RedriveRisk) { match a { RedriveRisk::Duplicate(a0) => { is::<&String>(a0); } RedriveRisk::PossibleDuplicate(a0) => { is::<&String>(a0); } RedriveRisk::Late(a0) => { is::<&String>(a0); } RedriveRisk::Unknown => { } _ => {} } }
fn f9(a: &AccountAction) { match a { AccountAction::Subscribe { at: a0, schedule: a1, plan: a2, keep_period: a3, .. } => { is::<&Option<Time>>(a0); is::<&Schedule>(a1); is::<&PricePlan>(a2); is::<&bool>(a3); } AccountAction::Cancel { at: a0, .. } => { is::<&Option<Time>>(a0); } AccountAction::Grant(a0) => { is::<&GrantTerms>(a0); } AccountAction::Revoke { at: a0, .. } => { is::<&Option<Time>>(a0); } AccountAction::Rerate { period: a0, plan: a1, apply: a2, .. } => { is::<&Time>(a0); is::<&PricePlan>(a1); is::<&bool>(a2); } _ => {} } }
fn f10(a: &ExplainedEvent) { is::<&Option<(String, String)>>(&a.id) }
fn f11(a: &ExplainedEvent) { is::<&Time>(&a.time) }
fn f12(a: &ExplainedEvent) { is::<&String>(&a.value) }
fn f13(a: &ExplainedEvent) { is::<&bool>(&a.is_reversal) }
fn f14(a: &ExplainedEvent) { is::<&i32>(&a.partition) }
fn f15(a: &ExplainedEvent) { is::<&i64>(&a.offset) }
fn f16(a: Vec<u8>) -> impl DefaultSerde<Serde = Bytes> { a }
