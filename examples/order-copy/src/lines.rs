//! Reads `KEY VALUE` lines in batches, so that input of any size needs little memory.

use std::io::{BufRead, Read as _};

use anyhow::{Context as _, Result, bail, ensure};
use streams_core::text::without_byte_order_mark;

/// The longest line. With a record's overhead, it is within librdkafka's default `message.max.bytes`.
const LINE_BYTES: u64 = 999_000;
const BATCH_RECORDS: usize = 1_000;
const BATCH_BYTES: usize = 8 << 20;

/// A source of records, one per line. Empty lines are ignored.
pub struct Lines<R> {
    input: R,
    line: u64,
}

impl<R: BufRead> Lines<R> {
    /// Creates a reader of UTF-8 text.
    pub fn new(input: R) -> Self {
        Lines { input, line: 0 }
    }

    /// Returns the next keys and values, or none at the end of the input.
    ///
    /// # Errors
    /// Fails if a line is too long, is not text or has no value. The error states the line.
    pub fn batch(&mut self) -> Result<Vec<(String, String)>> {
        let (mut records, mut bytes) = (Vec::new(), 0);
        while records.len() < BATCH_RECORDS && bytes < BATCH_BYTES {
            let mut line = Vec::new();
            if (&mut self.input).take(LINE_BYTES + 1).read_until(b'\n', &mut line)? == 0 {
                break;
            }
            self.line += 1;
            let record = parse(&line).with_context(|| format!("cannot import line {}", self.line))?;
            bytes += record.as_ref().map_or(0, |_| line.len());
            records.extend(record);
        }
        Ok(records)
    }
}

fn parse(line: &[u8]) -> Result<Option<(String, String)>> {
    ensure!(line.len() as u64 <= LINE_BYTES, "it has more than {LINE_BYTES} bytes");
    let text = str::from_utf8(without_byte_order_mark(line))
        .ok()
        .filter(|text| !text.contains('\0'));
    let text = text.context("it is not UTF-8 text; convert the input to UTF-8")?;
    let text = text.trim();
    ensure!(
        !text.contains('\r'),
        "it contains a carriage return; end each line with a line feed"
    );
    match text.split_once(char::is_whitespace) {
        Some((key, value)) if !key.contains('{') => Ok(Some((key.to_owned(), value.trim_start().to_owned()))),
        None if text.is_empty() => Ok(None),
        _ => bail!("it must be a key, a space and a value"),
    }
}
