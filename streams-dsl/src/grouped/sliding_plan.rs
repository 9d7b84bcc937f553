//! The sliding windows that a record updates or creates, in the order of Java's `KStreamSlidingWindowAggregate`.

use streams_core::stores::StoredWindow;

/// One write to a window. No step reads what another step of the same record writes.
pub(super) struct WindowWrite<'w> {
    pub(super) start_ms: i64,
    pub(super) base: Base<'w>,
}

/// What a window's next row is made from.
#[derive(Clone, Copy)]
pub(super) enum Base<'w> {
    /// Its row and the record.
    Stored,
    /// The record and another window's value, if any. Its own row is ignored: a record may create the same window in two
    /// roles but must be counted in it once. (It is then forwarded twice, as in Java.)
    New(Option<&'w StoredWindow>),
    /// Another window, whose records are all after the current one.
    CopyOf(&'w StoredWindow),
}

/// Collects the steps for a record.
pub(super) struct Plan<'w> {
    time_ms: i64,
    difference_ms: i64,
    rows: &'w [StoredWindow],
    steps: Vec<WindowWrite<'w>>,
}

impl<'w> Plan<'w> {
    /// `rows` are the key's windows that start from twice the difference before the record to 1 ms after it, oldest first.
    pub(super) fn steps(time_ms: i64, difference_ms: i64, rows: &'w [StoredWindow]) -> Vec<WindowWrite<'w>> {
        let steps = Vec::new();
        let mut plan = Plan {
            time_ms,
            difference_ms,
            rows,
            steps,
        };
        if time_ms < difference_ms {
            plan.early();
        } else {
            plan.ordinary();
        }
        plan.steps
    }

    /// Plans a record whose left window does not start before the epoch.
    fn ordinary(&mut self) {
        let (time, difference) = (self.time_ms, self.difference_ms);
        // The window that ends last before the record, and the newest that contains it and extends past it.
        let (mut before, mut after) = (None, None);
        let (mut has_own_left, mut previous_ms) = (false, None);
        for row in self.rows.iter().rev().filter(|row| row.start_ms <= time) {
            let end = row.start_ms.saturating_add(difference);
            if end < time {
                (before, previous_ms) = (Some(row), Some(row.timestamp_ms));
                break;
            }
            self.push(row.start_ms, Base::Stored);
            if end > time {
                after.get_or_insert(row);
            } else if row.timestamp_ms >= time {
                // An earlier record had the same time, so all its windows exist.
                return;
            } else {
                (has_own_left, previous_ms) = (true, Some(row.timestamp_ms));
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
    }

    /// Plans a record whose left window would start before the epoch. All such records share the window that starts at 0.
    fn early(&mut self) {
        let time = self.time_ms;
        let shared = self.rows.first().filter(|row| row.start_ms == 0);
        // With no window in between, all records of the shared window are after this one.
        let mut after = shared;
        for row in self.rows.iter().filter(|row| (1..=time).contains(&row.start_ms)) {
            self.push(row.start_ms, Base::Stored);
            after = Some(row);
        }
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
    fn own_right(&mut self, after: Option<&'w StoredWindow>) {
        let start_ms = self.time_ms.saturating_add(1);
        if let Some(after) = after
            && after.timestamp_ms > self.time_ms
            && !self.has_window(start_ms)
        {
            self.push(start_ms, Base::CopyOf(after));
        }
    }

    fn has_window(&self, start_ms: i64) -> bool {
        self.rows.iter().any(|row| row.start_ms == start_ms)
    }

    fn push(&mut self, start_ms: i64, base: Base<'w>) {
        self.steps.push(WindowWrite { start_ms, base });
    }
}
