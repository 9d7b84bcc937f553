//! The clients that examples create beside their application log in with the application's settings.

use order_copy::connection::Connection;
use order_copy::producers::Import;
use streams_outbox::{BlockingDatabase, Database, OutboxEvent, Relay};
use streams_tests::local::LIMIT;
use streams_tests::postgres::postgres;
use streams_tests::unique;

use super::{PASSWORD, application, by_token, login, secured, unsecured_token};

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_import_and_the_ledgers_relay_log_in() {
    let token = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&token, unsecured_token("ann", 3_600).value).unwrap();
    let url = format!("file://{}", token.path().display());
    let state = tempfile::tempdir().unwrap();
    let server = postgres();
    let database = Database::new(&server.database("secured_ledger")).unwrap();
    ledger::migrate(&database).unwrap();
    for way in [
        login("LOGINS", "SCRAM-SHA-256", PASSWORD),
        by_token().with("sasl.oauthbearer.token.endpoint.url", &url),
    ] {
        let local = application(&way);
        let (config, topic) = (local.instance_at(state.path()).config().clone(), local.name("in"));
        let import = Import::resume_with(&Connection::of(&config), &unique("import"), topic).unwrap();
        import.stage(&[("o-1", "{}")]).unwrap().commit().unwrap();

        let event = OutboxEvent::new(unique("entry"), topic).value(b"{}".to_vec());
        let appended = BlockingDatabase::new(database.clone()).run(async |client| {
            let transaction = client.transaction().await?;
            event.append(&transaction).await?;
            anyhow::Ok(transaction.commit().await?)
        });
        appended.unwrap();
        let relay = Relay::start(&ledger::relay_config(database.clone(), &config)).unwrap();
        let records = secured().kafka.wait_until(topic, LIMIT, |records| records.len() >= 2);
        assert_eq!(records.unwrap().len(), 2, "one imported order and one relayed event");
        relay.stop(LIMIT).unwrap();
    }
}
