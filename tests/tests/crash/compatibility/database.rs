//! The PostgreSQL tables that the release wrote.

use streams_outbox::{CallSettings, Calls, Database, Inbox, OffsetSink, Provider, ProviderError, Relay, RelayConfig};
use streams_tests::postgres::postgres;
use streams_tests::{broker, topic, unique};

use super::application::LIMIT;
use super::fixture_text;

/// A provider that must not be called, because the release recorded its response.
struct AlreadyCharged;

#[async_trait::async_trait]
impl Provider for AlreadyCharged {
    type Request = i64;
    type Answer = String;

    async fn call(&self, key: &str, _cents: &i64) -> Result<String, ProviderError> {
        panic!("{key} is charged twice")
    }
}

#[test]
fn released_outbox_events_are_sent_and_finished_work_is_not_repeated() {
    let server = postgres();
    let database = Database::new(&server.database("released")).unwrap();
    let orders = topic("released-orders", 1);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.unwrap().block_on(async {
        let mut client = database.connect().await.unwrap();
        client.batch_execute(&fixture_text("database.sql")).await.unwrap();
        let rename = "update streams_outbox set topic = $1 where topic = 'orders'";
        assert_eq!(client.execute(rename, &[&orders]).await.unwrap(), 2);
        database.migrate().await.unwrap();

        let inbox = Inbox::new("invoices");
        let answer = inbox.answer_once(&mut client, "event-7", async |_| Err("processed twice"));
        assert_eq!(answer.await.unwrap(), b"invoice 12");
        let positions = OffsetSink::new("ledger").positions(&client, "orders").await.unwrap();
        assert_eq!(positions, [(3, 42)].into());
        let calls = Calls::new("payments", AlreadyCharged, CallSettings::default());
        assert_eq!(calls.call(&client, "charge-1", &250).await.unwrap(), "charged 250");
    });

    let relay = Relay::start(&RelayConfig::new(unique("released"), database, broker().bootstrap())).unwrap();
    broker().collector().wait_for_count(&orders, 2, LIMIT).unwrap();
    relay.stop(LIMIT).unwrap();
    let records = broker().collect(&orders).unwrap();
    assert_eq!(records.len(), 2);
    for (record, n) in records.iter().zip(1..) {
        assert_eq!(record.key_text(), "order-1");
        assert_eq!(record.value_text(), format!("step {n}"));
        assert_eq!(record.timestamp, 1_700_000_000_000 + n);
        assert_eq!(record.header("event-id"), Some(format!("event-{n}").as_bytes()));
        assert_eq!(record.header("tenant"), Some(b"north".as_slice()));
    }
}
