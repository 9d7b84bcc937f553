//! The status overview as JSON. Unknown values are `null`, never 0.

use serde_json::{Value, json};
use streams_core::TaskId;
use streams_core::config::ProcessingGuarantee;
use streams_core::kafka::{ConditionKind, Overview, ThreadFailure, ThreadOverview};
use streams_core::metrics::{DroppedRecords, RecordFailure, TaskActivity};
use streams_core::runtime::{AbortReason, TaskPhase, TaskStatus};
use streams_core::topology::json_graph;

use super::{FindingSource, findings};

pub(super) fn of(overview: &Overview, failed_checks: &Value, pages: &Value, others: &[FindingSource]) -> Value {
    let guarantee = match overview.guarantee {
        ProcessingGuarantee::ExactlyOnceV2 => "exactly_once_v2",
        ProcessingGuarantee::AtLeastOnce => "at_least_once",
        ProcessingGuarantee::AtMostOnce => "at_most_once",
    };
    let (mut tasks, mut standbys) = (Vec::new(), Vec::new());
    for thread in &overview.threads {
        let Some(status) = &thread.metadata.status else {
            continue;
        };
        tasks.extend(status.tasks.iter().map(|of| (of.id, task(overview, thread, of))));
        standbys.extend(status.standbys.iter().map(|id| (*id, standby(overview, thread, *id))));
    }
    json!({
        "at_ms": overview.at_ms,
        "application_id": overview.application_id,
        "guarantee": guarantee,
        "state": overview.state.name(),
        "failed_checks": failed_checks,
        "pages": pages,
        "findings": findings::of(overview, others),
        "conditions": list(&overview.conditions, |condition| json!({
            "kind": condition.kind.name(), "subject": condition.subject,
            "message": condition.message, "last_ms": condition.last_ms,
        })),
        "memory_bytes": overview.memory_bytes,
        "memory_limit_bytes": overview.memory_limit_bytes,
        "topology": json_graph(&overview.topology),
        "threads": list(&overview.threads, |of| thread(overview, of)),
        "tasks": by_id(tasks),
        "standbys": by_id(standbys),
        "warm_ups": list(&overview.warm_ups, |warm_up| json!({
            "id": warm_up.task.to_string(), "restored": warm_up.restored, "remaining": warm_up.remaining,
            "left_ms": warm_up.left_ms, "stalled": warm_up.is_stalled,
        })),
        "incoming_tasks": list(&overview.incoming_tasks, |task| task.to_string().into()),
        "hand_over": overview.hand_over.as_ref().map(crate::operations::hand_over_json),
        "dropped": list(&overview.dropped, dropped),
        "dropped_records_topic": overview.dropped_records_topic.as_deref(),
        "record_failures": list(&overview.record_failures, record_failure),
        "thread_failures": list(&overview.thread_failures, thread_failure),
    })
}

fn list<T>(items: &[T], each: impl Fn(&T) -> Value) -> Value {
    items.iter().map(each).collect()
}

fn by_id(mut tasks: Vec<(TaskId, Value)>) -> Value {
    tasks.sort_by_key(|(id, _)| *id);
    tasks.into_iter().map(|(_, task)| task).collect()
}

/// Returns whether a thread can neither process nor measure its lags, so that their last values would mislead.
fn is_stalled(overview: &Overview, thread: &ThreadOverview) -> bool {
    let mut conditions = overview.conditions.iter();
    findings::is_stuck(thread) || conditions.any(|condition| condition.kind == ConditionKind::BrokersUnreachable)
}

fn thread(overview: &Overview, thread: &ThreadOverview) -> Value {
    let status = thread.metadata.status.as_ref();
    let totals = status.map(|status| status.totals).unwrap_or_default();
    let counters = status.map(|status| status.counters).unwrap_or_default();
    let began_ms = status.and_then(|status| status.transaction_began_ms);
    let mut aborts = Vec::from(AbortReason::ALL.map(|reason| (reason.name(), totals.aborts_by(reason))));
    // The broker or the next producer aborts the transaction of a fenced or abandoned one.
    aborts.push(("producer-replaced", totals.producers));
    json!({
        "number": thread.number,
        "name": thread.metadata.name,
        "state": thread.state.name(),
        "stalled": is_stalled(overview, thread),
        "last_poll_seconds_ago": thread.last_poll_seconds_ago,
        "disk_wait_percent": findings::disk_wait_percent(thread),
        "commits": totals.commits,
        "last_commit_ms": status.filter(|_| totals.commits > 0).map(|status| status.last_commit_took_ms),
        "transaction_open_ms": began_ms.map(|began_ms| (overview.at_ms - began_ms).max(0)),
        "aborts": Value::from_iter(aborts),
        "rebalances": totals.rebalances,
        "record_errors": counters.record_errors.iter().sum::<u64>(),
        "dead_letters": counters.dead_letters,
    })
}

fn task(overview: &Overview, thread: &ThreadOverview, task: &TaskStatus) -> Value {
    let operations = &overview.operations;
    let paused = operations.paused || operations.paused_subtopologies.contains(&task.id.subtopology);
    let phase = match task.phase {
        TaskPhase::Starting => "starting",
        TaskPhase::Restoring => "restoring",
        TaskPhase::Running if paused => "paused",
        TaskPhase::Running => "running",
    };
    let restore = thread.metadata.restores.get(&task.id);
    let restore = restore.filter(|_| task.phase == TaskPhase::Restoring).map(|restore| {
        json!({
            "restored": restore.restored,
            "remaining": restore.remaining,
            "per_second": restore.per_second,
            "left_ms": restore.left_ms,
            "waits_for_transaction": restore.waiting,
            "changelogs": changelogs(overview, thread, task.id),
        })
    });
    let is_stalled = is_stalled(overview, thread);
    let none = TaskActivity::default();
    let activity = thread.activity.get(&task.id).unwrap_or(&none);
    // The watermark of an idle task stays at its last record, but the task is not behind.
    let is_idle = task.buffered == 0 && activity.inputs.iter().all(|input| input.lag == Some(0));
    let nodes = activity.nodes.iter().map(|(name, node)| {
        let numbers = json!({ "records": node.records, "records_per_second": node.records_per_second });
        (&**name, numbers)
    });
    json!({
        "id": task.id.to_string(),
        "subtopology": task.id.subtopology,
        "thread": thread.number,
        "phase": phase,
        "stalled": is_stalled,
        "records_per_second": activity.records_per_second,
        "processed": task.counters.processed_records,
        "dropped": DroppedRecords::by_reason(&task.counters).map(|(_, records)| records).sum::<u64>(),
        "dropped_by": Value::from_iter(DroppedRecords::by_reason(&task.counters)),
        "retried": task.counters.retried_records,
        "buffered": task.buffered,
        "stream_time_ms": (task.stream_time_ms >= 0).then_some(task.stream_time_ms),
        "watermark": activity.watermark.as_ref().map(|watermark| json!({
            "time_ms": (watermark.time_ms > 0).then_some(watermark.time_ms),
            "lag_ms": (watermark.time_ms > 0 && !is_stalled).then(|| match watermark.awaited.is_none() && watermark.buffered_bytes == 0 && is_idle {
                true => 0,
                false => (overview.at_ms - watermark.time_ms).max(0),
            }),
            "waits_for": watermark.awaited.as_ref().map(ToString::to_string),
            "buffered_bytes": watermark.buffered_bytes,
            "out_of_order": watermark.out_of_order_records,
        })),
        "restore": restore,
        "nodes": Value::from_iter(nodes),
        "inputs": list(&activity.inputs, |input| json!({
            "topic": &*input.topic, "node": &*input.node,
            "lag": input.lag.filter(|_| !is_stalled),
            "last_stable_offset_lag": input.last_stable_offset_lag.filter(|_| !is_stalled),
        })),
        "stores": list(&activity.stores, |store| json!({
            "name": &*store.store, "scope": store.scope, "rows": store.rows,
            "disk_bytes": store.disk_bytes, "memtable_bytes": store.memtable_bytes,
            "recent_reads": store.recent_reads, "recent_cache_misses": store.recent_cache_misses,
            "recent_miss_bytes": store.recent_miss_bytes, "recent_disk_wait_permille": store.recent_disk_wait_permille,
        })),
    })
}

fn standby(overview: &Overview, thread: &ThreadOverview, id: TaskId) -> Value {
    json!({
        "id": id.to_string(),
        "thread": thread.number,
        "stalled": is_stalled(overview, thread),
        "changelogs": changelogs(overview, thread, id),
    })
}

fn changelogs(overview: &Overview, thread: &ThreadOverview, id: TaskId) -> Value {
    let stores = thread.metadata.stores.get(&id).map_or(&[][..], Vec::as_slice);
    let is_known = !is_stalled(overview, thread);
    list(
        stores,
        |store| json!({ "store": store.store, "lag": is_known.then(|| store.lag()) }),
    )
}

fn dropped(dropped: &DroppedRecords) -> Value {
    json!({
        "reason": dropped.reason,
        "records": dropped.records,
        "last_ms": dropped.last_ms,
        "cause": dropped.cause(),
        "remedy": dropped.remedy(),
    })
}

fn record_failure(failure: &RecordFailure) -> Value {
    let record = failure.record.as_ref();
    json!({
        "at_ms": failure.at_ms,
        "task": failure.task.to_string(),
        "stage": failure.stage.name(),
        "node": failure.node,
        "record": record.map(|(at, offset)| json!({ "topic": &*at.topic, "partition": at.partition, "offset": offset })),
        "message": failure.message,
        "dead_letter_topic": failure.dead_letter_topic.as_deref(),
    })
}

fn thread_failure(failure: &ThreadFailure) -> Value {
    json!({ "at_ms": failure.at_ms, "thread": failure.thread, "message": failure.message })
}
