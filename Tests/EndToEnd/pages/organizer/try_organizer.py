"""A theatre runs a show from /organize, in a browser that is far from the hall's time zone."""

import re

from buyers_page import choose
from controls import enter, follow, press, see
from organizers_page import figure, look, lose_answer, sign_in
from playhouse import HALL, buy, new_key
from playwright.sync_api import expect
from visit import visit

ELSEWHERE = {"timezone_id": "America/Los_Angeles", "locale": "de-DE"}


def use_keys(page, cluster):
    look(page, "signing in")
    sign_in(page, "wrong")
    see(page, "This key is wrong")
    sign_in(page, new_key(cluster, "buyer")["key"])
    see(page, "isn’t allowed here")
    key = new_key(cluster, "organizer", organization="empty")
    sign_in(page, key["key"])
    see(page, "First, draw your hall")
    look(page, "an empty theatre")
    cluster.ask("DELETE", f"/keys/{key['key_id']}")
    page.reload()
    see(page, "Your key has expired or was revoked")
    sign_in(page, cluster.key)


def create_show(page, cluster):
    cluster.ask("POST", "/venues", {"name": "Globe", "sections": HALL})
    follow(page, "Halls")
    hall = page.get_by_role("listitem").filter(has_text="Globe")
    press(hall, "Name and address")
    page.get_by_label("Time zone", exact=True).select_option("Europe/Berlin")
    press(page, "Save")
    see(hall, "68 seats · Europe/Berlin")
    look(page, "halls")
    follow(hall, "New show")
    page.get_by_label("Currency").select_option("EUR")
    enter(page, Name="Hamlet", Starts="2087-03-30T02:30", Stalls="1,500", Pit="12,5")
    press(page, "Save as draft")
    see(page, "There is no 02:30 on that day")
    enter(page, Starts="2087-03-30T19:30")
    press(page, "Save as draft")
    see(page, "without thousands separators")
    enter(page, Stalls="40.10")
    press(page, "Add a ticket type")
    enter(page, Name_of_the_type="Child", Stalls="20")
    look(page, "a new show")
    lose_answer(page, "/events$", "Save as draft")
    page.get_by_role("button", name="Finish saving").dblclick()
    see(page, "This is a draft")
    (show,) = cluster.ask("GET", "/events?listed=any&q=Hamlet&consistency=linearizable")["data"]
    assert show["starts_at"] == "2087-03-30T17:30:00.000Z", show
    assert show["prices"] == {"STALLS": 4010, "PIT": 1250}, show
    assert show["ticket_types"][1]["prices"] == {"STALLS": 2000}, show
    assert (show["status"], show["listed"]) == ("paused", False), show
    press(page, "Put on sale")
    press(page, "Start selling")
    page.get_by_role("button", name="Pause sales").wait_for()
    return show["event_id"]


def work_with_colleague(page, cluster, event):
    path = f"/events/{event}"
    follow(page, "Details")
    enter(page, Seats_per_buyer="6")
    cluster.ask("PATCH", path, {"name": "Hamlet Live", "max_seats_per_user": 2})
    page.reload()
    press(page, "Save changes")
    see(page, "a colleague has just changed this show’s seats per buyer")
    press(page, "Save changes")
    see(page, "Saved.")
    show = cluster.ask("GET", f"{path}?consistency=linearizable")
    assert (show["name"], show["max_seats_per_user"]) == ("Hamlet Live", 6), show


def hold_back_seats(page, cluster, event):
    follow(page, "Presales")
    press(page, "New presale")
    enter(page, Name="Friends", Code="SNOW", Opens="2020-10-25T02:30")
    press(page, "Next: choose seats")
    page.get_by_label("Section or row").select_option(label="Stalls, row D")
    press(page, "Select")
    choose(page, 12)
    look(page, "a presale’s seats")
    press(page, "Save seats")
    see(page, "13 of 13 seats left")
    for seats, count in (((10, 11), "2 seats"), ((10,), "1 seat")):
        follow(page, "Block or unblock seats")
        choose(page, *seats)
        press(page, "Save seats")
        see(page, f"{count} blocked")
    look(page, "presales")
    (presale,) = cluster.ask("GET", f"/events/{event}/allotments")["data"]
    # That night has 02:30 twice.
    assert (presale["opens_at"], presale["seats"]) == ("2020-10-25T00:30:00.000Z", 13), presale


def buy_in_presale(page, cluster, event):
    """Its link works before the public sale, and only with the code."""
    cluster.ask("PATCH", f"/events/{event}", {"on_sale_at": "2087-01-01T00:00:00Z"})
    press(page, "Copy link")
    see(page, "The link is copied")
    link = page.evaluate("navigator.clipboard.readText()")
    with visit(page.context.browser, f"{link}X", refusals=[403, 404]) as buyer:
        see(buyer, "This presale link isn’t valid")
        buyer.goto(link)
        see(buyer, "Presale: Friends")
        choose(buyer, 12)
        expect(buyer.get_by_role("button", name="row A, seat 1,")).to_be_disabled()
        buyer.get_by_role("button", name="Reserve 1 seat").click()
        see(buyer, "Time left to pay")
        page.reload()
        see(page, "12 of 13 seats left")
        press(buyer, "Release these seats")
        see(buyer, "have been released")
    cluster.ask("PATCH", f"/events/{event}", {"on_sale_at": None})


def open_waiting_room(page, cluster, event):
    follow(page, "Waiting room")
    page.get_by_label("Paused:").check()
    enter(page, Buyers_at_the_same_time="30")
    page.get_by_label("Let buyers who missed their turn").uncheck()
    press(page, "Save")
    figure(page, "Waiting", "0")
    assert cluster.ask("GET", f"/events/{event}/queue")["rejoin"] is False
    cluster.ask("POST", f"/events/{event}/queue", {"user_id": "early"})
    figure(page, "Waiting", "1")
    expect(page.get_by_label("Buyers at the same time")).to_have_value("30")
    look(page, "the waiting room")
    page.get_by_label("Off:").check()
    press(page, "Save")
    expect(page.locator(".figures")).to_have_count(0)


def sell_at_box_office(page, cluster, event):
    follow(page, "Box office")
    choose(page, 4, 5, 6)
    page.get_by_label("Ticket type for Stalls, row A, seat 6").select_option(label="Child")
    enter(page, **{"Name (optional)": "Bo Cash"})
    see(page, "The buyer pays €100.20.")
    (hold,) = cluster.ask("GET", f"/events/{event}/reservations")["data"]
    cluster.ask("DELETE", f"/reservations/{hold['hold_id']}")
    buy(cluster, event, "Quick", "A-4")
    press(page, "Sell tickets")
    see(page, "Some of these seats were just taken")
    see(page, "The buyer pays €60.10.")
    look(page, "the box office")
    lose_answer(page, "/commit$", "Sell tickets")
    page.get_by_role("heading", name="Bo Cash").wait_for()
    page.get_by_label("Stalls, row A, seat 5").uncheck()
    press(page, "Refund selected seats")
    page.get_by_label("Fee to keep").fill("2.50")
    see(page, "The buyer gets €17.50 back. You pay it out yourself")
    look(page, "a refund")
    press(page, "Refund")
    see(page, "Refunds for you to pay out")
    look(page, "an order")
    press(page, "Pay out")
    press(page, "Record the payout")
    see(page, "Now pay €17.50 to Bo Cash (Cash).")


def watch_sales(page, cluster, event):
    follow(page, "Shows")
    see(page, re.compile("Mar 30, 2087.*7:30.PM GMT\\+2"))
    look(page, "shows")
    page.get_by_role("link", name="Hamlet Live").click()
    figure(page, "Sold", "2")
    buy(cluster, event, "Zoë Adams", "B-1", "B-2")
    figure(page, "Revenue", "€160.40")
    figure(page, "Available", "50")
    see(page, "Zoë Adams")
    look(page, "sales")


def exchange(page, cluster, _event):
    other = cluster.make_event("Lear", HALL, {"*": 5000})
    page.get_by_label("Main").get_by_role("link", name="Orders").click()
    for text, found in (("a5", "Bo Cash"), ("nobody", "No order matches"), ("zoe", "Zoë Adams")):
        page.get_by_role("searchbox").fill(text)
        press(page, "Search")
        see(page, found)
    look(page, "found orders")
    page.get_by_role("link", name="Zoë Adams").click()
    press(page, "Exchange selected seats")
    choose(page, 1)
    see(page, "The buyer gets €40.10 back. It goes to the card")
    page.get_by_label("Show for the new seats").select_option(other)
    see(page, re.compile(r"Choose seats on the map\.$"))
    choose(page, 1, 2)
    see(page, "The buyer pays €19.80.")
    look(page, "an exchange")
    page.get_by_label("Payment").select_option(label="No charge")
    press(page, "Exchange seats")
    see(page, "the earlier order")
    (order,) = cluster.ask("GET", f"/events/{other}/orders")["data"]
    assert (order["amount"], order["holder"]["name"]) == (8020, "Zoë Adams"), order


def print_lists(page, cluster, event):
    page.goto(f"{cluster.url}/organize#show/{event}/lists")
    expect(page.locator("tbody th")).to_have_text(["Cash, Bo", "Quick"])
    look(page, "the door list")
    with page.expect_download() as download:
        press(page, "Download orders (CSV)")
    assert "Bo Cash" in download.value.path().read_text()
    page.get_by_label("List", exact=True).select_option(label="Door list by seat")
    expect(page.locator("tbody th")).to_have_text([f"Stalls, row A, seat {n}" for n in (4, 5)])
    page.get_by_label("List", exact=True).select_option(label="Sales summary")
    expect(page.get_by_role("row", name="Total").last).to_contain_text("€162.90")
    page.emulate_media(media="print")
    expect(page.get_by_role("link")).to_have_count(0)
    page.emulate_media(media="screen")


def watch_door(page, cluster, event):
    follow(page, "Door")
    press(page, "Create a door key")
    expect(page.get_by_label("Link for the door staff")).to_have_value(re.compile("&key=hfk_"))
    code = buy(cluster, event, "Twin", "C-1")["tickets"][0]["code"]
    path = f"/events/{event}/admissions"
    time = cluster.ask("POST", path, {"code": code, "gate": "North"})["admitted_at"]
    cluster.ask("POST", path, {"admissions": [
        {"code": code, "admitted_at": time, "gate": "South", "scan_id": "offline"}]})
    figure(page, "Admitted", "1")
    see(page, re.compile("at North, then .* at South"))
    look(page, "the door")
    press(page, "Revoke")
    press(page, "Revoke key")
    see(page, "The scanner asks for a door key")


def cancel_show(page, cluster, event):
    follow(page, "Sales")
    press(page, "Cancel show")
    expect(page.get_by_role("dialog")).to_contain_text(re.compile(r"Cancel .+ on .+\d{4}.+\?"))
    press(page, "Cancel show and refund")
    see(page, "This show will be cancelled on")
    assert cluster.ask("GET", f"/events/{event}?consistency=linearizable")["status"] == "paused"
    look(page, "a show that is about to be cancelled")
    press(page, "Keep the show")
    see(page, "Sales have resumed.")
    for action in ("Pause sales", "Resume sales", "End sales", "End sales for good"):
        press(page, action)
    see(page, "Sales ended")
    press(page, "Cancel show")
    see(page, "This cancels 3 orders with 3 tickets, and refunds €120.30.")
    press(page, "Cancel show and refund")
    see(page, "About to be cancelled")
    press(page, "Cancel now")
    press(page, "Cancel now, for good")
    see(page, "Refunds for you to pay out")
    figure(page, "Sold", "0")


def price_in_other_currencies(page, cluster, _event):
    for currency, shown, amount in (("JPY", "1500", 7), ("KWD", "1.500", 7000), ("HUF", "15", 700)):
        event = cluster.make_event(currency, HALL, {"*": 1500}, currency=currency)
        page.goto(f"{cluster.url}/organize#show/{event}/details")
        expect(page.get_by_label("Stalls", exact=True)).to_have_value(shown)
        enter(page, Pit="7")
        press(page, "Save changes")
        figure(page, "Sold", "0")
        prices = cluster.ask("GET", f"/events/{event}?consistency=linearizable")["prices"]
        assert prices == {"STALLS": 1500, "PIT": amount}, prices


def test_a_show_is_run_from_draft_to_cancellation(browser, cluster):
    with visit(browser, f"{cluster.url}/organize", refusals=[401, 403, 404, 409, 410, 412],
               permissions=["clipboard-read", "clipboard-write"], **ELSEWHERE) as page:
        use_keys(page, cluster)
        event = create_show(page, cluster)
        for part in (work_with_colleague, hold_back_seats, buy_in_presale, open_waiting_room,
                     sell_at_box_office, watch_sales, exchange, print_lists, watch_door,
                     cancel_show, price_in_other_currencies):
            print(part.__name__.replace("_", " "), flush=True)
            part(page, cluster, event)
