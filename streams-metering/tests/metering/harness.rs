//! A metering pipeline on the test driver.

use serde_json::{Value, json};
use streams_core::test_driver::{broker_of, read_tasks};
use streams_dsl::prelude::*;
use streams_metering::inspect::{ACCOUNTS_STORE, AccountReader, Pipeline};
use streams_metering::*;

pub(crate) struct Service {
    pub(crate) driver: TopologyTestDriver,
    pipeline: Pipeline,
    ticks: u32,
}

pub(crate) fn number(text: &str) -> Decimal {
    text.parse().unwrap()
}

/// Parses a time in 2026 such as `01-31` or `01-31T12:00`, or a whole RFC 3339 time.
pub(crate) fn time(text: &str) -> Time {
    let whole = match text.len() {
        5 => format!("2026-{text}T00:00:00Z"),
        11 => format!("2026-{text}:00Z"),
        _ => text.to_owned(),
    };
    whole.parse().unwrap()
}

/// Returns an event of the customer `acme`.
pub(crate) fn event(id: &str, at: &str, data: Value) -> Value {
    json!({"specversion": "1.0", "source": "api", "type": "call", "subject": "acme", "id": id, "time": time(at), "data": data})
}

pub(crate) fn units(id: &str, at: &str, units: i64) -> Value {
    event(id, at, json!({"units": units}))
}

pub(crate) fn correction(id: &str, at: Time, original: &Value, replacement: Option<&Value>) -> Value {
    let kind = replacement.map_or("metering.void", |_| "metering.amend");
    let data = json!({"original": original, "replacement": replacement});
    json!({"specversion": "1.0", "source": "support", "type": kind, "id": id, "time": at, "data": data})
}

/// Returns a plan that charges `price` for the meter `units`, with further fields.
pub(crate) fn plan(price: Value, more: Value) -> Value {
    with(
        json!({"name": "pro", "version": 1, "currency": "USD", "charges": [{"meter": "units", "price": price}]}),
        more,
    )
}

/// Returns an object with further fields.
pub(crate) fn with(mut object: Value, more: Value) -> Value {
    object
        .as_object_mut()
        .unwrap()
        .extend(more.as_object().unwrap().clone());
    object
}

pub(crate) fn per_unit(price: &str) -> Value {
    plan(json!({"per_unit": price}), json!({}))
}

pub(crate) fn subscribe(at: &str, plan: Value) -> Value {
    let schedule = json!({"anchor": "2026-01-01", "zone": "UTC", "unit": "month"});
    json!({"customer": "acme", "action": "subscribe", "at": time(at), "schedule": schedule, "plan": plan})
}

pub(crate) fn topology(metering: Metering) -> Topology {
    topology_with(metering, false)
}

pub(crate) fn topology_with(metering: Metering, counts_usage: bool) -> Topology {
    let builder = StreamsBuilder::new();
    let metered = metering.attach::<CloudEvent>(&builder, "usage", "accounts").unwrap();
    metered.statements.to("statements");
    metered.alerts.to("alerts");
    metered.rejects.to("rejects");
    metered.conflicts.to("conflicts");
    if counts_usage {
        metered.usage().to("counted");
    }
    builder.build().unwrap()
}

impl Service {
    /// Starts with one meter, which sums `units`, and a subscription from 1 January.
    pub(crate) fn subscribed(plan: Value) -> Service {
        let mut service = Service::summing();
        service.command("01-01", &subscribe("01-01", plan));
        service
    }

    /// Like [`subscribed`](Self::subscribed), with a meter that accepts negative values.
    pub(crate) fn refunding(plan: Value) -> Service {
        let mut service = Service::new(Metering::new().meter(Meter::sum("units", "units").allowing_negative()));
        service.command("01-01", &subscribe("01-01", plan));
        service
    }

    pub(crate) fn summing() -> Service {
        Service::new(Metering::new().meter(Meter::sum("units", "units").of_type("call")))
    }

    pub(crate) fn new(metering: Metering) -> Service {
        Service::in_order(metering, ProcessingOrder::EventTime)
    }

    pub(crate) fn in_order(metering: Metering, order: ProcessingOrder) -> Service {
        Service::partitioned(metering, order, 3)
    }

    pub(crate) fn partitioned(metering: Metering, order: ProcessingOrder, partitions: i32) -> Service {
        Service::tuned(metering, order, partitions, |options| {
            options.settings.cache_bytes = 1 << 20
        })
    }

    pub(crate) fn tuned(
        metering: Metering,
        order: ProcessingOrder,
        partitions: i32,
        tune: impl FnOnce(&mut DriverOptions),
    ) -> Service {
        Service::of(topology(metering), order, partitions, tune)
    }

    /// Also writes the counted usage to the topic `counted`.
    pub(crate) fn counting(
        metering: Metering,
        order: ProcessingOrder,
        partitions: i32,
        tune: impl FnOnce(&mut DriverOptions),
    ) -> Service {
        Service::of(topology_with(metering, true), order, partitions, tune)
    }

    fn of(
        topology: Topology,
        order: ProcessingOrder,
        partitions: i32,
        tune: impl FnOnce(&mut DriverOptions),
    ) -> Service {
        let config = StreamsConfig::new("billing", "localhost:9092").processing_order(order);
        Service::configured(topology, &config, partitions, tune)
    }

    pub(crate) fn configured(
        topology: Topology,
        config: &StreamsConfig,
        partitions: i32,
        tune: impl FnOnce(&mut DriverOptions),
    ) -> Service {
        let mut options = DriverOptions {
            partitions: [
                ("usage".to_owned(), partitions),
                ("accounts".to_owned(), partitions.min(2)),
            ]
            .into(),
            // Log time passes up to the wall clock.
            now_ms: if config.processing_order == ProcessingOrder::LogTime {
                0
            } else {
                time("2030-01-01T00:00:00Z").0
            },
            ..DriverOptions::of(config)
        };
        tune(&mut options);
        let driver = TopologyTestDriver::new(&topology, options).unwrap();
        Service {
            driver,
            pipeline: Pipeline::of(&topology).unwrap(),
            ticks: 0,
        }
    }

    /// Reads an account as `streams-billing` does.
    pub(crate) fn inspect<T>(&mut self, customer: &str, mut read: impl FnMut(&mut AccountReader<'_>) -> T) -> T {
        let mut found = None;
        let visited = read_tasks(&mut self.driver, ACCOUNTS_STORE, |task| {
            if let Some(row) = Pipeline::row(task, customer)? {
                found = Some(read(&mut self.pipeline.read(customer, &row, task)?));
            }
            Ok(())
        });
        visited.unwrap();
        found.unwrap()
    }

    pub(crate) fn write(&mut self, topic: &str, written: Time, value: &[u8], headers: &Headers) {
        self.driver
            .pipe(topic, Some(b"key"), Some(value), written.0, headers)
            .unwrap();
    }

    /// Sends an event at its own time.
    pub(crate) fn send(&mut self, event: &Value) {
        let written = time(event["time"].as_str().unwrap());
        self.write("usage", written, event.to_string().as_bytes(), Headers::empty());
    }

    pub(crate) fn command(&mut self, written: &str, command: &Value) {
        self.write(
            "accounts",
            time(written),
            command.to_string().as_bytes(),
            Headers::empty(),
        );
    }

    /// Advances event time with a grant for another customer.
    pub(crate) fn pass(&mut self, to: &str) {
        self.ticks += 1;
        let customer = format!("other-{}", self.ticks);
        let grant =
            json!({"customer": customer, "action": "grant", "id": "g", "amount": 1, "starts": "2029-01-01T00:00:00Z"});
        self.command(to, &grant);
    }

    pub(crate) fn read<T: DefaultSerde>(&mut self, topic: &str) -> Vec<T> {
        let output = TestOutput::<String, T>::of(topic);
        output.read_values_to_list(&mut self.driver).unwrap()
    }

    /// Returns the new statements other than drafts, as `MM-DD/KIND TOTAL`.
    pub(crate) fn totals(&mut self) -> Vec<String> {
        let statements = self.read::<Statement>("statements").into_iter();
        let shown = |statement: Statement| {
            let name = statement.id.rsplit('/').next().unwrap();
            format!("{}/{name} {}", &statement.start.to_string()[5..10], statement.total)
        };
        statements
            .filter(|statement| statement.kind != StatementKind::Draft)
            .map(shown)
            .collect()
    }

    /// Returns all final statements and corrections so far.
    pub(crate) fn statements(&self) -> Vec<Statement> {
        let records = broker_of(&self.driver).read_committed("statements").into_iter();
        let statements =
            records.map(|(_, record)| serde_json::from_slice::<Statement>(&record.value.unwrap()).unwrap());
        let is_billed =
            |statement: &Statement| matches!(statement.kind, StatementKind::Final | StatementKind::Correction);
        statements.filter(is_billed).collect()
    }

    pub(crate) fn due(&self) -> Decimal {
        self.statements().iter().map(|statement| &statement.due).sum()
    }

    pub(crate) fn rejects(&mut self) -> Vec<RejectReason> {
        self.read::<Reject>("rejects")
            .iter()
            .map(|reject| reject.reason)
            .collect()
    }

    pub(crate) fn account(&mut self) -> Account {
        let row = self.driver.key_value(ACCOUNTS_STORE, &"acme".to_owned());
        row.unwrap().unwrap().value
    }

    /// Returns the lines of the open period as `METER QUANTITY AMOUNT`.
    pub(crate) fn lines(&mut self) -> Vec<String> {
        let lines = self.account().periods.last().unwrap().lines();
        lines
            .iter()
            .map(|line| format!("{} {} {}", line.meter, line.quantity, line.amount))
            .collect()
    }
}
