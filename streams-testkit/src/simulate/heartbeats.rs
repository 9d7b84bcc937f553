//! The heartbeat thread of each stream thread: one request at a time, commands between them, as the shipped one.

use streams_core::membership::member::Step;
use streams_core::membership::{MembershipCommand, MembershipEvent};

use super::fates::{Fate, RequestKind};
use super::group::{Due, Group, MemberRequest, Membership};
use super::process::{Key, Thread};
use super::world::{Event, HeartbeatReply, World};

impl World<'_> {
    /// Sends a command to the membership, which handles it immediately.
    pub(super) fn command(&mut self, thread: &mut Thread, command: MembershipCommand) {
        thread.commands.push(command);
        self.wake_beat(thread, 0);
    }

    pub(super) fn wake_beat(&mut self, thread: &mut Thread, after_ms: i64) {
        let token = self.number();
        thread.beat_token = token;
        self.after(after_ms, Event::Beat(thread.key, token));
    }

    /// Runs one step of the heartbeat thread.
    pub(super) fn beat(&mut self, key: Key, token: u64) {
        if let Some(until_ms) = self.paused_until(key) {
            return self.at(until_ms, Event::Beat(key, token));
        }
        let Some(mut thread) = self.take(key) else { return };
        if thread.beat_token != token || thread.member_ended {
            return self.put_back(thread);
        }
        // An in-flight request completes first; its response resumes the heartbeats.
        if thread.beating {
            return self.listen(thread);
        }
        let clock_ms = self.clock_ms(key.instance);
        let at_ms = thread.alive_at_ms;
        thread.member.on_command(MembershipCommand::Alive { at_ms }, clock_ms);
        for command in std::mem::take(&mut thread.commands) {
            thread.member.on_command(command, clock_ms);
        }
        let due = thread.member.next(clock_ms);
        self.hand_over(&mut thread);
        match due {
            Due::End => {
                thread.member_ended = true;
                return self.member_ended(thread);
            }
            Due::Wait { until_ms } => self.wake_beat(&mut thread, (until_ms - clock_ms).max(1)),
            Due::Classic(step) => self.send_classic(&mut thread, step),
            Due::Streams(step) => {
                thread.beating = true;
                let fate = self.profile.fate(&mut self.rng, RequestKind::Question, self.now_ms);
                let there_ms = self.profile.latency_ms(&mut self.rng, self.now_ms);
                if fate == Fate::Lost {
                    self.after(
                        there_ms + 1_000,
                        Event::HeartbeatReply(key, Box::new(HeartbeatReply::Failed)),
                    );
                } else {
                    let answered = fate != Fate::AnswerLost;
                    let asked = Box::new(MemberRequest::Streams(step));
                    self.after(there_ms, Event::BeatArrives(key, asked, answered));
                }
            }
        }
        self.put_back(thread);
    }

    pub(super) fn beat_arrives(&mut self, key: Key, asked: &MemberRequest, answered: bool) {
        // A dead process's connection is closed before its successor joins. Otherwise its join would take the response
        // with the tasks from the new member, which has the same id.
        let machine = self.instances.get(key.instance);
        if machine.is_some_and(|machine| machine.up && machine.life != key.life) {
            return;
        }
        let step = match asked {
            MemberRequest::Streams(step) => step,
            MemberRequest::Classic(step, request) => return self.classic_arrives(key, step, *request, answered),
        };
        let Group::Streams(group) = &mut self.group else { return };
        let mut answer = match step {
            _ if self.coordinator_down => HeartbeatReply::Failed,
            Step::Heartbeat(request) => {
                let response = group.heartbeat(request, self.now_ms);
                if response.tasks.is_some() || response.error_code != 0 || request.tasks.is_some() {
                    self.note(|| {
                        let owned = request.tasks.as_ref().map(|tasks| format!("{:?}", tasks.active));
                        let given = response.tasks.as_ref().map(|tasks| format!("{:?}", tasks.active));
                        format!(
                            "heartbeat of {key} at {} owns {owned:?}: error {} epoch {} tasks {given:?}",
                            request.member_epoch, response.error_code, response.member_epoch
                        )
                    });
                }
                HeartbeatReply::Heartbeat(response)
            }
            Step::Describe(request) => HeartbeatReply::Described(group.describe(&request.group_id)),
            Step::Wait { .. } | Step::End => return,
        };
        let mut back_ms = self.profile.latency_ms(&mut self.rng, self.now_ms);
        if !answered {
            answer = HeartbeatReply::Failed;
            back_ms += 1_000;
        }
        self.after(back_ms, Event::HeartbeatReply(key, Box::new(answer)));
    }

    pub(super) fn on_heartbeat_response(&mut self, key: Key, answer: HeartbeatReply) {
        if let Some(until_ms) = self.paused_until(key) {
            return self.at(until_ms, Event::HeartbeatReply(key, Box::new(answer)));
        }
        let Some(mut thread) = self.take(key) else { return };
        let clock_ms = self.clock_ms(key.instance);
        match (&mut thread.member, answer) {
            (Membership::Streams(member), HeartbeatReply::Heartbeat(response)) => {
                member.on_answer(response, clock_ms);
            }
            (Membership::Streams(member), HeartbeatReply::Described(group)) => {
                let _ = member.on_described(&group, clock_ms);
            }
            (Membership::Streams(member), _) => member.on_failure("simulated", clock_ms),
            (Membership::Classic(member), HeartbeatReply::Classic(request, answer)) => {
                // The response to an older request is no longer awaited.
                if !thread.beating || thread.request != request {
                    return self.put_back(thread);
                }
                answer.deliver_to(member, clock_ms);
            }
            (Membership::Classic(_), _) => {}
        }
        thread.beating = false;
        self.hand_over(&mut thread);
        self.wake_beat(&mut thread, 0);
        self.put_back(thread);
    }

    pub(super) fn hand_over(&mut self, thread: &mut Thread) {
        while let Some(event) = thread.member.pop_event() {
            if let MembershipEvent::Refused { error } = &event {
                self.note(|| format!("{} {error}", thread.key));
            }
            thread.events.push_back(event);
        }
    }
}
