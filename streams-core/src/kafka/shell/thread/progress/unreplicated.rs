//! Makes a progress poll see the input records that wait for replication.
//!
//! Such a record has its log time but is above the high watermark, for many seconds if a follower has failed. Its partition
//! must not count as idle, or time would pass the record.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::TopicPartition;
use crate::kafka::group::{GroupTarget, LogEnds, LogEndsError};
use crate::topology::TopologyPlan;

/// The timeout of each request, in milliseconds.
const REQUEST_MS: u64 = 2_500;
/// If only this request has been failing for so many milliseconds, a proxy probably drops it.
const REFUSED_AFTER_MS: i64 = 60_000;
/// The interval at which a refused request is tried again, in milliseconds.
const RETRY_MS: i64 = 60_000;

pub(super) struct Unreplicated {
    log_ends: LogEnds,
    plan: Arc<TopologyPlan>,
    fallback: Fallback,
}

impl Unreplicated {
    pub(super) fn new(mut target: GroupTarget, plan: Arc<TopologyPlan>) -> Self {
        target.request_timeout_ms = REQUEST_MS;
        Unreplicated {
            log_ends: LogEnds::new(target),
            plan,
            fallback: Fallback::default(),
        }
    }

    /// Replaces the high watermarks of input topics with their log end offsets, unless the brokers refuse to list them.
    pub(super) fn include(
        &mut self,
        ends: &mut BTreeMap<TopicPartition, i64>,
        now_ms: i64,
    ) -> Result<(), LogEndsError> {
        if self.fallback.until_ms.is_some_and(|until_ms| now_ms < until_ms) {
            return Ok(());
        }
        let mut inputs = ends.clone();
        inputs.retain(|at, _| !self.plan.reads_repartition(&at.topic));
        let Err(error) = self.log_ends.raise(&mut inputs) else {
            self.fallback = Fallback::default();
            ends.extend(inputs);
            return Ok(());
        };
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
        Ok(())
    }

    /// Notes that the high watermarks cannot be listed either, which is an outage.
    pub(super) fn note_outage(&mut self) {
        self.fallback.failing_since_ms = None;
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
    fn only_a_refusal_or_a_lasting_failure_falls_back() {
        assert!(Fallback::default().fail(true, 0));
        let mut fallback = Fallback::default();
        let falls_back = [0, 59_999, 60_000, 120_000].map(|now_ms| fallback.fail(false, now_ms));
        assert_eq!(falls_back, [false, false, true, true]);
    }
}
