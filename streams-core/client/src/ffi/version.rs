//! Checks the version of the linked librdkafka.
//!
//! The producer works around faults of librdkafka with knowledge of its source: which calls may be retried, when an abort is
//! safe, and the name of the coordinator's connection. Another minor version may behave differently.

use std::ffi::c_int;
use std::sync::Once;

use super::sys::b;

/// The major and minor version that the workarounds were tested with.
const TESTED: (u8, u8) = (2, 16);

/// Logs a warning, once per process, if another version is linked.
pub(super) fn warn_if_untested() {
    static CHECKED: Once = Once::new();
    CHECKED.call_once(|| {
        if let Some(warning) = warning_for(linked()) {
            tracing::warn!("{warning}");
        }
    });
}

fn linked() -> c_int {
    // SAFETY: returns a constant.
    unsafe { b::rd_kafka_version() }
}

fn warning_for(version: c_int) -> Option<String> {
    let [major, minor, patch, _] = version.to_be_bytes();
    ((major, minor) != TESTED).then(|| {
        format!(
            "librdkafka {major}.{minor}.{patch} is linked, but transactions were tested only with {}.{}; run `cargo update \
             rdkafka-sys --precise 4.11.1`, and do not link librdkafka dynamically",
            TESTED.0, TESTED.1
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_another_minor_version_gives_a_warning() {
        assert_eq!([linked(), 0x0210_03ff].map(warning_for), [None, None]);
        let warning = warning_for(0x020c_01ff).unwrap_or_default();
        assert!(warning.starts_with("librdkafka 2.12.1 is linked"), "{warning}");
    }
}
