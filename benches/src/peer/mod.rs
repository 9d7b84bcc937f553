//! The peer application: the same topologies, arguments and environment as `StreamsPeer.java run`, to be measured
//! beside it and to take its place. `peer run MODE APP IN OUT THREADS [IN2]`; see `tests/peers/README.md`. `peer changelog APP IN
//! KEYS` writes what such an application would have left behind. `peer backfill APP IN OUT` measures runs with an end.
//! The mode `billing`, and `peer billing FLAGS`, run metering as an `App` with `Billing`. With `OPERATORS=1`, a mode is a
//! row of the suite [`operators`]. `peer serdes` and `peer interfaces` time the serdes and the local interfaces.

mod backfill;
mod changelog;
mod interfaces;
mod metering;
mod modes;
pub mod operators;
mod savepoint;
mod serdes;

use anyhow::bail;
use streams_dsl::StreamsConfig;

use crate::application::{env, extra_properties, log_to_stderr, run, run_all};

pub use modes::{NAMES, topology};

/// Runs until SIGTERM. Several modes, separated by commas, are as many applications in one process: `APP-MODE` writes to
/// `OUT-MODE`.
///
/// # Errors
/// When an argument is wrong, or an application can't start, fails, or does not close in time.
pub fn client(mut args: Vec<String>) -> anyhow::Result<()> {
    log_to_stderr("warn");
    if let [what, app, input, keys] = &args[..]
        && what == "changelog"
    {
        return changelog::write(app, input, keys.parse()?);
    }
    if let [what, app, input, output] = &args[..]
        && what == "backfill"
    {
        return backfill::measure(app, input, output);
    }
    if args.first().is_some_and(|first| first == "interfaces") {
        return interfaces::measure(args.get(1));
    }
    if args == ["serdes"] {
        return serdes::measure();
    }
    if args.first().is_some_and(|first| first == "billing") {
        let topology = metering::topology("usage", "statements", "accounts")?;
        return metering::service(topology, config("billing", "1")?, &args);
    }
    if args.first().is_some_and(|first| first == "run") {
        args.remove(0);
    }
    let [modes, app, input, output, rest @ ..] = &args[..] else {
        bail!(
            "usage: peer run MODE[,MODE...] APP IN OUT [THREADS [IN2]]; modes: {} metering",
            NAMES.join(" ")
        );
    };
    let threads = rest.first().cloned().unwrap_or_else(|| env("THREADS", "1"));
    let second = rest.get(1).cloned().unwrap_or_else(|| env("IN2", ""));
    if env("OPERATORS", "0") != "0" {
        return operators::run(operators::app(modes, app, input, output, &second)?);
    }
    if modes == "billing" {
        let topology = metering::topology(input, output, &second)?;
        return metering::service(topology, config(app, &threads)?, std::slice::from_ref(modes));
    }
    let prepared = |mode: &str, app: &str, output: &str| {
        let topology = topology(mode, input, output, &second)?;
        if env("DESCRIBE", "0") != "0" {
            println!("{}", topology.describe());
        }
        anyhow::Ok((topology, config(app, &threads)?))
    };
    if !modes.contains(',') {
        let (topology, config) = prepared(modes, app, output)?;
        if let Ok(words) = std::env::var("BILLING_COMMAND") {
            return metering::command(topology, config, &words);
        }
        return match &*env("SAVEPOINT_JOB", "") {
            "" => run(topology, config),
            job => savepoint::run(job, &topology, config),
        };
    }
    let each = modes.split(',').filter(|mode| !mode.is_empty()).map(|mode| {
        let app = format!("{app}-{mode}");
        let (topology, config) = prepared(mode, &app, &format!("{output}-{mode}"))?;
        anyhow::Ok((app, topology, config))
    });
    run_all(each.collect::<anyhow::Result<_>>()?)
}

/// Returns the settings of a benchmark application, from the environment variables in `tests/peers/README.md`.
///
/// # Errors
/// Fails if a setting is invalid.
pub fn config(app: &str, threads: &str) -> anyhow::Result<StreamsConfig> {
    let mut properties = vec![
        ("application.id", app.to_owned()),
        ("bootstrap.servers", env("KAFKA_BOOTSTRAP", "127.0.0.1:9092")),
        ("processing.guarantee", env("GUARANTEE", "exactly_once_v2")),
        ("num.stream.threads", threads.to_owned()),
        ("state.dir", env("STATE_DIR", "/tmp/streams-peer-state-rust")),
        ("auto.offset.reset", "earliest".to_owned()),
        // Beside Java, which has no such commits.
        ("commit.adaptive", env("ADAPTIVE", "false")),
        ("commit.pipelined", env("PIPELINED", "true")),
    ];
    let optional = [
        ("CLIENT_ID", "client.id"),
        ("COMMIT_MS", "commit.interval.ms"),
        ("CACHE", "statestore.cache.max.bytes"),
        ("MEMORY", "memory.max.bytes"),
        ("PROTO", "group.protocol"),
    ];
    for (variable, key) in optional {
        if let Ok(value) = std::env::var(variable) {
            properties.push((key, value));
        }
    }
    let extra = extra_properties()?;
    properties.extend(extra.iter().map(|(key, value)| (key.as_str(), value.clone())));
    Ok(StreamsConfig::from_properties(properties)?)
}
