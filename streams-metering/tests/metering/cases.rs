//! Plans as they are sold, and senders as they behave. Each case runs in log-time order and in event-time order.

use serde_json::{Value, json};
use streams_core::test_driver::broker_of;
use streams_dsl::prelude::*;
use streams_metering::inspect::{LINES_STORE, LinePage, PERIODS_STORE, drawn_credits, slice_facts};
use streams_metering::*;

use crate::harness::*;

/// A record with the time at which it is written.
pub(crate) type Step<'a> = (&'a str, Value);

/// Returns the usual meter. Many cases have refunds.
pub(crate) fn sum() -> Meter {
    Meter::sum("units", "units").group_by(["model"]).allowing_negative()
}

/// Returns a subscription from 1 April at 1 per unit, with further fields of the plan.
pub(crate) fn april(more: Value) -> Step<'static> {
    ("03-31", subscribe("04-01", plan(json!({"per_unit": 1}), more)))
}

pub(crate) fn priced(price: Value, more: Value) -> Value {
    json!({"charges": [with(json!({"meter": "units", "price": price}), more)]})
}

pub(crate) fn included(units: i64, price: i64) -> Value {
    json!({"graduated": [{"up_to": units, "unit": 0}, {"unit": price}]})
}

pub(crate) fn used(at: &str, amount: i64) -> Step<'_> {
    (at, units(at, at, amount))
}

pub(crate) fn command(action: &str, fields: Value) -> Value {
    with(json!({"customer": "acme", "action": action}), fields)
}

pub(crate) fn cancel(at: &str) -> Value {
    command("cancel", json!({"at": time(at)}))
}

pub(crate) fn grant(starts: &str, amount: i64, more: Value) -> Value {
    command(
        "grant",
        with(json!({"id": starts, "amount": amount, "starts": time(starts)}), more),
    )
}

pub(crate) fn change(at: &str, more: Value) -> Value {
    with(
        subscribe(at, plan(json!({"per_unit": 1}), more)),
        json!({"keep_period": true}),
    )
}

/// Runs the steps, and then lets time pass.
pub(crate) fn run(order: ProcessingOrder, metering: Metering, steps: &[Step<'_>], until: &str) -> Service {
    let mut service = Service::in_order(metering, order);
    for (written, record) in steps {
        let topic = if record.get("action").is_some() {
            "accounts"
        } else {
            "usage"
        };
        // In event-time order, this keeps a late command from being moved back to its effective time.
        if topic == "accounts" {
            service.pass(written);
        }
        service.write(topic, time(written), record.to_string().as_bytes(), Headers::empty());
    }
    service.pass(until);
    service
}

/// Runs the steps in log-time order, with the meter `sum`.
pub(crate) fn live(steps: &[Step<'_>], until: &str) -> Service {
    run(ProcessingOrder::LogTime, Metering::new().meter(sum()), steps, until)
}

/// Returns a pipeline with the meter `sum` that allows a year of backdating.
pub(crate) fn with_backdating() -> Metering {
    Metering::new().meter(sum()).max_backdating(365 * DAY, Time(0))
}

/// Like [`live`], for commands that reach back to expired periods.
pub(crate) fn live_with_backdating(steps: &[Step<'_>], until: &str) -> Service {
    run(ProcessingOrder::LogTime, with_backdating(), steps, until)
}

/// Checks what is due for all final statements and corrections, and that nothing is rejected.
#[track_caller]
pub(crate) fn check(meter: Meter, steps: &[Step<'_>], until: &str, due: &str) -> Service {
    let checked = [ProcessingOrder::EventTime, ProcessingOrder::LogTime].map(|order| {
        let mut service = run(order, Metering::new().meter(meter.clone()), steps, until);
        assert_eq!(service.read::<Reject>("rejects"), [], "{order:?}");
        assert_eq!(service.due(), number(due), "{order:?}");
        crate::calculations::check_all(&mut service);
        service
    });
    checked.into_iter().next_back().unwrap()
}

#[test]
fn late_cancellation_prorates_the_fee() {
    let (call, written) = ("2026-04-16T00:00:01Z", "2026-04-16T00:00:02Z");
    check(
        sum(),
        &[april(json!({"fee": 30})), used(call, 0), (written, cancel("04-16"))],
        "05-10",
        "15",
    );
}

#[test]
fn backdated_cancellation_corrects_the_fee() {
    check(
        sum(),
        &[april(json!({"fee": 30})), ("05-03", cancel("04-16"))],
        "07-02",
        "15",
    );
}

#[test]
fn cancellation_while_paused_withdraws_the_scheduled_resumption() {
    let resume = subscribe("06-01", plan(json!({"per_unit": 1}), json!({"fee": 30})));
    let mut steps = [
        april(json!({"fee": 30})),
        ("04-20", cancel("05-01")),
        ("04-21", resume),
        ("05-10T00:01", cancel("05-10")),
    ];
    check(sum(), &steps, "08-02", "30");
    steps[3].1 = with(cancel("05-01"), json!({"id": "again"}));
    check(sum(), &steps, "08-02", "30");
}

#[test]
fn a_command_without_a_time_applies_when_written_and_once() {
    let cancel = command("cancel", json!({"id": "bye"}));
    let again = with(april(json!({"fee": 30})).1, json!({"at": time("04-21")}));
    let steps = [
        april(json!({"fee": 30})),
        ("04-16", cancel.clone()),
        ("04-21", again),
        ("04-25", cancel),
    ];
    check(sum(), &steps, "05-02", "25");

    let mut service = Service::summing();
    service.command("04-01", &command("cancel", json!({})));
    assert!(service.read::<Reject>("rejects")[0].message.contains("needs an `id`"));
}

#[test]
fn a_kept_period_counts_users_once() {
    let price = priced(json!({"per_unit": 10}), json!({}));
    let logins = |day| (0..3).map(move |user| (day, event(&format!("{day}{user}"), day, json!({"user": user}))));
    let mut steps = Vec::from_iter([april(price.clone())].into_iter().chain(logins("04-05")));
    steps.push(("04-16", change("04-16", with(price, json!({"version": 2})))));
    steps.extend(logins("04-20"));
    check(Meter::distinct("units", "user"), &steps, "05-02", "30");
}

#[test]
fn a_kept_period_keeps_its_cap() {
    let capped = priced(json!({"per_unit": 1}), json!({"adjust": {"cap": 100}}));
    let alert = json!({"thresholds": [{"name": "budget", "at": {"levels": [500]}}]});
    let changed = change("04-16", with(capped.clone(), alert));
    let mut steps = [
        april(capped),
        used("04-05", 500),
        ("04-16", changed),
        used("04-20", 500),
    ];
    check(sum(), &steps, "05-02", "100");
    steps[2].1["keep_period"] = false.into();
    check(sum(), &steps, "05-02", "200");
}

#[test]
fn a_cap_is_not_refunded_after_a_change() {
    let capped = |cap| priced(json!({"per_unit": 1}), json!({"adjust": {"cap": cap}}));
    for (units, due) in [(-200, "100"), (-450, "50"), (500, "150")] {
        let steps = [
            april(capped(100)),
            used("04-05", 500),
            ("04-16", change("04-16", capped(150))),
            used("04-20", units),
        ];
        check(sum(), &steps, "05-02", due);
    }
}

#[test]
fn a_change_leaves_the_other_charges_as_they_are() {
    let charges = |price| {
        json!({"charges": [{"meter": "units", "when": {"model": "a"}, "price": {"per_unit": price}},
        {"meter": "units", "price": included(5, 10)}]})
    };
    let steps = [
        april(charges(1)),
        used("04-01", 10),
        used("04-16", -10),
        ("04-16", change("04-16", charges(2))),
    ];
    check(Meter::level("units", "units").group_by(["model"]), &steps, "05-02", "0");
}

#[test]
fn a_removed_charge_keeps_its_share_of_its_minimum() {
    let least = priced(json!({"per_unit": 1}), json!({"adjust": {"minimum": 100}}));
    check(
        sum(),
        &[april(least), ("04-16", change("04-16", json!({"charges": []})))],
        "05-02",
        "50",
    );
}

#[test]
fn a_re_rating_outlasts_an_earlier_start() {
    let rerate = command(
        "rerate",
        json!({"period": time("04-15"), "plan": per_unit("2"), "apply": true}),
    );
    let start = |at| subscribe(at, per_unit("1"));
    let steps = [
        ("04-10", start("04-10")),
        used("04-12", 7),
        ("05-03", rerate),
        ("05-04", start("04-05")),
    ];
    check(sum(), &steps, "05-05", "14");
}

#[test]
fn command_at_the_start_of_retained_history_bills_nothing_twice() {
    let daily = |at: &str, fee: i64, anchor: &str| {
        let schedule = json!({"anchor": anchor, "zone": "UTC", "unit": "day", "every": 30});
        with(
            subscribe(at, plan(json!({"per_unit": 1}), json!({"fee": fee}))),
            json!({"schedule": schedule}),
        )
    };
    let mut renamed = daily("01-20", 30, "2026-01-16");
    renamed["plan"]["version"] = 2.into();
    let add_on = with(daily("01-01", 0, "2026-01-01"), json!({"subscription": "add-on"}));
    let steps = [
        ("01-01", add_on),
        ("01-16", daily("01-16", 30, "2026-01-16")),
        ("07-01", renamed),
    ];
    let mut service = live_with_backdating(&steps, "07-16");
    assert_eq!(
        (service.due(), service.rejects()),
        (number("180"), vec![RejectReason::Adjusted])
    );
}

#[test]
fn seats_are_tiered_before_proration() {
    let plan = plan(included(5, 10), json!({}));
    check(
        Meter::level("units", "units"),
        &[("04-16", subscribe("04-16", plan)), used("04-16", 10)],
        "05-02",
        "25",
    );
}

#[test]
fn credits_pay_for_what_a_minimum_would_have_covered() {
    let steps = [
        april(json!({"minimum": 100})),
        ("04-02", grant("04-02", 500, json!({}))),
        used("04-10", 150),
    ];
    check(sum(), &steps, "05-02", "0");
}

#[test]
fn late_grant_pays_for_usage_since_its_start() {
    let (call, written) = ("2026-04-10T00:00:01Z", "2026-04-10T00:00:02Z");
    check(
        sum(),
        &[
            april(json!({})),
            used(call, 40),
            (written, grant("04-10", 100, json!({}))),
        ],
        "05-02",
        "0",
    );
}

#[test]
fn credits_pay_for_a_re_rating() {
    let rerate = command(
        "rerate",
        json!({"period": time("04-15"), "plan": per_unit("2"), "apply": true}),
    );
    let steps = [
        april(json!({})),
        ("04-05", grant("04-05", 100, json!({}))),
        used("04-10", 20),
        ("05-03", rerate),
    ];
    assert_eq!(check(sum(), &steps, "05-04", "0").account().balance, number("60"));
}

#[test]
fn expired_credits_do_not_pay_after_a_void() {
    let (first, credit) = (used("04-05", 50), grant("04-01", 50, json!({"expires": time("04-10")})));
    let void = correction("1", time("04-21"), &first.1, None);
    check(
        sum(),
        &[
            april(json!({})),
            ("04-01", credit),
            first,
            used("04-20", 50),
            ("04-21", void),
        ],
        "05-02",
        "50",
    );
}

#[test]
fn credits_do_not_depend_on_arrival() {
    let start = [
        april(priced(included(100, 1), json!({}))),
        ("04-01", grant("04-10", 100, json!({}))),
    ];
    let late = ("04-21", used("04-05", 100).1);
    for events in [[used("04-05", 100), used("04-20", 100)], [used("04-20", 100), late]] {
        check(sum(), &[start.clone(), events].concat(), "05-02", "0");
    }
}

#[test]
fn a_correction_carries_through_to_later_draws() {
    let start = [
        april(json!({})),
        ("04-01", grant("04-01", 100, json!({}))),
        used("05-05", 100),
    ];
    let service = check(
        sum(),
        &[&start[..], &[("06-02", units("late", "04-30", 30))]].concat(),
        "06-03",
        "30",
    );
    let statements = service
        .statements()
        .into_iter()
        .filter(|statement| statement.kind == StatementKind::Correction);
    let shown = statements.map(|statement| format!("{} {} {}", statement.total, statement.credits, statement.due));
    assert_eq!(Vec::from_iter(shown), ["30.00 30.00 0.00", "0.00 -30.00 30.00"]);
}

#[test]
fn yen_do_not_pay_for_dollars() {
    let steps = [
        april(json!({"currency": "JPY"})),
        ("04-02", grant("04-02", 10_000, json!({}))),
        ("04-30", subscribe("05-01", per_unit("1"))),
        used("05-05", 5_000),
    ];
    check(sum(), &steps, "06-02", "5000");
}

#[test]
fn spent_grants_count_towards_no_limit() {
    let hours = Vec::from_iter((0..205).map(|hour| Time(time("04-01").0 + hour * 3_600_000).to_string()));
    let top_ups = hours
        .iter()
        .flat_map(|at| [(&**at, grant(at, 10, json!({}))), used(at, 10)]);
    let steps = Vec::from_iter([april(json!({}))].into_iter().chain(top_ups));
    let mut service = live(&steps, "09-01");
    assert_eq!((service.due(), service.rejects()), (number("0"), vec![]));
    // They have been removed, and their ids are still known.
    service.command("09-01", &steps[1].1);
    assert_eq!(
        (service.account().credits.iter().count(), service.rejects()),
        (0, vec![])
    );
}

#[test]
fn a_period_draws_on_any_number_of_grants() {
    let grants = (0..260).map(|id| ("04-01", grant("04-01", 1, json!({"id": format!("{id:0250}")}))));
    let steps = Vec::from_iter([april(json!({}))].into_iter().chain(grants).chain([used("04-02", 300)]));
    // Small slices also make the parts of a stored row small.
    let metering = slice_facts(Metering::new().meter(sum()), 100);
    let mut service = run(ProcessingOrder::LogTime, metering, &steps, "05-02");
    service.write(
        "usage",
        time("05-03"),
        units("late", "04-03", 5).to_string().as_bytes(),
        Headers::empty(),
    );
    service.pass("05-04");
    assert_eq!((service.due(), service.rejects()), (number("45"), vec![]));
    let id = format!("acme/{}", time("04-01"));
    let period = service.driver.ttl_value::<String, Period>(PERIODS_STORE, &id);
    let drawn = period.unwrap().unwrap().value.drawn;
    assert_eq!((drawn.grants.len(), drawn_credits(&drawn)), (251, number("260")));
}

#[test]
fn a_large_backdated_change_takes_steps_and_keeps_the_order_of_commands() {
    let days = Vec::from_iter((1..=28).map(|day| format!("04-{day:02}")));
    let percentage = |max: i64| priced(json!({"percentage": {"percent": 10, "max": max}}), json!({}));
    let mut steps = vec![april(percentage(5))];
    steps.extend(days.iter().map(|day| used(day, 100)));
    let rerate = json!({"period": time("04-01"), "plan": plan(json!({}), percentage(3))});
    let commands = [
        command("rerate", rerate),
        change("04-01", percentage(7)),
        cancel("04-21"),
    ];
    steps.extend(commands.map(|command| ("05-02", command)));
    for order in [ProcessingOrder::LogTime, ProcessingOrder::EventTime] {
        let metering = slice_facts(Metering::new().meter(sum()), 3);
        let mut service = run(order, metering, &steps, "05-02");
        let mut totals = service.totals();
        assert_eq!(totals.len() == 1, order == ProcessingOrder::LogTime, "{totals:?}");
        service.pass("05-03");
        totals.extend(service.totals());
        let amounts = Vec::from_iter(totals.iter().filter_map(|total| total.rsplit(' ').next()));
        assert_eq!(amounts, ["140.00", "-56.00", "56.00", "-56.00"], "{order:?}");
    }
}

#[test]
fn included_credit_recurs_and_pays_only_usage() {
    let credit = grant("04-01", 20, json!({"scope": "usage", "recurring": true}));
    let steps = [
        april(json!({"fee": 20})),
        ("04-01", credit),
        used("04-05", 5),
        used("05-05", 26),
    ];
    check(sum(), &steps, "05-04", "20");
    check(sum(), &steps, "06-02", "46");
}

#[test]
fn a_revoked_grant_stops_paying() {
    let revoke = |at| command("revoke", json!({"id": "04-01", "at": time(at)}));
    for (at, due) in [("04-10", "7"), ("04-01", "12")] {
        let credit = ("04-01", grant("04-01", 100, json!({})));
        check(
            sum(),
            &[
                april(json!({})),
                credit,
                used("04-05", 5),
                used("04-20", 7),
                ("05-03", revoke(at)),
            ],
            "05-04",
            due,
        );
    }
}

#[test]
fn a_low_balance_raises_one_alert() {
    let credit = ("04-01", grant("04-01", 100, json!({"low_balance": 20})));
    let steps = [
        april(json!({})),
        credit,
        used("04-02", 79),
        used("04-03", 1),
        used("04-04", 5),
    ];
    let alerts = check(sum(), &steps, "05-02", "0").read::<Alert>("alerts");
    let shown = alerts
        .iter()
        .map(|alert| format!("{} {}", alert.id, alert.value.normalized()));
    assert_eq!(
        Vec::from_iter(shown),
        ["acme/2026-04-01T00:00:00.000Z/low_balance/04-01 20"]
    );
}

#[test]
fn levels_accrue_for_alerts() {
    let budget = json!({"thresholds": [{"name": "budget", "at": {"levels": [1000]}}]});
    let start = [
        april(with(priced(json!({"per_unit": 72}), json!({})), budget)),
        used("04-29", 100),
    ];
    let brief = [&start[..], &[used("04-29T01:00", -100)]].concat();
    assert_eq!(
        check(Meter::level("units", "units"), &brief, "05-02", "10").read::<Alert>("alerts"),
        []
    );
    let alerts = check(Meter::level("units", "units"), &start, "05-06", "480").read::<Alert>("alerts");
    let shown = alerts.iter().map(|alert| (alert.start, alert.value.clone()));
    assert_eq!(Vec::from_iter(shown), [(time("05-01"), number("1006.45"))]);
}

#[test]
fn an_add_on_is_a_second_subscription() {
    let add_on = subscribe("04-16", plan(json!(null), json!({"fee": 10, "charges": []})));
    let steps = [
        april(json!({"fee": 30})),
        ("04-16", with(add_on, json!({"subscription": "support"}))),
        used("04-20", 2),
    ];
    let statements = check(sum(), &steps, "05-02", "37").statements();
    assert_eq!(
        statements.last().unwrap().id,
        "acme/2026-04-16T00:00:00.000Z@support/final"
    );
}

#[test]
fn a_pooled_charge_has_one_allowance() {
    let mut steps = vec![april(priced(included(100, 1), json!({"pooled": true})))];
    steps.extend(["a", "b", "c"].map(|model| ("04-05", event(model, "04-05", json!({"model": model, "units": 100})))));
    let lines = check(sum(), &steps, "05-02", "200").statements().pop().unwrap().lines;
    assert_eq!(
        Vec::from_iter(lines.iter().map(|line| line.amount.to_string())),
        ["66.67", "66.67", "66.66"]
    );
    let items = lines[0]
        .items
        .iter()
        .map(|item| format!("{} at {}", item.quantity, item.unit_price));
    assert_eq!(Vec::from_iter(items), ["100 at 0", "200 at 1"]);
}

#[test]
fn a_plan_rounds_to_the_minor_unit() {
    let yen = plan(json!({"per_unit": 1}), json!({"currency": "JPY", "fee": 1000}));
    check(sum(), &[("04-21", subscribe("04-21", yen))], "05-02", "333");
}

#[test]
fn a_charge_that_never_applies_is_reported() {
    let special = json!({"meter": "units", "when": {"model": "large"}, "price": {"per_unit": 10}});
    let steps = [april(
        json!({"charges": [{"meter": "units", "price": {"per_unit": 1}}, special]}),
    )];
    let rejects = live(&steps, "04-02").read::<Reject>("rejects");
    assert!(
        rejects[0].message.contains("charge 2 of the plan can never apply"),
        "{rejects:?}"
    );
}

#[test]
fn the_latest_reading_wins_within_a_millisecond() {
    let reading = |micros: &str, amount| {
        with(
            units(micros, "04-05", amount),
            json!({"time": format!("2026-04-05T00:00:00.000{micros}Z")}),
        )
    };
    let steps = [
        april(json!({})),
        ("04-06", reading("900", 5)),
        ("04-06", reading("100", 100)),
    ];
    check(Meter::latest("units", "units"), &steps, "05-02", "5");
}

#[test]
fn void_applies_within_the_horizon_and_is_rejected_beyond_it() {
    let wrong = used("04-02", 9_000);
    let steps = [
        april(json!({})),
        wrong.clone(),
        used("04-03", 10),
        ("05-08", correction("1", time("05-08"), &wrong.1, None)),
    ];
    for (days, due, rejects) in [(70, "10", vec![]), (35, "9000", vec![RejectReason::TooOld])] {
        let metering = Metering::new().meter(Meter::max("units", "units")).horizon(days * DAY);
        let mut service = run(ProcessingOrder::LogTime, metering, &steps, "05-09");
        assert_eq!((service.due(), service.rejects()), (number(due), rejects));
    }
}

#[test]
fn late_events_share_a_correction_that_needs_no_further_input() {
    let late = (0..200).map(|id| ("05-03", event(&id.to_string(), "04-30", json!({"units": "0.001"}))));
    let steps = Vec::from_iter([april(json!({}))].into_iter().chain(late));
    let mut service = live(&steps, "05-03");
    let waited = std::time::Duration::from_millis(time("05-03T00:01").0.unsigned_abs());
    service.driver.advance_wall_clock_time(waited).unwrap();
    assert_eq!(service.totals(), ["04-01/final 0.00", "04-01/correction-1 0.20"]);
}

#[test]
fn command_before_retained_history_reports_its_adjusted_time() {
    let steps = [april(json!({"fee": 30})), ("09-20", cancel("04-16"))];
    let mut service = live_with_backdating(&steps, "10-02");
    let rejects = service.read::<Reject>("rejects");
    assert!(
        rejects[0].reason == RejectReason::Adjusted && rejects[0].message.contains("before 2026-07-01T00"),
        "{rejects:?}"
    );
    assert_eq!(service.due(), number("90"));
}

/// Bills one unit for each of many lines on both sides of a month's end.
fn many_lines(lines: usize, partitions: i32) {
    let metering = Metering::new().meter(sum());
    let mut service = Service::tuned(metering, ProcessingOrder::LogTime, partitions, |options| {
        (options.settings.cache_bytes, options.commit_each) = (1 << 20, false);
    });
    service.command("03-31", &april(json!({})).1);
    for at in ["04-30", "05-01T00:10"] {
        let ids = Vec::from_iter((0..lines).map(|line| format!("{at}-{line}")));
        let data = |line: usize| json!({"units": 1, "model": format!("{line:0200}")});
        let events = Vec::from_iter(
            ids.iter()
                .enumerate()
                .map(|(line, id)| event(id, at, data(line)).to_string()),
        );
        let records = ids
            .iter()
            .zip(&events)
            .map(|(id, event)| (Some(id.as_bytes()), Some(event.as_bytes()), time(at).0));
        service.driver.pipe_all("usage", records).unwrap();
    }
    service.pass("06-02");
    assert_eq!((service.due(), service.rejects()), ((2 * lines as u64).into(), vec![]));

    let statement = service.statements().pop().unwrap();
    assert_eq!(
        (statement.lines.len(), &statement.lines[0].quantity),
        (1, &(lines as u64).into())
    );
    let pages = (1..=statement.detail_pages).map(|page| format!("{}/{page:06}", statement.id));
    let pages = pages.map(|key| {
        service
            .driver
            .ttl_value::<String, LinePage>(LINES_STORE, &key)
            .unwrap()
            .unwrap()
    });
    assert_eq!(pages.map(|page| page.value.lines.len()).sum::<usize>(), lines);
    let broker = broker_of(&service.driver);
    for (_, record) in broker.topic_names().flat_map(|topic| broker.read_committed(topic)) {
        assert!(record.value.map_or(0, |value| value.len()) < 1_000_000);
    }
}

#[test]
fn every_line_is_billed() {
    many_lines(1_200, 2);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_hundred_thousand_lines_are_billed() {
    many_lines(100_000, 3);
    many_lines(1_200, 100);
}
