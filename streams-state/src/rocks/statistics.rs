//! RocksDB's statistics under the names of Kafka Streams' metrics (KIP-471, `RocksDBMetricsRecorder`).

use rocksdb::statistics::{Histogram, Ticker};

use super::Database;
use crate::spec::Statistic;

impl Database {
    pub(crate) fn statistics(&self) -> Vec<(&'static str, Statistic)> {
        let Some(options) = &self.statistics else {
            return Vec::new();
        };
        let count = |ticker| options.get_ticker_count(ticker);
        let total = |ticker| Statistic::Total(count(ticker));
        let hits = |hits, misses| Statistic::Hits {
            hits: count(hits),
            misses: count(misses),
        };
        let time = |micros: f64| Statistic::Milliseconds(micros / 1_000.0);
        let flushes = options.get_histogram_data(Histogram::FlushTime);
        let compactions = options.get_histogram_data(Histogram::CompactionTime);
        vec![
            ("bytes-written-total", total(Ticker::BytesWritten)),
            ("bytes-read-total", total(Ticker::BytesRead)),
            ("memtable-bytes-flushed-total", total(Ticker::FlushWriteBytes)),
            ("bytes-read-compaction-total", total(Ticker::CompactReadBytes)),
            ("bytes-written-compaction-total", total(Ticker::CompactWriteBytes)),
            ("number-file-errors-total", total(Ticker::NoFileErrors)),
            (
                "write-stall-duration-total",
                Statistic::Total(count(Ticker::StallMicros) / 1_000),
            ),
            ("memtable-hit-ratio", hits(Ticker::MemtableHit, Ticker::MemtableMiss)),
            (
                "block-cache-data-hit-ratio",
                hits(Ticker::BlockCacheDataHit, Ticker::BlockCacheDataMiss),
            ),
            (
                "block-cache-index-hit-ratio",
                hits(Ticker::BlockCacheIndexHit, Ticker::BlockCacheIndexMiss),
            ),
            (
                "block-cache-filter-hit-ratio",
                hits(Ticker::BlockCacheFilterHit, Ticker::BlockCacheFilterMiss),
            ),
            ("memtable-flush-time-avg", time(flushes.average())),
            ("memtable-flush-time-max", time(flushes.max())),
            ("compaction-time-avg", time(compactions.average())),
            ("compaction-time-max", time(compactions.max())),
        ]
    }
}
