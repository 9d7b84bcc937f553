use super::*;

#[test]
fn bytes_are_counted_as_javas_clients_count_them() {
    let meters = TaskMeters::default();
    let topic = meters.topic("SOURCE", "usage", Direction::Consumed);
    topic.count(1, 3 + 10);
    topic.count(2, 0);
    assert_eq!((topic.records.get(), topic.bytes.get()), (3, (5 + 20 + 13) + 2 * 25));
    let headers: crate::Headers = [("trace", Some(&b"x"[..])), ("no", None)].into_iter().collect();
    assert_eq!(header_bytes(&headers), 5 + 1 + 2);
}

#[test]
fn repeated_lookups_return_the_same_meters() {
    let meters = TaskMeters::default();
    meters.node("a").records.set(5);
    assert_eq!(meters.node("a").records.get(), 5);
    meters.topic("a", "t", Direction::Consumed).count(1, 0);
    assert_eq!(meters.topic("a", "t", Direction::Produced).records.get(), 0);
    assert_eq!((meters.nodes().len(), meters.topics().len()), (1, 2));
}

#[test]
fn clock_is_read_at_debug_level_but_not_at_info() {
    thread_local!(static READS: Cell<u64> = const { Cell::new(0) });
    for (level, reads) in [(RecordingLevel::Info, 0), (RecordingLevel::Debug, 2)] {
        READS.set(0);
        let recording = Recording {
            level,
            clock_ns: Some(|| {
                READS.set(READS.get() + 1);
                7
            }),
        };
        let started = recording.detailed_ns();
        assert_eq!(recording.since_ns(started).is_some(), reads > 0, "{level:?}");
        assert_eq!(READS.get(), reads, "{level:?}");
    }
}

#[test]
fn store_timing_needs_debug_level_but_iterators_are_always_counted() {
    for (level, timed) in [(RecordingLevel::Info, 0), (RecordingLevel::Debug, 1)] {
        let recording = Recording {
            level,
            clock_ns: Some(|| 7),
        };
        let meter = TaskMeters::new(recording).store("rows", "rocksdb-window");
        meter.done(meter.read_op(), meter.start());
        let iterator = OpenIterator::new(&meter);
        assert_eq!(meter.open_iterators.get(), 1);
        drop(iterator);
        assert_eq!(meter.open_iterators.get(), 0);
        assert_eq!(meter.read_op(), StoreOp::Fetch);
        let seen = meter.op_ns(StoreOp::Fetch).map(|samples| samples.count());
        assert_eq!((seen, meter.iterators_ns.count()), (Some(timed), timed));
    }
}
