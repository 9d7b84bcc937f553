//! Derives the steps from a line's items to its amount. A statement stores only those two ends, and the plan names what is between.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use streams_metering::inspect::item_amount;
use streams_metering::{
    Adjustments, Decimal, Item, Line, LineKind, Percentage, Price, PricePlan, Rounding, RoundingMode,
};

/// The period or statement that some lines belong to.
pub(super) struct Bill<'a> {
    pub(super) plans: &'a [PricePlan],
    pub(super) total: &'a Decimal,
    /// Whether the lines are differences.
    pub(super) is_correction: bool,
    /// One line for each charge, if the lines are a page of a large statement.
    pub(super) summary: &'a [Line],
}

/// How one line or one pool gets its amount.
#[derive(Serialize)]
pub(super) struct Calculation {
    /// The indexes of the lines that share the amount.
    lines: Vec<usize>,
    pooled: bool,
    quantity: Decimal,
    items: Vec<Item>,
    /// The price, if it has bounds per event. The only item is then the sum of the events' costs.
    #[serde(skip_serializing_if = "Option::is_none")]
    per_event: Option<Percentage>,
    /// They add up to the amount.
    steps: Vec<PriceStep>,
    amount: Decimal,
}

#[derive(Serialize)]
struct PriceStep {
    kind: Kind,
    /// The plan's percentage, cap or minimum.
    term: Option<Decimal>,
    amount: Decimal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    Price,
    Discount,
    Cap,
    Minimum,
    CapOrMinimum,
    Bound,
    Rounding,
    Fee,
    PlanMinimum,
    Proration,
    OtherLines,
    Other,
}

impl PriceStep {
    fn new(kind: Kind, term: Option<&Decimal>, amount: Decimal) -> Self {
        let term = term.cloned();
        PriceStep { kind, term, amount }
    }
}

/// A plan's name and version, a meter, and the index of its charge.
type ChargeKey<'a> = (&'a str, u32, &'a str, Option<usize>);

fn charge_of(line: &Line) -> ChargeKey<'_> {
    (&line.plan, line.plan_version, &line.meter, line.charge)
}

/// Returns a rounding to the decimal places of `amount`.
fn rounding_like(amount: &Decimal) -> Rounding {
    let places = amount.to_string().split_once('.').map_or(0, |(_, digits)| digits.len());
    Rounding::new(RoundingMode::HalfAway, i8::try_from(places).unwrap_or(i8::MAX))
}

/// Returns whether a difference is at most one unit of the last place.
fn is_tiny(difference: &Decimal, rounding: Rounding) -> bool {
    let size = difference.clone().max(-difference);
    size.percent(&50.into())
        .round(Rounding::new(RoundingMode::Floor, rounding.places))
        .is_zero()
}

impl Bill<'_> {
    /// Returns calculations that together cover each line once.
    pub(super) fn calculations(&self, lines: &[Line]) -> Vec<Calculation> {
        let (mut all, mut pools) = (Vec::<Calculation>::new(), BTreeMap::new());
        let shares = lines
            .iter()
            .filter(|line| line.items.is_empty() && !line.amount.is_zero());
        let shared = BTreeSet::from_iter(shares.map(charge_of));
        for (index, line) in lines.iter().enumerate() {
            let place = if self.is_pooled(line, &shared) {
                *pools.entry(charge_of(line)).or_insert(all.len())
            } else {
                all.len()
            };
            if let Some(pool) = all.get_mut(place) {
                pool.lines.push(index);
                pool.pooled = true;
                pool.quantity += &line.quantity;
                pool.items.extend(line.items.iter().cloned());
                pool.amount += &line.amount;
            } else {
                all.push(Calculation {
                    lines: vec![index],
                    pooled: false,
                    quantity: line.quantity.clone(),
                    items: line.items.clone(),
                    per_event: self.bounds_per_event(line),
                    steps: Vec::new(),
                    amount: line.amount.clone(),
                });
            }
        }
        // A pool can have lines on other pages.
        for whole in self.summary {
            if let Some(pool) = pools.get(&charge_of(whole)).and_then(|place| all.get_mut(*place)) {
                (pool.pooled, pool.items) = (true, whole.items.clone());
                (pool.quantity, pool.amount) = (whole.quantity.clone(), whole.amount.clone());
            }
        }
        for calculation in &mut all {
            let own = Vec::from_iter(calculation.lines.iter().filter_map(|index| lines.get(*index)));
            let Some(line) = own.first() else { continue };
            let is_whole = |whole: &&Line| calculation.pooled && charge_of(whole) == charge_of(line);
            let bound: Decimal = match self.summary.iter().find(is_whole) {
                Some(whole) => whole.bound.clone().unwrap_or_default(),
                None => own.iter().filter_map(|line| line.bound.as_ref()).sum(),
            };
            calculation.steps = self.steps(line, &calculation.items, &(&calculation.amount - &bound));
            if !bound.is_zero() {
                calculation.steps.push(PriceStep::new(Kind::Bound, None, bound));
            }
        }
        all
    }

    fn bounds_per_event(&self, line: &Line) -> Option<Percentage> {
        let mut prices = self
            .plans_of(line)
            .filter_map(|it| Some(&it.plan.charges.get(line.charge?)?.price));
        let first = prices.next()?;
        match first {
            Price::Percentage(it) if it.min.is_some() || it.max.is_some() => {
                prices.all(|other| other == first).then(|| it.clone())
            }
            _ => None,
        }
    }

    fn plans_of<'b>(&'b self, line: &'b Line) -> impl Iterator<Item = &'b PricePlan> {
        self.plans
            .iter()
            .filter(|it| it.plan.name == line.plan && it.plan.version == line.plan_version)
    }

    /// `shared` has the charges with a line that has an amount but no items. That reveals a pool whose plan has expired.
    fn is_pooled(&self, line: &Line, shared: &BTreeSet<ChargeKey<'_>>) -> bool {
        let Some(index) = line.charge else { return false };
        match self.plans_of(line).next() {
            Some(_) => self.plans_of(line).any(|plan| plan.pooled.contains(&index)),
            None => shared.contains(&charge_of(line)),
        }
    }

    /// Two plans can have one name and version, so this takes the one that explains the amount best.
    fn steps(&self, line: &Line, items: &[Item], amount: &Decimal) -> Vec<PriceStep> {
        let mut candidates = Vec::new();
        for PricePlan { plan, .. } in self.plans_of(line) {
            let charge = line.charge.and_then(|index| plan.charges.get(index));
            match (line.kind, charge, &plan.minimum) {
                (LineKind::Usage, Some(charge), _) if charge.meter == line.meter => {
                    candidates.push(self.usage_steps(items, amount, &charge.adjust, plan.rounding));
                }
                (LineKind::Fee, ..) if !self.is_correction => {
                    candidates.push(prorated(Kind::Fee, plan.fee.round(plan.rounding), &line.amount));
                }
                (LineKind::Minimum, _, Some(minimum)) if !self.is_correction => {
                    let mut steps = prorated(Kind::PlanMinimum, minimum.round(plan.rounding), self.total);
                    steps.push(PriceStep::new(Kind::OtherLines, None, &line.amount - self.total));
                    candidates.push(steps);
                }
                _ => {}
            }
        }
        let doubt = |step: &PriceStep| match step.kind {
            Kind::Price | Kind::Discount | Kind::Bound | Kind::Fee | Kind::PlanMinimum | Kind::OtherLines => 0,
            Kind::Rounding => 1,
            Kind::Cap | Kind::Minimum if step.term.as_ref() == Some(amount) => 1,
            Kind::Cap | Kind::Minimum | Kind::CapOrMinimum | Kind::Proration => 2,
            Kind::Other => 3,
        };
        // A prorated amount does not show which of several fees it comes from.
        let is_ambiguous =
            line.kind == LineKind::Fee && BTreeSet::from_iter(self.plans_of(line).map(|it| &it.plan.fee)).len() > 1;
        let best = candidates.into_iter().min_by_key(|steps| steps.iter().map(doubt).max());
        match best {
            Some(steps) if !is_ambiguous => steps,
            _ if items.is_empty() => vec![PriceStep::new(Kind::Price, None, amount.clone())],
            _ => self.usage_steps(items, amount, &Adjustments::default(), rounding_like(&line.amount)),
        }
    }

    fn usage_steps(
        &self,
        items: &[Item],
        amount: &Decimal,
        adjust: &Adjustments,
        rounding: Rounding,
    ) -> Vec<PriceStep> {
        let exact: Decimal = Vec::from_iter(items.iter().map(item_amount)).iter().sum();
        let (price, percent) = (exact.round(rounding), &adjust.discount_percent);
        let discounted = (&exact - &exact.percent(percent)).round(rounding);
        let (discount, rest) = (&discounted - &price, amount - &discounted);
        let mut steps = vec![PriceStep::new(Kind::Price, None, price)];
        if !discount.is_zero() {
            steps.push(PriceStep::new(Kind::Discount, Some(percent), discount));
        }
        if rest.is_zero() {
            return steps;
        }
        // In a correction, either bound can act in both directions.
        let cap = adjust.cap.as_ref().filter(|_| self.is_correction || rest.is_negative());
        let minimum = adjust
            .minimum
            .as_ref()
            .filter(|_| self.is_correction || rest.is_positive());
        let is_at_bound = cap.or(minimum) == Some(amount);
        steps.push(match (cap, minimum) {
            _ if is_tiny(&rest, rounding) && !is_at_bound => PriceStep::new(Kind::Rounding, None, rest),
            (Some(_), Some(_)) => PriceStep::new(Kind::CapOrMinimum, None, rest),
            (Some(_), None) => PriceStep::new(Kind::Cap, cap, rest),
            (None, Some(_)) => PriceStep::new(Kind::Minimum, minimum, rest),
            (None, None) => PriceStep::new(Kind::Other, None, rest),
        });
        steps
    }
}

fn prorated(kind: Kind, whole: Decimal, part: &Decimal) -> Vec<PriceStep> {
    let rest = part - &whole;
    let mut steps = vec![PriceStep::new(kind, None, whole)];
    if !rest.is_zero() {
        steps.push(PriceStep::new(Kind::Proration, None, rest));
    }
    steps
}

#[cfg(test)]
mod tests;
