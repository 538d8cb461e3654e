// The server's clock. It decides when a hold ends, and the buyer's may be wrong by hours.

/** By how much the server's time is ahead of `performance.now()`, at most. */
let ahead = Date.now() - performance.now();
let isLearned = false;

/**
 * An answer's `Date` has whole seconds: the server's time is within the second after it. The latest
 * of these is taken, so that the time on the page ends before that of the hold, never after.
 * Only for answers that no cache can have kept.
 */
export function learnTime(headers, sentAt) {
  const date = Date.parse(headers.get("Date"));
  if (Number.isNaN(date)) return;
  const least = date - performance.now();
  const most = date + 1_000 - sentAt;
  // A computer that slept comes back with a clock that stood still.
  if (!isLearned || most < ahead || least > ahead) ahead = most;
  isLearned = true;
}

/** The same for an answer that a cache may have kept. It counts until there is a better one. */
export function estimateTime(headers, sentAt) {
  if (isLearned) return;
  learnTime(headers, sentAt);
  isLearned = false;
}

export const serverTime = () => performance.now() + ahead;
export const secondsUntil = (time) =>
  Math.max(0, Math.floor((Date.parse(time) - serverTime()) / 1_000));

/** So many seconds as a clock shows them: 9:59. */
export const countdown = (seconds) =>
  `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;

/** Calls once a second, until the view is left. */
export function everySecond(call, signal) {
  const timer = setInterval(call, 1_000);
  signal.addEventListener("abort", () => clearInterval(timer));
}
