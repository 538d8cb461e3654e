// Sends a commit with the amount that the person was shown, if the cluster can check it.
import { Refusal } from "./api.js";

/**
 * The keys of the commits whose amount was refused. A pending commit is repeated every second, and
 * each refusal would count against the buyer's rate limit.
 * @type {Set<string>}
 */
const unchecked = new Set();

/** @param {unknown} error @param {string} name */
export function isAboutField(error, name) {
  /** @type {{field: string}[]} */
  const faults = error instanceof Refusal && error.problem.errors || [];
  return faults.some(({ field }) => field === name);
}

/**
 * The pages ask for strict handling, so `expected_amount` is refused until all nodes know it. The
 * commit is then sent without it, because an upgrade must not stop the sale.
 * @template Answer
 * @param {number | undefined} amount
 * @param {Record<string, unknown> & {idempotency_key: string}} body
 * @param {(body: object) => Promise<Answer>} send
 */
export async function commitAt(amount, body, send) {
  try {
    if (!unchecked.has(body.idempotency_key)) {
      return await send({ ...body, expected_amount: amount });
    }
  } catch (error) {
    if (!isAboutField(error, "expected_amount")) throw error;
    unchecked.add(body.idempotency_key);
  }
  return send(body);
}
