use proptest::prelude::*;

use super::*;

const WRITERS: i32 = 3;

/// A log of (writer, source time). The index is the offset.
type Log = [(i32, i64)];

fn writers() -> impl Iterator<Item = TaskId> {
    (0..WRITERS).map(|partition| TaskId::new(0, partition))
}

fn batch(log: &Log, offsets: std::ops::Range<i64>) -> PartitionBatch {
    let mut batch = PartitionBatch::new(PartitionId(1), 1);
    for offset in offsets {
        let (writer, time_ms) = log[usize::try_from(offset).unwrap()];
        let header = SourceTime {
            time_ms,
            writer: TaskId::new(0, writer),
        }
        .encode();
        let headers = [("user", None), (SOURCE_TIME_HEADER, Some(&header[..]))];
        assert!(batch.push(offset, 0, -1, None, None, headers));
    }
    batch
}

/// Returns the offsets as packs of `size` records each.
fn packs(log: &Log, offsets: std::ops::Range<i64>, size: i64) -> PartitionBatch {
    let (records, mut packs) = (batch(log, offsets.start * size..offsets.end * size), batch(log, 0..0));
    for (record, at) in records.iter().zip(offsets.start * size..) {
        let number = if size == 1 {
            at
        } else {
            10_i64.pow(18) + at / size * 10_000 + at % size
        };
        assert!(packs.push(number, at, -1, None, None, record.headers));
    }
    packs
}

/// Returns the places in the log of records that [`packs`] has made.
fn places(batches: ProcessResult<Vec<PartitionBatch>>) -> Vec<i64> {
    let batches = batches.unwrap();
    let records = batches.iter().flat_map(PartitionBatch::iter);
    records.map(|record| record.timestamp_ms).collect()
}

fn fence(end: i64, watermark_ms: i64) -> OrderFence {
    let writers = Rc::new(writers().map(|writer| (writer, watermark_ms)).collect());
    let polled = Polled {
        watermark_ms: i64::MIN,
        highest_ms: 0,
        ends: Rc::new([end]),
        outside: None,
    };
    OrderFence { end, writers, polled }
}

fn offsets(batches: &[PartitionBatch]) -> Vec<i64> {
    batches
        .iter()
        .flat_map(PartitionBatch::iter)
        .map(|record| record.offset)
        .collect()
}

#[test]
fn records_wait_for_the_slowest_writer_and_lose_their_header() {
    let log = [(0, 30), (1, 10), (1, 40), (2, 20), (2, 35)];
    let mut buffer = ReorderBuffer::new(0, None, writers());
    buffer.add_fence(fence(9, i64::MIN)).unwrap();
    assert_eq!(
        offsets(&buffer.accept(batch(&log, 0..3), usize::MAX).unwrap()),
        [0_i64; 0]
    );
    let released = buffer.accept(batch(&log, 3..5), usize::MAX).unwrap();
    assert_eq!(offsets(&released), [1, 3]);
    assert_eq!(Vec::from_iter(released[0].headers(0)), [("user", None)]);
}

#[test]
fn records_after_the_last_poll_release_nothing() {
    let log = [(0, 10), (0, 30), (1, 30), (2, 30)];
    let mut buffer = ReorderBuffer::new(0, None, writers());
    buffer.add_fence(fence(1, i64::MIN)).unwrap();
    assert!(buffer.accept(batch(&log, 0..4), usize::MAX).unwrap().is_empty());
    assert_eq!(buffer.next_time_ms(), i64::MIN);
    assert_eq!(offsets(&buffer.add_fence(fence(4, 30)).unwrap()), [0]);
}

#[test]
fn a_watermark_holds_only_after_its_fence_and_for_records_below_it() {
    let log = [(0, 30), (1, 10), (2, 20)];
    let mut buffer = ReorderBuffer::new(0, None, writers());
    buffer.accept(batch(&log, 0..1), usize::MAX).unwrap();
    assert!(
        buffer.add_fence(fence(2, 100)).unwrap().is_empty(),
        "offset 1 is not read yet"
    );
    assert_eq!(offsets(&buffer.accept(batch(&log, 1..3), usize::MAX).unwrap()), [1]);
    assert_eq!(offsets(&buffer.add_fence(fence(3, 100)).unwrap()), [2, 0]);
}

#[test]
fn end_offset_lost_by_a_new_leader_is_not_awaited() {
    let mut buffer = ReorderBuffer::new(0, None, writers());
    buffer.accept(batch(&[(0, 30)], 0..1), usize::MAX).unwrap();
    assert!(buffer.add_fence(fence(5, 100)).unwrap().is_empty());
    assert_eq!(offsets(&buffer.add_fence(fence(1, 100)).unwrap()), [0]);
}

#[test]
fn out_of_order_record_is_released_immediately_and_marked() {
    let log = [(0, 30), (1, 10)];
    let mut buffer = ReorderBuffer::new(0, None, writers());
    buffer.accept(batch(&log, 0..1), usize::MAX).unwrap();
    assert_eq!(offsets(&buffer.add_fence(fence(1, 100)).unwrap()), [0]);
    assert!(!buffer.head_is_out_of_order());
    buffer.pop();
    assert_eq!(offsets(&buffer.accept(batch(&log, 1..2), usize::MAX).unwrap()), [1]);
    assert!(buffer.head_is_out_of_order());
}

#[test]
fn unknown_writer_is_awaited_only_after_the_first_poll() {
    let log = [(WRITERS, 10), (0, 30), (WRITERS + 1, 40), (0, 50)];
    let mut buffer = ReorderBuffer::new(0, None, writers());
    buffer.accept(batch(&log, 0..2), usize::MAX).unwrap();
    assert_eq!(offsets(&buffer.add_fence(fence(2, 35)).unwrap()), [0, 1]);
    buffer.accept(batch(&log, 2..4), usize::MAX).unwrap();
    assert!(buffer.add_fence(fence(4, 100)).unwrap().is_empty());
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(7), ..ProptestConfig::default() })]

    /// Reads a log of packs under crashes and rewinds. With `lies`, watermarks pass records that are still to come.
    #[test]
    fn records_are_processed_once_and_ordered_if_watermarks_are_correct(
        steps in prop::collection::vec((0..WRITERS, 0..4_i64), 1..40),
        actions in prop::collection::vec(0..8_u8, 0..150),
        max_bytes in prop::sample::select(vec![1, 800, usize::MAX]),
        lies: bool,
        size in 1..5_i64,
    ) {
        let mut times = [0; WRITERS as usize];
        let mut advance = |(writer, step): &(i32, i64)| {
            times[*writer as usize] += step;
            (*writer, times[*writer as usize])
        };
        let log: Vec<_> = steps.iter().map(&mut advance).collect();
        let end = log.len() as i64 / size;
        let (mut buffer, mut next) = (ReorderBuffer::new(0, None, writers()), 0);
        let (mut queue, mut processed) = (VecDeque::new(), Vec::new());
        for action in actions.into_iter().chain((0..4_000).map(|round| [0, 3, 5][round % 3])) {
            let position = buffer.position();
            match action {
                0..=2 if next < end => {
                    let to = end.min(next + 1 + i64::from(action));
                    queue.extend(places(buffer.accept(packs(&log, next..to, size), max_bytes)));
                    next = to;
                }
                3 => queue.extend(places(buffer.add_fence(fence(end, i64::MAX)))),
                4 if lies => queue.extend(places(buffer.add_fence(fence(next, i64::MAX)))),
                5 | 6 if !queue.is_empty() => {
                    processed.extend(queue.pop_front());
                    buffer.pop();
                }
                7 => {
                    let mut metadata = crate::codec::CommitMetadata::default();
                    metadata.set_processed(buffer.cursor(), position);
                    (buffer, next) = (ReorderBuffer::new(position, metadata.processed(position), writers()), position);
                    queue.clear();
                }
                _ => {}
            }
            if buffer.wants_rewind() {
                next = buffer.rewind();
            }
            prop_assert!(buffer.position() >= position, "the committed offset went back");
        }
        prop_assert_eq!(buffer.position(), end);
        let mut expected: Vec<i64> = (0..end * size).collect();
        match lies {
            true => processed.sort_unstable(),
            false => expected.sort_by_key(|offset| (log[*offset as usize].1, log[*offset as usize].0)),
        }
        prop_assert_eq!(processed, expected);
    }
}
