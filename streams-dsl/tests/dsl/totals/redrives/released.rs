//! The dead letters of releases before 0.2.0 name at most the step that lost their record.

use streams_core::codec::RestoreMarks;
use streams_core::dead_letters::{COPY_HEADER, ROUTE_HEADER, keep_released_losses};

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
    metadata.entries.insert(format!("pass:{RELEASED_PASS}").into(), *offset);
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
        tally: &LossTally::default(),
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
const RELEASED_PASS: &str = "-155941722770332";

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

/// Returns the dead letters of the offsets 0 and 1, without routes.
fn released_letters() -> Vec<FailedRecord> {
    let mut service = Service::start(|_, s| Code::Broken.price(s).to("out"));
    service.send(100, time(10, 0));
    service.send(200, time(10, 1));
    let mut letters = service.letters();
    for letter in &mut letters {
        letter.headers.remove(ROUTE_HEADER);
    }
    letters
}

/// Returns the metadata of a release before 0.2.0.
fn released_metadata() -> CommitMetadata {
    CommitMetadata {
        partition_time_ms: Some(5),
        ..CommitMetadata::default()
    }
}

/// Returns the decision on a dead letter after an upgrade that has started from this metadata, and notes what is sent.
fn decide(id: &str, metadata: CommitMetadata, sent: &mut RedriveNotes, letter: &FailedRecord) -> RedriveDecision {
    decide_among(&[], id, metadata, sent, letter)
}

fn decide_among(
    all: &[FailedRecord],
    id: &str,
    mut metadata: CommitMetadata,
    sent: &mut RedriveNotes,
    letter: &FailedRecord,
) -> RedriveDecision {
    let mut tally = LossTally::default();
    all.iter().for_each(|letter| tally.add(letter));
    metadata.entries.insert("pass:now".into(), 1);
    let input = CommittedInput {
        offset: 2,
        metadata,
        is_at_end: true,
    };
    let mut planner = RedrivePlanner {
        application_id: id,
        filter: &LetterFilter::default(),
        committed: &[(letter.place.clone(), input)].into(),
        topics: &["in".to_owned()].into(),
        sent: sent.clone(),
        tally: &tally,
    };
    let decision = planner.plan(letter).err().unwrap_or(SENT);
    *sent = planner.sent;
    decision
}

#[test]
fn a_savepoint_from_before_the_upgrade_lacks_the_records_that_were_lost_before_it() {
    let mut metadata = released_metadata();
    metadata.entries.insert("~drop/0_0/failed".into(), 1);
    keep_released_losses(&mut metadata, "app", 1);
    let marks = RestoreMarks {
        restored_ms: 20,
        saved_ms: 10,
        generation: 0,
    };
    marks.add_to(&mut metadata);
    let mut sent = RedriveNotes::default();
    let letters = released_letters();
    let decisions = letters
        .iter()
        .map(|it| decide_among(&letters, "app", metadata.clone(), &mut sent, it));
    let held_back = RedriveDecision::HeldBack(RedriveObstacle::NoRoute);
    assert_eq!(Vec::from_iter(decisions), [SENT, held_back]);
}

#[test]
fn dead_letters_are_sent_only_if_the_application_has_dropped_as_many_records() {
    let letters = released_letters();
    let held_back = RedriveDecision::HeldBack(RedriveObstacle::Unattributed);
    // A reset has cleared the count, or another application has lost some or all of the records.
    for (reason, dropped, expected) in [("failed", 2, SENT), ("failed", 1, held_back), ("late", 2, held_back)] {
        let mut metadata = released_metadata();
        metadata.entries.insert(format!("~drop/0_0/{reason}").into(), dropped);
        keep_released_losses(&mut metadata, "app", 2);
        let decision = decide_among(&letters, "app", metadata, &mut RedriveNotes::default(), &letters[0]);
        assert_eq!(decision, expected, "{dropped} {reason}");
    }
}

#[test]
fn the_dead_letter_of_a_packed_record_is_sent() {
    let mut letter = released_letters().remove(0);
    // The fourth record of the pack at offset 1.
    letter.offset = 1_000_000_000_000_010_003;
    let mut metadata = released_metadata();
    keep_released_losses(&mut metadata, "app", 2);
    assert_eq!(decide("app", metadata, &mut RedriveNotes::default(), &letter), SENT);
}

#[test]
fn a_dead_letter_in_a_shared_topic_is_sent_for_one_application() {
    let (letter, mut sent) = (released_letters().remove(0), RedriveNotes::default());
    let decisions = ["app", "other", "app"].map(|id| {
        let mut metadata = released_metadata();
        keep_released_losses(&mut metadata, id, 2);
        decide(id, metadata, &mut sent, &letter)
    });
    let obstacle = RedriveObstacle::SentToOtherApplication;
    let expected = [SENT, RedriveDecision::HeldBack(obstacle), RedriveDecision::Sent];
    assert_eq!(decisions, expected);
    assert!(obstacle.is_problem());
}

#[test]
fn a_record_below_a_moved_offset_is_sent_once_however_many_passes_have_lost_it() {
    let build = |_: &StreamsBuilder, s: &Stream| Code::Broken.price(s).to("out");
    let mut first = Service::start(build);
    first.send(100, time(10, 0));
    let letters = [first.letters().remove(0), first.replay(build).letters().remove(0)];
    let mut moved = CommitMetadata::default();
    moved.entries.insert("pass:from".into(), 1);
    let mut sent = RedriveNotes::default();
    // Another application has lost the record too.
    sent.insert("7/0/other", &letters[0].place, 0);
    let decisions = letters.map(|letter| decide("app", moved.clone(), &mut sent, &letter));
    assert_eq!(decisions, [SENT, RedriveDecision::Sent]);
}

#[test]
fn the_drops_of_a_task_account_for_the_letters_of_all_its_inputs() {
    let (mut letters, mut tally) = (released_letters(), LossTally::default());
    letters[1].place = TopicPartition::new("prices", 0);
    letters.iter().for_each(|letter| tally.add(letter));
    let mut metadata = released_metadata();
    keep_released_losses(&mut metadata, "app", 2);
    metadata
        .entries
        .extend([("~drop/0_0/failed".into(), 1), ("pass:now".into(), 1)]);
    let input = CommittedInput {
        offset: 2,
        metadata,
        is_at_end: true,
    };
    let mut planner = RedrivePlanner {
        application_id: "app",
        filter: &LetterFilter::default(),
        committed: &letters.iter().map(|it| (it.place.clone(), input.clone())).collect(),
        topics: &["in".to_owned()].into(),
        sent: RedriveNotes::default(),
        tally: &tally,
    };
    assert_eq!(
        planner.plan(&letters[0]).err(),
        Some(RedriveDecision::HeldBack(RedriveObstacle::Unattributed))
    );
}
