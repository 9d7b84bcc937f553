//! Items that are public only for the other crates of this workspace. They may change in any release.
#![allow(
    clippy::missing_errors_doc,
    reason = "every error is a record or a row that cannot be read"
)]

use streams_dsl::queries::TaskRows;
use streams_dsl::{BoxError, Headers};

pub use crate::import::{
    CommandOrder, Coverage, FileRecord, ImportMarker, MARKER_KEY, NewEvent, Placement, SortedCommands, UNSORTED,
    UsageOrder, UsagePlace, WRITTEN_HEADER, written,
};
use crate::inspect::{AccountReader, Pipeline};
pub use crate::issued::{APPROVAL_HEADER, APPROVAL_VERSION, Approval, Issued, Settlement, amounts, number_of, settle};
pub use crate::ledger::{
    COMPARED, CORRECTION_DELAY_MS, Change, CommandRecord, LevelRow, Outcome, Preview, Remembered, SubscriptionHistory,
    UnpricedObserver, UnpricedReading, command_records, compared_mark, explain_open, levels_at, plans_between,
    remembered, statement_by_id, subscriptions,
};
pub use crate::pipeline::revisions::Setting;
pub use crate::rating::ZONE_DIFFERENCE_MS;
use crate::{AccountCommand, CloudEvent, Error, LINES_STORE, LinePage, Time, UsageEvent};

/// Tells a pipeline that its input comes from files.
pub fn read_files(pipeline: &Pipeline) {
    pipeline.settings().readers.files.get_or_init(|| ());
}

/// Sets the observer of unpriced readings, unless there is one.
pub fn observe_unpriced(pipeline: &Pipeline, observer: UnpricedObserver) {
    pipeline.settings().readers.unpriced.get_or_init(|| observer);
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

/// Returns whether the usage topic has `CloudEvents`.
#[must_use]
pub fn reads_cloud_events(pipeline: &Pipeline) -> bool {
    pipeline.reads_cloud_events
}

/// Returns a command unless it is invalid for any account.
pub fn check_command(pipeline: &Pipeline, json: &[u8]) -> Result<AccountCommand, Error> {
    let command = AccountCommand::parse(json)?;
    command.check(&pipeline.settings().meters).map(|()| command)
}

/// Checks an event that is written `now` as far as that needs no state. Returns the id of the event that it adds or corrects.
pub fn check_event(
    pipeline: &Pipeline,
    event: &CloudEvent,
    headers: &Headers,
    (now, max_ahead_ms): (Time, i64),
) -> Result<String, BoxError> {
    let decoded = event.decode(headers, now)?;
    pipeline.check_billable(&decoded)?;
    if decoded.message.time().0 - now.0 > max_ahead_ms {
        return Err(format!("`time` is more than {max_ahead_ms} ms after {now}; correct the sender's clock").into());
    }
    Ok(decoded.message.event().id.clone())
}

/// Returns a page of a large statement's lines, unless it has expired. The first has the number 1.
pub fn line_page(task: &mut TaskRows<'_>, statement: &str, number: usize) -> Result<Option<LinePage>, BoxError> {
    let json = crate::inspect::get(task, LINES_STORE, &LinePage::key(statement, number))?;
    Ok(json.map(|json| serde_json::from_slice(&json)).transpose()?)
}

/// Keeps the facts of expired periods, so that they can be explained.
pub fn keep_facts(pipeline: &Pipeline) {
    pipeline.settings().readers.keeps_facts.get_or_init(|| ());
}

/// Makes the ledger compare its statements with `issued` until it has caught up with them.
pub fn compare_with(pipeline: &Pipeline, issued: Issued) {
    pipeline.settings().readers.issued.get_or_init(|| issued.into());
}

/// Declares that a pipeline runs as a service, whose accounts topic has offsets of this generation.
pub fn serve(pipeline: &Pipeline, generation: i64) {
    pipeline.settings().readers.generation.get_or_init(|| generation);
}

/// Returns the generation that was passed to [`serve`].
#[must_use]
pub fn generation(pipeline: &Pipeline) -> i64 {
    pipeline.settings().readers.generation.get().copied().unwrap_or(0)
}

/// Returns the grace period in milliseconds.
#[must_use]
pub fn grace_ms(pipeline: &Pipeline) -> i64 {
    pipeline.settings().grace_ms
}

/// Returns the digest of the source and id in a record of the usage topic.
#[must_use]
pub fn event_key(pipeline: &Pipeline, value: Option<&[u8]>, headers: &Headers, time: Time) -> Option<[u8; 12]> {
    Some(crate::pipeline::key_of(
        pipeline.message(value, headers, time).ok()?.event(),
    ))
}
