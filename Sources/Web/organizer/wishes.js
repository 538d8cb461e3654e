// A show's waiting list or ballot: its settings, and who waits.
import { number } from "../buyer/words.js";
import { fill, make } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { bound, card, choice, entry, form, hint, input, Mistake, note, select, toast }
  from "./controls.js";
import { figures, table } from "./figures.js";
import { buyerOf } from "./payouts.js";
import { drawHint } from "./queue.js";
import { ask, isRefusal, read, readAll, refresh, watch } from "./session.js";
import { isOver } from "./status.js";
import { isAhead, when } from "./zones.js";

const refreshEveryMs = 2_000;
const namesMax = 500;
const offerSecondsMax = 604_800;
/** An offer that is made at night is still there on the next day. */
const usualOfferSeconds = 86_400, nightSeconds = 43_200;
const states = [
  ["off", "Off: returned seats go on public sale"],
  ["open", "Open: buyers can join, and get returned seats first"],
  ["closed", "Closed: nobody else can join, but those on the list still get seats"],
];
const units = [["60", "minutes"], ["3600", "hours"], ["86400", "days"]];

/**
 * @param {{draw?: {entries?: number, closed_at?: string},
 *   ballot?: {decided: number, ended_at: string | null}}} list
 * @param {import("./types.js").Show} show @returns {Record<string, string>}
 */
function ballotFigures({ draw, ballot }, show) {
  if (!draw) return {};
  if (ballot?.ended_at) return { Ballot: "Finished", "Entries in the draw": number(draw.entries) };
  if (ballot) return { "Entries decided": `${number(ballot.decided)} of ${number(draw.entries)}` };
  return draw.closed_at || !show.on_sale_at ? { Ballot: "Waiting for the draw" }
    : { Draw: when(show.on_sale_at, show.time_zone) };
}

/**
 * @typedef {Pick<import("./types.js").Order, "holder">
 *   & {pick: {quantity: number}, position: number | null, expires_at?: string}} Wish
 * @param {import("./types.js").Show} show @param {AbortSignal} signal
 */
async function whoWaits(show, signal) {
  /** @type {Wish[]} */
  const wishes = await readAll(`/events/${show.event_id}/wishes/open`, signal, {}, namesMax)
    // A node of the last release takes "open" for a wish's id.
    .catch((error) => (isRefusal(error, "not_found") ? [] : Promise.reject(error)));
  wishes.sort((one, other) => (one.position ?? 0) - (other.position ?? 0));
  return wishes.length > 0 && card("Who is waiting",
    table(["Name", "Seats", "Place"], wishes.map(({ expires_at: end, ...wish }) => [
      [wish.holder?.name, wish.holder?.email].filter(Boolean).join(" · ") || buyerOf(wish),
      wish.pick.quantity,
      end ? `Has an offer until ${when(end, show.time_zone)}` : wish.position ?? "In the draw",
    ]), ""),
    wishes.length >= namesMax && hint(`These are the ${wishes.length} who joined first.`));
}

/** @type {import("./show.js").Tab} */
export async function showWishes(panel, { show }, signal) {
  if (isOver(show)) return fill(panel, note("Sales are over, so nobody waits any more."));
  const path = `/events/${show.event_id}/wishes`;
  let isNew = false;
  const before = await read(path, signal).catch((error) => {
    if (!isRefusal(error, "not_found")) throw error;
    isNew = true;
    return { state: "off", order: "arrival", offer_seconds: usualOfferSeconds, wishes: 0 };
  });
  const [size] = units.findLast(([one]) => before.offer_seconds % Number(one) === 0) ?? units[0];
  const shownTime = Math.ceil(before.offer_seconds / Number(size));
  const fields = { state: before.state, isBallot: before.order === "lot", time: shownTime };
  const time = bound(fields, "time", { type: "number", min: 1, required: true });
  const unit = select(units, size);
  async function work() {
    const seconds = fields.time * Number(unit.value), order = fields.isBallot ? "lot" : "arrival";
    if (seconds > offerSecondsMax) throw new Mistake("An offer can last up to 7 days.", time);
    await ask("PUT", path, { body: {
      state: fields.state, ...(order !== before.order && { order }),
      ...((isNew || seconds !== shownTime * Number(size)) && { offer_seconds: seconds }),
    } });
    toast("Saved.");
    refresh();
  }
  const progress = make("div", { hidden: before.state === "off" && before.wishes === 0 });
  const names = make("div");
  fill(panel, progress, card("Waiting list",
    hint("Buyers say which seats they want. When such seats are free, they are reserved for the "
      + `first buyer on the list. ${sendsMail ? "Buyers who gave an email address are told."
        : "This shop sends no mail, so give buyers time to come back."}`),
    before.offer_seconds < nightSeconds
      && note("An offer that is made at night may end before its buyer sees it. A day is safer."),
    show.waiting_room && note("A ballot comes before the waiting room. Afterwards, buyers can join "
      + "the list only for seats that are sold out."),
    form([
      make("fieldset", { ariaLabel: "State" }, states.map(([state, label]) => choice(label, input({
        type: "radio", name: "state", checked: state === fields.state,
        onchange: () => { fields.state = state; },
      })))),
      make("div.entries", {}, entry("Time to pay for an offer", time,
        "An offer ends earlier if the show starts."), entry("Unit", unit)),
      isAhead(show.on_sale_at) && choice(
        "Hold a ballot: draw lots among everybody who joins before sales open",
        bound(fields, "isBallot", { type: "checkbox", disabled: before.wishes > 0 })),
      isAhead(show.on_sale_at) && drawHint(),
    ], { label: "Save", work })), names);
  return progress.hidden || watch(progress, refreshEveryMs, signal, async () => {
    const list = await read(path, signal);
    fill(progress, figures({
      Waiting: list.waiting, "Joined so far": list.wishes, ...ballotFigures(list, show),
    }));
    // A long list takes many requests, so it is read only once.
    if (list.wishes > namesMax && names.hasChildNodes()) return;
    const fresh = make("div", {}, await whoWaits(show, signal));
    // Replacing the same text would drop the selection of somebody who is copying an address.
    if (!fresh.isEqualNode(names.firstChild)) fill(names, fresh);
  });
}
