// The list of halls, their names, addresses and time zones, and the place of the editor.
import { fill, make } from "../common/dom.js";
import {
  button, counted, entry, hint, input, link, question, select, title, toast,
} from "./controls.js";
import { saveKeepingHours } from "./hours.js";
import { ask, isIncomplete, key, readMerged } from "./session.js";

/** @typedef {import("./types.js").Hall} Hall */

/** @type {import("./app.js").View} */
export async function showHalls(main, _, signal) {
  /** @type {Hall[]} */
  const halls = await readMerged("/venues", signal);
  fill(main, title("Halls", link("New hall", "#hall/new", ".primary")),
    halls.length === 0 && !isIncomplete()
      && hint("You have no halls yet. Draw one, and use it for all its shows."),
    make("ul.lines", {}, halls.map((hall) => make("li", {}, make("div", {},
      make("div.about", {}, make("strong", {}, hall.name),
        hint([counted(hall.seat_count, "seat"), hall.time_zone ?? "no time zone",
          hall.address ?? "no address"].join(" · "))),
      make("div.actions", {}, link("Edit drawing", `#hall/${hall.venue_id}`),
        button("Name and address", () => rename(hall)),
        link("New show", `#new/${hall.venue_id}`)))))));
}

/** @param {Hall} hall */
function rename(hall) {
  const name = input({ value: hall.name, required: true, maxLength: 256 });
  const current = hall.time_zone ?? Intl.DateTimeFormat().resolvedOptions().timeZone;
  const known = new Set([current, ...Intl.supportedValuesOf("timeZone")]);
  const zone = select([...known].sort().map((id) => [id, id.replaceAll("_", " ")]), current);
  const address = input({ value: hall.address ?? "", maxLength: 256 });
  question("Name and address", [entry("Name", name),
    entry("Address", address, "Buyers see it with each show."),
    entry("Time zone", zone)], {
    label: "Save",
    async work() {
      const body =
        { name: name.value.trim(), address: address.value.trim() || null, time_zone: zone.value };
      const save = () => ask("PATCH", `/venues/${hall.venue_id}`, { body });
      await saveKeepingHours(hall, zone.value, save);
    },
  });
}

/** @type {import("./app.js").View} */
export async function showEditor(main, [id], signal) {
  const editor = await import("../editor/editor.js");
  const venueId = id === "new" ? undefined : id;
  document.title = `${venueId ? "Edit drawing" : "New hall"} · Holdfast`;
  await editor.show(main, {
    key: key() ?? "", venueId, signal,
    onSaved(/** @type {Hall} */ hall) {
      toast(`${hall.name} is saved.${venueId ? "" : " Now create a show in it."}`);
      location.hash = venueId ? "#halls" : `#new/${hall.venue_id}`;
    },
  });
}
