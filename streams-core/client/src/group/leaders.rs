//! The leaders and partition counts of topics, merged from the metadata of brokers that may be out of date.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::coordinator::address;
use crate::TopicPartition;
use crate::membership::codec::metadata::Metadata;

#[derive(Default)]
pub(super) struct Leaders {
    /// Each partition's highest leader epoch, with the address of its leader if it has one.
    leaders: BTreeMap<TopicPartition, (i32, Option<String>)>,
    counts: BTreeMap<Arc<str>, i32>,
    /// The addresses of all brokers.
    brokers: Vec<String>,
    last_asked: Option<String>,
}

impl Leaders {
    pub(super) fn of(&self, at: &TopicPartition) -> Option<&String> {
        self.leaders.get(at)?.1.as_ref()
    }

    pub(super) fn partitions(&self, topic: &str) -> Option<i32> {
        self.counts.get(topic).copied()
    }

    /// Returns the broker to ask for metadata next: another than the last, and one that `is_connected` if possible.
    pub(super) fn next_to_ask(&mut self, is_connected: impl Fn(&str) -> bool) -> Option<String> {
        let rank = |broker: &&String| (self.last_asked.as_ref() == Some(broker), !is_connected(broker));
        self.last_asked = self.brokers.iter().min_by_key(rank).cloned();
        self.last_asked.clone()
    }

    pub(super) fn learn(&mut self, metadata: &Metadata) {
        let brokers = || (metadata.brokers.iter()).map(|broker| (broker.id, address(&broker.host, broker.port)));
        self.brokers = brokers().map(|(_, address)| address).collect();
        let brokers = BTreeMap::from_iter(brokers());
        for topic in &metadata.topics {
            let name = Arc::<str>::from(&*topic.name);
            // Another broker may already know more partitions.
            let count = self.counts.entry(Arc::clone(&name)).or_default();
            for partition in &topic.partitions {
                *count = partition.partition.saturating_add(1).max(*count);
                let at = TopicPartition::new(Arc::clone(&name), partition.partition);
                let known = self.leaders.entry(at).or_insert((i32::MIN, None));
                if partition.leader_epoch >= known.0 {
                    *known = (partition.leader_epoch, brokers.get(&partition.leader).cloned());
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::membership::codec::metadata::{Broker, PartitionMetadata, TopicMetadata};

    fn metadata(leader: i32, leader_epoch: i32) -> Metadata {
        let broker = |id| Broker {
            id,
            host: "host".to_owned(),
            port: id,
            rack: None,
        };
        let partition = PartitionMetadata {
            leader,
            leader_epoch,
            ..PartitionMetadata::default()
        };
        let topic = TopicMetadata {
            name: "usage".to_owned(),
            partitions: vec![partition],
            ..TopicMetadata::default()
        };
        Metadata {
            brokers: [1, 2, 3].map(broker).into(),
            topics: vec![topic],
            ..Metadata::default()
        }
    }

    #[test]
    fn deposed_leader_is_never_used_again() {
        let mut leaders = Leaders::default();
        leaders.learn(&metadata(1, 5));
        let mut seen = Vec::new();
        for _ in 0..4 {
            // Broker 1 has lost the controller, and still believes that it leads.
            let is_deposed = leaders.next_to_ask(|broker| broker == "host:1").as_deref() == Some("host:1");
            leaders.learn(&if is_deposed { metadata(1, 5) } else { metadata(3, 6) });
            seen.extend(leaders.of(&TopicPartition::new("usage", 0)).cloned());
        }
        assert_eq!(seen, ["host:1", "host:3", "host:3", "host:3"]);
    }
}
