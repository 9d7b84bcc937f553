//! What the example prints without arguments: a short account of the sample's bills.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use anyhow::{Context as _, Result};
use streams_metering::{Decimal, Statement, StatementKind, Time};

use crate::offline::{self, Report};
use crate::{Input, sample};

/// Bills the sample, and describes the result.
///
/// # Errors
/// Fails if the topology stops or bills nothing.
pub(crate) fn describe(now: Time) -> Result<String> {
    let inputs = sample::records(2, 60);
    let report = offline::run(&inputs, 1, now)?;
    let bills = Vec::from_iter(
        report
            .statements
            .iter()
            .filter(|bill| bill.kind != StatementKind::Draft),
    );
    let first = bills.iter().find(|bill| bill.kind == StatementKind::Final);
    let first = first.context("the sample has no final statement")?;

    let customers = BTreeSet::from_iter(bills.iter().map(|bill| &bill.customer)).len();
    let total: Decimal = bills.iter().map(|bill| &bill.total).sum();
    let mut text = format!(
        "Billed two months of an LLM API to {customers} customers: {total} USD in {} statements.\n\n",
        bills.len()
    );
    itemize(&mut text, first)?;

    writeln!(
        text,
        "\nRetries     {} calls were sent twice, and billed once.",
        retries(&inputs)
    )?;
    let corrects_first = |bill: &&&Statement| {
        bill.kind != StatementKind::Final && (&bill.customer, bill.start) == (&first.customer, first.start)
    };
    if let [late, voided] = Vec::from_iter(bills.iter().filter(corrects_first))[..] {
        writeln!(
            text,
            "Correction  A call arrived after this statement: {} USD.",
            late.total
        )?;
        writeln!(text, "            Support then voided it: {} USD.", voided.total)?;
    }
    list_rejects(&mut text, &report)?;
    text +=
        "\nNext: `cargo xtask demo --stay` bills on a real Kafka, survives kill -9, and serves the customer page.\n";
    Ok(text)
}

fn itemize(text: &mut String, bill: &Statement) -> Result<()> {
    let day = |time: Time| String::from_iter(time.to_string().chars().take("2025-01-01".len()));
    writeln!(
        text,
        "Statement of {}, {} to {}:",
        bill.customer,
        day(bill.start),
        day(bill.end)
    )?;
    for line in bill.lines.iter().filter(|line| line.amount != Decimal::default()) {
        let quantity = line.quantity.normalized().to_string();
        writeln!(text, "  {:<14}{quantity:>10}{:>9}", line.meter, line.amount.to_string())?;
    }
    writeln!(text, "  {:<24}{:>9}", "trial credit", format!("-{}", bill.credits))?;
    Ok(writeln!(text, "  {:<24}{:>9} USD", "due", bill.due.to_string())?)
}

/// Counts the calls that repeat an earlier one's source, id and data.
fn retries(inputs: &[Input]) -> usize {
    let events = inputs
        .iter()
        .filter_map(|input| serde_json::from_str::<serde_json::Value>(&input.json).ok());
    let calls = events.filter(|event| event.get("type").is_some_and(|kind| kind == "completion"));
    let calls = Vec::from_iter(
        calls.map(|call| ["source", "id", "data"].map(|field| call.get(field).map(ToString::to_string))),
    );
    calls.len() - BTreeSet::from_iter(&calls).len()
}

fn list_rejects(text: &mut String, report: &Report) -> Result<()> {
    let count = report.rejects.len() + report.conflicts.len();
    writeln!(
        text,
        "Rejects     {count} records are wrong on purpose, and were reported instead of billed:"
    )?;
    let mut causes = BTreeMap::<&str, usize>::new();
    let conflicts = report
        .conflicts
        .iter()
        .map(|_| "the id belongs to an event with other data");
    for cause in report.rejects.iter().map(|reject| &*reject.message).chain(conflicts) {
        *causes.entry(cause).or_default() += 1;
    }
    for (cause, count) in causes {
        writeln!(text, "            {count} × {cause}")?;
    }
    Ok(())
}
