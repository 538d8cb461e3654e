// The service worker, which opens the page when the network doesn't. offline.js installs it and
// stores the files. It leaves all calls of the API, and the other pages, alone.

const ticketCache = "holdfast-tickets";
/** If the network hangs, the page starts from its copy after this time. */
const copyAfterMs = 3_000;
const scope = /** @type {Window & typeof globalThis & ServiceWorkerScope} */ (self);
/** The page's strings have to be of the same version as the page. */
let isPageCopied = false;

/** @param {Request} request */
async function freshOrCopy(request) {
  const isPage = request.mode === "navigate";
  const copy = await caches.match(request,
    { cacheName: ticketCache, ignoreSearch: true, ignoreVary: true });
  if (copy && !isPage && isPageCopied) return copy;
  const fresh = fetch(request);
  if (!copy) return fresh;
  return Promise.race([
    fresh.then((one) => (one.status < 500 ? one : copy), () => copy),
    new Promise((resolve) => setTimeout(resolve, copyAfterMs, copy)),
  ]).then((response) => {
    if (isPage) isPageCopied = response === copy;
    return response;
  });
}

scope.oninstall = (/** @type {WorkerEvent} */ event) => event.waitUntil(scope.skipWaiting());
scope.onfetch = (/** @type {WorkerEvent} */ event) => {
  const { origin, pathname } = new URL(event.request.url);
  if (origin === location.origin && /^\/(pages\/buyer\/strings\.\w+\.js)?$/.test(pathname)) {
    event.respondWith(freshOrCopy(event.request));
  }
};
