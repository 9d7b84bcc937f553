//! Topologies under `processing.order=log_time`. Each run must equal its replay, and some outputs also a single reader's.

use std::collections::BTreeMap;

use streams_dsl::prelude::*;
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Logs, Simulation};

use super::ordered::{equal, key_of, rekeyed, text};
use super::senders::{AHEAD_MS, Times};
use super::{Entry, built, metered, windowed};

pub(super) const ALL: [Entry; 4] = [
    Entry {
        name: "logged-windows",
        share: 1,
        make: windows,
    },
    Entry {
        name: "logged-joins",
        share: 1,
        make: joins,
    },
    Entry {
        name: "logged-timers",
        share: 1,
        make: timers,
    },
    Entry {
        name: "logged-metering",
        share: 1,
        make: metered::metering,
    },
];

/// Returns records whose values are `EVENT_TIME KEY ID`.
fn events(rng: &mut Seeded, times: Times, topic: &str, count: u64) -> Vec<InputRecord> {
    let records = times.traffic(rng, count).into_iter().map(|sent| {
        let key = format!("k{}", sent.number % 5);
        let value = format!("{} {key} {topic}-{}", sent.event_ms, sent.number);
        sent.record(topic, key, value)
    });
    records.collect()
}

fn event_ms(value: &str) -> Option<i64> {
    value.split(' ').next()?.parse().ok()
}

fn by_event_time() -> Consumed<String, String> {
    Consumed::default().timestamps_by(|_, value: &String, _| event_ms(value).unwrap_or(-1))
}

/// An accepted input record with its source time.
struct Read {
    time_ms: i64,
    event_ms: i64,
    value: String,
}

/// Returns the accepted records in the order of a single reader: by source time, then by partition and offset.
fn single_reader(logs: &Logs, topic: &str, times: Times) -> Vec<Read> {
    let (mut partition_times, mut all) = (BTreeMap::new(), Vec::new());
    for (partition, record) in logs.of_topic(topic) {
        let (value, written_ms) = (text(record.value.as_deref()), record.timestamp_ms);
        let event_ms = event_ms(&value).filter(|event_ms| *event_ms <= written_ms + AHEAD_MS);
        let own_ms = match written_ms < times.cutover_ms {
            true => event_ms.unwrap_or(-1).min(times.cutover_ms - 1),
            false => written_ms,
        };
        let time_ms = partition_times.entry(partition).or_insert(own_ms);
        *time_ms = own_ms.max(*time_ms);
        all.extend(event_ms.map(|event_ms| Read {
            time_ms: *time_ms,
            event_ms,
            value,
        }));
    }
    all.sort_by_key(|read| read.time_ms);
    all
}

/// Compares a topic's records, as `KEY VALUE` in any order.
fn has(logs: &Logs, topic: &str, expected: impl IntoIterator<Item = String>) -> Result<(), String> {
    let records = logs.of_topic(topic).iter().map(|(_, record)| record);
    let found = records.map(|record| format!("{} {}", text(record.key.as_deref()), text(record.value.as_deref())));
    let (mut found, mut expected) = (Vec::from_iter(found), Vec::from_iter(expected));
    found.sort();
    expected.sort();
    equal(topic, &found, &expected)
}

/// Every kind of window downstream of a repartition topic, and final results that are aggregated again after another one.
fn windows(rng: &mut Seeded) -> Simulation {
    const SIZE_MS: i64 = 2_000;
    const GRACE_MS: i64 = 3_000;
    let topology = built(|b| {
        let input = b.stream_with("in", by_event_time());
        input.bad_records().to("bad");
        let (grouped, on_close) = (rekeyed(&input, 1, 2).group_by_key(), EmitStrategy::OnWindowClose);
        let windows = grouped.windowed_by(TimeWindows::of(2 * SECOND).grace(3 * SECOND));
        let counts = windows.clone().emit_strategy(on_close).count("counts");
        windowed::send(&counts, "counts");
        let updated = windows.count("updated");
        windowed::send(&updated.suppress(Suppressed::until_window_closes()), "suppressed");
        let all = counts
            .to_stream()
            .map(|_, count| ("all".to_owned(), count.unwrap_or(0)));
        let totals = all
            .group_by_key()
            .windowed_by(TimeWindows::of(4 * SECOND).grace(Duration::ZERO));
        let totals = totals.emit_strategy(on_close);
        windowed::send(&totals.reduce(|_, count, sum| sum + count, "totals"), "totals");
        let sessions = grouped.windowed_by(SessionWindows::of(2 * SECOND).grace(SECOND));
        windowed::send(&sessions.emit_strategy(on_close).count("sessions"), "sessions");
        let sliding = grouped.windowed_by(SlidingWindows::of(2 * SECOND).grace(SECOND));
        windowed::send(&sliding.emit_strategy(on_close).count("sliding"), "sliding");
    });
    let times = Times::draw(rng);
    let (inputs, partitions) = (events(rng, times, "in", 30), 1 + rng.below(3) as i32);
    let simulation = times.simulation(rng, topology, inputs).partitions("in", partitions);
    simulation.compare_topic("bad", Compare::AnyOrder).check(move |logs| {
        let (mut counts, mut totals) = (BTreeMap::new(), BTreeMap::new());
        for read in single_reader(logs, "in", times) {
            let start_ms = read.event_ms - read.event_ms % SIZE_MS;
            if read.time_ms < start_ms + SIZE_MS + GRACE_MS {
                let key = format!("{}@{start_ms}-{}", key_of(&read.value, 1), start_ms + SIZE_MS);
                *counts.entry(key).or_insert(0) += 1;
                let start_ms = start_ms - start_ms % (2 * SIZE_MS);
                let key = format!("all@{start_ms}-{}", start_ms + 2 * SIZE_MS);
                *totals.entry(key).or_insert(0) += 1;
            }
        }
        let topics = [("counts", &counts), ("suppressed", &counts), ("totals", &totals)];
        let lines = |sums: &BTreeMap<String, i64>| Vec::from_iter(sums.iter().map(|(key, sum)| format!("{key} {sum}")));
        topics
            .iter()
            .try_for_each(|(topic, sums)| has(logs, topic, lines(sums)))
    })
}

/// A repartitioned stream is joined with tables and a stream that are read directly.
fn joins(rng: &mut Seeded) -> Simulation {
    fn joined_key(value: &str) -> String {
        format!("k{}", value.bytes().last().unwrap_or(0) % 5)
    }
    let topology = built(|b| {
        let stream = b.stream_with("in", by_event_time());
        let stream = stream.select_key(|_, value| joined_key(value)).repartition();
        let prices = b.table_with("prices", by_event_time(), "prices");
        stream
            .left_join_table(&prices, |_, value, price| format!("{value} {price:?}"))
            .to("priced");
        let rates = b.table_with(
            "rates",
            by_event_time(),
            Materialized::named("rates").versioned(5 * SECOND),
        );
        let both = |_: &String, value: &String, rate: &String| format!("{value} {rate}");
        stream
            .join_table_with(&rates, both, Joined::named("later").grace(2 * SECOND))
            .to("rated");
        let either = |_: &String, left: Option<&String>, right: Option<&String>| format!("{left:?} {right:?}");
        let other = b.stream_with("other", by_event_time());
        let paired = stream.outer_join(&other, either, JoinWindows::of(3 * SECOND).grace(2 * SECOND));
        paired.to("paired");
        stream.late(&paired).to("late");
        stream.drop_duplicates(4 * SECOND, "firsts").to("firsts");
    });
    let times = Times::draw(rng);
    let inputs = ["in", "prices", "rates", "other"].map(|topic| events(rng, times, topic, 12));
    let simulation = times.simulation(rng, topology, inputs.concat());
    simulation.continue_on_errors().check(move |logs| {
        let prices = single_reader(logs, "prices", times);
        let priced = single_reader(logs, "in", times).into_iter().map(|read| {
            let key = joined_key(&read.value);
            let is_known = |price: &&Read| price.time_ms <= read.time_ms && price.value.contains(&key);
            let price = prices.iter().rfind(is_known).map(|price| &price.value);
            format!("{key} {} {price:?}", read.value)
        });
        has(logs, "priced", priced)
    })
}

const SILENCE_MS: i64 = 3_000;
const TTL_MS: i64 = 8_000;
const FIRSTS: SideOutput<String, String> = SideOutput::new("firsts");

/// Reports a key's first record within the TTL, its silence, and a reminder that is due long after the last input.
struct Watch {
    has_ticks: bool,
}

type Cx<'a> = ProcessorContext<'a, String, String>;

impl Processor<String, String, String, String> for Watch {
    fn init(&mut self, cx: &mut Cx<'_>) -> Result<(), BoxError> {
        if self.has_ticks {
            cx.schedule_every(7 * SECOND, PunctuationType::StreamTime);
        }
        Ok(())
    }

    fn process(&mut self, cx: &mut Cx<'_>, record: Record<'_, String, String>) -> Result<(), BoxError> {
        let seen = cx.ttl_store::<String, String>("seen")?;
        if seen.get(cx, record.key)?.is_none() {
            seen.put(cx, record.key, Some(record.value), record)?;
            cx.forward_side(&FIRSTS, record)?;
        }
        let due_ms = cx.watermark_ms().ok_or("there is no watermark")? + SILENCE_MS;
        cx.timers("silence")?.set(cx, record.key, Timer::event_time(due_ms))
    }

    fn on_timer(&mut self, cx: &mut Cx<'_>, timer: Record<'_, String, Timer>) -> Result<(), BoxError> {
        if timer.value.id == 0 {
            let reminder = Timer::event_time(timer.timestamp_ms + 15_000).with_id(1);
            cx.timers("silence")?.set(cx, timer.key, reminder)?;
        }
        let value = format!("{} at {}", timer.value.id, timer.timestamp_ms);
        Ok(cx.forward(timer.with_value(&value))?)
    }

    fn punctuate(&mut self, cx: &mut Cx<'_>, _: PunctuatorId, time_ms: i64) -> Result<(), BoxError> {
        let seen = cx.ttl_store::<String, String>("seen")?;
        let rows = seen.range(cx, None, None, streams_state::Direction::Forward)?.count();
        let (key, value) = (format!("task {}", cx.task_id()), format!("{rows} rows"));
        Ok(cx.forward(Record::new(&key, &value, time_ms))?)
    }
}

/// Timers, punctuations and a TTL, whose results pass through a second repartition topic.
fn timers(rng: &mut Seeded) -> Simulation {
    let has_ticks = rng.below(2) == 0;
    let topology = built(|b| {
        b.add_state_store(Stores::timers::<String>("silence"));
        b.add_state_store(Stores::ttl::<String, String>("seen", TTL_MS as u32 * MILLISECOND));
        let keyed = rekeyed(&b.stream_with("in", by_event_time()), 1, 2);
        let reports = keyed.process_with(move || Watch { has_ticks }, Connect::stores(["silence", "seen"]));
        reports.side_output(&FIRSTS).to("firsts");
        reports.filter(|_, value| value.starts_with("0 at")).to("silent");
        let all = reports.map(|key, value| ("all".to_owned(), format!("{key} {value}")));
        all.repartition().to("reports");
    });
    let times = Times::draw(rng);
    let inputs = events(rng, times, "in", 30);
    let simulation = times.simulation(rng, topology, inputs).continue_on_errors();
    simulation.check(move |logs| {
        let input = single_reader(logs, "in", times);
        let (mut silent, mut firsts, mut expiries) = (Vec::new(), Vec::new(), BTreeMap::new());
        for (at, read) in input.iter().enumerate() {
            let (key, due_ms) = (key_of(&read.value, 1), read.time_ms + SILENCE_MS);
            let mut later = input.iter().skip(at + 1);
            if !later.any(|next| next.time_ms < due_ms && key_of(&next.value, 1) == key) {
                silent.push(format!("{key} 0 at {due_ms}"));
            }
            if expiries.get(&key).is_none_or(|expiry_ms| *expiry_ms <= read.time_ms) {
                firsts.push(format!("{key} {}", read.value));
                expiries.insert(key, read.time_ms + TTL_MS);
            }
        }
        has(logs, "silent", silent)?;
        // History expires by each task's event times, which this model does not have.
        if times.cutover_ms == 0 {
            has(logs, "firsts", firsts)
        } else {
            Ok(())
        }
    })
}
