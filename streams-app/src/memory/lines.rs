//! Reads a file line by line, whatever its line endings are, and converts UTF-16 to UTF-8.

use std::io::{BufRead as _, BufReader, Read};
use std::path::Path;

use streams_core::text::{Encoding, INVALID_TEXT, decoder};
use streams_dsl::BoxError;

const MAX_BYTES: u64 = 4 << 30;
const TOO_LARGE: &str = "it is larger than 4 GiB; split it, or write it to Kafka";
const MAX_LINE_BYTES: usize = 1 << 30;
const TOO_LONG: &str = "a line is longer than 1 GiB; write one record on each line";

/// Returns a whole file as UTF-8, with LF after each line.
///
/// # Errors
/// Fails if it cannot be read, or is not text.
pub fn read_text(path: &Path) -> Result<String, BoxError> {
    let (mut lines, mut text) = (Lines::open(path)?, String::new());
    while let Some(line) = lines.next()? {
        let line = lines.encoding.valid_text(&line);
        text.push_str(line.ok_or_else(|| format!("it is {INVALID_TEXT}"))?);
        text.push('\n');
    }
    Ok(text)
}

pub(super) struct Lines {
    input: BufReader<Box<dyn Read>>,
    pub(super) encoding: Encoding,
    follows_cr: bool,
    /// The bytes of UTF-8 that were read, and the file's size if it is known.
    pub(super) progress: (u64, u64),
}

impl Lines {
    /// Opens a file, or standard input for `-`.
    pub(super) fn open(path: &Path) -> Result<Self, BoxError> {
        let (input, size): (Box<dyn Read>, _) = match path.to_str() {
            Some("-") => (Box::new(std::io::stdin()), 0),
            _ => (Box::new(std::fs::File::open(path)?), path.metadata()?.len()),
        };
        if size > MAX_BYTES {
            return Err(TOO_LARGE.into());
        }
        let mut input = BufReader::new(input);
        Ok(Lines {
            encoding: Encoding::of(input.fill_buf()?),
            input: BufReader::with_capacity(64 << 10, Box::new(decoder(input))),
            follows_cr: false,
            progress: (0, size),
        })
    }

    /// Returns the next line, which the caller must check with [`Encoding::valid_text`]. LF, CRLF and CR end one.
    pub(super) fn next(&mut self) -> Result<Option<Vec<u8>>, BoxError> {
        loop {
            let (line, end) = self.read_line()?;
            let follows_cr = std::mem::replace(&mut self.follows_cr, end == Some(b'\r'));
            match end {
                Some(b'\n') if follows_cr && line.is_empty() => {}
                None if line.is_empty() => return Ok(None),
                _ => return Ok(Some(line)),
            }
        }
    }

    fn advance(&mut self, bytes: usize, line_bytes: usize) -> Result<(), BoxError> {
        self.progress.0 += bytes as u64;
        match (self.progress.0 > MAX_BYTES, line_bytes > MAX_LINE_BYTES) {
            (true, _) => Err(TOO_LARGE.into()),
            (_, true) => Err(TOO_LONG.into()),
            _ => Ok(()),
        }
    }

    fn read_line(&mut self) -> Result<(Vec<u8>, Option<u8>), BoxError> {
        let mut line = Vec::new();
        loop {
            let buffer = self.input.fill_buf()?;
            let text = buffer
                .split(|byte| matches!(byte, b'\n' | b'\r'))
                .next()
                .unwrap_or_default();
            line.extend_from_slice(text);
            let end = buffer.get(text.len()).copied();
            let length = text.len() + usize::from(end.is_some());
            self.input.consume(length);
            self.advance(length, line.len())?;
            if end.is_some() || length == 0 {
                return Ok((line, end));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_file_above_the_limit_is_refused() -> Result<(), BoxError> {
        let file = tempfile::NamedTempFile::new()?;
        for (bytes, error) in [(4 << 30, None), ((4 << 30) + 1, Some(TOO_LARGE))] {
            file.as_file().set_len(bytes)?;
            let opened = Lines::open(file.path()).err().map(|error| error.to_string());
            assert_eq!(opened.as_deref(), error);
        }
        Ok(())
    }
}
