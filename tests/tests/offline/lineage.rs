//! Which input a replay reads, and what a comparison takes an output's records for.

use streams_core::inspect::{Lineage, ResultKind};
use streams_dsl::prelude::*;

const HOUR_MS: i64 = 3_600_000;

fn topology(build: impl FnOnce(&StreamsBuilder)) -> Topology {
    let builder = StreamsBuilder::new();
    build(&builder);
    builder.build().unwrap()
}

fn stream(builder: &StreamsBuilder, topic: &str) -> KStream<String, i64> {
    builder.stream(topic)
}

fn hours(stream: &KStream<String, i64>) -> TimeWindowedKStream<String, i64> {
    stream.group_by_key().windowed_by(TimeWindows::of(HOUR).grace(MINUTE))
}

fn tables(build: impl FnOnce(&StreamsBuilder)) -> String {
    Vec::from_iter(Lineage::of(&topology(build)).table_inputs()).join(" ")
}

/// Returns each input that is needed only from some time on, with that time in minutes.
fn since(from_ms: i64, build: impl FnOnce(&StreamsBuilder)) -> String {
    let since = Lineage::of(&topology(build)).needed_since(from_ms);
    Vec::from_iter(
        since
            .iter()
            .map(|(topic, since_ms)| format!("{topic}:{}", since_ms / 60_000)),
    )
    .join(" ")
}

struct Remember;

impl Processor<String, i64, String, i64> for Remember {
    fn process(
        &mut self,
        _: &mut ProcessorContext<'_, String, i64>,
        _: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(())
    }
}

#[test]
fn an_input_feeds_a_table_through_any_steps_but_a_lookup_does_not() {
    let found = tables(|b| {
        let rows = stream(b, "cdc").flat_map(|key, value| [(format!("{key}!"), Some(*value))]);
        let table: KTable<String, i64> = rows.to_table("rows");
        let usage = stream(b, "usage").select_key(|key, _| format!("{key}!"));
        let joined = usage.join_table(&table, |_, units, price| units * price);
        let quoted = joined.join_as_of(
            &stream(b, "quotes"),
            |_, a, b| a * b,
            AsOf::stored_in("quotes", DAY).grace(HOUR),
        );
        quoted.group_by_key().count("totals").values().to("out");
    });
    assert_eq!(found, "cdc quotes");
}

#[test]
fn an_aggregate_is_a_table_if_it_is_looked_up() {
    let found = tables(|b| {
        let seats = stream(b, "hires").group_by_key().count("seats");
        let add = |_: &String, value: &i64, sum: i64| sum + value;
        let both = stream(b, "a")
            .group_by_key()
            .cogroup(add)
            .cogroup(&stream(b, "b").group_by_key(), add);
        let usage = stream(b, "usage").join_table(&seats, |_, a, b| a * b);
        usage
            .join_table(&both.aggregate(|| 0_i64, "both"), |_, a, b| a * b)
            .to("out");
        stream(b, "clicks").group_by_key().count("clicks").values().to("counts");
    });
    assert_eq!(found, "a b hires");
}

#[test]
fn windows_are_a_table_for_events_but_not_for_the_same_windows() {
    let found = tables(|b| {
        let joined = hours(&stream(b, "a"))
            .count("a")
            .join(&hours(&stream(b, "b")).count("b"), |_, a, b| a + b);
        joined.values().to("out");
        let in_first_hour = |key: &String, _: &i64| Windowed::new(key.clone(), Window::new(0, HOUR_MS));
        let usage = stream(b, "usage").select_key(in_first_hour);
        usage
            .join_table(&hours(&stream(b, "c")).count("c"), |_, a, b| a + b)
            .to("looked-up");
    });
    assert_eq!(found, "c");
}

#[test]
fn a_store_of_a_processor_is_a_table() {
    let found = tables(|b| {
        b.add_state_store(Stores::key_value::<String, i64>("running"));
        stream(b, "starts").process_with(|| Remember, Connect::stores(["running"]));
        stream(b, "other").process(|| Remember);
    });
    assert_eq!(found, "starts");
}

#[test]
fn a_total_never_adds_a_whole_input_to_a_part_of_another() {
    let found = tables(|b| {
        let plans = stream(b, "plans");
        let _: KTable<String, i64> = plans.map_values(|_, fee| Some(*fee)).to_table("plans");
        hours(&plans.merge(&stream(b, "usage"))).count("charges");
        hours(&stream(b, "clicks")).count("clicks");
    });
    assert_eq!(found, "plans usage");
}

#[test]
fn a_result_needs_the_input_of_its_whole_window_and_a_running_total_all_of_it() {
    let found = since(30 * HOUR_MS + 600_000, |b| {
        stream(b, "copied").to("copies");
        hours(&stream(b, "hourly")).count("hourly");
        let days = CalendarWindows::of(Calendar::days("UTC")).grace(HOUR);
        stream(b, "daily")
            .group_by(|key, _| format!("{key}!"))
            .windowed_by(days)
            .count("daily");
        let hopping = TimeWindows::of(2 * HOUR).advance_by(HOUR).grace(MINUTE);
        stream(b, "hopping")
            .group_by_key()
            .windowed_by(hopping)
            .count("hopping");
        stream(b, "total").group_by_key().count("total");
        stream(b, "sessions")
            .group_by_key()
            .windowed_by(SessionWindows::of(HOUR).grace(MINUTE))
            .count("sessions");
    });
    assert_eq!(found, "copied:1810 daily:1440 hopping:1690 hourly:1800");
}

#[test]
fn a_window_needs_the_originals_of_the_duplicates_in_it() {
    let topology = topology(|b| {
        hours(&stream(b, "usage").drop_duplicates(2 * HOUR, "seen")).count("hourly");
    });
    let since = Lineage::of(&topology).needed_since(300 * HOUR_MS);
    assert!(since["usage"] <= 298 * HOUR_MS, "{since:?}");
}

#[test]
fn only_updates_replace_each_other() {
    let topology = topology(|b| {
        let usage = stream(b, "usage");
        let as_text = |table: KTable<Windowed<String>, i64>| table.values().select_key(|hour, _| hour.key.clone());
        usage.drop_duplicates(HOUR, "seen").to("events");
        usage.group_by_key().count("total").values().to("total");
        let updates = as_text(hours(&usage).count("updates"));
        let finals = as_text(hours(&usage).emit_strategy(EmitStrategy::OnWindowClose).count("finals"));
        as_text(hours(&usage).count("held").suppress(Suppressed::until_window_closes())).to("suppressed");
        hours(&usage).count("revised").revisions(DAY).to("revisions");
        updates.to("updates");
        finals.to("finals");
        updates.merge(&finals).to("merged");
    });
    let lineage = Lineage::of(&topology);
    let of = |topic| {
        let results = lineage.results_in(topic);
        (
            results.kind,
            results.windows.and_then(|windows| windows.at(HOUR_MS + 1)),
        )
    };
    let hour = Some(Window::new(HOUR_MS, 2 * HOUR_MS));
    assert_eq!(of("events"), (ResultKind::Events, None));
    assert_eq!(of("total"), (ResultKind::Updates, None));
    assert_eq!(of("updates"), (ResultKind::Updates, hour));
    for topic in ["finals", "suppressed", "revisions", "merged"] {
        assert_eq!(of(topic), (ResultKind::Events, hour), "{topic}");
    }
}
