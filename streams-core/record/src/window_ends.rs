//! Derives a window's end from its start, because stores and topics hold only the start.

use std::fmt;

use crate::windowed::Window;

/// A rule for windows of varying length, such as days and months in a time zone.
pub trait WindowRule: fmt::Debug + Send + Sync {
    /// Returns the exclusive end of the window that starts at `start_ms`. Both are ms since the Unix epoch.
    fn end_ms(&self, start_ms: i64) -> i64;

    /// Returns the end of a serialized key's window. A rule whose windows differ by key overrides this.
    fn end_of_key_ms(&self, _key: &[u8], start_ms: i64) -> i64 {
        self.end_ms(start_ms)
    }

    /// Returns the window that contains a time, or `None` if that depends on the key.
    fn window_at(&self, _time_ms: i64) -> Option<Window> {
        None
    }

    /// Returns the maximum window length, in ms.
    fn longest_ms(&self) -> i64;
}

/// How a window's end is computed.
#[derive(Clone, Copy, Debug)]
pub enum WindowEnds {
    /// From a fixed size, in ms.
    Size(i64),
    /// By a rule.
    Rule(&'static dyn WindowRule),
}

impl WindowEnds {
    /// Returns the window that starts at `start_ms` (ms since the Unix epoch).
    #[must_use]
    pub fn window(self, start_ms: i64) -> Window {
        match self {
            WindowEnds::Size(size_ms) => Window::of_size(start_ms, size_ms),
            WindowEnds::Rule(rule) => Window::new(start_ms, rule.end_ms(start_ms)),
        }
    }

    /// Returns the window of a serialized key that starts at `start_ms`.
    #[must_use]
    pub fn window_of_key(self, key: &[u8], start_ms: i64) -> Window {
        match self {
            WindowEnds::Size(_) => self.window(start_ms),
            WindowEnds::Rule(rule) => Window::new(start_ms, rule.end_of_key_ms(key, start_ms)),
        }
    }

    /// Returns the maximum window length, in ms.
    #[must_use]
    pub fn longest_ms(self) -> i64 {
        match self {
            WindowEnds::Size(size_ms) => size_ms,
            WindowEnds::Rule(rule) => rule.longest_ms(),
        }
    }
}
