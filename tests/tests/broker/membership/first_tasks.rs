//! How soon a member has its first tasks, counted in its own heartbeats: while it waits it sends one every 100 ms.

use streams_testkit::{Kafka, KafkaOptions};

use super::*;

/// Two seconds of heartbeats. A broker whose initial delay is 0 computes an assignment once a second.
const HEARTBEATS: usize = 20;
/// Four seconds: a default broker waits three for more members.
const AFTER_THE_DELAY: usize = 40;

/// Returns the number of heartbeats until the first four tasks are assigned.
fn heartbeats(kafka: &Kafka) -> usize {
    let (app, input) = (unique("soon"), unique("soon-in"));
    kafka.create_topic(&input, 4, &[]).unwrap();
    let proxy = proxy::Proxy::start(kafka.bootstrap());
    let mut through = config(&app, "m1", sums(&app, &input));
    through.target.bootstrap = proxy.address();
    // As an application has it: the coordinator's interval, five seconds.
    through.heartbeat_max_ms = None;
    let mut thread = Thread::join(through);
    let elapsed = thread.until_tasks(4);
    let sent = proxy.frames().iter().filter(|frame| frame.is_request).count();
    println!(
        "first tasks after {sent} heartbeats, {} ms after the start: {:?}",
        elapsed.as_millis(),
        thread.trace
    );
    thread.leave();
    sent
}

#[test]
fn first_tasks_arrive_within_a_few_heartbeats() {
    let sent = heartbeats(broker());
    assert!((2..=HEARTBEATS).contains(&sent), "{sent} heartbeats");
}

#[test]
fn first_tasks_arrive_after_the_default_initial_rebalance_delay() {
    let options = KafkaOptions::own_broker().setting("group.streams.initial.rebalance.delay.ms", "3000");
    let sent = heartbeats(&Kafka::start(options).unwrap());
    assert!((2..=AFTER_THE_DELAY).contains(&sent), "{sent} heartbeats");
}
