"""What a cluster with the files of `new-cluster` shows to callers who have no right to it."""

import urllib.request

import pytest
from calls import in_days, refused, rows
from new_cluster import NewCluster, buy, commit, hold


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with NewCluster(tmp_path_factory.mktemp("leaks"), "--payments", "own") as cluster:
        cluster.start()
        yield cluster


@pytest.fixture(scope="module")
def open_site(tmp_path_factory):
    """Anybody may buy, as with `new-cluster --shop`."""
    with NewCluster(tmp_path_factory.mktemp("open"), "--payments", "own") as cluster:
        cluster.start({'"open_sales": false': '"open_sales": true'})
        yield cluster


def scan(site, order):
    body = {"code": order["tickets"][0]["code"]}
    return site.post("admin", f"/events/{order['event_id']}/admissions", body)[0]


def issue(site, name, role):
    return site.post("admin", "/keys", {"name": name, "role": role})[1]["key"]


def test_metrics_show_the_takings_only_to_a_key_for_monitoring(site):
    def has_money(key):
        headers = {"Authorization": f"Bearer {key}"} if key else {}
        text = urllib.request.urlopen(
            urllib.request.Request(f"{site.nodes[0]}/metrics", headers=headers)).read()
        assert b"holdfast_raft_term" in text
        return b"holdfast_money" in text

    assert [has_money(key) for key in (None, "a-guess", site.key_of("shop"))] == [False] * 3
    assert has_money(site.key) and has_money(issue(site, "prometheus", "monitoring"))


def test_no_sellers_key_refunds_anothers_sale_by_an_exchange(site):
    event = site.make_event()
    (site.folder / "cashier-key").write_text(issue(site, "cashier", "seller"))
    held = hold(site, event, 1)
    paid = {"amount": 1000, "currency": "EUR", "method": "cash", "reference": "desk-1"}
    status, order, _ = commit(site, "cashier", held, paid=paid)
    assert status == 200, order
    exchange = {"client_reservation_id": "free", "user_id": order["user_id"],
                "seat_ids": ["S-A-2"], "amounts": {"S-A-2": 0},
                "exchange": {"order_id": order["order_id"], "seat_ids": ["S-A-1"]}}
    assert site.post("seller", f"/events/{event}/reservations", exchange)[0] == 403
    assert site.post("cashier", f"/events/{event}/reservations", exchange)[0] == 201


def test_a_former_holders_ticket_and_link_end_with_the_handover(site):
    event, admin = site.make_event(), site.client("admin")
    anns = buy(site, event, 1)
    with refused("invalid_field"):
        admin.change_order(anns["order_id"], user_id="bob")
    assert site.command("order", "give", anns["order_id"], "bob").returncode == 0
    (bobs,) = admin.user_orders("bob")
    assert "bob" not in str(site.client("shop").order(anns["order_id"]))
    assert (scan(site, anns), scan(site, bobs)) == (410, 200)
    admin.cancel(bobs["order_id"])
    (refund,) = (row for row in rows(admin, "/ledger/owed") if row["event_id"] == event)
    assert (refund["user_id"], refund["paid_by"]) == ("bob", anns["user_id"])


def test_a_used_ticket_stays_used_in_an_exchange_and_is_cancelled_only_on_purpose(site):
    event = site.make_event()
    old = buy(site, event, 1)
    assert scan(site, old) == 200
    held = site.client("seller").hold(
        event, key="move", user_id=old["user_id"], seat_ids=["S-A-2"],
        exchange={"order_id": old["order_id"], "seat_ids": ["S-A-1"]})
    new = commit(site, "seller", held, idempotency_key="move")[1]
    assert scan(site, new) == 409
    cancel = ["order", "cancel", new["order_id"], "S-A-2"]
    asked = site.command(*cancel)
    assert asked.returncode == 1 and "has let a guest in" in asked.stdout, asked.stdout
    assert site.command(*cancel, "--yes").returncode == 0


def test_an_allotment_without_a_code_or_an_opening_is_for_sellers(site):
    event, admin = site.make_event(), site.client("admin")
    admin.call("POST", f"/events/{event}/blocks",
               {"seat_ids": ["S-A-1", "S-A-2", "S-A-3"], "blocked": True, "allotment": "press"})

    def take(holder, seat):
        return site.client(holder).hold(
            event, key=seat, user_id="u", seat_ids=[seat], allotment="press")

    with refused("forbidden"):
        take("shop", "S-A-1")
    critics = take("seller", "S-A-1")
    with refused("forbidden"):
        site.client("shop").change(critics["hold_id"], key="more", add_seat_ids=["S-A-2"])
    admin.call("PUT", f"/events/{event}/allotments/press", {"opens_at": in_days(-1)})
    take("shop", "S-A-3")


@pytest.mark.parametrize("kind", ["reservations", "queue", "wishes"])
def test_a_caller_without_a_key_reaches_nothing_that_a_key_has_made(open_site, kind):
    event, admin = open_site.make_event(on_sale_at=in_days(-1)), open_site.client("admin")
    body = {"reservations": {"client_reservation_id": "cart", "seat_ids": ["S-A-1"]},
            "queue": {}, "wishes": {"pick": {"quantity": 1}}}[kind]
    path = f"/events/{event}/{kind}"
    if kind != "reservations":
        admin.call("PUT", path, {"state": "open"})
    for _ in range(2):
        status, made, _ = open_site.post("shop", path, body | {"user_id": "ann"})
        assert status == 201, made
    others = [{"pick": {"quantity": 2}}] * (kind == "wishes")
    for attempt in (body, *others):
        status, problem, _ = open_site.post(None, path, attempt | {"user_id": "ann"})
        assert status == 401 and not {"hold_id", "ticket", "wish_id"} & set(problem), problem
    own = body | {"user_id": "guest"} | ({"seat_ids": ["S-A-2"]} if "seat_ids" in body else {})
    assert [open_site.post(None, path, own)[0] for _ in range(2)] == [201, 201]
    status, problem, _ = open_site.post("shop", path, own)
    assert kind == "queue" or status > 400 and not {"hold_id", "wish_id"} & set(problem), problem
