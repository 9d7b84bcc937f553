//! Runs the steps of the guide's tutorials, with the files, flags and records that they show.

#[path = "tutorial/dsl.rs"]
mod dsl;

use std::net::TcpListener;
use std::path::Path;
use std::process::Command;

use streams_testkit::{ChildApp, Exit, Kafka, KafkaOptions, NewRecord, RunningApp, wait_until};
use streams_tests::log_time::{APPEND_TIME, now_ms};
use streams_tests::programs::run;
use streams_tests::prometheus::get;
use streams_tests::{broker, project_file, unique};

use crate::application::LIMIT;
use crate::shipping;

/// The billing tutorial's program, built with the workspace so that RocksDB is not compiled again.
const PROGRAM: &str = env!("CARGO_BIN_EXE_tutorial");

fn blocks<const N: usize>(step: u32) -> [String; N] {
    blocks_of("docs/guide/src/tutorial.md", step)
}

/// Returns the code blocks of one step.
fn blocks_of<const N: usize>(tutorial: &str, step: u32) -> [String; N] {
    let text = std::fs::read_to_string(project_file(tutorial)).unwrap();
    let section = text.split("\n## ").find(|it| it.starts_with(&format!("{step}. ")));
    let blocks = section.unwrap().split("```").skip(1).step_by(2);
    let blocks: Vec<String> = blocks.map(|it| it.split_once('\n').unwrap().1.to_owned()).collect();
    blocks.try_into().unwrap()
}

/// Returns the program's flags in a `cargo run` command.
fn flags(command: &str) -> Vec<&str> {
    command.split_once(" -- ").unwrap().1.split_whitespace().collect()
}

/// Returns whether `line` has the parts of `shown`, in which `…` stands for omitted text.
fn is_shown(line: &str, shown: &str) -> bool {
    let mut parts = shown.trim().split('…');
    parts
        .try_fold(line, |rest, part| Some(rest.split_once(part)?.1))
        .is_some()
}

/// Runs step 3 with `run`, which turns the tutorial's command into a process.
fn bill_the_files(folder: &Path, run: impl FnOnce(&str) -> Command) {
    let [accounts, usage, command, shown, summary] = blocks(3);
    std::fs::write(folder.join("accounts.jsonl"), accounts).unwrap();
    std::fs::write(folder.join("usage.jsonl"), usage).unwrap();
    let output = run(&command).current_dir(folder).output().unwrap();
    let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    assert!(output.status.success(), "{err}");
    assert!(err.ends_with(&summary), "{err}");
    let lines: Vec<&str> = out.lines().collect();
    assert!(lines.len() == 2 && is_shown(lines[1], &shown), "{out}");
}

#[test]
fn the_program_bills_the_files() {
    let [program] = blocks(2);
    assert_eq!(program, include_str!("../../src/bin/tutorial.rs"));
    bill_the_files(tempfile::tempdir().unwrap().path(), |command| {
        let mut program = Command::new(PROGRAM);
        program.args(flags(command));
        program
    });
}

#[test]
fn summary_reports_all_unbilled_usage() {
    let ([accounts, usage, ..], folder) = (blocks::<5>(3), tempfile::tempdir().unwrap());
    let run = |accounts: &str, usage: &str, flags: &str| {
        std::fs::write(folder.path().join("a"), accounts).unwrap();
        std::fs::write(folder.path().join("u"), usage).unwrap();
        let mut program = Command::new(PROGRAM);
        let output = program.args(flags.split(' ')).current_dir(&folder).output().unwrap();
        let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        let finals = out.lines().filter(|line| line.contains("/final"));
        let due = Vec::from_iter(finals.map(|line| &line.split_once(r#""due":""#).unwrap().1[..5]));
        format!("{err}exit {}, due {due:?}", output.status.code().unwrap())
    };
    let both = "--events accounts=a --events usage=u";
    let (january, close) = (
        usage.trim_end().rsplit_once('\n').unwrap().0,
        &format!("{both} --close --crash"),
    );
    let (misspelled, broken) = (
        usage.replacen(r#"acme", "time": "2025-01-12"#, r#"Acme", "time": "2025-01-12"#, 1),
        usage.replace("4000}", "4000,}"),
    );
    for (usage, flags, expected) in [
        (
            january,
            both,
            "billed 3, duplicate 1, …; periods still open: 1; --close bills them\nexit 0, due []",
        ),
        (january, close, r#"periods still open: 0…exit 0, due ["27.00"]"#),
        (
            &usage,
            close,
            r#"billed 4, duplicate 1, voided 0, rejected 0, pending 0; periods still open: 0…["27.00", "28.00"]"#,
        ),
        (
            &usage,
            "--events usage=u",
            "pending: u, line 1: no subscription…billed 0, …pending 4;…exit 1",
        ),
        (
            &misspelled,
            both,
            r#"pending: u, line 3: …pending 1;…exit 1, due ["25.00"]"#,
        ),
        (
            &usage.replace("tokens", "token"),
            close,
            "rejected: u, line 5: the meter…rejected 5, …exit 1",
        ),
        (
            &usage.replace("4000}", "-1000000}"),
            both,
            r#"rejected: u, line 4: …rejected 1, …exit 1, due ["23.00"]"#,
        ),
        (
            &broken,
            both,
            r#"rejected: u, line 4: …at column…rejected 1, …exit 1, due ["23.00"]"#,
        ),
    ] {
        let shown = run(&accounts, usage, flags);
        assert!(is_shown(&shown, expected), "{flags}: {shown}");
    }
    let mut subscribe: serde_json::Value = serde_json::from_str(&accounts).unwrap();
    let (plan, period) = (subscribe["plan"].clone(), "2025-01-15T00:00:00Z");
    let rerate = serde_json::json!({"customer": "acme", "action": "rerate", "period": period, "plan": plan});
    subscribe["plan"]["charges"] = serde_json::json!([]);
    let shown = run(&format!("{subscribe}\n{rerate}"), &usage, both);
    assert!(
        is_shown(&shown, "not applied: a, line 2: …unpriced: 4 billed…exit 1"),
        "{shown}"
    );
    let shown = run(&subscribe.to_string(), &usage, both);
    assert!(
        is_shown(&shown, "unpriced: u, line 1: no charge…tokens…exit 1"),
        "{shown}"
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_project_builds_from_an_empty_directory_without_cpp() {
    let (folder, _target) = shipping::scratch();
    let ([create], [program], project) = (blocks(1), blocks(2), folder.path().join("billing"));
    create_project(folder.path(), &create);
    let [test, commands] = blocks(4);
    std::fs::write(project.join("src/main.rs"), program + &test).unwrap();
    bill_the_files(&project, shell_without_cpp);
    let printed = run(shell_without_cpp(&commands).current_dir(&project));
    assert!(printed.contains("ok. 1 passed"), "{printed}");
}

#[test]
fn both_tutorials_check_overflow_in_release_builds() {
    for (tutorial, project) in [("tutorial", "billing"), ("dsl-tutorial", "invoices")] {
        let [create] = blocks_of(&format!("docs/guide/src/{tutorial}.md"), 1);
        let parent = tempfile::tempdir().unwrap();
        // This comments out the dependencies.
        create_project(parent.path(), &create.replace("cargo add", "#"));
        shipping::assert_release_checks_overflow(&parent.path().join(project).join("Cargo.toml"));
    }
}

fn shell_without_cpp(script: &str) -> Command {
    let mut shell = shipping::command("sh");
    shell.args(["-ec", script]).envs([("CC", "false"), ("CXX", "false")]);
    shell
}

/// Runs a tutorial's first step in `parent`, next to a link to the checkout.
fn create_project(parent: &Path, script: &str) {
    let checkout = project_file("Cargo.lock").parent().unwrap().to_owned();
    std::os::unix::fs::symlink(checkout, parent.join("kafka-streams-rust")).unwrap();
    run(shell_without_cpp(script).current_dir(parent));
}

/// Starts the service with a command of the tutorial, and waits until it runs.
fn start(command: &str, folder: &Path) -> RunningApp {
    let app = ChildApp::new("sh").args(["-c", &format!("exec env {command}")]);
    let mut running = app.current_dir(folder).start().unwrap();
    let started = running.wait_for_line(LIMIT, |line| line.contains("to=RUNNING"));
    started.unwrap_or_else(|error| panic!("{error}: {:#?}", running.lines()));
    running
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_service_survives_a_broker_outage() {
    let (mut kafka, folder) = (
        Kafka::start(KafkaOptions::own_broker()).unwrap(),
        tempfile::tempdir().unwrap(),
    );
    let address = TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr()
        .unwrap()
        .to_string();
    let (bootstrap, folder) = (kafka.bootstrap().to_owned(), folder.path());
    let local = |text: String| {
        let text = text
            .replace("target/debug/billing", PROGRAM)
            .replace("127.0.0.1:8080", &address);
        text.replace("localhost:9092", &bootstrap)
            .replace(" streams ", &format!(" --bootstrap {bootstrap} streams "))
    };
    let [accounts, usage, ..] = blocks::<5>(3);
    std::fs::write(folder.join("accounts.jsonl"), accounts).unwrap();
    std::fs::write(folder.join("usage.jsonl"), usage).unwrap();
    let ([_broker, service, first], [refused, second], [live, february]) =
        (blocks(5).map(local), blocks(6), blocks(7).map(local));
    let [_build, topics, service] = Vec::from_iter(service.lines()).try_into().unwrap();
    let functions = Vec::from_iter(first.lines().take(2)).join("\n");
    let shell = |line: &str| {
        run(Command::new("sh")
            .args(["-ec", &format!("{functions}\n{line}")])
            .current_dir(folder))
    };
    // Only a query may have to be repeated.
    let check = |block: &str| {
        for (line, shown) in block.lines().filter_map(|line| line.split_once(" # ")) {
            let mut answer = String::new();
            let found = wait_until(line, LIMIT, || {
                answer = shell(line);
                Ok(is_shown(&answer, shown) || !line.contains("customers/"))
            });
            assert!(found.is_ok() && is_shown(&answer, shown), "{line}: {answer}");
        }
    };

    shell(topics);
    let mut running = start(service, folder);
    check(&first);
    kafka.stop().unwrap();
    check(&refused);
    kafka.restart().unwrap();
    check(&second);
    for command in ["explain acme/2025-01-01T00:00:00.000Z/final", "verify"] {
        shell(&format!("{PROGRAM} --bootstrap {bootstrap} {command}"));
    }
    assert!(running.terminate(LIMIT).unwrap().is_success(), "{:#?}", running.lines());
    assert_eq!(kafka.collect("statements").unwrap().len(), 2);

    // A cut-over in whole seconds could otherwise be before the last event.
    let _running = start(&live.replace("$(date -u +%FT%TZ)", &now_ms().to_string()), folder);
    let is_february =
        |it: &streams_testkit::Record| is_shown(&it.value_text(), r#"2025-02-01T00:00:00.000Z/final…"due":"28.00""#);
    kafka
        .wait_until("statements", LIMIT, |all| all.iter().any(is_february))
        .unwrap();
    check(&february);
    assert_eq!(kafka.collect("rejects").unwrap().len(), 0);
}

/// The inputs have Kafka's default settings.
fn assert_inputs_are_checked(app: &ChildApp, id: &str, log: &str) {
    let command = |arguments: &str| {
        let mut command = app.clone().arg("streams").args(arguments.split(' ')).start().unwrap();
        (command.wait(LIMIT).unwrap(), command.lines().join("\n"))
    };
    let (exit, findings) = command("doctor --sample=0");
    assert_eq!(exit, Exit::Code(1), "{findings}");
    for remedy in [
        "usage --add-config 'message.timestamp.type=LogAppendTime'",
        "accounts --add-config 'retention.ms=-1'",
    ] {
        assert!(log.contains(remedy) && findings.contains(remedy), "{log}\n{findings}");
    }

    let (exit, refusal) = command(&format!(
        "reprocess --as {id}-again --from 5 --output-suffix -{id} --apply"
    ));
    assert!(
        exit == Exit::Code(2) && refusal.contains("history of `accounts`"),
        "{refusal}"
    );
    broker().produce("usage", [NewRecord::new("acme", "no event")]).unwrap();
    let remedy = refusal.split_once("`streams ").unwrap().1.split_once('`').unwrap().0;
    let (exit, report) = command(remedy);
    assert!(
        exit.is_success() && report.contains(&format!("records in rejects-{id}: 1")),
        "{report}"
    );
}

/// A first start needs the brokers' timestamps, and the whole history of `accounts`. The topics have Kafka's default settings again
/// afterwards.
fn start_once_with_the_right_settings(service: &ChildApp, id: &str) {
    let topics = broker().topics();
    let configure = |configs: &[(&str, &str)]| {
        for topic in ["usage", "accounts"] {
            topics.replace_configs(topic, configs).unwrap();
        }
    };
    let expect_refusal = |code, text: &str| {
        let mut refused = service.start().unwrap();
        let (exit, log) = (refused.wait(LIMIT).unwrap(), refused.lines().join("\n"));
        assert!(exit == Exit::Code(code) && log.contains(text), "{exit:?}\n{log}");
    };
    let week = ("retention.ms", "604800000");
    expect_refusal(2, "needs LogAppendTime on usage and accounts");
    configure(&[APPEND_TIME, week]);
    expect_refusal(1, "cannot start to read accounts");

    configure(&[APPEND_TIME, ("retention.ms", "-1")]);
    let mut first = service.start().unwrap();
    let has_committed = || Ok(!topics.committed_offsets(id, "accounts")?.is_empty());
    wait_until("the first commit", LIMIT, has_committed).unwrap();
    assert!(first.terminate(LIMIT).unwrap().is_success(), "{:#?}", first.lines());
    configure(&[week]);
}

/// The only test on the shared broker that uses the program's fixed topic names.
#[test]
fn sigterm_stops_the_service_gracefully() {
    let (kafka, id, folder) = (broker(), unique("app"), tempfile::tempdir().unwrap());
    let (existing, dead_letters) = (kafka.topics().list().unwrap(), format!("{id}-dead"));
    for topic in ["usage", "accounts", "statements", "rejects", "conflicts"] {
        if !existing.iter().any(|name| name == topic) {
            kafka.create_topic(topic, 1, &[("retention.ms", "604800000")]).unwrap();
        }
    }
    let target = ["--bootstrap", kafka.bootstrap(), "--application-id", &id];
    let app = ChildApp::new(PROGRAM).args(target).current_dir(folder.path());
    let service = app.clone().args(["--http=127.0.0.1:0", "--log-format=json"]);
    let service = service.env("STREAMS_ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME", &dead_letters);
    let service = service.env("STREAMS_STREAMS_HEARTBEAT_MAX_MS", "300");
    start_once_with_the_right_settings(&service, &id);
    let mut running = service.start().unwrap();
    let json = |line: &str| serde_json::from_str::<serde_json::Value>(line).unwrap();
    let listening = running.wait_for_line(LIMIT, |line| line.contains("listening for HTTP"));
    let address = json(&listening.unwrap())["address"].as_str().unwrap().to_owned();
    wait_until("readiness", LIMIT, || Ok(get(&address, "/ready").0.contains("200"))).unwrap();
    let is_at_risk = |line: &str| line.starts_with("kafka_streams_inputs_at_risk{") && line.ends_with(" 1");
    let has_gauge = || Ok(get(&address, "/metrics").1.lines().any(is_at_risk));
    wait_until("the gauge of the accounts topic", LIMIT, has_gauge).unwrap();
    assert!(kafka.topics().list().unwrap().contains(&dead_letters));

    assert!(running.terminate(LIMIT).unwrap().is_success(), "{:#?}", running.lines());
    let states: Vec<_> = running.lines().iter().map(|line| json(line)["to"].clone()).collect();
    assert!(states.contains(&"NOT_RUNNING".into()), "{:#?}", running.lines());
    assert_inputs_are_checked(&app, &id, &running.lines().join("\n"));
    let mut tasks = app.args(["streams", "tasks", "--output=json"]).start().unwrap();
    assert_eq!(tasks.wait(LIMIT).unwrap(), Exit::Code(1), "the group has no members");
    assert_eq!(
        json(&tasks.lines().join("\n"))["members"],
        serde_json::json!([]),
        "{:#?}",
        tasks.lines()
    );
}
