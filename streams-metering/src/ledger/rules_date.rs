//! Records when the new rules begin, in the offsets and on the statements. A reset and a mirror keep only the statements.

use serde::{Deserialize, Serialize};
use streams_core::codec::MetadataKey;
use streams_core::processor::operator;
use streams_dsl::TaskContext;

use super::Fallible;
use crate::inspect::Pipeline;
use crate::{Metering, Statement, Time};

const NO_DATE: &str = "metering has state from release 0.1.5 or earlier, so its code must say when the new billing rules begin; \
                       add `.new_rules_from(TIME)` after `Metering::new()`, with a time after the end of the rollout, and keep \
                       that line (docs/guide, \"Run a billing service\")";

/// When the new rules have begun, on a statement that became due since. It is no part of the bill, so comparisons ignore it.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct RulesStamp(Option<Time>);

impl RulesStamp {
    pub(crate) fn is_none(&self) -> bool {
        self.0.is_none()
    }
}

impl PartialEq for RulesStamp {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for RulesStamp {}

/// An earlier statement gets no stamp, so that a replay repeats the bytes of an earlier release.
pub(super) fn stamp(settings: &Metering, mut statement: Statement, due: Time) -> Statement {
    let date = settings.new_rules_from.unwrap_or_default();
    statement.rules_from = RulesStamp((date <= due).then_some(date));
    statement
}

impl Pipeline {
    /// Returns a statement that is `due` as the pipeline would emit it.
    #[must_use]
    pub fn stamp(&self, statement: Statement, due: Time) -> Statement {
        stamp(self.settings(), statement, due)
    }
}

/// Adds the date to the task's offsets. Fails if the task has an earlier release's state and the code has no date, or if
/// it has recorded another date.
pub(super) fn record(cx: &mut TaskContext, settings: &Metering) -> Fallible {
    let date = settings.new_rules_from.unwrap_or_default();
    let clock = operator::operator_time(cx, MetadataKey::MeteringRulesFrom.text());
    if date == Time(0) && operator::observed(cx, clock) < 0 && cx.stream_time_ms() >= 0 {
        streams_core::external::report_fatal(NO_DATE.to_owned());
        return Err(NO_DATE.into());
    }
    // The entry can only grow, so a time that has not come yet can be postponed, but not brought forward.
    let recorded = Time(operator::observed(cx, clock));
    if recorded >= Time(0) && recorded != date && !(Time(cx.now_ms())..date).contains(&recorded) {
        let message = format!(
            "metering has recorded that the new billing rules begin at {recorded}, and another time could change its \
             statements; revert the change to `Metering::new_rules_from`"
        );
        streams_core::external::report_fatal(message.clone());
        return Err(message.into());
    }
    operator::advance_clock(cx, clock, date.0);
    Ok(())
}
