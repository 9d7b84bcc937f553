//! A circuit breaker for provider calls, driven only by their outcomes and the time.

use std::collections::VecDeque;

/// Settings for a circuit breaker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BreakerSettings {
    /// The number of recent calls to consider.
    pub window: usize,
    /// The number of failures among them that opens the breaker.
    pub failures: usize,
    /// The initial open time in milliseconds. It doubles after each failed trial call.
    pub open_ms: i64,
    /// The maximum open time in milliseconds.
    pub longest_open_ms: i64,
}

impl Default for BreakerSettings {
    fn default() -> Self {
        BreakerSettings {
            window: 20,
            failures: 10,
            open_ms: 1_000,
            longest_open_ms: 60_000,
        }
    }
}

/// The state of a circuit breaker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BreakerState {
    /// All calls are allowed.
    Closed,
    /// No calls are allowed; pause the input.
    Open,
    /// One trial call is allowed.
    HalfOpen,
}

/// A circuit breaker that opens after repeated failures.
///
/// # Example
/// ```
/// use streams_outbox::{BreakerSettings, BreakerState, internal::Breaker};
/// let mut breaker = Breaker::new(BreakerSettings { window: 4, failures: 2, open_ms: 100, longest_open_ms: 1_000 });
/// for _ in 0..2 {
///     assert_eq!(breaker.ask(0), Ok(()));
///     breaker.failed(0);
/// }
/// assert_eq!(breaker.ask(40), Err(60)); // again in 60 ms
/// assert_eq!((breaker.ask(100), breaker.state()), (Ok(()), BreakerState::HalfOpen));
/// breaker.succeeded();
/// assert_eq!(breaker.state(), BreakerState::Closed);
/// ```
#[derive(Clone, Debug)]
pub struct Breaker {
    settings: BreakerSettings,
    /// The outcomes of recent calls; `true` is a failure.
    last: VecDeque<bool>,
    state: BreakerState,
    until_ms: i64,
    open_ms: i64,
}

impl Breaker {
    /// Creates a closed breaker.
    #[must_use]
    pub fn new(settings: BreakerSettings) -> Self {
        Breaker {
            settings,
            last: VecDeque::new(),
            state: BreakerState::Closed,
            until_ms: 0,
            open_ms: settings.open_ms,
        }
    }

    /// Requests permission for a call. After `Ok`, the caller must report the outcome. `now_ms` is milliseconds on any
    /// monotonic clock.
    ///
    /// # Errors
    /// Returns how many milliseconds to wait before trying again.
    pub fn ask(&mut self, now_ms: i64) -> Result<(), i64> {
        match (self.state, self.wait_ms(now_ms)) {
            (BreakerState::Closed, _) => Ok(()),
            (_, wait_ms) if wait_ms > 0 => Err(wait_ms),
            _ => {
                // If the trial call never completes, allow another after the same delay.
                self.state = BreakerState::HalfOpen;
                self.until_ms = now_ms + self.open_ms.max(1);
                Ok(())
            }
        }
    }

    /// Returns the milliseconds until a call is allowed, or 0 if one is allowed now.
    #[must_use]
    pub fn wait_ms(&self, now_ms: i64) -> i64 {
        match self.state {
            BreakerState::Closed => 0,
            BreakerState::Open | BreakerState::HalfOpen => (self.until_ms - now_ms).max(0),
        }
    }

    /// Reports that the provider responded, whatever the response.
    pub fn succeeded(&mut self) {
        match self.state {
            BreakerState::Closed => self.note(false),
            // Ignore a call that started before the breaker opened.
            BreakerState::Open => {}
            BreakerState::HalfOpen => {
                self.state = BreakerState::Closed;
                self.last.clear();
                self.open_ms = self.settings.open_ms;
            }
        }
    }

    /// Reports that the provider did not respond or could not handle the call.
    pub fn failed(&mut self, now_ms: i64) {
        match self.state {
            BreakerState::Closed => {
                self.note(true);
                let failures = self.last.iter().filter(|failed| **failed).count();
                if failures >= self.settings.failures.max(1) {
                    self.open(now_ms);
                }
            }
            BreakerState::Open => {}
            BreakerState::HalfOpen => {
                self.open_ms = self.open_ms.saturating_mul(2).min(self.settings.longest_open_ms);
                self.open(now_ms);
            }
        }
    }

    /// Returns the current state.
    #[must_use]
    pub fn state(&self) -> BreakerState {
        self.state
    }

    fn open(&mut self, now_ms: i64) {
        self.state = BreakerState::Open;
        self.until_ms = now_ms + self.open_ms;
        self.last.clear();
    }

    fn note(&mut self, failed: bool) {
        self.last.push_back(failed);
        if self.last.len() > self.settings.window.max(self.settings.failures) {
            self.last.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const SETTINGS: BreakerSettings = BreakerSettings {
        window: 6,
        failures: 3,
        open_ms: 10,
        longest_open_ms: 80,
    };

    proptest! {
        #[test]
        fn breaker_backs_off_from_a_dead_provider_and_detects_recovery(
            outcomes in proptest::collection::vec((any::<bool>(), 0_i64..20), 0..200),
        ) {
            let (mut breaker, mut now_ms) = (Breaker::new(SETTINGS), 0);
            for (fails, later_ms) in outcomes {
                now_ms += later_ms;
                match breaker.ask(now_ms) {
                    Ok(()) if fails => breaker.failed(now_ms),
                    Ok(()) => breaker.succeeded(),
                    Err(wait_ms) => prop_assert!((1..=SETTINGS.longest_open_ms).contains(&wait_ms), "{wait_ms}"),
                }
            }
            let mut asked = 0;
            for _ in 0..1_000 {
                now_ms += 1;
                if breaker.ask(now_ms).is_ok() {
                    asked += 1;
                    breaker.failed(now_ms);
                }
            }
            prop_assert!(asked <= SETTINGS.failures + 4 + 1_000 / 80, "asked {asked} times");
            now_ms += SETTINGS.longest_open_ms;
            prop_assert_eq!(breaker.ask(now_ms), Ok(()));
            breaker.succeeded();
            prop_assert_eq!(breaker.state(), BreakerState::Closed);
        }
    }

    #[test]
    fn half_open_breaker_admits_one_trial_call() {
        let mut breaker = Breaker::new(SETTINGS);
        for _ in 0..3 {
            breaker.failed(0);
        }
        assert_eq!(
            (breaker.ask(10), breaker.ask(10), breaker.state()),
            (Ok(()), Err(10), BreakerState::HalfOpen)
        );
        breaker.failed(12);
        assert_eq!(breaker.ask(31), Err(1), "twice as long");
    }
}
