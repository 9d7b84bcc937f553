//! Records in the offset metadata how far each external sink has written, so that a sink can detect that its database
//! has lost rows. The committed offset cannot show that, because transaction markers and filtered records never reach a
//! sink.

use std::collections::BTreeMap;

use super::with_link;
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::record::{CommittedOffset, GroupOffset};

/// The facts about Kafka that a sink compares with its database. The calls block, and return the reason for a failure.
pub trait SinkCluster {
    /// Returns the arguments that select the application's group in Kafka's tools.
    fn group_arguments(&self) -> String;
    /// Returns a topic's id, if the brokers have ids, and its partition count.
    fn describe(&self, topic: &str) -> Result<(Option<[u8; 16]>, i32), String>;
    /// Returns the high watermarks.
    fn end_offsets(&self, partitions: &[TopicPartition]) -> Result<BTreeMap<TopicPartition, i64>, String>;
    /// Returns the group's committed offsets.
    fn committed_offsets(&self) -> Result<Vec<GroupOffset>, String>;
}

/// How far a sink has written a partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SinkMark {
    /// The database has confirmed this next offset or a later one. 0 if nothing is known.
    pub next_offset: i64,
    /// Whether it was set since the task started, and not loaded from a commit.
    pub is_own: bool,
}

/// The marks of a thread's inputs, by sink id.
#[derive(Default)]
pub(super) struct Marks {
    inputs: BTreeMap<TopicPartition, BTreeMap<u32, SinkMark>>,
    starts: u64,
}

/// The id includes the partition, because Java and `streams upgrade` copy entries between a task's offsets.
fn sink_id(sink: &str, at: &TopicPartition) -> u32 {
    crate::murmur2::murmur2(format!("{sink}\0{}\0{}", at.topic, at.partition).as_bytes()).cast_unsigned()
}

/// Returns the marks of a committed offset. One above the offset is left over from before the offset was moved back.
fn decode(offset: i64, metadata: &str) -> BTreeMap<u32, SinkMark> {
    let metadata = CommitMetadata::decode(metadata).unwrap_or_default();
    let valid = metadata.sink_marks().filter(|(_, next_offset)| *next_offset <= offset);
    let is_own = false;
    valid
        .map(|(id, next_offset)| (id, SinkMark { next_offset, is_own }))
        .collect()
}

/// Replaces the marks of starting tasks with those of their committed offsets.
pub fn load_sink_marks(committed: &[(TopicPartition, Option<(i64, String)>)]) {
    with_link(|link| {
        for (at, committed) in committed {
            let marks = committed.as_ref().map(|(offset, metadata)| decode(*offset, metadata));
            link.marks.inputs.insert(at.clone(), marks.unwrap_or_default());
        }
        link.marks.starts += 1;
        Some(())
    });
}

/// Adds the marks to offsets that are about to be committed.
pub fn add_sink_marks(offsets: &mut [CommittedOffset]) {
    for offset in offsets {
        if let Some(Ok(metadata)) = with_sink_marks(offset).map(|metadata| metadata.encode()) {
            offset.metadata = metadata;
        }
    }
}

/// Returns an offset's metadata with the marks of its partition, or `None` if it has none.
pub(crate) fn with_sink_marks(offset: &CommittedOffset) -> Option<CommitMetadata> {
    with_link(|link| {
        let marks = link.marks.inputs.get(&offset.topic_partition);
        let marks = marks.filter(|marks| !marks.is_empty())?;
        let mut metadata = CommitMetadata::decode(&offset.metadata).ok()?;
        // The next epoch may already have advanced a mark.
        for (id, mark) in marks {
            metadata.mark_sink(*id, mark.next_offset.min(offset.offset));
        }
        Some(metadata)
    })
}

/// Returns a number that changes whenever this thread starts tasks.
pub fn task_starts() -> u64 {
    with_link(|link| Some(link.marks.starts)).unwrap_or(0)
}

/// Returns a sink's mark, or `None` if the current thread does not read the partition.
pub fn sink_mark(sink: &str, at: &TopicPartition) -> Option<SinkMark> {
    with_link(|link| {
        Some(
            link.marks
                .inputs
                .get(at)?
                .get(&sink_id(sink, at))
                .copied()
                .unwrap_or_default(),
        )
    })
}

/// Records that the sink's database has confirmed the records below `next_offset`.
pub fn set_sink_mark(sink: &str, at: &TopicPartition, next_offset: i64) {
    let mark = SinkMark {
        next_offset,
        is_own: true,
    };
    with_link(|link| link.marks.inputs.get_mut(at)?.insert(sink_id(sink, at), mark));
}

/// Returns the next offset that the sink had reached when `committed` was committed, or 0 if that is unknown.
pub fn committed_sink_mark(sink: &str, committed: &GroupOffset) -> i64 {
    let id = sink_id(sink, &TopicPartition::new(&*committed.topic, committed.partition));
    let marks = decode(committed.offset, &committed.metadata);
    marks.get(&id).map_or(0, |mark| mark.next_offset)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_mark_is_read_for_its_sink_and_partition_only() {
        let committed = |partition, offset| GroupOffset {
            topic: "statements".to_owned(),
            partition,
            offset,
            leader_epoch: -1,
            metadata: "Av//////////AAAAAQAAAA1zaW5rOjU2YmE2ZmIwAAAAAAAAABQ=".to_owned(),
        };
        assert_eq!(committed_sink_mark("export", &committed(3, 21)), 20);
        assert_eq!(committed_sink_mark("export", &committed(3, 15)), 0);
        assert_eq!(committed_sink_mark("export", &committed(4, 21)), 0);
        assert_eq!(committed_sink_mark("other", &committed(3, 21)), 0);
    }
}
