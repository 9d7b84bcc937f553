// The lines of a bill, each with the steps that lead to its amount.

import { badge, h } from "../status/show.js";
import { groupName } from "./chart.js";

const NAMES = { fee: "Fee", minimum: "Shortfall below the minimum" };

/** Groups the digits of a decimal without converting it to a float. */
export const decimal = (text) => text.replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ","));

const fractionOf = (text) => text.split(".")[1] ?? "";

/** Rounds a quantity to some decimal places, or to three significant digits if that is finer. Its tooltip is exact. */
export function quantity(text, places = 3) {
  const kept = Math.max(places, /^-?0\./.test(text) ? fractionOf(text).search(/[1-9]/) + 3 : 0);
  const cut = fractionOf(text).length - kept;
  if (cut <= 0) return decimal(text);
  const unit = 10n ** BigInt(cut);
  const digits = String((BigInt(text.replace(/[-.]/g, "")) + unit / 2n) / unit).padStart(kept + 1, "0");
  const rounded = `${text.startsWith("-") ? "-" : ""}${digits.slice(0, -kept)}.${digits.slice(-kept)}`;
  return h("span", { title: text, class: "rounded" }, decimal(rounded.replace(/\.?0*$/, "")));
}

/** Lists items. Each quantity keeps enough places for the product to give `amount`. */
function products(items, amount) {
  const places = (price) => Math.max(3, fractionOf(amount).length + 1 + Math.ceil(Math.log10(Number(price))));
  return items.flatMap((it, index) => [index > 0 && " + ", quantity(it.quantity, places(it.unit_price)), `\u00a0×\u00a0${decimal(it.unit_price)}`]);
}

/** Describes a percentage with bounds per event. */
function eventCost({ percent, per_event, min, max }) {
  const bounds = [min && `at least ${decimal(min)}`, max && `at most ${decimal(max)}`];
  return [`${percent}\u00a0%${Number(per_event) === 0 ? "" : ` + ${decimal(per_event)}`} for each event`, ...bounds.filter(Boolean)].join(", ");
}

function label({ kind, term, amount }, { items, per_event }) {
  if (kind === "price" && per_event) return eventCost(per_event);
  if (kind === "price") return items.length > 0 ? products(items, amount) : "Usage";
  const labels = {
    discount: `Discount of ${term} %`,
    cap: `Cap of ${term}`,
    minimum: `Minimum of ${term}`,
    cap_or_minimum: "Cap or minimum",
    bound: "Limited to what one plan alone would cost",
    rounding: "Rounding",
    fee: "Fee of a whole period",
    plan_minimum: "Minimum of a whole period",
    proration: "Prorated by time",
    other_lines: "The other lines",
  };
  return labels[kind] ?? "Adjustments of earlier plans";
}

function steps(calculation) {
  const { steps, items, per_event, pooled, amount } = calculation;
  if (steps.length <= 1 && !pooled) return per_event ? eventCost(per_event) : products(items, amount);
  const step = (text, value, kind = "") => h("div", { class: `step ${kind}` }, h("span", {}, text), h("span", {}, decimal(value)));
  return [...steps.map((it) => step(label(it, calculation), it.amount)), pooled && step("Shared by quantity", amount, "sum")];
}

function row(kind, name, units, how, amount) {
  const cells = [["name text", name], ["number", units], ["text how", how], ["number amount", amount && decimal(amount)]];
  return h("tr", { class: kind }, cells.map(([own, content]) => h("td", { class: own }, content)));
}

/** `sums` has the name and the amount of each row below the lines. */
export function lineTable({ lines, calculations }, currency, sums) {
  // In a rolling deploy, the customer's instance can have a version without calculations.
  calculations ??= lines.map(({ items = [], amount }, index) => ({ lines: [index], items, steps: [], amount }));
  const planOf = (line) => `${line.plan}, version ${line.plan_version}`;
  const hasPlans = new Set(lines.map(planOf)).size > 1;
  const name = (line, note) => [NAMES[line.kind] ?? line.meter, h("small", {}, note), hasPlans && h("small", {}, planOf(line))];
  const rows = calculations.flatMap((it) => {
    const own = it.lines.map((index) => lines[index]);
    const [first] = own;
    const how = first.kind === "unpriced" ? badge("unpriced", "warning") : steps(it);
    if (!it.pooled) return row("line", name(first, groupName(first.group)), first.meter && quantity(first.quantity), how, it.amount);
    const share = (line) => row("share", groupName(line.group) || line.meter, quantity(line.quantity), null, line.amount);
    return [row("pool", name(first, "pooled"), quantity(it.quantity), how, null), ...own.map(share)];
  });
  const head = [["Line", ""], ["Quantity", "number"], ["Calculation", "how"], [currency, "number"]];
  return h("table", { class: "lines" },
    h("thead", {}, h("tr", {}, head.map(([title, kind]) => h("th", { class: kind, scope: "col" }, title)))),
    h("tbody", {}, rows),
    h("tfoot", {}, sums.map(([title, amount]) => row("", title, null, null, amount))));
}
