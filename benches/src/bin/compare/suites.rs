//! The rows of each suite.

use crate::bench::{Bench, Program};
use crate::digest::Output::{self, Bills, Stream, Table};
use crate::input::{DAY_MS, METERING_STEP_MS, Shape, Source};
use crate::rounds::{Extra, Row};
use crate::run::Entry;

pub(crate) const PARTITIONS: i32 = 4;
pub(crate) const USAGE: Shape = shape(Source::Usage, 10_000);
pub(crate) const METERING: Shape = shape(Source::Metering, 1_000);
/// A horizon within which one id expires for each new one.
const SHORT_HORIZON_S: u32 = 3_700;

pub(crate) const fn shape(source: Source, keys: u64) -> Shape {
    Shape {
        source,
        partitions: PARTITIONS,
        keys,
        step_ms: METERING_STEP_MS,
    }
}

/// Each operator's row name, peer mode, input, output and records per round.
const OPERATORS: [(&str, &str, Shape, Output, u64); 11] = [
    ("copy", "copy", USAGE, Stream, 1_000_000),
    ("sum", "sum", USAGE, Table, 1_000_000),
    ("sum-1m-keys", "sum", shape(Source::Usage, 1_000_000), Table, 300_000),
    ("repartition-sum", "rsum", USAGE, Table, 500_000),
    ("window", "window", USAGE, Table, 300_000),
    ("suppress", "suppress", USAGE, Stream, 200_000),
    ("final", "final", USAGE, Stream, 200_000),
    ("session", "session", USAGE, Table, 200_000),
    (
        "stream-table-join",
        "join",
        shape(Source::UsageAndPlans, 10_000),
        Stream,
        300_000,
    ),
    ("stream-stream-join", "inner", USAGE, Stream, 150_000),
    ("foreign-key-join", "fk", shape(Source::Orders, 100_000), Table, 60_000),
];

impl Entry {
    pub(crate) fn named(self, name: &'static str) -> Self {
        Entry { name, ..self }
    }

    pub(crate) fn setting(mut self, key: &str, value: impl ToString) -> Self {
        self.settings.push(format!("{key}={}", value.to_string()));
        self
    }

    pub(crate) fn variable(mut self, name: &'static str, value: impl ToString) -> Self {
        self.variables.push((name, value.to_string()));
        self
    }

    pub(crate) fn in_arrival_order(self) -> Self {
        self.setting("processing.order", "arrival")
    }

    /// Uses log-time order. Polls advance the watermarks as usual, but stay 20 years behind, and so before the input.
    fn in_log_time(self) -> Self {
        self.setting("processing.order", "log_time")
            .setting("max.input.delay.ms", 20 * 365 * 86_400_000_i64)
    }

    /// Commits as soon as the input is drained, as a service does by default.
    pub(crate) fn like_a_service(self) -> Self {
        self.variable("ADAPTIVE", true)
    }

    pub(crate) fn is_ordered(&self) -> bool {
        let mut orders = self
            .settings
            .iter()
            .filter_map(|it| it.strip_prefix("processing.order="));
        orders.next_back().is_some_and(|order| order != "arrival")
    }

    /// Returns the same workload for another program, with its default settings.
    pub(crate) fn on(&self, name: &'static str, program: Program) -> Self {
        Entry {
            name,
            program,
            settings: Vec::new(),
            ..self.clone()
        }
    }
}

/// Returns our program in its default order. The settings name it, because a baseline may have another default.
pub(crate) fn rust(bench: &Bench, mode: &'static str, shape: Shape) -> Entry {
    let entry = Entry {
        name: "Rust",
        program: Program::Rust(bench.program("peer")),
        mode,
        shape,
        threads: 1,
        copies_offsets: true,
        settings: Vec::new(),
        variables: Vec::new(),
    };
    let entry = entry.setting("processing.order", "event_time");
    if matches!(shape.source, Source::Live) {
        entry
    } else {
        // No partition may become idle, because the input is old and pauses between rounds.
        entry.setting("max.input.delay.ms", i64::MAX)
    }
}

/// Returns a row whose warm-up is twice as long as a round.
fn row(name: &str, output: Output, records: u64, entries: Vec<Entry>) -> Row {
    Row {
        name: name.to_owned(),
        entries,
        output,
        records,
        warm_up: 2 * records,
        needs_closing: false,
        extra: None,
    }
}

/// Returns a row for each of the named operators, or for all if `names` is empty.
fn operators(bench: &Bench, names: &[&str], entries: impl Fn(Entry) -> Vec<Entry>) -> Vec<Row> {
    let chosen = OPERATORS
        .into_iter()
        .filter(|it| names.is_empty() || names.contains(&it.0));
    chosen
        .map(|(name, mode, shape, output, records)| row(name, output, records, entries(rust(bench, mode, shape))))
        .collect()
}

fn metering(bench: &Bench, entries: impl Fn(Entry) -> Vec<Entry>) -> Vec<Row> {
    const HORIZON_S: u32 = 35 * 86_400;
    // Periods are days. This gives each customer about 100 events in each.
    let closing = |keys: u64| Shape {
        keys,
        step_ms: DAY_MS / 100 / keys.cast_signed(),
        ..METERING
    };
    let per_period = |shape: Shape| (DAY_MS / shape.step_ms).unsigned_abs();
    let (few, many) = (closing(METERING.keys), closing(100_000));
    let rows = [
        ("metering", METERING, HORIZON_S, 150_000),
        ("metering-expiry", METERING, SHORT_HORIZON_S, 150_000),
        ("metering-100k", shape(Source::Metering, 100_000), HORIZON_S, 150_000),
        ("metering-closing", few, HORIZON_S, 2 * per_period(few)),
        ("metering-100k-closing", many, HORIZON_S, per_period(many)),
    ];
    // The last row takes longer than all others together, so it must be named.
    let rows = rows
        .into_iter()
        .filter(|row| row.1 != many || !bench.options.only.is_empty());
    let rows = rows.map(|(name, shape, horizon_s, records)| {
        let ours = rust(bench, "metering", shape).like_a_service();
        let ours = ours.variable("HORIZON_S", horizon_s);
        let entries = entries(ours.setting("memory.max.bytes", 512 << 20));
        Row {
            needs_closing: true,
            warm_up: 2 * records.min(300_000),
            ..row(name, Bills, records, entries)
        }
    });
    rows.collect()
}

/// Runs the metering rows without a competitor.
pub(crate) fn metering_alone(bench: &Bench) -> Vec<Row> {
    metering(bench, |ours| {
        let baseline = baseline(bench, &ours);
        [ours].into_iter().chain(baseline).collect()
    })
}

/// A service purges its repartition topics within minutes. Here they are kept, so that their bytes can be counted.
pub(crate) fn compression(bench: &Bench) -> Vec<Row> {
    let mut rows = metering(bench, |ours| {
        let ours = ours.setting("repartition.purge.interval.ms", DAY_MS);
        let zstd = ours.clone().setting("producer.compression.type", "zstd").named("zstd");
        let zstd = zstd.setting("producer.compression.level", 1);
        let baseline = baseline(bench, &ours);
        [ours, zstd].into_iter().chain(baseline).collect()
    });
    rows.retain(|row| matches!(row.name.as_str(), "metering" | "metering-100k"));
    for row in &mut rows {
        row.extra = Some(Extra::Topics);
    }
    rows
}

pub(crate) fn baseline(bench: &Bench, ours: &Entry) -> Option<Entry> {
    Some(Entry {
        name: "baseline",
        program: Program::Rust(bench.options.baseline.clone()?),
        ..ours.clone()
    })
}

pub(crate) fn java(bench: &Bench) -> Vec<Row> {
    let entries = |ours: Entry| {
        // With larger fetches, Java reads one partition a whole horizon ahead of another, and so bills retries twice.
        let has_expiry = ours.variables.contains(&("HORIZON_S", SHORT_HORIZON_S.to_string()));
        let fetch_bytes = if has_expiry { 1 << 20 } else { 4 << 20 };
        let tuned = ours
            .on("tuned Java", Program::Java(&["-XX:+UseParallelGC"]))
            .setting("statestore.cache.max.bytes", 128 << 20)
            .setting("producer.batch.size", 256 << 10)
            .setting("consumer.max.poll.records", 5_000)
            .setting("consumer.max.partition.fetch.bytes", fetch_bytes)
            .setting("enable.transactional.statestores", true);
        let (java, baseline) = (ours.on("Java", Program::Java(&[])), baseline(bench, &ours));
        [ours, java, tuned].into_iter().chain(baseline).collect()
    };
    let mut rows = operators(bench, &[], |ours| {
        let mut all: Vec<_> = entries(ours.clone().like_a_service());
        if ours.mode == "final" {
            // Java has two ways to this output.
            let suppressed = entries(rust(bench, "suppress", ours.shape)).into_iter();
            all.extend(suppressed.filter(|entry| matches!(entry.program, Program::Java(_))));
        }
        all.push(ours.in_arrival_order().named("arrival order"));
        all
    });
    for row in &mut rows {
        row.needs_closing = true;
        row.extra = matches!(row.name.as_str(), "final" | "suppress").then_some(Extra::Changelogs);
    }
    rows.extend(metering(bench, entries));
    rows
}

pub(crate) fn flink(bench: &Bench) -> Vec<Row> {
    let entries = |ours: Entry| {
        let flink = ours.on("Flink", Program::Flink);
        vec![ours, flink]
    };
    let query = |name| {
        let ours = Entry {
            program: Program::Rust(bench.program("nexmark")),
            ..rust(bench, name, shape(Source::Nexmark, 0)).like_a_service()
        };
        let (output, records) = match name {
            "q0" | "q1" | "q2" => (Stream, 400_000),
            "q3" | "q7" | "q8" => (Table, 400_000),
            _ => (Table, 200_000),
        };
        Row {
            needs_closing: true,
            extra: (name == "q17").then_some(Extra::Recovery),
            ..row(name, output, records, entries(ours))
        }
    };
    let queries = [
        "q0", "q1", "q2", "q3", "q4", "q5", "q7", "q8", "q11", "q15", "q17", "q18",
    ];
    let billing = metering(bench, |ours| {
        let baseline = baseline(bench, &ours);
        entries(ours).into_iter().chain(baseline).collect()
    });
    queries.into_iter().map(query).chain(billing).collect()
}

pub(crate) fn partitions(bench: &Bench) -> Vec<Row> {
    let sum = |name, partitions| rust(bench, "sum", Shape { partitions, ..USAGE }).named(name);
    let (many, few) = (sum("500 partitions", 500), sum("50 partitions", 50));
    let baseline = baseline(bench, &many);
    vec![Row {
        extra: Some(Extra::Footprint),
        ..row(
            "sum",
            Table,
            1_500_000,
            [many, few].into_iter().chain(baseline).collect(),
        )
    }]
}

pub(crate) fn threads(bench: &Bench) -> Vec<Row> {
    operators(bench, &["sum", "window", "session"], |one| {
        let two = Entry {
            threads: 2,
            ..one.clone()
        };
        vec![two.named("2 threads"), one.named("1 thread")]
    })
}

pub(crate) fn guarantees(bench: &Bench) -> Vec<Row> {
    operators(bench, &["copy", "sum", "suppress"], |ours| {
        let ours = ours.variable("COMMIT_MS", 100);
        let other = ours.clone().variable("GUARANTEE", "at_least_once");
        vec![ours.named("exactly-once"), other.named("at-least-once")]
    })
}

/// Arrival order gets a grace period of a year, so that it loses nothing.
pub(crate) fn order(bench: &Bench) -> Vec<Row> {
    let ours = rust(bench, "rwindow", USAGE);
    let arrival = ours
        .clone()
        .in_arrival_order()
        .variable("GRACE_MS", 365 * 86_400_000_u64);
    let entries = vec![ours.named("event time"), arrival.named("arrival")];
    vec![Row {
        needs_closing: true,
        ..row("repartition-window", Table, 500_000, entries)
    }]
}

/// The same input with revisions, and with a grace period that makes no record late. The last results must be equal.
pub(crate) fn revisions(bench: &Bench) -> Vec<Row> {
    let revising = rust(bench, "revise", USAGE);
    let waiting = revising.clone().variable("GRACE_MS", 60_000);
    let entries = vec![revising.named("revisions"), waiting.named("long grace")];
    vec![Row {
        needs_closing: true,
        ..row("revise", Table, 500_000, entries)
    }]
}

/// A TTL of a day deletes no sum. One of five seconds deletes more than half of them before their next record.
pub(crate) fn tables(bench: &Bench) -> Vec<Row> {
    let (plain, expiring) = (rust(bench, "sum", USAGE), rust(bench, "ttl", USAGE));
    let lasting = expiring.clone().variable("TTL_MS", DAY_MS);
    let timely = rust(bench, "versions", USAGE);
    let late = timely.clone().variable("AGE_MS", 1_000);
    vec![
        row(
            "ttl",
            Table,
            1_000_000,
            vec![lasting.named("TTL"), plain.named("no TTL")],
        ),
        row("ttl-expiring", Table, 300_000, vec![expiring.variable("TTL_MS", 5_000)]),
        row("timely-versions", Stream, 200_000, vec![timely]),
        row("late-versions", Stream, 200_000, vec![late]),
    ]
}

/// The Kafka timestamps are the event times, so both orders do the same work and must write the same results.
pub(crate) fn log_time(bench: &Bench) -> Vec<Row> {
    let entries = |mode, shape| {
        let ours = rust(bench, mode, shape);
        vec![ours.clone().in_log_time().named("log time"), ours.named("event time")]
    };
    let rows = [
        row("repartition-window", Table, 500_000, entries("rwindow", USAGE)),
        row("metering", Bills, 150_000, entries("metering", METERING)),
    ];
    let closed = |row| Row {
        needs_closing: true,
        ..row
    };
    rows.map(closed).into()
}

/// Without the copy, an application writes no manifests and checks no commit.
pub(crate) fn offset_copy(bench: &Bench) -> Vec<Row> {
    let entries = |ours: Entry| {
        let without = Entry {
            copies_offsets: false,
            ..ours.clone()
        };
        vec![ours.named("copy and checks"), without.named("neither")]
    };
    let mut rows = operators(bench, &["copy", "sum"], entries);
    // Two threads interleave their batches in the repartition topic, so a check fetches records instead of a marker.
    let shared = |ours: Entry| {
        entries(Entry {
            threads: 2,
            ..ours.like_a_service()
        })
    };
    rows.extend(operators(bench, &["repartition-sum"], shared));
    rows.extend(metering(bench, entries).into_iter().take(1));
    rows.iter_mut().for_each(|row| row.needs_closing = true);
    rows
}

pub(crate) fn expiry(bench: &Bench) -> Vec<Row> {
    let rows = metering(bench, |ours| {
        let short = ours.clone().variable("HORIZON_S", SHORT_HORIZON_S);
        vec![short.named("3,700 s"), ours.named("35 days")]
    });
    let extra = Some(Extra::Ids);
    Vec::from_iter(rows.into_iter().take(1).map(|row| Row { extra, ..row }))
}
