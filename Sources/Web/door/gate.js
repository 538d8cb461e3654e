// Decides about a code. The cluster decides if it answers in time, and otherwise the stored list.
import { newKey, NoAnswer, Refusal } from "../common/api.js";
import { ask, isShowCancelled, settings } from "./session.js";
import { admit, isUnsent, mark } from "./store.js";
import { canWorkOffline, currentList, noteFailure, report, scanPatienceMs, state } from "./sync.js";

/**
 * @typedef {"admitted" | "alreadyIn" | "cancelled" | "unknown" | "unlisted" | "notACode" | "out"
 *   | "notOut" | "unchecked" | "unsaved" | "showCancelled" | "showOver" | "refused"
 *   | "otherShow"} Kind
 * @typedef {{event_id: string, name: string, starts_at: string, time_zone: string | null}} Other
 * @typedef {Partial<import("./store.js").Ticket> & {
 *   kind: Kind, holder?: {name?: string} | null, isOffline?: boolean, other?: Other,
 *   party?: {passed: Verdict[], size: number}}} Verdict
 */

/**
 * The ids of scans that got no answer and let nobody in. The cluster may have admitted them
 * anyway, so the next try uses the same id, and isn't taken for a second guest.
 * @type {Map<string, string>}
 */
const unanswered = new Map();

/**
 * Reads a text as the API does. Undefined if it can't be a ticket's code.
 * @param {string} text
 */
export function codeOf(text) {
  const code = text.toUpperCase().replace(/[\s-]/g, "").replace(/[IL]/g, "1").replace(/O/g, "0");
  return /^[0-9A-TV-Z]{20}$/.test(code) ? code : undefined;
}

/** @param {string} code */
async function digestOf(code) {
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(code));
  return Array.from(new Uint8Array(hash, 0, 8), (byte) => byte.toString(16).padStart(2, "0"))
    .join("");
}

/** The reading that was right last time. A scanner keeps its layout, so it goes first. */
let favourite = 0;

/**
 * Tries the ways to read a code until one is a ticket, of this show or else of another.
 * @param {string} event @param {string[]} texts @param {typeof checkIn} decide
 * @returns {Promise<Verdict>}
 */
export async function judge(event, texts, decide) {
  const read = texts.map(codeOf);
  const codes = new Set([read[favourite], ...read].flatMap((code) => code ?? []));
  /** @type {Verdict} */
  let verdict = { kind: "notACode" };
  for (const code of codes) {
    verdict = await decide(event, code);
    if (verdict.kind === "unknown" || verdict.kind === "unlisted") continue;
    if (read[favourite] !== code) favourite = read.indexOf(code);
    return verdict;
  }
  if (verdict.kind !== "unknown") return verdict;
  const others = await Promise.all([...codes].map((code) =>
    ask("GET", `/events/${event}/admissions/${code}`, { patienceMs: scanPatienceMs })
      .catch(() => {})));
  const other = others.find((one) => one && one.event_id !== event);
  return other ? { kind: "otherShow", other } : verdict;
}

/** @param {string} event @param {string} code @returns {Promise<Verdict>} */
export async function checkIn(event, code) {
  const scan_id = unanswered.get(code) ?? `${settings.scanner}-${newKey()}`;
  const scan = { code, scan_id, gate: settings.gate };
  unanswered.delete(code);
  const hasList = Boolean(currentList());
  // The cluster would admit a ticket again if this scanner hasn't reported it yet.
  if (!hasList || state.isOnline && !await isUnsent(code).catch(() => false)) {
    try {
      const options = { body: scan, patienceMs: hasList ? scanPatienceMs : undefined };
      const answer = await ask("POST", `/events/${event}/admissions`, options);
      await remember(event, code, { ...answer, holder: undefined });
      return { ...answer, kind: "admitted" };
    } catch (error) {
      if (error instanceof Refusal) return await refused(event, code, error);
      if (!(error instanceof NoAnswer)) throw error;
      noteFailure(error);
    }
  }
  /** @type {Verdict} */
  const verdict = hasList ? await checkInOffline(event, scan) : { kind: "unchecked" };
  if (verdict.kind !== "admitted") unanswered.set(code, scan_id);
  return verdict;
}

/**
 * @param {string} event @param {{code: string, scan_id: string, gate: string}} scan
 * @returns {Promise<Verdict>}
 */
async function checkInOffline(event, scan) {
  if (isShowCancelled()) return { kind: "showCancelled" };
  if (state.refusal?.status === 410) return { kind: "showOver" };
  try {
    const digest = await digestOf(scan.code);
    const ticket = await admit({ ...scan, event, digest, admitted_at: new Date().toISOString() });
    const kind = !ticket ? "unlisted" : ticket.isCancelled ? "cancelled"
      : ticket.admitted_at ? "alreadyIn" : "admitted";
    return { ...ticket, kind, isOffline: true };
  } catch (error) {
    noteFailure(error);
    return { kind: "unsaved" };
  }
}

/**
 * Lets a guest out. This needs the cluster, because a late report could free the ticket of a guest
 * who has come back through another gate.
 * @param {string} event @param {string} code @returns {Promise<Verdict>}
 */
export async function checkOut(event, code) {
  try {
    if (await isUnsent(code).catch(() => false)) {
      if (!state.isOnline) return { kind: "notOut" };
      await report();
    }
    await ask("DELETE", `/events/${event}/admissions/${code}`, { patienceMs: 2 * scanPatienceMs });
    unanswered.delete(code);
    return { ...await remember(event, code, { admitted_at: null }), kind: "out" };
  } catch (error) {
    if (error instanceof Refusal) return await refused(event, code, error);
    noteFailure(error);
    return { kind: "notOut" };
  }
}

/**
 * @param {string} event @param {string} code @param {Refusal} refusal @returns {Promise<Verdict>}
 */
async function refused(event, code, refusal) {
  const { seat_id, admitted_at, gate } = refusal.problem;
  switch (refusal.code) {
    case "already_admitted":
      await remember(event, code, { seat_id, admitted_at, gate });
      return { kind: "alreadyIn", seat_id, admitted_at, gate };
    case "ticket_cancelled":
      await remember(event, code, { seat_id, isCancelled: true });
      return { kind: isShowCancelled() ? "showCancelled" : "cancelled", seat_id };
    case "not_found": return { kind: "unknown" };
    case "event_archived": return { kind: "showOver" };
    default:
      noteFailure(refusal);
      return { kind: "refused" };
  }
}

/**
 * Keeps the cluster's answer for when the network fails. The answer holds even if it can't be kept.
 * @param {string} event @param {string} code @param {Partial<import("./store.js").Ticket>} news
 */
async function remember(event, code, news) {
  if (!canWorkOffline) return undefined;
  return mark(event, { ...news, digest: await digestOf(code) })
    .catch((error) => void noteFailure(error));
}
