//! Prepaid credits.

use serde::{Deserialize, Serialize};

use crate::error::{check_name, ensure};
use crate::{Decimal, Error, Time};

/// An amount that pays for charges between two times.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Grant {
    /// The id, which is unique for the customer.
    pub id: String,
    /// The amount.
    pub amount: Decimal,
    /// Grants are used by ascending priority, then by earliest expiry.
    #[serde(default)]
    pub priority: i32,
    /// The first event time that the grant pays for.
    pub starts: Time,
    /// The first event time that it no longer pays for.
    #[serde(default)]
    pub expires: Option<Time>,
}

/// A customer's grants, with what is left of each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Credits(Vec<Remainder>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Remainder {
    grant: Grant,
    left: Decimal,
}

/// How a running total has been paid.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drawn {
    /// The amount taken from each grant, in the order of first use.
    pub grants: Vec<(String, Decimal)>,
    /// The amount that no grant covered.
    pub overage: Decimal,
}

/// Returns the amount taken from all grants.
#[must_use]
pub fn drawn_credits(drawn: &Drawn) -> Decimal {
    drawn.grants.iter().map(|(_, amount)| amount).sum()
}

impl Grant {
    pub(crate) fn is_valid(&self, time: Time) -> bool {
        self.starts <= time && self.expires.is_none_or(|expires| time < expires)
    }
}

impl Credits {
    /// Returns each grant and what is left of it, in the order of use.
    pub fn iter(&self) -> impl Iterator<Item = (&Grant, &Decimal)> {
        self.0.iter().map(|balance| (&balance.grant, &balance.left))
    }

    /// Returns what is left of the grants that are valid at `time`.
    #[must_use]
    pub fn balance(&self, time: Time) -> Decimal {
        let valid = self.iter().filter(|(grant, _)| grant.is_valid(time));
        valid.map(|(_, left)| left).sum()
    }

    pub(crate) fn of(balances: impl Iterator<Item = (Grant, Decimal)>) -> Self {
        Credits(balances.map(|(grant, left)| Remainder { grant, left }).collect())
    }
}

/// Adds a grant. Adding the same grant again has no effect.
///
/// # Errors
/// Fails if the grant is invalid, or if another one has its id.
pub fn add_grant(credits: &mut Credits, grant: Grant) -> Result<(), Error> {
    check_name("the id of a grant", &grant.id)?;
    grant.amount.check("the amount of a grant")?;
    grant.starts.check("the start of a grant")?;
    ensure!(
        grant.is_valid(grant.starts),
        "the grant {:?} expires before it starts; correct its times",
        grant.id
    );
    if let Some(known) = credits.0.iter().find(|known| known.grant.id == grant.id) {
        ensure!(
            known.grant == grant,
            "another grant has the id {:?}; use a new id",
            grant.id
        );
        return Ok(());
    }
    let left = grant.amount.clone();
    credits.0.push(Remainder { grant, left });
    let order = |Remainder { grant, .. }: &Remainder| (grant.priority, grant.expires.unwrap_or(Time::MAX));
    credits.0.sort_by_key(order);
    Ok(())
}

/// Brings `drawn` to a new running total. An increase draws on the grants that are valid at `time`. A decrease
/// first lowers the overage and then refunds the grants, the last one first.
pub fn charge_credits(credits: &mut Credits, drawn: &mut Drawn, total: &Decimal, time: Time) {
    let overage = total.max(&Decimal::default()) - &drawn_credits(drawn);
    let mut increase = &overage - &drawn.overage;
    drawn.overage = overage;
    for Remainder { grant, left } in credits.0.iter_mut().filter(|balance| balance.grant.is_valid(time)) {
        let amount = (&increase).min(left).clone();
        if amount.is_positive() {
            [left, &mut increase, &mut drawn.overage]
                .into_iter()
                .for_each(|part| *part -= &amount);
            match drawn.grants.iter_mut().find(|(id, _)| *id == grant.id) {
                Some((_, taken)) => *taken += &amount,
                None => drawn.grants.push((grant.id.clone(), amount)),
            }
        }
    }
    for (id, taken) in drawn.grants.iter_mut().rev() {
        let refund = (-&drawn.overage).min(taken.clone());
        if refund.is_positive() {
            *taken -= &refund;
            drawn.overage += &refund;
            if let Some(balance) = credits.0.iter_mut().find(|balance| balance.grant.id == *id) {
                balance.left += &refund;
            }
        }
    }
    drawn.grants.retain(|(_, taken)| taken.is_positive());
}
