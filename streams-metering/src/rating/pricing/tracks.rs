//! Follows each line or pool of a meter through the plans of a period.

use std::collections::{BTreeMap, BTreeSet};

use super::Pass;
use super::runs::{self, Run};
use crate::rating::measure::MeasuredLine;
use crate::rating::tally::LineKey;
use crate::{Group, Time};

/// The runs of one line or pool. They share their tiers, their cap and their minimum.
pub(super) struct Track<'a> {
    pub(super) runs: Vec<Run<'a>>,
    /// Tracks that take over from each other have the same number, and one minimum.
    pub(super) family: usize,
}

/// Returns the tracks of a meter in the order of their starts.
pub(super) fn of<'a>(pass: Pass<'a>, lines: &'a [MeasuredLine<'a>], idle: &'a [MeasuredLine<'a>]) -> Vec<Track<'a>> {
    let mut linker = Linker {
        end: pass.span.range.end,
        ..Linker::default()
    };
    for runs in runs::of(pass, lines, idle).into_values() {
        let mut others = Vec::new();
        for run in runs {
            match linker.same_pool(&run) {
                Some(track) => linker.extend(track, run),
                None => others.push(run),
            }
        }
        let mut regrouped = Vec::new();
        for mut run in others {
            if let Some(track) = linker.same_lines(&run) {
                linker.extend(track, run);
            } else if let Some(track) = linker.same_used_lines(pass, &run) {
                regrouped.push((track, run));
            } else {
                let track = linker.start(&mut run);
                linker.extend(track, run);
            }
        }
        // These come last, so that the unused lines of a pool still find its track ended, and join its family.
        for (track, mut run) in regrouped {
            linker.take_over(track, &mut run);
            linker.extend(track, run);
        }
    }
    linker.join_vacancies();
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

    /// Like [`same_lines`](Self::same_lines), but ignores lines that are first used after the run. They must not alter its price.
    fn same_used_lines(&self, pass: Pass<'_>, run: &Run<'a>) -> Option<usize> {
        let end = run.range.end;
        let first_used = run.used_keys(pass, end).next();
        let line = first_used.or(run.first_key())?;
        let last = *self.lines.get(line)?.last()?;
        let previous = self.ending(last)?;
        // If no line of a pool is used yet, only the one that is used first continues its track.
        let may_continue = first_used.is_some() || previous.first_key() == Some(line);
        (may_continue && previous.used_keys(pass, end).eq(run.used_keys(pass, end))).then_some(last.1)
    }

    fn start(&mut self, run: &mut Run<'a>) -> usize {
        let (track, runs) = (self.tracks.len(), Vec::with_capacity(1));
        self.tracks.push(Track { runs, family: track });
        self.take_over(track, run);
        track
    }

    /// Lets a track take over from the others that have ended with any of a run's lines.
    fn take_over(&mut self, track: usize, run: &mut Run<'a>) {
        let earlier = run.keys().filter_map(|line| self.lines.get(line)).flatten();
        let ended = BTreeSet::from_iter(
            earlier
                .filter(|it| it.1 != track && self.ending(**it).is_some())
                .map(|(_, track)| *track),
        );
        run.takes_over = !ended.is_empty();
        if run.takes_over {
            self.unite(ended.into_iter().chain([track]));
        }
    }

    /// Makes one family of tracks, and returns it.
    fn unite(&mut self, tracks: impl IntoIterator<Item = usize>) -> Option<usize> {
        let families = BTreeSet::from_iter(tracks.into_iter().map(|track| self.family(track)));
        let first = *families.first()?;
        for other in families {
            self.tracks.get_mut(other)?.family = first;
        }
        Some(first)
    }

    /// If a charge has lines only for part of the period, its idle line stands in for the first of them in the rest.
    fn join_vacancies(&mut self) {
        for idle in 0..self.tracks.len() {
            let runs = self.tracks.get(idle).map_or(&[][..], |track| &track.runs);
            let Some(when) = runs.iter().find(|run| run.is_vacant).map(Run::when) else {
                continue;
            };
            let first_of_line = |(line, track): (usize, &Track<'a>)| {
                let run = track.runs.iter().find(|run| !run.is_vacant && run.when() == when)?;
                Some((run.range.start, line))
            };
            let Some((_, line)) = self.tracks.iter().enumerate().filter_map(first_of_line).min() else {
                continue;
            };
            self.unite([idle, line]);
        }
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
