//! Reads `ops/`: the dashboard's panels, and the metrics that a file mentions.
#![allow(clippy::indexing_slicing, reason = "what a JSON value does not have is null")]

use std::collections::BTreeSet;

use serde_json::Value;

/// A panel of `ops/dashboard.json`.
pub struct Panel {
    /// Its title.
    pub title: String,
    /// The unit of its numbers.
    pub unit: String,
    /// The panel's description.
    pub description: String,
    /// Its expressions, with Grafana's variables filled in: every application, a window of ten seconds.
    pub expressions: Vec<String>,
}

/// The dashboard as it is.
///
/// # Panics
/// If it is not valid JSON.
pub fn dashboard() -> Value {
    let file = crate::project_file("ops/dashboard.json");
    let text = std::fs::read_to_string(file).unwrap_or_else(|error| panic!("{error}"));
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("ops/dashboard.json: {error}"))
}

/// Its panels, without the heads of rows.
pub fn panels() -> Vec<Panel> {
    let dashboard = dashboard();
    let panels = dashboard["panels"].as_array().cloned().unwrap_or_default();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let panel = |panel: &Value| {
        let targets = panel["targets"].as_array().cloned().unwrap_or_default();
        Panel {
            title: text(&panel["title"]),
            unit: text(&panel["fieldConfig"]["defaults"]["unit"]),
            description: text(&panel["description"]),
            expressions: targets.iter().map(|target| filled_in(&text(&target["expr"]))).collect(),
        }
    };
    panels
        .iter()
        .filter(|panel| panel["type"] != "row")
        .map(panel)
        .collect()
}

fn filled_in(expression: &str) -> String {
    expression
        .replace("$__rate_interval", "10s")
        .replace("$job", ".+")
        .replace("$instance", ".+")
}

/// Returns the names of this library's metrics that occur in `text`.
pub fn metric_names(text: &str) -> BTreeSet<String> {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    words
        .filter(|word| word.starts_with("kafka_streams_"))
        .map(str::to_owned)
        .collect()
}
