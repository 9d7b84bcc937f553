//! Orders lines by their first use. The first one pays the flat fee of an unused price, so that a later line cannot move that fee.

use super::Pass;
use super::runs::{Run, is_present};
use crate::meter::Aggregation;
use crate::rating::measure::MeasuredLine;
use crate::{Price, Time};

/// Returns the start of the price or own period in which a line is first used. Tallies do not keep the exact time.
pub(super) fn of(pass: Pass<'_>, line: &MeasuredLine<'_>, runs: &[Run<'_>]) -> Time {
    if pass.span.parts.len() == 1 {
        return pass.span.range.start;
    }
    let prices = runs.chunk_by(|a, b| a.starts_like(b)).filter_map(<[_]>::first);
    let mut starts = Vec::from_iter(prices.map(|run| run.range.start));
    starts.extend(pass.own_periods.iter().map(|own| own.range.start));
    starts.retain(|start| !is_before(pass, line, *start));
    starts.into_iter().max().unwrap_or(pass.span.range.start)
}

/// Returns whether a line is first used before `end`.
pub(super) fn is_before(pass: Pass<'_>, line: &MeasuredLine<'_>, end: Time) -> bool {
    match line.key.aggregation {
        Aggregation::Level => is_present(pass, line, end),
        _ => line.within(&(pass.span.range.start..end), pass.at.until).events != 0,
    }
}

impl Run<'_> {
    /// Returns whether two runs charge the first units alike. A higher tier or a cap that is never reached must not reorder lines.
    fn starts_like(&self, other: &Self) -> bool {
        let is_same_price = match [self, other].map(|run| run.price().and_then(Price::tiers)) {
            [Some(own), Some(others)] => own.first() == others.first(),
            _ => self.price() == other.price(),
        };
        is_same_price
            && (self.when(), self.pool(), self.discount()) == (other.when(), other.pool(), other.discount())
            && (self.first_fee(), self.is_free()) == (other.first_fee(), other.is_free())
    }
}
