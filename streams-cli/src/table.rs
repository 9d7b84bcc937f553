//! Columns of text.

use std::borrow::Cow;

use streams_core::text::{Printable, is_printable_ascii};

/// A table with a header row. Each column is as wide as its widest cell, and numbers are right-aligned.
pub(crate) fn table<const N: usize>(headings: [&str; N], rows: &[[String; N]]) -> String {
    let mut text = Table::new(headings).lines(rows);
    text.pop();
    text
}

/// A [`table`] that is printed in parts. A column grows from the part on that has a wider cell.
pub(crate) struct Table<'a, const N: usize> {
    /// `None` once they are printed.
    headings: Option<[&'a str; N]>,
    columns: [Column; N],
}

struct Column {
    width: usize,
    has_only_numbers: bool,
}

impl<'a, const N: usize> Table<'a, N> {
    pub(crate) fn new(headings: [&'a str; N]) -> Self {
        Table {
            headings: Some(headings),
            columns: headings.map(|heading| Column {
                width: heading.len(),
                has_only_numbers: true,
            }),
        }
    }

    /// Returns the lines of the next rows, each with a line feed.
    pub(crate) fn lines(&mut self, rows: &[[String; N]]) -> String {
        let rows = Vec::from_iter(rows.iter().map(|row| row.each_ref().map(|cell| printable(cell))));
        for row in &rows {
            for (cell, column) in row.iter().zip(&mut self.columns) {
                column.width = column.width.max(cell.chars().count());
                column.has_only_numbers &= cell.is_empty() || cell == "-" || cell.parse::<i64>().is_ok();
            }
        }
        let (mut text, mut line) = (String::new(), String::new());
        let headings = self.headings.take().map(|headings| headings.map(Cow::Borrowed));
        for row in headings.iter().chain(&rows) {
            // Spaces are added only before another cell, because the last column can be very wide.
            let mut spaces = 0;
            for (cell, column) in row.iter().zip(&self.columns) {
                let padding = column.width.saturating_sub(cell.chars().count());
                let before = if column.has_only_numbers { padding } else { 0 };
                line.extend(std::iter::repeat_n(' ', spaces + before));
                line.push_str(cell);
                spaces = padding - before + 2;
            }
            text.extend([line.trim_end(), "\n"]);
            line.clear();
        }
        text
    }
}

fn printable(cell: &str) -> Cow<'_, str> {
    match is_printable_ascii(cell) {
        true => cell.into(),
        false => Printable(cell).to_string().into(),
    }
}

/// Joins lines, none of which can become two.
pub(crate) fn lines(lines: &[String]) -> String {
    let printable: Vec<String> = lines.iter().map(|line| Printable(line).to_string()).collect();
    printable.join("\n")
}

/// A number, or a dash.
pub(crate) fn or_dash(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| value.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_stand_at_the_right_and_nothing_trails() {
        let rows = [["a", "7"], ["longer", "10"]].map(|row| row.map(str::to_owned));
        assert_eq!(table(["NAME", "LAG"], &rows), "NAME    LAG\na         7\nlonger   10");
    }
}
