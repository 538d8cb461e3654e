"""A machine with a node and an edge, on a Debian with systemd: bad renewals, and a late network."""

import shutil
from collections.abc import Iterator

import pytest
from cluster import wait_until
from debian_machine import Machine, boot, find_package, install_packages, make_debian

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800)]

DOMAIN = "tickets.example.org"
HOSTS = f"127.0.0.1 localhost {DOMAIN}\n10.0.0.1 node.example.org\n"
ISSUE = f"""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes \
    -subj /CN={DOMAIN} -out certificate.pem -keyout key.pem"""
INSTALL = "holdfast-install tickets/edge --certificate certificate.pem --certificate-key key.pem"
SET_UP = f"""holdfast new-cluster --node node.example.org --payments own --domain {DOMAIN} \
        --dir tickets
    install -m 640 -g holdfast tickets/node-1/holdfast/* /etc/holdfast/
    sed -i 's/0.0.0.0/10.0.0.1/' /etc/holdfast/node.json
    systemctl start holdfast nginx
    runuser -u holdfast -- holdfast init --new-cluster --config /etc/holdfast/node.json
    {ISSUE}; cp certificate.pem trusted.pem; {INSTALL}"""
CALL = f"curl -fsS --cacert trusted.pem https://{DOMAIN}/groups"


def change_address(machine: Machine, verb: str) -> None:
    machine.run(f"ip address {verb} 10.0.0.1/32 dev lo")


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    root = tmp_path_factory.mktemp("debian")
    make_debian(root)
    shutil.copy(find_package(), root / "root")
    packages = "./holdfast_*.deb nginx-light faketime iproute2"
    install_packages(root, f"apt update; apt install --no-install-recommends {packages}")
    (root / "etc/hosts").write_text(HOSTS)
    with boot(root) as machine:
        change_address(machine, "add")
        machine.run(SET_UP)
        yield machine


@pytest.mark.parametrize(
    ("slip", "message"),
    [
        (f"faketime -f -31d {ISSUE}", "expired"),
        (f"{ISSUE}; cp trusted.pem certificate.pem", "isn't the key"),
        # An earlier version has made no spare copy, so the package's upgrade does.
        (f"rm /etc/nginx/*-spare.pem; dpkg -i holdfast_*.deb; faketime -f -31d {ISSUE}", "expired"),
        ("echo 'slip;' >>tickets/edge/etc/nginx/sites-available/holdfast", "nginx rejects"),
    ],
    ids=["expired", "wrong key", "after an upgrade", "wrong site"],
)
def test_an_edge_still_starts_after_a_refused_installation(
    machine: Machine, slip: str, message: str
) -> None:
    done = machine.attempt(f"{slip}; {INSTALL}")
    try:
        assert done.returncode == 1 and message in done.stdout, done.stdout
        machine.run(f"systemctl restart nginx; {CALL}")
    finally:
        machine.run(f"""sed -i /^slip/d tickets/edge/etc/nginx/sites-available/holdfast
            {ISSUE}; cp certificate.pem trusted.pem; {INSTALL}""")


def test_an_installed_edge_has_a_socket_for_each_worker(machine: Machine) -> None:
    sockets = machine.run("ss -Htln4 sport = :443").splitlines()
    assert len(sockets) == int(machine.run("getconf _NPROCESSORS_ONLN"))


def test_services_start_when_the_network_comes_late(machine: Machine) -> None:
    units = ["holdfast", "holdfast-payments", "nginx"]
    machine.run(f"""systemctl stop {" ".join(units)}; systemctl reset-failed
        echo '127.0.0.1 localhost {DOMAIN}' >/etc/hosts
        install -m 640 -g holdfast-payments tickets/admin-key /etc/holdfast-payments/secret
        echo 'ARGUMENTS="simulated --listen 10.0.0.1:10100 \
            --dir /var/lib/holdfast-payments \
            --node-secret-file /etc/holdfast-payments/secret"' \
            >/etc/holdfast-payments/settings""")
    change_address(machine, "delete")
    machine.attempt(f"systemctl start {' '.join(units)}")
    for unit in units:
        count = f"[ $(systemctl show -P NRestarts {unit}) -gt 11 ]"
        wait_until(lambda count=count: machine.attempt(count).returncode == 0, f"{unit}'s starts")
    change_address(machine, "add")
    (machine.root / "etc/hosts").write_text(HOSTS)
    calls = f"{CALL}; curl -fsS http://10.0.0.1:10100/healthz"
    wait_until(lambda: machine.attempt(calls).returncode == 0, "the services")
