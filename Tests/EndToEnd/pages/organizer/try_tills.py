"""Several tills change reservations and pay refunds out, and no slip gives anything away."""

import uuid

import organizers_page
import pytest
from buyers_page import choose
from cluster import wait_until
from controls import enter, follow, press, see
from organizers_page import COUNT_CLICKS, check, look, outage
from playhouse import SCHOOL, TYPES, cashier, ledger, orders
from playwright.sync_api import expect

SIXTY = [f"STALLS-{row}-{seat}" for row in "CDE" for seat in range(1, 21)]


def front(*seats):
    return [f"STALLS-A-{seat}" for seat in seats]


def book(theatre, event, name, seats, method=None, key=None, **fields):
    """Sells the seats at a till, or reserves them if there is no `method`."""
    client, user = theatre.cluster.client(key=key or theatre.key), uuid.uuid4().hex
    hold = client.hold(event, key=user, user_id=user, seat_ids=seats, holder={"name": name},
                       **fields)
    paid = {"method": method, "reference": "r", "amount": hold["amount"], "currency": "GBP"}
    how = {"paid": paid} if method else {"paying": {"reservation": True}}
    return client.buy(hold["hold_id"], key=user, **how)


def path(order):
    return f"order/{order['order_id']}"


def now(theatre, order):
    return theatre.read(f"/orders/{order['order_id']}")


@pytest.mark.slow
def test_a_school_of_60_becomes_57_in_at_most_six_clicks(till, theatre):
    event = theatre.add_show(ticket_types=[*TYPES, SCHOOL])
    order = book(theatre, event, "Hill School", SIXTY, tickets=dict.fromkeys(SIXTY, "school"))
    page = till("shows")
    page.evaluate(COUNT_CLICKS)
    for name in ("The Tempest", "Reservations", "Hill School", "Change seats"):
        page.get_by_role("link", name=name).click()
    page.get_by_label("Number of seats").click()
    page.keyboard.press("Control+A")
    page.keyboard.type("57\n")
    see(page, "Back on sale: Stalls, row E: 18, 19, 20.")
    look(page, "changing a reservation")
    assert now(theatre, order)["seat_ids"] == SIXTY
    press(page, "Save changes")
    see(page, "Reserved. 57 seats · £513 to pay")
    assert page.evaluate("clicks") <= 6
    check(page, "a long reservation")
    assert now(theatre, order)["seat_ids"] == SIXTY[:57]
    assert theatre.counts(event)["available"] == 243


def test_a_reservation_gets_other_seats_types_and_a_phone_number(till, theatre):
    event = theatre.add_show()
    order = book(theatre, event, "An", front(1, 2, 3), metadata={"phone": "1", "crm": "7"})
    page = till(path(order))
    follow(page, "Change seats")
    choose(page, 1, 2, 2, 4, 5)
    page.get_by_label("Ticket type for Stalls, row A, seat 3").select_option(label="Child")
    theatre.buy(event, "Quick", "STALLS-A-5")
    press(page, "Save changes")
    see(page, "Nothing was saved, because Stalls, row A: 5 isn’t free any more.")
    press(page, "Save changes")
    see(page, "Reserved. 3 seats · £60.50 to pay")
    press(page, "Change name or contact")
    enter(page, Name="Ann", Email="ann@example.org", **{"Phone (optional)": "0161 496 0000"})
    press(page, "Save")
    page.get_by_role("heading", name="Ann", exact=True).wait_for()
    changed = now(theatre, order)
    assert (changed["seat_ids"], changed["holder"]["email"], changed["metadata"]) == (
        front(2, 3, 4), "ann@example.org", {"phone": "0161 496 0000", "crm": "7"})
    follow(page, "Orders")
    page.get_by_label("phone").fill("4960000")
    press(page, "Search")
    see(page, "1 order found")


@pytest.mark.slow
def test_two_tills_that_each_drop_a_seat_do_not_end_the_reservation(till, theatre):
    order = book(theatre, theatre.add_show(), "Ann", front(1, 2))
    page = till(f"reseat/{order['order_id']}")
    page.get_by_label("Number of seats").fill("1")
    theatre.ask("PATCH", f"/reservations/{order['hold_id']}", release_seat_ids=front(1))
    press(page, "Save changes")
    see(page, "Nothing was saved, because another till has changed this reservation.")
    see(page, "Reserved. 1 seat · £24 to pay")


@pytest.mark.slow
def test_a_till_takes_no_money_for_a_changed_reservation_or_a_cancelled_show(till, theatre):
    event = theatre.add_show()
    order = book(theatre, event, "Ann", front(1, 2, 3, 4))
    page = till(path(order))
    see(page, "£96 to pay")
    theatre.ask("PATCH", f"/reservations/{order['hold_id']}", release_seat_ids=front(4))
    press(page, "Mark as paid")
    see(page, "it comes to £72, not £96. Nothing was recorded.")
    see(page, "Reserved. 3 seats · £72 to pay")
    theatre.ask("PATCH", f"/events/{event}", status="cancelled")
    press(page, "Mark as paid")
    see(page, "is cancelled. Nothing was booked. If you took £72, give it back.")
    assert ledger(theatre) == []


@pytest.mark.slow
def test_no_date_of_a_subscription_is_paid_if_another_till_has_changed_one(till, theatre):
    dates = [book(theatre, theatre.add_show(), "Sue", front(1, 2)) for _ in range(2)]
    form = {"sale_holds": " ".join(order["hold_id"] for order in dates)}
    for order in dates:
        theatre.ask("PATCH", f"/orders/{order['order_id']}", metadata=form)
    page = till(path(dates[0]))
    see(page, "£96 to pay")
    theatre.ask("PATCH", f"/reservations/{dates[1]['hold_id']}", release_seat_ids=front(2))
    press(page, "Mark as paid")
    see(page, "it comes to £72, not £96. Nothing was recorded.")
    press(page, "Mark as paid")
    see(page, "Sold. 3 tickets · £72")


@pytest.mark.slow
def test_a_buyers_metadata_does_not_pass_a_reservation_off_as_paid(till, theatre):
    event = theatre.add_show()
    reserved, own = book(theatre, event, "Sly", front(1, 2)), theatre.buy(event, "Sly", *front(3))
    holds = f"{theatre.read(f'/orders/{own}')['hold_id']} {reserved['hold_id']}"
    theatre.ask("PATCH", f"/orders/{own}", metadata={"sale_holds": holds})
    page = till(f"order/{own}")
    see(page, "Order number")
    expect(page.get_by_role("main")).not_to_contain_text("already paid")


@pytest.mark.slow
def test_no_shows_are_released_together(till, theatre):
    event = theatre.add_show()
    guests = [book(theatre, event, name, front(seat))
              for seat, name in enumerate(["Ann", "Bob", "Late", "Quick"], 1)]
    page = till(f"show/{event}/reservations")
    press(page, "Release no-shows")
    see(page, "Check that you have the right date.")
    page.get_by_role("checkbox", name="Late").uncheck()
    check(page, "releasing no-shows")
    theatre.ask("POST", f"/payments/{guests[3]['payment']['payment_id']}", status="succeeded")
    press(page, "Release them")
    see(page, "1 seat reserved")
    assert [now(theatre, one)["status"] for one in guests] == [
        "failed", "failed", "pending", "confirmed"]
    assert theatre.counts(event)["available"] == 298


def test_a_second_cashier_pays_out_a_cancelled_show_once(till, theatre):
    event, key = theatre.add_show(), cashier(theatre, "Cas")
    cash = book(theatre, event, "Ann", front(1, 2), "cash", key)
    card = book(theatre, event, "Bob", front(3), "card", key)
    theatre.ask("PATCH", f"/events/{event}", status="cancelled")
    wait_until(lambda: len(theatre.read("/ledger/owed")["data"]) == 2)
    page = till(path(card), "Eve")
    see(page, "Refunds for a manager to pay out")
    expect(page.get_by_role("main").get_by_role("button")).to_have_count(0)
    follow(page, "Refunds")
    expect(page.get_by_role("main").get_by_role("link")).to_have_text(["Ann"])
    look(page, "a cashier's refunds")
    press(page, "Pay out")
    twin, late = till(path(cash), "Eve"), []
    press(twin, "Pay out")
    twin.route("**/refunded", lambda route: late.append(route))
    press(twin, "Record the payout")
    wait_until(lambda: twin.evaluate("1") and late, "the twin's report")
    with outage(page, "**/refunded", arrives=True):
        press(page, "Record the payout")
        see(page, "Holdfast isn’t answering")
    page.reload()
    see(page, "don’t pay £48 to Ann yet")
    press(page, "Try again")
    see(page, "Recorded. Now pay £48 to Ann (Cash).")
    late[0].continue_()
    see(twin, "Pay nothing. This refund was already paid out")
    assert ledger(theatre)[2:] == [("Eve", "cash", -4800)]


def begin_payout(till, theatre):
    order = book(theatre, theatre.add_show(), "Ann", front(1), "cash")
    theatre.ask("POST", f"/orders/{order['order_id']}/cancel")
    page = till("refunds")
    press(page, "Pay out")
    return page, order


@pytest.mark.slow
@pytest.mark.parametrize("arrives", [False, True])
def test_an_unfinished_payout_is_discarded_only_if_it_is_not_recorded(till, theatre, arrives):
    page, _ = begin_payout(till, theatre)
    with outage(page, "**/refunded", arrives):
        press(page, "Record the payout")
        see(page, "Holdfast isn’t answering")
    page.reload()
    press(page, "Discard")
    see(page, "Recorded. Now pay £24" if arrives else "Nothing was recorded, so pay nothing.")
    expect(page.get_by_text("Unfinished payout")).to_have_count(0)
    assert sum(row[2] for row in ledger(theatre)) == (0 if arrives else 2400)


@pytest.mark.slow
@pytest.mark.parametrize("action", ["Try again", "Discard"])
def test_an_unfinished_payout_ends_if_a_dispute_has_settled_its_refund(till, theatre, action):
    page, order = begin_payout(till, theatre)
    with outage(page, "**/refunded", False):
        press(page, "Record the payout")
        see(page, "Holdfast isn’t answering")
    page.reload()
    page.get_by_text("Unfinished payout").wait_for()
    settled = now(theatre, order) | {"open_refunds": []}
    page.route("**/orders/*", lambda route: route.fulfill(json=settled))
    press(page, action)
    see(page, "Pay nothing. This refund was paid out or has changed")
    assert len(ledger(theatre)) == 1


@pytest.mark.slow
def test_a_late_answer_does_not_tell_a_cashier_to_pay_again(till, theatre):
    page, _ = begin_payout(till, theatre)
    late = []
    page.route("**/refunded", lambda route: late.append(route), times=1)
    first = page.get_by_role("button", name="Record the payout").element_handle()
    first.click()
    wait_until(lambda: page.evaluate("1") and late, "the first report")
    press(page, "Go back")
    follow(page, "Orders")
    press(page, "Try again")
    see(page, "Recorded. Now pay £24")
    follow(page, "Refunds")
    see(page, "You have no such refund")
    late[0].continue_()
    wait_until(lambda: not first.get_attribute("aria-busy"), "the first answer")
    assert "Now pay" not in page.locator("body").inner_text()


@pytest.mark.slow
def test_a_duplicated_tab_does_not_tell_a_cashier_to_pay_again(till, theatre):
    page, _ = begin_payout(till, theatre)
    with outage(page, "**/refunded", arrives=True):
        press(page, "Record the payout")
        see(page, "Holdfast isn’t answering")
    page.reload()
    with page.expect_popup() as opened:
        page.evaluate("void open(location.href)")
    see(opened.value, "don’t pay £24 to Ann yet")
    press(page, "Try again")
    see(page, "Recorded. Now pay £24")
    press(opened.value, "Try again")
    see(opened.value, "Pay nothing. This payout was finished in another tab.")


@pytest.mark.slow
def test_a_till_with_an_older_list_never_pays_its_amount(till, theatre):
    order = book(theatre, theatre.add_show(), "Ann", front(1), "cash")
    theatre.ask("POST", f"/orders/{order['order_id']}/cancel")
    page = till("refunds")
    owed, older = theatre.read("/ledger/owed"), now(theatre, order)
    owed["data"][0]["amount"] = older["open_refunds"][0]["amount"] = 4000
    page.route("**/ledger/owed*", lambda route: route.fulfill(json=owed))
    page.route("**/orders/*", lambda route: route.fulfill(json=older))
    page.reload()
    press(page, "Pay out")
    press(page, "Record the payout")
    see(page, "Pay nothing.")
    assert sum(row[2] for row in ledger(theatre)) == 2400


@pytest.mark.slow
def test_a_refund_is_not_paid_out_if_a_dispute_has_begun_meanwhile(till, theatre):
    page, order = begin_payout(till, theatre)
    disputed = now(theatre, order)
    disputed["open_refunds"][0]["waits_for"] = "dispute"
    page.route("**/orders/*", lambda route: route.fulfill(json=disputed))
    press(page, "Record the payout")
    see(page, "Pay nothing.")
    assert len(ledger(theatre)) == 1


@pytest.mark.slow
@pytest.mark.parametrize("how", ["handover", "reissue"])
def test_a_refund_stays_with_its_creditor(till, theatre, how):
    first = book(theatre, theatre.add_show(), "Ann", front(1), "cash")
    address, bob = f"/orders/{first['order_id']}", {"user_id": "bob", "holder": {"name": "Bob"}}
    theatre.ask("POST", f"{address}/refunds", amount=500)
    order = (theatre.ask("PATCH", address, **bob, keep_tickets=True) if how == "handover"
             else theatre.ask("POST", f"{address}/reissue", **bob))
    page = till(path(order))
    press(page, "Pay out")
    see(page, "Pay £5 to Ann?")
    page.goto(f"{theatre.cluster.url}/#{path(order)}")
    see(page, order["number"])
    assert "£5" not in page.locator("main").inner_text()
    if how == "reissue":
        page.goto(f"{theatre.cluster.url}/#{path(first)}")
        see(page, "We owe you £5.")


@pytest.mark.slow
def test_a_cashier_is_offered_only_what_their_key_may_do(till, theatre):
    event, key = theatre.add_show(ticket_types=[*TYPES, SCHOOL]), cashier(theatre, "Cas")
    own = book(theatre, event, "Own", front(1), "cash", key)
    other = book(theatre, event, "Other", front(2, 3), "cash", tickets={"STALLS-A-2": "school"},
                 amounts={"STALLS-A-3": 0})
    page = till(path(own), key=key)
    buttons = page.get_by_role("main").get_by_role("button")
    expect(buttons).to_have_text([
        "Exchange selected seats", "Refund selected seats", "Change name or contact",
        "Change ticket types", "Reissue tickets", "Refund an amount"])
    theatre.open(page, path(other))
    expect(buttons).to_have_text(["Exchange selected seats", "Change ticket types"])
    press(page, "Change ticket types")
    menu = page.get_by_role("dialog").get_by_role("combobox").first
    expect(menu.locator("option:enabled")).to_have_text(["Adult", "Child"])
    press(page, "Go back")
    press(page, "Exchange selected seats")
    choose(page, 5, 6)
    see(page, "The buyer pays £24.")
    expect(page.get_by_label("Payment").locator("option")).to_have_count(2)
    expect(page.locator("option:enabled", has_text="School")).to_have_count(0)
    press(page, "Exchange seats")
    see(page, "the earlier order")
    assert [seat["ticket_type"] for seat in orders(theatre, event)[-1]["seats"]] == [
        "school", "adult"]


@pytest.mark.slow
def test_a_cashier_is_warned_of_used_tickets_and_of_an_exchange_for_fewer(till, theatre):
    event, key = theatre.add_show(), cashier(theatre, "Cas")
    order = book(theatre, event, "Ina", front(1, 2), "cash", key)
    page = till(path(order), key=key)
    see(page, "Order number")
    theatre.ask("POST", f"/events/{event}/admissions", code=order["tickets"][0]["code"])
    dialog = page.get_by_role("dialog")
    for action in ("Refund selected seats", "Refund an amount", "Reissue tickets",
                   "Change ticket types"):
        press(page, action)
        expect(dialog).to_contain_text("Already used at the door: Stalls, row A: 1.")
        press(page, "Go back")
    press(page, "Exchange selected seats")
    choose(page, 5)
    see(page, "The buyer gets £24 back.")
    press(page, "Exchange seats")
    expect(dialog).to_contain_text("Already used at the door")
    expect(dialog).to_contain_text("returns 2 seats, but gets only 1.")
    press(page, "Continue anyway")
    see(page, "the earlier order")


@pytest.mark.slow
def test_enter_in_a_field_or_a_double_click_moves_no_money(till, theatre):
    page = till(f"show/{theatre.add_show()}/sell")
    page.evaluate("""window.sent = [];
      addEventListener("submit", (event) => sent.push(event.submitter.textContent), true)""")
    page.get_by_text("Groups and whole rows").click()
    page.get_by_label("How many").fill("2")
    page.keyboard.press("Enter")
    see(page, "The buyer pays £48.")
    expect(page.get_by_label("How many")).to_be_focused()
    for label in ("Name (optional)", "Email (optional)", "Payment"):
        page.get_by_label(label).press("Enter")
    organizers_page.reserve(page, "Ann")
    page.get_by_label("Payment").press("Enter")
    page.get_by_role("button", name="Mark as paid").dispatch_event("click", {"detail": 2})
    press(page, "Mark as paid")
    press(page, "Refund selected seats")
    page.get_by_label("Fee to keep").press("Enter")
    assert page.evaluate("sent") == ["Find seats", "Reserve seats", "Mark as paid"]


@pytest.mark.slow
def test_3_of_60_seats_are_refunded_in_six_clicks(till, theatre):
    key = cashier(theatre, "Cas")
    order = book(theatre, theatre.add_show(), "Hill School", SIXTY, "cash", key)
    page = till(path(order), key=key)
    page.evaluate(COUNT_CLICKS)
    for name in ("All 60 seats", *(f"row E, seat {seat}" for seat in (18, 19, 20))):
        page.get_by_role("checkbox", name=name).click()
    press(page, "Refund selected seats")
    press(page, "Refund")
    see(page, "Refunds for you to pay out")
    assert page.evaluate("clicks") <= 6
    assert now(theatre, order)["seat_ids"] == SIXTY[:57]


@pytest.mark.slow
def test_an_orders_money_names_a_dispute_that_was_won(till, theatre):
    order = theatre.buy(theatre.add_show(), "Ann", *front(1))

    def add_dispute(route):
        page = route.fetch().json()
        for row in page["data"]:
            row["movements"] += [row["movements"][0] | {"type": kind, "amount": amount}
                                 for kind, amount in (("dispute_lost", -900), ("dispute_won", 900))]
        route.fulfill(json=page)

    office = till("shows", key=theatre.key)
    office.route("**/events/*/payments?*", add_dispute)
    theatre.open(office, f"order/{order}")
    expect(office.get_by_role("row", name="Dispute won")).to_contain_text("£9")
