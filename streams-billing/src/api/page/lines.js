// The lines of a bill, each with the steps that lead to its amount.

import { badge, h } from "../status/show.js";
import { groupName } from "./chart.js";

const NAMES = { fee: "Fee", minimum: "Shortfall below the minimum" };

/** Groups the digits of a decimal without converting it to a float. */
export const decimal = (text) => text.replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ","));
export const isZero = (text) => !/[1-9]/.test(text);
const negated = (text) => (text.startsWith("-") || isZero(text) ? text.replace("-", "") : `-${text}`);

const fractionOf = (text) => text.split(".")[1] ?? "";

/** Rounds a quantity to three decimal places, or to three significant digits if that is finer. Its tooltip is exact. */
export function quantity(text) {
  const kept = 3 + (/^-?0\./.test(text) ? Math.max(0, fractionOf(text).search(/[1-9]/)) : 0);
  const cut = fractionOf(text).length - kept;
  if (cut <= 0) return decimal(text);
  const unit = 10n ** BigInt(cut);
  const digits = String((BigInt(text.replace(/[-.]/g, "")) + unit / 2n) / unit).padStart(kept + 1, "0");
  const rounded = `${text.startsWith("-") ? "-" : ""}${digits.slice(0, -kept)}.${digits.slice(-kept)}`;
  return h("span", { title: text, class: "rounded" }, decimal(rounded.replace(/\.?0*$/, "")));
}

function steps({ steps, pooled, amount }) {
  const step = (kind, text, value) => h("div", { class: `step ${kind}` }, h("span", {}, text), value && h("span", {}, decimal(value)));
  // A single step would repeat the line's amount.
  const hasAmounts = pooled || steps.filter((it) => it.kind !== "note").length > 1;
  const all = steps.map((it) => step(it.kind, it.text ?? it.kind, hasAmounts && it.kind !== "note" && it.amount));
  return pooled ? [...all, step("sum", "Shared among the pool's lines by their quantities", amount)] : all;
}

function row(kind, name, units, how, amount) {
  const cells = [["name text", name], ["number", units], ["text how", how], ["number amount", amount && decimal(amount)]];
  return h("tr", { class: kind }, cells.map(([own, content]) => h("td", { class: own }, content)));
}

/** Returns the rows from a bill's total to its amount due. */
function sums({ total, credits, paid_by = [], due }, { totalName = "Total", soFar = "" }) {
  const title = (amount) => (amount.startsWith("-") ? "Credits taken back" : `Paid by credits${soFar}`);
  const source = (grant) => (grant ? `the grant ${grant}` : "further grants");
  const payments = paid_by.length > 0 ? paid_by : [{ amount: credits }].filter((it) => !isZero(it.amount));
  return [
    row("", totalName, null, null, total),
    ...payments.map((it) => row("payment", title(it.amount), null, "grant" in it && source(it.grant), negated(it.amount))),
    row("", `Due${soFar}`, null, null, due),
  ];
}

/** Shows a period of `/bill`, or a response of `/lines`. */
export function lineTable(bill, titles) {
  const { lines, calculations, currency } = bill;
  const planOf = (line) => `${line.plan}, version ${line.plan_version}`;
  const hasPlans = new Set(lines.map(planOf)).size > 1;
  const name = (line, note) => [NAMES[line.kind] ?? line.meter, h("small", {}, note), hasPlans && h("small", {}, planOf(line))];
  const rows = calculations.flatMap((it) => {
    const own = it.lines.map((index) => lines[index]);
    const [first] = own;
    const how = [first.kind === "unpriced" && badge("unpriced", "warning"), ...steps(it)];
    if (!it.pooled) return row("line", name(first, groupName(first.group)), first.meter && quantity(first.quantity), how, it.amount);
    const share = (line) => row("share", groupName(line.group) || line.meter, quantity(line.quantity), null, line.amount);
    return [row("pool", name(first, "pooled"), quantity(it.quantity), how, null), ...own.map(share)];
  });
  const head = [["Line", ""], ["Quantity", "number"], ["Calculation", "how"], [currency, "number"]];
  return h("table", { class: "lines" },
    h("thead", {}, h("tr", {}, head.map(([title, kind]) => h("th", { class: kind, scope: "col" }, title)))),
    h("tbody", {}, rows),
    h("tfoot", {}, sums(bill, titles)));
}
