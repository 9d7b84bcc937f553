//! Compares the join with a batch join, while the test decides when each message arrives.
//!
//! The rows are in partition 0. The join's partitioners send every message to partition 1, where no row is, and the test
//! copies it to partition 0 later. Only the messages of one foreign key stay in order, as if each had its own partition.
#![allow(clippy::unwrap_used, clippy::indexing_slicing)]

use std::collections::{BTreeMap, VecDeque};

use streams_core::test_driver::{DriverOptions, LogRecord, TopologyTestDriver, broker_of};
use streams_core::topology::Topology;
use streams_core::{Headers, TopicPartition};

use super::tests::{REGISTRATION, RESPONSE, builder_with, model, text};
use crate::{Materialized, ProcessingOrder, StreamsConfig, TableJoined};

/// The topic, key and value of an input record. The keys `k`, `A` and `B` are in partition 0.
type Input = (&'static str, &'static str, Option<&'static str>);

const fn left(value: &'static str) -> Input {
    ("L", "k", Some(value))
}

const DELETE_LEFT: Input = ("L", "k", None);
const DELETE_A: Input = ("R", "A", None);
/// A row with a result.
const JOINED: [Input; 2] = [("R", "A", Some("r")), left("A|1")];

#[derive(Clone, Copy, Debug)]
struct Setup {
    left_join: bool,
    cache_bytes: usize,
    #[allow(dead_code, reason = "shown when a test fails")]
    order: ProcessingOrder,
}

/// Returns every setup with its topology.
fn setups() -> Vec<(Setup, Topology)> {
    let mut setups = Vec::new();
    for (left_join, cache_bytes) in [(false, 0), (false, 1 << 20), (true, 0), (true, 1 << 20)] {
        for order in [ProcessingOrder::Arrival, ProcessingOrder::EventTime] {
            let joined = TableJoined::named("fk")
                .partitioned_by(|_, _, _| Some(1))
                .other_partitioned_by(|_, _, _| Some(1));
            let config = StreamsConfig::new("app", "unused:9092").processing_order(order);
            let mut topology = builder_with(left_join, joined, Materialized::named("joined"))
                .build()
                .unwrap();
            topology.assume_copartitioned("L").assume_copartitioned("R");
            let setup = Setup {
                left_join,
                cache_bytes,
                order,
            };
            setups.push((setup, topology.with_time_settings(&config)));
        }
    }
    setups
}

/// The records that wait for a task, by topic and foreign key.
type Queues = BTreeMap<(&'static str, Vec<u8>), VecDeque<LogRecord>>;

struct Run {
    setup: Setup,
    driver: TopologyTestDriver,
    queues: Queues,
    /// The records for the left task's next commit. With a cache, it sees updates that it has not forwarded yet.
    batch: Vec<(&'static str, LogRecord)>,
    tables: BTreeMap<&'static str, BTreeMap<String, String>>,
    time_ms: i64,
    steps: Vec<String>,
}

impl Run {
    fn new(setup: Setup, topology: &Topology) -> Self {
        let mut options = DriverOptions {
            partitions: BTreeMap::from([("L".to_owned(), 2), ("R".to_owned(), 2)]),
            commit_each: false,
            ..DriverOptions::default()
        };
        options.settings.cache_bytes = setup.cache_bytes;
        options.settings.commit_adaptive = false;
        options.settings.commit_interval_ms = 60_000;
        Run {
            setup,
            driver: TopologyTestDriver::new(topology, options).unwrap(),
            queues: Queues::new(),
            batch: Vec::new(),
            tables: BTreeMap::from([("L", BTreeMap::new()), ("R", BTreeMap::new())]),
            time_ms: 0,
            steps: Vec::new(),
        }
    }

    fn add(&mut self, inputs: &[Input]) {
        for &(topic, key, value) in inputs {
            let table = self.tables.get_mut(topic).unwrap();
            match value {
                Some(value) => table.insert(key.to_owned(), value.to_owned()),
                None => table.remove(key),
            };
            let record = LogRecord {
                offset: 0,
                timestamp_ms: 0,
                key: Some(key.into()),
                value: value.map(Into::into),
                headers: Headers::default(),
            };
            self.queues.entry((topic, Vec::new())).or_default().push_back(record);
        }
    }

    /// Processes all records, and compares the result with a batch join. `choose` returns a number below its argument.
    fn check(&mut self, restarts: bool, choose: &mut dyn FnMut(usize) -> usize) {
        self.drain(restarts, choose);
        let result = self.records("app-joined-changelog", 0).pop().and_then(|row| row.value);
        let expected = model(&self.tables["L"], &self.tables["R"], self.setup.left_join).remove("k");
        assert_eq!(result.map(text), expected, "{:?}: {:#?}", self.setup, self.steps);
    }

    fn drain(&mut self, restarts: bool, choose: &mut dyn FnMut(usize) -> usize) {
        let merges = self.setup.cache_bytes > 0;
        loop {
            self.queues.retain(|_, queue| !queue.is_empty());
            let choices = self.queues.len() + usize::from(!self.batch.is_empty());
            if choices == 0 {
                return;
            }
            let next = self.queues.iter_mut().nth(choose(choices));
            match next.map(|((topic, _), queue)| (*topic, queue.pop_front().unwrap())) {
                Some((topic @ ("R" | REGISTRATION), record)) => self.process(vec![(topic, record)], RESPONSE),
                Some(record) if merges => self.batch.push(record),
                Some(record) => self.process(vec![record], REGISTRATION),
                None => {
                    let batch = std::mem::take(&mut self.batch);
                    self.process(batch, REGISTRATION);
                }
            }
            if restarts && choose(4) == 0 {
                self.steps.push("restart".to_owned());
                self.driver.restart().unwrap();
            }
        }
    }

    /// Passes records to one side, and queues the messages that it writes to `output`.
    fn process(&mut self, records: Vec<(&'static str, LogRecord)>, output: &'static str) {
        let from = self.records(output, 1).len();
        let piped = self.driver.with_backlog(|driver| {
            records.iter().try_for_each(|(topic, record)| {
                let (key, value) = (record.key.as_deref(), record.value.as_deref());
                let shown = value.filter(|_| topic.len() == 1).map(|value| text(value.to_vec()));
                self.steps
                    .push(format!("{topic} {} {shown:?}", text(key.unwrap_or_default().to_vec())));
                self.time_ms += 1;
                driver.pipe(topic, key, value, self.time_ms, &record.headers)
            })
        });
        piped.unwrap();
        self.steps.push("commit".to_owned());
        for record in self.records(output, 1).split_off(from) {
            let foreign_key = match output {
                RESPONSE => records[0].1.key.clone(),
                _ => record.key.clone(),
            };
            let queue = self.queues.entry((output, foreign_key.unwrap_or_default()));
            queue.or_default().push_back(record);
        }
    }

    fn records(&self, topic: &str, partition: i32) -> Vec<LogRecord> {
        let log = broker_of(&self.driver).log(&TopicPartition::new(topic, partition));
        log.map_or_else(Vec::new, |log| log.read_committed(0, usize::MAX).0)
    }
}

/// Checks every order in which the two sides can process `inputs` and the messages between them.
fn check_every_order(setup: Setup, topology: &Topology, inputs: &[Input]) {
    // The choices of the last run, each with the number of alternatives.
    let mut path: Vec<(usize, usize)> = Vec::new();
    loop {
        let (mut run, mut depth) = (Run::new(setup, topology), 0);
        run.add(&JOINED);
        run.drain(false, &mut |_| 0);
        run.add(inputs);
        run.check(false, &mut |choices| {
            if depth == path.len() {
                path.push((0, choices));
            }
            depth += 1;
            path[depth - 1].0
        });
        while path.pop_if(|(choice, choices)| *choice + 1 == *choices).is_some() {}
        let Some((choice, _)) = path.last_mut() else { return };
        *choice += 1;
    }
}

fn check_inner_join(inputs: &[Input]) {
    let (setup, topology) = setups().swap_remove(1);
    check_every_order(setup, &topology, inputs);
}

#[test]
fn right_delete_then_left_update() {
    check_inner_join(&[DELETE_A, left("A|2")]);
}

#[test]
fn two_updates_to_a_missing_foreign_key() {
    check_inner_join(&[left("B|1"), left("B|2")]);
}

#[test]
fn delete_then_insert_with_a_missing_foreign_key() {
    check_inner_join(&[DELETE_LEFT, left("B|1")]);
}

#[test]
fn two_updates_without_a_foreign_key() {
    check_inner_join(&[left("|1"), left("|2")]);
}

/// Processes the next record of each of these queues, if it has one.
fn follow(run: &mut Run, script: &[(&'static str, &str)]) {
    for &(topic, foreign_key) in script {
        let queue = run.queues.get_mut(&(topic, foreign_key.into()));
        let Some(record) = queue.and_then(VecDeque::pop_front) else {
            continue;
        };
        let output = if matches!(topic, "R" | REGISTRATION) {
            RESPONSE
        } else {
            REGISTRATION
        };
        run.process(vec![(topic, record)], output);
    }
}

#[test]
fn a_late_response_to_an_earlier_row_with_the_same_value() {
    for (setup, topology) in setups() {
        let mut run = Run::new(setup, &topology);
        run.add(&[JOINED[0], left("A|1"), left("B|1"), DELETE_LEFT, left("A|1"), DELETE_A]);
        let (input, to_a, to_b) = (("L", ""), (REGISTRATION, "A"), (REGISTRATION, "B"));
        // Everything that B's partition sends arrives before A's first response.
        follow(&mut run, &[("R", ""), input, input, input, to_b, to_b, to_b]);
        follow(
            &mut run,
            &[(RESPONSE, "B"), (RESPONSE, "B"), input, to_a, to_a, ("R", ""), to_a],
        );
        run.check(false, &mut |_| 0);
    }
}

#[test]
fn random_inputs_orders_and_restarts() {
    let rows = ["A|1", "A|2", "B|1", "B|2", "|1", "|2"].map(left);
    let others = [DELETE_LEFT, DELETE_LEFT, left("A|1"), DELETE_A, ("R", "B", None)];
    let inputs = [&rows[..], &others, &[("R", "A", Some("s")), ("R", "B", Some("t"))]].concat();
    let seeds = std::env::var("FOREIGN_KEY_SEEDS").map_or(10, |seeds| seeds.parse().unwrap());
    for (setup, topology) in setups() {
        for seed in 0..seeds {
            let (mut random, mut run) = (fastrand::Rng::with_seed(seed), Run::new(setup, &topology));
            run.add(&JOINED);
            for _ in 0..6 {
                for _ in 0..random.usize(2..8) {
                    run.add(&[inputs[random.usize(..inputs.len())]]);
                }
                // A skewed choice lets one queue fall far behind.
                let (restarts, is_skewed, slow) = (random.bool(), random.bool(), random.usize(..6));
                run.check(restarts, &mut |choices| match random.usize(..choices) {
                    choice if is_skewed && choice == slow % choices => random.usize(..choices),
                    choice => choice,
                });
            }
        }
    }
}
