//! Finds the periods to which a corrected pricing rule applies: those with several plans, and some shortened ones.

use std::collections::{BTreeMap, BTreeSet};

use streams_dsl::{BoxError, Headers};
use streams_metering::inspect::written;
use streams_metering::{AccountAction, Decimal, Statement, Time};

use crate::issued::scan_records;
use crate::service::Service;

/// A `subscribe` command with `keep_period`.
pub(super) struct PlanChange {
    pub(super) subscription: Option<String>,
    pub(super) at: Time,
}

impl PlanChange {
    pub(super) fn is_within(&self, statement: &Statement) -> bool {
        self.subscription == statement.subscription && statement.start < self.at && self.at < statement.end
    }
}

/// Returns each customer's changes. It reads the commands, because the ledger forgets the plans of expired periods.
pub(super) fn read(service: &Service<'_>) -> Result<BTreeMap<String, Vec<PlanChange>>, BoxError> {
    let [_, accounts] = service.pipeline.topics();
    let mut changes = BTreeMap::<String, Vec<PlanChange>>::new();
    scan_records(&service.inspector, accounts, |record| {
        if let Ok(command) = service
            .pipeline
            .check_command(record.value.as_deref().unwrap_or_default())
            && let AccountAction::Subscribe {
                at, keep_period: true, ..
            } = command.action
        {
            let headers: Headers = record
                .headers
                .iter()
                .map(|(name, value)| (&**name, value.as_deref()))
                .collect();
            changes.entry(command.customer).or_default().push(PlanChange {
                subscription: command.subscription,
                at: at.unwrap_or_else(|| written(&headers, Time(record.timestamp_ms))),
            });
        }
        Ok(())
    })?;
    Ok(changes)
}

/// Returns whether a final statement has lines of several plans, or several lines for one charge and group. That also shows a
/// change whose command was deleted, or took effect later than it asked for.
pub(super) fn shows_change(statement: &Statement) -> bool {
    let (mut plans, mut groups) = (BTreeSet::new(), BTreeSet::new());
    for line in &statement.lines {
        plans.insert((&line.plan, line.plan_version));
        if !line.meter.is_empty() && !groups.insert((&line.meter, &line.group, line.charge)) {
            return true;
        }
    }
    plans.len() > 1
}

/// Returns whether a final statement has charged more for a meter without usage than today's rule does.
pub(super) fn shows_prorated_fee(issued: &Statement, recomputed: &Statement) -> bool {
    let [old, new] = [issued, recomputed].map(|statement| {
        let unused = statement.lines.iter().filter(|line| line.quantity.is_zero());
        unused.map(|line| &line.amount).sum::<Decimal>()
    });
    old > new
}
