//! Stream thread failures and the application's response to them (KIP-671).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Duration;

use streams_dsl::{
    BoxError, KafkaStreams, Processor, ProcessorContext, PunctuationType, PunctuatorId, Record, State,
    StreamThreadExceptionResponse, StreamsBuilder, StreamsConfig,
};
use streams_testkit::NewRecord;
use streams_tests::local::Local;
use streams_tests::{broker, topic, unique};
use tempfile::TempDir;

const LIMIT: Duration = Duration::from_secs(90);

/// An application with one instance or more, whose closure panics at the value `boom` while it is armed.
struct Application {
    id: String,
    input: String,
    output: String,
    armed: Arc<AtomicBool>,
}

impl Application {
    fn new(name: &str, partitions: i32) -> Self {
        Application {
            id: unique(name),
            input: topic(&format!("{name}-in"), partitions),
            output: topic(&format!("{name}-out"), partitions),
            armed: Arc::new(AtomicBool::new(true)),
        }
    }

    fn instance(&self, state: &TempDir) -> KafkaStreams {
        let builder = StreamsBuilder::new();
        let armed = Arc::clone(&self.armed);
        builder
            .stream::<String, String>(&self.input)
            .peek(move |_, value| assert!(value != "boom" || !armed.load(Ordering::Relaxed), "told to fail"))
            .to(&self.output);
        let config = StreamsConfig::from_properties([
            ("application.id", self.id.as_str()),
            ("bootstrap.servers", broker().bootstrap()),
            ("state.dir", state.path().to_str().unwrap()),
            ("processing.guarantee", "exactly_once_v2"),
        ]);
        KafkaStreams::new(builder.build().unwrap(), config.unwrap()).unwrap()
    }

    fn produce(&self, values: &[&str]) {
        let records = values.iter().map(|value| NewRecord::new("k", *value));
        broker().produce(&self.input, records).unwrap();
    }
}

#[test]
fn without_a_handler_a_failing_record_stops_the_client() {
    let app = Application::new("uncaught-default", 1);
    let state = TempDir::new().unwrap();
    let streams = app.instance(&state);
    app.produce(&["boom"]);
    streams.start().unwrap();
    assert!(streams.wait_for(LIMIT, |state| state == State::Error));
    let error = streams.error().unwrap();
    assert_eq!(error.record().map(|(_, offset)| offset), Some(0), "{error}");
    assert!(
        streams
            .set_uncaught_exception_handler(|_| StreamThreadExceptionResponse::ReplaceThread)
            .is_err()
    );
}

#[test]
fn replacement_thread_resumes_at_the_failure() {
    let app = Application::new("uncaught-replace", 1);
    let state = TempDir::new().unwrap();
    let streams = app.instance(&state);
    let (armed, times) = (Arc::clone(&app.armed), Arc::new(AtomicU32::new(0)));
    let counted = Arc::clone(&times);
    streams
        .set_uncaught_exception_handler(move |error| {
            assert!(error.to_string().contains("told to fail"), "{error}");
            // The third time it is cured.
            if counted.fetch_add(1, Ordering::Relaxed) == 1 {
                armed.store(false, Ordering::Relaxed);
            }
            StreamThreadExceptionResponse::ReplaceThread
        })
        .unwrap();
    app.produce(&["one", "boom", "two"]);
    streams.start().unwrap();
    let records = broker().collector().wait_for_count(&app.output, 3, LIMIT).unwrap();
    let values: Vec<_> = records.iter().map(|record| record.value.clone().unwrap()).collect();
    assert_eq!(values, ["one", "boom", "two"].map(|value| value.as_bytes().to_vec()));
    assert_eq!(times.load(Ordering::Relaxed), 2);
    assert!(streams.wait_for(LIMIT, |state| state == State::Running));
    assert!(streams.close(LIMIT));
    assert_eq!(streams.state(), State::NotRunning);
    assert!(streams.error().is_none());
}

#[test]
fn rule_4_3_thread_replacements_per_record_are_bounded() {
    let app = Application::new("uncaught-loop", 1);
    let state = TempDir::new().unwrap();
    let streams = app.instance(&state);
    streams
        .set_uncaught_exception_handler(|_| StreamThreadExceptionResponse::ReplaceThread)
        .unwrap();
    app.produce(&["one", "boom"]);
    streams.start().unwrap();
    assert!(streams.wait_for(LIMIT, |state| state == State::Error));
    let error = streams.error().unwrap();
    assert_eq!(
        error.record().map(|(at, offset)| (&*at.topic, offset)),
        Some((app.input.as_str(), 1))
    );
    assert!(error.to_string().contains("5 times"), "{error}");
}

#[test]
fn close_does_not_wait_for_a_pending_thread_replacement() {
    let app = Application::new("uncaught-close", 1);
    let state = TempDir::new().unwrap();
    let streams = app.instance(&state);
    let failed = Arc::new(AtomicBool::new(false));
    let told = Arc::clone(&failed);
    streams
        .set_uncaught_exception_handler(move |_| {
            told.store(true, Ordering::Relaxed);
            StreamThreadExceptionResponse::ReplaceThread
        })
        .unwrap();
    app.produce(&["boom"]);
    streams.start().unwrap();
    assert!(streams.wait_for(LIMIT, |_| failed.load(Ordering::Relaxed)));
    assert!(streams.close(LIMIT));
    assert_eq!(streams.state(), State::NotRunning);
}

#[test]
fn shutdown_application_stops_every_instance() {
    let app = Application::new("uncaught-application", 2);
    let states = [TempDir::new().unwrap(), TempDir::new().unwrap()];
    let instances: Vec<KafkaStreams> = states.iter().map(|state| app.instance(state)).collect();
    for streams in &instances {
        streams
            .set_uncaught_exception_handler(|_| StreamThreadExceptionResponse::ShutdownApplication)
            .unwrap();
        streams.start().unwrap();
    }
    let tasks = |streams: &KafkaStreams| {
        let status = streams.threads().into_iter().filter_map(|thread| thread.status);
        status.map(|status| status.tasks.len()).sum::<usize>()
    };
    for streams in &instances {
        assert!(streams.wait_for(LIMIT, |state| state == State::Running && tasks(streams) == 1));
    }
    app.produce(&["boom"]);
    for streams in &instances {
        assert!(
            streams.wait_for(LIMIT, |state| state == State::Error),
            "{}",
            streams.state()
        );
    }
    let errors: Vec<String> = instances
        .iter()
        .map(|streams| streams.error().unwrap().to_string())
        .collect();
    assert!(errors.iter().any(|error| error.contains("told to fail")), "{errors:?}");
    assert!(
        errors.iter().any(|error| error.contains("application shutdown")),
        "{errors:?}"
    );
}

/// Fails in every second punctuation, or in all of them.
struct Flaky {
    calls: Arc<AtomicU32>,
    always: bool,
}

impl Processor<String, String, String, String> for Flaky {
    fn init(&mut self, cx: &mut ProcessorContext<'_, String, String>) -> Result<(), BoxError> {
        cx.schedule_every(Duration::from_millis(20), PunctuationType::WallClockTime);
        Ok(())
    }

    fn process(
        &mut self,
        _: &mut ProcessorContext<'_, String, String>,
        _: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        Ok(())
    }

    fn punctuate(
        &mut self,
        _: &mut ProcessorContext<'_, String, String>,
        _: PunctuatorId,
        _: i64,
    ) -> Result<(), BoxError> {
        match self.calls.fetch_add(1, Ordering::Relaxed) % 2 == 1 || self.always {
            true => Err("the rates service is down".into()),
            false => Ok(()),
        }
    }
}

#[test]
fn five_punctuator_failures_stop_the_client_only_without_a_success_between_them() {
    let start = |always: bool| {
        let calls = Arc::new(AtomicU32::new(0));
        let counted = Arc::clone(&calls);
        let app = Local::new("punctuator", &[("in", 1)], move |builder, names| {
            let calls = Arc::clone(&counted);
            builder.stream::<String, String>(names.of("in")).process(move || Flaky {
                calls: Arc::clone(&calls),
                always,
            });
        });
        let streams = app.instance_at(app.state.path());
        streams
            .set_uncaught_exception_handler(|_| StreamThreadExceptionResponse::ReplaceThread)
            .unwrap();
        streams.start().unwrap();
        (app, streams, calls)
    };
    let ((_flaky_app, flaky, calls), (_broken_app, broken, _)) = (start(false), start(true));
    assert!(broken.wait_for(LIMIT, |state| state == State::Error));
    assert!(broken.error().unwrap().to_string().contains("5 times"));
    let outlived_five_failures = || Ok(calls.load(Ordering::Relaxed) > 10 || flaky.state().is_final());
    streams_testkit::wait_until("an eleventh punctuation", LIMIT, outlived_five_failures).unwrap();
    assert!(flaky.error().is_none(), "{:?}", flaky.error());
    assert!(flaky.close(LIMIT));
}
