//! The result of comparing two locks.

use std::fmt;

/// The effect of a change on existing data, in increasing severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LockVerdict {
    /// The new version can use the existing data.
    Compatible,
    /// Only a name changed. The data is lost unless the old name is kept.
    Rename,
    /// The existing data is unusable. Reset the application or revert the change.
    NeedsReset,
}

impl fmt::Display for LockVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            LockVerdict::Compatible => "compatible",
            LockVerdict::Rename => "rename",
            LockVerdict::NeedsReset => "needs reset",
        })
    }
}

/// One change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LockFinding {
    /// The effect on existing data.
    pub verdict: LockVerdict,
    /// A description of the difference.
    pub what: String,
    /// The consequence and the remedy.
    pub advice: String,
}

impl fmt::Display for LockFinding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}: {}", self.verdict, self.what, self.advice)
    }
}

/// All changes between two versions.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct LockReport {
    /// The changes, the worst first.
    pub findings: Vec<LockFinding>,
    /// Whether the brokers also see the change. A streams group (KIP-1071) stores its topology and rejects a different
    /// one, regardless of the verdict.
    pub group_refuses: bool,
}

impl LockReport {
    /// Returns the most severe verdict, or `None` if nothing changed.
    #[must_use]
    pub fn verdict(&self) -> Option<LockVerdict> {
        self.findings.iter().map(|finding| finding.verdict).max()
    }
}

impl fmt::Display for LockReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(verdict) = self.verdict() else {
            return f.write_str("no changes to stores or topics");
        };
        write!(f, "{verdict}")?;
        for finding in &self.findings {
            write!(f, "\n- {finding}")?;
        }
        if self.group_refuses {
            write!(
                f,
                "\nA streams group keeps the topology that it was created with and rejects this one, even if every \
                 change is compatible. Stop all members and run `streams upgrade`, which keeps the committed offsets, \
                 or use a new application.id, which starts without state or offsets. This does not apply to rolling \
                 deploys, as in `App`."
            )?;
        }
        Ok(())
    }
}
