"""The rules for retries, against nodes that answer from a script. The clients' clocks stand still
unless they wait, so the tests compare every pause exactly, and take no time themselves."""

import json
import socket

import holdfast
import pytest
from calls import all_writes
from ports import free_port
from remote import Client, expect
from scripted_nodes import (
    API_KEY,
    BOOKED,
    BUYING,
    CONFIRMED,
    DROP,
    HELD,
    HOLD,
    HOLDING,
    NO_LEADER,
    PENDING,
    UNKNOWN,
    WAIT,
    Hang,
    problem,
)
from wire import answer

CANCELLING = ("cancel", "ord_1")


def test_each_call_sends_its_key_every_time(stage):
    for call, method, path, body, header in [
        (HOLDING, "POST", "/events/evt_1/reservations",
         {"client_reservation_id": "key-1", "user_id": "u-1", "seat_ids": ["A-1"]}, None),
        (("change", "hold_1", "schlüssel-€", {"extend_seconds": 60}), "PATCH",
         "/reservations/hold_1", {"extend_seconds": 60}, "schlüssel-€".encode().decode("latin-1")),
        (BUYING, "POST", "/reservations/hold_1/commit",
         {"idempotency_key": "key-1", "payment_token": "tok_visa"}, None),
        (("release", "a/b?c"), "DELETE", "/reservations/a%2Fb%3Fc", None, None),
        (("order", "ord_1"), "GET", "/orders/ord_1", None, None),
        (("cancel", "ord_1"), "POST", "/orders/ord_1/cancel", {}, None),
        # An empty list must not turn into the whole order.
        (("cancel", "ord_1", []), "POST", "/orders/ord_1/cancel", {"seat_ids": []}, None),
        (("call", "POST", "/venues", {"body": {"name": "Café"}, "key": "v-1"}), "POST", "/venues",
         {"name": "Café"}, "v-1"),
    ]:
        reply = stage.play(UNKNOWN, DROP, NO_LEADER, stage.to("C"), BOOKED, call=call)
        expect(reply, error=None, asked="ABCAC")
        last = stage.requests[-1]
        assert (last.method, last.path, json.loads(last.body or "null")) == (method, path, body)
        assert last.headers.get("idempotency-key") == header, last
        assert last.headers["authorization"] == f"Bearer {API_KEY}", last


def test_all_attempts_of_every_write_have_one_id_and_never_overlap(stage):
    used = set()
    for method, path in all_writes():
        script = [Hang(), UNKNOWN, NO_LEADER, problem(429, "rate_limited"), stage.to("A"), BOOKED]
        expect(stage.play(*script, call=("call", method, path, {"body": {}})), error=None)
        first, *others = stage.call_ids()
        assert len(first) >= 32 and others == [first] * 5 and first not in used, (method, path)
        used.add(first)


def test_a_request_that_is_repeated_after_an_answer_has_a_new_id(stage):
    in_progress = problem(409, "idempotency_in_progress")
    expect(stage.play(DROP, in_progress, DROP, WAIT, BOOKED, call=BUYING), result=CONFIRMED)
    ids = stage.call_ids()
    stage.again(BOOKED, call=BUYING)
    ids += stage.call_ids()
    assert [ids.index(one) for one in ids] == [0, 0, 2, 2, 4, 5]


def test_an_attempt_that_the_edge_lost_counts_as_lost(stage):
    lost, taken = {"Holdfast_Lost_Attempt": "true"}, problem(409, "seats_unavailable")
    expect(stage.play(problem(409, "seats_unavailable", **lost)), after_lost_answer=True)
    for status, code in [(503, "no_leader"), (429, "rate_limited"), (307, "")]:
        first = problem(status, code, **lost)
        expect(stage.play(first, taken), error="Problem", after_lost_answer=True)
        expect(stage.play(first, NO_LEADER, call=CANCELLING, timeout=3), error="OutcomeUnknown")


def test_python_drops_the_unsent_rest_of_an_abandoned_attempt():
    """The node's tiny buffer keeps most of the request in the client's kernel."""
    with socket.socket() as node:
        node.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
        node.bind(("127.0.0.1", free_port()))
        node.listen()

        class Impatient(holdfast.Clock):
            time, connection = 0, None

            def now(self):
                return self.time

            def alarm(self, seconds, action):
                def ring():
                    self.connection, self.time = node.accept()[0], seconds
                    while b"xxx" not in self.connection.recv(1_000, socket.MSG_PEEK):
                        pass
                    action()

                return super().alarm(0, ring)

        clock, url = Impatient(), f"http://127.0.0.1:{node.getsockname()[1]}"
        with pytest.raises(holdfast.OutcomeUnknown):
            holdfast.Client([url], timeout=10, clock=clock).call("PUT", "/shop", "x" * 10_000)
        with clock.connection, pytest.raises(ConnectionError):
            while clock.connection.recv(10_000):
                pass


def test_refusals_are_final(stage):
    taken = problem(409, "seats_unavailable", {"conflicts": [{"seat_id": "A-1"}]})
    reply = stage.play(taken)
    expect(reply, error="Problem", code="seats_unavailable", status=409, asked="A",
           after_lost_answer=False)
    assert reply["body"]["conflicts"] == [{"seat_id": "A-1"}]
    expect(stage.play(UNKNOWN, taken), error="Problem", asked="AB", after_lost_answer=True)
    expect(stage.play(problem(501, "not_implemented")), error="Problem", asked="A")
    expect(stage.play(answer(404, b"<h1>", "text/html")), error="Problem", code="", status=404)


def test_pauses_double_up_to_two_seconds(stage):
    expect(stage.play(*[UNKNOWN] * 7, HELD), result=HOLD, asked="ABCABCAB",
           waits=[0.1, 0.2, 0.4, 0.8, 1.6, 2, 2])


def test_another_node_is_asked_at_once_after_503(stage):
    expect(stage.play(NO_LEADER, NO_LEADER, HELD), result=HOLD, asked="ABC", waits=[])
    expect(stage.play(*[NO_LEADER] * 3, HELD), result=HOLD, asked="ABCA", waits=[1])
    long = problem(503, "not_ready", Retry_After=5)
    expect(stage.play(long, DROP, DROP, HELD, nodes="AB"), asked="ABBB", waits=[0.1, 0.2])


def test_retry_after_of_a_504_binds_only_its_node(stage):
    unknown = problem(504, "outcome_unknown", Retry_After=1)
    expect(stage.play(unknown, HELD), result=HOLD, asked="AB", waits=[0.1])
    expect(stage.play(unknown, HELD, nodes="A"), result=HOLD, asked="AA", waits=[1])


def test_retry_after_is_obeyed(stage):
    for status, code in [(429, "rate_limited"), (409, "idempotency_in_progress"),
                         (503, "overloaded")]:
        expect(stage.play(problem(status, code, Retry_After=3), HELD), result=HOLD, waits=[3])
        expect(stage.play(problem(status, code, Retry_After="soon"), HELD), waits=[0.1])
        expect(stage.play(problem(status, code, Retry_After=60)), error="Unavailable", code=code,
               retry_after=60, asked="A", waits=[])
    expect(stage.play(answer(429, b"<h1>", "text/html", Retry_After=2), HELD), waits=[2])


def test_redirects_are_followed(stage):
    expect(stage.play(stage.to("C"), HELD), result=HOLD, asked="AC", waits=[])
    expect(stage.again(HELD), asked="C")
    expect(stage.play(stage.to("D"), HELD, nodes="ADC"), result=HOLD, asked="AC", waits=[0.1])
    expect(stage.play(*[stage.to("B"), stage.to("A")] * 2, HELD), asked="ABABA", waits=[0.1, 0.2])
    expect(stage.play(stage.to("A"), timeout=1), error="Unavailable", waits=[0.1, 0.2, 0.4])
    expect(stage.play(answer(307), HELD), result=HOLD, asked="AB")


def test_the_api_key_stays_with_the_listed_nodes(stage):
    """The drivers' environment also names the stranger as their proxy."""
    expect(stage.play(stage.to("S"), HELD), result=HOLD, asked="AB")
    reply = stage.play(stage.to("S"), nodes="A", timeout=0.5)
    expect(reply, error="Unavailable", asked="AAA")
    assert "not among the nodes" in reply["message"], reply
    expect(stage.play(stage.to("S"), HELD, api_key=None), result=HOLD, asked="AS")
    expect(stage.again(HELD), asked="B")
    for status in (301, 302, 303, 308):
        expect(stage.play(stage.to("S", status)), error="Problem", status=status, asked="A")
    expect(stage.play(stage.to("S"), HELD, nodes="T", api_key=None), result=HOLD, asked="TT")
    path = "@" + stage.urls["S"].removeprefix("http://")
    expect(stage.play(HELD, call=("call", "GET", path, {})), error="Misuse", asked="")


def test_a_client_prefers_strict_handling_whatever_its_option_says(stage):
    for strict in (False, True):
        expect(stage.play(HELD, strict=strict), result=HOLD)
        assert stage.requests[-1].headers.get("prefer") == "handling=strict", stage.requests


def test_mistakes_are_not_retried(stage):
    for nodes, api_key in [([], None), (["127.0.0.1"], None), ([stage.urls["A"] + "/v1"], None),
                           ([stage.urls["A"]], API_KEY + "\n")]:
        made = Client(stage.driver, nodes, api_key).made
        expect(made, error="Misuse")
        assert API_KEY not in made["message"], made
    expect(stage.play(HELD, call=("change", "hold_1", "a\nb", {})), error="Misuse", asked="")


def test_dead_and_hanging_nodes_are_skipped(stage):
    expect(stage.play(HELD, nodes="DB"), result=HOLD, asked="B", waits=[0.1])
    for nodes in ("AB", "TB"):
        for beginning in (b"", HELD[:20], HELD[:-5]):
            expect(stage.play(Hang(beginning), HELD, nodes=nodes), result=HOLD, asked=nodes,
                   waits=[10, 0.1])
            expect(stage.again(HELD), asked="B")


def test_a_truncated_answer_is_retried(stage):
    for whole in (HELD, problem(409, "seats_unavailable")):
        for length in range(len(whole)):
            expect(stage.play(whole[:length], HELD), result=HOLD, asked="AB")
    unframed = b'HTTP/1.1 201 Created\r\nContent-Type: application/json\r\n\r\n{"hold_id":'
    for wrong in (unframed, answer(200, b"<h1>", "text/html"), answer(200), b"nonsense\r\n\r\n"):
        expect(stage.play(wrong, HELD), result=HOLD, asked="AB")


def test_a_timeout_says_whether_the_call_may_have_been_done(stage):
    expect(stage.play(NO_LEADER, timeout=4), error="Unavailable", code="no_leader", waits=[1] * 3)
    expect(stage.play(HELD, nodes="D"), error="Unavailable", code="")
    expect(stage.play(Hang(), timeout=25), error="OutcomeUnknown", waits=[10, 0.1, 10, 0.2, 4.7])
    for lost in (UNKNOWN, DROP, HELD[:-1], *(answer(status, b"<h1>", "text/html")
                                             for status in (500, 502, 503))):
        for later in (NO_LEADER, problem(429, "rate_limited", Retry_After=60)):
            expect(stage.play(lost, later, timeout=3), error="OutcomeUnknown",
                   code="outcome_unknown")
    first = stage.requests[0]
    expect(stage.again(HELD), result=HOLD)
    assert stage.requests[0].body == first.body


def test_the_real_clock_ends_a_call(stage):
    expect(stage.play(Hang(HELD[:-5]), nodes="A", timeout=1.5, is_time_still=False),
           error="OutcomeUnknown")


def test_a_pending_payment_is_awaited(stage):
    def buy(*script, **options):
        return stage.play(*script, **{"call": BUYING} | options)

    expect(buy(WAIT, UNKNOWN, WAIT, BOOKED), result=CONFIRMED, waits=[1, 0.1, 1])
    expect(buy(answer(202, PENDING, Retry_After=4), BOOKED), result=CONFIRMED, waits=[4])
    expect(buy(WAIT, problem(402, "payment_declined")), error="Problem", code="payment_declined")
    expect(buy(WAIT, timeout=3), result=PENDING, waits=[1, 1])
    expect(buy(WAIT, NO_LEADER, timeout=3), result=PENDING)
    expect(buy(WAIT, DROP, timeout=3), result=PENDING)
    action = PENDING | {"action": {"type": "redirect"}}
    expect(buy(answer(202, action)), result=action, asked="A")
    expect(buy(WAIT, call=("buy", "hold_1", "key-1", {"paying": {}})), result=PENDING, asked="A")


def test_changes_resume_at_their_cursor(stage):
    pages = [{"data": [{"type": "order.confirmed", "cursor": "c+1"}], "next": "c+1"},
             {"data": [], "next": "c2"}]
    first, second = (answer(200, page) for page in pages)
    expect(stage.play(first, Hang(), second, call=("changes", 2, "c0", 25)), result=pages,
           waits=[35, 0.1])
    assert [one.path for one in stage.requests] == [
        f"/changes?wait_seconds=25&after={after}" for after in ("c0", "c%2B1", "c%2B1")]
    expect(stage.play(problem(410, "changes_gone"), call=("changes", 1)), code="changes_gone")
