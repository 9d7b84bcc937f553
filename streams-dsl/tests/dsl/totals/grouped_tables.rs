//! A grouped table skips no update, because its correction would subtract what was never added.

use super::*;

fn parse(text: &str) -> Result<i64, BoxError> {
    Ok(text.parse()?)
}

fn number(text: &str) -> i64 {
    text.parse().unwrap()
}

fn sum_of(rows: &KTable<String, i64>) -> KTable<String, i64> {
    let all = rows.group_by(|_, units| ("all".to_owned(), *units));
    all.aggregate(|| 0, |_, units, sum| sum + units, |_, units, sum| sum - units, "sum")
}

/// One row is 3. The other is `x`, 5 and then 6.
fn last_sum(build: fn(&KTable<String, String>) -> KTable<String, i64>) -> Result<i64, BoxError> {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        build(&b.table("in")).to_stream().to("out");
    });
    for (key, text) in [("a", "3"), ("b", "x"), ("b", "5"), ("b", "6")] {
        TestInput::<String, String>::of("in").pipe(&mut driver, key, text.to_owned(), T)?;
    }
    Ok(*results(&driver).last().unwrap())
}

#[test]
fn a_row_that_fails_stops_the_application() {
    let cases: [fn(&KTable<String, String>) -> KTable<String, i64>; 3] = [
        |rows| {
            let all = rows.group_by(|_, text| ("all".to_owned(), text.clone()));
            all.try_aggregate(
                || 0,
                |_, text, sum| Ok(sum + parse(text)?),
                |_, text, sum| Ok(sum - parse(text)?),
                "sum",
            )
        },
        |rows| sum_of(&rows.map_values(|_, text| number(text))),
        |rows| {
            let all = rows.group_by(|_, text| ("all".to_owned(), number(text)));
            all.reduce(|_, units, sum| sum + units, |_, units, sum| sum - units, "sum")
        },
    ];
    for (at, build) in cases.into_iter().enumerate() {
        let error = last_sum(build).expect_err(&format!("case {at}")).to_string();
        assert!(error.contains("before `group_by`"), "{error}");
    }
}

#[test]
fn a_row_that_never_reaches_the_sum_can_be_skipped() {
    let filtered = last_sum(|rows| {
        sum_of(
            &rows
                .filter(|_, text| parse(text).is_ok())
                .map_values(|_, text| number(text)),
        )
    });
    assert_eq!(filtered.unwrap(), 9);
    let stored = last_sum(|rows| sum_of(&rows.map_values_with(|_, text| number(text), "numbers")));
    assert_eq!(stored.unwrap(), 9);
}

#[test]
fn a_final_result_can_be_skipped() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        let all = final_sums(hours(&b.stream("in"), 0), "hours").group_by(|_, units| ("all".to_owned(), *units));
        let add = |_: &String, units: &i64, sum: &i64| Ok(sum + i64::from(u8::try_from(*units)?));
        all.try_aggregate(|| 0, add, |_, units, sum| Ok(sum - units), "sum")
            .to_stream()
            .to("out");
    });
    for (hour, units) in [(1, 300), (2, 7), (3, 0)] {
        crate::common::pipe(&mut driver, "in", "acme", units, time(hour, 0));
    }
    assert_eq!((results(&driver), dropped(&driver).len()), (vec![7], 1));
}

#[test]
fn a_step_before_a_cogroup_can_skip_a_record() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        let add = |_: &String, units: &i64, sum: i64| sum + units;
        let parsed = b.stream::<String, String>("in").try_map_values(|_, text| parse(text));
        let other = b.stream::<String, i64>("other").group_by_key();
        let rows = other
            .cogroup(add)
            .cogroup(&parsed.group_by_key(), add)
            .aggregate(|| 0, "rows");
        sum_of(&rows).to_stream().to("out");
    });
    for text in ["x", "3"] {
        TestInput::<String, String>::of("in")
            .pipe(&mut driver, "a", text.to_owned(), T)
            .unwrap();
    }
    assert_eq!((results(&driver), dropped(&driver).len()), (vec![3], 1));
}
