// Refunds that haven't reached their buyers: why they wait, and who has to act.
import { money } from "../buyer/words.js";
import { newKey } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { total } from "./amounts.js";
import { isFinal } from "./booking.js";
import {
  button, card, counted, entry, explain, hint, input, Mistake, note, question, select, title,
} from "./controls.js";
import { sameMoney, wayOf, ways } from "./ledger.js";
import {
  ask, eachOf, isCashier, isRefusal, keep, kept, read, readAll, readMerged,
} from "./session.js";
import { tell } from "./unfinished.js";
import { readOrder } from "./used.js";
import { nameAndDate } from "./zones.js";

/**
 * @typedef {import("./types.js").OwedRefund} OwedRefund
 * @typedef {import("./types.js").Order} Order
 * @typedef {Record<"id" | "order" | "reference" | "method" | "what" | "wait", string>
 *   & {amount: number}} Payout `what` has the amount and the creditor, in words
 */

/** A cancelled show can owe thousands. */
const shownMax = 200;

/** The choice for a payout without a `method`, which then gets the payment's. */
const atProvider = "at the provider";

const reasons = {
  provider: "The payment provider is working on it. You needn’t do anything.",
  balance: "Your balance at the payment provider is too low. Top it up, and this goes by itself.",
  dispute: "The buyer has disputed the payment. Don’t pay anything until their bank has decided.",
  review: "The payment provider can’t refund this. Look the payment up there, and pay only if the "
    + "buyer hasn’t got the money.",
  payout: "The payment provider couldn’t refund this.",
};

/** @typedef {Partial<Pick<OwedRefund, "holder" | "user_id">>} Buyer */

/**
 * The id by which a shop knows its customer. Those of the till and of open sales are random.
 * @param {Buyer} order
 */
export const customerOf = ({ user_id: id = "" }) => (/^(box-office-|hfu_)/.test(id) ? "" : id);

/** @param {Buyer} [order] */
export const buyerOf = (order) => order?.holder?.name || order?.holder?.email
  || (order && customerOf(order) ? `Customer ${customerOf(order)}` : "No name");

/** @param {number} countMax @returns {Record<string, string>} */
const pageFor = (countMax) => (countMax === Infinity ? {} : { limit: String(countMax) });

/** @param {string} event @param {AbortSignal} signal @returns {Promise<OwedRefund[]>} */
export const owedAt = (event, signal, countMax = Infinity) => readAll(
  inGroupOf(event, "/ledger/owed"), signal, { event_id: event, ...pageFor(countMax) }, countMax);

/** @param {AbortSignal} signal @returns {Promise<OwedRefund[]>} */
export const owedAnywhere = (signal, countMax = Infinity) =>
  readMerged("/ledger/owed", signal, pageFor(countMax), countMax);

/** @param {OwedRefund} refund */
const isOurs = ({ waits_for: wait }) => wait === "payout" || wait === "review";

/** @param {OwedRefund} refund */
const creditorOf = (refund) =>
  (refund.former_holder && !refund.holder ? "The former holder" : buyerOf(refund));

/** @param {OwedRefund} refund */
function reasonOf({ waits_for: wait, provider, payout_reference: pending, row }) {
  if (pending) return `The payout “${pending}” is pending, so don’t pay this in another way.`;
  if (wait === "review" && row?.status === "failed") {
    return `The payout ${row.reference ? `“${row.reference}” ` : ""}has failed. Look the charge `
      + "up before you pay, because somebody may have refunded it at the provider.";
  }
  if (provider !== "external" || wait === "dispute") return reasons[wait];
  if (wait !== "review") return "";
  return row
    ? "The same payment may have been recorded twice. Pay only if the buyer has paid twice. "
      + "Otherwise press “Pay out”, and choose “It was the same money”."
    : "A payout has failed, or the same payment may have been recorded twice. "
      + `${isCashier() ? "Ask a manager" : "Open the order"} to find out before you pay.`;
}

/** @param {OwedRefund} refund @param {boolean} isPayable */
const line = (refund, isPayable) => make("li", {}, make("div", {},
  make("div.about", {}, make("a", { href: `#order/${refund.order_id}` }, creditorOf(refund)),
    hint([
      refund.order_number && `Order ${refund.order_number}.`,
      refund.provider === "external" && `Paid by: ${wayOf(refund)}.`, reasonOf(refund),
      refund.former_holder && "The order has changed hands, but this money hasn’t.",
      refund.paid_by && `The money came from ${customerOf({ user_id: refund.paid_by })
        || "an earlier holder"}.`,
    ].filter(Boolean).join(" "))),
  make("strong", {}, money(refund.amount, refund.currency)),
  isPayable && button("Pay out", () => askToPay(refund)),
  refund.payout_reference && !isCashier()
    && failButton(refund.refund_id, refund.payout_reference, refund.order_id)));

/**
 * The payouts that count as paid. A bank may still send their money back.
 * @param {import("./types.js").MoneyRow[]} rows
 */
export function recordedPayouts(rows) {
  const lines = rows.flatMap(({ refund_id: id, movements }) => {
    const last = movements?.at(-1);
    if (!id || last?.type !== "payout") return [];
    return make("li", {}, make("div", {},
      make("div.about", {}, wayOf(last), hint(last.reference ?? "")),
      make("strong", {}, money(-last.amount, last.currency)),
      failButton(id, last.reference ?? "")));
  });
  return lines.length > 0 && card("Payouts", make("ul.lines", {}, lines));
}

/**
 * @param {string} id the refund's @param {string} reference the payout's
 * @param {string} [pendingIn] the order's id, if the payout was shown as pending
 */
function failButton(id, reference, pendingIn) {
  /** @param {import("./types.js").OpenRefund} one */
  const isPending = (one) => one.refund_id === id && one.payout_reference === reference;
  async function work() {
    // The report would also reopen a payout that has succeeded since the list was read.
    if (pendingIn && !(await readOrder(pendingIn)).open_refunds?.some(isPending)) {
      return tell("Nothing was changed, because this payout is no longer pending.");
    }
    await ask("POST", `/payments/${id}/payout`, { body: { status: "failed", reference } });
    return tell("The payout is marked as failed.");
  }
  return button("Mark as failed", () => question("Has this payout failed?", [
    hint(reference),
    make("p", {}, "The refund can then be paid out again. This doesn’t stop the money, so first "
      + "check with your provider or bank that it can’t reach the buyer."),
  ], { label: "It has failed", kind: ".danger", work }));
}

/** @param {string} heading @param {OwedRefund[]} refunds */
const list = (heading, refunds, arePayable = false) => refunds.length > 0 && card(heading,
  make("ul.lines", {}, refunds.slice(0, shownMax).map((one) => line(one, arePayable))),
  Array.from(Map.groupBy(refunds.slice(shownMax), ({ currency }) => currency), ([currency, rest]) =>
    hint(`${counted(rest.length, "more refund")}: ${money(total(rest), currency)}`)));

/** @param {OwedRefund[]} refunds @param {(refund: OwedRefund) => boolean} mayPay */
const openRefunds = (refunds, mayPay = () => true) => [
  list("Refunds for you to pay out", refunds.filter((one) => isOurs(one) && mayPay(one)), true),
  list("Refunds for a manager to pay out", refunds.filter((one) => isOurs(one) && !mayPay(one))),
  list("Refunds that are waiting", refunds.filter((one) => !isOurs(one))),
];

/**
 * A list that begins with the first refunds, because a cancelled stadium owes 20 MB of them. It is
 * hidden if nothing is owed. Once the user has asked for all, `update` leaves it alone.
 * @param {(countMax: number) => Promise<OwedRefund[]>} readOwed
 */
export function owedList(readOwed) {
  const element = make("div.stack", { hidden: true });
  let shown = "", isWhole = false;
  /** @param {number} countMax */
  async function draw(countMax) {
    const owed = await readOwed(countMax), text = JSON.stringify([owed, countMax]);
    if (text === shown || isWhole) return;
    [shown, isWhole] = [text, countMax === Infinity];
    element.hidden = owed.length === 0;
    fill(element, owed.length >= countMax && make("div.actions", {},
      hint("These are only the first refunds. Later ones may be for you to pay out."),
      button("Read all refunds", () => draw(Infinity))), openRefunds(owed));
  }
  return { element, update: async () => (isWhole ? undefined : draw(shownMax)) };
}

/**
 * An order's refunds. A cashier's list of what is owed has exactly those that they may pay out.
 * @param {OwedRefund[]} refunds @param {AbortSignal} signal
 */
export async function refundsOfOrder(refunds, signal) {
  if (!isCashier() || !refunds.some(isOurs)) return openRefunds(refunds);
  const ids = [...new Set(refunds.filter(isOurs).map((one) => one.order_id))];
  const own = (await eachOf(ids,
    (id) => readAll(inGroupOf(id, "/ledger/owed"), signal, { order_id: id }))).flat();
  return openRefunds(refunds, ({ refund_id: id }) => own.some((one) => one.refund_id === id));
}

/**
 * What a cashier may pay out, by show.
 * @type {import("./app.js").View}
 */
export async function showRefunds(main, _, signal) {
  const owed = (await owedAnywhere(signal)).filter(isOurs);
  const shows = await eachOf([...new Set(owed.map((one) => one.event_id))],
    (id) => read(`/events/${id}`, signal));
  const text = input({ type: "search" }), lists = make("div.stack");
  function draw() {
    const words = text.value.toLowerCase().split(" ");
    const found = owed.filter((one) => words.every((word) =>
      [one.holder?.name, one.holder?.email, one.order_number].join().toLowerCase().includes(word)));
    fill(lists, found.length === 0 && hint("You have no such refund to pay out."),
      shows.map((show) =>
        list(nameAndDate(show), found.filter((one) => one.event_id === show.event_id), true)));
  }
  text.oninput = draw;
  draw();
  fill(main, title("Refunds"),
    hint("You can pay out any till’s cash, and the refunds of your own sales."),
    make("div.inline", {}, entry("Name, email or order number", text)), lists);
}

const toldPlace = "holdfast-told-payouts", toldMax = 1_000;

/**
 * The references of the payouts whose outcome was told. A first try may end after a second one, and
 * a duplicated tab has the same unfinished payouts, so all tabs share this list.
 * @returns {string[]}
 */
const told = () => JSON.parse(localStorage.getItem(toldPlace) ?? "[]");

/** @param {Payout} payout */
const isTold = ({ reference }) => told().includes(reference);

/** @returns {Payout[]} those whose outcome is unknown */
const unanswered = () =>
  (kept("payouts") ?? []).filter((/** @type {Payout} */ one) => !isTold(one));

/** @param {Payout} payout */
const besides = ({ reference }) => unanswered().filter((one) => one.reference !== reference);

/**
 * Whether somebody has recorded a payout of the refund, or else whether it is owed as before.
 * @param {Payout} payout
 */
async function stateOf({ id, order, amount, wait }) {
  /** @type {{refunds?: {refund_id: string, movements: {type: string}[]}[]} & Order} */
  const now = await readOrder(order);
  const open = now.open_refunds?.find((one) => one.refund_id === id);
  if (open) return open.amount === amount && open.waits_for === wait ? "owed" : "changed";
  const movements = now.refunds?.find((one) => one.refund_id === id)?.movements;
  return movements?.some(({ type }) => type === "payout") ? "recorded" : "changed";
}

const changedNews = "Pay nothing. This refund was paid out or has changed in the meantime.";

/**
 * The reference tells a repetition from another till's payout, so it stays until there is an
 * answer.
 * @param {Payout} payout
 */
async function record(payout) {
  const { id, reference, what, amount } = payout;
  const method = payout.method === atProvider ? undefined : payout.method;
  const isToPay = method !== undefined && method !== sameMoney;
  const way = ways.get(payout.method) ?? method;
  let news = isToPay ? `Recorded. Now pay ${what} (${way}).` : "Recorded. Pay nothing.";
  keep("payouts", [...besides(payout), payout]);
  try {
    const body = { reference, method, expected_amount: amount };
    await ask("POST", `/payments/${id}/refunded`, { body });
  } catch (error) {
    if (!isFinal(error)) throw error;
    news = isRefusal(error, "amount_changed") ? changedNews : `Pay nothing. ${explain(error)}`;
  }
  if (isTold(payout)) return;
  localStorage.setItem(toldPlace, JSON.stringify([...told(), reference].slice(-toldMax)));
  keep("payouts", besides(payout));
  tell(news);
}

/**
 * A payout that was recorded can't be taken back. Repeating it then only tells whose it was.
 * @param {Payout} payout @param {boolean} isWanted false to discard it
 */
async function resume(payout, isWanted) {
  if (isTold(payout)) return tell("Pay nothing. This payout was finished in another tab.");
  const state = await stateOf(payout);
  if (state === "recorded" || state === "owed" && isWanted) return record(payout);
  keep("payouts", besides(payout));
  return tell(state === "owed"
    ? "Nothing was recorded, so pay nothing. The refund is still owed." : changedNews);
}

/** A refund that was recorded is in no list any more, although its creditor has no money yet. */
export const unfinishedPayouts = () => unanswered().map((payout) => card("Unfinished payout",
  note(`Holdfast didn’t answer, so don’t pay ${payout.what} yet.`),
  make("div.actions", {}, button("Try again", () => resume(payout, true), ".primary"),
    button("Discard", () => resume(payout, false)))));

/**
 * The ways to pay a refund, and the reasons to settle it without paying.
 * @param {OwedRefund} refund
 */
function waysToSettle({ method, provider, waits_for: wait, row }) {
  const choices = new Map(ways);
  if (method !== "cash") choices.set(atProvider, "Already refunded at the provider");
  if (provider === "external" && wait === "review" && row?.reason === "second_payment") {
    choices.set(sameMoney, "It was the same money");
  }
  return [...choices];
}

/**
 * A payout is recorded before it is made, because another till may have been faster.
 * @param {OwedRefund} refund
 */
function askToPay(refund) {
  const { refund_id: id, order_id: order, amount, currency, method } = refund;
  const way = select(waysToSettle(refund), method && ways.has(method) ? method : "transfer");
  const name = refund.holder?.name || refund.holder?.email;
  const what = `${money(amount, currency)} to ${
    name || (refund.former_holder ? "the former holder" : "the buyer")}`;
  async function work() {
    const earlier = unanswered().find((one) => one.id === id);
    if (earlier) return resume(earlier, true);
    const reference = `payout ${newKey().slice(0, 13)}`;
    const { waits_for: wait } = refund;
    const payout = { id, order, reference, method: way.value, what, amount, wait };
    // The node checks the amount, but not whether the refund still waits for the same thing.
    if (await stateOf(payout) !== "owed") throw new Mistake(changedNews);
    return record(payout);
  }
  question(`Pay ${what}?`, [
    refund.waits_for === "review" && note(reasonOf(refund)),
    make("p", {}, "Record the payout first, and pay only when this page says so."),
    entry("Paid out by", way, "It counts in today’s takings."),
  ], { label: "Record the payout", needsPress: true, work });
}
