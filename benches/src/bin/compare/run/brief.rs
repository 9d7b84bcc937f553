//! Measures backlogs that take only tens of milliseconds.

use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use streams_core::TopicPartition;

use super::Run;
use crate::process::{PATIENCE, Process};

/// An application that uses more of a core than this is working.
const BUSY_LOAD: f64 = 0.2;

impl Run<'_> {
    /// Uses a process that is already running. [`Self::take_process`] keeps it from being killed with the run.
    pub(crate) fn use_process(&mut self, process: Process) {
        self.process = Some(process);
    }

    pub(crate) fn take_process(&mut self) -> Option<Process> {
        self.process.take()
    }

    /// Gives the application a backlog, and returns its CPU µs per record, up to the last moment at which it worked.
    pub(crate) fn cpu_us_of(&mut self, records: u64) -> Result<f64> {
        self.writer
            .write_uncommitted(|writer| self.generator.next(writer, records))?;
        let before_s = self.process()?.exact_cpu_s()?;
        self.writer.commit()?;
        Ok((self.settle()? - before_s) * 1e6 / records as f64)
    }

    /// Waits until the application has committed its input and is idle. Returns its CPU time when it last worked.
    pub(crate) fn settle(&mut self) -> Result<f64> {
        let watched = self.watched()?;
        // A watermark passes a repartition topic only with a later commit or poll.
        let has_stages = watched
            .written
            .iter()
            .any(|at| at.topic.ends_with("-repartition") || at.topic.ends_with("-topic"));
        let quiet = Duration::from_millis(if has_stages { 400 } else { 200 });
        let (mut progress, mut cpu_s) = (None, self.process()?.exact_cpu_s()?);
        let (mut sampled, mut worked_s) = (Instant::now(), cpu_s);
        let (mut progressed, mut worked) = (sampled, sampled);
        loop {
            thread::sleep(Duration::from_millis(25));
            self.process()?.check_alive()?;
            let committed = self.committed(&watched.consumed)?;
            let new_progress = Some(committed + self.ends(&watched.written)?);
            let (now, new_cpu_s) = (Instant::now(), self.process()?.exact_cpu_s()?);
            if new_progress != progress {
                progressed = now;
            }
            if progressed == now || new_cpu_s - cpu_s > BUSY_LOAD * (now - sampled).as_secs_f64() {
                (worked, worked_s) = (now, new_cpu_s);
            }
            (progress, cpu_s, sampled) = (new_progress, new_cpu_s, now);
            if now - worked >= quiet {
                // Transaction markers and records that wait for a watermark remain.
                let lag = self.ends(&watched.consumed)? - committed;
                if lag <= 16 * i64::try_from(watched.consumed.len())? {
                    return Ok(worked_s);
                }
                ensure!(now - progressed < PATIENCE, "{} is stuck with a lag of {lag}", self.id);
            }
            ensure!(now - progressed < 2 * PATIENCE, "{} does not become idle", self.id);
        }
    }

    /// Returns whether nothing was ever written to a topic with one partition.
    pub(crate) fn is_empty(&self, topic: &str) -> Result<bool> {
        Ok(self.ends(&[TopicPartition::new(topic, 0)])? == 0)
    }
}
