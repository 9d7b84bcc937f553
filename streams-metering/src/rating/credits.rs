//! Pays the costs of all periods from the grants, in the order of event time.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::{Contract, Facts, Opening, Span};
use crate::plan::minor_unit_places;
use crate::{Decimal, Drawn, Grant, GrantScope, GrantTerms, Plan, Rounding, RoundingMode, Time};

/// Drawn amounts, by the id of their [`Balance`].
pub(crate) type Used = BTreeMap<String, Decimal>;

/// A grant in an account.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Credit {
    /// As the command has stated them.
    pub(crate) terms: GrantTerms,
    pub(crate) subscription: String,
    pub(crate) starts: Time,
    pub(crate) revoked: Option<Time>,
    /// The currency that it took from terms which have since expired.
    pub(crate) currency: Option<String>,
    /// What issued statements have drawn. Rating does not read it.
    pub(crate) used: Used,
    /// The end of the last period that has drawn on it.
    pub(crate) drawn_until: Time,
    /// The start of the last balance for which it has raised its alert.
    pub(crate) alerted: Option<Time>,
    /// Whether it pays only multiples of the least payable amount, as the grants under the current rules do.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) pays_whole_units: bool,
}

/// What is left of a grant, or of one period's amount of a recurring grant.
pub(crate) struct Balance {
    /// For a recurring grant, its id is followed by a slash and the start of the period.
    pub(crate) grant: Grant,
    /// The id of the [`Credit`].
    pub(crate) credit: String,
    /// `None` while the customer has no plan.
    pub(crate) currency: Option<String>,
    pub(crate) left: Decimal,
    scope: GrantScope,
    pays_whole_units: bool,
}

/// The price of a period up to some point.
#[derive(Default)]
pub(super) struct Cost {
    /// Each with the time at which it arises.
    pub(super) fees: Vec<(Time, Decimal)>,
    pub(super) usage: Decimal,
    pub(super) shortfall: Decimal,
}

/// The parts of a cost, in the order in which they are paid.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    Fee,
    Usage,
    Shortfall,
}

/// The amounts that a period has charged, each with the id of the balance that paid it. The fees come first, and then the oldest.
pub(crate) type Payments = Vec<(Option<String>, Decimal)>;

struct Payment {
    /// When the cost arose.
    time: Time,
    part: Part,
    /// The id of the balance that paid it, or `None` for the customer.
    balance: Option<String>,
    amount: Decimal,
}

/// How one period is paid.
#[derive(Default)]
struct Payer {
    currency: String,
    /// The decimal places that the amount due can have.
    places: i8,
    /// Oldest first.
    charges: Vec<Payment>,
    /// The cost of the usage so far.
    usage: Decimal,
    /// A negative cost for which there was nothing to reverse. It offsets the next charges.
    surplus: Decimal,
}

pub(super) struct Wallet {
    /// In the order of use.
    balances: Vec<Balance>,
    periods: Vec<Payer>,
    /// The costs of the segments: a time in the segment, the part, the period and the amount.
    costs: Vec<(Time, Part, usize, Decimal)>,
}

impl Cost {
    fn fee(&self) -> Decimal {
        self.fees.iter().fold(Decimal::default(), |sum, (_, fee)| &sum + fee)
    }

    pub(super) fn total(&self) -> Decimal {
        &(&self.fee() + &self.usage) + &self.shortfall
    }
}

/// Rounds an amount down, if it has more than these decimal places.
fn cut_to(amount: &Decimal, places: i8) -> Option<Decimal> {
    Some(amount.round(Rounding::new(RoundingMode::Floor, places))).filter(|cut| cut != amount)
}

impl Balance {
    /// Returns what is left of the balances in a currency that are valid at `time`. `None` stands for any currency.
    pub(crate) fn total(balances: &[Balance], time: Time, currency: Option<&str>) -> Decimal {
        let counts = |balance: &&Balance| {
            balance.grant.is_valid(time) && currency.is_none_or(|currency| balance.is_in(currency))
        };
        balances.iter().filter(counts).map(|balance| &balance.left).sum()
    }

    /// Returns what it can still pay of a bill whose amount due can have these decimal places.
    fn usable(&self, places: i8) -> Decimal {
        let cut = self.pays_whole_units.then(|| cut_to(&self.left, places));
        cut.flatten().unwrap_or_else(|| self.left.clone())
    }

    pub(crate) fn is_in(&self, currency: &str) -> bool {
        self.currency
            .as_ref()
            .is_some_and(|own| own.eq_ignore_ascii_case(currency))
    }
}

impl Credit {
    pub(crate) fn new(terms: GrantTerms, subscription: String, starts: Time) -> Self {
        Credit {
            terms,
            subscription,
            starts,
            revoked: None,
            currency: None,
            used: BTreeMap::new(),
            drawn_until: Time(0),
            alerted: None,
            pays_whole_units: false,
        }
    }

    /// Returns the event times that it pays for.
    pub(crate) fn valid(&self) -> Range<Time> {
        self.starts
            ..self
                .terms
                .expires
                .into_iter()
                .chain(self.revoked)
                .fold(Time::MAX, Time::min)
    }

    /// Returns the currency that it pays, unless the customer has no plan that could give it one.
    pub(crate) fn currency_in<'c>(&'c self, contract: &'c Contract) -> Option<&'c str> {
        let known = self.terms.currency.as_deref().or(self.currency.as_deref());
        known.or_else(|| contract.currency_from(self.starts, &self.subscription))
    }

    /// Returns the part of its amount that it can pay, if its currency is known and that part is not all of it.
    pub(crate) fn cut_amount(&self, contract: &Contract) -> Option<Decimal> {
        let valid = self.valid();
        let currency = self
            .currency_in(contract)
            .filter(|_| self.pays_whole_units && !valid.is_empty())?;
        let plans = contract
            .subscriptions
            .values()
            .flat_map(|timeline| timeline.plans_during(valid.clone()));
        let own = plans.filter(|plan| plan.currency.eq_ignore_ascii_case(currency));
        let places = own
            .map(Plan::payable_places)
            .max()
            .or_else(|| minor_unit_places(currency))?;
        cut_to(&self.terms.amount, places)
    }

    fn balance(&self, id: &str, period: Option<&Span<'_>>, Facts { contract, used, .. }: &Facts<'_>) -> Balance {
        let (mut valid, mut amount) = (self.valid(), self.terms.amount.clone());
        if let Some(span @ Span { range, .. }) = period {
            let plan = &span.plan_at(range.start).plan;
            let share = span.share(range);
            if !share.is_one() {
                amount = share.times(&amount).round(plan.rounding);
            }
            valid = valid.start.max(range.start)..valid.end.min(range.end);
        }
        let grant = Grant {
            id: period.map_or_else(|| id.to_owned(), |span| format!("{id}/{}", span.range.start)),
            amount,
            priority: self.terms.priority,
            starts: valid.start,
            expires: Some(valid.end).filter(|end| *end < Time::MAX),
        };
        Balance {
            left: used
                .get(&grant.id)
                .map_or_else(|| grant.amount.clone(), |used| &grant.amount - used),
            grant,
            credit: id.to_owned(),
            currency: self.currency_in(contract).map(str::to_owned),
            scope: self.terms.scope,
            pays_whole_units: self.pays_whole_units,
        }
    }
}

impl Contract {
    /// Returns what the issued statements have drawn, apart from the `later` ones.
    pub(crate) fn used_before<'d>(&self, later: impl Iterator<Item = &'d Drawn>) -> Used {
        let mut used = Used::from_iter(self.grants.values().flat_map(|credit| credit.used.clone()));
        for (id, amount) in later.flat_map(|drawn| &drawn.grants) {
            *used.entry(id.clone()).or_default() -= amount;
        }
        used.retain(|_, amount| !amount.is_zero());
        used
    }

    /// Adds the draws of an issued statement to the grants' `used` amounts, or with `sign` -1 takes them out.
    pub(crate) fn note_draws(&mut self, drawn: &Drawn, until: Time, sign: i32) {
        for (id, amount) in &drawn.grants {
            let recurring = id.rsplit_once('/').filter(|_| !self.grants.contains_key(id));
            if let Some(credit) = self.grants.get_mut(recurring.map_or(id.as_str(), |(id, _)| id)) {
                *credit.used.entry(id.clone()).or_default() += &(amount * &sign.into());
                credit.used.retain(|_, used| !used.is_zero());
                credit.drawn_until = credit.drawn_until.max(until);
            }
        }
    }
}

impl Wallet {
    pub(super) fn new(facts: &Facts<'_>) -> Self {
        let (contract, spans, mut balances) = (facts.contract, facts.spans, Vec::new());
        for (id, credit) in &contract.grants {
            // A revocation does not change the order in which earlier costs were paid.
            let expires = credit.terms.expires.unwrap_or(Time::MAX);
            if credit.terms.recurring {
                let own = spans.iter().filter(|span| span.subscription == credit.subscription);
                let each = own.map(|span| (expires.min(span.range.end), credit.balance(id, Some(span), facts)));
                balances.extend(each.filter(|(_, balance)| balance.grant.is_valid(balance.grant.starts)));
            } else {
                balances.push((expires, credit.balance(id, None, facts)));
            }
        }
        balances.sort_by_key(|(expires, balance)| {
            let Balance { grant, scope, .. } = balance;
            (grant.priority, *expires, *scope == GrantScope::All, grant.starts)
        });
        let payments = |span: &Span<'_>| {
            let plan = &span.plan_at(span.range.start).plan;
            Payer {
                currency: plan.currency.clone(),
                places: plan.payable_places(),
                ..Payer::default()
            }
        };
        Wallet {
            balances: balances.into_iter().map(|(_, balance)| balance).collect(),
            periods: spans.iter().map(payments).collect(),
            costs: Vec::new(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.balances.is_empty()
    }

    /// Starts a period with the draws of its opening. The difference to today's `cost` of that part arises at `time`.
    pub(super) fn open(&mut self, period: usize, opening: &Opening, time: Time, cost: &Cost) {
        let Some(payer) = self.periods.get_mut(period) else {
            return;
        };
        // The first payments were for the fee, unless a grant for usage made them.
        let mut fees = cost.fees.clone();
        for (id, amount) in &opening.payments {
            let balance = self.balances.iter_mut().find(|it| Some(&it.grant.id) == id.as_ref());
            let (mut usage, pays_fees) = (
                amount.clone(),
                balance.as_ref().is_none_or(|it| it.scope == GrantScope::All),
            );
            balance.into_iter().for_each(|balance| balance.left -= amount);
            let payment = |time, part, amount| Payment {
                time,
                part,
                balance: id.clone(),
                amount,
            };
            for (arisen, fee) in fees.iter_mut().filter(|(_, fee)| pays_fees && fee.is_positive()) {
                payer.charges.push(payment(*arisen, Part::Fee, take(&mut usage, fee)));
            }
            payer.usage += &usage;
            payer.charges.push(payment(time, Part::Usage, usage));
        }
        payer.surplus = (-&opening.total).max(Decimal::default());
        payer.usage -= &payer.surplus;
        // A fee that negative usage has offset was not paid.
        let (mut unpaid, zero) = (fees.iter().map(|(_, unpaid)| unpaid).sum(), Decimal::default());
        let mut negative = ((&payer.usage).min(&zero) - &cost.usage).max(zero);
        payer.usage -= &take(&mut unpaid, &mut negative);
        let parts = [
            (Part::Fee, unpaid),
            (Part::Usage, &(&cost.usage + &cost.shortfall) - &payer.usage),
        ];
        self.costs
            .extend(parts.map(|(part, amount)| (time, part, period, amount)));
    }

    /// Adds the cost of the segment that starts at `from`: the price `through` its end minus the price `before` it.
    pub(super) fn charge(&mut self, period: usize, from: Time, before: &Cost, through: &Cost) {
        self.costs.extend([
            (from, Part::Fee, period, &through.fee() - &before.fee()),
            (from, Part::Usage, period, &through.usage - &before.usage),
            (from, Part::Shortfall, period, &through.shortfall - &before.shortfall),
        ]);
    }

    /// Returns how each period is paid, and what is left.
    pub(super) fn pay(mut self) -> (Vec<(Drawn, Payments)>, Vec<Balance>) {
        self.costs.sort_by_key(|(time, part, ..)| (*time, *part));
        for (time, part, period, amount) in self.costs {
            if let Some(payer) = self.periods.get_mut(period) {
                payer.pay(amount, (time, part), &mut self.balances);
            }
        }
        // A rest that cannot pay anything must not keep a prepaid customer's balance above zero.
        for balance in &mut self.balances {
            if let Some(latest) = self.periods.iter().rfind(|payer| balance.is_in(&payer.currency)) {
                balance.left = balance.usable(latest.places);
            }
        }
        let payments = |Payer { mut charges, .. }| {
            charges.retain(|payment| payment.amount.is_positive());
            let drawn = drawn(&charges);
            charges.sort_by_key(|payment| payment.part);
            (drawn, charges.into_iter().map(|it| (it.balance, it.amount)).collect())
        };
        (self.periods.into_iter().map(payments).collect(), self.balances)
    }
}

fn refund(balances: &mut [Balance], id: &str, amount: &Decimal) {
    if let Some(balance) = balances.iter_mut().find(|balance| balance.grant.id == id) {
        balance.left += amount;
    }
}

/// Takes as much as possible from both amounts, and returns it.
fn take(a: &mut Decimal, b: &mut Decimal) -> Decimal {
    let taken = (&*b).min(a).clone();
    *a -= &taken;
    *b -= &taken;
    taken
}

impl Payer {
    fn pay(&mut self, mut amount: Decimal, (time, part): (Time, Part), balances: &mut [Balance]) {
        let mut offset = (-&self.usage).max(Decimal::default());
        if part == Part::Usage {
            self.usage += &amount;
        }
        if amount.is_negative() {
            return self.reverse(-&amount, part, balances);
        }
        if part == Part::Usage && offset.is_positive() {
            // Usage that makes up for negative usage brings back the fee that this has offset.
            self.draw(take(&mut amount, &mut offset), (time, Part::Fee), balances);
        }
        self.draw(amount, (time, part), balances);
    }

    fn draw(&mut self, mut amount: Decimal, arisen: (Time, Part), balances: &mut [Balance]) {
        if amount.is_positive() {
            take(&mut amount, &mut self.surplus);
            self.distribute(amount, arisen, balances);
        }
    }

    /// Charges an amount to the balances that can pay it, and the rest to the customer.
    fn distribute(&mut self, mut amount: Decimal, (time, part): (Time, Part), balances: &mut [Balance]) {
        for balance in balances.iter_mut().filter(|balance| balance.left.is_positive()) {
            if !amount.is_positive() {
                return;
            }
            let is_in_scope = part == Part::Usage || balance.scope == GrantScope::All;
            if is_in_scope && balance.grant.is_valid(time) && balance.is_in(&self.currency) {
                let paid = take(&mut amount, &mut balance.usable(self.places));
                balance.left -= &paid;
                self.charges.push(Payment {
                    time,
                    part,
                    balance: Some(balance.grant.id.clone()),
                    amount: paid,
                });
            }
        }
        self.charges.push(Payment {
            time,
            part,
            balance: None,
            amount,
        });
    }

    /// Takes back earlier charges, the latest first: those of the same part, and then the others.
    fn reverse(&mut self, mut amount: Decimal, part: Part, balances: &mut [Balance]) {
        // What the grants get back, and only that, can pay a fee that they could not pay when it arose.
        let kept = Vec::from_iter(balances.iter_mut().map(|balance| std::mem::take(&mut balance.left)));
        self.take_back(&mut amount, |own| own == part, balances);
        for payment in std::mem::take(&mut self.charges) {
            match payment.balance.is_none() && payment.part != part {
                true => self.distribute(payment.amount, (payment.time, payment.part), balances),
                false => self.charges.push(payment),
            }
        }
        balances
            .iter_mut()
            .zip(kept)
            .for_each(|(balance, kept)| balance.left += &kept);
        self.take_back(&mut amount, |own| own != part, balances);
        self.surplus += &amount;
    }

    fn take_back(&mut self, amount: &mut Decimal, is_wanted: impl Fn(Part) -> bool, balances: &mut [Balance]) {
        for payment in self.charges.iter_mut().rev().filter(|payment| is_wanted(payment.part)) {
            let taken = take(amount, &mut payment.amount);
            payment.balance.iter().for_each(|id| refund(balances, id, &taken));
        }
    }
}

/// Adds up charges by grant.
fn drawn(charges: &[Payment]) -> Drawn {
    let (mut drawn, mut positions) = (Drawn::default(), BTreeMap::new());
    for Payment { balance, amount, .. } in charges {
        let Some(id) = balance else {
            drawn.overage += amount;
            continue;
        };
        let position = *positions.entry(id).or_insert(drawn.grants.len());
        match drawn.grants.get_mut(position) {
            Some((_, taken)) => *taken += amount,
            None => drawn.grants.push((id.clone(), amount.clone())),
        }
    }
    drawn
}
