# For each alert of rules.yml: series that fire it (job "ill") and series that do not (job "well").
# Each test lists all alerts that fire at its time, so both extra and missing alerts are detected.
#   promtool test rules ops/rules-test.yml
# `a+bxn` in the values: start at a and add b, n times; one value per minute.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: an instance that stopped with an error
    interval: 1m
    input_series:
      - { series: 'kafka_streams_client_state{job="ill", instance="a"}', values: '2 2 6x10' }
      - { series: 'kafka_streams_client_state{job="well", instance="b"}', values: '2x12' }
      - { series: 'kafka_streams_failed_stream_threads{job="well", instance="b"}', values: '1x12' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsFailed", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsNotRunning", job="ill"}', value: 1 }
    alert_rule_test:
      - alertname: KafkaStreamsFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: ill, instance: a, severity: critical }
            exp_annotations:
              summary: ill on a has stopped with an error
              description: The state is 6 (5 pending error, 6 error). The last ERROR line of its log gives the cause and the remedy. No committed work is lost.
              runbook_url: docs/guide/src/runbooks.md#the-application-stopped

  - name: an instance that exits while another runs
    interval: 1m
    input_series:
      - { series: 'kafka_streams_client_state{job="ill", instance="a"}', values: '2 2 stale' }
      - { series: 'up{job="ill", instance="a"}', values: '1 1 0x20' }
      - { series: 'kafka_streams_client_state{job="ill", instance="b"}', values: '2x22' }
      - { series: 'up{job="ill", instance="b"}', values: '1x22' }
      # A restart takes two minutes.
      - { series: 'kafka_streams_client_state{job="well", instance="c"}', values: '2 2 stale _ 1 2x17' }
      - { series: 'up{job="well", instance="c"}', values: '1 1 0 0 1x18' }
      - { series: 'kafka_streams_thread_poll_total{job="well", instance="c", thread_id="c-1"}', values: '900 1500 stale _ 10+600x18' }
      # This job is not a streams application.
      - { series: 'up{job="other", instance="d"}', values: '0x22' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="KafkaStreamsInstanceDown", job="ill"}', value: 1 }]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="KafkaStreamsInstanceDown", job="ill"}', value: 1 }]

  - name: a replacement that exits before its first scrape
    interval: 1m
    input_series:
      - { series: 'kafka_streams_client_state{job="ill", instance="a"}', values: '2 2 stale' }
      - { series: 'up{job="ill", instance="a"}', values: '1 1 stale' }
      - { series: 'up{job="ill", instance="b"}', values: '_ _ 0x1500' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsInstanceDown", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsNotRunning", job="ill"}', value: 1 }
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 25h
        exp_samples: [{ labels: '{alertname="KafkaStreamsInstanceDown", job="ill"}', value: 1 }]

  - name: targets that service discovery removes
    interval: 1m
    input_series:
      - { series: 'kafka_streams_client_state{job="ill", instance="a"}', values: '2 2 stale' }
      - { series: 'up{job="ill", instance="a"}', values: '1 1 stale' }
      # A scale-in, whose target is removed after two minutes.
      - { series: 'kafka_streams_client_state{job="well", instance="b"}', values: '2 2 stale' }
      - { series: 'up{job="well", instance="b"}', values: '1 1 0 0 stale' }
      - { series: 'kafka_streams_client_state{job="well", instance="c"}', values: '2x60' }
      - { series: 'up{job="well", instance="c"}', values: '1x60' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="KafkaStreamsNotRunning", job="ill"}', value: 1 }]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples: [{ labels: '{alertname="KafkaStreamsNotRunning", job="ill"}', value: 1 }]

  - name: a crash loop whose instance responds to every scrape
    interval: 1m
    input_series:
      - { series: 'kafka_streams_client_state{job="ill", instance="a"}', values: '2 1 2 1 2 1 2 2x20' }
      - { series: 'up{job="ill", instance="a"}', values: '1x27' }
      - { series: 'kafka_streams_thread_poll_total{job="ill", instance="a", thread_id="a-1"}', values: '900 10 600 20 500 30+600x22' }
      # A deploy and its rollback.
      - { series: 'kafka_streams_client_state{job="well", instance="b"}', values: '2 1 2 1 2x23' }
      - { series: 'kafka_streams_thread_poll_total{job="well", instance="b", thread_id="b-1"}', values: '900 10 600 20+600x24' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="KafkaStreamsCrashLoop", job="ill"}', value: 1 }]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 25m

  - name: a crash loop with a new address at each start
    interval: 1m
    input_series:
      - { series: 'kafka_streams_client_state{job="ill", instance="a"}', values: '2x19 stale' }
      - { series: 'kafka_streams_client_state{job="ill", instance="b"}', values: '_x20 1 stale' }
      - { series: 'kafka_streams_client_state{job="ill", instance="c"}', values: '_x21 2 stale' }
      - { series: 'kafka_streams_client_state{job="ill", instance="d"}', values: '_x22 1 stale' }
      - { series: 'kafka_streams_client_state{job="ill", instance="e"}', values: '_x23 2x20' }
      # A deploy and its rollback replace three instances twice.
      - { series: 'kafka_streams_client_state{job="well", instance="old-1"}', values: '2x18 stale' }
      - { series: 'kafka_streams_client_state{job="well", instance="old-2"}', values: '2x19 stale' }
      - { series: 'kafka_streams_client_state{job="well", instance="old-3"}', values: '2x20 stale' }
      - { series: 'kafka_streams_client_state{job="well", instance="new-1"}', values: '_x19 2x2 stale' }
      - { series: 'kafka_streams_client_state{job="well", instance="new-2"}', values: '_x20 2x2 stale' }
      - { series: 'kafka_streams_client_state{job="well", instance="new-3"}', values: '_x21 2x2 stale' }
      - { series: 'kafka_streams_client_state{job="well", instance="back-1"}', values: '_x22 2x20' }
      - { series: 'kafka_streams_client_state{job="well", instance="back-2"}', values: '_x23 2x20' }
      - { series: 'kafka_streams_client_state{job="well", instance="back-3"}', values: '_x24 2x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 22m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 23m
        exp_samples: [{ labels: '{alertname="KafkaStreamsCrashLoop", job="ill"}', value: 1 }]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 26m
        exp_samples: [{ labels: '{alertname="KafkaStreamsCrashLoop", job="ill"}', value: 1 }]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 40m

  - name: an instance that has exited after a torn commit
    interval: 1m
    input_series:
      - { series: 'kafka_streams_torn_commit{job="ill", instance="a", transaction="7"}', values: '_ 1 stale' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{alertname="KafkaStreamsTornCommit", job="ill"}', value: 1 }]

  - name: commits that are not checked
    interval: 1m
    input_series:
      - { series: 'kafka_streams_thread_unchecked_topics{job="ill", instance="a", thread_id="a-1"}', values: '1x10' }
      - { series: 'kafka_streams_thread_unchecked_topics{job="well", instance="b", thread_id="b-1"}', values: '0x6 1x4' }
      - { series: 'kafka_streams_thread_unchecked_commit_age_seconds{job="ill", instance="a", thread_id="a-1"}', values: '0+60x10' }
      - { series: 'kafka_streams_thread_unchecked_commit_age_seconds{job="well", instance="b", thread_id="b-1"}', values: '1x7 70 1 1' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsTopicUnchecked", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsCommitChecksStalled", job="ill"}', value: 1 }

  - name: a stream thread that failed and was replaced
    interval: 1m
    input_series:
      - { series: 'kafka_streams_failed_stream_threads{job="ill", instance="a"}', values: '0x5 1x20' }
      - { series: 'kafka_streams_failed_stream_threads{job="well", instance="b"}', values: '3x25' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{alertname="KafkaStreamsThreadFails", job="ill"}', value: 1 }]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m

  - name: a thread blocked by a closure
    interval: 1m
    input_series:
      - { series: 'kafka_streams_thread_last_poll_seconds_ago{job="ill", instance="a", thread_id="a-1"}', values: '0 0 30+60x10' }
      - { series: 'kafka_streams_thread_last_poll_seconds_ago{job="well", instance="b", thread_id="b-1"}', values: '0 40 0 1 0 0 50 0 0 0 0 0' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="KafkaStreamsThreadStuck", job="ill"}', value: 1 }]

  - name: records are waiting and nothing is processed
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_records_lag{job="ill", instance="a", task_id="0_0", topic="in"}', values: '500x20' }
      - { series: 'kafka_streams_thread_process_total{job="ill", instance="a", thread_id="a-1"}', values: '7000x20' }
      # The same backlog, but it is being processed.
      - { series: 'kafka_streams_task_records_lag{job="well", instance="b", task_id="0_0", topic="in"}', values: '500x20' }
      - { series: 'kafka_streams_thread_process_total{job="well", instance="b", thread_id="b-1"}', values: '7000+6000x20' }
      # Nothing is processed, because there is no input.
      - { series: 'kafka_streams_task_records_lag{job="well", instance="c", task_id="0_0", topic="in"}', values: '0x20' }
      - { series: 'kafka_streams_thread_process_total{job="well", instance="c", thread_id="c-1"}', values: '7000x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="KafkaStreamsNoProgress", job="ill"}', value: 1 }]

  - name: a stalled watermark while records are waiting
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_watermark_lag_seconds{job="ill", task_id="1_0"}', values: '1+60x15' }
      - { series: 'kafka_streams_task_watermark_seconds{job="ill", task_id="1_0"}', values: '1000x15' }
      # A backlog that advances, and a task without input.
      - { series: 'kafka_streams_task_watermark_lag_seconds{job="well", task_id="1_0"}', values: '90000-600x15' }
      - { series: 'kafka_streams_task_watermark_seconds{job="well", task_id="1_0"}', values: '1000+660x15' }
      - { series: 'kafka_streams_task_watermark_lag_seconds{job="well", task_id="1_1"}', values: '0x15' }
      - { series: 'kafka_streams_task_watermark_seconds{job="well", task_id="1_1"}', values: '1000x15' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="KafkaStreamsWatermarkStalled", job="ill"}', value: 1 }]

  - name: records out of order
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_out_of_order_records_total{job="ill", task_id="1_0"}', values: '0x5 3x10' }
      - { series: 'kafka_streams_task_out_of_order_records_total{job="well", task_id="1_0"}', values: '3x15' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{alertname="KafkaStreamsOutOfOrderRecords", job="ill"}', value: 1 }]

  - name: input arrives faster than it is processed
    interval: 1m
    input_series:
      # 100 records per second are processed, and 110 arrive.
      - { series: 'kafka_streams_task_records_lag{job="ill", instance="a", task_id="0_0", topic="in"}', values: '6000+600x60' }
      - { series: 'kafka_streams_topic_records_consumed_total{job="ill", instance="a", task_id="0_0", topic="in"}', values: '0+6000x60' }
      - { series: 'kafka_streams_thread_process_total{job="ill", instance="a", thread_id="a-1"}', values: '0+6000x60' }
      # Far behind, and catching up.
      - { series: 'kafka_streams_task_records_lag{job="well", instance="b", task_id="0_0", topic="in"}', values: '900000-6000x60' }
      - { series: 'kafka_streams_topic_records_consumed_total{job="well", instance="b", task_id="0_0", topic="in"}', values: '0+12000x60' }
      - { series: 'kafka_streams_thread_process_total{job="well", instance="b", thread_id="b-1"}', values: '0+12000x60' }
      # The lag varies by about one second of work.
      - { series: 'kafka_streams_task_records_lag{job="well", instance="b", task_id="1_0", topic="other"}', values: '10+1x60' }
      - { series: 'kafka_streams_topic_records_consumed_total{job="well", instance="b", task_id="1_0", topic="other"}', values: '0+6000x60' }
    promql_expr_test:
      - expr: count by (alertname, job, topic) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: [{ labels: '{alertname="KafkaStreamsLagGrows", job="ill", topic="in"}', value: 1 }]

  - name: a group that keeps rebalancing
    interval: 1m
    input_series:
      - { series: 'kafka_streams_client_state{job="ill", instance="a"}', values: '2 1x20' }
      - { series: 'kafka_streams_state_updater_active_restoring_tasks{job="ill", instance="a", thread_id="a-1"}', values: '0x20' }
      # This instance is restoring.
      - { series: 'kafka_streams_client_state{job="well", instance="b"}', values: '1x20' }
      - { series: 'kafka_streams_state_updater_active_restoring_tasks{job="well", instance="b", thread_id="b-1"}', values: '4x20' }
      # This new instance waits for its turn while another warms up.
      - { series: 'kafka_streams_client_state{job="growing", instance="c"}', values: '1x20' }
      - { series: 'kafka_streams_state_updater_warm_up_tasks{job="growing", instance="d", thread_id="d-1"}', values: '2x20' }
      - { series: 'kafka_streams_state_updater_stalled_warm_up_tasks{job="growing", instance="d", thread_id="d-1"}', values: '0x20' }
      # A stalled warm-up explains nothing.
      - { series: 'kafka_streams_state_updater_warm_up_tasks{job="ill", instance="e", thread_id="e-1"}', values: '1x20' }
      - { series: 'kafka_streams_state_updater_stalled_warm_up_tasks{job="ill", instance="e", thread_id="e-1"}', values: '1x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsRebalancing", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsWarmUpStalled", job="ill"}', value: 1 }

  - name: transactions that are aborted
    interval: 1m
    input_series:
      - { series: 'kafka_streams_thread_transaction_abort_total{job="ill", instance="a", thread_id="a-1", reason="undelivered"}', values: '0+4x20' }
      - { series: 'kafka_streams_thread_commit_total{job="ill", instance="a", thread_id="a-1"}', values: '0+10x20' }
      # The same number of aborts, among ten commits per second.
      - { series: 'kafka_streams_thread_transaction_abort_total{job="well", instance="b", thread_id="b-1", reason="undelivered"}', values: '0+4x20' }
      - { series: 'kafka_streams_thread_commit_total{job="well", instance="b", thread_id="b-1"}', values: '0+600x20' }
      # A single abort, which is normal after a long rebalance.
      - { series: 'kafka_streams_thread_transaction_abort_total{job="well", instance="c", thread_id="c-1", reason="tasks-lost"}', values: '0x5 1x15' }
      - { series: 'kafka_streams_thread_commit_total{job="well", instance="c", thread_id="c-1"}', values: '0x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="KafkaStreamsAbortSpike", job="ill"}', value: 1 }]

  - name: two processes with one identity
    interval: 1m
    input_series:
      - { series: 'kafka_streams_thread_producer_replaced_total{job="ill", instance="a", thread_id="a-1", reason="fenced"}', values: '0+1x20' }
      - { series: 'kafka_streams_thread_producer_replaced_total{job="well", instance="b", thread_id="b-1", reason="fenced"}', values: '0x5 1x15' }
      - { series: 'kafka_streams_thread_producer_replaced_total{job="well", instance="b", thread_id="b-1", reason="failed"}', values: '0+1x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="KafkaStreamsFencedLoop", job="ill"}', value: 1 }]

  - name: a transaction that timed out
    interval: 1m
    input_series:
      - { series: 'kafka_streams_thread_transaction_timeout_total{job="ill", instance="a", thread_id="a-1"}', values: '0x5 1x20' }
      - { series: 'kafka_streams_thread_transaction_timeout_total{job="well", instance="b", thread_id="b-1"}', values: '2x25' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{alertname="KafkaStreamsTransactionTimeout", job="ill"}', value: 1 }]

  - name: an open transaction of another producer
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_last_stable_offset_lag{job="ill", instance="a", task_id="0_0", topic="in"}', values: '0 3+10x20' }
      - { series: 'kafka_streams_task_records_lag{job="ill", instance="a", task_id="0_0", topic="in"}', values: '0x21' }
      - { series: 'kafka_streams_topic_records_consumed_total{job="ill", instance="a", task_id="0_0", topic="in"}', values: '900x21' }
      # A transaction is always open, but records still arrive.
      - { series: 'kafka_streams_task_last_stable_offset_lag{job="well", instance="b", task_id="0_0", topic="in"}', values: '5x21' }
      - { series: 'kafka_streams_task_records_lag{job="well", instance="b", task_id="0_0", topic="in"}', values: '0x21' }
      - { series: 'kafka_streams_topic_records_consumed_total{job="well", instance="b", task_id="0_0", topic="in"}', values: '0+600x21' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="KafkaStreamsInputHeldBack", job="ill"}', value: 1 }]

  - name: a hanging transaction
    interval: 1m
    input_series:
      - { series: 'kafka_streams_thread_hanging_transactions{job="ill", instance="a", thread_id="a-1"}', values: '0 2x10' }
      - { series: 'kafka_streams_thread_hanging_transactions{job="well", instance="b", thread_id="b-1"}', values: '0x11' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{ labels: '{alertname="KafkaStreamsHangingTransaction", job="ill"}', value: 1 }]

  - name: records that cannot be read, with a dead letter topic and without
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_record_errors_total{job="ill", instance="a", task_id="0_0", stage="deserialization"}', values: '0x3 2x20' }
      - { series: 'kafka_streams_task_dead_letters_total{job="ill", instance="a", task_id="0_0"}', values: '0x3 2x20' }
      - { series: 'kafka_streams_task_record_errors_total{job="well", instance="b", task_id="0_0", stage="deserialization"}', values: '9x23' }
      - { series: 'kafka_streams_task_dead_letters_total{job="well", instance="b", task_id="0_0"}', values: '9x23' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsRecordErrors", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsDeadLetters", job="ill"}', value: 1 }
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 15m

  - name: one dropped record for each reason
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="null-key"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="null-value"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="late"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="expired"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="invalid-timestamp"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="unreadable"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="failed"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="unwritable"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="too-large"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="no-partition"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="outdated"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_unpartitioned_records_total{job="ill", instance="a", task_id="0_0"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_thread_refused_records_total{job="ill", instance="a", thread_id="a-1"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_skipped_offsets_total{job="ill", instance="a", task_id="0_0"}', values: '0x19 1x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="well", instance="b", task_id="0_0", reason="late"}', values: '7x40' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 19m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsLateRecordsDropped", job="ill"}', value: 2 }
          - { labels: '{alertname="KafkaStreamsRecordsDropped", job="ill"}', value: 5 }
          - { labels: '{alertname="KafkaStreamsIncompleteRecordsDropped", job="ill"}', value: 3 }
          - { labels: '{alertname="KafkaStreamsKeylessRecordsDropped", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsOutdatedUpdatesDropped", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsRecordsRefused", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsInputSkipped", job="ill"}', value: 1 }
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 35m

  - name: a single burst of drops before the first scrape of a new series
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="null-key"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="null-value"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="late"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="expired"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="invalid-timestamp"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="unreadable"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="failed"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="unwritable"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="too-large"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="no-partition"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="outdated"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_unpartitioned_records_total{job="ill", instance="a", task_id="0_0"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_thread_refused_records_total{job="ill", instance="a", thread_id="a-1"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_skipped_offsets_total{job="ill", instance="a", task_id="0_0"}', values: '_x20 31002x20' }
      - { series: 'kafka_streams_task_dropped_records_total{job="well", instance="b", task_id="0_0", reason="late"}', values: '_x20 0x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 19m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsLateRecordsDropped", job="ill"}', value: 2 }
          - { labels: '{alertname="KafkaStreamsRecordsDropped", job="ill"}', value: 5 }
          - { labels: '{alertname="KafkaStreamsIncompleteRecordsDropped", job="ill"}', value: 3 }
          - { labels: '{alertname="KafkaStreamsKeylessRecordsDropped", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsOutdatedUpdatesDropped", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsRecordsRefused", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsInputSkipped", job="ill"}', value: 1 }
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 35m

  - name: an input with required history gets a finite retention
    interval: 1m
    input_series:
      - { series: 'kafka_streams_inputs_at_risk{job="ill", instance="a"}', values: '0x5 1x5' }
      - { series: 'kafka_streams_inputs_at_risk{job="well", instance="b"}', values: '0x11' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsHistoryAtRisk", job="ill"}', value: 1 }

  - name: a permission that a safeguard needs is withdrawn
    interval: 1m
    input_series:
      - { series: 'kafka_streams_missing_safeguards{job="ill", instance="a"}', values: '0x5 2x10' }
      - { series: 'kafka_streams_missing_safeguards{job="well", instance="b"}', values: '0x5 1x1 0x8' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsSafeguardMissing", job="ill"}', value: 1 }

  - name: drops of a task that is scraped once and then moves away
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_dropped_records_total{job="ill", instance="a", task_id="0_0", reason="late"}', values: '_x20 5 stale' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 19m
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsLateRecordsDropped", job="ill"}', value: 1 }
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 35m

  - name: a slow restore
    interval: 1m
    input_series:
      - { series: 'kafka_streams_state_updater_active_restoring_tasks{job="ill", instance="a", thread_id="a-1"}', values: '4x10 1x20' }
      - { series: 'kafka_streams_state_updater_active_restoring_tasks{job="well", instance="b", thread_id="b-1"}', values: '4x10 0x20' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [{ labels: '{alertname="KafkaStreamsRestoreSlow", job="ill"}', value: 1 }]

  - name: a stalled warm-up
    interval: 1m
    input_series:
      - { series: 'kafka_streams_state_updater_stalled_warm_up_tasks{job="ill", instance="a", thread_id="a-1"}', values: '0 1x10' }
      - { series: 'kafka_streams_state_updater_stalled_warm_up_tasks{job="well", instance="b", thread_id="b-1"}', values: '0 1x3 0x10' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{alertname="KafkaStreamsWarmUpStalled", job="ill"}', value: 1 }]

  - name: memory near its limit
    interval: 1m
    input_series:
      - { series: 'kafka_streams_memory_bytes{job="ill", instance="a", part="process"}', values: '950000000x10' }
      - { series: 'kafka_streams_memory_limit_bytes{job="ill", instance="a", part="process"}', values: '1000000000x10' }
      # RocksDB's block cache is normally full.
      - { series: 'kafka_streams_memory_bytes{job="well", instance="b", part="process"}', values: '600000000x10' }
      - { series: 'kafka_streams_memory_limit_bytes{job="well", instance="b", part="process"}', values: '1000000000x10' }
      - { series: 'kafka_streams_memory_bytes{job="well", instance="b", part="storage"}', values: '270000000x10' }
      - { series: 'kafka_streams_memory_limit_bytes{job="well", instance="b", part="storage"}', values: '270000000x10' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{alertname="KafkaStreamsMemoryNearLimit", job="ill"}', value: 1 }]
    alert_rule_test:
      - alertname: KafkaStreamsMemoryNearLimit
        eval_time: 8m
        exp_alerts:
          - exp_labels: { job: ill, instance: a, severity: warning }
            exp_annotations:
              summary: ill on a uses 95% of its memory limit
              description: At 100 % the system kills the process. It would resume from its last commit and reach the same limit again.
              runbook_url: docs/guide/src/runbooks.md#memory

  - name: a full disk
    interval: 1m
    input_series:
      - { series: 'kafka_streams_state_background_errors{job="ill", instance="a", task_id="0_0", rocksdb_state_id="rows"}', values: '0 1x10' }
      - { series: 'kafka_streams_state_background_errors{job="well", instance="b", task_id="0_0", rocksdb_state_id="rows"}', values: '0x11' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{ labels: '{alertname="KafkaStreamsStorageErrors", job="ill"}', value: 1 }]

  - name: brokers that do not respond
    interval: 1m
    input_series:
      - { series: 'kafka_streams_last_broker_response_seconds_ago{job="ill", instance="a"}', values: '0+60x10' }
      # The only broker is restarted.
      - { series: 'kafka_streams_last_broker_response_seconds_ago{job="well", instance="b"}', values: '0 0 10 70 0x6' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{ labels: '{alertname="KafkaStreamsBrokersUnreachable", job="ill"}', value: 1 }]

  - name: replicas that are missing
    interval: 1m
    input_series:
      - { series: 'kafka_streams_under_min_isr_partitions{job="ill", instance="a", topic="out"}', values: '0 2x30' }
      - { series: 'kafka_streams_under_replicated_partitions{job="ill", instance="a", topic="out"}', values: '0 2x30' }
      # A broker is restarted.
      - { series: 'kafka_streams_under_min_isr_partitions{job="well", instance="b", topic="out"}', values: '0x31' }
      - { series: 'kafka_streams_under_replicated_partitions{job="well", instance="b", topic="out"}', values: '0 2x5 0x25' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="KafkaStreamsTopicUnderMinIsr", job="ill"}', value: 1 }]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsTopicUnderMinIsr", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsTopicUnderReplicated", job="ill"}', value: 1 }

  - name: a missed savepoint
    interval: 1m
    input_series:
      - { series: 'kafka_streams_savepoint_age_seconds{job="ill", instance="a"}', values: '93000+60x40' }
      # The daily savepoint takes an hour.
      - { series: 'kafka_streams_savepoint_age_seconds{job="well", instance="b"}', values: '87600+60x40' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsSavepointOld", job="ill"}', value: 1 }

  - name: unbilled usage
    interval: 1m
    input_series:
      - { series: 'kafka_streams_task_problems{job="ill", instance="a", problem="rejected"}', values: '0 3x70' }
      - { series: 'kafka_streams_task_problems{job="ill", instance="a", problem="conflicting"}', values: '0 3x70' }
      - { series: 'kafka_streams_task_problems{job="ill", instance="a", problem="pending"}', values: '0 3x70' }
      - { series: 'kafka_streams_task_problems{job="ill", instance="a", problem="unpriced"}', values: '0 3x70' }
      - { series: 'kafka_streams_task_problems{job="ill", instance="a", problem="overdue"}', values: '0 3x70' }
      - { series: 'kafka_streams_task_problems{job="ill", instance="a", problem="late-versions"}', values: '0 3x70' }
      - { series: 'metering_export_failing{job="ill", instance="a"}', values: '0 1x70' }
      - { series: 'metering_export_failing{job="well", instance="b"}', values: '0x59 1x3 0x6' }
      # A subscription follows its first events, and a restart delays a statement.
      - { series: 'kafka_streams_task_problems{job="well", instance="b", problem="pending"}', values: '0x40 3x25 0x5' }
      - { series: 'kafka_streams_task_problems{job="well", instance="b", problem="overdue"}', values: '0x62 1x4 0x4' }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="KafkaStreamsLateTableRows", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsUsageRejected", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsUsageConflicting", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsUsagePending", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsUsageUnpriced", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsStatementsOverdue", job="ill"}', value: 1 }
          - { labels: '{alertname="KafkaStreamsExportFailing", job="ill"}', value: 1 }
