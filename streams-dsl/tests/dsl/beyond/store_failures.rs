//! A store's failure stops the thread, whatever user code does with the error.

use streams_dsl::TaskContext;
use streams_dsl::prelude::*;
use streams_dsl::serdes::Long;

use crate::common::driver_with;

/// A row that cannot be read back. A negative one cannot be written.
#[derive(Clone)]
struct Row(i64);

#[derive(Default)]
struct Brittle;

impl Serde<Row> for Brittle {
    fn serialize(&self, topic: &str, row: &Row, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        match row.0 {
            0.. => Long.serialize(topic, &row.0, out),
            _ => Err(broken()),
        }
    }

    fn deserialize(&self, _: &str, _: Option<&[u8]>) -> Result<Row, SerdeError> {
        Err(broken())
    }
}

impl DefaultSerde for Row {
    type Serde = Brittle;
}

fn broken() -> SerdeError {
    SerdeError::Convert {
        type_name: "Row",
        message: "the row is broken".to_owned(),
    }
}

#[derive(Clone, Copy, Debug)]
enum Access {
    Get,
    Iterate,
    Put,
}

#[derive(Clone, Copy, Debug)]
enum Reaction {
    Wrap,
    Ignore,
    Panic,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Place {
    Init,
    Process,
    Punctuator,
    Timer,
    Transformer,
}

#[derive(Clone, Copy, Debug)]
struct Careless(Access, Reaction, Place);

impl Careless {
    fn run(self, place: Place, cx: &mut TaskContext, store: &KeyValueStore<String, Row>) -> Result<(), BoxError> {
        if place != self.2 {
            return Ok(());
        }
        let key = "key".to_owned();
        let record = Record::new(&key, &(), 0);
        store.put(cx, &key, Some(Row(1)), record).unwrap();
        let result = match self.0 {
            Access::Get => store.get(cx, &key).map(drop),
            Access::Iterate => store.all(cx).unwrap().next().unwrap().map(drop),
            Access::Put => store.put(cx, &key, Some(Row(-1)), record).map(drop),
        };
        assert!(result.is_err());
        match self.1 {
            Reaction::Wrap => Err("no total".into()),
            Reaction::Ignore => Ok(()),
            Reaction::Panic => panic!("no total"),
        }
    }

    fn run_in(self, place: Place, cx: &mut ProcessorContext<'_, String, i64>) -> Result<(), BoxError> {
        let store = cx.key_value_store("rows")?;
        self.run(place, cx, &store)
    }
}

impl Processor<String, i64, String, i64> for Careless {
    fn init(&mut self, cx: &mut ProcessorContext<'_, String, i64>) -> Result<(), BoxError> {
        cx.schedule_every(SECOND, PunctuationType::WallClockTime);
        self.run_in(Place::Init, cx)
    }

    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let timer = Timer::wall_clock(cx.now_ms() + 1);
        cx.timers("timers")?.set(cx, record.key, timer)?;
        self.run_in(Place::Process, cx)
    }

    fn punctuate(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        _: PunctuatorId,
        _: i64,
    ) -> Result<(), BoxError> {
        self.run_in(Place::Punctuator, cx)
    }

    fn on_timer(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        _: Record<'_, String, Timer>,
    ) -> Result<(), BoxError> {
        self.run_in(Place::Timer, cx)
    }
}

impl ValueTransformer<String, i64, i64> for Careless {
    fn transform(
        &mut self,
        cx: &mut ValueTransformerContext<'_>,
        _: &String,
        value: Option<&i64>,
    ) -> Result<Option<i64>, BoxError> {
        let store = cx.store::<KeyValueStore<String, Row>>("rows")?;
        self.run(Place::Transformer, cx, &store).map(|()| value.copied())
    }
}

fn define(b: &StreamsBuilder, code: Careless) {
    b.add_state_store(Stores::key_value::<String, Row>("rows").caching(false));
    if code.2 == Place::Transformer {
        let table = b.table::<String, i64>("in");
        let results = table.transform_values_with(move || code, Connect::stores(["rows"]), "results");
        results.to_stream().to("out");
    } else {
        b.add_state_store(Stores::timers::<String>("timers"));
        let stream = b.stream::<String, i64>("in");
        stream
            .process_with(move || code, Connect::stores(["rows", "timers"]))
            .to("out");
    }
}

fn options() -> DriverOptions {
    let config = StreamsConfig::from_properties([
        ("application.id", "app"),
        ("bootstrap.servers", "unused:1"),
        ("errors.dead.letter.queue.topic.name", "dead"),
        (
            "processing.exception.handler",
            "LogAndContinueProcessingExceptionHandler",
        ),
    ]);
    DriverOptions::of(&config.unwrap())
}

fn each_case(place: Place) -> impl Iterator<Item = Careless> {
    let reactions =
        move |access| [Reaction::Wrap, Reaction::Ignore, Reaction::Panic].map(|how| Careless(access, how, place));
    [Access::Get, Access::Iterate, Access::Put]
        .into_iter()
        .flat_map(reactions)
}

#[test]
fn nothing_is_committed_or_dead_lettered_after_a_store_has_failed() {
    let places = [Place::Process, Place::Punctuator, Place::Timer, Place::Transformer];
    for code in places.into_iter().flat_map(each_case) {
        let mut driver = driver_with(|b| define(b, code), options());
        let piped = TestInput::<String, i64>::of("in").pipe(&mut driver, "acme", 7, 0);
        let result = piped.and_then(|()| driver.advance_wall_clock_time(2 * SECOND));
        let error = result.expect_err(&format!("{code:?}")).to_string();
        assert!(error.contains("the row is broken"), "{code:?}: {error}");
        for topic in ["dead", "app-rows-changelog"] {
            assert_eq!(driver.read_all(topic).len(), 0, "{code:?}: {topic}");
        }
    }
}

#[test]
fn a_store_that_fails_in_init_stops_the_start() {
    for code in each_case(Place::Init) {
        let started = TopologyTestDriver::new(&crate::common::built(|b| define(b, code)), options());
        assert!(started.is_err(), "{code:?}");
    }
}

#[test]
fn an_error_of_the_processor_itself_is_still_skipped() {
    let fail = |b: &StreamsBuilder| {
        b.stream::<String, i64>("in").process(|| Failing).to("out");
    };
    // The failure of another application on this thread has no effect.
    let code = Careless(Access::Get, Reaction::Ignore, Place::Process);
    let (mut failed, mut driver) = (
        driver_with(|b| define(b, code), options()),
        driver_with(fail, options()),
    );
    let input = TestInput::<String, i64>::of("in");
    assert!(input.pipe(&mut failed, "acme", 7, 0).is_err());
    input.pipe(&mut driver, "acme", 7, 0).unwrap();
    assert_eq!(driver.read_all("dead").len(), 1);
}

struct Failing;

impl Processor<String, i64, String, i64> for Failing {
    fn process(
        &mut self,
        _: &mut ProcessorContext<'_, String, i64>,
        _: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Err("no total".into())
    }
}
