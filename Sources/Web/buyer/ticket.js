// The ticket for one seat: what the guest shows at the door, on a phone or on paper.
import { make } from "../common/dom.js";
import { fitsQR, qrImage } from "./qr.js";
import { Venue } from "./venue.js";
import { priceText, showTime, words } from "./words.js";

/**
 * @typedef {object} Order as the API has it
 * @property {string} order_id
 * @property {string} currency
 * @property {string[]} seat_ids
 * @property {{seat_id: string, amount: number | null, ticket_type: string | null}[]} [seats]
 * @property {{seat_id: string, code: string}[]} tickets
 * @property {{name?: string} | null} [holder]
 *
 * @typedef {Parameters<typeof showTime>[0] & {
 *   name: string, venue_address?: string | null,
 *   ticket_types?: {id: string, name: string}[]}} Show
 */

/**
 * @param {{order: Order, event: Show,
 *   place: {name: string, sections: object[]},
 *   shop?: import("./shop.js").Shop}} part
 * @param {string} [stamp] says why these tickets don't admit, and takes the place of their codes
 */
export function ticketsOf({ order, event, place, shop }, stamp) {
  const venue = new Venue(place.sections, event);
  return venue.numbers(order.seat_ids).map((/** @type {number} */ seat) => {
    const isThisSeat = (/** @type {{seat_id: string}} */ one) => one.seat_id === venue.id(seat);
    const { amount, ticket_type: typeID } = order.seats?.find(isThisSeat) ?? {};
    // An organizer may have removed the type since.
    const type = event.ticket_types
      ?.find((/** @type {{id: string}} */ one) => one.id === typeID)?.name ?? typeID;
    return make("article.ticket", {},
      make("div.facts", {},
        Boolean(shop?.name) && make("p.seller", {}, shop?.name),
        make("h2", {}, event.name),
        make("p.when", {}, showTime(event), make("br"),
          [place.name, event.venue_address].filter(Boolean).join(" · ")),
        make("p.where", {}, venue.name(seat)),
        make("p.fare", {}, Boolean(type) && make("bdi.type", {}, type),
          typeof amount === "number" && make("span.price", {}, priceText(amount, order.currency))),
        Boolean(order.holder?.name) && make("p.name", {}, make("bdi", {}, order.holder?.name))),
      make("div.stub", {}, stamp ? make("p.stamp", {}, stamp)
        : order.tickets.filter(isThisSeat).flatMap(({ code }) => proof(code))));
  });
}

/**
 * The code for a camera, and in groups of four for typing.
 * @param {string} code
 */
function proof(code) {
  return [fitsQR(code) && qrImage(code, words.qrCode),
    make("code.code", { translate: false }, code.replace(/.{4}(?=.)/g, "$& "))];
}
