//! Checks that mdBook builds the guide (`docs/guide`). Tests of streams-dsl check its Rust blocks and timelines, and a
//! house rule checks its links.

use anyhow::{Context, Result, ensure};

use crate::cargo::Metadata;
use crate::progress::Stage;
use crate::tools::Tool;

/// mdBook, without its server, watcher and search features.
const MDBOOK: Tool = Tool {
    name: "mdbook",
    version: "0.5.4",
    options: &["--no-default-features"],
};

/// Builds the book in the target directory. Needs no network once mdBook is installed.
pub(crate) fn stage() -> Stage {
    Stage::check("guide", build)
}

fn build() -> Result<()> {
    let folder = Metadata::read()?.target_dir().join("guide");
    let output = MDBOOK
        .command()?
        .args(["build", "docs/guide", "--dest-dir"])
        .arg(&folder)
        .output()
        .context("cannot start mdbook")?;
    let told = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "`mdbook build docs/guide` ended with {}:\n{told}",
        output.status
    );
    // mdBook only warns about a broken book.
    let warned = told
        .lines()
        .find(|line| line.contains("WARN") || line.contains("ERROR"));
    ensure!(warned.is_none(), "mdBook warns:\n{told}");
    Ok(())
}
