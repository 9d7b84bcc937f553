//! A generated case: settings, a tree of stages, and a script of writes and restarts.

use fastrand::Rng;
use streams_dsl::prelude::*;

pub(super) use super::super::operator::{TICK_MS, pick};

pub(super) const START_MS: i64 = 1_000 * TICK_MS;
/// Longer than the sum of the delays on any path.
pub(super) const LONG: i64 = 100;
pub(super) const KEYS: [&str; 3] = ["acme", "zeta", "bob"];

/// A number of ticks, before and after the [`Action::Redeploy`].
pub(super) type Ticks = [i64; 2];

#[derive(Clone, Debug)]
pub(super) struct Stage {
    pub(super) operator: Operator,
    /// Earlier stages. Those of a [`Table`] are in the order of its aggregations.
    pub(super) inputs: Vec<usize>,
}

#[derive(Clone, Debug)]
pub(super) enum Operator {
    Source,
    Merge,
    Rekey([usize; 3]),
    /// `process_values` without stores.
    Forward,
    /// A processor that buffers each record for its declared delay.
    Hold(i64),
    /// Fails for the values that contain one of every five letters.
    Fail(u8),
    Deduplicate {
        scope: Scope,
        within: Ticks,
        grace: Ticks,
    },
    /// A join with a versioned table, whose rows can pass a repartition topic.
    Price {
        history: Ticks,
        is_rekeyed: bool,
        is_left: bool,
    },
    /// An outer join of two streams, whose records match within one tick. No stage reads it.
    StreamJoin {
        grace: Ticks,
    },
    /// With `is_regrouped`, a grouped table also adds up the rows.
    Windows {
        shape: Shape,
        table: Table,
        is_regrouped: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Scope {
    /// `drop_duplicates`. The others use the value as the id.
    Key,
    PerKey,
    AcrossKeys,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Shape {
    Tumbling,
    Hopping,
    Sliding,
    Session,
    Calendar,
}

#[derive(Clone, Debug)]
pub(super) enum Table {
    Updating(Ticks),
    OnClose(Ticks),
    Cogroup(Ticks),
    Suppressed(Box<Table>),
    Mapped { table: Box<Table>, is_stored: bool },
    Filtered { table: Box<Table>, is_stored: bool },
    Joined(Box<Table>, Box<Table>),
}

impl Table {
    pub(super) fn is_final(&self) -> bool {
        match self {
            Table::Updating(_) | Table::Cogroup(_) => false,
            Table::OnClose(_) | Table::Suppressed(_) => true,
            Table::Mapped { table, .. } | Table::Filtered { table, .. } => table.is_final(),
            Table::Joined(left, right) => left.is_final() && right.is_final(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Action {
    /// Writes the step's records as one backlog.
    Write,
    /// Restarts on an empty disk.
    Restart {
        compacts: bool,
    },
    /// Restarts with the second value of each [`Ticks`].
    Redeploy,
    CrashAfter(usize),
}

/// An input record. Its value is a unit, a price, or empty if it only advances time.
#[derive(Clone, Debug)]
pub(super) struct Sent {
    pub(super) stage: usize,
    pub(super) step: usize,
    pub(super) key: usize,
    pub(super) value: String,
    pub(super) event_ms: i64,
    pub(super) written_ms: i64,
}

#[derive(Clone)]
pub(super) struct Case {
    pub(super) order: ProcessingOrder,
    pub(super) partitions: i32,
    pub(super) cache_bytes: usize,
    /// Whether its tasks read their state ahead.
    pub(super) has_slow_disk: bool,
    /// Whether each record is committed separately.
    pub(super) commits_each: bool,
    pub(super) stages: Vec<Stage>,
    /// Each action, and the wall clock at its end.
    pub(super) steps: Vec<(Action, i64)>,
    pub(super) sent: Vec<Sent>,
    /// Whether all input is in order and on time.
    is_orderly: bool,
    is_redeployed: bool,
}

impl Case {
    pub(super) fn generate(seed: u64) -> Self {
        use ProcessingOrder::{Arrival, EventTime, LogTime};
        let random = &mut Rng::with_seed(seed);
        let mut case = Case {
            order: pick(random, &[EventTime, EventTime, EventTime, LogTime, Arrival]),
            partitions: pick(random, &[1, 1, 2, 2, 2, 3]),
            cache_bytes: pick(random, &[0, 600, 1 << 20, 1 << 20]),
            has_slow_disk: seed % 2 == 1,
            commits_each: random.u8(..16) == 0,
            stages: Vec::new(),
            steps: Vec::new(),
            sent: Vec::new(),
            is_orderly: random.u8(..3) == 0,
            is_redeployed: random.u8(..3) == 0,
        };
        let depth = random.u8(1..=3);
        let last = case.add_windows(random, depth, true);
        if random.u8(..5) == 0 {
            let mut inputs = vec![random.usize(..last), case.add_stream(random, 0)];
            random.shuffle(&mut inputs);
            let grace = case.ticks(random, &[0, 1, 4]);
            case.add(Operator::StreamJoin { grace }, inputs);
        }
        // The start rejects this combination, and names event-time order.
        if case.order == Arrival && case.stages.iter().any(|stage| case.combines_held_records(stage)) {
            case.order = EventTime;
        }
        case.add_traffic(random);
        case.add_ending();
        case
    }

    /// Returns the same input on another number of partitions, if it must give the same totals.
    pub(super) fn with_other_partitions(&self) -> Option<Case> {
        (self.is_orderly && !self.is_redeployed && self.order != ProcessingOrder::Arrival).then(|| Case {
            partitions: self.partitions % 3 + 1,
            ..self.clone()
        })
    }

    /// Returns whether a stage's output can be older than the input that the application has reached.
    pub(super) fn is_delayed(&self, at: usize) -> bool {
        let Stage { operator, inputs } = &self.stages[at];
        matches!(operator, Operator::Hold(_) | Operator::Windows { .. }) || inputs.iter().any(|at| self.is_delayed(*at))
    }

    fn combines_held_records(&self, stage: &Stage) -> bool {
        matches!(stage.operator, Operator::Windows { .. }) && stage.inputs.len() > 1 && self.follows_hold(stage)
    }

    fn follows_hold(&self, stage: &Stage) -> bool {
        matches!(stage.operator, Operator::Hold(_))
            || stage.inputs.iter().any(|at| self.follows_hold(&self.stages[*at]))
    }

    pub(super) fn redeploy_step(&self) -> Option<usize> {
        self.steps.iter().position(|(action, _)| *action == Action::Redeploy)
    }

    pub(super) fn partition(&self, key: usize) -> i32 {
        streams_core::murmur2::partition_for_key(KEYS[key].as_bytes(), self.partitions)
    }

    fn add(&mut self, operator: Operator, inputs: Vec<usize>) -> usize {
        self.stages.push(Stage { operator, inputs });
        self.stages.len() - 1
    }

    fn ticks(&self, random: &mut Rng, choices: &[i64]) -> Ticks {
        let (first, second) = (pick(random, choices), pick(random, choices));
        [first, if self.is_redeployed { second } else { first }]
    }

    fn rekey(random: &mut Rng) -> Operator {
        Operator::Rekey([(); 3].map(|()| random.usize(..3)))
    }

    fn add_stream(&mut self, random: &mut Rng, depth: u8) -> usize {
        if depth == 0 || self.stages.len() > 4 {
            return self.add(Operator::Source, Vec::new());
        }
        let kind = random.u8(..15);
        if kind < 4 {
            return self.add_windows(random, depth - 1, false);
        }
        let mut inputs = vec![self.add_stream(random, depth - 1)];
        let operator = match kind {
            4 => {
                inputs.push(self.add_stream(random, 0));
                Operator::Merge
            }
            5 => Operator::Forward,
            6 => Operator::Hold(random.i64(1..=3)),
            7 => Self::rekey(random),
            8 | 9 => Operator::Fail(random.u8(..5)),
            10 | 11 => Operator::Deduplicate {
                scope: pick(random, &[Scope::Key, Scope::PerKey, Scope::AcrossKeys]),
                within: self.ticks(random, &[1, 3]),
                grace: self.ticks(random, &[0, 1, 4]),
            },
            // A table's history must cover the delay of the stream.
            _ => Operator::Price {
                history: self.ticks(random, if self.is_delayed(inputs[0]) { &[40, 50] } else { &[1, 4] }),
                is_left: random.bool(),
                is_rekeyed: random.bool(),
            },
        };
        self.add(operator, inputs)
    }

    /// Only the last stage can emit updates, which the next one would count twice.
    fn add_windows(&mut self, random: &mut Rng, depth: u8, is_last: bool) -> usize {
        use Shape::{Calendar, Hopping, Session, Sliding, Tumbling};
        let shape = pick(random, &[Tumbling, Tumbling, Hopping, Sliding, Session, Calendar]);
        // The sides of a join have different sliding windows.
        let joins = if shape == Sliding {
            0
        } else {
            pick(random, &[0, 0, 1, 1, 2])
        };
        let mut count = 0;
        let mut table = self.table(random, joins, &mut count);
        if !table.is_final() && (!is_last || random.u8(..3) == 0) {
            table = Table::Suppressed(Box::new(table));
        }
        let mut inputs = vec![self.add_stream(random, depth)];
        while inputs.len() < count {
            inputs.push(match random.u8(..4) {
                0 => inputs[0],
                1 => self.add_stream(random, depth),
                _ => self.add_stream(random, 0),
            });
        }
        inputs.rotate_left(random.usize(..count));
        let is_regrouped = is_last && random.u8(..3) == 0;
        let at = self.add(
            Operator::Windows {
                shape,
                table,
                is_regrouped,
            },
            inputs,
        );
        match random.u8(..4) {
            0 if !is_last => self.add(Self::rekey(random), vec![at]),
            _ => at,
        }
    }

    /// Adds the number of the table's inputs to `count`.
    fn table(&self, random: &mut Rng, joins: u8, count: &mut usize) -> Table {
        let mut table = if joins > 0 {
            let left = random.u8(..joins);
            let [left, right] = [left, joins - 1 - left].map(|joins| Box::new(self.table(random, joins, count)));
            Table::Joined(left, right)
        } else {
            let (grace, kind) = (self.ticks(random, &[0, 0, 1, 4]), random.u8(..6));
            *count += if kind == 0 { 2 } else { 1 };
            match kind {
                0 => Table::Cogroup(grace),
                1..4 => Table::Updating(grace),
                _ => Table::OnClose(grace),
            }
        };
        if !table.is_final() && random.u8(..3) == 0 {
            table = Table::Suppressed(Box::new(table));
        }
        let is_stored = random.bool();
        match random.u8(..8) {
            0 => Table::Mapped {
                table: Box::new(table),
                is_stored,
            },
            1 => Table::Filtered {
                table: Box::new(table),
                is_stored,
            },
            _ => table,
        }
    }

    fn now_ms(&self) -> i64 {
        self.steps.last().map_or(START_MS, |(_, now_ms)| *now_ms)
    }

    /// Returns the stages that read a topic.
    fn readers(&self) -> Vec<usize> {
        let reads = |at: &usize| matches!(self.stages[*at].operator, Operator::Source | Operator::Price { .. });
        (0..self.stages.len()).filter(reads).collect()
    }

    fn add_traffic(&mut self, random: &mut Rng) {
        // The first backlog was written before the start, and can be older than any history.
        let (mut now_ms, age) = (START_MS, pick(random, &[0, 0, 12, 70]));
        let is_live = self.order == ProcessingOrder::LogTime;
        let mut old_ms = START_MS - if is_live { 0 } else { age * TICK_MS };
        for _ in 0..random.u8(1..=6) {
            let pause_ms = pick(random, &[1, TICK_MS / 2, TICK_MS]);
            (now_ms, old_ms) = (now_ms + pause_ms, old_ms + pause_ms);
            self.send(random, old_ms, now_ms);
        }
        self.steps.push((Action::Write, now_ms));
        let mut redeploy_at = self.is_redeployed.then(|| random.usize(4..12));
        while self.sent.len() < 14 {
            let action = match random.u8(..12) {
                _ if redeploy_at.take_if(|at| *at <= self.sent.len()).is_some() => Action::Redeploy,
                0 | 1 => Action::Restart {
                    compacts: random.bool(),
                },
                2 => Action::CrashAfter(random.usize(1..=4)),
                _ => Action::Write,
            };
            for _ in 0..pick(random, &[1, 1, 1, 4]) * u8::from(action == Action::Write) {
                let to_tick_ms = TICK_MS - now_ms % TICK_MS;
                now_ms += pick(
                    random,
                    &[1, 1, 1, (to_tick_ms - 1).max(1), to_tick_ms, TICK_MS, 3 * TICK_MS],
                );
                let delay = if self.is_orderly {
                    0
                } else {
                    pick(random, &[0, 0, 0, 1, 2, 6])
                };
                self.send(random, now_ms - delay * TICK_MS, now_ms);
            }
            self.steps.push((action, now_ms));
        }
    }

    fn send(&mut self, random: &mut Rng, event_ms: i64, written_ms: i64) {
        let (stage, key) = (pick(random, &self.readers()), pick(random, &[0, 0, 0, 1, 1, 2]));
        let (step, number) = (self.steps.len(), u8::try_from(self.sent.len()).unwrap());
        let value = char::from(b'a' + number).to_string();
        let mut sent = Sent {
            stage,
            step,
            key,
            value,
            event_ms,
            written_ms,
        };
        let earlier = self.sent.iter().rfind(|sent| sent.stage == stage);
        match (&self.stages[stage].operator, earlier, random.u8(..16)) {
            (Operator::Price { .. }, _, kind) => {
                sent.value = number.to_string();
                sent.event_ms += if kind < 4 { random.i64(1..=3) * TICK_MS } else { 0 };
            }
            (_, _, 0) if !self.is_orderly => sent.event_ms = written_ms + 2 * TICK_MS,
            // A record is sent again with its time, or with a new time and key.
            (_, Some(earlier), 1 | 2) if !self.is_orderly => {
                sent = Sent {
                    step,
                    written_ms,
                    ..earlier.clone()
                }
            }
            (_, Some(earlier), 3 | 4) => sent.value.clone_from(&earlier.value),
            _ => {}
        }
        self.sent.push(sent);
    }

    /// Closes all windows. In arrival order, each round passes one operator that buffers records.
    fn add_ending(&mut self) {
        let (rounds, keys) = match self.order {
            ProcessingOrder::Arrival => (1 + self.stages.iter().filter(|it| it.buffers()).count(), KEYS.len()),
            ProcessingOrder::LogTime => (1, 0),
            _ => (1, 1),
        };
        for _ in 0..rounds {
            let (step, now_ms) = (self.steps.len(), self.now_ms() + 2 * LONG * TICK_MS);
            for stage in (0..self.stages.len()).filter(|at| matches!(self.stages[*at].operator, Operator::Source)) {
                let (event_ms, written_ms) = (now_ms, now_ms);
                let closing = |key| Sent {
                    stage,
                    step,
                    key,
                    value: String::new(),
                    event_ms,
                    written_ms,
                };
                self.sent.extend((0..keys).map(closing));
            }
            self.steps.push((Action::Write, now_ms));
            // A silent input of a join or cogroup follows the others after a minute.
            for minutes in (1..=3).filter(|_| self.order == ProcessingOrder::Arrival) {
                self.steps.push((Action::Write, now_ms + minutes * 60_000));
            }
        }
    }

    /// Returns whether the record at this index must not be late: it is on time, and in order within its partition.
    pub(super) fn is_punctual(&self, at: usize) -> bool {
        let sent = &self.sent[at];
        let mut earlier = self.sent[..at]
            .iter()
            .filter(|it| it.stage == sent.stage && self.partition(it.key) == self.partition(sent.key));
        let is_on_time = sent.event_ms >= sent.written_ms;
        match self.order {
            ProcessingOrder::Arrival => false,
            ProcessingOrder::LogTime => is_on_time,
            _ => (is_on_time || sent.step == 0) && earlier.all(|it| it.event_ms.min(it.written_ms) <= sent.event_ms),
        }
    }
}

impl Stage {
    fn buffers(&self) -> bool {
        matches!(self.operator, Operator::Hold(_) | Operator::Windows { .. })
    }
}
