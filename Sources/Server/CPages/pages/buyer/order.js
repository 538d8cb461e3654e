// The order, which is the ticket: what the buyer shows at the door. If seats were exchanged, the
// old order's address shows the new ones.
import { call, pause } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { ticketShown } from "./memory.js";
import { Venue } from "./venue.js";
import { money, showTime, words } from "./words.js";

/** The page follows this many exchanges at once, and then offers a link to go on. */
const exchangesMax = 20;

export async function show(main, id, signal) {
  const read = async (path) => (await call("GET", path, { signal })).body;
  const orders = await withSuccessors(await read(`/orders/${id}`), read);
  ticketShown();
  const withSeats = orders.filter((order) => order.reason !== "exchanged");
  const tickets = await Promise.all(withSeats.map((order) => ticket(order, read)));
  if (signal.aborted) return;
  document.title = tickets[0]?.querySelector("h1").textContent ?? words.title;
  const next = orders.length > exchangesMax && orders.at(-1).moved_to;
  fill(main, tickets.length === 0 && make("h1.exchange", {}, words.order),
    exchangeNote(orders, tickets.length > 0 || Boolean(next)), tickets,
    make("div.more", {}, Boolean(next) && make("a", { href: `#order/${next}` }, words.toNewSeats),
      tickets.length > 0
        && make("button.quiet", { type: "button", onclick: () => print() }, words.print)));
  if (orders[0].status === "pending") {
    await pause(2_000);
    if (!signal.aborted) await show(main, id, signal);
  }
}

/** The order, then the one that has replaced its seats, and so on. */
async function withSuccessors(order, read) {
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
  return make("p.note.exchange", { role: "status" }, text);
}

async function ticket(order, read) {
  const event = await read(`/events/${order.event_id}`);
  const place = await read(`/venues/${event.venue_id}`);
  const isPaid = order.status === "confirmed";
  const state = {
    pending: words.orderPending, failed: words.orderFailed,
    cancelled: order.moved_to ? words.restCancelled : words.orderCancelled,
  }[order.status];
  return make("article.ticket", {},
    make("p.kind", {}, isPaid ? words.ticket : words.order),
    make("h1", {}, event.name),
    make("p", {}, showTime(event), make("br"), place.name),
    order.holder?.name && make("p.name", {}, make("bdi", {}, order.holder.name)),
    state && make("p.note", { role: "status" }, state),
    seats(order, event, new Venue(place.sections, event)),
    make("p.total", {}, make("span", {}, isPaid ? words.paid : words.total),
      make("strong", {}, money(order.amount, order.currency))),
    make("p.number", {}, `${words.order} `, make("code", {}, order.order_id)),
    isPaid && make("p.hint", {}, words.atTheDoor));
}

function seats(order, event, venue) {
  return make("ul.seats", {}, venue.numbers(order.seat_ids).map((seat) => {
    const { amount = null, ticket_type: id } =
      order.seats?.find((one) => one.seat_id === venue.id(seat)) ?? {};
    // An organizer may have removed the type since.
    const type = event.ticket_types?.find((one) => one.id === id)?.name ?? id;
    return make("li", {},
      make("span", {}, make("strong", {}, venue.name(seat)),
        Boolean(type) && make("bdi.type", {}, type)),
      amount !== null && make("span.price", {}, money(amount, order.currency)));
  }));
}
