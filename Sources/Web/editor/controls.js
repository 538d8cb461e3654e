// Buttons, dialogs, and fields that stay in place while their values change.
import { fill, make } from "../common/dom.js";
import { clamp } from "./geometry.js";

/** @typedef {import("./hall.js").Hall} Hall */
/**
 * Describes one control of the panel.
 * @typedef {object} Field
 * @property {keyof typeof builders} kind
 * @property {string} label
 * @property {any} [value]
 * @property {(hall: Hall, value: any) => Hall} [set] changes the hall
 * @property {(value: any) => void} [act] does something else
 * @property {[string | number, string][]} [options] each a value and its text
 * @property {[number, number, number?]} [range] the lowest and highest value, and the step
 * @property {string} [unit]
 * @property {string} [look] a class
 * @property {Fields} [fields]
 *
 * @typedef {(Field | false | undefined)[]} Fields
 * @typedef {{element: HTMLElement, show: (field: Field) => void}} Control
 * @typedef {(value: unknown, isFinal?: boolean) => void} Report
 */

/**
 * Lines on a grid of 24 by 24.
 * @type {Record<string, string>}
 */
const icons = {
  Seats: "M5 8h0M12 8h0M19 8h0M5 16h0M12 16h0M19 16h0",
  Balcony: "M4 9h0M9 14h0M15 14h0M20 9h0",
  Standing: "M12 4v1M7 10h10M12 10v5l-3 6m3-6 3 6",
  Stage: "M3 6h18v7q-9 9-18 0z",
  Label: "M6 7V5h12v2M12 5v14m-3 0h6",
  Import: "M12 4v11m-4-4 4 4 4-4M4 16v4h16v-4",
  undo: "M9 5 4 10l5 5M4 10h11a4.5 4.5 0 0 1 0 9h-3",
  redo: "m15 5 5 5-5 5m5-5H9a4.5 4.5 0 0 0 0 9h3",
  plus: "M12 6v12M6 12h12",
  minus: "M6 12h12",
  fit: "M4 9V4h5m6 0h5v5m0 6v5h-5m-6 0H4v-5",
  several: "M4 7V4h3m4 0h2m4 0h3v3m0 4v2m0 4v3h-3m-4 0h-2m-4 0H4v-3m0-4v-2M12 9v6m-3-3h6",
  turn: "M19 12a7 7 0 1 1-2.5-5.4M17 2v5h-5",
  bend: "M4 9q8 13 16 0",
  size: "M6 12V6h6m6 6v6h-6M6 6l12 12",
};

/** @param {string} name */
export function icon(name) {
  const [svg, path] = ["svg", "path"].map((tag) =>
    document.createElementNS("http://www.w3.org/2000/svg", tag));
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.setAttribute("aria-hidden", "true");
  svg.classList.toggle("dots", icons[name].includes("h0M"));
  path.setAttribute("d", icons[name]);
  svg.append(path);
  return svg;
}

/** @type {(text: string, onclick: () => void, look?: string) => HTMLButtonElement} */
export const button = (text, onclick, look) =>
  make(look ? `button.${look}` : "button", { type: "button", onclick }, text);

/** @type {(title: string, name: string, onclick: () => void) => HTMLButtonElement} */
export const iconButton = (title, name, onclick) => make("button.icon",
  { type: "button", title, "aria-label": title, "data-repeats": "", onclick }, icon(name));

/**
 * Shows a modal dialog inside `parent`, with Cancel beside its buttons.
 * @param {HTMLElement} parent @param {string} title @param {unknown[]} inside
 * @param {HTMLElement[]} buttons @returns {HTMLDialogElement}
 */
export function dialog(parent, title, inside, buttons) {
  const element = make("dialog", { "aria-label": title, onclose: () => element.remove() },
    make("h2", {}, title), inside,
    make("div.buttons", {}, buttons, button("Cancel", () => element.close())));
  parent.append(element);
  element.showModal();
  return element;
}

let idCount = 0;

/**
 * A labelled input. It reports while the user types or slides, and finally when they are done.
 * @param {Field} field @param {HTMLInputElement} input @param {Report} report
 * @param {{read?: () => unknown, around?: unknown[], show?: Control["show"]}} parts `read` returns
 *   undefined for an unfinished entry
 * @returns {Control}
 */
function labelled(field, input, report, { read = () => input.value, around = [input], show } = {}) {
  let isTyping = false;
  input.id = `editor-${idCount += 1}`;
  input.oninput = () => {
    isTyping = true;
    report(read(), false);
  };
  input.onchange = () => {
    const value = isTyping ? undefined : read();
    isTyping = false;
    report(value);
  };
  input.onblur = () => isTyping && input.dispatchEvent(new Event("change"));
  const element = make(`div.field.is-${field.kind}`, {},
    make("label", { htmlFor: input.id }, field.label), make("div", {}, around));
  return { element, show(latest) {
    show?.(latest);
    if (!isTyping && input.value !== String(latest.value)) input.value = latest.value;
  } };
}

/** @param {HTMLElement} list @param {Field} field */
function showOptions(list, { options = [] }) {
  const text = JSON.stringify(options);
  if (list.dataset.options === text) return;
  list.dataset.options = text;
  fill(list, options.map(([value, title]) => make("option", { value }, title)));
}

/** @typedef {(field: Field, report: Report, desk: import("./desk.js").Desk) => Control} Builder */
const builders = {
  /** @type {Builder} */
  number(field, report) {
    const [min, max, step = 1] = field.range ?? [0, 0];
    const input = make("input", { type: "number", min, max, step: step === 1 ? 1 : "any" });
    const read = () => input.value === "" ? undefined
      : clamp(step === 1 ? Math.round(input.value) : Number(input.value), min, max);
    const [less, more] = [-1, 1].map((sign) => iconButton(
      `${field.label}: ${sign < 0 ? "fewer" : "more"}`, sign < 0 ? "minus" : "plus",
      () => report(clamp(Number(input.value) + sign * step, min, max))));
    return labelled(field, input, report, { read, around: [less, input, more] });
  },
  /** @type {Builder} */
  slider(field, report) {
    const [min, max] = field.range ?? [0, 0];
    const input = make("input", { type: "range", min, max }), shown = make("span");
    return labelled(field, input, report, {
      read: () => Number(input.value), around: [input, shown],
      show: ({ value, unit }) => { shown.textContent = `${Math.round(value)}${unit}`; },
    });
  },
  /** @type {Builder} */
  text(field, report) {
    const input = make("input", { maxLength: field.range?.[1] ?? 40, autocomplete: "off" });
    const list = make("datalist", { id: `editor-${idCount += 1}` });
    if (field.options) input.setAttribute("list", list.id);
    return labelled(field, input, report, {
      around: [input, list], show: (latest) => showOptions(list, latest),
    });
  },
  /** @type {Builder} */
  colour: (field, report) => labelled(field, make("input", { type: "color" }), report),
  /** @type {Builder} */
  select(field, report) {
    const input = make("select");
    return labelled(field, input, report, { show: (latest) => showOptions(input, latest) });
  },
  /** @type {Builder} */
  check(field, report) {
    const input = make("input", { type: "checkbox", onchange: () => report(input.checked) });
    const element = make("label.tick", {}, input, field.label);
    return { element, show: ({ value }) => { input.checked = Boolean(value); } };
  },
  /** @type {Builder} */
  button(field, report) {
    const element = button(field.label, () => report(true), field.look);
    element.toggleAttribute("data-repeats", field.look !== "risky");
    return { element, show: ({ value }) => { element.ariaPressed = value ?? null; } };
  },
  /** @type {Builder} */
  note(field) {
    const element = make("p");
    return { element, show: ({ value, look }) => {
      Object.assign(element, { textContent: value ?? field.label, className: look ?? "aside" });
    } };
  },
  /** @type {Builder} */
  line(field, _, desk) {
    const element = make(`div.${field.look ?? "buttons"}`), show = form(element, desk);
    return { element, show: ({ fields }) => show(fields ?? []) };
  },
  /** @type {Builder} */
  group(field, _, desk) {
    const inside = make("div.fields"), show = form(inside, desk);
    const element = make("details", {}, make("summary", {}, field.label), inside);
    return { element, show: ({ fields }) => show(fields ?? []) };
  },
};

/**
 * Returns a function that shows fields in `parent`. A field keeps its element from call to call, so
 * the focus, a slider that is being dragged and an open group survive every change of the hall.
 * @param {HTMLElement} parent @param {import("./desk.js").Desk} desk
 */
export function form(parent, desk) {
  /** @type {Map<string, Control & {field: Field}>} */
  const controls = new Map();
  /** @param {Field} field */
  function controlFor(field) {
    const key = `${field.kind} ${field.label} ${field.range}`;
    /** @type {Report} */
    const report = (value, isFinal = true) => {
      const { set, act } = control.field;
      if (value !== undefined && set) desk.preview((hall) => set(hall, value));
      if (value !== undefined) act?.(value);
      if (isFinal) desk.settle();
      desk.onChange();
    };
    /** @type {Control & {field: Field}} */
    const control = controls.get(key) ?? { ...builders[field.kind](field, report, desk), field };
    controls.set(key, Object.assign(control, { field }));
    control.show(field);
    return control.element;
  }
  return (/** @type {Fields} */ fields) => {
    const elements = fields.flatMap((field) => field ? [controlFor(field)] : []);
    for (const child of [...parent.children]) {
      if (!elements.some((element) => element === child)) child.remove();
    }
    elements.forEach((element, index) => {
      const there = parent.children[index] ?? null;
      if (there !== element) parent.insertBefore(element, there);
    });
  };
}
