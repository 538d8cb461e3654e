"""One name leads to three machines, and the first of them fails. The programs run in a mount
namespace with a hosts file of its own. The certificate is valid only for the name."""

import contextlib
import os
import socket
import sys
import threading
from pathlib import Path

import holdfast
import pytest
from cluster import wait_until
from commands import PROGRAMS, attempt, make_certificate, trusting
from ports import free_port
from remote import Client, Driver, expect
from silent_machine import Machine

NAME, ADDRESSES = "tickets.test", ["127.0.0.4", "127.0.0.5", "127.0.0.6"]
UNSHARE = ["unshare", "--mount", "--map-root-user"]
MOUNT = 'mount --bind "$0/hosts" /etc/hosts && exec "$@"'
HOLDING = ("hold", "evt_1", "k", {"user_id": "u", "seat_ids": ["A-1"]})
# A client that waits out the ten seconds of an attempt never gets to the second machine.
TIMEOUT = 10


def die(machine):
    machine.shutdown()
    for one in machine.sockets:
        with contextlib.suppress(OSError):
            socket.socket.shutdown(one, socket.SHUT_RDWR)


def lose_peers(machine):
    machine.before_answer = lambda path: (503, {"Retry-After": "1"})


FAULTS = {
    "dead": die, "silent": Machine.fall_silent, "cut": lose_peers,
    # Its kernel still accepts connections.
    "stuck": lambda machine: machine.is_up.clear()}


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    return tmp_path_factory.mktemp("names")


@pytest.fixture(scope="module")
def tls(home):
    return make_certificate(home, f"DNS:{NAME},DNS:a.{NAME}")


@pytest.fixture(scope="module")
def enclosed(home, tls):
    """The words before a command that make it know the name, and trust its certificate."""
    if attempt(*UNSHARE, "true").returncode:
        pytest.skip("a hosts file of its own needs a mount namespace")
    lines = [f"{one} {NAME} other.test\n" for one in ADDRESSES]
    (home / "hosts").write_text("".join([*lines, f"{ADDRESSES[0]} a.{NAME}\n"]))
    (home / "key").write_text("key")
    return [*UNSHARE, "sh", "-c", MOUNT, home, *trusting(home / "certificate.pem"),
            "RESOLV_MULTI=on", "no_proxy=*"]


@pytest.fixture
def machines(tls):
    port = free_port()
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(Machine(name, address, port, tls))
               for name, address in zip("ABC", ADDRESSES, strict=True)]


@pytest.fixture
def url(machines):
    return f"https://{NAME}:{machines[0].server_port}"


@pytest.fixture(scope="module")
def python(enclosed):
    driver = Driver([*enclosed, sys.executable, Path(__file__).with_name("driver.py")],
                    os.environ | {"PYTHONPATH": os.path.dirname(holdfast.__file__)})
    yield lambda url, timeout=TIMEOUT: Client(driver, [url], "key", timeout, is_time_still=False)
    driver.end()


@pytest.fixture
def command(enclosed, home, url):
    return lambda *words, url=url: attempt(
        *enclosed, PROGRAMS / "holdfast", *words, "--url", url, "--key-file", home / "key",
        timeout=TIMEOUT - 0.5)


@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("has_connection", [False, True], ids=["new", "kept"])
def test_python_leaves_a_failed_address_and_new_clients_avoid_it(
        python, machines, url, fault, has_connection):
    first = machines[0]
    if has_connection:
        expect(python(url).do(*HOLDING), node="A")
    FAULTS[fault](first)
    assert python(url).do(*HOLDING)["node"] != "A"
    calls = list(first.calls)
    assert python(url).do("call", "POST", "/keys", {})["json"]["node"] != "A"
    assert first.calls == calls


def test_python_verifies_the_certificate_by_the_name(python, machines, url):
    reply = python(url.replace(NAME, "other.test"), 1).attempt(*HOLDING)
    expect(reply, error="Unavailable")
    assert [one.calls for one in machines] == [[], [], []]


def test_python_follows_a_name_that_moves_and_outlasts_its_name_server(monkeypatch):
    def look_up(host, *arguments, **options):
        if host == NAME:
            is_answering.wait()
        return real(addresses[-1] if host == NAME else host, *arguments, **options)

    real, port, is_answering = socket.getaddrinfo, free_port(), threading.Event()
    addresses = ADDRESSES[:1]
    is_answering.set()
    monkeypatch.setattr(socket, "getaddrinfo", look_up)
    monkeypatch.setattr(holdfast, "ADDRESSES_FRESH_SECONDS", 0, raising=False)
    client = holdfast.Client([f"http://{NAME}:{port}"], timeout=5)
    with Machine("A", ADDRESSES[0], port), Machine("B", ADDRESSES[1], port):
        expect(client.order("ord_1"), node="A")
        is_answering.clear()
        addresses.append(ADDRESSES[1])
        try:
            expect(client.order("ord_1"), node="A")
        finally:
            is_answering.set()
        wait_until(lambda: client.order("ord_1")["node"] == "B", "the new address")


@pytest.mark.slow_except("read-silent", "stream-cut", "write-dead", "write-cut")
@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("words", [
    pytest.param(["event", "list"], id="read"),
    pytest.param(["order", "list", "evt_1", "--csv"], id="stream"),
    pytest.param(["event", "pause", "evt_1"], id="write")])
def test_a_command_leaves_a_failed_address(command, machines, words, fault):
    first, second, _ = machines
    FAULTS[fault](first)
    done = command(*words)
    assert done.returncode == 0, done.stdout
    assert second.calls
    assert len(first.calls) <= 1


def test_a_command_verifies_the_certificate_by_the_name(command, machines, url):
    done = command("event", "list", url=url.replace(NAME, "other.test"))
    assert (done.returncode, [one.calls for one in machines]) == (1, [[], [], []])
    assert "certificate" in done.stdout


def break_connection():
    raise OSError


@pytest.mark.parametrize(("reply", "is_repeated"), [
    pytest.param(lambda: (503, {}), True, id="refused"),
    pytest.param(lambda: (503, {"Holdfast-Lost-Attempt": "true"}), False, id="lost by the edge"),
    pytest.param(lambda: (504, {}), False, id="unknown"),
    pytest.param(break_connection, False, id="broken")])
def test_a_change_of_the_cluster_goes_to_the_next_address_only_if_nothing_was_done(
        command, machines, reply, is_repeated):
    first, second, _ = machines
    first.before_answer = lambda path: reply() if path == "/cluster/transfer" else None
    second.before_answer = lambda path: (409, {}) if path == "/cluster/transfer" else None
    for one in machines:
        one.fields = {"cluster_id": "c", "node_id": "1", "role": "leader", "term": 1,
                      "commit_index": 1, "members": [{"node_id": "1"}]}
    done = command("cluster", "transfer")
    assert done.returncode == 1
    assert ("may have been made" not in done.stdout) == is_repeated, done.stdout
    if is_repeated:
        assert second.call_ids == first.call_ids[-1:]


@pytest.mark.parametrize("address_count", [1, 3])
def test_a_command_tells_of_a_write_that_its_kept_connection_has_lost(
        command, machines, url, address_count):
    def writes():
        return [call_id for one in machines for call_id in one.call_ids if call_id]

    def lose_and_refuse(path):
        if len(writes()) == 1:
            break_connection()
        return (409, {}) if writes() else None

    for one in machines:
        one.before_answer = lose_and_refuse
    done = command("event", "set", "evt_1", "--price", "S=10",
                   url=url if address_count > 1 else url.replace(NAME, f"a.{NAME}"))
    first = machines[0]
    assert first.connections[0] is first.connections[1]
    assert "An attempt got no answer" in done.stdout
    assert len(set(writes())) == 1


@pytest.mark.slow
def test_a_command_waits_if_all_addresses_are_slow(command, machines):
    for one in machines:
        one.is_up.clear()
    first = machines[0]
    first.before_answer = lambda path: first.is_up.set() if first.calls[1:] else None
    done = command("event", "list")
    assert done.returncode == 0, done.stdout
