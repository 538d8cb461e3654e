// Cashiers' keys, which have the role `seller`.
import { fill, make } from "../common/dom.js";
import { inGroup, notAnswering } from "../common/groups.js";
import {
  button, card, entry, form, hint, input, Mistake, note, question, select, title,
} from "./controls.js";
import { ask, askEach, isRefusal, newest, readAll, refresh } from "./session.js";
import { when } from "./zones.js";

/** @typedef {{key_id: string, name: string, created_at: string, group: number}} Key */

/** @type {import("./app.js").View} */
export async function showCashiers(main, _, signal) {
  const answers = await askEach("GET", newest("/keys?limit=1"), { signal })
    .catch((error) => { if (!isRefusal(error, "forbidden")) throw error; });
  if (!answers) {
    return fill(main, title("Cashiers"), note("Sign in with an admin’s key to manage cashiers."));
  }
  const groups = [...answers.results.keys()];
  const lists = await Promise.all(groups.map(async (group) =>
    (await readAll(inGroup(group, "/keys"), signal)).map((key) => ({ ...key, group }))));
  const line = (/** @type {Key} */ key) => make("li", {}, make("div", {},
    make("div.about", {}, make("strong", {}, key.name),
      hint(`Since ${when(key.created_at, null)}${groups[1] ? ` · Group ${key.group}` : ""}`)),
    button("Revoke", () => askToRevoke(key), ".danger")));
  const list = make("ul.lines", {}, lists.flat().filter(({ role }) => role === "seller").map(line));
  return fill(main, title("Cashiers"),
    hint("A cashier sells, reserves and exchanges seats, and pays out cash that is owed. They can "
      + "refund only their own sales."),
    answers.missing.length > 0 && note(`${notAnswering(answers.missing)}, so keys may be missing.`),
    newCashier(groups, (key) => list.append(line(key))), list);
}

/** @param {number[]} groups @param {(key: Key) => void} created */
function newCashier(groups, created) {
  const name = input({ required: true, maxLength: 64 }), result = make("div", { role: "status" });
  const menu = select(groups.map((group) => [`${group}`, `Group ${group}`]));
  async function work() {
    const body = { name: name.value.trim(), role: "seller" }, group = Number(menu.value);
    if (!body.name) throw new Mistake("Enter the cashier’s name.", name);
    const { body: key } = await ask("POST", inGroup(group, "/keys"), { body });
    const text = input({ readOnly: true, value: key.key, onfocus: () => text.select() });
    fill(result, entry(`Key for ${key.name}`, text, "Copy it now, because it’s shown only once. "
      + `They sign in with it at ${location.origin}${location.pathname}.`));
    text.focus();
    name.form?.reset();
    created({ ...key, group });
  }
  return card("New cashier", form([
    entry("Name", name, "The takings show it. Keys with the same name count as one cashier."),
    groups.length > 1 && entry("Group", menu, "A key works for the halls of one group."),
  ], { label: "Create key", work }), result);
}

/** @param {Key} key */
function askToRevoke({ key_id: id, name, group }) {
  question(`Revoke the key of ${name}?`,
    [make("p", {}, "It stops working at once. Their sales and reservations stay.")], {
      label: "Revoke key", kind: ".danger",
      async work() {
        await ask("DELETE", inGroup(group, `/keys/${id}`))
          .catch((error) => { if (!isRefusal(error, "not_found")) throw error; });
        refresh();
      },
    });
}
