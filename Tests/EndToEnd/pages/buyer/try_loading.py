"""What the buyer's page needs before it shows something, in round trips and bytes. The checks hold
requests back instead of reading a clock, because a busy machine would fail any limit on time."""

import re
import urllib.parse

import pytest
from shows import HALL, PRICES
from visit import visit

# Slow 4G, as Chromium's developer tools define it.
SLOW_4G = {"offline": False, "latency": 562.5, "downloadThroughput": 180_000,
           "uploadThroughput": 84_375}
# Two round trips leave 375 of 1,500 ms, in which 67 kB arrive. Half is kept for the processor.
BEFORE_FIRST_WORDS_BYTES_MAX = 32_000
PAGE_BYTES_MAX = 255_000
# The time that the page gets to ask for all that it can, or to show what it has.
SETTLE_MS = 3_000
NAME = "First Words"

NOTE_TIMES = """(selectors) => {
    window.times = {};
    new MutationObserver(() => selectors.filter((one) => document.querySelector(one)).forEach(
        (one) => requestAnimationFrame(() => times[one] ??= performance.now()),
    )).observe(document, {childList: true, subtree: true});
}"""


def count_round_trips(browser, url, goal):
    """Lets requests through in waves, and returns the paths of each. A wave has all that the page
    asks for until it is stuck, but at most six, because a browser has six connections."""
    with visit(browser, "about:blank", refusals=[404]) as page:
        # The list's address has the hour in it, so a new hour would add a request.
        page.add_init_script("{ const now = Date.now(); Date.now = () => now; }")
        waiting, waves = [], [["/"]]
        page.route(re.compile("//[^/]+/[^#]"), lambda route: waiting.append(route))
        page.goto(url, wait_until="commit")
        for _ in range(20):
            page.wait_for_timeout(SETTLE_MS)
            if page.locator(goal).count():
                break
            wave, waiting[:] = waiting[:6], waiting[6:]
            if wave:
                waves.append([urllib.parse.urlsplit(route.request.url).path for route in wave])
            for route in wave:
                with page.expect_response(route.request.url):
                    route.continue_()
        else:
            raise AssertionError(f"{goal} is missing after {waves}")
        while waiting:
            waiting.pop().continue_()
        page.unroute_all(behavior="ignoreErrors")
    return waves


def see_first_words(browser, cluster, url, goal):
    """The start of the page and one call are enough: the rest of the page never comes."""
    with visit(browser, "about:blank") as page:
        whole = page.request.get(cluster.url)
        assert len(whole.body()) <= PAGE_BYTES_MAX, len(whole.body())
        start = whole.body()[:BEFORE_FIRST_WORDS_BYTES_MAX]
        headers = {name: value for name, value in whole.headers.items() if name != "content-length"}
        page.route(f"{cluster.url}/", lambda route: route.fulfill(headers=headers, body=start))
        page.route("**/pages/**", lambda route: route.fulfill(content_type="text/javascript"))
        page.goto(url)
        page.locator(goal, has_text=NAME).first.wait_for()


def measure(browser, url, words, ready):
    """Prints the times, which `-n 0 -s` shows. Nothing depends on them."""
    with visit(browser, "about:blank", phone=True, refusals=[404]) as page:
        page.add_init_script(f"({NOTE_TIMES})({[words, ready]})")
        network = page.context.new_cdp_session(page)
        network.send("Network.enable")
        network.send("Network.emulateNetworkConditions", SLOW_4G)
        page.goto(url)
        page.locator(ready).first.wait_for()
        times = page.evaluate("new Promise((done) => requestAnimationFrame(() => done(times)))")
        print(f"on slow 4G: first words after {times[words]:.0f} ms, ready after "
              f"{times[ready]:.0f} ms", flush=True)


@pytest.fixture(scope="module")
def event(cluster):
    return cluster.make_event(NAME, HALL, PRICES, starts_at="2087-01-01T00:00:00Z",
                              ends_at="2093-01-01T00:00:00Z")


# The page; its strings and the events; for an event, its venue and seats.
@pytest.mark.slow_except("event")
@pytest.mark.parametrize(("view", "words", "ready", "waves_max"), [
    ("", ".events h2", ".events .price", 2), ("#event/{}", "h1", "canvas", 3)],
    ids=["list", "event"])
def test_the_buyers_page_loads_in_few_round_trips(
        browser, cluster, event, view, words, ready, waves_max):
    url = f"{cluster.url}/{view.format(event)}"
    waves = count_round_trips(browser, url, ready)
    assert len(waves) <= waves_max, waves
    see_first_words(browser, cluster, url, words)
    measure(browser, url, words, ready)
