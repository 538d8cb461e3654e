// Has a node read a seat list's prices, and find prices that have no effect. The commands use the
// same code, so they agree with this page.
import { Refusal } from "../common/api.js";
import { make } from "../common/dom.js";
import { encodingChoice, textOf, Unreadable } from "../common/files.js";
import { inGroupOf } from "../common/groups.js";
import { counted, entry, explain, input } from "./controls.js";
import { amountsOf, categoryTexts, sectionTexts } from "./fields.js";
import { ask } from "./session.js";

/**
 * @typedef {import("./types.js").Hall} Hall
 * @typedef {ReturnType<typeof amountsOf> & {currency: string, seat_list?: string}} Draft
 */

/**
 * Stores nothing.
 * @param {Hall} hall @param {Draft} draft
 * @returns {Promise<{prices: import("./types.js").Prices, notes: string[], warnings: string[],
 *   price_categories: import("../buyer/signs.js").Category[]}>}
 */
async function review(hall, { currency, prices, ticket_types: types, ...draft }) {
  const event = {
    currency, prices, price_categories: draft.price_categories, seat_list: draft.seat_list,
    ticket_types: types.filter(({ name }) => name),
  };
  const path = inGroupOf(hall.venue_id, "/seating-plans");
  return (await ask("POST", path, { body: { text: JSON.stringify(hall), event } })).body.event;
}

/**
 * The node names a ticket type by its id, which this page never shows.
 * @param {string} text @param {Draft["ticket_types"]} types
 */
function sentence(text, types = []) {
  const named = text.replace(/(?<=ticket type )[\w-]+/g,
    (id) => `“${types.find((type) => type.id === id)?.name ?? id}”`);
  return `${named[0].toUpperCase()}${named.slice(1)}${named.endsWith(".") ? "" : "."}`;
}

/**
 * A sentence for each price that does less than it seems to.
 * @param {Hall} hall @param {Draft} draft
 */
export async function priceWarnings(hall, draft) {
  // If the node refuses the draft, saving will say why.
  const answer = await review(hall, draft).catch((error) => {
    if (!(error instanceof Refusal) || error.status === 429 || error.status >= 500) throw error;
  });
  return answer?.warnings.map((text) => sentence(text, draft.ticket_types)) ?? [];
}

/**
 * Replaces the form's prices and categories, and returns what there is to say about them.
 * @param {File} file @param {string} encoding
 * @param {import("./fields.js").Fields} fields @param {Hall} hall
 */
async function takePrices(file, encoding, fields, hall) {
  const { currency } = fields;
  const categories = fields.categories.filter(({ name, seats }) => name.trim() && seats?.length);
  const draft = { ...amountsOf({ ...fields, categories }), currency };
  const answer = await review(hall, { ...draft, seat_list: await textOf(file, encoding) });
  Object.assign(fields, {
    prices: sectionTexts(answer.prices, currency, hall),
    categories: categoryTexts(answer.price_categories, currency),
  });
  const count = counted(new Set(Object.values(answer.prices)).size, "price");
  return [`Found ${count} in ${file.name}. Check them, and save the show.`,
    ...[...answer.notes, ...answer.warnings].map((text) => sentence(text, draft.ticket_types))];
}

/**
 * The entry for a seat list, with the outcome below it.
 * @param {import("./fields.js").Fields} fields @param {Hall} hall
 * @param {(focus: string) => void} changed
 */
export function seatListEntry(fields, hall, changed) {
  const file = input({ type: "file", id: "seat-list" }), outcome = make("div", { role: "status" });
  const encoding = encodingChoice();
  const say = (/** @type {string} */ look, /** @type {string[]} */ lines) =>
    outcome.replaceChildren(make(look, {}, lines.map((line) => make("li", {}, line))));
  file.onchange = async () => {
    const [chosen] = file.files ?? [];
    // Otherwise the same file, once it is corrected, would be no change.
    file.value = "";
    if (!chosen) return;
    say("ul.hint", ["Reading…"]);
    try {
      say("ul.note", await takePrices(chosen, encoding.value, fields, hall));
      changed(file.id);
    } catch (error) {
      /** @type {{field: string, message: string}[]} */
      const errors = error instanceof Refusal && error.problem.errors || [];
      const lines = errors.filter(({ field }) => field === "event.seat_list");
      const reason = error instanceof Unreadable ? error.message : explain(error);
      say("ul.alert", ["No price was changed.",
        ...lines.length > 0 ? lines.map(({ message }) => message) : [reason]]);
    }
  };
  return [entry("Take the prices from a seat list", file,
    "A table (CSV) with a column Price beside Section, Row or Seat, and optionally Category."),
  entry("The file’s encoding", encoding), outcome];
}
