//! `cargo xtask test`: the tests in order of cost.

mod capacity;

use std::process::ExitCode;
use std::time::Instant;

use anyhow::{Result, bail, ensure};

use self::capacity::Capacity;
use crate::cargo::{Invocation, LIBRARIES, Metadata, Priority};
use crate::progress::lanes::{self, Lane};
use crate::progress::{self, Stage};
use crate::{setup, simulate};

const OPERATORS: &str = "operators";
const SIMULATOR: &str = "simulator";
const DOCTESTS: &str = "examples in the documentation";

/// Runs one subset, or all. Options select tests as they do for `cargo test`, from the same build.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let subset = match args {
        [] => "all",
        [option, ..] if option.starts_with('-') => {
            setup::ensure(setup::Needs::Everything)?;
            return whole().args(args).run().map(|()| ExitCode::SUCCESS);
        }
        [one] => one.as_str(),
        _ => bail!("`cargo xtask test` takes one subset, or options of `cargo test` such as `--test crash NAME`"),
    };
    let metadata = Metadata::read()?;
    let stages = stages(subset, &metadata)?;
    let needs = match subset {
        "core" => setup::Needs::Rust,
        "offline" => setup::Needs::Cpp,
        _ => setup::Needs::Everything,
    };
    setup::ensure(needs)?;
    if cfg!(target_os = "linux") && matches!(subset, "offline" | "all") {
        setup::ensure_valgrind()?;
    }
    #[allow(clippy::disallowed_methods, reason = "the total time is printed")]
    let start = Instant::now();
    let lanes = if subset == "all" {
        progress::run_call(&whole().args(["--tests", "--no-run"]), &metadata.target_dir())?;
        Capacity::of_host().lanes(stages)
    } else {
        vec![Lane {
            stages,
            priority: Priority::Normal,
        }]
    };
    lanes::run(&format!("test {subset}"), &lanes, &metadata.target_dir(), start)
}

/// The stages of a subset.
pub(crate) fn stages(subset: &str, metadata: &Metadata) -> Result<Vec<Stage>> {
    Ok(match subset {
        "core" => vec![
            Stage::cargo("core without C++", core_tests()),
            Stage::cargo(SIMULATOR, simulate::tests()),
            xtask_tests(),
        ],
        "offline" => offline_stages(metadata)?,
        "broker" => broker_stages(metadata)?,
        "crash" => vec![test_binary("crash", metadata)?],
        "all" => {
            let mut stages = offline_stages(metadata)?;
            stages.extend(broker_stages(metadata)?);
            stages.push(test_binary("crash", metadata)?);
            stages
        }
        other => bail!("there is no subset `{other}`; there are core, offline, broker, crash and all"),
    })
}

fn xtask_tests() -> Stage {
    Stage::cargo("xtask", Invocation::new(["test", "-p", "xtask"]))
}

/// The tests and doctests of the libraries without C++, with the store conformance suite, the crash points and the
/// decoders.
pub(crate) fn core_tests() -> Invocation {
    let packages = LIBRARIES.iter().flat_map(|name| ["-p", name]);
    Invocation::new(["test"]).args(packages).args([
        "--no-default-features",
        "--features",
        "streams-state/conformance,streams-core/test-hooks,streams-core/fuzzing",
    ])
}

/// The integration tests of the libraries: operators, metering, decoders and compile errors.
fn operators(metadata: &Metadata) -> Stage {
    let packages = LIBRARIES.iter().chain(&["compile-errors"]);
    let targets = packages.flat_map(|package| test_targets(metadata, package));
    Stage::cargo(OPERATORS, whole().args(targets.flat_map(|name| ["--test", name])))
}

/// Every call with C++ tests a part of the same build: all packages with all features. With a choice of packages cargo
/// would choose other features below them too, and compile the libraries once for each choice.
pub(crate) fn whole() -> Invocation {
    Invocation::new(["test", "--workspace", "--exclude", "xtask", "--all-features"])
}

/// Returns the stages that need no broker.
fn offline_stages(metadata: &Metadata) -> Result<Vec<Stage>> {
    // The simulator's longest tests need an optimized build, which the nightly stage `simulator` has.
    let longest = ["adapters_", "an_adapter_", "the_same_seed_", "standbys::tasks_move_"];
    let skipped = longest.map(|name| format!("--skip=simulate::tests::{name}"));
    let mut stages = vec![
        operators(metadata),
        xtask_tests(),
        Stage::cargo(
            "libraries with RocksDB and librdkafka",
            whole().args(["--lib", "--bins", "--", "--skip=simulate::"]),
        ),
        Stage::cargo(SIMULATOR, whole().args(["--lib", "--", "simulate::"]).args(skipped)),
        Stage::cargo(DOCTESTS, whole().args(["--doc"])),
        test_binary("offline", metadata)?,
    ];
    let examples = example_tests(metadata);
    if !examples.is_empty() {
        let chosen = examples.iter().flat_map(|name| ["--test", name]);
        stages.push(Stage::cargo("examples", whole().args(chosen)));
    }
    Ok(stages)
}

/// With a real Kafka, which the testkit starts.
fn broker_stages(metadata: &Metadata) -> Result<Vec<Stage>> {
    let testkit = test_targets(metadata, "streams-testkit");
    let chosen = testkit.iter().flat_map(|name| ["--test", name]);
    Ok(vec![
        Stage::cargo("testkit", whole().args(chosen)),
        test_binary("broker", metadata)?,
    ])
}

/// Returns the stage for one test binary of `streams-tests`. A missing binary is an error, so that it cannot pass unnoticed.
pub(crate) fn test_binary(name: &str, metadata: &Metadata) -> Result<Stage> {
    let exists = metadata
        .package("streams-tests")
        .is_some_and(|package| package.targets("test").contains(&name));
    ensure!(
        exists,
        "the test binary `{name}` of streams-tests is missing: tests/tests/{name}.rs"
    );
    Ok(Stage::cargo(name, test_binary_call(name)))
}

/// Returns the call that runs one test binary of `streams-tests`.
pub(crate) fn test_binary_call(name: &str) -> Invocation {
    let threads = Capacity::of_host().threads(name).to_string();
    whole().args(["--test", name]).env("RUST_TEST_THREADS", &threads)
}

/// The integration tests of the packages in the folder `examples`, and of `usage-billing`. They need no broker.
fn example_tests(metadata: &Metadata) -> Vec<&str> {
    let examples = crate::cargo::root().join("examples");
    let inside = |package: &crate::cargo::Package<'_>| {
        package.folder().starts_with(&examples) || package.name() == "usage-billing"
    };
    metadata
        .packages()
        .into_iter()
        .filter(inside)
        .flat_map(|package| package.targets("test"))
        .collect()
}

/// The integration tests of a package.
fn test_targets<'m>(metadata: &'m Metadata, package: &str) -> Vec<&'m str> {
    metadata
        .package(package)
        .map(|package| package.targets("test"))
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_core_subset_compiles_no_cpp() -> Result<()> {
        for stage in stages("core", &Metadata::read()?)? {
            for call in stage.calls() {
                assert!(!call.needs_cpp(), "{}", call.shown());
            }
        }
        Ok(())
    }

    #[test]
    fn all_contains_every_subset() -> Result<()> {
        let metadata = Metadata::read()?;
        let names = |subset: &str| -> Result<Vec<String>> {
            Ok(stages(subset, &metadata)?.into_iter().map(|stage| stage.name).collect())
        };
        let all = names("all")?;
        for subset in ["core", "offline", "broker", "crash"] {
            for name in names(subset)? {
                // Its parts run as operators, libraries and documentation.
                let is_split = name == "core without C++";
                assert!(is_split || all.contains(&name), "{subset} has `{name}`, all has not");
            }
        }
        Ok(())
    }

    #[test]
    fn all_runs_every_test_target() -> Result<()> {
        let metadata = Metadata::read()?;
        let stages = stages("all", &metadata)?;
        let calls = stages.iter().flat_map(Stage::calls);
        let run: Vec<&str> = calls.flat_map(|call| call.values_of("--test")).collect();
        for package in metadata.packages().iter().filter(|package| package.name() != "xtask") {
            for target in package.targets("test") {
                assert!(run.contains(&target), "no stage runs `{target}`");
            }
        }
        Ok(())
    }

    #[test]
    fn a_test_binary_that_vanished_is_an_error() -> Result<()> {
        let error = test_binary("no-such-binary", &Metadata::read()?).err();
        assert!(error.is_some_and(|error| error.to_string().contains("tests/tests/no-such-binary.rs")));
        Ok(())
    }
}
