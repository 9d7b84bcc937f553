//! An edit of a running application gives the right total, or is refused.

use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};
use streams_core::test_driver::{Deploy, OnOwed, deploy};
use streams_dsl::lock::{self, LockVerdict, TopologyLock};
use streams_dsl::serdes::Json;

use super::*;
use crate::common::pipe;

fn edit(driver: &mut TopologyTestDriver, build: impl FnOnce(&StreamsBuilder)) -> Result<(), String> {
    match deploy(driver, built(build), OnOwed::Refuse).unwrap() {
        Deploy::Applied(_) => Ok(()),
        Deploy::Refused(reasons) => Err(reasons.join("\n")),
    }
}

fn input(b: &StreamsBuilder) -> Stream {
    b.stream("in")
}

fn updating(b: &StreamsBuilder) -> Sums {
    hours(&input(b), 0).reduce(|_, units, sum| sum + units, "sums")
}

fn suppressed(b: &StreamsBuilder) {
    units(&updating(b).suppress(Suppressed::until_window_closes())).to("out");
}

fn on_close(b: &StreamsBuilder) {
    units(&final_sums(hours(&input(b), 0), "sums")).to("out");
}

#[test]
fn each_hour_is_invoiced_once_when_suppress_and_on_window_close_replace_each_other() {
    type Build = fn(&StreamsBuilder);
    let edits: [[Build; 2]; 2] = [[suppressed, on_close], [on_close, suppressed]];
    for config in [defaults(), arrival()] {
        for [old, new] in edits {
            let mut driver = start(&config, old);
            pipe(&mut driver, "in", "acme", 7, time(0, 10));
            pipe(&mut driver, "in", "acme", 1, time(1, 10));
            pipe(&mut driver, "in", "zeta", 30, time(1, 15));
            edit(&mut driver, new).unwrap();
            driver.crash_after(1);
            pipe(&mut driver, "in", "acme", 1, time(1, 20));
            driver.restart().unwrap();
            pipe(&mut driver, "in", "acme", 1, time(2, 10));
            assert_eq!(results(&driver), [7, 2, 30]);
        }
    }
}

fn joined(b: &StreamsBuilder) {
    let (windows, other) = (
        JoinWindows::of(HOUR).grace(Duration::ZERO),
        b.stream::<String, i64>("other"),
    );
    let joined = StreamJoined::named("paid").store_named("paid");
    input(b)
        .outer_join_with(&other, |_, units, _| *units.unwrap_or(&0), windows, joined)
        .to("out");
}

fn copied(b: &StreamsBuilder) {
    input(b).to("out");
}

#[test]
fn a_buffer_can_be_removed_only_while_it_owes_nothing() {
    let mut driver = start(&defaults(), joined);
    pipe(&mut driver, "in", "acme", 2, time(1, 10));
    let refusal = edit(&mut driver, copied).unwrap_err();
    assert!(
        refusal.contains("1 of its records still owe a result") && refusal.contains("--give-up"),
        "{refusal}"
    );
    pipe(&mut driver, "other", "acme", 0, time(1, 20));
    edit(&mut driver, copied).unwrap();
    pipe(&mut driver, "in", "acme", 4, time(1, 30));
    assert_eq!(results(&driver), [2, 4]);
}

#[test]
fn giving_up_calendar_windows_keeps_only_the_open_ones() {
    fn local(b: &StreamsBuilder) {
        let days = CalendarWindows::of(Calendar::days("+05:30")).grace(Duration::ZERO);
        let days = input(b).group_by_key_with(Grouped::named("days")).windowed_by(days);
        let sums = days.emit_strategy(EmitStrategy::OnWindowClose);
        drop(sums.reduce(|_, units, sum| sum + units, "sums"));
    }
    fn zoned(b: &StreamsBuilder) {
        let in_zone = |key: &String, _: &i64| streams_dsl::Zoned::new(key.clone(), "+05:30".parse().unwrap());
        let days = streams_dsl::ZonedWindows::days().grace(Duration::ZERO);
        let days = input(b).group_by(in_zone).windowed_by(days);
        let sums = days.emit_strategy(EmitStrategy::OnWindowClose);
        drop(sums.reduce(|_, units, sum| sum + units, "sums"));
    }
    for old in [local, zoned] {
        let mut driver = start(&defaults(), old);
        let first = Calendar::days("+05:30").window_of(time(0, 0));
        pipe(&mut driver, "in", "acme", 7, first.end_ms - 1);
        pipe(&mut driver, "in", "acme", 2, first.end_ms);
        let Deploy::Applied(letters) = deploy(&mut driver, built(copied), OnOwed::GiveUp).unwrap() else {
            panic!("the edit was refused");
        };
        let values = Vec::from_iter(letters.into_iter().map(|letter| letter.value.unwrap()));
        assert_eq!(values, [2_i64.to_be_bytes()]);
    }
}

#[test]
fn another_advance_or_kind_of_aggregation_is_refused() {
    let mut driver = start(&defaults(), |b| {
        let windows = TimeWindows::of(HOUR).advance_by(30 * MINUTE).grace(Duration::ZERO);
        units(&final_sums(input(b).group_by_key().windowed_by(windows), "sums")).to("out");
    });
    assert!(
        edit(&mut driver, on_close)
            .unwrap_err()
            .contains("window.advance.ms changed")
    );
    let mut driver = start(&defaults(), on_close);
    let collected = |b: &StreamsBuilder| drop(hours(&input(b), 0).collect(|_, values| values.sum::<i64>(), "sums"));
    assert!(
        edit(&mut driver, collected)
            .unwrap_err()
            .contains("another kind of aggregation")
    );
}

#[test]
fn a_new_name_is_a_way_out_of_each_refusal() {
    fn summed(stream: &Stream, advance: Duration, name: &str) {
        let windows = TimeWindows::of(HOUR).advance_by(advance).grace(Duration::ZERO);
        drop(final_sums(stream.group_by_key().windowed_by(windows), name));
    }
    type Build = fn(&StreamsBuilder, &str);
    let edits: [Build; 3] = [
        |b, name| summed(&input(b), 30 * MINUTE, name),
        |b, name| summed(&input(b).repartition_with(Repartitioned::named("all")), HOUR, name),
        |b, name| drop(hours(&input(b), 0).collect(|_, values| values.count(), name)),
    ];
    for new in edits {
        let mut driver = start(&defaults(), |b| summed(&input(b), HOUR, "sums"));
        assert!(
            edit(&mut driver, |b| new(b, "sums"))
                .unwrap_err()
                .contains("needs reset")
        );
        edit(&mut driver, |b| new(b, "new-sums")).unwrap();
    }
}

fn storing<T: Serialize + DeserializeOwned + Send + Sync + 'static>() -> Topology {
    built(|b| {
        b.add_state_store(Stores::key_value_with::<String, T>(
            "totals",
            streams_dsl::serdes::Utf8,
            Json::<T>::new(),
        ));
        let unused = || Unused;
        input(b).process_with(unused, Connect::stores(["totals"])).to("out");
    })
}

struct Unused;

impl Processor<String, i64, String, i64> for Unused {
    fn process(
        &mut self,
        _: &mut ProcessorContext<'_, String, i64>,
        _: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(())
    }
}

#[derive(Serialize, Deserialize)]
struct Total {
    bytes: i64,
    calls: i64,
}

#[test]
fn a_renamed_field_needs_an_alias_or_a_statement() {
    #[derive(Serialize, Deserialize)]
    struct Renamed {
        size: Option<i64>,
        calls: i64,
    }
    #[derive(Serialize, Deserialize)]
    struct Aliased {
        #[serde(alias = "bytes")]
        size: Option<i64>,
        calls: i64,
    }
    #[derive(Serialize, Deserialize)]
    #[allow(dead_code)]
    struct Stated {
        #[serde(default, skip_serializing)]
        bytes: IgnoredAny,
        size: Option<i64>,
        calls: i64,
    }
    #[derive(Serialize, Deserialize)]
    struct Shorter {
        calls: i64,
    }
    let verdict = |old: Topology, new: Topology| {
        let [old, new] = [old, new].map(|topology| TopologyLock::of(&topology).unwrap());
        new.compare(&old).verdict().unwrap()
    };
    assert_eq!(
        verdict(storing::<Total>(), storing::<Renamed>()),
        LockVerdict::NeedsReset
    );
    assert_eq!(
        verdict(storing::<Vec<Option<Total>>>(), storing::<Vec<Option<Renamed>>>()),
        LockVerdict::NeedsReset
    );
    for new in [storing::<Aliased>(), storing::<Stated>(), storing::<Shorter>()] {
        assert_eq!(verdict(storing::<Total>(), new), LockVerdict::Compatible);
    }
    assert_eq!(
        verdict(storing::<Shorter>(), storing::<Total>()),
        LockVerdict::Compatible
    );
}

#[test]
fn facts_that_an_older_lockfile_lacks_are_recorded() {
    let path = std::env::temp_dir().join(format!("older-topology-{}.lock", std::process::id()));
    for topology in [built(suppressed), storing::<Total>()] {
        let text = TopologyLock::of(&topology).unwrap().to_text();
        let is_new = |line: &str| {
            ["emits", "holds", "window.advance", "value.fields"]
                .iter()
                .any(|it| line.starts_with(it))
        };
        let older = String::from_iter(text.split_inclusive('\n').filter(|line| !is_new(line)));
        assert_ne!(older, text);
        std::fs::write(&path, older).unwrap();
        lock::check(&topology, &path).unwrap();
        assert_eq!(std::fs::read_to_string(&path).unwrap(), text);
    }
    std::fs::remove_file(path).unwrap();
}
