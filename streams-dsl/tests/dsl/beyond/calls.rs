//! Tests `map_async` and `lookup_join` against a service whose responses the test supplies.

mod failures;
mod lookups;
mod order;

use std::sync::{Arc, Mutex, Weak};
use std::task::Poll;

use streams_core::test_driver::broker_of;
use streams_dsl::prelude::*;
use streams_dsl::{ErrorHandlers, LogAndContinue, ProcessingGuarantee, TopicPartition};

const GUARANTEES: [ProcessingGuarantee; 3] = [
    ProcessingGuarantee::ExactlyOnceV2,
    ProcessingGuarantee::AtLeastOnce,
    ProcessingGuarantee::AtMostOnce,
];
const NOTHING: [&str; 0] = [];

type CallResult = Result<String, BoxError>;
type Place = Weak<Mutex<Option<CallResult>>>;

/// Every call made, with a slot for its response while its future is alive.
#[derive(Clone, Default)]
struct Service(Arc<Mutex<Vec<(String, Place)>>>);

impl Service {
    fn call(&self, request: String) -> impl Future<Output = CallResult> + use<> {
        let answer = Arc::new(Mutex::new(None));
        self.0.lock().unwrap().push((request, Arc::downgrade(&answer)));
        std::future::poll_fn(move |_| answer.lock().unwrap().take().map_or(Poll::Pending, Poll::Ready))
    }

    fn map(&self, stream: &KStream<String, String>, calls: impl Into<AsyncCalls>) -> KStream<String, String> {
        let service = self.clone();
        stream.map_async(calls, move |_, value, _| service.call(value))
    }
}

struct App {
    driver: TopologyTestDriver,
    service: Service,
}

impl App {
    fn new<R>(options: DriverOptions, build: impl FnOnce(&StreamsBuilder, &Service) -> R) -> Self {
        let (builder, service) = (StreamsBuilder::new(), Service::default());
        build(&builder, &service);
        let driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
        App { driver, service }
    }

    fn mapping(options: DriverOptions, calls: AsyncCalls) -> Self {
        App::new(options, |b, service| service.map(&b.stream("in"), calls).to("out"))
    }

    /// A value is its key, one letter, and its event time.
    fn pipe(&mut self, topic: &str, values: &[&str]) {
        let records = values
            .iter()
            .map(|value| (&value[..1], value.to_string(), value[1..].parse().unwrap()));
        TestInput::<String, String>::of(topic)
            .pipe_all(&mut self.driver, records)
            .unwrap();
    }

    /// Returns the calls in flight.
    fn open(&self) -> Vec<String> {
        let calls = self.service.0.lock().unwrap();
        let open = calls.iter().filter(|(_, answer)| answer.strong_count() > 0);
        open.map(|(request, _)| request.clone()).collect()
    }

    fn end(&mut self, request: &str, answer: CallResult) -> streams_dsl::ProcessResult {
        let calls = self.service.0.lock().unwrap().clone();
        let open = calls
            .iter()
            .filter(|call| call.0 == request)
            .find_map(|call| call.1.upgrade());
        *open
            .unwrap_or_else(|| panic!("{request} is not called"))
            .lock()
            .unwrap() = Some(answer);
        self.driver.advance_wall_clock_ms(0)
    }

    fn respond(&mut self, requests: &[&str]) {
        for request in requests {
            self.end(request, Ok(request.to_uppercase())).unwrap();
        }
    }

    fn wait_ms(&mut self, ms: i64) {
        self.driver.advance_wall_clock_ms(ms).unwrap();
    }

    fn read(&mut self, topic: &str) -> Vec<String> {
        let records = std::iter::from_fn(|| self.driver.read_record(topic));
        records
            .map(|record| String::from_utf8_lossy(&record.value.unwrap()).into_owned())
            .collect()
    }

    fn committed(&self) -> i64 {
        let committed = broker_of(&self.driver).committed(&TopicPartition::new("in", 0));
        committed.map_or(0, |(offset, _)| *offset)
    }
}

fn calls() -> AsyncCalls {
    AsyncCalls::named("ask")
}

fn under(guarantee: ProcessingGuarantee) -> DriverOptions {
    let mut options = DriverOptions::default();
    options.settings.guarantee = guarantee;
    options
}

fn with_dead_letters() -> DriverOptions {
    let handlers = ErrorHandlers {
        deserialization: Arc::new(LogAndContinue),
        processing: Arc::new(LogAndContinue),
        dead_letter_topic: Some("dead".into()),
        ..ErrorHandlers::default()
    };
    DriverOptions {
        handlers: Arc::new(handlers),
        ..DriverOptions::default()
    }
}

#[test]
fn an_async_closure_can_borrow_a_captured_client() {
    use streams_dsl::testing::{at, run};
    async fn tax(percent: &i64, cents: i64) -> anyhow::Result<i64> {
        Ok(cents * percent / 100)
    }
    run(|b| {
        let percent = Arc::new(19);
        let orders = b.stream::<String, i64>("orders");
        let taxes = orders.map_async_cloned("tax", async move |_, cents, _| tax(&percent, cents).await);
        taxes.to("taxes")
    })
    .pipe("orders", [("ann", 1_000, at(0)), ("ann", 200, at(1))])
    .gives("taxes", [("ann", 190, at(0)), ("ann", 38, at(1))]);
}
