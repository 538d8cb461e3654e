// The waiting room of the chosen event: who was let in, who waits, and how fast it goes.

import { call } from "../common/api.js";
import { askOnce } from "./ask.js";
import { byID, write } from "../common/dom.js";
import { figures } from "./charts.js";
import { chosen } from "./event.js";
import { key, why } from "./session.js";
import { duration, number, words } from "./words.js";

/** The slider has 100 steps from 1 to 10,000 a second, each a tenth more than the one before. */
const toRate = (step) => Math.round(10_000 ** (step / 100));
const toStep = (rate) => Math.round(25 * Math.log10(rate));

/** Nodes tell by themselves who is let in, but not who joins. */
const joinedEveryMs = 2_000;

/** As the cluster said last; undefined while everybody may buy. */
let room;
/** Whether the rate on the page is the operator's, not yet the cluster's. */
let isTouched = false;

const rate = () => Number(byID("rate").value);

/** Until an event says that it has a waiting room, it has none. */
export function forgetRoom() {
  isTouched = false;
  write(byID("queue-answer"), "");
  showRoom({ state: "off" });
}

/** `now` is as `GET /events/{id}/queue` answers. */
export function showRoom(now) {
  room = now.state === "off" ? undefined : now;
  if (room && !isTouched) {
    byID("rate").value = room.rate_per_second;
    byID("rate-range").value = toStep(rate());
  }
  write(byID("queue-state"), words.queueStates[now.state](number(now.rate_per_second ?? 0)));
  figures(byID("queue-people"), room ? [[words.served, room.serving],
    [words.waiting, waiting()], [words.left, room.remaining]] : []);
  byID("queue-pause").hidden = room?.state !== "open";
  byID("queue-off").hidden = !room;
  showPlan();
}

const waiting = () => (room ? Math.max(0, room.joined - room.serving) : 0);

/** What a click would do, before it does it. */
function showPlan() {
  const action = !room ? "open" : room.state === "paused" ? "resume" : "apply";
  const isSame = action === "apply" && rate() === room.rate_per_second;
  write(byID("queue-apply"), words[action]);
  byID("queue-apply").disabled = isSame;
  const time = waiting() > 0 && duration(Math.ceil(waiting() / Math.max(rate(), 1)));
  write(byID("queue-plan"), isSame ? words.dragFirst
    : words.plan(action === "open", number(rate()), time));
  byID("rate-range").setAttribute("aria-valuetext", number(rate()));
}

async function countJoined() {
  const event = chosen();
  if (!room || document.hidden) return;
  const answer = await askOnce(`/events/${event}/queue`, { key: key() });
  if (!room || answer?.status !== 200 || event !== chosen()) return;
  showRoom({ ...room, joined: JSON.parse(answer.text).joined });
}

async function send(body) {
  write(byID("queue-answer"), words.looking);
  try {
    const answer = await call("PUT", `/events/${chosen()}/queue`, { body, key: key() });
    isTouched = false;
    // The stream may have overtaken this answer, and doesn't repeat its news.
    showRoom({ ...answer.body, serving: Math.max(answer.body.serving, room?.serving ?? 0) });
    write(byID("queue-answer"), `${words.done} ${byID("queue-state").textContent}`);
  } catch (refusal) {
    write(byID("queue-answer"), why(refusal));
  }
}

export function openQueue() {
  const touch = (from, to, convert) => byID(from).addEventListener("input", () => {
    isTouched = true;
    if (byID(from).validity.valid) byID(to).value = convert(byID(from).value);
    showPlan();
  });
  touch("rate-range", "rate", toRate);
  touch("rate", "rate-range", toStep);
  byID("rate").value = 50;
  byID("rate-range").value = toStep(50);
  byID("queue-form").addEventListener("submit", (event) => {
    event.preventDefault();
    send({ state: "open", rate_per_second: rate() });
  });
  byID("queue-pause").addEventListener("click", () => send({ state: "paused" }));
  byID("queue-off").addEventListener("click", () => {
    if (waiting() === 0 || confirm(words.letIn(number(waiting())))) send({ state: "off" });
  });
  setInterval(countJoined, joinedEveryMs);
}
