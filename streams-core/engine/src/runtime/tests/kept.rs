//! Tests that in-memory stores are not restored again when a standby is revoked shortly before its task is assigned.

use std::sync::Arc;

use streams_state::StoreSpec;

use super::World;
use super::nodes::counting_in;
use super::standbys::{Pair, TASKS, assign, count};
use crate::runtime::Effect;
use crate::runtime::standby::retained_stores::KEPT_MS;
use crate::topology::Topology;

fn in_memory() -> Topology {
    counting_in(StoreSpec::key_value("counts").in_memory())
}

/// Creates warm standbys with a count of ten per key. Their owner has counted one more and stopped.
fn behind_by_one() -> Pair {
    let mut pair = Pair::counted_by(in_memory);
    pair.active.feed([("a", 100)]);
    pair.process();
    pair.active.kill();
    pair
}

/// Activates the tasks and continues counting. Returns how many records were restored.
fn take_over(world: &mut World) -> u64 {
    assign(world, 9, &TASKS, &[]);
    world.feed([("a", 200), ("b", 201)]);
    world.run_to_end();
    assert_eq!(["a", "b"].map(|key| count(world, key)), ["12", "11"]);
    world.core().status().totals.restored_records
}

#[test]
fn in_memory_standby_store_is_reused_on_prompt_reassignment() {
    let taken_away: [fn(&mut World); 2] = [|warm| assign(warm, 2, &[], &[]), |warm| warm.core().on_lost().unwrap()];
    for take_away in taken_away {
        // The task may be assigned before the restorer has returned the state.
        for is_back in [true, false] {
            behind_by_one().with_warm(|warm| {
                take_away(warm);
                if is_back {
                    warm.run_to_end();
                    warm.now_ms += KEPT_MS / 2;
                } else {
                    let now_ms = warm.now_ms;
                    warm.run_to(|effect| matches!(effect, Effect::Acknowledge { .. }));
                    warm.core().on_outcome(crate::runtime::Outcome::Done, now_ms).unwrap();
                }
                assert_eq!(take_over(warm), 1, "more than the tail was replayed");
            });
        }
    }
}

#[test]
fn retained_store_is_reused_by_another_thread() {
    let mut pair = behind_by_one();
    pair.with_warm(|warm| {
        assign(warm, 2, &[], &[]);
        warm.run_to_end();
    });
    let (other, warm) = (&mut pair.active, &pair.warm);
    (other.disk, other.kept, other.tasks) = (warm.disk.clone(), Arc::clone(&warm.kept), Vec::new());
    other.start();
    assert_eq!(take_over(other), 1);
}

#[test]
fn unclaimed_retained_store_expires_and_is_fully_restored() {
    let mut pair = behind_by_one();
    let logged = pair.active.all("app-counts-changelog").len() as u64;
    pair.with_warm(|warm| {
        assign(warm, 2, &[], &[]);
        for _ in 0..3 {
            warm.run_to_end();
            warm.now_ms += KEPT_MS;
        }
        assert_eq!(take_over(warm), logged);
    });
}
