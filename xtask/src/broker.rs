//! `cargo xtask broker`: a local Kafka for experiments.

use std::process::ExitCode;

use anyhow::{Context as _, Result};

use crate::cargo::{Invocation, Metadata, cache_dir};
use crate::prebuilt::Prebuilt;
use crate::{demo, setup};

/// Replaces this process with the testkit's `broker`, which needs the terminal for typed records and Ctrl-C.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    setup::ensure(setup::Needs::Broker)?;
    let mut args = args.to_vec();
    if !args.iter().any(|arg| arg == "--data") {
        // The data is kept, because an application's local state matches only the broker that it ran on.
        let version = std::env::var("KAFKA_VERSION").map_or_else(|_| String::new(), |version| format!("-{version}"));
        let folder = Metadata::read()?.target_dir().join(format!("broker-data{version}"));
        args.extend(["--data".to_owned(), folder.display().to_string()]);
    }
    // With the demo's settings, the librdkafka that the demo has compiled is reused.
    let call = call(Prebuilt::find(&cache_dir()).as_ref(), &args);
    #[cfg(unix)]
    let error = std::os::unix::process::CommandExt::exec(&mut call.process());
    #[cfg(not(unix))]
    let error = std::io::Error::other("the broker does not run on Windows; use WSL 2");
    Err(error).with_context(|| format!("cannot start `{}`", call.shown()))
}

/// Returns the call that runs the broker. It compiles librdkafka and no RocksDB.
pub(crate) fn call(rocksdb: Option<&Prebuilt>, args: &[String]) -> Invocation {
    let call = demo::in_profile(
        Invocation::new(["run", "-p", "streams-testkit", "--bin", "broker"]),
        rocksdb,
    );
    call.args(["--"]).args(args.iter().cloned())
}
