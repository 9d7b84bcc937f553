// Shows the customer that the address names after its `#`.

import { badge, byId, count, h, patch, table, utc } from "../status/show.js";
import { DAY_MS, charts, date, groupName } from "./chart.js";

const ANSWER_MS = 15000;
const DAYS = 62;
const MAX_USAGE_PAGES = 10;
/** The status page uses the same key. */
const TOKEN = "kafka-streams-token";

let statements = { statements: [], next: null };

const current = () => new URLSearchParams(location.hash.slice(1)).get("customer");
const time = (text) => utc(Date.parse(text));
/** Groups the digits of a decimal without converting it to a float. */
const decimal = (text) => text.replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ","));

async function get(customer, route, parameters = {}) {
  const token = sessionStorage.getItem(TOKEN);
  const headers = token ? { authorization: `Bearer ${token}` } : {};
  const url = `billing/customers/${encodeURIComponent(customer)}/${route}?${new URLSearchParams(parameters)}`;
  const response = await fetch(url, { headers, signal: AbortSignal.timeout(ANSWER_MS) });
  if (response.ok) return response.json();
  const message = (await response.json().catch(() => null))?.error ?? `the instance answered ${response.status}`;
  throw Object.assign(new Error(message), { status: response.status });
}

/** Returns the usage of the days up to the account's last change. */
async function usage(customer, asOf) {
  const fromMs = Math.max(0, (Math.floor(Date.parse(asOf) / DAY_MS) + 1 - DAYS) * DAY_MS);
  const range = { from: date(fromMs), to: date(fromMs + DAYS * DAY_MS), limit: 10000 };
  const pages = [await get(customer, "usage", range)];
  while (pages.at(-1).next && pages.length < MAX_USAGE_PAGES) pages.push(await get(customer, "usage", { ...range, after: pages.at(-1).next }));
  const notes = [
    "In UTC.",
    Date.parse(pages[0].complete_from) > fromMs && `Usage before ${time(pages[0].complete_from)} is no longer kept.`,
    pages.at(-1).next && "The last days are left out, because there are too many rows.",
  ];
  return { days: new Text(notes.filter(Boolean).join(" ")), usage: charts(pages.flatMap((page) => page.rows), fromMs, DAYS) };
}

async function show() {
  const customer = current();
  byId("customer").value = customer ?? "";
  for (const id of ["main", "error", "login"]) byId(id).hidden = true;
  byId("hint").hidden = Boolean(customer);
  byId("name").textContent = document.title = customer || "Customers";
  patch(byId("state"), []);
  if (!customer) return;
  try {
    const bill = await get(customer, "bill");
    const others = ["allowance", "statements", "rejects"].map((route) => get(customer, route));
    const [daily, allowance, issued, { rejects }] = await Promise.all([usage(customer, bill.as_of), ...others]);
    if (customer !== current()) return;
    const parts = { ...daily, state: state(allowance), summary: summary(allowance, bill), bill: periods(bill), credits: credits(bill), rejects: rejected(rejects) };
    for (const [id, children] of Object.entries(parts)) patch(byId(id), [children].flat());
    showStatements(issued);
    byId("main").hidden = false;
  } catch (error) {
    if (customer === current()) fail(error);
  }
}

function fail(error) {
  if (error.status !== 401) {
    patch(byId("error"), [h("span", {}, `Cannot show this customer: ${error.message}.`)]);
    byId("error").hidden = false;
    return;
  }
  byId("refused").hidden = sessionStorage.getItem(TOKEN) === null;
  sessionStorage.removeItem(TOKEN);
  byId("login").hidden = false;
  byId("token").focus();
}

function state({ subscribed, allowed, as_of }) {
  const status = !subscribed ? badge("no subscription", "critical") : allowed ? badge("within its limits", "good") : badge("limit reached", "warning");
  return [status, h("span", { class: "quiet" }, `last change ${time(as_of)} UTC`)];
}

function summary(allowance, bill) {
  const tile = (title, value, note, bar) => h("div", {}, h("h3", {}, title), h("strong", {}, value), bar, h("small", {}, note));
  const limit = ({ name, meter, used, limit, remaining }) =>
    tile(`${name} · ${meter ?? "amount"}`, decimal(used), `of ${decimal(limit)}; ${decimal(remaining)} left`, h("progress", { value: Math.max(0, used / limit) }));
  return [
    ...bill.periods.map((period) => tile(`${period.plan}, since ${date(period.start)}`, decimal(period.total), `${period.currency}; ${decimal(period.credits)} paid by credits`)),
    ...allowance.limits.map(limit),
    tile("Credit balance", decimal(allowance.balance), allowance.currency),
    tile("Pending events", count(bill.pending), "without a subscription"),
  ];
}

const NAMES = { fee: "Fee", minimum: "Shortfall below the minimum" };

function periods(bill) {
  if (bill.periods.length === 0) return h("p", { class: "empty" }, "No period is open.");
  const tiers = (line) => (line.kind === "unpriced" ? badge("unpriced", "warning") : line.items?.map((item) => `${decimal(item.quantity)} × ${item.unit_price}`).join(" + "));
  return bill.periods.flatMap(({ start, end, plan, state, counts, lines, currency }) => [
    h("h3", { class: "period" }, `${plan}: ${time(start)} to ${time(end)} UTC`,
      h("small", {}, `${state}; ${["billed", "duplicate", "voided", "rejected"].map((outcome) => `${count(counts[outcome])} ${outcome}`).join(", ")}`)),
    table(lines, "Nothing is due so far.", [
      ["Line", (line) => NAMES[line.kind] ?? line.meter, "name"],
      ["Group", (line) => groupName(line.group) || null, "text"],
      ["Quantity", (line) => (line.meter ? decimal(line.quantity) : null), "number"],
      ["Tiers", tiers, "text"],
      [`Amount in ${currency}`, (line) => decimal(line.amount), "number"],
    ]),
  ]);
}

function credits(bill) {
  return table(bill.grants, "No grants.", [
    ["Grant", (grant) => grant.id, "name text"],
    ["Starts", (grant) => date(grant.starts)],
    ["Expires", (grant) => grant.expires && date(grant.expires)],
    ["Amount", (grant) => decimal(grant.amount), "number"],
    ["Left", (grant) => decimal(grant.left), "number"],
  ]);
}

function showStatements(issued) {
  statements = issued;
  byId("older").hidden = !issued.next;
  patch(byId("statements"), [table(issued.statements, "No statement has been issued.", [
    ["Period", (it) => `${date(it.start)} to ${date(it.end)}${it.subscription ? ` (${it.subscription})` : ""}`],
    ["Statement", (it) => h("span", { title: it.id }, it.id.split("/").at(-1)), "name"],
    ["Total", (it) => decimal(it.total), "number"],
    ["Credits", (it) => decimal(it.credits), "number"],
    ["Due", (it) => `${decimal(it.due)} ${it.currency}`, "number"],
  ])]);
}

function rejected(rejects) {
  return table(rejects, "No recent rejects name this customer.", [
    ["Time (UTC)", (reject) => time(reject.time)],
    ["Reason", (reject) => badge(reject.reason.replace("_", " "), "warning")],
    ["Record", ({ origin }) => origin && `${origin.topic}-${origin.partition} @ ${origin.offset}`],
    ["Message", (reject) => reject.message, "message"],
  ]);
}

byId("search").addEventListener("submit", (event) => {
  event.preventDefault();
  const customer = byId("customer").value;
  if (customer === current()) show();
  else location.hash = new URLSearchParams({ customer });
});

byId("login").addEventListener("submit", (event) => {
  event.preventDefault();
  sessionStorage.setItem(TOKEN, byId("token").value.trim());
  byId("login").reset();
  show();
});

byId("older").addEventListener("click", async () => {
  const shown = statements;
  const older = await get(current(), "statements", { after: shown.next }).catch(fail);
  if (older && statements === shown) showStatements({ statements: [...shown.statements, ...older.statements], next: older.next });
});

addEventListener("hashchange", show);
show();
