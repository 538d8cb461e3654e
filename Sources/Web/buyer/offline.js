// Tickets that open without a network. The browser keeps a copy of each order that it has shown,
// and of the page itself, which worker.js serves. Both need HTTPS.
import { language } from "./words.js";

/**
 * @typedef {import("./ticket.js").Order & {status: string, refunded: number, amount: number,
 *   refund_owed?: number, open_refunds?: {former_holder?: boolean}[],
 *   event_id: string, reason?: string, moved_to?: string | null}} Order
 * @typedef {object} Copy what an order's view shows
 * @property {Order[]} orders
 * @property {{order: Order, event: import("./play.js").Show}[]} parts
 * @property {import("./shop.js").Shop} shop
 * @property {string} savedAt
 */

/** If the server takes longer, the buyer gets the copy. */
export const copyAfterMs = 2_000;

const cacheName = "holdfast-tickets";
const pathOf = (/** @type {string} */ order) => `/orders/${order}`;
const filesIn = (/** @type {string} */ tag) => ["/", `/pages/buyer/strings.${tag}.js`];
/** Only the server stores who the buyer is. */
const personalFields = ["holder", "user_id", "reference", "metadata"];

/**
 * A browser that can't store a copy still shows the tickets, so this never fails.
 * @param {string} order @param {Omit<Copy, "savedAt">} view
 */
export async function keepCopy(order, view) {
  try {
    const text = JSON.stringify({ ...view, savedAt: new Date() },
      (name, value) => (personalFields.includes(name) ? undefined : value));
    const cache = await caches.open(cacheName);
    await cache.put(pathOf(order), new Response(text));
    await cache.addAll(filesIn(language));
    await navigator.serviceWorker.register("/pages/buyer/worker.js", { scope: "/" });
  } catch {
    // The browser has no HTTPS, no space, or no network any more.
  }
}

/**
 * Saved tickets have to open in a newly chosen language too. Fails without a network.
 * @param {string} tag
 */
export async function prepareLanguage(tag) {
  const hasCopies = await window.caches?.has(cacheName).catch(() => false);
  if (hasCopies) await (await caches.open(cacheName)).addAll(filesIn(tag));
}

/** @param {string} order @returns {Promise<Copy | undefined>} */
export async function copyOf(order) {
  try {
    return await (await caches.match(pathOf(order), { cacheName }))?.json();
  } catch {
    return undefined;
  }
}

/** @param {string} order */
export const dropCopy = (order) =>
  window.caches?.open(cacheName).then((cache) => cache.delete(pathOf(order))).catch(() => {});
