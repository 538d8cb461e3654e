// Reads the tables that people save from their spreadsheets.

/**
 * Spreadsheets also save UTF-16 and Windows-1252.
 * @param {File} file
 */
async function decode(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const marked = { 0xfffe: "utf-16le", 0xfeff: "utf-16be" }[bytes[0] << 8 | bytes[1]];
  try {
    return new TextDecoder(marked ?? "utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/** The API refuses a text with NUL before it can name the file's format. */
export const textOf = async (/** @type {File} */ file) =>
  (await decode(file)).replaceAll("\0", "\x01");
