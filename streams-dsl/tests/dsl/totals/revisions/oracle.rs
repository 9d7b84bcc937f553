//! Seeded bills with late senders, restarts and crashes, compared with a run in which nothing is late.

use std::collections::BTreeMap;
use std::fmt::Debug;

use serde::{Deserialize, Serialize};

use super::*;

const WITHIN: Duration = Duration::from_hours(8);
/// Covers the longest window, its grace period and `WITHIN`.
const HISTORY: Duration = Duration::from_hours(60);
const CUSTOMERS: [&str; 3] = ["acme", "zeta", "ann"];

#[derive(Clone, Debug, Serialize, Deserialize, streams_dsl::DefaultSerde)]
struct Usage {
    id: i64,
    at_ms: i64,
    units: i64,
}

#[derive(Clone, Default, Serialize, Deserialize, streams_dsl::DefaultSerde)]
struct Total {
    units: i64,
    peak: i64,
}

fn add<K>(_: &K, usage: &Usage, total: Total) -> Total {
    Total {
        units: total.units + usage.units,
        peak: total.peak.max(usage.units),
    }
}

/// The first 50 units cost twice as much, and the peak has a fee.
fn cents<K>(_: &Windowed<K>, total: &Total, price: Option<&i64>) -> i64 {
    (total.units + total.units.min(50)) * price.unwrap() + 1_000 * total.peak
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Windows {
    Tumbling,
    Hopping,
    Calendar,
    Zoned,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Emission {
    OnClose,
    Suppressed,
    Updates,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Operator {
    Aggregate,
    /// It always emits on close.
    Collect,
    /// It has no zoned windows, and emits on close through `suppress`.
    Cogroup,
}

#[derive(Clone, Copy, Debug)]
struct Case {
    operator: Operator,
    windows: Windows,
    emission: Emission,
    order: ProcessingOrder,
    partitions: i32,
    /// Whether the usage passes a repartition topic, deduplication and a join before the window.
    is_enriched: bool,
}

impl Case {
    /// Any 36 consecutive seeds have each combination of windows, emission and order, and any 108 have it for each operator.
    fn of(seed: usize, rng: &mut fastrand::Rng) -> Self {
        use ProcessingOrder::{Arrival, EventTime, LogTime};
        let operators = [Operator::Aggregate, Operator::Collect, Operator::Cogroup];
        Case {
            operator: operators[(seed + seed / 4 + seed / 12 + seed / 36) % 3],
            windows: [Windows::Tumbling, Windows::Hopping, Windows::Calendar, Windows::Zoned][seed % 4],
            emission: [Emission::OnClose, Emission::Suppressed, Emission::Updates][seed / 4 % 3],
            order: [EventTime, LogTime, Arrival][seed / 12 % 3],
            partitions: rng.i32(1..=2),
            is_enriched: rng.bool(),
        }
    }

    fn build(self, b: &StreamsBuilder) {
        let by_value = Consumed::default().timestamps_by(|_, usage: &Usage, _| usage.at_ms);
        let (mut usage, prices) = (b.stream_with::<String, Usage>("in", by_value), prices(b, HISTORY));
        if self.is_enriched {
            let within = DuplicatesWithin::of(MINUTE).grace(HISTORY).per_key();
            let unique = usage.repartition().drop_duplicates_by(within, |_, it| it.id, "seen");
            usage = unique.join_table(&prices, |_, usage, price| Usage {
                units: usage.units + price,
                ..*usage
            });
        }
        let (grouped, grace) = (usage.group_by_key(), 5 * MINUTE);
        let cogrouped = || {
            let part = |rest| usage.filter(move |_, it| it.id % 2 == rest).group_by_key();
            part(0).cogroup(add).cogroup(&part(1), add)
        };
        let (is_cogroup, hours) = (self.operator == Operator::Cogroup, TimeWindows::of(HOUR).grace(grace));
        let hopping = TimeWindows::of(3 * HOUR).advance_by(HOUR).grace(grace);
        let days = CalendarWindows::of(Calendar::days("Europe/Berlin")).grace(grace);
        match self.windows {
            Windows::Tumbling if is_cogroup => self.bill_cogroup(&cogrouped().windowed_by(hours), &prices),
            Windows::Hopping if is_cogroup => self.bill_cogroup(&cogrouped().windowed_by(hopping), &prices),
            Windows::Calendar if is_cogroup => self.bill_cogroup(&cogrouped().windowed_by(days), &prices),
            Windows::Tumbling => self.bill(grouped.windowed_by(hours), &prices),
            Windows::Hopping => self.bill(grouped.windowed_by(hopping), &prices),
            Windows::Calendar => self.bill(grouped.windowed_by(days), &prices),
            Windows::Zoned => {
                let prices = prices.to_stream().select_key(|customer, _| zoned(customer));
                let prices = prices.to_table(Materialized::named("zoned-prices").versioned(2 * HISTORY));
                let grouped = usage.group_by(|customer, _| zoned(customer));
                self.bill(grouped.windowed_by(ZonedWindows::days().grace(grace)), &prices);
            }
        }
    }

    fn bill<K: Clone + Debug + DefaultSerde>(
        self,
        mut windows: TimeWindowedKStream<K, Usage>,
        prices: &KTable<K, i64>,
    ) {
        if self.operator == Operator::Collect {
            let totals = windows.collect(
                |window, values| values.fold(Total::default(), |total, usage| add(window, &usage, total)),
                "totals",
            );
            return send_priced(totals.with_revisions(WITHIN), prices);
        }
        if self.emission == Emission::OnClose {
            windows = windows.emit_strategy(EmitStrategy::OnWindowClose);
        }
        let totals = windows.aggregate(Total::default, add, "totals");
        match self.emission {
            Emission::OnClose => send_priced(totals.with_revisions(WITHIN), prices),
            Emission::Suppressed | Emission::Updates => self.bill_updates(&totals, prices),
        }
    }

    fn bill_cogroup(self, windows: &streams_dsl::TimeWindowedCogroupedKStream<String, Total>, prices: &Prices) {
        self.bill_updates(&windows.aggregate(Total::default, "totals"), prices);
    }

    fn bill_updates<K: Clone + Debug + DefaultSerde>(
        self,
        totals: &KTable<Windowed<K>, Total>,
        prices: &KTable<K, i64>,
    ) {
        if self.emission != Emission::Updates {
            let finals = totals.suppress(Suppressed::until_window_closes());
            return send_priced(finals.with_revisions(WITHIN), prices);
        }
        // Only final results can be joined together with their revisions.
        let invoices = totals
            .values()
            .map_values(|window, total| cents(window, total, Some(&3)));
        let corrections = totals.revisions(WITHIN).map_values(|window, revision| {
            let priced = |result: &ValueAndTimestamp<Total>| ValueAndTimestamp {
                value: cents(window, &result.value, Some(&3)),
                timestamp_ms: result.timestamp_ms,
            };
            Revision {
                old: revision.old.as_ref().map(priced),
                new: revision.new.as_ref().map(priced),
            }
        });
        send_amounts(&invoices, &corrections);
    }

    /// Returns the amount of each window, and the number of corrections. `disturb` runs before each record.
    fn run(self, input: &[Sent], mut disturb: impl FnMut(&mut TopologyTestDriver)) -> (BTreeMap<String, i64>, usize) {
        let config = defaults().processing_order(self.order);
        let mut driver = try_start(&config, self.partitions, |b| self.build(b)).unwrap();
        for sent in input {
            disturb(&mut driver);
            wait_until(&mut driver, sent.arrival_ms);
            match &sent.record {
                Input::Price(price) => pipe(&mut driver, "prices", sent.customer, *price, sent.arrival_ms),
                Input::Usage(usage) => {
                    let input = TestInput::<String, Usage>::of("in");
                    input
                        .pipe(&mut driver, sent.customer, usage.clone(), sent.arrival_ms)
                        .unwrap();
                }
            }
        }
        close_windows(&mut driver).unwrap();
        assert_eq!(driver.dropped_records(), 0, "{self:?}");

        let mut billed = BTreeMap::new();
        for (window, cents, timestamp_ms) in crate::common::longs(&driver, "out") {
            let value = cents.unwrap();
            let earlier = billed.insert(window, ValueAndTimestamp { value, timestamp_ms });
            assert!(earlier.is_none() || self.emission == Emission::Updates, "{self:?}");
        }
        let mut amounts = BTreeMap::from_iter(billed.iter().map(|(window, it)| (window.clone(), it.value)));
        let output = TestOutput::<String, Revision<i64>>::of("revisions");
        let corrections = output.read_key_values_to_list(&mut driver).unwrap();
        for (window, correction) in &corrections {
            *amounts.entry(window.clone()).or_default() += correction.difference(|cents| *cents);
            let last = billed.insert(window.clone(), correction.new.clone().unwrap());
            assert_eq!(correction.old, last, "{self:?}: {window}");
        }
        (amounts, corrections.len())
    }
}

fn send_priced<K: Clone + Debug + DefaultSerde>(totals: streams_dsl::Revised<K, Total>, prices: &KTable<K, i64>) {
    let billed = totals.left_join_table(prices, cents);
    send_amounts(&billed.results, &billed.revisions);
}

fn send_amounts<K: Debug + 'static>(
    invoices: &KStream<Windowed<K>, i64>,
    corrections: &KStream<Windowed<K>, Revision<i64>>,
) {
    invoices.select_key(|window, _| format!("{window:?}")).to("out");
    corrections
        .select_key(|window, _| format!("{window:?}"))
        .to("revisions");
}

fn zoned(customer: &str) -> Zoned<String> {
    let zone = if customer == "acme" {
        "+05:30"
    } else {
        "America/New_York"
    };
    Zoned::new(customer.to_owned(), zone.parse().unwrap())
}

#[derive(Clone)]
enum Input {
    Price(i64),
    Usage(Usage),
}

#[derive(Clone)]
struct Sent {
    arrival_ms: i64,
    customer: &'static str,
    record: Input,
}

/// Returns prices and usage of 30 hours around midnight, each at its own time.
fn punctual_input(rng: &mut fastrand::Rng) -> Vec<Sent> {
    let mut input = Vec::new();
    for id in 0..40 {
        let at_ms = time(84, rng.i64(1..30 * 60));
        let units = rng.i64(1..40);
        let (arrival_ms, record) = match id {
            ..3 => (time(84, 0), Input::Price(3)),
            3..9 => (at_ms, Input::Price(rng.i64(1..9))),
            _ => (at_ms, Input::Usage(Usage { id, at_ms, units })),
        };
        input.push(Sent {
            arrival_ms,
            customer: CUSTOMERS[id as usize % 3],
            record,
        });
    }
    input.sort_by_key(|sent| sent.arrival_ms);
    input
}

/// Delays two thirds of the usage by up to `WITHIN`. With `retries`, some of it is sent twice.
fn delayed(punctual: &[Sent], retries: bool, rng: &mut fastrand::Rng) -> Vec<Sent> {
    let mut input = Vec::new();
    for sent in punctual {
        let is_usage = matches!(sent.record, Input::Usage(_));
        for _ in 0..1 + usize::from(is_usage && retries && rng.u8(..4) == 0) {
            let mut sent = sent.clone();
            if is_usage && rng.u8(..3) > 0 {
                sent.arrival_ms += rng.i64(0..WITHIN.as_millis() as i64);
            }
            input.push(sent);
        }
    }
    input.sort_by_key(|sent| sent.arrival_ms);
    input
}

fn check(seeds: std::ops::Range<usize>) {
    let mut revised = [0; 4];
    for seed in seeds {
        let rng = &mut fastrand::Rng::with_seed(seed as u64);
        let (case, punctual) = (Case::of(seed, rng), punctual_input(rng));
        let (expected, corrections) = case.run(&punctual, |_| {});
        assert_eq!(corrections, 0, "seed {seed}: {case:?}");
        let late = delayed(&punctual, case.is_enriched, rng);
        let (billed, corrections) = case.run(&late, |driver| match rng.u8(..20) {
            0 => driver.crash_after(1),
            1 => {
                compact_changelogs(driver);
                driver.restart().unwrap();
            }
            _ => {}
        });
        assert_eq!(billed, expected, "seed {seed}: {case:?}");
        revised[case.windows as usize] += corrections;
    }
    assert!(revised.iter().all(|corrections| *corrections >= 9), "{revised:?}");
}

#[test]
fn the_invoice_plus_its_corrections_is_the_bill_of_a_run_in_which_nothing_was_late() {
    check(0..36);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_invoices_plus_corrections_are_right_for_more_seeds() {
    check(36..720);
}
