// The operator's key. It stays in this tab, and goes nowhere but into the header of calls.

import { askOnce } from "./ask.js";
import { byID, write } from "../common/dom.js";
import { words } from "./words.js";

const place = "holdfast-key";

export const key = () => sessionStorage.getItem(place) ?? undefined;

/** Why a call did nothing, in the cluster's words if it has any. */
export function why({ status, message }) {
  if (!status) return words.noAnswerYet;
  return status === 401 && !key() ? words.needsKey : words.refused(message);
}

export function askForKey() {
  write(byID("key-answer"), words.keyFirst);
  byID("key").focus();
}

function keep(value) {
  if (value) sessionStorage.setItem(place, value);
  else sessionStorage.removeItem(place);
  byID("session").hidden = Boolean(value);
  byID("signed-in").hidden = !value;
}

/** Calls `changed` when another key is used, or none any more. */
export function openSession(changed) {
  keep(key());
  byID("session").addEventListener("submit", async (event) => {
    event.preventDefault();
    const value = byID("key").value.trim();
    // HEAD of a backup makes none, and needs an operator's key. One of another role may still do
    // a part of what is here, so only an unknown one is refused.
    const answer = await askOnce("/cluster/backup", { method: "HEAD", key: value });
    const isGood = answer && answer.status !== 401;
    write(byID("key-answer"), isGood ? "" : answer ? words.wrongKey : words.noAnswerYet);
    if (!isGood) return byID("key").focus();
    byID("key").value = "";
    keep(value);
    byID("forget").focus();
    changed();
  });
  byID("forget").addEventListener("click", () => {
    keep(undefined);
    byID("key").focus();
    changed();
  });
}
