//! A billing period with its plans, and the share of an amount that a part of it pays.

use std::ops::Range;

use super::ratio::Ratio;
use super::{Cycle, Terms};
use crate::schedule::period_index;
use crate::{PricePlan, Schedule, Time, Zone};

/// The most that the clocks of two time zones differ by. A period after a kept one is prorated entirely if it is no longer.
pub const ZONE_DIFFERENCE_MS: i64 = 26 * 3_600_000;

pub(crate) type Part<'c> = (Range<Time>, &'c PricePlan);

/// A billing period, in parts with one plan each.
pub(crate) struct Span<'c> {
    pub(crate) subscription: &'c str,
    pub(crate) range: Range<Time>,
    /// The period as its first schedule has it.
    pub(crate) whole: Range<Time>,
    pub(crate) parts: Vec<Part<'c>>,
    /// The terms of the billing period that follows without a pause.
    pub(super) next: Option<&'c Terms>,
    /// Whether it starts at the end of a kept period, within a period of its own schedule.
    pub(super) follows_kept_period: bool,
    first_plan: &'c PricePlan,
    first_cycle: &'c Cycle,
    /// The parts whose own schedule has other periods.
    schedules: Vec<(Range<Time>, &'c Schedule)>,
    /// The same for the schedules that counts follow. A schedule replaces the last one there only if its length differs.
    counted: Vec<(Range<Time>, &'c Schedule)>,
    last_counted: &'c Cycle,
}

/// The overlap of a billing period with one period of a plan's schedule, such as one month of a kept year.
pub(super) struct OwnPeriod {
    pub(super) range: Range<Time>,
    /// The schedule's full period, which can extend beyond `range`.
    pub(super) whole: Range<Time>,
    /// The start of the running total for tiers. A total continues across a change of schedule if it started within `whole`.
    pub(super) counts_from: Time,
}

impl<'c> Span<'c> {
    /// Creates a period that is still empty.
    pub(super) fn new(subscription: &'c str, whole: Range<Time>, start: Time, first: &'c Terms) -> Self {
        Span {
            subscription,
            range: start..start,
            whole,
            parts: Vec::new(),
            next: None,
            follows_kept_period: false,
            first_plan: &first.plan,
            first_cycle: &first.cycle,
            schedules: Vec::new(),
            counted: Vec::new(),
            last_counted: &first.cycle,
        }
    }

    /// Continues it until `end`.
    pub(super) fn extend(&mut self, end: Time, terms: &'c Terms) {
        let part = std::mem::replace(&mut self.range.end, end)..end;
        if !self.parts.is_empty() {
            if terms.cycle.typical_ms() != self.last_counted.typical_ms() {
                self.last_counted = &terms.cycle;
            }
            for (cycle, parts) in [
                (&terms.cycle, &mut self.schedules),
                (self.last_counted, &mut self.counted),
            ] {
                if let Cycle::Schedule(schedule) = cycle
                    && schedule.period_of(part.start) != self.whole
                {
                    parts.push((part.clone(), schedule));
                }
            }
        }
        self.parts.push((part, &terms.plan));
    }

    /// Replaces its plans before `until` by one for its first schedule, if that has the same currency.
    pub(super) fn rerate(&mut self, until: Time, plan: &'c PricePlan) {
        if plan.plan.currency != self.first_plan.plan.currency {
            return;
        }
        let until = self.range.end.min(until);
        let cut = |part: &mut Range<Time>| {
            part.start = part.start.max(until);
            !part.is_empty()
        };
        self.parts.retain_mut(|(part, _)| cut(part));
        self.schedules.retain_mut(|(part, _)| cut(part));
        self.counted.retain_mut(|(part, _)| cut(part));
        self.parts.insert(0, (self.range.start..until, plan));
        self.first_plan = plan;
    }

    /// Returns the plan of the last part that has started by `time`.
    pub(crate) fn plan_at(&self, time: Time) -> &'c PricePlan {
        let part = self.parts.iter().rfind(|(part, _)| part.start <= time);
        part.map_or(self.first_plan, |(_, plan)| plan)
    }

    /// Returns the schedule that counts follow at `time`, unless it agrees with the first one.
    pub(super) fn schedule_at(&self, time: Time) -> Option<&'c Schedule> {
        let found = self.counted.iter().find(|(part, _)| part.contains(&time));
        found.map(|(_, schedule)| *schedule)
    }

    /// Returns the period around `time` that [`schedule_at`](Self::schedule_at) has.
    pub(super) fn own_period_at(&self, time: Time) -> Option<Range<Time>> {
        Some(self.schedule_at(time)?.period_of(time))
    }

    /// Returns the period around `time` over which that time's fee is prorated.
    pub(super) fn scheduled_period_at(&self, time: Time) -> Range<Time> {
        let found = self.schedules.iter().find(|(part, _)| part.contains(&time));
        found.map_or_else(|| self.whole.clone(), |(_, schedule)| schedule.period_of(time))
    }

    /// Returns the zone of its first schedule, if that is known.
    pub(super) fn zone(&self) -> Option<&'c Zone> {
        match self.first_cycle {
            Cycle::Schedule(schedule) => Some(schedule.zone()),
            Cycle::Once(..) => None,
        }
    }

    /// Returns the mean length of a period of the plan at `time`.
    pub(super) fn typical_ms_at(&self, time: Time) -> i64 {
        let schedule = self.schedule_at(time);
        schedule.map_or_else(|| self.first_cycle.typical_ms(), Schedule::typical_ms)
    }

    /// Returns whether it is only the few hours between a kept period and the next full one, as after a change of zone.
    pub(super) fn is_gap(&self) -> bool {
        self.follows_kept_period && self.whole.end.0 - self.range.start.0 <= ZONE_DIFFERENCE_MS
    }

    /// Returns whether an own period outlasts it, and the next billing period is the rest of that.
    pub(super) fn is_continued(&self, own: &OwnPeriod) -> bool {
        own.whole.end > self.whole.end
            && self
                .next
                .is_some_and(|next| next.cycle.period_of(self.range.end) == own.whole)
    }

    /// Divides it by the periods of its plans' schedules. Returns nothing if they all agree with the first one.
    pub(super) fn own_periods(&self) -> Vec<OwnPeriod> {
        let (mut all, mut counts_from) = (Vec::<OwnPeriod>::new(), self.range.start);
        for (part, _) in self.parts.iter().filter(|_| !self.counted.is_empty()) {
            let mut start = part.start;
            while start < part.end {
                let whole = self.own_period_at(start).unwrap_or_else(|| self.whole.clone());
                let range = start..whole.end.min(part.end);
                if whole.start > counts_from {
                    counts_from = start;
                }
                start = range.end;
                match all.last_mut().filter(|last| last.whole == whole) {
                    Some(last) => last.range.end = range.end,
                    None => all.push(OwnPeriod {
                        range,
                        whole,
                        counts_from,
                    }),
                }
            }
        }
        all
    }

    /// Returns whether a meter's charges or their schedule change within it.
    pub(super) fn changes_charges(&self, meter: &str) -> bool {
        let charges = |plan: &'c PricePlan| {
            let own = plan
                .plan
                .charges
                .iter()
                .enumerate()
                .filter(move |(_, charge)| charge.meter == meter);
            own.map(move |(index, charge)| (charge, plan.pooled.contains(&index)))
        };
        let mut later = self.parts.iter().skip(1);
        !self.counted.is_empty() || later.any(|(_, plan)| !charges(plan).eq(charges(self.first_plan)))
    }

    /// Joins the consecutive parts that are `alike`. Each result has the plan of its last part.
    pub(super) fn stretches(&self, alike: impl FnMut(&Part<'c>, &Part<'c>) -> bool) -> impl Iterator<Item = Part<'c>> {
        let stretches = self.parts.chunk_by(alike);
        stretches.filter_map(|parts| Some((parts.first()?.0.start..parts.last()?.0.end, parts.last()?.1)))
    }

    /// Returns how many periods lie in `range`, each part counting in those of its own schedule. An amount for a period is
    /// multiplied by this.
    pub(super) fn share(&self, range: &Range<Time>) -> Ratio {
        let (mut rest_ms, mut share) = (range.end.0 - range.start.0, Ratio::default());
        for (part, schedule) in &self.schedules {
            let (start, end) = (part.start.max(range.start), part.end.min(range.end));
            if start < end {
                rest_ms -= end.0 - start.0;
                share = &share + &(&periods_until(schedule, end) - &periods_until(schedule, start));
            }
        }
        &share + &Ratio::new(rest_ms, self.whole.end.0 - self.whole.start.0)
    }
}

/// Returns the number of periods from a schedule's anchor to `time`.
fn periods_until(schedule: &Schedule, time: Time) -> Ratio {
    let (index, period) = (period_index(schedule, time), schedule.period_of(time));
    &Ratio::new(index, 1) + &Ratio::new(time.0 - period.start.0, period.end.0 - period.start.0)
}
