//! Values with versions, and what the lockfile makes of them.

use streams_core::serde::{List, Long, OptionSerde, Utf8};
use streams_core::topology::{LockVerdict, TopologyLock};
use streams_dsl::prelude::*;
use streams_serdes::{Cbor, Versioned};

use super::{bad, read, unavailable, written};

fn first() -> Versioned<i64> {
    Versioned::<String>::unmarked(Utf8).try_then(Json::new(), |text| Ok(text.parse()?))
}

fn second(first: Versioned<i64>) -> Versioned<i64> {
    first.then(Cbor::new(), |euros| euros * 100)
}

#[test]
fn old_versions_are_upcast_and_the_newest_is_written() {
    let serde = second(first());
    assert_eq!(written(&serde, &200), b"\xc1\xffv\x02\x18\xc8");
    for (bytes, is_current) in [
        (&b"2"[..], false),
        (b"\xc1\xffv\x012", false),
        (b"\xc1\xffv\x02\x18\xc8", true),
    ] {
        assert_eq!(
            (read(&serde, bytes).unwrap(), serde.is_current(bytes)),
            (200, is_current)
        );
    }
    assert!(bad(read(&serde, b"two")).contains("the upcaster to version 1 failed"));
}

#[test]
fn unknown_version_is_unavailable_but_garbage_is_a_bad_record() {
    let serde = Versioned::<i64>::since(2, Cbor::new());
    assert!(unavailable(read(&serde, b"\xc1\xffv\x03")).contains("deploy"));
    assert!(unavailable(read(&serde, b"\xc1\xffv\x012")).contains("restore its upcaster"));
    for bytes in [&b""[..], b"\x02", b"\xc1\xffv", b"\xc1\xffv\0\x02"] {
        assert!(bad(read(&serde, bytes)).contains("has no version"));
    }
}

#[test]
fn a_null_is_serialized_without_a_version() {
    let (serde, mut out) = (Versioned::<Option<i64>>::since(1, OptionSerde(Long)), vec![7]);
    assert!(!serde.serialize("t", &None, &mut out).unwrap() && serde.is_null(&None));
    assert_eq!((out, serde.deserialize("t", None).unwrap()), (vec![7], None));
}

/// Of a repartition topic and a store, through its text.
fn lock<K: Clone + 'static, V: Clone + 'static>(
    key: impl Serde<K> + Clone,
    value: impl Serde<V> + Clone,
) -> TopologyLock {
    let builder = StreamsBuilder::new();
    builder
        .stream_with("in", Consumed::with(key.clone(), value.clone()))
        .group_by_with(
            |key, _| key.clone(),
            Grouped::with(key.clone(), value.clone()).with_name("by"),
        )
        .reduce(|_, _, kept| kept, Materialized::with(key, value).with_name("kept"));
    TopologyLock::parse(&TopologyLock::of(&builder.build().unwrap()).unwrap().to_text()).unwrap()
}

#[test]
fn lockfile_allows_version_bumps_while_old_versions_stay_readable() {
    use LockVerdict::{Compatible, NeedsReset};
    let of = |value| lock::<i64, i64>(Long, value);
    let (plain, one, two) = (lock::<i64, String>(Long, Utf8), of(first()), of(second(first())));
    assert!(
        two.to_text()
            .contains("value = v2(cbor)\nvalue.older = string | v1(json)\n")
    );
    let shortened = of(second(Versioned::since(1, Json::new())));
    let lists = |value| lock::<i64, Vec<i64>>(Long, List(value));
    let keys = |key| lock::<i64, i64>(key, Long);
    for (old, new, verdict) in [
        (&plain, &one, Compatible),
        (&plain, &two, Compatible),
        (&one, &two, Compatible),
        (&lists(first()), &lists(second(first())), Compatible),
        (&two, &one, NeedsReset),
        (&two, &shortened, NeedsReset),
        (&plain, &shortened, NeedsReset),
        (&keys(first()), &keys(second(first())), NeedsReset),
    ] {
        let report = new.compare(old);
        assert_eq!(
            (report.verdict(), report.group_refuses),
            (Some(verdict), false),
            "{report}"
        );
    }
    assert!(shortened.compare(&two).to_string().contains("`streams migrate`"));
}
