// The parts of a customer's page.

import { badge, count, h, table, utc } from "../status/show.js";
import { groupName } from "./chart.js";
import { decimal, lineTable, quantity } from "./lines.js";

/** The commands of history are loaded before time starts to pass, at time 0. */
const isDated = (text) => Date.parse(text) > 0;
export const time = (text) => utc(Date.parse(text));

/** Returns a zone's name, and a function that gives a time there as "2026-01-31 23:00". Browsers do not know every zone. */
export function clock(zone) {
  try {
    const format = new Intl.DateTimeFormat("sv-SE", { timeZone: zone, dateStyle: "short", timeStyle: "short" });
    return { zone, at: (text) => format.format(new Date(text)) };
  } catch {
    return clock("UTC");
  }
}

/** Returns the clock of the schedule that a subscription had at some time. */
function clockOf(subscriptions, name, start) {
  const changes = subscriptions.find((it) => it.name === (name ?? null))?.changes.filter((it) => it.schedule) ?? [];
  return clock((changes.findLast((it) => it.at <= start) ?? changes[0])?.schedule.zone ?? "UTC");
}

function period(subscriptions, { subscription, start, end }) {
  const { zone, at } = clockOf(subscriptions, subscription, start);
  const ends = [start, end].map(at);
  const shown = ends.every((text) => text.endsWith(" 00:00")) ? ends.map((text) => text.slice(0, 10)) : ends;
  return `${shown.join(" to ")}, ${zone}${subscription ? ` (${subscription})` : ""}`;
}

export function state({ subscribed, allowed, as_of }) {
  const status = !subscribed ? badge("no subscription", "critical") : allowed ? badge("within its limits", "good") : badge("limit reached", "warning");
  return [status, h("span", { class: "quiet" }, isDated(as_of) && `last change ${time(as_of)} UTC`)];
}

export function summary(allowance, bill, subscriptions) {
  const tile = (title, value, note, bar) => h("div", {}, h("h3", {}, title), h("strong", {}, value), bar, h("small", {}, note));
  const limit = ({ name, meter, used, limit, remaining }) =>
    tile(`${name} · ${meter ?? "amount"}`, quantity(used), [`of ${decimal(limit)}; `, quantity(remaining), " left"], h("progress", { value: Math.max(0, used / limit) }));
  const since = (it) => clockOf(subscriptions, it.subscription, it.start).at(it.start).replace(" 00:00", "");
  return [
    ...bill.periods.map((it) => tile(`${it.plan}, since ${since(it)}`, decimal(it.total), `${it.currency}; ${decimal(it.credits)} paid by credits`)),
    ...allowance.limits.map(limit),
    tile("Credit balance", decimal(allowance.balance), allowance.currency),
    tile("Pending events", count(bill.pending), "without a subscription"),
  ];
}

/** `accounts` and `bills` are maps by name, which can lack a customer. */
export function customers(names, accounts, bills, empty) {
  const tones = { active: "good", ending: "warning", scheduled: "info", cancelled: "quiet", no_subscription: "critical" };
  const status = (it) => it && badge(it.state.replace("_", " "), tones[it.state]);
  const totals = (periods) => (periods?.length > 0 ? periods.map((it) => h("div", {}, `${decimal(it.total)} ${it.currency}`)) : null);
  return table(names, empty, [
    ["Customer", (customer) => h("a", { href: `#${new URLSearchParams({ customer })}` }, customer), "name text"],
    ["Plan", (name) => accounts.get(name)?.plans.join(", ") || null, "text"],
    ["State", (name) => status(accounts.get(name))],
    ["Bill so far", (name) => totals(bills.get(name)), "number wide"],
  ]);
}

export function periods(bill, subscriptions) {
  if (bill.periods.length === 0) return h("p", { class: "empty" }, "No period is open.");
  const counts = (it) => ["billed", "duplicate", "voided", "rejected"].map((outcome) => `${count(it.counts[outcome])} ${outcome}`).join(", ");
  return bill.periods.flatMap((it) => [
    h("h3", { class: "period" }, `${it.plan}: ${period(subscriptions, it)}`, h("small", {}, `${it.state}; ${counts(it)}`)),
    lineTable(it, it.currency, [["Total", it.total]]),
  ]);
}

/** Describes a price, such as "graduated: up to 100, unit 0; unit 0.02". */
function describe(value) {
  if (Array.isArray(value)) return value.map(describe).join("; ");
  if (typeof value !== "object") return String(value);
  const fields = Object.entries(value).filter(([name, it]) => it !== null && !(["flat", "free"].includes(name) && Number(it) === 0));
  fields.sort(([a], [b]) => (b === "up_to") - (a === "up_to"));
  return fields.map(([name, it]) => `${name.replaceAll("_", " ")}${typeof it === "object" ? ":" : ""} ${describe(it)}`).join(", ");
}

function charge({ meter, when, price, pooled, adjust: { discount_percent, minimum, cap } }) {
  const parts = [describe(price), pooled && "pooled", Number(discount_percent) !== 0 && `discount ${discount_percent} %`, minimum && `minimum ${minimum}`, cap && `cap ${cap}`];
  return h("small", {}, `${[meter, groupName(when)].join(" ").trim()}: ${parts.filter(Boolean).join("; ")}`);
}

function terms({ plan, schedule }) {
  if (!plan) return "Cancelled";
  const details = [
    schedule && `every ${schedule.every === 1 ? schedule.unit : `${schedule.every} ${schedule.unit}s`}, in ${plan.currency}`,
    Number(plan.fee) !== 0 && `fee ${plan.fee}`,
    plan.minimum && `minimum ${plan.minimum}`,
  ];
  return h("span", {}, h("b", {}, `${plan.name}, version ${plan.version}`), h("small", {}, details.filter(Boolean).join(", ")), plan.charges.map(charge));
}

export function changes(subscriptions) {
  const rows = subscriptions.flatMap(({ name, changes }) => changes.map((change) => ({ name, ...change })).reverse());
  const tones = { past: "quiet", current: "good", scheduled: "info" };
  const from = (row) => {
    const { zone, at } = clockOf(subscriptions, row.name, row.at);
    return h("span", {}, at(row.at), h("small", {}, zone), row.name && h("small", {}, row.name), badge(row.state, tones[row.state]));
  };
  return table(rows, "No subscription.", [["From", from], ["Plan", terms, "text"]]);
}

/** Only what is left of the valid grants in the plan's currency adds up to the balance. */
export function credits(bill, now) {
  const valid = (grant) => `from ${time(grant.starts).slice(0, 10)}${grant.expires ? ` to ${time(grant.expires).slice(0, 10)}` : ""}, UTC`;
  const left = ({ left, starts, expires, currency }) => {
    if (expires && expires <= now) return h("span", {}, badge("ended", "quiet"), h("small", {}, `${decimal(left)} unused`));
    if (starts > now) return h("span", {}, badge("scheduled", "info"), h("small", {}, decimal(left)));
    return currency ? h("span", {}, badge(`in ${currency}`, "quiet"), h("small", {}, decimal(left))) : decimal(left);
  };
  return table(bill.grants, "No grants.", [
    ["Grant", (grant) => h("span", {}, grant.id, h("small", {}, valid(grant))), "name text"],
    ["Amount", (grant) => decimal(grant.amount), "number"],
    ["Left", left, "number"],
  ]);
}

export function statements(issued, subscriptions) {
  return table(issued, "No statement has been issued.", [
    ["Period", (it) => period(subscriptions, it), "text"],
    ["Statement", (it) => h("button", { title: it.id, "data-statement": it.id }, it.id.split("/").at(-1))],
    ["Total", (it) => decimal(it.total), "number wide"],
    ["Credits", (it) => decimal(it.credits), "number wide"],
    ["Due", (it) => `${decimal(it.due)} ${it.currency}`, "number"],
  ]);
}

export function rejected(rejects) {
  const record = ({ origin }) => origin && h("small", {}, `${origin.topic}-${origin.partition} @ ${origin.offset}`);
  return table(rejects, "No recent rejects name this customer.", [
    ["Time (UTC)", (reject) => h("span", {}, isDated(reject.time) ? time(reject.time) : "in history", h("small", {}, badge(reject.reason.replace("_", " "), "warning")))],
    ["Message", (reject) => h("span", {}, reject.message, record(reject)), "text"],
  ]);
}
