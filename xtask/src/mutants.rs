//! `cargo xtask mutants`: breaks one rule at a time in a copy of the code, and reports the simulator seed and the unit
//! test that detect it. A mutant that survives both reveals a missing test.
//!
//! All mutants are compiled into one program, and an environment variable enables one of them.

mod commit_checks;
mod list;
mod log_time;
mod order;
mod read_ahead;
mod repair;
mod savepoints;
mod unsimulated;
mod warm_ups;

#[cfg(unix)]
use std::os::unix::fs::symlink;
#[cfg(windows)]
use std::os::windows::fs::symlink_dir as symlink;
use std::path::PathBuf;
use std::process::{Command, ExitCode, Output};
use std::time::Instant;

use anyhow::{Context, Result, bail};

use self::list::{ALL, Mutant, Tests};
use crate::cargo::{self, Invocation, Metadata};
use crate::{setup, simulate};

/// The default number of seeds for each mutant.
const MAX_SEEDS: &str = "10000";
/// The variable that names the enabled mutant.
const SWITCH: &str = "STREAMS_MUTANT";
/// The switch, appended to each crate that has a mutant.
const SWITCH_SOURCE: &str = r#"
/// Whether a mutant is switched on.
#[must_use]
pub fn broken(name: &str) -> bool {
    static ON: std::sync::OnceLock<String> = std::sync::OnceLock::new();
    ON.get_or_init(|| std::env::var("STREAMS_MUTANT").unwrap_or_default()) == name
}
"#;

fn all() -> impl Iterator<Item = &'static Mutant> {
    ALL.iter()
        .chain(&order::ORDER)
        .chain(&log_time::LOG_TIME)
        .chain(&warm_ups::WARM_UPS)
        .chain(&commit_checks::COMMIT_CHECKS)
        .chain(&repair::REPAIR)
        .chain(&savepoints::SAVEPOINTS)
        .chain(&read_ahead::READ_AHEAD)
        .chain(&read_ahead::OF_STORES)
        .chain(&unsimulated::UNSIMULATED)
}

fn is_among(mutants: &[Mutant], mutant: &Mutant) -> bool {
    mutants.iter().any(|listed| listed.name == mutant.name)
}

fn is_of_commit_checks(mutant: &Mutant) -> bool {
    is_among(&commit_checks::COMMIT_CHECKS, mutant) || is_among(&repair::REPAIR, mutant)
}

/// Runs all mutants, or those named: `cargo xtask mutants [--list] [--seeds N] [--tests] [NAME...]`.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let (mut seeds, mut tests, mut names) = (MAX_SEEDS.to_owned(), false, Vec::new());
    let mut rest = args.iter();
    while let Some(word) = rest.next() {
        match word.as_str() {
            "--list" => {
                all().for_each(|mutant| println!("{}: {}", mutant.name, mutant.what));
                return Ok(ExitCode::SUCCESS);
            }
            "--seeds" => seeds = rest.next().context("--seeds needs a number")?.clone(),
            "--tests" => tests = true,
            name if all().any(|mutant| mutant.name == name) => names.push(name.to_owned()),
            other => bail!("there is no mutant `{other}`; `cargo xtask mutants --list` lists them"),
        }
    }
    setup::ensure(setup::Needs::Rust)?;
    let copy = Copy::make()?;
    println!("| rule | mutant | injected bug | found by | failure |\n|---|---|---|---|---|");
    let mut missed = 0;
    for mutant in all().filter(|mutant| names.is_empty() || names.contains(&mutant.name.to_owned())) {
        let started = started();
        let is_simulated = !is_among(&unsimulated::UNSIMULATED, mutant) && !is_among(&read_ahead::OF_STORES, mutant);
        let by_seed = if is_simulated { copy.seed(mutant, &seeds)? } else { None };
        // Run the unit tests if no seed detects the mutant, or with `--tests`.
        let by_test = if tests || by_seed.is_none() {
            copy.test(mutant)?
        } else {
            None
        };
        missed += usize::from(by_seed.is_none() && by_test.is_none());
        let no_seed = if is_simulated {
            format!("none of {seeds} seeds")
        } else {
            "not simulated".to_owned()
        };
        let (seed, how) = by_seed.unwrap_or((no_seed, String::new()));
        let test = by_test.map(|test| format!(", `{test}`")).unwrap_or_default();
        println!(
            "| {} | `{}` | {} | {seed}{test} | {how} |",
            mutant.rule, mutant.name, mutant.what
        );
        eprintln!("{}: {} s", mutant.name, started.elapsed().as_secs());
    }
    Ok(ExitCode::from(u8::from(missed > 0)))
}

#[allow(clippy::disallowed_methods, reason = "reports the duration of a run")]
fn started() -> Instant {
    Instant::now()
}

/// A copy of the checkout with its own compiled files.
struct Copy {
    root: PathBuf,
    sources: PathBuf,
    target: PathBuf,
}

/// Removes the files below `folder` that are not in `kept`. Cargo would compile a module or a test that was deleted since.
fn remove_others(folder: &std::path::Path, kept: &std::collections::BTreeSet<PathBuf>) -> Result<()> {
    for entry in std::fs::read_dir(folder).with_context(|| format!("list {}", folder.display()))? {
        let entry = entry?;
        match entry.path() {
            path if entry.file_type()?.is_dir() => remove_others(&path, kept)?,
            path if kept.contains(&path) => {}
            path => std::fs::remove_file(&path).with_context(|| format!("remove {}", path.display()))?,
        }
    }
    Ok(())
}

impl Copy {
    fn make() -> Result<Self> {
        let folder = Metadata::read()?.target_dir().join("mutants");
        let copy = Copy {
            root: cargo::root().to_path_buf(),
            sources: folder.join("checkout"),
            target: folder.join("target"),
        };
        let listed = Command::new("git")
            .args(["ls-files", "--cached", "--others", "--exclude-standard"])
            .current_dir(&copy.root)
            .output()
            .context("git lists the files of the checkout")?;
        let listed = String::from_utf8_lossy(&listed.stdout);
        let files = Vec::from_iter(listed.lines().filter(|file| copy.root.join(file).exists()));
        files.iter().try_for_each(|file| copy.take_over(file))?;
        remove_others(
            &copy.sources,
            &files.iter().map(|file| copy.sources.join(file)).collect(),
        )?;
        Ok(copy)
    }

    /// Copies a file with its mutants inserted. An unchanged file is skipped, so that it is not compiled again.
    fn take_over(&self, file: &str) -> Result<()> {
        let (from, to) = (self.root.join(file), self.sources.join(file));
        if let Some(folder) = to.parent() {
            std::fs::create_dir_all(folder).with_context(|| format!("make {}", folder.display()))?;
        }
        if from.is_dir() && !to.exists() {
            let link = std::fs::read_link(&from).with_context(|| format!("read the link {}", from.display()))?;
            return symlink(link, &to).with_context(|| format!("link {}", to.display()));
        }
        let Ok(bytes) = std::fs::read(&from) else {
            return Ok(()); // a link to a directory
        };
        let bytes = match String::from_utf8(bytes) {
            Ok(text) => with_mutants(file, text)?.into_bytes(),
            Err(binary) => binary.into_bytes(),
        };
        if std::fs::read(&to).is_ok_and(|there| there == bytes) {
            return Ok(());
        }
        std::fs::write(&to, bytes).with_context(|| format!("write {}", to.display()))
    }

    fn output(&self, mutant: &str, call: &Invocation) -> Result<Output> {
        let mut process = call.process();
        process.current_dir(&self.sources).env("CARGO_TARGET_DIR", &self.target);
        process.env(SWITCH, mutant).output().context("cargo runs")
    }

    /// Returns the seed that detects the mutant, and the failure. That seed must pass without the mutant.
    fn seed(&self, mutant: &Mutant, seeds: &str) -> Result<Option<(String, String)>> {
        let mut arguments = vec!["--seeds".to_owned(), seeds.to_owned()];
        if is_among(&order::ORDER, mutant) {
            arguments.extend(["--topology", "ordered-*"].map(str::to_owned));
        } else if is_among(&log_time::LOG_TIME, mutant) {
            arguments.extend(["--topology", "logged-*"].map(str::to_owned));
        } else if is_among(&warm_ups::WARM_UPS, mutant) {
            arguments.extend(["--topology", "count", "--classic"].map(str::to_owned));
        } else if is_among(&savepoints::SAVEPOINTS, mutant) {
            arguments.extend(["--topology", savepoints::topology_of(mutant), "--savepoints"].map(str::to_owned));
        } else if is_of_commit_checks(mutant) {
            arguments.extend(["--topology", "count"].map(str::to_owned));
        }
        let call = simulate::optimized_call(&arguments);
        let output = self.output(mutant.name, &call)?;
        let said = String::from_utf8_lossy(&output.stderr);
        if output.status.success() {
            return Ok(None);
        }
        let Some((topology, failure)) = said
            .lines()
            .find_map(|line| line.strip_prefix("topology ")?.split_once(": seed "))
        else {
            bail!("mutant {} failed to run:\n{said}", mutant.name);
        };
        let (seed, how) = failure.split_once(" fails: ").unwrap_or((failure, ""));
        // The last value of an option counts.
        arguments.extend(["--seed", seed, "--seeds", "1"].map(str::to_owned));
        let unbroken = self.output("", &simulate::optimized_call(&arguments))?;
        if !unbroken.status.success() {
            let error = String::from_utf8_lossy(&unbroken.stderr);
            bail!("seed {seed} ({topology}) fails without a mutant; fix it first:\n{error}");
        }
        let how: String = how.chars().take(100).collect();
        Ok(Some((format!("seed {seed} ({topology})"), how.replace('|', "/"))))
    }

    /// Returns the first of the mutant's tests that fails with it.
    fn test(&self, mutant: &Mutant) -> Result<Option<String>> {
        let package = mutant.file.split("/src/").next().unwrap_or_default().replace('/', "-");
        for tests in mutant.tests {
            let failed = match tests {
                Tests::OwnCrate => self.test_of(mutant, &package, "--lib", "")?,
                Tests::Engine(filter) => self.test_of(mutant, "streams-core-engine", "--lib", filter)?,
                Tests::Dsl(filter) => self.test_of(mutant, "streams-dsl", "--test=dsl", filter)?,
            };
            if failed.is_some() {
                return Ok(failed);
            }
        }
        Ok(None)
    }

    fn test_of(&self, mutant: &Mutant, package: &str, target: &str, filter: &str) -> Result<Option<String>> {
        let options = ["test", "-p", package, target, "--no-default-features", "--no-fail-fast"];
        let call = |filter: &str| Invocation::new(options).args([filter]);
        let output = self.output(mutant.name, &call(filter))?;
        let said = String::from_utf8_lossy(&output.stdout);
        let failed = said
            .lines()
            .filter_map(|line| line.strip_prefix("test ")?.strip_suffix(" ... FAILED"));
        let Some(test) = failed.min() else { return Ok(None) };
        if !self.output("", &call(test))?.status.success() {
            bail!("the test {test} of {package} fails without a mutant; fix it first");
        }
        Ok(Some(format!("{package} {test}")))
    }
}

/// Returns a file's code with its mutants inserted, each under its condition.
fn with_mutants(file: &str, mut text: String) -> Result<String> {
    for mutant in all().filter(|mutant| mutant.file == file) {
        if text.matches(mutant.old).count() != 1 {
            bail!(
                "mutant {}: its pattern must occur exactly once in {file}; update it in xtask/src/mutants",
                mutant.name
            );
        }
        let asks = format!("crate::broken({:?})", mutant.name);
        text = text.replace(mutant.old, &mutant.new.replace("BROKEN", &asks));
    }
    if file
        .strip_suffix("lib.rs")
        .is_some_and(|folder| all().any(|mutant| mutant.file.starts_with(folder)))
    {
        text.push_str(SWITCH_SOURCE);
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_mutant_pattern_matches_once_and_has_a_switch() -> Result<()> {
        for mutant in all() {
            let text = std::fs::read_to_string(cargo::root().join(mutant.file))?;
            let broken = with_mutants(mutant.file, text)?;
            assert!(
                broken.contains(&format!("broken({:?})", mutant.name)),
                "{}",
                mutant.name
            );
        }
        Ok(())
    }
}
