// The map on which an organizer selects seats and gives them a price. It changes only the form.
import { free } from "../buyer/seats.js";
import { money } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { parseAmount } from "./amounts.js";
import { preview } from "./categories.js";
import { button, counted, entry, form, hint, input, Mistake, select } from "./controls.js";
import { amountsOf, checkPrices, priceTexts } from "./fields.js";
import { manyAtOnce, seatPicker, unpricedVenue, venueOf } from "./seating.js";
import { categoryKeys, joinPrices, splitPrices } from "./seatkeys.js";

/**
 * The block that has two seats as its corners. Rows differ in length, so it is measured from the
 * middle of each row.
 * @param {import("./types.js").Venue} venue @param {number[]} corners
 */
function blockBetween(venue, corners) {
  const rows = venue.sections.flatMap((section) => section.rows);
  const lines = corners.map((seat) => rows.findIndex((row) => row.seats.includes(seat)));
  /** @type {(row: (typeof rows)[0], seat: number) => number} */
  const offset = ({ places }, seat) => places.indexOf(seat) - places.length / 2;
  const offsets = corners.map((seat, index) => offset(rows[lines[index]], seat));
  return rows.slice(Math.min(...lines), Math.max(...lines) + 1).flatMap((row) => row.seats.filter(
    (seat) => offset(row, seat) >= Math.min(...offsets)
      && offset(row, seat) <= Math.max(...offsets)));
}

/**
 * Edits `fields` in place. Throws a `Mistake` if the form's prices can't be shown on a map yet.
 * @param {import("./fields.js").Fields} fields @param {import("./types.js").Hall} hall
 * @param {{opener: string, category?: number, edited: () => void}} options `opener` is the id of
 *   the button that gets the focus back
 */
export function openSeatPrices(fields, hall, { opener, category = -1, edited }) {
  const { currency, types } = fields, closing = new AbortController();
  const amounts = amountsOf(fields), { categories, members } = preview(fields, unpricedVenue(hall));
  const lists = [amounts.prices, ...amounts.ticket_types.map((type) => type.prices ?? {})];
  checkPrices(lists[0], hall);
  const show = /** @type {import("./types.js").Show} */ (
    { currency, prices: lists[0] });
  const venue = venueOf({ show, hall }), chosen = /** @type {Set<number>} */ (new Set());
  // Sold seats can get a price too, because they may be returned, and are free on other dates.
  const seats = /** @type {import("./types.js").Seats} */ ({ venue,
    states: new Uint8Array(venue.count).fill(free), free: venue.sections.map((one) => one.count) });
  const status = make("p", { role: "status" }), price = input({ inputMode: "decimal" });
  const list = select([["", "Usual price"], ...types.map(({ id, name }) => [id, name])]);
  const named = select([["", "Unchanged"], ["-1", "None"],
    ...categories.map((one, index) => [String(index), one.name || `Category ${index + 1}`])]);
  const picker =
    seatPicker({ show, hall }, seats, { chosen, changed, mayDrag: true }, closing.signal);

  function changed() {
    const standing = [...chosen].filter((seat) => venue.sections[venue.sectionOf[seat]].standing);
    for (const seat of standing) chosen.delete(seat);
    status.textContent = standing.length > 0 ? "Standing places have their section’s price."
      : `${counted(chosen.size, "seat")} selected`;
    between.disabled = chosen.size < 2;
  }
  function showPrices() {
    const keys = categoryKeys(venue, members);
    Object.assign(show, {
      prices: lists[0], ticket_types: [{ prices: lists[list.selectedIndex] }],
      price_categories: categories.map((one, index) => ({ ...one, seats: keys.get(index) })),
    });
    picker.reprice();
  }
  /** @param {number} [amount] without it, the seats lose their own price */
  function setPrice(amount) {
    const index = list.selectedIndex, { usual, own } = splitPrices(venue, lists[index]);
    for (const seat of chosen) {
      if (amount === undefined) delete own[seat];
      else own[seat] = amount;
    }
    lists[index] = joinPrices(venue, usual, own);
    [fields, ...types][index].prices = priceTexts(lists[index], currency);
    if (named.value && amount !== undefined) {
      for (const seat of chosen) members[seat] = Number(named.value);
    }
    // New categories keep the seats that the map has shown for them.
    const keys = categoryKeys(venue, members);
    fields.categories.forEach((one, at) => {
      if (named.value || !one.seats?.length) one.seats = keys.get(at);
    });
    const news = `${counted(chosen.size, "seat")}: ${
      amount === undefined ? "own price removed" : money(amount, currency)}`;
    chosen.clear();
    showPrices();
    status.textContent = news;
    edited();
  }
  function work() {
    if (chosen.size === 0) throw new Mistake("Select some seats first.");
    setPrice(parseAmount(price.value, currency, price.id));
  }

  const between = button("Select all between the last two", () => {
    for (const seat of blockBetween(venue, [...chosen].slice(-2))) chosen.add(seat);
    picker.redraw();
  });
  /** @type {HTMLDialogElement} */
  const dialog = make("dialog.question.pricing", { "aria-label": "Seat prices" },
    make("div.picking", {}, picker.element, make("div.stack", {},
      form([status, between, categories.length > 0 && entry("Category", named),
        make("div.pair", {}, entry(`Price (${currency})`, price),
          types.length > 0 && entry("Ticket type", list))],
      { label: "Set price", work, beside: [button("Remove own price", () => setPrice())] }),
      manyAtOnce(seats, chosen, picker.redraw),
      hint("A ticket type’s price replaces the usual one. Prices apply once you save the show."),
      button("Back to the form", () => dialog.close()))));
  dialog.onclose = () => {
    closing.abort();
    dialog.remove();
    document.getElementById(opener)?.focus();
  };
  addEventListener("hashchange", () => closing.abort(), { signal: closing.signal });
  // The default type's prices would hide a change to the usual ones from buyers.
  list.selectedIndex = Object.keys(lists[1] ?? {}).length > 0 ? 1 : 0;
  list.onchange = showPrices;
  named.value = category < 0 ? "" : String(category);
  const suggest = () => {
    price.value = fields.categories[Number(named.value || -1)]?.price ?? price.value;
  };
  named.onchange = suggest;
  suggest();
  showPrices();
  document.getElementById("main")?.append(dialog);
  dialog.showModal();
}
