//! A server with `synchronous_commit=off` crashes right after it has acknowledged work.

use streams_outbox::{
    BlockingDatabase, BlockingInbox, CallSettings, Calls, Database, Inbox, OffsetSink, OutboxEvent, Provider,
    ProviderError,
};
use streams_tests::postgres::{Postgres, postgres};
use tokio_postgres::{Client, Transaction};

const EVENTS: i64 = 200;

async fn insert(transaction: &Transaction<'_>) -> Result<(), tokio_postgres::Error> {
    transaction.batch_execute("insert into work default values").await
}

fn run<T>(database: &Database, work: impl AsyncFnOnce(&mut Client) -> anyhow::Result<T>) -> T {
    BlockingDatabase::new(database.clone()).run(work).unwrap()
}

/// Runs `work` for each event on one connection.
fn for_each_event(database: &Database, work: impl AsyncFn(&mut Client, i64) -> anyhow::Result<()>) {
    run(database, async |client| {
        for event in 0..EVENTS {
            work(client, event).await?;
        }
        Ok(())
    });
}

fn create_tables(connection: &str, more: &str) -> Database {
    let database = Database::new(connection).unwrap();
    run(&database, async |client| {
        database.migrate().await?;
        client.batch_execute(&format!("create table work (); {more}")).await?;
        Ok(client.batch_execute("checkpoint").await?)
    });
    database
}

/// Checks that `rows` has a row for each event after a crash. Each kind of work needs a crash of its own, because one durable
/// commit also saves all earlier ones.
fn assert_survives(rows: &str, work: impl FnOnce(&Database)) {
    let mut server = Postgres::start_with(&["synchronous_commit=off", "wal_writer_delay=10s"].map(str::to_owned));
    let database = create_tables(&server.database("durable"), "");
    work(&database);
    server.stop();
    server.start_again();
    let count = format!("select count(*) from {rows}");
    let kept: i64 = run(&database, async |client| {
        Ok(client.query_one(&count, &[]).await?.get(0))
    });
    assert_eq!(kept, EVENTS);
}

#[test]
fn the_inbox_keeps_its_work() {
    assert_survives("work", |database| {
        for_each_event(database, async |client, event| {
            let (inbox, id) = (Inbox::new("ledger"), event.to_string());
            inbox.process_once(client, &id, insert).await?;
            Ok(())
        });
    });
}

#[test]
fn the_blocking_inbox_keeps_its_work() {
    assert_survives("work", |database| {
        let inbox = BlockingInbox::new(Inbox::new("ledger"), database.clone());
        for event in 0..EVENTS {
            let work = async |transaction: &Transaction<'_>| insert(transaction).await.map(|()| vec![1]);
            inbox.answer_once(&event, work).unwrap();
        }
    });
}

#[test]
fn the_sink_keeps_its_rows() {
    assert_survives("work", |database| {
        for_each_event(database, async |client, event| {
            let work = async |transaction: &Transaction<'_>, _: &[i64]| insert(transaction).await;
            let sink = OffsetSink::new("table");
            sink.write(client, ("topic", 0), &[event], |offset| *offset, work)
                .await?;
            Ok(())
        });
    });
}

#[test]
fn the_outbox_keeps_its_events() {
    assert_survives("streams_outbox", |database| {
        for_each_event(database, async |client, event| {
            let transaction = client.transaction().await?;
            OutboxEvent::new(event.to_string(), "topic")
                .append(&transaction)
                .await?;
            Ok(transaction.commit().await?)
        });
    });
}

struct Payments(Result<(), ProviderError>);

#[async_trait::async_trait]
impl Provider for Payments {
    type Request = i64;
    type Answer = ();

    async fn call(&self, _key: &str, _cents: &i64) -> Result<(), ProviderError> {
        self.0.clone()
    }
}

#[test]
fn calls_keep_their_attempts_and_outcomes() {
    let no_response = Err(ProviderError::Unknown("no response".to_owned()));
    for (status, response) in [("open", no_response), ("done", Ok(()))] {
        let mut settings = CallSettings {
            tries: 1,
            ..CallSettings::default()
        };
        settings.breaker.failures = usize::MAX;
        let calls = Calls::new("payments", Payments(response), settings);
        assert_survives(&format!("streams_attempt where status = '{status}'"), |database| {
            for_each_event(database, async |client, event| {
                let outcome = calls.call(client, &event.to_string(), &event).await;
                assert_eq!(outcome.is_ok(), status == "done", "{outcome:?}");
                Ok(())
            });
        });
    }
}

#[test]
fn the_setting_is_raised_but_never_lowered() {
    let server = postgres();
    let connection = server.database("settings");
    // A deferred trigger runs as part of the commit.
    let trigger = "create table seen (setting text); \
         create function note() returns trigger language plpgsql as $$ begin \
             insert into seen values (current_setting('synchronous_commit')); return null; end $$; \
         create constraint trigger noted after insert on work initially deferred for each row execute function note()";
    create_tables(&connection, trigger);
    for (given, used) in [("off", "on"), ("local", "on"), ("remote_apply", "remote_apply")] {
        let database = Database::new(&format!("{connection} options='-c synchronous_commit={given}'")).unwrap();
        let settings: [String; 2] = run(&database, async |client| {
            Inbox::new("ledger").process_once(client, given, insert).await?;
            let read = "delete from seen returning setting, current_setting('synchronous_commit')";
            let row = client.query_one(read, &[]).await?;
            Ok([row.get(0), row.get(1)])
        });
        assert_eq!(settings, [used, given]);
    }
}
