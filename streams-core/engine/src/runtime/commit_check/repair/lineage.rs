//! Whether the work that an input's offset stands for includes a torn commit.
//!
//! Each manifest names the commit that it builds on. From the offset's last commit, that chain either reaches the torn commit, or
//! skips it, or ends at work without a manifest, such as a run under at-least-once.

use super::super::commit::Commit;
use super::super::offsets::Head;
use super::super::survey::Survey;
use crate::codec::InputRange;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lineage {
    /// The offset is still where the commit has started.
    Next,
    /// The offset is that of the commit, or its producer has built on the commit.
    Included,
    /// Another producer has built on it, possibly after restoring the state without its aborted rows.
    TakenOver,
    /// Its input was processed again.
    Repeated,
    /// The offset has moved, and nothing shows from where.
    Unknown,
}

impl Lineage {
    /// Relates a commit to the offset of one of its inputs. `planned` is that offset if the repair already advances it.
    pub(super) fn of(commit: &Commit, input: &InputRange, planned: Option<Head>, survey: &Survey) -> Self {
        let start = Head {
            offset: input.from,
            commit: input.previous,
        };
        let head = match (planned, survey.offsets.known.get(&input.at)) {
            (Some(head), _) => head,
            (None, Some(found)) => Head {
                offset: found.offset,
                commit: found.marks.and_then(|marks| marks.commit),
            },
            (None, None) if start == Head::default() => start,
            (None, None) => return Lineage::Unknown,
        };
        // Without marks, only the offset shows that nothing was processed. It cannot show that for a commit of timers.
        let is_unmoved = head.commit.is_none() && head.offset == input.from && input.from < input.to;
        if head == start || is_unmoved {
            return Lineage::Next;
        }
        follow(commit, input, head.commit, survey).unwrap_or(Lineage::Unknown)
    }
}

/// Follows the chain of an input's manifests back from `last`. Returns `None` if it breaks.
fn follow(commit: &Commit, input: &InputRange, last: Option<i64>, survey: &Survey) -> Option<Lineage> {
    let (torn, mut position, mut found) = (commit.manifest.position, last?, Lineage::Included);
    while position > torn {
        let later = survey.manifests.by_position.get(&position)?;
        let probed = survey
            .commits
            .iter()
            .find(|probed| probed.manifest.position == position);
        let producer = probed.and_then(|probed| probed.producer);
        let is_other = later.transactional_id != commit.manifest.transactional_id
            || producer.is_some_and(|producer| Some(producer) != commit.producer);
        if is_other && later.repairs.is_empty() {
            found = Lineage::TakenOver;
        }
        let step = later.input(&input.at)?;
        if step.previous < Some(torn) {
            let is_chained = step.previous.is_some() || input.previous.is_none();
            return (is_chained && step.from <= input.from).then_some(Lineage::Repeated);
        }
        position = step.previous.filter(|previous| *previous < position)?;
    }
    (position == torn).then_some(found)
}
