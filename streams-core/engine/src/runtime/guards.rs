//! The settings of the start-up guards, and the commands that their errors print.

use std::fmt::Write as _;

use crate::codec::{MOVED, UNFINISHED_RESTORE};
use crate::config::{AcceptedLosses, NumberedLosses};
use crate::error::{Error, INPUTS};
use crate::topology::TopologyPlan;
use crate::{TaskId, TopicPartition};

/// The deployment settings that the start-up guards need.
#[derive(Clone, Debug, Default)]
pub struct GuardSettings {
    /// `bootstrap.servers`; empty without real brokers.
    pub bootstrap: String,
    /// `state.dir`; empty without one.
    pub state_dir: String,
    /// The losses that do not stop the application.
    pub accepted: AcceptedLosses,
}

impl GuardSettings {
    /// Returns a `streams` command with the options that select this application.
    pub(crate) fn command(&self, name: &str, plan: &TopologyPlan) -> String {
        let bootstrap = option("--bootstrap", &self.bootstrap);
        format!("streams {name}{bootstrap} --application-id {}", plan.application_id)
    }

    /// Returns the instructions for a reset. The command lists the internal topics because the brokers may not know them.
    pub(crate) fn reset(&self, plan: &TopologyPlan) -> String {
        let mut command = self.command("reset", plan) + &option("--state-dir", &self.state_dir);
        for topic in plan.internal_topics() {
            let _ = write!(command, " --own {}", topic.name);
        }
        format!("stop all instances, run `{command} --apply` and delete the state directory on every other host")
    }

    /// Returns the remedies for state that cannot be continued. A savepoint is first, because it needs no old input.
    pub(crate) fn start_over(&self, plan: &TopologyPlan) -> String {
        format!(
            "If there is a savepoint, stop all instances and run `streams savepoint restore --replace --apply` with the \
             application's binary. To process all input again, {}",
            self.reset(plan)
        )
    }

    /// Returns the reason for a stop when the metadata of a committed offset cannot be decoded.
    pub(crate) fn damaged_metadata(&self, plan: &TopologyPlan, at: &TopicPartition) -> String {
        format!(
            "the committed offset of {at} has damaged metadata, probably from a tool that copied it. Without the metadata, \
             records could be counted twice. To continue, stop all instances and run `{} --apply`. If it finds no usable copy \
             of the offsets, commit the offset again with its original metadata. {}",
            self.command("restore-offsets", plan),
            self.start_over(plan)
        )
    }

    /// Returns the reason for a stop when the changelog of `store` has lost records. `how` describes the loss, and `used` is
    /// the number of the last accepted one.
    pub(crate) fn changelog_lost(&self, plan: &TopologyPlan, store: &str, used: i64, how: &str) -> String {
        format!(
            "{how}, so the store has lost committed rows. {}. To continue without \
             those rows, stop all instances, delete the local state on every host and start with \
             `allow.lost.stores={}`",
            self.start_over(plan),
            NumberedLosses::entry(store, used)
        )
    }
}

/// Returns why an application whose offsets name a successor must not run.
#[must_use]
pub fn retired_reason(application_id: &str, successor: &str) -> String {
    match successor {
        UNFINISHED_RESTORE => format!(
            "the restore of a savepoint to {application_id} has not finished, so its state is incomplete. If it was \
             interrupted, run the same `streams savepoint restore` command again"
        ),
        MOVED => format!(
            "the application {application_id} has moved: `streams savepoint create --retire` has retired it here, and two \
             copies would write every result twice. Start it where the savepoint was restored. To cancel the move, run \
             `streams savepoint restore --replace --apply` here with the application's binary"
        ),
        _ => format!(
            "the application id {application_id} is retired: `streams reshard` has moved its state, and results computed from \
             the old state would overwrite newer ones. Start the new version with `application.id={successor}`"
        ),
    }
}

/// Returns the error for an application that starts on a mirror of its cluster. `reason` describes what was copied.
#[must_use]
pub fn mirror_error(settings: &GuardSettings, plan: &TopologyPlan, task: TaskId, reason: &str) -> Box<Error> {
    Box::new(Error::TaskCorrupted {
        task,
        store: INPUTS.to_owned(),
        reason: format!("{reason}. {}", settings.start_over(plan)),
    })
}

/// Describes a changelog whose topic id is not the committed one.
pub(crate) fn recreated(topic: &str) -> String {
    format!("the changelog {topic} was deleted and recreated after the last commit")
}

fn option(name: &str, value: &str) -> String {
    match value {
        "" => String::new(),
        _ if value.contains(char::is_whitespace) => format!(" {name} '{value}'"),
        _ => format!(" {name} {value}"),
    }
}
