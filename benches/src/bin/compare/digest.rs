//! A summary of a topic's committed records, by which the outputs of two applications are compared.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};

use anyhow::Result;
use benches::raw::Input;
use serde_json::Value;

use crate::input::CLOSING;

/// The part of an output that does not depend on caching or on when commits happen.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Output {
    /// Every record, in any order.
    Stream,
    /// The last value of each key.
    Table,
    /// The last total of each customer and day, without drafts and zero totals.
    Bills,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Digest {
    /// Records, keys or bills.
    pub(crate) items: u64,
    sum: u64,
}

impl Digest {
    pub(crate) fn read(topic: &str, output: Output) -> Result<Self> {
        Self::read_since(topic, output, i64::MIN)
    }

    /// Leaves out the records with a timestamp before `from_ms`.
    pub(crate) fn read_since(topic: &str, output: Output, from_ms: i64) -> Result<Self> {
        let mut summary = Summary::default();
        Input::open_to_the_last(topic, "digest")?.read_to_end(|batch| {
            for record in batch.iter().filter(|record| record.timestamp_ms >= from_ms) {
                summary.add(output, record.key.unwrap_or_default(), record.value);
            }
        })?;
        Ok(summary.digest())
    }

    fn add(self, hash: u64) -> Self {
        Digest {
            items: self.items + 1,
            sum: self.sum.wrapping_add(hash),
        }
    }
}

#[derive(Default)]
pub(crate) struct Summary {
    records: Digest,
    latest: HashMap<u64, u64>,
}

impl Summary {
    pub(crate) fn add(&mut self, output: Output, key: &[u8], value: Option<&[u8]>) {
        match output {
            _ if key.starts_with(CLOSING.as_bytes()) => {}
            Output::Stream => self.records = self.records.add(hash((key, value))),
            Output::Table => self.set(hash(key), value.map(|value| hash((key, value)))),
            Output::Bills => {
                let bill: Value = serde_json::from_slice(value.unwrap_or_default()).unwrap_or_default();
                let field = |name| bill.get(name).and_then(Value::as_str).unwrap_or_default();
                // Rejects name the customer in various places. Any other reject makes the digests differ.
                let is_closing = || bill.to_string().contains(&format!("\"{CLOSING}"));
                if field("kind") != "draft" && !is_closing() {
                    let key = hash((field("customer"), field("start").get(..10)));
                    let total = field("total");
                    self.set(key, (total.parse() != Ok(0.0)).then(|| hash((key, total))));
                }
            }
        }
    }

    fn set(&mut self, key: u64, value: Option<u64>) {
        match value {
            Some(value) => self.latest.insert(key, value),
            None => self.latest.remove(&key),
        };
    }

    pub(crate) fn digest(self) -> Digest {
        self.latest.into_values().fold(self.records, Digest::add)
    }
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn digest(output: Output, records: &[(&str, &str)]) -> Digest {
        let mut summary = Summary::default();
        for (key, value) in records {
            summary.add(output, key.as_bytes(), Some(value.as_bytes()));
        }
        summary.digest()
    }

    #[test]
    fn lost_duplicated_and_changed_records_change_the_digest() {
        let stream = |records| digest(Output::Stream, records);
        let expected = stream(&[("a", "1"), ("b", "1")]);
        assert_eq!(stream(&[("b", "1"), ("a", "1")]), expected);
        assert_ne!(stream(&[("a", "1")]), expected);
        assert_ne!(stream(&[("a", "1"), ("b", "1"), ("b", "1")]), expected);
        let table = |records| digest(Output::Table, records);
        assert_eq!(table(&[("a", "1"), ("a", "2")]), table(&[("a", "2")]));
        assert_ne!(table(&[("a", "2"), ("a", "1")]), table(&[("a", "2")]));
        let bill = |total| {
            let bill = format!(r#"{{"customer":"a","start":"2025-01-01T00:00:00Z","total":"{total}"}}"#);
            digest(Output::Bills, &[("", &bill)])
        };
        assert_ne!(bill("1.01"), bill("1.02"));
    }
}
