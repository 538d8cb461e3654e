// Is all well? What is wrong, the worst first, from what the nodes say of themselves.
// The limits are those of cluster-configs/monitoring/holdfast-alerts.yml.

import { sum } from "./metrics.js";

/** So long people may pay in vain. */
const moneyLateMaxMs = 60_000;
const clockOffsetMax = 0.25;
const entriesBehindMax = 10_000;
const diskFreeMin = (size) => Math.min(size / 4, 20e9);

/**
 * All that can be wrong, the worst first: the words with the advice that fits, and the section of
 * the runbook. Names with `_` are the codes of `GET /health`.
 */
const known = {
  nobodyAnswers: ["connection", "No leader"],
  oversell: ["keep", "Oversell"],
  state_disputed: ["keep", "Divergence"],
  log_in_doubt: ["read", "A node in doubt"],
  noLeader: ["start", "No leader"],
  writes_stalled: ["room", "Disks that hang on a majority"],
  under_repair: ["read", "Restore a backup"],
  storage_full: ["room", "A disk that fills up"],
  memory_full: ["memory", "Memory fills up"],
  log_clock_ahead: ["read", "The log's clock is ahead"],
  overloaded: ["slow", "Write-behind backlog"],
  nobodyPays: ["provider", "Provider unreachable"],
  payments_failing: ["provider", "Provider unreachable"],
  mail_failing: ["program", "Problems"],
  webhooks_failing: ["program", "Problems"],
  webhooks_behind: ["program", "Problems"],
  backup_stale: ["program", "If it falls behind"],
  offsite_stale: ["program", "If it falls behind"],
  old_node_running: ["read", "Problems"],
  unbalanced: ["keep", "Money that does not balance"],
  mismatch: ["keep", "Another amount at the provider"],
  away: ["restart", "A dead node"],
  member_down: ["restart", "A dead node"],
  linkDown: ["network", "Peers"],
  files_damaged: ["read", "Damaged files"],
  disk_full: ["room", "A disk that fills up"],
  log_stalled: ["slow", "A disk that hangs"],
  clock_differs: ["clock", "Clocks disagree"],
  keys_outdated: ["read", "Change the keys"],
  behind: ["slow", "Write-behind backlog"],
  member_held_back: ["read", "A member is held back"],
  settings_differ: ["read", "Problems"],
  refunds_blocked: ["refund", "Refunds due"],
  show_in_past: ["date", "Problems"],
  show_hour_differs: ["hall", "Problems"],
  paymentsOverdue: ["money", "Payments overdue"],
  payoutsOverdue: ["payout", "Payouts overdue"],
  keyNeeded: ["key"],
};
const order = Object.keys(known);
const ofOneNode = [
  "away", "member_down", "linkDown", "files_damaged", "disk_full", "log_stalled", "clock_differs",
  "keys_outdated", "behind",
];

/** Of findings, the worst first: whether none of them needs somebody at once. */
export const canWait = (found) => order.indexOf(found[0]?.what) >= order.indexOf("away");

/** Whether the other nodes make up for all of it. */
export const sellsOn = (found) => found.every(({ what }) => ofOneNode.includes(what));

export const samplesOf = (node) => node.readings.at(-1)?.samples ?? [];

/** The most that any node says: of the cluster's own matters all say the same. */
export const most = (watch, name) =>
  Math.max(0, ...[...watch.nodes.values()].map((node) => sum(samplesOf(node), name)));

/** Whether any node has this kind of payment provider. */
export const paysBy = (watch, kind) =>
  watch.answering.some((node) => node.status.payment_provider === kind);

/** `[{what, node?, count?, advice, runbook?}]` */
export function findings(watch) {
  const found = new Map();
  const add = (what, { node, count, detail } = {}) => {
    const [advice, runbook] = known[what] ?? ["read", "Alerts"];
    const one = { what, advice, runbook, count, node: ofOneNode.includes(what) ? node : undefined };
    found.set(`${what} ${one.node} ${detail}`, { ...one, detail });
  };
  if (watch.refused) add("keyNeeded");
  else if (watch.answering.length === 0) add("nobodyAnswers");
  else {
    if (!watch.leader && !watch.answering.some((node) => node.status.leader_id)) add("noLeader");
    else if (watch.paidInVainMs > moneyLateMaxMs && !paysBy(watch, "own")) add("nobodyPays");
    addCounts(watch, add);
    for (const { node_id: id } of watch.members) {
      const node = watch.nodes.get(id);
      if (node?.answers) addNode(node, add);
      else if (watch.isAway(id)) add("away", { node: id });
    }
    addProblems(watch, add, [...found.values()].map(({ what }) => what));
  }
  return [...found.values()].sort((a, b) => order.indexOf(a.what) - order.indexOf(b.what));
}

function addCounts(watch, add) {
  if (most(watch, "holdfast_oversell_total") > 0) add("oversell");
  if (most(watch, "holdfast_unbalanced_events") > 0) add("unbalanced");
  if (most(watch, "holdfast_payment_mismatches_total") > 0) add("mismatch");
  const overdue = most(watch, "holdfast_payments_overdue");
  if (overdue > 0) add("paymentsOverdue", { count: overdue });
  const unpaid = most(watch, "holdfast_payouts_overdue");
  if (unpaid > 0) add("payoutsOverdue", { count: unpaid });
}

/** The metrics have the codes of the nodes' list of problems. Their details need a key. */
function addProblems(watch, add, listed) {
  const problems = watch.answering.flatMap((node) => node.problems ?? []);
  for (const code of order.filter((one) => !listed.includes(one))) {
    const has = (node) => sum(samplesOf(node), "holdfast_problems", { code: [code] }) > 0;
    if (!watch.answering.some(has) || code === "writes_stalled" && !watch.leaderID) continue;
    if (code === "member_down" && listed.includes("away")) continue;
    const own = problems.filter((problem) => problem.code === code);
    for (const { detail } of own.length ? own : [{}]) {
      // Such a detail begins with the node that doesn't hear, which needs no restart.
      const isLink = /^Node \d+ (doesn't hear|hears no|has no leader)/.test(detail);
      add(isLink ? "linkDown" : code, { detail, node: /^Node (\d+)/.exec(detail)?.[1] ?? "?" });
    }
  }
}

function addNode(node, add) {
  for (const { code } of node.status.impairments) add(code, { node: node.id });
  if (node.status.commit_index - node.status.applied_index > entriesBehindMax) {
    add("behind", { node: node.id });
  }
  const samples = samplesOf(node);
  if (samples.length === 0) return;
  const free = sum(samples, "holdfast_disk_free_bytes");
  if (free < diskFreeMin(sum(samples, "holdfast_disk_size_bytes"))) {
    add("disk_full", { node: node.id });
  }
  if (Math.abs(sum(samples, "holdfast_clock_offset_seconds")) > clockOffsetMax) {
    add("clock_differs", { node: node.id });
  }
}
