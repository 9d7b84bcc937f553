//! Divides librdkafka's share of `memory.max.bytes` among threads and partitions. librdkafka's own limits apply per
//! partition, so with many partitions (48 at 8 MiB each) they would exceed the entire budget.

use streams_state::MemoryBudget;

use crate::kafka::defaults;
use crate::kafka::shell::cluster::Cluster;
use crate::topology::TopologyPlan;

/// The timeout for partition counts at startup, in milliseconds. An unavailable broker must not delay startup.
const REQUEST_TIMEOUT_MS: u64 = 1_000;
/// The assumed partition count where the real one is unknown.
const USUAL_PARTITIONS: u64 = 64;
/// The approximate overhead of a fetched record, for which librdkafka allocates a structure.
const RECORD_BYTES: u64 = 400;
/// The assumed size of a record, in bytes.
const USUAL_RECORD_BYTES: u64 = 100;
/// The worst-case multiple of a partition's limit that is held in memory. A queue just below the limit receives another
/// full fetch, and both may be buffered for the task while librdkafka refills the queue.
const TIMES_HELD: u64 = 4;
/// The minimum per partition. A batch must fit.
const MIN_PARTITION_BYTES: u64 = 64 << 10;
/// The number of records queued for a restore, if memory allows. Rows are small, so one fetch would fill the default
/// queue, and fetching and restoring would not overlap.
const RESTORE_RECORDS: u64 = 70_000;
/// The minimum size of a producer's queue: several batches for several topics.
const MIN_PRODUCER_BYTES: u64 = 8 << 20;

/// A list of librdkafka properties.
pub(super) type Properties = Vec<(String, String)>;

/// The memory limits of each stream thread's clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ClientQueues {
    /// Bytes for each thread's consumer, and for its producer.
    consumer: u64,
    producer: u64,
    /// The number of partitions that a thread reads under an even assignment, and of changelogs that it restores.
    inputs: u64,
    changelogs: u64,
}

impl ClientQueues {
    /// Computes the limits after requesting the inputs' partition counts.
    pub(crate) fn for_cluster(memory: &MemoryBudget, threads: usize, plan: &TopologyPlan, cluster: &Cluster) -> Self {
        let sources: Vec<&str> = plan
            .subtopologies
            .iter()
            .flat_map(|sub| sub.external_sources())
            .map(|name| &**name)
            .collect();
        let known = cluster.partitions_of(&sources, REQUEST_TIMEOUT_MS);
        let partitions = |count: Option<i32>| {
            count
                .and_then(|count| u64::try_from(count).ok())
                .unwrap_or(USUAL_PARTITIONS)
        };
        let largest = partitions(known.values().copied().max());
        let external: u64 = sources.iter().map(|name| partitions(known.get(*name).copied())).sum();
        // Internal topics have as many partitions as their upstream topics.
        let internal = |count: usize| largest * count as u64;
        let repartitions = plan.subtopologies.iter().map(|sub| sub.repartition_sources.len()).sum();
        let changelogs = plan.subtopologies.iter().map(|sub| sub.changelogs.len()).sum();
        Self::of(memory, threads, external + internal(repartitions), internal(changelogs))
    }

    fn of(memory: &MemoryBudget, threads: usize, inputs: u64, changelogs: u64) -> Self {
        let threads = threads.max(1) as u64;
        let part = memory.client_queues() / threads;
        ClientQueues {
            consumer: part / 4 * 3,
            producer: part / 4,
            inputs: inputs.div_ceil(threads).max(1),
            changelogs: changelogs.div_ceil(threads).max(1),
        }
    }

    /// Adds the limits to the main consumer's properties. User settings take precedence.
    pub(crate) fn main_consumer(&self, given: Properties) -> Properties {
        consumer(self.consumer, self.inputs, given)
    }

    /// Adds the limits to the restore consumer's properties. It gets its own share while it runs, because restoring
    /// tasks read no input yet.
    pub(crate) fn restore_consumer(&self, given: Properties) -> Properties {
        let records = records_in(of_partition(self.consumer, self.changelogs)).min(RESTORE_RECORDS);
        let deeper = ("queued.min.messages".to_owned(), records.to_string());
        consumer(
            self.consumer,
            self.changelogs,
            [deeper].into_iter().chain(given).collect(),
        )
    }

    /// Adds the limits to the producer's properties.
    pub(crate) fn producer(&self, given: Properties) -> Properties {
        let bytes = self.producer.max(MIN_PRODUCER_BYTES);
        smaller(defaults::PRODUCER, [("queue.buffering.max.kbytes", bytes >> 10)], given)
    }
}

fn of_partition(bytes: u64, partitions: u64) -> u64 {
    (bytes / partitions / TIMES_HELD).max(MIN_PARTITION_BYTES)
}

fn records_in(bytes: u64) -> u64 {
    bytes / (RECORD_BYTES + USUAL_RECORD_BYTES)
}

fn consumer(bytes: u64, partitions: u64, given: Properties) -> Properties {
    let of_partition = of_partition(bytes, partitions);
    let limits = [
        ("queued.min.messages", records_in(of_partition)),
        ("queued.max.messages.kbytes", of_partition >> 10),
        ("fetch.message.max.bytes", of_partition),
    ];
    smaller(defaults::CONSUMER, limits, given)
}

/// Prepends the limits that are below the library's defaults. A later value takes precedence.
fn smaller<const N: usize>(defaults: &[(&str, &str)], limits: [(&str, u64); N], given: Properties) -> Properties {
    let usual = |name: &str| {
        defaults
            .iter()
            .find(|(known, _)| *known == name)
            .and_then(|(_, value)| value.parse().ok())
    };
    let below = limits
        .into_iter()
        .filter(|(name, limit)| usual(name).is_some_and(|usual: u64| *limit < usual));
    let ours = below.map(|(name, limit)| (name.to_owned(), limit.to_string()));
    ours.chain(given).collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn number(properties: &Properties, name: &str) -> Option<u64> {
        let found = properties.iter().rev().find(|(known, _)| known == name)?;
        found.1.parse().ok()
    }

    #[test]
    fn many_partitions_share_what_the_memory_has_for_them() {
        let memory = MemoryBudget::of(1 << 30);
        for threads in [1, 4] {
            let queues = ClientQueues::of(&memory, threads, 48, 144);
            let main = queues.main_consumer(Vec::new());
            let held = number(&main, "queued.min.messages").unwrap() * (RECORD_BYTES + USUAL_RECORD_BYTES);
            assert!(held * 48 * TIMES_HELD <= memory.client_queues(), "{main:?}");
            let restoring = queues.restore_consumer(Vec::new());
            let kibibytes = number(&restoring, "queued.max.messages.kbytes").unwrap() * 144;
            assert!(kibibytes * 1024 <= memory.client_queues());
        }
    }

    #[test]
    fn few_partitions_have_the_usual_queues_and_a_given_value_wins() {
        let queues = ClientQueues::of(&MemoryBudget::of(8 << 30), 1, 4, 4);
        assert_eq!(queues.main_consumer(Vec::new()), []);
        assert_eq!(
            number(&queues.restore_consumer(Vec::new()), "queued.min.messages"),
            Some(RESTORE_RECORDS)
        );
        let small = ClientQueues::of(&MemoryBudget::of(64 << 20), 1, 48, 0);
        let given = vec![("queued.min.messages".to_owned(), "7".to_owned())];
        assert_eq!(number(&small.main_consumer(given), "queued.min.messages"), Some(7));
        assert_eq!(
            number(&small.producer(Vec::new()), "queue.buffering.max.kbytes"),
            Some(8_192)
        );
    }
}
