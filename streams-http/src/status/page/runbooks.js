// Renders the guide's runbooks. It knows only the Markdown that they use, and parses none of it as HTML.

import { byId, h } from "./show.js";

const ITEM = /^(?:-|\d+\.) /;
const SPAN = /(`[^`]+`|\*\*.+?\*\*|\[[^\]]+\]\([^)]+\))/;

function inline(text) {
  return text.split(SPAN).flatMap((part, index) => {
    if (index % 2 === 0) return part;
    if (part.startsWith("`")) return h("code", {}, part.slice(1, -1));
    if (part.startsWith("**")) return h("b", {}, inline(part.slice(2, -2)));
    const [label, target] = part.slice(1, -1).split("](");
    if (/^(#|https:)/.test(target)) return h("a", { href: target }, inline(label));
    // The instance serves no other page of the guide.
    return [...inline(label), h("small", {}, ` (${target})`)];
  });
}

/** Removes and returns the first lines that fit. */
function take(lines, fits) {
  const end = lines.findIndex((line) => !fits(line));
  return lines.splice(0, end < 0 ? lines.length : end);
}

function heading(line) {
  const [, marks, title] = line.match(/^(#+) (.*)/);
  return h(`h${marks.length}`, { id: title.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-") }, inline(title));
}

function code(lines) {
  lines.shift();
  const text = take(lines, (line) => line !== "```").join("\n");
  lines.shift();
  return h("pre", {}, text);
}

function list(lines) {
  const [tag, items] = [lines[0].startsWith("-") ? "ul" : "ol", []];
  while (ITEM.test(lines[0] ?? "")) {
    const indent = lines[0].match(ITEM)[0].length;
    const item = [lines.shift(), ...take(lines, (line) => line === "" || line.startsWith(" ".repeat(indent)))];
    items.push(h("li", {}, blocks(item.map((line) => line.slice(indent)))));
  }
  return h(tag, {}, items);
}

function table([head, , ...rows]) {
  const row = (line, tag) => h("tr", {}, line.split("|").slice(1, -1).map((cell) => h(tag, {}, inline(cell.trim()))));
  return h("div", { class: "scroll" }, h("table", {}, row(head, "th"), rows.map((line) => row(line, "td"))));
}

function blocks(lines) {
  const found = [];
  while (lines.length > 0) {
    const [first] = lines;
    if (first === "" || first.startsWith("<!--")) lines.shift();
    else if (/^#+ /.test(first)) found.push(heading(lines.shift()));
    else if (first.startsWith("```")) found.push(code(lines));
    else if (ITEM.test(first)) found.push(list(lines));
    else if (first.startsWith("|")) found.push(table(take(lines, (line) => line.startsWith("|"))));
    else if (first.startsWith(">")) found.push(h("blockquote", {}, blocks(take(lines, (line) => line.startsWith(">")).map((line) => line.slice(2)))));
    else found.push(h("p", {}, inline(take(lines, (line) => line !== "" && !ITEM.test(line)).join(" "))));
  }
  return found;
}

const response = await fetch("runbooks.md").catch(() => null);
if (response?.ok) {
  byId("text").replaceChildren(...blocks((await response.text()).split(/\r?\n/)));
  // The browser has looked for the heading before it existed.
  if (location.hash) byId(location.hash.slice(1))?.scrollIntoView();
} else {
  byId("text").replaceChildren(h("p", { class: "critical", role: "alert" }, "The instance is not responding. Reload the page, or read runbooks.md."));
}
