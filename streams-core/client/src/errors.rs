//! Client errors, and the table that maps each to a recovery action.

use super::ffi::error::{NativeError, code, name};
use crate::fetch::FetchErrorKind;
use crate::membership::grant_text;

/// A failed call of a consumer or of the admin client.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{operation} {subject}: {message} ({name}){}", kind.advice(operation, subject))]
pub struct ClientError {
    /// The operation, such as `reading committed offsets`.
    pub operation: &'static str,
    /// The affected topic, partition or group; empty if the error concerns the client.
    pub subject: String,
    /// The error's category.
    pub kind: ClientErrorKind,
    /// librdkafka's error code. Negative codes come from the client, others from a broker.
    pub code: i32,
    /// The code's name, such as `TOPIC_AUTHORIZATION_FAILED`.
    pub name: String,
    /// The broker's or the client's description.
    pub message: String,
}

/// The category of a client error, which determines the recovery.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ClientErrorKind {
    /// A client setting or an argument is wrong.
    Invalid,
    /// No response arrived in time, or the broker was temporarily the wrong one (an election, a restart). The result is
    /// unknown, not empty: retry.
    TimedOut,
    /// A permission is missing. The string identifies it.
    Denied(&'static str),
    /// The topic or partition does not exist.
    UnknownTopic,
    /// The topic exists already.
    TopicExists,
    /// The requested offset is outside the log.
    OutOfRange,
    /// A login failed: the credentials were rejected, or the connection was lost during the login.
    Authentication,
    /// The client is unusable. Close it and create a new one.
    Fatal,
    /// Anything else.
    Other,
}

impl ClientErrorKind {
    /// Returns whether the same request may succeed later.
    #[must_use]
    pub fn is_transient(self) -> bool {
        matches!(self, Self::TimedOut | Self::Authentication)
    }

    fn of(code: i32, operation: &'static str) -> Self {
        match code {
            code::INVALID_ARG => Self::Invalid,
            code::TIMED_OUT
            | code::WAIT_COORD
            | code::TRANSPORT
            | code::ALL_BROKERS_DOWN
            | code::DESTROY
            | code::DESTROY_BROKER
            | code::PARTIAL
            | code::UNSTABLE_OFFSET_COMMIT
            | code::LEADER_NOT_AVAILABLE
            | code::NOT_LEADER
            | code::REQUEST_TIMED_OUT
            | code::NETWORK_EXCEPTION
            | code::COORDINATOR_LOADING
            | code::COORDINATOR_NOT_AVAILABLE
            | code::NOT_COORDINATOR
            | code::NOT_CONTROLLER
            | code::RESOLVE
            | code::TIMED_OUT_QUEUE
            | code::WAIT_CACHE
            | code::RETRY
            | code::OUTDATED
            | code::UNKNOWN_BROKER
            | code::BROKER_NOT_AVAILABLE
            | code::REPLICA_NOT_AVAILABLE
            | code::NOT_ENOUGH_REPLICAS
            | code::NOT_ENOUGH_REPLICAS_AFTER_APPEND
            | code::CONCURRENT_TRANSACTIONS
            | code::KAFKA_STORAGE_ERROR
            | code::LISTENER_NOT_FOUND
            | code::FENCED_LEADER_EPOCH
            | code::UNKNOWN_LEADER_EPOCH
            | code::OFFSET_NOT_AVAILABLE
            | code::ELIGIBLE_LEADERS_NOT_AVAILABLE
            | code::THROTTLING_QUOTA_EXCEEDED => Self::TimedOut,
            code::TOPIC_AUTHORIZATION => Self::Denied(topic_permission(operation)),
            code::GROUP_AUTHORIZATION => Self::Denied(GROUP),
            code::CLUSTER_AUTHORIZATION => Self::Denied(CLUSTER),
            code::TRANSACTIONAL_ID_AUTHORIZATION => Self::Denied(TRANSACTIONAL_ID),
            code::NOENT
            | code::UNKNOWN_TOPIC
            | code::UNKNOWN_PARTITION
            | code::UNKNOWN_TOPIC_OR_PART
            | code::UNKNOWN_TOPIC_ID => Self::UnknownTopic,
            code::TOPIC_ALREADY_EXISTS => Self::TopicExists,
            code::OFFSET_OUT_OF_RANGE | code::AUTO_OFFSET_RESET | code::NO_OFFSET => Self::OutOfRange,
            code::AUTHENTICATION | code::SASL_AUTHENTICATION | code::SSL => Self::Authentication,
            code::FATAL | code::FENCED => Self::Fatal,
            _ => Self::Other,
        }
    }

    fn advice(self, operation: &'static str, subject: &str) -> String {
        match self {
            Self::Denied(permission) => {
                let (operations, resource) = match permission {
                    GROUP => (&["Read"][..], "--group APPLICATION_ID".to_owned()),
                    CLUSTER => (&["Create", "Alter"][..], "--cluster".to_owned()),
                    TRANSACTIONAL_ID => {
                        let resource = "--resource-pattern-type prefixed --transactional-id APPLICATION_ID-";
                        (&["Write", "Describe"][..], resource.to_owned())
                    }
                    _ => (topic_operations(operation), format!("--topic {}", topic_of(subject))),
                };
                grant_text(permission, operations, &resource)
            }
            Self::TimedOut => "; the result is unknown, so retry the request".to_owned(),
            _ => String::new(),
        }
    }
}

const GROUP: &str = "Read on the consumer group";
const CLUSTER: &str = "Create or Alter on the cluster";
const TRANSACTIONAL_ID: &str = "Write and Describe on the transactional id";

/// Returns the topic name in a subject, which is a partition (`topic-3`) or a topic.
fn topic_of(subject: &str) -> &str {
    match subject.rsplit_once('-') {
        Some((topic, number)) if !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()) => topic,
        _ => subject,
    }
}

fn topic_operations(operation: &'static str) -> &'static [&'static str] {
    match operation {
        CREATE_TOPICS => &["Create"],
        DELETE_TOPICS | DELETE_RECORDS => &["Delete"],
        DESCRIBE_OUTPUT => &["Write"],
        DESCRIBE_CONFIGS => &["DescribeConfigs"],
        ALTER_CONFIGS => &["AlterConfigs"],
        _ => &["Describe", "Read"],
    }
}

/// Returns the topic permission that an operation requires.
fn topic_permission(operation: &'static str) -> &'static str {
    match operation {
        CREATE_TOPICS => "Create on the topic (or on the cluster)",
        DELETE_TOPICS | DELETE_RECORDS => "Delete on the topic",
        DESCRIBE_OUTPUT => "Write on the topic",
        DESCRIBE_CONFIGS => "DescribeConfigs on the topic",
        ALTER_CONFIGS => "AlterConfigs on the topic",
        _ => "Describe and Read on the topic",
    }
}

/// The operation of an error in creating a topic.
pub const CREATE_TOPICS: &str = "creating topic";
pub(crate) const DELETE_TOPICS: &str = "deleting topic";
pub(crate) const DELETE_RECORDS: &str = "deleting records of";
const DESCRIBE_OUTPUT: &str = "describing output topic";
pub(crate) const ALTER_CONFIGS: &str = "changing the settings of topic";
pub(crate) const DESCRIBE_CONFIGS: &str = "reading the settings of topic";

impl ClientError {
    /// Adapts the error for an output topic, where the missing permission is Write instead of Read.
    pub fn of_output(self) -> Self {
        match self.kind {
            ClientErrorKind::Denied(_) => ClientError {
                operation: DESCRIBE_OUTPUT,
                kind: ClientErrorKind::of(self.code, DESCRIBE_OUTPUT),
                ..self
            },
            _ => self,
        }
    }

    /// Classifies the error with which `operation` failed for `subject`.
    pub fn new(operation: &'static str, subject: impl Into<String>, error: NativeError) -> Self {
        let kind = if error.fatal {
            ClientErrorKind::Fatal
        } else {
            ClientErrorKind::of(error.code, operation)
        };
        let NativeError { code, message, .. } = error;
        ClientError {
            operation,
            subject: subject.into(),
            kind,
            code,
            name: name(code),
            message,
        }
    }

    pub(crate) fn invalid(operation: &'static str, subject: impl Into<String>, message: impl Into<String>) -> Self {
        ClientError::new(operation, subject, NativeError::new(code::INVALID_ARG, message))
    }
}

/// A failed call of a producer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{call} failed ({class:?}): {message} ({name}){}", advice(*code))]
pub struct TxnError {
    /// The call, such as `commit_transaction`.
    pub call: &'static str,
    /// librdkafka's error code.
    pub code: i32,
    /// The code's name, such as `_FENCED`.
    pub name: String,
    /// librdkafka's description, often with the broker's message and the partitions.
    pub message: String,
    /// The error's class, which determines the allowed next calls.
    pub class: TxnErrorClass,
}

/// Returns a remedy for errors whose librdkafka message gives none.
fn advice(code: i32) -> &'static str {
    match code {
        code::INVALID_TRANSACTION_TIMEOUT => {
            "; `transaction.timeout.ms` exceeds the brokers' `transaction.max.timeout.ms`: lower the first or increase \
             the second"
        }
        _ => "",
    }
}

/// librdkafka's classification of a failed producer call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TxnErrorClass {
    /// The producer is unusable. Drop it and create a new one.
    Fatal,
    /// The transaction must be aborted. The producer can then continue.
    Abortable,
    /// The call may be retried with the same arguments. No other call may come first.
    Retriable,
    /// An invalid call, or an error that implies nothing about the transaction.
    Other,
}

impl TxnError {
    /// Creates the error. `fatal` is the error that made the producer unusable, if any; its code is more specific than
    /// the call's.
    pub(crate) fn new(call: &'static str, error: NativeError, fatal: Option<(i32, String)>) -> Self {
        let class = match &error {
            NativeError { fatal: true, .. } => TxnErrorClass::Fatal,
            NativeError { abortable: true, .. } => TxnErrorClass::Abortable,
            NativeError { retriable: true, .. } => TxnErrorClass::Retriable,
            _ if fatal.is_some() => TxnErrorClass::Fatal,
            _ => TxnErrorClass::Other,
        };
        let (code, message) = match fatal {
            Some(fatal) if class == TxnErrorClass::Fatal => fatal,
            _ => (error.code, error.message),
        };
        TxnError {
            call,
            code,
            name: name(code),
            message,
            class,
        }
    }

    /// Returns `true` if another producer took over this transactional id, or the coordinator ended the transaction
    /// after `transaction.timeout.ms`. The two cases are indistinguishable.
    #[must_use]
    pub fn is_fenced(&self) -> bool {
        matches!(
            self.code,
            code::FENCED | code::PRODUCER_FENCED | code::INVALID_PRODUCER_EPOCH
        )
    }

    /// Returns the recovery action for this error.
    #[must_use]
    pub fn reaction(&self) -> RecoveryAction {
        match self.class {
            TxnErrorClass::Fatal => match self.code {
                code::CLUSTER_AUTHORIZATION
                | code::TRANSACTIONAL_ID_AUTHORIZATION
                | code::INVALID_TRANSACTION_TIMEOUT => RecoveryAction::Stop,
                _ => RecoveryAction::ReplaceProducer,
            },
            TxnErrorClass::Abortable => after_abort(self.code),
            TxnErrorClass::Retriable => RecoveryAction::Again,
            TxnErrorClass::Other if is_out_of_step(self.code) => RecoveryAction::ReplaceProducer,
            TxnErrorClass::Other => RecoveryAction::Stop,
        }
    }
}

/// Returns whether the client reports that a call conflicts with its current state. A call that times out leaves its
/// request pending. If the response arrives during the next call, librdkafka attributes it to that call and ends up in
/// the wrong state. This happens after the coordinator or the host was busy for a long time. The outcome of the
/// transaction is then unknown, and a new producer resolves it.
fn is_out_of_step(code: i32) -> bool {
    matches!(code, code::STATE | code::CONFLICT | code::PREV_IN_PROGRESS)
}

/// The recovery from a producer error in the exactly-once protocol. Each variant notes Java's behaviour.
///
/// No action deletes state. Stores never persist uncommitted data, so Java's corrupted task is only a rewind here.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecoveryAction {
    /// Retry the call until its deadline (Java: retried inside the producer).
    Again,
    /// Abort, rebuild the tasks, read again from the committed offsets (Java: `TaskCorruptedException`).
    AbortAndRewind,
    /// Abort, release all of the thread's tasks and rejoin, because the group no longer knows this member or its epoch
    /// (Java: `CommitFailedException`, so `TaskMigratedException`).
    AbortAndRejoin,
    /// Abort and stop, because a retry would be rejected too (Java: the thread dies).
    AbortAndStop,
    /// Replace the producer with one that has the same transactional id, which resolves the transaction, and rebuild
    /// the tasks (Java: `ProducerFencedException`, so `TaskMigratedException`).
    ReplaceProducer,
    /// Stop with the error (Java: the thread dies).
    Stop,
    /// No action is needed.
    Ignore,
}

/// Returns the recovery action for an error that made the transaction abortable.
fn after_abort(code: i32) -> RecoveryAction {
    match code {
        code::ILLEGAL_GENERATION | code::UNKNOWN_MEMBER_ID | code::STALE_MEMBER_EPOCH | code::FENCED_MEMBER_EPOCH => {
            RecoveryAction::AbortAndRejoin
        }
        code::FENCED_INSTANCE_ID
        | code::TOPIC_AUTHORIZATION
        | code::GROUP_AUTHORIZATION
        | code::CLUSTER_AUTHORIZATION
        | code::TRANSACTIONAL_ID_AUTHORIZATION
        | code::OFFSET_METADATA_TOO_LARGE
        | code::MSG_SIZE_TOO_LARGE
        | code::RECORD_LIST_TOO_LARGE
        | code::INVALID_RECORD
        | code::INVALID_TIMESTAMP
        | code::INVALID_REQUIRED_ACKS
        | code::INVALID_COMMIT_OFFSET_SIZE
        | code::UNSUPPORTED_COMPRESSION
        | code::UNSUPPORTED_FOR_MESSAGE_FORMAT
        | code::POLICY_VIOLATION
        | code::TOPIC_EXCEPTION => RecoveryAction::AbortAndStop,
        // A broker also returns this after a long pause. Whether it executed the request is unknown.
        UNKNOWN_SERVER_ERROR => RecoveryAction::ReplaceProducer,
        _ => RecoveryAction::AbortAndRewind,
    }
}

/// The broker's code for an unexpected error.
const UNKNOWN_SERVER_ERROR: i32 = -1;

/// Returns the recovery action for a delivery report's error code.
#[must_use]
pub fn delivery_reaction(error_code: i32) -> RecoveryAction {
    match error_code {
        code::NO_ERROR | code::PURGE_QUEUE | code::PURGE_INFLIGHT => RecoveryAction::Ignore,
        code::FENCED | code::FATAL | code::PRODUCER_FENCED | code::INVALID_PRODUCER_EPOCH | code::INVALID_TXN_STATE => {
            RecoveryAction::ReplaceProducer
        }
        other => after_abort(other),
    }
}

/// Classifies a fetch error. `offset` is the offset of the error, or negative if unknown.
pub(crate) fn fetch_error_kind(error_code: i32, offset: i64) -> FetchErrorKind {
    match error_code {
        code::OFFSET_OUT_OF_RANGE | code::AUTO_OFFSET_RESET | code::NO_OFFSET => FetchErrorKind::OutOfRange { offset },
        code::TOPIC_AUTHORIZATION => FetchErrorKind::TopicAuthorization,
        code::GROUP_AUTHORIZATION => FetchErrorKind::GroupAuthorization,
        code::UNKNOWN_TOPIC | code::UNKNOWN_PARTITION | code::UNKNOWN_TOPIC_OR_PART | code::UNKNOWN_TOPIC_ID => {
            FetchErrorKind::UnknownTopic
        }
        code::AUTHENTICATION | code::SASL_AUTHENTICATION | code::SSL => FetchErrorKind::Authentication,
        code::TRANSPORT | code::ALL_BROKERS_DOWN | code::DESTROY_BROKER | code::RESOLVE | code::TIMED_OUT => {
            FetchErrorKind::Transport
        }
        code::FATAL | code::FENCED => FetchErrorKind::Fatal,
        // librdkafka reports these and, for some of them, skips the unreadable data.
        code::BAD_MSG
        | code::BAD_COMPRESSION
        | code::NOT_IMPLEMENTED
        | code::INVALID_MSG
        | code::UNSUPPORTED_COMPRESSION
        | code::MSG_SIZE_TOO_LARGE => FetchErrorKind::Unreadable { offset },
        other => FetchErrorKind::Other(other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(code: i32, fatal: bool, abortable: bool, retriable: bool) -> TxnError {
        TxnError::new(
            "call",
            NativeError {
                code,
                message: String::new(),
                fatal,
                retriable,
                abortable,
            },
            None,
        )
    }

    #[test]
    fn classifies_exactly_once_errors() {
        for (error, reaction) in [
            (error(code::FENCED, true, false, false), RecoveryAction::ReplaceProducer),
            (
                error(code::INVALID_TXN_STATE, true, false, false),
                RecoveryAction::ReplaceProducer,
            ),
            (
                error(code::TRANSACTIONAL_ID_AUTHORIZATION, true, false, false),
                RecoveryAction::Stop,
            ),
            (
                error(code::INVALID_TRANSACTION_TIMEOUT, true, false, false),
                RecoveryAction::Stop,
            ),
            (
                error(code::UNKNOWN_MEMBER_ID, false, true, false),
                RecoveryAction::AbortAndRejoin,
            ),
            (
                error(code::ILLEGAL_GENERATION, false, true, false),
                RecoveryAction::AbortAndRejoin,
            ),
            (
                error(code::FENCED_INSTANCE_ID, false, true, false),
                RecoveryAction::AbortAndStop,
            ),
            (
                error(code::OFFSET_METADATA_TOO_LARGE, false, true, false),
                RecoveryAction::AbortAndStop,
            ),
            (
                error(code::MSG_TIMED_OUT, false, true, false),
                RecoveryAction::AbortAndRewind,
            ),
            (error(120, false, true, false), RecoveryAction::AbortAndRewind),
            (error(-1, false, true, false), RecoveryAction::ReplaceProducer),
            (error(code::TIMED_OUT, false, false, true), RecoveryAction::Again),
            (error(code::STATE, false, false, false), RecoveryAction::ReplaceProducer),
            (error(code::INVALID_ARG, false, false, false), RecoveryAction::Stop),
        ] {
            assert_eq!(error.reaction(), reaction, "{error}");
        }
        assert_eq!(delivery_reaction(code::PURGE_INFLIGHT), RecoveryAction::Ignore);
        assert_eq!(
            delivery_reaction(code::MSG_SIZE_TOO_LARGE),
            RecoveryAction::AbortAndStop
        );
        assert_eq!(delivery_reaction(code::MSG_TIMED_OUT), RecoveryAction::AbortAndRewind);
    }

    #[test]
    fn producer_state_errors_rewind_and_fencing_replaces_the_producer() {
        for number in [45, 49, 59, 120] {
            assert_eq!(delivery_reaction(number), RecoveryAction::AbortAndRewind, "{number}");
        }
        for number in [47, 48, 90, code::FENCED, code::FATAL] {
            assert_eq!(delivery_reaction(number), RecoveryAction::ReplaceProducer, "{number}");
        }
    }

    /// Covers the errors that Kafka marks as retriable (`org.apache.kafka.common.protocol.Errors`) and that these
    /// requests can return, and librdkafka's errors for unreachable brokers.
    #[test]
    fn transient_errors_are_retried() {
        let brokers = [
            5, 6, 7, 9, 13, 14, 15, 16, 19, 20, 41, 51, 56, 72, 74, 75, 78, 83, 88, 89,
        ];
        let clients = [-195, -187, -185, -193, -180, -166, -164, -153, -167, -146];
        for number in brokers.into_iter().chain(clients) {
            let native = NativeError::new(number, "later");
            let error = ClientError::new("asking", "somebody", native);
            assert_eq!(error.kind, ClientErrorKind::TimedOut, "{error}");
        }
    }

    #[test]
    fn a_fatal_error_shows_the_code_that_caused_it() {
        let native = NativeError::new(code::FATAL, "Fatal error");
        let error = TxnError::new(
            "begin_transaction",
            native,
            Some((code::FENCED, "fenced by a newer one".into())),
        );
        assert!(error.is_fenced() && error.class == TxnErrorClass::Fatal, "{error}");
    }

    #[test]
    fn error_identifies_missing_permission() {
        let denied = NativeError::new(code::TOPIC_AUTHORIZATION, "Topic authorization failed");
        let text = ClientError::new(CREATE_TOPICS, "app-sums-changelog", denied).to_string();
        assert!(
            text.contains("; grant Create on the topic (or on the cluster) to the principal")
                && text.ends_with("--operation Create --topic app-sums-changelog"),
            "{text}"
        );
    }

    #[test]
    fn request_to_a_destroyed_broker_handle_is_retriable() {
        for lost in [code::DESTROY, code::DESTROY_BROKER, code::PARTIAL] {
            assert_eq!(ClientErrorKind::of(lost, "describing topic"), ClientErrorKind::TimedOut);
        }
        assert_eq!(fetch_error_kind(code::DESTROY_BROKER, -1), FetchErrorKind::Transport);
    }
}
