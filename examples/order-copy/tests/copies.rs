//! The loop on the test driver, and the import's input.

use std::io::{BufReader, Read};

use order_copy::Order;
use order_copy::lines::Lines;
use streams_app::prelude::*;

#[test]
fn an_order_is_either_copied_with_its_place_or_rejected() -> Result<(), BoxError> {
    let copy = order_copy::copy("orders", "copies", "rejected")?;
    let mut driver = App::new("order-copy", copy).test_driver()?;
    let order = |cents| Order {
        customer: "ann".to_owned(),
        cents,
    };
    let orders = TestInput::<String, Order>::of("orders");
    orders.pipe(&mut driver, "o-1", order(0), 10)?;
    orders.pipe(&mut driver, "o-2", order(1), 20)?;

    let mut copied = TestRecord::new("o-2", order(1), 20);
    copied.headers.add("copy-of", Some(b"orders-0@1"));
    assert_eq!(
        TestOutput::<String, Order>::of("copies").read_records_to_list(&mut driver)?,
        [copied]
    );
    let rejected = TestOutput::<String, String>::of("rejected").read_key_values_to_list(&mut driver)?;
    assert_eq!(rejected, [("o-1".to_owned(), "a total of 0 cents".to_owned())]);
    Ok(())
}

#[test]
fn the_import_reads_bounded_batches_and_reports_a_bad_line() -> Result<(), BoxError> {
    let expected = [("a", "{ }"), ("b", "2")].map(|(key, value)| (key.to_owned(), value.to_owned()));
    for text in ["a { }\nb 2", "\u{feff}a\t{ }\r\n\r\n b  2 \r\n"] {
        assert_eq!(Lines::new(text.as_bytes()).batch()?, expected);
    }
    let error = |input: &mut dyn Read| {
        Lines::new(BufReader::new(input))
            .batch()
            .map_err(|error| format!("{error:#}"))
    };
    for (mut input, cause) in [
        (&b"\nkey"[..], "line 2: it must be a key"),
        (b"{\"cents\": 1}", "line 1: it must be a key"),
        (b"a 1\rb 2", "carriage return"),
        (b"a\0 \x001\0", "UTF-8"),
    ] {
        assert!(error(&mut input).is_err_and(|error| error.contains(cause)), "{cause}");
    }
    assert!(error(&mut std::io::repeat(b'x')).is_err_and(|error| error.contains("more than")));
    let many = "a 1\n".repeat(1_500);
    let mut lines = Lines::new(many.as_bytes());
    assert_eq!(
        [lines.batch()?.len(), lines.batch()?.len(), lines.batch()?.len()],
        [1_000, 500, 0]
    );
    Ok(())
}
