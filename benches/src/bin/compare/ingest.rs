//! How many events a second the billing API acknowledges in batches of 100, while the same process bills them.

use std::fmt::Write as _;
use std::net::TcpListener;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use jiff::Timestamp;

use crate::allowance::{Client, TOKEN, percentiles, service, subscribe};
use crate::bench::Bench;
use crate::run::Run;

const CUSTOMERS: u64 = 1_000;
const BATCH: u64 = 100;
const CONNECTIONS: [u64; 2] = [1, 8];

fn batch(number: u64) -> Result<String> {
    let (now, mut json) = (Timestamp::now(), String::new());
    for id in number * BATCH..(number + 1) * BATCH {
        let (separator, customer) = (if json.is_empty() { '[' } else { ',' }, id % CUSTOMERS);
        write!(
            json,
            r#"{separator}{{"specversion":"1.0","type":"completion","source":"api","id":"{id}","time":"{now}","#
        )?;
        write!(
            json,
            r#""subject":"http-{customer}","data":{{"input_tokens":100,"output_tokens":10,"model":"large"}}}}"#
        )?;
    }
    Ok(json + "]")
}

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    let address = &TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string();
    let entry = service(bench, address)
        .variable("APP_ACCEPT_WRITES", true)
        .variable("INSTANCE_TOKEN", TOKEN);
    let (mut run, batches) = (Run::new(bench, &entry)?, AtomicU64::new(0));
    run.start()?;
    subscribe(&mut run, "http", CUSTOMERS)?;
    let wait_until_billed = || {
        let (began, expected) = (Instant::now(), batches.load(Ordering::Relaxed) * BATCH);
        let billed = || {
            let mut client = Client::connect(address)?;
            (0..CUSTOMERS)
                .map(|customer| client.used(&format!("http-{customer}")))
                .sum::<Result<u64>>()
        };
        while !billed().is_ok_and(|billed| billed == expected) {
            ensure!(
                began.elapsed().as_secs() < 300,
                "{:?} of {expected} events are billed",
                billed()
            );
            thread::sleep(Duration::from_millis(500));
        }
        Ok(())
    };
    wait_until_billed()?;
    for connections in CONNECTIONS {
        let (began, length) = (Instant::now(), Duration::from_millis(bench.options.scaled(20_000)));
        let send = || -> Result<Vec<f64>> {
            let (mut client, mut times_ms) = (Client::connect(address)?, Vec::new());
            while began.elapsed() < length {
                let (body, sent) = (batch(batches.fetch_add(1, Ordering::Relaxed))?, Instant::now());
                let answer = client.request("POST /billing/events", &body)?;
                ensure!(answer == serde_json::json!({ "accepted": BATCH }), "{answer}");
                times_ms.push(sent.elapsed().as_secs_f64() * 1e3);
            }
            Ok(times_ms)
        };
        let times_ms = thread::scope(|scope| {
            let clients = Vec::from_iter((0..connections).map(|_| scope.spawn(send)));
            let times = clients
                .into_iter()
                .map(|client| client.join().ok().context("a client panicked")?);
            anyhow::Ok(times.collect::<Result<Vec<_>>>()?.concat())
        })?;
        let events = (times_ms.len() as u64 * BATCH) as f64;
        let acknowledged = events / began.elapsed().as_secs_f64();
        wait_until_billed()?;
        let (billed, [p50, p99, _]) = (events / began.elapsed().as_secs_f64(), percentiles(times_ms)?);
        println!(
            "{connections} connection(s): acknowledged={acknowledged:.0}/s billed={billed:.0}/s p50={p50:.1}ms p99={p99:.1}ms"
        );
    }
    Ok(())
}
