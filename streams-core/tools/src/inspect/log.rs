//! Derives each record's transaction outcome from a log's batch headers.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::membership::codec::fetch::{BatchHead, BatchKind};

/// The transaction outcome of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum RecordState {
    /// It is committed or non-transactional.
    Committed,
    /// Its transaction was aborted, so `read_committed` consumers never receive it.
    Aborted,
    /// Its transaction has not ended.
    Open,
    /// Its transaction ended beyond the inspected range.
    Unknown,
}

/// A tracker for the transaction outcomes in a log range. Feed it batch headers in order from the start of the range
/// until it [is settled](Self::is_settled). That may be past the range, because markers follow their records.
///
/// # Example
/// ```
/// use streams_core::inspect::{Ledger, RecordState};
/// use streams_core::membership::codec::fetch::{BatchHead, BatchKind};
/// let batch = |offset, kind| BatchHead {
///     first_offset: offset, last_offset: offset, timestamp_ms: 0, producer_id: 7, producer_epoch: 0, kind,
/// };
/// let mut ledger = Ledger::new([]);
/// ledger.take(&batch(0, BatchKind::Transactional));
/// assert!(!ledger.is_settled());
/// ledger.take(&batch(1, BatchKind::Marker { commits: false }));
/// assert!(ledger.is_settled());
/// assert_eq!(ledger.look(0), Some((RecordState::Aborted, 7)));
/// ```
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    /// The start offset of each producer's open transaction.
    open: BTreeMap<i64, i64>,
    spans: Vec<Span>,
    /// Batches of ended transactions whose marker has not been read yet, by producer, as indices into `spans`.
    awaited: BTreeMap<i64, Vec<usize>>,
    /// The same for transactions that were reported as open, and may have ended since.
    unfinished: BTreeMap<i64, Vec<usize>>,
}

#[derive(Clone, Copy, Debug)]
struct Span {
    last_offset: i64,
    first_offset: i64,
    producer_id: i64,
    state: RecordState,
}

impl Ledger {
    /// Creates a tracker. `open` has the producer id and start offset of open transactions, which it does not wait for.
    #[must_use]
    pub fn new(open: impl IntoIterator<Item = (i64, i64)>) -> Self {
        Ledger {
            open: open.into_iter().collect(),
            ..Ledger::default()
        }
    }

    /// Adds the next batch.
    pub fn take(&mut self, batch: &BatchHead) {
        let is_open = |start: &i64| batch.first_offset >= *start;
        let state = match batch.kind {
            BatchKind::Plain => RecordState::Committed,
            BatchKind::Transactional if self.open.get(&batch.producer_id).is_some_and(is_open) => RecordState::Open,
            BatchKind::Transactional => RecordState::Unknown,
            BatchKind::Marker { commits } => return self.end(batch.producer_id, commits),
        };
        let ends_later = match state {
            RecordState::Open => Some(&mut self.unfinished),
            RecordState::Unknown => Some(&mut self.awaited),
            RecordState::Committed | RecordState::Aborted => None,
        };
        if let Some(ends_later) = ends_later {
            ends_later.entry(batch.producer_id).or_default().push(self.spans.len());
        }
        self.spans.push(Span {
            last_offset: batch.last_offset,
            first_offset: batch.first_offset,
            producer_id: batch.producer_id,
            state,
        });
    }

    fn end(&mut self, producer_id: i64, commits: bool) {
        let ended = [&mut self.awaited, &mut self.unfinished].map(|of| of.remove(&producer_id));
        let state = match commits {
            true => RecordState::Committed,
            false => RecordState::Aborted,
        };
        self.set(ended.into_iter().flatten().flatten(), state);
    }

    fn set(&mut self, spans: impl Iterator<Item = usize>, state: RecordState) {
        for index in spans {
            if let Some(span) = self.spans.get_mut(index) {
                span.state = state;
            }
        }
    }

    /// Marks the end of the log. Transactions without a marker are open.
    pub fn end_of_log(&mut self) {
        let awaited = std::mem::take(&mut self.awaited);
        self.set(awaited.into_values().flatten(), RecordState::Open);
    }

    /// Returns `true` if the outcome of every added batch is known.
    #[must_use]
    pub fn is_settled(&self) -> bool {
        self.awaited.is_empty()
    }

    /// Returns the outcome and producer id (-1 if not idempotent) at `offset`, or `None` if no batch contains it.
    #[must_use]
    pub fn look(&self, offset: i64) -> Option<(RecordState, i64)> {
        let at = self.spans.partition_point(|span| span.last_offset < offset);
        let span = self.spans.get(at).filter(|span| span.first_offset <= offset)?;
        Some((span.state, span.producer_id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use BatchKind::{Marker, Plain, Transactional};

    fn batch(offsets: (i64, i64), producer_id: i64, kind: BatchKind) -> BatchHead {
        BatchHead {
            first_offset: offsets.0,
            last_offset: offsets.1,
            timestamp_ms: 0,
            producer_id,
            producer_epoch: 0,
            kind,
        }
    }

    #[test]
    fn a_marker_decides_the_records_of_its_producer_and_of_no_other() {
        let mut ledger = Ledger::new([(9, 4)]);
        for head in [
            batch((0, 1), 7, Transactional),
            batch((2, 2), 8, Transactional),
            batch((3, 3), -1, Plain),
            batch((4, 5), 9, Transactional),
            batch((6, 6), 7, Marker { commits: true }),
            batch((7, 7), 7, Transactional),
        ] {
            ledger.take(&head);
        }
        assert!(!ledger.is_settled());
        ledger.take(&batch((8, 8), 8, Marker { commits: false }));
        ledger.take(&batch((9, 9), 7, Marker { commits: false }));
        assert!(ledger.is_settled(), "nobody waits for the open one");
        let states: Vec<_> = (0..9)
            .map(|offset| ledger.look(offset).map(|(state, _)| state))
            .collect();
        use RecordState::{Aborted, Committed, Open};
        let expected = [
            Some(Committed),
            Some(Committed),
            Some(Aborted),
            Some(Committed),
            Some(Open),
            Some(Open),
            None,
            Some(Aborted),
            None,
        ];
        assert_eq!(states, expected);
    }

    #[test]
    fn a_transaction_that_ends_while_the_log_is_read_is_decided() {
        let mut ledger = Ledger::new([(9, 4)]);
        ledger.take(&batch((4, 4), 9, Transactional));
        assert_eq!(ledger.look(4), Some((RecordState::Open, 9)));
        ledger.take(&batch((5, 5), 9, Marker { commits: true }));
        assert_eq!(ledger.look(4), Some((RecordState::Committed, 9)));
    }
}
