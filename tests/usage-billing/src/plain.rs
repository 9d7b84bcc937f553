//! Computes the expected bills directly from the files, without topics, joins or windows.

use std::collections::{BTreeMap, HashMap, HashSet};

use anyhow::{Context as _, Result};
use streams_dsl::partition_for_key;

use crate::data::DataDir;
use crate::feed::{Feed, key_of};
use crate::model::Totals;
use crate::topics::PARTITIONS;
use crate::topology::GRACE_HOURS;

/// The expected final contents of the topics.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expected {
    /// By `carrier|origin|YYYY-MM-DD`.
    pub daily: BTreeMap<String, Totals>,
    /// The sums of the late departures, with the keys of `daily`.
    pub corrections: BTreeMap<String, Totals>,
    /// By `carrier|YYYY-MM`.
    pub invoices: BTreeMap<String, Totals>,
    /// The number of billed departures.
    pub billed: usize,
    /// The number of cancelled departures.
    pub cancelled: usize,
}

/// Computes all totals from the input files. `take` selects rows by their zero-based number.
///
/// # Errors
/// Fails if the files cannot be read.
pub fn compute(data: &DataDir, take: impl Fn(usize) -> bool) -> Result<Expected> {
    let mut seats = HashMap::new();
    for row in data.planes()? {
        let row = row?;
        seats.insert(
            row.tailnum,
            row.seats
                .parse::<i64>()
                .with_context(|| format!("invalid seats `{}`", row.seats))?,
        );
    }
    let airlines = data
        .airlines()?
        .map(|row| row.map(|row| (row.carrier, row.name)))
        .collect::<Result<HashMap<_, _>>>()?;
    let late = late_departures(&Feed::read(data, &take)?);
    let mut expected = Expected::default();
    for (number, row) in data.flights()?.enumerate() {
        let row = row?;
        if !take(number) {
            continue;
        }
        if row.dep_time == "NA" {
            expected.cancelled += 1;
            continue;
        }
        expected.billed += 1;
        let known = seats.get(&row.tailnum).copied();
        let miles: i64 = row
            .distance
            .parse()
            .with_context(|| format!("invalid distance `{}`", row.distance))?;
        let bill = Totals {
            airline: airlines.get(&row.carrier).cloned(),
            departures: 1,
            seats: known.unwrap_or(100),
            miles,
            estimated: i64::from(known.is_none()),
            amount_cents: 2_500 + 12 * known.unwrap_or(100) + 3 * miles,
        };
        // The minutes of the schedule are added to a full hour, so they change neither day nor month.
        let (day, month) = (
            row.time_hour.get(..10).unwrap_or_default(),
            row.time_hour.get(..7).unwrap_or_default(),
        );
        let is_late = late.contains(&(key_of(&row), row.scheduled_ms().map_err(anyhow::Error::msg)?));
        let days = if is_late {
            &mut expected.corrections
        } else {
            &mut expected.daily
        };
        add(
            days.entry(format!("{}|{}|{day}", row.carrier, row.origin)).or_default(),
            &bill,
        );
        add(
            expected.invoices.entry(format!("{}|{month}", row.carrier)).or_default(),
            &bill,
        );
    }
    Ok(expected)
}

/// Returns the key and time of each departure whose own partition had passed the end of its day and the grace period.
fn late_departures(feed: &Feed) -> HashSet<(String, i64)> {
    const HOUR_MS: i64 = 3_600_000;
    let (mut partition_times, mut late) = (HashMap::new(), HashSet::new());
    for record in &feed.departures {
        let time_ms = partition_times
            .entry(partition_for_key(record.key.as_bytes(), PARTITIONS))
            .or_insert(0);
        *time_ms = record.timestamp_ms.max(*time_ms);
        let day_end_ms = (record.timestamp_ms / (24 * HOUR_MS) + 1) * 24 * HOUR_MS;
        if *time_ms >= day_end_ms + i64::from(GRACE_HOURS) * HOUR_MS {
            late.insert((record.key.clone(), record.timestamp_ms));
        }
    }
    late
}

fn add(sum: &mut Totals, bill: &Totals) {
    sum.airline.clone_from(&bill.airline);
    sum.departures += bill.departures;
    sum.seats += bill.seats;
    sum.miles += bill.miles;
    sum.estimated += bill.estimated;
    sum.amount_cents += bill.amount_cents;
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]
    use super::*;
    use crate::data::sample_dir;

    #[test]
    fn the_totals_of_the_sample_add_up() {
        let expected = compute(&DataDir::new(sample_dir()), |_| true).unwrap();
        assert_eq!((expected.billed, expected.cancelled), (26_483, 521));
        let sum = |totals: &BTreeMap<String, Totals>| totals.values().map(|t| t.amount_cents).sum::<i64>();
        assert!(sum(&expected.corrections) > 0);
        assert_eq!(
            sum(&expected.daily) + sum(&expected.corrections),
            sum(&expected.invoices)
        );
        assert_eq!(expected.invoices.values().map(|t| t.departures).sum::<i64>(), 26_483);
        assert_eq!(
            expected.invoices["UA|2013-01"].airline.as_deref(),
            Some("United Air Lines Inc.")
        );
    }
}
