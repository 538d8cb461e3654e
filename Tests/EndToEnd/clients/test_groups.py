"""Lists, changes and erasure over several groups, against an edge whose groups are lists in
memory. pages/try_groups.py has real ones."""

from urllib.parse import parse_qsl

import pytest
from remote import Client, expect
from scripted_nodes import problem
from wire import Server, answer

PAGE_SIZE = 2
DOWN = problem(503, "no_leader", Retry_After=1)
UNKNOWN_KEY, ELSEWHERE = problem(401, "unauthenticated"), problem(421, "wrong_group")


def id_in(group, prefix):
    digits = "0123456789abcdefghjkmnpqrstvwxyz"
    return f"{prefix}_{digits[group >> 3]}{digits[(group & 7) << 2 | 3]}{'z' * 27}"


class Edge:
    """`rows` has each group's list, which is also its feed. `faults` has a group's only answer."""

    def __init__(self):
        self.rows, self.faults, self.requests, self.client = [[], []], {}, [], None
        self.before = lambda: None

    def serve(self, request, connection):
        self.requests.append(request.path)
        connection.sendall(self.before() or self.answer(*request.path.partition("?")[::2]))

    def answer(self, path, text):
        query = dict(parse_qsl(text))
        group = int(query.get("group", 0))
        fault = self.faults.get(group)
        if path == "/groups" and fault != DOWN:
            return answer(200, {"groups": list(range(len(self.rows)))})
        if fault or path not in ("/changes", "/events", "/keys", "/venues", "/users/u/orders"):
            return fault or answer(200, {})
        rows = self.rows[group % len(self.rows)]
        cursor = query.get("after") or query.get("cursor") or f"g{group}n0"
        assert cursor == "latest" or cursor.startswith(f"g{group}n"), "another group's cursor"
        start = len(rows) if cursor == "latest" else int(cursor.partition("n")[2])
        data = [row | {"cursor": f"g{group}n{number}"}
                for number, row in enumerate(rows, 1)][start:start + PAGE_SIZE]
        end = f"g{group}n{start + len(data)}"
        return answer(200, {"data": data, "next": end, "next_cursor": end,
                            "has_more": start + len(data) < len(rows)})


@pytest.fixture
def edge(driver):
    edge = Edge()
    with Server(edge.serve) as server:
        edge.client = Client(driver, [server.url], "key")
        yield edge


def named(*groups):
    return [[{"name": name} for name in names] for names in groups]


def names(rows):
    return "".join(row["name"] for row in rows)


def changes(pages):
    return [change for page in pages for change in page["data"]]


@pytest.mark.parametrize(("path", "fields", "order"), [
    ("/events?q=x", lambda time: {"starts_at": time}, "abcdefg"),
    ("/keys", lambda time: {"created_at": time}, "abcdefg"),
    ("/users/u/orders", lambda time: {"payments": [{"created_at": time}]}, "abcdefg"),
    ("/venues", lambda _: {}, "adefgbc")], ids=["events", "keys", "orders", "venues"])
def test_all_pages_of_all_groups_are_merged(edge, path, fields, order):
    edge.rows = [[row | fields(row["name"]) for row in rows] for rows in named("adefg", "bc")]
    assert names(edge.client.do("readAll", path)) == order


@pytest.mark.parametrize("group", [0, 1])
def test_an_error_names_the_group_that_is_down(edge, group):
    edge.faults = {group: DOWN}
    for call in [("readAll", "/events"), ("changes", 1), ("changes", 1, "latest"), ("erase", "u")]:
        reply = edge.client.attempt(*call)
        expect(reply, error="Unavailable", group=group)
        assert reply["message"].startswith(f"Group {group}: ")
    assert f"/users/u/personal-data?group={1 - group}" in edge.requests


@pytest.mark.parametrize("refusal", [UNKNOWN_KEY, ELSEWHERE], ids=["401", "421"])
def test_a_group_is_left_out_if_the_key_or_the_address_is_not_for_it(edge, refusal):
    edge.rows, edge.faults = named("a", "b"), {0: refusal}
    assert names(edge.client.do("readAll", "/events")) == "b"
    assert edge.client.do("erase", "u") == [1]
    pages = edge.client.do("changes", 2)
    assert (names(changes(pages)), pages[-1]["next"]) == ("b", ".g1n1")
    assert edge.requests[-1] == "/changes?wait_seconds=20&after=g1n1&group=1"
    edge.faults[1] = UNKNOWN_KEY
    expect(edge.client.attempt("readAll", "/events"), code="unauthenticated")


def test_every_cursor_resumes_all_groups(edge):
    edge.rows = named("abc", "xyz")
    every = changes(edge.client.do("changes", 3, "g0n1"))
    assert names(every) == "bcxyz"
    for done, change in enumerate(every, 1):
        assert names(changes(edge.client.do("changes", 3, change["cursor"]))) == "bcxyz"[done:]
    assert edge.client.do("changes", 1, "latest") == [{"data": [], "next": "g0n3.g1n3"}]


def test_a_follower_picks_up_a_new_group(edge):
    def add_group():
        """The pause lets the client's clock pass the time when it asks for the groups again."""
        if len(edge.requests) != 3:
            return None
        edge.rows = named("a", "x")
        return problem(429, "rate_limited", Retry_After=6)

    edge.rows, edge.before = named("a"), add_group
    pages = edge.client.do("changes", 3)
    assert [(names(page["data"]), page["next"]) for page in pages] == [
        ("a", "g0n1"), ("", "g0n1"), ("x", "g0n1.g1n1")]
    assert "group=" not in "".join(edge.requests[:4])


def test_the_other_groups_changes_arrive_before_the_error(edge):
    edge.rows, edge.faults = named("ab", "xyz"), {0: DOWN}
    reply = edge.client.attempt("changes", 9, "g0n1")
    expect(reply, error="Unavailable", group=0)
    assert (names(changes(reply["pages"])), reply["pages"][-1]["next"]) == ("xyz", "g0n1.g1n3")


def test_a_call_names_the_group_that_an_edge_cannot_see(edge):
    for method, path, options, query in [
        ("POST", "/venues", {"group": 1}, "?group=1"),
        ("POST", "/events", {"body": {"venue_id": id_in(255, "ven")}}, "?group=255"),
        ("POST", "/events", {"body": {"venue_id": id_in(0, "ven")}}, ""),
        ("POST", "/keys", {"body": {"event_id": id_in(9, "evt")}}, "?group=9"),
        ("DELETE", f"/keys/{id_in(1, 'key')}", {}, "?group=1"),
        ("GET", f"/shop?event_id={id_in(1, 'evt')}", {}, "&group=1"),
        ("GET", f"/users/{id_in(1, 'evt')}/orders", {}, ""),
    ]:
        edge.client.do("call", method, path, options)
        assert edge.requests[-1] == path + query
