// The button that kills the leader, and the question that it asks first.

import { askOnce } from "./ask.js";
import { byID, write } from "../common/dom.js";
import { saveRecords } from "./day.js";
import { askForKey, key, why } from "./session.js";
import { clock, words } from "./words.js";

/** @typedef {import("./watch.js").Watch} Watch */

const question = /** @type {HTMLDialogElement} */ (byID("kill-question"));
const button = /** @type {HTMLButtonElement} */ (byID("kill"));

/**
 * The node that the question names. Only this one is killed, even if another leads by then.
 * @type {import("./day.js").Node}
 */
let victim;

/** @param {Watch} watch */
export function showDrill(watch) {
  button.disabled = !watch.leader;
  write(button, words.kill(watch.leader?.id));
  if (!question.open) return;
  /** @type {{node_id: string, role: string}[]} */
  const members = watch.members;
  const voters = members.filter((member) => member.role !== "learner");
  const left = voters.filter(({ node_id: id }) => id !== victim.id && !watch.isAway(id));
  const effect = 2 * left.length <= voters.length ? words.killLast
    : watch.leader?.id === victim.id ? words.killOne : words.killFollower;
  write(byID("kill-effect"), effect);
}

/** @param {Watch} watch */
export function armDrill(watch) {
  button.addEventListener("click", () => {
    if (!key()) return askForKey();
    if (!watch.leader) return;
    victim = watch.leader;
    write(byID("kill-title"), words.killTitle(victim.id));
    write(byID("kill-yes"), words.killYes(victim.id));
    write(byID("kill-answer"), "");
    question.showModal();
    showDrill(watch);
  });
  byID("kill-no")?.addEventListener("click", () => question.close());
  byID("kill-yes")?.addEventListener("click", async () => {
    question.close();
    const { id, url } = victim;
    await saveRecords(watch, victim);
    // Once, not by `call`: that would ask again, and kill the node when it is back.
    const answer = await askOnce(`${url}/cluster/kill`, { method: "POST", key: key() });
    write(byID("kill-answer"), !answer ? words.killUnknown(id) : answer.status >= 400
      ? why({ status: answer.status, message: JSON.parse(answer.text).detail })
      : words.killed(id, clock(Date.now())));
  });
}
