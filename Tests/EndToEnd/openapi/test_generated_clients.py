"""The clients that OpenAPI Generator makes for PHP, Go and Java work without a patch.

Each language has a program in `generated`, with two commands. `sell URL KEY` makes a sale, and
prints what it sees. `decode` reads lines of a schema's name and an answer, and prints each answer
as its model encodes it again. For a line of `pattern` and a pattern, it compiles the pattern."""

import json
import re
import socket
from collections.abc import Callable, Iterator
from datetime import datetime
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from cluster import PATIENCE_SECONDS, Cluster
from commands import run
from dev import dev_node
from generators import PAGE, PHP, Generator
from real_answers import NEW_WORD, Part, Recorder, later, schema_of
from wire import Request, Server, answer, forward

Answers = list[tuple[str, Part]]
SALE, FAILOVER = re.findall(r"(?s)```php\n(.*?)```", PAGE)
in_php = pytest.mark.parametrize("client", ["php"], indirect=True)
in_each_language = pytest.mark.parametrize("client", [
    "php", *(pytest.param(one, marks=pytest.mark.slow) for one in ("go", "java"))], indirect=True)


class GeneratedClient(NamedTuple):
    language: str
    folder: Path
    program: list[object]


@pytest.fixture(scope="module")
def document(cluster: Cluster) -> Part:
    return dict(cluster.ask("GET", "/openapi.json"))


@pytest.fixture(scope="module")
def answers(document: Part) -> Answers:
    with dev_node("--payments", "simulated") as node:
        return Recorder(node, document).record()


@pytest.fixture(scope="module")
def generator(cluster: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Generator:
    return Generator(tmp_path_factory.mktemp("generated"), cluster.url)


@pytest.fixture(scope="module")
def client(request: pytest.FixtureRequest, generator: Generator, answers: Answers
           ) -> GeneratedClient:
    folder = generator.generate(request.param)
    program = getattr(generator, request.param)(folder, {name for name, _ in answers})
    return GeneratedClient(request.param, folder, program)


def losses(sent: Any, kept: Any, path: str) -> Iterator[str]:
    """The paths of the values that a model has lost or changed."""
    if isinstance(sent, dict) and isinstance(kept, dict):
        for key in sent.keys() - {"new_field"}:
            yield from losses(sent[key], kept.get(key), f"{path}.{key}")
    elif isinstance(sent, list) and isinstance(kept, list) and len(sent) == len(kept):
        for one, other in zip(sent, kept, strict=True):
            yield from losses(one, other, path)
    elif isinstance(sent, str) and re.fullmatch(r"[\d-]{10}T[\d:.]+Z", sent) and kept:
        # PHP writes no milliseconds.
        if len({int(datetime.fromisoformat(time).timestamp()) for time in (sent, kept)}) > 1:
            yield path
    elif sent != kept and (sent, kept) != ({}, []):  # PHP writes an empty map as a list.
        yield path


@in_each_language
def test_a_generated_client_sells_through_a_later_version(
        client: GeneratedClient, document: Part) -> None:
    calls = []

    def add_news(request: Request, connection: socket.socket) -> None:
        calls.append(request.headers.get("holdfast-call"))
        head, _, content = (whole := forward(request, node.url)).partition(b"\r\n\r\n")
        status = int(head.split()[1])
        if schema := schema_of(document, request.method, request.path, status):
            body = json.loads(content)
            if request.path == "/changes":
                body["data"].insert(1, body["data"][0] | {"type": NEW_WORD})
            kind = "application/json" if status < 400 else "application/problem+json"
            whole = answer(status, later(body, schema, document, has_new_words=False), kind)
        connection.sendall(whole)

    with dev_node("--payments", "simulated") as node, Server(add_news) as proxy:
        seen = run(*client.program, "sell", proxy.url, node.keys["admin"], cwd=client.folder)
    assert seen.splitlines() == [
        "event Größe € 🎭", "order confirmed 5000000000", "order pending pay_",
        "refused seats_unavailable S-A-1", "change event.created", f"change {NEW_WORD}",
        "change order.confirmed", "orders 2", "booked 1", "metrics #"]
    assert "call-1" in calls


@in_each_language
def test_a_generated_client_keeps_all_values_of_real_and_later_answers(
        client: GeneratedClient, document: Part, answers: Answers) -> None:
    assert len({name for name, _ in answers}) > 40
    if client.language == "go":
        # These have a `oneOf` with plain values. Debian's validator.v2 is from 2016 and rejects
        # them, unlike the version that the client's go.mod asks for.
        answers = [one for one in answers if one[0] not in ("SeatingPlan", "Wish")]
    sent = answers + [(name, later(body, {"$ref": name}, document, has_new_words=True))
                      for name, body in answers]
    lines = "".join(f"{name} {json.dumps(body)}\n" for name, body in sent)
    kept = run(*client.program, "decode", input=lines, cwd=client.folder).splitlines()
    lost = {path for (name, body), line in zip(sent, kept, strict=True)
            for path in losses(body, json.loads(line), name)}
    # The manual names these.
    lost_in_php = {"SeatingPlan.venue.sections.rows.seats", "Wish.pick.accessible"}
    assert lost == (lost_in_php if client.language == "php" else set())


@in_each_language
def test_every_pattern_compiles(client: GeneratedClient, document: Part) -> None:
    patterns = {json.loads(one) for one in re.findall(r'"pattern": (".*?")', json.dumps(document))}
    lines = "".join(f"pattern {pattern}\n" for pattern in patterns)
    compiled = run(*client.program, "decode", input=lines, cwd=client.folder)
    assert len(compiled.splitlines()) == len(patterns) > 10


# The manual's recipes for PHP


def run_php(client: GeneratedClient, code: str, **variables: object) -> str:
    file = client.folder.parent / "recipe.php"
    file.write_text(f"<?php\nextract(json_decode($argv[1], true));\n{FAILOVER}{code}")
    return str(run(*PHP, file, json.dumps(variables), cwd=client.folder)).strip()


@in_php
def test_the_php_recipe_sells_once_although_the_leader_dies_with_the_answer(
        client: GeneratedClient, cluster: Cluster) -> None:
    row = {"id": "A", "seats": {"from": 1, "to": 3}}
    event = cluster.make_event("Lear", [{"id": "S", "name": "S", "rows": [row]}], {"*": 4500})
    lost: list[bytes] = []

    def die_after_a_purchase(request: Request, connection: socket.socket) -> None:
        if lost:
            return
        reply = forward(request, cluster.url)
        if request.path.endswith("/commit") and reply.startswith(b"HTTP/1.1 200"):
            lost.append(reply)
            cluster.do("kill", "leader")
        else:
            connection.sendall(reply)

    patient = SALE.replace("failover($nodes)", f"failover($nodes, {PATIENCE_SECONDS})")
    patient = patient.replace("shuffle($nodes);", "")
    with Server(die_after_a_purchase) as dying:
        sold, refused = (
            run_php(client, patient, nodes=[dying.url, *cluster.nodes], apiKey=cluster.key,
                    eventId=event, basket=basket) for basket in ("first", "second"))
    [order] = cluster.ask("GET", f"/events/{event}/orders?consistency=linearizable")["data"]
    assert order["order_id"].encode() in lost[0]
    assert len(order["payments"]) == 1
    assert (sold, refused) == (f"confirmed {order['order_id']}", "refused: seats_unavailable")


def problem(status: int, code: str, **headers: object) -> bytes:
    return bytes(answer(status, {"code": code}, "application/problem+json", **headers))


DONE, NO_ANSWER = answer(204), b""
# The call ends at this answer, because its time would be up before the next attempt.
BUSY = problem(503, "overloaded", Retry_After=3600)


@in_php
@pytest.mark.parametrize(("replies", "outcome", "id_count"), [
    ([NO_ANSWER, problem(504, "outcome_unknown"), problem(503, "no_leader"), DONE], "done", 1),
    ([answer(307, Location="/elsewhere"), problem(429, "rate_limited"), DONE], "done", 1),
    ([problem(409, "idempotency_in_progress"), DONE], "done", 2),
    ([NO_ANSWER, problem(409, "payment_pending")], "payment_pending", 1),
    ([problem(503, "no_leader"), BUSY], "Unavailable", 1),
    ([problem(429, "rate_limited", Retry_After=3600)], "Unavailable", 1),
    ([NO_ANSWER, BUSY], "OutcomeUnknown", 1),
    ([problem(504, "outcome_unknown"), BUSY], "OutcomeUnknown", 1),
    ([answer(503, b"<h1>Down</h1>", "text/html"), BUSY], "OutcomeUnknown", 1),
    ([problem(503, "no_leader", Holdfast_Lost_Attempt="true"), BUSY], "OutcomeUnknown", 1),
], ids=["failover", "redirect", "in-progress", "refusal", "503", "429", "no-answer", "504",
        "proxy-503", "edge-503"])
def test_the_php_recipe_follows_the_rules_for_retries(
        client: GeneratedClient, replies: list[bytes], outcome: str, id_count: int) -> None:
    attempts: list[tuple[int, Request]] = []

    def node(number: int) -> Callable[[Request, socket.socket], None]:
        def serve(request: Request, connection: socket.socket) -> None:
            attempts.append((number, request))
            connection.sendall(replies[len(attempts) - 1])
        return serve

    with Server(node(0)) as first, Server(node(1)) as second:
        assert outcome == run_php(client, """
            try {
                (new OpenAPI\\Client\\Api\\BuyersApi(failover($nodes, 600)))->releaseHold($hold);
                echo 'done';
            } catch (OpenAPI\\Client\\ApiException $refusal) {
                echo $refusal->getResponseObject()->getCode();
            } catch (Unavailable | OutcomeUnknown $error) {
                echo $error::class;
            }""", nodes=[first.url, f"{second.url}/"], hold="hold_" + "0" * 29)
    assert [number for number, _ in attempts] == [turn % 2 for turn in range(len(replies))]
    assert len({request.path for _, request in attempts}) == 1
    assert len({request.headers["holdfast-call"] for _, request in attempts}) == id_count
