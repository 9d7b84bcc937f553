//! Crash tests pass for correct applications, and fail for those that a crash changes or that would test nothing.

use std::fmt::Write as _;
use std::io::Write as _;

use streams_app::prelude::*;
use tempfile::NamedTempFile;

use super::*;

const HOUR_MS: i64 = 3_600_000;
/// Midnight of a day in January 2025.
const DAY_ONE_MS: i64 = 1_736_121_600_000;

fn file(lines: &str) -> NamedTempFile {
    let mut file = NamedTempFile::new().unwrap();
    file.write_all(lines.as_bytes()).unwrap();
    file
}

/// Returns events of five machines, whose values are their event times.
fn usage(count: i64, every_ms: i64) -> String {
    let mut lines = String::new();
    for n in 0..count {
        let (machine, time_ms) = (n % 5, DAY_ONE_MS + n * every_ms);
        writeln!(
            lines,
            r#"{{"topic": "usage", "key": "vm{machine}", "value": {time_ms}}}"#
        )
        .unwrap();
    }
    lines
}

fn app<R>(define: impl FnOnce(&StreamsBuilder, KStream<String, i64>) -> R) -> App {
    let builder = StreamsBuilder::new();
    let timed = Consumed::<String, i64>::default().timestamps_by(|_, time_ms, _| *time_ms);
    define(&builder, builder.stream_with("usage", timed));
    App::new("billing", builder.build())
}

/// Emits the final count of each window.
fn finals(stream: &KStream<String, i64>, size: Duration, store: &str) -> KStream<String, i64> {
    let windows = stream.group_by_key().windowed_by(TimeWindows::of(size).grace(MINUTE));
    let counts = windows.emit_strategy(EmitStrategy::OnWindowClose).count(store);
    counts.values().select_key(|window, _| window.key.clone())
}

fn hourly() -> App {
    app(|_, usage| finals(&usage, HOUR, "hours").to("invoices"))
}

fn failure(app: App, events: &str) -> String {
    let events = file(events);
    let result = CrashTest::new(app, events.path()).simulate(0..2);
    result.unwrap_err().to_string()
}

/// Has 16 stores and 7 repartition topics.
fn compute_billing() -> App {
    let app = app(|builder, usage| {
        let table = |topic: &str| {
            builder.table_with::<String, String>(
                topic,
                Consumed::default(),
                Materialized::named(topic).versioned(90 * DAY),
            )
        };
        let rekeyed = |stream: &KStream<String, i64>, key: &'static str| {
            stream.select_key(move |_, _| key.to_owned()).repartition()
        };
        let join = |stream: &KStream<String, i64>, topic: &str| {
            let joined = stream.join_table(&table(topic), |_, value, row| (row.clone(), *value));
            joined.map(|_, (row, value)| (row.clone(), *value)).repartition()
        };
        let by_project = join(&usage, "machines");
        let by_account = join(&by_project, "projects");
        let by_plan = join(&by_account, "accounts");
        finals(&usage, HOUR, "machine-hours").to("machine-hours");
        finals(&by_project, HOUR, "project-hours").to("project-hours");
        finals(&by_project, DAY, "project-days").to("project-days");
        let hours = finals(&by_account, HOUR, "account-hours");
        hours.to("account-hours");
        let days = finals(&by_account, DAY, "account-days");
        days.to("invoices");
        finals(&by_plan, DAY, "plan-days").to("plan-days");
        let per_day = TimeWindows::of(DAY).grace(2 * HOUR);
        let all_hours = rekeyed(&hours, "all").group_by_key().windowed_by(per_day);
        let top = all_hours.top_n(3, |count| *count, "top").values();
        top.map_values(|_, top| format!("{top:?}")).to("top");
        finals(&rekeyed(&by_plan, "all"), HOUR, "all-hours").to("all-hours");
        for (stream, name) in [(&usage, "machine"), (&by_account, "account")] {
            let totals = stream.group_by_key().count(&*format!("{name}-totals"));
            totals.to_stream().to(&format!("{name}-totals"));
        }
        let billed = rekeyed(&days, "billed").group_by_key();
        billed
            .reduce(|_, new, sum| sum + new, "billed")
            .to_stream()
            .to("billed");
        let regions = by_project.group_by(|project, _| format!("region of {project}"));
        regions.count("regions").to_stream().to("regions");
        let latest = by_plan.group_by_key().reduce(|_, new, old| old.max(*new), "latest");
        latest.to_stream().to("latest");
    });
    app.dead_letters("dead")
}

fn compute_events() -> String {
    let mut lines = String::new();
    let mut row = |topic: &str, key: String, value: String| {
        let row = format!(r#""topic": "{topic}", "key": "{key}", "value": "{value}", "timestamp": {DAY_ONE_MS}"#);
        writeln!(lines, "{{{row}}}").unwrap();
    };
    (0..5).for_each(|n| row("machines", format!("vm{n}"), format!("project{}", n % 4)));
    (0..4).for_each(|n| row("projects", format!("project{n}"), format!("account{}", n % 3)));
    (0..3).for_each(|n| row("accounts", format!("account{n}"), format!("plan{}", n % 2)));
    // The last two are late and unreadable.
    lines + &usage(112, HOUR_MS / 2) + &usage(1, 0) + r#"{"topic": "usage", "key": "vm1", "value": {"hex": "00"}}"#
}

fn assert_large_topology_passes(seeds: Range<u64>) {
    let (app, events) = (compute_billing(), compute_events());
    let topology = app.topology().unwrap();
    assert_eq!(streams_core::topology::stores_of(topology).count(), 16);
    assert_eq!(streams_core::topology::repartition_topic_names(topology).count(), 7);
    assert_eq!(events.lines().count(), 126);
    CrashTest::new(app, file(&events).path()).simulate(seeds).unwrap();
}

#[test]
fn a_large_topology_passes_with_standbys() {
    assert_large_topology_passes(2..3);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_large_topology_passes_six_seeds() {
    assert_large_topology_passes(0..6);
}

#[test]
fn the_applications_order_and_handlers_apply() {
    let events = file(&(usage(12, HOUR_MS / 2) + r#"{"topic": "usage", "key": "vm1", "value": {"hex": "00"}}"#));
    for order in [
        ProcessingOrder::EventTime,
        ProcessingOrder::LogTime,
        ProcessingOrder::Arrival,
    ] {
        let app = hourly().defaults(|config| config.processing_order(order));
        let result = CrashTest::new(app.dead_letters("dead"), events.path()).simulate(0..2);
        assert_eq!(result, Ok(()), "{order:?}");
    }
    let error = CrashTest::new(hourly(), events.path()).simulate(0..2).unwrap_err();
    assert!(error.to_string().starts_with("the undisturbed run fails"), "{error}");
}

/// Numbers its records in a field, which a crash resets.
#[derive(Default)]
struct Numbering(i64);

impl Processor<String, i64, String, i64> for Numbering {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        self.0 += 1;
        Ok(cx.forward(record.with_value(&self.0))?)
    }
}

fn numbering() -> App {
    app(|_, usage| {
        usage.to("copies");
        usage.process(Numbering::default).to("numbers");
    })
}

#[test]
fn every_seed_finds_state_outside_the_stores_and_names_the_output() {
    let events = file(&usage(40, 1_000));
    for seed in 0..6 {
        let test = || CrashTest::new(numbering(), events.path()).simulate(seed..seed + 1);
        let error = test().unwrap_err().to_string();
        assert!(error.contains("fails: numbers (compared by"), "{error}");
        assert!(
            error.contains(&format!("STREAMS_TEST_SEED={seed} cargo test crash_test::")),
            "{error}"
        );
        assert_eq!(test().unwrap_err().to_string(), error);
    }
    let ignored = CrashTest::new(numbering(), events.path()).compare("numbers", Compare::ByLaw);
    ignored.simulate(0..1).unwrap();
}

#[test]
fn odd_seeds_have_the_applications_cache_and_find_a_total_that_depends_on_it() {
    let events = file(&usage(200, 1_000));
    let test = |seed: u64, counts_updates: bool, cache_bytes: i64| {
        let app = app(|_, usage| {
            let updates = usage.group_by_key().count("counts").values();
            updates.filter(|_, count| count % 7 == 0).to("sevenths");
            let checked = updates.try_map_values(|_, count| match count % 3 {
                0 => Err::<i64, BoxError>("a third".into()),
                _ => Ok(*count),
            });
            checked.to("checked");
            if counts_updates {
                let _ = updates.group_by_key().count("updates");
            }
        });
        let app = app.defaults(move |config| {
            let config = config.processing_order(ProcessingOrder::Arrival);
            config.statestore_cache_max_bytes(cache_bytes)
        });
        CrashTest::new(app.dead_letters("dead"), events.path()).simulate(seed..seed + 1)
    };
    for (seed, counts_updates, cache_bytes) in [(1, false, 1 << 20), (0, true, 1 << 20), (1, true, 0)] {
        assert_eq!(test(seed, counts_updates, cache_bytes), Ok(()));
    }
    let error = test(1, true, 1 << 20).unwrap_err().to_string();
    assert!(
        error.contains("updates-changelog") && error.contains("record cache"),
        "{error}"
    );
}

#[test]
fn a_cache_may_omit_the_updates_that_an_output_merges_with_events() {
    let app = app(|_, usage| {
        let updates = usage.group_by_key().count("counts").values();
        updates.merge(&usage).to("merged");
        updates.to("shared");
        usage.to("shared");
    });
    let app = app.defaults(|config| {
        let config = config.processing_order(ProcessingOrder::Arrival);
        config.statestore_cache_max_bytes(1 << 20)
    });
    let events = file(&usage(200, 1_000));
    assert_eq!(CrashTest::new(app, events.path()).simulate(1..2), Ok(()));
}

#[test]
fn state_in_a_closure_is_found() {
    let seen = std::sync::Mutex::new(std::collections::BTreeSet::new());
    let first_only = app(|_, usage| {
        usage
            .filter(move |_, time_ms| seen.lock().unwrap().insert(*time_ms))
            .to("first")
    });
    let error = failure(first_only, &usage(40, 1_000));
    assert!(error.contains("two undisturbed runs differ"), "{error}");
}

#[test]
fn an_output_that_the_application_reads_again_is_compared() {
    let app = app(|builder, usage| {
        usage.process(Numbering::default).to("numbers");
        builder.stream::<String, i64>("numbers").filter(|_, _| false).to("none")
    });
    let error = failure(app, &usage(40, 1_000));
    assert!(error.contains("fails: numbers (compared by"), "{error}");
}

fn unlogged() -> App {
    app(|builder, usage| {
        builder.global_table::<String, String>("prices");
        let counts = usage
            .group_by_key()
            .count(Materialized::named("monthly").without_logging());
        counts.to_stream().to("totals");
    })
}

#[test]
fn a_store_without_a_changelog_is_named() {
    let error = failure(unlogged(), &usage(9, 1));
    assert!(
        error.contains("without a changelog") && error.contains(": `monthly`;"),
        "{error}"
    );
}

#[test]
fn a_test_that_proves_nothing_fails() {
    let two_sizes = app(|_, usage| {
        finals(&usage, HOUR, "hours").to("hours");
        finals(&usage, DAY, "days").to("days");
    });
    let filtered = app(|_, usage| usage.repartition().filter(|_, _| false).to("none"));
    let unreadable = r#"{"topic": "usage", "key": "vm1", "value": {"hex": "00"}}"#;
    for (app, events, expected) in [
        (two_sizes, &*usage(9, HOUR_MS), "no window has closed for days,"),
        (filtered, &usage(9, 1), "no output to compare"),
        (hourly().dead_letters("dead"), unreadable, "0 in invoices, 1 in dead"),
        (app(|_, usage| usage.to("copies")), &usage(1, 1), "add more events"),
        (hourly(), "", "has no events"),
    ] {
        let error = failure(app, events);
        assert!(error.contains(expected), "{error}");
    }
    let events = file(&usage(9, HOUR_MS));
    assert!(CrashTest::new(hourly(), events.path()).simulate(3..3).is_err());
}

#[cfg(feature = "kafka")]
mod on_kafka {
    use super::*;

    #[test]
    fn an_unlogged_store_and_open_windows_fail_before_a_broker_starts() {
        let events = file(&usage(9, 1));
        for (app, expected) in [
            (unlogged(), "`monthly`"),
            (hourly(), "no window has closed for invoices"),
        ] {
            let error = CrashTest::new(app, events.path()).on_kafka().unwrap_err();
            assert!(error.to_string().contains(expected), "{error}");
        }
    }

    #[test]
    #[ignore = "run by cargo xtask nightly slow"]
    fn slow_a_large_topology_survives_kills_and_lost_disks() {
        // These settings are for a real cluster.
        let app = compute_billing().defaults(|config| {
            let config = config.replication_factor(3);
            config.property("producer.security.protocol", "SSL").unwrap()
        });
        CrashTest::new(app, file(&compute_events()).path()).on_kafka().unwrap();
    }

    #[test]
    #[ignore = "run by cargo xtask nightly slow"]
    fn slow_kills_find_state_outside_the_stores() {
        let result = CrashTest::new(numbering(), file(&usage(40, 1_000)).path()).on_kafka();
        let error = result.unwrap_err().to_string();
        assert!(error.contains("fails: numbers (compared by"), "{error}");
        assert!(error.contains("STREAMS_TEST_SEED="), "{error}");
    }
}
