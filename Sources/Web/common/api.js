// Calls of the HTTP API, from a page of any node. The manual's API reference describes them.
// Each node makes nodes.js itself: the addresses of all.
import { nodes } from "./nodes.js";

/** A refusal: `code` is for programs, `detail` for people. */
export class Refusal extends Error {
  constructor(status, problem, headers = new Headers()) {
    super(problem?.detail ?? `HTTP ${status}`);
    this.status = status;
    this.code = problem?.code ?? "";
    this.problem = problem ?? {};
    /** A sale that waits for its ballot is the only closed one that says when to try again. */
    this.isBallotFirst = this.code === "not_on_sale" && headers.has("Retry-After");
    this.retryAfterMs = Number(headers.get("Retry-After")) * 1_000 || 1_000;
    /** The `calls` of the limit that is used up, such as `unpaid_seats`. */
    this.limit = headers.get("RateLimit")?.match(/^"(\w+)-by-/)?.[1];
    /** The edge has made an earlier attempt, which may have had an effect. */
    this.isAfterLostAttempt = headers.get("Holdfast-Lost-Attempt") === "true";
  }
}

/** Nobody has answered for so long: what was asked for may have been done. */
export class NoAnswer extends Error {}

/** @param {string} url */
const withOneLoopbackName = (url) =>
  url.replace(/^http:\/\/(localhost|\[::1\]):/, "http://127.0.0.1:");

/**
 * Whether this page came from the node with that address. OriginSharing.swift has the same rule.
 * @param {string} url
 */
export const isOwnNode = (url) => withOneLoopbackName(url) === withOneLoopbackName(location.origin);

/** The page's own node, then the others in case it dies. Behind an edge there is only one place. */
const places = nodes.some(isOwnNode) ? ["", ...nodes.filter((node) => !isOwnNode(node))] : [""];
let place = 0;

/**
 * A key for the calls that have none of their own, except for reads whose paths match `openReads`.
 * @type {{key: string, openReads?: RegExp}}
 */
export const everyCall = { key: "" };

/** An answer is late after this time, and a probe of its node may take as long. */
const lateMs = 750;

/** Whether the node answers at all. The page may not read the answer, and needn't. */
function probe(at) {
  const late = new AbortController();
  setTimeout(() => late.abort(), 4 * lateMs);
  return fetch(`${places[at]}/healthz`, { mode: "no-cors", cache: "no-store", signal: late.signal })
    .then(() => true, () => false);
}

/**
 * Tells a silent node from a slow one, for as long as `isWaiting()`. A node is silent if a later
 * probe of another node overtakes its own. The page then moves there, and calls `onSilence`.
 */
async function watch(asked, isWaiting, onSilence) {
  await pause(lateMs);
  while (isWaiting()) {
    let isHeard = false;
    probe(asked).then((hasAnswered) => { isHeard = hasAnswered; });
    await pause(lateMs);
    for (const other of places.keys()) {
      if (other === asked || isHeard || !isWaiting()) continue;
      probe(other).then((hasAnswered) => {
        if (!hasAnswered || isHeard) return;
        if (place === asked) place = other;
        onSilence();
      });
    }
  }
}

const isReading = (method = "GET") => ["GET", "HEAD"].includes(method);

/**
 * `fetch` at a node that answers, as far as one knows. A read, or a write that `hasKey`, fails if
 * its node is silent.
 */
export async function fetchAnywhere(path, options, hasKey = false, callID = "") {
  const asked = place, isRead = isReading(options.method), attempt = new AbortController();
  const key = isRead && everyCall.openReads?.test(path) ? "" : everyCall.key;
  const headers = {
    ...(key && { Authorization: `Bearer ${key}` }), ...options.headers,
    ...(callID && !isRead && { "Holdfast-Call": callID }),
  };
  // The buyers' oldest browsers lack `AbortSignal.any`.
  if (options.signal?.aborted) attempt.abort();
  if (!isRead) options.signal?.addEventListener("abort", () => attempt.abort());
  const response = fetch(places[asked] + path,
    { ...options, headers, signal: isRead ? options.signal : attempt.signal });
  let isWaiting = true;
  try {
    return await new Promise((resolve, reject) => {
      response.then(resolve, reject);
      if (places.length === 1) return;
      watch(asked, () => isWaiting, () => {
        if (!isWaiting || !(isRead || hasKey)) return;
        reject(new NoAnswer(path));
        // While its connection is open, the node would carry out a write when it comes back.
        attempt.abort();
        // If the node comes back, nobody reads its answer, which may be an endless stream.
        response.then(({ body }) => body?.cancel()).catch(() => {});
      });
    });
  } catch (error) {
    if (!options.signal?.aborted && place === asked) place = (asked + 1) % places.length;
    throw error;
  } finally {
    isWaiting = false;
  }
}

const pausesMs = [100, 200, 500, 1_000, 2_000];

/**
 * Makes a call, and makes it again as long as nobody can say what became of it, for `patienceMs` at
 * most. So give every write its key before the first try, as the API asks for: in the body, or as
 * `idempotencyKey`. Returns `{status, body, headers, sentAt}`; throws a `Refusal`, or `NoAnswer`.
 *
 * The leader carries out only one of the attempts that share a `callID`. Pass it yourself only to
 * go on with a call that has no answer yet.
 * @param {string} method
 * @param {string} path
 * @param {{body?: unknown, key?: string, idempotencyKey?: string, headers?: object,
 *   signal?: AbortSignal, patienceMs?: number, callID?: string}} [options]
 * @returns {Promise<{status: number, body: any, headers: Headers, sentAt: number}>}
 */
export async function call(method, path, {
  body, key, idempotencyKey, headers, signal, patienceMs = 20_000, callID = newCallID(),
} = {}) {
  const sent = { ...headers };
  if (body !== undefined) {
    sent["Content-Type"] = "application/json";
    // Without this, a leader of 0.7.0 would ignore an invalid value, such as a mistyped address.
    sent["Prefer"] = "handling=strict";
  }
  if (key) sent["Authorization"] = `Bearer ${key}`;
  if (idempotencyKey) sent["Idempotency-Key"] = idempotencyKey;
  const hasKey = "Idempotency-Key" in sent
    || ["client_reservation_id", "idempotency_key", "scan_id"].some((name) => body?.[name]);
  const until = performance.now() + patienceMs;
  // Nodes ignore the id of a hold, because a hold that nobody wants expires.
  const isHold = /^\/events\/[^/]+\/reservations/.test(path);
  let mayBeDone = false;
  for (let round = 0; ; round += 1) {
    const { response, sentAt } = takeFirstCall(path) ?? {
      sentAt: performance.now(),
      response: fetchAnywhere(path, {
        method, headers: sent, body: body === undefined ? undefined : JSON.stringify(body), signal,
        cache: "no-cache",
      }, hasKey, isHold ? "" : callID),
    };
    let failure = new NoAnswer(path), pauseMs = pausesMs[Math.min(round, pausesMs.length - 1)];
    try {
      const answer = await read(await response);
      signal?.throwIfAborted();
      return { ...answer, sentAt };
    } catch (error) {
      if (signal?.aborted) throw error;
      // 502 is from a proxy that has lost its node, and a proxy's own 503 promises nothing.
      const isLost = !(error instanceof Refusal) || [502, 504].includes(error.status);
      mayBeDone ||= !isReading(method)
        && (isLost || error.isAfterLostAttempt || error.status === 503 && !error.code);
      const isInProgress = error.code === "idempotency_in_progress";
      if (mayBeDone && (error.status === 429 || isInProgress)) {
        // "Not now" says nothing about the lost attempt, so it can't be the call's answer.
        pauseMs = error.retryAfterMs;
        if (performance.now() + pauseMs > until) throw failure;
        // The leader remembers this answer.
        if (isInProgress) callID = newCallID();
      } else if (error.status === 503) {
        if (!mayBeDone) failure = error;
      } else if (!isLost) throw error;
    }
    if (performance.now() > until) throw failure;
    await pause(pauseMs);
  }
}

/** The read of this path that buyer/first.js began before this module had arrived, if any. */
function takeFirstCall(path) {
  const first = globalThis.firstCalls?.get(path);
  globalThis.firstCalls?.delete(path);
  return first;
}

async function read(response) {
  const type = response.headers.get("Content-Type") ?? "";
  const body = type.includes("json") ? await response.json() : await response.text();
  const { status, headers } = response;
  if (!response.ok) throw new Refusal(status, typeof body === "object" ? body : undefined, headers);
  return { status, body, headers };
}

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** A key that nobody can guess: in an open sale whoever knows it is answered with the hold. */
export function newKey() {
  // Browsers have randomUUID only on pages that come by HTTPS or from the same machine.
  return crypto.randomUUID ? crypto.randomUUID() : newCallID();
}

/** 128 random bits. */
export function newCallID() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
