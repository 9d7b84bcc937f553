//! Builds the topology of a case. The names of a stage's stores and steps start with its index.

use std::time::Duration;

use streams_dsl::prelude::*;

use super::super::concat;
use super::case::{Case, KEYS, Operator, Scope, Shape, TICK_MS, Table, Ticks};

type Stream = KStream<String, String>;
type Rows = KTable<Windowed<String>, String>;

/// The size of time windows, in ticks. Hopping windows advance by one tick, which is also the gap of sessions.
pub(super) const SIZE: i64 = 2;

pub(super) fn topic(stage: usize) -> String {
    format!("{stage}-input")
}

pub(super) fn fails(value: &str, remainder: u8) -> bool {
    value.bytes().any(|letter| letter % 5 == remainder)
}

/// Returns the group of a row in the grouped table. An update can move it to another.
pub(super) fn group_of(key: &str, value: &str) -> String {
    format!("{key}{}", value.len() % 2)
}

fn duration(ticks: i64) -> Duration {
    Duration::from_millis((ticks * TICK_MS).unsigned_abs())
}

/// `version` is the index into each [`Ticks`].
pub(super) fn topology(case: &Case, version: usize) -> Result<Topology, TopologyError> {
    let mut stages = Stages {
        case,
        builder: StreamsBuilder::new(),
        version,
        outputs: Vec::new(),
        names: 0,
    };
    for stage in &case.stages {
        let inputs = Vec::from_iter(stage.inputs.iter().map(|at| stages.outputs[*at].clone()));
        let output = stages.add(&stage.operator, &inputs);
        stages.outputs.push(output);
    }
    stages.builder.build()
}

struct Stages<'c> {
    case: &'c Case,
    builder: StreamsBuilder,
    version: usize,
    outputs: Vec<Stream>,
    names: usize,
}

impl Stages<'_> {
    fn name(&mut self) -> String {
        self.names += 1;
        format!("{}-step-{}", self.outputs.len(), self.names)
    }

    fn duration(&self, ticks: Ticks) -> Duration {
        duration(ticks[self.version])
    }

    /// Reads the stage's topic, whose values are `value@event time`.
    fn read(&self) -> Stream {
        let time = |_: &String, text: &String, _| text.split_once('@').unwrap().1.parse().unwrap();
        let stream = self
            .builder
            .stream_with(&topic(self.outputs.len()), Consumed::default().timestamps_by(time));
        stream.map_values(|_, text: &String| text.split_once('@').unwrap().0.to_owned())
    }

    fn add(&mut self, operator: &Operator, inputs: &[Stream]) -> Stream {
        let (at, name) = (self.outputs.len(), self.name());
        let output = match *operator {
            Operator::Source => self.read(),
            Operator::Merge => inputs[0].merge(&inputs[1]),
            Operator::Rekey(keys) => {
                inputs[0].select_key(move |key, _| KEYS[keys[KEYS.iter().position(|it| it == key).unwrap()]].to_owned())
            }
            Operator::StreamJoin { grace } => {
                let windows = JoinWindows::of(duration(1)).grace(self.duration(grace));
                let joined = StreamJoined::default().with_name(&name).store_named(&name);
                inputs[0].outer_join_with(&inputs[1], both, windows, joined)
            }
            Operator::Forward => inputs[0].process_values(|| Forward),
            Operator::Hold(delay) => self.hold(&inputs[0], delay, name),
            Operator::Fail(remainder) => {
                let step = move |_: &String, value: &String| match fails(value, remainder) {
                    true => Err(BoxError::from("no price")),
                    false => Ok(value.clone()),
                };
                inputs[0].try_map_values(step).named(&name)
            }
            Operator::Deduplicate { scope, within, grace } => {
                let within = DuplicatesWithin::of(self.duration(within)).grace(self.duration(grace));
                // A record that only advances time has the key as its id.
                let id = |key: &String, value: &String| {
                    if value.is_empty() {
                        key.to_uppercase()
                    } else {
                        value.clone()
                    }
                };
                match scope {
                    Scope::Key => inputs[0].drop_duplicates(within, &*name),
                    Scope::PerKey => inputs[0].drop_duplicates_by(within.per_key(), id, &*name),
                    Scope::AcrossKeys => inputs[0].drop_duplicates_by(within.across_keys(), id, &*name),
                }
            }
            Operator::Price {
                history,
                is_rekeyed,
                is_left,
            } => {
                let rows = self.read().map_values(|_, price| Some(price.clone()));
                let rows = if is_rekeyed {
                    rows.select_key(|key, _| key.clone())
                } else {
                    rows
                };
                let prices = rows.to_table(Materialized::named(name).versioned(self.duration(history)));
                let priced = if is_left {
                    inputs[0].left_join_table(&prices, |_, units, price| {
                        format!("{units} {}", price.map_or("", String::as_str))
                    })
                } else {
                    // The records that advance time need no price.
                    let input = inputs[0].repartition();
                    let (empty, units) = (
                        input.filter(|_, it| it.is_empty()),
                        input.filter(|_, it| !it.is_empty()),
                    );
                    let priced = units.join_table(&prices, |_, units, price| format!("{units} {price}"));
                    priced.merge(&empty.map_values(|_, _| " ".to_owned()))
                };
                priced
                    .map_values(move |_, priced| format!("{at} 0 0 {priced}"))
                    .to("trace");
                return priced.map_values(|_, priced| priced.split_once(' ').unwrap().0.to_owned());
            }
            Operator::Windows {
                shape,
                ref table,
                is_regrouped,
            } => {
                let rows = self.table(shape, table, &mut inputs.iter());
                if is_regrouped {
                    regroup(&rows, &name);
                }
                let results = rows
                    .to_stream()
                    .map_values(|_, units| units.clone().unwrap_or_default());
                let lines = results.map(move |Windowed { key, window }, units| {
                    (
                        key.clone(),
                        format!("{at} {} {} {units} ", window.start_ms, window.end_ms),
                    )
                });
                lines.to("trace");
                return results.select_key(|windowed, _| windowed.key.clone());
            }
        };
        output
            .map_values(move |_, units| format!("{at} 0 0 {units} "))
            .to("trace");
        output
    }

    fn hold(&self, input: &Stream, delay: i64, store: String) -> Stream {
        self.builder.add_state_store(Stores::timers::<String>(&store));
        let connect = Connect::stores([&*store]).with_max_delay(duration(delay));
        // In arrival order, a timer needs a later record in its partition.
        let input = if self.case.order == ProcessingOrder::Arrival {
            input.repartition()
        } else {
            input.clone()
        };
        let held = input.process_with(
            move || Hold {
                store: store.clone(),
                delay_ms: delay * TICK_MS,
            },
            connect,
        );
        // A record that fails must have bytes, or the application stops.
        match self
            .case
            .stages
            .iter()
            .any(|stage| matches!(stage.operator, Operator::Fail(_)))
        {
            true => held.repartition(),
            false => held,
        }
    }

    fn table(&mut self, shape: Shape, table: &Table, inputs: &mut std::slice::Iter<'_, Stream>) -> Rows {
        // Each kind of windows has its own type. `$merge` is the argument that only a cogroup of sessions has.
        macro_rules! aggregate {
            ($windows:expr, $name:expr $(, $merge:expr)?) => {{
                let add = |_: &String, units: &String, sum: String| concat(units, &sum);
                let mut next = || inputs.next().unwrap().group_by_key();
                match table {
                    Table::Cogroup(_) => {
                        let both = next().cogroup(add).cogroup(&next(), add);
                        both.windowed_by($windows).aggregate(String::new, $($merge,)? $name)
                    }
                    Table::OnClose(_) => {
                        next().windowed_by($windows).emit_strategy(EmitStrategy::OnWindowClose).reduce(add, $name)
                    }
                    _ => next().windowed_by($windows).reduce(add, $name),
                }
            }};
        }
        let name = &*self.name();
        match table {
            Table::Updating(grace) | Table::OnClose(grace) | Table::Cogroup(grace) => {
                let (size, tick, grace) = (duration(SIZE), duration(1), self.duration(*grace));
                match shape {
                    Shape::Tumbling => aggregate!(TimeWindows::of(size).grace(grace), name),
                    Shape::Hopping => aggregate!(TimeWindows::of(size).advance_by(tick).grace(grace), name),
                    Shape::Sliding => aggregate!(SlidingWindows::of(size).grace(grace), name),
                    Shape::Calendar => aggregate!(CalendarWindows::of(Calendar::days("UTC")).grace(grace), name),
                    Shape::Session => {
                        aggregate!(SessionWindows::of(tick).grace(grace), name, |_, one, other| concat(
                            &one, &other
                        ))
                    }
                }
            }
            Table::Suppressed(table) => self
                .table(shape, table, inputs)
                .suppress(Suppressed::until_window_closes()),
            Table::Mapped { table, is_stored } => match (self.table(shape, table, inputs), is_stored) {
                (rows, true) => rows.map_values_with(|_, units| units.clone(), name),
                (rows, false) => rows.map_values(|_, units| units.clone()),
            },
            Table::Filtered { table, is_stored } => match (self.table(shape, table, inputs), is_stored) {
                (rows, true) => rows.filter_with(|_, _| true, name),
                (rows, false) => rows.filter(|_, _| true),
            },
            Table::Joined(left, right) => {
                let [left, right] = [left, right].map(|table| self.table(shape, table, inputs));
                left.outer_join(&right, both)
            }
        }
    }
}

fn both<K>(_: &K, left: Option<&String>, right: Option<&String>) -> String {
    concat(left.map_or("", String::as_str), right.map_or("", String::as_str))
}

fn regroup(rows: &Rows, name: &str) {
    let subtract = |_: &String, units: &String, sum: String| {
        // A unit that was never added leaves a mark.
        units.chars().fold(sum, |sum, unit| {
            if sum.contains(unit) {
                sum.replacen(unit, "", 1)
            } else {
                sum + "!"
            }
        })
    };
    let groups = rows.group_by(|windowed, units| (group_of(&windowed.key, units), units.clone()));
    let totals = groups.aggregate(String::new, |_, units, sum| concat(units, &sum), subtract, name);
    totals.to_stream().to("totals");
}

pub(in super::super) struct Forward;

impl FixedKeyProcessor<String, String, String> for Forward {
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, String>,
        record: FixedKeyRecord<'_, String, String>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(record)?)
    }
}

/// Keeps each record in the key of a timer. Equal records get different ids.
pub(in super::super) struct Hold {
    pub(in super::super) store: String,
    pub(in super::super) delay_ms: i64,
}

type Context<'a> = ProcessorContext<'a, String, String>;

impl Processor<String, String, String, String> for Hold {
    fn process(&mut self, cx: &mut Context<'_>, record: Record<'_, String, String>) -> Result<(), BoxError> {
        let (timers, mut id) = (cx.timers(&self.store)?, 0);
        let held = format!("{} {} {}", record.key, record.value, record.timestamp_ms);
        while timers.get(cx, &held, id)?.is_some() {
            id += 1;
        }
        timers.set(
            cx,
            &held,
            Timer::event_time(record.timestamp_ms + self.delay_ms).with_id(id),
        )
    }

    fn on_timer(&mut self, cx: &mut Context<'_>, timer: Record<'_, String, Timer>) -> Result<(), BoxError> {
        let fields = Vec::from_iter(timer.key.split(' ').map(str::to_owned));
        Ok(cx.forward(Record::new(&fields[0], &fields[1], fields[2].parse()?))?)
    }
}
