//! `cargo xtask demo`: a billing example on a real Kafka, killed once in the middle.

use std::collections::BTreeSet;
use std::process::ExitCode;

use anyhow::Result;

use crate::cargo::{self, Invocation, Metadata};
use crate::prebuilt::Prebuilt;
use crate::progress::bar;
use crate::setup;

const PROFILE: &str = "demo";

/// An example's package, followed by the features of its demo.
pub(crate) type Example = &'static [&'static str];
pub(crate) const SAAS: Example = &["saas-billing", "--features", "demo"];
pub(crate) const FLIGHTS: Example = &["usage-billing"];

/// Compiles an example, then runs it with `--demo` and `args`. It is `saas-billing`, unless there is an argument other than
/// `--stay`, such as `--flights` or `--data DIR`.
///
/// The example starts the broker, kills and restarts the application, and exits with 0 only if every bill is right.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let mut example = if args.iter().all(|arg| arg == "--stay") {
        SAAS
    } else {
        FLIGHTS
    };
    let mut args = Vec::from_iter(args.iter().filter(|arg| *arg != "--flights").cloned());
    if let Err(error) = setup::ensure(setup::Needs::Broker) {
        args.retain(|arg| arg != "--stay");
        example = FLIGHTS;
        setup::ensure(setup::Needs::Cpp)?;
        eprintln!("{error:#}\nKafka cannot start without them, so the demo bills flights in memory.");
    }
    let rocksdb = match std::env::var_os("ROCKSDB_LIB_DIR") {
        Some(_) => None,
        None => Some(Prebuilt::obtain(false)?),
    };
    if !Metadata::read()?.target_dir().join(PROFILE).exists() {
        eprintln!("The demo is compiled once, in about 11 CPU-minutes.");
    }
    let packages = package_count(example)?;
    let build = call("build", example, rocksdb.as_ref()).args(["--message-format=json-render-diagnostics"]);
    bar::run("compiling the demo", &build.process(), |output| {
        (compiled(output), packages)
    })?;
    let status = run(example, rocksdb.as_ref(), &args).status()?;
    Ok(status
        .code()
        .and_then(|code| u8::try_from(code).ok())
        .map_or(ExitCode::FAILURE, ExitCode::from))
}

/// Adds the demo's profile to a call. The profile has a separate directory, so the RocksDB that the tests use is not
/// touched. If the call needs RocksDB and `rocksdb` is `None`, the environment must set `ROCKSDB_LIB_DIR`.
pub(crate) fn in_profile(call: Invocation, rocksdb: Option<&Prebuilt>) -> Invocation {
    // Optimizing librdkafka and the codecs takes far longer than the demo spends in them.
    let flags = format!("-O0 -g0 {}", std::env::var("CFLAGS").unwrap_or_default());
    let call = call.args(["--profile", PROFILE]).env("CFLAGS", flags.trim_end());
    match rocksdb {
        Some(rocksdb) => rocksdb.linked_by(call),
        None => call,
    }
}

/// Returns a call of a cargo subcommand for an example.
pub(crate) fn call(subcommand: &str, example: Example, rocksdb: Option<&Prebuilt>) -> Invocation {
    in_profile(
        Invocation::new([subcommand, "-p"]).args(example.iter().copied()),
        rocksdb,
    )
}

/// Returns the call that runs the demo.
pub(crate) fn run(example: Example, rocksdb: Option<&Prebuilt>, args: &[String]) -> Invocation {
    let call = call("run", example, rocksdb).args(["--quiet", "--", "--demo"]);
    call.args(args.iter().cloned())
}

fn package_count(example: Example) -> Result<usize> {
    let tree = Invocation::new(["tree", "--edges=normal,build", "--prefix=none", "-p"]).args(example.iter().copied());
    let tree = cargo::output(&tree)?;
    Ok(BTreeSet::from_iter(tree.lines().map(|line| line.trim_end_matches(" (*)"))).len())
}

/// Counts the packages whose library cargo has reported as compiled.
fn compiled(messages: &str) -> usize {
    let artifacts = messages
        .lines()
        .filter_map(|line| line.strip_prefix(r#"{"reason":"compiler-artifact","package_id":""#));
    let libraries = artifacts.filter(|rest| !rest.contains(r#""kind":["custom-build"]"#));
    BTreeSet::from_iter(libraries.map(|rest| rest.split('"').next())).len()
}
