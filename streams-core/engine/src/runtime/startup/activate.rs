//! Creates a task from its restored state.

use super::orphaned_rows::check_rows;
use super::{Failing, RETRY_MS};
use crate::TaskId;
use crate::config::ProcessingGuarantee;
use crate::error::{ProcessResult, bug};
use crate::processor::TaskCounters;
use crate::runtime::clock_skew::clock_skew_ms;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::{Effect, RestoreFailure, Restored};
use crate::runtime::slot::Slot;
use crate::task::{KeptRecords, Task, TaskInput, TaskLimits, TaskSeed};

impl StreamThreadCore {
    pub(super) fn start_restore(&mut self, task: TaskId) -> Option<Effect> {
        let slot = self.tasks.get_mut(&task)?;
        let Slot::Restorable { job, schedules, inputs } = slot else {
            return None;
        };
        let (job, schedules, inputs) = (job.take()?, std::mem::take(schedules), std::mem::take(inputs));
        *slot = Slot::Restoring {
            lease: job.incarnation,
            offsets_are_old: false,
            schedules,
            inputs,
        };
        Some(Effect::Restore(job))
    }

    /// Requests the committed offsets again after the producer was initialized. Its last transaction, or another
    /// process with the same id, may have moved them since they were read. A running restore continues.
    pub(in crate::runtime) fn refetch_offsets(&mut self) {
        for slot in self.tasks.values_mut() {
            let (state, schedules) = match slot {
                Slot::Starting { state, schedules, .. } | Slot::Restored { state, schedules, .. } => {
                    (state.take(), std::mem::take(schedules))
                }
                Slot::Restorable { job, schedules, .. } => (job.take().map(|job| job.state), std::mem::take(schedules)),
                Slot::Restoring { offsets_are_old, .. } => {
                    *offsets_are_old = true;
                    continue;
                }
                Slot::Waiting { .. } | Slot::Recalled { .. } | Slot::Running(_) => continue,
            };
            *slot = Slot::Waiting { state, schedules };
        }
    }

    /// Returns whether this restore's result is still needed. If not, the restore may end early: its task was revoked
    /// or lost, and the next owner needs the directory.
    #[must_use]
    pub fn waits_for_restore(&self, task: TaskId, incarnation: u64) -> bool {
        matches!(self.tasks.get(&task), Some(Slot::Restoring { lease, .. }) if *lease == incarnation)
            || self.standbys.follows(task, incarnation)
    }

    /// Reclaims a task's state from the restorer. A result with an older lease is discarded, because the task has a new
    /// owner.
    ///
    /// # Errors
    /// Fails if the restore failed permanently.
    pub fn on_restored(&mut self, restored: Restored, now_ms: i64) -> ProcessResult {
        let Some(restored) = self.on_standby_back(restored, now_ms) else {
            return Ok(());
        };
        let Some(slot) = self.tasks.get_mut(&restored.task) else {
            return Ok(());
        };
        let Slot::Restoring {
            lease,
            offsets_are_old,
            schedules,
            inputs,
        } = slot
        else {
            return Ok(());
        };
        if *lease != restored.incarnation {
            return Ok(());
        }
        let offsets_are_old = *offsets_are_old;
        let (schedules, inputs) = (std::mem::take(schedules), std::mem::take(inputs));
        match restored.failure {
            None => {
                self.start_ups.succeeded(Failing::Restore(restored.task));
                let records: u64 = restored.records.values().sum();
                self.totals.restored_records += records;
                let restored_records = TaskCounters {
                    restored_records: records,
                    ..TaskCounters::default()
                };
                let state = Some(restored.state);
                *slot = match offsets_are_old {
                    true => Slot::Waiting { state, schedules },
                    false => Slot::Restored {
                        state,
                        schedules,
                        inputs,
                    },
                };
                self.retire(restored.task, restored_records);
                Ok(())
            }
            Some(failure) => {
                if restored.records.values().any(|records| *records > 0) {
                    // The restore made progress. The timeout applies only to a stalled restore.
                    self.start_ups.succeeded(Failing::Restore(restored.task));
                }
                // Keep the progress: the next attempt resumes from the stored position.
                *slot = Slot::Waiting {
                    state: Some(restored.state),
                    schedules,
                };
                match failure {
                    RestoreFailure::Call(failure) => {
                        self.start_up_failed(Failing::Restore(restored.task), failure, now_ms)
                    }
                    RestoreFailure::Fatal(error) => Err(error),
                }
            }
        }
    }

    /// Handles a failure to assign the task's partitions. The task has processed nothing and is rebuilt in the next
    /// attempt.
    pub(in crate::runtime) fn not_assigned(&mut self, id: TaskId) {
        self.partitions.release(id);
        if let Some(Slot::Running(task)) = self.tasks.remove(&id) {
            self.retire(id, task.counters());
            let (state, schedules) = task.into_committed();
            let state = Some(state);
            self.tasks.insert(id, Slot::Waiting { state, schedules });
        }
    }

    pub(super) fn start_task(&mut self, id: TaskId, now_ms: i64) -> ProcessResult<Option<Effect>> {
        let Some(Slot::Restored {
            state,
            schedules,
            inputs,
        }) = self.tasks.get_mut(&id)
        else {
            return Ok(None);
        };
        let (Some(mut state), schedules, inputs) = (state.take(), std::mem::take(schedules), std::mem::take(inputs))
        else {
            return Ok(None);
        };
        // Without transactions a changelog may be ahead of the first offsets.
        let atomic = self.settings.guarantee == ProcessingGuarantee::ExactlyOnceV2;
        let plan = self.plan.subtopology(id.subtopology).filter(|_| atomic);
        let checked = plan.map_or(Ok(()), |plan| {
            check_rows(id, plan, &mut state, &inputs, || {
                self.start_ups.guards.start_over(&self.plan)
            })
        });
        match checked {
            Ok(()) => drop(self.start_ups.without_offsets.remove(&id)),
            // Another owner may have committed offsets after they were fetched, while this thread was paused.
            Err(error) if self.start_ups.without_offsets.insert(id) => {
                tracing::info!(task_id = %id, %error, "the state has rows, but the group has no committed offsets; fetching the offsets again");
                self.start_ups.after_ms = now_ms + RETRY_MS;
                let state = Some(state);
                self.tasks.insert(id, Slot::Waiting { state, schedules });
                return Ok(None);
            }
            Err(error) => return Err(error),
        }
        let meters = self.meters_of(id);
        let partitions: Vec<_> = inputs.iter().map(|input| self.partitions.assign(id, input)).collect();
        let plan = self
            .plan
            .subtopology(id.subtopology)
            .ok_or_else(|| bug(format!("task {id} belongs to no sub-topology")))?;
        // A task keeps its slot numbers across rebuilds: they stay small, and reports of aborted epochs are ignored
        // anyway.
        let (next, stores) = (self.start_ups.next_slot, u32::try_from(plan.stores.len()).unwrap_or(0));
        let first_slot = *self.start_ups.first_slots.entry(id).or_insert(next);
        if first_slot == next {
            self.start_ups.next_slot = next.saturating_add(stores);
        }
        let limits = TaskLimits {
            max_idle_ms: self.settings.max_task_idle_ms,
            buffered_per_partition: self.settings.buffered_records_per_partition,
            order_seed: self.settings.order_seed,
            // A bounded run ends by its committed offsets, and only a committed offset shows that input was deleted unread.
            names_every_input: self.is_bounded() || self.stops_at_gaps(),
        };
        let copy = self.start_ups.copy_topic.clone().map(|topic| (topic, inputs.clone()));
        let is_stored =
            |input: &TaskInput| input.metadata().and_then(|metadata| metadata.cutover_ms()) == self.cutover_ms();
        let commits_at_once = self.needs_broker_time() || !inputs.iter().all(is_stored);
        let stateful = self.plan.subtopologies.iter().filter(|sub| !sub.stores.is_empty());
        let stateful_topics = stateful.flat_map(|sub| &sub.repartition_sources);
        let mut task = Task::new(TaskSeed {
            stateful_topics: stateful_topics.map(|topic| topic.name.clone()).collect(),
            id,
            tracing: self.settings.tracing.clone(),
            topology: &self.topology,
            plan,
            state,
            inputs,
            first_slot,
            budget: std::rc::Rc::clone(&self.budget),
            handlers: std::sync::Arc::clone(&self.handlers),
            topics: std::sync::Arc::clone(&self.topics),
            globals: std::sync::Arc::clone(&self.start_ups.globals),
            limits,
            now_ms,
            schedules,
            meters,
            claims: self.claims(),
            queries: Some(&self.queries),
            ends: self.settings.ends.as_deref(),
            call_runner: self.settings.call_runner.as_ref(),
            join_checks: Some(&self.start_ups.join_checks),
            repeats: self.is_at_least_once(),
            order: self.order.as_ref().map(|order| (order, &*self.plan)),
            cutover_ms: self.cutover_ms(),
            known_restores: &self.start_ups.known_restores,
        })?;
        task.set_clock_skew(clock_skew_ms(self));
        if let Some((topic, inputs)) = copy {
            task.copy_offsets_to(topic, &inputs);
            // Only the manifests in the copy make a repair possible.
            let repartitions = inputs
                .iter()
                .filter(|input| plan.reads_repartition(&input.topic_partition.topic));
            task.kept_records = KeptRecords::restore(repartitions, self.settings.purge_interval_ms, now_ms);
        }
        for (input, _) in self
            .start_ups
            .latest_starts
            .iter()
            .filter(|(_, start)| start.task == id)
        {
            task.commit_start_of(input);
            self.commit.request();
        }
        // The commit uses an override up, and replaces the marks of lost changelogs, even if no record arrives.
        let has_new_override = task.note_accepted(&self.start_ups.guards.accepted);
        if (commits_at_once || has_new_override) && !self.claims() {
            for input in &partitions {
                task.commit_start_of(&input.topic_partition);
            }
        }
        self.tasks.insert(id, Slot::Running(Box::new(task)));
        // A failed restore may not have been retried, because nothing was left to read.
        self.start_ups.succeeded(Failing::Restore(id));
        self.totals.tasks_created += 1;
        tracing::info!(task_id = %id, "task running");
        Ok(Some(Effect::Assign { partitions }))
    }
}
