// The rule for email addresses. The API, its search and the mail have the same rule in
// EmailAddress.swift, and a test tries both on one list of examples.

const BYTES_MAX = 254;
const NAME = /^(?![-|/]|.*=\?)[-\w.!#$%&'*+/=?^`{|}~\u00a1-\uffff]+$/;
const LABEL = /^(?!-)[-\w\u00a1-\uffff]+$/;

/**
 * Returns the address as the API stores it, or null if no mail can be sent to it. Use it with a
 * text field, because `type="email"` has another rule in each browser.
 * @param {string} typed
 * @returns {string | null}
 */
export function emailAddress(typed) {
  // Joiners shape the words of Arabic and Indic scripts, so they stay there.
  const address = typed.replace(/([\u0600-\u1cff](?:\u200c|\u200d))|\p{DI}/gu, "$1")
    .replace(/[\u2010\u2011]/g, "-").trim().normalize().replace(/^mailto:/i, "");
  const [name = "", domain = "", ...rest] = address.split("@");
  const labels = domain.split(".");
  const isFit = rest.length === 0 && !/\s/.test(address) && NAME.test(name)
    && labels.length > 1 && labels.every((label) => LABEL.test(label))
    && new TextEncoder().encode(address).length <= BYTES_MAX;
  return isFit ? address : null;
}

/** The properties of an input for an address. */
export const EMAIL_FIELD = {
  type: "text", inputMode: "email", autocapitalize: "none", spellcheck: false, maxLength: BYTES_MAX,
};
