//! Compares the results with the expected ones and prints them.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use anyhow::{Context as _, Result};
#[cfg(feature = "kafka")]
use streams_testkit::{Kafka, Record};

use crate::feed::Feed;
use crate::model::Totals;
use crate::plain::Expected;
use crate::topics::Names;

/// The maximum number of differences to list.
const SHOWN: usize = 10;

/// The contents of the output topics.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Results {
    /// `billing.daily`, the last value of each key.
    pub daily: BTreeMap<String, Totals>,
    /// `billing.corrections`, summed by key.
    pub corrections: BTreeMap<String, Totals>,
    /// `billing.invoice-candidates`, the last value of each key.
    pub invoices: BTreeMap<String, Totals>,
    /// Records in `billing.events`.
    pub events: usize,
    /// Records in `usage.normalized`.
    pub normalized: usize,
    /// Records in `departures.cancelled`.
    pub cancelled: usize,
    /// `billing.dlq`: keys and values.
    pub dead_letters: Vec<(String, Option<Vec<u8>>)>,
}

/// A record's serialized key and value.
pub type KeyValue = (Option<Vec<u8>>, Option<Vec<u8>>);

impl Results {
    /// Reads the committed records.
    ///
    /// # Errors
    /// Fails if a topic cannot be read or has an invalid total.
    #[cfg(feature = "kafka")]
    pub fn read(kafka: &Kafka, names: &Names) -> Result<Self> {
        let pairs = |topic: &str| -> Result<Vec<KeyValue>> {
            Ok(kafka
                .collect(topic)?
                .into_iter()
                .map(|Record { key, value, .. }| (key, value))
                .collect())
        };
        Self::from_topics(names, pairs)
    }

    /// Reads the topics through a function that returns a topic's records, ordered within each key.
    ///
    /// # Errors
    /// Fails if `read` fails, or a total cannot be deserialized.
    pub fn from_topics(names: &Names, read: impl Fn(&str) -> Result<Vec<KeyValue>>) -> Result<Self> {
        let dead_letters = read(&names.dead_letters())?;
        let mut corrections: BTreeMap<String, Totals> = BTreeMap::new();
        for (key, value) in read(&names.corrections())? {
            let event = serde_json::from_slice(&value.unwrap_or_default()).context("invalid correction record")?;
            let totals = corrections.entry(text(key)).or_default();
            *totals = std::mem::take(totals).with(&event);
        }
        Ok(Results {
            corrections,
            daily: latest(read(&names.daily())?)?,
            invoices: latest(read(&names.invoices())?)?,
            events: read(&names.events())?.len(),
            normalized: read(&names.normalized())?.len(),
            cancelled: read(&names.cancelled())?.len(),
            dead_letters: dead_letters
                .into_iter()
                .map(|(key, value)| (text(key), value))
                .collect(),
        })
    }

    /// Returns the differences from the expected results. Empty means that every amount is exact.
    pub fn differences(&self, expected: &Expected, feed: &Feed) -> Vec<String> {
        let mut found = Vec::new();
        compare("billing.daily", &self.daily, &expected.daily, &mut found);
        compare(
            "billing.corrections",
            &self.corrections,
            &expected.corrections,
            &mut found,
        );
        compare(
            "billing.invoice-candidates",
            &self.invoices,
            &expected.invoices,
            &mut found,
        );
        let counts = [
            ("usage.normalized", self.normalized, expected.billed),
            ("billing.events", self.events, expected.billed),
            ("departures.cancelled", self.cancelled, expected.cancelled),
        ];
        for (topic, is, must) in counts {
            if is != must {
                found.push(format!("{topic} has {is} records, expected {must}"));
            }
        }
        let (mut is, mut must) = (self.dead_letters.clone(), feed.poisoned.clone());
        is.sort();
        must.sort();
        if is != must {
            let keys =
                |records: &[(String, Option<Vec<u8>>)]| records.iter().map(|(key, _)| key.clone()).collect::<Vec<_>>();
            found.push(format!("billing.dlq has {:?}, expected {:?}", keys(&is), keys(&must)));
        }
        found
    }

    /// Returns the invoices as a table of 80 columns.
    pub fn invoice_table(&self) -> String {
        let mut table = format!(
            "{:<10} {:<27} {:>10} {:>8} {:>9} {:>11}\n",
            "invoice", "airline", "departures", "seats", "miles", "amount in $"
        );
        let mut sum = Totals::default();
        for (key, totals) in &self.invoices {
            let airline = totals.airline.as_deref().unwrap_or("(unknown)");
            line(&mut table, key, airline, totals);
            sum.departures += totals.departures;
            sum.seats += totals.seats;
            sum.miles += totals.miles;
            sum.amount_cents += totals.amount_cents;
        }
        line(&mut table, "all", "", &sum);
        table
    }
}

fn line(table: &mut String, key: &str, airline: &str, totals: &Totals) {
    let Totals {
        departures,
        seats,
        miles,
        amount_cents,
        ..
    } = totals;
    let amount = format!("{}.{:02}", amount_cents / 100, amount_cents % 100);
    let _ = writeln!(
        table,
        "{key:<10} {airline:<27} {departures:>10} {seats:>8} {miles:>9} {amount:>11}"
    );
}

fn text(bytes: Option<Vec<u8>>) -> String {
    String::from_utf8_lossy(&bytes.unwrap_or_default()).into_owned()
}

fn latest(records: Vec<KeyValue>) -> Result<BTreeMap<String, Totals>> {
    let mut latest = BTreeMap::new();
    for (key, value) in records {
        let key = text(key);
        match value {
            Some(value) => {
                let totals = serde_json::from_slice(&value).with_context(|| format!("invalid totals for {key}"))?;
                latest.insert(key, totals);
            }
            None => {
                latest.remove(&key);
            }
        }
    }
    Ok(latest)
}

fn compare(topic: &str, is: &BTreeMap<String, Totals>, must: &BTreeMap<String, Totals>, found: &mut Vec<String>) {
    let keys = is.keys().chain(must.keys().filter(|key| !is.contains_key(*key)));
    let different: Vec<_> = keys.filter(|key| is.get(*key) != must.get(*key)).collect();
    for key in different.iter().take(SHOWN) {
        found.push(format!(
            "{topic} {key}: {:?}, expected {:?}",
            is.get(*key),
            must.get(*key)
        ));
    }
    if different.len() > SHOWN {
        found.push(format!("{topic}: {} more keys differ", different.len() - SHOWN));
    }
}

/// Compares the results with the expected ones, and prints a confirmation if they match.
///
/// # Errors
/// Lists the differences.
pub fn verdict(results: &Results, expected: &Expected, feed: &Feed) -> Result<()> {
    let differences = results.differences(expected, feed);
    if !differences.is_empty() {
        anyhow::bail!("the bills are wrong:\n  {}", differences.join("\n  "));
    }
    println!(
        "Verified: {} invoices, {} daily totals, {} late departures and\n\
         {} dead letters exactly match an independent recomputation from the files.",
        expected.invoices.len(),
        expected.daily.len(),
        expected
            .corrections
            .values()
            .map(|totals| totals.departures)
            .sum::<i64>(),
        feed.poisoned.len()
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cent_a_missing_key_and_a_lost_dead_letter_are_found() {
        let totals = |amount_cents| Totals {
            amount_cents,
            ..Totals::default()
        };
        let invoices = |cents| BTreeMap::from([("UA|2013-01".to_owned(), totals(cents))]);
        let expected = Expected {
            invoices: invoices(100),
            ..Expected::default()
        };
        let right = Results {
            invoices: invoices(100),
            ..Results::default()
        };
        assert!(right.differences(&expected, &Feed::default()).is_empty());
        let wrong = Results {
            invoices: invoices(101),
            ..Results::default()
        };
        assert_eq!(wrong.differences(&expected, &Feed::default()).len(), 1);
        assert_eq!(Results::default().differences(&expected, &Feed::default()).len(), 1);
        let feed = Feed {
            poisoned: vec![("poison-0".to_owned(), None)],
            ..Feed::default()
        };
        assert_eq!(right.differences(&expected, &feed).len(), 1);
    }
}
