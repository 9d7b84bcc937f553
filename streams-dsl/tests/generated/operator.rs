//! The operators of a generated topology. Their durations are in ticks.

use fastrand::Rng;

/// Six hours, so that a calendar day is about as long as the other windows.
pub(super) const TICK_MS: i64 = 21_600_000;
pub(super) const DAY: i64 = 4;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Operator {
    Window(Windows),
    /// Count windows of two records.
    Pairs,
    Join(Join),
    Lookup(Lookup),
    /// Key `n` becomes `keys[n]`.
    Repartition {
        keys: [usize; 2],
    },
    Merge,
    /// Another stream in the same task, which reaches none of the other operators.
    Unrelated,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Windows {
    pub(super) shape: Shape,
    /// For sessions, the gap.
    pub(super) size: i64,
    pub(super) grace: i64,
    pub(super) emit: Emit,
    pub(super) wall: Wall,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Shape {
    Tumbling,
    Hopping,
    Sliding,
    Session,
    Calendar,
    Zoned,
    Unlimited,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Emit {
    Updates,
    /// Updates, suppressed for one tick.
    Limited,
    OnClose,
    Suppressed,
    Collected,
}

/// How the wall clock closes windows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Wall {
    Never,
    WhenIdle(i64),
    Always(i64),
}

/// A join with another stream.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Join {
    pub(super) kind: JoinKind,
    pub(super) size: i64,
    pub(super) grace: i64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum JoinKind {
    Inner,
    Left,
    Outer,
}

/// A left join with a table, which is versioned if it has a history.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Lookup {
    pub(super) history: Option<i64>,
    pub(super) grace: Option<i64>,
}

pub(super) fn pick<T: Copy>(random: &mut Rng, choices: &[T]) -> T {
    choices[usize::from(random.u8(..u8::try_from(choices.len()).unwrap()))]
}

impl Operator {
    pub(super) fn generate(random: &mut Rng) -> Self {
        match random.u8(..24) {
            0..11 => Operator::Window(Windows::generate(random)),
            11..15 => {
                let history = pick(random, &[None, None, Some(3), Some(1_000)]);
                let grace = history.and(pick(random, &[None, Some(2)]));
                Operator::Lookup(Lookup { history, grace })
            }
            15..18 => Operator::Join(Join {
                kind: pick(random, &[JoinKind::Inner, JoinKind::Left, JoinKind::Outer]),
                size: random.i64(1..=2),
                grace: random.i64(0..=2),
            }),
            18..20 => Operator::Unrelated,
            20 | 21 => Operator::Merge,
            22 => Operator::Repartition {
                keys: pick(random, &[[0, 0], [1, 0]]),
            },
            _ => Operator::Pairs,
        }
    }

    /// Returns whether a unit can be in several results.
    pub(super) fn multiplies(self) -> bool {
        match self {
            Operator::Window(windows) => {
                matches!(windows.shape, Shape::Hopping | Shape::Sliding) || !windows.is_final()
            }
            other => matches!(other, Operator::Join(_)),
        }
    }

    /// Returns how far a result can be behind the stream time that releases it.
    pub(super) fn delay_ms(self) -> i64 {
        match self {
            Operator::Window(windows) if windows.is_final() => {
                (windows.size + windows.grace) * TICK_MS + i64::from(windows.includes_end())
            }
            Operator::Window(windows) if windows.emit == Emit::Limited => TICK_MS,
            Operator::Join(join) if join.kind != JoinKind::Inner => join.close_ms(0),
            Operator::Lookup(lookup) => lookup.grace.unwrap_or(0) * TICK_MS,
            _ => 0,
        }
    }

    pub(super) fn wall(self) -> Wall {
        match self {
            Operator::Window(windows) => windows.wall,
            _ => Wall::Never,
        }
    }
}

impl Windows {
    fn generate(random: &mut Rng) -> Self {
        use {Emit::*, Shape::*};
        let shape = pick(
            random,
            &[
                Tumbling, Tumbling, Tumbling, Hopping, Sliding, Session, Session, Calendar, Zoned, Unlimited,
            ],
        );
        let emit = match shape {
            Unlimited => pick(random, &[Updates, Limited]),
            _ => pick(
                random,
                &[
                    Updates, Limited, OnClose, OnClose, OnClose, Suppressed, Suppressed, Collected, Collected,
                ],
            ),
        };
        let size = match shape {
            Calendar | Zoned => DAY,
            Hopping => 2,
            _ => random.i64(1..=3),
        };
        let lag = random.i64(1..=3);
        let wall = match emit {
            OnClose | Collected => pick(
                random,
                &[
                    Wall::Never,
                    Wall::Never,
                    Wall::WhenIdle(lag),
                    Wall::WhenIdle(lag),
                    Wall::Always(lag),
                ],
            ),
            _ => Wall::Never,
        };
        Windows {
            shape,
            size,
            grace: pick(random, &[0, 0, 1, 3]),
            emit,
            wall,
        }
    }

    pub(super) fn is_final(self) -> bool {
        !matches!(self.emit, Emit::Updates | Emit::Limited)
    }

    fn includes_end(self) -> bool {
        matches!(self.shape, Shape::Sliding | Shape::Session)
    }

    /// Returns the stream time at which the window with this end closes.
    pub(super) fn close_ms(self, end_ms: i64) -> i64 {
        let gap = if self.shape == Shape::Session { self.size } else { 0 };
        end_ms.saturating_add((gap + self.grace) * TICK_MS + i64::from(self.includes_end()))
    }
}

impl Join {
    /// Returns the stream time at which the window of a record closes.
    pub(super) fn close_ms(self, time_ms: i64) -> i64 {
        time_ms + (self.size + self.grace) * TICK_MS + 1
    }
}
