//! A versioned table takes a row that applies in the future.

use super::*;
use crate::common::pipe;

/// A price's value is `hour * 100 + cents`: it applies from that hour on.
fn by_hour<V: DefaultSerde>(value: fn(&V) -> i64) -> Consumed<String, V> {
    Consumed::default().timestamps_by(move |_, price, _| time(value(price) / 100, 0))
}

fn versions() -> Materialized<String, i64> {
    Materialized::named("versions").versioned(HOUR)
}

fn bill(b: &StreamsBuilder, prices: &KTable<String, i64>) {
    let usage = b.stream::<String, i64>("in");
    usage
        .join_table(prices, |_, units, price| units * (price % 100))
        .to("out");
}

pub(super) const TOPOLOGIES: [fn(&StreamsBuilder); 3] = [
    |b| bill(b, &b.table_with("prices", by_hour(|price| *price), versions())),
    |b| {
        let prices = b.stream_with("prices", by_hour::<Option<i64>>(|price| price.unwrap()));
        bill(b, &prices.filter(|_, _| true).to_table(versions()));
    },
    |b| {
        let prices = b.stream_with("prices", by_hour::<Option<i64>>(|price| price.unwrap()));
        bill(b, &prices.select_key(|key, _| key.clone()).to_table(versions()));
    },
];

#[test]
fn a_price_of_tomorrow_applies_tomorrow() {
    for config in [defaults(), defaults().processing_order(ProcessingOrder::LogTime)] {
        for (at, build) in TOPOLOGIES.into_iter().enumerate() {
            let mut driver = start(&config, build);
            pipe(&mut driver, "prices", "acme", 7_203, time(72, 0));
            pipe(&mut driver, "prices", "acme", 9_605, time(72, 0));
            driver.restart().unwrap();
            pipe(&mut driver, "in", "acme", 7, time(72, 1));
            driver.advance_wall_clock_ms(25 * 60 * MINUTE_MS).unwrap();
            pipe(&mut driver, "in", "acme", 7, time(97, 0));
            assert_eq!(
                (results(&driver), dropped(&driver)),
                (vec![21, 35], vec![]),
                "topology {at}"
            );
        }
    }
}

#[test]
fn a_future_price_delays_and_expires_no_other() {
    let mut driver = start(&defaults(), TOPOLOGIES[0]);
    let write = |driver: &mut TopologyTestDriver| {
        for (key, price) in [("acme", 9_605), ("zeta", 1_003), ("ann", 9_605), ("zeta", 1_204)] {
            pipe(driver, "prices", key, price, time(72, 0));
        }
        pipe(driver, "in", "zeta", 7, time(11, 0));
        pipe(driver, "in", "zeta", 7, time(13, 0));
        Ok(())
    };
    driver.with_backlog(write).unwrap();
    assert_eq!(results(&driver), [21, 28]);
}

#[test]
fn a_table_without_versions_drops_a_future_row() {
    let mut driver = start(&defaults(), |b| {
        bill(b, &b.table_with("prices", by_hour(|price| *price), "latest"));
    });
    pipe(&mut driver, "prices", "acme", 9_605, time(72, 0));
    assert_eq!(dropped_units(&driver), [(DropReason::InvalidTimestamp, 9_605)]);
}

#[test]
fn a_future_row_that_a_step_would_apply_today_is_unreadable() {
    let cases: [fn(&StreamsBuilder, &KTable<String, i64>); 3] = [
        |_, prices| drop(prices.to_stream().to("out")),
        |_, prices| drop(prices.map_values_with(|_, price| *price, "copy").to_stream().to("out")),
        |b, prices| {
            drop(
                prices
                    .join(&b.table::<String, i64>("other"), |_, price, _| *price)
                    .to_stream()
                    .to("out"),
            )
        },
    ];
    for case in cases {
        let build = |b: &StreamsBuilder| case(b, &b.table_with("prices", by_hour(|price| *price), versions()));
        let send = |driver: &mut _| TestInput::<String, i64>::of("prices").pipe(driver, "acme", 9_605, time(72, 0));
        let error = send(&mut start(&defaults(), build)).unwrap_err().to_string();
        assert!(error.contains("scheduled_table"), "{error}");
        let mut driver = start(&with_dead_letters(defaults()), build);
        send(&mut driver).unwrap();
        assert_eq!((results(&driver), dropped(&driver).len()), (vec![], 1));
    }
}

#[test]
fn a_shorter_history_keeps_a_backdated_price() {
    let topology = |history| {
        move |b: &StreamsBuilder| {
            let versions = Materialized::named("versions").versioned(history);
            bill(b, &b.table_with("prices", by_hour(|price| *price), versions));
        }
    };
    let mut driver = start(&defaults(), topology(DAY));
    for (key, price) in [("acme", 1_003), ("zeta", 2_004), ("acme", 1_105)] {
        pipe(&mut driver, "prices", key, price, time(72, 0));
    }
    driver.restart_with(built(topology(HOUR))).unwrap();
    pipe(&mut driver, "in", "acme", 7, time(21, 0));
    assert_eq!(results(&driver), [35]);
}
