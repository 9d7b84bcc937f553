// The open periods, the closed ones with their statements, and the statement that the address names.

import { count, h, plural } from "../status/show.js";
import { address } from "./address.js";
import { clockOf, isDated, periodName } from "./clock.js";
import { decimal, isZero, lineTable } from "./lines.js";

const nameOf = ({ id, kind }) => (kind === "final" ? "Final statement" : `Correction ${id.split("-").at(-1)}`);
const signed = (text) => `${text.startsWith("-") || isZero(text) ? "" : "+"}${decimal(text)}`;

/** Returns a text such as "basic, version 1, until 2027-01-04; pro, version 2, from 2027-01-04". */
function plansOf({ plan, plans = [], subscription, start }, subscriptions) {
  const { day } = clockOf(subscriptions, subscription, start);
  const time = (it, index) => (index === 0 ? `until ${day(it.end)}` : `from ${day(it.start)}`);
  const name = (it, index) => `${it.name}, version ${it.version}${plans.length > 1 ? `, ${time(it, index)}` : ""}`;
  return plans.map(name).join("; ") || plan;
}

/** An event that cannot be read counts in no period, so there can be more rejects than the period has counted. */
function countsOf({ billed, voided, duplicate, rejected }) {
  const others = [voided && `${count(voided)} voided`, duplicate && plural(duplicate, "duplicate"), rejected && `at least ${count(rejected)} rejected`];
  return [`${plural(billed, "event")} billed`, ...others.filter(Boolean)].join(", ");
}

function openNotes(period, subscriptions) {
  return h("p", { class: "notes" },
    h("span", {}, `Plan: ${plansOf(period, subscriptions)}.`),
    h("span", {}, `${countsOf(period.counts)}.`),
    period.state === "draft" && h("span", {}, "The period has ended, and waits for late usage."),
    period.reopened && h("span", {}, "The period was extended after its final statement. A correction will subtract what that has billed."));
}

export function openPeriods(bill, { customer, subscriptions }) {
  if (bill.periods.length === 0) return h("p", { class: "empty" }, "No period is open.");
  const all = (it) => h("a", { href: address({ customer, statement: `${it.id}/open` }) }, "Show all lines");
  return bill.periods.flatMap((it) => [
    h("h3", { class: "period" }, periodName(subscriptions, it), it.pages > 1 && h("small", {}, "Its lines are added up by charge. ", all(it))),
    openNotes(it, subscriptions),
    lineTable(it, { soFar: " so far" }),
  ]);
}

/** Returns when and why a statement was issued, and the period's end if it was another one then. */
function origin(statement, period, subscriptions) {
  const { at, day } = clockOf(subscriptions, period.subscription, period.start);
  const issued = statement.issued && isDated(statement.issued) ? `Issued ${at(statement.issued)}.` : "Its date is not stored.";
  const earlier = period.statements[period.statements.indexOf(statement) - 1];
  const moved = earlier && earlier.end !== statement.end && `It moves the period's end from ${day(earlier.end)} to ${day(statement.end)}.`;
  return [issued, statement.cause, moved].filter(Boolean).join(" ");
}

function amountRow(kind, title, { total, credits, due, currency }, format = decimal) {
  return h("tr", { class: kind },
    h("td", { class: "text" }, title),
    h("td", { class: "number wide" }, format(total)),
    h("td", { class: "number wide" }, format(credits)),
    h("td", { class: "number" }, `${format(due)} ${currency}`));
}

function periodRows(period, { customer, subscriptions }) {
  const link = (it) => h("a", { href: address({ customer, statement: it.id }), "data-statement": it.id }, nameOf(it));
  const title = (it) => [link(it), h("small", {}, origin(it, period, subscriptions))];
  const [first, ...corrections] = period.statements;
  const name = h("b", {}, periodName(subscriptions, period));
  if (corrections.length === 0) return amountRow("sum", [name, ...title(first)], period);
  return [
    amountRow("sum", [name, h("small", {}, `The total of its final statement and ${plural(corrections.length, "correction")}.`)], period),
    ...period.statements.map((it) => amountRow("part", title(it), it, it === first ? decimal : signed)),
  ];
}

export function closedPeriods(periods, view) {
  if (periods.length === 0) return h("p", { class: "empty" }, "No statement has been issued.");
  const head = [["Period", ""], ["Total", "number wide"], ["Paid by credits", "number wide"], ["Due", "number"]];
  return h("table", { class: "periods" },
    h("thead", {}, h("tr", {}, head.map(([title, kind]) => h("th", { class: kind, scope: "col" }, title)))),
    periods.map((period) => h("tbody", {}, periodRows(period, view))));
}

/** Shows a response of `/lines`. */
export function statement(id, found, { customer, subscriptions }) {
  const { period, open_period: open, page, pages } = found;
  const own = period?.statements.find((it) => it.id === id);
  const title = open ? "The bill so far" : own ? nameOf(own) : id;
  const whole = period?.statements.length > 1 && `With all its statements, ${decimal(period.due)} ${period.currency} is due for the period.`;
  const notes = own && h("p", { class: "notes" },
    h("span", {}, origin(own, period, subscriptions)),
    own.kind === "correction" && h("span", {}, found.lines.length > 0 ? "It adds to the earlier statements. Each calculation prices the whole period, and subtracts what they have billed." : "It changes only how much credits pay."),
    whole && h("span", {}, whole));
  const turn = (to, text) => to >= 1 && to <= pages && h("a", { href: address({ customer, statement: id, page: to }) }, text);
  const pager = () => pages > 1 && h("nav", { class: "pager" }, turn(page - 1, "Previous"), `Page ${page} of ${pages}`, turn(page + 1, "Next"));
  return [
    h("h2", {}, title, (open ?? own) && h("small", {}, periodName(subscriptions, open ?? { ...period, end: own.end }))),
    open ? openNotes(open, subscriptions) : notes,
    pager(),
    h("div", { class: "scroll" }, lineTable(found, { totalName: pages > 1 ? "Total of all pages" : "Total", soFar: open ? " so far" : "" })),
    pager(),
  ];
}
