//! The released commands, settings, metrics and HTTP routes still exist (docs/compatibility.md). Additions pass.

#[path = "../../examples/release/interface.rs"]
mod interface;

use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;

use serde_json::Value;
use streams_dsl::{KafkaStreams, ProcessingGuarantee, ProcessingOrder, StreamsBuilder, StreamsConfig};
use streams_http::{PrometheusRecorder, StateServer};
use streams_tests::project_file;

/// The settings that the changelog's next section says to delete, and those whose new default it explains.
const CHANGED_SETTINGS: [&str; 0] = [];

/// Returns one of the latest release's lists.
fn fixture(file: &str) -> String {
    std::fs::read_to_string(project_file(&format!("tests/compatibility/fixtures/interface/{file}"))).unwrap()
}

fn assert_kept(file: &str, exists: impl Fn(&str) -> bool) {
    assert_all_exist(&fixture(file), exists);
}

fn assert_all_exist(released: &str, exists: impl Fn(&str) -> bool) {
    assert!(released.lines().count() > 20, "the list is incomplete: {released}");
    let missing: Vec<&str> = released.lines().filter(|line| !exists(line)).collect();
    assert!(missing.is_empty(), "released but removed or changed: {missing:#?}");
}

#[test]
fn released_commands_and_flags_exist() {
    let current = interface::commands();
    assert_kept("commands.txt", |line| current.contains(line));
    // This flag is hidden, so the lists lack it.
    assert_eq!(
        streams_cli::ask(["--rolling-deploys", "completions", "bash"], None).exit_code,
        0
    );
}

#[test]
fn released_flags_and_defaults_of_app_and_billing_exist() {
    let current = interface::app_flags(Path::new(env!("CARGO_BIN_EXE_tutorial")));
    assert_kept("app-flags.txt", |line| current.contains(line));

    let app = streams_app::App::new("billing", StreamsBuilder::new().build());
    let config = app.args(streams_app::AppArgs::default()).config().unwrap();
    assert_eq!(config.application_id, "billing");
    assert_eq!(config.state_dir, Path::new("billing-state"));
    assert_eq!(config.processing_order, ProcessingOrder::EventTime);
    assert_eq!(config.processing_guarantee, ProcessingGuarantee::ExactlyOnceV2);
}

/// Exit code 1 needs a broker; the crash tests' `compatibility` module checks it.
#[test]
fn commands_exit_with_0_on_success_and_2_on_failure() {
    let empty = tempfile::tempdir().unwrap();
    let empty = empty.path().to_str().unwrap();
    let calls: [(&[&str], u8); 7] = [
        (&["--help"], 0),
        (&["--version"], 0),
        (&["completions", "bash"], 0),
        (&[], 2),
        (&["no-such-command"], 2),
        (&["lag", "--no-such-flag"], 2),
        (&["state", "--application-id", "app", "--state-dir", empty], 2),
    ];
    for (arguments, exit_code) in calls {
        let printed = streams_cli::ask(arguments.iter().copied(), None);
        assert_eq!(printed.exit_code, exit_code, "{arguments:?}: {printed:?}");
    }
}

#[test]
fn released_settings_keep_their_types_and_defaults() {
    let current = interface::settings();
    let has_changed = |line: &str| CHANGED_SETTINGS.contains(&line.split(' ').next().unwrap());
    assert_kept("settings.txt", |line| current.contains(line) || has_changed(line));
    assert_kept("client-settings.txt", interface::accepts_client_setting);
    assert!(!interface::accepts_client_setting("no.such.setting"));
}

#[test]
fn released_metrics_keep_their_kinds_units_and_labels() {
    let current = interface::metrics();
    let words = |line: &str| line.split([' ', ',']).map(str::to_owned).collect::<BTreeSet<_>>();
    let current: Vec<_> = current.iter().map(|line| words(line)).collect();
    assert_kept("metrics.txt", |line| {
        let released = words(line);
        current.iter().any(|metric| metric.is_superset(&released))
    });
}

/// These metrics are in no table, so the test finds them in the source of their crate.
#[test]
fn released_metrics_of_other_crates_exist() {
    let of_outbox = sources(&project_file("streams-outbox/src"));
    for (kind, name, label) in [
        ("counter", "outbox_failures_total", "outbox"),
        ("counter", "outbox_sent_total", "outbox"),
        ("gauge", "outbox_oldest_unsent_age", "outbox"),
        ("gauge", "outbox_stuck", "outbox"),
        ("gauge", "provider_breaker", "provider"),
    ] {
        let call = format!("{kind}!(\"kafka_streams_{name}\",\"{label}\"=>");
        assert!(of_outbox.contains(&call), "{call}");
    }
    let of_metering = sources(&project_file("streams-metering/src"));
    assert!(of_metering.contains(r#"counter!("metering-events-total","outcome"=>"#));
    for outcome in [
        "received",
        "billed",
        "duplicate",
        "rejected",
        "correction",
        "held",
        "released",
    ] {
        assert!(of_metering.contains(&format!("counter(\"{outcome}\")")), "{outcome}");
    }
    let recorder = PrometheusRecorder::new(streams_http::PrometheusOptions::default().max_series(1));
    metrics::with_local_recorder(&recorder, || {
        metrics::counter!("first").increment(1);
        metrics::counter!("second").increment(1);
    });
    assert!(recorder.render().contains("kafka_streams_series_refused_total"));
}

/// Returns the Rust source under a directory, without whitespace.
fn sources(path: &Path) -> String {
    if path.is_dir() {
        let entries = std::fs::read_dir(path).unwrap();
        return entries.map(|entry| sources(&entry.unwrap().path())).collect();
    }
    std::fs::read_to_string(path).unwrap().split_whitespace().collect()
}

#[test]
fn released_http_routes_exist() {
    let builder = StreamsBuilder::new();
    builder.stream::<String, i64>("in").group_by_key().count("counts");
    let state = tempfile::tempdir().unwrap();
    // The instance is never started, so it connects to nothing.
    let config = StreamsConfig::new("app", "unused:9092").state_dir(state.path());
    let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
    let server = StateServer::of(&streams).metrics(PrometheusRecorder::default());
    let server = server.application("other", StateServer::of(&streams));
    let server = server.listen_on_loopback(0).unwrap();
    let is_routed = |route| !matches!(status(server.address(), route), 404 | 405);
    for route in [
        "GET /",
        "GET /started",
        "GET /live",
        "GET /ready",
        "GET /metrics",
        "GET /status",
        "GET /status.json",
        "GET /operations",
        "POST /operations",
        "GET /topology.lock",
        "GET /stores",
        "GET /stores/counts",
        "POST /stores/counts/ask",
        "GET /other/stores",
    ] {
        assert!(is_routed(route), "{route}");
    }
    assert!(!is_routed("GET /no-such-route") && !is_routed("DELETE /stores"));
}

/// The crash tests compare the service's responses with the current description.
#[test]
fn released_billing_routes_keep_their_parameters_and_fields() {
    let current = std::fs::read_to_string(project_file("streams-billing/src/api/openapi.json")).unwrap();
    let current = openapi_facts(&current.parse().unwrap());
    let released = openapi_facts(&fixture("openapi.json").parse().unwrap());
    assert_all_exist(&released.join("\n"), |fact| current.iter().any(|it| it == fact));
}

/// Returns the path to each value, without the texts. Elements of a list are identified by their name, if they have one.
fn openapi_facts(value: &Value) -> Vec<String> {
    let children: Vec<(&str, &Value)> = match value {
        Value::Object(fields) => fields.iter().map(|(name, field)| (name.as_str(), field)).collect(),
        Value::Array(items) => Vec::from_iter(items.iter().map(|item| (item["name"].as_str().unwrap_or("-"), item))),
        _ => return vec![value.to_string()],
    };
    let pinned = children
        .into_iter()
        .filter(|(name, _)| !["description", "summary"].contains(name));
    let facts = |(name, child)| {
        openapi_facts(child)
            .into_iter()
            .map(move |fact| format!("{name} {fact}"))
    };
    pinned.flat_map(facts).collect()
}

fn status(address: SocketAddr, route: &str) -> u16 {
    let mut stream = TcpStream::connect(address).unwrap();
    let request = format!("{route} HTTP/1.0\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
    stream.write_all(request.as_bytes()).unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response.split(' ').nth(1).unwrap().parse().unwrap()
}
