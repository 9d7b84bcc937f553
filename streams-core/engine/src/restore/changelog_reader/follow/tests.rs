#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic)]

use super::*;
use crate::fetch::Fetched;
use crate::restore::changelog_reader::tests::{NO_HEADERS, eof, job, rows};
use crate::restore::job::RestoreJob;

fn standby(partition: i32, to: i64) -> RestoreJob {
    RestoreJob {
        standby: true,
        ..job(partition, to)
    }
}

fn start(jobs: &mut ChangelogReader, job: RestoreJob) -> PartitionId {
    let Ok(assignments) = jobs.start(job, 0) else {
        panic!("it does not begin")
    };
    assignments[0].id
}

fn round(jobs: &mut ChangelogReader, now_ms: i64) -> usize {
    jobs.round(now_ms, |_, lease| lease == 7, || {}).len()
}

fn at(jobs: &ChangelogReader) -> (i64, i64) {
    let (_, stores) = jobs.standbys().next().unwrap();
    (stores[0].position, stores[0].lag())
}

#[test]
fn a_standby_goes_on_behind_the_end_that_it_began_with() {
    let mut jobs = ChangelogReader::default();
    let id = start(&mut jobs, standby(0, 3));
    for (now_ms, to) in [(1, 3), (2, 5), (3, 9)] {
        jobs.take(rows(id, at(&jobs).0..to));
        assert_eq!(round(&mut jobs, now_ms), 0);
        assert_eq!(at(&jobs), (to, 0));
    }
    assert!(jobs.only_follows());
    assert_eq!(jobs.progress().count(), 0, "it is no restore");
    // The standby is no longer wanted.
    let ended = jobs.round(4, |_, _| false, || {});
    assert_eq!(ended[0].restored.stores[0].position, 9);
    let store = ended[0].restored.state.store_id("counts").unwrap();
    assert_eq!(ended[0].restored.state.store_metadata(store).unwrap().position, 9);
}

#[test]
fn standbys_stand_still_while_a_task_restores() {
    let mut jobs = ChangelogReader::default();
    let warm = start(&mut jobs, standby(0, 0));
    assert_eq!(jobs.pauses(0), (vec![], vec![]));
    let restoring = start(&mut jobs, job(1, 2));
    assert_eq!(jobs.pauses(1), (vec![warm], vec![]));
    jobs.take(rows(restoring, 0..2));
    assert_eq!(round(&mut jobs, 2), 1);
    assert_eq!(jobs.pauses(3), (vec![], vec![warm]));
}

#[test]
fn standbys_take_no_more_than_their_rate_on_average() {
    const RATE: u64 = 10_000;
    let mut jobs = ChangelogReader::default();
    jobs.set_standby_rate(RATE);
    let ids = [start(&mut jobs, standby(0, 0)), start(&mut jobs, standby(1, 0))];
    let mut taken = 0_u64;
    let mut paused = false;
    for now_ms in (0..60_000_i64).step_by(20) {
        let (pause, resume) = jobs.pauses(now_ms);
        paused = (paused || !pause.is_empty()) && resume.is_empty();
        if !paused {
            for id in ids {
                let Fetched::Records(batch) = rows(id, now_ms..now_ms + 5) else {
                    panic!()
                };
                taken += batch.heap_bytes() as u64;
                jobs.take(Fetched::Records(batch));
            }
        }
        round(&mut jobs, now_ms);
    }
    let most = RATE * 61 + 20_000;
    assert!(
        (RATE * 50..most).contains(&taken),
        "{taken} bytes in a minute at {RATE} a second"
    );
}

#[test]
fn what_a_source_topic_has_beyond_its_commits_waits_and_is_bounded() {
    let mut limited = standby(0, 0);
    limited.changelogs[0].exact_end = true;
    let mut jobs = ChangelogReader::default();
    let id = start(&mut jobs, limited);
    let topic_partition = jobs.limits_wanted(0)[0].clone();
    assert_eq!(jobs.limits_wanted(1), [], "they are asked for now and then");
    jobs.take(rows(id, 0..6));
    jobs.take(rows(id, 6..10));
    round(&mut jobs, 1);
    assert_eq!(at(&jobs), (0, 10));
    for committed in [4, 3, 8, 10] {
        jobs.limit_known(&topic_partition, committed, "");
        round(&mut jobs, 2);
        assert_eq!(at(&jobs).0, committed.max(4));
    }
    assert_eq!(
        jobs.standbys().next().unwrap().1[0].records,
        10,
        "no record is applied twice"
    );
    let mut batch = PartitionBatch::new(id, 7);
    let value = vec![0; 1 << 20];
    for offset in 10..15 {
        assert!(batch.push(offset, 0, -1, Some(b"key"), Some(&value), NO_HEADERS));
    }
    jobs.take(Fetched::Records(batch));
    round(&mut jobs, 3);
    assert_eq!(jobs.pauses(3), (vec![id], vec![]));
    jobs.limit_known(&topic_partition, 15, "");
    round(&mut jobs, 4);
    assert_eq!(jobs.pauses(4), (vec![], vec![id]));
}

#[test]
fn rule_2_4_standby_age_counts_from_last_end_offset_check() {
    let mut jobs = ChangelogReader::default();
    let id = start(&mut jobs, standby(0, 1));
    jobs.take(rows(id, 0..1));
    round(&mut jobs, 1_000);
    let age = |jobs: &mut ChangelogReader| {
        let (_, state, _) = jobs.standby_states().next().unwrap();
        let store = state.store_id("counts").unwrap();
        state.store_metadata(store).unwrap().applied_at_ms
    };
    // It has not seen the end since.
    jobs.take(rows(id, 1..5));
    round(&mut jobs, 2_000);
    assert_eq!(age(&mut jobs), 0);
    jobs.take(rows(id, 5..6));
    jobs.take(eof(id, 6));
    round(&mut jobs, 3_000);
    assert_eq!(age(&mut jobs), 3_000);
    // Nothing arrives for a long time although the partition is fetched, so the standby stayed current.
    for now_ms in (8_000..=4_000_000).step_by(8_000) {
        round(&mut jobs, now_ms);
    }
    assert!(age(&mut jobs) >= 4_000_000 - 600_000);
    jobs.take(rows(id, 6..8));
    round(&mut jobs, 4_000_020);
    assert_eq!(age(&mut jobs), 4_000_000);
}

/// Tombstones written in the meantime may have been removed from the log, and their rows would stay indefinitely.
#[test]
fn rule_2_4_standby_does_not_resume_after_long_fetch_gap() {
    const DAY_MS: i64 = 86_400_000;
    let warm = || {
        let mut kept = standby(0, 1);
        kept.changelogs[0].oldest_state_ms = Some(DAY_MS / 2);
        let mut jobs = ChangelogReader::default();
        let id = start(&mut jobs, kept);
        jobs.take(rows(id, 0..1));
        jobs.take(eof(id, 1));
        round(&mut jobs, 1_000);
        (jobs, id)
    };
    let comes_back = |mut jobs: ChangelogReader, id, now_ms| {
        round(&mut jobs, now_ms);
        jobs.take(rows(id, 7..8));
        let ended = jobs.round(now_ms + 100, |_, _| true, || {});
        let restored = &ended.first().expect("it goes on").restored;
        let store = restored.state.store_id("counts").unwrap();
        let metadata = restored.state.store_metadata(store).unwrap();
        assert_eq!(
            (metadata.position, metadata.applied_at_ms),
            (1, 1_000),
            "it is as old as it is"
        );
    };
    // The machine stood still.
    let (jobs, id) = warm();
    comes_back(jobs, id, 3 * DAY_MS);
    // Another task was restoring the entire time, because another producer's transaction hung.
    let (mut jobs, id) = warm();
    assert!(jobs.start(job(1, 2), 2_000).is_ok());
    for now_ms in (2_000..DAY_MS).step_by(9_000) {
        jobs.pauses(now_ms);
        round(&mut jobs, now_ms);
    }
    comes_back(jobs, id, DAY_MS);
}

#[test]
fn what_happens_to_a_standby_is_told_in_order() {
    let mut jobs = ChangelogReader::default();
    let id = start(&mut jobs, standby(0, 0));
    jobs.take(rows(id, 0..3));
    round(&mut jobs, 1);
    jobs.take(eof(id, 5));
    round(&mut jobs, 2);
    jobs.take(rows(id, 5..6));
    round(&mut jobs, 3);
    let told = jobs.take_events().into_iter().map(|event| match event {
        StandbyEvent::Start { at, .. } => (at.position, 0),
        StandbyEvent::Batch {
            last_offset, records, ..
        } => (last_offset, records),
    });
    assert_eq!(
        told.collect::<Vec<_>>(),
        [(0, 0), (2, 3), (5, 1)],
        "a marker is no record"
    );
    assert!(jobs.take_events().is_empty());
}
