//! Faults in user code. A topology calls these hooks, which fail only in runs with faults.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use streams_core::BoxError;

use crate::Seeded;

/// The message of an injected failure. Only the simulation's own failures are tolerated.
pub(super) const MARK: &str = "simulated failure of user code";

/// Fault injection for a topology's own code. Processors and closures call it wherever real code could fail, such as a
/// call to another service or a parser. It fails occasionally in some runs, and never in the fault-free run.
///
/// A failure ends the stream thread, which is replaced. Any work already done for the record must be rolled back.
///
/// # Example
/// ```
/// use streams_dsl::StreamsBuilder;
/// use streams_testkit::simulate::{InputRecord, Simulation, UserFaults};
///
/// let faults = UserFaults::default();
/// let asked = faults.clone();
/// let builder = StreamsBuilder::new();
/// builder
///     .stream::<String, String>("in")
///     .map_values(move |_, value| {
///         asked.may_panic(); // here the real one calls another service
///         value.to_uppercase()
///     })
///     .to("out");
/// let inputs = vec![InputRecord::new("in", "key", "value", 1_000)];
/// Simulation::new(builder.build()?, vec![inputs]).user_faults(&faults).run(0..3)?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct UserFaults(Arc<Mutex<State>>);

#[derive(Debug, Default)]
struct State {
    rng: Option<Seeded>,
    of_10_000: u64,
    failed: u64,
    held: bool,
}

impl UserFaults {
    /// Fails now and then.
    ///
    /// # Errors
    /// Returns an error that is marked as simulated.
    pub fn may_fail(&self) -> Result<(), BoxError> {
        if self.strikes() { Err(MARK.into()) } else { Ok(()) }
    }

    /// Panics occasionally, for code that cannot return an error. The panic hook is not called, so nothing is printed.
    pub fn may_panic(&self) {
        if self.strikes() {
            std::panic::resume_unwind(Box::new(MARK.to_owned()));
        }
    }

    fn strikes(&self) -> bool {
        let mut state = self.lock();
        if state.held {
            return false;
        }
        let of_10_000 = state.of_10_000;
        let strikes = state
            .rng
            .as_mut()
            .is_some_and(|rng| of_10_000 > 0 && rng.below(10_000) < of_10_000);
        state.failed += u64::from(strikes);
        strikes
    }

    /// Makes `of_10_000` of every 10,000 calls fail from now on.
    pub(super) fn arm(&self, seed: u64, of_10_000: u64) {
        *self.lock() = State {
            rng: Some(Seeded::new(seed)),
            of_10_000,
            failed: 0,
            held: false,
        };
    }

    /// Suspends or resumes the failures.
    pub(super) fn hold(&self, held: bool) {
        self.lock().held = held;
    }

    /// Stops the failures and returns how many calls failed.
    pub(super) fn disarm(&self) -> u64 {
        std::mem::take(&mut *self.lock()).failed
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
