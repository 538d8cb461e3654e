// Elements, and changes of them that leave alone what stays the same: a screen reader then reads
// only what is new, and nobody loses the focus.

import { number } from "./words.js";

export const byID = (id) => document.getElementById(id);

/** `make("td", {className: "away"}, "text", otherElement)` */
export function make(name, properties = {}, ...children) {
  const element = Object.assign(document.createElement(name), properties);
  element.append(...children);
  return element;
}

export function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/**
 * Gives `parent` one child for each item. `build` makes the child of a new key; `update` is called
 * with it and its item each time.
 */
export function list(parent, items, keyOf, build, update) {
  const old = new Map([...parent.children].map((child) => [child.dataset.key, child]));
  items.forEach((item, place) => {
    const key = String(keyOf(item));
    let child = old.get(key);
    old.delete(key);
    if (!child) {
      child = build(item);
      child.dataset.key = key;
    }
    const there = parent.children[place] ?? null;
    if (there !== child) parent.insertBefore(child, there);
    update?.(child, item);
  });
  for (const child of old.values()) child.remove();
}

/** A `dl` of `[word, count, mark]`: the mark is the class that has its colour. */
export function figures(parent, items) {
  list(parent, items, ([word]) => word,
    ([word, , mark]) => make("div", {},
      make("dt", { className: mark ? `mark ${mark}` : "" }, word), make("dd")),
    (part, [, count]) => write(part.lastChild, number(count)));
}
