//! Savepoints of a DSL application on real brokers.

#[path = "savepoints/disaster.rs"]
mod disaster;
#[path = "savepoints/s3.rs"]
mod s3;
#[path = "savepoints/services.rs"]
mod services;
#[path = "savepoints/site.rs"]
mod site;
#[path = "savepoints/trial.rs"]
mod trial;

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use streams_dsl::savepoint::SavepointKind;
use streams_testkit::{NewRecord, Transaction, wait_until};
use streams_tests::{broker, project_file};

use crate::application::LIMIT;
use site::{APPEND_TIME, PARTITIONS, Site, Version};

fn own_topics(site: &Site<'_>) -> Vec<String> {
    let mut topics = site.kafka.topics().list().unwrap();
    topics.retain(|topic| topic.starts_with(&format!("{}-", site.spec.id)));
    topics
}

#[test]
fn a_restore_undoes_a_bad_release() {
    let site = Site::new(broker(), Version::Good);
    site.send();
    let mut instance = site.program("a").start().unwrap();
    site.assert_exact(&mut instance);
    let good = site.save();
    site.command("restore --replace --apply", 2, "is running");
    site.stop(instance);

    let right = site.totals();
    site.send();
    let instance = site.with(Version::Bad).program("a").start().unwrap();
    wait_until("wrong totals", LIMIT, || Ok(site.totals() != right)).unwrap();
    site.stop(instance);
    site.command("create", 2, "another version");
    site.with(Version::Incompatible)
        .command("restore --replace --apply", 2, "cannot use the saved state");
    site.command("restore --apply", 2, "Pass --replace");
    let dry_run = site.command("restore --replace", 0, "Nothing was changed");
    assert!(
        dry_run.contains(&format!("written again to: {}", site.spec.topic("totals"))),
        "{dry_run}"
    );
    let has_extra_store = || {
        own_topics(&site)
            .iter()
            .any(|topic| topic.ends_with("-events-changelog"))
    };
    assert!(has_extra_store());

    site.command(
        &format!("restore --replace --new-input {}", site.spec.topic("usage")),
        2,
        "is the original topic",
    );
    site.with(Version::Bad).save();
    site.command(
        &format!("restore {good} --replace --apply"),
        0,
        "The replaced state is kept",
    );
    assert_eq!(site.spec.savepoints().newest().unwrap().name, good);
    assert!(!has_extra_store());
    // The offsets show that this version's other store has no rows yet.
    site.with(Version::Bad).save();
    site.run("a");

    let folder = Path::new(&site.spec.location).join(&site.spec.id).join(&good);
    site.command("prune --keep 1", 0, &format!("To be removed: {good}"));
    for path in [&folder, &folder.join("index")] {
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o027, 0, "{path:?}");
    }
    site.command("prune --keep 1 --apply", 0, &format!("Removed: {good}"));
    assert!(!folder.exists());
    site.command("create --keep 1", 0, "Removed");
    let kept = site.spec.savepoints().list().unwrap();
    assert_eq!(
        Vec::from_iter(kept.iter().map(|it| it.kind)),
        [SavepointKind::Replaced, SavepointKind::Regular]
    );
    site.with(Version::Bad)
        .command(&format!("restore {} --replace --apply", kept[0].name), 0, "Done");
    assert!(
        !site
            .kafka
            .collect(&format!("{}-events-changelog", site.spec.id))
            .unwrap()
            .is_empty()
    );
}

#[test]
fn a_lost_changelog_is_restored_despite_kills() {
    let site = Site::new(broker(), Version::Good);
    let kill_at = |job: &str, step: &str| {
        let mut process = site
            .program("job")
            .env("JOB", job)
            .env("HANG_AT", step)
            .start()
            .unwrap();
        process.wait_for_line(LIMIT, |line| line.contains("hanging")).unwrap();
        process.kill().unwrap();
    };
    site.send();
    site.run("a");
    kill_at("save", "saving");
    site.command("restore", 2, "found no savepoint");
    let name = site.save();

    let changelog = format!("{}-totals-changelog", site.spec.id);
    site.kafka.topics().delete(&changelog).unwrap();
    site.kafka
        .create_topic(&changelog, PARTITIONS, &[("cleanup.policy", "compact")])
        .unwrap();
    site.command("create --keep 1", 2, "has lost committed rows");
    kill_at(&name, "restoring");
    site.send();
    site.assert_cannot_start("savepoint restore");
    site.command("create", 2, "a restore has not finished");
    site.command("restore --apply", 0, "Done");
    site.run("a");
    let replaced = site.spec.savepoints().list().unwrap().pop().unwrap();
    site.command(
        &format!("restore {} --replace", replaced.name),
        2,
        "--accept damaged-state",
    );
    site.command(
        &format!("restore {} --replace --accept-damage", replaced.name),
        0,
        "already damaged",
    );
    for command in ["remove missing", "remove missing --apply"] {
        site.command(command, 2, &format!("no savepoint missing of {}", site.spec.id));
    }
    site.command(&format!("remove {}", replaced.name), 0, "Nothing was changed");
    assert_eq!(site.spec.savepoints().list().unwrap().len(), 2);
    site.command(&format!("remove {}/ --apply", replaced.name), 0, "Removed");
    assert_eq!(
        Vec::from_iter(site.spec.savepoints().list().unwrap().into_iter().map(|it| it.name)),
        [name]
    );
}

#[test]
fn a_move_waits_for_a_faithful_and_complete_copy() {
    let mut site = Site::new(broker(), Version::Good);
    let usage = site.spec.topic("usage");
    // Aborted records give the copy other offsets.
    let aborted = Transaction::begin(site.kafka.bootstrap(), &usage).unwrap();
    aborted
        .send(
            &usage,
            (0..PARTITIONS).map(|at| NewRecord::new("sender", "c0 1000").partition(at)),
        )
        .unwrap();
    aborted.abort().unwrap();
    site.send();
    let processed = site.kafka.collect(&usage).unwrap();
    site.run("a");
    site.send();
    site.command("create --retire", 0, "retired");
    site.assert_cannot_start("retired");

    let all = site.kafka.collect(&usage).unwrap();
    let restore = format!("restore --as {}.moved --apply", site.spec.id);
    site.recreate("usage", &APPEND_TIME, &all);
    site.command(&restore, 2, "has lost the records' timestamps");
    site.recreate("usage", &[], &processed);
    site.command(&restore, 2, "the mirror is behind");
    site.recreate("usage", &[], &[&processed[..], &all].concat());
    site.command(&restore, 2, "ambiguous");
    let chosen = |last: i64| {
        format!(
            "restore --replace --copy-complete --offset {usage}:0=40 --offset {usage}:1=41 --offset {usage}:2={last}"
        )
    };
    site.command(&chosen(61), 2, "it ends at offset 60");
    let plan: serde_json::Value = serde_json::from_str(&site.command(&(chosen(42) + " --output json"), 0, "")).unwrap();
    assert_eq!(
        [0, 1, 2].map(|at| plan["offsets"][at]["to"].as_i64().unwrap()),
        [40, 41, 42]
    );
    site.recreate("usage", &[], &all);
    site.command(&restore, 2, "Let the mirror finish");
    site.kafka.topics().replace_configs(&usage, &APPEND_TIME).unwrap();
    site.command(&restore, 0, "Done");
    site.spec.id.push_str(".moved");
    site.run("b");
}

#[test]
fn a_table_gets_the_rows_that_its_source_topic_has_lost() {
    let site = Site::new(broker(), Version::SourceTable);
    let (prices, usage) = (site.spec.topic("prices"), site.spec.topic("usage"));
    site.kafka.create_topic(&prices, PARTITIONS, &APPEND_TIME).unwrap();
    site.kafka
        .produce(&prices, (0..60).map(|number| NewRecord::new(format!("c{number}"), "3")))
        .unwrap();
    site.kafka.produce(&usage, site.events(60, 3)).unwrap();
    site.run("a");
    site.save();
    site.command("restore --replace", 0, "Run again with --apply");

    site.recreate("prices", &APPEND_TIME, &[]);
    site.kafka.produce(&usage, site.events(60, 3)).unwrap();
    let restore = format!("restore --replace --new-input {prices} --apply");
    site.command(&restore, 2, "Turn off reuse.ktable.source.topics");
    let site = site.with(Version::LoggedTable);
    site.command(&restore, 0, "prices-changelog");
    site.run("a");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn records_in_a_users_topic_between_two_steps_count_once() {
    let site = Site::new(broker(), Version::Through);
    let through = site.spec.topic("through");
    site.kafka.create_topic(&through, PARTITIONS, &[]).unwrap();
    site.send();
    site.run("a");
    site.save();
    site.send();
    site.run("a");
    site.command("restore --replace --apply", 2, &format!("pass --own {through}"));
    site.command(&format!("restore --replace --own {through} --apply"), 0, "Done");
    site.send();
    site.run("a");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_application_without_manifests_is_saved_only_when_stopped() {
    let site = Site::new(broker(), Version::AtLeastOnce);
    site.send();
    let mut instance = site.program("a").start().unwrap();
    site.assert_exact(&mut instance);
    site.command("create", 2, "Stop all instances");
    site.stop(instance);
    site.save();
    site.command("restore --replace --apply", 0, "Done");
    site.send();
    site.run("b");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn offsets_without_their_state_are_not_saved() {
    use streams_core::kafka::group::{delete_group, offsets_so_far, set_offsets};
    let site = Site::new(broker(), Version::Good);
    site.send();
    site.run("a");
    let (inputs, internal): (Vec<_>, Vec<_>) = offsets_so_far(&site.group())
        .unwrap()
        .into_iter()
        .partition(|it| it.topic.ends_with(".usage"));
    delete_group(&site.group()).unwrap();
    set_offsets(&site.group(), &internal).unwrap();
    site.command("create", 2, "was lost or set manually");

    let other_cluster = streams_testkit::Kafka::start(streams_testkit::KafkaOptions::own_broker()).unwrap();
    let mirror = site.on(&other_cluster);
    other_cluster
        .create_topic(&site.spec.topic("usage"), PARTITIONS, &[])
        .unwrap();
    mirror.send();
    set_offsets(&mirror.group(), &inputs).unwrap();
    mirror.assert_cannot_start("copied from another cluster");
    mirror.command("create", 2, "copied from another cluster");
}

#[test]
fn the_generated_jobs_have_valid_arguments() {
    for (template, count) in [("kubernetes.yaml", 1), ("README.md", 3)] {
        let text = std::fs::read_to_string(project_file(&format!("streams-cli/templates/{template}.in"))).unwrap();
        let jobs = Vec::from_iter(text.split("[streams, ").skip(1));
        assert_eq!(jobs.len(), count);
        for job in jobs {
            let arguments = job.split_once(']').unwrap().0.split(", ");
            let printed = streams_cli::ask(arguments.map(|word| word.trim_matches('"')), None);
            assert!(printed.err.contains("--location is missing"), "{printed:?}");
        }
    }
}

#[test]
fn each_read_only_container_can_write_to_tmp() {
    for (template, part, count) in [
        ("kubernetes.yaml", "readOnlyRootFilesystem: true", 2),
        ("kubernetes.yaml", "- name: tmp mountPath: /tmp ", 2),
        ("kubernetes.yaml", "- name: tmp emptyDir: {}", 2),
        ("compose.yaml", "read_only: true volumes: - state:/state - /tmp ", 1),
        ("Dockerfile", "--chown=65532:65532 /state /tmp ", 1),
    ] {
        let text = std::fs::read_to_string(project_file(&format!("streams-cli/templates/{template}.in"))).unwrap();
        let words = Vec::from_iter(text.split_whitespace()).join(" ");
        assert_eq!(words.matches(part).count(), count, "{template}: {part}");
    }
}

/// The fixture has the totals of one call of `send`, and one call's events in flight.
const FIXTURE: &str = "tests/compatibility/savepoint-1";

#[test]
fn format_1_is_restored_unless_it_is_damaged() {
    if std::env::var_os("WRITE_SAVEPOINT_FIXTURE").is_some() {
        write_fixture();
        panic!("the fixture is written; run the test again without the variable");
    }
    let mut site = Site::named(broker(), Version::Good, "savepoint-fixture");
    let copied = std::process::Command::new("cp")
        .arg("-r")
        .arg(project_file(FIXTURE))
        .arg(&site.spec.location)
        .status();
    assert!(copied.unwrap().success());
    let folder = Path::new(&site.spec.location)
        .join(&site.spec.id)
        .join(site.spec.savepoints().newest().unwrap().name);
    let name = folder.file_name().unwrap().to_str().unwrap();
    let restore = format!("restore {name} --new-input savepoint-fixture.usage --apply");
    for file in ["index", "000000.lz4"].map(|file| folder.join(file)) {
        let whole = std::fs::read(&file).unwrap();
        std::fs::write(&file, &whole[..whole.len() - 2]).unwrap();
        site.command(&format!("check {name}"), 1, "checksum");
        site.command(&restore, 2, "checksum");
        std::fs::remove_file(&file).unwrap();
        site.command(&restore, 2, "cannot be used");
        std::fs::write(&file, whole).unwrap();
    }
    assert_eq!(own_topics(&site), [""; 0]);
    site.command(&format!("{restore} --as restored-fixture"), 0, "Done");
    site.spec.id = "restored-fixture".to_owned();
    site.events(60, 1);
    site.events(60, 1);
    site.send();
    site.run("a");
}

fn write_fixture() {
    let mut site = Site::named(broker(), Version::Good, "savepoint-fixture");
    site.spec.location = project_file(FIXTURE).display().to_string();
    site.send();
    site.run("a");
    // The quiet partitions keep these events in the reorder buffers.
    let (usage, topics) = (site.spec.topic("usage"), site.kafka.topics());
    site.kafka
        .produce(&usage, site.events(60, 1).into_iter().map(|event| event.partition(0)))
        .unwrap();
    let _instance = site
        .program("a")
        .env("STREAMS_MAX_INPUT_DELAY_MS", "3600000")
        .start()
        .unwrap();
    let is_read = || Ok(topics.committed_offsets(&site.spec.id, &usage)? == topics.end_offsets(&usage)?);
    wait_until("the input to be read", LIMIT, is_read).unwrap();
    site.save();
    assert_ne!(site.totals(), *site.owed.lock().unwrap());
}
