//! The current code recognizes and bills the history that a release has imported.

use streams_testkit::Record;
use streams_tests::log_time::APPEND_TIME;

use super::billing::{current_program, run_command, start_stored_broker};
use super::metering::{assert_extends, released_outputs};
use super::service::{FIXTURE_ID, Service};
use super::{log_time, unpack_file};

#[test]
fn a_released_import_is_recognized_and_billed() {
    repeat_and_bill("92ef3085", 0);
}

#[test]
fn a_released_import_with_markers_is_recognized_and_billed() {
    repeat_and_bill("bd0ac24a", 2);
}

fn repeat_and_bill(commit: &str, markers: usize) {
    let stored = unpack_file(&format!("{commit}/import.tar.gz"));
    let (kafka, state_dir) = (start_stored_broker(&stored), stored.path().join("state"));
    let service = Service {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    let read = |name| std::fs::read_to_string(stored.path().join(name)).unwrap();
    let input = || ["usage", "accounts"].map(|name| kafka.collect(&service.topic(name)).unwrap());
    let records = read("history.jsonl").lines().count() + markers;
    assert_eq!(input().concat().len(), records);
    let [usage, mut commands] = input();
    let is_marker = |it: &mut Record| it.key.as_deref() == Some(b"metering-import");
    assert_eq!(commands.extract_if(.., is_marker).count(), markers);
    assert!(
        usage
            .iter()
            .chain(&commands)
            .all(|it| it.header("metering-import").is_some())
    );
    assert!(commands.iter().any(|it| it.header("metering-written").is_some()));

    // Some of the usage has no subscription. The release only named those lines, and imported them too.
    let reports = run_command(&service, "import history.jsonl --skip-invalid", stored.path(), 0);
    assert_eq!(reports.matches("wrote 0 record(s)").count(), 2, "{reports}");
    assert!(reports.contains(&read("cutover")), "{reports}");

    // This is the first start.
    for topic in ["usage", "accounts"].map(|name| service.topic(name)) {
        kafka.topics().replace_configs(&topic, &[APPEND_TIME]).unwrap();
    }
    let (program, _) = current_program();
    let mut app = service.start(program, &state_dir);
    let expected = released_outputs(&format!("{commit}/import-outputs.txt"));
    assert_extends(&log_time::finish(&service, &mut app), &expected);
    assert_eq!(input().concat().len(), records);
}
