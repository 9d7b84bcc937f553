// The tables of the page, each a function of the status.

import { badge, bytes, count, duration, h, percent, rate, stateBadge, sum, table, utc } from "./show.js";

function progress({ restored, remaining }) {
  const share = remaining === null ? 0 : restored / (restored + remaining || 1);
  return [h("progress", { value: share }), ` ${Math.floor(share * 100)} %`];
}

export function restores(status) {
  const rows = status.tasks.filter((task) => task.restore).map((task) => ({ id: task.id, ...task.restore }));
  return table(rows, "Nothing is being restored.", [
    ["Task", (row) => row.id, "name"],
    ["Stores", (row) => row.changelogs.map((log) => log.store).join(", ") || null],
    ["Progress", progress],
    ["Restored", (row) => count(row.restored), "number"],
    ["Offsets left", (row) => count(row.remaining), "number"],
    ["Offsets/s", (row) => rate(row.per_second), "number"],
    ["Time left", (row) => (row.waits_for_transaction ? "waiting for an open transaction" : duration(row.left_ms)), "number"],
  ]);
}

export function warmUps(status) {
  return table(status.warm_ups, "Nothing is warming up.", [
    ["Task", (row) => row.id, "name"],
    ["Progress", progress],
    ["Offsets read", (row) => count(row.restored), "number"],
    ["Offsets left", (row) => count(row.remaining), "number"],
    ["Time left", (row) => (row.stalled ? badge("stalled", "warning") : duration(row.left_ms)), "number"],
  ]);
}

export function drops(status) {
  const tasks = (row) => status.tasks.filter((task) => task.dropped_by[row.reason]).map((task) => task.id);
  return table(status.dropped, "No records were dropped.", [
    ["Reason", (row) => row.reason, "name"],
    ["Records", (row) => count(row.records), "number"],
    ["Last (UTC)", (row) => utc(row.last_ms)],
    ["Cause", (row) => row.cause],
    ["Current tasks", (row) => tasks(row).slice(0, 6).join(", ") + (tasks(row).length > 6 ? ", …" : "") || null],
    ["Remedy", (row) => row.remedy, "message"],
  ]);
}

export function errors(status) {
  const rows = [...status.thread_failures, ...status.record_failures].sort((a, b) => b.at_ms - a.at_ms);
  const thread = (number) => (number === 0 ? "global thread" : `thread ${number}`);
  return table(rows, "No thread and no processing step has failed since this instance started.", [
    ["Time (UTC)", (row) => utc(row.at_ms)],
    ["Kind", (row) => (row.stage ? badge(row.stage, "warning") : badge("thread failed", "critical"))],
    ["Where", (row) => (row.task ? h("span", { title: row.node ?? "" }, `task ${row.task}`) : thread(row.thread))],
    ["Record", ({ record }) => record && `${record.topic}-${record.partition} @ ${record.offset}`],
    ["Message", (row) => row.message, "message"],
    ["Dead-letter topic", (row) => row.dead_letter_topic],
  ]);
}

export function tasks(status) {
  const standbys = status.standbys.map((task) => ({ ...task, phase: "standby", inputs: task.changelogs }));
  const isOrdered = status.tasks.some((task) => task.watermark);
  return table([...status.tasks, ...standbys], "This instance has no tasks.", [
    ["Task", (task) => task.id, "name"],
    ["State", (task) => stateBadge(task.stalled ? "stalled" : task.phase)],
    ...(isOrdered ? WAITING : []),
    ["Thread", (task) => task.thread, "number"],
    ["Records/s", (task) => rate(task.records_per_second), "number"],
    ["Lag", (task) => count(sum(task.inputs, "lag")), "number"],
    ["Behind open transactions", (task) => count(sum(task.inputs, "last_stable_offset_lag")), "number"],
    ["Buffered", (task) => count(task.buffered), "number"],
    ["Processed", (task) => count(task.processed), "number"],
    ["Dropped", (task) => count(task.dropped), "number"],
    ["Retried", (task) => count(task.retried), "number"],
    ["Stream time (UTC)", (task) => utc(task.stream_time_ms), "number"],
    ...(isOrdered ? WATERMARK : []),
  ]);
}

const WAITING = [
  ["Waiting for", (task) => task.watermark?.waits_for, "wraps"],
  ["Watermark lag", (task) => duration(task.watermark?.lag_ms), "number"],
];

const WATERMARK = [
  ["Watermark (UTC)", (task) => utc(task.watermark?.time_ms), "number"],
  ["Reorder buffer", (task) => bytes(task.watermark?.buffered_bytes), "number"],
  ["Out of order", (task) => count(task.watermark?.out_of_order), "number"],
];

export function threads(status) {
  const aborts = (thread) => Object.entries(thread.aborts).filter(([, times]) => times > 0).map(([why, times]) => `${times} ${why}`);
  return table(status.threads, "No stream thread is running.", [
    ["Thread", (thread) => h("span", { title: thread.name }, thread.number), "name"],
    ["State", (thread) => stateBadge(thread.stalled ? "stalled" : thread.state)],
    ["Since poll", (thread) => duration(thread.last_poll_seconds_ago * 1000), "number"],
    ["Transaction age", (thread) => duration(thread.transaction_open_ms), "number"],
    ["Disk wait", (thread) => percent(thread.disk_wait_percent / 100), "number"],
    ["Commits", (thread) => count(thread.commits), "number"],
    ["Aborts", (thread) => aborts(thread).join(", ") || "0", "number"],
    ["Rebalances", (thread) => count(thread.rebalances), "number"],
  ]);
}

/** Returns the mean of a field over a store's recent reads, or null if there were none. */
function perRead(parts, field) {
  const reads = sum(parts, "recent_reads");
  return reads ? sum(parts, field) / reads : null;
}

export function stores(status) {
  const all = status.tasks.flatMap((task) => task.stores);
  const rows = [...new Set(all.map((store) => store.name))].map((name) => all.filter((store) => store.name === name));
  return table(rows, "No running task has a store.", [
    ["Store", ([store]) => store.name, "name"],
    ["Kind", ([store]) => store.scope],
    ["Partitions", (parts) => parts.length, "number"],
    ["Rows (estimate)", (parts) => count(sum(parts, "rows")), "number"],
    ["SST files", (parts) => bytes(sum(parts, "disk_bytes")), "number"],
    ["Memtables", (parts) => bytes(sum(parts, "memtable_bytes")), "number"],
    ["Cache misses", (parts) => percent(perRead(parts, "recent_cache_misses")), "number"],
    ["Bytes per read", (parts) => bytes(perRead(parts, "recent_miss_bytes")), "number"],
  ]);
}
