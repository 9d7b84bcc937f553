//! The allocations of queries and of the test driver's own methods.

use streams_dsl::{Direction, DriverOptions, StreamsBuilder, TestInput, TestOutput, TopologyTestDriver};

const ROWS: i64 = 1_500;

fn filled() -> TopologyTestDriver {
    let builder = StreamsBuilder::new();
    let counts = builder.stream::<String, i64>("in").group_by_key().count("counts");
    counts.to_stream().to("out");
    let options = DriverOptions {
        commit_each: false,
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    let input = TestInput::<String, i64>::of("in");
    let pipe = |driver: &mut TopologyTestDriver| (0..ROWS).try_for_each(|n| input.pipe(driver, key(n), n, n));
    driver.with_backlog(pipe).unwrap();
    driver
}

fn key(number: i64) -> String {
    format!("{number:04}")
}

#[test]
fn a_short_range_reads_few_rows_and_a_long_one_all() {
    let driver = filled();
    let (counts, from) = (driver.store::<String, i64>("counts").unwrap(), key(7));
    let keys = |direction| {
        counts
            .range(Some(&from), None, direction)
            .unwrap()
            .map(|row| row.unwrap().0)
    };
    let allocations = allocation_counter::measure(|| assert_eq!(keys(Direction::Forward).take(10).count(), 10));
    assert!(allocations.count_total < 150, "{allocations:?}");
    assert!(keys(Direction::Forward).eq((7..ROWS).map(key)));
    assert!(keys(Direction::Reverse).eq((7..ROWS).rev().map(key)));
}

#[test]
fn counting_unread_records_copies_none() {
    let (mut driver, output) = (filled(), TestOutput::<String, i64>::of("out"));
    driver.read_record("out").unwrap();
    let allocations = allocation_counter::measure(|| {
        assert!(!output.is_empty(&driver));
        assert_eq!(output.queue_size(&driver), ROWS as usize - 1);
    });
    assert!(allocations.count_total < 10, "{allocations:?}");
    while driver.read_record("out").is_some() {}
    assert!(output.is_empty(&driver));
}

#[test]
fn a_piped_record_and_its_commit_allocate_within_a_budget() {
    let (mut driver, input) = (filled(), TestInput::<String, i64>::of("in"));
    let allocations = allocation_counter::measure(|| {
        (ROWS..ROWS + 100).for_each(|n| input.pipe(&mut driver, key(0), n, n).unwrap());
    });
    println!("allocations per record: {}", allocations.count_total / 100);
    assert!(allocations.count_total / 100 <= 100);
}
