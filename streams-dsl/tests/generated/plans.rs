//! The order plans and lockfiles of the generated topologies, as 0.1.5 derives them under its edition. Instances of different
//! releases share a group during a rolling deploy, so they must agree on both.

use streams_core::murmur3::hash128;
use streams_core::topology::{InternalTopicDefaults, TopologyLock, describe_order, plan_of};
use streams_dsl::prelude::*;

use super::build;
use super::case::Case;

/// Each line of the file has the digest of this many seeds.
const BLOCK: u64 = 100;

#[test]
fn plans_and_lockfiles_equal_the_released_ones() {
    let (from, to) = super::seeds(super::SAMPLE);
    let released = Vec::from_iter(include_str!("plans.txt").lines());
    for block in from / BLOCK..to.div_ceil(BLOCK).min(100) {
        let seeds = block * BLOCK..(block + 1) * BLOCK;
        let text = String::from_iter(seeds.clone().map(describe));
        let line = format!("{seeds:?} {:032x}", u128::from_be_bytes(hash128(text.as_bytes())));
        assert_eq!(line, released[block as usize]);
    }
}

fn describe(seed: u64) -> String {
    let topology = build::topology(&Case::generate(seed)).unwrap();
    // 0.1.5 did not record these facts.
    let is_added = |line: &str| {
        ["emits", "feeds", "holds", "items.of", "window.advance"]
            .iter()
            .any(|fact| line.starts_with(fact))
    };
    let lock = TopologyLock::of(&topology).unwrap().to_text();
    let mut text = String::from_iter(lock.split_inclusive('\n').filter(|line| !is_added(line)));
    for order in [ProcessingOrder::EventTime, ProcessingOrder::LogTime] {
        let config = StreamsConfig::new("app", "").processing_order(order);
        let topology = topology.clone().with_time_settings(&config);
        match plan_of(&topology, "app", &InternalTopicDefaults::default()) {
            Ok(plan) => text += &describe_order(&topology, &plan),
            Err(_) => text += "refused\n",
        }
    }
    text
}
