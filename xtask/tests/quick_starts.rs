//! The commands that a newcomer tries first must not build anything.
#![allow(clippy::unwrap_used, reason = "test code")]

use std::path::Path;
use std::process::Command;

/// Runs xtask where it can find no other program, and returns whether it succeeded, with its output.
fn without_tools(args: &[&str]) -> (bool, String) {
    let output = Command::new(env!("CARGO_BIN_EXE_xtask"))
        .args(args)
        .env_clear()
        .env("PATH", "")
        .output()
        .unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.success(), text)
}

#[test]
fn help_builds_nothing() {
    for (command, shown) in [
        ("bench", "handover"),
        ("new", "--metering"),
        ("simulate", "--seeds"),
        ("chaos", "--minutes"),
    ] {
        let (is_fine, text) = without_tools(&[command, "--help"]);
        assert!(is_fine && text.contains(shown), "{command}: {text}");
    }
    let (is_fine, text) = without_tools(&["bench", "jav"]);
    assert!(!is_fine && text.contains("invalid value 'jav'"), "{text}");
}

#[test]
fn a_service_is_generated_without_a_build() {
    let project = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("new-{}", std::process::id()));
    let (is_fine, text) = without_tools(&["new", "billing", "--metering", "--dir", project.to_str().unwrap()]);
    assert!(is_fine, "{text}");
    assert!(project.join("library/streams-billing/Cargo.toml").is_file());
    assert!(project.join("accounts.jsonl").is_file());
    std::fs::remove_dir_all(project).unwrap();
}
