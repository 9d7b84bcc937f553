//! Copies a customer's rows from an instance, as of one commit and in responses of a limited size.
//!
//! The first response describes one snapshot. It has the last rows of each table, which change most often, and only digests for
//! ranges of the others. Those are requested afterwards and must still match, so the instance keeps nothing between requests.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use streams_dsl::BoxError;
use streams_metering::inspect::CopiedRows;

/// A range, and the part of a table that is sent at once, end after this many bytes.
const MAX_BYTES: usize = 2 << 20;
const MAX_ATTEMPTS: usize = 5;

/// Keys without the customer's prefix, and values. Both are in base64.
type EncodedRows = BTreeMap<String, String>;

/// One customer's state.
pub(crate) struct CustomerRows {
    /// `None` if the customer has no account.
    pub(crate) account: Option<Vec<u8>>,
    pub(crate) ledger: CopiedRows,
}

/// A response of the route `rows`.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Page {
    pub(crate) application_id: String,
    account: Option<String>,
    rows: EncodedRows,
    omitted: Vec<KeyRange>,
}

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct KeyRange {
    pub(crate) first: String,
    pub(crate) last: String,
    digest: String,
}

/// Returns the start of a customer's keys in the ledger.
pub(crate) fn prefix(customer: &str) -> Vec<u8> {
    [customer.as_bytes(), &[0]].concat()
}

fn encode(bytes: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(bytes)
}

pub(crate) fn decode(text: &str) -> Result<Vec<u8>, base64::DecodeError> {
    BASE64_URL_SAFE_NO_PAD.decode(text)
}

fn digest(rows: &EncodedRows) -> String {
    let mut hasher = Sha256::new();
    for (key, value) in rows {
        for part in [key.as_str(), ":", value.as_str(), ","] {
            hasher.update(part.as_bytes());
        }
    }
    encode(&hasher.finalize())
}

#[derive(Default)]
pub(crate) struct PageBuilder {
    page: Page,
    previous_key: Vec<u8>,
    table_bytes: usize,
    range: KeyRange,
    range_rows: EncodedRows,
    range_bytes: usize,
}

impl PageBuilder {
    /// Adds a row, whose key has no prefix. The keys must descend.
    pub(crate) fn push(&mut self, key: &[u8], value: &[u8]) {
        if key.first() != self.previous_key.first() {
            self.table_bytes = 0;
        }
        // A late event appends to an old slice, and so falls between two ranges.
        if self.range_bytes >= MAX_BYTES || CopiedRows::section(key) != CopiedRows::section(&self.previous_key) {
            self.end_range();
        }
        key.clone_into(&mut self.previous_key);
        let (key, value) = (encode(key), encode(value));
        if self.table_bytes < MAX_BYTES {
            self.table_bytes += key.len() + value.len();
            self.page.rows.insert(key, value);
            return;
        }
        if self.range_rows.is_empty() {
            self.range.last.clone_from(&key);
        }
        self.range.first.clone_from(&key);
        self.range_bytes += key.len() + value.len();
        self.range_rows.insert(key, value);
    }

    fn end_range(&mut self) {
        if !self.range_rows.is_empty() {
            self.range.digest = digest(&std::mem::take(&mut self.range_rows));
            self.page.omitted.push(std::mem::take(&mut self.range));
            self.range_bytes = 0;
        }
    }

    pub(crate) fn finish(mut self, application_id: String, account: Option<&[u8]>) -> Page {
        self.end_range();
        Page {
            application_id,
            account: account.map(encode),
            ..self.page
        }
    }
}

/// Returns all rows of one commit. `request` returns the page for a range, or for all keys.
pub(crate) fn download(
    customer: &str,
    mut request: impl FnMut(Option<&KeyRange>) -> Result<Page, BoxError>,
) -> Result<CustomerRows, BoxError> {
    // By digest, so that another attempt requests only what has changed.
    let mut received = BTreeMap::<String, EncodedRows>::new();
    for _ in 0..MAX_ATTEMPTS {
        let page = request(None)?;
        for range in &page.omitted {
            if !received.contains_key(&range.digest) {
                let rows = request(Some(range))?.rows;
                received.insert(digest(&rows), rows);
            }
        }
        if page.omitted.iter().all(|range| received.contains_key(&range.digest)) {
            let ranges = page.omitted.iter().filter_map(|range| received.remove(&range.digest));
            let mut ledger = CopiedRows::default();
            for (key, value) in ranges.flatten().chain(page.rows) {
                ledger
                    .0
                    .insert([prefix(customer), decode(&key)?].concat(), decode(&value)?);
            }
            let account = page.account.as_deref().map(decode).transpose()?;
            return Ok(CustomerRows { account, ledger });
        }
    }
    Err(format!("the customer's older rows changed during each of {MAX_ATTEMPTS} attempts to copy them").into())
}

#[cfg(test)]
mod tests {
    use super::*;

    type Ledger = BTreeMap<Vec<u8>, Vec<u8>>;

    fn key(slice: u8, page: u8) -> Vec<u8> {
        vec![b'f', 0, 0, 0, slice, page]
    }

    /// Downloads a ledger that is changed after each request, and checks that the copy is of one commit. Returns the number of
    /// requests.
    fn copy_while(change: impl Fn(&mut Ledger, u8)) -> Result<usize, BoxError> {
        let mut ledger = Ledger::from([key(1, 0), key(1, 1), key(2, 0)].map(|key| (key, vec![7])));
        ledger.insert(key(2, 1), vec![7; MAX_BYTES]);
        ledger.insert(key(3, 0), vec![7; MAX_BYTES]);
        let mut commits = Vec::new();
        let copy = download("acme", |range| {
            let keys = match range {
                Some(range) => decode(&range.first)?..=decode(&range.last)?,
                None => Vec::new()..=vec![u8::MAX],
            };
            let (mut builder, commit) = (PageBuilder::default(), u8::try_from(commits.len())?);
            for (key, value) in ledger.range(keys).rev() {
                builder.push(key, value);
            }
            commits.push(ledger.clone());
            change(&mut ledger, commit);
            Ok(builder.finish(String::new(), Some(&[commit])))
        })?;
        let commit = commits[usize::from(copy.account.unwrap()[0])].clone();
        let expected = commit
            .into_iter()
            .map(|(key, value)| ([prefix("acme"), key].concat(), value));
        assert!(expected.eq(copy.ledger.0));
        Ok(commits.len())
    }

    #[test]
    fn new_and_late_events_need_no_second_attempt() {
        let append = |ledger: &mut Ledger, commit: u8| {
            ledger.extend([1, 3].map(|slice| (key(slice, 2 + commit), vec![commit])));
        };
        assert_eq!(copy_while(append).unwrap(), 4);
    }

    #[test]
    fn a_split_slice_is_copied_again() {
        let split = |ledger: &mut Ledger, _: u8| {
            if let Some(page) = ledger.remove(&key(1, 1)) {
                ledger.insert(key(4, 0), page);
            }
        };
        assert_eq!(copy_while(split).unwrap(), 5);
    }

    #[test]
    fn rows_that_keep_changing_are_an_error() {
        let error = copy_while(|ledger, commit| drop(ledger.insert(key(1, 0), vec![commit; 2]))).unwrap_err();
        assert!(error.to_string().contains("5 attempts"), "{error}");
    }
}
