//! Rows with a time to live, on the test driver.

use streams_core::TopicPartition;
use streams_core::fetch::{PartitionBatch, PartitionId};
use streams_core::restore::replay_all;
use streams_core::runtime::ChangelogRestore;
use streams_core::test_driver::LogRecord;
use streams_dsl::{
    BoxError, Connect, DriverOptions, Processor, ProcessorContext, Record, SECOND, Stores, StreamsBuilder, Topology,
    TopologyTestDriver,
};
use streams_state::{Direction, KeyValueStore, StoreMetadata, StoreSpec, TaskState};

/// Stores each record and forwards the number of unexpired rows. A negative value sets the row's TTL in seconds.
struct Keep;

impl Processor<String, i64, String, i64> for Keep {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let rows = cx.ttl_store::<String, i64>("rows")?;
        match *record.value {
            0 => rows.put(cx, record.key, None, record)?,
            1.. => rows.put(cx, record.key, Some(record.value), record)?,
            seconds => {
                let dies_at_ms = record.timestamp_ms - seconds * 1_000;
                rows.put_until(cx, record.key, Some(record.value), dies_at_ms, record)?
            }
        };
        let living = rows.range(cx, None, None, Direction::Forward)?.count();
        Ok(cx.forward(record.with_value(&i64::try_from(living)?))?)
    }
}

fn topology(ttl_seconds: u32) -> Topology {
    let builder = StreamsBuilder::new();
    builder.add_state_store(Stores::ttl::<String, i64>("rows", ttl_seconds * SECOND));
    let stream = builder.stream::<String, i64>("in");
    stream.process_with(|| Keep, Connect::stores(["rows"])).to("out");
    builder.build().unwrap()
}

fn driver() -> TopologyTestDriver {
    TopologyTestDriver::new(&topology(10), DriverOptions::default()).unwrap()
}

fn pipe(driver: &mut TopologyTestDriver, key: &str, value: i64, seconds: i64) -> i64 {
    crate::common::pipe(driver, "in", key, value, seconds * 1_000);
    let told = driver.read_record("out").unwrap();
    i64::from_be_bytes(told.value.unwrap().try_into().unwrap())
}

fn log(driver: &TopologyTestDriver) -> Vec<LogRecord> {
    driver.read_all("app-rows-changelog")
}

#[test]
fn rows_expire_by_stream_time_and_log_a_tombstone() {
    let mut driver = driver();
    assert_eq!(pipe(&mut driver, "a", 1, 0), 1);
    assert_eq!(pipe(&mut driver, "b", 1, 5), 2);
    assert_eq!(pipe(&mut driver, "a", 2, 9), 2, "lives anew");
    assert_eq!(pipe(&mut driver, "c", 1, 15), 2, "b is dead");
    let tombstones: Vec<_> = log(&driver)
        .into_iter()
        .filter(|record| record.value.is_none())
        .collect();
    assert_eq!(tombstones.len(), 1);
    assert_eq!(
        (tombstones[0].key.as_deref(), tombstones[0].timestamp_ms),
        (Some(&b"b"[..]), 15_000)
    );
    assert_eq!(pipe(&mut driver, "c", 0, 16), 1);
    assert_eq!(pipe(&mut driver, "d", 1, 60), 1);
    let tombstones = log(&driver).into_iter().filter(|record| record.value.is_none()).count();
    assert_eq!(tombstones, 3, "b, the deleted c, and a");
}

#[test]
fn the_changelog_has_the_plain_value_and_the_expiry_time() {
    let mut driver = driver();
    pipe(&mut driver, "short", -2, 0);
    pipe(&mut driver, "usual", 7, 0);
    let log = log(&driver);
    for (record, expiry_ms) in log.iter().zip([2_000_i64, 10_000]) {
        let header = record.headers.last("dies-at").unwrap();
        assert_eq!(header.value.as_deref(), Some(&expiry_ms.to_be_bytes()[..]));
    }
    assert_eq!(log[1].value.as_deref(), Some(&7_i64.to_be_bytes()[..]));
    assert_eq!(pipe(&mut driver, "other", 1, 2), 2, "the short one has expired");
}

/// A row on a disk keeps its expiry time, so a restored row must too.
#[test]
fn a_changed_ttl_applies_only_to_later_rows_after_a_restore() {
    for (ttl_seconds, at_seconds, rows) in [(100, 20, 1), (2, 5, 2)] {
        let mut driver = driver();
        pipe(&mut driver, "old", 1, 0);
        driver.restart_with(topology(ttl_seconds)).unwrap();
        assert_eq!(pipe(&mut driver, "new", 1, at_seconds), rows, "{ttl_seconds} s");
    }
}

/// Forwards the size of the local row of the key `a`, or 0 if there is none.
struct RowSize;

impl Processor<String, i64, String, i64> for RowSize {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let store = cx.state().store_id("rows").ok_or("the store is missing")?;
        let mut bytes = 0;
        let rows = cx.state().view(store)?;
        rows.get(b"\x01a", &mut |row| bytes = row.map_or(0, <[u8]>::len))?;
        Ok(cx.forward(record.with_value(&i64::try_from(bytes)?))?)
    }
}

#[test]
fn a_row_is_compact_also_after_a_restore() {
    let builder = StreamsBuilder::new();
    builder.add_state_store(Stores::ttl::<String, i64>("rows", 10 * SECOND));
    let stream = builder.stream::<String, i64>("in");
    let kept = stream.process_with(|| Keep, Connect::stores(["rows"]));
    kept.process_with(|| RowSize, Connect::stores(["rows"])).to("out");
    let mut driver = crate::common::start(&builder);
    assert_eq!(pipe(&mut driver, "a", 1, 1), 20);
    driver.restart().unwrap();
    assert_eq!(pipe(&mut driver, "b", 1, 2), 20, "restored");
    pipe(&mut driver, "b", 1, 30);
    pipe(&mut driver, "b", 1, 31);
    assert_eq!(pipe(&mut driver, "b", 1, 32), 0, "expired");
}

#[test]
fn restore_recovers_expiry_times() {
    let mut driver = driver();
    pipe(&mut driver, "short", -2, 0);
    pipe(&mut driver, "usual", 7, 1);
    let log = log(&driver);
    let mut state = TaskState::in_memory("0_0", vec![StoreSpec::expiring("rows", 10_000)]).unwrap();
    let store = state.store_id("rows").unwrap();
    let changelog = ChangelogRestore {
        store,
        name: "rows".to_owned(),
        topic_partition: TopicPartition::new("app-rows-changelog", 0),
        from: 0,
        to: 2,
        exact_end: false,
        from_zero: false,
        resumed: false,
        timestamped: true,
        rows: None,
        buffered: None,
        metadata: StoreMetadata {
            changelog_topic_id: None,
            position: 0,
            own_commit: false,
            applied_at_ms: 0,
        },
        meanwhile_ms: 0,
        oldest_state_ms: None,
    };
    let replayed = replay_all(&mut state, &changelog, |_| {
        let mut batch = PartitionBatch::new(PartitionId(0), 0);
        for (offset, record) in (0_i64..).zip(&log) {
            let headers = record
                .headers
                .iter()
                .map(|header| (&*header.key, header.value.as_deref()));
            let (key, value) = (record.key.as_deref(), record.value.as_deref());
            assert!(batch.push(offset, record.timestamp_ms, -1, key, value, headers));
        }
        (batch, 2)
    });
    assert_eq!(replayed.unwrap().rows, 2);
    let mut rows = state.expiring(store).unwrap();
    let mut dead = |now_ms| rows.dead(now_ms).unwrap().map(Result::unwrap).collect::<Vec<_>>();
    assert_eq!(dead(2_000), [Box::from(&b"short"[..])]);
    assert_eq!(dead(11_000).len(), 2);
    let mut time = 0;
    rows.get(b"usual", &mut |row| {
        time = i64::from_be_bytes(row.unwrap().0[..8].try_into().unwrap())
    })
    .unwrap();
    assert_eq!(time, 1_000, "with the record's time");
}

/// Writes as many new rows as the record's value says.
struct WriteMany;

impl Processor<String, i64, String, i64> for WriteMany {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let rows = cx.ttl_store::<String, i64>("rows")?;
        for number in 0..*record.value {
            rows.put(cx, &format!("{}{number}", record.key), Some(&number), record)?;
        }
        Ok(())
    }
}

#[test]
fn expiry_keeps_up_with_large_commits() {
    let builder = StreamsBuilder::new();
    builder.add_state_store(Stores::ttl::<String, i64>("rows", 10 * SECOND));
    let stream = builder.stream::<String, i64>("in");
    stream.process_with(|| WriteMany, Connect::stores(["rows"])).to("out");
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
    crate::common::pipe(&mut driver, "in", "a", 12_000_i64, 0);
    crate::common::pipe(&mut driver, "in", "b", 12_000_i64, 60_000);
    let tombstones = log(&driver).into_iter().filter(|record| record.value.is_none());
    assert_eq!(tombstones.count(), 12_000);
}

#[test]
fn row_expiring_before_already_removed_rows_is_removed_too() {
    let mut driver = driver();
    for (key, seconds) in [("a", 50), ("b", 100), ("late", 1)] {
        pipe(&mut driver, key, 1, seconds);
    }
    let tombstones = log(&driver).into_iter().filter(|record| record.value.is_none());
    let keys: Vec<_> = tombstones.filter_map(|record| record.key).collect();
    assert_eq!(keys, [&b"a"[..], b"late"]);
}

/// Stores each record without a TTL.
struct KeepForever;

impl Processor<String, i64, String, i64> for KeepForever {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let rows = cx.key_value_store::<String, i64>("rows")?;
        rows.put(cx, record.key, Some(*record.value), record)?;
        Ok(())
    }
}

#[test]
fn the_rows_of_a_plain_store_expire_once_it_has_a_ttl() {
    use streams_core::test_driver::{Deploy, OnOwed, deploy};
    let mut driver = crate::common::driver(|b| {
        b.add_state_store(Stores::key_value::<String, i64>("rows"));
        let stream = b.stream::<String, i64>("in");
        stream.process_with(|| KeepForever, Connect::stores(["rows"])).to("out");
    });
    crate::common::pipe(&mut driver, "in", "old", 1, 1_000);
    crate::common::pipe(&mut driver, "in", "recent", 1, 8_000);
    let outcome = deploy(&mut driver, topology(10), OnOwed::Refuse).unwrap();
    assert_eq!(outcome, Deploy::Applied(Vec::new()));
    assert_eq!(pipe(&mut driver, "new", 1, 11), 2);
    let deleted = log(&driver).into_iter().filter(|record| record.value.is_none());
    assert_eq!(
        Vec::from_iter(deleted.map(|record| record.key)),
        [Some(b"old".to_vec())]
    );
}
