//! Windowed grouped streams.

use std::time::Duration;

use streams_core::stores::WindowEnds;
use streams_core::topology::WindowAdvance;

use super::KGroupedStream;
use super::emission::{EmitStrategy, WallClock};
use crate::graph::WindowSizes;
use crate::stores::WindowShape;
use crate::windows::{
    CalendarWindows, Closing, Enumerable, SessionWindows, SlidingWindows, TimeWindows, UnlimitedWindows, Zone, Zoned,
    ZonedWindows, millis,
};

/// A stream grouped by key and window. Its aggregations return tables with [`Windowed`](crate::Windowed) keys.
///
/// On a topic, such a key consists of the key's bytes and the window start, without the end. As in Java, a serde that
/// does not know the window size, such as the default for `Windowed<K>`, reads the end as `i64::MAX`. Use
/// [`TimeWindowed::of_size`](crate::serdes::TimeWindowed::of_size) to read the real end. Within a topology the end is
/// always known.
///
/// ```
/// use streams_dsl::prelude::*;
/// use streams_dsl::serdes::{Long, Utf8};
///
/// let builder = StreamsBuilder::new();
/// let clicks = builder.stream::<String, String>("clicks").group_by_key().windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO));
/// clicks.count("clicks-by-minute").to_stream().to("counts");
/// let mut driver = TopologyTestDriver::new(&builder.build()?, DriverOptions::default())?;
/// TestInput::<String, String>::of("clicks").pipe(&mut driver, "ann", "home".to_owned(), 61_000)?;
///
/// // The size is in milliseconds.
/// let counts = TestOutput::with("counts", TimeWindowed::of_size(Utf8, 60_000), Long);
/// let minute = Windowed::new("ann".to_owned(), Window::new(60_000, 120_000));
/// assert_eq!(counts.read_key_value(&mut driver)?, Some((minute, 1)));
/// # Ok::<(), BoxError>(())
/// ```
///
/// Java counterparts: `TimeWindowedKStream` and, for the serde, `WindowedSerdes.timeWindowedSerdeFrom`.
pub struct TimeWindowedKStream<K, V> {
    pub(super) grouped: KGroupedStream<K, V>,
    pub(super) windows: WindowKind<K>,
    pub(super) emit: EmitStrategy,
    pub(super) wall: Option<WallClock>,
}

impl<K, V> Clone for TimeWindowedKStream<K, V> {
    fn clone(&self) -> Self {
        TimeWindowedKStream {
            grouped: self.grouped.clone(),
            windows: self.windows,
            emit: self.emit,
            wall: self.wall,
        }
    }
}

/// The kind of windows.
pub(super) enum WindowKind<K> {
    Time(TimeWindows),
    Calendar(CalendarWindows),
    Unlimited(UnlimitedWindows),
    Sliding(SlidingWindows),
    Zoned(ZonedWindows, fn(&K) -> &Zone),
}

impl<K> WindowKind<K> {
    pub(super) fn grace_ms(self) -> i64 {
        let (_, _, closing, _) = sizes(self, false, None);
        closing.lag_ms
    }

    pub(super) fn sizes(self, ends: WindowEnds) -> WindowSizes {
        let step_ms = match self {
            WindowKind::Time(windows) if windows.closing().calendar.is_none() => windows.advance_ms(),
            _ => 1,
        };
        WindowSizes {
            span_ms: ends.longest_ms(),
            step_ms,
            advance: match self {
                WindowKind::Time(windows) => WindowAdvance::Every(windows.advance_ms()),
                WindowKind::Sliding(_) => WindowAdvance::Sliding,
                WindowKind::Calendar(_) | WindowKind::Zoned(..) | WindowKind::Unlimited(_) => WindowAdvance::Free,
            },
        }
    }
}

impl<K> Copy for WindowKind<K> {}

impl<K> Clone for WindowKind<K> {
    fn clone(&self) -> Self {
        *self
    }
}

/// The window types that a grouped stream supports.
pub trait WindowsOf<K, V>: sealed::Sealed {
    /// The resulting windowed stream type.
    type Windowed;

    /// Applies the windows. Call `windowed_by` instead.
    fn window(self, grouped: &KGroupedStream<K, V>) -> Self::Windowed;
}

mod sealed {
    pub trait Sealed {}
    impl Sealed for super::TimeWindows {}
    impl Sealed for super::CalendarWindows {}
    impl Sealed for super::ZonedWindows {}
    impl Sealed for super::UnlimitedWindows {}
    impl Sealed for super::SlidingWindows {}
    impl Sealed for super::SessionWindows {}
}

impl<K: 'static, V: 'static> WindowsOf<K, V> for TimeWindows {
    type Windowed = TimeWindowedKStream<K, V>;

    fn window(self, grouped: &KGroupedStream<K, V>) -> TimeWindowedKStream<K, V> {
        grouped
            .stream
            .builder
            .with(|graph| graph.refuse_missing_grace("TimeWindows", self.lacks_grace()));
        TimeWindowedKStream::of(grouped, WindowKind::Time(self), self.problem())
    }
}

impl<K: 'static, V: 'static> WindowsOf<K, V> for CalendarWindows {
    type Windowed = TimeWindowedKStream<K, V>;

    fn window(self, grouped: &KGroupedStream<K, V>) -> TimeWindowedKStream<K, V> {
        grouped
            .stream
            .builder
            .with(|graph| graph.refuse_missing_grace("CalendarWindows", self.lacks_grace()));
        TimeWindowedKStream::of(grouped, WindowKind::Calendar(self), self.problem())
    }
}

impl<K: 'static, V: 'static> WindowsOf<Zoned<K>, V> for ZonedWindows {
    type Windowed = TimeWindowedKStream<Zoned<K>, V>;

    fn window(self, grouped: &KGroupedStream<Zoned<K>, V>) -> Self::Windowed {
        grouped
            .stream
            .builder
            .with(|graph| graph.refuse_missing_grace("ZonedWindows", self.lacks_grace()));
        TimeWindowedKStream::of(grouped, WindowKind::Zoned(self, |key| &key.zone), None)
    }
}

impl<K: 'static, V: 'static> WindowsOf<K, V> for UnlimitedWindows {
    type Windowed = TimeWindowedKStream<K, V>;

    fn window(self, grouped: &KGroupedStream<K, V>) -> TimeWindowedKStream<K, V> {
        TimeWindowedKStream::of(grouped, WindowKind::Unlimited(self), self.problem())
    }
}

impl<K: 'static, V: 'static> WindowsOf<K, V> for SlidingWindows {
    type Windowed = TimeWindowedKStream<K, V>;

    fn window(self, grouped: &KGroupedStream<K, V>) -> TimeWindowedKStream<K, V> {
        grouped
            .stream
            .builder
            .with(|graph| graph.refuse_missing_grace("SlidingWindows", self.lacks_grace()));
        TimeWindowedKStream::of(grouped, WindowKind::Sliding(self), None)
    }
}

impl<K: 'static, V: 'static> KGroupedStream<K, V> {
    /// Groups each key's records into windows.
    ///
    /// With [`TimeWindows`], [`CalendarWindows`], [`UnlimitedWindows`] and [`SlidingWindows`], a record belongs to
    /// every window that contains its event time. With [`SessionWindows`], it belongs to one session.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, i64>("usage")
    ///         .group_by_key()
    ///         .windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE))
    ///         .aggregate(|| 0, |_project, bytes, sum: i64| sum + bytes, "hourly-bytes")
    ///         .to_stream()
    ///         .to("usage-by-hour")
    /// })
    /// .pipe("usage", [("a", 1, at(0)), ("a", 2, at(3_600_000)), ("a", 3, at(9)), ("a", 4, at(3_900_000)), ("a", 5, at(9))])
    /// .gives("usage-by-hour", [
    ///     (window("a", 0), 1, at(0)),
    ///     (window("a", 3_600_000), 2, at(3_600_000)),
    ///     (window("a", 0), 4, at(9)),
    ///     (window("a", 3_600_000), 6, at(3_900_000)),
    /// ])
    /// .dropped(1);
    /// ```
    ///
    /// Java counterpart: `KGroupedStream.windowedBy`.
    #[must_use]
    pub fn windowed_by<W: WindowsOf<K, V>>(&self, windows: W) -> W::Windowed {
        windows.window(self)
    }
}

impl<K: 'static, V: 'static> TimeWindowedKStream<K, V> {
    fn of(grouped: &KGroupedStream<K, V>, windows: WindowKind<K>, problem: Option<String>) -> Self {
        if let Some(problem) = problem {
            grouped.stream.builder.with(|graph| graph.found(problem));
        }
        TimeWindowedKStream {
            grouped: grouped.clone(),
            windows,
            emit: EmitStrategy::default(),
            wall: None,
        }
    }

    /// Sets when results are emitted. Unlimited windows never close, so they support only `OnWindowUpdate`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, i64>("usage")
    ///         .group_by_key()
    ///         .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
    ///         .emit_strategy(EmitStrategy::OnWindowClose)
    ///         .count("hourly")
    ///         .to_stream()
    ///         .to("final-counts")
    /// })
    /// .pipe("usage", [("b", 1, at(5)), ("a", 1, at(7)), ("b", 1, at(3)), ("a", 1, at(9 * 3_600_000))])
    /// .gives("final-counts", [(window("a", 0), 1, at(7)), (window("b", 0), 2, at(5))]);
    /// ```
    ///
    /// Java counterpart: `TimeWindowedKStream.emitStrategy`.
    #[must_use]
    pub fn emit_strategy(mut self, emit: EmitStrategy) -> Self {
        if emit == EmitStrategy::OnWindowClose && matches!(self.windows, WindowKind::Unlimited(_)) {
            let sentence = "unlimited windows never close, so they cannot be emitted on close";
            self.grouped.stream.builder.with(|graph| graph.found(sentence));
        }
        self.emit = emit;
        self
    }

    /// Returns the store's shape and the windows' ends and closing rule.
    pub(super) fn sizes(&self, retention: Option<Duration>) -> (WindowShape, WindowEnds, Closing) {
        let on_close = self.emit == EmitStrategy::OnWindowClose;
        let builder = &self.grouped.stream.builder;
        builder.with(|graph| WallClock::check(self.wall, self.emit, graph));
        let (shape, ends, closing, too_short) = sizes(self.windows, on_close, retention);
        if let Some(problem) = too_short {
            builder.with(|graph| graph.found(problem));
        }
        (shape, ends, closing)
    }
}

/// Returns the store's shape, the windows' ends and closing rule, and an error message if `retention` is too short. By
/// default, rows are retained for size + grace; as in Java, sliding windows count twice their difference as size.
pub(super) fn sizes<K>(
    windows: WindowKind<K>,
    on_close: bool,
    retention: Option<Duration>,
) -> (WindowShape, WindowEnds, Closing, Option<String>) {
    let (ends, needed_ms, bucket_ms, closing) = match windows {
        WindowKind::Time(windows) => {
            let needed_ms = windows.size_ms().saturating_add(windows.closing().max_lag_ms());
            // One bucket per window start stores windows that close together in key order, which is the emission order.
            let aligned = on_close.then(|| windows.advance_ms());
            (
                WindowEnds::Size(windows.size_ms()),
                needed_ms,
                aligned,
                windows.closing(),
            )
        }
        WindowKind::Calendar(windows) => {
            let needed_ms = windows.size_ms().saturating_add(windows.closing().max_lag_ms());
            let apart = on_close.then(|| windows.advance_ms());
            (windows.ends(), needed_ms, apart, windows.closing())
        }
        WindowKind::Zoned(windows, _) => {
            let (ends, closing) = (windows.ends(), windows.closing());
            (ends, ends.longest_ms().saturating_add(closing.lag_ms), None, closing)
        }
        WindowKind::Unlimited(windows) => {
            let size_ms = windows.size_ms();
            (WindowEnds::Size(size_ms), size_ms, None, windows.closing())
        }
        WindowKind::Sliding(windows) => {
            let twice_ms = windows.difference_ms().saturating_mul(2);
            let needed_ms = twice_ms.saturating_add(windows.grace_ms());
            (
                WindowEnds::Size(windows.difference_ms()),
                needed_ms,
                None,
                windows.closing(),
            )
        }
    };
    let retention_ms = retention.map_or(needed_ms, millis);
    let too_short = (retention_ms < needed_ms).then(|| {
        format!(
            "the retention of {retention_ms} ms is too short: a window size of {} ms plus the grace period requires \
             {needed_ms} ms",
            ends.longest_ms()
        )
    });
    let shape = WindowShape {
        ends,
        retention_ms,
        bucket_ms,
    };
    (shape, ends, closing, too_short)
}
