//! Tests store queries as an application makes them: read-only, committed and typed.

use streams_core::query::{Isolation, StoreRequest};
use streams_core::test_driver::local_stores;
use streams_dsl::queries::{Position, QueryRows, StoreRole};
use streams_dsl::{BoxError, Direction, Processor, ProcessorContext};
use streams_state::StoreQuery;

use super::*;

const PARTITIONS: i32 = 3;

/// Remembers for ten seconds.
struct Remember;

impl Processor<String, i64, (), ()> for Remember {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, (), ()>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        cx.ttl_store::<String, i64>("seen")?
            .put(cx, record.key, Some(record.value), record)?;
        Ok(())
    }
}

/// All kinds of stores, filled from 40 records of 10 keys, one a second.
fn filled() -> TopologyTestDriver {
    let builder = StreamsBuilder::new();
    let grouped = builder.stream::<String, i64>("in").group_by_key();
    grouped.reduce(|_, new, sum| sum + new, "sums");
    grouped
        .windowed_by(TimeWindows::of(ms(10_000)).grace(std::time::Duration::ZERO))
        .count("windows");
    grouped
        .windowed_by(SessionWindows::of(ms(12_000)).grace(std::time::Duration::ZERO))
        .count("sessions");
    builder.table_with::<String, i64>(
        "versions-in",
        Consumed::default(),
        Materialized::named("versions").versioned(ms(1_000_000)),
    );
    builder.add_state_store(Stores::ttl::<String, i64>("seen", ms(10_000)));
    builder
        .stream::<String, i64>("in")
        .process_with(|| Remember, Connect::stores(["seen"]));
    builder.global_table_with::<String, i64>("rates", Consumed::default(), Materialized::named("rates"));
    let options = DriverOptions {
        partitions: [("in".to_owned(), PARTITIONS), ("versions-in".to_owned(), PARTITIONS)].into(),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    for number in 0..40 {
        let (key, value) = (key(number % 10), number);
        for topic in ["in", "versions-in", "rates"] {
            let input = TestInput::<String, i64>::of(topic);
            input.pipe(&mut driver, key.clone(), value, number * 1_000).unwrap();
        }
    }
    driver
}

fn key(number: i64) -> String {
    format!("key-{number}")
}

fn all<T>(rows: QueryRows<T>) -> Vec<T> {
    assert!(rows.is_whole());
    rows.map(Result::unwrap).collect()
}

#[test]
fn key_query_returns_the_row_with_its_partition_and_position() {
    let driver = filled();
    let sums = driver.store::<String, i64>("sums").unwrap();
    let mut partitions = std::collections::BTreeSet::new();
    for number in 0..10 {
        let answer = sums.get(&key(number)).unwrap();
        let row = answer.result.unwrap();
        assert_eq!((row.value, row.timestamp_ms), (4 * number + 60, (30 + number) * 1_000));
        assert_eq!(answer.source.role, StoreRole::Active);
        let partition = answer.source.partition;
        assert_eq!(
            partition,
            streams_core::murmur2::partition_for_key(key(number).as_bytes(), PARTITIONS)
        );
        assert!(answer.source.position.0["in"].contains_key(&partition));
        partitions.insert(partition);
    }
    assert!(partitions.len() > 1, "the keys lie in several partitions");
    assert_eq!(sums.get(&"nobody".to_owned()).unwrap().result, None);
}

#[test]
fn scans_cover_all_partitions_and_are_sorted_within_each() {
    let driver = filled();
    let sums = driver.store::<String, i64>("sums").unwrap();
    let rows = sums.all().unwrap();
    assert_eq!(rows.sources().len(), 3);
    let mut keys: Vec<String> = all(rows).into_iter().map(|(key, _)| key).collect();
    keys.sort();
    assert_eq!(keys, (0..10).map(key).collect::<Vec<_>>());
    let some = sums.range(Some(&key(3)), Some(&key(5)), Direction::Reverse).unwrap();
    assert_eq!(all(some).len(), 3);
    assert_eq!(all(sums.prefix_scan(b"key-7").unwrap()).len(), 1);
    let one = sums.clone().in_partition(1).all().unwrap();
    assert!(!one.is_whole(), "other partitions have more");
    let mut sorted: Vec<String> = one.map(|row| row.unwrap().0).collect();
    let found = sorted.clone();
    sorted.sort();
    assert_eq!(found, sorted);
}

#[test]
fn window_and_session_queries_return_windowed_keys() {
    let driver = filled();
    let windows = driver.window_store::<String, i64>("windows").unwrap();
    assert_eq!(windows.fetch(&key(4), 10_000).unwrap().result.unwrap().value, 1);
    assert_eq!(windows.fetch(&key(4), 10_001).unwrap().result, None);
    let of_key = all(windows.fetch_key(&key(4), ..30_000, Direction::Forward).unwrap());
    let starts: Vec<i64> = of_key.iter().map(|(windowed, _)| windowed.window.start_ms).collect();
    assert_eq!(starts, [0, 10_000, 20_000]);
    assert_eq!(of_key[1].0, Windowed::new(key(4), Window::new(10_000, 20_000)));
    let back = all(windows.fetch_key(&key(4), .., Direction::Reverse).unwrap());
    let starts: Vec<i64> = back.iter().map(|(windowed, _)| windowed.window.start_ms).collect();
    assert_eq!(starts, [30_000, 20_000, 10_000, 0]);
    assert_eq!(all(windows.fetch_all(10_000..30_000).unwrap()).len(), 20);
    assert_eq!(all(windows.fetch_all(10_000..=30_000).unwrap()).len(), 30);
    assert_eq!(all(windows.fetch_all(..).unwrap()).len(), 40);

    let sessions = driver.session_store::<String, i64>("sessions").unwrap();
    let session = (Windowed::new(key(4), Window::new(4_000, 34_000)), 4);
    assert_eq!(all(sessions.find_sessions(&key(4), ..).unwrap()), [session]);
    assert_eq!(all(sessions.find_all(35_000..).unwrap()).len(), 5);
}

#[test]
fn versioned_ttl_and_global_stores_can_be_queried() {
    let driver = filled();
    let versions = driver.versioned_store::<String, i64>("versions").unwrap();
    assert_eq!(versions.get(&key(4)).unwrap().result.unwrap().value, 34);
    let then = versions.get_as_of(&key(4), 15_000).unwrap().result.unwrap();
    assert_eq!((then.value, then.from_ms, then.to_ms), (14, 14_000, Some(24_000)));
    let values = all(versions.versions(&key(4), .., Direction::Reverse).unwrap());
    assert_eq!(
        values.iter().map(|version| version.value).collect::<Vec<_>>(),
        [34, 24, 14, 4]
    );

    let seen = driver.store::<String, i64>("seen").unwrap();
    assert_eq!(seen.get(&key(9)).unwrap().result.unwrap().value, 39);

    let rates = driver.store::<String, i64>("rates").unwrap();
    let answer = rates.get(&key(4)).unwrap();
    assert_eq!(
        (answer.result.unwrap().value, answer.source.role),
        (34, StoreRole::Global)
    );
    assert_eq!(all(rates.all().unwrap()).len(), 10);
}

#[test]
fn wrong_store_name_type_or_kind_error_lists_what_exists() {
    let driver = filled();
    let error = driver.store::<String, String>("sums").err().unwrap();
    assert_eq!(
        error.to_string(),
        "store `sums` is a key-value store with keys `String` and values `i64`, but was queried as a key-value store with keys `String` and values `String`"
    );
    let error = driver.store::<String, i64>("windows").err().unwrap();
    assert!(
        error.to_string().contains("is a window store with keys `String`"),
        "{error}"
    );
    let error = driver.store::<String, i64>("sum").err().unwrap();
    assert!(
        error
            .to_string()
            .contains("rates, seen, sessions, sums, versions, windows"),
        "{error}"
    );
    for error in [error, driver.session_store::<String, i64>("sums").err().unwrap()] {
        assert_eq!(error.decision(), streams_dsl::queries::QueryDecision::GiveUp);
    }
}

#[test]
fn query_fails_until_the_store_reaches_the_required_position() {
    let mut driver = filled();
    let sums = driver.store::<String, i64>("sums").unwrap();
    let seen = sums.get(&key(4)).unwrap().source;
    let again = sums.clone().at_least(seen.position.clone());
    assert!(again.get(&key(4)).unwrap().source.position.covers(&seen.position));
    let offset = seen.position.0["in"][&seen.partition];
    let written = Position::default().with("in", seen.partition, offset + 1);
    let snapshot = sums.snapshot().unwrap();
    assert!(snapshot.clone().at_least(seen.position.clone()).get(&key(4)).is_ok());
    let too_old = snapshot.at_least(written.clone());
    assert!(too_old.get(&key(4)).is_err() && too_old.all().is_err());
    let uncommitted = sums.clone().uncommitted().at_least(written.clone()).get(&key(4));
    assert!(matches!(uncommitted, Err(QueryError::Behind { .. })));
    let own_write = sums.at_least(written);
    let error = own_write.get(&key(4)).unwrap_err();
    assert!(matches!(error, QueryError::Behind { .. }), "{error}");
    assert_eq!(error.decision(), streams_dsl::queries::QueryDecision::Retry);
    let input = TestInput::<String, i64>::of("in");
    input.pipe(&mut driver, key(4), 1_000, 40_000).unwrap();
    assert_eq!(own_write.get(&key(4)).unwrap().result.unwrap().value, 1_076);
}

#[test]
fn snapshot_is_stable_until_its_task_closes() {
    let mut driver = filled();
    let sums = driver.store::<String, i64>("sums").unwrap();
    let then = sums.snapshot().unwrap();
    assert_eq!(then.sources().count(), 3);
    let mut list = then.all().unwrap();
    list.next().unwrap().unwrap();
    let input = TestInput::<String, i64>::of("in");
    input.pipe(&mut driver, key(4), 1_000, 40_000).unwrap();
    assert_eq!(then.get(&key(4)).unwrap().result.unwrap().value, 76);
    assert_eq!(sums.get(&key(4)).unwrap().result.unwrap().value, 1_076);
    driver.restart().unwrap();
    assert!(matches!(then.get(&key(4)), Err(QueryError::TakenBack { .. })));
    assert_eq!(
        sums.get(&key(4)).unwrap().result.unwrap().value,
        1_076,
        "it is asked anew"
    );
    let rest: Vec<_> = list.collect();
    assert!(
        matches!(rest.last(), Some(Err(QueryError::TakenBack { .. }))),
        "a list that is cut says so"
    );
}

#[test]
fn querying_closed_tasks_is_an_error() {
    let driver = filled();
    let sums = driver.store::<String, i64>("sums").unwrap();
    driver.close().unwrap();
    for error in [sums.get(&key(4)).unwrap_err(), sums.all().err().unwrap()] {
        assert!(matches!(error, QueryError::NotHere { .. }), "{error}");
    }
}

#[test]
fn test_driver_serves_only_committed_state() {
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, i64>("in")
        .group_by_key()
        .reduce(|_, new, sum| sum + new, "sums");
    let mut options = DriverOptions {
        commit_each: false,
        ..DriverOptions::default()
    };
    options.settings.commit_adaptive = false;
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    let sums = driver.store::<String, i64>("sums").unwrap();
    let input = TestInput::<String, i64>::of("in");
    input.pipe(&mut driver, key(1), 5, 0).unwrap();
    assert_eq!(sums.get(&key(1)).unwrap().result.map(|row| row.value), Some(5));
    // The driver only serves committed state; uncommitted state needs a stream thread.
    let error = sums.uncommitted().get(&key(1)).unwrap_err();
    assert!(error.to_string().contains("ask_store"), "{error}");
}

#[test]
fn raw_query_returns_value_timestamp_and_window_bounds() {
    let driver = filled();
    let stores = local_stores(&driver);
    let infos = stores.infos();
    assert_eq!(infos.len(), 6);
    let windows = infos.iter().find(|info| info.name == "windows").unwrap();
    assert_eq!((windows.kind, windows.partitions), ("window", Some(3)));
    assert_eq!(windows.formats, Some(("string".to_owned(), "long".to_owned())));
    let key = key(4).into_bytes();
    let mut request = StoreRequest::new("windows", StoreQuery::Window { key, start_ms: 10_000 });
    assert_eq!(request.freshness.isolation, Isolation::Committed);
    let answer = stores.ask(&request).unwrap();
    let row = &answer.rows[0];
    assert_eq!(row.value, 1_i64.to_be_bytes());
    assert_eq!(
        (row.timestamp_ms, row.start_ms, row.end_ms),
        (Some(14_000), Some(10_000), Some(20_000))
    );
    request.query = StoreQuery::Prefix { prefix: Vec::new() };
    assert!(
        matches!(stores.ask(&request), Err(QueryError::Invalid { .. })),
        "of which partition?"
    );
    request.partition = Some(7);
    let error = stores.ask(&request).unwrap_err();
    assert!(
        error
            .to_string()
            .contains("partition 7 does not exist; the partition count is 3"),
        "{error}"
    );
}

#[test]
fn key_query_works_when_a_merged_input_has_more_partitions() {
    let builder = StreamsBuilder::new();
    let counts = builder.stream::<String, i64>("few").group_by_key().count("counts");
    counts
        .to_stream()
        .merge(&builder.stream::<String, Option<i64>>("many"))
        .to("out");
    let options = DriverOptions {
        partitions: [("few".to_owned(), 2), ("many".to_owned(), 5)].into(),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    for number in 0..10 {
        TestInput::<String, i64>::of("few")
            .pipe(&mut driver, key(number), 1, 0)
            .unwrap();
        let found = driver
            .store::<String, i64>("counts")
            .unwrap()
            .get(&key(number))
            .unwrap();
        assert_eq!(found.result.map(|row| row.value), Some(1), "{number}");
    }
    assert_eq!(local_stores(&driver).info("counts").unwrap().partitions, Some(2));
    assert!(driver.store::<String, i64>("counts").unwrap().all().unwrap().is_whole());
}
