"""No attempt changes anything once its call has an answer, through both edges and at real nodes.

Relays stand between the edge and the nodes, so that a test decides where each attempt goes."""

import concurrent.futures
import contextlib
import http.client
import json
import re
import select
import socket
import uuid

import pytest
import wire
import writes
from client import Client
from cluster import PATIENCE_SECONDS, ROOT, wait_until
from edges import in_front_of
from ports import free_port
from writes import HOLD_ROUTE, Call, Stage, Story

CALLS = (ROOT / "Sources/Documentation/Reference/API/Calls.md").read_text()
WRITE_ROUTES = re.findall(r"(?m)^\| `((?!GET )[A-Z]+ /\S*)`", CALLS)
# A repetition of these has no effect that a story could show. Most concern only the node that gets
# them. A transfer ends the leadership that would remember it, and a webhook only states a fact.
WITHOUT_STORY = {
    "POST /seating-plans",
    "POST /sessions",
    "POST /payments/window/return",
    "POST /payments/webhooks/{provider}",
    "POST /health/reports",
    "POST /cluster/transfer",
    "POST /cluster/flush",
    "POST /cluster/snapshot",
    "POST /cluster/accept-loss",
    "POST /cluster/kill",
}


def membership(stage):
    """Returns the calls that add and remove a node that never runs, and a count of the members."""
    node, address = str(free_port() % 200 + 4), f"127.0.0.1:{free_port()}"
    terms = {"node_id": node, "incarnation": uuid.uuid4().hex[:16], "raft_address": address}
    add = Call("POST", "/cluster/members", terms | {"http_url": f"http://{address}"})

    def members():
        stage.watch("/events", "data")()  # The node catches up.
        return len(stage.client.call("GET", "/cluster/status").json["members"])

    return add, Call("DELETE", f"/cluster/members/{node}"), members


def add_a_member(stage):
    add, remove, members = membership(stage)
    return Story(add, members, remove)


def remove_a_member(stage):
    add, remove, members = membership(stage)
    add.make(stage.client)
    return Story(remove, members)


STORIES = writes.STORIES | {
    add_a_member: "POST /cluster/members",
    remove_a_member: "DELETE /cluster/members/{id}",
}


def request_of(call, api_key):
    headers = {"authorization": f"Bearer {api_key}", "content-type": "application/json"}
    body = b"" if call.body is None else json.dumps(call.body).encode()
    key = {"idempotency-key": call.key} if call.key else {}
    return wire.Request(call.method, call.path, headers | key, body)


def send(port, request, flags=0):
    connection = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS)
    headers = request.headers | {"host": "shop", "content-length": len(request.body)}
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    head = f"{request.method} {request.path} HTTP/1.1\r\n{lines}\r\n"
    connection.sendall(head.encode() + request.body, flags)
    return connection


def answer_from(connection):
    """Returns the status and the JSON, without the fields that differ between two answers."""
    with connection, http.client.HTTPResponse(connection) as response:
        response.begin()
        fields = json.loads(response.read() or "{}")
        fields.pop("request_id", None)
        return response.status, fields


def ask_node(port, request):
    """Repeats the attempt during an election, which a busy machine can cause."""

    def attempt():
        answer = answer_from(send(port, request))
        return answer[0] < 500 and answer

    return wait_until(attempt, "a node's answer")


def reply(connection, answer):
    status, fields = answer
    connection.sendall(wire.answer(status, fields or b""))


class Relays:
    """`handle(request, connection)` gets each attempt of a write."""

    handle = None

    def serve(self, request, connection):
        if request.method == "GET":
            connection.sendall(wire.answer(200))
        else:
            self.handle(request, connection)


@pytest.fixture(scope="module")
def relays():
    return Relays()


@pytest.fixture(scope="module", params=["nginx", "haproxy"])
def edge(request):
    return request.param


@pytest.fixture(scope="module")
def port(edge, relays, tmp_path_factory):
    with contextlib.ExitStack() as stack:
        ports = [stack.enter_context(wire.Server(relays.serve)).server_address[1] for _ in "123"]
        folder = tmp_path_factory.mktemp(edge)
        yield stack.enter_context(in_front_of(ports, edge, folder, blames=False))


def lose_the_first_answer(port, relays, request, ask):
    """Makes a call through the edge. Returns its first attempt, and the answer that was lost."""
    attempts, answers = [], []

    def handle(attempt, connection):
        attempts.append(attempt)
        answers.append(ask(attempt))
        if attempts[1:]:
            reply(connection, answers[-1])

    relays.handle = handle
    status, _ = answer_from(send(port, request))
    # The edges send some writes only once.
    assert status == (answers[0][0] if attempts[1:] else 504)
    ids = {attempt.headers.get("holdfast-call") for attempt in attempts}
    assert len(ids) == 1 and all(ids)
    return attempts[0], answers[0]


def status_after_close(port, request):
    """Makes a new call, whose request and close arrive in one segment."""
    request = request._replace(headers=request.headers | {"holdfast-call": uuid.uuid4().hex})
    connection = send(port, request, socket.MSG_MORE)
    connection.shutdown(socket.SHUT_WR)
    return answer_from(connection)[0]


def test_the_list_of_write_routes_is_complete(cluster):
    paths = cluster.ask("GET", "/openapi.json")["paths"]
    verbs = {"post", "put", "patch", "delete"}
    described = {f"{verb.upper()} {path}" for path in paths for verb in verbs & {*paths[path]}}
    assert described == set(WRITE_ROUTES) == {*STORIES.values(), *WITHOUT_STORY}


@pytest.mark.parametrize("route", WRITE_ROUTES)
def test_a_write_has_one_id_and_its_abandoned_attempts_do_nothing(cluster, port, relays, route):
    ports = [cluster.base_port + number for number in cluster.numbers]
    if route in WITHOUT_STORY:
        call = Call(*route.replace("{provider}", "simulated").split(), {})
        request = request_of(call, cluster.key)
        lose_the_first_answer(port, relays, request, lambda _: (204, {}))
        assert {status_after_close(node, request) for node in ports} == {408}
        # Safe to skip: these routes have no story to replay.
        return
    authors = [author for author in STORIES if STORIES[author] == route]
    assert authors, "give the route a story in support/writes.py"
    for author in authors:
        stage = Stage(cluster.nodes, cluster.key)
        story = author(stage)
        request, before = request_of(story.call, stage.api_key), story.look()
        # The nodes ignore the id of a hold.
        if route != HOLD_ROUTE:
            assert {status_after_close(node, request) for node in ports} == {408}
            assert story.look() == before

        attempt, (status, fields) = lose_the_first_answer(
            port, relays, request, lambda attempt: ask_node(ports[0], attempt)
        )
        assert (status >= 400) == story.is_refused, fields
        if sequel := story.sequel(fields):
            sequel.make(stage.client)
        if route == HOLD_ROUTE:
            # Safe to skip: a late attempt may make a hold.
            continue

        after = story.look()
        assert {status_after_close(node, request) for node in ports} == {408}
        late_answers = [ask_node(node, attempt) for node in ports]
        assert story.look() == after
        assert {(late, found.get("code")) for late, found in late_answers} == {
            (status, fields.get("code"))
        }


@contextlib.contextmanager
def frozen(cluster, *numbers):
    for number in numbers:
        cluster.do("pause", str(number))
    try:
        yield
    finally:
        for number in numbers:
            cluster.do("resume", str(number))


def pass_on(request, connection, port):
    """Relays an attempt. Returns the node's status, or None if the edge gives up first."""
    with send(port, request) as node:
        if connection in select.select([connection, node], [], [])[0]:
            return None
        reply(connection, answer := answer_from(node))
        return answer[0]


def test_attempts_in_a_frozen_follower_do_nothing_when_it_resumes(cluster, port, relays):
    follower = cluster.nodes.index(cluster.url) + 1
    others = [node for number, node in enumerate(cluster.nodes, 1) if number != follower]
    authors = [writes.hand_an_order_over, writes.cancel_during_a_payment, writes.add_a_rivals_seat]
    stories = [author(Stage(others, cluster.key)) for author in authors]
    shop, seen, abandoned = Stage(others, cluster.key).client, set(), []

    def handle(request, connection):
        if request.path in seen:
            reply(connection, ask_node(cluster.base_port + follower % 3 + 1, request))
        else:
            seen.add(request.path)
            abandoned.append(pass_on(request, connection, cluster.base_port + follower))

    def play(story):
        status, _ = answer_from(send(port, request_of(story.call, cluster.key)))
        story.then.make(shop)
        return status, story.look()

    relays.handle = handle
    with frozen(cluster, follower), concurrent.futures.ThreadPoolExecutor() as pool:
        results = list(pool.map(play, stories))
        wait_until(lambda: len(abandoned) >= len(stories), "the edge's closes")
    assert results == [(200, "cy"), (409, "confirmed"), (409, [writes.SEAT])]
    # The follower forwards what it has in order, so this write comes after the abandoned ones.
    cluster.await_ready(follower)
    cluster.ask("PUT", "/shop", {"name": "Globe"}, at=cluster.nodes[follower - 1])
    assert [story.look() for story in stories] == [state for _, state in results]


def test_a_call_is_not_repeated_by_the_next_leader(cluster):
    stage = Stage(cluster.nodes, cluster.key)
    story = writes.hand_an_order_over(stage)
    request = request_of(story.call, cluster.key)
    request.headers["holdfast-call"] = uuid.uuid4().hex
    first = ask_node(cluster.base_port + 1, request)
    term = cluster.ask("GET", "/cluster/status")["term"]
    cluster.ask("POST", "/cluster/transfer", {})
    wait_until(lambda: cluster.ask("GET", "/cluster/status")["term"] > term, "the next leader")
    story.then.make(stage.client)
    assert ask_node(cluster.base_port + 1, request) == first
    assert story.look() == "cy"


@pytest.mark.slow
def test_a_hold_that_a_lonely_leader_has_is_not_reported_as_undone(cluster, edge, port, relays):
    stage = Stage(cluster.nodes, cluster.key)
    story, statuses = writes.hold_a_seat(stage), []
    leader = next(
        number
        for number, node in enumerate(cluster.nodes, 1)
        if cluster.ask("GET", "/cluster/status", at=node)["role"] == "leader"
    )
    followers = [number for number in cluster.numbers if number != leader]

    def handle(request, connection):
        statuses.append(pass_on(request, connection, cluster.base_port + leader))

    relays.handle = handle
    with frozen(cluster, *followers):
        status, headers, _ = Client(port, tls=False).call(
            "POST", story.call.path, story.call.body, Authorization=f"Bearer {cluster.key}"
        )
    if set(statuses) == {503}:
        pytest.skip("the leader had stepped down before the hold arrived")
    assert 503 in statuses
    assert (status, headers["Holdfast-Lost-Attempt"]) == (504 if edge == "nginx" else 503, "true")
