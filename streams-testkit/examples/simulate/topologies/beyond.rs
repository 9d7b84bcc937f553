//! Operators that Java lacks, checked against an independent recomputation.

use std::collections::BTreeMap;

use streams_core::config::ProcessingGuarantee;
use streams_core::murmur2::partition_for_key;
use streams_dsl::{
    AsOf, Calendar, CalendarWindows, DuplicatesWithin, EmitStrategy, HOUR, Headers, NewRecord, SECOND, Windowed,
};
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Logs, Simulation};

use super::{Entry, built, in_arrival_order, records, some, timed, windowed};

/// The topologies in this file.
pub(super) const ALL: [Entry; 7] = [
    Entry {
        name: "duplicates",
        share: 2,
        make: duplicates,
    },
    Entry {
        name: "late-days",
        share: 2,
        make: late_days,
    },
    Entry {
        name: "count-windows",
        share: 2,
        make: count_windows,
    },
    Entry {
        name: "as-of",
        share: 2,
        make: as_of,
    },
    Entry {
        name: "spread",
        share: 2,
        make: spread,
    },
    Entry {
        name: "bad-records",
        share: 2,
        make: bad_records,
    },
    Entry {
        name: "event-ids",
        share: 1,
        make: event_ids,
    },
];

fn text(bytes: Option<&Vec<u8>>) -> String {
    String::from_utf8_lossy(bytes.map_or(&[], Vec::as_slice)).into_owned()
}

/// Deduplicates by key, and by an id in the value. Some records arrive after the grace period.
fn duplicates(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let stream = b.stream::<String, String>("in");
        let within = DuplicatesWithin::of(SECOND).grace(3 * SECOND);
        stream.drop_duplicates(within, "seen").to("firsts");
        let id = |_: &String, value: &String| value.chars().last().map(String::from).unwrap_or_default();
        let within = streams_dsl::DuplicatesWithin::of(2 * SECOND).per_partition();
        stream.drop_duplicates_by(within, id, "ids-seen").to("once");
    });
    let count = some(rng) * 2;
    let inputs = records(rng, "in", count, 0, 4_500);
    let mut expected = kept(&inputs, ("firsts", 1_000, 3_000), |record| text(record.key.as_ref()));
    expected.extend(kept(&inputs, ("once", 2_000, 2_000), |record| {
        text(record.value.as_ref()).split_off(text(record.value.as_ref()).len() - 1)
    }));
    Simulation::new(in_arrival_order(topology), vec![inputs])
        .compare(Compare::Exact)
        .expect(expected)
}

/// Returns the records that are not duplicates by id within their partition.
fn kept(
    given: &[InputRecord],
    (topic, within_ms, grace_ms): (&str, i64, i64),
    id: impl Fn(&InputRecord) -> String,
) -> Vec<InputRecord> {
    let mut times_ms: BTreeMap<i32, i64> = BTreeMap::new();
    let mut known: BTreeMap<(i32, String), Vec<i64>> = BTreeMap::new();
    let mut results = Vec::new();
    for record in given {
        let partition = partition_for_key(record.key.as_deref().unwrap_or_default(), 2);
        let (at_ms, time_ms) = (record.timestamp_ms, times_ms.entry(partition).or_insert(0));
        *time_ms = at_ms.max(*time_ms);
        let of_id = known.entry((partition, id(record))).or_default();
        let is_late = at_ms < *time_ms - grace_ms;
        if is_late || of_id.iter().any(|kept_ms| (kept_ms - at_ms).abs() < within_ms) {
            continue;
        }
        of_id.push(at_ms);
        results.push(InputRecord {
            topic: topic.to_owned(),
            ..record.clone()
        });
    }
    results
}

const DAY_MS: i64 = 86_400_000;
/// Berlin's offset from UTC throughout 1970.
const AHEAD_MS: i64 = 3_600_000;
/// The day of 1970 after the end of each month.
const MONTHS: [i64; 12] = [31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365];

/// Berlin calendar days that close with their month. Records that are late for their day go to a separate topic.
fn late_days(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let days = CalendarWindows::of(Calendar::days("Europe/Berlin")).close_with(Calendar::months("Europe/Berlin"));
        let days = b.stream::<String, String>("in").group_by_key().windowed_by(days);
        let days = days.emit_strategy(EmitStrategy::OnWindowClose);
        let counts = days.count("days");
        windowed::send(&counts, "bills");
        let named = |key: &Windowed<String>, value: &String| {
            let (from_ms, to_ms) = (key.window.start_ms, key.window.end_ms);
            (format!("{}@{from_ms}-{to_ms}", key.key), value.clone())
        };
        days.late(&counts).map(named).to("late");
    });
    // A record every 17 hours or so, and some are two weeks late.
    let count = some(rng);
    let mut given = records(rng, "in", count, 0, 4_000);
    for record in &mut given {
        record.timestamp_ms = 3 * DAY_MS + record.timestamp_ms * 300_000;
    }
    given.extend((0..10).map(|number| InputRecord::new("in", format!("c{number}"), "closes", 300 * DAY_MS)));
    let expected = days_of(&given);
    Simulation::new(in_arrival_order(topology), vec![given])
        .compare(Compare::Exact)
        .expect(expected)
}

fn days_of(given: &[InputRecord]) -> Vec<InputRecord> {
    let mut times_ms = BTreeMap::new();
    let mut days: BTreeMap<(String, i64), (u64, i64)> = BTreeMap::new();
    let mut results = Vec::new();
    let named = |key: &str, day: i64| {
        let from_ms = day * DAY_MS - AHEAD_MS;
        format!("{key}@{from_ms}-{}", from_ms + DAY_MS)
    };
    for record in given {
        let key = text(record.key.as_ref());
        let time_ms = times_ms.entry(partition_for_key(key.as_bytes(), 2)).or_insert(0);
        *time_ms = record.timestamp_ms.max(*time_ms);
        let day = (record.timestamp_ms + AHEAD_MS) / DAY_MS;
        let month_ends = MONTHS.iter().find(|end| **end > day).copied().unwrap_or(i64::MAX);
        if *time_ms + AHEAD_MS >= month_ends * DAY_MS {
            let value = record.value.clone().unwrap_or_default();
            results.push(InputRecord::new("late", named(&key, day), value, record.timestamp_ms));
            continue;
        }
        let (count, last_ms) = days.entry((key, day)).or_default();
        (*count, *last_ms) = (*count + 1, record.timestamp_ms.max(*last_ms));
    }
    let closed = days.iter().filter(|((_, day), _)| *day < 300);
    results.extend(closed.map(|((key, day), (count, last_ms))| {
        InputRecord::new("bills", named(key, *day), count.to_string(), *last_ms)
    }));
    results
}

/// A result for every three records of a key.
fn count_windows(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let words = b.stream::<String, String>("in").group_by_key();
        let threes = words.count_windowed(3);
        threes
            .reduce(|_, word, line| format!("{line} {word}"), "threes")
            .to("threes");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 3_000);
    let mut of_keys: BTreeMap<String, Vec<&InputRecord>> = BTreeMap::new();
    for record in &inputs {
        of_keys.entry(text(record.key.as_ref())).or_default().push(record);
    }
    let threes = of_keys.iter().flat_map(|(key, given)| {
        given.as_chunks::<3>().0.iter().map(move |three| {
            let words: Vec<String> = three.iter().map(|record| text(record.value.as_ref())).collect();
            let last_ms = three.iter().map(|record| record.timestamp_ms).max().unwrap_or(0);
            InputRecord::new("threes", key.clone(), words.join(" "), last_ms)
        })
    });
    let expected = threes.collect();
    Simulation::new(topology, vec![inputs])
        .compare(Compare::Exact)
        .expect(expected)
}

/// Joins the latest value of another stream as of the record's time, unless that value is too old.
fn as_of(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let (stream, other) = (b.stream::<String, String>("in"), b.stream::<String, String>("table"));
        let as_of = AsOf::stored_in("versions", HOUR).at_most(2 * SECOND);
        stream
            .join_as_of(&other, |_, value, row| format!("{value}+{row}"), as_of)
            .to("joined");
    });
    let phases = [("table", 0), ("in", 500), ("table", 1_000), ("in", 2_000)];
    let phases = phases.into_iter().map(|(topic, from_ms)| {
        let count = some(rng) / 2;
        records(rng, topic, count, from_ms, 3_000)
    });
    let phases: Vec<Vec<InputRecord>> = phases.collect();
    let expected = timed::joined(&phases, 2_000);
    Simulation::new(in_arrival_order(topology), phases)
        .compare(Compare::Exact)
        .expect(expected)
}

/// Returns the words in order, including duplicates.
fn merged(one: &str, other: &str) -> String {
    let mut words: Vec<&str> = one.split(' ').chain(other.split(' ')).collect();
    words.retain(|word| !word.is_empty());
    words.sort_unstable();
    words.join(" ")
}

/// Keys that are aggregated in parts. The parts depend on offsets, but the total does not.
fn spread(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let grouped = b.stream::<String, String>("in").group_by_key().spread_over(3);
        grouped
            .aggregate(
                String::new,
                |_, value, all: String| merged(&all, value),
                |_, one, other| merged(&one, &other),
                "lists",
            )
            .to_stream()
            .to("lists");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 0);
    let mut lists: BTreeMap<String, String> = BTreeMap::new();
    for record in &inputs {
        let list = lists.entry(text(record.key.as_ref())).or_default();
        *list = merged(list, &text(record.value.as_ref()));
    }
    let expected = lists
        .into_iter()
        .map(|(key, list)| InputRecord::new("lists", key, list, 0));
    Simulation::new(topology, vec![inputs])
        .compare(Compare::ByLaw)
        .compare_topic("lists", Compare::Latest)
        .expect(expected.collect())
}

/// Records that cannot be deserialized or that cause a panic, emitted as a separate stream.
fn bad_records(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let amounts = b.stream::<String, i64>("in");
        let share = |_: &String, amount: &i64| {
            if *amount % 4 == 0 {
                std::panic::resume_unwind(Box::new("no such share".to_owned()));
            }
            amount * 10
        };
        amounts.map_values(share).to("shares");
        // Their headers have offsets.
        let bytes = amounts.bad_records().map_record(|bad| NewRecord {
            headers: Headers::default(),
            ..NewRecord::after(bad, bad.key.clone(), bad.value.clone())
        });
        bytes.to("bad");
    });
    let (mut inputs, mut expected) = (Vec::new(), Vec::new());
    for at in 0..some(rng) as i64 {
        let key = format!("k{}", rng.below(4));
        if at % 5 == 0 {
            inputs.push(InputRecord::new("in", key.clone(), *b"odd", at * 100));
            expected.push(InputRecord::new("bad", key, *b"odd", at * 100));
            continue;
        }
        inputs.push(InputRecord::new("in", key.clone(), at.to_be_bytes(), at * 100));
        expected.push(match at % 4 {
            0 => InputRecord::new("bad", key, at.to_be_bytes(), at * 100),
            _ => InputRecord::new("shares", key, (at * 10).to_be_bytes(), at * 100),
        });
    }
    Simulation::new(topology, vec![inputs])
        .compare(Compare::Exact)
        .expect(expected)
}

/// Under at-least-once, a repeated record has the same id.
fn event_ids(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        b.stream::<String, String>("in")
            .map_values_with_id(|_, value, id| format!("{id} {value}"))
            .to("ledger");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 0);
    Simulation::new(topology, vec![inputs])
        .guarantee(ProcessingGuarantee::AtLeastOnce)
        .compare(Compare::ByLaw)
        .check(each_has_its_id)
}

fn each_has_its_id(logs: &Logs) -> Result<(), String> {
    let with_id = |(partition, record): &(i32, streams_core::test_driver::LogRecord)| {
        format!("in-{partition}@{} {}", record.offset, text(record.value.as_ref()))
    };
    let mut missing: BTreeMap<String, bool> = logs.of_topic("in").iter().map(|given| (with_id(given), true)).collect();
    for (_, record) in logs.of_topic("ledger") {
        let entry = text(record.value.as_ref());
        match missing.get_mut(&entry) {
            Some(missing) => *missing = false,
            None => return Err(format!("no input is `{entry}`")),
        }
    }
    match missing.into_iter().find(|(_, missing)| *missing) {
        Some((entry, _)) => Err(format!("`{entry}` was lost")),
        None => Ok(()),
    }
}
