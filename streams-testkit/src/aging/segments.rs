//! Reads a partition's files on the broker's disk, independently of the parser that the fixture tests.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::PathBuf;

use super::{Log, OldMarkers};
use crate::Kafka;
use crate::error::{Error, Result};

const CONTROL: u16 = 0x20;
const DELETE_HORIZON: u16 = 0x40;

/// The fields of a batch header that show the cleaner's work.
struct Header {
    offset: i64,
    /// The size of the whole batch.
    bytes: usize,
    attributes: u16,
    records: u32,
}

impl Header {
    fn read(batch: &[u8]) -> Option<Header> {
        fn field<const N: usize>(batch: &[u8], at: usize) -> Option<[u8; N]> {
            batch.get(at..)?.first_chunk().copied()
        }
        Some(Header {
            offset: i64::from_be_bytes(field(batch, 0)?),
            bytes: 12 + usize::try_from(u32::from_be_bytes(field(batch, 8)?)).ok()?,
            attributes: u16::from_be_bytes(field(batch, 21)?),
            records: u32::from_be_bytes(field(batch, 57)?),
        })
    }
}

/// Returns the segments by their first offset.
fn list(kafka: &Kafka, log: &Log<'_>) -> Result<BTreeMap<i64, PathBuf>> {
    let Some(broker) = kafka.data_dir() else {
        return Err(Error::Usage(
            "cannot age the topics of an external broker; start one with Aging::broker()".to_owned(),
        ));
    };
    let folder = broker.join(format!("data/{}-{}", log.topic, log.partition));
    let mut segments = BTreeMap::new();
    for entry in std::fs::read_dir(&folder).map_err(Error::io("list", &folder))? {
        let entry = entry.map_err(Error::io("list", &folder))?;
        if let Some(Ok(offset)) = entry.file_name().to_string_lossy().strip_suffix(".log").map(str::parse) {
            segments.insert(offset, entry.path());
        }
    }
    Ok(segments)
}

/// Returns the first offset that is still on disk.
pub(super) fn start(kafka: &Kafka, log: &Log<'_>) -> Result<i64> {
    Ok(list(kafka, log)?.into_keys().next().unwrap_or(0))
}

/// Returns whether a marker after the application's records has this form. The cleaner has then passed all of those records.
pub(super) fn has_old_marker(kafka: &Kafka, log: &Log<'_>, form: OldMarkers) -> Result<bool> {
    for file in list(kafka, log)?.values() {
        let segment = match std::fs::read(file) {
            // The cleaner is replacing it.
            Err(error) if error.kind() == ErrorKind::NotFound => continue,
            read => read.map_err(Error::io("read", file))?,
        };
        let mut at = 0;
        while let Some(header) = segment.get(at..).and_then(Header::read) {
            let has_form = match form {
                OldMarkers::Expiring => header.attributes & DELETE_HORIZON != 0,
                OldMarkers::Deleted => header.records == 0,
            };
            if has_form && header.attributes & CONTROL != 0 && header.offset >= log.end {
                return Ok(true);
            }
            at += header.bytes;
        }
    }
    Ok(false)
}
