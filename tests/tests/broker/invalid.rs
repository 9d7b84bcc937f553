//! Records that a topic does not accept reach the production handler, and do not take valid records with them.

use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{SystemTime, UNIX_EPOCH};

use streams_dsl::{
    BoxError, Connect, ErrorContext, ErrorHandlers, FailedRecord, Grouped, HOUR, HandlerResponse, Headers,
    LogAndContinue, Processor, ProcessorContext, ProductionDecision, ProductionHandler, SerdeError, Stores,
    StreamsBuilder, TimeWindows,
};
use streams_testkit::{NewRecord, Record, wait_until};
use streams_tests::local::{LIMIT, Local, Names, stop, wait_error};

use crate::cases::count;
use crate::membership::proxy::{PRODUCE, Proxy};
use crate::topics::follow_remedies;

pub(crate) const HOUR_MS: i64 = 3_600_000;
pub(crate) const AFTER_MAX: &str = "message.timestamp.after.max.ms";
const BEFORE_MAX: &str = "message.timestamp.before.max.ms";
/// Lets the source accept the tests' future timestamps, so that they reach a topic.
pub(crate) const ONE_DAY_AHEAD: (&str, &str) = ("max.time.ahead.ms", "86400000");
const ANY_TIME: (&str, &str) = (AFTER_MAX, "9223372036854775807");
const ONE_HOUR_AHEAD: (&str, &str) = (AFTER_MAX, "3600000");

pub(crate) fn now_ms() -> i64 {
    i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap()
}

pub(crate) fn copy(builder: &StreamsBuilder, names: &Names) {
    let stream = builder.stream::<Option<String>, String>(names.of("in"));
    stream.to(names.of("out"));
}

fn repartition_and_count(builder: &StreamsBuilder, names: &Names) {
    let stream = builder.stream::<String, String>(names.of("in"));
    let grouped = stream
        .select_key(|key, _| key.clone())
        .group_by_key_with(Grouped::named("keys"));
    grouped.count("c").to_stream().to(names.of("out"));
}

/// Creates the topics: `in` accepts any time, `out` has the given settings, all others reject more than an hour ahead.
pub(crate) fn with_topics(mut app: Local, out: &[(&str, &str)]) -> Local {
    app.topic("in", 1, &[ANY_TIME]);
    app.topic("out", 1, out);
    app.topic("dead", 1, &[ONE_HOUR_AHEAD]);
    let dead = app.name("dead").to_owned();
    app.with("errors.dead.letter.queue.topic.name", &dead)
        .with(&format!("topic.{AFTER_MAX}"), ONE_HOUR_AHEAD.1)
}

/// Writes `bad` at offset 2, between four valid records of key `a`.
pub(crate) fn produce_around(app: &Local, bad: NewRecord) {
    let mut records = vec![NewRecord::new("a", "x").at(now_ms()); 4];
    records.insert(2, bad);
    app.kafka().produce(app.name("in"), records).unwrap();
}

/// Continues, and keeps the messages.
#[derive(Default)]
struct Recording(Mutex<Vec<String>>);

impl ProductionHandler for Recording {
    fn handle_serialization(&self, context: &ErrorContext, topic: &str, error: &SerdeError) -> HandlerResponse {
        LogAndContinue.handle_serialization(context, topic, error)
    }

    fn handle_send(&self, topic: &str, code: &str, message: &str, retriable: bool) -> ProductionDecision {
        self.0.lock().unwrap().push(format!("{code}: {message}"));
        LogAndContinue.handle_send(topic, code, message, retriable)
    }
}

pub(crate) fn failed_record(letter: Record) -> FailedRecord {
    let headers = letter.headers.iter();
    let headers: Headers = headers.map(|(name, value)| (&**name, value.as_deref())).collect();
    FailedRecord::of(letter.key, letter.value, letter.timestamp, &headers).unwrap()
}

/// Runs until `results` committed records are in `out`. Checks that the handler was passed `words` and the place of the
/// record at offset 2, and that only this record has a dead letter, which is returned.
pub(crate) fn skip_bad_record(app: &Local, results: usize, words: &[&str]) -> FailedRecord {
    let handler = Arc::new(Recording::default());
    let streams = app.instance_at(app.state.path());
    streams.set_error_handlers(ErrorHandlers {
        production: Arc::clone(&handler) as _,
        ..ErrorHandlers::default()
    });
    streams.start().unwrap();
    app.wait_committed(&streams, "in", 5);
    let collector = app.kafka().collector();
    let limit = streams_tests::local::LIMIT;
    collector.wait_for_count(app.name("out"), results, limit).unwrap();
    let totals = streams.threads().remove(0).status.unwrap().totals;
    assert_eq!(totals.transaction_timeouts, 0, "the rejection stalled the transaction");
    stop(&streams);
    let messages = handler.0.lock().unwrap();
    let place = format!("{}-0 at offset 2", app.name("in"));
    for word in words.iter().chain([&&*place]) {
        let is_in_all = messages.iter().all(|message| message.contains(word));
        assert!(is_in_all && !messages.is_empty(), "{word}: {messages:?}");
    }
    let mut letters: Vec<_> = app.records("dead").into_iter().map(failed_record).collect();
    assert!(letters.iter().all(|letter| letter.offset == 2), "{letters:?}");
    letters.pop().unwrap()
}

/// Only arrival order passes such a record to a repartition topic without delaying its successors.
#[test]
fn future_timestamp_stops_the_application_with_a_working_remedy() {
    let app = with_topics(Local::without_topics("ahead", repartition_and_count), &[ANY_TIME]);
    let app = app.with("processing.order", "arrival");
    let changelog = [("cleanup.policy", "compact"), ANY_TIME];
    app.kafka().create_topic(&app.changelog("c"), 1, &changelog).unwrap();
    produce_around(&app, NewRecord::new("a", "x").at(now_ms() + 2 * HOUR_MS));
    let error = wait_error(&app.start());
    let place = format!("{}-0 at offset 2", app.name("in"));
    for words in ["INVALID_TIMESTAMP", "keys-repartition", &place, AFTER_MAX] {
        assert!(error.contains(words), "{words}: {error}");
    }
    follow_remedies(app.kafka(), &error);
    let streams = app.start();
    let limit = streams_tests::local::LIMIT;
    let collector = app.kafka().collector();
    collector.wait_for_count(app.name("out"), 5, limit).unwrap();
    stop(&streams);
    assert_eq!(app.stored_counts("c")["a"], "5");
}

#[test]
fn future_timestamp_for_repartition_becomes_dead_letter_with_that_timestamp() {
    let app = with_topics(Local::without_topics("ahead-skip", repartition_and_count), &[]);
    let app = app.with("processing.order", "arrival");
    let future = now_ms() + 2 * HOUR_MS;
    produce_around(&app, NewRecord::new("a", "bad").at(future));
    let letter = skip_bad_record(&app, 4, &["INVALID_TIMESTAMP", AFTER_MAX]);
    assert_eq!((letter.timestamp_ms, letter.value), (future, Some(b"bad".to_vec())));
    assert_eq!(app.records("dead").len(), 1);
    assert_eq!(app.stored_counts("c")["a"], "4");
}

/// The count takes the highest timestamp of its records, so the bad one must not reach the store.
#[test]
fn future_timestamp_for_changelog_skips_only_its_input_record() {
    for (cache_bytes, out) in [("0", ANY_TIME), ("1000000", ONE_HOUR_AHEAD)] {
        let app = with_topics(Local::without_topics("ahead-row", count), &[out]);
        let app = app
            .with("statestore.cache.max.bytes", cache_bytes)
            .with(ONE_DAY_AHEAD.0, ONE_DAY_AHEAD.1);
        produce_around(&app, NewRecord::new("a", "bad").at(now_ms() + 2 * HOUR_MS));
        let letter = skip_bad_record(&app, 1, &["INVALID_TIMESTAMP", AFTER_MAX, &app.changelog("c")]);
        assert_eq!(letter.value, Some(b"bad".to_vec()));
        assert_eq!(app.records("dead").len(), 1);
        assert_eq!(app.stored_counts("c")["a"], "4");
        assert_eq!(app.counts("out").pop().unwrap().1, "4");
    }
}

static ATTEMPTS: AtomicI64 = AtomicI64::new(0);

/// Forwards each record, and stores it with a future timestamp that differs in each attempt.
struct StoreAhead;

impl Processor<String, String, String, String> for StoreAhead {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: streams_dsl::Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let future = record.timestamp_ms + 2 * HOUR_MS + ATTEMPTS.fetch_add(1, Ordering::Relaxed);
        let store = cx.key_value_store::<String, i64>("rows")?;
        store.put(cx, record.key, Some(1), record.with_timestamp(future))?;
        Ok(cx.forward(record)?)
    }
}

/// Under at-least-once, each attempt delivers its result before its row is rejected.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn replays_for_a_rejected_row_are_limited() {
    const MAX_REPLAYS: i64 = 50;
    let app = Local::without_topics("ahead-always", |builder, names| {
        builder.add_state_store(Stores::key_value::<String, i64>("rows"));
        let stream = builder.stream::<String, String>(names.of("in"));
        stream
            .process_with(|| StoreAhead, Connect::stores(["rows"]))
            .to(names.of("out"));
    });
    let app = with_topics(app, &[]).with("processing.guarantee", "at_least_once");
    app.kafka()
        .produce(app.name("in"), [NewRecord::new("a", "x").at(now_ms())])
        .unwrap();
    let error = wait_error(&app.start());
    assert!(
        error.contains("INVALID_TIMESTAMP") && error.contains(&app.changelog("rows")),
        "{error}"
    );
    assert_eq!(ATTEMPTS.load(Ordering::Relaxed), 1 + MAX_REPLAYS);
}

/// A cache writes only the highest timestamp of a key, so each abort reveals one. In event-time order, the source drops them.
#[test]
fn future_timestamps_in_cached_windows_make_no_valid_record_late() {
    count_between_future_timestamps("event_time");
    count_between_future_timestamps("arrival");
}

fn count_between_future_timestamps(order: &str) {
    const MANY: i64 = 100;
    let app = Local::without_topics("ahead-windows", |builder, names| {
        let grouped = builder.stream::<String, String>(names.of("in")).group_by_key();
        let counts = grouped
            .windowed_by(TimeWindows::of(HOUR).grace(std::time::Duration::ZERO))
            .count("c")
            .to_stream();
        counts.map(|key, count| (key.key.clone(), *count)).to(names.of("out"));
    });
    let app = with_topics(app, &[ONE_HOUR_AHEAD])
        .with("processing.order", order)
        .with("statestore.cache.max.bytes", "1000000")
        .with("production.exception.handler", "LogAndContinueExceptionHandler");
    let now_ms = now_ms();
    let pair = |at| [now_ms + 5 * HOUR_MS + at, now_ms].map(|time| NewRecord::new("a", "x").at(time));
    app.kafka().produce(app.name("in"), (0..MANY).flat_map(pair)).unwrap();
    let streams = app.start();
    app.wait_committed(&streams, "in", 2 * MANY);
    stop(&streams);
    assert_eq!(app.counts("out").pop().unwrap().1, MANY.to_string());
    let letters = app.records("dead").into_iter().map(failed_record);
    let offsets: Vec<i64> = letters.map(|letter| letter.offset).collect();
    assert_eq!(offsets, (0..MANY).map(|at| 2 * at).collect::<Vec<_>>());
}

#[test]
fn only_the_record_rejected_by_an_output_is_skipped() {
    let out = [("cleanup.policy", "compact"), (BEFORE_MAX, "3600000")];
    // So close to the limit that the decision is left to the broker.
    let barely_old = || NewRecord::new("a", "x").at(now_ms() - HOUR_MS - 1_000);
    let old = || NewRecord::new("a", "x").at(1);
    let keyless = || NewRecord::keyless("x");
    let cases: [(&str, &dyn Fn() -> NewRecord, &str); 4] = [
        ("exactly_once_v2", &old, BEFORE_MAX),
        ("exactly_once_v2", &barely_old, BEFORE_MAX),
        ("at_least_once", &barely_old, BEFORE_MAX),
        ("at_least_once", &keyless, "cleanup.policy"),
    ];
    for (guarantee, bad, setting) in cases {
        let app = with_topics(Local::without_topics("invalid", copy), &out);
        let app = app.with("processing.guarantee", guarantee);
        produce_around(&app, bad());
        skip_bad_record(&app, 4, &[setting]);
        if guarantee == "exactly_once_v2" {
            assert_eq!((app.records("out").len(), app.records("dead").len()), (4, 1));
        }
    }
}

/// The limits of a topic that is chosen per record are not known before the first rejection.
#[test]
fn any_number_of_bad_records_for_dynamic_topics_is_dropped() {
    const MANY: usize = 200;
    let app = Local::without_topics("invalid-chosen", |builder, names| {
        let out = names.of("out").to_owned();
        let stream = builder.stream::<Option<String>, String>(names.of("in"));
        stream.to_dynamic(move |_, _, _| out.clone());
    });
    let app = with_topics(app, &[("cleanup.policy", "compact")])
        .with("production.exception.handler", "LogAndContinueExceptionHandler");
    let pair = |at: usize| [NewRecord::keyless(at.to_string()), NewRecord::new("a", "x")];
    app.kafka().produce(app.name("in"), (0..MANY).flat_map(pair)).unwrap();
    let streams = app.start();
    app.wait_committed(&streams, "in", i64::try_from(2 * MANY).unwrap());
    let counters = streams.threads().remove(0).status.unwrap().counters;
    assert_eq!(counters.dropped_records, MANY as u64);
    stop(&streams);
    assert_eq!((app.records("out").len(), app.records("dead").len()), (MANY, MANY));
}

/// A topic that accepts no age at all rejects records as it would under a wrong clock.
#[test]
fn a_first_start_whose_time_is_rejected_names_the_clock() {
    let app = with_topics(Local::without_topics("wrong-clock", copy), &[]);
    let history = format!("{}-topology-history", app.id);
    let configs = [("retention.ms", "-1"), (BEFORE_MAX, "0")];
    app.kafka().create_topic(&history, 1, &configs).unwrap();
    // The broker accepts a record that arrives within the millisecond of its timestamp.
    let proxy = Proxy::start(app.kafka().bootstrap());
    proxy.before_request(PRODUCE, || {
        let sent_ms = now_ms();
        wait_until("the next millisecond", LIMIT, || Ok(now_ms() > sent_ms)).unwrap();
    });
    let app = app.with("bootstrap.servers", &proxy.address());
    let app = app.with_protocol("classic");
    let streams = app.instance_at(app.state.path());
    streams.enable_rolling_deploys().unwrap();
    let error = match streams.start() {
        Ok(()) => wait_error(&streams),
        Err(error) => error.to_string(),
    };
    assert!(
        error.contains(&history) && error.contains("This host's clock reads 20"),
        "{error}"
    );
    assert!(!error.contains("again"), "{error}");
    assert!(!proxy.is_armed(), "the record did not pass the proxy");
}
