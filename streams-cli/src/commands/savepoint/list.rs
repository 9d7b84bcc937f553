//! `streams savepoint list`.

use serde_json::json;
use streams_core::kafka::savepoint::{expired_savepoints, on_cluster_of};
use streams_dsl::StreamsConfig;
use streams_dsl::savepoint::{SavepointKind, Savepoints};

use super::time;
use crate::report::{Failure, Report};
use crate::table::table;

/// Also works without brokers, as after the loss of the cluster.
pub(super) fn run(savepoints: &Savepoints, config: Option<StreamsConfig>) -> Result<Report, Failure> {
    let connected = config
        .as_ref()
        .and_then(|config| on_cluster_of(savepoints, config).ok());
    let (savepoints, config) = (connected.as_ref().unwrap_or(savepoints), connected.as_ref().and(config));
    let expired = expired_savepoints(savepoints, config.as_ref()).or_else(|_| expired_savepoints(savepoints, None))?;
    let (mut unusable, complete) = (savepoints.names()?, savepoints.list()?);
    unusable.retain(|name| complete.iter().all(|info| info.name != *name));
    let mut rows = Vec::new();
    for info in &complete {
        let mut kind = vec![match info.kind {
            SavepointKind::Replaced => "replaced state",
            SavepointKind::Superseded => "superseded",
            _ => "regular",
        }];
        kind.extend(info.is_pinned.then_some("pinned"));
        kind.extend(info.is_foreign.then_some("other cluster"));
        kind.extend(info.is_retired.then_some("retired"));
        kind.extend(expired.contains(&info.name).then_some("input expired"));
        rows.push([
            info.name.clone(),
            time(info),
            info.records.to_string(),
            info.bytes.to_string(),
            info.cluster.as_deref().unwrap_or("-").to_owned(),
            kind.join(", "),
        ]);
    }
    for name in &unusable {
        rows.push([name, "-", "-", "-", "-", "incomplete or damaged"].map(str::to_owned));
    }
    let text = if rows.is_empty() {
        "This location has no savepoints of the application.".to_owned()
    } else {
        table(["NAME", "TIME", "RECORDS", "BYTES", "CLUSTER", "KIND"], &rows)
    };
    let json = json!({ "savepoints": complete, "unusable": unusable, "expired": expired });
    Report::of(&json, text, true)
}
