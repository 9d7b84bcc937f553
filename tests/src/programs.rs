//! Installs and runs other projects' programs.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Returns the output of a command.
///
/// # Panics
/// If it fails.
pub fn run(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    let [out, errors] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(output.status.success(), "{command:?}: {out}{errors}");
    out.trim().to_owned()
}

/// Returns a directory of the cache, which `install` fills unless it has completed before.
///
/// # Panics
/// If the cache cannot be written.
pub fn installed(name: &str, install: impl FnOnce(&Path)) -> PathBuf {
    let directory = crate::cache_folder().join(name);
    if !directory.join("complete").exists() {
        std::fs::create_dir_all(&directory).unwrap_or_else(|error| panic!("{name}: {error}"));
        install(&directory);
        File::create(directory.join("complete")).unwrap_or_else(|error| panic!("{name}: {error}"));
    }
    directory
}

/// Returns the interpreter of a virtual environment that has this requirement of pip.
///
/// # Panics
/// If it cannot be installed.
pub fn python_with(name: &str, requirement: &str) -> PathBuf {
    let directory = installed(name, |directory| {
        run(Command::new("python3").args(["-m", "venv"]).arg(directory));
        run(Command::new(directory.join("bin/pip")).args(["install", requirement]));
    });
    directory.join("bin/python")
}
