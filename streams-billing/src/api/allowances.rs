//! Keeps the answer to "may this customer continue" quick for accounts of any size.
//!
//! Rating takes time in proportion to an account's lines. If it is slow, requests get the last result while a thread computes
//! the next.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use streams_metering::inspect::{Allowance, Memo};

use super::{Request, ViewResult};
use crate::service::now;

/// A request computes its own answer unless the last one took longer.
const SLOW: Duration = Duration::from_millis(2);
const MAX_CUSTOMERS: usize = 20_000;
const MAX_THREADS: usize = 2;

#[derive(Default)]
pub(super) struct Allowances(Mutex<State>);

#[derive(Default)]
struct State {
    customers: HashMap<String, Known>,
    threads: usize,
}

struct Known {
    allowance: Allowance,
    started: Instant,
    took: Duration,
    /// `None` while the next result is being computed.
    memo: Option<Memo>,
}

impl Allowances {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn get(request: &Request<'_>) -> ViewResult<Allowance> {
        let mut guard = request.allowances.state();
        let State { customers, threads } = &mut *guard;
        let known = customers.get_mut(request.customer);
        let is_usable = |it: &Known| it.took > SLOW && it.started.elapsed() < Duration::from_secs(1) + 10 * it.took;
        let memo = match known {
            Some(known) if is_usable(known) => {
                let is_due = known.started.elapsed() > Duration::from_millis(100) + 4 * known.took;
                if let Some(memo) = known.memo.take_if(|_| is_due && *threads < MAX_THREADS) {
                    *threads += usize::from(refresh(request, memo));
                }
                return Ok(known.allowance.clone());
            }
            known => known.and_then(|known| known.memo.take()),
        };
        drop(guard);
        compute(request, memo.unwrap_or_default())
    }
}

/// Returns whether it has started a thread.
fn refresh(request: &Request<'_>, memo: Memo) -> bool {
    let (stores, allowances) = (Arc::clone(request.stores), Arc::clone(request.allowances));
    let (pipeline, customer) = (request.pipeline.clone(), request.customer.to_owned());
    let thread = std::thread::Builder::new().name("allowance".to_owned()).spawn(move || {
        let request = Request {
            stores: &stores,
            pipeline: &pipeline,
            allowances: &allowances,
            customer: &customer,
        };
        // The next request meets the error itself.
        drop(compute(&request, memo));
        allowances.state().threads -= 1;
    });
    thread.is_ok()
}

#[allow(clippy::disallowed_methods, reason = "it measures how long a rating takes")]
fn compute(request: &Request<'_>, mut memo: Memo) -> ViewResult<Allowance> {
    let started = Instant::now();
    let result = request.read(|account| account.allowance(now(), &mut memo));
    let (took, mut state) = (started.elapsed(), request.allowances.state());
    let allowance = result.inspect_err(|_| drop(state.customers.remove(request.customer)))?;
    if state.customers.len() >= MAX_CUSTOMERS && !state.customers.contains_key(request.customer) {
        let mut times = Vec::from_iter(state.customers.values().map(|known| known.started));
        let median = *times.select_nth_unstable(MAX_CUSTOMERS / 2).1;
        state.customers.retain(|_, known| known.started > median);
    }
    if state
        .customers
        .get(request.customer)
        .is_none_or(|other| other.started < started)
    {
        let known = Known {
            allowance: allowance.clone(),
            started,
            took,
            memo: Some(memo),
        };
        state.customers.insert(request.customer.to_owned(), known);
    }
    Ok(allowance)
}
