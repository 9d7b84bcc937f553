//! A generated case: settings, two versions of a chain, and a script with the deploy of the second.

use fastrand::Rng;
use streams_core::test_driver::OnOwed;
use streams_dsl::prelude::*;

pub(super) use super::super::operator::{TICK_MS, pick};

pub(super) const START_MS: i64 = 1_000 * TICK_MS;
pub(super) const KEYS: [&str; 3] = ["acme", "zeta", "bob"];
/// The number of variants of [`Operator`].
pub(super) const KINDS: usize = 15;
/// Every step has a lower id.
pub(super) const IDS: u8 = 5;

/// Each passes every unit on exactly once. Durations are in ticks.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Operator {
    Forward,
    /// Two branches that are merged again.
    Split,
    /// One record for each unit.
    FlatMap,
    Rekey([usize; 3]),
    /// A processor that keeps each record in a timer.
    Hold(i64),
    /// Some records fail once.
    Retry,
    Async,
    Deduplicate(i64),
    GlobalJoin,
    TableJoin {
        grace: Option<i64>,
    },
    AsOfJoin {
        grace: Option<i64>,
    },
    /// The other stream has no matches.
    StreamJoin {
        is_outer: bool,
        size: i64,
        grace: i64,
    },
    ForeignKeyJoin,
    CountWindows(u32),
    Windows(Windows),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Windows {
    pub(super) shape: Shape,
    /// For sessions, the gap. Hopping windows advance by this, and are twice as long.
    pub(super) size: i64,
    pub(super) grace: i64,
    pub(super) emit: Emit,
    pub(super) closes_when_idle: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Shape {
    Tumbling,
    Session,
    Calendar,
    Hopping,
    Sliding,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Emit {
    OnClose,
    Suppressed,
    Collected,
    Updates,
    /// Updates, suppressed for one tick.
    Limited,
}

/// The end of the chain, whose output both versions have.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Total {
    Running {
        parts: Option<u32>,
        is_limited: bool,
    },
    /// With `is_regrouped`, a grouped table also adds up the windows.
    Windows {
        windows: Windows,
        is_regrouped: bool,
    },
}

/// An operator, and the number in the names of its stores and topics.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Step {
    pub(super) id: u8,
    pub(super) operator: Operator,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Version {
    pub(super) steps: Vec<Step>,
    pub(super) total: Total,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Edit {
    Add,
    Remove,
    Exchange,
    /// A step gets other parameters, and keeps its names.
    Change,
    ChangeTotal,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Action {
    Send { key: usize, unit: char, event_ms: i64 },
    Wait(i64),
    Restart,
    CrashAfter(usize),
    Deploy(OnOwed),
}

pub(super) struct Case {
    pub(super) order: ProcessingOrder,
    pub(super) partitions: i32,
    pub(super) cache_bytes: usize,
    pub(super) keeps_disk: bool,
    pub(super) versions: [Version; 2],
    pub(super) edit: Edit,
    pub(super) script: Vec<Action>,
    /// Whether all input is on time.
    pub(super) is_orderly: bool,
}

impl Operator {
    fn generate(random: &mut Rng) -> Self {
        let kind = random.usize(..KINDS + 5);
        Self::of_kind(random, kind)
    }

    fn of_kind(random: &mut Rng, kind: usize) -> Self {
        let grace = pick(random, &[None, Some(1), Some(3)]);
        match kind {
            0 => Operator::Forward,
            1 => Operator::Split,
            2 => Operator::FlatMap,
            3 => Operator::Rekey([(); 3].map(|()| random.usize(..3))),
            4 => Operator::Hold(random.i64(1..=3)),
            5 => Operator::Retry,
            6 => Operator::Async,
            7 => Operator::Deduplicate(random.i64(1..=3)),
            8 => Operator::GlobalJoin,
            9 => Operator::TableJoin { grace },
            10 => Operator::AsOfJoin { grace },
            11 => Operator::StreamJoin {
                is_outer: random.bool(),
                size: random.i64(1..=2),
                grace: random.i64(0..=2),
            },
            12 => Operator::ForeignKeyJoin,
            13 => Operator::CountWindows(random.u32(2..=3)),
            _ => Operator::Windows(Windows::generate(
                random,
                &[Shape::Tumbling, Shape::Session, Shape::Calendar],
                &FINAL,
            )),
        }
    }

    pub(super) fn kind(self) -> usize {
        match self {
            Operator::Forward => 0,
            Operator::Split => 1,
            Operator::FlatMap => 2,
            Operator::Rekey(_) => 3,
            Operator::Hold(_) => 4,
            Operator::Retry => 5,
            Operator::Async => 6,
            Operator::Deduplicate(_) => 7,
            Operator::GlobalJoin => 8,
            Operator::TableJoin { .. } => 9,
            Operator::AsOfJoin { .. } => 10,
            Operator::StreamJoin { .. } => 11,
            Operator::ForeignKeyJoin => 12,
            Operator::CountWindows(_) => 13,
            Operator::Windows(_) => 14,
        }
    }

    fn changed(self, random: &mut Rng) -> Self {
        match (self, Self::of_kind(random, self.kind())) {
            (Operator::Windows(old), Operator::Windows(new)) => Operator::Windows(old.changed(random, new)),
            (_, new) => new,
        }
    }
}

const FINAL: [Emit; 5] = [
    Emit::OnClose,
    Emit::OnClose,
    Emit::Suppressed,
    Emit::Suppressed,
    Emit::Collected,
];

impl Windows {
    fn generate(random: &mut Rng, shapes: &[Shape], emits: &[Emit]) -> Self {
        Windows {
            shape: pick(random, shapes),
            size: random.i64(1..=2),
            grace: pick(random, &[0, 0, 1, 3]),
            emit: pick(random, emits),
            closes_when_idle: random.u8(..4) == 0,
        }
    }

    /// Takes one parameter of `new`.
    fn changed(self, random: &mut Rng, new: Windows) -> Self {
        match random.u8(..8) {
            0 => Windows {
                shape: new.shape,
                ..self
            },
            1 => Windows { size: new.size, ..self },
            2 => Windows {
                grace: new.grace,
                ..self
            },
            3 => Windows {
                closes_when_idle: !self.closes_when_idle,
                ..self
            },
            4 => Windows {
                grace: new.grace,
                emit: new.emit,
                ..self
            },
            _ => Windows { emit: new.emit, ..self },
        }
    }

    pub(super) fn is_final(self) -> bool {
        FINAL.contains(&self.emit)
    }
}

impl Total {
    fn generate(random: &mut Rng) -> Self {
        if random.u8(..6) == 0 {
            return Total::Running {
                parts: pick(random, &[None, Some(2), Some(3)]),
                is_limited: random.bool(),
            };
        }
        let windows = Self::windows(random);
        Total::Windows {
            windows,
            is_regrouped: windows.emit != Emit::Collected && random.u8(..3) == 0,
        }
    }

    fn windows(random: &mut Rng) -> Windows {
        use Shape::{Calendar, Hopping, Session, Sliding, Tumbling};
        let emits = [&FINAL[..], &[Emit::Updates, Emit::Updates, Emit::Limited]].concat();
        Windows::generate(
            random,
            &[Tumbling, Tumbling, Session, Calendar, Hopping, Sliding],
            &emits,
        )
    }

    fn changed(self, random: &mut Rng) -> Self {
        match self {
            Total::Running { .. } => Total::Running {
                parts: pick(random, &[None, Some(2), Some(3)]),
                is_limited: random.bool(),
            },
            Total::Windows { windows, is_regrouped } => {
                let new = Self::windows(random);
                let windows = windows.changed(random, new);
                Total::Windows {
                    windows,
                    is_regrouped: is_regrouped && windows.emit != Emit::Collected,
                }
            }
        }
    }
}

impl Version {
    fn edited(&self, random: &mut Rng, edit: Edit) -> Self {
        let (mut new, at) = (self.clone(), random.usize(..self.steps.len()));
        let added = Step {
            id: IDS - 1,
            operator: Operator::generate(random),
        };
        match edit {
            Edit::Add => new.steps.insert(random.usize(..=self.steps.len()), added),
            Edit::Remove => drop(new.steps.remove(at)),
            Edit::Exchange => new.steps[at] = added,
            Edit::Change => new.steps[at].operator = self.steps[at].operator.changed(random),
            Edit::ChangeTotal => new.total = self.total.changed(random),
        }
        new
    }

    /// Returns whether it starts, and the records at the end of a case can release all its units.
    fn can_finish(&self, order: ProcessingOrder) -> bool {
        let count = |is: fn(Operator) -> bool| self.steps.iter().filter(|step| is(step.operator)).count();
        let fits_order = match order {
            // An operator releases a record only at the next one, and the wall clock would make it late.
            ProcessingOrder::Arrival => !self.closes_when_idle(),
            // The start refuses a window after it.
            _ => count(|operator| operator == Operator::ForeignKeyJoin) == 0,
        };
        // A second count window would need many more records to fill.
        fits_order && count(|operator| matches!(operator, Operator::CountWindows(_))) <= 1
    }

    /// Returns whether an edit can leave a key without further records, where only those would release its units.
    fn may_abandon_keys(&self, new: &Version, order: ProcessingOrder) -> bool {
        let rekeys = |version: &Version| {
            let operators = version.steps.iter().map(|step| step.operator);
            Vec::from_iter(operators.filter(|operator| matches!(operator, Operator::Rekey(_))))
        };
        let counts = new
            .steps
            .iter()
            .any(|step| matches!(step.operator, Operator::CountWindows(_)));
        rekeys(self) != rekeys(new) && (counts || order == ProcessingOrder::Arrival)
    }

    pub(super) fn closes_when_idle(&self) -> bool {
        let is_idle = |step: &Step| matches!(step.operator, Operator::Windows(windows) if windows.closes_when_idle);
        self.steps.iter().any(is_idle)
            || matches!(self.total, Total::Windows { windows, .. } if windows.closes_when_idle)
    }
}

impl Case {
    pub(super) fn generate(seed: u64) -> Self {
        use ProcessingOrder::{Arrival, EventTime, LogTime};
        let random = &mut Rng::with_seed(seed);
        let edit = pick(
            random,
            &[Edit::Add, Edit::Remove, Edit::Exchange, Edit::Change, Edit::ChangeTotal],
        );
        let order = pick(random, &[EventTime, EventTime, EventTime, LogTime, Arrival, Arrival]);
        let versions = loop {
            let steps = (0..random.u8(1..=3)).map(|id| Step {
                id,
                operator: Operator::generate(random),
            });
            let old = Version {
                steps: Vec::from_iter(steps),
                total: Total::generate(random),
            };
            let new = old.edited(random, edit);
            if new != old && old.can_finish(order) && new.can_finish(order) && !old.may_abandon_keys(&new, order) {
                break [old, new];
            }
        };
        let is_orderly = random.bool();
        Case {
            order,
            partitions: random.i32(1..=3),
            cache_bytes: pick(random, &[0, 600, 1 << 20, 1 << 20]),
            keeps_disk: random.bool(),
            versions,
            edit,
            script: script(random, is_orderly),
            is_orderly,
        }
    }

    /// Returns whether this is the name of a stream join's store or step.
    pub(super) fn is_stream_join(&self, name: &str) -> bool {
        let mut steps = self.versions.iter().flat_map(|version| &version.steps);
        steps.any(|step| {
            matches!(step.operator, Operator::StreamJoin { .. }) && name.starts_with(&format!("step-{}", step.id))
        })
    }

    pub(super) fn units(&self) -> Vec<char> {
        let mut units = Vec::new();
        for action in &self.script {
            if let Action::Send { unit, .. } = action {
                units.push(*unit);
            }
        }
        units
    }
}

fn script(random: &mut Rng, is_orderly: bool) -> Vec<Action> {
    let (mut script, mut now_ms, deploy_before) = (Vec::new(), START_MS, random.char('c'..='h'));
    for unit in 'a'..='j' {
        let to_tick_ms = TICK_MS - now_ms % TICK_MS;
        let pause_ms = pick(
            random,
            &[1, 1, 1, (to_tick_ms - 1).max(1), to_tick_ms, TICK_MS, 3 * TICK_MS],
        );
        if unit == deploy_before {
            script.push(Action::Deploy(pick(random, &[OnOwed::Refuse, OnOwed::GiveUp])));
        }
        match random.u8(..10) {
            0 => script.push(Action::Restart),
            1 => script.push(Action::CrashAfter(random.usize(1..=3))),
            _ => {}
        }
        now_ms += pause_ms;
        let delay = if is_orderly {
            0
        } else {
            pick(random, &[0, 0, 0, 1, 2, 6])
        };
        let (key, event_ms) = (pick(random, &[0, 0, 0, 1, 1, 2]), now_ms - delay * TICK_MS);
        script.extend([Action::Wait(pause_ms), Action::Send { key, unit, event_ms }]);
    }
    script
}
