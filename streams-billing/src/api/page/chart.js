// One bar chart for each meter, stacked by group. Numbers are converted to floats only for drawing.

import { h, short } from "../status/show.js";

/** The groups with a colour of their own. */
const COLOURS = 4;

export const groupName = (group) => Object.entries(group).map(([name, value]) => `${name}=${value}`).join(", ");

/** `days` has the dates, and `dateOf` returns that of a time. The rows of a meter in `levels` are changes to its value. */
export function charts({ rows, levels }, days, dateOf) {
  const meters = [...new Set([...rows, ...levels.filter((it) => Number(it.level) !== 0)].map((row) => row.meter))].sort();
  if (meters.length === 0) return [h("p", { class: "empty" }, "No usage on these days.")];
  const dates = new Map([...new Set(rows.map((row) => row.start))].map((start) => [start, dateOf(start)]));
  const colours = new Map();
  return meters.map((meter) => {
    const [own, starts] = [rows, levels].map((all) => all.filter((row) => row.meter === meter));
    const groups = new Map([...starts, ...own].map((row) => [groupName(row.group), days.map(() => 0)]));
    for (const row of own) groups.get(groupName(row.group))[Math.max(0, days.indexOf(dates.get(row.start)))] += Number(row.quantity);
    for (const { group, level } of starts) {
      const values = groups.get(groupName(group));
      values.forEach((change, day) => (values[day] = change + (day === 0 ? Number(level) : values[day - 1])));
    }
    return chart(meter, groups, days, starts.length > 0, colours);
  });
}

/** Returns the name that each colour stands for. A name keeps the colour that it has in `colours`, unless a larger group needs it. */
function legendOf(names, colours) {
  const legend = Array(COLOURS).fill(null);
  for (const name of names) {
    if (legend[colours.get(name)] === null) legend[colours.get(name)] = name;
  }
  for (const name of names.filter((it) => !legend.includes(it))) {
    const free = legend.indexOf(null);
    legend[free] = name;
    if (!colours.has(name)) colours.set(name, free);
  }
  return legend;
}

/** `groups` maps each group's name to its value on each day, and `colours` to its colour in the charts above. */
function chart(meter, groups, days, isLevel, colours) {
  const totals = [...groups].map(([name, values]) => [name, values.reduce((sum, value) => sum + Math.abs(value), 0)]);
  const largest = totals.sort((a, b) => b[1] - a[1]).slice(0, COLOURS).map(([name]) => name);
  const legend = legendOf(largest, colours);
  const stacks = days.map(() => Array(COLOURS + 1).fill(0));
  const titles = days.map((date) => [date]);
  for (const [name, values] of groups) {
    values.forEach((value, day) => {
      stacks[day][legend.includes(name) ? legend.indexOf(name) : COLOURS] += Math.max(0, value);
      if (value !== 0 && titles[day].length <= 10) titles[day].push(`${name ? `${name}: ` : ""}${Number(value.toPrecision(15))}`);
    });
  }
  const top = Math.max(...stacks.map((stack) => stack.reduce((a, b) => a + b)));
  const part = (value, index) => value > 0 && h("div", { class: `series-${index}`, style: { height: `${(100 * value) / top}%` } });
  const names = groups.size > COLOURS ? [...legend, `${groups.size - COLOURS} more`] : legend;
  return h("div", { class: isLevel ? "chart level" : "chart" },
    h("h3", {}, meter, h("small", {}, isLevel ? `level at the end of each day, up to ${short(top)}` : `up to ${short(top)} a day`)),
    h("div", { class: "bars", role: "img", "aria-label": `Daily ${meter}` },
      stacks.map((stack, day) => h("div", { class: "day", title: titles[day].join("\n") }, stack.map(part)))),
    h("div", { class: "axis" }, [0, days.length >> 1, days.length - 1].map((day) => h("span", {}, days[day]))),
    h("div", { class: "legend" }, names.map((name, index) => name && h("span", {}, h("i", { class: `series-${index}` }), name))));
}
