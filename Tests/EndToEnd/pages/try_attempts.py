"""The attempts that the pages make for a write, against nodes that answer from a script."""

import contextlib
import functools
import json

import pytest
from calls import all_writes
from cluster import ROOT
from wire import Server, Unanswered, answer

CALL = """async ([method, path, options]) => {
  const { call } = await import("/api.js");
  return call(method, path, options).then(
    ({ status }) => status, (error) => error.code ?? error.constructor.name);
}"""
ALLOWED_HEADERS = "Content-Type, Idempotency-Key, Prefer, Holdfast-Call"
LOST = {"Holdfast_Lost_Attempt": "true"}
DONE, UNKNOWN, NO_LEADER = (200, ""), (504, "outcome_unknown"), (503, "no_leader")
RATE_LIMITED, IN_PROGRESS = (429, "rate_limited"), (409, "idempotency_in_progress")
# The page's own node stops answering, also to probes.
FREEZE = None


class Nodes:
    """A is the page's own node, and B is another origin. Each write has its own script."""

    def __init__(self, stack):
        self.scripts, self.ids, self.unanswered = {}, {}, Unanswered()
        self.is_frozen, self.paths = False, set()
        self.urls = [stack.enter_context(Server(functools.partial(self.serve, name))).url
                     for name in "AB"]

    def serve(self, name, request, connection):
        write, step = f"{request.method} {request.path}", DONE
        self.paths.add(request.path)
        if write in self.scripts:
            self.unanswered.count_overlaps()
            self.ids[write].append(request.headers.get("holdfast-call", ""))
            script = self.scripts[write]
            step = script.pop(0) if script[1:] else script[0]
        if step is FREEZE:
            self.is_frozen = True
            self.unanswered.add(connection)
        if name == "A" and self.is_frozen:
            connection.recv(1)
        else:
            connection.sendall(self.file(request.path) or self.reply(*step))

    def file(self, path):
        scripts = {"/api.js": (ROOT / "Sources/Web/common/api.js").read_text(),
                   "/nodes.js": f"export const nodes = {json.dumps(self.urls)};"}
        return path in scripts and answer(200, scripts[path].encode(), "text/javascript")

    def reply(self, status, code, headers=None):
        return answer(status, {"code": code}, Access_Control_Allow_Origin="*",
                      Access_Control_Allow_Headers=ALLOWED_HEADERS, **headers or {})

    def play(self, writes, *script, **options):
        """Makes the calls at once. Returns how each has ended."""
        self.scripts = {f"{method} {path}": list(script) for method, path in writes}
        self.ids = {write: [] for write in self.scripts}
        calls = [[*write, options] for write in writes]
        return self.page.evaluate(f"(calls) => Promise.all(calls.map({CALL}))", calls)

    def cancel(self, *script, **options):
        [ending] = self.play([("POST", "/orders/x/cancel")], *script, **options)
        return ending, self.ids["POST /orders/x/cancel"]


@pytest.fixture
def nodes(browser):
    with contextlib.ExitStack() as stack, browser.new_context() as context:
        nodes = Nodes(stack)
        nodes.page = context.new_page()
        nodes.page.goto(nodes.urls[0])
        yield nodes


def test_all_attempts_of_every_write_but_a_hold_have_one_id(nodes):
    assert set(nodes.play(all_writes(), UNKNOWN, NO_LEADER, DONE)) == {200}
    assert nodes.ids.pop("POST /events/x/reservations") == [""] * 3
    for write, ids in nodes.ids.items():
        assert len(ids[0]) >= 32 and ids == ids[:1] * 3, write
    assert len({ids[0] for ids in nodes.ids.values()}) == len(nodes.ids)


def test_a_write_closes_its_attempt_and_names_its_call_at_once_at_another_origin(nodes):
    ending, (first, second) = nodes.cancel(FREEZE, DONE, idempotencyKey="k")
    assert not nodes.unanswered.overlap_count
    assert ending == 200 and first and second == first
    assert "/groups" not in nodes.paths


def test_a_page_never_says_that_nothing_was_done_after_a_lost_attempt(nodes):
    for later in (NO_LEADER, RATE_LIMITED):
        assert nodes.cancel(later, patienceMs=0)[0] == later[1]
        assert nodes.cancel((*later, LOST), patienceMs=0)[0] == "NoAnswer"
        assert nodes.cancel(UNKNOWN, later, patienceMs=150)[0] == "NoAnswer"


def test_a_lost_attempt_is_followed_up_with_a_new_id_only_after_a_remembered_answer(nodes):
    soon = {"Retry_After": "0.01"}
    ending, ids = nodes.cancel(UNKNOWN, (*RATE_LIMITED, soon), (*IN_PROGRESS, soon), DONE)
    assert ending == 200 and [ids.index(one) for one in ids] == [0, 0, 0, 3]
