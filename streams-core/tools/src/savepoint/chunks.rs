//! Writes and reads the records of a savepoint, one chunk at a time. The records of a partition keep their order.

use super::index::{Chunk, Index};
use super::{OnProgress, Progress, Result, SavepointError, Savepoints};
use crate::codec::{ChunkDecoder, ChunkEncoder, SavedRecord};
use crate::fetch::FetchedRecord;

/// The size at which a chunk is complete, before compression.
const CHUNK_BYTES: usize = 8 << 20;
/// LZ4 cannot compress by more than this factor.
const LZ4_BEST_RATIO: usize = 256;

fn file_name(number: usize) -> String {
    format!("{number:06}.lz4")
}

pub(super) struct ChunkWriter<'s> {
    savepoints: &'s Savepoints,
    name: &'s str,
    open: ChunkEncoder,
    open_records: u64,
    written: Vec<Chunk>,
}

impl<'s> ChunkWriter<'s> {
    pub(super) fn new(savepoints: &'s Savepoints, name: &'s str) -> Self {
        ChunkWriter {
            savepoints,
            name,
            open: ChunkEncoder::default(),
            open_records: 0,
            written: Vec::new(),
        }
    }

    pub(super) fn push(&mut self, topic: usize, partition: i32, record: &FetchedRecord<'_>) -> Result<()> {
        self.open.push(topic, partition, record);
        self.open_records += 1;
        if self.open.bytes().len() >= CHUNK_BYTES {
            self.write()?;
        }
        Ok(())
    }

    fn write(&mut self) -> Result<()> {
        let (file, bytes) = (
            file_name(self.written.len()),
            lz4_flex::block::compress(self.open.bytes()),
        );
        self.written.push(Chunk {
            bytes: bytes.len() as u64,
            uncompressed_bytes: self.open.bytes().len(),
            records: std::mem::take(&mut self.open_records),
            crc32: crc32fast::hash(&bytes),
        });
        self.open.clear();
        self.savepoints.put(self.name, &file, bytes)
    }

    pub(super) fn finish(mut self) -> Result<Vec<Chunk>> {
        if self.open_records > 0 {
            self.write()?;
        }
        Ok(self.written)
    }
}

/// Passes each record to `visit`, after its chunk was compared with its checksum.
pub(super) fn read(
    savepoints: &Savepoints,
    name: &str,
    index: &Index,
    step: &'static str,
    progress: OnProgress<'_>,
    mut visit: impl FnMut(&SavedRecord<'_>) -> Result<()>,
) -> Result<()> {
    let (total, mut records) = (index.chunks.len() as u64, Vec::new());
    for (number, chunk) in index.chunks.iter().enumerate() {
        let file = file_name(number);
        let damaged = |reason: &str| SavepointError::damaged(name, format!("its file {file} {reason}"));
        let bytes = savepoints.get(name, &file)?.ok_or_else(|| damaged("is missing"))?;
        if bytes.len() as u64 != chunk.bytes || crc32fast::hash(&bytes) != chunk.crc32 {
            return Err(damaged("differs from its checksum"));
        }
        records.resize(chunk.uncompressed_bytes.min(bytes.len() * LZ4_BEST_RATIO), 0);
        if lz4_flex::block::decompress_into(&bytes, &mut records).ok() != Some(chunk.uncompressed_bytes) {
            return Err(damaged("cannot be decompressed"));
        }
        let mut decoder = ChunkDecoder::new(&records);
        while let Some(record) = decoder.next_record().map_err(|_| damaged("is malformed"))? {
            let partitions = index
                .topics
                .get(record.topic)
                .map_or(0, |topic| topic.settings.partitions);
            if !(0..partitions).contains(&record.partition) {
                return Err(damaged("has a record of an unknown partition"));
            }
            visit(record)?;
        }
        let done = number as u64 + 1;
        progress(&Progress { step, done, total });
    }
    Ok(())
}
