// The section of a trial cluster: starts the crowd, and shows its hall and the verdict.

import { byID, fill, make, write } from "../common/dom.js";
import { figures, markOf } from "./charts.js";
import { Crowd } from "./crowd.js";
import { drawHall, seatCount } from "./hall.js";
import { askForKey, key, why } from "./session.js";
import { tally } from "./tally.js";
import { paysBy } from "./verdict.js";
import { duration, number, words } from "./words.js";

/** @typedef {import("./watch.js").Watch} Watch */

const button = /** @type {HTMLButtonElement} */ (byID("crowd"));
const hall = /** @type {HTMLElement} */ (byID("hall"));
const verdict = /** @type {HTMLElement} */ (byID("crowd-verdict"));

/** Much longer than an election takes. */
const stallMs = 2_000;
/** @type {Record<string, string>} */
const unsold = { A: "available", H: "held", X: "blocked" };

/** @type {Crowd | undefined} */
let running;
/** When the latest crowd was buying. */
let sale = { from: Infinity, to: Infinity };

/**
 * Whether the crowd's "longest pause" covers a part of this time.
 * @param {number} from @param {number} to
 */
export const overlapsCrowd = (from, to) => from <= sale.to && sale.from < to;

/** @param {Watch} watch */
export function showTrial(watch) {
  // Once shown, it stays, so that it doesn't vanish with the last node.
  if (watch.answering.some((node) => node.status.may_be_killed) && !watch.betterPlace) {
    if (!hall.firstChild) hall.append(drawHall(Array(seatCount).fill(unsold.A)));
    byID("trial")?.removeAttribute("hidden");
  }
  byID("trial-key")?.toggleAttribute("hidden", Boolean(key()));
  write(button, running ? words.stopCrowd : words.startCrowd);
}

/** @param {Watch} watch */
export function armTrial(watch) {
  button.addEventListener("click", () => {
    if (running) return void (running.isEnding = true);
    const secret = key();
    if (!secret) return askForKey();
    running = new Crowd(secret);
    sale = { from: Date.now(), to: Infinity };
    showTrial(watch);
    play(running, watch).catch((error) => say("minor", why(error))).finally(() => {
      running = undefined;
      sale.to = Date.now();
      showTrial(watch);
    });
  });
}

/** @param {string} tone @param {string} text */
function say(tone, text) {
  verdict.className = tone;
  write(verdict, text);
}

/** @param {Crowd} crowd @param {Watch} watch */
async function play(crowd, watch) {
  /** @type {Map<number, string>} For each sold seat, the node that led when it was sold. */
  const sellers = new Map();
  let leader = watch.home;
  /** @param {Partial<ReturnType<typeof tally>>} seats */
  const show = ({ sold = crowd.letters.split("B").length - 1, twice, lost }) => {
    leader = watch.leaderID ?? leader;
    hall.replaceChildren(drawHall([...crowd.letters].map((letter, seat) => {
      if (letter === "B" && !sellers.has(seat)) sellers.set(seat, leader);
      return unsold[letter] ?? markOf(sellers.get(seat));
    })));
    fill(byID("hall-legend"), [...new Set(sellers.values())].map((id) =>
      make("span", { className: `mark ${markOf(id)}` }, words.soldUnder(id))));
    figures(byID("crowd-figures"), [
      [words.crowd.sold, sold], [words.crowd.pause, duration(crowd.longestPauseMs / 1000)],
      [words.crowd.twice, twice ?? "–"], [words.crowd.lost, lost ?? "–"],
    ]);
  };
  say("", words.crowdBuys);
  await crowd.open(paysBy(watch, "simulated"));
  const timer = setInterval(() => {
    show({});
    if (crowd.pauseMs > stallMs) say("", words.crowdWaits);
    else say("", crowd.isEnding ? words.crowdEnds : words.crowdBuys);
  }, 250);
  const orders = await crowd.buy().then(() => crowd.orders()).finally(() => clearInterval(timer));
  const seats = tally(crowd.told, orders);
  show(seats);
  const counts = [crowd.told.length, orders.length].map((count) => number(count));
  if (seats.twice + seats.lost + seats.untold > 0) say("wrong", words.crowdWrong(...counts));
  else if (crowd.failure) throw crowd.failure;
  else if (orders.length === 0) say("", words.trialHow);
  else say("well", words.crowdRight(counts[0]));
}
