// The cluster's one list of problems.

const timeoutMs = 5_000;

/** @typedef {{code: string, since: string, detail: string}} Problem */

/** @param {Problem} problem */
const withQuotes = (problem) =>
  ({ ...problem, detail: problem.detail.replace(/`(.*?)`/g, "“$1”") });

/**
 * Asks once, because this 503 is an answer. Returns nothing if there is no list for this key.
 * @param {string} path @param {string | undefined} key @returns {Promise<Problem[] | undefined>}
 */
export async function readProblems(path, key) {
  if (!key) return undefined;
  const headers = { Authorization: `Bearer ${key}` }, late = new AbortController();
  setTimeout(() => late.abort(), timeoutMs);
  return fetch(path, { headers, cache: "no-store", signal: late.signal })
    .then((response) => response.json())
    .then((body) => body.problems?.map(withQuotes), () => undefined);
}
