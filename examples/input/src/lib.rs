//! Reads the input files of the examples, however they were saved. Anything ambiguous is an error that states the file,
//! the line and the cause.

mod row;
mod table;
mod text;

pub use row::{Row, without_thousands_separators};
pub use table::{check_quotes, csv_rows, line_of, read_csv};
pub use text::{canonical, decode, read};
