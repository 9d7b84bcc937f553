//! The routes for inspecting and changing runtime settings. Changes require a token, so that read access does not imply
//! write access.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::rejection::JsonRejection;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use serde::Deserialize;
use serde_json::{Value, json};
use streams_core::operations::{Change, Changed, HandOver, Operations};

/// The header that identifies the caller in the log.
const OPERATOR_HEADER: &str = "x-operator";
/// The maximum length of that name.
const MAX_NAME_LENGTH: usize = 100;

#[derive(Clone)]
struct App {
    operations: Arc<dyn Operations>,
    /// Whether these routes require the token.
    guarded: bool,
}

pub(crate) fn router(operations: Arc<dyn Operations>, guarded: bool) -> Router {
    Router::new()
        .route("/operations", get(look).post(change))
        .layer(DefaultBodyLimit::max(64 << 10))
        .with_state(App { operations, guarded })
}

/// The requested changes, all optional. They are applied in this order until one is rejected.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Wanted {
    log_level: Option<String>,
    handlers: BTreeMap<String, String>,
    /// 0 means no limit, and so does null, which is how `GET` reports it.
    #[serde(deserialize_with = "null_as_zero")]
    records_per_second: Option<u32>,
    stream_threads: Option<usize>,
    paused_subtopologies: BTreeMap<u32, bool>,
    paused: Option<bool>,
    hand_over: Option<bool>,
}

fn null_as_zero<'de, D: serde::Deserializer<'de>>(given: D) -> Result<Option<u32>, D::Error> {
    Option::deserialize(given).map(|rate: Option<u32>| Some(rate.unwrap_or(0)))
}

impl Wanted {
    pub(crate) fn changes(self) -> Vec<Change> {
        let handlers = self.handlers.into_iter();
        let subtopologies = self.paused_subtopologies.into_iter();
        let rate = |rate: u32| Change::RecordsPerSecond(Some(rate).filter(|rate| *rate > 0));
        let log_level = self.log_level.map(Change::LogLevel).into_iter();
        log_level
            .chain(handlers.map(|(key, value)| Change::Handler { key, value }))
            .chain(self.records_per_second.map(rate))
            .chain(self.stream_threads.map(Change::StreamThreads))
            .chain(subtopologies.map(|(subtopology, paused)| Change::SubtopologyPaused { subtopology, paused }))
            .chain(self.paused.map(Change::Paused))
            .collect()
    }
}

async fn look(State(app): State<App>) -> Response {
    let looked = tokio::task::spawn_blocking(move || status(&*app.operations)).await;
    match looked {
        Ok(status) => Json(status).into_response(),
        Err(error) => problem(StatusCode::INTERNAL_SERVER_ERROR, &error.to_string(), &[]),
    }
}

fn status(operations: &dyn Operations) -> Value {
    let status = operations.status();
    json!({
        "paused": status.paused,
        "paused_subtopologies": status.paused_subtopologies,
        "stream_threads": status.stream_threads,
        "records_per_second": status.records_per_second,
        "handlers": status.handlers,
        "log_level": status.log_level,
        "hand_over": operations.hand_over().as_ref().map(hand_over_json),
    })
}

pub(crate) fn hand_over_json(status: &HandOver) -> Value {
    json!({ "tasks_left": status.tasks_left, "can_stop": status.can_stop, "obstacle": status.obstacle })
}

async fn change(State(app): State<App>, headers: HeaderMap, body: Result<Json<Wanted>, JsonRejection>) -> Response {
    if !app.guarded {
        let text = "changes over HTTP are disabled because the server has no bearer token; set one with \
             Security::bearer_token";
        return problem(StatusCode::FORBIDDEN, text, &[]);
    }
    let wanted = match body {
        Ok(Json(wanted)) => wanted,
        Err(error) => return problem(StatusCode::BAD_REQUEST, &error.body_text(), &[]),
    };
    let who = headers
        .get(OPERATOR_HEADER)
        .and_then(|name| name.to_str().ok())
        .unwrap_or("anonymous");
    let who = format!("{} over HTTP", who.chars().take(MAX_NAME_LENGTH).collect::<String>());
    // Removing a thread blocks until it has stopped.
    let changed = tokio::task::spawn_blocking(move || {
        let mut changed = Vec::new();
        let hand_over = wanted.hand_over.into_iter();
        let hand_over = hand_over.map(|is_wanted| app.operations.set_hand_over(&who, is_wanted));
        let changes = wanted.changes().into_iter();
        for result in changes
            .map(|change| app.operations.change(&who, &change))
            .chain(hand_over)
        {
            match result {
                Ok(one) => changed.push(one),
                Err(error) => return (changed, Some(error.to_string())),
            }
        }
        (changed, None)
    });
    match changed.await {
        Ok((changed, None)) => Json(json!({ "changed": changes_json(&changed) })).into_response(),
        Ok((changed, Some(error))) => problem(StatusCode::CONFLICT, &error, &changed),
        Err(error) => problem(StatusCode::INTERNAL_SERVER_ERROR, &error.to_string(), &[]),
    }
}

fn changes_json(changed: &[Changed]) -> Vec<Value> {
    let one = |changed: &Changed| json!({ "what": changed.what, "old": changed.old, "new": changed.new });
    changed.iter().map(one).collect()
}

fn problem(status: StatusCode, error: &str, changed: &[Changed]) -> Response {
    (
        status,
        Json(json!({ "error": error, "changed": changes_json(changed) })),
    )
        .into_response()
}
