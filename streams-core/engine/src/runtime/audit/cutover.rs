//! Compares `log.time.cutover` with what the application has processed and stored.

use jiff::Timestamp;

use super::GroupOffsets;
use crate::codec::CommitMetadata;
use crate::config;
use crate::config::{ProcessingOrder, StreamsConfig};

fn shown(time_ms: i64) -> Timestamp {
    Timestamp::from_millisecond(time_ms).unwrap_or(Timestamp::MAX)
}

impl GroupOffsets {
    /// Returns the cut-over with which the offsets were committed, or `None` if that was not in log-time order.
    pub fn cutover_ms(&self) -> Option<i64> {
        self.metadata().filter_map(CommitMetadata::cutover_ms).max()
    }

    /// Checks that the cut-over of `config` orders no processed record in another way than it was processed in.
    ///
    /// # Errors
    /// Returns the reason and the remedy.
    pub fn check_cutover(&self, config: &StreamsConfig) -> Result<(), String> {
        let (stored_ms, given_ms) = (self.cutover_ms(), config::log_time_cutover_ms(config));
        let is_stored = |metadata: &CommitMetadata| {
            metadata
                .cutover_ms()
                .is_some_and(|ms| given_ms.is_none_or(|given| given == ms))
        };
        if config.processing_order != ProcessingOrder::LogTime || self.metadata().any(is_stored) {
            return Ok(());
        }
        let reached = |metadata: &CommitMetadata| {
            let time_ms = metadata.progress().map(|progress| progress.time_ms);
            // Old events may have been written a moment ago.
            let written = metadata.written().filter(|_| metadata.partition_time_ms.is_some());
            time_ms
                .max(metadata.partition_time_ms)
                .max(written.map(|written| written.by_ms))
        };
        let reached_ms = self.metadata().filter_map(reached).max().unwrap_or(-1);
        let reached = shown(reached_ms);
        match (stored_ms, given_ms) {
            (Some(0), _) if reached_ms >= 0 => Err(format!(
                "log.time.cutover cannot be added: the application has run in log-time order from its start, up to {reached}. \
                 Remove the setting, or use it with a new application id"
            )),
            (Some(stored_ms), _) if reached_ms >= stored_ms => Err(format!(
                "log.time.cutover cannot change: the application has passed its cut-over of {}. Remove the setting",
                shown(stored_ms)
            )),
            _ if reached_ms >= given_ms.unwrap_or(0) => Err(format!(
                "the application has processed its input up to {reached} without log-time order, so a replay must do the same. \
                 Set log.time.cutover to a later instant, such as a few minutes from now"
            )),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, UNIX_EPOCH};

    use super::*;
    use crate::GroupOffset;

    /// Each offset has a stored cut-over and a partition time.
    fn check(offsets: &[(Option<i64>, i64)], given_ms: Option<u64>) -> Result<(), String> {
        let offset = |(partition, (cutover_ms, time_ms)): (i32, &(Option<i64>, i64))| {
            let mut metadata = CommitMetadata {
                partition_time_ms: Some(*time_ms),
                ..CommitMetadata::default()
            };
            cutover_ms.iter().for_each(|time_ms| metadata.set_cutover_ms(*time_ms));
            GroupOffset {
                topic: "in".into(),
                partition,
                offset: 1,
                leader_epoch: -1,
                metadata: metadata.encode().unwrap(),
            }
        };
        let mut config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::LogTime);
        config.log_time_cutover = given_ms.map(|ms| UNIX_EPOCH + Duration::from_millis(ms));
        GroupOffsets::new(&Vec::from_iter((0..).zip(offsets).map(offset))).check_cutover(&config)
    }

    #[test]
    fn a_switch_needs_a_cutover_above_every_watermark() {
        let running = [(None, 80), (None, 100)];
        assert_eq!((check(&[], None), check(&[], Some(5))), (Ok(()), Ok(())));
        for too_early in [None, Some(90), Some(100)] {
            assert!(
                check(&running, too_early)
                    .unwrap_err()
                    .contains("1970-01-01T00:00:00.1Z")
            );
        }
        assert_eq!(check(&running, Some(101)), Ok(()));
        assert_eq!(check(&[(Some(101), 200), (None, 80)], Some(101)), Ok(()));
    }

    #[test]
    fn a_cutover_must_follow_the_writes_of_old_events() {
        let mut metadata = CommitMetadata {
            partition_time_ms: Some(100),
            ..CommitMetadata::default()
        };
        metadata.set_written(crate::codec::Written {
            by_ms: 900,
            is_history: true,
        });
        let offsets = GroupOffsets::new(&[GroupOffset {
            topic: "in".into(),
            partition: 0,
            offset: 1,
            leader_epoch: -1,
            metadata: metadata.encode().unwrap(),
        }]);
        let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::LogTime);
        let check =
            |ms| offsets.check_cutover(&config.clone().log_time_cutover(UNIX_EPOCH + Duration::from_millis(ms)));
        assert!(check(900).is_err() && check(901).is_ok());
    }

    #[test]
    fn a_cutover_can_move_until_it_is_passed() {
        assert_eq!(check(&[(Some(500), 100)], Some(200)), Ok(()));
        assert!(check(&[(Some(500), 100)], Some(50)).is_err());
        assert_eq!(check(&[(Some(500), 600)], None), Ok(()));
        assert!(
            check(&[(Some(500), 600)], Some(700))
                .unwrap_err()
                .contains("cannot change")
        );
        assert!(
            check(&[(Some(0), 600)], Some(700))
                .unwrap_err()
                .contains("cannot be added")
        );
    }
}
