// "Find my tickets". The API resends the tickets of one event, so this view asks for each coming
// one. The answer is the same for every address, so it reveals no buyer.
import { emailAddress } from "../common/address.js";
import { call } from "../common/api.js";
import { fill, make, onEnter } from "../common/dom.js";
import { MergedList } from "../common/groups.js";
import { isOpenSale, sendsMail } from "../common/settings.js";
import { emailInput } from "./holder.js";
import { hasToken } from "./identity.js";
import { isUpcoming, listedFrom, searchWords } from "./play.js";
import { alertBox, button, Explained } from "./trouble.js";
import { shortTime, words } from "./words.js";

/** Each event costs a write, so the buyer has to ask for more than these. */
const eventsPerPressMax = 100;

/** @param {string} [event] is searched even if it isn't listed */
export const finderLink = (event) => make("a.finder",
  { href: event ? `#tickets/${event}` : "#tickets" }, words.findTickets);

/** @param {HTMLElement} main @param {string | undefined} event @param {AbortSignal} signal */
export function show(main, event, signal) {
  const canAsk = isOpenSale || hasToken();
  fill(main, make("div.order", {}, make("h1", {}, words.findTickets),
    sendsMail && (canAsk ? form(event, signal) : make("p.note", {}, words.signInFirst)),
    make("p", {}, words.otherWaysToTickets)));
}

/** @param {string | undefined} event @param {AbortSignal} signal */
function form(event, signal) {
  const email = emailInput(), name = /** @type {HTMLInputElement} */ (make("input"));
  const { box, tell } = alertBox(), done = make("p", { role: "status" });
  /** @type {Set<string>} The next press goes on after a rate limit, or after many events. */
  let asked = new Set();
  const send = button(words.sendTickets, async () => {
    done.textContent = "";
    const address = emailAddress(email.value);
    if (!address) throw new Explained(words.emailNeeded);
    done.textContent = await resend({ address, name: name.value, event, asked }, signal);
  }, tell, { kind: "main" });
  email.oninput = () => { asked = new Set(); };
  for (const field of [email, name]) onEnter(field, () => send.click());
  return make("div.card.holder", {}, make("label", {}, words.boughtWith, email),
    make("label", {}, words.whichEvent, name), box, send, done);
}

/**
 * Returns what to tell the buyer.
 * @param {{address: string, name: string, event?: string, asked: Set<string>}} search
 * @param {AbortSignal} signal
 */
async function resend({ address, name, event, asked }, signal) {
  const q = searchWords(name);
  const query = new URLSearchParams({ limit: "200", from: listedFrom(), ...(q && { q }) });
  /** @type {MergedList<import("./play.js").Show>} */
  const list = new MergedList(`/events?${query}`,
    async (path) => (await call("GET", path, { signal })).body);
  const left = () => list.rows.filter((one) => isUpcoming(one) && !asked.has(one.event_id));
  do await list.readOn(); while (list.hasMore && left().length <= eventsPerPressMax);
  const ids = left().slice(0, eventsPerPressMax).map((one) => one.event_id);
  for (const id of event ? [event, ...ids] : ids) {
    if (asked.has(id)) continue;
    await call("POST", `/events/${id}/resend`, { body: { email: address }, signal })
      // The event is gone, or the shop's token is for another one.
      .catch((error) => [403, 404, 410].includes(error.status) || Promise.reject(error));
    asked.add(id);
  }
  const [next] = left();
  if (next) return words.ticketsSentBefore(shortTime(next));
  if (list.missing.length > 0) throw new Explained(words.someUnsearched);
  asked.clear();
  if (list.rows.some(isUpcoming) || (event && !q)) return words.ticketsSent;
  return q ? words.noEvents : words.nothingOn;
}
