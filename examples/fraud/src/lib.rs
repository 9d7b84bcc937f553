//! Holds a payment that is made in one country shortly after a login in another.

pub mod sample;

use serde::{Deserialize, Serialize};
use streams_dsl::DefaultSerde;
use streams_dsl::prelude::*;

/// A payment; the key is the account.
#[derive(Clone, Debug, Serialize, Deserialize, DefaultSerde)]
pub struct Payment {
    /// The id assigned by the terminal, which may send a payment twice.
    pub id: String,
    /// The amount.
    pub cents: u64,
    /// The country of the payment.
    pub country: String,
    /// The event time, in milliseconds since the Unix epoch.
    pub at_ms: i64,
}

/// A login; the key is the account.
#[derive(Clone, Debug, Serialize, Deserialize, DefaultSerde)]
pub struct Login {
    /// The country of the login.
    pub country: String,
    /// The event time, in milliseconds since the Unix epoch.
    pub at_ms: i64,
}

/// A decision to hold a payment. It does not depend on which login matched first, on an offset or on a clock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, DefaultSerde)]
pub struct Decision {
    /// The rule, account and payment id. Consumers use it as an idempotency key.
    pub id: String,
    /// The amount.
    pub cents: u64,
}

/// Builds the topology from `NAME.payments` and `NAME.logins` to `NAME.decisions`.
///
/// # Errors
/// Fails if `name` is not valid in a topic name.
pub fn topology(name: &str) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let paid = Consumed::<String, Payment>::named("payments").timestamps_by(|_, payment, _| payment.at_ms);
    let logged_in = Consumed::<String, Login>::named("logins").timestamps_by(|_, login, _| login.at_ms);
    let logins = builder.stream_with(&format!("{name}.logins"), logged_in);
    let shortly_before = JoinWindows::of(10 * MINUTE)
        .after(std::time::Duration::ZERO)
        .grace(5 * MINUTE);
    builder
        .stream_with(&format!("{name}.payments"), paid)
        .join_with(
            &logins,
            |account, payment, login| decide(account, payment, login),
            shortly_before,
            StreamJoined::named("recent").store_named("recent"),
        )
        .flat_map_values(|_account, decision| decision.clone())
        // The join emits each pair, so two logins, or a payment that was sent twice, repeat the same decision.
        .drop_duplicates_by(
            DuplicatesWithin::of(HOUR).per_key(),
            |_account, decision| decision.id.clone(),
            "decided",
        )
        .to(&format!("{name}.decisions"));
    builder.build()
}

fn decide(account: &str, payment: &Payment, login: &Login) -> Option<Decision> {
    (payment.country != login.country).then(|| Decision {
        id: format!("two-countries/{account}/{}", payment.id),
        cents: payment.cents,
    })
}
