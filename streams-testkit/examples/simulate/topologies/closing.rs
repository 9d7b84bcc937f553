//! Windows that the wall clock closes. Which records are late depends on their arrival time, so runs may differ. Each
//! record must still count exactly once: in its window's single result, or as a late record.

use std::collections::BTreeSet;

use streams_dsl::{EmitStrategy, KStream, KTable, MINUTE, SECOND, SessionWindows, TimeWindows, Windowed};
use streams_testkit::Seeded;
use streams_testkit::simulate::{Compare, Logs, START_MS, Simulation};

use super::{Entry, built, in_arrival_order, records, some, windowed};

/// The topologies in this file.
pub(super) const ALL: [Entry; 3] = [
    Entry {
        name: "wall-clock",
        share: 3,
        make: wall_clock,
    },
    Entry {
        name: "idle-backlog",
        share: 2,
        make: idle_backlog,
    },
    Entry {
        name: "idle-upstream",
        share: 2,
        make: idle_upstream,
    },
];

/// Windows and sessions, closed when their source is idle or whenever the wall clock passes them.
fn wall_clock(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let grouped = b.stream::<String, String>("in").group_by_key();
        let windows = grouped
            .windowed_by(TimeWindows::of(2 * SECOND).grace(SECOND))
            .emit_strategy(EmitStrategy::OnWindowClose);
        let sessions = grouped
            .windowed_by(SessionWindows::of(SECOND).grace(SECOND))
            .emit_strategy(EmitStrategy::OnWindowClose);
        let add = |_: &String, value: &String, all: String| format!("{all} {value}");
        let merge = |_: &String, one: String, other: String| format!("{one} {other}");

        let idle = windows.clone().close_when_idle(2 * SECOND);
        let table = idle.aggregate(String::new, add, "idle");
        send(&table, idle.late(&table), "idle");
        let always = windows.close_by_wall_clock(6 * SECOND);
        let table = always.aggregate(String::new, add, "always");
        send(&table, always.late(&table), "always");
        let visits = sessions.close_when_idle(2 * SECOND);
        let table = visits.aggregate(String::new, add, merge, "visits");
        send(&table, visits.late(&table), "visits");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, START_MS - 10_000, 5_000);
    Simulation::new(in_arrival_order(topology), vec![inputs])
        .compare(Compare::ByLaw)
        // Wait until the last window has ended on the slowest clock.
        .settle_ms(60_000)
        .check(|logs| {
            ["idle", "always", "visits"]
                .iter()
                .try_for_each(|name| each_counts_once(logs, name))
        })
}

/// A backlog of old records. The source is not idle while the backlog is processed, so the wall clock makes no record
/// late. It closes the remaining windows only afterwards.
fn idle_backlog(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let windows = b
            .stream::<String, String>("in")
            .group_by_key()
            .windowed_by(windowed::of_2_seconds());
        let windows = windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .close_when_idle(2 * SECOND);
        windowed::send(&windows.count("closed"), "closed-windows");
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 5_000);
    let mut expected = windowed::windows_of(&inputs);
    expected.retain(|record| record.topic == "closed-windows");
    Simulation::new(in_arrival_order(topology), vec![inputs])
        .at_once()
        .compare(Compare::Exact)
        .settle_ms(10_000)
        .expect(expected)
}

/// A backlog two repartition topics upstream. Event time never ends the grace, so only the wall clock can make a record late,
/// and it must not, however long an upstream task is stalled or down.
fn idle_upstream(rng: &mut Seeded) -> Simulation {
    let topology = built(|b| {
        let grouped = b
            .stream::<String, String>("in")
            .repartition()
            .repartition()
            .group_by_key();
        let windows = grouped
            .windowed_by(TimeWindows::of(2 * SECOND).grace(10 * MINUTE))
            .emit_strategy(EmitStrategy::OnWindowClose);
        let add = |_: &String, value: &String, all: String| format!("{all} {value}");
        for (name, windows) in [
            ("idle", windows.clone().close_when_idle(SECOND)),
            ("always", windows.close_by_wall_clock(SECOND)),
        ] {
            let table = windows.aggregate(String::new, add, name);
            send(&table, windows.late(&table), name);
            if name == "idle" {
                // The results reach another task, whose windows are idle until then.
                let results = table
                    .to_stream()
                    .map(|key, all| (key.key.clone(), all.clone().unwrap_or_default()));
                let longer = results
                    .group_by_key()
                    .windowed_by(TimeWindows::of(4 * SECOND).grace(10 * MINUTE));
                let longer = longer
                    .close_by_wall_clock(SECOND)
                    .emit_strategy(EmitStrategy::OnWindowClose);
                let table = longer.aggregate(String::new, add, "chained");
                send(&table, longer.late(&table), "chained");
            }
        }
    });
    let count = some(rng);
    let inputs = records(rng, "in", count, 0, 5_000);
    Simulation::new(in_arrival_order(topology), vec![inputs])
        .at_once()
        .compare(Compare::ByLaw)
        .settle_ms(30_000)
        .check(|logs| {
            ["idle", "always", "chained"].iter().try_for_each(|name| {
                match logs.of_topic(&format!("{name}-late")).len() {
                    0 => each_counts_once(logs, name),
                    late => Err(format!("{name}: {late} records of the backlog were late")),
                }
            })
        })
}

fn name(key: &Windowed<String>) -> String {
    format!("{}@{}-{}", key.key, key.window.start_ms, key.window.end_ms)
}

fn send(results: &KTable<Windowed<String>, String>, late: KStream<Windowed<String>, String>, topic: &str) {
    let results = results.to_stream().map(|key, value| (name(key), value.clone()));
    results.to(&format!("{topic}-results"));
    late.map(|key, value| (name(key), value.clone()))
        .to(&format!("{topic}-late"));
}

fn each_counts_once(logs: &Logs, topic: &str) -> Result<(), String> {
    let text = |bytes: &Option<Vec<u8>>| String::from_utf8_lossy(bytes.as_deref().unwrap_or_default()).into_owned();
    let mut windows = BTreeSet::new();
    let mut counted = Vec::new();
    for (_, result) in logs.of_topic(&format!("{topic}-results")) {
        if !windows.insert(text(&result.key)) {
            return Err(format!("{topic}: {} has two results", text(&result.key)));
        }
        counted.extend(text(&result.value).split_whitespace().map(str::to_owned));
    }
    let late = logs.of_topic(&format!("{topic}-late"));
    counted.extend(late.iter().map(|(_, record)| text(&record.value)));
    counted.sort_unstable();
    let mut given: Vec<String> = logs
        .of_topic("in")
        .iter()
        .map(|(_, record)| text(&record.value))
        .collect();
    given.sort_unstable();
    if counted == given {
        return Ok(());
    }
    let lost: Vec<&String> = given.iter().filter(|value| !counted.contains(value)).collect();
    let doubled = counted.windows(2).filter(|two| two.first() == two.last());
    let doubled: Vec<Option<&String>> = doubled.map(<[String]>::first).collect();
    Err(format!("{topic}: lost {lost:?}, counted twice {doubled:?}"))
}
