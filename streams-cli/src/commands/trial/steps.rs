//! The steps of a trial. Each sends more records, and requires that the application has counted the committed ones once.

use std::time::Duration;

use streams_core::config;
use streams_core::config::ClientIds;
use streams_core::kafka::ConditionKind;
use streams_core::kafka::app_defaults::{prefer_rolling_deploys, prefer_short_session};
use streams_core::kafka::inspect::{DoctorOptions, Inspector, NewTopics, create_topics};
use streams_core::kafka::producer::TransactionalProducer;
use streams_core::kafka::upgrade::Clients;
use streams_core::output::OutputBuffer;
use streams_dsl::savepoint::{Restore, Save, Savepoints};
use streams_dsl::{BoxError, KafkaStreams};

use super::Limits;
use super::temporary::{REQUEST_MS, STORE, Temporary, wait_for};

/// A round has one record with each value, in each partition.
const VALUES: [&str; 4] = ["a", "b", "c", "d"];
const PARTITIONS: i32 = 2;
const CLOSE_TIMEOUT: Duration = Duration::from_secs(20);

/// A request without which the application runs with a limit.
struct OptionalRequest {
    api_key: i16,
    version: i16,
    limit: &'static str,
}

#[rustfmt::skip]
const OPTIONAL_REQUESTS: [OptionalRequest; 5] = [
    OptionalRequest { api_key: 3, version: 10, limit: "no topic ids: a recreated topic can go unnoticed. Do not recreate topics" },
    OptionalRequest { api_key: 21, version: 0, limit: "no DeleteRecords: repartition topics grow. Plan their disk space" },
    OptionalRequest { api_key: 44, version: 0, limit: "no IncrementalAlterConfigs: change topic configs yourself when the log asks for it" },
    OptionalRequest { api_key: 61, version: 0, limit: "no DescribeProducers: a lost marker is not repaired. Alert on the consumers' lag" },
    OptionalRequest { api_key: 65, version: 0, limit: "no DescribeTransactions: `streams txn` does not work. Use the service's own tools" },
];

pub(super) struct Steps<'t> {
    temporary: &'t Temporary,
    streams: Option<KafkaStreams>,
    /// The number of rounds that were committed.
    rounds: i64,
}

impl<'t> Steps<'t> {
    pub(super) fn new(temporary: &'t Temporary) -> Self {
        Steps {
            temporary,
            streams: None,
            rounds: 0,
        }
    }

    pub(super) fn requests(&self) -> Limits {
        let (facts, _) = self.inspector()?.examine_with_skipped(&DoctorOptions::default())?;
        if let Some(finding) = facts.findings().iter().find(|finding| finding.rule == "version") {
            return Err(format!("{}: {}; {}", finding.subject, finding.reason, finding.remedy).into());
        }
        let mut limits = Vec::new();
        for optional in &OPTIONAL_REQUESTS {
            if !facts
                .offers
                .iter()
                .all(|broker| broker.requests.get(&optional.api_key) >= Some(&optional.version))
            {
                limits.push(optional.limit.to_owned());
            }
        }
        Ok(limits)
    }

    pub(super) fn topics(&self) -> Limits {
        let wanted = NewTopics {
            partitions: PARTITIONS,
            retention_ms: -1,
            applies: true,
        };
        create_topics(&self.inspector()?, &self.temporary.topology, &wanted)?;
        Ok(Vec::new())
    }

    pub(super) fn processing(&mut self) -> Limits {
        self.start()?;
        self.count_a_round()
    }

    pub(super) fn transactions(&mut self) -> Limits {
        self.send_a_round()?.abort(REQUEST_MS)?;
        self.count_a_round()
    }

    pub(super) fn fencing(&mut self) -> Limits {
        let replaced = self.send_a_round()?;
        self.count_a_round()?;
        if replaced.commit(REQUEST_MS).is_ok() {
            return Err("a replaced producer could commit, so results can be doubled; use other brokers".into());
        }
        self.count_a_round()
    }

    pub(super) fn commit_checks(&self) -> Limits {
        let inspector = self.inspector()?;
        let examination = DoctorOptions {
            topology: Some(self.temporary.topology.clone()),
            ..DoctorOptions::default()
        };
        let (facts, _) = inspector.examine_with_skipped(&examination)?;
        let (mut torn, mut skipped) = (Vec::new(), Vec::new());
        inspector.torn_commits(&facts, &mut torn, &mut skipped);
        if let Some(finding) = torn.first() {
            return Err(finding.reason.clone().into());
        }
        let mut limits = Vec::from_iter(skipped.iter().map(|check| format!("not checked: {check}")));
        for overview in self.streams.iter().filter_map(|streams| streams.health().overview()) {
            let unchecked = overview
                .conditions
                .into_iter()
                .filter(|it| it.kind == ConditionKind::TopicUnchecked);
            limits.extend(unchecked.map(|condition| condition.message));
        }
        Ok(limits)
    }

    pub(super) fn restore(&mut self) -> Limits {
        self.stop()?;
        std::fs::remove_dir_all(&self.temporary.config.state_dir)?;
        self.start()?;
        self.count_a_round()
    }

    pub(super) fn savepoint(&mut self) -> Limits {
        let Temporary { config, topology, .. } = self.temporary;
        let location = self.temporary.directory().join("savepoints");
        let storage = streams_snapshots::savepoint_storage(&location.to_string_lossy())?;
        let savepoints = Savepoints::new(storage, &config.application_id);
        // Only exactly-once can be saved while it runs.
        if !self.temporary.is_exactly_once() {
            self.stop()?;
            self.wait_for_empty_group()?;
        }
        let saved = Save::new(&savepoints, topology, config).run(|_| {})?;
        self.stop()?;
        self.wait_for_empty_group()?;
        Restore::new(&savepoints, &saved.name, topology, config)
            .replace()
            .apply(|_| {})?;
        self.start()?;
        self.count_a_round()
    }

    fn inspector(&self) -> Result<Inspector, BoxError> {
        Ok(Inspector::new(&self.temporary.config)?.within_ms(REQUEST_MS))
    }

    fn start(&mut self) -> Result<(), BoxError> {
        let Temporary { config, topology, .. } = self.temporary;
        let streams = self
            .streams
            .insert(KafkaStreams::new(topology.clone(), config.clone())?);
        prefer_rolling_deploys(streams)?;
        prefer_short_session(streams);
        Ok(streams.start()?)
    }

    fn stop(&mut self) -> Result<(), BoxError> {
        match self.streams.take().is_none_or(|streams| streams.close(CLOSE_TIMEOUT)) {
            true => Ok(()),
            false => Err(format!("the instance did not stop within {} s", CLOSE_TIMEOUT.as_secs()).into()),
        }
    }

    fn wait_for_empty_group(&self) -> Result<(), BoxError> {
        let clients = Clients::new(&self.temporary.config, "trial")?;
        wait_for("the group's members to leave", || Ok(clients.group_now().is_ok()))
    }

    /// Returns the producer, whose transaction is open. All rounds have the same transactional id.
    fn send_a_round(&self) -> Result<TransactionalProducer, BoxError> {
        let config = &self.temporary.config;
        let properties = config::producer_properties(config, &ClientIds::new(config, "sender"), 1);
        let mut producer = TransactionalProducer::new(self.temporary.client(properties))?;
        if self.temporary.is_exactly_once() {
            producer.init_transactions(REQUEST_MS)?;
        }
        let (mut records, now_ms) = (OutputBuffer::default(), jiff::Timestamp::now().as_millisecond());
        let topic = records.topic(&self.temporary.input);
        for partition in 0..PARTITIONS {
            for value in VALUES.map(str::as_bytes) {
                records.push(topic, partition, now_ms, Some(value), Some(value), [], 0)?;
            }
        }
        let epoch = producer.begin()?;
        producer.send_all(&records)?;
        producer.flush(REQUEST_MS)?;
        match producer.reports(epoch).cause() {
            Some(failure) => Err(failure.to_string().into()),
            None => Ok(producer),
        }
    }

    fn count_a_round(&mut self) -> Limits {
        let producer = self.send_a_round()?;
        if self.temporary.is_exactly_once() {
            producer.commit(REQUEST_MS)?;
        }
        self.rounds += 1;
        let (streams, expected) = (
            self.streams.as_ref().ok_or("no instance runs")?,
            self.rounds * i64::from(PARTITIONS),
        );
        wait_for("the application to count its input; its log may name the cause", || {
            if let Some(error) = streams.error() {
                return Err(error.into());
            }
            if self.temporary.is_interrupted() {
                return Err("the trial was interrupted".into());
            }
            let store = streams.store::<String, i64>(STORE).ok();
            let counts = VALUES.map(|value| Some(store.as_ref()?.get(&value.to_owned()).ok()?.result?.value));
            match counts.iter().flatten().max() {
                Some(count) if *count > expected => {
                    Err(format!("{expected} records were counted as {count}; use other brokers").into())
                }
                _ => Ok(counts == [Some(expected); VALUES.len()]),
            }
        })?;
        Ok(Vec::new())
    }
}

impl Drop for Steps<'_> {
    fn drop(&mut self) {
        // The removal reports a member that has stayed.
        let _ = self.stop();
    }
}
