//! Executes queries against the local rows of each kind of store.

use std::ops::Bound;

use super::{PageOf, StorePage, StoreQuery, StoreRow};
use crate::error::StateError;
use crate::expiring::Expiring;
use crate::range::{Direction, KeyRange};
use crate::session::{SessionIter, SessionLayout, SessionSlice};
use crate::spec::StoreKind;
use crate::store::{KeyValueStore, WindowStore};
use crate::versioned::{VersionLayout, VersionRow, Versioned};
use crate::window::{WindowIter, WindowLayout, WindowSlice, Windowed};

/// A page under construction.
struct Gathered<'p> {
    of: &'p PageOf,
    page: StorePage,
    bytes: usize,
}

impl<'p> Gathered<'p> {
    fn new(of: &'p PageOf) -> Self {
        let page = StorePage::default();
        Gathered { of, page, bytes: 0 }
    }

    /// Adds a row, whose cursor `at` computes. Returns `true` if the page is full.
    fn add(&mut self, row: StoreRow, at: impl FnOnce(&StoreRow) -> Vec<u8>) -> bool {
        self.bytes += row.key.len() + row.value.len();
        let full = self.page.rows.len() + 1 >= self.of.rows || self.bytes >= self.of.bytes;
        if full {
            self.page.next = Some(at(&row));
        }
        self.page.rows.push(row);
        full
    }

    fn all(mut self, rows: impl IntoIterator<Item = StoreRow>) -> StorePage {
        self.page.rows.extend(rows);
        self.page
    }
}

/// Executes a query against the local rows of a store of this kind. Returns `None` if the query is for another kind.
pub(crate) fn execute<S: KeyValueStore>(
    mut rows: S,
    kind: StoreKind,
    query: &StoreQuery,
    of: &PageOf,
) -> Result<Option<StorePage>, StateError> {
    let page = Gathered::new(of);
    let answered = match (kind, query) {
        (StoreKind::KeyValue, StoreQuery::Get { key }) => {
            let mut found = None;
            rows.get(key, &mut |value| {
                found = value.map(|value| plain(key, value));
            })?;
            page.all(found)
        }
        (StoreKind::KeyValue, StoreQuery::Range { from, to, direction }) => {
            let lower = from.as_deref().map_or(Bound::Unbounded, Bound::Included);
            let upper = to.as_deref().map_or(Bound::Unbounded, Bound::Included);
            range(&mut rows, (lower, upper), *direction, page)?
        }
        (StoreKind::KeyValue, StoreQuery::Prefix { prefix }) => {
            let all = KeyRange::prefix(prefix);
            let upper = all.until.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
            range(&mut rows, (Bound::Included(&all.from), upper), Direction::Forward, page)?
        }
        (StoreKind::Expiring { .. }, _) => return expiring(Expiring::new(rows), query, page),
        (
            StoreKind::Versioned {
                history_retention_ms,
                segment_interval_ms,
            },
            _,
        ) => {
            let layout = VersionLayout {
                history_retention_ms,
                segment_interval_ms,
            };
            return versioned(Versioned::new(rows, layout), query, page);
        }
        (
            StoreKind::Window {
                segment_interval_ms,
                retain_duplicates,
                ..
            },
            _,
        ) => {
            let layout = WindowLayout {
                segment_interval_ms,
                retain_duplicates,
            };
            return windows(rows, layout, query, page);
        }
        (
            StoreKind::Session {
                segment_interval_ms, ..
            },
            StoreQuery::Sessions {
                key,
                from_end_ms,
                to_start_ms,
            },
        ) => {
            let slice = SessionSlice {
                key: key.clone(),
                from_end_ms: (*from_end_ms).max(0),
                to_end_ms: i64::MAX,
                to_start_ms: *to_start_ms,
            };
            sessions(rows, SessionLayout { segment_interval_ms }, slice, page)?
        }
        _ => return Ok(None),
    };
    Ok(Some(answered))
}

fn plain(key: &[u8], value: &[u8]) -> StoreRow {
    StoreRow {
        key: key.to_vec(),
        value: value.to_vec(),
        start_ms: None,
        end_ms: None,
    }
}

fn range(
    rows: &mut impl KeyValueStore,
    (mut lower, mut upper): (Bound<&[u8]>, Bound<&[u8]>),
    direction: Direction,
    mut page: Gathered<'_>,
) -> Result<StorePage, StateError> {
    match (page.of.after.as_deref(), direction) {
        (Some(after), Direction::Forward) => lower = Bound::Excluded(after),
        (Some(after), Direction::Reverse) => upper = Bound::Excluded(after),
        (None, _) => {}
    }
    let mut found = rows.range(lower, upper, direction)?;
    while let Some((key, value)) = found.next_row()? {
        if page.add(plain(key, value), |row| row.key.clone()) {
            break;
        }
    }
    Ok(page.page)
}

fn expiring<S: KeyValueStore>(
    mut rows: Expiring<S>,
    query: &StoreQuery,
    mut page: Gathered<'_>,
) -> Result<Option<StorePage>, StateError> {
    let row = |key: &[u8], value: &[u8], dies_at_ms: i64| StoreRow {
        end_ms: (dies_at_ms != crate::NEVER_MS).then_some(dies_at_ms),
        ..plain(key, value)
    };
    let after = page.of.after.clone();
    let (from, to, prefix, direction) = match query {
        StoreQuery::Get { key } => {
            let mut found = None;
            rows.get(key, &mut |value| {
                found = value.map(|(value, dies_at_ms)| row(key, value, dies_at_ms));
            })?;
            return Ok(Some(page.all(found)));
        }
        StoreQuery::Range { from, to, direction } => (from.clone(), to.clone(), &[][..], *direction),
        StoreQuery::Prefix { prefix } => (Some(prefix.clone()), None, &prefix[..], Direction::Forward),
        _ => return Ok(None),
    };
    let (from, to) = match direction {
        Direction::Forward => (after.clone().or(from), to),
        Direction::Reverse => (from, after.clone().or(to)),
    };
    for found in rows.range(from.as_deref(), to.as_deref(), direction)? {
        let (key, value, dies_at_ms) = found?;
        if after.as_deref() == Some(&*key) {
            continue;
        }
        if !key.starts_with(prefix) || page.add(row(&key, &value, dies_at_ms), |row| row.key.clone()) {
            break;
        }
    }
    Ok(Some(page.page))
}

fn versioned<S: KeyValueStore>(
    mut rows: Versioned<S>,
    query: &StoreQuery,
    mut page: Gathered<'_>,
) -> Result<Option<StorePage>, StateError> {
    let row = |key: &[u8], version: VersionRow| StoreRow {
        start_ms: Some(version.from_ms),
        end_ms: version.to_ms,
        ..plain(key, &version.value)
    };
    match query {
        StoreQuery::Get { key } => {
            let found = rows.get_as_of(key, i64::MAX)?;
            Ok(Some(page.all(found.map(|version| row(key, version)))))
        }
        StoreQuery::Version { key, as_of_ms } => {
            let found = rows.get_as_of(key, *as_of_ms)?;
            Ok(Some(page.all(found.map(|version| row(key, version)))))
        }
        StoreQuery::Versions {
            key,
            from_ms,
            to_ms,
            direction,
        } => {
            // A page's cursor is the start time of its last version, which is unique.
            let after = page.of.after.as_deref().and_then(|after| after.try_into().ok());
            let after_ms = after.map(i64::from_be_bytes);
            let is_behind = |version: &VersionRow| match (after_ms, direction) {
                (None, _) => true,
                (Some(after_ms), Direction::Forward) => version.from_ms > after_ms,
                (Some(after_ms), Direction::Reverse) => version.from_ms < after_ms,
            };
            let versions = rows.versions(key, *from_ms, *to_ms, *direction)?;
            for version in versions.into_iter().filter(is_behind) {
                let at = version.from_ms.to_be_bytes().to_vec();
                if page.add(row(key, version), |_| at) {
                    break;
                }
            }
            Ok(Some(page.page))
        }
        _ => Ok(None),
    }
}

fn windows<S: KeyValueStore>(
    mut rows: S,
    layout: WindowLayout,
    query: &StoreQuery,
    mut page: Gathered<'_>,
) -> Result<Option<StorePage>, StateError> {
    let row = |key: &[u8], start_ms: i64, value: &[u8]| StoreRow {
        start_ms: Some(start_ms),
        ..plain(key, value)
    };
    let (from, to, from_ms, to_ms, direction) = match query {
        StoreQuery::Window { key, start_ms } => {
            let mut found = None;
            Windowed::new(rows, layout).fetch(key, *start_ms, &mut |value| {
                found = value.map(|value| row(key, *start_ms, value));
            })?;
            return Ok(Some(page.all(found)));
        }
        StoreQuery::Windows {
            from,
            to,
            from_ms,
            to_ms,
            direction,
        } => (from, to, *from_ms, *to_ms, *direction),
        _ => return Ok(None),
    };
    let lower = from.as_deref().map_or(Bound::Unbounded, Bound::Included);
    let upper = to.as_deref().map_or(Bound::Unbounded, Bound::Included);
    let slice = WindowSlice::new(lower, upper, from_ms, to_ms);
    let range = slice.local_range(&layout);
    if range.is_empty() {
        return Ok(Some(page.page));
    }
    let until = range.until.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
    let mut found = rows.range(Bound::Included(&range.from), until, direction)?;
    if let Some(after) = &page.of.after {
        found.pass_to(after)?;
    }
    let mut found = WindowIter::new(found, slice);
    while let Some((window, value)) = found.next_row()? {
        let at = layout.local_key(&window);
        if page.add(row(window.key, window.start_ms, value), |_| at) {
            break;
        }
    }
    Ok(Some(page.page))
}

fn sessions<S: KeyValueStore>(
    mut rows: S,
    layout: SessionLayout,
    slice: SessionSlice,
    mut page: Gathered<'_>,
) -> Result<StorePage, StateError> {
    let (lower, upper) = slice.bounds(&layout);
    let mut found = rows.range(Bound::Included(&lower), Bound::Excluded(&upper), Direction::Forward)?;
    if let Some(after) = &page.of.after {
        found.pass_to(after)?;
    }
    let mut found = SessionIter::new(found, slice);
    while let Some((session, value)) = found.next_row()? {
        let at = layout.local_key(&session);
        let row = StoreRow {
            start_ms: Some(session.start_ms),
            end_ms: Some(session.end_ms),
            ..plain(session.key, value)
        };
        if page.add(row, |_| at) {
            break;
        }
    }
    Ok(page.page)
}
