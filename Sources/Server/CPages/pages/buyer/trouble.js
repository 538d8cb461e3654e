// When a call doesn't do what was asked for: what the buyer reads, and a button that tells it.
import { NoAnswer } from "../common/api.js";
import { make } from "../common/dom.js";
import { words } from "./words.js";

/** An error whose message is written for the buyer. */
export class Explained extends Error {}

export function explain(error) {
  if (error instanceof Explained) return error.message;
  if (error instanceof NoAnswer) return words.noAnswer;
  if (error.problem?.errors?.[0]?.field === "holder.email") return words.emailInvalid;
  switch (error.code) {
    case "rate_limited": case "overloaded": return words.tooFast;
    case "payment_declined": return words.reasons[error.problem.reason] ?? words.declined;
    case "payment_refused": return words.refused;
    case "not_on_sale": return words.notOnSale;
    // Seats, unless a field is named that was sent too often.
    case "limit_exceeded":
      return error.problem.errors ? words.failed(error.message) : words.tooMany;
    case "not_found": return words.notFound;
    case "event_archived": return words.past;
    case "hold_expired": case "hold_released": return words.expired;
    default: return words.failed(error.message);
  }
}

/**
 * A button whose work takes a while: it can't be pressed twice, and `tell` has what went wrong.
 * It stays in the order of focus meanwhile.
 * @param {string | HTMLElement} label
 * @param {() => unknown} work
 * @param {(text: string) => void} tell
 * @param {{kind?: string, id?: string}} [look]
 */
export function button(label, work, tell, { kind = "quiet", id } = {}) {
  const element = make(`button.${kind}`, { type: "button", id }, label);
  element.onclick = async () => {
    if (element.ariaBusy === "true") return;
    element.ariaBusy = "true";
    tell("");
    try {
      await work();
    } catch (error) {
      tell(explain(error));
    }
    element.ariaBusy = "false";
  };
  return element;
}

/** A place for what went wrong, and the function that writes there. */
export function alertBox() {
  const box = make("p.alert", { role: "alert", hidden: true });
  const tell = (text) => {
    box.textContent = text;
    box.hidden = !text;
  };
  return { box, tell };
}
