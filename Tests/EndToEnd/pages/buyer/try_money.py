"""Prices have the decimals of ISO 4217, whatever the browser believes about a currency."""

import re
from fractions import Fraction

import pytest
from buyers_page import NO_ROOM, choose, see_ticket
from cluster import ROOT
from shows import HALL
from visit import visit

# An amount in the API, and what a British buyer reads. Browsers drop the first three's decimals.
PRICES = [("HUF", 450_000, "HUF 4,500"), ("COP", 9_000_050, "COP 90,000.50"),
          ("IQD", 25_000_250, "IQD 25,000.250"), ("JPY", 4_500, "JP¥4,500")]
# The currencies that the page doesn't give two decimals, among these and those of the browser.
UNUSUAL_DECIMALS = """async (named) => {
  const { money } = await import("/pages/buyer/words.js");
  const codes = [...named, ...Intl.supportedValuesOf("currency")];
  const decimals = (code) => money(1, code).match(/0\\.(0*1)/)?.[1].length ?? 0;
  return Object.fromEntries(codes.map((code) => [code, decimals(code)]).filter(([, n]) => n !== 2));
}"""


def source(name):
    (path,) = (ROOT / "Sources").rglob(name)
    return path.read_text()


@pytest.mark.slow
def test_prices_have_their_currencys_decimals(browser, cluster):
    """From the list of events to the ticket."""
    for currency, amount, shown in PRICES:
        cluster.make_event(f"Gala {currency}", HALL, {"*": amount}, currency=currency)
        price = re.compile(shown.replace(".", r"\.").replace(" ", r"\s") + r"(?![\d,.])")
        with visit(browser, cluster.url, refusals=[NO_ROOM]) as page:
            page.get_by_label("Search events").fill(f"gala {currency}")
            link = page.get_by_role("link", name=f"Gala {currency}")
            assert price.search(link.inner_text()), f"{link.inner_text()!r} lacks {shown}"
            link.click()
            choose(page, 5)
            page.get_by_role("button", name=f"Reserve 1 seat · {shown}", exact=True).click()
            page.get_by_role("button", name=f"Pay {shown}", exact=True).click()
            see_ticket(page, 5)
            page.locator(".receipt .total").get_by_text(shown, exact=True).wait_for()


def test_page_and_command_line_agree_on_decimals(browser, cluster):
    """The page and the command line each have a table."""
    table = re.findall(r'"([A-Z]{3})": (\d)', source("Currency.swift"))
    in_swift = {code: int(decimals) for code, decimals in table}
    named = [*in_swift, *re.findall(r"\b([A-Z]{3}):", source("buyer/words.js"))]
    with visit(browser, cluster.url) as page:
        on_page = page.evaluate(UNUSUAL_DECIMALS, named)
    assert in_swift and on_page == in_swift, sorted(on_page.items() ^ in_swift.items())


def test_page_and_payment_program_agree_on_stripes_units():
    """Stripe's form has to show the amount that the payment program charges."""
    table = source("MinorUnits.swift").split("static let stripe")[1].split("])")[0]
    in_swift = {code: Fraction(number) if rule == "times" else 1 / Fraction(number)
                for code, rule, number in re.findall(r'"(\w+)": \.(times|dividedBy)\((\d+)', table)}
    table = source("payment/stripe.js").split("const factors =")[1].split(";")[0]
    on_page = {code: Fraction(factor.replace(" ", ""))
               for code, factor in re.findall(r"(\w+): ([\d /]+)", table)}
    assert in_swift and on_page == in_swift, (on_page, in_swift)
