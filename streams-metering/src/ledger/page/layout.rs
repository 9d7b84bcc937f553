//! Separates what similar facts share from their own values.
//!
//! A fact's *fields* are the texts that vary between events: the source, the id, and the values of groups and readings. A field is
//! 0 and a byte string, or a decimal integer plus 1. The *layout* is a [`LayoutHeader`], and then the encoded fact's bytes before,
//! between and after the fields, as byte strings. So it has the names of the meters and their dimensions.

use serde::{Deserialize, Serialize};

use super::append_bytes;
use crate::binary::{Result, append, take};
use crate::meter::Aggregation;
use crate::pipeline::wire::EventKey;
use crate::rating::FactKind;

/// Every integer with this many digits fits in a field.
const MAX_DIGITS: usize = 19;

/// The start of an encoded [`Fact`](crate::rating::Fact).
#[derive(Serialize, Deserialize)]
pub(super) struct FactHeader {
    pub(super) kind: FactKind,
    pub(super) key: EventKey,
    pub(super) time_ms: i64,
    pub(super) nanos: u32,
    pub(super) partition: i32,
    pub(super) offset: i64,
}

#[derive(Serialize, Deserialize)]
pub(super) struct LayoutHeader {
    pub(super) statements: u32,
    pub(super) kind: FactKind,
    pub(super) has_nanos: bool,
}

pub(super) struct SplitFact {
    pub(super) header: FactHeader,
    pub(super) layout: Vec<u8>,
    pub(super) fields: Vec<u8>,
}

impl SplitFact {
    /// Splits the postcard bytes of a fact, without building its readings. It overwrites the two buffers.
    pub(super) fn of(statements: u32, mut rest: &[u8], [mut layout, mut fields]: [Vec<u8>; 2]) -> Result<Self> {
        let header: FactHeader = take(&mut rest)?;
        let shared = LayoutHeader {
            statements,
            kind: header.kind.clone(),
            has_nanos: header.nanos != 0,
        };
        layout.clear();
        fields.clear();
        let mut fact = SplitFact { header, layout, fields };
        append(&shared, &mut fact.layout)?;
        let mut uncopied = rest;
        let has_id: bool = take(&mut rest)?;
        if has_id {
            fact.take_field(&mut uncopied, &mut rest)?;
            fact.take_field(&mut uncopied, &mut rest)?;
        }
        let readings: usize = take(&mut rest)?;
        for _ in 0..readings {
            let _meter: &[u8] = take(&mut rest)?;
            let dimensions: usize = take(&mut rest)?;
            for _ in 0..dimensions {
                let _name: &[u8] = take(&mut rest)?;
                fact.take_field(&mut uncopied, &mut rest)?;
            }
            let aggregation: Aggregation = take(&mut rest)?;
            if matches!(aggregation, Aggregation::Count | Aggregation::Distinct) {
                let _value: &[u8] = take(&mut rest)?;
            } else {
                fact.take_field(&mut uncopied, &mut rest)?;
            }
            if aggregation == Aggregation::Distinct {
                fact.take_field(&mut uncopied, &mut rest)?;
            } else {
                let _member: &[u8] = take(&mut rest)?;
            }
        }
        append_bytes(uncopied, &mut fact.layout)?;
        Ok(fact)
    }

    /// Takes the next text of `rest` as a field. The bytes of `uncopied` that precede it go to the layout.
    fn take_field<'a>(&mut self, uncopied: &mut &'a [u8], rest: &mut &'a [u8]) -> Result<()> {
        let before = uncopied.get(..uncopied.len() - rest.len()).unwrap_or_default();
        append_bytes(before, &mut self.layout)?;
        let text: &[u8] = take(rest)?;
        *uncopied = *rest;
        if let Some(integer) = integer(text) {
            return append(&(integer + 1), &mut self.fields);
        }
        self.fields.push(0);
        append_bytes(text, &mut self.fields)
    }
}

/// Returns the integer that prints as exactly this text.
fn integer(text: &[u8]) -> Option<u64> {
    if text.len() > MAX_DIGITS || matches!(text, [] | [b'0', _, ..]) {
        return None;
    }
    let mut integer = 0;
    for byte in text {
        integer = 10 * integer + u64::from(char::from(*byte).to_digit(10)?);
    }
    Some(integer)
}

/// Appends an integer as a text.
fn append_digits(mut integer: u64, out: &mut Vec<u8>) {
    let digits = integer.checked_ilog10().unwrap_or(0) as usize + 1;
    out.push(digits as u8);
    out.resize(out.len() + digits, b'0');
    for digit in out.iter_mut().rev().take(digits) {
        *digit += (integer % 10) as u8;
        integer /= 10;
    }
}

/// Takes a fact's fields from `rest`, and appends the encoded fact without its header. `layout` has no header either.
pub(super) fn expand_fields(mut layout: &[u8], rest: &mut &[u8], out: &mut Vec<u8>) -> Result<()> {
    out.extend_from_slice(take::<&[u8]>(&mut layout)?);
    while !layout.is_empty() {
        match take::<u64>(rest)? {
            0 => append_bytes(take::<&[u8]>(rest)?, out)?,
            field => append_digits(field - 1, out),
        }
        out.extend_from_slice(take::<&[u8]>(&mut layout)?);
    }
    Ok(())
}

/// Like [`expand_fields`], without output.
pub(super) fn skip_fields(mut layout: &[u8], rest: &mut &[u8]) -> Result<()> {
    take::<&[u8]>(&mut layout)?;
    while !layout.is_empty() {
        if take::<u64>(rest)? == 0 {
            take::<&[u8]>(rest)?;
        }
        take::<&[u8]>(&mut layout)?;
    }
    Ok(())
}
