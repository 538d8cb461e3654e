// The top of the page: one look says whether all is well, and if not, what to do.

import { byID, list, make, write } from "../common/dom.js";
import { nodes } from "../common/nodes.js";
import { showRunbook } from "./runbook.js";
import { canWait, findings, most, paysBy, samplesOf, sellsOn } from "./verdict.js";
import { clock, number, words } from "./words.js";

const auditIsFreshMs = 5_000;

export function showOverview(watch) {
  if (watch.nodes.size === 0 && !watch.refused) return;
  const answering = watch.answering;
  const found = findings(watch);
  // Of another node's impairment this page may not know yet, during an upgrade.
  const title = ({ what, node, count }) =>
    (words.findings[what] ?? what).replace("#", node ?? count);
  const isWell = found.length === 0;
  const sentence = !isWell ? title(found[0])
    : watch.betterPlace ? words.oneWell(watch.home) : words.allWell;
  byID("verdict").className = `columns ${isWell ? "well" : canWait(found) ? "minor" : "wrong"}`;
  write(byID("sentence"), sentence);
  // Read aloud, and only when it changes.
  write(byID("said"), sentence);
  byID("simulated").hidden = !paysBy(watch, "simulated");
  const lead = sellsOn(found) && watch.leaderID ? `${words.sellsOn} ` : "";
  const start = (finding) => (finding === found[0] ? lead : `${title(finding)}. `);
  list(byID("findings"), found, (finding) => title(finding) + start(finding) + finding.detail,
    (finding) => advice(finding, start(finding)));

  const at = Math.max(...[...watch.nodes.values()].map((node) => node.answeredAt));
  if (answering.length === 0) {
    return write(byID("facts"), watch.nodes.size > 0 ? words.lastAnswer(clock(at)) : "");
  }
  // At an edge, the page can't ask the other nodes, which doesn't mean that they are silent.
  const seen = watch.betterPlace && watch.members.length > 1 ? words.onlyVisible(watch.home)
    : words.responding(answering.length, watch.members.length);
  write(byID("facts"), words.facts(watch.leaderID, seen, clock(at)));
  // If the nodes' addresses are public, the page's calls go to another node by themselves.
  const isStranded = watch.isAway(watch.home) && nodes.length === 0;
  const place = watch.betterPlace ?? (isStranded ? watch.leader?.url : undefined);
  byID("elsewhere").hidden = !place;
  byID("elsewhere").href = `${place}/operate${location.search}${location.hash}`;
  write(byID("elsewhere"), watch.betterPlace ? words.elsewhere : words.goOnAt(watch.leaderID));
  if (!answering.some((node) => samplesOf(node).length > 0)) return;
  const due = most(watch, "holdfast_refunds_due");
  write(byID("refunds"), number(due));
  const whoRefunds = paysBy(watch, "own") ? words.refundsByShop : words.refundsSoon;
  write(byID("refunds-note"), due === 0 ? words.noRefunds : whoRefunds);
  write(byID("oversell"), number(most(watch, "holdfast_oversell_total")));
  const last = watch.audit.last;
  const isFresh = last?.nodes === answering.length && Date.now() - last.at < auditIsFreshMs;
  if (isFresh) write(byID("audit"), words.alike(clock(last.at), last.nodes));
  else if (answering.length > 1 || watch.betterPlace) write(byID("audit"), words.agree(clock(at)));
}

function advice({ advice: what, runbook, detail }, title) {
  const item = make("li", {}, make("strong", {}, title), `${detail ?? words.advice[what]} `);
  if (runbook) {
    const onclick = () => showRunbook(runbook);
    item.append(make("button", { className: "link", onclick }, `${words.runbook}: ${runbook}`));
  }
  return item;
}
