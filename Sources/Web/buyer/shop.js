// The seller: their name, logo and colour above every view, and their contact and terms below it.
import { call } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { inGroupOf } from "../common/groups.js";
import { paintShop } from "./colour.js";
import { words } from "./words.js";

/**
 * As in the API, where a field that isn't set is null.
 * @typedef {{[field in "name" | "contact" | "terms_url" | "privacy_url" | "price_note"
 *   | "logo_url" | "color"]?: string | null} & {email_required?: boolean}} Shop
 */

/** A basket waits for the shop, so it mustn't take long to give up. */
const patienceMs = 3_000;

/** @type {Map<string, Promise<Shop>>} */
const shops = new Map();
/** @type {Shop} */
let shown = {};

/**
 * The shop that sells an event, or the cluster's own. It is empty if the node doesn't answer,
 * because that mustn't stop the sale.
 * @param {string} [event]
 */
export function shopOf(event) {
  const path = event ? inGroupOf(event, `/shop?event_id=${event}`) : "/shop";
  const shop = shops.get(path) ?? call("GET", path, { patienceMs }).then(({ body }) => body, () => {
    shops.delete(path);
    return {};
  });
  shops.set(path, shop);
  return /** @type {Promise<Shop>} */ (shop);
}

/** @param {Shop} shop */
export function showShop(shop = shown) {
  shown = shop;
  const { name, contact, logo_url: logo, price_note: note } = shop;
  paintShop(shop.color);
  if (document.title === words.title && name) document.title = `${name} · ${words.title}`;
  fill(document.getElementById("shop"), picture(logo), make("bdi", {}, name || words.title));
  fill(document.getElementById("seller"),
    Boolean(name) && make("p", {}, words.soldBy, " ", make("strong", {}, make("bdi", {}, name))),
    contact ? make("p.contact", {}, withLinks(contact)) : undefined,
    legalLinks(shop), Boolean(note) && make("p", {}, note));
}

/**
 * The notice beside the button that pays.
 * @param {Shop} shop
 */
export const termsNotice = (shop) => (shop.terms_url
  ? make("div.legal", {}, make("p", {}, words.acceptTerms), legalLinks(shop))
  : legalLinks(shop));

/**
 * They open in another tab, so that a half-filled payment form stays as it is.
 * @param {Shop} shop
 */
function legalLinks({ terms_url: terms, privacy_url: privacy }) {
  const links = [[terms, words.terms], [privacy, words.privacy]].filter(([href]) => href)
    .map(([href, label]) => make("a", { href, target: "_blank", rel: "noopener" }, label));
  return links.length > 0 && make("p.legal.links", {}, links);
}

/** @param {string} text in which email addresses become links */
const withLinks = (text) => text.split(/([\w.+-]+@[\w-]+(?:\.[\w-]+)+)/)
  .map((part, index) => (index % 2 ? make("a", { href: `mailto:${part}` }, part) : part));

/**
 * A logo or a show's picture. The name beside it says the same, so it has no text of its own.
 * @param {string | null | undefined} src
 */
export function picture(src) {
  if (!src) return undefined;
  const image = make("img", { alt: "", loading: "lazy", src, onerror: () => image.remove() });
  return image;
}
