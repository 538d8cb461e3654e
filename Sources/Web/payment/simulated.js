// The provider that comes with Holdfast. No money moves: the buyer chooses how the payment ends.
import { fill, make } from "../common/dom.js";
import { words } from "../buyer/words.js";

/** @type {import("./form.js").Provider} */
export const simulated = {
  async mount(place) {
    const choices = Object.entries(words.cards).map(([value, label], index) =>
      make("label.choice", {}, make("input", {
        type: "radio", name: "card", id: value, value, checked: index === 0,
      }), label));
    fill(place, make("fieldset", {}, make("legend", {}, words.payWith), choices));
    return {
      update() {},
      token: async () =>
        /** @type {HTMLInputElement} */ (place.querySelector("input:checked")).value,
    };
  },

  /** The bank's page has no address to return to, so it gets a tab of its own. */
  follow: ({ url }) => ({
    title: words.bankAsks, hint: words.bankHint,
    element: make("a.main", { href: url, target: "_blank", rel: "noopener" }, words.toBank),
  }),
};
