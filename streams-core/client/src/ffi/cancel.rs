//! Cancels a transactional call that another thread is blocked in.
//!
//! librdkafka's public API has no way to do this, and a client cannot be destroyed during a call. Its own threads end such
//! a call with the internal function `rd_kafka_txn_set_fatal_error`. That function is used only in the version whose source
//! was checked, and is linked weakly because a shared librdkafka does not export it. Without it, nothing is cancelled.

use std::ffi::{CStr, c_char, c_int};

use super::client::Client;
use super::error::code;
use super::sys::b;

/// librdkafka 2.16, as the upper half of `rd_kafka_version`.
const CHECKED_VERSION: c_int = 0x0210;
const DO_LOCK: c_int = 1;

/// The signature in `rdkafka_txnmgr.h`: the client, whether to lock it, the error code, and a `printf` format.
type SetFatalError = unsafe extern "C" fn(*mut b::rd_kafka_t, c_int, c_int, *const c_char, ...);

impl Client {
    /// Fails the transactional producer, which makes its current call return a fatal error.
    ///
    /// Use it only for a call that has stalled. librdkafka releases its lock briefly while it handles a successful `EndTxn`,
    /// and aborts the process if the producer fails in that instant.
    pub(crate) fn cancel_call(&self, reason: &CStr) {
        // SAFETY: returns a constant.
        let is_checked = unsafe { b::rd_kafka_version() } >> 16 == CHECKED_VERSION;
        if let Some(set_fatal_error) = set_fatal_error().filter(|_| is_checked) {
            // SAFETY: the handle is alive, and the format matches its argument. The function takes the client's locks,
            // which this thread does not hold, and is valid in every state of a transaction.
            unsafe { set_fatal_error(self.as_ptr(), DO_LOCK, code::DESTROY, c"%s".as_ptr(), reason.as_ptr()) };
        }
    }
}

// Stable Rust cannot declare a weak symbol, so the linker stores its address, or null, in a variable.
#[cfg(all(target_os = "linux", any(target_arch = "x86_64", target_arch = "aarch64")))]
std::arch::global_asm!(
    ".weak rd_kafka_txn_set_fatal_error",
    ".weak streams_core_client_set_fatal_error",
    ".pushsection .data.rel.ro, \"aw\"",
    ".balign 8",
    "streams_core_client_set_fatal_error: .quad rd_kafka_txn_set_fatal_error",
    ".popsection",
);

#[cfg(all(target_os = "linux", any(target_arch = "x86_64", target_arch = "aarch64")))]
fn set_fatal_error() -> Option<SetFatalError> {
    unsafe extern "C" {
        static streams_core_client_set_fatal_error: Option<SetFatalError>;
    }
    // SAFETY: the variable is defined above and does not change after the program is loaded.
    unsafe { streams_core_client_set_fatal_error }
}

#[cfg(not(all(target_os = "linux", any(target_arch = "x86_64", target_arch = "aarch64"))))]
fn set_fatal_error() -> Option<SetFatalError> {
    None
}
