"""After a restore, `holdfast order compare` brings lost orders back as they were."""

import re
import shlex
import subprocess

import pytest
from backups import await_backup, following, restore, restore_cluster
from calls import refused
from cluster import Cluster
from commands import HOLDFAST
from repairs import SEATS, Shop, compare, is_locked, restore_for_repair

FACTS = ["order_id", "hold_id", "user_id", "holder", "status", "seats", "tickets", "amount",
         "refunded", "refund_owed", "payment", "exchange"]


@pytest.fixture
def shop(tmp_path):
    with Cluster(tmp_path / "cluster", node_count=1) as cluster:
        yield Shop(cluster)


def facts(shop):
    return {order["order_id"]: {key: order.get(key) for key in FACTS} for order in shop.orders()}


def test_lost_orders_keep_their_links_payments_and_tickets(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        shop = Shop(cluster)
        show, kept = shop.shows[0], shop.buy(*SEATS[:2])
        checkout = shop.sell("checkout", show, SEATS[2:3])
        shop.back_up()
        shop.take_money(checkout)
        shop.refund(kept, "re_1", SEATS[0])
        resold, by_card = shop.buy(SEATS[0]), shop.sell("card", show, SEATS[3:5])
        shop.sell("cash", show, SEATS[5:7], user_id=by_card["user_id"],
                  exchange={"order_id": by_card["order_id"], "seat_ids": SEATS[3:4]})
        shop.act(shop.buy(SEATS[7]), "reissue")
        shop.refund(shop.buy(SEATS[8]), "re_2")
        before, ledger = facts(shop), shop.ledger()
        shop.store_webhooks()
        restore_for_repair(cluster, shop.backup)

        code, lines, _ = compare(cluster, "--changes", "hooks")
        assert code == 0 and {line["result"] for line in lines} == {"lost"} and is_locked(cluster)
        assert compare(cluster, "--changes", "hooks", "--apply")[:2] == (0, [])
        for number in cluster.numbers:
            cluster.do("kill", str(number))
            cluster.do("start", str(number))
            cluster.await_ready(number)
        assert (facts(shop), shop.ledger(), shop.owed()) == (before, ledger, [])
        ticket = resold["tickets"][0]["code"]
        shop.ask("POST", f"/events/{show}/admissions", {"code": ticket})
        with refused("already_admitted"):
            shop.ask("POST", f"/events/{show}/admissions", {"code": ticket})
        found = shop.ask("GET", f"/orders/search?q={ticket}")["data"]
        assert [order["order_id"] for order in found] == [resold["order_id"]]
        # The shop's own key sees the refund, and the provider makes that of a card by itself.
        shop.seller.call("POST", f"/orders/{resold['order_id']}/cancel", {})
        assert len(shop.seller.call("GET", "/ledger/owed").json["data"]) == 1
        shop.act(by_card, "cancel")
        assert [one["amount"] for one in shop.owed()] == [4000]
        assert shop.buy(SEATS[9])["status"] == "confirmed"


def export_of(shop, order):
    """A file with the order's charge, which names its seats."""
    row = ["ch_1", "40.00", "EUR", "", order.get("payment", order).get("payment_id"),
           order["event_id"], SEATS[0], order["user_id"]]
    header = "reference,amount,currency,refund_of,payment_id,event_id,seat_ids,user_id"
    (shop.cluster.folder / "charges.csv").write_text(f"{header}\n{','.join(row)}\n")
    return "charges.csv"


def test_a_checkout_of_the_backup_is_completed_by_its_charge_alone(shop):
    checkout = shop.sell("checkout", shop.shows[0], SEATS[:1])
    shop.back_up()
    restore_for_repair(shop.cluster, shop.backup)
    assert compare(shop.cluster, export_of(shop, checkout), "--apply")[:2] == (0, [])
    assert shop.read(checkout)["status"] == "confirmed"


def test_a_late_webhook_names_the_order_that_its_charge_has_got(shop):
    shop.back_up()
    export = export_of(shop, shop.buy(SEATS[0]))
    shop.store_webhooks()
    restore_for_repair(shop.cluster, shop.backup)
    assert compare(shop.cluster, export, "--apply", "--seller", "shop")[0] == 0
    _, (line,), _ = compare(shop.cluster, "--changes", "hooks", "--apply", key="admin-key")
    assert shop.orders()[0]["order_id"] in line["advice"]


@pytest.mark.parametrize("is_goodwill_lost", [False, True])
def test_a_reissue_that_has_lost_a_seat_still_counts_earlier_goodwill(shop, is_goodwill_lost):
    order = shop.buy(*SEATS[:2])
    steps = [lambda: shop.pay_out(shop.act(order, "refunds", amount=1000)["open_refunds"][0]),
             shop.back_up]
    for step in reversed(steps) if is_goodwill_lost else steps:
        step()
    shop.refund(shop.act(order, "reissue"), "re_1", SEATS[0])
    before = facts(shop)
    shop.store_webhooks()
    restore_for_repair(shop.cluster, shop.backup)
    assert compare(shop.cluster, "--changes", "hooks", "--apply")[:2] == (0, [])
    assert facts(shop) == before


def test_each_result_has_a_line_and_the_lock_stays_until_it_is_to_end(shop):
    cluster, (show, other) = shop.cluster, shop.shows
    shop.back_up()
    reserved, disputed = shop.sell("reservation", show, SEATS[:1]), shop.buy(SEATS[1])
    shop.ask("POST", f"/payments/{disputed['payment']['payment_id']}/disputes",
             {"reference": "dp_1", "status": "open", "amount": 4000})
    shop.ask("PATCH", f"/events/{other}", {"prices": {"S": 9900}})
    shop.store_webhooks()
    restore_for_repair(cluster, shop.backup)

    code, lines, _ = compare(cluster, "--changes", "hooks", "--apply")
    assert {(line["result"], line["order_id"] or line["event_id"]) for line in lines} == {
        ("not_restored", reserved["order_id"]), ("check_money", disputed["order_id"]),
        ("event_changed", other)}
    assert code == 3 and is_locked(cluster)
    assert compare(cluster, "--changes", "hooks", "--apply", "--unlock")[0] == 3
    assert [shop.ask("GET", f"/events/{one}")["status"] for one in shop.shows] == [
        "on_sale", "paused"]
    body = {"client_reservation_id": "h", "user_id": "eve", "seat_ids": SEATS[:1]}
    with refused("seats_unavailable"):
        shop.seller.call("POST", f"/events/{show}/reservations", body)


def test_the_event_stays_paused_until_its_sold_seats_are_taken_out_again(shop):
    blocks, order = f"/events/{shop.shows[0]}/blocks", shop.buy(SEATS[0])
    shop.back_up()
    block = {"seat_ids": SEATS[:2], "blocked": True, "include_taken": True}
    shop.ask("POST", blocks, block)
    shop.store_webhooks()
    restore_for_repair(shop.cluster, shop.backup)
    repair = shop.cluster.client((shop.cluster.folder / "repair-key").read_text().strip())
    repair.call("POST", blocks, {"seat_ids": SEATS[1:2], "blocked": True})

    _, (line,), _ = compare(shop.cluster, "--changes", "hooks", "--apply")
    assert f'["{SEATS[0]}"] were blocked with --include-taken' in line["advice"]
    assert repair.call("POST", blocks, block).json["order_ids"] == [order["order_id"]]
    assert compare(shop.cluster, "--changes", "hooks", "--apply")[:2] == (0, [])


def test_a_dry_run_asks_nobody_for_the_payouts_that_the_repair_records(shop):
    owed, paid = shop.buy(*SEATS[:2]), shop.buy(*SEATS[2:4])
    (refund,) = shop.act(owed, "cancel", seat_ids=SEATS[:1])["open_refunds"]
    shop.back_up()
    shop.pay_out(refund, "re_1")
    shop.refund(paid, "re_2", SEATS[2])
    shop.store_webhooks()
    restore_for_repair(shop.cluster, shop.backup)
    rows = [f"ch_{seat},80.00,EUR,\nre_{number},40.00,EUR,ch_{seat}\n"
            for number, seat in [(1, SEATS[0]), (2, SEATS[2])]]
    export = shop.cluster.folder / "charges.csv"
    export.write_text("reference,amount,currency,refund_of\n" + "".join(rows))

    _, lines, _ = compare(shop.cluster, export, "--changes", "hooks")
    assert [line["result"] for line in lines] == ["lost", "lost"]
    assert compare(shop.cluster, export, "--changes", "hooks", "--apply")[:2] == (0, [])


def test_a_single_node_is_locked_without_any_option(shop):
    shop.back_up()
    output = restore_cluster(shop.cluster, shop.backup, locked=True)
    shop.cluster.await_ready(1)
    assert is_locked(shop.cluster) and "--key-file" in output
    assert (shop.cluster.folder / "node-1/repair-key").stat().st_mode & 0o077 == 0


def test_a_restore_refuses_what_could_not_be_repaired(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        shop = Shop(cluster)
        shop.back_up()
        done = restore(cluster, shop.backup, locked=True)[1]
        assert done.returncode == 2 and "add --repair FILE" in done.stdout
        config = cluster.folder / "node-1/config.json"
        config.write_text(config.read_text().replace("{", '{"feature_level_max": 15,', 1))
        assert "remove feature_level_max" in restore(cluster, shop.backup)[1].stdout


def test_the_printed_command_leaves_the_mistake_out_and_removals_stay(shop):
    cluster, folder = shop.cluster, shop.cluster.folder / "folder"
    victim, erased = shop.buy(SEATS[0]), shop.buy(SEATS[1])
    stolen = shop.ask("POST", "/keys", {"name": "stolen", "role": "organizer"})
    with following(cluster, folder):
        await_backup(cluster, folder)
        first_lost = cluster.ask("GET", "/cluster/status")["applied_index"] + 1
        shop.act(victim, "cancel")
        later, forgotten = shop.buy(SEATS[2]), shop.buy(SEATS[3])
        cluster.client().call("DELETE", f"/keys/{stolen['key_id']}")
        for order in (erased, forgotten):
            cluster.client().call("DELETE", f"/users/{order['user_id']}/personal-data")
        await_backup(cluster, folder)
    output = restore_for_repair(cluster, folder, "--before", str(first_lost))
    assert "it stays revoked" in output and "it stays erased" in output

    words = shlex.split(re.search(r"holdfast (order compare --honour .*)", output)[1])
    done = subprocess.run([HOLDFAST, *words, "--unlock"], capture_output=True, text=True)
    assert done.returncode == 3 and "1 line needs" in done.stdout, done.stdout + done.stderr
    orders = [shop.read(order) for order in (victim, later, erased, forgotten)]
    assert [(order["status"], "holder" in order) for order in orders] == [
        ("confirmed", True), ("confirmed", True), ("confirmed", False), ("confirmed", False)]
    with refused("unauthenticated"):
        cluster.client(stolen["key"]).call("GET", "/ledger")


@pytest.mark.parametrize("distance", [30, 900])
def test_a_log_with_a_flipped_bit_is_never_called_complete(shop, distance):
    for seat in SEATS[:20]:
        shop.buy(seat)
    shop.cluster.do("kill", "1")
    node = shop.cluster.folder / "node-1"
    log = max((node / "wal").glob("*.wal"))
    content = bytearray(log.read_bytes())
    content[len(content.rstrip(b"\0")) - distance] ^= 1
    log.write_bytes(content)

    done = restore(shop.cluster, node, "--open")[1]
    assert "the source is damaged" in done.stdout and "MISSING" in done.stdout
    assert "all data" not in done.stdout and "Sales are paused" in done.stdout


def test_a_file_without_changes_is_an_error(shop):
    shop.back_up()
    restore_for_repair(shop.cluster, shop.backup)
    for text in ["", '{"type": "ORDER_CONFIRMED"}', '{"type": "order.moved", "cursor": "x"}']:
        (shop.cluster.folder / "hooks").write_text(text)
        assert compare(shop.cluster, "--changes", "hooks", "--apply", "--unlock")[0] == 1
    assert is_locked(shop.cluster)


def test_a_lost_lift_is_reported_although_its_seat_is_sold(shop):
    blocks = f"/events/{shop.shows[0]}/blocks"
    shop.ask("POST", blocks, {"seat_ids": SEATS[:1], "blocked": True})
    shop.back_up()
    shop.ask("POST", blocks, {"seat_ids": SEATS[:1], "blocked": False})
    shop.buy(SEATS[0])
    shop.store_webhooks()
    restore_for_repair(shop.cluster, shop.backup)

    _, (line,), _ = compare(shop.cluster, "--changes", "hooks", "--apply")
    assert f'["{SEATS[0]}"] were unblocked' in line["advice"]
