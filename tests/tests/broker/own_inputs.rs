//! Only its own inputs close a window on a real broker too, where inputs become quiet by the wall clock.

use streams_dsl::prelude::*;
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, stop};

fn at(hour: i64, minute: i64) -> i64 {
    (hour * 60 + minute) * 60_000
}

/// Joins hourly counts with prices, behind a repartition topic.
fn invoices() -> Local {
    let topics = [("usage", 2), ("prices", 2), ("out", 1)];
    let app = Local::new("own-inputs", &topics, |builder, names| {
        let store = Materialized::named("prices").versioned(DAY);
        let prices: KTable<String, String> = builder.table_with(names.of("prices"), Consumed::default(), store);
        builder
            .stream::<String, String>(names.of("usage"))
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE))
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("hours")
            .values()
            .map(|hour, units| (hour.key.clone(), units.to_string()))
            .left_join_table(&prices, |_, units, _| units.clone())
            .to(names.of("out"));
    });
    app.with("processing.order", "event_time")
        .with("group.protocol", "classic")
}

#[test]
fn a_price_makes_no_delayed_usage_late() {
    let app = invoices();
    let usage = Vec::from_iter((0..=125).map(|minute| ("ann", Some(""), at(7, minute))));
    app.produce_to("usage", 0, &usage[..10]);
    app.produce_to("prices", 0, &[("bob", Some("9"), at(10, 50))]);
    let streams = app.start_running();
    // The price is processed only once the usage counts as quiet.
    app.wait_committed(&streams, "prices", 1);
    app.produce_to("usage", 0, &usage[10..20]);
    app.wait_committed(&streams, "usage", 20);
    stop(&streams);

    app.wipe();
    let streams = app.start_running();
    app.produce_to("usage", 0, &usage[20..]);
    wait_until("two invoices", LIMIT, || Ok(app.rows("out").len() >= 2)).unwrap();
    stop(&streams);
    let units = Vec::from_iter(app.rows("out").into_iter().map(|(_, units, _)| units));
    assert_eq!(units, ["60", "60"]);
}
