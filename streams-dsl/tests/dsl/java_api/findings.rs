//! Tests that `build` reports every misuse, each with a remedy.

use streams_dsl::prelude::*;

/// Returns the problems of the topology that `build` creates, one per line.
fn findings(build: impl FnOnce(&StreamsBuilder)) -> String {
    let builder = StreamsBuilder::new();
    build(&builder);
    builder
        .build()
        .err()
        .map_or_else(String::new, |error| error.to_string())
}

fn numbers(builder: &StreamsBuilder, topic: &str) -> streams_dsl::KStream<String, i64> {
    builder.stream(topic)
}

/// Each kind of mistake, with words that its error must contain.
type Mistake = (&'static str, fn(&StreamsBuilder));

const MISTAKES: [Mistake; 16] = [
    ("cannot have 0 partitions", |b| {
        let none = Repartitioned::named("none").partitions(0);
        numbers(b, "in").repartition_with(none).to("out");
    }),
    ("two stores named `s`", |b| {
        numbers(b, "in").group_by_key().count("s");
        numbers(b, "in2").group_by_key().count("s");
    }),
    ("two nodes named `n`", |b| {
        let in_ = numbers(b, "in");
        in_.filter(|_, _| true).named("n").to("a");
        in_.filter(|_, _| true).named("n").to("b");
    }),
    ("`unused` was added, but no processor is connected", |b| {
        b.add_state_store(Stores::key_value::<String, i64>("unused"));
        numbers(b, "in").to("out");
    }),
    ("the retention of 10 ms is too short", |b| {
        let windows = TimeWindows::of(SECOND).grace(SECOND);
        let short = Materialized::named("short").retention(10 * MILLISECOND);
        numbers(b, "in").group_by_key().windowed_by(windows).count(short);
    }),
    ("windowed stores cannot be versioned", |b| {
        let windows = TimeWindows::of(SECOND).grace(Duration::ZERO);
        numbers(b, "in")
            .group_by_key()
            .windowed_by(windows)
            .count(Materialized::named("v").versioned(HOUR));
    }),
    ("equal partition counts: l-repartition: 2, r-repartition: 3", |b| {
        let left = numbers(b, "l").repartition_with(Repartitioned::named("l").partitions(2));
        let right = numbers(b, "r").repartition_with(Repartitioned::named("r").partitions(3));
        left.join(&right, |_, l, r| l + r, JoinWindows::of(SECOND).grace(Duration::ZERO))
            .to("out");
    }),
    ("the join window is empty", |b| {
        let windows = JoinWindows::of(SECOND).later_by_at_least(MINUTE).grace(Duration::ZERO);
        numbers(b, "l")
            .join(&numbers(b, "r"), |_, l, r| l + r, windows)
            .to("out");
    }),
    ("offset reset policies, Earliest and Latest", |b| {
        b.stream_with(
            "reset",
            Consumed::<String, i64>::default().reset(AutoOffsetReset::Earliest),
        )
        .to("a");
        b.stream_with(
            "reset",
            Consumed::<String, i64>::default().reset(AutoOffsetReset::Latest),
        )
        .to("b");
    }),
    ("read it once with one type", |b| {
        numbers(b, "typed").to("a");
        b.stream::<String, String>("typed").to("b");
    }),
    ("topic `twice` is read by", |b| {
        numbers(b, "twice").to("a");
        b.table::<String, i64>("twice").to_stream().to("b");
    }),
    ("cannot suppress a versioned table", |b| {
        let table = b.table_with::<String, i64>("t", Consumed::default(), Materialized::named("v").versioned(HOUR));
        table
            .suppress(Suppressed::until_time_limit(SECOND))
            .to_stream()
            .to("out");
    }),
    (
        "grace period of 7200000 ms, but its table's history retention is only 3600000 ms",
        |b| {
            let table = b.table_with::<String, i64>("t", Consumed::default(), Materialized::named("v").versioned(HOUR));
            let joined = Joined::named("late").grace(2 * HOUR);
            numbers(b, "in")
                .join_table_with(&table, |_, a, b| a + b, joined)
                .to("out");
        },
    ),
    ("invalid name", |b| {
        numbers(b, "in").group_by_key().count("my store");
    }),
    ("not a valid regular expression", |b| {
        b.stream_pattern::<String, i64>("in-[", Consumed::default()).to("out");
    }),
    ("topic `in-a` is read by name and also by source", |b| {
        numbers(b, "in-a").to("a");
        b.stream_pattern::<String, i64>("in-.*", Consumed::default()).to("b");
    }),
];

#[test]
fn what_does_not_fit_together_is_found() {
    for (told, mistake) in MISTAKES {
        let found = findings(mistake);
        assert!(found.contains(told), "{told}: {found:?}");
    }
}

/// `UPDATE_EXPECT=1` rewrites the snapshot.
#[test]
fn each_finding_says_in_whole_what_is_wrong_and_what_to_change() {
    let told: Vec<String> = MISTAKES.iter().map(|(_, mistake)| findings(mistake)).collect();
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/dsl/java_api/findings.txt");
    expect_test::expect_file![path].assert_eq(&(told.join("\n\n") + "\n"));
}

#[test]
fn all_mistakes_are_told_at_once() {
    // Exclude the mistakes that stop being mistakes when combined with others.
    let beside: Vec<Mistake> = MISTAKES
        .into_iter()
        .filter(|(told, _)| !told.contains("equal partition"))
        .collect();
    for (first, one) in &beside {
        for (second, other) in &beside {
            let found = findings(|b| {
                one(b);
                other(b);
            });
            assert!(
                found.contains(first) && found.contains(second),
                "{first}, {second}: {found}"
            );
        }
    }
}
