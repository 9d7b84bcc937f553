//! Entries of the offset metadata that start-up guards use. They are ordinary named entries: Java keeps them, and a reader
//! that does not know them ignores them. No operator clock has a colon in its name.

use super::CommitMetadata;
use super::keys::MetadataKey;

const LOG: &str = MetadataKey::Changelog.text();
const RETIRED: &str = MetadataKey::Retired.text();
const SINK: &str = MetadataKey::Sink.text();
const TOPIC: &str = MetadataKey::Topic.text();
const PURGE: [&str; 2] = [MetadataKey::PurgeOffset.text(), MetadataKey::PurgeTime.text()];

/// When the records of a repartition partition were processed, by the wall clock in ms since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeptMarks {
    /// The end of the oldest records that must still be kept.
    pub oldest_offset: i64,
    /// When that offset was committed.
    pub oldest_ms: i64,
    /// When the offset with this metadata was first committed.
    pub latest_ms: i64,
}

impl KeptMarks {
    /// No store has these names, and earlier releases remove them with the other purge marks.
    const NAMES: [&str; 3] = [
        MetadataKey::PurgeOffset.text(),
        MetadataKey::PurgeTime.text(),
        "purge-time:@",
    ];

    /// Reads the marks, if the metadata has them.
    #[must_use]
    pub fn of(metadata: &CommitMetadata) -> Option<Self> {
        let [offset, oldest, latest] = Self::NAMES.map(|name| metadata.entries.get(name).copied());
        Some(KeptMarks {
            oldest_offset: offset?,
            oldest_ms: oldest?,
            latest_ms: latest?,
        })
    }

    /// Adds the marks, unless they would make the metadata too long for a broker.
    pub fn add_to(self, metadata: &mut CommitMetadata) {
        let [offset, oldest, latest] = Self::NAMES;
        metadata.set_if_they_fit(&[
            (offset, self.oldest_offset),
            (oldest, self.oldest_ms),
            (latest, self.latest_ms),
        ]);
    }
}

/// The state of one store's changelog, as recorded by a commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChangelogMark<'m> {
    /// The store's name.
    pub store: &'m str,
    id: u64,
    /// A lower bound of the end offset of the changelog partition.
    pub end: i64,
}

impl ChangelogMark<'_> {
    /// Returns whether `topic_id` is known and is not the recorded one.
    pub fn is_of_another_topic(&self, topic_id: Option<[u8; 16]>) -> bool {
        topic_id.and_then(folded).is_some_and(|id| id != self.id)
    }
}

/// Folds a topic id to 64 bits. Brokers without topic ids report all zeros.
fn folded(topic_id: [u8; 16]) -> Option<u64> {
    let id = u128::from_be_bytes(topic_id);
    u64::try_from((id >> 64) ^ (id & u128::from(u64::MAX)))
        .ok()
        .filter(|_| id != 0)
}

fn parse(name: &str, end: i64) -> Option<ChangelogMark<'_>> {
    let (id, store) = name.strip_prefix(LOG)?.split_once(':')?;
    let id = u64::from_str_radix(id, 16).ok()?;
    Some(ChangelogMark { store, id, end })
}

impl CommitMetadata {
    /// Records the changelog of `store`, unless the entry would make the metadata too long for a broker.
    pub fn mark_changelog(&mut self, store: &str, topic_id: [u8; 16], end: i64) {
        let Some(id) = folded(topic_id) else { return };
        self.raise_if_it_fits(&format!("{LOG}{id:016x}:{store}"), end);
    }

    fn raise_if_it_fits(&mut self, name: &str, value: i64) {
        if self.has_room_for([name]) {
            self.raise(name, value);
        }
    }

    /// Returns the changelogs that the commit recorded.
    pub fn changelog_marks(&self) -> impl Iterator<Item = ChangelogMark<'_>> {
        self.entries.iter().filter_map(|(name, end)| parse(name, *end))
    }

    /// Records an offset of the store's changelog, with a time that no window below it starts after.
    pub fn mark_purge(&mut self, store: &str, (offset, time_ms): (i64, i64)) {
        let [of_offset, of_time] = PURGE.map(|prefix| format!("{prefix}{store}"));
        self.set_if_they_fit(&[(&of_offset, offset), (&of_time, time_ms)]);
    }

    /// Returns that offset and time, if they belong to the changelog with this topic id.
    pub fn purge_mark(&self, store: &str, topic_id: [u8; 16]) -> Option<(i64, i64)> {
        let id = folded(topic_id)?;
        self.changelog_marks()
            .find(|mark| mark.store == store && mark.id == id)?;
        let [offset, time_ms] = PURGE.map(|prefix| self.entries.get(&*format!("{prefix}{store}")).copied());
        offset.zip(time_ms)
    }

    /// Records how far an external sink has written, unless the entry would make the metadata too long for a broker.
    pub fn mark_sink(&mut self, id: u32, next_offset: i64) {
        self.raise_if_it_fits(&format!("{SINK}{id:08x}"), next_offset);
    }

    /// Returns the id and the next offset of each recorded sink.
    pub fn sink_marks(&self) -> impl Iterator<Item = (u32, i64)> {
        let id = |name: &str| u32::from_str_radix(name.strip_prefix(SINK)?, 16).ok();
        self.entries
            .iter()
            .filter_map(move |(name, next_offset)| Some((id(name)?, *next_offset)))
    }

    /// Returns whether the writer knew of changelog marks. Otherwise a missing mark means nothing.
    pub fn accounts_for_stores(&self) -> bool {
        self.entries.keys().any(|name| name.starts_with(LOG))
    }

    /// Returns the metadata without the entries of this module: the clocks only.
    pub fn without_marks(mut self) -> Self {
        let prefixes = [LOG, RETIRED, SINK, TOPIC, super::super::offset_copy::COPIED]
            .into_iter()
            .chain(PURGE)
            .chain([MetadataKey::KeptFrom.text()])
            .chain(super::super::manifest::MARKS);
        self.entries
            .retain(|name, _| !prefixes.clone().any(|prefix| name.starts_with(prefix)));
        self
    }
}

/// The entries that only the commands write.
impl CommitMetadata {
    /// Records that every store is accounted for, even if none has a mark.
    pub fn account_for_stores(&mut self) {
        self.raise_if_it_fits(LOG, 0);
    }

    /// Removes the marks of the stores for which `is_gone` returns `true`.
    pub fn forget_changelogs(&mut self, is_gone: impl Fn(&str) -> bool) {
        self.entries
            .retain(|name, end| !parse(name, *end).is_some_and(|mark| is_gone(mark.store)));
    }

    /// Records that the application continues under the id `successor`.
    pub fn retire(&mut self, successor: &str) {
        self.entries.retain(|name, _| !name.starts_with(RETIRED));
        self.raise(&format!("{RETIRED}{successor}"), 0);
        if self.encode().is_err() {
            self.forget_changelogs(|_| true);
        }
    }

    /// Returns the id under which a retired application continues.
    pub fn successor(&self) -> Option<&str> {
        self.entries.keys().find_map(|name| name.strip_prefix(RETIRED))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn id(last: u8) -> [u8; 16] {
        (0x1234_u128 << 80 | u128::from(last)).to_be_bytes()
    }

    #[test]
    fn marks_are_entries_of_version_2_and_leave_the_clocks_unchanged() {
        let mut clocks = CommitMetadata::default();
        clocks.raise("counts", 7);
        let mut metadata = clocks.clone();
        metadata.mark_changelog("counts", id(1), 40);
        metadata.mark_changelog("no-topic-ids", [0; 16], 40);
        metadata.retire("first");
        metadata.retire("second");
        let read = CommitMetadata::decode(&metadata.encode().unwrap()).unwrap();
        let names: Vec<&str> = read.entries.keys().map(|name| &**name).collect();
        assert_eq!(names, ["counts", "log:0000000012340001:counts", "retired:second"]);
        let mark = read.changelog_marks().next().unwrap();
        assert_eq!((mark.store, mark.end), ("counts", 40));
        let differs = [Some(id(1)), Some(id(2)), Some([0; 16]), None].map(|id| mark.is_of_another_topic(id));
        assert_eq!(differs, [false, true, false, false]);
        assert_eq!(read.without_marks(), clocks);
    }

    #[test]
    fn a_purge_mark_belongs_to_one_topic() {
        let mut metadata = CommitMetadata::default();
        metadata.mark_purge("days", (3, 9));
        assert_eq!(metadata.purge_mark("days", id(1)), None);
        metadata.mark_changelog("days", id(1), 40);
        assert_eq!(
            [id(1), id(2)].map(|id| metadata.purge_mark("days", id)),
            [Some((3, 9)), None]
        );
        assert_eq!(metadata.without_marks(), CommitMetadata::default());
    }

    #[test]
    fn marks_never_make_the_metadata_too_long() {
        let mut metadata = CommitMetadata::default();
        for store in 0..200 {
            metadata.mark_changelog(&format!("KSTREAM-AGGREGATE-STATE-STORE-{store:010}"), id(1), 1);
        }
        assert_eq!(metadata.changelog_marks().count(), 41);
        metadata.encode().unwrap();
        metadata.retire(&"x".repeat(200));
        assert!(metadata.encode().is_ok() && metadata.successor().is_some());
    }
}
