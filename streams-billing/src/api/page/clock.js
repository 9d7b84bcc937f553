// Times in the zone of a customer's schedule.

/** The commands of history are loaded before time starts to pass, at time 0. */
export const isDated = (text) => Date.parse(text) > 0;

/** Returns a zone's name, and functions that give a time there. Browsers do not know every zone. */
function clock(zone) {
  try {
    const format = new Intl.DateTimeFormat("sv-SE", { timeZone: zone, dateStyle: "short", timeStyle: "short" });
    const at = (text) => format.format(new Date(text));
    return { zone, at, day: (text) => at(text).replace(/ 00:00$/, "") };
  } catch {
    return clock("UTC");
  }
}

/** Returns the clock of the schedule that a subscription had at some time. */
export function clockOf(subscriptions, name, time) {
  const changes = subscriptions.find((it) => it.name === (name ?? null))?.changes.filter((it) => it.schedule) ?? [];
  return clock((changes.findLast((it) => it.at <= time) ?? changes[0])?.schedule.zone ?? "UTC");
}

/** Returns the clock for what belongs to no subscription: that of the first one. */
export const accountClock = (subscriptions, now) => clockOf(subscriptions, subscriptions[0]?.name, now);

export function periodName(subscriptions, { subscription, start, end }) {
  const { zone, day } = clockOf(subscriptions, subscription, start);
  return `${day(start)} to ${day(end)}, ${zone}${subscription ? ` (${subscription})` : ""}`;
}
