"""Compares `GET /openapi.json` with how a node behaves. A validator reads the description, and
a client generated from it in Python sells seats. Then schemathesis sends valid and invalid
requests: every answer must have a described status and match its schema, and a 5xx that isn't
described is an error. A Swift package that depends on HoldfastClient, as of the last commit, sells
seats too.

The generated client and the Swift package take minutes to build, so they are marked `slow`.
HOLDFAST_OPENAPI_SEED changes schemathesis' seed."""

import json
import os
import pathlib
import shutil
import sys

import pytest
from cluster import ROOT
from commands import run

PARTS = pathlib.Path(__file__).parent
TOOLS = ["openapi-python-client"]
# A node that adds a member dials its address, a stream never ends, and one crash is enough.
LEFT_OUT = ["addMember", "followEvent", "killNode"]
# Others, such as those that refuse what the description lacks, would refuse what is taken on
# purpose: a time with a space, a number of seats by another name.
CHECKS = ["not_a_server_error", "status_code_conformance", "content_type_conformance",
          "response_headers_conformance", "response_schema_conformance", "unsupported_method",
          "allow_header_conformance", "missing_required_header"]


def install(folder):
    """Returns the folder of the tools' programs."""
    run(sys.executable, "-m", "venv", folder / "tools")
    programs = folder / "tools" / "bin"
    run(programs / "python3", "-m", "pip", "install", "-q", "--disable-pip-version-check", *TOOLS)
    return programs


def sell_in_python(folder, programs, url, key):
    """Returns the ids of what was sold."""
    environment = os.environ | {"PATH": f"{programs}:{os.environ['PATH']}"}
    run(programs / "openapi-python-client", "generate", "--path", folder / "openapi.json",
        "--output-path", folder / "python", env=environment)
    sold = run(programs / "python3", PARTS / "sale.py", url, key,
               env=environment | {"PYTHONPATH": str(folder / "python")})
    return json.loads(sold)


def sell_in_swift(folder, url, key, event):
    """SwiftPM needs a repository, and the sources may come from an archive."""
    for part in ("Sources", "Tests"):
        shutil.copytree(ROOT / part, folder / "holdfast" / part)
    shutil.copy(ROOT / "Package.swift", folder / "holdfast")
    git = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.org"]
    for words in (["init"], ["add", "."], ["commit", "--no-gpg-sign", "-m", "Add the package"]):
        run(*git, *words, cwd=folder / "holdfast")
    revision = run("git", "rev-parse", "HEAD", cwd=folder / "holdfast").strip()
    shutil.copytree(PARTS / "buyer", folder / "buyer")
    environment = os.environ | {
        "HOLDFAST_REPOSITORY": str(folder / "holdfast"), "HOLDFAST_REVISION": revision}
    run("swift", "run", "--cache-path", folder / "swiftpm", "buyer", url, key, event, "STALLS-A-3",
        cwd=folder / "buyer", env=environment)


def configuration(sold):
    """What schemathesis can't know: ids that are there. It draws others besides."""
    ids = {"/venues/{id}": "venue", "/layouts/{hash}": "layout", "/events/{id}": "event",
           "/reservations/{id}": "hold", "/orders/{id}": "order", "/payments/{id}": "payment"}
    lines = []
    for path, name in ids.items():
        parameter = path[path.index("{") + 1:-1]
        lines += ["[[operations]]", f"include-path-regex = '^{path}(/[a-z]+)?$'"
                  .replace("{", "\\{").replace("}", "\\}"),
                  f"parameters = {{ \"path.{parameter}\" = \"{sold[name]}\" }}"]
    # An empty answer would wait for so long.
    lines += ["[[operations]]", "include-path = '/changes'",
              "parameters = { \"query.wait_seconds\" = 0 }"]
    # Generated reports of problems make it answer 503, as described.
    lines += ["[[operations]]", "include-path = '/health'",
              "checks.not_a_server_error.expected-statuses = ['2xx', '4xx', '503']"]
    return "\n".join(lines) + "\n"


def draw_requests(folder, url, key, sold, *options):
    (folder / "schemathesis.toml").write_text(configuration(sold))
    # Only later versions may answer with other words than those listed.
    closed = (folder / "openapi.json").read_text().replace('"x-extensible-enum":', '"enum":')
    (folder / "closed.json").write_text(closed)
    left_out = [word for name in LEFT_OUT for word in ("--exclude-operation-id", name)]
    print(run(
        "schemathesis", "--config-file", folder / "schemathesis.toml", "run",
        folder / "closed.json", "--url", url,
        "--seed", os.environ.get("HOLDFAST_OPENAPI_SEED", 1), *options,
        "--checks", ",".join(CHECKS), *left_out,
        "--header", f"Authorization: Bearer {key}", "--generation-database", "none",
        "--request-timeout", 60, "--continue-on-failure", "--warnings", "off", "--no-color",
        "--suppress-health-check", "all", cwd=folder).strip())


@pytest.fixture
def cluster(start_cluster):
    return start_cluster(node_count=1)


@pytest.fixture
def folder(cluster, tmp_path):
    (tmp_path / "openapi.json").write_bytes(cluster.client().call("GET", "/openapi.json").content)
    return tmp_path


@pytest.fixture
def sold(cluster):
    client, event = cluster.client(), cluster.ask("GET", f"/events/{cluster.demo_event}")
    hold = client.hold(event["event_id"], key="hold", user_id="u-1", seat_ids=["STALLS-A-1"])
    order = client.buy(hold["hold_id"], key="pay", payment_token="tok_visa")
    return {
        "venue": event["venue_id"], "event": event["event_id"], "hold": hold["hold_id"],
        "layout": cluster.ask("GET", f"/venues/{event['venue_id']}")["layout_hash"],
        "order": order["order_id"], "payment": order["payment"]["payment_id"]}


def test_the_description_is_valid_openapi(folder):
    run("openapi-spec-validator", folder / "openapi.json")


def test_no_schema_has_the_name_of_a_constructor_in_go(folder):
    names = json.loads((folder / "openapi.json").read_text())["components"]["schemas"]
    assert [name for name in names if f"New{name}" in names] == []


def test_answers_to_random_requests_match_the_description(folder, cluster, sold):
    draw_requests(folder, cluster.url, cluster.key, sold,
                  "--phases", "examples,fuzzing", "--max-examples", 1)


@pytest.mark.slow
def test_answers_to_five_minutes_of_requests_match_the_description(folder, cluster, sold):
    draw_requests(folder, cluster.url, cluster.key, sold,
                  "--phases", "examples,coverage,fuzzing", "--max-time", 300)


@pytest.mark.slow
def test_a_generated_client_in_python_sells_seats(folder, cluster):
    sell_in_python(folder, install(folder), cluster.url, cluster.key)


@pytest.mark.slow
def test_a_swift_package_that_depends_on_the_client_sells_seats(folder, cluster):
    sell_in_swift(folder, cluster.url, cluster.key, cluster.demo_event)
