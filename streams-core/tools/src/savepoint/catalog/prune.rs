//! Removes old savepoints.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{INDEX, SavepointInfo, SavepointKind, Savepoints, begun_ms, is_regular};
use crate::savepoint::{Progress, Result};

/// How long before the newest savepoint an incomplete one must have begun to count as abandoned, in milliseconds.
const ABANDONED_MS: i64 = 86_400_000;

/// The regular savepoints to keep. One that any rule selects is kept. Days and months are in UTC, and count only if they have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Keep {
    last: usize,
    days: usize,
    months: usize,
}

impl From<usize> for Keep {
    fn from(count: usize) -> Self {
        Keep::last(count)
    }
}

impl Keep {
    /// Keeps the newest `count`, and at least one.
    #[must_use]
    pub fn last(count: usize) -> Self {
        Keep {
            last: count.max(1),
            days: 0,
            months: 0,
        }
    }

    /// Also keeps the newest of each of the last `days`.
    #[must_use]
    pub fn daily(self, days: usize) -> Self {
        Keep { days, ..self }
    }

    /// Also keeps the newest of each of the last `months`. With 3, one is from before the start of last month.
    #[must_use]
    pub fn monthly(self, months: usize) -> Self {
        Keep { months, ..self }
    }

    /// Returns the names to remove from one cluster's savepoints, which must be oldest first.
    fn surplus(self, all: &[SavepointInfo]) -> Vec<String> {
        let regular = || all.iter().rev().filter(is_regular);
        let mut kept = BTreeSet::new();
        for (format, count) in [("%F", self.days), ("%Y-%m", self.months)] {
            let mut periods = BTreeSet::new();
            for info in regular() {
                let time = Timestamp::from_millisecond(info.time_ms).unwrap_or_default();
                if periods.len() < count && periods.insert(time.strftime(format).to_string()) {
                    kept.insert(&info.name);
                }
            }
        }
        let recent_ms = regular().nth(self.last - 1).map_or(0, |info| info.time_ms);
        let mut names = Vec::new();
        for info in all.iter().filter(|info| info.time_ms < recent_ms) {
            if info.kind != SavepointKind::Replaced && !info.is_pinned && !kept.contains(&info.name) {
                names.push(info.name.clone());
            }
        }
        names
    }
}

#[allow(clippy::missing_errors_doc, reason = "each fails if the storage does")]
impl Savepoints {
    /// Removes the regular savepoints that `keep` does not select; a number keeps that many of the newest. Also removes incomplete
    /// ones that began a day before the newest. Pinned ones and another cluster's stay. Nothing is removed unless the newest passes
    /// its [`check`](Self::check). Returns the removed names.
    pub fn prune(&self, keep: impl Into<Keep>, progress: impl FnMut(&Progress)) -> Result<Vec<String>> {
        let names = prunable(self, keep.into())?;
        if !names.is_empty()
            && let Some(newest) = self.own()?.iter().rfind(is_regular)
        {
            self.require_indexes_from(Some(newest))?;
            self.check(&newest.name, progress)?;
        }
        for name in &names {
            self.discard(name)?;
        }
        Ok(names)
    }

    /// Returns the savepoints that pruning applies to.
    fn own(&self) -> Result<Vec<SavepointInfo>> {
        let mut all = self.list()?;
        if self.cluster.is_none()
            && let Some(id) = all.iter().rfind(is_regular).and_then(|info| info.cluster.as_ref())
        {
            return self.on_cluster(id).own();
        }
        all.retain(|info| !info.is_foreign && (self.cluster.is_some() || info.cluster.is_none()));
        Ok(all)
    }
}

/// Returns the savepoints that [`Savepoints::prune`] would remove.
pub fn prunable(savepoints: &Savepoints, keep: Keep) -> Result<Vec<String>> {
    let own = savepoints.own()?;
    let newest_ms = own.iter().rfind(is_regular).map_or(0, |info| info.time_ms);
    let mut names = keep.surplus(&own);
    // The copies of a retired application's last state must not displace its history.
    let history = Vec::from_iter(own.iter().filter(|info| !info.is_retired).cloned());
    let outdated = keep.surplus(&history);
    names.retain(|name| outdated.contains(name) || history.iter().all(|info| info.name != *name));
    for name in savepoints.names()? {
        if begun_ms(&name) < Some(newest_ms - ABANDONED_MS) && savepoints.get(&name, INDEX)?.is_none() {
            names.push(name);
        }
    }
    Ok(names)
}
