// Fields, buttons, forms and questions, and what they say when something goes wrong.
import { EMAIL_FIELD, emailAddress } from "../common/address.js";
import { NoAnswer, Refusal } from "../common/api.js";
import { make } from "../common/dom.js";

const toastMs = 6_000;

/** Something that the user can correct. */
export class Mistake extends Error {
  /**
   * @param {string} message
   * @param {HTMLElement | string} [input] where to correct it, or that element's id
   */
  constructor(message, input) {
    super(message);
    this.input = typeof input === "string" ? document.getElementById(input) : input;
  }
}

/** @type {Record<string, string>} */
const refusals = {
  not_found: "This doesn’t exist, or your key can’t see it.",
  unauthenticated: "Your key belongs to another group of servers, so it doesn’t work here.",
  forbidden: "Your key isn’t allowed to do this. Ask a manager.",
  event_archived: "This show is archived, so only its sales, orders and lists are left.",
  not_on_sale: "This show was paused, ended or cancelled in the meantime. Reload the page.",
  seats_unavailable: "Some of these seats were just taken. Please choose again.",
  payment_pending: "A payment for these seats is under way. Try again when it has finished.",
  hold_expired: "The seats were reserved for too long. Please choose them again.",
  hold_released: "The seats were released, or the order or show was changed in the meantime.",
  hold_committed: "These seats were already paid for at another till.",
  refund_paid: "This refund was already paid out by somebody else. Don’t pay it twice.",
  payment_declined: "The reservation was released in the meantime.",
  content_too_large: "This is too large. A file can have 8 MB, and a show about 3,000 prices for "
    + "rows and groups of neighbouring seats. Give more neighbours the same price.",
  rate_limited: "There are too many requests right now. Try again in a moment.",
};

/** @param {unknown} error */
export function explain(error) {
  if (error instanceof Mistake) return error.message;
  if (error instanceof NoAnswer) return "Holdfast isn’t answering. It’s safe to try again.";
  if (error instanceof Refusal && error.isBallotFirst) {
    return "The ballot is being drawn. You can sell seats as soon as it has finished.";
  }
  if (error instanceof Refusal) return refusals[error.code] ?? error.message;
  reportError(error);
  return "Something went wrong on this page. Please reload it.";
}

let toastTimer = 0;

/**
 * Says that something is done, for a few seconds or until the next click.
 * @param {string} text
 */
export function toast(text) {
  const element = /** @type {HTMLElement} */ (document.getElementById("toast"));
  element.textContent = text;
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => element.replaceChildren(), toastMs);
  addEventListener("pointerdown", () => element.replaceChildren(), { once: true });
}

/** @param {string} address */
export async function copyLink(address) {
  // Pages that don't come by HTTPS have no clipboard.
  if (!navigator.clipboard) return prompt("Copy this link:", address);
  await navigator.clipboard.writeText(address);
  return toast("The link is copied.");
}

let entryCount = 0;

/**
 * An input with its label.
 * @param {string} label @param {HTMLElement} input @param {string | Node} [hint]
 */
export function entry(label, input, hint) {
  entryCount += 1;
  input.id ||= `entry-${entryCount}`;
  if (hint) input.setAttribute("aria-describedby", `${input.id}-hint`);
  return make("div.entry", {}, make("label", { htmlFor: input.id }, label), input,
    hint && make("p.hint", { id: `${input.id}-hint` }, hint));
}

/** @param {object} [properties] @returns {HTMLInputElement} */
export const input = (properties) => make("input", { autocomplete: "off", ...properties });

/**
 * An input that shows a field of an object, and writes to it.
 * @param {Record<string, unknown>} fields @param {string} name
 * @param {Record<string, unknown>} [properties]
 */
export function bound(fields, name, properties) {
  const element = input(properties);
  const property = element.type === "checkbox" ? "checked" : "value";
  element.oninput = () => { fields[name] = element[property]; };
  return Object.assign(element, { [property]: fields[name] ?? "" });
}

/**
 * The entries for the person whom tickets are for. `holderOf` reads them.
 * @param {{name?: string, email?: string}} fields
 */
export const holderEntries = (fields, suffix = "") => [
  entry(`Name${suffix}`, bound(fields, "name", { id: "holder-name", maxLength: 256 })),
  entry(`Email${suffix}`, bound(fields, "email", { id: "holder-email", ...EMAIL_FIELD })),
];

/** @param {{name?: string, email?: string, language?: string}} fields */
export function holderOf({ name, email: typed, language }) {
  const email = emailAddress(typed ?? "");
  if (typed?.trim() && !email) {
    throw new Mistake("Enter an address such as ann@example.org, or none.", "holder-email");
  }
  return { name: name?.trim() || null, email, language };
}

/**
 * Like `bound`, for a text of several lines.
 * @param {Record<string, unknown>} fields @param {string} name
 */
export function boundLines(fields, name, rows = 5) {
  const element = make("textarea", { id: name, rows, value: fields[name] ?? "" });
  element.oninput = () => { fields[name] = element.value; };
  return element;
}

/**
 * @param {string[][]} options each a value and its text
 * @param {string | null} [value] @returns {HTMLSelectElement}
 */
export const select = (options, value) => make("select", {}, options.map(([one, text]) =>
  make("option", { value: one, selected: one === value }, text)));

/**
 * A checkbox or radio button with its label.
 * @param {string} label @param {HTMLInputElement} box
 */
export const choice = (label, box) => make("label.choice", {}, box, label);

/** @param {string | Node} text */
export const hint = (text) => make("p.hint", {}, text);

/** @param {string} text */
export const note = (text) => make("p.note", {}, text);

/**
 * @param {string} text @param {string} href
 * @param {string} [kind] more classes, such as `.primary`
 */
export const link = (text, href, kind = "") =>
  make(`a.act${kind}`, { href, target: href.startsWith("#") ? undefined : "_blank" }, text);

/**
 * Runs `work` unless it is running already, so a double click does nothing twice.
 * @param {HTMLElement} element @param {() => unknown} work @param {(error: unknown) => void} fail
 */
async function runOnce(element, work, fail) {
  if (element.ariaBusy) return;
  element.ariaBusy = "true";
  try {
    await work();
  } catch (error) {
    if (!(error instanceof DOMException && error.name === "AbortError")) fail(error);
  } finally {
    element.removeAttribute("aria-busy");
  }
}

/**
 * @param {string} text @param {() => unknown} work
 * @param {string} [kind] more classes, such as `.primary`
 * @returns {HTMLButtonElement}
 */
export function button(text, work, kind = "") {
  const element = make(`button.act${kind}`, {
    type: "button", onclick: () => runOnce(element, work, (error) => toast(explain(error))),
  }, text);
  return element;
}

/**
 * @typedef {object} Action
 * @property {string} label of the form's main button
 * @property {() => unknown} work may throw a `Mistake`
 * @property {string} [kind] more classes for the button
 * @property {unknown[]} [beside] other buttons
 * @property {boolean} [needsPress] for work that moves money or seats. `.danger` implies it
 */

/**
 * Only a press of the button itself submits the form. Enter in a field doesn't, and neither does a
 * key that is held down.
 * @param {HTMLFormElement} element
 */
function requirePress(element) {
  element.addEventListener("keydown", (event) => {
    const isInField = event.target instanceof Element && event.target.matches("input, select");
    if (event.key === "Enter" && (isInField || event.repeat)) event.preventDefault();
  });
}

/**
 * A form that shows why its work failed, and leads to the field that is wrong.
 * @param {unknown[]} inside @param {Action} action @returns {HTMLFormElement}
 */
export function form(inside, { label, work, kind = "", beside = [], needsPress }) {
  const submit = make(`button.act.primary${kind}`, { type: "submit" }, label);
  const problem = make("p.alert", { role: "alert" });
  const actions = make("div.actions", {}, submit, beside);
  const element = make("form.stack", {}, ...inside, actions);
  const clear = () => {
    problem.remove();
    element.querySelector("[aria-invalid]")?.removeAttribute("aria-invalid");
  };
  if (needsPress || kind === ".danger") requirePress(element);
  element.addEventListener("input", clear);
  element.addEventListener("submit", (/** @type {Event} */ event) => {
    event.preventDefault();
    clear();
    runOnce(submit, work, (error) => {
      const wrong = error instanceof Mistake ? error.input : undefined;
      problem.textContent = explain(error);
      if (wrong) wrong.after(problem);
      else actions.before(problem);
      wrong?.setAttribute("aria-invalid", "true");
      wrong?.focus();
      problem.scrollIntoView({ block: "nearest" });
    });
  });
  return element;
}

/**
 * A form in a dialog, which closes when the work is done.
 * @param {string} title @param {unknown[]} inside @param {Action} action
 */
export function question(title, inside, action) {
  const close = () => dialog.close();
  /** @type {HTMLDialogElement} */
  const dialog = make("dialog.question", { "aria-label": title, onclose: () => dialog.remove() },
    form([make("h2", { tabIndex: -1, autofocus: true }, title), ...inside], {
      ...action, beside: [button("Go back", close)],
      work: async () => {
        await action.work();
        close();
      },
    }));
  document.getElementById("main")?.append(dialog);
  dialog.showModal();
}

/**
 * A view's heading, which also names the tab, with its buttons.
 * @param {string} text @param {unknown[]} actions
 */
export function title(text, ...actions) {
  document.title = `${text} · Holdfast`;
  return make("div.title", {}, make("h1", {}, text), make("div.actions", {}, actions));
}

/** @param {string} heading @param {unknown[]} inside */
export const card = (heading, ...inside) =>
  make("section.card", {}, make("h2", {}, heading), ...inside);

/**
 * @param {number} count
 * @param {string} noun whose plural ends in s
 */
export const counted = (count, noun) =>
  `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
