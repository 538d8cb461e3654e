// Asks every member how it is, several times a second, and remembers the last minute.

import { isOwnNode, pause } from "../common/api.js";
import { readProblems } from "../common/health.js";
import { askOnce } from "./ask.js";
import { Audit } from "./audit.js";
import { inShownGroup } from "./group.js";
import { admitMembers } from "./members.js";
import { parse, rate, sum } from "./metrics.js";

const statusEveryMs = 250;
/** The leader, and while there is none all: how exact the gap between two is depends on it. */
const leaderEveryMs = 100;
const hiddenEveryMs = 5_000;
const metricsEveryMs = 1_000;
/** 99 of 100 answers are found among those of so long. */
const readingsKeptMs = 15_000;
export const rememberedMs = 60_000;

export class Watch {
  /** By id: `{id, url, status, answers, answeredAt, readings: [{at, samples}]}` */
  nodes = new Map();
  /** `{leader, term, from, to}`, the oldest first. In between nobody led. */
  leaderships = [];
  /** What happened: `{at, what: "leads" | "away" | "back", node}` */
  changes = [];
  /** Whether the nodes want a key, or another one, before they show anything. */
  refused = false;
  audit = new Audit();
  /** For how long people have tried to pay, and no payment succeeded. */
  paidInVainMs = 0;
  #paidAt = Date.now();
  /** Who answers at this page's own address. */
  home;
  /**
   * Where all nodes can be seen, if that is not here: they answer pages of members' addresses, and
   * this one has another, as behind an edge.
   */
  betterPlace;
  #key;
  #needsKey = false;
  #mayFollow = false;
  #followed = new Set();

  /** `key` is a function, as the key may change. It is sent only to nodes that ask for one. */
  constructor(key) {
    this.#key = key;
    this.#follow("");
  }

  get answering() {
    return [...this.nodes.values()].filter((node) => node.answers);
  }

  /** Of two that say so, the older one has not heard of the other yet. */
  get leader() {
    const leading = this.answering.filter((node) => node.status.role === "leader");
    return leading.sort((a, b) => b.status.term - a.status.term)[0];
  }

  /** Of nodes that don't see each other all, some name the dead one for a moment yet. */
  get leaderID() {
    const id = this.leader?.id ?? this.answering[0]?.status.leader_id;
    return id && !this.isAway(id) ? id : undefined;
  }

  get members() {
    const freshest = [...this.nodes.values()].sort((a, b) => b.answeredAt - a.answeredAt)[0];
    return (this.leader ?? freshest)?.status.members ?? [];
  }

  /** Of a node that this page can't reach the leader knows more. */
  isAway(id) {
    if (this.nodes.get(id)?.answers) return false;
    if (!this.leader) return !this.betterPlace;
    return !this.members.some((member) => member.node_id === id && member.healthy);
  }

  async #follow(address, id) {
    let [failures, metricsAt] = [0, 0];
    while (!address || this.members.some((member) => member.http_url === address)) {
      const status = await this.read(`${address}/cluster/status`);
      failures = status ? 0 : failures + 1;
      if (status) {
        const node = this.#heard(JSON.parse(status), address);
        if (!this.betterPlace) await this.#followOthers(node.status.members);
        if (Date.now() - metricsAt >= metricsEveryMs) {
          metricsAt = Date.now();
          this.#remember(node, await this.read(`${address}/metrics`));
          node.problems = !address && sum(node.readings.at(-1)?.samples ?? [], "holdfast_problems")
            ? await readProblems(inShownGroup("/health"), this.#key()) : undefined;
        }
      } else {
        this.#missed(this.nodes.get(address ? id : this.home));
      }
      const isFollower = this.leader && this.leader.id !== (address ? id : this.home);
      await pause(document.hidden ? hiddenEveryMs : failures ? Math.min(500 * failures, 3_000)
        : isFollower ? statusEveryMs : leaderEveryMs);
    }
    this.#followed.delete(address);
  }

  /** The text of a monitoring call's answer, if there is one. */
  async read(url) {
    const answer = await askOnce(url, { key: this.#needsKey ? this.#key() : undefined });
    if (answer) this.refused = [401, 403].includes(answer.status);
    this.#needsKey ||= this.refused;
    return answer?.status === 200 ? answer.text : undefined;
  }

  #heard(status, address) {
    const id = status.node_id;
    if (!address) this.home = id;
    const node = this.nodes.get(id) ?? { id, readings: [], answers: true };
    if (!node.answers) this.#note("back", id);
    const url = address || location.origin;
    Object.assign(node, { status, url, answers: true, answeredAt: Date.now() });
    this.nodes.set(id, node);
    this.audit.hear(id, status.state_digest);
    this.#noteLeader();
    if (!address && !isOwnNode(status.http_url ?? "")) this.betterPlace = status.http_url;
    return node;
  }

  async #followOthers(members) {
    this.#mayFollow ||= await admitMembers(this.#key());
    if (!this.#mayFollow) return;
    for (const { node_id: id, http_url: url } of members) {
      if (!url || isOwnNode(url) || this.#followed.has(url)) continue;
      this.#followed.add(url);
      this.#follow(url, id);
    }
  }

  #missed(node) {
    if (!node?.answers) return;
    node.answers = false;
    this.#note("away", node.id);
  }

  #remember(node, text) {
    if (!text) return;
    const reading = { at: Date.now(), samples: parse(text) };
    node.readings = [...node.readings, reading]
      .filter(({ at }) => reading.at - at < readingsKeptMs);
    const isPaid = this.#rose("holdfast_payment_attempts_total", ["succeeded"]);
    const isTried = this.#rose("holdfast_commits_total", ["pending", "unavailable", "unknown"]);
    // Money that a shop takes itself is no payment attempt. `HoldfastNobodyPays` has the same rule.
    const isSoldOtherwise = this.#rose("holdfast_commits_total", ["paying", "confirmed"])
      && !this.#rose("holdfast_commits_total", ["pending"]);
    if (isPaid || isSoldOtherwise || !isTried) this.#paidAt = reading.at;
    this.paidInVainMs = reading.at - this.#paidAt;
  }

  #rose(counter, outcome) {
    return this.answering.some(({ readings }) => readings.length > 1
      && rate(readings[0], readings.at(-1), counter, { outcome }) > 0);
  }

  #noteLeader() {
    if (!this.leader) return;
    const { id: leader, answeredAt: to, status: { term } } = this.leader;
    const last = this.leaderships.at(-1);
    if (last?.term === term) {
      last.to = to;
      return;
    }
    this.leaderships = [...this.leaderships, { leader, term, from: to, to }]
      .filter((one) => to - one.to < rememberedMs);
    if (last) this.#note("leads", leader);
  }

  #note(what, node) {
    this.changes = [...this.changes, { at: Date.now(), what, node }].slice(-6);
  }
}
