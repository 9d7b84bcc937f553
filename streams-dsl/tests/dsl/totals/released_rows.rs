//! A result that fails or is late downstream is kept as its window or buffer released it.

use streams_core::dead_letters::{RedriveDecision, RedriveNotes};

use super::*;
use crate::common::pipe;

type Stage = fn(&StreamsBuilder, &Stream) -> Stream;

fn on_update(stream: &Stream) -> Sums {
    hours(stream, 0).reduce(|_, units, sum| sum + units, "sums")
}

/// Sends 5 and 7 units within an hour through `stage`, to a step that fails for `failing` units, and closes the hour.
fn fail_after(config: StreamsConfig, failing: &'static [i64], stage: Stage) -> TopologyTestDriver {
    let mut driver = start(&with_dead_letters(config), |b| {
        let price = move |_: &String, units: &i64| match failing.contains(units) {
            true => Err(BoxError::from("no price")),
            false => Ok(*units),
        };
        stage(b, &b.stream("in")).try_map_values(price).to("out");
    });
    pipe(&mut driver, "in", "acme", 5, time(10, 10));
    pipe(&mut driver, "in", "acme", 7, time(10, 20));
    pipe(&mut driver, "in", "zeta", 0, time(13, 0));
    driver
}

#[test]
fn a_failed_result_has_its_customer_window_and_units() {
    let stages: [Stage; 3] = [
        |_, s| units(&final_sums(hours(s, 0), "sums")),
        |_, s| units(&on_update(s).suppress(Suppressed::until_window_closes())),
        // The cache releases it.
        |_, s| units(&on_update(s)),
    ];
    for config in [defaults(), arrival()] {
        for (at, stage) in stages.into_iter().enumerate() {
            let driver = fail_after(config.clone(), &[12], stage);
            assert_eq!(dropped_units(&driver), [(DropReason::Failed, 12)], "stage {at}");
            let failed = &dropped(&driver)[0];
            assert_eq!(failed.key, Some([b"acme", &time(10, 0).to_be_bytes()[..]].concat()));
            let details = failed.details().unwrap();
            assert_eq!(details.window, Some(Window::new(time(10, 0), time(11, 0))));
            assert!(details.operator.is_some() && details.released_by.is_some());
            let decision = redrives::plan(&driver, &mut RedriveNotes::default(), failed).err();
            assert_eq!(decision, Some(RedriveDecision::NoRecord));
        }
    }
}

#[test]
fn every_buffer_keeps_the_units_of_a_failed_result() {
    let cases: [(&[i64], Stage); 5] = [
        (&[12], |_, s| {
            let sessions = s
                .group_by_key()
                .windowed_by(SessionWindows::of(HOUR).grace(Duration::ZERO));
            let sessions = sessions.emit_strategy(EmitStrategy::OnWindowClose);
            units(&sessions.reduce(|_, units, sum| sum + units, "sums"))
        }),
        (&[12], |_, s| {
            s.group_by_key()
                .count_windowed(2)
                .reduce(|_, units, sum| sum + units, "pairs")
        }),
        (&[5, 7], |_, s| {
            let sums = hours(s, 0).collect(|_, values| values.sum::<i64>(), "values");
            sums.select_key(|window, _| window.key.clone())
        }),
        (&[5, 7], |b, s| {
            s.left_join(
                &b.stream::<String, i64>("other"),
                |_, units, _| *units,
                JoinWindows::of(HOUR).grace(Duration::ZERO),
            )
        }),
        (&[5, 7], |b, s| {
            let prices = Materialized::<String, i64>::named("prices").versioned(DAY);
            let prices = b.table_with("prices", Consumed::default(), prices);
            s.left_join_table_with(&prices, |_, units, _| *units, Joined::default().grace(HOUR))
        }),
    ];
    for (at, (expected, stage)) in cases.into_iter().enumerate() {
        let failing = if at < 3 { &[12][..] } else { &[5, 7] };
        let driver = fail_after(defaults(), failing, stage);
        let expected = Vec::from_iter(expected.iter().map(|units| (DropReason::Failed, *units)));
        assert_eq!(dropped_units(&driver), expected, "case {at}");
    }
}

#[test]
fn a_bad_record_has_the_result_that_failed() {
    // In the other orders, a timer emits the result, and its failure goes to the handlers.
    let mut driver = start(&arrival(), |b| {
        let usage = b.stream("in");
        let results = units(&final_sums(hours(&usage, 0), "sums"));
        results
            .try_map_values(|_, _| Err::<i64, _>(BoxError::from("no price")))
            .to("out");
        usage.bad_records().to("dead");
    });
    pipe(&mut driver, "in", "acme", 12, time(10, 10));
    pipe(&mut driver, "in", "zeta", 0, time(11, 0));
    assert_eq!(dropped_units(&driver), [(DropReason::Failed, 12)]);
}

/// Forwards 100 units of 10:00, from a punctuation or with the next record.
struct Replay(Trigger);

#[derive(Clone, Copy, PartialEq)]
enum Trigger {
    Punctuation,
    Record,
    /// With the next record, and under its timestamp.
    Batch,
}

impl Replay {
    fn forward(cx: &mut ProcessorContext<'_, String, i64>) -> Result<(), BoxError> {
        Ok(cx.forward(Record::new(&"acme".to_owned(), &100, time(10, 0)))?)
    }
}

impl Processor<String, i64, String, i64> for Replay {
    fn init(&mut self, cx: &mut ProcessorContext<'_, String, i64>) -> Result<(), BoxError> {
        if self.0 == Trigger::Punctuation {
            cx.schedule_every(HOUR, PunctuationType::WallClockTime);
        }
        Ok(())
    }

    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        cx.forward(record)?;
        match self.0 {
            Trigger::Record => Replay::forward(cx),
            Trigger::Batch => Ok(cx.forward(record.with_value(&100))?),
            Trigger::Punctuation => Ok(()),
        }
    }

    fn punctuate(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        _: PunctuatorId,
        _: i64,
    ) -> Result<(), BoxError> {
        Replay::forward(cx)
    }
}

fn replay(config: StreamsConfig, trigger: Trigger, then: fn(&Stream)) -> Result<TopologyTestDriver, BoxError> {
    let mut driver = start(&with_dead_letters(config), |b| {
        b.add_state_store(Stores::key_value::<String, i64>("held"));
        let connect = Connect::stores(["held"]).with_max_delay(HOUR);
        then(
            &b.stream::<String, i64>("in")
                .process_with(move || Replay(trigger), connect),
        );
    });
    TestInput::<String, i64>::of("in").pipe(&mut driver, "acme", 7, time(20, 0))?;
    driver.advance_wall_clock_ms(60 * MINUTE_MS)?;
    Ok(driver)
}

#[test]
fn a_failed_record_of_a_processor_is_kept_with_the_serdes_of_its_types() {
    let fail: fn(&Stream) = |stream| {
        let price = |_: &String, units: &i64| {
            if *units < 100 {
                Ok(*units)
            } else {
                Err(BoxError::from("no price"))
            }
        };
        stream.try_map_values(price).to("out");
    };
    for trigger in [Trigger::Punctuation, Trigger::Record, Trigger::Batch] {
        let driver = replay(defaults(), trigger, fail).unwrap();
        assert_eq!(dropped_units(&driver), [(DropReason::Failed, 100)]);
    }
}

struct WithoutSerde;

impl Processor<String, i64, String, WithoutSerde> for WithoutSerde {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, WithoutSerde>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(record.with_value(&WithoutSerde))?)
    }
}

#[test]
fn a_failed_record_without_bytes_stops_the_application() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        b.add_state_store(Stores::key_value::<String, i64>("held"));
        let connect = Connect::stores(["held"]).with_max_delay(HOUR);
        let held = b.stream::<String, i64>("in").process_with(|| WithoutSerde, connect);
        held.try_map_values(|_, _| Err::<i64, _>(BoxError::from("no price")))
            .to("out");
    });
    let piped = TestInput::<String, i64>::of("in").pipe(&mut driver, "acme", 7, T);
    let error = piped.unwrap_err().to_string();
    assert!(error.contains("no price") && error.contains("repartition()"), "{error}");
}

#[test]
fn a_record_that_passes_a_buffering_processor_keeps_its_bytes() {
    let driver = replay(defaults(), Trigger::Batch, |stream| {
        let passed = stream.filter(|_, units| *units == 7);
        passed
            .try_map_values(|_, _| Err::<i64, _>(BoxError::from("no price")))
            .to("out");
    });
    assert_eq!(dropped_units(&driver.unwrap()), [(DropReason::Failed, 7)]);
}

#[test]
fn a_late_record_from_a_processor_is_kept() {
    for trigger in [Trigger::Punctuation, Trigger::Record] {
        let driver = replay(defaults(), trigger, |stream| drop(final_sums(hours(stream, 0), "sums")));
        assert_eq!(dropped_units(&driver.unwrap()), [(DropReason::Late, 100)]);
    }
}

/// Forwards 100 units without a key from a punctuation.
struct Anonymous;

impl Processor<String, i64, Option<String>, i64> for Anonymous {
    fn init(&mut self, cx: &mut ProcessorContext<'_, Option<String>, i64>) -> Result<(), BoxError> {
        cx.schedule_every(MINUTE, PunctuationType::WallClockTime);
        Ok(())
    }

    fn process(
        &mut self,
        _: &mut ProcessorContext<'_, Option<String>, i64>,
        _: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(())
    }

    fn punctuate(
        &mut self,
        cx: &mut ProcessorContext<'_, Option<String>, i64>,
        _: PunctuatorId,
        _: i64,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(Record::new(&None, &100, T))?)
    }
}

#[test]
fn a_null_key_from_a_punctuation_is_kept() {
    let steps: [fn(&KStream<Option<String>, i64>); 2] = [
        |stream| drop(stream.group_by_key().count("counts")),
        |stream| drop(stream.group_by_key().spread_over(2).count("counts")),
    ];
    for step in steps {
        let mut driver = start(&defaults(), |b| step(&b.stream("in").process(|| Anonymous)));
        driver.advance_wall_clock_ms(MINUTE_MS).unwrap();
        assert_eq!(dropped_units(&driver), [(DropReason::NullKey, 100)]);
    }
}
