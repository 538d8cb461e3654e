// Several groups behind one address. An edge finds the group of an id in a path by itself. Other
// calls name their group, and lists are read from all groups and merged here.
import { call, NoAnswer, pause, Refusal } from "./api.js";

/** How long the list of groups is used before it is read again. */
const freshMs = 5_000;
/** Once one group has answered, the others get this long, which is enough for an election. */
const graceMs = 5_000;
const digits = "0123456789abcdefghjkmnpqrstvwxyz";

let known = [0], isLearnt = false, askedAt = -Infinity, learning = Promise.resolve();

/**
 * The first 8 bits of an id.
 * @param {string} id
 */
export function groupOf(id) {
  const [, first = "0", second = "0"] = /_(\w)(\w)\w{27}$/.exec(id) ?? [];
  return Math.max(0, digits.indexOf(first) << 3 | digits.indexOf(second) >> 2);
}

/** @param {number} group @param {string} path */
const naming = (group, path) => `${path}${path.includes("?") ? "&" : "?"}group=${group}`;

/**
 * The path of a call for this group.
 * @param {number} group @param {string} path
 */
export const inGroup = (group, path) =>
  (group > 0 || known.length > 1 ? naming(group, path) : path);

/**
 * The path of a call for the group of this id.
 * @param {string} id @param {string} path
 */
export const inGroupOf = (id, path) => (groupOf(id) > 0 ? naming(groupOf(id), path) : path);

async function learn() {
  /** @param {string} path @returns {Promise<number[]>} */
  const read = (path) => Promise.race([
    // The login page of a Wi-Fi network has no groups.
    call("GET", path, { patienceMs: graceMs / 2 }).then(({ body }) => body.groups ?? []),
    pause(2 * graceMs).then(() => Promise.reject(new NoAnswer(path)))]);
  const groups = await read("/groups")
    // An edge may have asked only group 0.
    .catch((error) => read(naming(1, "/groups")).catch(() => Promise.reject(error)));
  // While a group is being added, some nodes don't know it yet.
  if (groups.length > known.length) known = groups;
  isLearnt = true;
}

/** Throws only if it has never had an answer. */
export async function allGroups() {
  if (performance.now() - askedAt > freshMs) {
    askedAt = performance.now();
    learning = learn().catch((error) => {
      askedAt = -Infinity;
      if (!isLearnt) throw error;
    });
  }
  await (isLearnt ? Promise.race([learning, pause(graceMs / 2)]) : learning);
  return known;
}

/** @template Value @param {Map<number, Value>} values */
const byGroup = (values) => [...values].sort(([a], [b]) => a - b);

/** The group doesn't know this key, or the page came from a node of another group. */
const isNotOurs = (/** @type {unknown} */ error) =>
  error instanceof Refusal && [401, 421].includes(error.status);

/**
 * Does the same work in all groups, or in `some`. The groups that failed or are late are `missing`.
 * Throws if no group succeeds.
 * @template Result
 * @param {(group: number) => Promise<Result>} work @param {number[]} [some]
 * @returns {Promise<{results: Map<number, Result>, missing: number[]}>} both in the groups' order
 */
export async function eachGroup(work, some) {
  /** @type {Map<number, Result>} */
  const results = new Map();
  /** @type {Map<number, any>} */
  const errors = new Map();
  let startGrace = () => {};
  const late = new Promise((resolve) => { startGrace = () => setTimeout(resolve, graceMs); });
  const begin = (/** @type {number} */ group) => work(group).then((result) => {
    results.set(group, result);
    startGrace();
  }, (error) => errors.set(group, error));
  // The known groups don't wait for the list of groups, so one group costs no further round trip.
  const begun = (some ?? known).map(begin), groups = some ?? await allGroups();
  await Promise.race([Promise.all([...begun, ...groups.slice(begun.length).map(begin)]), late]);
  const missing = groups.filter((group) => !results.has(group) && !isNotOurs(errors.get(group)));
  if (results.size > 0) return { results: new Map(byGroup(results)), missing };
  throw errors.get(missing[0]) ?? [...errors.values()].sort((a, b) => a.status - b.status)[0];
}

/**
 * An issued key belongs to one group, so one 401 doesn't mean that it is invalid.
 * @param {string | undefined} key
 */
export const isInvalidKey = (key) =>
  eachGroup((group) => call("GET", inGroup(group, "/events?limit=1"), { key, patienceMs: 0 }))
    .then(() => false, ({ status }) => status === 401);

/**
 * A list from all groups. Events are in the order of their starts. Other rows come group by group.
 * @template {{venue_id?: string, event_id?: string, entry_id?: string, refund_id?: string,
 *   starts_at?: string}} Row
 */
export class MergedList {
  /** @type {number[]} the groups whose rows are missing, or some of them */
  missing = [];
  /** @type {Map<number, {rows: Row[], cursor: string | null}>} */
  #parts = new Map();
  #read;
  #isBegun = false;

  /**
   * @param {string} path with a query
   * @param {(path: string) => Promise<{data: Row[], next_cursor: string | null}>} get
   */
  constructor(path, get) {
    this.#read = (/** @type {number} */ group, /** @type {string | null} */ cursor) =>
      get(inGroup(group, cursor ? `${path}&cursor=${cursor}` : path));
  }

  get #unfinished() {
    return [...this.#parts]
      .filter(([group, { cursor }]) => cursor && !this.missing.includes(group));
  }

  get hasMore() {
    return this.#unfinished.length > 0;
  }

  /** The rows so far. They end where a group's next page could have an earlier one. */
  get rows() {
    const place = (/** @type {Row | undefined} */ row) => row?.starts_at ?? "";
    const [end] = this.#unfinished.map(([, { rows }]) => place(rows.at(-1))).sort();
    const all = byGroup(this.#parts).flatMap(([, { rows }]) => rows);
    // A node takes a call that names no group for its own, so without an edge rows can repeat.
    const id = (/** @type {Row} */ row) =>
      row.entry_id ?? row.refund_id ?? row.event_id ?? row.venue_id;
    return [...new Map(all.map((row) => [id(row), row])).values()]
      .filter((row) => end === undefined || place(row) <= end)
      .sort((a, b) => Number(place(a) > place(b)) - Number(place(a) < place(b)));
  }

  /**
   * Reads each group's next page. Wait for one call before you make the next.
   * @param {() => void} [onPage] is called as each page arrives
   */
  async readOn(onPage) {
    const asked = this.#isBegun ? this.#unfinished.map(([group]) => group) : undefined;
    const read = async (/** @type {number} */ group) => {
      const { rows, cursor } = this.#parts.get(group) ?? { rows: [], cursor: null };
      const page = await this.#read(group, cursor);
      if (this.missing.includes(group)) return;
      this.#parts.set(group, { rows: [...rows, ...page.data], cursor: page.next_cursor });
      onPage?.();
    };
    const { missing } = await eachGroup(read, asked).catch((error) => {
      // The other groups have ended, and their rows are still worth showing.
      if (asked && asked.length < this.#parts.size) return { missing: asked };
      throw error;
    });
    this.missing.push(...missing);
    this.#isBegun = true;
  }
}

/**
 * For the pages in English.
 * @param {number[]} missing
 */
export const notAnswering = (missing) => (missing.length > 1
  ? `Groups ${missing.join(", ")} aren’t answering` : `Group ${missing[0]} isn’t answering`);
