// The nodes that this page may call, if their addresses are only given to callers with a key.

import { nodes } from "../common/nodes.js";
import { askOnce } from "./ask.js";

/**
 * Tells the browser that this page may call only the members. If their addresses are public, the
 * page already came with that policy.
 * @param {string | undefined} key
 * @returns {Promise<boolean>} whether the members may be called now
 */
export async function admitMembers(key) {
  if (nodes.length > 0) return true;
  const options = { method: "GET", key };
  const answer = key ? await askOnce("/pages/common/nodes.js", options) : undefined;
  const members = answer?.status === 200 ? JSON.parse(answer.text.replace(/^[^[]*/, "")) : [];
  if (members.length === 0) return false;
  const policy = document.createElement("meta");
  policy.httpEquiv = "Content-Security-Policy";
  policy.content = `connect-src 'self' ${members.join(" ")}`;
  document.head.append(policy);
  return true;
}
