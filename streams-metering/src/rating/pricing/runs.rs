//! Divides each line of a meter by the charges that it has in a period.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::refunds::Units;
use super::{Pass, first_use};
use crate::meter::Aggregation;
use crate::rating::calculation::Steps;
use crate::rating::measure::MeasuredLine;
use crate::rating::ratio::Ratio;
use crate::rating::span::Span;
use crate::rating::tally::LineKey;
use crate::{Charge, Decimal, Group, Item, Price, PricePlan, Quantity, Time};

/// A time in which a line, or a pool of lines, has one charge.
#[derive(Clone)]
pub(super) struct Run<'a> {
    pub(super) range: Range<Time>,
    /// For a gauge, the period of its plan's schedule that its price is for.
    pub(super) period: Range<Time>,
    /// Earlier usage does not count towards its tiers.
    pub(super) counts_from: Time,
    /// The last plan of that time.
    pub(super) plan: &'a PricePlan,
    /// The charge with its index in the plan; `None` if the line is unpriced.
    pub(super) charge: Option<(usize, &'a Charge)>,
    pub(super) lines: Vec<&'a MeasuredLine<'a>>,
    /// The rank of the line that is used first. An idle line has none.
    pub(super) rank: Option<Rank<'a>>,
    pub(super) amount: Decimal,
    pub(super) items: Vec<Item>,
    /// The steps to its amount, if they are recorded.
    pub(super) steps: Option<Steps>,
    /// The part of the amount that keeps its track between the amounts of its plans.
    pub(super) bound: Option<Decimal>,
    /// For a count or a sum, what it adds to the running total.
    pub(super) units: Option<Units>,
    /// For a gauge, what its price sees of each line. It is empty if that is the whole period.
    pub(super) seen: Vec<Seen>,
    /// For a count or a sum, its line reaches no tier before it is used.
    pub(super) waits_for_usage: bool,
    /// For a gauge or a level, its price has ended before its line's first use.
    pub(super) is_unused: bool,
    /// How much of that time another line pays the charge's flat fee for.
    pub(super) waived_ms: i64,
    /// For a count or a sum, the time for which it can charge the flat fee of its first tier.
    pub(super) fee_time: Option<Range<Time>>,
    /// The share of that fee that is not due, because a lower one was in force before the line's first use.
    pub(super) waived_fee: Ratio,
    /// It takes over from other lines or pools that have ended.
    pub(super) takes_over: bool,
    /// The next billing period charges the flat fee of its first tier.
    pub(super) is_fee_deferred: bool,
    /// Its line is the idle one of a charge that is not pooled.
    pub(super) is_vacant: bool,
}

/// A line's place in the order of first use.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank<'a> {
    first_use: Time,
    key: &'a LineKey,
}

/// A line's quantity over some time.
#[derive(Clone)]
pub(super) struct Seen {
    pub(super) range: Range<Time>,
    pub(super) quantity: Quantity,
}

impl<'a> Run<'a> {
    /// Creates a run of the charge that prices `line`, still without lines or amounts.
    pub(super) fn new(span: &Span<'_>, range: Range<Time>, plan: &'a PricePlan, line: &LineKey) -> Self {
        Run {
            range,
            period: span.whole.clone(),
            counts_from: span.range.start,
            plan,
            charge: plan.plan.charge(&line.meter, &line.group),
            lines: Vec::new(),
            rank: None,
            amount: Decimal::default(),
            items: Vec::new(),
            steps: None,
            bound: None,
            units: None,
            seen: Vec::new(),
            waits_for_usage: false,
            is_unused: false,
            waived_ms: 0,
            fee_time: None,
            waived_fee: Ratio::default(),
            takes_over: false,
            is_fee_deferred: false,
            is_vacant: false,
        }
    }

    pub(super) fn aggregation(&self) -> Aggregation {
        self.keys().next().map_or(Aggregation::Sum, |line| line.aggregation)
    }

    pub(super) fn is_linear(&self) -> bool {
        self.price().is_some_and(Price::is_linear)
    }

    /// Returns whether its count has an event before `end`.
    pub(super) fn has_events(&self, pass: Pass<'_>, end: Time) -> bool {
        let range = self.counts_from..end;
        self.lines
            .iter()
            .any(|line| line.within(&range, pass.at.until).events != 0)
    }

    pub(super) fn price(&self) -> Option<&'a Price> {
        self.charge.map(|(_, charge)| &charge.price)
    }

    /// Returns the flat fee of its first tier, after its discount and within its cap.
    pub(super) fn first_fee(&self) -> Option<Decimal> {
        let fee = &self.price()?.unchecked_amount(&Quantity::default()) * &self.rate();
        Some(self.cap().map_or(&fee, |cap| cap.min(&fee)).clone())
    }

    /// Returns what identifies its charge in every plan.
    pub(super) fn when(&self) -> Option<&'a Group> {
        self.charge.map(|(_, charge)| &charge.when)
    }

    pub(super) fn pool(&self) -> Option<&'a Group> {
        let is_pooled = self.charge.is_some_and(|(index, _)| self.plan.pooled.contains(&index));
        self.when().filter(|_| is_pooled)
    }

    pub(super) fn keys(&self) -> impl Iterator<Item = &'a LineKey> {
        self.lines.iter().map(|line| line.key)
    }

    /// Returns the key of the line that is used first.
    pub(super) fn first_key(&self) -> Option<&'a LineKey> {
        self.rank.map(|rank| rank.key).or(self.keys().next())
    }

    /// Returns the keys of its lines that have usage before `end`.
    pub(super) fn used_keys(&self, pass: Pass<'_>, end: Time) -> impl Iterator<Item = &'a LineKey> {
        let used = self
            .lines
            .iter()
            .filter(move |line| first_use::is_before(pass, line, end));
        used.map(|line| line.key)
    }
}

/// Returns what decides the price of a line: its charge and, if that is pooled, the conditions that take lines out of its pool.
fn rule<'p>(plan: &'p PricePlan, line: &LineKey) -> Option<(&'p Charge, Option<Vec<&'p Group>>)> {
    let (index, charge) = plan.plan.charge(&line.meter, &line.group)?;
    let before = plan.plan.charges.iter().take(index);
    let conditions = before
        .filter(|other| other.meter == line.meter)
        .map(|other| &other.when);
    Some((charge, plan.pooled.contains(&index).then(|| conditions.collect())))
}

/// Returns the runs of a line, still without lines or amounts.
pub(super) fn charges_of<'a>(span: &'a Span<'a>, line: &LineKey) -> Vec<Run<'a>> {
    stretches_of(span, line, |_| false)
}

/// Like [`charges_of`], but a run also ends where `flag` changes.
fn stretches_of<'a>(span: &'a Span<'a>, line: &LineKey, flag: impl Fn(Time) -> bool) -> Vec<Run<'a>> {
    // A level's price is for a period of its plan's schedule.
    let schedule = |part: &Range<Time>| {
        span.schedule_at(part.start)
            .filter(|_| line.aggregation == Aggregation::Level)
    };
    let stretches = span.stretches(|(first, a), (second, b)| {
        a.plan.rounding == b.plan.rounding
            && (schedule(first), flag(first.start)) == (schedule(second), flag(second.start))
            && rule(a, line) == rule(b, line)
    });
    let run = |(range, plan): (Range<Time>, &'a PricePlan)| Run::new(span, range, plan, line);
    stretches.map(run).collect()
}

/// Returns whether a line has usage that a run which ends at `end` must price.
pub(super) fn is_present(pass: Pass<'_>, line: &MeasuredLine<'_>, end: Time) -> bool {
    let so_far = pass.span.range.start..end;
    let has_events = |until: Time| !line.before(until.min(pass.at.until)).is_empty();
    match line.key.aggregation {
        Aggregation::Count | Aggregation::Sum => has_events(end),
        Aggregation::Level => has_events(end) || !line.area(&pass.at.elapsed(&so_far)).is_zero(),
        _ => has_events(pass.span.range.end),
    }
}

/// Returns the runs of a line under each charge that prices it at some time. It has belonged to that charge from its start.
fn used_runs<'a>(pass: Pass<'a>, line: &MeasuredLine<'a>) -> Vec<Run<'a>> {
    let mut runs = charges_of(pass.span, line.key);
    let rank = Rank {
        first_use: first_use::of(pass, line, &runs),
        key: line.key,
    };
    for run in &mut runs {
        run.rank = Some(rank);
    }
    retain_stretches(
        &mut runs,
        |a, b| a.when() == b.when(),
        |last| is_present(pass, line, last.range.end),
    );
    runs
}

/// Keeps the stretches of runs that are `alike`, if their last run `is_wanted`.
fn retain_stretches<'a>(
    runs: &mut Vec<Run<'a>>,
    alike: impl Fn(&Run<'a>, &Run<'a>) -> bool,
    is_wanted: impl Fn(&Run<'a>) -> bool,
) {
    let stretches = runs.chunk_by(alike);
    let wanted =
        Vec::from_iter(stretches.flat_map(|runs| std::iter::repeat_n(runs.last().is_some_and(&is_wanted), runs.len())));
    let mut wanted = wanted.into_iter();
    runs.retain(|_| wanted.next().unwrap_or(false));
}

/// Returns the first line of each charge, which takes the place of its idle line: the one that is used first.
fn first_lines<'a>(
    pass: Pass<'_>,
    lines: &[(&'a MeasuredLine<'a>, Vec<Run<'a>>)],
) -> BTreeMap<Option<&'a Group>, &'a LineKey> {
    let mut firsts = BTreeMap::new();
    for (_, runs) in lines.iter().filter(|_| pass.span.parts.len() > 1) {
        for own in runs.chunk_by(|a, b| a.when() == b.when()) {
            if let Some(run) = own.first()
                && let Some(rank) = run.rank
            {
                let place = (run.range.start, rank);
                firsts
                    .entry(run.when())
                    .and_modify(|first| *first = place.min(*first))
                    .or_insert(place);
            }
        }
    }
    firsts.into_iter().map(|(when, (_, rank))| (when, rank.key)).collect()
}

/// Returns the runs of a meter by their starts.
pub(super) fn of<'a>(
    pass: Pass<'a>,
    lines: &'a [MeasuredLine<'a>],
    idle: &'a [MeasuredLine<'a>],
) -> BTreeMap<Time, Vec<Run<'a>>> {
    let (mut runs, mut used) = (BTreeMap::<_, Run<'a>>::new(), BTreeSet::new());
    let key = |run: &Run<'a>, line: &'a LineKey| (run.range.start, run.pool().ok_or(line));
    let lines = Vec::from_iter(lines.iter().map(|line| (line, used_runs(pass, line))));
    let firsts = first_lines(pass, &lines);
    for (line, mut own) in lines {
        let is_due =
            |run: &Run<'a>| firsts.get(&run.when()) == Some(&line.key) || is_present(pass, line, run.range.end);
        // A line does not count as having been in a pool, or out of one, before its first use.
        retain_stretches(&mut own, |a, b| (a.when(), a.pool()) == (b.when(), b.pool()), is_due);
        for mut run in own {
            run.waits_for_usage = run.pool().is_none() && firsts.get(&run.when()) != Some(&line.key);
            used.insert((run.when(), run.range.start, run.range.end));
            let rank = run.rank;
            let joined = runs.entry(key(&run, line.key)).or_insert(run);
            joined.rank = joined.rank.min(rank);
            joined.lines.push(line);
        }
    }
    for line in idle {
        let when = Some(&line.key.group);
        let is_used = |time: Time| {
            used.iter()
                .any(|(own, start, end)| *own == when && (start..end).contains(&&time))
        };
        for mut run in stretches_of(pass.span, line.key, is_used) {
            if run.when() == when && !is_used(run.range.start) {
                (run.lines, run.is_vacant) = (vec![line], run.pool().is_none());
                runs.insert(key(&run, line.key), run);
            }
        }
    }
    let mut by_start = BTreeMap::<_, Vec<_>>::new();
    runs.into_iter()
        .for_each(|((start, _), run)| by_start.entry(start).or_default().push(run));
    by_start
}
