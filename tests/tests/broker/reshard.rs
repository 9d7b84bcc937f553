//! An application that is resharded midway through its input produces the same results as one that is not.

#[path = "reshard/own.rs"]
mod own;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::ops::Range;
use std::sync::LazyLock;
use std::time::UNIX_EPOCH;

use rdkafka::admin::{AdminOptions, NewPartitions};
use streams_core::kafka::reshard::{Reshard, ReshardBlocker, ReshardError};
use streams_core::murmur2::partition_for_key;
use streams_dsl::{
    Connect, DuplicatesWithin, EmitStrategy, Grouped, HOUR, JoinWindows, Joined, KStream, KafkaStreams, Materialized,
    RunUntil, SECOND, SessionWindows, SlidingWindows, Stores, StreamsBuilder, StreamsConfig, Suppressed, TimeWindows,
    Topology,
};
use streams_testkit::{NewRecord, latest_by_key, wait_until};
use streams_tests::local::{LIMIT, count_text, stop, wait_running};
use streams_tests::{broker, topic, unique};
use tempfile::TempDir;

use crate::cases::{admin, wait};
use own::{ByBoth, OwnStores};

const KEYS: i64 = 30;
/// Late enough to close every window.
const LAST_ROUND: i64 = 100;

/// A full hour, not long ago: brokers delete windows and compact versions by event time.
static BEGIN_MS: LazyLock<i64> =
    LazyLock::new(|| (UNIX_EPOCH.elapsed().unwrap().as_secs() / 3_600 - 1) as i64 * 3_600_000);

fn topics<const N: usize>(partitions: i32) -> [String; N] {
    [(); N].map(|()| topic("reshard", partitions))
}

pub(crate) fn grow(topic: &str, partitions: i32) {
    let more = NewPartitions::new(topic, partitions.try_into().unwrap());
    wait(admin().create_partitions([&more], &AdminOptions::new())).unwrap();
    let are_there = || {
        broker()
            .topics()
            .end_offsets(topic)
            .is_ok_and(|ends| ends.contains_key(&(partitions - 1)))
    };
    wait_until("the new partitions", LIMIT, || Ok(are_there())).unwrap();
}

struct App {
    id: String,
    topology: Topology,
    state: TempDir,
}

impl App {
    fn new(topology: Topology) -> Self {
        let (id, state) = (unique("reshard"), TempDir::new().unwrap());
        App { id, topology, state }
    }

    fn config(&self) -> StreamsConfig {
        StreamsConfig::new(&self.id, broker().bootstrap()).state_dir(self.state.path())
    }

    fn streams(&self) -> KafkaStreams {
        KafkaStreams::new(self.topology.clone(), self.config()).unwrap()
    }

    fn catch_up(&self) {
        self.streams().run_until(RunUntil::now()).unwrap();
    }

    /// `streams reshard` of the binary of `next`.
    fn assert_reshard(&self, next: &App, options: &str, exit_code: u8, text: &str) {
        let line = format!("reshard --as {} {options}", next.id);
        let printed = streams_cli::ask(line.split_whitespace(), Some((&self.config(), &next.topology)));
        let all = printed.out + &printed.err;
        assert!(printed.exit_code == exit_code && all.contains(text), "{line}: {all}");
    }
}

fn write_debug<K: Debug + 'static, V: Debug + 'static>(what: &'static str, stream: &KStream<K, V>, topic: &str) {
    stream
        .map(move |key, value| (format!("{what} {key:?}"), format!("{value:?}")))
        .to(topic);
}

/// Every kind of store. Of `events` each record counts, of `rows` the last of each key.
fn every_store([left, right]: &[String; 2], [events, rows]: &[String; 2]) -> Topology {
    let builder = StreamsBuilder::new();
    let (left, right) = (
        builder.stream::<String, String>(left),
        builder.stream::<String, String>(right),
    );
    let (grouped, on_close) = (left.group_by_key(), EmitStrategy::OnWindowClose);
    let halves = || grouped.windowed_by(TimeWindows::of(30 * SECOND).grace(std::time::Duration::ZERO));
    write_debug(
        "window",
        &halves().emit_strategy(on_close).count("window").to_stream(),
        events,
    );
    let suppressed = halves().count("suppressed").suppress(Suppressed::until_window_closes());
    write_debug("suppressed", &suppressed.to_stream(), events);
    let sessions = grouped
        .windowed_by(SessionWindows::of(15 * SECOND).grace(std::time::Duration::ZERO))
        .emit_strategy(on_close);
    write_debug("session", &sessions.count("session").to_stream(), events);
    let list = |_: &_, values: streams_dsl::WindowValues<'_, String>| Vec::from_iter(values);
    write_debug("lists", &halves().collect(list, "lists"), events);
    write_debug("visits", &sessions.collect(list, "visits"), events);
    let sliding = grouped.windowed_by(SlidingWindows::of(12 * SECOND).grace(5 * SECOND));
    write_debug(
        "sliding",
        &sliding.emit_strategy(on_close).count("sliding").to_stream(),
        events,
    );
    let near = JoinWindows::of(12 * SECOND).grace(std::time::Duration::ZERO);
    write_debug(
        "outer",
        &left.outer_join(&right, |_, left, right| format!("{left:?} {right:?}"), near),
        events,
    );
    let prices = right
        .map_values(|_, value| Some(value.clone()))
        .to_table(Materialized::named("prices").versioned(8 * SECOND));
    let waiting = Joined::named("priced").grace(5 * SECOND);
    write_debug(
        "priced",
        &left.join_table_with(&prices, |_, left, price| format!("{left} {price}"), waiting),
        events,
    );
    write_debug("first", &left.drop_duplicates(HOUR, "first"), events);
    write_debug(
        "ids",
        &left.drop_duplicates_by(
            DuplicatesWithin::of(HOUR).per_partition(),
            |key, value| format!("{value} of {key}"),
            "ids",
        ),
        events,
    );
    builder.add_state_store(
        Stores::key_value::<String, i64>("own").partitioned_by(|row| row.split(|byte| *byte == b'/').next()),
    );
    write_debug("own", &left.process_with(|| ByBoth, Connect::stores(["own"])), events);
    let own = [
        Stores::ttl::<String, i64>("own-ttl", HOUR),
        Stores::lru("own-lru", 1_000),
        Stores::window("own-windows", HOUR, 60 * SECOND).in_memory(),
        Stores::session("own-sessions", HOUR),
        Stores::versioned("own-versions", HOUR),
    ];
    for store in own {
        builder.add_state_store(store.partitioned_by_key());
    }
    let own = Connect::stores(["own-ttl", "own-lru", "own-windows", "own-sessions", "own-versions"]);
    write_debug("others", &left.process_with(|| OwnStores, own), events);
    let threes = grouped.count_windowed(3);
    write_debug("threes", &threes.reduce(|_, value, all| all + value, "threes"), events);
    write_debug("spread", &grouped.spread_over(2).count("spread").to_stream(), rows);

    let by_value = left.group_by_with(|_, value| value.clone(), Grouped::named("by-value"));
    let popularity = by_value.count("popularity");
    // Rows that never change again: only their old subscriptions bring them news.
    let favourites = left
        .drop_duplicates(HOUR, "once")
        .map_values(|_, value| Some(value.clone()))
        .to_table(Materialized::named("favourites"));
    let joined = favourites.join_foreign_key(&popularity, |_, value| Some(value.clone()), |_, _, count| *count);
    write_debug("foreign", &joined.to_stream(), rows);
    builder.build().unwrap()
}

/// Every ten seconds a record of most keys on the left, and of a few on the right.
fn feed([left, right]: &[String; 2], rounds: impl Iterator<Item = i64> + Clone) {
    let all = || rounds.clone().flat_map(|round| (0..KEYS).map(move |key| (round, key)));
    let record = |(round, key), after_ms| {
        NewRecord::new(format!("k{key}"), format!("v{}", (round + key) % 7)).at(*BEGIN_MS
            + 10_000
            + round * 10_000
            + after_ms
            + key)
    };
    let most = all().filter(|(round, key)| *round == LAST_ROUND || (round + key) % 4 != 0);
    broker().produce(left, most.map(|one| record(one, 1_000))).unwrap();
    let few = all().filter(|(round, key)| (round + key) % 5 == 0);
    broker().produce(right, few.map(|one| record(one, 2_000))).unwrap();
}

fn events(topic: &str) -> BTreeMap<(String, String, i64), usize> {
    let mut counted = BTreeMap::new();
    for record in broker().collect(topic).unwrap() {
        *counted
            .entry((record.key_text(), record.value_text(), record.timestamp))
            .or_default() += 1;
    }
    counted
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn reshard_of_every_store_kind_matches_a_fresh_run() {
    let to_the_end = |rounds: Range<i64>| rounds.chain([LAST_ROUND]);
    let (inputs, expected) = (topics(3), topics(1));
    feed(&inputs, to_the_end(0..13));
    App::new(every_store(&inputs, &expected)).catch_up();

    let (inputs, fewer, outputs) = (topics(2), topics(3), topics(1));
    let [two, four, three] = [&inputs, &inputs, &fewer].map(|inputs| App::new(every_store(inputs, &outputs)));
    feed(&inputs, 0..4);
    two.catch_up();
    inputs.iter().for_each(|topic| grow(topic, 4));
    // Producers need not wait for the copy.
    feed(&inputs, 4..9);
    two.assert_reshard(&four, "--apply", 0, "first: 30 records, from 2 to 4 partitions");
    four.catch_up();
    feed(&fewer, to_the_end(9..13));
    let options = format!(
        "--apply --input {}={} --input {}={}",
        inputs[0], fewer[0], inputs[1], fewer[1]
    );
    four.assert_reshard(&three, &options, 0, "ms apart");
    three.catch_up();

    let (found, wanted) = (events(&outputs[0]), events(&expected[0]));
    let differs = |event: &&_| found.get(*event) != wanted.get(*event);
    let differences: Vec<_> = found
        .keys()
        .chain(wanted.keys())
        .filter(differs)
        .map(|event| (event, found.get(event)))
        .collect();
    assert_eq!(differences, []);
    let operators: BTreeSet<_> = wanted.keys().map(|(key, ..)| key.split(' ').next()).collect();
    assert_eq!(operators.len(), 13, "{operators:?}");
    let rows = |topic| latest_by_key(&broker().collect(topic).unwrap());
    assert_eq!(rows(&outputs[1]), rows(&expected[1]));
    assert_eq!(rows(&expected[1]).len() as i64, 2 * KEYS);
}

fn counting(input: &str) -> App {
    let builder = StreamsBuilder::new();
    builder.stream::<String, String>(input).group_by_key().count("counts");
    App::new(builder.build().unwrap())
}

fn one_of_each(topic: &str) {
    broker()
        .produce(topic, (0..KEYS).map(|key| NewRecord::new(format!("k{key}"), "")))
        .unwrap();
}

#[test]
fn reshard_rejects_leftover_records_and_replaces_a_failed_attempt() {
    let ([input], [other]) = (topics(2), topics(3));
    let (old, grown, new) = (counting(&input), counting(&input), counting(&other));
    one_of_each(&input);
    old.catch_up();
    let running = old.streams();
    running.start().unwrap();
    wait_running(&running);
    old.assert_reshard(&grown, "--partitions 4", 2, "has members");
    stop(&running);
    old.assert_reshard(&old, "--apply --replace", 2, "pass a new id with --as");
    old.assert_reshard(&grown, "--partitions 4", 0, "from 2 to 4 partitions");

    // A producer that has not moved yet writes while rows are copied.
    let reshard = Reshard::new(new.topology.clone(), old.config(), &new.id).input(&input, &other);
    let failed = reshard.run(|_| one_of_each(&input)).unwrap_err();
    let unread = ReshardBlocker::Unread {
        topic: input.clone(),
        records: 30,
    };
    assert!(
        matches!(&failed, ReshardError::Obstacles(found) if *found == [unread]),
        "{failed}"
    );
    old.assert_reshard(&grown, "--partitions 4", 1, "its key belongs to partition");
    old.catch_up();
    let failed = reshard.replace().run(|_| {
        one_of_each(&input);
        old.catch_up();
    });
    assert!(matches!(failed, Err(ReshardError::Disturbed(_))), "{failed:?}");

    let apply = format!("--apply --input {input}={other}");
    old.assert_reshard(&new, &apply, 2, "pass --replace to delete them");
    old.assert_reshard(&new, &format!("{apply} --replace"), 0, "Done.");
    one_of_each(&other);
    new.catch_up();
    old.assert_reshard(&new, &format!("{apply} --replace"), 2, "the reshard is complete");
    let changelog = broker().collect(&format!("{}-counts-changelog", new.id)).unwrap();
    let counts: BTreeMap<_, _> = changelog
        .iter()
        .map(|row| (row.key_text(), count_text(row.value.as_deref())))
        .collect();
    assert_eq!(counts.into_values().collect::<Vec<_>>(), ["4"; 30]);
}

#[test]
fn reshard_rejects_rows_from_another_partitioner() {
    let [input] = topics(2);
    let old = counting(&input);
    let elsewhere = NewRecord::new("ann", "").partition(1 - partition_for_key(b"ann", 2));
    broker().produce(&input, [elsewhere]).unwrap();
    old.catch_up();
    old.assert_reshard(
        &counting(&input),
        "--partitions 4",
        1,
        "is not in its murmur2 partition",
    );
}

#[test]
fn dead_letters_and_input_overlap_block_resharding_unless_allowed() {
    let ([input, letters], [other]) = (topics(2), topics(3));
    let (old, new) = (counting(&input), counting(&other));
    let config = old
        .config()
        .property("errors.dead.letter.queue.topic.name", &letters)
        .unwrap();
    let config = config
        .property(
            "deserialization.exception.handler",
            "org.apache.kafka.streams.errors.LogAndContinueExceptionHandler",
        )
        .unwrap();
    let records = [NewRecord::new("ann", [0xff]), NewRecord::new("ann", "")];
    broker()
        .produce(&input, records.map(|record| record.at(*BEGIN_MS + 500)))
        .unwrap();
    broker()
        .produce(&other, [NewRecord::new("ann", "").at(*BEGIN_MS)])
        .unwrap();
    KafkaStreams::new(old.topology, config.clone())
        .unwrap()
        .run_until(RunUntil::now())
        .unwrap();

    let reshard = Reshard::new(new.topology, config, new.id).input(input, &other);
    let overlap = ReshardBlocker::Overlap {
        topic: other,
        behind_ms: 500,
    };
    assert_eq!(
        reshard.preview(None).unwrap().obstacles,
        [overlap, ReshardBlocker::DeadLetters(1)]
    );
    assert_eq!(
        reshard
            .overlap_ms(500)
            .leave_dead_letters()
            .preview(None)
            .unwrap()
            .obstacles,
        []
    );
}
