//! A member's part in warm-ups. It reports its state when it joins, and rejoins as soon as the leader would assign
//! differently. The group therefore needs no periodic probing rebalances.

use std::sync::Arc;

use super::inventory::{ADVANCED, Inventory};
use super::{ClassicMember, Phase};
use crate::membership::codec::warm_up::{Advice, Report};

/// How long after an assignment the active tasks are not compared with other copies, in milliseconds. Until then, another
/// thread of the process may still be closing their state.
const OPENING_MS: i64 = 1_000;

/// What a member needs for warm-ups.
#[derive(Clone, Debug)]
pub struct WarmUps {
    /// The member's local state.
    pub inventory: Arc<Inventory>,
    /// `client.rack`.
    pub rack: Option<String>,
    /// `max.warmup.replicas`. Only the leader's value is used, and 0 counts as 1.
    pub max_replicas: usize,
}

impl WarmUps {
    /// Makes a member that has not joined yet take part in warm-ups.
    pub fn enable(self, member: &mut ClassicMember) {
        member.warm_ups = Some(self);
    }
}

impl ClassicMember {
    pub(super) fn report(&self) -> Option<Report> {
        let warm_ups = self.warm_ups.as_ref()?;
        Some(warm_ups.inventory.report(warm_ups.rack.clone()))
    }

    pub(super) fn set_advice(&self, mut advice: Option<Advice>) {
        if let Some(inherited) = advice.as_mut().filter(|advice| advice.member_id != self.member_id) {
            inherited.best_elsewhere.values_mut().for_each(|best| *best = ADVANCED);
        }
        if let Some(warm_ups) = &self.warm_ups {
            warm_ups.inventory.set_advice(advice);
        }
    }

    /// Starts a rebalance if the leader's advice is outdated. A member that must release tasks rejoins after that anyway.
    pub(super) fn check_advice(&mut self, now_ms: i64) {
        if self.phase != Phase::Stable || self.join_again || !self.cadence.calm() {
            return;
        }
        let compares_active = now_ms - self.assigned_at_ms >= OPENING_MS;
        self.reason = (self.warm_ups.as_ref()).and_then(|warm_ups| warm_ups.inventory.outdated_advice(compares_active));
        if self.reason.is_some() {
            self.rebalance(now_ms);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::inventory::{OpenCopy, Positions};
    use super::*;
    use crate::membership::classic::TopicsReport;
    use crate::membership::classic::tests::{follower, layout, task};
    use crate::membership::codec::classic::JoinedMember;
    use crate::membership::codec::consumer_protocol::{Assignment, MemberData, Subscription, write_subscription};

    /// Returns a member `m1` with the active task 0 and the warm-up 1. When the leader gave this advice to `advised`, the
    /// standby of task 0 was still empty.
    fn member(advised: &str) -> (ClassicMember, Arc<Inventory>) {
        let (mut member, inventory) = (follower(&[0]), Arc::<Inventory>::default());
        let warm_ups = WarmUps {
            inventory: Arc::clone(&inventory),
            rack: None,
            max_replicas: 2,
        };
        warm_ups.enable(&mut member);
        member.set_advice(Some(Advice {
            member_id: advised.to_owned(),
            warm_ups: [task(1)].into(),
            best_elsewhere: [(task(0), 0)].into(),
            ..Advice::default()
        }));
        (member, inventory)
    }

    fn copy(is_warm: bool, is_stalled: bool) -> OpenCopy {
        OpenCopy {
            positions: Some(Positions { all: 50, on_disk: 50 }),
            is_warm,
            is_stalled,
        }
    }

    fn rejoins(member: &mut ClassicMember) -> bool {
        member.check_advice(OPENING_MS);
        member.reason.is_some()
    }

    #[test]
    fn cold_task_under_an_inherited_assignment_triggers_a_rejoin() {
        for (advised, is_warm, expected) in [("m1", false, false), ("m0", true, false), ("m0", false, true)] {
            let (mut member, inventory) = member(advised);
            inventory.update([(task(0), copy(is_warm, false))].into());
            assert_eq!(rejoins(&mut member), expected, "{advised} {is_warm}");
        }
    }

    #[test]
    fn task_that_loses_its_state_triggers_a_rejoin() {
        let (mut member, inventory) = member("m1");
        inventory.update([(task(0), copy(true, false))].into());
        assert!(!rejoins(&mut member));
        inventory.update([(task(0), copy(false, false))].into());
        assert!(rejoins(&mut member));
    }

    #[test]
    fn a_member_without_a_report_is_rejected() {
        let (mut leader, _) = member("m1");
        let data = MemberData {
            topology: leader.topology,
            ..MemberData::default()
        };
        let subscription = Subscription {
            data: Some(data),
            ..Subscription::default()
        };
        let joined = |id: &str, report: Option<Report>| JoinedMember {
            member_id: id.to_owned(),
            metadata: write_subscription(&subscription, report.as_ref()),
            instance_id: None,
        };
        let members = [joined("m1", leader.report()), joined("old", None)];
        let mut outcomes = Vec::new();
        for assigned in leader.share_out(&members, TopicsReport::Ready(layout(2)), 0) {
            let data = Assignment::read(&assigned.assignment).ok().and_then(|it| it.data);
            let data = data.unwrap_or_default();
            let is_rejected = data.status.iter().any(|status| status.detail.contains("too old"));
            outcomes.push((data.active.is_empty(), is_rejected));
        }
        assert_eq!(outcomes, [(false, false), (true, true)]);
    }

    #[test]
    fn a_stalled_warm_up_is_reported_once() {
        let (mut member, inventory) = member("m1");
        inventory.update([(task(1), copy(false, true))].into());
        let confirmed = Advice {
            warm_ups: [task(1)].into(),
            ..Advice::confirming(member.report().as_ref())
        };
        assert!(rejoins(&mut member));
        inventory.set_advice(Some(confirmed));
        assert_eq!(inventory.outdated_advice(true), None);
    }
}
