//! Thresholds on usage and spend.

use serde::{Deserialize, Serialize};

use crate::error::{check_name, ensure};
use crate::{Decimal, Error, Rounding, RoundingMode};

/// The most repeating levels that one step reports.
const MAX_REPEATS: i32 = 1_000;

/// Raises an [`Alert`](crate::Alert) when a period's usage or spend first reaches a level.
///
#[doc = include_str!("../docs/alerts.md")]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Threshold {
    /// The name, which is unique in the plan.
    pub name: String,
    /// The meter whose quantity, summed over its groups, is watched. `None` watches the amount that has accrued in the period.
    #[serde(default)]
    pub meter: Option<String>,
    /// The levels.
    pub at: Levels,
}

/// Fixed levels, optionally followed by repeating ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Levels {
    /// The fixed levels, in any order.
    pub levels: Vec<Decimal>,
    /// The distance between further levels, counted from the highest fixed level or from zero.
    pub then_every: Option<Decimal>,
}

impl Levels {
    /// Returns the first level above `level`, if there is one.
    pub(crate) fn next_above(&self, level: &Decimal) -> Option<Decimal> {
        let fixed = self.levels.iter().filter(|next| *next > level).min().cloned();
        fixed.or_else(|| {
            let (step, base) = (
                self.then_every.as_ref()?,
                self.levels.iter().max().cloned().unwrap_or_default(),
            );
            let steps = (level - &base)
                .divide(step, Rounding::new(RoundingMode::Floor, 0))
                .ok()?;
            Some(&(&base + step) + &(&steps * step))
        })
    }
}

/// Returns the levels above `before` and up to `now`, in ascending order. Of the repeating levels that one step
/// passes, only the highest 1,000 are returned.
#[must_use]
pub fn crossed_levels(levels: &Levels, before: &Decimal, now: &Decimal) -> Vec<Decimal> {
    let passed = levels.levels.iter().filter(|level| before < *level && *level <= now);
    let mut crossed: Vec<Decimal> = passed.cloned().collect();
    if let Some(step) = levels.then_every.as_ref().filter(|step| step.is_positive()) {
        let base = levels.levels.iter().max().cloned().unwrap_or_default();
        let steps = (now - &base).divide(step, Rounding::new(RoundingMode::Floor, 0));
        let highest = &base + &(&steps.unwrap_or_default() * step);
        let repeats = (0..MAX_REPEATS).map(|back| &highest - &(step * &back.into()));
        crossed.extend(repeats.take_while(|level| level > before.max(&base)));
    }
    crossed.sort();
    crossed.dedup();
    crossed
}

impl Threshold {
    pub(crate) fn check(&self) -> Result<(), Error> {
        check_name("the name of a threshold", &self.name)?;
        let Levels { levels, then_every } = &self.at;
        let mut numbers = levels.iter().chain(then_every);
        ensure!(
            numbers.clone().count() > 0 && numbers.clone().all(Decimal::is_positive),
            "the threshold {:?} needs positive `levels` or a positive `then_every`",
            self.name
        );
        numbers.try_for_each(|number| number.check("a level"))
    }
}
