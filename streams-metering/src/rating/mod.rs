//! Rating: from a customer's contract and usage to the lines and credit draws of each period.
//!
//! It is a pure function. It reads no store and no clock, and knows nothing of the order in which the facts arrived.

mod calculation;
mod contract;
mod credits;
mod extent;
mod headroom;
mod legacy;
mod measure;
mod pricing;
mod ratio;
mod segments;
mod span;
mod tally;
mod words;

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

pub use self::calculation::{Calculation, Step, StepKind};
pub(crate) use self::calculation::{of_correction, reconstruct};
pub(crate) use self::contract::{Contract, Cycle, Rerating, Terms, Timeline};
pub(crate) use self::credits::{Balance, Credit, Payments, Used};
use self::credits::{Cost, Wallet};
pub(crate) use self::extent::{Extent, Extents};
pub(crate) use self::headroom::Headroom;
pub(crate) use self::legacy::Legacy;
use self::pricing::{Closed, Cutoff, Pricing};
use self::segments::Segments;
pub(crate) use self::span::Span;
pub use self::span::ZONE_DIFFERENCE_MS;
pub(crate) use self::tally::{Fact, FactKind, LineKey, Tallies, Tally, UsageByLine, without_voided};
use crate::account::LineTotal;
use crate::{Decimal, Drawn, Line, Meter, Plan, Time};

/// What was charged for the first part of a period, by an earlier release or together with periods that have expired.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Opening {
    pub(crate) until: Time,
    /// When a difference to today's price of that part arises, if not at its end.
    #[serde(skip)]
    pub(crate) changed: Option<Time>,
    pub(crate) total: Decimal,
    pub(crate) payments: Payments,
    pub(crate) level_tiers: LevelTiers,
}

/// The quantity of a level to which the tiers apply in a shortened period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) enum LevelTiers {
    /// The mean, whose price is then prorated.
    #[default]
    Mean,
    /// The mean times the share of the whole period.
    ProratedMean,
}

/// A period as of a moment.
pub(crate) struct Rated {
    pub(crate) subscription: String,
    pub(crate) range: Range<Time>,
    /// The period as the schedule has it.
    pub(crate) whole: Range<Time>,
    /// The plan in force, or the last one.
    pub(crate) plan: Plan,
    /// What has accrued.
    pub(crate) spend: Decimal,
    /// The accrued quantity of each meter.
    pub(crate) quantities: BTreeMap<String, Decimal>,
    /// The meters that are levels, and so accrue without events.
    pub(crate) levels: Vec<String>,
    /// By meter, if they were asked for and the period is running.
    pub(crate) segments: BTreeMap<String, Segments>,
    /// How the accrued amount is paid.
    pub(crate) drawn: Drawn,
    pub(crate) payments: Payments,
    /// The lines that the period has at its end if nothing changes. Only ended periods and detailed ratings have them.
    pub(crate) lines: Vec<Line>,
    /// How they get their amounts, if that was asked for.
    pub(crate) calculations: Vec<Calculation>,
    pub(crate) totals: Vec<LineTotal>,
    /// What those lines measure.
    pub(crate) extents: Extents,
}

/// The facts of a customer from some time on.
pub(crate) struct Facts<'a> {
    pub(crate) contract: &'a Contract,
    pub(crate) meters: &'a [Meter],
    /// The periods that end after its start are rated, as far as its end. One that straddles its start needs an opening.
    pub(crate) range: Range<Time>,
    /// Those periods and all that overlap them, in the order of their starts.
    pub(crate) spans: &'a [Span<'a>],
    /// One for each of them.
    pub(crate) openings: Vec<Option<&'a Opening>>,
    /// What the periods before them have drawn from the grants.
    pub(crate) used: Used,
    /// The starts and subscriptions of further periods whose draws are in `used`, so that they draw nothing.
    pub(crate) paid: Vec<(Time, &'a str)>,
    pub(crate) usage: &'a UsageByLine,
    pub(crate) needs_segments: bool,
    /// The periods that end by this time get calculations with their lines.
    pub(crate) explained_until: Time,
}

/// Rates each period as of `now`, and returns what is then left of each grant.
pub(crate) fn rate(facts: &Facts<'_>, now: Time, is_detailed: bool) -> (Vec<Rated>, Vec<Balance>) {
    let mut wallet = Wallet::new(facts);
    let owners = measure::Owners::new(facts.spans);
    // Without grants, it does not matter when a cost arises.
    let mut cuts = vec![facts.range.end];
    if !wallet.is_empty() {
        cuts.extend(owners.cuts().chain(facts.contract.grant_cuts()));
        cuts.sort_unstable();
        cuts.dedup();
    }
    let mut periods = Vec::new();
    for (index, (span, opening)) in facts.spans.iter().zip(&facts.openings).enumerate() {
        if span.range.end <= facts.range.start {
            continue;
        }
        let idle = measure::idle_usage(span, facts.meters);
        let pricing = Pricing {
            span,
            own_periods: span.own_periods(),
            lines: owners.measure(index, span, facts.usage),
            idle: measure::measure_idle(span, &idle),
            level_tiers: opening.map(|opening| opening.level_tiers).unwrap_or_default(),
            needs_steps: span.range.end <= facts.explained_until,
        };
        let draws = !facts.paid.contains(&(span.range.start, span.subscription));
        let (mut from, mut cost) = (span.range.start, Cost::default());
        if let Some(opening) = opening {
            let until = opening.until.min(span.range.end);
            (from, cost) = (
                until,
                pricing.cost(Cutoff {
                    until,
                    now: now.max(until),
                }),
            );
            if draws {
                wallet.open(index, opening, opening.changed.unwrap_or(until.just_before()), &cost);
            }
        }
        let (has_ended, mut bill, mut last_cut) = (now >= span.range.end, None, from);
        while from < span.range.end.min(facts.range.end) && from <= now {
            let next = cuts.get(cuts.partition_point(|cut| *cut <= from));
            let until = next.map_or(span.range.end, |cut| span.range.end.min(*cut));
            let through = if has_ended && until == span.range.end {
                std::mem::take(&mut bill.insert(pricing.at_end()).cost)
            } else {
                pricing.cost(Cutoff { until, now })
            };
            if draws {
                wallet.charge(index, from, &cost, &through);
            }
            (last_cut, from, cost) = (from, until, through);
        }
        let has_lines = is_detailed || has_ended;
        let Closed {
            lines, calculations, ..
        } = bill.or_else(|| has_lines.then(|| pricing.at_end())).unwrap_or_default();
        let period = Rated {
            subscription: span.subscription.to_owned(),
            range: span.range.clone(),
            whole: span.whole.clone(),
            plan: span.plan_at(now).plan.clone(),
            spend: cost.total(),
            quantities: pricing.quantities(Cutoff { until: from, now }),
            levels: pricing.levels(),
            segments: match facts.needs_segments && !has_ended {
                true => pricing.segments(last_cut..from, now),
                false => BTreeMap::new(),
            },
            drawn: Drawn::default(),
            payments: Payments::new(),
            totals: if has_lines { pricing.totals(&lines) } else { Vec::new() },
            extents: if has_lines { pricing.extents() } else { Extents::new() },
            lines,
            calculations,
        };
        periods.push((index, period));
    }
    let (mut payments, balances) = wallet.pay();
    let paid = |(index, period): (usize, Rated)| {
        let (drawn, payments) = payments.get_mut(index).map(std::mem::take).unwrap_or_default();
        Rated {
            drawn,
            payments,
            ..period
        }
    };
    (periods.into_iter().map(paid).collect(), balances)
}
