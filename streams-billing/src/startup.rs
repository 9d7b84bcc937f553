//! Passes the issued statements to those tasks of a starting instance that may be behind them.

use streams_core::config::ClientIds;
use streams_core::kafka::admin::{AdminClient, Isolation, OffsetSpec, TopicOperation};
use streams_core::kafka::inspect::{InspectError, Inspector};
use streams_core::kafka::properties::ClientProperties;
use streams_dsl::{BoxError, StreamsConfig, TopicPartition};
use streams_metering::Time;
use streams_metering::inspect::{Issued, Pipeline, RunMode};

use crate::committed::{Committed, Standing};
use crate::issued::{RawStatement, approvals, scan_records};
use crate::service::{TIMEOUT_MS, now};

/// The longest wait for open transactions in a topic.
const TRANSACTION_WAIT_S: u32 = 90;
pub(crate) const ISSUED: &str = "issued statements";
const UNRECONCILED: &str = "the service was restored from another cluster, whose last statements the mirror may lack, so it \
                            could issue an id again with another amount; save the invoiced statements in a file, and run \
                            `reconcile --invoiced FILE`";

pub(crate) fn prepare(config: &StreamsConfig, pipeline: &Pipeline, topic: Option<&str>) -> Result<(), BoxError> {
    let (committed, inspector) = (Committed::read(config)?, Inspector::new(config)?);
    let generation = committed.generation(pipeline.topics()[1]);
    pipeline.run_as(RunMode::Service { generation });
    let Some(topic) = topic else { return Ok(()) };
    let tasks = committed.tasks(&inspector)?;
    match tasks.standing() {
        Standing::Current => return Ok(()),
        _ if committed.needs_reconcile() => return Err(UNRECONCILED.into()),
        Standing::Behind => wait_for_transactions(config, &inspector, topic, ISSUED)?,
        // The start before the first commit has waited.
        Standing::Unknown => {}
    }
    let mut approvals = approvals(&inspector, pipeline)?;
    approvals.retain(|_, approval| !tasks.is_current(&approval.customer));
    let mut issued = Issued::new(&config.application_id, now(), approvals.into_values());
    // For an empty topic, this needs only Describe.
    let read = scan_records(&inspector, topic, |record| {
        if let Ok(raw) = RawStatement::read(record.value, Time(record.timestamp_ms))
            && !tasks.is_current(&raw.customer)
            && let Ok(statement) = raw.parse()
        {
            issued.add(statement, raw.time);
        }
        Ok(())
    });
    let Err(error) = read else {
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
    Ok(())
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
    let count = match inspector.partitions(topic) {
        Err(InspectError::NoTopic(_)) => return Ok(()),
        count => count?,
    };
    let partitions = Vec::from_iter((0..count).map(|partition| TopicPartition::new(topic, partition)));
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

fn admin(config: &StreamsConfig) -> Result<AdminClient, BoxError> {
    let properties = config.admin_properties(&ClientIds::new(config, "billing"));
    Ok(AdminClient::new(ClientProperties::new(
        properties,
        config.oauthbearer_token_callback(),
    ))?)
}
