//! The result of a redrive, including the records that it holds back.

use std::collections::BTreeMap;
use std::fmt;

use super::{RedriveError, RedriveObstacle, RedriveReport, RedriveRisk};
use crate::dead_letters::{FailedRecord, RedriveDecision};

/// What a redrive sent, or would send, and what it held back.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RedriveOutcome {
    /// The records that are sent or skipped. Those that are held back are not included.
    pub report: RedriveReport,
    /// The number of records that are not sent, by reason. A later run considers them again.
    pub held_back: BTreeMap<RedriveObstacle, u64>,
    /// The number of sent records that the application may drop, by reason.
    pub sent_at_risk: BTreeMap<RedriveRisk, u64>,
}

impl RedriveOutcome {
    pub(super) fn of(report: RedriveReport) -> Self {
        RedriveOutcome {
            report,
            held_back: BTreeMap::new(),
            sent_at_risk: BTreeMap::new(),
        }
    }

    pub(super) fn count(&mut self, letter: &FailedRecord, fate: RedriveDecision) {
        let report = &mut self.report;
        let topic = || letter.place.topic.to_string();
        let count = match fate {
            RedriveDecision::Send { .. } => report.sent.entry(topic()).or_default(),
            RedriveDecision::Sent => &mut report.sent_before,
            RedriveDecision::LeftOut => &mut report.left_out,
            RedriveDecision::NoRecord => &mut report.without_record,
            RedriveDecision::NoTopic => report.without_topic.entry(topic()).or_default(),
            RedriveDecision::HeldBack(obstacle) => self.held_back.entry(obstacle).or_default(),
        };
        *count += 1;
    }

    /// Returns whether a record was held back for a reason that [is a problem](RedriveObstacle::is_problem).
    #[must_use]
    pub fn has_problems(&self) -> bool {
        self.held_back.keys().any(|obstacle| obstacle.is_problem())
    }

    pub(super) fn into_report(self) -> Result<RedriveReport, RedriveError> {
        if self.has_problems() {
            return Err(RedriveError::HeldBack(Box::new(self)));
        }
        for (obstacle, records) in &self.held_back {
            tracing::warn!(records, "records are not redriven: {obstacle}");
        }
        for (risk, records) in &self.sent_at_risk {
            tracing::warn!(records, "redriven records {risk}");
        }
        Ok(self.report)
    }
}

impl fmt::Display for RedriveOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.report)?;
        for (obstacle, records) in &self.held_back {
            write!(
                f,
                "\n{records} records were held back: {obstacle}. {}",
                obstacle.remedy()
            )?;
        }
        for (risk, records) in &self.sent_at_risk {
            write!(
                f,
                "\n{records} of the records sent {risk}. Those go to its `late` stream, or become dropped records"
            )?;
        }
        Ok(())
    }
}
