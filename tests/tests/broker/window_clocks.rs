//! The clocks of windows in the offset metadata survive an upgrade.

use std::sync::{Arc, Mutex};

use streams_dsl::lock::TopologyLock;
use streams_dsl::prelude::*;
use streams_dsl::upgrade::Upgrade;
use streams_tests::broker;
use streams_tests::local::{Local, stop};
use streams_tests::log_time::now_ms;

const HOUR_MS: i64 = 3_600_000;

fn count_hours(builder: &StreamsBuilder, store: &str, input: &str, output: &str) {
    let usage = builder.stream::<String, String>(input).group_by_key();
    let hours = usage
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
        .emit_strategy(EmitStrategy::OnWindowClose);
    let counts = hours.count(Materialized::named(store).retention(DAY)).to_stream();
    counts.select_key(|hour, _| hour.key.clone()).to(output);
}

#[test]
fn a_renamed_store_repeats_no_final_result() {
    for protocol in ["classic", "streams"] {
        let store = Arc::new(Mutex::new("counts"));
        let current = Arc::clone(&store);
        let app = Local::new("renamed-window", &[("in", 1), ("out", 1)], move |builder, names| {
            count_hours(builder, &current.lock().unwrap(), names.of("in"), names.of("out"));
        });
        let (app, start_ms) = (app.with("group.protocol", protocol), now_ms() - 5 * HOUR_MS);
        let run = |rows: [(&str, i64); 2], offset| {
            app.produce(
                "in",
                &rows.map(|(key, hour)| (key, Some("x"), start_ms + hour * HOUR_MS)),
            );
            let streams = app.start_running();
            app.wait_committed(&streams, "in", offset);
            stop(&streams);
        };
        let lock = |store| {
            let builder = StreamsBuilder::new();
            count_hours(&builder, store, app.name("in"), app.name("out"));
            TopologyLock::of(&builder.build().unwrap()).unwrap()
        };
        run([("first", 0), ("second", 1)], 2);
        let (config, directory) = (
            StreamsConfig::new(&app.id, broker().bootstrap()),
            tempfile::tempdir().unwrap(),
        );
        let upgrade = Upgrade::new(config).from(lock("counts")).to(lock("totals"));
        upgrade
            .saved_in(directory.path().join("offsets.json"))
            .apply(|_| {})
            .unwrap();
        *store.lock().unwrap() = "totals";
        run([("late", 0), ("third", 2)], 4);
        let keys = Vec::from_iter(app.counts("out").into_iter().map(|(key, ..)| key));
        assert_eq!(keys, ["first", "second"], "{protocol}");
    }
}
