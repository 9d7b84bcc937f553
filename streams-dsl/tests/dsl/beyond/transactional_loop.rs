//! `TransactionalLoop` on the test driver. Rewind and fencing need a broker: `tests/tests/crash`.

use streams_core::test_driver::core_of;
use streams_dsl::OnError;
use streams_dsl::prelude::*;

fn driver(of: &TransactionalLoop, on_error: OnError) -> TopologyTestDriver {
    let config = StreamsConfig::new("loop", "localhost:9092").processing_exception_handler(on_error);
    TopologyTestDriver::new(of.topology(), DriverOptions::of(&config)).unwrap()
}

#[test]
fn skipped_record_produces_no_output() {
    let mut numbers = TransactionalLoop::consume::<String, i64>(&["in"]);
    let debits = numbers.output::<String, i64>("debits");
    let credits = numbers.output::<String, i64>("credits");
    let numbers = numbers.process(move |record, transaction| {
        transaction.send(&debits, record.key.clone(), -record.value);
        match record.value {
            2 => return Err("no".into()),
            3 => panic!("no"),
            _ => transaction.send(&credits, record.key.clone(), *record.value),
        }
        Ok(())
    });
    let mut driver = driver(&numbers.unwrap(), OnError::Continue);
    for number in 1..=4 {
        TestInput::<String, i64>::of("in")
            .pipe(&mut driver, "a", number, 0)
            .unwrap();
    }
    let mut read = |topic| {
        TestOutput::<String, i64>::of(topic)
            .read_values_to_list(&mut driver)
            .unwrap()
    };
    assert_eq!((read("debits"), read("credits")), (vec![-1, -4], vec![1, 4]));
    let counters = core_of(&driver).status().counters;
    assert_eq!((counters.produced_records, counters.dropped_records), (6, 2));
    assert_eq!(driver.read_all("loop-dropped-records").len(), 2);
}

#[test]
fn output_keeps_order_and_inherits_input_timestamp_and_headers() {
    let mut both = TransactionalLoop::consume::<String, i64>(&["left", "right"]);
    let out = both.output::<String, Option<String>>("out");
    let both = both.process(move |record, transaction| {
        transaction.send(&out, record.key.clone(), Some(transaction.event_id().to_string()));
        transaction.send(&out, record.key.clone(), None);
        Ok(())
    });
    let mut driver = driver(&both.unwrap(), OnError::Fail);
    let mut input = TestRecord::<String, i64>::new("a", 1, 77);
    input.headers.add("tenant", Some(b"t"));
    TestInput::of("right").pipe_record(&mut driver, &input).unwrap();
    let sent = driver.read_all("out");
    let values: Vec<_> = sent.iter().map(|record| record.value.as_deref()).collect();
    assert_eq!(values, [Some(&b"right-0@0"[..]), None]);
    assert!(
        sent.iter()
            .all(|record| record.timestamp_ms == 77 && record.headers == input.headers)
    );
}

#[test]
fn invalid_send_fails_the_record() {
    let foreign = TransactionalLoop::consume::<String, i64>(&["in"]).output::<String, i64>("out");
    let mut numbers = TransactionalLoop::consume::<String, i64>(&["in"]);
    let own = numbers.output::<String, i64>("out");
    let numbers = numbers.process(move |record, transaction| {
        let new = NewRecord::after(&record.with_timestamp(*record.value), record.key.clone(), 0);
        transaction.send_record(if *record.value < 0 { &own } else { &foreign }, new);
        Ok(())
    });
    for (number, words) in [(-1, "negative event time"), (1, "belongs to another loop")] {
        let mut driver = driver(numbers.as_ref().unwrap(), OnError::Fail);
        let error = TestInput::<String, i64>::of("in")
            .pipe(&mut driver, "a", number, 0)
            .unwrap_err();
        assert!(error.to_string().contains(words), "{error}");
    }
}

#[test]
fn loop_rejects_missing_inputs_and_duplicate_outputs() {
    assert!(
        TransactionalLoop::consume::<String, i64>(&[])
            .process(|_, _| Ok(()))
            .is_err()
    );
    let mut twice = TransactionalLoop::consume::<String, i64>(&["in"]);
    twice.output::<String, i64>("out");
    twice.output::<String, String>("out");
    let error = twice.process(|_, _| Ok(())).err().unwrap();
    assert!(error.to_string().contains("produce-out"), "{error}");
}
