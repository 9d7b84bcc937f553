//! Shared by the tests of external effects: a service with topics, a database and a state directory, run as a process
//! that can be killed.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use streams_core::runtime::RuntimeSettings;
use streams_dsl::{BoxError, KafkaStreams, State, StreamsConfig};
use streams_outbox::{BlockingDatabase, Database};
use streams_testkit::{ChildApp, Isolation, NewRecord, Record, RunningApp, wait_until};
use streams_tests::postgres::{Postgres, postgres};
use streams_tests::{broker, unique};
use tokio_postgres::types::FromSqlOwned;

pub(crate) const LIMIT: Duration = Duration::from_secs(90);

/// A dedicated database with the tables of `streams-outbox`.
pub(crate) struct Books {
    pub(crate) blocking: BlockingDatabase,
    pub(crate) database: Database,
    connection: String,
    _server: Arc<Postgres>,
}

impl Books {
    pub(crate) fn new() -> Self {
        let server = postgres();
        let connection = server.database("books");
        let database = Database::new(&connection).unwrap();
        let blocking = BlockingDatabase::new(database.clone()).timeout(LIMIT);
        blocking.run(async |_| database.migrate().await).unwrap();
        Books {
            blocking,
            database,
            connection,
            _server: server,
        }
    }

    pub(crate) fn rows(&self, sql: &str) -> Vec<tokio_postgres::Row> {
        self.blocking
            .run(async |client| Ok::<_, BoxError>(client.query(sql, &[]).await?))
            .unwrap()
    }

    /// The second column by the first, which has to be unique.
    pub(crate) fn map<T: FromSqlOwned>(&self, sql: &str) -> BTreeMap<String, T> {
        each_once(self.rows(sql).iter().map(|row| (row.get(0), row.get(1))))
    }

    pub(crate) fn has_sent_all(&self) -> bool {
        self.rows("select from streams_outbox where status <> 'sent'")
            .is_empty()
    }
}

pub(crate) fn each_once<T>(pairs: impl IntoIterator<Item = (String, T)>) -> BTreeMap<String, T> {
    let mut map = BTreeMap::new();
    for (key, value) in pairs {
        assert!(map.insert(key.clone(), value).is_none(), "{key} is there twice");
    }
    map
}

/// The service, as both the test and its child know it.
pub(crate) struct Service {
    pub(crate) id: String,
    pub(crate) bootstrap: String,
    pub(crate) folder: PathBuf,
    _owned: Option<tempfile::TempDir>,
}

impl Service {
    pub(crate) fn new(name: &str, topics: &[&str], partitions: i32) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let service = Service {
            id: unique(name),
            bootstrap: broker().bootstrap().to_owned(),
            folder: folder.path().to_owned(),
            _owned: Some(folder),
        };
        for topic in topics {
            broker().create_topic(&service.topic(topic), partitions, &[]).unwrap();
        }
        service
    }

    pub(crate) fn child(&self, test: &str, books: Option<&Books>) -> ChildApp {
        let child = ChildApp::this_test(test).unwrap().env("SHOP_ID", &self.id);
        let child = child
            .env("SHOP_KAFKA", &self.bootstrap)
            .env("SHOP_FOLDER", &self.folder);
        child.env("SHOP_DATABASE", books.map_or("", |books| &books.connection))
    }

    /// In the child.
    pub(crate) fn of_parent() -> (Self, Database) {
        tracing_subscriber::fmt().with_ansi(false).init();
        let told = |name| std::env::var(name).unwrap();
        let service = Service {
            id: told("SHOP_ID"),
            bootstrap: told("SHOP_KAFKA"),
            folder: told("SHOP_FOLDER").into(),
            _owned: None,
        };
        (service, Database::new(&told("SHOP_DATABASE")).unwrap())
    }

    pub(crate) fn topic(&self, short: &str) -> String {
        format!("{}.{short}", self.id)
    }

    pub(crate) fn config(&self) -> StreamsConfig {
        StreamsConfig::new(&self.id, &self.bootstrap).state_dir(self.folder.join("state"))
    }

    /// A transaction stays open until the code requests a commit, so a test knows which work a fault affects.
    pub(crate) fn config_without_timed_commits(&self) -> StreamsConfig {
        let config = self.config().commit_adaptive(false).commit_interval_ms(400_000);
        config.property("transaction.timeout.ms", "900000").unwrap()
    }

    /// Waits until the brokers have a record of this key, committed or not.
    pub(crate) fn wait_sent(&self, topic: &str, key: &str) -> streams_testkit::Result<Vec<Record>> {
        let all = broker().collector().isolation(Isolation::ReadUncommitted);
        all.wait_until(&self.topic(topic), LIMIT, |records| {
            records.iter().any(|record| record.key_text() == key)
        })
    }

    /// Everything that is committed, once there are at least `count` records.
    pub(crate) fn committed(&self, topic: &str, count: usize) -> Vec<Record> {
        broker()
            .collector()
            .wait_for_count(&self.topic(topic), count, LIMIT)
            .unwrap();
        broker().collect(&self.topic(topic)).unwrap()
    }

    pub(crate) fn wait_consumed(&self, running: &RunningApp) {
        let (topics, input) = (broker().topics(), self.topic("in"));
        let mut ends = topics.end_offsets(&input).unwrap();
        ends.retain(|_, end| *end > 0);
        let consumed = || {
            let committed = topics.committed_offsets(&self.id, &input)?;
            Ok(ends
                .iter()
                .all(|(partition, end)| committed.get(partition) == Some(end)))
        };
        or_log(wait_until("the whole input to be committed", LIMIT, consumed), running);
    }
}

/// Adds a header to each record whose key starts with `first`, large enough that its output is sent before the commit.
pub(crate) fn input(key: &str, value: &[u8]) -> NewRecord {
    let padding_bytes = if key.starts_with("first") {
        RuntimeSettings::default().send_bytes
    } else {
        0
    };
    NewRecord::new(key, value).header("padding", vec![0; padding_bytes])
}

/// On an error, panics with the process's output.
pub(crate) fn or_log<T>(result: streams_testkit::Result<T>, running: &RunningApp) -> T {
    result.unwrap_or_else(|error| panic!("{error}; the process printed:\n{}", running.lines().join("\n")))
}

pub(crate) fn run_until_killed(streams: &KafkaStreams) {
    streams.wait_for(Duration::MAX, State::is_final);
    panic!("it has ended by itself: {:?}", streams.error());
}
