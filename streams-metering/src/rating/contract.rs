//! What a customer has agreed to over time, and the periods that follow from it.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::{Credit, Legacy, LineKey, Span};
use crate::{Percentage, Plan, PricePlan, Schedule, Time};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Cycle {
    Schedule(Schedule),
    /// The one period of terms that were reconstructed from an earlier release's state, as scheduled, and its real start.
    Once(Range<Time>, Time),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Terms {
    pub(crate) cycle: Cycle,
    pub(crate) plan: PricePlan,
    pub(crate) keeps_period: bool,
}

/// A re-rating as it was made.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Rerating {
    until: Time,
    plan: PricePlan,
    /// The terms that were in force then.
    replaced: BTreeMap<Time, Option<Terms>>,
}

#[derive(Clone, Default, PartialEq)]
pub(crate) struct Timeline {
    /// The terms from each time on. `None` is a cancellation.
    pub(crate) terms: BTreeMap<Time, Option<Terms>>,
    /// By the start of a period: a plan that replaces its own up to some time.
    pub(crate) rerated: BTreeMap<Time, (Time, PricePlan)>,
    /// The re-ratings that later changes have ended early, by their starts. Undoing those changes brings them back.
    pub(crate) overridden: BTreeMap<Time, Rerating>,
    /// A key of `terms` that was moved up to the first period that is kept, and the time at which those terms began.
    pub(crate) moved: Option<(Time, Time)>,
}

#[derive(Clone, Default, PartialEq)]
pub(crate) struct Contract {
    /// By name, which is empty for the unnamed one.
    pub(crate) subscriptions: BTreeMap<String, Timeline>,
    pub(crate) grants: BTreeMap<String, Credit>,
    pub(crate) legacy: Legacy,
}

impl Cycle {
    pub(super) fn period_of(&self, time: Time) -> Range<Time> {
        match self {
            Cycle::Schedule(schedule) => schedule.period_of(time),
            Cycle::Once(period, _) => period.clone(),
        }
    }

    /// Returns the mean length of a period.
    pub(super) fn typical_ms(&self) -> i64 {
        match self {
            Cycle::Schedule(schedule) => schedule.typical_ms(),
            Cycle::Once(period, _) => period.end.0 - period.start.0,
        }
    }
}

impl Terms {
    pub(crate) fn is_same(a: Option<&Terms>, b: Option<&Terms>) -> bool {
        a.map(|terms| (&terms.cycle, &terms.plan)) == b.map(|terms| (&terms.cycle, &terms.plan))
    }
}

impl Timeline {
    pub(crate) fn at(&self, time: Time) -> Option<&Terms> {
        self.terms.range(..=time).next_back()?.1.as_ref()
    }

    /// Returns when the terms that are in force at `time` began.
    pub(crate) fn last_change(&self, time: Time) -> Option<Time> {
        let (from, _) = self.terms.range(..=time).next_back()?;
        Some(
            self.moved
                .filter(|(key, _)| key == from)
                .map_or(*from, |(_, began)| began),
        )
    }

    /// Returns the plans that are agreed for some of `range`.
    pub(crate) fn plans_during(&self, range: Range<Time>) -> impl Iterator<Item = &Plan> {
        let first = self.at(range.start);
        let later = self.terms.range(range).filter_map(|(_, terms)| terms.as_ref());
        first.into_iter().chain(later).map(|terms| &terms.plan.plan)
    }

    /// Returns the time of the cancellation because of which there is no plan just before `time`.
    pub(crate) fn cancelled_before(&self, time: Time) -> Option<Time> {
        let cancellations = self.terms.range(..time).rev().take_while(|(_, terms)| terms.is_none());
        cancellations.last().map(|(at, _)| *at)
    }

    /// Returns whether the terms that would continue without the entry at `time` are still known.
    pub(crate) fn can_withdraw(&self, time: Time) -> bool {
        let has_schedule = |terms: &Terms| matches!(terms.cycle, Cycle::Schedule(_));
        self.moved.is_none_or(|(key, _)| key < time) && self.at(time.just_before()).is_none_or(has_schedule)
    }

    /// Sets the terms from `at` to the next change. Terms that change nothing are kept, because others may be put before them.
    pub(crate) fn change(&mut self, at: Time, terms: Option<Terms>) {
        self.edit(|all| drop(all.insert(at, terms)));
    }

    /// Removes the entries from `time` on. A subscription that loses all of them stays known, as one that was cancelled.
    pub(crate) fn withdraw(&mut self, time: Time) {
        self.edit(|all| {
            all.split_off(&time);
            if all.is_empty() {
                all.insert(time, None);
            }
        });
    }

    /// Edits the terms, and ends or restores the re-ratings that depend on them.
    fn edit(&mut self, edit: impl FnOnce(&mut BTreeMap<Time, Option<Terms>>)) {
        for (start, (until, plan)) in std::mem::take(&mut self.rerated) {
            let later = self
                .terms
                .range(start..until)
                .map(|(from, terms)| (*from, terms.clone()));
            let replaced = [(start, self.at(start).cloned())].into_iter().chain(later).collect();
            // An earlier release can have replaced the re-rating without knowing of its entry.
            if self.overridden.get(&start).is_none_or(|known| known.plan != plan) {
                self.overridden.insert(start, Rerating { until, plan, replaced });
            }
        }
        edit(&mut self.terms);
        // A re-rating holds for as long as the terms are those that it has replaced.
        for (start, rerating) in std::mem::take(&mut self.overridden) {
            let times = self
                .terms
                .range(start..rerating.until)
                .chain(&rerating.replaced)
                .map(|(time, _)| *time);
            let replaced = |time| rerating.replaced.range(..=time).next_back()?.1.as_ref();
            let end = times
                .filter(|time| !Terms::is_same(self.at(*time), replaced(*time)))
                .min();
            if end != Some(start) {
                self.rerated
                    .insert(start, (end.unwrap_or(rerating.until), rerating.plan.clone()));
            }
            self.overridden.extend(end.map(|_| (start, rerating)));
        }
    }

    /// Replaces the plans of a period.
    pub(crate) fn rerate(&mut self, period: &Range<Time>, plan: PricePlan) {
        self.rerated.retain(|start, _| !period.contains(start));
        self.overridden.retain(|start, _| !period.contains(start));
        self.rerated.insert(period.start, (period.end, plan));
    }

    /// Returns the terms that differ from their predecessor.
    fn changes(&self) -> Vec<(Time, Option<&Terms>)> {
        let mut changes = Vec::from_iter(self.terms.iter().map(|(from, terms)| (*from, terms.as_ref())));
        changes.dedup_by(|next, previous| Terms::is_same(next.1, previous.1));
        changes
    }

    /// Returns the periods that end after `from` and start by `until`.
    pub(crate) fn spans<'c>(&'c self, subscription: &'c str, from: Time, until: Time) -> Vec<Span<'c>> {
        let (changes, mut spans) = (self.changes(), Vec::new());
        let end_of = |at: usize| changes.get(at + 1).map_or(Time::MAX, |(from, _)| *from);
        let (mut at, mut start) = (0, Time(0));
        while let Some(&(since, terms)) = changes.get(at) {
            start = start.max(since);
            if start > until {
                break;
            }
            let Some(mut terms) = terms.filter(|_| start < end_of(at)) else {
                at += 1;
                continue;
            };
            let whole = terms.cycle.period_of(start.max(from.min(end_of(at).just_before())));
            start = start.max(whole.start);
            let (first, mut span) = (start, Span::new(subscription, whole.clone(), start, terms));
            let began = self
                .moved
                .filter(|(key, _)| *key == since)
                .map_or(since, |(_, began)| began);
            span.follows_kept_period = whole.start < start && began < start;
            loop {
                let end = whole.end.min(end_of(at));
                span.extend(end, terms);
                start = end;
                let continues =
                    |next: &&Terms| next.keeps_period && next.plan.plan.currency == terms.plan.plan.currency;
                match changes.get(at + 1).and_then(|(_, next)| next.filter(continues)) {
                    Some(next) if end < whole.end => (at, terms) = (at + 1, next),
                    _ => break,
                }
            }
            if start <= first {
                // The schedule has no further period.
                (at, start) = (at + 1, first);
            } else if start > from && first <= until {
                // A backdated command may have moved the start.
                if let Some((_, (until, plan))) = self.rerated.range(span.range.clone()).next() {
                    span.rerate(*until, plan);
                }
                span.next = self.at(span.range.end);
                spans.push(span);
            }
        }
        spans
    }

    /// Forgets what precedes the period that contains `time`, or else `time` itself.
    fn forget_before(&mut self, time: Time) {
        let start = self.spans("", time, time).first().map_or(time, |span| span.range.start);
        self.overridden = self.overridden.split_off(&start);
        if self.terms.range(..=start).count() < 2
            && self.rerated.range(..start).next().is_none()
            && self.moved.is_none()
        {
            return;
        }
        self.moved = self.last_change(start).map(|began| (start, began)).or(self.moved);
        let in_force = self.terms.range(..=start).next_back().map(|(_, terms)| terms.clone());
        (self.terms, self.rerated) = (self.terms.split_off(&start), self.rerated.split_off(&start));
        self.terms.extend(in_force.map(|terms| (start, terms)));
    }
}

impl Contract {
    /// Returns the periods that end after `from` and start by `until`, in the order of their starts.
    pub(crate) fn spans(&self, from: Time, until: Time) -> Vec<Span<'_>> {
        let timelines = self.subscriptions.iter();
        let mut spans = Vec::from_iter(timelines.flat_map(|(name, timeline)| timeline.spans(name, from, until)));
        spans.sort_by_key(|span| span.range.start);
        spans
    }

    /// Returns the meter of each charge in any of its plans.
    pub(crate) fn charged_meters(&self) -> impl Iterator<Item = &String> {
        let plans = self.subscriptions.values().flat_map(|timeline| {
            let agreed = timeline.terms.values().flatten().map(|terms| &terms.plan);
            agreed.chain(timeline.rerated.values().map(|(_, plan)| plan))
        });
        plans.flat_map(|plan| &plan.plan.charges).map(|charge| &charge.meter)
    }

    /// Returns the earliest start of the periods that contain `time`, or else `time`.
    pub(crate) fn first_start(&self, time: Time) -> Time {
        self.spans(time, time).first().map_or(time, |span| span.range.start)
    }

    /// Returns the last time from `floor` to `time` that no period straddles, or else `floor`.
    pub(crate) fn uncut_before(&self, mut time: Time, floor: Time) -> Time {
        while time > floor {
            match self.first_start(time) {
                start if start < time => time = start,
                _ => return time,
            }
        }
        floor
    }

    /// Forgets the terms before `first`. Removes and returns the grants that can pay for nothing from `kept_from` on.
    pub(crate) fn forget_before(&mut self, first: Time, kept_from: Time) -> BTreeMap<String, Credit> {
        let (mut past, first_id) = (BTreeMap::new(), first.to_string());
        for (id, mut credit) in std::mem::take(&mut self.grants) {
            if credit.starts < first && credit.currency.is_none() {
                credit.currency = self
                    .currency_from(credit.starts, &credit.subscription)
                    .map(str::to_owned);
            }
            if credit.terms.recurring {
                credit.used.retain(|id, _| id.rsplit('/').next() >= Some(&first_id));
            }
            let is_spent = credit.used.get(&id) == Some(&credit.terms.amount) && credit.valid().end == Time::MAX;
            let is_past = (is_spent && credit.starts <= kept_from) || credit.valid().end <= kept_from;
            match is_past && credit.drawn_until <= kept_from {
                true => past.insert(id, credit),
                false => self.grants.insert(id, credit),
            };
        }
        self.subscriptions
            .values_mut()
            .for_each(|timeline| timeline.forget_before(first));
        past
    }

    /// Returns the times at which a grant starts or ends.
    pub(super) fn grant_cuts(&self) -> impl Iterator<Item = Time> {
        let ranges = self
            .grants
            .values()
            .map(Credit::valid)
            .filter(|valid| !valid.is_empty());
        let cuts = ranges.flat_map(|valid| [valid.start, valid.end]);
        cuts.filter(|cut| *cut >= self.legacy.first_cut())
    }

    /// Returns whether a period can have plans with different schedules.
    pub(crate) fn mixes_schedules(&self) -> bool {
        self.subscriptions.values().any(|timeline| {
            let terms = || timeline.terms.values().flatten();
            terms()
                .zip(terms().skip(1))
                .any(|(old, new)| new.keeps_period && old.cycle != new.cycle)
        })
    }

    /// Returns whether a [segment](Self::segment) ends within `range`.
    pub(crate) fn cuts(&self, range: &Range<Time>) -> bool {
        self.segment(range.start).0.end < range.end
    }

    /// Returns the range around `time` in which no period, plan or grant changes, and whether a subscription covers it.
    pub(crate) fn segment(&self, time: Time) -> (Range<Time>, bool) {
        let spans = self.spans(time, time);
        let parts = spans.iter().flat_map(|span| &span.parts);
        let changes = self.subscriptions.values().flat_map(Timeline::changes);
        let cuts = parts
            .flat_map(|(part, _)| [part.start, part.end])
            .chain(changes.map(|(from, _)| from))
            .chain(
                spans
                    .iter()
                    .filter_map(|span| span.own_period_at(time))
                    .flat_map(|own| [own.start, own.end]),
            )
            .chain(self.grant_cuts())
            .chain([self.legacy.first_cut()]);
        let segment = cuts.fold(Time(0)..Time::MAX, |segment, cut| match cut <= time {
            true => segment.start.max(cut)..segment.end,
            false => segment.start..segment.end.min(cut),
        });
        (segment, !spans.is_empty())
    }

    /// Returns the periods that contain `time`, in the order in which they charge a reading.
    pub(crate) fn by_precedence(&self, time: Time) -> Vec<Span<'_>> {
        let mut spans = self.spans(time, time);
        spans.sort_by_key(|span| precedence(span.subscription));
        spans
    }

    /// Returns a function that gives the bounds per event by which a line's usage at `time` is priced, if there are any.
    pub(crate) fn event_bounds<'c>(&'c self, time: Time) -> impl Fn(&LineKey) -> Option<&'c Percentage> + use<'c> {
        let plans = Vec::from_iter(self.by_precedence(time).iter().map(|span| &span.plan_at(time).plan));
        move |line| {
            let (_, charge) = plans.iter().find_map(|plan| plan.charge(&line.meter, &line.group))?;
            charge.price.per_event()
        }
    }

    /// Returns the currency of the plan that is in force at `time`, or else of the first one after it. That of `subscription`
    /// is preferred.
    pub(crate) fn currency_from(&self, time: Time, subscription: &str) -> Option<&str> {
        let first = self.subscriptions.iter().filter_map(|(name, timeline)| {
            let mut later = timeline.terms.range(time..);
            let in_force = timeline.at(time).map(|terms| (time, terms));
            let (from, terms) = in_force.or_else(|| later.find_map(|(from, terms)| Some((*from, terms.as_ref()?))))?;
            Some((from, name != subscription, &*terms.plan.plan.currency))
        });
        first.min().map(|(.., currency)| currency)
    }
}

/// Returns a subscription's rank among those that could charge a reading: the named ones by name, then the unnamed one.
pub(super) fn precedence(subscription: &str) -> (bool, &str) {
    (subscription.is_empty(), subscription)
}
