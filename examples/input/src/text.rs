//! Unpacks and decodes a file.

use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use anyhow::{Result, bail, ensure};
use streams_core::text::read_text;
use unicode_normalization::UnicodeNormalization as _;

/// The maximum unpacked size of a file. The examples keep all records in memory.
const MAX_BYTES: u64 = 128 << 20;

/// Returns the content of a plain file, a gzip file, or a zip archive with one CSV file.
///
/// # Errors
/// Fails if the file cannot be read or unpacked, or has more than 128 MiB.
pub fn read(path: &Path) -> Result<Vec<u8>> {
    let file = File::open(path)?;
    check_size(file.metadata()?.len())?;
    let mut file = BufReader::new(file);
    match file.fill_buf()? {
        // Appending to a gzip file, or compressing in parallel, produces several members.
        [0x1f, 0x8b, ..] => read_limited(flate2::bufread::MultiGzDecoder::new(file)),
        [b'P', b'K', 3, 4, ..] => {
            let mut archive = zip::ZipArchive::new(file)?;
            let mut names = Vec::new();
            for name in archive.file_names() {
                let name = name?;
                if name.to_lowercase().ends_with(".csv") && !name.starts_with("__MACOSX/") {
                    names.push(name.into_owned());
                }
            }
            let [name] = names.as_slice() else {
                bail!("the archive has {} CSV files, but must have one", names.len());
            };
            let entry = archive.by_name(name)?;
            check_size(entry.size())?;
            read_limited(entry)
        }
        _ => read_limited(file),
    }
}

fn read_limited(source: impl Read) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    source.take(MAX_BYTES + 1).read_to_end(&mut bytes)?;
    check_size(bytes.len() as u64)?;
    Ok(bytes)
}

fn check_size(bytes: u64) -> Result<()> {
    ensure!(
        bytes <= MAX_BYTES,
        "the file has more than {} MiB; split it",
        MAX_BYTES >> 20
    );
    Ok(())
}

/// Decodes UTF-8, or UTF-16 with a byte order mark. The result has no byte order mark, and its lines end with `\n`.
///
/// # Errors
/// Fails if the bytes are not such text, or are more than 128 MiB.
pub fn decode(bytes: &[u8]) -> Result<String> {
    check_size(bytes.len() as u64)?;
    let mut text = read_text(bytes)?;
    // UTF-16 without a byte order mark is valid UTF-8 with many NULs.
    if let Some((before, _)) = text.split_once('\0') {
        let line = before.split('\n').count().max(before.split('\r').count());
        bail!("line {line} is not UTF-8 or UTF-16 text; save it as UTF-8");
    }
    // Concatenated files have a byte order mark each.
    for (from, to) in [("\u{feff}", ""), ("\r\n", "\n"), ("\r", "\n")] {
        if text.contains(from) {
            text = text.replace(from, to);
        }
    }
    Ok(text)
}

/// Returns one spelling for names that look the same: composed (NFC), trimmed, without invisible characters, and with
/// each run of white space as one space.
#[must_use]
pub fn canonical(name: &str) -> String {
    let is_visible = |c: &char| !matches!(c, '\u{ad}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2060}');
    let composed: String = name.chars().filter(is_visible).nfc().collect();
    composed.split_whitespace().collect::<Vec<_>>().join(" ")
}
