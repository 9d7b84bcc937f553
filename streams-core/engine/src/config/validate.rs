//! Validates settings and reports all problems together.

use std::fmt;

use super::clients::Client;
use super::{ClientIds, GroupProtocol, OffsetReset, ProcessingGuarantee, ProcessingOrder, Setting, StreamsConfig};
use crate::config;
use crate::config::is_ordered;

/// An invalid setting that prevents start-up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigProblem {
    /// The key, by Java's name where there is one.
    pub key: String,
    /// The problem and its remedy.
    pub message: String,
}

/// A setting that has no effect, or a different one than requested.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigWarning {
    /// The key, by Java's name where there is one.
    pub key: String,
    /// The problem, and its effect or remedy.
    pub message: String,
}

impl fmt::Display for ConfigProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.key, self.message)
    }
}

impl fmt::Display for ConfigWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.key, self.message)
    }
}

/// All problems found in a configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigError(
    /// The problems; never empty.
    pub Vec<ConfigProblem>,
);

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("invalid configuration:")?;
        self.0.iter().try_for_each(|problem| write!(f, "\n  {problem}"))
    }
}

impl std::error::Error for ConfigError {}

/// Collects findings.
#[derive(Default)]
struct Findings {
    problems: Vec<ConfigProblem>,
    warnings: Vec<ConfigWarning>,
}

impl Findings {
    fn problem_if(&mut self, wrong: bool, key: &str, message: impl Into<String>) {
        if wrong {
            self.problems.push(ConfigProblem {
                key: key.to_owned(),
                message: message.into(),
            });
        }
    }

    fn at_least(&mut self, key: &str, value: i64, least: i64) {
        self.problem_if(value < least, key, format!("{value} must be at least {least}"));
    }
}

impl StreamsConfig {
    /// Validates the values and their combinations. Returns warnings for settings that are ignored or adjusted.
    ///
    /// Limits that only the cluster knows, such as the maximum `transaction.timeout.ms`, are checked at start-up.
    ///
    /// # Errors
    /// Returns all problems together.
    pub fn validate(&self) -> Result<Vec<ConfigWarning>, ConfigError> {
        let mut findings = Findings {
            warnings: self.notes.clone(),
            ..Findings::default()
        };
        self.check_names(&mut findings);
        self.check_ranges(&mut findings);
        self.check_clients(&mut findings);
        self.check_relations(&mut findings);
        self.check_order(&mut findings);
        findings.problems.extend(config::AcceptedLosses::of(self).err());
        if findings.problems.is_empty() {
            Ok(findings.warnings)
        } else {
            Err(ConfigError(findings.problems))
        }
    }

    fn check_names(&self, findings: &mut Findings) {
        let id = &self.application_id;
        findings.problem_if(id.is_empty(), "application.id", "required, but not set");
        // The id is part of topic names, which are limited to 249 characters; leave room for the internal names.
        findings.problem_if(
            !id.is_empty() && (!is_topic_name(id) || id.len() > 200),
            "application.id",
            format!("`{id}` is not valid in topic names; use at most 200 characters from a-z A-Z 0-9 . _ -"),
        );
        let servers = &self.bootstrap_servers;
        findings.problem_if(servers.trim().is_empty(), "bootstrap.servers", "required, but not set");
        for server in servers.split(',').map(str::trim).filter(|_| !servers.trim().is_empty()) {
            let port = server
                .rsplit_once(':')
                .and_then(|(host, port)| Some((!host.is_empty(), port.parse::<u16>().ok()?)));
            findings.problem_if(
                !matches!(port, Some((true, 1..))),
                "bootstrap.servers",
                format!("`{server}` is not `host:port`"),
            );
        }
        for (key, name) in [
            (
                "errors.dead.letter.queue.topic.name",
                &self.errors_dead_letter_queue_topic_name,
            ),
            ("process.id", &self.process_id),
        ] {
            let wrong = name
                .as_ref()
                .is_some_and(|name| !is_topic_name(name) || name.len() > 249);
            findings.problem_if(
                wrong,
                key,
                "invalid name; use 1 to 249 characters from a-z A-Z 0-9 . _ -",
            );
        }
        if let Some(server) = &self.application_server {
            findings.problem_if(
                config::application_endpoint(self).is_none(),
                "application.server",
                format!("`{server}` is not `host:port`"),
            );
        }
        findings.problem_if(self.client_tags.len() > 5, "client.tag.", "at most 5 tags are allowed");
        for (tag, value) in &self.client_tags {
            let wrong = tag.is_empty() || tag.len() > 20 || value.len() > 30;
            findings.problem_if(
                wrong,
                &format!("client.tag.{tag}"),
                "a tag name must have 1 to 20 characters, and its value at most 30",
            );
        }
    }

    fn check_ranges(&self, findings: &mut Findings) {
        let mut at_least = |key, value: i64, least| findings.at_least(key, value, least);
        at_least("num.stream.threads", self.num_stream_threads.into(), 1);
        at_least(
            "buffered.records.per.partition",
            self.buffered_records_per_partition.into(),
            1,
        );
        at_least("max.task.idle.ms", self.max_task_idle_ms, -1);
        at_least("task.timeout.ms", self.task_timeout_ms, 0);
        at_least("num.standby.replicas", self.num_standby_replicas.into(), 0);
        at_least("poll.ms", self.poll_ms, 0);
        at_least("pattern.refresh.interval.ms", self.pattern_refresh_interval_ms, 1);
        at_least("repartition.purge.interval.ms", self.repartition_purge_interval_ms, 0);
        at_least("state.cleanup.delay.ms", self.state_cleanup_delay_ms, 0);
        at_least(
            "windowstore.changelog.additional.retention.ms",
            self.windowstore_changelog_additional_retention_ms,
            0,
        );
        at_least("commit.interval.ms", self.effective_commit_interval_ms(), 0);
        at_least("memory.max.bytes", self.memory_max_bytes.unwrap_or(i64::MAX), 16 << 20);
        at_least(
            "statestore.cache.max.bytes",
            self.statestore_cache_max_bytes.unwrap_or(0),
            0,
        );
        at_least(
            "streams.heartbeat.max.ms",
            self.streams_heartbeat_max_ms.unwrap_or(i64::MAX),
            100,
        );
        at_least(
            "standby.update.max.bytes.per.second",
            self.standby_update_max_bytes_per_second,
            0,
        );
        at_least("snapshot.interval.ms", self.snapshot_interval_ms, 1);
        findings.problem_if(
            self.replication_factor < 1 && self.replication_factor != -1,
            "replication.factor",
            format!(
                "{} must be at least 1, or -1 for the broker's default",
                self.replication_factor
            ),
        );
        if ["/tmp", "/var/tmp"]
            .iter()
            .any(|folder| self.state_dir.starts_with(folder))
        {
            findings.warnings.push(ConfigWarning {
                key: "state.dir".to_owned(),
                message: format!(
                    "`{}` is a temporary directory; if it is cleared, all state must be restored from the changelogs",
                    self.state_dir.display()
                ),
            });
        }
    }

    fn check_clients(&self, findings: &mut Findings) {
        let ids = ClientIds::new(self, "process");
        for client in Client::EVERY {
            let mut built = self.build(client, &ids, 1);
            built.check_security();
            // A key without a prefix is reported by every client that uses it.
            for (key, message) in built.warnings {
                let warning = ConfigWarning { key, message };
                if !findings.warnings.contains(&warning) {
                    findings.warnings.push(warning);
                }
            }
            for (key, message) in built.problems {
                let problem = ConfigProblem { key, message };
                if !findings.problems.contains(&problem) {
                    findings.problems.push(problem);
                }
            }
        }
        self.check_value::<OffsetReset>(
            findings,
            Client::Main,
            "auto.offset.reset",
            |_| true,
            "is not supported",
        );
        self.check_value::<i32>(
            findings,
            Client::Main,
            "max.poll.records",
            |records| *records >= 1,
            "must be at least 1",
        );
        self.check_value::<i64>(
            findings,
            Client::Main,
            "max.poll.interval.ms",
            |ms| *ms >= 1,
            "must be at least 1",
        );
        let session_ms = i64::from(config::session_timeout_ms(self));
        self.check_value::<i32>(
            findings,
            Client::Main,
            "session.timeout.ms",
            |ms| *ms >= 1,
            "must be at least 1",
        );
        self.check_value::<i64>(
            findings,
            Client::Main,
            "heartbeat.interval.ms",
            |ms| *ms >= 1 && *ms < session_ms,
            "must be at least 1 and less than `session.timeout.ms`",
        );
        self.check_value::<i64>(
            findings,
            Client::Producer,
            "transaction.timeout.ms",
            |ms| *ms >= 1000,
            "must be at least 1000",
        );
        for key in ["max.in.flight.requests.per.connection", "max.in.flight"] {
            let fits = |requests: &i64| (1..=5).contains(requests);
            self.check_value(
                findings,
                Client::Producer,
                key,
                fits,
                "must be between 1 and 5, or records could be reordered",
            );
        }
    }

    /// Checks a client's property that the library itself reads.
    fn check_value<T: Setting>(
        &self,
        findings: &mut Findings,
        client: Client,
        key: &str,
        fits: impl Fn(&T) -> bool,
        rule: &str,
    ) {
        match self.given(client, key).map(T::from_text) {
            Some(Err(message)) => findings.problem_if(true, key, message),
            Some(Ok(value)) => findings.problem_if(!fits(&value), key, format!("{} {rule}", value.to_text())),
            None => {}
        }
    }

    fn check_order(&self, findings: &mut Findings) {
        findings.at_least("max.input.delay.ms", self.max_input_delay_ms, 0);
        findings.at_least("max.time.ahead.ms", config::effective_max_time_ahead_ms(self), 0);
        let (is_ordered, order) = (is_ordered(self.processing_order), self.processing_order.to_text());
        findings.problem_if(
            self.log_time_cutover.is_some() && self.processing_order != ProcessingOrder::LogTime,
            "log.time.cutover",
            format!("it has no effect with `processing.order={order}`; set `processing.order=log_time`, or remove it"),
        );
        findings.problem_if(
            is_ordered && self.processing_guarantee == ProcessingGuarantee::AtMostOnce,
            "processing.order",
            format!("`{order}` cannot be combined with `at_most_once`, which commits before it processes; use another guarantee, or set `processing.order=arrival`"),
        );
        findings.problem_if(
            is_ordered && self.group_protocol == GroupProtocol::Consumer,
            "processing.order",
            format!("`{order}` cannot be combined with `group.protocol=consumer`, which admits members of any order; use `group.protocol=auto`, or set `processing.order=arrival`"),
        );
    }

    fn check_relations(&self, findings: &mut Findings) {
        let (commit, transaction) = (
            self.effective_commit_interval_ms(),
            config::transaction_timeout_ms(self),
        );
        findings.problem_if(
            self.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2 && commit >= transaction,
            "commit.interval.ms",
            format!("{commit} ms must be less than `transaction.timeout.ms` ({transaction} ms), or the broker would abort every transaction"),
        );
        if let (Some(cache), Some(memory)) = (self.statestore_cache_max_bytes, self.memory_max_bytes) {
            findings.problem_if(
                cache > memory,
                "statestore.cache.max.bytes",
                format!("{cache} must not exceed `memory.max.bytes` ({memory})"),
            );
        }
        let segment = self
            .topic_configs
            .get("segment.bytes")
            .and_then(|text| text.parse::<i64>().ok());
        if let (Some(segment), Some(batch)) = (segment, self.own::<i64>(Client::Producer, "batch.size")) {
            findings.problem_if(
                segment < batch,
                "topic.segment.bytes",
                format!(
                    "{segment} must be at least `producer.batch.size` ({batch}), so that a batch fits in a segment"
                ),
            );
        }
    }
}

/// Returns whether a string is valid as all or part of a topic name.
pub(super) fn is_topic_name(text: &str) -> bool {
    !text.is_empty()
        && text
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
}
