//! A way in which the run after a restore can differ from the original run.

use std::fmt;

use serde::Serialize;

/// The cause of a risk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum RiskKind {
    /// Compaction removes input that the replay needs.
    CompactedInput,
    /// An input has another name, so its processed records count again.
    RenamedInput,
    /// The replay sees a global table's present rows.
    ChangedGlobalTable,
    /// An input has gained partitions.
    PartitionCount,
    /// An input has both a failed record and its redriven copy.
    Redriven,
    /// The state lacks records whose redriven copies the restore discards.
    UndoneRedrive,
    /// The saved state was already damaged.
    DamagedState,
    /// Retention, a mirror or a chosen offset leaves out input.
    MissingInput,
    /// The code or the settings differ.
    ChangedCode,
    /// A store has no changelog.
    UnloggedStore,
    /// Results depend on when records are processed.
    Timing,
}

/// The kinds that can stop a restore.
pub const STOPPING_RISKS: &[RiskKind] = &[
    RiskKind::CompactedInput,
    RiskKind::RenamedInput,
    RiskKind::ChangedGlobalTable,
    RiskKind::PartitionCount,
    RiskKind::Redriven,
    RiskKind::DamagedState,
];

impl RiskKind {
    /// Returns its name on the command line, such as `compacted-input`.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::CompactedInput => "compacted-input",
            Self::RenamedInput => "renamed-input",
            Self::ChangedGlobalTable => "changed-global-table",
            Self::PartitionCount => "partition-count",
            Self::Redriven => "redriven",
            Self::UndoneRedrive => "undone-redrive",
            Self::DamagedState => "damaged-state",
            Self::MissingInput => "missing-input",
            Self::ChangedCode => "changed-code",
            Self::UnloggedStore => "unlogged-store",
            Self::Timing => "timing",
        }
    }
}

/// A way in which the run after a restore can differ from the original run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Risk {
    /// Its cause.
    pub kind: RiskKind,
    /// Whether it stops the restore: there is evidence of changed or missing data, and it was not accepted.
    pub stops: bool,
    /// The facts, their consequence and any remedy.
    pub description: String,
}

impl fmt::Display for Risk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.kind.name();
        write!(f, "{name}: {}", self.description)?;
        if self.stops {
            write!(f, ". To restore anyway, pass --accept {name}")?;
        }
        Ok(())
    }
}
