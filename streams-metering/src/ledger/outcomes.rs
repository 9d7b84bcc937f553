//! What has become of the commands with an id. Only queries read it.

use serde::{Deserialize, Serialize};

use super::Fallible;
use super::book::Book;
use super::rows::Table;
use crate::digest::digest;
use crate::{Origin, Time};

/// The most records that are kept for one id.
const MAX_RECORDS: usize = 16;
const MAX_MESSAGE_CHARS: usize = 1_000;

/// What a command has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// It waits for an earlier command, or takes several steps.
    Pending,
    /// It has changed the account, or emitted its preview.
    Applied,
    /// It is a retry, or changes nothing in the periods that can still change.
    Repeated,
    /// It had no effect, and is in the rejects.
    Rejected,
}

/// One record of a command.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CommandRecord {
    /// What it has done.
    pub outcome: Outcome,
    /// Why it was rejected, or what its sender may not expect.
    pub message: Option<String>,
    /// When it was processed.
    pub time: Time,
    /// Its partition of the accounts topic.
    pub partition: i32,
    /// Its offset.
    pub offset: i64,
    /// The generation of that offset. A row lists these after its records, unless all are 0.
    #[serde(skip)]
    pub generation: i64,
}

impl Book<'_> {
    fn outcomes_key(&self, id: &str) -> Vec<u8> {
        self.tables.key(Table::Outcomes, &[&digest::<12>([id])])
    }

    /// Returns the last records with this id, newest first.
    pub(super) fn command_records(&mut self, id: &str) -> Fallible<Vec<CommandRecord>> {
        let Some(row) = self.tables.get_bytes(&self.outcomes_key(id))? else {
            return Ok(Vec::new());
        };
        let (mut records, rest) = postcard::take_from_bytes::<Vec<CommandRecord>>(&row)?;
        if !rest.is_empty() {
            for (record, generation) in records.iter_mut().zip(postcard::from_bytes::<Vec<i64>>(rest)?) {
                record.generation = generation;
            }
        }
        Ok(records)
    }

    pub(super) fn keep_outcome(
        &mut self,
        id: Option<&str>,
        origin: &Origin,
        (outcome, message): (Outcome, &str),
    ) -> Fallible {
        let Some(id) = id else { return Ok(()) };
        let (mut records, Origin { partition, offset, .. }) = (self.command_records(id)?, origin.clone());
        let message = (!message.is_empty()).then(|| message.chars().take(MAX_MESSAGE_CHARS).collect());
        let record = CommandRecord {
            outcome,
            message,
            time: self.now(),
            partition,
            offset,
            generation: self.generation,
        };
        match records
            .iter_mut()
            .find(|it| (it.generation, it.partition, it.offset) == (self.generation, partition, offset))
        {
            Some(pending) => *pending = record,
            None => records.insert(0, record),
        }
        if records.len() > MAX_RECORDS {
            let oldest = records.iter().rposition(|it| it.outcome != Outcome::Applied);
            records.remove(oldest.filter(|index| *index > 0).unwrap_or(MAX_RECORDS));
        }
        let generations = Vec::from_iter(records.iter().map(|record| record.generation));
        if generations.iter().any(|generation| *generation != 0) {
            return self.tables.put(&self.outcomes_key(id), &(records, generations));
        }
        self.tables.put(&self.outcomes_key(id), &records)
    }
}
