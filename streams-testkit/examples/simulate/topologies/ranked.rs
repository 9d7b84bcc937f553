//! Distinct counts in a zone per key, the top rows of a table, and sums in two phases, in event-time order.

use streams_dsl::prelude::*;
use streams_dsl::{Zoned, ZonedWindows};
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, Simulation};

use super::{Entry, built, ordered, records, some};

pub(super) const ALL: [Entry; 2] = [
    Entry {
        name: "ordered-ranks",
        share: 2,
        make: ranks,
    },
    Entry {
        name: "ordered-spread",
        share: 1,
        make: spread,
    },
];

/// The parts are cached and depend on offsets, so only the last count of each key is the same in every run.
fn spread(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let counts = b
            .stream::<String, String>("in")
            .group_by_key()
            .spread_over(3)
            .count("counts");
        counts
            .to_stream()
            .map_values(|_, count| format!("{count:?}"))
            .to("counts");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 2_000);
    let simulation = ordered::ordered(rng, topology, inputs).compare(Compare::ByLaw);
    simulation.compare_topic("counts", Compare::Latest)
}

fn ranks(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let stream = b.stream::<String, String>("in");
        let zoned = |key: &String, value: &String| {
            let zone = format!("+23:5{}", 7 + value.bytes().last().unwrap_or(0) % 3);
            Zoned::new(key.clone(), zone.parse().expect("a valid offset"))
        };
        let item = |value: &String| i64::from(value.bytes().last().unwrap_or(0));
        let days = stream
            .group_by(zoned)
            .windowed_by(ZonedWindows::days().grace(Duration::ZERO));
        let days = days.emit_strategy(EmitStrategy::OnWindowClose);
        let counts = days.count_distinct(move |_, value| item(value), "daily").to_stream();
        counts
            .map(|key, count| (format!("{key:?}"), format!("{count:?}")))
            .to("daily");
        days.collect(|_, values| values.collect::<String>(), "lists")
            .select_key(|key, _| format!("{key:?}"))
            .to("lists");

        let counts = stream
            .group_by_key()
            .count_distinct(move |_, value| item(value), "distinct");
        let top = counts
            .group_by(|_, count| ("all".to_owned(), *count))
            .top_n(2, |count| (*count, ()), "top");
        top.to_stream().map_values(|_, top| format!("{top:?}")).to("top");
    });
    let count = some(rng);
    let mut inputs = records(rng, "in", count, 0, 2_000);
    // The zones' first days end one, two and three minutes after the epoch.
    inputs.iter_mut().for_each(|record| record.timestamp_ms *= 25);
    ordered::ordered(rng, topology, inputs)
        .at_once()
        .compare(Compare::Latest)
}
