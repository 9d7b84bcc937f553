//! The record in the topology history with which a new instance announces the tasks that it warms up.

use std::collections::BTreeSet;

use crate::record::TaskId;

/// A new instance's share of the stateful tasks. It replaces that instance's earlier claim.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ShareClaim {
    /// The checksum of the new topology.
    pub version: u32,
    /// The static identity of the instance's members, without the thread number.
    pub instance: String,
    /// The tasks that it warms up.
    pub tasks: BTreeSet<TaskId>,
    /// The number of shares into which it divided the tasks.
    pub shares: usize,
    /// The last round in which it confirmed that they are warm. `None` until they are.
    pub round: Option<u32>,
}

impl ShareClaim {
    /// Returns the record's value.
    #[must_use]
    pub fn encode(&self) -> String {
        let round = self.round.map_or("cold".to_owned(), |round| round.to_string());
        let name = |task: &TaskId| format!("{}_{}", task.subtopology, task.partition);
        let tasks = Vec::from_iter(self.tasks.iter().map(name)).join(",");
        format!("1 {} {round} {} {tasks} {}", self.version, self.shares, self.instance)
    }

    /// Returns `None` for any other text.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        let mut words = text.strip_prefix("1 ")?.splitn(5, ' ');
        let version = words.next()?.parse().ok()?;
        let round = match words.next()? {
            "cold" => None,
            number => Some(number.parse().ok()?),
        };
        let shares = words.next()?.parse().ok()?;
        let mut tasks = BTreeSet::new();
        for name in words.next()?.split_terminator(',') {
            tasks.insert(TaskId::parse(name)?);
        }
        Some(ShareClaim {
            version,
            instance: words.next()?.to_owned(),
            tasks,
            shares,
            round,
        })
    }
}
