// The field for a code or a name. A hand scanner is a keyboard that types the code and Enter,
// wherever the focus is.
import { make } from "../common/dom.js";
import { codeOf } from "./gate.js";
import { isCodeKey, readings } from "./keyboard.js";

/** A hand scanner has finished by then, so the beginning of its code isn't taken for a name. */
const typingPauseMs = 300;
/** A longer text with digits is a mistyped code. A shorter one may be a seat. */
const seatLengthMax = 15;

/** @param {string} text @param {string[]} read what its keys spell in each layout */
function isName(text, read) {
  if (text.includes("://")) return false;
  if (/\w@.+\.\w/.test(text) || text.length <= seatLengthMax) return true;
  return !/\d/.test(text + read[0]) && (/\s/.test(text) || ![text, ...read].some(codeOf));
}

/**
 * @param {(texts: string[]) => Promise<string>} scan tries the texts, and returns the verdict
 * @param {(name: string, isComplete: boolean) => unknown} search
 * @param {AbortSignal} signal
 */
export function entryField(scan, search, signal) {
  const label = "Ticket code or name";
  const input = make("input", {
    id: "code", placeholder: label, "aria-label": label, autocomplete: "off", autocapitalize: "off",
    spellcheck: false, enterKeyHint: "go",
  });
  input.setAttribute("autocorrect", "off");
  // The keys that have typed the text in the field.
  /** @type {string[]} */
  let keys = [];
  let timer = 0;
  function submit() {
    const [text, read] = [input.value.trim(), readings(keys)];
    keys = [];
    clearTimeout(timer);
    if (isName(text, read)) {
      search(text, true);
      input.select();
      return;
    }
    input.value = "";
    search("", false);
    scan(text.includes("://") ? [text] : [text, ...read]).then((kind) => {
      if (input.value || !["unknown", "unlisted", "notACode"].includes(kind)) return;
      // It may have a typo, so it comes back. It is selected, so the next code replaces it.
      input.value = text;
      input.select();
    });
  }
  input.oninput = () => {
    clearTimeout(timer);
    const name = /\d/.test(input.value) ? "" : input.value.trim();
    timer = setTimeout(() => search(name.length > 1 ? name : "", false), typingPauseMs);
  };
  addEventListener("keydown", (event) => {
    if (event.key === "Enter" && event.target === input) submit();
    if (event.ctrlKey || event.metaKey || !isCodeKey(event.code) && !/^\w$/.test(event.key)) return;
    if (event.target !== input) {
      input.value = "";
      input.focus({ preventScroll: true });
    }
    if (!input.value) keys = [];
    if (isCodeKey(event.code)) keys.push(event.code);
  }, { signal });
  return make("div.entry", {}, input,
    make("button.main", { type: "button", onclick: submit }, "Check"));
}
