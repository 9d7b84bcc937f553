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

/// Adds the date to the task's offsets. Fails if a replay with that date could change what the task has billed.
pub(super) fn record(cx: &mut TaskContext, settings: &Metering) -> Fallible {
    let date = settings.new_rules_from.unwrap_or_default();
    let clock = operator::operator_time(cx, MetadataKey::MeteringRulesFrom.text());
    let recorded = Time(operator::observed(cx, clock));
    if let Some(message) = problem(date, recorded, Time(cx.stream_time_ms()), Time(cx.now_ms())) {
        streams_core::external::report_fatal(message.clone());
        return Err(message.into());
    }
    // A clock only advances, but a date that has not come yet can also be brought forward.
    if date < recorded {
        operator::clear_clock(cx, clock);
    }
    operator::advance_clock(cx, clock, date.0);
    Ok(())
}

/// `recorded` is negative in the state of an earlier release, and `billed_until` before the task's first record.
fn problem(date: Time, recorded: Time, billed_until: Time, now: Time) -> Option<String> {
    if date == recorded || billed_until < Time(0) {
        return None;
    }
    if recorded >= Time(0) {
        return (recorded.min(date) <= now.min(billed_until)).then(|| {
            format!(
                "metering has recorded that the new billing rules begin at {recorded}, and another time could change its \
                 statements; revert the change to `Metering::new_rules_from`"
            )
        });
    }
    if date == Time(0) {
        return Some(NO_DATE.to_owned());
    }
    (date <= billed_until).then(|| {
        format!(
            "the new billing rules cannot begin at {date}, because an earlier release has billed records up to {billed_until}; \
             give `new_rules_from` a time after the end of the rollout"
        )
    })
}
