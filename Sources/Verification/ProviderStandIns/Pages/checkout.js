// Replaces Razorpay's checkout.js in tests and demos. It opens a window over the page, in which
// buyers pay for an order or cancel.
(() => {
  "use strict";

  /** The stand-in's own address. */
  const origin = new URL(/** @type {HTMLScriptElement} */ (document.currentScript).src).origin;

  /**
   * @typedef {{key: string, order_id: string, handler?: (response: object) => void,
   *   callback_url?: string, modal?: {ondismiss?: () => void}}} Options
   */

  class Razorpay {
    #options;
    /** @type {HTMLElement | undefined} */
    #frame;
    /** @type {Record<string, ((response: object) => void)[]>} */
    #listeners = {};

    /** @param {Options} options */
    constructor(options) {
      if (!options?.key) throw new Error("No key passed");
      this.#options = options;
      window.addEventListener("message", (message) => this.#receive(message));
    }

    open() {
      if (this.#frame) return;
      // As in the real script, only a `style` attribute lifts the frame above its backdrop.
      this.#frame = document.createElement("div");
      const [backdrop, frame] = [document.createElement("div"), document.createElement("iframe")];
      Object.assign(this.#frame.style, { position: "fixed", inset: "0", zIndex: "2147483647" });
      Object.assign(backdrop.style, { position: "fixed", inset: "0" });
      frame.setAttribute("style", "position: relative; width: 100%; height: 100%; border: 0");
      frame.title = "Razorpay Checkout";
      frame.src = `${origin}/checkout/window?order_id=${encodeURIComponent(this.#options.order_id)}`;
      this.#frame.append(backdrop, frame);
      document.body.append(this.#frame);
    }

    close() {
      this.#frame?.remove();
      this.#frame = undefined;
    }

    /** @param {string} name @param {(response: object) => void} listener */
    on(name, listener) { (this.#listeners[name] ??= []).push(listener); }

    /** @param {MessageEvent} message */
    #receive(message) {
      if (message.origin !== origin || message.source !== this.#frame?.querySelector("iframe")?.contentWindow) return;
      const { name, response } = message.data;
      if (name === "failed") {
        // The window stays: the buyer may try again.
        this.#listeners["payment.failed"]?.forEach((listener) => listener(response));
        return;
      }
      this.close();
      const { callback_url: action } = this.#options;
      if (name === "paid" && action) {
        const form = Object.assign(document.createElement("form"), { method: "post", action });
        form.append(...Object.entries(response).map(([field, value]) =>
          Object.assign(document.createElement("input"), { name: field, value })));
        document.body.appendChild(form).submit();
      } else if (name === "paid") this.#options.handler?.(response);
      else this.#options.modal?.ondismiss?.();
    }
  }

  Object.assign(window, { Razorpay });
})();
