//! From the time at which a record is due to a read-committed reader behind an application, in milliseconds.
//!
//! ```text
//! latency IN OUT RATE SECONDS [BYTES [KEYS]]     RATE records a second into IN, read from OUT
//! latency awake                                  keeps the processors from going to sleep, until its parent ends
//! ```
//! `IN` and `OUT` may be the same topic: that is what Kafka and this program take alone. The first `WARMUP_S` (5) seconds are not
//! measured. A load generator on the JVM would itself delay records by up to 100 ms on a small machine.
//!
//! Each record goes to the next partition, unless `TURN_MS` says how long a partition's turn lasts. librdkafka makes a request for each
//! partition where Java's producer makes one for all; `TURN_MS=2` gives the broker as many as that would with the same `linger.ms`.
#![allow(clippy::disallowed_methods, reason = "a benchmark measures time")]

use std::env;
use std::thread;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, bail, ensure};
use benches::machine::{Ticks, keep_awake};
use benches::raw::{Input, LIMIT_MS, settings};
use streams_core::fetch::Fetched;
use streams_core::kafka::producer::TransactionalProducer;
use streams_core::output::OutputBuffer;

/// How long the last records may take to come out.
const DRAIN: Duration = Duration::from_secs(10);
/// The writer's shortest sleep: waking for each record takes a tenth of a core from what is measured. A record that waits for the
/// writer is that much later, since its time runs from when it was due.
const TICK: Duration = Duration::from_millis(1);

struct Load {
    topic: String,
    partitions: i32,
    a_second: u64,
    records: u64,
    unmeasured: u64,
    bytes: usize,
    keys: u64,
    turn_ms: u64,
}

fn main() -> Result<()> {
    let args: Vec<String> = env::args().skip(1).collect();
    if args == ["awake"] {
        return keep_awake();
    }
    let [input, output, rate, seconds, rest @ ..] = args.as_slice() else {
        bail!("usage: latency IN OUT RATE SECONDS [BYTES [KEYS]] | latency awake")
    };
    let optional = |index: usize, default: u64| rest.get(index).map_or(Ok(default), |text| text.parse());
    let (rate, seconds): (u64, u64) = (rate.parse()?, seconds.parse()?);
    let warm_s: u64 = env::var("WARMUP_S").map_or(Ok(5), |text| text.parse())?;
    ensure!(rate > 0 && seconds > 0, "RATE and SECONDS are at least 1");
    // Whatever is in OUT already is older than the beginning and does not count.
    let mut reader = Input::open(output, "latency-reader")?;
    let load = Load {
        topic: input.clone(),
        partitions: i32::try_from(reader.partitions())?,
        a_second: rate,
        records: rate * (warm_s + seconds),
        unmeasured: rate * warm_s,
        bytes: usize::try_from(optional(0, 100)?)?,
        keys: optional(1, 1_000)?.max(1),
        turn_ms: env::var("TURN_MS").map_or(Ok(0), |text| text.parse())?,
    };
    let (records, began, began_ms) = (load.records, Instant::now(), now_ms()?);
    let from_ms = began_ms + i64::try_from(warm_s * 1_000)?;
    let ticks = Ticks::now();
    let writer = thread::spawn(move || write(&load, began, began_ms));
    let (mut fetched, mut seen, mut times_ms) = (Vec::new(), 0, Vec::new());
    let mut sent: Option<(Instant, Duration)> = None;
    let mut writer = Some(writer);
    while seen < records && sent.is_none_or(|(at, _)| at.elapsed() < DRAIN) {
        reader.consumer.fetch(4_096, 100, &mut fetched)?;
        let now_ms = now_ms()?;
        for element in fetched.drain(..) {
            match element {
                Fetched::Records(batch) => {
                    let due = batch
                        .iter()
                        .map(|record| record.timestamp_ms)
                        .filter(|due| *due >= began_ms);
                    for due_ms in due {
                        seen += 1;
                        if due_ms >= from_ms {
                            times_ms.push(u64::try_from(now_ms - due_ms).unwrap_or_default());
                        }
                    }
                }
                Fetched::Eof { .. } => {}
                Fetched::Error(error) => return Err(error.into()),
            }
        }
        if let Some(ended) = writer.take_if(|writer| writer.is_finished()) {
            let slip = ended.join().ok().context("the writer panicked")??;
            sent = Some((Instant::now(), slip));
        }
    }
    ensure!(seen == records, "{seen} of {records} records came out");
    let slip = match (sent, writer) {
        (Some((_, slip)), _) => slip,
        (None, Some(writer)) => writer.join().ok().context("the writer panicked")??,
        (None, None) => Duration::ZERO,
    };
    times_ms.sort_unstable();
    let at = |part: usize| times_ms.get((times_ms.len() * part / 1_000).min(times_ms.len().saturating_sub(1)));
    let at = |part: usize| at(part).copied().unwrap_or_default();
    println!(
        "latency rate={rate}/s seconds={seconds} sent={records} received={seen} measured={} p50={}ms p95={}ms p99={}ms p99.9={}ms \
         max={}ms worst_producer_slip={}ms {}",
        times_ms.len(),
        at(500),
        at(950),
        at(990),
        at(999),
        at(1_000),
        slip.as_millis(),
        Ticks::now().since(ticks)
    );
    Ok(())
}

fn now_ms() -> Result<i64> {
    Ok(i64::try_from(
        SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis(),
    )?)
}

/// Sends what is due, once a tick; answers by how much the latest was late.
fn write(load: &Load, began: Instant, began_ms: i64) -> Result<Duration> {
    // A few requests at a time, as Java's producer: records then gather while one is answered. Without a bound each record is a request
    // of its own, and the broker falls behind.
    let own = [
        ("linger.ms", "2"),
        ("max.in.flight", "4"),
        ("acks", "1"),
        ("enable.idempotence", "false"),
    ];
    let mut producer = TransactionalProducer::new(settings("PRODUCER", &own))?;
    let epoch = producer.begin()?;
    let mut outbox = OutputBuffer::default();
    let topic = outbox.topic(&load.topic);
    let (mut slip, mut number) = (Duration::ZERO, 0_u64);
    while number < load.records {
        let due = |number: u64| Duration::from_nanos(number * 1_000_000_000 / load.a_second);
        let now = began.elapsed();
        if number >= load.unmeasured {
            slip = slip.max(now.saturating_sub(due(number)));
        }
        while number < load.records && due(number) <= now {
            let customer = format!("customer-{}", number.wrapping_mul(2_654_435_761) % load.keys);
            let mut value = format!(
                "{{\"customer\":\"{customer}\",\"meter\":\"api\",\"amount\":{},\"pad\":\"",
                1 + number % 100
            );
            while value.len() + 2 < load.bytes {
                value.push('x');
            }
            value.push_str("\"}");
            let turn = u64::try_from(due(number).as_millis())?.checked_div(load.turn_ms);
            let turn = turn.unwrap_or(number);
            let partition = i32::try_from(turn % u64::try_from(load.partitions)?)?;
            let due_ms = began_ms + i64::try_from(due(number).as_millis())?;
            outbox.push(
                topic,
                partition,
                due_ms,
                Some(customer.as_bytes()),
                Some(value.as_bytes()),
                [],
                0,
            )?;
            number += 1;
        }
        if !outbox.is_empty() {
            producer.send_all(&outbox)?;
            outbox.clear();
        }
        thread::sleep(due(number).saturating_sub(began.elapsed()).max(TICK));
    }
    producer.flush(LIMIT_MS)?;
    let acked = producer.reports(epoch).acked;
    ensure!(
        acked == load.records,
        "{acked} of {} records were acknowledged",
        load.records
    );
    Ok(slip)
}
