//! The heartbeat thread: executes a state machine's steps and passes its events to the stream thread.

use std::sync::Arc;
use std::sync::mpsc::{SyncSender, TrySendError};

use tracing::{debug, error, info, warn};

use super::classic::Classic;
use super::mailbox::Mailbox;
use super::member_connection::MemberConnection;
use super::session::SessionError;
use super::streams::Streams;
use crate::membership::member::Coordination;
use crate::membership::{MembershipCommand, MembershipError, MembershipEvent};

/// A group protocol, as driven by the heartbeat thread.
pub(super) trait Protocol {
    /// A step to execute.
    type Step;
    /// Handles a command from the stream thread.
    fn on_command(&mut self, command: MembershipCommand, now_ms: i64);
    /// Returns the next action.
    fn next(&mut self, now_ms: i64) -> Turn<Self::Step>;
    /// Executes a step and handles the response.
    fn execute(&mut self, step: Self::Step, mailbox: &Mailbox) -> Result<Coordination, SessionError>;
    /// Handles a retriable failure to get a response.
    fn on_failure(&mut self, cause: &str, now_ms: i64);
    /// Handles a fatal error.
    fn on_fatal(&mut self, error: MembershipError);
    /// Takes the next event for the stream thread.
    fn pop_event(&mut self) -> Option<MembershipEvent>;
    /// Returns the connection to the coordinator.
    fn line(&mut self) -> &mut MemberConnection;
}

/// The heartbeat thread's next action.
pub(super) enum Turn<Step> {
    /// Execute this step.
    Do(Step),
    /// Wait until this time or until a command arrives.
    Wait {
        /// Milliseconds of the membership's clock.
        until_ms: i64,
    },
    /// The membership has ended.
    End,
}

/// The protocol with which a stream thread joins.
pub(super) enum Beginning {
    /// The streams or consumer group protocol.
    Streams(Box<Streams>),
    /// The classic protocol.
    Classic(Box<Classic>),
    /// The streams protocol if the group is or can become a streams group, otherwise the classic protocol.
    Auto(Box<Streams>, Box<Classic>),
}

/// Starts the thread.
pub(super) fn spawn(
    group: String,
    beginning: Beginning,
    mailbox: Arc<Mailbox>,
    events: SyncSender<MembershipEvent>,
) -> Result<(), MembershipError> {
    let mut heartbeats = Heartbeats {
        group: group.clone(),
        mailbox,
        events,
        unheard: Vec::new(),
    };
    let spawned = std::thread::Builder::new()
        .name("streams-heartbeat".to_owned())
        .spawn(move || {
            heartbeats.live(beginning);
            let Heartbeats { mailbox, events, .. } = heartbeats;
            // The channel closes before anyone who waits for the end is woken.
            drop(events);
            mailbox.end();
        });
    let refused = |error: std::io::Error| MembershipError::Protocol {
        group,
        reason: format!("failed to start the membership thread: {error}"),
    };
    spawned.map(drop).map_err(refused)
}

struct Heartbeats {
    group: String,
    mailbox: Arc<Mailbox>,
    events: SyncSender<MembershipEvent>,
    /// Commands that arrived after a protocol stopped, kept for the next one.
    unheard: Vec<MembershipCommand>,
}

impl Heartbeats {
    fn live(&mut self, beginning: Beginning) {
        match beginning {
            Beginning::Streams(mut streams) => self.run(&mut *streams),
            Beginning::Classic(mut classic) => {
                info!(
                    group = self.group,
                    "using the classic group protocol, as set by group.protocol"
                );
                self.run(&mut *classic);
            }
            Beginning::Auto(streams, classic) => self.find(*streams, *classic),
        }
    }

    /// Finds the group's protocol. All members of a group use the same protocol, and an empty group accepts any. So a
    /// joining member checks which one is in use, and switches if the others use a different one. This terminates,
    /// because a classic member fails once it has been rejected for longer than dead members can remain in the group.
    fn find(&mut self, mut streams: Streams, mut classic: Classic) {
        let group = self.group.clone();
        let mut refusals = 0;
        loop {
            self.run(&mut streams);
            let Some((reason, assignment)) = streams.unfit() else {
                return;
            };
            // Members that use a third protocol may block the join temporarily.
            if refusals < 2 {
                info!(group, reason, "using the classic group protocol");
            }
            classic.take_over(assignment);
            self.run(&mut classic);
            let Some(assignment) = classic.yielded() else { return };
            refusals += 1;
            debug!(
                group,
                refusals, "the group has members that use another protocol; checking whether it is now a streams group"
            );
            streams.take_over(assignment, self.mailbox.clock().now_ms());
        }
    }

    fn run<P: Protocol>(&mut self, protocol: &mut P) {
        let clock = self.mailbox.clock();
        for command in std::mem::take(&mut self.unheard) {
            protocol.on_command(command, clock.now_ms());
        }
        while let Some(commands) = self.mailbox.take() {
            self.unheard.clear();
            for command in commands {
                if matches!(
                    command,
                    MembershipCommand::Leave { .. } | MembershipCommand::Rejoin { .. }
                ) {
                    self.unheard.push(command.clone());
                }
                protocol.on_command(command, clock.now_ms());
            }
            if let Some((number, request)) = self.mailbox.take_commit() {
                let result = protocol.line().commit_offsets(&request);
                self.mailbox.put_committed(number, result);
            }
            let turn = protocol.next(clock.now_ms());
            if !self.hand_over(protocol) {
                return;
            }
            match turn {
                Turn::End => return,
                Turn::Wait { until_ms } => self.wait(protocol, until_ms),
                Turn::Do(step) => match protocol.execute(step, &self.mailbox) {
                    Ok(Coordination::Keep) => self.mailbox.record_response(),
                    Ok(Coordination::FindAgain) => protocol.line().hang_up(),
                    Err(error) => self.failed(protocol, error),
                },
            }
            if !self.hand_over(protocol) {
                return;
            }
        }
        debug!(
            group = self.group,
            "the stream thread has exited; stopping heartbeats without leaving the group"
        );
    }

    fn failed<P: Protocol>(&self, protocol: &mut P, error: SessionError) {
        match error {
            SessionError::Fatal(error) => protocol.on_fatal(error),
            SessionError::Retry(cause) => {
                debug!(group = self.group, cause, "no response from the coordinator");
                protocol.line().hang_up();
                protocol.on_failure(&cause, self.mailbox.clock().now_ms());
            }
        }
    }

    /// Waits for a command or until `until_ms`, reauthenticating when that is due.
    fn wait<P: Protocol>(&mut self, protocol: &mut P, until_ms: i64) {
        let now_ms = self.mailbox.clock().now_ms();
        let due_ms = protocol.line().renewal_due_ms();
        let due_at_ms = due_ms.map(|due_ms| now_ms.saturating_add(i64::try_from(due_ms).unwrap_or(i64::MAX)));
        match due_at_ms.filter(|due_at_ms| *due_at_ms < until_ms) {
            Some(due_at_ms) if due_at_ms <= now_ms => {
                if let Err(error) = protocol.line().renew() {
                    self.failed(protocol, error);
                }
            }
            Some(due_at_ms) => self.mailbox.wait_call(due_at_ms),
            None => self.mailbox.wait_call(until_ms),
        }
    }

    /// Sends all events to the stream thread. Returns `false` if it no longer receives them.
    fn hand_over<P: Protocol>(&mut self, protocol: &mut P) -> bool {
        while let Some(event) = protocol.pop_event() {
            log(&self.group, &event);
            match self.events.try_send(event) {
                Ok(()) => {}
                Err(TrySendError::Disconnected(_)) => return false,
                Err(TrySendError::Full(_)) => {
                    error!(
                        group = self.group,
                        "the stream thread is not reading group events; ending its membership"
                    );
                    return false;
                }
            }
        }
        true
    }
}

fn log(group: &str, event: &MembershipEvent) {
    match event {
        MembershipEvent::Assigned {
            assignment,
            member,
            active,
            standby,
            ready,
            ..
        } => {
            let (active, standby, epoch) = (active.len(), standby.len(), member.epoch);
            info!(
                group,
                assignment, epoch, active, standby, ready, "the coordinator assigned tasks"
            );
        }
        MembershipEvent::Rebalancing { .. } => info!(group, "the group is rebalancing; tasks keep running"),
        MembershipEvent::Epoch { member } => debug!(group, epoch = member.epoch, "the member epoch changed"),
        MembershipEvent::Status { ready, status } => info!(group, ready, ?status, "the group's status changed"),
        MembershipEvent::Endpoints { endpoints } => {
            debug!(group, endpoints = endpoints.len(), "the query endpoints changed")
        }
        MembershipEvent::Lost { reason, .. } => warn!(group, %reason, "the member lost all its tasks"),
        // The stream thread logs this error.
        MembershipEvent::Refused { error } => debug!(group, %error, "a group request failed; retrying"),
        MembershipEvent::Fatal { error } => error!(group, %error, "group membership ended with a fatal error"),
        MembershipEvent::Left => info!(group, "left the group"),
    }
}
