"""What the mail says. test_mail.py has how it is delivered."""

import collections
import datetime
import random
import re

import pytest
from cluster import wait_until
from letters import (
    HALL,
    SHOP,
    Theatre,
    codes_in,
    codes_of,
    entries_in,
    expect,
    parts_of,
    person,
    text_of,
)
from metrics import gauge
from paid_shop import await_wait, end_dispute, open_shop

SLOW_REFUND = "tok_refund_slow_600000"


@pytest.fixture(scope="module")
def cluster(start_cluster):
    cluster = start_cluster(node_count=1)
    cluster.reconfigure('"data_dir"', '"seats_per_hold_max": 100, "data_dir"')
    return cluster


@pytest.fixture
def globe(cluster, tmp_path):
    with Theatre(cluster, tmp_path).mailing() as theatre:
        yield theatre


@pytest.fixture
def late(cluster, tmp_path):
    """A theatre whose mailer has saved its cursor and has stopped."""
    with Theatre(cluster, tmp_path).mailing() as theatre:
        return theatre


def by_name(messages):
    named = {message["To"].split("@")[0]: message for message in messages}
    assert len(named) == len(messages)
    return named


def test_the_mail_names_the_shop_the_prices_the_street_and_whom_to_ask(globe):
    order = globe.buy(count=2, tickets={"S-A-2": "child"})
    message = globe.only(
        "Your tickets: Hamlet", "Globe Theatre", "Adult, €40", "Child, €15",
        "Total: €55", "include VAT", order["number"], "21 Bankside", "020 7946 0000")
    assert message["From"] == "Globe Theatre <box@localhost>"
    assert message["Reply-To"] == "help@globe.example" and "#7a1f2b" in text_of(message, "html")


def test_a_hundred_seats_fit_into_one_small_mail(globe):
    order = globe.buy(count=100)
    (message,) = globe.news()
    assert len(parts_of(message, "image/png")) == 100 and codes_in(message) == codes_of(order)
    assert len(message.as_bytes()) < 1_000_000
    # Gmail hides the rest of a longer page.
    assert len(parts_of(message, "text/html")[0].as_bytes()) < 100_000


def test_tickets_go_out_if_qrencode_is_missing_or_broken(cluster, tmp_path):
    with Theatre(cluster, tmp_path).mailing(env={"PATH": str(tmp_path)}) as globe:
        for reason in ("qrencode is not installed", "qrencode exited with 3"):
            order = globe.buy()
            (message,) = globe.news()
            assert reason in (tmp_path / "mail.log").read_text()
            assert codes_in(message) == codes_of(order) and "<img" not in text_of(message, "html")
            (tmp_path / "qrencode").write_text("#!/bin/sh\nexit 3\n")
            (tmp_path / "qrencode").chmod(0o755)


def test_a_holder_without_a_language_gets_the_shops(globe):
    globe.ask("PUT", "/shop", SHOP | {"language": "de"})
    globe.buy(pay="cash")
    globe.only("Ihre Tickets: Hamlet", "Summe: 40\xa0€")
    globe.buy(holder={"email": "a@example.org", "language": "fr"})
    globe.only("Vos billets: Hamlet")


def test_a_moved_show_names_both_dates(globe):
    globe.buy()
    globe.news()
    globe.ask("PATCH", f"/events/{globe.hamlet}", {"starts_at": "2087-07-01T18:00:00Z"})
    globe.only("New date: Hamlet", "from Thursday, 16 January 2087", "to Tuesday, 1 July 2087")


def move(globe, start):
    globe.ask("PATCH", f"/events/{globe.hamlet}", {"starts_at": f"2087-01-{start}:00Z"})


def test_a_corrected_time_zone_is_no_move_even_after_a_restart(late):
    with late.mailing():
        late.buy()
        late.only("Your tickets: Hamlet", "19:30")
    late.ask("PATCH", late.venue, {"time_zone": "Europe/Berlin"})
    move(late, "16T18:30")
    with late.mailing():
        message = late.only("Your tickets: Hamlet", "still starts", "19:30")
    assert "20:30" not in text_of(message) and entries_in(message)["PUBLISH"].start.hour == 18


@pytest.mark.parametrize(("last_day", "count"), [(16, 0), (18, 1)])
def test_buyers_never_hear_of_a_date_that_was_corrected_before_its_mail(late, last_day, count):
    with late.mailing():
        late.buy()
        late.news()
    move(late, "17T19:30")
    move(late, f"{last_day}T19:30")
    with late.mailing():
        texts = [text_of(message) for message in late.news()]
    assert len(texts) == count and "17 January" not in str(texts)


def test_a_move_is_announced_although_late_tickets_have_the_new_date(late):
    late.buy()
    move(late, "17T19:30")
    with late.mailing():
        expect(late.news()[-1], "New date: Hamlet", "has moved to Friday, 17 January")


def test_a_halls_new_address_reaches_an_unlisted_shows_buyer_once(late):
    late.ask("PATCH", f"/events/{late.hamlet}", {"listed": False})
    with late.mailing():
        late.buy()
        first = entries_in(late.only("Your tickets: Hamlet"))["PUBLISH"]
    for address in ("1 Typo Lane", "56 Park Street"):
        late.ask("PATCH", late.venue, {"address": address})
    with late.mailing():
        entry = entries_in(late.only("Change of time or place: Hamlet", "new name or address"))
    assert entry["PUBLISH"]["LOCATION"] == "Hamlet Hall, 56 Park Street"
    assert entry["PUBLISH"]["UID"] == first["UID"]
    late.ask("PATCH", late.venue, {"address": "56 Park Street."})
    with late.mailing():
        assert not late.news()


def test_a_zone_that_is_corrected_after_the_start_brings_the_right_hour(late):
    with late.mailing():
        late.buy()
        late.news()
        move(late, "16T18:30")
        late.only("New date: Hamlet", "18:30 UTC")
        late.ask("PATCH", late.venue, {"time_zone": "Europe/Berlin"})
        (notice,) = wait_until(lambda: list(late.outbox.iterdir()), "the notice")
        wait_until(late.has_read_all, "the cursor")
    # As if the change were 15 minutes old.
    *names, at, number = notice.name.split(".")
    notice.rename(notice.with_name(".".join([*names, str(int(at) - 900_000), number])))
    with late.mailing():
        late.only("New date: Hamlet", "to Thursday, 16 January 2087 at 19:30")


def test_the_feed_keeps_a_halls_change_through_a_restart(late):
    cursor = late.ask("GET", "/changes?after=latest")["next"]
    late.ask("PATCH", late.venue, {"address": "56 Park Street"})
    (change,) = late.ask("GET", f"/changes?after={cursor}")["data"]
    assert change["type"] == "event.changed" and change["venue_changed"]
    assert change["event"]["venue_address"] == "56 Park Street"
    late.cluster.reconfigure('"data_dir"', '"data_dir"')
    assert late.ask("GET", f"/changes?after={cursor}")["data"] == [change]


def test_a_new_holder_hears_of_no_earlier_tickets(globe):
    globe.act(globe.buy(), "reissue", **person("bob"))
    (message,) = [one for one in globe.news() if one["To"] == "bob@example.org"]
    assert "earlier" not in text_of(message)


def test_a_shared_calendar_opens_no_tickets(globe):
    order = globe.buy()
    entry = entries_in(globe.only("Your tickets: Hamlet"))["PUBLISH"]
    assert order["order_id"] not in str(entry) and entry["CLASS"] == "PRIVATE"


@pytest.mark.parametrize("name", ["St. Mary's Hall", 'The "A\\B" <Hall>, ' * 4 + "Ltd"])
def test_plain_ascii_is_never_base64(globe, name):
    title = "The Tragical History of Hamlet, Prince of Denmark, " * 2 + "abridged"
    globe.ask("PUT", "/shop", SHOP | {"name": name})
    globe.ask("PATCH", f"/events/{globe.hamlet}", {"name": title})
    globe.buy()
    message = globe.only(f"Your tickets: {title}")
    assert message["From"].addresses[0].display_name == name
    head = "\n".join(": ".join(field) for field in message.raw_items())
    assert "=?" not in head and max(map(len, head.splitlines())) <= 78
    assert parts_of(message, "text/calendar")[0]["Content-Transfer-Encoding"] != "base64"


def test_a_contact_with_accents_stays_out_of_the_header(globe):
    globe.ask("PUT", "/shop", SHOP | {"contact": "büro@globe.example or help@bücher.example"})
    globe.buy()
    assert globe.only("Your tickets: Hamlet")["Reply-To"] == "help@xn--bcher-kva.example"


def test_calendars_follow_a_move_an_exchange_and_a_cancellation(globe):
    order, second = globe.buy(), globe.buy()
    first = entries_in(globe.news()[-1])["PUBLISH"]
    assert first["ORGANIZER"].params["CN"] == "Globe Theatre" and first.end > first.start
    assert first["LOCATION"] == "Hamlet Hall, 21 Bankside, London"
    globe.act(second, "cancel", refund=0)
    assert not entries_in(globe.only("Your order is cancelled: Hamlet", "no refund", "other order"))
    globe.ask("PATCH", f"/events/{globe.hamlet}",
              {"starts_at": "2087-07-01T18:00:00Z", "ends_at": "2087-07-01T23:00:00Z"})
    moved = entries_in(globe.only("New date: Hamlet"))["PUBLISH"]
    assert (moved.start.month, moved.end.hour) == (7, 23)
    new = globe.exchange(order, globe.tosca)
    both = entries_in(globe.only("Your new tickets: Tosca"))
    globe.act(new, "cancel")
    last = entries_in(globe.only("Your order is cancelled: Tosca"))["CANCEL"]
    for earlier, later in [(first, moved), (moved, both["CANCEL"]), (both["PUBLISH"], last)]:
        assert earlier["UID"] == later["UID"] and earlier["SEQUENCE"] < later["SEQUENCE"]
    assert last["STATUS"] == "CANCELLED" and last["UID"] != first["UID"]


def test_cash_is_called_refunded_only_after_its_payout(globe):
    order = globe.buy(pay="cash")
    globe.news()
    globe.ask("PATCH", f"/events/{globe.hamlet}", {"status": "cancelled"})
    wait_until(lambda: globe.read(order)["refund_owed"])
    message = globe.only("The show is cancelled: Hamlet", "We owe you €40", "collect it")
    assert "refunded" not in text_of(message)
    globe.pay_out(order)
    globe.only("Your refund: Hamlet", "€40 has been refunded")


def test_the_buyer_hears_of_a_refund_that_bounces_at_another_show(globe):
    order = globe.exchange(globe.buy(event=globe.tosca, pay="tok_refund_fails", amounts={
        "S-A-1": 4000}))
    globe.act(order, "cancel")
    await_wait(globe, order, "payout")
    message = globe.news()[-1]
    assert re.search("refund of €40 .* has failed", text_of(message))
    assert "Tosca" not in text_of(message)
    globe.pay_out(order)
    globe.only("Your refund: Hamlet", "€40 has been refunded")


def test_only_one_person_is_asked_to_claim_a_bounced_refund(globe):
    passed_on = globe.act(globe.buy(pay="tok_refund_fails"), "reissue", **person("bob"))
    globe.act(passed_on, "cancel")
    await_wait(globe, passed_on, "payout")
    last = {mail["To"][:3]: text_of(mail) for mail in globe.news()}
    assert "pay it another way" in last["bob"] and "pay it another way" not in last["ann"]
    assert "€40 didn’t reach your card" in last["ann"]


def test_a_reissue_to_the_same_holder_hides_no_debt(globe):
    order = globe.buy(pay="cash")
    globe.act(order, "refunds", amount=500)
    again = globe.act(order, "reissue")
    globe.news()
    globe.act(again, "cancel")
    globe.only("Your order is cancelled: Hamlet", "In all, €40")


def test_the_payout_of_an_exchange_is_told_to_its_corrected_address(globe):
    order = globe.buy(pay="cash", count=2)
    globe.exchange(order, globe.tosca, holder={"name": "Ann", "email": "new@example.org"})
    await_wait(globe, order, "payout")
    globe.news()
    globe.pay_out(order)
    assert globe.only("Your refund: Hamlet", "€10")["To"] == "new@example.org"


def test_a_new_holder_is_not_promised_the_former_holders_money(globe):
    order = globe.buy(pay="cash")
    globe.act(order, "refunds", amount=500)
    passed_on = globe.act(order, "reissue", **person("bob"))
    globe.news()
    globe.act(passed_on, "cancel")
    (message,) = globe.news()
    assert "€35" in text_of(message) and "€40" not in text_of(message)


def test_a_moved_seats_refund_goes_to_its_show_and_its_corrected_address(globe):
    old = globe.buy(count=2, pay=SLOW_REFUND)
    globe.news()
    new = globe.exchange(old, globe.tosca)
    message = globe.only("Your new tickets: Tosca", "seat 1", "arranging a refund of €10")
    assert codes_in(message) == codes_of(new, globe.read(old))
    globe.ask("PATCH", f"/orders/{new['order_id']}", {"holder": {"email": "new@example.org"}})
    assert codes_in(globe.only("Your tickets: Tosca")) == codes_of(new)
    globe.ask("PATCH", f"/events/{globe.tosca}", {"status": "cancelled"})
    wait_until(lambda: globe.read(new)["refund_owed"])
    message = globe.only("The show is cancelled: Tosca", "arranging a refund of €30")
    assert message["To"] == "new@example.org" and not re.search("Hamlet|refunded", text_of(message))


def test_an_exchange_tells_its_difference_to_a_corrected_address(globe):
    cheap = globe.exchange(globe.buy(pay="cash"), globe.tosca,
                           holder={"name": "Ann", "email": "new@example.org"})
    mail = globe.news()
    (message,) = [one for one in mail if one["To"] == "new@example.org"]
    expect(message, "Your new tickets: Tosca", "We owe you €10")
    assert [one["To"] for one in mail if "We owe you" in text_of(one)] == ["new@example.org"]
    globe.exchange(cheap, holder=cheap["holder"])
    globe.only("Your new tickets: Hamlet", "paid a difference of €10", "Tosca, Thursday")


def test_tickets_that_are_passed_on_are_not_called_cancelled(globe):
    old = globe.buy(count=2, pay=SLOW_REFUND)
    globe.news()
    new = globe.act(old, "reissue", **person("bob"))
    mail = by_name(globe.news())
    expect(mail["ann"], "Tickets passed on: Hamlet", "seat 1", "Stalls, row A, seat 2")
    assert "cancel" not in text_of(mail["ann"]) and codes_in(mail["bob"]) == codes_of(new)
    globe.act(new, "cancel", seat_ids=["S-A-1"])
    mail = by_name(globe.news())
    expect(mail["bob"], "Your order has changed: Hamlet", "€40 to the card or account that")
    expect(mail["ann"], "Your refund: Hamlet", "€40", old["number"])
    assert not codes_in(mail["ann"]) and "ord_" not in text_of(mail["ann"])


def test_a_cancellation_names_only_its_own_seats(globe):
    order = globe.buy(count=2, pay="cash")
    globe.act(order, "cancel", seat_ids=["S-A-1"])
    globe.buy(seat_ids=["S-A-1"], pay="cash")
    globe.news()
    globe.act(order, "cancel")
    assert "seat 1" not in text_of(globe.only("Your order is cancelled: Hamlet", "seat 2"))


def test_every_cancellation_without_a_refund_says_so(globe):
    order = globe.buy(count=3, pay="cash")
    globe.act(order, "cancel", seat_ids=["S-A-1"])
    assert not any("no refund" in text_of(message) for message in globe.news())
    globe.act(order, "cancel", seat_ids=["S-A-2"], refund=0)
    globe.only("Your order has changed: Hamlet", "no refund")
    globe.act(order, "cancel", refund=0)
    globe.only("Your order is cancelled: Hamlet", "no refund")


def test_a_guest_with_a_reservation_hears_of_a_new_date_and_a_cancellation(globe):
    for name, paying in [("ann", {"reservation": True}), ("bob", {"seconds": 600})]:
        hold = globe.ask("POST", f"/events/{globe.hamlet}/reservations", person(name) | {
            "client_reservation_id": name, "seat_ids": [next(globe.seats)]})
        globe.ask("POST", f"/reservations/{hold['hold_id']}/commit", {"paying": paying})
    globe.only("Your reservation: Hamlet")
    globe.ask("PATCH", f"/events/{globe.hamlet}", {"starts_at": "2087-07-01T18:00:00Z"})
    message = globe.only("New date: Hamlet", "to Tuesday, 1 July 2087", "stay reserved")
    assert message["To"] == "ann@example.org" and "valid" not in text_of(message)
    globe.ask("PATCH", f"/events/{globe.hamlet}", {"status": "cancelled"})
    message = globe.only("The show is cancelled: Hamlet", "nothing to pay")
    assert message["To"] == "ann@example.org" and "refund" not in text_of(message)


def test_late_tickets_go_to_a_corrected_address_once(late):
    order = late.buy("typo", pay="cash")
    late.ask("PATCH", f"/orders/{order['order_id']}", {"holder": person("ann")["holder"]})
    with late.mailing():
        assert late.only("Your tickets: Hamlet")["To"] == "ann@example.org"


def test_a_late_mail_does_not_say_that_a_cancelled_show_has_no_refund(late):
    order = late.buy(pay="cash")
    late.act(order, "refunds", amount=500)
    late.act(order, "cancel", refund=0)
    late.ask("PATCH", f"/events/{late.hamlet}", {"status": "cancelled"})
    with late.mailing():
        expect(late.news()[-1], "Your order is cancelled: Hamlet", "no refund")


def test_a_corrected_address_hears_of_the_difference_after_its_tickets_have_ended(late):
    order = late.exchange(late.buy(pay="cash"), tickets={"S-A-2": "child"},
                          holder={"name": "Ann", "email": "new@example.org"})
    late.act(order, "cancel")
    with late.mailing():
        told = [one["To"] for one in late.news() if "We owe you €25" in text_of(one)]
    assert told == ["new@example.org"]


def test_a_new_holder_hears_that_a_refund_went_to_the_card_that_paid(late):
    order = late.act(late.buy(), "reissue", **person("bob"))
    late.act(order, "cancel")
    wait_until(lambda: not late.read(order)["refund_owed"], "the refund")
    with late.mailing():
        (message,) = [one for one in late.news() if one["To"] == "bob@example.org"]
    expect(message, "Your order is cancelled: Hamlet", "refunded to the card or account that paid")


def test_a_buyer_sees_no_history(globe):
    order = globe.act(globe.buy(pay="cash"), "cancel")
    buyer = globe.cluster.client(globe.ask("POST", "/keys", {"name": "b", "role": "buyer"})["key"])
    path = f"/orders/{order['order_id']}?expand=history"
    assert globe.ask("GET", path)["refunds"][0]["open"] == order["open_refunds"][0]
    assert "refunds" not in buyer.call("GET", path).json | globe.read(order)


def test_a_releases_outbox_is_sent_once(cluster, tmp_path):
    globe = Theatre(cluster, tmp_path)
    ann, bob, cy, dee, eve = (
        globe.buy(name, 2, pay="cash") for name in ("ann", "bob", "cy", "dee", "eve"))
    globe.outbox.mkdir()

    def save(order, kind, time, amount):
        at = round(datetime.datetime.fromisoformat(time).timestamp() * 1000)
        name = f"{kind}.{globe.hamlet}.{order['order_id']}.{at}.{amount}"
        (globe.outbox / f"msg_{kind}{amount}.{name}").touch()

    cheaper = globe.exchange(ann, tickets={"S-A-11": "child"})
    save(cheaper, "tickets", cheaper["confirmed_at"], 0)
    save(ann, "newTickets", cheaper["confirmed_at"], 2500)
    for order, kind, amount, verb, body in [
            (bob, "cancellation", 8000, "cancel", {}),
            (cy, "refund", 500, "refunds", {"amount": 500}),
            (dee, "newTickets", 4000, "cancel", {"seat_ids": dee["seat_ids"][:1]}),
            (eve, "replacement", 0, "reissue", person("fay"))]:
        cursor = globe.ask("GET", "/changes?after=latest")["next"]
        globe.act(order, verb, **body)
        save(order, kind, globe.ask("GET", f"/changes?after={cursor}")["data"][-1]["at"], amount)
    with globe.mailing():
        mail = by_name(globe.news())
    assert len(mail) == 5 and mail["ann"]["Message-ID"] == "<msg_tickets0@localhost>"
    expect(mail["ann"], "Your new tickets: Hamlet", "owe you €25")
    expect(mail["bob"], "Your order is cancelled: Hamlet", "owe you €80")
    expect(mail["cy"], "Your refund: Hamlet", "owe you €5")
    expect(mail["dee"], "Your order has changed: Hamlet", "owe you €40")
    expect(mail["eve"], "Tickets passed on: Hamlet", "Stalls, row A, seat 9")


def test_a_crash_while_sending_loses_no_notice(cluster, tmp_path):
    with Theatre(cluster, tmp_path).mailing() as globe:
        old = globe.buy(count=3, pay="cash")
        globe.act(old, "refunds", amount=300)
        globe.news()
    for name in ("bob", "cy"):
        globe.exchange(globe.read(old), globe.hamlet, name, pay="cash")
    globe.pay_out(old)
    working = (tmp_path / "sendmail").read_text()
    (tmp_path / "sendmail").write_text(f"#!/bin/sh\nkill -9 $PPID; touch {tmp_path}/crashed\n")
    with globe.mailing():
        wait_until((tmp_path / "crashed").exists, "the crash")
    (tmp_path / "sendmail").write_text(working)
    with globe.mailing():
        texts = [text_of(message) for message in globe.news()]
    passages = ["Bob", "Cy", "work:\nStalls, row A, seat 1", "work:\nStalls, row A, seat 2",
                "€3 has been refunded"]
    assert [sum(passage in text for text in texts) for passage in passages] == [1] * len(texts)


@pytest.mark.slow
def test_a_payout_names_its_show_after_that_is_archived(start_cluster, tmp_path):
    cluster = start_cluster(node_count=1)
    with Theatre(cluster, tmp_path).mailing() as globe:
        past = cluster.make_event("Aida", HALL, {"S": 4000}, starts_at="2020-01-01T19:00:00Z")
        order = globe.exchange(globe.buy(pay="cash"), past)
        cluster.reconfigure('"data_dir"', '"archive_after_days": 0, "data_dir"')
        wait_until(lambda: gauge(cluster, cluster.url, "orders_in_memory") == 1, "the archive")
        globe.news()
        globe.act(order, "refunds", amount=500)
        assert not codes_in(globe.only("Your refund: Aida", "We owe you €5"))
    globe.pay_out(order)
    wait_until(lambda: gauge(cluster, cluster.url, "orders_in_memory") == 1, "the archive")
    with globe.mailing():
        globe.only("Your refund: Aida", "€5 has been refunded")


@pytest.mark.slow
def test_a_disputed_refund_waits_for_the_bank(tmp_path_factory, tmp_path):
    with (open_shop(tmp_path_factory.mktemp("stripe"), "stripe") as shop,
          Theatre(shop, tmp_path).mailing() as globe):
        order = globe.buy(pay="pm_card_createDispute")
        wait_until(lambda: globe.read(order).get("disputed"))
        globe.news()
        globe.act(order, "cancel")
        globe.only("Your order is cancelled: Hamlet", "€40 waits for the bank")
        end_dispute(globe, order)
        globe.only("Your refund: Hamlet", "bank has already returned €40")


def correct(globe, dice, orders):
    """Makes one random correction. Returns the names of the people whom it concerns."""
    valid = [order for order in map(globe.read, orders) if order["tickets"]]
    name, show = dice.choice(["ann", "bob", "cy"]), dice.choice([globe.hamlet, globe.tosca])
    if len(valid) < 2:
        orders.append(globe.buy(name, 3, show, "cash"))
        return {name}
    order = dice.choice(valid)
    name = dice.choice([name, order["user_id"]])
    verb = dice.choice(["exchange", "exchange", "exchange", "reissue", "refunds", "part", "cancel"])
    if verb == "exchange":
        orders.append(globe.exchange(order, show, name, pay="cash"))
    elif verb == "reissue":
        orders.append(globe.act(order, verb, **person(name)))
    else:
        part = {"seat_ids": order["seat_ids"][:1]} | dice.choice([{}, {"refund": 700}])
        body = {"refunds": {"amount": dice.randint(1, 99)}, "part": part, "cancel": {}}[verb]
        globe.act(order, verb.replace("part", "cancel"), **body)
        return {order["user_id"]}
    return {name, order["user_id"]}


def audit(globe, orders, messages):
    """Reads each person's mail in order, and compares what they believe with the cluster."""
    codes, calendar, owed = {}, {}, collections.Counter()
    for message in messages:
        name, text = message["To"].split("@")[0], text_of(message)
        own = [order for order in orders if order["user_id"] == name]
        everything = text + text_of(message, "html") + str(entries_in(message))
        assert set(re.findall(r"ord_\w+", everything)) <= {order["order_id"] for order in own}
        assert codes_in(message) <= codes_of(*own) and "refunded" not in text
        for seats in re.findall(r"no longer \w+:\n((?:.+\n)+)", text):
            for seat in seats.splitlines():
                codes.pop((name, seat), None)
        codes |= {(name, seat): code for seat, code in re.findall(r"(Stalls, .+): (\w+)", text)}
        owed[name] += cents("We owe you", text)
        assert cents("Adult,", text) == cents("Total:", text)
        for method, entry in entries_in(message).items():
            key = (name, entry["UID"].split("@")[0])
            calendar[key] = max(calendar.get(key, (0, "")), (entry["SEQUENCE"], method))
    valid = [order for order in map(globe.read, orders) if order["tickets"]]
    assert {(name, code) for (name, _), code in codes.items()} == {
        (order["user_id"], code) for order in valid for code in codes_of(order)}
    assert {key for key, (_, method) in calendar.items() if method == "PUBLISH"} == {
        (order["user_id"], order["event_id"]) for order in valid}
    for row in globe.ask("GET", "/ledger/owed")["data"]:
        if row["event_id"] in (globe.hamlet, globe.tosca):
            owed[row["holder"]["name"].lower()] -= row["amount"]
    assert not any(owed.values())


def cents(words, text):
    amounts = re.findall(rf"{words} €(\d+)(?:\.(\d\d))?", text)
    return sum(int(euros + (rest or "00")) for euros, rest in amounts)


@pytest.mark.parametrize("is_late", [False, True], ids=["at once", "late"])
@pytest.mark.parametrize(
    "seed", [1, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(2, 7))])
def test_random_corrections_leave_everybody_their_codes_and_sums(cluster, tmp_path, seed, is_late):
    dice, orders, messages = random.Random(seed), [], []
    with Theatre(cluster, tmp_path).mailing() as globe:
        for _ in range(3 if is_late else 14):
            names = correct(globe, dice, orders)
            messages += (news := globe.news())
            assert set(by_name(news)) == names
    for _ in range(30 if is_late else 0):
        correct(globe, dice, orders)
    with globe.mailing():
        audit(globe, orders, messages + globe.news())
