//! Records that exceed their topic's size limit.

use std::sync::Arc;

use super::World;
use super::nodes::{copy, counting, heedless_counting};
use crate::config::ProcessingGuarantee;
use crate::processor::{ErrorHandlers, LogAndContinue};
use crate::topology::Topology;

/// Returns the size of a batch with a one-byte key and a value of `bytes` bytes.
const fn with_value(bytes: usize) -> usize {
    69 + bytes
}

/// 30 records whose values have one byte, up to the tenth, or two.
fn world(topology: Topology, limits: &[(&'static str, usize)], cache_bytes: usize) -> World {
    let mut world = World::new(topology, cache_bytes);
    world.max_message_bytes = limits.to_vec();
    world.feed((0..30).map(|at| (["a", "b", "c"][at as usize % 3], i64::from(at))));
    world
}

fn resume(dead_letters: Option<&str>) -> Arc<ErrorHandlers> {
    Arc::new(ErrorHandlers {
        production: Arc::new(LogAndContinue),
        processing: Arc::new(LogAndContinue),
        dead_letter_topic: dead_letters.map(Arc::from),
        ..ErrorHandlers::default()
    })
}

fn error(mut world: World) -> (String, World) {
    world.start();
    let error = world.run(|_, _| false).unwrap_err();
    (error.to_string(), world)
}

#[test]
fn rule_4_4_oversized_record_is_rejected_before_send_with_details() {
    let (text, world) = error(world(copy(), &[("out", with_value(1))], 0));
    for words in [
        "MSG_SIZE_TOO_LARGE",
        "71 bytes",
        "topic out accepts at most 70 (max.message.bytes)",
        "its key has 1 bytes and murmur2 hash ",
        "producer.max.request.size",
        "production handler",
        "it was produced from in-",
    ] {
        assert!(text.contains(words), "{words}: {text}");
    }
    let values = world.all("out").into_iter().map(|(.., value)| value.unwrap());
    assert!(values.clone().all(|value| value.len() == 1), "{values:?}");
}

#[test]
fn rule_4_4_a_record_as_large_as_the_limit_is_sent() {
    let mut world = world(copy(), &[("out", with_value(2))], 0);
    world.start();
    world.run_to_end();
    assert_eq!(world.all("out").len(), 30);
}

#[test]
fn rule_4_4_handler_can_drop_oversized_record_and_it_is_counted() {
    let mut world = world(copy(), &[("out", with_value(1))], 0);
    world.handlers = resume(None);
    world.start();
    world.run_to_end();
    assert_eq!(world.all("out").len(), 10);
    let status = world.core().status();
    assert_eq!((status.counters.dropped_records, status.totals.aborts), (20, 0));
}

#[test]
fn rule_4_4_oversized_record_becomes_a_dead_letter() {
    let mut world = world(copy(), &[("out", with_value(1))], 0);
    world.broker.create_topic("dead", 1);
    world.handlers = resume(Some("dead"));
    world.start();
    world.run_to_end();
    assert_eq!((world.all("out").len(), world.all("dead").len()), (10, 20));
    let (_, letter) = world.broker.read_committed("dead").into_iter().next().unwrap();
    let class = letter.headers.iter().next().and_then(|header| header.value.clone());
    assert_eq!(class.as_deref(), Some(&b"RecordTooLargeException"[..]));
}

#[test]
fn rule_4_4_oversized_dead_letter_stops_the_thread() {
    let mut world = world(copy(), &[("out", with_value(1)), ("dead", 100)], 0);
    world.broker.create_topic("dead", 1);
    world.handlers = resume(Some("dead"));
    let (text, _) = error(world);
    assert!(
        text.contains("topic dead accepts at most 100") && text.contains("it is a dead letter"),
        "{text}"
    );
}

#[test]
fn rule_4_4_oversized_changelog_row_always_stops_the_thread() {
    const CHANGELOG: &str = "app-counts-changelog";
    // Uncached, cached, and with a processor that ignores the store's failure.
    for (topology, cache_bytes) in [(counting(), 0), (counting(), 1 << 20), (heedless_counting(), 0)] {
        let limits = [(CHANGELOG, with_value(8) - 1)];
        let mut world = world(topology, &limits, cache_bytes);
        world.handlers = resume(None);
        let (text, world) = error(world);
        for words in [CHANGELOG, "77 bytes", "at most 76", "murmur2", "no handler can skip it"] {
            assert!(text.contains(words), "{words}: {text}");
        }
        assert!(world.all(CHANGELOG).is_empty() && world.all("out").is_empty());
    }
    let mut world = world(counting(), &[(CHANGELOG, with_value(8))], 0);
    world.start();
    world.run_to_end();
    assert_eq!(world.all(CHANGELOG).len(), 30);
}

#[test]
fn rule_4_4_oversized_postponed_row_stops_before_its_results() {
    for cache_bytes in [0, 1 << 20] {
        let mut world = world(counting(), &[("app-counts-changelog", with_value(8) - 1)], cache_bytes);
        world.settings.guarantee = ProcessingGuarantee::AtLeastOnce;
        let (text, world) = error(world);
        assert!(text.contains("no handler can skip it"), "{text}");
        assert!(world.all("out").is_empty());
    }
}

/// If a topic's limit was unknown or has shrunk, the shell learns it from the broker's rejection, and reprocessed
/// records are checked against it before they are sent.
#[test]
fn rule_4_4_limit_learned_from_rejection_applies_on_reprocessing() {
    let mut world = world(copy(), &[], 0);
    world.handlers = resume(None);
    world.start();
    world.run_to(|effect| matches!(effect, crate::runtime::Effect::Flush { .. }));
    let mut topics = crate::topics::Topics::clone(world.core().topics());
    topics.set_max_message_bytes("out", with_value(1));
    world.core().set_topics(Arc::new(topics));
    let now_ms = world.now_ms;
    let refused = super::failure(crate::runtime::FailureClass::Fatal);
    world.core().on_outcome(refused, now_ms).unwrap();
    world.run_to_end();
    assert_eq!(world.all("out").len(), 10);
    assert_eq!(world.core().status().counters.dropped_records, 20);
}

#[test]
fn reconfigured_producer_is_swapped_in_between_transactions() {
    let mut world = world(copy(), &[], 0);
    world.start();
    world.run_to(|effect| matches!(effect, crate::runtime::Effect::CommitTransaction { .. }));
    world.core().renew_producer();
    let now_ms = world.now_ms;
    let process = world.process.as_mut().unwrap();
    process.shell.end_transaction(&mut world.broker, true);
    process.core.on_outcome(crate::runtime::Outcome::Done, now_ms).unwrap();
    world.run_to_end();
    let totals = world.core().status().totals;
    assert_eq!((totals.producers, totals.aborts), (1, 0));
    assert_eq!(world.all("out").len(), 30);
}

#[test]
fn rule_4_4_no_handler_can_drop_an_undeliverable_dead_letter() {
    let mut world = world(copy(), &[], 0);
    world.handlers = resume(Some("dead"));
    world.start();
    // The other guarantees skip no record that the client rejects.
    world.core().settings.guarantee = crate::config::ProcessingGuarantee::AtMostOnce;
    for (topic, may) in [("out", true), ("dead", false)] {
        let at = crate::TopicPartition::new(topic, 0);
        assert_eq!(
            world.core().may_drop(&at, "MSG_SIZE_TOO_LARGE", "").is_ok(),
            may,
            "{topic}"
        );
    }
}
