// Refunds that haven't reached their buyers: why they wait, and who has to act.
import { money } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { total } from "./amounts.js";
import {
  button, card, counted, entry, hint, Mistake, question, select, toast,
} from "./controls.js";
import { wayOf, ways } from "./ledger.js";
import { ask, isCashier, isRefusal, read, readAll, refresh } from "./session.js";

/** @typedef {import("./types.js").OwedRefund} OwedRefund */

/** A cancelled show can owe thousands. */
const shownMax = 200;

const reasons = {
  provider: "The payment provider is working on it. You needn’t do anything.",
  balance: "Your balance at the payment provider is too low. Top it up, and this goes by itself.",
  dispute: "The buyer has disputed the payment. Don’t pay anything until their bank has decided.",
  review: "The payment provider can’t refund this. Look the payment up there, and pay only if the "
    + "buyer hasn’t got the money.",
  payout: "The payment provider couldn’t refund this.",
};

/** @param {Pick<OwedRefund, "holder"> | undefined} order */
export const buyerOf = (order) => order?.holder?.name || order?.holder?.email || "No name";

/** @param {string} event @param {AbortSignal} signal @returns {Promise<OwedRefund[]>} */
export const owedAt = async (event, signal) =>
  (await readAll(inGroupOf(event, "/ledger/owed"), signal)).filter((one) => one.event_id === event);

/** @param {OwedRefund} refund */
const isOurs = ({ waits_for: wait }) => wait === "payout" || wait === "review";

/** @param {OwedRefund} refund */
const line = (refund) => make("li", {}, make("div", {},
  make("div.about", {}, make("a", { href: `#order/${refund.order_id}` }, buyerOf(refund)),
    hint(refund.provider === "external" ? `Paid by: ${wayOf(refund)}.`
      : reasons[refund.waits_for])),
  make("strong", {}, money(refund.amount, refund.currency)),
  isOurs(refund)
    && button(isCashier() ? "Pay out" : "Mark as paid out", () => confirmPayout(refund))));

/** @param {string} heading @param {OwedRefund[]} refunds */
const list = (heading, refunds) => refunds.length > 0 && card(heading,
  make("ul.lines", {}, refunds.slice(0, shownMax).map(line)),
  Array.from(Map.groupBy(refunds.slice(shownMax), ({ currency }) => currency), ([currency, rest]) =>
    hint(`${counted(rest.length, "more refund")}: ${money(total(rest), currency)}`)));

/** @param {OwedRefund[]} refunds */
export const openRefunds = (refunds) => [
  list("Refunds for you to pay out", refunds.filter(isOurs)),
  list("Refunds that are waiting", refunds.filter((one) => !isOurs(one))),
];

/**
 * Cashiers record a payout before they make it, because they may be refused.
 * @param {OwedRefund} refund
 */
function confirmPayout({ refund_id: id, order_id: order, amount, currency, method }) {
  const way = select([...ways], method && ways.has(method) ? method : "transfer");
  const sum = money(amount, currency);
  const [heading, label, news] = isCashier()
    ? [`Record ${sum} before you pay it out`, "Record the payout", `Now pay back ${sum}.`]
    : [`Have you paid out ${sum}?`, "Yes, it’s paid out", "The refund is marked as paid out."];
  question(heading,
    [entry("Paid out by", way, "It counts in today’s takings.")], {
      label,
      async work() {
        // The API accepts the same report twice.
        /** @type {import("./types.js").Order | undefined} */
        const now = isCashier() ? await read(`/orders/${order}`) : undefined;
        if (now && !now.open_refunds?.some((one) => one.refund_id === id)) {
          throw new Mistake("This payout is already recorded. Don’t pay it twice.");
        }
        const body = { reference: `box office: ${way.value}` };
        await ask("POST", `/payments/${id}/refunded`, { body }).catch((error) => {
          throw isRefusal(error, "forbidden")
            ? new Mistake("Pay nothing. You didn’t take this money, so ask a manager.") : error;
        });
        toast(news);
        refresh();
      },
    });
}
