//! How the tasks of a thread share its cache budget.

use super::World;
use super::nodes::counting;

#[test]
fn a_task_can_cache_after_another_has_filled_the_budget() {
    const UPDATES: usize = 60;
    // The first byte of a key selects its partition.
    const HOT_KEY: &str = "a key that is longer than the others";
    let mut world = World::new(counting(), 16_000);
    world.feed((0..300).map(|at| (&*format!("b{at}").leak(), at)));
    world.start();
    world.run_to_end();
    let before = world.all("out").len();
    world.feed([(HOT_KEY, 300); UPDATES]);
    world.run_to_end();
    let written = world.all("out").len() - before;
    assert!((1..UPDATES / 2).contains(&written), "{written} of {UPDATES} updates");
}
