//! Names of stores that would share an entry of the offset metadata.

use streams_core::topology::plan_of;
use streams_dsl::prelude::*;

use crate::common::built;

fn collisions(build: impl FnOnce(&StreamsBuilder)) -> Vec<String> {
    let topology = built(build).with_time_settings(&StreamsConfig::new("app", ""));
    let refusal = plan_of(&topology, "app", &Default::default()).err();
    let refusal = refusal.map(|error| error.to_string()).unwrap_or_default();
    let collisions = refusal.lines().filter(|line| line.contains("would share the entry"));
    collisions.map(str::to_owned).collect()
}

fn hours(b: &StreamsBuilder, topic: &str) -> TimeWindowedKStream<String, i64> {
    let usage = b.stream::<String, i64>(topic);
    usage
        .group_by_key()
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
}

#[test]
fn a_store_named_like_the_commit_count_is_reported() {
    let found = collisions(|b| {
        drop(
            hours(b, "in")
                .emit_strategy(EmitStrategy::OnWindowClose)
                .count("standing"),
        )
    });
    assert!(matches!(&found[..], [only] if only.contains("`standing`")), "{found:?}");
    assert_eq!(collisions(|b| drop(hours(b, "in").count("standing"))), [""; 0]);
}

#[test]
fn a_store_named_like_a_cogroups_input_is_reported_in_the_same_task() {
    for (topic, count) in [("in", 1), ("other", 0)] {
        let found = collisions(|b| {
            let cogroup = b.stream::<String, i64>("in").group_by_key();
            let cogroup = cogroup.cogroup(|_, units, sum: i64| sum + units);
            drop(
                cogroup
                    .windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO))
                    .aggregate(|| 0, "sums"),
            );
            drop(hours(b, topic).count("sums-0"));
        });
        assert_eq!(found.len(), count, "{found:?}");
    }
}

#[test]
fn the_sides_of_a_join_may_share_clocks() {
    let found = collisions(|b| {
        let finals = hours(b, "in")
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts");
        let left = finals.to_stream().select_key(|window, _| window.key.clone());
        let right = b.stream::<String, i64>("other");
        left.outer_join(&right, |_, _, _| 0_i64, JoinWindows::of(HOUR).grace(Duration::ZERO))
            .to("out");
    });
    assert_eq!(found, [""; 0]);
}
