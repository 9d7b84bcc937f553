//! Edges of inbox, provider calls and the relay's housekeeping, on a real PostgreSQL.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use streams_dsl::BoxError;
use streams_http::{PrometheusOptions, PrometheusRecorder};
use streams_outbox::internal::RelayWorker;
use streams_outbox::{
    BlockingDatabase, BlockingInbox, CallError, CallSettings, Calls, Inbox, InboxError, InboxStore, Once, OutboxError,
    OutboxEvent, Provider, ProviderError, Relay, RelayConfig,
};
use streams_testkit::wait_until;

use crate::shop::{Books, LIMIT, Service};

#[test]
fn work_that_swallows_a_failed_statement_is_not_reported_as_done() {
    let books = Books::new();
    let inbox = BlockingInbox::new(Inbox::new("ledger"), books.database.clone());
    let done = inbox.process_once(&"a", async |transaction| {
        Ok::<_, BoxError>(transaction.execute("select 1 / 0", &[]).await.is_ok())
    });
    assert!(matches!(done, Err(InboxError::Database(_))), "{done:?}");
}

#[test]
fn a_duplicate_leaves_no_transaction_open() {
    let books = Books::new();
    let inbox = BlockingInbox::new(Inbox::new("ledger"), books.database.clone());
    for expected in [Once::Now(()), Once::Before] {
        assert_eq!(
            inbox.process_once(&"a", async |_| Ok::<_, BoxError>(())).unwrap(),
            expected
        );
    }
    let open = "select from pg_stat_activity where datname = current_database() and state = 'idle in transaction'";
    wait_until("the rollback", LIMIT, || Ok(books.rows(open).is_empty())).unwrap();
}

#[test]
fn endless_blocking_work_times_out() {
    let books = Books::new();
    let hasty = BlockingDatabase::new(books.database.clone()).timeout(Duration::from_millis(50));
    let done = hasty.run(async |_| std::future::pending::<Result<(), OutboxError>>().await);
    assert!(matches!(done, Err(OutboxError::DatabaseSlow { .. })), "{done:?}");
}

#[test]
fn an_inbox_works_through_a_trait_object_and_in_a_spawned_task() {
    let books = Books::new();
    let both = books.blocking.run(async |client| {
        let inbox = Inbox::new("ledger");
        let store: Box<dyn InboxStore> = Box::new(client.transaction().await?);
        let first = inbox
            .answer_once_in(store, "a", async |_| Ok::<_, BoxError>(vec![1]))
            .await?;
        let mut other = books.database.connect().await?;
        let second = tokio::spawn(async move {
            inbox
                .answer_once(&mut other, "a", async |_| Ok::<_, OutboxError>(vec![2]))
                .await
        });
        Ok::<_, BoxError>([first, second.await??])
    });
    assert_eq!(both.unwrap(), [[1], [1]]);
}

/// Sends a mail for every call, and loses the response.
#[derive(Clone, Default)]
struct Mailer {
    sent: Arc<Mutex<Vec<String>>>,
    can_be_asked: bool,
}

#[async_trait::async_trait]
impl Provider for Mailer {
    type Request = u8;
    type Answer = String;

    async fn call(&self, key: &str, _: &u8) -> Result<String, ProviderError> {
        self.sent.lock().unwrap().push(key.to_owned());
        Err(ProviderError::Unknown("no answer".to_owned()))
    }

    async fn look_up(&self, key: &str) -> Result<Option<String>, ProviderError> {
        match self.can_be_asked {
            true => Ok(self.sent.lock().unwrap().iter().find(|sent| *sent == key).cloned()),
            false => Err(ProviderError::NotDone("the search is down".to_owned())),
        }
    }

    fn knows_keys(&self) -> bool {
        false
    }
}

#[test]
fn keyless_provider_is_not_retried_and_reconciles_despite_a_backlog() {
    let (books, mailer) = (Books::new(), Mailer::default());
    // As many unexecuted calls as one reconciliation checks.
    books.rows("insert into streams_attempt select 'mail', n::text, '' from generate_series(1, 1000) as n");
    let blind = Calls::new("mail", mailer.clone(), CallSettings::default());
    let unknown = books
        .blocking
        .run(async |client| blind.call(client, "welcome", &1).await);
    assert!(
        matches!(unknown, Err(CallError::Unknown { tries: 3, .. })),
        "{unknown:?}"
    );

    let seeing = Calls::new(
        "mail",
        Mailer {
            can_be_asked: true,
            ..mailer.clone()
        },
        CallSettings::default(),
    );
    let reconcile = || {
        books
            .blocking
            .run(async |client| seeing.reconcile(client, Duration::ZERO).await)
            .unwrap()
    };
    assert_eq!([reconcile(), reconcile()], [0, 1]);
    let known = books
        .blocking
        .run(async |client| blind.call(client, "welcome", &1).await);
    assert_eq!(known.unwrap(), "welcome");
    assert_eq!(*mailer.sent.lock().unwrap(), ["welcome"]);
}

/// Returns the number of concurrent calls. Each lasts for a database round trip, during which the others can run.
struct Crowd(Arc<()>, streams_outbox::Database);

#[async_trait::async_trait]
impl Provider for Crowd {
    type Request = u8;
    type Answer = usize;

    async fn call(&self, _: &str, _: &u8) -> Result<usize, ProviderError> {
        let running = Arc::clone(&self.0);
        self.1.connect().await.unwrap();
        Ok(Arc::strong_count(&running) - 2)
    }
}

#[test]
fn concurrent_calls_keep_to_the_limit_and_cannot_share_a_key() {
    let books = Books::new();
    let settings = CallSettings {
        concurrency: 1,
        ..CallSettings::default()
    };
    let calls = Calls::new("crowd", Crowd(Arc::default(), books.database.clone()), settings);
    let answers = books.blocking.run(async |client| {
        Ok::<_, OutboxError>(tokio::join!(
            calls.call(client, "a", &1),
            calls.call(client, "a", &2),
            calls.call(client, "b", &1)
        ))
    });
    use CallError::KeyReused;
    assert!(
        matches!(
            answers,
            Ok((Ok(0), Err(KeyReused(_)), Ok(0)) | (Err(KeyReused(_)), Ok(0), Ok(0)))
        ),
        "{answers:?}"
    );
}

/// Returns an infinite rate for its first call, and zero for later ones.
#[derive(Default)]
struct Rates(Mutex<bool>);

#[async_trait::async_trait]
impl Provider for Rates {
    type Request = serde_json::Value;
    type Answer = Option<f64>;

    async fn call(&self, _: &str, _: &serde_json::Value) -> Result<Option<f64>, ProviderError> {
        let was_called = std::mem::replace(&mut *self.0.lock().unwrap(), true);
        Ok(Some(if was_called { 0.0 } else { f64::INFINITY }))
    }
}

#[test]
fn a_request_with_a_new_optional_field_gets_the_stored_answer_unchanged() {
    use serde_json::json;
    let (books, calls) = (
        Books::new(),
        Calls::new("rates", Rates::default(), CallSettings::default()),
    );
    let call = |key, request| {
        books
            .blocking
            .run(async |client| calls.call(client, key, &request).await)
    };
    for request in [
        json!({"cents": 7}),
        json!({"cents": 7}),
        json!({"cents": 7, "note": null}),
    ] {
        assert_eq!(call("a", request).unwrap(), Some(f64::INFINITY));
    }
    let other = call("a", json!({"cents": 7, "note": "x"}));
    assert!(matches!(other, Err(CallError::KeyReused(_))), "{other:?}");
    // An open attempt whose digest includes a null field.
    books.rows(r#"insert into streams_attempt select 'rates', 'b', sha256('{"note":null}')"#);
    assert_eq!(call("b", json!({"note": null})).unwrap(), Some(0.0));
}

#[test]
fn relay_reports_unsent_age_and_purges_only_old_sent_events() {
    let (service, books) = (Service::new("house", &["out"], 1), Books::new());
    for id in ["unsent", "old", "recent"] {
        let event = OutboxEvent::new(id, service.topic("out"));
        books.blocking.run(async |client| event.append(client).await).unwrap();
    }
    books.rows("update streams_outbox set created_at = now() - interval '9 days', timestamp_ms = extract(epoch from now()) * 1000");
    books.rows("update streams_outbox set status = 'sent', sent_at = now() - interval '8 days' where event_id = 'old'");
    books.rows(
        "update streams_outbox set status = 'sent', sent_at = now() - interval '6 days' where event_id = 'recent'",
    );
    let config = RelayConfig::new(&service.id, books.database.clone(), &service.bootstrap);

    let recorder = PrometheusRecorder::new(PrometheusOptions::default());
    metrics::with_local_recorder(&recorder, || RelayWorker::new(&config).unwrap().step().unwrap());
    let page = recorder.render();
    let age = page
        .lines()
        .find(|line| line.starts_with("kafka_streams_outbox_oldest_unsent_age"));
    let age_s: f64 = age.unwrap().rsplit(' ').next().unwrap().parse().unwrap();
    assert_eq!((age_s / 86_400.0).round(), 9.0);

    let _relay = Relay::start(&config).unwrap();
    let kept = || books.map::<String>("select event_id, status from streams_outbox");
    wait_until("the clean-up", LIMIT, || {
        Ok(books.has_sent_all() && !kept().contains_key("old"))
    })
    .unwrap();
    assert!(kept().keys().eq(["recent", "unsent"]));
}

#[test]
fn unstorable_key_is_a_record_error_not_an_outage() {
    let (books, mailer) = (Books::new(), Mailer::default());
    let calls = Calls::new("mail", mailer.clone(), CallSettings::default());
    for key in ["a\0".to_owned(), "k".repeat(10_000)] {
        let called = books.blocking.run(async |client| calls.call(client, &key, &1).await);
        assert!(matches!(called, Err(CallError::BadKey)), "{called:?}");
    }
    assert!(mailer.sent.lock().unwrap().is_empty());
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn connecting_to_a_silent_server_times_out() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = silent.local_addr().unwrap().port();
    let database = streams_outbox::Database::new(&format!("host=127.0.0.1 port={port} user=u connect_timeout=1"));
    let done = BlockingDatabase::new(database.unwrap()).run(async |_| Ok::<_, OutboxError>(()));
    let error = done.unwrap_err().to_string();
    assert!(error.contains("connecting"), "{error}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn server_releases_the_locks_of_a_frozen_client() {
    let books = Books::new();
    let frozen = BlockingDatabase::new(books.database.clone()).timeout(Duration::from_secs(5));
    let mut freed = false;
    let _ = frozen.run(async |client| {
        client.batch_execute("begin; select pg_advisory_xact_lock(7)").await?;
        let is_free = || Ok(!books.rows("select where pg_try_advisory_xact_lock(7)").is_empty());
        freed = std::thread::scope(|scope| {
            scope
                .spawn(|| wait_until("the lock", LIMIT, is_free))
                .join()
                .unwrap()
                .is_ok()
        });
        Ok::<_, BoxError>(())
    });
    assert!(freed);
}
