//! Selection of the rows to send, attribution of rejections, and the retry policy.

use std::collections::HashMap;

/// A row that is due and locked by this relay.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The row's sequence number.
    pub seq: i64,
    /// The aggregate within which it is ordered, if any.
    pub aggregate: Option<String>,
    /// The size in bytes.
    pub bytes: u64,
}

/// Selects the `candidates` that may be sent now, in ascending order of `seq`.
///
/// `first_unsent` maps each aggregate to its first unsent row that is *not* a candidate, because it is waiting or
/// another relay is sending it. Later rows of that aggregate must wait. Of the rest, as many are taken as fit in
/// `most_bytes`, but at least one.
///
/// # Example
/// ```
/// use streams_outbox::internal::choose::{Candidate, choose};
/// let row = |seq, aggregate: &str| Candidate { seq, aggregate: Some(aggregate.into()), bytes: 10 };
/// let rows = [row(1, "a"), row(3, "b"), row(4, "a")];
/// let another_relay_sends = [("a".to_owned(), 2)].into(); // row 2
/// assert_eq!(choose(&rows, &another_relay_sends, 1_000), [1, 3]);
/// ```
#[must_use]
pub fn choose(candidates: &[Candidate], first_unsent: &HashMap<String, i64>, most_bytes: u64) -> Vec<i64> {
    let mut bytes = 0;
    let may_go = |row: &&Candidate| {
        let first = row.aggregate.as_ref().and_then(|aggregate| first_unsent.get(aggregate));
        first.is_none_or(|first| row.seq < *first)
    };
    let has_room = |row: &&Candidate| {
        let is_first = bytes == 0;
        bytes += row.bytes.max(1);
        is_first || bytes <= most_bytes
    };
    let chosen = candidates.iter().filter(may_go).take_while(has_room);
    chosen.map(|row| row.seq).collect()
}

/// A row that Kafka rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// The row's sequence number.
    pub seq: i64,
    /// Kafka's error message.
    pub reason: String,
    /// Whether the rejection concerns only this row, rather than a producer batch that may contain others.
    pub is_exact: bool,
}

/// Returns the rejections that can be attributed to specific rows of a batch of `rows` rows. If there are none, the
/// rows must be sent in smaller batches until the rejected one is isolated.
#[must_use]
pub fn blamed(refusals: Vec<Refusal>, rows: usize) -> Vec<Refusal> {
    match rows == 1 || refusals.len() == 1 {
        true => refusals,
        false => refusals.into_iter().filter(|refusal| refusal.is_exact).collect(),
    }
}

/// The retry policy for rejected rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retry {
    /// The number of rejections after which a row is stuck. It then blocks its aggregate and is not retried until an
    /// operator redrives it.
    pub attempts: i32,
    /// The backoff after the first rejection, in milliseconds. It doubles each time.
    pub first_ms: i64,
    /// The maximum backoff, in milliseconds.
    pub longest_ms: i64,
}

impl Default for Retry {
    fn default() -> Self {
        Retry {
            attempts: 10,
            first_ms: 1_000,
            longest_ms: 300_000,
        }
    }
}

impl Retry {
    /// Returns the backoff in milliseconds after `attempts` rejections, or `None` if the row is stuck.
    #[must_use]
    pub(crate) fn pause_ms(&self, attempts: i32) -> Option<i64> {
        let doublings = u32::try_from(attempts.saturating_sub(1)).unwrap_or(0).min(32);
        let pause_ms = self.first_ms.saturating_mul(1_i64 << doublings).min(self.longest_ms);
        (attempts < self.attempts).then_some(pause_ms)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn the_backoff_doubles_up_to_its_limit_and_ends_with_the_last_attempt() {
        let retry = Retry {
            attempts: 4,
            first_ms: 1_000,
            longest_ms: 3_000,
        };
        let pauses = [1, 2, 3, 4].map(|attempts| retry.pause_ms(attempts));
        assert_eq!(pauses, [Some(1_000), Some(2_000), Some(3_000), None]);
    }

    fn refusal(seq: i64, is_exact: bool) -> Refusal {
        Refusal {
            seq,
            reason: String::new(),
            is_exact,
        }
    }

    proptest! {
        /// Whatever other relays hold, the selected rows are a gapless prefix of each aggregate's unsent rows.
        #[test]
        fn what_goes_is_the_beginning_of_its_aggregate(
            rows in proptest::collection::vec((0_u8..4, any::<bool>(), 1_u64..50), 0..40),
            most_bytes in 0_u64..400,
        ) {
            let unsent: Vec<(i64, String, bool, u64)> =
                (0..).zip(rows).map(|(seq, (name, mine, bytes))| (seq, name.to_string(), mine, bytes)).collect();
            let mut first_unsent = HashMap::new();
            for (seq, aggregate, ..) in unsent.iter().rev().filter(|row| !row.2) {
                first_unsent.insert(aggregate.clone(), *seq);
            }
            let mine = unsent.iter().filter(|row| row.2);
            let candidates: Vec<Candidate> = mine
                .map(|(seq, aggregate, _, bytes)| Candidate { seq: *seq, aggregate: Some(aggregate.clone()), bytes: *bytes })
                .collect();
            let chosen = choose(&candidates, &first_unsent, most_bytes);
            for (seq, aggregate, ..) in &unsent {
                let earlier_stays = unsent.iter().any(|row| row.1 == *aggregate && row.0 < *seq && !chosen.contains(&row.0));
                prop_assert!(!chosen.contains(seq) || !earlier_stays, "{seq} of {chosen:?}");
            }
            let heads = candidates.iter().any(|row| first_unsent.get(row.aggregate.as_ref().unwrap()).is_none_or(|first| row.seq < *first));
            prop_assert_eq!(chosen.is_empty(), !heads, "something goes if anything can");
        }
    }

    #[test]
    fn rows_are_blamed_alone_or_by_name() {
        assert_eq!(blamed(vec![refusal(1, false)], 1).len(), 1);
        assert_eq!(blamed(vec![refusal(1, false)], 9).len(), 1);
        assert_eq!(blamed(vec![refusal(1, false), refusal(2, true)], 9), [refusal(2, true)]);
        assert!(blamed(vec![refusal(1, false), refusal(2, false)], 9).is_empty());
    }
}
