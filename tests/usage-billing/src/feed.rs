//! Produces the input: all aircraft and airlines first, then the departures in arrival order, mixed with corrupt
//! records.

use anyhow::{Context as _, Result, bail};
use streams_testkit::Seeded;
#[cfg(feature = "kafka")]
use streams_testkit::{Kafka, NewRecord};

use crate::data::DataDir;
use crate::model::{Airline, Plane, RawDeparture};
#[cfg(feature = "kafka")]
use crate::topics::Names;

/// One corrupt record is added per this many real ones.
pub const POISON_EVERY: usize = 5_000;
/// The positions and contents of the corrupt records.
const SEED: u64 = 2_013;
/// Table records also precede the departures in event time.
const BEFORE_MS: i64 = 86_400_000;

/// An input record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FeedRecord {
    /// The key.
    pub key: String,
    /// The value; `None` is null.
    pub value: Option<Vec<u8>>,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
}

/// All input records, in order.
#[derive(Clone, Debug, Default)]
pub struct Feed {
    /// For `planes`.
    pub planes: Vec<FeedRecord>,
    /// For `airlines`.
    pub airlines: Vec<FeedRecord>,
    /// For `departures.raw`.
    pub departures: Vec<FeedRecord>,
    /// The keys and values of the departures that cannot be decoded.
    pub poisoned: Vec<(String, Option<Vec<u8>>)>,
}

impl Feed {
    /// Reads the input files. `take` selects departures by their zero-based row number.
    ///
    /// # Errors
    /// Fails if a file cannot be read or has an invalid departure.
    pub fn read(data: &DataDir, take: impl Fn(usize) -> bool) -> Result<Self> {
        let mut arrivals = Vec::new();
        let mut first_ms = i64::MAX;
        for (row, raw) in data.flights()?.enumerate().filter(|(row, _)| take(*row)) {
            let raw = raw?;
            let unreadable = |error| anyhow::anyhow!("departure {row}: {error}");
            let (arrival_ms, timestamp_ms) = (
                raw.arrival_ms().map_err(unreadable)?,
                raw.scheduled_ms().map_err(unreadable)?,
            );
            first_ms = first_ms.min(timestamp_ms);
            let value = Some(serde_json::to_vec(&raw)?);
            arrivals.push((
                arrival_ms,
                row,
                FeedRecord {
                    key: key_of(&raw),
                    value,
                    timestamp_ms,
                },
            ));
        }
        if arrivals.is_empty() {
            bail!("the data contains no departures");
        }
        arrivals.sort_by_key(|(arrival_ms, row, _)| (*arrival_ms, *row));
        let mut feed = Feed {
            planes: planes(data, first_ms - BEFORE_MS)?,
            airlines: airlines(data, first_ms - BEFORE_MS)?,
            ..Feed::default()
        };
        feed.add_departures(arrivals.into_iter().map(|(_, _, record)| record));
        Ok(feed)
    }

    fn add_departures(&mut self, arrivals: impl Iterator<Item = FeedRecord>) {
        let mut seeded = Seeded::new(SEED);
        let mut at = seeded.below(POISON_EVERY as u64) as usize;
        let mut pending = None;
        for (number, record) in arrivals.enumerate() {
            let place = number % POISON_EVERY;
            if place == at {
                pending = Some(poison(number / POISON_EVERY, seeded.below(5), &record));
            }
            self.departures.push(record);
            // Only complete blocks of 5,000 get a corrupt record.
            if place + 1 == POISON_EVERY {
                if let Some(poison) = pending.take() {
                    let behind = POISON_EVERY - 1 - at;
                    self.poisoned.push((poison.key.clone(), poison.value.clone()));
                    self.departures.insert(self.departures.len() - behind, poison);
                }
                at = seeded.below(POISON_EVERY as u64) as usize;
            }
        }
    }

    /// Writes the tables, unless they were already written.
    ///
    /// # Errors
    /// Fails if the broker rejects a request, or a topic holds other data.
    #[cfg(feature = "kafka")]
    pub fn write_tables(&self, kafka: &Kafka, names: &Names) -> Result<()> {
        write_once(kafka, &names.planes(), &self.planes)?;
        write_once(kafka, &names.airlines(), &self.airlines)
    }

    /// Writes the departures, unless they were already written.
    ///
    /// # Errors
    /// As [`write_tables`](Self::write_tables).
    #[cfg(feature = "kafka")]
    pub fn write_departures(&self, kafka: &Kafka, names: &Names) -> Result<()> {
        write_once(kafka, &names.raw(), &self.departures)
    }
}

pub(crate) fn key_of(raw: &RawDeparture) -> String {
    format!(
        "{}{}|{}|{}-{:0>2}-{:0>2}",
        raw.carrier, raw.flight, raw.origin, raw.year, raw.month, raw.day
    )
}

/// Returns a record that cannot be decoded, with the event time of its neighbour.
fn poison(number: usize, kind: u64, beside: &FeedRecord) -> FeedRecord {
    let text = beside
        .value
        .as_deref()
        .map(|value| String::from_utf8_lossy(value).into_owned())
        .unwrap_or_default();
    let value = match kind {
        0 => Some(text.get(..text.len() / 2).unwrap_or_default().as_bytes().to_vec()),
        1 => Some(vec![0xff, 0xfe, 0x00, 0x80]),
        2 => Some(text.replace("\"carrier\":", "\"carier\":").into_bytes()),
        3 => Some(text.replace("\"distance\":\"", "\"distance\":\"about ").into_bytes()),
        _ => None,
    };
    FeedRecord {
        key: format!("poison-{number}"),
        value,
        timestamp_ms: beside.timestamp_ms,
    }
}

fn planes(data: &DataDir, timestamp_ms: i64) -> Result<Vec<FeedRecord>> {
    let rows = data.planes()?.map(|row| {
        let row = row?;
        let seats = row
            .seats
            .parse()
            .with_context(|| format!("invalid seats `{}` for {}", row.seats, row.tailnum))?;
        let value = Some(serde_json::to_vec(&Plane {
            seats,
            model: row.model,
        })?);
        Ok(FeedRecord {
            key: row.tailnum,
            value,
            timestamp_ms,
        })
    });
    rows.collect()
}

fn airlines(data: &DataDir, timestamp_ms: i64) -> Result<Vec<FeedRecord>> {
    let rows = data.airlines()?.map(|row| {
        let row = row?;
        let value = Some(serde_json::to_vec(&Airline { name: row.name })?);
        Ok(FeedRecord {
            key: row.carrier,
            value,
            timestamp_ms,
        })
    });
    rows.collect()
}

/// Writes records to a topic.
///
/// # Errors
/// Fails if the broker rejects a request.
#[cfg(feature = "kafka")]
pub fn write(kafka: &Kafka, topic: &str, records: &[FeedRecord]) -> Result<()> {
    let records = records.iter().map(|record| {
        let new = match &record.value {
            Some(value) => NewRecord::new(record.key.as_str(), value.as_slice()),
            None => NewRecord::tombstone(record.key.as_str()),
        };
        new.at(record.timestamp_ms)
    });
    kafka.produce(topic, records)?;
    Ok(())
}

/// Skips a topic that already has the expected number of records, because writing them again would bill twice.
#[cfg(feature = "kafka")]
fn write_once(kafka: &Kafka, topic: &str, records: &[FeedRecord]) -> Result<()> {
    let there: i64 = kafka.topics().end_offsets(topic)?.values().sum();
    match usize::try_from(there) {
        Ok(0) => write(kafka, topic, records),
        Ok(count) if count == records.len() => Ok(()),
        _ => bail!(
            "topic {topic} has {there} records, expected 0 or {}: it holds other data, or loading was interrupted. \
             Delete the topics, or choose others with --prefix",
            records.len()
        ),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]
    use super::*;
    use crate::data::sample_dir;
    use crate::model::Departure;

    fn decodes(record: &FeedRecord) -> bool {
        record
            .value
            .as_deref()
            .is_some_and(|value| serde_json::from_slice::<Departure>(value).is_ok())
    }

    #[test]
    fn the_sample_has_one_undecodable_record_in_every_full_5000() {
        let feed = Feed::read(&DataDir::new(sample_dir()), |_| true).unwrap();
        assert_eq!((feed.departures.len(), feed.poisoned.len()), (27_004 + 5, 5));
        for block in feed.departures[..25_005].chunks(5_001) {
            assert_eq!(block.iter().filter(|record| !decodes(record)).count(), 1);
        }
        assert!(feed.departures[25_005..].iter().all(decodes));
        let found: Vec<_> = feed
            .departures
            .iter()
            .filter(|r| !decodes(r))
            .map(|r| (r.key.clone(), r.value.clone()))
            .collect();
        assert_eq!(found, feed.poisoned);
    }

    #[test]
    fn departures_are_ordered_by_arrival_not_by_event_time() {
        let data = DataDir::new(sample_dir());
        let feed = Feed::read(&data, |_| true).unwrap();
        let arrivals = feed.departures.iter().filter_map(|record| {
            serde_json::from_slice::<RawDeparture>(record.value.as_deref()?)
                .ok()?
                .arrival_ms()
                .ok()
        });
        assert!(arrivals.is_sorted());
        assert!(!feed.departures.is_sorted_by_key(|record| record.timestamp_ms));
        let first = feed.departures.iter().map(|record| record.timestamp_ms).min().unwrap();
        assert!(
            feed.planes
                .iter()
                .chain(&feed.airlines)
                .all(|record| record.timestamp_ms < first)
        );
    }

    #[test]
    fn feeds_are_the_same_every_time() {
        let data = DataDir::new(sample_dir());
        let (one, two) = (
            Feed::read(&data, |_| true).unwrap(),
            Feed::read(&data, |_| true).unwrap(),
        );
        assert_eq!(one.departures, two.departures);
    }
}
