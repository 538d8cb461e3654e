"""Helpers that follow GoLive.md on a network of Debians, and sell from the shop's server."""

import contextlib
import json
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

from cluster import ROOT, wait_until
from commands import run, running
from debian_machine import PARTS, boot, find_package, install_packages, make_debian

GUIDE = (ROOT / "Sources/Documentation/Operations/GoLive.md").read_text()
APT, WRITE, INSTALL, CHECK, FOLLOW_FROM_AFAR = re.findall(r"(?s)```sh\n(.*?)```", GUIDE)
ALL_IS_WELL = re.search(r"(?s)```text\n(.*?)```", GUIDE)[1]
PURCHASE_SECONDS_MAX = 6
AUTHORITIES = "etc/ssl/certs/ca-certificates.crt"
# What the page expects you to have: a certificate that everybody trusts, and SSH.
PREPARE = f"""apt install --no-install-recommends openssh-server openssh-client openssl
ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
cp .ssh/id_ed25519.pub .ssh/authorized_keys
echo "10.0.0.* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >.ssh/known_hosts
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=own \
    -days 90 -addext subjectAltName=DNS:tickets.example.org,DNS:shop.example.org \
    -out certificate.pem -keyout key.pem
cat certificate.pem >>/{AUTHORITIES}"""


class Network(contextlib.ExitStack):
    """A switch, with the shop's server at 10.0.0.9 and machine K at 10.0.0.K."""

    def __init__(self, folder, count=4):
        super().__init__()
        self.roots = {number: folder / f"machine-{number}" for number in range(1, count + 1)}
        self.hosts, self.machines, self.power = folder / "hosts", {}, {}

    def install(self, package=None, others=""):
        """Types the page's commands for apt. Only the first machine has the certificate."""
        first, *copies = self.roots.values()
        first.mkdir()
        make_debian(first)
        shutil.copy(package or find_package(), first / "root")
        install_packages(first, f"{APT}mkdir -p -m 700 .ssh\n{PREPARE}\n{others}")
        for root in copies:
            run("cp", "-a", first, root)
            run("rm", root / "root/certificate.pem", root / "root/key.pem")
        self.set_domain(1, 2, 3)
        holder = self.enter_context(running("unshare", "--net", "--mount", "sleep", "infinity"))
        wait_until(lambda: Path(f"/proc/{holder.pid}/comm").read_text() == "sleep\n")
        # The words before a program that is to run on the shop's server.
        self.shop = ["nsenter", "--target", holder.pid, "--net", "--mount"]
        run(*self.shop, "mount", "--bind", self.hosts, "/etc/hosts")
        run(*self.shop, "mount", "--bind", first / AUTHORITIES, f"/{AUTHORITIES}")
        self.configure("link add switch up type bridge", "address add 10.0.0.9/24 dev switch")

    def configure(self, *lines):
        run(*self.shop, "ip", "-batch", "-", input="\n".join(lines))

    def set_domain(self, *numbers):
        text = "127.0.0.1 localhost\n10.0.0.9 shop.example.org\n"
        text += "".join(f"10.0.0.{number} tickets.example.org\n" for number in numbers)
        for file in [self.hosts, *(root / "etc/hosts" for root in self.roots.values())]:
            # The shop may read the file at any time, and the text keeps its length.
            file.touch()
            with file.open("r+") as hosts:
                hosts.write(text)

    def switch_on(self, number):
        self.power[number] = self.enter_context(contextlib.ExitStack())
        machine = self.machines[number] = self.power[number].enter_context(boot(self.roots[number]))
        address = f"02:00:00:00:00:0{number}"
        self.configure(
            f"link add port-{number} type veth "
            f"peer name eth0 address {address} netns {machine.first_process}",
            f"link set port-{number} master switch up",
            # As behind a router, nothing tells the shop that a machine is gone.
            f"neighbour replace 10.0.0.{number} lladdr {address} dev switch nud permanent",
        )
        lines = f"address add 10.0.0.{number}/24 dev eth0\nlink set eth0 up"
        run(*machine.network, "ip", "-batch", "-", input=lines)
        enabled = "ls /etc/systemd/system/multi-user.target.wants"
        machine.run(f"systemctl start $({enabled} | grep -E '^(ssh|nginx|holdfast)')")
        return machine

    def cut_power(self, number):
        """The cable goes first, so that the kernel can't close the machine's connections."""
        self.configure(f"link delete port-{number}")
        self.power.pop(number).close()
        del self.machines[number]


class Shop:
    def __init__(self, process):
        self.process, self.purchases = process, 0

    def ask(self, line=""):
        print(line, file=self.process.stdin, flush=True)
        facts = json.loads(self.process.stdout.readline())
        assert facts["failures"] == []
        return facts

    def await_sales_and_webhooks(self, occasion):
        """Waits for the webhooks of 50 more purchases. Returns the slowest since the last call."""
        count, start = len(self.ask()["sold"]) + 50, time.monotonic()

        def find_all_announced():
            time.sleep(1)
            facts = self.ask()
            sold = facts["sold"][:count]
            return len(sold) == count and set(sold) <= set(facts["announced"]) and facts

        seconds = wait_until(find_all_announced, f"webhooks {occasion}")["seconds"]
        seconds, self.purchases = seconds[self.purchases :], len(seconds)
        print(
            f"{occasion}: {len(seconds)} purchases, the slowest in {max(seconds):.1f} s. "
            f"The webhooks had caught up after {time.monotonic() - start:.0f} s"
        )
        return max(seconds)


def running_on_shops_server(network, script, folder):
    paths = [ROOT / "Tests/EndToEnd/support", ROOT / "Sources/Clients/python"]
    command = [*network.shop, "env", "-i", f"PYTHONPATH={':'.join(map(str, paths))}"]
    command += [sys.executable, PARTS / script, folder]
    return running(*command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


@contextlib.contextmanager
def open_shop(network):
    with running_on_shops_server(network, "shop_server.py", network.roots[1] / "root") as process:
        assert json.loads(process.stdout.readline()) == {"code": "no_provider", "hold": "held"}
        yield Shop(process)


def check(machine):
    assert re.sub(r"node \d leads", "node 1 leads", machine.run(CHECK)) == ALL_IS_WELL
