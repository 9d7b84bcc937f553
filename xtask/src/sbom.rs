//! `cargo xtask nightly sbom`: a software bill of materials for each package, in CycloneDX.

use std::fs;

use anyhow::{Context, Result, ensure};

use crate::cargo::{self, Metadata};
use crate::progress::Stage;
use crate::tools::{self, Tool};

const CARGO_CYCLONEDX: Tool = Tool {
    name: "cargo-cyclonedx",
    version: "0.5.10",
    options: &[],
};

/// Writes `sbom/PACKAGE.cdx.json` in the target directory.
pub(crate) fn stage() -> Stage {
    Stage::check("sbom", write)
}

fn write() -> Result<()> {
    let options = ["cyclonedx", "--format", "json", "--spec-version", "1.5"];
    tools::run(CARGO_CYCLONEDX.command()?.args(options))?;
    let metadata = Metadata::read()?;
    let folder = metadata.target_dir().join("sbom");
    fs::create_dir_all(&folder)?;
    // The tool writes next to each manifest, and the target directory may be on another file system.
    for package in metadata.packages() {
        let name = format!("{}.cdx.json", package.name());
        let written = package.folder().join(&name);
        fs::copy(&written, folder.join(&name)).with_context(|| format!("cannot copy {}", written.display()))?;
        fs::remove_file(written)?;
    }
    let bill = fs::read_to_string(folder.join("streams-dsl.cdx.json"))?;
    for native in cargo::CPP_PACKAGES {
        ensure!(
            bill.contains(&format!("pkg:cargo/{native}@")),
            "the bill of materials of streams-dsl lacks {native}"
        );
    }
    eprintln!("    written to {}", folder.display());
    Ok(())
}
