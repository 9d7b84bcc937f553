//! The topic `<application.id>-topology-history`, which lists the topologies that rolling deploys have activated.
//!
//! A record's value is a [`Version`], and its key is the offset of the record that it replaces. A record whose key is
//! any other offset has lost a race and is ignored, so each version was compared with its actual predecessor. A null
//! value clears the history. A record with the key `drain` and that offset holds a [`Request`]; versions that do not know
//! it take it for the loser of a race. The same holds for a [`ShareClaim`], whose key starts with `share`.

use super::{Clients, Copier, Topics, UpgradeError};
use crate::TopicPartition;
use crate::codec::drain_request::Request;
use crate::config::StreamsConfig;
use crate::kafka::admin::{Isolation, OffsetSpec, TopicSpec};
use crate::kafka::errors::ClientErrorKind;
use crate::membership::classic::ShareClaim;
use crate::topology::{LockError, TopologyLock};

/// The last line of a version that a restore has recorded for an application which may not use rolling deploys. Without them,
/// nothing records its later versions.
const RESTORED: &str = "# restored\n";

/// The processing order on the first line, followed by the lockfile without its comments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Version(pub(super) String);

impl Version {
    pub(super) fn new(lock: &TopologyLock, config: &StreamsConfig) -> Self {
        let order = config.processing_order.name();
        let text = lock.to_text();
        let lines: Vec<&str> = text.lines().filter(|line| !line.starts_with('#')).collect();
        Version(format!("# processing.order={order}\n{}\n", lines.join("\n")))
    }

    pub(super) fn checksum(&self) -> u32 {
        crc32fast::hash(self.0.as_bytes())
    }

    pub(super) fn order(&self) -> &str {
        self.0.lines().next().unwrap_or_default().trim_start_matches("# ")
    }

    pub(super) fn lock(&self) -> Result<TopologyLock, LockError> {
        TopologyLock::parse(&self.0)
    }
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct History {
    /// The versions since the history was last cleared, oldest first.
    pub(super) versions: Vec<Version>,
    /// The offset of the last record that was not ignored.
    head: Option<i64>,
    /// The offset after the last record.
    pub(super) end: i64,
    /// The last request to the instances of the last version.
    pub(super) request: Option<Request>,
    /// Each instance's latest claim, oldest first: those that led to the last version, and those written since.
    pub(super) claims: Vec<ShareClaim>,
}

impl History {
    /// Returns the last version, if rolling deploys keep it up to date.
    fn activated(&self) -> Option<&Version> {
        self.versions.last().filter(|last| !last.0.ends_with(RESTORED))
    }

    fn key(&self) -> String {
        self.head.unwrap_or(-1).to_string()
    }

    fn request_key(&self) -> String {
        format!("drain {}", self.key())
    }

    /// Returns the key that a claim at `offset` must have. A new share counts only if its writer had read all earlier
    /// records, so two instances never choose the same tasks in a race.
    fn claim_key(&self, claim: &ShareClaim, offset: i64) -> String {
        match claim.round {
            None => format!("share {} {offset}", self.key()),
            Some(_) => format!("share {}", self.key()),
        }
    }

    fn read(&mut self, offset: i64, key: Option<&[u8]>, value: Option<&[u8]>) {
        self.end = offset + 1;
        match value {
            None => self.versions.clear(),
            Some(text) if key.is_some_and(|key| key.starts_with(b"drain ")) => {
                if key == Some(self.request_key().as_bytes()) {
                    self.request = Request::decode(&String::from_utf8_lossy(text));
                }
                return;
            }
            Some(text) if key.is_some_and(|key| key.starts_with(b"share ")) => {
                if let Some(claim) = ShareClaim::decode(&String::from_utf8_lossy(text)) {
                    if key == Some(self.claim_key(&claim, offset).as_bytes()) {
                        self.claims.retain(|earlier| earlier.instance != claim.instance);
                        self.claims.push(claim);
                    }
                }
                return;
            }
            Some(_) if self.head.is_some() && key != Some(self.key().as_bytes()) => return,
            Some(text) => self.versions.push(Version(String::from_utf8_lossy(text).into_owned())),
        }
        (self.head, self.request) = (Some(offset), None);
        let active = self.versions.last().map(Version::checksum);
        self.claims.retain(|claim| Some(claim.version) == active);
    }
}

impl Clients {
    pub(super) fn history_topic(&self) -> String {
        format!("{}-topology-history", self.config.application_id)
    }

    /// Reads the history, which is empty if the topic does not exist.
    pub(super) fn history(&self) -> Result<History, UpgradeError> {
        let mut history = History::default();
        let mut starts = self.behind(&[&self.history_topic()], &[])?;
        starts.retain(|(at, _)| at.partition == 0);
        self.read(&starts, |_, record| {
            history.read(record.offset, record.key, record.value);
            Ok(())
        })?;
        Ok(history)
    }

    /// Returns the end offset of the history with a single request.
    pub(super) fn history_end(&self, timeout_ms: u64) -> Result<Option<i64>, UpgradeError> {
        let at = [TopicPartition::new(self.history_topic(), 0)];
        let ends = self
            .admin
            .list_offsets(&at, OffsetSpec::Latest, Isolation::ReadUncommitted, timeout_ms)?;
        Ok(ends.into_iter().next().map(|(_, end)| end.offset))
    }

    /// Appends a version to `history`. Read the history again to find out whether another writer was first.
    pub(super) fn append_to_history(&self, history: &History, version: Option<&Version>) -> Result<(), UpgradeError> {
        let topic = self.history_topic();
        if history.head.is_none() {
            let configs = [
                ("cleanup.policy", "delete"),
                ("retention.ms", "-1"),
                ("retention.bytes", "-1"),
            ];
            let spec = TopicSpec {
                name: topic.clone(),
                partitions: 1,
                replication_factor: self.replication_factor,
                configs: configs.map(|(key, value)| (key.to_owned(), value.to_owned())).into(),
            };
            // An operator may have created it for a principal without the Create permission.
            if self.partitions_of([&*topic].into_iter())?.is_empty() {
                self.create_everywhere(&spec)?;
            }
        }
        self.append(&history.key(), version.map(|version| &*version.0))
    }

    /// Appends a request to the instances of the last version in `history`. `None` withdraws it.
    pub(super) fn append_request(&self, history: &History, request: Option<&Request>) -> Result<(), UpgradeError> {
        self.append(
            &history.request_key(),
            Some(&request.map(Request::encode).unwrap_or_default()),
        )
    }

    /// Appends a claim. Read the history again to find out whether it counts.
    pub(super) fn append_claim(&self, history: &History, claim: &ShareClaim) -> Result<(), UpgradeError> {
        // Earlier releases take the first record for a version, whatever its key.
        if history.head.is_none() {
            return Ok(());
        }
        self.append(&history.claim_key(claim, history.end), Some(&claim.encode()))
    }

    fn append(&self, key: &str, value: Option<&str>) -> Result<(), UpgradeError> {
        let topic = self.history_topic();
        let mut writer = Copier::new(self, "the topology", &topic)?;
        let now_ms = crate::kafka::clock::Clock::new().now_ms();
        writer.push(0, now_ms, Some(key.as_bytes()), value.map(str::as_bytes), [])?;
        writer.finish().map(drop)
    }

    /// Reads the history of an application that may not use rolling deploys.
    fn history_if_any(&self) -> Result<History, UpgradeError> {
        match self.history() {
            Err(error) if is_denied(&error) => Ok(History::default()),
            history => history,
        }
    }

    /// Returns the lockfile of the topology that a rolling deploy activated last.
    pub(in crate::kafka) fn deployed_lock(&self) -> Result<Option<TopologyLock>, UpgradeError> {
        Ok(self.history_if_any()?.activated().and_then(|last| last.lock().ok()))
    }

    /// Returns the lockfile that a rolling deploy or a restore recorded last.
    pub(super) fn recorded_lock(&self) -> Result<Option<TopologyLock>, UpgradeError> {
        Ok(self.history_if_any()?.versions.last().and_then(|last| last.lock().ok()))
    }

    /// Leaves only the restored version in the history.
    pub(in crate::kafka) fn restart_history(&self, lock: &TopologyLock) -> Result<(), UpgradeError> {
        let history = match self.history() {
            Err(error) if is_denied(&error) => return Ok(()),
            history => history?,
        };
        let mut version = Version::new(lock, &self.config);
        if history.activated().is_none() {
            version.0.push_str(RESTORED);
        }
        self.clear_history()?;
        self.append_to_history(&self.history()?, Some(&version))
    }

    /// Clears the history, so that the next instance starts with any topology.
    pub(in crate::kafka) fn clear_history(&self) -> Result<(), UpgradeError> {
        let history = self.history_if_any()?;
        match history.versions.is_empty() {
            true => Ok(()),
            false => self.append_to_history(&history, None),
        }
    }
}

/// A principal that may not see the topic has not created it either.
fn is_denied(error: &UpgradeError) -> bool {
    matches!(error, UpgradeError::Topics(error) if matches!(error.kind, ClientErrorKind::Denied(_)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn history_ignores_a_race_loser_and_clears_on_null() {
        let mut history = History::default();
        let mut append = |key: &str, value: Option<&str>| {
            history.read(history.end, Some(key.as_bytes()), value.map(str::as_bytes));
            history.versions.iter().map(|version| &*version.0).collect::<String>()
        };
        assert_eq!(append("-1", Some("a")), "a");
        assert_eq!(append("-1", Some("b")), "a");
        assert_eq!(append("0", Some("c")), "ac");
        assert_eq!(append("0", Some("d")), "ac");
        assert_eq!(append("2", None), "");
        assert_eq!(append("2", Some("e")), "");
        assert_eq!(append("4", Some("f")), "f");
    }

    #[test]
    fn claims_lose_races_and_end_with_their_version() {
        let mut history = History::default();
        let mut append = |key: &str, value: &str| {
            history.read(history.end, Some(key.as_bytes()), Some(value.as_bytes()));
            history.claims.iter().map(|claim| &*claim.instance).collect::<String>()
        };
        append("-1", "a");
        // 1908338681 is the checksum of the version `b`.
        assert_eq!(append("share 0 1", "1 1908338681 cold 2 0_0 x"), "x");
        assert_eq!(append("share 0 1", "1 1908338681 cold 2 0_0 y"), "x");
        assert_eq!(append("share 0 3", "1 1908338681 cold 2 0_1 y"), "xy");
        assert_eq!(append("share 0", "1 1908338681 1 2 0_0 x"), "yx");
        assert_eq!(append("0", "b"), "yx");
        assert_eq!(append("share 0", "1 1908338681 1 2 0_1 y"), "yx");
        assert_eq!(append("5", "a"), "");
    }

    #[test]
    fn drain_request_lasts_until_the_next_version() {
        const STORED: &str = "1 stop 1800000000000 app-a-repartition app-b-repartition";
        let mut history = History::default();
        let mut append = |key: &str, value: &str| {
            history.read(history.end, Some(key.as_bytes()), Some(value.as_bytes()));
            (history.versions.len(), history.request.as_ref().map(Request::encode))
        };
        assert_eq!(append("-1", "a"), (1, None));
        assert_eq!(append("drain 0", STORED), (1, Some(STORED.to_owned())));
        assert_eq!(append("drain 0", ""), (1, None));
        append("drain 0", STORED);
        assert_eq!(append("0", "b"), (2, None));
        assert_eq!(append("drain 0", STORED), (2, None));
    }
}
