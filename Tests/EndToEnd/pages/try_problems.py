"""The organizer and the operator see the same list of problems."""

import pytest
from controls import see
from organizers_page import sign_in
from playhouse import new_key
from playwright.sync_api import expect
from visit import check_accessibility, visit

DETAIL = "Buyers get no mail. Check the <b>password</b>."


def report(cluster, problem):
    cluster.ask("POST", "/health/reports", {"program": "mail", "name": "1", "problem": problem})


def test_both_pages_show_a_problem_until_it_is_repaired(browser, cluster):
    with (
        visit(browser, f"{cluster.url}/organize", refusals=[503]) as office,
        visit(browser, f"{cluster.url}/operate", refusals=[503]) as console,
    ):
        report(cluster, DETAIL)
        expect(console.locator("#sentence")).to_have_text("Buyers get no mail")
        for page in (office, console):
            report(cluster, DETAIL)
            page.locator("input[type=password]").fill(cluster.key)
            page.keyboard.press("Enter")
            expect(page.get_by_text(DETAIL)).to_be_visible()
        check_accessibility(office, "a problem")
        report(cluster, None)
        expect(console.locator("#sentence")).to_have_text("All is well")
        expect(office.get_by_text(DETAIL)).to_have_count(0)


@pytest.mark.slow
def test_the_operators_page_sends_you_to_the_network_of_a_node_that_hears_too_little(
    browser, cluster
):
    advice = """async ([status, code, detail]) => {
      const { findings } = await import("/pages/operator/verdict.js");
      const samples = [{ name: "holdfast_problems", labels: { code }, value: 1 }];
      const node = { status, readings: [{ samples }], problems: [{ code, detail }] };
      const watch = { nodes: new Map(), answering: [node], leader: node, leaderID: "1" };
      return findings({ ...watch, members: [] }).map((one) => `${one.advice} ${one.node}`);
    }"""
    status = cluster.ask("GET", "/cluster/status")
    with visit(browser, f"{cluster.url}/operate") as page:
        for code, detail, expected in [
            ("writes_stalled", "Node 3 has no leader, so it can't sell.", "network 3"),
            ("member_down", "Node 3 doesn't hear node 1, which is running.", "network 3"),
            ("member_down", "Node 3 hears no majority.", "network 3"),
            ("member_down", "Node 3 is silent.", "restart 3"),
        ]:
            assert page.evaluate(advice, [status, code, detail]) == [expected]


@pytest.mark.slow
def test_the_operators_page_warns_of_a_disk_that_fills_up(browser, cluster):
    with visit(browser, f"{cluster.url}/operate", free_bytes=1e6) as page:
        expect(page.locator("#sentence")).to_have_text("Node 1 is running out of disk space")


@pytest.mark.slow
def test_the_staff_read_that_payments_are_simulated(browser, cluster):
    warning = "Payments are simulated: anybody who may buy gets tickets for free."
    for role in ("organizer", "seller"):
        with visit(browser, f"{cluster.url}/organize", refusals=[403, 503]) as page:
            sign_in(page, new_key(cluster, role)["key"])
            see(page, warning)
    with visit(browser, f"{cluster.url}/operate") as page:
        see(page, warning)
        check_accessibility(page, "simulated payments")


def test_the_operators_page_has_every_finding_in_both_languages(browser, cluster):
    names = """async (language) => {
      const [{ findings, advice }] = Object.values(
        await import(`/pages/operator/strings.${language}.js`));
      return [findings, advice].map((texts) => Object.keys(texts).sort());
    }"""
    with visit(browser, f"{cluster.url}/operate") as page:
        assert page.evaluate(names, "de") == page.evaluate(names, "en")
