//! The scope of the ids of `drop_duplicates_by`.

use super::*;
use crate::common::pipe;

/// Two customers send the id 1 twice, with 7 and 5 units. A value is `id * 100 + units`. Returns the sum of each customer.
fn sums(config: &StreamsConfig, partitions: i32, within: DuplicatesWithin) -> Result<Vec<i64>, BoxError> {
    let mut driver = try_start(config, partitions, |b| {
        let once = b
            .stream::<String, i64>("in")
            .drop_duplicates_by(within, |_, value| value / 100, "seen");
        units(&final_sums(hours(&once.map_values(|_, value| value % 100), 0), "sums")).to("out");
    })?;
    let [one, other] = keys_of_two_partitions();
    for minute in [10, 20] {
        pipe(&mut driver, "in", one, 107, time(10, minute));
        pipe(&mut driver, "in", other, 105, time(10, minute + 1));
        pipe(&mut driver, "in", one, 210, time(10, minute + 2));
        driver.restart()?;
    }
    for (id, key) in [(300, one), (400, other)] {
        pipe(&mut driver, "in", key, id, time(12, 0));
    }
    let mut sums = results(&driver);
    sums.sort_unstable();
    Ok(sums)
}

#[test]
fn the_partition_count_changes_no_total() {
    let within = DuplicatesWithin::of(HOUR);
    for partitions in [1, 2, 7] {
        assert_eq!(sums(&defaults(), partitions, within.per_key()).unwrap(), [5, 17]);
        assert_eq!(sums(&defaults(), partitions, within.across_keys()).unwrap(), [17]);
    }
}

#[test]
fn the_scope_must_be_chosen() {
    let error = sums(&defaults(), 1, HOUR.into()).unwrap_err().to_string();
    assert!(
        error.contains("per_key()") && error.contains("across_keys()"),
        "{error}"
    );
}

#[test]
fn ids_can_be_compared_within_a_partition() {
    let within = DuplicatesWithin::of(HOUR).per_partition();
    assert_eq!(sums(&defaults(), 1, within).unwrap(), [17]);
    assert_eq!(sums(&defaults(), 2, within).unwrap(), [5, 17]);
}

#[test]
fn choosing_the_scope_of_a_partition_changes_no_store() {
    let describe = |within: DuplicatesWithin| {
        let stream = |b: &StreamsBuilder| b.stream::<String, i64>("in");
        let topology = built(|b| drop(stream(b).drop_duplicates_by(within, |_, id| *id, "seen").to("out")));
        streams_core::topology::TopologyLock::of(&topology).unwrap().to_text()
    };
    let within = DuplicatesWithin::of(HOUR);
    assert_eq!(describe(within), describe(within.per_partition()));
    assert_ne!(describe(within), describe(within.per_key()));
}
