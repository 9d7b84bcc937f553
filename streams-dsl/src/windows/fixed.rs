//! The windows whose bounds depend only on the time, as one type. A program then compiles their aggregation once.

use streams_core::Window;

use super::{CalendarWindows, Closing, Enumerable, TimeWindows, UnlimitedWindows};

#[derive(Clone, Copy)]
pub(crate) enum FixedWindows {
    Time(TimeWindows),
    Calendar(CalendarWindows),
    Unlimited(UnlimitedWindows),
}

macro_rules! delegate {
    ($fixed:ident.$method:ident($($argument:ident),*)) => {
        match $fixed {
            FixedWindows::Time(windows) => Enumerable::$method(windows, $($argument),*),
            FixedWindows::Calendar(windows) => Enumerable::$method(windows, $($argument),*),
            FixedWindows::Unlimited(windows) => Enumerable::$method(windows, $($argument),*),
        }
    };
}

impl Enumerable for FixedWindows {
    fn try_each<E>(&self, timestamp_ms: i64, each: impl FnMut(Window) -> Result<(), E>) -> Result<(), E> {
        delegate!(self.try_each(timestamp_ms, each))
    }

    fn latest_ms(&self) -> i64 {
        delegate!(self.latest_ms())
    }

    fn closing(&self) -> Closing {
        delegate!(self.closing())
    }

    fn size_ms(&self) -> i64 {
        delegate!(self.size_ms())
    }

    fn advance_ms(&self) -> i64 {
        delegate!(self.advance_ms())
    }

    fn starts_of(&self, first_end_ms: i64, last_end_ms: i64) -> Option<(i64, i64)> {
        delegate!(self.starts_of(first_end_ms, last_end_ms))
    }
}
