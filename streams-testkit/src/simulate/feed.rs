//! Writes the input records.

use streams_core::TopicPartition;
use streams_core::test_driver::LogRecord;

use super::world::{Event, World};

impl World<'_> {
    pub(super) fn feed_phase(&mut self) {
        if self.scenario.is_log_time() {
            for (phase, records) in self.phases.iter().enumerate() {
                for (number, record) in records.iter().enumerate() {
                    self.at(record.timestamp_ms, Event::Feed(phase, number));
                }
            }
            return;
        }
        let Some(phase) = self.phases.get(self.phase) else {
            return;
        };
        let mut at_ms = self.now_ms;
        // The inputs arrive all together, in a burst, or spread over the fault period.
        let left_ms = u64::try_from(self.profile.until_ms - self.now_ms).unwrap_or(0);
        let over_ms = [0, 2_000, left_ms / self.phases.len().max(1) as u64, left_ms / 2];
        let over_ms = over_ms
            .get(usize::try_from(self.rng.below(4)).unwrap_or(0))
            .copied()
            .unwrap_or(0);
        let whole_ms = left_ms / (self.phases.len() - self.phase).max(1) as u64;
        let over_ms = match (self.profile.at_once, self.profile.needs_work()) {
            (true, _) => 0,
            (_, true) => whole_ms,
            _ => over_ms,
        };
        let pace = 2 * over_ms / (phase.len() as u64).max(1);
        for number in 0..phase.len() {
            at_ms += self.random_ms(pace + 1);
            self.at(at_ms, Event::Feed(self.phase, number));
        }
    }

    pub(super) fn feed(&mut self, phase: usize, number: usize) {
        if self.holds_inputs_back() {
            return self.held_back.push((phase, number));
        }
        let phases = self.phases;
        let Some(record) = phases.get(phase).and_then(|phase| phase.get(number)) else {
            return;
        };
        let count = self.broker.partitions(&record.topic).unwrap_or(1);
        let partition = record
            .key
            .as_deref()
            .map_or(0, |key| streams_core::murmur2::partition_for_key(key, count));
        let topic_partition = TopicPartition::new(record.topic.as_str(), partition);
        let log_record = LogRecord {
            offset: 0,
            timestamp_ms: record.timestamp_ms,
            key: record.key.clone(),
            value: record.value.clone(),
            headers: record.headers.clone(),
        };
        let offset = match self.scenario.is_log_time() {
            true => self.append_with_log_time(&topic_partition, log_record),
            false => self.append_input(&topic_partition, log_record),
        };
        match offset {
            Some(offset) => self.note(|| format!("input {topic_partition}@{offset}")),
            None => self.fail(format!(
                "the topology does not read {}; check the input's name",
                record.topic
            )),
        }
        self.fed += 1;
        self.count_down_to_savepoint();
    }
}
