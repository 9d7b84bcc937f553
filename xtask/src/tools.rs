//! External tools. xtask installs each on first use in `${XDG_CACHE_HOME:-~/.cache}/kafka-streams-rust/tools`, at a
//! pinned version, so that a new release cannot break the build.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::cargo::{self, Invocation};

/// A program from crates.io.
pub(crate) struct Tool {
    /// The package. Its binary has the same name, without any `-cli` suffix.
    pub(crate) name: &'static str,
    /// The version.
    pub(crate) version: &'static str,
    /// Options of `cargo install`, such as a choice of features.
    pub(crate) options: &'static [&'static str],
}

impl Tool {
    /// Returns a command that runs the tool in the workspace root. Installs the tool if it is missing.
    pub(crate) fn command(&self) -> Result<Command> {
        let mut command = Command::new(self.installed()?);
        command.current_dir(cargo::root());
        Ok(command)
    }

    fn installed(&self) -> Result<PathBuf> {
        let root = cargo::cache_dir()
            .join("tools")
            .join(format!("{}-{}", self.name, self.version));
        let program = root.join("bin").join(self.name.trim_end_matches("-cli"));
        if program.is_file() {
            return Ok(program);
        }
        let call = self.install(&root);
        eprintln!(
            "    installing {} once, which takes a few minutes: {}",
            self.name,
            call.shown()
        );
        call.run()?;
        // Only the program is needed again.
        std::fs::remove_dir_all(root.join("target"))
            .with_context(|| format!("cannot remove the compiled parts of {}", self.name))?;
        Ok(program)
    }

    /// Unoptimized: compiling is the cost here, and a run takes about a second either way.
    fn install(&self, root: &Path) -> Invocation {
        let path = root.display().to_string();
        Invocation::new(["install", self.name, "--locked", "--debug", "--version", self.version])
            .args(["--root", &path])
            .args(self.options.iter().copied())
            .env("CARGO_TARGET_DIR", &root.join("target").display().to_string())
            .env("CARGO_PROFILE_DEV_DEBUG", "false")
    }
}

/// Runs a command, and returns an error unless it succeeds.
pub(crate) fn run(command: &mut Command) -> Result<()> {
    let status = command.status().with_context(|| format!("cannot start {command:?}"))?;
    ensure!(status.success(), "{command:?} ended with {status}");
    Ok(())
}
