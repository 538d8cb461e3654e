"""A shop's page on another site, with <holdfast-seats> in it."""

import contextlib
import uuid

from visit import visit
from wire import Server, answer

HALL = [{"id": "STALLS", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 12}}]},
        {"id": "PIT", "name": "Pit", "standing": 20}]
HEAD = """<!doctype html><html lang="en"><title>Shop</title><link rel="icon" href="data:,">
<meta name="viewport" content="width=device-width"><script>
window.seen = { change: [], error: [], ready: [] };
for (const type in seen) addEventListener(type, ({ detail }) => seen[type].push(detail), true);
</script>"""
# As a browser does that blocks third-party cookies.
DENY_STORAGE = """for (const name of ["localStorage", "sessionStorage"]) {
    Object.defineProperty(window, name, { get() { throw new Error(`${name} is denied`); } });
}"""


class Site(Server):
    def __init__(self):
        super().__init__(self.send_page)
        self.origin, self.html = self.url.replace("127.0.0.1", "localhost"), ""

    def send_page(self, _, connection):
        connection.sendall(answer(200, (HEAD + self.html).encode(), "text/html",
                                  Content_Security_Policy="style-src 'none'"))

    def publish(self, holdfast, html, script=""):
        self.html = f'{html}<script {script} src="{holdfast}/pages/buyer/embed.js"></script>'
        return self.origin

    @contextlib.contextmanager
    def showing(self, browser, holdfast, html, script="", **options):
        """Gives the page and its first map."""
        with visit(browser, "about:blank", **options) as page:
            page.add_init_script(DENY_STORAGE)
            page.goto(self.publish(holdfast, html, script))
            yield page, map_in(page)


def element(event, attributes=""):
    return f'<holdfast-seats id="map" event="{event}" {attributes}>No map</holdfast-seats>'


def map_in(page, index=0):
    return page.locator("holdfast-seats").nth(index).frame_locator("iframe")


def assign(page, **properties):
    page.evaluate("(properties) => void Object.assign(map, properties)", properties)


def await_event(page, kind, **fields):
    """Returns the latest event's detail, once that has these fields."""
    return page.wait_for_function("""([kind, fields]) => Object.entries(fields).every(
        ([name, value]) => JSON.stringify(seen[kind].at(-1)?.[name]) === JSON.stringify(value))
        && seen[kind].at(-1)""", arg=[kind, fields]).json_value()


def seats(*numbers):
    return [f"STALLS-A-{number}" for number in numbers]


def hold(cluster, event, seat_ids, **fields):
    return cluster.client().hold(
        event, key=uuid.uuid4().hex, user_id="other", seat_ids=seat_ids, **fields)
