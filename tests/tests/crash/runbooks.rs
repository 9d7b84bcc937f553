//! Runs the guide's operator commands, with Kafka's own tools, against a billing application that runs, stops and
//! resumes.

use std::collections::BTreeSet;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, ExitCode};
use std::time::Duration;

use streams_testkit::{ChildApp, Kafka, KafkaOptions, NewRecord, RunningApp, Transaction};
use streams_tests::acls::{self, Operation, Resource};
use streams_tests::runbooks::{Block, blocks};
use streams_tests::{commands, peers};

use crate::billing::APP;
use crate::scrape::{address, fed, serve};

const LIMIT: Duration = Duration::from_secs(120);

/// Kafka's scripts and the classes that they start.
const TOOLS: [(&str, &str); 9] = [
    ("acls", "org.apache.kafka.tools.AclCommand"),
    ("configs", "org.apache.kafka.tools.ConfigCommand"),
    ("console-consumer", "org.apache.kafka.tools.consumer.ConsoleConsumer"),
    (
        "consumer-groups",
        "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
    ),
    ("features", "org.apache.kafka.tools.FeatureCommand"),
    ("get-offsets", "org.apache.kafka.tools.GetOffsetShell"),
    ("streams-groups", "org.apache.kafka.tools.streams.StreamsGroupCommand"),
    ("topics", "org.apache.kafka.tools.TopicCommand"),
    ("transactions", "org.apache.kafka.tools.TransactionsCommand"),
];

/// The test function that acts as the `streams` binary.
const STREAMS: &str = "runbooks::streams";

/// The runbook that needs a database; the tests of the outbox run it.
pub(crate) const OUTBOX: &str = "Stuck outbox";

/// A shell with the tools in `bin` and the variables that the pages speak of.
pub(crate) struct Shell {
    folder: tempfile::TempDir,
    pub(crate) variables: Vec<(&'static str, String)>,
}

impl Shell {
    pub(crate) fn new(jars: &Path) -> Self {
        let folder = tempfile::tempdir().unwrap();
        std::fs::create_dir(folder.path().join("bin")).unwrap();
        let shell = Shell {
            folder,
            variables: Vec::new(),
        };
        shell.script("streams", &commands::script(STREAMS));
        for (name, class) in TOOLS {
            let java =
                "java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=error";
            let text = format!("#!/bin/sh\nexec {java} -cp '{}/*' {class} \"$@\"\n", jars.display());
            shell.script(&format!("kafka-{name}.sh"), &text);
        }
        shell
    }

    /// Installs a command in `bin`, which is also on the PATH.
    pub(crate) fn script(&self, name: &str, text: &str) {
        let script = self.folder.path().join("bin").join(name);
        std::fs::write(&script, text).unwrap();
        std::fs::set_permissions(&script, std::fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn path(&self) -> std::ffi::OsString {
        let mut path = self.folder.path().join("bin").into_os_string();
        path.push(":");
        path.push(std::env::var_os("PATH").unwrap_or_default());
        path
    }

    /// Runs a block verbatim and checks its expected output.
    pub(crate) fn run(&self, block: &Block) {
        let Some(shows) = &block.shows else { return };
        let output = Command::new("timeout")
            .args([&LIMIT.as_secs().to_string(), "sh", "-euc", &block.commands])
            .current_dir(self.folder.path())
            .env("PATH", self.path())
            .envs(self.variables.iter().map(|(name, value)| (name, value)))
            .output()
            .unwrap();
        let told = [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        let (place, told) = (&block.place, told.concat());
        println!("{place}\n{}\n{told}", block.commands);
        assert!(output.status.success(), "{place}: {}\n{told}", output.status);
        assert!(
            told.contains(shows.as_str()),
            "{place} does not show `{shows}`:\n{told}"
        );
    }
}

/// A broker with ACLs, which one runbook lists.
fn kafka() -> Kafka {
    let authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    let options = KafkaOptions::own_broker()
        .setting("authorizer.class.name", authorizer)
        .setting("allow.everyone.if.no.acl.found", "true")
        .setting("super.users", "User:ANONYMOUS");
    Kafka::start(options).unwrap()
}

fn running(app: &ChildApp) -> (RunningApp, String) {
    let mut running = app.start().unwrap();
    let address = address(&mut running);
    running
        .wait_for_line(LIMIT, |line| line.contains("STATE RUNNING"))
        .unwrap();
    (running, address)
}

#[test]
fn guide_commands_work_on_running_stopped_and_restarted_applications() {
    let jars = peers::jars(peers::CURRENT);
    let kafka = kafka();
    let (prefix, names, _) = fed(&kafka, "runbooks");
    let state = tempfile::tempdir().unwrap();
    let app = ChildApp::this_test(APP)
        .unwrap()
        .env("KAFKA_BOOTSTRAP", kafka.bootstrap());
    let billing = app.clone().env("BILLING", serve(&prefix, state.path()));
    let (mut process, metrics) = running(&billing);

    // The runbooks need an ACL, a record that cannot be deserialized, and an open transaction.
    acls::deny(kafka.bootstrap(), Resource::Topic, "somebody-elses", Operation::Read);
    kafka
        .produce(&names.raw(), [NewRecord::new("bad", "no departure")])
        .unwrap();
    let open = Transaction::begin(kafka.bootstrap(), "left-open").unwrap();
    let held = open
        .send(&names.raw(), [NewRecord::new("x", "y").partition(0)])
        .unwrap();
    let mut shell = Shell::new(&jars);
    shell.variables = vec![
        ("KAFKA", kafka.bootstrap().to_owned()),
        ("STREAMS_BOOTSTRAP_SERVERS", kafka.bootstrap().to_owned()),
        ("APP", names.application_id()),
        ("STREAMS_APPLICATION_ID", names.application_id()),
        ("TOPIC", names.raw()),
        ("OUTPUT", names.daily()),
        ("DEAD_LETTERS", names.dead_letters()),
        ("STATE", state.path().join("state").display().to_string()),
        ("METRICS", metrics),
        ("OFFSET", held[0].1.to_string()),
    ];
    let mut told: Vec<Block> = ["runbooks.md", "production.md"].into_iter().flat_map(blocks).collect();
    told.retain(|block| block.section != OUTBOX);
    // The broker aborts the transaction after a minute.
    told.sort_by_key(|block| block.section != "Stuck last stable offset");
    let mut done = BTreeSet::new();
    for block in &told {
        if done.insert((&block.commands, &block.shows)) {
            shell.run(block);
        }
    }
    drop(open);

    let changes = ["upgrades.md", "changes.md", "../../recovery-tools.md"]
        .map(blocks)
        .concat();
    let section = |name: &str| {
        let found: Vec<&Block> = changes.iter().filter(|block| block.section == name).collect();
        assert!(!found.is_empty(), "the guide has no commands for {name}");
        found
    };
    section("Rolling deploys")
        .into_iter()
        .for_each(|block| shell.run(block));
    assert!(process.terminate(LIMIT).unwrap().is_success());
    section("Topology upgrades")
        .into_iter()
        .for_each(|block| shell.run(block));
    // It resumes from the restored offsets.
    assert!(running(&billing).0.terminate(LIMIT).unwrap().is_success());
    let [offset_reset, full_reset] = section("Offset reset and replay")[..] else {
        panic!("changes.md has other resets");
    };
    shell.run(full_reset);
    // The other sections are for a classic group. All is counted again.
    let [app, billing] = [app, billing].map(|app| app.env("STREAMS_GROUP_PROTOCOL", "classic"));
    let (mut process, _) = running(&billing);
    let canary_state = tempfile::tempdir().unwrap();
    let canary = app
        .env("STREAMS_APPLICATION_ID", format!("{}-canary", names.application_id()))
        .env("BILLING", serve(&prefix, canary_state.path()));
    let (mut canary, _) = running(&canary);
    assert!(canary.terminate(LIMIT).unwrap().is_success());
    section("Canary").into_iter().for_each(|block| shell.run(block));
    section("Disaster").into_iter().for_each(|block| shell.run(block));
    assert!(process.terminate(LIMIT).unwrap().is_success());
    shell.run(offset_reset);
}

#[test]
#[ignore = "run by guide_commands_work_on_running_stopped_and_restarted_applications"]
fn streams() -> ExitCode {
    commands::run(STREAMS)
}
