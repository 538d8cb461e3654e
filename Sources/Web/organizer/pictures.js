// Web addresses of pictures and pages. Holdfast stores the address, and not the file.
import { make } from "../common/dom.js";
import { bound, entry, hint, Mistake } from "./controls.js";

const accepted = /^(https:\/\/[^\s/]|\/(?![/\\]))\S*$/;

/**
 * The address as the API takes it, or null for an empty text.
 * @param {string} text @param {string} id of the input
 */
export function webAddress(text, id) {
  const address = text.trim();
  if (!address || accepted.test(address)) return address || null;
  throw new Mistake("Enter an address that begins with https:// and has no spaces.", id);
}

/**
 * An input for a picture's address, which shows the picture.
 * @param {string} label @param {Record<string, unknown>} fields @param {string} name
 */
export function pictureEntry(label, fields, name) {
  const address = bound(fields, name,
    { id: name, inputMode: "url", placeholder: "https://", maxLength: 1_000 });
  const preview = make("div.preview", { role: "status" });
  function update() {
    const src = address.value.trim();
    const image = accepted.test(src) && make("img", {
      src, alt: "Preview",
      onerror: () => image.replaceWith(hint("There is no picture at this address.")),
    });
    preview.replaceChildren(image || "");
  }
  address.onchange = update;
  update();
  const element = entry(label, address, "The address of a picture on your website.");
  element.append(preview);
  return element;
}
