//! The relay's database side: slots, claims and their outcomes.
//!
//! Every change that requires owning a slot first locks the slot's row and checks the epoch.

use std::collections::HashMap;
use std::time::Duration;

use async_trait::async_trait;
use tokio_postgres::{Client, IsolationLevel, Row, Transaction};

use super::choose::{Candidate, Refusal, Retry, choose};
use super::source::{ClaimedEvent, Measures, OutboxSource, SourceSettings};
use super::steps::{Outcome, Receipt, Slot};
use crate::database::{Database, idle_limit};
use crate::error::OutboxError;
use crate::sql;

/// The maximum number of relays per outbox, and the partition count of the receipts topic.
pub const MAX_RELAYS: i32 = 16;

/// The timeout of one database step, in milliseconds.
const STEP_LIMIT_MS: u64 = 30_000;

/// The maximum number of old rows deleted per batch.
const MAX_DELETED_ROWS: i64 = 5_000;

/// The maximum stored length of a rejection message, in characters.
const MAX_REASON_CHARACTERS: usize = 500;

/// An outbox in the PostgreSQL tables `streams_outbox` and `streams_outbox_slot`. It uses one connection and reconnects
/// if that is lost.
#[derive(Debug)]
pub struct PostgresSource {
    database: Database,
    client: Option<Client>,
    settings: SourceSettings,
}

type SqlResult<T> = Result<T, tokio_postgres::Error>;

impl PostgresSource {
    /// Creates a source that connects on first use.
    #[must_use]
    pub fn new(database: Database, settings: SourceSettings) -> Self {
        PostgresSource {
            database: database.with_default_name("streams-outbox relay"),
            client: None,
            settings,
        }
    }

    async fn client(&mut self) -> Result<&mut Client, OutboxError> {
        if self.client.as_ref().is_none_or(Client::is_closed) {
            self.client = Some(self.database.connect().await?);
        }
        self.client
            .as_mut()
            .ok_or_else(|| OutboxError::Config("not connected to the database".to_owned()))
    }
}

#[async_trait]
impl OutboxSource for PostgresSource {
    fn disconnect(&mut self) {
        self.client = None;
    }

    async fn take_slot(&mut self) -> Result<Outcome, OutboxError> {
        const TAKING: &str = "acquiring an outbox slot";
        const TAKE: &str = "
            update streams_outbox_slot set
                epoch = epoch + 1, owner = $1, backend = pg_backend_pid(), lease_until = now() + $2::bigint * interval '1 millisecond'
            where slot = (
                select slot from streams_outbox_slot as free
                where lease_until < now() or not exists (select from pg_stat_activity where pid = free.backend)
                order by exists (select from streams_outbox where status = 'claimed' and slot = free.slot) desc, slot
                limit 1 for update skip locked)
            returning slot, epoch, receipt_batch, receipt_offset";
        let (outbox, lease_ms) = (self.settings.outbox.clone(), self.settings.lease_ms);
        let owner = format!("process {}", std::process::id());
        let client = self.client().await?;
        let taken = within(TAKING, async {
            let slots = "insert into streams_outbox_slot (slot, outbox) select n, $1 from generate_series(0, $2 - 1) as n on conflict do nothing";
            sql::execute(client, slots, &[&outbox, &MAX_RELAYS]).await?;
            let other = "select outbox from streams_outbox_slot where outbox <> $1 limit 1";
            if let Some(row) = sql::query_opt(client, other, &[&outbox]).await? {
                return Ok(Err(row.try_get::<_, String>(0)?));
            }
            let transaction = begin(client).await?;
            let row = sql::query_opt(&transaction, TAKE, &[&owner, &lease_ms]).await?;
            transaction.commit().await?;
            Ok(Ok(row))
        });
        let row = taken
            .await?
            .map_err(|known| OutboxError::Renamed { known, given: outbox })?;
        let slot = row.map(|row| slot_of(&row)).transpose();
        Ok(Outcome::Slot(slot.map_err(OutboxError::database(TAKING))?))
    }

    async fn settle(&mut self, slot: Slot, receipt: Option<Receipt>) -> Result<Outcome, OutboxError> {
        const SETTLING: &str = "resolving a slot's claimed rows";
        let (lease_ms, after_restore) = (self.settings.lease_ms, self.settings.after_restore);
        let client = self.client().await?;
        let settled = within(SETTLING, async {
            let Some((transaction, claimed)) = own(client, slot).await? else {
                return Ok(Ok(Outcome::Lost));
            };
            if let Some(receipt) = receipt {
                if receipt.batch > claimed && !after_restore {
                    return Ok(Err((receipt.batch, claimed)));
                }
                mark_sent(&transaction, slot, receipt).await?;
                let counted = "update streams_outbox_slot set batch = greatest(batch, $2) where slot = $1";
                sql::execute(&transaction, counted, &[&slot.number, &receipt.batch]).await?;
            }
            let free = "update streams_outbox set status = 'pending', slot = null, batch = null where status = 'claimed' and slot = $1";
            let freed = sql::execute(&transaction, free, &[&slot.number]).await?;
            keep(&transaction, slot, lease_ms).await?;
            transaction.commit().await?;
            tracing::info!(
                slot = slot.number,
                ?receipt,
                freed,
                "resolved the claimed rows of an outbox slot"
            );
            Ok(Ok(Outcome::Done))
        });
        settled
            .await?
            .map_err(|(committed, claimed)| OutboxError::DatabaseIsOlder {
                slot: slot.number,
                committed,
                claimed,
            })
    }

    async fn claim(&mut self, slot: Slot, most: usize) -> Result<(Outcome, Vec<ClaimedEvent>), OutboxError> {
        const CLAIMING: &str = "claiming outbox rows";
        let most_bytes = self.settings.most_bytes;
        let client = self.client().await?;
        within(CLAIMING, async {
            let Some((transaction, _)) = own(client, slot).await? else {
                return Ok((Outcome::Lost, Vec::new()));
            };
            let candidates = due(&transaction, most).await?;
            let chosen = match candidates.is_empty() {
                true => Vec::new(),
                false => choose(&candidates, &first_unsent(&transaction, &candidates).await?, most_bytes),
            };
            if chosen.is_empty() {
                return Ok((Outcome::Claimed(None), Vec::new()));
            }
            let next = "update streams_outbox_slot set batch = batch + 1 where slot = $1 returning batch";
            let batch: i64 = sql::query_one(&transaction, next, &[&slot.number]).await?.try_get(0)?;
            let claim = "update streams_outbox set status = 'claimed', slot = $1, batch = $2, next_try_at = null where seq = any($3) \
                         returning seq, event_id, topic, partition, record_key, record_value, header_names, header_values, \
                         coalesce(timestamp_ms, (extract(epoch from created_at) * 1000)::bigint)";
            let rows = sql::query(&transaction, claim, &[&slot.number, &batch, &chosen]).await?;
            let mut events = rows.iter().map(event_of).collect::<SqlResult<Vec<ClaimedEvent>>>()?;
            events.sort_unstable_by_key(|event| event.seq);
            transaction.commit().await?;
            Ok((Outcome::Claimed(Some((batch, events.len()))), events))
        })
        .await
    }

    async fn mark_sent(&mut self, slot: Slot, receipt: Receipt) -> Result<Outcome, OutboxError> {
        let client = self.client().await?;
        within("marking outbox rows as sent", async {
            let Some((transaction, _)) = own(client, slot).await? else {
                return Ok(Outcome::Lost);
            };
            mark_sent(&transaction, slot, receipt).await?;
            transaction.commit().await?;
            Ok(Outcome::Done)
        })
        .await
    }

    async fn release(&mut self, slot: Slot, batch: i64, refusals: &[Refusal]) -> Result<Outcome, OutboxError> {
        let retry = self.settings.retry;
        let client = self.client().await?;
        within("releasing outbox rows", async {
            let Some((transaction, _)) = own(client, slot).await? else {
                return Ok(Outcome::Lost);
            };
            for refusal in refusals {
                record_rejection(&transaction, refusal, retry).await?;
            }
            let free = "update streams_outbox set status = 'pending', slot = null, batch = null \
                        where status = 'claimed' and slot = $1 and batch = $2";
            sql::execute(&transaction, free, &[&slot.number, &batch]).await?;
            transaction.commit().await?;
            Ok(Outcome::Done)
        })
        .await
    }

    async fn keep_house(&mut self, slot: Slot) -> Result<Outcome, OutboxError> {
        let (lease_ms, retention_ms) = (self.settings.lease_ms, self.settings.retention_ms);
        let client = self.client().await?;
        within("renewing the lease of an outbox slot", async {
            let Some((transaction, _)) = own(client, slot).await? else {
                return Ok(Outcome::Lost);
            };
            keep(&transaction, slot, lease_ms).await?;
            transaction.commit().await?;
            let deleted = delete_sent(client, retention_ms).await?;
            let orphans = "select exists (select from streams_outbox_slot as free \
                           where (lease_until < now() or not exists (select from pg_stat_activity where pid = free.backend)) \
                           and exists (select from streams_outbox where status = 'claimed' and slot = free.slot))";
            let orphans = sql::query_one(client, orphans, &[]).await?.try_get(0)?;
            let more = deleted == MAX_DELETED_ROWS.unsigned_abs();
            Ok(Outcome::Kept { orphans, more })
        })
        .await
    }

    async fn leave(&mut self, slot: Slot) -> Result<Outcome, OutboxError> {
        let client = self.client().await?;
        within("releasing an outbox slot", async {
            let leave = "update streams_outbox_slot set lease_until = '-infinity', backend = null where slot = $1 and epoch = $2";
            sql::execute(client, leave, &[&slot.number, &slot.epoch]).await?;
            Ok(Outcome::Done)
        })
        .await
    }

    async fn measure(&mut self) -> Result<Measures, OutboxError> {
        let client = self.client().await?;
        within("collecting outbox metrics", async {
            let measure = "select coalesce(extract(epoch from now() - (select min(created_at) from streams_outbox where status <> 'sent')), 0)::float8, \
                           (select count(*) from streams_outbox where status = 'stuck')";
            let row = sql::query_one(client, measure, &[]).await?;
            Ok(Measures {
                oldest_unsent_s: row.try_get::<_, f64>(0)?.max(0.0),
                stuck: row.try_get(1)?,
            })
        })
        .await
    }
}

async fn within<T>(doing: &'static str, step: impl Future<Output = SqlResult<T>>) -> Result<T, OutboxError> {
    let limit = Duration::from_millis(STEP_LIMIT_MS);
    match tokio::time::timeout(limit, step).await {
        Ok(answer) => answer.map_err(OutboxError::database(doing)),
        Err(_) => Err(OutboxError::DatabaseSlow { doing, limit }),
    }
}

/// Begins a transaction. Its settings are local, because a pooler may give the connection to another client afterwards.
async fn begin(client: &mut Client) -> SqlResult<Transaction<'_>> {
    // Each statement must see earlier commits of other relays; see `first_unsent`.
    let transaction = client
        .build_transaction()
        .isolation_level(IsolationLevel::ReadCommitted);
    let transaction = transaction.start().await?;
    // Claims must be durable: one that a server crash rolled back would be sent twice.
    let idle_limit = idle_limit(Duration::from_millis(STEP_LIMIT_MS));
    transaction
        .batch_execute(&format!("select {}; set local {idle_limit}", sql::MAKE_DURABLE))
        .await?;
    Ok(transaction)
}

/// Begins a transaction and locks the slot's row. Returns it with the last claimed batch, or `None` if another relay
/// owns the slot.
async fn own(client: &mut Client, slot: Slot) -> SqlResult<Option<(Transaction<'_>, i64)>> {
    let transaction = begin(client).await?;
    let mine = "select batch from streams_outbox_slot where slot = $1 and epoch = $2 for update";
    let row = sql::query_opt(&transaction, mine, &[&slot.number, &slot.epoch]).await?;
    let batch = row.map(|row| row.try_get(0)).transpose()?;
    Ok(batch.map(|batch| (transaction, batch)))
}

async fn keep(transaction: &Transaction<'_>, slot: Slot, lease_ms: i64) -> SqlResult<()> {
    let keep = "update streams_outbox_slot set backend = pg_backend_pid(), lease_until = now() + $2::bigint * interval '1 millisecond' where slot = $1";
    sql::execute(transaction, keep, &[&slot.number, &lease_ms]).await?;
    Ok(())
}

/// Locks the first due rows. Skips rows locked by another relay and blocked aggregates, so that a long queue delays no
/// others.
async fn due(transaction: &Transaction<'_>, most: usize) -> SqlResult<Vec<Candidate>> {
    const DUE: &str = "
        select seq, aggregate, coalesce(length(record_key), 0) + coalesce(length(record_value), 0)
        from streams_outbox as event
        where (status = 'pending' or status = 'waiting' and next_try_at <= now())
            and not exists (
                select from streams_outbox as earlier
                where earlier.aggregate = event.aggregate and earlier.seq < event.seq
                    and (earlier.status in ('claimed', 'stuck') or earlier.status = 'waiting' and earlier.next_try_at > now()))
        order by seq limit $1 for update skip locked";
    let most = i64::try_from(most).unwrap_or(i64::MAX);
    let rows = sql::query(transaction, DUE, &[&most]).await?;
    let candidate = |row: &Row| {
        Ok(Candidate {
            seq: row.try_get(0)?,
            aggregate: row.try_get(1)?,
            bytes: row.try_get::<_, i32>(2)?.unsigned_abs().into(),
        })
    };
    rows.iter().map(candidate).collect()
}

/// Returns, for each of the candidates' aggregates, its first unsent row that is not a candidate. This is a separate
/// statement after locking, so it sees other relays' concurrent claims and releases.
async fn first_unsent(transaction: &Transaction<'_>, candidates: &[Candidate]) -> SqlResult<HashMap<String, i64>> {
    const FIRST: &str = "
        select name, (
            select seq from streams_outbox
            where aggregate = name and status <> 'sent' and seq <> all ($2)
            order by seq limit 1)
        from unnest($1::text[]) as name";
    let seqs: Vec<i64> = candidates.iter().map(|row| row.seq).collect();
    let mut names: Vec<&str> = candidates.iter().filter_map(|row| row.aggregate.as_deref()).collect();
    names.sort_unstable();
    names.dedup();
    let rows = sql::query(transaction, FIRST, &[&names, &seqs]).await?;
    let mut first = HashMap::new();
    for row in rows {
        if let Some(seq) = row.try_get(1)? {
            first.insert(row.try_get(0)?, seq);
        }
    }
    Ok(first)
}

async fn mark_sent(transaction: &Transaction<'_>, slot: Slot, receipt: Receipt) -> SqlResult<()> {
    let sent = "update streams_outbox set status = 'sent', sent_at = now(), slot = null, batch = null, last_error = null \
                where status = 'claimed' and slot = $1 and batch = $2";
    sql::execute(transaction, sent, &[&slot.number, &receipt.batch]).await?;
    let noted = "update streams_outbox_slot set receipt_batch = $2, receipt_offset = $3 where slot = $1";
    sql::execute(transaction, noted, &[&slot.number, &receipt.batch, &receipt.offset]).await?;
    Ok(())
}

async fn record_rejection(transaction: &Transaction<'_>, refusal: &Refusal, retry: Retry) -> SqlResult<()> {
    let counted =
        "update streams_outbox set attempts = attempts + 1 where seq = $1 returning attempts, event_id, topic";
    let row = sql::query_one(transaction, counted, &[&refusal.seq]).await?;
    let (attempts, event_id, topic): (i32, String, String) = (row.try_get(0)?, row.try_get(1)?, row.try_get(2)?);
    let pause_ms = retry.pause_ms(attempts);
    let reason: String = refusal.reason.chars().take(MAX_REASON_CHARACTERS).collect();
    let refused = "update streams_outbox set status = case when $2::bigint is null then 'stuck' else 'waiting' end, \
                   next_try_at = now() + $2::bigint * interval '1 millisecond', last_error = $3, slot = null, batch = null where seq = $1";
    sql::execute(transaction, refused, &[&refusal.seq, &pause_ms, &reason]).await?;
    match pause_ms {
        Some(pause_ms) => tracing::warn!(
            event_id,
            topic,
            attempts,
            pause_ms,
            reason,
            "Kafka rejected an event; will retry"
        ),
        None => tracing::error!(
            event_id,
            topic,
            attempts,
            reason,
            "an event is stuck and blocks the later events of its aggregate"
        ),
    }
    Ok(())
}

/// Deletes a bounded number of rows that were sent more than `retention_ms` ago.
pub(crate) async fn delete_sent(client: &Client, retention_ms: i64) -> SqlResult<u64> {
    let delete = "delete from streams_outbox where seq in (select seq from streams_outbox \
                  where status = 'sent' and sent_at < now() - $1::bigint * interval '1 millisecond' \
                  order by sent_at limit $2 for update skip locked)";
    sql::execute(client, delete, &[&retention_ms, &MAX_DELETED_ROWS]).await
}

fn slot_of(row: &Row) -> SqlResult<Slot> {
    let (batch, offset): (Option<i64>, Option<i64>) = (row.try_get(2)?, row.try_get(3)?);
    Ok(Slot {
        number: row.try_get(0)?,
        epoch: row.try_get(1)?,
        receipt: batch.zip(offset).map(|(batch, offset)| Receipt { batch, offset }),
    })
}

fn event_of(row: &Row) -> SqlResult<ClaimedEvent> {
    let (names, values): (Vec<String>, Vec<Option<Vec<u8>>>) = (row.try_get(6)?, row.try_get(7)?);
    Ok(ClaimedEvent {
        seq: row.try_get(0)?,
        event_id: row.try_get(1)?,
        topic: row.try_get(2)?,
        partition: row.try_get(3)?,
        key: row.try_get(4)?,
        value: row.try_get(5)?,
        headers: names.into_iter().zip(values).collect(),
        timestamp_ms: row.try_get(8)?,
    })
}
