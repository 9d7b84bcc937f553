//! What has become of the commands with an id. Only queries read it.

use serde::{Deserialize, Serialize};

use super::Fallible;
use super::book::Book;
use super::command_ids::Content;
use super::rows::Table;
use crate::binary;
use crate::digest::digest;
use crate::{Decimal, Origin, Time};

/// The most records that are kept for one id.
const MAX_RECORDS: usize = 16;
const MAX_MESSAGE_CHARS: usize = 1_000;
/// Precedes the [`Extra`]s of a row.
const EXTRAS_VERSION: u8 = 1;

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
    /// When it was processed, or when it was written if the ledger had no time yet.
    pub time: Time,
    /// Its partition of the accounts topic.
    pub partition: i32,
    /// Its offset.
    pub offset: i64,
    /// The generation of that offset. A row lists these after its records, unless all are 0.
    #[serde(skip)]
    pub generation: i64,
    /// A row lists these after the generations, unless all are empty.
    #[serde(skip)]
    extra: Extra,
}

/// What a record has that earlier releases do not read.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Extra {
    /// The id's records from this offset on have had the same outcome, and were merged into this one.
    first_offset: Option<i64>,
    /// With the digest of its command.
    preview: Option<(Content, Preview)>,
}

/// What a re-rating would change.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Preview {
    /// The id of the statement that has the lines.
    pub statement: String,
    /// The currency.
    pub currency: String,
    /// The period's total as it is.
    pub total_before: Decimal,
    /// Its total under the other plan.
    pub total_after: Decimal,
    /// The change of the total.
    pub total: Decimal,
    /// The change of the part that credits pay.
    pub credits: Decimal,
    /// The change of the amount due.
    pub due: Decimal,
}

/// An outcome with its details.
pub(super) struct Report {
    pub(super) outcome: Outcome,
    message: Option<String>,
    pub(super) preview: Option<(Content, Preview)>,
}

impl Report {
    /// The message can be empty.
    pub(super) fn new(outcome: Outcome, message: &str) -> Self {
        Report {
            outcome,
            message: (!message.is_empty()).then(|| message.chars().take(MAX_MESSAGE_CHARS).collect()),
            preview: None,
        }
    }
}

impl CommandRecord {
    /// Returns the amounts if the command is a preview.
    #[must_use]
    pub fn preview(&self) -> Option<&Preview> {
        self.extra.preview.as_ref().map(|(_, preview)| preview)
    }

    /// Returns whether it stands for the record at a position. If several do, the oldest has its outcome.
    #[must_use]
    pub fn covers(&self, generation: i64, partition: i32, offset: i64) -> bool {
        (self.generation, self.partition) == (generation, partition)
            && (self.first_offset()..=self.offset).contains(&offset)
    }

    fn first_offset(&self) -> i64 {
        self.extra.first_offset.unwrap_or(self.offset)
    }

    fn repeats(&self, older: &Self) -> bool {
        (self.generation, self.partition) == (older.generation, older.partition)
            && (self.outcome, &self.message, &self.extra.preview)
                == (older.outcome, &older.message, &older.extra.preview)
    }
}

/// Removes one record. Equal neighbours are merged first, so that every copy of a command keeps its outcome.
fn shorten(records: &mut Vec<CommandRecord>) {
    let is_repeated = |pair: &[CommandRecord]| matches!(pair, [newer, older] if newer.repeats(older));
    if let Some(index) = records.windows(2).rposition(is_repeated) {
        let older = records.remove(index + 1);
        if let Some(newer) = records.get_mut(index) {
            newer.extra.first_offset = Some(older.first_offset());
        }
    } else {
        let oldest = records.iter().rposition(|it| it.outcome != Outcome::Applied);
        records.remove(oldest.filter(|index| *index > 0).unwrap_or(MAX_RECORDS));
    }
}

/// Returns the row of one id.
pub(crate) fn encode(records: &[CommandRecord]) -> binary::Result<Vec<u8>> {
    let generations = Vec::from_iter(records.iter().map(|record| record.generation));
    let extras = Vec::from_iter(records.iter().map(|record| &record.extra));
    if extras.iter().any(|extra| **extra != Extra::default()) {
        binary::encode(&(records, generations, EXTRAS_VERSION, extras))
    } else if generations.iter().any(|generation| *generation != 0) {
        binary::encode(&(records, generations))
    } else {
        binary::encode(records)
    }
}

/// Returns the records of a row.
pub(crate) fn decode(mut rest: &[u8]) -> binary::Result<Vec<CommandRecord>> {
    let mut records: Vec<CommandRecord> = binary::take(&mut rest)?;
    if rest.is_empty() {
        return Ok(records);
    }
    let generations: Vec<i64> = binary::take(&mut rest)?;
    for (record, generation) in records.iter_mut().zip(generations) {
        record.generation = generation;
    }
    if let [EXTRAS_VERSION, extras @ ..] = rest {
        for (record, extra) in records.iter_mut().zip(binary::decode::<Vec<Extra>>(extras)?) {
            record.extra = extra;
        }
    }
    Ok(records)
}

impl Book<'_> {
    fn outcomes_key(&self, id: &str) -> Vec<u8> {
        self.tables.key(Table::Outcomes, &[&digest::<12>([id])])
    }

    /// Returns the last records with this id, newest first.
    pub(super) fn command_records(&mut self, id: &str) -> Fallible<Vec<CommandRecord>> {
        match self.tables.get_bytes(&self.outcomes_key(id))? {
            Some(row) => Ok(decode(&row)?),
            None => Ok(Vec::new()),
        }
    }

    /// Returns the report for a retry. That of a preview has the original's amounts.
    pub(super) fn report_retry(&mut self, id: &str, content: Content) -> Fallible<Report> {
        let mut previews = self
            .command_records(id)?
            .into_iter()
            .filter_map(|record| record.extra.preview);
        Ok(Report {
            preview: previews.find(|(own, _)| *own == content),
            ..Report::new(Outcome::Repeated, "")
        })
    }

    pub(super) fn keep_outcome(
        &mut self,
        id: Option<&str>,
        origin: &Origin,
        written: Time,
        report: Report,
    ) -> Fallible {
        let Some(id) = id else { return Ok(()) };
        let record = CommandRecord {
            outcome: report.outcome,
            message: report.message,
            // History's commands are loaded before time starts to pass.
            time: if self.now() > Time(0) { self.now() } else { written },
            partition: origin.partition,
            offset: origin.offset,
            generation: self.generation,
            extra: Extra {
                first_offset: None,
                preview: report.preview,
            },
        };
        let mut records = self.command_records(id)?;
        let pending = records
            .iter()
            .rposition(|it| it.covers(record.generation, record.partition, record.offset));
        match pending.and_then(|index| records.get_mut(index)) {
            Some(own) if own.offset == record.offset => *own = record,
            _ => records.insert(pending.map_or(0, |merged| merged + 1), record),
        }
        if records.len() > MAX_RECORDS {
            shorten(&mut records);
        }
        self.tables.put_bytes(&self.outcomes_key(id), Some(encode(&records)?))
    }
}
