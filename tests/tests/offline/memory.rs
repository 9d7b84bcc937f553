//! Compares the heap memory of caches and suppression buffers with their limits.

#[path = "memory/interfaces.rs"]
mod interfaces;

use std::collections::{BTreeMap, HashMap};

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::json;
use streams_dsl::prelude::*;
use streams_dsl::{DriverOptions, TopologyTestDriver};

fn held_bytes(work: impl FnOnce()) -> f64 {
    f64::from(i32::try_from(allocation_counter::measure(work).bytes_current).unwrap())
}

#[test]
fn estimates_are_close_to_the_allocated_bytes() {
    fn ratio<T: Serialize + DeserializeOwned + 'static>(json: &serde_json::Value) -> f64 {
        let (serde, json, mut value) = (Json::<T>::new(), json.to_string(), None);
        let real = held_bytes(|| value = serde.deserialize("", Some(json.as_bytes())).ok());
        f64::from(u32::try_from(serde.heap_bytes(&value.unwrap()).unwrap()).unwrap()) / real
    }
    let map = |len: u32| (0..len).map(|n| (format!("project-{n:08}"), json!(n))).collect();
    let ratios = [
        ratio::<String>(&json!("x".repeat(500))),
        ratio::<Vec<i64>>(&(0..100).collect()),
        ratio::<Vec<(String, Vec<u32>)>>(&(0..30).map(|n| json!([format!("{n:020}"), [1, 2, 3, 4]])).collect()),
        ratio::<BTreeMap<String, i64>>(&map(1)),
        ratio::<BTreeMap<String, i64>>(&map(200)),
        ratio::<HashMap<String, i64>>(&map(200)),
        ratio::<serde_json::Value>(&json!({"a": map(20), "b": [map(1), map(2)]})),
    ];
    assert!(ratios.iter().all(|ratio| (0.55..2.0).contains(ratio)), "{ratios:.2?}");
}

/// Returns the memory that a driver holds after one record for each of 3,000 long keys.
fn held_by(topology: &Topology, limit: impl FnOnce(&mut DriverOptions)) -> f64 {
    let mut options = DriverOptions {
        commit_each: false,
        ..DriverOptions::default()
    };
    limit(&mut options);
    let mut driver = TopologyTestDriver::new(topology, options).unwrap();
    let keys = Vec::from_iter((0..3_000).map(|n| format!("{n:0100}")));
    held_bytes(|| {
        let records = keys.iter().map(|key| (Some(key.as_bytes()), Some(&b"a"[..]), 0));
        driver.pipe_all("in", records).unwrap();
        driver.advance_wall_clock_ms(60_000).unwrap();
    })
}

#[test]
fn a_cache_of_maps_keeps_its_limit() {
    const LIMIT: u32 = 300_000;
    let builder = StreamsBuilder::new();
    let add = |_: &String, value: &String, mut map: BTreeMap<String, [i64; 4]>| {
        map.insert(value.clone(), [1; 4]);
        map
    };
    let maps = Materialized::with(streams_dsl::serdes::Utf8, Json::new());
    let grouped = builder.stream::<String, String>("in").group_by_key();
    let _ = grouped.aggregate(BTreeMap::new, add, maps);
    let topology = builder.build().unwrap();
    let held = |bytes| held_by(&topology, |options| options.settings.cache_bytes = bytes);
    let cached = held(LIMIT as usize) - held(0);
    assert!((0.5..1.25).contains(&(cached / f64::from(LIMIT))), "{cached} bytes");
}

#[test]
fn suppress_keeps_only_the_keys_that_fit() {
    let builder = StreamsBuilder::new();
    let _ = builder
        .table::<String, String>("in")
        .suppress(Suppressed::until_time_limit(DAY));
    let topology = builder.build().unwrap();
    let held = |bytes| held_by(&topology, |options| options.settings.max_uncommitted_bytes = bytes);
    // A key has 100 bytes, and its two entries have more.
    let saved = (held(10 << 20) - held(50_000)) / 3_000.0;
    assert!(saved > 200.0, "{saved} bytes per key");
}
