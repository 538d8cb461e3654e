"""A purchase in Debian's Firefox. Playwright controls only its own build of Firefox, so this speaks
Marionette, which is WebDriver's commands over a socket."""


import pytest
from marionette import firefox


@pytest.mark.slow
def test_a_ticket_can_be_bought_in_firefox(start_cluster, tmp_path):
    shop = start_cluster(
        node_count=1, environment={"HOLDFAST_THEATRE": "yes", "HOLDFAST_MAIL": "yes"})
    with firefox(tmp_path) as send:
        def find(selector):
            using = "xpath" if selector.startswith("//") else "css selector"
            (element,) = send("FindElement", using=using, value=selector).values()
            return element

        send("Navigate", url=shop.url)
        send("ElementClick", id=find("a.date"))
        find("canvas.whole")
        send("ElementClick", id=find("#find"))
        send("ElementClick", id=find("#type-1 [value=child]"))
        pay = find("//button[. = 'Pay €67']")
        send("ElementSendKeys", id=find(".basket [inputmode=email]"), text="ann@example.org")
        find("#tok_visa")
        send("ElementClick", id=pay)
        find(".ticket + .ticket .qr")
        send("ExecuteScript", script="return navigator.serviceWorker.ready.then(() => true)")
        (order,) = shop.ask("GET", f"/events/{shop.demo_event}/orders")["data"]
        assert (order["amount"], order["holder"]["email"]) == (6700, "ann@example.org")
        shop.do("down")
        # Marionette's `Refresh` is a forced reload, which passes the service worker by.
        for url in ("about:blank", f"{shop.url}/#order/{order['order_id']}"):
            send("Navigate", url=url)
        find(".ticket + .ticket .qr")
