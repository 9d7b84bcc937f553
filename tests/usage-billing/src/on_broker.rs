//! The flags and modes that need Kafka.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::SystemTime;

use anyhow::{Result, bail};
use streams_testkit::{Kafka, KafkaOptions};
use usage_billing::data::DataDir;
use usage_billing::feed::Feed;
use usage_billing::report::Results;
use usage_billing::run::{RunOptions, run};
use usage_billing::topics::Names;
use usage_billing::{demo, endpoint};

#[derive(clap::Args, Debug)]
#[group(id = "broker", conflicts_with = "crash")]
pub(crate) struct Args {
    /// Keep running after billing, with a status page and /metrics on 127.0.0.1:9404
    #[arg(long)]
    serve: bool,
    /// The port of the status page and /metrics (0 picks a free port)
    #[arg(long, value_name = "PORT", default_value_t = endpoint::ADDRESS.port(), requires = "serve")]
    metrics_port: u16,
    /// The address to listen on; except on 127.0.0.1, the page and the stores need a token in BILLING_TOKEN
    #[arg(long, value_name = "IP", default_value_t = endpoint::ADDRESS.ip(), requires = "serve")]
    metrics_host: IpAddr,
    /// Kill this process with SIGKILL, once, after N departures; run the same command again to resume
    #[arg(long, value_name = "N")]
    kill_after: Option<u64>,
    /// Bill with a SIGKILL and a restart in the middle, and check every total
    #[arg(long)]
    demo: bool,
    /// A prefix for the names of the topics and the group, so that several runs can share a broker
    #[arg(long, default_value = "", hide_default_value = true)]
    prefix: String,
    /// The directory for local state [default: ./usage-billing-state, or a temporary one with a temporary broker]
    #[arg(long, value_name = "DIR")]
    state_dir: Option<PathBuf>,
    /// The number of stream threads. To add a process, run the same command with --fed and another --state-dir
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..))]
    threads: u16,
    /// Do not write the input, because the topics already contain it
    #[arg(long)]
    fed: bool,
}

/// Bills on a broker. Returns `false` if the tools that start one are missing.
pub(crate) fn try_to_bill(args: &Args, data: &DataDir) -> Result<bool> {
    let bar = args.demo.then(|| demo::Bar::start("starting Kafka"));
    let kafka = Kafka::start(KafkaOptions::default());
    drop(bar);
    match kafka {
        Ok(kafka) if args.demo => demo::run(&kafka, &demo_prefix(&kafka, &args.prefix), data)?,
        Ok(kafka) => bill(&kafka, args, data)?,
        Err(error) if error.is_missing_tool() => {
            println!("{error}\n\nRunning the same topology in memory instead:");
            return Ok(false);
        }
        Err(error) => return Err(error.into()),
    }
    Ok(true)
}

/// Returns a unique prefix on an external broker, so that the demo can be repeated.
#[allow(clippy::disallowed_methods, reason = "a name that no other run has")]
fn demo_prefix(kafka: &Kafka, prefix: &str) -> String {
    if !kafka.is_external() || !prefix.is_empty() {
        return prefix.to_owned();
    }
    let now = SystemTime::now()
        .duration_since(SystemTime::UNIX_EPOCH)
        .unwrap_or_default();
    format!("demo-{}.", now.as_millis())
}

fn bill(kafka: &Kafka, args: &Args, data: &DataDir) -> Result<()> {
    if args.kill_after.is_some() && !kafka.is_external() {
        bail!(
            "--kill-after needs a broker that outlives this process; set KAFKA_BOOTSTRAP=host:port (a run with --serve \
             prints its broker's address; use a different --prefix), or use --demo"
        );
    }
    let names = Names::with_prefix(&args.prefix);
    if !args.fed {
        let feed = Feed::read(data, |_| true)?;
        println!("sending {} departures to {}", feed.departures.len(), kafka.bootstrap());
        names.create(kafka)?;
        feed.write_tables(kafka, &names)?;
        feed.write_departures(kafka, &names)?;
    }
    // State is useless without its broker, so a temporary broker gets a temporary state directory.
    let temporary = tempfile::tempdir()?;
    let usual = if kafka.is_external() {
        PathBuf::from("usage-billing-state")
    } else {
        temporary.path().join("state")
    };
    let options = RunOptions {
        bootstrap: kafka.bootstrap().to_owned(),
        names: names.clone(),
        state_dir: args.state_dir.clone().unwrap_or(usual),
        threads: args.threads,
        kill_after: args.kill_after,
        serve: args
            .serve
            .then_some(SocketAddr::new(args.metrics_host, args.metrics_port)),
    };
    run(&options)?;
    if !args.fed {
        println!("\n{}", Results::read(kafka, &names)?.invoice_table());
    }
    Ok(())
}
