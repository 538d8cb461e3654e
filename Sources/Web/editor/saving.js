// Keeps unsaved work in the browser, and brings a hall to the cluster exactly once.
import { call, newKey, NoAnswer, Refusal } from "../common/api.js";
import { allGroups, eachGroup, inGroup } from "../common/groups.js";
import { withinLimits } from "../common/progress.js";
import { hallFrom } from "./reading.js";
import { drawingOf, isSameDrawing, venueOf } from "./writing.js";

/** @typedef {import("./writing.js").Drawing} Drawing */
/**
 * @typedef {object} Draft
 * @property {import("./hall.js").Hall} hall
 * @property {string} [venueId] once the venue exists
 * @property {number} [group] where the venue is to be created
 * @property {string} [etag] of the drawing that the work started from
 * @property {string} [attempt] the idempotency key of a save whose outcome isn't known
 *
 * @typedef {(method: string, path: string, options?: object) => ReturnType<typeof call>} Ask
 */

/** Somebody else has saved a drawing since this work started. */
export class Conflict extends Error {
  /** @param {import("./hall.js").Hall} hall as they drew it @param {string} [etag] */
  constructor(hall, etag) {
    super("The drawing has changed.");
    this.hall = hall;
    this.etag = etag;
  }
}

/** @param {string} key @param {AbortSignal} signal @returns {Ask} */
export const asker = (key, signal) => (method, path, options) => {
  const attempt = () => call(method, path, { ...options, key, signal });
  return method === "GET" ? withinLimits(attempt, signal) : attempt();
};

/** @param {string} slot a venue's id, or "new" */
const placeOf = (slot) => `holdfast-editor-1-${slot}`;

/**
 * A tab prefers its own draft, so two tabs keep theirs apart.
 * @param {string} slot @returns {Draft | undefined}
 */
export function keptDraft(slot) {
  try {
    const text = sessionStorage.getItem(placeOf(slot)) ?? localStorage.getItem(placeOf(slot));
    return text ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns whether the browser had room.
 * @param {string} slot @param {Draft} [draft]
 */
export function keepDraft(slot, draft) {
  try {
    const place = placeOf(slot), own = sessionStorage.getItem(place);
    if (draft) {
      const text = JSON.stringify(draft);
      for (const storage of [sessionStorage, localStorage]) storage.setItem(place, text);
    } else {
      if (localStorage.getItem(place) === own) localStorage.removeItem(place);
      sessionStorage.removeItem(place);
    }
    return true;
  } catch {
    return !draft;
  }
}

const newest = "?consistency=linearizable";

/**
 * The groups in which this key may create a hall: those that answer, and those that are `missing`.
 * @param {Ask} ask
 */
export async function groupsForHall(ask) {
  if ((await allGroups()).length === 1) return { answering: [0], missing: [] };
  const { results, missing } =
    await eachGroup((group) => ask("GET", inGroup(group, "/venues?limit=1")));
  return { answering: [...results.keys()], missing };
}

/** @typedef {Awaited<ReturnType<typeof groupsForHall>>} Groups */

/** @param {Ask} ask @param {string} venueId */
export const readVenue = async (ask, venueId) =>
  (await ask("GET", `/venues/${encodeURIComponent(venueId)}${newest}`)).body;

/** @param {Ask} ask @param {string} venueId */
export async function readDrawing(ask, venueId) {
  try {
    const { body, headers } = await ask("GET", `/venues/${venueId}/drawing${newest}`);
    return { drawing: /** @type {Drawing} */ (body), etag: headers.get("ETag") ?? undefined };
  } catch (error) {
    if (error instanceof Refusal && error.status === 404) return { drawing: null };
    throw error;
  }
}

/**
 * Creates the venue unless it exists, stores its drawing, and returns the venue. Each step is given
 * to `note` before the next begins, so a draft can be saved again from wherever it stopped.
 * @param {Ask} ask @param {Draft} draft @param {(draft: Draft) => void} note
 */
export async function save(ask, draft, note) {
  const { hall, etag, group = 0, attempt = newKey() } = draft, drawing = drawingOf(hall);
  let { venueId } = draft;
  if (!venueId) {
    const body = venueOf(hall);
    note({ hall, group, attempt });
    try {
      const path = inGroup(group, "/venues");
      const answer = await ask("POST", path, { body, idempotencyKey: attempt });
      venueId = String(answer.body.venue_id);
    } catch (error) {
      // A refusal of the key or of the rate says nothing about an earlier try.
      const isFinal = error instanceof Refusal && error.status < 500
        && (!draft.attempt || ![401, 403, 429].includes(error.status));
      if (isFinal) note({ hall });
      throw error;
    }
    note({ hall: hallFrom(body, drawing, true), venueId, attempt });
  }
  await putDrawing(ask, venueId, drawing, etag);
  return await readVenue(ask, venueId);
}

/** @param {Ask} ask @param {string} venueId @param {Drawing} drawing @param {string} [etag] */
async function putDrawing(ask, venueId, drawing, etag) {
  /** An earlier try may have stored the drawing although its answer was lost. */
  async function isStored() {
    const theirs = await readDrawing(ask, venueId);
    if (theirs.drawing && isSameDrawing(theirs.drawing, drawing)) return true;
    if (theirs.etag === etag) return false;
    throw new Conflict(hallFrom(await readVenue(ask, venueId), theirs.drawing, true), theirs.etag);
  }
  if (await isStored()) return;
  try {
    const headers = etag ? { "If-Match": etag } : { "If-None-Match": "*" };
    await ask("PUT", `/venues/${venueId}/drawing`, { body: drawing, headers });
  } catch (error) {
    if (!(error instanceof Refusal && error.status === 412 && await isStored())) throw error;
  }
}

/** @param {unknown} error */
export function explain(error) {
  if (error instanceof NoAnswer || error instanceof Refusal && error.status >= 500) {
    return "The server isn’t answering.";
  }
  if (!(error instanceof Refusal)) throw error;
  if (error.status === 401) return "Your key is no longer valid. Sign out, then use a new key.";
  if (error.status === 403) return "Your key isn’t allowed to change halls.";
  if (error.status === 413) return "This is more than the server accepts.";
  return `The server says: ${error.message}`;
}
