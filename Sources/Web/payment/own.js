// The shop takes all money in its own checkout, so there is nothing to pay with on this page.
import { fill, make } from "../common/dom.js";
import { Explained } from "../buyer/trouble.js";
import { words } from "../buyer/words.js";
import { simulated } from "./simulated.js";

/** @type {import("./form.js").Provider} */
export const own = {
  /** The style sheet hides the rest of the checkout while this note shows. */
  async mount(place) {
    fill(place, make("p.note.no-checkout", { role: "status" }, words.notSoldHere));
    return { update() {}, token: () => Promise.reject(new Explained(words.notSoldHere)) };
  },

  /** A payment at the former provider may still wait for the buyer at their bank. */
  follow: simulated.follow,
};
