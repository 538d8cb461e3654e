// The two dialogs of a new hall: one imports seats, and one names the hall before it is saved.
import { Refusal } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { encodingChoice, textOf, Unreadable } from "../common/files.js";
import { inGroup } from "../common/groups.js";
import { button, dialog } from "./controls.js";
import { tooLarge } from "./faults.js";
import { capacityText, plain, seatCountMax } from "./hall.js";
import { hallFrom, seatCount } from "./reading.js";
import { explain } from "./saving.js";
import { sectionsOf } from "./writing.js";

/** @typedef {import("./hall.js").Hall} Hall */

const example = "Section,Row,Seat\nStalls,A,1-20\nStalls,B,\"1-10, aisle, 11-22\"\nBalcony,A,1-30";

/** @type {(label: string, input: HTMLElement) => HTMLElement} */
const entry = (label, input) => make("label.stacked", {}, make("span", {}, label), input);
/** @type {(look: string, texts: string[]) => HTMLElement | false} */
const list = (look, texts) =>
  texts.length > 0 && make(`ul.${look}`, {}, texts.map((text) => make("li", {}, text)));

/**
 * The sections, in the order in which they are sold.
 * @param {Hall} hall @param {(hall: Hall) => void} [reorder]
 */
function summary(hall, reorder) {
  const [first, ...later] = sectionsOf(hall).filter(({ standing }) => !standing);
  const lines = hall.sections.map((section) => {
    const { key, name } = section, others = hall.sections.filter((one) => one !== section);
    return make("li", {},
      `${name}: ${capacityText(hall.items.filter((item) => item.section === key))}`,
      reorder && later.some((one) => one.key === key) && Object.assign(
        button("Sell first", () => reorder({ ...hall, sections: [section, ...others] })),
        { ariaLabel: `Sell first: ${name}` }));
  });
  const rest = later.length ? ", and fills each section to its last row before the next" : "";
  return make("div", {}, first && make("p", {}, `“Best available” begins with ${first.name}, row `
    + `${first.rows[0].id}${rest}. You can’t change this order after saving.`),
  make("ul.tally", {}, lines));
}

/**
 * @param {HTMLElement} parent @param {import("./saving.js").Ask} ask
 * @param {number} group any that knows the key @param {import("./board.js").Board} board
 */
export function showImport(parent, ask, group, board) {
  const { desk } = board;
  /** @type {Hall | undefined} */
  let found;
  let round = 0;
  const result = make("div.result", { role: "status" });
  const pasted = make("textarea", { rows: 6, placeholder: example, oninput: () => offer() });
  const encoding = encodingChoice();
  const file = make("input", { type: "file", onchange: async () => {
    try {
      if (file.files[0]) await read(await textOf(file.files[0], encoding.value));
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      offer(undefined, list("wrong", [error.message]));
    }
  } });
  // Without this, choosing the same file again after correcting it isn't a change.
  file.onclick = () => { file.value = ""; };
  const next = button("Read the table", () => {
    const hall = found;
    if (!hall) return read(pasted.value);
    desk.select([]);
    desk.apply(({ name, zone }) => ({ ...hall, name: hall.name || name, zone: hall.zone || zone }));
    board.fit();
    element.close();
  }, "chief");
  /** @param {Hall} [hall] @param {unknown[]} inside */
  function offer(hall, ...inside) {
    found = hall;
    round += 1;
    next.textContent = hall ? "Use these seats" : "Read the table";
    fill(result, inside);
  }
  /** @param {Hall} hall @param {string[]} notes */
  function preview(hall, notes) {
    const reorder = (/** @type {Hall} */ changed) => {
      preview(changed, notes.filter((note) => !note.startsWith("in the file's order")));
      next.focus({ preventScroll: true });
    };
    offer(hall, make("strong", {}, `Found ${capacityText(hall.items)}`), summary(hall, reorder),
      list("remarks", notes), desk.hall.sections.length > 0
        && make("p.aside", {}, "These seats replace your drawing. You can undo that."));
  }
  /** @param {string} text */
  async function read(text) {
    if (!text.trim()) return offer(undefined, list("wrong", ["Paste a table or open a file."]));
    offer(undefined, "Reading…");
    const asked = round;
    try {
      const answer = await ask("POST", inGroup(group, "/seating-plans"), { body: { text } });
      const { venue, drawing, notes } = answer.body;
      if (asked !== round) return;
      const count = seatCount(venue);
      if (count > seatCountMax) {
        return offer(undefined, list("wrong", [`${tooLarge(count)} Use “holdfast venue add”.`]));
      }
      preview(hallFrom(venue, drawing, false), notes);
    } catch (error) {
      if (asked !== round || !element.isConnected) return;
      /** @type {{message: string}[] | undefined} */
      const errors = error instanceof Refusal ? error.problem.errors : undefined;
      offer(undefined, list("wrong", errors?.map((one) => one.message) ?? [explain(error)]));
    }
  }
  const element = dialog(parent, "Import seats", [
    entry("Paste a table from a spreadsheet", pasted),
    entry("Or open a table (CSV) or a pretix seating plan (JSON)", file),
    entry("The file’s encoding", encoding), result,
  ], [next]);
}

/**
 * @param {HTMLElement} parent @param {Hall} hall @param {string[]} warnings
 * @param {import("./saving.js").Groups} groups
 * @param {(names: {name: string, zone: string}, group: number) => void} onDone
 */
export function showNaming(parent, hall, warnings, { answering, missing }, onDone) {
  const own = hall.zone || Intl.DateTimeFormat().resolvedOptions().timeZone;
  const zones = new Set([own, ...Intl.supportedValuesOf("timeZone")]);
  const zone = make("select", {}, [...zones].sort().map((id) =>
    make("option", { value: id, selected: id === own }, id.replaceAll("_", " "))));
  const group = make("select", {}, [...answering, ...missing].sort((a, b) => a - b).map((value) =>
    make("option", { value },
      `Group ${value}${missing.includes(value) ? " (not answering)" : ""}`)));
  const name = make("input", {
    value: hall.name, required: true, maxLength: 80, autocomplete: "off",
    onkeydown: (/** @type {KeyboardEvent} */ event) => event.key === "Enter" && finish(event),
  });
  /** @param {Event} [event] */
  function finish(event) {
    event?.preventDefault();
    name.value = plain(name.value);
    if (!name.reportValidity()) return;
    element.close();
    onDone({ name: name.value, zone: zone.value }, Number(group.value));
  }
  const element = dialog(parent, "Save this hall", [
    entry("Name of the hall", name), entry("Time zone", zone),
    group.length > 1 && entry("Group of servers (this can’t be changed later)", group),
    summary(hall), list("remarks", warnings),
    make("p.aside", {}, "You can move things later, but you can’t add, remove or rename seats."),
  ], [button("Save hall", finish, "chief")]);
}
