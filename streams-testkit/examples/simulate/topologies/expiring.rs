//! Tables whose rows expire, and versions that arrive after their time was looked up.

use std::collections::BTreeMap;

use streams_core::config::ProcessingGuarantee;
use streams_dsl::prelude::*;
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Logs, Simulation};

use super::super::ordered::{equal, ordered, single_reader, text};
use super::super::{built, records, some};

const TTL_MS: i64 = 2_000;
/// The time of the last record, by which all others have expired.
const END_MS: i64 = 100_000;

fn expiring<V: DefaultSerde>(name: &str) -> Materialized<String, V> {
    Materialized::named(name).ttl(2 * SECOND)
}

/// Records of which some are late, and a few overdue.
fn usage(rng: &mut Seeded) -> Vec<InputRecord> {
    let count = some(rng);
    let mut inputs = records(rng, "in", count, 0, 3_000);
    inputs.push(InputRecord::new("in", "end", "end:", END_MS));
    inputs
}

/// A count that is cached, and a table that is joined and grouped.
pub(super) fn rows(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let usage = b.stream::<String, String>("in");
        usage.group_by_key().count(expiring("counts")).to_stream().to("counts");
        let rows = b.table_with::<String, String>("table", Consumed::default(), expiring("rows"));
        rows.to_stream().to("rows");
        let joined = usage.left_join_table(&rows, |_, value, row| format!("{value}+{row:?}"));
        joined.to("joined");
        let all = rows.group_by(|_, row| ("all".to_owned(), row.clone()));
        all.count(Materialized::named("live").caching(false))
            .to_stream()
            .to("live");
    });
    let (mut inputs, count) = (usage(rng), some(rng) / 2);
    inputs.extend(records(rng, "table", count, 0, 3_000));
    let simulation = ordered(rng, topology, inputs).at_once().compare(Compare::Exact);
    simulation.compare_topic("counts", Compare::Latest).check(|logs| {
        equal("expired counts", &emitted_expiries(logs), &expected_expiries(logs))?;
        let live = logs
            .of_topic("live")
            .last()
            .and_then(|(_, record)| record.value.clone());
        equal("rows at the end", &live, &Some(0_i64.to_be_bytes().to_vec()))
    })
}

/// A crash can cut the changelogs between a row and its timer.
pub(super) fn at_least_once(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let rows = b.table_with::<String, String>("in", Consumed::default(), expiring("rows"));
        rows.to_stream().to("rows");
    });
    let inputs = usage(rng);
    let simulation = ordered(rng, topology, inputs).guarantee(ProcessingGuarantee::AtLeastOnce);
    simulation.at_once().compare(Compare::ByLaw).check(|logs| {
        let mut rows = BTreeMap::new();
        for (_, record) in logs.of_topic("rows") {
            rows.insert(text(record.key.as_deref()), record.value.is_some());
        }
        rows.retain(|_, exists| *exists);
        equal(
            "rows at the end",
            &Vec::from_iter(rows.into_keys()),
            &vec!["end".to_owned()],
        )
    })
}

/// Each key's last counts, with the times of their tombstones.
type Expiries = BTreeMap<String, Vec<(i64, i64)>>;

fn emitted_expiries(logs: &Logs) -> Expiries {
    let (mut counts, mut expiries) = (BTreeMap::new(), Expiries::new());
    for (_, record) in logs.of_topic("counts") {
        let key = text(record.key.as_deref());
        match record.value.as_deref().and_then(<[u8]>::first_chunk) {
            Some(count) => drop(counts.insert(key, i64::from_be_bytes(*count))),
            None => {
                let count = counts.remove(&key).unwrap_or(0);
                expiries.entry(key).or_default().push((count, record.timestamp_ms));
            }
        }
    }
    expiries
}

fn expected_expiries(logs: &Logs) -> Expiries {
    // Each key's count, and when it expires.
    let (mut counts, mut expiries) = (BTreeMap::<String, (i64, i64)>::new(), Expiries::new());
    for read in single_reader(logs, "in") {
        for (key, expiry) in counts.extract_if(.., |_, (_, expiry_ms)| *expiry_ms <= read.time_ms) {
            expiries.entry(key).or_default().push(expiry);
        }
        let key = read.value.split(':').next().unwrap_or_default();
        let (count, expiry_ms) = counts.entry(key.to_owned()).or_default();
        *count += 1;
        *expiry_ms = (read.timestamp_ms + TTL_MS).max(read.time_ms).max(*expiry_ms);
    }
    expiries
}

/// The table's topic is out of order, so that some of its versions follow the lookups of their time.
pub(super) fn late_versions(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let stored = Materialized::named("versions").versioned(MINUTE);
        let rows = b.table_with::<String, String>("table", Consumed::default(), stored);
        let usage = b.stream::<String, String>("in");
        usage
            .join_table(&rows, |_, value, row| format!("{value}+{row}"))
            .to("joined");
        rows.late_versions().to("late");
    });
    let (mut inputs, count) = (usage(rng), some(rng));
    inputs.extend(records(rng, "table", count, 0, 8_000));
    ordered(rng, topology, inputs).at_once().compare(Compare::Exact)
}
