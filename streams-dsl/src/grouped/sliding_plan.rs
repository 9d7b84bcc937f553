//! The sliding windows that a record updates or creates, in the order of Java's `KStreamSlidingWindowAggregate`.

use streams_core::ProcessResult;

/// One write to a window. `R` is the row of another window, or its start.
pub(super) struct WindowWrite<R> {
    pub(super) start_ms: i64,
    pub(super) base: Base<R>,
}

/// What a window's next row is made from. Another window counts as it was before the record.
pub(super) enum Base<R> {
    /// Its row and the record.
    Stored,
    /// The record and another window's value, if any. Its own row is ignored: a record may create the same window in two
    /// roles but must be counted in it once. (It is then forwarded twice, as in Java.)
    New(Option<R>),
    /// Another window, whose records are all after the current one.
    CopyOf(R),
}

impl WindowWrite<i64> {
    /// Replaces the other window's start with its row.
    pub(super) fn with_row<R>(self, read: impl FnOnce(i64) -> ProcessResult<R>) -> ProcessResult<WindowWrite<R>> {
        let base = match self.base {
            Base::Stored => Base::Stored,
            Base::New(other) => Base::New(other.map(read).transpose()?),
            Base::CopyOf(other) => Base::CopyOf(read(other)?),
        };
        let start_ms = self.start_ms;
        Ok(WindowWrite { start_ms, base })
    }
}

/// A stored window.
#[derive(Clone, Copy)]
struct Row {
    start_ms: i64,
    /// The time of its latest record.
    timestamp_ms: i64,
}

/// Collects the steps for a record.
pub(super) struct Plan<'w> {
    time_ms: i64,
    difference_ms: i64,
    starts: &'w [i64],
    timestamp_of: &'w mut dyn FnMut(i64) -> ProcessResult<i64>,
    steps: Vec<WindowWrite<i64>>,
}

impl<'w> Plan<'w> {
    /// `starts` are those of the key's windows from twice the difference before the record to 1 ms after it, in order.
    /// `timestamp_of` reads one of them, which the plan needs for only a few.
    pub(super) fn steps(
        time_ms: i64,
        difference_ms: i64,
        starts: &'w [i64],
        timestamp_of: &'w mut dyn FnMut(i64) -> ProcessResult<i64>,
    ) -> ProcessResult<Vec<WindowWrite<i64>>> {
        let steps = Vec::with_capacity(starts.len() + 3);
        let mut plan = Plan {
            time_ms,
            difference_ms,
            starts,
            timestamp_of,
            steps,
        };
        if time_ms < difference_ms {
            plan.early()?;
        } else {
            plan.ordinary()?;
        }
        Ok(plan.steps)
    }

    /// Plans a record whose left window does not start before the epoch.
    fn ordinary(&mut self) -> ProcessResult {
        let (time, difference) = (self.time_ms, self.difference_ms);
        // The window that ends last before the record, and the newest that contains it and extends past it.
        let (mut before, mut after) = (None, None);
        let (mut has_own_left, mut previous_ms) = (false, None);
        for &start_ms in self.starts.iter().rev().filter(|start_ms| **start_ms <= time) {
            let end = start_ms.saturating_add(difference);
            if end < time {
                (before, previous_ms) = (Some(start_ms), Some(self.row(start_ms)?.timestamp_ms));
                break;
            }
            self.push(start_ms, Base::Stored);
            if end == time {
                let timestamp_ms = self.row(start_ms)?.timestamp_ms;
                if timestamp_ms >= time {
                    // An earlier record had the same time, so all its windows exist.
                    return Ok(());
                }
                (has_own_left, previous_ms) = (true, Some(timestamp_ms));
            } else if after.is_none() {
                after = Some(self.row(start_ms)?);
            }
        }
        let left_ms = time - difference;
        // A record that was late for its own window is only in later ones.
        let latest_ms = previous_ms.max(after.map(|row| row.timestamp_ms).filter(|latest| *latest < time));
        self.right_of_previous(latest_ms.filter(|previous| previous.saturating_add(1) >= left_ms));
        if !has_own_left {
            self.push(left_ms, Base::New(before.filter(|_| previous_ms >= Some(left_ms))));
        }
        self.own_right(after);
        Ok(())
    }

    /// Plans a record whose left window would start before the epoch. All such records share the window that starts at 0.
    fn early(&mut self) -> ProcessResult {
        let time = self.time_ms;
        let shared = self.has_window(0).then(|| self.row(0)).transpose()?;
        let mut last_ms = None;
        for &start_ms in self.starts.iter().filter(|start_ms| (1..=time).contains(*start_ms)) {
            self.push(start_ms, Base::Stored);
            last_ms = Some(start_ms);
        }
        // With no window in between, all records of the shared window are after this one.
        let after = last_ms.map(|start_ms| self.row(start_ms)).transpose()?.or(shared);
        self.own_right(after);
        self.right_of_previous(shared.map(|row| row.timestamp_ms).filter(|previous| *previous < time));
        self.push(
            0,
            if shared.is_some() {
                Base::Stored
            } else {
                Base::New(None)
            },
        );
        Ok(())
    }

    /// Creates the window that starts just after the previous record.
    fn right_of_previous(&mut self, previous_ms: Option<i64>) {
        if let Some(start_ms) = previous_ms.map(|previous| previous.saturating_add(1))
            && !self.has_window(start_ms)
        {
            self.push(start_ms, Base::New(None));
        }
    }

    /// Creates the window that starts just after the record, if `after` has later records.
    fn own_right(&mut self, after: Option<Row>) {
        let start_ms = self.time_ms.saturating_add(1);
        if let Some(after) = after
            && after.timestamp_ms > self.time_ms
            && !self.has_window(start_ms)
        {
            self.push(start_ms, Base::CopyOf(after.start_ms));
        }
    }

    fn row(&mut self, start_ms: i64) -> ProcessResult<Row> {
        let timestamp_ms = (self.timestamp_of)(start_ms)?;
        Ok(Row { start_ms, timestamp_ms })
    }

    fn has_window(&self, start_ms: i64) -> bool {
        self.starts.binary_search(&start_ms).is_ok()
    }

    fn push(&mut self, start_ms: i64, base: Base<i64>) {
        self.steps.push(WindowWrite { start_ms, base });
    }
}
