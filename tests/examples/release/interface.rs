//! Lists the commands, settings and metrics of the code that compiles this file, one fact per line.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use streams_core::config::table::{Class, TABLE};
use streams_core::metrics::METRICS;

/// Returns every command of `streams` with its flags, their values and their environment variables.
pub(crate) fn commands() -> BTreeSet<String> {
    let mut lines = BTreeSet::new();
    add_command(&[], &mut lines);
    lines
}

/// Returns the same for a program that runs an `App`, and for its commands other than `streams`.
pub(crate) fn app_flags(program: &Path) -> BTreeSet<String> {
    let help = |words: &[&str]| {
        let output = Command::new(program).args(words).arg("-h").output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    let (own_help, mut lines) = (help(&[]), BTreeSet::new());
    for name in add_help("app", &own_help, &mut lines) {
        let text = if name == "streams" {
            String::new()
        } else {
            help(&[name])
        };
        add_help(&format!("app {name}"), &text, &mut lines);
    }
    lines
}

fn add_command(words: &[&str], lines: &mut BTreeSet<String>) {
    let help = streams_cli::ask(words.iter().copied().chain(["-h"]), None);
    assert_eq!(help.exit_code, 0, "{words:?}: {}", help.err);
    for subcommand in add_help(&[&["streams"], words].concat().join(" "), &help.out, lines) {
        add_command(&[words, &[subcommand]].concat(), lines);
    }
}

/// Adds the facts in a command's help. Returns its subcommands.
fn add_help<'h>(command: &str, help: &'h str, lines: &mut BTreeSet<String>) -> Vec<&'h str> {
    lines.insert(command.to_owned());
    // Global flags are listed once, under `streams`.
    let mut add = |fact: String| {
        if !lines.contains(&format!("streams {fact}")) {
            lines.insert(format!("{command} {fact}"));
        }
    };
    let (mut section, mut name, mut subcommands) = ("", String::new(), Vec::new());
    for line in help.lines().filter(|line| !line.is_empty()) {
        if !line.starts_with(' ') {
            section = line;
            continue;
        }
        // With long flags, the description is on a line of its own, indented further.
        let is_entry = line.len() - line.trim_start().len() <= 6;
        let entry = line.trim_start().split("  ").next().unwrap();
        match section {
            "Commands:" if is_entry && entry != "help" => subcommands.push(entry),
            "Options:" if is_entry => {
                let value = if entry.contains('<') { " VALUE" } else { "" };
                for flag in entry.split([' ', ',']).filter(|word| word.starts_with('-')) {
                    name = flag.to_owned();
                    add(format!("{flag}{value}"));
                }
            }
            "Arguments:" if is_entry => {
                name = "ARGUMENT".to_owned();
                add(name.clone());
            }
            "Options:" | "Arguments:" => {}
            _ => continue,
        }
        let note = |start: &str| Some(line.split_once(start)?.1.split_once(']')?.0);
        for value in note("[possible values: ").into_iter().flat_map(|list| list.split(", ")) {
            add(format!("{name} accepts {value}"));
        }
        if let Some(variable) = note("[env: ").and_then(|text| text.split('=').next()) {
            add(format!("{name} reads ${variable}"));
        }
    }
    subcommands
}

/// Returns every setting with its type and default, whether it has an effect, and the values that it is limited to.
pub(crate) fn settings() -> BTreeSet<String> {
    let mut lines = BTreeSet::new();
    for key in TABLE {
        let (name, value_type) = (key.name, key.value_type);
        match key.class {
            Class::Limited(values, _) => lines.extend(values.iter().map(|value| format!("{name} accepts `{value}`"))),
            Class::NotApplicable(_) => {}
            _ => {
                let default = key.default.or(key.java_default).unwrap_or_default();
                lines.insert(format!("{name} takes {value_type:?}, default `{default}`"));
            }
        }
        lines.insert(name.to_owned());
    }
    lines
}

/// Returns every metric in the table: name, kind, unit, labels.
pub(crate) fn metrics() -> BTreeSet<String> {
    let mut lines = BTreeSet::new();
    for metric in METRICS {
        let name = metric.published_name();
        let labels = metric.group.labels().iter().chain([&metric.label]);
        let labels: Vec<_> = labels.copied().filter(|label| !label.is_empty()).collect();
        lines.insert(format!(
            "{name} {:?} {:?} {}",
            metric.kind,
            metric.unit,
            labels.join(",")
        ));
    }
    lines
}

/// Returns whether a Kafka client's setting is accepted under this name.
pub(crate) fn accepts_client_setting(name: &str) -> bool {
    let config = streams_dsl::StreamsConfig::new("app", "unused:9092");
    config.property(name, "1").is_ok()
}
