//! `processing.order=event_time` on a real broker.

use rdkafka::producer::{BaseProducer, BaseRecord};
use streams_core::kafka::inspect;
use streams_dsl::RunUntil;
use streams_dsl::prelude::*;
use streams_dsl::upgrade::{Upgrade, UpgradeBlocker, UpgradeError};
use streams_testkit::wait_until;
use streams_tests::backlog::{BacklogCases, topology};
use streams_tests::broker;
use streams_tests::local::{LIMIT, Local, expected, stop, wait_error};

const FOREVER: &str = "9223372036854775807";

fn backlog(threads: &str, protocol: &str, run: impl FnOnce(&BacklogCases, &KafkaStreams)) {
    let (cases, state) = (BacklogCases::new("backlog").unwrap(), tempfile::tempdir().unwrap());
    let config = BacklogCases::config(&cases.id, broker().bootstrap(), state.path());
    let config = config
        .property("num.stream.threads", threads)
        .unwrap()
        .property("group.protocol", protocol)
        .unwrap();
    run(
        &cases,
        &KafkaStreams::new(topology(&cases.id).unwrap(), config).unwrap(),
    );
}

fn live(cases: &BacklogCases, streams: &KafkaStreams) {
    streams.start().unwrap();
    cases
        .wait_until_right(|| assert!(streams.error().is_none(), "{:?}", streams.error()))
        .unwrap();
    stop(streams);
}

#[test]
fn a_backlog_gives_exact_results_on_one_thread() {
    backlog("1", "streams", live);
}

#[test]
fn a_backlog_gives_exact_results_on_four_threads_of_a_classic_group() {
    backlog("4", "classic", live);
}

#[test]
fn a_bounded_run_ends_only_after_the_last_final_result() {
    backlog("2", "streams", |cases, streams| {
        streams.run_until(RunUntil::now()).unwrap();
        assert_eq!(cases.wrong_cases().unwrap(), [""; 0]);
    });
}

/// Concatenates all values downstream of a repartition topic, and waits for quiet partitions indefinitely.
fn concatenating(case: &str, protocol: &str) -> Local {
    let app = Local::new(case, &[("in", 2), ("out", 1)], |builder, names| {
        let all = builder
            .stream::<String, String>(names.of("in"))
            .group_by_with(|_, _| "all".to_owned(), Grouped::named("all"));
        let days = all
            .windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO))
            .reduce(|_, value, all| all + value, "days");
        days.to_stream()
            .select_key(|day, _| day.key.clone())
            .to(names.of("out"));
    });
    app.with("group.protocol", protocol).with("max.input.delay.ms", FOREVER)
}

fn wait_for_result(app: &Local, text: &str) {
    let is_last = || Ok(app.rows("out").last().is_some_and(|row| row.1 == text));
    wait_until(text, LIMIT, is_last).unwrap_or_else(|error| panic!("{error}: {:?}", app.rows("out")));
}

fn upgrade(app: &Local, order: ProcessingOrder) -> Result<(), UpgradeError> {
    let config = StreamsConfig::new(&app.id, broker().bootstrap()).processing_order(order);
    let upgrade = Upgrade::new(config).saved_in(app.state.path().join("offsets.json"));
    upgrade
        .reads(format!("{}-all-repartition", app.id))
        .apply(|_| {})
        .map(drop)
}

fn refusal(app: &Local, state: &std::path::Path) -> String {
    let streams = app.instance_at(state);
    streams
        .start()
        .map_or_else(|error| error.to_string(), |()| wait_error(&streams))
}

fn switch_on_and_off(protocol: &str) {
    let app = concatenating("switch", protocol).with("processing.order", "arrival");
    app.produce_to("in", 0, &[("", Some("a"), 1)]);
    let streams = app.start_running();
    wait_for_result(&app, "a");
    stop(&streams);

    upgrade(&app, ProcessingOrder::EventTime).unwrap();
    let app = app.with("processing.order", "event_time");
    assert!(refusal(&app, app.state.path()).contains("retention.ms=-1"));
    let forever = [("cleanup.policy", "compact,delete"), ("retention.ms", "-1")];
    broker()
        .topics()
        .replace_configs(&app.changelog("days"), &forever)
        .unwrap();
    let streams = app.start_running();
    app.produce_to("in", 0, &[("", Some("d"), 1_000)]);
    app.wait_committed(&streams, "in", 2);
    app.produce_to("in", 1, &[("", Some("b"), 10), ("", Some("c"), 20)]);
    wait_for_result(&app, "ab");

    let (app, elsewhere) = (app.with("processing.order", "arrival"), tempfile::tempdir().unwrap());
    assert!(refusal(&app, elsewhere.path()).contains("processing.order"));
    stop(&streams);

    // "b" is processed, and has a higher offset than "d" in the repartition topic.
    let Err(UpgradeError::Obstacles { plan }) = upgrade(&app, ProcessingOrder::Arrival) else {
        panic!("the switch was not refused")
    };
    assert!(
        matches!(plan.obstacles[..], [UpgradeBlocker::ProcessedAhead { .. }]),
        "{plan}"
    );
    let app = app.with("processing.order", "event_time");
    app.instance_at(app.state.path()).run_until(RunUntil::now()).unwrap();
    upgrade(&app, ProcessingOrder::Arrival).unwrap();
    let app = app.with("processing.order", "arrival");
    app.produce_to("in", 1, &[("", Some("e"), 30)]);
    let streams = app.start_running();
    wait_for_result(&app, "abcde");
    stop(&streams);
    assert_eq!(
        Vec::from_iter(app.rows("out").into_iter().map(|row| row.1)),
        ["a", "ab", "abc", "abcd", "abcde"]
    );
}

#[test]
fn streams_group_switches_order_but_rejects_mixed_orders() {
    switch_on_and_off("streams");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn classic_group_switches_order_but_rejects_mixed_orders() {
    switch_on_and_off("classic");
}

#[test]
fn a_waiting_task_names_its_partition_and_an_idle_application_commits_nothing() {
    let app = concatenating("waiting", "streams").with("processing.order", "event_time");
    app.produce_to("in", 0, &[("", Some("a"), 1), ("", Some("c"), 1_000)]);
    app.produce_to("in", 1, &[("", Some("b"), 10)]);
    let streams = app.start_running();
    wait_for_result(&app, "a");
    let thread = || streams.health().overview().unwrap().threads.remove(0);
    let awaited = || {
        Vec::from_iter(
            thread()
                .activity
                .into_values()
                .filter_map(|task| Some(task.watermark?.awaited?.to_string())),
        )
    };
    wait_until("the awaited partition", LIMIT, || {
        Ok(awaited() == [format!("{}-1", app.name("in"))])
    })
    .unwrap();

    let tasks = [
        "tasks",
        "--application-id",
        &app.id,
        "--bootstrap",
        broker().bootstrap(),
    ];
    let printed = streams_cli::ask(tasks, None).out;
    let row = printed
        .lines()
        .find(|line| line.starts_with(&format!("{}-1 ", app.name("in"))));
    assert!(
        row.is_some_and(|row| row.contains("1970-01-01T00:00:00.01Z")),
        "{printed}"
    );

    let commits = || thread().metadata.status.unwrap().totals.commits;
    let before = commits();
    // The instance polls for watermarks about a hundred times in this time.
    assert!(!streams.wait_for(2 * SECOND, State::is_final));
    assert_eq!(commits(), before);
    stop(&streams);
}

#[test]
fn a_partition_that_receives_only_rejected_records_holds_nothing_back() {
    let app = concatenating("rejected", "streams")
        .with("processing.order", "event_time")
        .with("max.input.delay.ms", "2000");
    app.produce_to("in", 0, &[("", Some("a"), 1)]);
    let ahead_ms = now_ms() + 20 * 60_000;
    std::thread::scope(|scope| {
        let application = scope.spawn(|| {
            let streams = app.start_running();
            wait_for_result(&app, "a");
            stop(&streams);
        });
        while !application.is_finished() {
            app.produce_to("in", 1, &[("", Some("from a fast clock"), ahead_ms)]);
        }
    });
}

/// Sends valid and rejected records through two repartition topics.
fn two_stages(case: &str) -> Local {
    let app = Local::new(case, &[("in", 2), ("out", 1)], |builder, names| {
        let valid = builder.stream::<String, String>(names.of("in"));
        let rejected = valid.bad_records().map(|_, _| (String::new(), "rejected".to_owned()));
        let first = valid
            .merge(&rejected)
            .select_key(|_, value| value.clone())
            .repartition();
        let second = first.select_key(|_, _| "all".to_owned()).repartition();
        second.filter(|_, value| value != "rejected").to(names.of("out"));
    });
    app.with("processing.order", "event_time")
        .with("group.protocol", "classic")
}

fn now_ms() -> i64 {
    i64::try_from(std::time::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap()
}

#[test]
fn a_record_ahead_of_the_clock_holds_no_other_partition_back() {
    let app = two_stages("ahead").with("max.time.ahead.ms", "7200000");
    app.produce_to("in", 0, &[("", Some("ahead"), now_ms() + 3_600_000)]);
    let streams = app.start_running();
    app.wait_committed(&streams, "in", 1);
    app.produce_to("in", 1, &[("", Some("a"), now_ms())]);
    wait_for_result(&app, "a");
    stop(&streams);
}

#[test]
fn a_stream_of_forwarded_rejects_holds_nothing_back() {
    let (app, ahead_ms) = (two_stages("poison"), now_ms() + 20 * 60_000);
    std::thread::scope(|scope| {
        let application = scope.spawn(|| {
            let streams = app.start_running();
            for value in ["a", "b"] {
                app.produce_to("in", 0, &[("", Some(value), now_ms())]);
                wait_for_result(&app, value);
            }
            stop(&streams);
        });
        let mut config = rdkafka::ClientConfig::new();
        config
            .set("bootstrap.servers", broker().bootstrap())
            .set("linger.ms", "0");
        let producer: BaseProducer = config.create().unwrap();
        while !application.is_finished() {
            let record = BaseRecord::to(app.name("in")).partition(1).timestamp(ahead_ms);
            producer.send(record.key("").payload("from a fast clock")).unwrap();
            producer.poll(std::time::Duration::from_millis(5));
        }
    });
}

#[test]
fn a_new_process_does_not_wait_the_delay_for_history() {
    let app = two_stages("history").with("max.input.delay.ms", "3600000");
    app.produce_to("in", 0, &[("", Some("a"), 1), ("", Some("b"), 2)]);
    let streams = app.start_running();
    wait_for_result(&app, "b");
    stop(&streams);
}

#[test]
fn doctor_names_the_setting_only_in_arrival_order() {
    let id = streams_tests::unique("doctor");
    for (order, findings) in [(ProcessingOrder::Arrival, 1), (ProcessingOrder::EventTime, 0)] {
        let config = StreamsConfig::new(&id, broker().bootstrap()).processing_order(order);
        let options = inspect::DoctorOptions {
            topology: Some(topology(&id).unwrap()),
            ..Default::default()
        };
        let facts = inspect::Inspector::new(&config).unwrap().examine(&options).unwrap();
        let all = facts.findings().into_iter().map(|finding| format!("{finding:?}"));
        assert_eq!(
            all.filter(|text| text.contains("processing.order=event_time")).count(),
            findings
        );
    }
}

#[test]
fn a_price_for_next_month_holds_nothing_back_and_survives_a_restore() {
    let app = Local::new(
        "scheduled",
        &[("prices", 1), ("usage", 1), ("out", 1)],
        |builder, names| {
            let from = Consumed::default().try_timestamps_by(|_: &String, price: &String, _| price[2..].parse::<i64>());
            let prices =
                builder.scheduled_table(names.of("prices"), from, Materialized::named("prices").versioned(HOUR));
            let usage = builder.stream::<String, String>(names.of("usage"));
            usage
                .join_table(&prices, |_, _, price| price[..1].to_owned())
                .to(names.of("out"));
        },
    );
    let app = app.with("processing.order", "event_time");
    let now_ms = now_ms();
    let prices = [(5, now_ms), (7, now_ms + 30 * 86_400_000), (2, now_ms + 2)]
        .map(|(price, from_ms)| format!("{price} {from_ms}"));
    app.produce(
        "prices",
        &[
            ("gb", Some(&prices[0]), now_ms),
            ("gb", Some(&prices[1]), now_ms + 1),
            ("cpu", Some(&prices[2]), now_ms + 2),
        ],
    );
    for round in 1..=2 {
        app.produce(
            "usage",
            &[("gb", Some(""), now_ms + 10), ("cpu", Some(""), now_ms + 10)],
        );
        let streams = app.start_running();
        app.wait_committed(&streams, "usage", 2 * round);
        stop(&streams);
        app.wipe();
    }
    assert_eq!(
        app.rows("out"),
        expected(&[("gb", "5", now_ms + 10), ("cpu", "2", now_ms + 10)].repeat(2))
    );
    assert_eq!(broker().collect(&app.changelog("prices")).unwrap().len(), 3);
    assert_eq!(
        broker().topics().configs(&app.changelog("prices")).unwrap()["min.compaction.lag.ms"],
        FOREVER
    );
}

#[test]
fn window_changelog_purge_by_event_time_keeps_open_windows() {
    purges(false);
}

#[test]
fn a_window_changelog_is_purged_across_restarts() {
    purges(true);
}

fn purges(restarts: bool) {
    const DAY_MS: i64 = 86_400_000;
    let app = Local::new("purged", &[("in", 1), ("out", 1)], |builder, names| {
        let days = builder
            .stream::<String, String>(names.of("in"))
            .group_by_key()
            .windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO));
        let days = days.reduce(|_, value, all| all + value, "days").to_stream();
        days.select_key(|day, _| day.key.clone()).to(names.of("out"));
    });
    let app = app
        .with("processing.order", "event_time")
        .with("repartition.purge.interval.ms", "100");
    let app = app.with("group.protocol", "classic");
    let (mut streams, days) = (app.start_running(), [2, if restarts { 2 } else { 5 }, 9]);
    for (offset, day) in (1..).zip(days) {
        if restarts && offset == 3 {
            stop(&streams);
            streams = app.start_running();
        }
        app.produce("in", &[("k", Some("a"), day * DAY_MS)]);
        app.wait_committed(&streams, "in", offset);
    }
    let changelog = app.changelog("days");
    let times = || {
        Vec::from_iter(
            broker()
                .collect(&changelog)
                .unwrap_or_default()
                .iter()
                .map(|record| record.timestamp),
        )
    };
    // A restart keeps only the oldest mark, so the purge can lag.
    let is_purged = |times: Vec<i64>| match restarts {
        true => times.ends_with(&[9 * DAY_MS]) && times.len() < 3,
        false => times == [9 * DAY_MS],
    };
    wait_until("the purge", LIMIT, || Ok(is_purged(times()))).unwrap();
    assert_eq!(broker().topics().configs(&changelog).unwrap()["retention.ms"], "-1");
    stop(&streams);
    app.wipe();
    app.produce("in", &[("k", Some("b"), 9 * DAY_MS)]);
    let streams = app.start_running();
    wait_for_result(&app, "ab");
    stop(&streams);
}
