// The page's address after its `#`, and the routes of the API.

import { request } from "../status/request.js";

export const parameter = (name) => new URLSearchParams(location.hash.slice(1)).get(name);
export const address = (parameters) => `#${new URLSearchParams(parameters)}`;

/** Requests one of a customer's routes. A name that a browser or a proxy would change in a path goes into the query. */
export function get(customer, route, parameters = {}) {
  if (/^\.\.?$|[/\\;%]/.test(customer)) return request(`billing/customers/-/${route}`, { customer, ...parameters });
  return request(`billing/customers/${encodeURIComponent(customer)}/${route}`, parameters);
}
