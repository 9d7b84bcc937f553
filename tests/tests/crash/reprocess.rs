//! Runs the commands of the chapter "Reprocess a month" on the billing example, including a SIGKILL midway.

#[path = "reprocess/corrections.rs"]
mod corrections;
#[path = "reprocess/service.rs"]
mod service;

use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use streams_testkit::{ChildApp, Exit, Kafka, RunningApp, is_child_of_test, wait_until};
use streams_tests::runbooks::{Block, blocks};
use streams_tests::{broker, peers, unique};
use usage_billing::data::DataDir;
use usage_billing::feed::Feed;
use usage_billing::plain;
use usage_billing::report::Results;
use usage_billing::run::{RunOptions, config, run};
use usage_billing::sample_dir;
use usage_billing::topics::Names;
use usage_billing::topology;

use crate::runbooks::Shell;

const BILLING: &str = "reprocess::billing";
const LIMIT: Duration = Duration::from_secs(240);

/// The billing application with its topics on the shared broker.
struct Billing {
    prefix: String,
    names: Names,
    feed: Feed,
    state: tempfile::TempDir,
}

fn options(prefix: &str, state: &Path) -> RunOptions {
    RunOptions {
        bootstrap: std::env::var("KAFKA_BOOTSTRAP").unwrap_or_else(|_| broker().bootstrap().to_owned()),
        names: Names::with_prefix(prefix),
        state_dir: state.to_owned(),
        threads: 1,
        kill_after: None,
        serve: None,
    }
}

fn kafka() -> &'static Kafka {
    broker()
}

impl Billing {
    fn new(name: &str) -> Self {
        let prefix = format!("{}.", unique(name));
        let names = Names::with_prefix(&prefix);
        let feed = Feed::read(&DataDir::new(sample_dir()), |row| row % 5 == 0).unwrap();
        names.create(kafka()).unwrap();
        feed.write_tables(kafka(), &names).unwrap();
        Billing {
            prefix,
            names,
            feed,
            state: tempfile::tempdir().unwrap(),
        }
    }

    /// Bills all that is there, in this process.
    fn bill(&self) {
        run(&options(&self.prefix, &self.state.path().join("running"))).unwrap();
    }

    /// The application's own binary with these arguments.
    fn command(&self, arguments: &[&str]) -> ChildApp {
        ChildApp::this_test(BILLING)
            .unwrap()
            .env("KAFKA_BOOTSTRAP", kafka().bootstrap())
            .env("BILLING_PREFIX", &self.prefix)
            .env("BILLING_STATE", self.state.path())
            .env("BILLING_ARGUMENTS", arguments.join("\n"))
    }

    fn shell(&self, jars: &Path) -> Shell {
        let mut shell = Shell::new(jars);
        let this = std::env::current_exe().unwrap();
        let script = format!(
            "#!/bin/sh\nBILLING_ARGUMENTS=$(printf '%s\\n' \"$@\") STREAMS_TESTKIT_CHILD={BILLING} \
             exec '{}' --exact {BILLING} --include-ignored --nocapture\n",
            this.display()
        );
        shell.script("billing", &script);
        shell.variables = vec![
            ("KAFKA", kafka().bootstrap().to_owned()),
            ("KAFKA_BOOTSTRAP", kafka().bootstrap().to_owned()),
            ("BILLING_PREFIX", self.prefix.clone()),
            ("BILLING_STATE", self.state.path().display().to_string()),
            ("APP", self.names.application_id()),
        ];
        shell
    }

    fn assert_right(&self, suffix: &str) {
        let pairs = |topic: &str| {
            let records = kafka().collect(&format!("{topic}{suffix}"))?;
            Ok(records.into_iter().map(|record| (record.key, record.value)).collect())
        };
        let results = Results::from_topics(&self.names, pairs).unwrap();
        let expected = plain::compute(&DataDir::new(sample_dir()), |row| row % 5 == 0).unwrap();
        let differences = results.differences(&expected, &self.feed);
        assert!(differences.is_empty(), "{suffix}:\n{}", differences.join("\n"));
    }
}

fn section(name: &str) -> Vec<Block> {
    let found: Vec<Block> = blocks("reprocess.md")
        .into_iter()
        .filter(|block| block.section == name)
        .collect();
    assert!(!found.is_empty(), "reprocess.md has no commands for {name}");
    found
}

fn killed(mut running: RunningApp, what: &str, is_in_the_middle: impl Fn(&mut RunningApp) -> bool) {
    let came = wait_until(what, LIMIT, || Ok(is_in_the_middle(&mut running)));
    came.unwrap_or_else(|error| panic!("{error}:\n{}", running.lines().join("\n")));
    assert_eq!(
        running.kill().unwrap(),
        Exit::Signal(9),
        "{}",
        running.lines().join("\n")
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn reprocessed_month_is_exact_after_a_kill() {
    let jars = peers::jars(peers::CURRENT);
    let billing = Billing::new("month");
    billing.feed.write_departures(kafka(), &billing.names).unwrap();
    billing.bill();
    billing.assert_right("");
    let id = format!("{}-january", billing.names.application_id());
    let arguments = ["streams", "reprocess", "--as", &id, "--from", "2013-01-01T00:00:00Z"];
    let arguments = [
        &arguments[..],
        &[
            "--until",
            "2013-02-03T00:00:00Z",
            "--output-suffix",
            "-january",
            "--apply",
        ],
    ]
    .concat();
    let events = format!("{}-january", billing.names.events());
    killed(billing.command(&arguments).start().unwrap(), "some results", |_| {
        let ends = kafka().topics().end_offsets(&events).unwrap_or_default();
        ends.values().sum::<i64>() > 0
    });
    let shell = billing.shell(&jars);
    section("A month again").iter().for_each(|block| shell.run(block));
    billing.assert_right("-january");
    billing.assert_right("");
}

#[test]
#[ignore = "run by reprocessed_month_is_exact_after_a_kill"]
fn billing() -> ExitCode {
    if !is_child_of_test(BILLING) {
        return ExitCode::SUCCESS;
    }
    let set = |name| std::env::var(name).unwrap();
    // The two applications share a host, so each needs a separate directory.
    let options = options(
        &set("BILLING_PREFIX"),
        &Path::new(&set("BILLING_STATE")).join("commands"),
    );
    let topology = topology::build(&options.names, topology::counting(Default::default())).unwrap();
    let arguments = set("BILLING_ARGUMENTS");
    let arguments = arguments.lines().map(Into::into);
    streams_cli::internal::commands_with(arguments, &config(&options).unwrap(), &topology).unwrap()
}
