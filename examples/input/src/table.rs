//! Finds the header and the delimiter of a CSV file, and reads its rows.

use std::collections::BTreeMap;
use std::io::{Cursor, Read};
use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use csv::{ReaderBuilder, StringRecord};

use crate::{Row, decode, read};

/// The number of lines that are searched for the header. Exports often have a title, or `sep=;`, above it.
const HEADER_LINES: usize = 50;

/// Collects [`csv_rows`].
///
/// # Errors
/// Fails with the first error of the file or a row.
pub fn read_csv<T>(path: &Path, required: &[&str], convert: impl FnMut(&Row<'_>) -> Result<T>) -> Result<Vec<T>> {
    csv_rows(path, required, convert)?.collect()
}

/// Returns the converted rows of a CSV file whose header has the `required` columns, in any order and case.
///
/// # Errors
/// Fails if the file cannot be read, lacks a column or has no rows. A row fails if it is malformed or `convert` fails.
pub fn csv_rows<T, F>(path: &Path, required: &[&str], convert: F) -> Result<impl Iterator<Item = Result<T>> + use<T, F>>
where
    F: FnMut(&Row<'_>) -> Result<T>,
{
    let context = format!("cannot read {}", path.display());
    let text = read(path).and_then(|bytes| decode(&bytes));
    let rows = text.and_then(|text| parse(text, required, convert));
    let rows = rows.with_context(|| context.clone())?;
    Ok(rows.map(move |row| row.with_context(|| context.clone())))
}

fn parse<T, F>(
    mut text: String,
    required: &[&str],
    mut convert: F,
) -> Result<impl Iterator<Item = Result<T>> + use<T, F>>
where
    F: FnMut(&Row<'_>) -> Result<T>,
{
    let Header {
        line: header_line,
        start,
        delimiter,
        names,
    } = find_header(&text, required)?;
    let columns: BTreeMap<String, usize> = names.iter().cloned().zip(0..).collect();
    if let Some(name) = required
        .iter()
        .find(|name| names.iter().filter(|other| other == name).count() > 1)
    {
        bail!("line {header_line}: the column `{name}` appears twice");
    }
    // A delimiter at the end of the header adds no column.
    let width = names
        .iter()
        .rposition(|name| !name.is_empty())
        .map_or(0, |last| last + 1);
    text.drain(..start);
    let (mut reader, mut cells) = (reader(Cursor::new(text), delimiter), StringRecord::new());
    let mut next = move || {
        while reader.read_record(&mut cells)? {
            // The header is repeated where files were concatenated.
            let is_header =
                || cells.len() >= width && cells.iter().zip(&names).all(|(cell, name)| normalized(cell) == *name);
            if cells.iter().all(|cell| cell.trim().is_empty()) || is_header() {
                continue;
            }
            let row = Row {
                cells: &cells,
                columns: &columns,
                delimiter,
            };
            let line = || format!("line {}", header_line - 1 + line_of(&cells, reader.get_ref().get_ref()));
            let converted = check_shape(&cells, width, delimiter).and_then(|()| convert(&row));
            return converted.map(Some).with_context(line);
        }
        Ok(None)
    };
    let mut rows = std::iter::from_fn(move || next().transpose()).peekable();
    ensure!(
        rows.peek().is_some(),
        "there are no rows after the header in line {header_line}"
    );
    Ok(rows)
}

/// Returns the line of `text` in which a record starts, counted from 1.
#[must_use]
pub fn line_of(cells: &StringRecord, text: &str) -> usize {
    // The position is that of the empty lines before the record.
    let position = cells.position();
    let (line, byte) = position.map_or((1, 0), |at| (at.line() as usize, at.byte() as usize));
    line + text.bytes().skip(byte).take_while(|byte| *byte == b'\n').count()
}

/// Fails if a cell of a table with `width` columns has swallowed other rows.
pub fn check_quotes(cells: &StringRecord, width: usize, delimiter: u8) -> Result<()> {
    let is_row = |line: &str| line.split(char::from(delimiter)).count() >= width;
    // Two stray quotes in the same column enclose the end of one row and the start of the next.
    let has_rows = |cell: &str| cell.contains('\n') && is_row(cell);
    ensure!(
        !cells.as_slice().contains('\n') || !cells.iter().any(has_rows),
        "a quote is not closed"
    );
    Ok(())
}

fn check_shape(cells: &StringRecord, width: usize, delimiter: u8) -> Result<()> {
    check_quotes(cells, width, delimiter)?;
    ensure!(
        cells.len() >= width && cells.iter().skip(width).all(|cell| cell.trim().is_empty()),
        "there are {} fields instead of {width}; check the delimiters and quotes",
        cells.len()
    );
    Ok(())
}

struct Header {
    line: usize,
    /// The position of that line in the text.
    start: usize,
    delimiter: u8,
    names: Vec<String>,
}

fn find_header(text: &str, required: &[&str]) -> Result<Header> {
    let (mut start, mut closest) = (0, (required.to_vec(), 1));
    for (content, line) in text.split_inclusive('\n').zip(1..=HEADER_LINES) {
        for delimiter in *b",;\t|" {
            let cells = reader(content.as_bytes(), delimiter)
                .into_records()
                .next()
                .transpose()?;
            let names: Vec<String> = cells.iter().flatten().map(normalized).collect();
            let missing: Vec<&str> = required
                .iter()
                .copied()
                .filter(|name| !names.iter().any(|other| other == name))
                .collect();
            if missing.is_empty() {
                return Ok(Header {
                    line,
                    start,
                    delimiter,
                    names,
                });
            }
            if missing.len() < closest.0.len() {
                closest = (missing, line);
            }
        }
        start += content.len();
    }
    bail!(
        "line {}: the header lacks the columns `{}`",
        closest.1,
        closest.0.join("`, `")
    )
}

fn reader<R: Read>(text: R, delimiter: u8) -> csv::Reader<R> {
    ReaderBuilder::new()
        .delimiter(delimiter)
        .has_headers(false)
        .flexible(true)
        .from_reader(text)
}

/// Converts `Dep Time` to `dep_time`.
fn normalized(name: &str) -> String {
    name.trim()
        .trim_matches('"')
        .to_lowercase()
        .replace([' ', '-', '.', '\u{a0}'], "_")
}
