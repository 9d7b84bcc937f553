//! Builds programs outside the checkout, as users do: from packages, from git, and from `streams new`.
//!
//! The builds share a target directory and link the RocksDB that `cargo xtask` has built. Those from git use the last
//! commit, not the working tree.

#[path = "../../../streams-cli/templates/metering/lib.rs.in"]
#[allow(unreachable_pub, reason = "it is the library of a generated service")]
mod metering_template;
#[path = "../../../streams-cli/templates/lib.rs.in"]
#[allow(unreachable_pub, reason = "it is the library of a generated service")]
mod totals_template;

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, MutexGuard, PoisonError};

use serde_json::Value;
use streams_core::config::{Properties, StreamsConfig};
use streams_testkit::{ChildApp, CrashTest, Exit, Kafka, KafkaOptions, NewRecord};
use tempfile::TempDir;

use crate::application::LIMIT;

fn checkout() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap()
}

fn git_url() -> String {
    format!("file://{}", checkout().display())
}

fn target() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("shipping")
}

/// Returns a directory outside the checkout, and exclusive use of the target directory.
pub(crate) fn scratch() -> (TempDir, MutexGuard<'static, ()>) {
    static TARGET: Mutex<()> = Mutex::new(());
    (
        TempDir::new().unwrap(),
        TARGET.lock().unwrap_or_else(PoisonError::into_inner),
    )
}

/// Returns a command whose builds use the shared target directory, and skip what only costs time in a test.
pub(crate) fn command(program: &str) -> Command {
    let mut command = Command::new(program);
    command.env("CARGO_TARGET_DIR", target());
    command.envs([("CARGO_PROFILE_DEV_DEBUG", "false"), ("CARGO_INCREMENTAL", "0")]);
    if profile() == "dev" {
        // librdkafka ignores the profile.
        command.env("CFLAGS", "-O0 -g0");
    }
    command
}

fn profile() -> String {
    std::env::var("SHIPPING_PROFILE").unwrap_or_else(|_| "dev".to_owned())
}

/// Runs a command that must succeed, and returns its standard output.
fn run(program: &str, directory: &Path, arguments: &[&str]) -> String {
    let output = command(program)
        .args(arguments)
        .current_dir(directory)
        .output()
        .unwrap();
    let (out, err) = (
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr),
    );
    assert!(output.status.success(), "{program} {arguments:?}:\n{out}\n{err}");
    out.into_owned()
}

fn new(name: &str, directory: &Path, more: &[&str]) -> streams_cli::Printed {
    let arguments = ["new", "--dir", directory.to_str().unwrap()].into_iter();
    streams_cli::ask(arguments.chain(more.iter().copied()).chain(["--", name]), None)
}

/// Generates a service that depends on the git URL, with the checkout's versions of all other crates.
fn generate(parent: &Path) -> PathBuf {
    generate_with(parent, &["--git", &git_url()])
}

fn generate_with(parent: &Path, flags: &[&str]) -> PathBuf {
    let project = parent.join("usage-totals");
    let printed = new("usage-totals", &project, flags);
    assert_eq!(printed.exit_code, 0, "{}", printed.err);
    assert!(
        project.join(".cargo/config.toml").is_file(),
        "this test would compile RocksDB again; run `cargo xtask rocksdb --from-source` first"
    );
    fs::copy(checkout().join("Cargo.lock"), project.join("Cargo.lock")).unwrap();
    project
}

#[test]
fn streams_new_fills_in_every_template_and_rejects_bad_input() {
    let parent = TempDir::new().unwrap();
    let project = parent.path().join("a service");
    let long = "a".repeat(53);
    for name in [
        "",
        "Billing",
        "1st",
        "a_b",
        "a-",
        "../a",
        "é",
        "test",
        "streams-app",
        &long,
    ] {
        let printed = new(name, &project, &[]);
        assert_eq!((printed.exit_code, printed.err.lines().count()), (2, 1), "{name}");
        assert!(printed.err.contains(&format!("name {name:?}")), "{}", printed.err);
    }
    assert!(
        new("a", &project, &["--library", "nowhere"])
            .err
            .contains("no checkout")
    );
    assert!(
        new("a", &project, &["--git", "host:path"])
            .err
            .contains("needs a scheme")
    );
    assert!(new("a", &project.join("below"), &[]).err.contains("cannot create"));
    assert!(!project.exists());

    let other = parent.path().join("totals");
    for (project, flags) in [
        (&project, &["--output=json", "--metering"][..]),
        (&other, &["--output=json"]),
    ] {
        let report: Value = serde_json::from_str(&new("billing", project, flags).out).unwrap();
        for file in report["files"].as_array().unwrap() {
            let text = fs::read_to_string(project.join(file.as_str().unwrap())).unwrap();
            let is_placeholder = |rest: &str| rest.starts_with(|c: char| c.is_ascii_uppercase());
            assert!(!text.split('@').skip(1).any(is_placeholder), "{file}: {text}");
            let has_host_path = text.contains(checkout().to_str().unwrap());
            assert!(!has_host_path || file == ".cargo/config.toml", "{file}: {text}");
        }
    }
    let tokens = [&project, &other].map(|project| fs::read_to_string(project.join(".env")).unwrap());
    assert!(tokens[0].len() > 40 && tokens[0] != tokens[1], "{tokens:?}");
    let metadata = run("cargo", &project, &["metadata", "--no-deps", "--format-version", "1"]);
    let metadata: Value = serde_json::from_str(&metadata).unwrap();
    let dependencies = metadata["packages"][0]["dependencies"].as_array().unwrap();
    let find = |name: &str| dependencies.iter().find(|found| found["name"] == name).unwrap();
    assert!(Path::new(find("streams-app")["path"].as_str().unwrap()).is_dir());
    let pinned = find("librocksdb-sys")["req"].as_str().unwrap().trim_start_matches('=');
    let lock = fs::read_to_string(checkout().join("Cargo.lock")).unwrap();
    assert!(lock.contains(&format!("name = \"librocksdb-sys\"\nversion = \"{pinned}+")));

    fs::write(project.join("README.md"), "mine").unwrap();
    assert!(new("billing", &project, &[]).err.contains("already exists"));
    assert_eq!(fs::read_to_string(project.join("README.md")).unwrap(), "mine");
}

/// Builds an overflowing total with `--release`, in a project that has the profiles of `manifest` and no dependencies.
pub(crate) fn assert_release_checks_overflow(manifest: &Path) {
    let (manifest, project) = (fs::read_to_string(manifest).unwrap(), TempDir::new().unwrap());
    let profiles = manifest.find("\n[profile.").map_or("", |start| &manifest[start..]);
    let package = format!("[package]\nname = \"total\"\nedition = \"2024\"\n{profiles}");
    fs::write(project.path().join("Cargo.toml"), package).unwrap();
    fs::create_dir(project.path().join("src")).unwrap();
    let main = r#"fn main() { println!("{}", std::hint::black_box(u64::MAX) + 1) }"#;
    fs::write(project.path().join("src/main.rs"), main).unwrap();
    let mut cargo = Command::new("cargo");
    cargo.args(["run", "--release", "--target-dir", "target"]);
    // Link-time optimization would take most of the time.
    cargo.env("CARGO_PROFILE_RELEASE_LTO", "false");
    let output = cargo.current_dir(&project).output().unwrap();
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(error.contains("attempt to add with overflow"), "{output:?}");
}

#[test]
fn a_generated_service_checks_overflow_in_release_builds() {
    let parent = TempDir::new().unwrap();
    for (name, flags) in [("totals", &[][..]), ("billing", &["--metering"])] {
        let project = parent.path().join(name);
        assert_eq!(new(name, &project, flags).exit_code, 0);
        assert_release_checks_overflow(&project.join("Cargo.toml"));
    }
}

#[test]
fn a_generated_service_is_compact_and_switches_at_half() {
    let parent = TempDir::new().unwrap();
    let service = parent.path().join("totals");
    assert_eq!(new("totals", &service, &["--git", &git_url()]).exit_code, 0);
    let file = fs::read(service.join("service.properties")).unwrap();
    let properties = Properties::new().file("service.properties", &file).unwrap();
    let config = StreamsConfig::new("app", "localhost:9092").with(&properties).unwrap();
    let config = config.state_dir("/state");
    assert_eq!(config.validate().unwrap(), []);
    assert_eq!(properties.get("producer.compression.type"), Some("zstd"));
    // The switch at half needs all three.
    assert!(config.deploy_switch_at_half);
    assert_eq!(config.num_standby_replicas, 1);
    let manifest = fs::read_to_string(service.join("kubernetes.yaml")).unwrap();
    assert!(manifest.contains("\n  replicas: 4\n"), "{manifest}");
}

#[test]
fn the_default_template_matches_its_lockfile_and_corrects_its_sample() {
    use streams_app::prelude::*;
    use totals_template::{CORRECTIONS, Total, USAGE, Usage};

    let templates = checkout().join("streams-cli/templates");
    let checked = streams_dsl::lock::check(
        &totals_template::topology().unwrap(),
        templates.join("topology.lock.in"),
    );
    checked.unwrap_or_else(|error| panic!("{error}"));

    let (mut driver, mut written_ms) = (totals_template::app().defaults(named).test_driver().unwrap(), 0);
    for line in fs::read_to_string(templates.join("usage.jsonl.in")).unwrap().lines() {
        let usage: Usage = serde_json::from_str(line).unwrap();
        written_ms = usage.at_ms.unwrap().max(written_ms);
        let customer = if line.contains("acme") { "acme" } else { "zeta" };
        let input = TestInput::<String, Usage>::of(USAGE);
        input.pipe(&mut driver, customer, usage, written_ms).unwrap();
    }
    let corrections = TestOutput::<Windowed<String>, Revision<Total>>::of(CORRECTIONS);
    let corrections = corrections.read_values_to_list(&mut driver).unwrap();
    let units = corrections.iter().map(|it| it.difference(|total| total.units));
    assert_eq!(Vec::from_iter(units), [100]);
}

#[test]
fn the_metering_template_matches_its_lockfile() {
    let lockfile = checkout().join("streams-cli/templates/metering/topology.lock.in");
    let checked = streams_dsl::lock::check(metering_template::app().topology().unwrap(), lockfile);
    checked.unwrap_or_else(|error| panic!("{error}"));
}

/// Replaces the placeholder of a template's name, which is not valid in a topic.
fn named(config: StreamsConfig) -> StreamsConfig {
    config.application_id("a").errors_dead_letter_queue_topic_name("dead")
}

/// Returns the crash tests of the generated services, without building those.
fn crash_tests_of_templates() -> [CrashTest; 2] {
    let sample = |topic: &str, file: &str| format!("{topic}={}/streams-cli/templates/{file}", checkout().display());
    let (totals, metering) = (totals_template::app(), metering_template::app());
    [
        CrashTest::new(totals.defaults(named), sample("usage", "usage.jsonl.in")).key_field("customer"),
        CrashTest::new(
            metering.defaults(named),
            sample("accounts", "metering/accounts.jsonl.in"),
        )
        .events(sample("usage", "metering/usage.jsonl.in")),
    ]
}

#[test]
fn the_templates_pass_their_simulated_crash_tests() {
    for test in crash_tests_of_templates() {
        test.simulate(0..6).unwrap();
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_templates_pass_their_crash_tests_on_kafka() {
    for test in crash_tests_of_templates() {
        test.on_kafka().unwrap();
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_generated_billing_service_passes_its_tests() {
    let (scratch, _target) = scratch();
    let project = generate_with(scratch.path(), &["--metering"]);
    let printed = run("cargo", &project, &["test"]);
    assert_eq!(printed.matches("... ok\n").count(), 4, "{printed}");
    run("cargo", &project, &["fmt", "--check"]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_generated_service_passes_its_tests() {
    let (scratch, _target) = scratch();
    let project = generate(scratch.path());
    let printed = run("cargo", &project, &["test"]);
    assert_eq!(
        printed.lines().filter(|line| line.ends_with("... ok")).count(),
        4,
        "{printed}"
    );
    run("cargo", &project, &["fmt", "--check"]);
    let service = target().join("debug/usage-totals");
    let events = ["--events", "usage=usage.jsonl", "--key-field", "customer"];
    assert!(run(service.to_str().unwrap(), &project, &events).contains(r#""units":7"#));
}

/// `SHIPPING_PROFILE=release` builds what the Dockerfile builds.
#[test]
#[ignore = "run by cargo xtask nightly static-binary"]
fn the_static_binary_runs_in_an_empty_root_as_a_user() {
    let (scratch, _target) = scratch();
    let (project, root) = (generate(scratch.path()), scratch.path().join("root"));
    let profile = profile();
    println!("{profile} {}", run("bash", &project, &["build-static.sh", &profile]));
    fs::create_dir_all(root.join("state")).unwrap();
    fs::copy(project.join("dist/usage-totals"), root.join("app")).unwrap();
    let set_mode = |path: &Path, mode| fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
    set_mode(&root.join("app"), 0o555);

    let kafka = broker_with(["usage", "totals", "invoices", "corrections"]);
    let start = |state: &str, bootstrap: &str| {
        set_mode(&root, 0o555);
        // In this user namespace the process has no capabilities, so the directory's mode applies to it.
        let user = ChildApp::new("unshare").args(["--user", "--map-user=65532", "--map-group=65532", "--root"]);
        let app = user
            .arg(&root)
            .args(["/app", "--http", "127.0.0.1:0", "--state-dir", state]);
        app.args(["--bootstrap", bootstrap]).start().unwrap()
    };
    assert_eq!(
        start("/elsewhere", kafka.bootstrap()).wait(LIMIT).unwrap(),
        Exit::Code(3)
    );
    let port = kafka.bootstrap().rsplit(':').next().unwrap();
    for (host, units) in [("127.0.0.1", 3), ("broker", 6)] {
        kafka
            .produce("usage", [NewRecord::new("acme", r#"{"units":3}"#)])
            .unwrap();
        let mut app = start("/state", &format!("{host}:{port}"));
        wait_for_output(&kafka, "totals", &format!(r#""units":{units}"#), &app);
        assert_eq!(app.terminate(LIMIT).unwrap(), Exit::Code(0), "{:#?}", app.lines());
        // The second run resolves a name, from a file that every container engine provides.
        set_mode(&root, 0o755);
        fs::create_dir_all(root.join("etc")).unwrap();
        fs::write(root.join("etc/hosts"), "127.0.0.1 broker\n").unwrap();
    }
    let history = kafka.collect("usage-totals-topology-history").unwrap();
    assert_eq!(history.len(), 1, "`App` enables rolling deploys");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_readme_program_runs_from_a_git_url() {
    let (scratch, _target) = scratch();
    run_readme_program(scratch.path(), &format!("git = {:?}", git_url()), "");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_packages_build_the_readme_program_and_install_the_command() {
    let (scratch, _target) = scratch();
    let metadata = run("cargo", checkout(), &["metadata", "--no-deps", "--format-version", "1"]);
    let metadata: Value = serde_json::from_str(&metadata).unwrap();
    let packages = metadata["packages"].as_array().unwrap().iter();
    let packages: Vec<&Value> = packages.filter(|package| package["publish"].is_null()).collect();
    let mut arguments = vec!["package", "--no-verify", "--allow-dirty", "--registry", "crates-io"];
    for package in &packages {
        for field in ["description", "readme", "license", "keywords", "categories", "metadata"] {
            let value = &package[field];
            assert!(
                !value.is_null() && value.as_array().is_none_or(|list| !list.is_empty()),
                "{field}: {package}"
            );
        }
        arguments.extend(["--package", package["name"].as_str().unwrap()]);
    }
    run("cargo", checkout(), &arguments);

    let (version, mut patches) = (env!("CARGO_PKG_VERSION"), "[patch.crates-io]\n".to_owned());
    for name in packages.iter().map(|package| package["name"].as_str().unwrap()) {
        let archive = target().join(format!("package/{name}-{version}.crate"));
        run("tar", scratch.path(), &["-xmf", archive.to_str().unwrap()]);
        let unpacked = scratch.path().join(format!("{name}-{version}"));
        assert!(
            fs::read_to_string(unpacked.join("LICENSE"))
                .unwrap()
                .contains("Apache License")
        );
        assert_self_contained(&unpacked, &unpacked);
        patches += &format!("{name} = {{ path = {unpacked:?} }}\n");
    }
    let project = run_readme_program(scratch.path(), &format!("version = {version:?}"), &patches);

    let (cli, config) = (format!("streams-cli-{version}"), project.join(".cargo/config.toml"));
    let config = config.to_str().unwrap();
    fs::copy(
        checkout().join("Cargo.lock"),
        scratch.path().join(&cli).join("Cargo.lock"),
    )
    .unwrap();
    // Without `--locked`, the installation would compile other versions of the dependencies.
    run(
        "cargo",
        &scratch.path().join(&cli),
        &["update", "--workspace", "--config", config],
    );
    let install = [
        "install", "--debug", "--locked", "--root", ".", "--config", config, "--path", &cli,
    ];
    run("cargo", scratch.path(), &install);
    let streams = scratch.path().join("bin/streams");
    run(
        streams.to_str().unwrap(),
        scratch.path(),
        &["new", "installed", "--git", &git_url()],
    );
    assert!(scratch.path().join("installed/src/main.rs").is_file());
}

/// Asserts that every file that the sources include by a literal path is in the package.
fn assert_self_contained(package: &Path, path: &Path) {
    if path.is_dir() {
        let entries = fs::read_dir(path).unwrap();
        return entries.for_each(|entry| assert_self_contained(package, &entry.unwrap().path()));
    }
    if path.extension().is_none_or(|extension| extension != "rs") {
        return;
    }
    let source = fs::read_to_string(path).unwrap();
    for start in [
        "include_str!(\"",
        "include_bytes!(\"",
        "!(concat!(\"",
        "#[path = \"",
        "expect_file![\"",
    ] {
        let named = source.split(start).skip(1).filter_map(|rest| rest.split('"').next());
        for name in named.filter(|name| name.starts_with("..")) {
            let found = path.with_file_name(name).canonicalize();
            let is_inside = found.is_ok_and(|found| found.starts_with(package.canonicalize().unwrap()));
            assert!(is_inside, "{} needs {name}", path.display());
        }
    }
}

/// Builds `hourly-bill` as the README of `invoices` says, with `source` in place of its path to the library, and runs it on a broker.
fn run_readme_program(parent: &Path, source: &str, cargo_config: &str) -> PathBuf {
    let readme = fs::read_to_string(checkout().join("examples/invoices/README.md")).unwrap();
    let block = |language: &str| {
        readme
            .split(&format!("```{language}\n"))
            .nth(1)
            .unwrap()
            .split("```")
            .next()
            .unwrap()
    };
    let with_source = |line: &str| match line.split_once("path = \"") {
        Some((before, rest)) => format!("{before}{source}{}\n", rest.split_once('"').unwrap().1),
        None => format!("{line}\n"),
    };
    // The generated service supplies the settings that link the prebuilt RocksDB.
    let rocksdb = fs::read_to_string(generate(parent).join(".cargo/config.toml")).unwrap();
    let project = parent.join("billing");
    for (file, text) in [
        ("Cargo.toml", block("toml").lines().map(with_source).collect()),
        ("Cargo.lock", fs::read_to_string(checkout().join("Cargo.lock")).unwrap()),
        (
            "src/main.rs",
            fs::read_to_string(checkout().join("examples/invoices/src/bin/hourly-bill.rs")).unwrap(),
        ),
        (".cargo/config.toml", rocksdb + cargo_config),
    ] {
        fs::create_dir_all(project.join(file).parent().unwrap()).unwrap();
        fs::write(project.join(file), text).unwrap();
    }
    run("cargo", &project, &["build"]);

    let kafka = broker_with(["usage", "invoices"]);
    let usage =
        [7, 5].map(|bytes| NewRecord::new("tenant", format!(r#"{{"project":"web","bytes":{bytes}}}"#)).at(1_000));
    kafka.produce("usage", usage).unwrap();
    let app = ChildApp::new(target().join("debug/billing")).current_dir(&project);
    let app = app.env("STREAMS_BOOTSTRAP_SERVERS", kafka.bootstrap()).start().unwrap();
    wait_for_output(&kafka, "invoices", r#""bytes":12"#, &app);
    project
}

fn broker_with<const N: usize>(topics: [&str; N]) -> Kafka {
    let kafka = Kafka::start(KafkaOptions::own_broker()).unwrap();
    for topic in topics {
        kafka.create_topic(topic, 2, &[]).unwrap();
    }
    kafka
}

fn wait_for_output(kafka: &Kafka, topic: &str, text: &str, app: &streams_testkit::RunningApp) {
    let found = kafka.wait_until(topic, LIMIT, |records| {
        records.iter().any(|record| record.value_text().contains(text))
    });
    found.unwrap_or_else(|error| panic!("{error}: {:#?}", app.lines()));
}
