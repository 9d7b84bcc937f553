//! Decodes text files and times, and escapes untrusted text for terminals and logs.

use std::borrow::Cow;
use std::fmt::{self, Display, Write};
use std::io::{self, BufRead as _, BufReader, Read};

use encoding_rs_io::DecodeReaderBytesBuilder;

/// Returns a reader of a file's text as UTF-8, without a byte order mark. The file is UTF-8, or UTF-16 with such a mark.
///
/// The reader passes invalid UTF-8 through, and turns invalid UTF-16 into U+FFFD. [`Encoding::valid_text`] rejects both.
pub fn decoder(file: impl Read) -> impl Read {
    DecodeReaderBytesBuilder::new()
        .utf8_passthru(true)
        .strip_bom(true)
        .build(file)
}

/// The encoding from which a [`decoder`] converts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// U+FFFD is an ordinary character, which real data has.
    Utf8,
    /// U+FFFD is how the decoder reports invalid text.
    Utf16,
}

impl Encoding {
    /// Returns the encoding of a file that starts with these bytes.
    #[must_use]
    pub fn of(start: &[u8]) -> Self {
        match start {
            [0xfe | 0xff, ..] => Encoding::Utf16,
            _ => Encoding::Utf8,
        }
    }

    /// Returns the output of a [`decoder`] as a string, or `None` if the file had invalid text there.
    #[must_use]
    pub fn valid_text(self, decoded: &[u8]) -> Option<&str> {
        let text = str::from_utf8(decoded).ok()?;
        let is_invalid = self == Encoding::Utf16 && text.contains(char::REPLACEMENT_CHARACTER);
        (!is_invalid).then_some(text)
    }
}

/// The message for a line that [`Encoding::valid_text`] rejects.
pub const INVALID_TEXT: &str = "not valid UTF-8 or UTF-16; save it as UTF-8";

/// Reads a whole file through a [`decoder`].
///
/// # Errors
/// Fails if the file cannot be read, or if it has invalid text. The error states the line.
pub fn read_text(file: impl Read) -> io::Result<String> {
    let mut file = BufReader::new(file);
    let encoding = Encoding::of(file.fill_buf()?);
    let mut decoded = Vec::new();
    decoder(file).read_to_end(&mut decoded)?;
    if let Some(text) = encoding.valid_text(&decoded) {
        return Ok(text.to_owned());
    }
    // Lines end with LF, CRLF or only CR.
    let line_end = if decoded.contains(&b'\n') { b'\n' } else { b'\r' };
    let lines = decoded.split(|byte| *byte == line_end);
    let valid_lines = lines.take_while(|line| encoding.valid_text(line).is_some()).count();
    let message = format!("line {} is {INVALID_TEXT}", valid_lines + 1);
    Err(io::Error::new(io::ErrorKind::InvalidData, message))
}

/// Returns a record or a request body without its leading UTF-8 byte order mark. Files go through a [`decoder`].
#[must_use]
pub fn without_byte_order_mark(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes)
}

/// Displays a value on one line, with control characters escaped as in JSON, so that it can neither drive a terminal nor
/// forge a line. Backslashes are kept, so applying it twice changes nothing.
pub struct Printable<T>(pub T);

impl<T: Display> Display for Printable<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.0.to_string();
        if is_printable_ascii(&text) {
            return f.write_str(&text);
        }
        text.chars().try_for_each(|c| match c {
            '\n' => f.write_str(r"\n"),
            '\r' => f.write_str(r"\r"),
            '\t' => f.write_str(r"\t"),
            // The ranges are the line and paragraph separators, and the characters that reorder text.
            c if c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}') => {
                write!(f, r"\u{:04x}", u32::from(c))
            }
            c => f.write_char(c),
        })
    }
}

/// Returns whether a text has only ASCII characters that [`Printable`] keeps.
#[must_use]
pub fn is_printable_ascii(text: &str) -> bool {
    // Without an early exit, this loop is vectorized.
    text.bytes().fold(true, |all, byte| all & matches!(byte, b' '..=b'~'))
}

/// The most bytes of an error or a panic in a log line, before escaping.
const MAX_LOGGED_BYTES: usize = 8_192;

/// Displays a value as [`Printable`] does, but omits the middle of a long one. An error can quote a whole record, and its end
/// often has the remedy.
pub struct Abridged<T>(pub T);

impl<T: Display> Display for Abridged<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.0.to_string();
        if text.len() <= MAX_LOGGED_BYTES {
            return Printable(text).fmt(f);
        }
        let (head, rest) = text.split_at(text.floor_char_boundary(MAX_LOGGED_BYTES / 2));
        let (omitted, tail) = rest.split_at(rest.ceil_char_boundary(rest.len() - MAX_LOGGED_BYTES / 2));
        let (head, omitted, tail) = (Printable(head), omitted.len(), Printable(tail));
        write!(f, "{head} [{omitted} bytes omitted] {tail}")
    }
}

/// Parses a time with an offset, as in RFC 3339. Digits below a nanosecond are cut off.
#[must_use]
pub fn parse_time(text: &str) -> Option<jiff::Timestamp> {
    let time = text.parse().or_else(|_| with_nanoseconds(text).parse()).ok()?;
    if text.ends_with('Z') {
        return Some(time);
    }
    // jiff accepts offsets of up to 25 hours. The signs of a date come before its time.
    let (_, after_date) = text.split('[').next()?.split_once(['T', 't', ' '])?;
    let hours = after_date
        .split_once(['+', '-'])
        .and_then(|(_, offset)| offset.get(..2));
    hours.is_none_or(|hours| hours < "24").then_some(time)
}

/// Cuts the fraction of a time's seconds to the nine digits that jiff accepts.
pub(crate) fn with_nanoseconds(text: &str) -> Cow<'_, str> {
    let Some((whole, rest)) = text.split_once('.') else {
        return text.into();
    };
    let after = rest.trim_start_matches(|c: char| c.is_ascii_digit());
    match rest.get(..9).filter(|_| rest.len() - after.len() > 9) {
        Some(fraction) => format!("{whole}.{fraction}{after}").into(),
        None => text.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn utf16(text: &str, unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
        format!("\u{feff}{text}").encode_utf16().flat_map(unit).collect()
    }

    #[test]
    fn each_encoding_gives_the_same_text() {
        // The last one is longer than the decoder's buffer.
        for text in ["", "a", "é🦀\r\nb", &"a🦀".repeat(10_000)] {
            for file in [
                text.as_bytes().to_vec(),
                format!("\u{feff}{text}").into_bytes(),
                utf16(text, u16::to_le_bytes),
                utf16(text, u16::to_be_bytes),
            ] {
                assert_eq!(read_text(file.as_slice()).unwrap(), text);
            }
        }
    }

    #[test]
    fn a_long_text_keeps_its_start_and_its_end() {
        assert_eq!(Abridged("a\nb").to_string(), r"a\nb");
        let shown = Abridged(format!("start {} end", "€".repeat(300_000))).to_string();
        assert!(shown.starts_with("start €") && shown.ends_with("€ end") && shown.contains(" bytes omitted] "));
        assert!(shown.len() < MAX_LOGGED_BYTES + 30, "{}", shown.len());
    }

    #[test]
    fn a_time_has_any_precision_and_an_offset_below_a_day() {
        let nanoseconds = |text| parse_time(text).map(jiff::Timestamp::as_nanosecond);
        assert_eq!(nanoseconds("1970-01-01T00:00:00.123456789987Z"), Some(123_456_789));
        assert_eq!(nanoseconds("1970-01-01 23:59:00.000000001999+23:59"), Some(1));
        assert_eq!(nanoseconds("1969-12-31t14:00:00-10:00[Etc/GMT+10]"), Some(0));
        for offset in [
            "+25:00",
            "-24:00",
            "+2400",
            ".1234567890123+25:00",
            ".1234567890x+01:00",
            "",
        ] {
            assert_eq!(parse_time(&format!("2026-01-05T10:00:00{offset}")), None, "{offset}");
        }
    }

    #[test]
    fn utf_8_may_have_the_replacement_character() {
        let text = "agent \u{fffd}";
        assert_eq!(read_text(text.as_bytes()).unwrap(), text);
    }

    #[test]
    fn invalid_text_is_an_error_with_its_line() {
        let start = utf16("a\r\nb", u16::to_le_bytes);
        let (half_a_unit, lone_surrogate) = ([0x61].as_slice(), [0x00, 0xd8, 0x61, 0x00].as_slice());
        for file in [
            b"a\n\xe9".to_vec(),
            b"\xef\xbb\xbfa\r\xe9".to_vec(),
            [&start, half_a_unit].concat(),
            [&start, lone_surrogate].concat(),
        ] {
            let error = read_text(file.as_slice()).unwrap_err().to_string();
            assert!(error.starts_with("line 2 is not valid"), "{error}");
            let mut decoded = Vec::new();
            decoder(file.as_slice()).read_to_end(&mut decoded).unwrap();
            assert_eq!(Encoding::of(&file).valid_text(&decoded), None);
        }
    }
}
