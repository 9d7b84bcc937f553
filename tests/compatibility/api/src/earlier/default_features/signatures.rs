// @generated from the checks of earlier releases that `latest` lacks (docs/compatibility.md). Do not edit.
use crate::is;
use std::fmt::{Debug};
use std::io::{Error};
use std::path::{PathBuf};
use std::string::{String};
use std::time::{Duration};
use std::vec::{Vec};
use streams_app::http::{ViewError};
use streams_core::{TopicPartition};
use streams_core::kafka::{ConditionKind, ReprocessWarning};
use streams_core::kafka::errors::{ClientError};
use streams_core::kafka::reset::{ResetError};
use streams_core::kafka::upgrade::{UpgradeError};
use streams_core::membership::{MembershipError};
use streams_core::upgrade::{Disagreement, Plan, SavedError};
use streams_state::{StateError};
use streams_testkit::{Link};

fn f0(a: &ReprocessWarning) { match a { ReprocessWarning::InputGone { partition: a0, oldest: a1 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); } ReprocessWarning::InputCompacted { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputShared { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputMissing { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputDeleted { topic: a0, retention_ms: a1 } => { is::<&String>(a0); is::<&i64>(a1); } ReprocessWarning::OneProcess => { } _ => {} } }
fn f1(a: &Link) { match a { Link::Open => { } Link::Cut => { } Link::Silent => { } Link::Unanswered => { } Link::HalfClosed => { } Link::Delayed(a0) => { is::<&Duration>(a0); } _ => {} } }
fn f2(a: &ConditionKind) { match a { ConditionKind::BrokersUnreachable => { } ConditionKind::ProgressPollFailing => { } ConditionKind::ExpiredOutput => { } _ => {} } }
fn f3(a: ViewError) -> impl Debug { a }
fn f4(a: &ReprocessWarning) { match a { ReprocessWarning::InputGone { partition: a0, oldest: a1 } => { is::<&TopicPartition>(a0); is::<&i64>(a1); } ReprocessWarning::InputCompacted { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputShared { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputMissing { topic: a0 } => { is::<&String>(a0); } ReprocessWarning::OutputDeleted { topic: a0, retention_ms: a1 } => { is::<&String>(a0); is::<&i64>(a1); } ReprocessWarning::OneProcess => { } ReprocessWarning::OtherOrder => { } _ => {} } }
fn f5(a: &ConditionKind) { match a { ConditionKind::BrokersUnreachable => { } ConditionKind::ProgressPollFailing => { } ConditionKind::ExpiredOutput => { } ConditionKind::WarmUpStalled => { } ConditionKind::WrongClock => { } _ => {} } }
fn f6(a: &ResetError) { match a { ResetError::Brokers(a0) => { is::<&UpgradeError>(a0); } ResetError::State(a0) => { is::<&StateError>(a0); } ResetError::Unfinished(a0) => { is::<&Box<ResetError>>(a0); } _ => {} } }
fn f7(a: &UpgradeError) { match a { UpgradeError::Live { group: a0, members: a1 } => { is::<&String>(a0); is::<&Vec<String>>(a1); } UpgradeError::Undecided { partitions: a0, waited_ms: a1 } => { is::<&Vec<String>>(a0); is::<&u64>(a1); } UpgradeError::Obstacles { plan: a0 } => { is::<&Box<Plan>>(a0); } UpgradeError::Disagreement { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&Disagreement>(a1); } UpgradeError::File { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&Error>(a1); } UpgradeError::SavedFile { path: a0, source: a1 } => { is::<&PathBuf>(a0); is::<&SavedError>(a1); } UpgradeError::Group(a0) => { is::<&MembershipError>(a0); } UpgradeError::Topics(a0) => { is::<&ClientError>(a0); } UpgradeError::Copy { from: a0, to: a1, reason: a2 } => { is::<&String>(a0); is::<&String>(a1); is::<&String>(a2); } UpgradeError::Unsettled { topic: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } UpgradeError::Read { topic: a0, reason: a1 } => { is::<&String>(a0); is::<&String>(a1); } UpgradeError::Config(a0) => { is::<&String>(a0); } UpgradeError::Restless { group: a0 } => { is::<&String>(a0); } _ => {} } }
