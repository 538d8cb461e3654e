"""The clients name each call, and log each retry. The nodes answer from a script."""

import pytest
from remote import expect
from scripted_nodes import API_KEY, BOOKED, BUYING, DROP, HELD, NO_LEADER, WAIT, problem
from wire import answer

LIMITED = problem(429, "rate_limited", Retry_After=3, RateLimit_Policy='"holds-by-user";q=20;w=60')


def request_id(stage):
    [found] = {request.headers["x-request-id"] for request in stage.requests}
    return found


def test_a_wait_for_a_limit_is_a_warning_that_names_the_limit(stage):
    reply = stage.play(LIMITED, HELD)
    expect(reply, error=None, warnings=[
        f"Holdfast: POST /events/{{id}}/reservations: {stage.urls['A']}: 429 rate_limited "
        f"(limit holds-by-user: 20 per 60 s). Retrying in 3 s (request {request_id(stage)})"])


def test_each_retry_is_a_warning_except_for_a_redirect_to_the_leader(stage):
    failures = [NO_LEADER, DROP, answer(502, b"<h1>", "text/html")]
    warnings = stage.play(*failures, stage.to("C"), HELD)["warnings"]
    assert len(warnings) == 3 and all(request_id(stage) in line for line in warnings)
    assert "503 no_leader. Retrying now" in warnings[0] and ": 502. Retrying" in warnings[2]


def test_the_wait_for_a_payment_provider_is_logged_under_one_id(stage):
    warnings = stage.play(WAIT, WAIT, BOOKED, call=BUYING)["warnings"]
    assert warnings == 2 * [
        "Holdfast: POST /reservations/{id}/commit: the payment provider hasn't answered yet. "
        f"Retrying in 1 s (request {request_id(stage)})"]


@pytest.mark.parametrize(("script", "error"), [
    (problem(409, "seats_unavailable"), "Problem"), (NO_LEADER, "Unavailable"),
    (DROP, "OutcomeUnknown")])
def test_each_error_has_the_requests_id(stage, script, error):
    reply = stage.play(script, timeout=2)
    expect(reply, error=error, request_id=request_id(stage))
    assert reply["message"].endswith(f" (request {request_id(stage)})")
    assert stage.again(script)["request_id"] != reply["request_id"]


def test_a_callers_own_id_is_kept(stage):
    call = ("call", "GET", "/events", {"headers": {"X-Request-Id": "trace-7"}})
    expect(stage.play(DROP, call=call, timeout=1), request_id="trace-7")
    assert request_id(stage) == "trace-7"


@pytest.mark.parametrize(("path", "route"), [
    ("/orders/ord_secret/cancel", "/orders/{id}/cancel"),
    ("/users/secret/orders?q=secret", "/users/{id}/orders"),
    ("/events/evt_1/admissions/SECRET", "/events/{id}/admissions/{id}"),
    ("/v1/orders/ord_secret", "/{id}/{id}/{id}"), ("/ledger/owed", "/ledger/owed")])
def test_the_log_has_no_secret(stage, path, route):
    broken = [answer(200, b'{"secret": hold_secret'), answer(200, b'{"secret": "\xff')]
    warnings = stage.play(*broken, BOOKED, call=("call", "GET", path, {}))["warnings"]
    assert len(warnings) == 2
    for line in warnings:
        assert line.startswith(f"Holdfast: GET {route}: ")
        assert "secret" not in line.lower() and API_KEY not in line
