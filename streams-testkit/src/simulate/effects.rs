//! Executes the core's effects: immediately if they need no broker, otherwise as a request that may suffer a fault.

use streams_core::error::ProcessResult;
use streams_core::membership::MembershipCommand;
use streams_core::runtime::commit_check::ProducerEvent;
use streams_core::runtime::{Effect, FailureClass, Outcome};

use super::calls::{Call, Request, failed};
use super::disruption::Disruption;
use super::drive::Next;
use super::fates::{Fate, RequestKind};
use super::fault_profile::zombie_ms;
use super::process::Thread;
use super::world::{Event, World};

impl World<'_> {
    pub(super) fn perform(&mut self, thread: &mut Thread, effect: Effect) -> ProcessResult<Option<Next>> {
        let key = thread.key;
        if self.profile.crashes_here(&mut self.rng, self.now_ms) {
            self.note(|| format!("{key} dies before {}", name_of(&effect)));
            return Ok(Some(Next::Crash));
        }
        let name = name_of(&effect);
        let writes = matches!(effect, Effect::Apply { .. });
        let Some(request) = self.local_part(thread, effect)? else {
            self.note(|| format!("{key} {name}"));
            if self.profile.crashes_here(&mut self.rng, self.now_ms) {
                self.note(|| format!("{key} dies after {name}"));
                return Ok(Some(Next::Crash));
            }
            if let Some(ms) = self.profile.stalls_here(&mut self.rng, self.now_ms) {
                self.note(|| format!("{key} stalls for {ms} ms after {name}"));
                return Ok(Some(Next::Wait(ms)));
            }
            let written_ms = if writes { self.disk_ms(key.instance) } else { 0 };
            return Ok((written_ms > 0).then_some(Next::Wait(written_ms)));
        };
        let background = self.profile.pipelined
            && matches!(
                request.kind(),
                RequestKind::Flush | RequestKind::SendOffsets | RequestKind::Commit | RequestKind::Offsets
            );
        self.send(thread, request, &name);
        Ok((!background).then_some(Next::Blocked))
    }

    /// Executes the local part of an effect and notifies the core. Returns the request that remains to be sent.
    fn local_part(&mut self, thread: &mut Thread, effect: Effect) -> ProcessResult<Option<Request>> {
        let of_producer = matches!(
            effect,
            Effect::InitTransactions
                | Effect::BeginTransaction
                | Effect::Send { .. }
                | Effect::SendOffsets { .. }
                | Effect::CommitTransaction { .. }
                | Effect::AbortTransaction
        );
        if of_producer && thread.producer.spent {
            let (key, name) = (thread.key, effect.name());
            self.fail(format!(
                "{key}: {name} on a producer that may still be committing; librdkafka would abort the process"
            ));
        }
        let clock_ms = self.clock_ms(thread.key.instance);
        let outcome = match effect {
            Effect::Restore(job) => {
                self.note(|| {
                    let jobs: Vec<String> = job
                        .changelogs
                        .iter()
                        .map(|c| {
                            let zero = match (c.from_zero, c.resumed) {
                                (true, true) => " from zero, resumed",
                                (true, false) => " from zero",
                                _ => "",
                            };
                            format!("{} {}..{}{zero}", c.topic_partition, c.from, c.to)
                        })
                        .collect();
                    format!("{} restores {}: {}", thread.key, job.task, jobs.join(", "))
                });
                thread.restorer.submit(job);
                if !thread.restorer.awake {
                    thread.restorer.awake = true;
                    self.after(1, Event::Restore(thread.key));
                }
                return Ok(None);
            }
            Effect::InitTransactions => {
                let transactional_id = thread.producer.transactional_id.clone();
                return Ok(Some(Request::Init { transactional_id }));
            }
            Effect::RecreateProducer => {
                self.scatter(thread);
                thread.producer.session = None;
                thread.producer.plain = false;
                thread.producer.fenced = false;
                thread.producer.spent = false;
                thread.on_producer(ProducerEvent::Destroyed, clock_ms);
                Outcome::Done
            }
            Effect::OpenProducer => {
                thread.producer.plain = true;
                Outcome::Done
            }
            Effect::CommitOffsets { offsets, group } => return Ok(Some(Request::Offsets { offsets, group })),
            Effect::Rejoin => {
                let member_id = format!("r{}", self.number());
                self.command(thread, MembershipCommand::Rejoin { member_id });
                self.profile.count("claim in doubt");
                Outcome::Done
            }
            Effect::FetchCommitted { partitions } => return Ok(Some(Request::Committed(partitions))),
            Effect::ResolveReset { partitions } => return Ok(Some(Request::Resolve(partitions))),
            Effect::ListChangelogs { partitions } => return Ok(Some(Request::Changelogs(partitions))),
            Effect::ListEnds { partitions } => return Ok(Some(Request::Ends(partitions))),
            #[allow(unused_mut, reason = "only tests change it")]
            Effect::Assign { mut partitions } => {
                #[cfg(test)]
                self.mutate_assignments(&mut partitions);
                thread.consumer.assign(partitions)
            }
            Effect::Unassign { partitions } => {
                thread.consumer.unassign(&partitions);
                Outcome::Done
            }
            Effect::Pause { partitions } => {
                thread.consumer.set_paused(&partitions, true);
                Outcome::Done
            }
            Effect::Resume { partitions } => {
                thread.consumer.set_paused(&partitions, false);
                Outcome::Done
            }
            Effect::BeginTransaction => match &thread.producer.session {
                Some(_) => {
                    thread.producer.outputs.clear();
                    self.before_begin(thread, clock_ms)?
                }
                None => failed(FailureClass::Fenced, "_FENCED"),
            },
            Effect::Send { epoch } => {
                if let Err(failure) = self.before_send(thread) {
                    return thread
                        .core
                        .on_outcome(Outcome::Failed(failure), clock_ms)
                        .map(|()| None);
                }
                let taken = thread.producer.take(&mut thread.core, &self.broker, epoch, self.now_ms);
                taken.map_err(|what| streams_core::Error::Topics { message: what })?;
                #[cfg(test)]
                self.mutate_queue(&mut thread.producer.queue);
                self.after(1, Event::Deliver(thread.key));
                Outcome::Done
            }
            Effect::Flush { epoch } => return Ok(Some(Request::Flush { epoch })),
            Effect::SendOffsets { offsets, group, .. } => {
                #[cfg(test)]
                let Some(offsets) = self.mutate_offsets(offsets) else {
                    return thread.core.on_outcome(Outcome::Done, clock_ms).map(|()| None);
                };
                let mut offsets = offsets;
                let is_written = thread
                    .write_manifest(&mut offsets, &mut self.broker, self.now_ms)
                    .is_ok();
                match thread.producer.session.clone().filter(|_| is_written) {
                    Some(session) => {
                        return Ok(Some(Request::SendOffsets {
                            session,
                            offsets,
                            group,
                        }));
                    }
                    None => failed(FailureClass::Fenced, "_FENCED"),
                }
            }
            Effect::CommitTransaction { .. } => return self.end(thread, true),
            Effect::AbortTransaction => {
                // As in librdkafka, in-flight records are awaited and queued ones are dropped.
                let most = self.rng.below(3);
                let _ = thread
                    .producer
                    .deliver_some(&mut self.rng, &mut self.broker, self.now_ms, most);
                thread.producer.purge();
                return self.end(thread, false);
            }
            Effect::Apply { .. } => {
                thread.core.apply(clock_ms)?;
                thread.core.on_outcome(Outcome::Done, clock_ms)?;
                thread.core.watch_markers(|| self.rng.below(4) > 0);
                return Ok(None);
            }
            Effect::Acknowledge { tasks, standbys } => {
                thread.report_copies(self.clock_ms(thread.key.instance));
                let owned = MembershipCommand::Owned {
                    assignment: thread.assignment,
                    active: tasks,
                    standby: standbys,
                };
                self.command(thread, owned);
                Outcome::Done
            }
            Effect::HeartbeatNow => {
                self.command(thread, MembershipCommand::HeartbeatNow);
                Outcome::Done
            }
            Effect::Purge { before } => return Ok(Some(Request::Purge(before))),
        };
        thread.core.on_outcome(outcome, clock_ms)?;
        Ok(None)
    }

    fn end(&mut self, thread: &mut Thread, committed: bool) -> ProcessResult<Option<Request>> {
        match thread.producer.session.clone() {
            Some(session) => Ok(Some(Request::End { session, committed })),
            None => {
                let clock_ms = self.clock_ms(thread.key.instance);
                let outcome = failed(FailureClass::Fenced, "_FENCED");
                thread.core.on_outcome(outcome, clock_ms).map(|()| None)
            }
        }
    }

    /// Drops a destroyed producer's queue. In-flight records may still arrive until its id is initialized again.
    /// Without transactions nothing would fence them later, which no guarantee covers, so they arrive now or never.
    pub(super) fn scatter(&mut self, thread: &mut Thread) {
        if thread.producer.plain {
            let most = self.rng.below(3);
            let _ = thread
                .producer
                .deliver_some(&mut self.rng, &mut self.broker, self.now_ms, most);
        }
        let queue = thread.producer.purge();
        let Some(session) = thread.producer.session.clone() else {
            return;
        };
        for queued in queue.into_iter().take(2) {
            let after_ms = self.random_ms(3_000);
            self.after(
                after_ms,
                Event::Stray(session.clone(), queued.topic_partition, queued.record),
            );
        }
    }

    fn send(&mut self, thread: &mut Thread, request: Request, name: &str) {
        let mut fate = self.profile.fate(&mut self.rng, request.kind(), self.now_ms);
        if matches!((fate, request.kind()), (Fate::Late(_), RequestKind::Offsets)) && !self.scenario.claims() {
            // At-least-once sends the same offsets again. For a later commit to overtake the first, a broker would have
            // to keep serving an abandoned connection for longer than a commit interval.
            fate = Fate::Lost;
        }
        let (key, number) = (thread.key, self.number());
        self.note(|| {
            format!(
                "{key} requests #{number} {name} {}",
                if fate == Fate::Served {
                    String::new()
                } else {
                    format!("({fate:?})")
                }
            )
        });
        let there_ms = self.profile.latency_ms(&mut self.rng, self.now_ms);
        let until_ms = self.now_ms + request.slice_ms();
        thread.call = Some(number);
        thread.called_at_ms = self.now_ms;
        let is_commit = matches!(request.kind(), RequestKind::SendOffsets | RequestKind::Commit);
        let on_the_wire = self.rng.below(2) == 0;
        self.calls.insert(
            number,
            Call {
                from: key,
                request,
                fate,
                until_ms,
                on_the_wire,
                not_before_ms: 0,
                answer: None,
            },
        );
        match fate {
            Fate::Lost => self.at(until_ms, Event::Answer(number)),
            Fate::Refused(_) => self.after(there_ms, Event::Answer(number)),
            Fate::Late(_) => {
                let late_ms = there_ms + 1 + self.random_ms(3_000);
                self.after(there_ms, Event::Answer(number));
                self.after(late_ms, Event::Execute(number));
            }
            Fate::Served | Fate::AnswerLost | Fate::Doubled | Fate::DoneButFailed(_) => {
                self.after(there_ms, Event::Execute(number));
            }
        }
        if self.profile.crashes_here(&mut self.rng, self.now_ms) {
            // The request is still in flight.
            self.note(|| format!("{key} dies while it waits for #{number}"));
            let ms = self.random_ms(6);
            self.after(ms, Event::Disrupt(Disruption::CrashOf(key)));
        } else if is_commit && std::mem::take(&mut self.profile.zombie_next) {
            // For longer than the session: others get the tasks before this is sent.
            let ms = 12_500 + self.random_ms(15_000);
            self.pause(key.instance, ms);
        } else if let Some(ms) = self.profile.stalls_here(&mut self.rng, self.now_ms) {
            let ms = ms.max(zombie_ms(&mut self.rng));
            self.pause(key.instance, ms);
        }
    }
}

fn name_of(effect: &Effect) -> String {
    match effect {
        Effect::SendOffsets { offsets, group, epoch } => {
            let offsets: Vec<String> = offsets
                .iter()
                .map(|o| format!("{}={}", o.topic_partition, o.offset))
                .collect();
            format!(
                "SendOffsets {epoch} [{}] as {}@{}",
                offsets.join(" "),
                group.member_id,
                group.member_epoch
            )
        }
        Effect::Restore(job) => format!("Restore {}", job.task),
        Effect::Assign { partitions } => {
            let partitions: Vec<String> = partitions
                .iter()
                .map(|a| format!("{}@{}", a.topic_partition, a.start_offset))
                .collect();
            format!("Assign [{}]", partitions.join(" "))
        }
        effect => format!("{effect:?}"),
    }
}
