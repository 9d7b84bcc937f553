//! Plans: what a customer pays for a period.

use std::borrow::Borrow;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::error::{check_name, ensure};
use crate::{Adjustments, Decimal, Error, Group, Meter, Price, Rounding, Threshold};

/// The largest plan, in bytes of JSON.
const MAX_BYTES: usize = 16 * 1024;

/// One version of a price plan. Its fee and its minimums are prorated by time if a period is cut short.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Plan {
    /// The name.
    pub name: String,
    /// The version, which every line of a statement names.
    pub version: u32,
    /// The currency of all amounts. It is copied to statements and never converted.
    pub currency: String,
    /// How each line is rounded. In a command's JSON the default is the currency's minor unit, or else [`Rounding::CENTS`].
    #[serde(default)]
    pub rounding: Rounding,
    /// A fixed fee for each period.
    #[serde(default)]
    pub fee: Decimal,
    /// The least total of a period, which is also due without usage.
    #[serde(default)]
    pub minimum: Option<Decimal>,
    /// The prices. The first charge that matches a meter's group prices it.
    #[serde(default)]
    pub charges: Vec<Charge>,
    /// The alerts.
    #[serde(default)]
    pub thresholds: Vec<Threshold>,
}

/// The price of a meter. Each group of the meter is priced and adjusted on its own line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Charge {
    /// The meter's name.
    pub meter: String,
    /// The dimension values that a group must have.
    #[serde(default)]
    pub when: Group,
    /// The price.
    pub price: Price,
    /// The discount, minimum and cap.
    #[serde(default)]
    pub adjust: Adjustments,
}

/// Returns whether a group has all values of a charge's `when`.
pub(crate) fn is_selected<T: Ord + Borrow<str>>(group: &BTreeMap<T, T>, when: &Group) -> bool {
    when.iter()
        .all(|(name, value)| group.get(&**name).is_some_and(|own| own.borrow() == value))
}

/// Returns the decimal places of an ISO 4217 currency.
pub(crate) fn minor_unit_places(currency: &str) -> Option<i8> {
    let currency = iso_currency::Currency::from_code(&currency.to_ascii_uppercase())?;
    i8::try_from(currency.exponent()?).ok()
}

impl Plan {
    /// Returns the decimal places that an amount due can have: the currency's, or the rounding's if that has more.
    pub(crate) fn payable_places(&self) -> i8 {
        minor_unit_places(&self.currency).unwrap_or(0).max(self.rounding.places)
    }

    /// Returns the charge that prices a group of a meter, with its index.
    pub(crate) fn charge(&self, meter: &str, group: &Group) -> Option<(usize, &Charge)> {
        let mut charges = self.charges.iter().enumerate();
        charges.find(|(_, charge)| charge.meter == meter && is_selected(group, &charge.when))
    }

    /// Checks that the plan can price any usage of `meters`.
    pub(crate) fn check(&self, meters: &[Meter]) -> Result<(), Error> {
        check_name("the plan's name", &self.name)?;
        check_name("the plan's currency", &self.currency)?;
        let bytes = serde_json::to_vec(self).map_or(0, |json| json.len());
        ensure!(
            bytes <= MAX_BYTES,
            "the plan has {bytes} bytes with its defaults; use at most {MAX_BYTES}"
        );
        let places = self.rounding.places;
        ensure!((-6..=18).contains(&places), "`places` is {places}; use -6 to 18");
        self.fee.check("the fee")?;
        self.minimum
            .iter()
            .try_for_each(|minimum| minimum.check("the minimum"))?;
        for (index, charge) in self.charges.iter().enumerate() {
            let first = self
                .charge(&charge.meter, &charge.when)
                .map_or(index, |(first, _)| first);
            ensure!(
                first == index,
                "charge {} of the plan can never apply, because charge {} matches all its lines; put the more specific one first",
                index + 1,
                first + 1
            );
            let meter = find(meters, &charge.meter)?;
            meter.check_charge(charge)?;
            charge.price.check(None)?;
            charge.adjust.check()?;
        }
        for threshold in &self.thresholds {
            threshold.check()?;
            threshold
                .meter
                .iter()
                .try_for_each(|meter| find(meters, meter).map(drop))?;
            let namesakes = self.thresholds.iter().filter(|other| other.name == threshold.name);
            ensure!(
                namesakes.count() == 1,
                "two thresholds are named {:?}; rename one",
                threshold.name
            );
        }
        Ok(())
    }
}

fn find<'m>(meters: &'m [Meter], name: &str) -> Result<&'m Meter, Error> {
    check_name("a meter's name", name)?;
    meters.iter().find(|meter| meter.name() == name).ok_or_else(|| {
        let names: Vec<_> = meters.iter().map(Meter::name).collect();
        Error(format!("the plan names the meter {name:?}; use one of {names:?}"))
    })
}
