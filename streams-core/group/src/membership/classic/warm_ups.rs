//! A member's part in warm-ups. It reports its state when it joins, and rejoins as soon as the leader would assign
//! differently. The group therefore needs no periodic probing rebalances.

use std::sync::Arc;

use super::inventory::Inventory;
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

    pub(super) fn set_advice(&self, advice: Option<Advice>) {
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
