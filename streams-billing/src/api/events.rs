//! `POST /billing/events`: the HTTP binding of `CloudEvents` 1.0.

use std::fmt;

use axum::Json;
use axum::body::Body;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use percent_encoding::percent_decode;
use serde::de::{Deserializer as _, IgnoredAny, SeqAccess, Visitor};
use serde_json::json;
use serde_json::value::RawValue;
use streams_app::http::internal::{ViewError, Views};
use streams_core::kafka::writer::NewRecord;
use streams_core::text::without_byte_order_mark;
use streams_dsl::Headers;
use streams_metering::CloudEvent;
use streams_metering::inspect::Pipeline;

use super::ViewResult;
use super::parameters::invalid;
use super::writes::{Inputs, blocking};
use crate::service::now;

pub(super) const PATH: &str = "/billing/events";
const MAX_EVENTS: usize = 1_000;

/// An event as the Kafka binding has it.
type Message = (CloudEvent, Headers);

pub(super) async fn post(
    (pipeline, inputs, views): (Pipeline, Inputs, Views),
    headers: HeaderMap,
    body: Body,
) -> ViewResult<Response> {
    let inputs = inputs.get(&views)?;
    if !pipeline.reads_cloud_events() {
        let message = "this service reads events of its own type, not CloudEvents; write them to its usage topic";
        return Err(ViewError::Status(415, message.to_owned()));
    }
    let ((body, permit), max_ahead_ms) = (inputs.usage.receive(&headers, body).await?, inputs.max_time_ahead_ms);
    let check = move || {
        let (mut records, mut errors, now) = (Vec::new(), Vec::new(), now());
        for (index, (event, headers)) in messages(&headers, body)?.into_iter().enumerate() {
            match pipeline.check_event(&event, &headers, (now, max_ahead_ms)) {
                // The key spreads even one customer over all partitions, and keeps an event before its corrections.
                Ok(key) => records.push(NewRecord {
                    key,
                    value: event.0,
                    headers,
                    timestamp_ms: now.0,
                }),
                Err(error) => errors.push((index, error.to_string())),
            }
        }
        Ok((records, errors))
    };
    let (records, errors) = blocking(check).await?;
    let accepted = records.len();
    if accepted > 0 {
        inputs.usage.write(records, permit).await?;
    }
    let Some((index, first)) = errors.first() else {
        return Ok(Json(json!({ "accepted": accepted })).into_response());
    };
    metrics::counter!("metering-http-invalid-events-total").increment(errors.len() as u64);
    let error = format!(
        "{} event(s) are invalid, and {accepted} were written; event {index}: {first}",
        errors.len()
    );
    let invalid = Vec::from_iter(
        errors
            .iter()
            .map(|(index, error)| json!({ "index": index, "error": error })),
    );
    let answer =
        json!({ "error": error, "decision": "give_up", "host": null, "accepted": accepted, "invalid": invalid });
    Ok((StatusCode::BAD_REQUEST, Json(answer)).into_response())
}

/// Splits a request into its events.
fn messages(headers: &HeaderMap, body: Vec<u8>) -> ViewResult<Vec<Message>> {
    let content_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let media_type = content_type.and_then(|text| text.split(';').next()).unwrap_or_default();
    let json = without_byte_order_mark(&body);
    let is_batch = match &*media_type.trim().to_ascii_lowercase() {
        "application/cloudevents-batch+json" => true,
        "application/cloudevents+json" => false,
        other if other.starts_with("application/cloudevents") => {
            let message = "this `Content-Type` is not supported; use application/cloudevents+json or application/cloudevents-batch+json";
            return Err(ViewError::Status(415, message.to_owned()));
        }
        _ if headers.keys().any(|name| name.as_str().starts_with("ce-")) => {
            return Ok(vec![(CloudEvent(body), binary_headers(headers)?)]);
        }
        // `curl -d` and plain JSON clients do not name the mode.
        _ => json.trim_ascii_start().starts_with(b"["),
    };
    if !is_batch {
        return Ok(vec![(CloudEvent(body), Headers::default())]);
    }
    let mut parser = serde_json::Deserializer::from_slice(json);
    let events = parser
        .deserialize_seq(Batch)
        .and_then(|events| parser.end().map(|()| events));
    let events = events.map_err(|error| invalid(format!("cannot read the batch, so nothing was written: {error}")))?;
    let too_many = || ViewError::Status(413, format!("the batch is too large; send at most {MAX_EVENTS} events"));
    let message = |json: &RawValue| (CloudEvent(json.get().into()), Headers::default());
    Ok(events.ok_or_else(too_many)?.into_iter().map(message).collect())
}

/// Translates the attributes of binary mode into those of the Kafka binding.
fn binary_headers(headers: &HeaderMap) -> ViewResult<Headers> {
    if !headers.contains_key("ce-specversion") {
        return Err(invalid("the header `ce-specversion` is missing; set it to 1.0"));
    }
    let mut translated = Headers::default();
    for (name, value) in headers {
        if name == header::CONTENT_TYPE {
            translated.add(name.as_str(), Some(value.as_bytes()));
        } else if let Some(attribute) = name.as_str().strip_prefix("ce-") {
            let value = unquoted(value.as_bytes());
            let text = percent_decode(&value).decode_utf8();
            let text = text.map_err(|_| invalid(format!("the header `{name}` is not UTF-8; percent-encode it")))?;
            let own = format!("ce_{attribute}");
            if translated.last(&own).is_some() {
                return Err(invalid(format!("the header `{name}` is repeated; send it once")));
            }
            translated.add(&own, Some(text.as_bytes()));
        }
    }
    Ok(translated)
}

/// Removes the quotes and backslashes of a quoted string (RFC 9110, section 5.6.4).
fn unquoted(value: &[u8]) -> Vec<u8> {
    let [b'"', inner @ .., b'"'] = value else {
        return value.to_vec();
    };
    let mut bytes = inner.iter().copied();
    std::iter::from_fn(|| {
        bytes
            .next()
            .and_then(|byte| if byte == b'\\' { bytes.next() } else { Some(byte) })
    })
    .collect()
}

/// Reads the elements of a JSON array, or `None` if it has too many.
struct Batch;

impl<'a> Visitor<'a> for Batch {
    type Value = Option<Vec<&'a RawValue>>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an array of events")
    }

    fn visit_seq<A: SeqAccess<'a>>(self, mut elements: A) -> Result<Self::Value, A::Error> {
        let mut events = Vec::new();
        while let Some(event) = elements.next_element()? {
            if events.len() == MAX_EVENTS {
                while elements.next_element::<IgnoredAny>()?.is_some() {}
                return Ok(None);
            }
            events.push(event);
        }
        Ok(Some(events))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split(headers: &[(&'static str, &str)], body: &str) -> Result<Vec<Message>, (u16, String)> {
        let headers = headers
            .iter()
            .map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()));
        messages(&headers.collect(), body.into()).map_err(|error| match error {
            ViewError::Status(status, message) => (status, message),
            _ => (0, String::new()),
        })
    }

    #[test]
    fn the_content_type_selects_the_mode() {
        let count = |content_type, body| split(&[("content-type", content_type)], body).map(|events| events.len());
        assert_eq!(
            count(
                "Application/CloudEvents-Batch+JSON; charset=utf-8",
                "\u{feff} [{}, 1]\r\n"
            ),
            Ok(2)
        );
        assert_eq!(count("application/cloudevents-batch+json", "[]"), Ok(0));
        assert_eq!(count("application/cloudevents+json", "[{}, {}]"), Ok(1));
        assert_eq!(count("application/x-www-form-urlencoded", "[{}, {}]"), Ok(2));
        let [most, too_many] = [999, 1_000].map(|count| format!("[{}0]", "0,".repeat(count)));
        assert_eq!(count("application/json", &most), Ok(1_000));
        for (content_type, body, status) in [
            ("application/json", &*too_many, 413),
            ("application/cloudevents+avro", "{}", 415),
            ("application/cloudevents-batch+json", "{}", 400),
            ("application/json", "[{}] [{}]", 400),
            ("application/json", &"[".repeat(100_000), 400),
        ] {
            assert_eq!(count(content_type, body).unwrap_err().0, status, "{content_type}");
        }
    }

    #[test]
    fn binary_attributes_are_unquoted_and_decoded_once() {
        let subject = |value| {
            let events = split(&[("ce-specversion", "1.0"), ("ce-subject", value)], "[1]")?;
            Ok::<_, (u16, String)>(
                String::from_utf8(events[0].1.last("ce_subject").unwrap().value.as_deref().unwrap().into()).unwrap(),
            )
        };
        assert_eq!(subject("Euro%20%e2%82%AC%2541").unwrap(), "Euro €%41");
        assert_eq!(subject(r#""a \"b\" \\""#).unwrap(), r#"a "b" \"#);
        assert_eq!(subject("50%").unwrap(), "50%");
        assert!(subject("%C0%A0").unwrap_err().1.contains("`ce-subject` is not UTF-8"));
        assert!(split(&[("ce-id", "1")], "").unwrap_err().1.contains("ce-specversion"));
        let twice = [("ce-specversion", "1.0"), ("ce-id", "1"), ("ce-id", "2")];
        assert!(split(&twice, "").unwrap_err().1.contains("repeated"));
    }
}
