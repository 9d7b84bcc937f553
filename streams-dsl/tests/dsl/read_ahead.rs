//! On a slow disk, a backlog of cold keys must not wait for one read after another, and must give the same results.

use std::rc::Rc;

use streams_core::test_driver::restart_on_slow_disk;
use streams_dsl::prelude::*;
use streams_dsl::{ReadAhead, Upcoming};

const KEYS: u64 = 400;
const HOUR_MS: i64 = 3_600_000;

/// Writes one record for each key to each topic, a millisecond apart.
fn write(driver: &mut TopologyTestDriver, topics: &[&str], from_ms: i64) {
    let backlog = driver.with_backlog(|driver| {
        for topic in topics {
            for number in 0..KEYS {
                let (key, time_ms) = (format!("k{number}"), from_ms + number.cast_signed());
                driver.pipe(topic, Some(key.as_bytes()), Some(b"1"), time_ms, Headers::empty())?;
            }
        }
        Ok(())
    });
    backlog.unwrap();
}

/// Fills the stores, restarts, and then sends each key twice more. `build` writes to `out`, and reads the topics
/// `inputs`.
fn check(inputs: &[&str], build: impl Fn(&StreamsBuilder)) {
    check_with_caches(&[0, 1 << 20], inputs, build);
}

fn check_with_caches(sizes: &[usize], inputs: &[&str], build: impl Fn(&StreamsBuilder)) {
    for order in [ProcessingOrder::Arrival, ProcessingOrder::EventTime] {
        for &cache_bytes in sizes {
            let run = |is_slow: bool| {
                let builder = StreamsBuilder::new();
                build(&builder);
                let config = StreamsConfig::new("app", "localhost:9092").processing_order(order);
                let mut options = DriverOptions {
                    commit_each: false,
                    now_ms: 100 * HOUR_MS,
                    ..DriverOptions::of(&config)
                };
                options.settings.cache_bytes = cache_bytes;
                let topology = builder.build().unwrap().with_time_settings(&config);
                let mut driver = TopologyTestDriver::new(&topology, options).unwrap();
                write(&mut driver, inputs, 0);
                let disk = is_slow.then(|| restart_on_slow_disk(&mut driver).unwrap());
                if !is_slow {
                    driver.restart().unwrap();
                }
                let direct_reads = || disk.as_ref().map_or(0, |disk| disk.direct_reads());
                let before = direct_reads();
                write(&mut driver, &inputs[..1], 1_000);
                write(&mut driver, &inputs[..1], 3 * HOUR_MS);
                (driver.read_all("out"), direct_reads() - before)
            };
            let ((expected, _), (found, direct_reads)) = (run(false), run(true));
            let case = format!("{order:?}, cache of {cache_bytes} bytes");
            assert!(expected.len() as u64 >= KEYS, "{case}: {} results", expected.len());
            assert_eq!(found, expected, "{case}");
            assert!(direct_reads < KEYS / 8, "{case}: {direct_reads} direct reads");
        }
    }
}

fn usage(builder: &StreamsBuilder) -> KStream<String, String> {
    builder.stream("usage")
}

fn plans(builder: &StreamsBuilder) -> KTable<String, String> {
    builder.table("plans")
}

#[test]
fn a_count_behind_stateless_steps() {
    check(&["usage"], |builder| {
        let steps = usage(builder)
            .filter(|_, value| !value.is_empty())
            .map_values(|_, value| value.repeat(2));
        steps.group_by_key().count("counts").to_stream().to("out");
    });
}

#[test]
fn a_table_join() {
    check(&["usage", "plans"], |builder| {
        let join = |_: &String, value: &String, plan: Option<&String>| format!("{value}{plan:?}");
        usage(builder).left_join_table(&plans(builder), join).to("out");
    });
}

#[test]
fn table_updates_before_a_join() {
    check(&["usage", "plans"], |builder| {
        let latest = builder.table::<String, String>("usage");
        let joined = latest.join(&plans(builder), |_, value, plan| format!("{value}{plan}"));
        joined.to_stream().to("out");
    });
}

#[test]
fn final_windows_and_their_lookups() {
    check(&["usage", "plans"], |builder| {
        let hours = usage(builder)
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
        let counts = hours
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts")
            .to_stream();
        let join = |_: &Windowed<String>, count: &Option<i64>, plan: Option<&String>| format!("{count:?}{plan:?}");
        let priced = counts.left_join_table(&plans(builder).latest(), join);
        priced.select_key(|key, _| key.key.clone()).to("out");
    });
}

#[test]
fn sessions_and_their_closing() {
    // Only the cache knows the latest end of a session, which limits a scan to a few time buckets.
    check_with_caches(&[1 << 20], &["usage"], |builder| {
        let sessions = usage(builder)
            .group_by_key()
            .windowed_by(SessionWindows::of(HOUR).grace(Duration::ZERO));
        let counts = sessions.emit_strategy(EmitStrategy::OnWindowClose).count("counts");
        counts.to_stream().select_key(|key, _| key.key.clone()).to("out");
    });
}

#[test]
fn deduplication_by_key() {
    check(&["usage"], |builder| {
        usage(builder).drop_duplicates(HOUR, "ids").to("out");
    });
}

#[test]
fn a_stream_join() {
    check(&["usage", "plans"], |builder| {
        let other = builder.stream::<String, String>("plans");
        let windows = JoinWindows::of(HOUR).grace(Duration::ZERO);
        usage(builder)
            .join(&other, |_, a, b| format!("{a}{b}"), windows)
            .to("out");
    });
}

/// Keeps each key's last value for an hour, and forwards the one before.
#[derive(Default)]
struct Previous(Option<Rc<TtlStore<String, String>>>);

impl Processor<String, String, String, String> for Previous {
    fn init(&mut self, cx: &mut ProcessorContext<'_, String, String>) -> Result<(), BoxError> {
        self.0 = Some(cx.ttl_store("last")?);
        Ok(())
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, String, String>) {
        self.0.as_ref().unwrap().read_ahead(rows, record.key());
        assert!(
            record.value().unwrap() == "1" && record.key() != "k7",
            "a panic changes no result"
        );
    }

    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        let store = self.0.as_ref().unwrap();
        let previous = store.get(cx, record.key)?.map(|row| row.value);
        if record.timestamp_ms < HOUR_MS {
            store.put(cx, record.key, Some(record.value), record)?;
        }
        Ok(cx.forward(record.with_value(&format!("{previous:?}")))?)
    }
}

#[test]
fn a_processor_and_the_expiry_of_its_rows() {
    check(&["usage"], |builder| {
        builder.add_state_store(Stores::ttl::<String, String>("last", HOUR));
        let step = Connect::named("previous").store("last");
        usage(builder).process_with(Previous::default, step).to("out");
    });
}
