//! Redriven records that a step would discard: as duplicates, or as late.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use streams_dsl::prelude::*;
use streams_dsl::{ErrorHandlers, LogAndContinue};
use streams_tests::local::{Local, stop, wait_running};

type Step = Box<dyn Fn(&String, &String) -> String + Send + Sync>;

/// An application with a step that fails on values with `bad` in them until it is fixed.
struct Billing {
    app: Local,
    streams: KafkaStreams,
    broken: Arc<AtomicBool>,
}

impl Billing {
    fn start(case: &str, steps: fn(KStream<String, String>, Step) -> KStream<String, String>) -> Self {
        let broken = Arc::new(AtomicBool::new(true));
        let of_app = Arc::clone(&broken);
        let app = Local::new(case, &[("in", 1), ("out", 1), ("dlq", 1)], move |builder, names| {
            let broken = Arc::clone(&of_app);
            let price = move |_: &String, value: &String| {
                assert!(!(value.contains("bad") && broken.load(Ordering::Relaxed)), "no price");
                value.clone()
            };
            steps(builder.stream(names.of("in")), Box::new(price)).to(names.of("out"));
        });
        let streams = app.instance_at(app.state.path());
        streams.set_error_handlers(ErrorHandlers {
            processing: Arc::new(LogAndContinue),
            dead_letter_topic: Some(app.name("dlq").into()),
            ..ErrorHandlers::default()
        });
        streams.start().unwrap();
        wait_running(&streams);
        Billing { app, streams, broken }
    }

    /// Processes the rows, then fixes the step.
    fn fail_on(&self, rows: &[(&str, Option<&str>, i64)]) {
        self.app.produce("in", rows);
        self.app.wait_lag_0(&self.streams, "in");
        self.broken.store(false, Ordering::Relaxed);
    }

    /// Runs the command as a separate tool, without the topology, and waits for the application.
    fn redrive(&self, more: &[&str]) -> (u8, String) {
        let app = &self.app;
        let target = ["--bootstrap", app.kafka().bootstrap(), "--application-id", &app.id];
        let arguments = ["dlq", "redrive", "--dlq", app.name("dlq")].into_iter().chain(target);
        let printed = streams_cli::ask(arguments.chain(more.iter().copied()), None);
        app.wait_lag_0(&self.streams, "in");
        (printed.exit_code, printed.out + &printed.err)
    }

    fn output(&self) -> Vec<String> {
        self.app.rows("out").into_iter().map(|(_, value, _)| value).collect()
    }
}

#[test]
fn redriven_records_pass_their_deduplication_once() {
    let billing = Billing::start("redrive-dedupe", |input, price| {
        let items = input.flat_map_values(|_, items| items.split(',').map(str::to_owned).collect::<Vec<_>>());
        let unique = items.drop_duplicates_by(DuplicatesWithin::of(MINUTE).per_key(), |_, item| item.clone(), "seen");
        unique.map_values(price)
    });
    billing.fail_on(&[
        ("a", Some("one"), 1_000),
        ("a", Some("one,bad-1,two,bad-1,bad-2"), 2_000),
        ("a", Some("bad-1"), 3_000),
        ("a", Some("much-later"), 7_200_000),
    ]);
    assert_eq!(billing.output(), ["one", "two", "much-later"]);
    for _ in 0..2 {
        let (exit_code, text) = billing.redrive(&["--apply"]);
        assert_eq!(exit_code, 0, "{text}");
        assert_eq!(billing.output(), ["one", "two", "much-later", "bad-1", "bad-2"]);
    }
    let last = billing.app.records("out").pop().unwrap();
    assert!(last.headers.is_empty(), "{:?}", last.headers);
    stop(&billing.streams);
}

#[test]
fn a_record_that_is_late_for_a_deduplication_by_now_becomes_a_drop() {
    let billing = Billing::start("redrive-before", |input, price| {
        input.map_values(price).drop_duplicates(MINUTE, "seen")
    });
    billing.fail_on(&[
        ("a", Some("bad-old"), 1_000),
        ("b", Some("good"), 7_200_000),
        ("c", Some("bad-recent"), 7_140_000),
    ]);
    let (exit_code, text) = billing.redrive(&["--apply"]);
    assert!(exit_code == 0 && text.contains("late for `seen`"), "{text}");
    assert_eq!(billing.output(), ["good", "bad-recent"]);
    let (_, text) = billing.redrive(&[]);
    assert!(text.contains("1 records were held back: late"), "{text}");
    stop(&billing.streams);
}

#[test]
fn a_record_whose_window_has_closed_by_now_reaches_the_late_stream() {
    let billing = Billing::start("redrive-window", |input, price| {
        let by_key = input.map_values(price).group_by(|key, _| key.to_uppercase());
        let hours = by_key.windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
        let counts = hours.count("hours");
        let counted = counts.to_stream().map(|key, _| (key.key.clone(), key.key.clone()));
        let late = hours.late(&counts);
        counted.merge(&late.map(|key, value| (key.key.clone(), format!("late {value}"))))
    });
    billing.fail_on(&[
        ("a", Some("bad-closed"), 3_599_999),
        ("b", Some("bad-open"), 3_600_000),
        ("c", Some("good"), 5_000_000),
    ]);
    let wait_output = |expected: &[&str]| {
        let arrived = || Ok(billing.output() == expected);
        streams_testkit::wait_until("the output", streams_tests::local::LIMIT, arrived).unwrap();
    };
    wait_output(&["C"]);
    let (exit_code, text) = billing.redrive(&["--apply"]);
    assert!(exit_code == 0 && text.contains("late for `hours`"), "{text}");
    wait_output(&["C", "late bad-closed", "B"]);
    stop(&billing.streams);
}
