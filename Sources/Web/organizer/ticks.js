// A checkbox for each of many things, and one that ticks or unticks them all.
import { choice, counted, input } from "./controls.js";

/** @template Thing */
export class Ticks {
  /** @param {Thing[]} things @param {string} noun @param {(thing: Thing) => boolean} isTicked */
  constructor(things, noun, isTicked = () => true) {
    const all = input({ type: "checkbox" });
    const update = () => {
      all.checked = this.ticked.length === things.length;
      all.indeterminate = !all.checked && this.ticked.length > 0;
    };
    this.boxes = new Map(things.map((thing) =>
      [thing, input({ type: "checkbox", checked: isTicked(thing), onchange: update })]));
    all.onchange = () => this.boxes.forEach((box) => { box.checked = all.checked; });
    update();
    this.all = things.length > 1 && choice(`All ${counted(things.length, noun)}`, all);
  }

  /** @returns {Thing[]} */
  get ticked() {
    return [...this.boxes].filter(([, box]) => box.checked).map(([thing]) => thing);
  }

  /** @param {string} label @param {Thing} thing */
  choice(label, thing) {
    return choice(label, /** @type {HTMLInputElement} */ (this.boxes.get(thing)));
  }
}
