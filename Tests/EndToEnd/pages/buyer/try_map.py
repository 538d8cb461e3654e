"""The buyer's map at its largest: 82,500 seats, of which 5,000 change each second."""

import statistics
import threading
import time

import pytest
from seat_maps import ROWS, SEATS, SECTIONS, draw_stadium, make_stadium
from visit import visit

# A call blocks or frees so many seats.
BATCH, BATCHES_PER_SECOND = 1_000, 5
# The cluster and whatever else runs here take their share of the processors, too.
MEDIAN_MS_MAX, SLOW_MS_MAX = 34, 100

FOLLOW_FRAMES = """() => {
    window.frames_ms = [];
    let last = performance.now();
    const next = (now) => { frames_ms.push(now - last); last = now; requestAnimationFrame(next); };
    requestAnimationFrame(next);
}"""


class Changes(threading.Thread):
    """Takes seats off sale and puts them back, all over the stadium, until it is ended."""

    def __init__(self, cluster, event):
        super().__init__(daemon=True)
        self.cluster, self.event = cluster, event
        self.count, self.ending = 0, threading.Event()

    def run(self):
        start = time.monotonic()
        while not self.ending.is_set():
            batch = self.count // BATCH
            seats = [batch // 2 % 25 * 3_300 + place * 3 for place in range(BATCH)]
            self.cluster.ask("POST", f"/events/{self.event}/blocks", {
                "seat_ids": [f"S{seat // (ROWS * SEATS) + 1:02}-{seat // SEATS % ROWS + 1}"
                             f"-{seat % SEATS + 1}" for seat in seats],
                "blocked": batch % 2 == 0})
            self.count += BATCH
            self.ending.wait(start + self.count / BATCH / BATCHES_PER_SECOND - time.monotonic())
        self.per_second = self.count / (time.monotonic() - start)


def measure(page, name, move):
    """Prints how long the frames take while `move` moves the map for some seconds."""
    page.evaluate("frames_ms.length = 0")
    end = time.monotonic() + 4
    turn = 0
    while time.monotonic() < end:
        move(turn)
        turn += 1
    frames = sorted(page.evaluate("frames_ms"))
    median, slow = frames[len(frames) // 2], frames[len(frames) * 95 // 100]
    print(f"{name}: a frame takes {median:.0f} ms, 95 of 100 at most {slow:.0f} ms, the slowest "
          f"{frames[-1]:.0f} ms", flush=True)
    assert median < MEDIAN_MS_MAX and slow < SLOW_MS_MAX, "the map is not smooth"


def move_map(browser, url, phone):
    with visit(browser, url, phone=phone, reduced_motion="reduce") as page:
        canvas = page.get_by_role("img", name="Seat map")
        canvas.scroll_into_view_if_needed()
        box = canvas.bounding_box()
        # In the middle ring.
        x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] * 0.87
        page.evaluate(FOLLOW_FRAMES)
        device = "phone" if phone else "desktop"
        measure(page, f"{device}, all sections", lambda turn: page.wait_for_timeout(100))
        page.mouse.move(x, y)
        page.keyboard.down("Control")
        measure(page, f"{device}, zooming", lambda turn: page.mouse.wheel(
            0, -12 if turn // 40 % 2 == 0 else 12))
        page.keyboard.up("Control")
        page.get_by_role("button", name="Show all seats").click()
        page.locator("canvas.whole").wait_for()
        page.mouse.click(x, y)
        page.locator("canvas:not(.whole)").wait_for()
        page.mouse.down()
        measure(page, f"{device}, moving among seats", lambda turn: page.mouse.move(
            x + turn % 80 - 40, y + turn % 50 - 25))
        page.mouse.up()


# A busy machine would fail the limits on a frame's time.
@pytest.mark.timing
def test_a_stadiums_map_moves_smoothly(browser, cluster):
    event = make_stadium(cluster)
    draw_stadium(cluster, event)
    url = f"{cluster.url}/#event/{event}"
    changes = Changes(cluster, event)
    changes.start()
    try:
        for phone in (False, True):
            move_map(browser, url, phone)
    finally:
        changes.ending.set()
        changes.join()
    print(f"{changes.per_second:,.0f} seats changed each second", flush=True)


def time_to_draw(browser, url):
    """The main thread's processor time in ms: until the first map, and for a frame of seats."""
    with visit(browser, "about:blank", reduced_motion="reduce") as page:
        tools = page.context.new_cdp_session(page)
        tools.send("Performance.enable", {"timeDomain": "threadTicks"})

        def used_ms():
            metrics = tools.send("Performance.getMetrics")["metrics"]
            return next(one["value"] for one in metrics if one["name"] == "TaskDuration") * 1000

        page.goto(url)
        box = page.locator("canvas.whole").bounding_box()
        first = used_ms()
        page.locator("canvas").click(position={"x": box["width"] / 2, "y": box["height"] * 0.87})
        page.locator("canvas:not(.whole)").wait_for()
        before = used_ms()
        page.evaluate("""async () => {
            for (let frame = 0; frame < 30; frame += 1) {
                document.querySelector("canvas").dispatchEvent(
                    new WheelEvent("wheel", { ctrlKey: true }));
                await new Promise(requestAnimationFrame);
            }
        }""")
        return first, (used_ms() - before) / 30


@pytest.mark.timing
def test_runs_of_prices_hardly_slow_a_stadiums_map(browser, cluster):
    events = [make_stadium(cluster), make_stadium(cluster)]
    runs = {f"S{section + 1:02}-{row + 1}-15..40": 5_500 + row % 11 * 500
            for section in range(SECTIONS) for row in range(ROWS)}
    cluster.ask("PATCH", f"/events/{events[1]}", {"prices": {"*": 5_000} | runs})
    for event in events:
        draw_stadium(cluster, event)
    rounds = [[ms for event in events
               for ms in time_to_draw(browser, f"{cluster.url}/#event/{event}")] for _ in range(5)]
    first, frame, first_with_runs, frame_with_runs = map(
        statistics.median, zip(*rounds, strict=True))
    print(f"first map: {first:.0f} ms, with {len(runs)} runs {first_with_runs:.0f} ms. "
          f"A frame of seats: {frame:.1f} ms, with runs {frame_with_runs:.1f} ms", flush=True)
    assert first_with_runs < 1.5 * first and frame_with_runs < 1.5 * frame
