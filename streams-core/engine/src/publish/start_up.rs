//! The durations of a thread's startup phases.

use ::metrics::Gauge;

use super::thread::MS;
use super::{Labels, float};
use crate::metrics::table;

/// A part of a thread's start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// Until the group gave tasks.
    Join,
    /// From then until all tasks were running.
    Restore,
    /// From then until a record was processed.
    FirstRecord,
}

/// The end times of a thread's startup phases, in nanoseconds of its clock.
pub(super) struct StartUp {
    labels: Labels,
    began_ns: u64,
    next: Option<Phase>,
    initialized: bool,
    pub(super) told: Vec<(Gauge, f64)>,
}

impl StartUp {
    pub(super) fn new(labels: &Labels, now_ns: u64) -> Self {
        StartUp {
            labels: labels.clone(),
            began_ns: now_ns,
            next: Some(Phase::Join),
            initialized: false,
            told: Vec::new(),
        }
    }

    /// Transactions were initialized; only the first time counts as startup.
    pub(super) fn initialized(&mut self, took_ns: u64) {
        if !std::mem::replace(&mut self.initialized, true) {
            self.report_phase("init", took_ns);
        }
    }

    fn report_phase(&mut self, phase: &str, took_ns: u64) {
        tracing::info!(
            phase,
            took_ms = took_ns / 1_000_000,
            "stream thread startup phase finished"
        );
        let gauge = self.labels.and("phase", phase).gauge(&table::STARTUP_LATENCY);
        self.told.push((gauge, float(took_ns) * MS));
    }

    /// Ends the phase now, if it is the current one.
    pub(super) fn ended(&mut self, phase: Phase, now_ns: u64) {
        if self.next != Some(phase) {
            return;
        }
        let (name, next) = match phase {
            Phase::Join => ("join", Some(Phase::Restore)),
            Phase::Restore => ("restore", Some(Phase::FirstRecord)),
            Phase::FirstRecord => ("first-record", None),
        };
        self.report_phase(name, now_ns.saturating_sub(self.began_ns));
        (self.began_ns, self.next) = (now_ns, next);
    }
}
