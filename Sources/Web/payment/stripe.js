// Stripe's Payment Element (docs.stripe.com/payments/finalize-payments-on-the-server). The card's
// number stays in Stripe's frame: the page gets a confirmation token, which pays once.
import { make } from "../common/dom.js";
import { Explained } from "../buyer/trouble.js";
import { language, words } from "../buyer/words.js";
import { loadScript } from "./script.js";

/**
 * The parts of Stripe.js that this module uses (github.com/stripe/stripe-js).
 * @typedef {{type: string, message?: string}} StripeError
 * @typedef {object} PaymentElement
 * @property {(event: string, listener: (event: {error?: StripeError}) => void) => void} on
 * @property {(place: HTMLElement) => void} mount
 * @typedef {object} Elements
 * @property {(type: "payment") => PaymentElement} create
 * @property {(price: {amount: number, currency: string}) => Promise<void> | void} update
 * @property {() => Promise<{error?: StripeError}>} submit
 * @typedef {{confirmationToken?: {id: string}, error?: StripeError}} TokenResult
 * @typedef {object} Stripe
 * @property {(options: object) => Elements} elements
 * @property {(options: {elements: Elements}) => Promise<TokenResult>} createConfirmationToken
 */

/**
 * Converts our minor units to Stripe's where they differ. MinorUnits.swift explains why.
 * @type {Record<string, number>}
 */
const factors = { ISK: 100, MGA: 1 / 100, UGX: 100 };

/**
 * Vouchers and transfers are paid days after the seats' time is up. BLIK doesn't work with payments
 * that are confirmed on the server.
 */
const unfitMethods = ["blik", "boleto", "customer_balance", "konbini", "multibanco", "oxxo"];

/** @param {import("./form.js").Price} price */
const asStripe = ({ amount, currency }) => ({
  amount: Math.round(amount * (factors[currency] ?? 1)), currency: currency.toLowerCase(),
});

/** @type {import("./form.js").Provider} */
export const stripe = {
  async mount(place, { script, publishable_key: key, methods }, price) {
    await loadScript(script);
    const provider = window.Stripe(key, { locale: language });
    const elements = provider.elements({
      mode: "payment", ...asStripe(price), appearance: appearance(),
      // The PaymentIntent has to say the same, or Stripe rejects the payment.
      ...methods === "card" ? { paymentMethodTypes: ["card"] }
        : { excludedPaymentMethodTypes: unfitMethods },
    });
    const element = elements.create("payment");
    await new Promise((resolve, reject) => {
      element.on("ready", resolve);
      element.on("loaderror", ({ error }) => reject(new Error(error?.message)));
      element.mount(place);
    });
    return {
      update: (newPrice) => elements.update(asStripe(newPrice)),
      async token() {
        const { error: missing } = await elements.submit();
        if (missing) throw explained(missing);
        const { confirmationToken, error } = await provider.createConfirmationToken({ elements });
        if (!confirmationToken) throw explained(error);
        return confirmationToken.id;
      },
    };
  },

  /**
   * Banks, iDEAL or PayPal have pages of their own, and send the buyer back to this one. Without a
   * page, the buyer approves in an app.
   */
  follow: ({ url }) => ({
    title: words.bankAsks, hint: words.bankHint,
    ...url ? {
      otherWay: words.cancelAtBank, element: make("a.main", { href: url }, words.toBank),
      begin: () => location.assign(url),
    } : { element: make("div") },
  }),
};

/**
 * Stripe's messages about a card or a missing field are meant for buyers, and in their language.
 * @param {StripeError | undefined} error
 */
function explained(error) {
  if (error?.message && ["card_error", "validation_error"].includes(error.type)) {
    return new Explained(error.message);
  }
  if (error?.type === "api_connection_error") return new Explained(words.notSent);
  // Only the shop can fix other errors.
  console.warn(`Stripe: ${error?.message}`);
  return new Explained(words.formFailed);
}

/** The page's own colours. */
function appearance() {
  const style = getComputedStyle(document.documentElement);
  /** @param {string} name */
  const colour = (name) => style.getPropertyValue(name).trim();
  return {
    theme: matchMedia("(prefers-color-scheme: dark)").matches ? "night" : "stripe",
    variables: {
      colorPrimary: colour("--main"), colorBackground: colour("--card"), colorText: colour("--ink"),
      colorDanger: colour("--warn"),
    },
  };
}
