//! Tests operator clocks without transactions. Clocks are committed with the offsets, at a different time from when the
//! resulting output is sent.

use std::collections::BTreeMap;

use super::World;
use super::nodes::ordering;
use crate::config::ProcessingGuarantee;

/// Records of one partition in the order of their times.
fn world() -> World {
    let mut world = World::new(ordering(), 1 << 20);
    world.settings.guarantee = ProcessingGuarantee::AtMostOnce;
    world.settings.buffered_records_per_partition = 3;
    world.feed((10..20).map(|at| ("b", at * 10)));
    world.start();
    world
}

/// The operator drops records older than one it has seen. If its clock were behind its sent output, it would let one
/// through, and a window that is emitted on close would be emitted again.
#[test]
fn rule_7_clocks_cover_sent_output_after_any_kill() {
    let mut whole = world();
    whole.run_to_end();
    for cut in 0..=whole.effects {
        let mut world = world();
        world.run(|effects, _| effects == cut).unwrap();
        world.kill();
        world.feed([("b", 185)]);
        world.start();
        world.run_to_end();
        let mut last_ms = BTreeMap::new();
        for (partition, time_ms, _, _) in world.all("out") {
            let before_ms = last_ms.insert(partition, time_ms).unwrap_or(0);
            assert!(
                before_ms <= time_ms,
                "killed before effect {cut}: {time_ms} after {before_ms}"
            );
        }
    }
}
