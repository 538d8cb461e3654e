// The buyer's name and email at checkout. The tab keeps them until the server has them. Both are
// optional, unless the shop requires the email.
import { EMAIL_FIELD, emailAddress } from "../common/address.js";
import { make, onEnter } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { draftOf, keepDraft } from "./memory.js";
import { alertBox } from "./trouble.js";
import { locale, words } from "./words.js";

/** @typedef {{name?: string, email?: string, language?: string}} Holder */

export const emailInput = () => input({ autocomplete: "email", ...EMAIL_FIELD });

export class HolderForm {
  #name = input({ autocomplete: "name", maxLength: 75, enterKeyHint: "next" });
  #email = emailInput();
  #alert = alertBox();
  #drafts;
  #doubted = "";

  /** @param {string} event */
  constructor(
    event, hint = sendsMail ? words.holderMailHint : words.holderHint, isEmailRequired = false,
  ) {
    this.#drafts = new Map([[`${event}/name`, this.#name], [`${event}/email`, this.#email]]);
    for (const [key, field] of this.#drafts) {
      const draft = draftOf(key);
      if (draft !== null) field.value = draft;
      field.oninput = () => keepDraft(key, field.value);
    }
    onEnter(this.#name, () => this.#email.focus());
    this.#email.required = isEmailRequired;
    const name = make("label", {}, isEmailRequired ? words.nameOptional : words.holderName,
      this.#name);
    const email = make("label", {}, words.holderEmail, this.#email);
    this.element = isEmailRequired ? make("div.holder", {}, name, email, this.#alert.box)
      : make("details.holder", { open: sendsMail }, make("summary", {}, words.holder), name, email,
        this.#alert.box);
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
    if (this.#name.value || this.#email.value) this.element.toggleAttribute("open", true);
  }

  forgetDraft() {
    for (const key of this.#drafts.keys()) keepDraft(key);
  }

  hide() {
    this.element.hidden = true;
  }

  /** Returns false, and tells the buyer, if the email is mistyped or missing. */
  check() {
    const { required } = this.#email, value = this.#email.value.trim();
    const isValid = value ? emailAddress(value) !== null : !required;
    this.#email.setAttribute("aria-invalid", String(!isValid));
    const fault = !required ? words.emailInvalid : value ? words.emailNeeded : words.emailMissing;
    if (isValid) this.#alert.tell("");
    else this.#showEmailError(fault);
    return isValid && !this.#doubt(emailAddress(value) ?? "");
  }

  /**
   * Mail to `jürgen@` needs SMTPUTF8, which many servers lack. The buyer hears of that once, while
   * they can still choose another address.
   * @param {string} address
   */
  #doubt(address) {
    if (!sendsMail || address === this.#doubted || !/[^ -~].*@/.test(address)) return false;
    this.#doubted = address;
    this.#showEmailError(words.emailAccents);
    return true;
  }

  /** @param {string} text says what is wrong with the email */
  #showEmailError(text) {
    this.element.toggleAttribute("open", true);
    this.#email.focus();
    this.#alert.tell(text);
    this.#alert.box.scrollIntoView({ block: "nearest" });
  }

  /**
   * The buyer's input in the API's format. Undefined if the hold already has these values.
   * @returns {Holder | null | undefined}
   */
  change() {
    const [name, email] = [this.#name.value.trim(), emailAddress(this.#email.value) ?? ""];
    if (name === this.#name.defaultValue && email === this.#email.defaultValue) return undefined;
    if (!name && !email) return null;
    // The region decides the formats of dates and money. The API takes no long extensions.
    const language = locale.split("-", 2).join("-");
    return { ...(name && { name }), ...(email && { email, ...(sendsMail && { language }) }) };
  }
}

/** @param {object} properties */
function input(properties) {
  return /** @type {HTMLInputElement} */ (make("input", properties));
}
