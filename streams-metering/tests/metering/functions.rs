//! Decimals, prices, schedules and levels, without a topology.

use serde_json::json;
use streams_metering::inspect::{
    allocate, crossed_levels, item_amount, period_boundary, price_difference, share_in_days,
};
use streams_metering::*;

use crate::harness::{number, time};

#[test]
fn rounding_follows_its_mode_on_both_sides_of_zero() {
    use RoundingMode::*;
    let cases = [
        ("2.345", 2, ["2.35", "2.34", "2.35", "2.34"]),
        ("-2.355", 2, ["-2.36", "-2.36", "-2.35", "-2.36"]),
        ("-0.001", 2, ["0.00", "0.00", "0.00", "-0.01"]),
        ("7", 1, ["7.0"; 4]),
        ("50", -2, ["100", "0", "100", "0"]),
    ];
    for (value, places, expected) in cases {
        let rounded = [HalfAway, HalfEven, Ceil, Floor].map(|mode| number(value).round(Rounding::new(mode, places)));
        assert_eq!(rounded.map(|value| value.to_string()), expected, "{value}");
    }
    assert_eq!(
        number("2").divide(&number("-0.3"), Rounding::CENTS),
        Ok(number("-6.67"))
    );
    assert!(number("2").divide(&number("0"), Rounding::CENTS).is_err());
}

#[test]
fn allocated_parts_add_up_and_round_within_one_unit() {
    let mut random = fastrand::Rng::with_seed(7);
    for _ in 0..500 {
        let amount = Decimal::from(random.i64(-9_999..9_999)).percent(&1.into());
        let weights: Vec<Decimal> = (0..random.usize(1..6))
            .map(|at| random.i64(i64::from(at == 0)..9).into())
            .collect();
        let parts = allocate(&amount, &weights, 2).unwrap();
        assert_eq!(parts.iter().sum::<Decimal>(), amount);
        let total: Decimal = weights.iter().sum();
        for (part, weight) in parts.iter().zip(&weights) {
            let error = &(part * &total) - &(&amount * weight);
            assert!(
                (-&error).max(error) < total.percent(&1.into()),
                "{amount} {weights:?} {parts:?}"
            );
        }
    }
    assert_eq!(
        allocate(&number("4"), &[1.into(), 1.into(), 1.into()], 0),
        Ok(vec![2.into(), 1.into(), 1.into()])
    );
    assert!(allocate(&number("1"), &[0.into()], 2).is_err());
    assert!(allocate(&number("0.001"), &[1.into()], 2).is_err());
}

#[test]
fn each_model_prices_its_boundaries() {
    let tiers = json!([{"up_to": 4, "unit": 3, "flat": 1}, {"unit": 2, "flat": 10}]);
    let blocks = json!([{"size": 2, "max_blocks": 2, "price": 5}, {"size": 10, "price": 7}]);
    let cases = [
        (json!({"graduated": tiers}), ["-2", "1", "13", "24"]),
        (json!({"volume": tiers}), ["-2", "1", "13", "19"]),
        (
            json!({"package": {"size": 3, "price": 5, "free": 1}}),
            ["0", "0", "5", "10"],
        ),
        (json!({"graduated_blocks": blocks}), ["0", "0", "10", "17"]),
        (json!({"volume_blocks": blocks}), ["0", "0", "10", "7"]),
    ];
    for (json, expected) in cases {
        let price: Price = serde_json::from_value(json).unwrap();
        let quantities = ["-1", "0", "4", "4.5"].map(|units| Quantity::of(number(units)));
        let amounts = quantities.each_ref().map(|quantity| price.amount(quantity).unwrap());
        assert_eq!(amounts, expected.map(number), "{price:?}");
        let items = price_difference(&price, &quantities[2], &quantities[3]).unwrap();
        let change: Decimal = items.iter().map(item_amount).collect::<Vec<_>>().iter().sum();
        assert_eq!(change, &amounts[3] - &amounts[2], "{price:?}");
    }
    assert!(
        Price::Volume(vec![Tier::up_to(4, 1.into())])
            .amount(&Quantity::of(5))
            .is_err()
    );
}

#[test]
fn boundaries_are_computed_from_the_anchor_in_local_time() {
    let boundaries = |anchor, zone, unit| {
        let schedule = Schedule::new(anchor, zone, 1, unit).unwrap();
        [-1, 1, 2, 4].map(|index| period_boundary(&schedule, index).to_string()[..16].to_owned())
    };
    let expected = [
        "2027-02-28T00:00",
        "2029-02-28T00:00",
        "2030-02-28T00:00",
        "2032-02-29T00:00",
    ];
    assert_eq!(boundaries("2028-02-29", "UTC", Unit::Year), expected);
    let expected = [
        "2026-05-30T18:15",
        "2026-11-29T18:15",
        "2027-02-27T18:15",
        "2027-08-30T18:15",
    ];
    assert_eq!(boundaries("2026-08-31", "+05:45", Unit::Quarter), expected);
    // 02:30 does not exist in Berlin on 29 March.
    let expected = [
        "2026-03-27T01:30",
        "2026-03-29T01:30",
        "2026-03-30T00:30",
        "2026-04-01T00:30",
    ];
    assert_eq!(boundaries("2026-03-28T02:30", "Europe/Berlin", Unit::Day), expected);
    let expected = [
        "2026-10-24T22:00",
        "2026-10-25T00:00",
        "2026-10-25T01:00",
        "2026-10-25T03:00",
    ];
    assert_eq!(boundaries("2026-10-25T01:00", "Europe/Berlin", Unit::Hour), expected);
    for zone in ["", "Nowhere", "UTC+3", "+99:00", "Etc/Unknown"] {
        assert!(zone.parse::<Zone>().is_err(), "{zone}");
    }
}

#[test]
fn every_time_is_in_its_period() {
    let mut random = fastrand::Rng::with_seed(11);
    let units = [
        Unit::Hour,
        Unit::Day,
        Unit::Week,
        Unit::Month,
        Unit::Quarter,
        Unit::Year,
    ];
    for _ in 0..2_000 {
        // Samoa skipped 30 December 2011.
        let zone = random
            .choice(["Pacific/Apia", "America/Sao_Paulo", "Australia/Lord_Howe", "-03:30"])
            .unwrap();
        let every = random.choice([1, 1, 7, 1_000]).unwrap();
        let schedule = Schedule::new("2011-10-31", zone, every, random.choice(units).unwrap()).unwrap();
        let near = time("2011-12-30T12:00:00Z").0 + random.i64(-200_000_000..200_000_000);
        let at = Time(if random.bool() {
            near
        } else {
            random.i64(0..253_370_764_800_000)
        });
        assert!(schedule.period_of(at).contains(&at), "{schedule:?} {at}");
    }
}

#[test]
fn proration_counts_local_dates() {
    let schedule = Schedule::new("2026-01-15", "Europe/Berlin", 1, Unit::Month).unwrap();
    let part = time("2026-03-28T00:00:00+01:00")..time("2026-03-31T00:00:00+02:00");
    assert_eq!(share_in_days(&schedule, &part), (3, 31));
}

#[test]
fn a_huge_step_reports_a_bounded_number_of_levels() {
    let levels = Levels {
        levels: vec![5.into()],
        then_every: Some(1.into()),
    };
    let crossed = crossed_levels(&levels, &0.into(), &number("1e20"));
    assert_eq!((crossed.len(), crossed.last()), (1_001, Some(&number("1e20"))));
}

#[test]
fn numbers_keep_their_digits_around_the_64_bit_limit() {
    let small = ["0", "7", "0.00", "0.05", "-0.05", "120.500", "0.000000000000000001"];
    let large = [
        "18446744073709551615",
        "18446744073709551616",
        "1.8446744073709551615",
        "18.446744073709551615",
    ];
    for text in small.into_iter().chain(large) {
        assert_eq!(number(text).to_string(), text);
    }
    assert_eq!(format!("{:>6}|{}", number("1.50"), number("+007")), "  1.50|7");
}
