//! Rules of user processors that their examples do not show, on the test driver.

use std::sync::Arc;

use streams_core::config::parse_optimization;
use streams_core::processor::{ErrorHandlers, LogAndContinue};
use streams_core::serde::Utf8;
use streams_core::test_driver::core_of;
use streams_dsl::{
    BoxError, Connect, DriverOptions, FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, Headers, KStream, Processor,
    ProcessorContext, Produced, PunctuationType, PunctuatorId, Record, SECOND, Serde, SerdeError, Stores,
    StreamsBuilder, TopologyConfig, TopologyTestDriver,
};

/// Counts records in a store, tags each with a header and a later time, and lets a schedule zero the count.
struct Tag;

impl FixedKeyProcessor<String, String, String> for Tag {
    fn init(&mut self, cx: &mut FixedKeyContext<'_, String, String>) -> Result<(), BoxError> {
        cx.schedule_every(10 * SECOND, PunctuationType::WallClockTime);
        Ok(())
    }

    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, String>,
        record: FixedKeyRecord<'_, String, String>,
    ) -> Result<(), BoxError> {
        let counts = cx.key_value_store::<String, i64>("counts")?;
        let count = counts.get(cx, record.key())?.map_or(0, |row| row.value) + 1;
        counts.put(cx, record.key(), Some(count), record.as_record())?;
        let mut headers = record.headers().clone();
        headers.add("count", Some(count.to_string().as_bytes()));
        let later = record.timestamp_ms() + 5;
        let value = format!("{}!", record.value());
        cx.forward(record.with_value(&value).with_timestamp(later).with_headers(&headers))?;
        Ok(())
    }

    fn punctuate(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, String>,
        _: PunctuatorId,
        timestamp_ms: i64,
    ) -> Result<(), BoxError> {
        let counts = cx.key_value_store::<String, i64>("counts")?;
        let key = "a".to_owned();
        counts.put(cx, &key, None, Record::new(&key, &(), timestamp_ms))?;
        Ok(())
    }
}

#[test]
fn a_fixed_key_processor_has_stores_schedules_headers_and_times() {
    let builder = StreamsBuilder::new();
    builder.add_state_store(Stores::key_value::<String, i64>("counts"));
    builder
        .stream::<String, String>("in")
        .process_values_with(|| Tag, Connect::stores(["counts"]))
        .to("out");
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
    let pipe = |driver: &mut TopologyTestDriver, time| {
        driver
            .pipe("in", Some(b"a"), Some(b"v"), time, Headers::empty())
            .unwrap();
        let record = driver.read_record("out").unwrap();
        let count = record.headers.iter().next().unwrap().value.as_deref().unwrap().to_vec();
        (record.key.unwrap(), record.value.unwrap(), record.timestamp_ms, count)
    };
    let out = |time, count: &[u8]| (b"a".to_vec(), b"v!".to_vec(), time, count.to_vec());
    assert_eq!(pipe(&mut driver, 1), out(6, b"1"));
    assert_eq!(pipe(&mut driver, 2), out(7, b"2"));
    driver.advance_wall_clock_ms(10_000).unwrap();
    assert_eq!(pipe(&mut driver, 3), out(8, b"1"));
}

#[test]
fn process_values_needs_no_repartition_and_process_does() {
    let builder = StreamsBuilder::new();
    let stream = builder.stream::<String, String>("in");
    builder.add_state_store(Stores::key_value::<String, i64>("counts"));
    let values = stream.process_values_with(|| Tag, Connect::stores(["counts"]));
    values.group_by_key().count("fixed");
    let records = stream.process(|| Fails { by_panic: false });
    records.group_by_key().count("free");
    let text = builder.build().unwrap().describe();
    assert!(text.contains("KSTREAM-PROCESSVALUES-0000000001") && text.contains("KSTREAM-PROCESSOR-0000000003"));
    assert!(
        text.contains("free-repartition") && !text.contains("fixed-repartition"),
        "{text}"
    );
}

#[test]
fn named_process_values_consumes_no_name_index() {
    let builder = StreamsBuilder::new();
    builder.add_state_store(Stores::key_value::<String, i64>("counts"));
    let stream = builder.stream::<String, String>("in");
    let tagged = stream.process_values_with(|| Tag, Connect::named("tag").store("counts"));
    tagged.to("out");
    let text = builder.build().unwrap().describe();
    assert!(text.contains("Processor: tag (stores: [counts])") && text.contains("KSTREAM-SINK-0000000001"));
}

/// Forwards to a child that fails, and ignores the error.
struct Fails {
    by_panic: bool,
}

impl Processor<String, String, String, String> for Fails {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let forwarded = cx.forward(record);
        assert!(forwarded.is_ok() || !self.by_panic, "the child failed");
        Ok(())
    }
}

#[test]
fn fatal_child_failure_stops_the_thread_regardless_of_its_parent() {
    for by_panic in [false, true] {
        let builder = StreamsBuilder::new();
        let passed = builder
            .stream::<String, String>("in")
            .process(move || Fails { by_panic });
        passed.to_with("out", Produced::with(Utf8, Refuses));
        let handlers = ErrorHandlers {
            processing: Arc::new(LogAndContinue),
            ..ErrorHandlers::default()
        };
        let options = DriverOptions {
            handlers: Arc::new(handlers),
            ..DriverOptions::default()
        };
        let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
        let error = driver.pipe("in", Some(b"a"), Some(b"v"), 0, Headers::empty());
        assert!(error.is_err(), "by panic: {by_panic}");
    }
}

/// A serde that writes nothing.
struct Refuses;

impl Serde<String> for Refuses {
    fn serialize(&self, _: &str, _: &String, _: &mut Vec<u8>) -> Result<bool, SerdeError> {
        Err(SerdeError::Length {
            type_name: "anything",
            expected: 0,
            actual: 1,
        })
    }
    fn deserialize(&self, _: &str, _: Option<&[u8]>) -> Result<String, SerdeError> {
        Ok(String::new())
    }
}

/// Converts numbers to strings.
struct Spell;

impl FixedKeyProcessor<String, i64, String> for Spell {
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, String>,
        record: FixedKeyRecord<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(record.with_value(&record.value().to_string()))?)
    }
}

impl Processor<String, i64, String, String> for Spell {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(record.with_value(&record.value.to_string()))?)
    }
}

#[test]
fn repartition_is_not_moved_above_value_changing_operators() {
    let optimization = parse_optimization("merge.repartition.topics").unwrap();
    type Make = fn(&StreamsBuilder, &KStream<String, i64>) -> KStream<String, String>;
    let makers: [Make; 3] = [
        |_, stream| stream.process_values(|| Spell),
        |_, stream| stream.process(|| Spell),
        |builder, stream| {
            let table = builder.global_table::<String, String>("global");
            stream.left_join_global(&table, |key, _| key.clone(), |_, value, _| value.to_string())
        },
    ];
    for make in makers {
        let builder = StreamsBuilder::new();
        let selected = builder.stream::<String, i64>("in").select_key(|key, _| key.clone());
        let texts = make(&builder, &selected);
        texts.group_by_key().count("c");
        texts.group_by_key().reduce(|_, new, _| new.clone(), "r");
        let topology = builder
            .build_with(&TopologyConfig {
                optimization,
                ..TopologyConfig::default()
            })
            .unwrap();
        let mut driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
        driver
            .pipe("in", Some(b"a"), Some(&7_i64.to_be_bytes()), 0, Headers::empty())
            .unwrap();
        let row = driver
            .key_value::<String, String>("r", &"a".to_owned())
            .unwrap()
            .unwrap();
        assert_eq!(row.value, "7");
    }
}

/// Requests a commit for each `c`.
struct CommitRequester;

impl Processor<String, String, String, String> for CommitRequester {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        if record.value == "c" {
            cx.request_commit();
        }
        Ok(cx.forward(record)?)
    }
}

#[test]
fn requested_commit_follows_the_current_record() {
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, String>("in")
        .process(|| CommitRequester)
        .to("out");
    let options = DriverOptions {
        settings: streams_core::runtime::RuntimeSettings {
            commit_adaptive: false,
            commit_interval_ms: 60_000,
            ..streams_core::runtime::RuntimeSettings::default()
        },
        commit_each: false,
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    // The entire backlog is one transaction, unless a commit is requested.
    let mut commits_of = |values: [&str; 3]| {
        let before = core_of(&driver).status().totals.commits;
        let records = values.map(|value| (Some(&b"k"[..]), Some(value.as_bytes()), 1));
        driver.pipe_all("in", records).unwrap();
        core_of(&driver).status().totals.commits - before
    };
    assert_eq!(commits_of(["a", "a", "a"]), 1);
    assert_eq!(
        commits_of(["a", "c", "a"]),
        2,
        "behind the second record, and of the third"
    );
    assert_eq!(commits_of(["a", "a", "c"]), 1);
}
