//! Finds a consistent point of a running application, without a barrier or a pause.
//!
//! A transaction writes its manifest to the copy of the offsets before it commits, and tasks read only committed records. So the
//! committed manifests below any offset of the copy include all that they depend on. Such an offset is a *cut*.
//!
//! 1. Follow the logs until little is left.
//! 2. Read the copy up to its end, the *base*. Then read the logs up to their ends, which covers every manifest below the base.
//! 3. Take the copy's new end as the cut. Whatever was read, or has replaced a row in a compaction, is committed below it.
//! 4. Check that no commit below the cut is torn, and that compaction has removed no manifest between the base and the cut.
//! 5. Read the *tails*: the remaining records of the manifests between the base and the cut. Every one must still be there.

mod tails;

use std::collections::BTreeMap;
use std::ops::Range;

use super::follower::{Follower, overtaken};
use super::{Point, health};
use crate::TopicPartition;
use crate::codec::offset_copy::{CopyReader, SavedOffsets, topic_name};
use crate::codec::{CommitMarks, CommitMetadata, Manifest, OutputRange};
use crate::runtime::Ranges;
use crate::runtime::commit_check::{LogCopy, Reach};
use crate::savepoint::cluster::{ClusterGroup, Edge, SaveCluster, list_one};
use crate::savepoint::index::Position;
use crate::savepoint::layout::Layout;
use crate::savepoint::{OnProgress, Result, SavepointError};

/// Following ends after a round that takes less than this many milliseconds, or after the last round.
const SHORT_ROUND_MS: i64 = 10_000;
const ROUNDS: usize = 4;
/// How long an unknown outcome may take to become known, in milliseconds. An idle task commits its checks every 30 s.
const CHECKS_MS: i64 = 40_000;
const PAUSE_MS: u32 = 500;

pub(super) fn of_running(
    cluster: &mut dyn SaveCluster,
    layout: &Layout,
    group: &ClusterGroup,
    follower: &mut Follower<'_>,
    progress: OnProgress<'_>,
) -> Result<Point> {
    let copy = find_copy(cluster, layout, group)?;
    for _ in 0..ROUNDS {
        let (started_ms, group) = (cluster.now_ms(), cluster.group()?);
        follower.catch_up(cluster, &group, progress)?;
        if cluster.now_ms() - started_ms < SHORT_ROUND_MS {
            break;
        }
    }
    let base = list_one(cluster, &copy.at, Edge::End)?;
    let mut copies = read_copies(cluster, &copy.at, base)?;
    let before = cluster.group()?;
    follower.catch_up(cluster, &before, &mut |_| {})?;

    let time_ms = cluster.now_ms();
    let recent = base..list_one(cluster, &copy.at, Edge::End)?;
    let manifests = read_manifests(cluster, &copy, recent.clone(), &mut copies)?;
    check_outcomes(cluster, recent.clone())?;
    for input in manifests.iter().flat_map(|manifest| &manifest.inputs) {
        if !layout.topics.contains_key(&*input.at.topic) {
            let topic = &input.at.topic;
            return Err(SavepointError::NoCut(format!(
                "the instances read {topic}, and this topology does not"
            )));
        }
    }
    let after = cluster.group()?;
    if find_copy(cluster, layout, &after)? != copy {
        return Err(overtaken(&copy.at));
    }
    check_links(cluster, &copy, recent, &manifests, &after)?;
    let mut offsets = copies.finish().map_err(SavepointError::unreadable)?;
    offsets.retain(|at, _| layout.topics.contains_key(&*at.topic));
    check_offsets(layout, &offsets, &before, &after)?;
    tails::read(cluster, follower, &manifests, &offsets)?;

    let mut positions = BTreeMap::new();
    for (at, saved) in offsets {
        let position = Position {
            offset: saved.offset,
            metadata: saved.metadata().encode().map_err(SavepointError::unreadable)?,
            ..Position::default()
        };
        positions.insert(at, position);
    }
    Ok(Point { time_ms, positions })
}

/// Reads the copy of the offsets up to `end`.
pub(super) fn read_copies(cluster: &mut dyn SaveCluster, at: &TopicPartition, end: i64) -> Result<CopyReader> {
    let ranges = Ranges::from([(at.clone(), list_one(cluster, at, Edge::Start)?..end)]);
    let mut copies = CopyReader::default();
    cluster.read(&ranges, Reach::Stable, &mut |_, record| {
        let read = copies.read(record.key.unwrap_or_default(), record.value.unwrap_or_default());
        read.map_err(SavepointError::unreadable)
    })?;
    Ok(copies)
}

/// Returns the copy of the offsets, provided that all tasks write their manifests to it.
fn find_copy(cluster: &mut dyn SaveCluster, layout: &Layout, group: &ClusterGroup) -> Result<LogCopy> {
    const NEEDS: &str = "a running application can be saved only under exactly_once_v2, from release 0.1.3 on";
    let (id, topic) = (&layout.application_id, topic_name(&layout.application_id));
    let Some(found) = cluster.describe(&[&topic])?.remove(&topic) else {
        let refusal = format!("{id} writes no manifests to {topic}: {NEEDS}. Stop all instances first");
        return Err(SavepointError::Refused(refusal));
    };
    let copy = LogCopy::new(id, found.id);
    for (at, committed) in &group.offsets {
        let metadata = CommitMetadata::decode(&committed.metadata).unwrap_or_default();
        let has_manifests = metadata.is_copied_to(copy.id) && CommitMarks::of(&metadata).is_some();
        if !has_manifests && layout.topics.contains_key(&*at.topic) {
            let cause =
                format!("the last commit of {at} has no manifest. Its task may be starting; otherwise, {NEEDS}");
            return Err(SavepointError::NoCut(cause));
        }
    }
    Ok(copy)
}

/// Returns the committed manifests in a range of the copy, and adds the offsets of exactly those to `copies`.
fn read_manifests(
    cluster: &mut dyn SaveCluster,
    copy: &LogCopy,
    range: Range<i64>,
    copies: &mut CopyReader,
) -> Result<Vec<Manifest>> {
    let ranges = Ranges::from([(copy.at.clone(), range.clone())]);
    // A retry writes a manifest twice.
    let mut manifests = BTreeMap::new();
    // The offsets that wait for their manifest, by `<topic>:<partition>`.
    let mut waiting = BTreeMap::new();
    cluster.read(&ranges, Reach::Stable, &mut |_, record| {
        let Some(manifest) = Manifest::of_record(record).map_err(SavepointError::unreadable)? else {
            let key = String::from_utf8_lossy(record.key.unwrap_or_default()).into_owned();
            let input = key.trim_end_matches(":delta").to_owned();
            return match waiting.insert(input, (key, record.value.unwrap_or_default().to_vec())) {
                Some(_) => Err(SavepointError::NoCut("a commit has no manifest".to_owned())),
                None => Ok(()),
            };
        };
        let mut found = 0;
        for input in &manifest.inputs {
            if let Some((key, value)) = waiting.remove(&format!("{}:{}", input.at.topic, input.at.partition)) {
                copies
                    .read(key.as_bytes(), &value)
                    .map_err(SavepointError::unreadable)?;
                found += 1;
            }
        }
        let lacks_copies = |own: &OutputRange| own.at == copy.at && own.first >= range.start && found < own.records;
        if manifest.outputs.iter().any(lacks_copies) && !manifests.contains_key(&manifest.position) {
            return Err(overtaken(&copy.at));
        }
        manifests.insert(manifest.position, manifest);
        Ok(())
    })?;
    Ok(manifests.into_values().collect())
}

/// Follows each input's commits from the group's offsets back to the base, and fails if a manifest is missing. Gaps in the
/// offsets prove nothing, because Redpanda has one before each transaction.
pub(super) fn check_links(
    cluster: &mut dyn SaveCluster,
    copy: &LogCopy,
    recent: Range<i64>,
    manifests: &[Manifest],
    group: &ClusterGroup,
) -> Result<()> {
    let mut known = BTreeMap::from_iter(manifests.iter().map(|it| (it.position, it.inputs.clone())));
    let above = recent.end..list_one(cluster, &copy.at, Edge::End)?;
    let ranges = Ranges::from([(copy.at.clone(), above)]);
    cluster.read(&ranges, Reach::Stable, &mut |_, record| {
        if let Some(manifest) = Manifest::of_record(record).map_err(SavepointError::unreadable)? {
            known.insert(manifest.position, manifest.inputs);
        }
        Ok(())
    })?;
    for (at, committed) in &group.offsets {
        let metadata = CommitMetadata::decode(&committed.metadata).unwrap_or_default();
        let marks = CommitMarks::of(&metadata).filter(|_| metadata.is_copied_to(copy.id));
        let mut next = marks.and_then(|marks| marks.commit);
        while let Some(position) = next.filter(|position| *position >= recent.start) {
            let inputs = known.get(&position).ok_or_else(|| overtaken(&copy.at))?;
            let previous = inputs
                .iter()
                .find(|input| input.at == *at)
                .and_then(|input| input.previous);
            next = previous.filter(|previous| *previous < position);
        }
    }
    Ok(())
}

/// Fails unless every commit below the cut is known to be whole, or was repaired below the base. If a commit's records
/// are deleted already, only its task's own check can show that.
pub(super) fn check_outcomes(cluster: &mut dyn SaveCluster, recent: Range<i64>) -> Result<()> {
    let deadline_ms = cluster.now_ms() + CHECKS_MS;
    while let Some(unknown) = unknown_outcome(cluster, &recent)? {
        if cluster.now_ms() >= deadline_ms {
            return Err(SavepointError::NoCut(format!("the outcome of {unknown} is unknown")));
        }
        cluster.pause(PAUSE_MS);
    }
    Ok(())
}

/// Describes a commit whose outcome is unknown, if there is one. Fails for the defects that waiting does not resolve.
fn unknown_outcome(cluster: &mut dyn SaveCluster, recent: &Range<i64>) -> Result<Option<String>> {
    let survey = health::settled_survey(cluster, recent.end)?.unwrap_or_default();
    if let Some(defect) = health::repair_needed(&survey, recent.end) {
        return Err(SavepointError::Refused(defect));
    }
    if let Some((topic, cause)) = survey.skipped().pop_first() {
        return Err(SavepointError::Refused(format!(
            "cannot check the last commits in {topic}: {cause}. Grant Read on that topic, or stop all instances first"
        )));
    }
    if survey.last_repair() >= Some(recent.start) {
        return Err(SavepointError::NoCut("a commit was repaired".to_owned()));
    }
    Ok(survey.unknown().pop())
}

/// The offsets at the cut lie between the group's offsets before and after it, unless the copy is outdated.
fn check_offsets(layout: &Layout, offsets: &SavedOffsets, before: &ClusterGroup, after: &ClusterGroup) -> Result<()> {
    for at in offsets.keys().chain(before.offsets.keys()) {
        let [lowest, highest] = [before, after].map(|group| Some(group.offsets.get(at)?.offset));
        let saved = offsets.get(at).map(|saved| saved.offset);
        if layout.topics.contains_key(&*at.topic) && !(lowest..=highest).contains(&saved) {
            return Err(SavepointError::NoCut(format!(
                "the offset of {at} differs from its copy"
            )));
        }
    }
    Ok(())
}
