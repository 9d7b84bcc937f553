//! One application with its own topics, which stays running while it is given one backlog after another.

mod brief;

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use benches::raw::{Input, LIMIT_MS, settings};
use streams_core::TopicPartition;
use streams_core::codec::{CommitMetadata, offset_copy};
use streams_core::fetch::Fetched;
use streams_core::kafka::admin::{Isolation, OffsetSpec};
use streams_core::kafka::consumer::BatchConsumer;

use crate::bench::{Bench, Program, remove_directory};
use crate::digest::{Digest, Output};
use crate::input::{Generator, Shape, Source, Writer};
use crate::process::{PATIENCE, Process, Usage, finish};
use crate::suites;

/// A program, its settings and its input.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) name: &'static str,
    pub(crate) program: Program,
    pub(crate) mode: &'static str,
    pub(crate) shape: Shape,
    pub(crate) threads: u32,
    /// Whether this library can create the topic for the copy of its offsets. Otherwise it warns and runs without.
    pub(crate) copies_offsets: bool,
    /// Streams settings, as `key=value`.
    pub(crate) settings: Vec<String>,
    /// Environment variables of the peers; see `tests/peers/README.md`.
    pub(crate) variables: Vec<(&'static str, String)>,
}

/// The cost of one backlog.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Measurement {
    /// `None` if the program shared the cores with another.
    pub(crate) records_per_s: Option<f64>,
    /// CPU time per input record, without a JVM's compiler threads.
    pub(crate) cpu_us: f64,
    pub(crate) compiler_us: f64,
    pub(crate) broker_us: f64,
}

impl Measurement {
    pub(crate) fn between(first: &Sample, last: &Sample, records: u64) -> Self {
        let per_record = |of: fn(&Sample) -> f64| (of(last) - of(first)) * 1e6 / records as f64;
        Measurement {
            records_per_s: Some(records as f64 / last.at.duration_since(first.at).as_secs_f64()),
            cpu_us: per_record(|sample| sample.application.total_s - sample.application.compiling_s),
            compiler_us: per_record(|sample| sample.application.compiling_s),
            broker_us: per_record(|sample| sample.broker.total_s),
        }
    }

    pub(crate) fn rate(&self) -> Result<f64> {
        self.records_per_s.context("this suite needs a rate; omit --together")
    }
}

/// A number of records, and the bytes of their keys, values and headers before compression.
#[derive(Default)]
pub(crate) struct Volume {
    pub(crate) records: usize,
    pub(crate) bytes: usize,
}

#[derive(Clone, Copy)]
pub(crate) struct Sample {
    at: Instant,
    /// The sum of the watched offsets.
    progress: i64,
    application: Usage,
    broker: Usage,
}

/// The partitions whose committed offsets, and those whose end offsets, show an application's progress.
#[derive(Default)]
struct Watched {
    consumed: Vec<TopicPartition>,
    written: Vec<TopicPartition>,
}

pub(crate) struct Run<'a> {
    bench: &'a Bench,
    pub(crate) entry: &'a Entry,
    pub(crate) id: String,
    pub(crate) output: String,
    pub(crate) state: PathBuf,
    pub(crate) generator: Generator,
    pub(crate) writer: Writer,
    offsets: BatchConsumer,
    process: Option<Process>,
}

impl<'a> Run<'a> {
    /// Creates the topics and writes the table, if there is one.
    pub(crate) fn new(bench: &'a Bench, entry: &'a Entry) -> Result<Self> {
        let mut id = bench.application_id(entry.mode);
        if !entry.copies_offsets {
            // Brokers reject a new topic whose name differs from another's only in `_` for `.`.
            bench.create_topic(&offset_copy::topic_name(&id.replace('-', ".")), 1, &[])?;
            id = id.replace('-', "_");
        }
        let stamped = [("message.timestamp.type", "LogAppendTime")];
        let of_inputs: &[_] = if entry.shape.source == Source::Live {
            &stamped
        } else {
            &[]
        };
        let (generator, output) = (Generator::new(entry.shape, &id, bench.start_ms), format!("{id}.out"));
        bench.create_topic(&generator.input, entry.shape.partitions, of_inputs)?;
        bench.create_topic(&output, entry.shape.partitions, &[])?;
        bench.create_topic(&generator.second, suites::PARTITIONS, of_inputs)?;
        let mut writer = Writer::new(&id, entry.shape.partitions)?;
        writer.transaction(|writer| generator.prepare(writer))?;
        // A read-committed request would wait for pending offsets.
        let own = [("group.id", id.as_str()), ("isolation.level", "read_uncommitted")];
        Ok(Run {
            offsets: BatchConsumer::new(settings("CONSUMER", &own))?,
            state: bench.work.join("state").join(&id),
            process: None,
            bench,
            entry,
            id,
            output,
            generator,
            writer,
        })
    }

    /// Starts the application. A process that still runs is killed with SIGKILL first.
    pub(crate) fn start(&mut self) -> Result<&mut Process> {
        self.process = None;
        let process = self.start_in(&self.state, &[])?;
        Ok(self.process.insert(process))
    }

    /// Starts an instance with this state directory and these additional variables. Its log is next to the directory.
    pub(crate) fn start_in(&self, state: &Path, variables: &[(&str, &str)]) -> Result<Process> {
        let mut command = self.command(state)?;
        Process::start(command.envs(variables.iter().copied()), &state.with_extension("log"))
    }

    /// Returns the command of an instance with this state directory.
    pub(crate) fn command(&self, state: &Path) -> Result<std::process::Command> {
        let (entry, input) = (self.entry, &self.generator);
        let mut command = self.bench.command(&entry.program, entry.mode)?;
        command.args(["run", entry.mode, &self.id, &input.input, &self.output]);
        command.arg(entry.threads.to_string()).arg(&input.second);
        command.env("STATE_DIR", state).env("EXTRA", entry.settings.join(","));
        command.envs(entry.variables.clone());
        Ok(command)
    }

    pub(crate) fn progress(&self, message: &str) {
        let seconds = self.bench.started.elapsed().as_secs();
        eprintln!("[{seconds:4} s] {}, {}: {message}", self.id, self.entry.name);
    }

    /// Returns the changelog of a store, and keeps the broker from compacting it during a measurement.
    pub(crate) fn uncleaned_changelog(&self, store: &str) -> Result<String> {
        let topic = format!("{}-{store}-changelog", self.id);
        let never = [("min.cleanable.dirty.ratio".to_owned(), "1".to_owned())];
        self.bench.admin.set_configs(&topic, &never, LIMIT_MS)?;
        Ok(topic)
    }

    pub(crate) fn process(&mut self) -> Result<&mut Process> {
        self.process.as_mut().context("the application is not running")
    }

    pub(crate) fn stop(&mut self) -> Result<()> {
        self.process.take().map_or(Ok(()), Process::stop)
    }

    pub(crate) fn write(&mut self, records: u64) -> Result<()> {
        self.writer.transaction(|writer| self.generator.next(writer, records))
    }

    /// Gives the application a backlog, and measures from the moment it is visible until it is committed.
    pub(crate) fn measure(&mut self, records: u64) -> Result<Measurement> {
        self.write(records)?;
        self.measure_backlog(records)
    }

    /// Measures a backlog that has just become visible.
    pub(crate) fn measure_backlog(&mut self, records: u64) -> Result<Measurement> {
        let (first, last) = self.drain(records)?;
        Ok(Measurement::between(&first, &last, records))
    }

    /// Returns the time and the CPU times so far.
    pub(crate) fn sample_now(&mut self) -> Result<Sample> {
        self.sample(&Watched::default())
    }

    /// Closes all windows and waits for the results.
    pub(crate) fn close_windows(&mut self, records: u64) -> Result<()> {
        self.writer.transaction(|writer| self.generator.close(writer))?;
        self.wait_until_drained(records)
    }

    /// Waits until the application has committed a backlog of about `records` and is idle.
    pub(crate) fn wait_until_drained(&mut self, records: u64) -> Result<()> {
        self.drain(records).map(drop)
    }

    /// Returns the first sample, and the one in which the work was done.
    fn drain(&mut self, records: u64) -> Result<(Sample, Sample)> {
        let quiet = Duration::from_millis(match self.entry.program {
            // Flink commits once per checkpoint.
            Program::Flink => 1_500,
            _ if self.entry.is_ordered() => 1_000,
            _ => 500,
        });
        let mut watched = self.watched()?;
        let first = self.sample(&watched)?;
        let (mut samples, mut checked) = (vec![first], first);
        loop {
            thread::sleep(Duration::from_millis(20 + watched.consumed.len() as u64 / 10));
            let (now, last) = (self.sample(&watched)?, samples.last().copied().unwrap_or(first));
            if now.progress != last.progress {
                samples.push(now);
                checked = now;
            } else if now.at - checked.at >= quiet {
                let load = (now.application.total_s - checked.application.total_s) / quiet.as_secs_f64();
                (checked, watched) = (now, self.watched()?);
                // Transaction markers and records that wait for a watermark remain.
                let lag = self.ends(&watched.consumed)? - self.committed(&watched.consumed)?;
                if load < 0.3 && lag <= i64::try_from(records / 100 + 8 * watched.consumed.len() as u64)? {
                    let done = now.progress - (now.progress - first.progress) / 500;
                    let done = samples.into_iter().find(|sample| sample.progress >= done);
                    return Ok((first, done.unwrap_or(last)));
                }
                ensure!(now.at - last.at < PATIENCE, "{} is stuck with a lag of {lag}", self.id);
            }
        }
    }

    /// In event-time order, one record that waits for the watermark holds back the committed offset of a repartition
    /// topic, while those after it are processed. Progress then shows in the topics that the application writes.
    fn watched(&self) -> Result<Watched> {
        let (mut watched, generator) = (Watched::default(), &self.generator);
        // Only streams-metering reads the subscriptions, and a global table commits no offsets.
        let ignores_second = self.entry.mode == "metering" && !matches!(self.entry.program, Program::Rust(_))
            || self.entry.mode == "global-join";
        for (name, count) in self.bench.topics(&self.id)? {
            let list = match name.as_str() {
                name if name == offset_copy::topic_name(&self.id) => continue,
                name if name == generator.second && ignores_second => continue,
                name if name == generator.input || name == generator.second => &mut watched.consumed,
                _ if self.entry.is_ordered() => &mut watched.written,
                name if name == self.output || name.ends_with("-changelog") => continue,
                _ => &mut watched.consumed,
            };
            list.extend((0..count).map(|partition| TopicPartition::new(name.as_str(), partition)));
        }
        Ok(watched)
    }

    /// Fails if an application of this library has a copy of its offsets although it should have none, or the reverse.
    pub(crate) fn check_offset_copy(&self) -> Result<()> {
        let has_copy = !self.bench.topics(&offset_copy::topic_name(&self.id))?.is_empty();
        let expected = self.entry.copies_offsets;
        ensure!(
            has_copy == expected,
            "{} has a copy of its offsets: {has_copy}",
            self.id
        );
        Ok(())
    }

    /// Returns the number of records that the tasks have processed out of order, by their commits.
    pub(crate) fn out_of_order_records(&self) -> Result<i64> {
        // A task commits its count with each input, and each task of metering reads exactly one of these topics.
        let mut topics = self.bench.topics(&self.id)?;
        topics.retain(|(name, _)| *name == self.generator.input || name.ends_with("-repartition"));
        let of_topic = |(name, count): (String, i32)| (0..count).map(move |at| TopicPartition::new(&*name, at));
        let partitions = Vec::from_iter(topics.into_iter().flat_map(of_topic));
        let mut count = 0;
        for (at, committed) in self.offsets.committed(&partitions, LIMIT_MS)? {
            let progress = committed.and_then(|it| CommitMetadata::decode(&it.metadata).ok()?.progress());
            count += progress
                .with_context(|| format!("{at} has no committed progress"))?
                .out_of_order;
        }
        Ok(count)
    }

    fn committed(&self, partitions: &[TopicPartition]) -> Result<i64> {
        if partitions.is_empty() {
            return Ok(0);
        }
        let offsets = self.offsets.committed(partitions, LIMIT_MS)?;
        Ok(offsets.iter().flat_map(|(_, at)| at).map(|at| at.offset).sum())
    }

    fn ends(&self, partitions: &[TopicPartition]) -> Result<i64> {
        if partitions.is_empty() {
            return Ok(0);
        }
        let admin = &self.bench.admin;
        let ends = admin.list_offsets(partitions, OffsetSpec::Latest, Isolation::ReadUncommitted, LIMIT_MS)?;
        Ok(ends.iter().map(|(_, end)| end.offset).sum())
    }

    fn sample(&mut self, watched: &Watched) -> Result<Sample> {
        self.process()?.check_alive()?;
        Ok(Sample {
            progress: self.committed(&watched.consumed)? + self.ends(&watched.written)?,
            at: Instant::now(),
            application: self.process()?.usage()?,
            broker: self.bench.broker.usage()?,
        })
    }

    /// Kills the application with SIGKILL in the middle of a transaction and starts it again at once. Returns the time
    /// from the kill until a read-committed consumer receives a record that the new process wrote.
    pub(crate) fn recover(&mut self, records: u64) -> Result<Duration> {
        let mut reader = Input::open_to_the_last(&self.output, "recovery")?;
        let output = reader.topic_partitions();
        let before = self.ends(&output)?;
        self.write(records)?;
        let started = Instant::now();
        while self.ends(&output)? == before {
            ensure!(started.elapsed() < PATIENCE, "{} writes nothing", self.id);
            thread::sleep(Duration::from_millis(5));
        }
        self.process = None;
        let killed = Instant::now();
        reader.skip_to_the_last()?;
        self.start()?;
        let mut fetched = Vec::new();
        while !fetched.iter().any(|element| matches!(element, Fetched::Records(_))) {
            ensure!(killed.elapsed() < PATIENCE, "{} has not recovered", self.id);
            reader.consumer.fetch(1, 50, &mut fetched)?;
        }
        let took = killed.elapsed();
        self.process()?.wait_until_running()?;
        self.wait_until_drained(records)?;
        Ok(took)
    }

    pub(crate) fn digest(&self, output: Output) -> Result<Digest> {
        Digest::read(&self.output, output).with_context(|| format!("cannot read {}", self.output))
    }

    /// Returns everything that the application has committed to its changelogs.
    pub(crate) fn changelog_volume(&self) -> Result<Volume> {
        let (mut volume, admin) = (Volume::default(), &self.bench.admin);
        let size = |bytes: Option<&[u8]>| bytes.map_or(0, <[u8]>::len);
        for (topic, _) in self.bench.topics(&self.id)? {
            if !topic.ends_with("-changelog") {
                continue;
            }
            let mut log = Input::open_to_the_last(&topic, "volume")?;
            log.read_to_end(|batch| {
                for record in batch.iter() {
                    let headers = record.headers.map(|(name, value)| name.len() + size(value));
                    volume.records += 1;
                    volume.bytes += size(record.key) + size(record.value) + headers.sum::<usize>();
                }
            })?;
            let partitions = log.topic_partitions();
            let starts = admin.list_offsets(&partitions, OffsetSpec::Earliest, Isolation::ReadUncommitted, LIMIT_MS)?;
            let is_complete = starts.iter().all(|(_, start)| start.offset == 0);
            ensure!(is_complete, "{topic} was purged; use a smaller --scale");
        }
        Ok(volume)
    }

    /// Returns the disk space of the state directory in bytes.
    pub(crate) fn disk_bytes(&self) -> u64 {
        disk_bytes(&self.state)
    }
}

impl Drop for Run<'_> {
    fn drop(&mut self) {
        self.process = None;
        let topics = self.bench.topics(&self.id).unwrap_or_default();
        let names: Vec<_> = topics.iter().map(|(name, _)| name.as_str()).collect();
        let _ = self.bench.admin.delete_topics(&names, LIMIT_MS);
        let _ = remove_directory(&self.state);
    }
}

/// Ignores files that disappear during the walk, as RocksDB's do.
fn disk_bytes(path: &Path) -> u64 {
    let children = fs::read_dir(path).into_iter().flatten().flatten();
    let own = path.metadata().map_or(0, |file| file.blocks() * 512);
    own + children.map(|entry| disk_bytes(&entry.path())).sum::<u64>()
}

/// Times bounded runs over 1,000,000 records.
pub(crate) fn backfill(bench: &Bench) -> Result<()> {
    let entry = suites::rust(bench, "backfill", suites::USAGE).in_arrival_order();
    for _ in 0..bench.options.rounds {
        let mut run = Run::new(bench, &entry)?;
        run.write(bench.options.scaled(1_000_000))?;
        let mut peer = Command::new(bench.program("peer"));
        peer.args(["backfill", &run.id, &run.generator.input, &run.output]);
        finish(peer.env("STATE_DIR", &run.state))?;
    }
    Ok(())
}
