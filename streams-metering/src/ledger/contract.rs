//! Stores a contract as one row per clause, so that a change writes only its own.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Fallible;
use super::rows::{Table, Tables, time_key};
use crate::rating::{Contract, Credit, Legacy, Terms};
use crate::{PricePlan, Time};

/// Each starts with the name of its subscription or grant.
#[derive(PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Clause {
    Terms(String, Time, Option<Terms>),
    Rerated(String, Time, (Time, PricePlan)),
    Moved(String, (Time, Time)),
    Grant(String, Credit),
    MigratedUntil(Legacy),
}

fn clauses(contract: &Contract) -> BTreeMap<Vec<u8>, Clause> {
    let key = |kind: u8, name: &str, time| [&[kind], name.as_bytes(), &[0], &time_key(time)].concat();
    let mut clauses = BTreeMap::new();
    for (name, timeline) in &contract.subscriptions {
        for (from, terms) in &timeline.terms {
            clauses.insert(
                key(b't', name, *from),
                Clause::Terms(name.clone(), *from, terms.clone()),
            );
        }
        for (start, plan) in &timeline.rerated {
            clauses.insert(
                key(b'r', name, *start),
                Clause::Rerated(name.clone(), *start, plan.clone()),
            );
        }
        clauses.extend(
            timeline
                .moved
                .map(|moved| (key(b'm', name, Time(0)), Clause::Moved(name.clone(), moved))),
        );
    }
    for (id, credit) in &contract.grants {
        clauses.insert(key(b'g', id, Time(0)), Clause::Grant(id.clone(), credit.clone()));
    }
    if contract.legacy != Legacy::default() {
        clauses.insert(vec![b'u'], Clause::MigratedUntil(contract.legacy));
    }
    clauses
}

pub(super) fn read(tables: &mut Tables<'_>) -> Fallible<Contract> {
    let mut contract = Contract::default();
    for (_, json) in tables.all(Table::Contract, &[])? {
        let timelines = &mut contract.subscriptions;
        match serde_json::from_slice(&json)? {
            Clause::Terms(name, from, terms) => drop(timelines.entry(name).or_default().terms.insert(from, terms)),
            Clause::Rerated(name, start, plan) => drop(timelines.entry(name).or_default().rerated.insert(start, plan)),
            Clause::Moved(name, moved) => timelines.entry(name).or_default().moved = Some(moved),
            Clause::Grant(id, credit) => drop(contract.grants.insert(id, credit)),
            Clause::MigratedUntil(legacy) => contract.legacy = legacy,
        }
    }
    Ok(contract)
}

/// Writes the clauses in which `contract` differs from the `stored` one.
pub(super) fn write(tables: &mut Tables<'_>, stored: &Contract, contract: &Contract) -> Fallible {
    if stored == contract {
        return Ok(());
    }
    let mut stored = clauses(stored);
    for (key, clause) in clauses(contract) {
        if stored.remove(&key).as_ref() != Some(&clause) {
            tables.put_bytes(
                &tables.key(Table::Contract, &[&key]),
                Some(serde_json::to_vec(&clause)?),
            )?;
        }
    }
    let mut removed = stored.keys();
    removed.try_for_each(|key| tables.put_bytes(&tables.key(Table::Contract, &[key]), None))
}
