// The service worker, which lets the scanner start without a network. Each time the page opens, the
// worker tries to replace all its files at once, so the page never mixes two versions.

const files = [
  "/door",
  ...["app", "camera", "decoder", "entry", "gate", "guests", "keyboard", "party", "scanner",
    "session", "setup", "store", "sync", "verdict", "words",
  ].map((name) => `/pages/door/${name}.js`),
  "/pages/door/style.css",
  ...["api", "dom", "groups", "nodes", "presses", "times"]
    .map((name) => `/pages/common/${name}.js`),
];
/** Only some sites have this file, and only some phones need it. `decoder.js` stores it. */
const decoder = "/pages/door/jsQR.js";
const cacheName = "holdfast-door";
/** If the network hangs, the page starts from the cache after this time. */
const patienceMs = 3_000;
const worker = /** @type {Window & typeof globalThis & ServiceWorkerScope} */ (self);

/**
 * `addAll` stores all files or none.
 * @param {AbortSignal} [signal]
 */
async function replaceFiles(signal) {
  const cache = await caches.open(cacheName);
  await cache.addAll(files.map((file) => new Request(file, { signal })));
  for (const old of await cache.keys()) {
    if (!files.includes(new URL(old.url).pathname)) await cache.delete(old);
  }
}

/** @param {Request} request */
async function answer(request) {
  if (request.mode === "navigate") {
    const limit = new AbortController();
    setTimeout(() => limit.abort(), patienceMs);
    await replaceFiles(limit.signal).catch(() => {});
  }
  return await caches.match(request, { cacheName, ignoreSearch: true, ignoreVary: true })
    ?? fetch(request);
}

/** @param {Request} request */
async function answerDecoder(request) {
  const stored = await caches.match(decoder, { ignoreVary: true });
  if (!stored) return fetch(request);
  const late = new Promise((resolve) => setTimeout(resolve, patienceMs));
  const fresh = await Promise.race([fetch(request).catch(() => {}), late]);
  return fresh?.ok ? fresh : stored;
}

worker.oninstall = (/** @type {WorkerEvent} */ event) =>
  event.waitUntil(replaceFiles().then(() => worker.skipWaiting()));
worker.onfetch = (/** @type {WorkerEvent} */ event) => {
  const path = new URL(event.request.url).pathname;
  if (files.includes(path)) event.respondWith(answer(event.request));
  else if (path === decoder) event.respondWith(answerDecoder(event.request));
};
