// Razorpay's window over the page (razorpay.com/docs/payments/payment-gateway/web-integration). The
// buyer pays there first, and the next commit sends the window's result.
import { secondsUntil } from "../buyer/clock.js";
import { fill, make } from "../common/dom.js";
import { alertBox, button } from "../buyer/trouble.js";
import { words } from "../buyer/words.js";
import { loadScript } from "./script.js";

/**
 * The parts of Razorpay's script that this module uses.
 * @typedef {{open: () => void, close: () => void}} Checkout
 * @typedef {{razorpay_payment_id: string, razorpay_signature: string}} Payment
 */

/**
 * These browsers can't show the bank's page over ours, so the buyer has to leave the page, and
 * Razorpay posts a form to bring them back (razorpay.com/docs, "Callback URL").
 */
const leavesPage = /Instagram|FBA[NV]|FB_IAB|Opera Mini|UCBrowser|; wv\)/.test(navigator.userAgent);

/** @type {import("./form.js").Provider} */
export const razorpay = {
  async mount(place, { script }) {
    // Loaded now, so that the window opens without delay.
    await loadScript(script);
    fill(place, make("p.hint", {}, words.payInWindow));
    return { update() {}, token: async () => "" };
  },

  follow(action, { script }, prove) {
    const { expires_at: end = "" } = action;
    /** @type {Checkout | undefined} */
    let checkout;
    const { box, tell } = alertBox();
    const open = button(words.openWindow, async () => {
      await loadScript(script);
      if (checkout) return;
      checkout = new window.Razorpay({
        key: action.key_id, order_id: action.provider_order_id, amount: action.amount,
        currency: action.currency, name: document.title,
        ...leavesPage
          && { redirect: true, callback_url: `${location.origin}/payments/window/return` },
        // A later payment would only be refunded, because the seats are gone by then.
        timeout: secondsUntil(end),
        /** @param {Payment} payment */
        handler: ({ razorpay_payment_id: token, razorpay_signature: signature }) => {
          checkout = undefined;
          prove({ token, signature });
        },
        modal: { ondismiss: () => { checkout = undefined; } },
      });
      checkout.open();
    }, tell, { kind: "main", id: "open-window" });
    return {
      title: words.inWindow, hint: words.windowHint, otherWay: words.otherInWindow,
      element: make("div", {}, box, open),
      begin: () => open.click(),
      end: () => checkout?.close(),
    };
  },
};
