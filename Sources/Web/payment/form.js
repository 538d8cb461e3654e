// The form in which buyers pay. `GET /payment-form` says whose it is, and each provider has a
// module beside this one.
import { fill, make } from "../common/dom.js";
import { button, Explained } from "../buyer/trouble.js";
import { words } from "../buyer/words.js";
import { call } from "../common/api.js";
import { razorpay } from "./razorpay.js";
import { isForbidden } from "./script.js";
import { simulated } from "./simulated.js";
import { stripe } from "./stripe.js";

/**
 * What `GET /payment-form` answers.
 * @typedef {object} Settings
 * @property {string} provider
 * @property {string} [script]
 * @property {string} [publishable_key]
 * @property {string} [methods]
 *
 * In the currency's smallest unit, as everywhere in the API.
 * @typedef {{amount: number, currency: string}} Price
 *
 * What the buyer has to do before his payment goes on, as a commit answers it.
 * @typedef {{[name: string]: any, expires_at?: string}} Action
 *
 * What the next commit has to carry once he has done it.
 * @typedef {{token: string, signature: string}} Proof
 *
 * A form that is shown. `token` checks what was entered, and gives what a commit takes.
 * @typedef {{update: (price: Price) => unknown, token: () => Promise<string>}} Form
 *
 * An action on the page. `begin` does it for the buyer, `end` takes back what is still open.
 * `otherWay` says how to keep the seats and pay differently, if the provider allows that.
 * @typedef {object} Step
 * @property {string} title
 * @property {string} hint
 * @property {HTMLElement} element
 * @property {string} [otherWay]
 * @property {() => void} [begin]
 * @property {() => void} [end]
 *
 * @typedef {object} Provider
 * @property {(place: HTMLElement, settings: Settings, price: Price) => Promise<Form>} mount
 * @property {(action: Action, settings: Settings, prove: (proof: Proof) => void) => Step} follow
 */

/** @type {Record<string, Provider>} */
const providers = { razorpay, simulated, stripe };

/** A form that has not appeared by then never will. */
const patienceMs = 20_000;

/** @type {Promise<Settings> | undefined} */
let asked;

/** The shop's provider and its settings, which are asked for once. */
async function ask() {
  asked ??= call("GET", "/payment-form").then(({ body }) => body);
  try {
    const settings = await asked;
    const provider = providers[settings.provider];
    if (!provider) throw new Error(`this page has no form for ${settings.provider}`);
    return { provider, settings };
  } catch (error) {
    asked = undefined;
    throw error;
  }
}

export class PaymentForm {
  /** Must stay where it is: a provider's frame that is moved in the document loads again, empty. */
  element = make("div.form", { hidden: true });
  /** @type {Price} */
  #price = { amount: 0, currency: "" };
  /** @type {Promise<Form> | undefined} */
  #form;
  /** @type {Step | undefined} */
  #step;

  /**
   * Shows the form, or another price in the form that is there.
   * @param {Price} price
   */
  show({ amount, currency }) {
    const isNew = amount !== this.#price.amount;
    this.#price = { amount, currency };
    this.element.hidden = amount === 0;
    if (amount === 0) return;
    if (!this.#form) this.#load();
    else if (isNew) this.#keep(this.#form.then((form) => this.#update(form)));
  }

  hide() {
    this.element.hidden = true;
  }

  /** What a commit takes: a new token for every payment. Nothing where there is nothing to pay. */
  async token() {
    if (this.#price.amount === 0) return "";
    if (!this.#form) throw new Explained(words.formFailed);
    const form = await this.#form.catch(() => {
      throw new Explained(words.formFailed);
    });
    return form.token();
  }

  /**
   * What the buyer has to do now. `prove` is called with what the provider's window has given.
   * @param {Action} action
   * @param {(proof: Proof) => void} prove
   */
  async follow(action, prove) {
    const { provider, settings } = await ask();
    this.endStep();
    this.#step = provider.follow(action, settings, prove);
    return this.#step;
  }

  /** The payment has ended, or the buyer has left. */
  endStep() {
    this.#step?.end?.();
    this.#step = undefined;
  }

  #load() {
    const place = make("div");
    const note = make("p.hint", { role: "status" }, words.formLoading);
    fill(this.element, note, place);
    this.#keep(this.#mount(place).then((form) => {
      note.remove();
      return form;
    }));
  }

  /** @param {HTMLElement} place */
  async #mount(place) {
    const { provider, settings } = await ask();
    const price = this.#price;
    const tooLate = new Promise((_, reject) => {
      setTimeout(() => reject(new Error("the payment form took too long")), patienceMs);
    });
    const form = await Promise.race([provider.mount(place, settings, price), tooLate]);
    return price === this.#price ? form : this.#update(form);
  }

  /** @param {Form} form */
  async #update(form) {
    await form.update(this.#price);
    return form;
  }

  /**
   * If the form fails, the buyer can load it again.
   * @param {Promise<Form>} form
   */
  #keep(form) {
    this.#form = form;
    form.catch((error) => {
      if (this.#form !== form) return;
      this.#form = undefined;
      // For the shop: a wrong key, for example.
      console.warn(`The payment form failed: ${error.message}`);
      fill(this.element, make("p.alert", { role: "alert" }, words.formFailed),
        button(words.again, async () => {
          // The policy came with the page, and may be another one by now.
          if (isForbidden()) location.reload();
          else this.#load();
        }, () => {}, { id: "load-form" }));
    });
  }
}
