//! Traces as a collector receives them through the OpenTelemetry SDK.

use std::sync::{Arc, Mutex};

use opentelemetry::trace::{SpanId, SpanKind, Status, Tracer as _, TracerProvider as _};
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::trace::{Sampler, SdkTracerProvider, SpanData, SpanExporter};
use streams_core::trace::{TRACEPARENT, TRACESTATE, TraceContext};
use streams_dsl::{
    BoxError, DriverOptions, Headers, OnError, ProcessingGuarantee, Processor, ProcessorContext, Record, Retries,
    SECOND, StreamsBuilder, StreamsConfig, TopologyTestDriver,
};
use streams_opentelemetry::OpenTelemetry;
use streams_testkit::NewRecord;
use streams_tests::local::{LIMIT, Local, stop};

const PRODUCER: TraceContext = TraceContext {
    trace_id: 0xab,
    span_id: 0xcd,
    is_sampled: true,
};

#[derive(Clone, Debug, Default)]
struct Collector(Arc<Mutex<Vec<SpanData>>>);

impl SpanExporter for Collector {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        self.0.lock().unwrap().extend(batch);
        Ok(())
    }
}

impl Collector {
    /// `roots` decides about records that belong to no trace.
    fn new(roots: Sampler) -> (Self, SdkTracerProvider) {
        let collector = Collector::default();
        let provider = SdkTracerProvider::builder().with_sampler(Sampler::ParentBased(Box::new(roots)));
        (collector.clone(), provider.with_simple_exporter(collector).build())
    }

    fn spans(&self) -> Vec<SpanData> {
        self.0.lock().unwrap().clone()
    }

    /// Returns the span that a header identifies and its ancestors, oldest first.
    fn chain(&self, last: TraceContext) -> Vec<SpanData> {
        let spans = self.spans();
        let find = |id: SpanId| spans.iter().find(|span| span.span_context.span_id() == id).cloned();
        let mut chain: Vec<_> =
            std::iter::successors(find(last.span_id.into()), |span| find(span.parent_span_id)).collect();
        assert!(
            chain
                .iter()
                .all(|span| span.span_context.trace_id() == last.trace_id.into())
        );
        chain.reverse();
        chain
    }

    fn chain_to(&self, driver: &mut TopologyTestDriver, topic: &str) -> Vec<SpanData> {
        self.chain(TraceContext::of(&driver.read_record(topic).unwrap().headers).unwrap())
    }

    /// Whether a span of this operation has succeeded that links to that span.
    fn links(&self, operation: &str, id: SpanId) -> bool {
        let is_it = |span: &SpanData| span.name.starts_with(operation) && span.status == Status::Unset;
        let mut links = self.spans().into_iter().filter(is_it).flat_map(|span| span.links.links);
        links.any(|link| link.span_context.span_id() == id)
    }
}

fn names(spans: &[SpanData]) -> Vec<&str> {
    spans.iter().map(|span| &*span.name).collect()
}

fn attribute(span: &SpanData, key: &str) -> String {
    let found = span.attributes.iter().find(|pair| pair.key.as_str() == key);
    found.map(|pair| pair.value.to_string()).unwrap_or_default()
}

fn headers(context: TraceContext) -> Headers {
    let mut headers = Headers::default();
    context.write_to(&mut headers);
    headers.add(TRACESTATE, Some(b"shop=7"));
    headers
}

fn config(provider: &SdkTracerProvider) -> StreamsConfig {
    StreamsConfig::new("app", "localhost:9092").tracer(OpenTelemetry::new(provider))
}

/// A driver that has processed one record with these headers.
fn driven(options: DriverOptions, headers: &Headers, build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    let builder = StreamsBuilder::new();
    build(&builder);
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    driver.pipe("in", Some(b"ann"), Some(b"secret"), 1, headers).unwrap();
    driver
}

fn counting(builder: &StreamsBuilder, input: &str, output: &str) {
    let grouped = builder
        .stream::<String, String>(input)
        .group_by(|_, value| value.clone());
    grouped.count("c").to_stream().to(output);
}

#[test]
fn trace_continues_through_repartition_and_cache_to_the_output() {
    let (collector, provider) = Collector::new(Sampler::AlwaysOff);
    let app = Local::new("traced", &[("in", 1), ("out", 1)], |builder, names| {
        counting(builder, names.of("in"), names.of("out"))
    })
    .with("statestore.cache.max.bytes", "1000000")
    .configured(move |config| config.tracer(OpenTelemetry::new(&provider)));
    let traced = NewRecord::new("secret-key", "secret-value").header(TRACEPARENT, PRODUCER.to_string());
    let records = [NewRecord::new("k", "untraced"), traced.header(TRACESTATE, "shop=7")];
    app.kafka().produce(app.name("in"), records).unwrap();
    let streams = app.start();
    let mut out = app
        .kafka()
        .collector()
        .wait_for_count(app.name("out"), 2, LIMIT)
        .unwrap();
    // Every span has ended when the threads have.
    stop(&streams);

    out.sort_by_key(|record| record.key_text());
    assert_eq!((out[0].headers.len(), out[1].headers.len()), (2, 0));
    assert_eq!(out[0].header(TRACESTATE), Some(&b"shop=7"[..]));
    let last = TraceContext::parse(out[0].header(TRACEPARENT).unwrap()).unwrap();
    let chain = collector.chain(last);
    let expected = [
        "process @.in",
        "send @-c-repartition",
        "process @-c-repartition",
        "send @.out",
    ];
    assert_eq!(names(&chain), expected.map(|name| name.replace('@', &app.id)));
    assert_eq!(
        (last.trace_id, chain[0].parent_span_id),
        (PRODUCER.trace_id, PRODUCER.span_id.into())
    );
    for process in [&chain[0], &chain[2]] {
        assert_eq!(process.span_kind, SpanKind::Consumer);
        assert!(collector.links("poll", process.parent_span_id));
        assert!(collector.links("commit", process.span_context.span_id()));
    }
    assert_eq!(chain[3].span_kind, SpanKind::Producer);
    assert_eq!(chain[3].span_context.trace_state().get("shop"), Some("7"));
    for (key, value) in [
        ("messaging.system", "kafka"),
        ("messaging.operation.type", "process"),
        ("messaging.destination.name", app.name("in")),
        ("messaging.destination.partition.id", "0"),
        ("messaging.kafka.offset", "1"),
        ("messaging.consumer.group.name", &app.id),
    ] {
        assert_eq!(attribute(&chain[0], key), value, "{key}");
    }
    assert!(!format!("{:?}", collector.spans()).contains("secret"));
}

#[test]
fn without_a_tracer_or_unsampled_the_headers_pass_internal_topics_unchanged() {
    let (collector, provider) = Collector::new(Sampler::AlwaysOff);
    let unsampled = TraceContext {
        is_sampled: false,
        ..PRODUCER
    };
    for (options, context) in [
        (DriverOptions::default(), PRODUCER),
        (DriverOptions::of(&config(&provider)), unsampled),
    ] {
        let mut driver = driven(options, &headers(context), |builder| counting(builder, "in", "out"));
        assert_eq!(driver.read_record("out").unwrap().headers, headers(context));
    }
    assert!(collector.spans().is_empty());
}

#[test]
fn malformed_context_starts_a_new_trace_under_every_guarantee() {
    use ProcessingGuarantee::{AtLeastOnce, AtMostOnce, ExactlyOnceV2};
    for guarantee in [ExactlyOnceV2, AtLeastOnce, AtMostOnce] {
        let (collector, provider) = Collector::new(Sampler::AlwaysOn);
        let mut config = config(&provider).processing_guarantee(guarantee);
        if guarantee == AtMostOnce {
            config = config.processing_order(streams_dsl::ProcessingOrder::Arrival);
        }
        let options = DriverOptions::of(&config);
        let malformed = Headers::from_iter([(TRACEPARENT, Some(&b"\xff"[..]))]);
        let mut driver = driven(options, &malformed, |builder| counting(builder, "in", "out"));
        let chain = collector.chain_to(&mut driver, "out");
        assert_eq!((chain.len(), chain[0].parent_span_id), (4, SpanId::INVALID));
        assert!(
            collector.links("commit", chain[0].span_context.span_id()),
            "{guarantee:?}"
        );
    }
}

#[test]
fn only_valid_w3c_trace_contexts_are_parsed() {
    let good = PRODUCER.to_string();
    let later_version = format!("01{}-more", &good[2..]);
    assert_eq!(TraceContext::parse(later_version.as_bytes()), Some(PRODUCER));
    for bad in [
        good.to_uppercase(),
        good.replace("ab", "00"),
        good.replace("cd", "00"),
        good.replace("0cd", "cd"),
        good.replace("-01", "-+1"),
        good.replace("-01", ""),
        format!("{good}-more"),
        format!("ff{}", &good[2..]),
    ] {
        assert_eq!(TraceContext::parse(bad.as_bytes()), None, "{bad}");
    }
}

#[test]
fn retries_and_dead_letter_continue_the_trace_with_failed_spans() {
    let (collector, provider) = Collector::new(Sampler::AlwaysOff);
    let config = config(&provider).processing_exception_handler(OnError::Continue);
    let mut options = DriverOptions::of(&config.errors_dead_letter_queue_topic_name("dead"));
    let handlers = Arc::make_mut(&mut options.handlers);
    handlers.event_id = Some(Arc::new(|_| Some("order-13".to_owned())));
    handlers.business_key = Some(Arc::new(|record| String::from_utf8(record.source_key.clone()?).ok()));
    let mut driver = driven(options, &headers(PRODUCER), |builder| {
        let stream = builder.stream::<String, String>("in");
        let retries = Retries::named("charge", [SECOND]);
        stream
            .map_values_with_retries(retries, |_, value, _| Err::<String, _>(value.clone()))
            .to("out");
    });
    driver.advance_wall_clock_time(2 * SECOND).unwrap();
    let mut chain = collector.chain_to(&mut driver, "dead");
    chain.retain(|span| span.span_kind == SpanKind::Consumer);
    assert_eq!((chain.len(), chain[0].parent_span_id), (2, PRODUCER.span_id.into()));
    for span in &chain {
        assert_eq!(span.status, Status::error("processing"));
        assert_eq!(attribute(span, "messaging.message.id"), "order-13");
        assert_eq!(attribute(span, "kafka.streams.business_key"), "ann");
    }
    assert!(!format!("{:?}", collector.spans()).contains("secret"));
}

/// Starts a custom span and forwards a record without headers.
struct CustomSpan(SdkTracerProvider);

impl Processor<String, String, String, String> for CustomSpan {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        self.0.tracer("own").in_span("price", |_| ());
        Ok(cx.forward(Record::new(record.key, record.value, record.timestamp_ms))?)
    }
}

#[test]
fn processor_spans_and_records_are_children_of_the_current_record() {
    let (collector, provider) = Collector::new(Sampler::AlwaysOff);
    let mut driver = driven(DriverOptions::of(&config(&provider)), &headers(PRODUCER), |builder| {
        builder
            .stream::<String, String>("in")
            .process(move || CustomSpan(provider.clone()))
            .to("out");
    });
    assert!(driver.read_all("out")[0].headers.last(TRACESTATE).is_some());
    let chain = collector.chain_to(&mut driver, "out");
    assert_eq!(names(&chain), ["process in", "send out"]);
    let own = collector.spans().into_iter().find(|span| span.name == "price").unwrap();
    assert_eq!(own.parent_span_id, chain[0].span_context.span_id());
}
