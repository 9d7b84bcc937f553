//! SIGKILL under load without transactions: at-least-once loses nothing, at-most-once repeats nothing.

use crate::application::{Application, Kind, LIMIT, PARTITIONS, wait_running};
use crate::exact::{copies, counts};
use crate::kills::{assert_kills_hit, under_kills};
use streams_testkit::Exit;

/// `buffered.records.per.partition`, which bounds a claim of at-most-once.
const CLAIM: usize = 1_000;

#[test]
#[ignore = "run by cargo xtask nightly guarantees"]
fn a_copy_at_least_once_loses_nothing_under_kills() {
    let app = Application::under(Kind::Copy, "at_least_once");
    let lives = under_kills(&app, 100);
    let copies = copies(&app);
    let lost = copies.iter().filter(|times| **times == 0).count();
    let repeated = copies.iter().filter(|times| **times > 1).count();
    assert_kills_hit(&lives, repeated, "repeated");
    assert_eq!(lost, 0);
}

#[test]
fn at_least_once_never_undercounts_under_kills() {
    assert_no_undercount(Kind::CountEach);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn at_least_once_loses_no_distinct_value() {
    assert_no_undercount(Kind::CountDistinct);
}

fn assert_no_undercount(kind: Kind) {
    let app = Application::under(kind, "at_least_once");
    under_kills(&app, 500);
    let counts = counts(&app);
    let over: i64 = counts.values().map(|(count, records)| count - records).sum();
    println!("at least once: {} keys, counted {over} too many", counts.len());
    for (key, (count, records)) in counts {
        assert!(count >= records, "{key}: {count} of {records}");
    }
}

#[test]
#[ignore = "run by cargo xtask nightly guarantees"]
fn a_copy_at_most_once_has_bounded_loss_under_kills() {
    let app = Application::under(Kind::Copy, "at_most_once");
    let lives = under_kills(&app, 100);
    let kills = lives.len() - 1;
    let copies = copies(&app);
    let lost = copies.iter().filter(|times| **times == 0).count();
    assert_kills_hit(&lives, lost, "lost");
    assert!(copies.iter().all(|times| *times <= 1), "repeated");
    assert!(
        lost <= kills * CLAIM * PARTITIONS as usize,
        "{lost} lost by {kills} kills"
    );
}

#[test]
fn at_most_once_never_overcounts_under_kills() {
    let app = Application::under(Kind::CountEach, "at_most_once");
    under_kills(&app, 500);
    let counts = counts(&app);
    let under: i64 = counts.values().map(|(count, records)| records - count).sum();
    println!("at most once: {} keys, counted {under} too few", counts.len());
    for (key, (count, records)) in counts {
        assert!(count <= records, "{key}: {count} of {records}");
    }
}

/// A graceful stop is not a crash: claimed records are processed before the process exits.
#[test]
fn non_transactional_guarantees_are_exact_without_kills() {
    for guarantee in ["at_least_once", "at_most_once"] {
        let app = Application::under(Kind::CountEach, guarantee);
        for _ in 0..2 {
            let mut running = app.start();
            wait_running(&mut running);
            app.produce((0..5_000).map(|at| at % 50));
            app.wait_committed(&mut running);
            let exit = running.terminate(LIMIT).unwrap();
            assert_eq!(exit, Exit::Code(0), "{}", running.lines().join("\n"));
        }
        for (key, (count, records)) in counts(&app) {
            assert_eq!(count, records, "{guarantee}: {key}");
        }
    }
}
