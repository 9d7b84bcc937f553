//! Items that are public only for the other crates of this workspace. They may change in any release.
#![allow(
    clippy::missing_errors_doc,
    reason = "every error is a record or a row that cannot be read"
)]

use streams_dsl::BoxError;

use crate::Time;
pub use crate::history::{CommandOrder, FileRecord, Placement, UNSORTED, UsageOrder, UsagePlace, WRITTEN_HEADER};
use crate::inspect::{AccountReader, Pipeline};
pub use crate::ledger::CORRECTION_DELAY_MS;

/// Tells a pipeline that its input comes from files.
pub fn read_files(pipeline: &Pipeline) {
    pipeline.settings().readers.files.get_or_init(|| ());
}

/// Tells a pipeline that its input has ended, so that it bills no period which starts after `time`.
pub fn end_input(pipeline: &Pipeline, time: Time) {
    pipeline.settings().readers.end.get_or_init(|| time);
}

/// Returns the latest time that an account or its usage has reached.
pub fn last_time(account: &mut AccountReader<'_>) -> Result<Time, BoxError> {
    account.last_time()
}

/// Returns the longest delay of a statement by `spread_closing`, in milliseconds.
#[must_use]
pub fn max_spread_ms(pipeline: &Pipeline) -> i64 {
    pipeline.settings().max_spread_ms()
}

/// Returns the horizon in milliseconds.
#[must_use]
pub fn horizon_ms(pipeline: &Pipeline) -> i64 {
    pipeline.settings().horizon_ms
}
