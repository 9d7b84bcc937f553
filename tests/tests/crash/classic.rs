//! Classic groups under SIGKILLs. Every change runs this on the reference broker, `cargo xtask nightly` on older ones too.

use std::time::Duration;

use streams_core::kafka::group::{GroupTarget, describe_classic_group};
use streams_testkit::wait_until;

use crate::application::LIMIT;
use crate::instances::{Group, Work, stop, wait_running};

const KEYS: usize = 40;
/// Much shorter than the session timeout (45 s), so a recovery within it did not wait for the session.
const AT_ONCE: Duration = Duration::from_secs(25);

fn classic(work: Work, partitions: i32) -> Group {
    Group::new(work, partitions).with("group.protocol", "classic")
}

#[test]
fn killed_instance_regains_its_tasks_immediately_without_reassignment() {
    let group = classic(Work::Count, 4);
    let (mut first, mut second) = (group.start("A"), group.start("B"));
    group.wait_shared(&[2, 2], || group.feed(KEYS));
    let before = group.tasks_of_processes();
    for _ in 0..3 {
        first.kill().unwrap();
        group.feed(KEYS);
        first = group.start("A");
        group.wait_committed(AT_ONCE, &[&first, &second]);
    }
    assert_eq!(group.tasks_of_processes(), before);
    assert_eq!(stop(&mut first) + stop(&mut second), 0, "fenced");
    group.assert_exact();
}

#[test]
fn tasks_of_a_killed_instance_move_after_its_session_expires() {
    let group = classic(Work::Count, 4)
        .with("main.consumer.session.timeout.ms", "6000")
        .with("producer.transaction.timeout.ms", "5000");
    let (mut first, mut second) = (group.start("A"), group.start("B"));
    group.wait_shared(&[2, 2], || group.feed(KEYS));
    first.kill().unwrap();
    group.wait_shared(&[4], || group.feed(KEYS));
    let mut first = group.start("A");
    group.wait_shared(&[2, 2], || group.feed(KEYS));
    // A process that is paused for longer than its session timeout has lost its tasks when it resumes, and logs that.
    second.pause().unwrap();
    group.wait_shared(&[4], || group.feed(KEYS));
    second.resume().unwrap();
    group.wait_shared(&[2, 2], || group.feed(KEYS));
    group.wait_committed(LIMIT, &[&first, &second]);
    stop(&mut first);
    stop(&mut second);
    group.assert_exact();
}

#[test]
fn rule_6_2_fewer_threads_after_kill_get_all_tasks_immediately() {
    let group = classic(Work::Count, 3).with("num.stream.threads", "3");
    let mut first = group.start("A");
    group.wait_shared(&[1, 1, 1], || group.feed(KEYS));
    first.kill().unwrap();
    group.feed(KEYS);
    let group = group.with("num.stream.threads", "1");
    let mut again = group.start("A");
    group.wait_committed(AT_ONCE, &[&again]);
    stop(&mut again);
    group.assert_exact();
}

#[test]
fn standby_takes_over_the_task_of_a_killed_instance() {
    let group = classic(Work::Warm, 2)
        .with("num.standby.replicas", "1")
        .with("main.consumer.session.timeout.ms", "6000")
        .with("producer.transaction.timeout.ms", "3000");
    let mut first = group.start("A");
    group.feed(5_000);
    group.wait_committed(LIMIT, &[&first]);
    let mut second = group.start("B");
    group.wait_shared(&[1, 1], || group.feed(KEYS));
    second
        .wait_for_line(LIMIT, |line| line.contains("standby store caught up"))
        .unwrap();
    first.kill().unwrap();
    group.wait_shared(&[2], || group.feed(KEYS));
    group.wait_committed(LIMIT, &[&second]);
    let lines = second.lines();
    assert!(
        lines
            .iter()
            .any(|line| line.contains("promoting the standby task to active")),
        "{}",
        lines.join("\n")
    );
    stop(&mut second);
    group.assert_exact();
}

/// Under `auto`, after a broker upgrade: a member of the classic group is paused until its session expires, and the
/// next member to join converts it to a streams group.
#[test]
fn a_paused_member_follows_its_group_to_streams_groups() {
    let group = classic(Work::Count, 4)
        .with("main.consumer.session.timeout.ms", "6000")
        .with("producer.transaction.timeout.ms", "5000");
    let mut before = group.start("A");
    group.wait_shared(&[4], || group.feed(KEYS));
    let group = group.with("group.protocol", "auto");
    let mut away = group.start("B");
    away.wait_for_line(LIMIT, |line| line.contains("using the classic group protocol"))
        .unwrap();
    group.feed(KEYS);
    wait_running(&mut away, LIMIT);
    stop(&mut before);
    group.wait_committed(LIMIT, &[&away]);
    away.pause().unwrap();
    let target = GroupTarget::new(group.kafka.bootstrap(), &group.id);
    wait_until("the end of the session", LIMIT, || {
        Ok(describe_classic_group(&target).unwrap().state == "Empty")
    })
    .unwrap();
    let mut after = group.start("C");
    group.wait_shared(&[4], || group.feed(KEYS));
    away.resume().unwrap();
    group.wait_shared(&[2, 2], || group.feed(KEYS));
    group.wait_committed(LIMIT, &[&away, &after]);
    stop(&mut away);
    stop(&mut after);
    group.assert_exact();
}

/// The other two guarantees both rejoin with the same identity, which the coordinator fences.
#[test]
fn killed_non_transactional_instance_restarts_without_waiting() {
    for (guarantee, order) in [("at_least_once", "event_time"), ("at_most_once", "arrival")] {
        let group = classic(Work::Count, 2).with("processing.guarantee", guarantee);
        let group = group.with("processing.order", order);
        let mut first = group.start("A");
        group.feed(KEYS);
        group.wait_committed(LIMIT, &[&first]);
        first.kill().unwrap();
        group.feed(KEYS);
        let mut again = group.start("A");
        wait_running(&mut again, AT_ONCE);
        group.wait_committed(AT_ONCE, &[&again]);
        stop(&mut again);
    }
}
