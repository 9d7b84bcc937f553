//! Supplies tokens for librdkafka's OAUTHBEARER logins.
//!
//! librdkafka requests them on its background thread, so clients that are never polled get tokens too. It requests
//! another after 80 % of a token's lifetime, or ten seconds after a failure.

use std::ffi::{CString, c_char, c_void};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::PoisonError;

use super::client::{ErrStr, Shared};
use super::error::{NativeError, code, text};
use super::list::c_string;
use super::sys::{self, b};
use crate::config::{OAuthBearerToken, OAuthBearerTokenCallback};
use crate::deadline::Deadline;

/// The start of librdkafka's error for a token that could not be obtained.
pub(super) const NO_TOKEN: &str = "Failed to acquire";

/// Makes the client request a token in ten seconds, because the current one may have been revoked or may have expired
/// before its stated time. The current token stays in use until then.
///
/// # Safety
/// `rk` must be alive.
pub(super) unsafe fn renew_after_failed_login(rk: *mut b::rd_kafka_t, shared: &Shared) {
    /// Each call restarts the ten seconds, so calls must be further apart.
    const PAUSE_MS: u64 = 15_000;
    let mut requested = shared.token_requested.lock().unwrap_or_else(PoisonError::into_inner);
    if shared.tokens.is_some() && requested.is_none_or(Deadline::has_passed) {
        *requested = Some(Deadline::after_ms(PAUSE_MS));
        // SAFETY: the caller guarantees the handle, and the string is copied.
        unsafe { sys::rd_kafka_oauthbearer_set_token_failure(rk, c"a login failed; requesting a new token".as_ptr()) };
    }
}

/// Registers the token refresh callback in the configuration.
///
/// # Safety
/// `conf` must be alive, and its opaque must point to a [`Shared`] that outlives the instance.
pub(super) unsafe fn register_callback(conf: *mut b::rd_kafka_conf_t) {
    // SAFETY: the caller guarantees this; the callback has the signature that librdkafka expects.
    unsafe {
        b::rd_kafka_conf_set_oauthbearer_token_refresh_cb(conf, Some(on_token));
        b::rd_kafka_conf_enable_sasl_queue(conf, 1);
    }
}

/// Makes the instance request tokens on its background thread.
///
/// # Safety
/// `rk` must be alive.
pub(super) unsafe fn in_background(rk: *mut b::rd_kafka_t) -> Result<(), NativeError> {
    // SAFETY: the caller's promise; the error is ours.
    unsafe { super::error::take(b::rd_kafka_sasl_background_callbacks_enable(rk)) }
}

unsafe extern "C" fn on_token(rk: *mut b::rd_kafka_t, _config: *const c_char, opaque: *mut c_void) {
    // SAFETY: librdkafka passes its own handle, and as opaque the `Shared` of this client, which is freed only after
    // the instance; the background thread ends before that.
    let (client, shared) = unsafe { (text(b::rd_kafka_name(rk)), &*opaque.cast::<Shared>()) };
    let Some(tokens) = &shared.tokens else { return };
    // SAFETY: the handle is alive during the call.
    let given = get(tokens).and_then(|token| unsafe { set(rk, &token) }.map_err(|error| error.message));
    if let Err(reason) = given {
        tracing::warn!(client, reason, "failed to get an OAUTHBEARER token; retrying in 10 s");
        let reason = CString::new(reason.replace('\0', " ")).unwrap_or_default();
        // SAFETY: the handle is alive and the string is copied.
        unsafe { sys::rd_kafka_oauthbearer_set_token_failure(rk, reason.as_ptr()) };
    }
}

/// Calls the application's token callback. Catches panics, which must not unwind through librdkafka's frames.
fn get(tokens: &OAuthBearerTokenCallback) -> Result<OAuthBearerToken, String> {
    match catch_unwind(AssertUnwindSafe(|| tokens.token())) {
        Ok(token) => token.map_err(|error| error.to_string()),
        Err(_) => Err("the token callback panicked".to_owned()),
    }
}

/// # Safety
/// `rk` must be alive.
unsafe fn set(rk: *mut b::rd_kafka_t, token: &OAuthBearerToken) -> Result<(), NativeError> {
    let nul = |_| NativeError::new(code::INVALID_ARG, "the token contains a NUL character".to_owned());
    // Avoid `c_string`, whose error would reveal the token.
    let value = CString::new(token.value.as_str()).map_err(nul)?;
    let principal = c_string(&token.principal_name)?;
    let mut extensions = Vec::new();
    for (name, value) in &token.extensions {
        extensions.push(c_string(name)?);
        extensions.push(CString::new(value.as_str()).map_err(nul)?);
    }
    let mut pointers: Vec<*const c_char> = extensions.iter().map(|text| text.as_ptr()).collect();
    let mut errstr = ErrStr::new();
    // SAFETY: the caller guarantees the handle; all strings are alive during the call, which copies them.
    let result = unsafe {
        sys::rd_kafka_oauthbearer_set_token(
            rk,
            value.as_ptr(),
            token.lifetime_ms,
            principal.as_ptr(),
            pointers.as_mut_ptr(),
            pointers.len(),
            errstr.as_mut_ptr(),
            errstr.len(),
        )
    };
    if result == code::NO_ERROR {
        Ok(())
    } else {
        Err(NativeError::new(result, errstr.text()))
    }
}
