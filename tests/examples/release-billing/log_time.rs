//! The metering service as a billing service in log-time order. The release and the current code both compile this file.
//!
//! The input's timestamps count as its log time. They are in 2025 and every subscription ends, so the output does not depend
//! on the date of the run.

use serde_json::json;
use streams_app::App;
use streams_billing::Billing;
use streams_core::murmur2::partition_for_key;
use streams_dsl::ProcessingOrder;
use streams_metering::{Metering, Time};
use streams_testkit::{ChildApp, RunningApp};

use super::service::{self, APRIL, FEBRUARY, Input, MARCH, Outputs, PARTITIONS, REPARTITION_TOPICS, Service, time_ms};

/// The records of January are history.
pub(crate) const CUTOVER_MS: i64 = time_ms(FEBRUARY, 0);
/// When the customer `c0` sends an event of January, which is final. The fixture's ledger stops two seconds later.
const LATE_EVENT_MS: i64 = time_ms(MARCH, 30) - 2_000;
/// When the correction for that event is due.
const CORRECTION_MS: i64 = LATE_EVENT_MS + 5_000;
/// All periods are final by then, and all pending usage is rejected.
const END_MS: i64 = time_ms(APRIL + 60, 0);

pub(crate) fn app(upgrade: fn(Metering) -> Metering) -> App {
    let app = service::app(upgrade).defaults(|config| config.processing_order(ProcessingOrder::LogTime));
    app.extend::<Billing>()
}

/// Adds the setting that only the first start needs.
pub(crate) fn with_cutover(program: ChildApp) -> ChildApp {
    program.env("STREAMS_LOG_TIME_CUTOVER", Time(CUTOVER_MS).to_string())
}

/// Sets `LogAppendTime` on the inputs, as a new service requires from 0.2.0. The records in them keep their timestamps.
pub(crate) fn stamp_later_input(service: &Service<'_>) {
    let (topics, configs) = (service.kafka.topics(), [("message.timestamp.type", "LogAppendTime")]);
    for name in ["usage", "accounts"] {
        topics.replace_configs(&service.topic(name), &configs).unwrap();
    }
}

/// Returns an event of the customer `c0`.
pub(crate) fn usage(id: &str, event_ms: i64, written_ms: i64, tokens: i64) -> Input {
    Input {
        topic: "usage",
        partition: 0,
        time_ms: written_ms,
        key: "c0".to_owned(),
        value: json!({
            "specversion": "1.0", "source": "batch", "id": id, "type": "completion", "subject": "c0",
            "time": Time(event_ms), "data": {"model": "large", "tokens": tokens},
        }),
    }
}

/// Returns the metering service's input, with the late event, two bursts and the end of every subscription.
pub(crate) fn input(customers: i64) -> Vec<Input> {
    let mut input = service::input(customers);
    input.push(usage("forgotten", time_ms(FEBRUARY - 1, 0), LATE_EVENT_MS, 700));
    // At the kill, the first burst waits in the second repartition topic, and the other in the first. Each fills several packs.
    for day in [MARCH, MARCH + 4] {
        let times = (100..600).map(|minute| time_ms(day, minute));
        input.extend(times.map(|time_ms| usage(&time_ms.to_string(), time_ms, time_ms, 1)));
    }
    // This command lets one deduplicating task pass the first burst, while the other holds the ledger back.
    input.push(Input {
        topic: "accounts",
        partition: 1,
        time_ms: time_ms(MARCH, 600),
        key: "c0".to_owned(),
        value: json!({"customer": "c0", "action": "grant", "id": "goodwill", "amount": "5"}),
    });
    // The fourth of every six customers has cancelled already, and the sixth has no subscription.
    for number in (0..customers).filter(|number| ![3, 5].contains(&(number % 6))) {
        let customer = format!("c{number}");
        input.push(Input {
            topic: "accounts",
            partition: partition_for_key(customer.as_bytes(), PARTITIONS),
            time_ms: time_ms(APRIL, 0),
            value: json!({"customer": customer, "action": "cancel", "at": Time(time_ms(APRIL + 10, 0))}),
            key: customer,
        });
    }
    input.sort_by_key(|input| input.time_ms);
    input
}

/// Returns whether the timer for the late event's correction is committed and has not fired.
pub(crate) fn has_waiting_correction(service: &Service<'_>) -> streams_testkit::Result<bool> {
    // The key is the clock, the time, the timer's id and the customer.
    let key = [&CORRECTION_MS.to_be_bytes()[..], &1_i64.to_be_bytes(), b"c0"].concat();
    let timers = service.kafka.collect(&service.topic("metering-timers-changelog"))?;
    let mut changes = timers
        .iter()
        .filter(|timer| timer.key.as_ref().unwrap().ends_with(&key));
    Ok(changes.next_back().is_some_and(|timer| timer.value.is_some()))
}

/// Returns whether each repartition topic has a pack that is partly processed, and a pack that no task has started.
pub(crate) fn has_waiting_packs(service: &Service<'_>) -> streams_testkit::Result<bool> {
    for name in REPARTITION_TOPICS {
        let (records, mut has_partial, mut has_whole) = (service.kafka.collect(&service.topic(name))?, false, false);
        for (partition, (offset, metadata)) in (0..).zip(service.committed(name)) {
            let Some(last) = metadata.processed(offset).map(|processed| processed.last) else {
                return Ok(false);
            };
            let mut later = records
                .iter()
                .filter(|it| it.partition == partition && it.offset > last.offset);
            has_partial |= last.is_packed() && last.offset >= offset;
            has_whole |= later.any(|record| record.header("__streams.time") == Some(&[2]));
        }
        if !(has_partial && has_whole) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Waits until the clock has fired every timer that emits something.
pub(crate) fn wait_for_timers(service: &Service<'_>, app: &mut RunningApp) {
    let [by_id, by_customer] = REPARTITION_TOPICS;
    service.wait(app, || {
        if service.backlog(&["usage", "accounts", by_id, by_customer])? > 0 {
            return Ok(false);
        }
        let mut ledgers = service.committed(by_customer).into_iter();
        Ok(ledgers.all(|(_, metadata)| metadata.progress().is_some_and(|progress| progress.timer_ms > END_MS)))
    });
}

/// Waits for the end of the output, stops the program and returns all output.
pub(crate) fn finish(service: &Service<'_>, app: &mut RunningApp) -> Outputs {
    wait_for_timers(service, app);
    service.finish(app)
}
