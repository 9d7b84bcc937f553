//! Keeps the process from crashing if it exits while an instance is still running.
//!
//! `exit` runs RocksDB's static destructors while the instance's threads may still be using those objects. The handler here
//! then ends the process first, with the same status. It needs glibc: no other C library passes the status to a handler.

/// Registers the handler. Handlers and static destructors run in reverse order of registration, and RocksDB constructs some
/// statics on first use, so call this again when it may have done so.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
pub(crate) fn register() {
    use std::ffi::{c_int, c_void};

    unsafe extern "C" {
        fn on_exit(handler: extern "C" fn(c_int, *mut c_void), argument: *mut c_void) -> c_int;
        fn fflush(stream: *mut c_void) -> c_int;
        fn _exit(status: c_int) -> !;
    }

    extern "C" fn handler(status: c_int, _: *mut c_void) {
        if crate::client_set::any_open() {
            // SAFETY: a null stream stands for all streams. Rust has flushed its own standard output before calling `exit`.
            unsafe {
                fflush(std::ptr::null_mut());
                _exit(status)
            }
        }
    }

    // SAFETY: the handler has the signature that glibc expects and ignores its argument. This fails only without memory.
    unsafe { on_exit(handler, std::ptr::null_mut()) };
}

#[cfg(not(all(target_os = "linux", target_env = "gnu")))]
pub(crate) fn register() {}

/// Ends the process without running static destructors, which could crash the threads that are still working.
pub fn exit_now(code: i32) -> ! {
    // SAFETY: `_exit` has no preconditions.
    unsafe { libc::_exit(code) }
}
