//! How bad a run is, drawn from its seed. Each run has only some of the kinds of faults, so that rare combinations are not
//! drowned by frequent ones.

use std::collections::BTreeMap;

use streams_core::runtime::StreamThreadExceptionResponse;

use super::disruption::Disruption;
use super::fatal_faults::FatalFault;
use super::fates::{Fate, REQUEST_FAULT_KINDS, RequestKind, possible};
use super::fault_sequences::FaultSequence;
use crate::Seeded;

/// How many faults there were, by kind.
pub type FaultCounts = BTreeMap<&'static str, u64>;

/// The faults of one run.
#[derive(Debug)]
pub(super) struct FaultProfile {
    pub(super) instances: usize,
    pub(super) threads: usize,
    pub(super) cache_bytes: usize,
    pub(super) commit_interval_ms: i64,
    pub(super) send_bytes: usize,
    pub(super) buffered_records: usize,
    pub(super) fetch_records: usize,
    /// The bytes of rows that a full restore buffers for each SST file.
    pub(super) file_bytes: usize,
    /// `commit.pipelined`.
    pub(super) pipelined: bool,
    /// The application's response to a thread failure.
    pub(super) answer: StreamThreadExceptionResponse,
    /// Until when things go wrong, ms of virtual time.
    pub(super) until_ms: i64,
    disruptions: Vec<Disruption>,
    /// Mean time between disruptions, ms.
    every_ms: u64,
    /// Faulty requests per 10,000.
    request_faults: u64,
    fates: [bool; REQUEST_FAULT_KINDS],
    /// Crashes per 10,000 effects.
    crashes: u64,
    /// Stalls per 10,000 effects.
    stalls: u64,
    /// Slow requests per 10,000.
    slow: u64,
    /// How long user code takes for a record, ms.
    user_ms: i64,
    /// Whether user code stays slow after the faults have ended.
    pub(super) stays_slow: bool,
    /// Failures per 10,000 calls of fallible user code.
    pub(super) user_faults: u64,
    /// The percentage of input records written in a transaction. A tenth as many are accompanied by an aborted record.
    pub(super) foreign: u64,
    /// Whether all inputs of a phase are available from its start.
    pub(super) at_once: bool,
    /// Whether a dead process's requests may arrive long after its death.
    pub(super) outlives: bool,
    /// Whether the group assigns tasks whose topics are still being created.
    pub(super) assigns_early: bool,
    /// The percentage of checks for pending markers that write some. With 0, markers are written immediately.
    pub(super) marker_pace: u64,
    /// A one-time fatal fault that the application must not silently survive.
    pub(super) calamity: Option<FatalFault>,
    /// A sequence of faults that rarely occurs by chance.
    pub(super) plot: Option<FaultSequence>,
    pub(super) zombie_next: bool,
    pub(super) counts: FaultCounts,
}

impl FaultProfile {
    /// Returns the profile of the reference run: no faults, one instance and one thread.
    pub(super) fn calm() -> Self {
        FaultProfile {
            instances: 1,
            threads: 1,
            cache_bytes: 0,
            commit_interval_ms: 100,
            send_bytes: 1 << 20,
            buffered_records: 1_000,
            fetch_records: 100,
            file_bytes: 1 << 20,
            pipelined: false,
            answer: StreamThreadExceptionResponse::ShutdownClient,
            until_ms: 0,
            disruptions: Vec::new(),
            every_ms: 0,
            request_faults: 0,
            fates: [false; REQUEST_FAULT_KINDS],
            crashes: 0,
            stalls: 0,
            slow: 0,
            user_ms: 0,
            stays_slow: false,
            user_faults: 0,
            foreign: 0,
            at_once: false,
            outlives: false,
            assigns_early: false,
            marker_pace: 0,
            calamity: None,
            plot: None,
            zombie_next: false,
            counts: FaultCounts::new(),
        }
    }

    /// Returns the faults of a seed.
    pub(super) fn draw(rng: &mut Seeded, may_cache: bool) -> Self {
        let mut disruptions: Vec<Disruption> = Disruption::ALL.into_iter().filter(|_| rng.below(3) > 0).collect();
        if disruptions.is_empty() {
            disruptions.push(Disruption::Crash);
        }
        let some = |rng: &mut Seeded, choices: &[u64]| {
            let at = usize::try_from(rng.below(choices.len() as u64)).unwrap_or(0);
            choices.get(at).copied().unwrap_or(0)
        };
        let size = |value: u64| usize::try_from(value).unwrap_or(1);
        let ms = |value: u64| i64::try_from(value).unwrap_or(0);
        let cache = some(rng, &[0, 0, 1, 300, 1 << 20]);
        // Few runs are long: deletions leave the changelogs only after a while.
        let long = rng.below(16) == 0;
        let until_ms = if long {
            150_000 + rng.below(200_000)
        } else {
            10_000 + rng.below(60_000)
        };
        let calamity = FatalFault::draw(rng);
        let mut profile = FaultProfile {
            instances: size(1 + rng.below(3)),
            threads: size(1 + rng.below(2)),
            cache_bytes: if may_cache { size(cache) } else { 0 },
            commit_interval_ms: ms(some(rng, &[20, 100, 100, 1_000])),
            send_bytes: size(some(rng, &[1, 50, 500, 1 << 20])),
            buffered_records: size(some(rng, &[1, 5, 1_000])),
            fetch_records: size(some(rng, &[1, 3, 10, 100])),
            file_bytes: size(some(rng, &[1, 300, 1_000, 1 << 20])),
            pipelined: rng.below(3) > 0,
            answer: if rng.below(3) > 0 {
                StreamThreadExceptionResponse::ReplaceThread
            } else {
                StreamThreadExceptionResponse::ShutdownClient
            },
            until_ms: ms(until_ms),
            disruptions,
            every_ms: if long {
                20_000
            } else {
                some(rng, &[1_500, 4_000, 10_000, 25_000])
            },
            request_faults: some(rng, &[0, 50, 300, 1_000, 2_500]),
            fates: std::array::from_fn(|_| rng.below(3) > 0),
            crashes: some(rng, &[0, 0, 10, 60, 200]),
            stalls: some(rng, &[0, 0, 20, 100]),
            slow: some(rng, &[0, 100, 1_000]),
            user_ms: ms(some(rng, &[0, 0, 0, 0, 0, 2, 40, 900, 6_000, 13_000])),
            // Explanations are waited for, and not for minutes in user code.
            stays_slow: rng.below(4) == 0 && calamity.is_none(),
            user_faults: some(rng, &[0, 30, 100, 400]),
            foreign: some(rng, &[0, 0, 20, 60]),
            at_once: false,
            outlives: rng.below(2) == 0,
            assigns_early: rng.below(3) == 0,
            marker_pace: some(rng, &[0, 100, 30, 4]),
            calamity,
            plot: FaultSequence::draw(rng),
            zombie_next: false,
            counts: FaultCounts::new(),
        };
        if let Some(plot) = profile.plot {
            plot.set(&mut profile, rng);
        }
        profile
    }

    /// Sets the mean time between disruptions, in ms.
    pub(super) fn disrupt_every(&mut self, ms: u64) {
        self.every_ms = ms;
    }

    /// Returns whether this run's faults are only meaningful while there is unprocessed input.
    pub(super) fn needs_work(&self) -> bool {
        self.plot.is_some() || self.calamity == Some(FatalFault::IdentityCopied)
    }

    pub(super) fn leave_out(&mut self, without: &[Disruption]) {
        self.disruptions.retain(|disruption| !without.contains(disruption));
        if self.disruptions.is_empty() {
            self.disruptions.push(Disruption::Crash);
        }
    }

    pub(super) fn leave_out_random_faults(&mut self) {
        self.disruptions.clear();
        (self.request_faults, self.crashes, self.stalls, self.slow) = (0, 0, 0, 0);
        (self.user_ms, self.user_faults) = (0, 0);
    }

    pub(super) fn only(&mut self, disruption: Disruption) {
        self.disruptions = vec![disruption];
    }

    /// Makes all inputs of a phase available from its start.
    pub(super) fn preload_inputs(&mut self) {
        self.at_once = true;
        self.foreign = 0;
    }

    pub(super) fn count(&mut self, what: &'static str) {
        *self.counts.entry(what).or_default() += 1;
    }

    /// Returns the next disruption and its time, or `None` once the faults have ended.
    pub(super) fn next_disruption(&mut self, rng: &mut Seeded, now_ms: i64) -> Option<(i64, Disruption)> {
        let most = self.disruptions.len() as u64;
        let chosen = usize::try_from(rng.below(most)).unwrap_or(0);
        let disruption = *self.disruptions.get(chosen)?;
        let at_ms = now_ms + 1 + i64::try_from(rng.below(self.every_ms * 2)).unwrap_or(0);
        (at_ms < self.until_ms).then_some((at_ms, disruption))
    }

    fn strikes(&self, rng: &mut Seeded, of_10_000: u64, now_ms: i64) -> bool {
        of_10_000 > 0 && now_ms < self.until_ms && rng.below(10_000) < of_10_000
    }

    /// Returns whether the process crashes here.
    pub(super) fn crashes_here(&mut self, rng: &mut Seeded, now_ms: i64) -> bool {
        let crashes = self.strikes(rng, self.crashes, now_ms);
        if crashes {
            self.count("crash at an effect");
        }
        crashes
    }

    /// Returns how long the thread stalls here, if it does.
    pub(super) fn stalls_here(&mut self, rng: &mut Seeded, now_ms: i64) -> Option<i64> {
        if !self.strikes(rng, self.stalls, now_ms) {
            return None;
        }
        self.count("stall between effects");
        Some(zombie_ms(rng))
    }

    /// Returns whether the cluster currently fails to describe its topics.
    pub(super) fn topics_unknown(&mut self, rng: &mut Seeded, now_ms: i64) -> bool {
        let unknown = self.strikes(rng, self.request_faults, now_ms);
        if unknown {
            self.count("topics not described");
        }
        unknown
    }

    /// Returns whether an entire consumer fails.
    pub(super) fn fetch_fails(&mut self, rng: &mut Seeded, now_ms: i64) -> bool {
        let fails = self.strikes(rng, self.request_faults / 10, now_ms);
        if fails {
            self.count("restore consumer failed");
        }
        fails
    }

    /// Returns how long user code takes for each record.
    pub(super) fn record_ms(&self, now_ms: i64) -> i64 {
        if now_ms >= self.until_ms && !self.stays_slow {
            0
        } else {
            self.user_ms
        }
    }

    /// Returns the one-way latency of a request.
    pub(super) fn latency_ms(&mut self, rng: &mut Seeded, now_ms: i64) -> i64 {
        if self.strikes(rng, self.slow, now_ms) {
            self.count("slow request");
            return i64::try_from(rng.below(900)).unwrap_or(0);
        }
        i64::try_from(rng.below(4)).unwrap_or(0)
    }

    /// Returns the outcome of a request.
    pub(super) fn fate(&mut self, rng: &mut Seeded, kind: RequestKind, now_ms: i64) -> Fate {
        if !self.strikes(rng, self.request_faults, now_ms) {
            return Fate::Served;
        }
        let possible = possible(kind);
        let chosen = usize::try_from(rng.below(possible.len() as u64)).unwrap_or(0);
        let (group, fate) = possible.get(chosen).copied().unwrap_or((0, Fate::Served));
        if !self.fates.get(group).copied().unwrap_or(false) {
            return Fate::Served;
        }
        self.count(fate.name());
        fate
    }
}

/// Returns a pause, ranging from a hiccup to longer than any timeout.
pub(super) fn zombie_ms(rng: &mut Seeded) -> i64 {
    let most = [50, 1_000, 9_000, 16_000, 40_000];
    let most = most
        .get(usize::try_from(rng.below(5)).unwrap_or(0))
        .copied()
        .unwrap_or(50);
    1 + i64::try_from(rng.below(most)).unwrap_or(0)
}
