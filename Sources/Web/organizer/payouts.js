// Refunds that no payment provider can make, so the theatre has to pay them out itself.
import { money } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { button, card, entry, hint, question, select, toast } from "./controls.js";
import { isOwed, payoutPrefix, ways } from "./ledger.js";
import { ask, refresh } from "./session.js";

/**
 * @typedef {import("./types.js").Transfer} Transfer
 * @typedef {import("./types.js").Order} Order
 */

/** @param {Order | undefined} order */
export const buyerOf = (order) => order?.holder?.name || order?.holder?.email || "No name";

/**
 * A card that lists what is still owed, or false if nothing is.
 * @param {Transfer[]} refunds @param {string} currency
 * @param {Map<string, Order>} orders by id
 */
export function payouts(refunds, currency, orders) {
  const owed = refunds.filter(isOwed);
  return owed.length > 0 && card("Refunds for you to pay out",
    make("ul.lines", {}, owed.map((refund) => make("li", {}, make("div", {},
      make("div.about", {},
        make("a", { href: `#order/${refund.order_id}` }, buyerOf(orders.get(refund.order_id))),
        hint(refund.status === "failed" ? "The payment provider couldn’t refund this."
          : "You took this money yourself.")),
      make("strong", {}, money(refund.amount, currency)),
      button("Mark as paid out",
        () => confirmPayout(refund, currency, orders.get(refund.order_id))))))));
}

/** @param {Transfer} refund @param {string} currency @param {Order | undefined} order */
function confirmPayout(refund, currency, order) {
  const paid = refund.provider === "external" ? order?.payment?.method ?? "" : "";
  const way = select([...ways], ways.has(paid) ? paid : "transfer");
  question(`Have you paid out ${money(refund.amount, currency)}?`,
    [entry("Paid out by", way, "It counts in today’s takings.")], {
      label: "Yes, it’s paid out",
      async work() {
        await ask("POST", `/payments/${refund.refund_id}/refunded`,
          { body: { reference: payoutPrefix + way.value } });
        toast("The refund is marked as paid out.");
        refresh();
      },
    });
}
