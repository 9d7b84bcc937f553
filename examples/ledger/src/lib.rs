//! A double-entry ledger in PostgreSQL, between two topics.
//!
//! On the way in, a unique source event id makes a transfer count once. On the way out, an outbox makes each entry appear once. Both
//! are part of the database transaction that moves the money.

use anyhow::Result;
use serde::{Deserialize, Serialize};
use streams_core::config::ClientIds;
use streams_dsl::DefaultSerde;
use streams_dsl::prelude::*;
use streams_outbox::{BlockingDatabase, Database, OutboxEvent, RelayConfig};
use tokio_postgres::Client;

/// Money that moves. The record's key is the id that the sender gave the event: unlike an offset, it is the same when the sender
/// sends twice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
pub struct Transfer {
    /// The account that pays.
    pub from: String,
    /// The account that is paid.
    pub to: String,
    /// How much; positive.
    pub cents: i64,
}

impl Transfer {
    /// The change of each account, in the order of their names: transactions that lock in one order can't deadlock.
    ///
    /// # Errors
    /// Returns the reason if the transfer is invalid.
    pub fn postings(&self) -> Result<[(&str, i64); 2], &'static str> {
        if self.cents <= 0 {
            return Err("the amount is not positive");
        }
        if self.from == self.to {
            return Err("both accounts are the same");
        }
        let mut postings = [(&*self.from, -self.cents), (&*self.to, self.cents)];
        postings.sort_unstable();
        Ok(postings)
    }
}

/// One side of a transfer, as it is published; the record's key is the account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The transfer.
    pub source_event_id: String,
    /// The change; negative for the account that pays.
    pub cents: i64,
    /// The balance after it.
    pub balance_cents: i64,
}

/// Creates the missing tables.
///
/// # Errors
/// Fails if PostgreSQL rejects a statement.
pub fn migrate(database: &Database) -> Result<()> {
    BlockingDatabase::new(database.clone()).run(async |client| {
        database.migrate().await?;
        Ok(client.batch_execute(include_str!("schema.sql")).await?)
    })
}

/// Books the topic `transfers`. The entries reach their topic through a [`Relay`](streams_outbox::Relay).
///
/// # Errors
/// Fails if the topic names are invalid.
pub fn bookings(
    database: Database,
    transfers: &str,
    entries: &str,
    rejected: &str,
) -> Result<TransactionalLoop, TopologyError> {
    let (database, entries) = (BlockingDatabase::new(database), entries.to_owned());
    let mut transfers = TransactionalLoop::consume::<String, Transfer>(&[transfers]);
    let rejected = transfers.output::<String, String>(rejected);
    transfers.process(move |record, transaction| {
        let (id, transfer) = (record.key, record.value);
        let refusal = match transfer.postings() {
            Ok(postings) => database
                .run(async |client| book(client, id, transfer, postings, &entries).await)
                .or_else(unbookable)?,
            Err(reason) => Some(reason),
        };
        if let Some(reason) = refusal {
            transaction.send(&rejected, id.clone(), reason.to_owned());
        }
        Ok(())
    })
}

/// Returns the configuration of the relay, with the application's brokers and security settings.
#[must_use]
pub fn relay_config(database: Database, config: &StreamsConfig) -> RelayConfig {
    let mut relay = RelayConfig::new("ledger", database, &config.bootstrap_servers);
    for (name, value) in config.admin_properties(&ClientIds::new(config, "relay")) {
        relay = relay.property(name, value);
    }
    match config.oauthbearer_token_callback() {
        Some(tokens) => relay.tokens(tokens.clone()),
        None => relay,
    }
}

/// Returns a reason if PostgreSQL rejected the data, which a retry cannot fix: an overflow, a NUL or an overlong id.
fn unbookable(error: anyhow::Error) -> Result<Option<&'static str>> {
    let state = error
        .chain()
        .find_map(|cause| cause.downcast_ref::<tokio_postgres::Error>()?.code());
    match state.is_some_and(|state| state.code().starts_with("22") || state.code() == "54000") {
        true => Ok(Some("the database does not take its values")),
        false => Err(error),
    }
}

/// Books a transfer unless it is booked already. Returns the reason if it is rejected.
async fn book(
    client: &mut Client,
    id: &str,
    transfer: &Transfer,
    postings: [(&str, i64); 2],
    topic: &str,
) -> Result<Option<&'static str>> {
    let transaction = client.transaction().await?;
    let Transfer { from, to, cents } = transfer;
    let insert = "insert into transfers values ($1, $2, $3, $4) on conflict do nothing";
    if transaction.execute(insert, &[&id, from, to, cents]).await? == 0 {
        // Treating a different transfer as a duplicate would silently lose it.
        let same = "select from transfers where (source_event_id, from_account, to_account, cents) = ($1, $2, $3, $4)";
        let same = transaction.query_opt(same, &[&id, from, to, cents]).await?;
        return Ok(same.is_none().then_some("the id belongs to another transfer"));
    }
    for (side, (account, cents)) in postings.into_iter().enumerate() {
        // The account's row is locked before its event is appended, so its entries are published in the order of its balances.
        let post = "insert into accounts values ($1, $2) on conflict (account) \
                    do update set balance_cents = accounts.balance_cents + $2 returning balance_cents";
        let balance_cents = transaction.query_one(post, &[&account, &cents]).await?.try_get(0)?;
        let entry = Entry {
            source_event_id: id.to_owned(),
            cents,
            balance_cents,
        };
        let event = OutboxEvent::new(format!("{id}#{side}"), topic).aggregate(account);
        event.value(serde_json::to_vec(&entry)?).append(&transaction).await?;
    }
    transaction.commit().await?;
    Ok(None)
}
