//! The table of all metrics. Java defines its names in `ClientMetrics`, `ThreadMetrics`, `TaskMetrics`,
//! `ProcessorNodeMetrics`, `TopicMetrics`, `StateStoreMetrics`, `RocksDBMetrics`, `NamedCacheMetrics` and
//! `DefaultStateUpdater.StateUpdaterMetrics`.

use super::{Group, Kind, Metric, Origin, RecordingLevel, Unit};

macro_rules! metrics {
    (@level) => { RecordingLevel::Info };
    (@level $level:ident) => { RecordingLevel::$level };
    ($($constant:ident: $group:ident $name:literal $kind:ident $unit:ident $origin:ident $($level:ident)? $($label:literal)? => $help:literal;)*) => {
        $(#[doc = concat!("`", $name, "`: ", $help)]
        pub const $constant: Metric = Metric {
            group: Group::$group,
            name: $name,
            kind: Kind::$kind,
            unit: Unit::$unit,
            origin: Origin::$origin,
            level: metrics!(@level $($level)?),
            label: concat!("", $($label)?),
            help: $help,
        };)*

        /// Every metric.
        pub const METRICS: &[Metric] = &[$($constant),*];
    };
}

metrics! {
    CLIENT_STATE: Client "client-state" Gauge State Java
        => "The instance's state: 0 created, 1 rebalancing, 2 running, 3 pending shutdown, 4 not running, 5 pending error, 6 error.";
    ALIVE_STREAM_THREADS: Client "alive-stream-threads" Gauge Count Java => "Stream threads that are running.";
    FAILED_STREAM_THREADS: Client "failed-stream-threads" Counter Count Java => "Stream threads that stopped with an error.";
    TORN_COMMIT: Client "torn-commit" Gauge Count Ours "transaction"
        => "1 once the instance has found a torn commit. The label then names the transaction and its partitions.";
    MEMORY_BYTES: Client "memory-bytes" Gauge Bytes Ours "part" => "Memory in use, by part: `process` (resident set size, if the operating system reports it), `storage` (RocksDB's block cache, including the memtables charged to it), `caches` (typed cache entries), `overlays` (rows of open and committing epochs), `outbox` (records waiting to be sent) and `input-queues` (records fetched but not processed; has no entry in `memory-limit-bytes`). `block-cache-pinned-usage` and `memtable-usage` are included in `storage`.";
    MEMORY_LIMIT_BYTES: Client "memory-limit-bytes" Gauge Bytes Ours "part" => "Each part's share of `memory.max.bytes`, and the `total`. `process` is the cgroup's limit, or the host's memory if there is none. While an overlay is being applied, it counts three times against its share.";
    STATE_SET_ASIDE_TOTAL: Client "state-set-aside-total" Counter Count Ours
        => "Local stores that could not be opened and were set aside under another name.";
    LAST_BROKER_RESPONSE_SECONDS_AGO: Client "last-broker-response-seconds-ago" Gauge Seconds Ours
        => "Time since a broker last responded to any of the instance's clients. An idle instance sends a request every few seconds.";
    UNDER_REPLICATED_PARTITIONS: Client "under-replicated-partitions" Gauge Count Ours "topic"
        => "Partitions of one of the application's topics that have out-of-sync replicas, checked once a minute (brokers report only the sum over all topics).";
    UNDER_MIN_ISR_PARTITIONS: Client "under-min-isr-partitions" Gauge Count Ours "topic"
        => "Partitions with fewer in-sync replicas than `min.insync.replicas`, checked once a minute. Writes to them cannot be committed. Absent if the application may not read the topic's configs.";
    INPUTS_AT_RISK: Client "inputs-at-risk" Gauge Count Ours
        => "Inputs that are declared with `require_history`, but whose retention or compaction can remove records. Checked once a minute.";
    MISSING_SAFEGUARDS: Client "missing-safeguards" Gauge Count Ours
        => "Safeguards against a loss of data that the instance cannot apply, usually for lack of a permission. The status page describes each.";

    SAVEPOINT_AGE_SECONDS: Client "savepoint-age-seconds" Gauge Seconds Ours
        => "Age of the application's newest savepoint, checked once a minute. Absent before the first savepoint, and without Read on `<application.id>-savepoints`.";
    SNAPSHOT_AGE_SECONDS: Client "snapshot-age-seconds" Gauge Seconds Ours
        => "Age of each running task's latest snapshot, as the maximum over the tasks; -1 if a task has no snapshot or snapshots are disabled.";
    SNAPSHOT_BYTES_TOTAL: Client "snapshot-bytes-total" Counter Bytes Ours "direction"
        => "Bytes uploaded to the snapshot store (`saved`) and downloaded from it (`loaded`).";
    SNAPSHOT_FAILURES_TOTAL: Client "snapshot-failures-total" Counter Count Ours "direction"
        => "Snapshots that could not be `saved` or `loaded`. After a failed load, the task restores from the changelog.";

    COMMIT_TOTAL: Thread "commit-total" Counter Count Java => "Transactions committed.";
    COMMIT_LATENCY: Thread "commit-latency" Histogram Milliseconds Java
        => "Time from closing a commit epoch until it is committed and applied to the stores.";
    COMMIT_RATIO: Thread "commit-ratio" Gauge Ratio Java => "Fraction of the last 100 ms spent in commits and other calls to the cluster.";
    POLL_TOTAL: Thread "poll-total" Counter Count Java => "Polls for records.";
    POLL_LATENCY: Thread "poll-latency" Histogram Milliseconds Java => "Duration of a poll, including the wait for records.";
    LAST_POLL_SECONDS_AGO: Thread "last-poll-seconds-ago" Gauge Seconds Ours
        => "Time since the thread last polled for records. The instance reports it, so it keeps growing while user code blocks the thread (a consumer metric in Java).";
    POLL_RECORDS: Thread "poll-records" Histogram Records Java => "Records returned by a poll, excluding empty polls.";
    POLL_RATIO: Thread "poll-ratio" Gauge Ratio Java => "Fraction of the last 100 ms spent polling.";
    PROCESS_LATENCY: Thread "process-latency" Histogram Milliseconds Java
        => "Processing time per record, including punctuations, averaged over the records between two clock readings.";
    PROCESS_TOTAL: Thread "process-total" Counter Records Java => "Records processed.";
    PROCESS_RECORDS: Thread "process-records" Histogram Records Java => "Records processed per iteration of the thread's loop, excluding iterations without records.";
    PROCESS_RATIO: Thread "process-ratio" Gauge Ratio Java => "Fraction of the last 100 ms spent processing, including punctuations.";
    PUNCTUATE_TOTAL: Thread "punctuate-total" Counter Count Java => "Punctuations run.";
    PUNCTUATE_LATENCY: Thread "punctuate-latency" Histogram Milliseconds Java => "Duration of a punctuation.";
    PUNCTUATE_RATIO: Thread "punctuate-ratio" Gauge Ratio Java => "Fraction of the last 100 ms spent in punctuations.";
    BLOCKED_TIME_TOTAL: Thread "blocked-time-ns-total" Counter Nanoseconds Java
        => "Time spent in polls and in calls to the clients and the cluster, including waits.";
    THREAD_START_TIME: Thread "thread-start-time" Gauge Milliseconds Java => "The thread's start time, since the Unix epoch.";
    STARTUP_LATENCY: Thread "startup-latency" Gauge Milliseconds Ours "phase"
        => "Duration of each startup phase: `join` (until the group assigned tasks), `init` (initializing transactions), `restore` (from the assignment until all tasks were running) and `first-record` (from then until the first record was processed).";
    TASK_CREATED_TOTAL: Thread "task-created-total" Counter Count Java => "Tasks that started running. A recreated task counts again.";
    TASK_CLOSED_TOTAL: Thread "task-closed-total" Counter Count Java => "Tasks that were revoked or lost.";
    REBALANCE_TOTAL: Thread "rebalance-total" Counter Count Ours
        => "Times the group changed the thread's assignment (a consumer metric in Java).";
    FAILED_REBALANCE_TOTAL: Thread "failed-rebalance-total" Counter Count Ours
        => "Times the thread lost its group membership and all its tasks (a consumer metric in Java).";
    LAST_REBALANCE_SECONDS_AGO: Thread "last-rebalance-seconds-ago" Gauge Seconds Ours
        => "Time since the last assignment change or loss of membership; -1 before the first (a consumer metric in Java).";
    THREAD_STATE: Thread "thread-state" Gauge State Java => "The thread's state, numbered like `client-state`.";
    TRANSACTION_ABORT_TOTAL: Thread "transaction-abort-total" Counter Count Ours "reason"
        => "Transactions aborted, by reason: `refused` (a call failed), `stale-member`, `tasks-lost`, `undelivered` (a record could not be delivered) or `out-of-range` (a position was outside the log).";
    TRANSACTION_OPEN_AGE: Thread "transaction-open-age" Gauge Milliseconds Ours
        => "How long the current transaction has been open; 0 if none is open. The broker aborts it after `transaction.timeout.ms`.";
    TRANSACTION_LATENCY: Thread "transaction-latency" Histogram Milliseconds Ours
        => "Time from the beginning of a transaction until it is committed.";
    TRANSACTION_STEP_LATENCY: Thread "transaction-step-latency" Histogram Milliseconds Ours "step"
        => "Duration of one call, by step: `init-transactions`, `begin`, `send` (passes records to the client), `flush`, `send-offsets`, `commit`, `apply` (writes to the stores) or `abort`. Each retry counts separately (Java: the producer's `txn-…-time-ns-total`).";
    TRANSACTION_RECORDS: Thread "transaction-records" Histogram Records Ours
        => "Records in a committed transaction: output, changelog and dead-letter records.";
    TRANSACTION_BYTES: Thread "transaction-bytes" Histogram Bytes Ours
        => "Size of the keys and values in a committed transaction, before compression.";
    TRANSACTION_PARTITIONS: Thread "transaction-partitions" Histogram Count Ours
        => "Partitions that a committed transaction wrote records to. The brokers write a transaction marker to each.";
    PRODUCER_REPLACED_TOTAL: Thread "producer-replaced-total" Counter Count Ours "reason"
        => "Producers that were replaced because they were `fenced` or `failed` with another unrecoverable error.";
    OUTDATED_RECORDS_TOTAL: Thread "outdated-records-total" Counter Records Ours => "Records that were discarded because they were fetched before a rewind. They are fetched again.";
    REFUSED_RECORDS_TOTAL: Thread "refused-records-total" Counter Records Ours
        => "Records that the producer rejected and the production exception handler skipped.";
    TRANSACTION_TIMEOUT_TOTAL: Thread "transaction-timeout-total" Counter Count Ours
        => "Transactions that were open for longer than `transaction.timeout.ms`. Later transactions hold fewer records.";
    UNCHECKED_COMMIT_AGE: Thread "unchecked-commit-age-seconds" Gauge Seconds Ours
        => "Age of the oldest commit whose markers are not checked yet; 0 if there is none. Only under exactly-once.";
    UNCHECKED_TOPICS: Thread "unchecked-topics" Gauge Count Ours
        => "Written topics that cannot be checked for torn commits, usually because Read is missing. Only under exactly-once.";
    HANGING_TRANSACTIONS: Thread "hanging-transactions" Gauge Count Ours
        => "Input and changelog partitions that another producer's open transaction has blocked for 15 minutes or more.";
    REQUEST_LATENCY: Thread "request-latency" Gauge Milliseconds Ours "client"
        => "Mean request latency of the slowest broker over the last 5 s, for the `consumer` (a fetch waits up to `fetch.max.wait.ms` for records) and the `producer` (Java: the clients' `request-latency-avg` and `fetch-latency-avg`).";
    REQUEST_TIMEOUTS_TOTAL: Thread "request-timeouts-total" Counter Count Ours "client"
        => "Requests that timed out, per client (`consumer` or `producer`).";
    REQUEST_TOTAL: Thread "request-total" Counter Count Ours "client" => "Requests sent, per client (a client metric in Java).";
    REQUEST_RETRIES_TOTAL: Thread "request-retries-total" Counter Count Ours "client"
        => "Requests that librdkafka retried unchanged, per client. Resent record batches are not counted, because librdkafka treats them as new requests.";
    NETWORK_ERRORS_TOTAL: Thread "network-errors-total" Counter Count Ours "client"
        => "Failures to send to or receive from a broker, per client.";
    CONNECTION_ATTEMPTS_TOTAL: Thread "connection-attempts-total" Counter Count Ours "client"
        => "Attempts to connect to a broker, including failed ones, per client.";
    OUTGOING_BYTE_TOTAL: Thread "outgoing-byte-total" Counter Bytes Ours "client" => "Bytes sent to brokers, per client (a client metric in Java).";
    INCOMING_BYTE_TOTAL: Thread "incoming-byte-total" Counter Bytes Ours "client" => "Bytes received from brokers, per client (a client metric in Java).";
    THROTTLE_TIME_MAX: Thread "throttle-time-max" Gauge Milliseconds Ours "client"
        => "The longest delay imposed by a broker's quota in the last 5 s, per client (Java: `fetch-throttle-time-max`, `produce-throttle-time-max`).";
    BUFFER_USED_BYTES: Thread "buffer-used-bytes" Gauge Bytes Ours
        => "Size of the records that the producer has accepted but the brokers have not acknowledged (Java: the producer's `buffer-total-bytes` minus `buffer-available-bytes`).";
    BUFFERPOOL_WAIT_TIME_TOTAL: Thread "bufferpool-wait-time-ns-total" Counter Nanoseconds Ours
        => "Time spent waiting for space in the producer's buffer (a producer metric in Java).";
    WAITING_THREADS: Thread "waiting-threads" Gauge Count Ours => "1 while the thread is waiting for space in the producer's buffer (a producer metric in Java).";
    RECORDS_LAG_MAX: Thread "records-lag-max" Gauge Records Ours => "The largest `records-lag` among the inputs of the thread's running tasks (a consumer metric in Java).";
    STREAM_TIME_LAG_TOTAL: Thread "stream-time-lag-total" Counter Count Ours
        => "Tasks whose stream time is further behind the wall clock than the retention of one of their changelogs. See the warning in the log.";

    ACTIVE_RESTORING_TASKS: StateUpdater "active-restoring-tasks" Gauge Count Java => "Tasks that are restoring from their changelogs or waiting to do so.";
    RESTORE_RECORDS_TOTAL: StateUpdater "restore-records-total" Counter Records Ours
        => "Changelog records applied (Java reports only the rate).";
    STANDBY_UPDATING_TASKS: StateUpdater "standby-updating-tasks" Gauge Count Java => "Standby tasks that are being updated from their changelogs.";
    WARM_UP_TASKS: StateUpdater "warm-up-tasks" Gauge Count Ours => "Standby tasks that have not caught up with their changelogs.";
    STALLED_WARM_UP_TASKS: StateUpdater "stalled-warm-up-tasks" Gauge Count Ours => "Warm-ups that have not gained on their changelogs for a minute.";
    STANDBYS_PROMOTED_TOTAL: StateUpdater "standbys-promoted-total" Counter Count Ours
        => "Standby tasks that became active without reopening their state.";
    STATES_OPENED_TOTAL: StateUpdater "states-opened-total" Counter Count Ours
        => "Times a task's state was opened. A handover between an active and a standby task does not count.";

    TASK_PROCESS_TOTAL: Task "process-total" Counter Records Java => "Records processed.";
    TASK_PUNCTUATE_TOTAL: Task "punctuate-total" Counter Count Java => "Punctuations run.";
    ENFORCED_PROCESSING_TOTAL: Task "enforced-processing-total" Counter Count Java
        => "Times the task processed records although an input was empty, because `max.task.idle.ms` had elapsed.";
    DROPPED_RECORDS_TOTAL: Task "dropped-records-total" Counter Records Java "reason"
        => "Records dropped because they had a null key or value, were late, or were skipped by an error handler. The runbook for dropped records lists the reasons (Java reports only the sum).";
    RECORD_ERRORS_TOTAL: Task "record-errors-total" Counter Records Ours "stage"
        => "Records that failed in `deserialization`, `processing` or `production`, regardless of the handler's decision. Skipped records also count in `dropped-records-total`.";
    RECORDS_LAG: Task "records-lag" Gauge Records Ours "topic"
        => "Offsets of an input that are readable but not yet processed, as of the last fetch, including transaction markers (Java: the consumer's `records-lag`, which excludes buffered records).";
    LAST_STABLE_OFFSET_LAG: Task "last-stable-offset-lag" Gauge Records Ours "topic"
        => "Offsets of an input that cannot be read yet because an earlier transaction is still open.";
    TASK_PROCESS_LATENCY: Task "process-latency" Histogram Nanoseconds Java Debug => "Time to process a record.";
    TASK_PUNCTUATE_LATENCY: Task "punctuate-latency" Histogram Nanoseconds Java Debug => "Duration of a punctuation.";
    ACTIVE_PROCESS_RATIO: Task "active-process-ratio" Gauge Ratio Java
        => "This task's fraction of the thread's processing time in the last 100 ms.";
    RECORD_LATENESS: Task "record-lateness" Histogram Milliseconds Java Debug
        => "How far a record's event time was behind the task's stream time; 0 if the record was not late.";
    CACHE_SIZE_BYTES_TOTAL: Task "cache-size-bytes-total" Gauge Bytes Java
        => "Bytes charged for cached entries (a gauge, despite its name).";
    RESTORE_TOTAL: Task "restore-total" Counter Records Java => "Changelog records applied.";
    UPDATE_TOTAL: Task "update-total" Counter Records Java => "Changelog records applied by the standby task.";
    RESTORE_REMAINING_RECORDS_TOTAL: Task "restore-remaining-records-total" Gauge Records Java
        => "Changelog offsets that remain to be restored (a gauge, despite its name).";
    WARM_UP_RESTORED: Task "warm-up-restored-offsets" Gauge Records Ours => "Changelog offsets that a warm-up has read.";
    WARM_UP_REMAINING: Task "warm-up-remaining-offsets" Gauge Records Ours => "Changelog offsets that a warm-up has yet to read; -1 until it has started to read.";
    WARM_UP_LEFT: Task "warm-up-remaining-seconds" Gauge Seconds Ours
        => "Estimated time until a warm-up has caught up, by how much it has gained in the last minute; -1 if it has gained nothing.";
    RESTORE_REMAINING_SECONDS: Task "restore-remaining-seconds" Gauge Seconds Ours
        => "Estimated time until the restore completes, at its recent rate; 0 if the task is not restoring, -1 if there is no rate to estimate from.";
    ACTIVE_BUFFER_COUNT: Task "active-buffer-count" Gauge Records Java => "Records buffered in the task's input queues.";
    UNPARTITIONED_RECORDS_TOTAL: Task "unpartitioned-records-total" Counter Records Ours
        => "Records dropped before a repartition topic because a null key maps to no partition.";
    SKIPPED_OFFSETS_TOTAL: Task "skipped-offsets-total" Counter Records Ours
        => "Offsets of the task's inputs that were skipped because their records were deleted before they were read.";
    PROBLEMS: Task "problems" Gauge Count Ours "problem"
        => "Cases of a problem that the application reports, such as rejected usage. Counted cases stay until there has been none for 24 hours.";
    OUT_OF_ORDER_RECORDS_TOTAL: Task "out-of-order-records-total" Counter Records Ours
        => "Except in arrival order: records that arrived after their source time had passed. If it is not 0, a replay can differ from the live run.";
    REORDER_REWINDS_TOTAL: Task "reorder-rewinds-total" Counter Count Ours
        => "Except in arrival order: how often a repartition partition was read again because its reorder buffer was full.";
    REORDER_BUFFER_BYTES: Task "reorder-buffer-bytes" Gauge Bytes Ours
        => "Except in arrival order: memory used by records that are waiting for slower writers.";
    WATERMARK_SECONDS: Task "watermark-seconds" Gauge Seconds Ours
        => "Except in arrival order: the source time of the task's last record or timer, since the Unix epoch.";
    WATERMARK_LAG_SECONDS: Task "watermark-lag-seconds" Gauge Seconds Ours
        => "Except in arrival order: how far `watermark-seconds` is behind the wall clock while records wait for another input; otherwise 0.";
    WATERMARK_AWAITED_PARTITION: Task "watermark-awaited-partition" Gauge Count Ours "topic"
        => "Except in arrival order: the number of the topic's partition that the task is waiting for, or -1.";
    RECORDS_PRODUCED_TOTAL: Task "records-produced-total" Counter Records Ours
        => "Records written to output and repartition topics (Java counts them per topic).";
    CHANGELOG_RECORDS_TOTAL: Task "changelog-records-total" Counter Records Ours => "Records written to changelogs.";
    RETRIED_RECORDS_TOTAL: Task "retried-records-total" Counter Records Ours
        => "Failed records that `map_values_with_retries` sent to a retry topic.";
    CALLS_TOTAL: Task "calls-total" Counter Records Ours
        => "Call attempts started by `map_async` and `lookup_join`.";
    FAILED_CALLS_TOTAL: Task "failed-calls-total" Counter Records Ours
        => "Call attempts that returned an error, panicked or timed out.";
    PAUSED_CALLS_TOTAL: Task "paused-calls-total" Counter Records Ours
        => "Call attempts that paused the input, for example because a circuit breaker was open.";
    LOOKUP_HITS_TOTAL: Task "lookup-hits-total" Counter Records Ours
        => "Records that `lookup_join` joined without a separate call.";
    DEAD_LETTERS_TOTAL: Task "dead-letters-total" Counter Records Ours => "Records written to the dead-letter topic.";

    NODE_PROCESS_TOTAL: Node "process-total" Counter Records Java => "Records processed by a source node.";
    RECORD_E2E_LATENCY: Node "record-e2e-latency" Histogram Milliseconds Java
        => "Wall-clock time minus event time, measured at source nodes before a record is processed and at sink nodes when it is written.";

    SUPPRESSION_EMIT_TOTAL: Node "suppression-emit-total" Counter Records Java => "Updates emitted by a suppressed table.";
    JOIN_MISSES_TOTAL: Node "join-misses-total" Counter Records Ours
        => "Stream records for which a join found no row in its table or global table. An inner join emits nothing for them.";
    FINAL_EMIT_TOTAL: Node "window-aggregate-final-emit-total" Counter Records Java
        => "Final results emitted when their windows closed.";
    FINAL_EMIT_LATENCY: Node "window-aggregate-final-emit-latency" Histogram Milliseconds Java Debug
        => "Time to emit the final results that became due at the same time.";

    BYTES_CONSUMED_TOTAL: Topic "bytes-consumed-total" Counter Bytes Java
        => "Bytes that a source node consumed from the topic. Each record counts its key, value and headers, the topic's name and 20 bytes of overhead.";
    RECORDS_CONSUMED_TOTAL: Topic "records-consumed-total" Counter Records Java => "Records that a source node consumed from the topic.";
    BYTES_PRODUCED_TOTAL: Topic "bytes-produced-total" Counter Bytes Java
        => "Bytes that a sink node produced to the topic, counted like `bytes-consumed-total`. Includes aborted transactions.";
    TOPIC_RECORDS_PRODUCED_TOTAL: Topic "records-produced-total" Counter Records Java
        => "Records that a sink node produced to the topic. Includes aborted transactions.";

    PUT_LATENCY: State "put-latency" Histogram Nanoseconds Java Debug => "Duration of a write. For an in-place update, the time after the application's code returns.";
    GET_LATENCY: State "get-latency" Histogram Nanoseconds Java Debug => "Duration of a read by key. For an in-place update, the time before the application's code is called.";
    FETCH_LATENCY: State "fetch-latency" Histogram Nanoseconds Java Debug => "Like `get-latency`, for window stores.";
    RANGE_LATENCY: State "range-latency" Histogram Nanoseconds Java Debug => "Time to open an iterator over a key range.";
    ALL_LATENCY: State "all-latency" Histogram Nanoseconds Java Debug => "Time to open an iterator over all rows.";
    PREFIX_SCAN_LATENCY: State "prefix-scan-latency" Histogram Nanoseconds Java Debug => "Time to open an iterator over the keys with a given prefix.";
    FLUSH_LATENCY: State "flush-latency" Histogram Nanoseconds Java Debug => "Time to flush cached rows, including downstream processing of the updates that the flush forwards.";
    PUT_TOTAL: State "put-total" Counter Count Ours Debug => "Writes (Java reports only the rate).";
    GET_TOTAL: State "get-total" Counter Count Ours Debug => "Reads by key (Java reports only the rate).";
    FETCH_TOTAL: State "fetch-total" Counter Count Ours Debug => "Like `get-total`, for window stores.";
    RANGE_TOTAL: State "range-total" Counter Count Ours Debug => "Iterators opened over a key range (Java reports only the rate).";
    ALL_TOTAL: State "all-total" Counter Count Ours Debug => "Iterators opened over all rows (Java reports only the rate).";
    PREFIX_SCAN_TOTAL: State "prefix-scan-total" Counter Count Ours Debug => "Iterators opened over the keys with a given prefix (Java reports only the rate).";
    FLUSH_TOTAL: State "flush-total" Counter Count Ours Debug => "Flushes of cached rows (Java reports only the rate).";
    STORE_RESTORE_LATENCY: State "restore-latency" Histogram Nanoseconds Java => "Duration of a restore from the changelog.";
    STANDBY_LAG: State "standby-lag" Gauge Records Ours
        => "Offsets by which a standby replica lags behind the last known end of its changelog, including transaction markers.";
    NUM_OPEN_ITERATORS: State "num-open-iterators" Gauge Count Java => "Iterators over key-value stores that are currently open.";
    ITERATOR_DURATION: State "iterator-duration" Histogram Nanoseconds Java Debug => "How long iterators were open.";
    SUPPRESSION_BUFFER_SIZE: State "suppression-buffer-size" Histogram Bytes Java Debug
        => "Bytes of keys, values, topic names and headers in a suppression buffer, recorded at each change.";
    SUPPRESSION_BUFFER_COUNT: State "suppression-buffer-count" Histogram Records Java Debug
        => "Updates in a suppression buffer, recorded at each change.";
    NUM_KEYS: State "num-keys" Gauge Count Java => "Rows in an in-memory store.";
    UNCOMMITTED_BYTES: State "uncommitted-bytes" Gauge Bytes Java => "Size of the rows written in the open and the committing epoch.";
    BYTES_WRITTEN_TOTAL: State "bytes-written-total" Counter Bytes Java Debug => "RocksDB, all stores of the task: bytes written.";
    BYTES_READ_TOTAL: State "bytes-read-total" Counter Bytes Java Debug => "RocksDB, all stores of the task: bytes read by lookups.";
    MEMTABLE_BYTES_FLUSHED_TOTAL: State "memtable-bytes-flushed-total" Counter Bytes Java Debug => "RocksDB, all stores of the task: bytes flushed from memtables.";
    BYTES_READ_COMPACTION_TOTAL: State "bytes-read-compaction-total" Counter Bytes Ours Debug => "RocksDB, all stores of the task: bytes read by compactions (Java reports only the rate).";
    BYTES_WRITTEN_COMPACTION_TOTAL: State "bytes-written-compaction-total" Counter Bytes Ours Debug => "RocksDB, all stores of the task: bytes written by compactions (Java reports only the rate).";
    NUMBER_FILE_ERRORS_TOTAL: State "number-file-errors-total" Counter Count Java Debug => "RocksDB, all stores of the task: files that could not be opened.";
    WRITE_STALL_DURATION_TOTAL: State "write-stall-duration-total" Counter Milliseconds Java Debug => "RocksDB, all stores of the task: time that writes were stalled.";
    MEMTABLE_HIT_RATIO: State "memtable-hit-ratio" Gauge Ratio Java Debug => "RocksDB, all stores of the task: fraction of lookups served from a memtable in the last 10 s.";
    BLOCK_CACHE_DATA_HIT_RATIO: State "block-cache-data-hit-ratio" Gauge Ratio Java Debug => "RocksDB, all stores of the task: block cache hit ratio for data blocks in the last 10 s.";
    BLOCK_CACHE_INDEX_HIT_RATIO: State "block-cache-index-hit-ratio" Gauge Ratio Java Debug => "RocksDB, all stores of the task: block cache hit ratio for index blocks in the last 10 s.";
    BLOCK_CACHE_FILTER_HIT_RATIO: State "block-cache-filter-hit-ratio" Gauge Ratio Java Debug => "RocksDB, all stores of the task: block cache hit ratio for filter blocks in the last 10 s.";
    MEMTABLE_FLUSH_TIME_AVG: State "memtable-flush-time-avg" Gauge Milliseconds Java Debug => "RocksDB, all stores of the task: average flush duration since the database was opened.";
    MEMTABLE_FLUSH_TIME_MAX: State "memtable-flush-time-max" Gauge Milliseconds Java Debug => "RocksDB, all stores of the task: longest flush since the database was opened.";
    COMPACTION_TIME_AVG: State "compaction-time-avg" Gauge Milliseconds Java Debug => "RocksDB, all stores of the task: average compaction duration since the database was opened.";
    COMPACTION_TIME_MAX: State "compaction-time-max" Gauge Milliseconds Java Debug => "RocksDB, all stores of the task: longest compaction since the database was opened.";
    NUM_IMMUTABLE_MEM_TABLE: State "num-immutable-mem-table" Gauge Count Java => "RocksDB: memtables that are not flushed yet.";
    CUR_SIZE_ACTIVE_MEM_TABLE: State "cur-size-active-mem-table" Gauge Bytes Java => "RocksDB: size of the active memtable.";
    CUR_SIZE_ALL_MEM_TABLES: State "cur-size-all-mem-tables" Gauge Bytes Java => "RocksDB: size of the active and the unflushed memtables.";
    SIZE_ALL_MEM_TABLES: State "size-all-mem-tables" Gauge Bytes Java => "RocksDB: size of all memtables, pinned ones included.";
    NUM_ENTRIES_ACTIVE_MEM_TABLE: State "num-entries-active-mem-table" Gauge Count Java => "RocksDB: entries of the active memtable.";
    NUM_ENTRIES_IMM_MEM_TABLES: State "num-entries-imm-mem-tables" Gauge Count Java => "RocksDB: entries of unflushed memtables.";
    NUM_DELETES_ACTIVE_MEM_TABLE: State "num-deletes-active-mem-table" Gauge Count Java => "RocksDB: deletes in the active memtable.";
    NUM_DELETES_IMM_MEM_TABLES: State "num-deletes-imm-mem-tables" Gauge Count Java => "RocksDB: deletes in unflushed memtables.";
    MEM_TABLE_FLUSH_PENDING: State "mem-table-flush-pending" Gauge Count Java => "RocksDB: 1 if a memtable flush is pending.";
    NUM_RUNNING_FLUSHES: State "num-running-flushes" Gauge Count Java => "RocksDB: flushes in progress.";
    COMPACTION_PENDING: State "compaction-pending" Gauge Count Java => "RocksDB: 1 if a compaction is pending.";
    NUM_RUNNING_COMPACTIONS: State "num-running-compactions" Gauge Count Java => "RocksDB: compactions in progress.";
    ESTIMATE_PENDING_COMPACTION_BYTES: State "estimate-pending-compaction-bytes" Gauge Bytes Java => "RocksDB: estimated bytes that compactions must rewrite.";
    TOTAL_SST_FILES_SIZE: State "total-sst-files-size" Gauge Bytes Java => "RocksDB: total size of all SST files.";
    LIVE_SST_FILES_SIZE: State "live-sst-files-size" Gauge Bytes Java => "RocksDB: total size of the live SST files.";
    NUM_LIVE_VERSIONS: State "num-live-versions" Gauge Count Java => "RocksDB: live versions of the LSM tree.";
    BLOCK_CACHE_CAPACITY: State "block-cache-capacity" Gauge Bytes Java => "RocksDB: capacity of the block cache, which all stores of the process share.";
    BLOCK_CACHE_USAGE: State "block-cache-usage" Gauge Bytes Java => "RocksDB: bytes in the block cache, which all stores of the process share.";
    BLOCK_CACHE_PINNED_USAGE: State "block-cache-pinned-usage" Gauge Bytes Java => "RocksDB: pinned bytes in the block cache, which all stores of the process share.";
    STORAGE_READS_TOTAL: State "storage-reads-total" Counter Count Ours => "RocksDB: lookups and seeks. Excludes reads served by the record cache or by uncommitted writes.";
    BLOCK_CACHE_MISSES_TOTAL: State "block-cache-misses-total" Counter Count Ours => "RocksDB: lookups and seeks that missed the block cache and read from a file. Divide by `storage-reads-total` for the miss ratio. It is an upper bound while rows are read ahead, because a batch counts its blocks.";
    BLOCK_CACHE_MISS_BYTES_TOTAL: State "block-cache-miss-bytes-total" Counter Bytes Ours => "RocksDB: bytes that lookups and seeks read from files. The operating system may serve them from its page cache.";
    DISK_WAIT_TIME_TOTAL: State "disk-wait-time-ns-total" Counter Nanoseconds Ours => "RocksDB: time that the stream thread waited for reads which took longer than the page cache needs. Its rate, summed by thread and divided by 10⁹, is the fraction of time that a thread waits for its disk.";
    ESTIMATE_NUM_KEYS: State "estimate-num-keys" Gauge Count Java => "RocksDB: estimated number of keys.";
    ESTIMATE_TABLE_READERS_MEM: State "estimate-table-readers-mem" Gauge Bytes Java => "RocksDB: estimated memory used for reading SST files, excluding the block cache.";
    BACKGROUND_ERRORS: State "background-errors" Gauge Count Java => "RocksDB: errors in flushes and compactions.";

    HIT_RATIO: RecordCache "hit-ratio" Gauge Ratio Java
        => "Fraction of lookups served from the cache, over the last 100 ms interval that had a lookup.";
}
