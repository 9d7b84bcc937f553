//! A generated case: settings, a chain of operators, and a script of writes, pauses and restarts.

use fastrand::Rng;

use super::operator::{Lookup, Operator, TICK_MS, Wall, pick};

pub(super) const START_MS: i64 = 100 * TICK_MS;
/// Longer than the delays of any five operators.
pub(super) const LONG_PAUSE_MS: i64 = 100 * TICK_MS;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Order {
    Arrival,
    EventTime,
    LogTime,
}

pub(super) const ORDERS: [Order; 3] = [Order::Arrival, Order::EventTime, Order::LogTime];
/// The default order gets most of the cases.
const WEIGHTED_ORDERS: [Order; 5] = [
    Order::Arrival,
    Order::EventTime,
    Order::EventTime,
    Order::LogTime,
    Order::EventTime,
];

#[derive(Debug)]
pub(super) struct Settings {
    /// Of every input. With two, each key has its own.
    pub(super) partitions: u8,
    pub(super) cache_bytes: usize,
    pub(super) packing: bool,
}

pub(super) struct Case {
    pub(super) order: Order,
    pub(super) settings: Settings,
    pub(super) operators: Vec<Operator>,
    pub(super) steps: Vec<Step>,
    pub(super) units: Vec<Unit>,
    /// The step by which all input has been idle for long enough that the wall clock has closed every window that it can.
    pub(super) idle_step: usize,
}

/// After each step, the application runs until it has nothing to do.
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub(super) action: Action,
    /// The wall clock at the end of the step.
    pub(super) now_ms: i64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Action {
    /// Writes the step's units as one backlog.
    Write,
    Pause,
    /// Restarts on an empty disk.
    Restart,
    /// Plans a crash in the middle of a transaction, after this number of records.
    CrashAfter(u8),
}

/// An input record.
#[derive(Clone, Copy, Debug)]
pub(super) struct Unit {
    pub(super) letter: char,
    /// 0 is the start of the chain, and `n + 1` is the table or the other stream of operator `n`.
    pub(super) input: usize,
    pub(super) key: usize,
    pub(super) step: usize,
    pub(super) event_ms: i64,
    pub(super) written_ms: i64,
    pub(super) source_ms: i64,
}

impl Case {
    pub(super) fn generate(seed: u64) -> Self {
        let random = &mut Rng::with_seed(seed);
        let mut case = Case {
            order: pick(random, &WEIGHTED_ORDERS),
            settings: Settings {
                partitions: random.u8(1..=2),
                cache_bytes: pick(random, &[0, 600, 1 << 20, 1 << 20]),
                packing: random.bool(),
            },
            operators: Vec::new(),
            steps: Vec::new(),
            units: Vec::new(),
            idle_step: 0,
        };
        let length = pick(random, &[2, 2, 2, 3, 3, 4, 5]);
        while case.operators.len() < length {
            let operator = Operator::generate(random);
            if !operator.multiplies() || case.operators.iter().filter(|it| it.multiplies()).count() < 2 {
                case.operators.push(operator);
            }
        }
        case.add_traffic(random);
        case.add_ending();
        case
    }

    fn add_traffic(&mut self, random: &mut Rng) {
        let mut senders = vec![0, 0];
        for (at, operator) in self.operators.iter().enumerate() {
            if !matches!(
                operator,
                Operator::Window(_) | Operator::Pairs | Operator::Repartition { .. }
            ) {
                senders.push(at + 1);
            }
        }
        // The event time that each input's sender has reached. Some start with a delay.
        let mut reached_ms = [(); 6].map(|()| START_MS - pick(random, &[0, 0, 2, 9]) * TICK_MS);
        while self.units.len() < 10 {
            match random.u8(..16) {
                0 => self.add_step(Action::Restart, 0),
                1 => self.add_step(Action::CrashAfter(random.u8(1..=4)), 0),
                2..7 => self.add_step(Action::Pause, pick(random, &[1, 1, 1, 2, 3, 8]) * TICK_MS),
                _ => {
                    // Time can pass while the application is down.
                    let mut down_ms = 0;
                    for _ in 0..pick(random, &[1, 1, 1, 4]) {
                        down_ms += pick(random, &[0, 0, 0, 1]) * TICK_MS;
                        let (input, written_ms) = (pick(random, &senders), self.now_ms() + down_ms);
                        let progress_ms = pick(random, &[0, 1, 1, 1, 2, 20]) * TICK_MS;
                        reached_ms[input] = written_ms.min(reached_ms[input] + progress_ms);
                        let disorder_ms = pick(random, &[0, 0, 0, 0, 1, 1, TICK_MS - 1, TICK_MS, 3 * TICK_MS]);
                        self.add_unit(
                            input,
                            pick(random, &[0, 0, 1]),
                            reached_ms[input] - disorder_ms,
                            written_ms,
                        );
                    }
                    self.add_step(Action::Write, down_ms);
                }
            }
        }
    }

    /// Closes the windows, first by the wall clock and then by records.
    fn add_ending(&mut self) {
        for _ in 0..=self.operators.iter().filter(|it| it.wall() != Wall::Never).count() {
            self.add_step(Action::Pause, LONG_PAUSE_MS);
        }
        self.idle_step = self.steps.len() - 1;
        let (rounds, keys) = match self.order {
            Order::Arrival => (self.operators.iter().filter(|it| it.delay_ms() > 0).count(), 2),
            Order::EventTime => (1, 1),
            Order::LogTime => (0, 0),
        };
        for _ in 0..rounds {
            let time_ms = self.now_ms() + LONG_PAUSE_MS;
            for key in 0..keys {
                self.add_unit(0, key, time_ms, time_ms);
            }
            self.add_step(Action::Write, LONG_PAUSE_MS);
        }
    }

    fn now_ms(&self) -> i64 {
        self.steps.last().map_or(START_MS, |step| step.now_ms)
    }

    fn add_step(&mut self, action: Action, duration_ms: i64) {
        self.steps.push(Step {
            action,
            now_ms: self.now_ms() + duration_ms,
        });
    }

    /// Adds a unit to the next step.
    fn add_unit(&mut self, input: usize, key: usize, mut event_ms: i64, written_ms: i64) {
        let mut source_ms = if self.order == Order::LogTime {
            written_ms
        } else {
            event_ms
        };
        for earlier in &self.units {
            if earlier.input == input && self.share_partition(earlier.key, key) {
                source_ms = source_ms.max(earlier.source_ms);
            }
        }
        if input > 0
            && let Operator::Lookup(Lookup {
                history: Some(history), ..
            }) = self.operators[input - 1]
        {
            // The table accepts every update.
            for earlier in self
                .units
                .iter()
                .filter(|unit| unit.input == input && self.share_partition(unit.key, key))
            {
                event_ms = event_ms.max(earlier.event_ms - history * TICK_MS);
            }
        }
        let letter = ('a'..='z').nth(self.units.len()).unwrap();
        self.units.push(Unit {
            letter,
            input,
            key,
            step: self.steps.len(),
            event_ms,
            written_ms,
            source_ms,
        });
    }

    pub(super) fn share_partition(&self, key: usize, other: usize) -> bool {
        self.settings.partitions == 1 || key == other
    }

    pub(super) fn units_in(&self, value: &str) -> impl Iterator<Item = &Unit> {
        self.units.iter().filter(move |unit| value.contains(unit.letter))
    }

    /// Returns whether the records of an input flow into the chain.
    pub(super) fn is_in_chain(&self, input: usize) -> bool {
        input == 0 || matches!(self.operators[input - 1], Operator::Merge | Operator::Join(_))
    }
}
