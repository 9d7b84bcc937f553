//! Special stores: stores with headers, LRU stores, custom stores, and global stores that a processor writes.

use std::any::Any;
use std::collections::BTreeMap;
use std::rc::Rc;

use streams_core::murmur2::partition_for_key;
use streams_dsl::{
    BoxError, Connect, Consumed, DslStoreFormat, Headers, LruStore, ManagedStore, Materialized, Processor,
    ProcessorContext, Record, StoreBuilder, Stores, StreamsBuilder, TaskContext, TopologyConfig,
};
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Simulation};

use super::{Entry, built, records, some};

/// The topologies in this file.
pub(super) const ALL: [Entry; 3] = [
    Entry {
        name: "headers",
        share: 2,
        make: headers,
    },
    Entry {
        name: "own-stores",
        share: 2,
        make: own_stores,
    },
    Entry {
        name: "global-processor",
        share: 2,
        make: global_processor,
    },
];

/// `dsl.store.format=headers`: updates and deletes in tables and aggregates keep the headers of the record that caused
/// them.
fn headers(rng: &mut Seeded) -> Simulation {
    let builder = StreamsBuilder::new();
    let plain = |name: &str| Materialized::named(name).caching(false);
    let table = builder.table_with::<String, String>("table", Consumed::default(), plain("rows"));
    table.to_stream().to("rows");
    // A 0 resets the aggregate.
    let add = |_: &String, value: &String, all: Option<String>| {
        (!value.ends_with('0')).then(|| format!("{}{}", all.unwrap_or_default(), value.len()))
    };
    let grouped = builder.stream::<String, String>("in").group_by_key();
    grouped.aggregate_opt(add, plain("sums")).to_stream().to("sums");
    let topology = builder.build_with(&TopologyConfig {
        store_format: DslStoreFormat::Headers,
        ..TopologyConfig::default()
    });
    let mut given = Vec::new();
    for (number, record) in (0_u64..).zip(records(rng, "in", 60, 0, 0)) {
        let topic = if number % 2 == 0 { "in" } else { "table" };
        let deletes = topic == "table" && rng.below(4) == 0;
        let record = InputRecord {
            topic: topic.to_owned(),
            value: record.value.clone().filter(|_| !deletes),
            ..record
        };
        given.push(record.with_header("number", number.to_string().as_bytes()));
    }
    Simulation::new(topology.expect("the topology is right"), vec![given]).compare(Compare::Exact)
}

/// How many keys of a partition are remembered.
const REMEMBERED: usize = 2;

/// Forwards a record if its key is among the most recently seen.
struct Recent;

impl Processor<String, String, String, String> for Recent {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let seen = cx.store::<LruStore<String, String>>("seen")?;
        let before = seen.get(cx, record.key)?;
        seen.put(cx, record.key, Some(record.value.clone()), record)?;
        if let Some(before) = before {
            let value = format!("{} after {}", record.value, before.value);
            cx.forward(record.with_value(&value))?;
        }
        Ok(())
    }
}

/// A custom store that counts the records of each key.
struct Tally(StoreBuilder);

impl Tally {
    fn add(&self, cx: &mut TaskContext, key: &str, timestamp_ms: i64) -> Result<u8, BoxError> {
        let before = cx.state_ref().get_vec(self.0.id, key.as_bytes())?;
        let times = before.and_then(|row| row.first().copied()).unwrap_or(0) + 1;
        cx.state().put(self.0.id, key.as_bytes(), Some(&[times]))?;
        self.0
            .log(cx, key.as_bytes(), Some(&[times]), timestamp_ms, Headers::empty())?;
        Ok(times)
    }
}

impl ManagedStore for Tally {
    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}

struct Count;

impl Processor<String, String, String, String> for Count {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let times = cx.store::<Tally>("tally")?.add(cx, record.key, record.timestamp_ms)?;
        let value = format!("{}#{times}", record.value);
        cx.forward(record.with_value(&value))?;
        Ok(())
    }
}

/// An LRU store, whose order must survive a restart, and a custom store.
fn own_stores(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        b.add_state_store(Stores::lru::<String, String>("seen", REMEMBERED));
        b.add_state_store(Stores::custom("tally", |builder| Rc::new(Tally(builder))));
        let stream = b.stream::<String, String>("in");
        stream.process_with(|| Recent, Connect::stores(["seen"])).to("recent");
        stream.process_with(|| Count, Connect::stores(["tally"])).to("tallied");
    });
    let count = some(rng);
    let mut inputs = records(rng, "in", count, 0, 0);
    // After a restart the order follows event time, so all timestamps must differ.
    for (number, record) in (0..).zip(&mut inputs) {
        record.timestamp_ms += number;
    }
    let expected = seen_before(&inputs);
    Simulation::new(topology, vec![inputs])
        .compare(Compare::Exact)
        .expect(expected)
}

fn seen_before(given: &[InputRecord]) -> Vec<InputRecord> {
    let text = |bytes: &Option<Vec<u8>>| String::from_utf8_lossy(bytes.as_deref().unwrap_or_default()).into_owned();
    // Each partition's keys with their latest values, most recent last.
    let mut seen: BTreeMap<i32, Vec<(String, String)>> = BTreeMap::new();
    let mut times: BTreeMap<String, u64> = BTreeMap::new();
    let mut results = Vec::new();
    for record in given {
        let (key, value) = (text(&record.key), text(&record.value));
        let of_partition = seen.entry(partition_for_key(key.as_bytes(), 2)).or_default();
        if let Some(at) = of_partition.iter().position(|(known, _)| *known == key) {
            let (_, before) = of_partition.remove(at);
            let value = format!("{value} after {before}");
            results.push(InputRecord::new("recent", key.clone(), value, record.timestamp_ms));
        }
        of_partition.push((key.clone(), value.clone()));
        if of_partition.len() > REMEMBERED {
            of_partition.remove(0);
        }
        let times = times.entry(key.clone()).or_default();
        *times += 1;
        let value = format!("{value}#{times}");
        results.push(InputRecord::new("tallied", key, value, record.timestamp_ms));
    }
    results
}

/// Accumulates all values of a key, so a duplicated or missed record changes the row permanently.
struct Gather;

impl Processor<String, String, (), ()> for Gather {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, (), ()>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let rows = cx.key_value_store::<String, String>("gathered")?;
        let before = rows.get(cx, record.key)?.map_or(String::new(), |row| row.value);
        rows.put(cx, record.key, Some(format!("{before}{} ", record.value)), record)?;
        Ok(())
    }
}

struct Look;

impl Processor<String, String, String, String> for Look {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let rows = cx.global_store::<String, String>("gathered")?;
        let all = rows.get(cx, record.key)?.map_or(String::new(), |row| row.value);
        let value = format!("{}: {all}", record.value);
        cx.forward(record.with_value(&value))?;
        Ok(())
    }
}

/// A global store that a processor writes on every instance. Its contents are checked twice.
fn global_processor(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let store = Stores::key_value::<String, String>("gathered");
        b.add_global_store(store, "global", Consumed::<String, String>::default(), || Gather);
        b.stream::<String, String>("in").process(|| Look).to("out");
    });
    let phases = [("global", 0), ("in", 100_000), ("global", 200_000), ("in", 300_000)];
    let phases = phases.into_iter().map(|(topic, from_ms)| {
        let count = some(rng) / 2;
        records(rng, topic, count, from_ms, 0)
    });
    let phases: Vec<Vec<InputRecord>> = phases.collect();
    let expected = looked_up(&phases);
    Simulation::new(topology, phases)
        .compare(Compare::Exact)
        .expect(expected)
}

fn looked_up(phases: &[Vec<InputRecord>]) -> Vec<InputRecord> {
    let text = |bytes: &Option<Vec<u8>>| String::from_utf8_lossy(bytes.as_deref().unwrap_or_default()).into_owned();
    let mut rows: BTreeMap<String, String> = BTreeMap::new();
    let mut results = Vec::new();
    for record in phases.iter().flatten() {
        let row = rows.entry(text(&record.key)).or_default();
        match record.topic.as_str() {
            "global" => row.push_str(&format!("{} ", text(&record.value))),
            _ => {
                let value = format!("{}: {row}", text(&record.value));
                results.push(InputRecord::new("out", text(&record.key), value, record.timestamp_ms));
            }
        }
    }
    results
}
