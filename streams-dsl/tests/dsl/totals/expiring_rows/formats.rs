//! The fixture of expiring rows, version 1. Never change an expected value.

use super::*;
use crate::totals::formats::entry;

fn changelog(driver: &TopologyTestDriver, store: &str) -> Vec<(Vec<u8>, Option<Vec<u8>>)> {
    let records = driver.read_all(&format!("app-{store}-changelog")).into_iter();
    records.map(|record| (record.key.unwrap(), record.value)).collect()
}

#[test]
fn expiring_rows_keep_their_format() {
    const BY_TIME: &[u8] = b"\x01\0\0\x01\xa3\x2b\x3e\x4c\0\0\0\0\0\0\0\0\0gb";
    const BY_KEY: &[u8] = b"\0\0\0\0\0\0\0\0\0gb";
    let mut driver = start(&defaults(), |b| drop(prices(b)));
    send(&mut driver, "prices", "gb", 3, 0);
    send(&mut driver, "prices", "cpu", None, 60);
    let row = |key: &[u8], value: Option<&[u8]>| (key.to_vec(), value.map(<[u8]>::to_vec));
    let timers = [
        row(BY_TIME, Some(b"\x01")),
        row(BY_KEY, Some(&BY_TIME[..9])),
        row(BY_KEY, None),
        row(BY_TIME, None),
    ];
    assert_eq!(changelog(&driver, "rows-expiry"), timers);
    let rows = [row(b"gb", Some(b"\0\0\0\0\0\0\0\x03")), row(b"gb", None)];
    assert_eq!(changelog(&driver, "rows")[..2], rows);
    assert_eq!(entry(&driver, "prices", "ttl:rows"), Some(1));
    let lock = streams_dsl::lock::TopologyLock::of(&built(|b| drop(prices(b))));
    let lock = lock.unwrap().to_text();
    assert!(lock.contains("\nrow.ttl.ms = 3600000\n") && lock.contains("\nexpires = rows\n"));
}
