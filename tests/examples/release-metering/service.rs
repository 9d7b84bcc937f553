//! A metering service with `App`'s defaults, and three months of input. The release and the current code both compile
//! this file. Its output depends on the input only, so runs can be compared exactly.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rdkafka::{ClientConfig, TopicPartitionList};
use serde_json::{Value, json};
use streams_app::App;
use streams_core::codec::CommitMetadata;
use streams_core::murmur2::partition_for_key;
use streams_dsl::StreamsBuilder;
use streams_metering::{CloudEvent, Meter, Metering, Time};
use streams_testkit::{Backlog, ChildApp, Kafka, KafkaOptions, NewRecord, RunningApp, wait_until};

/// The longest wait for anything.
pub(crate) const LIMIT: Duration = Duration::from_secs(300);
/// The application id in the fixtures.
pub(crate) const FIXTURE_ID: &str = "meter";
pub(crate) const PARTITIONS: i32 = 2;
pub(crate) const REPARTITION_TOPICS: [&str; 2] = ["metering-by-id-repartition", "metering-by-customer-repartition"];

const MINUTE_MS: i64 = 60_000;
const DAY_MS: i64 = 24 * 60 * MINUTE_MS;
/// The days since the start of 2025 on which these months start.
pub(crate) const FEBRUARY: i64 = 31;
pub(crate) const MARCH: i64 = 59;
pub(crate) const APRIL: i64 = 90;

/// The values of each output topic and key, in order.
pub(crate) type Outputs = BTreeMap<String, Vec<Value>>;

/// Returns a time in ms since the Unix epoch. Day 0 is 1 January 2025.
pub(crate) const fn time_ms(day: i64, minute: i64) -> i64 {
    1_735_689_600_000 + day * DAY_MS + minute * MINUTE_MS
}

/// Returns the service. Its topics start with its application id. `upgrade` adds the calls that the releases lack.
pub(crate) fn app(upgrade: fn(Metering) -> Metering) -> App {
    let id = std::env::var("STREAMS_APPLICATION_ID").unwrap_or_else(|_| FIXTURE_ID.to_owned());
    let (builder, topic) = (StreamsBuilder::new(), |name: &str| format!("{id}-{name}"));
    let metering = Metering::new()
        .meter(Meter::sum("tokens", "tokens").of_type("completion").group_by(["model"]))
        .meter(Meter::count("calls").of_type("completion"))
        .meter(Meter::distinct("users", "user").of_type("login"))
        .meter(Meter::max("peak", "gb").of_type("storage"))
        .meter(Meter::min("floor", "gb").of_type("storage"))
        .meter(Meter::mean("average", "gb").of_type("storage"))
        .meter(Meter::latest("stored", "gb").of_type("storage"))
        .meter(Meter::level("seats", "change").of_type("seat"))
        .meter(Meter::sum("volume", "amount").of_type("payment"));
    let metered = upgrade(metering).attach::<CloudEvent>(&builder, &topic("usage"), &topic("accounts"));
    let metered = metered.unwrap();
    metered.statements.to(topic("statements").as_str());
    metered.alerts.to(topic("alerts").as_str());
    metered.rejects.to(topic("rejects").as_str());
    metered.conflicts.to(topic("conflicts").as_str());
    App::new(&id, builder.build())
}

/// Returns the options of a broker that keeps offsets and records however old they are.
pub(crate) fn broker_options() -> KafkaOptions {
    KafkaOptions::own_broker()
        .setting("offsets.retention.minutes", i32::MAX.to_string())
        .setting("log.initial.task.delay.ms", "86400000")
        .setting("log.cleaner.backoff.ms", "86400000")
        // A state directory that is older than this would be restored from the changelogs.
        .setting("log.cleaner.delete.retention.ms", (36_500 * DAY_MS).to_string())
        .setting("broker.session.timeout.ms", "120000")
}

/// One application id on one broker.
pub(crate) struct Service<'a> {
    pub(crate) kafka: &'a Kafka,
    pub(crate) id: &'a str,
}

impl Service<'_> {
    pub(crate) fn topic(&self, name: &str) -> String {
        format!("{}-{name}", self.id)
    }

    pub(crate) fn create_topics(&self) {
        for name in ["usage", "accounts", "statements", "alerts", "rejects", "conflicts"] {
            self.kafka.create_topic(&self.topic(name), PARTITIONS, &[]).unwrap();
        }
    }

    /// Starts a program that runs [`app`].
    pub(crate) fn start(&self, program: ChildApp, state_dir: &Path) -> RunningApp {
        let program = program
            .env("STREAMS_APPLICATION_ID", self.id)
            .env("STREAMS_BOOTSTRAP_SERVERS", self.kafka.bootstrap())
            .env("STREAMS_STATE_DIR", state_dir)
            .env("APP_CONNECT_TIMEOUT", "60");
        program.start().unwrap()
    }

    /// Waits while the program runs. An error counts as `false`, because the internal topics may not exist yet.
    pub(crate) fn wait(&self, app: &mut RunningApp, mut is_done: impl FnMut() -> streams_testkit::Result<bool>) {
        let mut last = Ok(false);
        let waited = wait_until("the service", LIMIT, || {
            assert_eq!(app.exit()?, None, "{}", app.lines().join("\n"));
            last = is_done();
            Ok(matches!(last, Ok(true)))
        });
        waited.unwrap_or_else(|error| panic!("{error}: {last:?}\n{}", app.lines().join("\n")));
    }

    /// Returns an upper bound on the unprocessed records of these topics, which is 0 if there are none.
    pub(crate) fn backlog(&self, names: &[&str]) -> streams_testkit::Result<i64> {
        let topics = names.iter().map(|name| self.topic(name));
        Backlog::open(self.kafka.bootstrap(), self.id, topics)?.remaining()
    }

    /// Returns a client of the service's group that does not join it.
    pub(crate) fn consumer(&self) -> BaseConsumer {
        let mut config = ClientConfig::new();
        config.set("bootstrap.servers", self.kafka.bootstrap());
        config.set("group.id", self.id).create().unwrap()
    }

    /// Returns the committed offset and its metadata for each partition of a topic. Every partition must have one.
    pub(crate) fn committed(&self, name: &str) -> Vec<(i64, CommitMetadata)> {
        let mut partitions = TopicPartitionList::new();
        partitions.add_partition_range(&self.topic(name), 0, PARTITIONS - 1);
        let offsets = self.consumer().committed_offsets(partitions, LIMIT).unwrap();
        let offsets = offsets.elements().into_iter();
        Vec::from_iter(offsets.map(|it| {
            (
                it.offset().to_raw().unwrap(),
                CommitMetadata::decode(it.metadata()).unwrap(),
            )
        }))
    }

    /// Waits until all input is processed, stops the program and returns all output.
    pub(crate) fn finish(&self, app: &mut RunningApp) -> Outputs {
        let [by_id, by_customer] = REPARTITION_TOPICS;
        self.wait(app, || {
            Ok(self.backlog(&["usage", "accounts", by_id, by_customer])? == 0)
        });
        assert!(app.terminate(LIMIT).unwrap().is_success(), "{}", app.lines().join("\n"));
        self.outputs()
    }

    /// Returns the committed output, without the parts that may change: message texts and the application id.
    pub(crate) fn outputs(&self) -> Outputs {
        let mut outputs = Outputs::new();
        for name in ["statements", "alerts", "rejects", "conflicts"] {
            for record in self.kafka.collect(&self.topic(name)).unwrap() {
                let text = record.value_text().replace(&format!("\"{}-", self.id), "\"");
                let mut value: Value = serde_json::from_str(&text).unwrap();
                if name == "rejects" {
                    value.as_object_mut().unwrap().remove("message");
                }
                let key = format!("{name} {}", record.key_text());
                outputs.entry(key).or_default().push(value);
            }
        }
        outputs
    }
}

/// An input record.
pub(crate) struct Input {
    pub(crate) topic: &'static str,
    pub(crate) partition: i32,
    /// When it was written.
    pub(crate) time_ms: i64,
    pub(crate) key: String,
    pub(crate) value: Value,
}

impl Input {
    pub(crate) fn record(&self) -> NewRecord {
        let record = NewRecord::new(&*self.key, self.value.to_string());
        record.at(self.time_ms).partition(self.partition)
    }
}

/// Returns the input of this many customers, in the order in which it was written.
///
/// Of every six customers, the fifth subscribes late, with effect from February, and the sixth never does.
pub(crate) fn input(customers: i64) -> Vec<Input> {
    let mut input = Vec::new();
    for number in 0..customers {
        let customer = format!("c{number}");
        let partition = partition_for_key(customer.as_bytes(), PARTITIONS);
        let mut add = |topic, partition, (time_ms, value)| {
            let key = customer.clone();
            input.push(Input {
                topic,
                partition,
                time_ms,
                key,
                value,
            });
        };
        for (time_ms, mut command) in commands(number) {
            command
                .as_object_mut()
                .unwrap()
                .insert("customer".to_owned(), json!(customer));
            add("accounts", partition, (time_ms, command));
        }
        for (event, partition) in events(&customer, number).into_iter().zip((0..PARTITIONS).cycle()) {
            add("usage", partition, event);
        }
    }
    input.sort_by_key(|input| input.time_ms);
    input
}

fn plan(version: u32, token_price: &str) -> Value {
    let per_unit = |meter: &str, price: &str| json!({"meter": meter, "price": {"per_unit": price}});
    let tiers = json!([{"up_to": 1000, "unit": token_price}, {"unit": "0.005"}]);
    json!({
        "name": "team", "version": version, "currency": "EUR", "fee": "20", "minimum": "30",
        "charges": [
            {"meter": "tokens", "price": {"graduated": tiers}},
            {"meter": "volume", "price": {"percentage": {"percent": "2.9", "per_event": "0.3"}}},
            per_unit("users", "1.5"), per_unit("peak", "0.1"), per_unit("stored", "0.2"), per_unit("seats", "3"),
        ],
        "thresholds": [{"name": "quota", "meter": "tokens", "at": {"levels": [100], "then_every": 1500}}],
    })
}

/// Returns a customer's commands, each with the time at which it was written.
fn commands(number: i64) -> Vec<(i64, Value)> {
    let schedule = json!({"anchor": "2025-01-01T00:00:00", "zone": "UTC", "unit": "month", "every": 1});
    let subscribe =
        |day, plan| json!({"action": "subscribe", "at": Time(time_ms(day, 0)), "schedule": schedule, "plan": plan});
    let grant = |id: &str, amount: &str, day, expires: Option<i64>| {
        let (starts, expires) = (Time(time_ms(day, 40)), expires.map(|day| Time(time_ms(day, 0))));
        json!({"action": "grant", "id": id, "amount": amount, "starts": starts, "expires": expires})
    };
    let mut commands = vec![
        (time_ms(0, -5), grant("trial", "150", 0, Some(MARCH + 10))),
        (time_ms(MARCH, 30), grant("spring", "25", MARCH, None)),
    ];
    commands.extend(match number % 6 {
        4 => Some((time_ms(MARCH + 3, 0), subscribe(FEBRUARY, plan(1, "0.01")))),
        5 => None,
        _ => Some((time_ms(0, -10), subscribe(0, plan(1, "0.01")))),
    });
    let rerate = json!({"action": "rerate", "period": Time(time_ms(10, 0)), "plan": plan(2, "0.02"), "apply": true});
    commands.extend(match number % 6 {
        1 => Some((time_ms(FEBRUARY + 9, 0), subscribe(MARCH + 15, plan(2, "0.02")))),
        2 => Some((time_ms(MARCH + 4, 0), rerate)),
        3 => Some((
            time_ms(FEBRUARY + 9, 0),
            json!({"action": "cancel", "at": Time(time_ms(MARCH + 20, 0))}),
        )),
        _ => None,
    });
    commands
}

/// Returns a customer's events, each with the time at which it was written.
fn events(customer: &str, number: i64) -> Vec<(i64, Value)> {
    let event = |id: &str, kind: &str, time_ms: i64, data: Value| {
        let (id, time) = (format!("{customer}-{id}"), Time(time_ms));
        json!({"specversion": "1.0", "source": "gateway", "id": id, "type": kind, "subject": customer, "time": time, "data": data})
    };
    let tokens = |id: &str, time_ms, tokens: i64| {
        let model = if tokens % 2 == 0 { "large" } else { "small" };
        event(id, "completion", time_ms, json!({"model": model, "tokens": tokens}))
    };
    let daily = |day: i64| {
        let (id, time_ms, amount) = (&day.to_string(), time_ms(day, 10), 100 + 7 * day + number);
        match day % 5 {
            0 => event(id, "login", time_ms, json!({"user": format!("u{}", day % 3)})),
            1 => event(id, "storage", time_ms, json!({"gb": amount % 40})),
            2 => event(id, "seat", time_ms, json!({"change": day % 4 - 1})),
            3 => event(id, "payment", time_ms, json!({"amount": format!("{amount}.25")})),
            _ => tokens(id, time_ms, amount),
        }
    };
    let correct = |day: i64, kind: &str, data| {
        (
            time_ms(day, 20),
            event(&format!("{kind}-{day}"), kind, time_ms(day, 20), data),
        )
    };
    let void = |day, of| correct(day, "metering.void", json!({"original": daily(of)}));
    let amend = |day, of: i64| {
        let replacement = tokens(&of.to_string(), time_ms(of, 10), 900);
        correct(
            day,
            "metering.amend",
            json!({"original": daily(of), "replacement": replacement}),
        )
    };

    let mut events = Vec::from_iter((1..APRIL + 2).map(|day| (time_ms(day, 10), daily(day))));
    // Retries of February's events, each of which must be recognized by its id.
    events.extend((FEBRUARY + 15..MARCH).map(|day| (time_ms(MARCH + 8, day), daily(day))));
    events.extend([
        void(20, 14),
        amend(FEBRUARY + 20, 49),
        (time_ms(FEBRUARY, 5), json!({"not": "an event"})),
        // In February's grace period, and after it.
        (time_ms(MARCH, 45), tokens("in-grace", time_ms(MARCH, -5), 333)),
        (time_ms(MARCH + 7, 0), tokens("late", time_ms(MARCH, -6), 444)),
        void(MARCH + 1, 29),
        void(MARCH + 7, 55),
        amend(MARCH + 7, 54),
        (time_ms(MARCH + 7, 30), tokens("44", time_ms(44, 10), 1)),
        (time_ms(MARCH + 7, 40), tokens("too-old", time_ms(3, 0), 1)),
        // The last events follow all timers, so the output is complete when they are processed.
        (time_ms(APRIL + 2, 0), tokens("last", time_ms(APRIL + 2, 0), 1)),
    ]);
    events
}
