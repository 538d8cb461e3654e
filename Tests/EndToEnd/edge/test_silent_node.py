"""Reads that an edge allows minutes for, while a node's machine drops all packets."""

import time

import pytest
from client import Client
from commands import PROGRAMS, run
from edges import haproxy, nginx
from ports import free_port
from silent_machine import Machine


@pytest.fixture
def machines():
    with Machine("A") as first, Machine("B") as second, Machine("C") as third:
        yield first, second, third


@pytest.fixture
def files(machines, tmp_path):
    """The machines are group 0, and nothing listens for group 1."""
    ports = [machine.server_port for machine in machines] + [free_port() for _ in machines]
    options = ["--groups", 2, *(f"--node=127.0.0.1:{port}" for port in ports)]
    run(PROGRAMS / "holdfast", "new-cluster", *options, "--dir", tmp_path / "new")
    return tmp_path / "new/edge"


def read_at_each_node(client):
    assert [client.call("GET", "/changes")[0] for _ in range(3)] == [200] * 3


def test_nginx_keeps_no_idle_connection_to_a_silent_node(machines, files, tmp_path):
    first = machines[0]
    groups = (files / "holdfast-groups.conf").read_text()
    with nginx(tmp_path, groups, f"127.0.0.1:{first.server_port}") as port:
        client = Client(port, tls=False)
        read_at_each_node(client)
        first.fall_silent()
        # Longer than a connection may be idle. The call after it lets nginx run its timers.
        time.sleep(1)
        client.call("GET", "/pictures/none")
        read_at_each_node(client)


@pytest.mark.parametrize("is_polling", [False, True])
def test_haproxy_ends_its_connections_to_a_silent_node(machines, files, tmp_path, is_polling):
    first = machines[0]
    groups = (files / "haproxy-groups.cfg").read_text()
    # A health check mustn't time out on a busy machine.
    groups = groups.replace("from nodes", "from nodes\n    timeout check 1h")
    with haproxy(tmp_path, groups) as port:
        client = Client(port, tls=False)
        read_at_each_node(client)
        if is_polling:
            first.before_answer = lambda path: first.fall_silent()
        else:
            first.fall_silent()
        read_at_each_node(client)
