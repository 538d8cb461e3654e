// The fields for whatever is selected. Everything that a drag can do has a field here, too.
import {
  canRemove, editBlocks, editRows, editSeats, editShapes, makeRoom, move, ownSize, remove,
  renameSection, resizeShapes, setLength, setSection, setSize, turn,
} from "./edits.js";
import { minus, outlines, stretched } from "./geometry.js";
import {
  blocksOf, capacityText, counted, isTraced, itemOf, levelOf, longestRow, plain, rowCountMax,
  rowLengthMax, sectionOf,
} from "./hall.js";
import { bendMax } from "./handles.js";
import { layoutOf, pivotOf } from "./layout.js";
import { rowStyles, seatStyles } from "./numbering.js";
import { colourIndex } from "./paint.js";
import { duplicate } from "./parts.js";
import { columnOf } from "./picking.js";

/** @typedef {import("./controls.js").Field} Field */
/** @typedef {import("./controls.js").Fields} Fields */
/** @typedef {import("./desk.js").Desk} Desk */
/** @typedef {import("./hall.js").Hall} Hall */
/** @typedef {import("./hall.js").Block} Block */
/** @typedef {import("./hall.js").Pick} Pick */
/** @typedef {NonNullable<Field["set"]>} Setter */

/** @type {(label: string, value: number, range: Field["range"], set: Setter) => Field} */
const number = (label, value, range, set) => ({ kind: "number", label, value, range, set });
/** @type {(label: string, value: number, range: Field["range"], set: Setter) => Field} */
const angle = (label, value, range, set) =>
  ({ kind: "slider", label, value, range, set, unit: "°" });
/** @type {(label: string, value: string, set: Setter) => Field} */
const text = (label, value, set) => ({ kind: "text", label, value, set });
/** @type {(label: string, value: unknown, options: Field["options"], set: Setter) => Field} */
const select = (label, value, options, set) => ({ kind: "select", label, value, options, set });
/** @type {(label: string, value: unknown, set: Setter) => Field} */
const check = (label, value, set) => ({ kind: "check", label, value, set });
/** @type {(label: string, act: () => void) => Field} */
const action = (label, act) => ({ kind: "button", label, act });
/** @type {(label: string, fields: Fields, look?: string) => Field} */
const line = (label, fields, look) => ({ kind: "line", label, fields, look });
/** @type {(label: string, fields: Fields) => Field} */
const group = (label, fields) => ({ kind: "group", label, fields });
/** @type {(label: string) => Field} */
const note = (label) => ({ kind: "note", label });
/** @param {number} value */
const rounded = (value) => Math.round(value * 100) / 100;

/** @param {Desk} desk @returns {Fields} */
export function fieldsFor(desk) {
  const { hall, picks } = desk;
  if (!picks.length) return [chooser(desk), ...hallFields(desk)];
  const item = itemOf(hall, picks[0]), level = levelOf(picks);
  const isAlone = picks.length === 1;
  const partFields = level === "seat" ? seatFields : level === "row" ? rowFields : blockFields;
  const own = item.kind === "block" ? [isAlone && levels(desk, item), ...partFields(desk, item)]
    : isAlone ? shapeFields(desk, item) : [turning(desk, (now) => itemOf(now, item).turn)];
  const mayDuplicate = level === "item" && canRemove(hall, picks);
  return [chooser(desk), ...own, position(desk), line("Actions", [
    mayDuplicate && action("Duplicate", () => desk.add((now) => duplicate(now, picks))),
    level !== "seat" && canRemove(hall, picks)
      && { kind: "button", label: "Delete", look: "risky", set: (now) => remove(now, picks) },
  ])];
}

/** @param {Desk} desk @returns {Field} */
function chooser(desk) {
  const { hall, picks } = desk, level = levelOf(picks), isMany = picks.length > 1;
  /** @type {NonNullable<Field["options"]>} */
  const options = hall.items.map((item) => {
    const name = sectionOf(hall, item)?.name;
    return [item.key, name === undefined ? item.kind === "shape" && item.text || "Shape"
      : `${name} · ${capacityText([item])}`];
  });
  options.unshift(["", "The whole hall"]);
  if (isMany) options.push(["many", counted(picks.length, level === "item" ? "part" : level)]);
  return {
    kind: "select", label: "Selected", options, value: isMany ? "many" : picks[0]?.key ?? "",
    act: (key) => key !== "many" && desk.select(key === "" ? [] : [{ key: Number(key) }]),
  };
}

/** @param {Desk} desk @returns {Fields} */
function hallFields(desk) {
  const { hall } = desk;
  /** @type {Fields} */
  const sections = hall.sections.map((section, index) => {
    const items = hall.items.filter((item) => item.section === section.key);
    const rest = hall.sections.filter((one) => one !== section);
    return line(`Section ${section.key}`, [
      { kind: "button", label: `${section.name} · ${capacityText(items)}`,
        look: `tint-${colourIndex(hall, { section: section.key })}`,
        act: () => desk.select(items.map(({ key }) => ({ key }))) },
      !hall.isFixed && index > 0 && { kind: "button", label: "Move up", set: (now) =>
        ({ ...now, sections: [...rest.slice(0, index - 1), section, ...rest.slice(index - 1)] }) },
    ], "section-line");
  });
  return [
    note(sections.length ? "Select something in the drawing to change it, and drag it to move it."
      : "Add seats with the buttons above. You set their number, shape and names here."),
    ...sections,
    sections.length > 1 && !hall.isFixed && note("Each section gets its own price. “Best "
      + "available” offers the sections in this order."),
  ];
}

/**
 * Leads from a block to its rows and seats, and back.
 * @param {Desk} desk @param {Block} block
 */
function levels(desk, block) {
  const [{ key, row = 0, seat = 0 }] = desk.picks, level = levelOf(desk.picks);
  const { rows } = layoutOf(block);
  /** @type {(label: string, pick: Pick) => Field} */
  const tab = (label, pick) =>
    ({ ...action(label, () => desk.select([pick])), value: levelOf([pick]) === level });
  return line("Levels", [
    line("Tabs", [tab("Block", { key }), tab("Row", { key, row }), tab("Seat", { key, row, seat })],
      "switch"),
    level !== "item" && {
      kind: "select", label: "Which row", value: row, options: rows.map(({ name }, n) => [n, name]),
      act: (n) => desk.select([{
        key, row: +n, seat: level === "seat" ? Math.min(seat, rows[n].seats.length - 1) : undefined,
      }]),
    },
    level === "seat" && {
      kind: "select", label: "Which seat", value: seat,
      options: rows[row].seats.map((one, n) => [n, one.label || "removed"]),
      act: (n) => desk.select([{ key, row, seat: +n }]),
    },
  ], "fields");
}

/**
 * Makes setters for the selected blocks.
 * @param {Desk} desk
 */
function blockSetters({ picks }) {
  /** @type {(work: (block: Block, value: any) => void) => Setter} */
  const each = (work) => (hall, value) =>
    makeRoom(hall, editBlocks(hall, picks, (block) => work(block, value)), picks);
  /** @type {(name: keyof Block) => Setter} */
  const field = (name) => each((block, value) => Object.assign(block, { [name]: value }));
  return { each, field };
}

/** @param {Desk} desk @param {Block} block @returns {Fields} */
function blockFields(desk, block) {
  const { hall, picks } = desk, { each, field } = blockSetters(desk);
  const isOpen = !hall.isFixed, isGrid = isOpen && !isTraced(block);
  const lengths = block.rows.map((row) => row.seats.length);
  const names = new Set(blocksOf(hall).map((one) => sectionOf(hall, one)?.name ?? ""));
  /** @type {(label: string, name: "seatSpacing" | "rowSpacing", most: number) => Field} */
  const spacing = (label, name, most) =>
    ({ kind: "slider", label, value: block[name], range: [80, most], unit: "%", set: field(name) });
  return [
    isOpen && {
      ...text("Section", sectionOf(hall, block)?.name ?? "",
        (now, name) => plain(name) ? setSection(now, picks, name) : now),
      options: [...names].map((name) => [name, ""]),
    },
    isOpen && number("Rows", lengths.length, [1, rowCountMax], each(setSize)),
    isOpen && number("Seats per row", longestRow(block), [1, rowLengthMax],
      each((one, count) => setSize(one, one.rows.length, count))),
    isGrid && number("Aisles", block.aisles, [0, 6], field("aisles")),
    angle("Bend", block.bend, [-bendMax, bendMax], field("bend")),
    turning(desk, (now) => itemOf(now, picks[0]).turn),
    isOpen && picks.length === 1 && note("Select a seat to mark a wheelchair space."),
    isOpen && group("Numbering", numberingFields(desk, block)),
    group(isOpen ? "Row lengths and spacing" : "Spacing", [
      isOpen && { ...text("Seats in each row", lengths.join(", "), each((one, list) => {
        const counts = (list.match(/\d+/g) ?? lengths).slice(0, rowCountMax).map(Number);
        setSize(one, counts.length);
        one.rows.forEach((row, index) => setLength(row, counts[index]));
      })), range: [0, 500] },
      !isTraced(block) && select("Short rows", block.align,
        [[0, "On the left"], [0.5, "In the middle"], [1, "On the right"]],
        each((one, align) => { one.align = Number(align); })),
      spacing("Seat spacing", "seatSpacing", 150), spacing("Row spacing", "rowSpacing", 200),
    ]),
  ];
}

/** @param {Desk} desk @param {Block} block @returns {Fields} */
function numberingFields(desk, block) {
  const { each, field } = blockSetters(desk), { rowStyle, seatStyle } = block;
  /** @type {(styles: Record<string, {title: string}>, style: string) => Field["options"]} */
  const options = (styles, style) => Object.entries(
    style === "kept" ? { kept: { title: "As imported" }, ...styles } : styles,
  ).map(([key, { title }]) => [key, title]);
  return [
    select("Row names", rowStyle, options(rowStyles, rowStyle), each((one, style) => {
      const isNumber = /\d$/.test(one.firstRow);
      if (isNumber !== (style === "numbers")) one.firstRow = isNumber ? "A" : "1";
      one.rowStyle = style;
      for (const row of one.rows) delete row.name;
    })),
    rowStyle !== "kept" && text("First row", block.firstRow, each((one, name) => {
      one.firstRow = plain(name) || one.firstRow;
      if (/\d$/.test(one.firstRow)) one.rowStyle = "numbers";
      else if (one.rowStyle === "numbers") one.rowStyle = "letters";
    })),
    rowStyle !== "kept" && check("Count rows from the back", block.fromBack, field("fromBack")),
    select("Seat numbers", seatStyle, options(seatStyles, seatStyle), each((one, style) => {
      one.seatStyle = style;
      for (const seat of one.rows.flatMap((row) => row.seats)) delete seat.label;
    })),
    seatStyle !== "kept" && number("First seat", block.firstSeat, [0, 99_999], each((one, n) => {
      one.firstSeat = n;
      for (const row of one.rows) delete row.firstSeat;
    })),
    seatStyle !== "kept" && block.rows.some((row) => row.seats.some((seat) => seat.removed))
      && check("Skip the numbers of removed seats", block.countsRemoved, field("countsRemoved")),
  ];
}

/** @param {Desk} desk @param {Block} block @returns {Fields} */
function rowFields(desk, block) {
  const { hall, picks } = desk, [{ row: index = 0 }] = picks, row = block.rows[index];
  /** @type {(work: (row: import("./hall.js").Row, value: any) => void) => Setter} */
  const each = (work) => (now, value) => editRows(now, picks, (one) => work(one, value));
  const isOpen = !hall.isFixed, isKept = block.rowStyle === "kept";
  return [
    isOpen && picks.length === 1 && text("Row name", layoutOf(block).rows[index].name,
      each((one, name) => { one.name = plain(name) || (isKept ? one.name : undefined); })),
    isOpen && number("Seats", row.seats.length, [1, rowLengthMax], each(setLength)),
    isOpen && block.seatStyle !== "kept" && number("First seat", row.firstSeat ?? block.firstSeat,
      [0, 99_999], each((one, first) => { one.firstSeat = first; })),
    angle("Bend", row.bend ?? 0, [-bendMax, bendMax], each((one, bend) => { one.bend = bend; })),
    turning(desk, (now) => /** @type {Block} */ (itemOf(now, block)).rows[index].turn ?? 0),
  ];
}

/** @param {Desk} desk @param {Block} block @returns {Fields} */
function seatFields(desk, block) {
  const { hall, picks } = desk, [{ row = 0, seat: place = 0 }] = picks;
  const { seat, label } = layoutOf(block).rows[row].seats[place];
  /** @type {(title: string, name: "wheelchair" | "aisle" | "removed") => Field | false} */
  const mark = (title, name) => !hall.isFixed && check(title, seat[name],
    (now, value) => editSeats(now, picks, (one) => { one[name] = value; }));
  /** @type {(title: string, degrees: number) => Field} */
  const turner = (title, degrees) =>
    ({ kind: "button", label: title, set: (now) => turn(now, picks, degrees) });
  return [
    !hall.isFixed && picks.length === 1 && text("Seat label", label, (now, name) =>
      editSeats(now, picks, (one) => {
        one.label = plain(name) || (block.seatStyle === "kept" ? one.label : undefined);
      })),
    mark("Wheelchair space", "wheelchair"), mark("Aisle to the right", "aisle"),
    mark("No seat here (a pillar, for example)", "removed"),
    line("Seats", picks.length > 1 ? [turner("Turn left", -15), turner("Turn right", 15)] : [
      action("Select this seat in every row", () => desk.select(columnOf(hall, picks[0]))),
    ]),
  ];
}

/** @param {Desk} desk @param {import("./hall.js").Shape} shape @returns {Fields} */
function shapeFields(desk, shape) {
  const { hall, picks } = desk, section = sectionOf(hall, shape), [width, depth] = ownSize(shape);
  const isLabel = shape.points.length === 1, isOpen = !hall.isFixed;
  /** @type {(name: string) => Setter} */
  const field = (name) => (now, value) =>
    editShapes(now, picks, (one) => Object.assign(one, { [name]: value }));
  /** @type {(size: (value: number) => [number, number]) => Setter} */
  const resize = (size) => (now, value) =>
    makeRoom(now, resizeShapes(now, picks, size(value)), picks);
  const forms = Object.keys(outlines);
  const form = forms.find((name) => outlines[name].length === shape.points.length) ?? "As drawn";
  return [
    section ? isOpen && text("Section", section.name,
      (now, name) => plain(name) ? renameSection(now, section.key, name) : now)
      : { ...text("Text", shape.text ?? "", field("text")), range: [0, 100] },
    section && isOpen && number("Places", shape.places ?? 1, [1, 100_000], field("places")),
    shape.points.length > 2 && select("Form", form,
      [...new Set([form, ...forms])].map((name) => [name, name]),
      (now, name) => field("points")(now, stretched(outlines[name], [width, depth]))),
    ...isLabel ? [] : [
      number("Width", rounded(width), [0.1, 1000, 0.5], resize((value) => [value, depth])),
      number("Depth", rounded(depth), [0.1, 1000, 0.5], resize((value) => [width, value])),
      turning(desk, (now) => itemOf(now, shape).turn),
      !section && /** @type {Field} */ (
        { kind: "colour", label: "Colour", value: shape.color ?? "#ced4df", set: field("color") }),
    ],
  ];
}

/** @param {Desk} desk @param {(hall: Hall) => number} angleIn */
const turning = ({ hall, picks }, angleIn) => angle("Turn", angleIn(hall), [-180, 180],
  (now, degrees) => turn(now, picks, degrees - angleIn(now)));

/** @param {Desk} desk */
function position({ hall, picks }) {
  const [x, y] = pivotOf(hall, picks[0]);
  /** @type {(hall: Hall, point: [number, number]) => Hall} */
  const to = (now, point) => move(now, picks, minus(point, pivotOf(now, picks[0])));
  return group("Position", [
    number("Across", rounded(x), [-5000, 5000, 0.5], (now, value) => to(now, [value, y])),
    number("Down", rounded(y), [-5000, 5000, 0.5], (now, value) => to(now, [x, value])),
    note("Distances are in seat widths. The arrow keys move the selection, too."),
  ]);
}
