"""Types GoLive.md on three empty Debians, and sells as a shop with its own checkout. Meanwhile each
machine loses power, and the runbook's lines replace a machine and a key.

HOLDFAST_PACKAGE names a package that is already built, or its folder. The machines and the shop's
server share a network that leads nowhere else."""

import json
import re
import shutil
import textwrap

import pytest
from cluster import ROOT, wait_until
from three_machines import CHECK, INSTALL, PURCHASE_SECONDS_MAX, WRITE, Network, check, open_shop

pytestmark = [pytest.mark.slow, pytest.mark.timeout(2400)]

RUNBOOK = (ROOT / "Sources/Documentation/Operations/Runbook/Maintenance.md").read_text()
CONFIG = "/etc/holdfast/node.json"
# A folder of each machine stands in for the bucket.
REMOTE = "/var/lib/holdfast-offsite/remote"


def recipes(heading, **words):
    section = re.search(rf"(?s)## {heading}\n(.*?)\n## ", RUNBOOK)[1]
    section = re.sub(rf"\b({'|'.join(words)})\b", lambda found: str(words[found[0]]), section)
    return [textwrap.dedent(block) for block in re.findall(r"(?s)```sh\n(.*?) *```", section)]


@pytest.fixture
def network(tmp_path):
    with Network(tmp_path) as network:
        network.install()
        yield network


def cut_power_in_turn(network, shop):
    """Each machine leads when it dies, which is the worst case. Returns the slowest purchase."""
    slowest = []
    for number in (1, 2, 3):
        transfer = f"holdfast cluster transfer {number} --url http://10.0.0.{number}:8101"
        transfer += " --key-file /var/lib/holdfast-site/admin-key"
        wait_until(lambda: network.machines[number].attempt(transfer).returncode == 0)  # noqa: B023
        network.cut_power(number)
        slowest.append(shop.await_sales_and_webhooks(f"without machine {number}"))
        network.switch_on(number).run(
            f"curl -fsS --retry 60 --retry-delay 1 --retry-all-errors 10.0.0.{number}:8101/readyz"
        )
        slowest.append(shop.await_sales_and_webhooks(f"with machine {number} again"))
    return max(slowest)


def replace_first_machine(network):
    """The machine is lost with `tickets` and the certificate. Edits in /etc must outlive that."""
    second = network.machines[2]
    for machine in network.machines.values():
        machine.run(f"""sed -i 's/^}}$/    "history_days": 900,\\n}}/' {CONFIG}""")
    remote = f"[offsite]\\ntype = alias\\nremote = {REMOTE}\\n"
    second.run(f"umask 027; printf '{remote}' >/etc/holdfast-backup/rclone.conf")
    network.cut_power(1)
    new = network.switch_on(4)
    words = {"OLD_ID": 1, "NEW_ID": 4, "NEW": "10.0.0.4", "NODE": "10.0.0.2"}
    output = second.run(recipes("Add, remove, replace a member", **words)[0])
    assert "node 4 now votes" in output and "All machines match tickets" in output
    network.set_domain(4, 2, 3)
    for number, machine in network.machines.items():
        assert "history_days" in machine.run(f"cat {CONFIG}")
        machine.run(f"cmp {CONFIG} /var/lib/holdfast-site/node-{number}/holdfast/node.json")
        machine.run("systemctl is-active holdfast-offsite")
        assert not machine.attempt("grep -rlFw 10.0.0.1 /etc/holdfast* /etc/nginx").stdout
    copy = f"ls {REMOTE}/machines/node-4/now"
    wait_until(lambda: new.attempt(copy).returncode == 0, "the new machine's copy off site")


def replace_key_of_webhooks(machine):
    old = machine.run("cat /etc/holdfast-webhooks/key").strip()
    call = f"curl -so /dev/null -w %{{http_code}} -H 'Authorization: Bearer {old}' "
    call += "10.0.0.3:8101/changes"
    machine.run("cp -a tickets outdated")
    renew, revoke, _ = recipes("Change the keys", NAME="webhooks")
    for lines, status in [(renew, "200"), (revoke, "401")]:
        machine.run(lines)
        assert machine.run(call) == status
    refused = machine.attempt("holdfast-install outdated")
    assert refused.returncode == 1 and "has a newer folder" in refused.stdout
    assert "has a newer folder" in machine.attempt("holdfast-install outdated --new-node 4").stdout
    assert machine.run(call) == "401"


def try_conflicting_edits(machine):
    in_folder = "tickets/node-2/holdfast/node.json"
    machine.run(f"sed -i 's/: 900,/: 901,/' {CONFIG}; sed -i 's/: 900,/: 902,/' {in_folder}")
    refused = machine.attempt("holdfast-install tickets")
    assert refused.returncode == 1 and "can't be merged" in refused.stdout
    machine.run(f"grep ': 901,' {CONFIG}; sed -i 's/: 90[12],/: 900,/' {CONFIG} {in_folder}")


def try_slips_that_would_spread(machine):
    secret = "/etc/holdfast-webhooks/secret"
    machine.run(f"cp {secret} secret; : >{secret}")
    assert "is empty" in machine.attempt("holdfast-install tickets").stdout
    machine.run(f"cat secret >{secret}; cmp secret tickets/hook-secret")
    machine.run("cp -a tickets uneven; holdfast new-key seller --dir uneven")
    machine.run("cp tickets/node-4/holdfast/node.json uneven/node-4/holdfast/")
    assert "different api_keys" in machine.attempt("holdfast-install uneven").stdout


def renew_certificate(network):
    second, home = network.machines[2], network.roots[2] / "root"
    shutil.copy(network.roots[1] / "root/certificate.pem", home)
    second.run("openssl genpkey -algorithm ed25519 -out key.pem")
    assert "keeps its former certificate" in second.attempt(INSTALL).stdout
    second.run("nginx -t")
    shutil.copy(network.roots[1] / "root/key.pem", home)
    assert second.run(INSTALL).count("The edge on this machine answers") == 3
    assert "Restarting" not in second.run("holdfast-install tickets")


def test_a_shop_sells_while_each_machine_loses_power_and_one_is_replaced(network):
    first, *_ = [network.switch_on(number) for number in (1, 2, 3)]
    assert "payment" not in first.run(WRITE + INSTALL)
    assert "FAILED  webhooks" in first.attempt(CHECK).stdout, "the shop isn't running yet"

    with open_shop(network) as shop:
        shop.await_sales_and_webhooks("at the start")
        check(first)
        slowest = cut_power_in_turn(network, shop)
        replace_first_machine(network)
        second = network.machines[2]
        slowest = max(slowest, shop.await_sales_and_webhooks("during the replacement"))
        check(second)
        replace_key_of_webhooks(second)
        try_conflicting_edits(second)
        try_slips_that_would_spread(second)
        renew_certificate(network)
        shop.await_sales_and_webhooks("during the new key and certificate")
        facts = shop.ask("close")
        assert sorted(facts["sold"]) == facts["listed"]
        wait_until(lambda: shop.ask()["announced"] == facts["listed"], "a webhook for each order")
        check(second)

    status = json.loads(second.run("curl -fsS 10.0.0.2:8101/cluster/status"))
    for machine in network.machines.values():

        def backed_up_index(machine=machine):
            report = machine.attempt("holdfast verify --json /var/lib/holdfast-backup").stdout
            return max(map(int, re.findall(r'"last_index":(\d+)', report)), default=0)

        wait_until(lambda: backed_up_index() >= status["commit_index"], "each machine's backup")
        assert '"status":429' not in machine.run("cat /var/log/nginx/holdfast.log")
        assert machine.attempt("systemctl is-active holdfast-payments").returncode
        # A report that a power cut has interrupted is logged with its route, /payments/{id}.
        warnings = machine.run("journalctl -u 'holdfast*' -p warning")
        assert not re.search(r"(?<!/)payment", warnings)
        secrets = "/etc/holdfast*/ /etc/nginx/holdfast-*/key.pem"
        assert not machine.run(f"find {secrets} -type f -perm -o=r")
        assert machine.run("stat -c %U:%a /var/lib/holdfast-site") == "root:700\n"
    assert slowest <= PURCHASE_SECONDS_MAX
