//! `import`: writes files of history to the input topics, in the order in which the pipeline needs them.

mod cutover;
mod invalid;
mod prepare;

use std::io::Write;
use std::path::PathBuf;
use std::time::UNIX_EPOCH;

use streams_app::internal::{FileReader, Files};
use streams_core::config;
use streams_core::kafka::appender::Appender;
use streams_core::kafka::inspect::{Inspector, ReadFrom, ReadPart, ReadRecord};
use streams_core::kafka::upgrade::Clients;
use streams_core::progress_bar::ProgressBar;
use streams_dsl::{BoxError, Headers, ProcessingOrder, StreamsConfig, TopicPartition, Topology, partition_for_key};
use streams_metering::Time;
use streams_metering::inspect::{CommandOrder, Coverage, FileRecord, ImportMarker, MARKER_KEY, Pipeline, UsageOrder};

pub(crate) use self::cutover::adopt_cutover;
use self::cutover::last_import;
use self::invalid::InvalidLines;
use self::prepare::Prepared;
use crate::issued::scan_records;
use crate::service::{TIMEOUT_MS, now};
use crate::startup::wait_for_transactions;

/// Each record has the digest of its topic's import in this header, followed by a slash and its position.
const HEADER: &str = "metering-import";
const TRANSACTION_BYTES: usize = 4 << 20;

/// Write files of past usage and commands to the input topics, sorted by time, with their cut-over
///
/// Run it before the service goes live, with all files at once. If it is interrupted, repeat it: no record is written twice.
#[derive(Clone, clap::Args)]
#[group(id = "billing-import")]
pub(crate) struct Args {
    /// Files in the format of --events, such as accounts=accounts.jsonl usage=usage.jsonl
    #[arg(value_name = "[TOPIC=]FILE", required = true)]
    files: Vec<PathBuf>,
    /// With TOPIC=FILE: the JSON field that holds the timestamp
    #[arg(long, value_name = "FIELD")]
    time_field: Option<String>,
    /// Name the lines that cannot be billed, and import the rest
    #[arg(long)]
    skip_invalid: bool,
}

struct Import<'a> {
    config: &'a StreamsConfig,
    pipeline: &'a Pipeline,
    inspector: Inspector,
}

impl Args {
    pub(crate) fn run(
        &self,
        (topology, config): (&Topology, &StreamsConfig),
        (pipeline, reader): (&Pipeline, &FileReader),
        out: &mut dyn Write,
    ) -> Result<(), BoxError> {
        let import = Import::new(config, pipeline)?;
        let (mut files, invalid) = (Files::now(), InvalidLines::new(self.skip_invalid));
        let unreadable = invalid.clone();
        files.on_unreadable = Some(Box::new(move |origin, error| unreadable.add(origin, error)));
        reader.read(
            (topology, config),
            &self.files,
            [None, self.time_field.as_deref()],
            &mut files,
        )?;
        let has_usage = files.sizes().any(|(at, _)| *at.topic == *pipeline.topics()[0]);
        let coverage = if has_usage {
            import.coverage()?
        } else {
            Coverage::default()
        };
        let history = prepare::sort(&mut files, pipeline, config, coverage, &invalid)?;
        // These come first, because a withdrawn subscription makes its usage invalid.
        for message in &history.warnings.withdrawn {
            writeln!(out, "withdrawn: {message}")?;
        }
        for message in &history.warnings.ambiguous {
            writeln!(out, "ambiguous: {message}")?;
        }
        let skipped = invalid.check()?;
        if history.topics.is_empty() {
            return Err("no line is valid, so nothing was written; correct the files".into());
        }
        // This ends the open transaction of an interrupted run, so the topics then show what that has written.
        let mut appender = Appender::new(&Clients::new(config, "import")?, "import")?;
        let end = import
            .write_all(&files, &history.topics, &mut appender, out)
            .inspect_err(|_| appender.abort())?;
        if skipped > 0 || !history.warnings.withdrawn.is_empty() {
            let withdrawn = history.warnings.withdrawn.len();
            writeln!(
                out,
                "invalid lines skipped: {skipped}; subscriptions withdrawn: {withdrawn}"
            )?;
        }
        if let pending @ 1.. = invalid.pending() {
            writeln!(out, "events that are billed only if a subscription follows: {pending}")?;
        }
        let (ProcessingOrder::LogTime, Some(ImportMarker::Finished { cutover, .. })) = (config.processing_order, end)
        else {
            return Ok(writeln!(
                out,
                "Start the service. Without log-time order, it needs no cut-over."
            )?);
        };
        match import.stored_cutover()?.filter(|stored| *stored != cutover) {
            Some(stored) => writeln!(
                out,
                "The service goes live at {stored}. To move that, set log.time.cutover={cutover}"
            )?,
            None => writeln!(
                out,
                "Start the service. It needs no setting, because the topics store log.time.cutover={cutover}"
            )?,
        }
        Ok(())
    }
}

impl<'a> Import<'a> {
    fn new(config: &'a StreamsConfig, pipeline: &'a Pipeline) -> Result<Self, BoxError> {
        let inspector = Inspector::new(config)?.within_ms(TIMEOUT_MS);
        for topic in pipeline.topics() {
            inspector.partitions(topic)?;
        }
        let import = Import {
            config,
            pipeline,
            inspector,
        };
        import.check_cutover().map(|()| import)
    }

    /// Returns the subscriptions that the accounts topic already has.
    fn coverage(&self) -> Result<Coverage, BoxError> {
        let mut order = CommandOrder::new(self.pipeline, None);
        scan_records(&self.inspector, self.pipeline.topics()[1], |record| {
            let headers = record.headers.iter().map(|(name, value)| (&**name, value.as_deref()));
            // The service rejects a command that cannot be read.
            let _ = order.note(FileRecord {
                value: record.value.as_deref(),
                headers: &headers.collect(),
                timestamp: Some(Time(record.timestamp_ms)),
            });
            Ok(())
        })?;
        Ok(order.sort().coverage)
    }

    /// Returns the cut-over of a service that has run.
    fn stored_cutover(&self) -> Result<Option<Time>, BoxError> {
        let stored = self
            .inspector
            .stored_cutover()?
            .map(|time| time.duration_since(UNIX_EPOCH));
        Ok(stored.transpose()?.map(|since| Time(since.as_millis() as i64)))
    }

    fn check_cutover(&self) -> Result<(), BoxError> {
        let (id, mut remedy) = (
            &self.config.application_id,
            "import into new topics and a new application",
        );
        let cause = match (
            self.stored_cutover()?,
            config::log_time_cutover_ms(self.config).map(Time),
        ) {
            (Some(Time(0)), _) => format!("{id} has been live since its first start"),
            (Some(stored), _) if stored <= now() => format!("the cut-over of {id} has passed at {stored}"),
            (_, Some(given)) if given <= now() => {
                remedy = "leave out log.time.cutover";
                format!("the cut-over of {id} has passed at {given}")
            }
            _ => return Ok(()),
        };
        Err(format!("{cause}, so these records would not be history; {remedy}").into())
    }

    /// Writes the missing records between two markers, and returns the second. Only log-time order needs the markers.
    fn write_all(
        &self,
        files: &Files,
        topics: &[Prepared<'_>],
        appender: &mut Appender,
        out: &mut dyn Write,
    ) -> Result<Option<ImportMarker>, BoxError> {
        let mut parts = Vec::new();
        for topic in topics {
            parts.push((topic, self.written_before(topic)?));
        }
        let has_new = parts.iter().any(|(topic, written)| *written < topic.records);
        let marker = if self.config.processing_order != ProcessingOrder::LogTime {
            None
        } else if has_new {
            Some(self.mark(ImportMarker::Started, appender)?)
        } else {
            last_import(&self.inspector, self.pipeline)?
        };
        for (topic, written) in parts {
            self.write(files, (topic, written), appender)?;
            let (name, new) = (topic.name, topic.records - written);
            writeln!(out, "{name}: wrote {new} record(s); {written} were already there")?;
        }
        if marker != Some(ImportMarker::Started) {
            return Ok(marker);
        }
        let finished = self.mark(ImportMarker::finished(self.last_written()?), appender)?;
        // A start that follows immediately must see it.
        wait_for_transactions(
            self.config,
            &self.inspector,
            self.pipeline.topics()[1],
            "the end of the import",
        )?;
        Ok(Some(finished))
    }

    /// Commits a marker, and returns it. All markers are in one partition, which keeps their order.
    fn mark(&self, marker: ImportMarker, appender: &mut Appender) -> Result<ImportMarker, BoxError> {
        let (to, value) = (
            TopicPartition::new(self.pipeline.topics()[1], 0),
            serde_json::to_vec(&marker)?,
        );
        appender.push((&to, now().0), [Some(MARKER_KEY.as_bytes()), Some(&value)], [])?;
        appender.send()?;
        appender.commit()?;
        Ok(marker)
    }

    /// Returns how many of a topic's records an earlier run has written. Fails if other usage would make the rest too old.
    fn written_before(&self, topic: &Prepared<'_>) -> Result<u64, BoxError> {
        let (name, prefix) = (topic.name, format!("{}/", topic.digest));
        let (mut found, mut next, mut latest) = (0, 0, None);
        let read = |_,
                    ReadRecord {
                        value,
                        headers,
                        timestamp_ms,
                        ..
                    }| {
            let headers: Headers = headers
                .iter()
                .map(|(name, value)| (&**name, value.as_deref()))
                .collect();
            let own = headers
                .last(HEADER)
                .and_then(|it| str::from_utf8(it.value.as_deref()?).ok());
            if let Some(position) = own.and_then(|text| text.strip_prefix(&prefix)?.parse::<u64>().ok()) {
                (found, next) = (found + 1, next.max(position + 1));
            } else if topic.first_time.is_some() {
                let (value, headers, timestamp) = (value.as_deref(), &headers, Some(Time(timestamp_ms)));
                let place = UsageOrder::new(self.pipeline, now()).place(FileRecord {
                    value,
                    headers,
                    timestamp,
                });
                latest = latest.max(place.ok().and_then(|place| place.time).filter(|time| *time <= now()));
            }
        };
        self.inspector.scan(name, |_, all| all, read)?;
        if found != next {
            let problem = format!("{name} has only {found} of the {next} records that an earlier import has written");
            return Err(
                format!("{problem}; create the topic again with retention.ms=-1, and repeat the import").into(),
            );
        }
        match latest.zip(topic.first_time) {
            Some((latest, first)) if next < topic.records && latest.0 - first.0 >= self.pipeline.horizon_ms() => Err(format!(
                "{name} already has usage of {latest}, so that of {first} would be too old; create the topic again, and import all \
                 files in one call"
            )
            .into()),
            _ => Ok(next),
        }
    }

    /// Writes a topic's records, except the first `written` ones.
    fn write(
        &self,
        files: &Files,
        (topic, written): (&Prepared<'_>, u64),
        appender: &mut Appender,
    ) -> Result<(), BoxError> {
        let (name, mut bar) = (topic.name, ProgressBar::new(&format!("writing {}", topic.name)));
        let (partitions, mut next) = (self.inspector.partitions(name)?, 0);
        files.visit(name, |_, event| {
            let position = next;
            next += 1;
            if position < written {
                return Ok(());
            }
            let partition = partition_for_key(event.key.as_deref().unwrap_or_default(), partitions);
            let id = format!("{}/{position}", topic.digest);
            let headers = event
                .headers
                .iter()
                .map(|header| (&*header.key, header.value.as_deref()));
            let (to, content) = (
                TopicPartition::new(name, partition),
                [&event.key, &event.value].map(Option::as_deref),
            );
            appender.push((&to, now().0), content, headers.chain([(HEADER, Some(id.as_bytes()))]))?;
            if appender.bytes() >= TRANSACTION_BYTES || next == topic.records {
                appender.send()?;
                self.check_cutover()?;
                appender.commit()?;
                bar.set(next, topic.records);
            }
            Ok(())
        })
    }

    /// Returns the timestamp of the last record of the input topics, by the brokers' clock if they set timestamps.
    fn last_written(&self) -> Result<Time, BoxError> {
        let mut end_ms = 0;
        for topic in self.pipeline.topics() {
            let parts = self.inspector.read(&ReadPart {
                topic: topic.to_owned(),
                partitions: Vec::new(),
                from: ReadFrom::Last(10),
                limit: 10,
                // The marker of the last commit may still be on its way.
                uncommitted: true,
            })?;
            let records = parts.iter().flat_map(|part| &part.records);
            end_ms = records.map(|record| record.timestamp_ms).fold(end_ms, i64::max);
        }
        Ok(Time(end_ms))
    }
}

#[cfg(test)]
mod tests {
    /// A later release must recognize the records of an interrupted import.
    #[test]
    fn the_header_keeps_its_name() {
        assert_eq!(super::HEADER, "metering-import");
    }
}
