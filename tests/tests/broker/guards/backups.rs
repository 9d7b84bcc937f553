//! Savepoints outlast other clusters' jobs, and their problems show before a restore.

use super::service::{Service, assert_exits, assert_fails, assert_succeeds, count};
use super::{finish, send};
use crate::permissions::strict_broker;

/// Runs `savepoint create`, and returns the name.
pub(super) fn create(app: &Service, line: &str) -> String {
    let (exit_code, output) = app.own(line);
    assert_eq!(exit_code, 0, "{output}");
    output.split([' ', ',']).nth(1).unwrap().to_owned()
}

/// Makes a savepoint look like one of release 0.1.4.
fn remove_cluster_id(app: &Service, name: &str) {
    let path = format!("{}/{}/{name}/index", app.location(), app.id);
    let text = std::fs::read_to_string(&path)
        .unwrap()
        .replace("\"cluster\":", "\"unknown\":");
    let index = streams_core::savepoint::rewrite_index(text.lines().nth(1).unwrap().as_bytes());
    std::fs::write(path, index.unwrap()).unwrap();
}

#[test]
fn a_retired_job_leaves_its_successors_savepoints() {
    let old = Service::new(count);
    send(&old, 0, &["a"]);
    finish(&old, &old.start(), 1);
    let command = |line: &str| old.located(&format!("savepoint {line}"));
    let moved = create(&old, &command("create --retire"));
    let new = Service::on(strict_broker(), &old.id, count);
    new.mirror(old.kafka(), old.name("in"));
    assert_exits(new.own(&command("restore --copy-complete --apply")), 0, &moved);
    let stopped = create(&new, &command("create"));
    send(&new, 0, &["b"]);
    let streams = new.start();
    new.wait_committed(&streams, "in", 2);
    let live = [stopped, create(&new, &command("create"))];
    finish(&new, &streams, 1);
    remove_cluster_id(&old, &live[1]);

    let output = old.savepoint("create --keep 1");
    old.savepoint(&format!("restore {moved} --replace --apply"));
    let last = create(&old, &command("create --keep 1"));
    old.savepoint("prune --keep 1 --apply");
    let list = old.savepoint("list");
    for name in &live {
        assert!(
            list.lines().any(|line| line.contains(name) && line.contains("regular")),
            "{list}"
        );
    }
    assert!(!list.contains(&moved), "{list}");
    assert!(output.contains("turn off its scheduled savepoints"), "{output}");
    for text in [format!("Savepoint {}", live[1]), format!("newer savepoint, {last}")] {
        assert_exits(new.own(&command("restore --replace")), 0, &text);
    }
    let offline = format!("streams {} --application-id {}", command("prune --keep 1"), old.id);
    assert_fails(super::run(&offline), "--cluster");
    let list: serde_json::Value = serde_json::from_str(&old.savepoint("list --output json")).unwrap();
    let cluster = list["savepoints"][0]["cluster"].as_str().unwrap();
    assert_exits(super::run(&format!("{offline} --cluster {cluster}")), 0, &live[0]);
    remove_cluster_id(&old, &live[0]);
    assert_fails(super::run(&offline), "--cluster");
    assert_exits(
        new.own(&command("prune --keep 1")),
        0,
        &format!("removed: {}\n", live[0]),
    );
}

#[test]
fn pins_expiry_and_an_unwritable_location_are_reported() {
    let app = Service::new(count);
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 1);
    let first = create(&app, &app.located("savepoint create --pin"));
    send(&app, 0, &["a"]);
    finish(&app, &app.start(), 2);
    app.savepoint("create --keep-daily 1 --keep-monthly 1");
    assert_fails(
        app.own(&app.located(&format!("savepoint remove {first} --apply"))),
        "unpin",
    );
    assert!(!app.savepoint("list").contains("input expired"));
    super::history::cut(&app, 2);
    let list = app.savepoint("list");
    let marked = Vec::from_iter(list.lines().filter(|line| line.contains("input expired")));
    assert!(
        matches!(marked[..], [line] if line.contains(&first) && line.contains("pinned")),
        "{list}"
    );
    app.savepoint(&format!("unpin {first}"));
    assert!(app.savepoint("prune --keep-monthly 1 --apply").contains(&first));

    // A file is in the way of the new id's directory.
    let id = format!("{}2", app.id);
    std::fs::write(format!("{}/{id}", app.location()), "").unwrap();
    let restore = app.located(&format!("savepoint restore --replace --as {id}"));
    assert_succeeds(app.own(&format!("{restore} --apply")));
    assert_exits(app.own(&restore), 1, "cannot keep the present state");
}
