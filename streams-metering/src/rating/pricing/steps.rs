//! Puts the parts of a run's price into words.

use std::ops::Range;

use super::runs::Run;
use super::shares::{charged_ms, priced_ms};
use super::{Pass, length_ms};
use crate::meter::Aggregation;
use crate::price::{Part, Position, PricedPart};
use crate::rating::calculation::{StepKind, Steps};
use crate::rating::ratio::Ratio;
use crate::rating::words::{self, counted, number, product};
use crate::{Decimal, Percentage, Price, Tier, Time};

/// The part of a price for a whole period that is due.
pub(super) struct Share {
    pub(super) ratio: Ratio,
    /// A further factor, such as ` × 3 of 31 days`. It is empty for the whole price.
    pub(super) text: String,
}

impl Share {
    pub(super) fn whole() -> Self {
        Share {
            ratio: Ratio::new(1, 1),
            text: String::new(),
        }
    }
}

impl Pass<'_> {
    /// Returns whether it records the steps to each amount.
    pub(super) fn explains(self) -> bool {
        self.is_detailed && self.needs_steps
    }

    pub(super) fn times(self, range: &Range<Time>) -> String {
        words::times(range, self.span.zone())
    }

    /// Names the time of a fee or a minimum.
    pub(super) fn during(self, range: &Range<Time>) -> String {
        match *range == self.span.whole {
            true => "for the period".to_owned(),
            false => format!("from {}", self.times(range)),
        }
    }

    /// Describes the share that is due for `time`, by the two lengths that give it if there are such.
    pub(super) fn share(self, ratio: Ratio, time: &Range<Time>) -> Share {
        if ratio.is_one() {
            return Share::whole();
        }
        let period = self.span.scheduled_period_at(time.start);
        for part_ms in [length_ms(time), charged_ms(self, time)] {
            for whole_ms in [
                length_ms(&period),
                priced_ms(self, &period),
                length_ms(&self.span.whole),
            ] {
                if Ratio::new(part_ms, whole_ms).over(&ratio).is_one() {
                    let text = format!(" × {}", words::fraction(part_ms, whole_ms));
                    return Share { ratio, text };
                }
            }
        }
        let periods = number(&ratio.round(words::SHARE));
        let text = format!(" × {periods} of the plan's periods");
        Share { ratio, text }
    }

    /// Starts a run's steps with its time, its plans and its pool, unless those are the usual ones.
    pub(super) fn start_steps(self, run: &Run<'_>) -> Steps {
        let (mut steps, mut plans) = (Steps::new(run.plan.plan.rounding), Vec::new());
        for (part, plan) in &self.span.parts {
            if part.start < run.range.end && run.range.start < part.end {
                plans.push((&plan.plan.name, plan.plan.version));
            }
        }
        plans.dedup();
        if plans.len() > 1 {
            let plans = Vec::from_iter(
                plans
                    .iter()
                    .map(|(name, version)| format!("{name} (version {version})")),
            );
            steps.note(format!(
                "From {}, under {}",
                self.times(&run.range),
                plans.join(" and ")
            ));
        } else if run.range != self.span.whole {
            steps.note(format!("From {}", self.times(&run.range)));
        }
        if run.lines.len() > 1 {
            steps.note(format!("The {} lines of the pool are priced together", run.lines.len()));
        }
        steps
    }
}

/// Returns the name of a quantity that does not add up, in a sentence about a run.
pub(super) fn measure_of(run: &Run<'_>) -> String {
    let name = match run.aggregation() {
        Aggregation::Count | Aggregation::Sum => "total",
        Aggregation::Min => "lowest value",
        Aggregation::Max => "peak",
        Aggregation::Mean => "mean",
        Aggregation::Latest => "latest value",
        Aggregation::Distinct => "number of distinct values",
        Aggregation::Level => "mean level",
    };
    match run.lines.len() {
        1 => format!("The {name}"),
        _ => format!("The sum of each line's {name}"),
    }
}

/// Returns a text such as `2 (above 100, up to 500)`.
pub(super) fn tier_name(tiers: &[Tier], index: usize) -> String {
    let limit = |index: usize| tiers.get(index)?.up_to.as_ref().map(number);
    let position = index + 1;
    match (index.checked_sub(1).and_then(limit), limit(index)) {
        (None, None) => position.to_string(),
        (None, Some(top)) => format!("{position} (up to {top})"),
        (Some(bottom), None) => format!("{position} (above {bottom})"),
        (Some(bottom), Some(top)) => format!("{position} (above {bottom}, up to {top})"),
    }
}

fn event_cost(price: &Percentage) -> String {
    let mut text = format!("{} % of its value", number(&price.percent));
    if !price.per_event.is_zero() {
        text += &format!(" + {}", number(&price.per_event));
    }
    for (words, bound) in [("at least", &price.min), ("at most", &price.max)] {
        text.extend(bound.as_ref().map(|bound| format!(", {words} {}", number(bound))));
    }
    text
}

/// The usage that some parts are the price of.
struct Priced<'a> {
    price: &'a Price,
    units: Decimal,
    /// The first of them that start no package or block.
    room: Decimal,
    events: i64,
    /// It selects the tier of a volume price.
    total: &'a Decimal,
}

impl Priced<'_> {
    /// Returns the name of a part, and the noun that it counts.
    fn name(&self, part: Part) -> (String, &'static str) {
        let total = || counted(self.total, "");
        match (self.price, part) {
            (Price::Graduated(tiers) | Price::Volume(tiers), Part::FlatFee(tier)) => {
                (format!("Flat fee of tier {}", tier_name(tiers, tier)), "fee")
            }
            (Price::Graduated(tiers), Part::Units(tier)) => (format!("Tier {}", tier_name(tiers, tier)), "unit"),
            (Price::Volume(tiers), Part::Units(tier)) => {
                let (name, total) = (tier_name(tiers, tier), total());
                (format!("The total of {total} puts all units in tier {name}"), "unit")
            }
            (Price::Package { size, .. }, _) => {
                let name = format!(
                    "{}, in whole packages of {}",
                    counted(&(&self.units - &self.room), "unit"),
                    number(size)
                );
                (name, "package")
            }
            (Price::GraduatedBlocks(tiers) | Price::VolumeBlocks(tiers), Part::Units(index)) => {
                let (tier, position) = (tiers.get(index), index + 1);
                let size = tier.map(|it| counted(&it.size, "unit")).unwrap_or_default();
                let name = match (self.price, tier.and_then(|it| it.max_blocks.as_ref())) {
                    (Price::VolumeBlocks(_), _) => {
                        format!(
                            "The total of {} puts all units in tier {position}, in blocks of {size}",
                            total()
                        )
                    }
                    (_, Some(most)) => format!("Tier {position}, with at most {} of {size}", counted(most, "block")),
                    (_, None) => format!("Tier {position}, in blocks of {size}"),
                };
                (name, "block")
            }
            (_, Part::EventFees) => ("Fee for each event".to_owned(), "event"),
            (Price::Percentage(it), _) => (format!("{} % of the events' value", number(&it.percent)), ""),
            _ => ("Usage".to_owned(), "unit"),
        }
    }
}

impl Steps {
    /// Adds the price of the usage from `before` to `through`.
    pub(super) fn add_price(
        &mut self,
        price: &Price,
        before: Option<Position<'_>>,
        through: Position<'_>,
        share: &Share,
    ) {
        let earlier = before.map(|it| it.quantity.clone()).unwrap_or_default();
        let units = &through.quantity.units - &earlier.units;
        let room = units
            .is_positive()
            .then(|| self.note_room(price, &earlier.units, through));
        let priced = Priced {
            price,
            units,
            room: room.unwrap_or_default(),
            events: through.quantity.events - earlier.events,
            total: through.total,
        };
        let parts = price.parts(before, through);
        if parts.is_empty() {
            let units = counted(&priced.units, "unit");
            let text = match priced.units.is_zero() {
                true => "No units are used".to_owned(),
                false if price.has_blocks() => "No further package or block is needed".to_owned(),
                false => format!("Nothing is charged for {units}"),
            };
            self.add(StepKind::Price, text, &Ratio::default());
        }
        for PricedPart { part, item } in parts {
            let text = match price.per_event() {
                Some(bounds) => {
                    let events = counted(&priced.events.into(), "event");
                    format!("{events}, each at {}", event_cost(bounds))
                }
                None => {
                    let (name, noun) = priced.name(part);
                    let product = product(&item.quantity, noun, &item.unit_price, self.rounding);
                    format!("{name}: {product}{}", share.text)
                }
            };
            let amount = share.ratio.times(&(&item.quantity * &item.unit_price));
            self.add(StepKind::Price, text, &amount);
        }
    }

    /// Notes and returns the number of units after the `used` ones that start no package or block.
    fn note_room(&mut self, price: &Price, used: &Decimal, through: Position<'_>) -> Decimal {
        let (room, place) = match (price, price.charged_block(used, through.total)) {
            (Price::Package { free, .. }, _) if free.is_positive() && free > used => (free - used, "The free units"),
            (_, Some(block)) if block.end > *used => (&block.end - used, "Packages or blocks that are paid for"),
            _ => return Decimal::default(),
        };
        let room = room.min(&through.quantity.units - used);
        self.note(format!("{place} cover the first {}", counted(&room, "unit")));
        room
    }
}
