//! The headers in which Confluent's serializers can put a schema id.

use streams_dsl::prelude::*;
use streams_dsl::serdes::Utf8;

const ALL: [&str; 3] = ["__key_schema_id", "__value_schema_id", "tenant"];

/// Pipes the JSON `14` and then `7` an hour later, and returns the names of the headers of the first record in `out`.
fn headers_after<R>(define: impl Fn(&StreamsBuilder) -> R) -> Vec<String> {
    let builder = StreamsBuilder::new();
    define(&builder);
    let config = StreamsConfig::new("app", "unused:9092")
        .property("deserialization.exception.handler", "LogAndContinueExceptionHandler")
        .and_then(|config| config.property("errors.dead.letter.queue.topic.name", "dead"))
        .unwrap();
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::of(&config)).unwrap();
    let mut headers = Headers::default();
    for name in ALL {
        headers.add(name, Some(b"\0\0\0\0\x01"));
    }
    for (value, time_ms) in [(&b"14"[..], 0), (b"7", 3_600_001)] {
        driver.pipe("in", Some(b"ann"), Some(value), time_ms, &headers).unwrap();
    }
    let record = driver
        .read_record("dead")
        .or_else(|| driver.read_record("out"))
        .unwrap();
    let names = record.headers.iter().map(|header| header.key.to_string());
    names.filter(|name| ALL.contains(&&**name)).collect()
}

fn numbers(builder: &StreamsBuilder) -> KStream<String, i64> {
    builder.stream_with("in", Consumed::with(Utf8, Json::new()))
}

#[test]
fn a_result_does_not_keep_the_schema_ids_of_its_input() {
    let new_value = ["__key_schema_id", "tenant"];
    assert_eq!(
        headers_after(|b| numbers(b).map_values(|_, units| units * 100).to("out")),
        new_value
    );
    let same_text = |b: &StreamsBuilder| numbers(b).to_with("out", Produced::with(Utf8, Json::new()));
    assert_eq!(headers_after(same_text), new_value);
    let edited = |b: &StreamsBuilder| {
        b.stream::<String, String>("in")
            .map_values(|_, text| text.repeat(2))
            .to("out")
    };
    assert_eq!(headers_after(edited), new_value);
    let rekeyed = |b: &StreamsBuilder| {
        let stream = b.stream::<String, Vec<u8>>("in");
        stream.select_key(|key, _| key.to_uppercase()).repartition().to("out");
    };
    assert_eq!(headers_after(rekeyed), ["__value_schema_id", "tenant"]);
    let chosen = |b: &StreamsBuilder| {
        let numbers = numbers(b);
        // The driver creates only the topics that the topology names.
        numbers.filter(|_, _| false).to("out");
        numbers.to_dynamic(|_, _, _| "out".to_owned());
    };
    assert_eq!(headers_after(chosen), new_value);
}

#[test]
fn an_aggregate_does_not_keep_the_schema_ids_of_its_input() {
    let hours = |b: &StreamsBuilder| {
        numbers(b)
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
    };
    let updates = |b: &StreamsBuilder| hours(b).count("hours").to_stream().to("out");
    let closed = |b: &StreamsBuilder| {
        let counts = hours(b).emit_strategy(EmitStrategy::OnWindowClose).count("hours");
        counts.to_stream().to("out");
    };
    let suppressed = |b: &StreamsBuilder| {
        let counts = hours(b).count("hours").suppress(Suppressed::until_window_closes());
        counts.to_stream().to("out");
    };
    for names in [headers_after(updates), headers_after(closed), headers_after(suppressed)] {
        assert!(names.iter().all(|name| name == "tenant"), "{names:?}");
    }
}

#[test]
fn copied_bytes_and_dead_letters_keep_their_schema_ids() {
    assert_eq!(headers_after(|b| b.stream::<Vec<u8>, Vec<u8>>("in").to("out")), ALL);
    assert_eq!(
        headers_after(|b| b.stream::<String, Option<String>>("in").repartition().to("out")),
        ALL
    );
    // An `i64` needs eight bytes.
    assert_eq!(headers_after(|b| b.stream::<String, i64>("in").to("out")), ALL);
}

#[test]
fn a_schema_id_that_the_application_sets_is_kept() {
    let labelled = |b: &StreamsBuilder| {
        let labelled = numbers(b).update_meta(|_, meta| {
            meta.headers.remove("__value_schema_id");
            meta.headers.add("__value_schema_id", Some(b"\0\0\0\0\x02"));
        });
        labelled.to("out");
    };
    assert_eq!(
        headers_after(labelled),
        ["__key_schema_id", "tenant", "__value_schema_id"]
    );
}
