//! Three days of backlog for topologies that lose records in arrival order, with the results of a plain recomputation.
//!
//! All cases run in one application and write `<case> <key>` with a number to the topic `<id>.out`.

use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use streams_core::kafka::inspect::Inspector;
use streams_dsl::prelude::*;
use streams_testkit::{NewRecord, wait_until};

use crate::broker;
use crate::local::LIMIT;

const HOUR_MS: i64 = 3_600_000;
const GRACE_MS: i64 = 300_000;
const EVENTS: i64 = 720;
/// Every hour has ten events.
const APART_MS: i64 = 72 * HOUR_MS / EVENTS;
const PARTITIONS: i32 = 3;
const YEAR_MS: i64 = 365 * 24 * HOUR_MS;
/// The cases that emit updates, of which the last counts. The others emit each result once.
const UPDATED: [&str; 4] = ["window", "two-repartitions", "future", "future-payload"];

/// Numbers by `<case> <key>`.
pub type Results = BTreeMap<String, i64>;

/// The topics of one application. The value of a usage event is its event time.
pub struct BacklogCases {
    /// The application id, which is also the prefix of the topics.
    pub id: String,
    expected: Results,
}

fn project(time_ms: i64) -> String {
    format!("p{}", time_ms / APART_MS % 7)
}

fn amount(time_ms: i64) -> i64 {
    1 + time_ms / APART_MS % 97
}

/// Returns the topology of all cases.
///
/// # Errors
/// When the DSL rejects it.
pub fn topology(id: &str) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let (topic, out) = (|name: &str| format!("{id}.{name}"), format!("{id}.out"));
    let input = |name: &str| builder.stream::<String, i64>(&topic(name));
    let by_project = |usage: KStream<String, i64>| usage.select_key(|_, time_ms| project(*time_ms));
    let hourly = |case: &'static str, usage: KStream<String, i64>| {
        let mut windows = usage
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE));
        if !UPDATED.contains(&case) {
            windows = windows.emit_strategy(EmitStrategy::OnWindowClose);
        }
        let sums = windows
            .aggregate(|| 0_i64, |_, time_ms, sum| sum + amount(*time_ms), case)
            .to_stream();
        sums.select_key(move |hour, _| format!("{case} {}@{}", hour.key, hour.window.start_ms))
            .to(&out);
    };
    let usage = input("usage");
    hourly("window", by_project(usage.clone()));
    hourly(
        "two-repartitions",
        by_project(
            usage
                .select_key(|_, time_ms| amount(*time_ms).to_string())
                .repartition(),
        ),
    );
    let keyed = by_project(usage.clone()).repartition();
    for (case, stored) in [
        ("versioned", Materialized::named("versioned").versioned(HOUR)),
        ("table", Materialized::named("table")),
    ] {
        let prices = builder.table_with::<String, i64>(&topic(case), Consumed::default(), stored);
        let charges = keyed.join_table(&prices, |_, time_ms, price| (*time_ms, amount(*time_ms) * price));
        charges
            .map(move |_, (time_ms, cents)| (format!("{case} {time_ms}"), *cents))
            .to(&out);
    }
    let orders = usage.select_key(|_, time_ms| time_ms.to_string());
    let paid = orders.join(
        &input("payments"),
        |_, _, paid| *paid,
        JoinWindows::of(MINUTE).grace(5 * MINUTE),
    );
    paid.select_key(|order, _| format!("stream-join {order}")).to(&out);
    hourly("future", input("future"));
    let from_payload = Consumed::<String, i64>::default().timestamps_by(|_, time_ms, _| *time_ms);
    hourly(
        "future-payload",
        by_project(builder.stream_with(&topic("future-payload"), from_payload)),
    );
    hourly("silent", input("silent"));
    hourly("silent-upstream", by_project(input("silent-upstream")));
    builder.build()
}

impl BacklogCases {
    /// Creates the topics on the shared broker and writes the backlog.
    ///
    /// # Errors
    /// When the broker rejects a request.
    #[allow(clippy::disallowed_methods, reason = "the backlog ends shortly before the present")]
    pub fn new(name: &str) -> Result<Self, BoxError> {
        let now_ms = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis())?;
        let start_ms = (now_ms / HOUR_MS - 74) * HOUR_MS;
        let times = || (0..EVENTS).map(move |n| start_ms + n * APART_MS);
        let event = |time_ms: i64| NewRecord::new(project(time_ms), time_ms.to_be_bytes()).at(time_ms);
        let spread =
            |time_ms: i64, count: i32| event(time_ms).partition(i32::try_from(time_ms / APART_MS).unwrap_or(0) % count);
        let price = |hour_ms: i64| 1 + hour_ms / HOUR_MS % 13;
        let hours = || (0..72).map(move |hour| start_ms + hour * HOUR_MS);
        let prices = || {
            hours().flat_map(|at| (0..7).map(move |n| NewRecord::new(format!("p{n}"), price(at).to_be_bytes()).at(at)))
        };
        let payment =
            |time_ms: i64| NewRecord::new(time_ms.to_string(), amount(time_ms).to_be_bytes()).at(time_ms + 31_000);
        // After a day, only one project is active, and so only one partition.
        let is_active = |time_ms: &i64| *time_ms < start_ms + 24 * HOUR_MS || project(*time_ms) == "p0";
        let with_future = |future: NewRecord| {
            times()
                .take(50)
                .map(event)
                .chain([future])
                .chain(times().skip(50).map(event))
                .collect()
        };
        let inputs: [(&str, Vec<NewRecord>); 9] = [
            ("usage", times().map(|time_ms| spread(time_ms, PARTITIONS)).collect()),
            ("versioned", prices().collect()),
            ("table", prices().collect()),
            ("payments", times().map(payment).collect()),
            ("future", with_future(event(start_ms + YEAR_MS))),
            ("future-payload", with_future(event(start_ms + YEAR_MS).at(start_ms))),
            ("silent", times().filter(is_active).map(event).collect()),
            (
                "silent-upstream",
                times()
                    .filter(is_active)
                    .map(|time_ms| spread(time_ms, PARTITIONS - 1))
                    .collect(),
            ),
            ("out", Vec::new()),
        ];
        let id = crate::unique(name);
        for (name, records) in inputs {
            let any_time = (name == "future").then_some(("message.timestamp.after.max.ms", "9223372036854775807"));
            broker().create_topic(&format!("{id}.{name}"), PARTITIONS, any_time.as_slice())?;
            broker().produce(&format!("{id}.{name}"), records)?;
        }
        let (mut expected, last_active_ms) = (Results::new(), times().filter(is_active).max());
        for time_ms in times() {
            let hour_ms = time_ms - time_ms % HOUR_MS;
            let is_final = is_active(&time_ms) && Some(hour_ms + HOUR_MS + GRACE_MS) <= last_active_ms;
            for case in UPDATED
                .iter()
                .chain(["silent", "silent-upstream"].iter().filter(|_| is_final))
            {
                *expected
                    .entry(format!("{case} {}@{hour_ms}", project(time_ms)))
                    .or_default() += amount(time_ms);
            }
            for (case, factor) in [
                ("versioned", price(hour_ms)),
                ("table", price(hour_ms)),
                ("stream-join", 1),
            ] {
                expected.insert(format!("{case} {time_ms}"), amount(time_ms) * factor);
            }
        }
        Ok(BacklogCases { id, expected })
    }

    /// Returns the settings of an instance in event-time order.
    #[must_use]
    pub fn config(id: &str, bootstrap: &str, state_dir: &std::path::Path) -> StreamsConfig {
        StreamsConfig::new(id, bootstrap)
            .state_dir(state_dir)
            .processing_order(ProcessingOrder::EventTime)
    }

    /// Returns the cases whose committed results differ from the recomputation.
    ///
    /// # Errors
    /// When the output cannot be read.
    pub fn wrong_cases(&self) -> Result<Vec<String>, BoxError> {
        let case_of = |key: &str| key.split(' ').next().unwrap_or_default().to_owned();
        let mut found = Results::new();
        for record in broker().collect(&format!("{}.out", self.id))? {
            let (key, number) = (
                record.key_text(),
                i64::from_be_bytes(record.value.as_deref().unwrap_or_default().try_into()?),
            );
            let keeps_earlier = i64::from(!UPDATED.contains(&&*case_of(&key)));
            let sum = found.entry(key).or_default();
            *sum = *sum * keeps_earlier + number;
        }
        let wrong = found
            .keys()
            .chain(self.expected.keys())
            .filter(|key| found.get(*key) != self.expected.get(*key));
        Ok(Vec::from_iter(
            wrong.map(|key| case_of(key)).collect::<std::collections::BTreeSet<_>>(),
        ))
    }

    /// Waits until all input is committed and all cases are right, and checks that no record was out of order. `check` runs
    /// before each attempt.
    ///
    /// # Errors
    /// On a timeout; the message lists the failing cases.
    pub fn wait_until_right(&self, mut check: impl FnMut()) -> Result<(), BoxError> {
        let inspector = Inspector::new(&StreamsConfig::new(&self.id, broker().bootstrap()))?;
        let mut inputs = Vec::new();
        let waited = wait_until("the results of the backlog", 2 * LIMIT, || {
            check();
            inputs = inspector.watermarks().unwrap_or_default();
            let is_drained = !inputs.is_empty() && inputs.iter().all(|input| input.lag == 0);
            Ok(is_drained && self.wrong_cases().is_ok_and(|cases| cases.is_empty()))
        });
        match waited.is_ok() && inputs.iter().all(|input| input.out_of_order_records == 0) {
            true => Ok(()),
            false => Err(format!("wrong cases: {:?}; {inputs:#?}", self.wrong_cases()?).into()),
        }
    }
}
