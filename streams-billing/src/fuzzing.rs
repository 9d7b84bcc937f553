//! This crate's decoders, for the fuzz targets in `fuzz/` and the test that runs them without a fuzzer. Requires the
//! `fuzzing` feature and is not public API.

use streams_core::fuzzing::{Target, law, valid};
use streams_dsl::BoxError;

use crate::invoiced::{self, SAMPLE};
use crate::rows::{CustomerRows, PageBuilder, download, prefix};

/// The decoders of this crate.
pub const FUZZ_TARGETS: &[Target] = &[
    Target {
        name: "billing_rows",
        check,
        seeds: || valid(&[RESPONSES], |seed| receive(seed).is_ok()),
    },
    Target {
        name: "invoiced_statements",
        check: check_invoiced,
        seeds: || {
            let csv = format!("id,body\na,\"{}\"", SAMPLE.replace('"', "\"\""));
            valid(&[SAMPLE, &csv], |seed| as_json(seed).is_ok())
        },
    },
];

const CUSTOMER: &str = "acme";

/// A response that omits one range, and the response for that range.
const RESPONSES: &str = concat!(
    r#"{"application_id":"billing","account":"AQ","rows":{"ZgAAAAIA":"CA"},"omitted":[{"first":"ZgAAAAEA","last":"ZgAAAAEA","#,
    r#""digest":"UaJD1fclWt_vIwN2tKoe-H_eDmXF6Jc6pUjVRoReb9g"}]}"#,
    "\n",
    r#"{"application_id":"billing","account":"AQ","rows":{"ZgAAAAEA":"Bw"},"omitted":[]}"#,
);

/// Each line is the next response.
fn receive(bytes: &[u8]) -> Result<CustomerRows, BoxError> {
    let mut responses = bytes.split(|byte| *byte == b'\n');
    download(CUSTOMER, |_| {
        let response = responses.next().ok_or("no response is left")?;
        Ok(serde_json::from_slice(response)?)
    })
}

/// Serves the rows in one response, which holds all that a fuzzer's input can contain.
fn send(rows: &CustomerRows) -> Result<Vec<u8>, BoxError> {
    let (mut builder, prefix) = (PageBuilder::default(), prefix(CUSTOMER));
    for (key, value) in rows.ledger.0.iter().rev() {
        let key = key.strip_prefix(&*prefix).ok_or("a row belongs to another customer")?;
        builder.push(key, value);
    }
    let page = builder.finish(String::new(), rows.account.as_deref());
    Ok(serde_json::to_vec(&page)?)
}

fn check(bytes: &[u8]) -> Result<(), String> {
    let Ok(rows) = receive(bytes) else {
        return Ok(());
    };
    let response = send(&rows).map_err(|error| error.to_string())?;
    let again = receive(&response).map_err(|error| error.to_string())?;
    law(
        again.account == rows.account && again.ledger.0 == rows.ledger.0,
        "a customer's rows are copied unchanged",
    )
}

fn as_json(bytes: &[u8]) -> Result<String, BoxError> {
    let mut lines = Vec::new();
    invoiced::parse(str::from_utf8(bytes)?, &mut |statement| {
        lines.push(serde_json::to_string(&statement)?);
        Ok(())
    })?;
    Ok(format!("[{}]", lines.join(",\n")))
}

fn check_invoiced(bytes: &[u8]) -> Result<(), String> {
    let Ok(lines) = as_json(bytes) else { return Ok(()) };
    let again = as_json(lines.as_bytes()).map_err(|error| error.to_string())?;
    law(again == lines, "a statement is written back unchanged")
}
