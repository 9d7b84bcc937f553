//! The metering ledger at its extremes, in log-time order: many lines, many customers, and a backdated command for many events.

use std::collections::VecDeque;
use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use benches::raw::Input;
use jiff::Timestamp;
use serde_json::{Value, json};
use streams_core::fetch::Fetched;
use streams_metering::{Decimal, Statement, StatementKind, Time};

use crate::alerts::{self, ALERTS};
use crate::bench::Bench;
use crate::files;
use crate::input::{Shape, Source, Writer};
use crate::process::PATIENCE;
use crate::run::{Entry, Run};
use crate::suites::{METERING, baseline, rust, shape};

pub(crate) const DAY_MS: i64 = 86_400_000;

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    let entry = rust(bench, "metering", shape(Source::Live, 0))
        .setting("processing.order", "log_time")
        .setting("memory.max.bytes", 1 << 30)
        .variable("GROUP_BY", "model")
        .variable("GRACE_S", 1);
    let rows: [(_, fn(&Bench, &Entry) -> Result<()>); 5] = [
        ("disk", disk),
        ("lines", lines),
        ("close", close),
        ("month-end", month_end),
        ("backdate", backdate),
    ];
    let mut chosen = rows.into_iter().filter(|(name, _)| bench.options.includes(name));
    chosen.try_for_each(|(_, row)| row(bench, &entry))
}

pub(crate) fn now_ms() -> i64 {
    Timestamp::now().as_millisecond()
}

fn command(writer: &mut Writer, topic: &str, customer: u64, mut command: Value) -> Result<()> {
    let customer = format!("customer-{customer}");
    let fields = command.as_object_mut().context("the command is not an object")?;
    fields.insert("customer".to_owned(), customer.as_str().into());
    writer.keyed(topic, customer.as_bytes(), command.to_string().as_bytes(), now_ms())
}

/// Returns a subscription at 1 per request, for a period of 30 days that ends at `end_ms`.
fn subscription(end_ms: i64) -> Value {
    let charges = [("input_tokens", 0), ("requests", 1)]
        .map(|(meter, price)| json!({"meter": meter, "price": {"per_unit": price}}));
    json!({
        "action": "subscribe",
        "at": Time(end_ms - 30 * DAY_MS),
        "schedule": {"anchor": Time(end_ms).to_string().trim_end_matches('Z'), "zone": "UTC", "unit": "day", "every": 30},
        "plan": {"name": "requests", "version": 1, "currency": "USD", "charges": charges},
    })
}

pub(crate) fn subscribe(run: &mut Run<'_>, customers: u64, end_ms: i64) -> Result<()> {
    let (topic, subscribe) = (&run.generator.second, subscription(end_ms));
    run.writer.transaction(|writer| {
        (0..customers).try_for_each(|customer| command(writer, topic, customer, subscribe.clone()))
    })
}

/// Sends the events with these numbers. `describe` gives each one's customer, model and time.
pub(crate) fn send(
    run: &mut Run<'_>,
    mut numbers: std::ops::Range<u64>,
    describe: impl Fn(u64) -> (u64, u64, i64),
) -> Result<()> {
    let topic = &run.generator.input;
    run.writer.transaction(|writer| {
        numbers.try_for_each(|id| {
            let (customer, model, time_ms) = describe(id);
            let event = format!(
                r#"{{"specversion":"1.0","type":"completion","source":"gateway","id":"{id}","subject":"customer-{customer}","time":"{}","data":{{"model":"model-{model}","input_tokens":{},"output_tokens":9}}}}"#,
                Time(time_ms),
                id % 4_000
            );
            writer.keyed(topic, &id.to_be_bytes(), event.as_bytes(), time_ms)
        })
    })
}

/// Returns the statements that arrive within 10 ms.
fn statements(reader: &mut Input) -> Result<Vec<Statement>> {
    let (mut fetched, mut statements) = (Vec::new(), Vec::new());
    reader.consumer.fetch(4_096, 10, &mut fetched)?;
    for element in fetched {
        let Fetched::Records(batch) = element else { continue };
        let own = batch
            .iter()
            .filter(|record| !record.key.is_some_and(|key| key.starts_with(b"prompt-")));
        for value in own.filter_map(|record| record.value) {
            let statement = serde_json::from_slice(value);
            statements.push(statement.with_context(|| format!("not a statement: {}", String::from_utf8_lossy(value)))?);
        }
    }
    Ok(statements)
}

/// Waits for `count` final statements. Returns their sum, and when the first statement of any kind arrived.
pub(crate) fn finals(run: &mut Run<'_>, count: u64, patience: Duration) -> Result<(Decimal, Instant)> {
    let mut reader = Input::open(&run.output, "statements")?;
    let (mut seen, mut sum, mut first, mut deadline) = (0, Decimal::default(), None, Instant::now() + patience);
    while seen < count {
        run.process()?.check_alive()?;
        ensure!(
            Instant::now() < deadline,
            "only {seen} of {count} final statements have arrived"
        );
        for statement in statements(&mut reader)? {
            deadline = Instant::now() + PATIENCE;
            first.get_or_insert_with(Instant::now);
            if statement.kind == StatementKind::Final {
                seen += 1;
                sum += &statement.total;
            }
        }
    }
    Ok((sum, first.context("no statement has arrived")?))
}

/// Measures the disk space of an id and of a fact, for 10,000 customers with 200 events each in one open period.
fn disk(bench: &Bench, _: &Entry) -> Result<()> {
    let keys = bench.options.scaled(10_000);
    let events = 200 * keys;
    let step_ms = DAY_MS / 2 / events.cast_signed();
    let ours = rust(
        bench,
        "metering",
        Shape {
            keys,
            step_ms,
            ..METERING
        },
    )
    .like_a_service();
    let ours = ours.setting("memory.max.bytes", 512 << 20);
    let baseline = baseline(bench, &ours);
    for entry in bench.chosen([ours].into_iter().chain(baseline).collect())? {
        let mut run = Run::new(bench, &entry)?;
        run.start()?.wait_until_running()?;
        run.measure(events)?;
        run.stop()?;
        // A restart moves the rows of the write-ahead log into data files.
        run.start()?.wait_until_running()?;
        run.process()?.wait_until_idle(PATIENCE)?;
        run.stop()?;
        println!(
            "ledger disk entry={} customers={keys} events={events} bytes_per_id={:.1} bytes_per_fact={:.1}",
            entry.name,
            files::bytes_of_tasks_with(&run.state, "metering-ids")? as f64 / events as f64,
            files::bytes_of_tasks_with(&run.state, "metering-ledger")? as f64 / events as f64
        );
    }
    Ok(())
}

/// Compares the CPU time per event of 20 customers with 600 lines each and with 3, in alternating rounds.
fn lines(bench: &Bench, entry: &Entry) -> Result<()> {
    let (events, mut runs) = (bench.options.scaled(200_000), Vec::new());
    for models in [1, 598] {
        let mut run = Run::new(bench, entry)?;
        subscribe(&mut run, 20, now_ms() + DAY_MS)?;
        run.start()?.wait_until_running()?;
        runs.push((run, models, 0.0));
    }
    // Round 0 is the warm-up.
    for round in 0..=u64::from(bench.options.rounds) {
        for (run, models, cpu_s) in &mut runs {
            let (before, time_ms) = (run.process()?.usage()?.total_s, now_ms());
            let describe = |id| {
                (
                    id % 20,
                    fastrand::Rng::with_seed(id).u64(..*models),
                    time_ms + (id % events / 100).cast_signed(),
                )
            };
            send(run, round * events..(round + 1) * events, describe)?;
            run.wait_until_drained(events)?;
            *cpu_s += if round > 0 {
                run.process()?.usage()?.total_s - before
            } else {
                0.0
            };
        }
    }
    let (measured, few_s) = (
        (events * u64::from(bench.options.rounds)) as f64,
        runs.first().map_or(0.0, |run| run.2),
    );
    for (_, models, cpu_s) in runs {
        println!(
            "ledger lines={} cpu_us={:.1} ratio={:.2}",
            models + 2,
            cpu_s * 1e6 / measured,
            cpu_s / few_s
        );
    }
    Ok(())
}

/// Measures from the first draft to the last final statement of a million customers with one event each.
fn close(bench: &Bench, entry: &Entry) -> Result<()> {
    let (customers, mut run) = (bench.options.scaled(1_000_000), Run::new(bench, entry)?);
    // The input must be written before the period ends.
    let (start_ms, lead) = (
        now_ms(),
        Duration::from_secs(10) + Duration::from_micros(60 * customers),
    );
    let end_ms = start_ms + i64::try_from(lead.as_millis())?;
    subscribe(&mut run, customers, end_ms)?;
    send(&mut run, 0..customers, |id| (id, 0, start_ms))?;
    run.start()?.wait_until_running()?;
    let (sum, first) = finals(&mut run, customers, 10 * lead)?;
    let seconds = first.elapsed().as_secs_f64();
    ensure!(
        sum == customers.into(),
        "the statements have {sum} of {customers} requests"
    );
    let process = run.process()?;
    let log = fs::read_to_string(&process.log)?;
    let warnings = log
        .lines()
        .filter(|line| line.contains("WARN") || line.contains("ERROR"))
        .count();
    println!(
        "ledger close customers={customers} seconds={seconds:.1} peak_mib={:.0} warnings={warnings}",
        process.peak_mib()?
    );
    Ok(())
}

/// Measures the alerts of other customers while 100,000 close within ten minutes.
fn month_end(bench: &Bench, entry: &Entry) -> Result<()> {
    let (customers, spread_s) = (bench.options.scaled(100_000), bench.options.scaled(600));
    let entry = entry.clone().variable("ADAPTIVE", true).variable("SPREAD_S", spread_s);
    let mut run = Run::new(bench, &entry)?;
    let (start_ms, lead) = (
        now_ms(),
        Duration::from_secs(20) + Duration::from_micros(400 * customers),
    );
    let end_ms = start_ms + i64::try_from(lead.as_millis())?;
    subscribe(&mut run, customers, end_ms)?;
    alerts::subscribe(&mut run, ALERTS)?;
    send(&mut run, 0..3 * customers, |id| (id % customers, 0, start_ms))?;
    run.start()?.wait_until_running()?;
    run.wait_until_drained(3 * customers)?;
    let early_ms =
        u64::try_from(end_ms - 6_000 - now_ms()).context("the period has ended before its input was processed")?;
    std::thread::sleep(Duration::from_millis(early_ms));
    let figures = alerts::under_load(&mut run, ALERTS, spread_s + 2, || {})?;
    let (sum, _) = finals(&mut run, customers, PATIENCE)?;
    ensure!(
        sum == (3 * customers).into(),
        "the statements have {sum} requests of {customers} customers"
    );
    println!("ledger month-end customers={customers} spread_s={spread_s} {figures}");
    Ok(())
}

/// Backdates commands of a customer with ten million events. Meanwhile another customer asks for a preview every 50 ms, and
/// the spread of its waits shows how long the thread was blocked.
fn backdate(bench: &Bench, entry: &Entry) -> Result<()> {
    let (events, mut run) = (bench.options.scaled(10_000_000), Run::new(bench, entry)?);
    let (start_ms, step_ms) = (now_ms() - 20 * DAY_MS, 19 * DAY_MS / events.cast_signed());
    subscribe(&mut run, 2, start_ms + 29 * DAY_MS)?;
    run.start()?.wait_until_running()?;
    send(&mut run, 0..events, |id| {
        (0, id % 10, start_ms + id.cast_signed() * step_ms)
    })?;
    run.wait_until_drained(events)?;
    println!(
        "ledger disk_bytes_per_event={:.0}",
        run.disk_bytes() as f64 / events as f64
    );

    let (billed, monthly) = (events * 2 / 3, subscription(start_ms + 29 * DAY_MS));
    let changed = |field: &str, value: Value| -> Result<Value> {
        let mut command = monthly.clone();
        *command.pointer_mut(field).context("the command has no such field")? = value;
        Ok(command)
    };
    let bounds = changed(
        "/plan/charges/0/price",
        json!({"percentage": {"percent": "0", "max": "1"}}),
    )?;
    let hourly = changed(
        "/schedule",
        json!({"anchor": "2025-01-01", "zone": "UTC", "unit": "hour"}),
    )?;
    let preview = json!({"action": "rerate", "period": Time(start_ms), "plan": monthly.get("plan")});
    let at = |event: u64| Time(start_ms + event.cast_signed() * step_ms);
    let grant = json!({"action": "grant", "id": "g", "amount": 1, "starts": at(events / 3)});
    let cancel = json!({"action": "cancel", "at": at(billed)});
    let (mut reader, mut sum) = (Input::open(&run.output, "statements")?, Decimal::default());
    for (name, backdated) in [
        ("grant", grant),
        ("bounds", bounds),
        ("cancel", cancel),
        ("hourly", hourly),
    ] {
        // The customer's own preview follows the command, and so shows that it is done.
        let (began, mut asked, mut waits) = (Instant::now(), VecDeque::new(), Vec::new());
        let (mut unsent, mut done) = (Some([backdated, preview.clone()]), None);
        while done.is_none() || !asked.is_empty() {
            run.process()?.check_alive()?;
            ensure!(began.elapsed() < 10 * PATIENCE, "the command {name} has not finished");
            if done.is_none() {
                let topic = &run.generator.second;
                run.writer.transaction(|writer| {
                    let mut own = unsent.take().into_iter().flatten();
                    own.try_for_each(|own| command(writer, topic, 0, own))?;
                    command(writer, topic, 1, preview.clone())
                })?;
                asked.push_back(Instant::now());
            }
            let until = Instant::now() + Duration::from_millis(50);
            while Instant::now() < until {
                for statement in statements(&mut reader)? {
                    match (statement.kind, &*statement.customer) {
                        (StatementKind::Preview, "customer-0") => done = Some(began.elapsed()),
                        (StatementKind::Preview, _) => waits.extend(asked.pop_front().map(|at| at.elapsed())),
                        (StatementKind::Draft, _) => {}
                        _ => sum += &statement.total,
                    }
                }
            }
        }
        let spread = waits.iter().max().zip(waits.iter().min()).map(|(max, min)| *max - *min);
        println!(
            "ledger backdate command={name} events={events} blocked_s={:.2} done_after_s={:.1}",
            spread.context("no preview has arrived")?.as_secs_f64(),
            done.unwrap_or_default().as_secs_f64()
        );
    }
    ensure!(sum == billed.into(), "the statements have {sum} of {billed} requests");
    Ok(())
}
