//! The settings of the start-up guards, and the commands that their errors print.

use std::fmt::Write as _;

use crate::TopicPartition;
use crate::topology::TopologyPlan;

/// The deployment settings that the start-up guards need.
#[derive(Clone, Debug, Default)]
#[doc(hidden)]
pub struct GuardSettings {
    /// `bootstrap.servers`; empty without real brokers.
    pub bootstrap: String,
    /// `state.dir`; empty without one.
    pub state_dir: String,
    /// `allow.lost.stores`.
    pub lost_stores: Vec<String>,
}

impl GuardSettings {
    pub(crate) fn allows_loss_of(&self, store: &str) -> bool {
        self.lost_stores.iter().any(|lost| lost == store)
    }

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

    /// Returns the reason for a stop when the metadata of a committed offset cannot be decoded.
    pub(crate) fn damaged_metadata(&self, plan: &TopologyPlan, at: &TopicPartition) -> String {
        format!(
            "the committed offset of {at} has damaged metadata, probably from a tool that copied it. Without the metadata, \
             records could be counted twice. To continue, stop all instances and run `{} --apply`. If it finds no usable copy \
             of the offsets, commit the offset again with its original metadata, or {}",
            self.command("restore-offsets", plan),
            self.reset(plan)
        )
    }

    /// Returns the reason for a stop when the changelog of `store` has lost records. `how` describes the loss.
    pub(crate) fn changelog_lost(&self, plan: &TopologyPlan, store: &str, how: &str) -> String {
        format!(
            "{how}, so the store has lost committed rows. To recompute everything from the input, {}. To continue without \
             those rows, stop all instances, delete the local state on every host and start once with \
             `allow.lost.stores={store}`",
            self.reset(plan)
        )
    }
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
