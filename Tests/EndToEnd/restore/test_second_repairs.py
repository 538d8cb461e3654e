"""Repairs that the random sales have got wrong. Most come after an earlier restore."""

import re
import secrets
import shutil

import backups
import pytest
from backups import await_backup, following, state
from cluster import Cluster, wait_until
from repairs import SEATS, Shop, compare, restore_for_repair

pytestmark = pytest.mark.slow


@pytest.fixture
def shop(tmp_path, monkeypatch):
    monkeypatch.setattr(backups, "with_new_id", lambda config: re.sub(
        r'(?<="cluster_id": ")\w+', secrets.token_hex(16), config))
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        shop = Shop(cluster)
        shop.files = []
        yield shop


def lose(shop, play):
    """Returns the ledger and the sold seats as they were before the restore."""
    cluster = shop.cluster
    folder = cluster.folder.parent / f"backup-{len(shop.files)}"
    with following(cluster, folder):
        await_backup(cluster, folder)
        kept = state(cluster)[0]
        play()
        await_backup(cluster, folder)
    ledger, seats = shop.ledger(), sold_seats(shop)
    restore_for_repair(cluster, folder, "--before", kept + 1)
    saved = shutil.copy(cluster.folder / "node-1/left-out.json", folder.with_suffix(".json"))
    shop.files += ["--changes", saved]
    return ledger, seats


def lose_and_repair(shop, play):
    """Repairs with this restore's `left-out.json`, and with those of the earlier ones."""
    before = lose(shop, play)
    assert compare(shop.cluster, *shop.files, "--apply")[:2] == (0, [])
    assert (shop.ledger(), sold_seats(shop)) == before


def sold_seats(shop):
    return sorted((order["user_id"], order["seat_ids"]) for order in shop.orders()
                  if order["status"] == "confirmed")


def newest(shop):
    (order,) = [order for order in shop.orders() if order["status"] == "confirmed"]
    return order


def exchange(shop, seat):
    old = newest(shop)
    shop.sell("cash", shop.shows[0], [seat], user_id=old["user_id"],
              exchange={"order_id": old["order_id"], "seat_ids": old["seat_ids"]})


def test_an_order_that_was_sold_again_is_not_booked_twice_after_its_refund_is_lost(shop):
    lose_and_repair(shop, lambda: shop.act(shop.buy(SEATS[0]), "cancel"))
    lose_and_repair(shop, lambda: shop.pay_out(shop.owed()[0]))


def test_an_order_that_was_sold_again_is_reissued_again(shop):
    lose_and_repair(shop, lambda: shop.buy(SEATS[0]))
    lose_and_repair(shop, lambda: shop.act(newest(shop), "reissue"))


def test_an_exchange_that_was_made_again_is_exchanged_again(shop):
    lose_and_repair(shop, lambda: (shop.buy(SEATS[0]), exchange(shop, SEATS[1])))
    lose_and_repair(shop, lambda: exchange(shop, SEATS[2]))


def test_two_sales_of_a_seat_with_one_reference_are_both_kept(shop):
    lose_and_repair(shop, lambda: shop.act(shop.buy(SEATS[0]), "cancel"))
    lose_and_repair(shop, lambda: shop.buy(*SEATS[:2]))


def test_a_payout_in_cash_does_not_hide_a_refund_that_only_the_export_has(shop):
    order = shop.buy(*SEATS[:2])
    shop.back_up()
    for seat in SEATS[:2]:
        shop.act(order, "cancel", seat_ids=[seat])
    first, second = shop.owed()
    shop.ask("POST", f"/payments/{first['refund_id']}/refunded", {"method": "cash"})
    shop.store_webhooks()
    shop.pay_out(second, "re_1")
    (shop.cluster.folder / "export.csv").write_text(
        f"reference,amount,currency,refund_of\nch_{SEATS[0]},80,EUR,\nre_1,40,EUR,ch_{SEATS[0]}\n")
    restore_for_repair(shop.cluster, shop.backup)
    assert compare(shop.cluster, "export.csv", "--changes", "hooks", "--apply")[:2] == (0, [])
    assert shop.owed() == []


def test_a_cash_sale_that_was_made_again_is_recognized_after_handovers(shop):
    lose_and_repair(shop, lambda: shop.sell("cash", shop.shows[0], SEATS[:1]))
    shop.hand_over(newest(shop))
    lose_and_repair(shop, lambda: shop.hand_over(newest(shop)))


def test_a_restore_that_has_left_out_only_a_hold_is_repaired(shop):
    body = {"client_reservation_id": "lost", "user_id": "ann", "seat_ids": SEATS[:1]}
    lose_and_repair(shop, lambda: shop.ask("POST", f"/events/{shop.shows[0]}/reservations", body))


def test_a_handover_before_a_lost_cancellation_of_the_show_is_repeated(shop):
    order = shop.buy(SEATS[0])

    def hand_over_and_cancel():
        shop.hand_over(order, user_id="zoe")
        shop.ask("PATCH", f"/events/{order['event_id']}", {"status": "cancelled"})
        wait_until(shop.owed)

    lose(shop, hand_over_and_cancel)
    _, lines, _ = compare(shop.cluster, *shop.files, "--apply", "--unlock")
    assert [line["reference"] for line in lines] == [order["event_id"]]
    assert sold_seats(shop) == [("zoe", SEATS[:1])]


def test_an_erasure_and_a_new_reference_are_repeated_despite_a_lost_cancellation(shop):
    order = shop.buy(SEATS[0])

    def hand_over_cancel_and_erase():
        shop.hand_over(order, user_id="zoe", holder={"name": "Zoe"}, reference="new")
        shop.ask("PATCH", f"/events/{order['event_id']}", {"status": "cancelled"})
        wait_until(lambda: not sold_seats(shop))
        shop.hand_over(order, holder=None)

    lose(shop, hand_over_cancel_and_erase)
    compare(shop.cluster, *shop.files, "--apply", "--unlock")
    repaired = shop.read(order)
    assert (repaired["user_id"], repaired.get("holder"), repaired.get("reference")) == (
        "zoe", None, "new")
