//! A replay reads both a record and its copy.

use streams_core::dead_letters::{COPY_HEADER, DELIVERY_HEADER};
use streams_core::test_driver::pipe_to;
use streams_core::topology::replay_options;

use super::*;

/// Prices usage by a table that has no row at first.
fn priced(b: &StreamsBuilder, s: &Stream) {
    s.to("sibling");
    let prices = b.table::<String, i64>("prices");
    let price = |_: &String, units: &i64, price: Option<&i64>| {
        price.map(|price| units * price).ok_or(BoxError::from("no price"))
    };
    s.try_left_join_table(&prices, price).to("out");
}

fn redriven() -> Service {
    let mut service = Service::start(priced);
    service.send(100, time(10, 0));
    pipe(&mut service.driver, "prices", "acme", 3, time(10, 5));
    assert_eq!(service.redrive(), [SENT]);
    assert_eq!(service.values("out"), [300]);
    service
}

#[test]
fn the_copy_makes_up_for_an_original_that_is_lost_again() {
    let [original, copy] = &redriven().driver.read_all("in")[..] else {
        panic!("not two records")
    };
    for restarts in [false, true] {
        let mut replay = Service::start(|_, _| ()).replay(priced);
        replay.sent = redriven().sent;
        let send = |replay: &mut Service, record: &streams_core::test_driver::LogRecord| {
            let (key, value) = (record.key.as_deref(), record.value.as_deref());
            replay
                .driver
                .pipe("in", key, value, record.timestamp_ms, &record.headers)
                .unwrap();
        };
        send(&mut replay, original);
        pipe(&mut replay.driver, "prices", "acme", 3, time(10, 5));
        if restarts {
            replay.driver.restart().unwrap();
        }
        send(&mut replay, copy);
        // A restart forgets the loss, which then needs a redrive of its own.
        assert_eq!(replay.redrive().len(), usize::from(restarts));
        assert_eq!([replay.values("out"), replay.values("sibling")], [[300], [100]]);
        // A pass that starts between the original and both copies takes only the first.
        let last = replay.driver.read_all("in").pop().unwrap();
        let route = last.headers.last(COPY_HEADER).unwrap().value.as_deref().unwrap();
        assert_eq!(
            str::from_utf8(route).unwrap().contains(r#""is_second_copy":true"#),
            restarts
        );
    }
}

#[test]
fn a_dead_letter_from_before_a_reset_is_not_sent() {
    let mut service = Service::start(|_, s| Code::Broken.price(s).to("out"));
    service.send(100, time(10, 0));
    let replay = service.replay(|_, s| s.to("out"));
    let decision = plan(&replay.driver, &mut RedriveNotes::default(), &service.letters()[0]).err();
    assert_eq!(decision, Some(RedriveDecision::HeldBack(RedriveObstacle::Replayed)));
}

#[test]
fn a_copy_is_delivered_after_a_restart() {
    let mut service = Service::start(|_, s| Code::Broken.price(s).to("out"));
    service.send(100, time(10, 0));
    wait_until(&mut service.driver, time(80, 0));
    service.deploy(|_, s| s.to("out"));
    assert_eq!(service.redrive(), [SENT]);
    assert_eq!(service.values("out"), [100]);
}

#[test]
fn an_unreadable_record_and_its_copy_are_one_dead_letter_in_a_replay() {
    let build = |b: &StreamsBuilder, _: &Stream| {
        let consumed = Consumed::default().timestamps_by(|_: &String, _: &i64, _| time(10, 0));
        b.stream_with("other", consumed).to("out");
    };
    let mut service = Service::start(build);
    let garbage = Some(&b"x"[..]);
    service
        .driver
        .pipe("other", garbage, garbage, time(10, 0), Headers::empty())
        .unwrap();
    assert_eq!(service.redrive(), [SENT]);
    let mut replay = service.replay(build);
    for record in service.driver.read_all("other") {
        replay
            .driver
            .pipe("other", garbage, garbage, time(10, 0), &record.headers)
            .unwrap();
    }
    assert_eq!(replay.redrive(), [SENT]);
}

#[test]
fn a_table_gets_the_copy_of_a_row_that_compaction_has_removed() {
    let mut service = Service::start(|_, s| Code::Broken.price(s).to("out"));
    service.send(100, time(10, 0));
    service.redrive();
    let copy = service.driver.read_all("in").pop().unwrap();
    let mut replay = Service::start(|_, _| ()).replay(|_, s| {
        s.to("sibling");
        s.map(|key, units| (key.to_uppercase(), Some(*units)))
            .to_table::<i64>("rows")
            .to_stream()
            .to("out");
    });
    let (key, value) = (copy.key.as_deref(), copy.value.as_deref());
    replay
        .driver
        .pipe("in", key, value, copy.timestamp_ms, &copy.headers)
        .unwrap();
    assert_eq!((replay.values("out"), replay.values("sibling")), (vec![100], vec![]));
}

/// Stores the price 100, which a sibling loses, and then the price 5. The redrive follows both.
fn repriced<R>(build: impl Fn(&Stream) -> R) -> Service {
    let mut service = Service::start(|_, s| (build(s), Code::Broken.price(s).to("sibling")));
    service.send(100, time(10, 0));
    service.send(5, time(10, 1));
    service.deploy(|_, s| (build(s), Code::Fixed.price(s).to("sibling")));
    assert_eq!(service.redrive(), [SENT]);
    assert_eq!(service.values("out"), [5, 100]);
    service
}

#[test]
fn a_table_that_has_had_the_original_skips_the_copy() {
    // The table is in another task, which cannot recognize a copy.
    let build = |s: &Stream| {
        let rows = s.map(|key, units| (key.to_uppercase(), Some(*units)));
        rows.to_table::<i64>("rows").to_stream().to("out");
    };
    assert_eq!(repriced(build).replay(|_, s| build(s)).values("out"), [5, 100]);
}

#[test]
fn the_copy_of_a_compacted_row_does_not_replace_a_newer_one() {
    let build = |s: &Stream| {
        let rows = s.map_values(|_, units| Some(*units));
        rows.to_table::<i64>("rows").to_stream().to("out");
    };
    let mut replay = Service::start(|_, _| ()).replay(|_, s| build(s));
    for record in &repriced(build).driver.read_all("in")[1..] {
        pipe_to(&mut replay.driver, &TopicPartition::new("in", 0), record).unwrap();
    }
    assert_eq!(replay.values("out"), [5]);
}

/// Returns the usage as the rows of a table, with or without a repartition topic before it.
fn rows_of(s: &Stream, is_repartitioned: bool) {
    let rows = match is_repartitioned {
        true => s.map(|key, units| (key.to_uppercase(), Some(*units))),
        false => s.map_values(|_, units| Some(*units)),
    };
    rows.to_table::<i64>("rows").to_stream().to("out");
}

#[test]
fn a_table_that_has_lost_a_row_takes_its_copy_unless_it_has_a_newer_one() {
    for is_repartitioned in [false, true] {
        for (other_ms, expected) in [(time(9, 0), &[5, 100][..]), (time(11, 0), &[5])] {
            let mut service = Service::start(|_, s| rows_of(&Code::Broken.price(s), is_repartitioned));
            service.send(100, time(10, 0));
            service.send(5, other_ms);
            service.deploy(|_, s| rows_of(&Code::Fixed.price(s), is_repartitioned));
            assert_eq!(service.redrive(), [SENT]);
            assert_eq!(service.values("out"), expected, "{is_repartitioned}");
        }
    }
}

#[test]
fn the_last_row_of_a_key_is_redriven_although_its_time_is_older() {
    let mut service = Service::start(|b, _| {
        b.stream::<String, Option<i64>>("prices")
            .to_table::<i64>("rows")
            .to_stream()
            .to("out")
    });
    let mut row = |value: &[u8], time_ms| {
        service
            .driver
            .pipe("prices", Some(b"acme"), Some(value), time_ms, Headers::empty())
            .unwrap();
    };
    row(&3_i64.to_be_bytes(), time(11, 0));
    row(b"x", time(10, 0));
    let letter = service.letters().remove(0);
    let mut copy = plan(&service.driver, &mut service.sent, &letter).unwrap();
    // This stands for a fixed serde.
    copy.value = Some(5_i64.to_be_bytes().into());
    service.send_copy(&letter, &copy);
    assert_eq!(service.values("out"), [3, 5]);
}

/// Bills each hour's usage by a table that follows a repartition topic.
fn priced_after_repartition(b: &StreamsBuilder) {
    let usage = b.stream::<String, i64>("in").select_key(|key, _| key.to_uppercase());
    let price = |_: &String, units: &i64, price: Option<&i64>| match (units, price) {
        (0, _) => Ok(0),
        (_, price) => price.map(|price| units * price).ok_or(BoxError::from("no price")),
    };
    let priced = usage.try_left_join_table(&b.table::<String, i64>("prices"), price);
    priced.to("priced");
    bill(&priced, 0, "out");
}

#[test]
fn a_reprocessing_run_repeats_each_redrive_of_a_repartitioned_record() {
    for config in [defaults(), arrival()].map(with_dead_letters) {
        // `redrives` runs twice: too early, and after the price.
        let run = |notes: &RedriveNotes, redrives: fn(&mut Service)| {
            let mut topology = built(priced_after_repartition);
            replay_options(&mut topology).redrives = notes.clone().into();
            let driver = TopologyTestDriver::new(&topology, DriverOptions::of(&config)).unwrap();
            let sent = RedriveNotes::default();
            let mut service = Service { driver, sent };
            service.send(100, time(10, 0));
            service.send(0, time(10, 1));
            redrives(&mut service);
            pipe(&mut service.driver, "prices", "ACME", 3, time(10, 5));
            redrives(&mut service);
            service.send(0, time(12, 0));
            service
        };
        let mut live = run(&RedriveNotes::default(), |live| assert_eq!(live.redrive(), [SENT]));
        live.letters();
        // This is the fixture of the header.
        let note = live.driver.read_all("dead").pop().unwrap();
        let delivery = note.headers.last(DELIVERY_HEADER).unwrap().value.as_deref().unwrap();
        assert_eq!(delivery, b"11683550705831804545/1800093900000");
        assert_eq!(run(&RedriveNotes::default(), |_| ()).values("priced"), [0; 0]);
        let mut replay = run(&live.sent, |_| ());
        for service in [&mut live, &mut replay] {
            assert_eq!(service.redrive(), []);
            assert_eq!([service.values("priced"), service.values("out")], [[300], [300]]);
        }
    }
}

#[test]
fn a_copy_with_a_malformed_header_is_kept_and_not_processed() {
    let mut service = Service::start(|_, s| s.to("out"));
    let headers = Headers::from_iter([(COPY_HEADER, Some(&b"{}"[..]))]);
    let value = 100_i64.to_be_bytes();
    service
        .driver
        .pipe("in", Some(b"acme"), Some(&value), time(10, 0), &headers)
        .unwrap();
    assert_eq!(service.values("out"), [0; 0]);
    assert_eq!(
        service.redrive(),
        [RedriveDecision::HeldBack(RedriveObstacle::UnreadableRoute)]
    );
}

/// This is the fixture of the header of a copy.
#[test]
fn a_copy_keeps_its_format() {
    let mut service = Service::start(|_, s| {
        let parts = s.flat_map_values(|_, units| [1, *units]).named("parts");
        Code::Broken.price(&parts).to("out");
    });
    service.send(100, time(10, 0));
    let letter = service.letters().remove(0);
    let copy = plan(&service.driver, &mut service.sent, &letter).unwrap();
    let header = copy.headers.last(COPY_HEADER).unwrap().value.as_deref().unwrap();
    // The checksum of the types depends on the compiler's names for them.
    let mut header: serde_json::Value = serde_json::from_slice(header).unwrap();
    header["route"]["resume"]["types"] = 0.into();
    expect_test::expect![[r#"{"application":"app","number":0,"offset":0,"pass":163692094741173,"route":{"ends":[{"at":{"label":"topic out","nth":0,"of":1},"path":0,"via":1263058891}],"resume":{"after":{"label":"parts","nth":0,"of":1},"rows":[{"key":"YWNtZQ==","timestamp_ms":1800093600000,"value":"AAAAAAAAAGQ="}],"types":0},"shape":3679379721}} 163692094741173/0/app"#]].assert_eq(&format!("{header} {}", copy.scope));
}
