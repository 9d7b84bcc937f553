// Shows the customer that the address names after its `#`, or else the list of customers.

import { byId, h, patch } from "../status/show.js";
import * as account from "./account.js";
import { charts } from "./chart.js";
import { lineTable } from "./lines.js";

const ANSWER_MS = 15000;
const DAY_MS = 864e5;
const DAYS = 62;
const BILLS_AT_ONCE = 5;
const MAX_USAGE_PAGES = 10;
/** The status page uses the same key. */
const TOKEN = "kafka-streams-token";

/** What the buttons that show more need. It is replaced whenever the address changes. */
let shown = {};

const parameter = (name) => new URLSearchParams(location.hash.slice(1)).get(name);

async function request(path, parameters = {}) {
  const token = sessionStorage.getItem(TOKEN);
  const headers = token ? { authorization: `Bearer ${token}` } : {};
  const response = await fetch(`billing/${path}?${new URLSearchParams(parameters)}`, { headers, signal: AbortSignal.timeout(ANSWER_MS) });
  if (response.ok) return response.json();
  const message = (await response.json().catch(() => null))?.error ?? `the instance answered ${response.status}`;
  throw Object.assign(new Error(message), { status: response.status });
}

const get = (customer, route, parameters) => request(`customers/${encodeURIComponent(customer)}/${route}`, parameters);

/** Returns the usage of the days up to the account's last change, in the zone of its first subscription. */
async function usage(customer, asOf, subscriptions) {
  const { zone, at } = account.clock(subscriptions[0]?.changes.findLast((it) => it.schedule && it.state !== "scheduled")?.schedule.zone ?? "UTC");
  const dateOf = (time) => at(time).slice(0, 10);
  const fromMs = Math.max(DAY_MS, Date.parse(dateOf(asOf)) + (1 - DAYS) * DAY_MS);
  const days = Array.from({ length: DAYS + 1 }, (_, day) => new Date(fromMs + day * DAY_MS).toJSON().slice(0, 10));
  const range = { from: days[0], to: days.pop(), zone, limit: 10000 };
  const pages = [await get(customer, "usage", range)];
  while (pages.at(-1).next && pages.length < MAX_USAGE_PAGES) pages.push(await get(customer, "usage", { ...range, after: pages.at(-1).next }));
  const [{ from, complete_from, levels = [] }] = pages;
  const notes = [
    `In ${zone}.`,
    complete_from > from && `Usage before ${at(complete_from)} is no longer kept.`,
    pages.at(-1).next && "The last days are left out, because there are too many rows.",
  ];
  return { days: new Text(notes.filter(Boolean).join(" ")), usage: charts({ rows: pages.flatMap((page) => page.rows), levels }, days, dateOf) };
}

async function showCustomer(own) {
  const { customer } = own;
  const [bill, allowance, issued, { rejects }] = await Promise.all(["bill", "allowance", "statements", "rejects"].map((route) => get(customer, route)));
  // In a rolling deploy, the customer's instance can have a version without this route, and without levels.
  const { subscriptions } = await get(customer, "subscriptions").catch((error) => (error.status === 404 ? { subscriptions: [] } : Promise.reject(error)));
  const daily = await usage(customer, Date.parse(bill.as_of) > 0 ? bill.as_of : allowance.at, subscriptions);
  if (own !== shown) return;
  const parts = {
    ...daily,
    state: account.state(allowance),
    summary: account.summary(allowance, bill, subscriptions),
    bill: account.periods(bill, subscriptions),
    subscriptions: account.changes(subscriptions),
    credits: account.credits(bill, allowance.at),
    rejects: account.rejected(rejects),
  };
  for (const [id, children] of Object.entries(parts)) patch(byId(id), [children].flat());
  addStatements(Object.assign(own, { subscriptions, statements: [] }), issued);
  byId("main").hidden = false;
}

function addStatements(own, { statements, next }) {
  if (own !== shown) return;
  Object.assign(own, { statements: [...own.statements, ...statements], next });
  byId("older").hidden = !next;
  patch(byId("statements"), [account.statements(own.statements, own.subscriptions)]);
}

async function showLines(own, id, page) {
  const { pages, ...found } = await get(own.customer, "lines", { statement: id, page });
  if (own !== shown) return;
  const { currency, total, credits, due } = own.statements.find((it) => it.id === id);
  const sums = [[pages > 1 ? "Total of all pages" : "Total", total], ["Paid by credits", credits], ["Due", due]];
  const turn = (to, text) => to >= 1 && to <= pages && h("button", { "data-statement": id, "data-page": to }, text);
  patch(byId("lines"), [
    h("h2", {}, "Lines", h("small", {}, pages > 1 ? `${id}, page ${page} of ${pages}` : id)),
    h("div", { class: "scroll" }, lineTable(found, currency, sums)),
    h("div", {}, turn(page - 1, "Previous"), turn(page + 1, "Next")),
  ]);
  byId("lines").hidden = false;
  byId("lines").scrollIntoView({ block: "nearest" });
}

function drawList({ prefix, customers, accounts, bills }) {
  const empty = prefix ? "No customer starts with that. Names are case-sensitive." : "No customer has a subscription, a grant or an event yet.";
  patch(byId("customers"), [account.customers(customers, accounts, bills, empty)]);
}

async function showList(own) {
  const { customers, accounts = {}, next } = await request("customers", { prefix: own.prefix, ...(own.next && { after: own.next }) });
  if (own !== shown) return;
  Object.assign(own, { customers: [...own.customers, ...customers], accounts: new Map([...own.accounts, ...Object.entries(accounts)]), next });
  drawList(own);
  [byId("more").hidden, byId("list").hidden] = [!next, false];
  // Each bill is priced on request, so the list does not wait for them. One that fails stays empty.
  const load = async (name) => own.bills.set(name, (await get(name, "bill")).periods);
  while (customers.length > 0) {
    await Promise.allSettled(customers.splice(0, BILLS_AT_ONCE).map(load));
    if (own !== shown) return;
    drawList(own);
  }
}

/** Runs a step, and shows its error unless the address has changed. */
async function attempt(step) {
  const own = shown;
  await step(own).catch((error) => own === shown && fail(error));
}

function show() {
  const [customer, prefix] = [parameter("customer"), parameter("prefix") ?? ""];
  shown = { customer, prefix, customers: [], accounts: new Map(), bills: new Map() };
  byId("customer").value = customer ?? prefix;
  for (const id of ["main", "list", "lines", "error", "login"]) byId(id).hidden = true;
  byId("name").textContent = document.title = customer || "Customers";
  patch(byId("state"), []);
  attempt(customer ? showCustomer : showList);
}

function fail(error) {
  if (![401, 403].includes(error.status)) {
    patch(byId("error"), [h("span", {}, `Cannot show this: ${error.message}.`)]);
    byId("error").hidden = false;
    return;
  }
  byId("refused").hidden = sessionStorage.getItem(TOKEN) === null;
  sessionStorage.removeItem(TOKEN);
  byId("login").hidden = false;
  byId("token").focus();
}

byId("search").addEventListener("submit", (event) => {
  event.preventDefault();
  const prefix = byId("customer").value;
  attempt(async () => {
    const { customers } = await request("customers", { prefix, limit: 1 }).catch(() => ({ customers: [prefix] }));
    // A name that is not in the list can still have rejects.
    const before = location.hash;
    location.hash = new URLSearchParams(prefix && (customers[0] ?? prefix) === prefix ? { customer: prefix } : { prefix });
    if (location.hash === before) show();
  });
});

byId("login").addEventListener("submit", (event) => {
  event.preventDefault();
  sessionStorage.setItem(TOKEN, byId("token").value.trim());
  byId("login").reset();
  show();
});

/** A button is disabled until its page has arrived, so that no page is added twice. */
for (const [id, step] of Object.entries({
  more: showList,
  older: async (own) => addStatements(own, await get(own.customer, "statements", { after: own.next })),
})) {
  byId(id).addEventListener("click", async () => {
    byId(id).disabled = true;
    await attempt(step);
    byId(id).disabled = false;
  });
}

byId("main").addEventListener("click", ({ target: { dataset } }) => {
  if (dataset.statement) attempt((own) => showLines(own, dataset.statement, Number(dataset.page ?? 1)));
});

addEventListener("hashchange", show);
show();
