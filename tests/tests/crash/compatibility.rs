//! The current code reads what the releases stored (docs/compatibility.md).

#[path = "../../examples/release/application.rs"]
pub(crate) mod application;
#[path = "compatibility/billing.rs"]
mod billing;
#[path = "compatibility/database.rs"]
mod database;
#[path = "compatibility/drops.rs"]
mod drops;
#[path = "../../examples/release-drops/program.rs"]
mod drops_program;
#[path = "compatibility/files.rs"]
mod files;
#[path = "compatibility/import.rs"]
mod import;
#[path = "../../examples/release-billing/log_time.rs"]
pub(crate) mod log_time;
#[path = "compatibility/metering.rs"]
mod metering;
#[path = "../../examples/release-operators/program.rs"]
mod operators;
#[path = "compatibility/restored.rs"]
mod restored;
#[path = "compatibility/resume.rs"]
mod resume;
#[path = "compatibility/revisions.rs"]
mod revisions;
#[path = "../../examples/release-revisions/program.rs"]
mod revisions_program;
#[path = "compatibility/rules.rs"]
pub(crate) mod rules;
#[path = "compatibility/rules_date.rs"]
mod rules_date;
#[path = "../../examples/release-metering/service.rs"]
mod service;
#[path = "compatibility/upgrade.rs"]
pub(crate) mod upgrade;
#[path = "compatibility/verify.rs"]
mod verify;

use std::path::PathBuf;
use std::process::Command;

use tempfile::TempDir;

fn fixture(name: &str) -> PathBuf {
    streams_tests::project_file(&format!("tests/compatibility/fixtures/{name}"))
}

fn fixture_text(name: &str) -> String {
    std::fs::read_to_string(fixture(name)).unwrap()
}

/// Unpacks `state/`, `snapshots/` and `topics.json` into a temporary directory.
fn unpack() -> TempDir {
    unpack_file("stored.tar.gz")
}

fn unpack_file(name: &str) -> TempDir {
    let directory = TempDir::new().unwrap();
    let mut tar = Command::new("tar");
    tar.arg("-xzf").arg(fixture(name));
    assert!(tar.arg("-C").arg(directory.path()).status().unwrap().success());
    directory
}
