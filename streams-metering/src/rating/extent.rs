//! The times whose events make a line's quantity.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::measure::MEAN;
use super::tally::{Fact, Tally};
use crate::meter::Aggregation;
use crate::{Decimal, Group, Time};

/// The extent of each meter and group that has usage in a period.
pub(crate) type Extents = BTreeMap<(String, Group), Extent>;

/// What a rating has measured for a meter and group. The default is nothing.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Extent {
    /// The ranges of each line. There are several lines if the charge has changed within the period.
    pub(super) lines: Vec<Vec<Measurement>>,
    /// For a level, the length of the whole period.
    pub(super) period_ms: i64,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Measurement {
    pub(super) range: Range<Time>,
    /// For a level, its value before the range.
    pub(super) level: Option<Decimal>,
}

impl Extent {
    /// Returns the usual extent: one line with all events of a period.
    pub(crate) fn whole(range: Range<Time>) -> Self {
        Extent {
            lines: vec![vec![Measurement { range, level: None }]],
            period_ms: 0,
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    pub(crate) fn contains(&self, time: Time) -> bool {
        self.lines.iter().flatten().any(|it| it.range.contains(&time))
    }

    /// Returns the start of each range of a level, with the level's value until then.
    pub(crate) fn levels(&self) -> Vec<(Time, Decimal)> {
        let all = self.lines.iter().flatten();
        Vec::from_iter(all.filter_map(|it| Some((it.range.start, it.level.as_ref()?.normalized()))))
    }

    /// Returns the sum of the lines' quantities. Each of the `events` has only the reading of this meter and group.
    pub(crate) fn quantity(&self, events: &[&Fact], aggregation: Aggregation) -> Decimal {
        let within = |range: &Range<Time>| Vec::from_iter(events.iter().copied().filter(|it| range.contains(&it.time)));
        let area = |Measurement { range, level }: &Measurement| {
            let mut area = &level.clone().unwrap_or_default() * &(range.end.0 - range.start.0).into();
            for event in within(range) {
                let change: Decimal = event.levels().map(|reading| &reading.value).sum();
                area += &(&change * &(range.end.0 - event.time.0).into());
            }
            area
        };
        let quantity = |line: &Vec<Measurement>| {
            if aggregation == Aggregation::Level {
                let area: Decimal = Vec::from_iter(line.iter().map(area)).iter().sum();
                return area.divide(&self.period_ms.into(), MEAN).ok();
            }
            let tallies = Tally::all(line.iter().flat_map(|it| within(&it.range)), |_| None);
            Some(tallies.into_values().next()?.quantity(aggregation))
        };
        Vec::from_iter(self.lines.iter().filter_map(quantity)).iter().sum()
    }
}
