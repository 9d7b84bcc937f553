//! `cargo xtask nightly platforms`: type-checks the workspace for other platforms, without their C compilers.

use std::env::consts::ARCH;
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::cargo::{self, Invocation, LIBRARIES, Metadata};
use crate::tools;

const UNIX_TARGETS: [&str; 3] = [
    "aarch64-apple-darwin",
    "aarch64-unknown-linux-gnu",
    "x86_64-unknown-linux-musl",
];
const WINDOWS: &str = "x86_64-pc-windows-gnu";
/// The packages besides [`LIBRARIES`] that need no C or C++ without their default features.
const OTHERS_WITHOUT_CPP: [&str; 7] = [
    "xtask",
    "streams-app",
    "streams-billing",
    "streams-testkit",
    "invoices",
    "saas-billing",
    "word-count",
];

pub(crate) fn check() -> Result<()> {
    let add = ["target", "add", WINDOWS].into_iter().chain(UNIX_TARGETS);
    tools::run(Command::new("rustup").args(add)).context("cannot install the targets' standard libraries")?;
    let directory = Metadata::read()?.target_dir().join("platforms");
    fs::create_dir_all(&directory)?;
    for target in UNIX_TARGETS {
        let call = call(target, &directory).args(["--workspace", "--all-features"]);
        without_compilers(call, target, &directory)?.run()?;
    }
    let packages = LIBRARIES.into_iter().chain(OTHERS_WITHOUT_CPP);
    let windows = call(WINDOWS, &directory).args(packages.flat_map(|name| ["-p", name]));
    windows.args(["--no-default-features"]).run()?;

    let with_kafka = call(WINDOWS, &directory).args(["-p", "streams-app"]);
    let output = with_kafka.process().output()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(
        !output.status.success() && errors.contains("WSL 2"),
        "the feature `kafka` does not recommend WSL 2 on Windows:\n{errors}"
    );
    Ok(())
}

/// The separate directory keeps the empty C libraries out of the usual build.
fn call(target: &str, directory: &Path) -> Invocation {
    Invocation::new(["check", "--locked", "--target", target]).env("CARGO_TARGET_DIR", &directory.to_string_lossy())
}

/// Makes the build scripts generate their Rust code from the host's headers, and compile nothing.
fn without_compilers(mut call: Invocation, target: &str, directory: &Path) -> Result<Invocation> {
    let stub = cargo::root().join("xtask/no-compiler.sh");
    let suffix = target.replace('-', "_");
    for tool in ["CC", "CXX", "AR"] {
        call = call.env(&format!("{tool}_{suffix}"), &stub.to_string_lossy());
    }
    let empty = directory.to_string_lossy();
    fs::write(directory.join("libssl.so"), "")?;
    fs::write(directory.join("libcrypto.so"), "")?;
    Ok(call
        .args(["--config", &format!("target.{target}.rdkafka.rustc-link-lib=[]")])
        .env("ROCKSDB_LIB_DIR", &empty)
        .env(
            "BINDGEN_EXTRA_CLANG_ARGS",
            &format!("--target={ARCH}-unknown-linux-gnu"),
        )
        .env("OPENSSL_LIB_DIR", &empty)
        .env("OPENSSL_INCLUDE_DIR", "/usr/include"))
}
