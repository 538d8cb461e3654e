// Whether a show is on sale, and the buttons that change it.
import { make } from "../common/dom.js";
import { isOpen } from "./allotments.js";
import { cancelButton } from "./cancel.js";
import { changeShow } from "./change.js";
import { button, choice, input, question, toast } from "./controls.js";
import { confirmDespite } from "./doubts.js";
import { readAll, refresh } from "./session.js";
import { isAhead, when } from "./zones.js";

/**
 * @typedef {import("./types.js").Show} Show
 * @typedef {import("./show.js").Opened} Opened
 */

/** For a show without an end. The buyer's page lists it just as long. */
const usualLengthMs = 6 * 3_600_000;

const endOfPause = "This show’s date has passed, so it will be archived for good some time after "
  + "its pause ends. If it is postponed, enter its new date first, under Details.";

/** @param {Show} show */
export const isDraft = (show) => show.status === "paused" && !show.listed && !show.cancel_at;

/** @param {Show} show */
export const isOver = (show) => show.status === "ended" || show.status === "cancelled";

/** @param {Show} show */
export const isPast = (show) => Date.now()
  > (show.ends_at ? Date.parse(show.ends_at) : Date.parse(show.starts_at) + usualLengthMs);

/**
 * @param {Show} show
 * @param {{presales?: import("./types.js").Presale[], freeCount?: number}} [stock] if it is known.
 *   `freeCount` is the seats on general sale that aren't sold
 */
export function badge(show, stock = {}) {
  const { presales = [], freeCount } = stock;
  /** @param {string} text */
  const sign = (text, kind = "") => make(`span.badge${kind}`, {}, text);
  if (show.status === "cancelled") return sign("Cancelled", ".bad");
  if (show.cancel_at) return sign("About to be cancelled", ".bad");
  if (isPast(show)) return sign("Over");
  if (show.status === "ended") return sign("Sales ended");
  if (show.status === "paused") return sign(isDraft(show) ? "Draft" : "Paused", ".waiting");
  if (show.off_sale_at && !isAhead(show.off_sale_at)) return sign("Box office only");
  const isEarly = isAhead(show.on_sale_at), kept = presales.filter((one) => one.available > 0);
  if (!isEarly && freeCount !== 0) return sign("On sale", ".good");
  if (kept.some((one) => isOpen(one, show))) return sign("Presale", ".good");
  if (isEarly) return sign("Scheduled", ".waiting");
  return kept.length ? sign("Seats held back", ".waiting") : sign("Sold out");
}

/** @param {Opened} opened */
export function statusButtons(opened) {
  const { show } = opened;
  if (show.status === "cancelled" || show.cancel_at) return [];
  const cancel = cancelButton(opened);
  if (show.status === "ended") return [cancel];
  const doubts = show.status === "paused" && isPast(show) ? [endOfPause] : [];
  /** @param {string} text @param {() => unknown} work */
  const asking = (text, work, kind = "") => button(text, () => confirmDespite(doubts, work), kind);
  if (isDraft(show)) return [cancel, asking("Put on sale", () => askToSell(opened), ".primary")];
  return [
    show.status === "paused"
      ? asking("Resume sales", () => set(opened, { status: "on_sale" }, "Sales have resumed."),
        ".primary")
      : button("Pause sales", () => set(opened, { status: "paused" }, "Sales are paused.")),
    asking("End sales", () => askToEnd(opened)), cancel,
  ];
}

/** @param {Opened} opened @param {Record<string, unknown>} changes @param {string} news */
async function set(opened, changes, news) {
  await changeShow(opened, changes);
  toast(news);
  refresh();
}

/** @param {Opened} opened */
async function askToSell(opened) {
  const { event_id: id, name, on_sale_at: from, time_zone: zone } = opened.show;
  const start = from && isAhead(from) ? `from ${when(from, zone)}` : "from now on";
  // A private show that is paused looks like a draft, but it should stay private.
  const orders = await readAll(`/events/${id}/orders`, undefined, { limit: "1" }, 1);
  const listed = input({ type: "checkbox", checked: orders.length === 0 });
  question(`Put ${name} on sale?`, [make("p", {}, `Buyers can buy tickets ${start}.`),
    choice("Show it in the public list of shows", listed)], {
    label: "Start selling",
    work: () => set(opened, { status: "on_sale", listed: listed.checked },
      `${name} is on sale ${start}.`),
  });
}

/** @param {Opened} opened */
function askToEnd(opened) {
  question("End sales for good?", [make("p", {}, "Tickets stay valid, but nobody can buy more, "
    + "not even at the box office. You can’t undo this. To stop for a while, pause instead.")], {
    label: "End sales for good", kind: ".danger",
    work: () => set(opened, { status: "ended" }, "Sales have ended."),
  });
}
