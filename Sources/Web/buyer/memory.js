// What outlives a reload: no more than is needed to ask the server again. Each purchase has an
// entry of its own, so that two tabs don't overwrite each other's.

const prefix = "holdfast/";

function read(name) {
  try {
    return JSON.parse(localStorage.getItem(prefix + name));
  } catch {
    return null;
  }
}

const write = (name, value) => localStorage.setItem(prefix + name, JSON.stringify(value));

/** The id that versions without sessions have used. Anybody who learns it can act as its user. */
export const userID = () => read("user");

export const session = () => read("session") ?? undefined;
// Another tab may have been faster.
export const keepSession = (token) => write("session", session() ?? token);

/** The events at which this browser has used `userID`, and has to go on with it. */
export function formerEvents() {
  if (!userID()) return [];
  const events = read("former")
    ?? [...purchases().map(({ event }) => event), ...namesIn("ticket/"), ...namesIn("wish/")];
  write("former", [...new Set(events)]);
  return read("former");
}

/**
 * A purchase is `{key, event, request}` before its hold is asked for. Then it has the `hold`'s id.
 * While a payment is under way it has the `token` and, after a provider's window, the `signature`;
 * then `declined`, the number of payments that came to nothing; in the end the `order`. `paidAt` is
 * when the latest payment was begun, and `isGivenUp` that the buyer doesn't want to approve it.
 * `amount` is the price that the buyer saw when they began the payment.
 * `pendingOrder` is the order of a payment that the server has and hasn't settled.
 * If the hold was offered to a wish, the purchase has `isOffer` and no `request`.
 */
export function remember(purchase) {
  write(`purchase/${purchase.key}`, purchase);
}

export function forget(purchase) {
  localStorage.removeItem(`${prefix}purchase/${purchase.key}`);
}

export const recall = (purchase) => read(`purchase/${purchase.key}`);

/** Takes over what another tab has written since. */
export function catchUp(purchase) {
  const known = recall(purchase);
  if (!known) return;
  for (const name of Object.keys(purchase)) delete purchase[name];
  Object.assign(purchase, known);
}

/** @param {string} folder */
const namesIn = (folder) => Object.keys(localStorage).sort()
  .filter((name) => name.startsWith(prefix + folder))
  .map((name) => name.slice((prefix + folder).length));

export const purchases = () => namesIn("purchase/").map((key) => recall({ key }))
  .filter((purchase) => purchase !== null);

/** A payment begins. The bank may take this tab to a page of its own. */
export function rememberPayment(purchase) {
  remember(Object.assign(purchase, { paidAt: Date.now() }));
  sessionStorage.setItem(`${prefix}paying`, purchase.key);
}

/** Whether this tab has paid for it, and is still to show the ticket. */
export const isPaidHere = ({ key }) => sessionStorage.getItem(`${prefix}paying`) === key;
export const ticketShown = () => sessionStorage.removeItem(`${prefix}paying`);

/** What a buyer has paid for who comes back from his bank: this tab's purchase, or the latest. */
export function lastPaid() {
  const paid = purchases().filter(({ paidAt }) => paidAt);
  return paid.find(isPaidHere)
    ?? paid.sort((one, other) => one.paidAt - other.paidAt).at(-1);
}

/** Calls when another tab has changed something. */
export function onOtherTab(call, signal) {
  addEventListener("storage", (event) => {
    if (event.key?.startsWith(`${prefix}purchase/`)) call();
  }, { signal });
}

// Chosen seats are nobody's yet. They belong to their tab.
export const choiceOf = (event) => JSON.parse(sessionStorage.getItem(prefix + event) ?? "[]");
export const keepChoice = (event, seats) =>
  sessionStorage.setItem(prefix + event, JSON.stringify(seats));

/** What the buyer has typed into a field. It ends with the tab, because it may be personal. */
export const draftOf = (/** @type {string} */ field) =>
  sessionStorage.getItem(`${prefix}draft/${field}`);
/** @param {string} field @param {string} [text] */
export const keepDraft = (field, text) => (text === undefined
  ? sessionStorage.removeItem(`${prefix}draft/${field}`)
  : sessionStorage.setItem(`${prefix}draft/${field}`, text));

/** language.js reads it. */
export const keepLanguage = (/** @type {string} */ language) =>
  localStorage.setItem(`${prefix}language`, language);

export const ticketOf = (event) => read(`ticket/${event}`);
export const keepTicket = (event, ticket) => write(`ticket/${event}`, ticket);

/** A wish is `{pick, holder}` until the server has answered, and then `{id, hasEmail}`. */
export const wishOf = (/** @type {string} */ event) => read(`wish/${event}`);
export const keepWish = (/** @type {string} */ event, /** @type {object | undefined} */ wish) =>
  (wish ? write(`wish/${event}`, wish) : localStorage.removeItem(`${prefix}wish/${event}`));
export const wishedEvents = () => namesIn("wish/");
