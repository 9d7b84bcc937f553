//! The input of the topologies in log-time order: senders that batch, lag, stop, retry and have wrong clocks.
#![allow(
    clippy::indexing_slicing,
    reason = "indexes are drawn below the lengths of constant arrays"
)]

use std::time::{Duration, UNIX_EPOCH};

use streams_dsl::prelude::*;
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, InputRecord, Simulation};

use super::ordered::with_config;

pub(super) const HOUR_MS: i64 = 3_600_000;
/// 2026-01-01, which begins while the senders are active.
pub(super) const MIDNIGHT_MS: i64 = 1_767_225_600_000;
pub(super) const START_MS: i64 = MIDNIGHT_MS - 20_000;
/// `max.time.ahead.ms`. An instance's clock can be off by more.
pub(super) const AHEAD_MS: i64 = 10_000;
/// How long the senders are active.
pub(super) const ACTIVE_MS: u64 = 36_000;
/// A value that is neither a string nor JSON.
const UNREADABLE: [u8; 1] = [0xFF];

/// The time settings of a run.
#[derive(Clone, Copy)]
pub(super) struct Times {
    delay_ms: i64,
    /// 0 without history.
    pub(super) cutover_ms: i64,
}

/// One attempt to write an event.
#[derive(Clone)]
pub(super) struct Sent {
    pub(super) written_ms: i64,
    pub(super) event_ms: i64,
    /// The same in each attempt.
    pub(super) number: u64,
    is_readable: bool,
}

impl Sent {
    pub(super) fn record(&self, topic: &str, key: String, value: String) -> InputRecord {
        match self.is_readable {
            true => InputRecord::new(topic, key, value, self.written_ms),
            false => InputRecord::new(topic, key, UNREADABLE, self.written_ms),
        }
    }
}

pub(super) fn below(rng: &mut Seeded, ms: u64) -> i64 {
    rng.below(ms) as i64
}

impl Times {
    /// Half of the runs have history. Their cut-over is before or after the start.
    pub(super) fn draw(rng: &mut Seeded) -> Self {
        Times {
            delay_ms: [1_000, 1_000, 200][rng.below(3) as usize],
            cutover_ms: [0, 0, START_MS - 1_000, START_MS + 8_000][rng.below(4) as usize],
        }
    }

    /// Returns when the senders begin. No leader's clock is before the cut-over by then.
    pub(super) fn live_from_ms(self) -> i64 {
        match self.cutover_ms {
            0 => START_MS - 4_000,
            cutover_ms => cutover_ms.max(START_MS) + self.delay_ms + 1,
        }
    }

    /// Returns about `count` events of three senders, after the history if there is any.
    pub(super) fn traffic(self, rng: &mut Seeded, count: u64) -> Vec<Sent> {
        let (mut sent, from_ms) = (Vec::new(), self.live_from_ms());
        let kinds = [(); 3].map(|()| rng.below(8));
        let imported = if self.cutover_ms > 0 { count / 3 } else { 0 };
        for number in 0..count {
            let time_ms = from_ms + below(rng, ACTIVE_MS);
            let (written_ms, event_ms) = match kinds[rng.below(3) as usize] {
                // The import is roughly sorted, and its end can be after the cut-over.
                _ if number < imported => {
                    let event_ms = START_MS - 20_000 + (24_000 * (number + 1) / imported) as i64;
                    (START_MS - 2_000, event_ms - below(rng, 6_000))
                }
                0 => (time_ms + below(rng, 50), time_ms),
                // An agent that sends every six seconds.
                1 => (time_ms + 6_000 - time_ms % 6_000, time_ms),
                2 => (time_ms, time_ms - below(rng, 8_000)),
                3 => (time_ms, time_ms - HOUR_MS * (1 + below(rng, 3))),
                // A connector that is down at first.
                4 => (time_ms.max(from_ms + 20_000), time_ms),
                // A sender that stops.
                5 if time_ms > from_ms + 10_000 => continue,
                5 => (time_ms, time_ms),
                6 => (time_ms, time_ms + below(rng, 2 * AHEAD_MS as u64)),
                _ => (time_ms, time_ms + HOUR_MS / 3),
            };
            let first = Sent {
                written_ms,
                event_ms,
                number,
                is_readable: rng.below(12) > 0,
            };
            let retry = (number >= imported && rng.below(6) == 0).then(|| Sent {
                written_ms: written_ms + below(rng, 6_000),
                ..first.clone()
            });
            sent.extend([first].into_iter().chain(retry));
        }
        sent.sort_by_key(|sent| sent.written_ms);
        sent
    }

    /// Returns a simulation in which each key must get the records of the replay, and all work must be punctual.
    pub(super) fn simulation(self, rng: &mut Seeded, topology: Topology, inputs: Vec<InputRecord>) -> Simulation {
        let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::LogTime);
        let config = config.max_input_delay_ms(self.delay_ms).max_time_ahead_ms(AHEAD_MS);
        let config = match self.cutover_ms {
            0 => config,
            cutover_ms => config.log_time_cutover(UNIX_EPOCH + Duration::from_millis(cutover_ms as u64)),
        };
        with_config(rng, topology, inputs, &config)
            .start_ms(START_MS)
            .settle_ms(24_000)
            .live_within_ms(1_000)
            .compare(Compare::Exact)
    }
}
