// The buyer's name and email at checkout. Both are optional, and only the server stores them.
import { make } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { alertBox } from "./trouble.js";
import { language, words } from "./words.js";

/** @typedef {{name?: string, email?: string, language?: string}} Holder */

// The API also requires a dot in the domain.
export const emailInput = () =>
  input({ autocomplete: "email", maxLength: 254, type: "email", pattern: ".+@.+\\..+" });

export class HolderForm {
  #name = input({ autocomplete: "name", maxLength: 75 });
  #email = emailInput();
  #alert = alertBox();
  element = /** @type {HTMLDetailsElement} */ (make("details.holder", { open: sendsMail },
    make("summary", {}, words.holder),
    make("label", {}, words.holderName, this.#name),
    make("label", {}, words.holderEmail, this.#email), this.#alert.box));

  constructor(hint = sendsMail ? words.holderMailHint : words.holderHint) {
    this.element.append(make("p.hint", {}, hint));
  }

  /**
   * Shows the hold's holder in the fields that the buyer hasn't typed in.
   * @param {Holder} holder
   */
  show({ name = "", email = "" } = {}) {
    this.#name.defaultValue = name;
    this.#email.defaultValue = email;
    this.element.hidden = false;
    if (name || email) this.element.open = true;
  }

  hide() {
    this.element.hidden = true;
  }

  /** Returns false, and tells the buyer, if the email is mistyped. */
  check() {
    const isValid = this.#email.validity.valid;
    this.#email.setAttribute("aria-invalid", String(!isValid));
    if (!isValid) {
      this.element.open = true;
      this.#email.focus();
    }
    this.#alert.tell(isValid ? "" : words.emailInvalid);
    return isValid;
  }

  /**
   * The buyer's input in the API's format. Undefined if the hold already has these values.
   * @returns {Holder | null | undefined}
   */
  change() {
    const [name, email] = [this.#name.value.trim(), this.#email.value.trim()];
    if (name === this.#name.defaultValue && email === this.#email.defaultValue) return undefined;
    if (!name && !email) return null;
    return { ...(name && { name }), ...(email && { email, ...(sendsMail && { language }) }) };
  }
}

/** @param {object} properties */
function input(properties) {
  return /** @type {HTMLInputElement} */ (make("input", properties));
}
