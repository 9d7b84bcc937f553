//! Checks the alerts and dashboard in `ops/` without an application: they are valid, use existing metrics, and every
//! alert links to a runbook. `crash/ops.rs` tests them against a running application.

use std::collections::BTreeSet;

use streams_core::metrics::{Kind, METRICS};
use streams_tests::ops::{Panel, dashboard, metric_names, panels};
use streams_tests::project_file;
use streams_tests::prometheus::{Prometheus, promtool};

fn text(path: &str) -> String {
    std::fs::read_to_string(project_file(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

#[test]
fn each_alert_fires_on_its_series_and_not_on_the_healthy_ones() {
    for args in [
        &["check", "rules", "rules.yml"][..],
        &["test", "rules", "rules-test.yml"],
    ] {
        let output = promtool(args);
        let told = [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        assert!(output.status.success(), "promtool {args:?}:\n{}", told.concat());
    }
    let (rules, tests) = (text("ops/rules.yml"), text("ops/rules-test.yml"));
    let alerts: Vec<&str> = rules
        .lines()
        .filter_map(|line| line.trim().strip_prefix("- alert: "))
        .collect();
    assert!(alerts.len() > 10, "{alerts:?}");
    for alert in alerts {
        let fires = format!("{{alertname=\"{alert}\", job=\"ill\"");
        assert!(
            tests.contains(&fires),
            "rules-test.yml does not show that {alert} fires"
        );
    }
    assert!(
        !tests.contains("job=\"well\"}"),
        "an alert is expected for a healthy job"
    );
}

/// Returns a heading's anchor, as GitHub and mdBook generate it.
fn anchor(heading: &str) -> String {
    let text = heading.trim_start_matches('#').trim().to_lowercase();
    let kept = text.chars().filter(|c| c.is_alphanumeric() || "-_ ".contains(*c));
    kept.map(|c| if c == ' ' { '-' } else { c }).collect()
}

#[test]
fn each_alert_has_severity_description_and_runbook_link() {
    let prometheus = Prometheus::start(&[]);
    let alerts = prometheus.alerts();
    assert!(!alerts.is_empty());
    for alert in &alerts {
        let name = alert["name"].as_str().unwrap();
        assert!(name.starts_with("KafkaStreams"), "{name}");
        let severity = alert["labels"]["severity"].as_str().unwrap_or_default();
        assert!(["critical", "warning"].contains(&severity), "{name}: {severity}");
        let annotation = |key: &str| alert["annotations"][key].as_str().unwrap_or_default().to_owned();
        assert!(
            annotation("summary").contains("{{") && annotation("description").len() > 40,
            "{name}"
        );
        let link = annotation("runbook_url");
        let (page, heading) = link.split_once('#').unwrap_or_else(|| panic!("{name}: {link}"));
        let found = text(page)
            .lines()
            .any(|line| line.starts_with("## ") && anchor(line) == heading);
        assert!(found, "{name}: {page} has no heading for #{heading}");
    }
    // Each alert has a `for` duration, even if it is zero.
    let rules = text("ops/rules.yml");
    let lines = rules.lines().filter(|line| line.trim().starts_with("for: "));
    assert_eq!(lines.count(), alerts.len());
}

#[test]
fn panels_have_units_descriptions_and_valid_expressions() {
    let prometheus = Prometheus::start(&[]);
    let rows: Vec<String> = dashboard()["panels"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|panel| panel["type"] == "row")
        .map(|panel| panel["title"].as_str().unwrap().to_owned())
        .collect();
    assert_eq!(rows.first().map(String::as_str), Some("Health and lag"));
    let panels = panels();
    let titles: BTreeSet<&str> = panels.iter().map(|panel| &*panel.title).collect();
    assert_eq!(titles.len(), panels.len(), "two panels have one title");
    for Panel {
        title,
        unit,
        description,
        expressions,
    } in &panels
    {
        assert!(!unit.is_empty(), "{title} has no unit");
        assert!(
            description.len() > 30,
            "{title} does not say what is normal: {description}"
        );
        assert!(!expressions.is_empty(), "{title} shows nothing");
        for expression in expressions {
            if let Err(error) = prometheus.query(expression) {
                panic!("{title}: {expression}: {error}");
            }
        }
    }
    // Every runbook that a panel mentions exists.
    let runbooks = text("docs/guide/src/runbooks.md");
    let heads: BTreeSet<&str> = runbooks.lines().filter_map(|line| line.strip_prefix("## ")).collect();
    for panel in &panels {
        let named = panel
            .description
            .split("unbook \"")
            .skip(1)
            .filter_map(|rest| rest.split('"').next());
        for name in named {
            assert!(heads.contains(name), "{}: there is no runbook {name}", panel.title);
        }
    }
}

#[test]
fn alerts_and_panels_use_only_existing_metrics() {
    let known: BTreeSet<String> = METRICS
        .iter()
        .flat_map(|metric| {
            let name = metric.published_name();
            match metric.kind {
                Kind::Histogram => ["_bucket", "_sum", "_count"].map(|end| format!("{name}{end}")).to_vec(),
                Kind::Counter | Kind::Gauge => vec![name],
            }
        })
        .collect();
    let used = [
        text("ops/rules.yml"),
        text("ops/dashboard.json"),
        text("ops/rules-test.yml"),
    ]
    .map(|text| metric_names(&text));
    for name in used.iter().flatten() {
        assert!(known.contains(name), "there is no metric {name}");
    }
}
