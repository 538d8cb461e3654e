// When a call doesn't do what was asked for: what the buyer reads, and a button that tells it.
import { NoAnswer } from "../common/api.js";
import { make } from "../common/dom.js";
import { areReadsOpen } from "../common/settings.js";
import { hasToken } from "./identity.js";
import { purchases } from "./memory.js";
import { isPaying } from "./purchase.js";
import { duration, priceText, words } from "./words.js";

/** An error whose message is written for the buyer. */
export class Explained extends Error {}

/** The API's own `detail` is English, and written for programmers. Buyers never see it. */
export function explain(error) {
  if (error instanceof Explained) return error.message;
  if (error instanceof NoAnswer) return navigator.onLine ? words.noAnswer : words.offline;
  const field = error.problem?.errors?.[0]?.field;
  if (field === "holder.email") return words.emailInvalid;
  if (field === "holder.name") return words.nameInvalid;
  switch (error.code) {
    case "rate_limited": return whyThrottled(error);
    case "overloaded": return words.tooFast;
    case "no_leader": case "not_ready": case "storage_full": case "memory_full":
      return words.unavailable;
    case "unauthenticated": return whyUnauthenticated();
    case "forbidden": case "no_provider": return words.notSoldHere;
    case "not_found": return words.notFound;
    case "event_archived": return words.past;
    case "not_on_sale": return error.isBallotFirst ? words.ballotFirst : words.notOnSale;
    case "admission_required": return words.turnOver;
    case "seats_unavailable": case "unknown_seat": return words.seatsGone;
    case "limit_exceeded": return limitOf(field);
    case "ttl_out_of_range": return words.noMoreTime;
    case "hold_expired": return words.expired;
    case "hold_released": return words.dropped;
    case "hold_committed": return words.alreadyPaid;
    case "payment_pending": case "idempotency_in_progress": return words.beingPaid;
    case "amount_changed": return newTotal(error.problem);
    case "payment_declined": return words.reasons[error.problem.reason] ?? words.declined;
    case "payment_refused": return words.refused;
    default:
      // For the shop: the buyer can't help it.
      console.warn(error);
      return words.failed;
  }
}

/** @param {import("../common/api.js").Refusal} refusal */
function whyThrottled({ limit, retryAfterMs }) {
  // This quota comes back when people pay, so its `Retry-After` is no promise.
  if (limit === "unpaid_seats") return words.tooManyUnpaid;
  const wait = duration(Math.ceil(retryAfterMs / 60_000) * 60);
  return retryAfterMs > 10_000 ? words.tryAgainIn(wait) : words.tooFast;
}

const newTotal = ({ amount, currency }) =>
  (currency ? words.amountChanged(priceText(amount, currency)) : words.failed);

function whyUnauthenticated() {
  if (!hasToken()) return areReadsOpen ? words.signInFirst : words.notSoldHere;
  return purchases().some((one) => isPaying(one) && !one.order)
    ? `${words.unknown}. ${words.signedOutHint}` : words.signInAgain;
}

/** A limit is about the buyer's seats, unless it names a field that was sent too often. */
function limitOf(field) {
  if (!field) return words.tooMany;
  return field === "extend_seconds" ? words.noMoreTime : words.tooManyTries;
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
