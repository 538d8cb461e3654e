"""Types GoLive.md on three empty Debians, and sells as a shop with its own checkout.

HOLDFAST_PACKAGE names a package that is already built, or its folder. The machines and the shop's
server share a network that leads nowhere else."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from cluster import ROOT, wait_until
from commands import run, running
from debian_machine import PARTS, boot, install_packages, make_debian
from test_one_machine import find_package

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800)]

GUIDE = (ROOT / "Sources/Documentation/Operations/GoLive.md").read_text()
APT, *STEPS, CHECK = re.findall(r"(?s)```sh\n(.*?)```", GUIDE)
ALL_IS_WELL = re.search(r"(?s)```text\n(.*?)```", GUIDE)[1]
HOSTS = "127.0.0.1 localhost\n10.0.0.9 shop.example.org\n" + "".join(
    f"10.0.0.{number} tickets.example.org\n" for number in (1, 2, 3)
)
# What the page expects you to have: a certificate that everybody trusts, and SSH.
PREPARE = """apt install --no-install-recommends openssh-server openssh-client openssl
ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
cp .ssh/id_ed25519.pub .ssh/authorized_keys
echo "10.0.0.* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >.ssh/known_hosts
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=own \
    -addext subjectAltName=DNS:tickets.example.org,DNS:shop.example.org \
    -out certificate.pem -keyout key.pem
cat certificate.pem >>/etc/ssl/certs/ca-certificates.crt"""


@pytest.fixture
def machines(tmp_path):
    """After the page's commands for apt."""
    roots = [tmp_path / f"machine-{number}" for number in (1, 2, 3)]
    roots[0].mkdir()
    make_debian(roots[0])
    shutil.copy(find_package(), roots[0] / "root")
    install_packages(roots[0], f"{APT}mkdir -p -m 700 .ssh\n{PREPARE}")
    (roots[0] / "etc/hosts").write_text(HOSTS)
    for root in roots[1:]:
        run("cp", "-a", roots[0], root)
        run("rm", root / "root/certificate.pem", root / "root/key.pem")
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(boot(root)) for root in roots]


@pytest.fixture
def shop_network(machines):
    """Has the switch, at 10.0.0.9. Returns the words before a program that is to run there."""
    with running("unshare", "--net", "--mount", "sleep", "infinity") as holder:
        wait_until(lambda: Path(f"/proc/{holder.pid}/comm").read_text() == "sleep\n")
        enter = ["nsenter", "--target", holder.pid, "--net", "--mount"]
        run(*enter, "mount", "--bind", machines[0].root / "etc/hosts", "/etc/hosts")
        switch = ["link add switch up type bridge", "address add 10.0.0.9/24 dev switch"]
        for number, machine in enumerate(machines, 1):
            peer = f"peer name eth0 netns {machine.first_process}"
            switch += [f"link add port-{number} type veth {peer}"]
            switch += [f"link set port-{number} master switch up"]
        run(*enter, "ip", "-batch", "-", input="\n".join(switch))
        for number, machine in enumerate(machines, 1):
            lines = f"address add 10.0.0.{number}/24 dev eth0\nlink set eth0 up"
            run(*machine.network, "ip", "-batch", "-", input=lines)
            machine.run("systemctl start ssh nginx")
        yield enter


def kill_leader(machines):
    status = machines[0].run("holdfast cluster status --url http://10.0.0.1:8101")
    leader = machines[int(re.search(r"node (\d) leads", status)[1]) - 1]
    leader.run("systemctl kill --signal KILL holdfast")
    return leader


def test_three_machines_go_live_by_the_page_and_sell_while_the_leader_dies(machines, shop_network):
    first, home = machines[0], machines[0].root / "root"
    output = "".join(first.run(step) for step in STEPS)
    assert "payment" not in output
    assert "FAILED  webhooks" in first.attempt(CHECK).stdout, "the shop isn't running yet"

    paths = [ROOT / "Tests/EndToEnd/support", ROOT / "Sources/Clients/python"]
    environment = os.environ | {"PYTHONPATH": ":".join(map(str, paths))}
    environment["SSL_CERT_FILE"] = str(home / "certificate.pem")
    command = [*shop_network, sys.executable, PARTS / "shop_server.py", home]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with running(*command, env=environment, **pipes) as shop:
        assert json.loads(shop.stdout.readline()) == {"code": "no_provider", "hold": "held"}
        assert json.loads(shop.stdout.readline()) == {"selling": True}
        leader = kill_leader(machines)
        print(file=shop.stdin, flush=True)
        orders = json.loads(shop.stdout.readline())
        assert len(set(orders["sold"])) == 800
        assert orders["sold"] == orders["listed"] == orders["announced"]
        assert re.sub(r"node \d leads", "node 1 leads", first.run(CHECK)) == ALL_IS_WELL

    assert leader.run("systemctl show -P NRestarts holdfast") == "1\n"
    for machine in machines:
        assert '"status":429' not in machine.run("cat /var/log/nginx/holdfast.log")
        assert machine.attempt("systemctl is-active holdfast-payments").returncode
        assert "payment" not in machine.run("journalctl -u 'holdfast*' -p warning")
        assert not machine.run("find /etc/holdfast*/ /etc/nginx/key.pem -type f -perm -o=r")
    machines[2].run("holdfast verify /var/lib/holdfast-backup")
    # As after a renewal of the certificate.
    first.run(STEPS[2])
