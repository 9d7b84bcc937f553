//! The topologies of the peer: strings are UTF-8, sums i64 big-endian; amount and customer are read from the value.

use std::time::Duration;

use anyhow::bail;
use streams_dsl::{
    EmitStrategy, Grouped, HOUR, JoinWindows, Joined, KStream, KTable, Materialized, SessionWindows, StreamJoined,
    StreamsBuilder, Suppressed, TableJoined, TimeWindows, Topology, Windowed,
};

/// The modes that there are.
pub const NAMES: [&str; 19] = [
    "copy",
    "map",
    "sum",
    "rsum",
    "window",
    "suppress",
    "final",
    "session",
    "final-session",
    "words",
    "pairs",
    "inner",
    "join",
    "fk",
    "rcopy",
    "rwindow",
    "revise",
    "ttl",
    "versions",
];

fn amount(value: &str) -> i64 {
    let digits = value.split_once("\"amount\":").map_or("", |(_, rest)| rest);
    let digits = digits.as_bytes().iter().take_while(|digit| digit.is_ascii_digit());
    digits.fold(0, |sum, digit| sum * 10 + i64::from(digit - b'0'))
}

fn customer(value: &str) -> String {
    let rest = value.split_once("\"customer\":\"").map_or("", |(_, rest)| rest);
    rest.split('"').next().unwrap_or_default().to_owned()
}

/// The runs of lower-case letters, digits and `-`.
fn words_of(value: &str) -> Vec<String> {
    let other = |c: char| !(c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
    let words = value.split(other).filter(|word| !word.is_empty());
    words.map(str::to_owned).collect()
}

fn duration(variable: &str, default_ms: u64) -> Duration {
    Duration::from_millis(
        std::env::var(variable)
            .ok()
            .and_then(|text| text.parse().ok())
            .unwrap_or(default_ms),
    )
}

/// The topology of a mode.
///
/// # Errors
/// When there is no such mode.
pub fn topology(mode: &str, input: &str, output: &str, second: &str) -> anyhow::Result<Topology> {
    let builder = StreamsBuilder::new();
    let emit = match mode {
        "final" | "final-session" => EmitStrategy::OnWindowClose,
        _ => EmitStrategy::OnWindowUpdate,
    };
    match mode {
        "metering" => return super::metering::topology(input, output, second),
        "copy" => {
            builder.stream::<Option<Vec<u8>>, Option<Vec<u8>>>(input).to(output);
        }
        "map" => {
            let stream = builder
                .stream::<Option<Vec<u8>>, String>(input)
                .filter(|_, value| !value.is_empty());
            stream.map_values(|_, value| value.replace("api", "API")).to(output);
        }
        "sum" => {
            let grouped = builder.stream::<String, String>(input).group_by_key();
            grouped
                .aggregate(|| 0, |_, value, sum| sum + amount(value), "sums")
                .to_stream()
                .to(output);
        }
        // Java's peer lacks these two.
        "ttl" => {
            let stored = Materialized::named("sums").ttl(duration("TTL_MS", 5_000));
            let grouped = builder.stream::<String, String>(input).group_by_key();
            grouped
                .aggregate(|| 0, |_, value, sum| sum + amount(value), stored)
                .to_stream()
                .to(output);
        }
        // A tenth of the records are versions, which apply from `AGE_MS` before their timestamps.
        "versions" => {
            let age_ms = i64::try_from(duration("AGE_MS", 0).as_millis())?;
            let all = builder.stream::<String, String>(input);
            let rows = all.filter(|_, value| amount(value) % 10 == 0);
            let rows = rows.update_meta(move |_, meta| meta.timestamp_ms -= age_ms);
            let rows = rows.map_values(|_, value| Some(amount(value)));
            let table = rows.to_table(Materialized::named("versions").versioned(HOUR));
            let usage = all.filter(|_, value| amount(value) % 10 != 0);
            usage.join_table(&table, |_, value, row| amount(value) + row).to(output);
            table.late_versions().to(output);
        }
        "rsum" => {
            let stream = builder
                .stream::<Option<Vec<u8>>, String>(input)
                .select_key(|_, value| customer(value));
            let grouped = stream.group_by_key_with(Grouped::named("by-customer"));
            grouped
                .aggregate(|| 0, |_, value, sum| sum + amount(value), "sums")
                .to_stream()
                .to(output);
        }
        // Java's peer lacks these two, which compare the values of `processing.order`.
        "rcopy" => {
            builder
                .stream::<Option<Vec<u8>>, Option<Vec<u8>>>(input)
                .repartition()
                .to(output);
        }
        "rwindow" => {
            let stream = builder
                .stream::<Option<Vec<u8>>, String>(input)
                .select_key(|_, value| customer(value));
            let windows = TimeWindows::of(duration("WINDOW_MS", 10_000)).grace(duration("GRACE_MS", 5_000));
            let grouped = stream
                .group_by_key_with(Grouped::named("by-customer"))
                .windowed_by(windows);
            let sums = grouped
                .aggregate(|| 0, |_, value, sum| sum + amount(value), "wsums")
                .to_stream();
            sums.select_key(|windowed, _| format!("{}@{}", windowed.key, windowed.window.start_ms))
                .to(output);
        }
        "window" | "suppress" | "final" => {
            let sums = match mode {
                "suppress" => windows(&builder.stream(input), emit).suppress(Suppressed::until_window_closes()),
                _ => windows(&builder.stream(input), emit),
            };
            let stream = sums
                .to_stream()
                .select_key(|windowed, _| format!("{}@{}", windowed.key, windowed.window.start_ms));
            stream.to(output);
        }
        // Java's peer lacks this. A tenth of the records are 30 seconds behind, and a key's last value is its window's total.
        "revise" => {
            let stream = builder.stream::<String, String>(input).update_meta(|record, meta| {
                if amount(record.value) % 10 == 0 {
                    meta.timestamp_ms -= 30_000;
                }
            });
            let sums = windows(&stream, EmitStrategy::OnWindowClose);
            let revised = sums
                .revisions(HOUR)
                .flat_map_values(|_, revision| revision.new.as_ref().map(|new| new.value));
            sums.values()
                .merge(&revised)
                .select_key(|windowed, _| format!("{}@{}", windowed.key, windowed.window.start_ms))
                .to(output);
        }
        // Java's peer lacks `final-session`, which has a budget in the tests of costs.
        "session" | "final-session" => {
            let windows = SessionWindows::of(duration("GAP_MS", 5_000)).grace(duration("GRACE_MS", 5_000));
            let grouped = builder.stream::<String, String>(input).group_by_key();
            let sums = grouped.windowed_by(windows).emit_strategy(emit).aggregate(
                || 0,
                |_, value, sum| sum + amount(value),
                |_, left, right| left + right,
                "ssums",
            );
            let stream = sums.to_stream().select_key(|session, _| {
                let window = &session.window;
                format!("{}@{}/{}", session.key, window.start_ms, window.end_ms)
            });
            stream.to(output);
        }
        "words" => {
            let words = builder.stream::<Option<Vec<u8>>, String>(input);
            let grouped = words
                .flat_map_values(|_, value| words_of(value))
                .group_by_with(|_, word| word.clone(), Grouped::named("by-word"));
            grouped.count("counts").to_stream().to(output);
        }
        "pairs" | "inner" => {
            let all = builder.stream::<String, String>(input);
            let even = all.filter(|_, value| amount(value) % 2 == 0);
            let odd = all.filter(|_, value| amount(value) % 2 == 1);
            let windows = JoinWindows::of(duration("WINDOW_MS", 10_000)).grace(duration("GRACE_MS", 5_000));
            let text = |value: Option<&String>| value.map_or("null".to_owned(), Clone::clone);
            let joined = match mode {
                "inner" => even.join(&odd, |_, even, odd| format!("{even}|{odd}"), windows),
                _ => even.outer_join_with(
                    &odd,
                    move |_, even, odd| format!("{}|{}", text(even), text(odd)),
                    windows,
                    StreamJoined::named("pairs").store_named("pairs"),
                ),
            };
            joined.to(output);
        }
        "join" => {
            let plans = builder.table_with::<String, String>(second, Default::default(), Materialized::named("plans"));
            let stream = builder
                .stream::<Option<Vec<u8>>, String>(input)
                .select_key(|_, value| customer(value));
            let joined = stream.join_table_with(
                &plans,
                |_, value, plan: &String| format!("{value}|{plan}"),
                Joined::named("by-customer"),
            );
            joined.to(output);
        }
        "fk" => {
            let orders = builder.table_with::<String, String>(input, Default::default(), Materialized::named("orders"));
            let customers =
                builder.table_with::<String, String>(second, Default::default(), Materialized::named("customers"));
            let joined = orders.join_foreign_key_with(
                &customers,
                |_, value| Some(customer(value)),
                |_, value, customer| format!("{value}|{customer}"),
                TableJoined::default(),
                "joined",
            );
            joined.to_stream().to(output);
        }
        other => bail!("there is no mode {other}; modes: {}", NAMES.join(" ")),
    }
    Ok(builder.build()?)
}

fn windows(stream: &KStream<String, String>, emit: EmitStrategy) -> KTable<Windowed<String>, i64> {
    let windows = TimeWindows::of(duration("WINDOW_MS", 10_000)).grace(duration("GRACE_MS", 5_000));
    stream
        .group_by_key()
        .windowed_by(windows)
        .emit_strategy(emit)
        .aggregate(|| 0, |_, value, sum| sum + amount(value), "wsums")
}
