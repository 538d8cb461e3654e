"""A shop's bad week under systemd, with the manual's own lines."""

import re
import shutil

import pytest
from cluster import ROOT, wait_until
from commands import run
from one_machine import (
    APT,
    BLOCKS,
    GUIDE,
    INSTALL,
    MAIL_PASSWORD,
    OWN_CERTIFICATE,
    WITH_STAND_IN,
    call,
    pay_by_card,
    put_on_sale,
    status,
    switched_on,
)

pytestmark = [pytest.mark.slow, pytest.mark.timeout(3600)]

RUNBOOK = ROOT / "Sources/Documentation/Operations/Runbook"
CARRY_OFF, _, BRING_BACK = re.findall(
    r"(?s)sh\n((?:sudo install|rclone) .*?)```", (RUNBOOK / "Backups.md").read_text()
)
RESTORE_NODE = re.search(r"(?s)(systemctl stop .*?)```", (RUNBOOK / "Restore.md").read_text())[1]
RESTORE, UNDO_MISTAKE, REPAIR = (block.strip() for block in BLOCKS[1:4])
REMOTE_FOLDER = "var/lib/holdfast-offsite/remote"
REMOTE = f"rclone config create offsite crypt remote=/{REMOTE_FOLDER} password=secret"
CARRY_OFF = CARRY_OFF.replace("sudo ", "") + re.search(r"`(tar .*?)`", GUIDE)[1]


class Shop:
    def __init__(self, folder):
        self.folder, self.machine, self.event, self.orders = folder, None, "", []

    def sell(self):
        self.orders.append(pay_by_card(self.machine, self.event, len(self.orders) + 1))

    def await_mail(self):
        """Every buyer has one message, and nobody else has any."""

        def recipients():
            texts = [file.read_text() for file in self.folder.glob("*/root/*.eml")]
            return sorted(re.search(r"(?m)^To: .*?(\w+)@", text)[1] for text in texts)

        buyers = [f"buyer{number + 1}" for number in range(len(self.orders))]
        wait_until(lambda: recipients() == buyers, f"mail to {buyers}")

    def await_problems(self, *codes):
        def listed():
            problems = call(self.machine, "/health", as_admin=True, options="").get("problems")
            return problems is not None and {one["code"] for one in problems} == set(codes)

        wait_until(listed, f"the problems {codes}")
        assert status(self.machine, "/health") == (503 if codes else 200)

    def repair(self):
        """Nobody has paid since the backup."""
        assert "not_ready" in str(call(self.machine, "/payment-form", options=""))
        export = "echo reference,amount,currency,refund_of >payments.csv"
        assert "is on sale again" in self.machine.run(f"{export}\n{REPAIR}")

    def has(self):
        return [status(self.machine, f"/orders/{order}") == 200 for order in self.orders]


def install_with_wrong_secrets(shop, machine):
    typed = "sk_live_wrong\nwhsec_1\nwrong\nsk_live_1\n"
    failed = machine.attempt(f"{WITH_STAND_IN}\n{INSTALL} {OWN_CERTIFICATE}", typed)
    assert failed.returncode == 1 and "is open" not in failed.stdout
    assert "refuses the API key" in failed.stdout and "authentication failed" in failed.stdout
    assert "is open" in machine.run(INSTALL, f"{MAIL_PASSWORD}\n")
    assert "EHLO tickets.example.org" in machine.run("msmtp --serverinfo --debug")
    machine.run("grep holdfast-mail/msmtprc /etc/apparmor.d/local/usr.bin.msmtp")
    shop.event = put_on_sale(lambda *words: call(machine, *words, as_admin=True))
    call(machine, "/shop", {"name": "Globe"}, as_admin=True, options="-f -X PUT")


def break_each_program(shop, machine):
    machine.run("sed -i s/^/x/ /etc/holdfast-mail/password")
    shop.sell()
    shop.await_problems("mail_failing")
    assert "authentication failed" in machine.run("journalctl -u holdfast-mail -p err")
    assert "needs you" in machine.run(INSTALL)
    machine.run("sed -i s/^x// /etc/holdfast-mail/password")
    shop.await_mail()
    shop.await_problems()
    for key, codes in [("sk_live_revoked", ["payments_failing"]), ("sk_live_1", [])]:
        machine.run(f"echo {key} >/etc/holdfast-payments/key; systemctl restart holdfast-payments")
        shop.await_problems(*codes)
    for verb, codes in [("stop", ["backup_stale"]), ("start", [])]:
        machine.run(f"systemctl {verb} holdfast-backup")
        shop.await_problems(*codes)


def restore_too_early_and_undo_it(shop, machine):
    def until(time):
        return re.sub(r"\S+$", time.strip(), UNDO_MISTAKE) + " --yes"

    # The restore hangs on this source, until it is interrupted.
    stuck = machine.attempt(f"mkfifo stuck; timeout -s INT 20 {INSTALL} --restore stuck --yes")
    assert "as it was" in stuck.stdout
    assert machine.attempt(until("last-week")).returncode == 1
    shop.await_problems()
    moment = machine.run("date -u +%FT%T.%3NZ")
    shop.sell()
    shop.await_mail()
    output = machine.run(until(moment))
    assert "1 order.confirmed" in output
    assert shop.orders[-1] in output and shop.has()[-2:] == [True, False]
    machine.run(re.search(r"To undo this, run: (.*)", output)[1] + " --yes")
    shop.repair()
    assert all(shop.has())


def repeat_the_runbooks_step(machine):
    identity = machine.run("cat /var/lib/holdfast/identity")
    machine.run("systemctl stop holdfast-backup; cp -a backup source")
    machine.run(2 * RESTORE_NODE.replace("NEW_ID", "5" * 32))
    assert identity in machine.run("cat /var/lib/holdfast.old-*/identity")
    assert "backup doesn't catch up" in machine.run(INSTALL)


def test_a_shop_says_what_breaks_and_survives_its_machine(debian, tmp_path):  # noqa: F811
    shop, old, new = Shop(tmp_path), tmp_path / "old", tmp_path / "new"
    for root in (old, new):
        run("cp", "-a", debian, root)
    with switched_on(old) as shop.machine:
        install_with_wrong_secrets(shop, shop.machine)
        shop.sell()
        shop.await_mail()
    with switched_on(old) as shop.machine:
        shop.machine.run("systemctl start multi-user.target")
        shop.await_problems()
        shop.sell()
        shop.await_mail()
        break_each_program(shop, shop.machine)
        # This buyer's mail is still waiting when the machine is lost.
        shop.machine.run("sed -i s/^/x/ /etc/holdfast-mail/password")
        shop.sell()
        shop.await_problems("mail_failing")
        wait_until(lambda: not list(old.glob("var/lib/holdfast-backup/*.part")), "a closed file")
        # The remote is in the only folder that the service may write.
        shop.machine.run(f"{REMOTE}; mkdir -p /{REMOTE_FOLDER}")
        shop.machine.run("chown -R holdfast-backup: /var/lib/holdfast-offsite")
        shop.machine.run(CARRY_OFF)
        copied = "rclone check /var/lib/holdfast-backup offsite:now --include '*.{log,tar}'"
        wait_until(lambda: shop.machine.attempt(copied).returncode == 0, "the copy off site")
        shop.await_problems("mail_failing")

    run("cp", "-a", old / "root/shop", new / "root")
    shutil.copytree(old / REMOTE_FOLDER, new / REMOTE_FOLDER)
    with switched_on(new) as shop.machine:
        secrets = f"sk_live_1\nwhsec_1\n{MAIL_PASSWORD}\n"
        assert "add --restore" in shop.machine.attempt(f"{INSTALL} {OWN_CERTIFICATE} --yes").stdout
        assert "is restored" in shop.machine.run(f"{REMOTE}\n{BRING_BACK}{RESTORE}", secrets)
        shop.repair()
        assert all(shop.has()) and call(shop.machine, "/shop")["name"] == "Globe"
        shop.sell()
        upgrade = APT[-1].replace("install", "install --reinstall").split(" nginx")[0]
        assert "is open" in shop.machine.run(f"{upgrade}; {INSTALL}")
        shop.sell()
        restore_too_early_and_undo_it(shop, shop.machine)
        shop.sell()
        shop.await_mail()
        shop.await_problems()
        repeat_the_runbooks_step(shop.machine)
