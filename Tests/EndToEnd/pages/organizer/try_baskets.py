"""The organizer sees the live holds, and releases them."""

from buyer_tokens import HALL, hold
from playwright.sync_api import expect
from visit import check_accessibility, visit


def test_organizer_releases_all_holds_but_those_being_paid(browser, cluster):
    event = cluster.make_event("Hoarded", HALL, {"S": 1000})
    holds = [hold(cluster, None, event, seat, user_id="u")[1]["hold_id"] for seat in range(1, 5)]
    with visit(browser, f"{cluster.url}/organize#show/{event}/holds", refusals=[409]) as page:
        page.locator("input[type=password]").fill(cluster.key)
        page.keyboard.press("Enter")
        page.get_by_role("button", name="Release", exact=True).first.click()
        expect(page.get_by_text("3 seats in baskets")).to_be_visible()
        check_accessibility(page, "baskets")
        page.get_by_role("button", name="Release all").click()
        expect(page.get_by_role("dialog", name="Release 3 seats?")).to_be_visible()
        cluster.ask("POST", f"/reservations/{holds[1]}/commit", {"paying": {}})
        page.get_by_role("button", name="Release them").click()
        expect(page.get_by_text("1 seat in baskets")).to_be_visible()
        expect(page.get_by_text("being paid")).to_be_visible()
    statuses = [cluster.ask("GET", f"/reservations/{one}")["status"] for one in holds]
    assert statuses == ["released", "payment_pending", "released", "released"]
