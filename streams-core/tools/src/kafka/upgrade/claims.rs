//! Reads and writes the claims in the topology history, with which new instances divide a warm-up.

use std::collections::BTreeSet;

use super::topology_history::History;
use super::{RollingDeploy, UpgradeError};
use crate::TaskId;
use crate::kafka::group::describe_classic_group;
use crate::membership::classic::{ShareClaim, ShareClaims, SharePlan};

/// The maximum number of attempts to claim a share. One fails only if another instance has written first.
const MAX_ATTEMPTS: usize = 100;

/// A new instance's view of the claims for its topology.
pub struct ClaimLog<'a> {
    deploy: &'a RollingDeploy,
    history: History,
}

impl<'a> ClaimLog<'a> {
    /// Creates a view that has read nothing yet.
    #[must_use]
    pub fn new(deploy: &'a RollingDeploy) -> Self {
        let history = History::default();
        ClaimLog { deploy, history }
    }

    /// Reads the history if it has changed.
    pub fn refresh(&mut self) -> Result<(), UpgradeError> {
        let clients = &self.deploy.clients;
        if clients.history_end(clients.timeout_ms)? != Some(self.history.end) {
            self.history = clients.history()?;
        }
        Ok(())
    }

    /// Returns whether an instance has recorded this topology.
    #[must_use]
    pub fn has_switched(&self) -> bool {
        self.history.versions.last() == Some(&self.deploy.version)
    }

    /// Returns the claims as of the last refresh.
    #[must_use]
    pub fn claims(&self) -> ShareClaims {
        let (mut claims, version) = (self.history.claims.clone(), self.deploy.version.checksum());
        claims.retain(|claim| claim.version == version);
        ShareClaims(claims)
    }

    /// Chooses a share and claims it. Returns `None` if there are too few instances to divide the tasks.
    pub fn claim(
        &mut self,
        instance: &str,
        stateful: &BTreeSet<TaskId>,
        local: &BTreeSet<TaskId>,
    ) -> Result<Option<SharePlan>, UpgradeError> {
        self.refresh()?;
        for _ in 0..MAX_ATTEMPTS {
            let group = describe_classic_group(&self.deploy.clients.target)?;
            let plan = SharePlan::new(instance, stateful, local, &group, &self.claims());
            if plan.shares == 1 || self.history.versions.is_empty() {
                return Ok(None);
            }
            self.write(&plan, None)?;
            self.refresh()?;
            if self.history.claims.contains(&self.claim_of(&plan, None)) {
                return Ok(Some(plan));
            }
        }
        Err(self.deploy.restless())
    }

    /// Appends the claim of a plan. See [`ShareClaim::round`].
    pub fn write(&self, plan: &SharePlan, round: Option<u32>) -> Result<(), UpgradeError> {
        self.deploy
            .clients
            .append_claim(&self.history, &self.claim_of(plan, round))
    }

    fn claim_of(&self, plan: &SharePlan, round: Option<u32>) -> ShareClaim {
        ShareClaim {
            version: self.deploy.version.checksum(),
            instance: plan.instance.clone(),
            tasks: plan.tasks.clone(),
            shares: plan.shares,
            round,
        }
    }
}
