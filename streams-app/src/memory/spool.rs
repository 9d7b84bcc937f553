//! Keeps the records of partitions in order: the first ones in memory, and the rest in a temporary file.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};

use streams_core::test_driver::LogRecord;
use streams_dsl::{BoxError, Headers, TopicPartition};

const CHUNK_BYTES: usize = 128 << 10;
/// Full chunks beyond this size go to the file.
const MEMORY_BYTES: u64 = 16 << 20;

/// A record and its origin.
pub(super) type Stored = (LogRecord, Option<String>);

#[derive(Default)]
pub(super) struct Spool {
    partitions: BTreeMap<TopicPartition, Partition>,
    file: Option<File>,
    bytes: u64,
}

#[derive(Default)]
struct Partition {
    /// By the offset of their first record.
    chunks: Vec<(i64, Chunk)>,
    records: i64,
}

enum Chunk {
    InMemory(Vec<u8>),
    InFile { position: u64, length: usize },
}

fn put(out: &mut Vec<u8>, field: Option<&[u8]>) {
    out.extend_from_slice(&field.map_or(-1, |bytes| bytes.len() as i64).to_le_bytes());
    out.extend_from_slice(field.unwrap_or_default());
}

fn take_number(rest: &mut &[u8]) -> Option<i64> {
    Some(i64::from_le_bytes(rest.split_off(..8)?.try_into().ok()?))
}

fn take<'a>(rest: &mut &'a [u8]) -> Option<Option<&'a [u8]>> {
    match usize::try_from(take_number(rest)?) {
        Ok(length) => rest.split_off(..length).map(Some),
        Err(_) => Some(None),
    }
}

fn take_record(rest: &mut &[u8], offset: i64) -> Option<Stored> {
    let (timestamp_ms, mut headers) = (take_number(rest)?, Headers::default());
    let [key, value, origin] = [take(rest)?, take(rest)?, take(rest)?].map(|field| field.map(<[u8]>::to_vec));
    while let Some(name) = take(rest)? {
        headers.add(str::from_utf8(name).ok()?, take(rest)?);
    }
    let record = LogRecord {
        offset,
        timestamp_ms,
        key,
        value,
        headers,
    };
    Some((record, origin.map(String::from_utf8).transpose().ok()?))
}

fn failed(error: io::Error) -> BoxError {
    let directory = std::env::temp_dir();
    format!(
        "cannot use a temporary file in {}: {error}; set TMPDIR to a directory with room",
        directory.display()
    )
    .into()
}

impl Spool {
    /// Appends a record, whatever its offset is.
    pub(super) fn push(
        &mut self,
        at: TopicPartition,
        record: &LogRecord,
        origin: Option<&str>,
    ) -> Result<(), BoxError> {
        let partition = self.partitions.entry(at).or_default();
        let mut bytes = match partition.chunks.last_mut() {
            Some((_, Chunk::InMemory(bytes))) if bytes.len() < CHUNK_BYTES => std::mem::take(bytes),
            _ => {
                partition.chunks.push((partition.records, Chunk::InMemory(Vec::new())));
                Vec::new()
            }
        };
        let before = bytes.len();
        bytes.extend_from_slice(&record.timestamp_ms.to_le_bytes());
        for field in [
            record.key.as_deref(),
            record.value.as_deref(),
            origin.map(str::as_bytes),
        ] {
            put(&mut bytes, field);
        }
        for header in record.headers.iter() {
            put(&mut bytes, Some(header.key.as_bytes()));
            put(&mut bytes, header.value.as_deref());
        }
        put(&mut bytes, None);
        (partition.records, self.bytes) = (partition.records + 1, self.bytes + (bytes.len() - before) as u64);
        let chunk = if bytes.len() >= CHUNK_BYTES && self.bytes > MEMORY_BYTES {
            let file = match &mut self.file {
                Some(file) => file,
                none => none.insert(tempfile::tempfile().map_err(failed)?),
            };
            let (position, length) = (file.seek(SeekFrom::End(0)).map_err(failed)?, bytes.len());
            file.write_all(&bytes).map_err(failed)?;
            Chunk::InFile { position, length }
        } else {
            Chunk::InMemory(bytes)
        };
        if let Some((_, last)) = partition.chunks.last_mut() {
            *last = chunk;
        }
        Ok(())
    }

    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns each partition with its number of records.
    pub(super) fn partitions(&self) -> impl Iterator<Item = (&TopicPartition, i64)> {
        self.partitions.iter().map(|(at, partition)| (at, partition.records))
    }

    /// Empties a partition. What it had in the file stays unused.
    pub(super) fn clear(&mut self, at: &TopicPartition) {
        for (_, chunk) in self.partitions.remove(at).unwrap_or_default().chunks {
            self.bytes -= match chunk {
                Chunk::InMemory(bytes) => bytes.len(),
                Chunk::InFile { length, .. } => length,
            } as u64;
        }
    }

    /// Returns all records of a partition, and reads one chunk at a time.
    pub(super) fn records(&self, at: TopicPartition) -> impl Iterator<Item = Result<Stored, BoxError>> {
        let (mut offset, mut chunk) = (0, Vec::new().into_iter());
        std::iter::from_fn(move || {
            if chunk.len() == 0 {
                chunk = match self.read(&at, offset) {
                    Ok(records) => records.into_iter(),
                    Err(error) => return Some(Err(error)),
                };
            }
            offset += 1;
            chunk.next().map(Ok)
        })
    }

    /// Returns the records from `offset` to the end of its chunk, with their origins.
    pub(super) fn read(&self, at: &TopicPartition, offset: i64) -> Result<Vec<Stored>, BoxError> {
        let chunks = self.partitions.get(at).map_or(&[][..], |partition| &partition.chunks);
        let earlier = chunks.get(..chunks.partition_point(|(first, _)| *first <= offset));
        let (mut buffer, mut records) = (Vec::new(), Vec::new());
        let (mut next, mut rest) = match (earlier.and_then(<[_]>::last), self.file.as_ref()) {
            (Some((first, Chunk::InMemory(bytes))), _) => (*first, &bytes[..]),
            (Some((first, Chunk::InFile { position, length })), Some(mut file)) => {
                buffer.resize(*length, 0);
                let read = file
                    .seek(SeekFrom::Start(*position))
                    .and_then(|_| file.read_exact(&mut buffer));
                read.map_err(failed)?;
                (*first, &buffer[..])
            }
            _ => return Ok(records),
        };
        while !rest.is_empty() {
            let record = take_record(&mut rest, next).ok_or("a temporary file is corrupt")?;
            records.extend((next >= offset).then_some(record));
            next += 1;
        }
        Ok(records)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spooled_records_read_back_from_memory_and_file() -> Result<(), BoxError> {
        let record = |offset: i64| {
            let mut headers = Headers::default();
            headers.add("trace", (offset % 2 == 0).then_some(&b"on"[..]));
            let (key, value) = ((offset % 3 == 0).then(Vec::new), Some(vec![offset as u8; 50_000]));
            let timestamp_ms = 7 * offset;
            let record = LogRecord {
                offset,
                timestamp_ms,
                key,
                value,
                headers,
            };
            (record, Some(format!("line {offset}")))
        };
        let (mut spool, both) = (Spool::default(), [0, 1].map(|it| TopicPartition::new("usage", it)));
        for (record, origin) in (0..200).map(record) {
            both.iter()
                .try_for_each(|at| spool.push(at.clone(), &record, origin.as_deref()))?;
        }
        assert!(spool.file.is_some());
        for (offset, at) in (0..200).zip(both.iter().cycle()) {
            assert!(spool.read(at, offset)?.first() == Some(&record(offset)), "{offset}");
        }
        assert!(both.iter().all(|at| spool.read(at, 200).is_ok_and(|it| it.is_empty())));
        Ok(())
    }
}
