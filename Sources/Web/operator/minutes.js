// Joins what the nodes remember of each minute (GET /metrics/day) into the cluster's day.

/**
 * @typedef {object} Sample one node's minute
 * @property {Record<string, number>} led_ms
 * @property {number} leaderless_ms
 * @property {number} holds
 * @property {number} refusals
 * @property {number} payments
 * @property {number | null} hold_p99_ms
 *
 * @typedef {object} Minute
 * @property {number} at
 * @property {[string, number][]} leaders for how many milliseconds each node led
 * @property {number} leaderlessMs
 * @property {number} holds
 * @property {number} refusals
 * @property {number} payments
 * @property {number} slowestMs
 * @property {string | undefined} lost a leader whose own counts are missing
 */

export const minuteMs = 60_000;
/** Nodes don't begin their minutes at exactly the same time, and aren't asked at the same time. */
const toleranceMs = 3_000;

/** @param {number[]} values */
export const total = (values) => values.reduce((sum, value) => sum + value, 0);

/** @param {Sample} sample */
const ledMs = (sample) => total(Object.values(sample.led_ms));

/**
 * @param {Map<string, Map<number, Sample>>} records by node, then by time
 * @param {number} at
 * @returns {Minute | undefined} nothing if no node remembers that minute
 */
export function merge(records, at) {
  const samples = [...records.keys()].sort().flatMap((node) => records.get(node)?.get(at) ?? []);
  // A node that was cut off or restarted saw less of the minute than the others.
  const most = Math.max(...samples.map(ledMs));
  const witness = samples.find((sample) => ledMs(sample) >= most - toleranceMs);
  if (!witness) return undefined;
  const leaders = Object.entries(witness.led_ms).filter(([, ms]) => ms > 0);
  const isLost = (/** @type {[string, number]} */ [node, ms]) =>
    (records.get(node)?.get(at)?.led_ms[node] ?? -Infinity) < ms - toleranceMs;
  return {
    at,
    leaders,
    leaderlessMs: witness.leaderless_ms,
    // Only the leader counts holds, but every node counts every payment.
    holds: total(samples.map((sample) => sample.holds)),
    refusals: total(samples.map((sample) => sample.refusals)),
    payments: witness.payments,
    slowestMs: Math.max(...samples.map((sample) => sample.hold_p99_ms ?? 0)),
    lost: leaders.find(isLost)?.[0],
  };
}

/**
 * The leaders' periods, in minutes from the start. Nodes record no order within a minute, so the
 * leader of the minute before is taken to come first, and the time without one next.
 * @param {(Minute | undefined)[]} day
 * @returns {{from: number, to: number, ms: number, node: string | undefined}[]}
 */
export function leaderships(day) {
  /** @type {ReturnType<typeof leaderships>} */
  const found = [];
  day.forEach((minute, place) => {
    if (!minute) return;
    const before = found.at(-1)?.node;
    /** @type {[string | undefined, number][]} */
    const parts = [
      ...minute.leaders.filter(([node]) => node === before), [undefined, minute.leaderlessMs],
      ...minute.leaders.filter(([node]) => node !== before),
    ];
    const whole = total(parts.map(([, ms]) => ms));
    let from = place;
    for (const [node, ms] of parts.filter((part) => part[1] > 0)) {
      const [to, last] = [from + ms / whole, found.at(-1)];
      const goesOn = last && last.node === node && Math.abs(last.to - from) < 0.001;
      if (goesOn) Object.assign(last, { to, ms: last.ms + ms });
      else found.push({ from, to, ms, node });
      from = to;
    }
  });
  return found;
}

/**
 * The stretches of consecutive items that have the same value. `to` is behind the last item.
 * @template Item, Value
 * @param {Item[]} items
 * @param {(item: Item) => Value | undefined} valueOf items without a value are in no stretch
 * @returns {{from: number, to: number, value: Value}[]}
 */
export function stretches(items, valueOf) {
  /** @type {{from: number, to: number, value: Value}[]} */
  const found = [];
  items.forEach((item, place) => {
    const [value, last] = [valueOf(item), found.at(-1)];
    if (value === undefined) return;
    if (last?.to === place && last.value === value) last.to += 1;
    else found.push({ from: place, to: place + 1, value });
  });
  return found;
}
