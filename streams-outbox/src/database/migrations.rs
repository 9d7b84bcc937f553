//! Creates and upgrades this crate's tables.

use tokio_postgres::error::SqlState;
use tokio_postgres::{Client, IsolationLevel, Transaction};

use crate::error::{OutboxError, describe};
use crate::sql;

/// The key of the advisory lock for migrations.
const LOCK: i64 = 0x0073_7472_6d6f_7574;

/// The migrations, in order. Each is also a file in `migrations/`, for use with other migration tools.
pub const MIGRATIONS: &[(&str, &str)] = &[
    ("0001_outbox", include_str!("../../migrations/0001_outbox.sql")),
    ("0002_inbox", include_str!("../../migrations/0002_inbox.sql")),
    ("0003_attempt", include_str!("../../migrations/0003_attempt.sql")),
    (
        "0004_sink_topic_id",
        include_str!("../../migrations/0004_sink_topic_id.sql"),
    ),
];

/// A column that each migration adds. It shows that another tool has applied the migration.
const EVIDENCE: [Column; MIGRATIONS.len()] = [
    Column::new("streams_outbox_slot", "slot"),
    Column::new("streams_sink_offset", "sink"),
    Column::new("streams_attempt", "provider"),
    Column::new("streams_sink_offset", "topic_id"),
];

struct Column {
    table: &'static str,
    name: &'static str,
}

impl Column {
    const fn new(table: &'static str, name: &'static str) -> Self {
        Column { table, name }
    }

    /// A table later in the search path may be another application's, so it counts only for a user who cannot create one.
    async fn exists(&self, transaction: &Transaction<'_>) -> Result<bool, tokio_postgres::Error> {
        let find = "select from pg_attribute join pg_class on pg_class.oid = attrelid \
                    join pg_namespace on pg_namespace.oid = relnamespace \
                    where attrelid = to_regclass($1) and attname = $2 \
                    and (nspname = current_schema() or not has_schema_privilege(current_schema(), 'CREATE'))";
        let found = sql::query_opt(transaction, find, &[&self.table, &self.name]).await?;
        Ok(found.is_some())
    }
}

pub(super) async fn apply_missing(client: &mut Client) -> Result<(), OutboxError> {
    for ((name, statements), evidence) in MIGRATIONS.iter().zip(&EVIDENCE) {
        match apply(client, name, statements, evidence).await {
            Err(error) if error.code() == Some(&SqlState::INSUFFICIENT_PRIVILEGE) => {
                return Err(OutboxError::Config(format!(
                    "cannot apply migration {name}: {}; apply it as a user who has CREATE on the schema and owns the existing \
                     tables `streams_…`, with `Database::migrate` or from `streams-outbox/migrations`",
                    describe(&error)
                )));
            }
            applied => applied.map_err(OutboxError::database("applying a migration"))?,
        }
    }
    Ok(())
}

async fn apply(
    client: &mut Client,
    name: &str,
    statements: &str,
    evidence: &Column,
) -> Result<(), tokio_postgres::Error> {
    // The statements after the lock must see the commit of its previous holder.
    let transaction = client
        .build_transaction()
        .isolation_level(IsolationLevel::ReadCommitted);
    let transaction = transaction.start().await?;
    sql::execute(&transaction, "select pg_advisory_xact_lock($1)", &[&LOCK]).await?;
    if evidence.exists(&transaction).await? {
        return transaction.commit().await;
    }
    // `if not exists` needs CREATE even if the table exists.
    if !Column::new("streams_migration", "name").exists(&transaction).await? {
        let table = "create table if not exists streams_migration \
                     (name text primary key, applied_at timestamptz not null default now())";
        transaction.batch_execute(table).await?;
    }
    let noted = "insert into streams_migration (name) values ($1) on conflict do nothing";
    if sql::execute(&transaction, noted, &[&name]).await? == 1 {
        transaction.batch_execute(statements).await?;
        tracing::info!(migration = name, "migration applied");
    }
    transaction.commit().await
}
