//! The result of a redrive, including the records that the application would discard.

use std::collections::BTreeMap;
use std::fmt;

use super::{RedriveError, RedriveReport, RedriveRisk};

/// What a redrive sent, or would send, and what it held back.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RedriveOutcome {
    /// The records that are sent or skipped. Those that are held back are not included.
    pub report: RedriveReport,
    /// The number of records that are not sent, by risk. A later run can still send them.
    pub held_back: BTreeMap<RedriveRisk, u64>,
    /// The number of records that are sent despite a risk: forced ones, and those whose risk is unknown.
    pub sent_at_risk: BTreeMap<RedriveRisk, u64>,
    /// The number of dropped records that match the filter, but are skipped because it does not
    /// [ask for drops](crate::dead_letters::LetterFilter::redrive_drops).
    pub skipped_drops: u64,
}

impl RedriveOutcome {
    pub(super) fn of(report: RedriveReport) -> Self {
        RedriveOutcome {
            report,
            held_back: BTreeMap::new(),
            sent_at_risk: BTreeMap::new(),
            skipped_drops: 0,
        }
    }

    pub(super) fn into_report(self) -> Result<RedriveReport, RedriveError> {
        for (risk, records) in &self.sent_at_risk {
            tracing::warn!(records, "redriven records {risk}");
        }
        match self.held_back.is_empty() {
            true => Ok(self.report),
            false => Err(RedriveError::HeldBack(Box::new(self))),
        }
    }
}

fn remedy(risk: &RedriveRisk) -> &'static str {
    match risk {
        RedriveRisk::Duplicate(_) => {
            "Pass --bypass-deduplication to let them through once; every step after the deduplication then runs again for them"
        }
        RedriveRisk::PossibleDuplicate(_) => {
            "Pass --bypass-deduplication if they failed after that step, or --force if they failed before it"
        }
        RedriveRisk::BeforeRestore => "Select those that failed before the savepoint, and pass --force",
        _ => {
            "Pass --force to send them anyway, if they do not reach that step or the application reads its `late` stream"
        }
    }
}

impl fmt::Display for RedriveOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.report)?;
        if self.skipped_drops > 0 {
            write!(
                f,
                "\n{} dropped records were skipped, because they did not fail. Pass --include-drops to send them",
                self.skipped_drops
            )?;
        }
        for (risk, records) in &self.held_back {
            write!(
                f,
                "\n{records} records were held back and remain unprocessed. If sent, they {risk}. {}",
                remedy(risk)
            )?;
        }
        for (risk, records) in &self.sent_at_risk {
            write!(
                f,
                "\n{records} of the records sent {risk}. `streams doctor` counts those that are dropped as late"
            )?;
        }
        Ok(())
    }
}
