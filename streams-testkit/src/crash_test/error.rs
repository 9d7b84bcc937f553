//! The report of a failed crash test.

use std::fmt;

use streams_app::AppError;

use crate::SEED_VARIABLE;

/// The reason why a [`CrashTest`](super::CrashTest) has failed. `Debug` prints the same text as `Display`, so a test can
/// return it.
#[derive(Clone, PartialEq, Eq)]
pub struct CrashTestError(String);

impl CrashTestError {
    pub(super) fn new(message: impl fmt::Display) -> Self {
        CrashTestError(message.to_string())
    }

    pub(super) fn no_fault() -> Self {
        Self::new("the input was processed before a disk could be lost, so the test proves nothing; add more events")
    }

    pub(super) fn of_seed(seed: u64, what: &str, faults: &str) -> Self {
        CrashTestError(format!(
            "seed {seed} fails: {what}\n\
             injected faults: {faults}\n\
             note: a crash loses any state outside the stores, such as a processor's fields. If an output depends on \
             timing by design, choose how it is compared with `CrashTest::compare`\n\
             to repeat it: {SEED_VARIABLE}={seed} cargo test {}",
            test_name().unwrap_or_default()
        ))
    }
}

/// Returns the name of the running test, which the test harness gives to its thread.
pub(super) fn test_name() -> Option<String> {
    let thread = std::thread::current();
    thread.name().filter(|name| *name != "main").map(str::to_owned)
}

impl fmt::Display for CrashTestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Debug for CrashTestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for CrashTestError {}

impl From<AppError> for CrashTestError {
    fn from(error: AppError) -> Self {
        Self::new(error)
    }
}

impl From<crate::Error> for CrashTestError {
    fn from(error: crate::Error) -> Self {
        Self::new(error)
    }
}
