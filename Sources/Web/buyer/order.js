// An order's page, with one ticket for each seat. The address is all that a buyer needs, in any
// browser. If seats were exchanged, the old order's address shows the new ones.
import { emailAddress } from "../common/address.js";
import { call, fetchAnywhere, pause } from "../common/api.js";
import { announce, fill, make } from "../common/dom.js";
import { groupBy } from "../common/grouping.js";
import { sendsMail } from "../common/settings.js";
import { serverTime } from "./clock.js";
import { purchases, ticketShown } from "./memory.js";
import { showNews } from "./news.js";
import { copyAfterMs, copyOf, dropCopy, keepCopy } from "./offline.js";
import { ask, despiteLimits, noteOutcome } from "./purchase.js";
import { shopOf, showShop } from "./shop.js";
import { ticketsOf } from "./ticket.js";
import { unpaidBaskets } from "./unpaid.js";
import { alone, deadline, money, words } from "./words.js";

/** The page follows this many exchanges at once, and then offers a link to go on. */
const exchangesMax = 20;
/** Most refunds take a moment, so the page looks again this often. */
const refundLooksMax = 5;
/** For this long after a payment, the page thanks the buyer. */
const thanksMs = 1_800_000;

export async function show(main, id, signal) {
  let shown, tellNews, refundLooks = 0;
  const unpaid = unpaidBaskets(signal, ({ pendingOrder }) => pendingOrder === id).element;
  async function update() {
    const view = await despiteLimits(() => load(id, signal), signal);
    const { orders, parts, shop } = view;
    noteOutcome(orders[0]);
    ticketShown();
    const shows = parts.map(({ event, place, isPast }) => [event, place.name, isPast]);
    const state = JSON.stringify([orders, shop, shows]);
    if (state !== shown) draw(main, view, unpaid);
    shown = state;
    const bought = parts.find((part) => part.order === orders[0] && admits(part))?.event;
    if (bought) (tellNews ??= showNews(bought.event_id, signal))(bought, false);
    keepCopy(id, view);
    const isRefunding = openRefunds(orders).some((one) => one.waits_for === "provider");
    refundLooks = isRefunding ? refundLooks + 1 : 0;
    if (isRefunding && refundLooks <= refundLooksMax) setTimeout(refresh, 2_000);
    return orders[0];
  }
  async function showCopy() {
    const copy = await copyOf(id);
    if (!copy || shown || signal.aborted) return;
    shown = "copy";
    draw(main, copy, unpaid);
  }
  // A phone keeps this page for weeks, in which seats can be refunded. If there is no network at
  // the door, the tickets stay as they are.
  const refresh = () => document.hidden || update().catch(() => {});
  document.addEventListener("visibilitychange", refresh, { signal });
  addEventListener("online", refresh, { signal });
  const timer = setTimeout(showCopy, navigator.onLine ? copyAfterMs : 0);
  try {
    for (let order = await update(); order.status === "pending"; order = await update()) {
      // A reservation may stay unpaid for weeks.
      await pause(order.payment?.reservation ? 30_000 : 2_000);
    }
  } catch (error) {
    clearTimeout(timer);
    const isGone = error.status === 404 || error.status === 410;
    await (isGone ? dropCopy(id) : showCopy());
    if (isGone || shown !== "copy") throw error;
  }
}

/** Each part is an order that still has seats, with its event and venue. */
async function load(id, signal) {
  const read = async (path) => (await call("GET", path, { signal })).body;
  const orders = await withSuccessors((await ask("GET", `/orders/${id}`, { signal })).body, read);
  const withSeats = orders.filter((order) => order.reason !== "exchanged");
  const shopLoading = shopOf(orders[0].event_id);
  const parts = await Promise.all(withSeats.map(async (order) => {
    const event = await read(`/events/${order.event_id}`);
    const [place, isPast] =
      await Promise.all([read(`/venues/${event.venue_id}`), isArchived(event, signal)]);
    return { order, event, place, isPast };
  }));
  const shop = await shopLoading;
  signal.throwIfAborted();
  return { orders, parts, shop };
}

/** The door rejects the codes of an archived event. Only its map tells buyers that it is one. */
async function isArchived(event, signal) {
  if (Date.parse(event.ends_at ?? event.starts_at) > serverTime()) return false;
  return fetchAnywhere(`/events/${event.event_id}/seatmap`, { method: "HEAD", signal })
    .then(({ status }) => status === 410, () => false);
}

/** The order, then the one that has replaced its seats, and so on. */
export async function withSuccessors(order, read) {
  const orders = [order];
  while (orders.at(-1).moved_to && orders.length <= exchangesMax) {
    try {
      orders.push(await read(`/orders/${orders.at(-1).moved_to}`));
    } catch (error) {
      // The new seats were for a show that is long over.
      if (error.status === 404 || error.status === 410) break;
      throw error;
    }
  }
  return orders;
}

/** The API doesn't tell buyers about a new order that belongs to somebody else. */
function exchangeNote([first], hasSeats) {
  const isWhole = first.reason === "exchanged";
  if (!isWhole && !first.moved_to) return undefined;
  const text = !hasSeats ? words.exchangedAway : isWhole ? words.exchanged : words.partlyExchanged;
  return make("p.note", { role: "status" }, text);
}

const openRefunds = (orders) => orders.flatMap((order) => order.open_refunds ?? []);

/**
 * An order's `refunded` includes money that the buyer doesn't have yet. After a reissue, it counts
 * in the new order's seats, but may still be owed by the old order, which the buyer can't read.
 */
function returned({ refunded, refund_owed: owed = refunded, exchange, seats }) {
  const reissued = exchange?.reissued && seats || [];
  return Math.max(0, reissued.reduce((rest, seat) => rest - (seat.refunded ?? 0), refunded - owed));
}

/** What is owed to the order's present holder, why it waits, and who has to act. */
function owedNotes(orders) {
  const own = openRefunds(orders).filter((one) => !one.former_holder);
  return Array.from(groupBy(own, (one) => one.waits_for), ([wait, some]) =>
    make("p.note", { role: "status" },
      words.owed(money(some.reduce((sum, one) => sum + one.amount, 0), orders[0].currency)), " ",
      words.owedBecause[wait]));
}

/**
 * Thanks a buyer who has just paid, and says where mail goes. The page can't see a delivery, so it
 * never says that mail has arrived.
 * @param {import("./offline.js").Order} order @param {string | undefined} address
 */
function thanks(order, address) {
  const paidAt = purchases().find((one) => one.order === order.order_id)?.paidAt ?? 0;
  if (Date.now() - paidAt > thanksMs) {
    return address && make("p.thanks", {}, words.mailGoesTo(alone(address)));
  }
  return make("p.thanks", { role: "status" },
    make("strong", {}, order.amount > 0 ? words.thanksPaid : words.thanksBooked), " ",
    order.number && `${words.numberIs(order.number)} `, address && words.sendingTo(alone(address)));
}

function draw(main, { orders, parts, shop, savedAt }, unpaid) {
  const valid = parts.find(admits)?.order, email = valid?.holder?.email;
  const address = sendsMail && email && emailAddress(email) ? email : undefined;
  // A saved copy has no address.
  const isMailed = savedAt ? sendsMail : Boolean(address);
  const count = parts.filter(admits).reduce((sum, { order }) => sum + order.seat_ids.length, 0);
  const next = orders.length > exchangesMax && orders.at(-1).moved_to;
  document.title = parts[0]?.event.name ?? words.title;
  fill(main, make("div.order", {},
    make("h1", {}, count > 0 ? words.yourTickets(count) : words.order),
    savedAt && make("p.note", { role: "status" }, words.savedCopy(deadline(savedAt))),
    valid && thanks(valid, address), unpaid,
    exchangeNote(orders, parts.length > 0 || Boolean(next)),
    owedNotes(orders),
    // Without mail, saving the link matters most.
    count > 0 && !isMailed && keepsake(words.keepLink),
    // At the door, the first code must be one that admits.
    [...parts.filter(admits), ...parts.filter((part) => !admits(part))]
      .map((part) => section({ ...part, shop })),
    count > 0 && isMailed && keepsake(words.guardLink),
    Boolean(next) && make("a", { href: `#order/${next}` }, words.toNewSeats)));
  showShop(shop);
}

/** A cancelled event's orders stay confirmed until it is their turn to be refunded. */
const admits = ({ order, event, isPast }) =>
  order.status === "confirmed" && event.status !== "cancelled" && !isPast;

function section(part) {
  const { order } = part;
  const isPaid = order.status === "confirmed";
  // A reissued order can't tell whether its refunds were the former holder's, or have arrived.
  const hasRefund = returned(order) > 0 && !order.exchange?.reissued;
  const [note, stamp] = !admits(part) ? whyInvalid(part)
    : [hasRefund && words.stillValid(money(returned(order), order.currency))];
  const sum = (label, amount) => make("p.total", {}, make("span", {}, label),
    make("strong", {}, money(amount, order.currency)));
  return make("section", {},
    note && make("p.note", { role: "status" }, note),
    ticketsOf(part, stamp),
    make("div.receipt", {},
      // After an exchange, the refund can include money for seats that the amount leaves out.
      order.amount > 0 && (isPaid || order.refunded <= order.amount)
        && sum(isPaid ? words.paid : words.total, order.amount),
      returned(order) > 0 && !isPaid && sum(words.refunded, returned(order)),
      make("p.number", {}, `${words.order} `, make("code", {}, order.number ?? order.order_id))));
}

/** A sentence about the order, and the word that its tickets have in place of a code. */
function whyInvalid({ order, event }) {
  if (order.status === "pending") {
    const note = !order.payment?.reservation ? words.orderPending
      : event.status === "cancelled" ? words.cancelled : words.payAtBoxOffice;
    return [note, words.stamps.pending];
  }
  if (order.status === "failed") {
    const note = event.status === "cancelled" ? words.cancelled : words.orderFailed;
    return [note, words.stamps.unpaid];
  }
  const isRefunded = order.status === "cancelled" && returned(order) > 0 && order.refund_owed === 0;
  const stamp = isRefunded ? words.refunded : words.stamps.cancelled;
  const isForfeit = order.status === "cancelled" && order.amount > 0 && order.refunded === 0;
  if (event.status === "cancelled" && !isForfeit) return [words.cancelled, stamp];
  if (order.status === "confirmed") return [words.past, words.stamps.past];
  return [order.moved_to ? words.restCancelled : words.orderCancelled, stamp];
}

/** The ways to take the tickets out of this browser. */
function keepsake(/** @type {string} */ advice) {
  const url = `${location.origin}${location.pathname}${location.hash}`;
  const link = make("input", { readOnly: true, value: url, "aria-label": words.link });
  link.onfocus = () => link.select();
  const button = (label, onclick) => make("button.quiet", { type: "button", onclick }, label);
  const copy = button(words.copyLink, async () => {
    link.select();
    // Without HTTPS there is only the older way. If both fail, the link is at least selected.
    const isCopied = await navigator.clipboard?.writeText(url).then(() => true, () => false)
      || document.execCommand("copy");
    if (!isCopied) return;
    copy.textContent = words.linkCopied;
    copy.focus();
    announce(words.linkCopied);
  });
  const title = document.title;
  const mail = `mailto:?subject=${encodeURIComponent(title)}&body=${encodeURIComponent(url)}`;
  // The browser reports it as an error if the buyer closes the list of apps.
  const share = () => navigator.share({ title, url }).catch(() => {});
  return make("div.keepsake", {},
    make("p", {}, make("strong", {}, words.linkIsTicket), " ", advice), link,
    make("div.more", {}, copy,
      navigator.share ? button(words.share, share) : make("a.quiet", { href: mail }, words.mail),
      button(words.print, () => print())));
}
