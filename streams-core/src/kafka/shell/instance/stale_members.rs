//! Cleans up the identities of stream threads that this process no longer has, so that their tasks and transactions do
//! not wait for a timeout.

use streams_state::StateDirectory;

use super::streams::KafkaStreams;
use crate::config;
use crate::config::{ClientIds, GroupProtocol, ProcessingGuarantee, StreamsConfig, allows_short_session};
use crate::kafka::group::{leave_classic, leave_consumer, leave_surplus};
use crate::kafka::producer::TransactionalProducer;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::{group_target, with_tokens};
use crate::membership::MembershipError;

/// The timeout for fencing one identity, during which the broker aborts its open transaction, if any.
const FENCE_MS: u64 = 10_000;

impl KafkaStreams {
    /// Makes a classic group replace this instance sooner after a crash. Call it before the start. The default session
    /// timeout stays if the settings or the brokers do not allow `timeout_ms`.
    pub(crate) fn prefer_session_timeout(&self, timeout_ms: i32) {
        let is_allowed = allows_short_session(self.config(), timeout_ms);
        lock(&self.inner.running).short_session_ms = is_allowed.then_some(timeout_ms);
    }
}

/// Removes the stored members of threads numbered above `threads`. Otherwise they would keep their tasks for a session
/// timeout, and their open transactions would block readers. Each is fenced first, so that the next owner of its tasks
/// finds no open transaction. Failures are logged and retried at the next start.
pub(super) fn let_go(config: &StreamsConfig, ids: &ClientIds, directory: &StateDirectory, threads: usize) {
    for (thread, member) in directory.surplus_members(threads) {
        if let Err(why) = remove_one_member(config, ids, thread, &member) {
            tracing::warn!(
                thread,
                why,
                "failed to remove a stale stream thread from the group; its tasks are reassigned after the session \
                 timeout"
            );
            continue;
        }
        tracing::info!(thread, "fenced a stale stream thread and removed it from the group");
        if let Err(error) = directory.forget_member(thread) {
            tracing::warn!(thread, %error, "failed to delete the stored member id of a stale stream thread");
        }
    }
}

pub(super) fn remove_one_member(
    config: &StreamsConfig,
    ids: &ClientIds,
    thread: usize,
    member: &str,
) -> Result<(), String> {
    if config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2 {
        let producer =
            TransactionalProducer::new(with_tokens(config, config::producer_properties(config, ids, thread)));
        let settled = producer.and_then(|producer| producer.init_transactions(FENCE_MS));
        settled.map_err(|error| format!("failed to resolve its open transaction: {error}"))?;
    }
    let target = group_target(config, ids, thread).map_err(|error| error.to_string())?;
    let protocol = config.group_protocol;
    if protocol == GroupProtocol::Consumer {
        return leave_consumer(&target, member).map_err(|error| error.to_string());
    }
    // Under `auto`, the member may have been in either kind of group.
    if protocol != GroupProtocol::Classic {
        match leave_surplus(&target, member) {
            Err(MembershipError::StreamsGroupsUnsupported { .. }) if protocol == GroupProtocol::Auto => {}
            left => left.map_err(|error| error.to_string())?,
        }
    }
    if protocol == GroupProtocol::Streams {
        return Ok(());
    }
    let given = config::group_instance_id(config).map(|id| format!("{id}-{thread}"));
    let identity = given.unwrap_or_else(|| ids.static_member(thread));
    leave_classic(&target, &identity).map_err(|error| error.to_string())
}
