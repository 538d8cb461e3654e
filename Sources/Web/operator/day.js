// The last day, from what the nodes remember: load, leaders, and what nobody remembers.

import { bands, markOf, steps } from "./charts.js";
import { byID, make, write } from "../common/dom.js";
import { leaderships, merge, minuteMs, stretches, total } from "./minutes.js";
import { overlapsCrowd } from "./trial.js";
import { duration, number, shortClock, words } from "./words.js";

/** @typedef {(import("./minutes.js").Minute | undefined)[]} Day */
/** @typedef {import("./watch.js").Watch} Watch */

/** The charts show the shortest of these that has room for all records. */
const spansInMinutes = [20, 60, 6 * 60, 24 * 60];
const storyCountMax = 12;

/**
 * Each node's samples. The page keeps them even if the node restarts and forgets them.
 * @type {Map<string, Map<number, import("./minutes.js").Sample>>}
 */
const records = new Map();

/** @typedef {{id: string, url: string, status: {cluster_id: string}}} Node */
const placeOf = (/** @type {Node} */ node) => `holdfast-day-${node.status.cluster_id}-${node.id}`;

/** @param {Watch} watch @param {Node} node */
async function readRecords(watch, node) {
  const text = await watch.read(`${node.url}/metrics/day`);
  const known = records.get(node.id)
    ?? new Map(JSON.parse(sessionStorage.getItem(placeOf(node)) ?? "[]"));
  for (const sample of text ? JSON.parse(text).minutes : []) {
    // Only a leader counts holds, so a restarted node's sample may know less than the old one.
    const [at, ledMs] = [Date.parse(sample.at), sample.led_ms[node.id] ?? 0];
    if (ledMs >= (known.get(at)?.led_ms[node.id] ?? 0)) known.set(at, sample);
  }
  records.set(node.id, known);
  return known;
}

/**
 * Keeps the records of a node that is about to be killed, even if this page is reloaded.
 * @param {Watch} watch @param {Node} node
 */
export async function saveRecords(watch, node) {
  sessionStorage.setItem(placeOf(node), JSON.stringify([...await readRecords(watch, node)]));
}

/** @param {Watch} watch */
export async function showDay(watch) {
  await Promise.all(watch.answering.map((node) => readRecords(watch, node)));
  // By the nodes' clocks, because the browser's may be wrong.
  const times = [...records.values()].flatMap((known) => [...known.keys()]);
  if (times.length === 0) return;
  const [first, last] = [Math.min(...times), Math.max(...times)];
  const count = spansInMinutes.find((span) => last - first < span * minuteMs) ?? 24 * 60;
  const start = last - (count - 1) * minuteMs;
  for (const known of records.values()) {
    for (const at of known.keys()) if (at < start) known.delete(at);
  }
  const day = Array.from({ length: count }, (_, place) => merge(records, start + place * minuteMs));
  const time = (/** @type {number} */ place) =>
    (place < count ? shortClock(start + place * minuteMs) : words.now);

  byID("day-charts")?.replaceChildren(
    ...charts(day, time), leaders(day),
    make("p", { className: "axis note" },
      ...[0, 1, 2, 3, 4].map((part) => make("span", {}, time(part * count / 4)))));
  const stories = story(day, start, time, watch);
  byID("day-story")?.replaceChildren(...stories.slice(-storyCountMax));
  write(byID("day-note"), [
    first > start ? words.recordsBegin(shortClock(first)) : "",
    stories.length > storyCountMax ? words.latestOnly(storyCountMax, stories.length) : "",
  ].join(" "));
}

/**
 * The stretches about which something is unknown. The time before the first record is no gap.
 * @param {Day} day @param {(minute: Day[0]) => boolean} isUnknown
 */
function gaps(day, isUnknown = (minute) => !minute) {
  const begin = day.findIndex(Boolean);
  return stretches(day, (minute) => (isUnknown(minute) ? "unknown" : undefined))
    .map((gap) => ({ ...gap, from: Math.max(gap.from, begin) })).filter(({ to }) => to > begin);
}

/** @param {Day} day @param {(place: number) => string} time */
function charts(day, time) {
  return /** @type {const} */ (["holds", "refusals", "payments", "slowestMs"]).map((name) => {
    const values = day.map((minute) => minute?.[name] ?? 0);
    const peak = Math.max(...values);
    const isUnknown = (/** @type {Day[0]} */ minute) =>
      !minute || (name !== "payments" && minute.lost !== undefined);
    const isPartial = day.some((minute) => minute && isUnknown(minute));
    const sum = number(total(values));
    const [figure, note] = name === "slowestMs"
      ? [peak > 0 ? duration(peak / 1000) : "–", words.slowestAt]
      : [!isPartial ? sum : peak > 0 ? words.atLeast(sum) : words.unknown, words.busiestAt];
    const chart = steps(values, gaps(day, isUnknown));
    return make("div", { id: `day-${name}` },
      make("p", { className: "row" },
        make("span", {}, `${words.day[name]}: `, make("strong", {}, figure)),
        make("span", { className: "note" },
          peak > 0 ? note(time(values.indexOf(peak)), number(peak)) : "")),
      make("div", { className: "chart" }, chart));
  });
}

/** @param {Day} day */
function leaders(day) {
  const led = leaderships(day);
  const strip = bands(day.length, [
    ...gaps(day),
    ...led.flatMap(({ from, to, node }) => (node ? { from, to, value: markOf(node) } : [])),
    ...led.flatMap(({ from, to, node }) => (node ? [] : { from, to, value: "nobody" })),
  ]);
  const legend = [
    ...[...new Set(led.flatMap(({ node }) => node ?? []))].sort()
      .map((node) => [markOf(node), words.nodeNamed(node)]),
    ["nobody", words.noLeader], ["unknown", words.noRecords],
  ].map(([name, word]) => make("span", { className: `note mark ${name}` }, word));
  return make("div", {}, make("p", { className: "row" }, words.leader, ...legend),
    make("div", { className: "strip" }, strip));
}

/**
 * The strip and the gaps in words, oldest first.
 * @param {Day} day @param {number} start @param {(place: number) => string} time
 * @param {Watch} watch
 */
function story(day, start, time, watch) {
  // Buyers wait longer than the election takes, and one pause shouldn't have two figures.
  const leaderless = (/** @type {{from: number, to: number, ms: number}} */ { from, to, ms }) =>
    (overlapsCrowd(start + Math.floor(from) * minuteMs, start + Math.ceil(to) * minuteMs)
      ? words.leaderlessInCrowd : words.leaderless(duration(ms / 1000)));
  const isUp = (/** @type {string} */ node) => Boolean(watch.nodes.get(node)?.answers);
  return [
    ...leaderships(day).map((span) =>
      ({ from: span.from, text: span.node ? words.led(span.node) : leaderless(span) })),
    ...stretches(day, (minute) => minute?.lost).map(({ from, to, value }) =>
      ({ from, text: words.lost(time(to), value, isUp(value)) })),
    ...gaps(day).map(({ from, to }) => ({ from, text: words.forgotten(time(to)) })),
  ].sort((one, other) => one.from - other.from)
    .map(({ from, text }) => make("li", {}, make("time", {}, time(from)), ` ${text}`));
}
