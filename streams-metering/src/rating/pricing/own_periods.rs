//! Divides runs at the periods of their plans' own schedules, if the schedule changes within a billing period.

use std::collections::BTreeSet;

use super::Pass;
use super::runs::Run;
use super::tracks::Track;
use crate::meter::Aggregation;

/// Gives a peak or a similar meter a run for each own period, and a sum with steps one for each count from zero.
pub(super) fn divide(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    if pass.own_periods.is_empty() {
        return;
    }
    for track in &mut *tracks {
        for mut run in std::mem::take(&mut track.runs) {
            let is_divided = run.price().is_some_and(|price| match run.aggregation() {
                Aggregation::Count | Aggregation::Sum => !price.is_linear(),
                Aggregation::Level => false,
                _ => true,
            });
            if is_divided {
                track.runs.extend(pieces(pass, &run));
            } else {
                run.counts_from = track.runs.last().map_or(run.counts_from, |last| last.counts_from);
                track.runs.push(run);
            }
        }
    }
    choose_first_lines(pass, tracks);
}

fn pieces<'a>(pass: Pass<'_>, run: &Run<'a>) -> Vec<Run<'a>> {
    let mut pieces = Vec::<Run<'a>>::new();
    for own in pass.own_periods {
        let range = own.range.start.max(run.range.start)..own.range.end.min(run.range.end);
        if range.is_empty() {
            continue;
        }
        if let Some(last) = pieces.last_mut() {
            if run.aggregation().adds_up() && last.counts_from == own.counts_from {
                last.range.end = range.end;
                continue;
            }
            if !pass.at.has_reached(last.range.start) {
                break;
            }
        }
        let mut piece = run.clone();
        (piece.range, piece.period, piece.counts_from) = (range, own.whole.clone(), own.counts_from);
        if own.counts_from > pass.span.range.start {
            // The shortened billing period that follows charges this count's first tier.
            let first = pass.own_periods.partition_point(|it| it.counts_from < own.counts_from);
            piece.is_fee_deferred = pass.own_periods.get(first).is_some_and(|it| pass.span.is_continued(it));
        }
        pieces.push(piece);
    }
    pieces
}

/// In each later count, the lines that are used pay for the first tier. If a charge has none, the line that is used first does.
fn choose_first_lines(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    let mut runs = Vec::from_iter(tracks.iter_mut().flat_map(|track| &mut track.runs));
    runs.retain(|run| run.counts_from > pass.span.range.start);
    runs.sort_by_key(|run| (run.range.start, run.rank));
    let (mut paid, mut pooled) = (BTreeSet::new(), BTreeSet::new());
    for run in &runs {
        let count = (run.when(), run.counts_from);
        // A pool does not wait for usage, so usage after its end would move the fee to it.
        if !pooled.contains(&count) && run.has_events(pass, run.range.end) {
            paid.insert(count);
        }
        if run.pool().is_some() {
            pooled.insert(count);
        }
    }
    for run in runs {
        let is_first = paid.insert((run.when(), run.counts_from));
        run.waits_for_usage = run.pool().is_none() && !is_first;
    }
}
