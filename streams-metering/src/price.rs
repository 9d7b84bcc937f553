//! Price models, as pure functions from a quantity to an unrounded amount.

mod order;
mod parts;
mod shape;

use serde::{Deserialize, Serialize};

pub(crate) use self::parts::{Part, PricedPart};
use crate::error::ensure;
use crate::{Decimal, Error, Rounding, RoundingMode};

/// How a quantity is priced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Price {
    /// The same price for every unit.
    PerUnit(Decimal),
    /// Each tier prices the units that fall into it. The first tier counts as entered without any usage.
    Graduated(Vec<Tier>),
    /// The tier that contains the total prices all units.
    Volume(Vec<Tier>),
    /// The quantity is rounded up to whole packages.
    Package {
        /// The units in a package.
        size: Decimal,
        /// The price of a package.
        price: Decimal,
        /// The units that are free.
        #[serde(default)]
        free: Decimal,
    },
    /// The tiers are filled in turn with whole blocks. Usage beyond a last tier with a limit is not charged.
    GraduatedBlocks(Vec<Blocks>),
    /// The last tier that filling reaches prices the whole quantity in its own blocks.
    VolumeBlocks(Vec<Blocks>),
    /// A share of each event's value.
    Percentage(Percentage),
}

/// A tier of a graduated or volume price.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Tier {
    /// The highest total in the tier, inclusive. `None` is unlimited.
    #[serde(default)]
    pub up_to: Option<Decimal>,
    /// The price of a unit.
    pub unit: Decimal,
    /// A fee for entering the tier.
    #[serde(default)]
    pub flat: Decimal,
}

/// A tier of a price by blocks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Blocks {
    /// The units in a block.
    pub size: Decimal,
    /// The most blocks in the tier. `None` is unlimited.
    #[serde(default)]
    pub max_blocks: Option<Decimal>,
    /// The price of a block.
    pub price: Decimal,
}

/// A percentage plus a fixed fee for each event.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Percentage {
    /// The share of the value, in percent.
    pub percent: Decimal,
    /// A fee for each event.
    #[serde(default)]
    pub per_event: Decimal,
    /// The least that one event costs.
    #[serde(default)]
    pub min: Option<Decimal>,
    /// The most that one event costs.
    #[serde(default)]
    pub max: Option<Decimal>,
}

/// A discount, a minimum and a cap, applied in this order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Adjustments {
    /// The discount, in percent.
    pub discount_percent: Decimal,
    /// The least amount.
    pub minimum: Option<Decimal>,
    /// The greatest amount.
    pub cap: Option<Decimal>,
}

/// The usage that a [`Price`] is applied to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quantity {
    /// The units.
    pub units: Decimal,
    /// The number of events. Only [`Price::Percentage`] uses it.
    pub events: i64,
    /// The sum of [`crate::inspect::percentage_fee`] over the events. Only a percentage with `min` or `max` uses it.
    pub event_fees: Decimal,
}

/// A point on the way of a period's usage to its total.
#[derive(Clone, Copy)]
pub(crate) struct Position<'a> {
    /// The usage so far.
    pub(crate) quantity: &'a Quantity,
    /// It selects the tier of a volume price.
    pub(crate) total: &'a Decimal,
    /// Which tiers' flat fees are due or were paid. `None` stands for those that the total reaches.
    pub(crate) flat_fees: Option<&'a [bool]>,
}

/// A part of an amount: a number of units, packages or fees at one price.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    /// How many.
    pub quantity: Decimal,
    /// The price of one.
    pub unit_price: Decimal,
}

impl Quantity {
    /// Creates a quantity of `units`.
    pub fn of(units: impl Into<Decimal>) -> Self {
        Quantity {
            units: units.into(),
            ..Quantity::default()
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.events == 0 && self.units.is_zero()
    }
}

impl<'a> FromIterator<&'a Quantity> for Quantity {
    fn from_iter<I: IntoIterator<Item = &'a Quantity>>(quantities: I) -> Self {
        quantities.into_iter().fold(Quantity::default(), |mut sum, quantity| {
            sum.units += &quantity.units;
            sum.events += quantity.events;
            sum.event_fees += &quantity.event_fees;
            sum
        })
    }
}

impl<'a> Position<'a> {
    /// Returns the position at which all of `quantity` is priced.
    pub(crate) fn end(quantity: &'a Quantity) -> Self {
        Position {
            quantity,
            total: &quantity.units,
            flat_fees: None,
        }
    }
}

impl Item {
    /// Adds an item to the one with its price.
    pub(crate) fn add_to(items: &mut Vec<Item>, item: Item) {
        match items.iter_mut().find(|known| known.unit_price == item.unit_price) {
            Some(known) => known.quantity += &item.quantity,
            None => items.push(item),
        }
    }
}

/// Returns the quantity times the unit price.
#[must_use]
pub fn item_amount(item: &Item) -> Decimal {
    &item.quantity * &item.unit_price
}

impl Tier {
    /// Creates a tier that ends at the total `up_to`.
    pub fn up_to(up_to: impl Into<Decimal>, unit: Decimal) -> Self {
        Tier {
            up_to: Some(up_to.into()),
            ..Tier::above(unit)
        }
    }

    /// Creates the last tier.
    #[must_use]
    pub fn above(unit: Decimal) -> Self {
        let (up_to, flat) = Default::default();
        Tier { up_to, unit, flat }
    }

    pub(crate) fn index(tiers: &[Tier], units: &Decimal) -> usize {
        let is_below = |tier: &&Tier| tier.up_to.as_ref().is_some_and(|up_to| up_to < units);
        tiers.iter().take_while(is_below).count()
    }
}

/// Returns the tier that contains the total `units`.
#[must_use]
pub fn tier_containing<'t>(tiers: &'t [Tier], units: &Decimal) -> Option<&'t Tier> {
    tiers.get(Tier::index(tiers, units))
}

/// Returns the flat fee plus the price of `units`.
#[must_use]
pub fn tier_amount(tier: &Tier, units: &Decimal) -> Decimal {
    &tier.flat + &(&tier.unit * units)
}

/// Returns what one event with this value costs.
#[must_use]
pub fn percentage_fee(percentage: &Percentage, value: &Decimal) -> Decimal {
    clamp(
        &value.percent(&percentage.percent) + &percentage.per_event,
        &percentage.min,
        &percentage.max,
    )
}

impl Adjustments {
    pub(crate) fn discounted(&self, amount: &Decimal) -> Decimal {
        match self.discount_percent.is_zero() {
            true => amount.clone(),
            false => amount - &amount.percent(&self.discount_percent),
        }
    }

    pub(crate) fn check(&self) -> Result<(), Error> {
        let discount = &self.discount_percent;
        discount.check("the discount")?;
        ensure!(*discount <= 100.into(), "the discount is {discount} %; use 0 to 100");
        check_bounds(&self.minimum, &self.cap)
    }
}

/// Applies the adjustments to an amount.
#[must_use]
pub fn adjust(adjustments: &Adjustments, amount: &Decimal) -> Decimal {
    clamp(adjustments.discounted(amount), &adjustments.minimum, &adjustments.cap)
}

impl Price {
    /// Returns the unrounded amount for `quantity`.
    ///
    /// # Errors
    /// Fails if the price is invalid, or if the quantity is above the last tier.
    pub fn amount(&self, quantity: &Quantity) -> Result<Decimal, Error> {
        self.check(Some(&quantity.units))?;
        Ok(self.unchecked_amount(quantity))
    }

    /// Returns the items of `through` minus those of `before`, with the units that are free.
    pub(crate) fn items(&self, before: Option<Position<'_>>, through: Position<'_>) -> Vec<Item> {
        let mut items = Vec::new();
        for (position, sign) in before.map(|before| (before, -1)).into_iter().chain([(through, 1)]) {
            self.each_item(position, &mut |_, count, unit_price| {
                let (quantity, unit_price) = (count * &sign.into(), unit_price.clone());
                Item::add_to(&mut items, Item { quantity, unit_price });
            });
        }
        items.retain(|item| !item.quantity.is_zero());
        items
    }

    /// Returns the amount of a price that has passed [`check`](Self::check).
    pub(crate) fn unchecked_amount(&self, quantity: &Quantity) -> Decimal {
        self.amount_at(Position::end(quantity))
    }

    /// Returns the part of the total's price that is due at a position.
    pub(crate) fn amount_at(&self, position: Position<'_>) -> Decimal {
        let mut amount = Decimal::default();
        self.each_item(position, &mut |_, count, unit_price| amount += &(count * unit_price));
        amount
    }

    /// Returns the tiers, if it has some that can have flat fees.
    pub(crate) fn tiers(&self) -> Option<&[Tier]> {
        match self {
            Price::Graduated(tiers) | Price::Volume(tiers) => Some(tiers),
            _ => None,
        }
    }

    /// Returns the percentage if it has bounds per event, so that it cannot be computed from a sum.
    pub(crate) fn per_event(&self) -> Option<&Percentage> {
        match self {
            Price::Percentage(percentage) if percentage.min.is_some() || percentage.max.is_some() => Some(percentage),
            _ => None,
        }
    }

    fn each_item(
        &self,
        Position {
            quantity,
            total,
            flat_fees,
        }: Position<'_>,
        item: &mut dyn FnMut(Part, &Decimal, &Decimal),
    ) {
        let (units, zero, one) = (&quantity.units, Decimal::default(), Decimal::from(1));
        let has_flat_fee = |index, is_reached| flat_fees.map_or(is_reached, |due| due.get(index) == Some(&true));
        let fees = |count: i64, fee: &Decimal| Decimal::from(if fee.is_zero() { 0 } else { count });
        match self {
            Price::PerUnit(price) => item(Part::Units(0), units, price),
            Price::Graduated(tiers) => {
                let mut below = Some(&zero);
                for (index, tier) in tiers.iter().enumerate() {
                    let is_reached = below.is_some();
                    if let Some(bottom) = below {
                        let top = tier.up_to.as_ref().map_or(units, |up_to| up_to.min(units));
                        item(Part::Units(index), &(top - bottom), &tier.unit);
                        below = Some(top).filter(|top| *top != units);
                    }
                    if has_flat_fee(index, is_reached) {
                        item(Part::FlatFee(index), &fees(1, &tier.flat), &tier.flat);
                    }
                }
            }
            Price::Volume(tiers) => {
                let index = Tier::index(tiers, total);
                if let Some(tier) = tiers.get(index) {
                    item(Part::Units(index), units, &tier.unit);
                    let count = fees(has_flat_fee(index, true).into(), &tier.flat);
                    item(Part::FlatFee(index), &count, &tier.flat);
                }
            }
            Price::Package { size, price, free } => item(Part::Units(0), &whole_blocks(&(units - free), size), price),
            Price::GraduatedBlocks(tiers) => {
                let mut index = 0;
                fill(tiers, units, |tier, blocks| {
                    item(Part::Units(index), blocks, &tier.price);
                    index += 1;
                });
            }
            Price::VolumeBlocks(tiers) => {
                let mut reached = 0_usize;
                fill(tiers, total, |_, _| reached += 1);
                let index = reached.saturating_sub(1);
                if let Some(tier) = tiers.get(index) {
                    item(Part::Units(index), &whole_blocks(units, &tier.size), &tier.price);
                }
            }
            Price::Percentage(_) if self.per_event().is_some() => item(Part::Units(0), &quantity.event_fees, &one),
            Price::Percentage(percentage) => {
                item(Part::Units(0), units, &one.percent(&percentage.percent));
                let fee = &percentage.per_event;
                item(Part::EventFees, &fees(quantity.events, fee), fee);
            }
        }
    }

    /// Returns how many units can follow a positive quantity before the next step, if there is one, and what each of them costs.
    /// Returns `None` for a price that also depends on the events.
    pub(crate) fn until_next_step(&self, units: &Decimal) -> Option<(Option<Decimal>, Decimal)> {
        let unused = |units: &Decimal, size| &(&whole_blocks(units, size) * size) - units;
        let left = match self {
            Price::PerUnit(price) => return Some((None, price.clone())),
            Price::Graduated(tiers) | Price::Volume(tiers) => {
                let tier = tier_containing(tiers, units)?;
                return Some((tier.up_to.as_ref().map(|up_to| up_to - units), tier.unit.clone()));
            }
            Price::Package { size, free, .. } => unused(&(units - free), size),
            Price::GraduatedBlocks(tiers) | Price::VolumeBlocks(tiers) => {
                let (mut left, mut reached) = (-units, None);
                fill(tiers, units, |tier, blocks| {
                    left += &(blocks * &tier.size);
                    reached = Some(tier);
                });
                match self {
                    Price::VolumeBlocks(_) => left.min(unused(units, &reached?.size)),
                    _ => left,
                }
            }
            Price::Percentage(_) => return None,
        };
        Some((Some(left), Decimal::default()))
    }

    /// Checks that the price is valid for `units`, or for any quantity if that is `None`.
    pub(crate) fn check(&self, units: Option<&Decimal>) -> Result<(), Error> {
        match self {
            Price::PerUnit(price) => price.check("the unit price"),
            Price::Graduated(tiers) | Price::Volume(tiers) => {
                let mut below = Some(&Decimal::from(-1));
                for tier in tiers {
                    let ascends = below.is_some_and(|below| tier.up_to.as_ref().is_none_or(|up_to| up_to > below));
                    ensure!(ascends, "the tiers are out of order; sort them by `up_to`");
                    let mut numbers = [&tier.unit, &tier.flat].into_iter().chain(&tier.up_to);
                    numbers.try_for_each(|number| number.check("a number in a tier"))?;
                    below = tier.up_to.as_ref();
                }
                let covers = below.is_none_or(|top| !tiers.is_empty() && units.is_some_and(|units| units <= top));
                ensure!(
                    covers,
                    "no tier covers large quantities; add a last tier without `up_to`"
                );
                Ok(())
            }
            Price::Package { size, price, free } => {
                ensure!(size.is_positive(), "the package size is {size}; it must be positive");
                let mut numbers = [size, price, free].into_iter();
                numbers.try_for_each(|number| number.check("a number in a package"))
            }
            Price::GraduatedBlocks(tiers) | Price::VolumeBlocks(tiers) => {
                let covers = |last: &Blocks| last.max_blocks.is_none() || units.is_some();
                ensure!(
                    tiers.last().is_some_and(covers),
                    "no tier covers large quantities; add a last tier without `max_blocks`"
                );
                tiers.iter().try_for_each(
                    |Blocks {
                         size,
                         max_blocks,
                         price,
                     }| {
                        ensure!(size.is_positive(), "the block size is {size}; it must be positive");
                        let mut numbers = [size, price].into_iter().chain(max_blocks);
                        numbers.try_for_each(|number| number.check("a number in a tier"))
                    },
                )
            }
            Price::Percentage(percentage) => {
                percentage.percent.check("the percentage")?;
                percentage.per_event.check("the fee per event")?;
                check_bounds(&percentage.min, &percentage.max)
            }
        }
    }
}

/// Returns the items that turn the bill for `billed` into the bill for `now`, with those that are taken back
/// first. Their amounts add up to price(`now`) − price(`billed`).
///
/// # Errors
/// As [`amount`](Price::amount).
pub fn price_difference(price: &Price, billed: &Quantity, now: &Quantity) -> Result<Vec<Item>, Error> {
    [billed, now]
        .into_iter()
        .try_for_each(|quantity| price.check(Some(&quantity.units)))?;
    let mut items = price.items(Some(Position::end(billed)), Position::end(now));
    items.retain(|item| !item.unit_price.is_zero());
    Ok(items)
}

/// Fills the tiers in turn, and passes each one that is reached with its number of blocks.
fn fill<'t>(tiers: &'t [Blocks], units: &Decimal, mut each: impl FnMut(&'t Blocks, &Decimal)) {
    let mut left = units.clone();
    for tier in tiers {
        let blocks = clamp(whole_blocks(&left, &tier.size), &None, &tier.max_blocks);
        each(tier, &blocks);
        left -= &(&blocks * &tier.size);
        if !left.is_positive() {
            break;
        }
    }
}

/// Returns the blocks that hold `units`. `Price::check` ensures a positive size.
fn whole_blocks(units: &Decimal, size: &Decimal) -> Decimal {
    let blocks = units.divide(size, Rounding::new(RoundingMode::Ceil, 0));
    blocks.unwrap_or_default().max(Decimal::default())
}

fn clamp(amount: Decimal, min: &Option<Decimal>, max: &Option<Decimal>) -> Decimal {
    match (min, max) {
        (Some(min), _) if amount < *min => min.clone(),
        (_, Some(max)) if amount > *max => max.clone(),
        _ => amount,
    }
}

fn check_bounds(min: &Option<Decimal>, max: &Option<Decimal>) -> Result<(), Error> {
    min.iter().chain(max).try_for_each(|bound| bound.check("a bound"))?;
    if let (Some(min), Some(max)) = (min, max) {
        ensure!(min <= max, "the minimum {min} is above the maximum {max}; lower it");
    }
    Ok(())
}
