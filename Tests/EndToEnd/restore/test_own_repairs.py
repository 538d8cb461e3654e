"""`holdfast order compare` for a shop that takes the money itself, and has only its webhooks."""

import json

import pytest
from backups import await_backup, following, state
from cluster import Cluster, wait_until
from repairs import SEATS, Shop, compare, is_locked, restore_for_repair


@pytest.fixture
def shop(tmp_path):
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        yield Shop(cluster)


@pytest.mark.slow
def test_webhook_bodies_show_the_lost_orders(shop):
    shop.back_up()
    lost = [shop.buy(seat)["order_id"] for seat in SEATS[:34]]
    shop.store_webhooks()
    shop.restore_without_lock()
    (shop.cluster.folder / "none").write_text('{"data": []}')
    (shop.cluster.folder / "empty").write_text("")
    for export in (["none"], ["empty"], []):
        code, lines, _ = compare(shop.cluster, *export, "--changes", "hooks", key="admin-key")
        assert (code, [line["order_id"] for line in lines]) == (0, lost)

    # Without the lock, only a person may open the sale.
    code, lines, messages = compare(shop.cluster, "--changes", "hooks", "--apply", key="admin-key")
    assert (code, len(lines), "WARNING" in messages) == (3, 34, True)
    assert shop.ask("GET", f"/events/{shop.shows[0]}")["status"] == "paused"


@pytest.mark.parametrize("text", [
    "", "id,amount\n1,2\n", '{"type": "charge.succeeded", "data": {"object": {"id": "ch_1"}}}',
    '{"data": [{"order_id": "ord_1"}]}', '[]\n{"type": "order.confirmed"}', '[]{"data": [',
])
def test_input_that_has_no_changes_is_an_error(tmp_path, text):
    (tmp_path / "hooks").write_text(text)
    cluster = Cluster(tmp_path, 1)
    with cluster.cleanup:
        code, _, messages = compare(cluster, "--changes", "hooks")
    assert (code, messages.startswith("holdfast order: hooks")) == (1, True)


def test_the_shop_owes_after_the_repair_only_what_it_has_not_paid(shop):
    old, paused = shop.buy(*SEATS[:2]), shop.shows[1]
    shop.ask("PATCH", f"/events/{paused}", {"status": "paused"})
    shop.back_up()
    shop.refund(old, "re_1", SEATS[0])
    shop.refund(shop.buy(*SEATS[2:4]), "re_2", SEATS[2])
    shop.act(shop.buy(SEATS[0]), "cancel", refund=1500)
    last = shop.act(shop.buy(SEATS[4]), "cancel")
    shop.store_webhooks()
    # Only the export has this refund.
    shop.pay_out(last["open_refunds"][0], "re_3")
    rows = [f"ch_{SEATS[0]},120.00,EUR,", f"ch_{SEATS[2]},80.00,EUR,", f"ch_{SEATS[4]},40,EUR,",
            *(f"re_{number + 1},40.00,EUR,ch_{SEATS[2 * number]}" for number in range(3))]
    export = "\n".join(["reference,amount,currency,refund_of", *rows])
    (shop.cluster.folder / "export.csv").write_text(export)
    ledger = shop.ledger()
    restore_for_repair(shop.cluster, shop.backup)
    assert compare(shop.cluster, "export.csv", "--changes", "hooks", "--apply")[:2] == (0, [])
    assert shop.ledger() == ledger
    (owed,) = shop.seller.call("GET", "/ledger/owed").json["data"]
    assert owed["amount"] == 1500
    statuses = [shop.ask("GET", f"/events/{show}")["status"] for show in shop.shows]
    assert statuses == ["on_sale", "paused"]


@pytest.mark.parametrize("is_due_in_backup", [False, True])
@pytest.mark.slow
def test_a_refund_that_was_paid_again_after_the_restore_is_reported(shop, is_due_in_backup):
    order = shop.buy(SEATS[0])
    if is_due_in_backup:
        shop.act(order, "refunds", amount=1500)
    shop.back_up()
    if not is_due_in_backup:
        shop.act(order, "refunds", amount=1500)
    shop.pay_out(shop.owed()[0], "first")
    (shop.cluster.folder / "feed").write_text(json.dumps({"data": shop.changes()}))
    (shop.cluster.folder / "none").write_text('{"data": []}')
    shop.restore_without_lock()
    if not is_due_in_backup:
        shop.act(order, "refunds", amount=1500)
    shop.pay_out(shop.owed()[0], "second")
    shop.store_webhooks()
    for more, exit_code in [([], 0), (["--apply"], 3), (["--apply", "--changes", "hooks"], 3)]:
        code, lines, _ = compare(shop.cluster, "none", "--changes", "feed", *more, key="admin-key")
        assert (code, len(lines)) == (exit_code, 1)
        assert lines[0]["advice"].startswith("paid twice: 15.00 EUR")


@pytest.mark.slow
def test_a_reservation_that_was_paid_again_after_the_restore_is_reported(shop):
    order = shop.sell("reservation", shop.shows[0], SEATS[:1])
    shop.back_up()
    shop.take_money(order)
    shop.store_webhooks()
    shop.restore_without_lock()
    shop.take_money(order)
    (line,) = compare(shop.cluster, "--changes", "hooks", key="admin-key")[1]
    assert line["advice"].startswith("paid twice: 40.00 EUR")


@pytest.mark.slow
def test_a_name_that_was_erased_does_not_come_back(shop):
    order = shop.buy(SEATS[0])
    shop.back_up()
    shop.hand_over(order, holder=None)
    (shop.cluster.folder / "feed").write_text(json.dumps({"data": shop.changes()}))
    (shop.cluster.folder / "none").write_text('{"data": []}')
    shop.restore_without_lock()
    (line,) = compare(shop.cluster, "none", "--changes", "feed", key="admin-key")[1]
    assert line["advice"].startswith("erase the names")
    assert compare(shop.cluster, "--changes", "feed", "--apply", key="admin-key")[0] == 0
    assert "holder" not in shop.read(order)


@pytest.mark.slow
def test_erasures_and_revocations_that_a_restore_leaves_out_are_repeated(shop):
    cluster, folder = shop.cluster, shop.cluster.folder.parent / "backup"
    by_user, by_order = shop.buy(SEATS[0]), shop.buy(SEATS[1])
    key = shop.ask("POST", "/keys", {"name": "lost phone", "role": "door"})["key_id"]
    with following(cluster, folder):
        await_backup(cluster, folder)
        kept = state(cluster)[0]
        for order in (by_user, shop.buy(SEATS[2])):
            shop.ask("DELETE", f"/users/{order['user_id']}/personal-data")
        shop.hand_over(by_order, holder=None)
        shop.ask("DELETE", f"/keys/{key}")
        await_backup(cluster, folder)
    listed = restore_for_repair(cluster, folder, "--before", kept + 1)
    assert f"name erased  {by_order['order_id']}" in listed
    assert compare(cluster, "--changes", "node-1/left-out.json", "--apply")[:2] == (0, [])
    assert [order.get("holder") for order in shop.orders()] == [None] * 3
    assert [one["name"] for one in shop.ask("GET", "/keys")["data"]].count("lost phone") == 0


@pytest.mark.slow
def test_a_late_webhook_does_not_undo_what_the_backup_has(shop):
    order = shop.buy(SEATS[0])
    shop.store_webhooks()
    shop.hand_over(order, user_id="zoe")
    shop.back_up()
    restore_for_repair(shop.cluster, shop.backup)
    assert compare(shop.cluster, "--changes", "hooks", "--apply")[:2] == (0, [])
    assert shop.read(order)["user_id"] == "zoe"


@pytest.mark.slow
def test_a_person_decides_whether_a_show_stays_cancelled(shop):
    order, show = shop.buy(SEATS[0]), shop.shows[0]
    shop.back_up()
    shop.buy(SEATS[1])
    shop.ask("PATCH", f"/events/{show}", {"status": "cancelled"})
    wait_until(lambda: len(shop.owed()) == 2)
    shop.pay_out(shop.read(order)["open_refunds"][0], "re_1")
    ledger = shop.ledger()
    shop.store_webhooks()
    restore_for_repair(shop.cluster, shop.backup)
    code, (buyer, line), _ = compare(shop.cluster, "--changes", "hooks", "--apply")
    assert (buyer["order_id"], "both the seats" in buyer["advice"]) == (order["order_id"], True)
    assert (code, line["advice"].endswith(f"holdfast event cancel {show}")) == (3, True)
    assert "1 of its refunds were paid out" in line["advice"]
    assert "before you unlock" in line["advice"]
    repairer = shop.cluster.client((shop.cluster.folder / "repair-key").read_text().strip())
    assert repairer.call("GET", f"/orders/{order['order_id']}").json["status"] == "confirmed"
    repairer.call("PATCH", f"/events/{show}", {"status": "cancelled"})
    assert compare(shop.cluster, "--changes", "hooks", "--apply")[:2] == (0, [])
    assert (shop.ledger(), is_locked(shop.cluster)) == (ledger, False)
