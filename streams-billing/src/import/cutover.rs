//! Finds the cut-over of an import in the input topics, for a service that has not stored one yet.

use std::time::{Duration, UNIX_EPOCH};

use streams_app::{AppError, Exit};
use streams_core::config;
use streams_core::kafka::inspect::{InspectError, Inspector, ReadFrom, ReadPart, ReadRecord};
use streams_dsl::{BoxError, Headers, ProcessingOrder, StreamsConfig};
use streams_metering::Time;
use streams_metering::inspect::{CommandOrder, FileRecord, ImportMarker, Pipeline, UsageOrder};

use super::HEADER;
use crate::issued::scan_records;

fn is_imported(record: &ReadRecord) -> bool {
    record.headers.iter().any(|(name, _)| name == HEADER)
}

/// Returns how far the last import has come, or `None` if the inputs have none.
pub(super) fn last_import(inspector: &Inspector, pipeline: &Pipeline) -> Result<Option<ImportMarker>, BoxError> {
    let [usage, accounts] = pipeline.topics();
    let (mut last, mut latest, mut has_headers) = (None, None, false);
    scan_records(inspector, accounts, |record| {
        let (value, mut is_history) = (record.value.as_deref().unwrap_or_default(), is_imported(&record));
        has_headers |= is_history;
        if ImportMarker::is_marker(value) {
            let unknown = || format!("{accounts} has an import in an unknown format; run the release that wrote it");
            last = Some(ImportMarker::parse(value).ok_or_else(unknown)?);
            is_history = last == Some(ImportMarker::Started);
        }
        if is_history {
            latest = latest.max(Some(Time(record.timestamp_ms)));
        }
        Ok(())
    })?;
    match last {
        Some(ImportMarker::Started) => return Ok(last),
        Some(ImportMarker::Finished { last_written, .. }) if latest <= Some(last_written) => return Ok(last),
        None if latest.is_none() && !starts_with_import(inspector, usage)? => return Ok(None),
        // An earlier release has imported them, or a copy has given them new timestamps.
        _ => {}
    }
    scan_records(inspector, usage, |record| {
        if is_imported(&record) {
            has_headers = true;
            latest = latest.max(Some(Time(record.timestamp_ms)));
        }
        Ok(())
    })?;
    if !has_headers && let Some(ImportMarker::Finished { last_written, .. }) = last {
        latest = latest.max(last_copied(inspector, pipeline, last_written)?);
    }
    Ok(latest.map(ImportMarker::finished))
}

/// Returns the last timestamp of the records whose values state a time up to `end`. A copy with new timestamps and without
/// headers has no other sign of history.
fn last_copied(inspector: &Inspector, pipeline: &Pipeline, end: Time) -> Result<Option<Time>, BoxError> {
    let ([usage, accounts], mut latest) = (pipeline.topics(), None);
    let mut note = |record: &ReadRecord, stated: Option<Time>| {
        if stated.is_some_and(|time| time <= end) {
            latest = latest.max(Some(Time(record.timestamp_ms)));
        }
    };
    scan_records(inspector, accounts, |record| {
        note(&record, record.value.as_deref().and_then(CommandOrder::stated_time));
        Ok(())
    })?;
    scan_records(inspector, usage, |record| {
        let place = UsageOrder::new(pipeline, end).place(FileRecord {
            value: record.value.as_deref(),
            headers: &Headers::default(),
            timestamp: None,
        });
        note(&record, place.ok().and_then(|place| place.time));
        Ok(())
    })?;
    Ok(latest)
}

fn starts_with_import(inspector: &Inspector, topic: &str) -> Result<bool, BoxError> {
    let first = inspector.read(&ReadPart {
        topic: topic.to_owned(),
        partitions: Vec::new(),
        from: ReadFrom::Beginning,
        limit: 1,
        uncommitted: false,
    });
    match first {
        Err(InspectError::NoTopic(_)) => Ok(false),
        parts => Ok(parts?.iter().flat_map(|part| &part.records).any(is_imported)),
    }
}

/// Gives a new service the cut-over of its import. Fails if the service would miss some of that history.
pub(crate) fn adopt_cutover(config: &mut StreamsConfig, pipeline: &Pipeline) -> Result<(), AppError> {
    if config.processing_order != ProcessingOrder::LogTime {
        return Ok(());
    }
    let find = || -> Result<_, BoxError> {
        let inspector = Inspector::new(config)?;
        match inspector.stored_cutover()? {
            Some(_) => Ok(None),
            None => last_import(&inspector, pipeline),
        }
    };
    let import = find().map_err(|error| AppError::new(Exit::Unavailable, error))?;
    match (import, config::log_time_cutover_ms(config).map(Time)) {
        (Some(ImportMarker::Started), None) => Err(AppError::new(
            Exit::Invalid,
            "an import has not finished, and its rest could not be billed after this start; wait for it or repeat it, or set \
             log.time.cutover to go live without the rest",
        )),
        (Some(ImportMarker::Finished { last_written, .. }), Some(given)) if given <= last_written => {
            let problem = format!("log.time.cutover is {given}, but history was imported until {last_written}");
            Err(AppError::new(
                Exit::Invalid,
                format!("{problem}, and would be too old; remove the setting"),
            ))
        }
        (Some(ImportMarker::Finished { cutover, .. }), None) => {
            tracing::info!(%cutover, "using the cut-over of the imported history");
            config.log_time_cutover = Some(UNIX_EPOCH + Duration::from_millis(cutover.0.unsigned_abs()));
            Ok(())
        }
        _ => Ok(()),
    }
}
