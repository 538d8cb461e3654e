// What happens now: holds, refusals and payments a second, each with its last minute.

import { line } from "./charts.js";
import { byID, make, write } from "../common/dom.js";
import { p99, rate } from "./metrics.js";
import { rememberedMs } from "./watch.js";
import { duration, number, words } from "./words.js";

const durations = "holdfast_http_request_duration_seconds";
const holding = { route: ["/events/{id}/reservations"], method: ["POST"] };
const paying = { route: ["/reservations/{id}/commit"], method: ["POST"] };
const smoothedOver = 3;

const shown = [
  {
    name: "holds", counter: "holdfast_holds_total", outcome: ["accepted", "replayed"],
    calls: { ...holding, status: ["201"] },
  },
  {
    name: "refusals", counter: "holdfast_holds_total", outcome: ["seats_unavailable", "refused"],
    calls: { ...holding, status: ["409"] },
  },
  {
    name: "payments", counter: "holdfast_payment_attempts_total", outcome: ["succeeded"],
    isCountedByAll: true, calls: { ...paying, status: ["200", "202"] },
  },
];

function tile(name) {
  const figure = make("strong", { className: "figure" }, "–");
  const note = make("p", { className: "note" });
  const chart = make("div", { className: "chart" });
  byID("rates").append(make("div", { id: `rate-${name}` },
    make("p", {}, figure, ` ${words[name]}`), chart, note));
  return { figure, note, chart };
}

const tiles = shown.map((about) => ({ ...about, ...tile(about.name), points: [] }));

/** Call it once a second. */
export function showRates(watch) {
  const now = Date.now();
  const running = watch.answering.filter((node) => node.readings.length > 1);
  if (running.length === 0) return tiles.forEach(({ figure }) => write(figure, "–"));
  const one = running.filter((node) => node === (watch.leader ?? running[0]));
  for (const { counter, outcome, isCountedByAll, calls, points, figure, note, chart } of tiles) {
    const perSecond = (isCountedByAll ? one : running).reduce((total, { readings }) =>
      total + rate(readings.at(-2), readings.at(-1), counter, { outcome }), 0);
    points.push({ at: now, value: perSecond });
    while (now - points[0].at > rememberedMs) points.shift();
    const latest = points.slice(-smoothedOver);
    const mean = latest.reduce((total, point) => total + point.value, 0) / latest.length;
    const slowest = p99(running.map(({ readings }) => [readings[0], readings.at(-1)]),
      durations, calls);
    write(figure, number(mean, mean < 10 ? 1 : 0));
    write(note, slowest === undefined ? words.noneLately : words.p99(duration(slowest)));
    chart.replaceChildren(line(points, now));
  }
}
