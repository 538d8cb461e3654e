// Who had a seat, and when.

import { call } from "../common/api.js";
import { byID, make, write } from "../common/dom.js";
import { chosen } from "./event.js";
import { key, why } from "./session.js";
import { moment, words } from "./words.js";

export function clearHistory() {
  byID("history").replaceChildren();
  write(byID("history-answer"), "");
}

export function openHistory() {
  byID("history-form").addEventListener("submit", async (event) => {
    event.preventDefault();
    clearHistory();
    write(byID("history-answer"), words.looking);
    const seat = byID("seat").value.trim();
    try {
      const path = `/events/${chosen()}/seats/${encodeURIComponent(seat)}/history`;
      const { body } = await call("GET", path, { key: key() });
      write(byID("history-answer"), words.seatIs(body.seat_id, body.state));
      for (const { at, type, user_id: user, order_id: order } of body.data) {
        const time = make("time", {}, at ? moment(at) : "–");
        const number = order?.replace(/^.{8}(.{4})(.{4}).*/, "$1-$2").toUpperCase();
        byID("history").append(make("li", {}, time, ` ${words.story[type](user, number)}`));
      }
    } catch (refusal) {
      const isUnknown = refusal.status === 404;
      write(byID("history-answer"), isUnknown ? words.noSeat(seat) : why(refusal));
    }
  });
}
