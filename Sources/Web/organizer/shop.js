// The form for what buyers learn about the seller.
import { fill, make } from "../common/dom.js";
import { notAnswering } from "../common/groups.js";
import { bound, card, choice, entry, form, link, Mistake, select, title, toast }
  from "./controls.js";
import { pictureEntry, webAddress } from "./pictures.js";
import { askEach, newest } from "./session.js";

const usualColor = "#1d4ed8";
const languages = new Map([
  ["", "English"], ["de", "Deutsch"], ["es", "Español"], ["fr", "Français"], ["it", "Italiano"],
]);

/**
 * Each group has its own copy of the shop. A new group's is empty.
 * @param {AbortSignal} signal
 */
export async function readShops(signal) {
  const { results } = await askEach("GET", newest("/shop"), { signal });
  return [...results.values()].map(({ body }) => body);
}

/** @type {import("./app.js").View} */
export async function showShop(main, _, signal) {
  const shops = await readShops(signal), shop = shops.find(({ name }) => name) ?? shops[0];
  /** @param {string} name @param {object} [properties] */
  const text = (name, properties) =>
    bound(shop, name, { id: name, maxLength: 256, ...properties });
  /** @param {string} name */
  const address = (name) =>
    text(name, { inputMode: "url", placeholder: "https://", maxLength: 1_000 });
  const color = text("color", { type: "color" });
  color.value = shop.color ?? usualColor;
  const tag = shop.language ?? "";
  const language = select([...new Map([[tag, tag], ...languages])], tag);
  async function work() {
    const trimmed = (/** @type {string} */ name) => shop[name]?.trim() || null;
    if (!trimmed("name")) throw new Mistake("Give the shop a name.", "name");
    const body = {
      ...Object.fromEntries(["name", "contact", "price_note", "color"]
        .map((name) => [name, trimmed(name)])),
      ...Object.fromEntries(["logo_url", "terms_url", "privacy_url"]
        .map((name) => [name, webAddress(shop[name] ?? "", name)])),
      email_required: shop.email_required, language: language.value || null,
    };
    const { missing } = await askEach("PUT", "/shop", { body });
    if (missing.length > 0) {
      throw new Mistake(`${notAnswering(missing)}, so the shop is saved only for the other `
        + "groups’ shows. Please save it again later.");
    }
    toast("Saved. Buyers see it within a minute.");
  }
  fill(main, title("Your shop", link("Buyer’s page", "/")), form([
    make("div.halves", {},
      card("Look", entry("Name", text("name", { required: true }), "It heads every page."),
        pictureEntry("Logo", shop, "logo_url"), entry("Colour", color, "For buttons and links.")),
      card("Small print",
        entry("Contact", text("contact"), "How buyers reach you: an email address or a phone."),
        entry("Link to your terms", address("terms_url")),
        entry("Link to your privacy policy", address("privacy_url")),
        entry("Note on prices", text("price_note"), "For example: Prices include VAT."),
        entry("Language of mail", language, "For sales at the box office."),
        choice("Buyers must give an email address",
          bound(shop, "email_required", { type: "checkbox" })))),
  ], { label: "Save", work }));
}
