//! Finds a statement and those that it corrects, in the ledger or in the topic.

use std::collections::BTreeMap;

use streams_core::kafka::inspect::ReadRecord;
use streams_dsl::BoxError;
use streams_metering::inspect::{AccountReader, number_of, split_id, statement_by_id};
use streams_metering::{Statement, Time};

use super::ID_HINT;
use crate::service::Service;

pub(super) struct Found {
    pub(super) statement: Statement,
    /// The statements that it corrects, in order.
    pub(super) earlier: Vec<Statement>,
}

/// Returns `None` unless the account keeps all of them. It keeps no drafts and previews.
pub(super) fn in_ledger(account: &mut AccountReader<'_>, id: &str) -> Result<Option<Found>, BoxError> {
    let Some(statement) = statement_by_id(account, id)? else {
        return Ok(None);
    };
    let (period, mut earlier) = (split_id(id).0, Vec::new());
    for number in 0..number_of(id).unwrap_or(0) {
        let id = match number {
            0 => format!("{period}/final"),
            _ => format!("{period}/correction-{number}"),
        };
        match statement_by_id(account, &id)? {
            Some(statement) => earlier.push(statement),
            None => return Ok(None),
        }
    }
    Ok(Some(Found { statement, earlier }))
}

/// Scans the topic. Also returns the statement's timestamp.
pub(super) fn in_topic(service: &Service<'_>, id: &str) -> Result<(Found, Time), BoxError> {
    let (period, mut found, mut issued) = (split_id(id).0, BTreeMap::new(), Time(0));
    let visit = |_, record: ReadRecord| {
        let is_own = record.key.is_none_or(|key| id.as_bytes().starts_with(&key));
        let statement = record
            .value
            .filter(|_| is_own)
            .map(|json| serde_json::from_slice::<Statement>(&json));
        if let Some(Ok(statement)) = statement
            && split_id(&statement.id).0 == period
        {
            if statement.id == id && !found.contains_key(id) {
                issued = Time(record.timestamp_ms);
            }
            found.entry(statement.id.clone()).or_insert(statement);
        }
    };
    service.inspector.scan(&service.statements, |_, all| all, visit)?;
    let Some(statement) = found.remove(id) else {
        let hint = match Vec::from_iter(found.keys().take(10)) {
            others if others.is_empty() => ID_HINT.to_owned(),
            others => format!("its period has {others:?}"),
        };
        return Err(format!("the topic {} has no statement {id:?}; {hint}", service.statements).into());
    };
    let number = |statement: &Statement| number_of(&statement.id);
    let count = number(&statement).unwrap_or(0);
    let numbered = found
        .into_values()
        .filter_map(|other| Some((number(&other).filter(|it| *it < count)?, other)));
    let earlier = Vec::from_iter(BTreeMap::from_iter(numbered).into_values());
    if earlier.len() < count as usize {
        let topic = &service.statements;
        return Err(
            format!("the topic {topic} has lost statements that {id:?} corrects; set its retention.ms=-1").into(),
        );
    }
    Ok((Found { statement, earlier }, issued))
}
