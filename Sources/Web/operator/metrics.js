// Prometheus' text format, and what follows from two readings of it.
// https://prometheus.io/docs/instrumenting/exposition_formats/

/** `[{name, labels, value}]` */
export function parse(text) {
  const samples = [];
  for (const line of text.split("\n")) {
    const found = /^(\w+)(?:\{(.*)\})? (\S+)/.exec(line);
    if (!found) continue;
    const labels = {};
    for (const [, label, value] of (found[2] ?? "").matchAll(/(\w+)="([^"]*)"/g)) {
      labels[label] = value;
    }
    samples.push({ name: found[1], labels, value: Number(found[3]) });
  }
  return samples;
}

/** The samples of that name whose labels are as `wanted`: `{outcome: ["accepted"]}`. */
function pick(samples, name, wanted = {}) {
  return samples.filter((sample) => sample.name === name
    && Object.entries(wanted).every(([label, values]) => values.includes(sample.labels[label])));
}

export const sum = (samples, name, wanted) =>
  pick(samples, name, wanted).reduce((total, sample) => total + sample.value, 0);

/** How much a counter rose in a second, between two readings `{at, samples}`. */
export function rate(before, now, name, wanted) {
  const [first, last] = [before, now].map(({ samples }) => sum(samples, name, wanted));
  // After a restart it begins at 0 again.
  return (last >= first ? last - first : last) / ((now.at - before.at) / 1000);
}

/**
 * In how many seconds 99 of 100 were done, as far as the histogram's buckets tell: `pairs` has two
 * readings of each node. `undefined` if nothing happened in between.
 */
export function p99(pairs, name, wanted) {
  const buckets = new Map();
  for (const [before, now] of pairs) {
    const restarted = sum(now.samples, `${name}_count`) < sum(before.samples, `${name}_count`);
    for (const [samples, sign] of [[now.samples, 1], [restarted ? [] : before.samples, -1]]) {
      for (const { labels: { le }, value } of pick(samples, `${name}_bucket`, wanted)) {
        const bound = Number(le.replace("+Inf", "Infinity"));
        buckets.set(bound, (buckets.get(bound) ?? 0) + sign * value);
      }
    }
  }
  const all = buckets.get(Infinity);
  if (!all) return undefined;
  return Math.min(...[...buckets.keys()].filter((bound) => buckets.get(bound) >= 0.99 * all));
}
