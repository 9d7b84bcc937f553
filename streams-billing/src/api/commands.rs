//! Sends a command to the accounts topic, and looks up its outcome.

use std::time::Duration;

use axum::Json;
use axum::body::Body;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde_json::{Value, json};
use streams_app::http::internal::{ViewError, Views};
use streams_core::kafka::writer::NewRecord;
use streams_dsl::Headers;
use streams_metering::inspect::{Outcome, Pipeline, command_records};

use super::parameters::{Parameters, invalid};
use super::writes::{Inputs, blocking, unconfirmed};
use super::{Request, ViewResult};
use crate::service::now;

pub(super) const PATH: &str = "/billing/commands";
pub(super) const OUTCOME_PATH: &str = "/billing/customers/{customer}/commands";
/// How long a request waits for the outcome.
const WAIT: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(50);

fn pending(customer: &str, id: &str, (partition, offset): (i32, i64)) -> Value {
    json!({ "customer": customer, "id": id, "outcome": Outcome::Pending, "message": null, "partition": partition, "offset": offset })
}

pub(super) async fn post(
    (pipeline, inputs, views): (Pipeline, Inputs, Views),
    headers: HeaderMap,
    body: Body,
) -> ViewResult<Response> {
    let input = &inputs.get(&views)?.accounts;
    let (value, permit) = input.receive(&headers, body).await?;
    let check = move || {
        Ok((
            pipeline
                .check_command(&value)
                .map_err(|error| invalid(error.to_string()))?,
            value,
        ))
    };
    let (command, value) = blocking(check).await?;
    let id = command
        .id
        .ok_or_else(|| invalid("the command has no `id`; give it a unique one, and keep that in retries"))?;
    let (key, headers, timestamp_ms) = (command.customer.clone(), Headers::default(), now().0);
    let position = input
        .write(
            vec![NewRecord {
                key,
                value,
                headers,
                timestamp_ms,
            }],
            permit,
        )
        .await?;
    let (customer, position) = (
        command.customer,
        position.ok_or_else(|| unconfirmed("its offset is unknown"))?,
    );

    let query = [
        ("id", id.clone()),
        ("partition", position.0.to_string()),
        ("offset", position.1.to_string()),
    ];
    let query = || query.clone().map(|(name, value)| (name.to_owned(), value)).into();
    let outcome = async {
        loop {
            tokio::time::sleep(POLL).await;
            // The customer may be moving to another instance.
            let Ok(answer) = views.get(OUTCOME_PATH, &customer, query()).await else {
                continue;
            };
            match answer.get("outcome").and_then(Value::as_str) {
                Some("pending") => {}
                Some("rejected") => return (StatusCode::UNPROCESSABLE_ENTITY, Json(answer)).into_response(),
                _ => return Json(answer).into_response(),
            }
        }
    };
    Ok(tokio::time::timeout(WAIT, outcome).await.unwrap_or_else(|_| {
        let location = [(header::LOCATION, Views::target(OUTCOME_PATH, &customer, &query()))];
        (StatusCode::ACCEPTED, location, Json(pending(&customer, &id, position))).into_response()
    }))
}

/// Returns the outcome of the record at `partition` and `offset`, or else that of the last record with the id.
pub(super) fn outcome(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    let id: String = parameters
        .take("id")?
        .ok_or_else(|| invalid("`id` is missing; pass the command's id"))?;
    let position = match (parameters.take::<i32>("partition")?, parameters.take::<i64>("offset")?) {
        (Some(_), None) | (None, Some(_)) => return Err(invalid("pass both `partition` and `offset`, or neither")),
        (partition, offset) => partition.zip(offset),
    };
    let customer = request.customer;
    parameters.finish()?;
    let records = match request.read(|account| command_records(account, &id)) {
        Err(ViewError::Status(404, _)) => Vec::new(),
        records => records?,
    };
    // Offsets from before a move are unrelated to the position.
    let generation = request.pipeline.generation();
    let first = match position {
        Some((partition, offset)) => records.iter().rposition(|it| it.covers(generation, partition, offset)),
        None => Some(0),
    };
    let mut wanted = records.iter().skip(first.unwrap_or(records.len()));
    match (wanted.next(), position) {
        (Some(record), _) => {
            let (partition, offset) = position.unwrap_or((record.partition, record.offset));
            let mut answer = json!({
                "customer": customer, "id": id, "outcome": record.outcome, "message": record.message, "time": record.time,
                "partition": partition, "offset": offset, "earlier": Vec::from_iter(wanted),
            });
            if let (Some(fields), Some(preview)) = (answer.as_object_mut(), record.preview()) {
                fields.insert("preview".to_owned(), json!(preview));
            }
            Ok(answer)
        }
        (None, Some(position))
            if records
                .iter()
                .all(|it| it.generation != generation || it.partition != position.0 || it.offset < position.1) =>
        {
            Ok(pending(customer, &id, position))
        }
        (None, Some(_)) => Err(ViewError::Status(
            404,
            "that record's outcome is no longer kept; pass only `id`".to_owned(),
        )),
        (None, None) => Err(ViewError::Status(
            404,
            format!(
                "no command of {customer:.256?} with the id {id:.256?} has been processed; if it was just sent, ask again"
            ),
        )),
    }
}
