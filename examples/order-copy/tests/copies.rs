//! The loop on the test driver.

use order_copy::Order;
use streams_dsl::prelude::*;

#[test]
fn an_order_is_either_copied_with_its_place_or_rejected() -> Result<(), BoxError> {
    let copy = order_copy::copy("orders", "copies", "rejected")?;
    let mut driver = TopologyTestDriver::new(copy.topology(), DriverOptions::default())?;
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
