//! Stores a contract as one row per clause, so that a change writes only its own.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::Fallible;
use super::rows::{Table, Tables, time_key};
use crate::rating::{Contract, Credit, Legacy, Rerating, Terms};
use crate::{PricePlan, Time};

/// The most JSON whose contracts a task keeps. Parsed, they take about ten times as much.
const MAX_PARSED_BYTES: usize = 128 * 1024;

/// The contracts that a task has parsed, by the JSON of their clauses. Customers with equal contracts share one.
#[derive(Default)]
pub(super) struct ParsedContracts {
    by_json: BTreeMap<Vec<u8>, Arc<Contract>>,
    bytes: usize,
}

impl ParsedContracts {
    pub(super) fn get(&mut self, json: Vec<u8>) -> Fallible<Arc<Contract>> {
        if let Some(contract) = self.by_json.get(&json) {
            return Ok(Arc::clone(contract));
        }
        let contract = parse(&json)?;
        if json.len() <= MAX_PARSED_BYTES {
            if self.bytes + json.len() > MAX_PARSED_BYTES {
                *self = Self::default();
            }
            self.bytes += json.len();
            self.by_json.insert(json, Arc::clone(&contract));
        }
        Ok(contract)
    }
}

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

pub(super) fn read(tables: &mut Tables<'_>, parsed: Option<&RefCell<ParsedContracts>>) -> Fallible<Arc<Contract>> {
    let mut json = Vec::new();
    tables.scan_tables(Table::Overridden..=Table::Contract, |clause| {
        json.extend_from_slice(clause);
        Ok(())
    })?;
    match parsed {
        Some(parsed) => parsed.borrow_mut().get(json),
        None => parse(&json),
    }
}

/// Parses a sequence of clauses.
fn parse(json: &[u8]) -> Fallible<Arc<Contract>> {
    let mut contract = Contract::default();
    for clause in serde_json::Deserializer::from_str(str::from_utf8(json)?).into_iter::<Clause>() {
        let timelines = &mut contract.subscriptions;
        match clause? {
            Clause::Terms(name, from, terms) => drop(timelines.entry(name).or_default().terms.insert(from, terms)),
            Clause::Rerated(name, start, plan) => drop(timelines.entry(name).or_default().rerated.insert(start, plan)),
            Clause::Overridden(name, start, it) => {
                drop(timelines.entry(name).or_default().overridden.insert(start, it))
            }
            Clause::Moved(name, moved) => timelines.entry(name).or_default().moved = Some(moved),
            Clause::Grant(id, credit) => drop(contract.grants.insert(id, credit)),
            Clause::MigratedUntil(legacy) => contract.legacy = legacy,
        }
    }
    Ok(Arc::new(contract))
}

/// Writes the clauses in which `contract` differs from the `stored` one. If that had none, returns their JSON.
pub(super) fn write(tables: &mut Tables<'_>, stored: &Contract, contract: &Contract) -> Fallible<Option<Vec<u8>>> {
    let mut stored = clauses(stored);
    let mut all = stored.is_empty().then(Vec::new);
    for (key, clause) in clauses(contract) {
        if stored.remove(&key).as_ref() != Some(&clause) {
            let json = serde_json::to_vec(&clause)?;
            if let Some(all) = &mut all {
                all.extend_from_slice(&json);
            }
            tables.put_uncached(&tables.key(key.0, &[&key.1]), json)?;
        }
    }
    for (table, key) in stored.keys() {
        tables.put_bytes(&tables.key(*table, &[key]), None)?;
    }
    Ok(all)
}
