// Tables that people open in a spreadsheet. Programs get theirs from the API, in minor units.
import { decimalsOf } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { byTime, kinds, sellerOf, wayOf } from "./ledger.js";
import { disputeOf } from "./orders.js";
import { seatType } from "./seating.js";
import { toClock } from "./zones.js";

/**
 * @typedef {string | null | undefined | {amount: number, currency: string}} Cell
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./types.js").Order} Order
 */

// Where the decimal mark is a comma, spreadsheets expect semicolons between the cells.
const hasDecimalComma = (1.5).toLocaleString(navigator.language).includes(",");

/**
 * Buyers choose their own names, and a spreadsheet runs a cell that begins with = + - or @ as a
 * formula, even in quotes. An apostrophe makes it text. A spreadsheet that splits lines at the
 * other separator would begin a cell in the middle of a name, so those places get one, too.
 * @param {Cell} cell
 */
function written(cell) {
  if (cell && typeof cell === "object") {
    const decimals = decimalsOf(cell.currency);
    return (cell.amount / 10 ** decimals).toFixed(decimals)
      .replace(".", hasDecimalComma ? "," : ".");
  }
  const text = (cell ?? "").replace(/\s+/g, " ")
    .replace(/(^|[,;])(?=[ "]*[=+\-@＝＋－＠])/g, "$1'");
  return `"${text.replaceAll('"', '""')}"`;
}

/** @param {string} name @param {Cell[][]} rows */
function download(name, rows) {
  const lines = rows.map((row) => `${row.map(written).join(hasDecimalComma ? ";" : ",")}\r\n`);
  // Without the byte order mark, Excel garbles names with accents.
  const href = URL.createObjectURL(new Blob(["\ufeff", ...lines], { type: "text/csv" }));
  make("a", { href, download: `${name}.csv` }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** @param {string | null} time @param {Show | undefined} show */
const clock = (time, show) => toClock(time, show?.time_zone ?? null).replace("T", " ");

/** @param {Show} show @param {string} list */
export const fileName = (show, list) =>
  `${show.name} ${clock(show.starts_at, show).replace(":", ".")} ${list}`;

/**
 * A row for each ticket of the orders.
 * @param {Show} show @param {import("./types.js").Venue} venue @param {Order[]} orders
 * @param {(order: Order) => string} paidBy
 */
export function downloadOrders(show, venue, orders, paidBy) {
  const { currency } = show;
  download(fileName(show, "orders"), [
    ["Show", "Date", "Name", "Email", "Section", "Row", "Seat", "Wheelchair space", "Ticket type",
      "Price", "Rebate", "Currency", "Paid by", "Ordered", "Reference", "Order number", "Phone",
      "Status"],
    ...orders.flatMap((order) => order.seats.map((seat) => {
      const [number] = venue.numbers([seat.seat_id]), { section, row } = venue.find(number);
      return [
        show.name, clock(show.starts_at, show), order.holder?.name, order.holder?.email,
        section.name, row?.id, venue.labels[number], venue.accessible.has(number) ? "yes" : "",
        seatType(venue, seat), { amount: seat.amount, currency },
        { amount: seat.refunded ?? 0, currency }, currency, paidBy(order),
        clock(order.confirmed_at, show), order.reference, order.number, order.metadata?.phone,
        disputeOf(order) || (show.status === "cancelled" ? "Show cancelled"
          : order.confirmed_at ? "Sold" : "Reserved"),
      ];
    })),
  ]);
}

/**
 * Money that went out is negative, so the column of amounts adds up to the balance.
 * @param {string} name @param {import("./types.js").Movement[]} movements
 * @param {Map<string, Show>} shows by id
 */
export function downloadMovements(name, movements, shows) {
  download(name, [
    ["Time", "Show", "Date", "Kind", "Paid by", "Seller", "Amount", "Currency", "Reference",
      "Order number"],
    ...byTime(movements).map((one) => {
      const show = shows.get(one.event_id);
      return [
        clock(one.at, show), show?.name ?? one.event_id, clock(show?.starts_at ?? null, show),
        kinds[one.type], wayOf(one), sellerOf(one), one, one.currency, one.reference,
        one.order_number,
      ];
    }),
  ]);
}
