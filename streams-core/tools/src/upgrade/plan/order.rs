//! Upgrades of an application that has run in event-time or log-time order.

use std::collections::BTreeSet;

use super::{Plan, UpgradeBlocker};
use crate::codec::CommitMetadata;
use crate::upgrade::GroupOffset;

impl Plan {
    /// Blocks the upgrade while a topic has processed records above its committed offset, unless the new version orders
    /// that same topic or its records are discarded. Any other reader would process them again.
    pub(crate) fn require_drained(&mut self, offsets: &[GroupOffset], stays_ordered: bool) {
        let is_ahead = |offset: &&GroupOffset| {
            CommitMetadata::decode(&offset.metadata).is_ok_and(|metadata| metadata.is_processed_ahead())
        };
        let topics: BTreeSet<&String> = offsets.iter().filter(is_ahead).map(|offset| &offset.topic).collect();
        for topic in topics {
            let pending = self.pending.iter().find(|pending| pending.topic == *topic);
            if pending.map_or(!stays_ordered, |pending| pending.to.is_some()) {
                self.obstacles
                    .push(UpgradeBlocker::ProcessedAhead { topic: topic.clone() });
            }
        }
    }

    pub(crate) fn is_processed_ahead(&self) -> bool {
        self.obstacles
            .iter()
            .any(|obstacle| matches!(obstacle, UpgradeBlocker::ProcessedAhead { .. }))
    }
}
