//! The rows that a windowed aggregation owes for its input.

use streams_dsl::Window;

use super::case::LONG_PAUSE_MS;
use super::clock::Clock;
use super::operator::{Emit, Shape, TICK_MS, Windows};
use super::trace::{Entry, Role, ticks};
use super::{Item, Verdict, concat, items, same, without};

/// A window of one key.
#[derive(Clone, PartialEq)]
struct Row {
    window: Window,
    units: String,
    /// Units that were reported as late for another sliding window, and may be in this one.
    optional: String,
    /// The step of the last input.
    step: usize,
}

impl Row {
    fn new(window: Window) -> Self {
        Row {
            window,
            units: String::new(),
            optional: String::new(),
            step: 0,
        }
    }

    fn add(&mut self, input: &Entry) {
        self.units = concat(&self.units, &input.value);
        self.step = input.step;
    }
}

/// The part of an aggregation that concerns one key.
struct Aggregation<'c> {
    clock: &'c Clock<'c>,
    windows: Windows,
    key: usize,
}

pub(super) fn check(clock: &Clock<'_>, windows: Windows) -> Verdict {
    for key in 0..2 {
        let aggregation = Aggregation { clock, windows, key };
        for input in aggregation.entries(Role::Input) {
            for report in clock.reports_of(input) {
                same("the late record", &[input.item()], &[report.item()])?;
                clock.check_late(report, windows.close_ms(report.window.end_ms))?;
            }
        }
        match windows.shape {
            Shape::Session => aggregation.check_sessions()?,
            Shape::Sliding => aggregation.check_results(&aggregation.sliding_rows())?,
            _ => aggregation.check_results(&aggregation.fixed_rows()?)?,
        }
    }
    Ok(())
}

pub(super) fn check_pairs(clock: &Clock<'_>) -> Verdict {
    let mut expected = Vec::new();
    for key in 0..2 {
        let inputs = Vec::from_iter(clock.entries(Role::Input).filter(|entry| entry.key == key));
        for pair in inputs.as_chunks::<2>().0 {
            expected.push(Item {
                key,
                value: concat(&pair[0].value, &pair[1].value),
                time_ms: pair[0].time_ms.max(pair[1].time_ms),
            });
        }
    }
    same("the results", &expected, &items(clock.entries(Role::Result)))
}

impl Aggregation<'_> {
    fn entries(&self, role: Role) -> impl Iterator<Item = &Entry> {
        self.clock.entries(role).filter(|entry| entry.key == self.key)
    }

    fn windows_of(&self, time_ms: i64) -> Vec<Window> {
        let size_ms = self.windows.size * TICK_MS;
        let starts = match self.windows.shape {
            Shape::Unlimited => return vec![Window::new(0, i64::MAX)],
            Shape::Sliding => vec![time_ms - size_ms, time_ms + 1],
            Shape::Hopping => Vec::from_iter((0..self.windows.size).map(|n| (time_ms / TICK_MS - n) * TICK_MS)),
            // The zone of this key is one tick ahead of UTC.
            Shape::Zoned if self.key == 1 => vec![time_ms - (time_ms + TICK_MS) % size_ms],
            _ => vec![time_ms - time_ms % size_ms],
        };
        Vec::from_iter(
            starts
                .into_iter()
                .map(|start_ms| Window::new(start_ms, start_ms + size_ms)),
        )
    }

    fn fixed_rows(&self) -> Result<Vec<Row>, String> {
        let mut rows = Vec::<Row>::new();
        for input in self.entries(Role::Input) {
            let windows = self.windows_of(input.time_ms);
            let missed = Vec::from_iter(self.clock.reports_of(input).iter().map(|report| report.window));
            if !without(&missed, &windows).is_empty() {
                return Err(format!("{input} was reported for a window that it is not in"));
            }
            for window in without(&windows, &missed) {
                if self.windows.close_ms(window.end_ms) <= self.clock.least_at(input) {
                    return Err(format!("{input} was not reported as late"));
                }
                if !rows.iter().any(|row| row.window == *window) {
                    rows.push(Row::new(*window));
                }
                rows.iter_mut().find(|row| row.window == *window).unwrap().add(input);
            }
        }
        Ok(rows)
    }

    fn sliding_rows(&self) -> Vec<Row> {
        let is_on_time = |input: &&Entry| self.clock.reports_of(input).is_empty();
        // The windows of a record that was reported need not exist.
        let mut windows = Vec::new();
        for input in self.entries(Role::Input) {
            for window in self.windows_of(input.time_ms) {
                let exists = is_on_time(&input) || self.entries(Role::Result).any(|result| result.window == window);
                if exists && !windows.contains(&window) {
                    windows.push(window);
                }
            }
        }
        let mut rows = Vec::from_iter(windows.into_iter().map(Row::new));
        for input in self.entries(Role::Input) {
            for row in &mut rows {
                if !(row.window.start_ms..=row.window.end_ms).contains(&input.time_ms) {
                    if input.time_ms + 1 == row.window.start_ms {
                        row.step = input.step;
                    }
                } else if is_on_time(&input) {
                    row.add(input);
                } else {
                    row.optional += &input.value;
                    row.step = input.step;
                }
            }
        }
        rows
    }

    /// A record merges only the sessions that are still open, so this tries each stream time that it can have met.
    fn check_sessions(&self) -> Verdict {
        let mut outcomes = vec![Vec::<Row>::new()];
        for input in self.entries(Role::Input) {
            let (least_ms, most_ms) = (self.clock.least_at(input), self.clock.most_at(input));
            let is_reported = !self.clock.reports_of(input).is_empty();
            for rows in std::mem::take(&mut outcomes) {
                let closes = rows.iter().map(|row| self.windows.close_ms(row.window.end_ms));
                for time_ms in closes.chain([least_ms, most_ms]) {
                    let merged = self.merge(&rows, input, time_ms.clamp(least_ms, most_ms));
                    if merged.is_none() == is_reported && !outcomes.contains(merged.as_ref().unwrap_or(&rows)) {
                        outcomes.push(merged.unwrap_or_else(|| rows.clone()));
                    }
                }
            }
            if outcomes.is_empty() {
                return Err(format!(
                    "{input} was wrongly {}",
                    if is_reported { "dropped" } else { "accepted" }
                ));
            }
        }
        outcomes
            .iter()
            .map(|rows| self.check_results(rows))
            .reduce(Result::or)
            .unwrap()
    }

    /// Returns the sessions after a record, or `None` if it is late.
    fn merge(&self, rows: &[Row], input: &Entry, stream_ms: i64) -> Option<Vec<Row>> {
        let (gap_ms, time_ms) = (self.windows.size * TICK_MS, input.time_ms);
        let is_open = |row: &Row| stream_ms < self.windows.close_ms(row.window.end_ms);
        let (mut session, mut others) = (Row::new(Window::new(time_ms, time_ms)), Vec::new());
        session.add(input);
        for row in rows {
            if is_open(row) && (row.window.start_ms - gap_ms..=row.window.end_ms + gap_ms).contains(&time_ms) {
                session.units = concat(&session.units, &row.units);
                session.window.start_ms = session.window.start_ms.min(row.window.start_ms);
                session.window.end_ms = session.window.end_ms.max(row.window.end_ms);
            } else {
                others.push(row.clone());
            }
        }
        is_open(&session).then(|| [others, vec![session]].concat())
    }

    fn check_results(&self, rows: &[Row]) -> Verdict {
        let mut rows = rows.to_vec();
        // Any other window must end as deleted.
        for result in self.entries(Role::Result) {
            if !rows.iter().any(|row| row.window == result.window) {
                rows.push(Row::new(result.window));
            }
        }
        rows.iter().try_for_each(|row| self.check_row(row))
    }

    fn check_row(&self, row: &Row) -> Verdict {
        let results = Vec::from_iter(self.entries(Role::Result).filter(|result| result.window == row.window));
        let close_ms = self.windows.close_ms(row.window.end_ms);
        let is_owed = match (self.windows.emit, &results[..]) {
            (Emit::Updates, _) => true,
            (Emit::Limited, _) => {
                let last_ms = self.clock.case.steps[row.step].now_ms;
                self.clock.is_owed(self.key, last_ms + LONG_PAUSE_MS / 2)
            }
            (_, []) => self.clock.is_owed(self.key, close_ms),
            (_, [result]) => {
                self.clock.check_emission(result, row.step, close_ms)?;
                true
            }
            (_, [_, second, ..]) => return Err(format!("{second} is a second final result")),
        };
        let (actual, allowed) = (
            results.last().map_or("", |result| &result.value),
            concat(&row.units, &row.optional),
        );
        let includes = |all: &str, part: &str| without(part.as_bytes(), all.as_bytes()).is_empty();
        if is_owed && !(includes(actual, &row.units) && includes(&allowed, actual)) {
            let (key, start, units) = (self.key, ticks(row.window.start_ms), &row.units);
            return Err(format!(
                "the window of key {key} from {start} has {actual:?} instead of {units:?}"
            ));
        }
        Ok(())
    }
}
