//! The mutants of the rules by which tasks move in a classic group.

use super::list::Mutant;

const ASSIGNOR: &str = "streams-core/group/src/membership/classic/assignor.rs";
const GROUP: &str = "streams-core/group/src/membership/classic/assignor/group.rs";
const INVENTORY: &str = "streams-core/group/src/membership/classic/inventory.rs";
const CATCH_UP: &str = "streams-core/engine/src/restore/changelog_reader/catch_up.rs";

pub(super) const WARM_UPS: [Mutant; 15] = [
    Mutant {
        name: "no-warm-up",
        rule: "6.6",
        what: "a running task moves to its target at once",
        file: ASSIGNOR,
        old: "if !self.warms_up || task.can_run_at(target) {",
        new: "if !self.warms_up || task.can_run_at(target) || (BROKEN && task.owner().is_some()) {",
    },
    Mutant {
        name: "warm-by-offsets",
        rule: "6.6",
        what: "a standby is warm within the acceptable lag, however slowly it restores",
        file: CATCH_UP,
        old: "is_caught_up: self.catch_up",
        new: "is_caught_up: (BROKEN && self.job.standby && self.catch_up.deadline_ms.is_some()) || self.catch_up",
    },
    Mutant {
        name: "warm-at-any-lag",
        rule: "6.6",
        what: "acceptable.recovery.lag has no effect",
        file: CATCH_UP,
        old: "(unread <= acceptable.0)",
        new: "(BROKEN || unread <= acceptable.0)",
    },
    Mutant {
        name: "silent-warm-up",
        rule: "6.6",
        what: "a member does not rejoin when its warm-up has caught up",
        file: INVENTORY,
        old: ".any(|task| copy_of(",
        new: ".any(|task| !BROKEN && copy_of(",
    },
    Mutant {
        name: "unlimited-warm-ups",
        rule: "6.6",
        what: "warm-ups that are under way do not count towards max.warmup.replicas",
        file: ASSIGNOR,
        old: ".saturating_sub(self.under_way)",
        new: ".saturating_sub(if BROKEN { 0 } else { self.under_way })",
    },
    Mutant {
        name: "forgotten-target",
        rule: "6.6",
        what: "the leader forgets where a revoked task was to go",
        file: GROUP,
        old: "task.heir = Some(member)",
        new: "task.heir = Some(member).filter(|_| !BROKEN)",
    },
    Mutant {
        name: "balance-before-state",
        rule: "6.7",
        what: "a task without an owner goes to its target instead of the best copy",
        file: ASSIGNOR,
        old: "best.unwrap_or(target)",
        new: "best.filter(|_| !BROKEN || task.owner().is_some()).unwrap_or(target)",
    },
    Mutant {
        name: "closed-state-unreported",
        rule: "6.7",
        what: "state that no thread has open is not reported",
        file: INVENTORY,
        old: ".chain(closed.keys())",
        new: ".chain(closed.keys().filter(|_| !BROKEN))",
    },
    Mutant {
        name: "restoring-task-stays",
        rule: "6.7",
        what: "a restoring task stays although a better copy has returned",
        file: GROUP,
        old: "best <= 0 ||",
        new: "best <= 0 || (BROKEN && self.owner() == Some(member)) ||",
    },
    Mutant {
        name: "silent-restore",
        rule: "6.7",
        what: "a member that has lost its disk restores instead of asking for the standby",
        file: INVENTORY,
        old: "} else if compares_active &&",
        new: "} else if !BROKEN && compares_active &&",
    },
    Mutant {
        name: "inherited-positions",
        rule: "6.7",
        what: "a restarted static member compares its state with the positions of an old rebalance",
        file: "streams-core/group/src/membership/classic/warm_ups.rs",
        old: "|advice| advice.member_id != ",
        new: "|advice| !BROKEN && advice.member_id != ",
    },
    Mutant {
        name: "stalled-warm-ups-block",
        rule: "6.6",
        what: "stalled warm-ups use up max.warmup.replicas",
        file: ASSIGNOR,
        old: "|copy| !copy.is_stalled",
        new: "|copy| BROKEN || !copy.is_stalled",
    },
    Mutant {
        name: "cold-standby-replaces-warm",
        rule: "6.8",
        what: "a warm standby is dropped before its replacement is warm",
        file: ASSIGNOR,
        old: "copy.is_warm && self.warms_up",
        new: "copy.is_warm && self.warms_up && !BROKEN",
    },
    Mutant {
        name: "racks-ignored",
        rule: "6.8",
        what: "a standby may share its active task's rack although there is another",
        file: "streams-core/group/src/membership/classic/assignor/standbys.rs",
        old: "|| !can_be_apart)",
        new: "|| !can_be_apart || BROKEN)",
    },
    Mutant {
        name: "silent-handover",
        rule: "6.9",
        what: "a member does not rejoin when a handover is requested or cancelled",
        file: INVENTORY,
        old: "if advice.is_leaving != ",
        new: "if !BROKEN && advice.is_leaving != ",
    },
];
