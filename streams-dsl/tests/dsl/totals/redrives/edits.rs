//! The topology changes between the loss and the redrive, and with it the generated names.

use super::*;

fn broken() -> Service {
    let mut service = Service::start(|_, s| {
        s.map_values(|_, units| *units).to("sibling");
        Code::Broken.price(s).to("out");
    });
    service.send(100, time(10, 0));
    service
}

#[test]
fn a_route_follows_its_topic_through_edits() {
    let edits: [fn(&StreamsBuilder, &Stream); 4] = [
        // The sibling's step gets the name of the one that failed.
        |_, s| {
            let kept = s.filter(|_, _| true).filter(|_, _| true);
            kept.map_values(|_, units| *units).to("sibling");
            Code::Fixed.price(&kept).to("out");
        },
        |_, s| {
            Code::Fixed.price(s).to("out");
            s.map_values(|_, units| *units).to("sibling");
        },
        |_, s| {
            s.to("sibling");
            s.to("out");
        },
        |_, s| {
            s.to("sibling");
            Code::Fixed.price(s).to("out");
            s.filter(|_, _| true).to("out");
        },
    ];
    for (at, edit) in edits.into_iter().enumerate() {
        let mut service = broken();
        service.deploy(edit);
        assert_eq!(service.redrive(), [SENT], "edit {at}");
        assert_eq!(
            [service.values("out"), service.values("sibling")],
            [[100], [100]],
            "edit {at}"
        );
        assert_eq!(service.redrive(), [], "edit {at}");
    }
}

#[test]
fn a_copy_without_a_way_becomes_a_dead_letter_again() {
    let edits: [fn(&StreamsBuilder, &Stream); 2] = [
        |_, s| {
            s.to("sibling");
        },
        // The split passes it to the branch that has it.
        |_, s| {
            let split = s.split();
            split.branch("first", |_, _| true).to("sibling");
            split.branch("second", |_, _| true).to("out");
        },
    ];
    for edit in edits {
        let mut service = broken();
        service.deploy(edit);
        assert_eq!(service.redrive(), [SENT]);
        let message = service.letters().pop().unwrap().message;
        assert!(message.contains("no safe way to topic out"), "{message}");
        service.deploy(|_, s| {
            s.to("sibling");
            s.to("out");
        });
        assert_eq!(service.redrive(), [SENT]);
        assert_eq!([service.values("out"), service.values("sibling")], [[100], [100]]);
    }
}

#[test]
fn a_copy_that_fails_before_its_branch_keeps_its_route() {
    let build = |code: Code| {
        move |_: &StreamsBuilder, s: &Stream| {
            let checked = code.price(s);
            checked.to("sibling");
            checked.to("out");
        }
    };
    let mut service = broken();
    for code in [Code::Broken, Code::Fixed] {
        service.deploy(build(code));
        assert_eq!(service.redrive(), [SENT]);
    }
    assert_eq!([service.values("out"), service.values("sibling")], [[100], [100]]);
}
