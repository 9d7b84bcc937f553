//! The effects that determine where tasks start: committed offsets, checked by the audit, and `auto.offset.reset`.

use std::time::Duration;

use super::{Auditor, Clients, SLICE_MS, failed, offsets};
use crate::TopicPartition;
use crate::error::ProcessResult;
use crate::kafka::shell::thread::committed::Start;
use crate::runtime::commit_check::{CommitChecks, LogCopy};
use crate::runtime::{FailureClass, Outcome, StartAt, StreamThreadCore, set_known_restores};

impl Clients {
    pub(super) fn committed(
        &mut self,
        partitions: &[TopicPartition],
        core: &mut StreamThreadCore,
        now_ms: i64,
    ) -> ProcessResult<Outcome> {
        let mut offsets = match self.committed.read(&self.consumer, partitions) {
            Ok(offsets) => offsets,
            Err(error) => {
                if self.committed.take_long_pending() {
                    self.settle_offsets();
                }
                return Ok(failed(&error));
            }
        };
        if let Some(task) = core.starting_task() {
            if let Err(failure) = self.auditor.check_local_state()? {
                return Ok(Outcome::Failed(failure));
            }
            // The audit would take the effects of a torn commit for lost offsets.
            let mut checked = self.check_start(&offsets, core, now_ms);
            if matches!(checked, Ok(Ok(()))) {
                checked = self.auditor.check(&self.cluster, task, &mut offsets);
            }
            if !matches!(checked, Ok(Ok(()))) {
                self.auditor.blame_mirror(task)?;
            }
            let topic_id = match checked?.and_then(|()| self.auditor.copy_topic(&self.cluster)) {
                Ok(topic_id) => topic_id,
                Err(failure) => return Ok(Outcome::Failed(failure)),
            };
            core.set_offset_copy(topic_id, self.auditor.topics());
            if let Some((checks, id)) = self.checks.as_mut().zip(topic_id) {
                checks.commits.set_copy(LogCopy::new(&self.group_id, id));
            }
            set_known_restores(core, self.auditor.history.restores.marks());
            self.auditor.recover_metadata(&mut offsets);
            core.set_stored_cutover(self.auditor.stored_cutover_ms(&offsets));
            // A bounded run recomputes what another application has run, and reports lost history itself.
            let start = if self.auditor.is_first_start && !core.is_bounded() {
                Start::First
            } else {
                Start::Later
            };
            self.auditor.history.inputs.check_once(&self.cluster, start)?;
        }
        Auditor::unmark_topics(&mut offsets);
        CommitChecks::remove_marks(&mut offsets);
        crate::external::load_sink_marks(&offsets);
        Ok(Outcome::Committed(offsets))
    }

    pub(super) fn starts(&mut self, places: &[(TopicPartition, StartAt)], core: &StreamThreadCore) -> Outcome {
        let mut places = places.to_vec();
        // `latest` would skip the records that were written before the topic was found.
        for (_, place) in places.iter_mut().filter(|(at, _)| self.auditor.starts_at_beginning(at)) {
            *place = StartAt::Beginning;
        }
        let starts = match self.cluster.starts(places.clone()) {
            Ok(starts) => starts,
            Err(error) => return failed(&error),
        };
        let first = self.auditor.first_offsets(&starts);
        if !first.is_empty() {
            let request = offsets::request_of(&self.group_id, first, core.group().clone());
            let response = self
                .membership
                .offsets()
                .commit(request, Duration::from_millis(SLICE_MS));
            if let Err(mut failure) = offsets::result_of(response) {
                // Nothing is processed yet, so the commit can be repeated whatever its outcome was.
                if failure.class != FailureClass::Stop {
                    failure.class = FailureClass::Retriable;
                }
                return Outcome::Failed(failure);
            }
        }
        self.auditor.warn_of_resets(&self.cluster, &places, &starts);
        Outcome::Started(starts)
    }
}
