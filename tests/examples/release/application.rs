//! An application with every kind of store. The release and the current code both compile this file.
//!
//! Its results depend on the input only, so runs can be compared exactly.

use std::collections::BTreeMap;
use std::fmt::{Debug, Display};
use std::ops::Range;
use std::path::Path;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use streams_core::murmur2::partition_for_key;
use streams_dsl::LruStore;
use streams_dsl::prelude::*;
use streams_testkit::{Kafka, KafkaOptions, NewRecord, wait_until};

/// The longest wait for anything.
pub(crate) const LIMIT: Duration = Duration::from_secs(300);

/// The application id in the fixtures.
pub(crate) const FIXTURE_ID: &str = "release-fixture";
/// The events that the fixtures' state contains.
pub(crate) const STORED_EVENTS: Range<i64> = 0..45;
/// The events that are processed on top of that state.
pub(crate) const LATER_EVENTS: Range<i64> = 45..85;

/// The start of a minute in November 2023.
const START_MS: i64 = 1_700_000_040_000;
const CUSTOMERS: i64 = 7;
/// The prefix of the foreign-key join's results. Its intermediate results depend on timing.
const FOREIGN_KEY: &str = "foreign-key";

/// Every value in the output topic, in order, by key.
pub(crate) type Results = BTreeMap<String, Vec<String>>;

/// A topic as the fixtures record it. It has one partition.
#[derive(Serialize, Deserialize)]
pub(crate) struct StoredTopic {
    /// The settings that differ from the broker's defaults.
    pub(crate) configs: BTreeMap<String, String>,
    pub(crate) end_offset: i64,
    pub(crate) records: Vec<StoredRecord>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct StoredRecord {
    pub(crate) offset: i64,
    pub(crate) timestamp: i64,
    pub(crate) key: Vec<u8>,
    pub(crate) value: Option<Vec<u8>>,
    pub(crate) headers: Vec<(String, Option<Vec<u8>>)>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Total {
    events: i64,
    cents: i64,
}

impl DefaultSerde for Total {
    type Serde = Json<Self>;
}

/// Starts a broker that never compacts or applies retention, which would delete records with timestamps this old.
pub(crate) fn start_broker() -> Kafka {
    let options = KafkaOptions::own_broker()
        .setting("log.initial.task.delay.ms", "86400000")
        .setting("log.cleaner.backoff.ms", "86400000")
        .setting("broker.session.timeout.ms", "120000");
    Kafka::start(options).unwrap()
}

/// One application id on one broker.
pub(crate) struct Application<'a> {
    pub(crate) kafka: &'a Kafka,
    pub(crate) id: &'a str,
}

impl Application<'_> {
    pub(crate) fn topic(&self, name: &str) -> String {
        format!("{}-{name}", self.id)
    }

    /// Creates the input and output topics, and fills the global table.
    pub(crate) fn create_topics(&self, partitions: i32) {
        for name in ["events", "plans", "regions", "results"] {
            self.kafka.create_topic(&self.topic(name), partitions, &[]).unwrap();
        }
        let region = |n: i64| record(format!("c{n}"), 100 + n, 0, partitions);
        let regions = (0..CUSTOMERS).map(region);
        self.kafka.produce(&self.topic("regions"), regions).unwrap();
    }

    /// Produces the events with these numbers, and a new price for a plan with every twentieth.
    pub(crate) fn produce(&self, numbers: Range<i64>) {
        let partitions = self.kafka.topics().partitions(&self.topic("events")).unwrap();
        let event = |n: i64| record(format!("c{}", n % CUSTOMERS), n, n, partitions);
        let plan = |n: i64| record(format!("p{}", n / 20 % 2), n, n, partitions);
        let plans = numbers.clone().filter(|n| n % 20 == 0).map(plan);
        self.kafka.produce(&self.topic("plans"), plans).unwrap();
        self.kafka.produce(&self.topic("events"), numbers.map(event)).unwrap();
    }

    /// Returns the names of all topics of the application.
    pub(crate) fn topics(&self) -> Vec<String> {
        let mut topics = self.kafka.topics().list().unwrap();
        topics.retain(|topic| topic.starts_with(&self.topic("")));
        topics.sort();
        topics
    }

    /// Waits until the input and the repartition topics are processed and committed. Calls `check` before each poll.
    pub(crate) fn wait_until_idle(&self, mut check: impl FnMut()) {
        let admin = self.kafka.topics();
        let is_source = |topic: &String| {
            ["-events", "-plans", "-repartition", "-topic"]
                .iter()
                .any(|end| topic.ends_with(end))
        };
        let end_offsets = || -> streams_testkit::Result<BTreeMap<_, _>> {
            let sources = self.topics().into_iter().filter(is_source);
            sources
                .map(|topic| Ok((topic.clone(), admin.end_offsets(&topic)?)))
                .collect()
        };
        let is_idle = || -> streams_testkit::Result<bool> {
            let before = end_offsets()?;
            for (topic, ends) in &before {
                let committed = admin.committed_offsets(self.id, topic)?;
                if ends
                    .iter()
                    .any(|(partition, end)| committed.get(partition).unwrap_or(&0) < end)
                {
                    return Ok(false);
                }
            }
            Ok(before == end_offsets()?)
        };
        // A request fails while an internal topic is being created.
        let mut last = Ok(false);
        let waited = wait_until("all input to be committed", LIMIT, || {
            check();
            last = is_idle();
            Ok(matches!(last, Ok(true)))
        });
        waited.unwrap_or_else(|error| panic!("{error}: {last:?}"));
    }

    /// Runs an instance in this process until it is idle. Returns the number of changelog records that it restored.
    pub(crate) fn run_until_idle(&self, config: StreamsConfig) -> u64 {
        let streams = KafkaStreams::new(topology(self.id), config).unwrap();
        streams.start().unwrap();
        self.wait_until_idle(|| assert!(!streams.state().is_final(), "{:?}", streams.error()));
        let restored = streams_tests::local::restored(&streams);
        streams_tests::local::stop(&streams);
        restored
    }

    /// Returns the committed results, without the first `skip` records. The foreign-key join has its last value only.
    pub(crate) fn results(&self, skip: usize) -> Results {
        let mut results = Results::new();
        for record in self.kafka.collect(&self.topic("results")).unwrap().iter().skip(skip) {
            let values = results.entry(record.key_text()).or_default();
            if record.key_text().starts_with(FOREIGN_KEY) {
                values.clear();
            }
            values.push(record.value_text());
        }
        results
    }
}

/// Events are one second apart, with a pause after every hundred that ends all sessions.
fn record(key: String, value: i64, number: i64, partitions: i32) -> NewRecord {
    let partition = partition_for_key(key.as_bytes(), partitions);
    let timestamp = START_MS + number * 1_000 + number / 100 * 60_000;
    NewRecord::new(key, value.to_be_bytes())
        .at(timestamp)
        .partition(partition)
}

/// Exactly-once without a cache, so that every update is a result.
pub(crate) fn config(id: &str, bootstrap: &str, state_dir: &Path, group_protocol: &str) -> StreamsConfig {
    StreamsConfig::from_properties([
        ("application.id", id),
        ("bootstrap.servers", bootstrap),
        ("state.dir", state_dir.to_str().unwrap()),
        ("group.protocol", group_protocol),
        ("statestore.cache.max.bytes", "0"),
        ("snapshot.interval.ms", "200"),
    ])
    .unwrap()
}

/// Sets `processing.order`, which the first release lacks.
pub(crate) fn in_order(config: StreamsConfig, order: Option<&str>) -> StreamsConfig {
    order.into_iter().fold(config, |config, order| {
        config.property("processing.order", order).unwrap()
    })
}

pub(crate) fn topology(id: &str) -> Topology {
    let builder = StreamsBuilder::new();
    let out = Output(format!("{id}-results"));
    let events = builder.stream::<String, i64>(&format!("{id}-events"));
    aggregations(&events, &out);
    joins(&builder, id, &events, &out);
    out.stream("deduplicated", &events.drop_duplicates(30 * SECOND, "seen"));
    builder.add_state_store(Stores::ttl::<String, i64>("expiring", MINUTE));
    builder.add_state_store(Stores::lru::<String, i64>("recent", 100));
    let stores = Connect::stores(["expiring", "recent"]);
    out.stream("previous", &events.process_with(|| Previous, stores));
    builder.build().unwrap()
}

fn aggregations(events: &KStream<String, i64>, out: &Output) {
    let grouped = events.group_by_key();
    let add = |_: &String, cents: &i64, total: Total| Total {
        events: total.events + 1,
        cents: total.cents + cents,
    };
    out.stream("total", &grouped.aggregate(Total::default, add, "totals").to_stream());
    let in_memory = Materialized::<String, i64>::named("counts").in_memory();
    out.stream("count", &grouped.count(in_memory).to_stream());
    let sum = |_: &String, cents: &i64, sum: i64| sum + cents;
    out.stream("batch", &grouped.count_windowed(4).reduce(sum, "batches"));

    out.windows(
        "minute",
        &grouped
            .windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO))
            .count("minutes"),
    );
    let on_close = grouped.windowed_by(TimeWindows::of(30 * SECOND).grace(Duration::ZERO));
    let on_close = on_close.emit_strategy(EmitStrategy::OnWindowClose);
    out.windows("closed", &on_close.count("half-minutes"));
    // The last update of these windows is before the end of the stored events, so only the buffer has them.
    let early = events.filter(|_, n| n % 100 < 10 || n % 100 > 70).group_by_key();
    let early = early
        .windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO))
        .count("early");
    out.windows("early", &early.suppress(Suppressed::until_window_closes()));
    let sliding = grouped.windowed_by(SlidingWindows::of(8 * SECOND).grace(Duration::ZERO));
    out.windows("sliding", &sliding.count("sliding"));
    let sessions = grouped.windowed_by(SessionWindows::of(20 * SECOND).grace(Duration::ZERO));
    out.windows("session", &sessions.count("sessions"));

    let by_parity = events.group_by_with(|_, n| (n % 2).to_string(), Grouped::named("by-parity"));
    out.stream("parity", &by_parity.count("parities").to_stream());
}

fn joins(builder: &StreamsBuilder, id: &str, events: &KStream<String, i64>, out: &Output) {
    let (orders, payments) = (events.filter(|_, n| n % 3 == 0), events.filter(|_, n| n % 4 == 1));
    let paid = orders.left_join_with(
        &payments,
        |_, order, payment| (*order, payment.copied()),
        JoinWindows::of(15 * SECOND).grace(Duration::ZERO),
        StreamJoined::named("paid").store_named("paid"),
    );
    out.stream("paid", &paid);

    let rates = events.filter(|_, n| n % 5 == 0).map_values(|_, n| Some(*n));
    let rates = rates.to_table(Materialized::<String, i64>::named("rates").versioned(HOUR));
    let delayed = Joined::named("rated").grace(10 * SECOND);
    out.stream(
        "rated",
        &events.join_table_with(&rates, |_, n, rate| (*n, *rate), delayed),
    );

    let accounts = events.filter(|_, n| *n < CUSTOMERS || n % 50 == 49);
    let accounts = accounts.map_values(|_, n| Some(*n)).to_table::<i64>("accounts");
    let plans = builder.table_with::<String, i64>(&format!("{id}-plans"), Consumed::default(), "plans");
    let priced = accounts.join_foreign_key_with(
        &plans,
        |_, account| Some(format!("p{}", account % 2)),
        |_, account, price| format!("{account} at {price}"),
        TableJoined::named("priced"),
        "priced",
    );
    out.stream(FOREIGN_KEY, &priced.to_stream());

    let regions = builder.global_table_with::<String, i64>(&format!("{id}-regions"), Consumed::default(), "regions");
    let located = events.join_global(&regions, |customer, _| customer.clone(), |_, _, region| *region);
    out.stream("region", &located);
}

/// Forwards the previous value of the key from each of its two stores.
struct Previous;

impl Processor<String, i64, String, String> for Previous {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let expiring = cx.ttl_store::<String, i64>("expiring")?;
        let recent = cx.store::<LruStore<String, i64>>("recent")?;
        let previous = [expiring.get(cx, record.key)?, recent.get(cx, record.key)?];
        expiring.put(cx, record.key, Some(record.value), record)?;
        recent.put(cx, record.key, Some(*record.value), record)?;
        let text = format!("{:?}", previous.map(|row| row.map(|row| row.value)));
        Ok(cx.forward(record.with_value(&text))?)
    }
}

/// The output topic. A key is the name of an operator, then the record's key.
struct Output(String);

impl Output {
    fn stream<K: Display + 'static, V: Debug + 'static>(&self, name: &'static str, stream: &KStream<K, V>) {
        let labelled = stream.map(move |key, value| (format!("{name} {key}"), format!("{value:?}")));
        labelled.to(&self.0);
    }

    fn windows(&self, name: &'static str, table: &KTable<Windowed<String>, i64>) {
        let labelled = table.to_stream().map(|windowed, count| {
            let [start, end] = [windowed.window.start_ms, windowed.window.end_ms].map(|time| time - START_MS);
            (format!("{} {start}..{end}", windowed.key), *count)
        });
        self.stream(name, &labelled);
    }
}
