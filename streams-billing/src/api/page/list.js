// The list of customers, and the search in it.

import { request } from "../status/request.js";
import { badge, h, table } from "../status/show.js";
import { address, get } from "./address.js";
import { decimal, isZero } from "./lines.js";

const BILLS_AT_ONCE = 5;
const TONES = { active: "good", ending: "warning", scheduled: "info", cancelled: "quiet", no_subscription: "critical" };

/** Returns the ways in which a typed or pasted name may be stored. The service compares bytes. */
function spellings(text) {
  const lower = text.trim().toLowerCase();
  const capitalized = [/^./u, /(?<=^|[\s-])./gu].map((pattern) => lower.replace(pattern, (letter) => letter.toUpperCase()));
  const cases = [text.trim(), lower, lower.toUpperCase(), ...capitalized];
  return [...new Set([text, ...cases.flatMap((it) => [it.normalize("NFC"), it.normalize("NFD")])])];
}

const folded = (name) => name.trim().toLowerCase().normalize("NFC");

/** The customers whose names start with some spelling of a text, as far as they are loaded. */
export class Listing {
  accounts = new Map();
  bills = new Map();
  isComplete = true;

  constructor(text) {
    this.text = text;
    this.queries = spellings(text).map((prefix) => ({ prefix }));
  }

  /** Adds the next page, and returns its names. */
  async loadPage() {
    const pages = await Promise.all(this.queries.map((query) => request("billing/customers", { ...query, partial: true })));
    this.queries = this.queries.map((query, index) => ({ ...query, after: pages[index].next })).filter((query) => query.after);
    this.isComplete &&= pages.every((page) => page.complete);
    for (const page of pages) for (const name of page.customers) this.accounts.set(name, page.accounts[name]);
    return [...new Set(pages.flatMap((page) => page.customers))];
  }

  /** Each bill is priced on request, so the list does not wait for them. Stops when `onProgress` returns false. */
  async loadBills(names, onProgress) {
    const load = async (name) => this.bills.set(name, await get(name, "bill").then((bill) => bill.periods, () => null));
    for (let first = 0; first < names.length; first += BILLS_AT_ONCE) {
      await Promise.all(names.slice(first, first + BILLS_AT_ONCE).map(load));
      if (!onProgress()) return;
    }
  }

  /** Returns the one customer that the text names, if there is one. */
  match() {
    if (this.accounts.has(this.text)) return this.text;
    const alike = [...this.accounts.keys()].filter((name) => folded(name) === folded(this.text));
    return alike.length === 1 ? alike[0] : null;
  }

  draw() {
    const none = this.text ? `No customer's name starts with “${this.text}”.` : "No customer has a subscription, a grant or an event yet.";
    const account = (name) => this.accounts.get(name);
    return table([...this.accounts.keys()], this.isComplete ? none : "No customer was found on the available instances.", [
      ["Customer", (customer) => h("a", { href: address({ customer }) }, customer), "name text"],
      ["Plan", (name) => account(name).plans.join(", ") || null, "text wide"],
      ["State", (name) => badge(account(name).state.replace("_", " "), TONES[account(name).state])],
      ["Due so far", (name) => dues(this.bills.get(name)), "number"],
    ]);
  }
}

/** `periods` is undefined while it loads, and null if that has failed. */
function dues(periods) {
  if (!periods) return h("span", { class: "quiet" }, periods === null ? "not available" : "…");
  const credits = (it) => !isZero(it.credits) && h("small", {}, `after credits of ${decimal(it.credits)}`);
  return periods.length > 0 ? periods.map((it) => h("div", {}, `${decimal(it.due)} ${it.currency}`, credits(it))) : null;
}
