// The parts of a customer's page, apart from the bills.

import { badge, count, h, table } from "../status/show.js";
import { groupName } from "./chart.js";
import { clockOf, isDated, periodName } from "./clock.js";
import { decimal, isZero, quantity } from "./lines.js";

export function state({ subscribed, allowed, as_of }, { subscriptions, clock }) {
  const changes = subscriptions.flatMap((it) => it.changes);
  const [start] = changes.filter((it) => it.plan && it.state === "scheduled").map((it) => it.at).sort();
  let status = badge("no subscription", "critical");
  if (subscribed) status = allowed ? badge("within its limits", "good") : badge("limit reached", "warning");
  else if (start) status = badge(`starts ${clock.day(start)}`, "info");
  else if (changes.length > 0) status = badge("cancelled", "quiet");
  return [status, h("span", { class: "quiet" }, isDated(as_of) && `last change ${clock.at(as_of)}, ${clock.zone}`)];
}

export function summary(allowance, bill, { subscriptions }) {
  const tile = (title, value, note, bar) => h("div", {}, h("h3", {}, title), h("strong", {}, value), bar, h("small", {}, note));
  const limit = ({ name, meter, used, limit, remaining }) =>
    tile(`${name} · ${meter ?? "amount"}`, quantity(used), [`of ${decimal(limit)}; `, quantity(remaining), " left"], h("progress", { value: Math.max(0, used / limit) || 0 }));
  const credits = (it) => (isZero(it.credits) ? "" : `, after credits of ${decimal(it.credits)}`);
  return [
    ...bill.periods.map((it) => tile("Due so far", decimal(it.due), [it.currency, credits(it), h("br", {}), periodName(subscriptions, it)])),
    ...allowance.limits.map(limit),
    tile("Credit balance", decimal(allowance.balance), allowance.currency),
    tile("Pending events", count(bill.pending), "without a subscription"),
  ];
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
export function credits(bill, now, { clock }) {
  const valid = (grant) => `from ${clock.day(grant.starts)}${grant.expires ? ` to ${clock.day(grant.expires)}` : ""}, ${clock.zone}`;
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

/** Explains the reject of a record from the future. */
function inWords({ time, written, limit_ms: limit }, clock) {
  const units = [["hour", 3_600_000], ["minute", 60_000]];
  const [unit, size] = units.find(([, size]) => limit >= size && limit % size === 0) ?? ["second", 1000];
  const ahead = `${limit / size} ${unit}${limit === size ? "" : "s"}`;
  return `its time, ${clock.at(time)}, is more than ${ahead} after it was sent, at ${clock.at(written)}; correct the sender's clock, and send it again`;
}

/** Lists rejects or duplicates. */
export function unbilled(entries, empty, { clock }) {
  const tone = ({ reason }) => (reason === "duplicate" ? "quiet" : "warning");
  const time = (it) => h("span", {}, isDated(it.time) ? clock.at(it.time) : "in history", h("small", {}, badge(it.reason.replace("_", " "), tone(it))));
  const details = ({ id, source, message, ahead, origin }) => h("span", {},
    (id ?? source) && h("div", {}, h("b", {}, id ?? "Without an ID"), source && ` from ${source}`),
    ahead ? inWords(ahead, clock) : message,
    origin && h("small", {}, `${origin.topic}, partition ${origin.partition}, offset ${origin.offset}`));
  return table(entries, empty, [[`Time (${clock.zone})`, time, "time"], ["ID and reason", details, "text"]]);
}
