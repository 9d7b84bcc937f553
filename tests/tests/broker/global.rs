//! Global tables across restarts: rows deleted during the downtime are removed, and a different topic with the same
//! name is rejected.

use std::time::Duration;

use streams_core::Error;
use streams_core::kafka::apply_change;
use streams_core::operations::Change;
use streams_dsl::{KafkaStreams, State, StreamsBuilder, StreamsConfig};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::{broker, topic, topic_with, unique};
use tempfile::TempDir;

const LIMIT: Duration = Duration::from_secs(120);

struct Application {
    id: String,
    input: String,
    output: String,
    prices: String,
    state: TempDir,
}

impl Application {
    fn new(name: &str, configs: &[(&str, &str)]) -> Self {
        let prices = topic_with(&format!("{name}-prices"), 1, configs);
        broker()
            .produce(&prices, ["a", "b"].map(|key| NewRecord::new(key, "old")))
            .unwrap();
        Application {
            id: unique(name),
            input: topic(&format!("{name}-in"), 1),
            output: topic(&format!("{name}-out"), 1),
            prices,
            state: TempDir::new().unwrap(),
        }
    }

    fn streams(&self) -> KafkaStreams {
        let builder = StreamsBuilder::new();
        let prices = builder.global_table::<String, String>(&self.prices);
        builder
            .stream::<String, String>(&self.input)
            .join_global(&prices, |key, _| key.clone(), |_, _, price| price.clone())
            .to(&self.output);
        let config = StreamsConfig::from_properties([
            ("application.id", self.id.as_str()),
            ("bootstrap.servers", broker().bootstrap()),
            ("state.dir", self.state.path().to_str().unwrap()),
            ("processing.guarantee", "exactly_once_v2"),
        ]);
        KafkaStreams::new(builder.build().unwrap(), config.unwrap()).unwrap()
    }

    /// Starts the application, looks up each key's price, and closes it. Returns the results for the keys that have a
    /// price.
    fn prices_of(&self, keys: &[&str], found: usize) -> Vec<(String, String)> {
        let before = broker().collect(&self.output).unwrap().len();
        let streams = self.streams();
        streams.start().unwrap();
        assert!(streams.wait_for(LIMIT, |state| state == State::Running));
        let asked = keys.iter().map(|key| NewRecord::new(*key, "?"));
        broker().produce(&self.input, asked).unwrap();
        let all = broker()
            .collector()
            .wait_for_count(&self.output, before + found, LIMIT)
            .unwrap();
        assert!(streams.close(LIMIT));
        let text = |bytes: &Option<Vec<u8>>| String::from_utf8(bytes.clone().unwrap()).unwrap();
        all[before..].iter().map(|r| (text(&r.key), text(&r.value))).collect()
    }
}

fn pairs(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
    pairs
        .iter()
        .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()))
        .collect()
}

/// With a `delete.retention.ms` of one millisecond every lagging store is too old; with one day none is.
#[test]
fn rule_2_4b_global_row_deleted_during_downtime_is_removed() {
    for (name, retention) in [("global-old", "1"), ("global-young", "86400000")] {
        let app = Application::new(
            name,
            &[("cleanup.policy", "compact"), ("delete.retention.ms", retention)],
        );
        assert_eq!(
            app.prices_of(&["a", "b"], 2),
            pairs(&[("a", "old"), ("b", "old")]),
            "{name}"
        );
        let changes = [NewRecord::tombstone("a"), NewRecord::new("c", "new")];
        broker().produce(&app.prices, changes).unwrap();
        let found = app.prices_of(&["a", "b", "c"], 2);
        assert_eq!(found, pairs(&[("b", "old"), ("c", "new")]), "{name}");
        // Nothing has changed, so it keeps its state.
        assert_eq!(app.prices_of(&["c"], 1), pairs(&[("c", "new")]), "{name}");
    }
}

#[test]
fn rule_2_4c_recreated_global_topic_is_rejected_and_reported() {
    let app = Application::new("global-remade", &[("cleanup.policy", "compact")]);
    assert_eq!(app.prices_of(&["a"], 1), pairs(&[("a", "old")]));
    broker().topics().delete(&app.prices).unwrap();
    broker()
        .create_topic(&app.prices, 1, &[("cleanup.policy", "compact")])
        .unwrap();
    let fill = (0..10).map(|at| NewRecord::new(format!("key-{at}"), "another"));
    broker().produce(&app.prices, fill).unwrap();
    let streams = app.streams();
    let error = streams.start().unwrap_err();
    assert!(matches!(*error, Error::TaskCorrupted { .. }), "{error}");
    assert!(error.to_string().contains(&app.prices), "{error}");

    assert!(error.to_string().contains("delete the local state"), "{error}");
    drop(streams);
    std::fs::remove_dir_all(app.state.path().join(&app.id)).unwrap();
    assert_eq!(app.prices_of(&["key-1"], 1), pairs(&[("key-1", "another")]));
}

#[test]
fn rule_2_4c_recreated_global_topic_stops_running_instance() {
    let mut app = Application::new("global-remade-running", &[]);
    // Empty, so that the consumer's offset is also valid in the new topic and causes no error.
    app.prices = topic("global-remade-running-empty", 1);
    let streams = app.streams();
    streams.start().unwrap();
    assert!(streams.wait_for(LIMIT, |state| state == State::Running));
    broker().topics().delete(&app.prices).unwrap();
    broker().create_topic(&app.prices, 1, &[]).unwrap();
    assert!(streams.wait_for(LIMIT, |state| state == State::Error));
    let error = streams.error().unwrap().to_string();
    assert!(error.contains(&app.prices), "{error}");
}

#[test]
fn handler_changed_at_runtime_applies_to_global_tables() {
    let app = Application::new("global-handler", &[]);
    let streams = app.streams();
    streams.start().unwrap();
    let change = Change::Handler {
        key: "deserialization.exception.handler".to_owned(),
        value: "LogAndContinueExceptionHandler".to_owned(),
    };
    apply_change(&streams, &change).unwrap();
    let rows = [NewRecord::new("no text", [0xff]), NewRecord::new("c", "new")];
    broker().produce(&app.prices, rows).unwrap();
    let is_priced = || {
        assert!(streams.error().is_none(), "{:?}", streams.error());
        broker().produce(&app.input, [NewRecord::new("c", "?")])?;
        Ok(!broker().collect(&app.output)?.is_empty())
    };
    wait_until("the row behind the bad one", LIMIT, is_priced).unwrap();
    assert!(streams.close(LIMIT));
}
