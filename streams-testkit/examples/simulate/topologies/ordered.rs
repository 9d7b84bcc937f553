//! Topologies under `processing.order=event_time`. Their oracle is a single reader of all input partitions.

use std::collections::BTreeMap;

use streams_core::config::ProcessingGuarantee;
use streams_core::murmur2::partition_for_key;
use streams_dsl::prelude::*;
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Logs, START_MS, Simulation};

use super::{Entry, built, records, some, windowed};

pub(super) const ALL: [Entry; 10] = [
    Entry {
        name: "ordered-ahead",
        share: 1,
        make: |rng| waiting(rng, 1_000),
    },
    Entry {
        name: "ordered-without-idleness",
        share: 2,
        make: |rng| waiting(rng, i64::MAX),
    },
    Entry {
        name: "ordered-backlog",
        share: 4,
        make: |rng| sequence(rng, Feed::Backlog),
    },
    Entry {
        name: "ordered-live",
        share: 3,
        make: |rng| sequence(rng, Feed::Live),
    },
    Entry {
        name: "ordered-late-producers",
        share: 2,
        make: |rng| sequence(rng, Feed::LateProducers),
    },
    Entry {
        name: "ordered-windows",
        share: 3,
        make: windows,
    },
    Entry {
        name: "ordered-joins",
        share: 3,
        make: joins,
    },
    Entry {
        name: "ordered-own-inputs",
        share: 3,
        make: super::own_inputs::invoices,
    },
    Entry {
        name: "ordered-timers",
        share: 2,
        make: timers,
    },
    Entry {
        name: "ordered-at-least-once",
        share: 1,
        make: at_least_once,
    },
];

#[derive(Clone, Copy, PartialEq)]
enum Feed {
    /// All input exists at the start. Timestamps repeat and go back.
    Backlog,
    /// The input arrives gradually in timestamp order, and its partitions are often idle.
    Live,
    /// The input arrives gradually, some of it after its time has passed.
    LateProducers,
}

/// Orders the topology, often with reorder buffers of one or a few records.
pub(super) fn ordered(rng: &mut Seeded, topology: Topology, inputs: Vec<InputRecord>) -> Simulation {
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::EventTime);
    with_config(rng, topology, inputs, &config)
}

pub(super) fn with_config(
    rng: &mut Seeded,
    topology: Topology,
    inputs: Vec<InputRecord>,
    config: &StreamsConfig,
) -> Simulation {
    let mut topology = topology.with_time_settings(config);
    topology.time.max_buffer_bytes = match rng.below(3) {
        0 => 1,
        1 => 1_500,
        _ => usize::MAX,
    };
    topology.time.changelog_margin_ms = 0;
    Simulation::new(topology, vec![inputs])
        .start_ms(START_MS)
        .settle_ms(8_000)
        .live_within_ms(25_000)
}

/// Returns a key that depends on the value and the stage, so that every writer writes to every partition.
pub(super) fn key_of(value: &str, stage: u32) -> String {
    format!(
        "s{stage}-{}",
        value
            .bytes()
            .fold(stage, |hash, byte| hash.wrapping_mul(31) ^ u32::from(byte))
            % 11
    )
}

pub(super) fn rekeyed(stream: &KStream<String, String>, stage: u32, partitions: i32) -> KStream<String, String> {
    let stream = stream.select_key(move |_, value| key_of(value, stage));
    stream.repartition_with(Repartitioned::default().partitions(partitions))
}

/// An input record with its source time.
pub(super) struct Read {
    pub(super) time_ms: i64,
    pub(super) timestamp_ms: i64,
    pub(super) value: String,
}

/// Returns the records in the order of a single reader: by source time, then by partition and offset.
pub(super) fn single_reader(logs: &Logs, topic: &str) -> Vec<Read> {
    let (mut times, mut all) = (BTreeMap::new(), Vec::new());
    for (partition, record) in logs
        .of_topic(topic)
        .iter()
        .filter(|(_, record)| record.timestamp_ms < 2 * START_MS)
    {
        let time_ms = times.entry(partition).or_insert(record.timestamp_ms);
        *time_ms = record.timestamp_ms.max(*time_ms);
        let value = text(record.value.as_deref());
        all.push(Read {
            time_ms: *time_ms,
            timestamp_ms: record.timestamp_ms,
            value,
        });
    }
    all.sort_by_key(|read| read.time_ms);
    all
}

pub(super) fn text(bytes: Option<&[u8]>) -> String {
    String::from_utf8_lossy(bytes.unwrap_or_default()).into_owned()
}

pub(super) fn equal<T: PartialEq + std::fmt::Debug>(what: &str, found: &T, expected: &T) -> Result<(), String> {
    (found == expected)
        .then_some(())
        .ok_or_else(|| format!("{what}: {found:?}, but a single reader gives {expected:?}"))
}

/// Two repartition topics in a row. Each task writes the records that it sees to its own output partition.
fn sequence(rng: &mut Seeded, feed: Feed) -> Simulation {
    let counts = [(); 3].map(|()| 1 + rng.below(8) as i32);
    let topology = built(|b| {
        let first = rekeyed(&b.stream::<String, String>("in"), 1, counts[1]);
        first.to("seen-1");
        rekeyed(&first, 2, counts[2]).to("seen-2");
    });
    let count = some(rng);
    let mut inputs = records(rng, "in", count, 0, if feed == Feed::Live { 0 } else { 3_000 });
    for (record, number) in inputs.iter_mut().zip(0..) {
        match feed {
            Feed::Live => record.timestamp_ms += number,
            Feed::Backlog | Feed::LateProducers => record.timestamp_ms -= record.timestamp_ms % 500,
        }
    }
    let simulation = ordered(rng, topology, inputs)
        .partitions("in", counts[0])
        .partitions("seen-1", counts[1])
        .partitions("seen-2", counts[2])
        .compare(Compare::ByLaw)
        .check(move |logs| {
            let mut expected = single_reader(logs, "in");
            for (stage, count) in [(1, counts[1]), (2, counts[2])] {
                let partition_of = |read: &Read| partition_for_key(key_of(&read.value, stage).as_bytes(), count);
                // The next stage breaks ties by the writing task, then by that task's order.
                expected.sort_by_key(|read| (read.time_ms, partition_of(read)));
                let mut sequence: Vec<_> = expected
                    .iter()
                    .map(|read| (partition_of(read), read.value.clone()))
                    .collect();
                sequence.sort_by_key(|(partition, _)| *partition);
                let (topic, mut found) = (format!("seen-{stage}"), Vec::new());
                for (partition, record) in logs.of_topic(&topic) {
                    equal("headers", &record.headers, Headers::empty())?;
                    found.push((*partition, text(record.value.as_deref())));
                }
                if feed == Feed::LateProducers {
                    found.sort();
                    sequence.sort();
                }
                equal(&topic, &found, &sequence)?;
            }
            Ok(())
        });
    if feed == Feed::Backlog {
        simulation.at_once()
    } else {
        simulation
    }
}

/// Tasks between two repartition topics hold records that must wait: one that is ahead of the clock or, without idleness, the
/// last of each partition. The liveness oracle checks that all others get through.
fn waiting(rng: &mut Seeded, delay_ms: i64) -> Simulation {
    let counts = [(); 3].map(|()| 2 + rng.below(7) as i32);
    let topology = built(|b| {
        let merged = b
            .stream::<String, String>("in")
            .merge(&b.stream::<String, String>("other"));
        rekeyed(&rekeyed(&merged, 1, counts[1]), 2, counts[2]).to("out");
    });
    let mut inputs = Vec::new();
    for topic in ["in", "other"] {
        let count = some(rng) / 2;
        inputs.extend(records(rng, topic, count, 0, 0));
    }
    if delay_ms < i64::MAX {
        inputs.push(InputRecord::new("in", "k0", "ahead", START_MS + 40_000));
    }
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::EventTime);
    let config = config
        .property("max.input.delay.ms", &delay_ms.to_string())
        .expect("a valid delay");
    // Every partition needs records, and there are seven keys.
    let simulation = with_config(rng, topology, inputs, &config)
        .partitions("in", 2)
        .partitions("other", 1 + counts[0] % 2);
    simulation.at_once().compare(Compare::Exact)
}

/// Final results downstream of a repartition topic, aggregated again after another one.
fn windows(rng: &mut Seeded) -> Simulation {
    const SIZE_MS: i64 = 2_000;
    const GRACE_MS: i64 = 1_000;
    let topology = built(|b| {
        let grouped = rekeyed(&b.stream::<String, String>("in"), 1, 3).group_by_key();
        let windows = grouped.windowed_by(TimeWindows::of(2 * SECOND).grace(SECOND));
        let counts = windows
            .clone()
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts");
        windowed::send(&counts, "counts");
        let suppressed = windows.count("updated").suppress(Suppressed::until_window_closes());
        windowed::send(&suppressed, "suppressed");
        for (name, table) in [("totals", counts), ("suppressed-totals", suppressed)] {
            let all = table.to_stream().map(|_, count| ("all".to_owned(), count.unwrap_or(0)));
            let totals = all
                .group_by_key()
                .windowed_by(TimeWindows::of(4 * SECOND).grace(std::time::Duration::ZERO));
            let totals = totals.emit_strategy(EmitStrategy::OnWindowClose);
            windowed::send(&totals.aggregate(|| 0_i64, |_, count, sum| sum + count, name), name);
        }
        let sessions = grouped.windowed_by(SessionWindows::of(SECOND).grace(SECOND));
        windowed::send(
            &sessions.emit_strategy(EmitStrategy::OnWindowClose).count("sessions"),
            "sessions",
        );
    });
    let count = some(rng);
    let mut inputs = records(rng, "in", count, 0, 5_000);
    inputs.insert(
        inputs.len() / 2,
        // Far enough that the clock of the slowest run does not reach it.
        InputRecord::new("in", "k0", "from the future", 1_000 * START_MS),
    );
    let partitions = 1 + rng.below(5) as i32;
    let simulation = ordered(rng, topology, inputs).partitions("in", partitions).at_once();
    simulation.compare(Compare::AnyOrder).check(|logs| {
        let input = single_reader(logs, "in");
        let last_ms = input.last().map_or(0, |read| read.time_ms);
        let (mut counts, mut totals) = (BTreeMap::new(), BTreeMap::new());
        for read in &input {
            // A record is late only if its own partition had passed the window. Every window closes that the input has passed.
            let start_ms = read.timestamp_ms - read.timestamp_ms % SIZE_MS;
            if (read.time_ms + 1..=last_ms).contains(&(start_ms + SIZE_MS + GRACE_MS)) {
                let key = format!("{}@{start_ms}-{}", key_of(&read.value, 1), start_ms + SIZE_MS);
                *counts.entry(key).or_insert(0_i64) += 1;
                let start_ms = start_ms - start_ms % (2 * SIZE_MS);
                if start_ms + 3 * SIZE_MS + GRACE_MS <= last_ms {
                    *totals
                        .entry(format!("all@{start_ms}-{}", start_ms + 2 * SIZE_MS))
                        .or_insert(0) += 1;
                }
            }
        }
        let topics = [
            ("counts", &counts),
            ("suppressed", &counts),
            ("totals", &totals),
            ("suppressed-totals", &totals),
        ];
        topics.into_iter().try_for_each(|(topic, expected)| {
            let records = logs.of_topic(topic).iter().map(|(_, record)| record);
            let mut found: Vec<_> = records
                .map(|record| (text(record.key.as_deref()), text(record.value.as_deref())))
                .collect();
            found.sort();
            equal(
                topic,
                &found,
                &expected
                    .iter()
                    .map(|(key, count)| (key.clone(), count.to_string()))
                    .collect(),
            )
        })
    })
}

/// Forwards each punctuation with the number of records before it, which it keeps in a store.
struct Ticks;

impl Processor<String, String, String, String> for Ticks {
    fn init(&mut self, cx: &mut ProcessorContext<'_, String, String>) -> Result<(), BoxError> {
        cx.schedule_every(SECOND, PunctuationType::StreamTime);
        Ok(())
    }

    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let seen = cx.key_value_store::<String, String>("last")?;
        let key = format!("task {}", cx.task_id());
        seen.put(cx, &key, Some(record.value.clone()), record)?;
        Ok(())
    }

    fn punctuate(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        _: PunctuatorId,
        time_ms: i64,
    ) -> Result<(), BoxError> {
        let key = format!("task {}", cx.task_id());
        let last = cx
            .key_value_store::<String, String>("last")?
            .get(cx, &key)?
            .map(|row| row.value);
        let value = format!("{last:?} at {:?}", cx.watermark_ms());
        Ok(cx.forward(Record::new(&key, &value, time_ms))?)
    }
}

/// A repartitioned stream is joined with tables and a stream that are read directly.
fn joins(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let stream = b
            .stream::<String, String>("in")
            .select_key(|_, value| format!("k{}", value.len() % 7));
        let stream = stream.repartition();
        let prices = b.table::<String, String>("prices");
        stream
            .left_join_table(&prices, |_, value, price| format!("{value} {price:?}"))
            .to("priced");
        let stored = Materialized::named("rates").versioned(10 * SECOND);
        let rates = b.table_with::<String, String>("rates", Consumed::default(), stored);
        let both = |_: &String, value: &String, rate: &String| format!("{value} {rate}");
        stream
            .join_table_with(&rates, both, Joined::named("later").grace(SECOND))
            .to("rated");
        let either = |_: &String, left: Option<&String>, right: Option<&String>| format!("{left:?} {right:?}");
        stream
            .outer_join(
                &b.stream::<String, String>("other"),
                either,
                JoinWindows::of(SECOND).grace(SECOND),
            )
            .to("paired");
        stream.drop_duplicates(2 * SECOND, "firsts").to("firsts");
        b.add_state_store(Stores::key_value::<String, String>("last"));
        stream.process_with(|| Ticks, Connect::stores(["last"])).to("ticks");
    });
    let mut inputs = Vec::new();
    for topic in ["in", "prices", "rates", "other"] {
        let count = some(rng) / 2;
        inputs.extend(records(rng, topic, count, 0, 2_000));
    }
    // Equal times across topics: the table goes first.
    inputs
        .iter_mut()
        .for_each(|record| record.timestamp_ms -= record.timestamp_ms % 250);
    // A backdated rate waits for the records that are buffered before it, and only the stream's own input releases those.
    let last_ms = inputs.iter().map(|record| record.timestamp_ms).max().unwrap_or(0);
    inputs.push(InputRecord::new("in", "k0", "last", last_ms + 5_000));
    let simulation = ordered(rng, topology, inputs).at_once().compare(Compare::Exact);
    simulation.compare_topic("ticks", Compare::AnyOrder).check(|logs| {
        let prices = single_reader(logs, "prices");
        let mut expected = Vec::new();
        for read in single_reader(logs, "in") {
            let key = format!("k{}:", read.value.len() % 7);
            let price = prices
                .iter()
                .rfind(|price| price.time_ms <= read.time_ms && price.value.starts_with(&key));
            expected.push(format!("{} {:?}", read.value, price.map(|price| &price.value)));
        }
        let mut found: Vec<_> = logs
            .of_topic("priced")
            .iter()
            .map(|(_, record)| text(record.value.as_deref()))
            .collect();
        found.sort();
        expected.sort();
        equal("priced", &found, &expected)
    })
}

/// Reports each key that has had no record for a second.
struct Silence;

impl Processor<String, String, String, String> for Silence {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let due_ms = cx.watermark_ms().ok_or("there is no watermark")? + 1_000;
        cx.timers("silence")?.set(cx, record.key, Timer::event_time(due_ms))
    }

    fn on_timer(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        timer: Record<'_, String, Timer>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(timer.with_value(&timer.timestamp_ms.to_string()))?)
    }
}

/// Timers by key, whose results pass through a second repartition topic.
fn timers(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        b.add_state_store(Stores::timers::<String>("silence"));
        let silent =
            rekeyed(&b.stream::<String, String>("in"), 1, 3).process_with(|| Silence, Connect::stores(["silence"]));
        let all = silent.map(|key, time| ("all".to_owned(), format!("{time} {key}")));
        all.repartition().to("silent");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 3_000);
    let simulation = ordered(rng, topology, inputs).partitions("in", 3).at_once();
    simulation.compare(Compare::ByLaw).check(|logs| {
        let (input, mut expected) = (single_reader(logs, "in"), Vec::new());
        for (at, read) in input.iter().enumerate() {
            let (key, due_ms) = (key_of(&read.value, 1), read.time_ms + 1_000);
            let mut later = input.iter().skip(at + 1);
            let is_replaced = later.any(|next| next.time_ms < due_ms && key_of(&next.value, 1) == key);
            if !is_replaced && input.last().is_some_and(|last| last.time_ms >= due_ms) {
                expected.push((due_ms, partition_for_key(key.as_bytes(), 3), key));
            }
        }
        expected.sort();
        let expected = Vec::from_iter(expected.iter().map(|(due_ms, _, key)| format!("{due_ms} {key}")));
        let found = logs
            .of_topic("silent")
            .iter()
            .map(|(_, record)| text(record.value.as_deref()));
        equal("silent", &found.collect(), &expected)
    })
}

/// Without transactions records can repeat, but none is lost.
fn at_least_once(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        rekeyed(&rekeyed(&b.stream::<String, String>("in"), 1, 3), 2, 2).to("out");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 3_000);
    let simulation = ordered(rng, topology, inputs)
        .partitions("in", 3)
        .compare(Compare::AnyOrder);
    simulation.guarantee(ProcessingGuarantee::AtLeastOnce)
}
