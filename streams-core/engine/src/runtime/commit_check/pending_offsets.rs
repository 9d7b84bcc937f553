//! Finds the offsets that a producer's last transaction has left pending, and the outcome that they must get.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::commit::{End, Unknown};
use super::logs::{Blocked, Decision, LogCopy, TransactionLogs, available, is_finished};
use super::offsets::Offsets;
use super::survey::Survey;
use super::unchecked::Unchecked;
use crate::TopicPartition;
use crate::membership::codec::transactions::DescribedTransaction;

/// The reason to look for pending offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Occasion {
    /// Their task may have moved. The thread would then never wait for them, and its next marker would decide them.
    AbortOrRestart,
    /// The thread has waited for some for seconds.
    LongPending,
}

/// The pending offsets of a transaction that its coordinator has finished.
pub(super) struct PendingOffsets {
    pub(super) producer: DescribedTransaction,
    pub(super) outcome: Result<Decision, Unknown>,
    /// The partitions in which that transaction has no marker either.
    pub(super) open: Vec<TopicPartition>,
}

/// Returns the pending offsets that may be this producer's.
pub(super) fn find(
    application_id: &str,
    inputs: &BTreeSet<Arc<str>>,
    own: &Unchecked,
    occasion: Occasion,
    logs: &mut dyn TransactionLogs,
) -> Result<Option<PendingOffsets>, Blocked> {
    let id = own.transactional_id();
    let copy = match own.copy() {
        Some(copy) => Some(copy.clone()),
        // A thread without tasks does not know the copy. It does not keep it either, which would start its periodic checks.
        None => available(LogCopy::find(application_id, logs))?.flatten(),
    };
    let Some(copy) = copy else {
        return Ok(None);
    };
    let inputs = available(logs.partitions(&Vec::from_iter(inputs.iter().map(|topic| &**topic))))?.unwrap_or_default();
    if Offsets::of_pending(&inputs, &copy, logs)?.pending.is_empty() {
        return Ok(None);
    }
    // The coordinator comes before the offsets that count, so that every marker that it has written is seen.
    let Some(producer) = available(logs.describe(id))? else {
        return Ok(None);
    };
    let mut survey = Survey::of_last_pending(id, &inputs, &copy, logs)?;
    own.add_reports(&mut survey.commits);
    let (outcome, open) = match survey.commits.first() {
        Some(last) => (last.outcome(), last.partitions(End::Open).cloned().collect()),
        // Other producers have pending offsets for a moment in each commit.
        None if occasion == Occasion::AbortOrRestart => return Ok(None),
        None => (outcome_without_manifest(&survey), Vec::new()),
    };
    if !is_finished(&producer) || logs.describe(id)? != producer {
        return Err(Blocked::Waiting("the last transaction has not ended yet".to_owned()));
    }
    if let (Ok(decision), Some(_)) = (outcome, survey.commits.first()) {
        tracing::warn!(
            ?decision,
            "an earlier transaction's offsets are still pending; ending them"
        );
    }
    Ok(Some(PendingOffsets {
        producer,
        outcome,
        open,
    }))
}

fn outcome_without_manifest(survey: &Survey) -> Result<Decision, Unknown> {
    if survey.manifests.refusal.is_some() {
        return Err(Unknown::Unreadable);
    }
    // Where offsets have marks, a transaction without a manifest has no records. Its task derives the offsets again.
    let mut pending = survey.offsets.pending.iter();
    if pending.all(|at| survey.offsets.marks(at).is_some()) {
        return Ok(Decision::Abort);
    }
    Err(Unknown::NoManifest)
}
