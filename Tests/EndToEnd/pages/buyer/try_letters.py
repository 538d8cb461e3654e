"""The mail on a phone without a network, and the one rule for addresses."""

import base64
import re
from urllib.parse import quote

import pytest
from commands import require, run
from holdfast import Problem
from letters import SHOP, Theatre, codes_of, parts_of, text_of
from visit import visit

MARKUP = '<img src="x"><\u0301i> &amp; "'
# As typed, as stored, in another spelling, and as the mail server gets it.
FIT = [
    ("ann@bücher.example", None, "ANN@xn--bcher-kva.example", "ann@xn--bcher-kva.example"),
    ("bo@xn--bcher-kva.example", None, "bo@BÜCHER.example", None),
    (" MailTo:a@example.org\u200b", "a@example.org", "mailto:A@example.org", "a@example.org"),
    ("JO\u0308RG@example.org", "JÖRG@example.org", "jörg@example.org", "JÖRG@example.org"),
    ("li@他们为什么不说中文.example", None, None, "li@xn--ihqwcrb4cv8a8dqg056pqjye.example"),
    ("a..b@example.org", None, None, '"a..b"@example.org'),
    ("o'n+a.b.c.d.e.f.g@x_y.example", None, None, None),
    ("x" * 242 + "@example.org", None, None, None),
]
UNFIT = ["a(b)@example.org", '"a"@example.org', "-a@example.org", "|a@example.org",
         "a@[127.0.0.1]", "=?a@example.org", "a@example.org?subject=x", "a@-x.example",
         "ann", "a@example", "a b@example.org", "a@b@example.org", "a@example.org.", "@example.org",
         "a@example.org\nBcc: b@example.org", "a\x90@example.org", "ö" * 122 + "@example.org"]
CURRENCIES = dict.fromkeys(["en-US", "de", "fr", "es", "it"], "EUR GBP KWD") | {
    "en-GB": "GBP USD", "en-AU": "AUD", "en-CA": "CAD", "en-IE": "USD", "en-IN": "INR",
    "en-NZ": "NZD", "de-AT": "EUR", "de-CH": "CHF", "es-MX": "MXN", "fr-CA": "CAD", "fr-CH": "CHF"}


@pytest.fixture
def globe(cluster, tmp_path):
    with Theatre(cluster, tmp_path).mailing() as theatre:
        yield theatre


@pytest.mark.slow_except("dark")
@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_the_door_admits_the_codes_on_a_phones_screen(browser, globe, tmp_path, scheme):
    globe.ask("PUT", "/shop", SHOP | {"name": f"Globe {MARKUP}"})
    globe.ask("PATCH", f"/events/{globe.hamlet}", {"name": f"Hamlet {MARKUP}"})
    order = globe.buy(count=2, holder={"name": "W" * 40 + MARKUP, "email": "a@example.org"})
    (message,) = globe.news()
    html = text_of(message, "html")
    for part in parts_of(message, "image/png"):
        picture = base64.b64encode(part.get_content()).decode()
        html = html.replace(f"cid:{part['Content-ID'][1:-1]}", f"data:image/png;base64,{picture}")
    phone = {"width": 320, "height": 640}
    with browser.new_context(viewport=phone, color_scheme=scheme, offline=True) as context:
        page = context.new_page()
        page.set_content(html)
        assert page.locator("img").count() == 2 and page.inner_text("body").count(MARKUP) == 4
        assert page.evaluate("document.documentElement.scrollWidth") == phone["width"]
        background = page.evaluate("getComputedStyle(document.body).backgroundColor")
        assert (background == "rgb(255, 255, 255)") == (scheme == "light")
        page.screenshot(path=tmp_path / "mail.png", full_page=True)
    scanned = run(require("zbarimg", "zbar-tools"), "--nodbus", tmp_path / "mail.png")
    codes = re.findall(r"QR-Code:(\w+)", scanned)
    assert set(codes) == codes_of(order)
    for code in codes:
        assert globe.ask("POST", f"/events/{globe.hamlet}/admissions", {"code": code})["seat_id"]


@pytest.mark.slow_except("en-US", "de")
@pytest.mark.parametrize("locale", CURRENCIES)
def test_the_mail_writes_seats_money_and_times_as_the_web_ticket_does(browser, globe, locale):
    def loosely(text):
        """Versions of Chromium differ in spaces, apostrophes, and the comma after a weekday."""
        return " ".join(text.replace("day,", "day").replace("\u2019", "'").split())

    seats = ["1", None, {"id": "2a", "accessible": True}]
    hall = [{"id": "", "name": "Circle", "rows": [{"id": "B", "seats": seats}]},
            {"id": "P", "name": "אולם", "standing": 5}]
    amounts = {"B-1": 4500, "B-2a": 12345650, "P-3": 0}
    zone = "Europe/Dublin"
    # Austria has its own word for January.
    start = "2087-01-01T18:30:00Z" if locale == "de-AT" else "2087-07-01T18:30:00Z"
    venue = globe.ask("POST", "/venues", {"name": "Hall", "sections": hall, "time_zone": zone})
    with visit(browser, globe.cluster.url, locale=locale, timezone_id=zone) as page:
        for currency in CURRENCIES[locale].split():
            event = globe.ask("POST", "/events", {
                "name": currency, "venue_id": venue["venue_id"], "starts_at": start,
                "currency": currency, "prices": {"*": 1}})["event_id"]
            order = globe.buy(event=event, seat_ids=list(amounts), amounts=amounts,
                              holder={"email": "a@example.org", "language": locale})
            (message,) = globe.news()
            page.goto(f"{globe.cluster.url}/#order/{order['order_id']}")
            page.locator(".ticket h2", has_text=currency).first.wait_for()
            facts = page.locator(".ticket :is(.when, .where, .price, .code)").all_inner_texts()
            lines = set(map(loosely, re.split("<.*?>", text_of(message, "html"))))
            assert len(facts) == 12 and {loosely(one.split("\n")[0]) for one in facts} <= lines


def test_the_pages_have_the_apis_rule_for_addresses(browser, cluster):
    wanted = {typed: stored or typed for typed, stored, *_ in FIT}
    wanted |= dict.fromkeys(UNFIT)
    with browser.new_page() as page:
        page.goto(f"{cluster.url}/healthz")
        verdicts = page.evaluate(
            "async (all) => all.map((await import('/pages/common/address.js')).emailAddress)",
            list(wanted))
    assert dict(zip(wanted, verdicts, strict=True)) == wanted


def test_a_fit_address_gets_mail_and_is_found_in_any_spelling(globe):
    event, wanted = f"/events/{globe.hamlet}", []
    for typed, stored, other, sent in FIT:
        order = globe.buy(holder={"email": typed})
        assert order["holder"]["email"] == (stored or typed)
        found = globe.ask("GET", f"{event}/orders?q={quote(other or typed)}")["data"]
        assert [one["order_id"] for one in found] == [order["order_id"]], typed
        globe.ask("POST", f"{event}/resend", {"email": other or typed})
        wanted += [sent or typed] * 2
    # Python's parser takes a name with accents for a defect.
    texts = [file.read_text() for file in globe.new_files()]
    assert sorted(re.search("(?m)^To: (.*)", text)[1] for text in texts) == sorted(wanted)


def test_an_unfit_address_is_refused(globe):
    hold = {"client_reservation_id": "c", "user_id": "u", "seat_ids": [next(globe.seats)]}
    for address in UNFIT:
        with pytest.raises(Problem, match=r"holder\.email"):
            globe.ask("POST", f"/events/{globe.hamlet}/reservations",
                      hold | {"holder": {"name": "Ann", "email": address}})
