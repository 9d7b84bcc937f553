//! Tests changes over HTTP: authorization, notifications, and several applications on one port.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::{Arc, Mutex};

use serde_json::{Value, json};
use streams_core::operations::{Change, Changed, Operations, OperationsStatus};
use streams_core::test_driver::local_stores;
use streams_core::{Error, ProcessResult};

use super::{block_on, filled, host, request};
use crate::{RunningServer, Security, StateServer, StoresClient};

/// Records each change and who made it.
#[derive(Clone, Default)]
struct Recorder(Arc<Mutex<Vec<(String, Change)>>>);

impl Operations for Recorder {
    fn status(&self) -> OperationsStatus {
        OperationsStatus {
            stream_threads: 2,
            ..OperationsStatus::default()
        }
    }

    fn change(&self, who: &str, change: &Change) -> ProcessResult<Changed> {
        if *change == Change::StreamThreads(0) {
            return Err(Box::new(Error::Config {
                message: "told to refuse".to_owned(),
            }));
        }
        self.0.lock().unwrap().push((who.to_owned(), change.clone()));
        Ok(Changed {
            what: change.to_string(),
            old: "old".to_owned(),
            new: "new".to_owned(),
        })
    }
}

fn serve(told: &Recorder, security: Security) -> RunningServer {
    let server = StateServer::new().operations(told.clone()).security(security);
    server.listen("127.0.0.1:0".parse().unwrap()).unwrap()
}

fn post(server: &RunningServer, headers: &str, body: &Value) -> (u16, Value) {
    let mut stream = TcpStream::connect(server.address()).unwrap();
    let body = body.to_string();
    let head =
        "POST /operations HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\n";
    write!(stream, "{head}Content-Length: {}\r\n{headers}\r\n{body}", body.len()).unwrap();
    let mut text = String::new();
    stream.read_to_string(&mut text).unwrap();
    let (head, body) = text.split_once("\r\n\r\n").unwrap();
    let status = head.split(' ').nth(1).unwrap().parse().unwrap();
    (status, serde_json::from_str(body).unwrap_or_default())
}

#[test]
fn operations_are_read_only_without_a_token() {
    let told = Recorder::default();
    let open = serve(&told, Security::default());
    let (status, answer) = super::get(&open, "/operations");
    assert_eq!((status, &answer["stream_threads"]), (200, &json!(2)));
    let (status, answer) = post(&open, "", &json!({"paused": true}));
    assert_eq!(status, 403);
    assert!(answer["error"].as_str().unwrap().contains("bearer token"), "{answer}");

    let guarded = serve(&told, Security::default().bearer_token("secret"));
    assert_eq!(post(&guarded, "", &json!({"paused": true})).0, 401);
    assert_eq!(request(guarded.address(), "/operations", "").0, 401);
    assert!(told.0.lock().unwrap().is_empty());
}

#[test]
fn changes_apply_as_the_operator_until_one_is_rejected() {
    let told = Recorder::default();
    let server = serve(&told, Security::default().bearer_token("secret"));
    let headers = "Authorization: Bearer secret\r\nx-operator: ann\r\n";
    let wanted = json!({
        "paused": true,
        "paused_subtopologies": {"1": false},
        "stream_threads": 3,
        "records_per_second": 0,
        "handlers": {"processing.exception.handler": "LogAndFailExceptionHandler"},
        "log_level": "debug",
    });
    let (status, answer) = post(&server, headers, &wanted);
    assert_eq!(status, 200, "{answer}");
    assert_eq!(answer["changed"].as_array().unwrap().len(), 6);
    let expected = [
        Change::LogLevel("debug".to_owned()),
        Change::Handler {
            key: "processing.exception.handler".to_owned(),
            value: "LogAndFailExceptionHandler".to_owned(),
        },
        Change::RecordsPerSecond(None),
        Change::StreamThreads(3),
        Change::SubtopologyPaused {
            subtopology: 1,
            paused: false,
        },
        Change::Paused(true),
    ];
    let made = std::mem::take(&mut *told.0.lock().unwrap());
    assert!(made.iter().all(|(who, _)| who == "ann over HTTP"), "{made:?}");
    assert_eq!(made.into_iter().map(|(_, change)| change).collect::<Vec<_>>(), expected);

    let (status, answer) = post(&server, headers, &json!({"records_per_second": 7, "stream_threads": 0}));
    assert_eq!((status, &answer["error"]), (409, &json!("told to refuse")));
    assert_eq!(answer["changed"][0]["what"], "records per second");
    assert_eq!(post(&server, headers, &json!({"puased": true})).0, 400);
}

#[test]
fn applications_of_one_process_share_a_port_and_its_probes() {
    let (first, second) = (filled(), filled());
    let of = |driver: &streams_core::test_driver::TopologyTestDriver, ready: bool| {
        StateServer::new()
            .stores(local_stores(driver))
            .health(|| true, move || ready)
    };
    let security = Security::default().bearer_token("secret");
    let server = StateServer::new()
        .application("billing", of(&first, true))
        .application("audit", of(&second, false))
        .security(security.clone())
        .listen("127.0.0.1:0".parse().unwrap())
        .unwrap();
    let status = |path, headers| request(server.address(), path, headers).0;
    assert_eq!((status("/live", ""), status("/ready", "")), (200, 503));
    assert_eq!(status("/billing/stores", ""), 401);
    assert_eq!(status("/audit/stores", "Authorization: Bearer secret\r\n"), 200);
    assert_eq!(status("/stores", "Authorization: Bearer secret\r\n"), 404);
    let client = StoresClient::new([host(&server)], &security)
        .unwrap()
        .application("audit");
    let answer = block_on(async { client.store::<String, i64>("sums").get(&"7".to_owned()).await.unwrap() });
    assert_eq!(answer.result.unwrap().value, 7);
}

#[test]
fn null_lifts_a_limit_but_an_omitted_field_does_not() {
    let changes = |body| {
        serde_json::from_str::<crate::operations::Wanted>(body)
            .unwrap()
            .changes()
    };
    assert_eq!(
        changes(r#"{"records_per_second": null}"#),
        [Change::RecordsPerSecond(None)]
    );
    assert_eq!(changes("{}"), []);
}
