"""Helpers that draw a stadium, and find what a seat map has painted."""

import math

SECTIONS, ROWS, SEATS = 60, 25, 55
SEAT_COLOUR, STAGE_COLOUR = "#1d4ed8", "#aa7711"
# The boxes around all patches of a colour on the canvas, in the page's pixels.
FIND_PATCHES = """(canvas, colour) => {
    const { data, width } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const page = canvas.getBoundingClientRect(), ratio = width / page.width, boxes = [];
    const wanted = parseInt(colour.slice(1), 16), pixels = new DataView(data.buffer);
    for (let start = 0; start < data.length / 4; start += 1) {
        const xs = [], ys = [];
        for (const open = [start]; open.length;) {
            const at = open.pop();
            if (at < 0 || at * 4 >= data.length) continue;
            if (pixels.getUint32(at * 4) >>> 8 !== wanted) continue;
            pixels.setUint32(at * 4, 0);
            xs.push(page.x + (at % width + 0.5) / ratio);
            ys.push(page.y + (Math.floor(at / width) + 0.5) / ratio);
            open.push(at - 1, at + 1, at - width, at + width);
        }
        if (xs.length > 60) boxes.push([Math.min, Math.max].map((end) => [end(...xs), end(...ys)]));
    }
    return boxes;
}"""


def make_stadium(cluster):
    rows = [{"id": str(row), "seats": {"from": 1, "to": SEATS}} for row in range(1, ROWS + 1)]
    return cluster.make_event("Stadium", [
        {"id": f"S{section:02}", "name": f"Section {section}", "rows": rows}
        for section in range(1, SECTIONS + 1)], {"*": 5_000, "S01": 9_000, "S02": 7_000})


def draw_stadium(cluster, event):
    """Three rings of curved rows around a pitch. The first section is at the bottom."""
    def place(section, row, seat):
        first, count = next(ring for ring in ((0, 15), (15, 20), (35, 25)) if section < sum(ring))
        radius = count * 9.2 + row * 1.3
        angle = 2 * math.pi * (section - first) / count + (seat - SEATS // 2) / radius
        return [round(300 + radius * side(angle), 2) for side in (math.sin, math.cos)]

    venue = cluster.ask("GET", f"/events/{event}")["venue_id"]
    cluster.ask("PUT", f"/venues/{venue}/drawing", {
        "size": [600, 600],
        "seats": {f"S{section + 1:02}": {
            str(row + 1): [place(section, row, seat) for seat in range(SEATS)]
            for row in range(ROWS)} for section in range(SECTIONS)},
        "shapes": [{"points": [[200, 235], [400, 235], [400, 365], [200, 365]], "text": "Pitch"}]})
