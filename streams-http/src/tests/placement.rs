//! Queries by key for stores whose rows are not in the partition that their key hashes to.

use streams_core::murmur2::partition_for_key;
use streams_core::test_driver::local_stores;
use streams_core::topology::plan_of;

use super::*;

const CUSTOMERS: i64 = 39;

/// Writes each record to every store under `customer|month`, and to `regions` under one key for all customers.
struct ByMonth;

impl Processor<String, i64, String, i64> for ByMonth {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let (key, value, time_ms) = (format!("{}|12", record.key), Some(*record.value), record.timestamp_ms);
        for store in ["months", "declared"] {
            cx.key_value_store(store)?.put(cx, &key, value, record)?;
        }
        cx.key_value_store("totals")?
            .put(cx, &"all".to_owned(), value, record)?;
        cx.versioned_store("versions")?.put(cx, &key, value, record)?;
        let session = Windowed::new(key.clone(), Window::new(time_ms, time_ms));
        cx.session_store("sessions")?.put(cx, &session, value, record)?;
        for (store, key) in [("windows", key), ("regions", "north".to_owned())] {
            let window = Windowed::new(key, Window::new(time_ms, time_ms + 1_000));
            cx.window_store(store)?.put(cx, &window, value, record)?;
        }
        Ok(())
    }
}

fn topology() -> Topology {
    let builder = StreamsBuilder::new();
    builder.add_state_store(Stores::key_value::<String, i64>("months"));
    builder.add_state_store(Stores::key_value::<String, i64>("totals"));
    let declared = Stores::key_value::<String, i64>("declared");
    builder.add_state_store(declared.partitioned_by(|key| key.split(|byte| *byte == b'|').next()));
    builder.add_state_store(Stores::versioned::<String, i64>("versions", DAY));
    builder.add_state_store(Stores::session::<String, i64>("sessions", DAY));
    builder.add_state_store(Stores::window::<String, i64>("windows", DAY, SECOND));
    builder.add_state_store(Stores::window::<String, i64>("regions", DAY, SECOND));
    let stores = [
        "months", "totals", "declared", "versions", "sessions", "windows", "regions",
    ];
    let input = builder.stream::<String, i64>("in");
    let _ = input.process_with(|| ByMonth, Connect::stores(stores));
    let by_value = Repartitioned::default()
        .partitioned_by(|_, _: &String, value: &i64, count| Partitions::One(i32::try_from(*value).unwrap() % count));
    let moved = input.repartition_with(by_value).group_by_key();
    moved.reduce(|_, new, _| *new, "by-value");
    builder.build().unwrap()
}

/// Customer `n` has the value `n` at second `n`.
fn filled() -> TopologyTestDriver {
    let options = DriverOptions {
        partitions: [("in".to_owned(), PARTITIONS)].into(),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&topology(), options).unwrap();
    let input = TestInput::<String, i64>::of("in");
    for n in 0..CUSTOMERS {
        input.pipe(&mut driver, format!("c{n}"), n, n * 1_000).unwrap();
    }
    driver
}

/// An instance without tasks. `owners` has the owner of each partition.
fn front(owners: [&HostInfo; 3]) -> RunningServer {
    let (topology, board) = (Arc::new(topology()), Arc::new(QueryRegistry::default()));
    let plan = Arc::new(plan_of(&topology, "app", &Default::default()).unwrap());
    let mut topics = Topics::new("app");
    topics.set_partitions("in", PARTITIONS);
    board.know_topics(&plan, &topics);
    let row = |(partition, owner): (i32, &HostInfo)| {
        let sources = plan.subtopologies.iter().flat_map(|sub| sub.source_topics.keys());
        let active = sources.map(|topic| TopicPartitions {
            topic: topic.to_string(),
            partitions: vec![partition],
        });
        EndpointPartitions {
            endpoint: Endpoint {
                host: owner.host.clone(),
                port: owner.port,
            },
            active: active.collect(),
            standby: Vec::new(),
        }
    };
    board.know_hosts(HostMap::of(&plan, &(0..).zip(owners).map(row).collect::<Vec<_>>()));
    let stores = LocalStores::new(topology, plan, board, Box::new(Elsewhere));
    serve(Arc::new(stores), &Security::default())
}

fn values(answer: &Value) -> Vec<i64> {
    let rows = answer["rows"].as_array().unwrap_or_else(|| panic!("{answer}"));
    rows.iter().map(|row| row["value"].as_i64().unwrap()).collect()
}

#[test]
fn local_queries_find_every_key_in_every_kind_of_store() {
    let driver = filled();
    let months = driver.store::<String, i64>("months").unwrap();
    let declared = driver.store::<String, i64>("declared").unwrap();
    let by_value = driver.store::<String, i64>("by-value").unwrap();
    let windows = driver.window_store::<String, i64>("windows").unwrap();
    let sessions = driver.session_store::<String, i64>("sessions").unwrap();
    let versions = driver.versioned_store::<String, i64>("versions").unwrap();
    let (snapshot, window_snapshot) = (months.snapshot().unwrap(), windows.snapshot().unwrap());
    for n in 0..CUSTOMERS {
        let key = format!("c{n}|12");
        let fetch_key = |store: &ReadOnlyWindowStore<String, i64>| {
            let mut rows = store.fetch_key(&key, .., Direction::Forward).unwrap();
            assert!(rows.is_whole());
            rows.next().map(|row| row.unwrap().1.value)
        };
        let mut history = versions.versions(&key, .., Direction::Forward).unwrap();
        let found = [
            months.get(&key).unwrap().result.map(|row| row.value),
            snapshot.get(&key).unwrap().result.map(|row| row.value),
            declared.get(&key).unwrap().result.map(|row| row.value),
            by_value.get(&format!("c{n}")).unwrap().result.map(|row| row.value),
            windows.fetch(&key, n * 1_000).unwrap().result.map(|row| row.value),
            fetch_key(&windows),
            fetch_key(&window_snapshot),
            (sessions.find_sessions(&key, ..).unwrap().next()).map(|row| row.unwrap().1),
            versions.get(&key).unwrap().result.map(|row| row.value),
            history.next().map(|row| row.unwrap().value),
        ];
        assert_eq!(found, [Some(n); 10], "{key}");
        let partition = local_stores(&driver).partition_of("declared", key.as_bytes()).unwrap();
        assert_eq!(partition, partition_for_key(format!("c{n}").as_bytes(), PARTITIONS));
    }
    assert_eq!(months.get(&"absent".to_owned()).unwrap().result, None);
}

#[test]
fn http_finds_every_key_on_the_owner_and_through_another_instance() {
    let driver = filled();
    let owner = serve(local_stores(&driver), &Security::default());
    let front = front([&host(&owner); 3]);
    for server in [&owner, &front] {
        for n in 0..CUSTOMERS {
            let key = format!("key=c{n}%7C12");
            for path in [
                format!("months?{key}"),
                format!("declared?{key}"),
                format!("by-value?key=c{n}"),
                format!("windows?{key}"),
                format!("windows?{key}&start_ms={}", n * 1_000),
                format!("sessions?{key}"),
                format!("versions?{key}"),
                format!("versions?{key}&as_of_ms=99000"),
                format!("versions?{key}&from_ms=0"),
            ] {
                let (_, answer) = get(server, &format!("/stores/{path}"));
                assert_eq!((values(&answer), &answer["next"]), (vec![n], &Value::Null), "{path}");
            }
        }
        let (status, answer) = get(server, "/stores/months?key=absent");
        assert_eq!((status, values(&answer)), (200, Vec::new()));
    }
    let client = StoresClient::new([host(&front)], &Security::default()).unwrap();
    block_on(async {
        for n in 0..CUSTOMERS {
            let (key, store) = (format!("c{n}|12"), |name| client.store::<String, i64>(name));
            let mut sessions = store("sessions").find_sessions(&key, ..).unwrap();
            let found = [
                store("months").get(&key).await.unwrap().result.map(|row| row.value),
                (store("windows").fetch(&key, n * 1_000).await.unwrap().result).map(|row| row.value),
                (store("versions").get_as_of(&key, 99_000).await.unwrap().result).map(|row| row.value),
                sessions.next().await.unwrap().map(|row| row.1),
            ];
            assert_eq!(found, [Some(n); 4], "{key}");
        }
    });
}

#[test]
fn the_windows_of_a_key_in_several_partitions_are_all_returned() {
    let driver = filled();
    let all: Vec<i64> = (0..CUSTOMERS).collect();
    let regions = driver.window_store::<String, i64>("regions").unwrap();
    let fetched = |direction| {
        let rows = regions.fetch_key(&"north".to_owned(), .., direction).unwrap();
        rows.map(|row| row.unwrap().1.value).collect::<Vec<_>>()
    };
    assert_eq!(fetched(Direction::Forward), all);
    assert!(fetched(Direction::Reverse).iter().eq(all.iter().rev()));

    let owner = serve(local_stores(&driver), &Security::default());
    let front = front([&host(&owner); 3]);
    assert_eq!(values(&get(&front, "/stores/regions?key=north").1), all);
    for limit in [1, 4, 13, 20] {
        let (mut found, mut after) = (Vec::new(), String::new());
        for _ in 0..100 {
            let (_, answer) = get(&front, &format!("/stores/regions?key=north&limit={limit}{after}"));
            assert!(values(&answer).len() <= limit, "{answer}");
            found.extend(values(&answer));
            let Some(next) = answer["next"].as_str() else { break };
            after = format!("&after={next}");
        }
        found.sort_unstable();
        assert_eq!(found, all, "pages of {limit}");
    }
}

#[test]
fn key_present_in_several_partitions_requires_an_explicit_partition() {
    let driver = filled();
    let (totals, key) = (driver.store::<String, i64>("totals").unwrap(), "all".to_owned());
    let error = totals.get(&key).unwrap_err().to_string();
    assert!(error.contains("[0, 1, 2]") && error.contains("in_partition"), "{error}");
    assert!(totals.in_partition(1).get(&key).unwrap().result.is_some());

    let server = serve(local_stores(&driver), &Security::default());
    assert_eq!(values(&get(&server, "/stores/totals?key=all").1).len(), 3);
    assert_eq!(values(&get(&server, "/stores/totals?key=all&partition=1").1).len(), 1);
    let client = StoresClient::new([host(&server)], &Security::default()).unwrap();
    let totals = client.store::<String, i64>("totals");
    let error = block_on(totals.get(&key)).unwrap_err();
    assert!(error.message.contains("in_partition"), "{error}");
    assert!(block_on(totals.in_partition(1).get(&key)).unwrap().result.is_some());
}

#[test]
fn an_unreachable_partition_is_an_error_and_never_an_empty_answer() {
    let driver = filled();
    let owner = serve(local_stores(&driver), &Security::default());
    // It has no stores to serve, and rejects every request.
    let broken = StateServer::new()
        .merge(axum::Router::new().fallback(|| async { axum::http::StatusCode::SERVICE_UNAVAILABLE }));
    let broken = broken.listen_on_loopback(0).unwrap();
    let front = front([&host(&owner), &host(&owner), &host(&broken)]);
    for n in 0..CUSTOMERS {
        let is_reachable = partition_for_key(format!("c{n}").as_bytes(), PARTITIONS) != 2;
        for (path, is_found) in [
            (format!("months?key=c{n}%7C12"), is_reachable),
            (format!("declared?key=c{n}%7C12"), is_reachable),
            (format!("by-value?key=c{n}"), n % 3 != 2),
            // The unreachable partition may have more windows.
            (format!("windows?key=c{n}%7C12"), false),
            (format!("months?key=absent{n}"), false),
        ] {
            let (status, answer) = get(&front, &format!("/stores/{path}"));
            match is_found {
                true => assert_eq!(values(&answer), [n], "{path}"),
                false => assert_eq!(status, 503, "{path}: {answer}"),
            }
        }
    }
}
