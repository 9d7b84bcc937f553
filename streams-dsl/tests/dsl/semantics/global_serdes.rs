//! A processor reads a global table with the serdes that wrote it.

use streams_dsl::prelude::*;

use super::{Calls, in_event_time, send, texts};

/// Reads a table with JSON keys and values as `<String, V>`.
fn read_as<V: DefaultSerde + std::fmt::Debug>() -> Result<String, String> {
    let build = |b: &StreamsBuilder| {
        b.global_table_with::<String, f64>("prices", Consumed::with(Json::new(), Json::new()), "rows");
        b.stream::<String, String>("in").process(get::<V>).to("out");
    };
    let mut driver = in_event_time(build, DriverOptions::default());
    send(&mut driver, "prices", "\"gb\"", "0.000125")?;
    driver.restart().unwrap();
    send(&mut driver, "in", "gb", "")?;
    Ok(texts(&mut driver, "out").concat())
}

fn get<V: DefaultSerde + std::fmt::Debug>() -> Calls<String> {
    Calls(|cx, key| {
        let row = cx.global_store::<String, V>("rows")?.get(cx, key)?;
        Ok(format!("{:?}", row.ok_or("no row")?.value))
    })
}

#[test]
fn a_table_is_read_with_its_serdes() {
    assert_eq!(read_as::<f64>().unwrap(), "0.000125");
}

#[test]
fn a_compatible_type_can_be_read() {
    assert_eq!(read_as::<String>().unwrap(), "\"0.000125\"");
}

#[test]
fn text_is_not_read_as_a_binary_number() {
    for error in [read_as::<i64>().unwrap_err(), read_as::<Option<f64>>().unwrap_err()] {
        assert!(error.contains("<String, f64>"), "{error}");
    }
}

#[test]
fn a_store_is_read_with_its_serdes() {
    struct Keep;
    impl Processor<String, String, (), ()> for Keep {
        fn process(
            &mut self,
            cx: &mut ProcessorContext<'_, (), ()>,
            record: Record<'_, String, String>,
        ) -> Result<(), BoxError> {
            let rows = cx.key_value_store::<String, f64>("rows")?;
            rows.put(cx, record.key, Some(record.value.parse()?), record)?;
            Ok(())
        }
    }
    let build = |b: &StreamsBuilder| {
        let store = Stores::key_value_with("rows", String::shared(), Json::<f64>::new());
        b.add_global_store(store, "prices", Consumed::default(), || Keep);
        b.stream::<String, String>("in").process(get::<f64>).to("out");
    };
    let mut driver = in_event_time(build, DriverOptions::default());
    send(&mut driver, "prices", "gb", "0.000125").unwrap();
    send(&mut driver, "in", "gb", "").unwrap();
    assert_eq!(texts(&mut driver, "out"), ["0.000125"]);
}

#[test]
fn the_test_driver_reads_every_partition() {
    let build = |b: &StreamsBuilder| {
        b.global_table_with::<String, String>("prices", Consumed::default(), "rows");
        b.stream::<String, String>("in").process(get::<String>).to("out");
    };
    let partitions = [("prices".to_owned(), 4)].into();
    let mut driver = in_event_time(
        build,
        DriverOptions {
            partitions,
            ..DriverOptions::default()
        },
    );
    for key in ["a", "b", "c", "d", "e"] {
        send(&mut driver, "prices", key, key).unwrap();
        send(&mut driver, "in", key, "").unwrap();
        assert_eq!(texts(&mut driver, "out"), [format!("{key:?}")]);
    }
}
