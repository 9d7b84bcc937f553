//! Servers on loopback ports over the stores of a test driver.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic)]

mod exposure;
mod health;
mod nested;
mod operations;
mod placement;
mod prometheus;
mod ranges;
mod tls;
mod views;

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use streams_core::membership::codec::structs::{Endpoint, EndpointPartitions, TopicPartitions};
use streams_core::query::{
    HostInfo, HostMap, LocalStores, QueryDecision, QueryEnvironment, QueryError, QueryRegistry, StoreRequest,
};
use streams_core::test_driver::local_stores;
use streams_core::topics::Topics;
use streams_core::topology::plan_of;
use streams_core::{TaskId, Windowed};
use streams_dsl::prelude::*;

use crate::security::SCOPES;
use crate::{RunningServer, Scope, Security, StateServer, StoresClient};

const PARTITIONS: i32 = 3;

fn topology() -> Topology {
    let builder = StreamsBuilder::new();
    let grouped = builder.stream::<String, i64>("in").group_by_key();
    grouped.reduce(|_, new, sum| sum + new, "sums");
    grouped
        .windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO))
        .count("minutes");
    builder.build().unwrap()
}

/// An application whose keys 0 to 19 have the sums 0 to 19.
fn filled() -> TopologyTestDriver {
    let options = DriverOptions {
        partitions: [("in".to_owned(), PARTITIONS)].into(),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&topology(), options).unwrap();
    let input = TestInput::<String, i64>::of("in");
    for number in 0..20 {
        input
            .pipe(&mut driver, number.to_string(), number, number * 1_000)
            .unwrap();
    }
    driver
}

fn serve(stores: Arc<LocalStores>, security: &Security) -> RunningServer {
    let server = StateServer::new().stores(stores).health(|| true, || false);
    server
        .security(security.clone())
        .listen("127.0.0.1:0".parse().unwrap())
        .unwrap()
}

fn host(server: &RunningServer) -> HostInfo {
    HostInfo::new("localhost", server.address().port())
}

/// Status and body of a plain request.
fn request(address: SocketAddr, path: &str, headers: &str) -> (u16, String) {
    send(address, &format!("GET {path}"), headers)
}

fn send(address: SocketAddr, method_and_path: &str, headers: &str) -> (u16, String) {
    send_for_host(address, "localhost", method_and_path, headers)
}

fn send_for_host(address: SocketAddr, host: &str, method_and_path: &str, headers: &str) -> (u16, String) {
    let mut stream = TcpStream::connect(address).unwrap();
    write!(
        stream,
        "{method_and_path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n{headers}\r\n"
    )
    .unwrap();
    let mut text = String::new();
    stream.read_to_string(&mut text).unwrap();
    let (head, body) = text.split_once("\r\n\r\n").unwrap();
    (head.split(' ').nth(1).unwrap().parse().unwrap(), body.to_owned())
}

fn get(server: &RunningServer, path: &str) -> (u16, Value) {
    let (status, body) = request(server.address(), path, "");
    (status, serde_json::from_str(&body).unwrap())
}

fn block_on<T>(future: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.unwrap().block_on(future)
}

/// An instance without tasks, whose group reports that `owner` has all of them.
struct Elsewhere;

impl QueryEnvironment for Elsewhere {
    fn now_ms(&self) -> i64 {
        0
    }

    fn ask(&self, _: TaskId, request: &StoreRequest) -> Result<streams_core::query::StorePage, QueryError> {
        panic!("nothing is here: {request:?}")
    }
}

fn elsewhere(owner: &HostInfo) -> Arc<LocalStores> {
    with_copy(owner, None)
}

fn with_copy(owner: &HostInfo, copy: Option<&HostInfo>) -> Arc<LocalStores> {
    let (topology, board) = (Arc::new(topology()), Arc::new(QueryRegistry::default()));
    let plan = Arc::new(plan_of(&topology, "app", &Default::default()).unwrap());
    let mut topics = Topics::new("app");
    topics.set_partitions("in", PARTITIONS);
    board.know_topics(&plan, &topics);
    let row = EndpointPartitions {
        endpoint: Endpoint {
            host: owner.host.clone(),
            port: owner.port,
        },
        active: vec![TopicPartitions {
            topic: "in".to_owned(),
            partitions: (0..PARTITIONS).collect(),
        }],
        standby: Vec::new(),
    };
    let copy = copy.map(|copy| EndpointPartitions {
        endpoint: Endpoint {
            host: copy.host.clone(),
            port: copy.port,
        },
        active: Vec::new(),
        standby: row.active.clone(),
    });
    let rows: Vec<_> = copy.into_iter().chain([row]).collect();
    board.know_hosts(HostMap::of(&plan, &rows));
    Arc::new(LocalStores::new(topology, plan, board, Box::new(Elsewhere)))
}

#[test]
fn key_query_returns_json_rows_or_none_if_absent() {
    let driver = filled();
    let server = serve(local_stores(&driver), &Security::default());
    let (status, answer) = get(&server, "/stores/sums?key=7");
    assert_eq!(status, 200, "{answer}");
    assert_eq!(answer["rows"], json!([{"key": "7", "value": 7, "timestamp_ms": 7_000}]));
    assert_eq!(answer["source"]["role"], "active");
    let (status, answer) = get(&server, "/stores/sums?key=none");
    assert_eq!((status, &answer["rows"]), (200, &json!([])));
    let (_, answer) = get(&server, "/stores/minutes?key=7&start_ms=0");
    let row = json!({"key": "7", "value": 1, "timestamp_ms": 7_000, "start_ms": 0, "end_ms": 60_000});
    assert_eq!(answer["rows"], json!([row]));
}

#[test]
fn calendar_windows_are_found_by_key() {
    let builder = StreamsBuilder::new();
    let days = CalendarWindows::of(Calendar::days("UTC")).grace(Duration::ZERO);
    let grouped = builder.stream::<String, i64>("in").group_by_key();
    grouped.windowed_by(days).count("days");
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
    let input = TestInput::<String, i64>::of("in");
    input.pipe(&mut driver, "acme", 5, 7_000).unwrap();
    let server = serve(local_stores(&driver), &Security::default());

    let row = json!({"key": "acme", "value": 1, "timestamp_ms": 7_000, "start_ms": 0, "end_ms": 86_400_000});
    for path in ["/stores/days?key=acme", "/stores/days"] {
        let (_, answer) = get(&server, path);
        assert_eq!(answer["rows"], json!([row]), "{answer}");
    }
    let client = StoresClient::new([host(&server)], &Security::default()).unwrap();
    let found = block_on(client.store::<String, i64>("days").fetch(&"acme".to_owned(), 0));
    assert_eq!(found.unwrap().result.unwrap().value, 1);
}

#[test]
fn unresponsive_owner_leaves_time_to_query_the_standby() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let owner = HostInfo::new("127.0.0.1", silent.local_addr().unwrap().port());
    let driver = filled();
    let copy = serve(local_stores(&driver), &Security::default());
    let asked = serve(with_copy(&owner, Some(&host(&copy))), &Security::default());
    let (status, answer) = get(&asked, "/stores/sums?key=7&max_staleness_ms=60000");
    assert_eq!((status, &answer["rows"][0]["value"]), (200, &json!(7)), "{answer}");
}

#[test]
fn listing_paginates_across_all_partitions() {
    let driver = filled();
    let server = serve(local_stores(&driver), &Security::default());
    let (mut keys, mut after) = (Vec::new(), String::new());
    for _ in 0..100 {
        let (status, answer) = get(&server, &format!("/stores/sums?limit=3{after}"));
        assert_eq!(status, 200, "{answer}");
        let rows = answer["rows"].as_array().unwrap();
        assert!(rows.len() <= 3);
        keys.extend(rows.iter().map(|row| row["value"].as_i64().unwrap()));
        match answer["next"].as_str() {
            Some(next) => after = format!("&after={next}"),
            None => break,
        }
    }
    keys.sort_unstable();
    assert_eq!(keys, (0..20).collect::<Vec<_>>());
}

#[test]
fn invalid_queries_return_the_reason() {
    let driver = filled();
    let server = serve(local_stores(&driver), &Security::default());
    for (path, status, words) in [
        ("/stores/sum?key=1", 404, "available stores: minutes, sums"),
        ("/stores/sums?partition=9", 400, "the partition count is 3"),
        ("/stores/sums?kye=1", 400, "kye"),
        ("/stores/sums?after=x", 400, "`next`"),
    ] {
        let (answered, problem) = get(&server, path);
        assert_eq!(answered, status, "{path}: {problem}");
        assert!(problem["error"].as_str().unwrap().contains(words), "{path}: {problem}");
        assert_eq!(problem["decision"], "give_up");
    }
}

#[test]
fn stores_require_the_token_and_probes_do_not() {
    let driver = filled();
    let server = serve(local_stores(&driver), &Security::default().bearer_token("secret\n"));
    let at = server.address();
    let status = |path, headers| request(at, path, headers).0;
    assert_eq!(status("/stores", ""), 401);
    assert_eq!(status("/stores", "Authorization: Bearer secreT\r\n"), 401);
    assert_eq!(status("/stores", "Authorization: Bearer secret\r\n"), 200);
    assert_eq!(status("/stores", "Authorization: bearer secret\r\n"), 200);
    assert_eq!((status("/live", ""), status("/ready", "")), (200, 503));
}

#[test]
fn a_token_allows_only_its_scopes() {
    let own = axum::Router::new().route("/own", axum::routing::get(async || "").post(async || ""));
    let security = Security::default()
        .bearer_token("all")
        .scoped_token("read", &[Scope::Read]);
    let security = security
        .scoped_token("operate", &[Scope::Operate])
        .scoped_token("events", &[Scope::SendEvents]);
    let driver = filled();
    let server = StateServer::new()
        .stores(local_stores(&driver))
        .merge(own)
        .security(security);
    let server = server.listen_on_loopback(0).unwrap();
    for (token, expected) in [
        ("all", [200; 3]),
        ("read", [200, 200, 403]),
        ("operate", [403, 403, 200]),
        ("events", [403; 3]),
        ("", [401; 3]),
    ] {
        let headers = format!("Authorization: Bearer {token}\r\n");
        let statuses =
            ["GET /stores", "GET /own", "POST /own"].map(|target| send(server.address(), target, &headers).0);
        assert_eq!(statuses, expected, "{token}");
    }
}

#[test]
fn queries_are_forwarded_in_every_step_of_a_rotation() {
    let (old, new) = (
        Security::default().bearer_token("old"),
        Security::default().bearer_token("new"),
    );
    let (both, driver) = (old.clone().scoped_token("new", SCOPES), filled());
    for (asked, owner, token) in [
        (&old, &both, "old"),
        (&both, &old, "old"),
        (&both, &new, "new"),
        (&new, &both, "new"),
    ] {
        let owner = serve(local_stores(&driver), owner);
        let asked = serve(elsewhere(&host(&owner)), asked);
        let (status, body) = request(
            asked.address(),
            "/stores/sums?key=7",
            &format!("Authorization: Bearer {token}\r\n"),
        );
        assert_eq!(status, 200, "{body}");
    }
}

#[test]
fn routes_of_the_application_share_the_port() {
    let own = axum::Router::new().route("/version", axum::routing::get(|| async { "7" }));
    let server = StateServer::new()
        .merge(own)
        .listen("127.0.0.1:0".parse().unwrap())
        .unwrap();
    assert_eq!(request(server.address(), "/version", ""), (200, "7".to_owned()));
    let error = StateServer::new().listen(server.address()).unwrap_err();
    assert!(error.to_string().contains("choose another port"), "{error}");
}

#[test]
fn instance_without_the_partition_forwards_the_query() {
    let driver = filled();
    let security = Security::default().bearer_token("secret");
    let owner = serve(local_stores(&driver), &security);
    let other = serve(elsewhere(&host(&owner)), &security);
    let client = StoresClient::new([host(&other)], &security).unwrap();
    block_on(async {
        let sums = client.store::<String, i64>("sums");
        for number in 0..20 {
            let answer = sums.get(&number.to_string()).await.unwrap();
            assert_eq!(answer.result.unwrap().value, number);
        }
        assert_eq!(sums.get(&"none".to_owned()).await.unwrap().result, None);
        let (mut rows, mut found) = (sums.all(), 0);
        while rows.next().await.unwrap().is_some() {
            found += 1;
        }
        assert_eq!(found, 20);
        let minutes = client.store::<String, i64>("minutes");
        assert_eq!(
            minutes.fetch(&"7".to_owned(), 0).await.unwrap().result.unwrap().value,
            1
        );
        let first = minutes.fetch_all(..).next().await.unwrap().unwrap();
        assert_eq!(
            first.0,
            Windowed::new(first.0.key.clone(), streams_core::Window::new(0, 60_000))
        );
    });
}

#[test]
fn wrong_types_are_rejected_and_dead_owner_is_retriable() {
    let driver = filled();
    let owner = serve(local_stores(&driver), &Security::default());
    let other = serve(elsewhere(&host(&owner)), &Security::default());
    let client = StoresClient::new([host(&other)], &Security::default()).unwrap();
    let client = client.timeout(Duration::from_millis(300));
    block_on(async {
        let error = client
            .store::<String, String>("sums")
            .get(&"1".to_owned())
            .await
            .unwrap_err();
        assert_eq!(error.decision, QueryDecision::GiveUp);
        assert!(error.message.contains("`long` values"), "{error}");
        drop(owner);
        let error = client
            .store::<String, i64>("sums")
            .get(&"1".to_owned())
            .await
            .unwrap_err();
        assert_eq!(error.decision, QueryDecision::Retry, "{error}");
        assert!(error.message.contains("did not answer"), "{error}");
    });
}

#[test]
fn application_fallback_route_requires_the_token() {
    let server = StateServer::new().merge(axum::Router::new().fallback(|| async { "bills" }));
    let server = server
        .health(|| true, || true)
        .security(Security::default().bearer_token("secret"));
    let server = server.listen_on_loopback(0).unwrap();
    let status = |path, headers| request(server.address(), path, headers).0;
    assert_eq!(
        [status("/any", ""), status("/", ""), status("/live", "")],
        [401, 401, 200]
    );
    assert_eq!(status("/any", "Authorization: Bearer secret\r\n"), 200);
}
