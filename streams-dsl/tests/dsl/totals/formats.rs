//! The fixtures of what 0.1.5 adds to the stored formats. Never change an expected value.

use streams_core::TopicPartition;
use streams_core::codec::CommitMetadata;
use streams_core::test_driver::broker_of;
use streams_core::topology::plan_of;

use super::*;
use crate::common::pipe;

pub(super) fn entry(driver: &TopologyTestDriver, topic: &str, key: &str) -> Option<i64> {
    let (_, text) = broker_of(driver).committed(&TopicPartition::new(topic, 0)).unwrap();
    CommitMetadata::decode(text).unwrap().entries.get(key).copied()
}

#[test]
fn the_entries_of_a_changed_grace_keep_their_format() {
    let topology = |grace_hours| {
        move |b: &StreamsBuilder| {
            let hourly = units(&final_sums(hours(&b.stream("in"), grace_hours), "first"));
            units(&final_sums(hours(&hourly, 0), "second")).to("out");
        }
    };
    let mut driver = start(&defaults(), topology(9));
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "in", "acme", 0, time(20, 0));
    driver.restart_with(built(topology(2))).unwrap();
    pipe(&mut driver, "in", "acme", 0, time(21, 0));
    assert_eq!(entry(&driver, "in", "closed~first"), Some(time(19, 0) + 1));
    assert_eq!(
        ["delay~first", "extra~second", "hold~second"].map(|key| entry(&driver, "app-second-repartition", key)),
        [180 * MINUTE_MS, 420 * MINUTE_MS, time(76, 0)].map(Some)
    );
}

#[test]
fn an_id_per_key_keeps_its_format() {
    let mut driver = start(&defaults(), |b| {
        let (usage, within) = (b.stream::<String, i64>("in"), DuplicatesWithin::of(HOUR).per_key());
        usage.drop_duplicates_by(within, |_, id| *id, "seen").to("out");
    });
    pipe(&mut driver, "in", "acme", 7, T);
    let key = [
        &b"\0\0\0\x04acme\x01"[..],
        &7_i64.to_be_bytes(),
        &T.to_be_bytes(),
        &[0; 4],
    ]
    .concat();
    assert_eq!(driver.read_all("app-seen-changelog")[0].key, Some(key));
}

#[test]
fn a_repartitioned_future_row_keeps_its_format() {
    let (config, build) = (defaults().repartition_packing(false), future_rows::TOPOLOGIES[2]);
    let plan = plan_of(&built(build), "app", &Default::default()).unwrap();
    let topic = plan
        .subtopologies
        .iter()
        .find_map(|sub| sub.repartition_sinks.first())
        .unwrap();
    let mut driver = start(&config, build);
    pipe(&mut driver, "prices", "acme", 9_605, time(72, 0));
    let record = &driver.read_all(topic)[0];
    let header = record.headers.last("__streams.valid.from").unwrap();
    assert_eq!(header.value.as_deref(), Some(&time(96, 0).to_be_bytes()[..]));
    assert_eq!(record.timestamp_ms, time(72, 0));
}

#[test]
fn standbys_get_one_time_for_all_stores_if_theirs_do_not_fit() {
    let name = |number: u32| format!("{}{number}", "s".repeat(150));
    let kept = |stores: u32| {
        let mut driver = start(&defaults(), |b| {
            let usage = b.stream("in");
            for number in 0..stores {
                units(&final_sums(hours(&usage, number), &name(number))).to("out");
            }
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        let (_, text) = broker_of(&driver).committed(&TopicPartition::new("in", 0)).unwrap();
        let metadata = CommitMetadata::decode(text).unwrap();
        let times = [0, stores - 1].map(|number| metadata.kept_from_ms(&name(number)).unwrap());
        (times, entry(&driver, "in", "kept:"))
    };
    let ([first_ms, _], alone) = kept(1);
    assert_eq!(alone, None);
    // The last store has the longest grace period.
    let ([for_first_ms, for_last_ms], alone) = kept(4);
    assert_eq!((for_first_ms, alone), (for_last_ms, Some(for_last_ms)));
    assert_eq!(for_last_ms, first_ms - 180 * MINUTE_MS);
}
