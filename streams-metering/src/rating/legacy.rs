//! What follows for an account from having been migrated from format 1, which kept totals instead of events.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::error::ensure;
use crate::{Error, Plan, Time};

/// The end of an account's totals. The default is an account without any.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Legacy(Time);

impl Legacy {
    pub(crate) fn until(time: Time) -> Self {
        Legacy(time)
    }

    /// Returns the earliest time at which usage can be divided between two periods, plans or grants.
    pub(crate) fn first_cut(self) -> Time {
        self.0
    }

    pub(crate) fn has_only_totals(self, time: Time) -> bool {
        time < self.0
    }

    /// Checks that a period's usage is known well enough to price it with a `new` plan.
    pub(crate) fn check_rerating(self, period: &Range<Time>, old: &Plan, new: &Plan) -> Result<(), Error> {
        let bounds = |plan: &Plan, meter: &str| {
            let charges = plan.charges.iter().filter(|charge| charge.meter == meter);
            Vec::from_iter(charges.map(|charge| (charge.when.clone(), charge.price.per_event().cloned())))
        };
        for charge in new.charges.iter().filter(|charge| charge.price.per_event().is_some()) {
            ensure!(
                !self.has_only_totals(period.start) || bounds(old, &charge.meter) == bounds(new, &charge.meter),
                "the price of {:?} has new bounds per event, and this period has totals of an earlier release; reprocess the input",
                charge.meter
            );
        }
        Ok(())
    }
}
