//! `OffsetSink` and `BlockingInbox` in a topology, through recreated topics, restored databases and outages.

use std::ops::Range;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use streams_core::codec::{CommitMetadata, RestoreMarks};
use streams_core::config::{GroupProtocol, ProcessingGuarantee};
use streams_core::kafka::group::{EmptyGroupOutcome, GroupTarget, delete_group, set_offsets};
use streams_core::kafka::restore_offsets::RestoreOffsets;
use streams_core::record::GroupOffset;
use streams_dsl::prelude::*;
use streams_dsl::{ErrorHandlers, LogAndContinue};
use streams_outbox::{BlockingDatabase, BlockingInbox, Database, Inbox, MIGRATIONS, OffsetSink};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::postgres::{Postgres, postgres};
use streams_tests::{broker, topic, unique};
use tokio_postgres::Transaction;

use super::LIMIT;

/// The table has no key, so that a duplicate shows.
async fn insert(transaction: &Transaction<'_>, number: &str) -> Result<(), tokio_postgres::Error> {
    let insert = "insert into numbers values ($1::text::int)";
    transaction.execute(insert, &[&number]).await.map(drop)
}

/// A sink as released programs have it, except that it hides the message of an error.
struct Writer(Arc<BlockingDatabase>);

impl Processor<String, String, (), ()> for Writer {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, (), ()>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let (sink, at) = (OffsetSink::new("numbers"), cx.record_context());
        let work = async |transaction: &Transaction<'_>, _: &[i64]| insert(transaction, record.value).await;
        let written = self.0.run(async |client| {
            anyhow::Ok(
                sink.write(client, (&at.topic, at.partition), &[at.offset], |offset| *offset, work)
                    .await?,
            )
        });
        Ok(written.map(drop).context("the export failed")?)
    }
}

/// A topic with two partitions and the database that it is copied to.
struct Export {
    id: String,
    topic: String,
    connection: String,
    state: tempfile::TempDir,
}

impl Export {
    /// Applies the first `migrations` as another migration tool would.
    fn new(server: &Postgres, migrations: usize) -> Self {
        let export = Export {
            id: unique("export"),
            topic: topic("numbers", 2),
            connection: server.database("export"),
            state: tempfile::tempdir().unwrap(),
        };
        export
            .sql("create table numbers (number int not null); create table streams_migration (name text primary key)");
        for (name, statements) in MIGRATIONS.iter().take(migrations) {
            export.sql(&format!(
                "{statements}; insert into streams_migration values ('{name}')"
            ));
        }
        export
    }

    fn database(&self) -> BlockingDatabase {
        BlockingDatabase::new(Database::new(&self.connection).unwrap())
    }

    fn sql(&self, sql: &str) {
        self.database()
            .run(async |client| anyhow::Ok(client.batch_execute(sql).await?))
            .unwrap();
    }

    fn numbers(&self) -> Vec<i32> {
        let select = "select number from numbers order by number";
        let rows = self
            .database()
            .run(async |client| anyhow::Ok(client.query(select, &[]).await?));
        rows.unwrap().iter().map(|row| row.get(0)).collect()
    }

    /// Sends the numbers to one partition. The topology filters out negative ones.
    fn send(&self, partition: i32, numbers: Range<i32>) {
        let records = numbers.map(|number| NewRecord::new("key", number.to_string()).partition(partition));
        broker().produce(&self.topic, records).unwrap();
    }

    /// `App`'s order and group protocol.
    fn config(&self) -> StreamsConfig {
        let config = StreamsConfig::new(&self.id, broker().bootstrap()).state_dir(self.state.path());
        config
            .processing_order(ProcessingOrder::EventTime)
            .group_protocol(GroupProtocol::Classic)
    }

    /// Starts a topology whose handler would skip every record that fails.
    fn start_with(&self, config: StreamsConfig, build: impl FnOnce(KStream<String, String>)) -> KafkaStreams {
        let builder = StreamsBuilder::new();
        build(
            builder
                .stream::<String, String>(self.topic.as_str())
                .filter(|_, number| !number.starts_with('-')),
        );
        let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
        let handlers = ErrorHandlers {
            processing: Arc::new(LogAndContinue),
            ..ErrorHandlers::default()
        };
        streams.set_error_handlers(handlers);
        streams.start().unwrap();
        streams
    }

    fn start(&self) -> KafkaStreams {
        self.start_with(self.config(), |numbers| self.write(&numbers))
    }

    fn write(&self, numbers: &KStream<String, String>) {
        let database = Arc::new(self.database());
        let _: KStream<(), ()> = numbers.process(move || Writer(database.clone()));
    }

    /// Waits until the input is committed, or returns the error that stopped the application.
    fn outcome(&self, streams: &KafkaStreams) -> Result<(), String> {
        let topics = broker().topics();
        let ends = topics.end_offsets(&self.topic).unwrap();
        let is_over = || {
            let committed = topics.committed_offsets(&self.id, &self.topic)?;
            let is_done = |(partition, end): (_, &i64)| committed.get(partition).unwrap_or(&0) == end;
            Ok(streams.state().is_final() || ends.iter().all(is_done))
        };
        wait_until("the input to be committed", LIMIT, is_over).unwrap();
        streams.error().map_or(Ok(()), |error| Err(error.to_string()))
    }

    fn run(&self) -> Result<(), String> {
        let streams = self.start();
        let outcome = self.outcome(&streams);
        assert!(streams.close(LIMIT));
        outcome
    }

    fn move_to_new_cluster(&mut self) {
        broker().topics().delete(&self.topic).unwrap();
        broker().create_topic(&self.topic, 2, &[]).unwrap();
        self.id = unique("export");
    }

    /// Leaves the offsets as migration 0004 does.
    fn forget_topic_ids(&self) {
        self.sql("update streams_sink_offset set topic_id = null");
    }

    /// Runs the SQL statement that an error advises.
    fn delete_offsets_as_advised(&self, error: &str) {
        assert!(error.contains("recreated"), "{error}");
        self.sql(error.split('`').find(|part| part.starts_with("delete")).unwrap());
    }

    /// Sets the offsets that an error lists, without metadata, like Kafka's tool.
    fn reset_as_advised(&self, error: &str) {
        assert!(
            error.contains("restored") && error.contains(&format!("--group {}", self.id)),
            "{error}"
        );
        let lines = error
            .split(' ')
            .filter_map(|word| word.strip_prefix(&format!("{},", self.topic))?.split_once(','));
        let offsets = lines.map(|(partition, offset)| GroupOffset {
            topic: self.topic.clone(),
            partition: partition.parse().unwrap(),
            offset: offset.parse().unwrap(),
            leader_epoch: -1,
            metadata: String::new(),
        });
        let (group, offsets) = (
            GroupTarget::new(broker().bootstrap(), &*self.id),
            Vec::from_iter(offsets),
        );
        let is_set = || Ok(set_offsets(&group, &offsets).unwrap() == EmptyGroupOutcome::Done);
        wait_until("an empty group", LIMIT, is_set).unwrap();
    }

    /// Returns the database to the state before the numbers from `first` on, which are at offset `offset` and later.
    fn restore(&self, partition: i32, first: i32, offset: i64) {
        self.sql(&format!(
            "delete from numbers where number >= {first}; \
             update streams_sink_offset set next_offset = {offset} where partition = {partition}"
        ));
    }
}

fn failures(streams: &KafkaStreams) -> usize {
    streams
        .health()
        .overview()
        .map_or(0, |overview| overview.record_failures.len())
}

fn wait_for_failure(streams: &KafkaStreams) {
    let has_failed = || Ok(failures(streams) > 0);
    wait_until("a failed record", LIMIT, has_failed).unwrap();
}

#[test]
fn a_recreated_topic_stops_the_sink_even_if_it_is_longer() {
    let server = postgres();
    let mut export = Export::new(&server, MIGRATIONS.len());
    export.send(0, 0..5);
    export.run().unwrap();
    export.move_to_new_cluster();
    export.send(0, 5..25);
    export.send(1, 25..30);
    let error = export.run().unwrap_err();
    assert_eq!(export.numbers(), Vec::from_iter(0..5));
    export.delete_offsets_as_advised(&error);
    export.run().unwrap();
    assert_eq!(export.numbers(), Vec::from_iter(0..30));
}

#[test]
fn renumbered_offsets_stop_a_sink_without_topic_ids() {
    let server = postgres();
    let mut export = Export::new(&server, MIGRATIONS.len());
    export.send(0, 0..5);
    export.run().unwrap();
    export.forget_topic_ids();
    export.move_to_new_cluster();
    export.send(0, 5..25);
    let now_ms = i64::try_from(std::time::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap();
    let mut metadata = CommitMetadata::default();
    RestoreMarks {
        restored_ms: now_ms,
        saved_ms: now_ms,
        generation: now_ms,
    }
    .add_to(&mut metadata);
    let restored = GroupOffset {
        topic: export.topic.clone(),
        partition: 0,
        offset: 0,
        leader_epoch: -1,
        metadata: metadata.encode().unwrap(),
    };
    set_offsets(&GroupTarget::new(broker().bootstrap(), &*export.id), &[restored]).unwrap();
    export.delete_offsets_as_advised(&export.run().unwrap_err());
    export.run().unwrap();
    assert_eq!(export.numbers(), Vec::from_iter(0..25));
}

#[test]
fn a_missing_migration_stops_the_sink() {
    let server = postgres();
    let export = Export::new(&server, 3);
    export.send(0, 0..10);
    let error = export.run().unwrap_err();
    assert!(error.contains("migration 0004"), "{error}");
    super::now(Database::new(&export.connection).unwrap().migrate()).unwrap();
    export.run().unwrap();
    assert_eq!(export.numbers(), Vec::from_iter(0..10));
}

#[test]
fn offsets_without_topic_ids_are_checked_and_get_them() {
    let server = postgres();
    let mut export = Export::new(&server, MIGRATIONS.len());
    export.send(0, 0..18);
    export.send(1, 18..20);
    export.run().unwrap();
    export.forget_topic_ids();
    export.move_to_new_cluster();
    // Only partition 0 shows the change, but partition 1 must not skip records either.
    export.send(1, 20..30);
    export.delete_offsets_as_advised(&export.run().unwrap_err());
    export.run().unwrap();

    export.forget_topic_ids();
    // A replay is skipped, and stores the topic's id.
    export.id = unique("export");
    export.run().unwrap();
    assert_eq!(export.numbers(), Vec::from_iter(0..30));
    export.move_to_new_cluster();
    export.send(1, 30..50);
    assert!(export.run().unwrap_err().contains("topic id"));
}

#[test]
fn a_restore_of_any_partition_stops_the_sink() {
    let server = postgres();
    let export = Export::new(&server, MIGRATIONS.len());
    export.send(0, 0..10);
    export.send(1, 10..20);
    export.run().unwrap();
    // A run that never calls the sink must keep the evidence.
    export.send(1, -3..0);
    export.run().unwrap();
    export.restore(1, 15, 5);
    export.send(0, 20..30);
    export.reset_as_advised(&export.run().unwrap_err());
    export.run().unwrap();
    assert_eq!(export.numbers(), Vec::from_iter(0..30));
}

#[test]
fn a_restore_is_noticed_after_the_loss_of_the_group() {
    let server = postgres();
    let export = Export::new(&server, MIGRATIONS.len());
    export.send(0, 0..10);
    export.run().unwrap();
    let group = GroupTarget::new(broker().bootstrap(), &*export.id);
    let is_deleted = || Ok(delete_group(&group).unwrap() == EmptyGroupOutcome::Done);
    wait_until("the group to be deleted", LIMIT, is_deleted).unwrap();
    RestoreOffsets::new(export.config()).apply().unwrap();
    export.restore(0, 5, 5);
    export.send(0, 10..20);
    export.reset_as_advised(&export.run().unwrap_err());
    export.run().unwrap();
    assert_eq!(export.numbers(), Vec::from_iter(0..20));
}

#[test]
fn gaps_and_replays_are_no_mismatch() {
    let server = postgres();
    let mut export = Export::new(&server, MIGRATIONS.len());
    for number in 0..2 {
        for value in [number, 99, -1] {
            let transaction = streams_testkit::Transaction::begin(broker().bootstrap(), &unique("gaps")).unwrap();
            let record = NewRecord::new("key", value.to_string()).partition(0);
            transaction.send(&export.topic, [record]).unwrap();
            match value {
                99 => transaction.abort().unwrap(),
                _ => transaction.commit().unwrap(),
            }
        }
        export.run().unwrap();
    }
    export.id = unique("export");
    export.send(0, 2..4);
    export.run().unwrap();
    assert_eq!(export.numbers(), [0, 1, 2, 3]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn one_sink_name_can_serve_two_databases() {
    let server = postgres();
    let (even, odd) = (
        Export::new(&server, MIGRATIONS.len()),
        Export::new(&server, MIGRATIONS.len()),
    );
    for numbers in [0..4, 4..8] {
        even.send(0, numbers);
        let streams = even.start_with(even.config(), |numbers| {
            for (export, rest) in [(&even, 0), (&odd, 1)] {
                export.write(&numbers.filter(move |_, number| number.parse::<i32>().unwrap() % 2 == rest));
            }
        });
        even.outcome(&streams).unwrap();
        assert!(streams.close(LIMIT));
    }
    assert_eq!([even.numbers(), odd.numbers()], [[0, 2, 4, 6], [1, 3, 5, 7]]);
}

#[test]
fn records_out_of_order_stop_the_sink() {
    let server = postgres();
    let export = Export::new(&server, MIGRATIONS.len());
    export.send(0, 0..1);
    let (database, topic) = (export.database(), export.topic.clone());
    let streams = export.start_with(export.config(), |numbers| {
        numbers.for_each(move |_, _| {
            for offset in [1, 0] {
                let (sink, work) = (OffsetSink::new("numbers"), async |_: &Transaction<'_>, _: &[i64]| {
                    anyhow::Ok(())
                });
                // Ignoring the error does not help.
                let _ = database.run(async |client| sink.write(client, (&topic, 0), &[offset], |at| *at, work).await);
            }
        });
    });
    assert!(
        export
            .outcome(&streams)
            .unwrap_err()
            .contains("offset 0 of partition 0 after offset 1")
    );
}

#[test]
fn a_sink_and_an_inbox_wait_for_a_restart() {
    let mut server = Postgres::start();
    let (sink, inbox) = (
        Export::new(&server, MIGRATIONS.len()),
        Export::new(&server, MIGRATIONS.len()),
    );
    let booking = BlockingInbox::new(Inbox::new("numbers"), inbox.database());
    let config = inbox.config().processing_guarantee(ProcessingGuarantee::AtLeastOnce);
    let book = |numbers: KStream<String, String>| {
        numbers.for_each(move |_, number| {
            booking
                .process_once(number, async |transaction| insert(transaction, number).await)
                .unwrap();
        });
    };
    let running = [(&sink, sink.start()), (&inbox, inbox.start_with(config, book))];
    for (export, _) in &running {
        export.send(0, 0..300);
    }
    wait_until("the first rows", LIMIT, || Ok(!sink.numbers().is_empty())).unwrap();
    server.stop();
    for (export, streams) in &running {
        export.send(1, 300..310);
        wait_for_failure(streams);
    }
    // An application can be closed while it waits, and start during the outage.
    let [(_, first), booking] = running;
    assert!(
        first.close(Duration::from_secs(20)) && first.error().is_none(),
        "{:?}",
        first.error()
    );
    let second = sink.start();
    wait_for_failure(&second);
    server.start_again();
    for (export, streams) in [(&sink, second), booking] {
        export.outcome(&streams).unwrap();
        assert_eq!(export.numbers(), Vec::from_iter(0..310));
        assert_eq!(failures(&streams), 1, "the record was tried during the outage");
        assert!(streams.close(LIMIT));
    }
}

#[test]
fn a_rejected_row_is_no_outage() {
    let server = postgres();
    let export = Export::new(&server, MIGRATIONS.len());
    export.sql("alter table numbers add check (number <> 1)");
    export.send(0, 0..3);
    export.run().unwrap();
    assert_eq!(export.numbers(), [0, 2]);
}

#[test]
fn a_failover_to_a_stale_replica_stops_the_running_sink() {
    let mut server = Postgres::start();
    let export = Export::new(&server, MIGRATIONS.len());
    let streams = export.start();
    export.send(0, 0..15);
    export.outcome(&streams).unwrap();
    let (data, replica) = (
        server.data_directory(),
        server.data_directory().with_extension("replica"),
    );
    server.stop();
    assert!(
        Command::new("cp")
            .arg("-a")
            .args([&data, &replica])
            .status()
            .unwrap()
            .success()
    );
    server.start_again();
    export.send(0, 15..20);
    export.outcome(&streams).unwrap();

    server.stop();
    std::fs::rename(&data, data.with_extension("failed")).unwrap();
    std::fs::rename(&replica, &data).unwrap();
    std::fs::write(data.join("standby.signal"), "").unwrap();
    server.start_again();
    export.send(0, 20..30);
    let has_failed_twice = || Ok(failures(&streams) > 1);
    wait_until("the second outage", LIMIT, has_failed_twice).unwrap();
    export.sql("select pg_promote()");
    let error = export.outcome(&streams).unwrap_err();
    assert!(streams.close(LIMIT));
    export.reset_as_advised(&error);
    export.run().unwrap();
    assert_eq!(export.numbers(), Vec::from_iter(0..30));
}

#[test]
fn a_restore_without_a_lost_connection_stops_the_running_sink() {
    let server = postgres();
    let export = Export::new(&server, MIGRATIONS.len());
    let streams = export.start();
    export.send(0, 0..20);
    export.outcome(&streams).unwrap();
    export.restore(0, 15, 15);
    export.send(0, 20..30);
    assert!(
        export
            .outcome(&streams)
            .unwrap_err()
            .contains("up to offset 20, but the database is at offset 15")
    );
    assert_eq!(export.numbers(), Vec::from_iter(0..15));
}

/// Needs the database in `init`, and verifies the sink of a topic while no records arrive.
struct Verifier(BlockingDatabase, String);

impl Processor<String, String, (), ()> for Verifier {
    fn init(&mut self, cx: &mut ProcessorContext<'_, (), ()>) -> Result<(), BoxError> {
        cx.schedule_every(100 * MILLISECOND, PunctuationType::WallClockTime);
        Ok(self.0.run(async |_| anyhow::Ok(()))?)
    }

    fn process(&mut self, _: &mut ProcessorContext<'_, (), ()>, _: Record<'_, String, String>) -> Result<(), BoxError> {
        Ok(())
    }

    fn punctuate(&mut self, _: &mut ProcessorContext<'_, (), ()>, _: PunctuatorId, _: i64) -> Result<(), BoxError> {
        Ok(self
            .0
            .run(async |client| OffsetSink::new("numbers").verify(client, &self.1).await)?)
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn init_waits_for_the_database_and_verify_needs_no_record() {
    let mut server = Postgres::start();
    let export = Export::new(&server, MIGRATIONS.len());
    export.send(1, 0..5);
    export.run().unwrap();
    export.sql("truncate numbers, streams_sink_offset");
    server.stop();
    let (database, topic) = (Database::new(&export.connection).unwrap(), export.topic.clone());
    let streams = export.start_with(export.config(), |numbers| {
        let _: KStream<(), ()> = numbers.process(move || Verifier(database.clone().into(), topic.clone()));
    });
    let has_failed = || {
        Ok(streams
            .health()
            .overview()
            .is_some_and(|overview| !overview.thread_failures.is_empty()))
    };
    wait_until("a failed init", LIMIT, has_failed).unwrap();
    server.start_again();
    assert!(streams.wait_for(LIMIT, State::is_final));
    export.reset_as_advised(&streams.error().unwrap().to_string());
    assert!(streams.close(LIMIT));
    export.run().unwrap();
    assert_eq!(export.numbers(), Vec::from_iter(0..5));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_outage_during_a_cache_flush_loses_no_update() {
    let mut server = Postgres::start();
    let export = Export::new(&server, MIGRATIONS.len());
    let database = export.database();
    server.stop();
    export.send(0, 0..7);
    let config = export.config().processing_order(ProcessingOrder::Arrival);
    let streams = export.start_with(config, |numbers| {
        numbers
            .group_by_key()
            .count("counts")
            .to_stream()
            .for_each(move |_, count| {
                let set = format!("delete from numbers; insert into numbers values ({})", count.unwrap());
                database
                    .run(async |client| anyhow::Ok(client.batch_execute(&set).await?))
                    .unwrap();
            });
    });
    wait_for_failure(&streams);
    server.start_again();
    export.outcome(&streams).unwrap();
    assert_eq!(export.numbers(), [7]);
    assert!(streams.close(LIMIT));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn work_that_always_times_out_reaches_the_handler() {
    let server = postgres();
    let export = Export::new(&server, MIGRATIONS.len());
    export.send(0, 0..1);
    let database = export.database().timeout(2 * SECOND);
    let streams = export.start_with(export.config(), |numbers| {
        numbers.for_each(move |_, _| {
            database
                .run(async |_| std::future::pending::<anyhow::Result<()>>().await)
                .unwrap()
        });
    });
    export.outcome(&streams).unwrap();
    wait_until("a retry and a skip", LIMIT, || Ok(failures(&streams) > 1)).unwrap();
    assert!(streams.close(LIMIT));
}
