//! The leader's part: computes the assignment from the topics and the tasks that the members report.

use std::collections::BTreeSet;

use super::assignor::{Placement, assign_with};
use super::{
    Candidate, ClassicMember, ClassicStep, MemberAssignment, Phase, Share, TaskLayout, TopicsReport, claims_count,
};
use crate::membership::Status;
use crate::membership::codec::classic::JoinedMember;
use crate::membership::codec::consumer_protocol::{
    AssignedData, Assignment, MemberData, read_subscription, write_assignment,
};
use crate::membership::codec::structs::{Endpoint, EndpointPartitions, TopicPartitions, WireStatus};
use crate::membership::codec::warm_up::{Advice, Report};
use crate::membership::member::tasks::{grouped, ids};
use crate::record::TaskId;

/// How often the leader checks for new topics and partitions, in milliseconds.
const CHECK_INTERVAL_MS: i64 = 10_000;
/// The interval while topics are missing.
const RECHECK_MS: i64 = 500;
/// The maximum timeout of that check, in milliseconds.
const MAX_CHECK_TIMEOUT_MS: i32 = 10_000;

/// A member and the data that it reported.
struct Known {
    candidate: Candidate,
    report: Option<Report>,
    /// Why it gets no tasks.
    rejection: Option<Rejection>,
    /// Its endpoint for queries.
    endpoint: Option<Endpoint>,
    /// Whether it requests a shutdown of the application.
    alarms: bool,
}

/// Why a member cannot share the leader's tasks.
#[derive(Clone, Copy)]
enum Rejection {
    OtherTopology,
    /// It does not report its copies of state.
    OldRelease,
}

impl Rejection {
    fn detail(self) -> &'static str {
        match self {
            Rejection::OtherTopology => {
                "the group leader has a different topology; this member will be assigned tasks once all members have the \
                 same one"
            }
            Rejection::OldRelease => {
                "this member's release of Kafka Streams for Rust is too old to share a group with the leader's, so it gets \
                 no tasks; stop all instances of the old release"
            }
        }
    }
}

impl Known {
    fn is_accepted(&self) -> bool {
        self.rejection.is_none()
    }
}

/// The data that is sent to every member.
struct ForAll<'a> {
    layout: &'a TaskLayout,
    status: Vec<WireStatus>,
    endpoints: Vec<EndpointPartitions>,
}

impl ClassicMember {
    /// Returns the process ids of all members while this member computes their assignments.
    #[must_use]
    pub fn processes(&self) -> Option<BTreeSet<String>> {
        let Phase::Leading { members } = &self.phase else {
            return None;
        };
        Some(
            members
                .iter()
                .map(|member| self.know(member).candidate.process_id)
                .collect(),
        )
    }

    /// Returns whether this member leads a group whose assignment an earlier process computed. Partitions may have been
    /// added since, so the caller passes the assignments to [`on_inherited`](Self::on_inherited).
    #[must_use]
    pub fn inherits_assignment(&self) -> bool {
        self.phase == Phase::Stable && self.leads && self.topics.is_none()
    }

    /// Starts a rebalance unless the members' assignments cover exactly the existing partitions.
    pub fn on_inherited<'a>(&mut self, layout: &TaskLayout, assignments: impl Iterator<Item = &'a [u8]>, now_ms: i64) {
        let assigned = assignments.filter_map(|bytes| Assignment::read(bytes).ok());
        let assigned = assigned.flat_map(|assignment| assignment.partitions);
        let existing = layout.partitions_of(&Vec::from_iter(layout.task_ids()));
        let each = |of: TopicPartitions| of.partitions.into_iter().map(move |at| (of.topic.clone(), at));
        let assigned = BTreeSet::from_iter(assigned.flat_map(each));
        if assigned != existing.into_iter().flat_map(each).collect() {
            self.rebalance(now_ms);
        }
    }

    pub(super) fn check_topics(&self) -> ClassicStep {
        // The leader sends no heartbeats during the check, and must not let its session expire.
        let timeout_ms = self
            .short_session_ms
            .map_or(self.config.session_timeout_ms / 3, |ms| ms / 2);
        let timeout_ms = timeout_ms.clamp(1, MAX_CHECK_TIMEOUT_MS);
        ClassicStep::Topics {
            timeout_ms: u64::try_from(timeout_ms).unwrap_or(1),
        }
    }

    pub(super) fn recheck_topics(&mut self, report: &TopicsReport, now_ms: i64) {
        let pause_ms = match report {
            TopicsReport::Ready(_) => CHECK_INTERVAL_MS,
            TopicsReport::NotReady(_) | TopicsReport::Unknown(_) => RECHECK_MS,
        };
        self.check_at_ms = now_ms + pause_ms;
    }

    /// Computes the assignments of all members.
    pub(super) fn share_out(
        &mut self,
        members: &[JoinedMember],
        report: TopicsReport,
        now_ms: i64,
    ) -> Vec<MemberAssignment> {
        self.recheck_topics(&report, now_ms);
        let known: Vec<Known> = members.iter().map(|member| self.know(member)).collect();
        let report = match (report, self.topics.take()) {
            // Keep the tasks from the last check.
            (TopicsReport::Unknown(_), Some(before @ TopicsReport::Ready(_))) => before,
            (report, _) => report,
        };
        let mut status = statuses(&report);
        if let Some(alarm) = known.iter().find(|member| member.alarms) {
            status.push(WireStatus {
                code: 4,
                detail: format!("requested by member {}", alarm.candidate.member_id),
            });
        }
        let shares = match &report {
            TopicsReport::Ready(layout) => self.shares(layout, &known),
            // Running tasks continue.
            _ => known.iter().map(keeps).collect(),
        };
        let empty = TaskLayout::default();
        let layout = match &report {
            TopicsReport::Ready(layout) => layout,
            _ => &empty,
        };
        let row = |(member, (share, advice)): (&Known, &(Share, Advice))| {
            let endpoint = member.endpoint.clone()?;
            Some(EndpointPartitions {
                endpoint,
                active: layout.partitions_of(&share.active),
                // A warm-up cannot answer queries yet.
                standby: layout.partitions_of(share.standby.difference(&advice.warm_ups)),
            })
        };
        let for_all = ForAll {
            layout,
            status,
            endpoints: known.iter().zip(&shares).filter_map(row).collect(),
        };
        let assignments = known.iter().zip(&shares);
        let assignments = assignments.map(|(member, share)| self.assignment_of(member, share, &for_all));
        let assignments = assignments.collect();
        self.topics = Some(report);
        assignments
    }

    /// Computes the shares. A rejected member's tasks read the same partitions, so while it holds one, the others get
    /// no new tasks.
    fn shares(&self, layout: &TaskLayout, known: &[Known]) -> Vec<(Share, Advice)> {
        let works_on_others = |member: &Known| !member.is_accepted() && !member.candidate.active.is_empty();
        if known.iter().any(works_on_others) {
            let share = |member: &Known| match member.is_accepted() {
                true => keeps(member),
                false => as_reported(
                    member,
                    Share {
                        join_again: true,
                        ..Share::default()
                    },
                ),
            };
            return known.iter().map(share).collect();
        }
        let accepted = known.iter().filter(|member| member.is_accepted() && !member.alarms);
        let candidates = Vec::from_iter(accepted.map(|member| (&member.candidate, member.report.as_ref())));
        let max_warm_ups = self.warm_ups.as_ref().map(|warm_ups| warm_ups.max_replicas.max(1));
        let placement = (self.warm_ups.as_ref()).map_or(Placement::Sticky, |warm_ups| warm_ups.inventory.placement());
        let mut shares = assign_with(
            layout,
            &candidates,
            self.config.standby_replicas,
            max_warm_ups,
            placement,
        )
        .into_iter();
        let share = |member: &Known| match member.is_accepted() && !member.alarms {
            true => shares.next().unwrap_or_default(),
            false => as_reported(member, Share::default()),
        };
        known.iter().map(share).collect()
    }

    fn know(&self, member: &JoinedMember) -> Known {
        // A member with an unreadable subscription holds none of these tasks and gets none.
        let (subscription, report) = read_subscription(&member.metadata).unwrap_or_default();
        let counts = claims_count(subscription.generation, self.generation);
        let data = subscription.data;
        let rejection = if data.as_ref().is_none_or(|data| data.topology != self.topology) {
            Some(Rejection::OtherTopology)
        } else if self.warm_ups.is_some() && report.is_none() {
            Some(Rejection::OldRelease)
        } else {
            None
        };
        let MemberData {
            process_id,
            active,
            standby,
            endpoint,
            shutdown_application,
            ..
        } = data.unwrap_or_default();
        let claims = |lists| ids(lists).filter(|_| counts).unwrap_or_default();
        Known {
            candidate: Candidate {
                member_id: member.member_id.clone(),
                process_id,
                active: claims(&active),
                standby: claims(&standby),
            },
            report,
            rejection,
            endpoint,
            alarms: shutdown_application,
        }
    }

    fn assignment_of(
        &self,
        member: &Known,
        (share, advice): &(Share, Advice),
        for_all: &ForAll<'_>,
    ) -> MemberAssignment {
        let mut status = for_all.status.clone();
        if let Some(rejection) = member.rejection {
            status.push(WireStatus {
                code: 0,
                detail: rejection.detail().to_owned(),
            });
        }
        let standby: BTreeSet<TaskId> = share.standby.difference(&share.active).copied().collect();
        let assignment = Assignment {
            partitions: for_all.layout.partitions_of(&share.active),
            data: Some(AssignedData {
                topology: self.topology,
                active: grouped(&share.active),
                standby: grouped(&standby),
                join_again: share.join_again,
                status,
                endpoints: for_all.endpoints.clone(),
            }),
        };
        let member_id = member.candidate.member_id.clone();
        let advice = self.warm_ups.is_some().then(|| Advice {
            member_id: member_id.clone(),
            ..advice.clone()
        });
        MemberAssignment {
            member_id,
            assignment: write_assignment(&assignment, advice.as_ref()),
        }
    }
}

fn keeps(member: &Known) -> (Share, Advice) {
    let share = Share {
        active: member.candidate.active.clone(),
        standby: member.candidate.standby.clone(),
        join_again: false,
    };
    as_reported(member, share)
}

/// Adds the advice that gives the member no reason to rejoin.
fn as_reported(member: &Known, share: Share) -> (Share, Advice) {
    (share, Advice::confirming(member.report.as_ref()))
}

fn statuses(report: &TopicsReport) -> Vec<WireStatus> {
    match report {
        TopicsReport::Ready(_) => Vec::new(),
        TopicsReport::NotReady(statuses) => statuses.iter().map(wire).collect(),
        TopicsReport::Unknown(cause) => vec![WireStatus {
            code: 5,
            detail: format!("cannot check the topics right now: {cause}"),
        }],
    }
}

fn wire(status: &Status) -> WireStatus {
    WireStatus {
        code: status.code.number(),
        detail: status.detail.clone(),
    }
}
