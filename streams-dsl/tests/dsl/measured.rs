//! Tests the operators' metrics.

use std::cell::Cell;
use std::time::Duration;

use streams_core::metrics::RecordingLevel;
use streams_core::metrics::meters::{Recording, TaskMeters};
use streams_core::runtime::RuntimeSettings;
use streams_core::test_driver::core_of;
use streams_dsl::{
    DriverOptions, EmitStrategy, Materialized, StreamsBuilder, Suppressed, TimeWindows, TopologyTestDriver,
};

/// Returns a clock value that increases by one with each read.
fn ticking() -> u64 {
    thread_local!(static NOW: Cell<u64> = const { Cell::new(0) });
    NOW.set(NOW.get() + 1);
    NOW.get()
}

fn measured(level: RecordingLevel, build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    let builder = StreamsBuilder::new();
    build(&builder);
    let recording = Recording {
        level,
        clock_ns: Some(ticking),
    };
    let options = DriverOptions {
        settings: RuntimeSettings {
            cache_bytes: 0,
            recording,
            ..RuntimeSettings::default()
        },
        ..DriverOptions::default()
    };
    TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap()
}

fn pipe(driver: &mut TopologyTestDriver, key: &str, times: &[i64]) {
    for time in times {
        crate::common::pipe(driver, "in", key, 1, *time);
    }
}

fn sum(driver: &TopologyTestDriver, of: impl Fn(&TaskMeters) -> u64) -> u64 {
    core_of(driver).task_meters().map(|(_, meters)| of(meters)).sum()
}

#[test]
fn a_suppressed_table_tells_what_it_holds_and_what_it_emits() {
    for (level, changes) in [(RecordingLevel::Info, 0), (RecordingLevel::Debug, 5)] {
        let mut driver = measured(level, |b| {
            let table = b.table::<String, i64>("in");
            let limit = Duration::from_millis(10);
            table
                .suppress(Suppressed::until_time_limit(limit))
                .to_stream()
                .to("out");
        });
        // Two updates of one row and one of another wait; the last one lets both rows go.
        pipe(&mut driver, "a", &[0, 1]);
        pipe(&mut driver, "b", &[2]);
        pipe(&mut driver, "c", &[12]);
        let emitted = sum(&driver, |meters| {
            meters.nodes().iter().map(|node| node.suppressed.get()).sum()
        });
        assert_eq!(emitted, 2);
        let told = |samples: fn(&streams_core::metrics::meters::StoreMeter) -> u64| {
            sum(&driver, move |meters| {
                meters.stores().iter().map(|store| samples(store)).sum()
            })
        };
        let (counts, bytes) = (
            told(|store| store.buffer_count.count()),
            told(|store| store.buffer_bytes.count()),
        );
        assert_eq!(counts, bytes, "both at each change");
        match level {
            RecordingLevel::Info => assert_eq!(counts, changes),
            _ => assert!(counts >= changes, "{counts} changes told"),
        }
    }
}

#[test]
fn results_on_close_are_counted_and_timed_from_debug_on() {
    for (level, timed) in [(RecordingLevel::Info, false), (RecordingLevel::Debug, true)] {
        let mut driver = measured(level, |b| {
            let windows = TimeWindows::of(Duration::from_millis(10)).grace(Duration::ZERO);
            let grouped = b.stream::<String, i64>("in").group_by_key();
            let on_close = grouped.windowed_by(windows).emit_strategy(EmitStrategy::OnWindowClose);
            on_close.count(Materialized::named("counts")).to_stream().to("out");
        });
        pipe(&mut driver, "a", &[0, 1]);
        pipe(&mut driver, "b", &[2]);
        let finals = |driver: &TopologyTestDriver| {
            sum(driver, |meters| {
                meters.nodes().iter().map(|node| node.finals.get()).sum()
            })
        };
        assert_eq!(finals(&driver), 0, "nothing is closed");
        pipe(&mut driver, "a", &[10, 30]);
        assert_eq!(finals(&driver), 3, "two keys in the first window, one in the second");
        let samples = sum(&driver, |meters| {
            meters.nodes().iter().map(|node| node.finals_ns.count()).sum()
        });
        assert_eq!(samples > 0, timed, "{samples} latencies");
    }
}
