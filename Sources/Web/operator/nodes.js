// Each node with its role, lag, disk and clock, and who led in the last minute.

import { leaders, markOf } from "./charts.js";
import { byID, list, make, write } from "../common/dom.js";
import { sum } from "./metrics.js";
import { samplesOf } from "./verdict.js";
import { clock, duration, gigabytes, number, words } from "./words.js";

const clockIsRightSeconds = 0.05;

export function showNodes(watch) {
  // Nodes answer one after the other. So what the leader had a second ago is what all should have.
  const committed = sum(watch.leader?.readings.at(-2)?.samples ?? [], "holdfast_raft_commit_index");
  list(byID("nodes"), watch.members, (member) => member.node_id, row, (element, member) => {
    const node = watch.nodes.get(member.node_id);
    const isAway = watch.isAway(member.node_id);
    const cells = cellsOf(node, isAway, committed);
    element.className = isAway ? "away" : node?.status.role ?? "";
    cells.forEach((text, place) => write(element.children[place + 1], text));
  });
  byID("strip").replaceChildren(leaders(watch, Date.now()));
  list(byID("changes"), watch.changes, ({ at, what }) => `${at} ${what}`, story);
}

function row({ node_id: id }) {
  const name = make("th", { scope: "row", className: `mark ${markOf(id)}` }, words.nodeNamed(id));
  return make("tr", {}, name, ...Array.from({ length: 4 }, () => make("td")));
}

function cellsOf(node, isAway, committed) {
  if (!node?.answers) return [isAway ? words.noAnswer : words.unseen, "–", "–", "–"];
  const { role, applied_index: applied } = node.status;
  const behind = committed - applied;
  const samples = samplesOf(node);
  const offset = Math.abs(sum(samples, "holdfast_clock_offset_seconds"));
  return [
    words.roles[role], behind > 0 ? words.entries(number(behind)) : words.notBehind,
    ...samples.length === 0 ? ["–", "–"] : [
      gigabytes(sum(samples, "holdfast_disk_free_bytes")),
      offset < clockIsRightSeconds ? words.right : words.off(duration(offset)),
    ],
  ];
}

function story({ at, what, node }) {
  return make("li", {}, make("time", {}, clock(at)), ` ${words.changes[what](node)}`);
}
