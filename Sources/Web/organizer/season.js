// A subscriber's further dates, for which the till sells the same seats.
import { fill, make } from "../common/dom.js";
import { firstHall } from "../common/halls.js";
import { presalesOf } from "./allotments.js";
import { bound, choice, entry, explain, hint, input, note, toast } from "./controls.js";
import { chosenPresale, whyNotSelling } from "./counter.js";
import { eachOf } from "./session.js";
import { showsBeside } from "./shows.js";
import { isPast } from "./status.js";
import { nameAndDate } from "./zones.js";

/** @typedef {import("./basket.js").Basket} Basket */

/** The ids of their holds have to fit into an order's metadata, beside a note. */
const datesMax = 30;

/**
 * A date sells from its presale of the same name, or from any before its general sale.
 * @param {Basket} basket @param {AbortSignal} signal
 */
async function otherDates({ show: own, source }, signal) {
  const all = await showsBeside(own.event_id, signal), hall = firstHall(own, all);
  const shows = all.filter((show) =>
    show.event_id !== own.event_id && firstHall(show, all) === hall
      && show.currency === own.currency && show.status === "on_sale" && !isPast(show));
  return eachOf(shows, async (show) => {
    const needsPresale = source.presale || whyNotSelling(show);
    const presales = needsPresale ? await presalesOf(show.event_id, signal) : [];
    return { show, presale: chosenPresale(show, presales, source.presale?.allotment ?? "") };
  });
}

/** @param {Basket} basket @param {import("./basket.js").Source} date @param {() => void} changed */
function dateChoice({ fields }, date, changed) {
  const obstacle = whyNotSelling(date.show, date.presale);
  const box = input({
    type: "checkbox", checked: fields.others.includes(date), disabled: Boolean(obstacle),
  });
  box.onchange = () => {
    fields.others = fields.others.filter((one) => one !== date);
    if (fields.others.length + 1 === datesMax) {
      box.checked = false;
      toast(`A sale has at most ${datesMax} dates.`);
    }
    if (box.checked) fields.others.push(date);
    changed();
  };
  const remarks = [date.presale?.allotment, obstacle].filter(Boolean);
  return choice([nameAndDate(date.show), ...remarks].join(" · "), box);
}

/** @param {Basket} basket @param {() => void} changed @param {AbortSignal} signal */
export function seasonEntries(basket, changed, signal) {
  const { fields, show } = basket, list = make("div.season");
  async function load() {
    const dates = await otherDates(basket, signal);
    const ticked = fields.others.map((one) => one.show.event_id);
    fields.others = dates.filter((one) =>
      ticked.includes(one.show.event_id) && !whyNotSelling(one.show, one.presale));
    fill(list, dates.map((date) => dateChoice(basket, date, changed)),
      dates.length === 0 && hint("No other show in this hall is on sale."));
    if (ticked.length > 0) changed();
  }
  const price = bound(fields, "price", { id: "season-price", inputMode: "decimal" });
  const element = make("details", { open: fields.others.length > 0 },
    make("summary", {}, "Subscription: the same seats on more dates"), list,
    entry(`Price of one seat for all dates (${show.currency})`, price,
      "Leave it empty for the usual prices."));
  element.ontoggle = () => element.open
    && load().catch((error) => signal.aborted || fill(list, note(explain(error))));
  return element;
}
