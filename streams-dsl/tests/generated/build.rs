//! Builds the topology of a case.

use std::time::Duration;

use streams_dsl::prelude::*;
use streams_dsl::{TableKey, Zoned, ZonedWindows};

use super::case::Case;
use super::operator::{Emit, Join, JoinKind, Lookup, Operator, Shape, TICK_MS, Wall, Windows};
use super::trace::Role;
use super::{concat, sides};

/// Every key has a zone, so that one type serves all kinds of windows.
pub(super) type Key = Zoned<String>;
type Stream<K = Key> = KStream<K, String>;

/// Returns key 0 or 1. Of two partitions, each is in its own.
pub(super) fn key(index: usize) -> Key {
    let (name, zone) = [("ann", "UTC"), ("bob", "+06:00")][index];
    Zoned::new(name.to_owned(), zone.parse().unwrap())
}

pub(super) fn topic(input: usize) -> String {
    format!("input-{input}")
}

fn duration(ticks: i64) -> Duration {
    Duration::from_millis((ticks * TICK_MS).unsigned_abs())
}

trait TracedKey: DefaultSerde + TableKey<Key> {
    fn index(&self) -> usize;
    fn window(&self) -> Window;
}

impl TracedKey for Key {
    fn index(&self) -> usize {
        usize::from(self.key == "bob")
    }

    fn window(&self) -> Window {
        Window::new(0, 0)
    }
}

impl TracedKey for Windowed<Key> {
    fn index(&self) -> usize {
        self.key.index()
    }

    fn window(&self) -> Window {
        self.window
    }
}

/// Results keep their windowed keys, and so stay in their task, until an operator needs plain keys.
enum Flow {
    Plain(Stream),
    Windowed(Stream<Windowed<Key>>),
}

impl Flow {
    fn plain(self) -> Stream {
        match self {
            Flow::Plain(stream) => stream,
            Flow::Windowed(stream) => stream.select_key(|windowed, _| windowed.key.clone()).repartition(),
        }
    }
}

pub(super) fn topology(case: &Case) -> Result<Topology, TopologyError> {
    let mut chain = Chain {
        case,
        builder: StreamsBuilder::new(),
        at: 0,
        table: None,
    };
    let mut flow = Flow::Plain(chain.stream(0));
    for operator in &case.operators {
        flow = chain.add(flow, *operator);
        chain.at += 1;
    }
    match flow {
        Flow::Plain(stream) => chain.trace(&stream, Role::Input),
        Flow::Windowed(stream) => chain.trace(&stream, Role::Input),
    }
    // The oracle also checks lookups of final results in a table whose history is too short.
    streams_dsl::internal::accept_traps(&chain.builder);
    chain.builder.build()
}

struct Chain<'c> {
    case: &'c Case,
    builder: StreamsBuilder,
    /// The index of the operator that is being added.
    at: usize,
    /// The last table without versions.
    table: Option<KTable<Key, String>>,
}

impl Chain<'_> {
    fn add(&mut self, flow: Flow, operator: Operator) -> Flow {
        match operator {
            Operator::Window(windows) => Flow::Windowed(self.aggregate(&flow.plain(), windows)),
            Operator::Join(join) => Flow::Plain(self.join(&flow.plain(), join)),
            Operator::Merge => Flow::Plain(flow.plain().merge(&self.stream(self.at + 1))),
            Operator::Repartition { keys } => {
                let rekeyed = flow.plain().select_key(move |old, _| key(keys[old.index()]));
                Flow::Plain(rekeyed.repartition())
            }
            Operator::Lookup(lookup) => match flow {
                Flow::Plain(stream) => Flow::Plain(self.look_up(&stream, lookup)),
                Flow::Windowed(stream) => Flow::Windowed(self.look_up(&stream, lookup)),
            },
            Operator::Pairs => {
                let stream = flow.plain();
                self.trace(&stream, Role::Input);
                let pairs = stream.group_by_key().count_windowed(2);
                let pairs = pairs.reduce(|_, value, units| concat(value, &units), &*self.store());
                self.trace(&pairs, Role::Result);
                Flow::Plain(pairs)
            }
            Operator::Unrelated => {
                self.add_unrelated(&flow);
                flow
            }
        }
    }

    fn store(&self) -> String {
        format!("store-{}", self.at)
    }

    fn consumed(&self) -> Consumed<Key, String> {
        let units = self.case.units.clone();
        Consumed::default()
            .timestamps_by(move |_, value: &String, _| units[usize::from(value.as_bytes()[0] - b'a')].event_ms)
    }

    fn stream(&self, input: usize) -> Stream {
        self.builder.stream_with(&topic(input), self.consumed())
    }

    fn trace<K: TracedKey>(&self, stream: &Stream<K>, role: Role) {
        let (at, role) = (self.at, role as usize);
        let lines = stream.map_values(move |key, value| {
            let (index, window) = (key.index(), key.window());
            format!("{at} {role} {index} {} {} {value}", window.start_ms, window.end_ms)
        });
        lines.to("trace");
    }

    /// Puts another stream into the task, by a table or an output that it shares with the chain.
    fn add_unrelated(&mut self, flow: &Flow) {
        let other = self.stream(self.at + 1);
        let results = match (self.table.take(), flow) {
            (Some(table), _) => other.join_table(&table, |_, value, _| value.clone()),
            (None, Flow::Plain(stream)) => stream.merge(&other),
            (None, Flow::Windowed(stream)) => stream.select_key(|windowed, _| windowed.key.clone()).merge(&other),
        };
        results.to("unrelated");
    }

    fn look_up<K: TracedKey>(&mut self, stream: &Stream<K>, lookup: Lookup) -> Stream<K> {
        let (mut store, mut joined) = (Materialized::named(self.store()), Joined::default());
        if let Some(history) = lookup.history {
            store = store.versioned(duration(history));
        }
        if let Some(grace) = lookup.grace {
            joined = joined.grace(duration(grace));
        }
        let table = self.builder.table_with(&topic(self.at + 1), self.consumed(), store);
        self.trace(stream, Role::Input);
        let results = stream.left_join_table_with(&table, |_, value, row| pair(Some(value), row), joined);
        self.trace(&results, Role::Result);
        match lookup.history {
            Some(_) => self.trace(&stream.late(&results), Role::Late),
            None => self.table = Some(table),
        }
        results.map_values(|_, pair| sides(pair).0.to_owned())
    }

    fn join(&self, left: &Stream, join: Join) -> Stream {
        let right = self.stream(self.at + 1);
        self.trace(left, Role::Input);
        self.trace(&right, Role::Right);
        let windows = JoinWindows::of(duration(join.size)).grace(duration(join.grace));
        let results = match join.kind {
            JoinKind::Inner => left.join(&right, |_, left, right| pair(Some(left), Some(right)), windows),
            JoinKind::Left => left.left_join(&right, |_, left, right| pair(Some(left), right), windows),
            JoinKind::Outer => left.outer_join(&right, |_, left, right| pair(left, right), windows),
        };
        self.trace(&results, Role::Result);
        self.trace(&left.late(&results), Role::Late);
        self.trace(&right.late(&results), Role::Late);
        results.map_values(|_, pair| concat(sides(pair).0, sides(pair).1))
    }

    fn aggregate(&self, stream: &Stream, windows: Windows) -> Stream<Windowed<Key>> {
        // Sessions have another type than the other windows, with the same methods.
        macro_rules! results {
            ($windowed:expr) => {{
                let windowed = match windows.wall {
                    Wall::Never => $windowed,
                    Wall::WhenIdle(idle) => $windowed.close_when_idle(duration(idle)),
                    Wall::Always(lag) => $windowed.close_by_wall_clock(duration(lag)),
                };
                if windows.emit == Emit::Collected {
                    let results = windowed.collect(|_, values| concat(&String::from_iter(values), ""), &*self.store());
                    self.trace(&windowed.late_of(&results), Role::Late);
                    results
                } else {
                    let windowed = windowed.emit_strategy(match windows.emit {
                        Emit::OnClose => EmitStrategy::OnWindowClose,
                        _ => EmitStrategy::OnWindowUpdate,
                    });
                    let table = windowed.reduce(|_, value, units| concat(value, &units), &*self.store());
                    self.trace(&windowed.late(&table), Role::Late);
                    updates(table, windows.emit)
                }
            }};
        }
        self.trace(stream, Role::Input);
        let (grouped, size, grace) = (stream.group_by_key(), duration(windows.size), duration(windows.grace));
        let timed = match windows.shape {
            Shape::Tumbling => Some(grouped.windowed_by(TimeWindows::of(size).grace(grace))),
            Shape::Hopping => Some(grouped.windowed_by(TimeWindows::of(size).advance_by(duration(1)).grace(grace))),
            Shape::Sliding => Some(grouped.windowed_by(SlidingWindows::of(size).grace(grace))),
            Shape::Calendar => Some(grouped.windowed_by(CalendarWindows::of(Calendar::days("UTC")).grace(grace))),
            Shape::Zoned => Some(grouped.windowed_by(ZonedWindows::days().grace(grace))),
            Shape::Unlimited => Some(grouped.windowed_by(UnlimitedWindows::new())),
            Shape::Session => None,
        };
        let results = match timed {
            Some(timed) => results!(timed),
            None => results!(grouped.windowed_by(SessionWindows::of(size).grace(grace))),
        };
        self.trace(&results, Role::Result);
        results.filter(|_, units| !units.is_empty())
    }
}

/// Returns the updates of a table, with an empty value for a deletion.
fn updates(table: KTable<Windowed<Key>, String>, emit: Emit) -> Stream<Windowed<Key>> {
    let table = match emit {
        Emit::Suppressed => table.suppress(Suppressed::until_window_closes()),
        Emit::Limited => table.suppress(Suppressed::until_time_limit(duration(1))),
        _ => table,
    };
    table
        .to_stream()
        .map_values(|_, units| units.clone().unwrap_or_default())
}

fn pair(left: Option<&String>, right: Option<&String>) -> String {
    [left, right].map(|side| side.map_or("", String::as_str)).join("|")
}
