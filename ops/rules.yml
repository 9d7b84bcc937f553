# Alerts for applications of this library. `job` is the application and `instance` the process, as your scrape configuration
# sets them. Severity `critical`: results are stalled or will be lost, so page someone. `warning`: investigate today.
# Each runbook_url links to a heading in the guide; see ops/README.md.
# Check after a change: promtool check rules ops/rules.yml && promtool test rules ops/rules-test.yml
groups:
  - name: kafka-streams
    rules:
      # Liveness
      - alert: KafkaStreamsFailed
        expr: kafka_streams_client_state >= 5
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} has stopped with an error"
          description: "The state is {{ $value }} (5 pending error, 6 error). The last ERROR line of its log gives the cause and the remedy. No committed work is lost."
          runbook_url: docs/guide/src/runbooks.md#the-application-stopped

      # `App` exits after an error, usually before the next scrape. The next three rules detect that without its state.
      - alert: KafkaStreamsInstanceDown
        # It matches by job, because a new instance may exit before its first scrape. The alert keeps itself active after that day.
        expr: |
          up == 0
          and on (job) (last_over_time(kafka_streams_client_state[1d]) or ALERTS{alertname="KafkaStreamsInstanceDown"})
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} is down"
          description: "It has not responded to scrapes for three minutes. If it has exited, the last line of its log gives the cause and the remedy."
          runbook_url: docs/guide/src/runbooks.md#the-application-stopped

      - alert: KafkaStreamsNotRunning
        # Service discovery may have removed the targets, which leaves no `up`. So this ends after a day, as for a deleted application.
        expr: |
          group by (job) (last_over_time(kafka_streams_client_state[1d]))
          unless on (job) (kafka_streams_client_state == 1 or kafka_streams_client_state == 2)
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has no running instance"
          description: "Nothing is processed, and its other alerts cannot fire. If you have stopped it on purpose, silence this alert for a day."
          runbook_url: docs/guide/src/runbooks.md#the-application-stopped

      - alert: KafkaStreamsCrashLoop
        # An instance has restarted three times. Or, where each start has a new address, more instances have come and gone than a
        # deploy and its rollback explain.
        expr: |
          max by (job) (resets(kafka_streams_thread_poll_total[15m])) >= 3
          or count by (job) (
            last_over_time(kafka_streams_client_state[15m]) unless kafka_streams_client_state unless kafka_streams_client_state offset 15m
          ) > 1 + max_over_time(count by (job) (kafka_streams_client_state)[15m:15s])
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} keeps restarting"
          description: "It has restarted at least {{ $value }} times in 15 minutes. The last line of the previous process's log gives the cause and the remedy."
          runbook_url: docs/guide/src/runbooks.md#the-application-stopped

      - alert: KafkaStreamsTornCommit
        # The instance exits, so its last sample must count for a while.
        expr: max by (job, transaction) (max_over_time(kafka_streams_torn_commit[10m])) > 0
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has a torn commit: {{ $labels.transaction }}"
          description: "Kafka has committed only part of a transaction. The application stays stopped until `streams txn repair` has run."
          runbook_url: docs/guide/src/runbooks.md#torn-commit

      - alert: KafkaStreamsTopicUnchecked
        expr: max by (job) (kafka_streams_thread_unchecked_topics) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} cannot check its commits in {{ $value }} topics"
          description: "A torn commit or a lost marker there goes unnoticed. The status page names the topics; grant Read on them."
          runbook_url: docs/guide/src/runbooks.md#unchecked-commits

      - alert: KafkaStreamsCommitChecksStalled
        expr: max by (job, instance) (kafka_streams_thread_unchecked_commit_age_seconds) > 60
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "a commit of {{ $labels.job }} on {{ $labels.instance }} has been unchecked for {{ $value | humanizeDuration }}"
          description: "The checks for torn commits fail or are throttled. The status page gives the cause."
          runbook_url: docs/guide/src/runbooks.md#unchecked-commits

      - alert: KafkaStreamsThreadFails
        expr: sum by (job, instance) (increase(kafka_streams_failed_stream_threads[10m])) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "a stream thread of {{ $labels.job }} on {{ $labels.instance }} failed"
          description: "The thread may have been replaced. The ERROR line in the log identifies the record or the call that failed."
          runbook_url: docs/guide/src/runbooks.md#the-application-stopped

      - alert: KafkaStreamsThreadStuck
        expr: max by (job, instance, thread_id) (kafka_streams_thread_last_poll_seconds_ago) > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.thread_id }} has not polled for {{ $value | humanizeDuration }}"
          description: "The thread is blocked by the disk, or by a closure waiting for the network or a lock. After max.poll.interval.ms the group reassigns its tasks."
          runbook_url: docs/guide/src/runbooks.md#no-progress

      - alert: KafkaStreamsBrokersUnreachable
        expr: max by (job, instance) (kafka_streams_last_broker_response_seconds_ago) > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} has had no response from any broker for {{ $value | humanizeDuration }}"
          description: "The brokers are down, or the network or DNS has failed. Nothing is processed until one responds."
          runbook_url: docs/guide/src/runbooks.md#brokers-unreachable

      # Lag
      - alert: KafkaStreamsNoProgress
        expr: |
          sum by (job, instance) (kafka_streams_task_records_lag) > 0
          and sum by (job, instance) (rate(kafka_streams_thread_process_total[5m])) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} is not processing, and {{ $value | humanize }} records are waiting"
          description: "Input is available, but no record has been processed for ten minutes."
          runbook_url: docs/guide/src/runbooks.md#no-progress

      - alert: KafkaStreamsLagGrows
        # The lag is growing and exceeds one minute of work at the current rate.
        expr: |
          delta((sum by (job, topic) (kafka_streams_task_records_lag))[15m:1m]) > 0
          and sum by (job, topic) (kafka_streams_task_records_lag)
              > 60 * sum by (job, topic) (rate(kafka_streams_topic_records_consumed_total[5m]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} is falling behind on {{ $labels.topic }}"
          description: "{{ $value | humanize }} more records are waiting than 15 minutes ago. Catching up would take over a minute even without new input."
          runbook_url: docs/guide/src/runbooks.md#lag-grows

      - alert: KafkaStreamsWatermarkStalled
        expr: |
          kafka_streams_task_watermark_lag_seconds > 0
          and changes(kafka_streams_task_watermark_seconds[5m]) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "task {{ $labels.task_id }} of {{ $labels.job }} is waiting for another partition"
          description: "It has records, but its watermark has stopped {{ $value | humanizeDuration }} behind the wall clock."
          runbook_url: docs/guide/src/runbooks.md#stalled-watermark

      - alert: KafkaStreamsOutOfOrderRecords
        expr: sum by (job) (increase(kafka_streams_task_out_of_order_records_total[10m])) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has processed records out of order"
          description: "They arrived after their time had passed, so a replay may give different results. In log-time order, check LogAppendTime and the clocks of the brokers."
          runbook_url: docs/guide/src/runbooks.md#out-of-order-records

      - alert: KafkaStreamsRebalancing
        expr: |
          kafka_streams_client_state == 1
          unless on (job, instance) sum by (job, instance) (kafka_streams_state_updater_active_restoring_tasks) > 0
          unless on (job) sum by (job) (kafka_streams_state_updater_warm_up_tasks - kafka_streams_state_updater_stalled_warm_up_tasks) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} has been rebalancing for ten minutes"
          description: "Its tasks are neither running nor restoring, and none is warming up. The group is waiting for a member, or topics are missing."
          runbook_url: docs/guide/src/runbooks.md#stuck-group

      # Transactions
      - alert: KafkaStreamsAbortSpike
        expr: |
          sum by (job, instance) (increase(kafka_streams_thread_transaction_abort_total[5m])) > 5
          and sum by (job, instance) (rate(kafka_streams_thread_transaction_abort_total[5m]))
              > 0.1 * sum by (job, instance) (rate(kafka_streams_thread_commit_total[5m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} is aborting transactions"
          description: "{{ $value | humanize }} aborts in 5 minutes, more than one per ten commits. Aborted work is reprocessed, so results are correct but delayed."
          runbook_url: docs/guide/src/runbooks.md#abort-spike

      - alert: KafkaStreamsFencedLoop
        expr: sum by (job, instance) (increase(kafka_streams_thread_producer_replaced_total{reason="fenced"}[10m])) > 3
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} is being fenced repeatedly"
          description: "{{ $value | humanize }} producers were fenced in ten minutes. Most likely a second process is running with the same identity."
          runbook_url: docs/guide/src/runbooks.md#fenced-loop

      - alert: KafkaStreamsTransactionTimeout
        expr: sum by (job, instance) (increase(kafka_streams_thread_transaction_timeout_total[10m])) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "a transaction of {{ $labels.job }} on {{ $labels.instance }} timed out"
          description: "Its records are reprocessed in smaller transactions. If this recurs, a record takes longer than transaction.timeout.ms, or the brokers are slow."
          runbook_url: docs/guide/src/runbooks.md#transaction-timeout

      - alert: KafkaStreamsInputHeldBack
        # The last stable offset is not advancing: records exist, but none can be read.
        expr: |
          min by (job, instance, task_id, topic) (min_over_time(kafka_streams_task_last_stable_offset_lag[5m])) > 0
          and sum by (job, instance, task_id, topic) (rate(kafka_streams_topic_records_consumed_total[5m])) == 0
          and sum by (job, instance, task_id, topic) (kafka_streams_task_records_lag) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "an open transaction blocks {{ $labels.topic }} for {{ $labels.job }}"
          description: "{{ $value | humanize }} records of task {{ $labels.task_id }} cannot be read: a producer of the topic has had a transaction open for minutes."
          runbook_url: docs/guide/src/runbooks.md#stuck-last-stable-offset

      - alert: KafkaStreamsHangingTransaction
        expr: sum by (job, instance) (kafka_streams_thread_hanging_transactions) > 0
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions are blocked by a hanging transaction"
          description: "{{ $labels.job }} on {{ $labels.instance }} has been blocked for 15 minutes, longer than any broker keeps a transaction open. Aborting it loses its records, even if its other partitions are committed, so follow the runbook. The log gives the topic, partition and offset."
          runbook_url: docs/guide/src/runbooks.md#stuck-last-stable-offset

      # Records
      - alert: KafkaStreamsRecordErrors
        expr: sum by (job, stage) (increase(kafka_streams_task_record_errors_total[5m])) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} is failing on some records ({{ $labels.stage }})"
          description: "{{ $value | humanize }} records failed in 5 minutes. An error handler skipped them, or the thread stopped."
          runbook_url: docs/guide/src/runbooks.md#poison-pill

      - alert: KafkaStreamsDeadLetters
        expr: sum by (job) (increase(kafka_streams_task_dead_letters_total[5m])) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} is writing dead-letter records"
          description: "{{ $value | humanize }} records in 5 minutes went to the dead-letter topic and are missing from the results. Their headers give the origin and the error."
          runbook_url: docs/guide/src/runbooks.md#poison-pill

      # Loss. `increase` misses a burst that comes before a series' first scrape, so each rule also fires for a series that is new
      # and above 0.
      - alert: KafkaStreamsLateRecordsDropped
        expr: |
          sum by (job, reason) (
            increase(kafka_streams_task_dropped_records_total{reason=~"late|expired"}[10m]) > 0
            or (max_over_time(kafka_streams_task_dropped_records_total{reason=~"late|expired"}[10m]) > 0
                unless kafka_streams_task_dropped_records_total{reason=~"late|expired"} offset 10m)
          )
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} is dropping records as {{ $labels.reason }}"
          description: "{{ $value | humanize }} records in 10 minutes arrived after their grace period and are missing from the results."
          runbook_url: docs/guide/src/runbooks.md#dropped-records

      - alert: KafkaStreamsRecordsDropped
        expr: |
          sum by (job, reason) (
            increase(kafka_streams_task_dropped_records_total{reason!~"late|expired|null-key|null-value|no-partition|outdated"}[10m]) > 0
            or (max_over_time(kafka_streams_task_dropped_records_total{reason!~"late|expired|null-key|null-value|no-partition|outdated"}[10m]) > 0
                unless kafka_streams_task_dropped_records_total{reason!~"late|expired|null-key|null-value|no-partition|outdated"} offset 10m)
          )
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} is dropping records ({{ $labels.reason }})"
          description: "{{ $value | humanize }} records in 10 minutes could not be processed and are missing from the results."
          runbook_url: docs/guide/src/runbooks.md#dropped-records

      - alert: KafkaStreamsIncompleteRecordsDropped
        expr: |
          sum by (job, reason) (
            increase(kafka_streams_task_dropped_records_total{reason=~"null-key|null-value|no-partition"}[10m]) > 0
            or (max_over_time(kafka_streams_task_dropped_records_total{reason=~"null-key|null-value|no-partition"}[10m]) > 0
                unless kafka_streams_task_dropped_records_total{reason=~"null-key|null-value|no-partition"} offset 10m)
          )
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} is dropping incomplete records ({{ $labels.reason }})"
          description: "{{ $value | humanize }} records in 10 minutes had no key, value or partition where one is needed."
          runbook_url: docs/guide/src/runbooks.md#dropped-records

      - alert: KafkaStreamsKeylessRecordsDropped
        expr: |
          sum by (job) (
            increase(kafka_streams_task_unpartitioned_records_total[10m]) > 0
            or (max_over_time(kafka_streams_task_unpartitioned_records_total[10m]) > 0
                unless kafka_streams_task_unpartitioned_records_total offset 10m)
          )
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} is dropping records without a key before a repartition"
          description: "{{ $value | humanize }} records in 10 minutes had a null key and were not written to the repartition topic."
          runbook_url: docs/guide/src/runbooks.md#dropped-records

      - alert: KafkaStreamsOutdatedUpdatesDropped
        expr: |
          sum by (job) (
            increase(kafka_streams_task_dropped_records_total{reason="outdated"}[10m]) > 0
            or (max_over_time(kafka_streams_task_dropped_records_total{reason="outdated"}[10m]) > 0
                unless kafka_streams_task_dropped_records_total{reason="outdated"} offset 10m)
          )
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} is dropping outdated table updates"
          description: "{{ $value | humanize }} updates in 10 minutes were older than their row. Foreign-key joins do this routinely; silence the alert for them."
          runbook_url: docs/guide/src/runbooks.md#dropped-records

      - alert: KafkaStreamsRecordsRefused
        expr: |
          sum by (job) (
            increase(kafka_streams_thread_refused_records_total[10m]) > 0
            or (max_over_time(kafka_streams_thread_refused_records_total[10m]) > 0
                unless kafka_streams_thread_refused_records_total offset 10m)
          )
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} is dropping results that it cannot send"
          description: "{{ $value | humanize }} records in 10 minutes could not be sent, and the production handler skipped them."
          runbook_url: docs/guide/src/runbooks.md#dropped-records

      - alert: KafkaStreamsInputSkipped
        expr: |
          sum by (job) (
            increase(kafka_streams_task_skipped_offsets_total[10m]) > 0
            or (max_over_time(kafka_streams_task_skipped_offsets_total[10m]) > 0
                unless kafka_streams_task_skipped_offsets_total offset 10m)
          )
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} skipped input that was no longer in its topic"
          description: "{{ $value | humanize }} offsets were deleted before they were read, and the application moved past them. The log gives the partition and the offsets."
          runbook_url: docs/guide/src/runbooks.md#skipped-input

      - alert: KafkaStreamsHistoryAtRisk
        expr: max by (job) (kafka_streams_inputs_at_risk) > 0
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} can lose input that it must keep"
          description: "Retention or compaction can remove records of {{ $value }} input(s) whose whole history a replay needs. `doctor` prints the command that prevents it."
          runbook_url: docs/guide/src/runbooks.md#history-at-risk

      - alert: KafkaStreamsSafeguardMissing
        expr: max by (job, instance) (kafka_streams_missing_safeguards) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} runs without {{ $value }} of its safeguards"
          description: "Data could be lost without notice, usually because a permission is missing. The status page gives the cause."
          runbook_url: docs/guide/src/runbooks.md#missing-safeguard

      # State
      - alert: KafkaStreamsRestoreSlow
        expr: sum by (job, instance) (kafka_streams_state_updater_active_restoring_tasks) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} has been restoring state for 15 minutes"
          description: "{{ $value }} tasks produce no results until their stores are restored."
          runbook_url: docs/guide/src/runbooks.md#restore-slow

      - alert: KafkaStreamsWarmUpStalled
        expr: sum by (job, instance) (kafka_streams_state_updater_stalled_warm_up_tasks) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} has a warm-up that does not catch up"
          description: "{{ $value }} tasks cannot move to this instance, and cannot fail over to it without a restore."
          runbook_url: docs/guide/src/runbooks.md#stalled-warm-up

      - alert: KafkaStreamsMemoryNearLimit
        expr: |
          sum by (job, instance) (kafka_streams_memory_bytes{part="process"})
          / sum by (job, instance) (kafka_streams_memory_limit_bytes{part="process"}) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit"
          description: "At 100 % the system kills the process. It would resume from its last commit and reach the same limit again."
          runbook_url: docs/guide/src/runbooks.md#memory

      - alert: KafkaStreamsStorageErrors
        expr: sum by (job, instance) (kafka_streams_state_background_errors) > 0
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "RocksDB cannot write on {{ $labels.instance }}"
          description: "{{ $value }} flushes or compactions of {{ $labels.job }} failed. Most likely the disk is full."
          runbook_url: docs/guide/src/runbooks.md#disk-full

      # Replication of the application's topics
      - alert: KafkaStreamsTopicUnderMinIsr
        expr: max by (job, topic) (kafka_streams_under_min_isr_partitions) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.topic }} is not accepting records from {{ $labels.job }}"
          description: "{{ $value }} partitions have fewer in-sync replicas than min.insync.replicas. Transactions that write to them cannot commit."
          runbook_url: docs/guide/src/runbooks.md#replicas-are-missing

      - alert: KafkaStreamsTopicUnderReplicated
        expr: max by (job, topic) (kafka_streams_under_replicated_partitions) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.topic }} of {{ $labels.job }} is under-replicated"
          description: "{{ $value }} partitions have been under-replicated for 15 minutes. One more broker failure may stop the application."
          runbook_url: docs/guide/src/runbooks.md#replicas-are-missing

      - alert: KafkaStreamsSavepointOld
        expr: min by (job) (kafka_streams_savepoint_age_seconds) > 26 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has no recent savepoint"
          description: "The newest savepoint is {{ $value | humanizeDuration }} old. A restore needs all input since then."
          runbook_url: docs/guide/src/runbooks.md#old-savepoint

      - alert: KafkaStreamsLateTableRows
        expr: sum by (job) (kafka_streams_task_problems{problem="late-versions"}) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} table rows of {{ $labels.job }} arrived after a join had looked up their time"
          description: "Results may have an outdated price or account. The alert ends 24 hours after the last such row."
          runbook_url: docs/guide/src/runbooks.md#late-table-rows

      # Metering
      - alert: KafkaStreamsUsageRejected
        expr: sum by (job) (kafka_streams_task_problems{problem="rejected"}) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} usage events or commands of {{ $labels.job }} were rejected"
          description: "They are not billed. The rejects output has the reason for each. The alert ends 24 hours after the last one."
          runbook_url: docs/guide/src/runbooks.md#rejected-usage

      - alert: KafkaStreamsUsageConflicting
        expr: sum by (job) (kafka_streams_task_problems{problem="conflicting"}) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} usage events of {{ $labels.job }} reuse an id"
          description: "They are not billed, because an event with other content has the same source and id. The alert ends 24 hours after the last one."
          runbook_url: docs/guide/src/runbooks.md#conflicting-usage

      - alert: KafkaStreamsUsagePending
        expr: sum by (job) (kafka_streams_task_problems{problem="pending"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} usage events of {{ $labels.job }} have no subscription"
          description: "They are billed when a subscription covers them, and rejected at the end of the horizon if none does."
          runbook_url: docs/guide/src/runbooks.md#pending-usage

      - alert: KafkaStreamsUsageUnpriced
        expr: sum by (job) (kafka_streams_task_problems{problem="unpriced"}) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} usage events of {{ $labels.job }} match no charge"
          description: "Their statements will show them with an amount of zero. The alert ends 24 hours after the last one."
          runbook_url: docs/guide/src/runbooks.md#unpriced-usage

      - alert: KafkaStreamsStatementsOverdue
        expr: sum by (job) (kafka_streams_task_problems{problem="overdue"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} or more customers of {{ $labels.job }} have an overdue statement"
          description: "A final statement or a correction was due more than ten minutes ago, but time has not reached it in the application."
          runbook_url: docs/guide/src/runbooks.md#overdue-statements

      - alert: KafkaStreamsExportFailing
        expr: max by (job) (max_over_time(metering_export_failing[2m])) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} does not export its statements"
          description: "PostgreSQL is down or refuses a statement. Billing continues, and the statements wait in their topic."
          runbook_url: docs/guide/src/runbooks.md#export-failing
