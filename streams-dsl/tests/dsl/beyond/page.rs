//! Compiles and builds the examples of `docs/beyond-java.md`, and checks that they match the page exactly.

use streams_dsl::prelude::*;
use streams_dsl::{Zone, Zoned, ZonedWindows};

/// A stub for the external system that the examples call.
fn charge(_customer: &str, _cents: i64, _event_id: &EventId) -> Result<String, BoxError> {
    Err("the bank is closed".into())
}

/// One function for each block of the page, in the page's order and form.
#[rustfmt::skip]
#[allow(unused_variables)]
mod examples {
    use super::*;

    pub(super) fn event_ids(b: &StreamsBuilder) {
        b.stream::<String, i64>("payments")
            .map_values_with_id(|_account, cents, id| format!("{id}: {cents}"))
            .to("ledger");
        // ("a", 5) at offset 0 of partition 0 gives ("a", "payments-0@0: 5")
    }

    pub(super) fn drop_duplicates(b: &StreamsBuilder) {
        b.stream::<String, i64>("clicks").drop_duplicates(MINUTE, "seen").to("visits");
        b.stream::<String, String>("payments")
            .drop_duplicates_by(DuplicatesWithin::of(HOUR).per_key(), |_account, payment| payment[..2].to_owned(), "payments-seen")
            .to("once");
    }

    pub(super) fn late_records(b: &StreamsBuilder) {
        let hourly = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE));
        let bytes = hourly.reduce(|_project, bytes, sum| sum + bytes, "hourly-bytes");
        bytes.to_stream().to("bills");
        hourly.late(&bytes).to("corrections");
    }

    pub(super) fn bad_records(b: &StreamsBuilder) {
        let amounts = b.stream::<String, i64>("amounts");
        amounts.map_values(|_account, amount| 100 / amount).to("shares");
        amounts.bad_records().to("to-be-looked-at");
    }

    pub(super) fn retries(b: &StreamsBuilder) {
        let retries = Retries::named("charge", [10 * SECOND, MINUTE, 10 * MINUTE]);
        b.stream::<String, i64>("orders")
            .map_values_with_retries(retries, |customer, cents, attempt| charge(customer, *cents, &attempt.event_id))
            .to("receipts");
    }

    pub(super) fn dead_letters(b: &StreamsBuilder) {
        let failures = b.dead_letters("orders-dlq");
        failures.map(|_key, failed| (failed.place.topic.to_string(), failed.message.clone())).to("alarms");
    }

    pub(super) fn calendar_windows(b: &StreamsBuilder) {
        b.stream::<String, i64>("usage")
            .group_by_key()
            .windowed_by(CalendarWindows::of(Calendar::days("Europe/Berlin")))
            .emit_strategy(EmitStrategy::OnWindowClose)
            .reduce(|_tenant, bytes, sum| sum + bytes, "daily-bytes")
            .to_stream()
            .to("daily");
    }

    pub(super) fn zone_per_key(b: &StreamsBuilder) {
        b.stream::<String, Zone>("requests-with-zone")
            .group_by(|customer, zone| Zoned::new(customer.clone(), zone.clone()))
            .windowed_by(ZonedWindows::months().grace(HOUR))
            .count("monthly-requests");
    }

    pub(super) fn closing_by_calendar(b: &StreamsBuilder) {
        let days = CalendarWindows::of(Calendar::days("UTC")).close_with(Calendar::months("UTC"));
        let hours = TimeWindows::of(HOUR).close_with(Calendar::months("Europe/Berlin")).grace(2 * DAY);
    }

    pub(super) fn closing_by_wall_clock(b: &StreamsBuilder) {
        let minutes = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(MINUTE));
        let final_counts = minutes
            .emit_strategy(EmitStrategy::OnWindowClose)
            .close_when_idle(10 * SECOND)
            .count("counts");
        final_counts.to_stream().to("counts-by-minute");
    }

    pub(super) fn count_windows(b: &StreamsBuilder) {
        let samples = b.stream::<String, i64>("samples").group_by_key();
        samples.count_windowed(3).reduce(|_meter, value, sum| sum + value, "sums-of-three").to("sums");
    }

    pub(super) fn two_phase_aggregation(b: &StreamsBuilder) {
        let clicks = b.stream::<String, i64>("clicks").group_by_key();
        clicks.spread_over(8).count("clicks-by-page").to_stream().to("counts");
    }

    pub(super) fn as_of_joins(b: &StreamsBuilder) {
        let (orders, quotes) = (b.stream::<String, i64>("orders"), b.stream::<String, i64>("quotes"));
        orders
            .join_as_of(&quotes, |_share, count, price| count * price, AsOf::stored_in("quotes", HOUR))
            .to("worth");
    }

    pub(super) fn windowed_results_with_a_table(b: &StreamsBuilder) {
        let prices = b.table::<String, i64>("prices");
        b.stream::<String, i64>("usage")
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR))
            .reduce(|_customer, units, sum| sum + units, "hourly-usage")
            .to_stream()
            .join_table(&prices, |_hour, units, price| units.unwrap_or_default() * price)
            .to("bills");
    }

    pub(super) fn optional_keys(b: &StreamsBuilder) {
        let stream = b.stream::<Option<String>, i64>("in");
        stream.drop_null_keys().group_by_key().count("with-key");
        stream.replace_null_keys(|_value| "nobody".to_owned()).group_by_key().count("with-any");
    }
}

type Example = (&'static str, fn(&StreamsBuilder));

const EXAMPLES: [Example; 15] = [
    ("Event ids", examples::event_ids),
    ("Drop duplicates", examples::drop_duplicates),
    ("Late records", examples::late_records),
    ("Bad records", examples::bad_records),
    ("Retries", examples::retries),
    ("Dead letters", examples::dead_letters),
    ("Calendar windows", examples::calendar_windows),
    ("A time zone per key", examples::zone_per_key),
    ("Closing by calendar", examples::closing_by_calendar),
    ("Closing by wall clock", examples::closing_by_wall_clock),
    ("Count windows", examples::count_windows),
    ("Two-phase aggregation", examples::two_phase_aggregation),
    ("As-of joins", examples::as_of_joins),
    ("Windowed results with a table", examples::windowed_results_with_a_table),
    ("Optional keys", examples::optional_keys),
];

/// Returns the page's code blocks with their headings.
fn blocks() -> Vec<(String, Vec<String>)> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/beyond-java.md");
    let page = std::fs::read_to_string(path).unwrap();
    let (mut blocks, mut heading, mut inside) = (Vec::new(), String::new(), None);
    for line in page.lines() {
        match (line.strip_prefix("## "), line.starts_with("```"), inside.take()) {
            (_, true, None) => inside = Some(Vec::new()),
            (_, true, Some(block)) => blocks.push((heading.clone(), block)),
            (_, false, Some(mut block)) => {
                block.push(line.to_owned());
                inside = Some(block);
            }
            (Some(title), false, None) => heading = title.to_owned(),
            (None, false, None) => {}
        }
    }
    blocks
}

#[test]
fn the_examples_of_the_page_are_these_to_the_letter() {
    let source = include_str!("page.rs");
    let blocks = blocks();
    let headings: Vec<&str> = blocks.iter().map(|(heading, _)| heading.as_str()).collect();
    assert_eq!(headings, EXAMPLES.map(|(heading, _)| heading));
    for (heading, block) in &blocks {
        let indented: String = block.iter().map(|line| format!("        {line}\n")).collect();
        let whole = format!("(b: &StreamsBuilder) {{\n{indented}    }}\n");
        assert!(
            source.contains(&whole),
            "{heading}: the page differs from tests/dsl/beyond/page.rs"
        );
    }
}

#[test]
fn the_examples_of_the_page_build() {
    for (heading, example) in EXAMPLES {
        let builder = StreamsBuilder::new();
        builder.stream::<String, String>("beside").to("it");
        example(&builder);
        if let Err(error) = builder.build() {
            panic!("{heading}: {error}");
        }
    }
}
