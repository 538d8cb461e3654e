"""Loses a whole site during a sale while webhooks lag, and follows Restore.md to the letter.

HOLDFAST_LOST_ORDERS lowers the number of orders that the backup lacks. `-s` shows the minutes."""

import contextlib
import os
import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from cluster import wait_until
from commands import require, run, running
from debian_machine import Machine
from holdfast import Client
from lagging_shop import LaggingShop, inside
from site_restores import (
    CATCH_UP,
    CLOSE,
    FROM_OFF_SITE,
    RECONCILE,
    REMOTE,
    REPAIR,
    SAVE,
    call,
    last_index,
)
from three_machines import FOLLOW_FROM_AFAR, INSTALL, WRITE, Network

pytestmark = [pytest.mark.slow, pytest.mark.timeout(3600)]

LOST_ORDERS = int(os.environ.get("HOLDFAST_LOST_ORDERS", "2000"))
# No test can wait for a month, so the old show's time is up as soon as it ends.
ARCHIVE_AT_ONCE = """sed -i '0,/^{/s//{"archive_after_days": 0,/' tickets/*/holdfast/node.json"""
# Long enough for the copies off site.
OLD_SHOW_LASTS = timedelta(seconds=75)


def connect(machine: Machine, *numbers: int) -> Client:
    key = (machine.root / "root/tickets/admin-key").read_text().strip()
    return Client([f"http://10.0.0.{number}:8101" for number in numbers], key)


def add_show(admin: Client, name: str, **times: datetime) -> str:
    rows = [{"id": str(row), "seats": {"from": 0, "to": 99}} for row in range(60)]
    hall = {"name": name, "sections": [{"id": "S", "name": "Stalls", "rows": rows}]}
    show = {"name": name, "currency": "EUR", "prices": {"*": 4500}}
    show |= {"venue_id": admin.call("POST", "/venues", hall, key=name).json["venue_id"]}
    show |= {field: moment.isoformat(timespec="seconds") for field, moment in times.items()}
    return str(admin.call("POST", "/events", show, key=name).json["event_id"])


@contextlib.contextmanager
def off_site(network: Network, bucket: Path) -> Iterator[None]:
    serve = [require("rclone", "rclone"), "serve", "webdav", bucket, "--addr", "10.0.0.9:8080"]
    with running(*network.shop, *serve):
        yield


def await_copies(machine: Machine, bucket: Path) -> None:
    index = call(machine, 1, "/cluster/status")["commit_index"]

    def has_copy() -> bool:
        time.sleep(1)
        return any(last_index(machine, copy) >= index for copy in bucket.glob("machines/*/now"))

    start = time.monotonic()
    wait_until(has_copy, "a copy off site")
    print(f"The copy off site was {time.monotonic() - start:.0f} s behind")


def follow_from_afar(network: Network) -> None:
    """The backup in another region has a sale as soon as `verify` can look."""
    first, far = network.machines[1], network.switch_on(4)
    far.run("cp -a /etc/holdfast-backup untouched")
    first.run(FOLLOW_FROM_AFAR)
    index = call(first, 1, "/cluster/status")["commit_index"]

    def last_entry() -> int:
        report = far.attempt("holdfast verify --json /var/lib/holdfast-backup").stdout
        return max(map(int, re.findall(r'"last_index":(\d+)', report)), default=0)

    wait_until(lambda: last_entry() >= index, "the backup in another region")
    # The machine later plays a new member.
    far.run("systemctl disable --now holdfast-backup; rm -r {/var/lib,/etc}/holdfast-backup")
    far.run("mv untouched /etc/holdfast-backup")
    network.cut_power(4)


def sell_and_lose_the_site(
    network: Network, shop: LaggingShop, bucket: Path
) -> tuple[list[str], list[str]]:
    """Returns the shows, and the pages of buyers who are still at Stripe."""
    first, now = network.machines[1], datetime.now(UTC)
    admin, old_end = connect(first, 1, 2, 3), now + OLD_SHOW_LASTS
    with off_site(network, bucket):
        show = add_show(admin, "Hamlet", starts_at=now + timedelta(days=30))
        old_show = add_show(admin, "Lear", starts_at=now - timedelta(days=30), ends_at=old_end)
        shop.buy(show)
        begun = [shop.check_out(show) for _ in range(6)]
        await_copies(first, bucket)

    for _ in range(5):
        shop.buy(old_show)
    wait_until(lambda: shop.confirmed_count() == 6, "the webhooks of the old show")
    with ThreadPoolExecutor(4) as buyers:
        list(buyers.map(shop.buy, [show] * (LOST_ORDERS // 4 - 5)))
        shop.lags = True
        # These payments are in the backup. Some buyers pay, some leave, and one stays.
        for page in begun[:3]:
            shop.pay(page)
        # One buyer in five closes the tab instead of returning to the shop.
        rest = range(LOST_ORDERS - LOST_ORDERS // 4)
        list(buyers.map(lambda number: shop.buy(show, lands=number % 5 > 0), rest))
        time.sleep(max(0, (old_end - datetime.now(UTC)).total_seconds()))
        waiting = [begun[3], shop.check_out(show)]
        last = [buyers.submit(shop.buy, show) for _ in range(8)]
        wait(last, return_when="FIRST_COMPLETED")
        for number in (1, 2, 3):
            network.cut_power(number)
        shop.stop()
    return [show, old_show], waiting


def follow_the_runbook(network: Network, shop: LaggingShop, waiting: list[str]) -> Machine:
    start = time.monotonic()
    shop.type(CLOSE)
    print(f"The shop has {shop.confirmed_count()} webhooks for {len(shop.charges())} charges")
    new, *_ = (network.switch_on(number) for number in (4, 5, 6))
    home, old_home = new.root / "root", network.roots[1] / "root"
    run("cp", "-a", old_home / "tickets", *old_home.glob("*.pem"), home)
    (home / "rclone.conf").write_text(REMOTE)
    print(new.run(FROM_OFF_SITE))
    network.set_domain(4, 5, 6)
    shop.take_keys(home / "tickets")
    (home / "payments.csv").write_text(shop.export())
    shop.type(SAVE)
    run("cp", shop.folder / "changes.json", home)
    for page in waiting:
        shop.pay(page)

    restored, repair = time.monotonic(), REPAIR.replace("NODE", "10.0.0.4")
    assert "the repair's key is revoked" in new.run(repair)
    shop.lags = False
    shop.start()
    end = time.monotonic()
    print(
        f"Shops were locked out for {(end - start) / 60:.1f} minutes, of which the repair took "
        f"{(end - restored) / 60:.1f}"
    )
    shop.type(CATCH_UP)
    return new


def test_every_buyer_keeps_their_seats_if_the_site_is_lost_while_webhooks_lag(
    tmp_path: Path,
) -> None:
    bucket = tmp_path / "bucket"
    bucket.mkdir()
    with Network(tmp_path, 6) as network:
        network.install()
        first, *_ = (network.switch_on(number) for number in (1, 2, 3))
        first.run("install -m 640 /dev/stdin /etc/holdfast-backup/rclone.conf", REMOTE)
        with off_site(network, bucket):
            first.run(f"{WRITE}{ARCHIVE_AT_ONCE}\n{INSTALL}")
        network.enter_context(inside(network))
        shop = network.enter_context(LaggingShop(network, tmp_path / "shop"))
        follow_from_afar(network)
        shows, waiting = sell_and_lose_the_site(network, shop, bucket)
        old_codes = shop.announced_codes(shows[0])
        with off_site(network, bucket):
            new = follow_the_runbook(network, shop, waiting)

        charges = shop.charges()
        assert len(charges) >= LOST_ORDERS and not any(one["amount_refunded"] for one in charges)
        paid = sorted((one["metadata"]["user_id"], one["payment_id"]) for one in charges)
        admin = connect(new, 4, 5, 6)
        orders = [one for show in shows for one in admin.event_orders(show, status="confirmed")]
        assert sorted((one["user_id"], one["payment"]["reference"]) for one in orders) == paid
        assert all(one["seat_ids"] == shop.choices[one["user_id"]] for one in orders)
        seats = [(one["event_id"], seat) for one in orders for seat in one["seat_ids"]]
        assert len(seats) == len(set(seats))
        assert admin.owed_refunds() == []
        assert len(old_codes) >= LOST_ORDERS // 4
        for code in old_codes:
            scan = {"code": code, "scan_id": code}
            assert admin.call("POST", f"/events/{shows[0]}/admissions", scan).status == 200
        shop.buy(shows[0])
        (new.root / "root/payments.csv").write_text(shop.export())
        assert new.run(RECONCILE.replace("NODE", "10.0.0.4")) == ""
