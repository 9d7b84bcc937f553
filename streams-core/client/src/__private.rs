//! Items that are public only for the other crates of this workspace. They may change in any release.

use std::sync::mpsc::Receiver;

use streams_core_group::__private::WarmUps;
use streams_core_record::__private::OutputRange;

use crate::admin::{AdminClient, TopicSpec};
use crate::consumer::BatchConsumer;
use crate::errors::ClientError;
pub use crate::ffi::exit::exit_now;
pub use crate::ffi::stop_signals::{INTERRUPTED, StopSignal, StopSignals};
pub use crate::group::broker::unmet_requirements;
pub use crate::group::log_ends::EndsReader;
pub use crate::group::transaction_client::TransactionClient;
use crate::group::{CommandSender, MembershipConfig, StreamsMembership};
use crate::membership::{MembershipError, MembershipEvent};
use crate::producer::{Reports, TransactionalProducer};

/// Like [`StreamsMembership::start`], for a member that takes part in the warm-ups of a classic group.
pub fn start_membership(
    config: MembershipConfig,
    warm_ups: WarmUps,
) -> Result<(Receiver<MembershipEvent>, CommandSender), MembershipError> {
    StreamsMembership::start_with(config, Some(warm_ups))
}

/// Makes a new idempotent producer ask for its id. librdkafka does so after a metadata response, and otherwise only after 500 ms.
pub fn request_producer_id(producer: &TransactionalProducer) {
    producer.request_id();
}

/// Returns the offsets of the acknowledged records in each partition.
pub fn outputs_of(reports: &Reports) -> &[OutputRange] {
    &reports.outputs
}

/// Returns how many metadata responses a consumer has received. Each is counted before the consumer acts on it.
pub fn metadata_responses(consumer: &BatchConsumer) -> u64 {
    consumer.client.metadata_responses()
}

/// Creates a compacted topic that is read from its start. Small segments and a short life of transaction markers keep that read
/// short. These and `more` are only defaults for `spec`, and are left out if the brokers' policy rejects them.
pub fn create_short_log(
    admin: &AdminClient,
    spec: &TopicSpec,
    more: &[(&str, &str)],
    timeout_ms: u64,
) -> Result<(), ClientError> {
    // Confluent Cloud rejects smaller segments.
    const DEFAULTS: [(&str, &str); 2] = [("segment.bytes", "52428800"), ("delete.retention.ms", "3600000")];
    let create = |defaults: &[(&str, &str)]| {
        let is_unset = |(name, _): &&(&str, &str)| spec.configs.iter().all(|(set, _)| set != name);
        let defaults = defaults.iter().filter(is_unset);
        let mut spec = spec.clone();
        (spec.configs).extend(defaults.map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
        // An empty value leaves the setting to the brokers.
        spec.configs.retain(|(_, value)| !value.is_empty());
        let results = admin.create_topics(&[spec], timeout_ms)?;
        results.into_iter().try_for_each(|(_, result)| result)
    };
    create(&[&DEFAULTS, more].concat()).or_else(|error| match &*error.name {
        "POLICY_VIOLATION" | "INVALID_CONFIG" => create(&[]),
        _ => Err(error),
    })
}

/// Returns the partition and the offset of [`Reports::highest`].
#[must_use]
pub fn position_of(reports: &Reports, slot: u32) -> Option<(i32, i64)> {
    reports.position(slot)
}

/// Returns whether `config` belongs to an instance that is closing its clients.
#[must_use]
pub fn is_closing(config: &crate::config::StreamsConfig) -> bool {
    crate::client_set::ClientSet::of(config).is_some_and(|clients| clients.is_closing())
}
