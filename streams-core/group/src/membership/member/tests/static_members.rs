//! Tests members with a static identity, on brokers with and without support for them.

use super::*;

fn static_member() -> Member {
    let config = MemberConfig {
        instance_id: Some("shop-1".into()),
        ..config()
    };
    Member::new(config, 0).unwrap()
}

fn refusal(error_code: i16, message: &str) -> HeartbeatResponse {
    HeartbeatResponse {
        error_code,
        error_message: Some(message.into()),
        ..HeartbeatResponse::default()
    }
}

#[test]
fn a_static_member_says_its_identity_always_and_leaves_to_come_back() {
    let mut member = static_member();
    assert_eq!(heartbeat(&mut member, 0).instance_id.as_deref(), Some("shop-1"));
    member.on_answer(response_with(3, Some(&[0])), 0);
    assert_eq!(heartbeat(&mut member, 200).instance_id.as_deref(), Some("shop-1"));
    let leave = MembershipCommand::Leave {
        shutdown_application: false,
    };
    member.on_command(leave, 300);
    assert_eq!(heartbeat(&mut member, 300).member_epoch, STATIC_LEAVE_EPOCH);
}

#[test]
fn a_static_member_that_stops_the_whole_application_is_not_expected_back() {
    let mut member = static_member();
    heartbeat(&mut member, 0);
    member.on_answer(response_with(3, Some(&[0])), 0);
    let leave = MembershipCommand::Leave {
        shutdown_application: true,
    };
    member.on_command(leave, 300);
    let leave = heartbeat(&mut member, 300);
    assert_eq!((leave.member_epoch, leave.shutdown_application), (LEAVE_EPOCH, true));
}

#[test]
fn brokers_without_static_members_are_joined_without_and_that_is_said() {
    let mut member = static_member();
    heartbeat(&mut member, 0);
    member.on_answer(refusal(42, "Static membership is not yet supported."), 5);
    match event(&mut member) {
        MembershipEvent::Refused { error } => {
            let text = error.to_string();
            assert!(
                text.contains("group.instance.id = `shop-1`") && text.contains("continues as a dynamic member"),
                "{text}"
            );
        }
        other => panic!("{other:?}"),
    }
    let join = heartbeat(&mut member, 5);
    assert_eq!((join.member_epoch, join.instance_id), (JOIN_EPOCH, None));
    member.on_answer(response_with(3, Some(&[0])), 5);
    assert_eq!(assigned(&event(&mut member)), (1, 3, vec![0]));
}

/// The previous member was killed, and the group keeps it until its session times out.
#[test]
fn an_identity_that_is_not_free_yet_is_waited_for() {
    let mut member = static_member();
    let mut now_ms = 0;
    for _ in 0..3 {
        let join = later(&mut member, &mut now_ms);
        assert_eq!(join.member_epoch, JOIN_EPOCH);
        member.on_answer(refusal(111, "Instance id shop-1 is used by member m0."), now_ms);
    }
    assert!(member.pop_event().is_none());
    later(&mut member, &mut now_ms);
    member.on_answer(response_with(3, Some(&[0])), now_ms);
    assert_eq!(assigned(&event(&mut member)), (1, 3, vec![0]));
}
