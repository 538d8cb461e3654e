// The guests of one order, who usually arrive together.
import { make } from "../common/dom.js";
import { judge } from "./gate.js";

/** @typedef {import("./gate.js").Verdict} Verdict */

const digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/**
 * A number that the tickets of one order share. A name wouldn't do, because two buyers may have the
 * same name, or none. `TicketCode.swift` explains the bits, which never change.
 * @param {string} code
 */
export function partyOf(code) {
  const bits = [...code].reduce((sum, digit) => sum * 32n + BigInt(digits.indexOf(digit)), 0n);
  return BigInt.asUintN(20, bits ^ ((bits >> 40n) * 0x9E37_79B9_7F4A_7C15n >> 24n));
}

/**
 * One verdict for several tickets. If any is refused, the verdict is that ticket's.
 * @param {string} event @param {string[]} codes @param {Parameters<typeof judge>[2]} decide
 * @returns {Promise<Verdict>}
 */
export async function judgeParty(event, codes, decide) {
  /** @type {Verdict[]} */
  const verdicts = [];
  for (const code of codes) {
    const verdict = await judge(event, [code], decide);
    verdicts.push(verdict);
    // Each further ticket would wait for the network just as long.
    if (["unchecked", "notOut"].includes(verdict.kind)) break;
  }
  const passed = verdicts.filter(({ kind }) => kind === "admitted" || kind === "out");
  const refused = verdicts.find((verdict) => !passed.includes(verdict));
  const party = codes.length > 1 ? { passed, size: codes.length } : undefined;
  return { ...refused ?? passed[0], party };
}

/**
 * Works once, because a second tap would show "Already in" for those who were just admitted.
 * @param {string} text @param {() => unknown} work @param {object} [properties]
 */
export function onceButton(text, work, properties) {
  const onclick = () => {
    button.disabled = true;
    work();
  };
  const button = make("button.main", { type: "button", onclick, ...properties }, text);
  return button;
}
