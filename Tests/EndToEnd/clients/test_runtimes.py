"""The clients under eventlet, gevent, Bun and Deno. Debian has neither Bun nor Deno."""

import json
import os
import shutil
import socket
import sys

import pytest
from cluster import ROOT
from commands import run
from ports import free_port
from silent_machine import Machine

CLIENTS = ROOT / "Sources/Clients"
pytestmark = pytest.mark.slow

GREEN_SHOP = """
import sys
if sys.argv[1] == "eventlet":
    import eventlet; eventlet.monkey_patch()
else:
    import gevent.monkey; gevent.monkey.patch_all()
import holdfast
holdfast.Client([sys.argv[2]]).order("first")
try:
    holdfast.Client([sys.argv[2]], timeout=2).order("never")
except holdfast.HoldfastError as error:
    print(type(error).__name__)
"""


@pytest.fixture(scope="module")
def green_packages(folder):
    run(sys.executable, "-m", "pip", "install", "--quiet", "--target", folder / "green",
        "eventlet==0.41.4", "gevent==26.9.0")
    return folder / "green"


@pytest.mark.parametrize("library", ["eventlet", "gevent"])
@pytest.mark.parametrize("scheme", ["http", "https"])
def test_a_call_times_out_under_green_threads(green_packages, folder, tls, library, scheme):
    with Machine("A", tls=tls if scheme == "https" else None) as machine:
        machine.before_answer = lambda path: machine.is_up.clear() if "never" in path else None
        output = run(sys.executable, "-W", "ignore", "-c", GREEN_SHOP, library, machine.url,
                     timeout=60, env=os.environ | {
                         "PYTHONPATH": f"{CLIENTS / 'python'}:{green_packages}",
                         "SSL_CERT_FILE": str(folder / "certificate.pem")})
    assert output == "OutcomeUnknown\n"


@pytest.fixture(params=["bun", "deno"])
def run_script(request, tmp_path):
    """Runs TypeScript beside copies of the client's files. Returns the JSON that it prints."""
    if not shutil.which(request.param):
        pytest.skip(f"{request.param} is missing")
    shutil.copy(CLIENTS / "typescript/holdfast.ts", tmp_path)
    options = {"bun": [], "deno": ["--quiet", "--allow-net=127.0.0.1"]}[request.param]

    def run_script(text):
        (tmp_path / "shop.ts").write_text(f'import {{ Client }} from "./holdfast.ts";\n{text}')
        return json.loads(run(request.param, "run", *options, "shop.ts", cwd=tmp_path,
                              env=os.environ | {"DENO_NO_UPDATE_CHECK": "1", "DO_NOT_TRACK": "1"}))

    return run_script


def test_a_refused_connection_has_done_nothing(run_script):
    name, message = run_script(f"""
        await new Client(["http://127.0.0.1:{free_port()}"], {{ timeout: 2, onRetry() {{}} }})
          .release("secret")
          .catch((error) => console.log(JSON.stringify([error.name, error.message])));
    """)
    assert name == "Unavailable" and "secret" not in message


@pytest.mark.parametrize("body", ["undefined", "{}"])
def test_a_write_whose_connection_breaks_counts_as_a_lost_attempt(run_script, body):
    def break_once(path):
        if machine.calls == ["/orders/first", "/keys"]:
            socket.socket.shutdown(machine.connections[-1], socket.SHUT_RDWR)
        return (409, {}) if path == "/keys" else None

    with Machine("A") as machine:
        machine.before_answer = break_once
        assert run_script(f"""
            const client = new Client(["{machine.url}"], {{ onRetry() {{}} }});
            await client.order("first");
            await client.call("POST", "/keys", {{ body: {body} }})
              .catch((error) => console.log(error.afterLostAnswer));
        """) is True
    assert machine.calls.count("/keys") == 2


def test_the_copied_files_load_and_sell(run_script, cluster):
    assert run_script(f"""
        const client = new Client(["{cluster.url}"], {{ apiKey: "{cluster.key}", strict: true }});
        const [key, fields] = [crypto.randomUUID(), {{ user_id: "zoë", pick: {{ quantity: 2 }} }}];
        const {{ hold_id }} = await client.hold("{cluster.demo_event}", key, fields);
        await client.release(hold_id);
        console.log(JSON.stringify((await client.readHold(hold_id)).status));
    """) == "released"
