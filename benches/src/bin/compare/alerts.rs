//! The time from a usage event to its quota alert in log-time order. The accounts topic is quiet, and other customers have
//! senders that batch, lag by hours or have a fast clock.

use std::collections::HashMap;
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
use crate::run::Run;
use crate::suites::{PARTITIONS, rust, shape};

/// The values of `max.input.delay.ms`, which are also the names of the rows.
const DELAYS_MS: [u32; 5] = [1_000, 200, 50, 10, 0];
const HOUR_MS: i64 = 3_600_000;
/// Each tick has one measured event and one of each other sender.
const TICK_MS: u32 = 10;
/// The customers of each sender.
const CUSTOMERS: u32 = 20;
const BATCH_TICKS: u32 = 600;
const WARM_UP_TICKS: u32 = 500;

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    let is_chosen = |delay_ms: &u32| bench.options.includes(&delay_ms.to_string());
    // Until the broker's JVM has compiled its transaction code, the benchmark would measure that compiler.
    println!("warm-up:");
    one(bench, 1_000, 60)?;
    println!("measured:");
    DELAYS_MS
        .into_iter()
        .filter(is_chosen)
        .try_for_each(|delay_ms| one(bench, delay_ms, 30))
}

fn one(bench: &Bench, delay_ms: u32, seconds: u64) -> Result<()> {
    let entry = rust(bench, "metering", shape(Source::Live, 0))
        .setting("processing.order", "log_time")
        .setting("max.input.delay.ms", delay_ms)
        .variable("ADAPTIVE", true);
    let mut run = Run::new(bench, &entry)?;
    subscribe(&mut run)?;
    run.start()?.wait_until_running()?;
    let ticks = WARM_UP_TICKS + u32::try_from(bench.options.scaled(seconds))? * 1_000 / TICK_MS;
    let cpu_before_s = run.process()?.usage()?.total_s;
    let (mut reader, input) = (Input::open(&run.output, "alerts")?, &run.generator.input);
    let (sent, received) = thread::scope(|scope| {
        let sender = scope.spawn(|| send(input, ticks));
        let received = receive(&mut reader, ticks);
        anyhow::Ok((sender.join().ok().context("the sender panicked")??, received?))
    })?;
    // Four senders write one event per tick.
    let cpu_us = (run.process()?.usage()?.total_s - cpu_before_s) * 1e6 / f64::from(4 * ticks);
    let mut times_ms = Vec::new();
    for (tick, sent) in (0..).zip(sent).skip(WARM_UP_TICKS as usize) {
        let alert = (customer("prompt", tick), (tick / CUSTOMERS + 1).to_string());
        let received = received.get(&alert).with_context(|| format!("no alert {alert:?}"))?;
        times_ms.push(received.duration_since(sent).as_secs_f64() * 1e3);
    }
    times_ms.sort_by(f64::total_cmp);
    let at = |percent: usize| times_ms.get((times_ms.len() - 1) * percent / 100).copied();
    let [p50, p99, max] = [50, 99, 100].map(|percent| at(percent).unwrap_or(f64::NAN));
    println!(
        "alerts delay={delay_ms}ms measured={} p50={p50:.0}ms p99={p99:.0}ms max={max:.0}ms p99_above_delay={:.0}ms out_of_order={} cpu_us={cpu_us:.0}",
        times_ms.len(),
        p99 - f64::from(delay_ms),
        run.out_of_order_records()?
    );
    Ok(())
}

fn customer(sender: &str, tick: u32) -> String {
    format!("{sender}-{}", tick % CUSTOMERS)
}

/// Subscribes all customers. Each event of the prompt sender reaches a new level of a quota.
fn subscribe(run: &mut Run<'_>) -> Result<()> {
    let now_ms = Timestamp::now().as_millisecond();
    let since = Timestamp::from_millisecond(now_ms - 4 * HOUR_MS)?;
    let quota = json!([{"name": "quota", "meter": "requests", "at": {"levels": [1], "then_every": 1}}]);
    let senders = ["prompt", "batching", "lagging", "fast"];
    run.writer.transaction(|writer| {
        for (sender, number) in senders.iter().flat_map(|it| (0..CUSTOMERS).map(move |n| (*it, n))) {
            let name = customer(sender, number);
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

/// Sends the events, and returns when each of the measured ones was due.
fn send(topic: &str, ticks: u32) -> Result<Vec<Instant>> {
    let mut producer = TransactionalProducer::new(settings("PRODUCER", &[("linger.ms", "2")]))?;
    producer.begin()?;
    let (mut buffer, began, began_ms) = (
        OutputBuffer::default(),
        Instant::now(),
        Timestamp::now().as_millisecond(),
    );
    let due = |tick: u32| began + Duration::from_millis(u64::from(tick * TICK_MS));
    for tick in 0..ticks {
        thread::sleep(due(tick).saturating_duration_since(Instant::now()));
        let batch = (tick.saturating_sub(BATCH_TICKS)..tick).filter(|_| tick.is_multiple_of(BATCH_TICKS));
        let steady = [
            ("prompt", tick, 0),
            ("lagging", tick, -3 * HOUR_MS),
            ("fast", tick, 240_000),
        ];
        for (sender, tick, ahead_ms) in steady.into_iter().chain(batch.map(|tick| ("batching", tick, 0))) {
            let time_ms = began_ms + i64::from(tick * TICK_MS) + ahead_ms;
            let event = json!({
                "specversion": "1.0", "type": "completion", "source": sender, "id": tick.to_string(),
                "subject": customer(sender, tick), "time": Timestamp::from_millisecond(time_ms)?.to_string(),
                "data": {"input_tokens": 100, "output_tokens": 10},
            });
            // A customer's events share a partition, so the levels are reached in the order of the ticks.
            let (topic, partition) = (buffer.topic(topic), i32::try_from(tick % CUSTOMERS)? % PARTITIONS);
            buffer.push(
                topic,
                partition,
                time_ms,
                None,
                Some(event.to_string().as_bytes()),
                [],
                0,
            )?;
        }
        producer.send_all(&buffer)?;
        buffer.clear();
    }
    producer.flush(LIMIT_MS)?;
    Ok((0..ticks).map(due).collect())
}

/// Returns when a read-committed consumer received the alert of each customer and level.
fn receive(reader: &mut Input, count: u32) -> Result<HashMap<(String, String), Instant>> {
    let (mut received, mut fetched, mut last) = (HashMap::new(), Vec::new(), Instant::now());
    while received.len() < count as usize {
        let (seen, is_patient) = (received.len(), last.elapsed() < Duration::from_secs(30));
        ensure!(is_patient, "only {seen} of {count} alerts have arrived");
        reader.consumer.fetch(4_096, 100, &mut fetched)?;
        for element in fetched.drain(..) {
            let Fetched::Records(batch) = element else { continue };
            last = Instant::now();
            for value in batch.iter().filter_map(|record| record.value) {
                let alert: Alert = serde_json::from_slice(value)
                    .with_context(|| format!("not an alert: {}", String::from_utf8_lossy(value)))?;
                received.insert((alert.customer, alert.level.to_string()), last);
            }
        }
    }
    Ok(received)
}
