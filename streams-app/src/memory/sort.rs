//! Sorts more records than fit in memory: in runs, which a spool holds until they are merged.

use std::collections::BTreeMap;

use streams_dsl::{BoxError, TopicPartition};

use super::spool::{Spool, Stored};

/// The memory for a run. Merging needs a chunk of the spool for each.
const RUN_BYTES: usize = 32 << 20;
/// About the memory of a record without its key and value.
const RECORD_BYTES: usize = 256;

/// Sorted runs, one in each partition. Each record's origin starts with its key.
pub(super) struct Runs(Spool);

/// Sorts records by their keys, and keeps the order of equal ones.
pub(super) fn sorted(records: impl Iterator<Item = Result<(i64, Stored), BoxError>>) -> Result<Runs, BoxError> {
    sorted_within(RUN_BYTES, records)
}

fn sorted_within(
    run_bytes: usize,
    records: impl Iterator<Item = Result<(i64, Stored), BoxError>>,
) -> Result<Runs, BoxError> {
    let (mut spool, mut records, mut number) = (Spool::default(), records.peekable(), 0);
    while records.peek().is_some() {
        let (mut run, mut bytes) = (Vec::new(), 0);
        while let Some((key, (record, origin))) = records.next_if(|_| bytes < run_bytes).transpose()? {
            let headers = record.headers.iter().map(|header| &header.value);
            bytes += RECORD_BYTES + headers.map(|it| it.as_deref().map_or(0, <[u8]>::len)).sum::<usize>();
            bytes += [&record.key, &record.value]
                .into_iter()
                .flatten()
                .map(Vec::len)
                .sum::<usize>();
            run.push((key, record, origin));
        }
        run.sort_by_key(|(key, ..)| *key);
        for (key, record, origin) in run {
            let origin = origin.map_or_else(|| key.to_string(), |origin| format!("{key} {origin}"));
            spool.push(TopicPartition::new("run", number), &record, Some(&origin))?;
        }
        number += 1;
    }
    Ok(Runs(spool))
}

impl Runs {
    /// Passes all records to `emit` in order.
    pub(super) fn merge(&self, mut emit: impl FnMut(Stored) -> Result<(), BoxError>) -> Result<(), BoxError> {
        let mut runs = Vec::from_iter(self.0.partitions().map(|(at, _)| self.0.records(at.clone())));
        let (mut heads, mut unread) = (BTreeMap::new(), Vec::from_iter(0..runs.len()));
        loop {
            for number in unread.drain(..) {
                if let Some((record, text)) = runs.get_mut(number).and_then(Iterator::next).transpose()? {
                    let text = text.unwrap_or_default();
                    let (key, origin) = text
                        .split_once(' ')
                        .map_or((&*text, None), |(key, rest)| (key, Some(rest)));
                    heads.insert((key.parse::<i64>()?, number), (record, origin.map(str::to_owned)));
                }
            }
            let Some(((_, number), record)) = heads.pop_first() else {
                return Ok(());
            };
            emit(record)?;
            unread.push(number);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Event;
    use crate::memory::files::record;

    #[test]
    fn runs_merge_in_a_stable_order() -> Result<(), BoxError> {
        let mut expected = Vec::from_iter((0..500_i64).map(|line| {
            let mut event = Event::new("usage", "key", line.to_string()).at(line);
            event.origin = (line % 2 == 0).then(|| format!("a file, line {line}"));
            (line * 7_919 % 23 - 9, record(event))
        }));
        let mut merged = Vec::new();
        sorted_within(10_000, expected.iter().cloned().map(Ok))?.merge(|(record, origin)| {
            merged.push((record.value, origin));
            Ok(())
        })?;
        expected.sort_by_key(|(key, _)| *key);
        assert_eq!(
            merged,
            Vec::from_iter(expected.into_iter().map(|(_, (record, origin))| (record.value, origin)))
        );
        Ok(())
    }
}
