// The work in the background: report the admissions that were made without a network, read the
// counts and conflicts, and keep the list of tickets fresh.
import { NoAnswer, Refusal } from "../common/api.js";
import { groupOf, isInvalidKey } from "../common/groups.js";
import { ask, change, readShow, settings } from "./session.js";
import { overview, replaceList, settle } from "./store.js";

/**
 * @typedef {import("./store.js").Scan} Scan
 * @typedef {{tickets: number, admitted: number}} Count
 * @typedef {{admitted_at: string, gate: string | null, scan_id: string | null}} Admission
 * @typedef {Count & {
 *   event: string, checked_out?: number, sections: (Count & {id: string})[],
 *   duplicates: {seat_id: string, admissions: Admission[]}[]}} Counts
 */

/** A guest shouldn't wait longer than this for the cluster. */
export const scanPatienceMs = 2_000;
const roundMs = 5_000;
/** A large list is downloaded less often: one of 82,500 tickets every three minutes. */
const listPauseMs = (/** @type {number} */ count) => 15_000 + 2 * count;
/** A batch of this size stays below the API's limit of 64 KiB for a body. */
const batchMax = 200;

/** Browsers compute SHA-256 only for pages that come by HTTPS, or from the same machine. */
export const canWorkOffline = isSecureContext;

export const state = {
  /** Whether the cluster answers fast enough to be asked about each ticket. */
  isOnline: navigator.onLine,
  /** @type {Counts | undefined} */
  counts: undefined,
  /**
   * Why the cluster refuses this key or this show.
   * @type {Refusal | undefined}
   */
  refusal: undefined,
  isStorageBroken: false,
  /** @type {Awaited<ReturnType<typeof overview>>} */
  stored: { unsent: [], conflicts: [] },
};

/** Tells the views that `state` has changed. */
export async function publish() {
  state.stored = await overview().catch(() => state.stored);
  dispatchEvent(new Event("doorstate"));
}

/** The facts about the stored list, if the list is for the current show. */
export const currentList = ({ list } = state.stored) =>
  (list?.event === settings.show?.event_id ? list : undefined);

let wake = () => {};
/** Starts the next round without waiting for its time. */
export const syncSoon = () => wake();

export async function keepInSync() {
  addEventListener("online", syncSoon);
  addEventListener("offline", () => noteFailure(new NoAnswer()));
  for (;;) {
    const woken = new Promise((resolve) => { wake = () => resolve(undefined); });
    if (settings.key) await round().catch(noteFailure);
    await publish();
    await Promise.race([woken, new Promise((resolve) => setTimeout(resolve, roundMs))]);
  }
}

/** @param {unknown} error */
export function noteFailure(error) {
  if (error instanceof NoAnswer) state.isOnline = false;
  else if (error instanceof Refusal) state.refusal = error;
  else state.isStorageBroken = true;
  return publish();
}

const hallEveryMs = 30_000;
let hallReadAt = performance.now();

/**
 * Learns the names of seats that were added to the show.
 * @param {import("./session.js").Show & {venue_id?: string}} show
 */
async function followHall(show) {
  if (performance.now() - hallReadAt < hallEveryMs) return;
  hallReadAt = performance.now();
  if ((await ask("GET", `/events/${show.event_id}`)).venue_id === show.venue_id) return;
  const grown = await readShow(show.event_id);
  if (settings.show?.event_id === show.event_id) change({ show: grown });
}

async function round() {
  const { key, show } = settings;
  try {
    await report();
    if (!show) return;
    const began = performance.now();
    const counts = await ask("GET", `/events/${show.event_id}/admissions`);
    state.isOnline = performance.now() - began < scanPatienceMs;
    state.refusal = undefined;
    state.counts = { ...counts, event: show.event_id };
    refreshIfDue(show.event_id);
    await followHall(show);
    await settle([], ownDuplicates(show.event_id, counts.duplicates));
  } catch (error) {
    // A refusal is stale if somebody has changed the key or the show meanwhile.
    if (key === settings.key && show?.event_id === settings.show?.event_id) throw error;
  }
}

/** Sends the unsent scans of all shows. Repeating a scan does no harm, because it has an id. */
export async function report() {
  const { unsent } = await overview().catch(() => state.stored);
  unsent.sort((one, other) => one.admitted_at.localeCompare(other.admitted_at));
  for (const event of new Set(unsent.map((scan) => scan.event))) {
    const scans = unsent.filter((scan) => scan.event === event);
    try {
      while (scans.length > 0) await reportBatch(event, scans.splice(0, batchMax));
    } catch (error) {
      // Trouble in another group mustn't stop this show's gate.
      if (settings.show && groupOf(event) !== groupOf(settings.show.event_id)) continue;
      // This key may not see that show. The scans stay for a key that does.
      if (!(error instanceof Refusal)) throw error;
      if (error.status === 401 && await isInvalidKey(settings.key)) throw error;
    }
  }
}

/**
 * Today's key may be only for today's show, so an earlier show's scans fall back to its own key.
 * @param {string} event @param {object[]} admissions
 */
function send(event, admissions) {
  const sendWith = (/** @type {string | undefined} */ key) =>
    ask("POST", `/events/${event}/admissions`, { body: { admissions }, key });
  return sendWith(settings.key).catch((error) => {
    const former = settings.formerKeys?.[event];
    if (!former || !(error instanceof Refusal) || ![401, 403].includes(error.status)) throw error;
    return sendWith(former).catch(() => { throw error; });
  });
}

/** @param {string} event @param {Scan[]} scans */
async function reportBatch(event, scans) {
  const admissions = scans.map(({ code, admitted_at, gate, scan_id }) =>
    ({ code, admitted_at, gate, scan_id }));
  /** @type {{conflicts: (Admission & {code: string, problem: string})[]}} */
  const { conflicts } = await send(event, admissions)
    .catch((error) => {
      // An archived show has no admissions any more.
      if (error.code === "event_archived") return { conflicts: [] };
      throw error;
    });
  await settle(scans, scans.flatMap(({ code, scan_id, seat_id, admitted_at }) =>
    conflicts.filter((conflict) => conflict.code === code).map((conflict) => ({
      scan_id, event, seat_id, admitted_at,
      other: conflict.problem === "already_admitted" ? conflict : undefined,
    }))));
}

/**
 * The scanner that reported first had no conflict then, so it learns of the other scan here.
 * @param {string} event @param {Counts["duplicates"]} duplicates
 */
function ownDuplicates(event, duplicates) {
  return duplicates.flatMap(({ seat_id, admissions }) => {
    const own = admissions.filter(({ scan_id }) => scan_id?.startsWith(settings.scanner)).pop();
    const other = admissions.filter((admission) => admission !== own).pop();
    return own?.scan_id
      ? [{ scan_id: own.scan_id, event, seat_id, admitted_at: own.admitted_at, other }] : [];
  });
}

/** @type {Promise<void> | undefined} */
let refreshing;
let refreshed = { event: "", at: 0 };

/**
 * Rounds go on meanwhile, because a large list takes a while.
 * @param {string} event
 */
function refreshIfDue(event) {
  const pauseMs = listPauseMs(currentList()?.count ?? 0);
  if (refreshed.event === event && Math.abs(Date.now() - refreshed.at) < pauseMs) return;
  if (refreshing) return;
  refreshing = refresh(event).catch((error) => {
    // The next round finds out what is wrong with the network or the key.
    if (!(error instanceof NoAnswer || error instanceof Refusal)) noteFailure(error);
  }).finally(() => { refreshing = undefined; });
}

/** @param {string} event */
async function refresh(event) {
  // The show may have been cancelled.
  const news = await ask("GET", `/events/${event}`);
  if (settings.show?.event_id === event) change({ show: { ...settings.show, ...news } });
  if (canWorkOffline) await replaceList(event, () => download(event));
  refreshed = { event, at: Date.now() };
  state.isStorageBroken = false;
  await publish();
}

/** @param {string} event */
async function download(event) {
  const tickets = [];
  for (let query = ""; ;) {
    const page = await ask("GET", `/events/${event}/admissions/list${query}`);
    tickets.push(...page.data);
    if (!page.has_more) return tickets;
    query = `?cursor=${encodeURIComponent(page.next_cursor)}`;
  }
}
