//! Unbilled usage, the stream of counted usage, and what `streams-billing` reads.

use serde_json::json;
use streams_dsl::prelude::*;
use streams_metering::inspect::{Memo, SeriesQuery};
use streams_metering::*;

use crate::harness::*;

fn metering() -> Metering {
    Metering::new().meter(Meter::sum("units", "units").group_by(["model"]))
}

fn live() -> Service {
    Service::counting(metering(), ProcessingOrder::LogTime, 2, |_| {})
}

fn of_model(id: &str, at: &str, model: &str) -> serde_json::Value {
    event(id, at, json!({"units": 1, "model": model}))
}

/// Returns the counts at a wall-clock time.
fn problems(service: &mut Service, at: &str) -> String {
    let by_ms = time(at).0 - service.driver.now_ms();
    // The counts are taken before the timers fire.
    for by_ms in [by_ms - 5_000, 5_000] {
        service.driver.advance_wall_clock_ms(by_ms).unwrap();
    }
    let mut counts = service.driver.problems();
    counts.sort_by(|a, b| a.name.cmp(&b.name));
    Vec::from_iter(counts.iter().map(|it| format!("{} {}", it.name, it.count))).join(", ")
}

#[test]
fn unbilled_usage_is_reported_until_it_ends() {
    let mut service = live();
    assert_eq!(problems(&mut service, "01-02"), "");
    for (id, model) in [("a", "large"), ("b", "small"), ("c", "small"), ("a", "other")] {
        service.send(&of_model(id, "01-02", model));
    }
    service.send(&event("d", "01-02", json!({"unit": 1})));
    service.write("usage", time("01-02"), b"not JSON", Headers::empty());
    let counts = "conflicting 1, pending 3, rejected 2";
    assert_eq!(problems(&mut service, "01-02T00:01"), counts);
    service.driver.restart().unwrap();
    assert_eq!(problems(&mut service, "01-02T00:02"), counts);

    let charges = json!([{"meter": "units", "when": {"model": "large"}, "price": {"per_unit": 1}}]);
    let plan = with(per_unit("1"), json!({"charges": charges}));
    service.command("01-02T00:02", &subscribe("01-01", plan));
    service.send(&of_model("e", "01-02T00:02", "large"));
    service.send(&of_model("f", "01-02T00:02", "tiny"));
    assert_eq!(
        problems(&mut service, "01-02T00:03"),
        "conflicting 1, rejected 2, unpriced 3"
    );
    service.command("01-02T00:03", &subscribe("01-01", per_unit("1")));
    assert_eq!(problems(&mut service, "01-03T00:03"), "");
    service.send(&of_model("g", "01-03T00:03", "tiny"));
    service.driver.restart().unwrap();
    assert_eq!(problems(&mut service, "03-01"), "");
    let rejects = service.inspect("acme", |account| account.rejects().unwrap());
    let reasons = Vec::from_iter(rejects.iter().map(|reject| reject.reason));
    assert!(reasons.len() == 2 && reasons.contains(&None) && reasons.contains(&Some(RejectReason::Invalid)));
}

#[test]
fn statement_is_overdue_while_stream_time_stalls() {
    let mut service = Service::counting(metering(), ProcessingOrder::EventTime, 1, |options| {
        options.now_ms = time("01-31").0;
    });
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    service.send(&units("a", "01-30", 5));
    assert_eq!(problems(&mut service, "02-01T01:09"), "");
    assert_eq!(problems(&mut service, "02-01T01:11"), "overdue 1");
    service.send(&units("b", "02-01T01:11", 5));
    assert_eq!(problems(&mut service, "02-01T01:12"), "");
    assert_eq!(service.totals(), ["01-01/final 5.00"]);
}

#[test]
fn counted_usage_follows_voids_and_backdated_commands() {
    let (mut service, voided) = (live(), units("b", "01-20", 7));
    let counted = |service: &mut Service| {
        let shown = |it: CountedUsage| format!("{} {} {}", it.id, &it.period[10..15], it.quantity);
        Vec::from_iter(service.read::<CountedUsage>("counted").into_iter().map(shown))
    };
    service.send(&units("a", "01-05", 5));
    assert_eq!(counted(&mut service), [""; 0]);
    service.command("01-06", &subscribe("01-01", per_unit("1")));
    for event in [&voided, &voided, &units("c", "01-21", 9)] {
        service.send(event);
    }
    service.send(&correction("void", time("01-22"), &voided, None));
    assert_eq!(
        counted(&mut service),
        ["a 01-01 5", "b 01-01 7", "c 01-01 9", "b 01-01 -7"]
    );
    service.command("01-23", &subscribe("01-21", per_unit("2")));
    assert_eq!(counted(&mut service), ["c 01-01 -9", "c 01-21 9"]);
}

#[test]
fn allowance_reports_remaining_quota_and_grant_balance() {
    let thresholds = json!([{"name": "quota", "meter": "units", "at": {"levels": [50, 100]}}]);
    let (mut service, mut memo) = (Service::summing(), Memo::default());
    service.command(
        "01-01",
        &subscribe("01-01", with(per_unit("1"), json!({"thresholds": thresholds}))),
    );
    let mut allowance = |service: &mut Service, at: &str| {
        let found = service.inspect("acme", |account| account.allowance(time(at), &mut memo).unwrap());
        let limit = &found.limits[0];
        format!(
            "{} of {}, {} left; {}",
            limit.used,
            limit.limit,
            limit.remaining,
            found.balance.normalized()
        )
    };
    for used in 1..=40 {
        service.send(&units(&used.to_string(), "01-02", 1));
        assert_eq!(
            allowance(&mut service, "01-03"),
            format!("{used} of 100, {} left; 0", 100 - used)
        );
    }
    let grant = json!({"customer": "acme", "action": "grant", "id": "top-up", "amount": 100, "starts": time("01-04")});
    service.command("01-04", &grant);
    assert_eq!(allowance(&mut service, "01-04"), "40 of 100, 60 left; 100");
    service.send(&units("more", "01-05", 70));
    assert_eq!(allowance(&mut service, "01-05"), "110 of 100, 0 left; 30");
    assert_eq!(allowance(&mut service, "02-01"), "0 of 100, 100 left; 30");
}

#[test]
fn usage_by_day_follows_the_zone_in_any_page_size() {
    for slice_facts in [1, 2, 30_000] {
        let mut service = Service::new(streams_metering::inspect::slice_facts(metering(), slice_facts));
        service.command("01-01", &subscribe("01-01", per_unit("1")));
        let times = ["01-01T22:00", "01-01T23:00", "01-02T22:59", "01-02T23:00", "01-09"];
        for (at, model) in times.iter().flat_map(|at| [(at, "a"), (at, "b")]) {
            service.send(&of_model(&format!("{at}{model}"), at, model));
        }
        service.send(&correction(
            "void",
            time("01-09"),
            &of_model("01-02T23:00a", "01-02T23:00", "a"),
            None,
        ));
        for limit in [1, 2, 3, 100] {
            let mut query = SeriesQuery {
                range: time("01-01T12:00")..time("01-08"),
                intervals: Schedule::new("2000-01-01", "Europe/Berlin", 1, Unit::Day).unwrap(),
                meter: None,
                limit,
                after: None,
            };
            let mut rows = Vec::new();
            while rows.is_empty() || query.after.is_some() {
                let page = service.inspect("acme", |account| account.series(&query).unwrap());
                assert!(page.rows.len() <= limit);
                let shown = page
                    .rows
                    .iter()
                    .map(|it| (it.start.to_string(), &it.group["model"], &it.quantity));
                rows.extend(shown.map(|(start, model, quantity)| format!("{} {model} {quantity}", &start[5..13])));
                query.after = page.next;
            }
            assert_eq!(
                rows,
                [
                    "12-31T23 a 1",
                    "12-31T23 b 1",
                    "01-01T23 a 2",
                    "01-01T23 b 2",
                    "01-02T23 b 1"
                ]
            );
        }
    }
}

#[test]
fn a_statement_and_its_corrections_each_have_their_own_events() {
    let (mut service, voided) = (Service::subscribed(per_unit("1")), units("b", "01-20", 7));
    let others = with(units("x", "01-10", 100), json!({"subject": "other"}));
    for event in [
        &units("a", "01-05", 5),
        &others,
        &units("a", "01-05", 5),
        &units("a", "01-05", 6),
        &voided,
    ] {
        service.send(event);
    }
    service.send(&units("february", "02-02", 1));
    service.write(
        "usage",
        time("02-03"),
        units("late", "01-06", 3).to_string().as_bytes(),
        Headers::empty(),
    );
    service.send(&correction("void", time("02-04"), &voided, None));
    let statements = service.statements();
    let explained = (0..statements.len()).map(|at| {
        let (statement, earlier) = (&statements[at], &statements[..at]);
        let usage = service.inspect("acme", |account| {
            account.explain(statement, earlier, &|_| true).unwrap()
        });
        assert!(usage.len() == 1 && usage[0].is_consistent, "{usage:?}");
        let events = usage[0].events.iter();
        Vec::from_iter(events.map(|it| format!("{}{}", if it.is_reversal { "-" } else { "" }, it.value))).join(" ")
    });
    assert_eq!(Vec::from_iter(explained), ["5 7", "3", "-7"]);

    let (first, next) = service.inspect("acme", |account| account.statements(&[], 2).unwrap());
    let (second, end) = service.inspect("acme", |account| account.statements(&next.clone().unwrap(), 2).unwrap());
    assert!(end.is_none() && first.iter().chain(&second).rev().eq(&statements));
    let has_january = |service: &mut Service| {
        service.inspect("acme", |account| {
            account.statements(&[], 100).unwrap().0.contains(&statements[0])
        })
    };
    service.pass("2027-03-07T00:00:00Z");
    let expired = service.inspect("acme", |account| {
        account.explain(&statements[0], &[], &|_| true).unwrap_err()
    });
    assert!(
        has_january(&mut service) && expired.to_string().contains("--replay"),
        "{expired}"
    );
    service.pass("2027-03-09T00:00:00Z");
    assert!(!has_january(&mut service));
}

#[test]
fn explain_notices_a_wrong_quantity_of_every_kind() {
    let kinds = [Meter::sum, Meter::max, Meter::mean, Meter::distinct, Meter::level];
    for new in kinds {
        let mut service = Service::new(Metering::new().meter(new("units", "units")));
        service.command("01-01", &subscribe("01-01", per_unit("1")));
        service.send(&units("a", "01-05", 5));
        service.send(&units("b", "02-05", 4));
        let changed = subscribe("02-10", plan(json!({"per_unit": 2}), json!({"version": 2})));
        service.command("02-10", &with(changed, json!({"keep_period": true})));
        service.send(&units("c", "02-20", 3));
        service.pass("03-05");
        // A late change of a level also corrects the later period.
        let late = units("late", "01-31T12:00", 2).to_string();
        service.write("usage", time("03-06"), late.as_bytes(), Headers::empty());
        service.pass("03-07");

        let mut february = service.statements().remove(1);
        assert_eq!((february.start, february.lines.len()), (time("02-01"), 2));
        let mut explain = |statement: &Statement| {
            service.inspect("acme", |it| it.explain(statement, &[], &|_| true).unwrap().remove(0))
        };
        let usage = explain(&february);
        assert!(usage.is_consistent && usage.events.len() == 2, "{usage:?}");
        if usage.aggregation == "level" {
            assert_eq!(usage.levels, [(time("02-01"), 5.into()), (time("02-10"), 9.into())]);
        }
        february.lines[0].quantity += &1.into();
        assert!(!explain(&february).is_consistent, "{}", usage.aggregation);
        february.lines.iter_mut().for_each(|line| line.quantity = 0.into());
        assert!(!explain(&february).is_consistent, "{}", usage.aggregation);
    }
}

#[test]
fn a_level_at_any_time_is_the_sum_of_earlier_changes() {
    let mut service = Service::new(Metering::new().horizon(70 * DAY).meter(Meter::level("units", "units")));
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    let (changes, voided) = (
        [("01-05", 10), ("01-20T06:00", -8), ("01-20T18:00", 1), ("02-10", 4)],
        units("void", "01-21", 100),
    );
    for (index, (at, change)) in changes.into_iter().enumerate() {
        service.send(&units(&index.to_string(), at, change));
    }
    service.write("usage", time("02-11"), voided.to_string().as_bytes(), Headers::empty());
    service.send(&correction("1", time("02-12"), &voided, None));
    for at in ["01-01", "01-05", "01-20", "01-20T12:00", "01-25", "02-01", "02-20"] {
        let expected: i64 = changes
            .iter()
            .filter(|change| time(change.0) < time(at))
            .map(|change| change.1)
            .sum();
        let levels = service.inspect("acme", |account| {
            streams_metering::inspect::levels_at(account, time(at), None).unwrap()
        });
        assert_eq!(
            Vec::from_iter(levels.into_iter().map(|row| row.level)),
            [expected.into()],
            "{at}"
        );
    }
}
