//! The rates of the peer application under several settings, in many short rounds: a shared machine changes its speed within a
//! minute, by more than the settings differ.
//!
//! ```text
//! contest MODE IN ROUNDS NAME:VARIABLE=VALUE[;VARIABLE=VALUE…]…
//! ```
//! In each round every contender reads all of `IN` as a new application, and their order changes with each round; one round before
//! them is not counted. A rate is that from the third committed offsets to the last, seen from outside: the first commits are
//! slow, and what is processed beside them would be counted without its time. The last lines give each contender as a part of the
//! first. All must leave the same latest value of each key, and a copy as many records as it read, or the contest fails.
//!
//! The variables are `peer`'s, which lies beside this program; `PROGRAM` names another build of it. State lies below `STATE_DIR`.
#![allow(clippy::disallowed_methods, reason = "a benchmark measures time")]

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use anyhow::{Context, Result, bail, ensure};
use benches::machine::Ticks;
use benches::ratios::Ratios;
use benches::raw::{Input, LIMIT_MS, settings};
use streams_core::TopicPartition;
use streams_core::kafka::admin::{AdminClient, TopicSpec};
use streams_core::kafka::consumer::BatchConsumer;

/// Between two looks at the committed offsets.
const LOOK: Duration = Duration::from_millis(20);
/// Commits before the one at which the measurement begins.
const UNMEASURED: usize = 2;
/// How long offsets may stand still.
const STILL: Duration = Duration::from_millis(LIMIT_MS);

struct Contender<'a> {
    name: &'a str,
    variables: Vec<(&'a str, &'a str)>,
    /// Records a second, by round.
    rates: Vec<f64>,
}

impl<'a> Contender<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let (name, variables) = text.split_once(':')?;
        let variables: Option<_> = variables.split(';').map(|pair| pair.split_once('=')).collect();
        Some(Contender {
            name,
            variables: variables?,
            rates: Vec::new(),
        })
    }

    fn program(&self) -> Result<PathBuf> {
        Ok(match self.variables.iter().find(|(name, _)| *name == "PROGRAM") {
            Some((_, program)) => program.into(),
            None => env::current_exe()?.with_file_name("peer"),
        })
    }
}

/// An application that ends with its measurement, however that ends.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

struct Contest<'a> {
    mode: &'a str,
    input: &'a str,
    partitions: i32,
    records: i64,
    admin: AdminClient,
}

fn main() -> Result<()> {
    const USAGE: &str = "usage: contest MODE IN ROUNDS NAME:VARIABLE=VALUE[;VARIABLE=VALUE…]…";
    let args: Vec<String> = env::args().skip(1).collect();
    let [mode, input, rounds, contenders @ ..] = args.as_slice() else {
        bail!(USAGE)
    };
    let contenders: Option<Vec<_>> = contenders.iter().map(|text| Contender::parse(text)).collect();
    let mut contenders = contenders.context(USAGE)?;
    let whole = Input::open(input, "contest")?;
    let contest = Contest {
        mode,
        input,
        partitions: i32::try_from(whole.partitions())?,
        records: whole.ends(),
        admin: AdminClient::new(settings("ADMIN", &[]))?,
    };
    drop(whole);
    let (mut order, mut expected) = ((0..contenders.len()).collect::<Vec<_>>(), None);
    for round in 0..=rounds.parse::<usize>()? {
        for index in &order {
            let contender = contenders.get_mut(*index).context(USAGE)?;
            let id = format!("contest-{}-{}-{round}", std::process::id(), contender.name);
            let (rate, ticks, output) = contest.run(&id, contender)?;
            println!("{mode} round={round} {}: rate={rate:.0}/s {ticks}", contender.name);
            let expected = expected.get_or_insert_with(|| output.clone());
            let records = (mode == "copy").then_some(contest.records);
            output.check(expected, records).context(id)?;
            if round > 0 {
                contender.rates.push(rate);
            }
        }
        order.rotate_left(usize::from(contenders.len() > 1));
    }
    let (first, others) = contenders.split_first().context(USAGE)?;
    for other in others {
        let ratios: Ratios = other.rates.iter().zip(&first.rates).map(|(a, b)| a / b).collect();
        println!("{mode}: {} / {}: {ratios}", other.name, first.name);
    }
    Ok(())
}

impl Contest<'_> {
    /// One application with the id `id`, which is its output topic too. Nothing is left of it but its group.
    fn run(&self, id: &str, contender: &Contender<'_>) -> Result<(f64, Ticks, Output)> {
        let output = TopicSpec {
            name: id.to_owned(),
            partitions: self.partitions,
            replication_factor: 1,
            configs: Vec::new(),
        };
        for (_, made) in self.admin.create_topics(&[output], LIMIT_MS)? {
            made?;
        }
        let state = env::var_os("STATE_DIR")
            .map_or_else(env::temp_dir, PathBuf::from)
            .join(id);
        let mut command = Command::new(contender.program()?);
        command.args(["run", self.mode, id, self.input, id, "1"]);
        command.env("STATE_DIR", &state).envs(contender.variables.clone());
        let (rate, ticks) = self.watch(id, Running(command.stdout(Stdio::null()).spawn()?))?;
        let output = Output::read(id)?;
        let topics = self.admin.list_topics(LIMIT_MS)?;
        let own = topics.iter().map(|(name, _)| name.as_str());
        let own: Vec<_> = own.filter(|name| name.starts_with(id)).collect();
        for (_, deleted) in self.admin.delete_topics(&own, LIMIT_MS)? {
            deleted?;
        }
        fs::remove_dir_all(&state)?;
        Ok((rate, ticks, output))
    }

    /// Until the whole input is committed.
    #[allow(clippy::cast_precision_loss, reason = "a number of records")]
    fn watch(&self, id: &str, mut application: Running) -> Result<(f64, Ticks)> {
        // Else the answer would wait for offsets that are pending.
        let own = [("group.id", id), ("isolation.level", "read_uncommitted")];
        let group = BatchConsumer::new(settings("CONSUMER", &own))?;
        let partition = |number| TopicPartition::new(self.input, number);
        let all: Vec<_> = (0..self.partitions).map(partition).collect();
        let (mut commits, mut last) = (Vec::new(), (0, Instant::now()));
        loop {
            let offsets = group.committed(&all, LIMIT_MS)?;
            let done: i64 = offsets.iter().flat_map(|(_, at)| at).map(|at| at.offset).sum();
            if done > last.0 {
                last = (done, Instant::now());
                if done >= self.records {
                    let (before, began, ticks) = *commits.get(UNMEASURED).context("the input is too short")?;
                    let rate = (done - before) as f64 / last.1.duration_since(began).as_secs_f64();
                    return Ok((rate, Ticks::now().since(ticks)));
                }
                commits.push((done, last.1, Ticks::now()));
            }
            ensure!(application.0.try_wait()?.is_none(), "{id} has ended by itself");
            ensure!(last.1.elapsed() < STILL, "{id} stands at {done} of {}", self.records);
            thread::sleep(LOOK);
        }
    }
}

/// What a topic holds for a reader of committed records.
#[derive(Clone, Debug, Default)]
struct Output {
    /// The latest value of each key.
    latest: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    records: i64,
}

impl Output {
    /// Once no transaction is open.
    fn read(topic: &str) -> Result<Self> {
        let mut output = Output::default();
        Input::open_to_the_last(topic, "contest")?.read_to_end(|batch| {
            for record in batch.iter() {
                output.add(record.key.unwrap_or_default(), record.value);
            }
        })?;
        Ok(output)
    }

    fn add(&mut self, key: &[u8], value: Option<&[u8]>) {
        self.records += 1;
        let value = value.map(<[u8]>::to_vec);
        match self.latest.get_mut(key) {
            Some(known) => *known = value,
            None => drop(self.latest.insert(key.to_vec(), value)),
        }
    }

    /// A run must end as the first did; with `records` records, where that does not depend on when it commits.
    fn check(&self, first: &Output, records: Option<i64>) -> Result<()> {
        ensure!(self.records > 0, "nothing was written");
        if let Some(records) = records {
            ensure!(
                self.records == records,
                "{} records were made of {records}",
                self.records
            );
        }
        ensure!(self.latest == first.latest, "the output differs from the first");
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Output;

    fn output(records: &[(&str, &str)]) -> Output {
        let mut output = Output::default();
        for (key, value) in records {
            output.add(key.as_bytes(), Some(value.as_bytes()));
        }
        output
    }

    #[test]
    fn a_run_that_loses_doubles_or_changes_something_has_no_rate() {
        let first = output(&[("a", "1"), ("b", "1"), ("a", "2")]);
        let fewer_updates = output(&[("b", "1"), ("a", "2")]);
        assert!(first.check(&first, Some(3)).is_ok() && fewer_updates.check(&first, None).is_ok());
        assert!(fewer_updates.check(&first, Some(3)).is_err());
        let doubled = output(&[("a", "1"), ("b", "1"), ("b", "1"), ("a", "2")]);
        assert!(doubled.check(&first, Some(3)).is_err());
        assert!(
            output(&[("a", "2"), ("b", "1"), ("a", "1")])
                .check(&first, None)
                .is_err()
        );
        assert!(output(&[]).check(&output(&[]), None).is_err());
    }
}
