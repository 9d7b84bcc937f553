//! `streams read` of more records than it reads at first.

use std::sync::atomic::{AtomicUsize, Ordering};

use streams_core::serde::Utf8;
use streams_dsl::{Consumed, Serde, SerdeError, StreamsBuilder, StreamsConfig};

use super::*;

#[test]
fn a_long_read_has_each_record_once_with_its_state() {
    const RECORDS: usize = 12_000;
    let input = topic("long-read", 8);
    // One key, so one partition has all records: its first 1,250, a full page, and the rest.
    let value = |n: usize| format!("{n}:{}", "x".repeat(800));
    for (numbers, commits) in [(0..11_000, true), (11_000..RECORDS, false)] {
        let transaction = Transaction::begin(broker().bootstrap(), &unique("long-read")).unwrap();
        let records = numbers.map(|n| NewRecord::new("k", value(n)));
        transaction.send(&input, records).unwrap();
        let end = if commits {
            Transaction::commit
        } else {
            Transaction::abort
        };
        end(transaction).unwrap();
        let ends = || {
            Ok(broker().topics().end_offsets(&input)?.values().sum::<i64>() == if commits { 11_001 } else { 12_002 })
        };
        wait_until("the marker", LIMIT, ends).unwrap();
    }
    let expected = |n: usize| (value(n), if n < 11_000 { "committed" } else { "aborted" }.to_owned());

    let out = printed(&format!("read {input} --beginning --limit 11500 --output json")).out;
    let read: Value = serde_json::from_str(&out).unwrap();
    assert!(out == format!("{read:#}\n"), "it is formatted like other documents");
    let partitions = read["partitions"].as_array().unwrap();
    let records = partitions.iter().flat_map(|it| it["records"].as_array().unwrap());
    let word = |value: &Value| value.as_str().unwrap().to_owned();
    assert!(
        records
            .map(|it| (word(&it["value"]), word(&it["state"])))
            .eq((0..11_500).map(expected))
    );

    let text = printed(&format!("read {input} --beginning --limit 99999 --isolation committed")).out;
    let rows = text.lines().map(|line| Vec::from_iter(line.split_whitespace()));
    let rows = rows.filter(|cells| cells.get(3) == Some(&"k"));
    assert!(
        rows.map(|cells| (cells[4].to_owned(), cells[2].to_owned()))
            .eq((0..11_000).map(expected))
    );
    assert_eq!(text.matches("OFFSET").count(), 1);
}

#[test]
fn each_value_is_decoded_for_one_format_only() {
    static DECODED: AtomicUsize = AtomicUsize::new(0);
    struct Counting;
    impl Serde<()> for Counting {
        fn serialize(&self, _: &str, (): &(), _: &mut Vec<u8>) -> Result<bool, SerdeError> {
            Ok(true)
        }
        fn deserialize(&self, _: &str, _: Option<&[u8]>) -> Result<(), SerdeError> {
            Ok(())
        }
        fn to_json(&self, _: &str, _: &[u8]) -> Option<String> {
            Some(DECODED.fetch_add(1, Ordering::Relaxed).to_string())
        }
    }
    let (input, builder) = (topic("one-format", 1), StreamsBuilder::new());
    broker().produce(&input, [NewRecord::new("k", "v")]).unwrap();
    let values = builder.stream_with(&input, Consumed::with(Utf8, Counting));
    values.for_each(|_: &String, ()| {});
    let (config, topology) = (
        StreamsConfig::new("one-format", broker().bootstrap()),
        builder.build().unwrap(),
    );
    for output in ["text", "json"] {
        let printed = streams_cli::ask(["read", &input, "--output", output], Some((&config, &topology)));
        assert_eq!(DECODED.swap(0, Ordering::Relaxed), 1, "{printed:?}");
    }
}
