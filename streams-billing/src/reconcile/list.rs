//! The list that the operator sees, and the code that confirms it.

use std::fmt;
use std::io::Write;
use std::str::FromStr;

use sha2::{Digest as _, Sha256};
use streams_core::text::Printable;
use streams_metering::Time;
use streams_metering::inspect::{Settlement, amounts, split_id};

use super::Args;

/// Identifies the result of a dry run.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Code {
    /// The log time at which its replay has ended, if any.
    pub(super) end: Option<Time>,
    digest: u32,
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:08x}", self.end.unwrap_or_default().0, self.digest)
    }
}

impl FromStr for Code {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        const INVALID: &str = "pass the code that the command prints without --apply";
        let (end, digest) = text.split_once('-').ok_or(INVALID)?;
        let end = Time(end.parse().map_err(|_| INVALID)?);
        if end > crate::service::now() {
            return Err(INVALID);
        }
        Ok(Code {
            end: (end.0 > 0).then_some(end),
            digest: u32::from_str_radix(digest, 16).map_err(|_| INVALID)?,
        })
    }
}

#[derive(Default)]
pub(super) struct List {
    /// Another cluster may have issued statements that the topic lacks.
    pub(super) has_moved: bool,
    /// A file has supplied invoiced statements.
    pub(super) knows_invoices: bool,
    different: usize,
    corrections: usize,
    missing: usize,
    invoiced: usize,
    pub(super) unknown: usize,
    printed: Sha256,
}

impl List {
    pub(super) fn report(&mut self, settlement: &Settlement, out: &mut dyn Write) -> std::io::Result<()> {
        let period = &settlement.period;
        let mut write = |text: String| {
            self.printed.update(&text);
            writeln!(out, "{}", Printable(text))
        };
        if let Some(reason) = settlement.unknown {
            self.unknown += 1;
            write(format!("NOT COMPARED {period}: {reason}"))?;
        }
        for statement in &settlement.invoiced {
            self.invoiced += 1;
            write(format!("INVOICED {}: {}", statement.id, amounts(statement)))?;
        }
        for statement in &settlement.missing {
            self.missing += 1;
            write(format!("MISSING {}: {}", statement.id, amounts(statement)))?;
        }
        if settlement.approval.is_none() {
            return Ok(());
        }
        self.different += 1;
        self.corrections += settlement.corrections.len();
        let verdict = if settlement.corrections.is_empty() {
            "EQUAL IN SUM"
        } else {
            "DIFFERENT"
        };
        write(format!("{verdict} {period}"))?;
        for (side, statements) in [
            ("issued", &settlement.issued),
            ("recomputed", &settlement.recomputed),
            ("new", &settlement.corrections),
        ] {
            for statement in statements {
                write(format!(
                    "  {side} {}: {}",
                    split_id(&statement.id).1,
                    amounts(statement)
                ))?;
            }
        }
        Ok(())
    }

    pub(super) fn code(&self, end: Option<Time>) -> Code {
        let digest = self
            .printed
            .clone()
            .finalize()
            .first_chunk()
            .map_or(0, |bytes| u32::from_be_bytes(*bytes));
        Code { end, digest }
    }

    /// Returns whether the service can start without `--apply`.
    pub(super) fn is_settled(&self) -> bool {
        let is_complete = !self.has_moved || (self.knows_invoices && self.unknown == 0);
        is_complete && self.different + self.missing + self.invoiced == 0
    }

    pub(super) fn summarize(&self, args: &Args, end: Option<Time>, out: &mut dyn Write) -> std::io::Result<()> {
        let (corrections, missing) = (self.corrections, self.missing + self.invoiced);
        let new = format!("{corrections} correction(s) and {missing} missing statement(s)");
        if self.is_settled() {
            return writeln!(out, "There is nothing to issue. Start the service.");
        }
        if args.apply.is_some() {
            return writeln!(out, "Issued {new}. Start the service.");
        }
        if (self.missing > 0 || self.has_moved) && !self.knows_invoices {
            writeln!(
                out,
                "A statement may have been invoiced, and then lost from the topic. Unless you can rule that out, \
                 first run `reconcile --invoiced FILE` with the invoiced statements."
            )?;
        }
        // Scripts take the word after --apply, so no punctuation may follow the code.
        writeln!(
            out,
            "Nothing was changed. If the recomputed amounts are right, issue {new} with:\n  reconcile --apply {} {}",
            self.code(end),
            args.flags()
        )
    }
}
