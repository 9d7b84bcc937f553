//! Creates a savepoint. It copies the logs record by record, because a versioned store or a row pack is more than the last value of
//! each key. A stopped application is saved as its next start would find it; [`cut`] explains a running one.

mod cut;
mod follower;
mod health;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use super::anchor::Anchor;
use super::catalog::new_name;
use super::chunks::ChunkWriter;
use super::cluster::{ClusterGroup, ClusterTopic, Edge, Offsets, SaveCluster, offset_in};
use super::globals::{self, SavedGlobal};
use super::index::{Index, Position, SavedTopic};
use super::layout::Layout;
use super::{OnProgress, Result, SavepointError, SavepointInfo, SavepointKind, Savepoints};
use crate::TopicPartition;
use follower::Follower;

/// How often saving starts over because the logs or the group have changed.
const MAX_SAVE_ATTEMPTS: u32 = 5;
const PAUSE_MS: u32 = 1_000;

/// What a savepoint is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// The application continues.
    Backup,
    /// The application is stopped, and continues elsewhere.
    Move,
    /// A restore is about to replace the state, which may be damaged.
    Replace,
}

/// A consistent point of the application.
struct Point {
    time_ms: i64,
    positions: BTreeMap<TopicPartition, Position>,
}

/// Creates a savepoint.
///
/// # Errors
/// Fails if the application's state is damaged, no consistent point is found, or a request fails.
pub fn save(
    cluster: &mut dyn SaveCluster,
    layout: &Layout,
    savepoints: &Savepoints,
    purpose: Purpose,
    progress: OnProgress<'_>,
) -> Result<SavepointInfo> {
    let mut attempt = 1;
    loop {
        let name = new_name(cluster.now_ms());
        let error = match write(cluster, layout, ChunkWriter::new(savepoints, &name), purpose, progress) {
            Ok(index) => {
                savepoints.put_index(&name, &index)?;
                return Ok(SavepointInfo::of(&name, &index));
            }
            Err(error) => error,
        };
        if let Err(error) = savepoints.discard(&name) {
            tracing::warn!(name, %error, "failed to remove an incomplete savepoint");
        }
        match error {
            SavepointError::NoCut(cause) if attempt < MAX_SAVE_ATTEMPTS => tracing::info!(cause, "saving starts over"),
            error => return Err(error),
        }
        cluster.pause(PAUSE_MS * attempt);
        attempt += 1;
    }
}

/// Writes the chunks, and returns their index.
fn write(
    cluster: &mut dyn SaveCluster,
    layout: &Layout,
    chunks: ChunkWriter<'_>,
    purpose: Purpose,
    progress: OnProgress<'_>,
) -> Result<Index> {
    let (group, described) = (cluster.group()?, cluster.describe(&layout.names())?);
    if purpose != Purpose::Backup {
        require_stopped(&layout.application_id, &group)?;
    }
    let mut left_out = Vec::new();
    for store in &layout.unlogged_stores {
        left_out.push(format!(
            "The store {store} has no changelog, so it is empty after a restore."
        ));
    }
    let defects = health::defects(cluster, layout, &group, &described, &mut left_out)?;
    if purpose != Purpose::Replace && !defects.is_empty() {
        let (id, defects) = (&layout.application_id, defects.join(". "));
        return Err(SavepointError::Refused(format!("cannot save {id}: {defects}")));
    }
    let globals = saved_globals(cluster, layout, &mut left_out);
    let mut topics = saved_topics(layout, &described);
    let inputs = topics.iter().filter(|topic| !topic.role.is_internal());
    let starts = cluster.list(&Vec::from_iter(inputs.flat_map(SavedTopic::partitions)), Edge::Start)?;
    let mut follower = Follower::new(&topics, chunks, cluster.now_ms());
    let mut point = if group.members.is_empty() {
        of_stopped(cluster, &group, &mut follower, progress)?
    } else {
        cut::of_running(cluster, layout, &group, &mut follower, progress)?
    };
    let chunks = follower.finish(cluster, &described)?;
    for at in add_positions(cluster, &mut topics, &mut point, starts, purpose)? {
        if !group.members.is_empty() {
            return Err(SavepointError::NoCut(format!(
                "{at} no longer contains the position of the cut"
            )));
        }
        left_out.push(format!(
            "{at} no longer contains its committed offset, so a restore needs --offset for it."
        ));
    }
    let now = cluster.describe(&layout.names())?;
    for topic in &topics {
        let found = now.get(&topic.name).map(|found| (found.id, found.settings.partitions));
        if found != Some((topic.id, topic.settings.partitions)) {
            return Err(SavepointError::NoCut(format!(
                "{} was recreated or has grown",
                topic.name
            )));
        }
    }
    Ok(Index {
        application_id: layout.application_id.clone(),
        kind: match purpose {
            Purpose::Backup | Purpose::Move => SavepointKind::Regular,
            Purpose::Replace => SavepointKind::Replaced,
        },
        time_ms: point.time_ms,
        lock: layout.lock.to_text(),
        topics,
        left_out,
        defects,
        chunks,
        cluster: layout.cluster.clone(),
        globals,
    })
}

fn saved_globals(cluster: &mut dyn SaveCluster, layout: &Layout, left_out: &mut Vec<String>) -> Vec<SavedGlobal> {
    let mut saved = Vec::new();
    for topic in &layout.global_topics {
        left_out.push(format!(
            "The global table of {topic} is not saved, and is loaded from that topic."
        ));
        match globals::save(cluster, topic) {
            Ok(global) => saved.push(global),
            Err(error) => left_out.push(format!("A restore may miss changes of {topic}: {error}.")),
        }
    }
    saved
}

pub(super) fn require_stopped(application_id: &str, group: &ClusterGroup) -> Result<()> {
    if group.members.is_empty() {
        return Ok(());
    }
    Err(SavepointError::Refused(format!(
        "{application_id} is running: {}. Stop all instances first. A killed one remains a member until its session times out",
        group.members.join(", ")
    )))
}

fn saved_topics(layout: &Layout, described: &BTreeMap<String, ClusterTopic>) -> Vec<SavedTopic> {
    let mut topics = Vec::new();
    for (name, role) in &layout.topics {
        if let Some(found) = described.get(name) {
            topics.push(SavedTopic {
                name: name.clone(),
                role: role.clone(),
                id: found.id,
                settings: found.settings.clone(),
                has_append_time: found.has_append_time(),
                is_compacted: found.is_compacted(),
                retention_ms: found.retention_ms(),
                positions: Vec::new(),
            });
        }
    }
    topics
}

fn of_stopped(
    cluster: &mut dyn SaveCluster,
    group: &ClusterGroup,
    follower: &mut Follower<'_>,
    progress: OnProgress<'_>,
) -> Result<Point> {
    let time_ms = cluster.now_ms();
    follower.catch_up(cluster, group, progress)?;
    if follower.has_grown(cluster)? || cluster.group()? != *group {
        return Err(SavepointError::NoCut("an instance has started".to_owned()));
    }
    let mut positions = BTreeMap::new();
    for (at, committed) in &group.offsets {
        let position = Position {
            offset: committed.offset,
            metadata: committed.metadata.clone(),
            ..Position::default()
        };
        positions.insert(at.clone(), position);
    }
    Ok(Point { time_ms, positions })
}

/// Gives each partition that is read a position, and the inputs their anchors. `starts` are the inputs' start offsets from before the
/// point. Returns the partitions that no longer contain their position.
fn add_positions(
    cluster: &mut dyn SaveCluster,
    topics: &mut [SavedTopic],
    point: &mut Point,
    starts: Offsets,
    purpose: Purpose,
) -> Result<Vec<TopicPartition>> {
    let inputs = Vec::from_iter(starts.keys().cloned());
    let (ends, mut offsets) = (cluster.list(&inputs, Edge::End)?, Offsets::new());
    for (at, offset) in starts {
        let unread = Position {
            offset,
            ..Position::default()
        };
        let position = point.positions.entry(at.clone()).or_insert(unread);
        if position.offset <= offset_in(&ends, &at) {
            offsets.insert(at, position.offset);
        }
    }
    let mut anchors = Anchor::read(cluster, &offsets)?;
    let passed = inputs.into_iter().filter(|at| !anchors.contains_key(at)).collect();
    let mut last_records = match purpose {
        Purpose::Move => Anchor::read(cluster, &ends)?,
        Purpose::Backup | Purpose::Replace => BTreeMap::new(),
    };
    for topic in topics.iter_mut().filter(|topic| topic.role.is_read()) {
        for at in Vec::from_iter(topic.partitions()) {
            topic.positions.push(Position {
                anchor: anchors.remove(&at),
                end: last_records.remove(&at),
                ..point.positions.remove(&at).unwrap_or_default()
            });
        }
    }
    Ok(passed)
}
