//! Stores a contract as one row per clause, so that a change writes only its own.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Fallible;
use super::rows::{Table, Tables, time_key};
use crate::rating::{Contract, Credit, Legacy, Rerating, Terms};
use crate::{PricePlan, Time};

/// Each starts with the name of its subscription or grant.
#[derive(PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Clause {
    Terms(String, Time, Option<Terms>),
    Rerated(String, Time, (Time, PricePlan)),
    Overridden(String, Time, Rerating),
    Moved(String, (Time, Time)),
    Grant(String, Credit),
    MigratedUntil(Legacy),
}

fn clauses(contract: &Contract) -> BTreeMap<(Table, Vec<u8>), Clause> {
    let key = |kind: u8, name: &str, time| {
        (
            Table::Contract,
            [&[kind], name.as_bytes(), &[0], &time_key(time)].concat(),
        )
    };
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
        for (start, rerating) in &timeline.overridden {
            let clause = Clause::Overridden(name.clone(), *start, rerating.clone());
            clauses.insert((Table::Overridden, key(b'o', name, *start).1), clause);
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
        clauses.insert((Table::Contract, vec![b'u']), Clause::MigratedUntil(contract.legacy));
    }
    clauses
}

pub(super) fn read(tables: &mut Tables<'_>) -> Fallible<Contract> {
    let mut contract = Contract::default();
    tables.scan_tables(Table::Overridden..=Table::Contract, |json| {
        let timelines = &mut contract.subscriptions;
        match serde_json::from_slice(json)? {
            Clause::Terms(name, from, terms) => drop(timelines.entry(name).or_default().terms.insert(from, terms)),
            Clause::Rerated(name, start, plan) => drop(timelines.entry(name).or_default().rerated.insert(start, plan)),
            Clause::Overridden(name, start, it) => {
                drop(timelines.entry(name).or_default().overridden.insert(start, it))
            }
            Clause::Moved(name, moved) => timelines.entry(name).or_default().moved = Some(moved),
            Clause::Grant(id, credit) => drop(contract.grants.insert(id, credit)),
            Clause::MigratedUntil(legacy) => contract.legacy = legacy,
        }
        Ok(())
    })?;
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
            tables.put_uncached(&tables.key(key.0, &[&key.1]), serde_json::to_vec(&clause)?)?;
        }
    }
    let mut removed = stored.keys();
    removed.try_for_each(|(table, key)| tables.put_bytes(&tables.key(*table, &[key]), None))
}
