"""The programs with `https://` URLs: through the edge, and against servers that misbehave."""

import datetime
import os
import re

import pytest
from cluster import wait_until
from commands import PROGRAMS, attempt, make_certificate, run, running, trusting
from ports import free_port
from wire import Server, answer

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 40}}]}]


@pytest.fixture(scope="module")
def shop(start_cluster):
    return start_cluster(options=["--edge"])


@pytest.fixture(scope="module")
def edge(shop):
    """The edge's URL, and a function that runs `holdfast` and trusts the edge's certificate."""
    trust = trusting(shop.folder / "edge/certificate.pem")
    url = f"https://localhost:{shop.base_port + 3000}"
    return url, lambda *words: attempt(*trust, PROGRAMS / "holdfast", *words)


def test_a_stranger_checks_a_draw_at_the_public_address(shop, edge):
    url, holdfast = edge
    opening = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=1)
    event = shop.make_event("Draw", HALL, {"S": 100}, on_sale_at=opening.isoformat())
    shop.ask("PUT", f"/events/{event}/queue", {"state": "open", "draw": True})
    tickets = [shop.ask("POST", f"/events/{event}/queue", {"user_id": f"u{n}"}) for n in range(5)]
    shop.ask("PATCH", f"/events/{event}", {"on_sale_at": "2020-01-01T00:00:00Z"})
    wait_until(lambda: shop.ask("GET", f"/events/{event}/queue")["draw"].get("secret"), "the draw")
    done = holdfast("draw", "check", url, event, "--ticket", tickets[2]["ticket"])
    # 3: nothing is wrong, but this draw has no beacon.
    assert done.returncode == 3, done.stdout
    assert "entry 3 of 5" in done.stdout


def test_an_organizer_adds_a_venue_through_the_edge(shop, edge, tmp_path):
    url, holdfast = edge
    # The body and the response are many times larger than the tunnel's buffer.
    rows = "".join(f"S,R{row},x{seat}y\n" for row in range(200) for seat in range(200))
    (tmp_path / "Arena.csv").write_text("Section,Row,Seat\n" + rows)
    options = ["--url", url, "--key-file", shop.folder / "admin-key"]
    done = holdfast("venue", "add", tmp_path / "Arena.csv", "--json", *options)
    assert done.returncode == 0, done.stdout
    assert "Arena" in holdfast("venue", "list", *options).stdout


def test_a_backup_arrives_whole_over_tls(shop, tmp_path):
    key = ["--key-file", shop.folder / "admin-key"]
    run(PROGRAMS / "holdfast", "backup", shop.nodes[0], "--to", tmp_path / "plain", *key)
    backup = (tmp_path / "plain").read_bytes()
    response = answer(200, backup, "application/x-tar")
    with Server(lambda _, link: link.sendall(response), make_certificate(tmp_path)) as server:
        run(*trusting(tmp_path / "certificate.pem"), PROGRAMS / "holdfast", "backup", server.url,
            "--to", tmp_path / "secure", *key)
    assert (tmp_path / "secure").read_bytes() == backup


@pytest.mark.parametrize("fault", ["unknown authority", "wrong name"])
def test_a_server_with_a_bad_certificate_gets_no_key(tmp_path, fault):
    requests = []
    (tmp_path / "key").write_text("secret")
    with Server(lambda request, _: requests.append(request), make_certificate(tmp_path)) as server:
        trust, url = [], server.url
        if fault == "wrong name":
            trust = trusting(tmp_path / "certificate.pem")
            url = url.replace("127.0.0.1", "localhost")
        done = attempt(*trust, PROGRAMS / "holdfast", "event", "list", "--url", url,
                       "--key-file", tmp_path / "key")
    assert (done.returncode, requests) == (1, [])
    assert "certificate" in done.stdout


def test_a_redirect_does_not_take_the_key_out_of_tls(tmp_path):
    requests = []
    (tmp_path / "key").write_text("secret")
    with (Server(lambda request, _: requests.append(request)) as plain,
          Server(lambda _, link: link.sendall(answer(307, Location=f"{plain.url}/events")),
                 make_certificate(tmp_path)) as server):
        done = attempt(*trusting(tmp_path / "certificate.pem"), PROGRAMS / "holdfast", "event",
                       "list", "--url", server.url, "--key-file", tmp_path / "key")
    assert (done.returncode, requests) == (1, [])
    assert re.search(r"is at http://[^/]+, which has no TLS", done.stdout)


def test_the_payment_program_calls_its_provider_over_tls(tmp_path):
    requests = []

    def serve(request, connection):
        requests.append(request)
        connection.sendall(answer(200, {"object": "list", "data": [], "has_more": False}))

    words = []
    for flag in ["--key-file", "--webhook-secret-file", "--node-secret-file"]:
        (tmp_path / flag).write_text("sk_test_https")
        os.chmod(tmp_path / flag, 0o600)
        words += [flag, tmp_path / flag]
    with (Server(serve, make_certificate(tmp_path)) as stripe,
          (tmp_path / "payments.log").open("w") as log,
          running(*trusting(tmp_path / "certificate.pem"), PROGRAMS / "holdfast-payments", "stripe",
                  "--listen", f"127.0.0.1:{free_port()}",
                  "--node", f"http://127.0.0.1:{free_port()}",
                  "--provider-url", stripe.url, *words, stderr=log)):
        wait_until(lambda: requests, "a call to the provider")
    assert requests[0].headers["authorization"] == "Bearer sk_test_https"


def test_webhooks_do_not_start_without_libcurl(tmp_path):
    (tmp_path / "libcurl.so.4").touch()
    (tmp_path / "secret").write_text("whsec_" + "A" * 32)
    done = attempt("env", f"LD_LIBRARY_PATH={tmp_path}", PROGRAMS / "holdfast", "webhooks",
                   "--to", f"https://127.0.0.1:{free_port()}", "--secret-file", "secret",
                   "--key-file", "secret", "--cursor-file", "cursor", cwd=tmp_path, timeout=120)
    assert done.returncode == 1
    assert "libcurl4" in done.stdout


def test_the_edges_certificate_is_no_authority(shop):
    """Deno refuses a server's certificate that is one."""
    text = run("openssl", "x509", "-in", shop.folder / "edge/certificate.pem", "-text")
    assert "CA:FALSE" in text and "CA:TRUE" not in text
