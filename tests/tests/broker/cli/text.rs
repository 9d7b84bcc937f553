//! The content of a record can neither drive the terminal nor add a row.

use streams_testkit::NewRecord;
use streams_tests::{broker, topic};

use super::{json, run_command};

const HOSTILE: &str = "a\u{1b}[2J\u{9b}1m\u{7f}\u{202e}\r\n7  forged";

#[track_caller]
fn assert_plain(text: &str) {
    assert!(
        !text.contains(|c: char| c.is_control() && c != '\n' || c == '\u{202e}'),
        "{text:?}"
    );
    assert!(
        text.lines().all(|line| !line.trim_start().starts_with("7  forged")),
        "{text:?}"
    );
}

#[test]
fn keys_values_and_headers_are_escaped_in_every_format() {
    let records = topic("hostile", 1);
    let mut record = NewRecord::new("a\r\n7  forged", serde_json::to_string(HOSTILE).unwrap()).header(HOSTILE, HOSTILE);
    for (name, value) in [
        ("exception", HOSTILE),
        ("message", HOSTILE),
        ("topic", HOSTILE),
        ("partition", "0"),
        ("offset", "1"),
    ] {
        record = record.header(format!("__streams.errors.{name}"), value);
    }
    broker().produce(&records, [record]).unwrap();
    for format in ["auto", "string", "json"] {
        let text = run_command(&format!("read {records} --headers --key {format} --value {format}"), 0);
        assert_plain(&text);
        assert_eq!(text.lines().count(), 3);
    }
    assert_plain(&run_command(&format!("read {records} --value json --output json"), 0));
    let document = json(&format!("read {records} --value json"), 0);
    assert_eq!(document["partitions"][0]["records"][0]["value"], HOSTILE);
    let letters = format!("--application-id hostile --dlq {records}");
    for text in [
        run_command(&format!("dlq list {letters}"), 0),
        run_command(&format!("dlq redrive {letters}"), 1),
    ] {
        assert_plain(&text);
        assert!(text.contains("forged"), "{text}");
    }
}
