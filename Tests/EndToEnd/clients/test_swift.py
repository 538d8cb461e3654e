"""The Swift client on two real groups. Building it takes a minute."""

import time

import pytest
from cluster import wait_until
from commands import attempt, run, trusting
from silent_machine import Machine
from swift_programs import BUYER, build
from two_groups import TOKEN_SECRET
from wire import Server, answer

pytestmark = pytest.mark.slow


def test_swift_does_a_shops_work_and_logs_a_warning(swift_programs, site):
    output = run(swift_programs / "shop", site.url, site.key, TOKEN_SECRET, site.show(0),
                 site.show(1))
    [warning] = output.splitlines()
    assert warning.startswith("Holdfast: POST /payments/{id}/disputes: ") and "above" in warning


def test_the_guides_example_sells_a_seat(swift_programs, start_cluster):
    cluster = start_cluster(node_count=1)
    assert "confirmed" in run(swift_programs / "guide", cluster.url, cluster.demo_event)


def test_the_released_swift_program_runs_on_the_current_client(swift_programs, site):
    output = run(swift_programs / "buyer", site.url, site.key, site.show(1), "S-A-1")
    # Its first address is dead, so the client logs retries on standard error.
    assert output.splitlines()[-1].startswith("ord_")


def test_swift_talks_only_to_a_server_whose_certificate_it_trusts(
        swift_programs, site, folder, tls):
    def forward(request, connection):
        requests.append(request)
        connection.sendall(site.forward(request))

    requests = []
    with Server(forward, tls) as edge:
        command = [swift_programs / "buyer", edge.url, site.key, site.show(1), "S-A-1"]
        trust = trusting(folder / "certificate.pem")
        other_name = [str(word).replace("127.0.0.1", "localhost") for word in command]
        assert attempt(*command).returncode and attempt(*trust, *other_name).returncode
        assert not requests
        assert run(*trust, *command).splitlines()[-1].startswith("ord_")


def test_swift_sells_through_a_proxy_that_refuses_tunnels(swift_programs, site):
    def forward(request, connection):
        methods.add(request.method)
        if request.method == "CONNECT":
            connection.sendall(answer(403))
        elif request.path.startswith(site.url):
            path = request.path.removeprefix(site.url)
            connection.sendall(site.forward(request._replace(path=path)))

    methods = set()
    with Server(forward) as proxy:
        output = run("env", f"http_proxy={proxy.url}", "no_proxy=", "NO_PROXY=",
                     swift_programs / "buyer", site.url, site.key, site.show(1), "S-A-1")
    assert output.splitlines()[-1].startswith("ord_") and "POST" in methods


def test_swift_limits_its_connections_to_a_proxy_that_refuses_tunnels(swift_programs):
    def answer_slowly(request, connection):
        if request.method == "CONNECT":
            connection.sendall(answer(403))
        else:
            running.add(request.path)
            counts.append(len(running))
            time.sleep(1)
            running.remove(request.path)
            connection.sendall(answer(200, {}))

    running, counts = set(), []
    with Server(answer_slowly) as proxy:
        run("env", f"http_proxy={proxy.url}", "no_proxy=", "NO_PROXY=", "prlimit", "--nofile=120",
            swift_programs / "rush", 60, proxy.url)
    assert len(counts) == 60 and max(counts) <= 120 // 6


def test_swift_probes_a_node_whose_calls_have_taken_all_connections(swift_programs):
    def await_probes(path):
        wait_until(lambda: busy.probes >= 2 or other.calls, "probes")

    with Machine("A") as busy, Machine("B") as other:
        busy.before_answer = await_probes
        run("env", "no_proxy=127.0.0.1", "prlimit", "--nofile=120", swift_programs / "rush", 30,
            busy.url, other.url)
    assert len(busy.calls) == 30 and not other.calls


def test_the_released_swift_client_sells_seats(release, site, tmp_path):
    # That client sends an empty filter for `events()`, which the nodes refuse.
    source = (release / BUYER / "Buyer.swift").read_text()
    (folder := tmp_path / "release" / BUYER).mkdir(parents=True)
    (folder / "Buyer.swift").write_text(source.replace("events()", 'events(named: "Show")'))
    programs = build(tmp_path, tmp_path / "release", release, "--product", "buyer")
    output = run(programs / "buyer", site.url, site.key, site.show(1), "S-A-1")
    assert output.splitlines()[-1].startswith("ord_")
