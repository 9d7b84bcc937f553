//! Repository checks that no standard tool provides. Findings are printed as `path:line: message`.

mod dependencies;
pub(crate) mod files;
mod links;
mod rule_table;
mod rules;

use anyhow::{Result, bail};

use crate::cargo::{self, Metadata};

/// A rule violation and its location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Finding {
    /// The path relative to the root, separated by `/`.
    path: String,
    /// The line number, from 1; 0 for the entire file.
    line: usize,
    /// The problem and its remedy.
    message: String,
}

impl Finding {
    fn new(path: &str, line: usize, message: impl Into<String>) -> Self {
        Self {
            path: path.to_owned(),
            line,
            message: message.into(),
        }
    }

    fn shown(&self) -> String {
        match self.line {
            0 => format!("{}: {}", self.path, self.message),
            line => format!("{}:{line}: {}", self.path, self.message),
        }
    }
}

/// Checks every file of the project.
pub(crate) fn check() -> Result<()> {
    let texts = files::read(cargo::root())?;
    let mut findings: Vec<_> = texts.iter().flat_map(rules::check).collect();
    findings.extend(rule_table::check(&texts, &rule_table::cases(cargo::root())));
    findings.extend(links::check(cargo::root(), &texts));
    findings.extend(dependencies::check(&Metadata::read()?, &texts));
    for warning in texts.iter().filter_map(rules::length_warning) {
        eprintln!("    warning: {}", warning.shown());
    }
    for finding in &findings {
        eprintln!("    {}", finding.shown());
    }
    if findings.is_empty() {
        Ok(())
    } else {
        bail!("{} house rules are broken", findings.len())
    }
}
