//! The metadata that a member sends to its group: rack, tags, endpoint and static identity.

use streams_core::kafka::group::{GroupTarget, describe_group};
use streams_tests::local::{Local, Row, expected, stop};

const ROWS: [Row<'_>; 2] = [("a", Some("1"), 10), ("b", Some("1"), 20)];
const MORE: [Row<'_>; 2] = [("a", Some("1"), 30), ("b", Some("1"), 40)];

fn application() -> Local {
    Local::new("identity", &[("in", 1), ("out", 1)], |builder, names| {
        builder
            .stream::<String, String>(names.of("in"))
            .group_by_key()
            .count("counts")
            .to_stream()
            .to(names.of("out"));
    })
}

#[test]
fn group_description_has_member_rack_tags_and_endpoint() {
    let local = application()
        .with("client.rack", "r1")
        .with("client.tag.zone", "a")
        .with("application.server", "127.0.0.1:7171");
    let streams = local.start_running();
    let group = describe_group(&GroupTarget::new(local.kafka().bootstrap(), &local.id)).unwrap();
    let member = &group.members[0];
    assert_eq!(member.rack_id.as_deref(), Some("r1"));
    let tags: Vec<_> = member
        .client_tags
        .iter()
        .map(|tag| (tag.key.as_str(), tag.value.as_str()))
        .collect();
    assert_eq!(tags, [("zone", "a")]);
    let endpoint = member
        .endpoint
        .as_ref()
        .map(|endpoint| (endpoint.host.as_str(), endpoint.port));
    assert_eq!(endpoint, Some(("127.0.0.1", 7171)));
    assert_eq!(member.instance_id, None);
    stop(&streams);
}

/// Test every guarantee: each commits differently, and at-least-once and at-most-once rejoin with a new member id.
#[test]
fn restarted_static_member_keeps_its_tasks_and_exact_counts() {
    for guarantee in ["exactly_once_v2", "at_least_once", "at_most_once"] {
        let local = application()
            .with("group.instance.id", "shop")
            .with_guarantee(guarantee);
        local.produce("in", &ROWS);
        let streams = local.start_running();
        local.wait_lag_0(&streams, "in");
        stop(&streams);
        let group = describe_group(&GroupTarget::new(local.kafka().bootstrap(), &local.id)).unwrap();
        let away = &group.members[0];
        assert_eq!(
            (
                away.instance_id.as_deref(),
                away.member_epoch,
                away.assignment.active.len()
            ),
            (Some("shop-1"), -2, 1),
            "{guarantee}"
        );
        local.produce("in", &MORE);
        let streams = local.start_running();
        local.wait_lag_0(&streams, "in");
        stop(&streams);
        let counts = [("a", "1", 10), ("b", "1", 20), ("a", "2", 30), ("b", "2", 40)];
        assert_eq!(local.counts("out"), expected(&counts), "{guarantee}");
    }
}
