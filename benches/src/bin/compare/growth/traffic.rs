//! Writes a workload's input, and calculates the results that follow from it and from the generated state.

use std::collections::HashMap;

use anyhow::{Result, ensure};
use fastrand::Rng;
use jiff::Timestamp;
use serde_json::json;

use super::state::{Aggregate, GRACE_MS, State, WINDOW_MS, Workload};
use crate::digest::{Digest, Output, Summary};
use crate::ids;
use crate::input::{CloudEvent, DAY_MS, HOUR_MS, METERING_START_MS, Writer, usage, uuid_name};
use crate::run::Run;
use crate::suites::PARTITIONS;

/// The events that metering bills before its ids are generated.
pub(super) const FIRST_EVENTS: u64 = 1_000;

#[derive(Clone, Copy, Debug)]
pub(super) enum Access {
    Uniform,
    /// Zipf's law: the n-th customer gets about 1/n of the records of the first.
    Skewed,
}

impl Access {
    fn choose(self, random: &mut Rng, customers: u64) -> u64 {
        match self {
            Access::Uniform => random.u64(..customers),
            Access::Skewed => (((customers + 1) as f64).powf(random.f64()) as u64).clamp(1, customers) - 1,
        }
    }
}

/// A customer's usage on one day.
#[derive(Default)]
struct Meters {
    input_tokens: u64,
    output_tokens: u64,
    requests: u64,
}

impl Meters {
    /// Returns the total at the prices of `Generator::subscribe`. Each charge is rounded to cents.
    fn total(&self) -> String {
        let millionths = [3 * self.input_tokens, 15 * self.output_tokens, 1_000 * self.requests];
        let cents: u64 = millionths.iter().map(|charge| (charge + 5_000) / 10_000).sum();
        format!("{}.{:02}", cents / 100, cents % 100)
    }
}

pub(super) struct Traffic {
    state: State,
    random: Rng,
    written: u64,
    /// The aggregates that the input has changed, by customer.
    aggregates: HashMap<u64, Aggregate>,
    /// By customer and day.
    meters: HashMap<(u64, i64), Meters>,
    output: Summary,
}

impl Traffic {
    pub(super) fn new(state: State) -> Self {
        Traffic {
            state,
            random: Rng::with_seed(42),
            written: 0,
            aggregates: HashMap::new(),
            meters: HashMap::new(),
            output: Summary::default(),
        }
    }

    fn time_ms(&self) -> i64 {
        match self.state.workload {
            Workload::Metering => self.state.start_ms() + self.written.cast_signed() * 10,
            _ => self.state.start_ms() + self.written.cast_signed() / 10,
        }
    }

    /// Writes input that reaches every task and does not depend on the generated state.
    pub(super) fn write_first(&mut self, run: &mut Run<'_>) -> Result<()> {
        if self.state.workload != Workload::Metering {
            return advance(run, self.state.window_ms - 2 * HOUR_MS);
        }
        run.writer.transaction(|writer| {
            for number in 0..self.state.customers {
                run.generator
                    .subscribe(writer, &uuid_name("cus", number), number, METERING_START_MS)?;
            }
            Ok(())
        })?;
        self.write(run, Access::Uniform, FIRST_EVENTS)
    }

    /// Gives this many customers a row in the previous window.
    pub(super) fn fill_previous_window(&mut self, run: &mut Run<'_>, customers: u64) -> Result<()> {
        run.writer.transaction(|writer| {
            for customer in 0..customers {
                let (name, amount) = (uuid_name("cus", customer), self.random.u32(1..=100));
                let time_ms = self.state.window_ms - HOUR_MS + customer.cast_signed() / 10;
                writer.keyed(
                    &run.generator.input,
                    name.as_bytes(),
                    usage(&name, amount).as_bytes(),
                    time_ms,
                )?;
                let key = format!("{name}@{}", self.state.window_ms - WINDOW_MS);
                self.output
                    .add(Output::Stream, key.as_bytes(), Some(&i64::from(amount).to_be_bytes()));
            }
            Ok(())
        })
    }

    pub(super) fn write(&mut self, run: &mut Run<'_>, access: Access, records: u64) -> Result<()> {
        run.writer.transaction(|writer| {
            for _ in 0..records {
                let customer = access.choose(&mut self.random, self.state.customers);
                match self.state.workload {
                    Workload::Metering => self.write_event(writer, &run.generator.input, customer)?,
                    _ => self.write_usage(writer, &run.generator.input, customer)?,
                }
                self.written += 1;
            }
            run.generator.advance_second(writer, self.time_ms() + 1)
        })
    }

    fn write_usage(&mut self, writer: &mut Writer, topic: &str, customer: u64) -> Result<()> {
        let (name, amount) = (uuid_name("cus", customer), self.random.u32(1..=100));
        let (value, time_ms) = (usage(&name, amount), self.time_ms());
        if self.state.workload == Workload::Join {
            let joined = format!("{value}|{}", self.state.plan(customer));
            self.output
                .add(Output::Stream, name.as_bytes(), Some(joined.as_bytes()));
        } else {
            let row = self
                .aggregates
                .entry(customer)
                .or_insert_with(|| self.state.aggregate(customer));
            row.sum += i64::from(amount);
            row.last_ms = time_ms;
        }
        writer.keyed(topic, name.as_bytes(), value.as_bytes(), time_ms)
    }

    /// Writes a new event. 2 % are sent twice, and 0.1 % are followed by the retry of a generated id.
    fn write_event(&mut self, writer: &mut Writer, topic: &str, customer: u64) -> Result<()> {
        let time_ms = self.time_ms();
        let event = CloudEvent::random(&mut self.random, &uuid_name("cus", customer), time_ms);
        let meters = self.meters.entry((customer, time_ms / DAY_MS)).or_default();
        meters.input_tokens += u64::from(event.input_tokens);
        meters.output_tokens += u64::from(event.output_tokens);
        meters.requests += 1;
        let mut values = vec![event.to_json()?];
        if self.written.is_multiple_of(50) {
            values.push(event.to_json()?);
        }
        if self.written >= FIRST_EVENTS && self.written.is_multiple_of(1_000) {
            let retry = CloudEvent {
                time_ms,
                ..ids::known_event(self.random.u64(..self.state.rows))
            };
            values.push(retry.to_json()?);
        }
        for value in values {
            writer.send((topic, self.random.i32(0..PARTITIONS)), None, value.as_bytes(), time_ms)?;
        }
        Ok(())
    }

    /// Advances time past the input. That closes the previous window, or the billing period.
    pub(super) fn write_last(&self, run: &mut Run<'_>) -> Result<()> {
        let time_ms = match self.state.workload {
            Workload::Final => self.state.window_ms + GRACE_MS,
            Workload::Metering => (self.time_ms() / DAY_MS + 1) * DAY_MS + 2 * HOUR_MS,
            _ => self.time_ms() + 1,
        };
        advance(run, time_ms)
    }

    /// Fails unless the application has written the calculated results. Returns their number.
    pub(super) fn check(mut self, run: &Run<'_>) -> Result<u64> {
        let mut aggregates = Summary::default();
        for (customer, row) in &self.aggregates {
            let name = uuid_name("cus", *customer);
            let key = match self.state.workload {
                Workload::Final => self.state.window_key(name.as_bytes()),
                Workload::Session => format!("{name}@{}/{}", row.first_ms, row.last_ms).into_bytes(),
                _ => name.into_bytes(),
            };
            aggregates.add(Output::Table, &key, Some(&row.sum.to_be_bytes()));
        }
        for (&(customer, day), meters) in &self.meters {
            let start = Timestamp::from_millisecond(day * DAY_MS)?.to_string();
            let bill = json!({"customer": uuid_name("cus", customer), "start": start, "total": meters.total()});
            self.output.add(Output::Bills, &[], Some(bill.to_string().as_bytes()));
        }
        let compare = |topic: &str, output: Output, from_ms: i64, expected: Summary| -> Result<u64> {
            let (found, expected) = (Digest::read_since(topic, output, from_ms)?, expected.digest());
            ensure!(found == expected, "{topic} has {found:?} instead of {expected:?}");
            Ok(found.items)
        };
        match self.state.workload {
            Workload::Sum | Workload::Session => compare(&run.output, Output::Table, i64::MIN, aggregates),
            Workload::Join => compare(&run.output, Output::Stream, i64::MIN, self.output),
            Workload::Metering => compare(&run.output, Output::Bills, i64::MIN, self.output),
            Workload::Final => {
                // The large window is still open, so only the changelog shows its sums.
                let changelog = format!("{}-wsums-changelog", run.id);
                let open = compare(&changelog, Output::Table, self.state.start_ms(), aggregates)?;
                Ok(open + compare(&run.output, Output::Stream, i64::MIN, self.output)?)
            }
        }
    }
}

/// Advances time in more steps than `Run::wait_until_drained` would leave unprocessed.
fn advance(run: &mut Run<'_>, from_ms: i64) -> Result<()> {
    run.writer.transaction(|writer| {
        for step in 0..100 {
            run.generator.advance(writer, from_ms + step * 1_000)?;
        }
        Ok(())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skew_favours_few_customers() {
        let of_first_percent = |access: Access| {
            let mut random = Rng::with_seed(1);
            (0..10_000)
                .filter(|_| access.choose(&mut random, 20_000_000) < 200_000)
                .count()
        };
        assert!((50..150).contains(&of_first_percent(Access::Uniform)));
        assert!((7_000..7_500).contains(&of_first_percent(Access::Skewed)));
    }
}
