//! Queries the stores of running instances from an application thread.

#[path = "queries/placement.rs"]
mod placement;

use streams_dsl::queries::{HostInfo, StoreRole};
use streams_dsl::{DefaultSerde, KafkaStreams};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::local::{LIMIT, Local, stop, wait_running};

use streams_dsl::prelude::*;

use crate::membership::proxy::{Proxy, STREAMS_GROUP_HEARTBEAT};

const KEYS: i64 = 40;

fn key(number: i64) -> String {
    format!("key-{number}")
}

fn counting(case: &str) -> Local {
    let app = Local::new(case, &[("in", 4)], |builder, names| {
        let grouped = builder.stream::<String, String>(names.of("in")).group_by_key();
        grouped.count("counts");
        grouped
            .windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO))
            .count("minutes");
    });
    app.with("streams.heartbeat.max.ms", "500")
}

/// A record for each key, where Kafka's partitioner puts it.
fn feed(app: &Local) {
    let records = (0..KEYS).map(|number| NewRecord::new(key(number), "x").at(61_000));
    app.kafka().produce(app.name("in"), records).unwrap();
}

fn count(streams: &KafkaStreams, number: i64) -> Result<Option<i64>, QueryError> {
    let counts = streams.store::<String, i64>("counts")?;
    Ok(counts.get(&key(number))?.result.map(|row| row.value))
}

/// Waits until exactly one instance has each key, with the expected count.
fn wait_counted(instances: &[&KafkaStreams], expected: i64) {
    let mut seen = String::new();
    let counted = wait_until("all keys to be counted", LIMIT, || {
        let is_counted = |number| {
            let answers: Vec<_> = instances.iter().map(|streams| count(streams, number)).collect();
            seen = format!("{}: {answers:?}", key(number));
            let found: Vec<_> = answers.iter().flatten().collect();
            found == [&Some(expected)]
        };
        Ok((0..KEYS).all(is_counted))
    });
    counted.unwrap_or_else(|error| panic!("{error}: {seen}"));
}

#[test]
fn each_key_has_one_owner_that_other_instances_can_locate() {
    // Each instance derives its port from its directory.
    let app = counting("queries").configured(|config| {
        let port = config.state_dir.file_name().unwrap().to_str().unwrap().to_owned();
        config.application_server(format!("localhost:{port}"))
    });
    let instance = |port: u16| {
        let state = app.state.path().join(port.to_string());
        (app.instance_at(&state), HostInfo::new("localhost", port))
    };
    let ((first, first_host), (second, second_host)) = (instance(7_001), instance(7_002));
    let error = count(&first, 0).unwrap_err();
    assert!(matches!(error, QueryError::NotRunning { .. }), "{error}");
    first.start().unwrap();
    wait_running(&first);
    feed(&app);
    wait_counted(&[&first], 1);
    let all = first.store::<String, i64>("counts").unwrap().all().unwrap();
    assert!(all.is_whole());
    assert_eq!(all.map(Result::unwrap).count(), 40);
    let minutes = first.window_store::<String, i64>("minutes").unwrap();
    assert_eq!(minutes.fetch(&key(3), 60_000).unwrap().result.unwrap().value, 1);

    second.start().unwrap();
    feed(&app);
    // On a busy host the first instance may count everything before the second gets its tasks.
    let has_some = || Ok((0..KEYS).any(|number| count(&second, number).is_ok()));
    wait_until("tasks of the second", LIMIT, has_some).unwrap();
    wait_counted(&[&first, &second], 2);
    let mut owned = [0, 0];
    for number in 0..KEYS {
        let has = |streams: &KafkaStreams| count(streams, number).is_ok();
        let (at, owner, other) = match has(&first) {
            true => (0, &first_host, &second),
            false => (1, &second_host, &first),
        };
        owned[at] += 1;
        let told = wait_until("the map of hosts", LIMIT, || {
            let error = count(other, number).unwrap_err();
            Ok(error.decision() == QueryDecision::Ask(owner.clone()))
        });
        told.unwrap_or_else(|error| panic!("{error}: {:?}", count(other, number)));
        let uncommitted = other.store::<String, i64>("counts").unwrap().uncommitted();
        let error = uncommitted.get(&key(number)).unwrap_err();
        assert_eq!(error.decision(), QueryDecision::Ask(owner.clone()));
        let metadata = other.query_metadata_for_key("counts", &key(number), String::shared());
        assert_eq!(metadata.unwrap().active_host.as_ref(), Some(owner));
    }
    assert!(owned.iter().all(|keys| *keys > 0), "{owned:?}");
    assert_eq!(first.streams_metadata_for_store("minutes").len(), 2);
    assert!(!second.store::<String, i64>("counts").unwrap().all().unwrap().is_whole());

    // An existing view works again when the tasks return.
    let counts = first.store::<String, i64>("counts").unwrap();
    stop(&second);
    wait_counted(&[&first], 2);
    assert_eq!(counts.get(&key(1)).unwrap().source.role, StoreRole::Active);
    stop(&first);
    assert!(matches!(counts.get(&key(1)), Err(QueryError::NotRunning { .. })));
}

#[test]
fn uncommitted_rows_are_visible_only_to_uncommitted_queries() {
    let app = counting("uncommitted")
        .with("commit.interval.ms", "500000")
        .with("commit.adaptive", "false")
        .with("producer.transaction.timeout.ms", "600000")
        .with("statestore.cache.max.bytes", "1000000");
    let streams = app.start_running();
    feed(&app);
    let counts = streams.store::<String, i64>("counts").unwrap();
    let now = counts.clone().uncommitted();
    let counted = wait_until("every key to be counted", LIMIT, || {
        Ok(now.all().unwrap().filter_map(Result::ok).count() == 40)
    });
    counted.unwrap();
    assert_eq!(now.get(&key(1)).unwrap().result.unwrap().value, 1);
    assert_eq!(counts.get(&key(1)).unwrap().result, None, "nothing is committed");
    stop(&streams);
}

/// It keeps its tasks, which the group may have given to another instance.
#[test]
fn instance_cut_off_from_its_group_serves_only_stale_queries() {
    let proxy = Proxy::start(streams_tests::broker().bootstrap());
    let app = counting("cut-off")
        .with("bootstrap.servers", &proxy.address())
        .with("session.timeout.ms", "2000")
        .with("heartbeat.interval.ms", "500");
    let streams = app.start_running();
    feed(&app);
    wait_counted(&[&streams], 1);
    let (mend, mended) = std::sync::mpsc::channel::<()>();
    proxy.before_request(STREAMS_GROUP_HEARTBEAT, move || {
        mended.recv_timeout(LIMIT).unwrap_or_default()
    });
    let refuses = || Ok(matches!(count(&streams, 1), Err(QueryError::Moving { .. })));
    wait_until("a refusal", LIMIT, refuses).unwrap();
    let old = streams.store::<String, i64>("counts").unwrap().stale_by(HOUR);
    assert_eq!(old.get(&key(1)).unwrap().result.unwrap().value, 1);
    drop(mend);
    wait_counted(&[&streams], 1);
    stop(&streams);
}
