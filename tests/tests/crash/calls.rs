//! `map_async` on a real broker and a real runtime: kills with calls in flight, and a provider whose breaker pauses the input.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use streams_dsl::prelude::*;
use streams_outbox::{
    BreakerSettings, BreakerState, CallSettings, Calls, Database, Provider, ProviderError, ProviderMapper,
};
use streams_testkit::{ChildApp, NewRecord, is_child_of_test, wait_until};
use streams_tests::local::{LIMIT, Local, stop};
use streams_tests::postgres::postgres;
use streams_tests::{broker, topic, unique};

const APP: &str = "calls::calling_app";
const KEYS: i64 = 7;

/// Sums the results of its calls and makes a lookup for each sum. The call for the value `HANGS` never completes.
#[test]
#[ignore = "run by kills_with_calls_in_flight_neither_lose_nor_repeat_nor_reorder"]
fn calling_app() {
    if !is_child_of_test(APP) {
        return;
    }
    let told = |name: &str| std::env::var(name).unwrap();
    let hangs: i64 = told("HANGS").parse().unwrap();
    let ask = move |_, value: String, attempt: Attempt| {
        let number: i64 = value.parse().unwrap();
        // Created outside the future, as clients do. This panics without a runtime.
        let latency = tokio::time::sleep(Duration::from_millis(number.unsigned_abs() % 5));
        async move {
            latency.await;
            match (number % 50, attempt.number) {
                _ if number == hangs => std::future::pending().await,
                (10, 1) => return Err("busy"),
                (20, 1) => std::panic::resume_unwind(Box::new("broken")),
                _ => println!("answered {number}."),
            }
            Ok(number)
        }
    };
    let is_first = AtomicBool::new(true);
    let fetch = move |key: String| {
        let is_silent = is_first.swap(false, Ordering::Relaxed);
        async move {
            if is_silent {
                std::future::pending::<()>().await;
            }
            Ok::<_, BoxError>(Some(key.to_uppercase()))
        }
    };
    let rows = AsyncCalls::named("rows")
        .timeout(50 * MILLISECOND)
        .retries([MILLISECOND; 100]);
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, String>(&told("INPUT"))
        .map_async(AsyncCalls::named("ask").timeout(HOUR).retries([MILLISECOND]), ask)
        .group_by_key()
        .reduce(|_, new, sum| sum + new, Materialized::named("sums").caching(false))
        .to_stream()
        .lookup_join(
            rows,
            |key, _| key.clone(),
            fetch,
            |_, sum, row| format!("{row} {}", sum.unwrap()),
        )
        .to(&told("OUTPUT"));
    let config = StreamsConfig::new(told("APP"), told("KAFKA")).state_dir(told("STATE"));
    let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
    streams.start().unwrap();
    streams.wait_for(Duration::MAX, |state| state.is_final());
    panic!("{:?}", streams.error());
}

#[test]
fn kills_with_calls_in_flight_neither_lose_nor_repeat_nor_reorder() {
    const RECORDS: i64 = 400;
    let (kafka, app, state) = (broker(), unique("calls"), tempfile::tempdir().unwrap());
    let (input, output) = (topic("calls-in", 1), topic("calls-out", 1));
    let records = (0..RECORDS).map(|number| NewRecord::new(format!("k{}", number % KEYS), number.to_string()));
    kafka.produce(&input, records).unwrap();
    let start = |hangs: i64| {
        let child = ChildApp::this_test(APP)
            .unwrap()
            .env("HANGS", hangs.to_string())
            .env("APP", &app);
        let child = child.env("INPUT", &input).env("OUTPUT", &output);
        child
            .env("KAFKA", kafka.bootstrap())
            .env("STATE", state.path())
            .start()
            .unwrap()
    };
    let committed = || Ok(kafka.topics().committed_offsets(&app, &input)?.get(&0).copied());

    // Everything before the call is committed, and none of the completed calls after it.
    let mut running = start(100);
    running
        .wait_for_line(LIMIT, |line| line.ends_with("answered 101."))
        .unwrap();
    wait_until("the commit in front of the call", LIMIT, || {
        committed().map(|offset| offset == Some(100))
    })
    .unwrap();
    running.kill().unwrap();
    // In the middle of calls and commits.
    let mut running = start(300);
    running
        .wait_for_line(LIMIT, |line| line.ends_with("answered 250."))
        .unwrap();
    running.kill().unwrap();

    let mut sums: BTreeMap<i64, i64> = BTreeMap::new();
    let expected: Vec<String> = (0..RECORDS)
        .map(|number| {
            let sum = sums.entry(number % KEYS).or_default();
            *sum += number;
            format!("K{} {sum}", number % KEYS)
        })
        .collect();
    let mut running = start(-1);
    let found = kafka.wait_until(&output, LIMIT, |found| found.len() >= expected.len());
    let found = found.unwrap_or_else(|error| panic!("{error}: {:?}", running.lines()));
    running.kill().unwrap();
    assert_eq!(
        found.iter().map(|record| record.value_text()).collect::<Vec<_>>(),
        expected
    );
}

/// Charges each key once. While it is down, the response is lost.
#[derive(Clone, Default)]
struct Bank {
    is_down: Arc<AtomicBool>,
    charged: Arc<Mutex<BTreeSet<String>>>,
}

#[async_trait::async_trait]
impl Provider for Bank {
    type Request = String;
    type Answer = String;

    async fn call(&self, idempotency_key: &str, cents: &String) -> Result<String, ProviderError> {
        if cents == "9999" {
            return Err(ProviderError::Refused("too much".to_owned()));
        }
        self.charged.lock().unwrap().insert(idempotency_key.to_owned());
        match self.is_down.load(Ordering::SeqCst) {
            true => Err(ProviderError::Unknown("502".to_owned())),
            false => Ok(format!("charged {cents}")),
        }
    }
}

#[test]
fn an_open_breaker_pauses_the_input_and_it_goes_on_by_itself() {
    let (server, bank) = (postgres(), Bank::default());
    let database = Database::new(&server.database("breaker")).unwrap();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .unwrap();
    runtime.block_on(database.migrate()).unwrap();
    let settings = CallSettings {
        pause: MILLISECOND,
        breaker: BreakerSettings {
            window: 2,
            failures: 2,
            open_ms: 50,
            longest_open_ms: 50,
        },
        ..CallSettings::default()
    };
    let calls = Calls::new("bank", bank.clone(), settings);
    let breaker = calls.breaker();
    let pay = Arc::new(ProviderMapper::new(calls, database, |_: &String, _, attempt| {
        attempt.event_id.to_string()
    }));
    let app = Local::new("breaker", &[("in", 1), ("out", 1), ("other", 1)], move |b, names| {
        let paid = b
            .stream::<String, String>(names.of("in"))
            .map_async_with(pay.async_calls(), pay.clone());
        paid.map_values(|_, paid| paid.clone().unwrap_or_else(|reason| reason))
            .to(names.of("out"));
        b.stream::<String, String>(names.of("other")).to(names.of("out"));
    });
    let produce = |topic: &str, records: &[(&str, &str)]| {
        let records = records.iter().map(|(key, value)| NewRecord::new(*key, *value));
        app.kafka().produce(app.name(topic), records).unwrap();
    };
    let streams = app.start_running();
    produce("in", &[("ann", "1")]);
    app.wait_committed(&streams, "in", 1);

    bank.is_down.store(true, Ordering::SeqCst);
    produce("in", &[("ann", "2"), ("bob", "3"), ("ann", "9999"), ("bob", "4")]);
    wait_until("the breaker to pause the input again and again", LIMIT, || {
        let statuses = streams.threads().into_iter().filter_map(|thread| thread.status);
        let pauses: u64 = statuses.map(|status| status.counters.paused_calls).sum();
        Ok(pauses >= 10 && *breaker.borrow() != BreakerState::Closed)
    })
    .unwrap();
    // The same thread keeps committing.
    produce("other", &[("eve", "meanwhile")]);
    app.wait_committed(&streams, "other", 1);
    assert_eq!(
        app.kafka().topics().committed_offsets(&app.id, app.name("in")).unwrap()[&0],
        1
    );

    bank.is_down.store(false, Ordering::SeqCst);
    let found = app
        .kafka()
        .wait_until(app.name("out"), LIMIT, |found| found.len() >= 6)
        .unwrap();
    // The default handler would have ended it with an error at the first failure.
    stop(&streams);
    let found: Vec<String> = found.iter().map(|record| record.value_text()).collect();
    assert_eq!(
        found,
        [
            "charged 1",
            "meanwhile",
            "charged 2",
            "charged 3",
            "too much",
            "charged 4"
        ]
    );
    assert_eq!(bank.charged.lock().unwrap().len(), 4);
}
