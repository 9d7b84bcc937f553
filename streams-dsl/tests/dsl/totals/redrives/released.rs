//! The dead letters of releases before 0.2.0 name at most the step that lost their record.

use streams_core::dead_letters::{COPY_HEADER, ROUTE_HEADER};

use super::*;

/// Redrives the first dead letter as 0.1.5 would have written it, to an application that has been upgraded since.
fn redrive_released(service: &mut Service, has_operator: bool) {
    let mut letter = service.letters().remove(0);
    let route = letter.headers.last(ROUTE_HEADER).unwrap().value.as_deref().unwrap();
    let route: serde_json::Value = serde_json::from_slice(route).unwrap();
    letter.headers.remove(ROUTE_HEADER);
    if !has_operator {
        letter.headers = Headers::default();
    }
    if let Some(id) = route["route"]["ids"][0].as_str() {
        letter.headers.add("__streams.deduplicated", Some(id.as_bytes()));
    }
    // The driver cannot be upgraded, so the planner gets the offsets of an upgrade, and the copy the driver's pass.
    let (offset, text) = broker_of(&service.driver).committed(&letter.place).unwrap();
    let mut metadata = CommitMetadata::decode(text).unwrap();
    metadata.entries.insert(format!("pass:{RELEASED_PASS}").into(), 1);
    let input = CommittedInput {
        offset: *offset,
        metadata,
        is_at_end: true,
    };
    let mut planner = RedrivePlanner {
        application_id: "app",
        filter: &LetterFilter::default(),
        committed: &[(letter.place.clone(), input)].into(),
        topics: &["in".to_owned()].into(),
        sent: RedriveNotes::default(),
    };
    let mut copy = planner.plan(&letter).unwrap();
    let header = String::from_utf8(
        copy.headers
            .last(COPY_HEADER)
            .unwrap()
            .value
            .as_deref()
            .unwrap()
            .to_vec(),
    )
    .unwrap();
    let header = header.replace(RELEASED_PASS, &route["pass"].to_string());
    copy.headers = Headers::from_iter([(COPY_HEADER, Some(header.as_bytes()))]);
    service.send_copy(&letter, &copy);
}

/// The id of the pass of `app` that an earlier release has started.
const RELEASED_PASS: &str = "155941722770332";

#[test]
fn a_record_is_delivered_if_only_one_branch_can_have_lost_it() {
    type Build = fn(&Stream, Code);
    let chain: Build = |s, code| {
        code.price(&s.drop_duplicates(MINUTE, "seen")).to("out");
    };
    let sibling: Build = |s, code| {
        s.filter(|_, _| true).to("sibling");
        code.price(s).to("out");
    };
    let alike: Build = |s, code| {
        s.map_values(|_, units| *units).to("sibling");
        code.price(s).to("out");
    };
    let named: Build = |s, code| {
        s.map_values(|_, units| *units).to("sibling");
        code.price(s).named("price").to("out");
    };
    let parts: Build = |s, code| {
        code.price(&s.flat_map_values(|_, units| [*units])).to("out");
    };
    let cases = [
        (chain, true, true),
        (chain, false, true),
        (sibling, true, true),
        (sibling, false, false),
        (alike, true, false),
        (named, true, true),
        (parts, true, false),
    ];
    for (at, (build, has_operator, is_delivered)) in cases.into_iter().enumerate() {
        let mut service = Service::start(|_, s| build(s, Code::Broken));
        service.send(100, time(10, 0));
        let before = service.values("sibling");
        service.deploy(|_, s| build(s, Code::Fixed));
        redrive_released(&mut service, has_operator);
        assert_eq!(service.values("sibling"), before, "case {at}");
        assert_eq!(service.values("out").len(), usize::from(is_delivered), "case {at}");
        assert_eq!(service.letters().len(), 2 - usize::from(is_delivered), "case {at}");
    }
}

#[test]
fn a_late_record_reaches_only_its_windows_late_stream() {
    let build = |s: &Stream, reads_late: bool| {
        bill(s, 5, "sibling");
        let windows = hours(s, 0);
        let counts = windows.count("counts");
        if reads_late {
            windows.late(&counts).select_key(|hour, _| hour.key.clone()).to("late");
        }
    };
    let mut service = Service::start(|_, s| build(s, false));
    service.send(0, time(11, 30));
    service.send(100, time(10, 0));
    service.deploy(|_, s| build(s, true));
    service.send(0, time(11, 31));
    redrive_released(&mut service, true);
    service.send(0, time(20, 0));
    assert_eq!([service.values("late"), service.values("sibling")], [[100], [100]]);
}
