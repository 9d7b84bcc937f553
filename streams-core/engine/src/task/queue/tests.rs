#![allow(clippy::unwrap_used)]
use super::*;

fn batch(offsets: std::ops::Range<i64>) -> PartitionBatch {
    let mut batch = PartitionBatch::new(PartitionId(0), 1);
    for offset in offsets {
        assert!(batch.push(offset, 0, 4, None, Some(b"v"), std::iter::empty::<(&str, _)>()));
    }
    batch
}

fn queue(start: i64) -> PartitionQueue {
    PartitionQueue::unmetered(TopicPartition::new("in", 0), PartitionId(0), start)
}

#[test]
fn rule_1_8_eof_does_not_skip_unprocessed_records() {
    let mut queue = queue(10);
    queue.push_records(batch(10..60));
    queue.push_eof(61);
    for _ in 10..31 {
        queue.pop();
    }
    assert_eq!(queue.position(), 31);
    assert!(!queue.is_drained());
    for _ in 31..60 {
        queue.pop();
    }
    assert_eq!((queue.position(), queue.is_drained()), (61, true));
}

#[test]
fn rule_7_claim_covers_and_releases_only_the_next_records() {
    let mut queue = queue(10);
    queue.claim_first();
    queue.push_records(batch(10..13));
    queue.push_records(batch(20..23));
    assert_eq!((queue.ready(), queue.claimable(2)), (0, Some(12)));
    assert_eq!((queue.claimable(3), queue.claimable(4)), (Some(20), Some(21)));
    assert_eq!(queue.claimable(100), Some(23));
    queue.claim(21);
    assert_eq!((queue.ready(), queue.claimable(4)), (4, None));
    // Records that arrive later are not included.
    queue.push_records(batch(23..25));
    for left in (0..4).rev() {
        queue.pop();
        assert_eq!(queue.ready(), left);
    }
    assert_eq!((queue.position(), queue.buffered()), (21, 4));
    assert_eq!(queue.claimable(100), Some(25));
}

#[test]
fn rule_7_claim_includes_trailing_markers() {
    let mut queue = queue(10);
    queue.claim_first();
    queue.push_records(batch(10..12));
    queue.push_eof(13);
    assert_eq!((queue.claimable(1), queue.claimable(2)), (Some(11), Some(13)));
    queue.claim(13);
    assert_eq!((queue.ready(), queue.claimable(2)), (2, None));
}

#[test]
fn records_that_wait_for_a_table_are_neither_processed_nor_claimed() {
    let mut queue = queue(0);
    queue.held_from = Some(0);
    queue.push_records(batch(0..5));
    assert_eq!((queue.ready(), queue.claimable(10)), (0, None));
    queue.held_from = Some(2);
    assert_eq!(queue.claimable(10), Some(2));
}

fn due_at(times: &[i64]) -> PartitionBatch {
    let mut batch = PartitionBatch::new(PartitionId(0), 1);
    for (offset, due_ms) in (0..).zip(times) {
        let due = due_ms.to_string();
        assert!(batch.push(offset, 0, -1, None, None, [(DUE_HEADER, Some(due.as_bytes()))]));
    }
    batch
}

#[test]
fn records_not_yet_due_hold_back_the_position() {
    let mut queue = queue(0);
    queue.wait_until_due();
    queue.set_wall_clock(1_000);
    queue.push_records(due_at(&[900, 1_500, 1_400]));
    assert_eq!((queue.ready(), queue.held_until_ms()), (3, None));
    queue.pop();
    assert_eq!(
        (queue.ready(), queue.held_until_ms(), queue.position()),
        (0, Some(1_500), 1)
    );
    queue.set_wall_clock(1_500);
    assert_eq!((queue.ready(), queue.held_until_ms()), (2, None));
    queue.pop();
    queue.pop();
    assert_eq!((queue.ready(), queue.held_until_ms(), queue.position()), (0, None, 3));
}

#[test]
fn rule_7_only_records_that_are_due_are_claimed() {
    let mut queue = queue(0);
    queue.claim_first();
    queue.wait_until_due();
    queue.set_wall_clock(1_000);
    queue.push_records(due_at(&[900, 1_000, 1_400]));
    assert_eq!(queue.claimable(10), Some(2));
    queue.claim(2);
    queue.pop();
    queue.pop();
    assert_eq!((queue.claimable(10), queue.workable()), (None, 0));
    queue.set_wall_clock(1_400);
    assert_eq!((queue.claimable(10), queue.workable()), (Some(3), 1));
}

#[test]
fn position_skips_compacted_gaps_to_the_next_record() {
    let mut queue = queue(0);
    queue.push_records(batch(3..5));
    assert_eq!(queue.position(), 3);
    queue.pop();
    queue.push_records(batch(9..10));
    queue.pop();
    assert_eq!(queue.position(), 9);
    assert_eq!(queue.leader_epoch(), 4);
}

#[test]
fn bounded_queue_stops_exactly_at_its_end_offset() {
    let mut queue = queue(0);
    queue.end_at(5);
    queue.push_records(batch(0..3));
    // Compaction has removed 3 and 4, and the next record is beyond the end.
    queue.push_records(batch(7..9));
    queue.push_eof(9);
    assert_eq!((queue.buffered(), queue.has_ended()), (3, false));
    for _ in 0..3 {
        queue.pop();
    }
    assert_eq!(
        (queue.position(), queue.has_ended(), queue.is_drained()),
        (5, true, true)
    );
    assert!(queue.has_passed_markers(true));
    queue.push_records(batch(9..12));
    assert_eq!((queue.position(), queue.buffered(), queue.has_ended()), (5, 0, true));
}

#[test]
fn queue_handles_end_offsets_mid_batch_and_before_the_position() {
    let mut middle = queue(0);
    middle.end_at(2);
    middle.push_records(batch(0..6));
    assert_eq!(middle.buffered(), 2);
    middle.pop();
    middle.pop();
    assert!(middle.has_ended());
    let mut behind = queue(9);
    behind.end_at(5);
    assert_eq!(
        (behind.has_ended(), behind.position(), behind.is_drained()),
        (true, 9, true)
    );
}

#[test]
fn a_partition_without_records_is_committed_once_its_position_is_not_zero() {
    let mut queue = queue(0);
    assert!(queue.has_passed_markers(true) && !queue.has_passed_markers(false));
    queue.push_eof(2);
    assert!(queue.has_passed_markers(false));
}

#[test]
fn an_empty_queue_is_not_drained_before_its_first_eof() {
    let mut queue = queue(7);
    assert!(!queue.is_drained());
    queue.push_eof(7);
    assert!(queue.is_drained());
    queue.push_records(batch(7..8));
    assert!(!queue.is_drained());
    queue.pop();
    assert!(
        !queue.is_drained(),
        "the record after the EOF was processed, but more may follow"
    );
}
