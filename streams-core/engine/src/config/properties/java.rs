//! The syntax of `.properties` files, as specified by `java.util.Properties.load`.
//!
//! The `java-properties` crate would enable further features of `regex`, which RocksDB's build depends on.

use std::io::{self, Read as _};

use crate::text::decoder;

const WHITESPACE: [char; 3] = [' ', '\t', '\u{c}'];

/// Decodes a file. Like Java's `PropertyResourceBundle`, it falls back to ISO 8859-1 if the file is not UTF-8.
pub(super) fn decode(file: &[u8]) -> io::Result<String> {
    let mut decoded = Vec::new();
    decoder(file).read_to_end(&mut decoded)?;
    Ok(match String::from_utf8(decoded) {
        Ok(text) => text,
        Err(error) => error.into_bytes().into_iter().map(char::from).collect(),
    })
}

/// Joins continued lines and removes comments and blank lines. Returns each line with the number on which it starts.
pub(super) fn logical_lines(text: &str) -> Vec<(usize, String)> {
    let text = text.replace("\r\n", "\n");
    let (mut lines, mut start, mut pending) = (Vec::new(), 0, String::new());
    // The added blank line ends a continuation on the last line.
    for (number, line) in (1..).zip(text.split(['\n', '\r']).chain([""])) {
        let line = line.trim_start_matches(WHITESPACE);
        if pending.is_empty() {
            if line.starts_with(['#', '!']) {
                continue;
            }
            start = number;
        }
        pending.push_str(line);
        let backslashes = line.len() - line.trim_end_matches('\\').len();
        if backslashes % 2 == 1 {
            pending.pop();
        } else if !pending.is_empty() {
            lines.push((start, std::mem::take(&mut pending)));
        }
    }
    lines
}

/// Splits a logical line. Errors omit its content, which may be part of a password or a private key.
pub(super) fn key_and_value(line: &str) -> Result<(String, String), &'static str> {
    let mut is_escaped = false;
    let ends_key = |&(_, character): &(usize, char)| {
        let is_separator = !is_escaped && (matches!(character, '=' | ':') || WHITESPACE.contains(&character));
        is_escaped = !is_escaped && character == '\\';
        is_separator
    };
    let end = line.char_indices().find(ends_key).map_or(line.len(), |(at, _)| at);
    let (key, rest) = line.split_at(end);
    let rest = rest.trim_start_matches(WHITESPACE);
    let value = rest.strip_prefix(['=', ':']).unwrap_or(rest);
    let (key, value) = (unescape(key)?, unescape(value.trim_start_matches(WHITESPACE))?);
    // Java accepts a key without a value, but a line of base64 is more likely the rest of a secret.
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"._-".contains(&byte);
    let looks_like_key =
        key.contains('.') && key.bytes().all(is_plain) || crate::config::client_keys::find(&key).is_some();
    if value.trim_matches('=').is_empty() && !looks_like_key {
        return Err("expected `key=value`; to continue a value on this line, end the previous line with a backslash");
    }
    Ok((key, value))
}

fn unescape(text: &str) -> Result<String, &'static str> {
    const MALFORMED: &str = "malformed `\\uXXXX` escape; write a literal backslash as `\\\\`";
    // A character outside the basic plane is written as two escapes, one for each UTF-16 unit.
    let mut units = Vec::new();
    let mut characters = text.chars();
    while let Some(mut character) = characters.next() {
        if character == '\\' {
            character = match characters.next() {
                Some('t') => '\t',
                Some('n') => '\n',
                Some('r') => '\r',
                Some('f') => '\u{c}',
                Some('u') => {
                    let unit = (0..4).try_fold(0, |unit, _| Some(unit << 4 | characters.next()?.to_digit(16)?));
                    units.push(unit.and_then(|unit| u16::try_from(unit).ok()).ok_or(MALFORMED)?);
                    continue;
                }
                Some(other) => other,
                None => break,
            };
        }
        units.extend_from_slice(character.encode_utf16(&mut [0; 2]));
    }
    String::from_utf16(&units).map_err(|_| MALFORMED)
}
