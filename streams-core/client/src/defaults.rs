//! librdkafka settings: defaults that users may override, and mandatory values that the runtime depends on.

/// Settings of every consumer, overridable.
///
/// Each partition has its own queue (see `consumer.rs`), so the two limits apply **per partition**. They are small
/// because an unread partition holds up to this much, and librdkafka fetches the next batch while the current one is
/// processed. With 100-byte records, 20,000 is as fast as 50,000 and saves 50 MB with four partitions. Small queues
/// need the short backoff to be fast; librdkafka's default is a full second.
pub const CONSUMER: &[(&str, &str)] = &[
    ("queued.min.messages", "20000"),
    ("queued.max.messages.kbytes", "8192"),
    ("fetch.queue.backoff.ms", "5"),
    // Only one fetch per broker is in flight. A fetch sent while the busy partitions' queues were full waits for the
    // idle partitions, which delays the busy ones too.
    ("fetch.wait.max.ms", "100"),
    ("fetch.min.bytes", "1"),
    ("fetch.message.max.bytes", "1048576"),
    // As in Java, data corrupted on disk or in transit must not be accepted as a record.
    ("check.crcs", "true"),
];

/// Mandatory consumer settings. The runtime manages positions and commits, so the client must not.
pub const CONSUMER_MANDATORY: &[(&str, &str)] = &[
    ("enable.auto.commit", "false"),
    ("enable.auto.offset.store", "false"),
    ("enable.partition.eof", "true"),
    ("auto.offset.reset", "error"),
    ("allow.auto.create.topics", "false"),
];

/// Default producer settings. `partitioner` applies only to records sent without a partition.
pub const PRODUCER: &[(&str, &str)] = &[
    ("linger.ms", "20"),
    ("batch.size", "1000000"),
    // Let the topic's limit decide. librdkafka's default is lower than a broker's, and a broker accepts requests of up
    // to 100 MiB.
    ("message.max.bytes", "100000000"),
    ("batch.num.messages", "10000"),
    ("queue.buffering.max.messages", "500000"),
    ("queue.buffering.max.kbytes", "131072"),
    ("enable.idempotence", "true"),
    ("partitioner", "murmur2_random"),
    // Shorter than the transaction timeout, so that the error reports the missing topic instead of a timeout.
    ("topic.metadata.propagation.max.ms", "5000"),
];

/// Mandatory producer settings. Every delivery must be reported, because a store's position consists of acknowledged
/// changelog offsets.
pub const PRODUCER_MANDATORY: &[(&str, &str)] = &[("delivery.report.only.error", "false")];

/// Concatenates the defaults, the given properties and the mandatory ones. In librdkafka, the last value wins.
pub fn merge(
    defaults: &[(&str, &str)],
    given: &[(String, String)],
    mandatory: &[(&str, &str)],
) -> Vec<(String, String)> {
    let owned = |pairs: &[(&str, &str)]| -> Vec<(String, String)> {
        pairs
            .iter()
            .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
            .collect()
    };
    let mut merged = owned(defaults);
    merged.extend_from_slice(given);
    merged.extend(owned(mandatory));
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mandatory_settings_win_over_given_ones_and_these_over_defaults() {
        let given = [
            ("linger.ms".to_owned(), "7".to_owned()),
            ("auto.offset.reset".to_owned(), "latest".to_owned()),
        ];
        let merged = merge(PRODUCER, &given, CONSUMER_MANDATORY);
        let last = |name: &str| {
            merged
                .iter()
                .rev()
                .find(|(n, _)| n == name)
                .map(|(_, value)| value.as_str())
        };
        assert_eq!(
            (last("linger.ms"), last("auto.offset.reset")),
            (Some("7"), Some("error"))
        );
    }
}
