// The hall that is being edited, with its history and its selection.
import { exists } from "./hall.js";

/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./hall.js").Pick} Pick */

const undoCountMax = 200;

export class Desk {
  /** @type {Pick[]} */ picks = [];
  /** @type {{hall: Hall, picks: Pick[]}[]} */ past = [];
  /** @type {{hall: Hall, picks: Pick[]}[]} */ future = [];
  /**
   * The state before the drag or the typing that is under way.
   * @type {{hall: Hall, picks: Pick[]} | undefined}
   */
  start;
  /** Whether a tap adds to the selection, for screens without a Shift key. */
  isAdding = false;

  /** @param {Hall} hall @param {() => void} onChange */
  constructor(hall, onChange) {
    this.hall = hall;
    this.onChange = onChange;
  }

  /**
   * Shows a change that is still under way. It replaces the preview before it, so typing "12"
   * doesn't lose the rows that "1" had cut off, and a whole drag is one step of the history.
   * @param {(hall: Hall) => Hall} change
   */
  preview(change) {
    this.start ??= { hall: this.hall, picks: this.picks };
    this.#show({ hall: change(this.start.hall), picks: this.start.picks });
  }

  settle() {
    if (!this.start) return;
    if (this.start.hall !== this.hall) {
      this.past = [...this.past.slice(1 - undoCountMax), this.start];
      this.future = [];
    }
    this.start = undefined;
    this.onChange();
  }

  /** @param {(hall: Hall) => Hall} change */
  apply(change) {
    this.settle();
    this.preview(change);
    this.settle();
  }

  /**
   * Applies a change that appends items, and selects them.
   * @param {(hall: Hall) => Hall} change
   */
  add(change) {
    const count = this.hall.items.length;
    this.apply(change);
    this.select(this.hall.items.slice(count).map(({ key }) => ({ key })));
  }

  /** @param {Pick[]} picks */
  select(picks) {
    this.settle();
    this.#show({ hall: this.hall, picks });
  }

  undo() { this.#travel("past", "future"); }

  redo() { this.#travel("future", "past"); }

  /**
   * Starts again without a history.
   * @param {Hall} hall
   */
  reset(hall) {
    Object.assign(this, { past: [], future: [], start: undefined });
    this.#show({ hall, picks: [] });
  }

  /** @param {"past" | "future"} from @param {"past" | "future"} to */
  #travel(from, to) {
    this.settle();
    const state = this[from].pop();
    if (!state) return;
    this[to].push({ hall: this.hall, picks: this.picks });
    this.#show(state);
  }

  /** @param {{hall: Hall, picks: Pick[]}} state */
  #show({ hall, picks }) {
    this.hall = hall;
    this.picks = picks.filter((pick) => exists(hall, pick));
    this.onChange();
  }
}
