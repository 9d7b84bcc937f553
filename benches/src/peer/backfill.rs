//! `peer backfill APP IN OUT`: what the order of event time costs a run with an end.

use std::time::{Duration, Instant};

use anyhow::ensure;
use streams_dsl::{Grouped, KafkaStreams, RunUntil, StreamsBuilder, TimeWindows};

/// Counts the input behind a repartition topic twice: in all, for which no order is kept, and by the minute without grace, for which one
/// record out of order at the end of a minute is one too many.
#[allow(clippy::disallowed_methods, reason = "a benchmark measures time")]
pub(super) fn measure(app: &str, input: &str, output: &str) -> anyhow::Result<()> {
    for (name, has_windows) in [("any-order", false), ("in-order", true)] {
        let builder = StreamsBuilder::new();
        let stream = builder.stream::<String, String>(input);
        let grouped = stream.group_by_with(
            |key, _| key.chars().rev().take(3).collect::<String>(),
            Grouped::named("by-end"),
        );
        match has_windows {
            true => grouped
                .windowed_by(TimeWindows::of(Duration::from_secs(60)).grace(Duration::ZERO))
                .count("counts")
                .to_stream()
                .to(output),
            false => grouped.count("counts").to_stream().to(output),
        };
        let streams = KafkaStreams::new(builder.build()?, super::config(&format!("{app}-{name}"), "1")?)?;
        let began = Instant::now();
        let done = streams.run_until(RunUntil::now())?;
        let (records, took) = (done.ends.values().sum::<i64>(), began.elapsed());
        let rate = u128::try_from(records)? * 1_000 / took.as_millis().max(1);
        println!(
            "backfill {name}: records={records} total_s={:.1} rate={rate}/s",
            took.as_secs_f64()
        );
        ensure!(done.dropped.is_empty(), "records were dropped: {:?}", done.dropped);
    }
    Ok(())
}
