// Shows the customer and the statement that the address names after its `#`, or else the list of customers.

import { askForToken, needsToken } from "../status/request.js";
import { byId, h, patch } from "../status/show.js";
import * as account from "./account.js";
import { address, get, parameter } from "./address.js";
import { charts } from "./chart.js";
import { accountClock, isDated } from "./clock.js";
import { Listing } from "./list.js";
import { closedPeriods, openPeriods, statement } from "./statements.js";

const DAY_MS = 864e5;
const DAYS = 62;
const MAX_USAGE_PAGES = 10;
/** The elements that get data. */
const PARTS = ["state", "error", "customers", "more", "summary", "days", "usage", "bill", "statements", "older", "lines", "subscriptions", "credits", "rejects", "duplicates"];

/** The customer or the list on screen. It is replaced when that changes, so that a late response finds it gone. */
let shown = {};
/** The last request for each part. The response to an earlier one is dropped. */
const latest = new Map();

const put = (id, children) => byId(id).replaceChildren(...[children].flat(2).filter(Boolean));

function button(text, onClick) {
  const element = h("button", { type: "button" }, text);
  element.addEventListener("click", onClick);
  return element;
}

function clear() {
  shown = {};
  latest.clear();
  for (const id of PARTS) put(id, []);
  for (const id of ["main", "list", "lines", "incomplete"]) byId(id).hidden = true;
}

/** Runs `load`, and passes its result to `draw`. Until then, the parts with these ids show that it runs, or why it has failed. */
async function fill(ids, load, draw) {
  const request = {};
  latest.set(ids[0], request);
  for (const id of ids) put(id, h("p", { class: "empty" }, "Loading…"));
  try {
    const result = await load();
    if (latest.get(ids[0]) !== request) return;
    for (const id of ids) put(id, []);
    draw(result);
  } catch (error) {
    if (latest.get(ids[0]) !== request) return;
    if (needsToken(error)) {
      clear();
      await askForToken(error);
      return show();
    }
    const retry = () => button("Try again", () => fill(ids, load, draw));
    for (const id of ids) put(id, h("p", { class: "finding critical", role: "alert" }, h("span", {}, error.message), retry()));
  }
}

/** Returns the usage of the days up to `last`. */
async function usage({ customer, clock: { zone, at } }, last) {
  const dateOf = (time) => at(time).slice(0, 10);
  const fromMs = Math.max(DAY_MS, Date.parse(dateOf(last)) + (1 - DAYS) * DAY_MS);
  const days = Array.from({ length: DAYS + 1 }, (_, day) => new Date(fromMs + day * DAY_MS).toJSON().slice(0, 10));
  const range = { from: days[0], to: days.pop(), zone, limit: 10000 };
  const pages = [await get(customer, "usage", range)];
  while (pages.at(-1).next && pages.length < MAX_USAGE_PAGES) pages.push(await get(customer, "usage", { ...range, after: pages.at(-1).next }));
  const [{ from, complete_from, levels }] = pages;
  const notes = [
    `In ${zone}.`,
    complete_from > from && `Usage before ${at(complete_from)} is no longer kept.`,
    pages.at(-1).next && "The last days are left out, because there are too many rows.",
  ];
  return { notes: notes.filter(Boolean).join(" "), charts: charts({ rows: pages.flatMap((page) => page.rows), levels }, days, dateOf) };
}

function showCustomer(view) {
  const { customer } = view;
  const load = () => Promise.all([get(customer, "allowance"), get(customer, "subscriptions")]).catch((error) => (error.status === 404 ? null : Promise.reject(error)));
  fill(["error"], load, (found) => {
    if (!found) return showUnknown(customer);
    const [allowance, { subscriptions }] = found;
    Object.assign(view, { subscriptions, clock: accountClock(subscriptions, allowance.at), periods: [] });
    put("state", account.state(allowance, view));
    put("subscriptions", account.changes(subscriptions));
    byId("main").hidden = false;
    fill(["usage"], () => usage(view, isDated(allowance.as_of) ? allowance.as_of : allowance.at), ({ notes, charts }) => {
      put("days", notes);
      put("usage", charts);
    });
    fill(["bill", "credits"], () => get(customer, "bill"), (bill) => {
      put("summary", account.summary(allowance, bill, view));
      put("bill", openPeriods(bill, view));
      put("credits", account.credits(bill, allowance.at, view));
    });
    fill(["rejects", "duplicates"], () => get(customer, "rejects"), ({ rejects, duplicates = [] }) => {
      put("rejects", account.unbilled(rejects, "No recent rejects name this customer.", view));
      put("duplicates", account.unbilled(duplicates, "No recent event was sent twice.", view));
    });
    addPeriods(view, {});
    showStatement(view);
  });
}

function addPeriods(view, position) {
  fill(["older"], () => get(view.customer, "periods", position), ({ periods, next }) => {
    view.periods.push(...periods);
    put("statements", closedPeriods(view.periods, view));
    put("older", next && button("Show older", () => addPeriods(view, { after: next })));
    markStatement();
  });
}

function markStatement() {
  for (const link of document.querySelectorAll("[data-statement]")) link.ariaCurrent = link.dataset.statement === parameter("statement") ? "true" : null;
}

function showStatement(view) {
  const id = parameter("statement");
  markStatement();
  latest.delete("lines");
  byId("lines").hidden = !id;
  if (!id) return;
  const load = () => get(view.customer, "lines", { statement: id, page: parameter("page") ?? 1 });
  const scroll = () => id === parameter("statement") && byId("lines").scrollIntoView();
  fill(["lines"], load, (found) => put("lines", statement(id, found, view))).then(scroll);
  scroll();
}

/** Lists the customers that may have been meant. */
function showUnknown(customer) {
  const text = `No customer named “${customer}” has a subscription, a grant or a readable event.`;
  put("error", h("p", { class: "finding warning", role: "alert" }, h("span", {}, text)));
  addCustomers(new Listing([...customer.trim().normalize("NFC")].slice(0, 2).join("")));
}

function addCustomers(listing) {
  const view = shown;
  const draw = () => {
    if (view === shown) patch(byId("customers"), [listing.draw()]);
    return view === shown;
  };
  byId("list").hidden = false;
  fill(["more"], () => listing.loadPage(), (names) => {
    byId("incomplete").hidden = listing.isComplete;
    put("more", listing.queries.length > 0 && button("Show more", () => addCustomers(listing)));
    draw();
    listing.loadBills(names, draw);
  });
}

function show() {
  const [customer, prefix] = [parameter("customer"), parameter("prefix") ?? ""];
  clear();
  shown = { customer };
  byId("customer").value = customer ?? prefix;
  byId("name").textContent = document.title = customer || "Customers";
  if (customer) showCustomer(shown);
  else addCustomers(new Listing(prefix));
}

byId("search").addEventListener("submit", (event) => {
  event.preventDefault();
  const listing = new Listing(byId("customer").value);
  clear();
  fill(["error"], () => listing.loadPage(), (names) => {
    // A name that is not in the list can still have rejected commands.
    const customer = listing.match() ?? (names.length === 0 && listing.text.trim());
    const target = address(customer ? { customer } : { prefix: listing.text });
    if (target === location.hash) show();
    else location.hash = target;
  });
});

addEventListener("hashchange", () => (shown.subscriptions && shown.customer === parameter("customer") ? showStatement(shown) : show()));
show();
