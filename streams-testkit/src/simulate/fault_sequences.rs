//! Fault sequences that rarely occur by chance. Some runs inject one of them in addition to their other faults.

use streams_core::TaskId;
use streams_state::Cleanup;

use super::disruption::Disruption;
use super::fault_profile::FaultProfile;
use super::retention::DELETE_RETENTION_MS;
use super::world::{Event, World};
use crate::Seeded;

/// A scripted fault sequence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FaultSequence {
    /// A host is down for longer than tombstones stay in the changelogs, which are compacted and trimmed in its
    /// absence. It then runs as the only host and crashes during its restores.
    LongAbsence,
    /// The entire changelog of open windows expires, so the only host has the only copy of their rows.
    LogsExpire,
    /// Tasks move to the other host and back before anything is committed there, with little input and late markers.
    BackAndForth,
    /// In a classic group, instances come and go while state is slow to restore. It has no other faults, which could
    /// excuse a pause.
    Moves,
}

impl FaultSequence {
    /// Picks a sequence for one run in eight.
    pub(super) fn draw(rng: &mut Seeded) -> Option<FaultSequence> {
        match rng.below(24) {
            0 => Some(FaultSequence::LongAbsence),
            1 => Some(FaultSequence::LogsExpire),
            2 => Some(FaultSequence::BackAndForth),
            _ => None,
        }
    }

    /// Sets the random faults of such a run, and their duration.
    pub(super) fn set(self, profile: &mut FaultProfile, rng: &mut Seeded) {
        let more_ms = i64::try_from(rng.below(60_000)).unwrap_or(0);
        profile.calamity = None;
        match self {
            FaultSequence::LongAbsence => {
                profile.instances = profile.instances.max(2);
                profile.until_ms = DELETE_RETENTION_MS * 2 + more_ms;
                profile.disrupt_every(20_000);
            }
            FaultSequence::LogsExpire => {
                // Losing this disk would lose the windows permanently.
                profile.instances = 1;
                profile.until_ms = 40_000 + more_ms;
                profile.leave_out(&[Disruption::DiskLost, Disruption::PowerLoss, Disruption::StartAnother]);
            }
            FaultSequence::BackAndForth => {
                (profile.instances, profile.threads) = (2, 1);
                profile.until_ms = 60_000 + more_ms;
                profile.marker_pace = 4;
                profile.only(Disruption::Reshuffle);
                profile.disrupt_every(700);
            }
            FaultSequence::Moves => {
                profile.instances = profile.instances.min(2);
                profile.until_ms = 90_000 + more_ms;
                profile.leave_out_random_faults();
            }
        }
    }
}

impl World<'_> {
    pub(super) fn plan_sequence(&mut self) {
        let first_ms = match self.profile.plot {
            Some(FaultSequence::LongAbsence) => 3_000 + self.random_ms(20_000),
            Some(FaultSequence::LogsExpire) => 3_000 + self.random_ms(10_000),
            Some(FaultSequence::Moves) => 15_000 + self.random_ms(15_000),
            Some(FaultSequence::BackAndForth) | None => return,
        };
        self.after(first_ms, Event::FaultSequence(0));
    }

    pub(super) fn play(&mut self, step: u32) {
        if self.healed {
            return;
        }
        match (self.profile.plot, step) {
            (Some(FaultSequence::LongAbsence), 0) => {
                self.note(|| "instance 0 is away for long".to_owned());
                self.crash(0);
                let ms = DELETE_RETENTION_MS + 1_000 + self.random_ms(40_000);
                self.hold_start(0, ms + 1_000);
                self.after(ms, Event::FaultSequence(1));
            }
            (Some(FaultSequence::LongAbsence), 1) => {
                self.compact();
                self.trim_changelogs();
                for instance in 1..self.instances.len() {
                    self.crash(instance);
                    let ms = 20_000 + self.random_ms(20_000);
                    self.hold_start(instance, ms);
                }
                self.hold_start(0, 0);
                self.plan_start(0, 100);
                let ms = 500 + self.random_ms(3_000);
                self.after(ms, Event::FaultSequence(2));
            }
            (Some(FaultSequence::LongAbsence), 2..6) => {
                self.crash(0);
                self.profile.count("crash among restores");
                self.plan_start(0, 50);
                let ms = 200 + self.random_ms(3_000);
                self.after(ms, Event::FaultSequence(step + 1));
            }
            (Some(FaultSequence::LogsExpire), _) => {
                self.crash(0);
                self.expire_logs();
                let ms = 2_000 + self.random_ms(15_000);
                self.after(ms, Event::FaultSequence(step + 1));
            }
            (Some(FaultSequence::Moves), _) => self.move_instances(step),
            _ => {}
        }
    }

    /// Applies wall-clock retention, rather than event-time retention, to the records that the only instance has on its
    /// disk.
    fn expire_logs(&mut self) {
        let Some(disk) = self.instances.first().map(|machine| machine.disk.clone()) else {
            return;
        };
        for (number, topic_partition) in self.changelog_partitions() {
            let Some(changelog) = self.scenario.changelogs.get(number) else {
                continue;
            };
            if changelog.cleanup == Cleanup::Compact {
                continue;
            }
            let task = TaskId::new(changelog.subtopology, topic_partition.partition);
            let Some(state) = self.state_on(&disk, task) else {
                continue;
            };
            let id = state.store_id(&changelog.store);
            let position =
                id.filter(|id| state.is_persistent(*id) && !state.is_restoring_from_zero(*id).unwrap_or(true));
            let position = position
                .and_then(|id| state.store_metadata(id))
                .map(|metadata| metadata.position);
            let Some(position) = position else { continue };
            let Some(log) = self.broker.log_mut(&topic_partition) else {
                continue;
            };
            // Stop at the first record that is not on the disk yet.
            let next = log.read_committed(position, 1).0.first().map(|record| record.offset);
            let to = next.unwrap_or_else(|| log.last_stable_offset());
            if to > log.log_start() {
                log.delete_before(to);
                self.note(|| format!("{topic_partition} now starts at {to}, while its windows are open"));
                self.profile.count("logs of open windows expired");
            }
        }
    }
}
