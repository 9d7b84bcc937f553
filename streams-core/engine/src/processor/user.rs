//! The boundary to user code. Errors and panics in closures are both processing errors of their node.

use std::panic::{AssertUnwindSafe, catch_unwind};

use streams_state::watch_failures;

use super::dropped::loss::Failure;
use super::{Decision, DropReason, ErrorStage, TaskContext, operator};
use crate::error::{BoxError, Error, FailurePlace, ProcessResult, catch_user, panic_message};
use crate::serde::{Serde, SerdeError};

/// Calls user code of `node`. Returns `Ok(None)` if it failed and the processing handler returned `Resume`. The
/// record then ends at this node and its earlier effects remain, as in Java.
///
/// # Errors
/// Fails if the code failed and the handler returned `Fail`.
#[inline]
pub fn call_user<R>(cx: &mut TaskContext, node: &str, code: impl FnOnce() -> R) -> ProcessResult<Option<R>> {
    match catch_unwind(AssertUnwindSafe(code)) {
        Ok(result) => Ok(Some(result)),
        Err(panic) => user_code_failed(cx, node, panic_message(&*panic).into()).map(|()| None),
    }
}

/// Like [`call_user`], for user code that returns a `Result`.
///
/// # Errors
/// Fails if the code failed and the handler returned `Fail`.
#[inline]
pub fn try_user<R>(
    cx: &mut TaskContext,
    node: &str,
    code: impl FnOnce() -> Result<R, BoxError>,
) -> ProcessResult<Option<R>> {
    match catch_unwind(AssertUnwindSafe(code)) {
        Ok(Ok(result)) => Ok(Some(result)),
        Ok(Err(error)) => user_code_failed(cx, node, error).map(|()| None),
        Err(panic) => user_code_failed(cx, node, panic_message(&*panic).into()).map(|()| None),
    }
}

/// Like [`try_user`], for user code that can use stores.
///
/// # Errors
/// Also fails if a store failed during the call, whatever the code did with that error.
#[inline]
pub fn try_user_with_stores<R>(
    cx: &mut TaskContext,
    node: &str,
    code: impl FnOnce(&mut TaskContext) -> Result<R, BoxError>,
) -> ProcessResult<Option<R>> {
    match watch_failures(|| catch_user(|| code(cx))) {
        (_, Some(failure)) => Err(store_failed(cx, node, &failure)),
        (Ok(Ok(result)), None) => Ok(Some(result)),
        (Ok(Err(error)) | Err(error), None) => user_code_failed(cx, node, error).map(|()| None),
    }
}

/// Returns the error for a store that failed while user code was using it. No handler is called.
#[cold]
pub(super) fn store_failed(cx: &mut TaskContext, node: &str, failure: &BoxError) -> Box<Error> {
    Error::if_unavailable(cx.task(), cx.place(), &**failure).unwrap_or_else(|| failed_for_good(cx, node, failure))
}

/// Counts a failure of the current record that will be retried later. The handler is not called yet.
pub fn count_retried(cx: &mut TaskContext) {
    cx.counters.count_error(ErrorStage::Processing);
    cx.counters.retried_records += 1;
}

/// Passes a node's failure to the processing handler. `Ok` means continue without the record.
///
/// # Errors
/// Fails if the handler returns `Fail`. Store failures and unavailable serdes or databases fail without calling it.
#[cold]
pub fn user_code_failed(cx: &mut TaskContext, node: &str, error: BoxError) -> ProcessResult {
    if let Some(stop) = Error::if_unavailable(cx.task(), cx.place(), &*error) {
        return Err(stop);
    }
    if Error::is_of_a_store(&*error) || crate::external::has_report() {
        return Err(failed_for_good(cx, node, &error));
    }
    if cx.repeats_user_code() {
        return Ok(());
    }
    let message = error.to_string();
    let failure = Failure {
        node: Some(node),
        reason: DropReason::Failed,
        class: "ProcessingException",
        message: &message,
    };
    if cx.route_failure(failure, ErrorStage::Processing, Some(node))? {
        return Ok(());
    }
    let handlers = std::sync::Arc::clone(operator::handlers(cx));
    let context = cx.error_context(Some(node));
    let response = ask_handler(|| handlers.processing.handle(&context, &*error), Decision::Fail.into());
    cx.follow_handler(failure, &response)?;
    match response.decision {
        Decision::Resume => Ok(()),
        Decision::Fail => Err(Box::new(Error::Processing {
            node: node.to_owned(),
            task: cx.task(),
            place: cx.place(),
            message,
        })),
    }
}

/// Returns the error for a failure that skipping the current record cannot fix. No handler is called.
///
/// ```
/// use streams_core::{ProcessResult, processor::TaskContext};
/// fn has_room(cx: &mut TaskContext, rows: usize) -> ProcessResult {
///     if rows > 1_000 { Err(streams_core::processor::operator::failed_for_good(cx, "buffer", &"it is full")) } else { Ok(()) }
/// }
/// ```
#[cold]
pub fn failed_for_good(cx: &mut TaskContext, node: &str, error: &dyn std::fmt::Display) -> Box<Error> {
    cx.note_failure(ErrorStage::Processing, Some(node), error);
    Box::new(Error::Processing {
        node: node.to_owned(),
        task: cx.task(),
        place: cx.place(),
        message: format!("{error}; no handler can skip this error"),
    })
}

/// Calls the `init` of `node`. Failures bypass the handlers: partly initialized code must not receive records.
///
/// ```
/// use streams_core::processor::NodeBuilder;
/// fn connect(builder: &mut NodeBuilder<'_>) {
///     builder.on_init(|cx| streams_core::processor::operator::init_user(cx, "rates", |_cx| Err("the file of rates is missing".into())));
/// }
/// ```
///
/// # Errors
/// Fails if `init` fails or panics, or if a store failed during the call.
pub fn init_user(
    cx: &mut TaskContext,
    node: &str,
    init: impl FnOnce(&mut TaskContext) -> Result<(), BoxError>,
) -> ProcessResult {
    let (called, failure) = watch_failures(|| catch_user(|| init(cx)));
    called.flatten().and(failure.map_or(Ok(()), Err)).map_err(|error| {
        Box::new(Error::Processing {
            node: node.to_owned(),
            task: cx.task(),
            place: FailurePlace::Init,
            message: error.to_string(),
        })
    })
}

/// Calls a serde, and treats a panic as an error.
pub(super) fn guard_serde<T, R>(code: impl FnOnce() -> Result<R, SerdeError>) -> Result<R, SerdeError> {
    catch_unwind(AssertUnwindSafe(code)).unwrap_or_else(|panic| {
        Err(SerdeError::Convert {
            type_name: std::any::type_name::<T>(),
            message: panic_message(&*panic),
        })
    })
}

/// Serde calls for stores. A serde's panic must not unwind into the processor that uses the store, where it would be
/// treated as the record's failure.
pub(crate) trait GuardedSerde<T> {
    fn serialize_guarded(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError>;
    fn deserialize_guarded(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError>;
}

impl<T: 'static> GuardedSerde<T> for dyn Serde<T> {
    #[inline]
    fn serialize_guarded(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        guard_serde::<T, _>(|| self.serialize(topic, value, out))
    }

    #[inline]
    fn deserialize_guarded(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        guard_serde::<T, _>(|| crate::serde::store_read::scope(|| self.deserialize(topic, bytes)))
    }
}

/// Calls an error handler, and returns `fail` if it panics. Skipping the record instead would lose it without an
/// explicit decision.
pub fn ask_handler<R>(ask: impl FnOnce() -> R, fail: R) -> R {
    catch_unwind(AssertUnwindSafe(ask)).unwrap_or_else(|panic| {
        let message = panic_message(&*panic);
        tracing::error!(message, "an error handler panicked; treating its decision as Fail");
        fail
    })
}
