// Elements and numbers. Everything from the server becomes a text node or an attribute; nothing is parsed as HTML.

const SVG = ["svg", "path"];
const UNKNOWN = "–";

export const byId = (id) => document.getElementById(id);

/** Creates an element. Children that are null or false are skipped. */
export function h(tag, { style = {}, ...attributes }, ...children) {
  const element = SVG.includes(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  Object.assign(element.style, style);
  element.append(...children.flat().filter((child) => child != null && child !== false));
  return element;
}

/** Updates only the children that differ, so that focus, selection and scrolling survive a refresh. */
export function patch(parent, children) {
  while (parent.childNodes.length > children.length) parent.lastChild.remove();
  children.forEach((child, index) => {
    const old = parent.childNodes[index];
    if (!old) return parent.append(child);
    if (old.isEqualNode(child)) return;
    if (old.nodeName !== child.nodeName || !child.attributes) return old.replaceWith(child);
    for (const name of old.getAttributeNames()) if (!child.hasAttribute(name)) old.removeAttribute(name);
    for (const { name, value } of child.attributes) {
      // The content security policy forbids the attribute, not the property.
      if (name === "style") old.style.cssText = value;
      else old.setAttribute(name, value);
    }
    patch(old, [...child.childNodes]);
  });
}

/** A column is [heading, cell of a row, class]. */
export function table(rows, empty, columns) {
  if (rows.length === 0) return h("p", { class: "empty" }, empty);
  const head = columns.map(([title, , kind = ""]) => h("th", { class: kind, scope: "col" }, title));
  const line = (row) => h("tr", {}, columns.map(([, cell, kind = ""]) => h("td", { class: kind }, cell(row) ?? UNKNOWN)));
  return h("table", {}, h("thead", {}, h("tr", {}, head)), h("tbody", {}, rows.map(line)));
}

const TONES = { running: "good", standby: "quiet", paused: "warning", error: "critical", pending_error: "critical", not_running: "critical", stalled: "critical" };
export const badge = (text, tone) => h("span", { class: `badge ${tone}` }, text);
export const stateBadge = (state) => badge(state.toLowerCase().replace("_", " "), TONES[state.toLowerCase()] ?? "info");

/** Returns the sum of a field over the items that have it, or null if none does. */
export function sum(items, field) {
  const values = items.map((item) => item?.[field]).filter((value) => value != null);
  return values.length > 0 ? values.reduce((a, b) => a + b) : null;
}

const known = (format) => (value) => (value == null ? UNKNOWN : format(value));
export const count = known(new Intl.NumberFormat("en").format);
export const short = known(new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 }).format);
export const rate = known((value) => short(value < 10 ? Math.round(value * 10) / 10 : Math.round(value)));
export const percent = known((share) => `${Math.round(share * 100)} %`);
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? "" : "s"}`;
// A record may carry any timestamp, including one outside the range of Date.
export const utc = known((ms) => new Date(ms).toJSON()?.replace("T", " ").slice(0, -5) ?? `${ms} ms`);

export const bytes = known((value) => {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(value, 1)) / 10));
  return `${Number((value / 1024 ** power).toPrecision(3))} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
});

export const duration = known((ms) => {
  const [size, unit] = [[864e5, "d"], [36e5, "h"], [6e4, "min"], [1e3, "s"]].find(([size]) => ms >= 2 * size) ?? [1, "ms"];
  return `${Math.max(0, Math.round(ms / size))} ${unit}`;
});
