//! Converts the clients' errors to outcomes.

use super::Clients;
use crate::kafka::admin::TopicOperation;
use crate::kafka::errors::{ClientError, RecoveryAction, TxnError};
use crate::kafka::shell::cluster::failure_of;
use crate::membership::grant_text;
use crate::runtime::{CallFailure, FailureClass, Outcome};

impl Clients {
    /// Converts a producer error to an outcome. librdkafka does not report which topic lacks the Write permission.
    pub(super) fn refused(&self, error: &TxnError) -> Outcome {
        let mut outcome = refused(error);
        if let Outcome::Failed(failure) = &mut outcome {
            let remedy = match failure.code.as_str() {
                "TOPIC_AUTHORIZATION_FAILED" => self.cluster.lacking(TopicOperation::Write, &self.sizes.written()),
                "TRANSACTIONAL_ID_AUTHORIZATION_FAILED" => {
                    let mut settings = self.producer_config.iter();
                    let id = settings.find(|(name, _)| name == "transactional.id");
                    let id = id.map_or("", |(_, id)| id);
                    let permission = format!("Write and Describe on transactional id {id}");
                    let resource = format!("--resource-pattern-type prefixed --transactional-id {}-", self.group_id);
                    grant_text(&permission, &["Write", "Describe"], &resource)
                }
                "GROUP_AUTHORIZATION_FAILED" => {
                    let permission = format!("Read on consumer group {}", self.group_id);
                    grant_text(&permission, &["Read"], &format!("--group {}", self.group_id))
                }
                _ => String::new(),
            };
            failure.message += &remedy;
        }
        outcome
    }
}

pub(super) fn done(result: Result<(), ClientError>) -> Outcome {
    result.map_or_else(|error| failed(&error), |()| Outcome::Done)
}

pub(super) fn failed(error: &ClientError) -> Outcome {
    Outcome::Failed(failure_of(error))
}

pub(super) fn ended(result: Result<(), TxnError>) -> Outcome {
    result.map_or_else(|error| refused(&error), |()| Outcome::Done)
}

pub(super) fn refused(error: &TxnError) -> Outcome {
    let class = match error.reaction() {
        RecoveryAction::Again => FailureClass::Retriable,
        RecoveryAction::AbortAndRewind => FailureClass::Abortable,
        RecoveryAction::AbortAndRejoin => FailureClass::StaleMember,
        RecoveryAction::ReplaceProducer if error.is_fenced() => FailureClass::Fenced,
        RecoveryAction::ReplaceProducer => FailureClass::Fatal,
        RecoveryAction::AbortAndStop | RecoveryAction::Stop => FailureClass::Stop,
        RecoveryAction::Ignore => return Outcome::Done,
    };
    Outcome::Failed(CallFailure {
        class,
        code: error.name.clone(),
        message: error.to_string(),
    })
}
