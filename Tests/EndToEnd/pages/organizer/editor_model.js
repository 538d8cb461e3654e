// Checks the editor's pure functions. try_editor.py runs this in a page.
(async () => {
  const modules = ["edits", "faults", "geometry", "numbering", "parts", "reading", "writing"];
  const load = (/** @type {string} */ name) => import(`/pages/editor/${name}.js`);
  const {
    continueRows, distance, drawingOf, duplicate, editBlocks, editSeats, faultsOf, hallFrom, move,
    isSameDrawing, newHall, parts, remove, rowNames, setLength, setSection, setSize, turn, venueOf,
  } = Object.assign({}, ...await Promise.all(modules.map(load)));

  /** @type {(found: unknown, expected: unknown, what: string) => void} */
  const same = (found, expected, what) => {
    const [one, other] = [found, expected].map((value) => JSON.stringify(value));
    if (one !== other) throw new Error(`${what}: ${one} instead of ${other}`);
  };
  const key = 2;
  /** @type {(fields: object, length?: number) => any} */
  const stalls = (fields, length = 5) =>
    editBlocks(parts.Seats(newHall()), [{ key }], (/** @type {any} */ block) =>
      setSize(Object.assign(block, fields), 3, length));
  /** The first row, with a bar for each aisle. */
  const front = (/** @type {any} */ hall) =>
    venueOf(hall).sections[0].rows[0].seats.map((/** @type {any} */ seat) => seat ?? "|").join(" ");

  for (const [seatStyle, firstSeat, labels] of [
    ["up", 101, "101 102 103 104 105"], ["down", 1, "5 4 3 2 1"], ["oddUp", 1, "1 3 5 7 9"],
    ["oddDown", 2, "11 9 7 5 3"], ["evenUp", 1, "2 4 6 8 10"], ["evenDown", 1, "10 8 6 4 2"],
    ["oddLeft", 1, "5 3 1 2 4"], ["oddRight", 1, "6 4 2 1 3"],
  ]) same(front(stalls({ seatStyle, firstSeat })), labels, "seat numbers");
  for (const [rowStyle, firstRow, fromBack, names] of [
    ["letters", "Y", false, "Y Z AA"], ["clearLetters", "H", false, "H J K"],
    ["clearLetters", "m", true, "p n m"], ["numbers", "09", true, "11 10 09"],
  ]) same(rowNames(stalls({ rowStyle, firstRow, fromBack }).items[1]).join(" "), names, "rows");

  const third = [{ key, row: 0, seat: 2 }];
  same(front(stalls({ seatStyle: "oddLeft", aisles: 1 })), "5 3 1 | 2 4", "a middle aisle");
  same(front(remove(stalls({}), third)), "1 2 | 4 5", "a pillar");
  same(front(remove(stalls({ countsRemoved: false }), third)), "1 2 | 3 4", "an uncounted pillar");
  same(front(move(stalls({}), third, [0, -2])), "1 2 | 3 | 4 5", "a seat that was moved away");
  const two = duplicate(stalls({}, 2), [{ key }]);
  same(front(move(two, [{ key: 3 }], [-40, 0])), "3 4 | 1 2", "blocks join as they stand");
  same(venueOf(setSection(two, [{ key: 3 }], "Side")).sections.length, 2, "a new section");
  same(rowNames(continueRows(two, 3).items[2]), ["D", "E", "F"], "continued rows");
  const twice = editSeats(stalls({}), third, (/** @type {any} */ it) => { it.label = "1\u200b"; });
  same(faultsOf(twice)[0].stopsSaving, true, "labels that look the same");

  let seed = 1;
  const random = (/** @type {number} */ count) => (seed = seed * 48_271 % 2_147_483_647) % count;
  const hallCount = 200;
  for (let round = 0; round < hallCount; round += 1) {
    let hall = editBlocks(stalls({
      bend: random(361) - 180, aisles: random(4), align: random(3) / 2,
      seatSpacing: 80 + random(71), rowSpacing: 80 + random(121),
    }, 4 + random(20)), [{ key }], (/** @type {any} */ it) => setLength(it.rows[1], random(20)));
    hall = move(remove(hall, [{ key, row: 2, seat: random(4) }]), third, [random(5), random(5)]);
    hall = turn(parts.Standing(duplicate(hall, [{ key }])), [{ key: 2 + random(2) }], random(360));
    const venue = venueOf(hall), drawing = drawingOf(hall);
    for (const { id, seats } of venue.sections[0].rows) {
      let place = -1;
      seats.forEach((/** @type {unknown} */ seat, /** @type {number} */ index) => {
        const points = drawing.seats.STALLS[id];
        if (seat) place += 1;
        const step = seat && seats[index - 1] ? distance(points[place], points[place - 1]) : 0;
        same(step < 1.61 * 24 * hall.items[1].seatSpacing / 100, true, `neighbours in ${round}`);
      });
    }
    // Other programs draw in other units.
    const unit = [1, 1e-3, 7.77][round % 3];
    const theirs = JSON.parse(JSON.stringify(drawing), (_, value) =>
      typeof value === "number" ? +(value * unit).toFixed(6) : value);
    same(isSameDrawing(drawingOf(hallFrom(venue, theirs, true)), theirs), true, `hall ${round}`);
    same(venueOf(hallFrom(venue, null, false)), venue, `the table of hall ${round}`);
  }
  return `the model: ${hallCount} random halls are read back unchanged`;
})();
