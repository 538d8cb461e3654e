// The form in which buyers pay. `GET /payment-form` names the provider, and each provider has a
// module in this folder.
import { fill, make } from "../common/dom.js";
import { button, Explained } from "../buyer/trouble.js";
import { words } from "../buyer/words.js";
import { call } from "../common/api.js";
import { inGroupOf } from "../common/groups.js";
import { own } from "./own.js";
import { razorpay } from "./razorpay.js";
import { isForbidden } from "./script.js";
import { simulated } from "./simulated.js";
import { stripe } from "./stripe.js";

/**
 * The response to `GET /payment-form`.
 * @typedef {object} Settings
 * @property {string} provider
 * @property {string} [script]
 * @property {string} [publishable_key]
 * @property {string} [methods]
 *
 * In the currency's smallest unit, as everywhere in the API.
 * @typedef {{amount: number, currency: string}} Price
 *
 * The action that a commit asks of the buyer before the payment continues.
 * @typedef {{url?: string, expires_at?: string, key_id?: string, provider_order_id?: string}
 *   & Partial<Price>} Action
 *
 * The proof of that action, which the next commit sends.
 * @typedef {{token: string, signature: string}} Proof
 *
 * A mounted form. `token` validates the input, and returns the token for a commit.
 * @typedef {{update: (price: Price) => unknown, token: () => Promise<string>}} Form
 *
 * An action on the page. `begin` starts it for the buyer, and `end` closes what is still open.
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
const providers = { own, razorpay, simulated, stripe };

/** A form that takes longer than this to appear counts as failed. */
const patienceMs = 20_000;

/** @type {Map<string, Promise<Settings>>} */
const asked = new Map();

/**
 * The provider of an event's group, and its settings. They are fetched once, or again after a
 * failure.
 * @param {string} event
 */
function ask(event) {
  const path = inGroupOf(event, "/payment-form");
  const answer = asked.get(path) ?? call("GET", path).then(({ body }) => body);
  asked.set(path, answer);
  return answer.then((settings) => {
    const provider = providers[settings.provider];
    if (!provider) throw new Error(`this page has no form for ${settings.provider}`);
    return { provider, settings };
  }).catch((error) => {
    asked.delete(path);
    throw error;
  });
}

/**
 * Whether the shop takes all money for this event in its own checkout. False if nobody answers.
 * @param {string} event
 */
export const takesOwnPayments = (event) =>
  ask(event).then(({ provider }) => provider === own, () => false);

export class PaymentForm {
  /** Don't move this element, because a provider's frame would reload and lose its input. */
  element = make("div.form", { hidden: true });
  /** @type {Price} */
  #price = { amount: 0, currency: "" };
  /** @type {Promise<Form> | undefined} */
  #form;
  /** @type {Step | undefined} */
  #step;
  #event;

  /** @param {string} event */
  constructor(event) {
    this.#event = event;
  }

  /**
   * Shows the form, or updates its price if it is already shown.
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

  /** A new payment token for a commit. It is empty if there is nothing to pay. */
  async token() {
    if (this.#price.amount === 0) return "";
    if (!this.#form) throw new Explained(words.formFailed);
    const form = await this.#form.catch(() => {
      throw new Explained(words.formFailed);
    });
    return form.token();
  }

  /**
   * Returns the buyer's next step. `prove` receives the result from the provider's window.
   * @param {Action} action @param {(proof: Proof) => void} prove
   */
  async follow(action, prove) {
    const { provider, settings } = await ask(this.#event);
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
    const { provider, settings } = await ask(this.#event);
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
      // Tells the shop about the cause, such as a wrong key.
      console.warn(`The payment form failed: ${error.message}`);
      fill(this.element, make("p.alert", { role: "alert" }, words.formFailed),
        button(words.again, async () => {
          // The security policy came with the page, and may have changed since.
          if (isForbidden()) location.reload();
          else this.#load();
        }, () => {}, { id: "load-form" }));
    });
  }
}
