//! Calls to other systems, which respond out of order, fail, time out and pause the input.

use std::collections::BTreeMap;
use std::task::Poll;

use streams_dsl::ProcessingGuarantee;
use streams_dsl::prelude::*;
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Simulation, UserFaults};

use super::{Entry, Outbox, built, in_arrival_order, records, some};

/// The topologies in this file.
pub(super) const ALL: [Entry; 3] = [
    Entry {
        name: "calls",
        share: 2,
        make: calls,
    },
    Entry {
        name: "calls-behind-state",
        share: 1,
        make: behind_state,
    },
    Entry {
        name: "calls-without-transactions",
        share: 2,
        make: without_transactions,
    },
];

/// Completes after this many polls, that is, turns of its task.
fn after<T: Unpin>(mut polls: usize, answer: T) -> impl Future<Output = T> {
    let mut answer = Some(answer);
    std::future::poll_fn(move |_| {
        polls = polls.saturating_sub(1);
        answer.take_if(|_| polls == 0).map_or(Poll::Pending, Poll::Ready)
    })
}

/// Eventually returns the value in upper case. The last attempt completes immediately, because a stalled thread can
/// make any other attempt time out.
fn call_service(stream: &KStream<String, String>, name: &str, faults: &UserFaults) -> KStream<String, String> {
    let calls = AsyncCalls::named(name)
        .concurrency(3)
        .look_ahead(8)
        .timeout(400 * MILLISECOND);
    let faults = faults.clone();
    stream.map_async(calls.retries([50 * MILLISECOND; 2]), move |_, value, attempt| {
        let luck: usize = value.bytes().map(usize::from).sum();
        let answer: Result<String, BoxError> = Ok(value.to_uppercase());
        match (attempt.number, luck % 8) {
            _ if faults.may_fail().is_err() => after(0, Err(PauseInput::new(2 * SECOND, "open").into())),
            (1, 0) => after(usize::MAX, answer),
            (1, 1) => after(3, Err("busy".into())),
            (3, _) => after(0, answer),
            _ => after(luck % 11, answer),
        }
    })
}

fn text(bytes: Option<&Vec<u8>>) -> String {
    String::from_utf8_lossy(bytes.expect("no null")).into_owned()
}

/// A call directly after the source, with state in a sibling branch and downstream, followed by a lookup.
fn calls(rng: &mut Seeded) -> Simulation {
    let faults = UserFaults::default();
    let topology = built(|b| {
        let stream = b.stream::<String, String>("in");
        stream.group_by_key().count("beside").to_stream().to("counts");
        let asked = call_service(&stream, "ask", &faults);
        let windows = asked
            .group_by_key()
            .windowed_by(TimeWindows::of(2 * SECOND).grace(SECOND));
        windows.count("below").to_stream().to("windows");
        let rows = Lookups::from(AsyncCalls::named("rows").timeout(365 * DAY)).cache(2, SECOND);
        let fetch = |key: String| after(4, Ok::<_, BoxError>(Some(key)));
        asked
            .lookup_join(
                rows,
                |key, _| key.clone(),
                fetch,
                |_, value, row| format!("{value}+{row}"),
            )
            .to("out");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 8_000);
    let joined = inputs.iter().map(|input| {
        let (key, value) = (text(input.key.as_ref()), text(input.value.as_ref()));
        InputRecord::new(
            "out",
            key.clone(),
            format!("{}+{key}", value.to_uppercase()),
            input.timestamp_ms,
        )
    });
    let joined = joined.collect();
    Simulation::new(in_arrival_order(topology), vec![inputs])
        .compare(Compare::Exact)
        .expect(joined)
        .user_faults(&faults)
}

/// Fed by a punctuation, and by the flushes of a cache.
fn behind_state(rng: &mut Seeded) -> Simulation {
    let faults = UserFaults::default();
    let topology = built(|b| {
        b.add_state_store(Stores::key_value::<String, String>("waiting"));
        let punctuated = b
            .stream::<String, String>("in")
            .process_with(|| Outbox, Connect::stores(["waiting"]));
        let counts = call_service(&punctuated, "first", &faults)
            .group_by_key()
            .count("counts")
            .to_stream();
        call_service(
            &counts.map_values(|_, count| format!("n{}", count.unwrap_or(0))),
            "second",
            &faults,
        )
        .to("out");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 0);
    let mut counts: BTreeMap<String, i64> = BTreeMap::new();
    for input in &inputs {
        *counts.entry(text(input.key.as_ref())).or_default() += 1;
    }
    let counts = counts
        .into_iter()
        .map(|(key, count)| InputRecord::new("out", key, format!("N{count}"), 0));
    Simulation::new(topology, vec![inputs])
        .settle_ms(2_500)
        .expect(counts.collect())
        .user_faults(&faults)
}

/// Each weaker guarantee either loses nothing or duplicates nothing, and does neither when tasks only migrate.
fn without_transactions(rng: &mut Seeded) -> Simulation {
    let faults = UserFaults::default();
    let topology = built(|b| {
        call_service(&call_service(&b.stream("in"), "first", &faults), "second", &faults).to("out");
    });
    let guarantee = match rng.below(2) {
        0 => ProcessingGuarantee::AtLeastOnce,
        _ => ProcessingGuarantee::AtMostOnce,
    };
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 0);
    Simulation::new(topology, vec![inputs])
        .guarantee(guarantee)
        .compare(Compare::AnyOrder)
        .user_faults(&faults)
}
