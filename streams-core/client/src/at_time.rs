//! Looks up log offsets by timestamp.

use std::collections::BTreeMap;

use super::admin::OffsetSpec;
use crate::TopicPartition;

/// Returns each log's first offset at or after `time_ms` (milliseconds since the Unix epoch), or its end offset if
/// there is none, in the order of `ends`. List the end offsets first, so that a record appended between the two
/// requests is not skipped.
pub fn offsets_at<Listed: IntoIterator<Item = (TopicPartition, i64)>, E>(
    time_ms: i64,
    ends: impl IntoIterator<Item = (TopicPartition, i64)>,
    list: impl FnOnce(OffsetSpec) -> Result<Listed, E>,
) -> Result<Vec<(TopicPartition, i64)>, E> {
    // -1 means that no record is that recent.
    let found = list(OffsetSpec::Timestamp(time_ms))?.into_iter();
    let found: BTreeMap<_, _> = found.filter(|(_, offset)| *offset >= 0).collect();
    let or_end = |(partition, end)| {
        let offset = found.get(&partition).copied().unwrap_or(end);
        (partition, offset)
    };
    Ok(ends.into_iter().map(or_end).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_without_so_young_a_record_stands_at_its_end() {
        let logs = |first, second| {
            vec![
                (TopicPartition::new("in", 0), first),
                (TopicPartition::new("in", 1), second),
            ]
        };
        let found = offsets_at(7, logs(10, 20), |which| {
            assert_eq!(which, OffsetSpec::Timestamp(7));
            Ok::<_, ()>(logs(0, -1))
        });
        assert_eq!(found, Ok(logs(0, 20)));
    }
}
