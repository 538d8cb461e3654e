"""The fixtures that the tests of the organizer's page share."""

import contextlib

import pytest
from organizers_page import sign_in
from playhouse import Theatre, cashier
from visit import visit


@pytest.fixture
def theatre(cluster):
    return Theatre(cluster)


@pytest.fixture
def device():
    return "desktop"


@pytest.fixture
def page(browser, theatre, device):
    with visit(browser, f"{theatre.cluster.url}/organize", phone=device == "phone",
               refusals=[404, 409], timezone_id="Europe/London") as page:
        if device == "desktop":
            page.set_viewport_size({"width": 1366, "height": 768})
        sign_in(page, theatre.key)
        page.get_by_role("heading", name="Shows", exact=True).wait_for()
        yield page


@pytest.fixture
def till(browser, theatre):
    """Opens an address in a browser of its own, as a new cashier unless a key is given."""
    with contextlib.ExitStack() as stack:
        def open_till(address, name="Cas", key=None):
            page = stack.enter_context(visit(
                browser, f"{theatre.cluster.url}/organize#{address}",
                refusals=[401, 403, 404, 409, 410, 422, 429, 503], timezone_id="Europe/London"))
            sign_in(page, key or cashier(theatre, name))
            return page
        yield open_till
