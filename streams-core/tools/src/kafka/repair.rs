//! Runs the engine's repair of torn commits on a cluster, and keeps other tools from destroying its evidence.

use super::appender::Appender;
use super::deadline::Deadline;
use super::group::list_transactions;
use super::producer::OffsetCommit;
use super::transaction_logs::ClusterTransactions;
use super::upgrade::{Clients, UpgradeError};
use crate::codec::OutputRange;
use crate::config::StreamsConfig;
use crate::runtime::commit_check::repair::{RepairClient, RepairOptions, RepairReport, repair};
use crate::runtime::commit_check::{Commit, LogCopy, Missing, Survey, TransactionLogs};
use crate::test_driver::LogRecord;
use crate::{BoxError, GroupOffset, TopicPartition};

/// Finds an application's torn commits, and repairs them.
///
/// # Errors
/// Fails if instances are running, the right repair is unknown, or a request fails. Nothing is half repaired then.
pub fn repair_cluster(config: &StreamsConfig, options: RepairOptions) -> Result<RepairReport, BoxError> {
    let clients = Clients::new(config, "txn-repair")?;
    clients.type_without_members()?;
    let mut client = ClusterRepair {
        logs: clients.transactions(),
        clients,
        appender: None,
    };
    Ok(repair(&config.application_id, options, &mut client)?)
}

impl Clients {
    pub(super) fn transactions(&self) -> ClusterTransactions {
        ClusterTransactions::new(&self.config, &self.target, &self.admin)
    }

    /// Probes the application's latest transactions. Returns `None` if it has no manifests.
    pub(super) fn survey(&self) -> Result<Option<Survey>, Missing> {
        let mut logs = self.transactions();
        match LogCopy::find(&self.config.application_id, &mut logs)? {
            Some(copy) => Survey::of_group(&copy, &mut logs).map(Some),
            None => Ok(None),
        }
    }

    /// Fails if a stopped application has a commit that needs a repair. A tool that leaves its manifests behind would hide that.
    #[allow(clippy::disallowed_methods, reason = "a pause between requests to the brokers")]
    pub(super) fn check_commits(&self) -> Result<(), UpgradeError> {
        /// How long the markers of the last commit may take, in milliseconds.
        const MARKERS_MS: u64 = 10_000;
        let deadline = Deadline::after_ms(MARKERS_MS);
        let torn = |commit: &Commit, advice| UpgradeError::TornCommit {
            transaction: commit.to_string(),
            advice,
        };
        loop {
            let error = match self.survey() {
                Ok(None) => return Ok(()),
                Ok(Some(survey)) => match (survey.torn().next(), survey.unfinished().next()) {
                    (Some(commit), _) => return Err(torn(commit, commit.rewind_advice())),
                    (None, Some(commit)) => torn(commit, ""),
                    (None, None) => {
                        for (topic, cause) in survey.skipped() {
                            tracing::warn!(
                                topic,
                                cause,
                                "a torn commit in this topic would go unnoticed; the check needs Read"
                            );
                        }
                        for outcome in survey.unknown() {
                            tracing::warn!(outcome, "an outcome is unknown, so a torn commit would go unnoticed");
                        }
                        return Ok(());
                    }
                },
                Err(missing) => UpgradeError::Read {
                    topic: "the last transactions".to_owned(),
                    reason: missing.to_string(),
                },
            };
            if deadline.has_passed() {
                return Err(error);
            }
            std::thread::sleep(std::time::Duration::from_millis(200));
        }
    }
}

struct ClusterRepair {
    clients: Clients,
    logs: ClusterTransactions,
    appender: Option<Appender>,
}

impl ClusterRepair {
    fn appender(&mut self) -> Result<&mut Appender, BoxError> {
        Ok(self.appender.as_mut().ok_or("the producer is not initialized")?)
    }
}

impl RepairClient for ClusterRepair {
    fn logs(&mut self) -> &mut dyn TransactionLogs {
        &mut self.logs
    }

    fn is_compacted(&mut self, topic: &str) -> Result<bool, Missing> {
        let configs = self.clients.admin.describe_configs(topic, self.clients.timeout_ms);
        let mut configs = configs.map_err(|error| Missing::Unavailable(error.to_string()))?;
        match configs.remove("cleanup.policy").and_then(|policy| policy.value) {
            Some(policy) => Ok(policy.contains("compact")),
            None => Err(Missing::Refused("the brokers report no cleanup.policy".to_owned())),
        }
    }

    fn transactional_id_of(&mut self, producer_id: i64) -> Option<String> {
        let mut open = list_transactions(&self.clients.target, &["Ongoing"]).ok()?.into_iter();
        let (_, found) = open.find(|(_, listed)| listed.producer_id == producer_id)?;
        Some(found.transactional_id)
    }

    fn init(&mut self, transactional_id: &str) -> Result<(), BoxError> {
        self.appender = Some(Appender::with_id(&self.clients, transactional_id)?);
        Ok(())
    }

    fn push(&mut self, at: &TopicPartition, record: &LogRecord) -> Result<(), BoxError> {
        let parts = [record.key.as_deref(), record.value.as_deref()];
        let headers = record
            .headers
            .iter()
            .map(|header| (&*header.key, header.value.as_deref()));
        self.appender()?.push((at, record.timestamp_ms), parts, headers)
    }

    fn flush(&mut self) -> Result<Vec<OutputRange>, BoxError> {
        let appender = self.appender()?;
        appender.send()?;
        Ok(appender.outputs())
    }

    fn commit(&mut self, offsets: Vec<GroupOffset>) -> Result<(), BoxError> {
        let offsets = Vec::from_iter(offsets.into_iter().map(|offset| OffsetCommit {
            topic: offset.topic,
            partition: offset.partition,
            offset: offset.offset,
            leader_epoch: offset.leader_epoch,
            metadata: offset.metadata,
        }));
        let group_id = self.clients.config.application_id.clone();
        self.appender()?.send_offsets(&group_id, &offsets)?;
        self.appender()?.commit()
    }
}
