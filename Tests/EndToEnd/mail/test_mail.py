"""`holdfast mail`, through msmtp to an SMTP server on this machine."""

import re
import shutil
import uuid

from backups import restore_cluster
from cluster import wait_until
from commands import PROGRAMS, run
from letters import text_of
from mail_server import TITLE
from problems import await_problems, health


def test_a_buyer_hears_of_everything_in_their_language_and_the_venues_time(post):
    with post.mailing():
        order = post.buy("ann", "de-CH")
        tickets = post.wait("ann", "Ihre Tickets")
        assert tickets["Subject"] == f"Ihre Tickets: {TITLE.strip()}"
        assert tickets["From"].addresses[0].display_name == "Théâtre, Globe"
        for wanted in (f"https://shop.example/#order/{order['order_id']}",
                       "16. Januar 2087 um 20:30",
                       f"Stalls, Reihe A, Platz 1: {order['tickets'][0]['code']}"):
            assert wanted in text_of(tickets)
        entry = next(tickets.iter_attachments()).get_content().replace("\r\n ", "")
        assert "DTSTART:20870116T193000Z" in entry and "SUMMARY:Œdipe\\, =?utf-8?q?x?=\\;" in entry
        new = post.buy("ann", "de", exchange={"order_id": order["order_id"], "seat_ids": ["S-A-1"]})
        assert new["tickets"][0]["code"] in text_of(post.wait("ann", "Ihre neuen Tickets"))
        post.ask("POST", f"/orders/{new['order_id']}/refunds", {"amount": 550})
        assert "5,50\xa0€" in text_of(post.wait("ann", "Ihre Erstattung"))
        post.ask("PATCH", post.event, {"prices": {"S": 1}})
        post.ask("PATCH", post.event, {"starts_at": "2087-07-01T18:00:00Z"})
        assert "1. Juli 2087 um 20:00" in text_of(post.wait("ann", "Neuer Termin"))
        post.buy("bob")
        post.wait("bob", "Your tickets")
        post.ask("PATCH", post.event, {"status": "cancelled"})
        post.wait("ann", "Die Veranstaltung fällt aus")
        assert "€0.01" in text_of(post.wait("bob", "The show is cancelled"))
        wait_until(lambda: not list((post.folder / "cursor.outbox").iterdir()), "the outbox")
        amounts = re.findall(r"(\S+)\s€ (?:wurden|auf)", "".join(map(text_of, post.of("ann"))))
        assert amounts == ["5,50", "20"]
        assert len(post.of("bob")) == 2


def test_everybody_whose_tickets_change_hears_of_it(post):
    with post.mailing():
        order = post.buy("ann", seat_ids=["S-A-98", "S-A-99"])
        path = f"/orders/{order['order_id']}"
        post.drain()
        post.ask("PATCH", path, {"reference": "no news"})
        post.ask("POST", f"{path}/cancel", {"seat_ids": ["S-A-98"], "refund": 0})
        text = text_of(wait_until(lambda: post.of("ann")[1:], "the change")[0])
        assert "seat 99: " in text and "no longer valid:\r\nStalls, row A, seat 98\r" in text
        post.ask("PATCH", path, {"user_id": "bob", "keep_tickets": True,
                                 "holder": {"email": "bob@example.org"}})
        post.wait("bob", "Your tickets")
        post.ask("POST", f"{path}/reissue", {"holder": {"email": "cy@example.org"}})
        post.wait("cy", "Your new tickets")
        post.wait("bob", "Tickets passed on")
    assert len(post.of("ann")) == 2


def test_mail_follows_a_partial_exchange_a_corrected_address_and_a_renamed_venue(post):
    with post.mailing():
        order = post.buy("ann", seat_ids=["S-A-96", "S-A-97"])
        post.wait("ann", "Your tickets")
        venue = post.ask("GET", post.event)["venue_id"]
        post.ask("PATCH", f"/venues/{venue}", {"name": "The Rose"})
        post.buy("ann", exchange={"order_id": order["order_id"], "seat_ids": ["S-A-96"]})
        text = text_of(post.wait("ann", "Your new tickets"))
        assert "seat 97: " in text and "seat 96: " not in text and "The Rose" in text
        for user, order in [("bob", post.buy("typo")), ("cy", post.buy("none", holder=None))]:
            path = f"/orders/{order['order_id']}"
            new = post.ask("POST", f"{path}/reissue", {"holder": {"email": f"{user}@example.org"}})
            post.ask("POST", f"/orders/{new['order_id']}/refunds", {"amount": 550})
            assert re.search(r"€5.50", text_of(post.wait(user, "Your refund")))
    assert not any("refund" in text_of(message) for message in post.of("typo"))


def test_wishes_flood_nobody_and_show_no_address_to_buyers(post):
    post.ask("PUT", f"{post.event}/wishes", {"state": "open"})
    buyer = post.cluster.client(post.ask("POST", "/keys", {"name": "b", "role": "buyer"})["key"])
    with post.mailing():
        for count in range(5):
            wish = post.ask("POST", f"{post.event}/wishes", {
                "user_id": f"u{count}", "pick": {"quantity": 1, "price_max": 9999},
                "holder": {"email": "ann@example.org"}})
            path = f"{post.event}/wishes/{wish['wish_id']}?consistency=linearizable"
            assert "holder" not in buyer.call("GET", path).json
        post.drain()
    assert len(post.of("ann")) == 3
    assert re.search(r"until .*\d CES?T\.", text_of(post.of("ann")[0]))


def test_every_buyer_gets_tickets_although_the_leader_and_the_program_are_killed(post):
    users = []
    for _ in range(3):
        with post.mailing():
            for _ in range(10):
                users.append(uuid.uuid4().hex)
                post.buy(users[-1])
            post.wait(users[-8], "Your tickets")
            number = post.cluster.do("kill", "leader").split()[-1].rstrip(".")
        post.cluster.do("start", number)
    with post.mailing():
        for user in users:
            post.wait(user, "Your tickets")
    assert all(len({one["Message-ID"] for one in post.of(user)}) == 1 for user in users)


def test_bad_address_holds_up_nobody_and_an_erased_one_gets_nothing(post):
    post.refused |= {"full@example.org", "gone@example.org"}
    with post.mailing():
        post.buy("full")
        post.buy("slow")
        post.buy("gone")
        post.ask("PUT", f"{post.event}/wishes", {"state": "open"})
        wish = post.ask("POST", f"{post.event}/wishes", {
            "user_id": "gone", "pick": {"quantity": 1, "price_max": 1},
            "holder": {"email": "gone@example.org"}})
        post.drain()
    assert "hung" not in (post.folder / "mail.log").read_text()
    for user in ("gone", "slow"):
        post.ask("DELETE", f"/users/{user}/personal-data")
    erased = post.ask("GET", f"{post.event}/wishes/{wish['wish_id']}?consistency=linearizable")
    assert "holder" in wish and "holder" not in erased
    post.ask("PATCH", post.event, {"prices": {"S": 1}})
    post.refused.clear()
    with post.mailing():
        post.wait("full", "Your tickets")
        wait_until(lambda: not list((post.folder / "cursor.outbox").iterdir()), "the outbox")
    assert post.of("gone") == []


def test_resending_floods_nobody_and_reveals_nobody(post):
    post.buy("ann")
    corrected = post.buy("typo")
    post.ask("PATCH", f"/orders/{corrected['order_id']}", {"holder": {"email": "bob@example.org"}})
    for number in post.cluster.numbers:
        post.cluster.do("stop", str(number))
        post.cluster.do("start", str(number))
        post.cluster.await_ready(number)
    with post.mailing():
        for user in ("ANN", "ann", "typo", "bob", "nobody", "ann"):
            body = {"email": f"{user}@example.org"}
            answer = post.cluster.client().call("POST", f"{post.event}/resend", body)
            assert (answer.status, answer.json) == (202, {"status": "accepted"})
        post.drain()
    assert [len(post.of(user)) for user in ("ann", "bob", "typo", "nobody")] == [1, 1, 0, 0]


def test_a_wrong_password_pauses_all_mail_and_loses_none(post):
    script, logins = post.folder / "sendmail", post.folder / "logins"
    working = script.read_text()
    script.write_text(f"#!/bin/sh\necho >>{logins}\nexit 77\n")
    users = [uuid.uuid4().hex for _ in range(40)]
    with post.mailing():
        for user in users:
            post.buy(user)
        wait_until(lambda: logins.exists() and logins.stat().st_size > 1, "a second login")
        assert logins.stat().st_size < 10
        await_problems(post.cluster, "mail_failing")
        script.write_text(working)
        for user in users:
            post.wait(user, "Your tickets")
        await_problems(post.cluster)


def test_a_refused_address_is_tried_rarely_and_is_no_problem(post):
    post.refused.add("typo@example.org")
    with post.mailing():
        post.buy("typo")
        post.drain()
        log = post.folder / "mail.log"
        wait_until(lambda: "retrying" in log.read_text(), "the refusal")
        assert "no such user" in log.read_text() and "retrying in 60 s" in log.read_text()
        assert "typo" not in log.read_text() and health(post.cluster.url)[0] == 200


def test_mail_from_an_international_domain_has_an_id_in_ascii(post):
    with post.mailing("box@bücher.example"):
        post.buy("uwe")
        assert post.wait("uwe", "Your tickets")["Message-ID"].endswith("@xn--bcher-kva.example>")


def test_an_old_name_of_a_time_zone_works_without_its_file(post, monkeypatch):
    (post.folder / "Asia").mkdir()
    # With Tokyo's rules, so that this machine's own files can't give the right answer.
    shutil.copy("/usr/share/zoneinfo/Asia/Tokyo", post.folder / "Asia/Kolkata")
    shutil.copy("/usr/share/zoneinfo/tzdata.zi", post.folder)
    monkeypatch.setenv("TZDIR", str(post.folder))
    venue = post.ask("GET", post.event)["venue_id"]
    post.ask("PATCH", f"/venues/{venue}", {"time_zone": "Asia/Calcutta"})
    with post.mailing():
        post.buy("ravi")
        assert "at 4:30\r" in text_of(post.wait("ravi", "Your tickets"))


def test_mail_continues_from_the_restored_moment_with_or_without_its_cursor(post):
    with post.mailing():
        post.buy("kept")
        run(PROGRAMS / "holdfast", "backup", post.cluster.url, "--to", post.folder / "file",
            "--key-file", post.cluster.folder / "admin-key")
        post.drain()
    restore_cluster(post.cluster, post.folder / "file", "--open")
    for user in ("first", "second"):
        post.buy(user)
        with post.mailing():
            post.wait(user, "Your tickets")
        (post.folder / "cursor").unlink()
    assert len(post.of("kept")) == 1
