// The form that asks for the key.
import { call } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { eachGroup, inGroup } from "../common/groups.js";
import { withinLimits } from "../common/progress.js";
import { entry, form, input, Mistake, title } from "./controls.js";
import { isRefusal, keep, kept, signIn } from "./session.js";

const unknown = "This key is wrong, has expired or was revoked. Check that you copied all of it.";
const expired = "Your key has expired or was revoked. Ask your admin for a new one.";
const tooWeak = "This key isn’t allowed here. You need a cashier’s, organizer’s or admin’s key.";

/** @param {HTMLElement} main */
export function showSignIn(main) {
  const key = input({ type: "password", required: true, autocomplete: "current-password" });
  async function work() {
    const text = key.value.trim();
    // Browsers refuse to send other characters in a header.
    if (!/^[ -~]+$/.test(text)) throw new Mistake(unknown, key);
    const probe = (/** @type {string} */ path) =>
      eachGroup((group) => withinLimits(() => call("GET", inGroup(group, path), { key: text })));
    let isSellers = false;
    try {
      // Only organizers and admins may list venues. Sellers may follow changes, too.
      await probe("/venues?limit=1").catch((error) => {
        isSellers = isRefusal(error, "forbidden");
        return isSellers ? probe("/changes?after=latest") : Promise.reject(error);
      });
    } catch (error) {
      if (isRefusal(error, "unauthenticated")) throw new Mistake(unknown, key);
      throw isRefusal(error, "forbidden") ? new Mistake(tooWeak, key) : error;
    }
    keep("key-expired", undefined);
    signIn(text, isSellers);
  }
  fill(main, make("div.card.narrow", {}, title("Sign in"),
    kept("key-expired") && make("p.note", { role: "alert" }, expired),
    form([entry("Your key", key,
      "You get it from the person who runs Holdfast. It’s forgotten when you close this tab.")],
    { label: "Sign in", work })));
  key.focus();
}
