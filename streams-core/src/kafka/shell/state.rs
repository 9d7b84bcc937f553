//! The states of an application's instance. Java: `KafkaStreams.State`.

use std::fmt;

/// The lifecycle state of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// Created but not started.
    Created,
    /// Tasks are being assigned, revoked or restored.
    Rebalancing,
    /// All assigned tasks are running.
    Running,
    /// Closing.
    PendingShutdown,
    /// Closed.
    NotRunning,
    /// Stopping because of an error.
    PendingError,
    /// Stopped because of an error.
    Error,
}

impl State {
    /// Returns `true` if the transition to `next` is valid.
    #[must_use]
    pub(crate) fn can_become(self, next: State) -> bool {
        use State::{Created, Error, NotRunning, PendingError, PendingShutdown, Rebalancing, Running};
        matches!(
            (self, next),
            (Created, Rebalancing | PendingShutdown)
                | (Rebalancing, Running | PendingShutdown | PendingError)
                | (Running, Rebalancing | PendingShutdown | PendingError)
                | (PendingShutdown, NotRunning)
                | (PendingError, Error)
        )
    }

    /// Returns `true` if the instance has stopped.
    #[must_use]
    pub fn is_final(self) -> bool {
        matches!(self, State::NotRunning | State::Error)
    }

    /// Returns the state's value in metrics, which is its index in this enum.
    #[must_use]
    pub(crate) fn number(self) -> u8 {
        match self {
            State::Created => 0,
            State::Rebalancing => 1,
            State::Running => 2,
            State::PendingShutdown => 3,
            State::NotRunning => 4,
            State::PendingError => 5,
            State::Error => 6,
        }
    }

    /// Returns Java's name for the state.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            State::Created => "CREATED",
            State::Rebalancing => "REBALANCING",
            State::Running => "RUNNING",
            State::PendingShutdown => "PENDING_SHUTDOWN",
            State::NotRunning => "NOT_RUNNING",
            State::PendingError => "PENDING_ERROR",
            State::Error => "ERROR",
        }
    }
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// A callback for state changes. It is passed the new state, then the old state.
pub type StateListener = Box<dyn Fn(State, State) + Send + Sync>;

#[cfg(test)]
mod tests {
    use super::State;

    #[test]
    fn an_ended_instance_never_starts_again() {
        for last in [State::NotRunning, State::Error] {
            assert!(last.is_final());
            assert!(!last.can_become(State::Rebalancing));
        }
        assert!(State::Created.can_become(State::Rebalancing));
        assert!(!State::Created.can_become(State::Running));
    }
}
