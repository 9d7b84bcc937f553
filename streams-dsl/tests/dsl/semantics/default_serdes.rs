//! The default serdes that Java lacks. Their bytes and format names are stored, and must never change.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet, VecDeque};
use std::fmt::Debug;

use serde_json::{Value, json};
use streams_core::serde::JsonForm;
use streams_dsl::prelude::*;
use streams_dsl::testing::{at, run};

fn bytes<T: DefaultSerde>(value: &T) -> Vec<u8> {
    let mut out = b"before".to_vec();
    assert!(T::shared().serialize("t", value, &mut out).unwrap());
    out.strip_prefix(b"before").unwrap().to_vec()
}

fn error<T: DefaultSerde + Debug>(bytes: &[u8]) -> String {
    T::shared().deserialize("t", Some(bytes)).unwrap_err().to_string()
}

/// Checks a value's format name, its bytes in hex, and the JSON that tools show and accept.
#[track_caller]
fn pin<T: DefaultSerde + Debug + PartialEq>(value: T, format: &str, hex: &str, json: &str) {
    let (serde, written) = (T::shared(), bytes(&value));
    assert_eq!(
        String::from_iter(written.iter().map(|byte| format!("{byte:02x}"))),
        hex.replace(' ', "")
    );
    assert_eq!(serde.format(), format);
    assert_eq!(serde.deserialize("t", Some(&written)).unwrap(), value);
    assert!(serde.deserialize("t", None).is_err());
    assert!(serde.deserialize("t", Some(&[&written[..], &[0]].concat())).is_err());
    let form = JsonForm::of(format).unwrap();
    assert_eq!(form.to_json(&written).unwrap(), json);
    assert_eq!(form.to_bytes(json).unwrap(), written);
}

#[test]
fn integers() {
    pin(-2_i8, "int8", "fe", "-2");
    pin(258_u16, "uint16", "0102", "258");
    pin(258_u32, "uint32", "00000102", "258");
    pin(u64::MAX - 1, "uint64", "fffffffffffffffe", "18446744073709551614");
    pin(258_usize, "uint64", "0000000000000102", "258");
    pin(
        1_u128 << 64,
        "uint128",
        "0000000000000001 0000000000000000",
        "18446744073709551616",
    );
    pin(-2_i128, "int128", "ffffffffffffffff fffffffffffffffe", "-2");
    assert_eq!(bytes(&-2_isize), bytes(&-2_i64));
}

#[test]
fn tuples() {
    pin(
        ("a".to_owned(), 7_i16),
        "tuple(string+short)",
        "00000001 61 00000002 0007",
        r#"["a",7]"#,
    );
    pin(
        (None::<String>, Some(String::new())),
        "tuple(string+string)",
        "ffffffff 00000000",
        r#"[null,""]"#,
    );
    pin(
        ((true,), 0.5_f32),
        "tuple(tuple(boolean)+float)",
        "00000005 00000001 01 00000004 3f000000",
        "[[true],0.5]",
    );
    assert!(error::<(String, i64)>(br#"["a",7]"#).contains("`Json`"));
}

#[test]
fn collections() {
    let list = "00 00000000 00000002 0001 0002";
    pin(vec![1_i16, 2], "sequence(short)", list, "[1,2]");
    pin([1_i16, 2], "sequence(short)", list, "[1,2]");
    pin(VecDeque::from([1_u16, 2]), "sequence(uint16)", list, "[1,2]");
    pin(BTreeSet::from([2_i16, 1]), "set(short)", list, "[1,2]");
    pin(
        vec![Some("a".to_owned()), None],
        "sequence(string)",
        "01 00000002 00000001 61 ffffffff",
        r#"["a",null]"#,
    );
    let map = "01 00000001 0000000a 00000001 61 00000001 07";
    pin(
        BTreeMap::from([("a".to_owned(), 7_i8)]),
        "map(string+int8)",
        map,
        r#"{"a":7}"#,
    );
    pin(BTreeMap::from([(97_i8, 7_i8)]), "map(int8+int8)", map, "[[97,7]]");
    assert!(error::<[i16; 3]>(&bytes(&[1_i16, 2])).contains("2 elements"));
    assert!(error::<Vec<i64>>(b"[1,2]").contains("`Json`"));
}

#[test]
fn a_vec_of_bytes_is_not_a_list() {
    assert_eq!(bytes(&vec![1_u8, 2]), [1, 2]);
    assert_eq!(Vec::<u8>::shared().format(), "bytes");
}

#[test]
fn a_vec_of_untyped_integers_is_bytes() {
    assert_eq!(bytes(&vec![1, 2]), [1, 2]);
    assert_eq!(bytes(&Some(vec![0; 3])), [0, 0, 0]);
    assert_eq!(bytes(&(1..3).collect::<Vec<_>>()), [1, 2]);
    assert_eq!(bytes(&vec![1_i32, 2]), bytes(&[1_i32, 2]));
}

#[test]
fn equal_json_values_have_equal_bytes() {
    let value = json!({"b": [{"d": -0.0, "c": null}], "a": 0});
    assert_eq!(bytes(&value), br#"{"a":0,"b":[{"c":null,"d":0.0}]}"#);
    pin((json!(-0.0),), "tuple(json)", "00000003 302e30", "[0.0]");
    let deep = (0..130).fold(Value::Null, |inner, _| Value::Array(vec![inner]));
    assert!(Value::shared().serialize("t", &deep, &mut Vec::new()).is_err());
}

#[test]
#[cfg(all(feature = "rust_decimal", feature = "bigdecimal"))]
fn equal_decimals_have_equal_bytes() {
    use bigdecimal::BigDecimal;
    use rust_decimal::Decimal;
    fn check<T: DefaultSerde + Debug + PartialEq + std::str::FromStr<Err: Debug>>() {
        let number = |text: &str| text.parse::<T>().unwrap();
        for (given, written) in [
            ("1.0", "1"),
            ("1.00", "1"),
            ("-0.0", "0"),
            ("100", "100"),
            ("0.000000010", "0.00000001"),
        ] {
            assert_eq!(bytes(&number(given)), written.as_bytes());
            assert_eq!(bytes(&vec![(number(given),)]), bytes(&vec![(number(written),)]));
        }
        pin(number("-1.50"), "decimal", "2d312e35", "\"-1.5\"");
        assert!(!error::<T>(b"secret").contains("secret"));
    }
    check::<Decimal>();
    check::<BigDecimal>();
    assert!(error::<Decimal>(b"0.12345678901234567890123456789012").contains("too many digits"));
    let huge: BigDecimal = "1e999999999".parse().unwrap();
    assert!(BigDecimal::shared().serialize("t", &huge, &mut Vec::new()).is_err());
}

#[test]
fn tuple_keys_and_list_aggregates_need_no_annotations() {
    run(|b| {
        let grouped = b
            .stream::<String, i64>("in")
            .group_by(|user, units| (user.clone(), units % 2));
        let lists = grouped.aggregate(
            Vec::new,
            |_, units, mut list| {
                list.push(*units);
                list
            },
            "lists",
        );
        lists.values().to("out")
    })
    .pipe("in", [("ann", 3, at(0))])
    .restart()
    .pipe("in", [("ann", 5, at(1))])
    .gives("out", [(("ann", 1), vec![3], at(0)), (("ann", 1), vec![3, 5], at(1))]);
}

#[test]
fn hash_collections_are_sorted_by_bytes() {
    let list = "00 00000000 00000003 0001 0002 ffff";
    pin(HashSet::from([2_i16, -1, 1]), "set(short)", list, "[1,2,-1]");
    pin(
        HashMap::from([("b".to_owned(), 8_i8), ("a".to_owned(), 7)]),
        "map(string+int8)",
        "01 00000002 0000000a 00000001 61 00000001 07 0000000a 00000001 62 00000001 08",
        r#"{"a":7,"b":8}"#,
    );
    let entries = || (0..100).map(|n| ((n > 0).then(|| n.to_string()), n));
    let (hashed, ordered): (HashMap<_, i64>, BTreeMap<_, i64>) = (entries().collect(), entries().collect());
    assert_eq!(bytes(&hashed), bytes(&ordered));
}

#[test]
fn a_hash_map_and_a_date_work_as_keys() {
    type Key = (jiff::civil::Date, HashMap<String, i64>);
    let key = || -> Key {
        (
            jiff::civil::date(2027, 1, 31),
            (0..9).map(|n| (n.to_string(), n)).collect(),
        )
    };
    run(|b| {
        let counts = b
            .stream::<String, i64>("in")
            .group_by(move |_, _| key())
            .count("counts");
        counts.values().select_key(|(date, _), _| date.to_string()).to("out")
    })
    .pipe("in", [("ann", 3, at(0))])
    .restart()
    .pipe("in", [("bob", 5, at(1))])
    .gives("out", [("2027-01-31", 1, at(0)), ("2027-01-31", 2, at(1))]);
}

#[track_caller]
fn pin_text<T: DefaultSerde + Debug + PartialEq>(value: T, format: &str, text: &str) {
    assert_eq!(String::from_utf8(bytes(&value)).unwrap(), text);
    let hex = String::from_iter(text.bytes().map(|byte| format!("{byte:02x}")));
    pin(value, format, &hex, &format!("\"{text}\""));
    assert!(!error::<T>(b"secret").contains("secret"));
}

const DATE: &str = "2027-01-31";
const TIME: &str = "10:30:05.250000000";
const DATE_TIME: &str = "2027-01-31T10:30:05.250000000";
const INSTANT: &str = "2027-01-31T10:30:05.250000000Z";

#[test]
fn jiff_dates_and_times() {
    use jiff::{SignedDuration, Timestamp, civil};
    let (date, time) = (civil::date(2027, 1, 31), civil::time(10, 30, 5, 250_000_000));
    let instant = Timestamp::from_millisecond(1_801_391_405_250).unwrap();
    pin_text(date, "date", DATE);
    pin_text(time, "time", TIME);
    pin_text(date.to_datetime(time), "date-time", DATE_TIME);
    pin_text(instant, "instant", INSTANT);
    pin_text(Timestamp::UNIX_EPOCH, "instant", "1970-01-01T00:00:00.000000000Z");
    pin_text(Timestamp::MAX, "instant", "9999-12-30T22:00:00.999999999Z");
    pin_text(civil::Date::MIN, "date", "-009999-01-01");
    pin_text(SignedDuration::from_millis(-5_400_250), "duration", "-PT1H30M0.25S");
    let in_berlin = "2027-01-31T11:30:05.25+01:00";
    assert_eq!(
        Timestamp::shared()
            .deserialize("t", Some(in_berlin.as_bytes()))
            .unwrap(),
        instant
    );
    assert_eq!(
        JsonForm::of("instant").unwrap().to_bytes(in_berlin).unwrap(),
        INSTANT.as_bytes()
    );
}

#[test]
#[cfg(feature = "chrono")]
fn chrono_dates_and_times() {
    use chrono::{NaiveDate, NaiveTime};
    let date = NaiveDate::from_ymd_opt(2027, 1, 31).unwrap();
    let time = NaiveTime::from_hms_milli_opt(10, 30, 5, 250).unwrap();
    pin_text(date, "date", DATE);
    pin_text(time, "time", TIME);
    pin_text(date.and_time(time), "date-time", DATE_TIME);
    pin_text(date.and_time(time).and_utc(), "instant", INSTANT);
    let no_end = NaiveDate::from_ymd_opt(9999, 12, 31).unwrap().and_time(time).and_utc();
    pin_text(no_end, "instant", "9999-12-31T10:30:05.250000000Z");
    assert!(
        NaiveDate::shared()
            .serialize("t", &NaiveDate::MAX, &mut Vec::new())
            .is_err()
    );
    let leap_second = NaiveTime::from_hms_milli_opt(23, 59, 59, 1_000).unwrap();
    assert!(
        NaiveTime::shared()
            .serialize("t", &leap_second, &mut Vec::new())
            .is_err()
    );
}

#[test]
#[cfg(feature = "time")]
fn time_dates_and_times() {
    use time::{Date, Month, Time, UtcOffset};
    let date = Date::from_calendar_date(2027, Month::January, 31).unwrap();
    let time = Time::from_hms_milli(10, 30, 5, 250).unwrap();
    pin_text(date, "date", DATE);
    pin_text(time, "time", TIME);
    pin_text(date.with_time(time), "date-time", DATE_TIME);
    let berlin = UtcOffset::from_hms(1, 0, 0).unwrap();
    pin_text(date.with_time(time).assume_utc().to_offset(berlin), "instant", INSTANT);
}
