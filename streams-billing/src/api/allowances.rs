//! Keeps the answer to "may this customer continue" quick for accounts of any size.
//!
//! Rating takes time in proportion to an account's lines. If it is slow, requests get the last result while a thread computes
//! the next. The last result also covers the moment in which a standby becomes the owner, and cannot be read.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use streams_app::http::internal::ViewError;
use streams_core::query::reserve_query_cache;
use streams_metering::inspect::{Allowance, Limit, Memo};

use super::{Request, ViewResult};
use crate::service::now;

/// A request computes its own answer unless the last one took longer.
const SLOW: Duration = Duration::from_millis(2);
const MAX_THREADS: usize = 2;

#[derive(Default)]
pub(super) struct Allowances(Mutex<State>);

#[derive(Default)]
struct State {
    customers: HashMap<String, Known>,
    threads: usize,
    /// The memory of all customers, and its limit.
    bytes: usize,
    max_bytes: Option<usize>,
}

/// An allowance, with how current it is.
#[derive(Clone)]
pub(super) struct Rated {
    pub(super) allowance: Allowance,
    /// Whether it comes from an instance that is not known to own the customer.
    pub(super) is_stale: bool,
    /// The age of the state when the rating started.
    state_age: Duration,
    started: Instant,
}

impl Rated {
    pub(super) fn age(&self) -> Duration {
        self.state_age + self.started.elapsed()
    }

    /// Returns whether it may be the answer to a request.
    fn suits(&self, is_fallback: bool, max_age: Option<Duration>) -> bool {
        match max_age {
            Some(max_age) => self.age() <= max_age && (is_fallback || !self.is_stale),
            None => !self.is_stale,
        }
    }
}

struct Known {
    rated: Rated,
    took: Duration,
    /// `None` while the next result is being computed.
    memo: Option<Memo>,
    /// An estimate of its memory.
    bytes: usize,
}

impl State {
    fn remove(&mut self, customer: &str) {
        self.bytes -= self.customers.remove(customer).map_or(0, |known| known.bytes);
    }

    /// Keeps a result unless a newer one is known. At the memory limit, the older half of the customers is forgotten.
    fn keep(&mut self, customer: &str, rated: Rated, took: Duration, memo: Memo) {
        let (max_bytes, known) = (self.max_bytes.unwrap_or(0), self.customers.get(customer));
        if known.is_some_and(|known| known.rated.started >= rated.started) {
            return;
        }
        self.remove(customer);
        let memo = Some(memo)
            .filter(|memo| memo.heap_bytes() <= max_bytes / 2)
            .unwrap_or_default();
        let limits = rated.allowance.limits.iter();
        let limits = limits.map(|limit| size_of::<Limit>() + limit.name.len() + limit.period.len() + 128);
        let bytes = 2 * size_of::<(String, Known)>() + customer.len() + memo.heap_bytes() + limits.sum::<usize>();
        while self.bytes + bytes > max_bytes && !self.customers.is_empty() {
            let mut times = Vec::from_iter(self.customers.values().map(|known| known.rated.started));
            let median = *times.select_nth_unstable(self.customers.len() / 2).1;
            self.customers.retain(|_, known| known.rated.started > median);
            self.bytes = self.customers.values().map(|known| known.bytes).sum();
        }
        self.bytes += bytes;
        let memo = Some(memo);
        self.customers.insert(
            customer.to_owned(),
            Known {
                rated,
                took,
                memo,
                bytes,
            },
        );
    }
}

impl Allowances {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the customer's allowance. Stale state is read only in a fallback, and only up to `max_age`.
    pub(super) fn get(request: &Request<'_>, max_age: Option<Duration>) -> ViewResult<Rated> {
        let suits = |known: &Known| known.rated.suits(request.is_fallback, max_age);
        let max_state_age = max_age.filter(|_| request.is_fallback);
        let mut guard = request.allowances.state();
        let State { customers, threads, .. } = &mut *guard;
        let known = customers.get_mut(request.customer);
        let is_recent = |it: &Known| it.rated.started.elapsed() < Duration::from_secs(1) + 10 * it.took;
        let memo = match known {
            Some(known) if known.took > SLOW && is_recent(known) && suits(known) => {
                let is_due = known.rated.started.elapsed() > Duration::from_millis(100) + 4 * known.took;
                if let Some(memo) = known.memo.take_if(|_| is_due && *threads < MAX_THREADS) {
                    *threads += usize::from(refresh(request, max_state_age, memo));
                }
                return Ok(known.rated.clone());
            }
            known => known.and_then(|known| known.memo.take_if(|_| !known.rated.is_stale)),
        };
        drop(guard);
        match compute(request, max_state_age, memo.unwrap_or_default()) {
            Err(error @ ViewError::Query(_)) if request.is_fallback => {
                let state = request.allowances.state();
                let last = state.customers.get(request.customer).filter(|known| suits(known));
                last.map(|known| known.rated.clone()).ok_or(error)
            }
            result => result,
        }
    }
}

/// Returns whether it has started a thread.
fn refresh(request: &Request<'_>, max_state_age: Option<Duration>, memo: Memo) -> bool {
    let (stores, allowances) = (Arc::clone(request.stores), Arc::clone(request.allowances));
    let (pipeline, customer, is_fallback) = (
        request.pipeline.clone(),
        request.customer.to_owned(),
        request.is_fallback,
    );
    let thread = std::thread::Builder::new().name("allowance".to_owned()).spawn(move || {
        let request = Request {
            stores: &stores,
            pipeline: &pipeline,
            allowances: &allowances,
            customer: &customer,
            is_fallback,
        };
        // The next request meets the error itself.
        drop(compute(&request, max_state_age, memo));
        allowances.state().threads -= 1;
    });
    thread.is_ok()
}

#[allow(clippy::disallowed_methods, reason = "it measures how long a rating takes")]
fn compute(request: &Request<'_>, max_state_age: Option<Duration>, mut memo: Memo) -> ViewResult<Rated> {
    let started = Instant::now();
    let result = request.read_within(max_state_age, |account| account.allowance(now(), &mut memo));
    let (took, mut state) = (started.elapsed(), request.allowances.state());
    state.max_bytes = state.max_bytes.or_else(|| reserve_query_cache(request.stores));
    let (allowance, state_age) =
        result.inspect_err(|error| match (error, state.customers.get_mut(request.customer)) {
            (ViewError::Query(_), Some(known)) if known.rated.is_stale => {}
            (ViewError::Query(_), Some(known)) => (known.rated.is_stale, known.memo) = (true, Some(Memo::default())),
            _ => state.remove(request.customer),
        })?;
    let rated = Rated {
        allowance,
        is_stale: state_age.is_some(),
        state_age: state_age.unwrap_or_default(),
        started,
    };
    // A standby's stores can be at different commits, which must not affect later ratings.
    let memo = if rated.is_stale { Memo::default() } else { memo };
    state.keep(request.customer, rated.clone(), took, memo);
    Ok(rated)
}

#[cfg(test)]
mod tests {
    use streams_metering::{Decimal, Time};

    use super::*;

    fn minutes(count: u64) -> Duration {
        Duration::from_secs(60 * count)
    }

    #[allow(clippy::disallowed_methods, reason = "the limits are a minute from the age")]
    fn stale_result() -> Rated {
        let allowance = Allowance {
            as_of: Time(0),
            at: Time(0),
            subscribed: true,
            limits: Vec::new(),
            balance: Decimal::default(),
            currency: None,
        };
        Rated {
            allowance,
            is_stale: true,
            state_age: minutes(2),
            started: Instant::now(),
        }
    }

    #[test]
    fn the_cache_keeps_the_newest_customers_within_its_memory() {
        let (mut state, mut rated) = (State::default(), stale_result());
        state.max_bytes = Some(100_000);
        for number in 0..1_000 {
            rated.started += Duration::from_millis(1);
            state.keep(&format!("{:0200}", number % 700), rated.clone(), SLOW, Memo::default());
            let bytes: usize = state.customers.values().map(|known| known.bytes).sum();
            assert!(bytes == state.bytes && bytes <= 100_000, "{bytes} bytes");
        }
        assert!(state.customers.len() > 40 && state.customers.contains_key(&format!("{:0200}", 299)));
    }

    #[test]
    fn a_stale_result_needs_a_fallback_and_a_limit_above_its_age() {
        let rated = stale_result();
        assert!(rated.suits(true, Some(minutes(3))));
        assert!(!rated.suits(true, Some(minutes(1))));
        assert!(!rated.suits(false, Some(minutes(3))));
        assert!(!rated.suits(true, None));
    }
}
