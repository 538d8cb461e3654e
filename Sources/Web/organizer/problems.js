// Shows what needs the organizer's attention, above every view.
import { call } from "../common/api.js";
import { fill, make } from "../common/dom.js";
import { allGroups, eachGroup, inGroup } from "../common/groups.js";
import { readProblems } from "../common/health.js";
import { isCashier, key } from "./session.js";
import { when } from "./zones.js";

const everyMs = 10_000;
let shown = "";
/** @type {string | undefined} */
let askedWith;
/** The keys with which the page has learnt the payment providers of all groups. */
const informed = new Set();

/** The simulated provider is no problem of `/health`, because a demo is meant to have it. */
async function showSimulation() {
  const used = key();
  if (!used || informed.has(used)) return;
  const { results, missing } = await eachGroup((group) =>
    call("GET", inGroup(group, "/payment-form"), { key: used, patienceMs: 0 }));
  if (missing.length === 0) informed.add(used);
  const isSimulated = [...results.values()].some(({ body }) => body.provider === "simulated");
  document.getElementById("simulated")?.toggleAttribute("hidden", !isSimulated);
}

async function update() {
  showSimulation().catch(() => {});
  const used = key();
  const groups = used && !isCashier() ? await allGroups().catch(() => [0]) : [];
  const lists = await Promise.all(
    groups.map((group) => readProblems(inGroup(group, "/health"), used)));
  const problems = lists.flatMap((list) => list ?? []);
  // A screen reader would repeat a list that is filled again.
  if (used !== key() || JSON.stringify(problems) === shown) return;
  shown = JSON.stringify(problems);
  fill(document.getElementById("problems"), ...problems.map(({ since, detail }) => {
    const time = when(since, null);
    return make("p.alert", {}, make("strong", {}, `Since ${time}: `), detail);
  }));
}

/** Asks only after the key has changed, because the timer keeps the list up to date. */
export function showProblems() {
  if (key() !== askedWith) update();
  askedWith = key();
}

setInterval(() => document.hidden || update(), everyMs);
