//! `repartition.packing` on a real broker.

use std::collections::BTreeSet;

use streams_core::kafka::inspect::{Inspector, ReadFrom, ReadPart};
use streams_dsl::prelude::*;
use streams_testkit::wait_until;
use streams_tests::broker;
use streams_tests::local::{LIMIT, Local, stop};

const RECORDS: usize = 2_000;

#[test]
fn packed_records_keep_their_order_and_addresses() {
    let app = Local::new("packing", &[("in", 1), ("out", 1)], |builder, names| {
        let sorted = builder
            .stream::<String, String>(names.of("in"))
            .repartition_with(Repartitioned::named("r"));
        sorted
            .map_values_with_id(|_, value, id| format!("{value} {}", id.offset()))
            .to(names.of("out"));
    });
    let app = app
        .with("processing.order", "event_time")
        .with("repartition.packing", "true");
    let values = Vec::from_iter((0..RECORDS).map(|number| number.to_string()));
    app.produce(
        "in",
        &Vec::from_iter(values.iter().map(|value| ("k", Some(&**value), 1))),
    );
    let streams = app.start();
    wait_until("all results", LIMIT, || Ok(app.rows("out").len() >= RECORDS)).unwrap();
    let config = streams.config().clone();
    stop(&streams);

    let results = app.rows("out");
    let (written, offsets): (Vec<_>, Vec<_>) = results
        .iter()
        .map(|(_, value, _)| value.split_once(' ').unwrap())
        .unzip();
    assert_eq!(written, values);
    assert_eq!(BTreeSet::from_iter(&offsets).len(), RECORDS);
    let topic = format!("{}-r-repartition", config.application_id);
    assert!(broker().topics().end_offsets(&topic).unwrap()[&0] < 100);

    let middle = offsets[RECORDS / 2].parse().unwrap();
    let part = ReadPart {
        topic,
        partitions: Vec::new(),
        from: ReadFrom::Offset(middle),
        limit: 1,
        uncommitted: true,
    };
    let read = Inspector::new(&config).unwrap().read(&part).unwrap().remove(0).records;
    let read = Vec::from_iter(read.iter().map(|record| (record.offset, record.value.as_deref())));
    assert_eq!(read, [(middle, Some(values[RECORDS / 2].as_bytes()))]);
}
