"""A shop with its own checkout, on exactly the files that `holdfast new-cluster` writes."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from calls import read, refused
from cluster import wait_until
from commands import HOLDFAST, PROGRAMS, run
from new_cluster import NewCluster, commit, hold
from problems import await_problems

TYPES = [
    {"id": "adult", "name": "Adult"},
    {"id": "child", "name": "Child", "prices": {"*": 400}},
    {"id": "infant", "name": "Infant", "prices": {"*": 0}},
]
SIMULATED = "anybody who may buy gets tickets for free"


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    with NewCluster(tmp_path_factory.mktemp("own"), "--payments", "own") as cluster:
        cluster.start()
        yield cluster


@pytest.fixture
def simulated(tmp_path):
    with NewCluster(tmp_path) as cluster:
        yield cluster


def status_of(cluster):
    return run(HOLDFAST, "cluster", "status", "--url", cluster.nodes[0])


def test_with_own_a_buyer_books_only_free_seats_and_nothing_misses_a_payment_program(own):
    event = own.make_event(ticket_types=TYPES)
    held = hold(own, event, 1)
    for fields in ({"payment_token": "x"}, {}):
        status, problem, _ = commit(own, "shop", held, **fields)
        assert (status, problem["code"]) == (422, "no_provider")
    paid = {"method": "cash", "reference": "r", "amount": 1000, "currency": "EUR"}
    assert [commit(own, "shop", held, **one)[0] for one in ({"paid": paid}, {"paying": {}})] == [
        403,
        403,
    ]
    assert own.client("shop").read_hold(held["hold_id"])["status"] == "held"
    assert commit(own, "seller", held, paid=paid)[0] == 200
    assert commit(own, "shop", hold(own, event, 2, "infant"), payment_token="x")[0] == 200

    assert not [*own.folder.rglob("*payments*"), *own.folder.rglob("webhook-secret")]
    await_problems(own)
    said = own.output + status_of(own) + run(HOLDFAST, "check", "--config", own.configs[0])
    assert "payment" not in said
    assert own.metric("holdfast_payment_calls_total") == 0


def test_the_simulated_provider_is_named_by_new_cluster_check_and_status(simulated):
    with simulated.running_provider():
        simulated.start()
        assert SIMULATED in simulated.output
        assert SIMULATED in run(HOLDFAST, "check", "--config", simulated.configs[0])
        assert SIMULATED in status_of(simulated)
        await_problems(simulated)


@pytest.mark.slow
def test_a_shop_sells_cancels_and_pays_back_more_than_an_office_may_without_a_429(own):
    limited = own.metric("holdfast_limited")
    run(
        *(PROGRAMS / "holdfast-bench", "commit", "--paying", own.folder, "--count", 1400),
        *("--nodes", ",".join(own.addresses), "--key-file", own.folder / "admin-key"),
        *("--connections", 16, "--event-seats", 4000),
    )
    seller = own.client("seller")

    def changes(kind, after=""):
        while (page := read(seller, f"/changes?limit=2&after={after}"))["data"]:
            yield from (change for change in page["data"] if change["type"] == kind)
            after = page["next"]

    orders = [change["order"] for change in changes("order.confirmed")][-1400:]
    start = read(seller, "/changes?after=latest")["next"]
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda order: seller.cancel(order["order_id"]), orders[:700]))
        event = f"/events/{orders[0]['event_id']}"
        own.client("admin").call("PATCH", event, {"status": "cancelled"})
        wait_until(lambda: own.metric("holdfast_refunds_due(?= )") >= 3 * 1400, "all refunds")
        due = [change["refund"]["refund_id"] for change in changes("refund.due", start)]
        list(pool.map(seller.report_refund, due))
    assert len(due) >= 1400
    wait_until(lambda: own.client("admin").owed_refunds() == [], "a follower to see all payouts")
    assert own.metric("holdfast_limited") == limited
    assert own.metric('holdfast_commits_total{outcome="pending"') == 0
    await_problems(own)


def test_only_reports_that_settle_nothing_are_limited_and_limits_by_user_hold(tmp_path):
    with NewCluster(tmp_path, "--payments", "own") as cluster:
        # A new leader would begin with full quotas, so a busy machine must cause no election.
        patience = '"election_timeout_min_ms": 4000, "election_timeout_max_ms": 5000, "data_dir"'
        quota = {'"quota": 600, "window_seconds": 60 ': '"quota": 9, "window_seconds": 86400'}
        cluster.start(quota | {'"data_dir"': patience})
        event, seller = cluster.make_event(), cluster.client("seller")
        first, second, third = (
            commit(cluster, "seller", hold(cluster, event, seat), paying={})[1]
            for seat in (1, 2, 3)
        )

        def report(path, **body):
            return cluster.post("seller", f"/payments/{path}", body)[0]

        assert report(first["payment_id"], status="succeeded") == 200
        repeated = [report(first["payment_id"], status="succeeded") for _ in range(10)]
        assert repeated == [200] * 9 + [429]
        assert report(first["payment_id"], status="failed") == 429
        assert report(third["payment_id"], status="succeeded") == 200
        assert report(second["payment_id"], status="failed") == 200
        refund = seller.cancel(first["order_id"])["open_refunds"][0]["refund_id"]
        assert [report(f"{refund}/refunded") for _ in range(2)] == [200, 429]

        # The steps of this late exchange book it before the report's own command does.
        moved = seller.hold(
            cluster.make_event(prices={"*": 2000}),
            key="move",
            user_id=third["user_id"],
            seat_ids=["S-A-1"],
            exchange={"order_id": third["order_id"], "seat_ids": ["S-A-3"]},
        )
        late = seller.buy(moved["hold_id"], key="late", paying={"seconds": 1})
        wait_until(lambda: seller.read_hold(moved["hold_id"])["status"] == "expired", "pay_by")
        assert report(late["payment_id"], status="succeeded") == 200

        # Refused holds count too. Three more are allowed in each ten seconds.
        path = f"/events/{event}/reservations"
        asked = ({"client_reservation_id": f"{n}", "user_id": "hoarder"} for n in range(200))
        assert any(
            cluster.post("shop", path, one | {"seat_ids": ["S-A-9"]})[0] == 429 for one in asked
        )


def test_a_hold_that_changed_on_another_device_is_not_charged(own):
    held = hold(own, own.make_event(ticket_types=TYPES), 1, "child")
    own.client("shop").call(
        "PATCH", f"/reservations/{held['hold_id']}", {"tickets": {"S-A-1": "adult"}}
    )
    status, problem, _ = commit(own, "seller", held, paying={}, expected_amount=400)
    assert (status, problem["code"], problem["amount"]) == (409, "amount_changed", 1000)
    assert commit(own, "seller", held, paying={}, expected_amount=1000)[0] == 202


def test_changing_between_own_and_a_provider_loses_no_open_payment_or_refund(simulated):
    cluster, admin = simulated, simulated.client("admin")
    provider = r'"kind": "\w+",(\s*)(// )?("url".*\s*)(// )?("webhook_secret_file")'

    def change(kind, program=True):
        off = "" if program else "// "
        cluster.start({provider: rf'"kind": "{kind}",\1{off}\3{off}\5'})

    def order(of):
        return read(admin, f"/orders/{of['order_id']}")

    with cluster.running_provider():
        cluster.start()
        event = cluster.make_event()
        holds = [hold(cluster, event, seat) for seat in range(1, 6)]
        by_card = [
            admin.buy(one["hold_id"], key="k", payment_token="tok_visa") for one in holds[:2]
        ]
    at_provider = commit(cluster, "shop", holds[2], payment_token="tok_visa")[1]

    change("own", program=False)
    at_shop = commit(cluster, "seller", holds[3], paying={})[1]
    refunds = [admin.cancel(one["order_id"])["open_refunds"][0]["refund_id"] for one in by_card]
    for problem in await_problems(cluster, "payments_failing", "refunds_blocked"):
        assert "Change the provider" in problem["detail"]
    assert order(at_provider)["status"] == "pending"
    wait_until(lambda: {one["waits_for"] for one in admin.owed_refunds()} == {"review"})
    admin.report_refund(refunds[0], "by transfer")

    with cluster.running_provider():
        change("own")
        wait_until(lambda: order(at_provider)["status"] == "confirmed", "the open payment")
        wait_until(lambda: not admin.owed_refunds(), "the other refund")
        with refused("no_provider"):
            admin.buy(holds[4]["hold_id"], key="k", payment_token="tok_visa")
        await_problems(cluster)
        change("simulated")
        assert admin.report_payment(at_shop["payment_id"], "succeeded")["status"] == "confirmed"
    kinds = ["payment"] * 4 + ["payout", "refund"]
    wait_until(lambda: sorted(row["type"] for row in admin.ledger()) == kinds, f"the rows {kinds}")


def test_own_gives_back_a_hold_that_was_locked_under_none(tmp_path):
    with NewCluster(tmp_path, "--payments", "own") as cluster:
        cluster.start({'"kind": "own"': '"kind": "none"'})
        held = hold(cluster, cluster.make_event(), 1)
        assert commit(cluster, "shop", held, payment_token="x")[0] == 202
        cluster.start({'"kind": "none"': '"kind": "own"'})
        wait_until(lambda: cluster.client("shop").read_hold(held["hold_id"])["status"] == "held")
        await_problems(cluster)
