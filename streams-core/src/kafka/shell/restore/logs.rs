//! Checks the status of logs through the consumer that reads them.

use std::collections::BTreeMap;

use crate::TopicPartition;
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::consumer::BatchConsumer;
use crate::restore::{LogCheck, LogStatus, LogsNow};

/// The timeout of each of the two requests, in milliseconds. During them the thread neither applies records nor stops.
const REQUEST_TIMEOUT_MS: u64 = 1_000;

/// Returns the status of the logs, omitting those without a timely response.
pub(crate) fn check_logs(consumer: &BatchConsumer, questions: &[LogCheck]) -> LogsNow {
    let mut names: Vec<&str> = questions.iter().map(|asked| &*asked.topic_partition.topic).collect();
    names.sort_unstable();
    names.dedup();
    let topics: BTreeMap<_, _> = match consumer.metadata(&names, REQUEST_TIMEOUT_MS) {
        Ok(topics) => topics.into_iter().collect(),
        Err(error) => {
            tracing::debug!(%error, "failed to fetch the changelog metadata; will retry");
            return LogsNow::new();
        }
    };
    let ends = ends(consumer, questions);
    let answer = |asked: &LogCheck| {
        let at = &asked.topic_partition;
        let now = match topics.get(&*at.topic)? {
            Ok(topic) => LogStatus::There {
                topic_id: topic.topic_id,
                end: ends.get(at).copied(),
            },
            Err(error) if error.kind.is_transient() => return None,
            Err(error) => LogStatus::Refused {
                message: error.to_string(),
            },
        };
        Some((at.clone(), now))
    };
    questions.iter().filter_map(answer).collect()
}

fn ends(consumer: &BatchConsumer, questions: &[LogCheck]) -> BTreeMap<TopicPartition, i64> {
    let wanted = questions.iter().filter(|asked| asked.with_end);
    let wanted: Vec<_> = wanted.map(|asked| asked.topic_partition.clone()).collect();
    let listed = consumer.list_offsets(
        &wanted,
        OffsetSpec::Latest,
        Isolation::ReadUncommitted,
        REQUEST_TIMEOUT_MS,
    );
    let listed = listed.unwrap_or_else(|error| {
        tracing::debug!(%error, "failed to list the changelog end offsets; will retry");
        Vec::new()
    });
    listed.into_iter().map(|(at, listed)| (at, listed.offset)).collect()
}
