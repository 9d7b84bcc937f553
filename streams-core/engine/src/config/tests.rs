#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic)]

mod client_settings;

use std::collections::BTreeMap;

use super::clients::Client;
use super::parse::RENAMED;
use super::table::{Class, TABLE};
use super::*;
use crate::config;

const GOLDEN: &str = include_str!("../golden-formats.json");

fn config() -> StreamsConfig {
    StreamsConfig::new("app", "localhost:9092").state_dir("/var/lib/app")
}

fn parsed(pairs: &[(&str, &str)]) -> Result<StreamsConfig, ConfigError> {
    let required = [
        ("application.id", "app"),
        ("bootstrap.servers", "localhost:9092"),
        ("state.dir", "/var/lib/app"),
    ];
    StreamsConfig::from_properties(required.iter().chain(pairs).copied())
}

fn warnings(pairs: &[(&str, &str)]) -> Vec<String> {
    parsed(pairs)
        .unwrap()
        .validate()
        .unwrap()
        .iter()
        .map(ToString::to_string)
        .collect()
}

fn properties(config: &StreamsConfig, client: Client) -> BTreeMap<String, String> {
    config
        .build(client, &ClientIds::new(config, "p"), 1)
        .into_properties()
        .into_iter()
        .collect()
}

fn with(pairs: &[(&str, &str)], client: Client) -> BTreeMap<String, String> {
    properties(&parsed(pairs).unwrap(), client)
}

#[test]
fn every_key_and_default_of_java_is_in_the_table() {
    let golden: serde_json::Value = serde_json::from_str(GOLDEN).unwrap();
    let configs = golden["configs"].as_array().unwrap();
    assert_eq!(configs.len(), 79);
    for java in configs {
        let name = java["name"].as_str().unwrap();
        let key = table::find(name).unwrap_or_else(|| panic!("{name} is missing"));
        let default = java["default"].as_str().unwrap_or("null");
        let default = match default.strip_prefix("class ") {
            Some(class) => class.rsplit('.').next().unwrap(),
            None => default,
        };
        assert_eq!(key.java_default, Some(default), "default of {name}");
        assert_eq!(
            format!("{:?}", key.value_type).to_uppercase(),
            java["type"].as_str().unwrap().replace("STRING", "TEXT"),
            "{name}"
        );
    }
    let javas = TABLE.iter().filter(|key| key.java_default.is_some()).count();
    assert_eq!(
        javas,
        configs.len(),
        "the table claims a key of Java that Java does not have"
    );
}

#[test]
fn every_supported_key_has_a_field_with_the_listed_default() {
    let fresh = StreamsConfig::new("", "");
    for key in TABLE.iter().filter(|key| key.class == Class::Honoured) {
        if RENAMED.iter().any(|(old, _)| *old == key.name) {
            continue;
        }
        let field = FIELDS
            .iter()
            .find(|field| field.key == key.name)
            .unwrap_or_else(|| panic!("{}", key.name));
        let default = key.default.or(key.java_default).unwrap();
        if key.name == "commit.interval.ms" {
            assert_eq!(default, fresh.effective_commit_interval_ms().to_string());
        } else if (field.get)(&fresh) == "null" || default == "<required>" {
            assert!(
                default.is_empty() || default == "<required>" || default.contains(' ') || default == "null",
                "{}",
                key.name
            );
        } else {
            let mut read = StreamsConfig::new("", "");
            (field.set)(&mut read, default).unwrap();
            assert!(
                read == fresh,
                "{}: the table says {default}, the field {}",
                key.name,
                (field.get)(&fresh)
            );
        }
    }
    for field in FIELDS {
        assert_eq!(
            table::find(field.key).map(|key| key.class),
            Some(Class::Honoured),
            "{}",
            field.key
        );
    }
}

#[test]
fn java_defaults_of_supported_keys_are_accepted() {
    for key in TABLE
        .iter()
        .filter(|key| key.java_default.is_some_and(|default| default != "<required>"))
    {
        let not_built = ["commit.interval.ms"].contains(&key.name);
        let result = parsed(&[(key.name, key.java_default.unwrap())]);
        assert_eq!(result.is_err(), not_built, "{}: {result:?}", key.name);
    }
}

#[test]
fn config_keys_are_unique() {
    let mut names: Vec<_> = TABLE.iter().map(|key| key.name).collect();
    names.sort_unstable();
    assert!(names.windows(2).all(|pair| pair[0] != pair[1]));
    let mut names: Vec<_> = client_keys::CLIENT_KEYS.iter().map(|key| key.name).collect();
    names.sort_unstable();
    assert!(names.windows(2).all(|pair| pair[0] != pair[1]));
}

#[test]
fn the_page_is_up_to_date() {
    expect_test::expect_file!["../../.docs/configuration.md"].assert_eq(&render_documentation());
}

#[test]
fn properties_and_setters_produce_equal_configs() {
    let pairs = [
        ("commit.interval.ms", "50"),
        ("num.stream.threads", "3"),
        ("client.id", "c"),
        ("commit.adaptive", "false"),
    ];
    let set = config()
        .commit_interval_ms(50)
        .num_stream_threads(3)
        .client_id("c")
        .commit_adaptive(false);
    assert!(parsed(&pairs).unwrap() == set);
}

#[test]
fn unknown_key_error_suggests_the_nearest_key() {
    for (wrong, near) in [
        ("comit.interval.ms", "commit.interval.ms"),
        ("consumer.max.pol.records", "consumer.max.poll.records"),
        ("main.consumer.fetch.min.byte", "main.consumer.fetch.min.bytes"),
        (
            "producer.queue.buffering.max.mesages",
            "producer.queue.buffering.max.messages",
        ),
    ] {
        let error = parsed(&[(wrong, "1")]).unwrap_err();
        assert_eq!(error.0.len(), 1);
        assert!(
            error
                .to_string()
                .contains(&format!("{wrong}: unknown setting; did you mean `{near}`?")),
            "{error}"
        );
    }
}

#[test]
fn all_config_errors_are_reported_together() {
    let error = StreamsConfig::from_properties([
        ("bootstrap.servers", "nowhere"),
        ("num.stream.threads", "0"),
        ("commit.interval.ms", "soon"),
        ("what.is.this.supposed.to.be", "1"),
        ("processing.guarantee", "at_least_twice"),
        ("group.protocol", "paxos"),
        ("topology.optimization", "some"),
        ("producer.max.in.flight.requests.per.connection", "6"),
        ("consumer.interceptor.classes", "x.Y"),
    ])
    .unwrap_err();
    let mut keys: Vec<_> = error.0.iter().map(|problem| problem.key.as_str()).collect();
    keys.sort_unstable();
    assert_eq!(
        keys,
        [
            "application.id",
            "bootstrap.servers",
            "commit.interval.ms",
            "consumer.interceptor.classes",
            "group.protocol",
            "max.in.flight.requests.per.connection",
            "num.stream.threads",
            "processing.guarantee",
            "topology.optimization",
            "what.is.this.supposed.to.be",
        ]
    );
}

#[test]
fn a_commit_interval_must_be_below_the_transaction_timeout() {
    assert!(parsed(&[("commit.interval.ms", "30000")]).is_err());
    assert!(parsed(&[("commit.interval.ms", "29999")]).is_ok());
    assert!(
        parsed(&[
            ("commit.interval.ms", "30000"),
            ("producer.transaction.timeout.ms", "30001")
        ])
        .is_ok()
    );
}

#[test]
fn a_segment_must_hold_a_batch() {
    assert!(parsed(&[("topic.segment.bytes", "100"), ("producer.batch.size", "101")]).is_err());
    assert!(parsed(&[("topic.segment.bytes", "101"), ("producer.batch.size", "101")]).is_ok());
}

#[test]
fn environment_variables_map_to_config_keys() {
    let variables = [
        ("STREAMS_APPLICATION_ID", "app"),
        ("STREAMS_BOOTSTRAP_SERVERS", "localhost:9092"),
        ("STREAMS_MAIN_CONSUMER_FETCH_MIN_BYTES", "7"),
        ("STREAMS_RACK_AWARE_ASSIGNMENT_TRAFFIC_COST", "1"),
        ("PATH", "/bin"),
    ];
    let config = StreamsConfig::from_env(variables.map(|(name, value)| (name.to_owned(), value.to_owned()))).unwrap();
    assert_eq!(properties(&config, Client::Main)["fetch.min.bytes"], "7");
    assert!(
        config
            .validate()
            .unwrap()
            .iter()
            .any(|warning| warning.key == "rack.aware.assignment.traffic_cost")
    );
}

#[test]
fn with_env_overrides_programmatic_settings() {
    let config = || {
        StreamsConfig::new("app", "localhost:9092")
            .num_stream_threads(2)
            .poll_ms(7)
    };
    let env = |name: &str, value: &str| [(name.to_owned(), value.to_owned())];
    let changed = config().with_env(env("STREAMS_NUM_STREAM_THREADS", "4")).unwrap();
    assert_eq!(changed, config().num_stream_threads(4));
    assert_eq!(config().with_env(env("PATH", "/bin")).unwrap(), config());
    let error = config().with_env(env("STREAMS_NUM_STREAM_THREAD", "4")).unwrap_err();
    assert!(
        error.to_string().contains("did you mean `num.stream.threads`?"),
        "{error}"
    );
    let error = config().with_env(env("STREAMS_APPLICATION_ID", "")).unwrap_err();
    assert!(error.to_string().contains("application.id"), "{error}");
}

#[test]
fn an_invalid_warm_up_setting_is_an_error() {
    let error = parsed(&[("max.warmup.replicas", "many")]).unwrap_err().to_string();
    assert!(
        error.contains("max.warmup.replicas") && error.contains("`many`"),
        "{error}"
    );
}

#[test]
fn keys_without_effect_warn_with_a_reason() {
    assert_eq!(
        warnings(&[
            ("rack.aware.assignment.strategy", "none"),
            ("default.key.serde", "null")
        ]),
        [""; 0]
    );
    let told = warnings(&[
        ("rack.aware.assignment.strategy", "min_traffic"),
        ("consumer.group.remote.assignor", "range"),
    ]);
    assert!(
        told[0].starts_with("rack.aware.assignment.strategy: has no effect: tasks are assigned"),
        "{told:?}"
    );
    assert!(
        told[1].starts_with("consumer.group.remote.assignor: has no effect"),
        "{told:?}"
    );
}

#[test]
fn the_new_name_wins_over_the_deprecated_one() {
    let both = parsed(&[("statestore.cache.max.bytes", "1"), ("cache.max.bytes.buffering", "2")]).unwrap();
    assert_eq!(both.statestore_cache_max_bytes, Some(1));
    assert_eq!(
        parsed(&[("cache.max.bytes.buffering", "2")])
            .unwrap()
            .statestore_cache_max_bytes,
        Some(2)
    );
}

#[test]
fn temporary_state_directory_causes_a_warning() {
    let warnings = StreamsConfig::new("app", "localhost:9092").validate().unwrap();
    assert_eq!(warnings.len(), 1);
    assert_eq!(warnings[0].key, "state.dir");
}

#[test]
fn settings_used_by_the_library_are_parsed() {
    let config = parsed(&[
        ("max.poll.records", "7"),
        ("main.consumer.auto.offset.reset", "latest"),
        ("consumer.max.poll.interval.ms", "8"),
        ("errors.dead.letter.queue.topic.name", "dlq"),
        (
            "processing.exception.handler",
            "org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler",
        ),
    ])
    .unwrap();
    assert_eq!(config::max_poll_interval_ms(&config), 8);
    assert_eq!(config::offset_reset(&config), OffsetReset::Latest);
    assert_eq!(config.processing_exception_handler, OnError::Continue);
    assert!(parsed(&[("production.exception.handler", "com.example.Mine")]).is_err());
}

#[test]
fn reset_by_duration_accepts_java_durations() {
    let reset = |text| parsed(&[("consumer.auto.offset.reset", text)]).map(|config| config::offset_reset(&config));
    for (text, ms) in [
        ("by_duration:PT1H", 3_600_000),
        ("by_duration:P2DT3M", 172_980_000),
        ("by_duration:pt0.25s", 250),
        ("by_duration:PT0S", 0),
    ] {
        let expected = OffsetReset::ByDuration(std::time::Duration::from_millis(ms));
        assert_eq!(reset(text).unwrap(), expected, "{text}");
        assert_eq!(OffsetReset::from_text(&expected.to_text()), Ok(expected));
    }
    for text in [
        "by_duration",
        "by_duration:",
        "by_duration:1h",
        "by_duration:-PT1H",
        "by_duration:P1M",
        "oldest",
    ] {
        let message = reset(text).unwrap_err().to_string();
        assert!(
            message.contains("auto.offset.reset") && message.contains("ISO 8601"),
            "{message}"
        );
    }
}

#[test]
fn test_environment_variables_are_not_settings() {
    let names = [
        "STREAMS_TEST_SEED",
        "STREAMS_TESTKIT_CHILD",
        "STREAMS_CRASH_ROUNDS",
        "STREAMS_POLL_MS",
    ];
    let found = super::env_properties(names.map(|name| (name.to_owned(), "7".to_owned())));
    assert_eq!(found, [("poll.ms".to_owned(), "7".to_owned())]);
    let keys = super::table::TABLE.iter().map(|key| key.name);
    assert_eq!(
        keys.filter(|key| key.starts_with("test") || key.starts_with("crash."))
            .count(),
        0
    );
}
