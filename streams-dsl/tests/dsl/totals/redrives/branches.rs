//! After a fix and a redrive, every output is that of a run in which nothing failed.

use std::sync::atomic::{AtomicUsize, Ordering};

use super::*;

const OUTPUTS: [&str; 2] = ["out", "sibling"];

fn outputs(service: &Service) -> [Vec<i64>; 2] {
    OUTPUTS.map(|topic| service.values(topic))
}

/// Checks a redrive before the fix, one after it, and a replay of the input with all their copies.
#[track_caller]
fn check<R>(build: impl Fn(&StreamsBuilder, &Stream, Code) -> R) {
    let send = |service: &mut Service| {
        for (units, minute) in [(7, 10), (47, 20), (440, 30)] {
            service.send(units, time(10, minute));
        }
    };
    let close = |service: &mut Service| service.send(0, time(20, 0));
    let mut undisturbed = Service::start(|b, s| build(b, s, Code::Fixed));
    send(&mut undisturbed);
    close(&mut undisturbed);

    let mut service = Service::start(|b, s| build(b, s, Code::Broken));
    send(&mut service);
    let before = outputs(&service);
    let decisions = service.redrive();
    assert!(
        !decisions.is_empty() && decisions.iter().all(|it| *it == SENT),
        "{decisions:?}"
    );
    assert_eq!(outputs(&service), before, "the records are lost again");

    service.deploy(|b, s| build(b, s, Code::Fixed));
    let decisions = service.redrive();
    assert!(
        !decisions.is_empty() && decisions.iter().all(|it| *it == SENT),
        "{decisions:?}"
    );
    assert_eq!(service.redrive(), []);
    close(&mut service);
    assert_eq!(outputs(&service), outputs(&undisturbed));
    for record in OUTPUTS.into_iter().flat_map(|topic| service.driver.read_all(topic)) {
        assert!(
            !format!("{:?}", record.headers).contains("__streams.redrive"),
            "{record:?}"
        );
    }

    let mut replay = service.replay(|b, s| build(b, s, Code::Fixed));
    assert_eq!(outputs(&replay), outputs(&undisturbed), "the replay");
    assert_eq!(replay.letters(), []);
}

/// Splits 47 into 7 and 40, and 440 into 400, 20 and 20.
fn split(units: i64) -> Vec<i64> {
    match units {
        440 => vec![400, 20, 20],
        _ => vec![units % 10, units - units % 10],
    }
}

#[test]
fn siblings_before_and_after_the_failing_branch() {
    check(|_, s, code| {
        bill(s, 0, "sibling");
        bill(&code.price(s), 0, "out");
        s.to("sibling");
    });
}

#[test]
fn a_loss_before_and_one_after_a_repartition_topic() {
    check(|_, s, code| {
        s.to("sibling");
        let moved = code.price(s).repartition_with(Repartitioned::named("moved"));
        bill(&moved, 0, "out");
    });
    check(|_, s, code| {
        let moved = s.repartition_with(Repartitioned::named("moved"));
        bill(&moved, 0, "sibling");
        bill(&code.price(&moved), 0, "out");
    });
}

#[test]
fn one_record_lost_in_two_places() {
    check(|_, s, code| {
        code.price(s).to("out");
        code.price(&s.filter(|_, units| *units != 47)).to("sibling");
        s.filter(|_, units| *units == 47).to("sibling");
    });
}

#[test]
fn one_of_two_branches_that_are_merged() {
    check(|_, s, code| {
        let small = s.map_values(|_, units| units % 9);
        bill(&code.price(&small.merge(&s.map_values(|_, units| *units))), 0, "out");
    });
}

#[test]
fn parts_of_a_record_whose_order_varies() {
    check(|_, s, code| {
        let parts = s.flat_map_values(move |_, units| {
            let mut parts = split(*units);
            if code == Code::Fixed {
                parts.reverse();
            }
            parts
        });
        parts.to("sibling");
        code.price(&parts).to("out");
    });
}

#[test]
fn parts_that_are_lost_in_different_branches() {
    check(|_, s, code| {
        let parts = s.flat_map_values(|_, units| split(*units));
        code.price(&parts.filter(|_, units| *units == 400)).to("sibling");
        code.price(&parts.filter(|_, units| *units != 400)).to("out");
    });
}

#[test]
fn a_part_that_has_a_serde_only_further_down() {
    struct Line(i64);
    check(|_, s, code| {
        let lines = s.flat_map_values(|_, units| split(*units).into_iter().map(Line));
        code.price(&lines.map_values(|_, line| line.0)).to("out");
    });
}

#[test]
fn a_deduplication_before_or_after_the_parts() {
    fn unique(stream: &Stream) -> Stream {
        stream.drop_duplicates_by(DuplicatesWithin::of(HOUR).per_key(), |_, units| *units, "seen")
    }
    check(|_, s, code| {
        let unique = unique(s);
        unique.to("sibling");
        code.price(&unique.flat_map_values(|_, units| split(*units))).to("out");
    });
    check(|_, s, code| {
        let unique = unique(&s.flat_map_values(|_, units| split(*units)));
        unique.to("sibling");
        code.price(&unique).to("out");
    });
}

#[test]
fn a_part_without_a_serde_that_a_deduplication_identifies() {
    // No topic has this type.
    check(|_, s, code| {
        let lines = s.flat_map_values(|_, units| split(*units).into_iter().map(|part| part as i32));
        let unique = lines.drop_duplicates_by(DuplicatesWithin::of(HOUR).per_key(), |_, line| *line, "seen");
        unique
            .try_map_values(move |_, line| code.check((*line).into()))
            .to("out");
    });
}

/// Forwards each key's running total.
struct RunningTotal;

impl Processor<String, i64, String, i64> for RunningTotal {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let totals = cx.key_value_store::<String, i64>("totals")?;
        let total = totals.get(cx, record.key)?.map_or(0, |row| row.value) + record.value;
        totals.put(cx, record.key, Some(total), record)?;
        Ok(cx.forward(record.with_value(&total))?)
    }
}

#[test]
fn a_store_upstream() {
    fn build(b: &StreamsBuilder, s: &Stream, code: Code, connect: Connect) {
        b.add_state_store(Stores::key_value::<String, i64>("totals"));
        let totals = s.process_with(|| RunningTotal, connect);
        totals.to("sibling");
        code.price(&totals).to("out");
    }
    check(|b, s, code| build(b, s, code, Connect::stores(["totals"])));
    check(|b, s, code| build(b, s, code, Connect::stores(["totals"]).with_max_delay(Duration::ZERO)));
}

/// Forwards each part of a record, and fails for the large ones.
struct Splitter(Code);

impl Processor<String, i64, String, i64> for Splitter {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        for part in split(*record.value) {
            cx.forward(record.with_value(&self.0.check(part)?))?;
        }
        Ok(())
    }
}

#[test]
fn one_of_the_results_of_a_processor() {
    check(|_, s, code| code.price(&s.process(|| Splitter(Code::Fixed))).to("out"));
}

#[test]
fn a_processor_that_fails_after_a_result_is_held_back() {
    let mut service = Service::start(|_, s| s.process(|| Splitter(Code::Broken)).to("out"));
    service.send(47, time(10, 0));
    service.send(440, time(10, 0));
    let partly = RedriveDecision::HeldBack(RedriveObstacle::PartlyProcessed);
    assert_eq!(service.redrive(), [partly, SENT]);
    assert_eq!(service.values("out"), [7]);
}

#[test]
fn one_pair_of_a_stream_join() {
    check(|_, s, code| {
        let (small, large) = (s.filter(|_, units| *units < 400), s.filter(|_, units| *units >= 400));
        let pairs = small.join(&large, |_, small, _| *small, JoinWindows::of(HOUR).grace(MINUTE));
        code.price(&pairs).to("out");
    });
}

#[test]
fn an_aggregator_that_fails_in_only_some_hopping_windows() {
    check(|_, s, code| {
        let windows = TimeWindows::of(HOUR).advance_by(15 * MINUTE).grace(HOUR);
        let grouped = s
            .group_by_key()
            .windowed_by(windows)
            .emit_strategy(EmitStrategy::OnWindowClose);
        let add = move |_: &String, units: &i64, sum: i64| {
            assert!(code == Code::Fixed || sum == 0 || *units == 0, "no second record");
            sum + units
        };
        units(&grouped.aggregate(|| 0, add, "sums")).to("out");
    });
}

#[test]
fn the_call_of_a_sibling_is_not_made_again() {
    static CHARGES: AtomicUsize = AtomicUsize::new(0);
    let build = |code: Code| {
        move |_: &StreamsBuilder, s: &Stream| {
            let charge = |_, units: i64, _| {
                CHARGES.fetch_add(1, Ordering::Relaxed);
                std::future::ready(Ok::<_, BoxError>(units))
            };
            s.map_async(AsyncCalls::named("charge"), charge).to("sibling");
            let price = move |_, units, _| std::future::ready(code.check(units));
            s.map_async(AsyncCalls::named("price"), price).to("out");
        }
    };
    let mut service = Service::start(build(Code::Broken));
    service.send(100, time(10, 0));
    wait_until(&mut service.driver, time(73, 0));
    service.deploy(build(Code::Fixed));
    assert_eq!(service.redrive(), [SENT]);
    assert_eq!(outputs(&service), [[100], [100]]);
    assert_eq!(CHARGES.load(Ordering::Relaxed), 1);
    assert_eq!(outputs(&service.replay(build(Code::Fixed))), [[100], [100]]);
    assert_eq!(
        CHARGES.load(Ordering::Relaxed),
        2,
        "the replay calls for the original only"
    );
}

#[test]
fn a_record_that_a_bad_records_stream_has_written_is_redriven_to_its_branch() {
    let build = |s: &Stream, code: Code| {
        s.to("sibling");
        code.price(s).to("out");
        s.bad_records().to("dead");
    };
    let mut service = Service::start(|_, s| build(s, Code::Broken));
    service.send(100, time(10, 0));
    service.deploy(|_, s| build(s, Code::Fixed));
    assert_eq!(service.redrive(), [SENT]);
    let replay = service.replay(|_, s| build(s, Code::Fixed));
    for service in [service, replay] {
        assert_eq!([service.values("out"), service.values("sibling")], [[100], [100]]);
    }
}

#[test]
fn a_bad_record_has_no_route_with_data_that_its_stream_cannot_remove() {
    let mut service = Service::start(|_, s| {
        let parts = s.flat_map_values(|_, units| [1, *units]);
        Code::Broken.price(&parts).to("out");
        s.bad_records().to("dead");
    });
    service.send(100, time(10, 0));
    assert!(service.letters()[0].headers.last("__streams.errors.route").is_none());
    assert!(!service.redrive().contains(&SENT));
}
