// What buyers read about a show before they choose: its picture, its description and its prices.
import { make } from "../common/dom.js";
import { picture } from "./shop.js";
import { priceText, words } from "./words.js";

/**
 * The top of an event's view.
 * @param {import("./play.js").Show} show @param {HTMLElement[]} facts
 */
export const billing = ({ name, image_url: image, description }, ...facts) =>
  make("div.billing", {}, picture(image), make("div", {}, make("h1", {}, name), facts),
    description ? folded(description) : undefined);

/** @param {string} description of which only the first lines show, so that the seats stay near */
function folded(description) {
  const text = make("p.description", {}, description);
  const more = make("button.plain", { type: "button", ariaExpanded: "false" }, words.readMore);
  more.onclick = () => {
    const isOpen = text.classList.toggle("open");
    more.ariaExpanded = String(isOpen);
    more.textContent = isOpen ? words.readLess : words.readMore;
  };
  new ResizeObserver(() => {
    more.hidden = more.ariaExpanded === "false" && text.scrollHeight <= text.clientHeight + 1;
  }).observe(text);
  return make("div.about", {}, text, more);
}

/**
 * The range of prices for each ticket type, if there is a choice.
 * @param {import("./venue.js").Venue} venue
 */
export function fares(venue) {
  const { buyersTypes: types, event: { currency } } = venue;
  if (types.length < 2) return undefined;
  return make("dl.fares", {}, types.map((type) => make("div", {},
    make("dt", {}, type.name),
    make("dd", {}, venue.priceRange(type).map((one) => priceText(one, currency)).join(" – ")))));
}
