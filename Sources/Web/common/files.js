// Reads the tables that people save from their spreadsheets.
import { make } from "./dom.js";

/** What `POST /seating-plans` takes. */
const megabytesMax = 8;

const encodings = ["UTF-8", "Windows-1252", "Windows-1250", "Windows-1251", "ISO-8859-2", "UTF-16"];

/** The choice of a file's encoding, which the file itself doesn't name. */
export const encodingChoice = () => /** @type {HTMLSelectElement} */ (
  make("select", {}, encodings.map((one) => make("option", {}, one))));

/** Its message says why a file can't be read, and what to do. */
export class Unreadable extends Error {}

/** @param {File} file @param {string} encoding */
export async function textOf(file, encoding) {
  if (file.size > megabytesMax * 2 ** 20) {
    throw new Unreadable(`The file is larger than ${megabytesMax} MiB. Use a command for it.`);
  }
  const text = new TextDecoder(encoding).decode(await file.arrayBuffer());
  // UTF-16 without accents would pass as UTF-8 with zeros.
  const places = ["\uFFFD", "\0"].map((one) => text.indexOf(one)).filter((index) => index >= 0);
  if (places.length === 0) return text;
  const line = text.slice(0, Math.min(...places)).split("\n").length;
  throw new Unreadable(`Line ${line} isn’t text in ${encoding}. Save the file as “CSV UTF-8”, or `
    + "choose its encoding and open it again.");
}
