//! `delete` and `all` on a processor's stores, and scans of global tables.

use streams_dsl::prelude::*;
use streams_dsl::{LruStore, ProcessResult};

use super::{Calls, in_event_time, send, texts};
use crate::common::cached;

fn list<K, V>(rows: impl Iterator<Item = ProcessResult<(K, V)>>, name: fn(K) -> String) -> String {
    rows.map(|row| name(row.unwrap().0)).collect()
}

/// Runs a processor that writes a key, or deletes it if it starts with `-`, and then lists all keys.
macro_rules! check_store {
    ($definition:expr, $type:ty, $value:expr, $key:expr, $name:expr) => {
        let edit = || {
            Calls::<String>(|cx, key| {
                let store = cx.store::<$type>("rows")?;
                match key.strip_prefix('-') {
                    Some(key) => store.delete(cx, &$key(key))?,
                    None => _ = store.put(cx, &$key(key), Some($value), Record::new(&(), &(), 1))?,
                }
                Ok(list(store.all(cx)?, $name))
            })
        };
        check($definition, edit);
    };
}

fn check(store: StateStore<String, i64>, edit: fn() -> Calls<String>) {
    let build = |b: &StreamsBuilder| {
        b.add_state_store(store.caching(true));
        b.stream::<String, String>("in")
            .process_with(edit, Connect::stores(["rows"]))
            .to("out");
    };
    let mut driver = in_event_time(
        build,
        DriverOptions {
            commit_each: true,
            ..cached()
        },
    );
    for key in ["b", "a", "-b", "-x"] {
        send(&mut driver, "in", key, "").unwrap();
    }
    driver.restart().unwrap();
    send(&mut driver, "in", "c", "").unwrap();
    assert_eq!(texts(&mut driver, "out"), ["b", "ab", "a", "a", "ac"]);
}

#[test]
fn deleted_rows_stay_deleted() {
    check_store!(Stores::key_value("rows"), KeyValueStore<String, i64>, 1, str::to_owned, |key| key);
    check_store!(Stores::lru("rows", 2), LruStore<String, i64>, 1, str::to_owned, |key| key);
    check_store!(Stores::ttl("rows", HOUR), TtlStore<String, i64>, &1, str::to_owned, |key| key);
}

#[test]
fn deleted_windows_stay_deleted() {
    fn windowed(key: &str) -> Windowed<String> {
        Windowed::new(key.to_owned(), Window::new(1_000, 2_000))
    }
    fn name(key: Windowed<String>) -> String {
        assert_eq!(key.window, Window::new(1_000, 2_000));
        key.key
    }
    check_store!(Stores::window("rows", HOUR, SECOND), WindowStore<String, i64>, 1, windowed, name);
    check_store!(Stores::session("rows", HOUR), SessionStore<String, i64>, 1, windowed, name);
}

#[test]
fn a_deleted_key_keeps_its_earlier_versions() {
    let edit = || {
        Calls::<String>(|cx, key| {
            let store = cx.versioned_store::<String, i64>("rows")?;
            store.put_at(cx, key, Some(&7), 10)?;
            store.delete(cx, key, 20)?;
            let rows = [store.get_as_of(cx, key, 19)?, store.get_as_of(cx, key, 20)?];
            Ok(format!("{:?}", rows.map(|row| row.map(|row| row.value))))
        })
    };
    let build = |b: &StreamsBuilder| {
        b.add_state_store(Stores::versioned::<String, i64>("rows", HOUR));
        b.stream::<String, String>("in")
            .process_with(edit, Connect::stores(["rows"]))
            .to("out");
    };
    let mut driver = in_event_time(build, DriverOptions::default());
    send(&mut driver, "in", "a", "").unwrap();
    assert_eq!(texts(&mut driver, "out"), ["[Some(7), None]"]);
}

#[test]
fn a_global_table_is_scanned() {
    // `char` has no default serde.
    let scan = || {
        Calls::<String>(|cx, key| {
            assert!(cx.global_table::<String, String>("rows").is_err());
            let rows = cx.global_table::<String, char>("rows")?;
            let scans = [
                rows.all(cx)?,
                rows.range(cx, Some(key), None, Direction::Forward)?,
                rows.range(cx, None, Some(key), Direction::Reverse)?,
                rows.prefix_scan(cx, b"eu/")?,
            ];
            Ok(scans
                .map(|rows| String::from_iter(rows.map(|row| row.unwrap().1.value)))
                .join(" "))
        })
    };
    let build = |b: &StreamsBuilder| {
        let (key, value) = (String::shared, Json::<char>::new());
        b.global_table_with(
            "rules",
            Consumed::with(key(), value),
            Materialized::with(key(), value).with_name("rows"),
        );
        b.stream::<String, String>("in").process(scan).to("out");
    };
    let partitions = [("rules".to_owned(), 3)].into();
    let mut driver = in_event_time(
        build,
        DriverOptions {
            partitions,
            ..DriverOptions::default()
        },
    );
    send(&mut driver, "in", "eu/2", "").unwrap();
    for (key, value) in [
        ("us/1", 'd'),
        ("eu/2", 'c'),
        ("eu/1", 'b'),
        ("eu/3", 'x'),
        ("as/1", 'a'),
    ] {
        send(&mut driver, "rules", key, &format!("\"{value}\"")).unwrap();
    }
    driver.pipe("rules", Some(b"eu/3"), None, 1, Headers::empty()).unwrap();
    send(&mut driver, "in", "eu/2", "").unwrap();
    assert_eq!(texts(&mut driver, "out"), ["   ", "abcd cd cba bc"]);
}
