//! Remembers where the highest rows of recent groups are. A scan from the start of a group would step over every row that has been
//! deleted there, until the store compacts them. It also keeps the values of their results, so that a change reads only its own.

use std::collections::HashMap;

use streams_core::BoxError;

/// The memory for the groups of one operator in one task. Beyond it, they are forgotten.
const MAX_BYTES: usize = 4 << 20;
/// The memory for their values. Beyond it, values are read from the store for each result.
const MAX_VALUE_BYTES: usize = 4 << 20;
/// The memory of a row or group besides its key.
const OVERHEAD_BYTES: usize = 96;
/// A group keeps this many rows beyond twice `n`, so that rows which come and go above them cause no scan.
const SPARE_ROWS: usize = 64;

/// A row of the store of ranks.
pub(super) struct Leader<V> {
    key: Vec<u8>,
    score: i64,
    copies: usize,
    /// The value as read from the store, if it was in the last result.
    kept: Option<Box<Kept<V>>>,
}

struct Kept<V> {
    value: V,
    bytes: usize,
}

/// The first rows of a group.
pub(super) struct Leaders<V> {
    /// All rows before `unread`, in the order of their keys.
    rows: Vec<Leader<V>>,
    /// Where the next scan starts, or `None` if the group has no other rows.
    unread: Option<Vec<u8>>,
    bytes: usize,
    /// An upper bound for the memory of the kept values.
    value_bytes: usize,
    /// The memory that the other groups leave for those values.
    value_room: usize,
}

impl<V> Leader<V> {
    pub(super) fn new(mut key: Vec<u8>, score: i64, copies: usize) -> Self {
        key.shrink_to_fit();
        Leader {
            key,
            score,
            copies,
            kept: None,
        }
    }

    fn bytes(&self) -> usize {
        self.key.len() + OVERHEAD_BYTES
    }
}

impl<V> Leaders<V> {
    /// Returns a key's place in `rows` as a binary search does, or `None` if it is unread.
    fn find(&self, key: &[u8]) -> Option<Result<usize, usize>> {
        let is_read = self.unread.as_deref().is_none_or(|unread| key < unread);
        is_read.then(|| self.rows.binary_search_by(|row| row.key.as_slice().cmp(key)))
    }

    /// Returns the number of copies in a row, or `None` if only the store has it.
    pub(super) fn copies(&self, key: &[u8]) -> Option<usize> {
        let row = self.find(key)?.ok().and_then(|at| self.rows.get(at));
        Some(row.map_or(0, |row| row.copies))
    }

    /// Follows a write to the store. A row without copies is deleted.
    pub(super) fn note(&mut self, row: Leader<V>) {
        let Some(found) = self.find(&row.key) else { return };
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
    pub(super) fn nth_score<I: Iterator<Item = Result<Leader<V>, BoxError>>>(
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

    /// Returns the values of the first `n` copies. Call it after [`nth_score`](Self::nth_score). `read` returns the stored value
    /// of a key, and `measure` the memory of a value.
    pub(super) fn top(
        &mut self,
        n: usize,
        mut read: impl FnMut(&[u8]) -> Result<Option<V>, BoxError>,
        measure: impl Fn(&V) -> usize,
    ) -> Result<Vec<V>, BoxError>
    where
        V: Clone,
    {
        let mut top = Vec::with_capacity(n.min(self.rows.len()));
        self.value_bytes = 0;
        for row in &mut self.rows {
            let kept = match row.kept.take() {
                _ if top.len() == n => continue,
                Some(kept) => kept,
                None => {
                    let Some(value) = read(&row.key)? else { continue };
                    let bytes = measure(&value).saturating_add(size_of::<Kept<V>>());
                    Box::new(Kept { value, bytes })
                }
            };
            let copies = row.copies.min(n - top.len());
            if kept.bytes > self.value_room - self.value_bytes {
                top.extend(std::iter::repeat_n(kept.value, copies));
                continue;
            }
            top.extend(std::iter::repeat_n(&kept.value, copies).cloned());
            self.value_bytes += kept.bytes;
            row.kept = Some(kept);
        }
        Ok(top)
    }
}

/// The leaders of groups, by the prefix of their keys.
pub(super) struct RecentGroups<V> {
    groups: HashMap<Vec<u8>, Leaders<V>>,
    bytes: usize,
    value_bytes: usize,
}

impl<V> Default for RecentGroups<V> {
    fn default() -> Self {
        RecentGroups {
            groups: HashMap::new(),
            bytes: 0,
            value_bytes: 0,
        }
    }
}

impl<V> RecentGroups<V> {
    /// Removes a group while its rows change, so that it is forgotten if the change fails.
    pub(super) fn take(&mut self, prefix: &[u8]) -> Leaders<V> {
        let Some(mut leaders) = self.groups.remove(prefix) else {
            return Leaders {
                rows: Vec::new(),
                unread: Some(prefix.to_vec()),
                bytes: 2 * (prefix.len() + OVERHEAD_BYTES),
                value_bytes: 0,
                value_room: MAX_VALUE_BYTES - self.value_bytes,
            };
        };
        self.bytes -= leaders.bytes;
        self.value_bytes -= leaders.value_bytes;
        leaders.value_room = MAX_VALUE_BYTES - self.value_bytes;
        leaders
    }

    pub(super) fn put_back(&mut self, prefix: Vec<u8>, leaders: Leaders<V>) {
        if self.bytes + leaders.bytes > MAX_BYTES {
            *self = RecentGroups::default();
        }
        self.bytes += leaders.bytes;
        self.value_bytes += leaders.value_bytes;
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
        recent: RecentGroups<()>,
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
            let leader = |key: &Vec<u8>, place: u32, copies| Leader::new(key.clone(), -i64::from(place), copies);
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
    fn values_beyond_the_memory_limit_are_read_for_each_result() -> Result<(), BoxError> {
        let (mut recent, mut reads) = (RecentGroups::default(), Vec::new());
        for group in [0, 1, 0, 1_u8] {
            let mut leaders = recent.take(&[group]);
            let rows = (0..2).map(|row| Ok(Leader::new(vec![group, row], 0, 1)));
            leaders.nth_score(2, |_| Ok(rows))?;
            let read = |key: &[u8]| {
                reads.push(key.to_vec());
                Ok(Some(key.to_vec()))
            };
            assert_eq!(leaders.top(2, read, |_| MAX_VALUE_BYTES / 4)?, [[group, 0], [group, 1]]);
            recent.put_back(vec![group], leaders);
        }
        assert_eq!(reads, [[0, 0], [0, 1], [1, 0], [1, 1], [1, 1]]);
        Ok(())
    }

    #[test]
    fn groups_beyond_the_memory_limit_are_forgotten() {
        let mut recent = RecentGroups::<()>::default();
        for group in 0..100_000_u32 {
            let leaders = recent.take(&group.to_be_bytes());
            recent.put_back(group.to_be_bytes().to_vec(), leaders);
        }
        assert!(recent.groups.len() <= MAX_BYTES / OVERHEAD_BYTES);
    }
}
