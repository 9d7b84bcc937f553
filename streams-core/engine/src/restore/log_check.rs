//! Detects that a log was recreated or truncated while it is being read. The consumer reports neither: it continues at
//! its offset in a recreated topic, and a truncated log looks like one that is blocked by an open transaction.

use std::collections::BTreeMap;

use crate::TopicPartition;

/// How often the logs being read are checked, in milliseconds.
const CHECK_INTERVAL_MS: i64 = 5_000;

/// A log whose topic id should be requested.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogCheck {
    /// The log.
    pub topic_partition: TopicPartition,
    /// Whether its end is wanted too.
    pub with_end: bool,
}

/// The current status of a log, according to the brokers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LogStatus {
    /// It exists.
    There {
        /// The id of its topic.
        topic_id: [u8; 16],
        /// Its high watermark, if that was requested and returned.
        end: Option<i64>,
    },
    /// The log does not exist, or access is denied.
    Refused {
        /// The client's error message.
        message: String,
    },
}

/// The results of [`LogCheck`]s. Logs with no response are omitted.
pub type LogsNow = BTreeMap<TopicPartition, LogStatus>;

/// When the logs were last checked.
#[derive(Debug, Default)]
pub(crate) struct CheckTimer(Option<i64>);

impl CheckTimer {
    /// Returns whether the next check is due. Start-up has just checked, so the first call only starts the timer.
    pub(crate) fn take_due(&mut self, now_ms: i64) -> bool {
        let is_due = now_ms - *self.0.get_or_insert(now_ms) >= CHECK_INTERVAL_MS;
        if is_due {
            self.0 = Some(now_ms);
        }
        is_due
    }
}
