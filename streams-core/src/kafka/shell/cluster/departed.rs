//! Aborts the open transactions of processes that have left a classic group.
//!
//! Such a transaction blocks every reader of its partitions, and the next owner of its tasks. The brokers would abort it
//! only at their first check after `transaction.timeout.ms`: by default after 30 to 40 s.

use std::collections::BTreeSet;
use std::sync::Mutex;
use std::thread::JoinHandle;

use crate::config;
use crate::config::{ClientIds, ProcessingGuarantee, StreamsConfig};
use crate::error::BoxError;
use crate::kafka::group::list_transactions;
use crate::kafka::producer::TransactionalProducer;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::{group_target, with_tokens};

/// The timeout of each request, in milliseconds.
const REQUEST_MS: u64 = 3_000;

/// The threads that abort transactions. Dropping it waits for them.
#[derive(Debug, Default)]
pub(super) struct Departed(Mutex<Vec<JoinHandle<()>>>);

impl Departed {
    /// Starts aborting the application's transactions of all processes other than `members`.
    pub(super) fn abort_transactions(&self, config: &StreamsConfig, ids: &ClientIds, members: BTreeSet<String>) {
        if config.processing_guarantee != ProcessingGuarantee::ExactlyOnceV2 {
            return;
        }
        let thread = std::thread::Builder::new().name(format!("{}-fencing", ids.client_id()));
        let (config, ids) = (config.clone(), ids.clone());
        let started = thread.spawn(move || {
            // Brokers before Kafka 3.0 cannot list transactions.
            if let Err(error) = abort(&config, &ids, &members) {
                tracing::debug!(%error, "failed to abort the transactions of former members; they will time out");
            }
        });
        let mut threads = lock(&self.0);
        threads.retain(|thread| !thread.is_finished());
        threads.extend(started);
    }
}

impl Drop for Departed {
    fn drop(&mut self) {
        lock(&self.0).drain(..).for_each(|thread| drop(thread.join()));
    }
}

fn abort(config: &StreamsConfig, ids: &ClientIds, members: &BTreeSet<String>) -> Result<(), BoxError> {
    let mut target = group_target(config, ids, 1)?;
    target.request_timeout_ms = REQUEST_MS;
    for (_, open) in list_transactions(&target, &["Ongoing"])? {
        let owner = owner_of(&open.transactional_id, &config.application_id);
        if let Some((process, thread)) = owner.filter(|(process, _)| !members.contains(*process)) {
            let properties = config::producer_properties(config, &ClientIds::new(config, process), thread);
            TransactionalProducer::new(with_tokens(config, properties))?.init_transactions(REQUEST_MS)?;
            tracing::info!(
                process,
                thread,
                "aborted the open transaction of a process that has left the group"
            );
        }
    }
    Ok(())
}

/// Returns the process id and the thread number in a transactional id of this application. Only generated process ids
/// are recognized: `billing-eu-node-1` may belong to the application `billing` or to `billing-eu`.
fn owner_of<'t>(transactional_id: &'t str, application_id: &str) -> Option<(&'t str, usize)> {
    let own = transactional_id.strip_prefix(application_id)?.strip_prefix('-')?;
    let (process, thread) = own.rsplit_once('-')?;
    let is_uuid = process.split('-').map(str::len).eq([8, 4, 4, 4, 12])
        && process.bytes().all(|byte| byte == b'-' || byte.is_ascii_hexdigit());
    is_uuid.then_some((process, thread.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_applications_are_not_fenced() {
        const PROCESS: &str = "0f8fad5b-d9cb-469f-a165-70867728950e";
        let id = format!("billing-eu-{PROCESS}-2");
        assert_eq!(owner_of(&id, "billing-eu"), Some((PROCESS, 2)));
        for id in [&*id, "billing-eu-node-1", "billing-until", "billing"] {
            assert_eq!(owner_of(id, "billing"), None);
        }
    }
}
