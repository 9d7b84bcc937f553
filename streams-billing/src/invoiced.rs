//! Parses a file of invoiced statements.

use serde_json::Value;
use streams_dsl::BoxError;
use streams_metering::Statement;

/// The column of the export's table that has a statement's JSON.
const BODY: &str = "body";

type Visitor<'v> = &'v mut dyn FnMut(Statement) -> Result<(), BoxError>;

/// Visits the statements in a sequence or an array of JSON values, or in a CSV file with one in each row.
pub(crate) fn parse(text: &str, visit: Visitor<'_>) -> Result<(), BoxError> {
    // A failed export leaves such a file.
    if text.trim().is_empty() {
        return Err("it is empty; to pass no statements, write [] in it".into());
    }
    if !text.trim_start().starts_with(['{', '[']) {
        return parse_csv(text, visit);
    }
    let mut number = 0;
    for value in serde_json::Deserializer::from_str(text).into_iter() {
        let values = match value? {
            Value::Array(values) => values,
            value => vec![value],
        };
        for value in values {
            number += 1;
            visit(statement(value).map_err(|error| format!("value {number} is no statement: {error}"))?)?;
        }
    }
    Ok(())
}

/// Also takes a row of the export's table.
fn statement(mut value: Value) -> serde_json::Result<Statement> {
    match value.get_mut(BODY).map(Value::take) {
        Some(Value::String(json)) => serde_json::from_str(&json),
        body => serde_json::from_value(body.unwrap_or(value)),
    }
}

fn parse_csv(text: &str, visit: Visitor<'_>) -> Result<(), BoxError> {
    let mut unquoted = text.split('"').step_by(2).flat_map(str::bytes);
    let delimiter = unquoted.find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
    let mut reader = csv::ReaderBuilder::new();
    reader
        .delimiter(delimiter)
        .has_headers(false)
        .flexible(true)
        .trim(csv::Trim::All);
    for row in reader.from_reader(text.as_bytes()).records() {
        let row = row?;
        let line = row.position().map_or(0, csv::Position::line);
        if let Some(json) = row.iter().rfind(|field| field.starts_with('{')) {
            visit(serde_json::from_str(json).map_err(|error| format!("line {line} has no statement: {error}"))?)?;
        } else if !row.iter().all(str::is_empty) && !row.iter().any(|field| field.eq_ignore_ascii_case(BODY)) {
            return Err(format!("line {line} has neither a statement's JSON nor the column name `{BODY}`").into());
        }
    }
    Ok(())
}

/// A statement for tests.
#[cfg(any(test, feature = "fuzzing"))]
pub(crate) const SAMPLE: &str = concat!(
    r#"{"id":"acme/2026-01-01T00:00:00.000Z/final","kind":"final","customer":"acme","start":"2026-01-01T00:00:00.000Z","#,
    r#""end":"2026-02-01T00:00:00.000Z","currency":"USD","lines":[],"total":"50.00","credits":"0.00","due":"50.00"}"#
);

#[cfg(test)]
mod tests {
    use super::*;

    fn dues(text: &str) -> Result<Vec<String>, BoxError> {
        let mut dues = Vec::new();
        parse(text, &mut |statement| {
            dues.push(statement.due.to_string());
            Ok(())
        })?;
        Ok(dues)
    }

    #[test]
    fn each_form_gives_the_same_statements() {
        let cell = format!("\"{}\"", SAMPLE.replace('"', "\"\""));
        for text in [
            format!("\r\n {SAMPLE}\r\n\r\n{SAMPLE}"),
            format!("[{SAMPLE},\n{}]", SAMPLE.replace(',', ",\n  ")),
            format!("{{\"body\":{SAMPLE}}}\n{{\"body\":{SAMPLE:?}}}"),
            format!("id,due,body\r\na,50,{cell}\r\n,,\r\n\r\nb,50,{cell}\r\n"),
            format!("Body;due\n{cell};50,00\n{cell};50,00"),
            format!("a\t{SAMPLE}\nb\t{SAMPLE}"),
            format!("{cell}\n{cell}\n"),
        ] {
            assert_eq!(dues(&text).unwrap(), ["50.00"; 2], "{text}");
        }
    }

    #[test]
    fn no_row_is_skipped_silently() {
        for (text, cause) in [
            (format!("{SAMPLE}\n{}", &SAMPLE[..40]), "line 2"),
            (format!("{SAMPLE}\n{{\"id\":\"a\"}}"), "value 2"),
            ("id,due\na,50".to_owned(), "`body`"),
            ("id,body\na,".to_owned(), "line 2"),
            (" \r\n".to_owned(), "it is empty"),
        ] {
            let error = dues(&text).unwrap_err().to_string();
            assert!(error.contains(cause), "{error}");
        }
    }
}
