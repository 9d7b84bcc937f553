//! `top_n`.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use streams_core::metrics::meters::StoreOp;
use streams_dsl::Top;
use streams_dsl::prelude::*;
use streams_dsl::testing::{at, run, window};

use super::collect::{counting, operations};
use super::orders::send;

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn the_top_rows_of_a_table_equal_a_sort_after_every_change(
        n in 1..4_usize,
        changes in prop::collection::vec((0..8_u8, prop::option::weighted(0.8, 0..9_usize)), 1..40),
    ) {
        let scores = [i64::MIN, -257, -2, -1, 0, 1, 2, 256, i64::MAX];
        let group_of = |score: i64| if score % 2 == 0 { "g" } else { "gg" }.to_owned();
        let builder = StreamsBuilder::new();
        let grouped = builder.table::<String, i64>("in").group_by(move |_, score| (group_of(*score), *score));
        grouped.top_n(n, |score| (*score, ()), "top").to_stream().to("out");
        let mut driver = TopologyTestDriver::new(&builder.build()?, DriverOptions::default())?;
        let (input, output) = (TestInput::<String, Option<i64>>::of("in"), TestOutput::<String, Option<Top<i64>>>::of("out"));
        let (mut table, mut found) = (BTreeMap::new(), BTreeMap::new());
        for (row, score) in changes {
            let score = score.map(|index| scores[index]);
            table.insert(row, score);
            input.pipe(&mut driver, row.to_string(), score, 0)?;
            found.extend(output.read_key_values_to_map(&mut driver)?);
            for group in ["g", "gg"] {
                let mut expected = Vec::from_iter(table.values().flatten().copied().filter(|score| group_of(*score) == group));
                expected.sort_by(|a, b| b.cmp(a));
                expected.truncate(n);
                prop_assert_eq!(found.get(group).cloned().flatten(), (!expected.is_empty()).then_some(Top(expected)));
            }
        }
    }
}

#[test]
fn a_large_group_is_ranked_while_its_highest_rows_are_deleted() -> Result<(), BoxError> {
    let builder = StreamsBuilder::new();
    let grouped = builder
        .table::<String, i64>("in")
        .group_by(|_, score| ("all".to_owned(), *score));
    grouped.top_n(3, |score| (*score, ()), "top").to_stream().to("out");
    let mut driver = TopologyTestDriver::new(&builder.build()?, DriverOptions::default())?;
    let input = TestInput::<String, Option<i64>>::of("in");
    let output = TestOutput::<String, Option<Top<i64>>>::of("out");
    // More rows than the operator remembers, each with a copy.
    for row in 0..300 {
        input.pipe(&mut driver, row.to_string(), Some(row / 2), 0)?;
    }
    for row in (0..300).rev() {
        if row == 100 {
            driver.restart()?;
        }
        input.pipe(&mut driver, row.to_string(), None, 0)?;
        let expected = Vec::from_iter((0..row).rev().take(3).map(|row| row / 2));
        let found = output.read_values_to_list(&mut driver)?.pop();
        assert_eq!(found, Some((row > 0).then_some(Top(expected))));
    }
    Ok(())
}

#[test]
fn an_update_reads_only_its_own_rows() -> Result<(), BoxError> {
    let mut driver = counting(|b| {
        let table = b.table::<String, i64>("in");
        let grouped = table.group_by(|_, score| ("all".to_owned(), *score));
        grouped.top_n(10, |score| (*score, ()), "top").to_stream().to("out");
    });
    let keys = Vec::from_iter((0..200).map(|row| row.to_string()));
    let rows = Vec::from_iter(keys.iter().zip(1_000..).map(|(key, score)| (key.as_str(), score, 0)));
    send(&mut driver, &rows);
    let reads =
        |driver: &TopologyTestDriver| [StoreOp::Get, StoreOp::PrefixScan].map(|op| operations(driver, "top-ranks", op));
    // Far below the top, the old and the new row are read. Within it, only the new value is.
    for (key, score, gets) in [("0", 1, 2), ("195", 2_000, 1), ("1", 3_000, 2)] {
        let [gets_before, scans_before] = reads(&driver);
        send(&mut driver, &[(key, score, 0)]);
        assert_eq!(reads(&driver), [gets_before + gets, scans_before], "{key}");
    }
    let last = TestOutput::<String, Top<i64>>::of("out")
        .read_values_to_list(&mut driver)?
        .pop();
    let expected = vec![3_000, 2_000, 1_199, 1_198, 1_197, 1_196, 1_194, 1_193, 1_192, 1_191];
    assert_eq!(last, Some(Top(expected)));
    Ok(())
}

#[test]
fn a_window_keeps_its_top_values_and_the_earlier_of_equal_ones() {
    run(|b| {
        let windows = b
            .stream::<String, String>("in")
            .group_by_key()
            .windowed_by(TimeWindows::of(SECOND).grace(Duration::ZERO));
        let top = windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .top_n(2, String::len, "longest");
        top.to_stream()
            .map_values(|_, top| top.as_deref().unwrap_or_default().join(" "))
            .to("out")
    })
    .pipe("in", [("k", "bb", at(0)), ("k", "c", at(1)), ("k", "aa", at(2))])
    .restart()
    .pipe("in", [("k", "ddd", at(3)), ("k", "eeee", at(1_000))])
    .gives("out", [(window("k", 0), "ddd bb", at(3))]);
}

#[test]
fn an_n_of_zero_is_rejected() {
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, i64>("in")
        .group_by_key()
        .top_n(0, |value| *value, "top");
    let error = builder.build().err().unwrap().to_string();
    assert!(error.contains("between 1 and 10000, got 0"), "{error}");
}

#[test]
fn tied_rows_are_ordered_by_id_and_can_be_updated() {
    run(|b| {
        let rows = b
            .table::<String, String>("in")
            .group_by(|id, text| ("all".to_owned(), format!("{id}:{text}")));
        let top = rows.top_n(2, |row| (0, row[..1].to_owned()), "top").to_stream();
        top.map_values(|_, top| top.as_deref().unwrap_or_default().join(" "))
            .to("out")
    })
    .pipe("in", [("b", "x", at(0)), ("a", "y", at(1))])
    .restart()
    .pipe("in", [("b", "z", at(2))])
    .gives(
        "out",
        [
            ("all", "b:x", at(0)),
            ("all", "a:y b:x", at(1)),
            ("all", "a:y b:z", at(2)),
        ],
    );
}
