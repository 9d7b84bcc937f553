//! Names and counts the lines that cannot be imported.

use std::io::Write as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use streams_core::text::Printable;
use streams_dsl::BoxError;

/// The most lines that a failed import names. Skipped lines are all named.
const MAX_NAMED: u64 = 100;

fn report(kind: &str, origin: &str, cause: &str) {
    let _ = writeln!(std::io::stderr(), "{}", Printable(format!("{kind}: {origin}: {cause}")));
}

#[derive(Clone)]
pub(super) struct InvalidLines {
    pub(super) are_skipped: bool,
    count: Arc<AtomicU64>,
    pending: Arc<AtomicU64>,
}

impl InvalidLines {
    pub(super) fn new(are_skipped: bool) -> Self {
        let (count, pending) = Default::default();
        InvalidLines {
            are_skipped,
            count,
            pending,
        }
    }

    pub(super) fn add(&self, origin: &str, error: &str) {
        if self.count.fetch_add(1, Ordering::Relaxed) < MAX_NAMED || self.are_skipped {
            // The JSON parser sees one line at a time.
            let error = error.replace(" at line 1 column", " at column");
            report("invalid", origin, &error);
        }
    }

    /// Names a line that is imported, but is billed only if a subscription follows within the horizon.
    pub(super) fn add_pending(&self, origin: &str, cause: &str) {
        if self.pending.fetch_add(1, Ordering::Relaxed) < MAX_NAMED {
            report("pending", origin, cause);
        }
    }

    pub(super) fn pending(&self) -> u64 {
        self.pending.load(Ordering::Relaxed)
    }

    /// Returns their number. Fails if there are any, unless they are skipped.
    pub(super) fn check(&self) -> Result<u64, BoxError> {
        let count = self.count.load(Ordering::Relaxed);
        if count > 0 && !self.are_skipped {
            let remedy = "correct them, or pass --skip-invalid to import the rest";
            return Err(format!("{count} line(s) are invalid, so nothing was written; {remedy}").into());
        }
        Ok(count)
    }
}
