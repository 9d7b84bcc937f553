//! The cells of a CSV row as text, codes, numbers and times.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use anyhow::{Context, Error, Result, anyhow};
use csv::StringRecord;

use crate::canonical;

/// The spellings of a missing value in R, pandas, SQL exports and spreadsheets.
const MISSING: [&str; 9] = ["", "NA", "N/A", "#N/A", "NaN", "null", "None", r"\N", "-"];

/// A row of a CSV file. Each method fails with the column, its value and the cause.
pub struct Row<'a> {
    pub(crate) cells: &'a StringRecord,
    pub(crate) columns: &'a BTreeMap<String, usize>,
    pub(crate) delimiter: u8,
}

impl Row<'_> {
    /// Returns the trimmed cell, or `None` if the column or its value is missing.
    #[must_use]
    pub fn optional(&self, column: &str) -> Option<&str> {
        let cell = self.cells.get(*self.columns.get(column)?)?.trim();
        // The CSV parser keeps quotes that follow a space.
        let cell = cell
            .strip_prefix('"')
            .and_then(|cell| cell.strip_suffix('"'))
            .unwrap_or(cell);
        let is_missing = cell.len() <= 4 && MISSING.iter().any(|missing| missing.eq_ignore_ascii_case(cell));
        (!is_missing).then_some(cell)
    }

    fn required(&self, column: &str) -> Result<&str> {
        self.optional(column)
            .with_context(|| format!("`{column}` has no value"))
    }

    /// Returns an error about a cell.
    #[must_use]
    pub fn invalid(&self, column: &str, cause: &str) -> Error {
        let value: String = self.optional(column).unwrap_or_default().chars().take(60).collect();
        anyhow!("`{column}` is {value:?}, which {cause}")
    }

    /// Returns text in its [`canonical`] spelling.
    pub fn text(&self, column: &str) -> Result<String> {
        let text = canonical(self.required(column)?);
        match text.contains(char::is_control) {
            true => Err(self.invalid(column, "contains control characters")),
            false => Ok(text),
        }
    }

    /// Returns a code of letters and digits, in upper case.
    pub fn code(&self, column: &str) -> Result<String> {
        let code = self.required(column)?;
        match code.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
            true => Ok(code.to_ascii_uppercase()),
            false => Err(self.invalid(column, "is not a code of letters and digits")),
        }
    }

    /// Returns a finite number. A comma separates thousands in a comma-separated file, and otherwise decimal places.
    pub fn number(&self, column: &str) -> Result<f64> {
        let text = self.required(column)?.replace('\u{2212}', "-");
        let (thousands, decimal) = match (text.rfind(','), text.rfind('.')) {
            (Some(comma), Some(point)) if comma > point => ('.', ','),
            (Some(_), None) if self.delimiter != b',' || !is_grouped(&text, &[',']) => ('.', ','),
            _ => (',', '.'),
        };
        if self.delimiter != b',' && (is_grouped(&text, &[',']) || is_grouped(&text, &['.'])) {
            return Err(self.invalid(column, AMBIGUOUS));
        }
        let (whole, fraction) = text
            .split_once(decimal)
            .map_or((&*text, None), |(whole, fraction)| (whole, Some(fraction)));
        let separators = [thousands, ' ', '\'', '\u{a0}', '\u{202f}'];
        let whole = if is_grouped(whole, &separators) {
            whole.replace(separators, "")
        } else {
            whole.to_owned()
        };
        let number = fraction
            .map(|fraction| format!("{whole}.{fraction}"))
            .unwrap_or(whole)
            .parse::<f64>();
        number
            .ok()
            .filter(|number| number.is_finite())
            .ok_or_else(|| self.invalid(column, "is not a number"))
    }

    /// Returns an integer in `range`.
    pub fn integer(&self, column: &str, range: RangeInclusive<i32>) -> Result<i64> {
        let text = self.required(column)?;
        let number = match text.parse::<i32>() {
            Ok(number) => number.into(),
            Err(_) if is_grouped(text, &['.']) => return Err(self.invalid(column, AMBIGUOUS)),
            Err(_) => self.number(column)?,
        };
        let (first, last) = range.into_inner();
        match number.fract() == 0.0 && (f64::from(first)..=f64::from(last)).contains(&number) {
            true => Ok(number as i64),
            false => Err(self.invalid(column, &format!("is not an integer from {first} to {last}"))),
        }
    }

    /// Returns an ISO 8601 time with an offset, in milliseconds since the Unix epoch.
    pub fn time_ms(&self, column: &str) -> Result<i64> {
        let text = self.required(column)?;
        let time = match text.strip_suffix("UTC") {
            Some(utc) => format!("{}Z", utc.trim_end()).parse::<jiff::Timestamp>(),
            None => text.parse(),
        };
        let time_ms = time
            .ok()
            .map(jiff::Timestamp::as_millisecond)
            .filter(|time_ms| *time_ms >= 0);
        // Without an offset it could be UTC or local time, and 01/02/2013 could be in January or February.
        time_ms.ok_or_else(|| self.invalid(column, "is not a time with an offset, such as 2013-01-31T10:00:00Z"))
    }
}

const AMBIGUOUS: &str =
    "is ambiguous; write it without a thousands separator, or with another number of decimal places";

/// Removes the separators from an integer such as `1 400`, and from `1,400` in a comma-separated file.
#[must_use]
pub fn without_thousands_separators(text: &str, delimiter: u8) -> String {
    let separators = [
        if delimiter == b',' { ',' } else { ' ' },
        ' ',
        '\'',
        '\u{a0}',
        '\u{202f}',
    ];
    match is_grouped(text, &separators) {
        true => text.replace(separators, ""),
        false => text.to_owned(),
    }
}

/// Returns whether `text` is an integer in groups of three digits.
fn is_grouped(text: &str, separators: &[char]) -> bool {
    let groups: Vec<&str> = text.trim_start_matches(['-', '+']).split(separators).collect();
    let is_digits = groups
        .iter()
        .all(|group| group.bytes().all(|byte| byte.is_ascii_digit()));
    matches!(groups.split_first(), Some((first, rest @ [_, ..]))
        if is_digits && (1..=3).contains(&first.len()) && !first.starts_with('0') && rest.iter().all(|group| group.len() == 3))
}
