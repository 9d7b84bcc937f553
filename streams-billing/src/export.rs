//! Copies statements to PostgreSQL, each exactly once.

mod supervisor;

use std::sync::Arc;

use streams_core::text::Printable;
use streams_dsl::prelude::*;
use streams_metering::Statement;
use streams_outbox::{BlockingDatabase, Database, OffsetSink};
use tokio_postgres::Transaction;
use tokio_postgres::error::SqlState;

pub(crate) use self::supervisor::{SUFFIX, Supervisor};

const SINK: &str = "statements";
/// Instances that start together take turns. `if not exists` needs CREATE even if the table exists. PostgreSQL cannot extract
/// any field from JSON that has a NUL character.
const SCHEMA: &str = r#"select pg_advisory_xact_lock(hashtext('statements schema'));
    do $$ begin if to_regclass('statements') is null or has_schema_privilege(current_schema(), 'CREATE') then
        create table if not exists statements (
            id text primary key, customer text not null, kind text not null, due numeric not null, body json not null);
    end if; end $$;
    do $$ begin if to_regclass('final_statements') is null then
        create view final_statements as
        select id, customer, kind, fields.subscription, fields.start as period_start, fields.end as period_end,
            fields.currency, fields.total, fields.credits, due
        from statements, json_to_record(replace(body::text, '\u0000', '\u0020')::json) as fields(
            subscription text, start timestamptz, "end" timestamptz, currency text, total numeric, credits numeric)
        where kind in ('final', 'correction');
    end if; end $$"#;
const INSERT: &str = "insert into statements (id, customer, kind, due, body)
    values ($1, $2, $3, $4::text::numeric, $5::text::json) on conflict do nothing";

/// Creates the table `statements` and the view `final_statements` in the PostgreSQL database at `url`, and returns a topology that inserts each statement of
/// `topic` once. `--database` runs it beside the service. It must be an application of its own, so that it reads only committed
/// statements.
///
/// A statement whose id is in the table with other amounts stops the topology.
///
/// # Errors
/// Fails if the database cannot be reached, or if a table or the view is missing and the user lacks CREATE on the schema.
pub fn export_statements(url: &str, topic: &str) -> Result<Topology, BoxError> {
    topology(url, topic, 0)
}

/// The offsets in the database are those of one cluster, so each generation has its own sink. The ids prevent duplicates.
fn topology(url: &str, topic: &str, generation: i64) -> Result<Topology, BoxError> {
    let sink = match generation {
        0 => OffsetSink::new(SINK),
        _ => OffsetSink::new(format!("{SINK}-{generation}")),
    };
    let database = Database::new(url)?;
    let connection = Arc::new(BlockingDatabase::new(database.clone()));
    connection.run(async |client| {
        database.migrate().await?;
        let doing = "create the table `statements` and the view `final_statements`";
        let created = client.batch_execute(SCHEMA).await;
        created.map_err(|error| failure(doing, "CREATE on the schema", error))
    })?;
    let builder = StreamsBuilder::new();
    let (statements, topic) = (builder.stream::<String, Statement>(topic), topic.to_owned());
    let _: KStream<(), ()> = statements.process(move || Export {
        database: Arc::clone(&connection),
        topic: topic.clone(),
        sink: sink.clone(),
    });
    Ok(builder.build()?)
}

struct Export {
    database: Arc<BlockingDatabase>,
    topic: String,
    sink: OffsetSink,
}

/// Adds the server's message, which the driver's error does not display. `privilege` is the one that the statement needs.
fn failure(doing: &str, privilege: &str, error: tokio_postgres::Error) -> BoxError {
    let Some(rejection) = error.as_db_error() else {
        return error.into();
    };
    let message = format!("failed to {doing}: {}", Printable(rejection.message()));
    match *rejection.code() == SqlState::INSUFFICIENT_PRIVILEGE {
        true => format!("{message}; grant {privilege} to this user").into(),
        false => message.into(),
    }
}

async fn insert(transaction: &Transaction<'_>, statement: &Statement) -> Result<(), BoxError> {
    let (body, kind) = (serde_json::to_string(statement)?, serde_json::to_value(statement.kind)?);
    let (id, due) = (&statement.id, statement.due.to_string());
    let failed = |error| {
        failure(
            "insert a statement",
            "SELECT and INSERT on the table `statements`",
            error,
        )
    };
    let inserted = transaction
        .execute(INSERT, &[id, &statement.customer, &kind.as_str(), &due, &body])
        .await;
    if inserted.map_err(failed)? > 0 {
        return Ok(());
    }
    // A replay writes the same statements again, at new offsets.
    let row = transaction
        .query_one("select body::text from statements where id = $1", &[id])
        .await
        .map_err(failed)?;
    let stored: Statement = serde_json::from_str(row.try_get(0)?)?;
    if (&stored.total, &stored.due, &stored.currency) == (&statement.total, &statement.due, &statement.currency) {
        return Ok(());
    }
    let amounts = |it: &Statement| format!("{} {} with {} due", it.total, it.currency.escape_debug(), it.due);
    Err(format!(
        "the statement {id:?} was exported as {} and now is {}; settle the difference, and move the row out of the table \
         `statements` (docs/guide, \"Export statements\")",
        amounts(&stored),
        amounts(statement)
    )
    .into())
}

impl Processor<String, Statement, (), ()> for Export {
    fn init(&mut self, cx: &mut ProcessorContext<'_, (), ()>) -> Result<(), BoxError> {
        cx.schedule_every(10 * SECOND, PunctuationType::WallClockTime);
        Ok(())
    }

    /// Detects a restored database without waiting for the next statement, which may be a month away.
    fn punctuate(&mut self, _: &mut ProcessorContext<'_, (), ()>, _: PunctuatorId, _: i64) -> Result<(), BoxError> {
        Ok(self
            .database
            .run(async |client| self.sink.verify(client, &self.topic).await)?)
    }

    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, (), ()>,
        record: Record<'_, String, Statement>,
    ) -> Result<(), BoxError> {
        let (sink, position) = (&self.sink, cx.record_context());
        let (partition, offsets) = ((&*position.topic, position.partition), [position.offset]);
        self.database.run(async |client| {
            let work = async |transaction: &Transaction<'_>, _: &[i64]| insert(transaction, record.value).await;
            match sink.write(client, partition, &offsets, |offset| *offset, work).await {
                Ok(_) => Ok(()),
                Err(streams_outbox::InboxError::Work(error)) => Err(error),
                Err(streams_outbox::InboxError::Database(error)) => Err(error.into()),
            }
        })
    }
}
