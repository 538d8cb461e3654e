"""Runs `holdfast-install` on three machines under systemd, while something is wrong.

The site begins as the guide of version 0.4 set it up. Each test leaves it working for the
next, and the last one destroys it."""

import os
import pty
import re
import subprocess
import time
from collections.abc import Iterator

import pytest
from cluster import wait_until
from commands import attempt, running
from debian_machine import Machine
from site_restores import call
from three_machines import INSTALL, WRITE, Network

pytestmark = [pytest.mark.slow, pytest.mark.timeout(2400)]

AS_IN_0_4 = """sed -i 's/ --standby//' tickets/webhooks/holdfast-webhooks/settings
    for K in 1 2 3; do
        scp tickets/node-$K/holdfast/* root@10.0.0.$K:/etc/holdfast/
        ssh root@10.0.0.$K 'systemctl enable --now holdfast &&
            runuser -u holdfast -- holdfast init --new-cluster --config /etc/holdfast/node.json'
    done
    for K in 1 2 3; do
        scp -r tickets/edge certificate.pem key.pem root@10.0.0.$K:/etc/nginx/
        ssh root@10.0.0.$K 'cd /etc/nginx &&
            holdfast-install edge --certificate certificate.pem --certificate-key key.pem'
    done
    cp tickets/webhooks/holdfast-webhooks/* /etc/holdfast-webhooks/
    systemctl enable --now holdfast-webhooks
    scp tickets/backup/holdfast-backup/* root@10.0.0.3:/etc/holdfast-backup/
    ssh root@10.0.0.3 systemctl enable --now holdfast-backup"""
ADD_USER = """apt install sudo
    useradd --create-home --password '*' ada
    echo 'ada ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ada
    cp -r .ssh /home/ada/ && chown -R ada: /home/ada"""
RENEW = """openssl req -x509 -key key.pem -subj /CN=renewed -out certificate.pem \
    -addext subjectAltName=DNS:tickets.example.org"""
ADD_PAYMENTS = """holdfast new-cluster --dir cards --payments stripe --publishable-key pk_test_1 \
        --node 10.0.0.1 --node 10.0.0.2 --node 10.0.0.3
    cp -r cards/node-2/holdfast-payments tickets-2/node-2/ && rm -r cards
    cd tickets-2/node-2/holdfast-payments && echo sk_test_1 >key && echo whsec_1 >provider-secret"""
STATE = """find /etc/holdfast* /etc/nginx /var/lib/holdfast-site* -type f -exec sha256sum {} +
    systemctl show -P InvocationID holdfast holdfast-backup holdfast-webhooks"""
# After this time without a word from the installer, a machine drops its lock.
SILENCE_SECONDS_MAX = 60
SITE = "/etc/nginx/sites-available/holdfast"


@pytest.fixture(scope="module")
def network(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Network]:
    with Network(tmp_path_factory.mktemp("site"), 3) as network:
        network.install(others=ADD_USER)
        first, *_ = [network.switch_on(number) for number in (1, 2, 3)]
        first.run(WRITE + AS_IN_0_4)
        yield network


@pytest.fixture
def first(network: Network) -> Machine:
    return network.machines[1]


def state(network: Network) -> list[str]:
    folder = network.machines[1].run("find tickets* -type f -exec sha256sum {} +")
    return [folder, *(machine.run(STATE) for machine in network.machines.values())]


def refused(machine: Machine, command: str) -> str:
    done = machine.attempt(command)
    assert done.returncode == 1, done.stdout
    return done.stdout


def status_with(machine: Machine, key_file: str, number: int) -> str:
    call = f'curl -so /dev/null -w %{{http_code}} -H "Authorization: Bearer $(cat {key_file})"'
    return machine.run(f"{call} 10.0.0.{number}:8101/changes")


def test_a_site_of_version_0_4_gets_every_program_on_every_machine(
    network: Network, first: Machine
) -> None:
    done = first.attempt("holdfast-install tickets")
    # The other tests need the copies, even if the folder had to be converted by hand.
    first.run("""grep -q -e --standby /etc/holdfast-webhooks/settings || {
        sed -i 's/ --key-file/ --standby&/' {/etc,tickets/webhooks}/holdfast-webhooks/settings
        holdfast-install tickets; }""")
    assert done.returncode == 0, done.stdout
    for machine in network.machines.values():
        machine.run("systemctl is-active holdfast-backup; systemctl is-active holdfast-webhooks")
        machine.run("grep -e --standby /var/lib/holdfast-site/webhooks/*/settings")


def test_a_dry_run_prints_each_machines_changes_and_makes_none(
    network: Network, first: Machine
) -> None:
    assert "nothing to change" in first.run("holdfast-install tickets --dry-run")
    first.run("cp -a tickets tickets-2; holdfast new-key backup --dir tickets-2")
    before = state(network)
    plan = first.run("holdfast-install tickets-2 --dry-run")
    assert "10.0.0.2: write /etc/holdfast-backup/key\n" in plan
    assert "10.0.0.3: restart holdfast\n" in plan
    assert state(network) == before


@pytest.mark.parametrize(
    ("file", "slip", "reason"),
    [
        ("node-3/holdfast/node.json", "s/open_sales/open_sails/", "open_sails is false"),
        ("node-3/holdfast/node.json", "/http_listen/s/10.0.0.3/10.0.0.7/", "would not start"),
        ("backup/holdfast-backup/settings", "s/keep-days/keep-dys/", "mean --keep-days"),
        (f"edge{SITE}", "s/server_name/server_nam/", "nginx rejects"),
    ],
)
def test_a_slip_in_the_folder_reaches_no_machine(
    network: Network, first: Machine, file: str, slip: str, reason: str
) -> None:
    first.run(f"rm -rf tickets-2; cp -a tickets tickets-2; sed -i '{slip}' tickets-2/{file}")
    before = state(network)
    output = first.attempt("holdfast-install tickets-2").stdout
    after = state(network)
    first.run(f"cp tickets/{file} tickets-2/{file}; cp -aT tickets-2 tickets")
    first.run("holdfast-install tickets")
    assert after == before
    assert reason in output


@pytest.mark.parametrize(
    ("slip", "reason"), [("s/--node /--nod /", "mean --node"), ("s/_test_/_live_/", "same mode")]
)
def test_a_slip_in_the_payment_programs_settings_is_found_beforehand(
    network: Network, first: Machine, slip: str, reason: str
) -> None:
    dry_run = "holdfast-install tickets-2 --dry-run"
    first.run(f"rm -rf tickets-2; cp -a tickets tickets-2; {ADD_PAYMENTS}")
    before = state(network)
    assert "10.0.0.2: start holdfast-payments" in first.run(dry_run)
    assert state(network) == before
    first.run(f"sed -i '{slip}' tickets-2/node-2/holdfast-payments/settings")
    assert reason in refused(first, dry_run)


def test_a_node_that_cannot_read_its_own_file_is_not_restarted(
    network: Network, first: Machine
) -> None:
    secret = "/etc/holdfast/cluster-secret"
    first.run(f"touch {secret}; chmod 600 {secret}")
    before = state(network)
    output = refused(first, "holdfast-install tickets")
    after = state(network)
    first.run(f"chmod 640 {secret}; holdfast-install tickets")
    assert after == before
    assert "would not start" in output and secret in output


def test_a_secret_may_be_in_a_subfolder_that_only_its_machine_has(first: Machine) -> None:
    first.run("""rm -rf tickets-2; cp -a tickets tickets-2
        install -D -m 640 -g holdfast /etc/holdfast/cluster-secret /etc/holdfast/vault/secret
        sed -i 's|"cluster-secret"|"/etc/holdfast/vault/secret"|' tickets-2/node-1/*/node.json""")
    done = first.attempt("holdfast-install tickets-2 --dry-run")
    first.run("rm -r /etc/holdfast/vault")
    assert done.returncode == 0 and "10.0.0.1: restart holdfast\n" in done.stdout, done.stdout


def test_a_long_name_is_accepted_by_an_nginx_that_has_its_default_limits(
    network: Network, first: Machine
) -> None:
    name, second = f"{'long' * 15}.example.org", network.machines[2]
    second.run(r"sed -i '/^\sserver_names_hash_bucket_size/d' /etc/nginx/nginx.conf")
    first.run(f"""rm -rf tickets-2; cp -a tickets tickets-2
        sed -i 's/server_name /&{name} /' tickets-2/edge{SITE}-redirect""")
    before = state(network)
    first.run("holdfast-install tickets-2 --dry-run")
    assert state(network) == before


def test_a_restore_needs_room_on_the_volume_of_the_data(network: Network, first: Machine) -> None:
    network.machines[3].run("mount -t tmpfs -o size=64k full /var/lib/holdfast")
    done = first.attempt("holdfast-install tickets --restore /var/lib/holdfast-backup --dry-run")
    network.machines[3].run("umount /var/lib/holdfast")
    assert done.returncode == 1 and "/var/lib/holdfast is full" in done.stdout, done.stdout


def test_an_edit_of_an_nginx_site_reaches_the_folder_and_all_edges(
    network: Network, first: Machine
) -> None:
    network.machines[2].run(rf"sed -i 's/^    default 0;/&\n    10.0.0.77 1;/' {SITE}")
    output = first.run("holdfast-install tickets")
    for machine in network.machines.values():
        machine.run(f"grep 10.0.0.77 {SITE}; grep reuseport {SITE}")
    assert f"edited in {SITE} on 10.0.0.2" in output
    assert "reuseport" not in first.run(f"cat tickets/edge{SITE}")


def test_an_edge_that_is_installed_alone_keeps_its_edited_site(network: Network) -> None:
    third = network.machines[3]
    output = third.run(f"echo '# mine' >>{SITE}; holdfast-install /var/lib/holdfast-site/edge")
    assert f"{SITE}.former" in output
    third.run(f"grep '# mine' {SITE}.former")


def test_a_user_with_sudo_installs_over_one_connection_for_each_machine(
    network: Network, first: Machine
) -> None:
    def logins() -> list[str]:
        log = network.machines[2].run("journalctl --sync; journalctl -u ssh")
        return re.findall(r"Accepted publickey for (\w+)", log)

    # These machines never finish booting, so they would admit only root.
    for machine in network.machines.values():
        machine.run("rm -f /run/nologin")
    before = logins()
    first.run("holdfast new-key backup --dir tickets; mv tickets /home/ada; chown -R ada /home/ada")
    done = first.attempt("cd /home/ada; runuser -u ada -- holdfast-install tickets --user ada")
    first.run("mv /home/ada/tickets .; chown -R root tickets")
    assert done.returncode == 0 and "All machines match" in done.stdout, done.stdout
    assert logins() == [*before, "ada"]


def test_a_second_installer_is_refused_and_a_killed_one_leaves_no_lock(
    network: Network, first: Machine
) -> None:
    second = network.machines[2]
    first.run("holdfast new-key seller --dir tickets")
    second.run("cp -a /var/lib/holdfast-site tickets; holdfast new-key shop --dir tickets")
    command = [*first.shell, "bash", "-c", "cd; exec holdfast-install tickets"]
    with running(*command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as one:
        assert any("Restarting" in line for line in one.stdout)
        output = second.attempt("holdfast-install tickets").stdout
    second.run("rm -r tickets")
    # A step that has begun keeps the lock until it ends.
    wait_until(lambda: first.attempt("holdfast-install tickets").returncode == 0, "the next run")
    assert "another holdfast-install is working" in output
    assert [status_with(first, "tickets/seller-key", node) for node in (1, 2, 3)] == ["200"] * 3


def test_a_machine_that_is_down_is_left_out_of_a_renewal_and_caught_up(
    network: Network, first: Machine
) -> None:
    served = "openssl x509 -noout -subject -in /etc/nginx/holdfast-certificate.pem"
    renew_key = "holdfast new-key seller --dir tickets"
    without = "holdfast-install tickets --without 10.0.0.3"
    network.cut_power(3)
    try:
        assert "add --without 10.0.0.3" in refused(first, f"{RENEW}; {INSTALL}")
        first.run(f"{INSTALL.strip()} --without 10.0.0.3")
        assert "renewed" in network.machines[2].run(served)
        first.run(f"cp tickets/seller-key leaked; {renew_key}; {renew_key} --revoke-old")
        assert "Confirm with --yes" in refused(first, without)
        first.run(f"{without} --yes")
        assert status_with(first, "leaked", 2) == "401"
    finally:
        third = network.switch_on(3)
    wait_until(lambda: "keys_outdated" in str(call(first, 1, "/health")), "the alarm")
    assert status_with(first, "leaked", 3) == "401"
    assert status_with(first, "tickets/seller-key", 3) == "503"
    first.run("holdfast-install tickets")
    assert "renewed" in third.run(served)
    assert status_with(first, "leaked", 3) == "401"


def test_a_full_machine_stops_the_installation_before_any_change(
    network: Network, first: Machine
) -> None:
    # The services keep the files that they have opened.
    network.machines[3].run("mount -t tmpfs -o size=64k full /var/lib")
    try:
        first.run("echo 'a note' >tickets/note")
        before = network.machines[2].run(STATE)
        output = refused(first, "holdfast-install tickets")
        assert network.machines[2].run(STATE) == before
        assert "is full" in output and "add --without 10.0.0.3" in output
        first.run("holdfast-install tickets --without 10.0.0.3")
    finally:
        network.machines[3].run("umount /var/lib")
    first.run("holdfast-install tickets")
    network.machines[3].run("cat /var/lib/holdfast-site/note")


def test_a_renewal_stops_at_a_full_temporary_folder_and_names_it(
    network: Network, first: Machine
) -> None:
    third = network.machines[3]
    third.run("mount -t tmpfs -o nr_inodes=1 full /tmp")
    before = state(network)
    output = first.attempt(f"{RENEW}; {INSTALL}").stdout
    alone = third.attempt("holdfast-install /var/lib/holdfast-site/edge").stdout
    third.run("umount /tmp")
    assert state(network) == before
    assert "the disk of /tmp is full" in output and "add --without 10.0.0.3" in output
    assert "the disk of /tmp is full" in alone


def test_a_restore_at_a_terminal_shows_what_is_lost_and_asks_before_it_stops(
    network: Network, first: Machine
) -> None:
    key = "--key-file tickets/admin-key --url http://10.0.0.1:8101"
    first.run("printf 'section,row,seat\\nS,A,1\\n' >hall.csv")
    venue = re.search(r"ven_\w+", first.run(f"holdfast venue add hall.csv --name Globe {key}"))[0]
    moment = first.run("date -u +%FT%T.%3NZ").strip()
    show = "--name Hamlet --starts 2099-01-16T19:30Z --currency EUR --price '*=45'"
    first.run(f"holdfast event add --venue {venue} {show} {key}")
    before = state(network)

    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"no\n")
    restore = f"cd; holdfast-install tickets --restore /var/lib/holdfast-backup --until {moment}"
    done = attempt(*first.shell, "bash", "-c", restore, stdin=terminal)
    os.close(keyboard)
    os.close(terminal)
    assert state(network) == before
    assert re.search(r"(?s)1 event.created.*Type yes.*Nothing was stopped", done.stdout)


def test_the_lock_outlasts_a_long_question_but_not_the_installers_machine(
    network: Network, first: Machine
) -> None:
    other = "holdfast-install tickets --dry-run --without 10.0.0.3"
    third = network.machines[3]
    third.run("cp -a /var/lib/holdfast-site tickets")
    keyboard, terminal = pty.openpty()
    restore = "cd; holdfast-install tickets --restore /var/lib/holdfast-backup"
    command = [*third.shell, "bash", "-c", restore]
    with running(*command, stdin=terminal, stdout=subprocess.PIPE, text=True) as waiting:
        assert any("start holdfast" in line for line in waiting.stdout)
        time.sleep(SILENCE_SECONDS_MAX + 10)
        assert "another holdfast-install is working" in refused(first, other)
        network.cut_power(3)
    os.close(keyboard)
    os.close(terminal)
    time.sleep(SILENCE_SECONDS_MAX)
    wait_until(lambda: first.attempt(other).returncode == 0, "the lock's end")


def test_a_restore_leaves_a_dead_member_out_whose_machine_then_rejoins_empty(
    network: Network, first: Machine
) -> None:
    if 3 in network.machines:
        network.cut_power(3)
    first.run("cp tickets/seller-key former-key")
    restore = "holdfast-install tickets --restore /var/lib/holdfast-backup --open --yes"
    assert "add --without 10.0.0.3" in refused(first, restore)
    assert "10.0.0.3 is no member" in first.run(f"{restore} --without 10.0.0.3")
    assert status_with(first, "former-key", 2) == "401"

    third = network.switch_on(3)
    assert "nothing to change" in first.run("holdfast-install tickets")
    header = '-H "Authorization: Bearer $(cat tickets/seller-key)"'
    edge = "-k --resolve tickets.example.org:443:10.0.0.2 https://tickets.example.org"
    first.run(f"for _ in {{1..9}}; do curl -fsS {header} {edge}/changes; done")

    third.run("""systemctl disable --now holdfast holdfast-{backup,webhooks}
        rm -rf /etc/holdfast*/* /var/lib/holdfast{,-backup,-webhooks}/* /var/lib/holdfast-site*
        rm /etc/nginx/sites-*/holdfast*""")
    first.run("""holdfast new-node 10.0.0.3 --like /etc/holdfast/node.json --id 4 --dir tickets
        holdfast-install tickets --new-node 4
        holdfast cluster add http://10.0.0.3:8101 --url http://10.0.0.1:8101 \
            --key-file tickets/admin-key --dir tickets
        holdfast-install tickets""")
    assert status_with(first, "tickets/seller-key", 3) == "200"


def test_two_empty_machines_are_named_with_the_advice_to_restore(
    network: Network, first: Machine
) -> None:
    for number in (2, 3):
        network.machines[number].run("systemctl stop holdfast; rm -rf /var/lib/holdfast/*")
    output = refused(first, "holdfast-install tickets")
    assert "missing on 10.0.0.2, 10.0.0.3" in output and "--restore SOURCE" in output
