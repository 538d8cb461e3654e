"""Types the three restores of Restore.md on a site of GoLive.md, one after the other.

`RestorePlanTests` and `SimulatedInstallationTests` have the parts that need no machines."""

import json
import re
import shutil

import pytest
from cluster import wait_until
from commands import require, run, running
from site_restores import (
    FROM_BACKUP,
    FROM_OFF_SITE,
    FROM_SURVIVOR,
    REMOTE,
    Shop,
    call,
    last_index,
    repair,
    undo_a_mistake,
)
from three_machines import INSTALL, WRITE, Network, check, running_on_shops_server

pytestmark = [pytest.mark.slow, pytest.mark.timeout(3600)]

MAIL = """printf '#!/bin/sh\\ncat >>/var/lib/holdfast-mail/sent\\n' >/usr/local/bin/keep-mail
    chmod 755 /usr/local/bin/keep-mail
    install -m 640 tickets/seller-key /etc/holdfast-mail/key
    echo ARGUMENTS=--url http://10.0.0.1:8101 --sendmail /usr/local/bin/keep-mail \
        --from a@example.org --shop-url https://shop.example.org >/etc/holdfast-mail/settings
    systemctl enable --now holdfast-mail"""


def old_nodes(machine, number):
    problems = call(machine, number, "/health")["problems"]
    details = [one["detail"] for one in problems if one["code"] == "old_node_running"]
    return sorted(re.search(r"10\.0\.0\.\d", detail)[0] for detail in details)


def restore_from_survivor(network, shop):
    third = network.machines[3]
    till = "--json '" + '{"name":"till-1","role":"seller"}' + "'"
    call(third, 3, "/keys", "/var/lib/holdfast-site/admin-key", till)
    shop.sell(3)
    identity = third.run("cat /var/lib/holdfast/identity")
    for number in (1, 2):
        network.cut_power(number)
    _, fifth = (network.switch_on(number) for number in (4, 5))
    network.set_domain(4, 5, 3)

    # The second machine can't take its data, after the first has.
    fifth.run("touch /var/lib/holdfast")
    restore = f"{FROM_SURVIVOR} --yes"
    assert "The restore is unfinished" in third.attempt(restore).stdout
    for other in ("holdfast-install tickets", FROM_BACKUP):
        assert "was cut short" in third.attempt(other).stdout
    fifth.run("rm /var/lib/holdfast")
    # This time the source has already moved when the command fails.
    fifth.run("systemctl mask holdfast-offsite")
    assert "The restore is unfinished" in third.attempt(restore).stdout
    fifth.run("systemctl unmask holdfast-offsite")
    output = third.run(restore)
    print(output)
    assert identity in third.run("cat /var/lib/holdfast.before-*/holdfast/identity")
    assert "--honour" not in output
    assert "tickets/seller-key" in output and "till-1 (key_" in output
    assert shop.ask(4) == "unauthenticated"
    shop.take_keys(third)
    repair(third, shop, output)
    shop.sell(4)
    sent = "grep u-4@example.org /var/lib/holdfast-mail/sent"
    wait_until(lambda: third.attempt(sent).returncode == 0, "mail from the new cluster")
    wait_until(lambda: third.attempt("holdfast check-shop tickets").returncode == 0, "the check")
    check(third)


def let_old_machines_come_back(network, shop):
    third = network.machines[3]
    first, _ = (network.switch_on(number) for number in (1, 2))
    first.run("curl -fsS --retry 60 --retry-delay 1 --retry-all-errors 10.0.0.1:8101/readyz")
    wait_until(lambda: old_nodes(third, 4) == ["10.0.0.1", "10.0.0.2"], "/health to name them")

    # The shop's resolver still has the old addresses at times.
    for seat in range(10, 22):
        network.set_domain(1, 2, 1)
        assert shop.ask(seat) == "unauthenticated"
        network.set_domain(4, 5, 3)
        assert shop.ask(seat).startswith("ord_")
    # The old cluster does sell to somebody who still has its keys, but the shop hears nothing.
    event = call(first, 1, "/events")["data"][0]["event_id"]
    hold = json.dumps({"client_reservation_id": "h", "user_id": "x", "seat_ids": ["S-0-10"]})
    hold = call(first, 1, f"/events/{event}/reservations", options=f"--json '{hold}'")
    paid = {"method": "cash", "reference": "till", "amount": 4500, "currency": "EUR"}
    paid = json.dumps({"idempotency_key": "pay", "paid": paid})
    order = call(first, 1, f"/reservations/{hold['hold_id']}/commit", options=f"--json '{paid}'")
    refusal = "journalctl -u holdfast-webhooks --since -2min | grep 'attempt .* failed.* 400'"
    old = [network.machines[number] for number in (1, 2)]
    wait_until(lambda: any(not one.attempt(refusal).returncode for one in old), "an old webhook")
    shop.sell(22)
    seats = [seat for seats in shop.announced().values() for seat in seats]
    assert order["order_id"] not in shop.announced() and len(seats) == len(set(seats)) == 17


def restore_from_off_site(network, shop, bucket):
    third, sixth = network.machines[3], network.switch_on(6)
    index = call(third, 3, "/cluster/status")["commit_index"]

    def are_new_copies_complete():
        copies = list(bucket.glob("machines/node-?-*/now"))
        return len(copies) == 3 and all(last_index(sixth, copy) >= index for copy in copies)

    wait_until(are_new_copies_complete, "the new cluster's copies")
    for number in (1, 2, 3, 4, 5):
        network.cut_power(number)
    for number in (7, 8):
        network.switch_on(number)
    network.set_domain(6, 7, 8)
    home = sixth.root / "root"
    run("cp", "-a", third.root / "root/tickets", *shop.folder.glob("*.pem"), home)
    (home / "rclone.conf").write_text(REMOTE)
    lines = re.sub(r"(?<=10\.0\.0\.)\d", lambda old: "-453678"[int(old[0])], FROM_OFF_SITE)
    refusal = sixth.attempt(lines).stdout
    output = sixth.run(lines + re.search(r"( --cluster \w+) +# \S+/node-1-\d", refusal)[1])
    print(output)
    shop.take_keys(sixth)
    delivered = len(shop.ask())
    repair(sixth, shop, output)
    for order in shop.announced():
        assert call(sixth, 7, f"/orders/{order}")["status"] == "confirmed"
    order = shop.sell(30)
    # The new machines had no cursor, and still don't send the history again.
    since = [one["data"].get("order", {}).get("order_id") for one in shop.ask()[delivered:]]
    assert set(since) == {None, order}
    for machine in network.machines.values():
        machine.run("systemctl is-active holdfast-backup; systemctl is-active holdfast-offsite")


def test_a_site_is_restored_three_ways_and_its_old_machines_sell_nothing_to_the_shop(tmp_path):
    bucket, folder = tmp_path / "bucket", tmp_path / "shop"
    bucket.mkdir()
    with Network(tmp_path, 8) as network:
        network.install()
        serve = [require("rclone", "rclone"), "serve", "webdav", bucket, "--addr", "10.0.0.9:8080"]
        network.enter_context(running(*network.shop, *serve))
        first, _, third = (network.switch_on(number) for number in (1, 2, 3))
        first.run("install -m 640 /dev/stdin /etc/holdfast-backup/rclone.conf", REMOTE)
        first.run(WRITE + INSTALL)
        third.run(f"cp -a /var/lib/holdfast-site tickets\n{MAIL}\nrm -r tickets")
        shutil.copytree(first.root / "root", folder)
        process = network.enter_context(running_on_shops_server(network, "single_sales.py", folder))
        shop = Shop(process, folder)

        undo_a_mistake(first, shop)
        restore_from_survivor(network, shop)
        let_old_machines_come_back(network, shop)
        restore_from_off_site(network, shop, bucket)
