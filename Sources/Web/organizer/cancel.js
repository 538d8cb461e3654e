// Cancels a show after some minutes, in which the organizer can take that back.
import { learnTime, serverTime } from "../buyer/clock.js";
import { money } from "../buyer/words.js";
import { make } from "../common/dom.js";
import { sendsMail } from "../common/settings.js";
import { worth } from "./amounts.js";
import { changeShow } from "./change.js";
import { expectedAt } from "./contacts.js";
import { button, counted, question, toast } from "./controls.js";
import { ask, isRefusal, newest, read, refresh, watch } from "./session.js";
import { when } from "./zones.js";

/** @typedef {import("./show.js").Opened} Opened */

const delayMinutes = 10;
const checkEveryMs = 2_000;

/** @param {Opened} opened */
export const cancelButton = (opened) =>
  button("Cancel show", () => askToCancel(opened), ".danger");

/**
 * Says when the show will be cancelled. The view is shown again once that has changed.
 * @param {Opened} opened @param {AbortSignal} signal
 */
export function cancellationNotice(opened, signal) {
  const { event_id: id, cancel_at: time, time_zone: zone } = opened.show;
  if (!time) return undefined;
  const notice = make("div.note.stack.screen", { role: "status" },
    make("p", {}, `This show will be cancelled on ${when(time, zone)}. `
      + "Until then, nothing is on sale, and nothing is refunded."),
    make("div.actions", {}, button("Keep the show", () => takeBack(opened), ".primary"),
      button("Cancel now", () => askToCancelNow(opened), ".danger")));
  watch(notice, checkEveryMs, signal, async () => {
    const show = await read(`/events/${id}`, signal).catch(() => undefined);
    if (show && show.cancel_at !== time && !signal.aborted) refresh();
  });
  return notice;
}

/** @param {Opened} opened */
async function takeBack(opened) {
  try {
    const { body: show } = await changeShow(opened, { cancel_at: null });
    toast(`${show.name} isn’t cancelled. ${show.status === "on_sale" ? "Sales have resumed."
      : show.status === "ended" ? "Its sales have ended." : "Its sales stay paused."}`);
  } catch (error) {
    if (!isRefusal(error, "not_on_sale")) throw error;
    toast(`It’s too late: ${opened.show.name} is cancelled.`);
  }
  refresh();
}

/**
 * The question and its consequences. It names the date, because many shows have the same name.
 * @param {Opened} opened
 */
async function describe({ show }) {
  const expected = await expectedAt(show, undefined);
  const orders = expected.filter(({ status }) => status === "confirmed");
  const reserved = expected.length - orders.length;
  const seats = orders.flatMap((order) => order.seats);
  const hasOnline = orders.some(({ payment }) => payment && payment.provider !== "external");
  return {
    heading: `Cancel ${show.name} on ${when(show.starts_at, show.time_zone)}?`,
    label: orders.length ? "Cancel show and refund" : "Cancel this show",
    consequences: (orders.length === 0 ? ["No tickets are sold, so nothing is refunded."] : [
      `This cancels ${counted(orders.length, "order")} with ${counted(seats.length, "ticket")}, `
        + `and refunds ${money(worth(seats), show.currency)}.`,
      `${hasOnline ? "Online payments go back automatically. " : ""}Money that you took yourself `
        + "is listed under Sales, for you to pay out. "
        + `${sendsMail ? "Buyers who gave an email address are told."
          : "Holdfast doesn’t write to the buyers."}`,
    ]).concat(reserved === 0 ? [] : `It also ends ${counted(reserved, "reservation")}.`,
      expected.length === 0 ? [] : "The people to contact stay under Lists."),
  };
}

/** @param {string[]} texts */
const paragraphs = (...texts) => texts.map((text) => make("p", {}, text));

/** @param {Opened} opened */
async function askToCancel(opened) {
  const { heading, label, consequences } = await describe(opened);
  question(heading, paragraphs(...consequences, "Sales stop now, and the show is cancelled in "
    + `${delayMinutes} minutes. Until then, you can take this back.`), {
    label, kind: ".danger",
    work: async () => {
      await schedule(opened);
      refresh();
    },
  });
}

/** @param {Opened} opened */
async function schedule(opened) {
  // The cluster's clock decides, and the browser's may be wrong by hours.
  const { body: known, headers, sentAt } =
    await ask("GET", newest(`/events/${opened.show.event_id}`));
  if (known.status === "cancelled" || known.cancel_at) return;
  learnTime(headers, sentAt);
  const time = new Date(serverTime() + delayMinutes * 60_000).toISOString();
  await changeShow(opened, { cancel_at: time });
}

/** @param {Opened} opened */
async function askToCancelNow(opened) {
  const { heading, consequences } = await describe(opened);
  question(heading, paragraphs(...consequences, "You can’t undo this."), {
    label: "Cancel now, for good", kind: ".danger",
    work: async () => {
      await changeShow(opened, { status: "cancelled" });
      toast(`${opened.show.name} is cancelled.`);
      refresh();
    },
  });
}
