// Polls status.json and renders it.

import { badge, byId, bytes, count, duration, h, patch, plural, rate, short, stateBadge, sum, utc } from "./show.js";
import { drops, errors, restores, stores, tasks, threads, warmUps } from "./tables.js";
import { topology } from "./topology.js";

const REFRESH_MS = 2000;
const ANSWER_MS = 10000;
const HISTORY = 90;
const TOKEN = "kafka-streams-token";

const history = [];
let status, selected;
let frozen = false;

async function refresh() {
  const token = sessionStorage.getItem(TOKEN);
  try {
    const headers = token ? { authorization: `Bearer ${token}` } : {};
    const response = await fetch("status.json", { headers, signal: AbortSignal.timeout(ANSWER_MS) });
    if (response.status === 401) return askForToken(token !== null);
    if (!response.ok) throw new Error((await response.text()).trim() || response.status);
    const answer = await response.json();
    if (!frozen || !status) take(answer);
    showOffline(null);
  } catch (error) {
    showOffline(error);
  }
  setTimeout(refresh, REFRESH_MS);
}

function take(answer) {
  status = answer;
  history.push({ rate: sum(status.tasks, "records_per_second"), lag: sum(status.tasks.flatMap((task) => task.inputs), "lag") });
  if (history.length > HISTORY) history.shift();
  render();
}

function askForToken(refused) {
  sessionStorage.removeItem(TOKEN);
  showOffline(null);
  for (const id of ["state", "pages", "probes"]) patch(byId(id), []);
  byId("main").hidden = true;
  byId("login").hidden = false;
  byId("refused").hidden = !refused;
  byId("token").focus();
}

/** Keeps the last response, which may show why the process died, but marks it as stale. */
function showOffline(error) {
  document.body.classList.toggle("stale", error !== null);
  byId("offline").hidden = error === null;
  if (error === null) return;
  document.title = `NO RESPONSE · ${byId("name").textContent}`;
  const age = status ? ` The data shown is from ${utc(status.at_ms)} UTC.` : "";
  byId("offline").textContent = `The instance is not responding (${error.message}).${age}`;
}

function render() {
  document.title = `${status.state} · ${status.application_id}`;
  const about = `${location.host} · ${status.guarantee} · ${utc(status.at_ms)} UTC`;
  const parts = {
    name: new Text(status.application_id),
    state: [stateBadge(status.state), h("span", { class: "quiet" }, about)],
    pages: status.pages.map(({ title, path }) => h("a", { href: `.${path}` }, title)),
    probes: ["started", "live", "ready"].map(probe),
    findings: findings(),
    summary: summary(),
    drops: drops(status),
    restores: restores(status),
    warmUps: warmUps(status),
    topology: topology(status, selected),
    errors: errors(status),
    tasks: tasks(status),
    threads: threads(status),
    stores: stores(status),
  };
  for (const [id, children] of Object.entries(parts)) patch(byId(id), [children].flat());
  byId("restoring").hidden = !status.tasks.some((task) => task.restore);
  byId("warming").hidden = status.warm_ups.length === 0;
  byId("dropping").hidden = status.dropped.length === 0;
  byId("drops-topic").textContent = status.dropped_records_topic ? `Tasks write them to ${status.dropped_records_topic}.` : "";
  byId("main").hidden = false;
}

function probe(name) {
  if (status.failed_checks[name].length === 0) return badge(name, "good");
  return badge(`not ${name}`, name === "live" ? "critical" : "warning");
}

function findings() {
  // An instance that is not live is not ready either, so explain only the most basic failing probe.
  const failed = ["live", "started", "ready"].find((name) => status.failed_checks[name].length > 0);
  const severity = failed === "live" ? "critical" : "warning";
  const checks = (status.failed_checks[failed] ?? []).map((reason) => ({ severity, text: `/${failed} fails · ${reason}` }));
  return [...status.findings, ...checks].map(({ severity, text, runbook }) =>
    h("p", { class: `finding ${severity}` }, h("span", {}, text), runbook && h("b", {}, `Runbook: ${runbook}`)));
}

function summary() {
  const tile = (title, value, note, line) => h("div", {}, h("h3", {}, title), h("strong", {}, value), line, h("small", {}, note));
  const total = (field) => sum(status.threads, field);
  const now = history.at(-1);
  const heldBack = sum(status.tasks.flatMap((task) => task.inputs), "last_stable_offset_lag");
  const running = status.tasks.filter((task) => task.phase === "running").length;
  const aborts = status.threads.flatMap((thread) => Object.values(thread.aborts)).reduce((a, b) => a + b, 0);
  const slowest = total("commits") ? Math.max(...status.threads.map((thread) => thread.last_commit_ms)) : null;
  return [
    tile("Records per second", rate(now.rate), "all tasks, last 5 s", sparkline("rate")),
    tile("Lag", short(now.lag), heldBack ? `${short(heldBack)} behind open transactions` : "offsets to process", sparkline("lag")),
    tile("Tasks running", `${running} of ${status.tasks.length}`, `${plural(status.threads.length, "thread")}, ${plural(status.standbys.length, "standby")}`),
    tile("Last commit duration", duration(slowest), slowest !== null || aborts > 0 ? `${plural(total("commits"), "commit")}, ${plural(aborts, "abort")}` : null),
    tile("Failed records", count(total("record_errors")), status.threads.length > 0 && plural(total("dead_letters"), "dead letter")),
    tile("Dropped records", count(sum(status.dropped, "records") ?? 0), status.dropped.map((row) => row.reason).join(", ")),
    tile("Memory", bytes(status.memory_bytes), `of ${bytes(status.memory_limit_bytes)}`),
  ];
}

function sparkline(field) {
  const values = history.map((sample) => sample[field]).filter((value) => value != null);
  if (values.length < 2) return null;
  const top = Math.max(...values, 1);
  const points = values.map((value, index) => `${index / (values.length - 1)} ${1 - value / top}`);
  return h("svg", { viewBox: "0 0 1 1", preserveAspectRatio: "none", "aria-hidden": true }, h("path", { d: `M${points.join("L")}` }));
}

byId("login").addEventListener("submit", (event) => {
  event.preventDefault();
  sessionStorage.setItem(TOKEN, byId("token").value.trim());
  byId("login").reset();
  byId("login").hidden = true;
  refresh();
});

byId("freeze").addEventListener("click", ({ target }) => {
  frozen = !frozen;
  target.setAttribute("aria-pressed", frozen);
  target.textContent = frozen ? "View is frozen" : "Freeze view";
});

byId("topology").addEventListener("click", ({ target }) => {
  const name = target.closest("[data-node]")?.dataset.node;
  if (name === undefined) return;
  selected = name === selected ? undefined : name;
  render();
});

refresh();
