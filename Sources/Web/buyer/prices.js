// Reads the keys of an event's or a ticket type's `prices` as the cluster does.

/**
 * @typedef {Pick<import("./plan.js").Section, "id" | "first" | "count" | "rows">} Section
 * @typedef {{rank: number, first: number, end: number}} Span the seats from `first` to before `end`
 */

/** If several keys name a seat, the one with the highest rank gives its price. */
export const ranks = { all: 0, section: 1, row: 2, run: 3, seat: 4 };

/**
 * Every way to cut a text in two at a mark, from the left. Ids and labels may contain the mark.
 * @param {string} text @param {string} mark
 */
function* splits(text, mark) {
  for (let at = text.indexOf(mark); at >= 0; at = text.indexOf(mark, at + 1)) {
    yield [text.slice(0, at), text.slice(at + mark.length)];
  }
}

export class PriceKeys {
  /** @type {Map<string, Span[]>} Row `B-C` of section `A` has the same id as row `C` of `A-B`. */
  #rows = new Map();
  /** @type {WeakMap<object, (Span & {key: string})[]>} */
  #lists = new WeakMap();

  /** @param {Section[]} sections @param {string[]} labels each seat's */
  constructor(sections, labels) {
    this.labels = labels;
    this.sections = new Map(sections.map(({ id, first, count }) =>
      [id, { rank: ranks.section, first, end: first + count }]));
    for (const section of sections) {
      for (const { id, seats } of section.rows) {
        const key = section.id ? `${section.id}-${id}` : id;
        const span = { rank: ranks.row, first: seats[0], end: seats[0] + seats.length };
        this.#rows.set(key, [...this.#rows.get(key) ?? [], span]);
      }
    }
  }

  /** @param {Span} row @param {string} label */
  #seatIn({ first, end }, label) {
    const place = this.labels.slice(first, end).indexOf(label);
    return place < 0 ? undefined : first + place;
  }

  /** @param {string} id */
  #findSeat(id) {
    for (const [rowID, label] of splits(id, "-")) {
      for (const row of this.#rows.get(rowID) ?? []) {
        const seat = this.#seatIn(row, label);
        if (seat !== undefined) return { row, seat };
      }
    }
    return undefined;
  }

  /**
   * The seats that a key names. The first reading that fits counts: `*`, a section (`A`), a row
   * (`A-1`), a seat (`A-1-5`), a run (`A-1-5..12`).
   * @param {string} key @returns {Span[]}
   */
  read(key) {
    if (key === "*") return [{ rank: ranks.all, first: 0, end: this.labels.length }];
    const section = this.sections.get(key), whole = section ? [section] : this.#rows.get(key);
    if (whole) return whole;
    const one = this.#findSeat(key);
    if (one) return [{ rank: ranks.seat, first: one.seat, end: one.seat + 1 }];
    for (const [id, label] of splits(key, "..")) {
      const from = this.#findSeat(id), last = from && this.#seatIn(from.row, label);
      if (from && last !== undefined) return [{ rank: ranks.run, first: from.seat, end: last + 1 }];
    }
    return [];
  }

  /**
   * The spans of all keys. A later one overrides an earlier one.
   * @param {object} prices its keys must not change afterwards
   */
  spans(prices) {
    const spans = this.#lists.get(prices) ?? Object.keys(prices)
      .flatMap((key) => this.read(key).map((span) => ({ ...span, key })))
      .sort((one, other) => one.rank - other.rank);
    this.#lists.set(prices, spans);
    return spans;
  }

  /** @param {number} seat @param {Record<string, number>} prices */
  priceOf(seat, prices = {}) {
    const span = this.spans(prices).findLast(({ first, end }) => first <= seat && seat < end);
    return span && prices[span.key];
  }

  /**
   * Each seat's index in the categories, or -1.
   * @param {{seats?: string[]}[]} categories
   */
  members(categories) {
    const keys = categories.flatMap(({ seats = [] }, index) => seats.map((key) => [key, index]));
    return this.bySeat([Object.fromEntries(keys)], -1);
  }

  /**
   * Each seat's price. A later list overrides an earlier one.
   * @param {(Record<string, number> | undefined)[]} lists
   */
  bySeat(lists, missing = 0) {
    const amounts = new Float64Array(this.labels.length).fill(missing);
    lists.forEach((prices = {}) => {
      for (const { key, first, end } of this.spans(prices)) amounts.fill(prices[key], first, end);
    });
    return amounts;
  }
}
