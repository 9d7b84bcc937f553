//! Decoders of untrusted input, for the fuzz targets in `fuzz/` and the test that runs them without a fuzzer. Requires
//! the `fuzzing` feature and is not public API.

use axum::Json;
use axum::extract::Query;
use axum::http::{StatusCode, Uri};
use streams_core::fuzzing::{Target, law, read_back, valid};
use streams_core::operations::Change;
use streams_core::query::{StoreInfo, StoreRequest};

use crate::caller::problem_of;
use crate::json::{key_bytes, to_json};
use crate::operations;
use crate::routes::{MAX_ROWS, page};
use crate::wanted::Wanted;
use crate::wire::{Answer, Ask, Problem};

/// The decoders of this crate.
pub const TARGETS: &[Target] = &[
    Target {
        name: "http_question",
        check: decode_request,
        seeds: request_seeds,
    },
    Target {
        name: "http_answer",
        check: decode_response,
        seeds: || valid(&RESPONSES, |seed| parse_response(seed).is_some()),
    },
    Target {
        name: "http_problem",
        check: problem,
        seeds: || valid(&PROBLEMS, |seed| serde_json::from_slice::<Problem>(seed).is_ok()),
    },
    Target {
        name: "http_parameters",
        check: |bytes| requests_of(bytes).iter().try_for_each(is_bounded),
        seeds: || valid(&PARAMETERS, |seed| !requests_of(seed).is_empty()),
    },
    Target {
        name: "http_key_or_value",
        check: key_or_value,
        seeds: || {
            ["-7", "true", "1.25e-10", "base64:AAE", r#"{"a":[1,null]}"#]
                .map(Vec::from)
                .into()
        },
    },
    Target {
        name: "http_operations",
        check: |bytes| {
            let _ = changes_of(bytes);
            Ok(())
        },
        seeds: || valid(&[CHANGES], |seed| changes_of(seed).is_some()),
    },
];

const QUERIES: [&str; 8] = [
    r#"{"get":{"key":"YW5u"}},"max_staleness_ms":5,"max_lag":9,"position":{"in":{"0":7}},"uncommitted":true"#,
    r#"{"range":{"from":"YQ","to":null,"reverse":true}},"partition":1,"after":"Yg""#,
    r#"{"prefix":{"prefix":"YQ"}},"formats":["string","long"]"#,
    r#"{"window":{"key":"YQ","start_ms":0}}"#,
    r#"{"windows":{"from":"YQ","to":"Yg","from_ms":0,"to_ms":9,"reverse":false}}"#,
    r#"{"sessions":{"key":"YQ","from_end_ms":0,"to_start_ms":9}}"#,
    r#"{"version":{"key":"YQ","as_of_ms":7}}"#,
    r#"{"versions":{"key":"YQ","from_ms":0,"to_ms":9,"reverse":true}}"#,
];
const RESPONSES: [&str; 2] = [
    r#"{"rows":[{"key":"YW5u","value":"eyJhIjoxfQ","timestamp_ms":7,"start_ms":0,"end_ms":9}],"next":"Yg",
"source":{"partition":1,"role":"standby","lag":2,"age_ms":3,"position":{"in":{"1":7}},"host":"[::1]:80"}}"#,
    r#"{"rows":[],"source":{"partition":0,"role":"active","position":{},"partitions":4}}"#,
];
const PROBLEMS: [&str; 2] = [
    r#"{"error":"not here","decision":"ask","host":"[::1]:8080"}"#,
    r#"{"error":"no such store","decision":"give_up","host":null}"#,
];
const PARAMETERS: [&str; 4] = [
    "key=7&start_ms=0&as_of_ms=9&max_staleness_ms=5&max_lag=9",
    "key=%2D7&from_ms=0&to_ms=9",
    "from=1&to=base64:AAAAAAAAAAk&after=1:Yg&limit=10",
    "partition=2&after=2:",
];
const CHANGES: &str = r#"{"log_level":"debug","handlers":{"processing.exception.handler":"fail"},
"records_per_second":9,"stream_threads":2,"paused_subtopologies":{"0":true},"paused":false}"#;

fn store(kind: &'static str) -> StoreInfo {
    StoreInfo {
        name: "store".to_owned(),
        kind,
        formats: Some(("long".to_owned(), "json".to_owned())),
        partitions: Some(4),
        global: false,
    }
}

fn is_bounded(request: &StoreRequest) -> Result<(), String> {
    law((1..=MAX_ROWS).contains(&request.page.rows), "a page is bounded")
}

fn request_of(body: &[u8]) -> Option<StoreRequest> {
    let Json(ask) = Json::<Ask>::from_bytes(body).ok()?;
    Some(ask.request("store", MAX_ROWS))
}

fn decode_request(bytes: &[u8]) -> Result<(), String> {
    let request = request_of(bytes);
    request.iter().try_for_each(is_bounded)?;
    read_back(request, |request| {
        request_of(&serde_json::to_vec(&Ask::of(request, None)).ok()?)
    })
}

fn request_seeds() -> Vec<Vec<u8>> {
    let bodies = QUERIES.map(|query| format!(r#"{{"rows":10,"query":{query}}}"#));
    valid(&bodies, |seed| request_of(seed).is_some())
}

fn parse_response(body: &[u8]) -> Option<Answer> {
    serde_json::from_slice(body).ok()
}

fn decode_response(bytes: &[u8]) -> Result<(), String> {
    let Some(answer) = parse_response(bytes) else {
        return Ok(());
    };
    let _ = page(&store("window"), answer.clone(), true);
    read_back(Some(answer.into_parts()), |(answer, host)| {
        let written = serde_json::to_vec(&Answer::of(answer.clone(), host.as_ref(), None)).ok()?;
        parse_response(&written).map(Answer::into_parts)
    })
}

fn problem(bytes: &[u8]) -> Result<(), String> {
    let problem = problem_of("host", StatusCode::MISDIRECTED_REQUEST, bytes);
    let _ = problem.decision();
    law(problem.status == 421, "the body does not change the status")
}

/// Returns the request that a query string makes to each kind of store.
fn requests_of(parameters: &[u8]) -> Vec<StoreRequest> {
    let uri = Uri::try_from([b"/?", parameters].concat()).ok();
    let Some(Ok(Query(wanted))) = uri.as_ref().map(Query::<Wanted>::try_from_uri) else {
        return Vec::new();
    };
    let stores = ["key-value", "window", "session", "versioned"].map(store);
    let request = |info: &StoreInfo| wanted.request(info.name.clone(), info).ok();
    stores.iter().filter_map(request).collect()
}

/// Decodes the bytes as a key in a URL and as stored bytes, in every format.
fn key_or_value(bytes: &[u8]) -> Result<(), String> {
    let text = String::from_utf8_lossy(bytes);
    for format in [
        "string", "json", "long", "integer", "short", "double", "float", "boolean",
    ] {
        let _ = (to_json(format, bytes), key_bytes(format, &text));
    }
    let shown = to_json("other", bytes);
    let raw = shown.get("base64").and_then(|raw| raw.as_str()).unwrap_or_default();
    let key = key_bytes("other", &format!("base64:{raw}"));
    law(
        key.is_ok_and(|key| key == bytes),
        "a key that is shown can be asked for",
    )
}

fn changes_of(body: &[u8]) -> Option<Vec<Change>> {
    let Json(wanted) = Json::<operations::Wanted>::from_bytes(body).ok()?;
    Some(wanted.changes())
}
