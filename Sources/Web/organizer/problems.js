// Shows what needs the organizer's attention, above every view.
import { fill, make } from "../common/dom.js";
import { allGroups, inGroup } from "../common/groups.js";
import { readProblems } from "../common/health.js";
import { isCashier, key } from "./session.js";

const everyMs = 10_000;
let shown = "";

export async function showProblems() {
  const used = key();
  const groups = used && !isCashier() ? await allGroups().catch(() => [0]) : [];
  const lists = await Promise.all(
    groups.map((group) => readProblems(inGroup(group, "/health"), used)));
  const problems = lists.flatMap((list) => list ?? []);
  // A screen reader would repeat a list that is filled again.
  if (used !== key() || JSON.stringify(problems) === shown) return;
  shown = JSON.stringify(problems);
  fill(document.getElementById("problems"), ...problems.map(({ since, detail }) => {
    const time = new Date(since).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
    return make("p.alert", {}, make("strong", {}, `Since ${time}: `), detail);
  }));
}

setInterval(() => document.hidden || showProblems(), everyMs);
