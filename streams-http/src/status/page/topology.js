// The topology as one lane for each sub-topology, read from left to right. A topic is drawn in every lane that uses it, so that no
// line leaves its lane and a topology that feeds itself has no cycle to lay out.

import { count, h, plural, rate, short, sum, table } from "./show.js";

const ROW_PX = 72;
const COLUMN_PX = { least: 136, most: 220 };
/** The share of a cell's width that its box takes. */
const BOX = 0.85;

export function topology(status, selected) {
  const lanes = status.topology.frames.map((frame) => ({ frame, boxes: place(boxesOf(frame, status.topology)) }));
  const columns = Math.max(...lanes.flatMap((lane) => lane.boxes.map((box) => box.column))) + 1;
  return lanes.map(({ frame, boxes }) => {
    const tasks = status.tasks.filter((task) => task.subtopology === frame.id);
    const global = frame.title.startsWith("global");
    const chosen = boxes.find((box) => !box.topic && box.name === selected);
    return h("div", { class: "lane" },
      h("h3", {}, frame.title, h("small", {}, global ? "on every instance, not measured" : `${plural(tasks.length, "task")} here`)),
      h("div", { class: "across" }, picture(boxes, columns, tasks, status.record_failures, chosen)),
      chosen && details(chosen, tasks));
  });
}

/** The nodes of a frame and the topics at its ends, linked. */
function boxesOf(frame, { topics, frames, lines }) {
  const shapes = new Map([...topics, ...frames.flatMap((other) => other.shapes)].map((shape) => [shape.id, shape]));
  const make = (id, topic) => ({ ...shapes.get(id), topic, parents: [], children: [], stores: [] });
  const nodes = new Map(frame.shapes.filter((shape) => shape.kind !== "store").map(({ id }) => [id, make(id, false)]));
  const boxes = [...nodes.values()];
  const topicBox = (id) => boxes[boxes.push(make(id, true)) - 1];
  for (const { from, to, kind } of lines.filter((line) => nodes.has(line.from) || nodes.has(line.to))) {
    if (kind === "uses") nodes.get(from).stores.push(shapes.get(to).name);
    else if (kind === "looks-into") nodes.get(to).stores.push(shapes.get(from).name);
    else {
      const [parent, child] = [from, to].map((id) => nodes.get(id) ?? topicBox(id));
      parent.children.push(child);
      child.parents.push(parent);
    }
  }
  return boxes;
}

/** A box's column is its longest way from an input. Each chain of first children takes the first row that has room for it. */
function place(boxes) {
  const column = (box) => (box.column ??= Math.max(-1, ...box.parents.map(column)) + 1);
  boxes.forEach(column);
  const taken = [];
  const unplaced = (box) => box.row === undefined;
  const chainFrom = (first, row) => {
    if (!unplaced(first)) return;
    const chain = [];
    for (let box = first; box; box = box.children.find(unplaced)) chain.push(box);
    // One cell more in front, or it would look like the end of the chain to its left.
    const [from, to] = [first.column - 1, chain.at(-1).column];
    while (taken.some((span) => span.row === row && span.from <= to && from <= span.to)) row += 1;
    taken.push({ row, from, to });
    for (const box of chain) box.row = row;
    for (const box of chain.reverse()) box.children.forEach((child) => chainFrom(child, row));
  };
  boxes.filter((box) => box.parents.length === 0).forEach((box) => chainFrom(box, 0));
  return boxes.sort((a, b) => a.row - b.row || a.column - b.column);
}

function picture(boxes, columns, tasks, failures, chosen) {
  const rows = Math.max(...boxes.map((box) => box.row)) + 1;
  const flows = (box) => box.topic || rateOf(box, tasks) > 0;
  const lines = boxes.flatMap((from) =>
    from.children.map((to) => h("path", { d: route(from, to), class: flows(from) && flows(to) ? "flows" : "" })));
  const drawn = boxes.map((box) => {
    const style = { left: `${(box.column / columns) * 100}%`, width: `${(BOX / columns) * 100}%`, top: `${box.row * ROW_PX}px` };
    return box.topic ? topic(box, style) : node(box, style, tasks, failures, box === chosen);
  });
  const style = { height: `${rows * ROW_PX}px`, minWidth: `${columns * COLUMN_PX.least}px`, maxWidth: `${columns * COLUMN_PX.most}px` };
  const canvas = h("svg", { viewBox: `0 0 ${columns} ${rows}`, preserveAspectRatio: "none", "aria-hidden": true }, lines);
  return h("div", { class: "picture", style }, canvas, drawn);
}

/** In cells. A line that skips columns runs between two rows, where no box is. */
function route(from, to) {
  const gap = 1 - BOX;
  const bend = (column, y1, y2) => `C${column - gap / 4} ${y1} ${column - gap} ${y2} ${column} ${y2}`;
  const [start, end, between] = [from.row + 0.5, to.row + 0.5, from.row + 1];
  const begin = `M${from.column + BOX} ${start}`;
  if (to.column === from.column + 1) return begin + bend(to.column, start, end);
  return `${begin}${bend(from.column + 1, start, between)}H${to.column - gap}${bend(to.column, between, end)}`;
}

const rateOf = (box, tasks) => sum(tasks.map((task) => task.nodes[box.name]), "records_per_second");
const lagOf = (box, tasks) => sum(tasks.flatMap((task) => task.inputs).filter((input) => input.node === box.name), "lag");

function topic(box, style) {
  const name = [box.name, box.detail].filter(Boolean).join(": ");
  const breakable = name.split(/(?<=[._-])/).flatMap((part) => [part, h("wbr", {})]);
  return h("div", { class: `box is-topic ${box.kind}`, style, title: name }, h("span", {}, breakable));
}

function node(box, style, tasks, failures, pressed) {
  const [perSecond, lag] = [rateOf(box, tasks), lagOf(box, tasks)];
  const failed = failures.some((failure) => failure.node === box.name);
  const title = failed ? `${box.name} (has recent errors)` : box.name;
  return h("button", { class: `box ${box.kind}${failed ? " failed" : ""}`, style, title, "data-node": box.name, "aria-pressed": pressed },
    h("span", { class: "label" }, label(box.name)),
    h("span", { class: "numbers" },
      h("b", { class: perSecond > 0 ? "flows" : "" }, perSecond === null ? "–" : `${rate(perSecond)}/s`),
      lag !== null && h("small", { class: "lag" }, `lag ${short(lag)}`),
      box.stores.length > 0 && h("small", { class: "store", title: `Stores: ${box.stores.join(", ")}` }, box.stores.map(label).join(", "))));
}

/** `KSTREAM-MAPVALUES-0000000003` is `mapvalues 3`, `by-day-repartition-sink` is `sink by-day`: what tells nodes apart must fit. */
function label(name) {
  const [, kind, number, branch] = name.match(/^K(?:STREAM|TABLE)-([A-Z-]+)-(\d{10})(.*)$/) ?? [];
  if (!kind) return name.replace(/^(.+)-repartition-(filter|sink|source)$/, "$2 $1").replace(/-STATE-STORE-\d{10}$/, "");
  if (name.startsWith("KTABLE-SOURCE")) return `table ${Number(number)}`;
  return /^[a-z]/i.test(branch) ? branch : `${kind.toLowerCase()} ${Number(number)} ${branch}`;
}

function details(box, tasks) {
  const columns = [
    ["Task", (task) => task.id, "name"],
    ["Records/s", (task) => rate(rateOf(box, [task])), "number"],
    ["Records", (task) => count(task.nodes[box.name]?.records), "number"],
  ];
  if (box.kind === "source") columns.push(["Lag", (task) => count(lagOf(box, [task])), "number"]);
  return h("div", { class: "details" },
    h("h4", {}, box.name, box.stores.length > 0 && h("small", {}, `uses ${box.stores.join(", ")}`)),
    h("div", { class: "scroll" }, table(tasks, "No task of a stream thread runs this node here.", columns)));
}
