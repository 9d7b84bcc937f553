// Looks up the rows of a key in a store, or lists the store.

import { request } from "./request.js";
import { byId, h, patch, table, utc } from "./show.js";

const ROWS = 20;

/** The query on screen, with its rows so far. */
let shown = null;

/** JavaScript would round a `long` above 2^53, or a decimal with many digits. */
const keepDigits = (_, value, context) => (typeof value === "number" && JSON.rawJSON ? JSON.rawJSON(context.source) : value);
const number = (value) => (value === undefined ? undefined : Number(JSON.stringify(value)));

/** Offers all stores of the topology, because any instance can answer for the others. */
export function offerStores({ frames }) {
  const stores = frames.flatMap((frame) => frame.shapes).filter((shape) => shape.kind === "store");
  const names = [...new Set(stores.map((store) => store.name))].sort();
  patch(byId("store"), names.map((name) => h("option", { value: name }, name)));
  byId("lookup").hidden = names.length === 0;
}

export function clearLookup() {
  shown = null;
  byId("query").reset();
  patch(byId("rows"), []);
}

async function load(query) {
  shown = query;
  draw(query, h("p", { class: "empty" }, "Loading…"));
  const wanted = query.rows.length + ROWS;
  let failure = null;
  try {
    // A page ends with its partition, so it can be empty although more rows follow.
    do {
      const parameters = { limit: wanted - query.rows.length, ...(query.key && { key: query.key }), ...(query.next && { after: query.next }) };
      const { rows, next } = await request(`stores/${encodeURIComponent(query.store)}`, parameters, keepDigits);
      query.rows.push(...rows);
      query.next = next;
    } while (query === shown && query.next && query.rows.length < wanted);
  } catch (error) {
    const cause = (error.status === 421 || error.status >= 500) && error.detail;
    failure = h("p", { class: "finding critical", role: "alert" }, h("span", {}, error.message), cause && h("small", {}, `Cause: ${cause}`));
  }
  if (query !== shown) return;
  const none = query.key ? `${query.store} has no row with the key “${query.key}”.` : `${query.store} is empty.`;
  draw(query, failure, query.next && h("button", { id: "more-rows" }, "Show more"), !failure && query.rows.length === 0 && h("p", { class: "empty" }, none));
}

function draw({ rows }, ...notes) {
  const times = [["Start (UTC)", "start_ms"], ["End (UTC)", "end_ms"], ["Timestamp (UTC)", "timestamp_ms"]];
  const columns = [
    ["Key", ({ key }) => (typeof key === "string" ? key : JSON.stringify(key)), "name wraps"],
    ["Value", ({ value }) => h("pre", {}, JSON.stringify(value, null, 2)), "message"],
    ...times.filter(([, field]) => rows.some((row) => field in row)).map(([title, field]) => [title, (row) => utc(number(row[field]))]),
  ];
  patch(byId("rows"), [rows.length > 0 && h("div", { class: "scroll" }, table(rows, "", columns)), ...notes].filter(Boolean));
}

byId("query").addEventListener("submit", (event) => {
  event.preventDefault();
  load({ store: byId("store").value, key: byId("key").value, rows: [], next: null });
});

byId("rows").addEventListener("click", ({ target }) => {
  if (target.id === "more-rows") load(shown);
});
