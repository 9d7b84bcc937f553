//! The steps from a line's quantity to its amount. The rating records them while it computes that amount.

mod correction;
mod reconstruct;

use serde::{Deserialize, Serialize};

pub(crate) use self::correction::of_correction;
pub(crate) use self::reconstruct::reconstruct;
use super::ratio::Ratio;
use super::words::number;
use crate::{Decimal, Item, Line, Percentage, Rounding};

/// How one line, or the lines of a pool, get their amount. The ledger stores it with postcard.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Calculation {
    /// The indexes of the lines that share the amount, ascending.
    pub lines: Vec<usize>,
    /// Whether several lines share it. Some can be on other pages.
    pub pooled: bool,
    /// The sum of the lines' quantities.
    pub quantity: Decimal,
    /// The items of the lines.
    pub items: Vec<Item>,
    /// The price, if it has bounds per event.
    pub per_event: Option<Percentage>,
    /// Their amounts add up to `amount`.
    pub steps: Vec<Step>,
    /// The sum of the lines' amounts.
    pub amount: Decimal,
}

/// One part of an amount.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Step {
    /// The kind.
    pub kind: StepKind,
    /// The percentage of a discount, or the amount of a cap or a minimum.
    pub term: Option<Decimal>,
    /// The step in English, with times in the period's zone. A product follows a colon, as in `Usage: 8 units × 0.5`.
    pub text: String,
    /// What it adds.
    pub amount: Decimal,
}

/// What a [`Step`] does. A stored step has its variant's position, so new ones go last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StepKind {
    /// Explains the steps after it, and adds nothing.
    Note,
    /// Units, packages, blocks or a flat fee.
    Price,
    /// The charge's discount.
    Discount,
    /// The charge's cap.
    Cap,
    /// The charge's minimum.
    Minimum,
    /// Keeps the amount between what the plans would charge alone.
    Bound,
    /// The steps are rounded one by one, and the amount only once.
    Rounding,
    /// The plan's fee.
    Fee,
    /// The plan's minimum.
    PlanMinimum,
    /// What other lines pay.
    OtherLines,
    /// The rest of an amount whose calculation is not stored.
    Other,
    /// Limits a refund to what was charged.
    Refund,
    /// Prices a level by its mean over several plans.
    Mean,
    /// What earlier statements have billed.
    Billed,
}

impl Step {
    fn new(kind: StepKind, text: String, amount: Decimal) -> Self {
        Step {
            kind,
            term: None,
            text,
            amount,
        }
    }
}

impl Calculation {
    /// Returns one for each line of a large period's summary.
    pub(crate) fn of_summary(lines: &[Line]) -> Vec<Self> {
        let mut all = Vec::new();
        for (index, line) in lines.iter().enumerate() {
            let mut own = Calculation::default();
            own.add_line(index, line);
            let text = "The sum of its lines".to_owned();
            own.steps.push(Step::new(StepKind::Other, text, line.amount.clone()));
            all.push(own);
        }
        all
    }

    pub(super) fn add_line(&mut self, index: usize, line: &Line) {
        self.pooled |= !self.lines.is_empty();
        self.lines.push(index);
        self.quantity += &line.quantity;
        self.items.extend(line.items.iter().cloned());
        self.amount += &line.amount;
    }

    /// Divides calculations among the pages of their lines. Each page counts its lines from 0.
    pub(crate) fn by_page(all: Vec<Self>, pages: &[&[Line]]) -> Vec<Vec<Self>> {
        if pages.len() <= 1 {
            return vec![all];
        }
        let mut places = Vec::new();
        for (page, lines) in pages.iter().enumerate() {
            places.extend((0..lines.len()).map(|index| (page, index)));
        }
        let mut divided = vec![Vec::new(); pages.len()];
        for mut calculation in all {
            let lines = std::mem::take(&mut calculation.lines);
            let own = Vec::from_iter(lines.into_iter().filter_map(|line| places.get(line)));
            for same in own.chunk_by(|a, b| a.0 == b.0) {
                if let Some(page) = same.first().and_then(|(page, _)| divided.get_mut(*page)) {
                    let lines = same.iter().map(|(_, index)| *index).collect();
                    page.push(Calculation {
                        lines,
                        ..calculation.clone()
                    });
                }
            }
        }
        divided
    }
}

/// The steps of one amount so far.
#[derive(Clone)]
pub(super) struct Steps {
    pub(super) all: Vec<Step>,
    pub(super) rounding: Rounding,
    /// The sum of the amounts that were added, before their rounding.
    pub(super) exact: Ratio,
}

impl Steps {
    pub(super) fn new(rounding: Rounding) -> Self {
        Steps {
            all: Vec::new(),
            rounding,
            exact: Ratio::default(),
        }
    }

    pub(super) fn note(&mut self, text: String) {
        self.all.push(Step::new(StepKind::Note, text, Decimal::default()));
    }

    pub(super) fn add(&mut self, kind: StepKind, text: String, amount: &Ratio) {
        self.exact = &self.exact + amount;
        self.all.push(Step::new(kind, text, amount.round(self.rounding)));
    }

    pub(super) fn discount(&mut self, percent: &Decimal) {
        if percent.is_zero() {
            return;
        }
        let amount = self.exact.times(&Decimal::from(-1).percent(percent));
        if amount.is_negative() || amount.is_positive() {
            self.all.push(Step {
                kind: StepKind::Discount,
                term: Some(percent.clone()),
                text: format!("Discount of {} %", number(percent)),
                amount: amount.round(self.rounding),
            });
        }
    }

    /// Adds the step that takes the sum to `amount`, unless the sum is already that.
    pub(super) fn reach(&mut self, amount: &Decimal, kind: StepKind, term: Option<&Decimal>, text: impl ToString) {
        let rest = amount - &self.all.iter().map(|step| &step.amount).sum();
        if !rest.is_zero() {
            self.all.push(Step {
                term: term.cloned(),
                ..Step::new(kind, text.to_string(), rest)
            });
        }
    }

    pub(super) fn round_to(&mut self, amount: &Decimal) {
        self.reach(amount, StepKind::Rounding, None, "Rounding");
    }
}
