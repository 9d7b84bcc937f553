//! The bounds that the guide gives for an operator's stream time. They follow from the script, not from the engine's clocks.

use super::Verdict;
use super::case::{Case, LONG_PAUSE_MS, Order, Unit};
use super::operator::{DAY, Emit, Operator, Shape, TICK_MS, Wall, Windows};
use super::trace::{Entry, Role, Trace, ticks};

pub(super) struct Clock<'c> {
    pub(super) case: &'c Case,
    /// The operator's index.
    pub(super) at: usize,
    trace: &'c Trace,
    /// The sum of the delays upstream, by which stream time must stay behind the input.
    pub(super) hold_ms: i64,
    /// How far it may stay behind.
    pub(super) longest_hold_ms: i64,
}

fn highest(times: impl Iterator<Item = i64>) -> i64 {
    times.max().unwrap_or(-1)
}

impl<'c> Clock<'c> {
    pub(super) fn new(case: &'c Case, trace: &'c Trace, at: usize) -> Self {
        let (mut hold_ms, mut margin_ms) = (0, 0);
        for operator in &case.operators[..at] {
            hold_ms += operator.delay_ms();
            if let Operator::Window(windows) = operator
                && windows.is_final()
                && matches!(windows.shape, Shape::Calendar | Shape::Zoned)
            {
                // A change of a zone's offset can repeat a whole day.
                margin_ms += DAY * TICK_MS;
            }
        }
        Clock {
            case,
            at,
            trace,
            hold_ms,
            longest_hold_ms: hold_ms + margin_ms,
        }
    }

    pub(super) fn entries(&self, role: Role) -> impl Iterator<Item = &'c Entry> + use<'c> {
        self.trace.of(self.at, role)
    }

    /// Returns the input of the task that has `key`.
    fn inputs(&self, key: usize) -> impl Iterator<Item = &Entry> {
        let inputs = self.entries(Role::Input).chain(self.entries(Role::Right));
        inputs.filter(move |entry| self.case.share_partition(entry.key, key))
    }

    /// Returns the late records that the operator has reported between this input record and the next.
    pub(super) fn reports_of(&self, input: &Entry) -> Vec<&'c Entry> {
        let later = self.trace.entries[input.index + 1..].iter();
        later
            .filter(|entry| entry.operator == self.at && entry.key == input.key && entry.role != Role::Result)
            .take_while(|entry| entry.role == Role::Late)
            .collect()
    }

    /// Returns whether an input's records must close the operator's windows.
    fn must_follow(&self, input: usize) -> bool {
        self.case.order != Order::EventTime || (self.case.is_in_chain(input) && input <= self.at + 1)
    }

    /// Returns whether they may. Inputs that meet in a later operator share their time.
    fn may_follow(&self, input: usize) -> bool {
        self.case.order != Order::EventTime || self.case.is_in_chain(input)
    }

    /// Returns the source time that the chosen inputs had reached when a unit was processed. A backlog is processed in order.
    pub(super) fn passed_ms(&self, unit: &Unit, is_chosen: impl Fn(usize) -> bool) -> i64 {
        let earlier = self
            .case
            .units
            .iter()
            .filter(|other| other.step < unit.step && is_chosen(other.input));
        highest(earlier.map(|other| other.source_ms)).max(unit.source_ms)
    }

    /// Returns the time up to which the wall clock may have closed windows before a step.
    fn wall_ms(&self, key: usize, before_step: usize) -> i64 {
        let Case { operators, steps, .. } = self.case;
        let Operator::Window(Windows { wall, grace, .. }) = operators[self.at] else {
            return -1;
        };
        let (Wall::WhenIdle(lag) | Wall::Always(lag)) = wall else {
            return -1;
        };
        for step in (0..before_step).rev() {
            let time_ms = steps[step].now_ms - lag * TICK_MS;
            let is_busy = self
                .inputs(key)
                .any(|entry| entry.step < step && steps[entry.step].now_ms > time_ms);
            if !is_busy || wall == Wall::Always(lag) {
                // The grace period counts towards the delays upstream.
                return time_ms - (self.hold_ms - grace * TICK_MS).max(0);
            }
        }
        -1
    }

    /// Returns the lowest stream time that a record can have met.
    pub(super) fn least_at(&self, record: &Entry) -> i64 {
        if self.case.order == Order::Arrival {
            let seen = self.inputs(record.key).filter(|entry| entry.index <= record.index);
            return highest(seen.map(|entry| entry.time_ms));
        }
        highest(self.case.units_in(&record.value).map(|unit| unit.source_ms)) - self.longest_hold_ms
    }

    /// Returns the highest. Only the delay of a sender counts against a record, and not its wait in an operator upstream.
    pub(super) fn most_at(&self, record: &Entry) -> i64 {
        let mut time_ms = self.least_at(record).max(record.time_ms);
        let mut hold_ms = self.hold_ms;
        for operator in &self.case.operators[..self.at] {
            // In log-time order, a time limit counts from the write. It therefore leaves a delayed sender no extra time.
            if self.case.order == Order::LogTime && matches!(operator, Operator::Window(it) if it.emit == Emit::Limited)
            {
                hold_ms -= operator.delay_ms();
            }
        }
        for unit in self.causes_of(record) {
            time_ms = time_ms.max(self.wall_ms(record.key, unit.step));
            if self.case.order != Order::Arrival {
                time_ms = time_ms.max(self.passed_ms(unit, |input| self.may_follow(input)) - hold_ms);
            }
        }
        time_ms
    }

    /// Returns the units that can have triggered a record. A unit also creates the sliding window that starts just after it.
    pub(super) fn causes_of(&self, record: &Entry) -> Vec<&'c Unit> {
        let is_cause = |unit: &&Unit| {
            let creates_window = |operator: &Operator| match operator {
                Operator::Window(it) if it.shape == Shape::Sliding => !it.is_final() || unit.event_ms < record.time_ms,
                _ => false,
            };
            let has_entered = unit.step <= record.step && self.case.is_in_chain(unit.input);
            record.value.contains(unit.letter)
                || (has_entered && self.case.operators[..self.at].iter().any(creates_window))
        };
        self.case.units.iter().filter(is_cause).collect()
    }

    /// Returns stream time at the end of a step, apart from closing by the wall clock.
    fn after(&self, key: usize, step: usize, hold_ms: i64, follows: fn(&Self, usize) -> bool) -> i64 {
        match self.case.order {
            Order::Arrival => highest(
                self.inputs(key)
                    .filter(|entry| entry.step <= step)
                    .map(|entry| entry.time_ms),
            ),
            Order::LogTime => self.case.steps[step].now_ms - hold_ms,
            Order::EventTime => {
                let units = self
                    .case
                    .units
                    .iter()
                    .filter(|unit| unit.step <= step && follows(self, unit.input));
                highest(units.map(|unit| unit.source_ms)) - hold_ms
            }
        }
    }

    /// Returns whether stream time must have reached `time_ms` by the end of a step.
    fn has_reached(&self, key: usize, step: usize, time_ms: i64) -> bool {
        let Case {
            operators,
            steps,
            idle_step,
            ..
        } = self.case;
        let mut chain = operators[..=self.at].iter();
        let needs_no_input = chain.all(|it| it.wall() != Wall::Never || it.delay_ms() == 0);
        (needs_no_input && step >= *idle_step && time_ms <= steps[*idle_step].now_ms - LONG_PAUSE_MS)
            || time_ms <= self.after(key, step, self.longest_hold_ms, Self::must_follow)
    }

    /// Returns whether a result that is due at this stream time must be in the trace.
    pub(super) fn is_owed(&self, key: usize, due_ms: i64) -> bool {
        self.has_reached(key, self.case.steps.len() - 1, due_ms)
    }

    /// Checks that a result, whose last input arrived in `input_step`, was emitted when it was due.
    pub(super) fn check_emission(&self, result: &Entry, input_step: usize, due_ms: i64) -> Verdict {
        let most_ms = self.after(result.key, result.step, self.hold_ms, Self::may_follow);
        if most_ms.max(self.wall_ms(result.key, result.step + 1)) < due_ms {
            return Err(format!("{result} was emitted before {}", ticks(due_ms)));
        }
        if result.step > input_step && self.has_reached(result.key, result.step - 1, due_ms) {
            return Err(format!("{result} was overdue in step {}", result.step));
        }
        Ok(())
    }

    /// Checks that a record can have missed a window that closes at this stream time.
    pub(super) fn check_late(&self, record: &Entry, close_ms: i64) -> Verdict {
        if self.most_at(record) < close_ms {
            return Err(format!("{record} was dropped as late before {}", ticks(close_ms)));
        }
        Ok(())
    }
}
