//! The bytes of a page of facts, and of a slice's tail. Each page can be decoded without any other row.
//!
//! A *plain* page has, for each fact, the account's number of statements and the [`Fact`], in postcard. A *compact* page is
//! [`COMPACT_PREFIX`] and a list of entries, and expands to exactly the plain page. Its numbers and byte strings are also in postcard.
//!
//! | First byte of an entry | What follows |
//! |---|---|
//! | [`LAYOUT`] | a [`layout`] as a byte string. It takes the next of seven slots, and the eighth replaces the first |
//! | [`PLAIN`] | facts of a plain page, as a byte string |
//! | 32 × slot + partition | a fact: its partition unless that is 0 to 30, key, time, offset, nanoseconds unless 0, and fields |
//!
//! The time is the difference from that of the previous compact fact. The offset is the difference from that of the last one with
//! the same partition modulo 32, or else from that of the previous one. Both start at 0.

mod layout;
#[cfg(test)]
mod tests;

use std::cell::Cell;
use std::ops::Range;

use serde::Deserialize;

use self::layout::{FactHeader, LayoutHeader, SplitFact};
use crate::binary::{Error, Result, append, take};
use crate::rating::Fact;

/// No plain page starts like this, because the second byte is no kind of fact.
const COMPACT_PREFIX: [u8; 2] = [0, 0x7f];
const LAYOUT: u8 = 0xe0;
const PLAIN: u8 = 0xe1;
const SLOTS: usize = 7;
const PARTITIONS: u8 = 32;
/// The partition in a fact's first byte if the real one follows.
const OTHER_PARTITION: u8 = PARTITIONS - 1;
/// Enough for most compact facts, besides their fields.
const USUAL_FACT_BYTES: usize = 28;
/// The most that a page's first layout adds to its size. Otherwise many meters would leave room for only one fact.
const COUNTED_LAYOUT_BYTES: usize = 64;

/// A page grows by a multiple of this. It does not double, because each cached account holds one.
const GROWTH_BYTES: usize = 64;

thread_local! {
    /// The buffers of the last [`SplitFact`], so that adding a fact to a page does not allocate.
    static SPARE: Cell<[Vec<u8>; 2]> = const { Cell::new([Vec::new(), Vec::new()]) };
}

fn make_room(page: &mut Vec<u8>, bytes: usize) {
    let needed = page.len() + bytes;
    if needed > page.capacity() {
        page.reserve_exact(needed.next_multiple_of(GROWTH_BYTES) - page.len());
    }
}

fn append_bytes(bytes: &[u8], out: &mut Vec<u8>) -> Result<()> {
    append(&serde_bytes::Bytes::new(bytes), out)
}

/// What the next entry of a compact page can refer to.
#[derive(Default)]
struct Context {
    /// The position of each slot's layout in the page. It is empty for an unused slot.
    layouts: [Range<usize>; SLOTS],
    next_slot: usize,
    time_ms: i64,
    offset: i64,
    offsets: [Option<i64>; PARTITIONS as usize],
}

impl Context {
    /// Reads a compact page, and expands it into `plain` if that is given.
    fn read(&mut self, page: &[u8], mut plain: Option<&mut Vec<u8>>) -> Result<()> {
        let mut rest = page.get(COMPACT_PREFIX.len()..).unwrap_or_default();
        while !rest.is_empty() {
            match take::<u8>(&mut rest)? {
                LAYOUT => {
                    let length = take::<&[u8]>(&mut rest)?.len();
                    let end = page.len() - rest.len();
                    self.add_layout(end - length..end);
                }
                PLAIN => {
                    let facts: &[u8] = take(&mut rest)?;
                    if let Some(plain) = &mut plain {
                        plain.extend_from_slice(facts);
                    }
                }
                tag => self.read_fact(page, tag, &mut rest, plain.as_deref_mut())?,
            }
        }
        Ok(())
    }

    fn read_fact(&mut self, page: &[u8], tag: u8, rest: &mut &[u8], plain: Option<&mut Vec<u8>>) -> Result<()> {
        let mut layout = self
            .layout(page, usize::from(tag / PARTITIONS))
            .ok_or(Error::UnknownLayout)?;
        let shared: LayoutHeader = take(&mut layout)?;
        let partition: i32 = match tag % PARTITIONS {
            OTHER_PARTITION => take(rest)?,
            partition => partition.into(),
        };
        let header = FactHeader {
            kind: shared.kind,
            partition,
            key: take(rest)?,
            time_ms: self.time_ms.wrapping_add(take(rest)?),
            offset: self.base_offset(partition).wrapping_add(take(rest)?),
            nanos: if shared.has_nanos { take(rest)? } else { 0 },
        };
        self.advance(&header);
        let Some(plain) = plain else {
            return layout::skip_fields(layout, rest);
        };
        append(&(shared.statements, header), plain)?;
        layout::expand_fields(layout, rest, plain)
    }

    fn layout<'a>(&self, page: &'a [u8], slot: usize) -> Option<&'a [u8]> {
        page.get(self.layouts.get(slot)?.clone())
    }

    /// Returns the slot of the new layout.
    fn add_layout(&mut self, position: Range<usize>) -> usize {
        let slot = self.next_slot;
        if let Some(layout) = self.layouts.get_mut(slot) {
            *layout = position;
        }
        self.next_slot = (slot + 1) % SLOTS;
        slot
    }

    fn base_offset(&self, partition: i32) -> i64 {
        let last = self.offsets.get(offset_index(partition));
        last.copied().flatten().unwrap_or(self.offset)
    }

    fn advance(&mut self, fact: &FactHeader) {
        self.time_ms = fact.time_ms;
        self.offset = fact.offset;
        if let Some(last) = self.offsets.get_mut(offset_index(fact.partition)) {
            *last = Some(fact.offset);
        }
    }
}

fn offset_index(partition: i32) -> usize {
    partition.rem_euclid(i32::from(PARTITIONS)) as usize
}

/// Appends a page of either kind to a plain one.
pub(crate) fn expand_into(page: &[u8], plain: &mut Vec<u8>) -> Result<()> {
    if !page.starts_with(&COMPACT_PREFIX) {
        plain.extend_from_slice(page);
        return Ok(());
    }
    plain.reserve(4 * page.len());
    Context::default().read(page, Some(plain))
}

/// Returns a page of either kind as a plain one.
#[cfg(any(test, feature = "fuzzing"))]
pub(crate) fn expand(page: &[u8]) -> Result<Vec<u8>> {
    let mut plain = Vec::new();
    expand_into(page, &mut plain)?;
    Ok(plain)
}

/// Returns the facts of a plain page. Their readings can borrow from it.
pub(crate) fn decode<'p, R: Deserialize<'p>>(mut plain: &'p [u8]) -> Result<Vec<Fact<R>>> {
    let mut facts = Vec::new();
    while !plain.is_empty() {
        let (statements, fact): (u32, Fact<R>) = take(&mut plain)?;
        facts.push(Fact { statements, ..fact });
    }
    Ok(facts)
}

/// Appends facts to a page. A plain page becomes the first entry of a compact one.
#[derive(Default)]
pub(crate) struct PageWriter {
    page: Vec<u8>,
    context: Context,
}

impl PageWriter {
    /// Continues a page of either kind.
    pub(crate) fn resume(page: Vec<u8>) -> Result<Self> {
        let mut context = Context::default();
        if page.starts_with(&COMPACT_PREFIX) {
            context.read(&page, None)?;
        }
        Ok(PageWriter { page, context })
    }

    /// Appends the postcard bytes of a [`Fact`].
    pub(crate) fn push(&mut self, statements: u32, fact: &[u8]) -> Result<()> {
        if !self.page.starts_with(&COMPACT_PREFIX) {
            let earlier = std::mem::replace(&mut self.page, Vec::with_capacity(2 * GROWTH_BYTES));
            self.page.extend(COMPACT_PREFIX);
            if !earlier.is_empty() {
                self.page.push(PLAIN);
                append_bytes(&earlier, &mut self.page)?;
            }
        }
        let fact = SplitFact::of(statements, fact, SPARE.take())?;
        self.push_compact(&fact)?;
        SPARE.set([fact.layout, fact.fields]);
        Ok(())
    }

    fn push_compact(&mut self, fact: &SplitFact) -> Result<()> {
        let (page, context, header) = (&mut self.page, &mut self.context, &fact.header);
        let room = USUAL_FACT_BYTES + fact.fields.len();
        let known = (0..SLOTS).find(|slot| context.layout(page, *slot) == Some(fact.layout.as_slice()));
        let slot = if let Some(slot) = known {
            make_room(page, room);
            slot
        } else {
            make_room(page, 3 + fact.layout.len() + room);
            page.push(LAYOUT);
            append_bytes(&fact.layout, page)?;
            context.add_layout(page.len() - fact.layout.len()..page.len())
        };
        let partition = u8::try_from(header.partition).unwrap_or(u8::MAX).min(OTHER_PARTITION);
        page.push(slot as u8 * PARTITIONS + partition);
        if partition == OTHER_PARTITION {
            append(&header.partition, page)?;
        }
        page.extend_from_slice(&header.key);
        append(&header.time_ms.wrapping_sub(context.time_ms), page)?;
        append(&header.offset.wrapping_sub(context.base_offset(header.partition)), page)?;
        if header.nanos != 0 {
            append(&header.nanos, page)?;
        }
        page.extend_from_slice(&fact.fields);
        context.advance(header);
        Ok(())
    }

    /// Returns the number of bytes that count towards a page's limit.
    pub(crate) fn size(&self) -> usize {
        let [first, ..] = &self.context.layouts;
        self.page.len() - first.len().saturating_sub(COUNTED_LAYOUT_BYTES)
    }

    pub(crate) fn finish(self) -> Vec<u8> {
        self.page
    }
}
