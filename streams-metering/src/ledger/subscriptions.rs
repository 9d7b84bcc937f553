//! A customer's subscriptions, as queries show them.

use std::ops::Range;

use serde::Serialize;

use super::Fallible;
use super::book::Book;
use crate::rating::Cycle;
use crate::{PricePlan, Schedule, Time};

/// A subscription with its past and scheduled changes.
#[derive(Debug, Serialize)]
pub struct SubscriptionHistory {
    /// `None` for the unnamed one.
    pub name: Option<String>,
    /// Oldest first. Those of expired periods are left out.
    pub changes: Vec<Change>,
}

/// The terms of a subscription from some time on.
#[derive(Debug, Serialize)]
pub struct Change {
    /// When they take effect.
    pub at: Time,
    /// `past`, `current` or `scheduled`.
    pub state: &'static str,
    /// `None` for a cancellation.
    pub plan: Option<PricePlan>,
    /// `None` for a cancellation, and for a period of format 1 whose schedule is unknown.
    pub schedule: Option<Schedule>,
    /// Whether the period continues.
    pub keep_period: bool,
}

impl Book<'_> {
    /// Returns the plans that may have priced a subscription's period. Expired ones are missing.
    pub(super) fn plans_between(&mut self, subscription: &str, period: &Range<Time>) -> Fallible<Vec<PricePlan>> {
        let contract = self.contract()?;
        let Some(timeline) = contract.subscriptions.get(subscription) else {
            return Ok(Vec::new());
        };
        let mut plans = Vec::from_iter(timeline.rerated.get(&period.start).map(|(_, plan)| plan.clone()));
        plans.extend(timeline.at(period.start).map(|terms| terms.plan.clone()));
        for (at, terms) in timeline.terms.range(period.start.just_after()..) {
            // The first terms that are kept may have begun in an expired period.
            if timeline.last_change(*at) < Some(period.end) {
                plans.extend(terms.as_ref().map(|terms| terms.plan.clone()));
            }
        }
        Ok(plans)
    }

    pub(super) fn subscriptions(&mut self, now: Time) -> Fallible<Vec<SubscriptionHistory>> {
        let contract = self.contract()?;
        let histories = contract.subscriptions.iter().map(|(name, timeline)| {
            let current = timeline.terms.range(..=now).next_back().map(|(at, _)| *at);
            let changes = timeline.terms.iter().map(|(at, terms)| Change {
                at: timeline.last_change(*at).unwrap_or(*at),
                state: match Some(*at).cmp(&current) {
                    std::cmp::Ordering::Less => "past",
                    std::cmp::Ordering::Equal => "current",
                    std::cmp::Ordering::Greater => "scheduled",
                },
                plan: terms.as_ref().map(|terms| terms.plan.clone()),
                schedule: terms.as_ref().and_then(|terms| match &terms.cycle {
                    Cycle::Schedule(schedule) => Some(schedule.clone()),
                    Cycle::Once(..) => None,
                }),
                keep_period: terms.as_ref().is_some_and(|terms| terms.keeps_period),
            });
            SubscriptionHistory {
                name: Some(name.clone()).filter(|name| !name.is_empty()),
                changes: changes.collect(),
            }
        });
        Ok(histories.collect())
    }
}
