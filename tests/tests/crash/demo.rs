//! The demo with `--stay`, without a terminal: it serves its pages and accepts writes until Ctrl-C, and then leaves nothing behind.
#![cfg(target_os = "linux")]

use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use streams_testkit::{ChildApp, wait_until};
use streams_tests::project_file;
use streams_tests::prometheus::{get, request};

use crate::application::LIMIT;

/// The demo's profile may have to be compiled first.
const BUILD_LIMIT: Duration = Duration::from_secs(45 * 60);

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_demo_of_the_readme_stays_until_it_is_interrupted() -> Result<()> {
    let readme = project_file("ARCHITECTURE.md").with_file_name("README.md");
    let text = std::fs::read_to_string(&readme)?;
    let is_command = |code: &&str| code.starts_with("cargo ") && code.contains("--stay");
    let command = text
        .split(['`', '#', '\n'])
        .find(is_command)
        .context("the README has no such command")?;
    let cargo = ChildApp::new("cargo").args(command.split_whitespace().skip(1));
    stays(cargo.current_dir(readme.with_file_name("")), BUILD_LIMIT)
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_demo_program_stays_until_it_is_interrupted() -> Result<()> {
    let program = ChildApp::new(env!("CARGO_BIN_EXE_billing-example"));
    stays(program.args(["--demo", "--stay"]), 4 * LIMIT)
}

fn stays(command: ChildApp, limit: Duration) -> Result<()> {
    let temporary = tempfile::tempdir()?;
    // A child of a script ignores SIGINT, unlike one of a terminal's shell.
    let command = command.through("env", ["--default-signal=INT"]);
    let mut demo = command.env("TMPDIR", temporary.path()).start()?;
    demo.wait_for_line(limit, |line| line.contains("Ctrl-C"))?;
    let output = demo.lines().join("\n");
    let after = |label: &str| {
        let rest = output
            .split_once(label)
            .with_context(|| format!("no {label} in {output}"))?
            .1;
        rest.split_whitespace().next().context("no value")
    };
    let url = after("Customer page:")?.trim_start_matches("http://");
    let (address, page) = url.split_once('/').context("no path")?;
    let page = format!("/{}", page.split('#').next().unwrap_or_default());
    assert!(get(address, &page).1.contains("<html"));
    assert!(get(address, "/status.json").0.contains(" 401 "));

    let token = format!("Authorization: Bearer {}\r\n", after("Token:")?);
    let bill = || {
        let (head, body) = request(address, "GET /billing/customers/customer-1/bill", &token, "").unwrap();
        assert!(head.contains(" 200 "), "{head}{body}");
        serde_json::from_str::<Value>(&body).unwrap()["periods"].take()
    };
    let before = bill();
    let example = output.split_once("curl ").context("no example")?.1;
    let event = example
        .split('\'')
        .find(|quoted| quoted.starts_with('{'))
        .context("no event")?;
    assert!(example.contains(token.trim()) && example.contains(&format!("http://{address}/billing/events")));
    let (head, body) = request(address, "POST /billing/events", &token, event)?;
    assert!(head.contains(" 20"), "{head}{body}");
    wait_until("the event on the bill", LIMIT, || Ok(bill() != before))?;

    assert_eq!(demo.exit()?, None);
    let started = descendants(&demo.pid().to_string())?;
    assert!(started.len() >= 2, "the broker and the service: {started:?}");
    ensure!(
        Command::new("sh")
            .args(["-c", &format!("kill -INT {}", demo.pid())])
            .status()?
            .success()
    );
    demo.wait(LIMIT)?;
    wait_until("the end of its processes", LIMIT, || {
        Ok(started.iter().all(|pid| parent_of(pid).is_none()))
    })?;
    let is_empty = || {
        temporary
            .path()
            .read_dir()
            .is_ok_and(|mut files| files.next().is_none())
    };
    Ok(wait_until("the removal of its files", LIMIT, || Ok(is_empty()))?)
}

/// Returns `None` if the process has ended, even if its exit code has not been collected.
fn parent_of(pid: &str) -> Option<String> {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    let mut fields = stat.rsplit_once(") ")?.1.split(' ');
    fields.next().filter(|state| !["Z", "X"].contains(state))?;
    fields.next().map(str::to_owned)
}

fn descendants(parent: &str) -> Result<Vec<String>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir("/proc")? {
        let pid = entry?.file_name().to_string_lossy().into_owned();
        if parent_of(&pid).as_deref() == Some(parent) {
            found.extend(descendants(&pid)?);
            found.push(pid);
        }
    }
    Ok(found)
}
