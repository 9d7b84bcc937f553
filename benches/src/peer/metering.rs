//! The mode `metering`: the whole pipeline of `streams-metering`, as `tests/peers/MeteringPeer.java` has it in Java.

use std::time::Duration;

use clap::Parser as _;
use streams_app::{App, AppArgs, Extension as _};
use streams_billing::Billing;
use streams_dsl::{StreamsBuilder, StreamsConfig, Topology};
use streams_metering::{CloudEvent, Meter, Metering, Time};

use crate::application::env;

/// Runs the topology as a billing service. The first of `flags` is ignored.
pub(super) fn service(topology: Topology, config: StreamsConfig, flags: &[String]) -> anyhow::Result<()> {
    let app = App::new("billing", topology).defaults(|_| config);
    let _ = app
        .args(AppArgs::try_parse_from(flags)?)
        .extend::<Billing>()
        .try_run()?;
    Ok(())
}

#[derive(clap::Parser)]
struct Flags {
    #[command(flatten)]
    app: AppArgs,
    #[command(flatten)]
    billing: Billing,
}

/// Runs a command of a billing service. Then prints `DONE` and waits to be measured and killed.
pub(super) fn command(topology: Topology, config: StreamsConfig, words: &str) -> anyhow::Result<()> {
    let flags = Flags::try_parse_from(["billing"].into_iter().chain(words.split(' ')))?;
    let app = App::new("billing", topology).defaults(|_| config).args(flags.app);
    let _ = flags.billing.apply(app).try_run()?;
    println!("DONE");
    loop {
        std::thread::park();
    }
}

/// Returns the topology. `HORIZON_S` sets the deduplication horizon, 35 days by default, `GRACE_S` the grace period,
/// `SPREAD_S` the spread of closing, and `GROUP_BY` a dimension of the input tokens. `COUNT_ALERTS` adds a store.
pub(super) fn topology(usage: &str, statements: &str, accounts: &str) -> anyhow::Result<Topology> {
    let builder = StreamsBuilder::new();
    let dimension = env("GROUP_BY", "");
    let metered = Metering::new()
        .meter(Meter::sum("input_tokens", "input_tokens").group_by(dimension.split_terminator(',')))
        .meter(Meter::sum("output_tokens", "output_tokens"))
        .meter(Meter::count("requests"))
        .horizon(Duration::from_secs(env("HORIZON_S", "3024000").parse()?))
        .grace(Duration::from_secs(env("GRACE_S", "3600").parse()?))
        .spread_closing(Duration::from_secs(env("SPREAD_S", "0").parse()?), Time(0))
        .attach::<CloudEvent>(&builder, usage, accounts)?;
    metered.statements.to(statements);
    if env("COUNT_ALERTS", "0") != "0" {
        let _ = metered.alerts.group_by_key().count("alert-counts");
    }
    // The benchmark's input has none of these, so any that appear make its outputs differ.
    metered.alerts.to(statements);
    metered.rejects.to(statements);
    metered.conflicts.to(statements);
    Ok(builder.build()?)
}
