// Requests to the instance, their errors in plain words, and the form for the token. The customer page uses them too.

import { byId, h } from "./show.js";

const ANSWER_MS = 15000;
/** Services behind one proxy share their origin, and must not get each other's tokens. */
const TOKEN = `kafka-streams-token ${new URL("..", import.meta.url).pathname}`;

const UNREACHABLE = "The instance cannot be reached. Check your connection, and try again.";
const TOO_SLOW = `The instance has not responded within ${ANSWER_MS / 1000} s. Try again.`;
const NOT_JSON = "The response is not from the instance. If a proxy requires a login, reload the page.";
const UNAVAILABLE = "This data is not available at the moment, because an instance is restarting or cannot reach Kafka. Try again in a minute.";
const FAILED = "The instance has failed to read this data. Report this to the operators of the service.";

/** The form while it waits for a token. */
let login = null;

/**
 * Returns the JSON at a path, which is relative to the page. An error's `message` is for any reader, and its `detail` for operators.
 * Its `status` is undefined if nothing has responded.
 */
export async function request(path, parameters = {}, reviver = undefined) {
  const token = sessionStorage.getItem(TOKEN);
  const headers = token ? { authorization: `Bearer ${token}` } : {};
  const query = String(new URLSearchParams(parameters));
  let response, text;
  try {
    response = await fetch(query ? `${path}?${query}` : path, { headers, signal: AbortSignal.timeout(ANSWER_MS) });
    text = await response.text();
  } catch (error) {
    throw new Error(["TimeoutError", "AbortError"].includes(error.name) ? TOO_SLOW : UNREACHABLE);
  }
  const json = parse(text, reviver);
  if (response.ok && json !== undefined) return json;
  const { status } = response;
  const detail = typeof json?.error === "string" ? json.error : undefined;
  const challenge = response.headers.get("www-authenticate");
  throw Object.assign(new Error(describe(status, detail)), { status, detail, challenge, token });
}

function parse(text, reviver) {
  try {
    return JSON.parse(text, reviver);
  } catch {
    return undefined;
  }
}

function describe(status, detail) {
  if (status < 300) return NOT_JSON;
  if (detail === undefined && status >= 500) return `The instance is not responding (status ${status} from a proxy). Try again in a minute.`;
  if (detail === undefined) return `The request has failed with status ${status}.`;
  if ([421, 503, 504].includes(status)) return UNAVAILABLE;
  if (status >= 500) return FAILED;
  return `${detail.charAt(0).toUpperCase()}${detail.slice(1)}.`;
}

/** Returns whether another token would help. It would not if a proxy has rejected the request, or one instance has rejected another. */
export const needsToken = (error) => /^Bearer/i.test(error.challenge ?? "") || (error.status === 401 && error.detail === undefined);

/** Shows the form `#login` for such an error, and resolves when there is a token to try. */
export async function askForToken(error) {
  // A slow request can fail after its token has been replaced.
  if (![null, error.token].includes(sessionStorage.getItem(TOKEN))) return;
  sessionStorage.removeItem(TOKEN);
  login ??= showForm(error);
  await login;
  login = null;
}

async function showForm({ status, token }) {
  const form = byId("login");
  const field = h("input", { id: "token", type: "password", autocomplete: "off", pattern: "[ -~]+", required: "" });
  const refusal = status === 403 ? "That token is valid, but lacks the scope Read." : "That token was rejected.";
  form.replaceChildren(
    h("label", { for: "token" }, "This page needs a bearer token with the scope Read"),
    field,
    h("button", {}, "Continue"),
    h("p", { id: "refused", class: "critical", role: "alert", ...(token === null && { hidden: "" }) }, refusal),
    h("p", { class: "quiet" }, "Ask the operators of the service for it. They usually set it in ", h("code", {}, "INSTANCE_TOKEN_READ"),
      " or ", h("code", {}, "INSTANCE_TOKEN"), ". It is kept until you close this tab."));
  form.hidden = false;
  field.focus();
  await new Promise((resolve) => form.addEventListener("submit", (event) => resolve(event.preventDefault()), { once: true }));
  sessionStorage.setItem(TOKEN, field.value.trim());
  form.replaceChildren();
  form.hidden = true;
}
