// What the views build their elements with.

/**
 * Makes an element: `make("p.note", {id: "x", onclick: f}, "text", otherElement)`. Properties are
 * the DOM's; those with a dash, such as `aria-label`, are attributes.
 */
export function make(tag, properties = {}, ...inside) {
  const [name, ...classes] = tag.split(".");
  const element = document.createElement(name);
  element.classList.add(...classes);
  for (const [key, value] of Object.entries(properties)) {
    if (value === undefined) continue;
    if (key.includes("-") || key === "role") element.setAttribute(key, value);
    else element[key] = value;
  }
  element.append(...inside.flat().filter((one) => one !== undefined && one !== false));
  return element;
}

/** Replaces what an element has. Whoever was at a button there is at the button of its id again. */
export function fill(element, ...inside) {
  const focused = element.contains(document.activeElement) && document.activeElement.id;
  element.replaceChildren(...inside.flat().filter((one) => one !== undefined && one !== false));
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
}

/** Tells those who don't see the page what has changed on it. */
export function announce(text) {
  document.getElementById("news").textContent = text;
}

export const byID = (id) => document.getElementById(id);

// These two leave alone what stays the same, so a screen reader reads only what is new, and nobody
// loses the focus.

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

/**
 * Calls `act` when Enter is pressed in a field of `element`. A key that is held down does nothing
 * there, because it would go on to press the button that `act` leads to.
 * @param {HTMLElement} element @param {(field: HTMLInputElement) => void} act
 */
export function onEnter(element, act) {
  element.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.isComposing || event.defaultPrevented) return;
    const isField = event.target instanceof HTMLInputElement;
    if (isField || event.repeat) event.preventDefault();
    if (isField && !event.repeat) act(event.target);
  });
}
