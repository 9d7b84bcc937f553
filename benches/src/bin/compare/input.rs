//! Seeded input for the benchmarks. Equal workloads get equal records.

mod structs;

use anyhow::{Context, Result};
use benches::raw::{LIMIT_MS, settings};
use fastrand::Rng;
use jiff::Timestamp;
use nexmark::config::NexmarkConfig;
use nexmark::event::{Event, Person};
use serde_json::json;
use streams_core::codec::row_pack::{self, RowPack};
use streams_core::kafka::producer::TransactionalProducer;
use streams_core::murmur2::partition_for_key;
use streams_core::output::OutputBuffer;

use self::structs::Structs;

pub(crate) const DAY_MS: i64 = 86_400_000;
pub(crate) const HOUR_MS: i64 = 3_600_000;
/// 2025-01-01, when metering's subscriptions start.
pub(crate) const METERING_START_MS: i64 = 1_735_689_600_000;
/// The usual time between two metering events.
pub(crate) const METERING_STEP_MS: i64 = 50;
/// The customers that the orders of a foreign-key join refer to.
const ORDER_CUSTOMERS: u64 = 10_000;
/// Keys and customers that only advance time start with this. Their output is not compared.
pub(crate) const CLOSING: &str = "closing";

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Source {
    /// JSON values of at least 100 bytes, 1 ms apart, keyed by customer.
    Usage,
    /// The same, with a table of the customers' plans.
    UsageAndPlans,
    /// The same values keyed by order, with a table of customers.
    Orders,
    /// JSON structs with UUID keys.
    Structs,
    /// The same, with a table that has a plan for each key.
    StructsAndPlans,
    /// CloudEvents without keys, 2 % of them sent twice, with a subscription for each key.
    Metering,
    /// Nexmark events as JSON, keyed by auction or person.
    Nexmark,
    /// Topics with `LogAppendTime`, which the suite fills itself.
    Live,
}

/// The parameters that determine the input.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Shape {
    pub(crate) source: Source,
    pub(crate) partitions: i32,
    pub(crate) keys: u64,
    /// The time between two metering events or structs.
    pub(crate) step_ms: i64,
}

/// Writes transactions to the topics of an application.
pub(crate) struct Writer {
    producer: TransactionalProducer,
    buffer: OutputBuffer,
    partitions: i32,
}

impl Writer {
    pub(crate) fn new(id: &str, partitions: i32) -> Result<Self> {
        let id = format!("writer-{id}");
        let own = [
            ("transactional.id", id.as_str()),
            ("transaction.timeout.ms", "900000"),
            ("linger.ms", "50"),
        ];
        let producer = TransactionalProducer::new(settings("PRODUCER", &own))?;
        producer.init_transactions(LIMIT_MS)?;
        Ok(Writer {
            producer,
            buffer: OutputBuffer::default(),
            partitions,
        })
    }

    /// Writes the records of `fill` and commits them, which makes them all visible at once.
    pub(crate) fn transaction(&mut self, fill: impl FnOnce(&mut Self) -> Result<()>) -> Result<()> {
        self.write_uncommitted(fill)?;
        self.commit()
    }

    pub(crate) fn write_uncommitted(&mut self, fill: impl FnOnce(&mut Self) -> Result<()>) -> Result<()> {
        self.producer.begin()?;
        fill(self)?;
        self.send_buffer()?;
        Ok(self.producer.flush(LIMIT_MS)?)
    }

    pub(crate) fn commit(&mut self) -> Result<()> {
        Ok(self.producer.commit(LIMIT_MS)?)
    }

    pub(crate) fn keyed(&mut self, topic: &str, key: &[u8], value: &[u8], time_ms: i64) -> Result<()> {
        let partition = partition_for_key(key, self.partitions);
        self.send((topic, partition), Some(key), value, time_ms)
    }

    pub(crate) fn row_pack(&mut self, (topic, partition): (&str, i32), pack: &RowPack) -> Result<()> {
        let (topic, key, value) = (self.buffer.topic(topic), pack.key(), Some(pack.value()));
        self.buffer.push(
            topic,
            partition,
            pack.timestamp_ms(),
            Some(&key),
            value,
            [row_pack::HEADER],
            0,
        )?;
        self.send_buffer()
    }

    pub(crate) fn send(
        &mut self,
        (topic, partition): (&str, i32),
        key: Option<&[u8]>,
        value: &[u8],
        time_ms: i64,
    ) -> Result<()> {
        let topic = self.buffer.topic(topic);
        self.buffer.push(topic, partition, time_ms, key, Some(value), [], 0)?;
        match self.buffer.len() {
            ..4_096 => Ok(()),
            _ => self.send_buffer(),
        }
    }

    fn send_buffer(&mut self) -> Result<()> {
        self.producer.send_all(&self.buffer)?;
        self.buffer.clear();
        Ok(())
    }
}

/// Generates a workload's records, in consecutive parts.
pub(crate) struct Generator {
    shape: Shape,
    /// The main input.
    pub(crate) input: String,
    /// The table or the subscriptions.
    pub(crate) second: String,
    start_ms: i64,
    written: u64,
    random: Rng,
    structs: Option<Structs>,
}

impl Generator {
    pub(crate) fn new(shape: Shape, application_id: &str, start_ms: i64) -> Self {
        Generator {
            shape,
            input: format!("{application_id}.in"),
            second: format!("{application_id}.second"),
            start_ms: match shape.source {
                Source::Metering => METERING_START_MS,
                _ => start_ms,
            },
            written: 0,
            random: Rng::with_seed(42),
            structs: matches!(shape.source, Source::Structs | Source::StructsAndPlans).then(|| Structs::new(shape)),
        }
    }

    /// Writes the table or the subscriptions.
    pub(crate) fn prepare(&self, writer: &mut Writer) -> Result<()> {
        let rows = match self.shape.source {
            Source::Usage | Source::Structs | Source::Nexmark | Source::Live => return Ok(()),
            Source::StructsAndPlans => {
                for (key, price) in self.structs.iter().flat_map(Structs::keys).zip((1..=100).cycle()) {
                    let plan = structs::plan(key, price);
                    writer.keyed(&self.second, key.as_bytes(), plan.as_bytes(), self.start_ms - 1)?;
                }
                return Ok(());
            }
            Source::Metering => {
                let subscribe = |n| self.subscribe(writer, &name("customer", n), n, self.start_ms);
                return (0..self.shape.keys).try_for_each(subscribe);
            }
            Source::UsageAndPlans => self.shape.keys,
            Source::Orders => ORDER_CUSTOMERS,
        };
        (0..rows).try_for_each(|n| {
            let plan = format!(r#"{{"plan":"p{}","price":{}}}"#, n % 7, 1 + n % 100);
            let key = name("customer", n);
            writer.keyed(&self.second, key.as_bytes(), plan.as_bytes(), self.start_ms - 1)
        })
    }

    /// Writes the next `count` records.
    pub(crate) fn next(&mut self, writer: &mut Writer, count: u64) -> Result<()> {
        let mut numbers = self.written..self.written + count;
        self.written = numbers.end;
        match self.shape.source {
            Source::Metering => {
                numbers.try_for_each(|n| self.write_event(writer, n))?;
                self.advance_second(writer, self.time_ms(self.written, self.shape.step_ms))
            }
            Source::Structs | Source::StructsAndPlans => {
                numbers.try_for_each(|n| self.write_struct(writer, n))?;
                self.advance_second(writer, self.time_ms(self.written, self.shape.step_ms))
            }
            Source::Nexmark => {
                let config = NexmarkConfig {
                    base_time: self.start_ms.unsigned_abs(),
                    ..NexmarkConfig::default()
                };
                let events = nexmark::EventGenerator::new(config).with_offset(numbers.start);
                numbers
                    .zip(events)
                    .try_for_each(|(_, event)| self.write_nexmark(writer, &event))
            }
            _ => {
                numbers.try_for_each(|n| self.write_usage(writer, n))?;
                self.advance_second(writer, self.time_ms(self.written, 1))
            }
        }
    }

    /// Advances every partition's time past all windows and billing periods.
    pub(crate) fn close(&mut self, writer: &mut Writer) -> Result<()> {
        for hours in [2, 3] {
            let time_ms = match self.shape.source {
                Source::Metering => (self.time_ms(self.written, self.shape.step_ms) / DAY_MS + 1) * DAY_MS,
                Source::Structs | Source::StructsAndPlans => self.time_ms(self.written, self.shape.step_ms),
                _ => self.time_ms(self.written, 1),
            } + hours * HOUR_MS;
            self.advance(writer, time_ms)?;
        }
        Ok(())
    }

    /// Advances every partition's time with records whose output is not compared.
    pub(crate) fn advance(&mut self, writer: &mut Writer, time_ms: i64) -> Result<()> {
        for partition in 0..self.shape.partitions {
            let key = self.closing_key(partition)?;
            let value = match self.shape.source {
                Source::Metering => CloudEvent::random(&mut self.random, CLOSING, time_ms).to_json()?,
                Source::Nexmark => serde_json::to_string(&closing_person(time_ms))?,
                // This customer also reaches the same partition of the join.
                Source::UsageAndPlans => usage(std::str::from_utf8(&key)?, 1),
                Source::Structs | Source::StructsAndPlans => {
                    structs::usage([std::str::from_utf8(&key)?; 4], 1, time_ms)
                }
                _ => usage(CLOSING, 1),
            };
            writer.keyed(&self.input, &key, value.as_bytes(), time_ms)?;
        }
        self.advance_second(writer, time_ms)
    }

    fn time_ms(&self, number: u64, step_ms: i64) -> i64 {
        self.start_ms + 1 + number.cast_signed() * step_ms
    }

    fn write_usage(&mut self, writer: &mut Writer, number: u64) -> Result<()> {
        let key = self.random.u64(..self.shape.keys);
        let amount = self.random.u32(1..=100);
        let (key, value) = match self.shape.source {
            Source::Orders => {
                let customer = name("customer", self.random.u64(..ORDER_CUSTOMERS));
                (name("order", key), usage(&customer, amount))
            }
            _ => {
                let customer = name("customer", key);
                let value = usage(&customer, amount);
                (customer, value)
            }
        };
        writer.keyed(&self.input, key.as_bytes(), value.as_bytes(), self.time_ms(number, 1))
    }

    fn write_struct(&mut self, writer: &mut Writer, number: u64) -> Result<()> {
        let time_ms = self.time_ms(number, self.shape.step_ms);
        let structs = self.structs.as_mut().context("the input has no structs")?;
        let (key, value) = structs.record(&mut self.random, number, time_ms)?;
        writer.keyed(&self.input, key.as_bytes(), value.as_bytes(), time_ms)
    }

    fn write_nexmark(&self, writer: &mut Writer, event: &Event) -> Result<()> {
        let key = match event {
            Event::Person(person) => person.id,
            Event::Auction(auction) => auction.id,
            Event::Bid(bid) => bid.auction,
        };
        let (value, time_ms) = (serde_json::to_vec(event)?, event.timestamp().cast_signed());
        writer.keyed(&self.input, key.to_string().as_bytes(), &value, time_ms)
    }

    fn write_event(&mut self, writer: &mut Writer, number: u64) -> Result<()> {
        let customer = name("customer", self.random.u64(..self.shape.keys));
        let time_ms = self.time_ms(number, self.shape.step_ms);
        let event = CloudEvent::random(&mut self.random, &customer, time_ms).to_json()?;
        for _ in 0..if number.is_multiple_of(50) { 2 } else { 1 } {
            let partition = self.random.i32(0..self.shape.partitions);
            writer.send((&self.input, partition), None, event.as_bytes(), time_ms)?;
        }
        Ok(())
    }

    /// Writes to each partition of the table or the subscriptions, because the benchmarks let no partition become idle.
    pub(crate) fn advance_second(&self, writer: &mut Writer, time_ms: i64) -> Result<()> {
        (0..self.shape.partitions).try_for_each(|n| match self.shape.source {
            Source::Metering => self.subscribe(writer, &format!("{CLOSING}-{time_ms}-{n}"), n.try_into()?, time_ms),
            Source::UsageAndPlans | Source::Orders => writer.keyed(&self.second, &self.closing_key(n)?, b"{}", time_ms),
            Source::StructsAndPlans => {
                let plan = structs::plan(CLOSING, 1);
                writer.keyed(&self.second, &self.closing_key(n)?, plan.as_bytes(), time_ms)
            }
            Source::Usage | Source::Structs | Source::Nexmark | Source::Live => Ok(()),
        })
    }

    fn closing_key(&self, partition: i32) -> Result<Vec<u8>> {
        let mut keys = (0..u32::MAX).map(|n| format!("{CLOSING}-{n}").into_bytes());
        let key = keys.find(|key| partition_for_key(key, self.shape.partitions) == partition);
        key.context("no key belongs to the partition")
    }

    pub(crate) fn subscribe(&self, writer: &mut Writer, customer: &str, number: u64, time_ms: i64) -> Result<()> {
        let charge = |meter, price| json!({"meter": meter, "price": {"per_unit": price}});
        let charges = [
            charge("input_tokens", "0.000003"),
            charge("output_tokens", "0.000015"),
            charge("requests", "0.001"),
        ];
        let command = json!({
            "customer": customer,
            "action": "subscribe",
            "at": Timestamp::from_millisecond(time_ms)?.to_string(),
            "schedule": {"anchor": "2025-01-01", "zone": "UTC", "unit": "day"},
            "plan": {"name": "tokens", "version": 1, "currency": "USD", "charges": charges},
        });
        let partition = i32::try_from(number).context("too many customers")? % self.shape.partitions;
        writer.send((&self.second, partition), None, command.to_string().as_bytes(), time_ms)
    }
}

/// A usage event of the metering workloads.
pub(crate) struct CloudEvent {
    pub(crate) id: String,
    pub(crate) customer: String,
    pub(crate) time_ms: i64,
    pub(crate) input_tokens: u32,
    pub(crate) output_tokens: u32,
}

impl CloudEvent {
    pub(crate) fn random(random: &mut Rng, customer: &str, time_ms: i64) -> Self {
        CloudEvent {
            id: format!("{:036x}", random.u128(..)),
            customer: customer.to_owned(),
            time_ms,
            input_tokens: random.u32(..4_000),
            output_tokens: random.u32(..500),
        }
    }

    pub(crate) fn to_json(&self) -> Result<String> {
        let time = Timestamp::from_millisecond(self.time_ms)?;
        Ok(format!(
            r#"{{"specversion":"1.0","type":"completion","source":"gateway","id":"{}","subject":"{}","time":"{time}","data":{{"input_tokens":{},"output_tokens":{}}}}}"#,
            self.id, self.customer, self.input_tokens, self.output_tokens
        ))
    }
}

fn name(kind: &str, number: u64) -> String {
    format!("{kind}-{number}")
}

/// Returns a prefix and a random UUID that depends only on `number`.
pub(crate) fn uuid_name(prefix: &str, number: u64) -> String {
    // Consecutive seeds would give similar bits.
    let mut random = Rng::with_seed(number.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let mut name = format!("{prefix}_{:016x}{:016x}", random.u64(..), random.u64(..));
    for position in [9, 14, 19, 24] {
        name.insert(prefix.len() + position, '-');
    }
    name
}

pub(crate) fn usage(customer: &str, amount: u32) -> String {
    let mut value = format!(r#"{{"customer":"{customer}","meter":"api","amount":{amount},"pad":""#);
    value.extend(std::iter::repeat_n('x', 98_usize.saturating_sub(value.len())));
    value + "\"}"
}

/// Returns an event for which no query has output.
fn closing_person(time_ms: i64) -> Event {
    Event::Person(Person {
        id: 0,
        name: CLOSING.to_owned(),
        email_address: String::new(),
        credit_card: String::new(),
        city: String::new(),
        state: String::new(),
        date_time: time_ms.unsigned_abs(),
        extra: String::new(),
    })
}
