//! Tests tiered retries: failed records wait, the others continue, and nothing is done twice.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use streams_core::config::ProcessingGuarantee;
use streams_core::murmur2::partition_for_key;
use streams_core::test_driver::core_of;
use streams_dsl::prelude::*;
use streams_dsl::{ErrorHandlers, LogAndContinue};

/// An external system that rejects a value a set number of times and records its calls.
#[derive(Clone, Default)]
struct Bank {
    refusals: Arc<AtomicUsize>,
    asked: Arc<Mutex<Vec<String>>>,
}

impl Bank {
    fn reject(&self, times: usize) {
        self.refusals.store(times, Ordering::Relaxed);
    }

    /// Only values of 100 or more can be rejected.
    fn charge(&self, cents: i64, attempt: &Attempt) -> Result<i64, BoxError> {
        self.asked
            .lock()
            .unwrap()
            .push(format!("{} {}", attempt.event_id, attempt.number));
        let refuses = |left: usize| left.checked_sub(1);
        match cents >= 100
            && self
                .refusals
                .try_update(Ordering::Relaxed, Ordering::Relaxed, refuses)
                .is_ok()
        {
            true => Err("closed".into()),
            false => Ok(cents),
        }
    }

    fn requests(&self) -> Vec<String> {
        std::mem::take(&mut self.asked.lock().unwrap())
    }
}

const FIRST: &str = "app-pay-retry-1-repartition";
const SECOND_TIER: &str = "app-pay-retry-2-repartition";

/// In more than one of four partitions.
const CUSTOMERS: [&str; 8] = ["k0", "k1", "k2", "k3", "k4", "k5", "k6", "k7"];

fn paid(builder: &StreamsBuilder, bank: &Bank) -> KStream<String, i64> {
    let bank = bank.clone();
    let orders = builder.stream::<String, i64>("orders");
    let retries = Retries::named("pay", [10 * SECOND, MINUTE]);
    orders.map_values_with_retries(retries, move |_, cents, attempt| bank.charge(*cents, attempt))
}

fn driver(bank: &Bank, options: DriverOptions) -> TopologyTestDriver {
    let builder = StreamsBuilder::new();
    paid(&builder, bank).to("receipts");
    TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap()
}

fn order(driver: &mut TopologyTestDriver, customer: &str, cents: i64, time_ms: i64) {
    TestInput::<String, i64>::of("orders")
        .pipe(driver, customer, cents, time_ms)
        .unwrap();
}

fn receipts(driver: &mut TopologyTestDriver) -> Vec<(String, i64)> {
    TestOutput::<String, i64>::of("receipts")
        .read_key_values_to_list(driver)
        .unwrap()
}

fn seconds(driver: &mut TopologyTestDriver, seconds: i64) {
    driver.advance_wall_clock_ms(seconds * 1_000).unwrap();
}

fn pair(customer: &str, cents: i64) -> (String, i64) {
    (customer.to_owned(), cents)
}

#[test]
fn failed_record_passes_through_retry_tiers_without_blocking_others() {
    let bank = Bank::default();
    let mut driver = driver(&bank, DriverOptions::default());
    bank.reject(2);
    order(&mut driver, "ann", 500, 1);
    order(&mut driver, "ann", 7, 2);
    assert_eq!(receipts(&mut driver), [pair("ann", 7)]);
    seconds(&mut driver, 9);
    assert_eq!(
        bank.requests(),
        ["orders-0@0 1", "orders-0@1 1"],
        "it is tried before its time"
    );
    seconds(&mut driver, 1);
    assert_eq!(bank.requests(), ["orders-0@0 2"]);
    order(&mut driver, "bob", 8, 3);
    seconds(&mut driver, 59);
    assert_eq!(receipts(&mut driver), [pair("bob", 8)]);
    seconds(&mut driver, 1);
    let receipt = driver.read_record("receipts").unwrap();
    assert_eq!(
        (receipt.timestamp_ms, receipt.headers.len()),
        (1, 0),
        "it has its own time, and no header of ours"
    );
    assert_eq!(bank.requests(), ["orders-0@2 1", "orders-0@0 3"]);
    let counters = core_of(&driver).status().counters;
    assert_eq!((counters.retried_records, counters.dropped_records), (2, 0));
}

#[test]
fn retry_delay_survives_a_restart() {
    let bank = Bank::default();
    let mut driver = driver(&bank, DriverOptions::default());
    bank.reject(1);
    order(&mut driver, "ann", 500, 1);
    seconds(&mut driver, 5);
    driver.restart().unwrap();
    bank.requests();
    seconds(&mut driver, 4);
    assert_eq!(bank.requests(), Vec::<String>::new());
    seconds(&mut driver, 1);
    assert_eq!(receipts(&mut driver), [pair("ann", 500)]);
    driver.restart().unwrap();
    seconds(&mut driver, 1_000);
    assert_eq!(receipts(&mut driver), []);
}

#[test]
fn exhausted_record_becomes_a_dead_letter_of_the_last_tier() {
    let bank = Bank::default();
    let handlers = ErrorHandlers {
        processing: Arc::new(LogAndContinue),
        dead_letter_topic: Some("dead".into()),
        ..ErrorHandlers::default()
    };
    let mut driver = driver(
        &bank,
        DriverOptions {
            handlers: Arc::new(handlers),
            ..DriverOptions::default()
        },
    );
    bank.reject(3);
    order(&mut driver, "ann", 500, 1);
    seconds(&mut driver, 10);
    assert!(driver.read_record("dead").is_none());
    seconds(&mut driver, 60);
    let letter = driver.read_record("dead").unwrap();
    let failed = FailedRecord::of(letter.key, letter.value, letter.timestamp_ms, &letter.headers).unwrap();
    assert_eq!((&*failed.place.topic, &*failed.message), (SECOND_TIER, "closed"));
    assert_eq!((driver.dropped_records(), bank.requests().len()), (1, 3));
    // Written back as it was.
    let (key, value) = (failed.key.as_deref(), failed.value.as_deref());
    driver
        .pipe(&failed.place.topic, key, value, failed.timestamp_ms, &failed.headers)
        .unwrap();
    assert_eq!(bank.requests(), ["orders-0@0 3"]);
    assert_eq!(receipts(&mut driver), [pair("ann", 500)]);
}

#[test]
fn exhausted_retries_stop_the_thread_by_default() {
    let bank = Bank::default();
    let mut driver = driver(&bank, DriverOptions::default());
    bank.reject(3);
    order(&mut driver, "ann", 500, 1);
    seconds(&mut driver, 10);
    let error = driver.advance_wall_clock_ms(60_000).unwrap_err().to_string();
    assert!(error.contains("closed") && error.contains(SECOND_TIER), "{error}");
}

#[test]
fn permanent_errors_skip_retries_but_panics_are_retried() {
    let builder = StreamsBuilder::new();
    let retries = Retries::named("pay", [SECOND]).only_if(|error| error.to_string().contains("later"));
    let orders = builder.stream::<String, i64>("orders");
    let paid = orders.map_values_with_retries(retries, |_, cents, attempt| {
        assert!(*cents != 2 || attempt.number > 1, "later");
        if *cents == 1 { Err("never") } else { Ok(*cents) }
    });
    paid.to("receipts");
    let handlers = ErrorHandlers {
        processing: Arc::new(LogAndContinue),
        ..ErrorHandlers::default()
    };
    let options = DriverOptions {
        handlers: Arc::new(handlers),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    order(&mut driver, "ann", 1, 0);
    order(&mut driver, "ann", 2, 0);
    assert_eq!((driver.dropped_records(), driver.read_all(FIRST).len()), (1, 1));
    seconds(&mut driver, 1);
    assert_eq!(receipts(&mut driver), [pair("ann", 2)]);
}

#[test]
fn retried_record_is_aggregated_in_the_partition_of_its_key() {
    let bank = Bank::default();
    let builder = StreamsBuilder::new();
    let sums = paid(&builder, &bank)
        .group_by_key()
        .reduce(|_, new, sum| sum + new, "sums");
    sums.to_stream().to("sums");
    let options = DriverOptions {
        partitions: [("orders".to_owned(), 4)].into(),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    for customer in CUSTOMERS {
        bank.reject(1);
        order(&mut driver, customer, 500, 0);
        order(&mut driver, customer, 7, 0);
    }
    seconds(&mut driver, 10);
    let sums = TestOutput::<String, i64>::of("sums")
        .read_key_values_to_map(&mut driver)
        .unwrap();
    assert_eq!(sums, CUSTOMERS.map(|customer| pair(customer, 507)).into());
    let partitions: std::collections::BTreeSet<i32> = CUSTOMERS
        .map(|customer| partition_for_key(customer.as_bytes(), 4))
        .into();
    assert!(partitions.len() > 1, "the test shows nothing");
}

#[test]
fn pending_retry_blocks_no_records_under_non_transactional_guarantees() {
    for guarantee in [ProcessingGuarantee::AtLeastOnce, ProcessingGuarantee::AtMostOnce] {
        let bank = Bank::default();
        let mut options = DriverOptions::default();
        options.settings.guarantee = guarantee;
        let mut driver = driver(&bank, options);
        bank.reject(1);
        order(&mut driver, "ann", 500, 1);
        order(&mut driver, "bob", 7, 2);
        assert_eq!(receipts(&mut driver), [pair("bob", 7)], "{guarantee:?}");
        seconds(&mut driver, 10);
        assert_eq!(receipts(&mut driver), [pair("ann", 500)], "{guarantee:?}");
    }
}

#[test]
fn the_tiers_are_internal_topics_with_stable_names() {
    let builder = StreamsBuilder::new();
    paid(&builder, &Bank::default()).to("receipts");
    let text = builder.build().unwrap().describe();
    for part in [
        "Source: pay-retry-1-source (topics: [pay-retry-1-repartition])",
        "Sink: pay-retry-2-sink (topic: pay-retry-2-repartition)",
        "Processor: pay ",
    ] {
        assert!(text.contains(part), "{part}\n{text}");
    }
    assert!(!text.contains("Sub-topology: 1"), "{text}");
}
