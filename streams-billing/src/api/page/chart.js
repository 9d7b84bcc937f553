// One bar chart for each meter, stacked by group. Numbers are converted to floats only for drawing.

import { h, short } from "../status/show.js";

export const DAY_MS = 864e5;
/** The groups with a colour of their own. */
const COLOURS = 4;

export const date = (time) => new Date(time).toJSON().slice(0, 10);
export const groupName = (group) => Object.entries(group).map(([name, value]) => `${name}=${value}`).join(", ");

export function charts(rows, fromMs, days) {
  if (rows.length === 0) return [h("p", { class: "empty" }, "No usage on these days.")];
  const meters = [...new Set(rows.map((row) => row.meter))].sort();
  return meters.map((meter) => chart(meter, rows.filter((row) => row.meter === meter), fromMs, days));
}

function chart(meter, rows, fromMs, days) {
  const size = (row) => Math.abs(Number(row.quantity));
  const totals = new Map();
  for (const row of rows) totals.set(groupName(row.group), (totals.get(groupName(row.group)) ?? 0) + size(row));
  const groups = [...totals.keys()].sort((a, b) => totals.get(b) - totals.get(a)).slice(0, COLOURS);
  const stacks = Array.from({ length: days }, () => Array(COLOURS + 1).fill(0));
  const titles = stacks.map((_, day) => [date(fromMs + day * DAY_MS)]);
  for (const row of rows) {
    const [day, name] = [(Date.parse(row.start) - fromMs) / DAY_MS, groupName(row.group)];
    stacks[day][groups.includes(name) ? groups.indexOf(name) : COLOURS] += size(row);
    if (titles[day].length <= 10) titles[day].push(name ? `${name}: ${row.quantity}` : row.quantity);
  }
  const top = Math.max(...stacks.map((stack) => stack.reduce((a, b) => a + b)));
  const part = (value, index) => value > 0 && h("div", { class: `series-${index}`, style: { height: `${(100 * value) / top}%` } });
  const names = totals.size > COLOURS ? [...groups, `${totals.size - COLOURS} more`] : groups;
  return h("div", { class: "chart" },
    h("h3", {}, meter, h("small", {}, `up to ${short(top)} a day`)),
    h("div", { class: "bars", role: "img", "aria-label": `Daily ${meter}` },
      stacks.map((stack, day) => h("div", { class: "day", title: titles[day].join("\n") }, stack.map(part)))),
    h("div", { class: "axis" }, [0, days >> 1, days - 1].map((day) => h("span", {}, titles[day][0]))),
    h("div", { class: "legend" }, names.map((name, index) => name && h("span", {}, h("i", { class: `series-${index}` }), name))));
}
