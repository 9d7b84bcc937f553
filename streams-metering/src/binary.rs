//! Writes and reads postcard, the encoding of this crate's internal records and rows.

use std::convert::Infallible;

use postcard::{DeserializerError, SerializerError, UnexpectedEnd};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub(crate) type Result<T> = std::result::Result<T, Error>;

/// Postcard's own errors print only the name of a variant, such as `Pop`.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("a metering value cannot be encoded ({0:?})")]
    Write(#[from] SerializerError<Infallible, Infallible>),
    #[error("a metering value is damaged or has another format ({0:?})")]
    Read(#[from] DeserializerError<UnexpectedEnd, Infallible>),
    #[error("a page of the ledger refers to a layout that it does not have")]
    UnknownLayout,
}

pub(crate) fn encode(value: &(impl Serialize + ?Sized)) -> Result<Vec<u8>> {
    let mut bytes = Vec::with_capacity(128);
    append(value, &mut bytes)?;
    Ok(bytes)
}

pub(crate) fn append(value: &(impl Serialize + ?Sized), out: &mut Vec<u8>) -> Result<()> {
    Ok(postcard::serialize_with_flavor(value, Append(out))?)
}

/// Reads the value at the start of `bytes`, and ignores the rest.
pub(crate) fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T> {
    Ok(postcard::from_bytes(bytes)?)
}

/// Reads the value at the start of `bytes`, and leaves the rest there.
pub(crate) fn take<'a, T: Deserialize<'a>>(bytes: &mut &'a [u8]) -> Result<T> {
    let (value, rest) = postcard::take_from_bytes(bytes)?;
    *bytes = rest;
    Ok(value)
}

/// Converts a value to another type with the same encoding.
pub(crate) fn transcode<T: DeserializeOwned>(value: &impl Serialize) -> Result<T> {
    decode(&encode(value)?)
}

/// Lets postcard append to a buffer. Its own flavors call `memcpy` for each number, most of which have one byte.
struct Append<'a>(&'a mut Vec<u8>);

impl postcard::ser_flavors::Flavor for Append<'_> {
    type Output = ();
    type PushError = Infallible;
    type FinalizeError = Infallible;

    #[inline]
    fn try_push(&mut self, byte: u8) -> std::result::Result<(), Infallible> {
        self.0.push(byte);
        Ok(())
    }

    #[inline]
    fn try_extend(&mut self, bytes: &[u8]) -> std::result::Result<(), Infallible> {
        match bytes {
            [byte] => self.0.push(*byte),
            _ => self.0.extend_from_slice(bytes),
        }
        Ok(())
    }

    fn finalize(self) -> std::result::Result<(), Infallible> {
        Ok(())
    }
}
