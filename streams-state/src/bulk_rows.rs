//! Buffers the rows of a full restore without allocating per row. Their index is sorted once there are enough rows for
//! a file.

/// The value length that marks a deletion.
const DELETED: u32 = u32::MAX;
/// The depth up to which keys are compared eight bytes at a time. Keys that are still equal are then compared in full.
const DEEPEST: usize = 32;
/// The number of rows that are prefetched together.
const AHEAD: usize = 64;

/// A row's location, and eight bytes of its key to sort by.
#[derive(Clone, Copy, Debug)]
struct Row {
    order: u64,
    /// The offset of the key, which the value follows. A later record has a higher offset.
    at: usize,
    key_len: u32,
    value_len: u32,
}

impl Row {
    fn key<'b>(&self, bytes: &'b [u8]) -> &'b [u8] {
        bytes.get(self.at..self.at + self.key_len as usize).unwrap_or_default()
    }

    fn value<'b>(&self, bytes: &'b [u8]) -> Option<&'b [u8]> {
        let start = self.at + self.key_len as usize;
        let value = |len: u32| bytes.get(start..start + len as usize).unwrap_or_default();
        (self.value_len != DELETED).then(|| value(self.value_len))
    }
}

/// The records buffered since the last file. The last record of each key wins.
#[derive(Debug, Default)]
pub(crate) struct BulkRows {
    bytes: Vec<u8>,
    rows: Vec<Row>,
    /// Whether a file has been written, in which case deletions may apply to its rows.
    pub(crate) has_files: bool,
}

impl BulkRows {
    /// Appends a record. `key` writes the key's bytes. The value is given in two parts, and `None` deletes.
    ///
    /// Returns `false` and adds nothing if `key` returns `false` or a part is longer than any Kafka record.
    pub(crate) fn add_with(&mut self, key: impl FnOnce(&mut Vec<u8>) -> bool, value: Option<(&[u8], &[u8])>) -> bool {
        let at = self.bytes.len();
        let written = key(&mut self.bytes);
        let key_len = u32::try_from(self.bytes.len() - at).ok();
        let value_len = match value {
            Some((head, body)) => {
                self.bytes.extend_from_slice(head);
                self.bytes.extend_from_slice(body);
                let len = u32::try_from(head.len() + body.len()).ok();
                len.filter(|len| *len != DELETED)
            }
            None => Some(DELETED),
        };
        let (true, Some(key_len), Some(value_len)) = (written, key_len, value_len) else {
            self.bytes.truncate(at);
            return false;
        };
        if self.bytes.len() == at {
            // After an empty key without a value, the next record would have the same offset, and the sort could swap
            // the two.
            self.bytes.push(0);
        }
        self.rows.push(Row {
            order: 0,
            at,
            key_len,
            value_len,
        });
        true
    }

    /// Appends a record. `None` deletes.
    pub(crate) fn add(&mut self, key: &[u8], value: Option<&[u8]>) {
        let copied = |out: &mut Vec<u8>| {
            out.extend_from_slice(key);
            true
        };
        self.add_with(copied, value.map(|value| (&[][..], value)));
    }

    /// Returns the memory that the rows use.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes.len() + self.rows.len() * size_of::<Row>()
    }

    /// Returns the size of the keys and values. After [`sort`](Self::sort), only the remaining rows count.
    pub(crate) fn row_bytes(&self) -> usize {
        let value = |row: &Row| {
            if row.value_len == DELETED {
                0
            } else {
                row.value_len as usize
            }
        };
        self.rows.iter().map(|row| row.key_len as usize + value(row)).sum()
    }

    pub(crate) fn len(&self) -> usize {
        self.rows.len()
    }

    /// Discards all but the first `len` records.
    pub(crate) fn truncate(&mut self, len: usize) {
        if let Some(row) = self.rows.get(len) {
            self.bytes.truncate(row.at);
            self.rows.truncate(len);
        }
    }

    /// Takes the records out, and remembers that a file now exists.
    pub(crate) fn take(&mut self) -> Self {
        let next = BulkRows {
            has_files: true,
            ..BulkRows::default()
        };
        std::mem::replace(self, next)
    }

    /// Prepends records that were taken out earlier and could not be written.
    pub(crate) fn put_back(&mut self, mut before: Self) {
        before.append(self);
        before.has_files = true;
        *self = before;
    }

    /// Appends the records of `later`.
    pub(crate) fn append(&mut self, later: &Self) {
        later.iter().for_each(|(key, value)| self.add(key, value));
    }

    /// Sorts the rows by key and keeps the last one of each key. Drops deletions if there is no earlier file.
    pub(crate) fn sort(&mut self) {
        let (bytes, keep_deletions) = (&self.bytes, self.has_files);
        sort(bytes, &mut self.rows, 0, 0);
        // Of two rows with the same key, the later one comes second.
        self.rows.dedup_by(|later, kept| {
            let same = later.order == kept.order && later.key(bytes) == kept.key(bytes);
            if same {
                *kept = *later;
            }
            same
        });
        if !keep_deletions {
            self.rows.retain(|row| row.value_len != DELETED);
        }
    }

    /// Returns the rows in their current order. Sorted rows are scattered in memory, so they are prefetched in groups,
    /// whose cache misses overlap. Without that, the misses take 35 % of a restore's write time.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&[u8], Option<&[u8]>)> {
        self.rows.chunks(AHEAD).flat_map(|rows| {
            let byte = |at: usize| self.bytes.get(at).copied().unwrap_or_default();
            let end = |row: &Row| {
                row.at
                    + row.key_len as usize
                    + if row.value_len == DELETED {
                        0
                    } else {
                        row.value_len as usize
                    }
            };
            let seen = rows
                .iter()
                .fold(0, |seen, row| seen ^ byte(row.at) ^ byte(end(row).saturating_sub(1)));
            std::hint::black_box(seen);
            rows.iter().map(|row| (row.key(&self.bytes), row.value(&self.bytes)))
        })
    }

    /// Removes all records.
    pub(crate) fn clear(&mut self) {
        *self = Self::default();
    }
}

/// Stably sorts rows whose keys are equal in their first `shared` bytes. It skips the common prefix and compares the
/// next eight bytes as a number, so that most comparisons read no key.
fn sort(bytes: &[u8], rows: &mut [Row], shared: usize, depth: usize) {
    let Some((first, rest)) = rows.split_first() else {
        return;
    };
    let first = first.key(bytes);
    let shared = rest
        .iter()
        .fold(first.len(), |shared, row| {
            let key = row.key(bytes);
            match (key.get(..shared), first.get(..shared)) {
                (Some(this), Some(that)) if this == that => shared,
                _ => shared_prefix(key, first).min(shared),
            }
        })
        .max(shared);
    for row in rows.iter_mut() {
        row.order = number_at(row.key(bytes), shared);
    }
    rows.sort_unstable_by_key(|row| (row.order, row.at));
    let seen = shared + 8;
    for equal in rows.chunk_by_mut(|one, other| one.order == other.order) {
        let longer = |row: &Row| row.key_len as usize > seen;
        if equal.len() < 2
            || !equal
                .iter()
                .any(|row| longer(row) || row.key_len != equal.first().map_or(0, |row| row.key_len))
        {
            continue; // Rows of one key stay in arrival order.
        }
        if depth < DEEPEST && equal.iter().all(|row| row.key_len as usize >= seen) {
            sort(bytes, equal, seen, depth + 1);
        } else {
            equal.sort_unstable_by(|one, other| one.key(bytes).cmp(other.key(bytes)).then(one.at.cmp(&other.at)));
        }
    }
}

fn shared_prefix(one: &[u8], other: &[u8]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

/// Returns eight bytes of a key, starting at `at` and padded with zeros.
fn number_at(key: &[u8], at: usize) -> u64 {
    let rest = key.get(at..).unwrap_or_default();
    if let Some(eight) = rest.first_chunk::<8>() {
        return u64::from_be_bytes(*eight);
    }
    let mut eight = [0; 8];
    eight.iter_mut().zip(rest).for_each(|(to, from)| *to = *from);
    u64::from_be_bytes(eight)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::BulkRows;

    fn taken(rows: &mut BulkRows) -> Vec<(Vec<u8>, Option<Vec<u8>>)> {
        rows.sort();
        rows.iter()
            .map(|(key, value)| (key.to_vec(), value.map(<[u8]>::to_vec)))
            .collect()
    }

    #[test]
    fn last_record_per_key_wins_and_keys_are_sorted() {
        let mut rows = BulkRows::default();
        rows.add(b"b", Some(b"1"));
        rows.add(b"a", Some(b"2"));
        rows.add(b"b", Some(b"three"));
        rows.add(b"c", None);
        assert_eq!(
            taken(&mut rows),
            [
                (b"a".to_vec(), Some(b"2".to_vec())),
                (b"b".to_vec(), Some(b"three".to_vec()))
            ]
        );
    }

    /// Uses many rows, because the sort happens to be stable for a few.
    #[test]
    fn last_record_wins_for_the_empty_key() {
        let values = [None, Some(&b""[..]), Some(&b"1"[..])];
        for (first, last) in values.iter().flat_map(|first| values.map(|last| (*first, last))) {
            for place in 0..200_u8 {
                let mut rows = BulkRows {
                    has_files: true,
                    ..BulkRows::default()
                };
                for number in 0..200_u8 {
                    if number == place {
                        rows.add(b"", first);
                        rows.add(b"", last);
                    }
                    rows.add(&[number.wrapping_mul(37)], None);
                }
                let expected = (Vec::new(), last.map(<[u8]>::to_vec));
                assert_eq!(taken(&mut rows).first(), Some(&expected), "behind {first:?} at {place}");
            }
        }
    }

    #[test]
    fn deletions_are_kept_once_a_file_may_hold_their_rows() {
        let mut rows = BulkRows::default();
        rows.add(b"a", Some(b"1"));
        drop(rows.take());
        rows.add(b"a", None);
        assert_eq!(taken(&mut rows), [(b"a".to_vec(), None)]);
    }

    #[test]
    fn rejected_record_leaves_the_rows_unchanged() {
        let mut rows = BulkRows::default();
        rows.add(b"a", Some(b"1"));
        let refused = |out: &mut Vec<u8>| {
            out.push(7);
            false
        };
        assert!(!rows.add_with(refused, Some((b"", b"2"))));
        rows.add(b"b", Some(b"3"));
        rows.truncate(1);
        assert_eq!(taken(&mut rows), [(b"a".to_vec(), Some(b"1".to_vec()))]);
    }

    /// Generates similar keys: few distinct bytes, long common prefixes, zeros and common suffixes.
    fn key() -> impl Strategy<Value = Vec<u8>> {
        let beginning = prop::sample::select(vec![
            &b""[..],
            b"\0\0\0\0",
            b"customer-",
            b"a-much-longer-beginning-of-keys/",
        ]);
        let rest = prop::collection::vec(prop::sample::select(vec![0_u8, 1, 255]), 0..20);
        let alike = (beginning, rest).prop_map(|(beginning, rest)| [beginning, &rest].concat());
        prop_oneof![9 => alike, 1 => Just(Vec::new())]
    }

    proptest! {
        #[test]
        fn rows_match_a_map_however_often_they_are_put_back(
            records in prop::collection::vec((key(), prop::option::of(0..9_u8)), 0..200),
            cuts in prop::collection::vec(0..200_usize, 0..3),
        ) {
            let mut rows = BulkRows { has_files: true, ..BulkRows::default() };
            let mut expected = BTreeMap::new();
            for (number, (key, value)) in records.iter().enumerate() {
                if cuts.contains(&number) {
                    let mut before = rows.take();
                    before.sort();
                    rows.add(key, value.as_ref().map(std::slice::from_ref));
                    rows.put_back(before);
                } else {
                    rows.add(key, value.as_ref().map(std::slice::from_ref));
                }
                expected.insert(key.clone(), value.map(|value| vec![value]));
            }
            prop_assert_eq!(taken(&mut rows), expected.into_iter().collect::<Vec<_>>());
        }
    }
}
