//! Without transactions: at least once and at most once.

use streams_core::config::ProcessingGuarantee;
use streams_dsl::{BoxError, Connect, HOUR, Processor, ProcessorContext, Record, Stores};
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, Simulation};

use super::{Entry, built, records, some};

/// The topologies in this file.
pub(super) const ALL: [Entry; 3] = [
    Entry {
        name: "at-least-once",
        share: 3,
        make: at_least_once,
    },
    Entry {
        name: "at-least-once-cached",
        share: 2,
        make: at_least_once_cached,
    },
    Entry {
        name: "at-most-once",
        share: 3,
        make: at_most_once,
    },
];

/// Adds a string to a set. This is idempotent, so such state is exact under at-least-once too.
fn with(set: &str, value: &str) -> String {
    let mut values: Vec<&str> = set.split(' ').filter(|known| !known.is_empty()).collect();
    if let Err(at) = values.binary_search(&value) {
        values.insert(at, value);
    }
    values.join(" ")
}

fn number_of(value: &str) -> String {
    value.rsplit(':').next().unwrap_or_default().to_owned()
}

/// A pass-through, a pass-through via a repartition topic, a deduplication and idempotent state. No record may be lost, and
/// the final sets must be exact.
fn at_least_once(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let stream = b.stream::<String, String>("in");
        stream.to("copied");
        let moved = stream
            .map(|key, value| (value.clone(), format!("{key}!")))
            .repartition();
        moved.to("moved");
        moved.drop_duplicates(HOUR, "seen").to("unique");
        let grouped = stream.group_by_key();
        grouped
            .aggregate(
                String::new,
                |_, value, set: String| with(&set, &number_of(value)),
                "sets",
            )
            .to_stream()
            .to("sets");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 0);
    Simulation::new(topology, vec![inputs])
        .guarantee(ProcessingGuarantee::AtLeastOnce)
        .compare(Compare::AnyOrder)
        .compare_topic("sets", Compare::Latest)
}

/// Only the sets, rekeyed, with and without the record cache. Their final changelog must be exact too.
fn at_least_once_cached(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        b.stream::<String, String>("in")
            .select_key(|_, value| format!("g{}", value.len() % 3))
            .group_by_key()
            .aggregate(String::new, |_, value, set: String| with(&set, value), "sets")
            .to_stream()
            .to("sets");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 0);
    Simulation::new(topology, vec![inputs]).guarantee(ProcessingGuarantee::AtLeastOnce)
}

/// Counts how often it has seen each value, and forwards the value with that count.
struct Seen;

impl Processor<String, String, String, String> for Seen {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let seen = cx.key_value_store::<String, i64>("seen")?;
        let times = seen.get(cx, record.value)?.map_or(0, |row| row.value) + 1;
        seen.put(cx, record.value, Some(times), record)?;
        let value = format!("{}, seen {times} times", record.value);
        cx.forward(Record::new(record.key, &value, record.timestamp_ms))?;
        Ok(())
    }
}

/// A pass-through, a pass-through via a repartition topic, and a store of the values seen. No record may be emitted or
/// processed twice.
fn at_most_once(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        b.add_state_store(Stores::key_value::<String, i64>("seen"));
        let stream = b.stream::<String, String>("in");
        stream.to("copied");
        stream
            .process_with(|| Seen, Connect::stores(["seen"]))
            .map(|key, value| (value.clone(), format!("{key}!")))
            .repartition()
            .to("seen");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 0);
    Simulation::new(topology, vec![inputs])
        .guarantee(ProcessingGuarantee::AtMostOnce)
        .compare(Compare::AnyOrder)
}
