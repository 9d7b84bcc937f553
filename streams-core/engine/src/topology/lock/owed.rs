//! Finds the records that still owe a result, in the stores that a new version removes. The caller reads the changelogs.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::compare::stores;
use super::contents::{Fate, fates_of_stores, locked_changelogs};
use super::{Facts, TopologyLock};
use crate::codec::{
    BufferedValue, CommitMetadata, ListEncoding, MetadataKey, SessionKey, TimestampedSideKey, WindowKey, decode_list,
    decode_revision_head, decode_side_value,
};
use crate::dead_letters::details::DROPPED_CLASS;
use crate::dead_letters::{DEAD_LETTER_HEADERS, DeadLetter, DropDetails, DropReason};
use crate::stores::calendar::LockedCalendar;
use crate::stores::timer_record_key;
use crate::topology::{Emits, Holds};
use crate::{Headers, TopicPartition, Window};

/// Returns whether a store's rows can owe results.
pub(super) fn holds_results(facts: &Facts) -> bool {
    facts.contains_key("holds") || emits_on_close(facts)
}

fn emits_on_close(facts: &Facts) -> bool {
    facts
        .get("emits")
        .is_some_and(|emits| emits == Emits::FinalResults.name())
}

/// How the rows of a store owe results.
#[derive(Clone)]
enum Kind {
    Buffer(Holds),
    /// The final results of this store, which now emits its open windows itself. Only closed ones are owed.
    HandedOver(String),
    Sessions,
    /// Windows of this length in milliseconds, including their end if they slide.
    Windows {
        size_ms: i64,
        slides: bool,
    },
    Calendar(LockedCalendar),
    /// The values of `collect`, which owe results if their window in the store with this name does.
    Values {
        counts: String,
        is_in_panes: bool,
    },
}

impl Kind {
    fn of(name: &str, facts: &Facts, old: &TopologyLock, new: &TopologyLock) -> Option<Kind> {
        let is = |fact: &str, value: &str| facts.get(fact).is_some_and(|found| found == value);
        let number = |fact: &str| facts.get(fact)?.parse().ok();
        let is_final_in = |lock, store: &str| stores(lock).get(store).is_some_and(|facts| emits_on_close(facts));
        if let Some(windows) = facts.get("holds.for")
            && is_final_in(new, windows)
        {
            return Some(Kind::HandedOver(windows.clone()));
        }
        if let Some(holds) = Holds::ALL.into_iter().find(|holds| is("holds", holds.name())) {
            return Some(Kind::Buffer(holds));
        }
        if let Some(counts) = facts.get("items.of")
            && name == format!("{counts}-values")
            && is_final_in(old, counts)
        {
            return Some(Kind::Values {
                counts: counts.clone(),
                is_in_panes: is("kind", "window"),
            });
        }
        if !emits_on_close(facts) {
            return None;
        }
        // The format of such a key ends with its calendar: `string by Days of Europe/Berlin`.
        let rule = facts.get("key").and_then(|format| format.rsplit_once("by "));
        let calendar = rule.and_then(|(_, name)| LockedCalendar::parse(name));
        Some(match (number("window.size.ms"), calendar) {
            (Some(size_ms), _) => Kind::Windows {
                size_ms,
                slides: is("window.advance.ms", "sliding"),
            },
            (None, Some(calendar)) => Kind::Calendar(calendar),
            (None, None) => Kind::Sessions,
        })
    }

    /// Returns the record key and the window of an aggregation's row.
    fn window<'k>(&self, key: &'k [u8]) -> Option<(&'k [u8], Window)> {
        match *self {
            Kind::Sessions => {
                let session = SessionKey::from_changelog_key(key)?;
                Some((session.key, Window::new(session.start_ms, session.end_ms)))
            }
            Kind::Calendar(ref calendar) => {
                let row = WindowKey::from_changelog_key(key)?;
                Some((row.key, calendar.window(row.key, row.start_ms)?))
            }
            Kind::Windows { size_ms, .. } => {
                let row = WindowKey::from_changelog_key(key)?;
                Some((row.key, Window::new(row.start_ms, row.start_ms.saturating_add(size_ms))))
            }
            Kind::Buffer(_) | Kind::HandedOver(_) | Kind::Values { .. } => None,
        }
    }

    /// Returns a window's last millisecond.
    fn last_ms(&self, window: Window) -> i64 {
        match self {
            Kind::Sessions | Kind::Windows { slides: true, .. } => window.end_ms,
            _ => window.end_ms - 1,
        }
    }
}

/// The latest changelog record of a key.
struct Row {
    offset: i64,
    timestamp_ms: i64,
    value: Vec<u8>,
}

struct RemovedStore {
    name: String,
    changelog: Arc<str>,
    kind: Kind,
    feeds_grouped_table: bool,
    /// By partition and key.
    rows: BTreeMap<(i32, Vec<u8>), Row>,
}

/// A record that a removed store would never release.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwedRecord {
    /// The partition of its changelog.
    pub place: TopicPartition,
    /// Its offset there. Unmatched records of one key and time share it.
    pub offset: i64,
    timestamp_ms: i64,
    key: Vec<u8>,
    value: Option<Vec<u8>>,
    window: Option<Window>,
}

/// A removed store whose records owe results.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwingStore {
    /// Its name.
    pub store: String,
    /// Its changelog.
    pub changelog: String,
    /// Why its records cannot become dropped records, if they cannot.
    pub obstacle: Option<&'static str>,
    /// The records; there is at least one.
    pub records: Vec<OwedRecord>,
}

/// The rows of the removed stores that can owe results.
pub struct OwedRecords {
    stores: Vec<RemovedStore>,
    /// The entries of the offset metadata, by partition.
    entries: BTreeMap<i32, CommitMetadata>,
}

impl OwedRecords {
    /// Starts with no rows. A store without a changelog cannot be checked.
    #[must_use]
    pub fn of(new: &TopologyLock, old: &TopologyLock, application_id: &str) -> Self {
        let (fates, facts, mut removed) = (fates_of_stores(new, old), stores(old), Vec::new());
        for log in locked_changelogs(old) {
            if fates.contains(&(log.store.clone(), Fate::Dropped))
                && let Some(facts) = facts.get(&*log.store)
                && let Some(kind) = Kind::of(&log.store, facts, old, new)
            {
                removed.push(RemovedStore {
                    name: log.store,
                    changelog: format!("{application_id}-{}", log.topic).into(),
                    kind,
                    feeds_grouped_table: facts
                        .get("feeds")
                        .is_some_and(|grouped| stores(new).contains_key(&**grouped)),
                    rows: BTreeMap::new(),
                });
            }
        }
        OwedRecords {
            stores: removed,
            entries: BTreeMap::new(),
        }
    }

    /// Returns the changelogs to read.
    #[must_use]
    pub fn changelogs(&self) -> Vec<Arc<str>> {
        self.stores.iter().map(|store| Arc::clone(&store.changelog)).collect()
    }

    /// Takes the metadata of a committed offset, which says how far the windows of that partition are emitted. Pass all of it
    /// before the changelogs, so that closed windows need no memory.
    pub fn add_offset(&mut self, partition: i32, metadata: &str) {
        if let Ok(metadata) = CommitMetadata::decode(metadata) {
            self.entries.entry(partition).or_default().merge_entries(&metadata);
        }
    }

    /// Takes the next committed record of a changelog.
    pub fn add_row(&mut self, at: &TopicPartition, offset: i64, timestamp_ms: i64, key: &[u8], value: Option<&[u8]>) {
        let Some(index) = self.stores.iter().position(|store| store.changelog == at.topic) else {
            return;
        };
        let is_emitted = self
            .stores
            .get(index)
            .is_some_and(|store| self.is_emitted(store, at.partition, key));
        let Some(store) = self.stores.get_mut(index) else {
            return;
        };
        let place = (at.partition, key.to_vec());
        match value {
            Some(value) if !is_emitted => store.rows.insert(
                place,
                Row {
                    offset,
                    timestamp_ms,
                    value: value.to_vec(),
                },
            ),
            _ => store.rows.remove(&place),
        };
    }

    /// Returns the stores whose records owe results.
    #[must_use]
    pub fn owing(&self) -> Vec<OwingStore> {
        let mut owing = Vec::new();
        for store in &self.stores {
            // A count of `collect` is no result. Its values stand for it.
            if self
                .stores
                .iter()
                .any(|other| matches!(&other.kind, Kind::Values { counts, .. } if *counts == store.name))
            {
                continue;
            }
            let (open_windows, mut records) = (self.windows_of_values(store), Vec::new());
            for ((partition, key), row) in &store.rows {
                let stored = OwedRecord {
                    place: TopicPartition::new(Arc::clone(&store.changelog), *partition),
                    offset: row.offset,
                    timestamp_ms: row.timestamp_ms,
                    key: key.clone(),
                    value: Some(row.value.clone()),
                    window: None,
                };
                // A row that cannot be decoded is owed as it is stored.
                let decoded = self.records_in(store, &open_windows, &stored);
                records.extend(decoded.unwrap_or_else(|| vec![stored]));
            }
            if !records.is_empty() {
                owing.push(OwingStore {
                    store: store.name.clone(),
                    changelog: store.changelog.to_string(),
                    obstacle: store
                        .feeds_grouped_table
                        .then_some("a grouped table would later subtract what it has never added"),
                    records,
                });
            }
        }
        owing
    }

    fn entry(&self, partition: i32, key: MetadataKey, store: &str) -> Option<i64> {
        self.entries.get(&partition)?.entries.get(&*key.with(store)).copied()
    }

    fn is_emitted(&self, store: &RemovedStore, partition: i32, key: &[u8]) -> bool {
        let Some((_, window)) = store.kind.window(key) else {
            return false;
        };
        let emitted_ms = self.entry(partition, MetadataKey::Emitted, &store.name);
        emitted_ms.is_some_and(|emitted_ms| store.kind.last_ms(window) < emitted_ms)
    }

    /// Returns the first and last millisecond of each open window, by key, if `values` belongs to `collect`.
    fn windows_of_values(&self, values: &RemovedStore) -> OpenWindows<'_> {
        let mut windows = OpenWindows::new();
        let Kind::Values { counts, .. } = &values.kind else {
            return windows;
        };
        for store in self.stores.iter().filter(|store| store.name == *counts) {
            for (partition, row_key) in store.rows.keys() {
                if let Some((key, window)) = store.kind.window(row_key)
                    && !self.is_emitted(store, *partition, row_key)
                {
                    windows
                        .entry(key)
                        .or_default()
                        .push(window.start_ms..=store.kind.last_ms(window));
                }
            }
        }
        windows
    }

    /// Returns the records of a row that owe results, as their operator received or would emit them.
    fn records_in(&self, store: &RemovedStore, open: &OpenWindows<'_>, stored: &OwedRecord) -> Option<Vec<OwedRecord>> {
        let (key, value, partition) = (stored.key.as_slice(), stored.value.as_deref()?, stored.place.partition);
        let record = |timestamp_ms, key: &[u8], value: Option<&[u8]>| OwedRecord {
            timestamp_ms,
            key: key.to_vec(),
            value: value.map(<[u8]>::to_vec),
            ..stored.clone()
        };
        let mut records = Vec::new();
        match &store.kind {
            Kind::Buffer(Holds::UnmatchedRecords) => {
                let at = TimestampedSideKey::decode(key).ok()?;
                for element in decode_list(ListEncoding::Variable, value).ok()?.into_iter().flatten() {
                    let (_, value) = decode_side_value(element).ok()?;
                    records.push(record(at.timestamp_ms, at.key, Some(value)));
                }
            }
            Kind::Buffer(Holds::DelayedRecords) => {
                // The key is between a time and a sequence number.
                let (held, key) = (
                    BufferedValue::decode_grace(value).ok()?,
                    key.get(9..key.len().checked_sub(4)?)?,
                );
                records.push(record(held.context.timestamp_ms, key, held.new.as_deref()));
            }
            Kind::Buffer(Holds::Updates | Holds::FinalResults) | Kind::HandedOver(_) => {
                let held = BufferedValue::decode_grace(value).ok()?;
                let is_owed = match &store.kind {
                    Kind::Buffer(Holds::Updates) => true,
                    Kind::HandedOver(windows) => {
                        held.new.is_some() && Some(held.time_ms) < self.entry(partition, MetadataKey::Closed, windows)
                    }
                    _ => held.new.is_some(),
                };
                if is_owed {
                    records.push(record(held.context.timestamp_ms, key, held.new.as_deref()));
                }
            }
            Kind::Buffer(Holds::IncompleteWindows) => {
                // The aggregate follows the number of records and a flag for null.
                let ([.., is_present], aggregate) = value.split_first_chunk::<5>()?;
                records.push(record(
                    stored.timestamp_ms,
                    key,
                    (*is_present == 1).then_some(aggregate),
                ));
            }
            // Each timer also has a row by key, which starts with 0.
            Kind::Buffer(Holds::Timers) if key.first() == Some(&0) => {}
            Kind::Buffer(Holds::Timers) => records.push(record(stored.timestamp_ms, timer_record_key(key)?, None)),
            Kind::Buffer(Holds::Revisions) => {
                let (due_ms, _) = decode_revision_head(value).ok()?;
                if due_ms.is_some() {
                    records.push(record(
                        stored.timestamp_ms,
                        key.get(..key.len().checked_sub(4)?)?,
                        Some(value),
                    ));
                }
            }
            Kind::Values { is_in_panes, .. } => {
                // The pair of the record's key, after its length, and its time and number.
                let pair = if *is_in_panes {
                    WindowKey::from_changelog_key(key)?.key
                } else {
                    key
                };
                let (length, rest) = pair.split_first_chunk()?;
                let (key, position) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
                let time_ms = i64::from_be_bytes(*position.get(5..)?.first_chunk()?);
                if open
                    .get(key)
                    .into_iter()
                    .flatten()
                    .any(|window| window.contains(&time_ms))
                {
                    records.push(record(time_ms, key, Some(value)));
                }
            }
            _ if self.is_emitted(store, partition, key) => {}
            Kind::Sessions => {
                let (_, window) = store.kind.window(key)?;
                records.push(OwedRecord {
                    window: Some(window),
                    ..record(window.end_ms, key, Some(value))
                });
            }
            Kind::Windows { .. } | Kind::Calendar(_) => {
                // A windowed key has no sequence number.
                let (_, window) = store.kind.window(key)?;
                let key = key.get(..key.len().checked_sub(4)?)?;
                records.push(OwedRecord {
                    window: Some(window),
                    ..record(stored.timestamp_ms, key, Some(value))
                });
            }
        }
        Some(records)
    }
}

type OpenWindows<'a> = BTreeMap<&'a [u8], Vec<std::ops::RangeInclusive<i64>>>;

impl OwedRecord {
    /// Returns the dropped record that keeps it. `now_ms` is the wall clock.
    #[must_use]
    pub fn dropped(&self, store: &str, topic: &str, now_ms: i64) -> DeadLetter {
        let message = format!(
            "{}: a deploy removed the store {store} while the record owed a result",
            DropReason::Removed
        );
        let (partition, offset) = (self.place.partition.to_string(), self.offset.to_string());
        let place = format!("{} offset {offset}", self.place);
        let mut headers = Headers::default();
        let values = [DROPPED_CLASS, &message, &place, &self.place.topic, &partition, &offset];
        for (name, value) in DEAD_LETTER_HEADERS.into_iter().zip(values) {
            headers.add(name, Some(value.as_bytes()));
        }
        let details = DropDetails {
            operator: Some(store.to_owned()),
            reason: Some(DropReason::Removed),
            window: self.window,
            last_window: None,
            released_by: Some(store.to_owned()),
        };
        details.write(&mut headers);
        let mut letter = DeadLetter {
            topic: topic.into(),
            key: Some(self.key.clone()),
            value: self.value.clone(),
            timestamp_ms: self.timestamp_ms,
            headers,
        };
        letter.restamp(now_ms);
        letter
    }
}

impl std::fmt::Display for OwingStore {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (store, count) = (&self.store, self.records.len());
        write!(
            f,
            "the store `{store}` was removed, but {count} of its records still owe a result. Deploy when it is empty"
        )?;
        if let Some(obstacle) = self.obstacle {
            return write!(f, ". They cannot be given up now, because {obstacle}");
        }
        write!(
            f,
            ", or move them to the dropped records with `streams upgrade --give-up {}`",
            self.changelog
        )
    }
}
