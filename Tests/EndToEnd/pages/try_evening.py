"""From an empty theatre to a scanned ticket, using nothing but what the pages show."""

import datetime
import re

import pytest
from controls import enter, follow, press, see
from organizers_page import figure, sign_in
from playhouse import new_key
from visit import check_accessibility, visit

# Chromium writes to the console that an event has no waiting room, and that a ticket was used.
REFUSALS = [404, 409]


def draw_hall(page):
    follow(page, "Draw a hall")
    press(page, "Add rows of seats")
    press(page, "Balcony")
    press(page, "Save")
    enter(page, Name_of_the_hall="Little Theatre")
    press(page, "Save hall")


def put_on_sale(page, name):
    page.get_by_role("heading", name="New show").wait_for()
    tomorrow = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)
    enter(page, Name=name, Starts=f"{tomorrow:%Y-%m-%d}T19:30", Stalls="32", Balcony="18.50")
    press(page, "Save as draft")
    press(page, "Put on sale")
    press(page, "Start selling")
    page.get_by_role("button", name="Pause sales").wait_for()


def buy_ticket(page, name):
    """Returns the code that the ticket shows."""
    page.get_by_label("Search events").fill(name)
    page.get_by_role("link", name=name).click()
    see(page, "Choose on the map")
    page.get_by_text("Price, section and more").click()
    section = page.get_by_role("combobox", name=re.compile("^Section"))
    section.select_option(label=section.get_by_role("option", name="Balcony").inner_text())
    press(page, "One fewer seat")
    page.get_by_role("button", name="Reserve the best seat").click()
    page.get_by_text("Name and email").click()
    enter(page, Name="Ada Byron")
    press(page, "Pay €18.50")
    return page.get_by_text(re.compile(r"^([0-9A-Z]{4,5}\W?){4,5}$")).inner_text()


def scan_twice(page, code):
    enter(page, Name_of_this_gate="Foyer")
    page.get_by_role("button", name=re.compile("^Scan ")).click()
    for verdict in ("Admit", "Already in"):
        enter(page, Ticket_code_or_name=code)
        press(page, "Check")
        page.get_by_role("heading", name=verdict, exact=True).wait_for()
        see(page, "Balcony, row")
    see(page, re.compile(r"Scanned at .*\sGate: Foyer"))


@pytest.mark.slow_except("desktop")
@pytest.mark.parametrize("device", ["desktop", "phone"])
def test_a_new_theatre_draws_a_hall_sells_a_ticket_and_scans_it(browser, cluster, device):
    options = {"phone": device == "phone", "refusals": REFUSALS}
    name = f"Tempest {device}"
    with visit(browser, f"{cluster.url}/organize", **options) as office:
        # A new organization has no halls and no shows.
        sign_in(office, new_key(cluster, "admin", organization=device)["key"])
        draw_hall(office)
        put_on_sale(office, name)
        with visit(browser, cluster.url, **options) as buyer:
            code = buy_ticket(buyer, name)
        figure(office, "Revenue", "€18.50")
        see(office, "Ada Byron")
        check_accessibility(office, f"the first sale on a {device}")
        follow(office, "Door")
        press(office, "Create a door key")
        see(office, "Open it on each phone")
        link = office.get_by_label("Link for the door staff").input_value()
        with visit(browser, link, **options) as scanner:
            scan_twice(scanner, code)
        figure(office, "Admitted", "1")
