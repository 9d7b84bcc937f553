//! The marks of changelogs in the committed offsets stop an instance that has no local state.

use streams_state::ChangelogFacts;

use super::World;
use super::nodes::counting;
use crate::TopicPartition;
use crate::config::ProcessingGuarantee;
use crate::error::ProcessResult;
use crate::runtime::{Effect, Outcome};
use crate::test_driver::facts;

const CHANGELOG: &str = "app-counts-changelog";

/// Starts a process without local state and runs it to the end. Its changelog has the topic id `id`.
fn run(world: &mut World, id: u128, lost_stores: &[&str]) -> ProcessResult {
    world.kill();
    world.start();
    world
        .core()
        .start_ups
        .accept("allow.lost.stores", &lost_stores.join(","));
    while world.run(|_, effect| matches!(effect, Effect::ListChangelogs { .. }))? {
        let log = |partition| {
            let at = TopicPartition::new(CHANGELOG, partition);
            let (topic_id, found) = (Some(id.to_be_bytes()), facts(&world.broker, &at));
            (at, ChangelogFacts { topic_id, ..found })
        };
        let (outcome, now_ms) = (Outcome::Changelogs(vec![log(0), log(1)]), world.now_ms);
        world.core().on_outcome(outcome, now_ms)?;
    }
    Ok(())
}

fn counted(guarantee: ProcessingGuarantee) -> World {
    let mut world = World::new(counting(), 0);
    world.settings.guarantee = guarantee;
    world.feed([("a", 1)]);
    run(&mut world, 1, &[]).unwrap();
    world
}

#[test]
fn rule_2_4c_recreated_changelog_stops_task_without_local_state() {
    use ProcessingGuarantee::{AtLeastOnce, AtMostOnce, ExactlyOnceV2};
    for guarantee in [ExactlyOnceV2, AtLeastOnce, AtMostOnce] {
        let mut world = counted(guarantee);
        run(&mut world, 1, &[]).unwrap();
        let error = run(&mut world, 2, &[]).unwrap_err().to_string();
        assert!(error.contains("app-counts-changelog was deleted"), "{error}");
        assert!(!world.core().stops_application(), "every instance sees it");
    }
}

#[test]
fn rule_2_4d_truncated_changelog_stops_task_unless_loss_is_allowed() {
    let mut world = counted(ProcessingGuarantee::ExactlyOnceV2);
    let log = world.broker.log_mut(&TopicPartition::new(CHANGELOG, 1));
    log.unwrap().truncate(0);
    let error = run(&mut world, 1, &[]).unwrap_err().to_string();
    assert!(error.contains("ends at offset 0, but it reached offset 1"), "{error}");
    assert!(error.contains("`allow.lost.stores=counts`"), "{error}");
    run(&mut world, 1, &["counts"]).unwrap();
    run(&mut world, 1, &[]).unwrap();
}

#[test]
fn an_override_accepts_no_later_loss_of_the_store() {
    let mut world = counted(ProcessingGuarantee::ExactlyOnceV2);
    run(&mut world, 2, &["counts"]).unwrap();
    run(&mut world, 2, &["counts"]).unwrap();
    // Another instance commits without the setting.
    world.feed([("a", 2)]);
    run(&mut world, 2, &[]).unwrap();
    let error = run(&mut world, 3, &["counts"]).unwrap_err().to_string();
    assert!(error.contains("`allow.lost.stores=counts:2`"), "{error}");
    run(&mut world, 3, &["counts:2"]).unwrap();
    run(&mut world, 4, &["counts:2"]).unwrap_err();
}

#[test]
fn rule_2_5_only_damaged_metadata_stops_the_task() {
    let restart_with = |change: fn(&str) -> String| {
        let mut world = counted(ProcessingGuarantee::ExactlyOnceV2);
        for at in [0, 1].map(|partition| TopicPartition::new("in", partition)) {
            let changed = world
                .broker
                .committed(&at)
                .map(|(offset, text)| (*offset, change(text)));
            world.broker.set_committed(&at, changed);
        }
        run(&mut world, 1, &[])
    };
    restart_with(|text| format!("{text}\0")).unwrap();
    restart_with(|_| "another program".to_owned()).unwrap();
    let error = restart_with(|text| format!("{text}?")).unwrap_err().to_string();
    assert!(
        error.contains("damaged metadata") && error.contains("streams restore-offsets"),
        "{error}"
    );
}
