//! An application under `processing.order=event_time`, for the chaos run. Each result depends on the order of its records.

use streams_dsl::prelude::*;

use super::Client;

/// The input topic. Its values are numbers.
pub const INPUT: &str = "ordered-in";
/// The output topic, with the final result of each key and window as `key@start`.
pub const OUTPUT: &str = "ordered-out";
/// The size of a window in milliseconds. There is no grace period.
pub const WINDOW_MS: u32 = 600_000;
/// The producer of the input is cut off at times, so no partition may count as idle.
pub const NO_IDLENESS: (&str, &str) = ("max.input.delay.ms", "9223372036854775807");

/// Returns the key by which a value is aggregated.
#[must_use]
pub fn key_of(value: i64) -> String {
    format!("k{}", value % 13)
}

/// Adds a value to a checksum that depends on the order.
#[must_use]
pub fn chain(checksum: i64, value: i64) -> i64 {
    checksum.wrapping_mul(31).wrapping_add(value)
}

/// Builds the topology.
///
/// # Errors
/// Fails only if the DSL has a bug.
pub fn topology() -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let spread = builder
        .stream::<String, i64>(INPUT)
        .select_key(|_, value| (value % 101).to_string())
        .repartition();
    let windows = spread
        .group_by(|_, value| key_of(*value))
        .windowed_by(TimeWindows::of(WINDOW_MS * MILLISECOND).grace(Duration::ZERO));
    let checksums = windows.emit_strategy(EmitStrategy::OnWindowClose).aggregate(
        || 0,
        |_, value, sum| chain(sum, *value),
        "checksums",
    );
    checksums
        .to_stream()
        .select_key(|key, _| format!("{}@{}", key.key, key.window.start_ms))
        .to(OUTPUT);
    builder.build()
}

pub(crate) fn system_client() -> Result<Client, TopologyError> {
    Ok(Client {
        id: "ordered",
        topology: topology()?,
        settings: vec![("processing.order", "event_time"), NO_IDLENESS],
    })
}
