//! Windows without an end.

use streams_core::Window;

use super::{Closing, Enumerable};

/// A single window per key that starts at a fixed time and never closes.
///
/// Earlier records are [dropped](crate#dropped-records) with the reason `invalid-timestamp`. Neither Java nor the test
/// driver's total counts them.
///
/// ```
/// use streams_dsl::{prelude::*, testing::*};
/// run(|b| {
///     let visits = b.stream::<String, i64>("visits").group_by_key();
///     visits.windowed_by(UnlimitedWindows::from_ms(100)).count("since-launch").to_stream().to("counts")
/// })
/// .pipe("visits", [("a", 1, at(99)), ("a", 1, at(100)), ("a", 1, at(5_000)), ("a", 1, at(100))])
/// .gives("counts", [
///     (window("a", 100), 1, at(100)),
///     (window("a", 100), 2, at(5_000)),
///     (window("a", 100), 3, at(5_000)),
/// ])
/// .dropped(0);
/// ```
///
/// Java counterpart: `UnlimitedWindows`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct UnlimitedWindows {
    start_ms: i64,
}

impl UnlimitedWindows {
    /// Creates a window that starts at the Unix epoch.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a window that starts at `start_ms`, in milliseconds since the Unix epoch. Java: `startOn`.
    #[must_use]
    pub fn from_ms(start_ms: i64) -> Self {
        UnlimitedWindows { start_ms }
    }

    /// Returns an error message if the start is negative.
    pub(crate) fn problem(&self) -> Option<String> {
        (self.start_ms < 0).then(|| format!("windows cannot start before the Unix epoch, got {} ms", self.start_ms))
    }
}

impl Enumerable for UnlimitedWindows {
    fn try_each<E>(&self, timestamp_ms: i64, mut each: impl FnMut(Window) -> Result<(), E>) -> Result<(), E> {
        if timestamp_ms < self.start_ms {
            return Ok(());
        }
        each(Window::new(self.start_ms, i64::MAX))
    }

    fn closing(&self) -> Closing {
        Closing {
            lag_ms: i64::MAX,
            end_is_inside: true,
            calendar: None,
        }
    }

    fn size_ms(&self) -> i64 {
        i64::MAX
    }

    fn advance_ms(&self) -> i64 {
        i64::MAX
    }
}
