"""Does the staff's everyday tasks on the organizer's page of any filled node, and returns what each
costs. For example:

    with desk(browser, url, key) as page:
        costs = reading_tasks(page, order) | selling_tasks(page, event, [other_event])
"""

import collections
import contextlib

from controls import enter, press, see
from organizers_page import sign_in
from playwright.sync_api import expect
from visit import visit

Cost = collections.namedtuple("Cost", "requests bytes calls")

# Counts the page's calls of the API, and their bodies as if nothing were compressed or cached.
# Timers of a second or more never fire, so no poll is counted, however slow the machine is.
COUNT = """
  const [send, later] = [fetch, setTimeout];
  Object.assign(window, { spent: { calls: [], bytes: 0 }, running: 0, setInterval: () => 0 });
  window.setTimeout = (work, ms) => (ms >= 1000 ? 0 : later(work, ms));
  window.fetch = async (url, options) => {
    if (url.endsWith("/healthz")) return send(url, options);
    const weight = url.endsWith("/stream") ? 0 : 1;
    spent.calls.push(`${options?.method ?? "GET"} ${url}`);
    running += weight;
    const answer = send(url, options);
    answer.then((one) => one.clone().body?.pipeTo(
      new WritableStream({ write: (chunk) => { spent.bytes += chunk.length; } })))
      .catch(() => {}).finally(() => { running -= weight; });
    return answer;
  };
"""


@contextlib.contextmanager
def desk(browser, url, key):
    with visit(browser, "about:blank", refusals=[403, 404, 410, 503]) as page:
        page.add_init_script(f"{{{COUNT}}}")
        page.goto(f"{url}/organize#orders")
        sign_in(page, key)
        see(page, "Find an order")
        yield page


def spent(page):
    """The cost since the last call, or since the page was loaded."""
    page.wait_for_function("() => running === 0")
    found = page.evaluate("[spent, spent = {calls: [], bytes: 0}][0]")
    return Cost(len(found["calls"]), found["bytes"], found["calls"])


def load(page, address):
    """Loads the page anew, so that it remembers no hall and no search."""
    page.evaluate("""(address) => {
      Object.keys(sessionStorage).filter((name) => name.startsWith("holdfast-search"))
        .forEach((name) => sessionStorage.removeItem(name));
      history.replaceState(null, "", `#${address}`);
    }""", address)
    page.reload()


def search(page, text):
    page.get_by_role("searchbox").fill(text)
    press(page, "Search")


def find_by_each_identifier(page, order, where):
    texts = {"address": order["holder"]["email"], "charge": order["payment"]["reference"],
             "number": order["number"]}
    if order.get("tickets"):
        texts["ticket code"] = order["tickets"][0]["code"]
    costs = {}
    for kind, text in texts.items():
        search(page, text)
        expect(page.locator("[aria-busy]")).to_have_count(0)
        see(page, " found")
        expect(page.locator(f"#{order['order_id']}")).to_be_visible()
        costs[f"find by {kind} in {where}"] = spent(page)
    return costs


def reading_tasks(page, order):
    """`order` is as a seller reads it, with an address and a charge. Its show is the one opened."""
    show, costs = f"show/{order['event_id']}", {}
    load(page, show)
    # A cashier's show opens with the box office, or with the orders if it is archived.
    page.locator("main :is(.figures, .till, .note, .lines li)").first.wait_for()
    if page.get_by_role("link", name="Sales", exact=True).count():
        see(page, "Latest orders")
    costs["open the show"] = spent(page)
    load(page, f"{show}/orders")
    see(page, "atest first")
    costs["open its orders"] = spent(page)
    costs |= find_by_each_identifier(page, order, "the show")
    load(page, "orders")
    page.get_by_label("Include past shows").check()
    costs |= find_by_each_identifier(page, order, "all shows")
    load(page, f"order/{order['order_id']}")
    see(page, "Order number")
    return costs | {"open the order": spent(page)}


def sell(page, event):
    load(page, f"show/{event}/sell")
    press(page, "Best 2 seats")
    enter(page, **{"Name (optional)": "Walk-in"})
    see(page, "The buyer pays")
    press(page, "Sell tickets")
    see(page, "Sold. 2 tickets")
    return spent(page)


def exchange(page, show):
    """From the open order until the new one is shown."""
    press(page, "Exchange selected seats")
    page.locator(".till").wait_for()
    if show:
        menu = page.get_by_label("Show for the new seats")
        if not menu.locator(f"[value={show['event_id']}]").count():
            enter(page, Name_of_a_later_show=show["name"])
            press(page, "Find shows")
        menu.select_option(show["event_id"])
        page.wait_for_url(f"**/{show['event_id']}")
    press(page, "Best 2 seats")
    expect(page.locator(".due strong")).to_contain_text(["pay"])
    press(page, "Exchange seats")
    see(page, "the earlier order")
    return spent(page)


def selling_tasks(page, event, others=()):
    """Sells seats, and undoes each sale in another way, because a cashier may refund only their
    own. `others` are events as the API has them, whose seats cost at least as much."""
    costs = {"sell": sell(page, event)}
    press(page, "Refund selected seats")
    press(page, "Refund")
    see(page, "Refunds for you to pay out")
    costs["refund"] = spent(page)
    for show in (None, *others):
        sell(page, event)
        costs[f"exchange into {show['name']}" if show else "exchange"] = exchange(page, show)
    return costs
