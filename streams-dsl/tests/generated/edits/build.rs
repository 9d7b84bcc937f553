//! Builds one version of a chain. Everything that it stores has a name, so an edit renames nothing.

use std::time::Duration;

use streams_dsl::prelude::*;
use streams_dsl::{AsOf, GlobalKTable, Retries, TableJoined};

use super::super::concat;
use super::super::conservation::build::{Forward, Hold};
use super::case::{Emit, KEYS, Operator, Shape, Step, TICK_MS, Total, Version, Windows};

type Stream = KStream<String, String>;

/// The name of the last store.
pub(super) const TOTAL: &str = "total";

fn duration(ticks: i64) -> Duration {
    Duration::from_millis((ticks * TICK_MS).unsigned_abs())
}

/// Returns the topic of a step's table or other stream.
pub(super) fn side_topic(id: u8) -> String {
    format!("side-{id}")
}

pub(super) fn topology(version: &Version) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let names = builder.global_table_with("names", Consumed::default(), "names");
    let mut stream = read(&builder, "in");
    for step in &version.steps {
        stream = add(&builder, &stream, *step, &names);
    }
    match version.total {
        Total::Running { parts, is_limited } => {
            let grouped = grouped(&stream, TOTAL);
            let table = match parts {
                Some(parts) => grouped.spread_over(parts).reduce(sum, TOTAL),
                None => grouped.reduce(sum, TOTAL),
            };
            let table = if is_limited {
                table.suppress(time_limit(TOTAL))
            } else {
                table
            };
            let updates = table
                .to_stream()
                .map_values(|_, units| format!("0 0 {}", units.as_deref().unwrap_or("")));
            updates.to("out");
        }
        Total::Windows { windows, is_regrouped } => {
            let results = aggregate(&stream, windows, TOTAL, is_regrouped);
            let lines = results.map(|Windowed { key, window }, units| {
                (key.clone(), format!("{} {} {units}", window.start_ms, window.end_ms))
            });
            lines.to("out");
        }
    }
    builder.build()
}

/// Reads a topic whose values are `units@event time`.
fn read(builder: &StreamsBuilder, topic: &str) -> Stream {
    let time = |_: &String, text: &String, _| text.split_once('@').unwrap().1.parse().unwrap();
    let stream = builder.stream_with(topic, Consumed::default().timestamps_by(time));
    stream.map_values(|_, text: &String| text.split_once('@').unwrap().0.to_owned())
}

#[allow(clippy::ptr_arg, reason = "the signature of `reduce`")]
fn sum<K>(_: &K, units: &String, sum: String) -> String {
    concat(units, &sum)
}

fn grouped(stream: &Stream, name: &str) -> KGroupedStream<String, String> {
    stream.group_by_key_with(Grouped::named(name))
}

fn time_limit<K>(name: &str) -> Suppressed<K> {
    Suppressed::until_time_limit(duration(1)).with_name(&format!("{name}-limit"))
}

fn add(builder: &StreamsBuilder, input: &Stream, step: Step, names: &GlobalKTable<String, String>) -> Stream {
    let (name, side) = (format!("step-{}", step.id), side_topic(step.id));
    let own = |_: &String, units: &String, _: Option<&String>| units.clone();
    let history = duration(10_000);
    let in_place = |stream: Stream| stream.repartition_with(Repartitioned::named(&format!("{name}-out")));
    match step.operator {
        Operator::Forward => input.process_values(|| Forward),
        Operator::Split => {
            let branches = input.split();
            let odd = branches.branch(&*format!("{name}-odd"), |_, units| {
                units.bytes().any(|unit| unit % 2 == 1)
            });
            odd.merge(&branches.default_branch(&*format!("{name}-even")))
        }
        Operator::FlatMap => input.flat_map_values(|_, units| match &**units {
            "" => vec![String::new()],
            units => Vec::from_iter(units.chars().map(String::from)),
        }),
        Operator::Rekey(keys) => in_place(
            input.select_key(move |key, _| KEYS[keys[KEYS.iter().position(|it| it == key).unwrap_or(0)]].to_owned()),
        ),
        Operator::Hold(delay) => {
            builder.add_state_store(Stores::timers::<String>(&name));
            let (connect, store) = (Connect::stores([&*name]).with_max_delay(duration(delay)), name.clone());
            in_place(input.process_with(
                move || Hold {
                    store: store.clone(),
                    delay_ms: delay * TICK_MS,
                },
                connect,
            ))
        }
        Operator::Retry => input.map_values_with_retries(Retries::named(&name, [MINUTE]), |_, units, attempt| {
            if attempt.number == 1 && units.bytes().any(|unit| unit % 3 == 0) {
                return Err("not yet");
            }
            Ok(units.clone())
        }),
        Operator::Async => input.map_async(&*name, |_, units, _| async move { Ok::<_, BoxError>(units) }),
        Operator::Deduplicate(within) => {
            let within = DuplicatesWithin::of(duration(within)).grace(history).per_key();
            input.drop_duplicates_by(within, |_, units| units.clone(), &*name)
        }
        Operator::GlobalJoin => input.left_join_global(names, |key, _| key.clone(), own),
        Operator::TableJoin { grace } => {
            let table = builder.table_with(
                &side,
                Consumed::default(),
                Materialized::named(&name).versioned(history),
            );
            let joined = Joined::default().with_name(&format!("{name}-join"));
            input.left_join_table_with(
                &table,
                own,
                grace.into_iter().fold(joined, |it, grace| it.grace(duration(grace))),
            )
        }
        Operator::AsOfJoin { grace } => {
            let as_of = grace
                .into_iter()
                .fold(AsOf::stored_in(&name, history), |it, grace| it.grace(duration(grace)));
            input.left_join_as_of(&read(builder, &side), own, as_of)
        }
        Operator::StreamJoin { is_outer, size, grace } => {
            let windows = JoinWindows::of(duration(size)).grace(duration(grace));
            let (other, joined) = (read(builder, &side), StreamJoined::named(&name).store_named(&name));
            if is_outer {
                input.outer_join_with(
                    &other,
                    |_, units, _| units.cloned().unwrap_or_default(),
                    windows,
                    joined,
                )
            } else {
                input.left_join_with(&other, own, windows, joined)
            }
        }
        Operator::ForeignKeyJoin => {
            // Each record is a row of its own, which the join emits once.
            let rows = input.map(|key, units| (format!("{key} {units}"), Some(units.clone())));
            let rows = rows.repartition_with(Repartitioned::named(&format!("{name}-rows")));
            let rows: KTable<String, String> = rows.to_table(&*format!("{name}-rows"));
            let other = builder.table_with(&side, Consumed::default(), &*format!("{name}-other"));
            let joined = TableJoined::named(&name);
            let joined = rows.left_join_foreign_key_with(&other, |key, _| Some(key.clone()), own, joined, &*name);
            let results = joined.to_stream().flat_map_values(|_, units| units.clone());
            in_place(results.select_key(|key, _| key.split_once(' ').unwrap().0.to_owned()))
        }
        Operator::CountWindows(size) => grouped(input, &name).count_windowed(size).reduce(sum, &*name),
        Operator::Windows(windows) => {
            in_place(aggregate(input, windows, &name, false).select_key(|windowed, _| windowed.key.clone()))
        }
    }
}

/// Returns the results, with an empty value for a deletion.
fn aggregate(input: &Stream, windows: Windows, name: &str, is_regrouped: bool) -> KStream<Windowed<String>, String> {
    // Sessions have another type than the other windows, with the same methods.
    macro_rules! table {
        ($windows:expr) => {{
            let mut windowed = grouped(input, name).windowed_by($windows);
            if matches!(windows.emit, Emit::OnClose | Emit::Collected) && windows.closes_when_idle {
                windowed = windowed.close_when_idle(duration(2));
            }
            match windows.emit {
                Emit::Collected => return windowed.collect(|_, values| concat(&String::from_iter(values), ""), name),
                Emit::OnClose => windowed.emit_strategy(EmitStrategy::OnWindowClose).reduce(sum, name),
                _ => windowed.reduce(sum, name),
            }
        }};
    }
    let (size, grace) = (duration(windows.size), duration(windows.grace));
    let table = match windows.shape {
        Shape::Tumbling => table!(TimeWindows::of(2 * size).grace(grace)),
        Shape::Hopping => table!(TimeWindows::of(2 * size).advance_by(size).grace(grace)),
        Shape::Sliding => table!(SlidingWindows::of(2 * size).grace(grace)),
        Shape::Calendar => table!(CalendarWindows::of(Calendar::days("UTC")).grace(grace)),
        Shape::Session => table!(SessionWindows::of(size).grace(grace)),
    };
    let table = match windows.emit {
        Emit::Suppressed => table.suppress(Suppressed::until_window_closes().with_name(&format!("{name}-final"))),
        Emit::Limited => table.suppress(time_limit(name)),
        _ => table,
    };
    if is_regrouped {
        let groups = table.group_by_with(
            |windowed, units| (windowed.key.clone(), units.clone()),
            Grouped::named("groups"),
        );
        let subtract = |_: &String, units: &String, mut sum: String| {
            for unit in units.chars() {
                // A unit that was never added leaves a mark.
                sum = if sum.contains(unit) {
                    sum.replacen(unit, "", 1)
                } else {
                    sum + "!"
                };
            }
            sum
        };
        groups
            .aggregate(String::new, sum, subtract, "groups")
            .to_stream()
            .to("groups");
    }
    table
        .to_stream()
        .map_values(|_, units| units.clone().unwrap_or_default())
}
