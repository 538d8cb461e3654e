// The scanner's offline data, in IndexedDB. Each decision is one transaction, so two tabs
// can't admit the same ticket, and it is on the disk before the guest is let in.
//
//   list       the valid tickets of one show, in 256 buckets by the beginning of their digests
//   marks      what the scanner has learned about single tickets since it downloaded the list
//   unsent     admissions that the cluster doesn't know of yet, for any show
//   conflicts  admissions that turned out to be wrong
import { newKey } from "../common/api.js";

/**
 * @typedef {object} Ticket
 * @property {string} digest
 * @property {string} [seat_id]
 * @property {string | null} [ticket_type]
 * @property {string | null} [admitted_at] null unless the guest is inside
 * @property {string | null} [gate]
 * @property {boolean} [isCancelled]
 *
 * @typedef {object} Scan
 * @property {string} scan_id
 * @property {string} event
 * @property {string} code
 * @property {string} digest
 * @property {string} gate
 * @property {string} admitted_at
 * @property {string} [seat_id]
 *
 * @typedef {object} Conflict
 * @property {string} scan_id of this scanner's admission
 * @property {string} event
 * @property {string | undefined} seat_id
 * @property {string} admitted_at
 * @property {{admitted_at: string, gate: string | null}} [other] missing if the ticket was invalid
 * @property {boolean} [isSeen]
 *
 * @typedef {{event: string, at: number, count: number}} ListFacts
 * @typedef {Record<"list" | "marks" | "unsent" | "conflicts", IDBObjectStore>} Stores
 */

const names = ["list", "marks", "unsent", "conflicts"];
/** @type {Promise<IDBDatabase> | undefined} */
let opened;

/** @type {<T>(request: IDBRequest<T>) => Promise<T>} */
const result = (request) => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

function open() {
  const request = indexedDB.open("holdfast-door");
  request.onupgradeneeded = () => {
    request.result.createObjectStore("list");
    request.result.createObjectStore("marks", { keyPath: "digest" });
    request.result.createObjectStore("unsent", { keyPath: "scan_id" }).createIndex("code", "code");
    request.result.createObjectStore("conflicts", { keyPath: "scan_id" });
  };
  return result(request);
}

/**
 * Runs `work` in one transaction, and returns its result once the disk has all changes.
 * @template T
 * @param {IDBTransactionMode} mode @param {(stores: Stores) => T | Promise<T>} work
 */
async function transact(mode, work) {
  try {
    const database = await (opened ??= open());
    const transaction = database.transaction(names, mode, { durability: "strict" });
    const stores = Object.fromEntries(names.map((name) => [name, transaction.objectStore(name)]));
    const done = new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error);
    });
    return (await Promise.all([work(/** @type {Stores} */ (stores)), done]))[0];
  } catch (error) {
    // Phones can close the connection while the page is in the background.
    opened = undefined;
    throw error;
  }
}

/**
 * @param {Stores} stores @param {string} event @param {string} digest
 * @returns {Promise<Ticket | undefined>}
 */
async function find({ list, marks }, event, digest) {
  const mark = await result(marks.get(digest));
  if (mark?.event === event) return mark;
  /** @type {Ticket[] | undefined} */
  const bucket = await result(list.get([event, digest.slice(0, 2)]));
  return bucket?.find((ticket) => ticket.digest === digest);
}

/**
 * Admits the ticket if it is valid and unused. Returns the ticket as it was before.
 * @param {Scan} scan
 */
export const admit = (scan) => transact("readwrite", async (stores) => {
  const { event, digest, admitted_at, gate } = scan;
  const ticket = await find(stores, event, digest);
  if (ticket && !ticket.admitted_at && !ticket.isCancelled) {
    stores.unsent.add({ ...scan, seat_id: ticket.seat_id });
    stores.marks.put({ ...ticket, event, admitted_at, gate, version: newKey() });
  }
  return ticket;
});

/**
 * Notes what the cluster has said about a ticket. Returns all that is known about the ticket.
 * @param {string} event @param {Ticket} news
 */
export const mark = (event, news) => transact("readwrite", async (stores) => {
  const ticket = { ...await find(stores, event, news.digest), ...news };
  stores.marks.put({ ...ticket, event, version: newKey() });
  return ticket;
});

/**
 * Replaces the list. A mark stays if the new list may be too old to have it: if it was made during
 * the download, or its admission was unsent.
 * @param {string} event @param {() => Promise<Ticket[]>} download
 */
export async function replaceList(event, download) {
  /** @type {(stores: Stores) => Promise<{digest: string, event: string, version: string}[]>} */
  const allMarks = ({ marks }) => result(marks.getAll());
  const at = Date.now();
  const outdated = await transact("readonly", async (stores) => {
    /** @type {Scan[]} */
    const scans = await result(stores.unsent.getAll());
    const unsent = new Set(scans.map((scan) => scan.digest));
    const settled = (await allMarks(stores)).filter(({ digest }) => !unsent.has(digest));
    return new Set(settled.map(({ version }) => version));
  });
  const tickets = await download();
  /** @type {Record<string, Ticket[]>} */
  const buckets = {};
  for (const ticket of tickets) (buckets[ticket.digest.slice(0, 2)] ??= []).push(ticket);
  await transact("readwrite", async (stores) => {
    // Another tab may have stored a newer list meanwhile.
    const stored = await result(stores.list.get("facts"));
    if (stored?.at > at && stored.at <= Date.now()) return;
    stores.list.clear();
    stores.list.put({ event, at, count: tickets.length }, "facts");
    for (const [start, bucket] of Object.entries(buckets)) stores.list.put(bucket, [event, start]);
    for (const { digest, version } of await allMarks(stores)) {
      if (outdated.has(version)) stores.marks.delete(digest);
    }
  });
}

/**
 * Removes scans that the cluster has received, and keeps the conflicts that are new.
 * @param {Scan[]} scans @param {Conflict[]} found
 */
export const settle = (scans, found) => transact("readwrite", async ({ unsent, conflicts }) => {
  for (const scan of scans) unsent.delete(scan.scan_id);
  const known = new Set(await result(conflicts.getAllKeys()));
  for (const conflict of found) if (!known.has(conflict.scan_id)) conflicts.put(conflict);
});

/** @param {Conflict[]} seen */
export const markSeen = (seen) => transact("readwrite", ({ conflicts }) => {
  for (const conflict of seen) conflicts.put({ ...conflict, isSeen: true });
});

/** @type {(code: string) => Promise<boolean>} */
export const isUnsent = (code) =>
  transact("readonly", async ({ unsent }) => await result(unsent.index("code").count(code)) > 0);

/** @returns {Promise<{list?: ListFacts, unsent: Scan[], conflicts: Conflict[]}>} */
export const overview = () => transact("readonly", async (stores) => ({
  list: await result(stores.list.get("facts")),
  unsent: await result(stores.unsent.getAll()),
  conflicts: await result(stores.conflicts.getAll()),
}));
