//! Block cache misses in the metrics and on the status page.

use std::ops::Bound::Unbounded;

use streams_state::{EpochMetadata, StateDirectory, StateDirectoryConfig, StoreSpec, TaskState};

use super::{SECOND_NS, TASK, publish, published, status};
use crate::metrics::activity::ActivitySampler;
use crate::metrics::meters::{TaskMeters, TaskSight};
use crate::runtime::TaskPhase;

#[test]
fn cache_misses_are_reported_per_store() {
    let root = tempfile::tempdir().unwrap();
    let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
    let names = ["got", "scanned", "unread"];
    let open = || TaskState::open(&directory, "0_1", names.map(StoreSpec::key_value).into()).unwrap();
    let (mut state, meters) = (open(), TaskMeters::default());
    for name in names {
        meters.store(name, "rocksdb");
        state
            .put(state.store_id(name).unwrap(), b"key", Some(b"value"))
            .unwrap();
    }
    state.freeze().unwrap();
    state.apply(&EpochMetadata::default()).unwrap();
    state.close().unwrap();

    // Opening moves the rows from the log to files, so only the first read of each store misses.
    let mut state = open();
    for _ in 0..3 {
        state.get_vec(state.store_id("got").unwrap(), b"key").unwrap();
    }
    let scanned = state.store_id("scanned").unwrap();
    drop(
        state
            .range(scanned, Unbounded, Unbounded, streams_state::Direction::Forward)
            .unwrap(),
    );

    let state = &state;
    let running = || [(TASK, &meters, Some(TaskSight { state, cache_bytes: 0 }))].into_iter();
    let seen = published(|metrics| {
        publish(metrics, &status(0, 0, TaskPhase::Running));
        metrics.publish_meters(running(), SECOND_NS, true);
        metrics.publish_meters(running(), SECOND_NS, true);
    });
    let totals = |metric: &str| {
        names.map(|name| {
            let labels = format!("thread_id=t-1,task_id=0_1,rocksdb_state_id={name}");
            seen.counter(&format!("kafka_streams_state_{metric}_total{{{labels}}}"))
        })
    };
    assert_eq!(totals("storage_reads"), [3, 1, 0]);
    assert_eq!(totals("block_cache_misses"), [1, 1, 0]);
    assert_eq!(
        totals("block_cache_miss_bytes").map(|bytes| bytes > 0),
        [true, true, false]
    );

    let mut sampler = ActivitySampler::default();
    for (now_ms, reads, misses) in [(1_000, 3, 1), (6_000, 0, 0)] {
        let activity = sampler.sample(running(), now_ms).unwrap().remove(&TASK).unwrap();
        let store = activity.stores.first().unwrap();
        assert_eq!(
            (store.recent_reads, store.recent_cache_misses),
            (Some(reads), Some(misses))
        );
    }
}
