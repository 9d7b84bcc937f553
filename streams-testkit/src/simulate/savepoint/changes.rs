//! What can change between a savepoint and its restore. The restore must then stop and name the cause, or give exact results.
//! After a stop, the operator removes the cause, so that every run is compared in the end.

use std::sync::Arc;

use streams_core::TopicPartition;
use streams_core::savepoint::{RestoreOptions, RestoreReport, RiskKind, SavepointError, rewrite_index};
use streams_core::test_driver::LogRecord;

use super::{Recovery, Saved};
use crate::simulate::scenario::APPLICATION_ID;
use crate::simulate::world::World;

/// The cluster and the flags of a restore.
#[derive(Clone)]
pub(super) struct Attempt {
    pub(super) recovery: Recovery,
    pub(super) options: RestoreOptions,
    /// An input with `cleanup.policy=compact`.
    pub(super) compacted: Option<Arc<str>>,
}

/// Restores the savepoint of the old world in the new one.
pub(super) struct Operator<'o, 's> {
    pub(super) old: &'o World<'s>,
    pub(super) new: &'o mut World<'s>,
    pub(super) saved: &'o Saved,
    pub(super) attempt: Attempt,
}

impl Operator<'_, '_> {
    /// With `keeps_inputs`, an oracle needs all input records.
    pub(super) fn run(&mut self, keeps_inputs: bool) -> Result<(), String> {
        match self.new.rng.below(6) {
            0 | 1 if !self.old.scenario.plan.global.is_empty() => self.change_global_table(),
            0 | 1 if !keeps_inputs => self.compact_input(),
            2 => self.rename_input(),
            3 => self.upgrade(),
            _ => self.restore().map(drop),
        }
    }

    /// Restores without accepting a risk, unless the inputs themselves have changed a global table during the save.
    fn restore(&mut self) -> Result<RestoreReport, String> {
        if self.old.global_records() != self.saved.global_records {
            self.attempt.options.accepted.insert(RiskKind::ChangedGlobalTable);
        }
        let mut restored = self.new.restore_savepoint(self.saved, &self.attempt);
        let is_ambiguous = restored
            .as_ref()
            .is_err_and(|error| error.to_string().contains("ambiguous"));
        if is_ambiguous && self.old.may_be_ambiguous() {
            self.new.profile.count("ambiguous position in a mirror");
            self.copy_inputs(Recovery::SameInputs);
            restored = self.new.restore_savepoint(self.saved, &self.attempt);
        }
        restored.map_err(|error| format!("the restore fails: {error}"))
    }

    fn copy_inputs(&mut self, recovery: Recovery) {
        self.attempt.recovery = recovery;
        self.old.hand_over_inputs(self.new, recovery);
    }

    fn expect_stop(&mut self, cause: &str, count: &'static str) -> Result<(), String> {
        self.new.profile.count(count);
        match self.new.restore_savepoint(self.saved, &self.attempt) {
            Err(SavepointError::Refused(text)) if text.contains(cause) => Ok(()),
            other => Err(format!("the restore does not stop with `{cause}`: {:?}", other.err())),
        }
    }

    fn some_input(&mut self) -> Result<Arc<str>, String> {
        let scenario = self.old.scenario;
        let inputs = Vec::from_iter(scenario.sources.iter().filter(|topic| scenario.is_input(topic)));
        let chosen = inputs.get(self.new.rng.below(inputs.len() as u64) as usize);
        Ok(Arc::clone(chosen.ok_or("the topology has no input")?))
    }

    fn compact_input(&mut self) -> Result<(), String> {
        if self.new.rng.below(2) == 0 {
            self.copy_inputs(Recovery::SameInputs);
        }
        let (topic, mut removed) = (self.some_input()?, 0);
        for at in self.old.all_partitions().iter().filter(|at| at.topic == topic) {
            let Some(log) = self.new.broker.log_mut(at) else {
                continue;
            };
            let below = self.new.rng.below(2 * log.high_watermark().unsigned_abs() + 1);
            removed += log.compact(below as i64, true);
        }
        self.attempt.compacted = Some(topic);
        if removed > 0 {
            let Err(error) = self.new.restore_savepoint(self.saved, &self.attempt) else {
                self.new.profile.count("restored: harmless compaction");
                return Ok(());
            };
            self.new.profile.count(match error.to_string() {
                text if text.contains("--accept compacted-input") => "restore stopped: compacted input",
                text if text.contains("no longer has its rows") => "restore stopped: compacted source table",
                text if text.contains("--offset") => "restore stopped: no position in a compacted mirror",
                text => return Err(format!("the restore fails after compaction: {text}")),
            });
            self.copy_inputs(self.attempt.recovery);
        }
        self.restore().map(drop)
    }

    fn change_global_table(&mut self) -> Result<(), String> {
        for global in &self.old.scenario.plan.global {
            let at = TopicPartition::new(&*global.topic, 0);
            let log = self.new.broker.log_mut(&at).ok_or("a global topic is missing")?;
            let key = log.read_committed(0, 1).0.pop().and_then(|row| row.key);
            let record = LogRecord {
                offset: 0,
                timestamp_ms: 0,
                key: key.or(Some(b"new".to_vec())),
                value: Some(b"changed".to_vec()),
                headers: streams_core::Headers::default(),
            };
            log.append(record, None);
        }
        self.expect_stop("--accept changed-global-table", "restore stopped: changed global table")?;
        self.copy_inputs(self.attempt.recovery);
        self.restore().map(drop)
    }

    /// Both worlds run one topology, so the savepoint gets the other name.
    fn rename_input(&mut self) -> Result<(), String> {
        let new = self.some_input()?;
        let old = format!("earlier.{new}");
        self.edit_index(&format!(r#""name":"{new}""#), &format!(r#""name":"{old}""#))?;
        self.edit_index(&format!(r"= topic {new}\n"), &format!(r"= topic {old}\n"))?;
        self.expect_stop(&format!("--input {old}={new}"), "restore stopped: renamed input")?;
        self.attempt.options.renames.insert(old, new.to_string());
        self.restore().map(drop)
    }

    /// Gives the savepoint the lockfile of a version with other formats, and then that of a compatible version.
    fn upgrade(&mut self) -> Result<(), String> {
        let [format, other_format] = [r"\nkey = ", r"\nkey = earlier "];
        if self.edit_index(format, other_format)? {
            self.expect_stop("cannot use the saved state", "restore stopped: incompatible version")?;
            self.edit_index(other_format, format)?;
        }
        let is_changed = self.edit_index(r"\nvalue.type = ", r"\nvalue.type = Earlier")?;
        let risks = self.restore()?.risks;
        if is_changed != risks.iter().any(|risk| risk.description.contains("value.type changed")) {
            return Err(format!("the risks do not match the change of version: {risks:?}"));
        }
        Ok(())
    }

    /// Replaces a text in the savepoint's index, and returns whether it was there.
    fn edit_index(&self, from: &str, to: &str) -> Result<bool, String> {
        let (mut files, path) = (
            self.saved.storage.files(),
            format!("{APPLICATION_ID}/{}/index", self.saved.name),
        );
        let file = files.get_mut(&path).ok_or("the savepoint has no index")?;
        let json = String::from_utf8_lossy(file).lines().skip(1).collect::<String>();
        *file = rewrite_index(json.replace(from, to).as_bytes()).ok_or("the edited index is malformed")?;
        Ok(json.contains(from))
    }
}
