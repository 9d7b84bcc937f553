//! Error codes and librdkafka's error objects.

use std::ffi::{CStr, c_char, c_int};

use super::sys::{self, b};

/// The librdkafka error codes that this crate checks for. Negative codes come from the client, others from a broker.
#[allow(missing_docs, reason = "librdkafka documents each code")]
pub mod code {
    use rdkafka::bindings::rd_kafka_resp_err_t as E;

    pub const NO_ERROR: i32 = E::RD_KAFKA_RESP_ERR_NO_ERROR as i32;
    pub const PARTITION_EOF: i32 = E::RD_KAFKA_RESP_ERR__PARTITION_EOF as i32;
    pub const BAD_MSG: i32 = E::RD_KAFKA_RESP_ERR__BAD_MSG as i32;
    pub const BAD_COMPRESSION: i32 = E::RD_KAFKA_RESP_ERR__BAD_COMPRESSION as i32;
    pub const NOT_IMPLEMENTED: i32 = E::RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED as i32;
    pub const TRANSPORT: i32 = E::RD_KAFKA_RESP_ERR__TRANSPORT as i32;
    pub const ALL_BROKERS_DOWN: i32 = E::RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN as i32;
    pub const DESTROY: i32 = E::RD_KAFKA_RESP_ERR__DESTROY as i32;
    pub const DESTROY_BROKER: i32 = E::RD_KAFKA_RESP_ERR__DESTROY_BROKER as i32;
    pub const PARTIAL: i32 = E::RD_KAFKA_RESP_ERR__PARTIAL as i32;
    pub const RESOLVE: i32 = E::RD_KAFKA_RESP_ERR__RESOLVE as i32;
    pub const TIMED_OUT: i32 = E::RD_KAFKA_RESP_ERR__TIMED_OUT as i32;
    #[cfg(test)]
    pub const MSG_TIMED_OUT: i32 = E::RD_KAFKA_RESP_ERR__MSG_TIMED_OUT as i32;
    pub const QUEUE_FULL: i32 = E::RD_KAFKA_RESP_ERR__QUEUE_FULL as i32;
    pub const PURGE_QUEUE: i32 = E::RD_KAFKA_RESP_ERR__PURGE_QUEUE as i32;
    pub const PURGE_INFLIGHT: i32 = E::RD_KAFKA_RESP_ERR__PURGE_INFLIGHT as i32;
    pub const FATAL: i32 = E::RD_KAFKA_RESP_ERR__FATAL as i32;
    pub const FENCED: i32 = E::RD_KAFKA_RESP_ERR__FENCED as i32;
    pub const AUTO_OFFSET_RESET: i32 = E::RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET as i32;
    pub const NO_OFFSET: i32 = E::RD_KAFKA_RESP_ERR__NO_OFFSET as i32;
    pub const UNKNOWN_TOPIC: i32 = E::RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC as i32;
    pub const UNKNOWN_PARTITION: i32 = E::RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION as i32;
    pub const AUTHENTICATION: i32 = E::RD_KAFKA_RESP_ERR__AUTHENTICATION as i32;
    pub const SSL: i32 = E::RD_KAFKA_RESP_ERR__SSL as i32;
    pub const INVALID_ARG: i32 = E::RD_KAFKA_RESP_ERR__INVALID_ARG as i32;
    pub const CONFLICT: i32 = E::RD_KAFKA_RESP_ERR__CONFLICT as i32;
    pub const PREV_IN_PROGRESS: i32 = E::RD_KAFKA_RESP_ERR__PREV_IN_PROGRESS as i32;
    pub const TIMED_OUT_QUEUE: i32 = E::RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE as i32;
    pub const WAIT_CACHE: i32 = E::RD_KAFKA_RESP_ERR__WAIT_CACHE as i32;
    pub const RETRY: i32 = E::RD_KAFKA_RESP_ERR__RETRY as i32;
    pub const OUTDATED: i32 = E::RD_KAFKA_RESP_ERR__OUTDATED as i32;
    pub const UNKNOWN_BROKER: i32 = E::RD_KAFKA_RESP_ERR__UNKNOWN_BROKER as i32;
    pub const STATE: i32 = E::RD_KAFKA_RESP_ERR__STATE as i32;
    /// No partition of the request has a leader, or exists.
    pub const NOENT: i32 = E::RD_KAFKA_RESP_ERR__NOENT as i32;
    pub const WAIT_COORD: i32 = E::RD_KAFKA_RESP_ERR__WAIT_COORD as i32;
    pub const INVALID_DIFFERENT_RECORD: i32 = E::RD_KAFKA_RESP_ERR__INVALID_DIFFERENT_RECORD as i32;
    pub const FAIL: i32 = E::RD_KAFKA_RESP_ERR__FAIL as i32;

    pub const OFFSET_OUT_OF_RANGE: i32 = E::RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE as i32;
    pub const UNKNOWN_TOPIC_OR_PART: i32 = E::RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART as i32;
    pub const UNKNOWN_TOPIC_ID: i32 = E::RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_ID as i32;
    pub const LEADER_NOT_AVAILABLE: i32 = E::RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE as i32;
    pub const NOT_LEADER: i32 = E::RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION as i32;
    pub const REQUEST_TIMED_OUT: i32 = E::RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT as i32;
    pub const NETWORK_EXCEPTION: i32 = E::RD_KAFKA_RESP_ERR_NETWORK_EXCEPTION as i32;
    pub const COORDINATOR_LOADING: i32 = E::RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS as i32;
    pub const COORDINATOR_NOT_AVAILABLE: i32 = E::RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE as i32;
    pub const NOT_COORDINATOR: i32 = E::RD_KAFKA_RESP_ERR_NOT_COORDINATOR as i32;
    pub const BROKER_NOT_AVAILABLE: i32 = E::RD_KAFKA_RESP_ERR_BROKER_NOT_AVAILABLE as i32;
    pub const REPLICA_NOT_AVAILABLE: i32 = E::RD_KAFKA_RESP_ERR_REPLICA_NOT_AVAILABLE as i32;
    pub const NOT_ENOUGH_REPLICAS: i32 = E::RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS as i32;
    pub const NOT_ENOUGH_REPLICAS_AFTER_APPEND: i32 = E::RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND as i32;
    pub const CONCURRENT_TRANSACTIONS: i32 = E::RD_KAFKA_RESP_ERR_CONCURRENT_TRANSACTIONS as i32;
    pub const KAFKA_STORAGE_ERROR: i32 = E::RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR as i32;
    pub const LISTENER_NOT_FOUND: i32 = E::RD_KAFKA_RESP_ERR_LISTENER_NOT_FOUND as i32;
    pub const FENCED_LEADER_EPOCH: i32 = E::RD_KAFKA_RESP_ERR_FENCED_LEADER_EPOCH as i32;
    pub const UNKNOWN_LEADER_EPOCH: i32 = E::RD_KAFKA_RESP_ERR_UNKNOWN_LEADER_EPOCH as i32;
    pub const OFFSET_NOT_AVAILABLE: i32 = E::RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE as i32;
    pub const ELIGIBLE_LEADERS_NOT_AVAILABLE: i32 = E::RD_KAFKA_RESP_ERR_ELIGIBLE_LEADERS_NOT_AVAILABLE as i32;
    pub const THROTTLING_QUOTA_EXCEEDED: i32 = E::RD_KAFKA_RESP_ERR_THROTTLING_QUOTA_EXCEEDED as i32;
    pub const NOT_CONTROLLER: i32 = E::RD_KAFKA_RESP_ERR_NOT_CONTROLLER as i32;
    /// The broker's log files are corrupt.
    pub const INVALID_MSG: i32 = E::RD_KAFKA_RESP_ERR_INVALID_MSG as i32;
    pub const UNSUPPORTED_COMPRESSION: i32 = E::RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE as i32;
    pub const MSG_SIZE_TOO_LARGE: i32 = E::RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE as i32;
    pub const OFFSET_METADATA_TOO_LARGE: i32 = E::RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE as i32;
    pub const TOPIC_EXCEPTION: i32 = E::RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION as i32;
    pub const RECORD_LIST_TOO_LARGE: i32 = E::RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE as i32;
    pub const ILLEGAL_GENERATION: i32 = E::RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION as i32;
    pub const UNKNOWN_MEMBER_ID: i32 = E::RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID as i32;
    pub const TOPIC_AUTHORIZATION: i32 = E::RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED as i32;
    pub const GROUP_AUTHORIZATION: i32 = E::RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED as i32;
    pub const CLUSTER_AUTHORIZATION: i32 = E::RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED as i32;
    pub const TRANSACTIONAL_ID_AUTHORIZATION: i32 = E::RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED as i32;
    pub const INVALID_TRANSACTION_TIMEOUT: i32 = E::RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT as i32;
    pub const SASL_AUTHENTICATION: i32 = E::RD_KAFKA_RESP_ERR_SASL_AUTHENTICATION_FAILED as i32;
    pub const TOPIC_ALREADY_EXISTS: i32 = E::RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS as i32;
    pub const INVALID_PARTITIONS: i32 = E::RD_KAFKA_RESP_ERR_INVALID_PARTITIONS as i32;
    pub const INVALID_REPLICATION_FACTOR: i32 = E::RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR as i32;
    pub const INVALID_CONFIG: i32 = E::RD_KAFKA_RESP_ERR_INVALID_CONFIG as i32;
    pub const INVALID_REQUEST: i32 = E::RD_KAFKA_RESP_ERR_INVALID_REQUEST as i32;
    pub const POLICY_VIOLATION: i32 = E::RD_KAFKA_RESP_ERR_POLICY_VIOLATION as i32;
    pub const INVALID_TIMESTAMP: i32 = E::RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP as i32;
    pub const INVALID_REQUIRED_ACKS: i32 = E::RD_KAFKA_RESP_ERR_INVALID_REQUIRED_ACKS as i32;
    pub const INVALID_COMMIT_OFFSET_SIZE: i32 = E::RD_KAFKA_RESP_ERR_INVALID_COMMIT_OFFSET_SIZE as i32;
    pub const UNSUPPORTED_FOR_MESSAGE_FORMAT: i32 = E::RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT as i32;
    pub const INVALID_RECORD: i32 = E::RD_KAFKA_RESP_ERR_INVALID_RECORD as i32;
    pub const FENCED_INSTANCE_ID: i32 = E::RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID as i32;
    pub const UNSTABLE_OFFSET_COMMIT: i32 = E::RD_KAFKA_RESP_ERR_UNSTABLE_OFFSET_COMMIT as i32;
    pub const PRODUCER_FENCED: i32 = E::RD_KAFKA_RESP_ERR_PRODUCER_FENCED as i32;
    pub const INVALID_PRODUCER_EPOCH: i32 = E::RD_KAFKA_RESP_ERR_INVALID_PRODUCER_EPOCH as i32;
    pub const INVALID_TXN_STATE: i32 = E::RD_KAFKA_RESP_ERR_INVALID_TXN_STATE as i32;
    pub const FENCED_MEMBER_EPOCH: i32 = E::RD_KAFKA_RESP_ERR_FENCED_MEMBER_EPOCH as i32;
    pub const STALE_MEMBER_EPOCH: i32 = E::RD_KAFKA_RESP_ERR_STALE_MEMBER_EPOCH as i32;
}

/// A librdkafka error: its code, its message and, for transactional calls, which calls may follow.
#[derive(Clone, Debug)]
pub struct NativeError {
    pub(crate) code: i32,
    pub(crate) message: String,
    pub(crate) fatal: bool,
    pub(crate) retriable: bool,
    pub(crate) abortable: bool,
}

impl NativeError {
    /// Creates an error from one of the [`code`]s.
    pub fn new(code: i32, message: impl Into<String>) -> Self {
        let fatal = code == code::FATAL || code == code::FENCED;
        NativeError {
            code,
            message: message.into(),
            fatal,
            retriable: false,
            abortable: false,
        }
    }

    pub(crate) fn from_code(code: i32) -> Self {
        NativeError::new(code, describe(code))
    }
}

/// Returns `Ok` for code 0 and an error otherwise.
pub(crate) fn check(code: c_int) -> Result<(), NativeError> {
    if code == code::NO_ERROR {
        Ok(())
    } else {
        Err(NativeError::from_code(code))
    }
}

/// Returns the symbolic name of a code, such as `_FENCED`.
pub fn name(code: i32) -> String {
    // SAFETY: the string is static, or for an unknown number a thread-local buffer that is valid until this thread's
    // next call. It is copied first.
    unsafe { text(sys::rd_kafka_err2name(code)) }
}

/// Returns librdkafka's description of a code.
pub(crate) fn describe(code: i32) -> String {
    // SAFETY: as in `name`.
    unsafe { text(sys::rd_kafka_err2str(code)) }
}

/// Copies a C string. Null becomes the empty string, and invalid UTF-8 is replaced.
///
/// # Safety
/// `ptr` must be null or a NUL-terminated string that stays valid during the call.
pub(super) unsafe fn text(ptr: *const c_char) -> String {
    if ptr.is_null() {
        return String::new();
    }
    // SAFETY: the caller vouches for the string.
    unsafe { CStr::from_ptr(ptr) }.to_string_lossy().into_owned()
}

/// Turns an error object into a value and frees it; null is success.
///
/// # Safety
/// `error` must be null or owned by the caller, who must not use it afterwards.
pub(super) unsafe fn take(error: *mut b::rd_kafka_error_t) -> Result<(), NativeError> {
    if error.is_null() {
        return Ok(());
    }
    // SAFETY: the object is alive until `rd_kafka_error_destroy`, its string is copied before.
    unsafe {
        let result = peek(error);
        b::rd_kafka_error_destroy(error);
        result
    }
}

/// Reads an error object that librdkafka keeps; null and code 0 are success.
///
/// # Safety
/// `error` must be null or valid during the call.
pub(super) unsafe fn peek(error: *const b::rd_kafka_error_t) -> Result<(), NativeError> {
    if error.is_null() {
        return Ok(());
    }
    // SAFETY: the caller vouches for the object, which these functions only read. Its string is part of it, or static.
    unsafe {
        let code = sys::rd_kafka_error_code(error);
        if code == code::NO_ERROR {
            return Ok(());
        }
        Err(NativeError {
            code,
            message: text(b::rd_kafka_error_string(error)),
            fatal: b::rd_kafka_error_is_fatal(error) != 0,
            retriable: b::rd_kafka_error_is_retriable(error) != 0,
            abortable: b::rd_kafka_error_txn_requires_abort(error) != 0,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_that_librdkafka_does_not_know_is_only_a_number() {
        let error = NativeError::from_code(9_999);
        assert_eq!(error.code, 9_999);
        assert!(error.message.contains("9999"), "{}", error.message);
        assert_eq!(name(code::FENCED), "_FENCED");
    }
}
