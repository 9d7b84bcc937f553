//! Follows each line or pool of a meter through the plans of a period.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::Pass;
use crate::meter::Aggregation;
use crate::rating::measure::MeasuredLine;
use crate::rating::span::Span;
use crate::rating::tally::LineKey;
use crate::{Charge, Decimal, Group, Item, Price, PricePlan, Time};

/// A time in which a line, or a pool of lines, has one charge.
pub(super) struct Run<'a> {
    pub(super) range: Range<Time>,
    /// The last plan of that time.
    pub(super) plan: &'a PricePlan,
    /// The charge with its index in the plan; `None` if the line is unpriced.
    pub(super) charge: Option<(usize, &'a Charge)>,
    pub(super) lines: Vec<&'a MeasuredLine<'a>>,
    pub(super) amount: Decimal,
    pub(super) items: Vec<Item>,
    /// The usage so far is not negative, so a negative amount can only take back earlier charges.
    pub(super) is_only_refund: bool,
}

/// The runs of one line or pool. They share their tiers, their cap and their minimum.
pub(super) struct Track<'a> {
    pub(super) runs: Vec<Run<'a>>,
    /// It takes over from tracks that have paid the flat fees so far.
    pub(super) has_paid_flat_fees: bool,
    /// Tracks that take over from each other have the same number, and one minimum.
    pub(super) family: usize,
}

impl<'a> Run<'a> {
    pub(super) fn price(&self) -> Option<&'a Price> {
        self.charge.map(|(_, charge)| &charge.price)
    }

    /// Returns what identifies its charge in every plan.
    fn when(&self) -> Option<&'a Group> {
        self.charge.map(|(_, charge)| &charge.when)
    }

    fn pool(&self) -> Option<&'a Group> {
        let is_pooled = self.charge.is_some_and(|(index, _)| self.plan.pooled.contains(&index));
        self.when().filter(|_| is_pooled)
    }

    fn keys(&self) -> impl Iterator<Item = &'a LineKey> {
        self.lines.iter().map(|line| line.key)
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
    // A level's price is for a period of its plan's schedule.
    let schedule = |part: &Range<Time>| {
        span.schedule_at(part.start)
            .filter(|_| line.aggregation == Aggregation::Level)
    };
    let stretches = span.stretches(|(first, a), (second, b)| {
        a.plan.rounding == b.plan.rounding && schedule(first) == schedule(second) && rule(a, line) == rule(b, line)
    });
    let run = |(range, plan): (Range<Time>, &'a PricePlan)| Run {
        range,
        plan,
        charge: plan.plan.charge(&line.meter, &line.group),
        lines: Vec::new(),
        amount: Decimal::default(),
        items: Vec::new(),
        is_only_refund: false,
    };
    stretches.map(run).collect()
}

/// Returns whether a line has usage that a run which ends at `end` must price.
fn is_present(pass: Pass<'_>, line: &MeasuredLine<'_>, end: Time) -> bool {
    let so_far = pass.span.range.start..end;
    let has_events = |until: Time| !line.before(until.min(pass.at.until)).is_empty();
    match line.key.aggregation {
        Aggregation::Count | Aggregation::Sum => has_events(end),
        Aggregation::Level => has_events(end) || !line.area(&pass.at.elapsed(&so_far)).is_zero(),
        _ => has_events(pass.span.range.end),
    }
}

/// Returns the runs of a meter by their starts.
fn runs<'a>(
    pass: Pass<'a>,
    lines: &'a [MeasuredLine<'a>],
    idle: &'a [MeasuredLine<'a>],
) -> BTreeMap<Time, Vec<Run<'a>>> {
    let (mut runs, mut used) = (BTreeMap::<_, Run<'a>>::new(), BTreeSet::new());
    let key = |run: &Run<'a>, line: &'a LineKey| (run.range.start, run.pool().ok_or(line));
    for line in lines {
        let own = charges_of(pass.span, line.key);
        // A line that a charge prices at some time has belonged to that charge from its start.
        let mut is_kept = Vec::with_capacity(own.len());
        for stretch in own.chunk_by(|a, b| a.when() == b.when()) {
            let is_present = stretch.last().is_some_and(|run| is_present(pass, line, run.range.end));
            is_kept.extend(stretch.iter().map(|_| is_present));
        }
        for (run, _) in own.into_iter().zip(is_kept).filter(|(_, is_kept)| *is_kept) {
            used.extend(run.when());
            runs.entry(key(&run, line.key)).or_insert(run).lines.push(line);
        }
    }
    for line in idle {
        let (when, own) = (&line.key.group, charges_of(pass.span, line.key).into_iter());
        // A pool lasts as long as its charge, even if its lines leave it.
        for mut run in own.filter(|run| run.when() == Some(when) && (run.pool().is_some() || !used.contains(when))) {
            run.lines.push(line);
            runs.entry(key(&run, line.key)).or_insert(run);
        }
    }
    let mut by_start = BTreeMap::<_, Vec<_>>::new();
    runs.into_iter()
        .for_each(|((start, _), run)| by_start.entry(start).or_default().push(run));
    by_start
}

/// Returns the tracks of a meter in the order of their starts.
pub(super) fn of<'a>(pass: Pass<'a>, lines: &'a [MeasuredLine<'a>], idle: &'a [MeasuredLine<'a>]) -> Vec<Track<'a>> {
    let mut linker = Linker {
        end: pass.span.range.end,
        ..Linker::default()
    };
    for runs in runs(pass, lines, idle).into_values() {
        let mut others = Vec::new();
        for run in runs {
            match linker.same_pool(&run) {
                Some(track) => linker.extend(track, run),
                None => others.push(run),
            }
        }
        for run in others {
            let track = linker.same_lines(&run).unwrap_or_else(|| linker.start(&run));
            linker.extend(track, run);
        }
    }
    let families = Vec::from_iter((0..linker.tracks.len()).map(|track| linker.family(track)));
    let tracks = linker.tracks.into_iter().zip(families);
    tracks.map(|(track, family)| Track { family, ..track }).collect()
}

/// Joins runs into tracks, which it refers to by their positions. Until it is done, a track's `family` leads to that of another.
#[derive(Default)]
struct Linker<'a> {
    /// The end of the period.
    end: Time,
    tracks: Vec<Track<'a>>,
    pools: BTreeMap<&'a Group, usize>,
    /// The end and the track of each run that a line has had.
    lines: BTreeMap<&'a LineKey, Vec<(Time, usize)>>,
}

impl<'a> Linker<'a> {
    /// Returns a track's last run, if it ends at `end`.
    fn ending(&self, (end, track): (Time, usize)) -> Option<&Run<'a>> {
        self.tracks.get(track)?.runs.last().filter(|run| run.range.end == end)
    }

    fn same_pool(&self, run: &Run<'a>) -> Option<usize> {
        let track = *self.pools.get(run.pool()?)?;
        (self.ending((run.range.start, track))?.pool() == run.pool()).then_some(track)
    }

    fn same_lines(&self, run: &Run<'a>) -> Option<usize> {
        let last = *self.lines.get(run.keys().next()?)?.last()?;
        self.ending(last)?.keys().eq(run.keys()).then_some(last.1)
    }

    /// Starts a track, which takes over from those that have ended with any of its lines.
    fn start(&mut self, run: &Run<'a>) -> usize {
        let earlier = run.keys().filter_map(|line| self.lines.get(line)).flatten();
        let ended = BTreeSet::from_iter(
            earlier
                .filter(|it| self.ending(**it).is_some())
                .map(|(_, track)| *track),
        );
        let mut runs = ended
            .iter()
            .filter_map(|track| self.tracks.get(*track))
            .flat_map(|track| &track.runs);
        let has_paid_flat_fees = runs.any(|run| run.price().is_some_and(Price::has_flat_fees));
        let families = BTreeSet::from_iter(ended.into_iter().map(|track| self.family(track)));
        let family = families.first().copied().unwrap_or(self.tracks.len());
        for other in families {
            self.tracks
                .get_mut(other)
                .into_iter()
                .for_each(|other| other.family = family);
        }
        let runs = Vec::with_capacity(1);
        self.tracks.push(Track {
            runs,
            has_paid_flat_fees,
            family,
        });
        self.tracks.len() - 1
    }

    fn family(&self, mut track: usize) -> usize {
        while let Some(next) = self.tracks.get(track).map(|it| it.family).filter(|next| *next != track) {
            track = next;
        }
        track
    }

    fn extend(&mut self, track: usize, run: Run<'a>) {
        if run.range.end < self.end {
            self.pools.extend(run.pool().map(|when| (when, track)));
            run.keys()
                .for_each(|line| self.lines.entry(line).or_default().push((run.range.end, track)));
        }
        if let Some(track) = self.tracks.get_mut(track) {
            track.runs.push(run);
        }
    }
}
