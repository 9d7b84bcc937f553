//! Table joins, table groupings and optimized topologies, checked against an independent recomputation.

#[path = "expiring.rs"]
mod expiring;

use std::collections::BTreeMap;

use streams_dsl::{
    Consumed, JoinWindows, KTable, MINUTE, Materialized, Optimization, SECOND, StreamsBuilder, TopologyConfig,
};
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Simulation};

use super::{Entry, built, records, some};

/// The topologies in this file.
pub(super) const ALL: [Entry; 5] = [
    Entry {
        name: "expiring-rows",
        share: 2,
        make: expiring::rows,
    },
    Entry {
        name: "expiring-at-least-once",
        share: 1,
        make: expiring::at_least_once,
    },
    Entry {
        name: "late-versions",
        share: 1,
        make: expiring::late_versions,
    },
    Entry {
        name: "table-joins",
        share: 2,
        make: table_joins,
    },
    Entry {
        name: "optimized",
        share: 2,
        make: optimized,
    },
];

type Rows = BTreeMap<String, String>;

fn or_none(value: Option<&String>) -> &str {
    value.map_or("-", |value| value)
}

/// Two tables joined in three ways, and the members of each group of one table. A value subtracted from a group must be
/// one that was added to it.
fn table_joins(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let (left, right) = (b.table::<String, String>("left"), b.table::<String, String>("right"));
        let send = |table: KTable<String, String>, topic: &str| {
            table.to_stream().to(topic);
        };
        send(left.join(&right, |_, left, right| format!("{left}+{right}")), "inner");
        let with_left = |_: &String, left: &String, right: Option<&String>| format!("{left}+{}", or_none(right));
        send(left.left_join_with(&right, with_left, "with-left"), "with-left");
        let with_both =
            |_: &String, left: Option<&String>, right: Option<&String>| format!("{}+{}", or_none(left), or_none(right));
        send(left.outer_join(&right, with_both), "with-both");

        let group = |key: &String, value: &String| (group_of(value), format!("{key}:{value}"));
        let add = |_: &String, member: &String, members: Option<String>| {
            let mut members: Vec<String> = members
                .iter()
                .flat_map(|all| all.split(' '))
                .map(str::to_owned)
                .collect();
            members.push(member.clone());
            members.sort_unstable();
            Some(members.join(" "))
        };
        let subtract = |_: &String, member: &String, members: Option<String>| {
            let mut members: Vec<String> = members
                .iter()
                .flat_map(|all| all.split(' '))
                .map(str::to_owned)
                .collect();
            match members.iter().position(|known| known == member) {
                Some(at) => drop(members.remove(at)),
                None => members.push(format!("{member}-was-never-there")),
            }
            (!members.is_empty()).then(|| members.join(" "))
        };
        let groups = left
            .group_by(group)
            .aggregate(|| None, add, subtract, Materialized::named("members"));
        groups
            .to_stream()
            .map_values(|_, members| members.clone().flatten())
            .to("members");
    });
    let phases = (0..).zip(["left", "right", "left", "right"]).map(|(phase, topic)| {
        let count = some(rng) / 2;
        (0..count).map(|at| change(rng, topic, 100 * phase + at)).collect()
    });
    let phases: Vec<Vec<InputRecord>> = phases.collect();
    let expected = joined(&phases.concat());
    Simulation::new(topology, phases)
        .compare(Compare::Latest)
        .expect(expected)
}

fn change(rng: &mut Seeded, topic: &str, at: u64) -> InputRecord {
    let key = format!("k{}", rng.below(7));
    match rng.below(5) {
        0 => InputRecord::delete(topic, key, 100 * at as i64),
        group => InputRecord::new(topic, key, format!("g{group}/{at}"), 100 * at as i64),
    }
}

fn group_of(value: &str) -> String {
    value.split('/').next().unwrap_or_default().to_owned()
}

fn joined(given: &[InputRecord]) -> Vec<InputRecord> {
    let text = |bytes: &Vec<u8>| String::from_utf8_lossy(bytes).into_owned();
    let rows = |topic: &str| {
        let mut rows = Rows::new();
        for record in given.iter().filter(|record| record.topic == topic) {
            let key = record.key.as_ref().map(text).unwrap_or_default();
            match &record.value {
                Some(value) => rows.insert(key, text(value)),
                None => rows.remove(&key),
            };
        }
        rows
    };
    let (left, right) = (rows("left"), rows("right"));
    let mut results = Vec::new();
    let mut keys: Vec<&String> = left.keys().chain(right.keys()).collect();
    keys.dedup();
    for key in keys {
        let (one, other) = (left.get(key), right.get(key));
        let both = format!("{}+{}", or_none(one), or_none(other));
        let topics = [
            ("inner", one.is_some() && other.is_some()),
            ("with-left", one.is_some()),
            ("with-both", true),
        ];
        let topics = topics.into_iter().filter(|(_, has)| *has);
        results.extend(topics.map(|(topic, _)| InputRecord::new(topic, key.clone(), both.clone(), 0)));
    }
    let mut groups: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (key, value) in &left {
        groups
            .entry(group_of(value))
            .or_default()
            .push(format!("{key}:{value}"));
    }
    results.extend(groups.into_iter().map(|(group, mut members)| {
        members.sort_unstable();
        InputRecord::new("members", group, members.join(" "), 0)
    }));
    results
}

/// The join window, in milliseconds.
const APART_MS: i64 = 1_000;

fn number_of(value: &str) -> usize {
    value
        .rsplit(':')
        .next()
        .and_then(|number| number.parse().ok())
        .unwrap_or(0)
}

/// Covers every `topology.optimization`: one shared repartition topic after a key change, a self-join on one store, and
/// a table whose source topic is its changelog.
fn optimized(rng: &mut Seeded) -> Simulation {
    let builder = StreamsBuilder::new();
    let keyed = builder
        .stream::<String, String>("in")
        .select_key(|_, value| format!("g{}", number_of(value) % 3));
    keyed.group_by_key().count("counts").to_stream().to("counts");
    let sum = |_: &String, value: &String, sum: i64| sum + number_of(value) as i64;
    keyed.group_by_key().aggregate(|| 0, sum, "sums").to_stream().to("sums");
    let windows = JoinWindows::of(SECOND).grace(10 * MINUTE);
    keyed
        .join(&keyed, |_, one, other| format!("{one}+{other}"), windows)
        .to("pairs");
    let table = builder.table_with::<String, String>("rows", Consumed::default(), "row-store");
    table
        .map_values(|_, value| format!("{value}!"))
        .to_stream()
        .to("changed");
    let topology = builder.build_with(&TopologyConfig {
        optimization: Optimization::ALL,
        ..TopologyConfig::default()
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 0);
    let count = some(rng) / 2;
    let rows = records(rng, "rows", count, 0, 0);
    let expected = pairs_of(&inputs);
    Simulation::new(topology.expect("the topology is right"), vec![[inputs, rows].concat()])
        .compare(Compare::AnyOrder)
        .compare_topic("counts", Compare::Values)
        .compare_topic("sums", Compare::Latest)
        .compare_topic("changed", Compare::Exact)
        .expect(expected)
}

/// Each record matches itself and every record of its group within the window.
fn pairs_of(given: &[InputRecord]) -> Vec<InputRecord> {
    let text = |record: &InputRecord| String::from_utf8_lossy(record.value.as_deref().unwrap_or_default()).into_owned();
    let mut pairs = Vec::new();
    for one in given {
        for other in given {
            let group = number_of(&text(one)) % 3;
            let apart_ms = (one.timestamp_ms - other.timestamp_ms).abs();
            if group == number_of(&text(other)) % 3 && apart_ms <= APART_MS {
                let at_ms = one.timestamp_ms.max(other.timestamp_ms);
                let both = format!("{}+{}", text(one), text(other));
                pairs.push(InputRecord::new("pairs", format!("g{group}"), both, at_ms));
            }
        }
    }
    pairs
}
