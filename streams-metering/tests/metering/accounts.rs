//! Pending usage, credits, thresholds and counts.

use serde_json::json;
use streams_metering::inspect::is_conserved;
use streams_metering::*;

use crate::harness::*;

#[test]
fn usage_waits_for_its_subscription_until_the_horizon() {
    let mut service = Service::summing();
    let (early, voided) = (units("early", "01-02", 1), units("voided", "01-06", 10));
    service.send(&early);
    service.send(&voided);
    service.send(&units("covered", "01-07", 100));
    service.send(&correction("1", time("01-08"), &voided, None));
    assert_eq!(service.account().outside_periods.pending, 2);

    service.command("01-09", &subscribe("01-05", per_unit("1")));
    service.pass("02-05T23:59");
    assert_eq!(
        (service.totals(), service.rejects()),
        (vec!["01-05/final 100.00".into()], vec![])
    );
    service.pass("02-06");
    assert_eq!(service.rejects(), [RejectReason::NoSubscription]);
    let counts = service.account().outside_periods;
    assert_eq!(
        (counts.received, counts.voided, counts.rejected, counts.pending),
        (1, 0, 1, 0)
    );
}

#[test]
fn every_event_of_a_period_has_one_outcome() {
    let mut service = Service::subscribed(per_unit("1"));
    for event in [
        units("a", "01-02", 1),
        units("a", "01-03", 1),
        units("a", "01-03", 2),
        units("b", "01-03", 1),
    ] {
        service.send(&event);
    }
    service.send(&event("c", "01-04", json!({})));
    service.send(&correction("1", time("01-05"), &units("b", "01-03", 1), None));
    let counts = service.account().periods[0].counts;
    let outcomes = (counts.billed, counts.duplicate, counts.rejected, counts.voided);
    assert_eq!((counts.received, outcomes), (5, (1, 1, 2, 1)));
    assert!(is_conserved(&counts));
}

#[test]
fn credits_are_drawn_by_priority_and_expiry_and_refunded_by_a_void() {
    let mut service = Service::subscribed(per_unit("1"));
    for (id, priority, expires) in [
        ("last", 2, "01-20"),
        ("second", 1, "03-01"),
        ("first", 1, "02-15"),
        ("first", 1, "02-15"),
    ] {
        let grant = json!({"customer": "acme", "action": "grant", "id": id, "amount": 10, "priority": priority,
            "starts": time("01-01"), "expires": time(expires)});
        service.command("01-01", &grant);
    }
    let used = units("a", "01-02", 15);
    service.send(&used);
    let left = |account: Account| {
        account
            .credits
            .iter()
            .map(|(grant, left)| format!("{} {left}", grant.id))
            .collect::<Vec<_>>()
    };
    assert_eq!(left(service.account()), ["first 0", "second 5.00", "last 10"]);
    service.pass("01-20");
    assert_eq!(service.account().balance, number("5"));
    service.send(&units("b", "01-21", 8));
    service.pass("02-02");
    service.send(&correction("1", time("02-03"), &used, None));
    let amounts = |s: &Statement| format!("{} {} {}", s.total, s.credits, s.due);
    let amounts: Vec<_> = service.read("statements").iter().skip(1).map(amounts).collect();
    assert_eq!(amounts, ["23.00 20.00 3.00", "-15.00 -12.00 -3.00"]);
    assert_eq!((service.account().balance, service.rejects()), (number("12"), vec![]));
}

#[test]
fn each_level_fires_once_per_period() {
    let thresholds = json!([
        {"name": "quota", "meter": "units", "at": {"levels": [10, 20], "then_every": 100}},
        {"name": "spend", "at": {"levels": [50]}},
    ]);
    let mut service = Service::subscribed(plan(json!({"per_unit": 2}), json!({"thresholds": thresholds})));
    let first = units("a", "01-02", 20);
    service.send(&first);
    service.send(&correction("1", time("01-03"), &first, None));
    service.driver.restart().unwrap();
    service.send(&units("b", "01-04", 220));
    service.send(&units("c", "02-04", 10));
    let ids: Vec<_> = service
        .read::<Alert>("alerts")
        .iter()
        .map(|alert| alert.id.replace("-01T00:00:00.000Z", ""))
        .collect();
    let expected = [
        "01/quota/10",
        "01/quota/20",
        "01/quota/120",
        "01/quota/220",
        "01/spend/50",
        "02/quota/10",
    ];
    assert_eq!(ids, expected.map(|id| format!("acme/2026-{id}")));
}

#[test]
fn an_invalid_command_is_rejected_with_its_cause() {
    let with = |path: &str, value: serde_json::Value| {
        let mut command = subscribe("01-01", per_unit("1"));
        *command.pointer_mut(path).unwrap() = value;
        command
    };
    let price = |price| with("/plan/charges/0/price", price);
    let cases = [
        (with("/schedule/zone", "Mars/Olympus".into()), "unknown time zone"),
        (
            with("/schedule/anchor", "2026-01-01T00:00:00+02:00".into()),
            "without an offset",
        ),
        (with("/plan/charges/0/meter", "unit".into()), "use one of [\"units\"]"),
        (with("/customer", "a\nb".into()), "no control characters"),
        (with("/action", "renew".into()), "unknown variant"),
        (price(json!({"per_unit": 0.1})), "in a string"),
        (price(json!({"per_unit": "-1"})), "must not be negative"),
        (price(json!({"per_unit": "1e40"})), "more than 28 digits"),
        (
            price(json!({"graduated": [{"up_to": 5, "unit": 1}]})),
            "without `up_to`",
        ),
        (
            price(json!({"volume": [{"unit": 1}, {"up_to": 5, "unit": 1}]})),
            "out of order",
        ),
        (price(json!({"package": {"size": 0, "price": 1}})), "must be positive"),
        (
            subscribe("01-01", plan(json!({"per_unit": 1}), json!({"floor": 5}))),
            "unknown field",
        ),
        (
            json!({"customer": "acme", "action": "cancel", "at": time("01-01")}),
            "no subscription",
        ),
        (
            json!({"customer": "acme", "action": "rerate", "period": time("01-01"), "plan": per_unit("1")}),
            "no period",
        ),
    ];
    let mut service = Service::summing();
    for (command, cause) in cases {
        service.command("01-01", &command);
        let rejects = service.read::<Reject>("rejects");
        assert!(
            rejects.len() == 1 && rejects[0].message.contains(cause),
            "{cause}: {rejects:?}"
        );
    }
    assert_eq!(service.account().periods, []);
}

#[test]
fn a_long_wait_is_billed_in_many_short_periods() {
    let mut service = Service::new(Metering::new().meter(Meter::sum("units", "units").group_by(["name"])));
    let data = json!({"units": 1, "name": "\u{1}".repeat(250)});
    for hour in 0..300 {
        let at = Time(time("01-01").0 + hour * 3_600_000).to_string();
        service.send(&event(&at, &at, data.clone()));
    }
    let mut hourly = subscribe("01-01", per_unit("1"));
    hourly["schedule"]["unit"] = "hour".into();
    service.command("01-20", &hourly);
    service.pass("01-20");
    assert_eq!(service.rejects(), []);
    assert_eq!(
        service.totals().iter().filter(|total| total.ends_with(" 1.00")).count(),
        300
    );
}

#[test]
fn an_event_that_was_rejected_and_sent_again_can_be_voided() {
    let mut service = Service::summing();
    service.send(&units("a", "01-01", 1));
    for id in 0..20 {
        service.send(&event(&id.to_string(), "02-06", json!({})));
    }
    service.command("02-07", &subscribe("02-07", per_unit("1")));
    let again = units("a", "02-08", 1);
    service.send(&again);
    assert_eq!(service.lines(), ["units 1 1.00"]);
    service.send(&correction("1", time("02-09"), &again, None));
    assert_eq!(service.lines(), [""; 0]);
}

#[test]
fn a_level_follows_its_changes_between_subscriptions() {
    let mut service = Service::new(Metering::new().meter(Meter::level("units", "units").group_by(["pool"])));
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    service.command(
        "01-01",
        &json!({"customer": "acme", "action": "cancel", "at": time("02-01")}),
    );
    for event in [
        units("a", "01-01", 10),
        units("b", "02-02", -7),
        units("c", "03-17", 31),
    ] {
        service.send(&event);
    }
    service.command("03-20", &subscribe("03-01", per_unit("1")));
    service.pass("05-02");
    assert_eq!(
        service.totals(),
        ["01-01/final 10.00", "03-01/final 18.00", "04-01/final 34.00"]
    );
    assert_eq!(service.rejects(), [RejectReason::NoSubscription]);
}

#[test]
fn an_amendment_raises_no_alert_for_the_total_between_its_halves() {
    let price = json!({"volume": [{"up_to": 15, "unit": 10}, {"unit": 5}]});
    let mut service = Service::subscribed(plan(
        price,
        json!({"thresholds": [{"name": "spend", "at": {"levels": [100]}}]}),
    ));
    let first = units("a", "01-02", 1);
    service.send(&first);
    service.send(&units("b", "01-02", 15));
    service.send(&correction("1", time("01-03"), &first, Some(&units("a", "01-02", 2))));
    assert_eq!(
        (service.lines(), service.read::<Alert>("alerts")),
        (vec!["units 17 85.00".into()], vec![])
    );
}
