//! Exactly-once between Kafka and external systems: a transactional outbox, an inbox and idempotent provider calls.
//!
//! No transaction spans both Kafka and PostgreSQL. Every pattern here bridges them the same way: the system written
//! last also stores, in the same transaction, a marker from which the other side can determine whether the write
//! happened.
//!
//! # The outbox
//!
//! ```text
//! application        update orders …; append(event)                      one transaction of PostgreSQL
//! relay    claim     rows -> claimed by slot 3, batch 17                 one transaction of PostgreSQL
//!          send      events, and the receipt "slot 3: batch 17"          one transaction of Kafka
//!          mark      rows of batch 17 -> sent                            one transaction of PostgreSQL
//! ```
//!
//! A relay owns a *slot*: a database row with an epoch, and a transactional id in Kafka. A relay that takes over a slot
//! first opens a producer with that id, which fences the previous owner and completes or aborts its transaction. The
//! last receipt in the slot's partition shows which, and therefore whether the claimed rows were sent.
//!
//! | point of failure (kill, lost response, fencing) | resulting state | recovery |
//! |---|---|---|
//! | before the application's commit | neither the change nor the event | PostgreSQL rolls back |
//! | the application's commit gets no response | both or neither | the application retries; an event id is written only once |
//! | after the claim, before sending | claimed rows, no receipt | the next owner releases them |
//! | after sending, before Kafka's commit | an open transaction, invisible to consumers | the next owner's producer aborts it; no receipt |
//! | Kafka's commit gets no response | a receipt, or none | the next owner reads the receipts |
//! | after Kafka's commit, before marking the rows | claimed rows and their receipt | the next owner marks them |
//! | a relay stalls, is replaced and resumes | it no longer owns its claims | both systems reject its stale epoch |
//!
//! The next owner may be the same process: every failure uses this recovery path.
//!
//! **Order.** Events of one [aggregate](OutboxEvent::aggregate) are sent in row order. A row is claimed only with or
//! after all earlier unsent rows, so an event that Kafka rejects blocks its own aggregate and no other. After repeated
//! rejections it is *stuck* until an operator calls [`Outbox::redrive`] or [`Outbox::discard`]. A Kafka outage is not a
//! rejection.
//!
//! **Requirements.** Consumers must use `isolation.level=read_committed`. PostgreSQL must keep its commits: the relay
//! detects a restored backup or a lagging standby, and stops. It also stops if the topic `<outbox>-outbox-receipts` is
//! lost.
//!
//! # The inbox and the offset sink
//!
//! In the other direction, Kafka redelivers records after a crash, an abort or a rebalance. The database therefore
//! records, in the same transaction as the work, either the processed event ids ([`Inbox`]) or each partition's offset
//! ([`OffsetSink`]).
//!
//! | point of failure | resulting state | recovery |
//! |---|---|---|
//! | before the database's commit | nothing | the record is redelivered and processed |
//! | the commit gets no response | the work and its id, or neither | the record is redelivered; the id decides |
//! | after the commit, before Kafka's offset commit | the work and its id | the record is redelivered and skipped |
//! | PostgreSQL crashes after the commit | the work and its id, even with `synchronous_commit=off` | none is needed |
//! | redelivery after the id was deleted | the work, twice | none: keep ids for as long as redelivery is possible |
//! | PostgreSQL is unavailable, in a topology | uncommitted work in Kafka | the stream thread rolls back, waits and redelivers |
//! | a sink's topic is recreated or its database restored, in a topology | offsets that do not match | the stream thread stops with the remedy |
//!
//! # Providers
//!
//! A call such as a payment has no transaction at all. [`Calls`] records each attempt before making it, and retries
//! with the same idempotency key until the provider reports the outcome.
//!
//! | point of failure | resulting state | recovery |
//! |---|---|---|
//! | after recording, before the call | an open attempt | the next call with the key looks it up, then calls |
//! | the provider charged, but the response is lost | an open attempt and a charge | the next call with the key gets the first response |
//! | after the response, before recording it | the same | the same |
//! | a prolonged provider outage | calls return [`CallError::Paused`] immediately | the input waits (`ProviderMapper`); no transaction fails |
//!
//! # Other databases
//!
//! The inbox accesses its ids through [`InboxStore`], which is object-safe, as is [`Provider`].
//!
//! # Metrics
//!
//! Metrics go through the `metrics` facade. With the label `outbox`: `kafka_streams_outbox_oldest_unsent_age` (seconds;
//! the one to watch), `kafka_streams_outbox_stuck`, `kafka_streams_outbox_sent_total` and
//! `kafka_streams_outbox_failures_total`. With the label `provider`: `kafka_streams_provider_breaker` (0 closed, 1 half
//! open, 2 open).
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod blocking;
mod database;
mod error;
mod event;
mod inbox;
pub mod internal;
mod outbox;
mod provider;
mod relay;
mod sink;
mod sql;

pub use blocking::BlockingDatabase;
pub use database::{Database, MIGRATIONS};
pub use error::OutboxError;
pub use event::OutboxEvent;
pub use inbox::{BlockingInbox, Inbox, InboxError, InboxStore, Once, Seen};
pub use outbox::{Outbox, OutboxStatus, StuckEvent};
#[cfg(feature = "kafka")]
pub use provider::ProviderMapper;
pub use provider::{BreakerSettings, BreakerState, CallError, CallSettings, Calls, Provider, ProviderError};
pub use relay::choose::Retry;
#[cfg(feature = "kafka")]
pub use relay::{EVENT_ID_HEADER, Relay, RelayConfig};
pub use sink::OffsetSink;
