// The buyer's name and email at checkout. Both are optional, and only the server stores them.
import { make } from "../common/dom.js";
import { alertBox } from "./trouble.js";
import { words } from "./words.js";

/** @typedef {{name?: string, email?: string}} Holder */

export class HolderForm {
  #name = input({ autocomplete: "name", maxLength: 75 });
  // The API also requires a dot in the domain.
  #email = input({ autocomplete: "email", maxLength: 254, type: "email", pattern: ".+@.+\\..+" });
  #alert = alertBox();
  element = /** @type {HTMLDetailsElement} */ (make("details.holder", {},
    make("summary", {}, words.holder),
    make("label", {}, words.holderName, this.#name),
    make("label", {}, words.holderEmail, this.#email), this.#alert.box,
    make("p.hint", {}, words.holderHint)));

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
    return name || email ? { ...(name && { name }), ...(email && { email }) } : null;
  }
}

/** @param {object} properties */
function input(properties) {
  return /** @type {HTMLInputElement} */ (make("input", properties));
}
