//! Reads what was issued: the statements and the approvals.

use std::collections::BTreeMap;

use serde::Deserialize;
use streams_core::kafka::inspect::{InspectError, Inspector, ReadRecord};
use streams_dsl::BoxError;
use streams_metering::inspect::{APPROVAL_HEADER, APPROVAL_VERSION, Approval, Pipeline};
use streams_metering::{Statement, StatementKind, Time};

use crate::service::Service;

/// A statement whose lines and amounts are parsed only on demand, because most periods are of no interest to a command.
#[derive(Deserialize)]
pub(crate) struct RawStatement {
    pub(crate) id: String,
    pub(crate) customer: String,
    kind: StatementKind,
    /// When the new rules have begun, unless it became due before that.
    pub(crate) rules_from: Option<Time>,
    /// When it became due.
    #[serde(skip)]
    pub(crate) time: Time,
    #[serde(skip)]
    pub(crate) json: Vec<u8>,
}

impl RawStatement {
    pub(crate) fn read(value: Option<Vec<u8>>, time: Time) -> serde_json::Result<Self> {
        let json = value.unwrap_or_default();
        let raw: RawStatement = serde_json::from_slice(&json)?;
        Ok(RawStatement { time, json, ..raw })
    }

    pub(crate) fn parse(&self) -> serde_json::Result<Statement> {
        serde_json::from_slice(&self.json)
    }
}

/// Visits the final statements and corrections of the service or of a replay. Returns the records that are no statements, including
/// those for which `visit` returns the error of [`RawStatement::parse`].
pub(crate) fn scan_statements(
    service: &Service<'_>,
    topic: &str,
    mut visit: impl FnMut(RawStatement) -> Result<(), BoxError>,
) -> Result<Vec<String>, BoxError> {
    let mut read = |record: ReadRecord| {
        // A replay has the times in its keys.
        let key = record.key.filter(|_| topic != service.statements).unwrap_or_default();
        let key = String::from_utf8_lossy(&key);
        let due_ms = key.split(' ').next().and_then(|time| time.parse().ok());
        let raw = RawStatement::read(record.value, Time(due_ms.unwrap_or(record.timestamp_ms)))?;
        match raw.kind {
            StatementKind::Draft | StatementKind::Preview => Ok(()),
            StatementKind::Final | StatementKind::Correction => visit(raw),
        }
    };
    let mut unreadable = Vec::new();
    try_scan(&service.inspector, topic, |partition, record| {
        let offset = record.offset;
        if let Err(error) = read(record) {
            let error = error.downcast::<serde_json::Error>()?;
            unreadable.push(format!("{topic}-{partition}@{offset} is no statement: {error}"));
        }
        Ok(())
    })?;
    Ok(unreadable)
}

/// Visits a topic's records. A missing topic has none.
pub(crate) fn scan_records(
    inspector: &Inspector,
    topic: &str,
    mut visit: impl FnMut(ReadRecord) -> Result<(), BoxError>,
) -> Result<(), BoxError> {
    match try_scan(inspector, topic, |_, record| visit(record)) {
        Err(error) if matches!(error.downcast_ref(), Some(InspectError::NoTopic(_))) => Ok(()),
        result => result,
    }
}

/// Passes a topic's records with their partitions to `visit`, until that fails.
fn try_scan(
    inspector: &Inspector,
    topic: &str,
    mut visit: impl FnMut(i32, ReadRecord) -> Result<(), BoxError>,
) -> Result<(), BoxError> {
    let mut result = Ok(());
    let read = |partition, record| {
        if result.is_ok() {
            result = visit(partition, record);
        }
    };
    inspector.scan(topic, |_, all| all, read)?;
    result
}

/// Returns the last approval of each period, by its id.
pub(crate) fn approvals(inspector: &Inspector, pipeline: &Pipeline) -> Result<BTreeMap<String, Approval>, BoxError> {
    let ([_, topic], mut found) = (pipeline.topics(), BTreeMap::new());
    scan_records(inspector, topic, |record| {
        let Some((_, version)) = record.headers.iter().find(|(name, _)| name == APPROVAL_HEADER) else {
            return Ok(());
        };
        let approval = serde_json::from_slice::<Approval>(record.value.as_deref().unwrap_or_default());
        let (Ok(approval), Some(APPROVAL_VERSION)) = (approval, version.as_deref()) else {
            let offset = record.offset;
            return Err(format!(
                "{topic} has an approval in an unknown format at offset {offset}; run the release that wrote it"
            )
            .into());
        };
        // An added partition can change the order in which a customer's records are read.
        let known = found.get(&approval.period);
        if known.is_none_or(|(time_ms, _)| *time_ms <= record.timestamp_ms) {
            found.insert(approval.period.clone(), (record.timestamp_ms, approval));
        }
        Ok(())
    })?;
    Ok(found
        .into_iter()
        .map(|(period, (_, approval))| (period, approval))
        .collect())
}
