//! Reads and writes Kafka's frames, in the versions before compact encodings.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

/// The brokers' default `socket.request.max.bytes`. The start of a TLS connection reads as a larger size.
const MAX_FRAME_BYTES: u32 = 100 << 20;

/// Returns a frame without its length.
pub(in crate::proxy) fn read_frame(mut stream: &TcpStream) -> Option<Vec<u8>> {
    let mut length = [0; 4];
    stream.read_exact(&mut length).ok()?;
    let length = Some(u32::from_be_bytes(length)).filter(|length| *length <= MAX_FRAME_BYTES)?;
    let mut frame = vec![0; length as usize];
    stream.read_exact(&mut frame).ok()?;
    Some(frame)
}

pub(in crate::proxy) fn write_frame(mut stream: &TcpStream, frame: &[u8]) -> Option<()> {
    let length = u32::try_from(frame.len()).ok()?.to_be_bytes();
    stream.write_all(&[&length, frame].concat()).ok()
}

/// Encodes a short text.
pub(super) fn string(text: &str) -> Vec<u8> {
    let length = i16::try_from(text.len()).unwrap_or(i16::MAX);
    [&length.to_be_bytes(), text.as_bytes()].concat()
}

pub(super) fn replace_string(frame: &mut Vec<u8>, old: &[u8], new: &[u8]) {
    let (mut changed, mut rest) = (Vec::new(), frame.as_slice());
    while let Some((first, others)) = rest.split_first() {
        if let Some(after) = rest.strip_prefix(old) {
            changed.extend(new);
            rest = after;
        } else {
            changed.push(*first);
            rest = others;
        }
    }
    *frame = changed;
}

pub(super) struct Cursor<'f> {
    frame: &'f [u8],
    position: usize,
}

impl<'f> Cursor<'f> {
    pub(super) fn new(frame: &'f [u8]) -> Self {
        Cursor { frame, position: 0 }
    }

    pub(super) fn passed(&self) -> &'f [u8] {
        self.frame.get(..self.position).unwrap_or_default()
    }

    pub(super) fn rest(&self) -> &'f [u8] {
        self.frame.get(self.position..).unwrap_or_default()
    }

    pub(super) fn take(&mut self, length: usize) -> Option<&'f [u8]> {
        let taken = self.rest().get(..length)?;
        self.position += length;
        Some(taken)
    }

    pub(super) fn i16(&mut self) -> Option<i16> {
        self.take(2)?.try_into().map(i16::from_be_bytes).ok()
    }

    pub(super) fn i32(&mut self) -> Option<i32> {
        self.take(4)?.try_into().map(i32::from_be_bytes).ok()
    }

    /// Reads a count or a length. That of a null is 0.
    pub(super) fn length(&mut self) -> Option<usize> {
        Some(usize::try_from(self.i32()?).unwrap_or(0))
    }

    /// A null is empty.
    pub(super) fn string(&mut self) -> Option<&'f str> {
        let length = usize::try_from(self.i16()?).unwrap_or(0);
        std::str::from_utf8(self.take(length)?).ok()
    }
}
