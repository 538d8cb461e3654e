// The list of the chosen seats, with a menu for each seat's ticket type.
import { money } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { counted, select } from "./controls.js";
import { seatName } from "./seating.js";

/**
 * @typedef {import("./types.js").TicketType} TicketType
 * @typedef {object} Choice
 * @property {import("./types.js").Show} show
 * @property {import("./types.js").Venue} venue
 * @property {Set<number>} chosen
 * @property {{types: Record<number, string>, type?: string}} fields the types that the user chose
 * @property {TicketType[]} offered
 * @property {() => {seat: number, type?: TicketType, amount?: number}[]} lines
 */

/**
 * A seat may have a type that isn't offered. The menu then shows it, but it can't be chosen again.
 * @param {TicketType[]} offered @param {TicketType | undefined} current undefined if types differ
 */
export function typeSelect(offered, current) {
  const menu = select(offered.map((one) => [one.id, one.name]), current?.id);
  if (!current || !offered.includes(current)) {
    menu.prepend(make("option",
      { selected: true, disabled: true, value: current?.id ?? "" }, current?.name ?? "Mixed"));
  }
  return menu;
}

/**
 * False if there are no types to choose from.
 * @param {Choice} choice @param {string} name @param {TicketType | undefined} current
 * @param {(type: string) => void} choose
 */
function typeMenu({ offered }, name, current, choose) {
  const menu = typeSelect(offered, current);
  return offered.length > 0 && menu.length > 1 && Object.assign(menu, {
    id: `type-${encodeURI(name)}`, ariaLabel: `Ticket type for ${name}`,
    onchange: () => choose(menu.value),
  });
}

/** @param {string} name @param {() => void} onclick */
const removeButton = (name, onclick) =>
  make("button.remove", { type: "button", ariaLabel: `Remove ${name}`, onclick }, "×");

/** @param {Choice} choice @param {() => void} changed */
export function allSeats(choice, changed) {
  const { chosen, fields } = choice, [first, ...rest] = choice.lines().map(({ type }) => type);
  const setType = (/** @type {string | undefined} */ type) => {
    Object.assign(fields, { type, types: {} });
    changed();
  };
  return [make("strong", {}, `All ${counted(chosen.size, "seat")}`),
    typeMenu(choice, "all seats", rest.every((one) => one === first) ? first : undefined, setType),
    removeButton("all seats", () => {
      chosen.clear();
      setType(undefined);
    })];
}

/** @param {Choice} choice @param {() => void} changed */
export const seatLines = (choice, changed) => choice.lines().map(({ seat, type, amount }) => {
  const name = seatName(choice.venue, seat);
  const menu = typeMenu(choice, name, type, (id) => {
    choice.fields.types[seat] = id;
    changed();
  });
  return make("li", {}, make("span", {}, name, choice.venue.tag(seat)), menu,
    amount !== undefined && make("span.hint", {}, money(amount, choice.show.currency)),
    removeButton(name, () => choice.chosen.delete(seat) && changed()));
});
