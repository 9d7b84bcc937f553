//! Dead letters on a real broker: retries in tiers, and records that are sent back, each once.

#[path = "dead_letters/swallowed.rs"]
mod swallowed;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use streams_dsl::dead_letters::LetterFilter;
use streams_dsl::redrive::Redrive;
use streams_dsl::{ErrorHandlers, KafkaStreams, LogAndContinue, Retries, StreamsConfig};
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, stop, wait_running};

/// An application whose step fails on `bad…` while it is broken.
struct Shop {
    app: Local,
    broken: Arc<AtomicBool>,
}

fn shop(case: &str, retries: bool) -> Shop {
    let broken = Arc::new(AtomicBool::new(true));
    let of_app = Arc::clone(&broken);
    let app = Local::new(case, &[("in", 3), ("out", 3), ("dlq", 2)], move |builder, names| {
        let broken = Arc::clone(&of_app);
        let check = move |value: &String| match value.starts_with("bad") && broken.load(Ordering::Relaxed) {
            true => Err(format!("no {value} today")),
            false => Ok(value.to_uppercase()),
        };
        let stream = builder.stream::<String, String>(names.of("in"));
        let checked = match retries {
            true => {
                let tiers = Retries::named("check", [Duration::from_millis(300), Duration::from_millis(600)]);
                stream.map_values_with_retries(tiers, move |_, value, _| check(value))
            }
            false => stream.map_values(move |_, value| check(value).unwrap_or_else(|error| panic!("{error}"))),
        };
        checked.to(names.of("out"));
    });
    let dlq = app.name("dlq").to_owned();
    Shop {
        app: app.with("errors.dead.letter.queue.topic.name", &dlq),
        broken,
    }
}

impl Shop {
    fn start(&self) -> KafkaStreams {
        let streams = self.app.instance_at(self.app.state.path());
        streams.set_error_handlers(ErrorHandlers {
            processing: Arc::new(LogAndContinue),
            dead_letter_topic: Some(self.app.name("dlq").into()),
            ..ErrorHandlers::default()
        });
        streams.start().unwrap();
        wait_running(&streams);
        streams
    }

    fn redrive(&self) -> Redrive {
        let config = StreamsConfig::new(&self.app.id, self.app.kafka().bootstrap());
        Redrive::new(config.errors_dead_letter_queue_topic_name(self.app.name("dlq")))
    }

    fn wait_rows(&self, count: usize) -> Vec<String> {
        wait_until("the output", LIMIT, || Ok(self.app.rows("out").len() >= count)).unwrap();
        let mut values: Vec<String> = self.app.rows("out").into_iter().map(|(_, value, _)| value).collect();
        values.sort();
        values
    }
}

#[test]
fn repeated_redrives_send_each_dead_letter_once() {
    let shop = shop("redrive", false);
    let streams = shop.start();
    let rows = [
        ("a", Some("bad 1"), 1_000),
        ("b", Some("good"), 2_000),
        ("c", Some("bad 2"), 3_000),
        ("d", Some("bad 3"), 4_000),
    ];
    shop.app.produce("in", &rows);
    assert_eq!(shop.wait_rows(1), ["GOOD"]);
    shop.app.wait_committed(&streams, "in", 4);
    shop.broken.store(false, Ordering::Relaxed);

    let (input, all) = (shop.app.name("in").to_owned(), shop.redrive());
    let preview = all.preview().unwrap();
    assert_eq!((preview.sent.get(&input), preview.is_done), (Some(&3), false));
    let some = shop.redrive().only(
        LetterFilter::default()
            .topic(&input)
            .error("no bad")
            .from_ms(2_000)
            .to_ms(4_000),
    );
    let report = some.run().unwrap();
    assert_eq!((report.sent.get(&input), report.left_out), (Some(&1), 2), "{report}");
    assert_eq!(shop.wait_rows(2), ["BAD 2", "GOOD"]);
    let report = all.run().unwrap();
    assert_eq!((report.sent.get(&input), report.sent_before), (Some(&2), 1), "{report}");
    assert_eq!(shop.wait_rows(4), ["BAD 1", "BAD 2", "BAD 3", "GOOD"]);
    let report = all.run().unwrap();
    assert_eq!((report.sent.len(), report.sent_before), (0, 3), "{report}");
    shop.app.wait_lag_0(&streams, "in");
    stop(&streams);
    assert_eq!(shop.wait_rows(4).len(), 4);
    let rows = shop.app.rows("out");
    assert!(rows.contains(&("c".to_owned(), "BAD 2".to_owned(), 3_000)), "{rows:?}");
}

#[test]
fn redriven_record_returns_to_its_last_tier_and_succeeds_once() {
    let shop = shop("retries", true);
    let streams = shop.start();
    shop.app
        .produce("in", &[("a", Some("bad 1"), 1_000), ("b", Some("good"), 2_000)]);
    assert_eq!(shop.wait_rows(1), ["GOOD"]);
    let tier = format!("{}-check-retry-2-repartition", shop.app.id);
    let letters = || {
        Ok(shop
            .redrive()
            .preview()
            .is_ok_and(|report| report.sent.contains_key(&tier)))
    };
    wait_until("the dead letter", LIMIT, letters).unwrap();
    shop.broken.store(false, Ordering::Relaxed);
    let report = shop.redrive().run().unwrap();
    assert_eq!(report.sent, [(tier, 1)].into());
    assert_eq!(shop.wait_rows(2), ["BAD 1", "GOOD"]);
    stop(&streams);
    assert_eq!(shop.wait_rows(2).len(), 2);
}

#[test]
fn missing_dead_letter_topic_is_reported() {
    let config = StreamsConfig::new("nobody", streams_tests::broker().bootstrap());
    let error = Redrive::new(config.clone()).preview().unwrap_err().to_string();
    assert!(error.contains("nobody-dropped-records"), "{error}");
    let redrive = Redrive::new(config.errors_dead_letter_queue_topic_name("no-such-dlq"));
    let error = redrive.preview().unwrap_err().to_string();
    assert!(error.contains("no-such-dlq"), "{error}");
}
