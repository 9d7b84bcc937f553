//! `cargo xtask lint`: the static checks.

pub(crate) mod deny;
mod guide;
mod house;
mod spelling;

pub(crate) use self::house::files;

use std::process::ExitCode;

use anyhow::{Result, bail};

use crate::cargo::{Invocation, LIBRARIES, Metadata};
use crate::progress::{self, Stage};
use crate::setup;

/// Runs all checks, those that need no C++ (`core`), or a single one.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let subset = match args {
        [] => "all",
        [one] => one.as_str(),
        _ => bail!("`cargo xtask lint` takes one subset: core, house, deny, spelling, guide or all"),
    };
    let stages = stages(subset)?;
    let needs = if subset == "all" {
        setup::Needs::Cpp
    } else {
        setup::Needs::Rust
    };
    setup::ensure(needs)?;
    progress::run(
        &format!("lint {subset}"),
        &stages,
        &Metadata::read()?.target_dir(),
        progress::OnFailure::Stop,
    )
}

/// Returns the checks of a subset, cheapest first.
pub(crate) fn stages(subset: &str) -> Result<Vec<Stage>> {
    let house = Stage::check("house rules", house::check);
    let fmt = Stage::cargo("rustfmt", Invocation::new(["fmt", "--all", "--check"]));
    Ok(match subset {
        "house" => vec![house],
        "deny" => vec![deny::stage()],
        "spelling" => vec![spelling::stage()],
        "guide" => vec![guide::stage()],
        "core" => vec![
            house,
            fmt,
            Stage::cargo("clippy without C++", clippy_core()),
            Stage::cargo("docs without C++", docs_core()),
        ],
        // Clippy without C++ is left to `lint core` and the nightly run.
        "all" => vec![
            house,
            fmt,
            spelling::stage(),
            deny::stage(),
            guide::stage(),
            Stage::cargo(
                "clippy",
                Invocation::new([
                    "clippy",
                    "--workspace",
                    "--all-features",
                    "--all-targets",
                    "--",
                    "-D",
                    "warnings",
                ]),
            ),
        ],
        other => bail!("unknown subset `{other}`; use core, house, deny, spelling, guide or all"),
    })
}

fn clippy_core() -> Invocation {
    let packages = LIBRARIES.iter().chain(&["xtask"]).flat_map(|name| ["-p", name]);
    let features = [
        "--no-default-features",
        "--features",
        "streams-state/conformance,streams-core/test-hooks,streams-core/fuzzing",
    ];
    Invocation::new(["clippy"])
        .args(packages)
        .args(features)
        .args(["--all-targets", "--", "-D", "warnings"])
}

/// Returns the call that builds the API documentation with all features.
pub(crate) fn docs() -> Invocation {
    Invocation::new(["doc", "--workspace", "--all-features", "--no-deps", "--lib"]).env("RUSTDOCFLAGS", "-D warnings")
}

fn docs_core() -> Invocation {
    let packages = LIBRARIES.iter().flat_map(|name| ["-p", name]);
    let call = Invocation::new(["doc", "--no-deps", "--no-default-features"]).args(packages);
    call.env("RUSTDOCFLAGS", "-D warnings")
}
