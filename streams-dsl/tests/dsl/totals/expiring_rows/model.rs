//! Compares a table and a sum that have a TTL with a model, for random input, orders, caches, commits and crashes.

use std::collections::BTreeMap;

use fastrand::Rng;

use super::*;

const TTL_MS: i64 = 10_000;
/// A value is `age_ms * UNITS + units`. Odd units are a row of the table, even ones are usage, and null deletes the row.
const UNITS: i64 = 100;

fn topology(b: &StreamsBuilder) {
    let stored = |name: &str| Materialized::<String, i64>::named(name).ttl(Duration::from_millis(TTL_MS as u64));
    let consumed = Consumed::<String, Option<i64>>::default();
    let all = b.stream_with(
        "in",
        consumed.timestamps_by(|_, value, times| times.record_ms - value.unwrap_or(0) / UNITS),
    );
    let all = all.map_values(|_, value| value.map(|value| value % UNITS));
    let rows = all.filter(|_, units| units.is_none_or(|units| units % 2 == 1));
    let rows = rows.to_table(stored("rows"));
    let usage = all.flat_map_values(|_, units| units.filter(|units| units % 2 == 0));
    let joined = usage.left_join_table(&rows, |_, _, row| row.copied().unwrap_or(0));
    joined.to("joined");
    let groups = rows.group_by(|key, row| (key.clone(), *row));
    let add = |_: &String, row: &i64, sum: i64| sum + row;
    let copies = groups.aggregate(
        || 0,
        add,
        |_, row, sum| sum - row,
        Materialized::named("copies").caching(false),
    );
    copies.values().to("copies");
    usage
        .group_by_key()
        .aggregate(|| 0, add, stored("sums"))
        .to_stream()
        .to("sums");
}

#[derive(Default)]
struct Table {
    /// The value and the timestamp.
    rows: BTreeMap<String, (i64, i64)>,
    changes: Vec<Change>,
}

impl Table {
    fn put(&mut self, key: &str, value: Option<i64>, time_ms: i64) {
        let old = match value {
            Some(value) => self.rows.insert(key.to_owned(), (value, time_ms)),
            None => self.rows.remove(key),
        };
        if old.is_some() || value.is_some() {
            self.changes.push((key.to_owned(), value, time_ms));
        }
    }

    /// Lets the watermark move from `from_ms` to `to_ms`.
    fn expire(&mut self, from_ms: i64, to_ms: i64) {
        for (key, (_, row_ms)) in self.rows.clone() {
            if row_ms + TTL_MS <= to_ms {
                self.put(&key, None, from_ms.max(row_ms + TTL_MS));
            }
        }
    }
}

#[derive(Default)]
struct Model {
    watermark_ms: i64,
    rows: Table,
    sums: Table,
    joined: Vec<Change>,
}

impl Model {
    fn advance(&mut self, time_ms: i64) {
        let time_ms = time_ms.max(self.watermark_ms);
        self.rows.expire(self.watermark_ms, time_ms);
        self.sums.expire(self.watermark_ms, time_ms);
        self.watermark_ms = time_ms;
    }

    fn process(&mut self, key: &str, units: Option<i64>, event_ms: i64, source_ms: i64) {
        self.advance(source_ms);
        match units.filter(|units| units % 2 == 0) {
            Some(units) => {
                let row = self.rows.rows.get(key).map_or(0, |row| row.0);
                self.joined.push((key.to_owned(), Some(row), event_ms));
                let (sum, sum_ms) = self.sums.rows.get(key).copied().unwrap_or_default();
                self.sums.put(key, Some(sum + units), sum_ms.max(event_ms));
            }
            None => self.rows.put(key, units, event_ms),
        }
        self.advance(source_ms);
    }
}

/// Returns the changes of each key in turn. Only their order within a key is defined.
fn by_key(mut changes: Vec<Change>) -> Vec<Change> {
    changes.retain(|(key, ..)| key != "end");
    changes.sort_by(|one, other| one.0.cmp(&other.0));
    changes
}

/// Leaves out the values that a cache may merge with the next one.
fn without_merged(changes: &[Change]) -> Vec<&Change> {
    let pairs = changes
        .windows(2)
        .filter(|pair| pair[0].1.is_none() || pair[1].1.is_none());
    pairs.map(|pair| &pair[0]).chain(changes.last()).collect()
}

fn check(seed: u64) {
    let mut rng = Rng::with_seed(seed);
    let config = orders()[(seed % 3) as usize].clone();
    let mut options = DriverOptions::of(&config);
    let cache_bytes = [0, 400, 1 << 20][rng.usize(0..3)];
    (options.now_ms, options.commit_each) = (T, rng.u8(0..4) == 0);
    options.settings.cache_bytes = cache_bytes;
    options.settings.commit_adaptive = false;
    let mut driver = TopologyTestDriver::new(&built(topology), options).unwrap();
    let (mut model, mut now_ms) = (Model::default(), T);
    // The driver commits when it is idle, so a cache merges only the records of one backlog.
    let backlog = [1, 8, 40][rng.usize(0..3)];
    for _ in 0..40 / backlog {
        if rng.usize(0..20) < backlog.min(10) {
            match rng.bool() {
                true => driver.restart().unwrap(),
                false => driver.crash_after(rng.usize(1..4 * backlog)),
            }
        }
        let write = |driver: &mut TopologyTestDriver| {
            for _ in 0..backlog {
                // Whole seconds, so that records meet expiries.
                now_ms += 1_000 * rng.i64(1..5);
                let key = format!("k{}", rng.u8(0..4));
                let units = (rng.u8(0..8) > 0).then(|| rng.i64(1..UNITS));
                let is_late = units.is_some() && rng.u8(0..4) == 0;
                let age_ms = if is_late { 1_000 * rng.i64(0..20) } else { 0 };
                wait_until(driver, now_ms);
                pipe(driver, "in", &key, units.map(|units| age_ms * UNITS + units), now_ms);
                let source_ms = match config.processing_order {
                    ProcessingOrder::LogTime => now_ms,
                    _ => now_ms - age_ms,
                };
                model.process(&key, units, now_ms - age_ms, source_ms);
            }
            Ok(())
        };
        driver.with_backlog(write).unwrap();
    }
    now_ms += 2 * TTL_MS;
    wait_until(&mut driver, now_ms);
    pipe(&mut driver, "in", "end", None, now_ms);
    model.advance(now_ms);
    for _ in 0..4 {
        driver.advance_wall_clock_ms(MINUTE_MS).unwrap();
    }

    assert_eq!(longs(&driver, "joined"), model.joined, "seed {seed}");
    let (sums, expected) = (by_key(longs(&driver, "sums")), by_key(model.sums.changes));
    assert_eq!(without_merged(&sums), without_merged(&expected), "seed {seed}");
    if cache_bytes == 0 {
        assert_eq!(sums, expected, "seed {seed}");
    }
    // In arrival order, a cache may also merge a row with its deletion by the input.
    if cache_bytes == 0 || config.processing_order != ProcessingOrder::Arrival {
        let values = |changes| Vec::from_iter(by_key(changes).into_iter().map(|(key, row, _)| (key, row.unwrap_or(0))));
        assert_eq!(
            values(longs(&driver, "copies")),
            values(model.rows.changes),
            "seed {seed}"
        );
    }
}

#[test]
fn expiries_equal_those_of_the_model() {
    (0..18).for_each(check);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn expiries_equal_those_of_the_model_for_many_seeds() {
    (18..400).for_each(check);
}
