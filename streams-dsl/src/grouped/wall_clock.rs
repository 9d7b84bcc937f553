//! Windows that close by the wall clock: `close_when_idle`, `close_by_wall_clock`.

use std::time::Duration;

use super::emission::WallClock;
use super::session::SessionWindowedKStream;
use super::windowed::TimeWindowedKStream;

impl<K: 'static, V: 'static> TimeWindowedKStream<K, V> {
    /// Closes windows when the input falls silent. Once a task's aggregation has received no record for `idle` of wall-clock
    /// time, its stream time advances to the wall clock minus `idle`, so the last results are emitted `idle` after they are
    /// due. Requires [`OnWindowClose`](crate::EmitStrategy::OnWindowClose), and suits event times that are close to the wall clock.
    ///
    /// Input counts as silent only when the brokers confirm that no record is waiting, in this task's topics or upstream of
    /// them. A backlog, a blocked step, a partition without a leader or a network failure delays the results and makes no
    /// record late. After a failure, closing resumes 15 seconds after the brokers respond again, so that producers can
    /// deliver what they have buffered.
    ///
    /// A window also waits for the windows, `suppress` and joins upstream of it, in any task: for their delay, and for as long
    /// as they hold a record that belongs in it. It does not close them.
    ///
    /// The operator's time is committed in the same transaction as the results, so each window closes once, and a record that
    /// is late for it stays late after a restart. (Under at-least-once a crash can repeat results.) The wall clock is checked
    /// every quarter of `idle`, within 100 ms to 10 seconds.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let minutes = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO));
    ///     let final_counts = minutes.emit_strategy(EmitStrategy::OnWindowClose).close_when_idle(10 * SECOND).count("counts");
    ///     final_counts.to_stream().to("counts-by-minute")
    /// })
    /// .advance(5_000) // the wall clock is at 5 s, and so is the record
    /// .pipe("usage", [("a", 1, at(5_000))])
    /// .advance(64_000)
    /// .gives("counts-by-minute", [] as [(Windowed<&str>, i64, At); 0])
    /// .advance(1_000) // at 70 s the minute has been over for 10 s
    /// .gives("counts-by-minute", [(window("a", 0), 1, at(5_000))]);
    /// ```
    ///
    /// Not in Java.
    ///
    /// # Records that can still be late
    ///
    /// Each stream thread polls the brokers for waiting records every 100 ms to 1 s. It sees pending retries too. The
    /// poll cannot see:
    ///
    /// - records that a producer holds for longer than the duration plus the grace period;
    /// - records that your own processor holds for longer than it has declared with `Connect::with_max_delay`;
    /// - under at-most-once, records that an upstream task has claimed but not yet processed.
    ///
    /// # After other windows, `suppress` or a join
    ///
    /// These operators delay records, so a window downstream waits for them, also in another task:
    ///
    /// - It waits for their delay instead of its own grace period, if that delay is longer. It uses the longest idle
    ///   duration on the way. Take hours with 5 minutes of grace that are summed into days, both with
    ///   `close_when_idle(10 * SECOND)`. The last hour closes at 00:05:10, and the day at 01:05:10.
    /// - It stays open while one of them holds a record that belongs in it. If only the days close by the wall clock
    ///   and input stops at 23:30, the last hour and its day both wait for the next record.
    /// - In arrival order, it does not wait for a task whose held records are all late already. A quiet partition can
    ///   hold those indefinitely.
    #[must_use]
    pub fn close_when_idle(mut self, idle: Duration) -> Self {
        self.wall = Some(WallClock::of(idle, true, self.windows.grace_ms()));
        self
    }

    /// Closes windows by the wall clock whether or not records arrive: stream time advances to the wall clock minus `lag`. A
    /// record is late if it reaches Kafka more than `lag` after its window and grace have ended. Records that wait in Kafka are
    /// processed first, as for [`close_when_idle`](Self::close_when_idle).
    #[must_use]
    pub fn close_by_wall_clock(mut self, lag: Duration) -> Self {
        self.wall = Some(WallClock::of(lag, false, self.windows.grace_ms()));
        self
    }
}

impl<K: 'static, V: 'static> SessionWindowedKStream<K, V> {
    /// Closes sessions when the input is idle; see [`TimeWindowedKStream::close_when_idle`].
    #[must_use]
    pub fn close_when_idle(mut self, idle: Duration) -> Self {
        self.wall = Some(WallClock::of(idle, true, self.windows.grace_ms()));
        self
    }

    /// Closes sessions by the wall clock; see [`TimeWindowedKStream::close_by_wall_clock`].
    #[must_use]
    pub fn close_by_wall_clock(mut self, lag: Duration) -> Self {
        self.wall = Some(WallClock::of(lag, false, self.windows.grace_ms()));
        self
    }
}
