// Polls status.json and renders it.

import { clearLookup, offerStores } from "./lookup.js";
import { askForToken, needsToken, request } from "./request.js";
import { badge, byId, bytes, count, duration, h, patch, plural, rate, short, stateBadge, sum, utc } from "./show.js";
import { drops, errors, restores, stores, tasks, threads, warmUps } from "./tables.js";
import { topology } from "./topology.js";

const REFRESH_MS = 2000;
/** Longer than a health check may take. */
const SLOW_MS = 6000;
const HISTORY = 90;
const NAME = document.title;

const history = [];
let status, selected;
let frozen = false;

async function refresh() {
  const slow = setTimeout(showOffline, SLOW_MS, new Error("The instance is slow to respond."));
  try {
    const answer = await request("status.json").finally(() => clearTimeout(slow));
    // The title is also read in a background tab, so it is never frozen.
    document.title = `${(alarm(answer) ?? stateOf(answer)).toUpperCase()} · ${answer.application_id}`;
    if (!frozen || !status) take(answer);
    showOffline(null);
  } catch (error) {
    if (needsToken(error)) {
      forget();
      return askForToken(error).then(refresh);
    }
    showOffline(error);
  }
  setTimeout(refresh, REFRESH_MS);
}

/** Returns the runbook of the first critical finding, which the state of a live instance does not reveal. */
function alarm({ state, findings }) {
  const critical = findings.find((finding) => finding.severity === "critical");
  return critical && ["RUNNING", "REBALANCING", "CREATED"].includes(state) ? (critical.runbook ?? "critical finding") : null;
}

const isStalled = ({ threads }) => threads.some((thread) => thread.stalled);

/** The instance's own state is also RUNNING while it processes nothing. */
function stateOf(status) {
  if (status.state !== "RUNNING") return status.state;
  if (isStalled(status)) return "STALLED";
  return status.tasks.length > 0 && status.tasks.every((task) => task.phase === "paused") ? "PAUSED" : "RUNNING";
}

/** Returns the sum of a field over all inputs. It is unknown if a thread is stalled. */
const lag = (field) => (isStalled(status) ? null : sum(status.tasks.flatMap((task) => task.inputs), field));

function take(answer) {
  status = answer;
  history.push({ rate: sum(status.tasks, "records_per_second"), lag: lag("lag") });
  if (history.length > HISTORY) history.shift();
  render();
}

/** Removes everything that was read with a token that no longer works. */
function forget() {
  status = undefined;
  history.length = 0;
  showOffline(null);
  clearLookup();
  byId("name").textContent = document.title = NAME;
  for (const id of ["state", "pages", "probes"]) patch(byId(id), []);
  byId("main").hidden = true;
}

/** Keeps the last response, which may show why the process died, but marks it as stale. */
function showOffline(error) {
  document.body.classList.toggle("stale", error !== null);
  byId("offline").hidden = error === null;
  if (error === null) return;
  document.title = `NO RESPONSE · ${byId("name").textContent}`;
  const cause = error.detail ? `The instance reports an error: ${error.detail}.` : error.message;
  byId("offline").textContent = status ? `${cause} The data shown is from ${utc(status.at_ms)} UTC.` : cause;
}

function render() {
  const problem = alarm(status);
  const about = `${location.host} · ${status.guarantee} · ${utc(status.at_ms)} UTC`;
  const parts = {
    name: new Text(status.application_id),
    state: [problem && badge(problem.toLowerCase(), "critical"), stateBadge(stateOf(status)), h("span", { class: "quiet" }, about)].filter(Boolean),
    pages: [...status.pages.map(({ title, path }) => h("a", { href: `.${path}` }, title)), runbookLink("status/runbooks.html", "Runbooks")],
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
  offerStores(status.topology);
  byId("restoring").hidden = !status.tasks.some((task) => task.restore);
  byId("warming").hidden = status.warm_ups.length === 0;
  byId("dropping").hidden = status.dropped.length === 0;
  byId("drops-topic").textContent = status.dropped_records_topic ? `Tasks write them to ${status.dropped_records_topic}.` : "";
  byId("main").hidden = false;
}

/** A runbook opens in another tab, so that the status stays in view. */
const runbookLink = (href, text) => h("a", { href, target: "_blank", rel: "noreferrer" }, text);

function probe(name) {
  // A probe that passes in an outage is no sign of health.
  if (status.failed_checks[name].length === 0) return badge(name, isStalled(status) ? "quiet" : "good");
  return badge(`not ${name}`, name === "live" ? "critical" : "warning");
}

function findings() {
  // An instance that is not live is not ready either, so explain only the most basic failing probe.
  const failed = ["live", "started", "ready"].find((name) => status.failed_checks[name].length > 0);
  const severity = failed === "live" ? "critical" : "warning";
  const checks = (status.failed_checks[failed] ?? []).map((reason) => ({ severity, text: `/${failed} fails · ${reason}` }));
  return [...status.findings, ...checks].map(({ severity, text, runbook, runbook_link }) => {
    const title = `Runbook: ${runbook}`;
    return h("p", { class: `finding ${severity}` }, h("span", {}, text), runbook && h("b", {}, runbook_link ? runbookLink(runbook_link, title) : title));
  });
}

function summary() {
  const tile = (title, value, note, line) => h("div", {}, h("h3", {}, title), h("strong", {}, value), line, h("small", {}, note));
  const total = (field) => sum(status.threads, field);
  const now = history.at(-1);
  const heldBack = lag("last_stable_offset_lag");
  const lagNote = heldBack ? `${short(heldBack)} behind open transactions` : "offsets to process";
  const running = status.tasks.filter((task) => task.phase === "running" && !task.stalled).length;
  const aborts = status.threads.flatMap((thread) => Object.values(thread.aborts)).reduce((a, b) => a + b, 0);
  const slowest = total("commits") ? Math.max(...status.threads.map((thread) => thread.last_commit_ms)) : null;
  return [
    tile("Records per second", rate(now.rate), "all tasks, last 5 s", sparkline("rate")),
    isStalled(status) ? tile("Lag", "unknown", "while a thread is stalled") : tile("Lag", short(now.lag), lagNote, sparkline("lag")),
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
