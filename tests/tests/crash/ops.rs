//! A real Prometheus scrapes a billing process and evaluates every panel and alert in `ops/`.

#[path = "ops/exits.rs"]
mod exits;

use std::collections::BTreeSet;
use std::time::Duration;

use streams_testkit::{ChildApp, NewRecord, wait_until};
use streams_tests::broker;
use streams_tests::ops::{metric_names, panels};
use streams_tests::prometheus::Prometheus;
use usage_billing::feed;

use crate::billing::APP;
use crate::scrape::{address, fed, serve};

const LIMIT: Duration = Duration::from_secs(120);

/// Panels that are empty because this application has no standby tasks.
const EMPTY: [&str; 1] = ["Standby lag"];
/// The metric of metering's panels and alerts, which `billing_service.rs` evaluates.
pub(crate) const PROBLEMS: &str = "kafka_streams_task_problems";

/// The alerts that fire in a healthy application because of the sample's deliberately corrupt input.
const FIRES: [&str; 3] = [
    "KafkaStreamsDeadLetters",
    "KafkaStreamsRecordErrors",
    "KafkaStreamsRecordsDropped",
];

/// The test sends the same departures again and again, so their windows may have closed.
/// The feed writes old data while the application runs, so any pause makes the next records out of order.
const MAY_FIRE: [&str; 2] = ["KafkaStreamsLateRecordsDropped", "KafkaStreamsOutOfOrderRecords"];

#[test]
fn every_panel_shows_something_and_only_the_damaged_records_fire_alerts() {
    let (prefix, names, fed) = fed(broker(), "ops");
    let state = tempfile::tempdir().unwrap();
    let app = ChildApp::this_test(APP).unwrap();
    let app = app
        .env("KAFKA_BOOTSTRAP", broker().bootstrap())
        .env("BILLING", serve(&prefix, state.path()));
    let mut running = app.start().unwrap();
    let prometheus = Prometheus::start(&[&address(&mut running)]);

    let rules = std::fs::read_to_string(streams_tests::project_file("ops/rules.yml")).unwrap();
    let mut missing: BTreeSet<(String, String)> = panels()
        .into_iter()
        .filter(|panel| !EMPTY.contains(&&*panel.title))
        .flat_map(|panel| {
            panel
                .expressions
                .into_iter()
                .map(move |expression| (panel.title.clone(), expression))
        })
        .chain(
            metric_names(&rules)
                .into_iter()
                .map(|name| ("rules.yml".to_owned(), name)),
        )
        .filter(|(_, expression)| !expression.contains(PROBLEMS))
        .collect();
    let fires = |alert: &str| format!("ALERTS{{alertstate=\"firing\",alertname=\"{alert}\"}}");
    missing.extend(FIRES.map(|alert| (alert.to_owned(), fires(alert))));
    let mut departures = fed.departures.chunks(50).cycle();
    let all = wait_until("an answer for every panel and rule", LIMIT, || {
        // Keep producing, including corrupt records, so that the rates are not zero.
        feed::write(broker(), &names.raw(), departures.next().unwrap_or_default()).unwrap();
        broker().produce(&names.raw(), [NewRecord::new("damaged", "no departure")])?;
        missing.retain(|(title, expression)| match prometheus.query(expression) {
            Ok(series) => series.iter().all(|series| series["value"][1] == "NaN"),
            Err(error) => panic!("{title}: {expression}: {error}"),
        });
        Ok(missing.is_empty())
    });
    all.unwrap_or_else(|error| panic!("{error}\nnothing for {missing:#?}"));

    // An alert can be pending for a moment, for example during the first rebalance.
    let mut unsettled = Vec::new();
    let settled = wait_until("the other alerts to be inactive", LIMIT, || {
        unsettled = prometheus.alerts();
        unsettled.retain(|alert| {
            let name = alert["name"].as_str().unwrap();
            let may_fire = FIRES.contains(&name) || MAY_FIRE.contains(&name);
            assert!(may_fire || alert["state"] != "firing", "{alert}");
            alert["health"] != "ok" || !(may_fire || alert["state"] == "inactive")
        });
        Ok(unsettled.is_empty())
    });
    settled.unwrap_or_else(|error| panic!("{error}: {unsettled:#?}"));
    assert!(running.terminate(LIMIT).unwrap().is_success());
}
