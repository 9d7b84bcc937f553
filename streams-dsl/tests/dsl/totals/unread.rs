//! A stream of late, bad or side records that reaches no output does not take them from the dropped records.

use super::*;
use crate::common::pipe;

/// What a program does with the stream.
type Use = fn(&KStream<String, i64>);
type Outlet = fn(&StreamsBuilder, &Stream) -> Stream;

const UNREAD: [Use; 3] = [
    |_| {},
    |s| drop(s.filter(|_, units| *units > 0).map_values(|_, units| -units)),
    |s| drop(s.merge(&s.peek(|_, _| {}))),
];

const READ: [Use; 3] = [
    |s| drop(s.map_values(|_, units| -units).to("out")),
    |s| drop(s.for_each(|_, _| {})),
    |s| drop(s.group_by_key().count("lost")),
];

fn versions(stream: &Stream) -> KTable<String, i64> {
    let rows = stream.map_values(|_, units| Some(*units));
    rows.to_table(Materialized::named("rows").versioned(HOUR))
}

const OUTLETS: [Outlet; 8] = [
    |_, s| {
        let windows = hours(s, 0);
        let late = windows.late(&windows.count("counts"));
        late.select_key(|window, _| window.key.clone())
    },
    |_, s| s.late(&s.drop_duplicates(MINUTE, "seen")),
    |b, s| {
        let other = b.stream::<String, i64>("other");
        s.late(&s.join(&other, |_, a, b| a + b, JoinWindows::of(MINUTE).grace(SECOND)))
    },
    |b, s| s.late(&s.join_table(&versions(&b.stream("other")), |_, a, b| a * b)),
    |_, s| versions(s).late().flat_map_values(|_, units| *units),
    |_, s| {
        let grouped = s.group_by_key();
        let store = Materialized::named("sums").versioned(HOUR);
        grouped.late(&grouped.reduce(|_, units, sum| sum + units, store))
    },
    |_, s| {
        s.try_map_values(|_, units| u8::try_from(units * 3).map_err(BoxError::from))
            .for_each(|_, _| {});
        s.bad_records().map(|_, _| ("bad".to_owned(), 100))
    },
    |_, s| s.process_values(|| LargeAside).side_output(&LARGE),
];

const LARGE: SideOutput<String, i64> = SideOutput::new("large");

struct LargeAside;

impl FixedKeyProcessor<String, i64, i64> for LargeAside {
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, i64>,
        record: FixedKeyRecord<'_, String, i64>,
    ) -> Result<(), BoxError> {
        if *record.value() < 100 {
            return Ok(());
        }
        cx.forward_side(&LARGE, record.as_record())
    }
}

/// Returns the dropped units after 7 at 20:00 and 100 at 10:00.
fn dropped_by(outlet: Outlet, use_stream: Use) -> Vec<i64> {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        b.stream::<String, i64>("other").for_each(|_, _| {});
        use_stream(&outlet(b, &b.stream("in")));
    });
    pipe(&mut driver, "other", "acme", 7, time(20, 0));
    pipe(&mut driver, "in", "acme", 7, time(20, 0));
    pipe(&mut driver, "in", "zeta", 100, time(10, 0));
    dropped_units(&driver).into_iter().map(|(_, units)| units).collect()
}

#[test]
fn the_records_of_an_unread_stream_are_dropped_records() {
    for (at, outlet) in OUTLETS.into_iter().enumerate() {
        for (way, use_stream) in UNREAD.into_iter().enumerate() {
            assert_eq!(dropped_by(outlet, use_stream), [100], "outlet {at}, use {way}");
        }
    }
}

#[test]
fn those_of_a_stream_that_is_read_are_not() {
    for (at, outlet) in OUTLETS.into_iter().enumerate() {
        for (way, use_stream) in READ.into_iter().enumerate() {
            assert_eq!(dropped_by(outlet, use_stream), [0; 0], "outlet {at}, use {way}");
        }
    }
}
