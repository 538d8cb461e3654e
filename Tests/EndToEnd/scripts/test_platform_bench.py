"""`scripts/bench platform`, which marks the costs that grow with what a node stores."""

import shutil
import sys

import pytest
from cluster import ROOT
from commands import attempt, run_script

GROWTH = "scripts/parts/bench/growth"
sys.path.append(str(ROOT / GROWTH))
from marks import Cost, Traffic, of_request, of_step, of_task  # noqa: E402

QUICK = ["platform", "--orders", 200, "--no-clock"]


def test_everyday_tasks_need_no_more_requests_or_rows_on_a_fuller_node():
    """Also fails if a route has no line in requests.txt, or if its request is refused."""
    assert "Marks: 0." in run_script(ROOT / "scripts/bench", *QUICK)


@pytest.mark.timing
def test_no_route_or_timer_costs_more_on_a_node_ten_times_as_full():
    assert "Marks: 0." in run_script(ROOT / "scripts/bench", "platform")


@pytest.mark.parametrize(("small", "large", "mark"), [
    pytest.param(Cost(0.25, 330), Cost(1.3, 335), "grows", id="scan for one row"),
    pytest.param(Cost(1, 9000, True), Cost(9, 9000, True), "grows", id="scan for a full page"),
    pytest.param(Cost(1, 1000), Cost(40, 10_000), "grows", id="faster than its answer"),
    pytest.param(Cost(0.2, 0), Cost(2, 0), "grows", id="no answer"),
    pytest.param(Cost(1, 1000), Cost(12, 10_000), "", id="longer answer"),
    pytest.param(Cost(1, 1000), Cost(1, 50), "", id="shorter answer"),
    pytest.param(Cost(0.5, 50), Cost(9, 60, True), "", id="page that reaches its limit"),
    pytest.param(Cost(0.05, 50), Cost(0.3, 50), "", id="noise"),
])
def test_request_is_marked_if_it_grows_faster_than_its_answer(small, large, mark):
    assert of_request(small, large) == mark


def test_idle_step_is_marked_if_it_grows_or_is_long():
    steps = [(0.3, 1.5), (0.8, 8), (11, 11)]
    assert [of_step(*pair) for pair in steps] == ["", "grows", "over 10 ms"]


def test_task_is_marked_if_it_grows_or_exceeds_its_limits():
    usual = Traffic(requests=5, rows=3, bytes=9000)
    assert of_task(usual, Traffic(5, 3, 9500)) == ""
    assert of_task(usual, Traffic(6, 3, 9000)) == of_task(usual, Traffic(5, 4, 9000)) == "grows"
    for heavy in (Traffic(16, 3, 9000), Traffic(5, 3, 1_000_001)):
        assert of_task(heavy, heavy) == "too much"


@pytest.mark.slow
def test_bench_fails_for_a_download_a_forgotten_route_and_a_refused_request(tmp_path):
    shutil.copytree(ROOT / "scripts", tmp_path / "scripts")
    for name, old, new in [
        ("everyday.py", "orders?status=pending", "orders"),
        ("requests.txt", "GET /healthz\n", ""),
        ("requests.txt", '{"amount": 100}', '{"amount": -1}'),
    ]:
        file = tmp_path / GROWTH / name
        file.write_text(file.read_text().replace(old, new))
    done = attempt(tmp_path / "scripts/bench", *QUICK)
    rows = [line.strip() for line in done.stdout.splitlines()]
    assert done.returncode == 1
    for title, mark in [("sell at the box office", "! grows"), ("GET /healthz", "! not in"),
                        ("POST /orders/$new_order/refunds", "! failed")]:
        assert any(row.startswith(title) and mark in row for row in rows), done.stdout
