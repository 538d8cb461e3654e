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
