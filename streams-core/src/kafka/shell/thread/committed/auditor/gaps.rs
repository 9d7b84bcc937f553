//! Names all deleted input in the error about one partition. An outage usually cuts every partition, and the operator should not
//! need one start for each.

use super::Auditor;
use super::recreated::is_input;
use crate::TopicPartition;
use crate::error::Error;
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::group::offsets_so_far;
use crate::kafka::shell::cluster::Cluster;
use crate::runtime::{InputGap, gaps_reason};

impl Auditor {
    pub(super) fn name_all_gaps(&self, error: &mut Error, cluster: &Cluster, first: &InputGap) {
        let Error::TaskCorrupted { reason, .. } = error else {
            return;
        };
        let mut gaps = vec![first.clone()];
        // If the brokers do not respond, the next start reports the others.
        let others = self.gaps(cluster).unwrap_or_default();
        gaps.extend(others.into_iter().filter(|gap| gap.at != first.at));
        gaps.sort_by(|left, right| left.at.cmp(&right.at));
        *reason = gaps_reason(&gaps);
    }

    fn gaps(&self, cluster: &Cluster) -> Option<Vec<InputGap>> {
        let mut offsets = offsets_so_far(&self.target).ok()?;
        offsets.retain(|found| is_input(&self.plan, &found.topic));
        let partitions = offsets
            .iter()
            .map(|found| TopicPartition::new(&*found.topic, found.partition));
        let partitions = Vec::from_iter(partitions);
        let starts = cluster.offsets(&partitions, OffsetSpec::Earliest, Isolation::ReadCommitted);
        let (starts, mut gaps) = (starts.ok()?, Vec::new());
        for (at, found) in partitions.into_iter().zip(offsets) {
            let (committed, log_start) = (found.offset, *starts.get(&at)?);
            if committed < log_start {
                gaps.push(InputGap {
                    at,
                    committed,
                    log_start,
                });
            }
        }
        Some(gaps)
    }
}
