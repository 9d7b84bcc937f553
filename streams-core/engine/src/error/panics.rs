//! Turns the panics of user code into errors.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::BoxError;

/// Calls user code where no context is available, such as inside a store read. Pass the result to
/// [`operator::try_user`](crate::processor::operator::try_user) afterwards.
///
/// # Errors
/// Returns the panic message if the code panicked.
pub fn catch_user<R>(code: impl FnOnce() -> R) -> Result<R, BoxError> {
    catch_unwind(AssertUnwindSafe(code)).map_err(|panic| panic_message(&*panic).into())
}

/// Returns a panic's message.
pub fn panic_message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
    let text = text.or_else(|| panic.downcast_ref::<String>().cloned());
    text.map_or_else(
        || "panicked without a message".to_owned(),
        |text| format!("panicked: {text}"),
    )
}
