//! The default serde: exact numbers, the values that it rejects, and the errors for input that is not plain JSON.

use std::collections::BTreeMap;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use streams_dsl::prelude::*;
use streams_dsl::{DriverOptions, Serde, TopologyTestDriver};
use streams_serdes::debezium::ConnectJson;
use streams_serdes::registry::{Schema, SchemaType};
use streams_serdes::{Avro, Cbor, MessagePack, Postcard, Protobuf, Versioned};
use streams_tests::registry::TestRegistry;

use super::{bad, read, without_retries, written};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Mean {
    sum: f64,
    count: i64,
    mean: f64,
}

impl DefaultSerde for Mean {
    type Serde = Json<Self>;
}

/// The mean of the positive prices, which is 0/0 until the first one.
fn means() -> TopologyTestDriver {
    let builder = StreamsBuilder::new();
    let add = |_: &String, price: &f64, mean: Mean| {
        let (sum, count) = (mean.sum + price, mean.count + i64::from(*price > 0.0));
        let mean = sum / count as f64;
        Mean { sum, count, mean }
    };
    let prices = builder.stream::<String, f64>("prices").group_by_key();
    prices.aggregate(Mean::default, add, "means").to_stream().to("out");
    TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap()
}

fn add_price(driver: &mut TopologyTestDriver, price: f64) -> Mean {
    let price = price.to_be_bytes();
    driver
        .pipe("prices", Some(b"k"), Some(&price), 1, Headers::empty())
        .unwrap();
    read(&Json::new(), &driver.read_all("out").pop().unwrap().value.unwrap()).unwrap()
}

/// The error of a write that must fail and leave the buffer unchanged.
#[track_caller]
fn rejected<T: Serialize + DeserializeOwned + 'static>(value: &T) -> String {
    let mut out = vec![7];
    let error = bad(Json::new().serialize("t", value, &mut out));
    assert_eq!(out, [7]);
    error
}

#[track_caller]
fn assert_accepted<T: Serialize + DeserializeOwned + std::fmt::Debug + 'static>(value: &T) {
    let back: T = read(&Json::new(), &written(&Json::new(), value)).unwrap();
    assert_eq!(format!("{back:?}"), format!("{value:?}"));
}

#[test]
fn stored_float_sum_is_bit_exact() {
    let one: f64 = read(&Json::new(), b"0.21000000000000002").unwrap();
    assert_eq!(one.to_bits(), 0.210_000_000_000_000_02_f64.to_bits());
    let (mut driver, mut sum) = (means(), 0.0);
    for cents in 1..=500 {
        let price = f64::from(cents) * 0.01;
        sum += price;
        assert_eq!(add_price(&mut driver, price).sum.to_bits(), sum.to_bits());
    }
}

#[test]
fn stored_nan_survives_a_changelog_restore() {
    let mut driver = means();
    assert!(add_price(&mut driver, 0.0).mean.is_nan());
    driver.restart().unwrap();
    assert_eq!(add_price(&mut driver, 3.0).mean, 3.0);
}

#[test]
fn non_finite_floats_are_the_strings_that_jackson_writes() {
    let floats = (f64::NAN, Some(f64::INFINITY), f32::NEG_INFINITY, "NaN".to_owned());
    assert_eq!(
        written(&Json::new(), &floats),
        br#"["NaN","Infinity","-Infinity","NaN"]"#
    );
    assert_accepted(&floats);
    let other_string = bad(read(&Json::<[f64; 2]>::new(), br#"["NaN","1.5"]"#));
    assert!(
        other_string.contains("expected f64") && !other_string.contains("1.5"),
        "{other_string}"
    );
}

#[test]
fn stored_null_float_is_explained_and_readable_as_option() {
    fn count_after_null<T>() -> Result<i64, String>
    where
        T: Clone + Default + Serialize + DeserializeOwned + 'static,
    {
        let builder = StreamsBuilder::new();
        let stored = Materialized::with(String::shared(), Json::<(i64, T)>::new()).with_name("means");
        let events = builder.stream::<String, String>("events").group_by_key();
        let means = events.aggregate(Default::default, |_, _, (count, mean)| (count + 1, mean), stored);
        means.map_values(|_, (count, _)| *count).to_stream().to("out");
        let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
        for (topic, value) in [("events", ""), ("app-means-changelog", "[7,null]"), ("events", "")] {
            let piped = driver.pipe(topic, Some(b"k"), Some(value.as_bytes()), 1, Headers::empty());
            piped
                .and_then(|()| driver.restart())
                .map_err(|error| error.to_string())?;
        }
        let count = driver.read_all("out").pop().unwrap().value.unwrap();
        Ok(i64::from_be_bytes(count.try_into().unwrap()))
    }
    let error = count_after_null::<f64>().unwrap_err();
    assert!(error.contains("NaN") && error.contains("`Option`"), "{error}");
    assert_eq!(count_after_null::<Option<f64>>(), Ok(8));
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "type")]
enum Tagged<T> {
    Only { amount: T },
}

#[derive(Debug, Serialize, Deserialize)]
struct Line<T> {
    amount: T,
}

#[derive(Debug, Serialize, Deserialize)]
struct Invoice<T> {
    lines: BTreeMap<String, T>,
}

fn invoice<T>(line: T) -> Invoice<T> {
    Invoice {
        lines: [("secret".to_owned(), line)].into(),
    }
}

#[test]
fn value_that_cannot_round_trip_is_rejected_with_a_remedy() {
    fn assert_only_outside_tagged<T>(amount: T, cause: &str)
    where
        T: Clone + Serialize + DeserializeOwned + std::fmt::Debug + 'static,
    {
        // Twice: the second write must not rely on a wrong conclusion from the first.
        for _ in 0..2 {
            assert_accepted(&invoice(Line { amount: amount.clone() }));
            let error = rejected(&invoice(Tagged::Only { amount: amount.clone() }));
            assert!(error.contains("`lines[].amount") && error.contains(cause), "{error}");
            assert!(error.contains("move it out") && !error.contains("secret"), "{error}");
        }
    }
    assert_only_outside_tagged(f64::NAN, "NaN or infinite");
    assert_only_outside_tagged(Some(f32::INFINITY), "NaN or infinite");
    assert_only_outside_tagged(7_u128, "128-bit");
    assert_only_outside_tagged(BTreeMap::from([(1, 2)]), "not a string");

    #[derive(Debug, Serialize, Deserialize)]
    struct Flattened {
        #[serde(flatten)]
        line: Line<f64>,
    }
    let line = Line { amount: f64::NAN };
    assert!(rejected(&Flattened { line }).contains("`amount`"));
}

#[test]
fn some_null_is_rejected_unless_the_type_reads_it_back() {
    let error = rejected(&Line {
        amount: Some(None::<i64>),
    });
    assert!(error.contains("`amount`") && error.contains("use an enum"), "{error}");
    rejected(&Line {
        amount: Some(Value::Null),
    });
    assert_accepted(&Line {
        amount: Some(Ok::<Option<i64>, ()>(None)),
    });

    #[derive(Debug, Serialize, Deserialize)]
    struct Patch {
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
        amount: Option<Option<i64>>,
    }
    fn present<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Option<Option<i64>>, D::Error> {
        Option::deserialize(from).map(Some)
    }
    for amount in [None, Some(None), Some(Some(1))] {
        assert_accepted(&Patch { amount });
    }
}

#[test]
fn an_omitted_field_needs_a_default() {
    #[derive(Debug, Serialize, Deserialize)]
    struct Without {
        #[serde(skip_serializing_if = "Vec::is_empty")]
        tags: Vec<u8>,
    }
    #[derive(Debug, Serialize, Deserialize)]
    struct With {
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        tags: Vec<u8>,
    }
    let error = rejected(&Without { tags: Vec::new() });
    assert!(
        error.contains("`tags`") && error.contains("#[serde(default)]"),
        "{error}"
    );
    assert_accepted(&With { tags: Vec::new() });

    let error = bad(Postcard::new().serialize("t", &With { tags: Vec::new() }, &mut Vec::new()));
    assert!(error.contains("`tags`") && error.contains("remove its"), "{error}");
    let never_omitted = Line::<Vec<u8>> { amount: Vec::new() };
    assert_eq!(written(&Postcard::new(), &never_omitted), [0]);
}

#[test]
fn output_only_type_may_skip_a_required_field() {
    #[derive(Serialize, Deserialize)]
    struct Receipt {
        cents: i128,
        #[serde(skip_serializing)]
        _card: String,
    }
    let receipt = Receipt {
        cents: 7,
        _card: String::new(),
    };
    assert_eq!(written(&Json::new(), &receipt), br#"{"cents":7}"#);
}

#[test]
fn ordinary_values_are_written_without_being_parsed() {
    use std::sync::atomic::{AtomicUsize, Ordering};
    static READS: AtomicUsize = AtomicUsize::new(0);
    fn counted<'de, D: serde::Deserializer<'de>>(from: D) -> Result<f64, D::Error> {
        READS.fetch_add(1, Ordering::Relaxed);
        f64::deserialize(from)
    }
    #[derive(Serialize, Deserialize)]
    struct Usage {
        #[serde(deserialize_with = "counted")]
        price: f64,
        cents: i128,
        by_hour: BTreeMap<u8, i64>,
        #[serde(skip_serializing_if = "Option::is_none")]
        note: Option<String>,
    }
    for hour in 0..100 {
        let (price, cents, by_hour, note) = (0.5, 1 << 100, [(hour, 1)].into(), None);
        written(
            &Json::new(),
            &Usage {
                price,
                cents,
                by_hour,
                note,
            },
        );
    }
    // The first write verifies the last three fields. Other tests can evict that result from the shared cache.
    assert!((1..10).contains(&READS.load(Ordering::Relaxed)));
}

#[test]
fn excessive_depth_is_named_when_writing_and_when_reading() {
    let nested = |levels| (0..levels).fold(Value::Null, |inner, _| Value::Array(vec![inner]));
    assert_accepted(&nested(127));
    let too_deep = "[".repeat(128) + &"]".repeat(128);
    for error in [
        rejected(&nested(128)),
        rejected(&nested(2_000)),
        bad(read(&Json::<Value>::new(), too_deep.as_bytes())),
        bad(read::<Value>(&ConnectJson, too_deep.as_bytes())),
    ] {
        assert!(error.contains("nested deeper"), "{error}");
    }
}

#[test]
fn a_byte_order_mark_is_accepted() {
    assert_eq!(read(&Json::<[i64; 1]>::new(), "\u{feff}[7]".as_bytes()).unwrap(), [7]);
    for text in ["\u{feff}7", "\u{feff} {\"schema\":{},\"payload\":7}"] {
        assert_eq!(read::<i64>(&ConnectJson, text.as_bytes()).unwrap(), 7);
    }
    let utf16 = bad(read(&Json::<i64>::new(), b"\xff\xfe7\0"));
    assert!(utf16.contains("UTF-16"), "{utf16}");
}

#[test]
fn registry_frame_error_suggests_a_serde_that_reads_it() {
    let framed = b"\0\0\0\0\x2a\"text\"";
    for error in [
        bad(read(&Json::<String>::new(), framed)),
        bad(read::<String>(&ConnectJson, framed)),
        bad(read(&MessagePack::<String>::new(), framed)),
        bad(read(&Cbor::<String>::new(), framed)),
        bad(read(&Postcard::<String>::new(), framed)),
        bad(read(&Protobuf::<String>::new(), framed)),
        bad(read(&Avro::<String>::schema(r#""string""#).unwrap(), framed)),
        bad(read(&Versioned::unmarked(Json::<String>::new()), framed)),
    ] {
        assert!(
            error.contains("Schema Registry frame") && error.contains("`SchemaRegistry`"),
            "{error}"
        );
    }
    let registry = TestRegistry::start(None);
    let serde = without_retries(&registry.url).json::<String>(Schema::new(SchemaType::Json, "{}"));
    assert_eq!(read(&serde, framed).unwrap(), "text");
}

#[test]
fn a_flattened_key_that_equals_a_field_name_is_rejected() {
    #[derive(Serialize, Deserialize)]
    struct Bill {
        total: i64,
        #[serde(flatten)]
        by_item: BTreeMap<String, i64>,
    }
    let write = |item: &str| {
        let by_item = BTreeMap::from([(item.to_owned(), 1)]);
        Json::new().serialize("t", &Bill { total: 1, by_item }, &mut Vec::new())
    };
    assert!(write("tea").unwrap());
    let error = write("total").unwrap_err().to_string();
    assert!(error.contains("has a key twice"), "{error}");
}

#[test]
fn an_output_may_omit_a_field_that_a_repartition_topic_may_not() {
    #[derive(Serialize, Deserialize)]
    struct Tagged {
        #[serde(skip_serializing_if = "Vec::is_empty")]
        tags: Vec<String>,
    }
    impl DefaultSerde for Tagged {
        type Serde = Json<Self>;
    }
    let run = |wire: fn(KStream<String, Tagged>) -> KStream<String, Tagged>| {
        let builder = StreamsBuilder::new();
        let tagged = builder
            .stream::<String, i64>("in")
            .map_values(|_, _| Tagged { tags: Vec::new() });
        wire(tagged).to("out");
        let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
        let piped = TestInput::<String, i64>::of("in").pipe(&mut driver, "a", 1, 0);
        piped.map(|()| driver.read_record("out").and_then(|record| record.value))
    };
    assert_eq!(run(|tagged| tagged).unwrap(), Some(b"{}".to_vec()));
    let error = run(|tagged| tagged.repartition()).unwrap_err().to_string();
    assert!(error.contains("`#[serde(default)]`"), "{error}");
}
