//! Reads what was issued: from the topic of statements, from the approvals, and from a ledger's changelogs.

use std::collections::BTreeMap;

use streams_dsl::inspect::{InspectError, Inspector, ReadRecord};
use streams_dsl::{BoxError, StreamsConfig};
use streams_metering::__private::{self as metering, APPROVAL_HEADER, APPROVAL_VERSION, Approval, Issued, Remembered};
use streams_metering::inspect::{CopiedRows, LEDGER_STORE, Pipeline};
use streams_metering::{ACCOUNTS_STORE, Statement, Time};

use crate::committed::{Committed, Standing};
use crate::service::{Service, now};

/// Prepares an instance. If the ledger may be behind the topic of statements, it gets those to compare its own with.
pub(crate) fn prepare(config: &StreamsConfig, pipeline: &Pipeline, topic: Option<&str>) -> Result<(), BoxError> {
    let (committed, inspector) = (Committed::read(config)?, Inspector::new(config)?);
    metering::serve(pipeline, committed.generation(pipeline.topics()[1]));
    let standing = committed.standing(&inspector);
    let Some(topic) = topic.filter(|_| standing != Standing::Current) else {
        return Ok(());
    };
    let mut issued = Issued::new(
        &config.application_id,
        now(),
        approvals(&inspector, pipeline)?.into_values(),
    );
    let read = scan(&inspector, topic, |record| {
        if let Ok(statement) = serde_json::from_slice::<Statement>(&record.value.unwrap_or_default()) {
            issued.add(statement, Time(record.timestamp_ms));
        }
    });
    match read {
        Ok(()) => metering::compare_with(pipeline, issued),
        Err(error) if standing == Standing::Unknown => {
            tracing::warn!(%error, topic, "cannot read the issued statements, so new ones are not compared with them");
        }
        Err(error) => {
            return Err(format!(
                "the service is new, reset or restored, so it must compare its statements with those in {topic}: {error}; it \
                 needs Read on that topic"
            )
            .into());
        }
    }
    Ok(())
}

/// Visits a topic's records. A missing topic has none.
fn scan(inspector: &Inspector, topic: &str, mut visit: impl FnMut(ReadRecord)) -> Result<(), BoxError> {
    match inspector.scan(topic, |_, all| all, |_, record| visit(record)) {
        Ok(()) | Err(InspectError::NoTopic(_)) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// Returns the last approval of each period, by its id.
pub(crate) fn approvals(inspector: &Inspector, pipeline: &Pipeline) -> Result<BTreeMap<String, Approval>, BoxError> {
    let ([_, topic], mut found, mut unreadable) = (pipeline.topics(), BTreeMap::new(), None);
    scan(inspector, topic, |record| {
        let Some((_, version)) = record.headers.iter().find(|(name, _)| name == APPROVAL_HEADER) else {
            return;
        };
        match serde_json::from_slice::<Approval>(record.value.as_deref().unwrap_or_default()) {
            Ok(approval) if version.as_deref() == Some(APPROVAL_VERSION) => {
                // An added partition can change the order in which a customer's records are read.
                if found
                    .get(&approval.period)
                    .is_none_or(|(time_ms, _)| *time_ms <= record.timestamp_ms)
                {
                    found.insert(approval.period.clone(), (record.timestamp_ms, approval));
                }
            }
            _ => unreadable = Some(record.offset),
        }
    })?;
    if let Some(offset) = unreadable {
        return Err(format!(
            "{topic} has an approval in an unknown format at offset {offset}; run the release that wrote it"
        )
        .into());
    }
    Ok(found
        .into_iter()
        .map(|(period, (_, approval))| (period, approval))
        .collect())
}

/// Returns what some accounts of the service or of its replay know about their statements, by customer.
pub(crate) fn remembered(
    service: &Service<'_>,
    application_id: &str,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<BTreeMap<String, Remembered>, BoxError> {
    let changelog = |store| format!("{application_id}-{store}-changelog");
    let customer_of = |key: &[u8]| {
        let name = str::from_utf8(key.split(|byte| *byte == 0).next()?).ok()?;
        is_wanted(name).then(|| name.to_owned())
    };
    let (mut accounts, mut ledger) = (BTreeMap::new(), CopiedRows::default());
    scan(&service.inspector, &changelog(ACCOUNTS_STORE), |row| {
        accounts.extend(row.key.as_deref().and_then(customer_of).zip(row.value));
    })?;
    scan(&service.inspector, &changelog(LEDGER_STORE), |row| {
        if let Some(key) = row
            .key
            .filter(|key| Remembered::needs(key) && customer_of(key).is_some())
        {
            match row.value {
                Some(value) => ledger.0.insert(key, value),
                None => ledger.0.remove(&key),
            };
        }
    })?;
    let mut found = BTreeMap::new();
    for (customer, row) in accounts {
        let account = metering::remembered(&mut service.pipeline.read_copy(&customer, &row, &mut ledger)?)?;
        found.insert(customer, account);
    }
    Ok(found)
}
