// Takes the place of Stripe.js in tests and demos. It has the calls that a page needs to pay with a
// confirmation token, and fails where Stripe.js fails (docs.stripe.com/js).
(() => {
  "use strict";

  /** The stand-in's own address. */
  const origin = new URL(/** @type {HTMLScriptElement} */ (document.currentScript).src).origin;

  /** A mistake in the page's code. Stripe.js throws it, or rejects the promise with it. */
  class IntegrationError extends Error {
    name = "IntegrationError";
  }

  /** The payment form, in a frame that the page can't look into. */
  class PaymentElement {
    /** @type {HTMLIFrameElement | undefined} */
    #frame;
    /** @type {Record<string, Set<(event: object) => void>>} */
    #listeners = {};
    #loads = 0;
    #isRedirectOffered;
    /** @type {{type: string, number?: string, email?: string} | undefined} */
    choice;

    /** @param {boolean} isRedirectOffered */
    constructor(isRedirectOffered) {
      this.#isRedirectOffered = isRedirectOffered;
      window.addEventListener("message", (message) => this.#receive(message));
    }

    /** @param {string | HTMLElement} place */
    mount(place) {
      const parent = typeof place === "string" ? document.querySelector(place) : place;
      if (!parent) throw new IntegrationError(`The selector ${place} applies to no DOM elements.`);
      this.unmount();
      this.#frame = document.createElement("iframe");
      this.#frame.title = "Secure payment input frame";
      this.#frame.src =
        `${origin}/elements/payment${this.#isRedirectOffered ? "?redirect=yes" : ""}`;
      this.#frame.width = "100%";
      this.#frame.height = "270";
      parent.replaceChildren(this.#frame);
    }

    unmount() {
      this.#frame?.remove();
      this.#frame = undefined;
      this.#loads = 0;
      this.choice = undefined;
    }

    destroy() { this.unmount(); }

    /** @param {string} name @param {(event: object) => void} listener */
    on(name, listener) {
      (this.#listeners[name] ??= new Set()).add(listener);
      return this;
    }

    /** @param {string} name @param {(event: object) => void} listener */
    off(name, listener) {
      this.#listeners[name]?.delete(listener);
      return this;
    }

    /** A frame reloads when it is moved in the document, and Stripe.js then loses track of it. */
    get isUsable() { return this.#loads === 1 && this.#frame?.isConnected === true; }

    /** @param {MessageEvent} message */
    #receive(message) {
      if (message.origin !== origin || message.source !== this.#frame?.contentWindow) return;
      const isReady = message.data.name === "ready";
      if (isReady) this.#loads += 1;
      else this.choice = message.data.choice;
      const event = { elementType: "payment", complete: !isReady, empty: isReady };
      this.#listeners[message.data.name]?.forEach((listener) => listener(event));
    }
  }

  /**
   * @typedef {{mode: string, amount: number, currency: string, paymentMethodTypes?: string[],
   *   excludedPaymentMethodTypes?: string[]}} Options
   * @typedef {{return_url?: string, payment_method_data?: {billing_details?: {email?: string}}}}
   *   TokenParameters
   */

  /** The amount to pay, and the form for it. */
  class Elements {
    #options;
    /** @type {PaymentElement | undefined} */
    #element;
    #isSubmitted = false;

    /** @param {Options} options */
    constructor(options) {
      this.#options = { ...options };
      const { mode, amount, currency } = this.#options;
      if (mode !== "payment" || !Number.isInteger(amount) || amount <= 0) {
        throw new IntegrationError("elements() wants mode: 'payment' and a positive amount.");
      }
      if (!/^[a-z]{3}$/.test(currency)) {
        throw new IntegrationError("currency must have three lower-case letters.");
      }
    }

    /** @param {string} type */
    create(type) {
      if (type !== "payment") throw new IntegrationError(`The stand-in has no element ${type}.`);
      if (this.#element) throw new IntegrationError("There is a Payment Element already.");
      const { currency, paymentMethodTypes, excludedPaymentMethodTypes = [] } = this.#options;
      // The form offers none of these anyway, so tests read them here.
      document.documentElement.dataset.excludedMethods = excludedPaymentMethodTypes.join(" ");
      const hasRedirect = paymentMethodTypes?.includes("ideal") ?? true;
      this.#element = new PaymentElement(hasRedirect && currency === "eur");
      return this.#element;
    }

    /** @param {string} type */
    getElement(type) { return type === "payment" ? this.#element ?? null : null; }

    /** @param {Partial<Options>} options */
    update(options) { Object.assign(this.#options, options); }

    /** Checks the form. It has to be called before each confirmation token. */
    async submit() {
      const choice = this.#usableElement().choice;
      if (!choice) {
        return { error: {
          type: "validation_error", code: "incomplete_payment_details",
          message: "Please choose a way to pay.",
        } };
      }
      this.#isSubmitted = true;
      return { selectedPaymentMethod: choice.type };
    }

    /** The parameters of a confirmation token. */
    takeParameters() {
      const choice = this.#usableElement().choice;
      if (!this.#isSubmitted || !choice) {
        throw new IntegrationError("elements.submit() must be called before this.");
      }
      this.#isSubmitted = false;
      const { mode, amount, currency, paymentMethodTypes = [] } = this.#options;
      const parameters =
        new URLSearchParams({ mode, amount: String(amount), currency, type: choice.type });
      for (const type of paymentMethodTypes) parameters.append("payment_method_types[]", type);
      if (choice.number) parameters.set("card[number]", choice.number);
      if (choice.email) parameters.set("billing_details[email]", choice.email);
      return parameters;
    }

    #usableElement() {
      if (this.#element?.isUsable) return this.#element;
      throw new IntegrationError(
        "We could not retrieve data from the specified Element. Please make sure the Element you "
        + "are attempting to use is still mounted.");
    }
  }

  /** @param {string} key */
  const Stripe = (key) => {
    if (!/^pk_(test|live)_/.test(key ?? "")) {
      throw new IntegrationError("Stripe() wants a publishable key.");
    }
    return {
      /** @param {Options} options */
      elements: (options) => new Elements(options),

      /** @param {{elements: Elements, params?: TokenParameters}} request */
      createConfirmationToken: async ({ elements, params = {} }) => {
        const body = elements.takeParameters();
        body.set("key", key);
        if (params.return_url) body.set("return_url", params.return_url);
        const email = params.payment_method_data?.billing_details?.email;
        if (email) body.set("billing_details[email]", email);
        const response = await fetch(`${origin}/v1/confirmation_tokens`, { method: "POST", body });
        const answer = await response.json();
        return response.ok ? { confirmationToken: answer } : { error: answer.error };
      },
    };
  };

  Object.assign(window, { Stripe });
})();
