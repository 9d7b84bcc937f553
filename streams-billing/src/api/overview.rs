//! What the list of customers shows of an account.

use serde::Serialize;
use streams_dsl::BoxError;
use streams_metering::Time;
use streams_metering::inspect::{AccountReader, Change, subscriptions};

/// A customer with several subscriptions has the highest of their states.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
enum State {
    #[default]
    NoSubscription,
    Cancelled,
    Scheduled,
    Ending,
    Active,
}

#[derive(Default, Serialize)]
pub(super) struct Overview {
    state: State,
    /// The names of the plans in force, or else of the next or the last ones.
    plans: Vec<String>,
}

fn plan_name(change: &Change) -> Option<String> {
    Some(change.plan.as_ref()?.plan.name.clone())
}

fn state_of(changes: &[Change], now: Time) -> (State, Option<String>) {
    let (past, scheduled) = changes.split_at(changes.partition_point(|change| change.at <= now));
    let ends = scheduled.last().is_some_and(|change| change.plan.is_none());
    match (past.last().and_then(plan_name), scheduled.iter().find_map(plan_name)) {
        (Some(plan), _) if ends => (State::Ending, Some(plan)),
        (Some(plan), _) => (State::Active, Some(plan)),
        (None, Some(plan)) => (State::Scheduled, Some(plan)),
        (None, None) => (State::Cancelled, past.iter().rev().find_map(plan_name)),
    }
}

impl Overview {
    /// Returns `None` for a name that only rejected commands have used.
    pub(super) fn of(reader: &mut AccountReader<'_>, now: Time) -> Result<Option<Self>, BoxError> {
        let all = Vec::from_iter(subscriptions(reader, now)?.iter().map(|it| state_of(&it.changes, now)));
        if let Some(state) = all.iter().map(|(state, _)| *state).max() {
            let shown = all.into_iter().filter(|(own, _)| *own >= state.min(State::Ending));
            let plans = shown.filter_map(|(_, plan)| plan).collect();
            return Ok(Some(Overview { state, plans }));
        }
        let (account, mut overview) = (reader.account()?, Overview::default());
        // An account in format 1 shows its periods, but no subscriptions.
        if let Some(period) = account.periods.last() {
            (overview.state, overview.plans) = (State::Active, vec![period.plan.name.clone()]);
        } else if !reader.statements(&[], 1)?.0.is_empty() {
            overview.state = State::Cancelled;
        } else if account.outside_periods.received == 0 && account.credits.iter().next().is_none() {
            return Ok(None);
        }
        Ok(Some(overview))
    }
}
