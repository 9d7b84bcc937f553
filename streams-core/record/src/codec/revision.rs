//! The head of a row in a store of revisions, which the DSL and the check for owed results both read.
//!
//! Format 1 is the byte 1, and the stream time at which a revision is due (8 bytes; -1 if none is waiting). The results follow.

use super::io::{CodecError, Reader, invalid};

const WHAT: &str = "revised window";
const VERSION: u8 = 1;
const NOT_DUE: i64 = -1;

/// Appends the head of a row whose revision is due at this stream time, if one is waiting.
pub fn encode_revision_head(due_ms: Option<i64>, out: &mut Vec<u8>) {
    out.push(VERSION);
    out.extend_from_slice(&due_ms.unwrap_or(NOT_DUE).to_be_bytes());
}

/// Returns when a row's revision is due, if one is waiting, and the bytes of its results.
///
/// # Errors
/// Fails if the row is too short, or in another format.
pub fn decode_revision_head(bytes: &[u8]) -> Result<(Option<i64>, &[u8]), CodecError> {
    let mut reader = Reader::new(WHAT, bytes);
    if reader.u8()? != VERSION {
        return Err(invalid(
            WHAT,
            "the row is not in format 1; run the release that wrote it",
        ));
    }
    let due_ms = reader.i64()?;
    Ok(((due_ms != NOT_DUE).then_some(due_ms), reader.rest()))
}
