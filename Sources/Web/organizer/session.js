// The user's key, which stays in this tab, and the calls that are made with it.
import { call, pause, Refusal } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { eachGroup, inGroup, isInvalidKey, MergedList, notAnswering } from "../common/groups.js";
import { withinLimits, withProgress } from "../common/progress.js";

const keyPlace = "holdfast-organizer-key";
const staleAfterMs = 5_000;
const callsAtOnceMax = 4;

export const key = () => sessionStorage.getItem(keyPlace) ?? undefined;

/** Shows the view of the address again, with what the cluster has now. */
export const refresh = () => dispatchEvent(new HashChangeEvent("hashchange"));

/** A seller's key sees only the till, orders, reservations and refunds. */
export const isCashier = () => kept("is-cashier") === true;

/**
 * Whether the key may refund or correct the order, and waive a price when it exchanges its seats.
 * @param {import("./types.js").Order} order from `readOrder`
 */
export const mayUndo = (order) => !isCashier() || order.own_sale === true;

/** @param {string} text @param {boolean} isSellers */
export function signIn(text, isSellers) {
  keep("is-cashier", isSellers);
  sessionStorage.setItem(keyPlace, text);
  refresh();
}

/** Forgets the key and everything that was begun with it. */
export function signOut() {
  sessionStorage.clear();
  refresh();
}

/**
 * Remembers a value over a reload of this tab.
 * @param {string} name
 * @param {unknown} value undefined to forget it
 */
export function keep(name, value) {
  if (value === undefined) sessionStorage.removeItem(`holdfast-${name}`);
  else sessionStorage.setItem(`holdfast-${name}`, JSON.stringify(value));
}

/** @param {string} name */
export const kept = (name) =>
  JSON.parse(sessionStorage.getItem(`holdfast-${name}`) ?? "null") ?? undefined;

/** @typedef {{show?: import("./types.js").Show, orders?: import("./types.js").Order[]}} Known */

/** @type {Known} */
let passed = {};

/**
 * Saves the next view from reading again what this view has. Call it right before you leave.
 * @param {Known} known
 */
export function passOn(known) {
  passed = known;
}

/** Returns it only once, so a view that is shown again reads everything. */
export function takePassed() {
  const known = passed;
  passed = {};
  return known;
}

/**
 * @typedef {object} Options
 * @property {unknown} [body]
 * @property {string} [idempotencyKey]
 * @property {Record<string, string>} [headers]
 * @property {AbortSignal} [signal]
 * @property {number} [patienceMs]
 */

/** @param {string} method @param {string} path @param {Options} [options] */
export const ask = (method, path, options) => send(method, path, options).catch(checkKey);

/** @param {string} method @param {string} path @param {Options} [options] */
function send(method, path, options) {
  const attempt = () => call(method, path, { ...options, key: key() });
  return method === "GET" ? withinLimits(attempt, options?.signal) : attempt();
}

/**
 * Makes the same call in every group that knows the key, or in `some`.
 * @param {string} method @param {string} path @param {Options} [options] @param {number[]} [some]
 */
export const askEach = (method, path, options, some) =>
  eachGroup((group) => send(method, inGroup(group, path), options), some).catch(checkKey);

/**
 * Asks for a new key if that is what the error calls for, and throws the error.
 * @param {unknown} error @returns {Promise<never>}
 */
async function checkKey(error) {
  const used = key();
  if (isRefusal(error, "unauthenticated") && used && await isInvalidKey(used) && used === key()) {
    // Unsaved work stays, so it can be finished with a new key.
    sessionStorage.removeItem(keyPlace);
    keep("key-expired", true);
    refresh();
  }
  throw error;
}

/** @param {unknown} error @param {string[]} codes */
export const isRefusal = (error, ...codes) =>
  error instanceof Refusal && codes.includes(error.code);

/**
 * Adds a query to a path. Reads are linearizable, so a view shows what was saved just before it.
 * @param {string} path @param {Record<string, string>} [query]
 */
export const newest = (path, query) =>
  path + (path.includes("?") ? "&" : "?")
    + new URLSearchParams({ ...query, consistency: "linearizable" });

/** @param {string} path @param {AbortSignal} [signal] @param {Record<string, string>} [query] */
export const read = async (path, signal, query) =>
  (await ask("GET", newest(path, query), { signal })).body;

/** @param {number} page */
const readingPage = (page) => `Reading page ${page} of a long list…`;

/**
 * Reads a list page by page, and shows its progress.
 * @param {string} path @param {AbortSignal | undefined} signal
 * @param {Record<string, string>} query
 * @param {(rows: any[]) => boolean} take returns whether it wants more
 */
export const readPages = (path, signal, query, take) => withProgress(async (tell) => {
  let page = await read(path, signal, query);
  for (let number = 2; take(page.data) && page.has_more; number += 1) {
    tell(readingPage(number));
    page = await read(path, signal, { ...query, cursor: page.next_cursor });
  }
});

/**
 * Reads a list until it ends or has at least `countMax` entries.
 * @param {string} path @param {AbortSignal} [signal] @param {Record<string, string>} [query]
 */
export async function readAll(path, signal, query = {}, countMax = Infinity) {
  /** @type {any[]} */
  const all = [];
  await readPages(path, signal, query, (rows) => all.push(...rows) < countMax);
  return all;
}

/** @type {Map<string, number[]>} for each list of this view, the groups that didn't answer */
const gaps = new Map();

/** Whether the view lacks a group's shows or halls. */
export const isIncomplete = () => [...gaps.values()].flat().length > 0;

export function forgetGaps() {
  gaps.clear();
  showGaps();
}

function showGaps() {
  const missing = [...new Set([...gaps.values()].flat())].sort((a, b) => a - b);
  fill(document.getElementById("missing"), isIncomplete() && make("p.note", {},
    `${notAnswering(missing)}, so some halls, shows, orders and takings are missing here. `,
    make("button.quiet.screen", { type: "button", onclick: refresh }, "Try again")));
}

/**
 * Like `readAll`, for a list of all groups. A notice above the view names the groups that didn't
 * answer.
 * @param {string} path @param {AbortSignal} signal @param {Record<string, string>} [query]
 * @returns {Promise<any[]>}
 */
export async function readMerged(path, signal, query, countMax = Infinity) {
  const list = new MergedList(newest(path, query),
    async (page) => (await send("GET", page, { signal })).body);
  // Merging the rows takes too long to do it after each page of a year's ledger.
  const wantsMore = () => list.hasMore && (countMax === Infinity || list.rows.length < countMax);
  await withProgress(async (tell) => {
    for (let number = 1; number === 1 || wantsMore(); number += 1) {
      if (number > 1) tell(readingPage(number));
      await list.readOn().catch(checkKey);
    }
  });
  signal.throwIfAborted();
  gaps.set(path, list.missing);
  showGaps();
  return list.rows;
}

/**
 * Works on a few things at a time, which leaves the browser connections for other calls.
 * @template Thing, Result
 * @param {Thing[]} things @param {(thing: Thing) => Promise<Result>} work
 */
export async function eachOf(things, work) {
  /** @type {Result[]} */
  const results = [];
  const waiting = things.entries();
  await Promise.all(Array.from({ length: callsAtOnceMax }, async () => {
    for (const [index, thing] of waiting) results[index] = await work(thing);
  }));
  return results;
}

/**
 * Updates an element now, and then regularly while the tab is visible. The element is marked as
 * stale while updates fail or hang.
 * @param {HTMLElement} element @param {number} everyMs @param {AbortSignal} signal
 * @param {() => Promise<void>} update
 */
export async function watch(element, everyMs, signal, update) {
  await update();
  (async () => {
    for (await pause(everyMs); !signal.aborted; await pause(everyMs)) {
      if (document.hidden) continue;
      const mark = (isStale = true) => element.classList.toggle("stale", isStale);
      const timer = setTimeout(mark, staleAfterMs);
      await update().then(() => mark(false), () => mark());
      clearTimeout(timer);
    }
  })();
}
