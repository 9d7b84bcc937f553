//! Checks that an instance may start, and passes the issued statements to those of its tasks that may be behind them.

use std::collections::BTreeMap;

use streams_app::{AppError, Exit};
use streams_core::config::ClientIds;
use streams_core::kafka::admin::{AdminClient, Isolation, OffsetSpec, TopicOperation};
use streams_core::kafka::errors::ClientErrorKind;
use streams_core::kafka::inspect::{InspectError, Inspector};
use streams_core::kafka::properties::ClientProperties;
use streams_core::topics::{alter_command, changelog_topic};
use streams_dsl::{BoxError, ProcessingOrder, StreamsConfig, TopicPartition};
use streams_metering::Time;
use streams_metering::inspect::{ACCOUNTS_STORE, Issued, Pipeline, RunMode};

use crate::committed::{Committed, Standing};
use crate::issued::{RawStatement, approvals, scan_records};
use crate::rules_date::Past;
use crate::service::{TIMEOUT_MS, now};

/// The longest wait for open transactions in a topic.
const TRANSACTION_WAIT_S: u32 = 90;
pub(crate) const ISSUED: &str = "issued statements";
const UNRECONCILED: &str = "the service was restored from another cluster, whose last statements the mirror may lack, so it \
                            could issue an id again with another amount; save the invoiced statements in a file, and run \
                            `reconcile --invoiced FILE`";
const NO_OFFSETS: &str = "the service has no offsets on this cluster, but its topic has statements. A mirror may lack the last ones, \
                          so it could issue an id again with another amount; save the invoiced statements in a file, and run \
                          `reconcile --invoiced FILE`. If the topic has them all, the file can be just []";
const LOST_GROUP: &str = "the service has state on this cluster, but no offsets, so it would count usage again. If its group was \
                          deleted or has expired, run `streams restore-offsets`. If the state is a mirror's copy, restore a \
                          savepoint, or delete the internal topics";
const APPEND_TIME: (&str, &str) = ("message.timestamp.type", "LogAppendTime");

/// Fails if a new service would run in log time on timestamps that the senders set.
pub(crate) fn check_inputs(
    config: &StreamsConfig,
    pipeline: &Pipeline,
    committed: &Committed,
    statements: Option<&str>,
) -> Result<(), AppError> {
    if config.processing_order != ProcessingOrder::LogTime || !committed.is_empty() {
        return Ok(());
    }
    let topics =
        unstamped_inputs(config, pipeline, statements).map_err(|error| AppError::new(Exit::Unavailable, error))?;
    if topics.is_empty() {
        return Ok(());
    }
    let commands = Vec::from_iter(topics.iter().map(|topic| alter_command(topic, &[APPEND_TIME])));
    let message = format!(
        "a new billing service needs LogAppendTime on {}, or a sender's clock could change a bill. Run {}. If a mirror still \
         writes there, let it finish first. If the brokers cannot set timestamps, set processing.order=event_time",
        topics.join(" and "),
        commands.join(" and ")
    );
    Err(AppError::new(Exit::Invalid, message))
}

/// Returns the inputs of a new service that are known to lack `LogAppendTime`.
fn unstamped_inputs<'p>(
    config: &StreamsConfig,
    pipeline: &'p Pipeline,
    statements: Option<&str>,
) -> Result<Vec<&'p str>, BoxError> {
    // A service with statements is not new. Its inputs are a mirror's copies, which keep the original timestamps.
    if let Some(topic) = statements
        && was_written(config, topic)?
    {
        return Ok(Vec::new());
    }
    let (admin, mut found, (key, wanted)) = (admin(config)?, Vec::new(), APPEND_TIME);
    for topic in pipeline.topics() {
        let configs = match admin.describe_configs(topic, TIMEOUT_MS) {
            // The instance reports both.
            Err(error) if matches!(error.kind, ClientErrorKind::UnknownTopic | ClientErrorKind::Denied(_)) => continue,
            configs => configs?,
        };
        let actual = configs.get(key).and_then(|config| config.value.as_deref());
        if actual.is_some_and(|actual| actual != wanted) {
            found.push(topic);
        }
    }
    Ok(found)
}

fn was_written(config: &StreamsConfig, topic: &str) -> Result<bool, BoxError> {
    Ok(log_offsets(config, &[topic], OffsetSpec::Latest)?
        .values()
        .any(|end| *end > 0))
}

/// Returns where the partitions of topics start or end. A missing topic has none.
pub(crate) fn log_offsets(
    config: &StreamsConfig,
    topics: &[&str],
    which: OffsetSpec,
) -> Result<BTreeMap<TopicPartition, i64>, BoxError> {
    let (inspector, mut partitions) = (Inspector::new(config)?, Vec::new());
    for topic in topics {
        partitions.extend(partitions_of(&inspector, topic)?);
    }
    if partitions.is_empty() {
        return Ok(BTreeMap::new());
    }
    let listed = admin(config)?.list_offsets(&partitions, which, Isolation::ReadUncommitted, TIMEOUT_MS)?;
    Ok(listed.into_iter().map(|(at, found)| (at, found.offset)).collect())
}

/// Fails if a service without offsets has state, to which a replay of its input would add.
pub(crate) fn check_no_state(config: &StreamsConfig) -> Result<(), BoxError> {
    if was_written(config, &changelog_topic(&config.application_id, ACCOUNTS_STORE))? {
        return Err(LOST_GROUP.into());
    }
    Ok(())
}

/// Before it refuses a service for lack of offsets, it reads them again, because another instance may have committed since.
pub(crate) fn prepare(
    config: &StreamsConfig,
    pipeline: &Pipeline,
    committed: &Committed,
    topic: Option<&str>,
) -> Result<(), BoxError> {
    let inspector = Inspector::new(config)?;
    let generation = committed.generation(pipeline.topics()[1]);
    pipeline.run_as(RunMode::Service { generation });
    let mut past = Past::of_state(config, pipeline, committed, &inspector)?;
    let Some(topic) = topic else {
        return Ok(past.check(pipeline)?);
    };
    let tasks = committed.tasks(&inspector)?;
    match tasks.standing() {
        Standing::Current => return Ok(past.check(pipeline)?),
        _ if committed.needs_reconcile() => return Err(UNRECONCILED.into()),
        Standing::Behind => wait_for_transactions(config, &inspector, topic, ISSUED)?,
        // The start before the first commit has waited.
        Standing::Unknown => {}
    }
    let mut approvals = approvals(&inspector, pipeline)?;
    approvals.retain(|_, approval| !tasks.is_current(&approval.customer));
    let mut issued = Issued::new(&config.application_id, now(), approvals.into_values());
    let mut has_statements = false;
    // For an empty topic, this needs only Describe.
    let read = scan_records(&inspector, topic, |record| {
        let Ok(raw) = RawStatement::read(record.value, Time(record.timestamp_ms)) else {
            return Ok(());
        };
        past.add(&raw);
        has_statements = true;
        if !tasks.is_current(&raw.customer)
            && let Ok(statement) = raw.parse()
        {
            issued.add(statement, raw.time);
        }
        Ok(())
    });
    let Err(error) = read else {
        past.check(pipeline)?;
        // A reset and a restore leave offsets. So has another instance of a new service, if it has just written the first statements.
        if has_statements && Committed::read(config)?.is_empty() {
            check_no_state(config)?;
            return Err(NO_OFFSETS.into());
        }
        pipeline.compare_with(issued);
        return Ok(());
    };
    if admin(config)?
        .forbidden(TopicOperation::Read, &[topic], TIMEOUT_MS)?
        .is_empty()
    {
        return Err(format!("cannot read the issued statements in {topic}: {error}; start the service again").into());
    }
    // Another instance of a new service may have just written the first statements.
    if Committed::read(config)?.tasks(&inspector)?.standing() == Standing::Behind {
        return Err(format!(
            "the service is new, reset or restored, and {topic} already has records, so it could issue a statement again with \
             another amount; it needs Read on that topic"
        )
        .into());
    }
    tracing::warn!(
        topic,
        "Read is not granted, so new statements are not compared with the issued ones"
    );
    Ok(past.check(pipeline)?)
}

/// Waits for the transactions that are open now. One of a killed instance hides all later records, also committed ones.
/// `hidden` names those in messages.
#[allow(clippy::disallowed_methods, reason = "it polls the brokers")]
pub(crate) fn wait_for_transactions(
    config: &StreamsConfig,
    inspector: &Inspector,
    topic: &str,
    hidden: &str,
) -> Result<(), BoxError> {
    let partitions = partitions_of(inspector, topic)?;
    if partitions.is_empty() {
        return Ok(());
    }
    let admin = admin(config)?;
    let ends = |isolation| admin.list_offsets(&partitions, OffsetSpec::Latest, isolation, TIMEOUT_MS);
    let written = ends(Isolation::ReadUncommitted)?;
    for waited_s in 0..TRANSACTION_WAIT_S {
        let mut both = ends(Isolation::ReadCommitted)?.into_iter().zip(&written);
        if both.all(|((_, stable), (_, end))| stable.offset >= end.offset) {
            return Ok(());
        }
        if waited_s == 1 {
            tracing::warn!(topic, "waiting for an open transaction, which may hide {hidden}");
        }
        std::thread::sleep(std::time::Duration::from_secs(1));
    }
    Err(format!(
        "a transaction in {topic} is still open after {TRANSACTION_WAIT_S} s, and may hide {hidden}; find it with \
         `streams txn list --all`, and abort it or wait for its timeout"
    )
    .into())
}

/// Returns none if the topic is missing.
fn partitions_of(inspector: &Inspector, topic: &str) -> Result<Vec<TopicPartition>, BoxError> {
    let count = match inspector.partitions(topic) {
        Err(InspectError::NoTopic(_)) => 0,
        count => count?,
    };
    Ok((0..count)
        .map(|partition| TopicPartition::new(topic, partition))
        .collect())
}

fn admin(config: &StreamsConfig) -> Result<AdminClient, BoxError> {
    let properties = config.admin_properties(&ClientIds::new(config, "billing"));
    Ok(AdminClient::new(ClientProperties::new(
        properties,
        config.oauthbearer_token_callback(),
    ))?)
}
