//! Chooses the rules by which a record is billed, so that a replay of an earlier release's input gives its statements.

use streams_dsl::Headers;

use crate::{Metering, Time};

/// The header of a repartitioned event that the meters have yet to read by the current rules. Its value is empty.
const CURRENT_HEADER: &str = "metering-new-rules";

/// The rules that apply to a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rules {
    /// Those of the releases up to 0.1.5.
    Earlier,
    /// Those from [`Metering::new_rules_from`] on.
    Current,
}

impl Rules {
    /// Returns the rules that [`mark`](Self::mark) has put into these headers.
    pub(crate) fn of(headers: &Headers) -> Self {
        match headers.last(CURRENT_HEADER) {
            Some(_) => Rules::Current,
            None => Rules::Earlier,
        }
    }

    pub(crate) fn mark(self, headers: &mut Headers) {
        if self == Rules::Current {
            headers.add(CURRENT_HEADER, Some(&[]));
        }
    }
}

impl Metering {
    /// Returns the rules for a record with this timestamp.
    pub(crate) fn rules_at(&self, written: Time) -> Rules {
        match self.new_rules_from {
            Some(from) if written < from => Rules::Earlier,
            _ => Rules::Current,
        }
    }

    /// Returns the time at which a record counts as written. One that the log has after the start of the new rules counts as
    /// written no earlier than that, whatever its sender states. Unlike a task's clock, the result is the same in every replay.
    pub(crate) fn written_at(&self, stated: Time, log_time: Option<Time>) -> Time {
        match self.new_rules_from {
            Some(from) if log_time >= Some(from) => stated.max(from),
            _ => stated,
        }
    }

    /// Returns the earliest time that a command which arrives `now` can name.
    pub(crate) fn earliest_change(&self, now: Time, rules: Rules) -> Option<Time> {
        match (self.backdating_ms.range(..=now).next_back(), rules) {
            (Some((_, limit_ms)), _) => Some(now.plus(-limit_ms)),
            (None, Rules::Current) => Some(now.plus(-2 * self.horizon_ms)),
            (None, Rules::Earlier) => None,
        }
    }
}
