//! Finds what the sender of an accepted command may not expect.

use crate::rating::{Contract, Credit, Terms, Timeline};
use crate::{GrantScope, Time};

/// Names the later entry that ends the terms which are in force at `at`.
pub(super) fn ending_entry(timeline: &Timeline, at: Time) -> Option<String> {
    let mut later = timeline.terms.range(at.just_after()..);
    let (time, terms) = later.find(|(_, terms)| !Terms::is_same(timeline.at(at), terms.as_ref()))?;
    let entry = describe(terms.as_ref());
    Some(format!(
        "this plan applies only until the {entry} at {time}; if it should continue, send a new `subscribe` with \
         \"replace_scheduled\": true"
    ))
}

/// Names the first entry that is still scheduled before `at`. A command that replaces what is scheduled keeps it.
pub(super) fn earlier_entry(timeline: &Timeline, at: Time, written: Time) -> Option<String> {
    let mut scheduled = timeline
        .terms
        .range(written.just_after()..)
        .take_while(|(time, _)| **time < at);
    let (time, terms) =
        scheduled.find(|(time, terms)| !Terms::is_same(timeline.at(time.just_before()), terms.as_ref()))?;
    Some(format!(
        "the {} at {time} still applies, because only entries after {at} are replaced; to remove it, send `withdraw` with that \
         time as `at`, and then this command with a new `id`",
        describe(terms.as_ref())
    ))
}

fn describe(entry: Option<&Terms>) -> String {
    match entry {
        Some(Terms { plan, .. }) => format!(
            "change to the plan {:?} (version {})",
            plan.plan.name, plan.plan.version
        ),
        None => "cancellation".to_owned(),
    }
}

/// Names the earlier cancellation because of which one for `at` ends nothing.
pub(super) fn earlier_cancellation(timeline: &Timeline, at: Time, written: Time) -> Option<String> {
    let time = timeline.last_change(timeline.cancelled_before(at)?)?;
    let remedy = if time < written {
        "send `withdraw` with that time as `at`, and cancel again"
    } else {
        "send a new `cancel` with \"replace_scheduled\": true"
    };
    Some(format!(
        "the cancellation at {time} already ends the subscription; to end it at {at} instead, {remedy}"
    ))
}

/// Names the grants that can pay nothing under the `new` contract, unless that was already so under the `old` one.
pub(super) fn idle_grants(old: &Contract, new: &Contract) -> Vec<String> {
    let mut notices = Vec::new();
    for (id, credit) in &new.grants {
        if let Some(cause) = why_idle(new, credit)
            && old.grants.get(id).is_none_or(|known| why_idle(old, known).is_none())
        {
            notices.push(format!(
                "the grant {id:?} cannot pay anything: {cause}; change the subscription, or revoke the grant and send a corrected one"
            ));
        }
    }
    notices
}

/// Names the grants that were accepted before their currency was known, and have more decimal places than that.
pub(super) fn cut_grants(old: &Contract, new: &Contract) -> Vec<String> {
    let mut notices = Vec::new();
    for (id, credit) in &new.grants {
        if let Some(payable) = credit.cut_amount(new)
            && old.grants.get(id).is_none_or(|known| known.cut_amount(old).is_none())
        {
            notices.push(format!(
                "the grant {id:?} pays only {payable} of its {}, because its currency has fewer decimal places; add another \
                 grant if the rest matters",
                credit.terms.amount
            ));
        }
    }
    notices
}

fn why_idle(contract: &Contract, credit: &Credit) -> Option<String> {
    let (valid, terms) = (credit.valid(), &credit.terms);
    let has_paid = credit.drawn_until > Time(0);
    // A grant often precedes the first subscription, which then checks it.
    if contract.subscriptions.is_empty() || has_paid || valid.is_empty() || terms.amount.is_zero() {
        return None;
    }
    let own = contract.subscriptions.get(&credit.subscription);
    if terms.recurring && own.is_none_or(|own| own.plans_during(valid.clone()).next().is_none()) {
        let name = match &*credit.subscription {
            "" => "the unnamed subscription".to_owned(),
            name => format!("the subscription {name:?}"),
        };
        return Some(format!(
            "it recurs with {name}, which has no period while the grant is valid"
        ));
    }
    let timelines = contract.subscriptions.values();
    let mut plans = Vec::from_iter(timelines.flat_map(|timeline| timeline.plans_during(valid.clone())));
    if plans.is_empty() {
        return Some("the customer has no subscription while it is valid".to_owned());
    }
    let currency = credit.currency_in(contract)?;
    plans.retain(|plan| plan.currency.eq_ignore_ascii_case(currency));
    if plans.is_empty() {
        return Some(format!("no plan is in {currency:?} while it is valid"));
    }
    if terms.scope == GrantScope::Usage && plans.iter().all(|plan| plan.charges.is_empty()) {
        return Some("it pays only usage, and no plan charges for usage while it is valid".to_owned());
    }
    None
}
