//! The trial's application: its names and settings, and their removal.

use std::collections::BTreeSet;
use std::fs::File;
use std::path::PathBuf;
use std::time::Duration;

use streams_core::config::ClientIds;
use streams_core::inspect::{Permission, Resource};
use streams_core::kafka::admin::AdminClient;
use streams_core::kafka::group::{EmptyGroupOutcome, delete_group};
use streams_core::kafka::properties::ClientProperties;
use streams_core::kafka::target::group_target;
use streams_core::topology::{is_reserved, matches_pattern};
use streams_dsl::ProcessingGuarantee;
use streams_dsl::prelude::*;

use crate::commands::temporary::{Interrupt, config_like, poll};

pub(super) const REQUEST_MS: u64 = 15_000;
pub(super) const STORE: &str = "counts";
/// A killed member stays in its group for up to 45 s.
const WAIT: Duration = Duration::from_secs(50);
/// An id ends with two numbers of this many hexadecimal digits: its start in Unix seconds, and a random one.
const DIGITS: usize = 8;
/// No trial runs this long, even if each of its waits times out.
const ABANDONED_AFTER_S: i64 = 15 * 60;
/// A trial locks this file in its directory while it runs.
const LOCK_FILE: &str = "lock";
/// What follows the id in the names of the topics, for the check against the application's patterns.
const TOPICS: [&str; 8] = [
    "input",
    "output",
    "counts-repartition",
    "counts-changelog",
    "committed-offsets",
    "topology-history",
    "dropped-records",
    "savepoints",
];

pub(super) struct Temporary {
    pub(super) config: StreamsConfig,
    pub(super) topology: Topology,
    pub(super) input: String,
    /// The start of the ids of all trials with this prefix.
    stem: String,
    interrupt: Interrupt,
    _lock: File,
}

impl Temporary {
    /// Fails if the real application would read one of its topics.
    pub(super) fn new(prefix: &str, real: &StreamsConfig, real_topology: &Topology) -> Result<Self, BoxError> {
        let stem = format!("{prefix}-trial-");
        let random = uuid::Uuid::new_v4().simple().to_string();
        let id = format!("{stem}{:0DIGITS$x}{random:.DIGITS$}", now_s());
        let topics = TOPICS.map(|name| format!("{id}-{name}"));
        let is_read =
            |topic: &String| matches_pattern(real_topology, topic) && !is_reserved(real_topology, real, topic);
        if topics.iter().any(is_read) {
            let remedy = "pass a --prefix that it does not match";
            return Err(format!("a topic pattern of the application would read the topics of {id}; {remedy}").into());
        }

        let [input, output, ..] = topics;
        let builder = StreamsBuilder::new();
        let by_value = builder
            .stream::<String, String>(&input)
            .group_by(|_, value| value.clone());
        by_value.count(STORE).to_stream().to(&output);
        std::fs::create_dir_all(directory_of(&id))?;
        let lock = File::create(directory_of(&id).join(LOCK_FILE))?;
        lock.lock()?;
        let mut config = config_like(real, &directory_of(&id))?;
        config.application_id = id;
        config.num_stream_threads = 1;
        config.errors_dead_letter_queue_topic_name = None;

        Ok(Temporary {
            config,
            topology: builder.build()?,
            input,
            stem,
            interrupt: Interrupt::catch()?,
            _lock: lock,
        })
    }

    pub(super) fn directory(&self) -> PathBuf {
        directory_of(&self.config.application_id)
    }

    pub(super) fn is_exactly_once(&self) -> bool {
        self.config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2
    }

    pub(super) fn is_interrupted(&self) -> bool {
        self.interrupt.is_set()
    }

    pub(super) fn client(&self, properties: Vec<(String, String)>) -> ClientProperties {
        ClientProperties::new(properties, self.config.oauthbearer_token_callback())
    }

    /// Returns the permissions that all trials with this prefix need.
    pub(super) fn permissions(&self) -> [Permission; 3] {
        let on = |resource, operations: &[&'static str]| Permission {
            resource,
            name: self.stem.clone(),
            is_prefix: true,
            operations: operations.iter().copied().collect(),
        };
        [
            on(
                Resource::Topic,
                &["Create", "Delete", "DescribeConfigs", "Read", "Write"],
            ),
            on(Resource::Group, &["Delete", "Read"]),
            on(Resource::TransactionalId, &["Write"]),
        ]
    }

    /// Removes this trial, and those that were killed before they could do so.
    pub(super) fn remove_all(&self) -> Result<(), BoxError> {
        let _ = std::fs::remove_dir_all(self.directory());
        let properties = self.config.admin_properties(&ClientIds::new(&self.config, "trial"));
        let admin = AdminClient::new(self.client(properties))?;
        let topics = BTreeSet::from_iter(admin.list_topics(REQUEST_MS)?.into_iter().map(|(name, _)| name));
        let mut result = Ok(());
        for id in BTreeSet::from_iter(topics.iter().filter_map(|topic| self.trial_of(topic))) {
            if id != self.config.application_id && !self.has_ended(id) {
                continue;
            }
            let own = Vec::from_iter(
                topics
                    .iter()
                    .map(String::as_str)
                    .filter(|topic| self.trial_of(topic) == Some(id)),
            );
            if let Err(error) = self.remove(&admin, id, &own) {
                result =
                    Err(format!("delete the group {id} and the topics that start with it yourself: {error}").into());
            }
        }
        result
    }

    /// Returns the id of the trial that a topic belongs to.
    fn trial_of<'t>(&self, topic: &'t str) -> Option<&'t str> {
        let (digits, _) = topic.strip_prefix(&self.stem)?.split_once('-')?;
        let is_id = digits.len() == 2 * DIGITS && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
        topic.get(..self.stem.len() + digits.len()).filter(|_| is_id)
    }

    /// A trial on this host has ended when its lock is free. Of one on another host, only the age is known.
    fn has_ended(&self, id: &str) -> bool {
        if let Ok(lock) = File::open(directory_of(id).join(LOCK_FILE)) {
            return lock.try_lock().is_ok();
        }
        let start = id.get(self.stem.len()..self.stem.len() + DIGITS).unwrap_or_default();
        i64::from_str_radix(start, 16).is_ok_and(|start_s| now_s() - start_s > ABANDONED_AFTER_S)
    }

    fn remove(&self, admin: &AdminClient, id: &str, topics: &[&str]) -> Result<(), BoxError> {
        let mut target = group_target(&self.config, &ClientIds::new(&self.config, "trial"), 1)?;
        id.clone_into(&mut target.group_id);
        let delete_empty_group = || Ok(delete_group(&target)? != EmptyGroupOutcome::HasMembers);
        let of_group = wait_for("the group's members to leave", delete_empty_group);
        for (_, deleted) in admin.delete_topics(topics, REQUEST_MS)? {
            deleted?;
        }
        let _ = std::fs::remove_dir_all(directory_of(id));
        of_group
    }
}

fn now_s() -> i64 {
    jiff::Timestamp::now().as_second()
}

fn directory_of(id: &str) -> PathBuf {
    std::env::temp_dir().join(id)
}

pub(super) fn wait_for(what: &str, is_done: impl FnMut() -> Result<bool, BoxError>) -> Result<(), BoxError> {
    match poll(WAIT, is_done)? {
        true => Ok(()),
        false => Err(format!("waited {} s for {what}", WAIT.as_secs()).into()),
    }
}
