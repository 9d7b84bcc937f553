//! Live metering in log-time order: its CPU time, and the time from a usage event to its quota alert. The accounts topic is
//! quiet, and other customers have senders that batch, lag by hours or have a fast clock.

use std::collections::HashMap;
use std::ops::Range;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use benches::raw::{Input, LIMIT_MS, settings};
use jiff::Timestamp;
use serde_json::json;
use streams_core::fetch::Fetched;
use streams_core::kafka::producer::TransactionalProducer;
use streams_core::output::OutputBuffer;
use streams_metering::Alert;

use crate::bench::Bench;
use crate::input::Source;
use crate::run::{Entry, Run};
use crate::suites::{PARTITIONS, baseline, rust, shape};

/// The values of `max.input.delay.ms`, which are also the names of the rows.
const DELAYS_MS: [u32; 5] = [1_000, 200, 50, 10, 0];
const HOUR_MS: i64 = 3_600_000;
const TICK_MS: u32 = 10;
const TICKS_PER_SECOND: u32 = 1_000 / TICK_MS;
const BATCH_TICKS: u32 = 600;
const WARM_UP_TICKS: u32 = 500;
/// The customers of the prompt sender, each of whose events raises an alert.
pub(crate) const CUSTOMERS: u32 = 20;

#[derive(Clone, Copy)]
pub(crate) struct Load {
    /// The ticks from one event of the prompt sender to the next.
    alert_ticks: u32,
    /// The rate and the customers of each of the three other senders.
    per_second: u32,
    customers: u32,
}

/// 400 events per second, a quarter of which raise an alert.
pub(crate) const ALERTS: Load = Load {
    alert_ticks: 1,
    per_second: 100,
    customers: CUSTOMERS,
};
/// About 1,000 events per second for as many customers, with four alerts per second.
pub(crate) const LIVE: Load = Load {
    alert_ticks: 23,
    per_second: 333,
    customers: 333,
};

impl Load {
    /// Returns the numbers of the events that each of the other senders has in a tick.
    fn events_in(self, tick: u32) -> Range<u32> {
        tick * self.per_second / TICKS_PER_SECOND..(tick + 1) * self.per_second / TICKS_PER_SECOND
    }
}

pub(crate) fn entry(bench: &Bench) -> Entry {
    let entry = rust(bench, "metering", shape(Source::Live, 0));
    entry.setting("processing.order", "log_time").variable("ADAPTIVE", true)
}

/// Until the broker's JVM has compiled its transaction code, the benchmark would measure that compiler.
pub(crate) fn warm_up(bench: &Bench) -> Result<()> {
    one(bench, &entry(bench), ALERTS, 60, || {}).map(|figures| println!("warm-up: {figures}"))
}

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    warm_up(bench)?;
    let is_chosen = |delay_ms: &u32| bench.options.includes(&delay_ms.to_string());
    DELAYS_MS.into_iter().filter(is_chosen).try_for_each(|delay_ms| {
        let entry = entry(bench).setting("max.input.delay.ms", delay_ms);
        one(bench, &entry, ALERTS, 30, || {}).map(|figures| println!("delay={delay_ms}ms: {figures}"))
    })
}

pub(crate) fn live(bench: &Bench) -> Result<()> {
    warm_up(bench)?;
    let ours = entry(bench);
    let mut entries = Vec::from_iter(baseline(bench, &ours).into_iter().chain([ours]));
    for _ in 0..bench.options.rounds {
        for entry in &entries {
            println!("{}: {}", entry.name, one(bench, entry, LIVE, 30, || {})?);
        }
        entries.reverse();
    }
    Ok(())
}

/// Returns the figures of one run. Calls `at_limit` when the load starts and when its last alert has arrived.
pub(crate) fn one(bench: &Bench, entry: &Entry, load: Load, seconds: u64, at_limit: impl FnMut()) -> Result<String> {
    let mut run = Run::new(bench, entry)?;
    subscribe(&mut run, load)?;
    run.start()?.wait_until_running()?;
    under_load(&mut run, load, bench.options.scaled(seconds), at_limit)
}

/// Like [`one`], for an application that is running. The figures leave out the first five seconds.
pub(crate) fn under_load(run: &mut Run<'_>, load: Load, seconds: u64, mut at_limit: impl FnMut()) -> Result<String> {
    let ticks = WARM_UP_TICKS + u32::try_from(seconds)? * TICKS_PER_SECOND;
    let alerts = ticks.div_ceil(load.alert_ticks);
    let cpu_before_s = run.process()?.usage()?.total_s;
    let (mut reader, input) = (Input::open(&run.output, "alerts")?, &run.generator.input);
    at_limit();
    let ((sent, events), received) = thread::scope(|scope| {
        let sender = scope.spawn(|| send(input, load, ticks));
        let received = receive(&mut reader, alerts);
        anyhow::Ok((sender.join().ok().context("the sender panicked")??, received?))
    })?;
    at_limit();
    let cpu_us = (run.process()?.usage()?.total_s - cpu_before_s) * 1e6 / events as f64;
    let mut times_ms = Vec::new();
    for (number, sent) in (0..).zip(sent).skip((WARM_UP_TICKS / load.alert_ticks) as usize) {
        let alert = alert_of(number);
        let received = received.get(&alert).with_context(|| format!("no alert {alert:?}"))?;
        times_ms.push(received.duration_since(sent).as_secs_f64() * 1e3);
    }
    times_ms.sort_by(f64::total_cmp);
    let at = |percent: usize| times_ms.get((times_ms.len() - 1) * percent / 100).copied();
    let [p50, p99, max] = [50, 99, 100].map(|percent| at(percent).unwrap_or(f64::NAN));
    Ok(format!(
        "alerts={} p50={p50:.0}ms p99={p99:.0}ms max={max:.0}ms out_of_order={} cpu_us={cpu_us:.0}",
        times_ms.len(),
        run.out_of_order_records()?
    ))
}

/// Returns the customer and the level of the alert that an event of the prompt sender raises.
pub(crate) fn alert_of(number: u32) -> (String, String) {
    (
        format!("prompt-{}", number % CUSTOMERS),
        (number / CUSTOMERS + 1).to_string(),
    )
}

fn customers(sender: &str, load: Load) -> u32 {
    if sender == "prompt" { CUSTOMERS } else { load.customers }
}

/// Subscribes all customers. Each event of the prompt sender reaches a new level of a quota.
pub(crate) fn subscribe(run: &mut Run<'_>, load: Load) -> Result<()> {
    let now_ms = Timestamp::now().as_millisecond();
    let since = Timestamp::from_millisecond(now_ms - 4 * HOUR_MS)?;
    let quota = json!([{"name": "quota", "meter": "requests", "at": {"levels": [1], "then_every": 1}}]);
    let senders = ["prompt", "batching", "lagging", "fast"];
    run.writer.transaction(|writer| {
        for (sender, number) in senders
            .iter()
            .flat_map(|it| (0..customers(it, load)).map(move |n| (*it, n)))
        {
            let name = format!("{sender}-{number}");
            let command = json!({
                "customer": name,
                "action": "subscribe",
                "at": since.to_string(),
                "schedule": {"anchor": since.strftime("%Y-%m-%d").to_string(), "zone": "UTC", "unit": "month"},
                "plan": {
                    "name": "requests", "version": 1, "currency": "USD",
                    "charges": [{"meter": "requests", "price": {"per_unit": "0.001"}}],
                    "thresholds": if sender == "prompt" { quota.clone() } else { json!([]) },
                },
            });
            writer.keyed(
                &run.generator.second,
                name.as_bytes(),
                command.to_string().as_bytes(),
                now_ms,
            )?;
        }
        Ok(())
    })
}

/// Sends the events, and returns when each of the measured ones was due, and the number of all.
fn send(topic: &str, load: Load, ticks: u32) -> Result<(Vec<Instant>, usize)> {
    let mut producer = TransactionalProducer::new(settings("PRODUCER", &[("linger.ms", "2")]))?;
    producer.begin()?;
    let (mut buffer, began, began_ms) = (
        OutputBuffer::default(),
        Instant::now(),
        Timestamp::now().as_millisecond(),
    );
    let due = |tick: u32| began + Duration::from_millis(u64::from(tick * TICK_MS));
    let mut events = 0;
    for tick in 0..ticks {
        thread::sleep(due(tick).saturating_duration_since(Instant::now()));
        let batch = (tick.saturating_sub(BATCH_TICKS)..tick).filter(|_| tick.is_multiple_of(BATCH_TICKS));
        let prompt = tick.is_multiple_of(load.alert_ticks);
        let prompt = prompt.then_some(("prompt", tick / load.alert_ticks, tick, 0));
        let steady = [("lagging", tick, -3 * HOUR_MS), ("fast", tick, 240_000)];
        let others = steady.into_iter().chain(batch.map(|tick| ("batching", tick, 0)));
        let others = others.flat_map(|(sender, tick, ahead_ms)| {
            load.events_in(tick).map(move |number| (sender, number, tick, ahead_ms))
        });
        for (sender, number, tick, ahead_ms) in prompt.into_iter().chain(others) {
            let time_ms = began_ms + i64::from(tick * TICK_MS) + ahead_ms;
            push_event(&mut buffer, topic, load, (sender, number), time_ms)?;
        }
        producer.send_all(&buffer)?;
        events += buffer.len();
        buffer.clear();
    }
    producer.flush(LIMIT_MS)?;
    Ok(((0..ticks).step_by(load.alert_ticks as usize).map(due).collect(), events))
}

/// Adds a sender's event with this number. Its customers take turns.
pub(crate) fn push_event(
    buffer: &mut OutputBuffer,
    topic: &str,
    load: Load,
    (sender, number): (&str, u32),
    time_ms: i64,
) -> Result<()> {
    let customer = number % customers(sender, load);
    let event = json!({
        "specversion": "1.0", "type": "completion", "source": sender, "id": number.to_string(),
        "subject": format!("{sender}-{customer}"), "time": Timestamp::from_millisecond(time_ms)?.to_string(),
        "data": {"input_tokens": 100, "output_tokens": 10},
    });
    // A customer's events share a partition, so the levels are reached in the order of their numbers.
    let (topic, partition) = (buffer.topic(topic), i32::try_from(customer)? % PARTITIONS);
    buffer.push(
        topic,
        partition,
        time_ms,
        None,
        Some(event.to_string().as_bytes()),
        [],
        0,
    )?;
    Ok(())
}

/// When a read-committed consumer received the alert of each customer and level.
pub(crate) type Received = HashMap<(String, String), Instant>;

fn receive(reader: &mut Input, count: u32) -> Result<Received> {
    let (mut received, mut last) = (Received::new(), Instant::now());
    while received.len() < count as usize {
        let (seen, is_patient) = (received.len(), last.elapsed() < Duration::from_secs(30));
        ensure!(is_patient, "only {seen} of {count} alerts have arrived");
        fetch_alerts(reader, 100, &mut received)?;
        if received.len() > seen {
            last = Instant::now();
        }
    }
    Ok(received)
}

/// Adds the alerts of one fetch, which waits up to `wait_ms`. It skips the statements of the ledger suite's customers.
pub(crate) fn fetch_alerts(reader: &mut Input, wait_ms: u64, received: &mut Received) -> Result<()> {
    let mut fetched = Vec::new();
    reader.consumer.fetch(4_096, wait_ms, &mut fetched)?;
    let now = Instant::now();
    for element in fetched {
        let Fetched::Records(batch) = element else { continue };
        let others = batch
            .iter()
            .filter(|record| !record.key.is_some_and(|key| key.starts_with(b"customer-")));
        for value in others.filter_map(|record| record.value) {
            let alert: Alert = serde_json::from_slice(value)
                .with_context(|| format!("not an alert: {}", String::from_utf8_lossy(value)))?;
            let key = (alert.customer, alert.level.to_string());
            ensure!(!received.contains_key(&key), "the alert {key:?} has arrived twice");
            received.insert(key, now);
        }
    }
    Ok(())
}
