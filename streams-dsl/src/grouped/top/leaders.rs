//! Remembers where the highest rows of recent groups are. A scan from the start of a group would step over every row that has been
//! deleted there, until the store compacts them.

use std::collections::HashMap;

use streams_core::BoxError;

/// The memory for the groups of one operator in one task. Beyond it, they are forgotten.
const MAX_BYTES: usize = 4 << 20;
/// The memory of a row or group besides its key.
const OVERHEAD_BYTES: usize = 96;
/// A group keeps this many rows beyond twice `n`, so that rows which come and go above them cause no scan.
const SPARE_ROWS: usize = 64;

/// A row of the store of ranks, without its value.
pub(super) struct Leader {
    pub(super) key: Vec<u8>,
    pub(super) score: i64,
    pub(super) copies: usize,
}

/// The first rows of a group.
pub(super) struct Leaders {
    /// All rows before `unread`, in the order of their keys.
    pub(super) rows: Vec<Leader>,
    /// Where the next scan starts, or `None` if the group has no other rows.
    unread: Option<Vec<u8>>,
    bytes: usize,
}

impl Leader {
    fn bytes(&self) -> usize {
        self.key.len() + OVERHEAD_BYTES
    }
}

impl Leaders {
    /// Follows a write to the store. A row without copies is deleted.
    pub(super) fn note(&mut self, row: Leader) {
        if self.unread.as_ref().is_some_and(|unread| row.key >= *unread) {
            return;
        }
        let found = self.rows.binary_search_by(|other| other.key.cmp(&row.key));
        if let Ok(at) = found {
            self.bytes -= self.rows.remove(at).bytes();
        }
        if row.copies > 0 {
            let (Ok(at) | Err(at)) = found;
            self.bytes += row.bytes();
            self.rows.insert(at, row);
        }
    }

    /// Returns the score of the `n`th copy, or `None` if the group has fewer. If that copy is unread, `scan` is called to list the
    /// group's rows from a key on, and those up to it are appended.
    pub(super) fn nth_score<I: Iterator<Item = Result<Leader, BoxError>>>(
        &mut self,
        n: usize,
        scan: impl FnOnce(&[u8]) -> Result<I, BoxError>,
    ) -> Result<Option<i64>, BoxError> {
        while self.rows.len() > 2 * n + SPARE_ROWS
            && let Some(last) = self.rows.pop()
        {
            self.bytes -= last.bytes();
            self.unread = Some(last.key);
        }
        let mut copies = 0;
        for row in &self.rows {
            copies += row.copies;
            if copies >= n {
                return Ok(Some(row.score));
            }
        }
        let Some(unread) = self.unread.take() else {
            return Ok(None);
        };
        for row in scan(&unread)? {
            let row = row?;
            copies += row.copies;
            let nth = (copies >= n).then(|| (row.score, [row.key.as_slice(), &[0]].concat()));
            self.bytes += row.bytes();
            self.rows.push(row);
            if let Some((score, next)) = nth {
                self.unread = Some(next);
                return Ok(Some(score));
            }
        }
        Ok(None)
    }
}

/// The leaders of groups, by the prefix of their keys.
#[derive(Default)]
pub(super) struct RecentGroups {
    groups: HashMap<Vec<u8>, Leaders>,
    bytes: usize,
}

impl RecentGroups {
    /// Removes a group while its rows change, so that it is forgotten if the change fails.
    pub(super) fn take(&mut self, prefix: &[u8]) -> Leaders {
        let Some(leaders) = self.groups.remove(prefix) else {
            return Leaders {
                rows: Vec::new(),
                unread: Some(prefix.to_vec()),
                bytes: 2 * (prefix.len() + OVERHEAD_BYTES),
            };
        };
        self.bytes -= leaders.bytes;
        leaders
    }

    pub(super) fn put_back(&mut self, prefix: Vec<u8>, leaders: Leaders) {
        if self.bytes + leaders.bytes > MAX_BYTES {
            *self = RecentGroups::default();
        }
        self.bytes += leaders.bytes;
        self.groups.insert(prefix, leaders);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    const ROWS: u32 = 2_000;

    /// One group in a store that keeps its deleted rows, as RocksDB does.
    #[derive(Default)]
    struct Group {
        copies: BTreeMap<Vec<u8>, (u32, usize)>,
        recent: RecentGroups,
        /// The rows that scans have passed, including deleted ones.
        steps: u32,
    }

    impl Group {
        fn filled() -> Result<Self, BoxError> {
            let mut group = Group::default();
            (0..ROWS).try_for_each(|place| group.write(place, 1))?;
            Ok(group)
        }

        /// Changes the row at a place, and checks the third score.
        fn write(&mut self, place: u32, copies: usize) -> Result<(), BoxError> {
            let leader = |key: &Vec<u8>, place: u32, copies| Leader {
                key: key.clone(),
                score: -i64::from(place),
                copies,
            };
            let (key, mut leaders) = (place.to_be_bytes().to_vec(), self.recent.take(&[]));
            leaders.note(leader(&key, place, copies));
            self.copies.insert(key, (place, copies));
            let (stored, steps) = (&self.copies, &mut self.steps);
            let third = leaders.nth_score(3, move |from| {
                let passed = stored.range(from.to_vec()..).inspect(move |_| *steps += 1);
                let live = passed.filter(|(_, (_, copies))| *copies > 0);
                Ok(live.map(move |(key, (place, copies))| Ok(leader(key, *place, *copies))))
            })?;
            let mut live = self.copies.values().filter(|(_, copies)| *copies > 0);
            assert_eq!(third, live.nth(2).map(|(place, _)| -i64::from(*place)));
            self.recent.put_back(Vec::new(), leaders);
            Ok(())
        }
    }

    #[test]
    fn deleting_the_highest_rows_passes_each_row_once() -> Result<(), BoxError> {
        // With 1, the highest row stays, and the deleted ones are between it and the others.
        for first in [0, 1] {
            let mut group = Group::filled()?;
            (first..ROWS).try_for_each(|place| group.write(place, 0))?;
            assert!(group.steps <= ROWS + 1, "{} steps", group.steps);
        }
        Ok(())
    }

    #[test]
    fn a_row_that_comes_and_goes_above_deleted_ones_causes_no_scan() -> Result<(), BoxError> {
        let mut group = Group::filled()?;
        (0..ROWS - 10).try_for_each(|place| group.write(place, 0))?;
        group.steps = 0;
        (0..100).try_for_each(|round| group.write(0, round % 2))?;
        assert_eq!(group.steps, 0);
        Ok(())
    }

    #[test]
    fn groups_beyond_the_memory_limit_are_forgotten() {
        let mut recent = RecentGroups::default();
        for group in 0..100_000_u32 {
            let leaders = recent.take(&group.to_be_bytes());
            recent.put_back(group.to_be_bytes().to_vec(), leaders);
        }
        assert!(recent.groups.len() <= MAX_BYTES / OVERHEAD_BYTES);
    }
}
