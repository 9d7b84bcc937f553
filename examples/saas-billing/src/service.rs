//! Runs the topology on a broker, and copies its statements to PostgreSQL.

use anyhow::Result;
use streams_app::prelude::*;
use streams_metering::Statement;
use streams_outbox::{BlockingDatabase, Database, OffsetSink};

/// Instances that start together take turns.
const SCHEMA: &str = "select pg_advisory_xact_lock(hashtext('statements schema'));
    create table if not exists statements (
        id text primary key, customer text not null, kind text not null, due numeric not null, body json not null)";

/// Serves HTTP on 127.0.0.1:8080 by default and, with a `database`, runs the [`export`] concurrently.
pub fn on_brokers(app: App, database: Option<String>) -> App {
    let app = app.listen(([127, 0, 0, 1], 8080));
    let Some(database) = database else { return app };
    app.companion(move |billing| {
        let mut config = billing.config().clone();
        config.application_id.push_str("-export");
        config.application_server = None;
        // The export has no clocks, and its input has the statements' own timestamps.
        (config.processing_order, config.log_time_cutover) = (ProcessingOrder::EventTime, None);
        let streams = KafkaStreams::new(export(&Database::new(&database)?, "statements")?, config)?;
        streams.start()?;
        Ok(streams)
    })
}

/// Creates the table `statements`, and returns a topology that inserts each statement of `topic` once. It must be an
/// application of its own, so that it reads only committed statements.
///
/// # Errors
/// Fails if the database cannot be reached.
pub fn export(database: &Database, topic: &str) -> Result<Topology> {
    let connection = BlockingDatabase::new(database.clone());
    connection.run(async |client| {
        database.migrate().await?;
        anyhow::Ok(client.batch_execute(SCHEMA).await?)
    })?;
    let builder = StreamsBuilder::new();
    let connection = std::sync::Arc::new(connection);
    let (statements, topic) = (builder.stream::<String, Statement>(topic), topic.to_owned());
    let _: KStream<(), ()> = statements.process(move || Export {
        database: connection.clone(),
        topic: topic.clone(),
    });
    Ok(builder.build()?)
}

const SINK: &str = "statements";

struct Export {
    database: std::sync::Arc<BlockingDatabase>,
    topic: String,
}

impl Processor<String, Statement, (), ()> for Export {
    fn init(&mut self, cx: &mut ProcessorContext<'_, (), ()>) -> Result<(), BoxError> {
        cx.schedule_every(10 * SECOND, PunctuationType::WallClockTime);
        Ok(())
    }

    /// Detects a restored database without waiting for the next statement, which may be a month away.
    fn punctuate(&mut self, _: &mut ProcessorContext<'_, (), ()>, _: PunctuatorId, _: i64) -> Result<(), BoxError> {
        let sink = OffsetSink::new(SINK);
        Ok(self
            .database
            .run(async |client| sink.verify(client, &self.topic).await)?)
    }

    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, (), ()>,
        record: Record<'_, String, Statement>,
    ) -> Result<(), BoxError> {
        let (position, statement) = (cx.record_context(), record.value);
        let (body, kind) = (serde_json::to_string(statement)?, serde_json::to_value(statement.kind)?);
        let insert = async |transaction: &tokio_postgres::Transaction<'_>, _: &[i64]| {
            // Reprocessing writes the same statements again, at new offsets.
            let sql =
                "insert into statements values ($1, $2, $3, $4::text::numeric, $5::text::json) on conflict do nothing";
            let (id, customer, due) = (&statement.id, &statement.customer, statement.due.to_string());
            transaction
                .execute(sql, &[id, customer, &kind.as_str(), &due, &body])
                .await
                .map(drop)
        };
        let (sink, partition) = (OffsetSink::new(SINK), (&*position.topic, position.partition));
        self.database.run(async |client| {
            anyhow::Ok(
                sink.write(client, partition, &[position.offset], |offset| *offset, insert)
                    .await?,
            )
        })?;
        Ok(())
    }
}
