"""Tests the files in cluster-configs/monitoring. It first runs the alerts' own tests. Then it
starts a cluster and a Prometheus that is configured like the example. While people buy, pay and
wait, every expression of the dashboard must have data, every series that an alert uses must exist,
and no alert may fire."""

import hashlib
import itertools
import json
import re
import secrets
import threading
import time

import pytest
from cluster import ROOT, Cluster, wait_until
from commands import require, run
from ports import free_port
from prometheus_server import (
    MONITORING,
    PATIENCE_SECONDS,
    Prometheus,
    await_status,
    expect,
    local,
    request,
)

RUNBOOK = ROOT / "Sources" / "Documentation" / "Operations" / "Runbook"
NODES = (1, 2, 3)
# What `$job` and its like stand for when Grafana asks.
VARIABLES = {"$job": "holdfast", "$group": "", "$__rate_interval": "1m"}
# A busy machine or a full disk raises these alerts rightly.
MACHINE_ALERTS = (
    "Holdfast(Budget.*|ClockDiffers|CommitsFail|CommitsPending|DiskFills|DiskSlow|HoldsFail"
    "|HoldsUnanswered|PaymentsUnanswered|TermsRise)")


# What the files say


def anchors():
    """Of the runbook's headings, as code hosts make them."""
    return {
        page.name + "#" + re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        for page in RUNBOOK.glob("*.md")
        for heading in re.findall(r"^#+ (.+)$", page.read_text(), re.MULTILINE)}


def check_alert_texts(alerts):
    known = anchors()
    for alert in alerts:
        name, notes = alert["name"], alert["annotations"]
        link = re.fullmatch(
            r"\{\{ \$externalLabels\.runbook \}\}/(.+)", notes.get("runbook_url", ""))
        if alert["labels"].get("severity") not in ("page", "ticket"):
            pytest.fail(f"{name} has no severity")
        if not notes.get("summary") or not notes.get("description"):
            pytest.fail(f"{name} lacks a summary or a description")
        if not link or link[1] not in known:
            pytest.fail(f"{name}: the runbook has no entry for {notes.get('runbook_url')}")
    expect(alerts, f"{len(alerts)} alerts say what to do, and where the runbook says more")


def check_alert_tests(alerts):
    tests = (MONITORING / "holdfast-alerts-test.yml").read_text().split("\n  - name: ")
    for alert in alerts:
        test = next((test for test in tests if test.startswith(alert["name"] + "\n")), "")
        if "exp_samples:" not in test or "holdfast-well" not in test:
            pytest.fail(f"{alert['name']} has no test of when it fires and when it does not")
    expect(alerts, "each has a test with a cluster where it fires, and one where it almost does")


# What an expression asks for

SELECTOR = re.compile(r"""([a-zA-Z_:][\w:]*)\s*(\{(?:[^"}]|"(?:[^"\\]|\\.)*")*\})?""")
GROUPING = re.compile(r"\b(by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)")
WORDS = {"and", "or", "unless", "offset", "bool"}


def selectors(expression):
    """Every series that it names. One that names several values of a label comes once for each, so
    that each of them must be there."""
    expression = re.sub(r"\[[^]]*\]|\boffset \w+", "", GROUPING.sub("", expression))
    for found in SELECTOR.finditer(expression):
        name, labels = found[1], found[2] or ""
        is_function = expression[found.end():].lstrip().startswith("(")
        is_number = expression[:found.start()][-1:].isdigit()
        if name in WORDS or not labels and (is_function or is_number):
            continue
        choices = [
            [f'{label}"{value}"' for value in (values.split("|") if "~" in label else [values])]
            for label, values in re.findall(r'(\w+=~?)"((?:[^"\\]|\\.)*)"', labels)]
        for chosen in itertools.product(*choices):
            yield f"{name}{{{','.join(chosen)}}}"


def dashboard_expressions():
    """By the title of their panel."""
    dashboard = json.loads((MONITORING / "holdfast-dashboard.json").read_text())
    for panel in dashboard["panels"]:
        for target in panel.get("targets", []):
            expression = target["expr"]
            for name, value in VARIABLES.items():
                expression = expression.replace(name, value)
            yield panel["title"], expression


# What runs


def close_monitoring(cluster, key):
    """From now on metrics take a key; this one opens nothing else. Also adds a rate limit."""
    digest = hashlib.sha256(key.encode()).hexdigest()
    limit = {"calls": "queue", "by": "user", "quota": 1, "window_seconds": 60}
    cluster.reconfigure(
        '"api_keys": [',
        f'"open_monitoring": false, "limits": [{json.dumps(limit)}],\n    "api_keys": [\n'
        f'        {{"name": "prometheus", "sha256": "{digest}", "role": "monitoring"}},')
    status = request(f"{cluster.nodes[0]}/metrics")[0]
    expect(status == 401, "metrics need a key", status)


class Sale:
    """One who buys a seat after the other, asks for those that are gone, and sends people to a
    waiting room."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.key = "Bearer " + cluster.key
        self.over = threading.Event()
        self.odd = []
        venue = self.call(1, "/venues", {"name": "Hall", "sections": [
            {"id": "S", "name": "S", "rows": [{"id": "A", "seats": {"from": 1, "to": 9000}}]}]})
        event = {
            "name": "Evening", "venue_id": venue["venue_id"], "starts_at": "2099-01-01T20:00:00Z",
            "currency": "EUR", "prices": {"*": 1000}}
        self.event, self.crowded = (
            self.call(1, "/events", {**event, "name": name})["event_id"] for name in "AB")
        self.call(1, f"/events/{self.crowded}/queue", {"state": "open"}, method="PUT")
        # A status has a series only once it has occurred.
        for status in (201, 429):
            self.call(1, f"/events/{self.crowded}/queue", {"user_id": "eager"}, wanted=[status])
        self.thread = threading.Thread(target=self.go_on)

    def call(self, node, path, body, wanted=(200, 201), method=None):
        url = f"http://127.0.0.1:{self.cluster.base_port + node}{path}"
        key = secrets.token_hex(8)
        # A busy machine may cause an election, or a payment that is still pending.
        for _ in range(PATIENCE_SECONDS):
            status, answer = request(url, body, method, Authorization=self.key, Idempotency_Key=key)
            if status not in (202, 503, 504):
                break
            time.sleep(1)
        if status not in wanted:
            self.odd.append((path, status, answer))
        return json.loads(answer) if status in wanted else {}

    def __enter__(self):
        self.thread.start()

    def __exit__(self, *_):
        self.over.set()
        self.thread.join()
        expect(not self.odd, "every buyer got the expected answers", self.odd[:3])

    def go_on(self):
        for seat in range(1, 9000):
            if self.over.wait(0.1):
                return
            node = NODES[seat % len(NODES)]
            path = f"/events/{self.event}"
            body = {
                "client_reservation_id": f"a-{seat}", "user_id": "a", "seat_ids": [f"S-A-{seat}"]}
            hold = self.call(node, path + "/reservations", body)
            self.call(node, path + "/reservations", {
                **body, "client_reservation_id": f"b-{seat}", "user_id": "b"}, wanted=[409])
            self.call(
                node, f"/reservations/{hold.get('hold_id')}/commit", {"payment_token": "tok_visa"})
            self.call(node, f"/events/{self.crowded}/queue", {"user_id": f"c-{seat}"})


# What must hold of all of it


def check_dashboard(prometheus):
    missing = list(dashboard_expressions())
    count, deadline = len(missing), time.monotonic() + PATIENCE_SECONDS
    while missing and time.monotonic() < deadline:
        time.sleep(1)
        missing = [one for one in missing if not prometheus.values(one[1])]
    expect(count and not missing, f"all {count} expressions of the dashboard have data", missing)


def check_series(prometheus, rules):
    # This cluster has no edge and no backup, so edge/test_redundancy.py tries their rules.
    expressions = [
        rule["query"] for rule in rules if not re.search("edges-|_program_", rule["query"])]
    expressions += [expression for _, expression in dashboard_expressions()]
    # Prometheus makes ALERTS itself, when there is one.
    named = {
        selector for expression in expressions for selector in selectors(expression)
        if not selector.startswith("ALERTS{")}
    # A recorded rate appears only once its rule has run after two scrapes.
    deadline, missing = time.monotonic() + PATIENCE_SECONDS, sorted(named)
    while missing := [selector for selector in missing if not prometheus.values(selector)]:
        if time.monotonic() > deadline:
            break
        time.sleep(1)
    expect(named and not missing, f"all {len(named)} series that they name are there", missing)


def check_silence(prometheus):
    """An alert that waits for its time would fire in a cluster that goes on like this."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    others = f'alertname!~"{MACHINE_ALERTS}"'
    while (alerts := prometheus.values(f"ALERTS{{{others}}}")) and time.monotonic() < deadline:
        time.sleep(1)
    expect(not alerts, "no alert is pending", alerts)
    fired = prometheus.values(f'max_over_time(ALERTS{{alertstate="firing",{others}}}[1h])')
    expect(not fired, "and none has fired", fired)


@pytest.fixture(scope="module", autouse=True)
def require_prometheus():
    require("prometheus", "prometheus")
    require("promtool", "prometheus")


@pytest.fixture(scope="module")
def prometheus(cluster, tmp_path_factory):
    folder, base = tmp_path_factory.mktemp("prometheus"), cluster.base_port
    key = secrets.token_hex(24)
    (folder / "key").write_text(key)
    # Each second, to be done soon.
    local("holdfast-alerts.yml", folder, {"interval: 1m": "interval: 1s"})
    config = local("prometheus.yml", folder, {
        "scrape_interval: 10s": "scrape_interval: 1s",
        "evaluation_interval: 10s": "evaluation_interval: 1s",
        "/etc/prometheus/holdfast-key": str(folder / "key"),
        "alertmanager.example.net:9093": "",
        **{f"holdfast-{node}.example.net:8101": f"127.0.0.1:{base + node}" for node in NODES}})
    run("promtool", "check", "config", config)
    config.write_text(config.read_text().split("  - job_name: edges-")[0])
    close_monitoring(cluster, key)
    prometheus = Prometheus(folder, config, free_port())
    try:
        await_status(prometheus.url + "/-/ready", "Prometheus runs")
        yield prometheus
    finally:
        prometheus.end()


@pytest.fixture
def alerts(prometheus):
    return [rule for rule in prometheus.rules() if rule["type"] == "alerting"]


def test_alerts_pass_their_own_tests():
    run("promtool", "check", "rules", MONITORING / "holdfast-alerts.yml")
    run("promtool", "test", "rules", MONITORING / "holdfast-alerts-test.yml")


def test_no_rule_or_panel_mixes_groups():
    rules = (MONITORING / "holdfast-alerts.yml").read_text()
    for labels in re.findall(r"\b(?:by|on) \(([^)]*)\)", rules):
        assert "group" in labels or "instance" in labels, labels
    for title, expression in dashboard_expressions():
        assert expression.count('group=""') == expression.count('job="holdfast"') > 0, title


def test_every_alert_has_a_severity_a_description_and_a_runbook_entry(alerts):
    check_alert_texts(alerts)


def test_every_alert_has_a_test_where_it_fires_and_one_where_it_does_not(alerts):
    check_alert_tests(alerts)


def test_a_sale_fills_the_dashboard_and_raises_no_alert(cluster, prometheus):
    with Sale(cluster):
        check_dashboard(prometheus)
        check_series(prometheus, prometheus.rules())
        check_silence(prometheus)


def sell_and_pay_back(cluster):
    """As a shop with its own checkout: some cards fail, some buyers leave, and the show is off."""
    shop = cluster.client()
    rows = [{"id": "A", "seats": {"from": 1, "to": 40}}]
    event = cluster.make_event("Final", [{"id": "S", "name": "S", "rows": rows}], {"*": 1000})
    for number, status in enumerate(["succeeded", "succeeded", "failed", None] * 10):
        key = f"buyer-{number}"
        hold = shop.hold(event, key=key, user_id=key, pick={"quantity": 1})
        order = shop.buy(hold["hold_id"], key=key, paying={} if status else {"seconds": 1})
        if status:
            shop.report_payment(order["payment_id"], status)
    cluster.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
    wait_until(lambda: len(shop.owed_refunds()) == 20, "the refunds")
    for refund in shop.owed_refunds()[:15]:
        shop.report_refund(refund["refund_id"])


def test_a_shop_with_its_own_checkout_raises_no_alert_about_payments(tmp_path):
    config = tmp_path / "prometheus.yml"
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        target = {"targets": [cluster.nodes[0].removeprefix("http://")]}
        config.write_text(json.dumps({
            "global": {"scrape_interval": "200ms", "evaluation_interval": "500ms"},
            "rule_files": [str(MONITORING / "holdfast-alerts.yml")],
            "scrape_configs": [{"job_name": "holdfast", "static_configs": [target]}]}))
        prometheus = Prometheus(tmp_path, config, free_port())
        try:
            await_status(prometheus.url + "/-/ready", "Prometheus runs")
            wait_until(lambda: prometheus.values("up == 1"), "the first scrape")
            sell_and_pay_back(cluster)
            # This gauge lags, and an alert is pending until the rules have seen it catch up.
            settled = "max_over_time(holdfast_refunds_due_by_hand[2s]) == 5"
            wait_until(lambda: prometheus.values(settled), "the gauge of refunds")
            names = 'alertname=~"Holdfast(Commits|Money|Nobody|Payment|Problem|Refunds|Webhooks).*"'
            wait_until(lambda: not prometheus.values(f"ALERTS{{{names}}}"), "no alert")
        finally:
            prometheus.end()
