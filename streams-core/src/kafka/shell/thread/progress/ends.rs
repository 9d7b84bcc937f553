//! Lists the end offsets of a progress poll.
//!
//! In log-time order, they must include the input records that wait for replication. Such a record has its log time but is above
//! the high watermark, for many seconds if a follower has failed. Its partition must not count as idle, or time would pass the
//! record. The same request lists the repartition topics, where a higher end only makes a reader wait for more records.

use std::collections::BTreeMap;

use crate::TopicPartition;
use crate::kafka::group::{EndsReader, GroupTarget, LogEndsError};

/// The timeout of each request, in milliseconds.
const REQUEST_MS: u64 = 2_500;
/// If only the request for log end offsets has been failing for so many milliseconds, a proxy probably drops it.
const REFUSED_AFTER_MS: i64 = 60_000;
/// The interval at which a refused request is tried again, in milliseconds.
const RETRY_MS: i64 = 60_000;

pub(super) struct Ends {
    pub(super) reader: EndsReader,
    is_log_time: bool,
    fallback: Fallback,
}

impl Ends {
    pub(super) fn new(mut target: GroupTarget, is_log_time: bool) -> Self {
        target.request_timeout_ms = REQUEST_MS;
        Ends {
            reader: EndsReader::new(target),
            is_log_time,
            fallback: Fallback::default(),
        }
    }

    /// Returns the log end offsets in log-time order, unless the brokers refuse to list them, and otherwise the high watermarks.
    pub(super) fn list(
        &mut self,
        partitions: &[TopicPartition],
        now_ms: i64,
    ) -> Result<BTreeMap<TopicPartition, i64>, LogEndsError> {
        if !self.is_log_time || self.fallback.until_ms.is_some_and(|until_ms| now_ms < until_ms) {
            return self.reader.high_watermarks(partitions);
        }
        let error = match self.reader.log_ends(partitions) {
            Ok(ends) => {
                self.fallback = Fallback::default();
                return Ok(ends);
            }
            Err(error) => error,
        };
        // If this fails too, the cause is an outage.
        let high_watermarks = self.reader.high_watermarks(partitions);
        let high_watermarks = high_watermarks.inspect_err(|_| self.fallback.failing_since_ms = None)?;
        let is_new = self.fallback.until_ms.is_none();
        if !self.fallback.fail(error.is_refused, now_ms) {
            return Err(error);
        }
        if is_new {
            tracing::warn!(
                %error,
                "failed to list the inputs' log end offsets; using their high watermarks, so a record whose replication \
                 takes longer than max.input.delay.ms is processed out of order"
            );
        }
        Ok(high_watermarks)
    }
}

#[derive(Default)]
struct Fallback {
    failing_since_ms: Option<i64>,
    until_ms: Option<i64>,
}

impl Fallback {
    /// Records a failure, and returns whether polls continue without the log end offsets.
    fn fail(&mut self, is_refused: bool, now_ms: i64) -> bool {
        let failing_ms = now_ms - *self.failing_since_ms.get_or_insert(now_ms);
        if is_refused || failing_ms >= REFUSED_AFTER_MS || self.until_ms.is_some() {
            self.until_ms = Some(now_ms + RETRY_MS);
        }
        self.until_ms.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_rejection_or_a_lasting_failure_falls_back() {
        assert!(Fallback::default().fail(true, 0));
        let mut fallback = Fallback::default();
        let falls_back = [0, 59_999, 60_000, 120_000].map(|now_ms| fallback.fail(false, now_ms));
        assert_eq!(falls_back, [false, false, true, true]);
    }
}
