//! Under at-least-once, a crash keeps some of the writes since the last commit. Windows must lose nothing then.

use std::collections::BTreeMap;

use streams_core::config::ProcessingGuarantee;
use streams_dsl::prelude::*;

use super::orders::{ORDERS, numbers, options, send, start};
use crate::common::ms;

fn at_least_once(cache_bytes: usize) -> DriverOptions {
    let mut options = options();
    options.settings.guarantee = ProcessingGuarantee::AtLeastOnce;
    options.settings.cache_bytes = cache_bytes;
    options
}

fn sessions(b: &StreamsBuilder) -> SessionWindowedKStream<String, i64> {
    let grouped = b.stream::<String, i64>("in").group_by_key();
    grouped.windowed_by(SessionWindows::of(ms(10)).grace(SECOND))
}

#[test]
fn a_session_that_closes_again_has_its_values() {
    for order in ORDERS {
        let mut driver = start(order, at_least_once(1 << 20), |b| {
            sessions(b).collect(|_, values| values.sum::<i64>(), "lists").to("out");
        });
        send(&mut driver, &[("ann", 1, 0), ("ann", 2, 5), ("bob", 4, 5)]);
        driver.crash_after(1);
        send(&mut driver, &[("cy", 0, 60_000)]);
        assert_eq!(driver.crashes(), 1);
        assert_eq!(numbers(&driver, "out"), [3, 4, 3, 4], "{order:?}");
    }
}

#[test]
fn every_prefix_of_the_changelog_has_the_merged_sessions() {
    for order in ORDERS {
        for emit in [EmitStrategy::OnWindowClose, EmitStrategy::OnWindowUpdate] {
            for cache_bytes in [0, 1 << 20] {
                let mut driver = start(order, at_least_once(cache_bytes), |b| {
                    sessions(b).emit_strategy(emit).count("counts").to_stream().to("out");
                });
                send(&mut driver, &[("ann", 1, 0), ("ann", 1, 20), ("bob", 1, 20)]);
                // These merge two sessions, extend one, and fall within one.
                send(&mut driver, &[("ann", 1, 10), ("bob", 1, 25), ("ann", 1, 15)]);
                let mut rows = BTreeMap::new();
                for (at, row) in driver.read_all("app-counts-changelog").into_iter().enumerate() {
                    let count = row
                        .value
                        .map_or(0, |bytes| i64::from_be_bytes(bytes.try_into().unwrap()));
                    rows.insert(row.key, count);
                    assert!(
                        at < 2 || rows.values().sum::<i64>() >= 3,
                        "{order:?} {emit:?} {cache_bytes} {at}"
                    );
                }
                assert_eq!(rows.values().sum::<i64>(), 6, "{order:?} {emit:?} {cache_bytes}");
            }
        }
    }
}
