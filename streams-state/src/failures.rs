//! Detects the failures of stores that user code does not pass on.
//!
//! User code may wrap, ignore or panic on a store's error, and an iterator has no access to its task. So a store notes its
//! failure for the current thread, and the caller of the user code collects it.

use std::cell::Cell;

use crate::error::BoxError;

thread_local! {
    /// Separate from the failure itself, because it is reset for every call of user code.
    static HAS_FAILED: Cell<bool> = const { Cell::new(false) };
    static FAILURE: Cell<Option<BoxError>> = const { Cell::new(None) };
}

/// Notes that a store has failed on this thread. Only the first failure within [`watch_failures`] is kept.
#[cold]
pub fn note_failure(failure: impl Into<BoxError>) {
    if !HAS_FAILED.replace(true) {
        FAILURE.set(Some(failure.into()));
    }
}

/// Runs `code`, which must not unwind. Returns its result, and the first failure of a store during the call.
#[inline]
pub fn watch_failures<R>(code: impl FnOnce() -> R) -> (R, Option<BoxError>) {
    let outer = HAS_FAILED.replace(false);
    let result = code();
    if !HAS_FAILED.replace(outer) {
        return (result, None);
    }
    // A nested call that failed too has taken the failure.
    let failure = FAILURE.take().unwrap_or_else(|| "a store has failed".into());
    (result, Some(failure))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn noted(code: impl FnOnce()) -> Option<String> {
        watch_failures(code).1.map(|failure| failure.to_string())
    }

    #[test]
    fn a_call_reports_only_its_own_first_failure() {
        note_failure("before");
        assert_eq!(noted(|| {}), None);
        let first = noted(|| {
            note_failure("first");
            assert_eq!(noted(|| {}), None);
            note_failure("second");
        });
        assert_eq!(first.as_deref(), Some("first"));
        let outer = noted(|| {
            note_failure("outer");
            assert_eq!(noted(|| note_failure("inner")).as_deref(), Some("inner"));
        });
        assert!(outer.is_some());
    }
}
