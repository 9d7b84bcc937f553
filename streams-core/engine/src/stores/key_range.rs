//! Selects the rows in a range of keys, in the order of the keys, from a store that sorts by their bytes.

use std::cmp::Ordering;
use std::iter::Flatten;
use std::sync::Arc;
use std::vec;

use streams_state::Direction;

use crate::processor::GuardedSerde;
use crate::serde::{ByteSpan, KeyOrder, SerdeError, SharedSerde, short_type_name};

/// How many rows are read before those outside the range are discarded.
const BATCH_ROWS: usize = 1_000;

/// `PartialOrd::partial_cmp`.
pub(crate) type Compare<K> = fn(&K, &K) -> Option<Ordering>;
/// Returns the indexes of the keys that are in the range, in ascending order of the keys.
type Pick = dyn Fn(&[&[u8]]) -> Result<Vec<usize>, SerdeError> + Send + Sync;

/// The arguments of `range`.
pub(crate) struct KeyBounds<'a, K> {
    pub(crate) from: Option<&'a K>,
    pub(crate) to: Option<&'a K>,
    pub(crate) direction: Direction,
    /// `None` if the caller knows no order of `K`.
    pub(crate) compare: Option<Compare<K>>,
}

/// A part of a store to read. The bounds are inclusive, and `None` is unbounded.
pub(crate) struct Scan {
    pub(crate) from: Option<Vec<u8>>,
    pub(crate) to: Option<Vec<u8>>,
    pub(crate) direction: Direction,
}

/// How to read a range of keys.
pub(crate) enum RangePlan {
    /// The bytes have the order of the keys.
    One(Scan),
    /// These scans return the range, one after the other.
    Several(Vec<Scan>),
    /// These scans return the range and other rows, in any order.
    Sifted(Vec<Scan>, Sieve),
}

/// Discards the rows outside a range, and sorts the others.
#[derive(Clone)]
pub struct Sieve {
    pick: Arc<Pick>,
    direction: Direction,
}

impl<K: 'static> KeyBounds<'_, K> {
    /// Plans the range for a store whose keys `serde` writes for `topic`.
    pub(crate) fn plan(&self, serde: &SharedSerde<K>, topic: &Arc<str>) -> Result<RangePlan, SerdeError> {
        let encode = |key: Option<&K>| -> Result<_, SerdeError> {
            let Some(key) = key else { return Ok(None) };
            let mut bytes = Vec::with_capacity(32);
            Ok(serde.serialize_guarded(topic, key, &mut bytes)?.then_some(bytes))
        };
        let (from, to, direction) = (encode(self.from)?, encode(self.to)?, self.direction);
        // Null is below every key, and is never stored.
        if self.to.is_some() && to.is_none() {
            return Ok(RangePlan::Several(Vec::new()));
        }
        if serde.sorts_by_bytes() {
            return Ok(RangePlan::One(Scan { from, to, direction }));
        }
        let order = KeyOrder::of(&serde.format());
        let found = order.spans(from.as_deref(), to.as_deref());
        let mut scans = Vec::from_iter(found.spans.into_iter().map(|span| scan_of(span, direction)));
        if direction == Direction::Reverse {
            scans.reverse();
        }
        if found.is_exact {
            return Ok(RangePlan::Several(scans));
        }
        let is_unbounded = from.is_none() && to.is_none();
        let sieve = match self.compare.filter(|_| !order.is_that_of_the_type()) {
            // This is `all`, which must not need memory for the whole store.
            _ if is_unbounded && direction == Direction::Forward => None,
            Some(compare) => {
                let (serde, topic) = (Arc::clone(serde), Arc::clone(topic));
                let read = move |key: &[u8]| serde.deserialize_guarded(&topic, Some(key));
                Some(Sieve::new([from.clone(), to.clone()], direction, read, compare))
            }
            None if order.has_ranks() => Some(Sieve::by_rank(order, [from.clone(), to.clone()], direction)),
            // The author of the serde has chosen the only order that these keys have.
            None if order.is_custom() || is_unbounded => None,
            None => {
                let (key, format) = (short_type_name::<K>(), serde.format());
                return Err(SerdeError::Unavailable {
                    message: format!(
                        "`range` needs the order of the keys, which their format `{format}` does not have; derive \
                         `PartialOrd` for `{key}`, and require it in generic code"
                    ),
                });
            }
        };
        Ok(match sieve {
            Some(sieve) => RangePlan::Sifted(scans, sieve),
            None => RangePlan::One(Scan { from, to, direction }),
        })
    }
}

fn scan_of(span: ByteSpan, direction: Direction) -> Scan {
    let direction = match span.is_descending == (direction == Direction::Forward) {
        true => Direction::Reverse,
        false => Direction::Forward,
    };
    let ByteSpan { from, to, .. } = span;
    Scan { from, to, direction }
}

/// Rejects a prefix that no key can have, which would otherwise look like a missing row.
pub(crate) fn check_prefix<K: 'static>(serde: &SharedSerde<K>, prefix: &[u8]) -> Result<(), SerdeError> {
    // The prefixes of operators start with a length, so this spares them the name of the format.
    if prefix.first() == Some(&0) || serde.sorts_by_bytes() {
        return Ok(());
    }
    let format = serde.format();
    match KeyOrder::of(&format).start_other_than(prefix) {
        None => Ok(()),
        Some(start) => Err(SerdeError::Unavailable {
            message: format!(
                "`prefix_scan` compares serialized keys, and those of the format `{format}` start with {start}, so none \
                 has this prefix; use `range`"
            ),
        }),
    }
}

impl RangePlan {
    /// All rows, in the order of their bytes.
    pub(crate) const ALL: RangePlan = RangePlan::One(Scan {
        from: None,
        to: None,
        direction: Direction::Forward,
    });

    /// Returns the rows of the range. `open` starts a scan, `key` returns a row's key, and `unreadable` converts an error.
    pub(crate) fn rows<R, E, I: Iterator<Item = Result<R, E>>, F>(
        self,
        mut open: impl FnMut(&Scan) -> Result<I, F>,
        key: fn(&R) -> &[u8],
        unreadable: impl Fn(SerdeError) -> F,
    ) -> Result<Selected<I>, F> {
        let (scans, sieve) = match self {
            RangePlan::One(scan) => return open(&scan).map(Selected::One),
            RangePlan::Several(scans) => (scans, None),
            RangePlan::Sifted(scans, sieve) => (scans, Some(sieve)),
        };
        let opened: Vec<I> = scans.iter().map(open).collect::<Result<_, _>>()?;
        let mut rows = opened.into_iter().flatten();
        let Some(sieve) = sieve else {
            return Ok(Selected::Several(rows));
        };
        let mut kept = Vec::new();
        loop {
            match rows.by_ref().take(BATCH_ROWS).collect::<Result<Vec<R>, E>>() {
                Ok(batch) if batch.is_empty() => break,
                Ok(batch) => kept.extend(sieve.sift(batch, key).map_err(&unreadable)?),
                Err(error) => return Ok(Selected::Sorted(vec![Err(error)].into_iter())),
            }
        }
        let sorted = sieve.sift(kept, key).map_err(unreadable)?;
        Ok(Selected::Sorted(Vec::from_iter(sorted.into_iter().map(Ok)).into_iter()))
    }
}

impl Sieve {
    /// Creates a sieve for the keys between two inclusive bounds, in the order of their format.
    #[must_use]
    pub fn by_rank(order: KeyOrder, bounds: [Option<Vec<u8>>; 2], direction: Direction) -> Self {
        let read = move |key: &[u8]| {
            order.rank(key).ok_or_else(|| SerdeError::Convert {
                type_name: "a key",
                message: "its bytes do not have the store's format".to_owned(),
            })
        };
        Sieve::new(bounds, direction, read, PartialOrd::partial_cmp)
    }

    fn new<T: 'static>(
        [from, to]: [Option<Vec<u8>>; 2],
        direction: Direction,
        read: impl Fn(&[u8]) -> Result<T, SerdeError> + Send + Sync + 'static,
        compare: Compare<T>,
    ) -> Self {
        let pick = move |keys: &[&[u8]]| -> Result<Vec<usize>, SerdeError> {
            let (from, to) = (
                from.as_deref().map(&read).transpose()?,
                to.as_deref().map(&read).transpose()?,
            );
            let is_ordered = |low: &T, high: &T| compare(low, high).is_some_and(Ordering::is_le);
            let (mut picked, mut with_nan) = (Vec::new(), Vec::new());
            for (at, key) in keys.iter().enumerate() {
                let key = read(key)?;
                if from.iter().all(|from| is_ordered(from, &key)) && to.iter().all(|to| is_ordered(&key, to)) {
                    // Sorting may panic without a total order.
                    match is_ordered(&key, &key) {
                        true => picked.push((key, at)),
                        false => with_nan.push(at),
                    }
                }
            }
            picked.sort_by(|(a, _), (b, _)| compare(a, b).unwrap_or(Ordering::Equal));
            Ok(picked.into_iter().map(|(_, at)| at).chain(with_nan).collect())
        };
        let pick = Arc::new(pick);
        Sieve { pick, direction }
    }

    /// Returns the rows in the range, sorted. In ascending order, rows with equal keys keep their order.
    ///
    /// # Errors
    /// Fails if a key or a bound cannot be read.
    pub fn sift<R>(&self, rows: Vec<R>, key: fn(&R) -> &[u8]) -> Result<Vec<R>, SerdeError> {
        let mut picked = (self.pick)(&Vec::from_iter(rows.iter().map(key)))?;
        if self.direction == Direction::Reverse {
            picked.reverse();
        }
        let mut rows = Vec::from_iter(rows.into_iter().map(Some));
        Ok(picked.into_iter().filter_map(|at| rows.get_mut(at)?.take()).collect())
    }
}

/// The rows of a [`RangePlan`].
pub(crate) enum Selected<I: Iterator> {
    One(I),
    Several(Flatten<vec::IntoIter<I>>),
    Sorted(vec::IntoIter<I::Item>),
}

impl<I: Iterator> Iterator for Selected<I> {
    type Item = I::Item;

    fn next(&mut self) -> Option<I::Item> {
        match self {
            Selected::One(rows) => rows.next(),
            Selected::Several(rows) => rows.next(),
            Selected::Sorted(rows) => rows.next(),
        }
    }
}

impl Scan {
    /// Returns the bounds as the state takes them.
    pub(crate) fn bounds(&self) -> [std::ops::Bound<&[u8]>; 2] {
        use std::ops::Bound::{Included, Unbounded};
        [&self.from, &self.to].map(|bound| bound.as_deref().map_or(Unbounded, Included))
    }
}
