//! Measures every operator and store at N and 10 N records, and fails a row whose cost per record grows.

mod rows;
mod trial;

use std::fs;
use std::process::Command;

use anyhow::{Result, ensure};

use self::rows::{ROWS, Row};
use self::trial::{Cost, Extent, Jvm, Trial};
use crate::bench::{Bench, Program};
use crate::process::finish;
use crate::run::Entry;
use crate::suites;

/// A row fails if its cost per record at 10 N is more than this multiple of that at N.
const ALLOWED_GROWTH: f64 = 1.5;
/// The machine's speed can change between two backlogs, so only growth in each of this many runs fails a row.
const ATTEMPTS: usize = 3;
const HEAD: &str = "\
| Row | N | Rust, CPU µs at N | At 10 N | Growth | Baseline, µs | Java, µs | Baseline ÷ Rust | Java ÷ Rust |
|---|--:|--:|--:|--:|--:|--:|--:|--:|";
const NOTE: &str = "\\* At N, because 10 N would take too long.";

/// Prints each row when it is known, and writes the table to `operators.md`. Returns the number of rows that failed.
pub(crate) fn measure(bench: &Bench) -> Result<usize> {
    let (mut jvm, mut failures) = (Jvm::default(), 0);
    let (mut table, path) = (format!("{HEAD}\n"), bench.work.join("operators.md"));
    if bench.options.includes("serdes") {
        time_serdes(bench)?;
    }
    print!("{table}");
    for row in ROWS.iter().filter(|row| bench.options.includes(row.name)) {
        let entries = entries(bench, row);
        let mut trials = Vec::new();
        let outcome = measure_row(bench, row, &entries, &mut jvm, &mut trials);
        let line = line(bench, row, &trials, outcome.is_ok());
        println!("{line}");
        table = table + &line + "\n";
        fs::write(&path, format!("{table}\n{NOTE}\n"))?;
        if let Err(error) = outcome.and(trials.into_iter().try_for_each(|trial| trial.end(&mut jvm))) {
            eprintln!("{}: FAILED: {error:#}", row.name);
            failures += 1;
        }
    }
    println!(
        "\n{NOTE}\n\nWrote {} after {} s",
        path.display(),
        bench.started.elapsed().as_secs()
    );
    Ok(failures)
}

fn time_serdes(bench: &Bench) -> Result<()> {
    for (name, program) in [
        ("Rust", Some(bench.program("peer"))),
        ("baseline", bench.options.baseline.clone()),
    ] {
        if let Some(program) = program.filter(|_| bench.options.includes_entry(name)) {
            println!("Serdes, {name}:");
            finish(Command::new(program).arg("serdes"))?;
            println!();
        }
    }
    Ok(())
}

fn ours(bench: &Bench, row: &Row) -> Entry {
    suites::rust(bench, row.name, row.shape).variable("OPERATORS", 1)
}

fn entries(bench: &Bench, row: &Row) -> Vec<Entry> {
    let ours = ours(bench, row);
    let java = row.is_in_java.then(|| ours.on("Java", Program::Java(&[])));
    let baseline = suites::baseline(bench, &ours);
    let mut entries = Vec::from_iter([Some(ours), baseline, java].into_iter().flatten());
    entries.retain(|entry| bench.options.includes_entry(entry.name));
    entries
}

/// Adds a trial for each entry, and compares their outputs. The trials that succeed remain after a failure.
fn measure_row<'a>(
    bench: &'a Bench,
    row: &Row,
    entries: &'a [Entry],
    jvm: &mut Jvm,
    trials: &mut Vec<Trial<'a>>,
) -> Result<()> {
    for entry in entries {
        match entry.name {
            "Rust" => trials.extend(flattest(bench, row, entry, jvm)?),
            _ => trials.extend(Trial::run(bench, row, entry, Extent::WhileAffordable, jvm)?),
        }
    }
    let Some((first, others)) = trials.split_first_mut() else {
        return Ok(());
    };
    let mut short = None;
    for other in others {
        if first.cost.at_ten_n_us.is_some() == other.cost.at_ten_n_us.is_some() {
            first.compare(other)?;
            continue;
        }
        // One of them has stopped after N, so the other must process that input too.
        let (stopped, complete) = match other.cost.at_ten_n_us {
            None => (other, first.entry()),
            Some(_) => (&mut *first, other.entry()),
        };
        if short.is_none() && matches!(complete.program, Program::Rust(_)) {
            short = Trial::run(bench, row, complete, Extent::N, jvm)?;
        }
        match &mut short {
            Some(short) => short.compare(stopped)?,
            None => {
                anyhow::bail!("the inputs differ in length, so the outputs can only be compared with the entry Rust")
            }
        }
    }
    ensure!(
        first.entry().name != "Rust" || !grows(first),
        "the cost per record grew by more than a factor of {ALLOWED_GROWTH} in each of {ATTEMPTS} runs"
    );
    Ok(())
}

/// Repeats a row while its cost grows. Returns the trial with the least growth.
fn flattest<'a>(bench: &'a Bench, row: &Row, entry: &'a Entry, jvm: &mut Jvm) -> Result<Option<Trial<'a>>> {
    let mut best: Option<Trial<'a>> = None;
    for _ in 0..ATTEMPTS {
        let trial = Trial::run(bench, row, entry, Extent::TenN, jvm)?;
        let growth = |trial: &Option<Trial<'_>>| trial.as_ref().and_then(|trial| trial.cost.growth());
        if best.is_none() || growth(&trial) < growth(&best) {
            best = trial;
        }
        if !best.as_ref().is_some_and(grows) {
            break;
        }
    }
    ensure!(best.is_some(), "the program `peer` has no such row");
    Ok(best)
}

fn grows(trial: &Trial<'_>) -> bool {
    trial.is_steady && trial.cost.growth().is_some_and(|growth| growth > ALLOWED_GROWTH)
}

fn line(bench: &Bench, row: &Row, trials: &[Trial<'_>], has_passed: bool) -> String {
    let cost = |name: &str| Some(trials.iter().find(|trial| trial.entry().name == name)?.cost);
    let name = if has_passed {
        row.name.to_owned()
    } else {
        format!("{} (FAILED)", row.name)
    };
    let cells = cells(cost("Rust"), [cost("baseline"), cost("Java")]);
    format!(
        "| {name} | {} | {} |",
        bench.options.scaled(row.records),
        cells.join(" | ")
    )
}

fn cells(ours: Option<Cost>, peers: [Option<Cost>; 2]) -> Vec<String> {
    let number = |value: Option<f64>| value.map_or("–".to_owned(), |value| format!("{value:.2}"));
    let ours_us = ours.and_then(|cost| cost.at_ten_n_us);
    let mut cells = vec![
        number(ours.map(|cost| cost.at_n_us)),
        number(ours_us),
        number(ours.and_then(Cost::growth)),
    ];
    for peer in peers {
        let is_short = peer.is_some_and(|cost| cost.at_ten_n_us.is_none());
        cells.push(number(peer.map(Cost::last_us)) + if is_short { "\\*" } else { "" });
    }
    for peer in peers {
        cells.push(number(
            peer.zip(ours_us).map(|(peer, ours_us)| peer.last_us() / ours_us),
        ));
    }
    cells
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_peer_that_stopped_early_is_marked() {
        let cost = |at_n_us, at_ten_n_us| Some(Cost { at_n_us, at_ten_n_us });
        let cells = cells(cost(4.0, Some(2.0)), [cost(500.0, None), cost(9.0, Some(6.0))]);
        assert_eq!(cells, ["4.00", "2.00", "0.50", "500.00\\*", "6.00", "250.00", "3.00"]);
    }
}
