//! Finds the savepoints that the inputs' retention has passed.

use std::collections::{BTreeMap, BTreeSet};

use super::cluster::{Edge, Offsets, SaveCluster, offset_in, partitions_of};
use super::{Result, Savepoints};

/// Returns their names. The original topic shows it by its start offsets. Otherwise a savepoint's age is compared with `retention.ms`.
///
/// # Errors
/// Fails if a request fails.
pub fn expired(
    savepoints: &Savepoints,
    cluster: Option<&mut dyn SaveCluster>,
    now_ms: i64,
) -> Result<BTreeSet<String>> {
    let indexes = savepoints.indexes()?;
    let (mut topics, mut starts) = (BTreeMap::new(), Offsets::new());
    if let Some(cluster) = cluster {
        let inputs = indexes
            .values()
            .flat_map(|index| index.inputs().map(|topic| &*topic.name));
        topics = cluster.describe(&Vec::from_iter(BTreeSet::from_iter(inputs)))?;
        let partitions = topics
            .iter()
            .flat_map(|(name, topic)| partitions_of(name, topic.settings.partitions));
        starts = cluster.list(&Vec::from_iter(partitions), Edge::Start)?;
    }
    let mut names = BTreeSet::new();
    for (name, index) in &indexes {
        let is_older = |retention_ms: i64| now_ms - index.time_ms > retention_ms;
        for saved in index.inputs() {
            let mut positions = saved.partitions().zip(&saved.positions);
            let has_expired = match topics.get(&saved.name) {
                Some(found) if found.has_id(saved.id) => positions.any(|(at, it)| it.offset < offset_in(&starts, &at)),
                Some(found) => found.retention_ms().is_some_and(is_older),
                None => saved.retention_ms.is_some_and(is_older),
            };
            if has_expired {
                names.insert(name.clone());
            }
        }
    }
    Ok(names)
}
