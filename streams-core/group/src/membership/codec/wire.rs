//! Wire serialization and its decoding errors.
//!
//! Source: the protocol guide's "Protocol Primitive Types", KIP-482 (flexible versions).

pub use super::reader::Reader;
pub use super::writer::Writer;

/// An error in decoding a received message.
///
/// Retrying on the same connection does not help. The connection is closed and reopened.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum WireError {
    /// The bytes end inside a field.
    #[error("message is truncated: {needed} bytes needed at byte {at}, {left} left")]
    Truncated {
        /// Position of the field.
        at: usize,
        /// Bytes the field needs.
        needed: usize,
        /// Bytes that are there.
        left: usize,
    },
    /// A length or a flag has a value that the format does not allow.
    #[error("message has an invalid {what} ({value}) at byte {at}")]
    Impossible {
        /// The field.
        what: &'static str,
        /// What was read.
        value: i64,
        /// Position of the field.
        at: usize,
    },
    /// A string is not UTF-8.
    #[error("message has a string that is not UTF-8 at byte {at}")]
    NotUtf8 {
        /// Position of the string.
        at: usize,
    },
    /// Bytes remain after the end of the message.
    #[error("message has {left} unexpected trailing bytes")]
    LeftOver {
        /// Number of bytes.
        left: usize,
    },
    /// The response belongs to another request.
    #[error("response has correlation id {got}, expected {expected}")]
    Correlation {
        /// The id that was sent.
        expected: i32,
        /// The id that was received.
        got: i32,
    },
}

/// A value with one form on the wire, whatever the message version.
pub trait Wire: Sized {
    /// Appends the value.
    fn write(&self, out: &mut Writer);

    /// Reads the value.
    ///
    /// # Errors
    /// [`WireError`] when the bytes are not such a value.
    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError>;
}

impl Wire for String {
    fn write(&self, out: &mut Writer) {
        out.string(self);
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        bytes.string()
    }
}

impl Wire for i32 {
    fn write(&self, out: &mut Writer) {
        out.i32(*self);
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        bytes.i32()
    }
}

impl Wire for i16 {
    fn write(&self, out: &mut Writer) {
        out.i16(*self);
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        bytes.i16()
    }
}

impl Wire for i64 {
    fn write(&self, out: &mut Writer) {
        out.i64(*self);
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        bytes.i64()
    }
}
