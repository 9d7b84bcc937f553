//! A redrive delivers a record only to where it was lost, and a replay counts it once.

mod branches;
mod edits;
mod late;
mod released;
mod repeats;
mod replays;
mod rows;

use std::collections::{BTreeMap, BTreeSet};

use streams_core::TopicPartition;
use streams_core::codec::CommitMetadata;
use streams_core::dead_letters::{
    CommittedInput, LetterFilter, LossTally, RedriveDecision, RedriveNotes, RedriveObstacle, RedrivePlanner,
    RedrivenCopy, place_in_generation,
};
use streams_core::test_driver::{Deploy, OnOwed, broker_of, deploy};

use super::*;
use crate::common::pipe;

const SENT: RedriveDecision = RedriveDecision::Send { partition: 0 };

/// Whether the step that fails is fixed.
#[derive(Clone, Copy, PartialEq)]
enum Code {
    Broken,
    Fixed,
}

impl Code {
    /// Fails from 10 units on, unless it is fixed.
    fn check(self, units: i64) -> Result<i64, BoxError> {
        match self == Code::Broken && units >= 10 {
            true => Err("no price".into()),
            false => Ok(units),
        }
    }

    fn price(self, stream: &Stream) -> Stream {
        stream.try_map_values(move |_, units| self.check(*units))
    }
}

/// Returns the copy that a redrive sends for a dead letter, or its decision against that.
pub(super) fn plan(
    driver: &TopologyTestDriver,
    sent: &mut RedriveNotes,
    letter: &FailedRecord,
) -> Result<RedrivenCopy, RedriveDecision> {
    let (broker, mut committed) = (broker_of(driver), BTreeMap::new());
    for at in broker.topic_names().map(|topic| TopicPartition::new(topic, 0)) {
        if let Some((offset, metadata)) = broker.committed(&at) {
            let input = CommittedInput {
                offset: *offset,
                metadata: CommitMetadata::decode(metadata).unwrap(),
                is_at_end: true,
            };
            committed.insert(at, input);
        }
    }
    let mut planner = RedrivePlanner {
        application_id: "app",
        filter: &LetterFilter::default(),
        committed: &committed,
        topics: &BTreeSet::from_iter(broker.topic_names().map(ToString::to_string)),
        sent: sent.clone(),
        tally: &LossTally::default(),
    };
    let copy = planner.plan(letter)?;
    sent.insert(&copy.scope, &place_in_generation(letter), letter.offset);
    Ok(copy)
}

/// An application with dead letters that reads `in`, and the notes of its redrives.
struct Service {
    driver: TopologyTestDriver,
    sent: RedriveNotes,
}

impl Service {
    fn start<R>(build: impl FnOnce(&StreamsBuilder, &Stream) -> R) -> Self {
        Service {
            driver: start(&with_dead_letters(defaults()), |b| drop(build(b, &b.stream("in")))),
            sent: RedriveNotes::default(),
        }
    }

    fn send(&mut self, units: i64, time_ms: i64) {
        pipe(&mut self.driver, "in", "acme", units, time_ms);
    }

    fn deploy<R>(&mut self, build: impl FnOnce(&StreamsBuilder, &Stream) -> R) {
        let topology = built(|b| drop(build(b, &b.stream("in"))));
        let deployed = deploy(&mut self.driver, topology, OnOwed::Refuse).unwrap();
        assert_eq!(deployed, Deploy::Applied(Vec::new()));
    }

    /// Returns the dead letters, and reads the notes that the application has written between them.
    fn letters(&mut self) -> Vec<FailedRecord> {
        let mut letters = Vec::new();
        for record in self.driver.read_all("dead") {
            if !self.sent.read(&record.headers) {
                letters.push(FailedRecord::of(record.key, record.value, record.timestamp_ms, &record.headers).unwrap());
            }
        }
        letters
    }

    fn send_copy(&mut self, letter: &FailedRecord, copy: &RedrivenCopy) {
        let (key, value) = (copy.key.as_deref(), copy.value.as_deref());
        let piped = (self.driver).pipe(&letter.place.topic, key, value, letter.timestamp_ms, &copy.headers);
        piped.unwrap();
    }

    /// Redrives all dead letters, and returns the decisions on those that were not sent before.
    fn redrive(&mut self) -> Vec<RedriveDecision> {
        let mut decisions = Vec::new();
        for letter in self.letters() {
            match plan(&self.driver, &mut self.sent, &letter) {
                Ok(copy) => {
                    self.send_copy(&letter, &copy);
                    decisions.push(SENT);
                }
                Err(RedriveDecision::Sent) => {}
                Err(decision) => decisions.push(decision),
            }
        }
        decisions
    }

    /// Returns the values of a topic other than 0, sorted.
    fn values(&self, topic: &str) -> Vec<i64> {
        let records = crate::common::longs(&self.driver, topic).into_iter();
        let mut values = Vec::from_iter(records.filter_map(|(_, value, _)| value).filter(|value| *value != 0));
        values.sort_unstable();
        values
    }

    /// Processes `in` again from the start, as a reset does a minute later.
    fn replay<R>(&self, build: impl FnOnce(&StreamsBuilder, &Stream) -> R) -> Service {
        let mut options = DriverOptions::of(&with_dead_letters(defaults()));
        options.now_ms = self.driver.now_ms() + MINUTE_MS;
        let mut driver = TopologyTestDriver::new(&built(|b| drop(build(b, &b.stream("in")))), options).unwrap();
        for record in self.driver.read_all("in") {
            let (key, value) = (record.key.as_deref(), record.value.as_deref());
            driver
                .pipe("in", key, value, record.timestamp_ms, &record.headers)
                .unwrap();
        }
        Service {
            driver,
            sent: self.sent.clone(),
        }
    }
}

/// Writes the final sum of each hour to `topic`.
fn bill(stream: &Stream, grace_hours: u32, topic: &str) {
    units(&final_sums(hours(stream, grace_hours), topic)).to(topic);
}
