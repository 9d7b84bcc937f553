//! Captures each payment once at a provider, despite lost responses and crashes.
//!
//! The payment's id is the idempotency key. A timeout is never treated as a decline: the call is retried with the same
//! key until the provider reports the outcome.

mod stub;

use serde::{Deserialize, Serialize};
use streams_dsl::DefaultSerde;
use streams_dsl::prelude::*;
use streams_outbox::{BlockingDatabase, CallError, CallSettings, Calls, Database, OutboxError, Provider};
pub use stub::StubProvider;

/// A request to capture a payment; the record's key is the payment's id.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
pub struct Capture {
    /// The amount.
    pub cents: i64,
}

/// The outcome of a request. A repeated request has the same outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// The payment was captured, with this charge id from the provider.
    Captured(String),
    /// The provider declined the payment, for this reason.
    Declined(String),
    /// The payment's id was already used for a different amount; nothing was sent.
    Conflict,
}

/// Builds a topology that calls `capture` with each payment's id and writes the outcome. A payment whose outcome is
/// unknown waits in a retry topic while others continue.
///
/// # Errors
/// Fails if the topic names are invalid.
pub fn topology(
    captures: &str,
    results: &str,
    capture: impl Fn(&str, &Capture) -> Result<String, CallError> + Send + Sync + 'static,
) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let retries = Retries::named("capture", [SECOND, 10 * SECOND, 10 * MINUTE]);
    builder
        .stream::<String, Capture>(captures)
        .map_values_with_retries(retries, move |id, request, _| match capture(id, request) {
            Ok(charge_id) => Ok(Outcome::Captured(charge_id)),
            Err(CallError::Refused(reason)) => Ok(Outcome::Declined(reason)),
            Err(CallError::KeyReused(_)) => Ok(Outcome::Conflict),
            Err(unknown) => Err(unknown),
        })
        .to(results);
    builder.build()
}

/// Returns a function that captures through `provider`, recording each attempt in `database` first.
///
/// # Errors
/// Fails if the table of attempts cannot be created.
pub fn through<P: Provider<Request = Capture, Answer = String>>(
    provider: P,
    database: Database,
) -> Result<impl Fn(&str, &Capture) -> Result<String, CallError> + Send + Sync, OutboxError> {
    // Make one short attempt, because the stream thread waits for it inside a transaction. Longer waits happen in the
    // retry topics.
    let settings = CallSettings {
        deadline: SECOND,
        tries: 1,
        ..CallSettings::default()
    };
    let calls = Calls::new("cards", provider, settings);
    let attempts = BlockingDatabase::new(database.clone());
    attempts.run(async |_| database.migrate().await)?;
    Ok(move |id: &str, request: &Capture| attempts.run(async |client| calls.call(client, id, request).await))
}
