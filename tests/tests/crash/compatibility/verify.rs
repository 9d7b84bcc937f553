//! The current `verify` on statements that release 0.1.3 has issued.

use std::path::Path;

use serde_json::{Value, json};
use streams_metering::Time;
use streams_metering::inspect::CORRECTION_DELAY_MS;
use streams_testkit::{ChildApp, Kafka, NewRecord};
use streams_tests::log_time::now_ms;
use tempfile::TempDir;

use super::billing::{current_program, run_command, start_stored_broker};
use super::metering::produce;
use super::service::{FIXTURE_ID, Service, broker_options};
use super::{log_time, unpack_file};

const DAY_MS: i64 = 86_400_000;

/// Asserts that the report has these texts, and that no period is equal only in its sum.
#[track_caller]
fn assert_verified(service: &Service<'_>, directory: &Path, exit_code: u8, texts: &[&str]) {
    let report = run_command(service, "verify", directory, exit_code);
    assert!(texts.iter().all(|text| report.contains(*text)), "{report}");
    assert!(!report.contains("only in the sum"), "{report}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_backlog_of_a_killed_release_is_no_difference() {
    let stored = unpack_file("92ef3085/billing.tar.gz");
    let kafka = &start_stored_broker(&stored);
    let service = Service { kafka, id: FIXTURE_ID };
    assert_verified(&service, stored.path(), 0, &[": 4 equal, 0 different, 0 not verified"]);
}

/// The release bills 19 periods with one plan, and a recent one in which it charges 10 instead of 510 for two packages.
pub(super) fn upgrade_with_a_wrong_bill(program: &Path) {
    let (kafka, state) = (&Kafka::start(broker_options()).unwrap(), TempDir::new().unwrap());
    let (service, start_ms) = (Service { kafka, id: "rule" }, (now_ms() / DAY_MS - 32) * DAY_MS);
    let send = |topic: &str, time_ms: i64, value: Value| {
        let record = NewRecord::new("acme", value.to_string()).at(time_ms);
        kafka.produce(&service.topic(topic), [record]).unwrap();
    };
    let use_tokens = |time_ms: i64, tokens: i64| {
        let event = json!({"specversion": "1.0", "source": "api", "id": time_ms.to_string(), "type": "completion",
            "subject": "acme", "time": Time(time_ms), "data": {"model": "large", "tokens": tokens}});
        send("usage", time_ms, event);
    };
    service.create_topics();
    produce(&service, &log_time::input(6));
    let anchor = Time(start_ms).to_string()[..10].to_owned();
    for (time_ms, size, price, tokens) in [(start_ms, 100, 10, 100), (start_ms + 15 * DAY_MS, 10_000, 500, 9_900)] {
        let charge = json!({"meter": "tokens", "price": {"package": {"size": size, "price": price}}});
        let command = json!({"customer": "acme", "action": "subscribe", "at": Time(time_ms), "keep_period": true,
            "schedule": {"anchor": anchor, "zone": "UTC", "unit": "day", "every": 30},
            "plan": {"name": "packages", "version": size, "currency": "EUR", "charges": [charge]}});
        send("accounts", time_ms, command);
        use_tokens(time_ms + DAY_MS, tokens);
    }
    // The period is final when this event is processed.
    use_tokens(start_ms + 31 * DAY_MS, 1);
    let run = |program: ChildApp| log_time::finish(&service, &mut service.start(program, state.path()));
    let issued = run(log_time::with_cutover(ChildApp::new(program)));

    // A correction after the first of these events would precede the second.
    let upgraded_ms = now_ms();
    use_tokens(upgraded_ms, 1);
    use_tokens(upgraded_ms + CORRECTION_DELAY_MS + 1, 1);
    assert_eq!(run(current_program().0), issued);
    let texts = [
        ": 19 equal, 1 different, 0 not verified",
        "final: total in EUR: issued 10.00, recomputed 510.00",
        "see the changelog for the corrected rule",
    ];
    assert_verified(&service, state.path(), 1, &texts);
}
