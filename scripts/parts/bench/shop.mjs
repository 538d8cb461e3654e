// The shop in TypeScript for `scripts/bench clients`: node shop.mjs CLIENT URL KEY_FILE EVENT COUNT
// CLIENT is the compiled holdfast.ts.
/* global globalThis */

// The linters have no types for Node.js.
const node = /** @type {{process: {argv: string[]}}} */ (/** @type {unknown} */ (globalThis));
const [client, url, keyFile, event, count] = node.process.argv.slice(2);
const buyersAtOnce = 8;

async function main() {
  /** @type {[typeof import("../../../Sources/Clients/typescript/holdfast.js"), Files]} */
  const [{ Client }, files] = await Promise.all([load(client), load("node:fs")]);
  const apiKey = files.readFileSync(keyFile, "utf8").trim();
  let left = Number(count);
  await Promise.all(Array.from({ length: buyersAtOnce }, async () => {
    while (left-- > 0) {
      const [shop, key] = [new Client([url], { apiKey }), crypto.randomUUID()];
      const hold = await shop.hold(event, key, { user_id: key, pick: { quantity: 2 } });
      const pending = await shop.buy(hold.hold_id, key, { paying: {} });
      const order = await shop.reportPayment(String(pending.payment_id), "succeeded");
      if (order.status !== "confirmed") throw new Error(`an order is ${order.status}`);
    }
  }));
}

/** @typedef {{readFileSync(path: string, encoding: string): string}} Files */

/** @param {string} module */
function load(module) {
  return import(module);
}

main();
