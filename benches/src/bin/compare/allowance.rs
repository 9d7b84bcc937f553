//! The latency of the billing API's allowance at 1,000 requests per second, while 1,000 events per second arrive.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::bench::Bench;
use crate::input::Source;
use crate::run::{Entry, Run};
use crate::suites::{rust, shape};

/// The names of the rows, with their numbers of customers, of lines per customer, and of earlier events per customer.
const ROWS: [(&str, u64, u64, u64); 3] = [
    ("3-lines", 1_000, 1, 300),
    ("600-lines", 5, 600, 3_000),
    ("100000-lines", 1, 100_000, 100_000),
];
const CONNECTIONS: u64 = 8;
const WARM_UP_MS: u64 = 5_000;
const BATCH_MS: u64 = 50;

pub(crate) const TOKEN: &str = "bench";

pub(crate) struct Client(BufReader<TcpStream>);

impl Client {
    pub(crate) fn connect(address: &str) -> Result<Self> {
        let stream = TcpStream::connect(address)?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(Duration::from_secs(60)))?;
        Ok(Client(BufReader::new(stream)))
    }

    pub(crate) fn request(&mut self, target: &str, body: &str) -> Result<Value> {
        let headers = format!(
            "Host: localhost\r\nAuthorization: Bearer {TOKEN}\r\nContent-Length: {}",
            body.len()
        );
        let request = format!("{target} HTTP/1.1\r\n{headers}\r\n\r\n{body}");
        self.0.get_mut().write_all(request.as_bytes())?;
        let (mut line, mut body) = (String::new(), Vec::new());
        while self.0.read_line(&mut line)? > 2 {
            if let Some(length) = std::mem::take(&mut line).strip_prefix("content-length: ") {
                body.resize(length.trim().parse()?, 0);
            }
        }
        self.0.read_exact(&mut body)?;
        Ok(serde_json::from_slice(&body)?)
    }

    /// Returns how many requests a customer has used.
    pub(crate) fn used(&mut self, customer: &str) -> Result<u64> {
        let answer = self.request(&format!("GET /billing/customers/{customer}/allowance"), "")?;
        let used = answer.pointer("/limits/0/used").and_then(Value::as_str);
        Ok(used.with_context(|| answer.to_string())?.parse()?)
    }
}

/// Sends events of a row's customers in turn.
fn send(run: &mut Run<'_>, (name, customers, lines): (&str, u64, u64), numbers: std::ops::Range<u64>) -> Result<()> {
    let now = Timestamp::now();
    run.writer.transaction(|writer| {
        numbers.clone().try_for_each(|number| {
            let (id, model) = (number.to_string(), (number / customers % lines).to_string());
            let event = json!({
                "specversion": "1.0", "type": "completion", "source": name, "id": id, "time": now.to_string(),
                "subject": format!("{name}-{}", number % customers),
                "data": {"input_tokens": 100, "output_tokens": 10, "model": model},
            });
            writer.keyed(
                &run.generator.input,
                id.as_bytes(),
                event.to_string().as_bytes(),
                now.as_millisecond(),
            )
        })
    })
}

pub(crate) fn subscribe(run: &mut Run<'_>, name: &str, customers: u64) -> Result<()> {
    let since = Timestamp::now() - Duration::from_secs(60);
    let tiers = json!([{"up_to": 10_000, "unit": "0.00002"}, {"unit": "0.00001"}]);
    let charges = ["input_tokens", "output_tokens", "requests"]
        .map(|meter| json!({"meter": meter, "price": {"graduated": tiers}}));
    let quota = json!({"name": "quota", "meter": "requests", "at": {"levels": [100_000_000]}});
    let plan = json!({"name": "prepaid", "version": 1, "currency": "USD", "charges": charges, "thresholds": [quota]});
    let schedule = json!({"anchor": since.strftime("%Y-%m-%dT%H:%M:%S").to_string(), "zone": "UTC", "unit": "month"});
    run.writer.transaction(|writer| {
        for customer in (0..customers).map(|number| format!("{name}-{number}")) {
            let at = since.to_string();
            for command in [
                json!({"customer": customer, "action": "subscribe", "at": at, "schedule": schedule, "plan": plan}),
                json!({"customer": customer, "action": "grant", "id": "top-up", "amount": 1_000_000, "starts": at}),
            ] {
                let (key, value) = (customer.as_bytes(), command.to_string());
                writer.keyed(&run.generator.second, key, value.as_bytes(), since.as_millisecond())?;
            }
        }
        Ok(())
    })
}

/// Returns a billing service that listens on `address`.
pub(crate) fn service(bench: &Bench, address: &str) -> Entry {
    let entry = rust(bench, "billing", shape(Source::Live, 0)).setting("processing.order", "log_time");
    entry
        .variable("ADAPTIVE", true)
        .variable("GROUP_BY", "model")
        .variable("APP_HTTP", address)
}

/// Returns the median, the 99th percentile and the maximum.
pub(crate) fn percentiles(mut times_ms: Vec<f64>) -> Result<[f64; 3]> {
    times_ms.sort_by(f64::total_cmp);
    let at = |percent: usize| times_ms.get(times_ms.len().saturating_sub(1) * percent / 100).copied();
    let [Some(p50), Some(p99), Some(max)] = [50, 99, 100].map(at) else {
        bail!("no request was measured")
    };
    Ok([p50, p99, max])
}

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    let address = &TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string();
    let entry = service(bench, address);
    let mut run = Run::new(bench, &entry)?;
    run.start()?;
    for (name, customers, lines, events) in ROWS.into_iter().filter(|row| bench.options.includes(row.0)) {
        let (row, earlier, began) = ((name, customers, lines), customers * events, Instant::now());
        subscribe(&mut run, name, customers)?;
        send(&mut run, row, 0..earlier)?;
        let used = || Client::connect(address)?.used(&format!("{name}-{}", customers - 1));
        while !used().is_ok_and(|used| used == events) {
            ensure!(
                began.elapsed() < Duration::from_secs(300),
                "{name} is not billed: {:?}",
                used()
            );
            thread::sleep(Duration::from_millis(500));
        }

        let (began, end_ms) = (Instant::now(), WARM_UP_MS + bench.options.scaled(30_000));
        let wait_for = |time_ms| {
            let due = began + Duration::from_millis(time_ms);
            thread::sleep(due.saturating_duration_since(Instant::now()));
            due
        };
        // A request's time counts from when it was due.
        let query = |first: u64| -> Result<Vec<f64>> {
            let (mut client, mut times_ms) = (Client::connect(address)?, Vec::new());
            for time_ms in (first..end_ms).step_by(CONNECTIONS as usize) {
                let due = wait_for(time_ms);
                client.used(&format!("{name}-{}", time_ms % customers))?;
                times_ms.extend((time_ms >= WARM_UP_MS).then(|| due.elapsed().as_secs_f64() * 1e3));
            }
            Ok(times_ms)
        };
        let times_ms = thread::scope(|scope| {
            let clients = Vec::from_iter((0..CONNECTIONS).map(|first| scope.spawn(move || query(first))));
            for time_ms in (0..end_ms).step_by(BATCH_MS as usize) {
                wait_for(time_ms);
                send(&mut run, row, earlier + time_ms..earlier + time_ms + BATCH_MS)?;
            }
            let times = clients
                .into_iter()
                .map(|client| client.join().ok().context("a client panicked")?);
            anyhow::Ok(times.collect::<Result<Vec<_>>>()?.concat())
        })?;
        let [p50, p99, max] = percentiles(times_ms)?;
        let behind = (events + end_ms / customers).saturating_sub(used()?) * customers;
        println!("{name}: p50={p50:.2}ms p99={p99:.2}ms max={max:.0}ms; the last answer lacked {behind} ms of events");
    }
    Ok(())
}
