//! The parser of batch headers reads what Kafka's classes read (tests/golden/README.md).

use streams_core::membership::codec::fetch::{BatchHead, BatchKind, batch_heads};

struct Golden {
    name: &'static str,
    head: BatchHead,
    bytes: Vec<u8>,
}

fn parse(line: &'static str) -> Golden {
    let fields = Vec::from_iter(line.split(' '));
    let (name, kind, hex) = (fields[0], fields[7], fields[8]);
    let number = |at: usize| fields[at].parse::<i64>().unwrap();
    // These have no first record, or only a compressed one.
    let has_highest_time = kind == "EMPTY_MARKER" || name == "gzip-delete-horizon";
    let head = BatchHead {
        first_offset: number(1),
        last_offset: number(2),
        timestamp_ms: number(if has_highest_time { 4 } else { 3 }),
        producer_id: number(5),
        producer_epoch: fields[6].parse().unwrap(),
        kind: match kind {
            "PLAIN" => BatchKind::Plain,
            "TRANSACTIONAL" => BatchKind::Transactional,
            _ => BatchKind::Marker {
                commits: kind == "COMMIT",
            },
        },
    };
    let byte = |at: usize| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
    let bytes = (0..hex.len()).step_by(2).map(byte).collect();
    Golden { name, head, bytes }
}

fn golden() -> impl Iterator<Item = Golden> {
    include_str!("../../golden/record-batches.txt")
        .lines()
        .skip(1)
        .map(parse)
}

/// Returns a commit marker with one byte replaced.
fn commit_with(at: usize, byte: u8) -> Vec<u8> {
    let mut bytes = golden().find(|batch| batch.name == "commit").unwrap().bytes;
    bytes[at] = byte;
    bytes
}

#[test]
fn every_field_matches_kafka() {
    assert_eq!(golden().count(), 24);
    let mut different = Vec::new();
    for Golden { name, head, bytes } in golden() {
        let found = batch_heads(&bytes);
        if found != Ok(vec![head]) {
            different.push(format!("{name}: {found:?}"));
        }
    }
    assert!(different.is_empty(), "{different:#?}");
}

#[test]
fn an_unknown_control_type_ends_no_transaction() {
    assert_eq!(batch_heads(&commit_with(69, 9)).unwrap()[0].producer_id, -1);
}

#[test]
fn a_malformed_marker_is_an_error() {
    for (field, at, byte) in [
        ("format", 16, 3),
        ("format", 16, 0xff),
        ("compression", 22, 0x31),
        ("record count", 57, 0xff),
        ("key length", 65, 1),
        ("key length", 65, 4),
        ("key version", 66, 0xff),
    ] {
        let error = batch_heads(&commit_with(at, byte)).expect_err(field);
        assert!(error.to_string().contains(field), "{error}");
    }
}
