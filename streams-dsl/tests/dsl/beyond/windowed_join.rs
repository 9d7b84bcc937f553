//! Tests joins of windowed results with a table of the inner keys: every record finds its row, whatever its partition.

use std::collections::BTreeMap;

use streams_dsl::prelude::*;

const CUSTOMERS: i64 = 40;

fn name(number: i64) -> String {
    format!("customer-{number}")
}

/// Prices of all customers, then a unit for each, with a kill in between; the bills by customer.
fn bills<B>(
    build: impl FnOnce(&KGroupedStream<String, i64>, &KTable<String, i64>) -> KStream<String, B>,
) -> BTreeMap<String, B>
where
    B: DefaultSerde,
{
    let builder = StreamsBuilder::new();
    let prices = builder.table::<String, i64>("prices");
    build(&builder.stream::<String, i64>("usage").group_by_key(), &prices).to("bills");
    let topics = ["prices", "usage", "bills"].map(|topic| (topic.to_owned(), 4));
    let options = DriverOptions {
        partitions: topics.into(),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    let (prices, usage) = (
        TestInput::<String, i64>::of("prices"),
        TestInput::<String, i64>::of("usage"),
    );
    for number in 0..CUSTOMERS {
        prices.pipe(&mut driver, name(number), number, 0).unwrap();
    }
    for number in 0..CUSTOMERS {
        usage.pipe(&mut driver, name(number), 2, 1_000).unwrap();
        if number == CUSTOMERS / 2 {
            driver.restart().unwrap();
        }
    }
    let output = TestOutput::<String, B>::of("bills");
    output.read_key_values_to_map(&mut driver).unwrap()
}

fn expected(price_of: impl Fn(i64) -> i64) -> BTreeMap<String, i64> {
    (0..CUSTOMERS)
        .map(|number| (name(number), 2 * price_of(number)))
        .collect()
}

#[test]
fn windowed_results_join_table_rows_in_every_partition() {
    let in_windows = bills(|usage, prices| {
        let sums = usage
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
            .reduce(|_, new, sum| sum + new, "sums");
        let bills = sums
            .to_stream()
            .join_table(prices, |_hour, units, price| units.unwrap_or_default() * price);
        bills.select_key(|hour, _| hour.key.clone())
    });
    assert_eq!(in_windows, expected(|number| number));
    let in_sessions = bills(|usage, prices| {
        let sums = usage
            .windowed_by(SessionWindows::of(HOUR).grace(Duration::ZERO))
            .reduce(|_, new, sum| sum + new, "sums");
        let bills = sums.to_stream().left_join_table(prices, |_session, units, price| {
            units.unwrap_or_default() * price.copied().unwrap_or(-1)
        });
        bills.select_key(|session, _| session.key.clone())
    });
    assert_eq!(in_sessions, expected(|number| number));
}

#[test]
fn changed_windowed_keys_are_repartitioned_by_the_inner_key() {
    let next = |number: i64| (number + 1) % CUSTOMERS;
    let bills = bills(|usage, prices| {
        let sums = usage
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
            .reduce(|_, new, sum| sum + new, "sums");
        let of_the_next = sums.to_stream().select_key(move |hour, _| {
            let number = hour.key.rsplit('-').next().unwrap().parse().unwrap();
            Windowed::new(name(next(number)), hour.window)
        });
        let bills = of_the_next.join_table(prices, |_hour, units, price| units.unwrap_or_default() * price);
        bills.select_key(|hour, _| hour.key.clone())
    });
    assert_eq!(bills, expected(|number| number));
}

#[test]
fn the_join_adds_no_topic() {
    let builder = StreamsBuilder::new();
    let prices = builder.table::<String, i64>("prices");
    let counts = builder
        .stream::<String, i64>("usage")
        .group_by_key()
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
        .count("counts");
    counts.to_stream().join_table(&prices, |_, _, price| *price).to("bills");
    let described = builder.build().unwrap().describe();
    assert!(
        !described.contains("repartition") && !described.contains("Sub-topology: 1"),
        "{described}"
    );
}
