//! Lists the risks of a restore from the facts that its plan has gathered. It sends no request.
//!
//! A replay equals the live run if the state, the code, the partition counts and the input are the same, and if nothing depends on
//! timing. Each function checks one of those conditions.

use super::write::metadata_of;
use super::{InputStart, RestorePlan};
use crate::codec::MetadataKey;
use crate::config::{ProcessingOrder, is_ordered};
use crate::savepoint::globals::GlobalState;
use crate::savepoint::{Risk, RiskKind};
use crate::topology::{InternalTopicDefaults, TopologyError, plan_of, resolve_existing};

const HOUR_MS: i64 = 3_600_000;

struct List<'p> {
    plan: &'p RestorePlan<'p>,
    risks: Vec<Risk>,
}

/// Returns the risks, with those that stop the restore first.
pub(super) fn list(plan: &RestorePlan<'_>) -> Vec<Risk> {
    let mut list = List {
        plan,
        risks: Vec::new(),
    };
    list.state();
    list.code();
    list.partition_counts();
    list.input_names();
    list.input_records();
    list.redrives();
    list.global_tables();
    list.timing();
    list.risks.sort_by_key(|risk| (!risk.stops, risk.kind));
    list.risks
}

impl List<'_> {
    fn evident(&mut self, kind: RiskKind, description: String) {
        let stops = !self.plan.options.accepted.contains(&kind);
        self.risks.push(Risk {
            kind,
            stops,
            description,
        });
    }

    fn possible(&mut self, kind: RiskKind, description: impl Into<String>) {
        let (stops, description) = (false, description.into());
        self.risks.push(Risk {
            kind,
            stops,
            description,
        });
    }

    fn state(&mut self) {
        for defect in &self.plan.index.defects {
            let text = format!("the state was already damaged when a restore replaced it ({defect})");
            self.evident(RiskKind::DamagedState, text);
        }
        for store in &self.plan.target.unlogged_stores {
            self.possible(RiskKind::UnloggedStore, format!("the store {store} starts empty"));
        }
    }

    fn code(&mut self) {
        for change in &self.plan.evidence.lock_changes {
            self.possible(RiskKind::ChangedCode, format!("since the savepoint, {change}"));
        }
        let text = "only the lockfile is compared, so changed functions and settings go unnoticed";
        self.possible(RiskKind::ChangedCode, text);
    }

    fn partition_counts(&mut self) {
        let (plan, mut changes) = (self.plan, Vec::new());
        for saved in plan.index.inputs() {
            let (name, had) = (&saved.name, saved.settings.partitions);
            let count = plan.input(name).map_or(had, |found| found.settings.partitions);
            if count > had {
                changes.push(format!("{name} has {count} partitions instead of {had}"));
            }
        }
        if can_start(plan) {
            for change in changes {
                self.possible(
                    RiskKind::PartitionCount,
                    format!("{change}, which can change the order"),
                );
            }
            return;
        }
        if changes.is_empty() {
            changes.push("an input had gained partitions before the savepoint".to_owned());
        }
        let text = format!(
            "{}, so the saved state cannot start, and `streams reshard` converts it only if no input is unprocessed. Restore a \
             savepoint from after the reshard",
            changes.join(", ")
        );
        self.evident(RiskKind::PartitionCount, text);
    }

    fn input_names(&mut self) {
        let plan = self.plan;
        let saved = Vec::from_iter(plan.index.inputs().map(|topic| &*topic.name));
        let gone = Vec::from_iter(saved.iter().filter(|name| plan.input(name).is_none()));
        for (new, role) in &plan.target.topics {
            if role.is_internal() || saved.contains(&&**new) {
                continue;
            }
            // An application can read both a prefixed copy and a new topic with the old name.
            let is_replaced = |old: &&str| {
                let has_chosen_offset = plan.options.offsets.keys().any(|at| &*at.topic == *old);
                gone.contains(&old)
                    || has_chosen_offset
                    || plan.options.inputs.get(*old) == Some(&InputStart::Beginning)
            };
            let unprefixed = saved.iter().find(|old| is_replaced(old) && new.ends_with(**old));
            if let Some(old) = unprefixed.or(gone.first().copied()) {
                let text = format!(
                    "the savepoint has the position in {old}, but the application reads {new}. If that is a copy, processed \
                     records would count again: pass --input {old}={new}"
                );
                self.evident(RiskKind::RenamedInput, text);
            } else {
                let text = format!("the savepoint has no offsets of {new}, so auto.offset.reset applies");
                self.possible(RiskKind::ChangedCode, text);
            }
        }
        for name in gone {
            self.possible(
                RiskKind::MissingInput,
                format!("the application no longer reads {name}"),
            );
        }
    }

    fn input_records(&mut self) {
        let plan = self.plan;
        for (name, count) in &plan.evidence.compacted {
            let text = format!(
                "compaction has removed up to {count} record(s) of {name} that follow the savepoint, so the replay would use \
                 older values in their place. Restore a newer savepoint"
            );
            self.evident(RiskKind::CompactedInput, text);
        }
        let age_hours = (plan.now_ms - plan.index.time_ms) / HOUR_MS;
        for saved in plan.index.inputs() {
            let name = &saved.name;
            let Some(found) = plan.input(name) else { continue };
            if found.is_compacted() {
                let text = format!(
                    "{name} can be compacted after {} h, and the savepoint is {age_hours} h old. Keep min.compaction.lag.ms above \
                     the age of your oldest savepoint",
                    found.compaction_lag_ms() / HOUR_MS
                );
                self.possible(RiskKind::CompactedInput, text);
            }
            if let Some(hours) = found.retention_ms().map(|ms| ms / HOUR_MS) {
                let text = format!("{name} keeps records for {hours} h, and the savepoint is {age_hours} h old");
                self.possible(RiskKind::MissingInput, text);
            }
            if !plan.originals.contains(name) {
                let text = format!(
                    "{name} is not the original topic, so lost or repeated records after the savepoint go unnoticed"
                );
                self.possible(RiskKind::MissingInput, text);
            }
        }
        for (at, offset) in &plan.options.offsets {
            let text = format!("{at} continues at the chosen offset {offset}, which can skip or repeat records");
            self.possible(RiskKind::MissingInput, text);
        }
    }

    fn redrives(&mut self) {
        let redrives = &self.plan.evidence.redrives;
        let Some(topic) = &self.plan.options.dead_letters else {
            return;
        };
        if let Some(error) = &redrives.failure {
            let text = format!(
                "cannot check {topic} for redriven records, which would be processed twice: {error}. The check needs Read and \
                 DescribeConfigs"
            );
            self.evident(RiskKind::Redriven, text);
        }
        for (originals, problem) in [
            (
                &redrives.doubled,
                "after the savepoint and were redriven before release 0.2.0, so the replay would process both them and",
            ),
            (
                &redrives.skipped,
                "before the savepoint and were redriven after it, so --own would skip",
            ),
        ] {
            if !originals.is_empty() {
                let text = format!(
                    "these records failed {problem} their copies: {originals}. Restore a savepoint from after the redrive"
                );
                self.evident(RiskKind::Redriven, text);
            }
        }
        if !redrives.undone.is_empty() {
            let text = format!(
                "these records failed before the savepoint and were redriven to a repartition topic after it, so the results \
                 lack them: {}. Use a savepoint from after the redrive, or redrive again after a restore",
                redrives.undone
            );
            self.possible(RiskKind::UndoneRedrive, text);
        }
        if let Some(cause) = redrives.incomplete {
            let text = format!(
                "the dead-letter topic {topic} {cause}, so a redrive can go unnoticed, and count twice if a release before 0.2.0 made it"
            );
            self.possible(RiskKind::Redriven, text);
        }
    }

    fn global_tables(&mut self) {
        const KIND: RiskKind = RiskKind::ChangedGlobalTable;
        for (topic, state) in &self.plan.evidence.globals {
            let text = format!("the replay uses the present rows of {topic}");
            match state {
                GlobalState::Changed => self.evident(
                    KIND,
                    format!(
                        "{text}, which has changed since the savepoint. Restore a newer one, or let the mirror finish"
                    ),
                ),
                GlobalState::Unchanged => {
                    self.possible(KIND, format!("{text}, so its next change would stop a restore"))
                }
                GlobalState::Unknown(cause) => self.possible(KIND, format!("{text}, which may have changed: {cause}")),
            }
        }
    }

    fn timing(&mut self) {
        let plan = self.plan;
        let mut all = plan.group.offsets.values().map(|offset| metadata_of(&offset.metadata));
        let was_unordered = all.any(|metadata| metadata.entries.get(MetadataKey::OutOfOrder.text()) > Some(&0));
        let order = plan.options.order;
        for (applies, text) in [
            (
                plan.options.lacks_transactions,
                "without exactly-once, either run can repeat or lose records",
            ),
            (
                !is_ordered(order),
                "in arrival order, a backlog can change joins and make records late",
            ),
            (
                was_unordered,
                "the application has processed records out of order, and the replay sorts them",
            ),
            (
                order == ProcessingOrder::EventTime && plan.group.offsets.is_empty(),
                "the replay sorts any records that the original run has processed out of order",
            ),
            (
                true,
                "any wall-clock step, foreign-key join, retry topic or call to another system can give other results",
            ),
        ] {
            if applies {
                self.possible(RiskKind::Timing, text);
            }
        }
    }
}

/// Returns whether a start would accept the restored topics' partition counts.
fn can_start(plan: &RestorePlan<'_>) -> bool {
    let target = plan.target;
    let partitions_of = |name: &str| match target.topics.get(name) {
        Some(role) if role.is_internal() => Some(plan.created.get(name)?.partitions),
        Some(_) => Some(plan.input(name)?.settings.partitions),
        // The count of a global table's topic does not matter.
        None => Some(1),
    };
    let Ok(planned) = plan_of(
        &target.topology,
        &target.application_id,
        &InternalTopicDefaults::default(),
    ) else {
        return true;
    };
    let resolved = resolve_existing(&target.topology, &planned, partitions_of);
    matches!(resolved, Ok(_) | Err(TopologyError::MissingTopics { .. }))
}
